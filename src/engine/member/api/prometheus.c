#include "api/prometheus.h"

#include <inttypes.h>

void metrics_put_head(struct text *text, const char *name, const char *type, const char *help) {
    text_format(text, "# HELP credimus_%s %s\n# TYPE credimus_%s %s\n", name, help, name, type);
}

/* Quotes, backslashes and line breaks are the only characters to escape, and names have none of the last. */
void metrics_put_label(struct text *text, const char *name) {
    for (; *name != '\0'; name++) {
        if (*name == '"' || *name == '\\') text_put_text(text, "\\");
        text_put(text, name, 1);
    }
}

void metrics_put_of_member(struct text *text, const char *name, const struct roster *roster, uint32_t member,
                           double value) {
    text_format(text, "credimus_%s{member=\"%" PRIu32 "\",name=\"", name, member);
    metrics_put_label(text, roster->names[member]);
    text_put_text(text, "\"} ");
    text_put_double(text, value);
    text_put_text(text, "\n");
}
