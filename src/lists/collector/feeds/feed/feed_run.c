/* One run of a feed (feeds/feed/feed_run.h). */
#include "feeds/feed/feed_run.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/store/mirror.h"
#include "formats/exchange.h"
#include "wire/field.h"

/* Pages. */

CURLU *feed_url(const struct feed_run *run, const char *ending) {
    char *path;
    char *whole;
    CURLU *url = curl_url_dup(run->feed->url);
    CHECK(url != NULL);
    MUST(curl_url_get(url, CURLUPART_PATH, &path, 0));
    size_t bytes = strlen(path);
    size_t given = strlen(ending) - (ending[strlen(ending) - 1] == '/');
    while (bytes > 0 && path[bytes - 1] == '/') bytes--;
    if (bytes >= given && memcmp(path + bytes - given, ending, given) == 0) bytes -= given;
    int printed = asprintf(&whole, "%.*s%s", (int)bytes, path, ending);
    CHECK(printed > 0);
    MUST(curl_url_set(url, CURLUPART_PATH, whole, 0));
    free(whole);
    curl_free(path);
    return url;
}

bool feed_fetch(struct feed_run *run, CURLU *url, struct feed_request request, struct feed_page *ret_page) {
    char *text;
    MUST(curl_url_get(url, CURLUPART_URL, &text, 0));
    request.url = text;
    bool is_there = !importer_is_interrupted(run->convert.importer) &&
                    feed_server_fetch(run->server, &request, ret_page, &run->failure);
    curl_free(text);
    curl_url_cleanup(url);
    return is_there;
}

/* A file that was modified in the second of the answer may change again under the same date (RFC 9110, 8.8.2.2).
 * Apache adds a suffix to the tag of what it compresses, and then knows the tag only without it. */
void feed_condition(const struct feed_page *page, char ret_condition[FEED_CONDITION_BYTES]) {
    bool has_tag = field_text_valid(slice_of_text(page->tag), FEED_TAG_BYTES);
    const char *suffix = strstr(page->tag, "-gzip\"");
    ret_condition[0] = '\0';
    if (has_tag && suffix != NULL)
        (void)snprintf(ret_condition, FEED_CONDITION_BYTES, "If-None-Match: %s, %.*s\"", page->tag,
                       (int)(suffix - page->tag), page->tag);
    else if (has_tag)
        (void)snprintf(ret_condition, FEED_CONDITION_BYTES, "If-None-Match: %s", page->tag);
    else if (field_text_valid(slice_of_text(page->modified), FEED_TIME_BYTES) &&
             curl_getdate(page->modified, NULL) < page->date_s)
        (void)snprintf(ret_condition, FEED_CONDITION_BYTES, "If-Modified-Since: %s", page->modified);
}

bool feed_count_page(struct feed_run *run) {
    if (run->pages == run->feed->pages_max)
        return feed_fail(&run->failure, STATUS_TOO_MANY,
                         "the feed has not ended after %" PRIu64 " page%s (--max-pages)", run->pages,
                         tally_plural(run->pages));
    run->pages++;
    return true;
}

/* An empty page that leads on is known by its cursor. One with objects is not: some servers keep one cursor for all. */
bool feed_admit(struct feed_run *run, const struct feed_page *page) {
    const struct envelope *envelope = &page->envelope;
    char digest[2 * HASH_BYTES + 1];
    if (envelope->count == 0 && !envelope->has_more) return !page->is_filtered || feed_count_page(run);
    bytes_to_hex(envelope->digest.bytes, HASH_BYTES, digest);
    const char *name = envelope->count > 0 ? digest : envelope->next;
    if (json_object_get(run->seen, name) != NULL)
        return feed_fail(&run->failure, STATUS_DUPLICATE,
                         "the server sent the same page twice, so its paging is broken");
    if (!feed_count_page(run)) return false;
    MUST(json_object_set_new(run->seen, name, json_null()));
    run->objects += envelope->count;
    return true;
}

