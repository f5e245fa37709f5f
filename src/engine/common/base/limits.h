/* Every bound, with its reason. Input that exceeds a limit is refused whole, and the refusal names the limit. */
#ifndef BASE_LIMITS_H
#define BASE_LIMITS_H

#include <stdint.h>

/* Fewer than 4 members can spare nobody: they are a small group, which needs RULES_SMALL_GROUPS. Member numbers and head
 * counts fit one byte and small arrays. */
#define MEMBERS_MIN 4
#define MEMBERS_MAX 256
/* A small group always has a vacant place, at which a newcomer can catch up before it counts. */
#define PLACES_MIN MEMBERS_MIN
/* A name is one key name of a signed note: short enough for one line of a table. */
#define MEMBER_NAME_BYTES_MAX 64

/* Above 64 hypotheses a question is a regression, and a member's vector no longer fits a cache line or two. */
#define HYPOTHESES_MIN        2
#define HYPOTHESES_MAX        64
#define HYPOTHESIS_BYTES_MAX  128
#define TITLE_BYTES_MAX       512
#define OBSERVATION_BYTES_MAX 128
#define FAMILY_BYTES_MAX      64
/* A subject must fit in a title. Longer texts are truncated and their hash is appended (subject/subject.h). */
#define SUBJECT_BYTES_MAX 400

/* A topic's name is part of every report on it, and of the names of firewall sets. */
#define TOPIC_NAME_BYTES_MAX 32
/* Topics at a time; each takes a quorum's vote, and one that ends makes room. */
#define TOPICS_MAX 64
/* A member's waiting proposals about topics; a further one replaces its oldest. */
#define TOPIC_PROPOSALS_MAX 8
/* The values that a member's reports on one subject may hold, k - 1 in each; then a new report replaces its weakest.
 * This bounds the work that one item causes. */
#define SUBJECT_VALUES_MAX 1024

/* A numeric value counts units of its last decimal place, and is exact in every JSON parser. */
#define UNIT_BYTES_MAX 32
#define DECIMALS_MAX   15
#define VALUE_MAX      ((INT64_C(1) << 53) - 1)

/* One quantum is 1e-9 nat. */
#define QUANTA_PER_NAT INT64_C(1000000000)
/* e^50 to one is beyond what one honest observation can say; it bounds the noise of one wrong digit. */
#define ITEM_LIMIT_QUANTA (50 * QUANTA_PER_NAT)
/* A member's centred total for one question, at scale k. Leaves 128-bit room: 2^57 * 2^8 members * 2^17 weight *
 * 2^36. */
#define TOTAL_LIMIT_QUANTA (INT64_C(1) << 57)
/* Priors, caps and thresholds may be as large as a thousand items combined. */
#define PARAMETER_LIMIT_QUANTA (50000 * QUANTA_PER_NAT)

/* A batch is one message, one row in the ledger and one step of execution. */
#define BATCH_ITEMS_MAX 65536
#define BATCH_BYTES_MAX (4u * 1024 * 1024)
/* The largest item: an ask with 64 hypotheses of 128 bytes, a prior, a title. */
#define ITEM_BYTES_MAX    16384
#define CONTENT_BYTES_MAX (64u * 1024)
/* Batches in a lane beyond the last finalized cut: bounds what one member can make the others hold. */
#define LANE_OUTSTANDING_MAX 256
/* Versions of one lane's batches held at one position while its fork is not sealed yet: one for each member that may
 * have referred to it is enough, a few are plenty. */
#define LANE_VERSIONS_MAX 4
/* New bytes that one block may include, over all lanes; a lane's fair share is this divided by n, never below one
 * batch. */
#define BLOCK_BYTES_MAX (64u * 1024 * 1024)

/* A frame carries one message: a batch with its contents, or a proposal with its certificates. */
#define FRAME_BYTES_MAX (8u * 1024 * 1024)
/* Contents travel beside the items of a batch; both and the header fit one frame. */
#define BATCH_CONTENT_BYTES_MAX (3u * 1024 * 1024)

/* Items queued for this member's next batches: over 100,000 tells, or about 200 of the largest contents. The queue is
 * in memory and is shifted when a batch is sent. */
#define OWN_ITEMS_MAX         (4u * BATCH_ITEMS_MAX)
#define OWN_BYTES_MAX         (4u * BATCH_BYTES_MAX)
#define OWN_CONTENT_BYTES_MAX (4u * BATCH_CONTENT_BYTES_MAX)

