/* Labels: files of answers and of the truth about them, for `credimus lab` (src/testing/lab/README.md, "Calibration").
 *
 *     labels.csv   task,worker,label     who answered what; each worker at most once a task
 *     truth.csv    task,label            the right answer to those tasks of which it is known
 *
 * The columns may stand in any order and have the names of other crowds (reader/table/sheet.h). Tasks, workers and labels are texts of 1 to 64 characters. When
 * all labels of the truth are whole numbers, there are as many as from the smallest to the largest of them, else as many as there are words. Everything is checked before
 * anything is judged; a refusal names file and line. */
#ifndef CMD_LABELS_H
#define CMD_LABELS_H

#include "cmd/command.h"
#include "lab/crowd.h"

enum { LABELS_TASKS_MAX = 1 << 19, LABELS_NAME_BYTES_MAX = 64 };

struct labels {
    struct crowd crowd;
    uint64_t answers;
    uint8_t *answer; /* owned */
    uint8_t *truth;  /* owned */
};

/* Returns COMMAND_DONE, or prints the error and returns the exit status. On failure there is nothing to free. */
int labels_read(const struct invocation *invocation, const char *labels_path, const char *truth_path,
                struct labels *ret_labels);
void labels_free(struct labels *labels);

#endif
