/* credimus watch: certified changes of verdicts, or of a list's entries, as JSON lines.
 *
 * Invariant: the stored position is never ahead of what was written, so a change may be repeated but is never lost. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "api/cursor.h"
#include "cli/client/client.h"
#include "cli/client/trusting.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "cmd/verify/verify.h"
#include "cmd/watch/watch_entries.h"
#include "cmd/watch/watcher.h"
#include "home/keys.h"
#include "wire/line.h"

static const struct option_spec options[] = {
    {"topic", "NAME", "only this topic's subjects", 0},
    {"position", "FILE", "go on from the position in this file, and keep it up to date", 0},
    {"after", "POSITION", "where to begin without that file: now (the default), start, or a line's position", 0},
    {"once", NULL, "end after the newest change, and don't wait for a member that is down", 0},
    {"entries", NULL, "print a list's entries instead, with exceptions and the names below; begins with all of them",
     0},
    {"genesis", "FILE", "print only results that are verified against this trust file or genesis.json; needs --topic",
     0},
    {"answers", NULL, "print the answers of a topic of questions instead, with who gave them", 0},
    PINNED_OPTION,
    {"one-in", "K", "require a bound of 1 wrong verdict in K", 0},
    VERIFY_CHECKER_OPTION,
    VERIFY_BROKEN_BOUND_OPTION,
    VERIFY_REFUTED_OPTION,
    {0},
};

/* For entries it is a height. With --genesis it may be one in a table. */
static bool watch_is_position(const struct watcher *watcher, const char *text) {
    struct cursor cursor;
    uint64_t height;
    if (option_given(watcher->invocation, WATCH_ENTRIES))
        return line_decimal(slice_of_text(text), &height) == STATUS_OK;
    return cursor_read(text, &cursor) == STATUS_OK ||
           (option_given(watcher->invocation, WATCH_GENESIS) && strlen(text) < WATCH_POSITION_BYTES &&
            docket_position_number(slice_of_text(text), &height) == STATUS_OK);
}

static int watch_find_position(struct watcher *watcher) {
    const struct invocation *invocation = watcher->invocation;
    const char *path = option_text(invocation, WATCH_POSITION, NULL);
    bool is_of_entries = option_given(invocation, WATCH_ENTRIES);
    const char *after = option_text(invocation, WATCH_AFTER, is_of_entries ? "start" : "now");
    struct config_detail detail;
    size_t bytes;
    if (is_of_entries && strcmp(after, "now") == 0)
        return command_misuse(invocation,
                              "an entry means nothing without those around it, so --entries can't begin now");
    if (strcmp(after, "now") != 0 && strcmp(after, "start") != 0 && !watch_is_position(watcher, after))
        return command_misuse(invocation, "--after takes now, start or the position of a line, not \"%s\"", after);
    if (path == NULL || (access(path, F_OK) != 0 && errno == ENOENT)) {
        (void)snprintf(watcher->position, sizeof watcher->position, "%s", after);
        return COMMAND_DONE;
    }
    enum status status = file_read(path, false, watcher->position, sizeof watcher->position - 1, &bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    watcher->position[strcspn(watcher->position, "\r\n")] = '\0';
    if (watch_is_position(watcher, watcher->position)) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_BAD_FORMAT), "%s holds no position; remove it to begin anew",
                          path);
}

int watch_move_to(struct watcher *watcher, const char *position) {
    const char *path = option_text(watcher->invocation, WATCH_POSITION, NULL);
    char line[WATCH_POSITION_BYTES + 1];
    if (fflush(stdout) != 0 || ferror(stdout))
        return command_refuse(watcher->invocation, status_name(STATUS_IO), "the output can't be written: %s",
                              strerror(errno));
    bool is_stored = path == NULL || (strcmp(watcher->position, position) == 0 && access(path, F_OK) == 0);
    (void)snprintf(watcher->position, sizeof watcher->position, "%s", position);
    (void)snprintf(line, sizeof line, "%s\n", position);
    return is_stored ? COMMAND_DONE : output_write(watcher->invocation, path, slice_of_text(line));
}

