/* credimus member learn: updates a member that was away while the others changed their keys. The handovers are
 * verified from this directory's genesis (cli/client/succession.h), and are used only to connect (node/members.c). */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/region.h"
#include "cli/client/succession.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "wire/handover_file.h"

enum { OPTION_URL, OPTION_TOKEN };

static const struct option_spec options[] = {
    {"url", "URL", "the API of a member that is up to date, like http://192.0.2.1:8100", 0},
    {"token", "FILE", "a file holding a token for that member, such as its token-read", 0},
    {0},
};

struct learning {
    const struct invocation *invocation;
    const char *url;
    struct node_config config;
    struct succession succession;
    uint8_t text[HANDOVER_FILE_BYTES_MAX];
    struct writer file; /* into `text` */
};

/* The epoch that the existing file reaches; 0 if it is invalid, so that it is replaced. */
static uint64_t epoch_known(struct learning *learning) {
    struct config_detail detail;
    enum status status = node_config_learn(&learning->config, &detail);
    return status == STATUS_OK ? learning->config.learned.epoch : 0;
}

static void member_learn_print(const struct learning *learning, bool is_new) {
    uint64_t epoch = learning->succession.roster.epoch;
    if (learning->invocation->json) {
        json_t *json = json_pack("{s:I, s:i, s:b}", "epoch", (json_int_t)epoch, "members",
                                 (int)roster_heads(&learning->succession.roster), "new", is_new);
        command_print_json(json, JSON_COMPACT);
    } else if (epoch == 0) {
        (void)printf("the members have not changed since the genesis, according to %s\n", learning->url);
    } else if (!is_new) {
        (void)printf("%s is in epoch %" PRIu64 ", which this member already knew: nothing has changed\n",
                     learning->url, epoch);
    } else {
        (void)printf("%s/%s: saved epoch %" PRIu64 " with its %u members, verified back to the genesis. "
                     "Start this member, or send it SIGHUP if it is running\n",
                     learning->config.directory, HANDOVERS_FILE, epoch, roster_heads(&learning->succession.roster));
    }
}

static int member_learn_save(struct learning *learning) {
    char path[CONFIG_PATH_BYTES];
    if (config_path(learning->config.directory, HANDOVERS_FILE, path, sizeof path) != STATUS_OK)
        return command_refuse(learning->invocation, status_name(STATUS_TOO_LARGE), "the directory path is too long");
    bool is_new = learning->succession.roster.epoch > epoch_known(learning);
    int code = is_new ? output_write(learning->invocation, path, writer_slice(&learning->file)) : COMMAND_DONE;
    if (code == COMMAND_DONE) member_learn_print(learning, is_new);
    return code;
}

static int member_learn_roster(struct learning *learning) {
    const struct invocation *invocation = learning->invocation;
    struct config_detail detail;
    enum status status = node_config_load_public(invocation->arguments[0], &learning->config, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    learning->file = writer_of(learning->text, sizeof learning->text);
    struct succession *succession = &learning->succession;
    succession->invocation = invocation;
    succession->from = learning->url;
    succession->chain = learning->config.chain;
    succession->lines = &learning->file;
    roster_of(&learning->config.genesis, &succession->roster);
    int code =
        client_open_url(invocation, learning->url, option_text(invocation, OPTION_TOKEN, NULL), &succession->client);
    if (code != COMMAND_DONE) return code;
    code = succession_follow(succession);
    if (code == COMMAND_DONE) code = member_learn_save(learning);
    client_close(succession->client);
    return code;
}

static int member_learn_run(const struct invocation *invocation) {
    const char *url = option_text(invocation, OPTION_URL, NULL);
    if (url == NULL)
        return command_misuse(invocation, "missing option: --url URL, the API of a member that is up to date");
    struct learning *learning = region_take(sizeof *learning);
    CHECK(learning != NULL);
    learning->invocation = invocation;
    learning->url = url;
    int code = member_learn_roster(learning);
    region_give(learning, sizeof *learning);
    return code;
}

const struct command command_member_learn = {
    .name = "member learn",
    .arguments = "MEMBER_DIR",
    .help = "Catch up on membership changes after a long absence",
    .more =
        "Use this when a member can't connect because all the others changed their keys while it was away, or since its backup was made. "
        "It fetches the signed membership changes from another member and verifies them against genesis.json.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = member_learn_run,
};
