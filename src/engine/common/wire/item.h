/* Items: the contents of a batch (docs/clients/formats.md). Deterministic CBOR arrays [kind, ...]:
 *     ask      [1, title, [hypothesis ...], mode, [prior ...], cap, rho, decide_at, min_margin, window_us,
 *               deadline_us, commitment, family or null]
 *              plus, from rules 3 on, an optional field:
 *               [[subject, round] or null, lifetime_us, [unit or null, decimals] or null]
 *              and after that, from rules 5 on, min_support unless it is 0 and last, and 1 if it waits for all
 *              or from rules 9 on, min_support, waits for all (0 or 1), and 1: it has no owner
 *     tell     [2, question, observation, [log-likelihood ...] or value, content hash or null, observed_us]
 *     retract  [3, question, observation]
 *              from rules 5 on, both may end with [topic, subject]
 *              from rules 6 on, a tell may have after that [reach, until_us, is_by_hand (0 or 1)], unless all are 0
 *              or from rules 9 on, a vote its odds, and from rules 11 on then its gap, unless that is 0
 *     close    [4, question]
 *     answer   [5, height, answer]
 *     level    [6, level]
 *     reconfigure [7, epoch, change, place, name or null, key or null, [numerator, denominator], rules or null]
 *     reveal   [8, question, salt, hypothesis or null]
 *     close_family [9, family]
 *     topic    [10, name, topic terms or null]
 *              from rules 6 on, a list's may end with its list terms, unless they are plain
 *              from rules 11 on, a jury's timing may be followed by its checkers
 *     check    [11, ...], from rules 11 on (wire/juries/checkers.h)
 *     truth    [12, question, value, is_correction (0 or 1)], from rules 13 on
 * Log-likelihoods, priors, cap and decide_at are int64 counts of quanta (1e-9 nat). A reconfigure sets only those of
 * its last three fields that its change needs (docs/trust/protocol.md 8).
 *
 * An owner commits to its question being either an ordinary question or a canary with a known true hypothesis. Nobody else can
 * tell which until the reveal (docs/trust/belief.md, "Canaries"). */
#ifndef WIRE_ITEM_H
#define WIRE_ITEM_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "crypto/sha256.h"
#include "quorum/level.h"
#include "wire/about.h"
#include "wire/lists/cover.h"
#include "wire/readiness.h"
#include "wire/terms.h"

enum item_kind {
    ITEM_ASK = 1,
    ITEM_TELL = 2,
    ITEM_RETRACT = 3,
    ITEM_CLOSE = 4,
    ITEM_ANSWER = 5,
    ITEM_LEVEL = 6,
    ITEM_RECONFIGURE = 7,
    ITEM_REVEAL = 8,
    ITEM_CLOSE_FAMILY = 9,
    ITEM_TOPIC = 10,
    ITEM_CHECK = 11,
    ITEM_TRUTH = 12,
};

enum { COMMITMENT_SALT_BYTES = 32 };
/* Reveals an ordinary question, not a canary. */
#define OPENING_ORDINARY UINT32_MAX

enum { QUESTION_ID_BYTES = 16 };

/* The first 16 bytes of SHA-256("credimus/question/1" || member, 4 bytes big-endian || encoded ask), so asking again
 * gives the same id. Including the asker stops others from hijacking a question by copying its ask.
 *
 * A question with a subject is shared: SHA-256("credimus/question/2" || the encoded ask with an empty title and a
 * zero commitment). The prior and parameters are included, or the first asker would set them for everyone.
 * Without an owner, the title and the commitment are included too. */
struct question_id {
    uint8_t bytes[QUESTION_ID_BYTES];
};

/* "panel", "pool", "number", "median", "independent", "tracked". */
const char *question_mode_name(enum question_mode mode);

struct item_ask {
    struct slice title;                      /* UTF-8, 1 .. TITLE_BYTES_MAX, no control characters */
    uint32_t hypotheses_count;               /* 0 for a number, which has no prior either */
    struct slice hypotheses[HYPOTHESES_MAX]; /* UTF-8, distinct, 1 .. HYPOTHESIS_BYTES_MAX, no control characters */
    enum question_mode mode;
    bool is_first_pool; /* it has the arithmetic of rules 1; only a plain pool without min_support can */
    /* log-probabilities, quanta; |.| <= PARAMETER_LIMIT_QUANTA; only differences matter. */
    int64_t prior[HYPOTHESES_MAX];
    /* 1 .. PARAMETER_LIMIT_QUANTA: quanta of a binary log-likelihood ratio, or units of a number's last decimal.
     * See mode_is_trimmed for the terms that are 0 there. */
    int64_t cap;
    uint32_t rho_thousandths; /* 0 .. 1000 */
    int64_t decide_at;        /* range and unit as for cap; for a number, the tolerance */
    uint32_t min_margin;      /* members; 0: over a third, or in a pool over a sixth */
    uint32_t min_support;     /* members; 0: the margin decides */
    bool waits_for_all;       /* members, before a verdict; from the deadline on, a quorum is enough */
    bool is_ownerless;        /* see machine/questions/ownerless.h; only in a trimmed mode, and in round 0 */
    uint64_t window_us;       /* panel: how long an observation stays open, >= 1 */
    uint64_t deadline_us;     /* after the block time of the ask; 0: none */
    struct hash commitment;   /* see commitment_of; without an owner, it names the members who are asked */
    struct slice family;      /* UTF-8, 1 .. FAMILY_BYTES_MAX, no control characters; empty: of no family */
    struct about about;
    uint32_t round; /* counts earlier, ended questions like this on the subject */
};