void watch_say(struct watcher *watcher, const char *trouble) {
    char text[sizeof watcher->trouble];
    if (strcmp(watcher->trouble, trouble) == 0) return;
    (void)snprintf(watcher->trouble, sizeof watcher->trouble, "%s", trouble);
    const char *lead = option_given(watcher->invocation, WATCH_ONCE) ? "warning: " : "waiting: ";
    (void)fprintf(stderr, "credimus watch: %s%s\n", trouble[0] != '\0' ? lead : "going on",
                  screen_cleaned(trouble, text, sizeof text));
}

int watch_wait_for(struct watcher *watcher, const char *error, const char *trouble) {
    if (option_given(watcher->invocation, WATCH_ONCE)) return client_refuse_with(watcher->invocation, error, trouble);
    watch_say(watcher, trouble);
    (void)usleep(WATCH_RETRY_US);
    return WATCH_AGAIN;
}

int watch_get(struct watcher *watcher, const char *path, bool is_text, struct reply *ret_reply) {
    struct config_detail detail;
    const enum status status = is_text
                                   ? client_get_text(watcher->client, path, ret_reply, &detail)
                                   : client_call(watcher->client, path, slice_of(NULL, 0), NULL, ret_reply, &detail);
    const bool is_once = option_given(watcher->invocation, WATCH_ONCE);
    if (status == STATUS_UNAVAILABLE && !is_once) return watch_wait_for(watcher, status_name(status), detail.text);
    if (status != STATUS_OK) return command_refuse(watcher->invocation, status_name(status), "%s", detail.text);
    if (is_once || (ret_reply->status != 429 && ret_reply->status < 502)) return COMMAND_DONE;
    const int code = watch_wait_for(watcher, reply_error(ret_reply), reply_detail(ret_reply));
    reply_free(ret_reply);
    return code;
}

static int watch_take_page(struct watcher *watcher, const struct reply *reply) {
    const json_t *verdicts = json_object_get(reply->json, "verdicts");
    const char *position = reply_text(reply->json, "position", "");
    if (!json_is_array(verdicts) || !watch_is_position(watcher, position))
        return client_refuse(watcher->invocation, reply);
    for (size_t i = 0; i < json_array_size(verdicts); i++)
        command_print_kept_json(json_array_get(verdicts, i), JSON_ENSURE_ASCII);
    bool is_stuck = strcmp(position, watcher->position) == 0 &&
                    reply_whole(reply->json, "final_height") < reply_whole(reply->json, "height");
    if (reply->stale_since[0] != '\0')
        watch_say(watcher, "this member is cut off or far behind");
    else
        watch_say(watcher, is_stuck && !option_given(watcher->invocation, WATCH_ONCE)
                               ? "the newest blocks lack the signatures of a quorum"
                               : "");
    int code = watch_move_to(watcher, position);
    if (json_is_true(json_object_get(reply->json, "more"))) return code;
    watcher->is_done = option_given(watcher->invocation, WATCH_ONCE);
    if (!watcher->is_done) (void)usleep(WATCH_REST_US);
    return code;
}

static int watch_take_entries(struct watcher *watcher, const struct reply *reply) {
    char position[WATCH_POSITION_BYTES];
    uint64_t height;
    enum status status = watch_entries_print(slice_of(reply->text, reply->bytes),
                                             strtoull(watcher->position, NULL, 10), &watcher->filter, &height);
    if (status != STATUS_OK)
        return command_refuse(watcher->invocation, status_name(status), "the member's answer is not a list");
    watch_say(watcher, reply->stale_since[0] != '\0' ? "this member is cut off or far behind" : "");
    watcher->is_done = option_given(watcher->invocation, WATCH_ONCE);
    (void)snprintf(position, sizeof position, "%" PRIu64, height);
    return watch_move_to(watcher, position);
}

int watch_refuse(const struct watcher *watcher, const struct reply *reply) {
    bool is_lost = strcmp(reply_error(reply), status_name(STATUS_NOT_FOUND)) == 0 ||
                   strcmp(reply_error(reply), status_name(STATUS_CONFLICT)) == 0;
    if (!is_lost || option_given(watcher->invocation, WATCH_ENTRIES))
        return client_refuse(watcher->invocation, reply);
    return command_refuse(
        watcher->invocation, reply_error(reply),
        "%s. To go on regardless, watch from now, without the old position, and then fetch the whole list",
        reply_detail(reply));
}

