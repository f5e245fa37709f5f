/* libcredimus: the answers that the checkers of a topic of questions have given (docs/use/track-record.md).
 *
 * A topic lists each answer and each change of one, from rules 14 on. A member serves any range of that list as a certificate:
 * GET /v1/topics/TOPIC/answers/table. Errors, threads and memory are as in verify.h. */
#ifndef CREDIMUS_ANSWERS_H
#define CREDIMUS_ANSWERS_H

#include "track.h"

#ifdef __cplusplus
extern "C" {
#endif

/* As a verdict or an answer, besides the index of a hypothesis. */
#define CREDIMUS_ANSWER_NONE    (-1)
#define CREDIMUS_ANSWER_UNKNOWN (-2) /* the checkers don't know, or are tied: forget an earlier answer */
#define CREDIMUS_ANSWER_OUTAGE  (-3) /* the truth is missing, for a reason that has nothing to do with it */

#define CREDIMUS_ANSWER_CHECKERS_SIZE 256

struct credimus_answer {
    size_t size;     /* for credimus_client_answers, set that of an array's first; nothing else reads it */
    uint64_t number; /* of its question, in the order of sealing */
    uint64_t time_s; /* when it was listed: seconds since the Unix epoch */
    int32_t answer;  /* never CREDIMUS_ANSWER_NONE */
    int32_t earlier; /* the answer that this one corrects, if any */
    int32_t verdict; /* that the question had got, if any */
    uint32_t checkers_count;
    uint8_t question[16];                  /* its id */
    char position[CREDIMUS_POSITION_SIZE]; /* to go on from there later, at any member */
    char subject[CREDIMUS_SUBJECT_SIZE];   /* empty if the member's log lacks it, or the member withholds it */
    char truth[CREDIMUS_HYPOTHESIS_SIZE];  /* the answer as people write it: a hypothesis, "outage" or "?" */
    /* Who gave it, with a space between two names, as far as they fit. For "?", all who have voted. */
    char checkers[CREDIMUS_ANSWER_CHECKERS_SIZE];
};

/* A range of the list. It borrows from the certificate. */
struct credimus_answers {
    uint64_t count;    /* of its rows */
    uint64_t later;    /* rows after those, by the signed count; ask for them from `until` on */
    uint64_t as_of_us; /* when that count was signed */
    char after[CREDIMUS_POSITION_SIZE], until[CREDIMUS_POSITION_SIZE];
    uint32_t hypotheses_count;
    char hypotheses[CREDIMUS_TRACK_HYPOTHESES_MAX][CREDIMUS_HYPOTHESIS_SIZE];
    /* Private: the cursor of credimus_answers_next. */
    struct credimus_list rows;
    uint64_t number;
    uint8_t hash[32];
};

/* Like credimus_trust_judge, for a certificate of answers. Give the inquiry the topic, and as `after` the position that you have asked
 * for. Its kind of demand is not read. */
int credimus_trust_answers(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                           const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                           struct credimus_answers *answers, const char **fault);

/* Writes the next row, oldest first, and returns 1. After the last, it returns 0. */
int credimus_answers_next(struct credimus_answers *answers, struct credimus_answer *answer);

#ifdef __cplusplus
}
#endif

#endif
