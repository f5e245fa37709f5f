#include "ledger/witness.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "crypto/sha256.h"
#include "home/config.h"
#include "home/keys.h"

#define TAG "credimus/witness/1"

enum {
    TAG_BYTES = sizeof TAG - 1,
    RECORD_BYTES = TAG_BYTES + HASH_BYTES + KEY_BYTES + 8 + 8 + 8 + 4 + 8 + 8 + HASH_BYTES,
    WITNESS_PLACES = 2,
    PLACE_BYTES = 4096, /* a page each, so one can be updated during the other's writeback */
};
_Static_assert(RECORD_BYTES <= 512, "a disk writes a sector as a whole");

static void witness_put_record(struct writer *writer, const struct witness_record *record) {
    struct hash sum;
    writer_put(writer, TAG, TAG_BYTES);
    writer_put(writer, record->chain.bytes, HASH_BYTES);
    writer_put(writer, record->key, KEY_BYTES);
    writer_put_u64(writer, record->count);
    writer_put_u64(writer, record->reach.epoch);
    writer_put_u64(writer, record->reach.view);
    writer_put_u32(writer, record->reach.votes);
    writer_put_u64(writer, record->reach.seq);
    writer_put_u64(writer, record->reach.height);
    sha256_of(writer_slice(writer), &sum);
    writer_put(writer, sum.bytes, HASH_BYTES);
    CHECK(writer_status(writer) == STATUS_OK);
}

static enum status witness_take_record(const uint8_t bytes[RECORD_BYTES], struct witness_record *ret_record) {
    struct reader reader = reader_of(slice_of(bytes, RECORD_BYTES));
    struct slice tag, chain, key, kept;
    struct witness_record record;
    struct hash sum;
    sha256_of(slice_of(bytes, RECORD_BYTES - HASH_BYTES), &sum);
    TRY(reader_take(&reader, TAG_BYTES, &tag));
    TRY(reader_take(&reader, HASH_BYTES, &chain));
    TRY(reader_take(&reader, KEY_BYTES, &key));
    TRY(reader_u64(&reader, &record.count));
    TRY(reader_u64(&reader, &record.reach.epoch));
    TRY(reader_u64(&reader, &record.reach.view));
    TRY(reader_u32(&reader, &record.reach.votes));
    TRY(reader_u64(&reader, &record.reach.seq));
    TRY(reader_u64(&reader, &record.reach.height));
    TRY(reader_take(&reader, HASH_BYTES, &kept));
    bool is_one = slice_equal(tag, slice_of(TAG, TAG_BYTES)) && slice_equal(kept, slice_of(sum.bytes, HASH_BYTES));
    if (!is_one) return STATUS_CORRUPT;
    memcpy(record.chain.bytes, chain.data, HASH_BYTES);
    memcpy(record.key, key.data, KEY_BYTES);
    *ret_record = record;
    return STATUS_OK;
}

enum status witness_read(const char *directory, struct witness_record *ret_record) {
    uint8_t bytes[WITNESS_PLACES * PLACE_BYTES];
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    int file;
    bool is_found = false;
    TRY(config_path(directory, WITNESS_FILE, path, sizeof path));
    enum status status = file_open(path, false, &file, &detail);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? status : STATUS_CORRUPT;
    (void)posix_fadvise(file, 0, 0, POSIX_FADV_RANDOM); /* reading ahead could put both slots into one folio */
    const ssize_t got = pread(file, bytes, sizeof bytes, 0);
    (void)close(file);
    for (size_t i = 0; i < WITNESS_PLACES; i++) {
        struct witness_record record;
        if (got < (ssize_t)(i * PLACE_BYTES + RECORD_BYTES) ||
            witness_take_record(bytes + i * PLACE_BYTES, &record) != STATUS_OK)
            continue;
        if (!is_found || record.count > ret_record->count) *ret_record = record;
        is_found = true;
    }
    return is_found ? STATUS_OK : STATUS_CORRUPT;
}

/* The new file has its full size from the start. */
static enum status witness_replace_file(const char *path, const struct witness_record *record) {
    uint8_t bytes[WITNESS_PLACES * PLACE_BYTES] = {0};
    struct config_detail detail;
    struct writer writer = writer_of(bytes + record->count % WITNESS_PLACES * PLACE_BYTES, RECORD_BYTES);
    witness_put_record(&writer, record);
    return file_replace(path, 0600, slice_of(bytes, sizeof bytes), &detail);
}

/* Linux caches a file in folios as large as the write that first fills them, and writes back whole folios. So the new file leaves the cache,
 * and each slot comes back alone. */
enum status witness_open(const char *directory, const struct witness_record *record, struct witness *ret_witness) {
    char path[CONFIG_PATH_BYTES];
    struct witness witness = {.last = *record, .place = (record->count + 1) % WITNESS_PLACES};
    TRY(config_path(directory, WITNESS_FILE, path, sizeof path));
    enum status status = witness_replace_file(path, record);
    witness.file = open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
    (void)posix_fadvise(witness.file, 0, 0, POSIX_FADV_DONTNEED);
    *ret_witness = witness;
    return witness.file < 0 ? STATUS_IO : status;
}

/* A failure just leaves an older witness, which is still true; the commit will detect a failing disk. */
static bool write_place(const struct witness *witness) {
    uint8_t bytes[RECORD_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    witness_put_record(&writer, &witness->last);
    return pwrite(witness->file, bytes, sizeof bytes, (off_t)witness->place * PLACE_BYTES) == (ssize_t)sizeof bytes;
}

bool witness_note(struct witness *witness, const uint8_t key[KEY_BYTES], const struct ledger_reach *reach) {
    struct witness_record *last = &witness->last;
    if (witness->file < 0) return false;
    if (memcmp(last->key, key, KEY_BYTES) == 0 && ledger_reach_equal(&last->reach, reach)) return false;
    memcpy(last->key, key, KEY_BYTES);
    last->reach = *reach;
    last->count += 1;
    return write_place(witness);
}

void witness_write_back(struct witness *witness) {
    (void)sync_file_range(witness->file, (off_t)witness->place * PLACE_BYTES, PLACE_BYTES, SYNC_FILE_RANGE_WRITE);
    witness->place = (witness->place + 1) % WITNESS_PLACES;
}

void witness_close(struct witness *witness) {
    if (witness->file < 0) return;
    (void)fdatasync(witness->file);
    (void)close(witness->file);
    witness->file = -1;
}
