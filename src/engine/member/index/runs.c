/* A row of the table is a chunk, found by its run and its last key. A new run, also that of a merge, gets the highest id. */
#include "index/runs.h"

#include "index/gathered.h"
#include "text/array.h"

/* Merging is due above the usual number of runs. At the most, a new run has to wait for it. */
enum { RUNS_USUAL = 12, RUNS_MAX = 32, RUNS_MERGED = 4 };
/* Chunks in one portion: a few milliseconds. */
enum { RUNS_PORTION = 128 };

enum { RUNS_LIST, RUNS_GET, RUNS_PUT, RUNS_DELETE, RUNS_DELETE_BEFORE, RUNS_STATEMENTS };
static const char RUNS_SETUP[] =
    "CREATE TABLE IF NOT EXISTS chunk (run, number, part, step, bytes, UNIQUE (run, number, part, step))";
static const char *const runs_sql[RUNS_STATEMENTS] = {
    [RUNS_LIST] = "SELECT run, count(*) FROM chunk GROUP BY run",
    [RUNS_GET] = ("SELECT number, part, step, bytes FROM chunk WHERE run = ? AND (number, part, step) >= (?, ?, ?)"
                  " ORDER BY 1, 2, 3 LIMIT 1"),
    [RUNS_PUT] = "INSERT INTO chunk VALUES (?, ?, ?, ?, ?)",
    [RUNS_DELETE] = "DELETE FROM chunk WHERE run = ? AND (number, part, step) = (?, ?, ?)",
    [RUNS_DELETE_BEFORE] = "DELETE FROM chunk WHERE run = ? AND (number, part, step) < (?, ?, ?)",
};

struct sorted_run {
    int64_t id; /* 0: the slot is free */
    int64_t chunks;
    /* While is_placed, `entry` is the run's first from `sought` on, unless it has none. */
    bool is_placed;
    bool has_entry;
    struct chunk_key sought;
    struct chunk_entry entry;
    struct chunk_key last; /* of the chunk */
    struct chunk chunk;
};

/* Appends entries to a run. */
struct run_writer {
    struct sorted_run *run;
    size_t alike; /* how many of the last entries differ only in their step */
    struct chunk chunk;
};

struct run_merge {
    struct sorted_run *from[RUNS_MERGED];
    struct sorted_run *into; /* NULL: there is no merge */
    struct chunk_key next;
};

struct runs {
    sqlite3 *db;
    int *error;
    sqlite3_stmt *statements[RUNS_STATEMENTS];
    struct gathered gathered;
    struct run_merge merge;
    size_t crowd;
    struct chunk_key *crowded;
    size_t crowded_count;
    int64_t last_id;
    size_t count;
    struct sorted_run slots[RUNS_MAX + 1]; /* with one for the merge that makes room */
};

/* The run after this one, in no order; the first after NULL, and NULL after the last. */
static struct sorted_run *runs_after(struct runs *runs, const struct sorted_run *run) {
    for (size_t i = run != NULL ? (size_t)(run - runs->slots) + 1 : 0; i <= RUNS_MAX; i++)
        if (runs->slots[i].id != 0) return &runs->slots[i];
    return NULL;
}

/* The table. */

static bool runs_check(struct runs *runs, int result) {
    if (*runs->error == SQLITE_OK && result != SQLITE_ROW && result != SQLITE_DONE) *runs->error = result;
    return *runs->error == SQLITE_OK;
}

/* True when there is a row; otherwise the statement is reset. */
static bool runs_step(struct runs *runs, sqlite3_stmt *statement) {
    int result = *runs->error == SQLITE_OK ? sqlite3_step(statement) : SQLITE_DONE;
    if (runs_check(runs, result) && result == SQLITE_ROW) return true;
    (void)sqlite3_reset(statement);
    return false;
}

static sqlite3_stmt *run_bind(struct runs *runs, int name, const struct sorted_run *run, struct chunk_key key) {
    const int64_t values[] = {run->id, key.number, key.part, key.step};
    for (int i = 0; i < 4; i++) (void)sqlite3_bind_int64(runs->statements[name], i + 1, values[i]);
    return runs->statements[name];
}

static struct sorted_run *run_begin(struct runs *runs, int64_t id) {
    struct sorted_run *run = runs->slots;
    CHECK(runs->count <= RUNS_MAX);
    while (run->id != 0) run++;
    run->id = runs->last_id = id;
    run->chunks = 0;
    run->is_placed = false;
    runs->count++;
    return run;
}

