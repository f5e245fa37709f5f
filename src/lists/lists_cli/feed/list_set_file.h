/* A set of lists (feeds/feed/list_set.h) is described by small files, or on the command line, with the same settings
 * (credimus-feed(1)). A later file amends an earlier one, so an owner adds lists, drops them and gives
 * them keys without editing a packaged file.
 *
 * Nobody watches a timer's run, and one typing error must not end all protection. So a mistake in a file is only noted, as a
 * **slip**, and stops at most the list that it is about. */
#ifndef CMD_LIST_SET_FILE_H
#define CMD_LIST_SET_FILE_H

#include "feeds/feed/list_set.h"
#include "home/config.h"
#include "text/pages.h"

enum { LIST_SET_FILE_BYTES_MAX = 65536, LIST_SET_DESCRIBED_MAX = 2 * LIST_SET_MAX };

enum list_setting {
    LIST_URL,
    LIST_PUBLISHER,
    LIST_TERMS,
    LIST_INTERVAL,
    LIST_AUTH,
    LIST_AUTH_HEADER,
    LIST_USER,
    LIST_CA,
    LIST_CERT,
    LIST_COPIES,
    LIST_ENABLED,
    LIST_STALE_AFTER,
    LIST_ALONE,
    LIST_MAX_ENTRIES,
    LIST_ALLOW_HTTP,
    LIST_TIMEOUT,
    LIST_DATES, /* from here on, how it is read */
    LIST_TIMEZONE,
    LIST_COLUMN, /* these three may be repeated */
    LIST_MAP,
    LIST_ONLY,
    LIST_MIDNIGHT,
    LIST_SETTINGS
};
_Static_assert(LIST_DATES == 16 && LIST_ONLY == 20,
               "a list's stored address has these numbers; add settings at the end");

/* All zeros is empty. A **line** is "FILE:NUMBER". */
struct list_set_draft {
    struct list_description {
        char name[LIST_SET_NAME_BYTES_MAX + 1];
        const char *settings[LIST_SETTINGS]; /* NULL: not given */
        const char *lines[LIST_SETTINGS];
        const char *line; /* of its last [NAME]; NULL: it is from the command line */
        const char *slip;
        struct guide *guide;
        uint64_t guide_digest;
    } lists[LIST_SET_DESCRIBED_MAX];
    uint32_t count;
    uint32_t witnesses;         /* 0: not given */
    const char *witnesses_line; /* NULL: not given in a file */
    uint64_t entries_max;       /* 0: not given */
    const char *file;           /* the last */
    const char *slip;           /* the first */
    uint32_t slips;
    bool has_doubtful_top; /* as in struct list_set */
    const char *unreadable;
    uint64_t digest; /* of the files */
    struct text_pages texts;
};

/* `name` is for messages. */
void list_set_parse(struct list_set_draft *draft, const char *name, struct slice text);
void list_set_read(struct list_set_draft *draft, const char *path);
/* Adds a list that is named after its place, which is borrowed. NULL if there are too many. */
struct list_description *list_set_add_place(struct list_set_draft *draft, const char *place);

/* What is wrong with a list's address or key, or NULL; and the setting that it is about. */
typedef const char *list_set_check(const struct set_list *list, enum list_setting *ret_setting);
/* The enabled lists, which borrow from the draft. `usual` has the interval, limits and authorities of those that give none. `check`
 * may be NULL. It fails, with `ret_detail`, only for mistakes on the command line. */
enum status list_set_finish(struct list_set_draft *draft, const struct set_list *usual, list_set_check *check,
                            struct list_set *ret_set, struct config_detail *ret_detail) MUST_USE;
void list_set_draft_free(struct list_set_draft *draft);

#endif
