/* Telling (feeds/submit/telling.h). */
#include "feeds/submit/telling.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "client/submission.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "reader/evidence/upload.h"
#include "subject/subject.h"
#include "text/array.h"
#include "text/fields.h"
#include "text/text.h"

enum {
    NATS_SCALE = 9,
    TELLING_CONTENT_BYTES = 1023,
    /* Escaping makes at most six bytes of one, and a number takes fewer than 32. */
    TELLING_LINE_BYTES =
        6 * (TOPIC_NAME_BYTES_MAX + SUBJECT_BYTES_MAX + OBSERVATION_BYTES_MAX + TELLING_CONTENT_BYTES) +
        32 * HYPOTHESES_MAX + 512,
    REVISIONS_MAX = 10000,
    ASK_TRIES = 20,
    /* A feed that changes its ids would fill the ledger with repetitions that weigh next to nothing. */
    REISSUES_MAX = 8,
};

#define TELLING_ANY_PLACE UINT64_MAX

/* The placeholder id for a subject that has no question yet. */
static const char nobody[] = "00000000000000000000000000000000";

void telling_free(struct telling *telling) {
    free(telling->list);
    free(telling->taken);
    free(telling->firsts);
}

/* Weights. */

static uint64_t telling_hash_prefix(struct sha256 *sha256) {
    struct hash hash;
    uint64_t number = 0;
    sha256_end(sha256, &hash);
    for (int i = 0; i < 8; i++) number = number << 8 | hash.bytes[i];
    return number;
}

static void telling_add_number(struct sha256 *sha256, uint64_t number) {
    uint8_t bytes[8];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u64(&writer, number);
    sha256_add(sha256, bytes, sizeof bytes);
}

/* A voice is a source and a kind of report; its repetitions count less and less. */
static uint64_t telling_hash_voice(const struct telling *telling, const struct report *report) {
    struct sha256 sha256;
    struct slice source = reports_text(telling->reports, report->source);
    sha256_begin(&sha256);
    telling_add_number(&sha256, (uint64_t)report->kind);
    sha256_add(&sha256, source.data, source.bytes);
    return telling_hash_prefix(&sha256);
}

static bool telling_is_same_source(const struct report *a, const struct report *b) {
    return a->source.at == b->source.at && a->source.bytes == b->source.bytes;
}

static bool telling_weigh_alike(const struct report *a, const struct report *b) {
    return a->kind == b->kind && a->confidence == b->confidence && a->count == b->count && a->before == b->before &&
           a->is_exception == b->is_exception && telling_is_same_source(a, b);
}

/* Valid until the next call. */
static const struct telling_weight *telling_weigh(const struct telling *telling, const struct report *report) {
    struct telling_weight *last = telling->last;
    if (last->report.count > 0 && telling_weigh_alike(&last->report, report)) return last;
    *last = (struct telling_weight){.report = *report, .voice = telling_hash_voice(telling, report)};
    last->status = model_weigh(telling->model, telling->reports, report, last->quanta, &last->count);
    return last;
}

static uint64_t voice_of(const struct telling *telling, const struct report *report) {
    const struct report *last = &telling->last->report;
    bool is_known = last->count > 0 && last->kind == report->kind && telling_is_same_source(last, report);
    return is_known ? telling->last->voice : telling_hash_voice(telling, report);
}

/* Whether the report is evidence. A withdrawal with a uniform row in the model only retracts. */
static bool telling_speaks(const struct telling *telling, const struct report *report) {
    if (report->is_withdrawn || report->kind != REPORT_REVOKED) return !report->is_withdrawn;
    const struct telling_weight *weight = telling_weigh(telling, report);
    for (uint32_t i = 0; i < weight->count; i++)
        if (weight->quanta[i] != 0) return true;
    return false;
}

static enum status refuse_weight(const struct telling *telling, const struct report *report, enum status status) {
    struct slice source = reports_text(telling->reports, report->source);
    struct importer *importer = telling->delivery.importer;
    if (status == STATUS_NOT_FOUND)
        return importer_fail(importer, STATUS_MISSING,
                             "%s:%llu: the model has no row for \"%s\"; nothing was submitted", telling->file,
                             (unsigned long long)report->line, report_kind_name(report->kind));
    return importer_fail(importer, status,
                         "%s:%llu: \"%s\" by %.*s, %llu times: %s; "
                         "use a larger \"repeat\" or milder probabilities in the model; nothing was submitted",
                         telling->file, (unsigned long long)report->line, report_kind_name(report->kind),
                         (int)source.bytes, (const char *)source.data, (unsigned long long)report->count,
                         status_text(status));
}

enum status telling_check(const struct telling *telling) {
    for (uint32_t i = 0; i < telling->reports->count; i++) {
        const struct report *report = &telling->reports->list[i];
        bool needs_row = report->kind != REPORT_REVOKED;
        enum status status = report->is_withdrawn ? STATUS_OK : telling_weigh(telling, report)->status;
        if (status != STATUS_OK && (needs_row || status != STATUS_NOT_FOUND))
            return refuse_weight(telling, report, status);
    }
    return STATUS_OK;
}

