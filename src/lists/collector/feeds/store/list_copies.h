/* A publisher's bad day must not empty a firewall. So imports.db keeps the last good copy of each list of a set
 * (feeds/feed/list_set.h), and what the set last came to. Both are of one source in one topic, which `feed` stands for.
 *
 * If they are lost, all lists are downloaded again, and nothing is retracted for two days while one of them fails. */
#ifndef IMPORT_LIST_COPIES_H
#define IMPORT_LIST_COPIES_H

#include "feeds/feed/list_set.h"
#include "import/store/past.h"
#include "text/text.h"

/* All zeros: the list is new. */
struct last_copy {
    struct set_list_state state;
    struct text text; /* unpacked; the caller frees it */
    char condition[FEED_CONDITION_BYTES];
    uint64_t first_s;  /* since when the list is in the set */
    uint64_t served_s; /* when its interval began */
    uint64_t peak;     /* the most entries that it has had lately */
    uint64_t peak_s;
    uint64_t changed_s; /* since when it has these entries */
    uint64_t settings;  /* of the list at its last request; 0: unknown */
};

uint64_t list_copies_feed(const char *topic, const char *source);

/* All but the text. */
void list_copy_load(struct past *past, uint64_t feed, uint64_t address, struct last_copy *ret_copy);
struct text list_copy_load_text(struct past *past, uint64_t feed, uint64_t address);
/* The text is written only if it is new. */
void list_copy_save(struct past *past, uint64_t feed, uint64_t address, const struct last_copy *copy, bool is_new);
/* Forgets the lists at all other addresses. */
void list_copies_keep(struct past *past, uint64_t feed, const uint64_t *addresses, size_t count);

/* What was last submitted (feeds/feed/set_result.h). Returns when, or 0. Saving drops the result of release 0.4. */
uint64_t list_copies_load_result(struct past *past, uint64_t feed, struct text *ret_lines);
void list_copies_save_result(struct past *past, uint64_t feed, struct slice lines, bool is_new, uint64_t now_s);

void list_copies_forget(struct past *past, uint64_t feed);

#endif
