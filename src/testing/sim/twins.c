/* An owner starts a second machine with an honest member's key (--twins): beside the first, together with it, or while that is
 * down or cut off. Both take submissions. No proof may result, one of them must give way, and whichever the owner keeps must
 * work. All the while, partners claim twins that don't exist.
 *
 * The links of that member are this file's meanwhile. They stand in for transport/waiting.c. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "sim/world.h"

#define TWINS_TICK_US UINT64_C(20000)
/* The longest wait of a member before it dials. */
#define DIAL_US UINT64_C(3000000)
/* For two machines to settle which goes on, and for the one that is left to work. */
#define SETTLE_US UINT64_C(60000000)
enum { NOBODY = 2, KEPT_PRESENCES = 8 };

enum twins_stage { TWINS_IDLE, TWINS_COPIED, TWINS_APART, TWINS_TOGETHER, TWINS_SETTLED, TWINS_PARTED };
enum twins_order { ORDER_BESIDE, ORDER_AT_ONCE, ORDER_AFTER_CRASH, ORDER_IN_OUTAGE, ORDERS };

/* What one partner knows of the two machines, which are 0 and 1. */
struct twins_door {
    uint32_t served; /* NOBODY: neither */
    uint64_t knock_us;
    struct {
        bool is_up;
        uint64_t heard_us;
        uint64_t dial_us;
        uint64_t close_us; /* of a machine that has stopped; 0: it runs */
    } links[2];
};

struct sim_twins {
    struct prng dice;
    enum twins_stage stage;
    enum twins_order order;
    uint64_t due_us; /* of the next stage, or the latest time for it */
    uint64_t height; /* when this stage began */
    struct sim_member *machines[2];
    bool is_cut_off; /* the first */
    struct twins_door doors[MEMBERS_MAX];
    struct presence kept[KEPT_PRESENCES];
};

bool sim_twins_have_links(const struct sim *sim, uint32_t member) {
    return sim->twins != NULL && sim->twins->stage >= TWINS_APART && sim->twins->machines[0]->number == member;
}

/* --- links --- */

static void twins_tell_link(struct sim_member *body, uint32_t peer, bool up) {
    if (body->replica == NULL) return;
    replica_on_link(body->replica, sim_time(body), peer, up);
    sim_after_input(body);
}

static void twins_hand(struct sim_member *body, uint32_t from, const struct presence *presence) {
    uint8_t bytes[256];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (body->replica == NULL) return;
    frame_put(&writer, &(struct frame){.type = FRAME_PRESENCE, .presence = *presence});
    replica_on_frame(body->replica, sim_time(body), from, writer_slice(&writer));
    sim_after_input(body);
}

static bool twins_is_reached(const struct sim_twins *twins, uint32_t partner, uint32_t side) {
    const struct twins_door *door = &twins->doors[partner];
    return door->links[side].is_up && door->links[side].close_us == 0 && !(side == 0 && twins->is_cut_off);
}

static void twins_close(struct sim *sim, uint32_t partner, uint32_t side) {
    struct sim_twins *twins = sim->twins;
    struct twins_door *door = &twins->doors[partner];
    if (!door->links[side].is_up) return;
    if (door->links[side].close_us == 0) twins_tell_link(twins->machines[side], partner, false);
    door->links[side].is_up = false;
    door->links[side].dial_us = sim->now_us + prng_below(&twins->dice, DIAL_US);
    if (door->served != side) return;
    door->served = NOBODY;
    twins_tell_link(&sim->members[partner], twins->machines[0]->number, false);
}

static void twins_serve(struct sim *sim, uint32_t partner, uint32_t side) {
    struct twins_door *door = &sim->twins->doors[partner];
    if (door->served != NOBODY) twins_close(sim, partner, door->served);
    door->served = side;
    twins_tell_link(&sim->members[partner], sim->twins->machines[0]->number, true);
}

