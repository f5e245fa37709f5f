/* Follows a set of lists (feeds/feed/list_set.h) as one source. The copies that count are combined as `credimus combine` does it,
 * less the member's allow list, and imported like a list. Each report's content names the lists behind it, so that `why` shows them
 * at any member.
 *
 * The result is kept (feeds/feed/set_result.h). So an entry whose lists have changed is reported again, and one that the settings
 * rule out is retracted. With --for, one that has left gets its exact end, which renewals alone would leave anywhere in the second
 * half of that time.
 *
 * Most runs of a timer have no news. A bookmark has a digest of all that the last result came from, so they can end early. */
#include <inttypes.h>
#include <malloc.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "feeds/feed/set_download.h"
#include "feeds/feed/set_result.h"
#include "feeds/feed/set_words.h"
#include "feeds/weigh/merge.h"
#include "publish/allowlist_packed.h"
#include "text/array.h"
#include "text/dictionary.h"

/* Runs may end early for so long, and for this part of the time that a report lasts. Then one compares with the group again, which
 * renews reports and finds lost ones. */
enum { SET_IDLE_S_MAX = 3600, SET_IDLE_PARTS = 8 };
enum { SET_KEY_BYTES = 24, SET_PASSES = 2 };

struct set_run {
    struct feed_run *run;
    struct set_download downloads[LIST_SET_MAX];
    uint64_t now_s;
    struct allowlist allowed;
    uint64_t allowed_digest;
    struct set_judge judge;
    struct set_result result, last;
    struct text_pages subjects[SET_PASSES]; /* of the current entries */
    struct dictionary contents;             /* by the bits of lists: 1 + the place in `content_of` */
    char **content_of;
    bool is_withheld; /* the lists' agreement can't be used, so the last good one stays */
};

/* The state of things. */

static enum status set_ask_allowed(struct set_run *set) {
    struct importer *importer = set->run->convert.importer;
    struct reply reply;
    TRY(importer_demand_text(importer, "/v1/allowed", slice_of(NULL, 0), NULL, &reply));
    set->allowed_digest = convert_digest(slice_of(reply.text, reply.bytes));
    enum status status = allowlist_unpack(&set->allowed, slice_of(reply.text, reply.bytes));
    reply_free(&reply);
    if (status != STATUS_OK) return importer_fail(importer, status, "the member's allow list can't be read");
    allowlist_settle(&set->allowed);
    return STATUS_OK;
}

static void set_take_stock(struct set_run *set) {
    const struct convert *convert = &set->run->convert;
    set->judge = (struct set_judge){.set = set->run->feed->set,
                                    .allowed = &set->allowed,
                                    .now_s = convert->destination.clock_s,
                                    .for_s = convert->replaces ? 0 : convert->wish.for_s};
    for (uint32_t i = 0; i < set->judge.set->count; i++) {
        const struct set_download *download = &set->downloads[i];
        set->judge.counting |= (uint32_t)set_download_counts(download, set->now_s) << i;
        set->judge.awaited |=
            (uint32_t)(download->list->slip != NULL || set_download_is_awaited(download, set->now_s)) << i;
    }
}

/* Originals go first, because of two lists that are kin the earlier one counts. Returns how many there are. */
static uint32_t set_order(const struct list_set *set, uint32_t lists, uint32_t ret_order[LIST_SET_MAX]) {
    uint32_t count = 0;
    for (int wants_copiers = 0; wants_copiers <= 1; wants_copiers++)
        for (uint32_t i = 0; i < set->count; i++)
            if ((lists >> i & 1) != 0 && set->lists[i].is_copier == wants_copiers) ret_order[count++] = i;
    return count;
}

static uint32_t set_counting_alone(const struct set_run *set) {
    uint32_t lists = 0;
    for (uint32_t i = 0; i < set->judge.set->count; i++) lists |= (uint32_t)set->judge.set->lists[i].is_alone << i;
    return lists & set->judge.counting;
}

/* The bookmark. */

static void set_name_bookmark(const struct set_run *set, char ret_key[SET_KEY_BYTES]) {
    (void)snprintf(ret_key, SET_KEY_BYTES, "set %" PRIx64, set->run->feed->identity);
}

