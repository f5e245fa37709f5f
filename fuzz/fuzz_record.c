/* Fuzz target: a belief, state or topic record, or a list's entry, that is accepted is written again byte for byte. */
#include "../tests/unit/engine/wire/sample.h"
#include "fuzz_wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct writer writer = writer_for(bytes);
    if (sample_rewrite_growing(slice_of(data, bytes), &writer) == STATUS_OK)
        require_same(&writer, slice_of(data, bytes));
    else
        free(writer.data);
    return 0;
}
