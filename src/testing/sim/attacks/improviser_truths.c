/* In a topic of questions, the improviser sends reports of right and wrong forms, proposes itself as the checker, and answers, corrects
 * and draws, whether it is the checker or not, and before the seal or after. */
#include "sim/attacks/improviser.h"

static struct item_tell improvise_tracked_report(struct improviser *x) {
    char text[SIM_ROUND_BYTES];
    const size_t from = x->pieces.bytes;
    struct item_tell tell =
        sim_tracks_report(x->witness, improvise_below(x, improvise_is_odd(x) ? 256 : 32) - 6, text);
    writer_put_text(&x->pieces, text);
    tell.subject.text = improvise_piece(x, from);
    return tell;
}

void improvise_truth(struct improviser *x, struct item_truth *truth) {
    truth->question = improvise_tracked_report(x).question;
    truth->value = IMPROVISE_AMONG(x, int32_t, 0, 1, 2, TRACK_HYPOTHESES_MAX - 1, TRUTH_UNKNOWN, TRUTH_DRAWN,
                                   TRUTH_PASSED_OVER, TRUTH_OUTAGE);
    truth->is_correction = improvise_below(x, 2) == 0;
}

static void improvise_tracked_tell(struct improviser *x, struct item_tell *tell) {
    *tell = improvise_tracked_report(x);
    for (uint32_t h = 0; h < tell->loglik_count; h++)
        tell->loglik[h] = IMPROVISE_AMONG(x, int64_t, 0, 1, QUANTA_PER_NAT / 60, ITEM_LIMIT_QUANTA);
    if (improvise_is_odd(x))
        tell->loglik_count = IMPROVISE_AMONG(x, uint32_t, 1, 2, TRACK_HYPOTHESES_MAX + 1, HYPOTHESES_MAX);
    if (improvise_is_odd(x)) tell->subject = (struct item_subject){0};
    tell->is_value = improvise_is_odd(x);
    tell->has_content = improvise_is_odd(x);
    tell->marks.is_by_hand = improvise_is_odd(x);
}

void improvise_for_tracked(struct improviser *x, struct item *item) {
    if (improvise_below(x, 2) != 0) return;
    if (item->kind == ITEM_TELL) improvise_tracked_tell(x, &item->tell);
    if (item->kind != ITEM_TOPIC) return;
    struct topic_terms *terms = &item->topic.terms;
    sim_tracks_proposal(x->witness, x->attacker->number, IMPROVISE_AMONG(x, uint32_t, ONE_IN_MIN, ONE_IN_MAX),
                        &x->pieces, &item->topic);
    terms->jury.deadline_us = improvise_number(x, terms->jury.deadline_us);
    terms->jury.is_early = improvise_is_odd(x);
    terms->track.answer_within_us = improvise_number(x, terms->track.answer_within_us);
    terms->track.waiting_max = (uint32_t)improvise_number(x, terms->track.waiting_max);
    if (improvise_is_odd(x)) terms->track.checkers = (struct name_list){0};
    terms->track.answers_needed = (uint32_t)improvise_number(x, terms->track.answers_needed);
    terms->track.period.length_s = (uint32_t)improvise_number(x, 0);
}
