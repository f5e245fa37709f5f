/* Retracts what a full read did not find (feeds/feed/feed_run.h). Servers don't announce what they delete for good.
 *
 * A report may also have been missed because pages shifted, or lie before --since, so the server is asked for it by
 * name first. The bookmark's "checked" is the last id that was. */
#include <inttypes.h>
#include <time.h>

#include "feeds/feed/feed_run.h"
#include "feeds/store/mirror.h"
#include "feeds/submit/source.h"

/* So few may well vanish together. */
enum { SWEEP_PORTION = 4096 };

static json_t *sweep_next(struct past *past, const struct feed_run *run, const char *after, size_t most,
                          char ret_last[OBSERVATION_BYTES_MAX + 1]) {
    json_t *missing = served_missing(past, run->feed->identity, after, most, time(NULL));
    for (void *at = json_object_iter(missing); at != NULL; at = json_object_iter_next(missing, at))
        (void)snprintf(ret_last, OBSERVATION_BYTES_MAX + 1, "%s", json_object_iter_key(at));
    return missing;
}

/* Stamps those of the missing reports that the server still has. */
static bool sweep_check_some(struct feed_run *run, const struct feed_search *search, json_t *missing) {
    struct past *past = NULL;
    json_t *names = json_object(), *found = json_object();
    for (void *at = json_object_iter(missing); at != NULL; at = json_object_iter_next(missing, at))
        (void)json_object_set_new(
            names, json_string_value(json_array_get(json_object_iter_value(at), search->is_by_about)), json_null());
    run->found = found;
    run->is_found_partial = false;
    bool is_done = feed_look_up(run, names, search->most, search->look_for) &&
                   convert_open_past(&run->convert, &past) == STATUS_OK;
    /* Without an answer, only a read from the very beginning shows that something is gone. */
    bool is_trusted = run->is_found_partial && run->start_s > 0;
    for (void *at = json_object_iter(missing); at != NULL && is_done; at = json_object_iter_next(missing, at))
        if (is_trusted || json_object_get(found, json_object_iter_key(at)) != NULL)
            served_note(past, &run->convert.place, slice_of_text(json_object_iter_key(at)), time(NULL));
    if (is_done) past_keep(past);
    past_close(past);
    json_decref(names);
    json_decref(found);
    return is_done;
}

static bool sweep_check(struct feed_run *run, const struct feed_search *search) {
    for (;;) {
        char last[OBSERVATION_BYTES_MAX + 1] = "";
        struct past *past;
        if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
        json_t *missing = sweep_next(past, run, reply_text(run->bookmark, "checked", ""), search->most, last);
        past_close(past);
        bool is_done = last[0] == '\0' || (sweep_check_some(run, search, missing) &&
                                           feed_save(run, json_pack("{s:s}", "checked", last)));
        json_decref(missing);
        if (!is_done || last[0] == '\0') return is_done;
    }
}

/* Each portion is settled by itself, so that memory does not grow with the feed. */
static bool sweep_remove(struct feed_run *run) {
    for (char last[OBSERVATION_BYTES_MAX + 1] = "";;) {
        struct past *past;
        if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
        json_t *missing = sweep_next(past, run, last, SWEEP_PORTION, last);
        size_t count = json_object_size(missing);
        for (void *at = json_object_iter(missing); at != NULL; at = json_object_iter_next(missing, at)) {
            mirror_vanish(past, slice_of_text(json_object_iter_key(at)));
            served_forget(past, run->feed->identity, slice_of_text(json_object_iter_key(at)));
        }
        json_decref(missing);
        past_keep(past);
        past_close(past);
        run->tally.counts[TALLY_VANISHED] += count;
        if (count == 0) return true;
        if (!feed_settle(run)) return false;
    }
}

bool feed_sweep(struct feed_run *run, const struct feed_search *search) {
    struct past *past;
    if (run->convert.is_dry || run->feed->keeps_vanished || feed_is_baffled(run)) return true;
    if (search != NULL && !sweep_check(run, search)) return false;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    struct served_counts counts = served_count(past, run->feed->identity, time(NULL));
    past_close(past);
    if (counts.missing <= SOURCE_UNGUARDED_MAX || run->convert.forces ||
        100 * counts.missing <= SOURCE_RETRACTED_PERCENT_MAX * counts.all)
        return counts.missing == 0 || sweep_remove(run);
    importer_note(run->convert.importer,
                  "%" PRIu64 " of %" PRIu64 " reports are no longer on the server, and were not retracted; "
                  "if that is right, run once with --rescan 0 --force",
                  counts.missing, counts.all);
    return true;
}

/* Without its parts all is missing, and without its bookmark the feed would start afresh. */
bool feed_sweep_all(struct feed_run *run) {
    struct past *past;
    if (convert_open_past(&run->convert, &past) != STATUS_OK) return false;
    served_keep_parts(past, run->feed->identity, NULL);
    past_set_bookmark(past, run->feed->key, "");
    past_keep(past);
    past_close(past);
    return sweep_remove(run) && feed_settle(run);
}
