#include "cli/client/settings_line.h"

#include <stdio.h>

#include "codec/utf8.h"
#include "text/scan.h"

#define SETTINGS_NAME "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_" SCAN_DIGITS

static bool settings_line_is(char character, const char *characters) {
    return character != '\0' && strchr(characters, character) != NULL;
}

/* The length of the blank, word or continuation at `at`, in a value that `quote` has opened; 0 if there is none. */
static size_t settings_line_piece(const char *at, char quote) {
    bool is_apart = settings_line_is(at[-1], " \t\n");
    if (settings_line_is(*at, quote != '\0' ? " \t\r\n" : SCAN_BLANKS)) return 1;
    if (*at == '\\')
        return quote != '\'' && at[1] == '\n' && at[2] != '\0' && (is_apart || settings_line_is(at[2], SCAN_BLANKS))
                   ? 2
                   : 0;
    if (*at == quote || settings_line_is(*at, "#;")) return 0;
    if (!settings_line_is(*at, "\"'")) return strcspn(at, SETTINGS_BETWEEN);
    size_t bytes = strcspn(at + 1, SETTINGS_BETWEEN);
    bool is_word = is_apart && bytes > 0 && at[bytes + 1] == *at;
    return is_word && (at[bytes + 2] == quote || settings_line_is(at[bytes + 2], " \t\r\n")) ? bytes + 2 : 0;
}

/* Returns how far it has read. */
static const char *settings_line_take_value(const char *text, const char *at, struct settings_row *line) {
    char quote = settings_line_is(*at, "\"'") ? *at++ : '\0';
    line->value = line->value_end = (size_t)(at - text);
    for (size_t bytes; (bytes = settings_line_piece(at, quote)) > 0; at += bytes)
        if (!settings_line_is(*at, " \t\r\n\\")) line->value_end = (size_t)(at - text) + bytes;
    bool is_closed = quote == '\0' || *at == quote;
    if (quote != '\0' && is_closed) at += 1 + strspn(at + 1, SCAN_BLANKS);
    if (settings_line_is(*at, "#;"))
        line->fault = "a comment needs a line of its own";
    else if (*at == '\\')
        line->fault = "a backslash may only continue a line, after a blank";
    else if (!is_closed || strcspn(at, "\r\n") > 0)
        line->fault = "quotes must enclose the whole value, or one word";
    else if (!utf8_valid(slice_of(text, line->value_end)))
        line->fault = "it is not UTF-8";
    return at;
}

struct settings_row settings_line_read(const char *text) {
    struct settings_row line = {0};
    const char *at = text + strspn(text, SCAN_BLANKS);
    size_t name = strspn(at, SETTINGS_NAME), sign = name + strspn(at + name, SCAN_BLANKS),
           bytes = strcspn(at, "\r\n");
    if (name > 0 && at[sign] == '=') {
        (void)snprintf(line.name, sizeof line.name, "%.*s", (int)name, at);
        at = settings_line_take_value(text, at + sign + 1 + strspn(at + sign + 1, SCAN_BLANKS), &line);
    } else if (bytes > 0 && !settings_line_is(*at, "#;")) {
        line.fault = (unsigned char)*at >= 0xef ? "it begins with a byte order mark"
                                                : "it is neither NAME=VALUE nor a comment";
    } else if (bytes > 0 && at[bytes - 1] == '\\') {
        line.fault = "a comment must not end in a backslash";
    }
    at += strcspn(at, "\r\n");
    line.bytes = (size_t)(at - text) + (*at != '\0') + (at[0] == '\r' && at[1] == '\n');
    return line;
}
