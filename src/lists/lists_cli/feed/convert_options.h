/* The options that import and feed share. They come first in both tables. */
#ifndef CMD_CONVERT_OPTIONS_H
#define CMD_CONVERT_OPTIONS_H

#include "feeds/convert.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"

enum {
    CONVERT_ASK,
    CONVERT_TOPIC,
    CONVERT_SOURCE,
    CONVERT_REPLACE,
    CONVERT_FORCE,
    CONVERT_FOR,
    CONVERT_MODE,
    CONVERT_RHO,
    CONVERT_LIFETIME,
    CONVERT_MODEL,
    CONVERT_TLP,
    CONVERT_DRY_RUN,
    CONVERT_GUIDE,
    CONVERT_OPTIONS = CONVERT_GUIDE + GUIDE_OPTIONS
};

/* clang-format off */
#define CONVERT_OPTION_SPECS \
    {"ask", NULL, "also report on subjects that are new to the group", 0}, \
    {"topic", "NAME", "report into this topic and nowhere else; implies --ask (default threats)", 0}, \
    {"source", "NAME", "the list's name: it gets one report a subject; implies --ask", 0}, \
    {"replace", NULL, "with --source: retract what the source no longer lists", 0}, \
    {"force", NULL, "retract what is no longer listed even if that is more than 95 % of it", 0}, \
    {"for", "TIME", "reports end so long after they were last listed or observed, like 14d; implies --ask", 0}, \
    {"mode", "pool", "with --ask: the mode of the questions, and the only one", 0}, \
    {"rho", "SHARE", "with --ask: how much the members' evidence overlaps, from 0 to 1 (default 0.2)", 0}, \
    {"lifetime", "TIME", "with --ask: how long evidence counts; 0 is forever (default 180d; needs rules 3)", 0}, \
    {"model", "FILE", "sensor model that weighs the reports (default: built in)", 0}, \
    {"tlp", "green|amber|amber+strict|red", "strictest TLP marking to share with the group (default green)", 0}, \
    {"dry-run", NULL, "print the evidence instead of submitting it", 0}, \
    GUIDE_OPTION_SPECS
/* clang-format on */

static inline bool convert_options_ask(const struct invocation *invocation) {
    return option_given(invocation, CONVERT_ASK) || option_given(invocation, CONVERT_TOPIC) ||
           option_given(invocation, CONVERT_SOURCE) || option_given(invocation, CONVERT_FOR);
}

/* Fills what these options say, and zeroes the rest. Returns COMMAND_DONE, or prints the error and returns
 * COMMAND_USAGE. `list` is NULL, or it is the default of --source, and without --for implies --replace. */
int convert_options_read(struct engine_run *run, const char *list, struct convert *ret_convert);

/* The value of --tlp; returns as above. */
int convert_option_marking(const struct invocation *invocation, enum marking *ret_widest);

/* A length of time, rounded up to whole seconds; returns as above. */
int convert_option_seconds(const struct invocation *invocation, uint32_t option, uint64_t otherwise_s,
                           uint64_t *ret_s);

#endif
