/* Extents let a snapshot cost what has changed (docs/trust/protocol.md 9). As blocks execute, changed rows are packed into
 * extents: runs of pages that are hashed once, handed to the ledger and never altered. A row that changes again leaves
 * its extent and is loose until it is packed anew. A snapshot refers to the pages, says which rows in them still
 * count, and spells out only the loose ones.
 *
 * Invariants: every row is either loose or in one extent, whose pages hold what subjects_save_row writes for it. The
 * order of the extents and of the loose rows is part of the state. */
#ifndef MACHINE_EXTENTS_H
#define MACHINE_EXTENTS_H

#include "base/arena.h"
#include "base/outlet.h"
#include "machine/machine.h"

struct row;
struct extent;

struct extents {
    struct extent *first; /* the oldest */
    struct extent *last;
    uint32_t count;
    uint32_t pages;
    uint32_t rows_max; /* in one extent */
    bool has_sparse;   /* one may be less than half full */
    struct row **loose;
    uint64_t loose_count;
    uint64_t loosened; /* by the block that is being executed */
};

size_t extents_bytes(uint64_t rows);
/* The arena must be zeroed and large enough (checked). */
void extents_init(struct extents *extents, struct arena *arena, uint64_t rows);
/* The same again for more rows. */
void extents_move(struct extents *extents, struct arena *arena, uint64_t rows);

/* For row.c. `extents` is NULL in a preview. */
void extents_add(struct extents *extents, struct row *row);
/* Call it before the row changes. */
void extents_loosen(struct extents *extents, struct row *row);
/* A loose row is at a new address. */
void extents_follow(struct extents *extents, struct row *row);
void extents_remove(struct extents *extents, struct row *row);

/* The end of a block: dissolves sparse extents and packs loose rows, a bounded amount of each. */
void extents_settle(struct machine *machine, const struct machine_ports *ports);
/* Makes all rows loose, for a state that must stand without any ledger. O(rows). */
void extents_dissolve_all(struct machine *machine);

/* All but the pages. */
void extents_save(const struct extents *extents, struct outlet *outlet);
void extents_each_page(const struct extents *extents, machine_shared *visit, void *context);
/* Takes the extents' pages off `pages`. */
enum status extents_load(struct machine *machine, struct reader *reader, struct reader *pages) MUST_USE;

#endif