/* What was told. */

static struct destination_end telling_end(const struct telling *telling, const struct dossier *dossier,
                                          const struct report *report) {
    if (!dossier->is_in_topic) return (struct destination_end){0};
    return destination_end_of(telling->dossiers->destination, reports_end_us(telling->reports, report),
                              telling->now_s);
}

/* Whether its time is too long ago for the topic. */
static bool telling_is_old(const struct telling *telling, const struct dossier *dossier,
                           const struct report *report) {
    const struct destination *destination = telling->dossiers->destination;
    return dossier->is_in_topic && destination->has_ends && report->at_us > 0 &&
           (int64_t)(report->at_us / 1000000) + destination->lifetime_s <= telling->now_s;
}

/* A line of a log is history. A list's entry or a platform's object stands as long as its source serves it. */
static bool telling_is_logged(const struct report *report) {
    return report->object.bytes == 0 && report_kind_channel(report->kind) == CHANNEL_SIGHTING;
}

/* Covers the report's content, and its weight as a first report. */
static uint64_t telling_digest_of(const struct telling *telling, const struct report *report,
                                  struct destination_end end) {
    struct sha256 sha256;
    struct report alone = *report;
    alone.before = 0;
    sha256_begin(&sha256);
    telling_add_number(&sha256, voice_of(telling, report));
    telling_add_number(&sha256, telling_speaks(telling, report));
    telling_add_number(&sha256, report->count);
    telling_add_number(&sha256, report->confidence);
    const struct telling_weight *weight = telling_speaks(telling, report) ? telling_weigh(telling, &alone) : NULL;
    for (uint32_t i = 0; weight != NULL && i < weight->count; i++)
        telling_add_number(&sha256, (uint64_t)weight->quanta[i]);
    /* Without marks, it is what earlier releases have stored. */
    const uint64_t marks[] = {report->reach, end.until_us, end.for_s};
    for (size_t i = 0; i < 3 && (marks[0] | marks[1] | marks[2]) != 0; i++) telling_add_number(&sha256, marks[i]);
    return telling_hash_prefix(&sha256);
}

bool telling_says_something(const struct telling *telling, const struct dossier *dossier) {
    for (uint32_t i = dossier->from; i < dossier->to; i++)
        if (telling_speaks(telling, &telling->reports->list[i])) return true;
    return false;
}

/* Planning. */

static void take_back(struct telling *telling, const char *question, struct slice id, uint32_t revision,
                      uint32_t item) {
    if (telling->taken_count == telling->taken_capacity) {
        telling->taken_capacity = 2 * telling->taken_capacity + 64;
        telling->taken = realloc(telling->taken, telling->taken_capacity * sizeof *telling->taken);
        CHECK(telling->taken != NULL);
    }
    struct telling_taken *taken = &telling->taken[telling->taken_count++];
    (void)snprintf(taken->question, sizeof taken->question, "%.32s", question);
    past_name_revision(id, revision, taken->observation);
    taken->item = item;
}

static void add_item(struct telling *telling, struct telling_item item) {
    if (telling->count == telling->capacity) {
        telling->capacity = 2 * telling->capacity + 256;
        telling->list = realloc(telling->list, telling->capacity * sizeof *telling->list);
        CHECK(telling->list != NULL);
    }
    telling->list[telling->count++] = item;
}

/* Retracts the report if it stands on the question. */
static void telling_leave(struct telling *telling, const char *question, struct slice id) {
    struct past_report there;
    if (!past_find(telling->past, question, id, &there) || !there.is_told) return;
    take_back(telling, question, id, there.revision, UINT32_MAX);
    past_unsay(telling->past, question, id);
}

/* The source has changed the report's subject, so it no longer applies to the old one. */
static void leave_elsewhere(struct telling *telling, struct slice subject, const char *question, struct slice id) {
    char other[QUESTION_TEXT_BYTES];
    while (past_find_elsewhere(telling->past, id, subject, question, other)) telling_leave(telling, other, id);
}

/* A row of a table has no id in common with the rows that it revokes: they are all that its source has published on
 * the subject, except in this file. */
static void telling_revoke_rows(struct telling *telling, const struct dossier *dossier, const char *question,
                                struct report revocation) {
    char id[OBSERVATION_BYTES_MAX + 1] = "";
    struct past_report there;
    if (revocation.is_withdrawn || !telling->is_free) return;
    revocation.kind = REPORT_PUBLISHED;
    while (past_next_told(telling->past, question, id, &there)) {
        bool stays = there.voice != voice_of(telling, &revocation);
        for (uint32_t i = dossier->from; i < dossier->to && !stays; i++)
            stays = slice_equal(slice_of_text(id), reports_text(telling->reports, telling->reports->list[i].id));
        if (!stays) telling_leave(telling, question, slice_of_text(id));
    }
}

