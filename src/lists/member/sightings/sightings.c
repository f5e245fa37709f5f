#include "sightings/sightings.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/planted_bug.h"
#include "crypto/short_hash.h"
#include "home/keys.h"
#include "home/log.h"
#include "index/sidecar.h"
#include "machine/row.h"
#include "text/array.h"
#include "wire/field.h"

enum {
    SIGHTINGS_VERSION = 2,
    /* Of all hosts together: 300 MB of memory, besides their subjects. */
    SIGHTINGS_MAX = 1 << 22,
    SIGHTINGS_BUCKETS_FIRST = 1024,
    SIGHTINGS_SWEEP_PORTIONS = 32,
    SIGHTINGS_RETRY_S = 5,
    /* A request that brings nothing new costs a sync at most this often. */
    SIGHTINGS_SUCCESS_EVERY_S = 600,
    /* A host without sightings is forgotten at the first start after this. */
    SIGHTINGS_HOST_KEPT_S = 400 * 86400,
    /* A host's further jails go without their names. */
    SIGHTINGS_JAILS_MAX = UINT8_MAX,
    SIGHTINGS_SLACK_PARTS = 32,
    SIGHTINGS_SLACK_MAX_S = 3600,
    SIGHTINGS_NUMBERS_MAX = 7,
    SIGHTINGS_TEXTS_MAX = 4,
};

enum sightings_statement {
    SIGHTINGS_READ_VERSION,
    SIGHTINGS_FORGET_HOSTS,
    SIGHTINGS_READ_HOSTS,
    SIGHTINGS_READ,
    SIGHTINGS_PUT_HOST,
    SIGHTINGS_REDATE_HOST,
    SIGHTINGS_PUT,
    SIGHTINGS_END_HOST,
    SIGHTINGS_DELETE,
    SIGHTINGS_READ_LIFTS,
    SIGHTINGS_PUT_LIFT,
    SIGHTINGS_OVERTAKE_LIFT,
    SIGHTINGS_REDATE_LIFT,
    SIGHTINGS_DELETE_LIFT,
};

/* Version 1 had its rows in the table `sightings`. They move in one transaction.
 * In statements, numbers are ?1 to ?7, and texts ?8 to ?11. */
static const struct sidecar_layout sightings_layout = {
    .file = SIGHTINGS_FILE,
    .is_synced = true,
    .setup = "PRAGMA cache_size = -256;" /* KiB; it is read once, and all its rows are in memory */
             "BEGIN; CREATE TABLE IF NOT EXISTS format AS SELECT 2 AS version;"
             "CREATE TABLE IF NOT EXISTS hosts(id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE,"
             " success INTEGER NOT NULL);"
             "CREATE TABLE IF NOT EXISTS sightings(id INTEGER PRIMARY KEY, host INTEGER NOT NULL,"
             " topic TEXT NOT NULL, subject TEXT NOT NULL, until INTEGER NOT NULL);"
             "CREATE TABLE IF NOT EXISTS bans(id INTEGER PRIMARY KEY, host INTEGER NOT NULL,"
             " topic TEXT NOT NULL, subject TEXT NOT NULL, until INTEGER NOT NULL, since INTEGER NOT NULL,"
             " seen_us INTEGER NOT NULL, step INTEGER NOT NULL, step_end INTEGER NOT NULL, jail TEXT NOT NULL,"
             " address TEXT NOT NULL);"
             "CREATE TABLE IF NOT EXISTS lifts(id INTEGER PRIMARY KEY, host INTEGER NOT NULL,"
             " topic TEXT NOT NULL, subject TEXT NOT NULL, total INTEGER NOT NULL, time_us INTEGER NOT NULL,"
             " seen_us INTEGER NOT NULL, overtaken INTEGER NOT NULL);"
             "INSERT INTO bans SELECT id, host, topic, subject, until, 0, 0, 0, 0, '', '' FROM sightings"
             " WHERE (SELECT version FROM format) = 1;"
             "DELETE FROM sightings WHERE (SELECT version FROM format) = 1;"
             "UPDATE format SET version = 2 WHERE version = 1; COMMIT",
    .statements = {
        [SIGHTINGS_READ_VERSION] = "SELECT version FROM format",
        [SIGHTINGS_FORGET_HOSTS] =
            "DELETE FROM hosts WHERE success < ?1 AND id NOT IN (SELECT host FROM bans UNION SELECT host FROM lifts)",
        [SIGHTINGS_READ_HOSTS] = "SELECT id, name, success FROM hosts ORDER BY id",
        [SIGHTINGS_READ] =
            "SELECT id, host, topic, subject, until, since, seen_us, step, step_end, jail, address FROM bans",
        [SIGHTINGS_PUT_HOST] = "REPLACE INTO hosts VALUES (NULL, ?8, ?2)",
        [SIGHTINGS_REDATE_HOST] = "UPDATE hosts SET success = ?2 WHERE id = ?1",
        [SIGHTINGS_PUT] = "REPLACE INTO bans VALUES (nullif(?1, 0), ?2, ?8, ?9, ?3, ?4, ?5, ?6, ?7, ?10, ?11)",
        [SIGHTINGS_END_HOST] = "UPDATE bans SET until = 0, seen_us = 0, step = 0, step_end = 0 WHERE host = ?1",
        [SIGHTINGS_DELETE] = "DELETE FROM bans WHERE id = ?1",
        [SIGHTINGS_READ_LIFTS] =
            "SELECT id, host, topic, subject, total, time_us, seen_us, overtaken FROM lifts ORDER BY id",
        [SIGHTINGS_PUT_LIFT] = "INSERT INTO lifts VALUES (NULL, ?1, ?8, ?9, ?2, ?3, ?4, 0)",
        [SIGHTINGS_OVERTAKE_LIFT] = "UPDATE lifts SET overtaken = 1 WHERE id = ?1",
        [SIGHTINGS_REDATE_LIFT] = "UPDATE lifts SET time_us = ?2, seen_us = ?3 WHERE id = ?1",
        [SIGHTINGS_DELETE_LIFT] = "DELETE FROM lifts WHERE id = ?1",
    }};

