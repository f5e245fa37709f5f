/* One public list errs too often to block by, and partners' own bans hardly overlap. So a feed can follow a **set** of lists, and
 * report what enough of them have (docs/use/public-lists.md). This is the set as its owner describes it. */
#ifndef IMPORT_LIST_SET_H
#define IMPORT_LIST_SET_H

#include "import/feed_server.h"

/* The lists behind an entry are the bits of one number. */
enum { LIST_SET_MAX = 32, LIST_SET_NAME_BYTES_MAX = 64 };
/* How long a list's last good copy counts. An interval is at most half of that, so that one download may fail. */
enum { LIST_SET_COPY_S = 2 * 86400, LIST_SET_INTERVAL_S_MAX = LIST_SET_COPY_S / 2 };
enum { LIST_SET_FAILURE_BYTES_MAX = 300, LIST_SET_NOTICE_BYTES_MAX = 200 };
/* No file is read that has more. */
enum { LIST_SET_ENTRIES_MAX = 1000000 };

/* Texts are borrowed, and NULL if they were not given. */
struct set_list {
    char name[LIST_SET_NAME_BYTES_MAX + 1]; /* all members see it */
    const char *place;                      /* a URL or a path */
    const char *publisher;
    const char *terms;
    const char *file;          /* the last that describes the set; NULL: the list is from the command line */
    const char *slip;          /* a mistake in its description, which stops it; NULL: there is none */
    const struct guide *guide; /* how to read it, in place of the command line's */
    uint64_t address;          /* an odd digest of `place` and `guide`: with another, it is another list */
    uint64_t settings;         /* a digest of all that describes it */
    struct feed_access access;
    uint64_t interval_s;
    uint64_t stale_s;     /* after so long with the same entries, its publisher has given up; 0: never */
    uint64_t entries_max; /* 0: its earlier size decides */
    bool allows_http;
    bool is_alone;  /* it needs no further witness */
    bool is_copier; /* it takes over entries of others */
    uint32_t
        kin; /* as bits, the lists that are no further witnesses beside it: it copies them, they copy it, or both a third */
};

struct list_set {
    struct set_list lists[LIST_SET_MAX];
    uint32_t count;
    uint32_t witnesses; /* more than `count` only with a slip, or a list that counts alone */
    uint64_t entries_max;
    const char *file; /* as of a list */
    const char *slip; /* the first, of the set or of any list */
    uint32_t slips;
    bool has_bad_syntax;    /* otherwise all of them are in what its settings mean */
    bool has_doubtful_top;  /* one may hide `witnesses` or `entries_max`, so those of the last result hold */
    const char *unreadable; /* why one of its files can't be read; it has no lists then */
};

/* How a list stands after a run. */
struct set_list_state {
    char name[LIST_SET_NAME_BYTES_MAX + 1];       /* not stored */
    uint64_t entries;                             /* of its last good copy */
    uint64_t success_s;                           /* when the publisher last had that copy; 0: there is none */
    char failure[LIST_SET_FAILURE_BYTES_MAX + 1]; /* of its last download; empty: that was good */
    char notice[LIST_SET_NOTICE_BYTES_MAX + 1];   /* the copy's copyright, and after a semicolon its date and terms */
};

/* What the entries of a set rest on, including those that --for keeps. */
struct set_support {
    uint64_t entries;
    uint64_t paired;   /* the most that need the same two lists */
    uint64_t pair[2];  /* those, by their places in the set */
    uint64_t orphaned; /* those that need a list which does not count */
};

#endif
