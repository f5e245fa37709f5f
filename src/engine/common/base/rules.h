/* Everything that members must compute identically is versioned, so a group can run a newer release and then switch to
 * newer rules together, at the end of an epoch (docs/trust/protocol.md 8).
 *
 * - Rules 1: the original behaviour; the default for a genesis or roster that names none.
 * - Rules 2: lane renewal (wire/renewal.h); certificates need q members with no proof against them, regardless of
 *   weight; earlier snapshots after heavy work; capped sums in pools (belief/questions/capped.c); calibration version 2
 *   (retired/calibration/README.md), which also learns from void observations.
 * - Rules 3: subjects, standing questions and numbers (wire/about.h); COSE algorithm -19.
 * - Rules 4: a batch's leaf omits the header's signature (wire/header.h).
 * - Rules 5 to 14: the features named below.
 *
 * Any change to what members compute needs a new or still unreleased number. Older behaviour stays for ever, in functions named
 * after it, since a member executes its stored blocks again. */
#ifndef BASE_RULES_H
#define BASE_RULES_H

#include <stdbool.h>
#include <stdint.h>

enum { RULES_FIRST = 1, RULES_NEWEST = 14 };

/* The oldest release that runs beside this one, and the newest rules that it knows. */
#define OLDEST_PEER_RELEASE "0.10.0"
enum { OLDEST_PEER_RULES = 13 };

/* The first rules with each feature. */
enum {
    RULES_SUBJECTS = 3,
    RULES_UNSIGNED_LEAVES = 4,
    RULES_TERMS = 5,         /* records carry their terms and their support, and questions can decide by support */
    RULES_REPORTS_LEAD = 5,  /* an asker's prior can't decide against the reports */
    RULES_FEW_PENALTIES = 5, /* all penalties without proof fall on fewer than a third, and leave each a fifth */
    RULES_READINGS = 5,      /* a number's readings go by their time, and its margin is that of the published value */
    RULES_WAITING = 5,       /* a question can wait for all members */
    RULES_TOPICS = 5,        /* terms that a quorum adopts, with their subjects and lists under tries */
    RULES_ROUNDS = 5,        /* topics can be juries or series, whose subjects are sealed once */

    RULES_LATEST_DATE = 5, /* block time is the latest date in the block, which one member cannot hold back */
    RULES_SHARED_WORK = 5, /* each member has a share of the families, and of a block's work */

    RULES_FIRST_POOLS = 5, /* an ask can choose the arithmetic that pools had under rules 1 */
    RULES_FINE_POWER = 5,  /* CometBFT's validators have a power that survives rounding */

    RULES_ENDLESS_KEYS = 5, /* the oldest retired key is forgotten to make room for a new one */
    RULES_GROWTH = 5,       /* a group without a vacant place doubles its places to add a member */
    RULES_SHARES = 5,       /* each member has a share of the state's budget, which a quorum can change */
    RULES_FORGETTING = 5,   /* spent questions, closed families and old readings leave the state */
    RULES_STEPS = 5,        /* expiry, and changes of members, weights and terms, are settled in bounded steps */

    RULES_WITNESSES = 6, /* lists count witnesses, have covers, and bound what a minority's objections hold back */
    RULES_ENDS =
        6, /* a report in a list can have an end of its own, and one that was observed too long ago is refused */
    RULES_FRESH = 6, /* members sign while there is no subject too, and no member can keep a sweep from its end */

    RULES_ANSWER_RECORDS = 6, /* a jury's verdict carries the track record of its own answer */
    RULES_ONE_VERDICT = 6,    /* no minority seals or decides a round, and one that has left the state stays sealed */
    RULES_STRAYING = 6,       /* a station whose readings keep missing their rounds loses weight */

    RULES_SMALL_GROUPS = 6, /* a group can have one, two or three members, who must all sign */

    RULES_BUDGETS = 7, /* in lists, heads decide objections, and each member pays for its holes and resting entries */
    RULES_FAIR_ROOM = 7, /* the member that holds most runs out of room first, and reports by hand have their own */
    RULES_OUTAGES = 7,   /* the raised threshold ends after a time, which a quorum can change */

    RULES_TRIMMED = 8,      /* questions can be decided by their members' trimmed totals, with a bounded error */
    RULES_CAPPED = 8,       /* a pool's record says how many members' evidence its cap has cut off */
    RULES_BATCH_TIMING = 8, /* reports that are uploaded together are not taken for so many coincidences */

    RULES_MEMBER_ANSWERS = 8, /* the state counts each member's answers to challenges and canaries */

    RULES_CALIBRATED = 9, /* a jury's ballots can have odds, and the state counts what each member did in each jury */
    RULES_OWNERLESS = 9,  /* a question can have no owner */
    RULES_OWN_ROOM = 9,   /* a report needs room for what it adds, however much others have put into its question */

    RULES_DOCKETS =
        10, /* a jury counts its begun cases, can seal them early or by a deadline, and keeps only their ids */
    RULES_BALLOTS = 10, /* the ballots of a jury's table can be certified */
    RULES_LAPSING = 10, /* a question without an owner lapses if too few answer */

    RULES_LATE_BALLOTS = 11, /* a ballot that comes after an early seal can be certified */
    RULES_SPOT_CHECKS = 11,  /* a jury can have checkers, and certifies their spot checks */
    RULES_INQUORATE = 11,    /* a jury counts the cases that ended without a quorum, and whose ballots they lacked */

    RULES_DISSENT = 12, /* opposing verdicts costs weight on trimmed questions, and canaries and detectors don't */
    RULES_STRICT_FINDING = 12, /* only the drawn cases that test a jury's bound count towards "kept" */
    RULES_LASTING_CHECKS = 12, /* a spot check outlasts new keys, checkers and successors, and can be abandoned */

    RULES_TRACKS = 13,            /* a topic of questions earns its verdicts from the answers of a checker */
    RULES_NO_PANELS = 13,         /* no new panels other than numbers, no new families, and no detectors of panels */
    RULES_MOVE_SNAPSHOT = 13,     /* the first block under new rules takes a snapshot */
    RULES_ALIGNED_QUESTIONS = 13, /* in a snapshot, runs of questions begin a chunk */
    RULES_END_TIMES = 13,         /* the record of an asked question says when it has ended */
    RULES_WITHHOLDING = 13,       /* a spot check withholds verdicts that are mostly wrong, or hide a class */

    RULES_STAKES = 14,       /* answers are logged votes, verdicts stake credit, and questions can have a period */
    RULES_OLDEST_FIRST = 14, /* the questions that a block seals come out by their periods and beginnings */

    RULES_HONEST_RANGE = 14, /* the value of a series' round lies within the honest readings */
};

/* Whether this release supports them. */
static inline bool rules_known(uint32_t rules) { return rules >= RULES_FIRST && rules <= RULES_NEWEST; }

#endif