/* Outside topics the member can't say what it has reported. So a withdrawn report of which nothing is known, perhaps
 * because imports.db was lost, is retracted on the off chance. */
static void telling_adopt(const struct telling *telling, const struct dossier *dossier, const struct report *report) {
    struct slice id = reports_text(telling->reports, report->id);
    struct past_report there;
    if (dossier->is_in_topic || dossier->is_new || (report->object.bytes == 0 && !report->is_moved)) return;
    if (report->is_doubted || !past_find(telling->past, dossier->question, id, &there) ||
        there.again_s == PAST_DOUBTED)
        past_adopt(telling->past, dossier->question, id);
}

/* How many repetitions come before it. A report that is renewed keeps its place, and so its weight. */
static uint64_t telling_place(const struct telling *telling, const char *question, const struct past_report *before,
                              const struct past_report *now) {
    bool is_counted = before->is_told && before->voice == now->voice;
    if (is_counted && before->count == now->count && before->before != UINT64_MAX) return before->before;
    return past_heard(telling->past, question, now->voice) - (is_counted ? before->count : 0);
}

static bool telling_is_reissue(const struct telling *telling, const char *question, const struct report *report) {
    return telling->is_page && report_kind_channel(report->kind) == CHANNEL_PUBLICATION &&
           past_heard(telling->past, question, voice_of(telling, report)) >= REISSUES_MAX;
}

static bool telling_is_rows(const struct telling *telling) { return strcmp(telling->format, "csv") == 0; }

/* Only a report that its source has just sent is renewed. */
static bool telling_is_current(const struct telling *telling, const struct dossier *dossier,
                               const struct report *report, const struct past_report *before) {
    if (report->is_doubted && dossier->replaces && before->is_told) return false;
    if (report->is_exception && telling->has_new_covers) return false;
    return report->is_recalled || before->again_s > telling->now_s;
}

static void telling_note(struct telling *telling, const struct dossier *dossier, const char *question,
                         struct slice id, const struct past_report *report) {
    if (!dossier->is_first) {
        past_note(telling->past, question, id, report);
        return;
    }
    telling->firsts = array_extended(telling->firsts, telling->firsts_count, sizeof *telling->firsts);
    telling->firsts[telling->firsts_count++] = (struct past_first){dossier->question, dossier->subject, *report};
}

static void telling_note_firsts(struct telling *telling) {
    past_note_firsts(telling->past, slice_of_text(REPORT_LISTED), telling->dossiers->destination->height,
                     telling->firsts, telling->firsts_count);
    telling->firsts_count = 0;
}

/* `place` is how many repetitions come before it, or TELLING_ANY_PLACE. Returns whether it stands afterwards. */
static bool plan_report(struct telling *telling, uint32_t dossier_index, uint32_t index, const char *question,
                        uint64_t place) {
    const struct dossier *dossier = &telling->dossiers->list[dossier_index];
    struct report *report = &telling->reports->list[index];
    struct slice id = reports_text(telling->reports, report->id);
    struct past_report before = {.is_told = false};
    struct destination_end end = telling_end(telling, dossier, report);
    struct past_report now = {.digest = telling_digest_of(telling, report, end),
                              .voice = voice_of(telling, report),
                              .count = report->count,
                              .is_told = telling_speaks(telling, report)};
    bool is_repeated = !dossier->is_first && past_find(telling->past, question, id, &before);
    bool is_same =
        is_repeated && before.digest == now.digest && (place == TELLING_ANY_PLACE || place == before.before);
    bool is_known = is_same && telling_is_current(telling, dossier, report, &before);
    if (is_known || (now.is_told && telling_is_old(telling, dossier, report) && telling_is_logged(report))) {
        telling->tally.counts[is_known ? TALLY_KNOWN : TALLY_OUTDATED] += report_is_counted(report);
        return before.is_told;
    }
    /* A row of a table is named after its source and time, which rows about other subjects share. */
    if (telling->is_free && !telling_is_rows(telling))
        leave_elsewhere(telling, now.is_told ? dossier->subject : slice_of_text(""), question, id);
    report->before = now.before =
        place != TELLING_ANY_PLACE ? place : telling_place(telling, question, &before, &now);
    if (!is_repeated && now.is_told && telling_is_reissue(telling, question, report)) {
        telling->tally.counts[TALLY_REISSUED] += report_is_counted(report);
        return false;
    }
    /* What may be lost is sent under its old name, by which the member knows a duplicate. */
    bool may_be_lost = is_repeated && before.is_told && before.again_s == PAST_DOUBTED;
    bool is_replaced = (dossier->replaces || (is_same && may_be_lost)) && now.is_told;
    if (may_be_lost && before.revision > 0) take_back(telling, question, id, before.revision - 1, UINT32_MAX);
    if (before.is_told && !is_replaced)
        take_back(telling, question, id, before.revision, now.is_told ? telling->count : UINT32_MAX);
    now.revision = is_repeated ? before.revision + (now.is_told && !is_replaced ? 1 : 0) : 0;
    past_set_times(&now, telling->now_s, now.is_told ? dossier->lifetime_s : 0);
    if (now.is_told && end.for_s > 0) past_set_times(&now, telling->now_s, (int64_t)end.for_s);
    if (is_repeated || now.is_told) telling_note(telling, dossier, question, id, &now);
    if (now.is_told) add_item(telling, (struct telling_item){dossier_index, index, now.revision, false});
    telling->tally.counts[TALLY_REPLACED] += is_replaced && before.is_told && !is_same;
    telling->tally.counts[TALLY_RENEWED] += now.is_told && is_same;
    telling->tally.counts[TALLY_APART] += now.is_told && dossier_is_apart(telling->dossiers, dossier);
    telling->tally.counts[TALLY_OWN_TERMS] += now.is_told && dossier->has_other_terms;
    return now.is_told;
}