static void run_delete(struct runs *runs, int name, struct sorted_run *run, struct chunk_key key) {
    (void)runs_step(runs, run_bind(runs, name, run, key));
    run->chunks -= sqlite3_changes(runs->db);
    run->is_placed = false;
}

struct runs *runs_open(sqlite3 *db, int *error, size_t crowd) {
    struct runs *runs = calloc(1, sizeof *runs);
    CHECK(runs != NULL);
    runs->db = db;
    runs->error = error;
    runs->crowd = crowd;
    bool is_open = runs_check(runs, sqlite3_exec(db, RUNS_SETUP, NULL, NULL, NULL));
    for (int i = 0; i < RUNS_STATEMENTS && is_open; i++)
        is_open = runs_check(runs, sqlite3_prepare_v2(db, runs_sql[i], -1, &runs->statements[i], NULL));
    for (sqlite3_stmt *list = runs->statements[RUNS_LIST]; runs_step(runs, list);) {
        int64_t id = sqlite3_column_int64(list, 0);
        if (runs->count == RUNS_MAX || id <= runs->last_id || id > INT64_MAX / 2)
            (void)runs_check(runs, SQLITE_CORRUPT);
        else
            run_begin(runs, id)->chunks = sqlite3_column_int64(list, 1);
    }
    return runs;
}

void runs_close(struct runs *runs) {
    if (runs == NULL) return;
    for (int i = 0; i < RUNS_STATEMENTS; i++) (void)sqlite3_finalize(runs->statements[i]);
    gathered_free(&runs->gathered);
    free(runs->crowded);
    free(runs);
}

/* Reading one run. */

/* Loads the first chunk that reaches this key. */
static bool run_load(struct runs *runs, struct sorted_run *run, struct chunk_key from) {
    sqlite3_stmt *row = run_bind(runs, RUNS_GET, run, from);
    if (!runs_step(runs, row)) return false;
    const void *data = sqlite3_column_blob(row, 3);
    size_t bytes = (size_t)sqlite3_column_bytes(row, 3);
    run->last =
        (struct chunk_key){sqlite3_column_int64(row, 0), sqlite3_column_int64(row, 1), sqlite3_column_int64(row, 2)};
    bool is_sound =
        bytes > 0 && bytes <= CHUNK_BYTES_MAX && run->last.step < INT64_MAX && !chunk_key_precedes(&run->last, &from);
    if (is_sound) memcpy(run->chunk.data, data, bytes);
    run->chunk.bytes = bytes;
    run->chunk.taken = 0;
    (void)sqlite3_reset(row);
    return runs_check(runs, is_sound ? SQLITE_OK : SQLITE_CORRUPT);
}

/* The chunk's next entry, which must exist as long as its last key has not come. */
static bool run_take(struct runs *runs, struct sorted_run *run) {
    if (chunk_take(&run->chunk, &run->entry) == STATUS_OK && !chunk_key_precedes(&run->last, &run->entry.key))
        return true;
    return runs_check(runs, SQLITE_CORRUPT);
}

static bool run_seek(struct runs *runs, struct sorted_run *run, const struct chunk_key *from) {
    if (!run->is_placed || chunk_key_precedes(from, &run->sought) ||
        (run->has_entry && chunk_key_precedes(&run->last, from)))
        run->has_entry = run_load(runs, run, *from) && run_take(runs, run);
    while (run->has_entry && chunk_key_precedes(&run->entry.key, from)) run->has_entry = run_take(runs, run);
    run->is_placed = true;
    run->sought = *from;
    return run->has_entry;
}

/* Of two that were sought, whichever has the lower entry; NULL if neither has one. `least` may be NULL. */
static struct sorted_run *run_lower(struct sorted_run *least, struct sorted_run *run) {
    if (!run->has_entry) return least;
    return least == NULL || chunk_key_precedes(&run->entry.key, &least->entry.key) ? run : least;
}

/* Writing one run. */

