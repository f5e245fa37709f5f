/* The current round of the honesty challenge (docs/trust/protocol.md 7).
 *
 * After a block whose height is a multiple of the interval, every member must prove that it holds the log and
 * computes correctly. All expected answers are computed up front from the leaves, so checking one takes a single
 * comparison. */
#ifndef MACHINE_CHALLENGE_ROUND_H
#define MACHINE_CHALLENGE_ROUND_H

#include "base/outlet.h"
#include "machine/machine.h"
#include "standing/standing.h"

/* Blocks between challenges and blocks allowed for an answer, normally and under enhanced monitoring
 * (docs/trust/protocol.md 6). */
#define CHALLENGE_INTERVAL          64
#define CHALLENGE_WINDOW            32
#define CHALLENGE_INTERVAL_ENHANCED 16
#define CHALLENGE_WINDOW_ENHANCED   8
/* The minimum time to answer, from rules 2 on. A fast group passes the window in a tenth of a second, which would
 * cost honest but distant or slow members their reputation. */
#define CHALLENGE_PATIENCE_US UINT64_C(5000000)

_Static_assert(CHALLENGE_INTERVAL % CHALLENGE_INTERVAL_ENHANCED == 0, "machine_asks_for knows when one may begin");
_Static_assert(CHALLENGE_WINDOW < CHALLENGE_INTERVAL, "one challenge at a time");
_Static_assert(CHALLENGE_WINDOW_ENHANCED < CHALLENGE_INTERVAL_ENHANCED, "one challenge at a time");

struct challenge_round {
    uint64_t height;   /* of the challenging block; 0: no challenge is running */
    uint64_t until;    /* an answer counts up to this height */
    uint64_t until_us; /* and up to this time; 0 under rules 1 */
    uint64_t answered[MEMBERS_MAX / 64];
    uint64_t moved[MEMBERS_MAX / 64]; /* lanes that have advanced since the challenge */
    struct hash expected[MEMBERS_MAX];
    uint64_t outcomes[CHALLENGE_MISSING + 1]; /* of all rounds so far, over all members */
};

/* The answer that the member owes, or STATUS_NOT_FOUND. */
enum status challenge_round_owed(const struct challenge_round *round, uint32_t member, uint64_t *ret_height,
                                 struct hash *ret_digest) MUST_USE;
/* STATUS_EXPIRED if that challenge is not running, STATUS_DUPLICATE if `member` has already answered. */
enum status challenge_round_check(const struct challenge_round *round, uint32_t member, uint64_t challenge) MUST_USE;
/* Takes the answer, right or wrong, with the same refusals. */
enum status challenge_round_answer(struct challenge_round *round, struct standing *standing, uint32_t member,
                                   uint64_t challenge, const struct hash *digest) MUST_USE;
/* Call for each executed batch. */
void challenge_round_lane_moved(struct challenge_round *round, uint32_t member);
/* Excuses the current or former holder of this place from the running challenge. */
void challenge_round_excuse(struct challenge_round *round, uint32_t member);
/* The block that has just been executed. */
struct challenge_block {
    uint64_t height;
    uint64_t now_us;
    uint32_t rules;
    const struct hash *beacon; /* its hash */
    uint64_t from;             /* the first leaf that may be asked for */
    uint64_t size;             /* log size before this block; above `from` */
    bool is_enhanced;          /* challenges come more often, and have less time */
};
/* Ends and starts challenges at the end of a block. None starts while another is running. */
void challenge_round_end_block(struct challenge_round *round, struct standing *standing,
                               const struct challenge_block *block, const struct machine_ports *ports);

/* For snapshots (machine/snapshot.c), with the state's height, time and rules. A finished round keeps only its
 * outcomes. */
void challenge_round_save(const struct challenge_round *round, uint32_t members, uint32_t rules,
                          struct outlet *outlet);
enum status challenge_round_load(struct challenge_round *round, uint32_t members, const struct challenge_block *now,
                                 struct reader *reader) MUST_USE;

#endif
