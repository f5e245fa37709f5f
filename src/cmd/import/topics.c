/* Topics and their questions (cmd/import/topics.h). */
#include "cmd/import/topics.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/client/evidence.h"
#include "exchange/subject.h"

enum { PAGE = 1000, TOPICS_NAMES_MAX = 3 };

void topics_split(struct topics *topics) {
    const struct reports *reports = topics->reports;
    topics->list = calloc(reports->count + 1, sizeof *topics->list);
    CHECK(topics->list != NULL);
    for (uint32_t i = 0; i < reports->count; i++) {
        struct slice subject = reports_text(reports, reports->list[i].subject);
        struct topic *last = topics->count > 0 ? &topics->list[topics->count - 1] : NULL;
        if (last == NULL || !slice_equal(last->subject, subject)) {
            last = &topics->list[topics->count++];
            last->subject = subject;
            last->from = i;
        }
        last->to = i + 1;
    }
}

static int by_subject(const void *key, const void *row) {
    const struct slice *subject = key;
    const struct topic *topic = row;
    size_t bytes = num_min_size(subject->bytes, topic->subject.bytes);
    int order = bytes > 0 ? memcmp(subject->data, topic->subject.data, bytes) : 0;
    return order != 0 ? order : (subject->bytes > topic->subject.bytes) - (subject->bytes < topic->subject.bytes);
}

static struct topic *topics_find(const struct topics *topics, struct slice subject) {
    return bsearch(&subject, topics->list, topics->count, sizeof *topics->list, by_subject);
}

/* Hypotheses. */

enum topic_match { FIT_NONE, FIT_SAME, FIT_REVERSED };

/* Two hypotheses may be in either order; more must be in the model's order. */
static enum topic_match fit_model(const struct topics *topics, const json_t *belief) {
    const json_t *names = json_object_get(belief, "hypotheses");
    uint32_t count = topics->model->hypotheses_count;
    uint32_t same = 0;
    uint32_t reversed = 0;
    if (json_array_size(names) != count) return FIT_NONE;
    for (uint32_t i = 0; i < count; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (name == NULL) return FIT_NONE;
        same += strcmp(name, topics->model->hypotheses[i]) == 0;
        reversed += strcmp(name, topics->model->hypotheses[count - 1 - i]) == 0;
    }
    if (same == count) return FIT_SAME;
    return count == 2 && reversed == count ? FIT_REVERSED : FIT_NONE;
}

static int refuse_model(const struct topics *topics, const char *question) {
    char names[160] = "";
    size_t bytes = 0;
    for (uint32_t i = 0; i < topics->model->hypotheses_count && bytes < sizeof names; i++) {
        bytes += (size_t)snprintf(names + bytes, sizeof names - bytes, "%s%s", i > 0 ? ", " : "",
                                  topics->model->hypotheses[i]);
    }
    return command_refuse(topics->invocation, status_name(STATUS_WRONG_HYPOTHESES),
                          "question %s: its hypotheses don't match the model's (%s); use a matching --model; "
                          "nothing was submitted",
                          question, names);
}

/* Assigns the question to the topic if it fits. The first match wins. */
static enum topic_match topics_take_question(const struct topics *topics, struct topic *topic, const json_t *belief) {
    const char *id = reply_text(belief, "question", "");
    enum topic_match fit = fit_model(topics, belief);
    if (topic->question[0] != '\0') return fit;
    if (fit == FIT_NONE) {
        (void)snprintf(topic->other, sizeof topic->other, "%s", id);
        return fit;
    }
    const json_t *standing = json_object_get(belief, "standing");
    bool stands = json_is_object(standing);
    topic->is_closed = stands ? json_is_true(json_object_get(standing, "closed"))
                              : strcmp(reply_text(belief, "status", ""), "open") != 0;
    if (topic->is_closed) return fit;
    topic->replaces = stands && strcmp(reply_text(belief, "mode", ""), "pool") == 0;
    topic->lifetime_s = stands ? (int64_t)json_number_value(json_object_get(standing, "lifetime")) : 0;
    (void)snprintf(topic->question, sizeof topic->question, "%s", id);
    topic->is_reversed = fit == FIT_REVERSED;
    return fit;
}

/* Questions that people name. */

static int topics_look_up(const struct topics *topics, const char *id, struct topic *topic) {
    char path[64];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/questions/%s", id);
    int code = client_get(topics->client, path, &reply);
    if (code != COMMAND_DONE) return code;
    if (topics_take_question(topics, topic, reply.json) == FIT_NONE) code = refuse_model(topics, id);
    reply_free(&reply);
    return code;
}

int topics_use_question(struct topics *topics, const char *question) {
    struct topic found = {.from = 0};
    int code = topics_look_up(topics, question, &found);
    for (uint32_t i = 0; i < topics->count; i++) {
        struct topic *topic = &topics->list[i];
        memcpy(topic->question, found.question, sizeof topic->question);
        topic->is_closed = found.is_closed;
        topic->is_reversed = found.is_reversed;
        topic->replaces = found.replaces;
        topic->lifetime_s = found.lifetime_s;
    }
    return code;
}