/* Reply rate per peer: half a gigabit link, so a greedy peer leaves half for the others, while a newcomer still gets 4
 * GiB a minute from each member it asks. The burst is one full transport queue; more would be dropped anyway. */
#define REPLY_BYTES_PER_S (64u * 1024 * 1024)
#define REPLY_BURST_BYTES (4 * (int64_t)FRAME_BYTES_MAX)
/* The minimum charge per request, answered or not, since lookups cost work too. Allows 16384 replies a second; a
 * newcomer needs about two per batch. */
#define REPLY_BYTES_MIN 4096

/* Badly signed frames tolerated before a peer is muted, and the time to forgive one. Honest members send none; 100
 * verifications take a few milliseconds. */
#define FORGED_BURST   100
#define FORGED_BACK_US UINT64_C(100000)
/* The first mute's duration, and how often repeat offences double it: up to four minutes. */
#define FORGED_PAUSE_US      UINT64_C(1000000)
#define FORGED_DOUBLINGS_MAX 8

/* A batch dated further ahead is not acknowledged until our clock catches up. */
#define CLOCK_AHEAD_MAX_US INT64_C(500000)

/* Misbehaviour proofs kept per member: one is enough to judge, some more show how often. */
#define PROOFS_PER_MEMBER_MAX 16
/* Misbehaviour proofs in one block. */
#define BLOCK_PROOFS_MAX 16
/* Lane renewals per block: two blocks suffice if 25 of 100 members have amnesia at once. */
#define BLOCK_RENEWALS_MAX 16

/* Views after the last finalized one that are remembered: certificates alone can't be multiplied by fewer than q
 * members. */
#define VIEWS_UNFINALIZED_MAX 512
/* Nullifications carried inside one proposal; older ones are fetched. */
#define PROPOSAL_NULLIFICATIONS_MAX 64
/* How far past its own view a member remembers votes: enough for a burst, too little to fill memory. */
#define VIEWS_AHEAD_MAX 16

/* The replicated state of all open questions, in bytes of pool_rounded: a deterministic budget, agreed on in the
 * genesis. */
#define STATE_BYTES_MIN     (UINT64_C(1) << 20)
#define STATE_BYTES_DEFAULT (UINT64_C(1) << 30)
#define STATE_BYTES_MAX     (UINT64_C(1) << 36)

/* Keys can't be reused, so past keys are remembered. Enough for 256 members to rotate 15 times each; then, from rules 5
 * on, the oldest retired one is forgotten. */
#define KEYS_USED_MAX 4096
/* Blocks between snapshots. Each costs every member a pass over the whole state, but a newcomer must replay half an
 * interval on average. */
#define SNAPSHOT_INTERVAL 1024
/* Under rules 2 the next snapshot comes sooner after much work, because a restart replays that work and should take
 * under a second. Work is counted in items; a signature counts as a fixed number of them. */
#define SNAPSHOT_WORK      (UINT64_C(1) << 19)
#define SNAPSHOT_SIGNATURE 32
/* Large snapshots are rarer: at most this many bytes of snapshot per executed item. */
#define SNAPSHOT_ITEM_BYTES 64
/* And at least this many items for each page of rows that a snapshot refers to. */
#define SNAPSHOT_PAGE_WORK 128
/* A snapshot is fetched and proven in pieces of this size: far below a frame, and 1 GiB has a proof of 14 hashes. */
#define SNAPSHOT_CHUNK_BYTES 65536

/* Depth of nested CBOR: ours never exceeds 5. */
#define CBOR_DEPTH_MAX 8

_Static_assert(BATCH_BYTES_MAX + BATCH_CONTENT_BYTES_MAX + 65536 <= FRAME_BYTES_MAX, "a batch fits a frame");
_Static_assert(ITEM_BYTES_MAX <= BATCH_BYTES_MAX, "an item fits a batch");
_Static_assert(HYPOTHESES_MAX *(HYPOTHESIS_BYTES_MAX + 16) + TITLE_BYTES_MAX + SUBJECT_BYTES_MAX + 512 <=
                   ITEM_BYTES_MAX,
               "an ask fits an item");
_Static_assert(BATCH_BYTES_MAX <= BLOCK_BYTES_MAX, "a batch fits a block");

#endif
