/* RFC 3339 timestamps to and from microseconds since the Unix epoch: years 1970 to 9999, no leap seconds.
 *
 * The readers return STATUS_BAD_FORMAT, or STATUS_BAD_VALUE for a date or time that doesn't exist or is out of
 * range. */
#ifndef CODEC_RFC3339_H
#define CODEC_RFC3339_H

#include "base/bytes.h"
#include "base/status.h"

/* For the API: any offset, either letter case, a space for "T". Digits beyond microseconds must be zeros. */
enum status rfc3339_read(struct slice text, uint64_t *ret_us) MUST_USE;
/* For STIX 2.1 timestamps: "T" and "Z" only. Digits beyond microseconds are dropped. */
enum status rfc3339_read_utc(struct slice text, uint64_t *ret_us) MUST_USE;
/* For genesis.json: "T" and "Z" only, at most six decimals. A bad format is reported before a bad value. */
enum status rfc3339_read_strict(struct slice text, uint64_t *ret_us) MUST_USE;

enum { RFC3339_BYTES = 32 };
enum rfc3339_decimals { RFC3339_SECONDS = 0, RFC3339_MILLIS = 3, RFC3339_MICROS = 6 };
/* Writes "2026-01-02T03:04:05.000006Z", truncating; years after 9999 get more digits. Returns `ret_text`. */
const char *rfc3339_put(uint64_t time_us, enum rfc3339_decimals decimals, char ret_text[RFC3339_BYTES]);

#endif
