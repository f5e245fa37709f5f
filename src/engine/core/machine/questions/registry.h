/* The registry of asked questions. It finds them by id, by due time, by whether the current block touched them, and by
 * their leaf in the questions tree. They stand in creation order, except that the last one takes the index of one that
 * is forgotten.
 *
 * Invariant: leaf i of the tree is the hash of the record of entry i, except for entries that are marked as touched.
 */
#ifndef MACHINE_REGISTRY_H
#define MACHINE_REGISTRY_H

#include "base/arena.h"
#include "base/probe.h"
#include "crypto/merkle_tree.h"
#include "machine/bitset.h"
#include "machine/questions/due.h"
#include "machine/questions/question_entry.h"

/* Questions at a time: the index stays within 32 bits and the trees within memory. More belong in a topic. */
#define QUESTIONS_MAX (1u << 20)

struct registry {
    struct question_entry *entries;
    uint32_t count;
    uint32_t capacity;
    uint32_t standing; /* of the entries */
    uint32_t recent;   /* an index that is tried first, since reports come in runs; any value will do */
    /* A slot has a keyed hash in its upper half, and the index plus 1. */
    struct probe_table ids;
    struct probe_table rounds; /* open later rounds, by the id of their first; execution never reads it */
    struct hash key;           /* of this and the questions' tables; no part of the state */
    struct due due;
    struct bitset touched;
    struct merkle_tree tree;
    uint64_t *numbers; /* by entry, as in struct machine_question */
    uint64_t next_number;
};

/* Arena bytes that registry_init needs. `capacity` is 1 .. QUESTIONS_MAX. */
size_t registry_bytes(uint32_t capacity);
/* The arena must be zeroed and large enough (checked). */
void registry_init(struct registry *registry, struct arena *arena, uint32_t capacity);
/* Moves to such an arena, between blocks. O(questions). */
void registry_move(struct registry *registry, struct arena *arena, uint32_t capacity);

/* False when there is no such question. */
bool registry_find(const struct registry *registry, const struct question_id *id, uint32_t *ret_index);
/* An open question that differs from that one only by a later round. */
bool registry_find_round(const struct registry *registry, const struct question_id *first, uint32_t *ret_index);
/* Adds an entry whose id is not there, marked as touched. There must be room (checked): see registry_is_full. */
void registry_add(struct registry *registry, const struct question_entry *entry);
static inline bool registry_is_full(const struct registry *registry) { return registry->count == registry->capacity; }

/* The last entry takes its index. None may be marked as touched. */
void registry_remove(struct registry *registry, uint32_t index);
/* Removes the entries for which `release` returns true. The others move up, and are marked as touched. */
void registry_sift(struct registry *registry, bool (*release)(void *context, uint32_t index), void *context);

/* Marks the entries that are due by `now_us`, the earliest first, but at most `most` of them. */
void registry_touch_due(struct registry *registry, uint64_t now_us, uint32_t most);
/* Updates the due time of an entry. */
void registry_schedule(struct registry *registry, uint32_t index);
/* Updates that and the leaf of a settled entry. */
void registry_update(struct registry *registry, uint32_t index);

#endif