static void run_write_chunk(struct runs *runs, struct run_writer *writer) {
    struct chunk *chunk = &writer->chunk;
    if (chunk->bytes == 0) return;
    sqlite3_stmt *put = run_bind(runs, RUNS_PUT, writer->run, chunk->key);
    (void)sqlite3_bind_blob(put, 5, chunk->data, (int)chunk->bytes, SQLITE_STATIC);
    (void)runs_step(runs, put);
    writer->run->chunks++;
    writer->run->is_placed = false;
    chunk->bytes = 0;
}

static void run_write(struct runs *runs, struct run_writer *writer, const struct chunk_entry *entry) {
    const struct chunk_key *before = &writer->chunk.key;
    writer->alike = before->number == entry->key.number && before->part == entry->key.part ? writer->alike + 1 : 1;
    if (writer->alike == runs->crowd) {
        runs->crowded = array_extended(runs->crowded, runs->crowded_count, sizeof *runs->crowded);
        runs->crowded[runs->crowded_count++] = entry->key;
    }
    while (!chunk_add(&writer->chunk, entry)) run_write_chunk(runs, writer);
}

bool runs_take_crowded(struct runs *runs, struct chunk_key *ret_key) {
    if (runs->crowded_count == 0) return false;
    *ret_key = runs->crowded[--runs->crowded_count];
    return true;
}

/* Merging. */

static double run_size(const struct sorted_run *run) { return run->chunks > 1 ? (double)run->chunks : 1; }

/* Those that are in no merge, the smallest first. */
static size_t runs_list_idle(struct runs *runs, struct sorted_run *ret_runs[RUNS_MAX + 1]) {
    size_t count = 0;
    for (struct sorted_run *run = NULL; (run = runs_after(runs, run)) != NULL;) {
        bool is_idle = run != runs->merge.into;
        for (size_t i = 0; i < RUNS_MERGED; i++) is_idle &= run != runs->merge.from[i];
        if (!is_idle) continue;
        size_t at = count++;
        for (; at > 0 && ret_runs[at - 1]->chunks > run->chunks; at--) ret_runs[at] = ret_runs[at - 1];
        ret_runs[at] = run;
    }
    return count;
}

/* How many times as large as the largest of them these runs become by a merge. */
static double runs_growth(struct sorted_run *const from[RUNS_MERGED]) {
    double sum = 0;
    for (size_t i = 0; i < RUNS_MERGED; i++) sum += run_size(from[i]);
    return sum / run_size(from[RUNS_MERGED - 1]);
}

/* Takes the runs that are most alike in size or, in a hurry, the smallest. */
static struct run_merge runs_begin_merge(struct runs *runs, bool is_hurried) {
    struct run_merge merge = {.next = CHUNK_KEY_FIRST};
    struct sorted_run *idle[RUNS_MAX + 1];
    size_t count = runs_list_idle(runs, idle), best = 0;
    CHECK(count >= RUNS_MERGED);
    for (size_t first = 1; !is_hurried && first + RUNS_MERGED <= count; first++)
        if (runs_growth(idle + first) > runs_growth(idle + best)) best = first;
    memcpy(merge.from, idle + best, sizeof merge.from);
    merge.into = run_begin(runs, runs->last_id + 1);
    return merge;
}

static void runs_merge_portion(struct runs *runs, struct run_merge *merge) {
    struct run_writer writer = {.run = merge->into};
    struct sorted_run *least = NULL;
    for (size_t i = 0; i < RUNS_MERGED; i++) (void)run_seek(runs, merge->from[i], &merge->next);
    for (int64_t end = merge->into->chunks + RUNS_PORTION; merge->into->chunks < end;) {
        least = NULL;
        for (size_t i = 0; i < RUNS_MERGED; i++) {
            struct sorted_run *run = merge->from[i];
            if (run->has_entry && chunk_key_precedes(&run->entry.key, &merge->next))
                (void)run_seek(runs, run, &merge->next);
            least = run_lower(least, run);
        }
        if (least == NULL) break;
        run_write(runs, &writer, &least->entry);
        merge->next = chunk_key_after(least->entry.key);
    }
    run_write_chunk(runs, &writer);
    for (size_t i = 0; i < RUNS_MERGED; i++) run_delete(runs, RUNS_DELETE_BEFORE, merge->from[i], merge->next);
    if (least != NULL) return;
    for (size_t i = 0; i < RUNS_MERGED; i++) merge->from[i]->id = 0;
    runs->count -= RUNS_MERGED;
    *merge = (struct run_merge){0};
}

