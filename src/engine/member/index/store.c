/* Opening, judging and committing index.db (index/store.h). */
#include "index/store.h"

#include "base/check.h"
#include "disk/gather.h"

/* Raise it with any change of an existing table, the position or the meaning of a column; older files are then rebuilt. */
enum { STORE_VERSION = 8 };
/* A file in which lists are indexed keeps the version before, whose position does not say so. */
enum { STORE_VERSION_WITH_LISTS = 7 };
enum { STORE_POSITION_BYTES = 1024 };
/* The time of booting follows from two clocks, and moves when one of them is set. */
#define STORE_BOOT_SLACK_US UINT64_C(2000000)

/* One arm for each class of rows, which SQLite merges. ?1 and ?2 are the key and the number to go on from, ?3 is the
 * first facet of the sort key, and ?4 has a bit for each class that is wanted. */
#define STORE_ARM(class, beyond)                                                                                     \
    "SELECT key, number, outcome FROM rank WHERE ?4 >> " #class " & 1 AND facet = ?3 + " #class                      \
        " AND (key, number) " beyond " (?1, ?2)"
#define STORE_ARMS_OF(a, b, c, beyond)                                                                               \
    STORE_ARM(a, beyond) " UNION ALL " STORE_ARM(b, beyond) " UNION ALL " STORE_ARM(c, beyond)
#define STORE_ARMS(beyond)                                                                                           \
    STORE_ARMS_OF(0, 1, 2, beyond)                                                                                   \
    " UNION ALL " STORE_ARMS_OF(3, 4, 5, beyond) " UNION ALL " STORE_ARMS_OF(6, 7, 8, beyond)

#define STORE_ASSET(rest) ("SELECT key, start_us, outcome, counts FROM asset " rest)
/* The keys of the topic ?2, which begin with it and a slash. */
#define STORE_OF_TOPIC "since = ?1 AND key >= CAST(?2 || '/' AS BLOB) AND key < CAST(?2 || '0' AS BLOB)"

