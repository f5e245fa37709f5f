/* A spool belongs to the URL to which its lines go. When a host's member gets a new name, what has waited for the old one would
 * never arrive. */
#ifndef CMD_REPORT_REDIRECT_H
#define CMD_REPORT_REDIRECT_H

#include "home/config.h"

/* Moves the lines of every spool in the directory that is sent with that token's file to one for `member`. Counts them. After a
 * failure the rest is still in the old spool. */
enum status redirect_spools(const char *directory, const char *token, const char *member, uint64_t *ret_lines,
                            struct config_detail *ret_detail) MUST_USE;

#endif
