/* Copies of writes that the tables have not made durable, in order, to be replayed after a full disk. Bounded by what the owner
 * writes in one turn, and by the redo log's size. */
#ifndef LEDGER_PENDING_H
#define LEDGER_PENDING_H

#include "ledger/write.h"

struct pending_write;

/* All zeros holds nothing. */
struct pending {
    struct pending_write *first;
    struct pending_write *last;
};

/* Appends a deep copy of a write, valid until pending_clear. STATUS_NO_SPACE: no memory, nothing changed. */
enum status pending_add(struct pending *pending, const struct write *write, const struct write **ret_copy) MUST_USE;
typedef enum status pending_step(void *context, const struct write *write);
/* Passes the writes to `step` in order, stopping at the first error. */
enum status pending_each(const struct pending *pending, pending_step *step, void *context) MUST_USE;
/* Appends all of `from` to `to`, and leaves `from` empty. */
void pending_move(struct pending *from, struct pending *to);
void pending_clear(struct pending *pending);
/* Keeps a copy that pending_add made beyond pending_clear, until it is released. */
void pending_retain(const struct write *copy);
void pending_release(const struct write *copy);

#endif
