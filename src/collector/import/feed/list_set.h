/* One public list errs too often to block by, and partners' own bans hardly overlap. So a feed can follow a **set** of lists, and
 * report what enough of them have (docs/use/public-lists.md). This is the set as its owner describes it. */
#ifndef IMPORT_LIST_SET_H
#define IMPORT_LIST_SET_H

#include "import/feed/feed_server.h"

/* The lists behind an entry are the bits of one number. */
enum { LIST_SET_MAX = 32, LIST_SET_NAME_BYTES_MAX = 64 };
/* How long a list's last good copy counts. An interval is at most half of that, so that one download may fail. */
enum { LIST_SET_COPY_S = 2 * 86400, LIST_SET_INTERVAL_S_MAX = LIST_SET_COPY_S / 2 };
enum { LIST_SET_FAILURE_BYTES_MAX = 300 };

/* Texts are borrowed, and NULL if they were not given. */
struct set_list {
    char name[LIST_SET_NAME_BYTES_MAX + 1]; /* all members see it */
    const char *place;                      /* a URL or a path */
    const char *publisher;
    const char *terms;
    struct feed_access access;
    uint64_t interval_s;
    uint64_t stale_s; /* after so long with the same entries, its publisher has given up; 0: never */
    bool is_copier;   /* it takes over entries of others */
    uint32_t
        kin; /* as bits, the lists that are no further witnesses beside it: it copies them, they copy it, or both a third */
};

struct list_set {
    struct set_list lists[LIST_SET_MAX];
    uint32_t count;
    uint32_t witnesses;
};

/* How a list stands after a run. */
struct set_list_state {
    char name[LIST_SET_NAME_BYTES_MAX + 1];       /* not stored */
    uint64_t entries;                             /* of its last good copy */
    uint64_t success_s;                           /* when the publisher last had that copy; 0: there is none */
    char failure[LIST_SET_FAILURE_BYTES_MAX + 1]; /* of its last download; empty: that was good */
};

#endif
