/* A client's writes: asking, telling and retracting.
 *
 * Invariant: a call returns 0 only if the member has answered that every item has come as far as was asked, and none was refused. */
#include "session/writes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/decimal.h"
#include "base/num.h"
#include "belief/question.h"
#include "client/submission.h"
#include "wire/terms.h"

enum { SESSION_ONE_IN = 99, SESSION_ROUTE_BYTES = 64 };
/* An encoded report, with a head of 9 bytes for each of its fields and values. */
enum { SESSION_REPORT_BYTES_MAX = QUESTION_ID_BYTES + OBSERVATION_BYTES_MAX + HASH_BYTES + 9 * (HYPOTHESES_MAX + 7) };
_Static_assert(CREDIMUS_REQUEST_READINGS *SESSION_REPORT_BYTES_MAX <= OWN_BYTES_MAX,
               "a request fits a member's queue");
/* Escaping at most doubles a text. A request has room for SUBMISSION_ASKS_MAX questions of a usual size. */
enum {
    SESSION_ASK_BYTES_MAX =
        256 + 2 * (TITLE_BYTES_MAX + SUBJECT_BYTES_MAX) + HYPOTHESES_MAX * (2 * HYPOTHESIS_BYTES_MAX + 32),
    SESSION_ASKS_BYTES = 1 << 20
};
/* The sizes of these structs in the first release. */
#define SESSION_QUESTION_BYTES sizeof(struct credimus_question)
#define SESSION_READING_BYTES  sizeof(struct credimus_reading)

/* A caller's array of structs, which have the size of the first. */
struct session_array {
    const uint8_t *data;
    size_t stride;
    size_t count;
};

static int session_take_element(struct credimus_client *client, const char *what, const struct session_array *array,
                                size_t i, size_t least_bytes, void *ret_struct, size_t bytes) {
    const void *given = array->data + i * array->stride;
    if (memcmp(given, array->data, sizeof array->stride) != 0)
        return session_say(client, CREDIMUS_E_ARGUMENT, "%s: its size is not that of the first", what);
    return session_take_struct(client, what, given, least_bytes, ret_struct, bytes);
}

/* One request. */

struct session_write {
    const char *route;
    const char *ack;
    struct slice body;
    size_t count;                  /* of encoded items; 0: the body is a question in JSON */
    uint8_t id[QUESTION_ID_BYTES]; /* of that question, from the answer */
};

int session_take_ack(struct credimus_client *client, int ack, const char **ret_ack) {
    static const char *const names[] = {
        [CREDIMUS_ACK_COMMITTED] = "committed", [CREDIMUS_ACK_LOCAL] = "local", [CREDIMUS_ACK_FINAL] = "final"};
    if (ack < 0 || ack > CREDIMUS_ACK_FINAL)
        return session_say(client, CREDIMUS_E_ARGUMENT, "ack: expected CREDIMUS_ACK_COMMITTED, _LOCAL or _FINAL");
    *ret_ack = names[ack];
    return 0;
}

/* The member counts the items of the request, and the group names a place in the lane. Repeated items lie elsewhere in that. */
static size_t session_find_refused(const json_t *answer, size_t count) {
    const json_t *first = json_array_get(json_object_get(answer, "refusals"), 0);
    const uint64_t index = (uint64_t)reply_whole(first, "index");
    const long long seq = reply_whole(first, "seq");
    uint64_t item = UINT64_MAX;
    if (json_object_get(answer, "line") != NULL)
        item = (uint64_t)reply_whole(answer, "index");
    else if (first != NULL && seq == reply_whole(answer, "first_seq") && reply_whole(answer, "duplicates") == 0)
        item = index - (uint64_t)reply_whole(answer, "first_index");
    else if (first != NULL && seq == reply_whole(answer, "seq") && reply_whole(answer, "duplicates") == 0)
        item = count - 1 - ((uint64_t)reply_whole(answer, "index") - index);
    return item < count ? (size_t)item : SIZE_MAX;
}

