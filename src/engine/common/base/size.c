#include "base/size.h"

#include "base/decimal.h"

/* Takes the unit, and a blank before it, off the end. */
static uint64_t size_take_unit(struct slice *text) {
    static const struct {
        char name[4];
        uint64_t bytes;
    } units[] = {{"kB", 1000},      {"MB", 1000000},   {"GB", 1000000000}, {"TB", UINT64_C(1000000000000)},
                 {"KiB", 1u << 10}, {"MiB", 1u << 20}, {"GiB", 1u << 30},  {"TiB", UINT64_C(1) << 40}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        struct slice name = slice_of_text(units[i].name);
        if (text->bytes <= name.bytes ||
            !slice_equal(slice_of(text->data + text->bytes - name.bytes, name.bytes), name))
            continue;
        text->bytes -= name.bytes;
        text->bytes -= text->data[text->bytes - 1] == ' ';
        return units[i].bytes;
    }
    return 1;
}

enum status size_parse(struct slice text, uint64_t *ret_bytes) {
    uint64_t unit = size_take_unit(&text);
    int64_t number;
    TRY(decimal_parse(text, unit > 1 ? 3 : 0, &number));
    if (number < 0) return STATUS_NOT_A_NUMBER;
    uint128 bytes = unit > 1 ? (uint128)number * unit / 1000 : (uint128)number;
    if (bytes > INT64_MAX) return STATUS_OVERFLOW;
    *ret_bytes = (uint64_t)bytes;
    return STATUS_OK;
}
