/* The file in which a member keeps its successors (wire/successor.h). It is no secret, and it may run ahead of the directory: a
 * `group continue` that was interrupted or undone leaves a statement, which is then ignored. */
#ifndef HOME_SUCCESSORS_FILE_H
#define HOME_SUCCESSORS_FILE_H

#include "home/config.h"

#define SUCCESSORS_FILE "successors"

/* Signs that `heir` succeeds the member's present chain, and stores that. It signs with the key that its hosts know, which
 * during a change of keys is the old one. `config` need have no secrets. The time is from successor_time.
 * Fails as key_load and file_replace do. */
enum status successors_file_extend(const struct node_config *config, const struct genesis *heir, uint64_t signed_us,
                                   struct config_detail *ret_detail) MUST_USE;

/* What a starting member serves, for the caller to free. A successor that lacks the statement for its own genesis, as after
 * `credimus refound`, signs it now. `config` has its secrets. Trouble is logged. */
uint8_t *successors_file_load(const struct node_config *config, uint64_t now_us, size_t *ret_bytes);

#endif
