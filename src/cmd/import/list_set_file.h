/* A set of lists (import/feed/list_set.h) is described by small files, or on the command line, with the same settings
 * (credimus-feed(1)). A later file amends an earlier one, so an owner adds lists, drops them and gives
 * them keys without editing a packaged file. */
#ifndef CMD_LIST_SET_FILE_H
#define CMD_LIST_SET_FILE_H

#include "home/config.h"
#include "import/feed/list_set.h"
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
    LIST_SETTINGS
};

/* All zeros is empty. */
struct list_set_draft {
    struct list_description {
        char name[LIST_SET_NAME_BYTES_MAX + 1];
        const char *settings[LIST_SETTINGS]; /* NULL: not given */
    } lists[LIST_SET_DESCRIBED_MAX];
    uint32_t count;
    uint32_t witnesses; /* 0: not given */
    struct text_pages texts;
};

/* Each describes its failure in `ret_detail`. */

/* `name` is for messages. */
enum status list_set_parse(struct list_set_draft *draft, const char *name, struct slice text,
                           struct config_detail *ret_detail) MUST_USE;
enum status list_set_read(struct list_set_draft *draft, const char *path, struct config_detail *ret_detail) MUST_USE;
/* Adds a list that is named after its place, which is borrowed. NULL if there are too many. */
struct list_description *list_set_add_place(struct list_set_draft *draft, const char *place);
/* The enabled lists, which borrow from the draft. `usual` has the interval, limits and authorities of those that give none. */
enum status list_set_finish(const struct list_set_draft *draft, const struct set_list *usual,
                            struct list_set *ret_set, struct config_detail *ret_detail) MUST_USE;
void list_set_draft_free(struct list_set_draft *draft);

#endif
