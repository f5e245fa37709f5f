/* In a topic with a period, a question is one period of one asset. Its subject is the asset's name, a slash and the period's start in
 * UTC, or that time alone (docs/clients/formats.md, "Periods"):
 *
 *     pump-7/2027-01-09T12:00:00Z
 *
 * Periods count from 1970 in UTC, plus the offset. Each question has exactly one spelling. */
#ifndef WIRE_PERIOD_H
#define WIRE_PERIOD_H

#include "base/bytes.h"
#include "base/limits.h"

enum { PERIOD_MAX_S = 366 * 86400, PERIOD_TIME_BYTES = sizeof "2027-01-09T12:00:00Z" - 1 };
enum { PERIOD_ASSET_BYTES_MAX = SUBJECT_BYTES_MAX - PERIOD_TIME_BYTES - 1 };

/* All zeros: the topic has none. */
struct period {
    uint32_t length_s; /* up to PERIOD_MAX_S */
    uint32_t offset_s; /* below the length */
};

static inline bool period_valid(struct period period) {
    return period.length_s <= PERIOD_MAX_S && (period.offset_s == 0 || period.offset_s < period.length_s);
}
static inline uint64_t period_length_us(struct period period) { return period.length_s * UINT64_C(1000000); }

/* The start of the period that holds this time. STATUS_BAD_VALUE before the first period, and after the year 9999. */
enum status period_start_of(struct period period, uint64_t time_us, uint64_t *ret_start_us) MUST_USE;

/* Whether a name can stand in a subject: text without control characters, of at most PERIOD_ASSET_BYTES_MAX. The empty name stands
 * for a topic's only asset. A name may have slashes. */
bool period_asset_valid(struct slice asset);
/* Writes at most SUBJECT_BYTES_MAX, for a valid asset and a period's start. */
void period_subject_put(struct writer *writer, struct slice asset, uint64_t start_us);
/* Takes a subject apart, whatever the period. STATUS_BAD_FORMAT unless it is spelled as above. The asset is borrowed. */
enum status period_subject_split(struct slice subject, struct slice *ret_asset, uint64_t *ret_start_us) MUST_USE;
/* The same, and STATUS_BAD_FORMAT too if no period begins at that time. */
enum status period_subject_read(struct period period, struct slice subject, struct slice *ret_asset,
                                uint64_t *ret_start_us) MUST_USE;

#endif
