/* The internals of the machine. Private to this room. */
#ifndef MACHINE_STATE_H
#define MACHINE_STATE_H

#include "machine/challenge_round.h"
#include "machine/lane_history.h"
#include "machine/machine.h"
#include "machine/membership.h"
#include "machine/pages.h"
#include "machine/questions/families.h"
#include "machine/questions/forgetting.h"
#include "machine/questions/registry.h"
#include "machine/questions/watch.h"
#include "machine/subjects.h"
#include "machine/sweep.h"
#include "machine/tombstones.h"
#include "wire/juries/roll_call.h"

/* One question in memory of its own, with uncommitted items on top. */
struct preview {
    bool is_open;    /* between begin and end */
    bool is_known;   /* the question exists, in the state or by an ask applied here */
    bool is_changed; /* the record is older than the evidence */
    struct question_id id;
    void *region;
    size_t region_bytes;
    struct pool pool;
    struct setting setting;
    struct accounts accounts;
    const struct question_entry *committed; /* in the state, until `entry` is a copy of it */
    struct question_entry entry;
    struct row *row;  /* instead, a copy of a subject; else NULL */
    struct trie rows; /* of that one */
};

struct machine {
    struct genesis genesis;
    struct hash chain;

    struct membership membership;
    struct pool pool;
    struct setting setting; /* with the height and the time of the last executed block */
    struct accounts accounts;
    uint64_t next_budget; /* of the next epoch, once that is decided; else 0 */
    struct registry registry;
    struct trie spent; /* machine/questions/forgetting.h */
    struct state_sweep sweep;
    struct topic_table topics;
    struct subjects subjects;
    struct tombstones *tombstones; /* of verdicts, and then of series, whose many rounds must not push those out */
    struct families families;
    struct standing *standing;
    struct dissent *dissent;
    struct watch watch;
    struct challenge_round challenge;
    enum level levels[MEMBERS_MAX]; /* each member's last committed level */
    struct lane_history history;
    uint32_t raise_for_s;
    uint64_t raised_us; /* block time of the newest block at a raised threshold or in an outage; 0: there was none */
    struct machine_asked asked[MEMBERS_MAX];
    uint64_t alarms;
    struct fixed_tables tables;
    struct merkle_tree members;
    struct machine_member shown[MEMBERS_MAX]; /* the values in the leaves of `members` */
    bool is_relisted;                         /* the leaves' names or keys are out of date */
    struct hash parameters;                   /* root of the parameters tree */

    uint64_t snapshot_interval; /* in blocks */
    uint64_t snapshot_work;     /* work that triggers an early snapshot, from rules 2 on */
    struct pages pages;
    struct extents extents;
    uint32_t snapshot_pages; /* of the newest one */
    uint64_t work;           /* since the newest one (base/limits.h) */
    struct record_snapshot snapshot;
    /* The first leaf that challenges draw from: the state record of the snapshot's height. */
    uint64_t challenge_from;
    bool is_unusable; /* may hold part of a refused snapshot */

    struct hash block;                 /* the last executed one */
    uint64_t view;                     /* and its view */
    struct merkle_frontier before_log; /* the log before the last state record */
    struct merkle_frontier log;
    struct merkle_frontier handover_log; /* before the last roster record */
    struct checkpoint checkpoint;
    uint64_t state_index; /* of the last state record in the log */
    uint32_t state_bytes; /* 0 before the first block */
    uint8_t state_record[RECORD_STATE_BYTES_MAX];

    /* A block seals all its cases with the same jurors, so their part of the seal is made once. */
    uint64_t jurors_height;
    struct roll_seal jurors;

    uint32_t *order; /* scratch of order_batches */
    /* SCRATCH_BYTES: the refusals of the batch that is being executed, then a leaf that is being made. */
    uint8_t *scratch;
    struct preview preview;
    machine_take *take;               /* or NULL */
    struct machine_extension *newest; /* of the regions that it gave */
};

/* Those of the roster, or of the next one as soon as that is decided. */
static inline uint32_t machine_places(const struct machine *machine) { return machine->setting.context.members; }

