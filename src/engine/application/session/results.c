/* Follows a topic's results through the tables of its docket. The member's stream of verdicts only says when to fetch the next table.
 *
 * Invariant: every result is a row of a verified table that begins at the caller's position, so none is forged, skipped or repeated. */
#include "session/results.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "verifier/judge.h"

enum { RESULTS_TABLE_ROWS_MAX = 1000000 };
/* The sizes of these structs in the first release. */
#define RESULTS_FOLLOWING_BYTES sizeof(struct credimus_following)
#define RESULTS_RESULT_BYTES    sizeof(struct credimus_result)

/* The member's log. */

/* Moves the cursor on, and tells whether it has passed a result. Without `waits`, it goes to the present end. */
static int results_read_log(struct credimus_client *client, struct results_call *call, bool waits,
                            bool *ret_has_news) {
    char path[RESULTS_PATH_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/verdicts?topic=%s&limit=1&after=%s%s", call->following.topic,
                   waits ? call->cursor : "now", waits ? "&wait=true" : "");
    const int code = (waits ? requests_await_object : requests_get_object)(client, path, &reply);
    const char *cursor = reply_text(reply.json, "position", "");
    const size_t bytes = strspn(cursor, "0123456789abcdefABCDEF.-_");
    if (code == 0) (void)snprintf(call->cursor, sizeof call->cursor, "%.*s", (int)bytes, cursor);
    *ret_has_news = json_array_size(json_object_get(reply.json, "verdicts")) > 0;
    reply_free(&reply);
    return code;
}

/* Returns 0 once it is worth looking again. A member that is gone or has pruned its log is found out by that look. */
static int results_listen(struct credimus_client *client, void *context) {
    struct results_call *call = context;
    char before[RESULTS_CURSOR_BYTES];
    bool has_news;
    int code;
    do {
        memcpy(before, call->cursor, sizeof before);
        code = results_read_log(client, call, true, &has_news);
        if (code == 0 && strcmp(before, call->cursor) == 0)
            return session_not_yet(client, "there is no new result yet");
    } while (code == 0 && !has_news && client_now_ms() < client->bounds.until_ms);
    if (code != 0 && client->outcome.hope == SESSION_HOPELESS && !results_is_refused(client, STATUS_NOT_FOUND))
        return code;
    return session_say(client, 0, "%s", "");
}

/* Tables. */

static void results_fill(struct credimus_result *result, const struct credimus_case *row,
                         const struct credimus_belief *belief) {
    result->time_s = row->time_s;
    result->is_decided = row->outcome >= 0;
    result->reason = row->reason;
    result->odds = row->odds;
    result->reports = row->ballots;
    memcpy(result->subject, row->subject, sizeof result->subject);
    if (row->outcome >= 0) memcpy(result->outcome, belief->hypotheses[row->outcome], sizeof result->outcome);
}

/* The table is verified. A position is the running hash, which the library does not give for single rows. */
static int results_take_rows(struct credimus_client *client, struct results_call *call) {
    struct credimus_list rows = client->findings.docket.rows;
    if (certificate_read(slice_of(call->table.text, call->table.bytes), client->scratch, sizeof client->scratch,
                         &call->parts) != STATUS_OK)
        return session_say(client, CREDIMUS_E_UNTRUSTED,
                           "the table's format is newer than this release of libcredimus-client");
    struct docket_position position = call->parts.after;
    struct credimus_case row;
    struct docket_row read;
    for (struct slice rest = call->parts.entries, text;
         call->count < call->capacity && credimus_docket_next(&rows, &row) == 1; call->count++) {
        struct credimus_result result = {.size = call->stride};
        MUST(certificate_next_case(&rest, &text, &read));
        docket_advance(&position, text);
        results_fill(&result, &row, &client->findings.claim.belief);
        (void)docket_position_text(&position, result.position);
        memset(call->results + call->count * call->stride, 0, call->stride);
        memcpy(call->results + call->count * call->stride, &result, sizeof result);
    }
    (void)docket_position_text(&position, call->following.position);
    return 0;
}

