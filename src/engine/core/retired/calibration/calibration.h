/* Calibration infers members' reliability from the log (README.md in this folder).
 *
 * A family is many questions that the same members answered with one of k labels each. The pattern of agreement
 * reveals each member's skill, and so the true labels, even if all liars tell the same lie. Canaries, whose true
 * label the caller knows, decide between consistent explanations. Without them, the one in which most members beat
 * chance wins.
 *
 *     1. copies:     members whose labels agree too well share one voice (calibration/copies.h)
 *     2. candidates: annealed inference from several starts, and their mirror images (calibration/em.h)
 *     3. choice:     head count and canaries score each candidate; close rivals leave questions undecided
 *     4. result:     labels, posteriors, skills, and their uncertainty (calibration/infer.c)
 *
 * A pure function of the input, in integers with 12 fractional bits ("Q12"): the same bytes on every machine.
 * Sources: Dawid & Skene, "Maximum likelihood estimation of observer error-rates", 1979 (the confusion tables);
 * Rose, "Deterministic annealing", 1998 (from a strong prior to a weak one); Youden, "Index for rating diagnostic
 * tests", 1950 (the skill of a member). */
#ifndef CALIBRATION_CALIBRATION_H
#define CALIBRATION_CALIBRATION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/limits.h"
#include "base/status.h"

/* 1 in fixed point with 12 fractional bits. */
#define CALIBRATION_ONE 4096
/* A sum of Q12 shares over all questions fits 32 bits, and of squared sums over all members 64. */
#define CALIBRATION_QUESTIONS_MAX (UINT32_C(1) << 19)
/* Enough for MEMBERS_MAX members on 100,000 questions. */
#define CALIBRATION_ENTRIES_MAX (UINT32_C(1) << 25)
/* Four starts, their mirror images if there are two labels, and one from the canaries. */
#define CALIBRATION_CANDIDATES_MAX 9
/* Families closed under version 1 keep using it (README.md, "Versions"). */
#define CALIBRATION_VERSION_MAX 2

/* One member's answer to one question. */
struct calibration_label {
    uint32_t question; /* 0 .. questions - 1 */
    uint16_t member;   /* 0 .. members - 1 */
    uint8_t label;     /* 0 .. labels - 1 */
};

/* A question whose true label is known to the caller, and was not to the members. */
struct calibration_canary {
    uint32_t question;
    uint8_t label;
};

/* How canaries score a candidate in version 1, in decision thresholds. */
enum calibration_rule {
    /* The log of the probability that the candidate gave the true label, at worst -4 bits; 8 bits are one
     * threshold. */
    CALIBRATION_WEIGHED = 0,
    /* Half a threshold per correct canary, regardless of confidence. Noisier with few canaries that liars may know;
     * see docs/trust/evaluation.md. */
    CALIBRATION_COUNTED = 1,
};

/* Borrowed for the call. */
struct calibration_input {
    uint32_t members;                          /* n, 1 .. MEMBERS_MAX */
    uint32_t labels;                           /* k, HYPOTHESES_MIN .. HYPOTHESES_MAX */
    uint32_t questions;                        /* 0 .. CALIBRATION_QUESTIONS_MAX; some may have no answer */
    const struct calibration_label *entries;   /* strictly ascending by (question, member) */
    uint32_t entry_count;                      /* 0 .. CALIBRATION_ENTRIES_MAX */
    const struct calibration_canary *canaries; /* strictly ascending by question */
    uint32_t canary_count;
    uint32_t version;           /* 1 .. CALIBRATION_VERSION_MAX */
    enum calibration_rule rule; /* version 1 only; 0 is the default */
};

/* A member's result. */
struct calibration_member {
    int32_t skill; /* Q12: 4096 always right, 0 no better than chance, below 0 worse; see `reports` */
    /* Q12: the skill under the first candidate, used to detect leaks. */
    int32_t first_skill;
    uint32_t reports; /* answers given; with none, the skill means nothing */
    uint16_t voice;   /* Q12: mean weight after the copy discount; 0 without reports */
    uint16_t group;   /* lowest member of its group of copies; itself if alone */
    bool head;        /* has reported often enough to be counted as a head */
    bool discounted;  /* its bloc is not a majority, so copies count once */
};