struct sighted_by {
    struct sighting_host *host;
    int64_t row;
    uint64_t until_s; /* 0: it has been ended */
    uint64_t since_s;
    uint64_t seen_us; /* last; stored only with another change */
    uint64_t step_end_s;
    uint8_t step;
    uint8_t jail; /* from 1, among its host's */
    struct prefix address;
};

struct sighted {
    struct sighted *next;        /* in its bucket */
    struct sighted *next_queued; /* among the due or the awaited ones */
    struct sighted_by *by;
    uint32_t count;
    uint32_t hash;
    bool is_queued;
    bool is_put_off;
    bool was_corrected;
    uint8_t area_bits;
    uint8_t topic_bytes;
    uint16_t bytes;
    char name[]; /* the topic, then the subject */
};

struct sighted_queue {
    struct sighted *first, *last;
    size_t count;
};

struct sightings_table {
    struct sighting_host *hosts;
    struct sighted **buckets; /* NULL: the record is not loaded */
    size_t buckets_count;     /* a power of two */
    size_t swept;
    size_t subjects;
    size_t sightings;
    uint64_t bytes; /* what the subjects would take of the group's state */
    struct sighted_queue due, awaited;
    struct lifts lifts;
    bool is_dirty;
};

struct sightings {
    struct sidecar file;
    struct hash key;
    struct sightings_table table;
    uint64_t lift_changes;
    uint64_t tried_s;
    const char *trouble; /* static; NULL: none */
    /* The file is made at the first ban, so only a mark beside it tells a lost one from none. */
    char mark[CONFIG_RESOLVED_BYTES];
    bool is_marked;
};

/* Subjects. */

struct item_subject sighted_name(const struct sighted *sighted) {
    return (struct item_subject){slice_of(sighted->name, sighted->topic_bytes),
                                 slice_of(sighted->name + sighted->topic_bytes, sighted->bytes)};
}

uint64_t sighted_until_s(const struct sighted *sighted) {
    uint64_t until_s = 0;
    for (uint32_t i = 0; i < sighted->count; i++) until_s = num_max_u64(until_s, sighted->by[i].until_s);
    return until_s;
}

uint32_t sighted_count(const struct sighted *sighted) { return sighted->count; }

static const char *sighted_jail(const struct sighted_by *by) {
    return by->jail > 0 ? by->host->jails[by->jail - 1] : "";
}

struct sighting_view sighted_at(const struct sighted *sighted, uint32_t i) {
    const struct sighted_by *by = &sighted->by[i];
    return (struct sighting_view){
        by->host,   sighted_jail(by), by->since_s, by->until_s, by->until_s <= by->step_end_s ? by->step : 0,
        by->address};
}

static uint8_t sightings_number_jail(struct sighting_host *host, struct slice jail) {
    if (jail.bytes == 0) return 0;
    for (uint32_t i = 0; i < host->jails_count; i++)
        if (slice_equal(slice_of_text(host->jails[i]), jail)) return (uint8_t)(i + 1);
    if (host->jails_count == SIGHTINGS_JAILS_MAX) return 0;
    char *name = strndup((const char *)jail.data, jail.bytes);
    CHECK(name != NULL);
    host->jails = (char **)array_extended((void *)host->jails, host->jails_count, sizeof *host->jails);
    host->jails[host->jails_count++] = name;
    return (uint8_t)host->jails_count;
}

bool sighted_was_corrected(const struct sighted *sighted) { return sighted->was_corrected; }

static uint64_t sighted_price(size_t subject_bytes) { return row_charge(2, subject_bytes, 1); }

static struct sighted_by *sighted_by_host(const struct sighted *sighted, const struct sighting_host *host) {
    for (uint32_t i = 0; sighted != NULL && i < sighted->count; i++)
        if (sighted->by[i].host == host) return &sighted->by[i];
    return NULL;
}

static void sighted_set_end(const struct sighted *sighted, struct sighted_by *by, uint64_t until_s) {
    uint64_t was = by->until_s > 0, is = until_s > 0;
    by->host->live = by->host->live + is - was;
    by->host->area = by->host->area + (is << sighted->area_bits) - (was << sighted->area_bits);
    by->until_s = until_s;
}

static void sighted_enqueue(struct sighted_queue *queue, struct sighted *sighted) {
    sighted->is_queued = true;
    sighted->next_queued = NULL;
    *(queue->count++ > 0 ? &queue->last->next_queued : &queue->first) = sighted;
    queue->last = sighted;
}

static void sighted_touch(struct sightings_table *table, struct sighted *sighted) {
    sighted->is_put_off = sighted->was_corrected = false;
    if (!sighted->is_queued) sighted_enqueue(&table->due, sighted);
}

/* Ends the sighting, and forgets its step. Its time goes too, or it would shield a later sighting from a late unban. */
static void sighted_end(struct sightings_table *table, struct sighted *sighted, struct sighted_by *by) {
    sighted_set_end(sighted, by, 0);
    by->seen_us = by->step_end_s = by->step = 0;
    sighted_touch(table, sighted);
}

/* The table. */

static struct sighted **sightings_bucket(const struct sightings_table *table, size_t hash) {
    return &table->buckets[hash & (table->buckets_count - 1)];
}

