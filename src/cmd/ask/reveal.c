/* credimus reveal: discloses whether one of this member's questions was a canary. The member derives the opening from
 * its key, so the user has nothing to remember. */
#include <stdio.h>

#include "cli/client/evidence.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"

enum { OPTION_ACK };

static const struct option_spec options[] = {
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {0},
};

/* As the group has it now. */
static int reveal_print_opening(struct client *client, const char *question) {
    char path[64];
    char text[512];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/questions/%s", question);
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    const char *canary = reply_text(reply.json, "canary", NULL);
    if (canary != NULL) {
        (void)printf("revealed: a canary, the true answer is %s; "
                     "the members who answered have been scored (credimus members)\n",
                     screen_cleaned(canary, text, sizeof text));
    } else {
        (void)printf("revealed: an ordinary question\n");
    }
    reply_free(&reply);
    return COMMAND_DONE;
}

static int reveal_post(const struct invocation *invocation, struct client *client, const char *question,
                       const char *ack) {
    char path[96];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/questions/%s/reveal?ack=%s", question, ack);
    int code = client_demand(client, path, slice_of("", 0), NULL, &reply);
    if (code != COMMAND_DONE) return code;
    bool is_known = evidence_ack_reached(reply_text(reply.json, "ack", "local"), "committed");
    code = evidence_print_accepted(invocation, &reply, ack);
    reply_free(&reply);
    if (code == COMMAND_DONE && is_known && !invocation->json) code = reveal_print_opening(client, question);
    return code;
}

static int reveal_run(const struct invocation *invocation) {
    char question[QUESTION_TEXT_BYTES];
    const char *ack;
    struct client *client;
    int code = question_parse(invocation, invocation->arguments[1], question);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "committed", &ack);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    code = reveal_post(invocation, client, question, ack);
    client_close(client);
    return code;
}

const struct command command_reveal = {
    .name = "reveal",
    .arguments = "MEMBER_DIR QUESTION",
    .help = "Reveal whether a question was a canary",
    .more = "Only the member that asked can do this, once, within a week of the verdict. "
            "Members who answered a canary are then scored on it.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = reveal_run,
};
