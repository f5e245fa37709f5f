/* Moments: times as sharing platforms write them, to microseconds since the Unix epoch. */
#ifndef EXCHANGE_MOMENT_H
#define EXCHANGE_MOMENT_H

#include "base/bytes.h"
#include "base/status.h"

/* A timestamp of STIX 2.1 (part 3.2: RFC 3339, in UTC, with Z), any number of digits of a second, of which those
 * beyond microseconds are cut: 1970 .. 9999. STATUS_BAD_FORMAT, STATUS_BAD_VALUE. */
enum status moment_from_rfc3339(struct slice text, uint64_t *ret_us) MUST_USE;
/* Whole seconds since the epoch in plain digits, up to the end of the year 9999. */
enum status moment_from_epoch(struct slice text, uint64_t *ret_us) MUST_USE;

/* A time as people, loggers and spreadsheets write it: the two above; Unix times in seconds, milliseconds or microseconds, told apart by their length;
 * "2026-03-01 12:00", "1.3.2026 12:00:05,5", "2026/03/01T12:00+01:00", "3/25/2026 1:05 PM". Without a zone it is taken as UTC. STATUS_BAD_VALUE:
 * "1/2/2026", which is two different days; STATUS_BAD_FORMAT. */
enum status moment_from_text(struct slice text, uint64_t *ret_us) MUST_USE;

enum { MOMENT_TEXT_BYTES = 32 };
/* "2026-03-01T12:00:00.000Z": cut to milliseconds, as STIX writes its times. */
void moment_to_rfc3339(uint64_t time_us, char ret_text[MOMENT_TEXT_BYTES]);

#endif