/* Whether repetitions can be weighed anew in their order of time: the question replaces reports, and the mirror has
 * brought all that were told. */
static bool telling_may_reorder(const struct telling *telling, const struct dossier *dossier) {
    return dossier->replaces && !telling_is_rows(telling);
}

/* First goes what no longer counts for its voice, so that the others can close the gap. */
static void telling_plan_leavers(struct telling *telling, uint32_t dossier_index, const char *question) {
    const struct dossier *dossier = &telling->dossiers->list[dossier_index];
    for (uint32_t r = dossier->from; r < dossier->to; r++) {
        const struct report *report = &telling->reports->list[r];
        struct slice id = reports_text(telling->reports, report->id);
        struct past_report there;
        /* A withheld row only leaves the topic: where else it stands, it was shared on purpose. */
        if ((report->is_moved && !telling->is_free) || report->marking > telling->reports->widest) continue;
        if (telling_is_rows(telling) && report->kind == REPORT_REVOKED)
            telling_revoke_rows(telling, dossier, question, *report);
        if (!telling_speaks(telling, report)) {
            telling_adopt(telling, dossier, report);
            if (report->is_moved)
                telling_leave(telling, question, id);
            else
                (void)plan_report(telling, dossier_index, r, question, TELLING_ANY_PLACE);
        } else if (dossier->to - dossier->from > 1 && telling_may_reorder(telling, dossier) &&
                   past_find(telling->past, question, id, &there) && there.voice != voice_of(telling, report)) {
            there.count = 0;
            past_note(telling->past, question, id, &there);
        }
    }
}

/* Plans the reports of the voice that begins at `from`, and returns the index after them. */
static uint32_t telling_plan_voice(struct telling *telling, uint32_t dossier_index, uint32_t from,
                                   const char *question) {
    const struct dossier *dossier = &telling->dossiers->list[dossier_index];
    const struct reports *reports = telling->reports;
    uint64_t voice = voice_of(telling, &reports->list[from]);
    bool may_reorder = telling_may_reorder(telling, dossier);
    uint64_t others = may_reorder ? past_heard(telling->past, question, voice) : 0;
    uint32_t to = from;
    for (; to < dossier->to && (to == from || voice_of(telling, &reports->list[to]) == voice); to++) {
        struct past_report there;
        if (others > 0 && !reports->list[to].is_moved &&
            past_find(telling->past, question, reports_text(reports, reports->list[to].id), &there) &&
            there.is_told && there.voice == voice)
            others -= there.count;
    }
    uint64_t place = dossier->is_first || (may_reorder && others == 0) ? 0 : TELLING_ANY_PLACE;
    for (uint32_t r = from; r < to; r++) {
        bool stands =
            telling_speaks(telling, &reports->list[r]) && plan_report(telling, dossier_index, r, question, place);
        if (stands && place != TELLING_ANY_PLACE) place += reports->list[r].count;
    }
    return to;
}

void telling_plan_leaving(struct telling *telling, json_t *ids) {
    for (void *at = json_object_iter(ids); at != NULL; at = json_object_iter_next(ids, at))
        leave_elsewhere(telling, slice_of_text(""), "", slice_of_text(json_object_iter_key(at)));
}

/* A report may stand somewhere although its subject has no question for it now. */
static void telling_plan_homeless(struct telling *telling, const struct dossier *dossier) {
    for (uint32_t r = dossier->from; r < dossier->to; r++) {
        const struct report *report = &telling->reports->list[r];
        struct slice id = reports_text(telling->reports, report->id);
        /* It may have entered the topic before it was marked, or before there were topics. */
        if (dossier_is_apart(telling->dossiers, dossier)) telling_leave(telling, dossier->subject_id, id);
        if (dossier->is_skipped && report->object.bytes > 0)
            leave_elsewhere(telling, telling_speaks(telling, report) ? dossier->subject : slice_of_text(""), "", id);
    }
}

