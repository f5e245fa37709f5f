/* Units (reader/field/unit.h). */
#include "reader/field/unit.h"

#include "base/num.h"
#include "text/scan.h"

#define UNIT_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define UNIT_BREAKS  " _-.,:/()[]"

enum { UNIT_SPELLED_BYTES = 32, UNIT_WORD_BYTES = 3 };

/* Units of one kind are mistaken for each other. */
enum unit_kind {
    UNIT_OTHER,
    UNIT_TEMPERATURE,
    UNIT_LENGTH,
    UNIT_SPEED,
    UNIT_PRESSURE,
    UNIT_VOLTAGE,
    UNIT_CURRENT,
    UNIT_POWER,
    UNIT_SHARE,
    UNIT_DURATION
};

/* Without blanks, underscores and carets. "\260" alone is the degree of Latin-1. */
static const struct {
    enum unit_kind kind;
    const char *spellings;
} unit_table[] = {
    {UNIT_TEMPERATURE, "°C ºC \260C ℃ C Cel degC degreesC Celsius degreeCelsius degreesCelsius *C"},
    {UNIT_TEMPERATURE, "°F ºF \260F ℉ F degF degreesF Fahrenheit degreesFahrenheit *F"},
    {UNIT_TEMPERATURE, "K Kelvin degK"},
    {UNIT_SHARE, "% %RH percent pct"},
    {UNIT_OTHER, "° \260 deg degree degrees"},
    {UNIT_LENGTH, "m M meter meters metre metres"},
    {UNIT_LENGTH, "cm centimeters centimetres"},
    {UNIT_LENGTH, "mm millimeters millimetres"},
    {UNIT_LENGTH, "km kilometers kilometres"},
    {UNIT_LENGTH, "ft foot feet"},
    {UNIT_LENGTH, "in inch inches"},
    {UNIT_SPEED, "m/s ms-1 meters/second metres/second m/sec"},
    {UNIT_SPEED, "km/h kmh kph"},
    {UNIT_SPEED, "kn kt kts knots"},
    {UNIT_SPEED, "mph"},
    {UNIT_PRESSURE, "hPa mbar mb millibar"},
    {UNIT_PRESSURE, "Pa Pascal"},
    {UNIT_PRESSURE, "kPa"},
    {UNIT_PRESSURE, "bar"},
    {UNIT_PRESSURE, "psi"},
    {UNIT_PRESSURE, "inHg"},
    {UNIT_VOLTAGE, "V Volt Volts"},
    {UNIT_VOLTAGE, "mV millivolts"},
    {UNIT_CURRENT, "A amp amps Ampere"},
    {UNIT_CURRENT, "mA"},
    {UNIT_POWER, "W Watt Watts"},
    {UNIT_POWER, "kW"},
    {UNIT_POWER, "Wh"},
    {UNIT_POWER, "kWh"},
    {UNIT_OTHER, "Hz"},
    {UNIT_OTHER, "W/m2 W/m² Wm-2"},
    {UNIT_OTHER, "m3/s m³/s"},
    {UNIT_OTHER, "µg/m3 µg/m³ μg/m3 μg/m³ ug/m3"},
    {UNIT_OTHER, "µS/cm μS/cm uS/cm"},
    {UNIT_OTHER, "mg/L mg/l"},
    {UNIT_OTHER, "lx lux Lux"},
    {UNIT_SHARE, "ppm"},
    {UNIT_SHARE, "ppb"},
    {UNIT_OTHER, "dB"},
    {UNIT_OTHER, "dBm"},
    {UNIT_OTHER, "kg"},
    {UNIT_DURATION, "s sec seconds"},
    {UNIT_DURATION, "ms"},
};

/* Case matters in one letter, and in the m of "mV" and "MV", but "FT" and "MM" are plain. -1 if it is unknown. */
static int unit_find(struct slice unit) {
    uint8_t spelled[UNIT_SPELLED_BYTES];
    size_t bytes = 0;
    if (unit.bytes == 0 || unit.bytes > sizeof spelled) return -1;
    for (size_t i = 0; i < unit.bytes; i++)
        if (unit.data[i] != ' ' && unit.data[i] != '_' && unit.data[i] != '^') spelled[bytes++] = unit.data[i];
    struct slice wanted = slice_of(spelled, bytes);
    for (size_t i = 0; i < sizeof unit_table / sizeof *unit_table; i++) {
        if (!scan_is(wanted, unit_table[i].spellings)) continue;
        if (bytes > 2 || (bytes == 2 && !scan_is(wanted, "mV mA ms mb"))) return (int)i;
        for (struct slice rest = slice_of_text(unit_table[i].spellings); rest.bytes > 0;)
            if (slice_equal(scan_word(&rest), wanted)) return (int)i;
    }
    return -1;
}

bool unit_is_known(struct slice unit) { return unit_find(unit) >= 0; }

bool unit_same(struct slice a, struct slice b) {
    return slice_equal(a, b) || (unit_is_known(a) && unit_find(a) == unit_find(b));
}

