/* A client's writes on many subjects of one topic: reports, votes and answers. Each is a JSON array with a row for each subject, so one
 * loop checks, splits and sends all three.
 *
 * Invariant: nothing is sent unless every row can be spelled, and a call returns 0 only if the member has accounted for every row. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/num.h"
#include "session/writes.h"
#include "wire/terms.h"

/* A member takes so many answers in one request. */
enum { BATCHES_REQUEST_ROWS = 10000, BATCHES_REQUEST_BYTES = 4 << 20, BATCHES_PATH_BYTES = 96 };
/* Escaping at most doubles a text. */
enum { BATCHES_ROW_BYTES_MAX = 256 + 2 * SUBJECT_BYTES_MAX + TRACK_HYPOTHESES_MAX * (2 * HYPOTHESIS_BYTES_MAX + 32) };
/* A member refuses log-likelihoods that are further apart, and counts far less. */
#define BATCHES_SPREAD_NATS 50.0
/* A gap has six decimals, and that of a model that is certain is infinite. */
#define BATCHES_GAP_MAX 9e9
/* The size of a batch in the first release. */
#define BATCHES_BATCH_BYTES sizeof(struct credimus_topic_batch)

struct batches_call;
struct batches_kind {
    /* Writes the fields of row `i` after its subject. */
    int (*put)(struct credimus_client *client, const struct batches_call *call, size_t i, struct writer *writer);
    /* Adds the member's answer to the batch's counts. */
    int (*count)(struct credimus_client *client, struct batches_call *call, const json_t *answer);
    bool is_evidence;
};

struct batches_call {
    const struct batches_kind *kind;
    struct credimus_topic_batch batch;
    const char *ack;
    /* The caller's columns. */
    const char *const *names; /* the hypotheses of reports, or each row's vote or truth */
    uint32_t names_count;
    const double *numbers; /* log-likelihoods, or gaps */
    const uint32_t *odds;
    bool is_correction;
    json_t *topic; /* the member's word on it, for votes; owned */
    /* The request under way. */
    struct slice body;
    size_t first, count;
    struct session_outcome said; /* the first refused row, or else the first warning */
};

/* Rows. */

static int batches_put_name(struct credimus_client *client, const char *field, const char *name,
                            struct writer *writer) {
    session_put_string(writer, ",", field);
    if (name == NULL) {
        writer_put_text(writer, ":null");
        return 0;
    }
    SESSION_TRY(session_check_text(client, field, name, HYPOTHESIS_BYTES_MAX));
    session_put_string(writer, ":", name);
    return 0;
}

static int batches_put_report(struct credimus_client *client, const struct batches_call *call, size_t i,
                              struct writer *writer) {
    const double *loglik = call->numbers + i * call->names_count;
    double most = -INFINITY;
    for (uint32_t h = 0; h < call->names_count; h++)
        if (isnan(loglik[h]) || loglik[h] > most) most = loglik[h]; /* nothing exceeds a NaN */
    if (!isfinite(most))
        return session_say(client, CREDIMUS_E_ARGUMENT,
                           "loglik: expected no NaN, and a largest value that is finite");
    for (uint32_t h = 0; h < call->names_count; h++) {
        const double below = most - loglik[h] < BATCHES_SPREAD_NATS ? most - loglik[h] : BATCHES_SPREAD_NATS;
        session_put_string(writer, h == 0 ? ",\"loglik\":{" : ",", call->names[h]);
        session_put_number(writer, ":", -(int64_t)(below * (double)QUANTA_PER_NAT + 0.5), 9);
    }
    writer_put_u8(writer, '}');
    return 0;
}

static bool batches_is_hypothesis(const json_t *topic, const char *name) {
    const json_t *hypotheses = json_object_get(topic, "hypotheses");
    for (size_t h = 0; h < json_array_size(hypotheses); h++) {
        const char *known = json_string_value(json_array_get(hypotheses, h));
        if (known != NULL && strcmp(known, name) == 0) return true;
    }
    return false;
}