int session_judge_ack(struct credimus_client *client, const json_t *answer, bool is_whole, const char *ack) {
    const char *reached = reply_text(answer, "ack", "");
    if (!is_whole || !evidence_ack_reached(reached, evidence_acks[0]))
        return session_say(client, CREDIMUS_E_UNTRUSTED, "the answer of %s does not acknowledge what was sent",
                           client_base(client->connection));
    if (evidence_ack_reached(reached, ack)) return session_say(client, 0, "%s", reply_text(answer, "warning", ""));
    (void)session_say(client, CREDIMUS_E_TIMEOUT, "it is %s, but not %s yet", evidence_ack_text(reached), ack);
    return session_hope_for(client, SESSION_PASSING);
}

static int session_judge_answer(struct credimus_client *client, struct session_write *write, struct reply *reply) {
    SESSION_TRY(requests_parse(client, reply));
    const json_t *answer = reply->json;
    if (reply_whole(answer, "refused") != 0)
        return session_quote(client, CREDIMUS_E_REFUSED, json_array_get(json_object_get(answer, "refusals"), 0));
    const uint64_t taken = (uint64_t)reply_whole(answer, "accepted") + (uint64_t)reply_whole(answer, "duplicates");
    const struct slice id = slice_of_text(reply_text(answer, "question", ""));
    const bool is_whole =
        write->count > 0 ? taken == write->count : bytes_from_hex(id, write->id, sizeof write->id) == STATUS_OK;
    return session_judge_ack(client, answer, is_whole, write->ack);
}

