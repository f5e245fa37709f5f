/* The ledgers that a snapshot has replaced (node/arrival.c), with their other files. */
#include <dirent.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/state.h"

#define REPLACED_PREFIX LEDGER_FILE ".until-"

/* Returns their size. */
static uint64_t replaced_visit(const struct node *node, bool removes) {
    DIR *directory = opendir(node->config->directory);
    uint64_t bytes = 0;
    if (directory == NULL) return 0;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        struct stat file;
        if (strncmp(entry->d_name, REPLACED_PREFIX, strlen(REPLACED_PREFIX)) != 0) continue;
        if (fstatat(dirfd(directory), entry->d_name, &file, 0) != 0 || !S_ISREG(file.st_mode)) continue;
        if (!removes || unlinkat(dirfd(directory), entry->d_name, 0) == 0) bytes += (uint64_t)file.st_size;
    }
    (void)closedir(directory);
    return bytes;
}

uint64_t node_replaced_bytes(const struct node *node) { return replaced_visit(node, false); }

void node_tell_replaced(const struct node *node) {
    uint64_t bytes = node_replaced_bytes(node);
    if (bytes > 0)
        node_log(LOG_INFO,
                 "%" PRIu64 " kB of older history are in " REPLACED_PREFIX "*, which this member does not need",
                 bytes / 1000);
}

void node_remove_replaced(const struct node *node) {
    uint64_t bytes = replaced_visit(node, true);
    if (bytes > 0) node_log(LOG_INFO, "pruned " REPLACED_PREFIX "*, %" PRIu64 " kB", bytes / 1000);
}
