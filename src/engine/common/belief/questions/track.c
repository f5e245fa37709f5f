#include "belief/questions/track.h"

#include "base/check.h"
#include "base/num.h"

/* Of a probability. */
enum { TRACK_SHARE_BITS = 16, TRACK_SHARE_ONE = 1 << TRACK_SHARE_BITS };

_Static_assert(TRACK_STEPS_MAX <= UINT8_MAX, "evidence fits a byte");

/* Most topics have two hypotheses and few liars, and loops over those would cost more than their bodies. So the arithmetic is compiled
 * once more for such constants. */
#define TRACK_UNROLLED __attribute__((always_inline)) static inline

TRACK_UNROLLED void track_steps_among(const int64_t *logliks, uint32_t hypotheses_count, uint8_t *ret_steps) {
    const uint64_t cap = TRACK_STEPS_MAX / TRACK_STEPS_PER_NAT * QUANTA_PER_NAT;
    int64_t most = logliks[0];
    for (uint32_t h = 1; h < hypotheses_count; h++) most = logliks[h] > most ? logliks[h] : most;
    for (uint32_t h = 0; h < hypotheses_count; h++) {
        const uint64_t below = num_min_u64((uint64_t)most - (uint64_t)logliks[h], cap);
        ret_steps[h] = (uint8_t)((below * TRACK_STEPS_PER_NAT + QUANTA_PER_NAT / 2) / QUANTA_PER_NAT);
    }
}

void track_steps_of(const int64_t *logliks, uint32_t hypotheses_count, uint8_t *ret_steps) {
    if (hypotheses_count == 2)
        track_steps_among(logliks, 2, ret_steps);
    else
        track_steps_among(logliks, hypotheses_count, ret_steps);
}

void track_begin(struct track *track, uint32_t hypotheses_count, uint32_t one_in, uint64_t height, uint64_t now_us) {
    CHECK(hypotheses_count >= HYPOTHESES_MIN && hypotheses_count <= TRACK_HYPOTHESES_MAX && one_in > 0);
    memset(track, 0, offsetof(struct track, points));
    track->record = (struct track_record){height, now_us, .hypotheses_count = hypotheses_count, .has_stakes = true};
    track->one_in = one_in;
    track->stride = 1;
    for (uint32_t h = 0; h < hypotheses_count; h++) track->thresholds[h] = 2 * TRACK_NAT;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) track->reputations[m] = TRACK_REPUTATION_FIRST;
}

/* Calls. */

/* Each term sinks through the largest ones so far, and what falls out at the end counts. They start as zeros, so no negative term is left out. */
TRACK_UNROLLED int64_t track_lead_without(const struct track *track, const struct track_evidence *evidence,
                                          uint32_t a, uint32_t b, uint32_t minority) {
    int64_t largest[MEMBERS_MAX / 3], lead = 0;
    const uint8_t *steps = evidence->steps;
    for (uint32_t i = 0; i < minority; i++) largest[i] = 0;
    for (uint32_t m = 0; m < evidence->places; m++, steps += track->record.hypotheses_count) {
        int64_t term = (int64_t)track->reputations[m] * (steps[b] - steps[a]);
        for (uint32_t i = 0; i < minority; i++) {
            const int64_t held = largest[i];
            largest[i] = term > held ? term : held;
            term = term > held ? held : term;
        }
        lead += term;
    }
    return lead;
}

int64_t track_lead(const struct track *track, const struct track_evidence *evidence, uint32_t a, uint32_t b) {
    CHECK(evidence->minority <= MEMBERS_MAX / 3);
    return evidence->minority == 1   ? track_lead_without(track, evidence, a, b, 1)
           : evidence->minority == 2 ? track_lead_without(track, evidence, a, b, 2)
                                     : track_lead_without(track, evidence, a, b, evidence->minority);
}

