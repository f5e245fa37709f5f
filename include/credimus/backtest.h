/* libcredimus: what sensors would get in a topic of the kind "question", from their history and without a group. This is the code of
 * `credimus backtest` and of the members. Errors, threads and memory are as in arrays.h. */
#ifndef CREDIMUS_BACKTEST_H
#define CREDIMUS_BACKTEST_H

#include "arrays.h"
#include "track.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Turns one sensor's log-likelihoods, a row of 2 to 16 `hypotheses` for each question, into the bytes that members keep: one for each
 * number. A row of only NaN is silence. Any other row with NaN, with plus infinity or with only minus infinity is refused; then `bad_row`
 * gets its index, unless it is NULL, and `reports` is undefined. */
int credimus_backtest_pack(const double *logliks, size_t questions, uint32_t hypotheses, uint8_t *reports,
                           size_t *bad_row, const char **fault);

/* A truth is the index of a hypothesis, CREDIMUS_NO_ANSWER for an answer that becomes overdue, or one of these. */
#define CREDIMUS_BACKTEST_UNKNOWN (-2) /* the checker says that it will never know */
#define CREDIMUS_BACKTEST_OUTAGE  (-3) /* the truth is missing, for a reason that has nothing to do with it */

struct credimus_backtest {
    size_t questions;
    uint32_t sensors;              /* 1 to 256 */
    uint32_t hypotheses;           /* 2 to 16 */
    const uint8_t *const *reports; /* of each sensor, from credimus_backtest_pack */
    const int8_t *truths;
    /* The topic's terms. 0 is the default. */
    uint32_t one_in;       /* 20 */
    uint32_t answer_every; /* 100: after so many questions their answers come, and those that don't are overdue */
    uint32_t waiting_max;  /* no such limit */
    uint32_t check_one_in; /* 1 */
};

/* What a backtest has come to. It lives in your memory, aligned as by malloc, and must not be stored. */
struct credimus_backtest_record;
size_t credimus_backtest_size(void);

/* Takes the questions in their order. Writes each one's verdict or CREDIMUS_NO_ANSWER, and its reason as in track.h. */
int credimus_backtest_run(const struct credimus_backtest *backtest, int8_t *verdicts, uint8_t *reasons,
                          struct credimus_backtest_record *record, size_t size, const char **fault);

/* Writes the counts of each hypothesis, and the reputation of each sensor, from 0 to 1. */
void credimus_backtest_read(const struct credimus_backtest_record *record, struct credimus_track_counts *counts,
                            double *reputations);

enum { CREDIMUS_BACKTEST_TEXT, CREDIMUS_BACKTEST_HTML };
#define CREDIMUS_BACKTEST_TEXT_SIZE 1000000 /* enough unless the sensors' names are very long */

/* Writes what the sensors would get, and why not more, as lines of text or as a report in one HTML file, with a NUL at the end. It takes
 * the names of the hypotheses and of the sensors, in UTF-8 and not empty. */
int credimus_backtest_describe(const struct credimus_backtest_record *record, const char *const *hypotheses,
                               const char *const *sensors, int format, char *text, size_t size, const char **fault);

#ifdef __cplusplus
}
#endif

#endif
