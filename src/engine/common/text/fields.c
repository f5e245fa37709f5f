#include "text/fields.h"

#include "base/check.h"
#include "base/decimal.h"

void evidence_set_text(json_t *object, const char *name, const char *text) {
    if (text == NULL) return;
    json_t *value = json_string(text);
    MUST(json_object_set_new(object, name, value != NULL ? value : json_string("")));
}

json_t *evidence_decimal(int64_t value, uint32_t scale) {
    char text[32];
    struct writer writer = writer_of(text, sizeof text);
    decimal_put(&writer, value, scale);
    CHECK(writer_status(&writer) == STATUS_OK);
    return json_stringn(text, writer.bytes);
}
