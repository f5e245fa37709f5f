/* A station's one file, in SQLite (docs/clients/formats.md, "A station's file"). It has the station's two parts, the reports that await
 * sending or an answer, and the latest answers, with which the model is brought up to date at a start.
 *
 * Invariant: a report is durable before it is sent, together with the trends that it has moved. So a kill loses nothing that was
 * reported on, and a report that is sent again is the same. */
#ifndef STATION_STATE_FILE_H
#define STATION_STATE_FILE_H

#include "base/bytes.h"
#include "credimus/station.h"

/* What the file is for. Another group's, member's or topic's is refused. */
struct state_file_owner {
    const char *text;
    uint32_t hypotheses_count;
};

struct state_file;

/* Creates the file, or loads it into a station that has just been opened. `*ret_file` is set even on failure, for state_file_error, and must be
 * closed. Every function that returns a status explains a failure there, with the file's name. */
enum status state_file_open(const char *path, struct state_file_owner owner, struct credimus_station *station,
                            struct state_file **ret_file) MUST_USE;
/* What was not committed is lost. NULL is ignored. */
void state_file_close(struct state_file *file);
const char *state_file_error(const struct state_file *file);

/* Where the station stands, as of the last commit or later. */
struct state_file_marks {
    uint64_t until_us; /* it has reported on all periods that had ended by then; 0 in a new file */
    char position[CREDIMUS_POSITION_SIZE]; /* in the topic's answers */
};
struct state_file_marks *state_file_marks(struct state_file *file);

/* Call it between two reports. `has_new_model` if the station has loaded one from elsewhere. */
enum status state_file_commit(struct state_file *file, bool has_new_model) MUST_USE;

enum status state_file_add_report(struct state_file *file, const struct credimus_station_report *report) MUST_USE;
/* Whether the unsent reports pass its limit. It never forgets those by itself, so send or drop some. */
bool state_file_is_full(const struct state_file *file);

/* The oldest reports that are committed and not sent. */
enum { STATE_FILE_OUTBOX_MAX = 10000 };
struct state_file_outbox {
    size_t count;
    int64_t last; /* private */
    const char *subjects[STATE_FILE_OUTBOX_MAX];
    double logliks[STATE_FILE_OUTBOX_MAX * CREDIMUS_TRACK_HYPOTHESES_MAX];
    char texts[STATE_FILE_OUTBOX_MAX * CREDIMUS_SUBJECT_SIZE];
};
enum status state_file_read_outbox(struct state_file *file, struct state_file_outbox *ret_outbox) MUST_USE;
enum status state_file_mark_sent(struct state_file *file, const struct state_file_outbox *outbox) MUST_USE;

/* Teaches the station, if it has reported on this question and still has the example. A `truth` of -1 is none. */
enum status state_file_take_answer(struct state_file *file, const char *subject, int truth,
                                   bool *ret_is_learned) MUST_USE;
/* Whether a report on a period from `start_us` on awaits its answer. */
enum status state_file_awaits(struct state_file *file, uint64_t start_us, bool *ret_awaits) MUST_USE;
/* Forgets the sent reports on periods before this time, whose answers would come too late. */
enum status state_file_forget_before(struct state_file *file, uint64_t start_us) MUST_USE;
/* Forgets all reports on periods from this time on, and commits the station, which has been turned back to it. */
enum status state_file_turn_back(struct state_file *file, uint64_t start_us) MUST_USE;

#endif
