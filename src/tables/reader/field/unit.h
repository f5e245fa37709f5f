/* Units as loggers and formats spell them. Nothing is ever converted. */
#ifndef READER_UNIT_H
#define READER_UNIT_H

#include "base/bytes.h"

/* Whether they are one unit, as "°C", "Deg C" and "Cel" are. */
bool unit_same(struct slice a, struct slice b);
bool unit_is_known(struct slice unit);
/* Whether a word that nothing marks as a unit is one. A few letters, as in the flag "A" or in "temp_in", are one only beside a `wanted` unit of
 * their kind. */
bool unit_is_meant(struct slice word, struct slice wanted);
/* The last such word of a name, after its first: "°F" of "Temp °F avg". Empty if there is none. */
struct slice unit_find_in_name(struct slice name, struct slice wanted);
/* What looks like a unit in the first brackets of a name, but is neither known nor the `wanted` one: "cfs" of "flow (cfs)". Empty if there is
 * none, or none is wanted. */
struct slice unit_find_foreign(struct slice name, struct slice wanted);
/* Takes a known unit off the end of a column's name, "level (m)" or "level [m]", and returns it; empty if there is none. */
struct slice unit_take_from_name(struct slice *name);
/* The same for a value such as "21.5 °C", whose unit may also be `expected`. */
struct slice unit_take_from_value(struct slice *value, struct slice expected);

#endif
