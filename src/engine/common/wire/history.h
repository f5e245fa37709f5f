/* The keys of a past epoch can go on signing after they have handed over, and in a group that began alone that takes one key.
 * Each such certificate is valid by itself. So consumers compare what they are shown with what they know (docs/clients/formats.md,
 * "Histories").
 *
 * A **history** is a run of handovers, and perhaps a signed checkpoint of the epoch after them. It makes at most one statement about
 * each epoch. Two histories **fork** if a quorum of one epoch has signed two checkpoints for one height, or one beyond the epoch's end. */
#ifndef WIRE_HISTORY_H
#define WIRE_HISTORY_H

#include "wire/handover_file.h"

#define HISTORY_FORK_FIRST_LINE "credimus/fork/1\n"

/* All of it is borrowed, and nothing is verified. */
struct history {
    uint64_t first_epoch;   /* the one that the first handover ends */
    struct slice handovers; /* whole lines */
    struct slice note;      /* may be empty */
};

/* That of a certificate, a delta, a handover file or a history file. Other lines are skipped, so it can't fail. */
struct history history_of(struct slice file);
/* The lines of those handovers that end the epochs from `from` to before `to`. */
struct slice history_lines(const struct history *history, uint64_t from, uint64_t to);

/* Advances the roster through the handovers that it has not passed. `scratch` has HANDOVER_BYTES_MAX. STATUS_MISSING if they
 * begin after it, or as handover_file_next. */
enum status history_follow(const struct history *history, const struct hash *chain, uint8_t *scratch,
                           struct roster *roster) MUST_USE;
/* Whether a quorum of this roster has signed the note. As checkpoint_note_read; STATUS_WRONG_EPOCH, STATUS_BELOW_THRESHOLD. */
enum status history_check_note(struct slice note, const struct hash *chain, const struct roster *roster,
                               struct checkpoint *ret_checkpoint) MUST_USE;

struct history_statement {
    bool is_end; /* a handover; otherwise a note */
    struct checkpoint checkpoint;
    struct member_set signers;
    struct slice text;
    uint8_t room[HANDOVER_BYTES_MAX];
};

/* Large: keep it off the stack. */
struct history_fork {
    struct history shared; /* the handovers that lead to the roster */
    struct roster roster;  /* whose quorums have signed both */
    struct history_statement statements[2];
    uint8_t scratch[HANDOVER_BYTES_MAX];
};

/* Whether the two fork in the epoch of `trusted` or later. `ours` must begin no later than that, and is borrowed by the result.
 * Histories that agree cost no signature check. `ret_fork` is undefined without a fork. */
bool history_find_fork(const struct hash *chain, const struct roster *trusted, const struct history *ours,
                       const struct history *theirs, struct history_fork *ret_fork);

/* A proof takes this much besides the shared handovers. */
#define HISTORY_FORK_BYTES (3 * (size_t)HANDOVER_BYTES_MAX)
void history_fork_put(struct writer *writer, const struct history_fork *fork);
/* Reads and verifies a proof. STATUS_NOT_PROOF if both statements can be true, or as history_follow and history_check_note. */
enum status history_fork_read(struct slice file, const struct hash *chain, const struct roster *trusted,
                              struct history_fork *ret_fork) MUST_USE;

#endif
