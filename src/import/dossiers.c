/* Dossiers and their questions (import/dossiers.h). */
#include "import/dossiers.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "exchange/subject.h"

enum { PAGE = 1000, DOSSIERS_NAMES_MAX = 3 };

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

static bool is_id(struct slice word) {
    return word.bytes >= 36 && word.data[word.bytes - 13] == '-' && word.data[word.bytes - 18] == '-';
}

/* What a question may be about, best first: its subject, or what its title names as "SUBJECT", "SUBJECT and more", or
 * "ID SUBJECT" like older imports. An id alone stands for what nobody has explained. */
static uint32_t dossiers_names(const json_t *belief, struct subject ret_names[DOSSIERS_NAMES_MAX]) {
    const char *subject = reply_text(belief, "subject", NULL);
    const char *title = reply_text(belief, "title", "");
    struct slice word = slice_of(title, strcspn(title, " "));
    subject_of(slice_of_text(subject != NULL ? subject : title), &ret_names[0]);
    if (subject != NULL || title[word.bytes] == '\0') return 1;
    bool is_local = word.bytes > strlen(REPORT_LOCAL) && strncmp(title, REPORT_LOCAL, strlen(REPORT_LOCAL)) == 0;
    if (!is_id(word) && !is_local) {
        subject_of(word, &ret_names[1]);
        return ret_names[1].kind != SUBJECT_TEXT ? 2 : 1;
    }
    subject_of(slice_of_text(title + word.bytes + 1), &ret_names[1]);
    subject_of(word, &ret_names[2]);
    return is_local ? 2 : 3;
}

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

static void dossiers_use_listed(const struct dossiers *dossiers, const json_t *belief, uint64_t position) {
    struct subject names[DOSSIERS_NAMES_MAX];
    struct dossier *dossier = NULL;
    uint32_t count = dossiers_names(belief, names);
    for (uint32_t i = 0; i < count; i++) {
        past_index(dossiers->past, subject_text(&names[i]), position);
        if (dossier == NULL) dossier = dossiers_find(dossiers, subject_text(&names[i]));
    }
    for (; dossier != NULL; dossier = dossiers_next(dossiers, dossier)) dossiers_consider(dossiers, dossier, belief);
}

/* Reads the group's questions at the positions [from, to), or to the end of the list. */
static enum status dossiers_read_range(const struct dossiers *dossiers, uint64_t from, uint64_t to) {
    for (bool has_more = true; has_more && from < to;) {
        char path[96];
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/questions?from=%" PRIu64 "&limit=%" PRIu64 "%s", from,
                       num_min_u64(to - from, PAGE),
                       dossiers->destination->rules >= RULES_TOPICS ? "&topics=false" : "");
        enum status code = importer_get(dossiers->destination->importer, path, &reply);
        if (code != STATUS_OK) return code;
        const json_t *questions = json_object_get(reply.json, "questions");
        for (size_t i = 0; i < json_array_size(questions); i++)
            dossiers_use_listed(dossiers, json_array_get(questions, i), from++);
        has_more = json_array_size(questions) > 0 && reply_text(reply.json, "next", NULL) != NULL;
        reply_free(&reply);
    }
    return STATUS_OK;
}

/* For each of `count` indexed positions, whether a dossier without a question may belong there. To be freed. */
static bool *dossiers_candidates(const struct dossiers *dossiers, uint64_t count) {
    bool *is_candidate = calloc(count + 1, sizeof *is_candidate);
    CHECK(is_candidate != NULL);
    for (uint32_t i = 0; i < dossiers->count; i++) {
        if (dossiers->list[i].question[0] != '\0') continue;
        for (uint64_t at = 0; past_seek(dossiers->past, dossiers->list[i].subject, &at) && at < count; at++)
            is_candidate[at] = true;
    }
    return is_candidate;
}

/* The index only says where to look: a question may have closed since, so the member is always asked. */
enum status dossiers_use_titles(struct dossiers *dossiers) {
    uint32_t found = 0;
    while (found < dossiers->count && dossiers->list[found].question[0] != '\0') found++;
    if (found == dossiers->count) return STATUS_OK;
    past_index_begin(dossiers->past, dossiers->destination->rules >= RULES_TOPICS);
    uint64_t indexed = past_indexed(dossiers->past);
    bool *is_candidate = dossiers_candidates(dossiers, indexed);
    enum status code = STATUS_OK;
    for (uint64_t from = 0; from < indexed && code == STATUS_OK;) {
        uint64_t to = from;
        while (is_candidate[to]) to++;
        code = dossiers_read_range(dossiers, from, to);
        from = to + 1;
    }
    free(is_candidate);
    return code == STATUS_OK ? dossiers_read_range(dossiers, indexed, UINT64_MAX) : code;
}

void dossiers_settle(const struct dossiers *dossiers, struct dossier *dossier) {
    const struct import_wish *wish = dossiers->destination->wish;
    bool stands = dossiers->destination->rules >= RULES_SUBJECTS;
    dossier->replaces = stands && strcmp(wish->mode, "pool") == 0;
    dossier->lifetime_s = stands ? (int64_t)wish->lifetime_s : 0;
}
