/* What commands share about juries and series: the paths of rounds, and how they are shown. */
#ifndef CMD_ROUND_VIEW_H
#define CMD_ROUND_VIEW_H

#include <stdio.h>

#include "cli/command.h"

enum { ROUND_PATH_BYTES = 3 * SUBJECT_BYTES_MAX + TOPIC_NAME_BYTES_MAX + 256 };

/* "/v1/topics/TOPIC/RESOURCE?subject=SUBJECT". `topic` may be NULL, if its option is missing, and `subject` for a topic's only asset. Returns COMMAND_DONE, or
 * prints the error and returns COMMAND_USAGE. */
int round_path(const struct invocation *invocation, const char *topic, const char *resource, const char *subject,
               char ret_path[ROUND_PATH_BYTES]);
/* Appends "&NAME=TIME" if the option is given: an RFC 3339 time, or a length of time before now. As above. */
int round_path_add_time(const struct invocation *invocation, uint32_t option, char path[ROUND_PATH_BYTES]);
/* "/v1/topics/TOPIC/RESOURCE?after=POSITION" or "?since=TIME", as the option says; without it, from the start. As above. */
int round_path_of_cases(const struct invocation *invocation, const char *topic, const char *resource, uint32_t option,
                        char ret_path[ROUND_PATH_BYTES]);

/* Whether a belief, as the API has it, is a round. */
bool round_view_is(const json_t *belief);
/* One line that says what an open round waits for. */
void round_view_print_wait(FILE *out, const json_t *belief);
/* Who has said what, and that line; or that it is sealed. */
void round_view_print(const json_t *belief);
/* How often a station was off, and in which series, without a newline. */
void round_view_print_stray(FILE *out, const json_t *stray);
/* The lines of a jury or a series in the list of topics. */
void round_view_print_topic(const json_t *topic);

#endif
