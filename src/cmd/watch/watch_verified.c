/* credimus watch --genesis: a topic's results, each printed once its certificate is verified. The member's stream of verdicts only says
 * when to look.
 *
 * Questions and cases come in tables, which go on from each other and end at a signed count, so none can be left out unseen. A series has
 * no such count. Each of its rounds has a certificate of its own. */
#include <stdlib.h>
#include <unistd.h>

#include "api/cursor.h"
#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "cmd/verify/reliance.h"
#include "cmd/watch/watch_lines.h"
#include "cmd/watch/watcher.h"

enum { WATCH_ROWS = 10000, WATCH_TRIES = 3, WATCH_PATH_BYTES = 256 };
/* A member that has just started may have yet to reach the position. */
#define WATCH_BEHIND_US UINT64_C(60000000)
/* A member that keeps quiet about news must still prove the count this often. */
#define WATCH_QUIET_US UINT64_C(60000000)

struct watch_run {
    struct watcher *watcher;
    const char *topic;
    int (*step)(struct watch_run *run);
    char cursor[WATCH_POSITION_BYTES]; /* in the member's stream of verdicts, from before the last table */
    uint64_t promised;                 /* the highest signed count so far */
    uint64_t skipped;                  /* the rows up to this number were there before it began */
    uint64_t goal;                     /* with --once, the first */
    uint64_t misses;                   /* certificates in a row that were refused */
    uint64_t behind_us;                /* since when the member lacks the position; 0: it does not */
    uint64_t round_height;             /* at which the last printed round was sealed */
    struct reliance reliance;
};

static bool watch_is_once(const struct watch_run *run) { return option_given(run->watcher->invocation, WATCH_ONCE); }

static int watch_demand(struct watch_run *run, const char *path, bool is_text, struct reply *ret_reply) {
    int code = watch_get(run->watcher, path, is_text, ret_reply);
    if (code != COMMAND_DONE || ret_reply->status == 200) return code;
    code = watch_refuse(run->watcher, ret_reply);
    reply_free(ret_reply);
    return code;
}

/* Signatures may be late, and an honest member's count newer than its rows. */
static int watch_judge(struct watch_run *run, const struct reply *certificate) {
    const struct judge_refusal *refusal = &run->reliance.refusal;
    const bool is_accepted = reliance_accepts(&run->reliance, slice_of(certificate->text, certificate->bytes));
    run->misses = is_accepted ? 0 : run->misses + 1;
    if (is_accepted) return COMMAND_DONE;
    const bool may_pass = strcmp(refusal->code, JUDGE_NOT_PRESENT) == 0;
    if (may_pass && run->misses < WATCH_TRIES) return WATCH_AGAIN;
    if (may_pass && !watch_is_once(run)) return watch_wait_for(run->watcher, refusal->code, refusal->text);
    return reliance_refuse(run->watcher->invocation, run->topic, refusal);
}

/* Tables. */

/* Moves the cursor, and returns whether anything after it is worth a look. */
static int watch_listen(struct watch_run *run, bool *ret_has_news) {
    char path[WATCH_PATH_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/verdicts?topic=%s&limit=1&after=%s&wait=%s", run->topic, run->cursor,
                   strcmp(run->cursor, "now") != 0 ? "true" : "false");
    const int code = watch_demand(run, path, false, &reply);
    if (code != COMMAND_DONE) return code;
    const char *position = reply_text(reply.json, "position", "");
    *ret_has_news = json_array_size(json_object_get(reply.json, "verdicts")) > 0 ||
                    (option_given(run->watcher->invocation, WATCH_ANSWERS) && strcmp(position, run->cursor) != 0);
    if (cursor_read(position, &(struct cursor){0}) == STATUS_OK)
        (void)snprintf(run->cursor, sizeof run->cursor, "%s", position);
    reply_free(&reply);
    return COMMAND_DONE;
}