static void sightings_resize(struct sightings_table *table, size_t count) {
    struct sighted **old = table->buckets;
    size_t old_count = table->buckets_count;
    table->buckets = (struct sighted **)calloc(count, sizeof *table->buckets);
    table->buckets_count = count;
    CHECK(table->buckets != NULL);
    for (size_t i = 0; i < old_count; i++)
        for (struct sighted *at = old[i], *next; at != NULL; at = next) {
            next = at->next;
            at->next = *sightings_bucket(table, at->hash);
            *sightings_bucket(table, at->hash) = at;
        }
    free((void *)old);
}

static struct sighted *sightings_find(const struct sightings *record, const struct item_subject *subject,
                                      uint32_t *ret_hash) {
    *ret_hash = (uint32_t)short_hash(&record->key, subject->text);
    struct sighted *at = *sightings_bucket(&record->table, *ret_hash);
    while (at != NULL && !(at->hash == *ret_hash && slice_equal(sighted_name(at).text, subject->text) &&
                           slice_equal(sighted_name(at).topic, subject->topic)))
        at = at->next;
    return at;
}

const struct sighted *sightings_look_up(const struct sightings *record, const struct item_subject *subject) {
    uint32_t hash;
    return record->table.buckets != NULL ? sightings_find(record, subject, &hash) : NULL;
}

bool sightings_each(const struct sightings *record, size_t *bucket, size_t count, sightings_visit *visit,
                    void *context) {
    for (; count > 0 && *bucket < record->table.buckets_count; count--)
        for (const struct sighted *at = record->table.buckets[(*bucket)++]; at != NULL; at = at->next) {
            const struct item_subject subject = sighted_name(at);
            visit(context, &subject);
        }
    return *bucket < record->table.buckets_count;
}

static struct sighted *sightings_create(struct sightings_table *table, const struct item_subject *subject,
                                        uint32_t hash) {
    struct sighted *sighted = malloc(sizeof *sighted + subject->topic.bytes + subject->text.bytes);
    CHECK(sighted != NULL);
    if (++table->subjects > table->buckets_count) sightings_resize(table, 2 * table->buckets_count);
    *sighted = (struct sighted){.next = *sightings_bucket(table, hash),
                                .hash = hash,
                                .area_bits = sighting_area_bits(subject->text),
                                .topic_bytes = (uint8_t)subject->topic.bytes,
                                .bytes = (uint16_t)subject->text.bytes};
    memcpy(sighted->name, subject->topic.data, subject->topic.bytes);
    memcpy(sighted->name + subject->topic.bytes, subject->text.data, subject->text.bytes);
    table->bytes += sighted_price(sighted->bytes);
    return *sightings_bucket(table, hash) = sighted;
}

static void sightings_attach(struct sightings_table *table, struct sighted *sighted, struct sighted_by by) {
    sighted->by = array_extended(sighted->by, sighted->count, sizeof *sighted->by);
    sighted->by[sighted->count] = by;
    sighted->by[sighted->count].until_s = 0;
    sighted_set_end(sighted, &sighted->by[sighted->count++], by.until_s);
    sighted_touch(table, sighted);
    by.host->held_bytes += sighted_price(sighted->bytes);
    table->sightings++;
}

static void sightings_remove(struct sightings_table *table, struct sighted *sighted) {
    struct sighted **link = sightings_bucket(table, sighted->hash);
    while (*link != sighted) link = &(*link)->next;
    *link = sighted->next;
    table->subjects--;
    table->bytes -= sighted_price(sighted->bytes);
    free(sighted->by);
    free(sighted);
}

static void sightings_unload(struct sightings_table *table) {
    for (size_t i = 0; i < table->buckets_count; i++)
        while (table->buckets[i] != NULL) sightings_remove(table, table->buckets[i]);
    for (struct sighting_host *host = table->hosts, *next; host != NULL; host = next) {
        next = host->next;
        for (uint32_t i = 0; i < host->jails_count; i++) free(host->jails[i]);
        free((void *)host->jails);
        free(host);
    }
    lifts_free(&table->lifts);
    free((void *)table->buckets);
    *table = (struct sightings_table){0};
}

/* The file. */

struct sightings_values {
    uint64_t numbers[SIGHTINGS_NUMBERS_MAX];
    struct slice texts[SIGHTINGS_TEXTS_MAX];
};

/* Binds as many of the values as the statement takes. A failure shows at the commit. Returns the newest row. */
static int64_t sightings_write(struct sightings *record, enum sightings_statement name,
                               const struct sightings_values *values) {
    record->table.is_dirty = true;
    if (!sidecar_begin(&record->file)) return 0;
    sqlite3_stmt *statement = record->file.statements[name];
    int count = sqlite3_bind_parameter_count(statement);
    for (int i = 0; i < count && i < SIGHTINGS_NUMBERS_MAX; i++)
        (void)sqlite3_bind_int64(statement, i + 1, (int64_t)values->numbers[i]);
    for (int i = 0; SIGHTINGS_NUMBERS_MAX + i < count && i < SIGHTINGS_TEXTS_MAX; i++)
        (void)sqlite3_bind_text(statement, SIGHTINGS_NUMBERS_MAX + i + 1, (const char *)values->texts[i].data,
                                (int)values->texts[i].bytes, SQLITE_STATIC);
    (void)sidecar_step(&record->file, statement);
    return sqlite3_last_insert_rowid(record->file.db);
}

static void sightings_write_number(struct sightings *record, enum sightings_statement name, int64_t number) {
    (void)sightings_write(record, name, &(struct sightings_values){.numbers = {(uint64_t)number}});
}

static void sightings_store(struct sightings *record, const struct sighted *sighted, struct sighted_by *by) {
    char address[PREFIX_TEXT_BYTES] = "";
    if (by->address.bits > 0) prefix_text(&by->address, address);
    const struct sightings_values values = {
        {(uint64_t)by->row, (uint64_t)by->host->row, by->until_s, by->since_s, by->seen_us, by->step, by->step_end_s},
        {sighted_name(sighted).topic, sighted_name(sighted).text, slice_of_text(sighted_jail(by)),
         slice_of_text(address)}};
    by->row = sightings_write(record, SIGHTINGS_PUT, &values);
}