static int session_post(struct credimus_client *client, void *context) {
    struct session_write *write = context;
    char path[SESSION_ROUTE_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/%s?ack=%s", write->route, write->ack);
    const struct requests_message message = {.path = path,
                                             .body = write->body,
                                             .content_type =
                                                 write->count > 0 ? "application/cbor-seq" : "application/json",
                                             .reply_bytes_max = REQUESTS_ANSWER_BYTES_MAX,
                                             .needs_quorum = strcmp(write->ack, "local") != 0};
    int code = requests_send(client, &message, &reply);
    if (code == 0) code = session_judge_answer(client, write, &reply);
    if (code == CREDIMUS_E_REFUSED) client->outcome.item = session_find_refused(reply.json, write->count);
    reply_free(&reply);
    return code;
}

/* Questions. They go as JSON, so that the member gives them the same defaults, and so the same id, as a command's. */

static int session_check_hypotheses(struct credimus_client *client, const struct credimus_question *question) {
    const uint32_t count = question->hypotheses_count;
    for (uint32_t i = 0; question->prior != NULL && count <= HYPOTHESES_MAX && i < count; i++)
        if (question->prior[i] < -PARAMETER_LIMIT_QUANTA || question->prior[i] > PARAMETER_LIMIT_QUANTA)
            return session_say(client, CREDIMUS_E_ARGUMENT, "prior: expected at most %" PRId64 " nats in size",
                               (int64_t)(PARAMETER_LIMIT_QUANTA / QUANTA_PER_NAT));
    return session_check_names(client, question->hypotheses, count, HYPOTHESES_MAX);
}

static int session_check_question(struct credimus_client *client, const struct credimus_question *question) {
    SESSION_TRY(session_check_text(client, "title", question->title, TITLE_BYTES_MAX));
    if (question->subject != NULL)
        SESSION_TRY(session_check_text(client, "subject", question->subject, SUBJECT_BYTES_MAX));
    if (question->one_in != 0 && (question->one_in < ONE_IN_MIN || question->one_in > ONE_IN_MAX))
        return session_say(client, CREDIMUS_E_ARGUMENT, "one_in: expected 0, or %d to %d", ONE_IN_MIN, ONE_IN_MAX);
    if (question->deadline_us > QUESTION_DURATION_MAX_US)
        return session_say(client, CREDIMUS_E_ARGUMENT, "deadline_us: expected 10,000 years at most");
    return session_check_hypotheses(client, question);
}

/* Plain text has nothing else to escape. */
void session_put_string(struct writer *writer, const char *before, const char *text) {
    writer_put_text(writer, before);
    writer_put_u8(writer, '"');
    for (; *text != '\0'; text++) {
        if (*text == '"' || *text == '\\') writer_put_u8(writer, '\\');
        writer_put_u8(writer, (uint8_t)*text);
    }
    writer_put_u8(writer, '"');
}

void session_put_number(struct writer *writer, const char *before, int64_t value, uint32_t decimals) {
    writer_put_text(writer, before);
    decimal_put(writer, value, decimals);
}

static void session_put_question(struct writer *writer, const struct credimus_question *question) {
    session_put_string(writer, "{\"title\":", question->title);
    if (question->subject != NULL) session_put_string(writer, ",\"subject\":", question->subject);
    for (uint32_t i = 0; i < question->hypotheses_count; i++)
        session_put_string(writer, i == 0 ? ",\"hypotheses\":[" : ",", question->hypotheses[i]);
    for (uint32_t i = 0; question->prior != NULL && i < question->hypotheses_count; i++)
        session_put_number(writer, i == 0 ? "],\"prior_quanta\":[" : ",", question->prior[i], 0);
    session_put_number(writer, "],\"one_in\":", question->one_in > 0 ? question->one_in : SESSION_ONE_IN, 0);
    if (question->deadline_us > 0) session_put_number(writer, ",\"deadline\":", (int64_t)question->deadline_us, 6);
    if (question->is_independent != 0) writer_put_text(writer, ",\"independent\":true");
    if (question->waits_for_all != 0) writer_put_text(writer, ",\"wait_for_all\":true");
    writer_put_u8(writer, '}');
}

int credimus_client_ask(struct credimus_client *client, const struct credimus_question *question,
                        uint8_t id[CREDIMUS_QUESTION_SIZE]) {
    struct credimus_question taken;
    SESSION_TRY(session_begin(client));
    SESSION_TRY(session_take_struct(client, "question", question, SESSION_QUESTION_BYTES, &taken, sizeof taken));
    SESSION_TRY(session_check_question(client, &taken));
    if (id == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "id: it is NULL");
    struct writer body = writer_of(client->scratch, sizeof client->scratch);
    session_put_question(&body, &taken);
    struct session_write write = {.route = "questions", .ack = "committed", .body = writer_slice(&body)};
    SESSION_TRY(requests_persist(client, session_post, &write));
    memcpy(id, write.id, sizeof write.id);
    return 0;
}

/* Many questions. */

struct session_asks {
    struct session_array questions;
    uint8_t *ids;
    /* The request under way. */
    struct slice body;
    size_t first, count;
};

static int session_put_listed(struct credimus_client *client, const struct session_array *questions, size_t i,
                              struct writer *writer) {
    struct credimus_question question = {0};
    if (session_take_element(client, "question", questions, i, SESSION_QUESTION_BYTES, &question, sizeof question) !=
            0 ||
        session_check_question(client, &question) != 0) {
        client->outcome.item = i;
        return client->outcome.code;
    }
    session_put_question(writer, &question);
    writer_put_u8(writer, '\n');
    return 0;
}

/* Spells the request that begins at `asks->first`. */
static int session_put_asks(struct credimus_client *client, struct session_asks *asks, uint8_t *room) {
    struct writer writer = writer_of(room, SESSION_ASKS_BYTES);
    const size_t most = num_min_size(asks->questions.count - asks->first, SUBMISSION_ASKS_MAX);
    for (asks->count = 0; asks->count < most && writer.bytes + SESSION_ASK_BYTES_MAX <= writer.capacity;
         asks->count++)
        SESSION_TRY(session_put_listed(client, &asks->questions, asks->first + asks->count, &writer));
    asks->body = writer_slice(&writer);
    return 0;
}

static int session_take_ids(struct credimus_client *client, const struct session_asks *asks, const json_t *answer) {
    const json_t *asked = json_object_get(answer, "questions");
    bool is_whole = json_array_size(asked) == asks->count;
    for (size_t i = 0; is_whole && i < asks->count; i++)
        is_whole = bytes_from_hex(slice_of_text(reply_text(json_array_get(asked, i), "question", "")),
                                  asks->ids + (asks->first + i) * QUESTION_ID_BYTES, QUESTION_ID_BYTES) == STATUS_OK;
    return session_judge_ack(client, answer, is_whole, "committed");
}

static int session_post_asks(struct credimus_client *client, void *context) {
    const struct session_asks *asks = context;
    const struct requests_message message = {.path = "/v1/questions?ack=committed",
                                             .body = asks->body,
                                             .content_type = "application/x-ndjson",
                                             .reply_bytes_max = REQUESTS_ANSWER_BYTES_MAX,
                                             .needs_quorum = true};
    struct reply reply;
    int code = requests_send(client, &message, &reply);
    if (code == 0) code = requests_parse(client, &reply);
    const json_t *refusal = json_array_get(json_object_get(reply.json, "refusals"), 0);
    const size_t index = (size_t)reply_whole(reply.json, "index");
    if (submission_is_overtaken(reply_text(refusal, "error", ""))) {
        (void)session_quote(client, CREDIMUS_E_TIMEOUT, refusal);
        code = session_hope_for(client, SESSION_PASSING);
    } else if (reply_whole(reply.json, "refused") != 0) {
        code = session_quote(client, CREDIMUS_E_REFUSED, refusal);
    } else if (code == 0) {
        code = session_take_ids(client, asks, reply.json);
    } else if (json_object_get(reply.json, "line") != NULL && index < asks->count) {
        client->outcome.item = asks->first + index;
    }
    reply_free(&reply);
    return code;
}

/* A bad question is found before any is sent, and a warning outlasts the requests after it. */
static int session_ask_all(struct credimus_client *client, struct session_asks *asks, uint8_t *room) {
    struct session_outcome success = client->outcome;
    for (asks->first = 0; asks->first < asks->questions.count; asks->first += asks->count)
        SESSION_TRY(session_put_asks(client, asks, room));
    for (asks->first = 0; asks->first < asks->questions.count; asks->first += asks->count) {
        SESSION_TRY(session_put_asks(client, asks, room));
        SESSION_TRY(requests_persist(client, session_post_asks, asks));
        if (success.detail.text[0] == '\0') success = client->outcome;
    }
    client->outcome = success;
    return 0;
}

int credimus_client_ask_many(struct credimus_client *client, const struct credimus_question *questions, size_t count,
                             uint8_t (*ids)[CREDIMUS_QUESTION_SIZE]) {
    SESSION_TRY(session_begin(client));
    if (count == 0) return 0;
    if (questions == NULL || ids == NULL)
        return session_say(client, CREDIMUS_E_ARGUMENT, "%s: it is NULL", ids == NULL ? "ids" : "questions");
    if (count > CREDIMUS_READINGS_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "count: expected at most %d", CREDIMUS_READINGS_MAX);
    struct session_asks asks = {.questions = {(const uint8_t *)questions, questions->size, count},
                                .ids = (uint8_t *)ids};
    uint8_t *room = malloc(SESSION_ASKS_BYTES);
    const int code = room != NULL ? session_ask_all(client, &asks, room) : session_lack_memory(client);
    free(room);
    if (code != 0) memset(ids, 0, count * sizeof *ids);
    return code;
}

/* Reports. */

static int session_encode_reading(struct credimus_client *client, const struct session_array *readings, size_t i,
                                  uint8_t ret_item[SESSION_REPORT_BYTES_MAX], size_t *ret_bytes) {
    struct credimus_reading reading = {0};
    SESSION_TRY(
        session_take_element(client, "reading", readings, i, SESSION_READING_BYTES, &reading, sizeof reading));
    if (reading.question == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "question: it is NULL");
    if (reading.loglik == NULL || reading.loglik_count == 0 || reading.loglik_count > HYPOTHESES_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "loglik: expected 1 to %d values", HYPOTHESES_MAX);
    struct credimus_tell tell = {.observation = reading.observation,
                                 .loglik = reading.loglik,
                                 .loglik_count = reading.loglik_count,
                                 .content = reading.content,
                                 .observed_us = reading.observed_us};
    memcpy(tell.question, reading.question, sizeof tell.question);
    const int reason = credimus_tell_encode(&tell, ret_item, SESSION_REPORT_BYTES_MAX, ret_bytes);
    if (reason == 0) return 0;
    SESSION_TRY(session_check_text(client, "observation", reading.observation, OBSERVATION_BYTES_MAX));
    return session_say(client, CREDIMUS_E_ARGUMENT, "reading: %s", credimus_verify_text(reason));
}

/* Encodes the request that begins at `first` into `room`. */
static int session_encode_request(struct credimus_client *client, const struct session_array *readings, size_t first,
                                  uint8_t *room, struct session_write *write) {
    size_t used = 0;
    write->count = num_min_size(readings->count - first, CREDIMUS_REQUEST_READINGS);
    for (size_t i = first; i < first + write->count; i++) {
        size_t bytes = 0;
        if (session_encode_reading(client, readings, i, room + used, &bytes) != 0) {
            client->outcome.item = i;
            return client->outcome.code;
        }
        used += bytes;
    }
    write->body = slice_of(room, used);
    return 0;
}

/* A bad reading is found before any is sent, and a warning outlasts the requests after it. */
static int session_tell_all(struct credimus_client *client, const struct session_array *readings, uint8_t *room,
                            struct session_write *write) {
    struct session_outcome success = client->outcome;
    for (size_t first = 0; readings->count > CREDIMUS_REQUEST_READINGS && first < readings->count;
         first += write->count)
        SESSION_TRY(session_encode_request(client, readings, first, room, write));
    for (size_t first = 0; first < readings->count; first += write->count) {
        SESSION_TRY(session_encode_request(client, readings, first, room, write));
        const int code = requests_persist(client, session_post, write);
        if (client->outcome.item != SIZE_MAX) client->outcome.item += first;
        if (code != 0) return code;
        if (success.detail.text[0] == '\0') success = client->outcome;
    }
    client->outcome = success;
    return 0;
}

int credimus_client_tell(struct credimus_client *client, const struct credimus_reading *readings, size_t count,
                         int ack) {
    struct session_write write = {.route = "evidence"};
    SESSION_TRY(session_begin(client));
    SESSION_TRY(session_take_ack(client, ack, &write.ack));
    if (count == 0) return 0;
    if (readings == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "readings: it is NULL");
    if (count > CREDIMUS_READINGS_MAX)
        return session_say(client, CREDIMUS_E_ARGUMENT, "count: expected at most %d", CREDIMUS_READINGS_MAX);
    const struct session_array all = {(const uint8_t *)readings, readings->size, count};
    uint8_t *room = malloc(num_min_size(count, CREDIMUS_REQUEST_READINGS) * SESSION_REPORT_BYTES_MAX);
    const int code = room != NULL ? session_tell_all(client, &all, room, &write) : session_lack_memory(client);
    free(room);
    return code;
}

int credimus_client_retract(struct credimus_client *client, const uint8_t id[CREDIMUS_QUESTION_SIZE],
                            const char *observation, int ack) {
    struct session_write write = {.route = "retract", .count = 1};
    size_t bytes = 0;
    SESSION_TRY(session_begin(client));
    SESSION_TRY(session_take_ack(client, ack, &write.ack));
    SESSION_TRY(session_check_text(client, "observation", observation, OBSERVATION_BYTES_MAX));
    if (id == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "id: it is NULL");
    const int reason = credimus_retract_encode(id, observation, client->scratch, sizeof client->scratch, &bytes);
    if (reason != 0) return session_say(client, CREDIMUS_E_ARGUMENT, "%s", credimus_verify_text(reason));
    write.body = slice_of(client->scratch, bytes);
    const int code = requests_persist(client, session_post, &write);
    client->outcome.item = SIZE_MAX;
    return code;
}
