/* A question's entry in the state, and how items change it (docs/trust/protocol.md 5, docs/trust/belief.md, "Questions and evidence" and "Decision"). The same code
 * serves the agreed state and previews; `struct setting` says which.
 *
 * Invariants: a refused item changes neither evidence nor belief. A question takes evidence until it ends; then its
 * evidence is freed and its record stays until it is forgotten. Charges against the state budget depend only on the evidence, so all
 * members run out of space at the same item. */
#ifndef MACHINE_ENTRY_H
#define MACHINE_ENTRY_H

#include "base/fixed.h"
#include "base/outlet.h"
#include "base/rules.h"
#include "belief/question.h"
#include "machine/accounts.h"
#include "machine/machine.h"
#include "standing/dissent.h"
#include "wire/item.h"
#include "wire/record.h"

/* A question's charge for the machine's tables and trees, excluding its record. */
#define ENTRY_CHARGE 320u

struct question_entry {
    struct question_id id;
    struct question_id first_round; /* its id, unless it is an open later round about a subject */
    uint32_t asker;
    bool is_orphan;    /* the asker is no longer the member at that place */
    bool is_ownerless; /* then its asker only pays for it */
    bool is_standing;
    bool is_closing;           /* its asker closed it in the block that is being executed */
    struct question *question; /* NULL once it has ended */
    uint8_t *record;           /* its encoded question record; texts are borrowed from here */
    uint32_t record_bytes;
    uint32_t record_capacity;
    /* Index of the newest verdict in the log; 0 when there was none, for leaf 0 is the genesis. */
    uint64_t verdict;

    struct hash commitment;
    uint32_t opening;        /* OPENING_NONE, OPENING_ORDINARY, or of a canary the true hypothesis */
    bool is_spoilt;          /* revealed too early, so it scores nobody */
    uint32_t family;         /* or ENTRY_NO_FAMILY */
    uint32_t next_of_family; /* the family's next question */
    uint32_t previous_of_family;
    uint32_t place_in_family; /* counted from 0 */
    bool is_wanted_by_family; /* its family is open and will want the labels */
    uint8_t *opinions;        /* kept from the verdict on; NULL once no longer needed */
    uint32_t opinions_bytes;
    union {
        uint64_t opening_until_us; /* once it has ended: the deadline for a reveal, in block time */
        uint64_t lapse_us;         /* before that: when it lapses; 0: not set; UINT64_MAX: enough have answered */
    };

    /* By place, what its evidence has cost those who reported. NULL before the first report under RULES_SHARES, and
     * once it has ended. */
    uint64_t *paid;
    uint64_t billed; /* to its asker; these four belong to machine/questions/forgetting.h */
    uint64_t spent_us;
    bool is_spent;
    bool is_forgotten;
    bool has_lapsed; /* machine/questions/ownerless.h */
};

/* Whether a member is there who may reveal it. */
static inline bool entry_has_owner(const struct question_entry *entry) {
    return !entry->is_orphan && !entry->is_ownerless;
}

/* Whether dissent is counted on such a question. With a lower decide-at, honest members would oppose wrong verdicts too often. */
static inline bool entry_counts_dissent(const struct question_parameters *parameters) {
    return parameters->has_own_weights && parameters->decide_at >= QUESTION_DECIDE_AT_DEFAULT;
}
/* The total against a verdict that opposes it, ln(99 (k - 1)), in quanta. */
int64_t entry_opposing_total(uint32_t hypotheses);

#define ENTRY_NO_FAMILY UINT32_MAX
/* The time allowed for a reveal after the verdict: a week of block time. Every question's opinions are kept that
 * long, because any of them could be a canary. */
#define OPENING_WINDOW_US (UINT64_C(7) * 24 * 3600 * 1000000)

/* The context in which items are executed. */
struct setting {
    struct pool *pool; /* of questions and records */
    struct question_context context;
    struct member_set present;  /* the places that have a member */
    struct threshold threshold; /* in force */
    uint32_t rules;
    uint64_t now_us; /* time of the block */
    uint64_t height;
    uint64_t budget;  /* limit on the total charge, in bytes */
    uint64_t charged; /* total charge, in bytes */
    struct accounts *accounts;
    struct fixed_tables *tables; /* zeroed until first use */
    const struct dissent *dissent;
    const uint32_t *base_weights; /* standing_base_weights */
};

static inline bool entry_has_terms(const struct setting *setting) { return setting->rules >= RULES_TERMS; }
/* `places` are those of its promise, if it has one. */
uint32_t entry_record_capacity(const struct item_ask *ask, bool has_terms, uint32_t places);
/* The id that the ask would have in round 0; `id` if it is about no subject. */
struct question_id entry_first_round(const struct question_id *id, const struct item_ask *ask);

