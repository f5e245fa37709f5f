/* Under RULES_WITNESSES, a list's row is no longer judged by its own reports alone: those of its twin and its covers count, and a
 * change of a cover changes all inside it, which may be a million rows (docs/trust/protocol.md 5, "Covers").
 *
 * Rows inside a changed cover are settled in the same block as long as the block's allowance lasts, and otherwise by a sweep.
 * A cover that begins or ends is **in transit** until then: the list has it as it was, and the rows inside get the entries that
 * they need either way.
 *
 * Invariant: a cover that ends takes nothing with it that is still listed, and one that begins blocks none of its exceptions. */
#ifndef MACHINE_COVERS_H
#define MACHINE_COVERS_H

#include "machine/memos.h"

/* Rows that a block settles for changed covers, and one more for each of its items. */
enum { COVERS_STEP = 8192 };
/* Further ones for covers that a sweep has reached. They would otherwise wait for the next, behind a liar's large cover. */
enum { COVERS_RESERVE = 2048 };
/* From RULES_BUDGETS on they also serve a cover that begins or ends, and has at most this many rows: all that a /24 can have. */
enum { COVERS_SMALL = 510 };

/* Touched rows whose ways through the trees are fetched side by side. */
enum { COVERS_GROUP = COVER_WALKS_MAX };

/* Gives the rows that the block's items have created their nodes. Doing that in groups saves most of its time. */
void covers_plant(struct machine *machine);

/* The rows whose reports can count for a subject. */
struct kin {
    uint32_t topic;
    enum cover_kind kind;  /* COVER_NONE in a list without covers */
    const struct row *row; /* its own, or NULL; may be a preview's */
    struct row *twin;      /* or NULL */
    bool has_host;         /* it is a URL, and the narrowest row above is its host's */
    struct cover_path path;
};
void covers_find(const struct machine *machine, uint32_t topic, struct slice subject, const struct row *row,
                 struct kin *ret_kin);
/* The widest row above that still waits to be settled in this block, or NULL. */
struct row *covers_unsettled(const struct kin *kin);

/* All that counts for the subject, in the scratch. */
const struct listing *covers_gather(const struct machine *machine, const struct kin *kin);
/* Brings the belief and the placement up to date. `memo` may be NULL, and is filled if the row's reports alone have decided. */
void covers_judge(const struct machine *machine, const struct kin *kin, struct memo *memo,
                  struct record_belief *belief, struct row_extra *extra);
/* After that, has the rows inside follow, and decides whether the cover is in transit. `before` is the extra as it was. */
void covers_spread(struct machine *machine, const struct kin *kin, const struct row_extra *before,
                   struct row_extra *extra);
/* The entry of a row that is placed; false if it has none. */
bool covers_entry(const struct row *row, const struct row_extra *extra, struct slice subject,
                  struct list_entry *ret_entry);
/* Twins share their reports, so before any row is settled, those of the touched rows are touched. */
void covers_touch_twins(struct machine *machine);

#endif
