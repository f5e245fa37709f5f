/* Downloading and judging a set's lists (feeds/feed/set_download.h). imports.db is not held while servers are waited for. */
#include "feeds/feed/set_download.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/feed/set_words.h"
#include "feeds/submit/source.h"
#include "import/secrets.h"

enum {
    /* Real lists have doubled in a day. One that starts afresh each month grows faster, but stays below its peak. */
    SET_GROWTH_MAX = 5,
    SET_PEAK_S = 45 * 86400,
    /* A list that has been this small since it came into the set, so lately, may have been caught as it was being written. */
    SET_SMALL_ENTRIES = 1000,
    SET_YOUNG_S = 7 * 86400,
    /* Spamhaus shuts out those who ask more often. */
    SET_BROKEN_REST_S = 3600,
    /* As much as a member lets pass. */
    SET_CLOCK_STEP_S = 300,
    /* A mirror lags a little behind its original. A handful of entries can coincide by chance. */
    SET_SAME_PERCENT = 90,
    SET_SAME_ENTRIES_MIN = 10,
};

#define SET_GROWN "it has grown from "

static void set_forget_reading(struct set_reading *reading) {
    reports_free(&reading->reports);
    *reading = (struct set_reading){0};
}

static void set_drop_page(struct set_download *download) {
    free(download->page.text);
    download->page = (struct feed_page){0};
    set_forget_reading(&download->fresh);
}

void set_download_free(struct set_download *download) {
    set_drop_page(download);
    set_forget_reading(&download->reading);
    text_free(&download->copy.text);
}

