/* Fuzz target: a delta whose form is accepted is written again byte for byte, and is never read as a certificate. */
#include "fuzz_wire.h"
#include "wire/lists/delta.h"

static void fuzz_delta_write_again(const struct delta *delta, struct slice input) {
    struct writer writer = writer_for(input.bytes);
    uint32_t count = 0;
    delta_put_head(&writer, delta->since);
    for (struct slice rest = delta->changes; rest.bytes > 0; count++) {
        struct delta_change change;
        require(delta_next_change(&rest, &change) == STATUS_OK);
        if (change.text.bytes > 0)
            certificate_put_entry(&writer, &change.entry);
        else
            delta_put_gone(&writer, change.subject);
    }
    writer_put(&writer, delta->certificate.data, delta->certificate.bytes);
    require(count == delta->changes_count);
    require_same(&writer, input);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    const struct slice input = slice_of(data, bytes);
    struct certificate certificate;
    struct delta delta;
    uint8_t *scratch = malloc(bytes + 1);
    if (scratch == NULL) abort();
    if (delta_read(input, scratch, bytes, &delta) == STATUS_OK) {
        require(delta_is_named(input) && certificate_read(input, scratch, bytes, &certificate) != STATUS_OK);
        fuzz_delta_write_again(&delta, input);
    }
    free(scratch);
    return 0;
}
