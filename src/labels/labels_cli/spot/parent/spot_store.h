/* The parent's side of a sample's kept votes (jury/kept_votes.h). Their file is named after the digest in the stamp, so a sample
 * finds it under any name, and no draw from other votes replaces it. The child gives only that digest, and the parent chooses the folder. */
#ifndef CMD_SPOT_STORE_H
#define CMD_SPOT_STORE_H

#include "cli/terminal/output.h"
#include "labels_cli/spot/spot_options.h"

/* So much of the digest is in the name. */
enum { SPOT_STORE_KEY_BYTES = 8, SPOT_STORE_NAME_BYTES = sizeof "spot-.votes" + (size_t)2 * SPOT_STORE_KEY_BYTES };
void spot_store_name(const uint8_t key[SPOT_STORE_KEY_BYTES], char ret_name[SPOT_STORE_NAME_BYTES]);

struct spot_store {
    const struct invocation *invocation;
    const char *sample; /* beside which the votes are kept; NULL: no further piece is taken */
    char path[PATH_MAX + SPOT_STORE_NAME_BYTES];
    struct output_file output;
    uint64_t bytes;
    int code;
};

/* Whether this command line keeps the votes of a new draw: it writes a sample from files. */
bool spot_store_is_wanted(const struct invocation *invocation, const struct spot_paths *paths);
void spot_store_begin(const struct invocation *invocation, const struct spot_paths *paths,
                      struct spot_store *ret_store);
/* False for what a sound child never sends. */
bool spot_store_put(struct spot_store *store, struct slice piece);
/* Gives the file its name, or removes it if `key` is NULL. Returns as output_end. */
int spot_store_end(struct spot_store *store, const uint8_t *key);

/* Looks beside the sample, the output and the members' files, and in the current folder. Returns a descriptor, or minus an errno. */
int spot_store_open(const struct invocation *invocation, const uint8_t key[SPOT_STORE_KEY_BYTES]);

#endif
