/* A column for each member costs members times cases, although in a **crowd** each worker sees only a few of them. A crowd's ballots are
 * therefore kept by case. This gives a case's ballots in either form, so that no result depends on the form. */
#ifndef CONFORMAL_CROWD_H
#define CONFORMAL_CROWD_H

#include "base/limits.h"
#include "conformal/guess.h"
#include "credimus/spot_check.h"

/* One case has at most MEMBERS_MAX ballots, which keeps the sums of an opinion pool exact. */
enum { CROWD_MEMBERS_MAX = 10000 };

struct crowd_ballot {
    double gap;   /* 0 exactly if it abstains */
    uint32_t tag; /* the owner's */
    uint16_t member;
    int8_t answer; /* or CREDIMUS_NO_ANSWER */
};

/* Takes the place of `members` in credimus_votes. A row has at most one ballot of each member, in any order. */
struct crowd_votes {
    struct crowd_ballot *ballots;
    struct crowd_span {
        uint32_t first;
        uint16_t count, capacity;
    } * rows;
};

struct crowd_row {
    const struct crowd_ballot *ballots;
    uint32_t count;
};

/* An abstention has the answer CREDIMUS_NO_ANSWER, and silence CREDIMUS_UNREADABLE. Both have a gap of 0. */
static inline struct conformal_guess opinion_vote(const struct credimus_guesses *member, size_t row) {
    if (member->answers[row] < 0) return (struct conformal_guess){0, member->answers[row]};
    const double gap = member->gaps != NULL ? member->gaps[row] : 1;
    return gap > 0 ? (struct conformal_guess){gap, member->answers[row]}
                   : (struct conformal_guess){0, CREDIMUS_NO_ANSWER};
}

/* With abstentions. If `crowd` is NULL, they are gathered from the members' columns into `room`. */
static inline struct crowd_row crowd_row(const struct credimus_votes *votes, const struct crowd_votes *crowd,
                                         size_t row, struct crowd_ballot room[MEMBERS_MAX]) {
    if (crowd != NULL) return (struct crowd_row){crowd->ballots + crowd->rows[row].first, crowd->rows[row].count};
    uint32_t count = 0;
    for (uint32_t m = 0; m < votes->members_count; m++) {
        const struct conformal_guess vote = opinion_vote(&votes->members[m], row);
        if (vote.answer != CREDIMUS_UNREADABLE)
            room[count++] =
                (struct crowd_ballot){.gap = vote.gap, .member = (uint16_t)m, .answer = (int8_t)vote.answer};
    }
    return (struct crowd_row){room, count};
}

#endif