static void sightings_store_host(struct sightings *record, struct sighting_host *host) {
    const struct sightings_values values = {{(uint64_t)host->row, host->success_s}, {slice_of_text(host->name)}};
    if (host->row == 0)
        host->row = sightings_write(record, SIGHTINGS_PUT_HOST, &values);
    else
        (void)sightings_write(record, SIGHTINGS_REDATE_HOST, &values);
    host->stored_success_s = host->success_s;
}

static void sightings_store_lift(struct sightings *record, struct lift *lift) {
    const struct sightings_values values = {{(uint64_t)lift->host->row, lift->is_total, lift->time_us, lift->seen_us},
                                            {slice_of_text(lift->topic), lift->subject}};
    lift->row = sightings_write(record, SIGHTINGS_PUT_LIFT, &values);
    if (lift->is_overtaken) sightings_write_number(record, SIGHTINGS_OVERTAKE_LIFT, lift->row);
}

/* Writes all that is in memory into a new file. What a damaged file has lost is mostly in the group's state too, from where the
 * own list takes it. */
static void sightings_renew(struct sightings *record, const char *why) {
    const struct sightings_table *table = &record->table;
    if (!sidecar_set_aside(&record->file)) {
        (void)sidecar_check(&record->file, SQLITE_CORRUPT);
        return;
    }
    node_log(LOG_ERROR, SIGHTINGS_FILE " %s, and is made anew with %zu sightings; check the disk", why,
             table->sightings);
    (void)sidecar_begin(&record->file);
    for (struct sighting_host *host = table->hosts; host != NULL; host = host->next) {
        host->row = 0;
        sightings_store_host(record, host);
    }
    for (size_t i = 0; i < table->buckets_count; i++)
        for (const struct sighted *sighted = table->buckets[i]; sighted != NULL; sighted = sighted->next)
            for (struct sighted_by *by = sighted->by; by < sighted->by + sighted->count; by++) {
                by->row = 0;
                sightings_store(record, sighted, by);
            }
    for (struct lift *lift = table->lifts.oldest; lift != NULL; lift = lift->newer)
        sightings_store_lift(record, lift);
}

static struct slice sightings_column(sqlite3_stmt *statement, int column) {
    const void *text = sqlite3_column_text(statement, column);
    return slice_of(text, (size_t)sqlite3_column_bytes(statement, column));
}

static struct sighting_host *sightings_place_host(struct sightings_table *table, const char *name) {
    struct sighting_host **link = &table->hosts;
    while (*link != NULL && strcmp((*link)->name, name) < 0) link = &(*link)->next;
    if (*link != NULL && strcmp((*link)->name, name) == 0) return *link;
    struct sighting_host *host = calloc(1, sizeof *host);
    CHECK(host != NULL);
    (void)snprintf(host->name, sizeof host->name, "%s", name);
    host->next = *link;
    return *link = host;
}

/* The hosts, ascending by row, while the file is read. */
struct sightings_roll {
    struct sighting_host **at;
    size_t count;
};

static int sightings_compare_row(const void *row, const void *host) {
    int64_t a = *(const int64_t *)row, b = (*(struct sighting_host *const *)host)->row;
    return (a > b) - (a < b);
}

static bool sightings_read_host(struct sightings *record, sqlite3_stmt *statement, struct sightings_roll *roll) {
    struct slice name = sightings_column(statement, 1);
    if (name.bytes > TOKEN_NAME_BYTES_MAX || !field_text_valid(name, TOKEN_NAME_BYTES_MAX)) return false;
    struct sighting_host *host = sightings_place_host(&record->table, (const char *)name.data);
    host->row = sqlite3_column_int64(statement, 0);
    host->success_s = host->stored_success_s = (uint64_t)sqlite3_column_int64(statement, 2);
    roll->at = (struct sighting_host **)array_extended((void *)roll->at, roll->count, sizeof *roll->at);
    roll->at[roll->count++] = host;
    return true;
}

/* Bans and lifts both begin with a row, a host, a topic and a subject, and go on with so many numbers. NULL: they are damaged. */
static struct sighting_host *sightings_read_head(sqlite3_stmt *statement, const struct sightings_roll *roll,
                                                 int count, struct item_subject *ret_subject, uint64_t *ret_numbers) {
    int64_t host_row = sqlite3_column_int64(statement, 1);
    *ret_subject = (struct item_subject){sightings_column(statement, 2), sightings_column(statement, 3)};
    if (roll->count == 0 || !topic_name_valid(ret_subject->topic) ||
        !field_text_valid(ret_subject->text, SUBJECT_BYTES_MAX))
        return NULL;
    for (int i = 0; i < count; i++) {
        ret_numbers[i] = (uint64_t)sqlite3_column_int64(statement, 4 + i);
        if (ret_numbers[i] > INT64_MAX) return NULL;
    }
    struct sighting_host **host = (struct sighting_host **)bsearch(&host_row, (const void *)roll->at, roll->count,
                                                                   sizeof *roll->at, sightings_compare_row);
    return host != NULL ? *host : NULL;
}

static struct prefix sightings_read_address(struct slice text) {
    struct subject subject;
    if (!field_text_valid(text, PREFIX_TEXT_BYTES)) return (struct prefix){0};
    subject_of(text, &subject);
    return subject.kind == SUBJECT_ADDRESS ? prefix_of(subject.text) : (struct prefix){0};
}

