/* The rule by which a topic earns its verdicts from later answers (docs/trust/belief.md, "Track records"). Members and `backtest` both
 * run this code.
 *
 * The reputations weigh the reports, and a hypothesis that then clears each rival's threshold is the call. Answers teach both. They decide
 * only how many questions get a verdict: the promise rests on track_record_judge alone.
 *
 * Invariant: a lead is never more than all but any `minority` members give it, at their reputations. */
#ifndef BELIEF_TRACK_H
#define BELIEF_TRACK_H

#include "base/outlet.h"
#include "wire/questions/answer_list.h"

/* Evidence against a hypothesis fits a byte: so many steps make a nat, and a report says at most 8 nats. */
enum { TRACK_STEPS_PER_NAT = 30, TRACK_STEPS_MAX = 8 * TRACK_STEPS_PER_NAT };
enum { TRACK_REPUTATION_ONE = 1 << 24, TRACK_REPUTATION_FIRST = TRACK_REPUTATION_ONE / 4 };
/* One nat of a lead or a threshold. */
#define TRACK_NAT ((int64_t)TRACK_STEPS_PER_NAT * TRACK_REPUTATION_ONE)

/* An answer moves a reputation by its gain in nats, over this. */
enum { TRACK_LEARNING_DIVISOR = 2048 };
/* One call, in a peak. */
enum { TRACK_PEAK_ONE = 8 };

/* Turns log-likelihoods in quanta into the steps by which each lies below the largest. */
void track_steps_of(const int64_t *logliks, uint32_t hypotheses_count, uint8_t *ret_steps);

/* What the members have reported on one question. Silence is all zeros, and so is a member with a proof against it. */
struct track_evidence {
    const uint8_t *steps; /* member by member, one for each hypothesis */
    uint32_t places;
    uint32_t minority; /* how many members may lie */
};

/* The record and the reputations after so many answers. */
struct track_point {
    uint64_t answers, time_us;
    uint64_t answered[TRACK_HYPOTHESES_MAX], right[TRACK_HYPOTHESES_MAX], wrong[TRACK_HYPOTHESES_MAX];
    uint8_t reputations[MEMBERS_MAX]; /* in TRACK_POINT_ONE */
};
enum { TRACK_POINTS_MAX = 64, TRACK_POINT_ONE = 200 };

struct track {
    struct track_record record;
    uint32_t one_in;
    uint64_t newest;                          /* the number of the last question that was due */
    uint64_t due;                             /* questions that await their answers, with or without a verdict */
    uint64_t answers;                         /* that have taught */
    uint64_t missed;                          /* answers that have become overdue since the last one came */
    int64_t thresholds[TRACK_HYPOTHESES_MAX]; /* the lead that it takes to rule each hypothesis out */
    uint64_t peaks[TRACK_HYPOTHESES_MAX];     /* the most of its calls that have lately waited at once */
    uint64_t
        without_credit[TRACK_HYPOTHESES_MAX]; /* under rules 13: `newest`, when a score last left its credit at 0 */
    uint32_t reputations[MEMBERS_MAX];
    /* The history has a point after every `stride` answers. Once it is full, every other point goes and the stride doubles. */
    uint64_t stride;
    uint32_t points_count;
    struct track_point points[TRACK_POINTS_MAX];
};

/* What a question has added to the credit of its call. Snapshots have these numbers. */
enum track_worth {
    WORTH_NOTHING,
    WORTH_CONFIRMED,
    WORTH_UNANSWERED, /* a call that was no verdict, and has no truth */
    WORTH_STAKE,      /* a wrong call, or a verdict without a truth */
};

/* A question with a quorum, from its seal on. */
struct track_question {
    uint64_t number; /* in the order of sealing, from 1 */
    uint8_t call;
    uint8_t answer; /* TRACK_NONE while it is awaited */
    bool is_verdict;
    bool is_overdue; /* it has cost its call credit, whatever the answer */
    bool has_taught;
    uint8_t worth; /* the least that it has had since it stopped waiting */
};

/* Whether it awaits an answer. Only a verdict does so once it is overdue. */
static inline bool track_is_due(const struct track_question *question) {
    return question->answer == TRACK_NONE && (question->is_verdict || !question->is_overdue);
}

/* A record of the newest rules. */
void track_begin(struct track *track, uint32_t hypotheses_count, uint32_t one_in, uint64_t height, uint64_t now_us);

/* The weighted evidence for `a` against `b`, without the `minority` members that favour `a` most. */
int64_t track_lead(const struct track *track, const struct track_evidence *evidence, uint32_t a, uint32_t b);
/* Makes the call of a question that is being sealed. REASON_NONE if that is a verdict. */
enum track_reason track_judge(const struct track *track, const struct track_evidence *evidence, uint32_t waiting_max,
                              uint64_t number, struct track_question *ret_question);
/* Moves the truth's threshold and the reputations, after the truth was counted. */
void track_learn(struct track *track, const struct track_evidence *evidence, uint32_t truth, int32_t divisor,
                 uint64_t now_us);

/* stakes.c. The question's answer is due from now on. */
void track_await(struct track *track, const struct track_question *question);
/* Gives a question its answer, or another: a hypothesis, TRACK_UNKNOWN or TRACK_OUTAGE. Only its first truth reads the evidence, and teaches. */
void track_answer(struct track *track, const struct track_evidence *evidence, struct track_question *question,
                  uint32_t answer, uint64_t now_us);
/* These two take a question without an answer. The checker's draw has not made it due after all. */
void track_pass_over(struct track *track, struct track_question *question);
/* Its answer is overdue. Only a verdict goes on waiting, and only for one does this return true. */
bool track_expire(struct track *track, struct track_question *question);
/* What the question would be worth if it had always been as it is now. */
enum track_worth track_worth_of(const struct track_question *question);
/* Changes a question in the counts alone. */
void track_recount(struct track *track, struct track_question *question, uint32_t answer, bool is_overdue);
/* Adds what a question contributes to the counts, as it stands now. */
void track_tally(struct track_record *record, const struct track_question *question);

/* The point that would end the history now. */
void track_point_now(const struct track *track, uint64_t now_us, struct track_point *ret_point);

/* track_snapshot.c. Loading takes a track that has just begun under its rules, and leaves `due` to the caller, who has the questions.
 * Neither has the names of the trusted, or the count of listed answers. */
void track_save(const struct track *track, uint32_t places, struct outlet *outlet);
enum status track_load(struct track *track, uint32_t places, struct reader *reader) MUST_USE;

#endif
