/* A MISP server as a feed. All evidence comes from attributes/restSearch, the one search that pages by attribute and
 * carries tags, distribution, publisher and sightings.
 *
 * A run reads the attributes of the events published since the bookmark. A sighting changes no timestamp that this
 * search can filter by, so sightings/restSearch then says which other attributes to read again.
 *
 * The bookmark: "published" and "sighted" are where the two searches go on. While the first is unfinished, "began" is
 * when it started, and "page" and "digest" identify the last page that was submitted. */
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "exchange/exchange.h"
#include "import/feed_run.h"

/* MISP stamps an event before its background job has finished publishing it. */
enum { MISP_OVERLAP_S = 300 };

/* Steals the reference to `search`. */
static bool misp_search(struct feed_run *run, const char *path, json_t *search, struct feed_page *ret_page) {
    MUST(json_object_set_new(search, "returnFormat", json_string("json")));
    char *body = json_dumps(search, JSON_COMPACT);
    CHECK(body != NULL);
    bool is_there = feed_fetch(run, feed_url(run, path), (struct feed_request){.body = body}, ret_page);
    free(body);
    json_decref(search);
    return is_there;
}

/* Deleted attributes and those without to_ids are wanted too: they retract. Steals the reference to `search`. */
static bool misp_search_attributes(struct feed_run *run, json_t *search, json_int_t number,
                                   struct feed_page *ret_page) {
    json_t *fixed = json_pack("{s:I, s:I, s:s, s:i, s:[i, i], s:i, s:i, s:i}", "page", number, "limit",
                              (json_int_t)run->feed->page_size, "order", "Attribute.id", "published", 1, "deleted", 0,
                              1, "includeContext", 1, "includeEventTags", 1, "includeSightings", 1);
    MUST(json_object_update_new(search, fixed));
    MUST(json_object_update_missing(search, run->feed->filter));
    return misp_search(run, "/attributes/restSearch", search, ret_page);
}

/* Attributes. */

static bool misp_fetch_published(struct feed_run *run, json_int_t number, struct feed_page *ret_page,
                                 char ret_digest[2 * HASH_BYTES + 1]) {
    json_int_t since_s = reply_whole(run->bookmark, "published");
    if (since_s == 0) since_s = run->start_s;
    json_t *search = since_s > 0 ? json_pack("{s:I}", "publish_timestamp", since_s) : json_object();
    if (!misp_search_attributes(run, search, number, ret_page)) return false;
    bytes_to_hex(ret_page->envelope.digest.bytes, HASH_BYTES, ret_digest);
    return true;
}

/* Pages are offsets. If the last one submitted has changed, later attributes may have moved up into it. */
static bool misp_resume(struct feed_run *run, json_int_t *ret_number) {
    char digest[2 * HASH_BYTES + 1];
    struct feed_page page;
    json_int_t last = reply_whole(run->bookmark, "page");
    *ret_number = 1;
    if (last == 0) return true;
    if (!misp_fetch_published(run, last, &page, digest)) return false;
    if (strcmp(digest, reply_text(run->bookmark, "digest", "")) == 0) *ret_number = last + 1;
    free(page.text);
    return true;
}

/* Only an empty page is the end: a server may cap the limit, and drops some attributes after paging. */
static bool misp_read_published(struct feed_run *run) {
    char digest[2 * HASH_BYTES + 1];
    struct feed_page page;
    json_int_t number;
    json_int_t began_s = reply_whole(run->bookmark, "began");
    if (!misp_resume(run, &number)) return false;
    for (;; number++) {
        if (!misp_fetch_published(run, number, &page, digest)) return false;
        if (number == 1) began_s = page.date_s;
        bool is_done = feed_admit(run, &page) && feed_import(run, &page, NULL);
        free(page.text);
        if (!is_done) return false;
        if (page.envelope.count == 0) break;
        if (!feed_save(run, json_pack("{s:I, s:I, s:s}", "began", began_s, "page", number, "digest", digest)))
            return false;
    }
    json_int_t since_s = began_s - MISP_OVERLAP_S;
    json_int_t sighted_s = reply_whole(run->bookmark, "sighted");
    return feed_save(run, json_pack("{s:I, s:I, s:i}", "published", since_s, "sighted",
                                    sighted_s > 0 ? sighted_s : since_s, "page", 0));
}

