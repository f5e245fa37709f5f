/* CometBFT's record of its validator's last vote, below which it signs nothing. It is in the node's home, and is the
 * only thing that keeps a node from voting twice (src/engine/member/abci/README.md, "A node's amnesia").
 *
 * Invariant: a blank record is made only for a member that has never started. */
#ifndef NODE_SIGNING_RECORD_H
#define NODE_SIGNING_RECORD_H

#include "home/config.h"

/* A record with this height keeps the node from signing anything. */
#define SIGNING_RECORD_NEVER ((uint64_t)INT64_MAX)

enum signing_record {
    SIGNING_RECORD_KEPT,
    SIGNING_RECORD_MUTED,    /* it has the height SIGNING_RECORD_NEVER */
    SIGNING_RECORD_LOST,     /* missing or unreadable */
    SIGNING_RECORD_HOMELESS, /* the directory has no home at all */
};

/* `directory` is the member's, here and below. */
enum signing_record signing_record_look(const char *directory);
/* Makes the home's folders and, if the member has never started, a blank record unless there is one. STATUS_IO. */
enum status signing_record_found(const char *directory, struct config_detail *ret_detail) MUST_USE;
/* Durably lets the node sign from this height on. It reads the record only when it starts. STATUS_IO. */
enum status signing_record_set(const char *directory, uint64_t height, struct config_detail *ret_detail) MUST_USE;

#endif