static json_int_t set_digest_inputs(const struct set_run *set) {
    const struct convert *convert = &set->run->convert;
    const uint64_t inputs[] = {set->run->feed->settings, convert_scope(convert), (uint64_t)convert->destination.rules,
                               set->allowed_digest,      set->judge.counting,    set->judge.awaited};
    uint64_t digest = convert_digest(slice_of(inputs, sizeof inputs));
    for (uint32_t i = 0; i < set->judge.set->count; i++) digest = 31 * digest + set->downloads[i].copy.served_s;
    return (json_int_t)digest;
}

static void set_save_bookmark(const struct set_run *set, struct past *past) {
    char key[SET_KEY_BYTES];
    const struct set_support *support = &set->run->outcome->support;
    json_t *bookmark = json_pack("{s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "inputs", set_digest_inputs(set), "time",
                                 (json_int_t)set->now_s, "listed", (json_int_t)set->run->objects, "entries",
                                 (json_int_t)support->entries, "paired", (json_int_t)support->paired, "first",
                                 (json_int_t)support->pair[0], "second", (json_int_t)support->pair[1], "orphaned",
                                 (json_int_t)support->orphaned);
    char *text = json_dumps(bookmark, JSON_COMPACT);
    CHECK(text != NULL);
    set_name_bookmark(set, key);
    past_set_bookmark(past, key, set->is_withheld ? "" : text);
    free(text);
    json_decref(bookmark);
}

/* If the run has nothing to do, it gets the outcome of the last one. */
static bool set_is_idle(struct set_run *set, struct past *past) {
    char key[SET_KEY_BYTES], text[PAST_BOOKMARK_BYTES] = "";
    struct feed_run *run = set->run;
    uint64_t lasts_s =
        run->convert.wish.for_s > 0 ? run->convert.wish.for_s : (uint64_t)run->convert.destination.lifetime_s;
    bool is_idle = !run->convert.forces && !run->convert.is_dry;
    for (uint32_t i = 0; i < set->judge.set->count; i++) is_idle &= !set->downloads[i].is_asked;
    set_name_bookmark(set, key);
    (void)past_bookmark(past, key, text);
    json_t *bookmark = json_loads(text, 0, NULL);
    uint64_t age_s = set->now_s - (uint64_t)reply_whole(bookmark, "time");
    is_idle &= reply_whole(bookmark, "inputs") == set_digest_inputs(set) &&
               age_s < num_min_u64(SET_IDLE_S_MAX, lasts_s / SET_IDLE_PARTS);
    if (is_idle) {
        run->objects = run->tally.counts[TALLY_KNOWN] = (uint64_t)reply_whole(bookmark, "listed");
        run->outcome->support = (struct set_support){
            (uint64_t)reply_whole(bookmark, "entries"),
            (uint64_t)reply_whole(bookmark, "paired"),
            {(uint64_t)reply_whole(bookmark, "first"), (uint64_t)reply_whole(bookmark, "second")},
            (uint64_t)reply_whole(bookmark, "orphaned")};
    }
    json_decref(bookmark);
    return is_idle;
}

/* Combining. */

static enum status set_add_source(struct set_run *set, struct merger *merger, const uint32_t *order,
                                  uint32_t source) {
    const struct convert *convert = &set->run->convert;
    struct set_download *download = &set->downloads[order[source]];
    uint32_t unexplained;
    struct blame blame;
    enum status status = merger_add(merger, &download->reading.reports, convert->model, &unexplained, &blame);
    if (status != STATUS_OK) return convert_refuse(convert, download->list->name, status, &blame);
    for (uint32_t earlier = 0; earlier < source; earlier++)
        if ((download->list->kin >> order[earlier] & 1) != 0) merger_relate(merger, earlier, source);
    return STATUS_OK;
}

