/* Sizes as operators write them. */
#ifndef BASE_SIZE_H
#define BASE_SIZE_H

#include "base/bytes.h"
#include "base/status.h"

/* A whole number of bytes, or a number with kB, MB, GB or TB (powers of 1000) or KiB, MiB, GiB or TiB (powers of 1024),
 * such as "1.5GiB" or "20 GB". Fractions of a byte are dropped. STATUS_NOT_A_NUMBER, STATUS_OVERFLOW, STATUS_TOO_FINE. */
enum status size_parse(struct slice text, uint64_t *ret_bytes) MUST_USE;

#endif
