#include "home/tokens.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

const char *const role_names[] = {"list", "own", "read", "report", "enrol", "station", "write", "admin", NULL};
const char *const role_files[ROLE_ADMIN + 1] = {
    [ROLE_READ] = "token-read", [ROLE_WRITE] = "token-write", [ROLE_ADMIN] = "token"};

const char *token_role_name(const struct api_token *token) {
    if (token->has_own_too) return TOKEN_HOST_ROLES;
    return token->has_list_too ? TOKEN_BOTH_ROLES : role_name(token->role);
}

bool token_take_role(const char *name, struct api_token *token) {
    token->has_own_too = strcmp(name, TOKEN_HOST_ROLES) == 0;
    token->has_list_too = token->has_own_too || strcmp(name, TOKEN_BOTH_ROLES) == 0;
    for (token->role = ROLE_ADMIN; token->role > ROLE_NONE; token->role--)
        if (token->has_list_too ? token->role == ROLE_REPORT : strcmp(name, role_name(token->role)) == 0) return true;
    return false;
}

bool token_may(const struct api_token *token, enum role needed) {
    if (needed == ROLE_ENROL) return token->role == ROLE_ENROL || token->role == ROLE_ADMIN;
    if (token->role == ROLE_ENROL) return needed <= ROLE_OWN;
    if (token->role == ROLE_STATION) return needed <= ROLE_READ || needed == ROLE_STATION;
    if (token->role != ROLE_REPORT) return token->role >= needed;
    return needed == ROLE_REPORT || (needed == ROLE_LIST && token->has_list_too) ||
           (needed == ROLE_OWN && token->has_own_too);
}

bool token_topics_admit(const struct token_topics *topics, struct slice topic) {
    for (uint32_t i = 0; i < topics->count; i++)
        if (slice_equal(slice_of_text(topics->names[i]), topic)) return true;
    return topics->count == 0;
}

enum token_state token_state_at(const struct api_token *token, uint64_t now_us) {
    if (token->revoked_us != 0) return TOKEN_REVOKED;
    return token->expires_us != 0 && token->expires_us <= now_us ? TOKEN_EXPIRED : TOKEN_VALID;
}

const char *token_state_name(enum token_state state) {
    static const char *const names[] = {"valid", "expired", "revoked"};
    return names[state];
}

bool token_name_valid(const char *name) {
    size_t bytes = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-_.@");
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (role_files[role] != NULL && strcmp(name, role_files[role]) == 0) return false;
    return name[0] >= 'a' && name[bytes] == '\0' && bytes <= TOKEN_NAME_BYTES_MAX;
}

_Static_assert(offsetof(struct api_token, hash) == 0, "a hash can stand for its token");
int token_compare_hashes(const void *a, const void *b) { return memcmp(a, b, HASH_BYTES); }

/* The time that this takes can betray part of a hash, which leads to no token. */
const struct api_token *token_find(const struct token_table *table, const struct hash *hash) {
    return table->count > 0 ? bsearch(hash, table->at, table->count, sizeof *table->at, token_compare_hashes) : NULL;
}

enum status token_place(struct token_table *table, const struct api_token *token, uint64_t now_us) {
    struct api_token *place = NULL;
    for (uint32_t i = 0; i < table->count; i++)
        if (strcmp(table->at[i].name, token->name) == 0) place = &table->at[i];
    if (place != NULL && token_state_at(place, now_us) == TOKEN_VALID) return STATUS_CONFLICT;
    if (place == NULL && table->count < TOKENS_MAX) place = &table->at[table->count++];
    for (struct api_token *at = table->at, *end = place == NULL ? at + table->count : at; at < end; at++)
        if (token_state_at(at, now_us) != TOKEN_VALID && (place == NULL || at->created_us < place->created_us))
            place = at;
    if (place == NULL) return STATUS_TOO_MANY;
    *place = *token;
    return STATUS_OK;
}