/* Adds what so many of these lists have to the result. The last pass frees each list once it is merged. */
static enum status set_combine(struct set_run *set, uint32_t lists, uint32_t witnesses, uint32_t pass) {
    struct topic_terms terms;
    struct blocklist list;
    uint32_t order[LIST_SET_MAX], count = set_order(set->judge.set, lists, order);
    enum status status = STATUS_OK;
    if (count < witnesses) return STATUS_OK;
    topic_terms_threats(&terms);
    terms.list = (struct list_terms){.witnesses = witnesses, .is_exact = !set->run->convert.destination.has_covers};
    struct merger *merger = merger_open(count, MERGE_BY_WITNESSES, &terms);
    for (uint32_t source = 0; source < count && status == STATUS_OK; source++) {
        status = set_add_source(set, merger, order, source);
        if (pass == SET_PASSES - 1) reports_free(&set->downloads[order[source]].reading.reports);
    }
    blocklist_begin(&list, &(struct blocklist_choice){.format = BLOCKLIST_LIST}, &set->allowed);
    if (status == STATUS_OK) (void)merger_list(merger, &list, NULL);
    merger_close(merger);
    blocklist_settle(&list);
    for (size_t i = 0; i < list.rows_count; i++) {
        uint32_t listers = 0;
        for (uint32_t source = 0; source < count; source++)
            listers |= (list.rows[i].rank >> source & 1) << order[source];
        set_result_add(&set->result, list.rows[i].text, listers);
    }
    set->subjects[pass] = list.texts;
    list.texts = (struct text_pages){0};
    blocklist_free(&list);
    return status;
}

/* The reason is the run's failure. */
static void set_withhold(struct set_run *set) {
    set->is_withheld = true;
    set_result_free(&set->result);
    set_result_settle(&set->result, &set->last, &set->judge);
}

static enum status set_load_last(struct set_run *set) {
    struct past *past;
    struct text text;
    TRY(convert_open_past(&set->run->convert, &past));
    uint64_t time_s = list_copies_load_result(past, set->run->feed->identity, &text);
    past_close(past);
    set_result_load(text, time_s, &set->judge, &set->last);
    return STATUS_OK;
}

static enum status set_find_result(struct set_run *set) {
    struct feed_run *run = set->run;
    const struct list_set *lists = run->feed->set;
    uint32_t counting = (uint32_t)__builtin_popcount(set->judge.counting), alone = set_counting_alone(set);
    /* Only the last result knows the witnesses in place of a slip. Otherwise it can wait until the lists have made room. */
    bool is_in_doubt = lists->has_doubtful_top || lists->witnesses > lists->count;
    if (is_in_doubt) TRY(set_load_last(set));
    uint32_t witnesses = is_in_doubt ? set->last.witnesses : lists->witnesses;
    TRY(set_combine(set, alone, 1, 0));
    TRY(set_combine(set, set->judge.counting, witnesses, 1));
#ifdef __GLIBC__
    /* The member needs the memory next. */
    (void)malloc_trim(0);
#endif
    if (!is_in_doubt) TRY(set_load_last(set));
    set_result_settle(&set->result, &set->last, &set->judge);
    uint64_t entries = set_result_support(&set->result, &set->judge).entries;
    if (counting < witnesses && !run->convert.forces && (alone == 0 || run->convert.replaces))
        (void)feed_fail(&run->failure, STATUS_UNAVAILABLE,
                        "an entry takes %" PRIu32 " lists, but only %" PRIu32 " of the %" PRIu32
                        " can be used; nothing new is reported",
                        witnesses, counting, lists->count);
    else if (entries > set->last.entries_max && entries <= LIST_SET_ENTRIES_MAX)
        (void)feed_fail(
            &run->failure, STATUS_TOO_MANY,
            "the set %s would have %" PRIu64 " entries, and may have %" PRIu64
            ", so nothing new is reported, and its entries run out; if that is right, write `max-entries = %" PRIu64
            "` at the top of %s",
            run->convert.source, entries, set->last.entries_max, set_words_room_for(entries), lists->file);
    else if (entries > set->last.entries_max)
        (void)feed_fail(&run->failure, STATUS_TOO_MANY,
                        "the set %s would have %" PRIu64 " entries, and may have %" PRIu64
                        ", so nothing new is reported, and its entries run out; take a list out of it",
                        run->convert.source, entries, set->last.entries_max);
    if (run->failure.status != STATUS_OK) set_withhold(set);
    return STATUS_OK;
}

/* Submitting. */

