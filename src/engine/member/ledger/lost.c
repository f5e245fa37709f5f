#include "ledger/lost.h"

#include "base/limits.h"
#include "ledger/database.h"
#include "ledger/ledger.h"

/* One step looks at this many rows, or reads about one full batch. */
enum { LOST_ROWS = 4096, LOST_READS = 64 };

static void lost_note_segment(void *context, uint32_t number) {
    struct lost *lost = context;
    if (lost->first == 0 || number < lost->first) lost->first = number;
    if (number > lost->last) lost->last = number;
    lost->next_id = 0;
}

/* The next batch in a suspect segment. STATUS_NOT_FOUND: there is none among the next rows. */
static enum status lost_next_batch(struct ledger *ledger, uint64_t end_id, struct hash *ret_hash) {
    static const char TEXT[] = "SELECT b.id, b.hash FROM body d JOIN batch b ON b.id = d.batch "
                               "WHERE d.batch >= ?1 AND d.batch < ?2 AND typeof(d.items) = 'integer' "
                               "AND d.items >> 32 BETWEEN ?3 AND ?4 ORDER BY d.batch LIMIT 1";
    struct lost *lost = &ledger->lost;
    sqlite3_stmt *statement = NULL;
    TRY(database_status(ledger->database, sqlite3_prepare_v2(ledger->database, TEXT, -1, &statement, NULL)));
    database_bind_number(statement, 1, lost->next_id);
    database_bind_number(statement, 2, end_id);
    database_bind_number(statement, 3, lost->first);
    database_bind_number(statement, 4, lost->last);
    enum status status = database_row(statement);
    lost->next_id = status == STATUS_OK ? column_number(statement, 0) + 1 : end_id;
    if (status == STATUS_OK) status = column_hash(statement, 1, ret_hash);
    (void)sqlite3_finalize(statement);
    return status;
}

/* The read records any damage. It pauses while that list is full. */
static void lost_seek(struct ledger *ledger) {
    struct lost *lost = &ledger->lost;
    uint64_t oldest = 0, newest = 0;
    size_t bytes = 0;
    if (database_number(ledger->database, "SELECT coalesce(min(batch), 0) FROM body", &oldest) != STATUS_OK ||
        database_number(ledger->database, "SELECT coalesce(max(batch), 0) FROM body", &newest) != STATUS_OK)
        return;
    if (lost->next_id < oldest) lost->next_id = oldest;
    const uint64_t end_id = lost->next_id + LOST_ROWS;
    for (uint32_t i = 0; i < LOST_READS && bytes < BATCH_BYTES_MAX && ledger->damages.count < DAMAGES_MAX; i++) {
        struct slice header, body, contents;
        struct hash hash;
        if (lost_next_batch(ledger, end_id, &hash) != STATUS_OK) break;
        cache_drop(&ledger->cache, &hash);
        if (ledger_read_batch(ledger, &hash, &header, &body, &contents) == STATUS_OK) bytes += body.bytes;
        ledger_release(ledger);
    }
    if (lost->next_id > newest) *lost = (struct lost){0};
}

bool ledger_seeks_lost(const struct ledger *ledger) { return ledger->lost.first != 0; }

void ledger_watch_segments(struct ledger *ledger) {
    ledger_release(ledger);
    if (!ledger_seeks_lost(ledger)) segment_recount(&ledger->segment, lost_note_segment, &ledger->lost);
    if (ledger_seeks_lost(ledger)) lost_seek(ledger);
}
