/* The terms that only a topic of the kind "question" has: who reports, who answers, and when (docs/clients/formats.md, "Track records").
 *
 *     terms  [checker's name, check_one_in, answer_within_us, waiting_max]     if they are plain, as all are under rules 13
 *            [checkers, check_one_in, answer_within_us, waiting_max, answers_needed, stations, period_s, offset_s, restarts] */
#ifndef WIRE_TRACK_TERMS_H
#define WIRE_TRACK_TERMS_H

#include "quorum/quorum.h"
#include "wire/name_list.h"
#include "wire/questions/period.h"

enum { TRACK_ONE_IN_DEFAULT = 20, TRACK_CHECK_ONE_IN_MAX = 1000000 };
/* Rules 13 always have such a limit. */
enum { TRACK_WAITING_DEFAULT_13 = 1000, TRACK_WAITING_MAX = 100000000 };
/* A waiting question keeps its time in whole seconds. */
#define TRACK_ANSWER_WITHIN_MIN_US UINT64_C(1000000)
#define TRACK_ANSWER_WITHIN_MAX_US (UINT64_C(3660) * 86400 * 1000000)
/* Of the encoded names. Every verdict carries those of the checkers. */
enum { TRACK_CHECKERS_BYTES_MAX = 768, TRACK_STATIONS_BYTES_MAX = 4096, TRACK_TERMS_NUMBERS_BYTES_MAX = 56 };

struct track_terms {
    struct name_list checkers; /* none: all members */
    struct name_list stations; /* likewise */
    uint32_t answers_needed;   /* votes; 0: f + 1 */
    uint32_t check_one_in;     /* a lone checker's member draws one in so many questions, and only those are due */
    uint32_t waiting_max;      /* verdicts pause while so many await their answers; 0: no such limit */
    uint64_t answer_within_us;
    struct period period;
    uint32_t restarts; /* terms with another number begin a new record */
};

/* The name of the one member that gives all answers. Empty unless there is such a member. */
struct slice track_lone_checker(const struct track_terms *terms);
/* Whether rules 13 know such terms. */
bool track_terms_are_plain(const struct track_terms *terms);

/* The votes that an answer takes in a group of so many members. Only named checkers can be trusted with fewer than f + 1. */
static inline uint32_t track_answers_needed(const struct track_terms *terms, uint32_t heads) {
    const uint32_t safe = quorum_minority(heads) + 1;
    const bool is_as_given = terms->checkers.count > 0 ? terms->answers_needed > 0 : terms->answers_needed > safe;
    return is_as_given ? terms->answers_needed : safe;
}
/* Whether f or fewer members can make an answer, so that a reader has to trust the checkers. */
static inline bool track_trusts_checkers(const struct track_terms *terms, uint32_t heads) {
    return track_answers_needed(terms, heads) <= quorum_minority(heads);
}

/* 2f + 1, so that the honest ones outnumber those that are trimmed. */
static inline uint32_t track_stations_needed(uint32_t heads) { return 2 * quorum_minority(heads) + 1; }
/* The reports that a question takes: min(ceil(threshold * stations), stations - f). With too few stations, more than they can give. */
uint32_t track_quorum(uint32_t stations, uint32_t heads, struct threshold threshold);

enum status track_terms_valid(const struct track_terms *terms) MUST_USE;
void track_terms_put(struct writer *writer, const struct track_terms *terms);
/* The names are borrowed. `ret_terms` is undefined on failure. */
enum status track_terms_take(struct reader *reader, struct track_terms *ret_terms) MUST_USE;

#endif
