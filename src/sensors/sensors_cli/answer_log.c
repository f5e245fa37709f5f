#include "sensors_cli/answer_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/check.h"
#include "base/num.h"

/* Reading. */

static enum status answer_log_take(struct answer_log *log, struct input *input, bool may_have_subjects) {
    struct datalog *own = &log->options.log;
    const enum status status = datalog_read_truths(own, input, may_have_subjects);
    if (status == STATUS_NOT_FOUND && may_have_subjects) return STATUS_OK;
    TRY(status);
    log->is_by_time = true;
    log->assets = calloc(own->assets.count + 1, sizeof *log->assets);
    CHECK(log->assets != NULL);
    TRY(datalog_settle(own));
    TRY(datalog_options_conclude(&log->options));
    if (truths_end_us(&own->dataset->truths) > 0) return STATUS_OK;
    return importer_fail(
        own->importer, STATUS_NOT_FOUND,
        "%s answers no period; an interval must cover more than half of one, unless --otherwise makes it an event",
        input->name);
}

static bool answer_log_names_subjects(const struct invocation *invocation) {
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (strncasecmp(invocation->repeats[i].value, "subject=", strlen("subject=")) == 0) return true;
    return false;
}

int answer_log_read(struct engine_run *run, uint32_t first_guide, const json_t *topic, struct input *input,
                    struct answer_log *log) {
    const json_t *names = json_object_get(topic, "hypotheses");
    const char *hypotheses[TRACK_HYPOTHESES_MAX], *option = datalog_options_given(run->invocation);
    const struct datalog_terms terms = {
        {(uint32_t)reply_whole(topic, "period"), (uint32_t)reply_whole(topic, "period_offset")},
        (uint32_t)json_array_size(names),
        hypotheses};
    for (uint32_t h = 0; h < terms.hypotheses_count; h++) hypotheses[h] = json_string_value(json_array_get(names, h));
    if (terms.period.length_s == 0 || answer_log_names_subjects(run->invocation))
        return option == NULL
                   ? COMMAND_DONE
                   : command_misuse(run->invocation, "--%s is for answers by time, in a topic with a period", option);
    int code = datalog_options_read(run->invocation, first_guide, terms.period, &log->options);
    if (code == COMMAND_DONE) code = datalog_options_open(run->invocation, &run->importer, terms, &log->options);
    return code == COMMAND_DONE ? engine_exit(run, answer_log_take(log, input, option == NULL)) : code;
}

void answer_log_free(struct answer_log *log) {
    datalog_free(&log->options.log);
    free(log->assets);
}

/* Answers. */

static void answer_log_add(const struct answer_log *log, struct answering *answering, struct slice subject,
                           int32_t truth) {
    const char *name = truth >= 0                          ? log->options.log.hypotheses.texts[truth]
                       : truth == CREDIMUS_BACKTEST_OUTAGE ? TRUTH_OUTAGE_WORD
                                                           : NULL;
    answering_add(answering, 0, subject, name != NULL ? slice_of_text(name) : slice_of(NULL, 0));
}

/* Against others' answer, a file speaks only of its own time. Otherwise this month's log would call last month's faults the usual state. */
static bool answer_log_knows(const struct answer_log *log, uint64_t start_us, struct truths_piece piece) {
    const struct timeline *truths = &log->options.log.dataset->truths;
    return piece.truth != CREDIMUS_NO_ANSWER &&
           (log->options.since_us > 0 || (truths->count > 0 && start_us >= truths->pieces[0].start_us));
}

/* False if it is no period that the file reaches. A piece that the file itself has comes with its `known_us`. */
static bool answer_log_find(struct answer_log *log, const json_t *due, struct truths_piece *ret_piece) {
    const struct slice subject = answering_due_subject(due);
    const struct datalog *own = &log->options.log;
    const struct timeline *truths = &own->dataset->truths;
    struct slice asset;
    uint64_t start_us;
    if (period_subject_split(subject, &asset, &start_us) != STATUS_OK || start_us >= truths_end_us(truths) ||
        start_us < log->options.since_us)
        return false;
    const struct dictionary_entry *known = dictionary_find(&own->assets.places, asset);
    const uint32_t number = known != NULL ? known->value - 1 : own->assets.count;
    *ret_piece = truths_look_up(truths, start_us, number);
    if (json_is_true(json_object_get(due, "answered")) && !answer_log_knows(log, start_us, *ret_piece)) return false;
    if (known == NULL)
        (void)snprintf(log->stranger, sizeof log->stranger, "%.*s", (int)asset.bytes, (const char *)asset.data);
    log->assets[number].is_due = true;
    log->first_us = log->first_us > 0 ? num_min_u64(log->first_us, start_us) : start_us;
    log->last_us = num_max_u64(log->last_us, start_us);
    log->assets[number].was_last_due |=
        ret_piece->known_us > 0 && start_us + period_length_us(truths_period(truths)) == truths_end_us(truths);
    if (ret_piece->truth == CREDIMUS_NO_ANSWER && log->gaps++ == 0)
        (void)snprintf(log->first_gap, sizeof log->first_gap, "%.*s", (int)subject.bytes, (const char *)subject.data);
    return true;
}