/* The most that an ask can add to its member's account. */
uint64_t entry_ask_price(const struct setting *setting, const struct item_ask *ask);
/* Whether such a question could be asked now, with `more_bytes` for its family: STATUS_BAD_VALUE, STATUS_STATE_FULL. */
enum status entry_check_ask(const struct setting *setting, uint32_t member, const struct item_ask *ask,
                            uint64_t more_bytes) MUST_USE;
/* As entry_check_ask, and creates the entry. */
enum status entry_ask(struct setting *setting, uint32_t member, const struct question_id *id,
                      const struct item_ask *ask, struct question_entry *ret_entry) MUST_USE;

/* The question that a tell, a retract, a close or a reveal is about. Borrowed from the item. */
const struct question_id *entry_of_item(const struct item *item);

/* Checks a tell, retract, close or reveal by `member`: STATUS_QUESTION_CLOSED, STATUS_WRONG_HYPOTHESES,
 * STATUS_NOT_ALLOWED, STATUS_STATE_FULL, or an error from question_check_tell or question_check_retract; for a reveal
 * STATUS_NOT_ALLOWED, STATUS_TOO_EARLY, STATUS_OPENED, STATUS_EXPIRED, STATUS_WRONG_OPENING. */
enum status entry_check(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                        const struct hashed_item *hashed) MUST_USE;
/* Executes the item, with the same refusals. Always sets `ret_changed` to whether the belief may have changed. Even a
 * refused item can change it, because expired windows are sealed first. */
enum status entry_apply(struct setting *setting, struct question_entry *entry, const struct machine_origin *origin,
                        const struct hashed_item *hashed, bool *ret_changed) MUST_USE;

/* Puts an evaluation of `question` into a record that has its hypotheses and `about`: top, log-odds, value, counts,
 * margin and intervals, and from RULES_TERMS on its terms and support. */
void entry_fill_numbers(const struct setting *setting, const struct question *question,
                        const struct question_result *result, struct record_belief *belief);
/* The part of that which every rules have, and which needs no question. */
void entry_fill_result(const struct setting *setting, const struct question_result *result,
                       struct record_belief *belief);
/* Settles a touched question at the end of a block: seals what is due, evaluates it, sets any verdict and writes the
 * record. Frees the evidence if the question ends. `ret_belief` borrows its texts from the entry. Returns who
 * opposes its verdict, which is nobody unless it is decided and its dissent is counted. */
struct member_set entry_settle(struct setting *setting, struct question_entry *entry,
                               struct record_belief *ret_belief);
/* Whether settling an open question would change more of its record than the height. */
bool entry_is_outdated(const struct setting *setting, const struct question_entry *entry);
/* Whether an open question under the default rule would have the lead for a verdict with independent evidence. */
bool entry_leads_if_independent(const struct setting *setting, const struct question_entry *entry);
/* Settles a question that has ended: frees its opinions once they are no longer needed. */
void entry_rest(struct setting *setting, struct question_entry *entry, struct record_belief *ret_belief);
/* Call when the entry's family has closed. */
void entry_leave_family(struct question_entry *entry, struct setting *setting);
/* The block time at which the entry is next due, or UINT64_MAX. */
uint64_t entry_next_due_us(const struct question_entry *entry);

/* Withdraws a removed member's labels and its evidence, except on sealed observations. Its questions can no longer be
 * revealed. May change the belief. */
void entry_depart(struct setting *setting, struct question_entry *entry, uint32_t member);
/* Gives back its memory and its charge. */
void entry_free(struct setting *setting, struct question_entry *entry);

/* Decodes the record. Texts are borrowed from the entry. */
void entry_belief(const struct question_entry *entry, struct record_belief *ret_belief);

/* For snapshots (machine/snapshot.c), between blocks. Saves everything but derived data, which loading recomputes. */
void entry_save(const struct question_entry *entry, uint32_t members, bool is_paged, struct outlet *outlet);
/* Allocates from the setting's pool and charges its budget. The entry has no family yet; `ret_ask`, which borrows its
 * texts, has what is needed to add it to one. `leaves` is the size of the log. */
enum status entry_load(struct setting *setting, uint64_t leaves, struct reader *reader, struct reader *pages,
                       struct question_entry *ret_entry, struct item_ask *ret_ask) MUST_USE;

/* A copy in the setting's pool, which must have room for it (checked): texts, numbers and evidence. */
void entry_clone(const struct question_entry *entry, struct setting *setting, struct question_entry *ret_copy);

#endif