bool feed_import(struct feed_run *run, const struct feed_page *page, json_t *unknown) {
    struct convert convert = run->convert;
    convert.text = page->text;
    convert.bytes = page->bytes;
    convert.unknown = unknown;
    return page->envelope.count == 0 || convert_page(&convert, &run->tally) == STATUS_OK;
}

bool feed_settle(struct feed_run *run) {
    char nothing[] = "[]";
    struct past *past;
    if (run->convert.source != NULL || run->convert.is_dry) return true;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    bool has_work = mirror_has_work(past, convert_scope(&run->convert), time(NULL));
    past_close(past);
    return !has_work ||
           feed_import(run, &(struct feed_page){.text = nothing, .bytes = strlen(nothing), .envelope.count = 1},
                       NULL);
}

bool feed_collect(struct feed_run *run, const struct feed_page *page, bool is_by_about, json_t *ids) {
    struct reports reports = {.is_page = true, .widest = MARKING_RED, .keeps_void = true};
    struct blame blame;
    enum status status = exchange_read(run->convert.format, page->text, page->bytes, &reports, &blame);
    for (uint32_t i = 0; i < reports.count && status == STATUS_OK; i++)
        convert_add_key(&reports, is_by_about ? reports.list[i].about : reports.list[i].id, ids);
    reports_free(&reports);
    return status == STATUS_OK || feed_fail(&run->failure, status, "%s: %s", blame.path, blame.text);
}

bool feed_look_up(struct feed_run *run, json_t *ids, size_t most,
                  bool (*look_up)(struct feed_run *run, json_t *batch)) {
    bool is_done = true;
    for (void *at = json_object_iter(ids); at != NULL && is_done;) {
        json_t *batch = json_array();
        for (; at != NULL && json_array_size(batch) < most; at = json_object_iter_next(ids, at))
            MUST(json_array_append_new(batch, json_string(json_object_iter_key(at))));
        is_done = look_up(run, batch);
        json_decref(batch);
    }
    return is_done;
}

/* The bookmark lives beside the record of what was submitted, so neither outlasts the other. */

bool feed_is_baffled(const struct feed_run *run) {
    return run->tally.counts[TALLY_INVALID] > 0 && run->tally.understood == 0;
}

bool feed_save(struct feed_run *run, json_t *fields) {
    struct past *past;
    MUST(json_object_update_new(run->bookmark, fields));
    if (run->feed->convert.is_dry || feed_is_baffled(run)) return true;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    char *text = json_dumps(run->bookmark, JSON_COMPACT);
    CHECK(text != NULL);
    past_set_bookmark(past, run->feed->key, text);
    past_keep(past);
    past_close(past);
    free(text);
    return true;
}

/* Evidence is renewed in the second half of its lifetime, so a rescan has to fall within that half. */
static json_int_t feed_rescan_s(const struct feed_run *run) {
    enum { WEEK_S = 7 * 86400 };
    const struct destination *destination = &run->convert.destination;
    uint64_t lifetime_s =
        destination->topic != NULL ? (uint64_t)destination->lifetime_s : run->convert.wish.lifetime_s;
    if (run->feed->rescan_s != FEED_RESCAN_USUAL) return (json_int_t)run->feed->rescan_s;
    return (json_int_t)(lifetime_s > 0 ? num_min_u64(WEEK_S, lifetime_s / 4) : WEEK_S);
}

/* Under new terms the topic may have lost reports, and in a new scope the mirror has none. A full read that is under way
 * is finished first. */
static bool feed_starts_afresh(const struct feed_run *run, json_int_t scope, json_int_t now_s) {
    bool is_due = !feed_is_scanning(run) && now_s - reply_whole(run->bookmark, "scanned") >= feed_rescan_s(run);
    return is_due || (feed_rescan_s(run) == 0 && !feed_is_scanning(run)) || !json_is_object(run->bookmark) ||
           reply_whole(run->bookmark, "terms") != run->convert.destination.height ||
           reply_whole(run->bookmark, "scope") != scope;
}

