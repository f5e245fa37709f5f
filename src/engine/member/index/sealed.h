/* A calibrated jury seals millions of cases, and each leaves the state at once. The log has its record and the catalog its row, so
 * the index only has to lead from its id to those. Ids are random, and a table keyed by them would write a page for each.
 *
 * So they are in a buffer tree. A node is a page of entries. New ones go into the root, and a full node hands all of its
 * own down to its 16 children, by the next digit of their ids. A search reads one node on each level. An entry counts only while the
 * catalog has its row, so deleting the row deletes the case. */
#ifndef INDEX_SEALED_H
#define INDEX_SEALED_H

#include "index/catalog.h"

/* An entry has three fields: the start of the id, the number and the leaf. */
enum { SEALED_FIELD_BYTES = 6, SEALED_ENTRY_BYTES = 3 * SEALED_FIELD_BYTES, SEALED_NODE_ENTRIES = 220 };
/* A megabyte each. The upper nodes are those of the first three levels. */
enum { SEALED_UPPER_KEYS = 0x200, SEALED_ABSENT_SLOTS = 1 << 18 };

struct sealed_case {
    int64_t number; /* as in struct catalog_row */
    uint64_t leaf;
};

struct sealed_node {
    size_t count;
    bool has_children;
    bool is_changed;
    uint64_t loaded; /* one more than the store's renewals when it was read */
    uint8_t entries[SEALED_NODE_ENTRIES][SEALED_ENTRY_BYTES];
};

/* All zeros but the catalog to begin with. */
struct sealed {
    struct catalog *catalog;
    struct sealed_node upper[SEALED_UPPER_KEYS]; /* by key; they stay in memory */
    /* For retention: from this leaf on, the block has sealed cases on this shelf. This is the last such mark. */
    struct sealed_mark {
        int64_t leaf, height, shelf;
    } mark;
    int64_t spared_leaf; /* retention has looked at the marks up to this one; 0 has it look again */
    /* A new case is looked for when it is voted on, opened and sealed. Each slot has the rest of an id's start that has no entry. */
    uint32_t absent[SEALED_ABSENT_SLOTS];
};

/* Leaves the ledger alone, so what is borrowed from that stays valid. */
bool sealed_find(struct sealed *sealed, const struct question_id *id, struct sealed_case *ret_case);
/* The catalog has the row. Nothing happens if a case with its id is kept already. */
void sealed_put(struct sealed *sealed, const struct catalog_row *row, uint64_t leaf);
/* Drops the case with this id and its row, if its number is below this one. */
void sealed_forget(struct sealed *sealed, const struct question_id *id, int64_t below);
/* Whether the case with this leaf must stay. */
typedef bool sealed_spares(void *context, uint64_t leaf);
/* Drops or spares up to a shelf of the cases that were sealed below this height. False if there are no more. */
bool sealed_forget_below(struct sealed *sealed, uint64_t height, sealed_spares *spares, void *context);
/* Whether it has a case from before this leaf. */
bool sealed_has_before(struct sealed *sealed, uint64_t leaf);
/* Writes the upper nodes; call it before a commit. */
void sealed_settle(struct sealed *sealed);

#endif
