/* A partner's model can break, drift or fall silent while the verdicts go on. So the state keeps each member's record in each jury
 * (docs/trust/belief.md, "Bad partners"). It is grounds for a warning and no proof, so it changes no weight.
 *
 * An honest member casts odds of x or more against the verdict in at most 1 / x + 1 / K of its ballots. Liars choose which cases are
 * sealed, and when. So dissent is counted in the order of the member's own ballots, as a share of all of them. */
#ifndef STANDING_JUROR_H
#define STANDING_JUROR_H

#include "base/outlet.h"

/* Dissent is kept for so many spans of so many ballots, and at three odds: a weak model never reaches those of a verdict. */
enum { JUROR_SPANS = 32, JUROR_SPAN_BALLOTS = 64, JUROR_ODDS = 3 };

/* All zeros: nothing is known. */
struct juror {
    uint64_t since_height; /* the place or the topic was another before; 0: not as far as is known */
    /* Sealed cases. */
    uint64_t answered;
    uint64_t missed;
    uint64_t contradicted;
    /* The rest only in a calibrated jury. */
    uint64_t cast;      /* ballots, which are numbered by this */
    uint64_t active_us; /* the latest ballot, by anybody, in a case that has one of this member */
    uint64_t missed_us; /* when more than a minority had begun the latest case that it missed */
    uint64_t span;      /* of its latest ballot in a sealed case */
    uint8_t dissent[JUROR_SPANS][JUROR_ODDS]; /* by span, in a ring */
    /* machine/juries/attendance.h keeps and saves these. */
    uint64_t shortfall; /* cases of the present one that lacked its ballot */
    uint64_t alone_us;  /* when it last began to vote alone */
};

struct juror_terms {
    uint32_t one_in;
    uint64_t odds_needed; /* for a ballot to count */
};

/* A case with its ballot of this number was sealed. `odds_against` is 0 unless that contradicts a verdict. */
void juror_on_ballot(struct juror *juror, struct juror_terms terms, uint64_t number, uint32_t odds_against);

/* The others have gone on to new cases, and sealed one without it. Lacking some rows of a file is not that. */
static inline bool juror_is_silent(const struct juror *juror) { return juror->missed_us > juror->active_us; }

/* Of its latest `ballots`, `count` had such odds or more against a verdict. */
struct juror_dissent {
    uint64_t ballots, count, allowed, odds;
};
/* Whether that is far more than its odds allow. No result depends on this. */
bool juror_dissents(const struct juror *juror, struct juror_terms terms, struct juror_dissent *ret_dissent);

void juror_save(const struct juror *juror, struct outlet *outlet);
enum status juror_load(struct juror *juror, struct reader *reader) MUST_USE;

#endif
