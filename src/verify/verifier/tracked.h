/* A question's verdict is worth only the track record that it carries. So a sealed question must come with its record, and a verdict must
 * pass on that record the test that the members made (wire/questions/track_record.h). */
#ifndef VERIFIER_TRACKED_H
#define VERIFIER_TRACKED_H

#include "wire/questions/track_words.h"
#include "wire/record.h"

/* All zeros while the question is open. */
struct verified_track {
    struct track_terms terms;
    struct track_record record;
};

/* `question` is a proven belief of a topic of questions, and the checker's name is borrowed from it. STATUS_BAD_PROOF for a verdict that
 * its record does not allow, or the errors of record_track_of. */
enum status verify_track(const struct record_belief *question, struct verified_track *ret_track) MUST_USE;
/* The confirmed verdicts for a hypothesis, of those that were answered or are past due. */
struct measured_accuracy verify_track_accuracy(const struct verified_track *track, uint32_t outcome);
/* Of a sealed question. It borrows from both arguments. */
struct track_words verify_track_words(const struct record_belief *question, const struct verified_track *track);

#endif
