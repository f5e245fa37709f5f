#include "learning/truths.h"

#include <math.h>

#include "learning/merge_sort.h"

/* A truth, as an index from 0. */
enum { TRUTHS_LEAST = CREDIMUS_DATASET_NUMBER, TRUTHS_KINDS = CREDIMUS_TRACK_HYPOTHESES_MAX - TRUTHS_LEAST };

static bool truths_is_sound(const struct timeline *truths, const struct credimus_dataset_truth *truth) {
    if (truth->end_us != 0 && truth->end_us < truth->start_us) return false;
    if (truth->truth == CREDIMUS_DATASET_NUMBER) return truths->terms.limits_count > 0 && isfinite(truth->number);
    return truth->truth == CREDIMUS_BACKTEST_UNKNOWN || truth->truth == CREDIMUS_BACKTEST_OUTAGE ||
           (truth->truth >= 0 && truth->truth < CREDIMUS_TRACK_HYPOTHESES_MAX);
}

enum status truths_add(struct timeline *truths, const struct credimus_dataset_truth *truth) {
    const uint64_t length_us = period_length_us(truths_period(truths)),
                   end_us = num_max_u64(truth->end_us, truth->start_us);
    uint64_t first_us, last_us;
    if (!truths_is_sound(truths, truth)) return STATUS_BAD_VALUE;
    TRY(period_start_of(truths_period(truths), truth->start_us, &first_us));
    TRY(period_start_of(truths_period(truths), end_us - (end_us > truth->start_us), &last_us));
    if ((last_us - first_us) / length_us + truths->count >= CREDIMUS_DATASET_PERIODS_MAX) return STATUS_TOO_MANY;
    truths->has_known_times |= truth->known_us > 0;
    for (uint64_t start_us = first_us; start_us <= last_us; start_us += length_us) {
        const uint64_t at_us = num_max_u64(start_us, truth->start_us);
        if (!memory_grow(&truths->terms.heap, &truths->pieces, &truths->capacity, truths->count,
                         sizeof *truths->pieces))
            return STATUS_NO_SPACE;
        truths->pieces[truths->count++] =
            (struct truths_piece){start_us,
                                  at_us,
                                  num_min_u64(start_us + length_us, end_us) - at_us,
                                  num_max_u64(truth->known_us, end_us),
                                  truth->truth == CREDIMUS_DATASET_NUMBER ? truth->number : 0,
                                  truth->asset,
                                  truth->truth};
    }
    return STATUS_OK;
}

/* Settling. */

static bool truths_is_earlier_question(const struct truths_piece *a, const struct truths_piece *b) {
    return a->start_us != b->start_us ? a->start_us < b->start_us : a->asset < b->asset;
}

static bool truths_precedes(const void *a, const void *b) {
    const struct truths_piece *one = a, *other = b;
    if (one->start_us != other->start_us || one->asset != other->asset) return truths_is_earlier_question(one, other);
    return one->at_us != other->at_us ? one->at_us < other->at_us : one->span_us > other->span_us;
}

/* How much of one question's period each truth has. */
struct truths_tally {
    uint64_t covered_us[TRUTHS_KINDS];
    uint32_t moments[TRUTHS_KINDS],
        last_moments[TRUTHS_KINDS]; /* how many it has, and the last one's number from 1 */
    uint32_t all_moments;
    double mean, mean_weight; /* of the numbers */
};

/* What overlaps the pieces before it must agree with them, and counts once. `reach` is the one that reaches furthest. */
static enum status truths_count(struct truths_tally *tally, const struct truths_piece *piece,
                                const struct truths_piece **reach) {
    const uint64_t end_us = piece->at_us + piece->span_us,
                   reach_us = *reach ? (*reach)->at_us + (*reach)->span_us : 0;
    const bool overlaps = *reach != NULL && (piece->at_us < reach_us || piece->at_us == (*reach)->at_us);
    if (overlaps && (piece->truth != (*reach)->truth || piece->number != (*reach)->number)) return STATUS_CONFLICT;
    if (overlaps && end_us <= reach_us) return STATUS_OK;
    const uint64_t new_us = end_us - num_max_u64(piece->at_us, reach_us);
    *reach = piece;
    tally->covered_us[piece->truth - TRUTHS_LEAST] += new_us;
    tally->moments[piece->truth - TRUTHS_LEAST] += new_us == 0;
    if (new_us == 0) tally->last_moments[piece->truth - TRUTHS_LEAST] = ++tally->all_moments;
    if (piece->truth != CREDIMUS_DATASET_NUMBER) return STATUS_OK;
    const double weight = new_us > 0 ? (double)new_us : 1;
    tally->mean_weight += weight;
    tally->mean += (piece->number - tally->mean) * (weight / tally->mean_weight);
    return STATUS_OK;
}

/* An interval wins if it covers more than half. Otherwise the commonest moment does, and of equals the last. In a log of events any piece
 * will do, and an event goes before the usual state. */
static int32_t truths_winner(const struct timeline *truths, const struct truths_tally *tally) {
    const struct credimus_dataset_terms *terms = &truths->terms;
    const uint64_t least_us = terms->until_us > 0 ? 0 : period_length_us(truths_period(truths)) / 2;
    int32_t winner = CREDIMUS_NO_ANSWER;
    uint128 most = 0;
    for (int32_t kind = 0; kind < TRUTHS_KINDS; kind++) {
        const uint64_t covered_us = tally->covered_us[kind] > least_us ? tally->covered_us[kind] : 0;
        if (covered_us + tally->moments[kind] == 0) continue;
        const bool is_event = terms->until_us > 0 && kind + TRUTHS_LEAST != terms->otherwise;
        const uint128 rank = (uint128)is_event << 127 | (uint128)covered_us << 64 |
                             (uint64_t)tally->moments[kind] << 32 | tally->last_moments[kind];
        if (rank < most) continue;
        most = rank;
        winner = kind + TRUTHS_LEAST;
    }
    if (winner != CREDIMUS_DATASET_NUMBER) return winner;
    for (winner = 0; winner < (int32_t)terms->limits_count && tally->mean > terms->limits[winner];) winner++;
    return winner;
}

