#include "recovery/backup_note.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "client/connection.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "home/member_files.h"
#include "home/owner.h"
#include "recovery/backup_tokens.h"

#define BACKUP_NOTE_MARK      "credimus_backup_made"
#define BACKUP_NOTE_AUTHORITY "tls-ca.crt"

enum { BACKUP_NOTE_VERSION = 1, BACKUP_NOTE_BYTES_MAX = 256 * TOKENS_MAX };

static void backup_note_trust(json_t *trusted, const struct hash *hash, const char *name, uint64_t until_us) {
    char hex[2 * HASH_BYTES + 1];
    bytes_to_hex(hash->bytes, HASH_BYTES, hex);
    MUST(json_object_set_new(trusted, hex,
                             json_pack("{s:s, s:I}", "name", name, "until", (json_int_t)(until_us / 1000000))));
}

/* Empty if it can't be read. Free the data. */
static struct slice backup_note_read(const char *directory, const char *name, void **ret_data) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    size_t bytes = 0;
    *ret_data = malloc(BACKUP_NOTE_BYTES_MAX);
    CHECK(*ret_data != NULL);
    bool is_read = config_path(directory, name, path, sizeof path) == STATUS_OK &&
                   file_read(path, false, *ret_data, BACKUP_NOTE_BYTES_MAX, &bytes, &detail) == STATUS_OK;
    return slice_of(*ret_data, is_read ? bytes : 0);
}

json_t *backup_note_gather(const char *directory) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    struct token_table table;
    struct hash hash;
    const char *name;
    void *data;
    if (config_path(directory, TOKENS_FILE, path, sizeof path) != STATUS_OK ||
        token_file_load(path, &table, &detail) != STATUS_OK)
        return NULL;
    json_t *trusted = json_object(), *files = backup_tokens_hash(directory), *hex;
    for (const struct api_token *token = table.at; token != NULL && token < table.at + table.count; token++)
        if (token->revoked_us == 0) backup_note_trust(trusted, &token->hash, token->name, token->expires_us);
    json_object_foreach(files, name, hex) {
        MUST(bytes_from_hex(slice_of_text(json_string_value(hex)), hash.bytes, HASH_BYTES));
        backup_note_trust(trusted, &hash, name, 0);
    }
    const struct slice authority = backup_note_read(directory, BACKUP_NOTE_AUTHORITY, &data);
    sha256_of(authority, &hash);
    if (authority.bytes > 0) backup_note_trust(trusted, &hash, BACKUP_NOTE_AUTHORITY, 0);
    free(data);
    json_decref(files);
    free(table.at);
    return trusted;
}

/* The member makes a database anew, and a successor drops the files of a chain. */
static json_t *backup_note_list_files(const struct node_config *config) {
    char path[CONFIG_RESOLVED_BYTES];
    json_t *files = json_object();
    for (const struct member_file *row = member_files; row->name != NULL; row++) {
        if ((row->traits & (FILE_WATCHED | FILE_DATABASE | FILE_OF_CHAIN)) != FILE_WATCHED) continue;
        config_file_resolve(config, row->name, path);
        if (owner_access(path, F_OK) == 0) MUST(json_object_set_new(files, row->name, json_true()));
    }
    return files;
}

void backup_note_leave(const struct node_config *config, uint64_t height, json_t *trusted, const char *file) {
    char path[CONFIG_RESOLVED_BYTES], chain[2 * HASH_BYTES + 1];
    char whole[PATH_MAX];
    struct config_detail ignored;
    const bool is_found = file != NULL && OWNER_CALL(file, realpath(file, whole) != NULL);
    bytes_to_hex(config->chain.bytes, HASH_BYTES, chain);
    json_t *note = json_pack("{s:i, s:s, s:I, s:O?, s:o, s:o*}", BACKUP_NOTE_MARK, BACKUP_NOTE_VERSION, "chain",
                             chain, "height", (json_int_t)height, "trusted", trusted, "files",
                             backup_note_list_files(config), "file", is_found ? json_string(whole) : NULL);
    char *text = json_dumps(note, JSON_COMPACT);
    CHECK(text != NULL);
    config_file_resolve(config, BACKUP_NOTE_FILE, path);
    enum status status = file_replace_unsynced(path, 0600, slice_of_text(text), &ignored);
    (void)status;
    free(text);
    json_decref(note);
}

