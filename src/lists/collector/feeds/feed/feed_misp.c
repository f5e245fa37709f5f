/* A MISP server as a feed. All evidence comes from attributes/restSearch, the one search that pages by attribute and
 * carries tags, distribution, publisher and sightings. One event can be larger than any page, and the answers of the
 * search for sightings have no tags, so importing those would bypass TLP.
 *
 * A run reads the attributes of the events published since the bookmark. A sighting changes no timestamp that this
 * search can filter by, so sightings/restSearch then says which other attributes to read again.
 *
 * The bookmark: "published" and "sighted" are where the two searches go on. While the first is unfinished, "began" is
 * when it started, and "page" and "digest" identify the last page that was submitted, and "last" is the highest
 * attribute number so far. */
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/feed/feed_run.h"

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
    json_t *fixed = json_pack("{s:I, s:I, s:s, s:[i, i], s:i, s:i, s:i}", "page", number, "limit",
                              (json_int_t)run->feed->page_size, "order", "Attribute.id", "deleted", 0, 1,
                              "includeContext", 1, "includeEventTags", 1, "includeSightings", 1);
    MUST(json_object_update_new(search, fixed));
    return misp_search(run, "/attributes/restSearch", search, ret_page);
}

/* A new search for what is published and passes --filter. */
static json_t *misp_published(const struct feed_run *run) {
    json_t *search = json_copy(run->feed->filter);
    MUST(json_object_set_new(search, "published", json_integer(1)));
    return search;
}

/* A server may cap the limit, and drops some attributes after paging, so a short page is not the end. */
static bool misp_is_end(const struct feed_page *page) { return page->envelope.count == 0 && !page->is_filtered; }

/* Attributes. */

static bool misp_fetch_published(struct feed_run *run, json_int_t number, struct feed_page *ret_page,
                                 char ret_digest[2 * HASH_BYTES + 1]) {
    json_int_t since_s = reply_whole(run->bookmark, "published");
    if (since_s == 0) since_s = run->start_s;
    json_t *search = misp_published(run);
    if (since_s > 0) MUST(json_object_set_new(search, "publish_timestamp", json_integer(since_s)));
    if (!misp_search_attributes(run, search, number, ret_page)) return false;
    bytes_to_hex(ret_page->envelope.digest.bytes, HASH_BYTES, ret_digest);
    return true;
}

/* Whether no attribute that is still unread can lie before this page. */
static bool misp_joins(const struct feed_run *run, json_int_t number, const struct feed_page *page,
                       const char *digest) {
    if (number == 1) return true;
    if (page->envelope.first_number > 0)
        return page->envelope.first_number <= (uint64_t)reply_whole(run->bookmark, "last");
    return number == reply_whole(run->bookmark, "page") && !misp_is_end(page) &&
           strcmp(digest, reply_text(run->bookmark, "digest", "")) == 0;
}

/* Pages are offsets, so unread attributes move up when earlier ones leave. This steps back, further each time, until a
 * page joins what was read, and saves each step in case the rate limit ends the run. */
static bool misp_resume(struct feed_run *run, json_int_t *ret_number, struct feed_page *ret_page,
                        char ret_digest[2 * HASH_BYTES + 1]) {
    json_int_t number = reply_whole(run->bookmark, "page") > 0 ? reply_whole(run->bookmark, "page") : 1;
    for (json_int_t step = 1;; step *= 2) {
        if (!misp_fetch_published(run, number, ret_page, ret_digest)) return false;
        *ret_number = number;
        if (misp_joins(run, number, ret_page, ret_digest)) return true;
        free(ret_page->text);
        number = number > step ? number - step : 1;
        if (!feed_save(run, json_pack("{s:I, s:s}", "page", number, "digest", ""))) return false;
    }
}

/* The page that was submitted last is not read again if it is unchanged. */
static bool misp_take_page(struct feed_run *run, json_int_t number, const struct feed_page *page,
                           const char *digest) {
    if (misp_is_end(page) || (number == reply_whole(run->bookmark, "page") &&
                              strcmp(digest, reply_text(run->bookmark, "digest", "")) == 0))
        return true;
    uint64_t last = num_max_u64((uint64_t)reply_whole(run->bookmark, "last"), page->envelope.last_number);
    return feed_admit(run, page) && feed_import(run, page, NULL) &&
           feed_save(run, json_pack("{s:I, s:s, s:I}", "page", number, "digest", digest, "last", (json_int_t)last));
}

static bool misp_read_published(struct feed_run *run) {
    char digest[2 * HASH_BYTES + 1];
    struct feed_page page;
    json_int_t number;
    bool is_resumed = reply_whole(run->bookmark, "page") > 0;
    if (!misp_resume(run, &number, &page, digest)) return false;
    json_int_t began_s = is_resumed ? reply_whole(run->bookmark, "began") : page.date_s;
    MUST(json_object_set_new(run->bookmark, "began", json_integer(began_s)));
    for (;;) {
        bool is_done = misp_take_page(run, number, &page, digest);
        free(page.text);
        if (!is_done) return false;
        if (misp_is_end(&page)) break;
        if (!misp_fetch_published(run, ++number, &page, digest)) return false;
    }
    json_int_t since_s = began_s - MISP_OVERLAP_S;
    json_int_t sighted_s = reply_whole(run->bookmark, "sighted");
    return feed_save(run, json_pack("{s:I, s:I, s:i, s:i}", "published", since_s, "sighted",
                                    sighted_s > 0 ? sighted_s : since_s, "page", 0, "last", 0));
}

