/* libcredimus: many cases in one call, from the floating-point numbers that models give.
 *
 * All functions are thread-safe, and use no heap or I/O. Those with a `fault` return 0, or an error code for
 * credimus_verify_text. They then write nothing but `fault`, unless it is NULL: a static sentence that names the argument. */
#ifndef CREDIMUS_ARRAYS_H
#define CREDIMUS_ARRAYS_H

#include "decide.h"

#ifdef __cplusplus
extern "C" {
#endif

/* An answer is the index of a class, or one of these. */
#define CREDIMUS_NO_ANSWER  (-1) /* an abstention, or a case without a verdict */
#define CREDIMUS_UNREADABLE (-2) /* the member counts as silent */

/* A calibrated jury. Each member turns its scores into guesses, calibrates on the guesses whose answers it knows, and casts
 * ballots on the others. This is the code of `credimus import --known` and of the members. */

/* Writes each row's likeliest class, and its gap: the natural logarithm less the next one's, which may be infinite. `scores` has
 * a row of 2 to 64 `classes` for each case. A row is unreadable if it has NaN, or a negative or infinite probability, or if it calls every
 * class impossible. */
int credimus_guess(const double *scores, size_t cases, uint32_t classes, int are_logarithms, int8_t *answers,
                   double *gaps, const char **fault);

/* Finds the class in the heading of a column of scores, as the command does: "cat" in "prob_cat", "cat_softmax" or "cat". Returns its
 * size, and writes where it starts. 0: the heading names no class, like "probability". */
size_t credimus_heading_class(const char *heading, size_t size, size_t *start);

struct credimus_guesses {
    const int8_t *answers;
    const double *gaps; /* or each label's confidence, from 0 up; NULL for bare labels */
    size_t cases;
};

/* It lives in your memory, aligned as by malloc, and must not be moved or stored. */
struct credimus_calibration;
size_t credimus_calibration_size(size_t known_cases);

/* Measures a model on cases that it was not trained on. Unreadable ones are left out. */
int credimus_calibrate(const struct credimus_guesses *known, const int8_t *truths, uint32_t classes, int is_by_class,
                       struct credimus_calibration *calibration, size_t size, const char **fault);

/* An answer and its odds for each case. Without an answer, the odds are 0. */
struct credimus_ballots {
    int8_t *answers;
    uint32_t *odds;
};

/* Writes the member's ballots. A gap of 0 abstains. */
int credimus_cast(const struct credimus_calibration *calibration, const struct credimus_guesses *guesses,
                  const struct credimus_ballots *ballots, const char **fault);

/* Takes the `ballots` of each of 1 to 256 `members`; those of a silent one are NULL pointers. Writes each case's verdict at 1 in
 * `one_in`, and the odds that a majority has reached, even if they are too low. Unlike a group, it needs no quorum's ballots. */
int credimus_combine(const struct credimus_ballots *ballots, uint32_t members, size_t cases, uint32_t one_in,
                     const struct credimus_ballots *verdicts, const char **fault);

/* The least odds with which a ballot counts; 0 if there can't be so many members. They take that many known answers, less one. */
uint64_t credimus_odds_needed(uint32_t members, uint32_t one_in);

/* What speaks against a calibration, with what each code has `found` and what it holds that `against`. */
enum {
    CREDIMUS_DOUBT_NONE,
    CREDIMUS_DOUBT_FEW_KNOWN,       /* known answers; those that the jury needs. It comes alone */
    CREDIMUS_DOUBT_UNKNOWN_CLASS,   /* by class: the same for a class that has none */
    CREDIMUS_DOUBT_SHORT_CLASS,     /* by class: likewise too few. With two such classes, no ballot counts */
    CREDIMUS_DOUBT_RARE_CLASS,      /* its known answers; all */
    CREDIMUS_DOUBT_NEGLECTED_CLASS, /* how often the model answers it; how often it is true */
    CREDIMUS_DOUBT_NO_MISTAKE,      /* right answers; all */
    CREDIMUS_DOUBT_CHANCE,          /* the same: it does no better than guessing */
    CREDIMUS_DOUBT_SURER,           /* the share of new guesses above some gap; that of known ones */
    CREDIMUS_DOUBT_LESS_SURE,       /* the same below some gap */
    CREDIMUS_DOUBT_OTHER_ANSWERS    /* an answer's share of new guesses; that of known ones */
};
#define CREDIMUS_DOUBTS_MAX 16

struct credimus_doubt {
    uint32_t code;
    int32_t answer; /* the class that it is about; negative: all */
    double found, against;
};

/* Writes the doubts about the known answers, and returns how many. With 0 `members`, only those that hold in any jury. */
uint32_t credimus_doubt_known(const struct credimus_calibration *calibration, uint32_t members, uint32_t one_in,
                              struct credimus_doubt doubts[CREDIMUS_DOUBTS_MAX]);
/* Writes the clearest sign that new cases have drifted from the known ones, or CREDIMUS_DOUBT_NONE. */
int credimus_doubt_new(const struct credimus_calibration *calibration, const struct credimus_guesses *guesses,
                       struct credimus_doubt *doubt, const char **fault);

/* The rule of credimus_decide. */

struct credimus_decisions {
    int8_t *answers;     /* for each table: the leader if it is decided */
    int8_t *leaders;     /* for each table */
    int64_t *leads;      /* for each table, in quanta */
    uint8_t *unreadable; /* for each row of each table: 1 if it has NaN, an infinity or a total beyond the limit */
};

/* `nats` has the totals of all tables, one after another, and `terms` has all else. A total is rounded to the nearest quantum,
 * halves to even. An unreadable row counts as a silent member. */
int credimus_decide_many(const struct credimus_table *terms, const double *nats, size_t tables,
                         const struct credimus_decisions *decisions, const char **fault);

#ifdef __cplusplus
}
#endif

#endif
