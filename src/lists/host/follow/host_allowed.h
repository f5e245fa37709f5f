/* One mistyped line must not end all blocking, nor take the other files' protection away, and a reboot must not make it worse. So
 * a host's own allow list is kept in **parts**, each as it was last read well: one for each file of --allow, and one for the
 * addresses of each host name in those. This is their record, and its form in the state directory (credimus-storage(5),
 * "A follower's state"). It does no I/O. */
#ifndef FOLLOW_HOST_ALLOWED_H
#define FOLLOW_HOST_ALLOWED_H

#include "publish/overrides.h"

#define HOST_ALLOWED_FILE "allowed"

struct allowed_part {
    struct allowed_part *next;
    bool is_name;
    bool is_good; /* it was read well once; otherwise the set is what could be saved of it */
    struct override_set set;
    /* The reader's, and not stored. */
    uint64_t stamp;
    bool is_wanted;
    char *trouble; /* owned; NULL: none */
    char place[];  /* the file's path, or the name */
};

/* Starts zeroed. */
struct host_allowed {
    struct allowed_part *first;
};

/* A new, empty one if need be. */
struct allowed_part *host_allowed_part(struct host_allowed *allowed, const char *place, bool is_name);
/* Frees the part that `link` points to, and links the next one. */
void host_allowed_remove(struct allowed_part **link);
void host_allowed_free(struct host_allowed *allowed);

void host_allowed_put(const struct host_allowed *allowed, struct text *text);
/* Into one that is empty, and stays so on failure. STATUS_VERSION, STATUS_BAD_FORMAT. */
enum status host_allowed_read(struct host_allowed *allowed, struct slice file) MUST_USE;

#endif