/* A notice's date is left out, or each day would send those reports again. */
static struct slice set_content(struct set_run *set, uint32_t lists) {
    struct dictionary_entry *entry;
    const struct slice key = slice_of(&lists, sizeof lists);
    dictionary_enter(&set->contents, &key, 1, &entry);
    if (entry->value > 0) return slice_of_text(set->content_of[entry->value - 1]);
    uint32_t order[LIST_SET_MAX], count = set_order(set->judge.set, lists, order);
    struct text text = {0};
    for (uint32_t i = 0; i < count; i++)
        text_format(&text, "%s%s", i == 0 ? "listed by " : ", ", set->judge.set->lists[order[i]].name);
    for (uint32_t i = 0; i < count; i++) {
        const char *notice = set->downloads[order[i]].copy.state.notice;
        if (notice[0] != '\0') text_format(&text, "; %.*s", (int)strcspn(notice, ";"), notice);
    }
    text_put(&text, "", 1);
    CHECK(!text.failed);
    set->content_of = array_extended(set->content_of, set->contents.count - 1, sizeof *set->content_of);
    set->content_of[set->contents.count - 1] = text.data;
    entry->value = (uint32_t)set->contents.count;
    return slice_of_text(text.data);
}

static void set_annotate(void *context, struct claim *claim) {
    struct set_run *set = context;
    const struct set_agreement *agreement = set_result_find(&set->result, claim->subject);
    if (agreement == NULL) return;
    claim->content = set_content(set, agreement->lists);
    claim->has_new_content = agreement->has_changed;
}

/* Nothing is known of what had left the lists before an upgrade from release 0.4, or before imports.db was lost. It may rest on the
 * very list that the owner has turned off. */
static void set_recall(void *context, struct claim *claim) {
    struct set_run *set = context;
    const struct set_agreement *agreement = set_result_find(&set->result, claim->subject);
    if (agreement != NULL ? agreement->lists == 0
                          : set->last.is_narrowed || set_judge_allows(&set->judge, claim->subject))
        claim->until_us = REPORT_ENDED;
    if (agreement == NULL || agreement->lists == 0 || set->judge.for_s == 0) return;
    claim->until_us = (agreement->time_s + set->judge.for_s) * 1000000;
    claim->content = set_content(set, agreement->lists);
}

/* A list that has had no good copy yet may be behind reports that were made before imports.db was lost. */
static bool set_may_replace(const struct set_run *set) {
    return !set->is_withheld && (set->run->convert.forces || set->last.time_s > 0 || set->judge.awaited == 0);
}

static enum status set_submit(struct set_run *set) {
    struct convert convert = set->run->convert;
    struct input input = {0};
    struct text text = {.is_unbounded = true};
    text_put_text(&text, "#\n");
    for (size_t i = 0; i < set->result.count; i++) {
        if (!set->result.agreements[i].is_current) continue;
        text_put_text(&text, set->result.agreements[i].subject);
        text_put_text(&text, "\n");
        set->run->objects++;
    }
    CHECK(!text.failed);
    convert.replaces &= set_may_replace(set);
    convert.forces |= set->last.is_narrowed;
    convert.text = input.text = text.data;
    convert.bytes = text.bytes;
    convert.input = &input;
    convert.format = SNIFFED_TABLE;
    convert.annotate = set_annotate;
    convert.recall = set_recall;
    convert.annotate_context = set;
    /* Columns and words that the owner has explained are those of the publishers' files. */
    const struct guide guide = convert.importer->guide;
    convert.importer->guide = (struct guide){0};
    enum status status = convert_page(&convert, &set->run->tally);
    convert.importer->guide = guide;
    input_free(&input);
    return status;
}

static enum status set_update(struct set_run *set) {
    struct feed_run *run = set->run;
    struct past *past;
    for (const struct set_download *at = set->downloads; at < set->downloads + run->feed->set->count; at++) {
        if (!at->is_new) continue;
        input_print_notes(run->convert.importer, at->list->name, &at->reading.reports);
        tally_add_reports(&run->tally, &at->reading.reports);
    }
    TRY(set_find_result(set));
    run->outcome->support = set_result_support(&set->result, &set->judge);
    TRY(set_submit(set));
    /* Without a new result, the next run still knows what it may retract. */
    if (run->convert.is_dry || (run->convert.replaces && !set_may_replace(set))) return STATUS_OK;
    struct text text = set_result_text(&set->result, &set->judge);
    struct slice lines = slice_of(text.data, text.bytes);
    enum status status = convert_open_past(&run->convert, &past);
    if (status == STATUS_OK) {
        list_copies_save_result(past, run->feed->identity, lines, convert_digest(lines) != set->last.digest,
                                set->judge.now_s);
        set_save_bookmark(set, past);
        past_keep(past);
        past_close(past);
    }
    text_free(&text);
    return status;
}

/* The run. */

