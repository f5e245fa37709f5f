/* `answer --wait`: answers each question of a file once the group has sealed it, so that a checker can replay its past beside the
 * stations. It outlasts its member's outages. */
#ifndef CMD_ANSWER_WAIT_H
#define CMD_ANSWER_WAIT_H

#include "sensors_cli/answer_log.h"

/* Judges answers before they are sent. `sent` is the outcome of those before them, or NULL. */
typedef enum status answer_check(struct answering *next, const json_t *sent);

/* `all` has the terms of sending, and gets the outcome. Unless the log is by time, it also has the file's rows. `check` may be NULL. */
enum status answer_wait(struct answer_log *log, struct answering *all, answer_check *check) MUST_USE;

#endif
