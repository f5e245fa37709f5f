/* Nearly all entries of a block list are single IPv4 addresses, for which the two nodes of a subject tree (subject/tree.h) take five
 * times as much as the value. So the tree can **pack** them into sorted arrays, one for each /14. Private to the tree.
 *
 * Records are borrowed until the next put or remove. NULL is an empty set for all but put and remove. */
#ifndef SUBJECT_PACKED_H
#define SUBJECT_PACKED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* In one array, which bounds the work of a change. */
enum { PACKED_NEIGHBOURS_MAX = 512 };

struct packed_record {
    uint64_t due_us;
    uint64_t address;
    uint8_t value[];
};

struct packed_set;
struct packed_set *packed_new(size_t value_bytes);
void packed_free(struct packed_set *set);

/* The address is not there yet. False if it has too many neighbours. */
bool packed_put(struct packed_set *set, uint32_t address, uint64_t due_us, const void *value);
void packed_remove(struct packed_set *set, struct packed_record *record);
/* Makes the addresses from `first` to `last` due at once. */
void packed_wake(struct packed_set *set, uint32_t first, uint32_t last);

/* NULL if it is not there. */
struct packed_record *packed_find(const struct packed_set *set, uint32_t address);
/* The lowest from `first` to `last`, or NULL. */
struct packed_record *packed_next(const struct packed_set *set, uint64_t first, uint32_t last);
/* UINT64_MAX: never. */
uint64_t packed_soonest_us(const struct packed_set *set);
/* The lowest that is due by then, or NULL. */
struct packed_record *packed_due(const struct packed_set *set, uint64_t now_us);

#endif
