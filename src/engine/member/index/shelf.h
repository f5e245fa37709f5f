/* Shelves: the packed rows of the catalog. Those with neighbouring numbers share one row of index.db, since SQLite takes
 * longer for a row than the machine does for a report. One shelf is open at a time, so go by ascending numbers. */
#ifndef INDEX_SHELF_H
#define INDEX_SHELF_H

#include "index/store.h"

enum { SHELF_BITS = 5, SHELF_ROWS = 1 << SHELF_BITS, SHELF_ROW_BYTES_MAX = 3840, SHELF_CLASSES = 9 };

/* All zeros to begin with, and again after store_renew. */
struct shelf {
    bool is_open;
    bool is_changed;
    int64_t index;
    uint32_t stored_classes; /* a bit for each */
    bool knows_last;
    int64_t last;
    size_t bytes;
    struct shelf_slot {
        uint32_t at;
        uint16_t bytes; /* 0: there is no row */
        uint8_t class;
    } slots[SHELF_ROWS];
    uint8_t data[SHELF_ROWS * (SHELF_ROW_BYTES_MAX + 8)]; /* as it is stored */
};

/* No row has a higher number. */
int64_t shelf_last(struct shelf *shelf, struct index_store *store);
/* Borrowed until the next call; empty if there is no such row. */
struct slice shelf_get(struct shelf *shelf, struct index_store *store, int64_t number, unsigned *ret_class);
/* An empty row deletes. */
void shelf_put(struct shelf *shelf, struct index_store *store, int64_t number, unsigned class, struct slice row);
/* Moves on to the next row of one of these classes, which has a bit for each. False if there is none. */
bool shelf_next(struct shelf *shelf, struct index_store *store, uint32_t classes, bool is_ascending, int64_t *number);
/* Writes the open shelf; call it before a commit. */
void shelf_settle(struct shelf *shelf, struct index_store *store);

#endif
