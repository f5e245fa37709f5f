/* Once the truth is known, a jury's promises can be checked (credimus-fit(1)). A **review** has the verdicts as they were sealed, beside
 * a lineup with the ballots and the answers.
 *
 * Liars choose which cases get a row, and when. The group answers for the rows that its readers got. But a member is blamed only if
 * its mistakes are too many for all the cases on which it may have voted. */
#ifndef FIT_REVIEW_H
#define FIT_REVIEW_H

#include "fit/odds_trial.h"

struct review_case {
    uint64_t number; /* in the docket */
    uint64_t time_s; /* 0: unknown */
    size_t at;       /* in the lineup */
    uint32_t one_in, heads;
    uint32_t check, check_before; /* the start of the docket's hash, with it and without; 0: unknown */
    int8_t outcome;               /* negative: undecided */
    bool has_ballots;             /* in the lineup, which has room for only one case with each subject */
    bool is_blank;                /* the answers name it, but give no class */
    bool has_jurors;              /* also those who cast nothing are known */
};

/* All zeros is empty. */
struct review {
    struct review_case *cases; /* ascending by number */
    size_t count;
    bool is_recorded;      /* otherwise the verdicts are worked out from the ballots */
    uint64_t begun;        /* all of the jury's cases, with a row or without, as far as known */
    bool is_counted;       /* there are no more */
    bool lacks_count;      /* the last table is of rules that give one, so it may have been taken off */
    uint64_t sealed_later; /* than the last of these cases */
    /* The earliest count that shows no open case. Liars can't have held a case back from before it. */
    struct review_rest {
        uint64_t sealed, begun;
    } rest;
    struct review_tenure {
        uint64_t first, last; /* the numbers of the cases in which a judge appears */
    } tenures[MEMBERS_MAX];
};

/* For ballots that come without verdicts: replaces the cases by those of a jury of the lineup's judges. */
void review_decide(const struct lineup *lineup, uint32_t one_in, struct review *review);
/* Counts the cases with these odds. Returns whether the figures with liars are set, which takes the ballots of one unchanged jury. */
bool review_score(const struct review *review, const struct lineup *lineup, uint32_t one_in,
                  struct odds_trial *ret_trial);

/* A member's odds are unclear if they are broken among these rows, but the jury's other cases could make up for that.
 * The group's bound is unclear if it holds among these rows, but cases are withheld or left blank. */
enum review_finding { REVIEW_KEPT, REVIEW_CHANCE, REVIEW_UNCLEAR, REVIEW_BROKEN };
const char *review_finding_name(enum review_finding finding);

/* Of so many cases, at most 1 in `odds` should have been a mistake. */
struct review_claim {
    uint32_t odds, cases, wrong;
    uint32_t truth;  /* a class, or ODDS_ALL */
    double surprise; /* in nats; 0 if the claim is met */
    enum review_finding finding;
};

/* A claim that is kept for lack of cases is never the worse. */
void review_keep_worse(struct review_claim claim, struct review_claim *worst);
/* The claim that fares worst: for the jury's verdicts, by so many classes or 0; or among a judge's odds. */
struct review_claim review_jury(const struct odds_trial *trial, uint32_t one_in, uint32_t classes);
struct review_claim review_judge(const struct review *review, const struct lineup *lineup, uint32_t judge,
                                 bool is_by_class);

/* The finding on the jury if so many further cases were all wrong. */
enum review_finding review_at_worst(const struct odds_trial *trial, uint32_t one_in, uint32_t classes,
                                    uint64_t further);
/* As review_jury, but unclear if the table may be cut short, or if the cases with blank answers could change the finding. */
struct review_claim review_audit(const struct review *review, const struct odds_trial *trial, uint32_t one_in,
                                 uint32_t classes, uint64_t blanks);

struct review_stretch {
    const struct review_case *first, *last; /* NULL if no verdict is wrong */
    struct review_claim claim;
};
/* The run of cases with these odds whose wrong verdicts are hardest to explain by chance. */
struct review_stretch review_worst_stretch(const struct review *review, const struct lineup *lineup, uint32_t one_in);

#endif
