/* A turn feeds all input to the replica, commits its writes once, and only then releases output (the ordering contract
 * of replica/ports.h).
 *
 * On a full disk the replica is one step ahead of its ledger, and gets no input until that step is committed. Frames
 * are dropped like any other loss, only each link's latest state is kept, timers pause, and the owner refuses
 * submissions. Reads still work. The commit is retried every TURN_RETRY_US; on success the output is sent and link
 * changes are delivered.
 *
 * Invariants: while waiting, the replica is not modified, turn_host.durable is not called, and memory does not grow. */
#ifndef NODE_TURN_H
#define NODE_TURN_H

#include "replica/replica.h"

#define TURN_RETRY_US UINT64_C(1000000)

enum turn_state {
    TURN_OPEN,
    TURN_WAITING, /* for disk space */
    TURN_FAILED,  /* fatal: the member must stop */
};

struct turn_host {
    void *context;
    /* Of the ledger, as ledger_commit. */
    enum status (*commit)(void *context);
    /* Everything is durable, so held output may be sent. Must not call turn_* functions. */
    void (*durable)(void *context);
    /* The commit is deferred (replica_may_defer): frames may leave, answers to clients may not. */
    void (*deferred)(void *context);
};

struct turn {
    struct replica *replica;
    struct turn_host host;
    enum turn_state state;
    bool dirty;      /* something came in since the last commit */
    bool is_touched; /* by the owner, who waits for the commit */
    /* The latest state of each link that changed while waiting. */
    bool link_moved[MEMBERS_MAX];
    bool link_up[MEMBERS_MAX];
    uint64_t waiting_since_us;
    uint64_t retry_us;
    uint64_t passed_over; /* frames dropped while waiting */
};

/* `replica` may be put in later, before the first input. */
void turn_init(struct turn *turn, struct replica *replica, const struct turn_host *host);
/* Whether the replica may be handed anything: false while the disk is full and after a failure. */
bool turn_is_open(const struct turn *turn);

/* The replica's inputs. turn_touched: the owner submitted or started something directly. */
void turn_on_frame(struct turn *turn, struct replica_time now, uint32_t from, struct slice bytes);
void turn_on_link(struct turn *turn, struct replica_time now, uint32_t member, bool up);
void turn_on_tick(struct turn *turn, struct replica_time now);
void turn_touched(struct turn *turn);
/* The monotonic deadline for the next turn_on_tick. */
uint64_t turn_deadline_us(const struct turn *turn);

/* Commits the turn; call before waiting for input. Check `state` after this and after turn_on_tick. */
void turn_end(struct turn *turn, struct replica_time now);

#endif
