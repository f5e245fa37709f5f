#include "home/token_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "home/keys.h"
#include "home/reserve.h"

#define TOKEN_FILE_MARK "credimus_tokens"
enum { TOKEN_FILE_VERSION = 2, TOKEN_FILE_BYTES_MAX = 2048 * TOKENS_MAX };

/* Reading. */

/* NULL is no time. The first second of 1970 must not pass for that, also once it is saved without its fraction. */
static bool token_file_take_time(const char *text, uint64_t *ret_us) {
    return text == NULL || (rfc3339_read(slice_of_text(text), ret_us) == STATUS_OK && *ret_us >= 1000000);
}

static bool token_file_find_word(const char *const *words, const char *text, unsigned *ret_at) {
    for (*ret_at = 0; words[*ret_at] != NULL; ++*ret_at)
        if (strcmp(words[*ret_at], text) == 0) return true;
    return false;
}

/* NULL is no bound. */
static bool token_file_take_bound(const json_t *json, uint64_t most, uint64_t *ret_bound) {
    *ret_bound = (uint64_t)json_integer_value(json);
    return json == NULL || (*ret_bound > 0 && *ret_bound <= most);
}

/* The name of the field that is wrong, or NULL. */
static const char *token_file_take_bounds(const char *kinds, const json_t *for_s, const json_t *area,
                                          struct api_token *token) {
    if (token->role != ROLE_REPORT && (kinds != NULL || for_s != NULL || area != NULL)) return "role";
    token->bounds.only_addresses = kinds != NULL;
    if (kinds != NULL && strcmp(kinds, "addresses") != 0) return "kinds";
    if (!token_file_take_bound(for_s, UINT32_MAX, &token->bounds.for_s)) return "max_for";
    return token_file_take_bound(area, TOKEN_AREA_MAX, &token->bounds.area) ? NULL : "max_area";
}

/* Likewise. */
static const char *token_file_take_token(json_t *json, struct api_token *token, json_error_t *error) {
    const char *name, *role, *hash, *created, *expires = NULL, *revoked = NULL, *marking = NULL;
    const char *kinds = NULL, *line = NULL;
    json_t *topics = NULL, *for_s = NULL, *area = NULL;
    unsigned at = 0;
    if (json_unpack_ex(json, error, 0, "{s:s, s:s, s:s, s:s, s?s, s?s, s?s, s?o, s?s, s?o, s?o, s?s !}", "name",
                       &name, "role", &role, "sha256", &hash, "created", &created, "expires", &expires, "revoked",
                       &revoked, "marking", &marking, "topics", &topics, "kinds", &kinds, "max_for", &for_s,
                       "max_area", &area, "enrolled_by", &line) != 0)
        return error->text;
    if (!token_name_valid(name)) return "name";
    (void)snprintf(token->name, sizeof token->name, "%s", name);
    if (!token_take_role(role, token)) return "role";
    if (bytes_from_hex(slice_of_text(hash), token->hash.bytes, HASH_BYTES) != STATUS_OK) return "sha256";
    if (!token_file_take_time(created, &token->created_us)) return "created";
    if (!token_file_take_time(expires, &token->expires_us)) return "expires";
    if (!token_file_take_time(revoked, &token->revoked_us)) return "revoked";
    if (marking != NULL && (!token_has_marking(token) || !token_file_find_word(marking_names, marking, &at)))
        return "marking";
    token->marking = marking != NULL ? (enum marking)at : MARKING_GREEN;
    const char *wrong = token_file_take_bounds(kinds, for_s, area, token);
    if (wrong != NULL) return wrong;
    token->is_enrolled = line != NULL;
    if (line != NULL && bytes_from_hex(slice_of_text(line), token->enrolled_by, TOKEN_LINE_BYTES) != STATUS_OK)
        return "enrolled_by";
    if (topics == NULL) return token->role == ROLE_REPORT || token->role == ROLE_STATION ? "topics" : NULL;
    return token->role != ROLE_ADMIN && config_take_topics(topics, &token->topics) && token->topics.count > 0
               ? NULL
               : "topics";
}