static int batches_put_vote(struct credimus_client *client, const struct batches_call *call, size_t i,
                            struct writer *writer) {
    const char *vote = call->names[i];
    SESSION_TRY(batches_put_name(client, "vote", vote, writer));
    if (vote == NULL) return 0;
    if (call->topic != NULL && !batches_is_hypothesis(call->topic, vote))
        return session_say(client, CREDIMUS_E_ARGUMENT, "vote: the jury has no hypothesis \"%s\"", vote);
    if (call->odds != NULL && call->odds[i] == 0)
        return session_say(client, CREDIMUS_E_ARGUMENT, "odds: a vote has at least 1");
    if (call->odds != NULL) session_put_number(writer, ",\"odds\":", call->odds[i], 0);
    if (call->numbers == NULL) return 0;
    if (!(call->numbers[i] > 0)) return session_say(client, CREDIMUS_E_ARGUMENT, "gaps: a vote has one above 0");
    const double millionths = (call->numbers[i] < BATCHES_GAP_MAX ? call->numbers[i] : BATCHES_GAP_MAX) * 1e6;
    session_put_number(writer, ",\"gap\":", millionths < 1 ? 1 : (int64_t)(millionths + 0.5), 6);
    return 0;
}

static int batches_put_truth(struct credimus_client *client, const struct batches_call *call, size_t i,
                             struct writer *writer) {
    return batches_put_name(client, "truth", call->names[i], writer);
}

static int batches_put_row(struct credimus_client *client, const struct batches_call *call, size_t i,
                           struct writer *writer) {
    int code = session_check_text(client, "subject", call->batch.subjects[i], SUBJECT_BYTES_MAX);
    if (code == 0) {
        session_put_string(writer, "{\"subject\":", call->batch.subjects[i]);
        if (call->kind->is_evidence) session_put_string(writer, ",\"topic\":", call->batch.topic);
        code = call->kind->put(client, call, i, writer);
        writer_put_u8(writer, '}');
    }
    if (code != 0) client->outcome.item = i;
    return code;
}

/* Spells the request that begins at `call->first`. */
static int batches_put_request(struct credimus_client *client, struct batches_call *call, uint8_t *room) {
    struct writer writer = writer_of(room, BATCHES_REQUEST_BYTES);
    const size_t most = num_min_size(call->batch.count - call->first, BATCHES_REQUEST_ROWS);
    if (!call->kind->is_evidence)
        writer_put_text(&writer, call->is_correction ? "{\"correct\":true,\"answers\":" : "{\"answers\":");
    for (call->count = 0; call->count < most && writer.bytes + BATCHES_ROW_BYTES_MAX < writer.capacity;
         call->count++) {
        writer_put_u8(&writer, call->count == 0 ? '[' : ',');
        SESSION_TRY(batches_put_row(client, call, call->first + call->count, &writer));
    }
    writer_put_text(&writer, call->kind->is_evidence ? "]" : "]}");
    call->body = writer_slice(&writer);
    return 0;
}

/* What the member makes of them. */

static size_t batches_whole(const json_t *answer, const char *name) { return (size_t)reply_whole(answer, name); }

/* The group refuses what it orders after the seal. That is as late as what the member has skipped. */
static int batches_count_evidence(struct credimus_client *client, struct batches_call *call, const json_t *answer) {
    const json_t *refusals = json_object_get(answer, "refusals");
    const size_t accepted = batches_whole(answer, "accepted"), repeated = batches_whole(answer, "duplicates"),
                 late = batches_whole(answer, "late"), refused = batches_whole(answer, "refused");
    for (size_t i = 0; i < json_array_size(refusals); i++)
        if (strcmp(reply_text(json_array_get(refusals, i), "error", ""), status_name(STATUS_QUESTION_CLOSED)) != 0)
            return session_quote(client, CREDIMUS_E_REFUSED, json_array_get(refusals, i));
    SESSION_TRY(session_judge_ack(
        client, answer, accepted + repeated + late == call->count && refused <= accepted + repeated, call->ack));
    const size_t refused_anew = num_min_size(refused, accepted);
    call->batch.accepted += accepted - refused_anew;
    call->batch.repeated += repeated - (refused - refused_anew);
    call->batch.late += late + refused;
    call->batch.different += batches_whole(answer, "different");
    return 0;
}