static int results_judge(struct credimus_client *client, struct results_call *call, bool is_from_now) {
    const struct credimus_inquiry inquiry = {.demand = {.kind = CREDIMUS_TABLE, .topic = call->following.topic},
                                             .after = is_from_now ? NULL : call->following.position};
    /* The next table goes on where this one ends, and only the signed count ends them. */
    struct credimus_reliance reliance = {.inquiry = inquiry,
                                         .waivers = is_from_now ? CREDIMUS_VALID_ONLY : CREDIMUS_ALLOW_PARTIAL,
                                         .demands = CREDIMUS_DEMAND_PRESENT};
    struct credimus_judgement judgement = {.track = &call->track};
    const struct slice file = slice_of(call->table.text, call->table.bytes);
    reliance.inquiry.one_in = is_from_now ? 0 : call->following.one_in;
    const int answer = session_rely(client, file, reliance, &judgement);
    if (answer == CREDIMUS_UNEXPECTED && strcmp(judgement.code, JUDGE_NOT_PRESENT) == 0) {
        (void)session_say(client, CREDIMUS_E_UNTRUSTED, "the table from %s is valid, but %s",
                          client_base(client->connection), judgement.fault);
        return session_hope_for(client, SESSION_MOMENT);
    }
    if (answer == CREDIMUS_UNEXPECTED &&
        credimus_trust_judge(client->trust, file.data, file.bytes, &inquiry, client->scratch, sizeof client->scratch,
                             &client->findings, NULL) == CREDIMUS_HOLDS)
        return session_refuse_unexpected(client,
                                         judgement.waiver != NULL
                                             ? "the results are valid, but"
                                             : "the results are valid, but their table fails one_in:",
                                         &judgement);
    if (answer != CREDIMUS_HOLDS)
        return session_say(client, CREDIMUS_E_UNTRUSTED, "the table from %s is refused: %s",
                           client_base(client->connection), judgement.fault);
    session_follow(client, &call->table);
    if (!is_from_now) return results_take_rows(client, call);
    memcpy(call->following.position, client->findings.docket.until, CREDIMUS_POSITION_SIZE);
    return 0;
}

/* A member that has just started, or is not the one that gave the position, may have yet to catch up. */
int results_explain(struct credimus_client *client, struct results_call *call) {
    if (results_is_refused(client, STATUS_NOT_FOUND))
        return session_quote(client, CREDIMUS_E_PRUNED, call->table.json);
    const bool is_at_start = call->following.position[0] == '0' || call->following.position[0] == 'n';
    const bool is_empty = is_at_start && strcmp(reply_error(&call->table), status_name(STATUS_TOO_EARLY)) == 0;
    if (is_empty && strcmp(call->following.position, "now") == 0) memcpy(call->following.position, "0", sizeof "0");
    if (is_empty) return session_say(client, 0, "%s", "");
    if (!results_is_refused(client, STATUS_CONFLICT) || strchr(call->following.position, '-') == NULL)
        return client->outcome.code;
    if (call->behind_since_ms == 0) call->behind_since_ms = client_now_ms();
    return client_now_ms() - call->behind_since_ms < client->timeout_ms ? session_hope_for(client, SESSION_PASSING)
                                                                        : client->outcome.code;
}

/* The cursor comes first, so that whatever is sealed too late for the table lies after it. */
static int results_look(struct credimus_client *client, void *context) {
    struct results_call *call = context;
    const bool is_from_now = strcmp(call->following.position, "now") == 0;
    char path[RESULTS_PATH_BYTES];
    bool has_news;
    SESSION_TRY(results_read_log(client, call, false, &has_news));
    (void)snprintf(path, sizeof path, "/v1/topics/%s/table?limit=%zu%s%s", call->following.topic,
                   is_from_now ? 1 : call->capacity,
                   is_from_now ? "" : "&after=", is_from_now ? "" : call->following.position);
    if (session_fetch(client, path, &call->table) != 0) return results_explain(client, call);
    call->behind_since_ms = 0;
    return results_judge(client, call, is_from_now);
}

