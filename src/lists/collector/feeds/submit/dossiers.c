/* Dossiers and their questions (feeds/submit/dossiers.h). */
#include "feeds/submit/dossiers.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "subject/title.h"

enum { DOSSIERS_LINES_BYTES = 64 * 1024 };
/* What reading a question costs, in look-ups that find nothing. */
enum { DOSSIERS_LOOKUPS_PER_QUESTION = 16 };

/* Moves those of the reports [from, to) that may, or may not, enter the topic to the end of `sorted`, as a dossier. */
static void dossiers_gather(struct dossiers *dossiers, uint32_t from, uint32_t to, bool is_apart,
                            struct report *sorted) {
    const struct reports *reports = dossiers->reports;
    const struct destination *destination = dossiers->destination;
    struct dossier dossier = {.subject = reports_text(reports, reports->list[from].subject)};
    dossier.from = dossier.to = dossiers->count > 0 ? dossiers->list[dossiers->count - 1].to : 0;
    for (const struct report *report = reports->list + from; report < reports->list + to; report++) {
        if ((destination->topic != NULL && report->marking > destination->marking) != is_apart) continue;
        sorted[dossier.to++] = *report;
        dossier.marking = marking_stricter(dossier.marking, report->marking);
    }
    if (dossier.from < dossier.to) dossiers->list[dossiers->count++] = dossier;
}

void dossiers_split(struct dossiers *dossiers) {
    struct reports *reports = dossiers->reports;
    struct report *sorted = calloc(reports->count + 1, sizeof *sorted);
    dossiers->list = calloc(reports->count + 1, sizeof *dossiers->list);
    CHECK(dossiers->list != NULL && sorted != NULL);
    for (uint32_t from = 0, to = 0; from < reports->count; from = to) {
        struct slice subject = reports_text(reports, reports->list[from].subject);
        while (to < reports->count && slice_equal(subject, reports_text(reports, reports->list[to].subject))) to++;
        dossiers_gather(dossiers, from, to, false, sorted);
        dossiers_gather(dossiers, from, to, true, sorted);
    }
    free(reports->list);
    reports->list = sorted;
    reports->capacity = reports->count + 1;
}

static int by_subject(const void *key, const void *row) {
    const struct slice *subject = key;
    const struct dossier *dossier = row;
    size_t bytes = num_min_size(subject->bytes, dossier->subject.bytes);
    int order = bytes > 0 ? memcmp(subject->data, dossier->subject.data, bytes) : 0;
    return order != 0 ? order : (subject->bytes > dossier->subject.bytes) - (subject->bytes < dossier->subject.bytes);
}

/* The subject's first dossier, or NULL. */
static struct dossier *dossiers_find(const struct dossiers *dossiers, struct slice subject) {
    struct dossier *found = bsearch(&subject, dossiers->list, dossiers->count, sizeof *dossiers->list, by_subject);
    return found != NULL && found > dossiers->list && slice_equal(found[-1].subject, subject) ? found - 1 : found;
}

/* The next one about the same subject, or NULL. */
static struct dossier *dossiers_next(const struct dossiers *dossiers, struct dossier *dossier) {
    return dossier + 1 < dossiers->list + dossiers->count && slice_equal(dossier[1].subject, dossier->subject)
               ? dossier + 1
               : NULL;
}

/* Hypotheses. */

static enum status refuse_model(const struct dossiers *dossiers, const char *question) {
    char names[160] = "";
    size_t bytes = 0;
    for (uint32_t i = 0; i < dossiers->destination->model->hypotheses_count && bytes < sizeof names; i++) {
        bytes += (size_t)snprintf(names + bytes, sizeof names - bytes, "%s%s", i > 0 ? ", " : "",
                                  dossiers->destination->model->hypotheses[i]);
    }
    return importer_fail(dossiers->destination->importer, STATUS_WRONG_HYPOTHESES,
                         "question %s: its hypotheses don't match the model's (%s); use a matching --model; "
                         "nothing was submitted",
                         question, names);
}

/* Assigns the question to the dossier if it fits. The first match wins. */
static enum model_fit dossiers_take_question(const struct dossiers *dossiers, struct dossier *dossier,
                                             const json_t *belief) {
    const char *id = reply_text(belief, "question", "");
    enum model_fit fit = destination_fit(dossiers->destination, belief);
    if (dossier->question[0] != '\0') return fit;
    if (fit == FIT_NONE) {
        (void)snprintf(dossier->other, sizeof dossier->other, "%s", id);
        return fit;
    }
    const json_t *standing = json_object_get(belief, "standing");
    bool stands = json_is_object(standing);
    dossier->is_closed = stands ? json_is_true(json_object_get(standing, "closed"))
                                : strcmp(reply_text(belief, "status", ""), "open") != 0;
    if (dossier->is_closed) return fit;
    dossier->replaces = stands && strcmp(reply_text(belief, "mode", ""), "pool") == 0;
    dossier->lifetime_s = stands ? (int64_t)json_number_value(json_object_get(standing, "lifetime")) : 0;
    (void)snprintf(dossier->question, sizeof dossier->question, "%s", id);
    dossier->is_reversed = fit == FIT_REVERSED;
    return fit;
}

