/* The track record of a topic of the kind "question": its counts, and the test that makes a call a verdict
 * (docs/clients/formats.md, "Track records"). Members and verifiers share that test, which alone carries the promise.
 *
 *     counts  [answered, wrong, right, mistaken, overdue, forfeited, credit, awaited, excused, confirmed, staked]
 *     record  [terms without stations, since_height, since_us, waiting, [counts ...], trusted, listed]
 *
 * A record is the second later field of a verdict in the log. Under rules 13, counts end with the credit, and a record with its counts. */
#ifndef WIRE_TRACK_RECORD_H
#define WIRE_TRACK_RECORD_H

#include "wire/questions/track_terms.h"

/* A waiting question keeps a byte for each member and hypothesis. */
enum { TRACK_HYPOTHESES_MAX = 16 };
/* A verdict takes so many confirmed calls for each one that may be wrong, and a call that waits stakes so much credit. A confirmed
 * call adds 1, so a hypothesis keeps its credit only while over four fifths of its calls are right. */
enum { TRACK_STAKE = 4 };
/* The least credit for a verdict. */
enum { TRACK_CREDIT_NEEDED = 20, TRACK_CREDIT_NEEDED_13 = 50 };
/* Under rules 13 it ends here. Since then it goes beyond, by the stakes of as many calls as have lately waited at once. */
enum { TRACK_CREDIT_MAX = 100 };

/* What the record says of one hypothesis. */
struct track_counts {
    /* Questions whose answer was this hypothesis. */
    uint64_t answered;
    uint64_t wrong; /* those of them with a verdict for another hypothesis */
    uint64_t right; /* those of them with a verdict for this one */
    /* Verdicts for this hypothesis that no answer has confirmed. */
    uint64_t mistaken;  /* the answer was another hypothesis */
    uint64_t overdue;   /* the answer is late, and may still come */
    uint64_t forfeited; /* the checkers don't know, or are tied */
    int64_t credit;     /* at least minus `staked` */
    /* The rest is 0 under rules 13. Two more kinds of such verdicts: */
    uint64_t awaited; /* the answer is not late yet */
    uint64_t excused; /* the answer was `outage` */
    /* Calls for this hypothesis, whether or not they were verdicts. */
    uint64_t confirmed;
    uint64_t staked; /* the answer is not late yet */
};

/* The verdicts for a hypothesis that are known to be neither right nor wrong. Those that a draw has passed over are in no count. */
static inline uint64_t track_unchecked(const struct track_counts *of) {
    return of->awaited + of->overdue + of->forfeited + of->excused;
}

struct track_record {
    uint64_t since_height, since_us; /* when this record began */
    uint64_t waiting;                /* due verdicts without an answer, the overdue ones included */
    uint32_t hypotheses_count;
    struct track_counts of[TRACK_HYPOTHESES_MAX];
    bool has_stakes; /* it goes by rules 14 */
    uint64_t listed; /* the rows in the topic's list of answers (wire/questions/answer_list.h) */
    /* All whom this record has ever trusted alone: the checkers of any time at which f or fewer could make an answer. It is borrowed. */
    struct name_list trusted;
};
enum {
    TRACK_RECORD_BYTES_MAX =
        2 * TRACK_CHECKERS_BYTES_MAX + TRACK_TERMS_NUMBERS_BYTES_MAX + 48 + 100 * TRACK_HYPOTHESES_MAX
};

/* STATUS_BAD_VALUE for counts that no answers could have made. */
enum status track_record_valid(const struct track_record *record) MUST_USE;
void track_record_put(struct writer *writer, const struct track_terms *terms, const struct track_record *record);
/* `heads` are the members of that time, which tell whether a record of rules 13 has trusted its checker alone. The outputs are
 * undefined on failure. */
enum status track_record_take(struct reader *reader, uint32_t heads, struct track_terms *ret_terms,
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
    REASON_UNSEEN_RIVAL, /* from rules 14 on */
    TRACK_REASONS,
};
/* "-" for none, "no_quorum", "weak_evidence", "over_bound", "too_many_waiting", "low_credit" or "unseen_rival". */
const char *track_reason_name(enum track_reason reason);
/* The same as a clause for people, without a full stop. Not for REASON_NONE. */
const char *track_reason_text(enum track_reason reason);

static inline int track_credit_needed(const struct track_record *record) {
    return record->has_stakes ? TRACK_CREDIT_NEEDED : TRACK_CREDIT_NEEDED_13;
}
/* The part of the test that looks only at the call's own counts: REASON_LOW_CREDIT, REASON_TOO_MANY_WAITING or REASON_NONE. */
enum track_reason track_judge_credit(const struct track_record *record, uint32_t call);
/* REASON_NONE if a call for this hypothesis is a verdict. Otherwise one of the last four reasons. */
enum track_reason track_record_judge(const struct track_record *record, uint32_t one_in, uint32_t waiting_max,
                                     uint32_t call);

/* What a checker can say of a question, besides the index of the true hypothesis. */
enum {
    TRUTH_UNKNOWN = -1,     /* it will never know, and abstains */
    TRUTH_DRAWN = -2,       /* its member's draw has made the answer due */
    TRUTH_PASSED_OVER = -3, /* that draw has not */
    TRUTH_OUTAGE = -4,      /* the truth is missing, for a reason that has nothing to do with it; from rules 14 on */
};
static inline bool truth_is_draw(int32_t value) { return value == TRUTH_DRAWN || value == TRUTH_PASSED_OVER; }
/* How people and files spell the other two. No new topic has a hypothesis of such a name. */
#define TRUTH_UNKNOWN_WORD "?"
#define TRUTH_OUTAGE_WORD  "outage"
/* How often a checker can change its vote on one question. */
enum { TRUTH_CORRECTIONS_MAX = 3 };

#endif
