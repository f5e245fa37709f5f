/* Runs: a sorted set of small entries in a table of an SQLite file, which is cheap to add to in any order.
 *
 * New entries are gathered, sorted and appended as a run of chunks, so adding reads nothing. A search looks into every
 * run, and runs of like size are merged in the background to keep them few. An entry may be in several runs, so a merge
 * can stop anywhere. A key that is put twice must have the same value. */
#ifndef INDEX_RUNS_H
#define INDEX_RUNS_H

#include <sqlite3.h>

#include "index/chunk.h"

struct runs;

/* `error` is shared with the file's other users: SQLite's code for the first failure, after which nothing runs. Unless
 * `crowd` is 0, runs_take_crowded reports where that many entries of one run differ only in their step. */
struct runs *runs_open(sqlite3 *db, int *error, size_t crowd);
/* Drops what is gathered. NULL is ignored. */
void runs_close(struct runs *runs);

/* The entry is copied. Its limits are those of chunk_add. */
void runs_put(struct runs *runs, const struct chunk_entry *entry);
/* Writes what is gathered, and frees the room for it. */
void runs_flush(struct runs *runs);
/* The first entry from this key on; its value is valid until the next call. Going forwards in small steps is cheap. */
bool runs_seek(struct runs *runs, struct chunk_key from, struct chunk_entry *ret_entry);

bool runs_is_merge_due(const struct runs *runs);
/* Does a portion of the merge that is due. */
void runs_merge(struct runs *runs);
/* The step is arbitrary. False if there is no more. */
bool runs_take_crowded(struct runs *runs, struct chunk_key *ret_key);

struct runs_sieve {
    bool (*keeps)(void *context, const struct chunk_key *key); /* must not use the runs */
    void *context;
};
/* Drops the entries from `first` to `last` that the sieve refuses. */
void runs_sift(struct runs *runs, struct chunk_key first, struct chunk_key last, struct runs_sieve sieve);
/* The same for all entries, a portion at a time. `place` starts as zeros. True while there is more. */
struct runs_place {
    int64_t run;
    struct chunk_key key;
};
bool runs_sweep(struct runs *runs, struct runs_place *place, struct runs_sieve sieve);

#endif
