#include "cli/client/pinned.h"

#include "cli/options.h"
#include "home/config.h"
#include "home/keys.h"

int pinned_read(const struct invocation *invocation, const char *path, const struct genesis *genesis,
                struct roster *ret_roster) {
    uint8_t text[ROSTER_FILE_BYTES_MAX];
    struct config_detail detail;
    size_t bytes;
    enum status status = file_read(path, false, text, sizeof text, &bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    status = roster_file_read(slice_of(text, bytes), genesis, ret_roster);
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(invocation, status_name(status),
                          "%s is not a roster of this group: %s; get one with: credimus roster save", path,
                          status_text(status));
}

int pinned_load(const struct invocation *invocation, uint32_t option, const struct genesis *genesis,
                struct pinned *ret_pinned) {
    const char *path = option_text(invocation, option, NULL);
    ret_pinned->trusted = NULL;
    if (path == NULL) return COMMAND_DONE;
    if (pinned_read(invocation, path, genesis, &ret_pinned->roster) != COMMAND_DONE) return COMMAND_USAGE;
    ret_pinned->trusted = &ret_pinned->roster;
    return COMMAND_DONE;
}

const char *pinned_hint(const struct pinned *pinned, enum status status) {
    bool may_be_older = pinned->trusted != NULL && status == STATUS_WRONG_EPOCH;
    return may_be_older ? "; if it is older than the roster, any member can issue a new one" : "";
}