/* By the file's own id, which stands for a subject, or by the subject in any spelling. */
static struct topic *find_named(const struct topics *topics, struct slice name) {
    struct subject subject;
    const struct report_subject *known = reports_find_subject(topics->reports, name);
    struct topic *topic = topics_find(topics, known != NULL ? reports_text(topics->reports, known->subject) : name);
    if (topic != NULL) return topic;
    subject_of(name, &subject);
    return topics_find(topics, subject_text(&subject));
}

int topics_use_model(struct topics *topics) {
    const struct model *model = topics->model;
    for (uint32_t i = 0; i < model->questions_count; i++) {
        const struct model_question *named = &model->questions[i];
        struct topic *topic = find_named(topics, slice_of(named->subject, named->subject_bytes));
        int code = topic != NULL ? topics_look_up(topics, named->question, topic) : COMMAND_DONE;
        if (code != COMMAND_DONE) return code;
    }
    return COMMAND_DONE;
}

/* Titles. */

static bool is_id(struct slice word) {
    return word.bytes >= 36 && word.data[word.bytes - 13] == '-' && word.data[word.bytes - 18] == '-';
}

/* What a question may be about, best first: its subject, or what its title names as "SUBJECT", "SUBJECT and more", or
 * "ID SUBJECT" like older imports. An id alone stands for what nobody has explained. */
static uint32_t topics_names(const json_t *belief, struct subject ret_names[TOPICS_NAMES_MAX]) {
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

static void topics_use_listed(const struct topics *topics, const json_t *belief, uint64_t position) {
    struct subject names[TOPICS_NAMES_MAX];
    struct topic *topic = NULL;
    uint32_t count = topics_names(belief, names);
    for (uint32_t i = 0; i < count; i++) {
        past_index(topics->past, subject_text(&names[i]), position);
        if (topic == NULL) topic = topics_find(topics, subject_text(&names[i]));
    }
    if (topic != NULL) (void)topics_take_question(topics, topic, belief);
}

/* Reads the group's questions at the positions [from, to), or to the end of the list. */
static int topics_read_range(const struct topics *topics, uint64_t from, uint64_t to) {
    for (bool has_more = true; has_more && from < to;) {
        char path[96];
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/questions?from=%" PRIu64 "&limit=%" PRIu64, from,
                       num_min_u64(to - from, PAGE));
        int code = client_get(topics->client, path, &reply);
        if (code != COMMAND_DONE) return code;
        const json_t *questions = json_object_get(reply.json, "questions");
        for (size_t i = 0; i < json_array_size(questions); i++)
            topics_use_listed(topics, json_array_get(questions, i), from++);
        has_more = json_array_size(questions) > 0 && reply_text(reply.json, "next", NULL) != NULL;
        reply_free(&reply);
    }
    return COMMAND_DONE;
}

/* For each of `count` indexed positions, whether a topic without a question may belong there. To be freed. */
static bool *topics_candidates(const struct topics *topics, uint64_t count) {
    bool *is_candidate = calloc(count + 1, sizeof *is_candidate);
    CHECK(is_candidate != NULL);
    for (uint32_t i = 0; i < topics->count; i++) {
        if (topics->list[i].question[0] != '\0') continue;
        for (uint64_t at = 0; past_seek(topics->past, topics->list[i].subject, &at) && at < count; at++)
            is_candidate[at] = true;
    }
    return is_candidate;
}

/* The index only says where to look: a question may have closed since, so the member is always asked. */
int topics_use_titles(struct topics *topics) {
    uint64_t indexed = past_indexed(topics->past);
    bool *is_candidate = topics_candidates(topics, indexed);
    int code = COMMAND_DONE;
    for (uint64_t from = 0; from < indexed && code == COMMAND_DONE;) {
        uint64_t to = from;
        while (is_candidate[to]) to++;
        code = topics_read_range(topics, from, to);
        from = to + 1;
    }
    free(is_candidate);
    return code == COMMAND_DONE ? topics_read_range(topics, indexed, UINT64_MAX) : code;
}

void topics_settle(const struct topics *topics, struct topic *topic, const struct topics_wish *wish) {
    topic->replaces = topics->knows_subjects && strcmp(wish->mode, "pool") == 0;
    topic->lifetime_s = topics->knows_subjects ? (int64_t)wish->lifetime_s : 0;
}

json_t *topics_question(const struct topics *topics, const struct topic *topic, const struct topics_wish *wish) {
    json_t *question = json_object();
    json_t *hypotheses = json_array();
    for (uint32_t i = 0; i < topics->model->hypotheses_count; i++) {
        MUST(json_array_append_new(hypotheses, json_string(topics->model->hypotheses[i])));
    }
    json_t *subject = json_stringn((const char *)topic->subject.data, topic->subject.bytes);
    MUST(json_object_set(question, "title", subject));
    MUST(json_object_set_new(question, "hypotheses", hypotheses));
    evidence_set_text(question, "mode", wish->mode);
    if (strcmp(wish->mode, "pool") == 0) evidence_set_text(question, "rho", wish->rho);
    if (topics->knows_subjects) {
        MUST(json_object_set(question, "subject", subject));
        MUST(json_object_set_new(question, "standing", json_true()));
        if (wish->lifetime_s > 0)
            MUST(json_object_set_new(question, "lifetime", json_integer((json_int_t)wish->lifetime_s)));
    }
    json_decref(subject);
    return question;
}
