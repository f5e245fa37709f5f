/* The options that say how to read logs of readings and of answers (readings/datalog.h). `station`, `backtest` and `answer` each have some of
 * them, and they are found by their names. */
#ifndef CMD_DATALOG_OPTIONS_H
#define CMD_DATALOG_OPTIONS_H

#include "readings/datalog.h"
#include "tables_cli/guide_options.h"

/* clang-format off */
#define DATALOG_READINGS_SPECS \
    {"sensors", "A,B,...", "take only these sensors; 'PM*' is all that begin so (default: all columns of numbers)", 0}, \
    {"hold", "N", "a sensor without a reading keeps its last one for N periods, or for a time like 6h (default 3)", 0}, \
    {"since", "TIME", "leave out the periods before this time", 0}
#define DATALOG_TRUTHS_SPECS \
    {"missing", "VALUE...", "a value that means none, such as -200", 0}, \
    {"limits", "X,...", "the truth is a number: up to X it is the first hypothesis, and above X the next", 0}, \
    {"otherwise", "HYPOTHESIS", "the answers are a complete log of events, and this was true at all other times", 0}, \
    {"until", "TIME", "with --otherwise: the log is complete up to this time", 0}
#define DATALOG_GAPS_SPEC {"gaps", "outage", "periods without a truth are outages of the reference, and make no verdict wrong", 0}
/* clang-format on */

/* It points into itself, so it must not be copied. */
struct datalog_options {
    struct datalog_guide guide;
    struct datalog log;
    uint64_t since_us;
    uint32_t hold;
};

/* What a topic, or the command line, says of the questions. */
struct datalog_terms {
    struct period period;
    uint32_t hypotheses_count; /* 0: the truths name them */
    const char *const *hypotheses;
};

/* These return COMMAND_DONE, or print the error and return COMMAND_USAGE. */

/* Reads the guide, `since_us` and `hold`. `first_guide` is the place of GUIDE_OPTION_SPECS in the table. */
int datalog_options_read(const struct invocation *invocation, uint32_t first_guide, struct period period,
                         struct datalog_options *ret_options);
/* After that, begins the log, which the caller frees in any case. */
int datalog_options_open(const struct invocation *invocation, struct importer *importer, struct datalog_terms terms,
                         struct datalog_options *options);
/* A whole number of seconds, or 0 if the option is missing. */
int datalog_options_seconds(const struct invocation *invocation, const char *name, uint32_t most_s,
                            uint32_t *ret_seconds);

/* The name of a given option that only a log by time has use for, or NULL. */
const char *datalog_options_given(const struct invocation *invocation);
/* Refuses an option that no file has had use for, and says what was left out. */
enum status datalog_options_conclude(struct datalog_options *options) MUST_USE;

#endif
