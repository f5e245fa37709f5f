/* Families: sets of related labelling questions, and their calibration results (src/engine/core/retired/README.md, "Families").
 *
 * The first asker owns the family. Its questions are panels with the same number of hypotheses, the labels. Closing
 * the family closes all its questions and takes each member's labels from the opinions. Every member then runs the
 * calibration, in the same block and on the same input. */
#ifndef MACHINE_FAMILIES_H
#define MACHINE_FAMILIES_H

#include "base/arena.h"
#include "base/outlet.h"
#include "machine/questions/registry.h"
#include "wire/questions/calibrated.h"

/* Families at a time. */
#define FAMILIES_MAX 4096u
/* Limits per family on members * questions, and on that times the labels. All members calibrate while executing one
 * block, and views must not time out meanwhile. At these limits it takes half a second. */
#define FAMILY_ANSWERS_MAX (1u << 20)
#define FAMILY_CELLS_MAX   (1u << 22)
/* A family's charge, excluding its questions. */
#define FAMILY_CHARGE 512u

/* No question, or no family. */
#define FAMILIES_NONE UINT32_MAX

struct families_family {
    char name[FAMILY_BYTES_MAX];
    uint32_t name_bytes;
    uint32_t owner;
    uint32_t hypotheses;
    uint32_t questions;
    uint32_t first; /* question; the next ones are linked in the entries */
    uint32_t last;
    bool is_closing; /* in the block that is being executed */
    bool is_closed;
    uint64_t leaf;    /* of its calibration record in the log, once closed */
    uint8_t *results; /* once closed: label, decided, k posteriors of 2 bytes for each question */
    uint8_t *record;  /* its calibration record */
    uint32_t record_bytes;
    uint32_t version; /* of its calibration */
};

struct families {
    struct families_family *families;
    uint32_t count;
    bool any_closing;
    uint32_t members;
    uint32_t answers_max; /* capacity of the scratch, in labels */
    void *scratch;        /* labels and canaries, then the memory of the calibration */
    size_t scratch_bytes;
    struct hash key;                  /* of the slots */
    uint16_t slots[2 * FAMILIES_MAX]; /* open addressing by name: number plus 1; 0 is empty */
    uint16_t owned[MEMBERS_MAX];
    uint16_t closed[MEMBERS_MAX];        /* of those */
    uint32_t closing_cells[MEMBERS_MAX]; /* the calibration that each member has asked of the running block */
};

/* Arena bytes that families_init needs for a registry of this capacity. */
size_t families_bytes(uint32_t members, uint32_t questions_capacity);
/* The arena must be zeroed and large enough (checked). */
void families_init(struct families *families, struct arena *arena, uint32_t members, uint32_t questions_capacity);
/* Takes a new scratch from such an arena, for more places. */
void families_widen(struct families *families, struct arena *arena, uint32_t members, uint32_t questions_capacity);

/* FAMILIES_NONE when there is none of this name. */
uint32_t families_find(const struct families *families, struct slice name);
/* The extra charge for storing the result of a question in a family. */
uint64_t families_charge(const struct families *families, const struct item_ask *ask);
/* What the entry was charged in that way, while it has its family. */
uint64_t families_charge_of(const struct families *families, const struct question_entry *entry);
/* Checks that `member` may add this question to its family, which may be new: STATUS_WRONG_FAMILY,
 * STATUS_FAMILY_CLOSED, STATUS_NOT_ALLOWED, STATUS_TOO_MANY. */
enum status families_check_ask(const struct families *families, uint32_t member, const struct item_ask *ask) MUST_USE;
/* From RULES_SHARED_WORK on, the second half of the families is kept for the places in equal parts: STATUS_STATE_FULL. */
enum status families_check_share(const struct families *families, uint32_t member, struct slice name) MUST_USE;

/* From then on, too, a member that has closed enough for one block gets STATUS_BUSY. Its first family always passes. */
enum status families_check_work(const struct families *families, uint32_t member) MUST_USE;

/* Adds question `index` of the registry, which was asked by `ask`; returns its family. */
uint32_t families_add(struct families *families, struct registry *registry, uint32_t index, uint32_t member,
                      const struct item_ask *ask);
/* Call when an entry has moved to that index. */
void families_follow(struct families *families, struct registry *registry, uint32_t index);
/* Whether the member's closed families are about to keep it from opening a new one. */
bool families_crowd_out(const struct families *families, uint32_t member);
/* Forgets a family; the last one takes its number. Returns its first question. They all stay, still linked. */
uint32_t families_remove(struct families *families, struct registry *registry, struct setting *setting,
                         uint32_t number);
/* Call after registry_sift, which must have kept all questions of families. */
void families_relink(struct families *families, struct registry *registry);

/* STATUS_UNKNOWN_FAMILY, STATUS_NOT_ALLOWED, STATUS_FAMILY_CLOSED. */
enum status families_check_close(const struct families *families, uint32_t member, struct slice name) MUST_USE;
/* As the check; marks the family, closes its open questions at the end of the block. */
enum status families_close(struct families *families, struct registry *registry, uint32_t member,
                           struct slice name) MUST_USE;
/* Call after settling the block's questions. Calibrates family `number`, frees its inputs and fills the record.
 * Returns false if the family is not closing. */
bool families_calibrate(struct families *families, uint32_t number, struct registry *registry,
                        struct setting *setting, struct record_calibration *ret_record);
/* Keeps the encoded calibration record of a family that has just been calibrated. */
void families_keep_record(struct families_family *family, struct pool *pool, struct slice record);
/* The result of the question at index `place` of a closed family. */
void families_result(const struct families_family *family, const struct registry *registry, uint32_t place,
                     uint32_t question, struct record_calibrated *ret_result);

/* For snapshots (machine/snapshot.c), between blocks. Before RULES_FORGETTING, families are rebuilt from their questions
 * in creation order (families_add), so only the results of closed ones are saved. Load after adding all questions.
 * Returns STATUS_BAD_HASH if the results do not match their record. `leaves` is the size of the log. */
void families_save(const struct families *families, const struct registry *registry, uint32_t rules,
                   struct outlet *outlet);
enum status families_load(struct families *families, struct registry *registry, struct setting *setting,
                          uint64_t leaves, struct reader *reader) MUST_USE;

#endif
