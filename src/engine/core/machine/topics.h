/* The topics that a quorum has adopted, each with its list, and the proposals that wait for one (docs/trust/protocol.md 5).
 *
 * Invariants: from rules 5 on, slot 0 holds TOPIC_THREATS. A topic keeps what gives its reports their meaning, and its marking never gets
 * weaker. Topics and proposals have memory of their own, so a full group can still vote. */
#ifndef MACHINE_TOPICS_H
#define MACHINE_TOPICS_H

#include "base/arena.h"
#include "belief/lists/budgets.h"
#include "belief/lists/witnesses.h"
#include "crypto/trie.h"
#include "machine/juries/checks.h"
#include "machine/juries/jury_reads.h"
#include "machine/questions/question_entry.h"
#include "machine/questions/tracks.h"
#include "machine/topic_reads.h"

/* A vote is for the situation in which it was cast: it lapses after 30 days. */
#define TOPIC_PROPOSAL_LIFETIME_US (UINT64_C(30) * 86400 * 1000000)
enum { TOPIC_ITEM_BYTES_MAX = TOPIC_TERMS_BYTES_MAX + TOPIC_NAME_BYTES_MAX + CHECKERS_BYTES_MAX + 8 };

struct topic_slot {
    struct trie_leaf leaf;
    struct machine_topic shown; /* its texts are borrowed from `item` */
    struct trie list;
    bool is_stale;  /* its leaf is out of date */
    bool is_ending; /* it is gone for readers; the slot and the name are free once the sweep has dropped its rows */
    uint32_t item_bytes;
    uint8_t item[TOPIC_ITEM_BYTES_MAX]; /* the proposal that was adopted */
    /* The rows that the sweep has not reached since the terms changed, and while there are any, the terms that they still
     * have. */
    uint64_t unrevised;
    struct record_topic former;
    uint32_t former_bytes;
    uint8_t former_item[TOPIC_ITEM_BYTES_MAX];
    int64_t strengths[MEMBERS_MAX]; /* of a jury, by place; see topic_table_place_strengths */
    struct docket docket;           /* of a jury (machine/juries/juries.h) */
    /* Of a calibrated one. Like its pending cases, these follow from the rows. */
    uint32_t stalled;
    uint32_t stalled_with[MEMBERS_MAX]; /* by place: those that have its ballot */
    /* Of a list under RULES_WITNESSES. */
    struct list_rule rule;
    uint32_t rule_heads;        /* for which it was derived; 0: the terms have changed since */
    uint32_t held[MEMBERS_MAX]; /* by place: the subjects that its objections hold back */
    struct budgets budgets;     /* zeros before RULES_BUDGETS */
    /* Of a calibrated jury. Most never touch the last two. */
    struct boxes boxes;
    struct checks checks;
    uint8_t box[BALLOT_BOX_CASES_BYTES_MAX]; /* the one that is being filled */
    struct open_check open;
    /* Of a topic of questions. */
    uint8_t present[TRACK_PRESENT_BYTES_MAX]; /* the later field of its record */
    struct topic_track tracked;
};

static inline bool topic_has_open_check(const struct topic_slot *topic) {
    return topic->shown.record.checks.opened > topic->shown.record.checks.ended;
}

/* A leaf of a list. It has a copy of its entry, so that reading a list visits no row. That of an IPv4 address takes two cache lines. */
struct topic_listed {
    struct trie_leaf leaf;
    struct question_id id;
    uint16_t subject_bytes;
    uint16_t support, witnesses, below_support, below_witnesses;
    uint8_t outcome, below_place;
    bool is_disputed : 1, is_free : 1, has_witnesses : 1, is_below_said : 1;
    uint8_t subject[];
};
_Static_assert(MEMBERS_MAX <= UINT16_MAX && HYPOTHESES_MAX <= UINT8_MAX, "an entry's numbers fit");
/* The subject is borrowed from the leaf. */
struct list_entry topic_listed_entry(const struct trie_leaf *leaf);

