/* The genesis in the public library (credimus/verify.h). */
#include "credimus/verify.h"
#include "wire/genesis_text.h"

int credimus_genesis_read(const char *json, size_t json_size, uint8_t *genesis, size_t capacity,
                          size_t *genesis_size) {
    struct genesis_fault fault;
    struct writer writer = writer_of(genesis, capacity);
    struct genesis read;
    enum status status = genesis_text_read(slice_of(json, json_size), &read, &fault);
    if (status != STATUS_OK) return (int)status;
    genesis_put(&writer, &read);
    status = writer_status(&writer);
    if (status == STATUS_OK) *genesis_size = writer.bytes;
    return (int)status;
}

int credimus_chain(const uint8_t *genesis, size_t genesis_size, uint8_t chain[HASH_BYTES]) {
    struct genesis read;
    struct hash hash;
    enum status status = genesis_read(slice_of(genesis, genesis_size), &read);
    if (status != STATUS_OK) return (int)status;
    genesis_chain(&read, &hash);
    memcpy(chain, hash.bytes, HASH_BYTES);
    return (int)STATUS_OK;
}
