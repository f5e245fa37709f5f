#include "formats/echo.h"

#include "text/scan.h"

#define ECHO_HEADER " Credimus list: "

static bool echo_is_header(struct slice line) {
    if (!scan_begins(line, "#;!")) return false;
    line = slice_of(line.data + 1, line.bytes - 1);
    return scan_prefix(&line, ECHO_HEADER);
}

/* The beginning of `export` as CSV or JSON, and of `watch`. A key's quotes can't be part of a value. */
static bool echo_is_beginning(struct slice line) {
    if (scan_prefix(&line, "question,title,mode,status,outcome,finality,")) return true;
    return scan_begins(line, "{[") && ((scan_has(line, "\"chain\":") && scan_has(line, "\"exported_at\":")) ||
                                       (scan_has(line, "\"standing\":") && scan_has(line, "\"subject\":")));
}

bool echo_in_line(struct slice line, bool is_first) {
    return echo_is_header(line) || (is_first && echo_is_beginning(line));
}

enum echo echo_in_file(struct slice text, const char *group) {
    enum { BEGINNING_BYTES = 4096 };
    const uint8_t *end = text.data + text.bytes, *at = text.data;
    if (text.bytes == 0) return ECHO_NONE;
    const struct slice beginning = slice_of(at, text.bytes < BEGINNING_BYTES ? text.bytes : BEGINNING_BYTES);
    enum echo echo = echo_is_beginning(beginning) ? ECHO_POSSIBLE : ECHO_NONE;
    if (echo == ECHO_POSSIBLE && scan_has(beginning, group)) return ECHO_CERTAIN;
    while ((at = memmem(at, (size_t)(end - at), ECHO_HEADER, strlen(ECHO_HEADER))) != NULL) {
        bool is_header =
            at > text.data && scan_begins(slice_of(at - 1, 1), "#;!") && (at == text.data + 1 || at[-2] == '\n');
        struct slice rest = slice_of(at, (size_t)(end - at)), line = scan_line(&rest);
        at = rest.data;
        if (is_header && scan_has(line, group)) return ECHO_CERTAIN;
        if (is_header && !scan_has(line, "(group ")) echo = ECHO_POSSIBLE;
    }
    return echo;
}