static void twins_tend_door(struct sim *sim, uint32_t partner, uint32_t side) {
    struct sim_twins *twins = sim->twins;
    struct twins_door *door = &twins->doors[partner];
    struct sim_member *machine = twins->machines[side];
    if (door->links[side].close_us != 0 && sim->now_us >= door->links[side].close_us) twins_close(sim, partner, side);
    if (machine->replica == NULL || (side == 0 && twins->is_cut_off)) return;
    if (!door->links[side].is_up && sim->now_us >= door->links[side].dial_us) {
        door->links[side].is_up = true;
        door->knock_us = door->links[side].heard_us = door->links[side].close_us = 0;
        if (door->served == NOBODY) twins_serve(sim, partner, side);
        twins_tell_link(machine, partner, true);
    }
    if (!twins_is_reached(twins, partner, side) || door->served != 1 - side || sim->now_us < door->knock_us) return;
    door->knock_us = sim->now_us + PRESENCE_KNOCK_US;
    twins_hand(machine, partner, &(struct presence){.member = machine->number});
}

bool sim_twins_admit(struct sim_member *sender, struct sim_member *receiver, struct slice frame) {
    struct sim *sim = sender->sim;
    struct sim_twins *twins = sim->twins;
    struct presence presence;
    if (twins == NULL) return true;
    bool is_presence = frame_read_presence(frame, &presence) == STATUS_OK;
    if (is_presence) twins->kept[prng_below(&twins->dice, KEPT_PRESENCES)] = presence;
    if (sim_twins_have_links(sim, receiver->number)) {
        uint32_t side = receiver == twins->machines[1];
        return twins->doors[sender->number].served == side && twins_is_reached(twins, sender->number, side);
    }
    if (!sim_twins_have_links(sim, sender->number)) return sender->body == sender->number;
    uint32_t side = sender == twins->machines[1], partner = receiver->number;
    struct twins_door *door = &twins->doors[partner];
    if (!door->links[side].is_up || (side == 0 && twins->is_cut_off)) return false;
    if (is_presence && twins_is_reached(twins, partner, 1 - side))
        twins_hand(twins->machines[1 - side], partner, &presence);
    if (is_presence) return false;
    door->links[side].heard_us = sim->now_us;
    if (door->served == side) return true;
    uint64_t heard_us = door->served != NOBODY ? door->links[door->served].heard_us : 0;
    if (heard_us != 0 && sim->now_us < heard_us + PRESENCE_SILENCE_US) return false;
    twins_serve(sim, partner, side);
    return true;
}

/* --- machines --- */

/* Its links close behind the frames that are under way. After a power cut they stay half open for a while. */
static void twins_stop(struct sim *sim, uint32_t side) {
    struct sim_twins *twins = sim->twins;
    uint32_t n = sim->config.members, member = twins->machines[0]->number;
    uint64_t open_us = prng_chance(&twins->dice, 1, 2) ? prng_below(&twins->dice, 2 * DIAL_US) : 0;
    sim_body_crash(twins->machines[side]);
    for (uint32_t p = 0; p < n; p++) {
        const struct sim_queue *queues = &sim->queues[2 * (member * n + p)];
        uint64_t arrived_us = num_max_u64(sim->now_us, num_max_u64(queues[0].arrive_us, queues[1].arrive_us));
        twins->doors[p].links[side].close_us = arrived_us + 1 + open_us;
    }
}

static void twins_start(struct sim *sim, uint32_t side) {
    struct sim_twins *twins = sim->twins;
    for (uint32_t p = 0; p < sim->config.members; p++)
        twins->doors[p].links[side].dial_us =
            sim->now_us + prng_below(&twins->dice, prng_chance(&twins->dice, 1, 2) ? DIAL_US : 3 * TWINS_TICK_US);
    sim->now_us++; /* two machines never start in one microsecond */
    sim_body_restart(twins->machines[side]);
}

/* `heir` goes on from a copy of that disk. The audit must know which votes are on it. */
static void twins_copy(struct sim_member *heir, const struct sim_member *body) {
    heir->number = body->number;
    sim_body_replace_disk(heir, body->sim->disk->clone(body->disk));
    heir->remembers = body->remembers;
    memcpy(heir->votes, body->durable_votes, sizeof heir->votes);
    memcpy(heir->durable_votes, body->durable_votes, sizeof heir->votes);
}

static enum replica_twin twins_state_of(const struct sim_member *body) {
    struct member_set partners;
    return body->replica != NULL ? replica_twin(body->replica, &partners) : TWIN_NONE;
}

