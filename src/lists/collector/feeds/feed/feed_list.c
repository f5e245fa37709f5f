/* Follows a list at a URL or in a file as one source (feeds/submit/source.h).
 *
 * The bookmark has the header that asks whether the file has changed, and the digest of what that file claimed. The
 * header is sent only while the group holds exactly that, so a stale bookmark or a lost report costs one download. */
#include <stdlib.h>

#include "feeds/feed/feed_run.h"
#include "feeds/submit/source.h"

static bool feed_list_import(struct feed_run *run, const struct feed_page *page) {
    char condition[FEED_CONDITION_BYTES];
    const uint64_t *counts = run->tally.counts;
    struct convert convert = run->convert;
    convert.text = page->text;
    convert.bytes = page->bytes;
    convert.format = sniff_format(slice_of(page->text, page->bytes));
    if (convert_page(&convert, &run->tally) != STATUS_OK) return false;
    run->pages = 1;
    run->objects = counts[TALLY_ITEMS] + counts[TALLY_KNOWN];
    feed_condition(page, condition);
    return feed_save(run,
                     json_pack("{s:s,s:I}", "condition", condition, "digest", (json_int_t)run->tally.claims_digest));
}

static bool feed_list_read_file(struct feed_run *run) {
    struct input input;
    if (input_load(run->convert.importer, run->feed->path, &input) != STATUS_OK) return false;
    bool is_done = feed_list_import(run, &(struct feed_page){.text = input.text, .bytes = input.bytes});
    input_free(&input);
    return is_done;
}

static bool feed_list_read(struct feed_run *run) {
    char condition[FEED_CONDITION_BYTES];
    struct feed_request request = {0};
    struct source_state held;
    struct feed_page page;
    if (run->feed->path != NULL) return feed_list_read_file(run);
    (void)snprintf(condition, sizeof condition, "%s", reply_text(run->bookmark, "condition", ""));
    if (condition[0] != '\0') {
        if (source_look(&run->convert, &held) != STATUS_OK) return false;
        if (!held.is_due && held.digest == (uint64_t)reply_whole(run->bookmark, "digest"))
            request.condition = condition;
    }
    if (!feed_fetch(run, curl_url_dup(run->feed->url), request, &page)) return false;
    bool is_done = page.is_unchanged || feed_list_import(run, &page);
    free(page.text);
    return is_done;
}

const struct feed_protocol feed_list = {.dialect = {.scheme = "Bearer "}, .read = feed_list_read};
