#include "cmd/acting.h"

#include <stdlib.h>
#include <string.h>

#include "cli/options.h"
#include "cli/terminal/named_files.h"
#include "client/cleartext.h"
#include "cmd/commands.h"
#include "home/owner.h"
#include "lists_cli/lookup/this_host.h"
#include "tables_cli/confined/confined.h"

/* NULL: it has none. */
static const char *acting_directory(const struct invocation *invocation) {
    const struct command *command = invocation->command;
    uint32_t place = command_directory(command) == COMMAND_MEMBER_SECOND;
    if (command_directory(command) == COMMAND_NO_DIRECTORY) return NULL;
    if (command_directory(command) != COMMAND_MEMBER_OPTION)
        return place < invocation->arguments_count ? invocation->arguments[place] : NULL;
    while (strcmp(command->options[place].name, "member") != 0) place++;
    return invocation->values[place];
}

static void acting_name_files(const struct invocation *invocation, const char *directory) {
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (invocation->arguments[i] != directory) owner_name(invocation->arguments[i]);
    for (uint32_t i = 0; i < COMMAND_OPTIONS_MAX; i++)
        if (invocation->values[i] != directory) owner_name(invocation->values[i]);
    for (uint32_t i = 0; i < invocation->repeats_count; i++) owner_name(invocation->repeats[i].value);
    owner_name(invocation->token);
    owner_name(getenv(OPTIONS_TOKEN_VARIABLE));
    owner_name(options_ca(invocation));
}

/* No host follows a member that was replaced. What a host can do goes to the successor, and `status` explains. */
static int acting_run(const struct invocation *invocation, const char *directory) {
    const struct command *command = invocation->command;
    bool is_for_hosts = (command->remote || command == &command_allow) && command != &command_status;
    if (!invocation->is_local || directory == NULL || !is_for_hosts || !this_host_has_left(directory))
        return command->run(invocation);
    const struct local_host *host = &local_machine()->host;
    if (!command->works_on_host)
        return command_refuse(invocation, status_name(STATUS_WRONG_CHAIN),
                              "this machine's member was replaced; run this on the machine of its successor, %.160s",
                              host->url);
    struct invocation as_host = *invocation;
    as_host.arguments[0] = host->url;
    as_host.token = host->token;
    as_host.ca = host->ca;
    cleartext_allow(host->url);
    owner_act_as_root();
    return command->run(&as_host);
}

int command_run(const struct invocation *invocation) {
    const char *directory = acting_directory(invocation);
    acting_name_files(invocation, directory);
    int code = directory == NULL || options_is_url(directory) || owner_act_for(directory)
                   ? COMMAND_DONE
                   : command_refuse(invocation, status_name(STATUS_NOT_ALLOWED),
                                    "%s belongs to another user, and root may not change its user here; "
                                    "run the command as the directory's owner",
                                    directory);
    if (code == COMMAND_DONE && !confined_is_child()) code = named_files_check(invocation);
    if (code == COMMAND_DONE) code = acting_run(invocation, directory);
    owner_act_as_root();
    owner_forget_names();
    return code;
}
