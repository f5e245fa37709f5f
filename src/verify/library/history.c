/* The public face of wire/history.h, for programs that keep the newest roster themselves. */
#include "wire/history.h"
#include "credimus/verify.h"
#include "wire/roster_file.h"

struct history_work {
    struct genesis genesis;
    struct hash chain;
    struct roster roster;
    struct history_fork fork;
};

_Static_assert(CREDIMUS_SCRATCH_SIZE >= sizeof(struct history_work) + _Alignof(struct history_work), "the work fits");
_Static_assert(CREDIMUS_ROSTER_SIZE >= ROSTER_FILE_BYTES_MAX, "any roster fits");
_Static_assert(CREDIMUS_FORK_SIZE >= HISTORY_FORK_BYTES, "any two statements fit");

static enum status history_begin(struct slice genesis, struct slice roster, uint8_t *scratch, size_t scratch_size,
                                 struct history_work **ret_work) {
    if (scratch_size < CREDIMUS_SCRATCH_SIZE) return STATUS_NO_SPACE;
    struct history_work *work = (void *)(scratch + -(uintptr_t)scratch % _Alignof(struct history_work));
    TRY(genesis_read(genesis, &work->genesis));
    genesis_chain(&work->genesis, &work->chain);
    roster_of(&work->genesis, &work->roster);
    if (roster.data != NULL) TRY(roster_file_read(roster, &work->genesis, &work->roster));
    *ret_work = work;
    return STATUS_OK;
}

int credimus_history_follow(const uint8_t *history, size_t history_size, const uint8_t *genesis, size_t genesis_size,
                            const uint8_t *roster, size_t roster_size, void *scratch, size_t scratch_size,
                            struct credimus_roster *newest) {
    const struct history read = history_of(slice_of(history, history_size));
    struct writer writer = writer_of(newest->file, sizeof newest->file);
    struct history_work *work;
    enum status status =
        history_begin(slice_of(genesis, genesis_size), slice_of(roster, roster_size), scratch, scratch_size, &work);
    if (status == STATUS_OK) status = history_follow(&read, &work->chain, work->fork.scratch, &work->roster);
    if (status != STATUS_OK) return (int)status;
    if (work->roster.epoch > 0) roster_file_put(&writer, &work->chain, &work->roster);
    newest->epoch = work->roster.epoch;
    newest->members = roster_heads(&work->roster);
    newest->size = (uint32_t)writer.bytes;
    return (int)STATUS_OK;
}

int credimus_history_fork(const uint8_t *ours, size_t ours_size, const uint8_t *theirs, size_t theirs_size,
                          const uint8_t *genesis, size_t genesis_size, const uint8_t *roster, size_t roster_size,
                          void *scratch, size_t scratch_size, uint8_t *proof, size_t capacity, size_t *proof_size) {
    const struct history one = history_of(slice_of(ours, ours_size)),
                         other = history_of(slice_of(theirs, theirs_size));
    struct writer writer = writer_of(proof, capacity);
    struct history_work *work;
    enum status status =
        history_begin(slice_of(genesis, genesis_size), slice_of(roster, roster_size), scratch, scratch_size, &work);
    if (status != STATUS_OK) return (int)status;
    if (one.first_epoch > work->roster.epoch) return (int)STATUS_MISSING;
    if (history_find_fork(&work->chain, &work->roster, &one, &other, &work->fork))
        history_fork_put(&writer, &work->fork);
    status = writer_status(&writer);
    if (status == STATUS_OK) *proof_size = writer.bytes;
    return (int)status;
}
