/* Fuzz target: tables of predictions mean the same with and without the short path. Two bytes choose options and the size of pieces. */
#include "../tests/unit/labels/jury/both_paths.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (bytes > 2)
        require(both_compare(slice_of(data + 2, bytes - 2), data[0], 8 + (size_t)data[1] * data[1] / 8).agrees);
    return 0;
}
