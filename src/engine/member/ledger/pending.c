#include "ledger/pending.h"

#include <stdlib.h>
#include <string.h>

#include "ledger/segment.h"

struct pending_write {
    struct write write; /* first, so both share an address; its pieces are in `bytes` */
    struct pending_write *next;
    size_t owners;
    uint8_t bytes[];
};

/* Large pieces are aligned, so that a segment can write them from where they are. */
static size_t pending_alignment(struct slice piece) {
    return piece.bytes >= SEGMENT_DIRECT_BYTES_MIN ? SEGMENT_BLOCK_BYTES : 1;
}

void pending_move(struct pending *from, struct pending *to) {
    if (from->first == NULL) return;
    *(to->last == NULL ? &to->first : &to->last->next) = from->first;
    to->last = from->last;
    *from = (struct pending){0};
}

enum status pending_add(struct pending *pending, const struct write *write, const struct write **ret_copy) {
    size_t bytes = 0;
    for (size_t i = 0; i < WRITE_PIECES; i++)
        bytes += write->pieces[i].bytes + pending_alignment(write->pieces[i]) - 1;
    struct pending_write *added = malloc(sizeof *added + bytes);
    if (added == NULL) return STATUS_NO_SPACE;
    added->next = NULL;
    added->owners = 1;
    added->write = *write;
    uint8_t *end = added->bytes;
    for (size_t i = 0; i < WRITE_PIECES; i++) {
        struct slice *piece = &added->write.pieces[i];
        end += -(uintptr_t)end & (pending_alignment(*piece) - 1);
        if (piece->bytes > 0) memcpy(end, piece->data, piece->bytes);
        piece->data = end;
        end += piece->bytes;
    }
    pending_move(&(struct pending){added, added}, pending);
    *ret_copy = &added->write;
    return STATUS_OK;
}

enum status pending_each(const struct pending *pending, pending_step *step, void *context) {
    for (const struct pending_write *each = pending->first; each != NULL; each = each->next)
        TRY(step(context, &each->write));
    return STATUS_OK;
}

static struct pending_write *pending_of(const struct write *copy) { return (struct pending_write *)(uintptr_t)copy; }

void pending_retain(const struct write *copy) { pending_of(copy)->owners++; }

void pending_release(const struct write *copy) {
    struct pending_write *shared = pending_of(copy);
    if (--shared->owners == 0) free(shared);
}

void pending_clear(struct pending *pending) {
    while (pending->first != NULL) {
        struct pending_write *first = pending->first;
        pending->first = first->next;
        pending_release(&first->write);
    }
    pending->last = NULL;
}
