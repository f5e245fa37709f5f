/* A follower that loses its list must not fall back on the founders, and a fork must not be forgotten with the next restart. So the
 * state directory has the history in a file of its own, and the proof until the owner takes it away. A part of follow/follower.h. */
#include <stdlib.h>
#include <unistd.h>

#include "base/num.h"
#include "follow/follower.h"
#include "follow/host_clock.h"
#include "home/keys.h"
#include "home/log.h"

#define MEMORY_HISTORY_FILE "history"
#define MEMORY_FORK_FILE    "history.fork"
#define MEMORY_LATER_FILE   "history.fork.later"

enum { MEMORY_PATH_BYTES = CONFIG_PATH_BYTES + 32 };
/* Nothing is left to do about a second history that the follower has taken, so its alarm ends by itself. */
#define MEMORY_SECOND_HISTORY_US (UINT64_C(86400) * 1000000)

static const char *memory_path(const struct list_follower *follower, const char *name,
                               char ret_path[MEMORY_PATH_BYTES]) {
    (void)snprintf(ret_path, MEMORY_PATH_BYTES, "%s/%s", follower->journal.directory, name);
    return ret_path;
}

static void memory_recall(struct list_follower *follower) {
    struct history history;
    size_t bytes = 0;
    uint8_t *data = journal_read(follower->journal.directory, MEMORY_HISTORY_FILE, &bytes);
    if (data == NULL) return;
    const struct trust *known = copy_known(follower->copy);
    enum status status = trust_recall(known, slice_of(data, bytes), &history);
    if (status == STATUS_OK) status = copy_learn(follower->copy, &known->chain, &history);
    if (status != STATUS_OK && status != STATUS_WRONG_CHAIN)
        node_log(LOG_WARNING, "%s/" MEMORY_HISTORY_FILE " is not used: %s", follower->journal.directory,
                 status_text(status));
    free(data);
}

/* The stored list comes first, so that it stays in force although the members have changed since. */
void follower_load_history(struct list_follower *follower) {
    const struct trust *given = follower->given;
    memory_recall(follower);
    if (copy_learn(follower->copy, &given->chain, &given->history) == STATUS_FORKED)
        node_log(LOG_ERROR, "what %s holds is of another history than the file of --genesis, and is not used",
                 follower->journal.directory);
    if (follower->own == NULL && roster_heads(copy_roster(follower->copy)) == 1)
        node_log(LOG_INFO, "lists are checked against a founder's key alone; if the group has grown, " TRUST_REMEDY);
    follower->is_history_unsaved = copy_facts(follower->copy)->height > 0;
}

/* One more than the epoch of the proof in that file; 0: there is none. */
static uint64_t memory_proven(const struct list_follower *follower, const char *name) {
    size_t bytes = 0;
    uint8_t *data = journal_read(follower->journal.directory, name, &bytes);
    uint64_t epochs = data != NULL ? trust_fork_epoch(slice_of(data, bytes)) + 1 : 0;
    free(data);
    return epochs;
}

/* The first proof stays, and a further one must be against later members, so that a forger can't wear out the disk. */
static void memory_save_proof(struct list_follower *follower, const char *proof) {
    char path[MEMORY_PATH_BYTES];
    uint64_t first = memory_proven(follower, MEMORY_FORK_FILE), later = memory_proven(follower, MEMORY_LATER_FILE);
    if ((first > 0 && trust_fork_epoch(slice_of_text(proof)) < num_max_u64(first, later)) ||
        file_replace(memory_path(follower, first > 0 ? MEMORY_LATER_FILE : MEMORY_FORK_FILE, path), 0644,
                     slice_of_text(proof), &follower->files_trouble) == STATUS_OK)
        copy_set_fork(follower->copy, NULL);
}

void follower_save_history(struct list_follower *follower) {
    char path[MEMORY_PATH_BYTES];
    const char *proof = copy_fork(follower->copy);
    follower->has_fork = proof != NULL || access(memory_path(follower, MEMORY_FORK_FILE, path), F_OK) == 0;
    if (proof != NULL) memory_save_proof(follower, proof);
    follower->has_later_fork = access(memory_path(follower, MEMORY_LATER_FILE, path), F_OK) == 0;
    if (!follower->is_history_unsaved) return;
    char *text = trust_spell(copy_known(follower->copy));
    follower->is_history_unsaved = file_replace(memory_path(follower, MEMORY_HISTORY_FILE, path), 0600,
                                                slice_of_text(text), &follower->files_trouble) != STATUS_OK;
    free(text);
}

const char *follower_history_trouble(const struct list_follower *follower) {
    if (follower->has_later_fork)
        return "keys of later members have signed two histories too. The proof is " MEMORY_LATER_FILE
               " in the state directory: check it with `credimus proof verify`, and move it away to end this alarm";
    if (!follower->has_fork && follower->second_history_us > 0 &&
        host_clock_us() < follower->second_history_us + MEMORY_SECOND_HISTORY_US)
        return "the only member has gone back and signed a second history, which this follower has taken. "
               "Unless its machine was put back to an image, its key is stolen. `credimus group continue` there ends this alarm";
    if (!follower->has_fork) return NULL;
    return "keys of this group have signed two histories. The proof is " MEMORY_FORK_FILE
           " in the state directory: check it with `credimus proof verify`, and move it away to end this alarm";
}