/* The end of a sighting is not written when it comes, so the row of a remembered step still has it. */
static bool sightings_read_row(struct sightings *record, sqlite3_stmt *statement, const struct sightings_roll *roll,
                               uint64_t now_s) {
    enum { UNTIL, SINCE, SEEN, STEP, STEP_END, NUMBERS };
    const struct slice jail = sightings_column(statement, 4 + NUMBERS);
    struct item_subject subject;
    uint64_t numbers[NUMBERS];
    uint32_t hash;
    struct sighting_host *host = sightings_read_head(statement, roll, NUMBERS, &subject, numbers);
    if (host == NULL || numbers[STEP] > SIGHTING_STEPS ||
        (jail.bytes > 0 && !field_text_valid(jail, SIGHTING_JAIL_BYTES_MAX)))
        return false;
    const struct sighted_by by = {.host = host,
                                  .row = sqlite3_column_int64(statement, 0),
                                  .until_s = numbers[STEP] > 0 && numbers[UNTIL] <= now_s ? 0 : numbers[UNTIL],
                                  .since_s = numbers[SINCE],
                                  .seen_us = numbers[SEEN],
                                  .step_end_s = numbers[STEP_END],
                                  .step = (uint8_t)numbers[STEP],
                                  .jail = sightings_number_jail(host, jail),
                                  .address = sightings_read_address(sightings_column(statement, 5 + NUMBERS))};
    struct sighted *sighted = sightings_find(record, &subject, &hash);
    sightings_attach(&record->table, sighted != NULL ? sighted : sightings_create(&record->table, &subject, hash),
                     by);
    return true;
}

static bool sightings_read_lift(struct sightings *record, sqlite3_stmt *statement,
                                const struct sightings_roll *roll) {
    enum { TOTAL, TIME, SEEN, OVERTAKEN, NUMBERS };
    struct item_subject subject;
    uint64_t numbers[NUMBERS];
    struct sighting_host *host = sightings_read_head(statement, roll, NUMBERS, &subject, numbers);
    if (host == NULL) return false;
    struct lift *lift = lifts_add(&record->table.lifts, &subject, host, numbers[TOTAL] != 0);
    lift->row = sqlite3_column_int64(statement, 0);
    lift->time_us = numbers[TIME];
    lift->seen_us = numbers[SEEN];
    lift->is_overtaken = numbers[OVERTAKEN] != 0;
    host->lifts++;
    return true;
}

/* NULL, or why the file is not for this release. A damaged row is left out, and counts as an error of SQLite. */
static const char *sightings_read(struct sightings *record, uint64_t now_s) {
    struct sidecar *file = &record->file;
    struct sightings_roll roll = {0};
    bool is_sound = true;
    if (!sidecar_begin(file)) return NULL;
    while (sidecar_step(file, file->statements[SIGHTINGS_READ_VERSION]))
        if (sqlite3_column_int(file->statements[SIGHTINGS_READ_VERSION], 0) > SIGHTINGS_VERSION)
            return "it was written by a newer release";
    sightings_write_number(record, SIGHTINGS_FORGET_HOSTS, (int64_t)now_s - SIGHTINGS_HOST_KEPT_S);
    while (sidecar_step(file, file->statements[SIGHTINGS_READ_HOSTS]))
        is_sound &= sightings_read_host(record, file->statements[SIGHTINGS_READ_HOSTS], &roll);
    while (sidecar_step(file, file->statements[SIGHTINGS_READ]))
        is_sound &= sightings_read_row(record, file->statements[SIGHTINGS_READ], &roll, now_s);
    while (sidecar_step(file, file->statements[SIGHTINGS_READ_LIFTS]))
        is_sound &= sightings_read_lift(record, file->statements[SIGHTINGS_READ_LIFTS], &roll);
    while (PLANTED_BUG(LOADED_SIGHTINGS_NOT_COMPARED) && record->table.due.count > 0)
        (void)sightings_take_due(record);
    free((void *)roll.at);
    if (!is_sound) (void)sidecar_check(file, SQLITE_CORRUPT);
    return NULL;
}

static bool sightings_fail(struct sightings *record, const char *why) {
    if (record->trouble == NULL)
        node_log(LOG_ERROR, "hosts can't report, because " SIGHTINGS_FILE " can't be used: %s", why);
    record->trouble = why;
    sidecar_close(&record->file);
    sightings_unload(&record->table);
    return false;
}

struct sightings *sightings_open(const char *directory, const struct hash *key) {
    struct sightings *record = calloc(1, sizeof *record);
    CHECK(record != NULL);
    sidecar_init(&record->file, &sightings_layout, directory);
    if (directory != NULL) (void)snprintf(record->mark, sizeof record->mark, "%s/bans-begun", directory);
    record->is_marked = directory != NULL && access(record->mark, F_OK) == 0;
    if (key != NULL)
        record->key = *key;
    else
        randombytes_buf(record->key.bytes, sizeof record->key.bytes);
    return record;
}

void sightings_close(struct sightings *record) {
    sidecar_free(&record->file);
    sightings_unload(&record->table);
    free(record);
}

bool sightings_load(struct sightings *record, uint64_t now_s) {
    if (record->table.buckets != NULL) return true;
    if (record->trouble != NULL && now_s - record->tried_s < SIGHTINGS_RETRY_S) return false;
    record->tried_s = now_s;
    record->lift_changes++;
    sightings_resize(&record->table, SIGHTINGS_BUCKETS_FIRST);
    const char *wrong = sidecar_exists(&record->file) ? sightings_read(record, now_s) : NULL;
    if (record->is_marked && !sidecar_exists(&record->file)) sightings_renew(record, "has vanished");
    return wrong == NULL ? sightings_commit(record) : sightings_fail(record, wrong);
}

const char *sightings_trouble(const struct sightings *record) { return record->trouble; }
bool sightings_was_damaged(const struct sightings *record) { return sidecar_has_aside(&record->file); }
bool sightings_is_dirty(const struct sightings *record) { return record->table.is_dirty; }