static const struct sidecar_layout store_layout = {
    .file = STORE_FILE,
    .has_page_sums = true,
    .has_runs = true,
    .setup =
        "PRAGMA cache_size = -8192; PRAGMA journal_size_limit = 16777216;"
        "CREATE TABLE IF NOT EXISTS position (only INTEGER PRIMARY KEY, bytes);"
        "CREATE TABLE IF NOT EXISTS shelf (shelf INTEGER PRIMARY KEY, bytes);"
        "CREATE TABLE IF NOT EXISTS shelved (class, shelf, PRIMARY KEY (class, shelf)) WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS name (hash, number, PRIMARY KEY (hash, number)) WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS family (leaf INTEGER PRIMARY KEY, height, name UNIQUE);"
        "CREATE TABLE IF NOT EXISTS rank (facet, key, number, outcome, PRIMARY KEY (facet, key, number))"
        " WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS tally (outcome, class, count, PRIMARY KEY (outcome, class)) WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS ended (number INTEGER PRIMARY KEY, leaf, is_own, ended_us, height,"
        " id UNIQUE, record, series, round_us);"
        "CREATE TABLE IF NOT EXISTS sealed (node INTEGER PRIMARY KEY, has_children, entries);"
        "CREATE TABLE IF NOT EXISTS mark (leaf INTEGER PRIMARY KEY, height, shelf);"
        "CREATE TABLE IF NOT EXISTS move (topic, kind, time_us, height, earlier, count, names,"
        " UNIQUE (topic, kind, time_us, height));"
        "CREATE TABLE IF NOT EXISTS met (slot INTEGER PRIMARY KEY, mark);"
        "CREATE TABLE IF NOT EXISTS asset (since, key, start_us, outcome, counts, is_far_over, PRIMARY KEY (since, key)) WITHOUT ROWID;"
        "CREATE TABLE IF NOT EXISTS assets_read (since, topic, record, cases, answer_records, count, has_gaps, PRIMARY KEY (since, topic)) WITHOUT ROWID;"
        "CREATE INDEX IF NOT EXISTS asset_far_over ON asset (since, key) WHERE is_far_over;"
        "CREATE INDEX IF NOT EXISTS ended_round ON ended (series, round_us) WHERE series IS NOT NULL;"
        "CREATE INDEX IF NOT EXISTS ended_height ON ended (height)",
    .statements =
        {
            [STORE_POSITION_GET] = "SELECT bytes FROM position",
            [STORE_POSITION_PUT] = "REPLACE INTO position VALUES (1, ?)",
            [STORE_SHELF_GET] = "SELECT bytes FROM shelf WHERE shelf = ?",
            [STORE_SHELF_PUT] = "REPLACE INTO shelf VALUES (?, ?)",
            [STORE_SHELF_DELETE] = "DELETE FROM shelf WHERE shelf = ?",
            [STORE_SHELVED_PUT] = "INSERT INTO shelved VALUES (?, ?)",
            [STORE_SHELVED_DELETE] = "DELETE FROM shelved WHERE class = ? AND shelf = ?",
            [STORE_SHELVED_UP] = "SELECT shelf FROM shelved WHERE class = ? AND shelf > ? ORDER BY shelf",
            [STORE_SHELVED_DOWN] = "SELECT shelf FROM shelved WHERE class = ? AND shelf < ? ORDER BY shelf DESC",
            [STORE_RANK_PUT] = "INSERT INTO rank VALUES (?3, ?1, ?2, ?4)",
            [STORE_RANK_DELETE] = "DELETE FROM rank WHERE facet = ?3 AND key = ?1 AND number = ?2",
            [STORE_RANKS_UP] = STORE_ARMS(">") " ORDER BY 1, 2",
            [STORE_RANKS_DOWN] = STORE_ARMS("<") " ORDER BY 1 DESC, 2 DESC",
            [STORE_TALLY_ADD] = "INSERT INTO tally VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET count = count + ?3",
            [STORE_TALLY_TRIM] = "DELETE FROM tally WHERE outcome = ? AND class = ? AND count = 0",
            [STORE_TALLY_GET] = "SELECT class, count FROM tally WHERE outcome = ?",
            [STORE_ENDED_GET] = "SELECT number, leaf, is_own, ended_us, record FROM ended WHERE id = ?",
            [STORE_ENDED_PUT] = "REPLACE INTO ended VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
            [STORE_ENDED_DELETE] = "DELETE FROM ended WHERE number = ?",
            [STORE_ENDED_OLDEST] = "SELECT number FROM ended WHERE height < ? LIMIT 1",
            [STORE_SEALED_GET] = "SELECT entries, has_children FROM sealed WHERE node = ?",
            [STORE_SEALED_PUT] = "REPLACE INTO sealed VALUES (?, ?, ?)",
            [STORE_MARK_PUT] = "REPLACE INTO mark VALUES (?, ?, ?)",
            [STORE_MARK_OLDEST] = "SELECT leaf, height, shelf FROM mark WHERE leaf > ? ORDER BY leaf LIMIT 1",
            [STORE_MARK_DELETE] = "DELETE FROM mark WHERE leaf = ?",
            [STORE_SERIES_NEXT] = "SELECT series FROM ended WHERE series > ? ORDER BY series LIMIT 1",
            [STORE_ROUND_AFTER] =
                "SELECT record FROM ended WHERE series = ?2 AND round_us >= ?1 ORDER BY round_us LIMIT 1",
            [STORE_ROUND_BEFORE] =
                "SELECT record FROM ended WHERE series = ?2 AND round_us <= ?1 ORDER BY round_us DESC LIMIT 1",
            [STORE_NAME_PUT] = "INSERT OR IGNORE INTO name VALUES (?, ?)",
            [STORE_NAME_DELETE] = "DELETE FROM name WHERE hash = ? AND number = ?",
            [STORE_NAME_NEXT] = "SELECT number FROM name WHERE hash = ? AND number >= ? ORDER BY number LIMIT 1",
            [STORE_FAMILY_GET] = "SELECT leaf FROM family WHERE name = ?",
            [STORE_FAMILY_PUT] = "REPLACE INTO family VALUES (?, ?, ?)",
            [STORE_FAMILY_DROP] = "DELETE FROM family WHERE leaf = (SELECT min(leaf) FROM family) AND height < ?",
            [STORE_MOVE_PUT] = "INSERT OR IGNORE INTO move VALUES (?, ?, ?, ?, ?, ?, ?)",
            [STORE_MOVES_BEFORE] = ("SELECT earlier, count, time_us, names FROM move WHERE topic = ? AND kind = ?"
                                    " AND (time_us, height) < (?, ?) ORDER BY time_us DESC, height DESC"),
            [STORE_MOVE_FROM] = ("SELECT earlier FROM move WHERE topic = ? AND kind = ?"
                                 " AND (time_us, height) >= (?, ?) ORDER BY time_us, height"),
            [STORE_MOVE_DROP] = ("DELETE FROM move WHERE rowid = (SELECT min(rowid) FROM move)"
                                 " AND (time_us < ? OR height < ?) RETURNING time_us"),
            [STORE_MET_PUT] = "INSERT INTO met VALUES (?1, ?2) ON CONFLICT DO UPDATE SET mark = ?2 WHERE mark != ?2",
            [STORE_ASSET_GET] = STORE_ASSET("WHERE since = ? AND key = ?"),
            [STORE_ASSET_NEXT] = STORE_ASSET("WHERE since = ? AND key > ? ORDER BY key LIMIT 1"),
            [STORE_ASSET_NEXT_OVER] = STORE_ASSET(
                "INDEXED BY asset_far_over WHERE since = ? AND key > ? AND is_far_over ORDER BY key LIMIT 1"),
            [STORE_ASSET_PUT] = "REPLACE INTO asset VALUES (?1, ?5, ?2, ?3, ?6, ?4)",
            [STORE_ASSETS_CLEAR] =
                ("UPDATE asset SET outcome = -1, counts = NULL, is_far_over = 0 WHERE " STORE_OF_TOPIC),
            [STORE_ASSETS_DROP] = ("DELETE FROM asset WHERE " STORE_OF_TOPIC),
            [STORE_ASSETS_READ_ALL] = "SELECT since, topic FROM assets_read",
            [STORE_ASSETS_READ_GET] =
                "SELECT record, cases, answer_records, count, has_gaps FROM assets_read WHERE since = ? AND topic = ?",
            [STORE_ASSETS_READ_PUT] = "REPLACE INTO assets_read VALUES (?1, ?7, ?2, ?3, ?4, ?5, ?6)",
            [STORE_ASSETS_READ_DROP] = "DELETE FROM assets_read WHERE since = ? AND topic = ?",
        },
};

