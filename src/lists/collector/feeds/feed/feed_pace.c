/* A timer starts a new process for each run, and publishers block those who ask too often. So the time of a feed's last
 * download, and the end of a pause that its server has asked for, are kept in imports.db. They outlast the
 * bookmark, which starts afresh with each rescan. */
#include <inttypes.h>
#include <time.h>

#include "base/num.h"
#include "feeds/feed/feed_run.h"
#include "import/store/past_sql.h"

/* One wrong header must not silence a feed until its reports have aged out. */
enum { PACE_PAUSE_S_MAX = 7 * 86400 };

/* What is left of a span that began at `since_s`. Nothing, if the clock has been set back since. */
static uint64_t pace_left_s(uint64_t since_s, uint64_t span_s) {
    uint64_t now_s = (uint64_t)time(NULL);
    return now_s >= since_s && now_s - since_s < span_s ? span_s - (now_s - since_s) : 0;
}

uint64_t feed_pause_left_s(struct past *past, uint64_t address) {
    sqlite3_stmt *row = PAST_QUERY(past, "SELECT paused, pause FROM pause WHERE address = ?1", PAST_NUMBER(address));
    if (!past_step(past, row)) return 0;
    return pace_left_s(past_number_at(row, 0), num_min_u64(past_number_at(row, 1), PACE_PAUSE_S_MAX));
}

void feed_pause_set(struct past *past, uint64_t address, uint64_t pause_s) {
    PAST_RUN(past, "REPLACE INTO pause VALUES (?1, ?2, ?3)", PAST_NUMBER(address), PAST_NUMBER(time(NULL)),
             PAST_NUMBER(pause_s));
}

bool feed_pace_admit(struct feed_run *run) {
    struct past *past;
    if (run->feed->is_urgent) return true;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    uint64_t pause_s = feed_pause_left_s(past, run->feed->address);
    sqlite3_stmt *row =
        PAST_QUERY(past, "SELECT at FROM polled WHERE feed = ?1", PAST_TEXT(slice_of_text(run->feed->key)));
    if (past_step(past, row)) run->due_in_s = pace_left_s(past_number_at(row, 0), run->feed->interval_s);
    past_close(past);
    if (pause_s == 0 || run->due_in_s > 0) return true;
    if (pause_s > FEED_PAUSE_S_MAX)
        return feed_fail(&run->failure, STATUS_BUSY,
                         "the server has asked for a pause, which lasts another %" PRIu64 " s; --now ignores it",
                         pause_s);
    importer_note(run->convert.importer, "waiting %" PRIu64 " s, as the server has asked", pause_s);
    return feed_sleep(run->convert.importer, pause_s);
}

/* Even a dry run's pause is stored: the server can't tell the difference. */
void feed_pace_note(const struct feed_run *run) {
    const struct feed *feed = run->feed;
    struct past *past;
    struct import_error error = run->convert.importer->error;
    bool has_served = feed->path != NULL || feed_server_has_served(run->server);
    uint64_t pause_s = run->failure.asks_for_pause ? run->failure.retry_after_s : 0;
    bool is_refused = pause_s == 0 && feed_server_has_refused(run->server);
    bool begins_interval = feed->interval_s > 0 && (has_served || is_refused) && !run->convert.is_dry;
    if (!begins_interval && pause_s == 0 && !feed->is_urgent) return;
    enum status status = convert_open_past(&run->convert, &past);
    run->convert.importer->error = error;
    if (status != STATUS_OK) return;
    if (has_served || pause_s > 0) feed_pause_set(past, feed->address, pause_s);
    if (begins_interval)
        PAST_RUN(past, "REPLACE INTO polled VALUES (?1, ?2)", PAST_TEXT(slice_of_text(feed->key)),
                 PAST_NUMBER(time(NULL)));
    past_keep(past);
    past_close(past);
}
