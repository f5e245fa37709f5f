/* A host's copy of its member's overrides (publish/overrides.h). Unlike the own list it never expires: a silent member is no reason
 * to lock the owner out. It does no I/O. */
#ifndef FOLLOW_OVERRIDE_COPY_H
#define FOLLOW_OVERRIDE_COPY_H

#include "follow/kept.h"

/* Once the changes are larger than this and than the last whole update, a whole one is due. That bounds the disk. */
enum { OVERRIDE_COPY_CHANGES_BYTES_MIN = 1 << 18 };

/* Starts zeroed. */
struct override_copy {
    struct override_set sets[OVERRIDE_ORIGINS];
    uint64_t position; /* 0: the member has never sent any */
    size_t whole_bytes, changes_bytes;
    bool frees_anew; /* what it frees has changed; for the outlets to clear */
    bool sees_anew;  /* the same for the seen addresses */
    bool ends_anew;  /* and for the ends */
    struct kept_overrides kept;
    bool is_forgetful; /* the last update has shown that the member has gone back */
    /* NULL, or told of each change, as an override_listener is. The position is then still the old one. */
    void (*on_change)(void *context, enum override_origin origin, const struct override *before,
                      const struct override *after);
    void *context;
};

/* What to ask for: the position, or 0 for all. */
uint64_t override_copy_since(const struct override_copy *copy);
/* NULL, or why the answer to a request with that `since` is refused, in static storage. */
const char *override_copy_refusal(const struct override_copy *copy, struct slice topic,
                                  const struct overrides_update *update, uint64_t since);
/* `bytes` are those of the update. */
void override_copy_apply(struct override_copy *copy, const struct overrides_update *update, size_t bytes);
/* Takes a run of updates for as long as they are good. Returns whether all were. */
bool override_copy_replay(struct override_copy *copy, struct slice topic, struct slice updates);
void override_copy_free(struct override_copy *copy);

#endif
