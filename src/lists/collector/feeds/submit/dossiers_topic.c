/* Dossiers as subjects of a topic (feeds/submit/dossiers.h). */
#include "base/num.h"
#include "feeds/submit/dossiers.h"
#include "feeds/submit/held.h"

/* About as many subjects as the member answers for at once. */
enum { DOSSIERS_ASKED_MAX = 800, DOSSIERS_ASKED_BYTES = 65536 };

static bool dossier_may_be_subject(const struct dossier *dossier) {
    return dossier->question[0] == '\0' && !dossier->is_closed && dossier->subject.bytes > 0;
}

/* A subject in the member's answer. */
struct dossier_answer {
    const struct own_page *page;
    const struct own_page_subject *subject;
    /* When a topic ends or changes its lifetime, reports leave the state or age in ways that imports.db can't know. Under
     * unchanged terms it is trusted, so that a report that was retracted by hand does not return with the next import. */
    bool is_stale;
    bool is_unrecorded; /* it is stale, and imports.db has no report on it */
};

static struct dossier_answer dossier_answer_of(const struct dossiers *dossiers, struct dossier *dossier,
                                               const struct own_page *page, size_t index) {
    struct dossier_answer answer = {.page = page, .subject = &page->subjects[index]};
    size_t bytes = num_min_size(answer.subject->question.bytes, sizeof dossier->subject_id - 1);
    memcpy(dossier->subject_id, answer.subject->question.data, bytes);
    dossier->subject_id[bytes] = '\0';
    answer.is_stale = answer.is_unrecorded = dossiers->is_past_blank;
    if (dossiers->is_past_blank) return answer;
    answer.is_stale = past_compared(dossiers->past, dossier->subject_id) != dossiers->destination->height;
    answer.is_unrecorded = answer.is_stale && !past_has_question(dossiers->past, dossier->subject_id);
    return answer;
}

static bool dossier_needs_comparing(const struct dossiers *dossiers, const char *question,
                                    const struct dossier_answer *answer) {
    char id[OBSERVATION_BYTES_MAX + 1] = "";
    struct past_report report;
    return answer->is_stale && !answer->is_unrecorded && past_next_told(dossiers->past, question, id, &report);
}

static void dossier_compare(const struct dossiers *dossiers, const char *question,
                            const struct dossier_answer *answer) {
    char id[OBSERVATION_BYTES_MAX + 1] = "";
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct past_report report;
    while (past_next_told(dossiers->past, question, id, &report)) {
        past_name_revision(slice_of_text(id), report.revision, observation);
        const struct own_page_report *held = held_report(answer->page, answer->subject, observation);
        if (held == NULL) {
            past_unsay(dossiers->past, question, slice_of_text(id));
            continue;
        }
        int64_t told_s = dossiers->now_s - held->age_s, lasts_s = dossiers->destination->lifetime_s;
        int64_t own_s = held->until_us / 1000000 - told_s;
        past_set_times(&report, told_s, own_s > 0 && own_s < lasts_s ? own_s : lasts_s);
        past_note(dossiers->past, question, slice_of_text(id), &report);
    }
}

static bool dossier_takes_back(const struct report *report) {
    return report->is_withdrawn || report->kind == REPORT_REVOKED;
}

/* imports.db may be lost or older than the state, and a withdrawal has to work all the same. */
static void dossier_adopt(const struct dossiers *dossiers, const struct dossier *dossier,
                          const struct dossier_answer *answer) {
    for (uint32_t i = dossier->from; i < dossier->to; i++) {
        char observation[OBSERVATION_BYTES_MAX + 1];
        const struct report *report = &dossiers->reports->list[i];
        struct slice id = reports_text(dossiers->reports, report->id);
        if (!dossier_takes_back(report)) continue;
        past_name_revision(id, 0, observation);
        if (held_report(answer->page, answer->subject, observation) != NULL)
            past_adopt(dossiers->past, dossier->subject_id, id);
    }
}

static void dossier_take_subject(const struct dossiers *dossiers, struct dossier *dossier,
                                 const struct dossier_answer *answer) {
    const struct destination *destination = dossiers->destination;
    const struct reports *reports = dossiers->reports;
    bool exists = answer->subject->exists;
    if (dossier->marking > destination->marking || (!exists && !destination->wish->asks)) return;
    if (!exists && reports->list[dossier->from].is_unexplained) return;
    dossier->is_first = answer->is_unrecorded && reports->is_list && dossier->to - dossier->from == 1 &&
                        !dossier_takes_back(&reports->list[dossier->from]);
    if (answer->is_stale && !dossier->is_first) {
        dossier_compare(dossiers, dossier->subject_id, answer);
        past_set_compared(dossiers->past, dossier->subject_id, dossier->subject, destination->height);
    }
    dossier_adopt(dossiers, dossier, answer);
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
    struct held_answer held;
    uint32_t to = *from;
    for (; to < dossiers->count && to - *from < DOSSIERS_ASKED_MAX && lines.bytes < DOSSIERS_ASKED_BYTES; to++) {
        if (!dossier_may_be_subject(&dossiers->list[to])) continue;
        writer_put(&lines, dossiers->list[to].subject.data, dossiers->list[to].subject.bytes);
        writer_put_text(&lines, "\n");
    }
    enum status code = held_look_up(dossiers->destination, writer_slice(&lines), &held);
    if (code != STATUS_OK) return code;
    for (size_t answered = 0; *from < to; ++*from) {
        struct dossier *dossier = &dossiers->list[*from];
        if (!dossier_may_be_subject(dossier)) continue;
        if (answered == held.page.count) break;
        struct dossier_answer answer = dossier_answer_of(dossiers, dossier, &held.page, answered++);
        bool is_doubted = dossiers->reports->list[dossier->from].is_doubted;
        if (!*is_settled && (is_doubted || dossier_needs_comparing(dossiers, dossier->subject_id, &answer))) {
            code = held_settle(dossiers->destination);
            *is_settled = true;
            break;
        }
        dossier_take_subject(dossiers, dossier, &answer);
    }
    held_free(&held);
    return code;
}

enum status dossiers_use_topic(struct dossiers *dossiers) {
    enum status code = STATUS_OK;
    bool is_settled = false;
    dossiers->is_past_blank = !past_has_reports(dossiers->past);
    for (uint32_t from = 0; from < dossiers->count && code == STATUS_OK;)
        code = dossiers_look_up_some(dossiers, &from, &is_settled);
    return code;
}