bool sightings_commit(struct sightings *record) {
    if (!sidecar_commit(&record->file) && sidecar_is_damaged(&record->file)) sightings_renew(record, "is damaged");
    if (!sidecar_commit(&record->file)) return sightings_fail(record, sqlite3_errstr(record->file.error));
    if (record->trouble != NULL) node_log(LOG_INFO, SIGHTINGS_FILE " can be used again");
    record->trouble = NULL;
    record->table.is_dirty = false;
    if (!record->is_marked && record->mark[0] != '\0' && record->file.db != NULL)
        record->is_marked = file_replace_unsynced(record->mark, 0600, slice_of_text("hosts have reported\n"),
                                                  &(struct config_detail){0}) == STATUS_OK;
    return true;
}

void sightings_roll_back(struct sightings *record) {
    if (record->table.is_dirty) (void)sidecar_roll_back(&record->file);
    sightings_unload(&record->table);
}

/* Hosts. */

const struct sighting_host *sightings_hosts(const struct sightings *record) { return record->table.hosts; }

uint64_t sightings_bytes(const struct sightings *record) { return record->table.bytes; }

struct sighting_host *sightings_find_host(const struct sightings *record, const char *name) {
    struct sighting_host *host = record->table.hosts;
    while (host != NULL && strcmp(host->name, name) != 0) host = host->next;
    return host;
}

void sightings_forget(struct sightings *record, struct sighting_host *host) {
    host->success_s = 0;
    sightings_store_host(record, host);
}

struct sighting_host *sightings_host(struct sightings *record, const char *name) {
    struct sighting_host *host = sightings_place_host(&record->table, name);
    if (host->row == 0) sightings_store_host(record, host);
    return host;
}

void sightings_note_success(struct sightings *record, struct sighting_host *host, uint64_t now_s) {
    host->success_s = now_s;
    if (now_s - host->stored_success_s >= (record->table.is_dirty ? 1 : SIGHTINGS_SUCCESS_EVERY_S))
        sightings_store_host(record, host);
}

/* Bans. */

uint64_t sightings_slack_s(uint64_t for_s) {
    return num_min_u64(for_s / SIGHTINGS_SLACK_PARTS, SIGHTINGS_SLACK_MAX_S);
}

/* A ban that was seen before the latest step ended belongs to that step, whichever host it is from, and however often it is sent. */
static void sighted_climb(const struct sighted *sighted, const struct sightings_ban *ban, struct sighted_by *wanted) {
    static const uint64_t lengths_s[SIGHTING_STEPS + 1] = {0, SIGHTING_STEP_FIRST_S, SIGHTING_STEP_SECOND_S,
                                                           SIGHTING_FOR_DEFAULT_S};
    const uint64_t seen_s = ban->seen_us / 1000000;
    struct sighted_by latest = {0};
    for (uint32_t i = 0; sighted != NULL && i < sighted->count; i++)
        if (sighted->by[i].step_end_s > latest.step_end_s) latest = sighted->by[i];
    bool is_within = seen_s < latest.step_end_s && !PLANTED_BUG(EACH_BAN_CLIMBS);
    if (seen_s >= latest.step_end_s + SIGHTING_STEP_KEPT_S) latest.step = 0;
    wanted->step = is_within ? latest.step : (uint8_t)num_min_u64(latest.step + 1U, SIGHTING_STEPS);
    wanted->until_s = seen_s + num_min_u64(lengths_s[wanted->step], ban->for_s);
    wanted->step_end_s = is_within ? latest.step_end_s : wanted->until_s;
    wanted->until_s = num_min_u64(wanted->until_s, wanted->step_end_s);
}

/* The host's sighting as the ban would leave it. */
static struct sighted_by sighted_after(const struct sighted *sighted, const struct sighted_by *was,
                                       const struct sightings_ban *ban) {
    struct sighted_by wanted = {.until_s = ban->seen_us / 1000000 + ban->for_s}, is = *was;
    uint64_t end_s = sighted != NULL ? sighted_until_s(sighted) : 0;
    if (ban->is_auto)
        sighted_climb(sighted, ban, &wanted);
    else if (end_s > ban->now_s && wanted.until_s <= end_s + sightings_slack_s(ban->for_s))
        wanted.until_s = num_min_u64(wanted.until_s, end_s);
    is.seen_us = num_max_u64(was->seen_us, ban->seen_us);
    if (wanted.step_end_s > was->step_end_s) {
        is.step = wanted.step;
        is.step_end_s = wanted.step_end_s;
    }
    /* An attacker that moves within its /64 prolongs nothing, but bouncers need its new address. That is worth no write. */
    if (ban->address.bits > 0 && ban->seen_us >= was->seen_us) is.address = ban->address;
    if (wanted.until_s <= num_max_u64(was->until_s, ban->now_s)) return is;
    if (was->until_s <= ban->now_s) is.since_s = ban->seen_us / 1000000;
    is.until_s = wanted.until_s;
    is.address = ban->address;
    is.jail = sightings_number_jail(was->host, ban->jail);
    return is;
}

static void sightings_overtake_lift(struct sightings *record, const struct item_subject *subject) {
    struct lift *lift = lifts_find(&record->table.lifts, subject, NULL);
    if (lift == NULL || lift->is_overtaken) return;
    lift->is_overtaken = true;
    sightings_write_number(record, SIGHTINGS_OVERTAKE_LIFT, lift->row);
    record->lift_changes++;
}