/* Sightings. */

/* Reads the attributes with these uuids. Steals the reference to `search`. */
static bool misp_read_named(struct feed_run *run, json_t *search, json_t *uuids,
                            bool (*take)(struct feed_run *run, const struct feed_page *page)) {
    struct feed_page page = {.is_filtered = true};
    bool is_done = true;
    size_t found = 0;
    MUST(json_object_set(search, "uuid", uuids));
    (void)json_object_clear(run->seen);
    for (json_int_t number = 1; is_done && found < json_array_size(uuids) && !misp_is_end(&page); number++) {
        is_done = misp_search_attributes(run, json_copy(search), number, &page);
        if (!is_done) break;
        is_done = take(run, &page);
        free(page.text);
        found += page.envelope.count > 0 ? page.envelope.count : 1;
    }
    json_decref(search);
    return is_done;
}

static bool misp_import(struct feed_run *run, const struct feed_page *page) {
    return feed_admit(run, page) && feed_import(run, page, NULL);
}

static bool misp_look_up(struct feed_run *run, json_t *uuids) {
    return misp_read_named(run, misp_published(run), uuids, misp_import);
}

/* A window that needs several searches might never fit into the rate limit, so it counts as too large. */
static bool misp_read_window(struct feed_run *run, json_int_t from_s, json_int_t to_s, bool *ret_is_small) {
    struct feed_page page;
    json_t *search = json_pack("{s:I, s:I, s:i}", "from", from_s, "to", to_s, "includeAttribute", 1);
    if (!misp_search(run, "/sightings/restSearch", search, &page)) return false;
    json_t *uuids = json_object();
    json_int_t settled_s = page.date_s - MISP_OVERLAP_S;
    bool is_done = feed_collect(run, &page, true, uuids);
    free(page.text);
    size_t count = json_object_size(uuids);
    *ret_is_small = page.bytes < FEED_PAGE_BYTES_MAX / 4 && count <= run->feed->page_size / 2;
    if (is_done && count > run->feed->page_size && from_s < to_s && from_s < settled_s)
        is_done = feed_fail(&run->failure, STATUS_TOO_LARGE, "too many sightings at once");
    is_done = is_done && feed_look_up(run, uuids, run->feed->page_size, misp_look_up);
    json_decref(uuids);
    return is_done && feed_save(run, json_pack("{s:I}", "sighted", to_s < settled_s ? to_s : settled_s));
}

/* This search has no pages. When its answer is too large, the window of time is halved. */
static bool misp_read_sighted(struct feed_run *run) {
    json_int_t from_s = reply_whole(run->bookmark, "sighted");
    json_int_t end_s = time(NULL);
    json_int_t span_s = end_s - from_s;
    for (uint64_t windows = 0; from_s <= end_s; windows++) {
        bool is_small;
        if (windows == run->feed->pages_max)
            return feed_fail(&run->failure, STATUS_TOO_MANY, "too many sightings for one run (--max-pages)");
        if (!misp_read_window(run, from_s, from_s + span_s, &is_small)) {
            if (run->failure.status != STATUS_TOO_LARGE || span_s == 0) return false;
            run->failure.status = STATUS_OK;
            span_s /= 2;
            continue;
        }
        from_s += span_s + 1;
        if (is_small) span_s = 2 * span_s + 1;
    }
    return true;
}

/* What has vanished. */

static bool misp_note_found(struct feed_run *run, const struct feed_page *page) {
    return feed_collect(run, page, false, run->found);
}

/* An event that is being edited is unpublished, but not withdrawn; nor is one that has grown too old for --filter. */
static bool misp_look_for(struct feed_run *run, json_t *uuids) {
    static const char *const times[] = {"timestamp", "attribute_timestamp", "event_timestamp", "last", "from", "to",
                                        "date"};
    json_t *search = json_copy(run->feed->filter);
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) (void)json_object_del(search, times[i]);
    return misp_read_named(run, search, uuids, misp_note_found);
}

/* A full read has brought all sightings with it. */
static bool misp_read(struct feed_run *run) {
    bool is_full = reply_whole(run->bookmark, "sighted") == 0;
    const struct feed_search search = {true, run->feed->page_size, misp_look_for};
    return misp_read_published(run) && (is_full || misp_read_sighted(run)) &&
           (!feed_is_scanning(run) || feed_sweep(run, &search));
}

const struct feed_protocol feed_misp = {
    .format = SNIFFED_MISP,
    .dialect = {.headers = {"Accept: application/json", "Content-Type: application/json"},
                .scheme = "",
                .read = envelope_read_misp},
    .read = misp_read,
};