/* Statements. */

sqlite3_stmt *store_bind(struct index_store *store, enum store_statement name, const int64_t *values, size_t count) {
    sqlite3_stmt *statement = store->file.statements[name];
    for (size_t i = 0; i < count; i++) (void)sqlite3_bind_int64(statement, (int)i + 1, values[i]);
    return statement;
}

void store_bind_bytes(sqlite3_stmt *statement, int parameter, struct slice bytes) {
    (void)sqlite3_bind_blob(statement, parameter, bytes.data, (int)bytes.bytes, SQLITE_STATIC);
}

struct slice store_column_bytes(sqlite3_stmt *row, int column) {
    const void *data = sqlite3_column_blob(row, column);
    return slice_of(data, (size_t)sqlite3_column_bytes(row, column));
}

bool store_step(struct index_store *store, sqlite3_stmt *statement) { return sidecar_step(&store->file, statement); }

int64_t store_changes(const struct index_store *store) { return sidecar_changes(&store->file); }

void store_fail(struct index_store *store) { (void)sidecar_check(&store->file, SQLITE_CORRUPT); }

/* It is never synced while it is open, so this is no sign of a bad disk. */
#define STORE_BROKEN "is incomplete, as after a power cut"

const char *store_failure(const struct index_store *store) {
    switch (store->file.error) {
    case SQLITE_OK: return NULL;
    case SQLITE_FULL: return "doesn't fit on the disk";
    case SQLITE_CANTOPEN:
    case SQLITE_READONLY: return "can't be written";
    default: return STORE_BROKEN;
    }
}