static int batches_count_answers(struct credimus_client *client, struct batches_call *call, const json_t *answer) {
    const json_t *refused = json_object_get(answer, "refused");
    const size_t accepted = batches_whole(answer, "accepted"), repeated = batches_whole(answer, "repeated"),
                 not_due = batches_whole(answer, "not_due");
    bool is_whole = accepted + repeated + not_due + json_array_size(refused) == call->count;
    for (size_t i = 0; i < json_array_size(refused); i++)
        is_whole &= batches_whole(json_array_get(refused, i), "index") < call->count;
    SESSION_TRY(session_judge_ack(client, answer, is_whole, call->ack));
    const struct session_outcome success = client->outcome;
    for (size_t i = 0; i < json_array_size(refused); i++) {
        (void)session_quote(client, CREDIMUS_E_REFUSED, json_array_get(refused, i));
        client->outcome.item = call->first + batches_whole(json_array_get(refused, i), "index");
        if (call->batch.refusals != NULL)
            memcpy(call->batch.refusals[client->outcome.item], client->outcome.name, SESSION_NAME_BYTES);
        if (call->batch.refused++ == 0) call->said = client->outcome;
    }
    client->outcome = success;
    call->batch.accepted += accepted;
    call->batch.repeated += repeated;
    call->batch.not_due += not_due;
    call->batch.calls += batches_whole(answer, "calls");
    call->batch.contradicted += batches_whole(answer, "contradicted");
    return 0;
}

/* Sending. */

static int batches_post(struct credimus_client *client, void *context) {
    struct batches_call *call = context;
    char path[BATCHES_PATH_BYTES];
    struct reply reply;
    if (call->kind->is_evidence)
        (void)snprintf(path, sizeof path, "/v1/evidence?atomic=false&ack=%s", call->ack);
    else
        (void)snprintf(path, sizeof path, "/v1/topics/%s/answers?ack=%s", call->batch.topic, call->ack);
    const struct requests_message message = {.path = path,
                                             .body = call->body,
                                             .content_type = "application/json",
                                             .reply_bytes_max = CLIENT_REPLY_BYTES_MAX,
                                             .needs_quorum = strcmp(call->ack, "local") != 0};
    int code = requests_send(client, &message, &reply);
    if (code == 0) code = requests_parse(client, &reply);
    /* If the group has refused every row, the counts come in a problem. */
    if (code == 0 || (code == CREDIMUS_E_REFUSED && json_object_get(reply.json, "refusals") != NULL))
        code = call->kind->count(client, call, reply.json);
    else if (json_object_get(reply.json, "line") != NULL && batches_whole(reply.json, "index") < call->count)
        client->outcome.item = call->first + batches_whole(reply.json, "index");
    reply_free(&reply);
    return code;
}

static int batches_check_rows(struct credimus_client *client, const struct batches_call *call) {
    for (size_t i = 0; i < call->batch.count; i++) {
        struct writer nowhere = writer_of(client->scratch, BATCHES_ROW_BYTES_MAX);
        SESSION_TRY(batches_put_row(client, call, i, &nowhere));
    }
    return 0;
}

static int batches_send_all(struct credimus_client *client, struct batches_call *call, uint8_t *room) {
    call->said = client->outcome;
    for (call->first = 0; call->first < call->batch.count; call->first += call->count) {
        SESSION_TRY(batches_put_request(client, call, room));
        SESSION_TRY(requests_persist(client, batches_post, call));
        if (call->said.code == 0 && call->said.detail.text[0] == '\0') call->said = client->outcome;
    }
    if (call->batch.different > 0 && !call->batch.keeps_earlier)
        return session_say(
            client, CREDIMUS_E_REFUSED,
            "%zu rows differ from this member's earlier ones, which stay; use new subjects, or set keeps_earlier",
            call->batch.different);
    client->outcome = call->said;
    return client->outcome.code;
}