/* Names the subject that an item's question id stands for. A tell with it needs no ask before it. */
struct item_subject {
    struct slice topic; /* empty: none, and so is the text */
    struct slice text;  /* as in struct about */
};

/* What a report in a list can say besides its weight. All zeros: nothing. */
struct report_marks {
    enum reach_of_name reach; /* REACH_ITSELF unless the subject is a name (wire/lists/cover.h) */
    bool is_by_hand;          /* an operator objects or insists singly, which counts for more than an import */
    uint64_t until_us;        /* its end, up to REPORT_UNTIL_MAX_US, if that is before the lifetime's; 0: none */
};
#define REPORT_UNTIL_MAX_US ((UINT64_C(1) << 60) - 1)

static inline bool report_marks_are_plain(const struct report_marks *marks) {
    return marks->reach == REACH_ITSELF && !marks->is_by_hand && marks->until_us == 0;
}

/* A gap is in millionths. The largest stands for any that is larger, and is exact as a double. */
enum { BALLOT_GAP_ONE = 1000000, BALLOT_GAP_DECIMALS = 6 };
#define BALLOT_GAP_MAX ((UINT64_C(1) << 53) - 1)

/* Panels and families, which only stored ledgers still have. */
static inline bool item_ask_is_retired(const struct item_ask *ask) {
    return ask->mode == MODE_PANEL || ask->family.bytes > 0;
}

struct item_tell {
    struct question_id question;
    struct item_subject subject;
    struct report_marks marks; /* plain unless it names its subject */
    struct slice observation;  /* UTF-8, 1 .. OBSERVATION_BYTES_MAX, no control characters */
    bool is_value;             /* loglik[0] is a number within +-VALUE_MAX, not a log-likelihood */
    uint32_t odds;             /* of a vote in a calibrated jury, which names its subject; otherwise 0 */
    uint64_t gap;              /* how far such a vote's class leads the next, for a jury with checkers; 0: not said */
    bool has_content;
    struct hash content;  /* SHA-256 of the content, when has_content */
    uint64_t observed_us; /* microseconds since the Unix epoch; 0 if not given */
    /* k, or 1 for a question with two hypotheses: log P(data|first) - log P(data|second). */
    uint32_t loglik_count;
    int64_t loglik[HYPOTHESES_MAX]; /* last, so that a copy can end with what is used */
};

/* Add a member at a vacant place, remove one, replace a key, change the threshold, or adopt newer rules
 * (base/rules.h). The first release knows only the first four and refuses a batch with any other. */
enum change {
    CHANGE_ADD = 1,
    CHANGE_REMOVE = 2,
    CHANGE_KEY = 3,
    CHANGE_THRESHOLD = 4,
    CHANGE_RULES = 5,
    CHANGE_BUDGET = 6,
    /* From RULES_SMALL_GROUPS on. These two are no proposals, but act on them. */
    CHANGE_WITHDRAW = 7, /* takes back the member's proposal */
    CHANGE_READY = 8,    /* completes the admission of a key (wire/readiness.h) */
    CHANGE_RAISE_FOR = 9 /* a proposal, from RULES_OUTAGES on */
};

/* A change that takes effect once q members propose it (docs/trust/protocol.md 8). */
struct reconfigure {
    uint64_t epoch; /* the epoch to end */
    enum change change;
    uint32_t member;            /* the place; 0 for a threshold, rules or a budget */
    struct slice name;          /* of an added member, as in a genesis; otherwise empty */
    uint8_t key[KEY_BYTES];     /* the added or replacement key; otherwise zeros */
    struct threshold threshold; /* 0/0 unless it is what changes */
    uint32_t rules;             /* 0, or new rules from 2 up, even if unsupported here */
    uint32_t raise_for_s;       /* 0, or as level_raise_for_valid */
    uint64_t budget;            /* 0, or the state's, STATE_BYTES_MIN .. STATE_BYTES_MAX */
    struct readiness readiness; /* zeros, except for CHANGE_READY */
};

static inline bool change_is_proposal(enum change change) {
    return change != CHANGE_WITHDRAW && change != CHANGE_READY;
}
static inline bool change_brings_key(enum change change) { return change == CHANGE_ADD || change == CHANGE_KEY; }

/* A vote to adopt, change or end a topic. */
struct item_topic {
    struct slice name;
    bool is_end;
    struct topic_terms terms; /* unless it ends */
};

/* What one of a topic's checkers says of a sealed question. */
struct item_truth {
    struct question_id question;
    int32_t value;      /* the index of a hypothesis, or a TRUTH_ (wire/questions/track_record.h) */
    bool is_correction; /* it may replace that checker's vote; never for a draw */
};

