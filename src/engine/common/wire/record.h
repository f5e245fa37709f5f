/* Records: the leaves of the log that are not batch headers, and the leaves of the state trees (docs/clients/formats.md).
 *
 * Leaves of the log, in the order of execution:
 *     genesis   leaf 0, the canonical genesis                              [0, ...]
 *     header    the COSE_Sign1 bytes of each executed batch                tag 18
 *               (from rules 4 on with zeros for the signature)
 *     proof     a misbehaviour proof as the block carried it               [11, byte string]
 *     verdict   [12, question id, title, [hypothesis ...], mode, status, top, [log-odds ...], contributors, items,
 *                flip_margin, margin_exact (0 or 1), [members, low, high] live, [members, low, high] safe,
 *                [numerator, denominator], height, commitment, opening, family, and optionally (wire/about.h):
 *                [subject or null, [lifetime_us, is_closed (0 or 1), height, time_us] or null,
 *                 [unit or null, decimals, tolerance, value, verdict, and observed_us unless it is 0] or null]]
 *               from rules 5 on always with that, and then: terms (wire/terms.h), support, topic or null,
 *               is_disputed (0 or 1), later fields (wire/later.h); in a trimmed mode, the first of them is wire/questions/promise.h,
 *               and in a pool without a topic, from rules 8 on, the members whose evidence the cap has cut off, unless 0;
 *               from rules 13 on, an asked question that has ended and was not standing then has the time of that block;
 *               a calibrated jury's case has odds and heads before them, and in the log its entry first (wire/juries/docket.h);
 *               a question with a track record has its reason in place of the odds, and after its entry the record
 *     roster    [20, ...]                      last but one of the last block of an epoch (wire/roster.h)
 *     state     [13, height, block hash, time_us, questions root, members root, parameters root]
 *               from rules 5 on also: subjects root, topics root (wire/topic.h), settled_us, later fields
 *                                              last of every block
 * Leaves of the state trees:
 *     question  [14, ...the fields of a verdict...]      questions tree, in the order of creation
 *     member    [15, place, name, key, weight, level, reputation, suspicion, reason, proof]
 *                                              members tree, by place; at a vacant one the name is null
 *     parameters [16, numerator, denominator, enhanced (0 or 1), [height, bytes, root] or null]
 *                                              parameters tree, its one leaf: the threshold in force, whether
 *                                              monitoring is enhanced, the newest snapshot
 *
 * log_odds[j] = (L_j - L_top) / k in quanta, rounded to nearest with ties to even: 0 for the
 * top, never above 0 for the others; probabilities are softmax of these, computed for display. */
#ifndef WIRE_RECORD_H
#define WIRE_RECORD_H

#include "wire/about.h"
#include "wire/genesis.h"
#include "wire/item.h"
#include "wire/later.h"
#include "wire/questions/promise.h"

enum record_kind {
    RECORD_GENESIS = 0,
    RECORD_PROOF = 11,
    RECORD_VERDICT = 12,
    RECORD_STATE = 13,
    RECORD_QUESTION = 14,
    RECORD_MEMBER = 15,
    RECORD_PARAMETERS = 16,
    RECORD_SUSPICION = 17,
    RECORD_CALIBRATION = 18, /* these two in wire/questions/calibrated.h */
    RECORD_CALIBRATED = 19,
    RECORD_EPOCH = 20,      /* in wire/roster.h */
    RECORD_HANDOVER = 21,   /* in wire/handover.h; not a leaf */
    RECORD_RENEWAL = 22,    /* in wire/renewal.h */
    RECORD_TOPIC = 23,      /* in wire/topic.h */
    RECORD_BALLOT_BOX = 24, /* in wire/juries/ballot_box.h */
    RECORD_SPOT_CHECK = 25, /* in wire/juries/group_check.h */
    RECORD_ANSWERS = 26,    /* in wire/questions/answer_list.h */
};

/* A standing question is decided while it has a verdict, otherwise open; undecided if it ends without one. */
enum question_status { QUESTION_OPEN = 0, QUESTION_DECIDED = 1, QUESTION_UNDECIDED = 2 };
/* "open", "decided" or "undecided". */
const char *render_status_name(enum question_status status);

/* A range of log-odds in quanta, top hypothesis against its runner-up; unbounded ends are INT64_MIN and INT64_MAX. */
struct record_interval {
    uint32_t members; /* any coalition of this many */
    int64_t low;
    int64_t high;
};

