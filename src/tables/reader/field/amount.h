/* Amounts: numbers as people and spreadsheets write them, as plain decimals. */
#ifndef READER_AMOUNT_H
#define READER_AMOUNT_H

#include <stdbool.h>

#include "base/bytes.h"

enum { AMOUNT_BYTES_MAX = 128 };

/* Converts "-0,4", "1.234,5" and "90 %" to "-0.4", "1234.5" and "0.9". With `has_decimal_comma` a lone comma is a
 * decimal mark; without it, "1,234" is ambiguous: STATUS_BAD_VALUE. Other text is left unchanged for the caller to
 * refuse. STATUS_TOO_LARGE. */
enum status amount_read(struct slice text, bool has_decimal_comma, char ret_text[AMOUNT_BYTES_MAX + 1]) MUST_USE;
/* Rounds a plain decimal to `decimals` places, halves to even. Returns whether that has changed its value; what is no
 * number, or too large, stays as it is. */
bool amount_round(char number[AMOUNT_BYTES_MAX + 1], uint32_t decimals);
/* Whether that has moved a number by more than this share of itself. False for a share of 0. */
bool amount_moved_beyond(const char *exact, const char *rounded, double share);
/* Whether it is what loggers write for no value: -999, -9999.0, -99.99, INF and the like. */
bool amount_is_marker(struct slice text);

#endif