/* Questions that people name. */

static enum status dossiers_look_up(const struct dossiers *dossiers, const char *id, struct dossier *dossier) {
    char path[64];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/questions/%s", id);
    enum status code = importer_get(dossiers->destination->importer, path, &reply);
    if (code != STATUS_OK) return code;
    if (dossiers_take_question(dossiers, dossier, reply.json) == FIT_NONE)
        code = refuse_model(dossiers, id);
    else if (dossier->marking > destination_marking_of(dossiers->destination, reply.json))
        code = importer_fail(
            dossiers->destination->importer, STATUS_NOT_ALLOWED,
            "question %s is in the topic \"%s\", whose list would disclose reports marked TLP:%s; nothing was submitted",
            id, reply_text(reply.json, "topic", ""), marking_names[dossier->marking]);
    reply_free(&reply);
    return code;
}

enum status dossiers_use_question(struct dossiers *dossiers, const char *question) {
    struct dossier found = {.from = 0};
    for (uint32_t i = 0; i < dossiers->count; i++)
        found.marking = marking_stricter(found.marking, dossiers->list[i].marking);
    enum status code = dossiers_look_up(dossiers, question, &found);
    for (uint32_t i = 0; i < dossiers->count; i++) {
        struct dossier *dossier = &dossiers->list[i];
        memcpy(dossier->question, found.question, sizeof dossier->question);
        dossier->is_closed = found.is_closed;
        dossier->is_reversed = found.is_reversed;
        dossier->replaces = found.replaces;
        dossier->lifetime_s = found.lifetime_s;
    }
    return code;
}

/* By the file's own id, which stands for a subject, or by the subject in any spelling. */
static struct dossier *find_named(const struct dossiers *dossiers, struct slice name) {
    struct subject subject;
    const struct report_subject *known = reports_find_subject(dossiers->reports, name);
    struct dossier *dossier =
        dossiers_find(dossiers, known != NULL ? reports_text(dossiers->reports, known->subject) : name);
    if (dossier != NULL) return dossier;
    subject_of(name, &subject);
    return dossiers_find(dossiers, subject_text(&subject));
}

enum status dossiers_use_model(struct dossiers *dossiers) {
    const struct model *model = dossiers->destination->model;
    for (uint32_t i = 0; i < model->questions_count; i++) {
        const struct model_question *named = &model->questions[i];
        struct dossier *dossier = find_named(dossiers, slice_of(named->subject, named->subject_bytes));
        for (; dossier != NULL; dossier = dossiers_next(dossiers, dossier)) {
            enum status code = dossiers_look_up(dossiers, named->question, dossier);
            if (code != STATUS_OK) return code;
        }
    }
    return STATUS_OK;
}

/* Titles. */

/* Whoever asks first could otherwise choose a prior and a cap that make the reports meaningless. */
static void dossiers_consider(const struct dossiers *dossiers, struct dossier *dossier, const json_t *belief) {
    const struct destination *destination = dossiers->destination;
    if (dossier->question[0] != '\0') return;
    bool has_terms = destination_has_terms(destination, belief);
    if (!has_terms && strcmp(reply_text(belief, "asker", ""), destination->member) != 0) {
        (void)snprintf(dossier->foreign, sizeof dossier->foreign, "%s", reply_text(belief, "question", ""));
        return;
    }
    (void)dossiers_take_question(dossiers, dossier, belief);
    dossier->has_other_terms = !has_terms && destination->wish->asks && dossier->question[0] != '\0';
}

typedef void dossiers_visit(const struct dossiers *dossiers, struct dossier *dossier, const json_t *belief);

static void dossiers_visit_named(const struct dossiers *dossiers, const json_t *belief, dossiers_visit *visit) {
    struct subject names[TITLE_NAMES_MAX];
    struct dossier *dossier = NULL;
    uint32_t count = title_names(slice_of_text(reply_text(belief, "title", "")),
                                 slice_of_text(reply_text(belief, "subject", "")), names);
    for (uint32_t i = 0; i < count && dossier == NULL; i++)
        dossier = dossiers_find(dossiers, subject_text(&names[i]));
    for (; dossier != NULL; dossier = dossiers_next(dossiers, dossier)) visit(dossiers, dossier, belief);
}

struct dossiers_page {
    dossiers_visit *visit;
    char next[64]; /* empty: there is none */
    uint64_t matched;
};

