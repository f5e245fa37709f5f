/* Units (reader/field/unit.h). */
#include "reader/field/unit.h"

#include "text/scan.h"

enum { UNIT_SPELLED_BYTES = 32 };

/* Without blanks, underscores and carets. "\260" alone is the degree of Latin-1. */
static const char *const unit_spellings[] = {
    "°C ºC \260C ℃ C Cel degC degreesC Celsius degreeCelsius degreesCelsius *C",
    "°F ºF \260F ℉ F degF degreesF Fahrenheit degreesFahrenheit *F",
    "K Kelvin degK",
    "% %RH percent pct",
    "° \260 deg degree degrees",
    "m M meter meters metre metres",
    "cm centimeters centimetres",
    "mm millimeters millimetres",
    "km kilometers kilometres",
    "ft foot feet",
    "in inch inches",
    "m/s ms-1 meters/second metres/second m/sec",
    "km/h kmh kph",
    "kn kt kts knots",
    "mph",
    "hPa mbar mb millibar",
    "Pa Pascal",
    "kPa",
    "bar",
    "psi",
    "inHg",
    "V Volt Volts",
    "mV millivolts",
    "A amp amps Ampere",
    "mA",
    "W Watt Watts",
    "kW",
    "Wh",
    "kWh",
    "Hz",
    "W/m2 W/m² Wm-2",
    "m3/s m³/s",
    "µg/m3 µg/m³ μg/m3 μg/m³ ug/m3",
    "µS/cm μS/cm uS/cm",
    "mg/L mg/l",
    "lx lux Lux",
    "ppm",
    "ppb",
    "dB",
    "dBm",
    "kg",
    "s sec seconds",
    "ms",
};

/* Case matters in one letter, and in the m of "mV" and "MV", but "FT" and "MM" are plain. -1 if it is unknown. */
static int unit_find(struct slice unit) {
    uint8_t spelled[UNIT_SPELLED_BYTES];
    size_t bytes = 0;
    if (unit.bytes == 0 || unit.bytes > sizeof spelled) return -1;
    for (size_t i = 0; i < unit.bytes; i++)
        if (unit.data[i] != ' ' && unit.data[i] != '_' && unit.data[i] != '^') spelled[bytes++] = unit.data[i];
    struct slice wanted = slice_of(spelled, bytes);
    for (size_t i = 0; i < sizeof unit_spellings / sizeof unit_spellings[0]; i++) {
        if (!scan_is(wanted, unit_spellings[i])) continue;
        if (bytes > 2 || (bytes == 2 && !scan_is(wanted, "mV mA ms mb"))) return (int)i;
        for (struct slice rest = slice_of_text(unit_spellings[i]); rest.bytes > 0;)
            if (slice_equal(scan_word(&rest), wanted)) return (int)i;
    }
    return -1;
}

bool unit_is_known(struct slice unit) { return unit_find(unit) >= 0; }

bool unit_same(struct slice a, struct slice b) {
    return slice_equal(a, b) || (unit_is_known(a) && unit_find(a) == unit_find(b));
}

struct slice unit_take_from_name(struct slice *name) {
    struct slice rest = *name;
    struct slice bare = scan_until(&rest, "([");
    struct slice unit = scan_until(&rest, ")]");
    if (bare.bytes == 0 || scan_trim(rest).bytes > 0 || !unit_is_known(unit)) return slice_of_text("");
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
