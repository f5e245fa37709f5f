/* A hierarchical bitset: a set of small numbers, removed in ascending order.
 *
 * The questions that a block touches are marked here and evaluated in creation order, so the order of the items has
 * no effect. It is a 64-ary tree of bits: each operation touches a few words, whatever the size. */
#ifndef MACHINE_BITSET_H
#define MACHINE_BITSET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { BITSET_LEVELS = 4 };

struct bitset {
    /* Bit i of level l + 1 says whether word i of level l holds any bit; the last level is one word. */
    uint64_t *levels[BITSET_LEVELS];
    uint32_t capacity;
};

/* Bytes that bitset_init needs for the numbers 0 .. capacity - 1; capacity is at most 2^24. */
size_t bitset_bytes(uint32_t capacity);
/* The empty set. `memory` must be zeroed, aligned to 8, and outlive it. */
void bitset_init(struct bitset *bitset, void *memory, uint32_t capacity);
void bitset_set(struct bitset *bitset, uint32_t number);
/* Takes the smallest number out; false when the set is empty. */
bool bitset_take(struct bitset *bitset, uint32_t *ret_number);

#endif
