/* Submissions (client/submission.h). */
#include "client/submission.h"

#include <string.h>

#include "base/check.h"
#include "base/decimal.h"

const char *const evidence_acks[] = {"local", "available", "committed", "final", NULL};

static const char *const ack_texts[] = {
    "stored by this member",
    "stored by enough members to include an honest one",
    "ordered by a quorum",
    "certified by the group",
};

static size_t ack_rank(const char *ack) {
    size_t rank = 0;
    while (evidence_acks[rank] != NULL && strcmp(evidence_acks[rank], ack) != 0) rank++;
    return rank;
}

const char *evidence_ack_text(const char *ack) {
    size_t rank = ack_rank(ack);
    return evidence_acks[rank] != NULL ? ack_texts[rank] : ack;
}

bool evidence_ack_reached(const char *reached, const char *wanted) {
    return evidence_acks[ack_rank(reached)] != NULL && ack_rank(reached) >= ack_rank(wanted);
}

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
