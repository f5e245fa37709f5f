/* Fuzz target: the keys of two subjects, which a newline parts, obey the laws of tests/unit/engine/wire/cover_oracle.c. */
#include <stdio.h>

#include "../tests/unit/engine/wire/cover_oracle.h"
#include "fuzz_wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    size_t at = 0;
    while (at < bytes && data[at] != '\n') at++;
    const struct slice first = slice_of(data, at),
                       second = at < bytes ? slice_of(data + at + 1, bytes - at - 1) : first;
    const char *broken = cover_oracle_check(first, second);
    if (broken != NULL) (void)puts(broken);
    require(broken == NULL);
    return 0;
}
