/* A member's directory belongs to the service's user, who can turn any name in it into a link. Root runs commands on it all
 * the same. So root uses files as that owner, and the kernel refuses whatever the owner could not do. New files then belong to
 * the owner too.
 *
 * A command **acts for** the owner from its start, so code that knows nothing of this is safe. The exception is a file that
 * root has **named**, such as a backup: code that opens one says so with owner_enter, and is root for that moment, unless the
 * file lies in a member's directory.
 *
 * Only the ids for files change (setfsuid), and only in the calling thread and those that it starts. For any other user than
 * root, all of this does nothing. */
#ifndef HOME_OWNER_H
#define HOME_OWNER_H

#include <stdbool.h>
#include <sys/types.h>

/* From now on, until owner_act_as_root. A directory that is missing or root's changes nothing. False if this root may write
 * anywhere but may not change its user. */
bool owner_act_for(const char *directory);
void owner_act_as_root(void);
/* For a process that goes on to confine itself, or to run another program. Both are final. */
void owner_stay_root(void);
bool owner_become(void);
/* The user as whom files are used now, and that user's group. */
uid_t owner_user(void);
gid_t owner_group(void);

/* Root has named this path, and so what lies below it, and temporary names such as PATH.1.part. NULL is ignored. */
void owner_name(const char *path);
void owner_forget_names(void);

/* Until owner_leave, files are used as whoever is right for this path: the owner of the member's directory that it lies in,
 * or else root if it is named, or else the user for whom the command acts. Pairs may nest, and keep errno. */
void owner_enter(const char *path);
void owner_leave(void);
static inline int owner_leave_with(int result) {
    owner_leave();
    return result;
}
/* One call that returns an int. */
#define OWNER_CALL(path, call) (owner_enter(path), owner_leave_with((int)(call)))

/* open(2) in such a pair, for a file that exists. */
int owner_open(const char *path, int flags);
/* access(2) for the present user, with no right of root's. */
int owner_access(const char *path, int mode);
/* Whether root finds that the owner of that directory may not read the file. */
bool owner_is_denied(const char *directory, const char *path);

#endif