static enum status token_file_take_all(const char *path, json_t *json, struct token_table *table,
                                       struct config_detail *ret_detail) {
    json_error_t error;
    json_t *tokens = json_object_get(json, "tokens");
    json_int_t version = json_integer_value(json_object_get(json, TOKEN_FILE_MARK));
    if (version > TOKEN_FILE_VERSION) {
        config_detail_set(ret_detail, "%s was written by a newer release: upgrade credimus", path);
        return STATUS_VERSION;
    }
    config_detail_set(ret_detail, "%s is not a list of at most %d tokens", path, TOKENS_MAX);
    if (version < 1 || json_object_size(json) != 2 || !json_is_array(tokens) || json_array_size(tokens) > TOKENS_MAX)
        return STATUS_BAD_FORMAT;
    for (; table->count < json_array_size(tokens); table->count++) {
        struct api_token *token = &table->at[table->count];
        const char *wrong = token_file_take_token(json_array_get(tokens, table->count), token, &error);
        for (const struct api_token *other = table->at; wrong == NULL && other < token; other++)
            if (strcmp(other->name, token->name) == 0 || hash_equal(&other->hash, &token->hash))
                wrong = "an earlier one has its name or hash";
        if (wrong == NULL) continue;
        config_detail_set(ret_detail, "%s: token %u is invalid: %s", path, table->count + 1, wrong);
        return STATUS_BAD_FORMAT;
    }
    qsort(table->at, table->count, sizeof *table->at, token_compare_hashes);
    return STATUS_OK;
}

/* It reveals no token, but whoever can write it can add one. */
static enum status token_file_parse(const char *path, json_t **ret_json, struct config_detail *ret_detail) {
    json_error_t error;
    size_t bytes;
    char *text = malloc(TOKEN_FILE_BYTES_MAX);
    CHECK(text != NULL);
    enum status status = file_read(path, true, text, TOKEN_FILE_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) *ret_json = json_loadb(text, bytes, JSON_REJECT_DUPLICATES, &error);
    free(text);
    if (status != STATUS_OK || *ret_json != NULL) return status;
    config_detail_set(ret_detail, "%s, line %d: %s", path, error.line, error.text);
    return STATUS_BAD_FORMAT;
}

enum status token_file_load(const char *path, struct token_table *ret_table, struct config_detail *ret_detail) {
    json_t *json = NULL;
    enum status status = token_file_parse(path, &json, ret_detail);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    size_t room = num_min_size(json_array_size(json_object_get(json, "tokens")), TOKENS_MAX) + 1;
    struct token_table table = {.at = calloc(room, sizeof *table.at)};
    CHECK(table.at != NULL);
    status = json != NULL ? token_file_take_all(path, json, &table, ret_detail) : STATUS_OK;
    json_decref(json);
    if (status == STATUS_OK)
        *ret_table = table;
    else
        free(table.at);
    return status;
}

/* Writing. */

static json_t *token_file_time(uint64_t time_us) {
    char text[RFC3339_BYTES];
    return time_us != 0 ? json_string(rfc3339_put(time_us, RFC3339_SECONDS, text)) : NULL;
}

static bool token_file_needs_version_2(const struct api_token *token) {
    return token->bounds.only_addresses || token->bounds.for_s > 0 || token->bounds.area > 0 || token->is_enrolled;
}

static void token_file_put_bounds(json_t *json, const struct api_token *token) {
    char line[2 * TOKEN_LINE_BYTES + 1];
    const struct token_bounds *bounds = &token->bounds;
    bytes_to_hex(token->enrolled_by, TOKEN_LINE_BYTES, line);
    if (bounds->only_addresses) MUST(json_object_set_new(json, "kinds", json_string("addresses")));
    if (bounds->for_s > 0) MUST(json_object_set_new(json, "max_for", json_integer((json_int_t)bounds->for_s)));
    if (bounds->area > 0) MUST(json_object_set_new(json, "max_area", json_integer((json_int_t)bounds->area)));
    if (token->is_enrolled) MUST(json_object_set_new(json, "enrolled_by", json_string(line)));
}

json_t *token_file_describe(const struct api_token *token) {
    json_t *json = json_pack("{s:s, s:s, s:o, s:o*, s:o*, s:s*, s:o*}", "name", token->name, "role",
                             token_role_name(token), "created", token_file_time(token->created_us), "expires",
                             token_file_time(token->expires_us), "revoked", token_file_time(token->revoked_us),
                             "marking", token_has_marking(token) ? marking_names[token->marking] : NULL, "topics",
                             token->topics.count > 0 ? config_topics_json(&token->topics) : NULL);
    CHECK(json != NULL);
    token_file_put_bounds(json, token);
    return json;
}

enum status token_file_save(const char *path, const struct token_table *table, struct config_detail *ret_detail) {
    json_t *tokens = json_array();
    int version = 1;
    for (uint32_t i = 0; i < table->count; i++) {
        char hash[2 * HASH_BYTES + 1];
        json_t *token = token_file_describe(&table->at[i]);
        bytes_to_hex(table->at[i].hash.bytes, HASH_BYTES, hash);
        MUST(json_object_set_new(token, "sha256", json_string(hash)));
        MUST(json_array_append_new(tokens, token));
        if (token_file_needs_version_2(&table->at[i])) version = TOKEN_FILE_VERSION;
    }
    json_t *json = json_pack("{s:i, s:o}", TOKEN_FILE_MARK, version, "tokens", tokens);
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    json_decref(json);
    enum status status = file_replace(path, 0600, slice_of_text(text), ret_detail);
    if (status != STATUS_OK && reserve_draw_beside(path))
        status = file_replace(path, 0600, slice_of_text(text), ret_detail);
    free(text);
    return status;
}

