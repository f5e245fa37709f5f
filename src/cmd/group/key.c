/* credimus key: makes a member's key, and shows the public half that goes into the genesis. */
#include <stdio.h>

#include "cli/command.h"
#include "cli/options.h"
#include "crypto/secret.h"
#include "home/keys.h"

static int print_key(const struct invocation *invocation, const uint8_t key[KEY_BYTES]) {
    char hex[2 * KEY_BYTES + 1];
    bytes_to_hex(key, KEY_BYTES, hex);
    if (invocation->json)
        command_print_json(json_pack("{s:s}", "key", hex), 0);
    else
        (void)puts(hex);
    return COMMAND_DONE;
}

static int key_run_new(const struct invocation *invocation) {
    uint8_t key[KEY_BYTES];
    struct config_detail detail;
    enum status status = key_create(invocation->arguments[0], key, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return print_key(invocation, key);
}

/* The directory must already have a key, which the new one will replace. */
static enum status make_next(const char *directory, uint8_t ret_key[KEY_BYTES], struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    uint8_t secret[SECRET_BYTES];
    uint8_t present[KEY_BYTES];
    config_detail_set(ret_detail, "the path %s is too long", directory);
    TRY(config_path(directory, KEY_FILE, path, sizeof path));
    enum status status = key_load(path, secret, present, ret_detail);
    crypto_wipe(secret, sizeof secret);
    if (status != STATUS_OK) return status;
    TRY(config_path(directory, KEY_NEXT_FILE, path, sizeof path));
    return key_create(path, ret_key, ret_detail);
}

static int key_run_next(const struct invocation *invocation) {
    uint8_t key[KEY_BYTES];
    struct config_detail detail;
    enum status status = make_next(invocation->arguments[0], key, &detail);
    if (status == STATUS_NOT_FOUND) (void)node_config_is_misplaced(invocation->arguments[0], &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return print_key(invocation, key);
}

static int key_run_show(const struct invocation *invocation) {
    uint8_t secret[SECRET_BYTES];
    uint8_t key[KEY_BYTES];
    struct config_detail detail;
    enum status status = key_load(invocation->arguments[0], secret, key, &detail);
    crypto_wipe(secret, sizeof secret);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return print_key(invocation, key);
}

const struct command command_key_new = {
    .name = "key new",
    .arguments = "FILE",
    .help = "Create a private key (mode 0600) and print its public key",
    .more = "An existing key is never overwritten. Anyone who can read the file can sign as the member.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = key_run_new,
};

const struct command command_key_next = {
    .name = "key next",
    .arguments = "MEMBER_DIR",
    .help = "Create a member's replacement key (key.next) and print its public key",
    .more = "The member loads the key at startup or on SIGHUP. "
            "Once the group approves it, the member starts signing with it and renames the files: "
            "key becomes key.old, and key.next becomes key. "
            "key.old is destroyed when every other member has caught up.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = key_run_next,
};

const struct command command_key_show = {
    .name = "key show",
    .arguments = "FILE",
    .help = "Print a key's public half, as it appears in a genesis",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = key_run_show,
};
