#include "verifier/tracked.h"

#include "base/num.h"

enum status verify_track(const struct record_belief *question, struct verified_track *ret_track) {
    struct verified_track track = {.present.answer.answer = TRACK_NONE};
    if (question->is_closed) TRY(record_track_of(question, &track.terms, &track.record));
    if (question->status == QUESTION_DECIDED &&
        (!question->is_closed || track_record_judge(&track.record, question->terms.one_in, track.terms.waiting_max,
                                                    question->top) != REASON_NONE))
        return STATUS_BAD_PROOF;
    *ret_track = track;
    return STATUS_OK;
}

static enum status verify_topic_absent(const struct certificate *certificate, const struct hash *topics,
                                       struct slice name) {
    const struct hash key = topic_key_of_text(name);
    struct slice lines = certificate->tries.lookups;
    struct list_lookup lookup;
    TRY(certificate_next_lookup(&lines, &lookup));
    return trie_check_absence(topics, &key, &lookup.proof);
}

/* A later topic of the same name began to count after the verdict, or is of another kind. */
enum status verify_present(const struct certificate *certificate, const struct checkpoint *checkpoint,
                           const struct hash *topics, const struct record_topic *topic,
                           const struct record_belief *question, struct verified_track *track) {
    const bool is_sealed = question != NULL && question->is_closed;
    struct verified_present *present = &track->present;
    struct track_present signed_now;
    *present = (struct verified_present){.is_known = true, .answer.answer = TRACK_NONE};
    if (topic == NULL && !is_sealed) return STATUS_BAD_PROOF;
    if (topic == NULL) TRY(verify_topic_absent(certificate, topics, question->topic));
    if (topic != NULL && question != NULL && !slice_equal(topic->name, question->topic)) return STATUS_CONFLICT;
    present->has_ended =
        topic == NULL ||
        (is_sealed && (!topic_is_tracked(&topic->terms) || topic->caseload.since_height > question->verdict_height));
    if (present->has_ended) return certificate->answers.record.bytes == 0 ? STATUS_OK : STATUS_CONFLICT;
    TRY(track_present_of(topic, &signed_now));
    present->record = signed_now.record;
    present->answers = signed_now.answers;
    present->is_other_record = is_sealed && signed_now.record.since_height != track->record.since_height;
    return is_sealed ? verify_answer_of(certificate, checkpoint, topic, question, &present->answer) : STATUS_OK;
}

/* Scaling a long record down only lowers its bound. */
struct measured_accuracy verify_track_accuracy(const struct verified_track *track, uint32_t outcome) {
    const struct track_counts *of = &track->record.of[outcome];
    const uint64_t verdicts = of->right + of->mistaken + of->overdue + of->forfeited + of->excused;
    if (verdicts <= ACCURACY_VERDICTS_MAX) return (struct measured_accuracy){(uint32_t)verdicts, (uint32_t)of->right};
    return (struct measured_accuracy){ACCURACY_VERDICTS_MAX,
                                      (uint32_t)((uint128)of->right * ACCURACY_VERDICTS_MAX / verdicts)};
}

struct track_words verify_track_words(const struct record_belief *question, const struct verified_track *track) {
    return (struct track_words){&track->record,
                                question->hypotheses,
                                question->terms.one_in,
                                track_lone_checker(&track->terms),
                                track->terms.check_one_in,
                                track->terms.period.length_s,
                                question->status == QUESTION_DECIDED,
                                question->top,
                                question->verdict_time_us};
}