enum sighting_fate sightings_add(struct sightings *record, struct sighting_host *host,
                                 const struct sightings_ban *ban, struct sightings_room room) {
    struct sightings_table *table = &record->table;
    uint64_t price = sighted_price(ban->subject.text.bytes);
    uint32_t hash;
    struct sighted *sighted = sightings_find(record, &ban->subject, &hash);
    struct sighted_by *by = sighted_by_host(sighted, host);
    const struct sighted_by was = by != NULL ? *by : (struct sighted_by){.host = host};
    if (PLANTED_BUG(ROOM_SHARED_BY_HOSTS)) room.of_all = room.of_host;
    if (PLANTED_BUG(AREA_NOT_BOUNDED)) room.area = UINT64_MAX;
    /* Whether other hosts have seen the subject must not show in the answer. */
    if (by == NULL && (host->held_bytes + price > room.of_host || table->bytes + price > room.of_all ||
                       table->sightings >= SIGHTINGS_MAX))
        return SIGHTING_NO_ROOM;
    if (host->area + (was.until_s > 0 ? 0 : UINT64_C(1) << sighting_area_bits(ban->subject.text)) > room.area)
        return SIGHTING_AREA;
    struct sighted_by is = sighted_after(sighted, &was, ban);
    sightings_overtake_lift(record, &ban->subject);
    if (by == NULL) {
        if (sighted == NULL) sighted = sightings_create(table, &ban->subject, hash);
        sightings_store(record, sighted, &is);
        sightings_attach(table, sighted, is);
        return SIGHTING_TAKEN;
    }
    sighted_set_end(sighted, by, is.until_s);
    *by = is;
    if (is.until_s == was.until_s && is.step_end_s == was.step_end_s) return SIGHTING_TAKEN;
    if (!PLANTED_BUG(PROLONGING_NOT_STORED)) sightings_store(record, sighted, by);
    sighted_touch(table, sighted);
    return SIGHTING_TAKEN;
}

bool sightings_end(struct sightings *record, const struct item_subject *subject,
                   const struct sightings_unban *unban) {
    uint32_t hash;
    struct sighted *sighted = sightings_find(record, subject, &hash);
    bool was_live = false;
    for (uint32_t i = 0; sighted != NULL && i < sighted->count; i++) {
        struct sighted_by *by = &sighted->by[i];
        /* A clock that has gone back must not keep a present unban from working. */
        bool is_later =
            by->seen_us > unban->seen_us && unban->seen_us < unban->now_us && !PLANTED_BUG(LATE_UNBAN_ENDS_NEWER_BAN);
        if (is_later || (!unban->is_total && by->host != unban->host)) continue;
        was_live |= by->until_s > unban->now_us / 1000000;
        sighted_end(&record->table, sighted, by);
        sightings_store(record, sighted, by);
    }
    return was_live;
}

void sightings_disown(struct sightings *record, struct sighting_host *host, const struct item_subject *subject) {
    struct sighted_by by = {.host = host != NULL ? host : record->table.hosts};
    uint32_t hash;
    struct sighted *sighted = sightings_find(record, subject, &hash);
    if (sighted != NULL) sighted_touch(&record->table, sighted);
    if (sighted != NULL || by.host == NULL) return;
    sighted = sightings_create(&record->table, subject, hash);
    sightings_store(record, sighted, &by);
    sightings_attach(&record->table, sighted, by);
}

uint64_t sightings_take_back(struct sightings *record, const char *name) {
    struct sightings_table *table = &record->table;
    struct sighting_host *host = sightings_find_host(record, name);
    if (host == NULL) return 0;
    uint64_t live = host->live;
    host->overstep_s = 0;
    if (host->held_bytes == 0) return 0;
    sightings_write_number(record, SIGHTINGS_END_HOST, host->row);
    for (size_t i = 0; i < table->buckets_count; i++)
        for (struct sighted *sighted = table->buckets[i]; sighted != NULL; sighted = sighted->next) {
            struct sighted_by *by = sighted_by_host(sighted, host);
            if (by != NULL) sighted_end(table, sighted, by);
        }
    return live;
}

/* Lifts. */

static void sightings_drop_lift(struct sightings *record, struct lift *lift) {
    sightings_write_number(record, SIGHTINGS_DELETE_LIFT, lift->row);
    lift->host->lifts--;
    lifts_remove(&record->table.lifts, lift);
    record->lift_changes++;
}

static void sightings_make_room_for_lift(struct sightings *record) {
    const struct sighting_host *most = record->table.hosts;
    struct lift *lift = record->table.lifts.oldest;
    if (record->table.lifts.count < LIFTS_MAX) return;
    CHECK(most != NULL);
    for (const struct sighting_host *host = most; host != NULL; host = host->next)
        if (host->lifts > most->lifts) most = host;
    while (lift->host != most) lift = lift->newer;
    sightings_drop_lift(record, lift);
}

void sightings_note_lift(struct sightings *record, const struct item_subject *subject,
                         const struct sightings_unban *unban, bool has_ended) {
    struct lift *lift = lifts_find(&record->table.lifts, subject, unban->is_total ? NULL : unban->host);
    struct sighting_host *host = lift != NULL && !has_ended ? lift->host : unban->host;
    uint64_t seen_us = num_max_u64(lift != NULL ? num_min_u64(lift->seen_us, unban->now_us) : 0, unban->seen_us);
    if (lift != NULL) sightings_drop_lift(record, lift);
    sightings_make_room_for_lift(record);
    lift = lifts_add(&record->table.lifts, subject, host, unban->is_total);
    lift->time_us = unban->now_us;
    lift->seen_us = seen_us;
    sightings_store_lift(record, lift);
    host->lifts++;
    record->lift_changes++;
    const struct sighted *sighted = sightings_look_up(record, subject);
    if (sighted != NULL && sighted_until_s(sighted) > unban->now_us / 1000000)
        sightings_overtake_lift(record, subject);
}