struct item {
    enum item_kind kind;
    union {
        struct item_ask ask;
        struct item_tell tell;
        struct {
            struct question_id question;
            struct slice observation;
            struct item_subject subject;
        } retract;
        struct {
            struct question_id question;
        } close;
        struct {
            uint64_t height; /* of the block that challenged */
            struct hash digest;
        } answer;
        enum level level; /* the member's partition level (quorum/level.h) */
        struct reconfigure reconfigure;
        struct {
            struct question_id question;
            uint8_t salt[COMMITMENT_SALT_BYTES];
            uint32_t hypothesis; /* the true one, below HYPOTHESES_MAX, or OPENING_ORDINARY */
        } reveal;
        struct {
            struct slice family;
        } close_family;
        struct item_topic topic;
        struct item_check check;
        struct item_truth truth;
    };
};

/* Appends the encoding. The item must satisfy item_valid. */
void item_put(struct writer *writer, const struct item *item);

/* Takes one item from the front of `reader`, strictly; slices borrow from the reader's bytes. `ret_bytes` (may be
 * NULL) is the item's own encoding: the Merkle leaf. Refuses what item_valid refuses. */
enum status item_take(struct reader *reader, struct item *ret_item, struct slice *ret_bytes) MUST_USE;

/* Range rules that need no state: lengths, UTF-8, counts, limits (STATUS_OVER_ITEM_LIMIT when two log-likelihoods
 * differ by more than ITEM_LIMIT_QUANTA, or a single ratio is beyond it). */
enum status item_valid(const struct item *item) MUST_USE;

/* The id of the question created by a valid encoded ask from `member`. */
void item_question_id(uint32_t member, struct slice ask_bytes, struct question_id *ret_id);

/* The same for a valid ask with a subject. */
void item_shared_id(const struct item_ask *ask, struct question_id *ret_id);
/* The same in two steps, for many asks that differ only in their `about` and their round. */
void item_shared_id_begin(const struct item_ask *ask, struct sha256 *ret_begun);
void item_shared_id_end(const struct sha256 *begun, const struct item_ask *ask, struct question_id *ret_id);

/* SHA-256("credimus/commitment/1" || salt || hypothesis, 4 bytes big-endian): hiding as long as the salt is secret
 * and has 32 bytes of entropy, binding because SHA-256 is collision resistant. */
void commitment_of(const uint8_t salt[COMMITMENT_SALT_BYTES], uint32_t hypothesis, struct hash *ret_commitment);

/* The items of a batch: a CBOR array of items. */
struct item_cursor {
    struct reader reader;
    uint32_t left;
};
enum status items_open(struct slice body, uint32_t expected_count, struct item_cursor *ret_cursor) MUST_USE;
/* STATUS_NOT_FOUND at the end; STATUS_TRAILING_BYTES when bytes are left after the last item. */
enum status items_next(struct item_cursor *cursor, struct item *ret_item, struct slice *ret_bytes) MUST_USE;
/* The same for a body that items_check has accepted. It can't fail, so it decodes in place. False at the end. */
bool items_next_checked(struct item_cursor *cursor, struct item *ret_item, struct slice *ret_bytes);

/* Checks a whole body: every item canonical and valid, `count` of them, nothing left; computes the Merkle root of the
 * items. One pass, no memory. */
enum status items_check(struct slice body, uint32_t count, struct hash *ret_root) MUST_USE;
/* Likewise, but returns STATUS_BAD_HASH unless the root matches. */
enum status items_expect(struct slice body, uint32_t count, const struct hash *root) MUST_USE;

/* Proposed changes of the roster in a new batch. Checking a key costs as much as hundreds of tells. */
enum { BATCH_CHANGES_MAX = 4 };
/* As items_expect, but gives up with STATUS_TOO_LARGE after `changes_max` of them. */
enum status items_expect_within(struct slice body, uint32_t count, uint32_t changes_max,
                                const struct hash *root) MUST_USE;

/* The first rules that know the item's form. */
uint32_t item_rules(const struct item *item);
/* Whether every release supporting these rules (base/rules.h) can read a body that items_check accepted. A proposal of
 * newer rules always fits: there is no other way to reach them. */
bool items_fit(struct slice body, uint32_t count, uint32_t rules);

/* Whether it is still worth submitting after a lane or the whole chain has restarted. The others are about one epoch or
 * one moment. */
static inline bool item_is_lasting(enum item_kind kind) {
    return kind != ITEM_LEVEL && kind != ITEM_ANSWER && kind != ITEM_RECONFIGURE && kind != ITEM_CHECK;
}

/* The subject that a tell or retract names, or NULL. */
static inline const struct item_subject *item_subject_of(const struct item *item) {
    if (item->kind != ITEM_TELL && item->kind != ITEM_RETRACT) return NULL;
    const struct item_subject *subject = item->kind == ITEM_TELL ? &item->tell.subject : &item->retract.subject;
    return subject->topic.bytes > 0 ? subject : NULL;
}

static inline bool question_id_equal(const struct question_id *a, const struct question_id *b) {
    return memcmp(a->bytes, b->bytes, QUESTION_ID_BYTES) == 0;
}

#endif
