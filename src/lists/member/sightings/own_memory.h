/* A member that was restored, or put back to an image, lacks what its owner has allowed since, and can't know that. Its hosts can,
 * if it shows them how far its **memory** reaches: it counts the changes of its overrides in each of its last runs, and stores the
 * count before a host hears of the change. A host that knows of more keeps what is missing (follow/kept.h).
 *
 * Such a host must still obey `allow --remove` and `unblock --undo`, so those leave a **withdrawal**, whatever the member knows. */
#ifndef SIGHTINGS_OWN_MEMORY_H
#define SIGHTINGS_OWN_MEMORY_H

#include <sys/stat.h>

#include "home/config.h"
#include "publish/overrides.h"

/* The member writes the first, with its runs and the objections that were undone. `credimus allow` writes the second. */
#define OWN_MEMORY_FILE  "served"
#define OWN_REMOVED_FILE "removed"

struct fleet;

/* Starts zeroed. */
struct own_memory {
    struct override_set sets[OVERRIDE_ORIGINS]; /* the memory, with this run last, and both kinds of withdrawal */
    bool is_loaded, has_run;
    struct stat removed; /* that file, as it was read */
    uint64_t changes;    /* grows whenever the sets do */
};

/* Reads what has changed on the disk. */
void own_memory_look(struct fleet *fleet);
/* The owner's word has changed, and hosts are about to hear of it. `random` names the run if this is its first change. */
void own_memory_count(struct fleet *fleet, uint64_t random);
/* The owner has undone any objection to that subject. */
void own_memory_undo(struct fleet *fleet, const struct subject *subject);
void own_memory_free(struct own_memory *memory);

/* For the command, which holds allow_book_lock: the owner has removed whatever that list covers. As file_replace. */
enum status own_memory_remove(const char *directory, const struct allowlist *covers, uint64_t now_s,
                              struct config_detail *ret_detail) MUST_USE;

#endif
