/* Whether the owner of a member's directory, as whom the member runs, can use the files in it. */
#ifndef RECOVERY_OWNERSHIP_H
#define RECOVERY_OWNERSHIP_H

#include "home/config.h"

/* Tries the files as that user, so it checks nothing unless it is run by root or the owner. `config` is NULL if it could
 * not be read. STATUS_NOT_ALLOWED, with the first file that fails. */
enum status ownership_check(const char *directory, const struct node_config *config,
                            struct config_detail *ret_detail) MUST_USE;

#endif
