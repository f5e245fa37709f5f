/* The Merkle path from one item of a batch to the root in its header. With it, a report can be shown without the others of its batch. */
#ifndef WIRE_ITEM_PATH_H
#define WIRE_ITEM_PATH_H

#include "crypto/merkle.h"
#include "wire/header.h"

struct item_path {
    struct slice item; /* its encoding; borrowed */
    uint64_t index;
    uint32_t proof_count;
    struct hash proof[MERKLE_PROOF_MAX];
};

/* Of a body with `count` items. STATUS_NOT_FOUND unless index < count, or an error from items_next. */
enum status item_path_make(struct slice body, uint32_t count, uint32_t index, struct item_path *ret_path) MUST_USE;
/* STATUS_BAD_PROOF unless it leads to the header's root. */
enum status item_path_check(const struct item_path *path, const struct header *header) MUST_USE;

#endif
