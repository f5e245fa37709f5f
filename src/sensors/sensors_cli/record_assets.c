#include "sensors_cli/record_assets.h"

#include <stdio.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"

enum { RECORD_ASSET_COLUMNS = 24, RECORD_OUTCOME_COLUMNS = 14 };

/* Gathers all pages in the first. */
static int record_assets_fetch(struct client *client, const char *topic, json_t **ret_all) {
    char path[3 * SUBJECT_BYTES_MAX + TOPIC_NAME_BYTES_MAX + 64];
    const int start = snprintf(path, sizeof path, "/v1/topics/%s/assets", topic);
    for (bool is_more = true; is_more;) {
        struct reply reply;
        const int code = client_get(client, path, &reply);
        if (code != COMMAND_DONE) return code;
        const json_t *page = json_object_get(reply.json, "assets");
        const char *next = reply_text(reply.json, "next", NULL);
        is_more = next != NULL && strlen(next) <= SUBJECT_BYTES_MAX && json_array_size(page) > 0;
        if (is_more) path_escape(next, stpcpy(path + start, "?after="));
        if (*ret_all == NULL)
            *ret_all = json_incref(reply.json);
        else
            (void)json_array_extend(json_object_get(*ret_all, "assets"), json_object_get(reply.json, "assets"));
        reply_free(&reply);
    }
    (void)json_object_del(*ret_all, "next");
    return COMMAND_DONE;
}

static void record_assets_print_row(const char *asset, const json_t *of) {
    char text[SUBJECT_BYTES_MAX + 1];
    const long long said = reply_whole(of, "said"), right = reply_whole(of, "right"),
                    mistaken = reply_whole(of, "mistaken");
    screen_print_cell(stdout, screen_cleaned(asset, text, sizeof text), RECORD_ASSET_COLUMNS);
    (void)fputs("  ", stdout);
    screen_print_cell(stdout, screen_cleaned(reply_text(of, "name", "?"), text, sizeof text), RECORD_OUTCOME_COLUMNS);
    (void)printf("  %8lld  %8lld  %8lld  %8lld  %8lld%s\n", said, right, mistaken, reply_whole(of, "answered"),
                 reply_whole(of, "wrong"),
                 json_is_true(json_object_get(of, "far_over_bound")) ? "  FAR OVER THE BOUND" : "");
}

void record_assets_print_table(const json_t *all) {
    const json_t *assets = json_object_get(all, "assets");
    (void)printf("%-*s  %-*s  %8s  %8s  %8s  %8s  %8s\n", RECORD_ASSET_COLUMNS, "asset", RECORD_OUTCOME_COLUMNS,
                 "outcome", "said", "right", "wrong", "true", "missed");
    for (size_t i = 0; i < json_array_size(assets); i++) {
        const json_t *asset = json_array_get(assets, i), *hypotheses = json_object_get(asset, "hypotheses");
        for (size_t h = 0; h < json_array_size(hypotheses); h++)
            record_assets_print_row(reply_text(asset, "asset", ""), json_array_get(hypotheses, h));
    }
    (void)puts(
        "\"true\" counts the checked periods with that truth, and \"missed\" those of them with another verdict.");
}

int record_assets_print(const struct invocation *invocation, const char *topic) {
    struct client *client;
    json_t *all = NULL;
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = record_assets_fetch(client, topic, &all);
    client_close(client);
    if (code == COMMAND_DONE) (invocation->json ? reply_print : record_assets_print_table)(all);
    if (code == COMMAND_DONE &&
        !(json_is_true(json_object_get(all, "current")) && json_is_true(json_object_get(all, "whole"))))
        (void)fprintf(stderr, "credimus record: these counts are too low, since the member %s\n",
                      json_is_true(json_object_get(all, "whole")) ? "is still reading its log"
                                                                  : "lacked part of the log");
    json_decref(all);
    return code;
}
