/* The subjects of all topics, as rows under one trie (docs/trust/protocol.md 5).
 *
 * Invariants: no id is both a row's and an asked question's. Between blocks, each leaf is the hash of its row's record,
 * and each list has exactly the entries that its rows call for. */
#ifndef MACHINE_SUBJECTS_H
#define MACHINE_SUBJECTS_H

#include "belief/lists/listing.h"
#include "machine/juries/caseload.h"
#include "machine/juries/juries.h"
#include "machine/juries/rounds.h"
#include "machine/juries/sealed_ids.h"
#include "machine/lists/covers.h"
#include "machine/topics.h"

/* How long an empty row waits for a client that knows only its id, unless room is tight. */
#define SUBJECT_KEPT_US (UINT64_C(3600) * 1000000)
/* With topics, block time is at most this old, so that a list's certificate can show that it is fresh. Before RULES_FRESH a group
 * that has no block yet makes none for this. */
#define SUBJECTS_PULSE_US (UINT64_C(300) * 1000000)

/* What imports asked before there were topics. */
struct subjects_import {
    struct item_ask ask; /* its subject and round are scratch */
    struct sha256 begun;
};

struct subjects {
    struct trie trie;
    struct trie empty;            /* the rows without reports, oldest first; never hashed */
    struct trie opening;          /* the rounds whose secret ballots are being opened; likewise */
    uint64_t due_us;              /* the trie's or the next overdue answer's, after the last block */
    struct trie_pending *touched; /* by the block that is being executed, in order */
    uint64_t touched_count;
    uint64_t capacity;
    uint64_t items; /* about subjects, that the block has executed */
    uint64_t urls_touched;
    uint64_t allowance; /* what is left of COVERS_STEP */
    uint64_t reserve;   /* more of it, for covers that only follow a change elsewhere */
    struct cover_tree covers[TOPICS_MAX];
    struct hearing *hearing; /* scratch, also for reads */
    struct subjects_import *import;
    struct memo *memos;
    struct trie_run *unhashed; /* rows that were settled or admitted, until subjects_seal */
    struct sealed_ids sealed;
    struct waiting waiting;
};

static inline uint64_t subjects_after(uint64_t time_us, uint64_t duration_us) {
    return time_us + num_min_u64(duration_us, UINT64_MAX - time_us);
}

/* subjects.c: items. */
/* Those of a report in such a topic. */
uint32_t subjects_words(const struct topic_terms *terms);
uint64_t subjects_capacity(uint64_t budget);
size_t subjects_bytes(uint64_t budget);
/* The same again for a larger budget, between blocks. */
void subjects_move(struct subjects *subjects, struct arena *arena, uint64_t budget);
/* The arena must be zeroed and large enough (checked). */
void subjects_init(struct subjects *subjects, struct arena *arena, uint64_t budget);
struct row_home subjects_home(struct machine *machine);
struct row *subjects_find(const struct machine *machine, const struct question_id *id);
/* Prefetches the rows of the first ids, up to TRIE_FORESEE_MAX. */
void subjects_foresee(const struct machine *machine, const struct question_id *ids, uint64_t count);
void subjects_id(const struct machine *machine, uint32_t topic, struct slice subject, struct question_id *ret_id);
/* Whether the id of a subject depends on this question, which has ended, staying in the state. */
bool subjects_need_ended(const struct machine *machine, const struct record_belief *belief);
/* Has the row settled at the end of the block, and marks its path in the trie, which is in the cache now. */
void subjects_touch(struct machine *machine, struct row *row);
/* For an ask that stands for a subject, or an item about one. `row` is that of `id`, or NULL. The refusals are those
 * of an asked question, those of topic_table_find and rounds_check, and STATUS_BAD_HASH if the id is not the named subject's. */
enum status subjects_check(const struct machine *machine, const struct row *row, const struct question_id *id,
                           uint32_t member, const struct hashed_item *hashed) MUST_USE;
/* The most that such an item can add to its member's account; 0 if it would be refused. */
uint64_t subjects_price(const struct machine *machine, const struct row *row, const struct item *item);
/* Applies an item that passed the check, in the state or in a preview. */
struct row *subjects_apply(const struct machine *machine, struct row_home home, struct row *row,
                           const struct question_id *id, uint32_t member, const struct hashed_item *hashed);
