/* libcredimus: the track record behind the verdicts of a topic of questions (docs/use/track-record.md).
 *
 * Every check of a certificate refuses a verdict that its own record does not allow. This header shows that record. Such a verdict
 * has no probability, margin or support, and it is no calibrated jury's, so all of those are 0 in its findings. */
#ifndef CREDIMUS_TRACK_H
#define CREDIMUS_TRACK_H

#include "group_check.h"
#include "verify.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CREDIMUS_TRACK_HYPOTHESES_MAX 16
#define CREDIMUS_TRACK_TEXT_SIZE      8192

/* Why a sealed question has no verdict. 0: it has one, or it is open. */
#define CREDIMUS_NO_QUORUM        1
#define CREDIMUS_WEAK_EVIDENCE    2
#define CREDIMUS_OVER_BOUND       3
#define CREDIMUS_TOO_MANY_WAITING 4
#define CREDIMUS_LOW_CREDIT       5
#define CREDIMUS_UNSEEN_RIVAL     6

/* A stable name such as "no_quorum", and a clause for people. Both are static, and empty for 0 or an unknown reason. */
const char *credimus_track_reason_name(uint32_t reason);
const char *credimus_track_reason_text(uint32_t reason);

/* What the record says of one hypothesis. */
struct credimus_track_counts {
    uint64_t answered;  /* questions whose answer was this hypothesis */
    uint64_t wrong;     /* those of them with a verdict for another one */
    uint64_t right;     /* those of them with a verdict for this one */
    uint64_t mistaken;  /* verdicts for this hypothesis whose answer was another one */
    uint64_t overdue;   /* verdicts for it whose answer is late */
    uint64_t forfeited; /* verdicts for it that the checker could not answer */
    uint32_t credit;    /* 0 if it is below that; a verdict takes at least 20 */
};

/* The record as a question was sealed, or a table's last. An open question has only `one_in`. */
struct credimus_track {
    uint32_t one_in; /* 0: the claim is not of a topic of questions, and all of this is zeros */
    uint32_t members;
    uint32_t reason;       /* of a single question; a table's rows have their own */
    uint32_t check_one_in; /* one question in so many is drawn to be answered */
    uint64_t waiting;      /* verdicts that await their answers, with the overdue ones */
    uint64_t waiting_max;  /* 0: no such limit */
    uint64_t answer_within_us;
    uint64_t since_height, since_us;                                /* when this record began */
    struct credimus_track_counts of[CREDIMUS_TRACK_HYPOTHESES_MAX]; /* in the order of the findings' hypotheses */
    char checker[CREDIMUS_NAME_SIZE];                               /* its lone checker; empty if several vote */
    char text[CREDIMUS_TRACK_TEXT_SIZE]; /* the promise and the counts, in lines for people */
};

/* Like credimus_trust_audit, and also writes `track` for CREDIMUS_HOLDS. `account` and `audit` may be NULL. */
int credimus_trust_track(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                         const struct credimus_inquiry *inquiry, void *scratch, size_t scratch_size,
                         struct credimus_findings *findings, struct credimus_account *account,
                         struct credimus_audit *audit, struct credimus_track *track, const char **fault);

#ifdef __cplusplus
}
#endif

#endif
