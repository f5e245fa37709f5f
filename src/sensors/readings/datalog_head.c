#include "readings/datalog_head.h"

#include "import/pipe.h"
#include "reader/sniff.h"
#include "readings/datalog_rows.h"
#include "text/scan.h"

/* Of the first line of `text`; `before` is the last line above it, or empty. A table's row can look like a bare reading, and a document's
 * element like a message. */
static bool datalog_head_is_message(struct slice before, struct slice text) {
    struct slice rest = text;
    const struct slice line = scan_line(&rest);
    if (datalog_rows_begin_with_topic(text)) return true;
    if (before.bytes == 0) return pipe_stands_alone(line);
    if (scan_suffix(&before, ",") || scan_suffix(&before, "[") || scan_begins(text, SCAN_BLANKS)) return false;
    return !scan_begins(line, SCAN_DIGITS) && scan_before(line, "{=/").bytes < line.bytes && pipe_stands_alone(line);
}

/* A table's title may look like a message too, but then most lines after it don't. */
enum status datalog_head_find(struct slice lines, struct datalog_head *ret_head) {
    const enum sniffed format = sniff_format(lines);
    const bool may_be_table = format == SNIFFED_TABLE && memchr(lines.data, '\0', lines.bytes) == NULL;
    struct slice rest = lines, before = slice_of_text("");
    uint64_t number = 0, messages = 0, others = 0;
    *ret_head = (struct datalog_head){0};
    if (format == SNIFFED_SPREADSHEET || format == SNIFFED_COMPRESSED) return STATUS_NOT_FOUND;
    while (rest.bytes > 0 && number++ < PIPE_HEAD_LINES_MAX) {
        const struct slice text = rest, line = scan_line(&rest);
        if (line.bytes == 0 || scan_begins(line, "#")) continue;
        if (datalog_head_is_message(before, text)) {
            if (messages++ > 0) continue;
            ret_head->begin = lines.bytes - text.bytes;
            /* A message of words is known by the next one. */
            struct slice after = rest;
            if (!pipe_stands_alone(line)) (void)scan_line(&after);
            ret_head->end = lines.bytes - after.bytes;
        } else if (messages > 0) {
            others++;
        } else if (ret_head->broken++ == 0) {
            ret_head->first_broken = number;
        }
        before = line;
    }
    if (messages > 0 && (!may_be_table || ret_head->broken == 0 || messages >= others)) return STATUS_OK;
    const bool is_long = number >= PIPE_HEAD_LINES_MAX;
    if (!may_be_table) return is_long ? STATUS_NOT_FOUND : STATUS_TRUNCATED;
    const bool has_row = ret_head->broken + messages > 1;
    *ret_head = (struct datalog_head){.end = lines.bytes};
    return has_row || is_long ? STATUS_OK : STATUS_TRUNCATED;
}
