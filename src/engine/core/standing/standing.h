/* Members' weights, which anyone can recompute from the log (docs/trust/belief.md, "Weight").
 *
 *     weight = 65536 * reputation * (1 - suspicion) * probation          fixed point, 16 fractional bits
 *
 * - Reputation comes from honesty challenges and canary questions (standing/reputation.h).
 * - Suspicion comes from the detectors, one set per family: s = 4/5 * clamp((S/h - 1/5) / (4/5), 0, 1)
 *   for the largest share S/h of its threshold that any detector shows. Only the F = floor((n - 1) / 3) most suspicious
 *   members lose weight, the lowest number first among equals. So even when all of them are honest, liars do not
 *   reach half of the weight; and statistics alone never take more than four fifths from anyone.
 * - From RULES_NO_PANELS on, only straying in a series (standing/straying.h) brings suspicion.
 * - From RULES_FEW_PENALTIES on, these limits hold for reputation and suspicion together (standing/penalties.h).
 * - A proof (fork, vote, wrong answer, false reveal) takes all weight from the next block on.
 * - A newcomer, or a member with a new key, starts at half weight and earns the rest over 256 blocks.
 *
 * Members can't accuse each other, so slander is impossible. Nor is suspicion reset when too many are suspected,
 * because attackers could trigger that.
 *
 * Members are identified by place. Vacant places are ignored, and n counts the occupied ones.
 *
 * Weights are constant within a block. They change only in standing_end_block, or when an epoch begins
 * before a block. All members make the same calls in execution order, and the result is a pure integer function of
 * those calls.
 *
 * Invariants: a weight is at most 65536; with full reputation and no probation it is 0 (a proof) or at least 65536/5;
 * at most F members have a suspicion above 0. */
#ifndef STANDING_STANDING_H
#define STANDING_STANDING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/limits.h"
#include "base/outlet.h"
#include "quorum/tally.h"
#include "retired/detectors/sealed_panel.h"
#include "standing/reputation.h"

/* Blocks over which a newcomer earns its second half of weight. */
#define STANDING_PROBATION_BLOCKS 256
/* S/h is capped at 5/4; more would only delay recovery. */
#define STANDING_RATIO_MAX (STANDING_ONE + STANDING_ONE / 4)

/* In the order in which alarms are returned. */
enum detector {
    DETECTOR_DRIFT,
    DETECTOR_SIGN,
    DETECTOR_COLLUSION,
    DETECTOR_TIMING,
    DETECTOR_COPYING,
    DETECTOR_OMISSION,
    DETECTORS,
};

/* Why a member has no weight at all. */
enum standing_proof {
    STANDING_PROOF_NONE,
    STANDING_PROOF_FORK,   /* two batches with the same seq */
    STANDING_PROOF_VOTE,   /* two conflicting votes */
    STANDING_PROOF_ANSWER, /* a wrong answer to a challenge */
    STANDING_PROOF_REVEAL, /* a reveal that does not match its commitment */
    STANDING_PROOFS,
};

enum challenge_outcome {
    CHALLENGE_RIGHT,
    CHALLENGE_WRONG, /* also a proof */
    CHALLENGE_MISSING,
};

/* "drift", "fork": lower case, stable, for records, JSON and people. Static storage, never NULL. */
const char *detector_name(enum detector detector);
const char *standing_proof_name(enum standing_proof proof);

struct standing;

/* The memory of a group of n <= MEMBERS_MAX members: 0.9 MB for 16, 8 MB for 100, 32 MB for 256. Most of it is address
 * space: a family of questions touches its part with its first panel, and a hypothesis with its first report. */
size_t standing_bytes(uint32_t members);
/* `zeroed_memory` is zeroed, aligned to 16 bytes, of at least standing_bytes(members) (checked), and must outlive the
 * result. No place is vacant, and everybody starts at full weight. */
struct standing *standing_init(void *zeroed_memory, size_t bytes, uint32_t members);
/* Adds vacant places, up to `members`. The detectors move to zeroed memory of standing_places_bytes. */
size_t standing_places_bytes(uint32_t members);
void standing_widen(struct standing *standing, void *zeroed_memory, uint32_t members);
/* Places. */
uint32_t standing_members(const struct standing *standing);

/* Call for each sealed panel observation; `sealed` is borrowed. Reports must be in member order, and members and
 * family in range (checked). The cost per report is O(k) for drift, O(1) for sign, copying and omission, and
 * O(reports) for the pair detectors; nothing grows with history. */
void standing_on_panel(struct standing *standing, const struct sealed_panel *sealed);
void standing_on_challenge(struct standing *standing, uint32_t member, enum challenge_outcome outcome);
/* An answer has come after its challenge ended. Leaders who lie can hold an honest one back, so it makes up for a miss in the base weight. */
void standing_on_late_answer(struct standing *standing, uint32_t member);
/* Scores a revealed canary. `gain`, in [-STANDING_ONE, STANDING_ONE], comes from canary_gain
 * (standing/reputation.h). */
