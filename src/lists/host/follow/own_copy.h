/* A host's copy of its member's own list (publish/own_text.h), and of its overrides. Nothing proves an update, so this checks what can be checked: that it is
 * well-formed, of this group and topic, and begins where the copy ends. It does no I/O.
 *
 * Invariant: what is refused leaves the copy as it was. */
#ifndef FOLLOW_OWN_COPY_H
#define FOLLOW_OWN_COPY_H

#include "follow/overlay.h"
#include "follow/override_copy.h"

/* Once the changes are larger than this and than the last whole list, a whole one is due. That bounds memory and disk. */
enum { OWN_COPY_CHANGES_BYTES_MIN = 1 << 20 };

struct own_copy {
    struct hash chain;
    struct slice topic;     /* borrowed */
    struct overlay overlay; /* has the entries, on its own side */
    uint64_t position;      /* 0: there is no list */
    enum marking marking;
    size_t whole_bytes, changes_bytes;
    unsigned version; /* of the last update; 0: there was none */
    struct override_copy overrides;
};

/* The positions that a request names. */
struct own_asked {
    uint64_t list, overrides;
};

/* The two parts of an answer. Each belongs in a file of its own. */
struct own_taken {
    struct own_piece {
        struct slice update; /* empty: the answer has none */
        bool is_whole;       /* it replaces the file */
        bool is_news;        /* otherwise it need not be stored */
    } list, overrides;
    bool frees; /* it may let somebody in again */
};

/* End with own_copy_free, which also takes a zeroed one. */
void own_copy_init(struct own_copy *copy, const struct hash *chain, struct slice topic);
void own_copy_free(struct own_copy *copy);
/* What to ask for: the positions, or 0 for all. */
struct own_asked own_copy_since(const struct own_copy *copy);
/* Takes the answer to that request, in either version. Returns NULL, or why it is refused, in static storage. */
const char *own_copy_take(struct own_copy *copy, struct slice answer, struct own_asked asked,
                          struct own_taken *ret_taken);
/* Takes a run of updates of the list for as long as they are good. Returns whether all were. */
bool own_copy_replay(struct own_copy *copy, struct slice updates);
/* Gives up what is kept beyond its time or its need. `kept.now_s` is set. Returns whether there was any. */
bool own_copy_release(struct own_copy *copy, bool has_news);
/* Leaves the overrides. */
void own_copy_empty(struct own_copy *copy);

#endif
