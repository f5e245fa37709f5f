/* A row: one subject of a topic with its reports and its belief, packed into one allocation. Nothing in it is sized by
 * the number of members, and what all subjects share is in the topic.
 *
 * Invariant: reports ascend strictly by member and tag. */
#ifndef MACHINE_ROW_H
#define MACHINE_ROW_H

#include "belief/lists/hearing.h"
#include "crypto/trie.h"
#include "machine/accounts.h"
#include "machine/extents.h"
#include "machine/lists/cover_tree.h"
#include "machine/topic_reads.h"
#include "quorum/tally.h"

/* Covers the head, the packed belief and the trie's node. An entry in a list, the nodes of the cover tree and the reports' marks fit the pool's
 * reserve. */
#define ROW_CHARGE 320u

/* Set only while a block is executed. */
enum row_flag {
    ROW_TOUCHED = 1, /* to be evaluated */
    ROW_CHANGED = 2, /* its reports or terms */
    ROW_KEPT = 4,    /* a client knows it only by its id */
    ROW_EVICTED = 8, /* it is empty, and its room is needed */
};

/* How far a calibrated jury's case has come (machine/juries/caseload.h). Any other row stays at the first. */
enum case_stage {
    CASE_NAMED,
    CASE_BEGUN,
    CASE_STALLED, /* begun a window ago, and without its quorum */
    CASE_SEALED,  /* early, and still taking ballots for the members' records */
};

struct row {
    struct trie_leaf leaf;
    struct extent *extent;   /* NULL: loose */
    struct cover_node *node; /* NULL: its subject has no key, or it is a preview's */
    uint32_t place;          /* in it, or among the loose rows */
    uint32_t reports;
    uint16_t subject_bytes;
    uint16_t belief_bytes; /* 0 before its first evaluation */
    uint8_t words; /* of each report: in a list, its time and k - 1 ratios; otherwise see machine/juries/rounds.h */
    uint8_t topic; /* its slot */
    uint8_t flags;
    bool is_case : 1;    /* as topic_has_cases; row_take_kind sets this and the next */
    bool is_tracked : 1; /* of a topic of questions */
    bool is_marked : 1;  /* each report has one more word, for its marks; once one has needed it, they keep it */
    unsigned stage : 2;  /* a copy of its clock's */
    uint8_t inside;      /* a copy of what the rows inside it need of its extra */
    uint8_t data[];      /* subject, reports, belief */
};

/* Rows move as they grow and shrink. Functions that take a home return the new address, and keep the trie, the total
 * charge and the accounts up to date. The pool must have room (checked). */
struct row_home {
    struct pool *pool;
    struct trie *trie;
    uint64_t *charged;
    struct extents *extents;        /* must hear of every change to what is saved; NULL in a preview */
    struct accounts *accounts;      /* each reporter's holds the row as if nobody else reported on it */
    struct trie_pending *touched;   /* has each row with ROW_TOUCHED, at the tag of its leaf; NULL in a preview */
    const struct trie_route *route; /* to where a row is about to be created; NULL: it has to be searched for */
    struct cover_tree *covers;      /* by topic; NULL in a preview, and where covers_plant follows */
};

uint64_t row_charge(uint32_t words, size_t subject_bytes, uint32_t reports);

struct row *row_create(struct row_home home, const struct question_id *id, uint32_t topic, uint32_t words,
                       struct slice subject);
static inline void row_take_kind(struct row *row, const struct topic_terms *terms) {
    row->is_case = topic_has_cases(terms);
    row->is_tracked = topic_is_tracked(terms);
}
/* Into another home, which has been charged for it. */
struct row *row_clone(struct row_home home, const struct row *row);
void row_delete(struct row_home home, struct row *row);

/* For loops over many rows: fetches an ordinary one into the cache, this many rows before it is needed. */
enum { ROW_PREFETCH_AHEAD = 8 };
static inline void row_prefetch(const struct row *row) {
    for (size_t at = 0; at < 256; at += 64) __builtin_prefetch((const uint8_t *)row + at);
}

struct question_id row_id(const struct row *row);
static inline struct slice row_subject(const struct row *row) { return slice_of(row->data, row->subject_bytes); }

void row_report(const struct row *row, uint32_t i, struct machine_report *ret_report);
bool row_has_report(const struct row *row, uint32_t member, const uint8_t tag[OBSERVATION_TAG_BYTES]);
bool row_has_report_by_hand(const struct row *row, uint32_t member, const uint8_t tag[OBSERVATION_TAG_BYTES]);
/* The index of the member's first report, or of the next member's. */
uint32_t row_first_of(const struct row *row, uint32_t member);
/* False if the member has none. */
bool row_first_report(const struct row *row, uint32_t member, struct machine_report *ret_report);
/* Replaces the member's report with that tag or, if it has all that it may have, its weakest. */
struct row *row_tell(struct row_home home, struct row *row, const struct machine_report *report);
/* The report must be there (checked). */
struct row *row_retract(struct row_home home, struct row *row, uint32_t member,
                        const uint8_t tag[OBSERVATION_TAG_BYTES]);