struct topic_proposal {
    struct hash name; /* SHA-256 */
    struct hash digest;
    uint64_t made_us;
    uint32_t item_bytes;
    uint8_t *item;
};

struct topic_voter {
    uint32_t count;
    struct topic_proposal proposals[TOPIC_PROPOSALS_MAX]; /* oldest first; the unused ones hold the spare buffers */
    struct juror jurors[TOPICS_MAX];                      /* its record in each slot that holds a jury */
};

struct topic_table {
    struct topic_slot *slots;
    uint64_t used; /* a bit for each slot */
    struct topic_voter *voters;
    uint32_t members;
    bool is_revised; /* in the block that is being executed: a topic changed or ended */
    struct trie trie;
    /* As the setting's, but whoever has any weight counts in full; see topic_table_place_rules. */
    struct question_context list_context;
    uint32_t list_weights[MEMBERS_MAX];
};

_Static_assert(TOPICS_MAX == 64, "a word has a bit for each slot");

static inline bool topic_table_has(const struct topic_table *table, uint32_t slot) {
    return slot < TOPICS_MAX && (table->used >> slot & 1) != 0;
}

size_t topic_table_bytes(uint32_t members);
/* Without any topic. The arena must be zeroed and large enough (checked). */
void topic_table_init(struct topic_table *table, struct arena *arena, uint32_t members);
/* Adds voters, up to `members`, from such an arena. */
void topic_table_widen(struct topic_table *table, struct arena *arena, uint32_t members);
void topic_table_adopt_threats(struct topic_table *table, uint32_t rules, uint64_t height);
/* STATUS_OLDER_RULES, STATUS_UNKNOWN_TOPIC. */
enum status topic_table_find(const struct topic_table *table, struct slice name, uint32_t *ret_slot) MUST_USE;

/* STATUS_OLDER_RULES; STATUS_BAD_VALUE for terms that its kind can't have; STATUS_TOO_MANY topics;
 * STATUS_WRONG_HYPOTHESES; STATUS_CONFLICT for another kind, secrecy, calibration, measure or period; STATUS_NOT_ALLOWED to weaken a marking or to end TOPIC_THREATS; STATUS_BUSY until
 * the topic's last change, or its end, has reached all its subjects. */
enum status topic_table_check(const struct topic_table *table, const struct item_topic *proposal) MUST_USE;
/* With the same refusals. It replaces the member's proposal about that name; proposing what holds already only
 * withdraws that. Once a quorum proposes the same, it holds, and all proposals about the name lapse. */
enum status topic_table_propose(struct topic_table *table, const struct setting *setting, uint32_t member,
                                const struct hashed_item *hashed) MUST_USE;
void topic_table_silence(struct topic_table *table, uint32_t member);
/* Whether a topic has changed or ended since the last call. */
bool topic_table_take_revision(struct topic_table *table);

/* Looks up the juries' strengths for this roster, once for all rounds of a block. */
void topic_table_place_strengths(struct topic_table *table, const struct roster *roster);

/* Likewise derives the lists' rules and weights. Nothing before RULES_WITNESSES. */
void topic_table_place_rules(struct topic_table *table, const struct setting *setting, struct listing *scratch);

/* After that, as budgets_review for every list. Between blocks, who is muted follows from the rows. */
bool topic_table_review(struct topic_table *table);

/* Replaces one entry of a subject with another; NULL stands for none. */
void topic_relist(struct topic_slot *topic, struct pool *pool, const struct question_id *id,
                  const struct list_entry *before, const struct list_entry *after);
/* The end of a block: drops ended topics that are empty, and old proposals, and updates the roots. */
void topic_table_seal(struct topic_table *table, const struct setting *setting);

/* Lists are not saved: they follow from the rows. */
void topic_table_save(const struct topic_table *table, struct outlet *outlet);
enum status topic_table_load(struct topic_table *table, const struct setting *setting, const struct roster *roster,
                             struct reader *reader) MUST_USE;

#endif
