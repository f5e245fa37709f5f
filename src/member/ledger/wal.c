#include "ledger/wal.h"

#include <string.h>

#include "base/bytes.h"

enum {
    MAGIC = 0x377f0682, /* the last bit: big-endian words */
    VERSION = 3007000,
    PAGE_BYTES_MIN = 512,
};

static uint32_t big_endian(const uint8_t *at) {
    return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

static uint32_t little_endian(const uint8_t *at) {
    return (uint32_t)at[3] << 24 | (uint32_t)at[2] << 16 | (uint32_t)at[1] << 8 | at[0];
}

/* `bytes` is a multiple of 8. */
static void wal_add_to_checksum(const struct wal *wal, const uint8_t *data, size_t bytes, uint32_t sums[2]) {
    for (size_t i = 0; i < bytes; i += 8) {
        sums[0] += (wal->is_big_endian ? big_endian(data + i) : little_endian(data + i)) + sums[1];
        sums[1] += (wal->is_big_endian ? big_endian(data + i + 4) : little_endian(data + i + 4)) + sums[0];
    }
}

static bool has_sums(const uint8_t *at, const uint32_t sums[2]) {
    return big_endian(at) == sums[0] && big_endian(at + 4) == sums[1];
}

enum status wal_begin(struct wal *wal, const uint8_t header[WAL_HEADER_BYTES]) {
    uint32_t magic = big_endian(header), page_bytes = big_endian(header + 8);
    *wal = (struct wal){.is_big_endian = (magic & 1) != 0};
    wal_add_to_checksum(wal, header, WAL_HEADER_BYTES - 8, wal->sums);
    bool is_power = page_bytes != 0 && (page_bytes & (page_bytes - 1)) == 0;
    bool fits = (magic & ~UINT32_C(1)) == MAGIC && big_endian(header + 4) == VERSION && is_power &&
                page_bytes >= PAGE_BYTES_MIN && page_bytes <= WAL_PAGE_BYTES_MAX &&
                has_sums(header + WAL_HEADER_BYTES - 8, wal->sums);
    if (!fits) return STATUS_CORRUPT;
    wal->frame_bytes = WAL_FRAME_HEADER_BYTES + page_bytes;
    memcpy(wal->salts, header + 16, sizeof wal->salts);
    return STATUS_OK;
}

uint32_t wal_page(const uint8_t *frame) { return big_endian(frame); }

uint32_t wal_size(const uint8_t *frame) { return big_endian(frame + 4); }

/* Layout: page number, database size if a commit or else 0, salts, checksums, page. All but salts and checksums is
 * summed. */
static void wal_sum_frame(const struct wal *wal, const uint8_t *frame, uint32_t ret_sums[2]) {
    uint32_t sums[2] = {wal->sums[0], wal->sums[1]};
    wal_add_to_checksum(wal, frame, 8, sums);
    wal_add_to_checksum(wal, frame + WAL_FRAME_HEADER_BYTES, wal->frame_bytes - WAL_FRAME_HEADER_BYTES, sums);
    memcpy(ret_sums, sums, sizeof sums);
}

void wal_frame(struct wal *wal, const uint8_t *frame) {
    uint32_t sums[2];
    wal_sum_frame(wal, frame, sums);
    bool is_whole =
        wal_page(frame) != 0 && memcmp(frame + 8, wal->salts, sizeof wal->salts) == 0 && has_sums(frame + 16, sums);
    wal->has_stopped |= !is_whole;
    wal->is_damaged |= wal->has_stopped && is_whole && wal->after_end;
    wal->after_end = is_whole && wal_size(frame) != 0;
    wal->frames += 1;
    if (wal->after_end && !wal->has_stopped) wal->taken = wal->frames;
    /* Chain from the stored checksum, so frames after a damaged one can be checked. */
    wal->sums[0] = big_endian(frame + 16);
    wal->sums[1] = big_endian(frame + 20);
}

void wal_append(struct wal *wal, uint32_t page, uint32_t size, uint8_t *frame) {
    struct writer writer = writer_of(frame, WAL_FRAME_HEADER_BYTES);
    uint32_t sums[2];
    writer_put_u32(&writer, page);
    writer_put_u32(&writer, size);
    writer_put(&writer, wal->salts, sizeof wal->salts);
    wal_sum_frame(wal, frame, sums);
    writer_put_u32(&writer, sums[0]);
    writer_put_u32(&writer, sums[1]);
    wal_frame(wal, frame);
}
