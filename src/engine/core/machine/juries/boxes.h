/* A case's ballots leave the state with it. From RULES_LATE_BALLOTS on, those that its verdict can't hold go into the log in ballot boxes
 * (wire/juries/ballot_box.h). A spot check takes whole boxes, so the state also remembers a few **marks** between them: where a check that can't
 * take all cases ends, and up to where they have become too old.
 *
 * Invariant: between blocks, no box is half filled. */
#ifndef MACHINE_BOXES_H
#define MACHINE_BOXES_H

#include "machine/juries/jury_chain.h"

struct row;
struct topic_slot;

/* With four to a check, the cases of sixteen full ones can wait. */
enum { BOXES_MARKS_MAX = 64 };

struct boxes {
    struct jury_chain chain;
    struct docket_position newest;
    /* No case up to `settled` is still to be boxed. Of the `lingering` ones that are, `awaited` have numbers up to `watched`. */
    uint64_t settled, watched, lingering, awaited;
    uint32_t marks_count;
    struct boxes_mark {
        struct box_mark mark;
        uint64_t time_us;
    } marks[1 + BOXES_MARKS_MAX]; /* the first is not counted: the cases up to it are too old */
    uint32_t filled_cases, filled_bytes;
};

/* Of a case that was just sealed: its number if it is to be boxed, otherwise 0. */
uint64_t boxes_expect(const struct machine *machine, struct topic_slot *topic, bool has_quorum, bool lacks_ballots);
/* For such a case, as it leaves. Without ports it can't be logged, and counts as skipped. */
void boxes_add(struct machine *machine, const struct row *row, uint64_t number, const struct record_belief *verdict,
               const struct machine_ports *ports);
void boxes_end_block(struct machine *machine, struct topic_slot *topic, const struct machine_ports *ports);

static inline const struct docket_position *boxes_too_old(const struct boxes *boxes) {
    return &boxes->marks[0].mark.at;
}
/* Where a check ends that begins after so many cases. */
struct box_mark boxes_reach(const struct machine *machine, const struct boxes *boxes, uint64_t after);

void boxes_save(const struct boxes *boxes, struct outlet *outlet);
enum status boxes_load(const struct machine *machine, struct boxes *boxes, struct reader *reader) MUST_USE;

#endif