static int watch_await_news(struct watch_run *run) {
    const uint64_t since_us = command_wall_us();
    bool has_news = false;
    int code = COMMAND_DONE;
    run->watcher->is_done = watch_is_once(run);
    while (code == COMMAND_DONE && !run->watcher->is_done && !has_news &&
           command_wall_us() - since_us < WATCH_QUIET_US) {
        (void)usleep(WATCH_REST_US);
        code = watch_listen(run, &has_news);
    }
    return code;
}

/* A topic without any case has no table, so only that can't be proven. */
static int watch_miss_table(struct watch_run *run, const struct reply *reply) {
    struct watcher *watcher = run->watcher;
    const bool is_early = strcmp(reply_error(reply), status_name(STATUS_TOO_EARLY)) == 0;
    if (is_early && (watcher->position[0] < '1' || watcher->position[0] > '9')) {
        watch_say(watcher, "");
        const int code = watch_move_to(watcher, "0");
        return code == COMMAND_DONE ? watch_await_news(run) : code;
    }
    if (run->behind_us == 0) run->behind_us = command_wall_us();
    if ((is_early || strcmp(reply_error(reply), status_name(STATUS_CONFLICT)) == 0) &&
        command_wall_us() - run->behind_us < WATCH_BEHIND_US)
        return watch_wait_for(watcher, reply_error(reply), reply_detail(reply));
    return client_refuse(watcher->invocation, reply);
}

static int watch_take_table(struct watch_run *run, bool is_now) {
    struct watcher *watcher = run->watcher;
    const struct verify_result *result = &run->reliance.result;
    const bool is_list = result->claim == CLAIM_ANSWERS;
    const struct docket_position *until = is_list ? &result->answers.until : &result->table.until;
    char position[DOCKET_POSITION_BYTES];
    run->promised = num_max_u64(run->promised, is_list ? result->track.present.answers.number
                                                       : until->number + result->table.sealed_later);
    if (run->goal == 0) run->goal = run->promised;
    run->behind_us = 0;
    watch_say(watcher, "");
    /* "Now" is the signed count, so a member can't choose an old row to begin at. */
    if (is_now) run->skipped = run->promised;
    (is_list ? watch_lines_print_answers : watch_lines_print_table)(&run->reliance, run->skipped);
    const int code = watch_move_to(watcher, docket_position_text(until, position));
    const bool is_behind = until->number < (watch_is_once(run) ? run->goal : run->promised);
    return code != COMMAND_DONE || is_behind ? code : watch_await_news(run);
}

/* The cursor comes first, so that whatever is sealed too late for the table lies after it. */
static int watch_step_table(struct watch_run *run) {
    const char *position = run->watcher->position;
    const bool is_now = strcmp(position, "now") == 0;
    char path[WATCH_PATH_BYTES];
    struct reply reply;
    bool has_news;
    if (strcmp(position, "start") == 0) position = "0";
    (void)snprintf(run->cursor, sizeof run->cursor, "now");
    const bool is_list = run->reliance.policy.wanted == WANTED_ANSWERS;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/%stable?limit=%d%s%s", run->topic, is_list ? "answers/" : "",
                   is_now ? 1 : WATCH_ROWS, is_now && !is_list ? "" : "&after=", is_now && !is_list ? "" : position);
    int code = watch_listen(run, &has_news);
    if (code == COMMAND_DONE) code = watch_get(run->watcher, path, true, &reply);
    if (code != COMMAND_DONE) return code;
    run->reliance.policy.after = is_now ? slice_of(NULL, 0) : slice_of_text(position);
    code = reply.status == 200 ? watch_judge(run, &reply) : watch_miss_table(run, &reply);
    if (code == COMMAND_DONE && reply.status == 200) code = watch_take_table(run, is_now);
    reply_free(&reply);
    return code;
}

/* Series. */

