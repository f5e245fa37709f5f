/* Reads of topics, their subjects and their lists, at the last executed height (docs/trust/protocol.md 5).
 *
 * A subject is also a question: machine_find_question gives an index for its id, which machine_belief_at and
 * machine_question accept. Such an index is beyond machine_questions_count, and is valid only until the next
 * execution, as are all texts. */
#ifndef MACHINE_TOPIC_READS_H
#define MACHINE_TOPIC_READS_H

#include "belief/lists/budgets.h"
#include "crypto/trie_proof.h"
#include "machine/machine.h"
#include "quorum/tally.h"
#include "wire/topic.h"

struct machine_topic {
    struct record_topic record;
    uint64_t subjects;
    uint64_t listed; /* decided for the first hypothesis */
    uint64_t disputed;
};
/* In the order of their names; `after` is empty before the first. False after the last. */
bool machine_topic_next(const struct machine *machine, struct slice after, struct machine_topic *ret_topic);
/* STATUS_OLDER_RULES or STATUS_UNKNOWN_TOPIC, as for every function here that takes a topic's name. */
enum status machine_find_topic(const struct machine *machine, struct slice name,
                               struct machine_topic *ret_topic) MUST_USE;
/* The member's waiting proposals, oldest first, each with its encoding. False past the last. */
bool machine_topic_proposal(const struct machine *machine, uint32_t member, uint32_t i, struct item *ret_item,
                            struct slice *ret_bytes);

/* The id of a valid subject, whether or not anybody reports on it. */
enum status machine_subject_id(const struct machine *machine, const struct item_subject *subject,
                               struct question_id *ret_id) MUST_USE;
/* Whether the ask has the terms that imports had before topics, so that it stands for a subject of TOPIC_THREATS. */
bool machine_ask_is_subject(const struct machine *machine, const struct item_ask *ask);
bool machine_is_subject(uint64_t index);
/* Over all topics. */
/* Lets the cache misses of finding some dozen subjects overlap. It affects only speed. */
void machine_foresee_subjects(const struct machine *machine, const struct question_id *ids, size_t count);
uint64_t machine_subjects_count(const struct machine *machine);
/* The subject of any topic with the next id; from the start if `after` is NULL. False after the last. */
bool machine_subject_next(const struct machine *machine, const struct question_id *after, uint64_t *ret_index);
/* The same for many, as long as `visit` returns true. */
typedef bool machine_subject_visit(void *context, uint64_t index);
void machine_subjects_each(const struct machine *machine, const struct question_id *after,
                           machine_subject_visit *visit, void *context);

struct machine_subject {
    struct question_id id;
    struct item_subject name;
    uint32_t reports;
};
struct machine_subject machine_subject(const struct machine *machine, uint64_t index);

struct machine_report {
    uint32_t member;
    uint8_t tag[OBSERVATION_TAG_BYTES];
    uint64_t told_us;                   /* block time; it expires one lifetime later */
    struct report_marks marks;          /* which may end it sooner */
    int64_t ratios[HYPOTHESES_MAX - 1]; /* in a list, k - 1 log-likelihood ratios against the last hypothesis */
};
/* When a report ends that was told at that time, with that end of its own. */
static inline uint64_t machine_end_us(uint64_t told_us, uint64_t until_us, uint64_t lifetime_us) {
    uint64_t end_us = told_us + num_min_u64(lifetime_us, UINT64_MAX - told_us);
    return until_us > 0 && until_us < end_us ? until_us : end_us;
}
/* Ascending by member, then by tag. */
void machine_subject_report(const struct machine *machine, uint64_t index, uint32_t i,
                            struct machine_report *ret_report);

/* An open subject of a jury or a series. */
struct machine_round {
    bool is_opening;   /* voting has closed, and secret ballots are being opened */
    uint64_t until_us; /* the block time at which this step ends at the latest; 0 while too few have reported */
    uint32_t wanted;   /* members who have to report */
    struct member_set heard;
    struct member_set excused;   /* those that are no stations of a topic of questions */
    struct member_set hidden;    /* those of them whose ballots are not opened */
    int64_t values[MEMBERS_MAX]; /* readings or votes (wire/juries/round.h); BALLOT_ABSTAINS where there is none */
    uint32_t odds[MEMBERS_MAX];  /* of the votes in a calibrated jury */
};
/* False if the question is something else, or sealed. */
bool machine_round(const struct machine *machine, uint64_t index, struct machine_round *ret_round);
/* Whether its present step waits for the member. */
bool machine_round_awaits(const struct machine *machine, const struct machine_round *round, uint32_t member);
/* Goes through the rounds that wait for openings, in the order in which they closed. `place` is zeros before the first.
 * It stays valid, so one who keeps it sees each round once. False after the last. */
bool machine_opening_next(const struct machine *machine, struct hash *place, struct question_id *ret_id);

/* Whether something that is due by that time can't wait for a block that comes anyway. Only the end of a long report in a list
 * can, for a sixty-fourth of its length and until the next pulse. No result depends on this. */
bool machine_needs_block(const struct machine *machine, uint64_t time_us);

/* Visits a topic's list in the order of its keys. */
typedef void machine_list_visit(void *context, const struct list_entry *entry, const struct question_id *id);
enum status machine_list_each(const struct machine *machine, struct slice topic, machine_list_visit *visit,
                              void *context) MUST_USE;

/* False if the subject has no entry. */
bool machine_subject_entry(const struct machine *machine, uint64_t index, struct list_entry *ret_entry);
/* The member whose objection holds the subject back and uses a place of its budget, or MEMBERS_MAX. */
uint32_t machine_subject_holder(const struct machine *machine, uint64_t index);
/* How many entries of a list the member's objections hold back; 0 for any other name. */
uint32_t machine_objections_held(const struct machine *machine, struct slice topic, uint32_t member);
/* What the members are charged in a list. NULL for any other name, and before RULES_BUDGETS. */
const struct budgets *machine_budgets(const struct machine *machine, struct slice topic);

/* What a list says about any text, whether or not somebody has reported on it. */
struct machine_finding {
    /* By the nearest entry, as every output has it. That is the subject's own, its twin's or a cover's; all zeros if there is none. */
    enum list_place place;
    struct list_entry entry;
    /* By the reports that count for it now. */
    uint32_t wanted; /* witnesses */
    struct member_set witnesses;
    struct member_set objectors; /* also those whose objections count for nothing */
    /* The subjects whose reports may count for it, nearest first: itself, its twin and its covers. */
    uint32_t subjects_count;
    uint64_t subjects[COVERS_ABOVE_MAX + 2];
};
/* STATUS_BAD_TYPE for a jury or a series. */
enum status machine_list_find(const struct machine *machine, const struct item_subject *subject,
                              struct machine_finding *ret_finding) MUST_USE;

/* A subject's question record under the subjects root, and a topic's record under the topics root. */
enum status machine_subject_proof(const struct machine *machine, uint64_t index, struct writer *ret_record,
                                  struct trie_path *ret_path) MUST_USE;
enum status machine_topic_proof(const struct machine *machine, struct slice topic, struct writer *ret_record,
                                struct trie_path *ret_path) MUST_USE;
/* That the group has no such topic (checked), in a state that has been signed with others. */
void machine_topic_absence(const struct machine *machine, struct slice topic, struct trie_absence *ret_absence);
/* That the topic's list has no entry for the subject. With STATUS_CONFLICT it has `ret_entry`, to which the path leads. */
enum status machine_absence_proof(const struct machine *machine, const struct item_subject *subject,
                                  struct trie_absence *ret_absence, struct list_entry *ret_entry) MUST_USE;

#endif