/* Drops the reports that have ended by `now_us`, and those of absent members. With a `now_us` of 0, none has. */
struct row *row_expire(struct row_home home, struct row *row, uint64_t now_us, uint64_t lifetime_us,
                       const struct member_set *absent);
struct row *row_clear(struct row_home home, struct row *row);
/* Writes who reports which ratios, and how far they reach, which is all that a list's belief takes from the row. False if they
 * don't fit. */
bool row_ratios(const struct row *row, struct writer *writer);
/* When its next report ends; UINT64_MAX without any. */
uint64_t row_next_end_us(const struct row *row, uint64_t lifetime_us);

/* What a calibrated jury's case has in place of reports. */
struct row_ballot {
    uint32_t member;
    int32_t vote; /* as in wire/juries/round.h */
    uint32_t odds;
    uint64_t number; /* among its member's ballots */
    uint64_t cast_us;
    uint64_t gap; /* 0 unless the row has a word for it */
    /* To cast it in a topic of questions, which has these in place of vote, odds and gap: whole words of steps (belief/questions/track.h). */
    const uint8_t *steps;
};
enum { ROW_GAP_WORD = 2 };
/* A question with a track record gives an abstention here, and its evidence through row_steps. */
struct row_ballot row_ballot(const struct row *row, uint32_t i);
const uint8_t *row_steps(const struct row *row, uint32_t i);
/* The member must have none yet. */
struct row *row_cast(struct row_home home, struct row *row, struct row_ballot ballot);

/* All zeros until the case has begun. */
struct case_clock {
    enum case_stage stage;
    uint32_t quorum; /* as it began */
    uint64_t begun_us;
    uint64_t quorum_us; /* when its window began; 0: not yet */
    uint64_t due_us;
    uint64_t boxed_as; /* once it is sealed: its number, if it will go into a ballot box */
};

/* What the list says about all inside a cover in transit. */
enum transit {
    TRANSIT_LISTED, /* it has ended; its second facet has the numbers with which it was listed */
    TRANSIT_UNSAID, /* it has begun */
    TRANSIT_FREE,   /* likewise, and was cut out of another */
};

/* What a row knows besides its record. */
struct row_extra {
    uint64_t number;        /* as in struct machine_question */
    uint64_t verdict_leaf;  /* likewise */
    uint64_t kept_until_us; /* while it has no reports */
    uint32_t list_support;  /* as in struct list_entry */
    uint64_t closed_height; /* of an open round whose secret ballots are being opened; otherwise 0 */
    uint64_t until_us;      /* as in struct machine_round */
    struct case_clock clock;
    /* Of a list's row, once it was evaluated under RULES_WITNESSES. */
    bool is_placed;
    struct placement placement;
    struct charges charges; /* none before RULES_BUDGETS */
    /* Since when it is a cover whose change the list does not show yet (machine/lists/covers.h); otherwise 0. */
    uint64_t transit_us;
    enum transit transit; /* 0 if it is not */
};

/* As placement_inside; nothing if the row is not placed. */
enum list_place row_inside(const struct row *row, bool is_url_on_it);
bool row_is_in_transit(const struct row *row);

/* Texts are borrowed from the row and the topic. */
void row_belief(const struct row *row, const struct record_topic *topic, struct record_belief *ret_belief,
                struct row_extra *ret_extra);
/* Points the belief's texts at the row, which may have moved. */
void row_point_texts(const struct row *row, struct record_belief *belief);
/* Only the first three fields, which are quick to get. */
struct row_extra row_glance(const struct row *row);
/* That of its last change; 0 before its first evaluation. */
uint64_t row_height(const struct row *row);
/* Whether row_set_belief would change anything. */
bool row_belief_differs(const struct row *row, const struct record_belief *belief, const struct row_extra *extra);
/* Keeps the belief's numbers, and points its texts at the row's new address. */
struct row *row_set_belief(struct row_home home, struct row *row, struct record_belief *belief,
                           const struct row_extra *extra);

/* Reports and belief, for snapshots. Loading fills a row that was just created, and refuses reports of other places
 * than the roster's or from after `now_us`, and more of them than `room_bytes`. */
size_t row_saved_bytes(const struct row *row);
void row_save(const struct row *row, struct outlet *outlet);
enum status row_load(struct row_home home, struct row **row, const struct topic_terms *terms,
                     const struct roster *roster, uint64_t now_us, uint64_t room_bytes,
                     struct reader *reader) MUST_USE;

#endif