static void telling_plan_some(struct telling *telling, bool is_new, bool is_exception) {
    for (uint32_t i = 0; i < telling->dossiers->count; i++) {
        const struct dossier *dossier = &telling->dossiers->list[i];
        char key[SUBJECT_BYTES_MAX + 1];
        if (telling->reports->list[dossier->from].is_exception != is_exception) continue;
        if (!is_new) telling_plan_homeless(telling, dossier);
        if (dossier->is_skipped || dossier->is_new != is_new) continue;
        /* A dry run has no question yet, only what it would be about. */
        if (dossier->question[0] == '\0')
            (void)snprintf(key, sizeof key, "%.*s", (int)dossier->subject.bytes, (const char *)dossier->subject.data);
        const char *question = dossier->question[0] != '\0' ? dossier->question : key;
        if (telling->is_free && !dossier->is_in_topic) past_set_question(telling->past, dossier->subject, question);
        telling_plan_leavers(telling, i, question);
        for (uint32_t r = dossier->from; r < dossier->to;) r = telling_plan_voice(telling, i, r, question);
    }
    telling_note_firsts(telling);
}

/* Exceptions are renewed with any cover, or it would outlast them. */
void telling_plan(struct telling *telling, bool is_new) {
    telling_plan_some(telling, is_new, false);
    if (telling->reports->spared == 0) return;
    for (uint32_t i = 0; i < telling->count; i++)
        telling->has_new_covers |= telling->reports->list[telling->list[i].report].reach != REACH_ITSELF;
    telling_plan_some(telling, is_new, true);
}

/* Lines. */

/* As a JSON string. One that is no UTF-8, perhaps because it was cut, is left empty. */
static void telling_put_string(struct writer *line, struct slice text) {
    uint8_t is_special = false;
    for (size_t i = 0; i < text.bytes; i++)
        is_special |= ((uint8_t)(text.data[i] - ' ') > '~' - ' ') | (text.data[i] == '"') | (text.data[i] == '\\');
    if (!is_special) {
        writer_put_u8(line, '"');
        writer_put(line, text.data, text.bytes);
        writer_put_u8(line, '"');
        return;
    }
    struct text escaped = {0};
    text_put_string(&escaped, utf8_valid(text) ? text : slice_of_text(""));
    CHECK(!escaped.failed);
    writer_put(line, escaped.data, escaped.bytes);
    text_free(&escaped);
}

/* Inlined, so that the length of a literal is known. */
static inline void telling_put(struct writer *line, const char *literal) {
    writer_put(line, literal, strlen(literal));
}

static inline void telling_put_text(struct writer *line, const char *before, struct slice text) {
    telling_put(line, before);
    telling_put_string(line, text);
}

static inline void telling_put_whole(struct writer *line, const char *before, uint64_t number) {
    telling_put(line, before);
    writer_put_decimal(line, number);
}

static void telling_put_loglik(struct writer *line, const struct telling_weight *weight, bool is_reversed) {
    CHECK(weight->status == STATUS_OK);
    telling_put(line, weight->count > 1 ? ",\"loglik\":[\"" : ",\"llr\":\"");
    for (uint32_t i = 0; i < weight->count; i++) {
        if (i > 0) telling_put(line, "\",\"");
        decimal_put(line, is_reversed ? -weight->quanta[i] : weight->quanta[i], NATS_SCALE);
    }
    telling_put(line, weight->count > 1 ? "\"]" : "\"");
}

/* Records how the number was derived, for readers of the ledger. */
static void telling_put_content(const struct telling *telling, struct writer *line, const struct report *report) {
    char text[3 * TELLING_CONTENT_BYTES];
    struct writer writer = writer_of(text, sizeof text);
    struct slice about = reports_text(telling->reports, report->about.bytes > 0 ? report->about : report->subject);
    struct slice source = reports_text(telling->reports, report->source);
    writer_put_text(&writer, telling->format);
    telling_put(&writer, ": ");
    writer_put_text(&writer, report_kind_name(report->kind));
    telling_put_whole(&writer, ", count ", report->count);
    telling_put_whole(&writer, " after ", report->before);
    telling_put_whole(&writer, ", confidence ", report->confidence);
    telling_put(&writer, about.bytes > 0 ? ", of " : ",");
    writer_put(&writer, about.data, num_min_size(about.bytes, TELLING_CONTENT_BYTES));
    telling_put(&writer, " by ");
    writer_put(&writer, source.data, num_min_size(source.bytes, TELLING_CONTENT_BYTES));
    telling_put_text(line, ",\"content\":", slice_of(text, num_min_size(writer.bytes, TELLING_CONTENT_BYTES)));
}

