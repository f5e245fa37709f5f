/* The salts of commitments whose key is destroyed (node/commitment.h), so that they can be opened without it. One file,
 * mode 0600, one line per commitment:
 *
 *     salts    <64 hex digits: the commitment> <64 hex digits: its salt>
 *
 * Invariant: a line is durable before its key is destroyed. */
#ifndef NODE_SALTS_H
#define NODE_SALTS_H

#include "home/config.h"
#include "wire/item.h"

struct salt {
    struct hash commitment;
    uint8_t salt[COMMITMENT_SALT_BYTES];
};

/* Appends and syncs; duplicates are harmless. STATUS_IO, STATUS_DISK_FULL. */
enum status salts_add(const char *directory, const struct salt *salts, size_t count,
                      struct config_detail *ret_detail) MUST_USE;
/* STATUS_NOT_FOUND, and as file_open. Wipe `ret_salt` when done. */
enum status salts_find(const char *directory, const struct hash *commitment, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                       struct config_detail *ret_detail) MUST_USE;

#endif