/* The position. */

#define STORE_NUMBERS(position)                                                                                      \
    {                                                                                                                \
        &(position)->height, &(position)->booted_us, &(position)->unread_leaves, &(position)->lacked_leaves,         \
            &(position)->unread_time_us, &(position)->unread_batch.seq, &(position)->kept_from,                      \
            &(position)->swept_below, &(position)->forgotten_height, &(position)->published.added_us,                \
            &(position)->published.height, &(position)->published.renewed_us, &(position)->moves_since_us,           \
            &(position)->unswept_rows                                                                                \
    }

static void store_put_position(struct index_store *store) {
    const struct store_position *position = &store->position;
    const uint64_t *const numbers[] = STORE_NUMBERS(position);
    uint8_t bytes[STORE_POSITION_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u32(&writer, position->lists == STORE_LISTS_INDEXED ? STORE_VERSION_WITH_LISTS : STORE_VERSION);
    if (position->lists != STORE_LISTS_INDEXED) writer_put_u8(&writer, (uint8_t)position->lists);
    writer_put(&writer, position->chain.bytes, HASH_BYTES);
    writer_put_u32(&writer, position->member);
    writer_put_u32(&writer, position->unread_batch.member);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) writer_put_u64(&writer, *numbers[i]);
    for (size_t i = 0; i < STORE_KEYS_MAX; i++) writer_put_u64(&writer, (uint64_t)position->ranked_below[i]);
    for (size_t i = 0; i < STORE_PREFIX_BITS; i++)
        writer_put_u8(&writer, (uint8_t)(position->has_prefix[0][i] | position->has_prefix[1][i] << 1));
    CHECK(writer_status(&writer) == STATUS_OK);
    sqlite3_stmt *put = store->file.statements[STORE_POSITION_PUT];
    store_bind_bytes(put, 1, writer_slice(&writer));
    (void)store_step(store, put);
}

static enum status store_take_position(struct reader *reader, struct store_position *position) {
    uint64_t *const numbers[] = STORE_NUMBERS(position);
    uint32_t version;
    uint8_t lists = STORE_LISTS_INDEXED;
    struct slice chain;
    TRY(reader_u32(reader, &version));
    if (version != STORE_VERSION && version != STORE_VERSION_WITH_LISTS) return STATUS_VERSION;
    if (version == STORE_VERSION) TRY(reader_u8(reader, &lists));
    if (lists > STORE_LISTS_INDEXED) return STATUS_BAD_VALUE;
    position->lists = (enum store_lists)lists;
    TRY(reader_take(reader, HASH_BYTES, &chain));
    memcpy(position->chain.bytes, chain.data, HASH_BYTES);
    TRY(reader_u32(reader, &position->member));
    TRY(reader_u32(reader, &position->unread_batch.member));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) TRY(reader_u64(reader, numbers[i]));
    for (size_t i = 0; i < STORE_KEYS_MAX; i++) TRY(reader_u64(reader, (uint64_t *)&position->ranked_below[i]));
    for (size_t i = 0; i < STORE_PREFIX_BITS; i++) {
        uint8_t families;
        TRY(reader_u8(reader, &families));
        position->has_prefix[0][i] = families & 1;
        position->has_prefix[1][i] = families & 2;
    }
    return reader_end(reader);
}

