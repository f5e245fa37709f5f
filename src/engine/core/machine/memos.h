/* Most rows of a block have the same reports as some other, and so the same belief and nearly the same record. Memos keep
 * those for the rows of lists, within one block. They affect only speed, which tests/unit/engine/machine/test_memos.c checks. */
#ifndef MACHINE_MEMOS_H
#define MACHINE_MEMOS_H

#include "machine/row.h"

enum { MEMOS_BITS = 7, MEMOS = 1 << MEMOS_BITS };

struct memo {
    size_t key_bytes; /* 0: unused */
    uint8_t key[96];  /* the topic's slot, the subject's kind, and row_ratios */
    bool is_filled;
    uint32_t list_support;
    bool is_placed;
    struct placement placement;
    struct charges charges;
    struct record_stencil stencil;
    struct record_belief belief; /* only what follows from the reports */
};

void memos_clear(struct memo memos[MEMOS]);
/* The memo for the row's reports, which may be new and not filled yet. NULL if it has too many. */
struct memo *memos_find(struct memo memos[MEMOS], const struct row *row);
void memo_fill(struct memo *memo, const struct record_belief *belief, const struct row_extra *extra);
/* Into what row_belief gave. */
void memo_recall(const struct memo *memo, struct record_belief *belief, struct row_extra *extra);

#endif
