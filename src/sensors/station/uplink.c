#include "station/uplink.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "text/scan.h"

enum { UPLINK_ANSWERS_MAX = 2000, UPLINK_PATH_BYTES = 512, UPLINK_PAGE = 1000 };

/* Errors. */

enum status uplink_fail(struct uplink *link, enum status status, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(link->error, sizeof link->error, format, arguments);
    va_end(arguments);
    (void)snprintf(link->error_name, sizeof link->error_name, "%s", status_name(status));
    return status;
}

void uplink_note(const struct uplink *link, const char *format, ...) {
    char sentence[UPLINK_SENTENCE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    link->ports.note(link->ports.context, sentence);
}

enum status uplink_blame_state_file(struct uplink *link, const struct state_file *file, enum status status) {
    return status == STATUS_OK ? status : uplink_fail(link, status, "%s", state_file_error(file));
}

void uplink_free(struct uplink *link) {
    json_decref(link->terms);
    credimus_client_close(link->client);
}

/* Of a call on the client. No waiting cures a wrong token or an ended topic. */
static enum status uplink_judge(struct uplink *link, int code) {
    const char *name, *why = credimus_client_error(link->client, &name, NULL);
    const bool is_away = code == CREDIMUS_E_TIMEOUT || code == CREDIMUS_E_UNREACHABLE;
    if (is_away && !link->is_away) uplink_note(link, "%s; the station goes on, and its reports wait", why);
    if (code == 0 && link->is_away) uplink_note(link, "the member answers again");
    link->is_away = is_away;
    if (code == 0 || is_away) return is_away ? STATUS_UNAVAILABLE : STATUS_OK;
    const bool may_pass =
        code == CREDIMUS_E_REFUSED &&
        !scan_is(slice_of_text(name), "UNAUTHORIZED NOT_ALLOWED UNKNOWN_TOPIC NOT_FOUND WRONG_HYPOTHESES");
    const enum status status = uplink_fail(link,
                                           code == CREDIMUS_E_UNTRUSTED ? STATUS_BAD_PROOF
                                           : may_pass                   ? STATUS_NOT_ALLOWED
                                                                        : STATUS_CONFLICT,
                                           "%s", why);
    (void)snprintf(link->error_name, sizeof link->error_name, "%s", name);
    return status;
}

__attribute__((format(printf, 3, 4))) static enum status uplink_get(struct uplink *link, json_t **ret_json,
                                                                    const char *format, ...) {
    char path[UPLINK_PATH_BYTES], *text;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(path, sizeof path, format, arguments);
    va_end(arguments);
    TRY(uplink_judge(link, credimus_client_get(link->client, path, &text)));
    *ret_json = json_loads(text, 0, NULL);
    credimus_client_free(text);
    return *ret_json != NULL ? STATUS_OK
                             : uplink_fail(link, STATUS_BAD_PROOF, "the member's answer to %s is no JSON", path);
}

/* Terms. */

static uint32_t uplink_seconds(const json_t *object, const char *name) {
    const double seconds = json_number_value(json_object_get(object, name));
    return seconds > 0 && seconds < UINT32_MAX ? (uint32_t)seconds : 0;
}

/* A successor of the group goes on with the topic, so the group is no part of the owner. */
static void uplink_name_owner(struct uplink *link) {
    struct writer writer = writer_of(link->owner, sizeof link->owner - 1);
    writer_put_text(&writer, "the topic ");
    writer_put_text(&writer, link->topic);
    for (uint32_t h = 0; h < link->hypotheses_count; h++) {
        writer_put_text(&writer, h == 0 ? " of " : ",");
        writer_put_text(&writer, link->hypotheses[h]);
    }
    writer_put_text(&writer, " with a period of ");
    writer_put_decimal(&writer, link->period.length_s);
    writer_put_text(&writer, " s from ");
    writer_put_decimal(&writer, link->period.offset_s);
}

enum status uplink_read_terms(struct uplink *link) {
    TRY(uplink_get(link, &link->terms, "/v1/topics/%s", link->topic));
    const json_t *hypotheses = json_object_get(link->terms, "hypotheses");
    link->period =
        (struct period){uplink_seconds(link->terms, "period"), uplink_seconds(link->terms, "period_offset")};
    link->answer_within_us = uplink_seconds(link->terms, "answer_within") * UINT64_C(1000000);
    if (strcmp(reply_text(link->terms, "kind", ""), "question") != 0 || link->period.length_s == 0)
        return uplink_fail(
            link, STATUS_CONFLICT,
            "a station needs a topic of the kind question with a period, and %s is none; see --period of `credimus topic propose`",
            link->topic);
    for (; link->hypotheses_count < CREDIMUS_TRACK_HYPOTHESES_MAX &&
           json_is_string(json_array_get(hypotheses, link->hypotheses_count));
         link->hypotheses_count++)
        link->hypotheses[link->hypotheses_count] =
            json_string_value(json_array_get(hypotheses, link->hypotheses_count));
    uplink_name_owner(link);
    return STATUS_OK;
}

/* Reports. */

static enum status uplink_report(struct uplink *link, const char *const *subjects, size_t count,
                                 const double *logliks, struct credimus_topic_batch *ret_batch) {
    *ret_batch = (struct credimus_topic_batch){sizeof *ret_batch, link->topic, subjects, count, .keeps_earlier = 1};
    return uplink_judge(link, credimus_client_report(link->client, ret_batch, link->hypotheses,
                                                     link->hypotheses_count, logliks, CREDIMUS_ACK_COMMITTED));
}

static enum status uplink_send_outbox(struct uplink *link, struct state_file *file, struct state_file_outbox *outbox,
                                      bool drops) {
    struct credimus_topic_batch batch = {0};
    TRY(uplink_blame_state_file(link, file, state_file_read_outbox(file, outbox)));
    if (outbox->count == 0) return STATUS_OK;
    if (!drops) TRY(uplink_report(link, outbox->subjects, outbox->count, outbox->logliks, &batch));
    if (drops)
        uplink_note(link, "gave up %zu reports from %s on: %s", outbox->count, outbox->subjects[0], link->error);
    if (batch.late > 0 && link->late == 0)
        uplink_note(link, "%zu reports from %s on came after their questions were sealed, and don't count",
                    batch.late, outbox->subjects[0]);
    if (batch.different > 0 && link->different == 0)
        uplink_note(
            link,
            "warning: this member had reported otherwise on %zu questions from %s on, and that stays; a member has one station for each asset, and one for its whole history",
            batch.different, outbox->subjects[0]);
    link->sent += batch.accepted + batch.repeated - batch.different;
    link->late += batch.late;
    link->different += batch.different;
    return uplink_blame_state_file(link, file, state_file_mark_sent(file, outbox));
}

static enum status uplink_send_or_drop(struct uplink *link, struct state_file *file, bool drops) {
    struct state_file_outbox *outbox = malloc(sizeof *outbox);
    enum status status;
    CHECK(outbox != NULL);
    do status = uplink_send_outbox(link, file, outbox, drops);
    while (status == STATUS_OK && outbox->count == STATE_FILE_OUTBOX_MAX && !drops);
    free(outbox);
    return status;
}

enum status uplink_send(struct uplink *link, struct state_file *file) {
    return uplink_send_or_drop(link, file, false);
}

enum status uplink_drop(struct uplink *link, struct state_file *file) {
    return uplink_send_or_drop(link, file, true);
}

/* Answers. */

static enum status uplink_take_answers(struct uplink *link, struct state_file *file, uint64_t before_us,
                                       const struct credimus_answer *answers, size_t count,
                                       struct uplink_progress *progress) {
    for (const struct credimus_answer *it = answers; it < answers + count; it++) {
        struct slice asset;
        uint64_t start_us;
        bool is_learned = false;
        const bool is_period = period_subject_split(slice_of_text(it->subject), &asset, &start_us) == STATUS_OK;
        progress->is_behind = is_period && start_us >= before_us;
        if (progress->is_behind) break;
        if (is_period)
            TRY(uplink_blame_state_file(
                link, file,
                state_file_take_answer(file, it->subject, it->answer >= 0 ? it->answer : -1, &is_learned)));
        memcpy(state_file_marks(file)->position, it->position, CREDIMUS_POSITION_SIZE);
        link->learned += is_learned;
        progress->answers++;
    }
    return STATUS_OK;
}

/* A member may have pruned the answers after the position, and a topic that was begun anew has other positions. */
static enum status uplink_fetch_answers(struct uplink *link, struct state_file *file, uint32_t wait_ms,
                                        struct credimus_answer *ret_answers, size_t *ret_count) {
    char *position = state_file_marks(file)->position;
    struct credimus_following following = {sizeof following, .topic = link->topic};
    const char *name;
    memcpy(following.position, position, CREDIMUS_POSITION_SIZE);
    ret_answers->size = sizeof *ret_answers;
    const int code =
        credimus_client_answers(link->client, &following, wait_ms, ret_answers, UPLINK_ANSWERS_MAX, ret_count);
    const char *why = credimus_client_error(link->client, &name, NULL);
    if (strcmp(position, "now") == 0 && *ret_count == 0) memcpy(position, following.position, CREDIMUS_POSITION_SIZE);
    if (code == CREDIMUS_E_TIMEOUT) return STATUS_OK;
    if (strcmp(position, "now") == 0 ||
        (code != CREDIMUS_E_PRUNED && (code != CREDIMUS_E_REFUSED || strcmp(name, "CONFLICT") != 0)))
        return uplink_judge(link, code);
    uplink_note(link, "warning: %s; the station learns from the answers that come from now on", why);
    (void)snprintf(position, CREDIMUS_POSITION_SIZE, "now");
    return STATUS_OK;
}

enum status uplink_learn(struct uplink *link, struct state_file *file, uint64_t before_us, uint32_t wait_ms,
                         struct uplink_progress *ret_progress) {
    struct credimus_answer *answers = malloc(UPLINK_ANSWERS_MAX * sizeof *answers);
    enum status status = STATUS_OK;
    CHECK(answers != NULL);
    *ret_progress = (struct uplink_progress){0};
    for (size_t count = UPLINK_ANSWERS_MAX;
         status == STATUS_OK && count == UPLINK_ANSWERS_MAX && !ret_progress->is_behind; wait_ms = 0) {
        status = uplink_fetch_answers(link, file, wait_ms, answers, &count);
        if (status == STATUS_OK) status = uplink_take_answers(link, file, before_us, answers, count, ret_progress);
    }
    free(answers);
    return status;
}

/* What the group waits for. This is the member's word, and decides only how long the station waits. */

static bool uplink_start_of(const json_t *row, uint64_t *ret_start_us) {
    struct slice asset;
    return period_subject_split(slice_of_text(reply_text(row, "subject", "")), &asset, ret_start_us) == STATUS_OK;
}

/* Visits the rows of a list's pages while that returns STATUS_OK. `path` has a query. */
static enum status uplink_each_page(struct uplink *link, const char *path, const char *list,
                                    enum status (*visit)(struct uplink *link, const json_t *rows, void *context),
                                    void *context) {
    char cursor[UPLINK_PATH_BYTES / 4] = "";
    enum status status = STATUS_OK;
    do {
        json_t *page;
        TRY(uplink_get(link, &page, "%s&limit=%d%s%s", path, UPLINK_PAGE, cursor[0] != '\0' ? "&cursor=" : "",
                       cursor));
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(page, "next", ""));
        status = visit(link, json_object_get(page, list), context);
        json_decref(page);
    } while (status == STATUS_OK && cursor[0] != '\0');
    return status;
}