/* What a dry run prints is a file of evidence, which names questions by their ids. */
static void add_line(const struct telling *telling, const struct telling_item *item, bool is_printed,
                     struct upload *upload) {
    char name[OBSERVATION_BYTES_MAX + 1], text[TELLING_LINE_BYTES];
    struct writer writer = writer_of(text, sizeof text), *line = &writer;
    const struct dossier *dossier = &telling->dossiers->list[item->dossier];
    const struct report *report = &telling->reports->list[item->report];
    past_name_revision(reports_text(telling->reports, report->id), item->revision, name);
    struct destination_end end = telling_end(telling, dossier, report);
    bool has_marks = report->reach != REACH_ITSELF || end.until_us > 0 || end.for_s > 0;
    if (dossier->is_in_topic && (!is_printed || has_marks)) {
        telling_put_text(line, "{\"topic\":", slice_of_text(telling->dossiers->destination->topic));
        telling_put_text(line, ",\"subject\":", dossier->subject);
    } else {
        bool has_id = dossier->question[0] != '\0' && !dossier->is_unheard_of;
        telling_put_text(line, "{\"question\":", slice_of_text(has_id ? dossier->question : nobody));
    }
    telling_put_text(line, ",\"observation\":", slice_of_text(name));
    telling_put_loglik(line, telling_weigh(telling, report), dossier->is_reversed);
    telling_put_content(telling, line, report);
    /* The member refuses a time in the future, such as that of an expiration or of a source whose clock is wrong. */
    if (report->at_us > 0 && report->at_us / 1000000 <= (uint64_t)telling->now_s &&
        !telling_is_old(telling, dossier, report))
        telling_put_whole(line, ",\"observed_at\":", report->at_us);
    if (report->reach != REACH_ITSELF)
        telling_put_text(line, ",\"reach\":", slice_of_text(reach_names[report->reach]));
    if (end.until_us > 0) telling_put_whole(line, ",\"until\":", end.until_us);
    if (end.for_s > 0) telling_put_whole(line, ",\"for\":", end.for_s);
    telling_put(line, "}\n");
    CHECK(writer_status(line) == STATUS_OK);
    upload_add_line(upload, writer_slice(line), report->line);
}

/* Writes as many lines as fit in one request, starting at `from`. Returns the index after the last. */
static uint32_t fill_items(const struct telling *telling, uint32_t from, struct upload *ret_upload) {
    *ret_upload = (struct upload){0};
    uint32_t to = from;
    for (; to < telling->count && ret_upload->count < DELIVER_LINES && ret_upload->bytes < DELIVER_BYTES; to++)
        if (!telling->list[to].is_dropped) add_line(telling, &telling->list[to], false, ret_upload);
    return to;
}

/* By id, so that a subject without reports can still be shown for a while. */
static uint32_t fill_taken(const struct telling *telling, uint32_t from, struct upload *ret_upload) {
    *ret_upload = (struct upload){0};
    uint32_t to = from;
    for (; to < telling->taken_count && ret_upload->count < telling->taken_at_once; to++) {
        json_t *line = json_object();
        evidence_set_text(line, "question", telling->taken[to].question);
        evidence_set_text(line, "observation", telling->taken[to].observation);
        upload_add(ret_upload, line, to);
        json_decref(line);
    }
    return to;
}

void telling_print(const struct telling *telling) {
    for (uint32_t i = 0; i < telling->count; i++) {
        struct upload upload = {0};
        if (telling->list[i].is_dropped) continue;
        add_line(telling, &telling->list[i], true, &upload);
        (void)fwrite(upload.text, 1, upload.bytes, stdout);
        upload_free(&upload);
    }
}

/* The dossier whose first item this is, or NULL. */
static const struct dossier *telling_first_of(const struct telling *telling, uint32_t i) {
    return i == 0 || telling->list[i].dossier != telling->list[i - 1].dossier
               ? &telling->dossiers->list[telling->list[i].dossier]
               : NULL;
}

uint32_t telling_sum_up(struct telling *telling) {
    uint64_t *counts = telling->tally.counts;
    uint32_t questions = 0;
    counts[TALLY_RETRACTED] = telling->taken_count;
    for (uint32_t i = 0; i < telling->count; i++) {
        const struct dossier *dossier = telling_first_of(telling, i);
        counts[TALLY_ITEMS] += !telling->list[i].is_dropped;
        counts[TALLY_ASKED] += dossier != NULL && (dossier->is_new || dossier->is_unheard_of);
        questions += dossier != NULL;
    }
    return questions;
}

/* Requests. */

typedef uint32_t filling(const struct telling *telling, uint32_t from, struct upload *ret_upload);

/* Posts one request's worth, starting at `from`. */
static enum status telling_post(struct telling *telling, const char *path, filling *fill, uint32_t from,
                                uint32_t *ret_to, struct reply *ret_reply) {
    struct upload upload;
    *ret_to = fill(telling, from, &upload);
    enum status code = STATUS_OK;
    *ret_reply = (struct reply){.status = 200};
    if (upload.count > 0)
        code = deliver_post(&telling->delivery, path, slice_of(upload.text, upload.bytes), ret_reply);
    upload_free(&upload);
    return code;
}

static bool is_error(const struct reply *reply, enum status status) {
    return strcmp(reply_error(reply), status_name(status)) == 0;
}

