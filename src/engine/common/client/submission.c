/* Submissions (client/submission.h). */
#include "client/submission.h"

#include <string.h>

#include "base/status.h"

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

bool submission_is_overtaken(const char *error) {
    return strcmp(error, status_name(STATUS_QUESTION_EXISTS)) == 0 ||
           strcmp(error, status_name(STATUS_WRONG_EPOCH)) == 0;
}
