/* CSV (reader/table/csv.h). */
#include "reader/table/csv.h"

#include <endian.h>

struct csv csv_of(char *text, size_t bytes) {
    return (struct csv){text, text + bytes, 1, ',', false, false};
}

static bool at_break(const char *at, const char *end, char separator) {
    return at == end || *at == separator || *at == '\n' || (*at == '\r' && at + 1 < end && at[1] == '\n') ||
           (*at == '\r' && at + 1 == end);
}

/* From the character after the opening quote; doubled quotes become one. */
static enum status csv_take_quoted(char **at, char *end, char separator, uint64_t *lines, struct slice *ret_field) {
    char *from = *at;
    char *to = from;
    for (char *next = from;; next++) {
        if (next == end) return STATUS_TRUNCATED;
        if (*next == '"') {
            bool doubled = next + 1 < end && next[1] == '"';
            if (!doubled) {
                *ret_field = slice_of(from, (size_t)(to - from));
                *at = next + 1;
                return at_break(*at, end, separator) ? STATUS_OK : STATUS_BAD_FORMAT;
            }
            next++;
        }
        *lines += *next == '\n';
        *to++ = *next;
    }
}

/* How many of eight bytes come before one that is the separator, or as low as a quote or a line's end (Hacker's Delight, 6-1). */
static unsigned csv_plain_bytes(const char *bytes, char separator) {
    const uint64_t ones = UINT64_MAX / UINT8_MAX;
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    word = le64toh(word);
    uint64_t others = word ^ ones * (uint8_t)separator;
    uint64_t marks = (((word - ones * ('"' + 1)) & ~word) | ((others - ones) & ~others)) & ones * 0x80;
    return marks != 0 ? (unsigned)__builtin_ctzll(marks) / 8 : 8;
}

static enum status take_bare(const struct csv *csv, char **at, struct slice *ret_field) {
    char *from = *at;
    for (unsigned plain = 8; plain == 8 && csv->end - *at >= 8; *at += plain)
        plain = csv_plain_bytes(*at, csv->separator);
    while (!at_break(*at, csv->end, csv->separator)) {
        if (**at == '"' && !csv->is_lenient) return STATUS_BAD_FORMAT;
        (*at)++;
    }
    *ret_field = slice_of(from, (size_t)(*at - from));
    return STATUS_OK;
}

/* Skips a line ending; false if there is none. */
static bool take_line_end(struct csv *csv) {
    size_t left = (size_t)(csv->end - csv->at);
    size_t bytes = left >= 2 && csv->at[0] == '\r' && csv->at[1] == '\n' ? 2
                   : left >= 1 && csv->at[0] == '\n'                     ? 1
                                                                         : 0;
    /* The last line may end in a carriage return alone. */
    if (left == 1 && csv->at[0] == '\r') bytes = 1;
    if (bytes == 0) return false;
    csv->at += bytes;
    csv->line++;
    return true;
}

enum status csv_next(struct csv *csv, struct csv_record *ret_record) {
    uint64_t lines = 0;
    while (take_line_end(csv)) continue;
    if (csv->at >= csv->end) return STATUS_NOT_FOUND;
    char *at = csv->at;
    struct slice fields[CSV_FIELDS_MAX];
    uint32_t count = 0;
    for (;;) {
        if (count == CSV_FIELDS_MAX) return STATUS_TOO_MANY;
        struct slice *field = &fields[count++];
        char *quote = at;
        while (csv->is_padded && quote < csv->end && *quote == ' ') quote++;
        bool quoted = quote < csv->end && *quote == '"';
        if (quoted) at = quote + 1;
        TRY(quoted ? csv_take_quoted(&at, csv->end, csv->separator, &lines, field) : take_bare(csv, &at, field));
        if (at == csv->end || *at != csv->separator) break;
        at++;
    }
    ret_record->line = csv->line;
    ret_record->count = count;
    memcpy(ret_record->fields, fields, count * sizeof *fields);
    csv->at = at;
    csv->line += lines;
    (void)take_line_end(csv);
    return STATUS_OK;
}
