/* Name servers and providers are strangers, so a confined child asks them (lists_cli/allow/allow.h). This is its parent, which keeps
 * only the networks of the result, and bounds them itself. */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "lists_cli/allow/allow.h"
#include "publish/allowlist_packed.h"

static bool allow_resolve_take(const struct channel_frame *result, bool is_name, struct allowlist *list,
                               char ret_why[ALLOWLIST_WHY_BYTES]) {
    struct allowlist answer = {0};
    if (result->bytes == 0) return false;
    struct slice body = slice_of(result->data + 1, result->bytes - 1);
    if (result->data[0] != STATUS_OK) {
        (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "%s", result->data + 1);
        return false;
    }
    bool is_good = allowlist_unpack(&answer, body) == STATUS_OK;
    prefixes_settle(&answer.networks);
    is_good = is_good && allowlist_answer_fits(&answer.networks, is_name, ret_why);
    for (size_t i = 0; i < answer.networks.count && is_good; i++)
        allowlist_keep_network(list, is_name ? prefix_subnet(answer.networks.at[i]) : answer.networks.at[i],
                               ALLOW_KIND(SUBJECT_ADDRESS));
    allowlist_free(&answer);
    return is_good;
}

bool allow_resolve(const struct invocation *invocation, const char *entry, struct allowlist *list,
                   char ret_why[ALLOWLIST_WHY_BYTES]) {
    char command[] = ALLOW_COMMAND, end[] = "--", mode[] = ALLOW_RESOLVE, *copy = strdup(entry);
    char *line[] = {command, end, mode, copy, NULL};
    struct invocation plain = *invocation;
    plain.json = false; /* if the child crashes, that is not the command's result */
    struct confined_job job = confined_job_of(&plain);
    CHECK(copy != NULL && !confined_is_child());
    job.line = line;
    job.is_mute = job.sandbox.has_network = true;
    job.outcome = "there is no new answer";
    (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES, "the process that asks for it gave no valid result");
    bool is_good = confined_run(&job, NULL) == COMMAND_DONE &&
                   allow_resolve_take(&job.result, !options_is_url(entry), list, ret_why);
    for (char *at = ret_why; *at != '\0'; at++)
        if (*at < ' ' || *at > '~') *at = '?';
    free(job.result.data);
    free(copy);
    return is_good;
}
