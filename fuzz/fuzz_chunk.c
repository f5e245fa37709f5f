/* Fuzz target: a chunk of the index's runs. The entries that are taken from it give the same bytes again. */
#include "index/chunk.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct chunk given = {.bytes = bytes}, again = {.bytes = 0};
    struct chunk_entry entry;
    if (bytes == 0 || bytes > CHUNK_BYTES_MAX) return 0;
    memcpy(given.data, data, bytes);
    while (chunk_take(&given, &entry) == STATUS_OK) require(chunk_add(&again, &entry));
    require(slice_equal(slice_of(again.data, again.bytes), slice_of(data, given.taken)));
    return 0;
}