void standing_on_canary(struct standing *standing, uint32_t member, int32_t gain);
/* The first reason is kept. */
void standing_on_proof(struct standing *standing, uint32_t member, enum standing_proof proof);
/* Starts probation at this height for a new member or key. Its history is kept, so a new key clears nothing. */
void standing_admit(struct standing *standing, uint32_t member, uint64_t height);

/* Vacates the place from the next block on, clearing its weight, suspicion and detector state. Reputation and proof
 * stay visible. The place and at least one other must be occupied (checked). */
void standing_vacate(struct standing *standing, uint32_t member);
/* Fills a vacant place (checked) from this height on. The new member has no history and starts at half weight. */
void standing_fill(struct standing *standing, uint32_t member, uint64_t height);

/* Call once the epoch's places are vacated and filled, and before standing_load. A smaller group has room for fewer
 * penalties, from its first block on. Until the first call, the rules are the first. */
void standing_begin_epoch(struct standing *standing, uint32_t rules);

/* Call after executing a block. Updates reputation every STANDING_REPUTATION_INTERVAL blocks, then suspicion and the
 * next block's weights. `enhanced` monitoring uses an in-control run length of 10^4 panels instead of 10^6. Drops the
 * previous block's unread alarms. O(n), plus O(n k) for each family with a panel in this block. */
void standing_end_block(struct standing *standing, uint64_t height, bool enhanced);

/* Fixed point, 65536 is one full member. */
uint32_t standing_weight(const struct standing *standing, uint32_t member);
/* All weights, by member. The array lives as long as `standing`; standing_end_block updates it. */
const uint32_t *standing_weights(const struct standing *standing);

/* By member, what its weight on a trimmed question starts from under RULES_DISSENT (standing/dissent.h): probation times the reputation
 * from challenges alone, since liars can forge canaries and shadow a member. It is 0 exactly where the weight above is, and changes with it. */
const uint32_t *standing_base_weights(const struct standing *standing);

/* What a member's reputation comes from, since it has joined. It is counted from rules 8 on, and only shown. */
struct standing_answers {
    uint64_t challenges[CHALLENGE_MISSING + 1]; /* by outcome */
    uint64_t canaries;
    uint64_t canary_loss; /* the sum of 1 - gain over them, 16 fractional bits */
};

/* As of the last standing_end_block, except for the proof, which shows at once. All fractions have 16 bits. */
struct standing_member {
    uint32_t weight;
    uint32_t reputation;
    uint32_t suspicion;         /* in force: 0 unless among the F most suspicious; at most 4/5 */
    uint32_t ratio;             /* the largest of ratios[] */
    enum detector reason;       /* its detector, the first on a tie; DETECTORS if all are 0 */
    uint32_t family;            /* its family */
    uint32_t ratios[DETECTORS]; /* S/h, the largest over families; at most STANDING_RATIO_MAX */
    /* Any detector in any family has crossed its threshold and not come back under half. */
    bool alarmed;
    bool proven;
    enum standing_proof proof;
    uint32_t probation_left; /* blocks */
    bool has_answers;        /* false under older rules */
    struct standing_answers answers;
};
void standing_member(const struct standing *standing, uint32_t member, struct standing_member *ret_member);

/* The lowest member in this one's collusion cluster for a family; itself if alone. For display only. */
uint32_t standing_cluster(const struct standing *standing, uint32_t member, uint32_t family);

/* For snapshots. Call between blocks, after standing_end_block and after taking its alarms (checked). Weights and
 * other derived data are recomputed on loading. */
void standing_save(const struct standing *standing, struct outlet *outlet);
/* Loads into a fresh standing with the same number of places, of which `absent` are vacant. `height` and `enhanced`
 * are those of the last standing_end_block. Refuses impossible values: STATUS_TRUNCATED, STATUS_BAD_VALUE,
 * STATUS_CONFLICT (alarms disagree with the detectors). Failure leaves it unusable. */
enum status standing_load(struct standing *standing, struct reader *reader, uint64_t height, bool enhanced,
                          const struct member_set *absent) MUST_USE;

/* Raised when a detector reaches its threshold, and again only after it falls below half. */
struct standing_alarm {
    uint32_t member;
    enum detector detector;
    uint32_t family;
    uint32_t ratio; /* STANDING_ONE .. STANDING_RATIO_MAX */
};
/* The last block's next alarm, ordered by (member, detector, family); false if none is left. */
bool standing_take_alarm(struct standing *standing, struct standing_alarm *ret_alarm);

#endif