/* The belief about one question: the body of verdict and question records. */
struct record_belief {
    struct question_id question;
    struct slice title;
    uint32_t hypotheses_count;
    struct slice hypotheses[HYPOTHESES_MAX];
    enum question_mode mode;
    enum question_status status;
    uint32_t top; /* index of the leading hypothesis; the outcome when status is decided */
    int64_t log_odds[HYPOTHESES_MAX];
    uint32_t contributors;
    uint64_t items; /* tells counted, retracted ones not */
    uint32_t flip_margin;
    bool margin_exact;
    struct record_interval live; /* over n - q members */
    struct record_interval safe; /* over 2q - n - 1 members */
    struct threshold threshold;  /* in force */
    uint64_t height;             /* of the last change */
    struct hash commitment;      /* of the ask */
    /* The revealed value: OPENING_NONE, OPENING_ORDINARY, or a canary's true hypothesis. */
    uint32_t opening;
    struct slice family; /* empty: none */
    struct about about;
    /* Standing questions only. */
    bool is_closed;           /* it has ended */
    uint64_t verdict_height;  /* when the status or verdict last changed; 0: never */
    uint64_t verdict_time_us; /* of that block */
    /* Numbers only, in units of the last decimal. The intervals then bound the value. */
    int64_t tolerance;
    int64_t value; /* the fused value; 0 without contributors */
    /* 0 unless it is decided: a standing question keeps its number while it is within the tolerance. */
    int64_t verdict;
    /* The rest is zero in a record that was last evaluated before rules 5. */
    bool has_terms;
    uint64_t observed_us; /* when a number's value was measured; 0: unknown */
    struct terms terms;
    uint32_t support;   /* the fewest members without whose reports the lead would not suffice */
    struct slice topic; /* empty: none */
    bool is_disputed;   /* as in struct list_entry */
    /* A calibrated jury's case has these in place of log-odds, margin and support. Like its counts, they are 0 until it is sealed. */
    uint32_t odds; /* that a majority has reached for the top */
    uint32_t heads;
    enum track_reason reason; /* in place of the odds, for a question with a track record */
    struct later_fields later;
};

/* Whether it takes evidence. */
static inline bool record_belief_is_open(const struct record_belief *belief) {
    return belief->about.lifetime_us > 0 ? !belief->is_closed : belief->status == QUESTION_OPEN;
}

/* Whether it is a subject of a jury or a series (wire/juries/round.h). */
static inline bool record_belief_is_round(const struct record_belief *belief) {
    return belief->topic.bytes > 0 && belief->mode != MODE_POOL;
}

/* Whether it is a round of a calibrated jury, or a question with a track record. */
static inline bool record_belief_is_case(const struct record_belief *belief) {
    return belief->has_terms && belief->terms.one_in > 0;
}
static inline bool record_belief_is_tracked(const struct record_belief *belief) {
    return belief->mode == MODE_TRACKED;
}
/* Those that mean something. Like a number, such a case has none, and so no probability. */
static inline uint32_t record_log_odds_count(const struct record_belief *belief) {
    return record_belief_is_case(belief) ? 0 : belief->hypotheses_count;
}
/* Whether the numbers of such a case agree with its status. */
bool record_case_valid(const struct record_belief *belief);
/* Its odds or its reason, and its heads. Taking goes by the belief's mode. */
void record_case_put(struct writer *writer, const struct record_belief *belief);
enum status record_case_take(struct reader *reader, struct record_belief *belief) MUST_USE;
/* The record as the question was sealed. STATUS_BAD_TYPE for anything but the verdict of a question with a track record, from the log.
 * Names are borrowed, and the outputs are undefined on failure. */
enum status record_track_of(const struct record_belief *verdict, struct track_terms *ret_terms,
                            struct track_record *ret_record) MUST_USE;

/* Where a question stands on its topic's block list. */
enum list_place { LIST_ABSENT, LIST_LISTED, LIST_DISPUTED };
static inline enum list_place list_place_of(const struct record_belief *belief) {
    if (belief->topic.bytes == 0 || belief->mode != MODE_POOL) return LIST_ABSENT;
    if (belief->is_disputed) return LIST_DISPUTED;
    return belief->status == QUESTION_DECIDED && belief->top == 0 ? LIST_LISTED : LIST_ABSENT;
}

/* The outcome for display: a hypothesis borrowed from the belief, or a number formatted into `value`. Uses the
 * verdict if there is one. */
struct slice record_outcome(const struct record_belief *belief, uint8_t value[ABOUT_VALUE_BYTES_MAX]);

/* Of a valid belief. False, leaving `ret_promise` alone, unless its mode is a trimmed one. */
bool record_promise(const struct record_belief *belief, struct promise *ret_promise);
/* Of a valid belief: whether it is an asked question that no member can close, reopen or make a canary. */
bool record_is_ownerless(const struct record_belief *belief);
/* Whether it is shared by its subject, while its title and its end are up to the member that asked first. */
bool record_is_first_askers(const struct record_belief *belief);

/* The members whose evidence went beyond a pool's cap; 0 if the record does not say. */
uint32_t record_capped(const struct record_belief *belief);

/* When a question got its last verdict, or ended without one. 0 if the record does not say. */
uint64_t record_verdict_time_us(const struct record_belief *belief);
/* Adds that time to the later fields of an asked question that is not standing. The belief then borrows from `room`, which has
 * RECORD_END_TIME_BYTES more than those fields and does not overlap them. */