static enum status telling_refuse(struct telling *telling, const struct reply *reply, uint64_t line,
                                  const char *more) {
    char place[24] = "";
    deliver_hide(&telling->delivery);
    if (line > 0 && !telling->is_page) (void)snprintf(place, sizeof place, ":%llu", (unsigned long long)line);
    const char *why = deliver_is_taken(reply) ? "the group has not committed the new questions (see: credimus status)"
                                              : reply_detail(reply);
    return importer_fail_as(telling->delivery.importer, reply, "%s%s: %s; %s", telling->file, place, why,
                            telling->is_page ? "the next run resumes from this page" : more);
}

/* The item that the member refused: the n-th of those that were not dropped. */
static uint32_t telling_item_at(const struct telling *telling, uint32_t from, uint64_t n) {
    for (; from < telling->count; from++)
        if (!telling->list[from].is_dropped && n-- == 0) return from;
    return from;
}

/* The member may have reports that imports.db lacks: manual ones, or ones older than the file. */
static void rename_item(struct telling *telling, uint32_t index) {
    struct telling_item *item = &telling->list[index];
    const struct dossier *dossier = &telling->dossiers->list[item->dossier];
    const struct report *report = &telling->reports->list[item->report];
    struct slice id = reports_text(telling->reports, report->id);
    struct past_report now;
    take_back(telling, dossier->question, id, item->revision++, index);
    if (!past_find(telling->past, dossier->question, id, &now)) return;
    now.revision = item->revision;
    past_note(telling->past, dossier->question, id, &now);
}

static enum status try_items(struct telling *telling) {
    for (uint32_t from = 0; from < telling->count;) {
        struct reply reply;
        uint32_t to;
        enum status code = telling_post(telling, "evidence?dry_run=true", fill_items, from, &to, &reply);
        if (code != STATUS_OK) return code;
        uint32_t bad = telling_item_at(telling, from, (uint64_t)reply_whole(reply.json, "index"));
        bool is_taken = deliver_is_taken(&reply);
        bool is_told = !is_taken && bad < to && is_error(&reply, STATUS_DUPLICATE_OBSERVATION) &&
                       telling->list[bad].revision < REVISIONS_MAX;
        /* A decided question, a sealed observation or its own end rejects this item, but not the rest of the file. */
        bool is_late = !is_taken && bad < to && deliver_is_late(reply.json);
        bool is_full = telling->is_page && bad < to && is_error(&reply, STATUS_OVER_TOTAL_LIMIT);
        if (is_told) rename_item(telling, bad);
        if (is_late || is_full) telling->list[bad].is_dropped = true;
        telling->tally.counts[TALLY_FULL] += is_full;
        telling->tally.counts[TALLY_LATE] += is_late;
        if (!is_taken && !is_told && !is_late && !is_full)
            code =
                telling_refuse(telling, &reply, bad < to ? telling->reports->list[telling->list[bad].report].line : 0,
                               "nothing was submitted");
        reply_free(&reply);
        if (code != STATUS_OK) return code;
        from = is_taken ? to : bad;
    }
    return STATUS_OK;
}

/* Handles a failed retraction. That is harmless if it was already retracted or the question is decided. If a panel
 * has sealed the report, it stands and its replacement is dropped. */
static bool drop_taken(struct telling *telling, uint32_t index, const struct reply *reply) {
    struct telling_taken *taken = &telling->taken[index];
    bool is_sealed = is_error(reply, STATUS_SEALED);
    if (!is_sealed && !is_error(reply, STATUS_UNKNOWN_OBSERVATION) && !is_error(reply, STATUS_QUESTION_CLOSED) &&
        !is_error(reply, STATUS_UNKNOWN_QUESTION) && !is_error(reply, STATUS_UNKNOWN_TOPIC))
        return false;
    if (is_sealed && taken->item != UINT32_MAX) telling->list[taken->item].is_dropped = true;
    telling->tally.counts[TALLY_LATE] += is_sealed;
    *taken = telling->taken[--telling->taken_count];
    return true;
}

/* The member names only the first that fails, so requests stay short while many do. */
enum status telling_try_retractions(struct telling *telling) {
    telling->taken_at_once = DELIVER_LINES;
    for (uint32_t from = 0; from < telling->taken_count;) {
        struct reply reply;
        uint32_t to;
        enum status code = telling_post(telling, "retract?dry_run=true", fill_taken, from, &to, &reply);
        if (code != STATUS_OK) return code;
        uint32_t bad = from + (uint32_t)reply_whole(reply.json, "index");
        bool is_taken = deliver_is_taken(&reply);
        telling->taken_at_once =
            is_taken ? (uint32_t)num_min_u64(2 * (uint64_t)telling->taken_at_once, DELIVER_LINES) : 4;
        if (!is_taken && (bad >= to || !drop_taken(telling, bad, &reply)))
            code = telling_refuse(telling, &reply, 0, "nothing was submitted");
        reply_free(&reply);
        if (code != STATUS_OK) return code;
        from = is_taken ? to : bad;
    }
    return STATUS_OK;
}

