/* Fuzz target: a write-ahead log in which some frames are whole and some are not is judged by exactly that, and no bytes at all are too
 * much for the reader. Of the input, a byte each makes a frame: whole or broken, the end of a transaction or not. */
#include "fuzz_wire.h"
#include "ledger/wal.h"

enum { PAGE_BYTES = 512, FRAME_BYTES = WAL_FRAME_HEADER_BYTES + PAGE_BYTES };
enum { IS_WHOLE = 1, IS_END = 2, IS_OLD = 4 };

struct fuzz_wal_sums {
    uint32_t a, b;
};

static void put_word(uint8_t *at, uint32_t word) {
    for (int i = 0; i < 4; i++) at[i] = (uint8_t)(word >> (24 - 8 * i));
}

/* Words as this writer has them are big-endian. */
static struct fuzz_wal_sums fuzz_wal_sum_of(struct fuzz_wal_sums sums, const uint8_t *data, size_t bytes) {
    for (size_t i = 0; i < bytes; i += 4) {
        uint32_t word = 0;
        for (size_t j = 0; j < 4; j++) word = word << 8 | data[i + j];
        if (i % 8 == 0) {
            sums.a += word + sums.b;
        } else {
            sums.b += word + sums.a;
        }
    }
    return sums;
}

static struct fuzz_wal_sums fuzz_wal_put_header(uint8_t header[WAL_HEADER_BYTES]) {
    memset(header, 0, WAL_HEADER_BYTES);
    put_word(header, 0x377f0683);
    put_word(header + 4, 3007000);
    put_word(header + 8, PAGE_BYTES);
    put_word(header + 16, 77);
    put_word(header + 20, 99);
    struct fuzz_wal_sums sums = fuzz_wal_sum_of((struct fuzz_wal_sums){0, 0}, header, 24);
    put_word(header + 24, sums.a);
    put_word(header + 28, sums.b);
    return sums;
}

/* Goes on from the frame before, as it is in the file. A frame of an older log has other salts. */
static struct fuzz_wal_sums put_frame(uint8_t frame[FRAME_BYTES], uint8_t kind, struct fuzz_wal_sums before) {
    memset(frame, kind, FRAME_BYTES);
    put_word(frame, 1 + kind);
    put_word(frame + 4, (kind & IS_END) != 0 ? 5 : 0);
    put_word(frame + 8, (kind & IS_OLD) != 0 ? 76 : 77);
    put_word(frame + 12, 99);
    struct fuzz_wal_sums sums =
        fuzz_wal_sum_of(fuzz_wal_sum_of(before, frame, 8), frame + WAL_FRAME_HEADER_BYTES, PAGE_BYTES);
    if ((kind & IS_WHOLE) == 0) sums.a ^= 1u << kind % 32;
    put_word(frame + 16, sums.a);
    put_word(frame + 20, sums.b);
    return sums;
}

static void judge_made(const uint8_t *kinds, size_t count) {
    uint8_t header[WAL_HEADER_BYTES], frame[FRAME_BYTES];
    struct wal wal;
    struct fuzz_wal_sums sums = fuzz_wal_put_header(header);
    require(wal_begin(&wal, header) == STATUS_OK && wal.frame_bytes == FRAME_BYTES);
    uint64_t taken = 0;
    bool has_stopped = false, is_damaged = false, after_end = false;
    for (size_t i = 0; i < count; i++) {
        bool is_whole = (kinds[i] & (IS_WHOLE | IS_OLD)) == IS_WHOLE;
        has_stopped = has_stopped || !is_whole;
        if (has_stopped && is_whole && after_end) is_damaged = true;
        after_end = is_whole && (kinds[i] & IS_END) != 0;
        if (after_end && !has_stopped) taken = i + 1;
        sums = put_frame(frame, kinds[i], sums);
        wal_frame(&wal, frame);
        require(wal.frames == i + 1 && wal.taken == taken && wal.is_damaged == is_damaged);
    }
}

static void judge_raw(const uint8_t *data, size_t bytes) {
    struct wal wal;
    if (bytes < WAL_HEADER_BYTES || wal_begin(&wal, data) != STATUS_OK) return;
    require(wal.frame_bytes <= WAL_FRAME_BYTES_MAX);
    for (size_t at = WAL_HEADER_BYTES; bytes - at >= wal.frame_bytes; at += wal.frame_bytes)
        wal_frame(&wal, data + at);
    require(wal.taken <= wal.frames && (wal.has_stopped || !wal.is_damaged));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    judge_made(data, bytes < 256 ? bytes : 256);
    judge_raw(data, bytes);
    return 0;
}
