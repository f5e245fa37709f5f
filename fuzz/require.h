/* The fuzz targets' assertion: the abort makes libFuzzer save the input. */
#ifndef FUZZ_REQUIRE_H
#define FUZZ_REQUIRE_H

#include <stdbool.h>
#include <stdlib.h>

static inline void require(bool condition) {
    if (!condition) abort();
}

#endif
