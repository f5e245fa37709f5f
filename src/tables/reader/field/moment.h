/* Moments: times as sharing platforms write them, to microseconds since the Unix epoch. */
#ifndef READER_MOMENT_H
#define READER_MOMENT_H

#include "base/bytes.h"
#include "base/status.h"

/* Whole seconds since the epoch in plain digits, up to the end of the year 9999. */
enum status moment_from_epoch(struct slice text, uint64_t *ret_us) MUST_USE;

/* What a time leaves open. All zeros is UTC, and refuses "1/2/2026", "1-2-2026" and years of two digits. */
struct moment_style {
    enum { MOMENT_EITHER_FIRST, MOMENT_DAY_FIRST, MOMENT_MONTH_FIRST, MOMENT_YEAR_FIRST } order;
    enum { MOMENT_UNSAID, MOMENT_ENDS_DAY, MOMENT_STARTS_DAY } midnight; /* what 24:00 does */
    bool doubts_midnight;       /* an unsaid one is refused; otherwise it ends its day */
    bool doubts_only_slashes;   /* "1-2-2026" is day first */
    bool settles_clock_changes; /* a time that the clocks skip or repeat has the offset after the change */
    bool is_zoned;              /* somebody has named the zone */
    bool is_local;              /* the zone is the process's */
    int32_t ahead_s;            /* otherwise, of UTC */
};

/* Sets the zone from "UTC", "+02:00" or a name such as "Europe/Berlin", which becomes the process's. False: unknown. */
bool moment_set_zone(struct moment_style *style, const char *name);
/* The order from "dmy", "mdy" or "ymd", and what 24:00 does from "end" or "start". False: another word, which unsets it. */
bool moment_set_order(struct moment_style *style, const char *word);
bool moment_set_midnight(struct moment_style *style, const char *word);

/* A time as people, loggers and spreadsheets write it: RFC 3339; Unix times in seconds, milliseconds or microseconds, told apart by their length;
 * "2026-03-01 12:00", "1.3.2026 12:00:05,5", "2026/03/01T12:00+01:00", "3/25/2026 1:05 PM". STATUS_BAD_VALUE:
 * "1/2/2026", which is two different days. STATUS_CONFLICT: the zone's clocks skip or repeat that time. STATUS_BAD_FORMAT. */
enum status moment_in_style(struct slice text, struct moment_style style, uint64_t *ret_us) MUST_USE;
static inline enum status moment_from_text(struct slice text, uint64_t *ret_us) {
    return moment_in_style(text, (struct moment_style){0}, ret_us);
}

#endif
