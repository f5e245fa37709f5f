#include "wire/about.h"

#include "base/decimal.h"
#include "codec/cbor.h"
#include "wire/field.h"

enum status about_valid(const struct about *about) {
    if (about->subject.bytes > 0 && !field_text_valid(about->subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (about->unit.bytes > 0 && !field_text_valid(about->unit, UNIT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (!about->is_number && (about->unit.bytes > 0 || about->decimals > 0)) return STATUS_BAD_VALUE;
    return about->decimals <= DECIMALS_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

void about_put_measure(struct writer *writer, const struct about *about) {
    field_put_optional_text(writer, about->unit);
    cbor_put_uint(writer, about->decimals);
}

enum status about_take_measure(struct reader *reader, struct about *about) {
    about->is_number = true;
    TRY(field_take_optional_text(reader, &about->unit));
    return field_take_u32(reader, DECIMALS_MAX, &about->decimals);
}

void about_put_value(struct writer *writer, const struct about *about, int64_t value) {
    decimal_put_full(writer, value, about->decimals);
}