enum status token_file_lock(const char *path, bool waits, int *ret_lock, struct config_detail *ret_detail) {
    char name[CONFIG_RESOLVED_BYTES + sizeof ".lock"];
    (void)snprintf(name, sizeof name, "%s.lock", path);
    int lock = open(name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (lock >= 0 && flock(lock, waits ? LOCK_EX : LOCK_EX | LOCK_NB) == 0) {
        *ret_lock = lock;
        return STATUS_OK;
    }
    int error = errno;
    if (lock >= 0) (void)close(lock);
    config_detail_set(ret_detail, "%s cannot be locked: %s", name, strerror(error));
    return error == EWOULDBLOCK ? STATUS_BUSY : STATUS_IO;
}

static enum status token_file_add_host(const char *path, struct token_table *table, const struct api_token *token,
                                       struct config_detail *ret_detail) {
    const struct api_token *same = token_find(table, &token->hash);
    uint32_t valid = 0;
    if (same != NULL)
        return strcmp(same->name, token->name) == 0 && token_state_at(same, token->created_us) == TOKEN_VALID
                   ? STATUS_OK
                   : STATUS_CONFLICT;
    for (uint32_t i = 0; i < table->count; i++)
        valid += token_state_at(&table->at[i], token->created_us) == TOKEN_VALID;
    if (valid >= TOKENS_MAX / 2) return STATUS_TOO_MANY;
    TRY(token_place(table, token, token->created_us));
    return token_file_save(path, table, ret_detail);
}

enum status token_file_enrol(const char *path, const struct api_token *token, bool replaces,
                             struct config_detail *ret_detail) {
    struct token_table table = {0};
    int lock;
    TRY(token_file_lock(path, false, &lock, ret_detail));
    enum status status = token_file_load(path, &table, ret_detail);
    for (uint32_t i = 0; status == STATUS_OK && replaces && i < table.count; i++) {
        struct api_token *earlier = &table.at[i];
        if (earlier->has_own_too && strcmp(earlier->name, token->name) == 0 &&
            !hash_equal(&earlier->hash, &token->hash))
            earlier->revoked_us = token->created_us;
    }
    if (status == STATUS_OK) status = token_file_add_host(path, &table, token, ret_detail);
    free(table.at);
    (void)close(lock);
    return status;
}

/* Watching. */

/* A line in the lock's file says that this one has existed, so that its loss is noticed (home/member_files.h). */
static void token_watch_mark_existence(const char *path) {
    char name[CONFIG_RESOLVED_BYTES + sizeof ".lock"];
    struct stat about;
    (void)snprintf(name, sizeof name, "%s.lock", path);
    int lock = open(name, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
    if (lock < 0) return;
    if (fstat(lock, &about) == 0 && about.st_size == 0) (void)dprintf(lock, "this member has named tokens\n");
    (void)close(lock);
}

void token_watch_free(struct token_watch *watch) {
    if (watch->held != NULL) (void)fclose(watch->held);
    free(watch->table.at);
    *watch = (struct token_watch){.table.changes = watch->table.changes};
}

/* The file is looked at before it is read, so a change in between is noticed the next time. */
const struct token_table *token_watch_look(struct token_watch *watch, const struct node_config *config) {
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    struct stat about;
    config_file_resolve(config, TOKENS_FILE, path);
    if (stat(path, &about) != 0) about = (struct stat){0};
    bool is_same = file_is_unchanged(&about, &watch->seen);
    if (is_same && !watch->must_retry) return &watch->table;
    uint64_t changes = watch->table.changes + 1;
    token_watch_free(watch);
    watch->seen = about;
    if (S_ISREG(about.st_mode)) watch->held = fopen(path, "re");
    enum status status = token_file_load(path, &watch->table, &detail);
    watch->table.changes = changes;
    watch->table.is_unusable = status != STATUS_OK;
    watch->must_retry = status == STATUS_IO;
    if (watch->table.count > 0) token_watch_mark_existence(path);
    if (status == STATUS_OK)
        node_log(LOG_INFO, TOKENS_FILE " is in effect, with %u entries", watch->table.count);
    else if (!is_same)
        node_log(LOG_ERROR, "every named token is refused: %s", detail.text);
    return &watch->table;
}