/* Only the hypothesis with the least weighted evidence against it can lead all others. */
static uint32_t track_favourite(const struct track *track, const struct track_evidence *evidence) {
    const uint32_t count = track->record.hypotheses_count;
    uint64_t least = UINT64_MAX;
    uint32_t favourite = 0;
    for (uint32_t h = 0; h < count; h++) {
        uint64_t against = 0;
        for (uint32_t m = 0; m < evidence->places; m++)
            against += (uint64_t)track->reputations[m] * evidence->steps[m * count + h];
        favourite = against < least ? h : favourite;
        least = num_min_u64(least, against);
    }
    return favourite;
}

static bool track_clears(const struct track *track, const struct track_evidence *evidence, uint32_t call) {
    for (uint32_t rival = 0; rival < track->record.hypotheses_count; rival++)
        if (rival != call && track_lead(track, evidence, call, rival) <= track->thresholds[rival]) return false;
    return true;
}

enum track_reason track_judge(const struct track *track, const struct track_evidence *evidence, uint32_t waiting_max,
                              uint64_t number, struct track_question *ret_question) {
    const uint32_t call = track_favourite(track, evidence);
    *ret_question = (struct track_question){.number = number, .call = TRACK_NONE, .answer = TRACK_NONE};
    if (!track_clears(track, evidence, call)) return REASON_WEAK_EVIDENCE;
    const enum track_reason reason = track_record_judge(&track->record, track->one_in, waiting_max, call);
    ret_question->call = (uint8_t)call;
    ret_question->is_verdict = reason == REASON_NONE;
    return reason;
}

/* Learning. */

/* A threshold aims at three quarters of the errors that its truth is allowed. */
#define TRACK_THRESHOLD_STEP (TRACK_NAT / 4)
#define TRACK_THRESHOLD_FALL (TRACK_THRESHOLD_STEP * 3 / 4)
/* The errors under one truth are to be at most one in so many of all other questions. */
enum { TRACK_OTHERS_PER_ERROR = 20 };

/*     allowed   = min(1 / one_in, (others + 1) / (OTHERS_PER_ERROR * own)), by the answers with other truths and with this one
 *     threshold = max(0, threshold + STEP * [the call would be wrong] - FALL * allowed)
 *
 * It follows the call that would be made now. If it followed the verdicts, one large batch of answers would drive it to 0. A common
 * truth is allowed fewer errors than the bound, or they would drown the verdicts for the rare ones. */
static void track_move_threshold(struct track *track, const struct track_evidence *evidence, uint32_t truth) {
    const uint32_t favourite = track_favourite(track, evidence);
    const uint128 own = (uint128)TRACK_OTHERS_PER_ERROR * track->record.of[truth].answered;
    uint128 others = 1;
    for (uint32_t h = 0; h < track->record.hypotheses_count; h++)
        others += h != truth ? track->record.of[h].answered : 0;
    int64_t *threshold = &track->thresholds[truth];
    if (favourite != truth && track_clears(track, evidence, favourite)) *threshold += TRACK_THRESHOLD_STEP;
    *threshold -= others * track->one_in < own ? (int64_t)(others * (uint64_t)TRACK_THRESHOLD_FALL / own)
                                               : (int64_t)((uint32_t)TRACK_THRESHOLD_FALL / track->one_in);
    if (*threshold < 0) *threshold = 0;
}

/* exp(-lead) in TRACK_SHARE_ONE, with the lead rounded to a step. */
static uint32_t track_exp_of_minus(uint64_t lead) {
    static const uint32_t of_nats[] = {65536, 24109, 8869, 3263, 1200, 442, 162, 60, 22, 8, 3, 1};
    static const uint32_t of_steps[TRACK_STEPS_PER_NAT] = {
        65536, 63387, 61309, 59299, 57355, 55475, 53656, 51897, 50196, 48550, 46959, 45419, 43930, 42490, 41097,
        39750, 38446, 37186, 35967, 34788, 33647, 32544, 31477, 30445, 29447, 28482, 27548, 26645, 25771, 24927};
    const uint64_t steps = (lead + TRACK_REPUTATION_ONE / 2) / TRACK_REPUTATION_ONE,
                   nats = steps / TRACK_STEPS_PER_NAT;
    if (nats >= sizeof of_nats / sizeof *of_nats) return 0;
    return (uint32_t)((uint64_t)of_nats[nats] * of_steps[steps % TRACK_STEPS_PER_NAT] >> TRACK_SHARE_BITS);
}

