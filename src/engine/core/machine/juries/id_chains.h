/* A hash index over question ids that their owner stores and numbers. It is no part of the state, so its order must decide nothing. */
#ifndef MACHINE_ID_CHAINS_H
#define MACHINE_ID_CHAINS_H

#include "base/arena.h"
#include "base/num.h"
#include "wire/item.h"

/* A link is an id's number plus one, or 0. */
struct id_chains {
    uint32_t *older; /* by number: a link to the next in its chain */
    uint32_t *heads;
    const struct hash *key; /* so that nobody can choose subjects that collide */
    uint32_t heads_count;
};

static inline size_t id_chains_bytes(size_t numbers) { return 2 * arena_rounded(numbers * sizeof(uint32_t)); }

/* id_chains_clear must follow. */
static inline void id_chains_init(struct id_chains *chains, struct arena *arena, size_t numbers,
                                  const struct hash *key) {
    chains->older = arena_need(arena, numbers * sizeof *chains->older);
    chains->heads = arena_need(arena, numbers * sizeof *chains->heads);
    chains->key = key;
}

/* The chains double as ids come, so that memory is touched only as it is needed. Then the owner clears them, and links all ids again. */
static inline bool id_chains_are_crowded(const struct id_chains *chains, uint32_t ids) {
    return ids >= 2 * chains->heads_count;
}

static inline void id_chains_clear(struct id_chains *chains, uint32_t ids) {
    for (chains->heads_count = 1; id_chains_are_crowded(chains, ids);) chains->heads_count *= 2;
    memset(chains->heads, 0, chains->heads_count * sizeof *chains->heads);
}

static inline uint32_t *id_chains_head(const struct id_chains *chains, const struct question_id *id) {
    uint64_t words[2], key[2];
    memcpy(words, id->bytes, sizeof words);
    memcpy(key, chains->key->bytes, sizeof key);
    uint128 product = (uint128)(words[0] ^ key[0]) * (words[1] ^ key[1]);
    return &chains->heads[(uint32_t)(product >> 64 ^ product) & (chains->heads_count - 1)];
}

static inline void id_chains_link(struct id_chains *chains, const struct question_id *id, uint32_t number) {
    uint32_t *head = id_chains_head(chains, id);
    chains->older[number] = *head;
    *head = number + 1;
}

static inline void id_chains_unlink(struct id_chains *chains, const struct question_id *id, uint32_t number) {
    uint32_t *link = id_chains_head(chains, id);
    while (*link != number + 1) link = &chains->older[*link - 1];
    *link = chains->older[number];
}

#endif
