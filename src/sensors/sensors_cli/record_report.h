/* `record --report` and `backtest --report` have a track record as JSON, from a member or from a confined child. Both write its report here. */
#ifndef CMD_RECORD_REPORT_H
#define CMD_RECORD_REPORT_H

#include "cli/command.h"

/* `record` has the fields of publish/track_json.h, and "terms" with "waiting_max" and "check_one_in". It may have "topic", "checker",
 * "troubles" with a "cause" and a "remedy" each, and "remarks". Returns COMMAND_DONE, or prints the error and returns the exit status. */
int record_report_write(const struct invocation *invocation, const char *path, const json_t *record);
/* Prints its promise and its counts as sentences, or nothing if answers could not have made them. */
void record_report_print_words(const json_t *record, const char *outcome, const char *indent);

#endif
