/* Moments: times as sharing platforms write them, to microseconds since the Unix epoch. */
#ifndef EXCHANGE_MOMENT_H
#define EXCHANGE_MOMENT_H

#include "base/bytes.h"
#include "base/status.h"

/* Whole seconds since the epoch in plain digits, up to the end of the year 9999. */
enum status moment_from_epoch(struct slice text, uint64_t *ret_us) MUST_USE;

/* A time as people, loggers and spreadsheets write it: RFC 3339; Unix times in seconds, milliseconds or microseconds, told apart by their length;
 * "2026-03-01 12:00", "1.3.2026 12:00:05,5", "2026/03/01T12:00+01:00", "3/25/2026 1:05 PM". Without a zone it is taken as UTC. STATUS_BAD_VALUE:
 * "1/2/2026", which is two different days; STATUS_BAD_FORMAT. */
enum status moment_from_text(struct slice text, uint64_t *ret_us) MUST_USE;

#endif