/* Where a candidate's inference began. */
enum calibration_start {
    CALIBRATION_START_GLOBAL,   /* vote with the copies of the whole log discounted, strong prior first */
    CALIBRATION_START_LOCAL,    /* vote with the copies of each window discounted, strong prior first */
    CALIBRATION_START_COLD,     /* the same vote, weak prior from the beginning */
    CALIBRATION_START_LOW,      /* vote of the less skilled half alone */
    CALIBRATION_START_CANARIES, /* version 2: vote that weighs members by their record on canaries, not refined */
};

/* One consistent explanation of the answers. */
struct calibration_candidate {
    enum calibration_start start;
    bool mirrored;          /* labels 0 and 1 exchanged; only for two labels */
    bool kept;              /* explains the members well enough to compete */
    int64_t score;          /* s, Q12: 4096 more than a rival decides between them */
    int32_t heads;          /* D, Q12: the mean of the two below, rounded down */
    int32_t heads_plain;    /* Q12: mean skill over heads, where 0.2 counts as 1 */
    int32_t heads_by_voice; /* Q12: the same, each head weighed by its voice */
    int32_t common_error;   /* rho, Q12: error correlation of good members, 0 .. 1024 */
    int32_t sharpness;      /* Q12: confidence factor learnt from canaries; 4096 in version 1 */
    int64_t mass;           /* Q12: the sum of |skill| over heads, in the same measure as heads_plain */
    uint32_t differs;       /* questions on which it disagrees with the winner */
};

/* The arrays point into the caller's memory. */
struct calibration_result {
    uint32_t members;
    uint32_t labels;
    uint32_t questions;
    const uint8_t *label;            /* label[question]: the likeliest one; the prior's where nobody answered */
    const uint8_t *decided;          /* decided[question]: 1 when it may be relied on, else 0 */
    const uint16_t *posterior;       /* posterior[question * labels + label], Q12; each question's sum to 4096 */
    const uint16_t *posterior_above; /* ignoring members below chance, with version 1's confidence */
    const struct calibration_member *member;
    struct calibration_candidate candidates[CALIBRATION_CANDIDATES_MAX]; /* in the order of preference on a tie */
    uint32_t candidate_count;
    uint32_t winner; /* index into `candidates` */
    uint32_t best;   /* the same, counting kept candidates only */
    /* Q12: the winner's lead over the best kept candidate that disagrees on any label, or INT64_MAX if none does.
     * Below 4096, some questions stay undecided. */
    int64_t margin;
    uint32_t decided_count;
    /* Version 1: overconfident on canaries, so only questions with a 3/4 majority are decided. */
    bool alarm;
    bool leak; /* liars behave differently on canaries, so those were ignored */
};

/* Bytes that calibration_run needs: 8 per answer, 12 k + 15 per question, (4 k + 3) n^2 for pairs, 8 k^2 n for
 * tables, 400 n for a window, plus 30 KB. Reads only members, labels, questions and entry_count. Returns 0 if one is
 * out of range; calibration_run gives the reason. */
size_t calibration_bytes(const struct calibration_input *input);

/* `memory` is aligned to 16 bytes and need not be zeroed. Refusals leave ret_result untouched:
 * - STATUS_NO_SPACE: `bytes` is less than calibration_bytes;
 * - STATUS_WRONG_HYPOTHESES: labels is not 2 .. 64;
 * - STATUS_TOO_MANY: members, questions, entries or canaries beyond their limits;
 * - STATUS_UNKNOWN_QUESTION, STATUS_UNKNOWN_MEMBER, STATUS_BAD_VALUE: an entry or canary names a question, member or
 *   label that does not exist, members is 0, or there is no such version or rule;
 * - STATUS_DUPLICATE: a member answers a question twice, or a question is a canary twice;
 * - STATUS_NOT_CANONICAL: entries or canaries are not in order.
 * Cost: about 130 passes over entries * k, about 1 ns each, and O(k n^2) per window of 64 questions: 3 seconds for
 * ten million answers of two labels by a hundred members. */
enum status calibration_run(void *memory, size_t bytes, const struct calibration_input *input,
                            struct calibration_result *ret_result) MUST_USE;

/* The start in one word, for tables ("global"). Static storage, never NULL. */
const char *calibration_start_name(enum calibration_start start);

#endif