static json_t *set_json_text(const char *text) {
    if (text[0] == '\0') return NULL;
    json_t *json = json_string(text);
    return json != NULL ? json : json_string("the cause is not in UTF-8; run it without --json");
}

static void set_note_lists(const struct set_run *set) {
    struct feed_run *run = set->run;
    run->lists = json_array();
    for (uint32_t i = 0; i < run->feed->set->count; i++) {
        const struct set_download *download = &set->downloads[i];
        const struct set_list_state *state = &download->copy.state;
        bool counts = set_download_counts(download, set->now_s);
        run->outcome->lists[run->outcome->lists_count] = *state;
        memcpy(run->outcome->lists[run->outcome->lists_count++].name, download->list->name, sizeof state->name);
        MUST(json_array_append_new(
            run->lists, json_pack("{s:s, s:I, s:b, s:b, s:o?, s:o*}", "name", download->list->name, "entries",
                                  (json_int_t)state->entries, "counts", counts, "asked", download->is_asked,
                                  "failure", set_json_text(state->failure), "notice", set_json_text(state->notice))));
        if (state->failure[0] == '\0' || run->convert.importer->is_json) continue;
        if (counts)
            importer_note(run->convert.importer, "%s: %s; its last good copy counts for another %" PRIu64 " h",
                          download->list->name, state->failure,
                          (state->success_s + LIST_SET_COPY_S - set->now_s + 3599) / 3600);
        else
            importer_note(run->convert.importer, "%s: %s; it does not count", download->list->name, state->failure);
    }
}

static bool set_needs_network(const struct set_run *set) {
    for (const struct set_download *at = set->downloads; at < set->downloads + set->run->feed->set->count; at++)
        if (at->is_asked && client_is_url(at->list->place)) return true;
    return false;
}

static bool set_follow(struct set_run *set) {
    struct feed_run *run = set->run;
    struct past *past;
    if (set_ask_allowed(set) != STATUS_OK || convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    bool is_planned = set_download_plan(run, past, set->downloads, set->now_s);
    if (is_planned) set_take_stock(set);
    bool is_idle = is_planned && set_is_idle(set, past);
    past_close(past);
    run->outcome->needs_network = is_planned && run->feed->is_offline && set_needs_network(set);
    if (!is_planned || run->outcome->needs_network) return false;
    if (!is_idle && !set_download_all(run, set->downloads, set->now_s)) return false;
    set_take_stock(set);
    set_note_lists(set);
    if (!is_idle && set_update(set) != STATUS_OK) {
        run->failure.status = STATUS_OK;
        return false;
    }
    run->pages = !set->is_withheld;
    return !set->is_withheld;
}

static void set_free_run(struct set_run *set) {
    for (uint32_t i = 0; i < set->run->feed->set->count; i++) set_download_free(&set->downloads[i]);
    for (uint32_t i = 0; i < SET_PASSES; i++) text_pages_free(&set->subjects[i]);
    for (size_t i = 0; i < set->contents.count; i++) free(set->content_of[i]);
    free(set->content_of);
    dictionary_free(&set->contents);
    set_result_free(&set->result);
    set_result_free(&set->last);
    allowlist_free(&set->allowed);
    free(set);
}

static bool feed_set_read(struct feed_run *run) {
    const struct list_set *lists = run->feed->set;
    if (lists->unreadable != NULL) return feed_fail(&run->failure, STATUS_IO, "%s", lists->unreadable);
    if (run->convert.model->hypotheses_count != 2)
        return feed_fail(&run->failure, STATUS_WRONG_HYPOTHESES, "lists need a model with two hypotheses");
    struct set_run *set = calloc(1, sizeof *set);
    CHECK(set != NULL);
    set->run = run;
    set->now_s = (uint64_t)time(NULL);
    bool is_done = set_follow(set), is_short = set->is_withheld && run->failure.status == STATUS_UNAVAILABLE;
    set_free_run(set);
    /* A slip may be why too few lists can be used. */
    if (lists->slips == 0 || (!is_done && !is_short)) return is_done;
    run->outcome->has_worked = is_done;
    return feed_fail(&run->failure, lists->has_bad_syntax ? STATUS_BAD_FORMAT : STATUS_USAGE, "%s; %s%s", lists->slip,
                     lists->slips > 1 ? "there are more mistakes, and " : "",
                     is_done ? "the rest of the set goes on" : "nothing new is reported");
}

const struct feed_protocol feed_set = {.read = feed_set_read};
