#include "follow/own_feed.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "follow/host_clock.h"
#include "follow/journal.h"
#include "home/keys.h"
#include "home/log.h"
#include "publish/overrides_file.h"

enum {
    OWN_FEED_HTTP_OK = 200,
    /* To tell the member news, a waiting request is broken off, which costs a new connection. */
    OWN_FEED_RETELL_MS = 10000,
    /* After failures the pause doubles, up to the interval. */
    OWN_FEED_RETRY_MS = 250,
    /* Between requests, so that a busy member's changes share one. */
    OWN_FEED_PAUSE_MS = 20,
    /* A failing disk costs a whole list each time. */
    OWN_FEED_REWRITE_MS = 60000,
    /* In this time a host earns as many unbans as it returns lifts at once. */
    OWN_FEED_RETURN_MS = 1800000,
    /* After such a request has had no answer. */
    OWN_FEED_RETURN_AGAIN_MS = 30000,
    /* The file's time may lag by this part of --expire, to spare a router's flash. */
    OWN_FEED_STAMP_PARTS = 1000,
    OWN_FEED_STAMP_US_MAX = 600 * 1000000,
};

const char *own_feed_disk_trouble(const struct own_feed *feed) {
    const char *text =
        feed->list_file.trouble.text[0] != '\0' ? feed->list_file.trouble.text : feed->overrides_file.trouble.text;
    if (text[0] == '\0') text = feed->kept_trouble.text;
    return text[0] != '\0' ? text : NULL;
}

const char *own_feed_trouble(const struct own_feed *feed) {
    return feed->trouble.text[0] != '\0' ? feed->trouble.text : own_feed_disk_trouble(feed);
}

/* True if it has just ended. */
static bool own_feed_expire(struct own_feed *feed) {
    char time[RFC3339_BYTES];
    uint64_t now_us = host_clock_us();
    if (feed->copy.position == 0 || now_us - num_min_u64(now_us, feed->heard_us) <= feed->expire_us) return false;
    node_log(LOG_ERROR, "own: the member has been silent since %s, so its own list no longer counts (--expire)",
             rfc3339_put(feed->heard_us, RFC3339_SECONDS, time));
    own_copy_empty(&feed->copy);
    return true;
}

/* The files. */

/* Returns its time, or 0 if it is missing. */
static uint64_t own_feed_replay(struct own_feed *feed, struct own_file *file, const char *directory,
                                const char *name) {
    struct stat about;
    size_t bytes = 0;
    (void)snprintf(file->path, sizeof file->path, "%s/%s", directory, name);
    if (stat(file->path, &about) != 0) return 0;
    uint8_t *data = journal_read(directory, name, &bytes);
    const struct slice updates = slice_of(data, bytes);
    file->is_behind = data == NULL || !(file == &feed->list_file
                                            ? own_copy_replay(&feed->copy, updates)
                                            : override_copy_replay(&feed->copy.overrides, feed->copy.topic, updates));
    free(data);
    if (file->is_behind)
        node_log(LOG_WARNING,
                 "%s breaks off, as after a power cut, or is of another list; the member supplies the rest",
                 file->path);
    return (uint64_t)about.st_mtime * 1000000;
}

void own_feed_load(struct own_feed *feed, const char *directory, const struct turns_settings *settings,
                   uint64_t expire_us) {
    feed->settings = settings;
    feed->expire_us = expire_us;
    feed->directory = directory;
    (void)own_feed_replay(feed, &feed->overrides_file, directory, OWN_FEED_OVERRIDES_FILE);
    uint64_t heard_us = own_feed_replay(feed, &feed->list_file, directory, OWN_FEED_FILE);
    if (feed->copy.position > 0) feed->heard_us = feed->stamped_us = heard_us;
    (void)own_feed_expire(feed);
    overrides_file_load(directory, KEPT_FILE, feed->copy.overrides.kept.sets);
    feed->copy.overrides.kept.now_s = host_clock_us() / 1000000;
    feed->copy.overrides.frees_anew = true;
    (void)own_copy_release(&feed->copy, true);
}

