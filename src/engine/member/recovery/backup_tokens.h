/* A backup travels, and outlives the key in it. A token that could be read from it would command the member for good. So a backup has
 * only the hashes of the token files. A restore draws new files, and lets the owner's copies of the old ones in as named tokens. */
#ifndef RECOVERY_BACKUP_TOKENS_H
#define RECOVERY_BACKUP_TOKENS_H

#include "home/token_file.h"

/* A new object: by the name of each token file that can be read, its hash in hex. */
json_t *backup_tokens_hash(const char *directory);
/* Whether a text has one of those tokens, or a named one of the role admin. */
bool backup_tokens_are_in(const json_t *hashes, const struct token_table *named, struct slice text);

/* For a directory from an archive, whose `hashes` may be anything. Token files that are there stay. `ret_count` is the number of old
 * tokens that go on under a name. */
enum status backup_tokens_restore(const char *directory, const json_t *hashes, uint32_t *ret_count,
                                  struct config_detail *ret_detail) MUST_USE;
/* Revokes the tokens that stand in for earlier files of that role. `ret_count` is their number. */
enum status backup_tokens_end(const char *directory, enum role role, uint32_t *ret_count,
                              struct config_detail *ret_detail) MUST_USE;

#endif
