/* The options that import and feed share. They come first in both tables. */
#ifndef CMD_CONVERT_OPTIONS_H
#define CMD_CONVERT_OPTIONS_H

#include "cmd/import/convert.h"

enum {
    CONVERT_ASK,
    CONVERT_MODE,
    CONVERT_RHO,
    CONVERT_LIFETIME,
    CONVERT_MODEL,
    CONVERT_TLP,
    CONVERT_DRY_RUN,
    CONVERT_OPTIONS
};

/* clang-format off */
#define CONVERT_OPTION_SPECS \
    {"ask", NULL, "create a question for each subject that has no open one", 0}, \
    {"mode", "panel|pool", "with --ask: use panel if all members import the same feed (default pool)", 0}, \
    {"rho", "SHARE", "with --ask: how much the members' evidence overlaps, from 0 to 1 (default 0.2)", 0}, \
    {"lifetime", "TIME", "with --ask: how long evidence counts; 0 is forever (default 180d; needs rules 3)", 0}, \
    {"model", "FILE", "sensor model that weighs the reports (default: built in)", 0}, \
    {"tlp", "green|amber|amber+strict|red", "strictest TLP marking to share with the group (default green)", 0}, \
    {"dry-run", NULL, "print the evidence instead of submitting it", 0}
/* clang-format on */

/* Fills what these options say, and zeroes the rest. Returns COMMAND_DONE, or prints the error and returns
 * COMMAND_USAGE. */
int convert_options_read(const struct invocation *invocation, struct convert *ret_convert);

/* A length of time, rounded up to whole seconds; returns as above. */
int convert_option_seconds(const struct invocation *invocation, uint32_t option, uint64_t otherwise_s,
                           uint64_t *ret_s);

#endif