/* A full read starts from an empty bookmark. It renews evidence that ages, and finds what the server backdated or
 * deleted. */
static bool feed_load(struct feed_run *run) {
    const struct feed *feed = run->feed;
    char text[PAST_BOOKMARK_BYTES] = "";
    struct past *past;
    json_int_t now_s = time(NULL), stamp;
    json_int_t scope = run->convert.source == NULL ? (json_int_t)convert_scope(&run->convert) : 0;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    (void)past_bookmark(past, feed->key, text);
    run->bookmark = json_loads(text, 0, NULL);
    if (feed_starts_afresh(run, scope, now_s)) {
        MUST(getentropy(&stamp, sizeof stamp));
        json_decref(run->bookmark);
        run->bookmark =
            json_pack("{s:I,s:I,s:I,s:I}", "terms", (json_int_t)run->convert.destination.height, "scope", scope,
                      "stamp", stamp, "start", feed->since_s > 0 ? now_s - (json_int_t)feed->since_s : 0);
    }
    run->start_s = reply_whole(run->bookmark, "start");
    run->convert.place = (struct served_place){feed->identity, "", (uint64_t)reply_whole(run->bookmark, "stamp")};
    bool is_one_part = feed->protocol->dialect.read != NULL;
    if (is_one_part && !feed->convert.is_dry && served_stamp(past, feed->identity, "") != run->convert.place.stamp) {
        served_set_stamp(past, &run->convert.place);
        past_keep(past);
    }
    past_close(past);
    return true;
}

static bool feed_finish(struct feed_run *run) {
    const struct blame *first = &run->tally.first_invalid;
    if (!feed_settle(run)) return false;
    if (feed_is_baffled(run))
        return feed_fail(&run->failure, STATUS_BAD_FORMAT, "none of its reports could be read (%s%s%s)", first->path,
                         first->path[0] != '\0' ? ": " : "", first->text);
    return !feed_is_scanning(run) || feed_save(run, json_pack("{s:I}", "scanned", (json_int_t)time(NULL)));
}

/* The result. */

static void feed_print_list(const struct feed_run *run) {
    const struct convert *convert = &run->convert;
    FILE *out = convert->is_dry ? stderr : stdout;
    (void)fprintf(out, "%s (source %s): ", convert->file, convert->source);
    if (run->pages == 0)
        (void)fputs("not modified\n", out);
    else
        (void)fprintf(out, "%" PRIu64 " listed, %" PRIu64 " %s, %" PRIu64 " retracted\n", run->objects,
                      run->tally.counts[TALLY_ITEMS], convert->is_dry ? "would be submitted" : "submitted",
                      run->tally.counts[TALLY_RETRACTED] - run->tally.freed);
    if (run->tally.freed > 0)
        (void)fprintf(out, "  %s besides, for the allow list or a change of the set: %" PRIu64 "\n",
                      convert->is_dry ? "would be taken back" : "taken back", run->tally.freed);
    if (run->tally.unsure > 0)
        (void)fprintf(out,
                      "  %" PRIu64
                      " of the file's entries %s a confidence below 100, which may be too little to block them; "
                      "`credimus why` tells\n",
                      run->tally.unsure, run->tally.unsure == 1 ? "has" : "have");
}

