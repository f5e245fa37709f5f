/* Whoever is locked out asks a host why, and its member may be away. The follower's state directory has the answer. This reads it
 * as a restart of the follower would, but takes no lock and writes nothing, so the follower may run or not. What the kernel holds is
 * not looked at. */
#ifndef FOLLOW_STORED_H
#define FOLLOW_STORED_H

#include "follow/host_allowed.h"
#include "follow/outlets.h"
#include "home/config.h"

/* The follower's options that decide what is blocked, and its trouble. It keeps them in a file for such readers. */
#define STORED_SETTINGS_FILE "following"
enum { STORED_TROUBLE_BYTES = 256 };
struct stored_settings {
    bool has_own;
    uint64_t expire_us; /* UINT64_MAX: never */
    uint32_t min_support, types;
    bool takes_disputed;
    char trouble[STORED_TROUBLE_BYTES]; /* "PART: why"; empty: none */
};
void stored_settings_put(const struct stored_settings *settings, struct text *text);
/* STATUS_VERSION, STATUS_BAD_FORMAT, STATUS_OVERFLOW. */
enum status stored_settings_read(struct slice file, struct stored_settings *ret_settings) MUST_USE;

struct stored_state {
    struct stored_settings settings; /* of a follower that left none, the defaults */
    struct verified_copy *copy;
    bool is_expired; /* the group's list */
    /* Its overlay has both lists, less one that has expired. Its `version` is 1 if the member sends no overrides. */
    struct own_copy own;
    uint64_t heard_us; /* when the member last answered; 0: never */
    bool is_own_expired;
    struct host_allowed host;
    struct outlets outlets; /* its `allowed` is all that is freed */
};

/* NULL, with a sentence, if the directory can't be read. `trust` is borrowed. A damaged file counts as far as it is good. */
struct stored_state *stored_open(const char *directory, const struct copy_trust *trust, uint64_t now_us,
                                 struct config_detail *ret_detail);
/* The chain that a host is in, whose owner has given it that genesis. It is cheap, and can't fail. */
struct hash stored_chain(const char *directory, const struct genesis *given);
void stored_close(struct stored_state *state);

/* What one list says of that very subject, after --min-support, --disputed and --expire. False if it says nothing. */
static inline bool stored_entry(const struct stored_state *state, enum overlay_side side, struct slice subject,
                                struct list_entry *ret_entry) {
    return overlay_find(&state->own.overlay, side, subject, ret_entry);
}
/* Whether it has left that chain for a successor. */
bool stored_has_left(const char *directory, const struct genesis *genesis, const struct hash *chain);

#endif
