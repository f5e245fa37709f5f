/* When the improviser acts, and whom it tells. Every frame that it sends or hears is an occasion, so it is busiest while
 * blocks are made and epochs change. */
#include "sim/attacks/improviser.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"

#define MOOD_US UINT64_C(6000000)
/* Its own frames cause further occasions, so moves are rationed. */
enum { MOVES_PER_TICK = 3, MOVES_MAX = 40, BURST_ONE_IN = 100 };

/* Each bit is set with a chance of one in 2^halvings. */
static uint64_t improviser_subset(struct improviser *x, uint64_t halvings) {
    uint64_t bits = UINT64_MAX;
    while (halvings-- > 0) bits &= improvise_below(x, UINT64_MAX);
    return bits;
}

static void improviser_change_mood(struct improviser *x) {
    struct mood *mood = &x->mood;
    mood->frames = improviser_subset(x, improvise_below(x, 4));
    mood->items = improviser_subset(x, improvise_below(x, 3));
    mood->withheld = improviser_subset(x, IMPROVISE_AMONG(x, uint64_t, 0, 1, 3, 8));
    mood->parts = improviser_subset(x, 1 + improvise_below(x, 2));
    mood->oddity = IMPROVISE_AMONG(x, uint64_t, 2, 3, 6, 30);
    mood->pace = IMPROVISE_AMONG(x, uint64_t, 1, 2, 8) * x->attacker->members;
    mood->writing = IMPROVISE_AMONG(x, uint64_t, 0, 1, 2, 5);
    mood->is_reckless = x->sim->now_us >= x->reckless_us && improvise_below(x, 2) == 0;
    member_set_clear(&mood->shunned);
    while (improvise_below(x, 3) == 0) member_set_add(&mood->shunned, attack_random_peer(x->attacker));
    x->attacker->until_us = x->sim->now_us + improvise_below(x, num_min_u64(MOOD_US, x->sim->config.run_us / 2 + 1));
    sim_trace(x->sim, "m%u is in another mood", x->attacker->number);
}

static void improviser_open(struct attacker *a) {
    struct improviser *x = a->state = calloc(1, sizeof *x);
    CHECK(x != NULL);
    *x = (struct improviser){.attacker = a, .sim = a->sim, .choices = a->sim->config.choices};
    x->reckless_us = improvise_below(x, 4) * a->sim->config.run_us / 3;
    x->mood.names_nothing = improvise_below(x, 2) == 0;
    x->is_backdating = improvise_below(x, 4) == 0;
    improviser_change_mood(x);
}

static void improviser_close(struct attacker *a) {
    struct improviser *x = a->state;
    for (uint32_t type = 0; type < FRAME_TYPE_COUNT; type++) sim_frame_drop(x->seen[type]);
    free(x);
}

static bool improviser_begin_move(struct improviser *x, uint64_t one_in) {
    if (x->moves == 0 || improvise_below(x, one_in) != 0) return false;
    x->moves--;
    x->is_plain = false;
    x->witness = &x->sim->members[improvise_below(x, x->attacker->members)];
    if (x->witness->replica == NULL) x->witness = x->attacker->body;
    x->pieces = writer_of(x->attacker->piece, FRAME_BYTES_MAX);
    return true;
}

/* To all, or to the witness and some others; now and then many times. */
static void improviser_spread(struct improviser *x, const struct frame *frame) {
    if (x->has_foothold && frame->type == FRAME_RENEWAL) return;
    uint64_t one_in = IMPROVISE_AMONG(x, uint64_t, 1, 1, 2, MEMBERS_MAX);
    uint32_t copies = improvise_below(x, BURST_ONE_IN) == 0 ? FORGED_BURST + 1 : 1;
    for (uint32_t to = 0; to < x->attacker->members; to++) {
        if (to == x->attacker->number || member_set_has(&x->mood.shunned, to)) continue;
        if (to != x->witness->number && improvise_below(x, one_in) != 0) continue;
        for (uint32_t i = 0; i < copies; i++) attack_send_frame(x->attacker, to, frame);
    }
}

static bool improviser_meddles(const struct improviser *x, enum frame_type type) {
    return (x->mood.frames >> type & 1) != 0;
}

