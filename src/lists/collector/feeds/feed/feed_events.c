/* A static MISP feed: manifest.json, and a file for each event beside it. Each event is a page, and a part of its own
 * (feeds/store/served.h), whose stamp follows its entry in the manifest and the last rescan.
 *
 * The bookmark's "condition" asks whether the manifest has changed since it was last read to the end. */
#include <stdlib.h>

#include "base/check.h"
#include "feeds/feed/feed_run.h"
#include "formats/intel/manifest.h"

static CURLU *events_url(const struct feed_run *run, const char *uuid) {
    char *path, *whole;
    CURLU *url = curl_url_dup(run->feed->url);
    CHECK(url != NULL);
    MUST(curl_url_get(url, CURLUPART_PATH, &path, 0));
    int printed = asprintf(&whole, "%.*s%s.json", (int)(strrchr(path, '/') + 1 - path), path, uuid);
    CHECK(printed > 0);
    MUST(curl_url_set(url, CURLUPART_PATH, whole, 0));
    free(whole);
    curl_free(path);
    return url;
}

static struct served_place events_place(const struct feed_run *run, const struct manifest_event *event) {
    return (struct served_place){run->feed->identity, event->uuid,
                                 event->digest + (uint64_t)reply_whole(run->bookmark, "stamp")};
}

/* What the event said before stays, and the next run tries again. */
static bool events_skip(struct feed_run *run, const char *name, const char *why) {
    struct tally skipped = {.counts[TALLY_INVALID] = 1};
    (void)blame_line(&skipped.first_invalid, 0, STATUS_BAD_FORMAT, "%s: %s", name, why);
    tally_add(&run->tally, &skipped);
    run->failure.status = STATUS_OK;
    return true;
}

static bool events_note_read(struct feed_run *run) {
    struct past *past;
    if (run->convert.is_dry || feed_is_baffled(run)) return true;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    served_set_stamp(past, &run->convert.place);
    past_keep(past);
    past_close(past);
    return true;
}

static bool events_read_one(struct feed_run *run, const struct manifest_event *event, struct tokens *tokens) {
    struct feed_page page;
    if (!feed_count_page(run)) return false;
    if (!feed_fetch(run, events_url(run, event->uuid), (struct feed_request){0}, &page)) {
        enum status status = run->failure.status;
        bool is_its_own = status == STATUS_NOT_FOUND || status == STATUS_TOO_LARGE || status == STATUS_BAD_FORMAT;
        return is_its_own && events_skip(run, event->uuid, run->failure.why);
    }
    tokens_init(tokens, slice_of(page.text, page.bytes));
    run->convert.place = events_place(run, event);
    run->objects++;
    bool is_done = envelope_read_event(tokens, &page.envelope) == STATUS_OK
                       ? feed_import(run, &page, NULL) && events_note_read(run)
                       : events_skip(run, event->uuid, tokens->blame.text);
    free(page.text);
    return is_done;
}

/* Forgets the events that have left, and keeps in the manifest only those to be read. */
static bool events_select(struct feed_run *run, struct manifest *manifest) {
    struct past *past;
    uint32_t kept = 0;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    json_t *listed = json_object();
    for (uint32_t i = 0; i < manifest->count; i++) {
        const struct manifest_event *event = &manifest->events[i];
        MUST(json_object_set_new(listed, event->uuid, json_null()));
        bool is_old = event->changed_us > 0 && (int64_t)(event->changed_us / 1000000) < run->start_s;
        bool is_read = served_stamp(past, run->feed->identity, event->uuid) == events_place(run, event).stamp;
        run->tally.understood += is_read;
        if (!is_old && !is_read) manifest->events[kept++] = *event;
    }
    manifest->count = kept;
    served_keep_parts(past, run->feed->identity, listed);
    json_decref(listed);
    if (!run->convert.is_dry) past_keep(past);
    past_close(past);
    return true;
}

static bool events_follow(struct feed_run *run, const struct feed_page *page, struct tokens *tokens) {
    char condition[FEED_CONDITION_BYTES] = "";
    struct manifest manifest;
    tokens_init(tokens, slice_of(page->text, page->bytes));
    bool is_done =
        manifest_read(tokens, &manifest) == STATUS_OK ||
        feed_fail(&run->failure, STATUS_BAD_FORMAT, "the answer is not a manifest: %s", tokens->blame.text);
    is_done = is_done && feed_save(run, json_pack("{s:s}", "condition", "")) && events_select(run, &manifest);
    for (uint32_t i = 0; i < manifest.count && is_done; i++)
        is_done = events_read_one(run, &manifest.events[i], tokens);
    if (run->tally.counts[TALLY_INVALID] == 0) feed_condition(page, condition);
    for (uint32_t i = 0; i < manifest.invalid && is_done; i++)
        (void)events_skip(run, "manifest.json", "an entry is not an event under its uuid");
    free(manifest.events);
    return is_done && feed_sweep(run, NULL) && feed_save(run, json_pack("{s:s}", "condition", condition));
}

static bool events_read(struct feed_run *run) {
    char condition[FEED_CONDITION_BYTES];
    struct feed_page page;
    (void)snprintf(condition, sizeof condition, "%s", reply_text(run->bookmark, "condition", ""));
    struct feed_request request = {.condition = condition[0] != '\0' ? condition : NULL};
    if (!feed_fetch(run, curl_url_dup(run->feed->url), request, &page)) return false;
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    bool is_done = page.is_unchanged || events_follow(run, &page, tokens);
    free(tokens);
    free(page.text);
    return is_done;
}

const struct feed_protocol feed_events = {.format = SNIFFED_MISP, .dialect = {.scheme = ""}, .read = events_read};
