/* A question's verdict is worth only the track record that it carries. So a sealed question must come with its record, and a verdict must
 * pass on that record the test that the members made (wire/questions/track_record.h). */
#ifndef VERIFIER_TRACKED_H
#define VERIFIER_TRACKED_H

#include "verifier/answers.h"
#include "wire/questions/track_words.h"

/* The topic as the certificate was signed. All zeros before rules 14, but for the answer. */
struct verified_present {
    bool is_known;
    bool has_ended;       /* no topic has its name, or another has. Then nothing more is known. */
    bool is_other_record; /* its record has begun anew since the question was sealed */
    struct track_record record;
    struct docket_position answers; /* where its list of answers ends */
    /* Of a single question. Its answer is TRACK_NONE if the certificate has none. That is the member's word: only the list can show that
     * there is no answer, or no later one. */
    struct answer_row answer;
};

/* The terms and the record are those of the seal, and all zeros while the question is open. */
struct verified_track {
    struct track_terms terms;
    struct track_record record;
    struct verified_present present;
};

/* `question` is a proven belief of a topic of questions, and the checkers' names are borrowed from it. STATUS_BAD_PROOF for a verdict that
 * its record does not allow, or the errors of record_track_of. */
enum status verify_track(const struct record_belief *question, struct verified_track *ret_track) MUST_USE;
/* Adds the present of a certificate of version 9. `topic` is proven, or NULL if the certificate has none; `question` is NULL for a list of
 * answers. STATUS_BAD_PROOF if the topic's absence is not proven, and the errors of verify_answer_of. */
enum status verify_present(const struct certificate *certificate, const struct checkpoint *checkpoint,
                           const struct hash *topics, const struct record_topic *topic,
                           const struct record_belief *question, struct verified_track *track) MUST_USE;
/* The confirmed verdicts for a hypothesis, of those that were answered or are past due. */
struct measured_accuracy verify_track_accuracy(const struct verified_track *track, uint32_t outcome);
/* Of a sealed question. It borrows from both arguments. */
struct track_words verify_track_words(const struct record_belief *question, const struct verified_track *track);

#endif
