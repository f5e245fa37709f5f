/* The answers that a certificate of a topic of questions proves: the rows of the topic's list from a position on
 * (wire/questions/answer_list.h), or one question's row. */
#ifndef VERIFIER_ANSWERS_H
#define VERIFIER_ANSWERS_H

#include "wire/certificate.h"
#include "wire/checkpoint.h"
#include "wire/questions/answer_list.h"

/* It is a cursor too. Whoever stops before the signed count of its topic's record has not seen all answers. */
struct verified_answers {
    struct docket_position after, until;
    uint32_t hypotheses_count;
    struct slice rows; /* borrowed from the file */
};

/* A row with the subject of its question, which is empty if the member's log lacks it. */
struct verified_answer {
    struct slice subject;
    struct answer_row row;
};

/* The topic's record is proven, and `end` is where it says that the list ends. STATUS_BAD_PROOF, STATUS_BAD_HASH for a subject that is not
 * its question's, or a decoding error. */
enum status verify_answers(const struct certificate *certificate, const struct checkpoint *checkpoint,
                           const struct record_topic *topic, struct docket_position end,
                           struct verified_answers *ret_answers) MUST_USE;
/* Takes the next row off a copy of verified answers, whose `after` is then that row's position. False after the last. */
bool verified_answer_next(struct verified_answers *rest, struct verified_answer *ret_answer);

/* The last row on the verdict's question in the certificate's record of answers. Its answer is TRACK_NONE if there is no such record, and
 * STATUS_CONFLICT if that has no such row. */
enum status verify_answer_of(const struct certificate *certificate, const struct checkpoint *checkpoint,
                             const struct record_topic *topic, const struct record_belief *verdict,
                             struct answer_row *ret_row) MUST_USE;

#endif
