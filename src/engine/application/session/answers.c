/* Follows a topic's list of answers. The member's JSON only says when to fetch the next certificate.
 *
 * Invariant: every answer is a row of a verified list that begins at the caller's position, so none is forged, skipped or repeated. */
#include <stdio.h>

#include "session/results.h"

/* The size of this struct in the first release. */
#define ANSWERS_ANSWER_BYTES sizeof(struct credimus_answer)

_Static_assert(ANSWERS_ANSWER_BYTES <= SESSION_STRUCT_BYTES_MAX, "no caller could give its size");

static void session_answers_path(const struct results_call *call, const char *route, size_t limit,
                                 char ret_path[RESULTS_PATH_BYTES]) {
    const char *position = call->following.position;
    (void)snprintf(ret_path, RESULTS_PATH_BYTES, "/v1/topics/%s/%slimit=%zu%s%s", call->following.topic, route, limit,
                   position[0] != '\0' ? "&after=" : "", position);
}

/* A member that is gone or has pruned its log is found out by the next look. */
static int session_answers_listen(struct credimus_client *client, void *context) {
    char path[RESULTS_PATH_BYTES];
    struct reply reply;
    session_answers_path(context, "answers?wait=true&subjects=false&", 1, path);
    const int code = requests_await_object(client, path, &reply);
    const bool has_news = json_array_size(json_object_get(reply.json, "answers")) > 0;
    reply_free(&reply);
    return code == 0 && !has_news ? session_not_yet(client, "there is no new answer yet")
                                  : session_say(client, 0, "%s", "");
}

static void session_answers_take(struct results_call *call, struct credimus_answers *answers) {
    struct credimus_answer answer;
    memcpy(call->following.position, answers->after, sizeof call->following.position);
    for (; call->count < call->capacity && credimus_answers_next(answers, &answer) == 1; call->count++) {
        answer.size = call->stride;
        memset(call->results + call->count * call->stride, 0, call->stride);
        memcpy(call->results + call->count * call->stride, &answer, sizeof answer);
        memcpy(call->following.position, answer.position, sizeof call->following.position);
    }
}

/* An honest member's count is ahead of its rows only for a moment. */
static int session_answers_look(struct credimus_client *client, void *context) {
    struct results_call *call = context;
    const char *position = call->following.position, *fault = "";
    const bool has_position = position[0] != '\0' && strcmp(position, "now") != 0;
    const struct credimus_inquiry inquiry = {.demand.topic = call->following.topic,
                                             .after = has_position ? position : NULL};
    char path[RESULTS_PATH_BYTES];
    struct credimus_answers answers;
    session_answers_path(call, "answers/table?", call->capacity, path);
    if (session_fetch(client, path, &call->table) != 0) return results_explain(client, call);
    call->behind_since_ms = 0;
    if (credimus_trust_answers(client->trust, (const uint8_t *)call->table.text, call->table.bytes, &inquiry,
                               client->scratch, sizeof client->scratch, &answers, &fault) != CREDIMUS_HOLDS)
        return session_say(client, CREDIMUS_E_UNTRUSTED, "the answers from %s are refused: %s",
                           client_base(client->connection), fault);
    session_follow(client, &call->table);
    session_answers_take(call, &answers);
    if (answers.count > 0 || answers.later == 0 || !has_position) return 0;
    (void)session_say(client, CREDIMUS_E_UNTRUSTED, "%s withholds answers that the group has signed",
                      client_base(client->connection));
    return session_hope_for(client, SESSION_MOMENT);
}

int credimus_client_answers(struct credimus_client *client, struct credimus_following *following, uint32_t wait_ms,
                            struct credimus_answer *answers, size_t capacity, size_t *count) {
    static const struct results_source list = {session_answers_look, session_answers_listen, ANSWERS_ANSWER_BYTES,
                                               ""};
    return results_follow(client, &list, following, wait_ms, answers, capacity, count);
}
