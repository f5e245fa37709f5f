/* Fuzz target: a message of notices that is accepted is written again byte for byte, within its bound. */
#include "fuzz_wire.h"
#include "wire/notice.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct notice taken[MEMBERS_MAX + 1];
    struct slice input = slice_of(data, bytes);
    struct notices notices;
    uint32_t count = 0;
    enum status status = notices_open(input, &notices);
    while (status == STATUS_OK && (status = notices_next(&notices, &taken[count])) == STATUS_OK) count++;
    if (status != STATUS_NOT_FOUND) return 0;
    require(bytes <= NOTICES_BYTES_MAX);
    struct writer writer = writer_for(input.bytes);
    notices_put(&writer, count);
    for (uint32_t i = 0; i < count; i++) notice_put(&writer, &taken[i]);
    require_same(&writer, input);
    return 0;
}
