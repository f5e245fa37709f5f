/* A timer's backup that fails is noticed on the day that it is needed, since the member can see neither the timer nor its files.
 * So such a backup leaves a **mark** in the member's directory, locks it while it runs, and removes it when it has succeeded.
 * A mark without a lock tells of a failure, also of one that could say nothing, such as a kill or a full disk. */
#ifndef HOME_BACKUP_MARK_H
#define HOME_BACKUP_MARK_H

#include <stdbool.h>

#define BACKUP_MARK_FILE "backup-begun"

/* Returns the lock, or -1 if the directory is no member's, or takes no mark. That stops no backup. */
int backup_mark_begin(const char *directory);
void backup_mark_end(const char *directory, int lock, bool has_succeeded);
/* False for a `directory` that is NULL. */
bool backup_mark_tells_failure(const char *directory);

#endif
