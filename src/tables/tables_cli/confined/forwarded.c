/* The routes that a parent forwards (tables_cli/confined/forwarded.h). */
#include "tables_cli/confined/forwarded.h"

#include <string.h>

/* The longest is a search for a title, with each byte escaped. */
enum { FORWARDED_TARGET_BYTES_MAX = 8192 };

#define FORWARDED_NAME  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-"
#define FORWARDED_LINES "application/x-ndjson"

const struct forwarded_route forwarded_routes[] = {
    {"/v1/genesis", "", false},
    {"/v1/status", "", false},
    {"/v1/allowed", "", false},
    {"/v1/topics", "", false},
    {"/v1/topics/*/reports", "", false},
    {"/v1/topics/*/reports", "text/plain", false},
    {"/v1/questions", "", false},
    {"/v1/questions/*", "", false},
    {"/v1/lookup", "text/plain", false},
    {"/v1/questions", FORWARDED_LINES, true},
    {"/v1/evidence", FORWARDED_LINES, true},
    {"/v1/retract", FORWARDED_LINES, true},
    {0},
};

const struct forwarded_route forwarded_answer_routes[] = {
    {"/v1/topics/*", "", false},
    {"/v1/topics/*/due", "", false},
    {"/v1/topics/*/cases", "", false},
    {"/v1/topics/*/answers", FORWARDED_LINES, true},
    {0},
};

static bool forwarded_matches(const char *pattern, const char *target) {
    for (; *pattern != '\0'; pattern++) {
        size_t bytes = *pattern == '*' ? strspn(target, FORWARDED_NAME) : *target == *pattern;
        /* A file may name an empty question, which the member refuses. */
        if (bytes == 0 && strcmp(pattern, "*") != 0) return false;
        target += bytes;
    }
    if (*target != '?') return *target == '\0';
    while (*target > ' ' && *target <= '~' && *target != '#') target++;
    return *target == '\0';
}

const struct forwarded_route *forwarded_find(const char *target, const char *type) {
    return forwarded_find_in(forwarded_routes, target, type);
}

const struct forwarded_route *forwarded_find_in(const struct forwarded_route *table, const char *target,
                                                const char *type) {
    if (strlen(target) > FORWARDED_TARGET_BYTES_MAX) return NULL;
    for (const struct forwarded_route *route = table; route->path != NULL; route++)
        if (strcmp(route->type, type) == 0 && forwarded_matches(route->path, target)) return route;
    return NULL;
}
