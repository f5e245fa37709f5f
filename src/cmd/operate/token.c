/* credimus token new: a token for clients, in the file where the member looks for it. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/options.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "home/owner.h"
#include "recovery/backup_tokens.h"

/* A member would never read a file such as DIR/token-ci. One with a dot is taken for a draft that will be renamed. */
static enum status token_check_name(const char *path, const char *name, struct config_detail *ret_detail) {
    char directory[CONFIG_PATH_BYTES];
    (void)snprintf(directory, sizeof directory, "%.*s", name > path ? (int)(name - path) : 2,
                   name > path ? path : "./");
    if (strncmp(name, "token-", strlen("token-")) != 0 || strchr(name, '.') != NULL ||
        node_config_is_misplaced(directory, ret_detail))
        return STATUS_OK;
    config_detail_set(
        ret_detail,
        "the member would never read %s; for a token with a name, run: credimus token add %s %s --role ROLE", path,
        directory, name + strlen("token-"));
    return STATUS_BAD_VALUE;
}

/* A slip such as `token new DIR/key` must not destroy a file. A damaged token is still replaced under its usual name. */
static enum status token_check_target(const char *path, struct config_detail *ret_detail) {
    char old[CONFIG_TOKEN_CHARACTERS + 1];
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    if (strcmp(name, TOKEN_FILE) == 0 || strcmp(name, TOKEN_WRITE_FILE) == 0 || strcmp(name, TOKEN_READ_FILE) == 0)
        return STATUS_OK;
    TRY(token_check_name(path, name, ret_detail));
    if (access(path, F_OK) != 0) return STATUS_OK;
    enum status status = token_load(path, old, ret_detail);
    crypto_wipe(old, sizeof old);
    if (status == STATUS_OK) return STATUS_OK;
    config_detail_set(ret_detail,
                      "%s is not a usable token file, so it was not replaced; name one like MEMBER_DIR/token-read",
                      path);
    return STATUS_CONFLICT;
}

/* Atomic, so a concurrent reload sees either the old token or the new one. */
static enum status token_replace_file(const char *path, char ret_token[CONFIG_TOKEN_CHARACTERS + 1],
                                      struct config_detail *ret_detail) {
    char fresh[CONFIG_PATH_BYTES];
    if (snprintf(fresh, sizeof fresh, "%s.%ld.new", path, (long)getpid()) >= (int)sizeof fresh) {
        config_detail_set(ret_detail, "the path is too long");
        return STATUS_TOO_LARGE;
    }
    TRY(token_check_target(path, ret_detail));
    TRY(token_create(fresh, ret_detail));
    enum status status = token_load(fresh, ret_token, ret_detail);
    if (status == STATUS_OK && OWNER_CALL(path, rename(fresh, path)) != 0) {
        config_detail_set(ret_detail, "%s can't be written: %s", path, strerror(errno));
        status = STATUS_IO;
    }
    if (status != STATUS_OK) (void)OWNER_CALL(path, unlink(fresh));
    return status == STATUS_OK ? file_sync_name(path) : status;
}

/* After a restore, the file's earlier token has a name, and must end with it. */
static enum status token_end_restored(const char *path, struct config_detail *ret_detail) {
    char directory[CONFIG_PATH_BYTES];
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    uint32_t count = 0;
    (void)snprintf(directory, sizeof directory, "%.*s.", (int)(name - path), path);
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (role_files[role] != NULL && strcmp(name, role_files[role]) == 0)
            TRY((enum status)OWNER_CALL(path, backup_tokens_end(directory, (enum role)role, &count, ret_detail)));
    if (count > 0) (void)fprintf(stderr, "The token that this file had before a restore is revoked too.\n");
    return STATUS_OK;
}

static int token_run(const struct invocation *invocation) {
    char token[CONFIG_TOKEN_CHARACTERS + 1];
    struct config_detail detail;
    enum status status = token_end_restored(invocation->arguments[0], &detail);
    if (status == STATUS_OK) status = token_replace_file(invocation->arguments[0], token, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (invocation->json)
        command_print_json(json_pack("{s:s}", "token", token), 0);
    else
        (void)puts(token);
    crypto_wipe(token, sizeof token);
    return COMMAND_DONE;
}

const struct command command_token_new = {
    .name = "token new",
    .arguments = "FILE",
    .help = "Create or replace one of the three token files, and print it",
    .more = "FILE is `token`, `token-write` or `token-read` (read-only access) in a member's directory. "
            "A running member picks it up on SIGHUP (systemctl reload). "
            "For a token with a name and an expiry, see `credimus token add`.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = token_run,
};
