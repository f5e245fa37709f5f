/* A TAXII 2.1 collection as a feed (section numbers are of that standard).
 *
 * The bookmark is a time for added_after, never a `next` cursor: cursors expire, and some servers advance theirs with
 * every answer, whether or not it arrives. After a failure, paging starts again from the bookmark. */
#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "feeds/feed/feed_run.h"

/* Ids in one match[id]: keeps a request line below the 4 KiB that small servers accept. */
enum { TAXII_IDS_MAX = 40 };

/* The next request. `after` stays the same while `next` leads on (3.5). Either may be empty. */
struct taxii_position {
    char after[FEED_TIME_BYTES];
    char next[ENVELOPE_NEXT_BYTES_MAX + 1];
    bool has_more;
};

static void taxii_add_argument(CURLU *url, const char *name, const char *value) {
    char *argument;
    if (value[0] == '\0') return;
    int printed = asprintf(&argument, "%s=%s", name, value);
    CHECK(printed > 0);
    MUST(curl_url_set(url, CURLUPART_QUERY, argument, CURLU_APPENDQUERY | CURLU_URLENCODE));
    free(argument);
}

/* Fetches objects by id, whenever they were added. A server that can't do that gives a page without text. */
static bool taxii_fetch_ids(struct feed_run *run, json_t *ids, struct feed_page *ret_page) {
    char list[TAXII_IDS_MAX * (OBSERVATION_BYTES_MAX + 1) + 1] = "";
    struct writer writer = writer_of(list, sizeof list - 1);
    CURLU *url = feed_url(run, "/objects/");
    for (size_t i = 0; i < json_array_size(ids); i++) {
        if (i > 0) writer_put_u8(&writer, ',');
        writer_put_text(&writer, json_string_value(json_array_get(ids, i)));
    }
    taxii_add_argument(url, "match[id]", list);
    *ret_page = (struct feed_page){0};
    if (feed_fetch(run, url, (struct feed_request){0}, ret_page)) return true;
    bool is_unsupported = run->failure.status == STATUS_BAD_VALUE || run->failure.status == STATUS_NOT_FOUND;
    if (is_unsupported) run->failure.status = STATUS_OK;
    return is_unsupported;
}

static bool taxii_look_up(struct feed_run *run, json_t *ids) {
    struct feed_page page;
    bool is_done = taxii_fetch_ids(run, ids, &page) && feed_import(run, &page, NULL);
    free(page.text);
    return is_done;
}

static bool taxii_look_for(struct feed_run *run, json_t *ids) {
    struct feed_page page;
    bool is_done =
        taxii_fetch_ids(run, ids, &page) && (page.text == NULL || feed_collect(run, &page, false, run->found));
    run->is_found_partial |= page.text == NULL || page.envelope.has_more;
    free(page.text);
    return is_done;
}

/* An indicator that was updated comes after its own sightings, perhaps pages later. It is fetched ahead of them. */
static bool taxii_import(struct feed_run *run, const struct feed_page *page) {
    json_t *unknown = run->feed->convert.is_dry ? NULL : json_object();
    bool is_done = feed_import(run, page, unknown);
    if (is_done && json_object_size(unknown) > 0)
        is_done = feed_look_up(run, unknown, TAXII_IDS_MAX, taxii_look_up) && feed_import(run, page, NULL);
    json_decref(unknown);
    return is_done;
}

/* Objects added at one instant may span pages, so until the last page the bookmark stays just before that instant.
 * A time in the future would hide everything that is added until then. */
static bool taxii_save(struct feed_run *run, const struct feed_page *page, uint64_t last_us) {
    char before[RFC3339_BYTES];
    if (last_us < 1000 || (int64_t)(last_us / 1000000) > time(NULL) + 1) return true;
    rfc3339_put(last_us - 1000, RFC3339_MILLIS, before);
    return feed_save(run, json_pack("{s:s}", "after", page->envelope.has_more ? before : page->added_last));
}

static bool taxii_advance(struct feed_run *run, const struct feed_page *page, struct taxii_position *position) {
    uint64_t last_us = 0;
    bool has_time = rfc3339_read_utc(slice_of_text(page->added_last), &last_us) == STATUS_OK;
    if (has_time && !taxii_save(run, page, last_us)) return false;
    position->has_more = page->envelope.has_more;
    memcpy(position->next, page->envelope.next, sizeof position->next);
    if (!position->has_more || position->next[0] != '\0') return true;
    memcpy(position->after, page->added_last, sizeof position->after);
    return has_time || feed_fail(&run->failure, STATUS_MISSING,
                                 "the server has more, but sends neither \"next\" nor X-TAXII-Date-Added-Last");
}

static bool taxii_read_page(struct feed_run *run, struct taxii_position *position) {
    char limit[24];
    struct feed_page page;
    CURLU *url = feed_url(run, "/objects/");
    (void)snprintf(limit, sizeof limit, "%" PRIu64, run->feed->page_size);
    taxii_add_argument(url, "limit", limit);
    taxii_add_argument(url, "added_after", position->after);
    taxii_add_argument(url, "next", position->next);
    if (!feed_fetch(run, url, (struct feed_request){.is_single_use = position->next[0] != '\0'}, &page)) return false;
    bool is_done = feed_admit(run, &page) && taxii_import(run, &page) && taxii_advance(run, &page, position);
    free(page.text);
    return is_done;
}

static struct taxii_position taxii_resume(const struct feed_run *run) {
    struct taxii_position position = {.has_more = true};
    char start[RFC3339_BYTES] = "";
    if (run->start_s > 0) rfc3339_put((uint64_t)run->start_s * 1000000, RFC3339_MILLIS, start);
    (void)snprintf(position.after, sizeof position.after, "%s", reply_text(run->bookmark, "after", start));
    return position;
}

static bool taxii_has_lost_cursor(const struct taxii_position *position, enum status status) {
    return position->next[0] != '\0' &&
           (status == STATUS_UNAVAILABLE || status == STATUS_BAD_VALUE || status == STATUS_NOT_FOUND);
}

static bool taxii_read(struct feed_run *run) {
    struct taxii_position position = taxii_resume(run);
    uint64_t retried = 0;
    while (position.has_more) {
        if (taxii_read_page(run, &position)) continue;
        if (!taxii_has_lost_cursor(&position, run->failure.status)) return false;
        struct taxii_position again = taxii_resume(run);
        if (strcmp(again.after, position.after) != 0) retried = 0;
        if (!feed_server_back_off(run->server, &run->failure, retried++)) return false;
        (void)json_object_clear(run->seen);
        position = again;
    }
    return !feed_is_scanning(run) || feed_sweep(run, &(struct feed_search){false, TAXII_IDS_MAX, taxii_look_for});
}

const struct feed_protocol feed_taxii = {
    .format = SNIFFED_STIX,
    .dialect = {.headers = {"Accept: application/taxii+json;version=2.1"},
                .scheme = "Bearer ",
                .read = envelope_read_taxii},
    .read = taxii_read,
};