bool unit_is_meant(struct slice word, struct slice wanted) {
    const int found = unit_find(word), other = unit_find(wanted);
    if (found < 0) return false;
    if (word.bytes > UNIT_WORD_BYTES || !scan_only(word, UNIT_LETTERS) || found == other) return true;
    return other >= 0 && unit_table[found].kind != UNIT_OTHER && unit_table[found].kind == unit_table[other].kind;
}

/* Whether a word of a name begins or ends here, as in "temp_f", "TempF" and "Temp°F". */
static bool unit_breaks_at(struct slice name, size_t at) {
    if (at == name.bytes) return true;
    const uint8_t before = name.data[at - 1], after = name.data[at];
    const bool follows_letter = scan_begins(slice_of(&before, 1), UNIT_LETTERS);
    return scan_begins(slice_of(&before, 1), UNIT_BREAKS) || scan_begins(slice_of(&after, 1), UNIT_BREAKS) ||
           (follows_letter && (after >= 0x80 || (before >= 'a' && after >= 'A' && after <= 'Z')));
}

struct slice unit_find_in_name(struct slice name, struct slice wanted) {
    struct slice found = slice_of_text("");
    for (size_t from = 1; from < name.bytes; from++) {
        if (scan_begins(slice_of(name.data + from, 1), UNIT_BREAKS) || !unit_breaks_at(name, from)) continue;
        for (size_t to = num_min_size(name.bytes, from + UNIT_SPELLED_BYTES); to > from; to--) {
            struct slice word = slice_of(name.data + from, to - from);
            if (scan_begins(slice_of(name.data + to - 1, 1), UNIT_BREAKS) || !unit_breaks_at(name, to)) continue;
            if (scan_is(word, "c f")) word = slice_of_text(scan_is(word, "c") ? "C" : "F");
            if (!unit_is_meant(word, wanted)) continue;
            found = word;
            from = to;
            break;
        }
    }
    return found;
}

/* The next character of a unit that tells it from others: "m³/h" and "M^3/H" have the same ones. 0 at its end. */
static int unit_take_character(struct slice *unit) {
    while (scan_prefix(unit, "^") || scan_prefix(unit, " ")) continue;
    if (scan_prefix(unit, "²")) return '2';
    if (scan_prefix(unit, "³")) return '3';
    if (scan_prefix(unit, "hr")) return 'h';
    if (scan_prefix(unit, "sec")) return 's';
    if (unit->bytes == 0) return 0;
    *unit = slice_of(unit->data + 1, unit->bytes - 1);
    return unit->data[-1] | ' ';
}

static bool unit_is_spelled_alike(struct slice a, struct slice b) {
    for (int character; (character = unit_take_character(&a)) == unit_take_character(&b);)
        if (character == 0) return true;
    return false;
}

/* Brackets also hold a place or a statistic. A unit is a ratio, or else has few letters and no other unit beside it. */
struct slice unit_find_foreign(struct slice name, struct slice wanted) {
    struct slice rest = name;
    (void)scan_until(&rest, "([");
    const struct slice word = scan_before(rest, ")]");
    const bool is_short = word.bytes > 1 && word.bytes <= UNIT_WORD_BYTES && scan_only(word, UNIT_LETTERS) &&
                          !scan_is(word, "avg max min raw sum top low out old new lab rh msl") &&
                          unit_find_in_name(name, wanted).bytes == 0;
    const bool is_foreign =
        (is_short || scan_has(word, "/")) && !unit_is_known(word) && !unit_is_spelled_alike(word, wanted);
    return wanted.bytes > 0 && is_foreign ? word : slice_of_text("");
}

/* The same as unit_take_from_name for the full-width brackets of East Asian keyboards. */
static struct slice unit_take_from_wide(struct slice *name) {
    const uint8_t *open = name->bytes > 0 ? memmem(name->data, name->bytes, "（", strlen("（")) : NULL;
    if (open == NULL || open == name->data) return slice_of_text("");
    struct slice unit = slice_of(open, name->bytes - (size_t)(open - name->data));
    if (!scan_prefix(&unit, "（") || !scan_suffix(&unit, "）") || !unit_is_known(unit)) return slice_of_text("");
    *name = scan_trim(slice_of(name->data, (size_t)(open - name->data)));
    return unit;
}

struct slice unit_take_from_name(struct slice *name) {
    struct slice rest = *name;
    struct slice bare = scan_until(&rest, "([");
    struct slice unit = scan_until(&rest, ")]");
    if (bare.bytes == 0 || scan_trim(rest).bytes > 0 || !unit_is_known(unit)) return unit_take_from_wide(name);
    *name = bare;
    return unit;
}

struct slice unit_take_from_value(struct slice *value, struct slice expected) {
    size_t bytes = 0;
    while (bytes < value->bytes && scan_begins(slice_of(value->data + bytes, 1), SCAN_DIGITS "+-.,")) bytes++;
    if (bytes == 0 || bytes == value->bytes) return slice_of_text("");
    struct slice unit = scan_trim(slice_of(value->data + bytes, value->bytes - bytes));
    if (!slice_equal(unit, expected) && !unit_is_known(unit)) return slice_of_text("");
    value->bytes = bytes;
    return unit;
}