/* Only the counts of the caller's batch are written. They are 0 from here on, whatever fails. */
static int batches_begin(struct credimus_client *client, struct credimus_topic_batch *given, int ack,
                         struct batches_call *call) {
    struct credimus_topic_batch taken;
    SESSION_TRY(session_begin(client));
    SESSION_TRY(session_take_struct(client, "batch", given, BATCHES_BATCH_BYTES, &taken, sizeof taken));
    call->batch = (struct credimus_topic_batch){.size = taken.size,
                                                .topic = taken.topic,
                                                .subjects = taken.subjects,
                                                .count = taken.count,
                                                .refusals = taken.refusals,
                                                .keeps_earlier = taken.keeps_earlier};
    *given = call->batch;
    SESSION_TRY(session_take_ack(client, ack, &call->ack));
    SESSION_TRY(session_check_topic(client, taken.topic));
    if (taken.count > CREDIMUS_READINGS_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "count: expected at most %d", CREDIMUS_READINGS_MAX);
    if (taken.count > 0 && (taken.subjects == NULL || call->names == NULL))
        return session_say(client, CREDIMUS_E_ARGUMENT, "%s: it is NULL",
                           taken.subjects == NULL ? "subjects" : "the array of names");
    for (size_t i = 0; taken.refusals != NULL && i < taken.count; i++) taken.refusals[i][0] = '\0';
    return 0;
}

static int batches_finish(struct credimus_client *client, struct credimus_topic_batch *given,
                          struct batches_call *call) {
    SESSION_TRY(batches_check_rows(client, call));
    uint8_t *room = malloc(BATCHES_REQUEST_BYTES);
    const int code = room != NULL ? batches_send_all(client, call, room) : session_lack_memory(client);
    free(room);
    *given = call->batch;
    return code;
}

/* The calls. */

int credimus_client_report(struct credimus_client *client, struct credimus_topic_batch *batch,
                           const char *const *hypotheses, uint32_t hypotheses_count, const double *loglik, int ack) {
    static const struct batches_kind kind = {batches_put_report, batches_count_evidence, true};
    struct batches_call call = {
        .kind = &kind, .names = hypotheses, .names_count = hypotheses_count, .numbers = loglik};
    SESSION_TRY(batches_begin(client, batch, ack, &call));
    SESSION_TRY(session_check_names(client, hypotheses, hypotheses_count, TRACK_HYPOTHESES_MAX));
    if (loglik == NULL && call.batch.count > 0) return session_say(client, CREDIMUS_E_ARGUMENT, "loglik: it is NULL");
    return batches_finish(client, batch, &call);
}

static int batches_get_topic(struct credimus_client *client, void *context) {
    struct batches_call *call = context;
    char path[BATCHES_PATH_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/%s", call->batch.topic);
    const int code = requests_get_object(client, path, &reply);
    if (code == 0) call->topic = json_incref(reply.json);
    reply_free(&reply);
    return code;
}

/* A vote is for good, so a misspelt one must not cut a batch in two. */
int credimus_client_vote(struct credimus_client *client, struct credimus_topic_batch *batch, const char *const *votes,
                         const uint32_t *odds, const double *gaps, int ack) {
    static const struct batches_kind kind = {batches_put_vote, batches_count_evidence, true};
    struct batches_call call = {.kind = &kind, .names = votes, .odds = odds, .numbers = gaps};
    SESSION_TRY(batches_begin(client, batch, ack, &call));
    SESSION_TRY(batches_check_rows(client, &call));
    if (call.batch.count == 0) return 0;
    SESSION_TRY(requests_persist(client, batches_get_topic, &call));
    const int code = strcmp(reply_text(call.topic, "kind", ""), "jury") == 0
                         ? batches_finish(client, batch, &call)
                         : session_say(client, CREDIMUS_E_ARGUMENT, "topic: %s is not a jury", call.batch.topic);
    json_decref(call.topic);
    return code;
}

int credimus_client_answer(struct credimus_client *client, struct credimus_topic_batch *batch,
                           const char *const *truths, int is_correction, int ack) {
    static const struct batches_kind kind = {batches_put_truth, batches_count_answers, false};
    struct batches_call call = {.kind = &kind, .names = truths, .is_correction = is_correction != 0};
    SESSION_TRY(batches_begin(client, batch, ack, &call));
    return batches_finish(client, batch, &call);
}
