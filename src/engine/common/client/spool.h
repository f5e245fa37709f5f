/* An attack doesn't wait until the member is back. So a host writes each line to a **spool** before it sends it, and removes
 * it only once the member has answered. Any number of processes may do both at once, and any may be killed.
 *
 * A spool is two files in a directory that only its user can write. Both begin with a line that says where the others go,
 * and are named by its hash. Writers append to NAME.new. The one sender moves that to the end of NAME.out, and works
 * backwards from there: the newest lines go first, and cutting the file is all the bookkeeping.
 *
 * Invariant: a line that was appended is in one of the files until spool_drop. It may be sent twice. A torn one is dropped,
 * since half an address is another address. */
#ifndef CLIENT_SPOOL_H
#define CLIENT_SPOOL_H

#include <sys/types.h>

#include "home/config.h"

enum {
    /* A third of a million addresses. */
    SPOOL_BYTES_MAX = 16 << 20,
    SPOOL_LABEL_BYTES = 4 * CONFIG_PATH_BYTES,
    /* Of one portion. */
    SPOOL_PORTION_LINES = 2000,
    SPOOL_PORTION_BYTES = 256 << 10,
};

struct spool {
    char stem[CONFIG_PATH_BYTES + 32];
    char head[SPOOL_LABEL_BYTES + 32]; /* the first line */
    int out;                           /* locked while this process is the sender; otherwise -1 */
    off_t portion_at;
    char *portion;
};

/* Creates the directory if need be. STATUS_IO; STATUS_NOT_ALLOWED if somebody else can write it, who could then have a token
 * sent anywhere. */
enum status spool_prepare(const char *directory, struct config_detail *ret_detail) MUST_USE;
/* Touches no file. `label` is one line of less than SPOOL_LABEL_BYTES. */
struct spool spool_of(const char *directory, const char *label);
/* Visits the label of each spool in the directory, perhaps twice, with the time at which a line was last added. Returns how
 * many files are no spools of this release. */
typedef void spool_visit(void *context, const char *label, uint64_t changed_s);
unsigned spool_each(const char *directory, spool_visit *visit, void *context);

/* Whole lines; all or none. They then outlive this process. STATUS_TOO_LARGE: the spool is full. STATUS_IO, with errno. */
enum status spool_append(const struct spool *spool, struct slice lines) MUST_USE;
/* What is in the spool then outlives the machine too. STATUS_IO. */
enum status spool_sync(const struct spool *spool) MUST_USE;
bool spool_is_empty(const struct spool *spool);

/* Becomes the sender. STATUS_BUSY: another has been it for all that time. STATUS_IO. */
enum status spool_hold(struct spool *spool, uint64_t wait_ms) MUST_USE;
/* The newest lines, borrowed until the next call. STATUS_NOT_FOUND: there are none. STATUS_IO. */
enum status spool_next(struct spool *spool, struct slice *ret_lines) MUST_USE;
/* Removes those. STATUS_IO. */
enum status spool_drop(struct spool *spool) MUST_USE;
void spool_release(struct spool *spool);

/* Lets the next processes know that the member keeps its callers waiting, or no longer does. */
void spool_note_hang(const struct spool *spool, bool hangs);
bool spool_has_hung(const struct spool *spool, uint64_t within_s);

#endif