/* A batch, or any leaf that the machine makes. */
#define SCRATCH_BYTES BATCH_BYTES_MAX
_Static_assert(PROOF_BYTES_MAX + RECORD_PROOF_BYTES_EXTRA <= SCRATCH_BYTES, "a proof leaf fits the scratch");
_Static_assert(RECORD_EPOCH_BYTES_MAX <= SCRATCH_BYTES, "a roster fits the scratch");
_Static_assert(RECORD_BELIEF_BYTES_MAX <= SCRATCH_BYTES, "a verdict fits the scratch");

/* Whether `member` may ask one more question, which is not in the registry: as entry_check_ask and
 * families_check_ask. */
enum status machine_check_ask(const struct machine *machine, const struct setting *setting, uint32_t member,
                              const struct item_ask *ask) MUST_USE;

/* levels.c: check and execute a level item. STATUS_DUPLICATE if it changes nothing. */
enum status levels_check(const struct machine *machine, uint32_t member, enum level level) MUST_USE;
enum status levels_take(struct machine *machine, uint32_t member, enum level level) MUST_USE;
/* Sets the height's threshold from the levels, after all of the block's items. */
void levels_settle(struct machine *machine);
/* Recomputes the leaf of the parameters tree. */
void levels_update_parameters(struct machine *machine);
bool levels_are_enhanced(const struct machine *machine);

/* members.c: makes the leaves of an empty members tree; brings them up to date with roster and standing. */
void members_list(struct machine *machine);
void members_update(struct machine *machine);
/* Whether a proof against a present member has taken its weight. */
bool members_is_guilty(const struct machine *machine, uint32_t member);
/* After a state is loaded. STATUS_BAD_VALUE if a vacant place shows what only a member can have. */
enum status members_resume(struct machine *machine) MUST_USE;

/* epoch.c: check and execute a proposal, as membership_check and membership_propose do. Also STATUS_OLDER_RULES or
 * STATUS_DUPLICATE for a budget, and STATUS_HANDING_OVER for a place whose last holder's reports are not swept yet. */
enum status epoch_check(const struct machine *machine, uint32_t member, const struct reconfigure *change) MUST_USE;
enum status epoch_propose(struct machine *machine, uint32_t member, const struct reconfigure *change) MUST_USE;
/* Start the first epoch; resume a loaded one; and, at the start of a block, enter the epoch that the
 * previous block decided. The block must belong to the epoch (checked). */
void epoch_init(struct machine *machine);
void epoch_resume(struct machine *machine);
void epoch_begin(struct machine *machine, const struct block *block);

/* The first epoch of a successor, in the state of its predecessor. */
void epoch_refound(struct machine *machine, const struct genesis *heir);

/* growth.c: after a block, makes the places that the next epoch has. */
void growth_follow_roster(struct machine *machine);

/* memory.c: puts a budget in force, between blocks. STATUS_NO_SPACE if it needs more memory and gets none. */
enum status machine_set_budget(struct machine *machine, uint64_t budget) MUST_USE;
/* Adds vacant places to all but the questions. STATUS_NO_SPACE likewise. */
enum status machine_set_places(struct machine *machine, uint32_t places) MUST_USE;
/* The budget in a snapshot, before all that is charged to it. Nothing before RULES_SHARES. */
void machine_save_budget(const struct machine *machine, struct outlet *outlet);
enum status machine_load_budget(struct machine *machine, struct reader *reader) MUST_USE;
/* Appends the genesis to the log; a successor's follows the old leaves. */
void machine_append_genesis(struct machine *machine);

/* machine.c: these return the index of the leaf. */
uint64_t machine_append_leaf(struct machine *machine, const struct machine_ports *ports, struct slice bytes,
                             struct hash *ret_hash);
uint64_t machine_append_verdict(struct machine *machine, const struct record_belief *belief,
                                const struct machine_ports *ports);
void machine_append_alarm(struct machine *machine, const struct record_suspicion *suspicion,
                          const struct machine_ports *ports);
/* Calls the port `changed` for an asked question. */
void machine_tell_change(struct machine *machine, uint32_t index, const struct record_belief *belief,
                         const struct machine_ports *ports);
/* The last step of a block. Appends the state record and computes the checkpoint. */
void machine_finish_block(struct machine *machine);

/* snapshot.c: if a snapshot is due, hashes the state before machine_finish_block and names it in the parameters
 * record. */
void machine_commit_snapshot(struct machine *machine);
/* Makes a snapshot due, so that no restart has to execute the blocks before it again. */
void machine_want_snapshot(struct machine *machine);

#endif