/* "now" is turned into a position at once, and the end of a trouble is seen at once. */
static int watch_ask(struct watcher *watcher, struct reply *ret_reply) {
    const struct invocation *invocation = watcher->invocation;
    const char *topic = option_text(invocation, WATCH_TOPIC, NULL);
    char path[WATCH_POSITION_BYTES + TOPIC_NAME_BYTES_MAX + 64];
    bool has_position = watch_is_position(watcher, watcher->position);
    const char *wait =
        has_position && !option_given(invocation, WATCH_ONCE) && watcher->trouble[0] == '\0' ? "true" : "false";
    if (!option_given(invocation, WATCH_ENTRIES)) {
        (void)snprintf(path, sizeof path, "/v1/verdicts?after=%s&wait=%s%s%s", watcher->position, wait,
                       topic != NULL ? "&topic=" : "", topic != NULL ? topic : "");
        return watch_get(watcher, path, false, ret_reply);
    }
    int bytes = snprintf(path, sizeof path, "/v1/topics/%s/certificate", topic != NULL ? topic : TOPIC_THREATS);
    if (has_position && strcmp(watcher->position, "0") != 0)
        (void)snprintf(path + bytes, sizeof path - (size_t)bytes, "?since=%s&wait=%s", watcher->position, wait);
    return watch_get(watcher, path, true, ret_reply);
}

static int watch_step(struct watcher *watcher) {
    struct reply reply;
    int code = watch_ask(watcher, &reply);
    if (code != COMMAND_DONE) return code == WATCH_AGAIN ? COMMAND_DONE : code;
    if (reply.status != 200)
        code = watch_refuse(watcher, &reply);
    else
        code = (option_given(watcher->invocation, WATCH_ENTRIES) ? watch_take_entries : watch_take_page)(watcher,
                                                                                                         &reply);
    reply_free(&reply);
    return code;
}

static int watch_check_options(const struct invocation *invocation) {
    const bool is_verified = option_given(invocation, WATCH_GENESIS);
    for (uint32_t option = WATCH_GENESIS; option < WATCH_OPTIONS && !is_verified; option++)
        if (option_given(invocation, option))
            return command_misuse(invocation, "--%s needs --genesis FILE", options[option].name);
    if (is_verified && (option_given(invocation, WATCH_ENTRIES) || !option_given(invocation, WATCH_TOPIC)))
        return command_misuse(
            invocation, "--genesis needs --topic NAME, and takes no --entries; for a list, use `credimus follow`");
    if (option_given(invocation, WATCH_ANSWERS) && option_given(invocation, WATCH_ONE_IN))
        return command_misuse(invocation, "answers have no bound, so --answers takes no --one-in");
    return options_check_topic(invocation, option_text(invocation, WATCH_TOPIC, TOPIC_THREATS));
}

static int watch_run(const struct invocation *invocation) {
    struct watcher watcher = {.invocation = invocation};
    int code = watch_check_options(invocation);
    if (code == COMMAND_DONE) code = watch_find_position(&watcher);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &watcher.client);
    if (code == COMMAND_DONE && !option_given(invocation, WATCH_ONCE)) {
        client_set_listener(watcher.client, NULL);
        if (isatty(STDERR_FILENO)) (void)fputs("credimus watch: waiting for changes; Ctrl-C ends it\n", stderr);
    }
    if (code == COMMAND_DONE && option_given(invocation, WATCH_GENESIS)) code = watch_verified(&watcher);
    while (code == COMMAND_DONE && !watcher.is_done) code = watch_step(&watcher);
    client_close(watcher.client);
    filter_free(&watcher.filter);
    return code;
}

const struct command command_watch = {
    .name = "watch",
    .arguments = "MEMBER_DIR",
    .help = "Print each change of a verdict as a line of JSON",
    .more =
        "A line is printed once a quorum has signed the change. For a list, its \"standing\" is listed, disputed, cleared, open or unknown, or left_out for what no block list should have.\n"
        "With --genesis it prints the verified results of a topic of questions, a calibrated jury or a series, oldest first, and need not trust the member.\n"
        "With --entries it is listed, disputed, unlisted, left_out or gone, and the nearest entry decides; after reset, the whole list follows.\n"
        "It waits for a member that is down. With --position it also survives its own restart: no change is lost, but the last ones may be repeated. "
        "A position is valid at every member. If the changes after it were pruned, the command says so and fails.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .remote = true,
    .run = watch_run,
};
