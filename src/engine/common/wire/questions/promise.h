/* A verdict is worth little without its chance of being wrong. So the record of a trimmed question carries what that chance
 * rests on, as its first later field (docs/clients/formats.md, "Promise"):
 *
 *     promise  [members, lead, rival, [textbook log-odds ...], [total or null ...]]
 *
 * The chance itself is e^-decide_at, from the record's terms. If the question has no owner, a second later field is
 * PROMISE_OWNERLESS. */
#ifndef WIRE_PROMISE_H
#define WIRE_PROMISE_H

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"

/* In place of a total: the place was vacant at the time of asking, or its member has left, is silent or has no weight. */
#define PROMISE_SILENT INT64_MIN

enum { PROMISE_OWNERLESS = 1 };

/* Amounts are in quanta. */
struct promise {
    uint32_t members;                 /* n at the time of asking; it allows for quorum_minority(n) liars */
    int64_t lead;                     /* of the top hypothesis; it may be below 0 */
    uint32_t rival;                   /* the hypothesis against which that lead is least */
    int64_t textbook[HYPOTHESES_MAX]; /* log-odds against the likeliest, with every member taken at its word */
    uint32_t places;                  /* up to the last that had a member at the time of asking */
    int64_t totals[MEMBERS_MAX];      /* by place, for the top against the rival, after weights */
};

#define PROMISE_BYTES(hypotheses, places) (20 + 9 * (hypotheses) + 9 * (places))
#define PROMISE_BYTES_MAX                 PROMISE_BYTES(HYPOTHESES_MAX, MEMBERS_MAX)

void promise_put(struct writer *writer, const struct promise *promise, uint32_t hypotheses_count);
/* `hypotheses_count` is at most HYPOTHESES_MAX. `ret_promise` is undefined on failure. */
enum status promise_take(struct reader *reader, uint32_t hypotheses_count, struct promise *ret_promise) MUST_USE;

#endif