/* Both, in the state. Only here is the time known, so only this gives STATUS_CLOCK_AHEAD for a round in the future. */
enum status subjects_execute(struct machine *machine, const struct question_id *id, uint32_t member,
                             const struct hashed_item *hashed) MUST_USE;
/* Drops these members' reports at once, without waiting for a sweep. O(rows). */
void subjects_depart(struct machine *machine, const struct member_set *absent);

/* subjects_settle.c: beliefs. */
const struct record_topic *subjects_topic(const struct machine *machine, const struct row *row);
/* The same, or its former terms if the row's belief still goes by them. */
const struct record_topic *subjects_topic_of_belief(const struct machine *machine, const struct row *row);
/* How many rows a sweep, and expiry, may take in this block. Items can't outrun them, since each adds one. */
uint64_t subjects_step(const struct machine *machine);
/* Derives what the topics' terms come to for the present members. */
void subjects_place_terms(struct machine *machine);
/* Fills and returns `ret_entry`, or returns NULL if the row has no entry in its list. */
struct list_entry *subjects_entry(const struct row *row, const struct record_belief *belief,
                                  const struct row_extra *extra, struct list_entry *ret_entry);
/* The reports that count for a list's row, in the scratch. */
const struct listing *subjects_unpack(const struct machine *machine, const struct row *row);
/* Brings the row's belief up to date with its reports. False if it was, and nothing else about the row has changed. */
bool subjects_evaluate(const struct machine *machine, const struct row *row, struct record_belief *belief,
                       struct row_extra *extra);
uint64_t subjects_due_us(const struct row *row, const struct record_belief *belief, const struct row_extra *extra);
/* Drops the reports of those who have left, or all if the topic ends. With `may_age`, also the old ones. */
struct row *subjects_expire(struct machine *machine, const struct topic_slot *topic, struct row *row, bool may_age);
/* Gives a round a new record, and tells of it. It deletes one that has no reports and is not kept. */
void subjects_store_round(struct machine *machine, struct row *row, struct record_belief *belief,
                          struct row_extra *extra, const struct machine_ports *ports);
/* Enters a row that came with its belief, as row_belief gives it, into the trie and the list. It must not change
 * while it is in `unhashed`. */
void subjects_admit(struct machine *machine, struct row *row, const struct record_belief *belief,
                    const struct row_extra *extra);
/* The row after `place` in `empty` or `opening`; zeros come before the first. False after the last. */
bool subjects_queue_next(const struct trie *queue, struct hash *place, struct question_id *ret_id);
/* Settles the touched rows, and a step of those that are due. Without ports, nothing is logged. */
void subjects_settle(struct machine *machine, const struct machine_ports *ports);
void subjects_seal(struct machine *machine);
uint64_t subjects_next_due_us(const struct machine *machine);

/* subjects_convert.c: when the rules first have topics, adopts TOPIC_THREATS and moves what imports have asked into
 * it. O(questions). */
void subjects_convert(struct machine *machine);

/* subjects_snapshot.c: with the topics, after the registry. Nothing before rules 5. */
void subjects_save(const struct machine *machine, struct outlet *outlet);
enum status subjects_load(struct machine *machine, struct reader *reader, struct reader *pages) MUST_USE;
/* One row, for machine/extents.h. A loaded one is the last loose one. */
size_t subjects_saved_bytes(const struct row *row);
void subjects_save_row(const struct row *row, struct outlet *outlet);
enum status subjects_load_row(struct machine *machine, struct reader *reader) MUST_USE;

/* topic_reads.c: between rows and the indexes that callers get. */
uint64_t subjects_index(const struct row *row);
void subjects_belief_at(const struct machine *machine, uint64_t index, struct record_belief *ret_belief);
/* Without its evidence, which a round doesn't have at all. `belief` may be NULL in a list. */
struct machine_question subjects_question_of(const struct row *row, const struct record_belief *belief,
                                             const struct row_extra *extra);
struct machine_question subjects_question_at(const struct machine *machine, uint64_t index);
const struct question *subjects_evidence_at(const struct machine *machine, uint64_t index);

#endif
