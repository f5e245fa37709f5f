#include "recovery/directory_check.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "home/member_files.h"
#include "home/owner.h"
#include "home/token_file.h"
#include "http/server/api_tls.h"
#include "publish/allow_book.h"
#include "recovery/backup_note.h"
#include "recovery/ownership.h"

struct directory_pass {
    const struct directory_check *check;
    struct node_config config;
    struct config_detail detail;
    char
        path[CONFIG_PATH_BYTES]; /* of the present row; empty if too long, so that every file fails in the same way */
    json_t *backed_up;           /* as from backup_note_files */
    bool has_config;
    uint32_t faults;
};

static void directory_tell(struct directory_pass *pass, const char *name, enum status status, const char *remedy) {
    bool is_sound = status == STATUS_OK;
    pass->faults += !is_sound;
    pass->check->found(
        pass->check->context,
        &(struct directory_finding){name, status, is_sound ? "" : pass->detail.text, is_sound ? NULL : remedy});
}

/* -1 if it is missing. */
static off_t directory_size_of(const struct directory_pass *pass, const char *name) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    if (config_path(pass->check->directory, name, path, sizeof path) != STATUS_OK) return -1;
    return OWNER_CALL(path, stat(path, &about)) == 0 ? about.st_size : -1;
}

/* The readers. */

static enum status directory_read_config(struct directory_pass *pass) {
    enum status status = node_config_load_public(pass->check->directory, &pass->config, &pass->detail);
    pass->has_config = status == STATUS_OK;
    return pass->faults == 0
               ? status
               : config_refuse(&pass->detail, STATUS_MISSING, "not checked: needs a valid " GENESIS_FILE);
}

static enum status directory_read_key(struct directory_pass *pass) {
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES];
    enum status status = key_load(pass->path, secret, key, &pass->detail);
    crypto_wipe(secret, sizeof secret);
    if (status != STATUS_OK || !pass->has_config) return status;
    return node_config_check_key(&pass->config, pass->path, key, &pass->detail);
}

static enum status directory_read_token(struct directory_pass *pass) {
    char token[CONFIG_TOKEN_CHARACTERS + 1];
    enum status status = token_load(pass->path, token, &pass->detail);
    crypto_wipe(token, sizeof token);
    return status;
}

static enum status directory_read_tokens(struct directory_pass *pass) {
    struct token_table table = {0};
    enum status status = token_file_load(pass->path, &table, &pass->detail);
    free(table.at);
    return status;
}

static enum status directory_read_pair(struct directory_pass *pass, const struct config_tls *pair,
                                       bool must_be_current) {
    struct https_identity *identity = NULL;
    enum status status = api_tls_load_pair(&pass->config, pair, &identity, &pass->detail);
    if (status == STATUS_OK && must_be_current)
        status = api_tls_check_time(&pass->config, identity, machine_clock_read().wall_us, &pass->detail);
    https_identity_release(identity);
    return status;
}

static enum status directory_read_any(struct directory_pass *pass, const struct member_file *row) {
    if ((row->traits & (FILE_LOCAL | FILE_MAY_BE_EMPTY)) != 0 || directory_size_of(pass, row->name) != 0)
        return STATUS_OK;
    return config_refuse(&pass->detail, STATUS_TRUNCATED, "%s is empty", pass->path);
}

/* Its key may be kept elsewhere. */
static enum status directory_read_authority(struct directory_pass *pass, const struct member_file *row) {
    struct config_tls pair;
    (void)snprintf(pair.certificate, sizeof pair.certificate, "%s", row->name);
    (void)snprintf(pair.key, sizeof pair.key, "%s", row->needed_beside);
    if (directory_size_of(pass, pair.key) >= 0) return directory_read_pair(pass, &pair, false);
    return directory_read_any(pass, row);
}

/* A book is sound as long as its copy is. */
static enum status directory_read_allowed(struct directory_pass *pass, const char *name) {
    char trouble[ALLOW_TROUBLE_BYTES];
    struct allow_book book = {0};
    enum allow_book_kind kind = 0;
    while (strcmp(allow_book_name(kind), name) != 0) kind++;
    enum status status = allow_book_load(pass->check->directory, kind, false, &book, trouble);
    allow_book_free(&book);
    return status == STATUS_OK ? STATUS_OK
                               : config_refuse(&pass->detail, status, "%s, and has no good copy", trouble);
}

/* The rows. */

