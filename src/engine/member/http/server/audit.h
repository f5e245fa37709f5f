/* The audit log: who wrote, who read and who was refused, as JSON lines in a member's directory
 * (docs/operate/access.md).
 *
 * Invariants: a line is printable ASCII, and holds nothing that could be a token. Each kind has its own files and its own
 * rate, so strangers can't push writes out of the log. Requests beyond a rate are added up, never dropped. */
#ifndef HTTP_AUDIT_H
#define HTTP_AUDIT_H

#include <stdbool.h>
#include <stdint.h>

enum audit_kind { AUDIT_WRITE, AUDIT_READ, AUDIT_REFUSAL, AUDIT_KINDS };

struct audit_about {
    const char *event; /* as lines name it */
    const char *file;
    const char *older_file;  /* what `file` becomes when it is full */
    uint32_t file_bytes_max; /* of each */
    uint32_t burst;          /* lines that may be written at once, */
    uint32_t every_ms;       /* and how often one more is allowed */
    uint32_t tally_ms;       /* how long further requests are added up */
};
extern const struct audit_about audit_kinds[AUDIT_KINDS];

/* Longer texts are cut off. */
enum { AUDIT_TEXT_BYTES = 160, AUDIT_LINE_BYTES = 8 * AUDIT_TEXT_BYTES };
/* Callers that are added up separately. All others share a line. */
enum { AUDIT_TALLIES_MAX = 16 };

/* Any text may be hostile, or NULL. */
struct audit_entry {
    const char *token; /* its name */
    const char *address;
    const char *forwarded_for; /* as a proxy, or the caller, claims */
    const char *method;
    const char *path;
    const char *reason; /* of a refusal */
    unsigned code;      /* of HTTP; 0: not answered yet */
    uint64_t items;     /* new ones that were taken; if any, they lie between these places of the member's lane: */
    uint64_t first_seq;
    uint32_t first_index;
    uint64_t seq;
    uint32_t index;
};

struct audit_time {
    uint64_t wall_us;
    uint64_t mono_ms;
};

struct audit;

/* Files are created when they are first needed. NULL, as the result too, is a log that keeps nothing. */
struct audit *audit_open(const char *directory);
void audit_note(struct audit *audit, enum audit_kind kind, const struct audit_entry *entry, struct audit_time now);
/* Writes the sums that are due. Call it about once a second. */
void audit_flush(struct audit *audit, struct audit_time now);
/* How many lines could not be written. */
uint64_t audit_lost(const struct audit *audit);
/* Writes all sums, and frees it. */
void audit_close(struct audit *audit);

#endif