static void set_refuse(struct set_download *download, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void set_refuse(struct set_download *download, const char *format, ...) {
    char why[IMPORT_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(why, sizeof why, format, arguments);
    va_end(arguments);
    secrets_hide(why);
    set_words_advise(download->list, why);
    size_t bytes = num_min_size(strlen(why), LIST_SET_FAILURE_BYTES_MAX);
    while (bytes > 0 && (why[bytes] & 0xc0) == 0x80) bytes--;
    why[bytes] = '\0';
    memcpy(download->copy.state.failure, why, bytes + 1);
    set_drop_page(download);
}

/* The importer's error becomes the list's, without the words that are about a whole import. */
static void set_refuse_as_importer(struct importer *importer, struct set_download *download) {
    char *text = importer->error.text, *ending = strstr(text, "; nothing was submitted");
    size_t name_bytes = strlen(download->list->name);
    if (ending != NULL) *ending = '\0';
    bool is_named = strncmp(text, download->list->name, name_bytes) == 0 && text[name_bytes] == ':';
    if (is_named) text += name_bytes + 1;
    set_refuse(download, "%s%s", is_named && *text != ' ' ? "line " : "", text + (*text == ' '));
    importer->error = (struct import_error){0};
}

/* Downloading. */

/* A server outlives the job that filled it, and the addresses on its last list pass to other people. */
static void set_confirm(struct set_download *download, uint64_t now_s) {
    uint64_t same_s = now_s - download->copy.changed_s;
    if (!download->page.is_unchanged) feed_condition(&download->page, download->copy.condition);
    if (download->list->stale_s > 0 && same_s >= download->list->stale_s) {
        set_refuse(download, "its entries have not changed for %" PRIu64 " days; if that is right, %s",
                   same_s / 86400,
                   download->list->file != NULL ? "write --stale-after never"
                                                : "give it `stale-after = never` in a file for --lists");
        return;
    }
    download->copy.state.success_s = now_s;
    download->copy.state.failure[0] = '\0';
    set_drop_page(download);
}

static void set_read_file(struct feed_run *run, struct set_download *download, uint64_t now_s) {
    struct input input;
    if (input_load(run->convert.importer, download->list->place, &input) != STATUS_OK) {
        set_refuse_as_importer(run->convert.importer, download);
        return;
    }
    download->page = (struct feed_page){.text = input.text, .bytes = input.bytes};
    download->copy.served_s = now_s;
    if (input.bytes == 0) set_refuse(download, "the file is empty");
}

static void set_ask_server(struct feed_run *run, struct set_download *download, uint64_t now_s) {
    struct last_copy *copy = &download->copy;
    struct feed_request request = {.url = download->list->place};
    struct feed_server *server;
    struct feed_failure failure;
    if (feed_server_open(run->convert.importer, &feed_list.dialect, &download->list->access, &server) != STATUS_OK) {
        set_refuse_as_importer(run->convert.importer, download);
        return;
    }
    if (download->reading.entries > 0 && copy->condition[0] != '\0') request.condition = copy->condition;
    if (!feed_server_fetch(server, &request, &download->page, &failure)) {
        set_refuse(download, "%s", failure.why);
        download->pause_s = failure.asks_for_pause ? failure.retry_after_s : 0;
    }
    /* A refusal counts like a download. A server that has broken down has delivered nothing, and may be asked sooner. */
    uint64_t interval_s = download->list->interval_s, rest_s = 0;
    if (feed_server_has_served(server) || feed_server_has_refused(server))
        rest_s = interval_s;
    else if (feed_server_was_reached(server) && download->pause_s == 0)
        rest_s = num_min_u64(interval_s, SET_BROKEN_REST_S);
    copy->served_s = num_max_u64(now_s + rest_s - interval_s, copy->served_s <= now_s ? copy->served_s : 0);
    feed_server_close(server);
}

static void set_fetch(struct feed_run *run, struct set_download *download, uint64_t now_s) {
    const struct feed_page *page = &download->page;
    download->copy.settings = download->list->settings;
    (client_is_url(download->list->place) ? set_ask_server : set_read_file)(run, download, now_s);
    bool is_same = page->text != NULL && download->reading.entries > 0 &&
                   convert_digest(slice_of(page->text, page->bytes)) == download->reading.text_digest;
    if (page->is_unchanged || is_same) set_confirm(download, now_s);
}

/* Reading. */

static void set_sketch(struct set_reading *reading) {
    for (uint32_t i = 0; i < reading->reports.count; i++) {
        const struct report report = reports_at(&reading->reports, i);
        struct slice subject = reports_text(&reading->reports, report.subject);
        uint64_t hash = subject.bytes;
        if (report.is_withdrawn || report.is_exception) continue;
        for (size_t at = 0; at < subject.bytes; at += sizeof hash) {
            uint64_t word = 0;
            memcpy(&word, subject.data + at, num_min_size(sizeof word, subject.bytes - at));
            uint128 product = (uint128)(hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
            hash = (uint64_t)product ^ (uint64_t)(product >> 64);
        }
        uint32_t *least = &reading->sketch[hash % SET_SKETCH_BUCKETS], value = (uint32_t)(hash >> 32) | 1;
        if (*least == 0 || value < *least) *least = value;
        reading->digest += hash;
        reading->entries++;
    }
}

static uint32_t set_shared_percent(const struct set_reading *a, const struct set_reading *b) {
    uint32_t used = 0, shared = 0;
    for (size_t i = 0; i < SET_SKETCH_BUCKETS; i++) {
        used += a->sketch[i] != 0 || b->sketch[i] != 0;
        shared += a->sketch[i] != 0 && a->sketch[i] == b->sketch[i];
    }
    return used > 0 ? 100 * shared / used : 0;
}

/* Reading may modify a text, so it gets its own. */
static enum status set_read(const struct feed_run *run, struct past *past, const struct set_download *download,
                            struct slice text, uint64_t now_s, struct set_reading *ret_reading) {
    struct convert convert = run->convert;
    struct importer *importer = convert.importer;
    const struct guide guide = importer->guide;
    if (download->list->guide != NULL) importer->guide = *download->list->guide;
    convert.file = download->list->name;
    convert.format = sniff_format(text);
    convert.replaces = true;
    convert.bytes = text.bytes;
    convert.text = malloc(text.bytes);
    CHECK(convert.text != NULL);
    memcpy(convert.text, text.data, text.bytes);
    ret_reading->reports.keeps_entries = true;
    enum status status = convert_read(&convert, past, (int64_t)now_s, &ret_reading->reports);
    free(convert.text);
    importer->guide = guide;
    ret_reading->text_digest = convert_digest(text);
    if (status == STATUS_OK) set_sketch(ret_reading);
    return status;
}

/* Judging. */

static bool set_has_swollen(const struct set_download *download, uint64_t now_s) {
    const struct last_copy *copy = &download->copy;
    uint64_t entries = download->fresh.entries;
    bool began_small = copy->peak < SET_SMALL_ENTRIES && copy->state.success_s < copy->first_s + SET_YOUNG_S;
    bool has_stayed = strncmp(copy->state.failure, SET_GROWN, strlen(SET_GROWN)) == 0;
    if (download->list->entries_max > 0 || (began_small && has_stayed && !set_download_counts(download, now_s)))
        return false;
    return entries > SET_GROWTH_MAX * num_max_u64(copy->state.entries, SOURCE_UNGUARDED_MAX / 2) &&
           entries > copy->peak;
}

/* A list that has shrunk is believed once its old copy has stopped counting. One that has swollen takes its owner's word. */
static void set_judge_size(const struct feed_run *run, struct set_download *download, uint64_t now_s) {
    uint64_t entries = download->fresh.entries, before = download->copy.state.entries;
    if (entries == 0)
        set_refuse(download, "it has no entries");
    else if (download->fresh.reports.has_more)
        set_refuse(download, "this is one page of several");
    else if (download->list->entries_max > 0 && entries > download->list->entries_max)
        set_refuse(download,
                   "it has %" PRIu64 " entries, and may have %" PRIu64
                   "; if that is right, write --max-entries %" PRIu64,
                   entries, download->list->entries_max, set_words_room_for(entries));
    else if (run->convert.forces || before == 0)
        return;
    else if (set_has_swollen(download, now_s) && download->list->file != NULL)
        set_refuse(download,
                   SET_GROWN "%" PRIu64 " to %" PRIu64 " entries; if that is right, write --max-entries %" PRIu64,
                   before, entries, set_words_room_for(entries));
    else if (set_has_swollen(download, now_s))
        set_refuse(download,
                   SET_GROWN "%" PRIu64 " to %" PRIu64
                             " entries; if that is right, add --force --now to the feed's command for one run",
                   before, entries);
    else if (before > SOURCE_UNGUARDED_MAX && 100 * entries < (100 - SOURCE_RETRACTED_PERCENT_MAX) * before &&
             set_download_counts(download, now_s))
        set_refuse(download, "it has shrunk from %" PRIu64 " to %" PRIu64 " entries", before, entries);
}

static bool set_is_same(const struct set_download *download, const struct set_download *other, uint64_t now_s) {
    const struct set_reading *theirs = other->page.text != NULL ? &other->fresh : &other->reading;
    if (other->page.text == NULL && !set_download_counts(other, now_s)) return false;
    if (download->fresh.entries < SET_SAME_ENTRIES_MIN) return download->fresh.text_digest == theirs->text_digest;
    return set_shared_percent(&download->fresh, theirs) >= SET_SAME_PERCENT;
}

/* Of two new downloads that are the same, the one that has strayed further from its own copy is the wrong one, or else the later. */
static void set_judge_sameness(const struct list_set *set, struct set_download *downloads, uint32_t list,
                               uint64_t now_s) {
    struct set_download *download = &downloads[list];
    uint32_t kin = download->list->kin, kept = set_shared_percent(&download->fresh, &download->reading);
    for (uint32_t i = 0; i < set->count && download->page.text != NULL; i++) {
        const struct set_download *other = &downloads[i];
        if (i == list || (kin >> i & 1) != 0 || !set_is_same(download, other, now_s)) continue;
        uint32_t other_kept = set_shared_percent(&other->fresh, &other->reading);
        if (other->page.text == NULL || kept < other_kept || (kept == other_kept && list > i))
            set_refuse(download, "it is the same as %s, and would count twice", other->list->name);
    }
}

static void set_accept(struct set_download *download, uint64_t now_s) {
    struct last_copy *copy = &download->copy;
    text_free(&copy->text);
    copy->text = (struct text){.data = download->page.text, .bytes = download->page.bytes};
    set_words_find_notice(slice_of(copy->text.data, copy->text.bytes), copy->state.notice);
    download->page.text = NULL;
    if (download->fresh.digest != download->reading.digest) copy->changed_s = now_s;
    set_forget_reading(&download->reading);
    download->reading = download->fresh;
    download->fresh = (struct set_reading){0};
    download->is_new = true;
    copy->state.entries = download->reading.entries;
    if (copy->state.entries >= copy->peak || now_s >= copy->peak_s + SET_PEAK_S) {
        copy->peak = copy->state.entries;
        copy->peak_s = now_s;
    }
    set_confirm(download, now_s);
}

static void set_judge_all(const struct feed_run *run, struct past *past, struct set_download *downloads,
                          uint64_t now_s) {
    const struct list_set *set = run->feed->set;
    for (struct set_download *download = downloads; download < downloads + set->count; download++) {
        if (download->page.text == NULL) continue;
        struct slice text = slice_of(download->page.text, download->page.bytes);
        if (set_read(run, past, download, text, now_s, &download->fresh) == STATUS_OK)
            set_judge_size(run, download, now_s);
        else
            set_refuse_as_importer(run->convert.importer, download);
    }
    for (uint32_t i = 0; i < set->count; i++) set_judge_sameness(set, downloads, i, now_s);
    for (uint32_t i = 0; i < set->count; i++)
        if (downloads[i].page.text != NULL) set_accept(&downloads[i], now_s);
}

/* Together. */

/* Times that lie ahead are from a clock that was fast. */
static void set_plan(const struct feed_run *run, struct past *past, struct set_download *download, uint64_t now_s) {
    const struct set_list *list = download->list;
    struct last_copy *copy = &download->copy;
    copy->first_s = copy->first_s > 0 ? num_min_u64(copy->first_s, now_s) : now_s;
    copy->state.success_s = num_min_u64(copy->state.success_s, now_s);
    copy->changed_s = num_min_u64(copy->changed_s, now_s);
    copy->peak_s = num_min_u64(copy->peak_s, now_s);
    /* An owner who has followed the advice in a failure should not wait a day to see whether it has helped. */
    bool is_mended = copy->state.failure[0] != '\0' && copy->settings != 0 && copy->settings != list->settings;
    bool is_due = is_mended || now_s < copy->served_s || now_s - copy->served_s >= list->interval_s;
    download->is_asked = run->feed->is_urgent || (is_due && feed_pause_left_s(past, list->address) == 0);
}

bool set_download_plan(struct feed_run *run, struct past *past, struct set_download *downloads, uint64_t now_s) {
    const struct destination *destination = &run->convert.destination;
    for (uint32_t i = 0; i < run->feed->set->count; i++) {
        struct set_download *download = &downloads[i];
        download->list = &run->feed->set->lists[i];
        if (download->list->slip != NULL) {
            (void)snprintf(download->copy.state.failure, sizeof download->copy.state.failure, "%s",
                           download->list->slip);
            continue;
        }
        list_copy_load(past, run->feed->identity, download->list->address, &download->copy);
        uint64_t last_s = num_max_u64(download->copy.served_s, download->copy.state.success_s);
        if (last_s > now_s + SET_CLOCK_STEP_S && (last_s <= destination->clock_s || destination->is_clock_behind))
            return feed_fail(
                &run->failure, STATUS_UNAVAILABLE,
                "this machine's clock shows a time before the last run, so nothing was fetched or stored; set it");
        set_plan(run, past, download, now_s);
    }
    return true;
}

/* A copy that today's options can't read is none. */
static void set_read_copy(const struct feed_run *run, struct past *past, struct set_download *download,
                          uint64_t now_s) {
    if (download->list->slip != NULL) return;
    struct text text = list_copy_load_text(past, run->feed->identity, download->list->address);
    if (text.bytes > 0 &&
        set_read(run, past, download, slice_of(text.data, text.bytes), now_s, &download->reading) != STATUS_OK)
        set_refuse_as_importer(run->convert.importer, download);
    if (download->reading.entries == 0) download->copy.state.success_s = 0;
    text_free(&text);
}

/* A dry run stores only pauses, which servers ask of it too. A slip may hide a list, whose copy should be there once it is mended. */
static void set_save(const struct feed_run *run, struct past *past, struct set_download *downloads) {
    const struct list_set *set = run->feed->set;
    uint64_t addresses[LIST_SET_MAX];
    for (uint32_t i = 0; i < set->count; i++) {
        struct set_download *download = &downloads[i];
        addresses[i] = download->list->address;
        if (download->is_asked) feed_pause_set(past, addresses[i], download->pause_s);
        if (!run->convert.is_dry && download->list->slip == NULL)
            list_copy_save(past, run->feed->identity, addresses[i], &download->copy, download->is_new);
        text_free(&download->copy.text);
    }
    if (!run->convert.is_dry && set->slips == 0) list_copies_keep(past, run->feed->identity, addresses, set->count);
}

bool set_download_all(struct feed_run *run, struct set_download *downloads, uint64_t now_s) {
    const struct list_set *set = run->feed->set;
    struct past *past;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    for (uint32_t i = 0; i < set->count; i++) set_read_copy(run, past, &downloads[i], now_s);
    past_close(past);
    for (uint32_t i = 0; i < set->count && !importer_is_interrupted(run->convert.importer); i++)
        if (downloads[i].is_asked) set_fetch(run, &downloads[i], now_s);
    if (importer_is_interrupted(run->convert.importer) || convert_open_past(&run->convert, &past) != STATUS_OK)
        return false;
    set_judge_all(run, past, downloads, now_s);
    set_save(run, past, downloads);
    past_keep(past);
    past_close(past);
    return true;
}