enum status telling_try(struct telling *telling) {
    enum status code = try_items(telling);
    return code == STATUS_OK ? telling_try_retractions(telling) : code;
}

static enum status telling_post_all(struct telling *telling, enum delivery_kind kind, filling *fill, uint32_t count) {
    enum status code = STATUS_OK;
    for (uint32_t from = 0; from < count && code == STATUS_OK;) {
        struct reply reply = {.status = 200};
        struct upload upload;
        from = fill(telling, from, &upload);
        if (upload.count > 0)
            code = deliver_send(&telling->delivery, kind, slice_of(upload.text, upload.bytes), &reply);
        upload_free(&upload);
        if (code != STATUS_OK) break;
        if (!deliver_is_taken(&reply)) code = telling_refuse(telling, &reply, 0, deliver_so_far(&telling->delivery));
        reply_free(&reply);
    }
    return code;
}

/* New subjects are waited for, so that the next command finds them. */
enum status telling_send(struct telling *telling) {
    telling->taken_at_once = DELIVER_LINES;
    telling->delivery.is_paced = telling->tally.counts[TALLY_ASKED] > 0 || telling->count > DELIVER_LINES;
    deliver_show(&telling->delivery, "importing", telling->taken_count + telling->count);
    enum status code = telling_post_all(telling, DELIVER_RETRACTIONS, fill_taken, telling->taken_count);
    if (code == STATUS_OK) code = telling_post_all(telling, DELIVER_EVIDENCE, fill_items, telling->count);
    deliver_hide(&telling->delivery);
    return code;
}

/* Asking. */

/* Writes one line per new dossier, starting at `from`. */
static uint32_t fill_asks(const struct telling *telling, uint32_t from, struct upload *ret_upload) {
    const struct dossiers *dossiers = telling->dossiers;
    *ret_upload = (struct upload){0};
    for (; from < dossiers->count && ret_upload->count < DELIVER_LINES && ret_upload->bytes < DELIVER_BYTES; from++) {
        if (!dossiers->list[from].is_new) continue;
        json_t *question =
            destination_ask(dossiers->destination, dossiers->list[from].subject, dossiers->list[from].marking);
        upload_add(ret_upload, question, from);
        json_decref(question);
    }
    return from;
}

static void take_ids(struct telling *telling, const struct upload *upload, const json_t *questions) {
    for (size_t i = 0; i < upload->count; i++) {
        struct dossier *dossier = &telling->dossiers->list[upload->lines[i].line];
        (void)snprintf(dossier->question, sizeof dossier->question, "%s",
                       reply_text(json_array_get(questions, i), "question", ""));
        dossiers_settle(telling->dossiers, dossier);
    }
}

/* Repeats the request until the questions are committed; evidence on them is refused until then. */
static enum status ask_chunk(struct telling *telling, const struct upload *upload) {
    for (unsigned tries = 0;; tries++) {
        struct reply reply;
        enum status code = deliver_post(&telling->delivery, "questions?ack=committed",
                                        slice_of(upload->text, upload->bytes), &reply);
        if (code != STATUS_OK) return code;
        bool is_done =
            deliver_is_taken(&reply) && evidence_ack_reached(reply_text(reply.json, "ack", "none"), "committed");
        bool is_given_up = !deliver_is_taken(&reply) || tries == ASK_TRIES;
        if (is_done) take_ids(telling, upload, json_object_get(reply.json, "questions"));
        if (!is_done && is_given_up) code = telling_refuse(telling, &reply, 0, "nothing was submitted");
        reply_free(&reply);
        if (is_done || is_given_up) return code;
    }
}

enum status telling_ask(struct telling *telling, uint32_t asks) {
    enum status code = STATUS_OK;
    deliver_show(&telling->delivery, "asking", asks);
    for (uint32_t from = 0; from < telling->dossiers->count && code == STATUS_OK;) {
        struct upload upload;
        from = fill_asks(telling, from, &upload);
        if (upload.count > 0) code = ask_chunk(telling, &upload);
        deliver_step(&telling->delivery, upload.count);
        upload_free(&upload);
    }
    deliver_hide(&telling->delivery);
    return code;
}

/* Other commands need the ids, so they are printed unless there are many. */
void telling_print_asked(const struct telling *telling) {
    enum { SAID_MAX = 20 };
    unsigned asked = (unsigned)telling->tally.counts[TALLY_ASKED];
    if (asked > SAID_MAX) importer_note(telling->delivery.importer, "asked %u questions", asked);
    for (uint32_t i = 0; i < telling->count && asked <= SAID_MAX; i++) {
        const struct dossier *dossier = telling_first_of(telling, i);
        if (dossier != NULL && (dossier->is_new || dossier->is_unheard_of))
            importer_note(telling->delivery.importer, "asked %s: %.*s", dossier->question,
                          (int)dossier->subject.bytes, (const char *)dossier->subject.data);
    }
}