static enum status store_get_position(struct index_store *store, struct store_position *position) {
    sqlite3_stmt *row = store->file.statements[STORE_POSITION_GET];
    if (!store_step(store, row)) return STATUS_NOT_FOUND;
    struct reader reader = reader_of(store_column_bytes(row, 0));
    enum status status = store_take_position(&reader, position);
    (void)sqlite3_reset(row);
    return status;
}

void store_commit(struct index_store *store) {
    store_put_position(store);
    (void)(sidecar_commit(&store->file) && sidecar_begin(&store->file));
}

/* Commits the position, and waits until the disk has it and everything before it. */
static void store_sync(struct index_store *store) {
    struct sidecar *file = &store->file;
    store_put_position(store);
    if (!sidecar_commit(file)) return;
    gather_skip_syncs(file->db, false);
    (void)sidecar_run(file, "PRAGMA wal_checkpoint(TRUNCATE)");
    gather_skip_syncs(file->db, true);
    (void)sidecar_begin(file);
}

/* Opening and closing. */

/* Writes are not synced, so after a power failure any of them may be missing. A killed process loses none. */
static const char *store_judge(struct index_store *store, const struct store_position *own) {
    struct store_position *stored = &store->position;
    enum status status = sidecar_begin(&store->file) ? store_get_position(store, stored) : STATUS_IO;
    if (status == STATUS_VERSION || store->file.error == SQLITE_ERROR) return "is of another version";
    if (store_failure(store) != NULL) return store_failure(store);
    if (status != STATUS_OK) return STORE_BROKEN;
    if (!hash_equal(&stored->chain, &own->chain) || stored->member != own->member) return "is of another member";
    if (stored->height == STORE_NO_HEIGHT) return "is unfinished";
    bool is_same_boot = stored->booted_us + STORE_BOOT_SLACK_US - own->booted_us <= 2 * STORE_BOOT_SLACK_US;
    return stored->booted_us == 0 || is_same_boot ? NULL : "was open when the machine went down";
}

const char *store_open(struct index_store *store, const char *directory, const struct hash *chain, uint32_t member,
                       uint64_t booted_us) {
    const struct store_position own = {.chain = *chain, .member = member, .booted_us = booted_us | 1};
    sidecar_init(&store->file, &store_layout, directory);
    const char *objection = sidecar_exists(&store->file) ? store_judge(store, &own) : STORE_MISSING;
    if (objection != NULL) {
        store->position = own;
        return objection;
    }
    store->position.booted_us = own.booted_us;
    store_sync(store);
    return store_failure(store);
}

/* A new file needs no sync: whatever position reaches the disk says that it is open. */
void store_renew(struct index_store *store, bool is_in_memory) {
    const struct store_position old = store->position;
    store->renewals++;
    sidecar_remove(&store->file);
    if (is_in_memory) {
        sidecar_free(&store->file);
        sidecar_init(&store->file, &store_layout, NULL);
    }
    store->position = (struct store_position){.chain = old.chain,
                                              .member = old.member,
                                              .height = STORE_NO_HEIGHT,
                                              .booted_us = old.booted_us,
                                              .kept_from = old.kept_from};
    for (size_t i = 0; i < STORE_KEYS_MAX; i++) store->position.ranked_below[i] = INT64_MIN;
    if (sidecar_begin(&store->file)) store_commit(store);
}

void store_set_room(struct index_store *store, bool has_room) {
    (void)sidecar_run(&store->file, has_room ? "PRAGMA cache_spill = 1" : "PRAGMA cache_spill = 2000000000");
}

/* The rows must be on the disk before the position that says so. */
void store_close(struct index_store *store) {
    struct sidecar *file = &store->file;
    if (file->db != NULL && sidecar_roll_back(file) && store_get_position(store, &store->position) == STATUS_OK) {
        store->position.booted_us ^= 2; /* SQLite syncs only what has changed */
        store_sync(store);
        store->position.booted_us = 0;
        store_sync(store);
    }
    sidecar_close(file);
    sidecar_free(file);
}
