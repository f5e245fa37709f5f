/* Fuzz target: whatever is read as the writes of a record of the redo log is written as the same bytes again. */
#include <stdlib.h>

#include "fuzz_wire.h"
#include "ledger/redo_record.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    uint8_t *again = malloc(bytes + 1);
    require(again != NULL);
    struct reader reader = reader_of(slice_of(data, bytes));
    struct writer writer = writer_of(again, bytes);
    for (struct write write; redo_write_take(&reader, &write) == STATUS_OK;) {
        require(redo_write_put(&writer, &write) && writer_status(&writer) == STATUS_OK);
        require(slice_equal(writer_slice(&writer), slice_of(data, bytes - reader.bytes)));
    }
    free(again);
    return 0;
}
