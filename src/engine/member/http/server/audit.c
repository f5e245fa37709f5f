/* A file is opened for each line, which the rates make cheap, so it may be moved or deleted at any time. Lines are not
 * synced. */
#include "http/server/audit.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "text/text.h"

const struct audit_about audit_kinds[AUDIT_KINDS] = {
    [AUDIT_WRITE] = {"write", "audit-writes.log", "audit-writes.log.1", 32 << 20, 600, 500, 5000},
    [AUDIT_READ] = {"read", "audit-reads.log", "audit-reads.log.1", 4 << 20, 1200, 1000, 10000},
    [AUDIT_REFUSAL] = {"refusal", "audit-refusals.log", "audit-refusals.log.1", 4 << 20, 300, 1000, 10000},
};

enum { FIELD_TOKEN, FIELD_REASON, FIELD_ADDRESS, FIELD_FORWARDED, FIELD_METHOD, FIELD_PATH, FIELDS };
static const char *const audit_fields[FIELDS] = {"token", "reason", "address", "forwarded_for", "method", "path"};

/* One request, or the sum of several. A text in which they differ is "*". */
struct audit_line {
    char texts[FIELDS][AUDIT_TEXT_BYTES];
    struct audit_entry entry; /* only its numbers are valid */
    uint64_t wall_us;         /* of the first */
    uint64_t requests;
};

struct audit_book {
    uint64_t full_ms; /* when a whole burst is allowed again */
    uint64_t due_ms;  /* of the tallies */
    uint32_t tallies_count;
    struct audit_line tallies[AUDIT_TALLIES_MAX + 1];
};

struct audit {
    char *directory;
    uint64_t lost;
    struct audit_book books[AUDIT_KINDS];
};

/* Lines. */

/* A question's id has 32 hex digits, and a token 64. */
enum { AUDIT_HEX_MAX = 32 };

static void audit_clean(const char *text, char ret_text[AUDIT_TEXT_BYTES]) {
    size_t bytes = 0;
    while (text != NULL && *text != '\0' && bytes + sizeof "%00" <= AUDIT_TEXT_BYTES) {
        size_t digits = strspn(text, "0123456789abcdefABCDEF");
        uint8_t byte = (uint8_t)*text;
        if (digits > AUDIT_HEX_MAX)
            bytes += (size_t)snprintf(ret_text + bytes, sizeof "...", "...");
        else if (byte < ' ' || byte > '~' || strchr("\"\\%*", byte) != NULL)
            bytes += (size_t)snprintf(ret_text + bytes, sizeof "%00", "%%%02X", byte);
        else
            ret_text[bytes++] = *text;
        text += digits > AUDIT_HEX_MAX ? digits : 1;
    }
    ret_text[bytes] = '\0';
}

static void audit_make_line(const struct audit_entry *entry, uint64_t wall_us, struct audit_line *ret_line) {
    const char *const texts[FIELDS] = {entry->token,         entry->reason, entry->address,
                                       entry->forwarded_for, entry->method, entry->path};
    for (unsigned i = 0; i < FIELDS; i++) audit_clean(texts[i], ret_line->texts[i]);
    ret_line->entry = *entry;
    ret_line->wall_us = wall_us;
    ret_line->requests = 1;
}

static void audit_put_line(struct text *text, enum audit_kind kind, const struct audit_line *line) {
    const struct audit_entry *entry = &line->entry;
    char time[RFC3339_BYTES];
    text_format(text, "{\"time\": \"%s\", \"event\": \"%s\"", rfc3339_put(line->wall_us, RFC3339_MILLIS, time),
                audit_kinds[kind].event);
    for (unsigned i = 0; i < FIELDS; i++)
        if (line->texts[i][0] != '\0') text_format(text, ", \"%s\": \"%s\"", audit_fields[i], line->texts[i]);
    if (entry->code != 0) text_format(text, ", \"status\": %u", entry->code);
    if (line->requests > 1) text_format(text, ", \"requests\": %" PRIu64, line->requests);
    if (kind == AUDIT_WRITE) text_format(text, ", \"items\": %" PRIu64, entry->items);
    if (entry->items > 0)
        text_format(text,
                    ", \"first_seq\": %" PRIu64 ", \"first_index\": %" PRIu32 ", \"seq\": %" PRIu64
                    ", \"index\": %" PRIu32,
                    entry->first_seq, entry->first_index, entry->seq, entry->index);
    text_put_text(text, "}\n");
}

/* Files. */

/* -1 if it is not a regular file that can be written. */
static int audit_open_file(const char *path, off_t *ret_bytes) {
    struct stat about;
    int file = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
    if (file < 0) return -1;
    if (fstat(file, &about) != 0 || !S_ISREG(about.st_mode)) {
        (void)close(file);
        return -1;
    }
    *ret_bytes = about.st_size;
    return file;
}