/* Sightings. */

static bool misp_look_up(struct feed_run *run, json_t *uuids) {
    struct feed_page page;
    size_t found = 0;
    (void)json_object_clear(run->seen);
    for (json_int_t number = 1; found < json_array_size(uuids); number++) {
        if (!misp_search_attributes(run, json_pack("{s:O}", "uuid", uuids), number, &page)) return false;
        bool is_done = feed_admit(run, &page) && feed_import(run, &page, NULL);
        free(page.text);
        if (!is_done || page.envelope.count == 0) return is_done;
        found += page.envelope.count;
    }
    return true;
}

/* Adds the uuids of the sighted attributes as keys. */
static bool misp_collect(struct feed_run *run, const struct feed_page *page, json_t *uuids) {
    struct reports reports = {.is_page = true, .widest = MARKING_RED};
    struct slice rest = slice_of(page->text, page->bytes);
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, source_of_slice(&rest));
    enum status status = exchange_read_misp(tokens, &reports);
    if (status != STATUS_OK) (void)feed_fail(&run->failure, status, "%s: %s", tokens->blame.path, tokens->blame.text);
    for (uint32_t i = 0; i < reports.count && status == STATUS_OK; i++) convert_add_about(&reports, i, uuids);
    reports_free(&reports);
    free(tokens);
    return status == STATUS_OK;
}

static bool misp_read_window(struct feed_run *run, const struct feed_page *page, json_int_t to_s) {
    json_t *uuids = json_object();
    json_int_t settled_s = page->date_s - MISP_OVERLAP_S;
    bool is_done = misp_collect(run, page, uuids) && feed_look_up(run, uuids, run->feed->page_size, misp_look_up);
    json_decref(uuids);
    return is_done && feed_save(run, json_pack("{s:I}", "sighted", to_s < settled_s ? to_s : settled_s));
}

/* This search has no pages. When its answer is too large, the window of time is halved. */
static bool misp_read_sighted(struct feed_run *run) {
    json_int_t from_s = reply_whole(run->bookmark, "sighted");
    json_int_t end_s = time(NULL);
    json_int_t span_s = end_s - from_s;
    for (uint64_t windows = 0; from_s <= end_s; windows++) {
        struct feed_page page;
        if (windows == run->feed->pages_max)
            return feed_fail(&run->failure, STATUS_TOO_MANY, "too many sightings for one run (--max-pages)");
        json_t *search = json_pack("{s:I, s:I, s:i}", "from", from_s, "to", from_s + span_s, "includeAttribute", 1);
        if (!misp_search(run, "/sightings/restSearch", search, &page)) {
            if (run->failure.status != STATUS_TOO_LARGE || span_s == 0) return false;
            span_s /= 2;
            continue;
        }
        bool is_done = misp_read_window(run, &page, from_s + span_s);
        free(page.text);
        if (!is_done) return false;
        from_s += span_s + 1;
        if (page.bytes < FEED_PAGE_BYTES_MAX / 4) span_s = 2 * span_s + 1;
    }
    return true;
}

/* A full read has brought all sightings with it. */
static bool misp_read(struct feed_run *run) {
    bool is_full = reply_whole(run->bookmark, "sighted") == 0;
    return misp_read_published(run) && (is_full || misp_read_sighted(run));
}

const struct feed_protocol feed_misp = {
    .format = SNIFFED_MISP,
    .dialect = {.headers = {"Accept: application/json", "Content-Type: application/json"},
                .scheme = "",
                .read = envelope_read_misp},
    .read = misp_read,
};
