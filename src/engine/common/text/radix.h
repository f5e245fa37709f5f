/* Sorting texts by comparison follows two pointers at every step. This **radix sort** reads eight bytes of each text at a time, orders
 * those as numbers, and reads on only where they tie. */
#ifndef TEXT_RADIX_H
#define TEXT_RADIX_H

#include <stddef.h>

/* Sorts elements that each begin with a pointer to their text, in the order of strcmp. Equal ones keep their order. The stack grows
 * with an eighth of the longest text. */
void radix_sort_texts(void *array, size_t count, size_t each);

#endif