struct uplink_search {
    uint64_t time_us, found;
};

static enum status uplink_pass_page(struct uplink *link, const json_t *rows, void *context) {
    static const double nothing[UPLINK_PAGE * CREDIMUS_TRACK_HYPOTHESES_MAX];
    struct uplink_search *search = context;
    struct credimus_topic_batch batch;
    const char *subjects[UPLINK_PAGE];
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(rows) && count < UPLINK_PAGE; i++) {
        const json_t *row = json_array_get(rows, i);
        uint64_t start_us;
        if (strcmp(reply_text(row, "topic", ""), link->topic) == 0 && uplink_start_of(row, &start_us) &&
            start_us < search->time_us)
            subjects[count++] = reply_text(row, "subject", "");
    }
    search->found += count;
    if (count == 0) return STATUS_OK;
    TRY(uplink_report(link, subjects, count, nothing, &batch));
    link->passed += batch.accepted;
    return STATUS_OK;
}

enum status uplink_pass_open(struct uplink *link, uint64_t before_us, uint64_t *ret_open) {
    struct uplink_search search = {before_us, 0};
    const enum status status =
        uplink_each_page(link, "/v1/questions?status=open", "questions", uplink_pass_page, &search);
    *ret_open = search.found;
    return status;
}

static enum status uplink_count_expected(struct uplink *link, const json_t *rows, void *context) {
    struct uplink_search *search = context;
    (void)link;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        uint64_t start_us;
        search->found += uplink_start_of(row, &start_us) && start_us >= search->time_us &&
                         json_integer_value(json_object_get(row, "abstentions")) == 0;
    }
    return STATUS_OK;
}

enum status uplink_expects_answer(struct uplink *link, uint64_t start_us, bool *ret_expects) {
    char path[UPLINK_PATH_BYTES / 2];
    struct uplink_search search = {start_us, 0};
    (void)snprintf(path, sizeof path, "/v1/topics/%s/due?all=true", link->topic);
    TRY(uplink_each_page(link, path, "due", uplink_count_expected, &search));
    *ret_expects = search.found > 0;
    return STATUS_OK;
}

enum status uplink_last_sealed(struct uplink *link, uint64_t *ret_start_us) {
    json_t *page;
    TRY(uplink_get(link, &page, "/v1/topics/%s/cases?limit=1", link->topic));
    if (!uplink_start_of(json_array_get(json_object_get(page, "cases"), 0), ret_start_us)) *ret_start_us = 0;
    json_decref(page);
    return STATUS_OK;
}
