/* A table of predictions is mostly numbers of 17 digits, on which strtod would spend more time than all the rest takes. This reads
 * a model's **scores** as the very same doubles, and also as spreadsheets write them (reader/field/amount.h). */
#ifndef READER_SCORE_H
#define READER_SCORE_H

#include "base/bytes.h"

/* False unless it is a finite number or minus infinity. "90 %" is 0.9. */
bool score_read(struct slice text, bool has_decimal_comma, double *ret_score);
/* The same for the fields at `count` places. */
bool score_read_all(const struct slice *fields, const uint8_t *places, uint32_t count, bool has_decimal_comma,
                    double *ret_scores);
/* Splits "a;b" or "a|b", or a list as Python or NumPy prints it. Returns the number of parts, of which `most` are kept. */
uint32_t score_split(struct slice list, uint32_t most, struct slice *ret_parts);

#endif
