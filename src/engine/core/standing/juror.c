#include "standing/juror.h"

#include "base/num.h"

/* By Bernstein's inequality, one look at an honest member's count names it with a chance below e to the minus this. */
enum { JUROR_DOUBT_NATS = 18 };

static uint64_t juror_odds(struct juror_terms terms, uint32_t i) {
    const uint64_t odds[JUROR_ODDS] = {terms.odds_needed, 12, 4};
    return odds[i];
}

void juror_on_ballot(struct juror *juror, struct juror_terms terms, uint64_t number, uint32_t odds_against) {
    uint64_t span = number / JUROR_SPAN_BALLOTS;
    for (uint64_t next = juror->span + 1; next <= num_min_u64(span, juror->span + JUROR_SPANS); next++)
        memset(juror->dissent[next % JUROR_SPANS], 0, JUROR_ODDS);
    juror->span = num_max_u64(juror->span, span);
    if (juror->span - span >= JUROR_SPANS) return;
    for (uint32_t i = 0; i < JUROR_ODDS; i++)
        if (odds_against >= juror_odds(terms, i)) juror->dissent[span % JUROR_SPANS][i]++;
}

/* The odds hold on average over the draw of the known answers, so an honest member may exceed them somewhat for good. */
static bool juror_is_beyond_doubt(const struct juror_dissent *dissent) {
    if (dissent->count <= 2 * dissent->allowed) return false;
    uint64_t excess = dissent->count - dissent->allowed;
    return 3 * excess * excess > (3 * dissent->allowed + excess) * 2 * JUROR_DOUBT_NATS;
}

bool juror_dissents(const struct juror *juror, struct juror_terms terms, struct juror_dissent *ret_dissent) {
    uint64_t end = num_min_u64(juror->cast, (juror->span + 1) * JUROR_SPAN_BALLOTS);
    for (uint32_t i = 0; i < JUROR_ODDS; i++) {
        struct juror_dissent dissent = {.odds = juror_odds(terms, i)};
        for (uint64_t back = 0; back < JUROR_SPANS && back <= juror->span; back++) {
            dissent.count += juror->dissent[(juror->span - back) % JUROR_SPANS][i];
            dissent.ballots = end - num_min_u64(end, (juror->span - back) * JUROR_SPAN_BALLOTS);
            dissent.allowed = 1 + dissent.ballots * (dissent.odds + terms.one_in) / (dissent.odds * terms.one_in);
            if (!juror_is_beyond_doubt(&dissent)) continue;
            *ret_dissent = dissent;
            return true;
        }
    }
    return false;
}

/* Snapshots. */

OUTLET_COVERS(struct juror, 80 + JUROR_SPANS * JUROR_ODDS);

#define JUROR_NUMBERS(j)                                                                                             \
    {                                                                                                                \
        &(j)->since_height, &(j)->answered, &(j)->missed, &(j)->contradicted, &(j)->cast, &(j)->active_us,           \
            &(j)->missed_us, &(j)->span                                                                              \
    }

void juror_save(const struct juror *juror, struct outlet *outlet) {
    const uint64_t *const numbers[] = JUROR_NUMBERS(juror);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) outlet_put_u64(outlet, *numbers[i]);
    outlet_put(outlet, juror->dissent, sizeof juror->dissent);
}

enum status juror_load(struct juror *juror, struct reader *reader) {
    uint64_t *const numbers[] = JUROR_NUMBERS(juror);
    struct slice dissent;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) TRY(reader_u64(reader, numbers[i]));
    TRY(reader_take(reader, sizeof juror->dissent, &dissent));
    memcpy(juror->dissent, dissent.data, dissent.bytes);
    return juror->span <= juror->cast / JUROR_SPAN_BALLOTS ? STATUS_OK : STATUS_BAD_VALUE;
}
