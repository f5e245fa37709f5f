/* The parent's side of lists_cli/allow/allow.h. */
#include <fnmatch.h>
#include <stdlib.h>

#include "base/check.h"
#include "client/connection.h"
#include "lists_cli/allow/allow.h"
#include "publish/allowlist_packed.h"

static enum status allow_take_result(const struct channel_frame *result, struct allowlist *list,
                                     struct config_detail *ret_why) {
    unsigned status = result->bytes > 0 ? (uint8_t)result->data[0] : STATUS_COUNT;
    if (status != STATUS_OK && status < STATUS_COUNT) {
        config_detail_set(ret_why, "%s", result->data + 1);
        return (enum status)status;
    }
    if (status == STATUS_OK && allowlist_unpack(list, slice_of(result->data + 1, result->bytes - 1)) == STATUS_OK)
        return STATUS_OK;
    config_detail_set(ret_why, "the process that reads the allow list gave no valid result; nothing was written");
    return STATUS_UNAVAILABLE;
}

/* Returns as confined_run does. */
static int allow_ask_child(const struct invocation *invocation, const char *place, bool is_rescue, bool takes_text,
                           struct channel_frame *ret_result) {
    char command[] = ALLOW_COMMAND, text[] = "text", indicators[] = "indicators", rescue[] = ALLOW_RESCUE,
         end[] = "--";
    char *copy = strdup(place), *line[] = {command, end,
                                           is_rescue    ? rescue
                                           : takes_text ? text
                                                        : indicators,
                                           copy, NULL};
    struct confined_job job = confined_job_of(invocation);
    CHECK(copy != NULL && !confined_is_child());
    job.line = line;
    job.is_mute = true; /* standard output may lead to a firewall */
    confined_add_folder(&job, place);
    int code = confined_run(&job, NULL);
    *ret_result = job.result;
    free(copy);
    return code;
}

int allow_fetch(const struct invocation *invocation, const char *place, struct allowlist *list) {
    struct channel_frame result;
    struct config_detail why;
    int code = allow_ask_child(invocation, place, false, list->takes_text, &result);
    enum status status = code == COMMAND_DONE ? allow_take_result(&result, list, &why) : STATUS_OK;
    free(result.data);
    if (status == STATUS_USAGE) return command_misuse(invocation, "%s", why.text);
    return status == STATUS_OK ? code : command_refuse(invocation, status_name(status), "%s", why.text);
}

enum status allow_fetch_quietly(const struct invocation *invocation, const char *place, bool is_rescue,
                                struct allowlist *list, struct config_detail *ret_why) {
    struct channel_frame result;
    enum status status = STATUS_UNAVAILABLE;
    config_detail_set(ret_why, "%s could not be read", place);
    if (allow_ask_child(invocation, place, is_rescue, list->takes_text, &result) == COMMAND_DONE)
        status = allow_take_result(&result, list, ret_why);
    free(result.data);
    return status;
}

bool allow_is_list_name(const char *name) {
    static const char *const others[] = {".*",        "*~",    "#*#",      "readme",  "readme.*", "*.md",
                                         "*.bak",     "*.old", "*.orig",   "*.rej",   "*.save",   "*.save.[0-9]",
                                         "*.sw[a-p]", "*.tmp", "*.dpkg-*", "*.ucf-*", "*.rpmnew", "*.rpmsave"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (fnmatch(others[i], name, FNM_CASEFOLD) == 0) return false;
    return true;
}

bool allow_is_cleartext(const char *place) {
    return client_is_url(place) && !cleartext_is_safe(place) && !cleartext_is_allowed(place);
}
