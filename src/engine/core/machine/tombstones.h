/* A sealed round leaves the state when it is old, when its terms change, and when room is short, which one member can
 * bring about. From RULES_ONE_VERDICT on its id stays behind as a tombstone, so that it can't be opened again. So does
 * that of an ended question without an owner.
 *
 * Tombstones have memory of their own, outside the budget, for the newest TOMBSTONES_MAX of them. Only a round with an honest
 * member's report is ever sealed (belief/juries/backing.h), so liars can't push any out by themselves. */
#ifndef MACHINE_TOMBSTONES_H
#define MACHINE_TOMBSTONES_H

#include "base/outlet.h"
#include "wire/item.h"

/* Half a mebibyte of each snapshot when they are all there. */
enum { TOMBSTONES_MAX = 1 << 15, TOMBSTONE_CHAINS = 1 << 14 };

/* A ring with hash chains. The n-th is at n % TOMBSTONES_MAX, counting from 1. All zeros is empty. */
struct tombstones {
    uint64_t count;
    uint64_t newest[TOMBSTONE_CHAINS];
    struct tombstone {
        struct question_id id;
        uint64_t older; /* in its chain */
    } ring[TOMBSTONES_MAX];
};

bool tombstones_have(const struct tombstones *tombstones, const struct question_id *id);
void tombstones_add(struct tombstones *tombstones, const struct question_id *id);
void tombstones_save(const struct tombstones *tombstones, struct outlet *outlet);
/* Replaces what it has. */
enum status tombstones_load(struct tombstones *tombstones, struct reader *reader) MUST_USE;

#endif