enum { RECORD_END_TIME_BYTES = 10 };
void record_add_end_time(struct record_belief *belief, uint64_t time_us, uint8_t *room);

/* Not revealed yet. */
#define OPENING_NONE (UINT32_MAX - 1)

#define RECORD_BELIEF_BYTES_MAX                                                                                      \
    (TITLE_BYTES_MAX + SUBJECT_BYTES_MAX + HYPOTHESES_MAX * (HYPOTHESIS_BYTES_MAX + 16) + 576 + TERMS_BYTES_MAX +    \
     LATER_BYTES_MAX)

/* `kind` is RECORD_VERDICT or RECORD_QUESTION. The belief must be one that record_belief_read accepts: hypotheses 2
 * .. HYPOTHESES_MAX, distinct; title and hypotheses as in an ask; log_odds[top] 0 and none above; counts of members
 * at most MEMBERS_MAX; low <= high. */
void record_belief_put(struct writer *writer, enum record_kind kind, const struct record_belief *belief);
enum status record_belief_read(struct slice bytes, enum record_kind *ret_kind,
                               struct record_belief *ret_belief) MUST_USE;

/* What the records of many subjects have in common, encoded once. It is blank while `bytes` is 0. */
struct record_stencil {
    size_t bytes;
    size_t subject_at;
    uint64_t verdict_height;
    uint64_t verdict_time_us;
    uint8_t data[256];
};
/* As record_belief_put for RECORD_QUESTION. The belief has a topic, and may differ from the last one that was put by this
 * stencil only in its id, title and subject, and in when it got its verdict. */
void record_belief_put_by(struct writer *writer, struct record_stencil *stencil, const struct record_belief *belief);

struct record_state {
    uint64_t height;
    struct hash block;
    uint64_t time_us;
    struct hash questions;
    struct hash members;
    struct hash parameters;
    /* The rest is zero before rules 5. */
    bool has_topics;
    struct hash subjects;
    struct hash topics;
    /* Expiry and changes of weight up to this time have reached every subject. Normally time_us. */
    uint64_t settled_us;
    struct later_fields later;
};
/* Half of it is room for later fields. */
#define RECORD_STATE_BYTES_MAX 512
void record_state_put(struct writer *writer, const struct record_state *state);
enum status record_state_read(struct slice bytes, struct record_state *ret_state) MUST_USE;

struct record_member {
    uint32_t number;
    /* Empty for a vacant place, whose key, weight, level, suspicion and reason are all zero. */
    struct slice name;
    uint8_t key[KEY_BYTES];
    uint32_t weight;     /* 0 .. 65536: 65536 is one full member */
    enum level level;    /* the last committed one (quorum/level.h) */
    uint32_t reputation; /* 0 .. 65536 */
    uint32_t suspicion;  /* 0 .. 65536, as currently applied */
    uint32_t reason;     /* the detector that suspects it most, 0: none (enum detector of standing/) */
    uint32_t proof;      /* of misbehaviour, 0: none (enum standing_proof of standing/) */
};
/* An upper bound on detector and proof codes. */
#define RECORD_REASON_MAX       15
#define RECORD_MEMBER_BYTES_MAX 192
static inline bool record_member_vacant(const struct record_member *member) { return member->name.bytes == 0; }
void record_member_put(struct writer *writer, const struct record_member *member);
enum status record_member_read(struct slice bytes, struct record_member *ret_member) MUST_USE;

/* A detector's statistic rose above its threshold. */
struct record_suspicion {
    uint32_t member;
    uint32_t detector;
    uint32_t family; /* group of families that share the detector, 0: questions without a family */
    uint32_t ratio;  /* S/h, 16 fractional bits, at most 5/4 */
    uint64_t height;
};
#define RECORD_SUSPICION_BYTES_MAX 64
void record_suspicion_put(struct writer *writer, const struct record_suspicion *suspicion);
enum status record_suspicion_read(struct slice bytes, struct record_suspicion *ret_suspicion) MUST_USE;

/* The state's commitment to its newest snapshot (wire/snapshot.h). */
struct record_snapshot {
    uint64_t height;  /* 0: none yet, and all fields are zero */
    uint64_t bytes;   /* at least 1 */
    struct hash root; /* RFC 9162 over its chunks */
};
static inline bool record_snapshot_equal(const struct record_snapshot *a, const struct record_snapshot *b) {
    return a->height == b->height && a->bytes == b->bytes && hash_equal(&a->root, &b->root);
}

struct record_parameters {
    struct threshold threshold; /* in force */
    bool is_enhanced;           /* monitoring, docs/trust/protocol.md 6 */
    struct record_snapshot snapshot;
};
#define RECORD_PARAMETERS_BYTES_MAX 96
void record_parameters_put(struct writer *writer, const struct record_parameters *parameters);
enum status record_parameters_read(struct slice bytes, struct record_parameters *ret_parameters) MUST_USE;

#define RECORD_PROOF_BYTES_EXTRA 16
void record_proof_put(struct writer *writer, struct slice proof);

#endif