static void feed_print(const struct feed_run *run, bool is_complete) {
    const struct convert *convert = &run->feed->convert;
    const uint64_t *counts = run->tally.counts;
    if (convert->importer->is_json) {
        tally_print_json(
            &run->tally, convert->importer,
            json_pack("{s:b, s:b, s:I, s:I, s:o*, s:O*}", "complete", is_complete, "dry_run", convert->is_dry,
                      "pages", (json_int_t)run->pages, "objects", (json_int_t)run->objects, "due_in",
                      run->due_in_s > 0 ? json_integer((json_int_t)run->due_in_s) : NULL, "lists", run->lists));
        return;
    }
    if (run->due_in_s > 0) {
        (void)printf("%s: not due for another %" PRIu64 " s (--interval)\n", convert->file, run->due_in_s);
        return;
    }
    if (run->feed->is_removed) {
        (void)printf("%s: %" PRIu64 " taken back\n", convert->file, counts[TALLY_VANISHED]);
        return;
    }
    tally_print_notes(&run->tally, convert->importer);
    if (convert->source != NULL)
        feed_print_list(run);
    else
        (void)fprintf(convert->is_dry ? stderr : stdout,
                      "%s: %" PRIu64 " object%s read, %" PRIu64 " item%s %s, %" PRIu64 " new question%s\n",
                      convert->file, run->objects, tally_plural(run->objects), counts[TALLY_ITEMS],
                      tally_plural(counts[TALLY_ITEMS]), convert->is_dry ? "would be submitted" : "submitted",
                      counts[TALLY_ASKED], tally_plural(counts[TALLY_ASKED]));
}

static enum status feed_report(struct feed_run *run, bool is_complete) {
    const struct convert *convert = &run->feed->convert;
    bool is_set = run->feed->set != NULL;
    if (run->outcome->needs_network) return STATUS_OK;
    if (is_complete || (run->pages > 0 && !(is_set && convert->importer->is_json))) feed_print(run, is_complete);
    if (is_complete) return STATUS_OK;
    if (importer_is_interrupted(convert->importer)) (void)feed_fail(&run->failure, STATUS_UNAVAILABLE, "interrupted");
    if (run->failure.status == STATUS_OK) return convert->importer->error.status;
    return importer_fail(convert->importer, run->failure.status, "%s: %s%s", convert->file, run->failure.why,
                         run->pages == 0 || convert->is_dry || is_set ? ""
                         : feed_is_baffled(run)                       ? "; the next run reads the same again"
                                                                      : "; the next run resumes from here");
}

static bool feed_read(struct feed_run *run) {
    if (convert_begin(&run->convert) != STATUS_OK) return false;
    if (run->feed->is_removed) return feed_sweep_all(run);
    if (run->convert.destination.is_clock_in_doubt && !run->convert.is_dry)
        return feed_fail(&run->failure, STATUS_UNAVAILABLE,
                         "the member doubts its clock (see: credimus status), so nothing was fetched or stored");
    if (run->feed->set != NULL) return feed_set.read(run);
    if (!feed_pace_admit(run)) return false;
    if (run->due_in_s > 0) return true;
    bool is_complete = feed_load(run) && run->feed->protocol->read(run) && feed_finish(run);
    feed_pace_note(run);
    return is_complete;
}

static uint64_t feed_count_served(const struct feed_run *run) {
    struct past *past;
    if (run->convert.source != NULL || run->due_in_s > 0 || convert_open_past(&run->convert, &past) != STATUS_OK)
        return 0;
    uint64_t count = served_count(past, run->feed->identity, time(NULL)).all;
    past_close(past);
    return count;
}

enum status feed_run(const struct feed *feed, struct feed_outcome *ret_outcome) {
    struct feed_run run = {.feed = feed, .convert = feed->convert, .outcome = ret_outcome};
    *ret_outcome = (struct feed_outcome){0};
    enum status code = feed_server_open(feed->convert.importer, &feed->protocol->dialect, &feed->access, &run.server);
    if (code != STATUS_OK) return code;
    run.seen = json_object();
    code = feed_report(&run, feed_read(&run));
    (void)fflush(stdout);
    ret_outcome->is_skipped = run.due_in_s > 0 || ret_outcome->needs_network;
    ret_outcome->served = code == STATUS_OK ? feed_count_served(&run) : 0;
    ret_outcome->pause_s = run.failure.retry_after_s;
    convert_end(&run.convert);
    json_decref(run.lists);
    json_decref(run.seen);
    json_decref(run.bookmark);
    feed_server_close(run.server);
    return code;
}
