/* What an owner allows must hold on all its hosts, and its own machines must never block each other. So the member keeps one
 * allow list: the union of the live entries of its books (publish/allow_book.h). It parses no foreign file and asks no name
 * server; `credimus allow` does that, and leaves the results in the books.
 *
 * Invariant: there always is a list. A book that can't be read keeps its last good entries, and is a trouble. */
#ifndef SIGHTINGS_OWN_ALLOWLIST_H
#define SIGHTINGS_OWN_ALLOWLIST_H

#include <sys/stat.h>

#include "publish/allow_book.h"

/* Starts zeroed. */
struct own_allowlist {
    struct stat removals;  /* the file of `allow --remove`, when it was last read */
    struct allowlist list; /* settled */
    struct hash digest;    /* the SHA-256 of its packed form */
    uint64_t changes;      /* grows whenever the digest changes */
    bool is_empty;
    bool has_changed; /* for the owner to clear */

    /* Whether the host or partner of an entry still is one; asked once a second. NULL: all are. */
    bool (*vouches)(void *context, const struct allow_entry *entry);
    void *context;

    struct own_allow_book {
        struct allow_book book;
        struct stat seen; /* zeros: there was no file */
        bool was_read;
        bool is_lost; /* neither the file nor its copy was ever read */
        bool
            is_touched; /* its entries were changed, so the next look makes the union again; for whoever changes them */
        struct hash digest;
        char trouble[ALLOW_TROUBLE_BYTES];
    } books[ALLOW_BOOKS];
    uint64_t judged_s;
    uint64_t retry_s;   /* when to read troubled books again */
    uint64_t save_s;    /* when to write the addresses that were seen; 0: they are as on the disk */
    struct hash logged; /* of the troubles that the log has */
};

/* The list as it is now, at the cost of a stat for each book if nothing has changed. Without a directory it has only the
 * entries that were put into its books in memory. */
const struct allowlist *own_allowlist_look(struct own_allowlist *watch, const char *directory, uint64_t now_s);
/* `allow --remove` can't write the book of seen addresses. Its record ends one from which a host has moved away. A look with a
 * directory does this itself. */
void own_allowlist_heed_removals(struct own_allowlist *watch, const char *directory);
void own_allowlist_free(struct own_allowlist *watch);

/* The next three tell of the last look. */

/* The live entry that covers the subject; or else, for a network, one that covers a part of it; or NULL. Valid until the next
 * look. */
const struct allow_entry *own_allowlist_find(const struct own_allowlist *watch, const struct subject *subject);
/* A declared entry that ends within a week, after which nothing else allows its address; or NULL. */
enum { OWN_ALLOWLIST_NOTICE_S = 7 * 86400 };
const struct allow_entry *own_allowlist_ending(const struct own_allowlist *watch);
/* Counts the books that can't be read, the names and URLs that could not be renewed, and the refused declarations that no other
 * entry covers. `ret_first` is a sentence about the most serious one. */
enum { OWN_ALLOWLIST_SENTENCE_BYTES = 640 };
uint32_t own_allowlist_troubles(const struct own_allowlist *watch, char ret_first[OWN_ALLOWLIST_SENTENCE_BYTES]);

#endif