const struct lift *sightings_find_lift(const struct sightings *record, const struct item_subject *subject,
                                       const struct sighting_host *only) {
    return lifts_find(&record->table.lifts, subject, only);
}

const struct lift *sightings_newest_lift(const struct sightings *record) { return record->table.lifts.newest; }
uint64_t sightings_lift_changes(const struct sightings *record) { return record->lift_changes; }

/* Time. */

static void sighted_sweep(struct sightings_table *table, struct sighted *sighted, uint64_t now_s) {
    if (sighted->is_put_off) sighted_touch(table, sighted);
    for (struct sighted_by *by = sighted->by; by < sighted->by + sighted->count; by++) {
        if (by->until_s > now_s) continue;
        if (by->step > 0 && by->step_end_s + SIGHTING_STEP_KEPT_S <= now_s) sighted_end(table, sighted, by);
        if (by->until_s == 0) continue;
        sighted_set_end(sighted, by, 0);
        sighted_touch(table, sighted);
    }
}

void sightings_sweep(struct sightings *record, uint64_t now_s) {
    struct sightings_table *table = &record->table;
    size_t portion = (size_t)num_max_u64(table->buckets_count / SIGHTINGS_SWEEP_PORTIONS, SIGHTINGS_BUCKETS_FIRST);
    if (sidecar_has_vanished(&record->file)) sightings_renew(record, "has vanished");
    for (size_t i = 0; i < portion && table->subjects > 0; i++)
        for (struct sighted *sighted = *sightings_bucket(table, table->swept++); sighted != NULL;
             sighted = sighted->next)
            sighted_sweep(table, sighted, now_s);
    while (table->lifts.oldest != NULL && table->lifts.oldest->time_us / 1000000 + LIFTS_KEPT_S <= now_s)
        sightings_drop_lift(record, table->lifts.oldest);
}

/* 0 stands for no date, and stays. */
static uint64_t sightings_moved(uint64_t date, int64_t by) {
    return date > 0 && (int64_t)date + by > 0 ? (uint64_t)((int64_t)date + by) : 0;
}

void sightings_redate(struct sightings *record, uint64_t from_us, uint64_t to_us, int64_t by_us) {
    struct sightings_table *table = &record->table;
    /* Rounded down for a step back too, so that no ban gets longer. */
    const int64_t by_s = by_us / 1000000 - (by_us % 1000000 < 0);
    for (size_t i = 0; i < table->buckets_count; i++)
        for (struct sighted *sighted = table->buckets[i]; sighted != NULL; sighted = sighted->next)
            for (struct sighted_by *by = sighted->by; by < sighted->by + sighted->count; by++) {
                if (by->seen_us < from_us || by->seen_us > to_us) continue;
                sighted_set_end(sighted, by, sightings_moved(by->until_s, by_s));
                by->since_s = sightings_moved(by->since_s, by_s);
                by->step_end_s = sightings_moved(by->step_end_s, by_s);
                by->seen_us = sightings_moved(by->seen_us, by_us);
                sightings_store(record, sighted, by);
                sighted_touch(table, sighted);
            }
    for (struct lift *lift = table->lifts.oldest; lift != NULL; lift = lift->newer) {
        if (lift->time_us < from_us || lift->time_us > to_us) continue;
        lift->time_us = sightings_moved(lift->time_us, by_us);
        if (lift->seen_us >= from_us) lift->seen_us = sightings_moved(lift->seen_us, by_us);
        const struct sightings_values values = {.numbers = {(uint64_t)lift->row, lift->time_us, lift->seen_us}};
        (void)sightings_write(record, SIGHTINGS_REDATE_LIFT, &values);
        record->lift_changes++;
    }
}

/* What is due. */

struct sighted *sightings_take_due(struct sightings *record) {
    struct sighted_queue *due = &record->table.due;
    struct sighted *sighted = due->first;
    if (due->count == 0) return NULL;
    due->first = sighted->next_queued;
    due->count--;
    sighted->is_queued = false;
    return sighted;
}

/* Rows that have ended are not worth a sync. They go with the next one, or after a crash once more. */
void sightings_settle(struct sightings *record, struct sighted *sighted) {
    bool was_dirty = record->table.is_dirty;
    for (uint32_t i = sighted->count; i-- > 0;) {
        if (sighted->by[i].until_s > 0 || sighted->by[i].step > 0) continue;
        sightings_write_number(record, SIGHTINGS_DELETE, sighted->by[i].row);
        sighted->by[i].host->held_bytes -= sighted_price(sighted->bytes);
        sighted->by[i] = sighted->by[--sighted->count];
        record->table.sightings--;
    }
    if (record->file.error == SQLITE_OK) record->table.is_dirty = was_dirty;
    if (sighted->count == 0) sightings_remove(&record->table, sighted);
}

void sightings_await(struct sightings *record, struct sighted *sighted) {
    sighted->was_corrected = true;
    sighted_enqueue(&record->table.awaited, sighted);
}

void sightings_put_off(struct sighted *sighted) { sighted->is_put_off = true; }

void sightings_review_awaited(struct sightings *record) {
    struct sightings_table *table = &record->table;
    if (table->awaited.count == 0) return;
    *(table->due.count > 0 ? &table->due.last->next_queued : &table->due.first) = table->awaited.first;
    table->due.last = table->awaited.last;
    table->due.count += table->awaited.count;
    table->awaited = (struct sighted_queue){0};
}

void sightings_review_all(struct sightings *record) {
    for (size_t i = 0; i < record->table.buckets_count; i++)
        for (struct sighted *sighted = record->table.buckets[i]; sighted != NULL; sighted = sighted->next)
            sighted_touch(&record->table, sighted);
}

size_t sightings_due_count(const struct sightings *record) { return record->table.due.count; }
size_t sightings_awaited_count(const struct sightings *record) { return record->table.awaited.count; }
