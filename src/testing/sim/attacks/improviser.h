/* The improviser: a liar without a plan. It holds a member's key and its retired ones, sees every member's state, and
 * sends frames and items of every kind. Each field has its usual value or, now and then, one at a boundary of that state.
 *
 * Invariant: no expression draws twice, because C leaves their order open and a seed must repeat everywhere. */
#ifndef SIM_ATTACKS_IMPROVISER_H
#define SIM_ATTACKS_IMPROVISER_H

#include "sim/attacks/attack.h"

/* What it is inclined to for a while. Leaving most things out lets the rest go deep (swarm testing, Groce et al. 2012). */
struct mood {
    uint64_t frames;    /* types that it meddles with, as bits */
    uint64_t items;     /* kinds that it writes */
    uint64_t withheld;  /* types of its replica's frames that it drops */
    uint64_t parts;     /* of its batches that may be odd */
    uint64_t oddity;    /* one field in so many is odd */
    uint64_t pace;      /* it acts on one occasion in so many */
    uint64_t writing;   /* so many of six moves go into its lane */
    bool names_nothing; /* but odd deps, which keeps old batches within its reach */
    bool is_reckless;   /* it does not mind a proof against it */
    struct member_set shunned;
};

struct improviser {
    struct attacker *attacker;
    struct sim *sim;
    struct slice choices; /* what is left of sim_config.choices */
    struct mood mood;
    uint32_t moves;        /* that it may still make; ticks add some */
    uint64_t roused_epoch; /* one above the newest whose end it saw coming */
    uint64_t reckless_us;  /* from then on a mood may be reckless */
    bool is_backdating;
    bool is_plain; /* nothing is odd in the part of a batch that it is making */
    uint64_t
        waiting; /* at the last tick, the seq of its oldest batch that an honest member held unexecuted; 0: none */
    bool has_foothold;          /* that batch is stuck, so it leaves its lane as it is */
    struct sim_member *witness; /* whose state this move draws from; it is running */
    struct tip written;         /* its newest batch */
    uint64_t written_wall_us;
    uint64_t written_us;
    uint64_t named[MEMBERS_MAX];           /* its newest dep on each lane */
    struct flying *seen[FRAME_TYPE_COUNT]; /* a sample of each type, sent or heard */
    uint32_t generation;                   /* of `secret`, plus one */
    uint8_t secret[SECRET_BYTES];
    struct writer pieces; /* the parts of this move's frame */
};

/* improviser_truths.c */
void improvise_truth(struct improviser *x, struct item_truth *truth);
/* Turns some reports and proposals into ones for the topic of questions. */
void improvise_for_tracked(struct improviser *x, struct item *item);

/* improviser_values.c */
uint64_t improvise_below(struct improviser *x, uint64_t bound);
#define IMPROVISE_AMONG(x, type, ...)                                                                                \
    ((type[]){__VA_ARGS__}[improvise_below(x, sizeof((type[]){__VA_ARGS__}) / sizeof(type))])
bool improvise_is_odd(struct improviser *x);
struct replica_status improvise_status(const struct improviser *x);
/* Empty for a place that does not exist. */
struct replica_lane improvise_lane(const struct improviser *x, uint32_t member);
/* These return the usual value unless the field is odd. */
uint64_t improvise_number(struct improviser *x, uint64_t usual);
uint32_t improvise_member(struct improviser *x, uint32_t usual);
uint64_t improvise_seq(struct improviser *x, uint32_t member, uint64_t usual);
struct hash improvise_hash(struct improviser *x, struct hash usual);
struct tip improvise_tip(struct improviser *x, uint32_t member);
const uint8_t *improvise_secret(struct improviser *x);
void improvise_signature(struct improviser *x, uint8_t signature[SIGNATURE_BYTES]);
/* What was added to the pieces since they had `from` bytes. */
struct slice improvise_piece(const struct improviser *x, size_t from);
/* A copy among the pieces, with one byte changed if it is odd. */
struct slice improvise_bytes(struct improviser *x, struct slice usual);

/* improviser_items.c: a body that is valid under these rules. */
struct slice improvise_items(struct improviser *x, uint32_t rules, uint32_t *ret_count);

/* improviser_ballots.c */
/* Now and then turns the item to the calibrated jury, or gives odds to a report that must have none. */
void improvise_for_jury(struct improviser *x, struct item *item);
/* A step of the jury's open spot check, or an opening. */
void improvise_check(struct improviser *x, struct item *item);
/* A body of ballots. */
struct slice improvise_flood(struct improviser *x, uint32_t *ret_count);

/* improviser_lane.c */
/* Its next batch, or a renewal if the lane is stuck. False: it waits. */
bool improvise_writing(struct improviser *x, struct frame *ret_frame);
struct slice improvise_fork_proof(struct improviser *x);
struct renewal improvise_renewal(struct improviser *x);

/* improviser_frames.c: fills in a frame of its type, which is a real one or blank. False if it needs a real one. */
bool improvise_frame(struct improviser *x, struct frame *frame);

#endif