/* The probability of each hypothesis, by the leads of the truth. */
static void track_doubt(const struct track *track, const struct track_evidence *evidence, uint32_t truth,
                        uint32_t ret_shares[TRACK_HYPOTHESES_MAX]) {
    const uint32_t count = track->record.hypotheses_count;
    int64_t leads[TRACK_HYPOTHESES_MAX], least = 0;
    uint64_t total = 0;
    for (uint32_t h = 0; h < count; h++) {
        leads[h] = h != truth ? track_lead(track, evidence, truth, h) : 0;
        least = leads[h] < least ? leads[h] : least;
    }
    for (uint32_t h = 0; h < count; h++) {
        ret_shares[h] = track_exp_of_minus((uint64_t)(leads[h] - least));
        total += ret_shares[h];
    }
    CHECK(total >= TRACK_SHARE_ONE);
    for (uint32_t h = 0; h < count; h++)
        ret_shares[h] = (uint32_t)(((uint64_t)ret_shares[h] << TRACK_SHARE_BITS) / total);
}

/* One step of logistic regression, with each report in nats:
 *
 *     reputation += (report[truth] - sum over h of probability[h] * report[h]) / divisor, within 0 and 1 */
TRACK_UNROLLED void track_move_reputations(struct track *track, const struct track_evidence *evidence, uint32_t truth,
                                           int32_t nats_divisor, uint32_t count) {
    const int32_t divisor = TRACK_STEPS_PER_NAT * nats_divisor / (TRACK_REPUTATION_ONE / TRACK_SHARE_ONE);
    const uint8_t *steps = evidence->steps;
    uint32_t shares[TRACK_HYPOTHESES_MAX];
    track_doubt(track, evidence, truth, shares);
    for (uint32_t m = 0; m < evidence->places; m++, steps += count) {
        int32_t gain = 0;
        for (uint32_t h = 0; h < count; h++) gain += (int32_t)shares[h] * (steps[h] - steps[truth]);
        const int32_t moved = (int32_t)track->reputations[m] + gain / divisor;
        track->reputations[m] = moved < 0 ? 0 : (uint32_t)num_min_u64((uint32_t)moved, TRACK_REPUTATION_ONE);
    }
}

/* History. */

void track_point_now(const struct track *track, uint64_t now_us, struct track_point *ret_point) {
    *ret_point = (struct track_point){.answers = track->answers, .time_us = now_us};
    for (uint32_t h = 0; h < track->record.hypotheses_count; h++) {
        ret_point->answered[h] = track->record.of[h].answered;
        ret_point->right[h] = track->record.of[h].right;
        ret_point->wrong[h] = track->record.of[h].wrong;
    }
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        ret_point->reputations[m] =
            (uint8_t)(((uint64_t)track->reputations[m] * TRACK_POINT_ONE + TRACK_REPUTATION_ONE / 2) /
                      TRACK_REPUTATION_ONE);
}

static void track_note_point(struct track *track, uint64_t now_us) {
    if (++track->answers != (track->points_count + 1) * track->stride) return;
    track_point_now(track, now_us, &track->points[track->points_count++]);
    if (track->points_count < TRACK_POINTS_MAX) return;
    track->points_count /= 2;
    track->stride *= 2;
    for (size_t i = 0; i < track->points_count; i++) track->points[i] = track->points[2 * i + 1];
}

void track_learn(struct track *track, const struct track_evidence *evidence, uint32_t truth, int32_t divisor,
                 uint64_t now_us) {
    track_move_threshold(track, evidence, truth);
    if (track->record.hypotheses_count == 2 && divisor == TRACK_LEARNING_DIVISOR)
        track_move_reputations(track, evidence, truth, TRACK_LEARNING_DIVISOR, 2);
    else
        track_move_reputations(track, evidence, truth, divisor, track->record.hypotheses_count);
    track_note_point(track, now_us);
}
