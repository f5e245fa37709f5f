/* credimus series: the sealed rounds of a series, or the current round of each, as CSV. */
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "cmd/rounds/round_view.h"

enum { OPTION_TOPIC, OPTION_SINCE, OPTION_UNTIL };

static const struct option_spec options[] = {
    {"topic", "NAME", "the topic of the series", 0},
    {"since", "TIME", "the first round, by a time like 2026-01-02T03:04:05Z or by how long ago, like 2h", 0},
    {"until", "TIME", "the last round, likewise", 0},
    {0},
};

static void series_print_round(const json_t *round, const char *unit) {
    (void)printf("%s,", reply_text(round, "time", ""));
    output_put_cell(stdout, reply_text(round, "subject", ""));
    (void)printf(",%s,%s,%s,%s,", reply_text(round, "status", ""), reply_text(round, "value", ""),
                 reply_text(round, "low", ""), reply_text(round, "high", ""));
    output_put_cell(stdout, unit);
    (void)printf(",%lld,%lld,%s\r\n", reply_whole(round, "contributors"), reply_whole(round, "support"),
                 reply_text(round, "question", ""));
}

static void series_print_straying(const json_t *straying) {
    (void)fflush(stdout);
    for (size_t i = 0; i < json_array_size(straying); i++) {
        const json_t *stray = json_array_get(straying, i);
        (void)fprintf(stderr, "credimus series: warning: %s was ", screen_name(reply_text(stray, "name", "?")));
        round_view_print_stray(stderr, stray);
        (void)fputc('\n', stderr);
    }
}

static void series_print_page(const struct invocation *invocation, const json_t *page, bool is_first) {
    const json_t *rounds = json_object_get(page, "rounds");
    if (is_first && !invocation->json)
        (void)printf("time,subject,status,value,low,high,unit,contributors,support,question\r\n");
    for (size_t i = 0; i < json_array_size(rounds); i++) {
        if (invocation->json)
            reply_print(json_array_get(rounds, i));
        else
            series_print_round(json_array_get(rounds, i), reply_text(page, "unit", ""));
    }
}

/* `path` ends where `cursor` and the place of the next page are appended. */
static int series_print_all(const struct invocation *invocation, struct client *client, char path[ROUND_PATH_BYTES],
                            size_t at, const char *cursor) {
    for (bool is_first = true, is_more = true; is_more; is_first = false) {
        struct reply reply;
        int code = client_get(client, path, &reply);
        if (code != COMMAND_DONE) return code;
        series_print_page(invocation, reply.json, is_first);
        const char *next = reply_text(reply.json, "next", NULL);
        if (next == NULL) series_print_straying(json_object_get(reply.json, "straying"));
        size_t end = at + (size_t)snprintf(path + at, ROUND_PATH_BYTES - at, "&%s=", cursor);
        is_more = next != NULL;
        bool fits = !is_more || end + 3 * strlen(next) < ROUND_PATH_BYTES;
        if (is_more && fits) path_escape(next, path + end);
        reply_free(&reply);
        if (!fits)
            return command_refuse(invocation, status_name(STATUS_BAD_FORMAT),
                                  "the member's answer is not a page of rounds");
    }
    return COMMAND_DONE;
}

static int series_run(const struct invocation *invocation) {
    const char *topic = option_text(invocation, OPTION_TOPIC, NULL);
    bool is_one = invocation->arguments_count > 1;
    char path[ROUND_PATH_BYTES];
    struct client *client;
    if (!is_one && (option_given(invocation, OPTION_SINCE) || option_given(invocation, OPTION_UNTIL)))
        return command_misuse(invocation, "--since and --until need a SUBJECT");
    int code = round_path(invocation, topic, "rounds", is_one ? invocation->arguments[1] : "all", path);
    if (code == COMMAND_DONE) code = round_path_add_time(invocation, OPTION_UNTIL, path);
    if (code != COMMAND_DONE) return code;
    if (!is_one) (void)snprintf(path, sizeof path, "/v1/topics/%s/current?limit=1000", topic);
    size_t at = strlen(path);
    code = round_path_add_time(invocation, OPTION_SINCE, path);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = series_print_all(invocation, client, path, at, is_one ? "since" : "after");
    client_close(client);
    return code;
}

const struct command command_series = {
    .name = "series",
    .arguments = "MEMBER_DIR [SUBJECT]",
    .help = "Print the sealed rounds of a series as CSV, or the current value of each",
    .more =
        "While no more members lie than a quorum can spare, low and high hold the value of the honest members alone. With --json, each round is a line of JSON.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .takes_word = true,
    .run = series_run,
};