bool runs_is_merge_due(const struct runs *runs) {
    return *runs->error == SQLITE_OK && (runs->merge.into != NULL || runs->count > RUNS_USUAL);
}

static void runs_make_room(struct runs *runs) {
    if (runs->count < RUNS_MAX) return;
    struct run_merge merge = runs_begin_merge(runs, true);
    while (merge.into != NULL) runs_merge_portion(runs, &merge);
}

void runs_merge(struct runs *runs) {
    if (runs->merge.into == NULL) {
        runs_make_room(runs);
        runs->merge = runs_begin_merge(runs, false);
    }
    runs_merge_portion(runs, &runs->merge);
}

/* All runs. */

static void runs_write_gathered(struct runs *runs) {
    struct chunk_entry entry;
    if (runs->gathered.count == 0) return;
    runs_make_room(runs);
    struct run_writer writer = {.run = run_begin(runs, runs->last_id + 1)};
    gathered_sort(&runs->gathered);
    while (gathered_take(&runs->gathered, &entry)) run_write(runs, &writer, &entry);
    run_write_chunk(runs, &writer);
}

void runs_put(struct runs *runs, const struct chunk_entry *entry) {
    while (!gathered_add(&runs->gathered, entry)) runs_write_gathered(runs);
}

void runs_flush(struct runs *runs) {
    runs_write_gathered(runs);
    gathered_free(&runs->gathered);
}

bool runs_seek(struct runs *runs, struct chunk_key from, struct chunk_entry *ret_entry) {
    struct sorted_run *least = NULL;
    runs_write_gathered(runs);
    for (struct sorted_run *run = NULL; (run = runs_after(runs, run)) != NULL;)
        if (run_seek(runs, run, &from)) least = run_lower(least, run);
    if (least == NULL || *runs->error != SQLITE_OK) return false;
    *ret_entry = least->entry;
    return true;
}

/* Sifts the first chunk that reaches `*first`, and moves that on. False if there is none. */
static bool run_sift_chunk(struct runs *runs, struct sorted_run *run, struct chunk_key *first, struct chunk_key last,
                           struct runs_sieve sieve) {
    struct chunk kept = {.bytes = 0};
    const struct chunk_key *key = &run->entry.key;
    bool has_dropped = false;
    run->is_placed = false;
    if (!run_load(runs, run, *first)) return false;
    while (run->chunk.taken < run->chunk.bytes && run_take(runs, run)) {
        bool stays =
            chunk_key_precedes(key, first) || chunk_key_precedes(&last, key) || sieve.keeps(sieve.context, key);
        has_dropped |= !stays;
        /* A distance grows by less than the entry took that was dropped from it. */
        if (stays && !chunk_add(&kept, &run->entry)) (void)runs_check(runs, SQLITE_CORRUPT);
    }
    *first = chunk_key_after(run->last);
    if (!has_dropped) return true;
    run_delete(runs, RUNS_DELETE, run, run->last);
    run_write_chunk(runs, &(struct run_writer){.run = run, .chunk = kept});
    return true;
}

void runs_sift(struct runs *runs, struct chunk_key first, struct chunk_key last, struct runs_sieve sieve) {
    runs_write_gathered(runs);
    for (struct sorted_run *run = NULL; (run = runs_after(runs, run)) != NULL;) {
        struct chunk_key next = first;
        while (!chunk_key_precedes(&last, &next) && run_sift_chunk(runs, run, &next, last, sieve)) continue;
    }
}

/* In the order of their ids, so that a merge can only move an entry to where the sweep has yet to come. */
bool runs_sweep(struct runs *runs, struct runs_place *place, struct runs_sieve sieve) {
    if (place->run == 0) runs_write_gathered(runs);
    for (unsigned i = 0; i < RUNS_PORTION / 4; i++) {
        struct sorted_run *next = NULL;
        for (struct sorted_run *run = NULL; (run = runs_after(runs, run)) != NULL;)
            next = run->id >= place->run && (next == NULL || run->id < next->id) ? run : next;
        if (next == NULL) return false;
        if (next->id != place->run) *place = (struct runs_place){next->id, CHUNK_KEY_FIRST};
        if (!run_sift_chunk(runs, next, &place->key, CHUNK_KEY_LAST, sieve))
            *place = (struct runs_place){next->id + 1, CHUNK_KEY_FIRST};
    }
    return true;
}
