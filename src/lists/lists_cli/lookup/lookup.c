/* credimus lookup: what a list says about these subjects, one line for each. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "http/lists/lookup.h"
#include "lists_cli/lookup/found.h"
#include "lists_cli/lookup/inquiry.h"
#include "tables_cli/engine.h"
#include "text/text.h"

/* One request's share of the input, so that a member holds only a small answer at a time. */
enum { LOOKUP_CHUNK_BYTES = 128 * 1024 };

enum { OPTION_TOPIC };

static const struct option_spec options[] = {
    {"topic", "NAME", "the topic to look in (default " TOPIC_THREATS ")", 0},
    {0},
};

/* The cover that decides comes first, unless it is among the networks. */
static void lookup_print_within(const json_t *found) {
    const json_t *networks = json_object_get(found, "networks"), *cover = found_cover(found);
    char subject[SUBJECT_BYTES_MAX + 1];
    const char *separator = "\twithin ";
    for (size_t i = 0; i < json_array_size(networks); i++)
        if (json_equal(json_object_get(json_array_get(networks, i), "subject"), json_object_get(cover, "subject")))
            cover = NULL;
    if (cover != NULL) {
        (void)printf("%s%s (%s)", separator,
                     screen_cleaned(reply_text(cover, "subject", "?"), subject, sizeof subject),
                     screen_name(found_standing(found)));
        separator = ", ";
    }
    for (size_t i = 0; i < json_array_size(networks); i++, separator = ", ") {
        const json_t *network = json_array_get(networks, i);
        (void)printf("%s%s (%s)", separator, screen_name(reply_text(network, "subject", "?")),
                     screen_name(reply_text(network, "standing", "?")));
    }
}

static void lookup_print_standing(const json_t *found) {
    const json_t *cover = found_cover(found), *left_out = json_object_get(found, "left_out");
    char text[SUBJECT_BYTES_MAX + 1];
    bool is_own = cover == NULL || strcmp(reply_text(found, "standing", ""), "unknown") != 0;
    (void)printf("\t%s\tsupport %lld\tmembers %lld", screen_name(found_standing(found)),
                 reply_whole(is_own ? found : cover, "support"),
                 is_own ? reply_whole(found, "contributors") : reply_whole(cover, "witnesses"));
    lookup_print_within(found);
    if (left_out != NULL)
        (void)printf("\tleft out of every file: %s",
                     screen_cleaned(reply_text(left_out, "detail", "?"), text, sizeof text));
}

/* `found` is the group's part, and `answer` that of the hosts; one of them may be NULL. */
static void lookup_print(const struct ban_inquiry *inquiry, json_t *found, json_t *answer) {
    char text[SUBJECT_BYTES_MAX + 1];
    json_t *line = found != NULL ? found : answer;
    if (inquiry->invocation->json) {
        if (found != NULL && answer != NULL) (void)json_object_update_missing(found, answer);
        reply_print(line);
        return;
    }
    (void)fputs(screen_cleaned(reply_text(line, "subject", "?"), text, sizeof text), stdout);
    if (found != NULL) lookup_print_standing(found);
    inquiry_print_columns(inquiry, answer);
    (void)printf("\n");
}

/* Sends the lines and empties them. */
static int lookup_ask(struct ban_inquiry *inquiry, struct text *lines) {
    char path[128];
    struct reply reply = {0};
    json_t *answers = NULL;
    int code = COMMAND_DONE;
    text_put_text(lines, "\n");
    CHECK(!lines->failed);
    const struct slice body = slice_of(lines->data, lines->bytes);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/lookup", inquiry->topic);
    if (!inquiry->is_limited) code = client_demand(inquiry->client, path, body, "text/plain", &reply);
    if (code == COMMAND_DONE && (inquiry->is_limited || inquiry->has_hosts || inquiry->host != NULL))
        code = inquiry_ask(inquiry, body, &answers);
    text_free(lines);
    const json_t *subjects = json_object_get(reply.json, "subjects");
    for (size_t i = 0; code == COMMAND_DONE && i < json_array_size(inquiry->is_limited ? answers : subjects); i++)
        lookup_print(inquiry, json_array_get(subjects, i), json_array_get(answers, i));
    json_decref(answers);
    reply_free(&reply);
    return code;
}

static int lookup_read_input(struct ban_inquiry *inquiry, struct text *lines) {
    const struct invocation *invocation = inquiry->invocation;
    struct input input;
    int code = engine_load(invocation, "-", &input);
    if (code != COMMAND_DONE) return code;
    for (size_t at = 0, number = 1; at < input.bytes && code == COMMAND_DONE; number++) {
        const char *end = memchr(input.text + at, '\n', input.bytes - at);
        struct slice line =
            slice_of(input.text + at, end != NULL ? (size_t)(end - input.text) + 1 - at : input.bytes - at);
        at += line.bytes;
        if (line.data[0] == '#') continue;
        if (lookup_line_valid(line))
            text_put(lines, line.data, line.bytes);
        else
            code = command_refuse(invocation, status_name(STATUS_BAD_FORMAT), LOOKUP_LINE_REFUSAL, number,
                                  LOOKUP_LINE_BYTES_MAX);
        if (lines->bytes >= LOOKUP_CHUNK_BYTES) code = lookup_ask(inquiry, lines);
    }
    free(input.text);
    return code;
}

static int lookup_run(const struct invocation *invocation) {
    const char *topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS);
    struct ban_inquiry inquiry = {0};
    struct text lines = {0};
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = options_check_member(invocation);
    if (code == COMMAND_DONE) code = inquiry_open(invocation, topic, &inquiry);
    for (uint32_t i = 1; i < invocation->arguments_count && code == COMMAND_DONE; i++) {
        if (strcmp(invocation->arguments[i], "-") == 0)
            code = lookup_read_input(&inquiry, &lines);
        else
            text_put_text(&lines, invocation->arguments[i]);
        text_put_text(&lines, "\n");
    }
    if (code == COMMAND_DONE) code = lookup_ask(&inquiry, &lines);
    text_free(&lines);
    if (code == COMMAND_DONE && !invocation->json) inquiry_print_gap(stderr, &inquiry);
    inquiry_close(&inquiry);
    return code;
}

const struct command command_lookup = {
    .name = "lookup",
    .arguments = "MEMBER_DIR SUBJECT...",
    .help = "Say whether addresses, domains, URLs or hashes are blocked",
    .more =
        "A subject can have any spelling. With -, subjects are read from standard input, one a line.\n"
        "Each gets one line with tabs between: the subject; listed, disputed, cleared, open or unknown; its support; "
        "how many members report on it or its cover; any listed networks or domain that contain it; and whether files "
        "leave it out. With --json, each line is an object.\n"
        "Further columns say whether this member's hosts block it, why, until when, and how to lift that. "
        "A host's token gets only those, and a host answers also while its member is away.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = COMMAND_ARGUMENTS_MAX,
    .json = true,
    .remote = true,
    .works_on_host = true,
    .run = lookup_run,
};
