/* credimus setup undo: takes one step back. No key or ledger is ever deleted. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "cmd/commands.h"
#include "cmd/setup/host.h"
#include "cmd/setup/host_setup.h"
#include "cmd/setup/own_member.h"
#include "cmd/setup/public_lists.h"
#include "home/directory.h"

enum { OPTION_MEMBER = SITE_OPTIONS, OPTION_FORCE };

static const struct option_spec undo_options[] = {
    SITE_OPTION,
    OWN_MEMBER_OPTION,
    {"force", NULL, "put a member away although its group may need it", 0},
    {0},
};

/* Others may not be able to go on without it. The group may know it by another name than its directory's. */
static int undo_check_alone(const struct site *site, struct own_member *member) {
    struct reply reply;
    if (option_given(site->invocation, OPTION_FORCE) || !own_member_has(member, STARTED_FILE)) return COMMAND_DONE;
    if (own_member_ask(site, member, "/v1/status", &reply) != COMMAND_DONE)
        return site_refuse(site, STATUS_UNAVAILABLE,
                           "only the running member knows whether others need it; start it, or add --force");
    const char *name = reply_text(reply.json, "name", member->name);
    long long heads = reply_whole(reply.json, "heads");
    int code = COMMAND_DONE;
    if (json_is_true(json_object_get(reply.json, "is_member")) && heads > 1)
        code = site_refuse(
            site, STATUS_CONFLICT,
            "%s is one of %lld members, and the others may halt without it. First let them vote it out: credimus member propose MEMBER_DIR remove %s",
            name, heads, name);
    reply_free(&reply);
    return code;
}

/* The member and the host of one machine share the check, so it ends with the last of them. */
static int undo_check(struct site *site) {
    struct local_machine *machine = calloc(1, sizeof *machine);
    CHECK(machine != NULL);
    local_machine_read(site->root, machine);
    bool is_needed = machine->members > 0 || machine->is_host || machine->is_broken_host;
    free(machine);
    return is_needed ? COMMAND_DONE : site_systemctl(site, WORDS("disable", "--now", SITE_CHECK_TIMER));
}

static int undo_member(struct site *site, struct own_member *member) {
    struct config_detail detail;
    int hold;
    const struct site_path away =
        site_path(site, OWN_MEMBERS_FOLDER "/%s.undone-%" PRIu64, member->name, command_wall_us() / 1000000);
    STEP(undo_check_alone(site, member));
    STEP(public_lists_stop(site, member));
    STEP(site_systemctl(site, WORDS("disable", "--now", member->unit)));
    STEP(site_systemctl(site, WORDS("disable", "--now", member->timer)));
    if (directory_hold(member->directory.text, &hold, &detail) != STATUS_OK)
        return site_refuse(site, STATUS_LOCKED, "%s; stop it, and run this again with --force", detail.text);
    int error = rename(member->directory.text, away.text) == 0 ? 0 : errno;
    directory_release(hold);
    if (error != 0)
        return site_refuse(site, STATUS_IO, "%s can't be moved: %s", member->directory.text, strerror(error));
    (void)printf(
        "moved the member, with its key and ledger, to %s; its hosts keep their last list until it expires\n",
        away.text);
    return undo_check(site);
}

static int undo_invite(struct site *site, struct own_member *member) {
    char token[TOKEN_NAME_BYTES_MAX + 1];
    const char *name = site->invocation->arguments[1];
    if (!ticket_name_valid(name)) return command_misuse(site->invocation, "nobody was invited by that name");
    (void)snprintf(token, sizeof token, TOKEN_INVITED "%s", name);
    STEP(own_member_revoke(site, member, token));
    (void)printf("no invitation for %s from this member works\n", name);
    return COMMAND_DONE;
}

static int undo_admit(struct site *site, struct own_member *member) {
    STEP(site_call(site, &command_member_propose, WORDS(member->directory.text, "withdraw")));
    (void)fputs(site->said, stdout);
    return COMMAND_DONE;
}

static int undo_step(struct site *site, void *work) {
    static const struct {
        const char *step;
        uint32_t arguments;
        int (*undo)(struct site *site, struct own_member *member);
    } steps[] = {{"member", 1, undo_member},
                 {"join", 1, undo_member},
                 {"invite", 2, undo_invite},
                 {"admit", 1, undo_admit},
                 {"public-lists", 1, public_lists_undo}};
    const struct invocation *invocation = site->invocation;
    if (strcmp(invocation->arguments[0], "host") == 0 && invocation->arguments_count == 1) {
        bool is_host = site_has(site_path(site, HOST_FOLDER).text);
        STEP(host_undo(site));
        return is_host ? undo_check(site) : COMMAND_DONE;
    }
    if (strcmp(invocation->arguments[0], "blocking") == 0 && invocation->arguments_count == 1)
        return host_stop_blocking(site);
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        if (strcmp(invocation->arguments[0], steps[i].step) != 0 || invocation->arguments_count != steps[i].arguments)
            continue;
        STEP(own_member_find(site, option_text(invocation, OPTION_MEMBER, NULL), work));
        return steps[i].undo(site, work);
    }
    return command_misuse(invocation, "expected: member, public-lists, host, blocking, invite NAME, join or admit");
}

static int undo_run(const struct invocation *invocation) {
    return site_run(invocation, undo_step, sizeof(struct own_member));
}

const struct command command_setup_undo = {
    .name = "setup undo",
    .arguments = "STEP [NAME]",
    .help = "Take back a step of the set-up",
    .more = "`member` and `join` stop the member and move its directory aside, unless its group still counts on it. "
            "`public-lists` stops downloading them, and takes their reports back. "
            "`host` stops blocking and reporting, and removes what `setup host` wrote. "
            "`blocking` only stops that until the next boot, and needs no member. "
            "`invite NAME` ends an invitation, and `admit` withdraws this member's vote.",
    .options = undo_options,
    .arguments_min = 1,
    .arguments_max = 2,
    .run = undo_run,
};
