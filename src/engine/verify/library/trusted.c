/* The public face of wire/history.h, for programs that keep the newest roster themselves. */
#include "library/trusted.h"

#include "wire/roster_file.h"

struct history_work {
    struct credimus_trust trust; /* for the calls that take files instead */
    struct roster followed;
    struct history_fork fork;
};

_Static_assert(CREDIMUS_SCRATCH_SIZE >= sizeof(struct history_work) + _Alignof(struct history_work), "the work fits");
_Static_assert(CREDIMUS_ROSTER_SIZE >= ROSTER_FILE_BYTES_MAX, "any roster fits");
_Static_assert(CREDIMUS_FORK_SIZE >= HISTORY_FORK_BYTES, "any two statements fit");

/* NULL if it does not fit. */
static struct history_work *trusted_work_in(uint8_t *scratch, size_t scratch_size) {
    if (scratch_size < CREDIMUS_SCRATCH_SIZE) return NULL;
    return (void *)(scratch + -(uintptr_t)scratch % _Alignof(struct history_work));
}

static enum status trusted_open(struct slice genesis, struct slice roster, struct credimus_trust *ret_trust) {
    TRY(genesis_read(genesis, &ret_trust->genesis));
    genesis_chain(&ret_trust->genesis, &ret_trust->chain);
    roster_of(&ret_trust->genesis, &ret_trust->first);
    if (roster.data != NULL) TRY(roster_file_read(roster, &ret_trust->genesis, &ret_trust->first));
    ret_trust->newest = ret_trust->first;
    ret_trust->large_since = ret_trust->first.epoch + roster_is_small(&ret_trust->first);
    return STATUS_OK;
}

/* As history_follow, but it looks at the size of each roster on the way. */
static enum status trusted_follow(struct credimus_trust *trust, const struct history *history,
                                  struct history_work *work) {
    struct roster *roster = &work->followed;
    uint64_t large_since = trust->large_since;
    *roster = trust->newest;
    if (history->first_epoch > roster->epoch) return STATUS_MISSING;
    for (struct slice rest = history_lines(history, roster->epoch, UINT64_MAX); rest.bytes > 0;) {
        TRY(handover_file_next(&rest, &trust->chain, work->fork.scratch, roster));
        if (roster_is_small(roster)) large_since = roster->epoch + 1;
    }
    trust->newest = *roster;
    trust->large_since = large_since;
    return STATUS_OK;
}

size_t credimus_trust_size(void) { return sizeof(struct credimus_trust); }

int credimus_trust_open(const uint8_t *genesis, size_t genesis_size, const uint8_t *roster, size_t roster_size,
                        struct credimus_trust *trust) {
    return (int)trusted_open(slice_of(genesis, genesis_size), slice_of(roster, roster_size), trust);
}

int credimus_trust_follow(struct credimus_trust *trust, const uint8_t *history, size_t history_size, void *scratch,
                          size_t scratch_size, struct credimus_roster *newest) {
    const struct history read = history_of(slice_of(history, history_size));
    struct writer writer = writer_of(newest->file, sizeof newest->file);
    struct history_work *work = trusted_work_in(scratch, scratch_size);
    if (work == NULL) return (int)STATUS_NO_SPACE;
    const enum status status = trusted_follow(trust, &read, work);
    if (status != STATUS_OK) return (int)status;
    if (trust->newest.epoch > 0) roster_file_put(&writer, &trust->chain, &trust->newest);
    newest->epoch = trust->newest.epoch;
    newest->members = roster_heads(&trust->newest);
    newest->size = (uint32_t)writer.bytes;
    return (int)STATUS_OK;
}

enum status trusted_find_fork(const struct credimus_trust *trust, struct slice ours, struct slice theirs,
                              void *scratch, size_t scratch_size, const struct history_fork **ret_fork) {
    const struct history one = history_of(ours), other = history_of(theirs);
    struct history_work *work = trusted_work_in(scratch, scratch_size);
    if (work == NULL) return STATUS_NO_SPACE;
    if (one.first_epoch > trust->first.epoch) return STATUS_MISSING;
    *ret_fork = history_find_fork(&trust->chain, &trust->first, &one, &other, &work->fork) ? &work->fork : NULL;
    return STATUS_OK;
}

int credimus_history_follow(const uint8_t *history, size_t history_size, const uint8_t *genesis, size_t genesis_size,
                            const uint8_t *roster, size_t roster_size, void *scratch, size_t scratch_size,
                            struct credimus_roster *newest) {
    struct history_work *work = trusted_work_in(scratch, scratch_size);
    if (work == NULL) return (int)STATUS_NO_SPACE;
    const int reason = credimus_trust_open(genesis, genesis_size, roster, roster_size, &work->trust);
    return reason != 0 ? reason
                       : credimus_trust_follow(&work->trust, history, history_size, scratch, scratch_size, newest);
}

int credimus_history_fork(const uint8_t *ours, size_t ours_size, const uint8_t *theirs, size_t theirs_size,
                          const uint8_t *genesis, size_t genesis_size, const uint8_t *roster, size_t roster_size,
                          void *scratch, size_t scratch_size, uint8_t *proof, size_t capacity, size_t *proof_size) {
    struct writer writer = writer_of(proof, capacity);
    struct history_work *work = trusted_work_in(scratch, scratch_size);
    const struct history_fork *fork = NULL;
    if (work == NULL) return (int)STATUS_NO_SPACE;
    enum status status = trusted_open(slice_of(genesis, genesis_size), slice_of(roster, roster_size), &work->trust);
    if (status == STATUS_OK)
        status = trusted_find_fork(&work->trust, slice_of(ours, ours_size), slice_of(theirs, theirs_size), scratch,
                                   scratch_size, &fork);
    if (status != STATUS_OK) return (int)status;
    if (fork != NULL) history_fork_put(&writer, fork);
    status = writer_status(&writer);
    if (status == STATUS_OK) *proof_size = writer.bytes;
    return (int)status;
}
