/* Dossiers as subjects of a topic (import/submit/dossiers.h). */
#include <stdio.h>

#include "import/submit/dossiers.h"
#include "import/submit/held.h"

/* About as many subjects as the member answers for at once. */
enum { DOSSIERS_ASKED_MAX = 800, DOSSIERS_ASKED_BYTES = 65536 };

static bool dossier_may_be_subject(const struct dossier *dossier) {
    return dossier->question[0] == '\0' && !dossier->is_closed && dossier->subject.bytes > 0;
}

/* When a topic ends or changes its lifetime, reports leave the state or age in ways that imports.db can't know. Under
 * unchanged terms it is trusted, so that a report that was retracted by hand does not return with the next import. */
static bool dossier_is_stale(const struct dossiers *dossiers, const char *question) {
    return past_compared(dossiers->past, question) != dossiers->destination->height;
}

static bool dossier_needs_comparing(const struct dossiers *dossiers, const char *question) {
    char id[OBSERVATION_BYTES_MAX + 1] = "";
    struct past_report report;
    return dossier_is_stale(dossiers, question) && past_next_told(dossiers->past, question, id, &report);
}

static void dossier_compare(const struct dossiers *dossiers, const char *question, const json_t *subject) {
    char id[OBSERVATION_BYTES_MAX + 1] = "";
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct past_report report;
    while (past_next_told(dossiers->past, question, id, &report)) {
        past_name_revision(slice_of_text(id), report.revision, observation);
        const json_t *held = held_report(subject, observation);
        int64_t told_s = dossiers->now_s - reply_whole(held, "age"), lasts_s = dossiers->destination->lifetime_s;
        int64_t own_s = reply_whole(held, "until_us") / 1000000 - told_s;
        past_set_times(&report, told_s, own_s > 0 && own_s < lasts_s ? own_s : lasts_s);
        if (held != NULL)
            past_note(dossiers->past, question, slice_of_text(id), &report);
        else
            past_unsay(dossiers->past, question, slice_of_text(id));
    }
}

/* imports.db may be lost or older than the state, and a withdrawal has to work all the same. */
static void dossier_adopt(const struct dossiers *dossiers, const struct dossier *dossier, const json_t *subject) {
    for (uint32_t i = dossier->from; i < dossier->to; i++) {
        char observation[OBSERVATION_BYTES_MAX + 1];
        const struct report *report = &dossiers->reports->list[i];
        struct slice id = reports_text(dossiers->reports, report->id);
        if (!report->is_withdrawn && report->kind != REPORT_REVOKED) continue;
        past_name_revision(id, 0, observation);
        if (held_report(subject, observation) != NULL) past_adopt(dossiers->past, dossier->subject_id, id);
    }
}

static void dossier_take_subject(const struct dossiers *dossiers, struct dossier *dossier, const json_t *subject) {
    const struct destination *destination = dossiers->destination;
    bool exists = json_is_true(json_object_get(subject, "exists"));
    (void)snprintf(dossier->subject_id, sizeof dossier->subject_id, "%s", reply_text(subject, "question", ""));
    if (dossier->marking > destination->marking || (!exists && !destination->wish->asks)) return;
    if (!exists && dossiers->reports->list[dossier->from].is_unexplained) return;
    if (dossier_is_stale(dossiers, dossier->subject_id)) {
        dossier_compare(dossiers, dossier->subject_id, subject);
        past_set_compared(dossiers->past, dossier->subject_id, dossier->subject, destination->height);
    }
    dossier_adopt(dossiers, dossier, subject);
    memcpy(dossier->question, dossier->subject_id, sizeof dossier->question);
    dossier->is_in_topic = dossier->replaces = true;
    dossier->is_unheard_of = !exists;
    dossier->is_reversed = destination->is_reversed;
    dossier->lifetime_s = destination->lifetime_s;
}

/* Handles the dossiers from `*from` on that one answer covers. It stops early to wait, once, for reports in flight. */
static enum status dossiers_look_up_some(struct dossiers *dossiers, uint32_t *from, bool *is_settled) {
    char text[DOSSIERS_ASKED_BYTES + SUBJECT_BYTES_MAX + 1];
    struct writer lines = writer_of(text, sizeof text);
    struct reply reply;
    uint32_t to = *from;
    for (; to < dossiers->count && to - *from < DOSSIERS_ASKED_MAX && lines.bytes < DOSSIERS_ASKED_BYTES; to++) {
        if (!dossier_may_be_subject(&dossiers->list[to])) continue;
        writer_put(&lines, dossiers->list[to].subject.data, dossiers->list[to].subject.bytes);
        writer_put_text(&lines, "\n");
    }
    enum status code = held_look_up(dossiers->destination, writer_slice(&lines), &reply);
    if (code != STATUS_OK) return code;
    for (size_t answered = 0; *from < to; ++*from) {
        if (!dossier_may_be_subject(&dossiers->list[*from])) continue;
        const json_t *subject = json_array_get(json_object_get(reply.json, "subjects"), answered++);
        if (subject == NULL) break;
        bool is_doubted = dossiers->reports->list[dossiers->list[*from].from].is_doubted;
        if (!*is_settled && (is_doubted || dossier_needs_comparing(dossiers, reply_text(subject, "question", "")))) {
            code = held_settle(dossiers->destination);
            *is_settled = true;
            break;
        }
        dossier_take_subject(dossiers, &dossiers->list[*from], subject);
    }
    reply_free(&reply);
    return code;
}

enum status dossiers_use_topic(struct dossiers *dossiers) {
    enum status code = STATUS_OK;
    bool is_settled = false;
    for (uint32_t from = 0; from < dossiers->count && code == STATUS_OK;)
        code = dossiers_look_up_some(dossiers, &from, &is_settled);
    return code;
}
