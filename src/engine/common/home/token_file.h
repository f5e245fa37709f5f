/* The named tokens of a member, in a file that holds only their hashes:
 *
 *     {"credimus_tokens": 1, "tokens": [{"name": "firewall", "role": "list", "sha256": "<64 hex>",
 *       "created": "2026-01-02T03:04:05Z", "expires": "...", "revoked": "...",      the last two are optional
 *       "marking": "green", "topics": ["threats"]}]}                                only for that role; optional
 *
 * The role "report" needs topics, and "report,list" may have a marking too. Version 2 adds its bounds, "kinds": "addresses",
 * "max_for" and "max_area", and "enrolled_by". A file without these is still written as version 1.
 *
 * Invariant: the file is replaced whole, and one that can't be read admits no named token. */
#ifndef HOME_TOKEN_FILE_H
#define HOME_TOKEN_FILE_H

#include <jansson.h>
#include <stdio.h>
#include <sys/stat.h>

#include "home/config.h"
#include "home/tokens.h"

/* The token of an invitation has this before the newcomer's name. */
#define TOKEN_INVITED "invited-"

/* A missing file is an empty table. There is room for one more token; free `at`. The statuses of file_read,
 * STATUS_BAD_FORMAT and STATUS_VERSION. */
enum status token_file_load(const char *path, struct token_table *ret_table,
                            struct config_detail *ret_detail) MUST_USE;
enum status token_file_save(const char *path, const struct token_table *table,
                            struct config_detail *ret_detail) MUST_USE;
/* Whoever changes the file holds this lock from before loading it, or could undo another's revocation. Close `ret_lock`.
 * STATUS_IO; STATUS_BUSY unless it `waits`. */
enum status token_file_lock(const char *path, bool waits, int *ret_lock, struct config_detail *ret_detail) MUST_USE;
/* Adds a host's token for a running member, without waiting. STATUS_OK also if it is there already, and valid.
 * STATUS_CONFLICT: its name or hash is another's. STATUS_TOO_MANY: half of all room is taken, and the rest is the operator's.
 * Otherwise as above. With `replaces`, it takes the place of a host's token of its name. */
enum status token_file_enrol(const char *path, const struct api_token *token, bool replaces,
                             struct config_detail *ret_detail) MUST_USE;
/* A token as the file has it, without its hash. A new reference. */
json_t *token_file_describe(const struct api_token *token);

/* A running member's view of the file. Starts zeroed. */
struct token_watch {
    struct token_table table;
    struct stat seen; /* zeros: there was no file */
    FILE *held;       /* that file, so that no other gets its inode number */
    bool must_retry;  /* reading failed, for a reason that may pass */
};
/* The table as the file has it now, at the cost of one stat if nothing has changed. Changes are logged. */
const struct token_table *token_watch_look(struct token_watch *watch, const struct node_config *config);
void token_watch_free(struct token_watch *watch);

#endif
