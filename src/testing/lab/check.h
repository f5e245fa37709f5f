/* Measures the guarantees under attack and compares each with its bound (docs/trust/evaluation.md, "Asked questions"). */
#ifndef LAB_CHECK_H
#define LAB_CHECK_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Prints one line per bound and returns how many are violated. Takes seconds, or minutes if `is_full`. The optional
 * `at` is called with each bound's name, then with NULL before its line is printed. */
uint32_t check_run(FILE *out, bool is_full, void (*at)(void *context, const char *what), void *context);

/* How many bounds there are. */
uint32_t check_count(void);

#endif