/* Reads the page of questions at `page->next`. A body makes it a POST. */
static enum status dossiers_read_page(const struct dossiers *dossiers, const char *query, struct slice body,
                                      struct dossiers_page *page) {
    char path[160];
    struct reply reply;
    (void)snprintf(path, sizeof path, "%s%s%s%s", query,
                   dossiers->destination->rules >= RULES_TOPICS ? "&topics=false" : "",
                   page->next[0] != '\0' ? "&cursor=" : "", page->next);
    TRY(importer_demand(dossiers->destination->importer, path, body, body.data != NULL ? "text/plain" : NULL,
                        &reply));
    const json_t *questions = json_object_get(reply.json, "questions");
    for (size_t i = 0; i < json_array_size(questions); i++)
        dossiers_visit_named(dossiers, json_array_get(questions, i), page->visit);
    (void)snprintf(page->next, sizeof page->next, "%s", reply_text(reply.json, "next", ""));
    page->matched = (uint64_t)reply_whole(reply.json, "matched");
    reply_free(&reply);
    return STATUS_OK;
}

/* Looks up the dossiers that have no question, and are held or not. */
static enum status dossiers_look_up_all(const struct dossiers *dossiers, const char *query, bool is_held,
                                        dossiers_visit *visit) {
    static uint8_t lines[DOSSIERS_LINES_BYTES];
    for (uint32_t i = 0; i < dossiers->count;) {
        struct writer body = writer_of(lines, sizeof lines);
        struct dossiers_page page = {.visit = visit};
        for (; i < dossiers->count && body.bytes + SUBJECT_BYTES_MAX < sizeof lines; i++) {
            if (dossiers->list[i].question[0] != '\0' || dossiers->list[i].is_held != is_held) continue;
            writer_put(&body, dossiers->list[i].subject.data, dossiers->list[i].subject.bytes);
            writer_put_text(&body, "\n");
        }
        if (body.bytes == 0) break;
        do {
            TRY(dossiers_read_page(dossiers, query, writer_slice(&body), &page));
        } while (page.next[0] != '\0');
    }
    return STATUS_OK;
}

/* Reads the group's questions or looks the subjects up, whichever is less work. */
enum status dossiers_use_titles(struct dossiers *dossiers) {
    struct dossiers_page page = {.visit = dossiers_consider};
    uint64_t wanted = 0;
    for (uint32_t i = 0; i < dossiers->count; i++) wanted += dossiers->list[i].question[0] == '\0';
    if (wanted == 0) return STATUS_OK;
    TRY(dossiers_read_page(dossiers, "/v1/questions?limit=50", slice_of(NULL, 0), &page));
    if (page.next[0] != '\0' && page.matched * DOSSIERS_LOOKUPS_PER_QUESTION > wanted)
        return dossiers_look_up_all(dossiers, "/v1/lookup?limit=1000", false, dossiers_consider);
    while (page.next[0] != '\0')
        TRY(dossiers_read_page(dossiers, "/v1/questions?limit=1000", slice_of(NULL, 0), &page));
    return STATUS_OK;
}

/* What is held. */

static void dossiers_release(const struct dossiers *dossiers, struct dossier *dossier, const json_t *belief) {
    (void)dossiers, (void)belief;
    dossier->is_held = false;
}

/* The oldest open question wins, so the one that has the reports stays the right one until it is closed. If the member can't
 * say which are, all take the long way, which will also meet any real fault again. */
void dossiers_drop_held(struct dossiers *dossiers, uint64_t *known) {
    uint32_t kept = 0;
    for (struct dossier *dossier = dossiers->list; dossier < dossiers->list + dossiers->count; dossier++) {
        dossier->is_held = dossier->question[0] == '\0' && !dossier->is_closed;
        for (uint32_t i = dossier->from; i < dossier->to; i++)
            dossier->is_held &= dossiers->reports->list[i].is_held && !dossiers->reports->list[i].is_withdrawn;
    }
    bool is_sure =
        dossiers->destination->topic != NULL ||
        dossiers_look_up_all(dossiers, "/v1/lookup?limit=1000&closed=true", true, dossiers_release) == STATUS_OK;
    if (!is_sure) dossiers->destination->importer->error = (struct import_error){0};
    for (struct dossier *dossier = dossiers->list; dossier < dossiers->list + dossiers->count; dossier++) {
        dossier->is_held &= is_sure;
        if (dossier->is_held)
            *known += dossier->to - dossier->from;
        else
            dossiers->list[kept++] = *dossier;
    }
    dossiers->count = kept;
}

void dossiers_settle(const struct dossiers *dossiers, struct dossier *dossier) {
    const struct import_wish *wish = dossiers->destination->wish;
    bool stands = dossiers->destination->rules >= RULES_SUBJECTS;
    dossier->replaces = stands;
    dossier->lifetime_s = stands ? (int64_t)wish->lifetime_s : 0;
}