static bool twins_works(const struct sim_member *body) {
    struct replica_status status;
    if (body->replica == NULL) return false;
    replica_status(body->replica, &status);
    return !status.is_asking && !status.forgetful && !status.lane_closed && status.view >= status.votes_from;
}

/* --- the story --- */

static void twins_enter(struct sim *sim, enum twins_stage stage, uint64_t for_us) {
    sim->twins->stage = stage;
    sim->twins->due_us = sim->now_us + for_us;
    sim->twins->height = sim->finals_count;
}

static void twins_take_copy(struct sim *sim) {
    struct sim_twins *twins = sim->twins;
    twins->machines[0] = &sim->members[prng_below(&twins->dice, sim->config.members - sim->config.vacant)];
    twins->order = (enum twins_order)prng_below(&twins->dice, ORDERS);
    twins_copy(twins->machines[1], twins->machines[0]);
    /* An image that nobody calls old would rightly be taken to contradict a machine that signs on, unheard. */
    if (twins->order == ORDER_IN_OUTAGE || prng_chance(&twins->dice, 1, 2))
        twins->machines[1]->remembers = MEMORY_LOST;
    twins_enter(sim, TWINS_COPIED, prng_below(&twins->dice, DIAL_US));
}

static void twins_begin(struct sim *sim) {
    static const char *const how[] = {"beside it", "together with it", "after its crash", "while it is cut off"};
    struct sim_twins *twins = sim->twins;
    sim_trace(sim, "m%u gets a twin from %s, %s", twins->machines[0]->number,
              twins->machines[1]->remembers == MEMORY_LOST ? "a backup" : "an image", how[twins->order]);
    sim->report.faults++;
    for (uint32_t p = 0; p < sim->config.members; p++)
        twins->doors[p] = (struct twins_door){.links[0] = {.is_up = true, .heard_us = sim->now_us}};
    twins_enter(sim, TWINS_APART, twins->order >= ORDER_AFTER_CRASH ? prng_below(&twins->dice, 4 * DIAL_US) : 0);
    twins->is_cut_off = twins->order == ORDER_IN_OUTAGE;
    if (twins->order == ORDER_AT_ONCE || twins->order == ORDER_AFTER_CRASH) twins_stop(sim, 0);
    twins->machines[1]->is_gone = false;
    twins_start(sim, 1);
}

static void twins_part(struct sim *sim, uint32_t side) {
    sim_trace(sim, "m%u: its %s machine is stopped", sim->twins->machines[0]->number, side == 0 ? "first" : "second");
    twins_stop(sim, side);
    twins_enter(sim, TWINS_PARTED, SETTLE_US);
}

/* The member is one body again, with the simulator's usual links. */
void sim_twins_end(struct sim *sim) {
    struct sim_twins *twins = sim->twins;
    if (twins == NULL || twins->stage < TWINS_APART) return;
    struct sim_member *first = twins->machines[0], *second = twins->machines[1];
    bool keeps_second = first->replica == NULL || (second->replica != NULL && twins_works(second));
    twins_stop(sim, 0);
    twins_stop(sim, 1);
    if (keeps_second) twins_copy(first, second);
    for (uint32_t p = 0; p < sim->config.members; p++)
        if (p != first->number && twins->doors[p].served != NOBODY) twins_close(sim, p, twins->doors[p].served);
    second->is_gone = true;
    twins->is_cut_off = false;
    twins_enter(sim, TWINS_IDLE, prng_below(&twins->dice, UINT64_C(120000000) / sim->config.twins));
    sim_body_restart(first);
}

static bool twins_all_work(const struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++)
        if (sim_counts(sim, m) && !twins_works(&sim->members[m])) return false;
    return true;
}

/* Whether that machine works, the other is in this state, and the group has gone on. */
static bool twins_have_settled(const struct sim *sim, enum replica_twin other) {
    const struct sim_twins *twins = sim->twins;
    for (uint32_t side = 0; side < 2; side++)
        if (twins_works(twins->machines[side]) && twins_state_of(twins->machines[1 - side]) == other &&
            (twins_state_of(twins->machines[side]) == TWIN_GIVES_WAY) == (other == TWIN_GOES_ON))
            return sim->finals_count > twins->height;
    return false;
}

