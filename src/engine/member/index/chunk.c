#include "index/chunk.h"

#include "base/check.h"
#include "codec/cbor.h"

bool chunk_add(struct chunk *chunk, const struct chunk_entry *entry) {
    const struct chunk_key *key = &entry->key;
    struct writer writer = writer_of(chunk->data + chunk->bytes, CHUNK_BYTES_MAX - chunk->bytes);
    CHECK(chunk->bytes == 0 || chunk_key_precedes(&chunk->key, key));
    CHECK(key->part >= 0 && key->step >= 0 && key->step < INT64_MAX && entry->value.bytes <= CHUNK_VALUE_BYTES_MAX);
    cbor_put_uint(&writer, (uint64_t)key->number - (chunk->bytes > 0 ? (uint64_t)chunk->key.number : 0));
    cbor_put_uint(&writer, (uint64_t)key->part);
    cbor_put_uint(&writer, (uint64_t)key->step);
    cbor_put_bytes(&writer, entry->value);
    if (writer.overflowed) return false;
    chunk->bytes += writer.bytes;
    chunk->key = *key;
    return true;
}

enum status chunk_take(struct chunk *chunk, struct chunk_entry *ret_entry) {
    struct reader reader = reader_of(slice_of(chunk->data + chunk->taken, chunk->bytes - chunk->taken));
    uint64_t distance, part, step;
    struct slice value;
    if (reader.bytes == 0) return STATUS_NOT_FOUND;
    TRY(cbor_take_uint(&reader, &distance));
    TRY(cbor_take_uint_max(&reader, INT64_MAX, &part));
    TRY(cbor_take_uint_max(&reader, INT64_MAX - 1, &step));
    TRY(cbor_take_bytes(&reader, &value));
    uint64_t number = distance + (chunk->taken > 0 ? (uint64_t)chunk->key.number : 0);
    const struct chunk_key key = {(int64_t)number, (int64_t)part, (int64_t)step};
    if (value.bytes > CHUNK_VALUE_BYTES_MAX) return STATUS_TOO_LARGE;
    if (chunk->taken > 0 && !chunk_key_precedes(&chunk->key, &key)) return STATUS_NOT_CANONICAL;
    chunk->taken = chunk->bytes - reader.bytes;
    chunk->key = key;
    *ret_entry = (struct chunk_entry){key, value};
    return STATUS_OK;
}
