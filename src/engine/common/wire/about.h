/* Optional attributes of a question from rules 3 on (docs/clients/formats.md): its subject, spelled canonically so that all
 * members ask the same question; the lifetime of evidence, for a standing question; the unit, for a numeric one. */
#ifndef WIRE_ABOUT_H
#define WIRE_ABOUT_H

#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"

struct about {
    struct slice subject; /* UTF-8, 1 .. SUBJECT_BYTES_MAX, no control characters; empty: none */
    uint64_t lifetime_us; /* of evidence; 0: the question ends with its verdict */
    bool is_number;
    struct slice unit; /* of a number: UTF-8, up to UNIT_BYTES_MAX, no control characters; empty: none */
    uint32_t decimals; /* of a number: up to DECIMALS_MAX; values are in units of the last */
};

/* With no attribute set, the question is encoded as under earlier rules. */
static inline bool about_is_plain(const struct about *about) {
    return about->subject.bytes == 0 && about->lifetime_us == 0 && !about->is_number;
}
/* Lengths and ranges. */
enum status about_valid(const struct about *about) MUST_USE;

/* [unit or null, decimals], without the head of the array. */
void about_put_measure(struct writer *writer, const struct about *about);
enum status about_take_measure(struct reader *reader, struct about *about) MUST_USE;

/* Formats a value with all its decimals and no unit: "21.40". */
enum { ABOUT_VALUE_BYTES_MAX = 24 };
void about_put_value(struct writer *writer, const struct about *about, int64_t value);

#endif
