/* `answer --wait`: answers each question of a file once the group has sealed it, so that a checker can replay its past beside the
 * stations. It outlasts its member's outages. */
#ifndef CMD_ANSWER_WAIT_H
#define CMD_ANSWER_WAIT_H

#include "cmd/sensors/answer_log.h"

/* `all` has the terms of sending, and gets the outcome. Unless the log is by time, it also has the file's rows. `check` judges the first
 * answers before they are sent, and may be NULL. */
enum status answer_wait(struct answer_log *log, struct answering *all,
                        enum status (*check)(struct answering *first)) MUST_USE;

#endif
