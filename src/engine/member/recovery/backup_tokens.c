#include "recovery/backup_tokens.h"

#include <ctype.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "client/connection.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "home/machine_clock.h"

/* With the role, and the beginning of the hash. */
#define BACKUP_TOKENS_NAME "restored-%s-%.8s"

static void backup_tokens_hash_one(const char *token, struct hash *ret_hash, char ret_hex[2 * HASH_BYTES + 1]) {
    sha256_of(slice_of(token, CONFIG_TOKEN_CHARACTERS), ret_hash);
    bytes_to_hex(ret_hash->bytes, HASH_BYTES, ret_hex);
}

json_t *backup_tokens_hash(const char *directory) {
    json_t *hashes = json_object();
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++) {
        char path[CONFIG_PATH_BYTES], token[CONFIG_TOKEN_CHARACTERS + 1], hex[2 * HASH_BYTES + 1];
        struct config_detail detail;
        struct hash hash;
        if (role_files[role] == NULL || config_path(directory, role_files[role], path, sizeof path) != STATUS_OK ||
            token_load(path, token, &detail) != STATUS_OK)
            continue;
        backup_tokens_hash_one(token, &hash, hex);
        crypto_wipe(token, sizeof token);
        MUST(json_object_set_new(hashes, role_files[role], json_string(hex)));
    }
    return hashes;
}

static bool backup_tokens_know(const json_t *hashes, const struct token_table *named, const uint8_t *digits) {
    char token[CONFIG_TOKEN_CHARACTERS], hex[2 * HASH_BYTES + 1];
    struct hash hash;
    for (size_t i = 0; i < sizeof token; i++) token[i] = (char)tolower(digits[i]);
    backup_tokens_hash_one(token, &hash, hex);
    crypto_wipe(token, sizeof token);
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (role_files[role] != NULL && strcmp(reply_text(hashes, role_files[role], ""), hex) == 0) return true;
    const struct api_token *found = token_find(named, &hash);
    return found != NULL && found->role == ROLE_ADMIN && found->revoked_us == 0;
}

bool backup_tokens_are_in(const json_t *hashes, const struct token_table *named, struct slice text) {
    size_t digits = 0;
    for (size_t i = 0; i < text.bytes; i++) {
        digits = isxdigit(text.data[i]) ? digits + 1 : 0;
        /* Further digits may stand before a token, as in "Bearer%20". */
        if (digits >= CONFIG_TOKEN_CHARACTERS &&
            backup_tokens_know(hashes, named, text.data + i + 1 - CONFIG_TOKEN_CHARACTERS))
            return true;
    }
    return false;
}

/* With a damaged or full tokens.json, the old token just ends. */
static bool backup_tokens_admit(const char *directory, enum role role, const char *hex) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    struct token_table table = {0};
    struct api_token token = {.role = role, .created_us = machine_clock_read().wall_us};
    (void)snprintf(token.name, sizeof token.name, BACKUP_TOKENS_NAME, role_name(role), hex);
    bool is_admitted =
        bytes_from_hex(slice_of_text(hex), token.hash.bytes, HASH_BYTES) == STATUS_OK &&
        token_name_valid(token.name) && config_path(directory, TOKENS_FILE, path, sizeof path) == STATUS_OK &&
        token_file_load(path, &table, &detail) == STATUS_OK && token_find(&table, &token.hash) == NULL &&
        token_place(&table, &token, token.created_us) == STATUS_OK &&
        token_file_save(path, &table, &detail) == STATUS_OK;
    free(table.at);
    return is_admitted;
}

enum status backup_tokens_restore(const char *directory, const json_t *hashes, uint32_t *ret_count,
                                  struct config_detail *ret_detail) {
    *ret_count = 0;
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++) {
        char path[CONFIG_PATH_BYTES];
        const char *hex = role_files[role] != NULL ? reply_text(hashes, role_files[role], NULL) : NULL;
        if (hex == NULL && role != ROLE_ADMIN) continue;
        MUST(config_path(directory, role_files[role], path, sizeof path));
        enum status status = token_create(path, ret_detail);
        if (status != STATUS_OK && status != STATUS_CONFLICT) return status;
        *ret_count += status == STATUS_OK && hex != NULL && backup_tokens_admit(directory, (enum role)role, hex);
    }
    return STATUS_OK;
}

static uint32_t backup_tokens_revoke(struct token_table *table, enum role role) {
    char hex[2 * HASH_BYTES + 1], name[TOKEN_NAME_BYTES_MAX + 1];
    uint32_t count = 0;
    for (struct api_token *token = table->at; token != NULL && token < table->at + table->count; token++) {
        bytes_to_hex(token->hash.bytes, HASH_BYTES, hex);
        (void)snprintf(name, sizeof name, BACKUP_TOKENS_NAME, role_name(role), hex);
        if (token->revoked_us != 0 || strcmp(token->name, name) != 0) continue;
        token->revoked_us = machine_clock_read().wall_us;
        count++;
    }
    return count;
}

/* A file that can't be read admits nobody. */
enum status backup_tokens_end(const char *directory, enum role role, uint32_t *ret_count,
                              struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    struct token_table table = {0};
    int lock;
    *ret_count = 0;
    if (config_path(directory, TOKENS_FILE, path, sizeof path) != STATUS_OK || access(path, F_OK) != 0)
        return STATUS_OK;
    TRY(token_file_lock(path, true, &lock, ret_detail));
    if (token_file_load(path, &table, ret_detail) == STATUS_OK) *ret_count = backup_tokens_revoke(&table, role);
    enum status status = *ret_count > 0 ? token_file_save(path, &table, ret_detail) : STATUS_OK;
    free(table.at);
    (void)close(lock);
    return status;
}
