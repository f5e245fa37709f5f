/* For `answer` on a topic with a period: a file that has the truth by time (learning/truths.h) becomes answers to that topic's questions. */
#ifndef CMD_ANSWER_LOG_H
#define CMD_ANSWER_LOG_H

#include "questions/answering.h"
#include "sensors_cli/datalog_options.h"
#include "tables_cli/engine.h"

/* All zeros at first. It points into itself, so it must not be copied. */
struct answer_log {
    bool is_by_time; /* otherwise the file names subjects, and is left to the caller */
    struct datalog_options options;
    /* Of the due questions that it has been asked about. */
    uint64_t gaps;
    char first_gap[SUBJECT_BYTES_MAX + 1];
    uint64_t first_us, last_us;
    struct {
        bool is_due, was_last_due; /* some period, and the file's last */
    } * assets;
    char stranger[SUBJECT_BYTES_MAX + 1]; /* one that the file lacks */
};

/* Returns the exit status. */
int answer_log_read(struct engine_run *run, uint32_t first_guide, const json_t *topic, struct input *input,
                    struct answer_log *log);
void answer_log_free(struct answer_log *log);

/* Adds an answer for each period that the file names, and for each due question that --otherwise or --gaps answers. */
enum status answer_log_add_all(struct answer_log *log, struct answering *answering) MUST_USE;
/* Adds the answer to one due question, if the file reaches that far. For a gap it abstains, so that no station waits for that. */
void answer_log_add_due(struct answer_log *log, struct answering *answering, const json_t *due);
/* After either: refuses events of an asset that no due question has, which --otherwise would turn into the usual state. */
enum status answer_log_check_assets(const struct answer_log *log) MUST_USE;
/* Whether the group has sealed a question on the file's last period, or a later one. `ret_is_complete`: it has seen all of that period's. */
enum status answer_log_has_ended(const struct answer_log *log, const char *topic, bool *ret_has_ended,
                                 bool *ret_is_complete) MUST_USE;
void answer_log_note_gaps(const struct answer_log *log);

#endif
