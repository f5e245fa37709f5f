/* The track record of a topic of the kind "question": its terms, its counts, and the test that makes a call a verdict
 * (docs/clients/formats.md, "Track records"). Members and verifiers share that test, which alone carries the promise.
 *
 *     terms    [checker's name, check_one_in, answer_within_us, waiting_max]
 *     counts   [answered, wrong, right, mistaken, overdue, forfeited, credit]
 *     record   [terms, since_height, since_us, waiting, [counts ...]], the second later field of a verdict in the log */
#ifndef WIRE_TRACK_RECORD_H
#define WIRE_TRACK_RECORD_H

#include "base/bytes.h"
#include "base/limits.h"

/* A waiting question keeps a byte for each member and hypothesis. */
enum { TRACK_HYPOTHESES_MAX = 16 };
/* A confirmed call adds 1, so a hypothesis keeps its credit only while over four fifths of its calls are right. */
enum { TRACK_CREDIT_NEEDED = 50, TRACK_CREDIT_MAX = 100, TRACK_CREDIT_LOSS = 4 };
enum { TRACK_ONE_IN_DEFAULT = 20, TRACK_CHECK_ONE_IN_MAX = 1000000 };
enum { TRACK_WAITING_DEFAULT = 1000, TRACK_WAITING_MAX = 100000000 };
/* A waiting question keeps its time in whole seconds. */
#define TRACK_ANSWER_WITHIN_MIN_US UINT64_C(1000000)
#define TRACK_ANSWER_WITHIN_MAX_US (UINT64_C(3660) * 86400 * 1000000)

struct track_terms {
    struct slice checker;  /* a member's name; borrowed */
    uint32_t check_one_in; /* the checker's member draws one in so many questions, and only those are due */
    uint32_t waiting_max;
    uint64_t answer_within_us;
};

enum status track_terms_valid(const struct track_terms *terms) MUST_USE;
void track_terms_put(struct writer *writer, const struct track_terms *terms);
/* Like the other outputs here, this one is undefined on failure. */
enum status track_terms_take(struct reader *reader, struct track_terms *ret_terms) MUST_USE;

/* What the record says of one hypothesis. */
struct track_counts {
    /* Questions whose answer was this hypothesis. */
    uint64_t answered;
    uint64_t wrong; /* those of them with a verdict for another hypothesis */
    uint64_t right; /* those of them with a verdict for this one */
    /* Verdicts for this hypothesis that no answer has confirmed. */
    uint64_t mistaken;  /* the answer was another hypothesis */
    uint64_t overdue;   /* the answer is late, and may still come */
    uint64_t forfeited; /* the checker has said that it does not know */
    uint32_t credit;
};

struct track_record {
    uint64_t since_height, since_us; /* when this record began */
    uint64_t waiting;                /* due verdicts without an answer, the overdue ones included */
    uint32_t hypotheses_count;
    struct track_counts of[TRACK_HYPOTHESES_MAX];
};
enum { TRACK_RECORD_BYTES_MAX = MEMBER_NAME_BYTES_MAX + 64 + 60 * TRACK_HYPOTHESES_MAX };

/* STATUS_BAD_VALUE for counts that no answers could have made. */
enum status track_record_valid(const struct track_record *record) MUST_USE;
void track_record_put(struct writer *writer, const struct track_terms *terms, const struct track_record *record);
enum status track_record_take(struct reader *reader, struct track_terms *ret_terms,
                              struct track_record *ret_record) MUST_USE;

/* The questions that the bound holds against one truth. An overdue or forfeited verdict for any other hypothesis counts as a wrong one. */
struct track_errors {
    uint64_t wrong, questions;
};
struct track_errors track_record_errors(const struct track_record *record, uint32_t truth);
bool track_errors_are_within(struct track_errors errors, uint32_t one_in);

/* Why a sealed question has no verdict. */
enum track_reason {
    REASON_NONE,
    REASON_NO_QUORUM,
    REASON_WEAK_EVIDENCE,
    REASON_OVER_BOUND,
    REASON_TOO_MANY_WAITING,
    REASON_LOW_CREDIT,
    TRACK_REASONS,
};
/* "-" for none, "no_quorum", "weak_evidence", "over_bound", "too_many_waiting" or "low_credit". */
const char *track_reason_name(enum track_reason reason);
/* The same as a clause for people, without a full stop. Not for REASON_NONE. */
const char *track_reason_text(enum track_reason reason);

/* REASON_NONE if a call for this hypothesis is a verdict. Otherwise the first of the last three reasons that applies. */
enum track_reason track_record_judge(const struct track_record *record, uint32_t one_in, uint32_t waiting_max,
                                     uint32_t call);

/* What a checker can say of a question, besides the index of the true hypothesis. */
enum {
    TRUTH_UNKNOWN = -1,     /* it will never know */
    TRUTH_DRAWN = -2,       /* its member's draw has made the answer due */
    TRUTH_PASSED_OVER = -3, /* that draw has not */
};

#endif