static bool audit_append(const struct audit *audit, const struct audit_about *about, const struct text *text) {
    char path[PATH_MAX], older[PATH_MAX], last = '\n';
    off_t bytes = 0;
    (void)snprintf(path, sizeof path, "%s/%s", audit->directory, about->file);
    (void)snprintf(older, sizeof older, "%s/%s", audit->directory, about->older_file);
    int file = audit_open_file(path, &bytes);
    if (file >= 0 && (uint64_t)bytes + text->bytes >= about->file_bytes_max) {
        (void)close(file);
        file = rename(path, older) == 0 ? audit_open_file(path, &bytes) : -1;
    }
    if (file < 0) return false;
    /* A crash or a full disk may have left half a line. */
    bool is_torn = bytes > 0 && pread(file, &last, 1, bytes - 1) == 1 && last != '\n';
    bool is_written =
        (!is_torn || write(file, "\n", 1) == 1) && write(file, text->data, text->bytes) == (ssize_t)text->bytes;
    return close(file) == 0 && is_written;
}

static void audit_write(struct audit *audit, enum audit_kind kind, const struct audit_line *line) {
    struct text text = {0};
    audit_put_line(&text, kind, line);
    if (text.failed || !audit_append(audit, &audit_kinds[kind], &text)) audit->lost++;
    text_free(&text);
}

/* Sums. */

/* A named caller stays one wherever it calls from. */
static bool audit_is_same_caller(const struct audit_line *a, const struct audit_line *b) {
    return strcmp(a->texts[FIELD_TOKEN], b->texts[FIELD_TOKEN]) == 0 &&
           strcmp(a->texts[FIELD_REASON], b->texts[FIELD_REASON]) == 0 &&
           (a->texts[FIELD_TOKEN][0] != '\0' || strcmp(a->texts[FIELD_ADDRESS], b->texts[FIELD_ADDRESS]) == 0);
}

static void audit_add_up(struct audit_line *sum, const struct audit_line *line) {
    for (unsigned i = 0; i < FIELDS; i++)
        if (strcmp(sum->texts[i], line->texts[i]) != 0) memcpy(sum->texts[i], "*", sizeof "*");
    sum->requests++;
    if (sum->entry.code != line->entry.code) sum->entry.code = 0;
    if (line->entry.items == 0) return;
    if (sum->entry.items == 0) {
        sum->entry.first_seq = line->entry.first_seq;
        sum->entry.first_index = line->entry.first_index;
    }
    sum->entry.items += line->entry.items;
    sum->entry.seq = line->entry.seq;
    sum->entry.index = line->entry.index;
}

static void audit_tally(struct audit_book *book, const struct audit_line *line) {
    uint32_t at = 0;
    while (at < book->tallies_count && at < AUDIT_TALLIES_MAX && !audit_is_same_caller(&book->tallies[at], line))
        at++;
    if (at < book->tallies_count)
        audit_add_up(&book->tallies[at], line);
    else
        book->tallies[book->tallies_count++] = *line;
}

static void audit_write_tallies(struct audit *audit, enum audit_kind kind) {
    struct audit_book *book = &audit->books[kind];
    for (uint32_t i = 0; i < book->tallies_count; i++) audit_write(audit, kind, &book->tallies[i]);
    book->tallies_count = 0;
}

/* The log. */

struct audit *audit_open(const char *directory) {
    if (directory == NULL) return NULL;
    struct audit *audit = calloc(1, sizeof *audit);
    CHECK(audit != NULL);
    audit->directory = strdup(directory);
    CHECK(audit->directory != NULL);
    return audit;
}

/* While there are tallies everything joins them, which keeps a file in the order of time. */
void audit_note(struct audit *audit, enum audit_kind kind, const struct audit_entry *entry, struct audit_time now) {
    if (audit == NULL) return;
    const struct audit_about *about = &audit_kinds[kind];
    struct audit_book *book = &audit->books[kind];
    struct audit_line line;
    audit_make_line(entry, now.wall_us, &line);
    uint64_t full_ms = num_max_u64(book->full_ms, now.mono_ms) + about->every_ms;
    if (book->tallies_count == 0 && full_ms - now.mono_ms <= (uint64_t)about->burst * about->every_ms) {
        book->full_ms = full_ms;
        audit_write(audit, kind, &line);
        return;
    }
    if (book->tallies_count == 0) book->due_ms = now.mono_ms + about->tally_ms;
    audit_tally(book, &line);
}

void audit_flush(struct audit *audit, struct audit_time now) {
    for (unsigned kind = 0; audit != NULL && kind < AUDIT_KINDS; kind++)
        if (now.mono_ms >= audit->books[kind].due_ms) audit_write_tallies(audit, (enum audit_kind)kind);
}

uint64_t audit_lost(const struct audit *audit) { return audit != NULL ? audit->lost : 0; }

void audit_close(struct audit *audit) {
    if (audit == NULL) return;
    audit_flush(audit, (struct audit_time){.mono_ms = UINT64_MAX});
    free(audit->directory);
    free(audit);
}
