#include "wire/questions/period.h"

#include "base/check.h"
#include "codec/rfc3339.h"
#include "wire/field.h"

/* 10000-01-01T00:00:00Z, whose spelling is longer. */
#define PERIOD_END_OF_TIME_US (UINT64_C(253402300800) * 1000000)

enum status period_start_of(struct period period, uint64_t time_us, uint64_t *ret_start_us) {
    const uint64_t offset_us = period.offset_s * UINT64_C(1000000);
    CHECK(period.length_s > 0);
    if (time_us < offset_us || time_us >= PERIOD_END_OF_TIME_US) return STATUS_BAD_VALUE;
    *ret_start_us = time_us - (time_us - offset_us) % period_length_us(period);
    return STATUS_OK;
}

bool period_asset_valid(struct slice asset) {
    return asset.bytes == 0 || field_text_valid(asset, PERIOD_ASSET_BYTES_MAX);
}

void period_subject_put(struct writer *writer, struct slice asset, uint64_t start_us) {
    char time[RFC3339_BYTES];
    writer_put(writer, asset.data, asset.bytes);
    if (asset.bytes > 0) writer_put_u8(writer, '/');
    writer_put_text(writer, rfc3339_put(start_us, RFC3339_SECONDS, time));
}

enum status period_subject_split(struct slice subject, struct slice *ret_asset, uint64_t *ret_start_us) {
    if (subject.bytes < PERIOD_TIME_BYTES) return STATUS_BAD_FORMAT;
    const size_t time_at = subject.bytes - PERIOD_TIME_BYTES;
    if (time_at > 0 && (time_at == 1 || subject.data[time_at - 1] != '/')) return STATUS_BAD_FORMAT;
    /* At this length, a strict time has one spelling. */
    if (rfc3339_read_strict(slice_of(subject.data + time_at, PERIOD_TIME_BYTES), ret_start_us) != STATUS_OK)
        return STATUS_BAD_FORMAT;
    *ret_asset = slice_of(subject.data, time_at > 0 ? time_at - 1 : 0);
    return STATUS_OK;
}

enum status period_subject_read(struct period period, struct slice subject, struct slice *ret_asset,
                                uint64_t *ret_start_us) {
    struct slice asset;
    uint64_t time_us, start_us;
    TRY(period_subject_split(subject, &asset, &time_us));
    if (period_start_of(period, time_us, &start_us) != STATUS_OK || start_us != time_us) return STATUS_BAD_FORMAT;
    *ret_asset = asset;
    *ret_start_us = start_us;
    return STATUS_OK;
}