void answer_log_add_due(struct answer_log *log, struct answering *answering, const json_t *due) {
    struct truths_piece piece;
    if (answer_log_find(log, due, &piece)) answer_log_add(log, answering, answering_due_subject(due), piece.truth);
}

struct answer_log_visit {
    struct answer_log *log;
    struct answering *answering;
};

static void answer_log_add_unnamed(void *context, json_t *due) {
    const struct answer_log_visit *visit = context;
    struct truths_piece piece;
    if (answer_log_find(visit->log, due, &piece) && piece.known_us == 0 && piece.truth != CREDIMUS_NO_ANSWER)
        answer_log_add(visit->log, visit->answering, answering_due_subject(due), piece.truth);
}

/* --wait abstains on a gap, and --gaps outage may come later. It never replaces a truth that this checker has given. */
static void answer_log_add_abstained(void *context, json_t *due) {
    if (json_is_true(json_object_get(due, "abstained"))) answer_log_add_unnamed(context, due);
}

enum status answer_log_add_all(struct answer_log *log, struct answering *answering) {
    const struct datalog *own = &log->options.log;
    const struct timeline *truths = &own->dataset->truths;
    for (const struct truths_piece *it = truths->pieces; it < truths->pieces + truths->count; it++) {
        char subject[SUBJECT_BYTES_MAX];
        struct writer writer = writer_of(subject, sizeof subject);
        period_subject_put(&writer, slice_of_text(own->assets.texts[it->asset]), it->start_us);
        if (it->start_us >= log->options.since_us) answer_log_add(log, answering, writer_slice(&writer), it->truth);
    }
    struct answer_log_visit visit = {log, answering};
    TRY(answering_each_due(own->importer, answering->topic, false, answer_log_add_unnamed, &visit));
    if (!truths->terms.gaps_are_outages) return STATUS_OK;
    return answering_each_due(own->importer, answering->topic, true, answer_log_add_abstained, &visit);
}

/* Only while some due asset has no event, since otherwise none can be the one that was meant. */
enum status answer_log_check_assets(const struct answer_log *log) {
    const struct datalog *own = &log->options.log;
    const struct timeline *truths = &own->dataset->truths;
    for (const struct truths_piece *it = truths->pieces;
         it < truths->pieces + truths->count && log->assets[own->assets.count].is_due; it++)
        if (!log->assets[it->asset].is_due && it->start_us >= log->first_us && it->start_us <= log->last_us)
            return datalog_judge_stranger(own, own->assets.texts[it->asset], log->stranger);
    return STATUS_OK;
}

enum status answer_log_has_ended(const struct answer_log *log, const char *topic, bool *ret_has_ended,
                                 bool *ret_is_complete) {
    const struct datalog *own = &log->options.log;
    const struct timeline *truths = &own->dataset->truths;
    const uint64_t last_us = truths_end_us(truths) - period_length_us(truths_period(truths));
    char path[128];
    struct reply reply;
    struct slice asset;
    uint64_t start_us = 0;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/cases?limit=1", topic);
    TRY(importer_get(own->importer, path, &reply));
    const char *newest = reply_text(json_array_get(json_object_get(reply.json, "cases"), 0), "subject", "");
    *ret_has_ended =
        period_subject_split(slice_of_text(newest), &asset, &start_us) == STATUS_OK && start_us >= last_us;
    reply_free(&reply);
    *ret_is_complete = *ret_has_ended && truths->terms.until_us == 0;
    for (size_t at = truths->count; at-- > 0 && truths->pieces[at].start_us == last_us;)
        *ret_is_complete &= log->assets[truths->pieces[at].asset].was_last_due;
    return STATUS_OK;
}

void answer_log_note_gaps(const struct answer_log *log) {
    if (log->gaps > 0)
        importer_note(log->options.log.importer,
                      "the file has no truth for %" PRIu64
                      " due question%s, such as %s; if the reference was down then, --gaps outage says so",
                      log->gaps, log->gaps == 1 ? "" : "s", log->first_gap);
}
