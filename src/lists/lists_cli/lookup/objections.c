/* credimus objections: who holds back which entries of a list, and why. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "wire/terms.h"

enum { OPTION_TOPIC };

static const struct option_spec options[] = {
    {"topic", "NAME", "the list (default " TOPIC_THREATS ")", 0},
    {0},
};

static int objections_compare(const void *a, const void *b) {
    return strcmp(reply_text(*(json_t *const *)a, "subject", ""), reply_text(*(json_t *const *)b, "subject", ""));
}

/* Pages come in the order of ids, which means nothing to people. */
static void objections_sort(json_t *answer) {
    json_t *entries = json_object_get(answer, "entries"), *sorted = json_array();
    size_t count = json_array_size(entries);
    json_t **all = (json_t **)calloc(count + 1, sizeof *all);
    CHECK(all != NULL);
    for (size_t i = 0; i < count; i++) all[i] = json_array_get(entries, i);
    qsort((void *)all, count, sizeof *all, objections_compare);
    for (size_t i = 0; i < count; i++) MUST(json_array_append(sorted, all[i]));
    (void)json_object_set_new(answer, "entries", sorted);
    free((void *)all);
}

/* The first page, with the entries of all. */
static int objections_fetch(struct client *client, const char *topic, json_t **ret_answer) {
    char cursor[64] = "", path[192];
    do {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/topics/%s/objections%s%s", topic, cursor[0] != '\0' ? "?cursor=" : "",
                       cursor);
        int code = client_get(client, path, &reply);
        if (code != COMMAND_DONE) return code;
        if (*ret_answer == NULL)
            *ret_answer = json_incref(reply.json);
        else
            (void)json_array_extend(json_object_get(*ret_answer, "entries"), json_object_get(reply.json, "entries"));
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(reply.json, "next", ""));
        reply_free(&reply);
    } while (cursor[0] != '\0');
    (void)json_object_del(*ret_answer, "next");
    objections_sort(*ret_answer);
    return COMMAND_DONE;
}

static int objections_fetch_own(struct client *client, const char *topic, json_t *answer) {
    char path[128];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/unblocks", topic);
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    (void)json_object_set(answer, "unblocks", json_object_get(reply.json, "unblocks"));
    reply_free(&reply);
    return COMMAND_DONE;
}

/* Without tabs, so that programs tell these lines from the others. */
static void objections_print_own(const json_t *unblocks, const char *topic) {
    char subject[SUBJECT_BYTES_MAX + 1], until[32];
    bool is_usual = strcmp(topic, TOPIC_THREATS) == 0;
    if (json_array_size(unblocks) == 0) return;
    (void)puts("\nThis member objects to these, so its own hosts let them through, whoever reports them:");
    for (size_t i = 0; i < json_array_size(unblocks); i++) {
        const json_t *one = json_array_get(unblocks, i);
        (void)printf("  %s%s until %s%s\n", screen_cleaned(reply_text(one, "subject", "?"), subject, sizeof subject),
                     json_is_true(json_object_get(one, "below")) ? " and the names below it" : "",
                     screen_cleaned(reply_text(one, "until", "?"), until, sizeof until),
                     json_is_true(json_object_get(one, "certified")) ? "" : " (the group does not have it yet)");
    }
    (void)printf("To withdraw one: credimus unblock MEMBER_DIR SUBJECT --undo%s%s\n", is_usual ? "" : " --topic ",
                 is_usual ? "" : topic);
}

static void objections_print_entry(const json_t *entry) {
    const json_t *objections = json_object_get(entry, "objections");
    char subject[SUBJECT_BYTES_MAX + 1], reason[1024];
    (void)screen_cleaned(reply_text(entry, "subject", "?"), subject, sizeof subject);
    for (size_t i = 0; i < json_array_size(objections); i++) {
        const json_t *objection = json_array_get(objections, i);
        const char *text = reply_text(objection, "reason", NULL);
        (void)printf("%s\t%s\t", subject, screen_name(reply_text(objection, "name", "?")));
        if (text != NULL)
            (void)printf("\"%s\"\n", screen_cleaned(text, reason, sizeof reason));
        else
            (void)puts(json_is_true(json_object_get(objection, "unblock")) ? "no reason" : "by a report; see why");
    }
}

static void objections_print(const json_t *answer, const char *topic) {
    const json_t *entries = json_object_get(answer, "entries"), *members = json_object_get(answer, "members");
    size_t count = json_array_size(entries);
    (void)printf("%zu %s of %s %s held back.\n", count, count == 1 ? "entry" : "entries", topic,
                 count == 1 ? "is" : "are");
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        if (reply_whole(member, "held") > 0)
            (void)printf("  %s uses %lld of its budget of %lld.\n", screen_name(reply_text(member, "name", "?")),
                         reply_whole(member, "held"), reply_whole(answer, "budget"));
    }
    if (count > 0) (void)putchar('\n');
    for (size_t i = 0; i < count; i++) objections_print_entry(json_array_get(entries, i));
    objections_print_own(json_object_get(answer, "unblocks"), topic);
}

static int objections_run(const struct invocation *invocation) {
    const char *topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS);
    struct client *client = NULL;
    json_t *answer = NULL;
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code == COMMAND_DONE) code = objections_fetch(client, topic, &answer);
    if (code == COMMAND_DONE) code = objections_fetch_own(client, topic, answer);
    if (code == COMMAND_DONE && invocation->json) reply_print(answer);
    if (code == COMMAND_DONE && !invocation->json) objections_print(answer, topic);
    json_decref(answer);
    client_close(client);
    return code;
}

const struct command command_objections = {
    .name = "objections",
    .arguments = "MEMBER_DIR",
    .help = "Show who holds back which entries of a list, and why",
    .more =
        "After each member's use of its budget, each objection gets one line with tabs between: the subject, the member, "
        "and the reason that it gave to `credimus unblock`.\n"
        "Then come all standing objections of this member, also those that hold nothing back, or that the group does not have yet.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = objections_run,
};
