/* The options that say how to read a file (reader/field/guide.h). They stand together in a command's table. */
#ifndef CMD_GUIDE_OPTIONS_H
#define CMD_GUIDE_OPTIONS_H

#include "cli/options.h"
#include "reader/field/guide.h"

enum { GUIDE_COLUMN, GUIDE_MAP, GUIDE_ONLY, GUIDE_TIMEZONE, GUIDE_DATES, GUIDE_MIDNIGHT, GUIDE_OPTIONS };

/* clang-format off */
#define GUIDE_TIME_SPECS \
    {"timezone", "ZONE", "zone of times that name none, like +02:00 or Europe/Berlin (default UTC)", 0}, \
    {"dates", "dmy|mdy|ymd", "whether the day, the month or the year comes first in 01/02/03", 0}, \
    {"midnight", "end|start", "whether 24:00 is the end or the start of its day", 0}
#define GUIDE_OPTION_SPECS \
    {"column", "ROLE=NAME...", "take a column, by name, number or JSON path, as subject, verdict, vote, time, ignore ...", 0}, \
    {"map", "[COLUMN:]VALUE=WORD...", "read a value as a known word, such as benign, amber, pass or skip", 0}, \
    {"only", "COLUMN=VALUE...", "read only the rows with this value", 0}, \
    GUIDE_TIME_SPECS
/* Two more, only for commands that read votes, anywhere in their table. */
#define GUIDE_SCORES_SPEC \
    {"scores", "SCALE", "what a model's numbers are: probabilities, percentages, counts, logarithms or logits (default: detected)", 0}, \
    {"base-rates", "CLASS=SHARE,...", "divide each probability by its class's share of all cases, so that a rare class can win", 0}
/* clang-format on */

/* `first` is their place in the table. Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
int guide_options_read(const struct invocation *invocation, uint32_t first, struct guide *ret_guide);
/* The same for GUIDE_TIME_SPECS alone. */
int guide_options_read_times(const struct invocation *invocation, uint32_t first, struct moment_style *ret_style);

#endif
