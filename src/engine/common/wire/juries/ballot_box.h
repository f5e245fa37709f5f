/* A verdict is logged as its case is sealed, so it lacks the ballots that an early jury takes afterwards, and released readers allow
 * it no gaps. So once a case takes no more ballots, it goes into a **ballot box** with all of them. A box is a leaf of the log with
 * cases of one block, and names the hash of the box before it (docs/clients/formats.md, "Ballot boxes").
 *
 *     box   [24, link ..., cases before, the leaf hash of the box before, settled, sealed, count, the cases as one byte string]
 *     case  [number, height, seconds since 1970, one_in, outcome or -1, subject or null, [place, vote, odds, gap ...]]
 *
 * A jury with checkers boxes every case that had its quorum. Any other boxes those that it sealed early, without their subjects. */
#ifndef WIRE_BALLOT_BOX_H
#define WIRE_BALLOT_BOX_H

#include "wire/juries/jury_link.h"

struct boxed_case {
    uint64_t number; /* in the docket */
    uint64_t height; /* these four as it was sealed */
    uint64_t time_s;
    uint32_t one_in;
    int32_t outcome;      /* -1: undecided */
    struct slice subject; /* borrowed; may be empty */
    uint32_t ballots_count;
    struct boxed_ballot {
        struct docket_ballot cast;
        uint64_t gap;       /* as in a tell */
    } ballots[MEMBERS_MAX]; /* ascending by member */
};
enum { BOXED_CASE_BYTES_MAX = SUBJECT_BYTES_MAX + 48 + 18 * MEMBERS_MAX };

void boxed_case_put(struct writer *writer, const struct boxed_case *one);
/* `ret_case` is undefined on failure. */
enum status boxed_case_take(struct reader *reader, uint32_t classes, struct boxed_case *ret_case) MUST_USE;
/* Adds the ballots that the entry lacks. */
void boxed_case_complete(const struct boxed_case *one, struct docket_entry *entry);

struct ballot_box {
    struct jury_link link;
    struct docket_position before; /* the cases in all earlier boxes, and the last one's leaf hash */
    /* Its cases have numbers above the first, and up to the second. Neither ever falls. */
    uint64_t settled, sealed;
    uint32_t count;
    struct slice cases; /* borrowed */
};
/* A box fits one `later` line of a certificate. */
enum { BALLOT_BOX_BYTES_MAX = 32768, BALLOT_BOX_CASES_BYTES_MAX = BALLOT_BOX_BYTES_MAX - JURY_LINK_BYTES_MAX - 80 };

void ballot_box_put(struct writer *writer, const struct ballot_box *box);
/* The cases are not read. `ret_box` is undefined on failure. */
enum status ballot_box_take(struct reader *reader, struct ballot_box *ret_box) MUST_USE;

/* Where a jury's boxes stood after one of them. All zeros is their start. */
struct box_mark {
    struct docket_position at;
    uint64_t leaf;
};
/* Reads the box at the mark, and moves the mark before it. STATUS_BAD_PROOF if these bytes are not that box. */
enum status ballot_box_step_back(struct box_mark *mark, struct slice bytes, struct ballot_box *ret_box) MUST_USE;

/* Finds the cases with the `count` numbers after `after` in whole boxes that lie end to end. Each gets a reader at its start, or an
 * empty one. */
enum status ballot_boxes_index(struct slice boxes, uint32_t classes, uint64_t after, size_t count,
                               struct reader *ret_cases) MUST_USE;

#endif
