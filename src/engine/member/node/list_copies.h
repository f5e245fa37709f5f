/* Copies of topics' lists, as the lines of a certificate. A list is copied once for each root that somebody asks for,
 * however many callers and heights share that root. */
#ifndef NODE_LIST_COPIES_H
#define NODE_LIST_COPIES_H

#include "http/http.h"

/* One for each topic, and as many older ones that wait for their certificates. */
enum { LIST_COPIES_MAX = 2 * TOPICS_MAX };

struct list_copy {
    struct hash topic; /* of its name */
    struct hash root;
    struct http_list *list; /* held; NULL: the slot is free */
    uint64_t asked_us;
};

/* All zeros: none. */
struct list_copies {
    struct list_copy copies[LIST_COPIES_MAX];
    uint64_t paid_us; /* until then, copying has had its share of the loop's time */
};

/* The topic's current list, borrowed until the next call. Besides the statuses of machine_find_topic:
 *     STATUS_NOT_FINAL  too much has been copied lately
 *     STATUS_BUSY       the copies that others hold leave no room, or memory has run out */
enum status list_copies_get(struct list_copies *copies, const struct machine *machine, struct slice topic,
                            struct http_list **ret_list) MUST_USE;
/* Drops those that nobody holds or has asked for lately. */
void list_copies_expire(struct list_copies *copies);
void list_copies_free(struct list_copies *copies);

#endif