static int watch_prove_round(struct watch_run *run, const json_t *change, json_t *lines) {
    const struct verify_result *result = &run->reliance.result;
    char path[WATCH_PATH_BYTES];
    struct question_id id;
    struct reply reply;
    const char *question = reply_text(change, "question", "");
    if (bytes_from_hex(slice_of_text(question), id.bytes, QUESTION_ID_BYTES) != STATUS_OK)
        return command_refuse(run->watcher->invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer names no round");
    (void)snprintf(path, sizeof path, "/v1/certificates/%s", question);
    run->reliance.policy.question = slice_of(id.bytes, QUESTION_ID_BYTES);
    int code = watch_demand(run, path, true, &reply);
    if (code != COMMAND_DONE) return code;
    code = watch_judge(run, &reply);
    if (code == COMMAND_DONE && result->belief.about.is_number && result->belief.is_closed)
        MUST(json_array_append_new(lines, watch_lines_round(result)));
    reply_free(&reply);
    return code;
}

static int watch_compare_rounds(const void *a, const void *b) {
    const json_t *one = *(json_t *const *)a, *other = *(json_t *const *)b;
    const long long first = reply_whole(one, "height"), second = reply_whole(other, "height");
    if (first != second) return first < second ? -1 : 1;
    const int order = strcmp(reply_text(one, "period", ""), reply_text(other, "period", ""));
    return order != 0 ? order : strcmp(reply_text(one, "subject", ""), reply_text(other, "subject", ""));
}

/* One block may seal several rounds in any order. So only the last line of a page has the position after it. */
static int watch_print_rounds(struct watch_run *run, const json_t *lines, const char *position) {
    const size_t count = json_array_size(lines);
    json_t **sorted = calloc(count + 1, sizeof(json_t *));
    CHECK(sorted != NULL);
    for (size_t i = 0; i < count; i++) sorted[i] = json_array_get(lines, i);
    qsort((void *)sorted, count, sizeof(json_t *), watch_compare_rounds);
    const bool is_replay = count > 0 && (uint64_t)reply_whole(sorted[0], "height") < run->round_height;
    for (size_t i = 0; i < count && !is_replay; i++) {
        MUST(json_object_set_new(sorted[i], "position",
                                 json_string(i + 1 < count ? run->watcher->position : position)));
        command_print_kept_json(sorted[i], JSON_ENSURE_ASCII);
        run->round_height = (uint64_t)reply_whole(sorted[i], "height");
    }
    free((void *)sorted);
    if (!is_replay) return watch_move_to(run->watcher, position);
    return reliance_refuse(
        run->watcher->invocation, run->topic,
        &(struct judge_refusal){status_name(STATUS_STALE),
                                .text = "the member serves an old round as a new one; ask another"});
}

static int watch_step_rounds(struct watch_run *run) {
    struct watcher *watcher = run->watcher;
    const bool may_wait = !watch_is_once(run) && watcher->trouble[0] == '\0' && strcmp(watcher->position, "now") != 0;
    char path[WATCH_PATH_BYTES];
    struct reply page;
    (void)snprintf(path, sizeof path, "/v1/verdicts?topic=%s&after=%s&wait=%s", run->topic, watcher->position,
                   may_wait ? "true" : "false");
    int code = watch_demand(run, path, false, &page);
    if (code != COMMAND_DONE) return code;
    const json_t *changes = json_object_get(page.json, "verdicts");
    const char *position = reply_text(page.json, "position", "");
    json_t *lines = json_array();
    if (cursor_read(position, &(struct cursor){0}) != STATUS_OK) code = client_refuse(watcher->invocation, &page);
    for (size_t i = 0; i < json_array_size(changes) && code == COMMAND_DONE; i++)
        code = watch_prove_round(run, json_array_get(changes, i), lines);
    if (code == COMMAND_DONE)
        watch_say(watcher, page.stale_since[0] != '\0' ? "this member is cut off or far behind" : "");
    if (code == COMMAND_DONE) code = watch_print_rounds(run, lines, position);
    if (code == COMMAND_DONE && !json_is_true(json_object_get(page.json, "more"))) {
        watcher->is_done = watch_is_once(run);
        if (!watcher->is_done) (void)usleep(WATCH_REST_US);
    }
    json_decref(lines);
    reply_free(&page);
    return code;
}

/* The command. */

/* The member's word only chooses what to fetch. An undecided round is a result too. */
static int watch_step_kind(struct watch_run *run) {
    const struct invocation *invocation = run->watcher->invocation;
    const char *position = run->watcher->position;
    char path[WATCH_PATH_BYTES];
    struct reply reply;
    uint64_t number;
    (void)snprintf(path, sizeof path, "/v1/topics/%s", run->topic);
    const int code = watch_demand(run, path, false, &reply);
    if (code != COMMAND_DONE) return code;
    const bool is_series = strcmp(reply_text(reply.json, "kind", ""), "series") == 0,
               is_list = strcmp(reply_text(reply.json, "kind", "list"), "list") == 0;
    reply_free(&reply);
    if (is_list)
        return command_misuse(invocation, "%s is a list; `credimus follow` keeps a verified copy of one", run->topic);
    if (strcmp(position, "now") != 0 && strcmp(position, "start") != 0 &&
        (is_series ? cursor_read(position, &(struct cursor){0})
                   : docket_position_number(slice_of_text(position), &number)) != STATUS_OK)
        return command_refuse(
            invocation, status_name(STATUS_BAD_FORMAT),
            "\"%s\" is no position of this topic's verified lines; begin anew, with --after now or start", position);
    if (is_series && (option_given(invocation, WATCH_ANSWERS) || option_given(invocation, WATCH_ONE_IN)))
        return command_misuse(invocation, "%s is a series, which has no answers and no bound", run->topic);
    run->step = is_series ? watch_step_rounds : watch_step_table;
    run->reliance.policy.wanted = is_series                                 ? WANTED_BELIEF
                                  : option_given(invocation, WATCH_ANSWERS) ? WANTED_ANSWERS
                                                                            : WANTED_TABLE;
    run->reliance.terms.waivers |= is_series ? JUDGE_VALID_ONLY : JUDGE_ALLOW_PARTIAL;
    return COMMAND_DONE;
}

int watch_verified(struct watcher *watcher) {
    const struct invocation *invocation = watcher->invocation;
    struct watch_run *run = calloc(1, sizeof *run);
    uint64_t one_in;
    CHECK(run != NULL);
    run->watcher = watcher;
    run->topic = option_text(invocation, WATCH_TOPIC, "");
    run->step = watch_step_kind;
    struct reliance *reliance = &run->reliance;
    int code = option_number(invocation, WATCH_ONE_IN, ONE_IN_MIN, UINT32_MAX, 0, &one_in);
    reliance->policy = (struct verify_policy){.topic = slice_of_text(run->topic),
                                              .one_in = code == COMMAND_DONE ? (uint32_t)one_in : 0};
    reliance->terms = (struct judge_terms){
        .checkers = option_text(invocation, WATCH_CHECKER, NULL),
        .wants_present = true,
        .judges_rows = true,
        .waivers = (option_given(invocation, WATCH_ALLOW_BROKEN_BOUND) ? JUDGE_ALLOW_BROKEN_BOUND : 0u) |
                   (option_given(invocation, WATCH_ALLOW_REFUTED) ? JUDGE_ALLOW_REFUTED : 0u)};
    if (code == COMMAND_DONE) code = trusting_load(invocation, WATCH_GENESIS, WATCH_ROSTER, &reliance->trusting);
    if (code == COMMAND_DONE) code = trusting_recall(invocation, NULL, &reliance->trusting);
    while ((code == COMMAND_DONE || code == WATCH_AGAIN) && !watcher->is_done) code = run->step(run);
    trust_free(&reliance->trusting.trust);
    free(run);
    return code;
}
