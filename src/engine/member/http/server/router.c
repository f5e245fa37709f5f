/* Matching paths against the table of routes (http/server/router.h). */
#include "http/server/router.h"

#include <stdio.h>

/* The text at the start of `path` that the variable at the start of `pattern` stands for; empty: none. */
static struct slice router_key(const char *pattern, const char *path) {
    if (pattern[1] != '+') return slice_of(path, strcspn(path, "/"));
    size_t bytes = strlen(path), after = strlen(pattern + strcspn(pattern, "}") + 1);
    return slice_of(path, bytes > after ? bytes - after : 0);
}

static bool router_matches(const char *pattern, const char *path, struct slice *ret_keys) {
    while (*pattern != '\0' && *path != '\0') {
        if (*pattern != '{') {
            if (*pattern++ != *path++) return false;
            continue;
        }
        struct slice key = router_key(pattern, path);
        if (key.bytes == 0) return false;
        *ret_keys++ = key;
        path += key.bytes;
        pattern += strcspn(pattern, "}") + 1;
    }
    return *path == '\0' && (*pattern == '\0' || strcmp(pattern, "/") == 0);
}

enum status router_find(const struct route *table, const char *method, const char *path,
                        struct route_match *ret_match) {
    enum status status = STATUS_NOT_FOUND;
    if (strcmp(method, "HEAD") == 0) method = "GET";
    for (const struct route *route = table; route->method != NULL; route++) {
        struct route_match match = {.route = route};
        if (!router_matches(route->path, path, match.keys)) continue;
        status = STATUS_USAGE;
        if (strcmp(method, route->method) != 0) continue;
        *ret_match = match;
        return STATUS_OK;
    }
    return status;
}

void router_methods(const struct route *table, const char *path, char ret_methods[ROUTER_METHODS_BYTES]) {
    static const char *const methods[] = {"GET", "HEAD", "POST", "DELETE"};
    struct route_match match;
    size_t bytes = 0;
    ret_methods[0] = '\0';
    for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++) {
        if (router_find(table, methods[i], path, &match) != STATUS_OK) continue;
        bytes += (size_t)snprintf(ret_methods + bytes, ROUTER_METHODS_BYTES - bytes, "%s%s", bytes > 0 ? ", " : "",
                                  methods[i]);
    }
}

/* Decodes two hex digits; false if they are invalid or 00. */
static bool router_read_escape(const char *digits, uint8_t *ret_byte) {
    return strnlen(digits, 2) == 2 && bytes_from_hex(slice_of(digits, 2), ret_byte, 1) == STATUS_OK && *ret_byte != 0;
}

size_t router_unescape(char *text) {
    uint8_t byte;
    for (const char *at = strchr(text, '%'); at != NULL; at = strchr(at + 1, '%'))
        if (!router_read_escape(at + 1, &byte)) return strlen(text);
    char *to = text;
    for (const char *from = text; *from != '\0'; from++) {
        if (*from == '%' && router_read_escape(from + 1, &byte)) {
            *to++ = (char)byte;
            from += 2;
        } else {
            *to++ = *from;
        }
    }
    *to = '\0';
    return (size_t)(to - text);
}

const struct route_argument *router_argument(const struct route *route, const char *name) {
    for (const struct route_argument *argument = route->arguments; argument->name != NULL; argument++)
        if (strcmp(argument->name, name) == 0) return argument;
    return NULL;
}
