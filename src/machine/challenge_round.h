/* The current round of the honesty challenge (docs/protocol.md 7).
 *
 * After a block whose height is a multiple of the interval, every member owes an answer: proof that it holds the log
 * and computes what the protocol says. All expected answers are computed here at once, from the leaves themselves; so
 * an answer is judged by one comparison, whoever gives it. */
#ifndef MACHINE_CHALLENGE_ROUND_H
#define MACHINE_CHALLENGE_ROUND_H

#include "base/outlet.h"
#include "machine/machine.h"
#include "standing/standing.h"

/* Blocks between two challenges, and blocks in which an answer counts; the same under enhanced monitoring
 * (docs/protocol.md 6). */
#define CHALLENGE_INTERVAL          64
#define CHALLENGE_WINDOW            32
#define CHALLENGE_INTERVAL_ENHANCED 16
#define CHALLENGE_WINDOW_ENHANCED   8
/* Under rules 2 there is so much time in any case. A fast group makes these blocks in a tenth of a second, and then whoever lives far away, or has a
 * slow machine, would lose reputation by honest answers. */
#define CHALLENGE_PATIENCE_US UINT64_C(5000000)

_Static_assert(CHALLENGE_INTERVAL % CHALLENGE_INTERVAL_ENHANCED == 0, "machine_asks_for knows when one may begin");
_Static_assert(CHALLENGE_WINDOW < CHALLENGE_INTERVAL, "one challenge at a time");
_Static_assert(CHALLENGE_WINDOW_ENHANCED < CHALLENGE_INTERVAL_ENHANCED, "one challenge at a time");

struct challenge_round {
    uint64_t height;   /* of the block that challenged; 0: nothing is under way */
    uint64_t until;    /* an answer counts up to this height */
    uint64_t until_us; /* and up to this time; 0 under rules 1 */
    uint64_t answered[MEMBERS_MAX / 64];
    uint64_t moved[MEMBERS_MAX / 64]; /* lanes of which anything was executed since the challenge */
    struct hash expected[MEMBERS_MAX];
    uint64_t outcomes[CHALLENGE_MISSING + 1]; /* of all rounds so far, over all members */
};

/* What a member owes now: STATUS_NOT_FOUND when nothing, or no more. */
enum status challenge_round_owed(const struct challenge_round *round, uint32_t member, uint64_t *ret_height,
                                 struct hash *ret_digest) MUST_USE;
/* Whether an answer of `member` would be taken: STATUS_EXPIRED when that challenge is not under way, STATUS_DUPLICATE when it has
 * answered. */
enum status challenge_round_check(const struct challenge_round *round, uint32_t member, uint64_t challenge) MUST_USE;
/* Takes the answer, right or wrong, with the same refusals. */
enum status challenge_round_answer(struct challenge_round *round, struct standing *standing, uint32_t member,
                                   uint64_t challenge, const struct hash *digest) MUST_USE;
/* A batch of `member` is executed. */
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
    uint64_t size;             /* leaves before its own; above `from` */
    bool is_enhanced;          /* challenges come more often, and have less time */
};
/* The end of a block: ends what is over, begins what begins. A challenge that is still under way when another would
 * begin goes on to its end instead. */
void challenge_round_end_block(struct challenge_round *round, struct standing *standing,
                               const struct challenge_block *block, const struct machine_ports *ports);

/* For snapshots (machine/snapshot.c); height, time and rules are those of the state. Of a round that is over only the outcomes are left. */
void challenge_round_save(const struct challenge_round *round, uint32_t members, uint32_t rules,
                          struct outlet *outlet);
enum status challenge_round_load(struct challenge_round *round, uint32_t members, const struct challenge_block *now,
                                 struct reader *reader) MUST_USE;

#endif