static void twins_go_on(struct sim *sim) {
    struct sim_twins *twins = sim->twins;
    bool is_due = sim->now_us >= twins->due_us;
    switch (twins->stage) {
    case TWINS_IDLE:
        if (is_due && twins_all_work(sim)) twins_take_copy(sim);
        break;
    case TWINS_COPIED:
        if (is_due) twins_begin(sim);
        break;
    case TWINS_APART:
        if (!is_due) break;
        twins->is_cut_off = false;
        if (twins->machines[0]->replica == NULL) twins_start(sim, 0);
        twins_enter(sim, TWINS_TOGETHER, SETTLE_US);
        break;
    case TWINS_TOGETHER:
        if (twins_have_settled(sim, TWIN_GOES_ON))
            twins_enter(sim, TWINS_SETTLED, prng_below(&twins->dice, 5 * DIAL_US));
        else if (is_due)
            sim_violation(sim, "neither twin gives way, or both do", "member %u", twins->machines[0]->number);
        break;
    case TWINS_SETTLED:
        if (is_due) twins_part(sim, (uint32_t)prng_below(&twins->dice, 2));
        break;
    case TWINS_PARTED:
        if (twins_have_settled(sim, TWIN_NONE))
            sim_twins_end(sim);
        else if (is_due)
            sim_violation(sim, "the twin that is left does not work", "member %u", twins->machines[0]->number);
        break;
    }
}

/* --- false claims --- */

/* A knock, a presence that was once true, or an answer to one under the liar's own key. */
static void twins_lie(struct sim *sim) {
    struct sim_twins *twins = sim->twins;
    struct presence lie = twins->kept[prng_below(&twins->dice, KEPT_PRESENCES)];
    uint32_t liar = (lie.member + 1) % (sim->config.members - sim->config.vacant);
    if (prng_chance(&twins->dice, 1, 3)) {
        lie = (struct presence){.member = (uint32_t)prng_below(&twins->dice, sim->config.members)};
    } else if (lie.step != PRESENCE_KNOCK && prng_chance(&twins->dice, 1, 2)) {
        lie = (struct presence){lie.member, PRESENCE_LAST, RANK_WORKING, UINT64_MAX, 1, lie.run, lie.stamp_us, {0}};
        presence_sign(&lie, &sim->chain, sim->secrets[liar]);
    }
    sim->report.lies++;
    for (uint32_t b = 0; b < sim->bodies; b++) {
        struct sim_member *body = &sim->members[b];
        if (body->number != lie.member) continue;
        twins_hand(body, liar, &lie);
        if (!sim_twins_have_links(sim, body->number) && twins_state_of(body) > TWIN_ALLEGED)
            sim_violation(sim, "a member believes in a twin that it has not", "member %u", body->number);
    }
}

void sim_twins_on_tick(struct sim *sim) {
    struct sim_twins *twins = sim->twins;
    char text[32];
    if (sim->quiet) return;
    sim_schedule(sim, (struct sim_event){.at_us = sim->now_us + TWINS_TICK_US, .kind = ON_TWINS});
    twins_go_on(sim);
    if (prng_chance(&twins->dice, 1, 10)) twins_lie(sim);
    if (twins->stage < TWINS_APART) return;
    for (uint32_t p = 0; p < 2 * sim->config.members; p++)
        if (p / 2 != twins->machines[0]->number && sim_counts(sim, p / 2)) twins_tend_door(sim, p / 2, p % 2);
    struct sim_member *speaker = twins->machines[prng_below(&twins->dice, 2)];
    (void)snprintf(text, sizeof text, "twin at %llu", (unsigned long long)sim->now_us);
    enum status status = prng_chance(&twins->dice, 1, 10) ? sim_tell(sim, speaker->body, text, 1) : STATUS_OK;
    (void)status; /* it may be down, or the question closed */
}

void sim_twins_open(struct sim *sim) {
    if (sim->config.twins == 0) return;
    sim->twins = calloc(1, sizeof *sim->twins);
    CHECK(sim->twins != NULL);
    sim->twins->dice = prng_fork(&sim->accidents);
    sim->twins->machines[1] = &sim->members[sim->bodies];
    sim_body_open(sim, sim->bodies++, 0);
    sim->twins->machines[1]->is_gone = true;
    sim_schedule(sim, (struct sim_event){.at_us = DIAL_US, .kind = ON_TWINS});
}