static json_t *backup_note_load(const char *directory) {
    void *data;
    const struct slice text = backup_note_read(directory, BACKUP_NOTE_FILE, &data);
    json_t *note = json_loadb(data, text.bytes, 0, NULL);
    free(data);
    return note;
}

json_t *backup_note_files(const char *directory) {
    json_t *note = backup_note_load(directory), *files = json_incref(json_object_get(note, "files"));
    json_decref(note);
    return files;
}

uint64_t backup_note_height(const char *directory, const struct hash *chain) {
    char hex[2 * HASH_BYTES + 1];
    json_t *note = backup_note_load(directory);
    bytes_to_hex(chain->bytes, HASH_BYTES, hex);
    const uint64_t height =
        strcmp(reply_text(note, "chain", ""), hex) == 0 ? (uint64_t)reply_whole(note, "height") : 0;
    json_decref(note);
    return height;
}

bool backup_note_place(const char *directory, char ret_path[CONFIG_PATH_BYTES]) {
    json_t *note = backup_note_load(directory);
    (void)snprintf(ret_path, CONFIG_PATH_BYTES, "%s", reply_text(note, "file", ""));
    json_decref(note);
    return ret_path[0] != '\0';
}

/* A token that has expired anyway lets nobody in. */
static const char *backup_note_find_ended(json_t *note, const json_t *trusted, uint64_t now_us) {
    const char *hash;
    json_t *was;
    json_object_foreach(json_object_get(note, "trusted"), hash, was) {
        uint64_t until_s = (uint64_t)reply_whole(was, "until");
        if (json_object_get(trusted, hash) == NULL && (until_s == 0 || until_s > now_us / 1000000))
            return reply_text(was, "name", "?");
    }
    return NULL;
}

void backup_note_compare(json_t *note, const json_t *trusted, const struct hash *chain, const struct roster *roster,
                         uint64_t now_us, char ret_sentence[BACKUP_NOTE_SENTENCE_BYTES]) {
    char hex[2 * HASH_BYTES + 1];
    const char *ended = trusted != NULL ? backup_note_find_ended(note, trusted, now_us) : NULL, *what = "",
               *name = "";
    bytes_to_hex(chain->bytes, HASH_BYTES, hex);
    if (reply_whole(note, BACKUP_NOTE_MARK) != BACKUP_NOTE_VERSION)
        what = "";
    else if (strcmp(reply_text(note, "chain", ""), hex) != 0)
        what = "it has gone on as a successor";
    else if (roster->epoch > 0 && roster->height > (uint64_t)reply_whole(note, "height"))
        what = "the group's members, their keys or its settings have changed";
    else if (ended != NULL && strcmp(ended, BACKUP_NOTE_AUTHORITY) == 0)
        what = "it has a new TLS authority";
    else if (ended != NULL) {
        what = "a token was revoked or replaced, and a restore would let it in again: ";
        name = ended;
    }
    (void)snprintf(ret_sentence, BACKUP_NOTE_SENTENCE_BYTES, "%s%.*s", what,
                   (int)strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-_.@"), name);
}

void backup_note_judge(const struct node_config *config, const struct roster *roster, uint64_t now_us,
                       char ret_sentence[BACKUP_NOTE_SENTENCE_BYTES]) {
    json_t *note = backup_note_load(config->directory),
           *trusted = note != NULL ? backup_note_gather(config->directory) : NULL;
    backup_note_compare(note, trusted, &config->chain, roster, now_us, ret_sentence);
    json_decref(trusted);
    json_decref(note);
}
