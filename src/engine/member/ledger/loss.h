/* The one rule by which a ledger is judged to hold all that its member has signed and acknowledged. A start goes by it, and so `status`,
 * and so do `log --check`, `backup` and `restore`. Each gathers the **signs** that the files show, and loss.c has the table of what they mean.
 *
 * Rows that don't match their hashes are damage, not loss: ledger/check.h finds those. */
#ifndef LEDGER_LOSS_H
#define LEDGER_LOSS_H

#include "ledger/witness.h"

enum loss_sign {
    /* The member's markers (home/directory.h). */
    SIGN_STARTED = 1 << 0,
    SIGN_FORGETFUL = 1 << 1,
    /* The tables. */
    SIGN_NEW = 1 << 2,     /* there were none */
    SIGN_LAGGING = 1 << 3, /* they say that newer commits may be in the redo log */
    SIGN_DOUBT = 1 << 4,   /* they hold an earlier finding, whose other signs are gone */
    /* The redo log (ledger/redo.h). */
    SIGN_NO_REDO = 1 << 5,
    SIGN_REDO_BROKEN = 1 << 6, /* it has a gap, or has seen a filing that the tables lack */
    /* The witness. */
    SIGN_WITNESS_UNREADABLE = 1 << 7,
    SIGN_WITNESS_AHEAD = 1 << 8,
    /* With SIGN_FORGETFUL: its owner has put an older ledger there, and knows that. */
    SIGN_RESTORED = 1 << 9,
};

enum { LOSS_TEXT_BYTES = 320 };
/* What every message says before the reason. */
#define LOSS_SAID "part of the ledger may be lost: "

struct loss_signs {
    unsigned seen;
    char doubt[LOSS_TEXT_BYTES];   /* with SIGN_DOUBT */
    bool has_witness;              /* that is readable */
    struct witness_record witness; /* zeros without one */
    struct ledger_reach reach;     /* the ledger's, with SIGN_WITNESS_AHEAD */
};

/* Adds the signs of the witness in a member's directory. */
void loss_look_at_witness(struct loss_signs *signs, const char *directory);
/* Adds those of the witness and the markers, if this is the path of a member's own ledger. Call it before that is read: a running
 * member's ledger is then never behind. */
void loss_look_beside(struct loss_signs *signs, const char *ledger_path);
/* Adds those of the redo log, from the status of redo_read. */
void loss_look_at_redo(struct loss_signs *signs, bool is_lagging, enum status read);
/* Compares the witness, if it is of that chain, with how far the ledger reaches. */
void loss_compare(struct loss_signs *signs, const struct hash *chain, const struct ledger_reach *reach);

/* The signs of the first case of loss that applies; 0 if the ledger is whole. `ret_why` is then empty, and otherwise a clause on the ledger. */
unsigned loss_judge(const struct loss_signs *signs, char ret_why[LOSS_TEXT_BYTES]);

#endif
