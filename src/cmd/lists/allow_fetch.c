/* The parent's side of cmd/lists/allow.h. */
#include <stdlib.h>

#include "base/check.h"
#include "cmd/lists/allow.h"
#include "publish/allowlist_packed.h"

static int allow_take_result(const struct invocation *invocation, const struct channel_frame *result,
                             struct allowlist *list) {
    unsigned status = result->bytes > 0 ? (uint8_t)result->data[0] : STATUS_COUNT;
    if (status == STATUS_USAGE) return command_misuse(invocation, "%s", result->data + 1);
    if (status != STATUS_OK && status < STATUS_COUNT)
        return command_refuse(invocation, status_name((enum status)status), "%s", result->data + 1);
    if (status == STATUS_OK && allowlist_unpack(list, slice_of(result->data + 1, result->bytes - 1)) == STATUS_OK)
        return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_UNAVAILABLE),
                          "the process that reads the allow list gave no valid result; nothing was written");
}

int allow_fetch(const struct invocation *invocation, const char *place, struct allowlist *list) {
    char command[] = ALLOW_COMMAND, text[] = "text", indicators[] = "indicators", end[] = "--", *copy = strdup(place);
    char *line[] = {command, end, list->takes_text ? text : indicators, copy, NULL};
    struct confined_job job = confined_job_of(invocation);
    CHECK(copy != NULL && !confined_is_child());
    job.line = line;
    job.is_mute = true; /* standard output may lead to a firewall */
    confined_add_folder(&job, place);
    int code = confined_run(&job, NULL);
    if (code == COMMAND_DONE) code = allow_take_result(invocation, &job.result, list);
    free(job.result.data);
    free(copy);
    return code;
}