static void directory_check_tls(struct directory_pass *pass, const struct member_file *row) {
    const struct config_tls *tls = &pass->config.tls;
    bool is_for_start = pass->check->purpose == DIRECTORY_FOR_START;
    bool is_elsewhere = strchr(tls->certificate, '/') != NULL || strchr(tls->key, '/') != NULL;
    if (!pass->has_config || !config_has_tls(&pass->config) || (is_elsewhere && !is_for_start)) return;
    directory_tell(pass, "tls", directory_read_pair(pass, tls, is_for_start),
                   strcmp(tls->certificate, row->name) == 0 ? row->remedy : NULL);
}

/* Of a file that is there, or must be. False if it has nothing to tell unless it fails. */
static bool directory_read(struct directory_pass *pass, const struct member_file *row, enum status *ret_status) {
    switch (row->form) {
    case FORM_GENESIS: *ret_status = genesis_load(pass->path, &pass->config.genesis, &pass->detail); return true;
    case FORM_CONFIG: *ret_status = directory_read_config(pass); return true;
    case FORM_KEY: *ret_status = directory_read_key(pass); return true;
    case FORM_TOKEN: *ret_status = directory_read_token(pass); return true;
    case FORM_TOKENS: *ret_status = directory_read_tokens(pass); return true;
    case FORM_HANDOVERS:
        if (pass->has_config) *ret_status = node_config_learn(&pass->config, &pass->detail);
        return pass->has_config;
    case FORM_AUTHORITY:
        if (pass->has_config) *ret_status = directory_read_authority(pass, row);
        return false;
    case FORM_ANY: *ret_status = directory_read_any(pass, row); return false;
    case FORM_TLS:
    case FORM_ALLOWED:
    case FORM_PART: break;
    }
    return false;
}

static void directory_check_row(struct directory_pass *pass, const struct member_file *row) {
    enum status status = STATUS_OK;
    bool is_told = false;
    if (config_path(pass->check->directory, row->name, pass->path, sizeof pass->path) != STATUS_OK)
        pass->path[0] = '\0';
    if (row->form == FORM_TLS)
        directory_check_tls(pass, row);
    else if (row->form == FORM_ALLOWED && pass->check->purpose != DIRECTORY_FOR_WATCH)
        status = directory_read_allowed(pass, row->name);
    else if ((row->traits & FILE_REQUIRED) != 0 || directory_size_of(pass, row->name) >= 0)
        is_told = directory_read(pass, row, &status);
    else if (row->needed_beside != NULL && directory_size_of(pass, row->needed_beside) > 0)
        status = config_refuse(&pass->detail, STATUS_NOT_FOUND, "%s is missing", pass->path);
    else if (json_object_get(pass->backed_up, row->name) != NULL)
        status = config_refuse(
            &pass->detail, STATUS_NOT_FOUND,
            "%s is missing since the last complete backup; if you meant that, delete " BACKUP_NOTE_FILE " beside it",
            pass->path);
    if (is_told || status != STATUS_OK)
        directory_tell(pass, row->name, status, status == STATUS_MISSING ? NULL : row->remedy);
}

/* The database is created and renamed inside the directory. */
static enum status directory_check_mode(const char *directory, struct config_detail *ret_detail) {
    struct stat about;
    if (stat(directory, &about) != 0 || access(directory, R_OK | W_OK | X_OK) != 0)
        return config_refuse(ret_detail, STATUS_IO,
                             "%s cannot be written by this user (%s), but the member keeps its ledger there",
                             directory, strerror(errno));
    if (!S_ISDIR(about.st_mode)) return config_refuse(ret_detail, STATUS_IO, "%s is not a directory", directory);
    if ((about.st_mode & 022) == 0) return STATUS_OK;
    return config_refuse(ret_detail, STATUS_NOT_ALLOWED,
                         "%s can be written by others (mode %04o), who could replace the key: chmod go-w %s",
                         directory, (unsigned)(about.st_mode & 07777), directory);
}

uint32_t directory_check(const struct directory_check *check, struct node_config *ret_config) {
    struct directory_pass *pass = calloc(1, sizeof *pass);
    CHECK(pass != NULL);
    pass->check = check;
    pass->backed_up = backup_note_files(check->directory);
    for (const struct member_file *row = member_files; row->name != NULL; row++) directory_check_row(pass, row);
    if (check->purpose == DIRECTORY_FOR_START) {
        directory_tell(pass, "directory", directory_check_mode(check->directory, &pass->detail), NULL);
        enum status status =
            ownership_check(check->directory, pass->has_config ? &pass->config : NULL, &pass->detail);
        if (status != STATUS_OK) directory_tell(pass, "owner", status, NULL);
    }
    if (ret_config != NULL && pass->has_config) *ret_config = pass->config;
    uint32_t faults = pass->faults;
    json_decref(pass->backed_up);
    free(pass);
    return faults;
}