static void own_feed_store_kept(struct own_feed *feed) {
    struct kept_overrides *kept = &feed->copy.overrides.kept;
    struct overrides_held held = {0};
    if (!kept->has_changed) return;
    kept_summarise(kept, &held);
    if (held.kept > 0 && feed->copy.overrides.is_forgetful)
        node_log(LOG_WARNING,
                 "own: the member has gone back to an earlier state, so this host keeps what it has forgotten: %s",
                 held.names);
    feed->copy.overrides.is_forgetful = false;
    feed->kept_trouble.text[0] = '\0';
    kept->has_changed = overrides_file_save(feed->directory, KEPT_FILE, kept->sets, &feed->kept_trouble) != STATUS_OK;
}

static void own_file_note(struct own_file *file, bool is_written) {
    if (is_written) return;
    config_detail_set(&file->trouble, "%s can't be written: %s", file->path, strerror(errno));
    file->is_behind = true;
}

static int own_file_open(const struct own_file *file) {
    return open(file->path, O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
}

static void own_file_store(struct own_file *file, const struct own_piece *piece, uint64_t now_ms) {
    if (piece->is_whole) {
        file->is_behind = file_replace(file->path, 0600, piece->update, &file->trouble) != STATUS_OK;
        file->rewrite_ms = file->is_behind ? now_ms + OWN_FEED_REWRITE_MS : 0;
        if (!file->is_behind) file->trouble.text[0] = '\0';
    } else if (piece->is_news && !file->is_behind) {
        int opened = own_file_open(file);
        if (opened >= 0) errno = ENOSPC;
        own_file_note(file, opened >= 0 && write(opened, piece->update.data, piece->update.bytes) ==
                                               (ssize_t)piece->update.bytes);
        if (opened >= 0) (void)close(opened);
        file->is_unsynced = true;
    }
}

/* Returns whether it was due. */
static bool own_file_sync(struct own_file *file, bool is_old) {
    if (file->is_behind || !(file->is_unsynced || is_old)) return false;
    int opened = own_file_open(file);
    own_file_note(file, opened >= 0 && futimens(opened, NULL) == 0 && fsync(opened) == 0);
    if (opened >= 0) (void)close(opened);
    file->is_unsynced = false;
    return true;
}

static void own_feed_sync(struct own_feed *feed) {
    bool is_old = feed->heard_us - num_min_u64(feed->heard_us, feed->stamped_us) >
                  num_min_u64(feed->expire_us / OWN_FEED_STAMP_PARTS, OWN_FEED_STAMP_US_MAX);
    if (own_file_sync(&feed->list_file, is_old)) feed->stamped_us = feed->heard_us;
    (void)own_file_sync(&feed->overrides_file, false);
}

/* The member. */

static void own_feed_ask(uv_timer_t *timer);

static void own_feed_rest(struct own_feed *feed) {
    if (feed->fetcher != NULL) fetcher_close(feed->fetcher);
    feed->fetcher = NULL;
    if (feed->returning.count > 0) feed->return_ms = feed->asked_ms + OWN_FEED_RETURN_AGAIN_MS;
    override_set_free(&feed->returning);
}

static void own_feed_go_on(struct own_feed *feed, uint64_t due_ms) {
    uint64_t now_ms = uv_now(feed->timer.loop);
    feed->is_done = feed->settings->is_once;
    if (feed->is_done)
        feed->listener->on_done(feed->context);
    else
        MUST(uv_timer_start(&feed->timer, own_feed_ask, due_ms - num_min_u64(due_ms, now_ms), 0));
}

static void own_feed_on_failure(void *context, const char *why) {
    struct own_feed *feed = context;
    config_detail_set(&feed->trouble, "%s: %s", feed->settings->targets[0].url, why);
    own_feed_rest(feed);
    feed->retry_ms = num_min_u64(num_max_u64(2 * feed->retry_ms, OWN_FEED_RETRY_MS), feed->settings->interval_ms);
    own_feed_go_on(feed, uv_now(feed->timer.loop) + feed->retry_ms);
}

static void own_feed_on_entered(void *context, unsigned missing) {
    const struct own_feed *feed = context;
    feed->listener->on_entered(feed->context, missing);
}

/* False: `ret_why` says what is wrong with it. */
static bool own_feed_take(struct own_feed *feed, const struct source_answer *answer, struct own_taken *ret_taken,
                          struct config_detail *ret_why) {
    if (answer->status != OWN_FEED_HTTP_OK) {
        char why[SOURCE_WHY_BYTES];
        source_explain_status(answer, why);
        config_detail_set(ret_why, "asked for its own list, %s", why);
        return false;
    }
    feed->copy.overrides.kept.now_s = host_clock_us() / 1000000;
    feed->copy.overrides.kept.heard_s = feed->heard_us / 1000000;
    const char *why = own_copy_take(&feed->copy, answer->body, feed->asked, ret_taken);
    if (why == NULL) return true;
    config_detail_set(ret_why, "its own list is refused: %s", why);
    feed->list_file.is_behind = true;
    feed->overrides_file.is_behind |= feed->copy.overrides.position > 0;
    return false;
}

/* Lifts that were not taken stay in force here, and are sent again later. */
static void own_feed_on_returned(struct own_feed *feed, const struct source_answer *answer) {
    static const char too_often[] = "\"too_often\"";
    if (answer->status == OWN_FEED_HTTP_OK && answer->body.bytes > 0 &&
        memmem(answer->body.data, answer->body.bytes, too_often, strlen(too_often)) == NULL)
        kept_note_returned(&feed->copy.overrides.kept, &feed->returning);
    (void)own_copy_release(&feed->copy, false);
    override_set_free(&feed->returning);
    MUST(uv_timer_start(&feed->timer, own_feed_ask, 0, 0));
}

/* Only one that has brought changes is followed by the next request at once, so that no answer can make us spin. */
static void own_feed_on_answer(void *context, const struct source_answer *answer) {
    struct own_feed *feed = context;
    struct config_detail why;
    struct own_taken taken;
    uint64_t now_ms = uv_now(feed->timer.loop);
    if (feed->returning.count > 0) {
        own_feed_on_returned(feed, answer);
        return;
    }
    if (!own_feed_take(feed, answer, &taken, &why)) {
        own_feed_on_failure(feed, why.text);
        return;
    }
    feed->heard_us = host_clock_us();
    feed->retry_ms = 0;
    feed->trouble.text[0] = '\0';
    if (feed->copy.overrides.is_forgetful) feed->return_ms = 0;
    own_feed_store_kept(feed);
    own_file_store(&feed->overrides_file, &taken.overrides, now_ms);
    own_file_store(&feed->list_file, &taken.list, now_ms);
    feed->listener->on_news(feed->context);
    /* The next request confirms this answer, and `unban` ends on that. A mere ban waits for no disk. */
    if (taken.frees) own_feed_sync(feed);
    bool is_soon = taken.list.is_news || taken.overrides.is_news;
    own_feed_go_on(feed, feed->asked_ms + (is_soon ? OWN_FEED_PAUSE_MS : OWN_FEED_RETRY_MS));
}

static const struct fetcher_listener own_feed_fetcher_listener = {own_feed_on_entered, own_feed_on_answer,
                                                                  own_feed_on_failure};

static void own_feed_write_path(struct own_feed *feed, bool waits, char ret_path[SOURCE_PATH_BYTES]) {
    struct text path = {0};
    _Static_assert(3 * OWN_FEED_TROUBLE_BYTES + TOPIC_NAME_BYTES_MAX + 250 <= SOURCE_PATH_BYTES, "all of it fits");
    feed->listener->progress(feed->context, &feed->told);
    text_format(&path, "/v1/topics/%.*s/own?since=%" PRIu64 "%s", (int)feed->settings->topic.bytes,
                (const char *)feed->settings->topic.data, feed->asked.list, waits ? "&wait=true" : "");
    text_format(&path, "&version=2&overrides=%" PRIu64 "&height=%" PRIu64 "&dropped=%" PRIu64 "&applied=%s%s",
                feed->asked.overrides, feed->told.height, feed->told.dropped_packets,
                feed->told.is_applied ? "true" : "false", feed->told.trouble[0] != '\0' ? "&trouble=" : "");
    for (const char *at = feed->told.trouble; *at != '\0'; at++) text_format(&path, "%%%02X", (uint8_t)*at);
    CHECK(!path.failed);
    (void)snprintf(ret_path, SOURCE_PATH_BYTES, "%.*s", (int)path.bytes, path.data);
    text_free(&path);
}

/* False if there is none, or it is too early. */
static bool own_feed_return_lifts(struct own_feed *feed) {
    struct source_request request = {.condition = ""};
    struct text lines = {0};
    if (feed->retry_ms > 0 || feed->asked_ms < feed->return_ms) return false;
    feed->returning = kept_put_lifts(&feed->copy.overrides.kept, &lines);
    if (feed->returning.count == 0) return false;
    feed->return_ms = feed->asked_ms + OWN_FEED_RETURN_MS;
    text_put(&lines, "", 1);
    CHECK(!lines.failed);
    request.lines = lines.data;
    (void)snprintf(request.path, sizeof request.path, "/v1/topics/%.*s/unbans", (int)feed->settings->topic.bytes,
                   (const char *)feed->settings->topic.data);
    fetcher_ask(feed->fetcher, &request);
    text_free(&lines);
    return true;
}

static void own_feed_ask(uv_timer_t *timer) {
    struct own_feed *feed = timer->data;
    const struct turns_settings *settings = feed->settings;
    struct source_request request = {.condition = ""};
    feed->asked_ms = uv_now(timer->loop);
    if (feed->fetcher == NULL)
        feed->fetcher =
            fetcher_start(timer->loop, settings->line, &settings->targets[0], &own_feed_fetcher_listener, feed);
    if (feed->fetcher == NULL) {
        own_feed_on_failure(feed, strerror(errno));
        return;
    }
    if (own_feed_return_lifts(feed)) return;
    feed->asked = own_copy_since(&feed->copy);
    if (feed->list_file.is_behind && feed->asked_ms >= feed->list_file.rewrite_ms) feed->asked.list = 0;
    if (feed->overrides_file.is_behind && feed->asked_ms >= feed->overrides_file.rewrite_ms)
        feed->asked.overrides = 0;
    /* The first answer after a failure is to show at once that the member is back. */
    own_feed_write_path(feed, !settings->is_once && feed->retry_ms == 0, request.path);
    struct overrides_held held = {.date_s = feed->told.date_s};
    kept_summarise(&feed->copy.overrides.kept, &held);
    overrides_held_put(&held, request.remark, sizeof request.remark);
    fetcher_ask(feed->fetcher, &request);
}

void own_feed_start(struct own_feed *feed, uv_loop_t *loop, const struct own_feed_listener *listener, void *context) {
    feed->listener = listener;
    feed->context = context;
    MUST(uv_timer_init(loop, &feed->timer));
    feed->timer.data = feed;
    own_feed_renew(feed);
}

void own_feed_renew(struct own_feed *feed) {
    own_feed_rest(feed);
    feed->retry_ms = OWN_FEED_RETRY_MS / 2;
    MUST(uv_timer_start(&feed->timer, own_feed_ask, 0, 0));
}

/* The member believes what the waiting request has said. Outlets that are busy for a moment are no news. */
static void own_feed_retell(struct own_feed *feed) {
    struct own_progress progress;
    uint64_t now_ms = uv_now(feed->timer.loop);
    feed->listener->progress(feed->context, &progress);
    bool is_news = strcmp(progress.trouble, feed->told.trouble) != 0 ||
                   (!progress.is_applied && feed->was_lagging && feed->told.is_applied);
    bool is_waiting =
        feed->retry_ms == 0 && feed->asked.list > 0 && feed->asked.overrides > 0 && feed->copy.version > 1;
    feed->was_lagging = !progress.is_applied;
    if (!is_news || !is_waiting || now_ms < feed->retell_ms) return;
    feed->retell_ms = now_ms + OWN_FEED_RETELL_MS;
    own_feed_rest(feed);
    MUST(uv_timer_start(&feed->timer, own_feed_ask, 0, 0));
}

/* A member that keeps a request waiting is not silent, however short --expire is. */
void own_feed_tend(struct own_feed *feed) {
    own_feed_sync(feed);
    own_feed_retell(feed);
    feed->copy.overrides.kept.now_s = host_clock_us() / 1000000;
    bool has_expired = feed->retry_ms > 0 && own_feed_expire(feed);
    if (own_copy_release(&feed->copy, false) || has_expired) feed->listener->on_news(feed->context);
    own_feed_store_kept(feed);
}

void own_feed_stop(struct own_feed *feed) {
    own_feed_sync(feed);
    own_feed_store_kept(feed);
    own_feed_rest(feed);
    uv_close((uv_handle_t *)&feed->timer, NULL);
}