/* Writes, or sends a frame like `model`; if that is NULL, one of any type. */
static void improviser_move(struct improviser *x, const struct flying *model) {
    struct frame *frame = memset(x->attacker->frame, 0, sizeof *frame);
    if (improvise_below(x, 6) < x->mood.writing) {
        if (improvise_writing(x, frame)) improviser_spread(x, frame);
        return;
    }
    for (uint32_t tries = 0; tries == 0 || (tries < FRAME_PRESENCE && !improviser_meddles(x, frame->type)); tries++)
        frame->type = (enum frame_type)(FRAME_HELLO + improvise_below(x, FRAME_PRESENCE - FRAME_HELLO));
    if (model == NULL) model = x->seen[frame->type];
    if (model != NULL && frame_read(slice_of(model->data, model->bytes), frame) != STATUS_OK) return;
    if (improvise_frame(x, frame)) improviser_spread(x, frame);
}

/* It has moves to spare when an epoch is about to end. */
static void improviser_look_for_change(struct improviser *x) {
    struct reconfigure change;
    uint64_t epoch = attack_epoch(x->attacker);
    if (x->roused_epoch > epoch || machine_proposal(replica_machine(x->attacker->body->replica),
                                                    attack_random_peer(x->attacker), &change) != STATUS_OK)
        return;
    x->roused_epoch = epoch + 1;
    x->moves = MOVES_MAX;
}

static void improviser_on_hear(struct attacker *a, struct flying *bytes) {
    struct improviser *x = a->state;
    enum frame_type type = frame_type_of(slice_of(bytes->data, bytes->bytes));
    if (x->seen[type] == NULL || prng_chance(&a->dice, 1, 4)) {
        bytes->references++;
        sim_frame_drop(x->seen[type]);
        x->seen[type] = bytes;
    }
    improviser_look_for_change(x);
    if (type == FRAME_HEARTBEAT || !improviser_begin_move(x, type == FRAME_BATCH ? 1 : x->mood.pace)) return;
    improviser_move(x, improviser_meddles(x, type) && improvise_below(x, 2) == 0 ? bytes : NULL);
}

static void improviser_on_send(struct attacker *a, uint32_t to, struct flying *bytes) {
    struct improviser *x = a->state;
    enum frame_type type = a->frame->type;
    bool is_routine = type == FRAME_HEARTBEAT || type == FRAME_VOTE || type == FRAME_ACK;
    if (member_set_has(&x->mood.shunned, to) || (x->mood.withheld >> type & 1) != 0) {
        attack_withhold(a);
    } else if (!improviser_meddles(x, type) || !improviser_begin_move(x, is_routine ? 4 * x->mood.pace : 2)) {
        attack_pass(a, to, bytes);
    } else if (improvise_frame(x, a->frame)) {
        if (type == FRAME_PROPOSAL)
            improviser_spread(x, a->frame);
        else
            attack_send_frame(a, to, a->frame);
    }
    if (!is_routine) improviser_on_hear(a, bytes);
}

/* A renewal or a proof would clear away a batch that holds others up, before any checker has lost its patience. */
static void improviser_look_for_foothold(struct improviser *x) {
    uint64_t waiting = 0;
    for (uint32_t m = 0; m < x->attacker->members; m++) {
        struct replica_lane lane;
        if (!sim_counts(x->sim, m) || x->sim->members[m].replica == NULL) continue;
        replica_lane(x->sim->members[m].replica, x->attacker->number, &lane);
        if (!lane.forked && lane.tip.seq > lane.committed_seq) waiting = num_max_u64(waiting, lane.committed_seq + 1);
    }
    x->has_foothold = waiting != 0 && waiting == x->waiting;
    x->waiting = waiting;
    if (x->has_foothold) x->mood.is_reckless = false;
}

/* Its last mood stays while the world settles, so that a group which it has stalled stays stalled. */
static void improviser_on_tick(struct attacker *a) {
    struct improviser *x = a->state;
    if (a->sim->now_us >= a->until_us && !a->sim->quiet) improviser_change_mood(x);
    improviser_look_for_foothold(x);
    x->moves = (uint32_t)num_min_u64(x->moves + MOVES_PER_TICK, MOVES_MAX);
    if (improviser_begin_move(x, 2)) improviser_move(x, NULL);
}

const struct sim_attack attack_improviser = {
    .name = "improviser",
    .text = "sends frames and items of every kind, with values at the edges of the state",
    .open = improviser_open,
    .close = improviser_close,
    .on_send = improviser_on_send,
    .on_hear = improviser_on_hear,
    .on_tick = improviser_on_tick,
    .owns_lane = true};