/* A look has the client's whole timeout, so that even a short wait gets what is there. */
static int results_await(struct credimus_client *client, struct results_call *call, uint32_t wait_ms) {
    const uint64_t until_ms = client_now_ms() + wait_ms;
    for (;;) {
        int code = requests_await(client, 0, call->source->look, call);
        uint64_t left_ms = until_ms - num_min_u64(client_now_ms(), until_ms);
        if (code != 0 && client->outcome.hope != SESSION_HOPELESS && left_ms > 0)
            code = requests_await(client, (uint32_t)left_ms, call->source->look, call);
        if (code != 0 || call->count > 0) return code;
        left_ms = until_ms - num_min_u64(client_now_ms(), until_ms);
        if (left_ms > 0) code = requests_await(client, (uint32_t)left_ms, call->source->listen, call);
        if (code != 0 && code != CREDIMUS_E_TIMEOUT) return code;
        if (client_now_ms() >= until_ms) return session_not_yet(client, "there is no new result yet");
    }
}

static int results_take_arguments(struct credimus_client *client, const struct credimus_following *given,
                                  struct results_call *call) {
    struct credimus_following *following = &call->following;
    uint64_t number;
    SESSION_TRY(
        session_take_struct(client, "following", given, RESULTS_FOLLOWING_BYTES, following, sizeof *following));
    SESSION_TRY(session_check_topic(client, following->topic));
    if (following->position[0] == '\0')
        (void)snprintf(following->position, sizeof following->position, "%s", call->source->start);
    const struct slice position =
        slice_of(following->position, strnlen(following->position, sizeof following->position));
    if (position.bytes == sizeof following->position ||
        (position.bytes > 0 && strcmp(following->position, "now") != 0 &&
         docket_position_number(position, &number) != STATUS_OK))
        return session_say(client, CREDIMUS_E_ARGUMENT,
                           "position: expected that of a result, \"now\", or nothing for the start");
    if (call->results == NULL || call->capacity == 0)
        return session_say(client, CREDIMUS_E_ARGUMENT, "results: expected room for at least one");
    if (following->certificate != NULL && following->certificate_size == NULL)
        return session_say(client, CREDIMUS_E_ARGUMENT, "certificate_size: it is NULL");
    memcpy(&call->stride, call->results, sizeof call->stride);
    if (call->stride >= call->source->row_bytes && call->stride <= SESSION_STRUCT_BYTES_MAX) return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "results: set the size of the first to its sizeof, not %zu",
                       call->stride);
}

static void results_hand_over(struct results_call *call) {
    const struct credimus_following *following = &call->following;
    if (following->track != NULL) *following->track = call->track;
    if (following->certificate == NULL) return;
    *following->certificate_size = call->table.bytes;
    *following->certificate = session_hand_over(&call->table);
}

int results_follow(struct credimus_client *client, const struct results_source *source,
                   struct credimus_following *following, uint32_t wait_ms, void *results, size_t capacity,
                   size_t *count) {
    if (count != NULL) *count = 0;
    SESSION_TRY(session_begin(client));
    if (count == NULL) return session_say(client, CREDIMUS_E_ARGUMENT, "count: it is NULL");
    struct results_call *call = calloc(1, sizeof *call);
    if (call == NULL) return session_lack_memory(client);
    call->source = source;
    call->results = results;
    call->capacity = num_min_size(capacity, RESULTS_TABLE_ROWS_MAX);
    int code = results_take_arguments(client, following, call);
    if (code == 0) {
        code = results_await(client, call, wait_ms);
        memcpy(following->position, call->following.position, sizeof following->position);
    }
    if (code == 0) results_hand_over(call);
    *count = call->count;
    reply_free(&call->table);
    free(call);
    return code;
}

int credimus_client_follow(struct credimus_client *client, struct credimus_following *following, uint32_t wait_ms,
                           struct credimus_result *results, size_t capacity, size_t *count) {
    static const struct results_source docket = {results_look, results_listen, RESULTS_RESULT_BYTES, "0"};
    return results_follow(client, &docket, following, wait_ms, results, capacity, count);
}