/* A settled piece of moments alone spans from the first to the last. Any other has no span. */
static enum status truths_fold(struct timeline *truths, uint64_t *ret_conflict_us) {
    struct truths_piece *pieces = truths->pieces;
    size_t kept = 0;
    for (size_t at = 0; at < truths->count;) {
        struct truths_piece whole = pieces[at];
        struct truths_tally tally = {0};
        bool are_moments = true;
        for (const struct truths_piece *reach = NULL;
             at < truths->count && !truths_is_earlier_question(&whole, &pieces[at]); at++) {
            whole.known_us = num_max_u64(whole.known_us, pieces[at].known_us);
            are_moments &= pieces[at].span_us == 0;
            if (truths_count(&tally, &pieces[at], &reach) == STATUS_OK) continue;
            *ret_conflict_us = pieces[at].at_us;
            return STATUS_CONFLICT;
        }
        whole.span_us = are_moments ? pieces[at - 1].at_us + 1 - whole.at_us : 0;
        whole.truth = truths_winner(truths, &tally);
        if (whole.truth != CREDIMUS_NO_ANSWER) pieces[kept++] = whole;
    }
    truths->count = kept;
    return STATUS_OK;
}

/* Moves `at` on to the piece about this question, which is no earlier than the last one that was asked for. NULL if there is none. */
static const struct truths_piece *truths_reach(const struct truths_piece *pieces, size_t count, size_t *at,
                                               uint64_t start_us, uint32_t asset) {
    const struct truths_piece wanted = {start_us, .asset = asset};
    while (*at < count && truths_is_earlier_question(&pieces[*at], &wanted)) ++*at;
    return *at < count && !truths_is_earlier_question(&wanted, &pieces[*at]) ? &pieces[*at] : NULL;
}

/* A logger that writes once a period, at 51:59 and at 53:00, misses one without losing a row. So a moment also answers the next period, if
 * the moment after that comes less than two periods later. False without memory. */
static bool truths_bridge(struct timeline *truths) {
    const uint64_t length_us = period_length_us(truths_period(truths));
    const size_t count = truths->count;
    for (size_t at = 0, next_at = 0, after_at = 0; at < count; at++) {
        struct truths_piece piece = truths->pieces[at];
        if (piece.span_us == 0 ||
            truths_reach(truths->pieces, count, &next_at, piece.start_us + length_us, piece.asset) != NULL)
            continue;
        const struct truths_piece *after =
            truths_reach(truths->pieces, count, &after_at, piece.start_us + 2 * length_us, piece.asset);
        if (after == NULL || after->span_us == 0 || after->at_us - (piece.at_us + piece.span_us - 1) >= 2 * length_us)
            continue;
        piece.start_us += length_us;
        if (!memory_grow(&truths->terms.heap, &truths->pieces, &truths->capacity, truths->count, sizeof piece))
            return false;
        truths->pieces[truths->count++] = piece;
    }
    return true;
}

static bool truths_sort(struct timeline *truths) {
    return merge_sort(truths->pieces, truths->count, sizeof *truths->pieces, truths_precedes, &truths->terms.heap);
}

enum status truths_settle(struct timeline *truths, uint64_t *ret_conflict_us) {
    if (!truths_sort(truths)) return STATUS_NO_SPACE;
    TRY(truths_fold(truths, ret_conflict_us));
    return truths->terms.until_us > 0 || (truths_bridge(truths) && truths_sort(truths)) ? STATUS_OK : STATUS_NO_SPACE;
}

/* Looking up. */

uint64_t truths_end_us(const struct timeline *truths) {
    const uint64_t length_us = period_length_us(truths_period(truths));
    uint64_t end_us = 0;
    if (period_start_of(truths_period(truths), truths->terms.until_us, &end_us) != STATUS_OK) end_us = 0;
    return truths->count > 0 ? num_max_u64(end_us, truths->pieces[truths->count - 1].start_us + length_us) : end_us;
}

/* The first of `count` pieces that is not about an earlier question. */
static size_t truths_search(const struct truths_piece *pieces, size_t count, const struct truths_piece *wanted) {
    size_t low = 0;
    for (size_t high = count; low < high;) {
        const size_t middle = (low + high) / 2;
        if (truths_is_earlier_question(&pieces[middle], wanted))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct truths_piece truths_look_up(const struct timeline *truths, uint64_t start_us, uint32_t asset) {
    const struct credimus_dataset_terms *terms = &truths->terms;
    struct truths_piece wanted = {start_us, .asset = asset, .truth = CREDIMUS_NO_ANSWER};
    const size_t low = truths_search(truths->pieces, truths->count, &wanted);
    if (low < truths->count && !truths_is_earlier_question(&wanted, &truths->pieces[low])) return truths->pieces[low];
    if (start_us + period_length_us(truths_period(truths)) <= terms->until_us)
        wanted.truth = terms->otherwise;
    else if (terms->gaps_are_outages && truths->count > 0 && start_us >= truths->pieces[0].start_us &&
             start_us <= truths->pieces[truths->count - 1].start_us)
        wanted.truth = CREDIMUS_BACKTEST_OUTAGE;
    return wanted;
}
