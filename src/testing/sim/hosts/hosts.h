/* Agreement alone blocks nothing. With --hosts the simulator also runs the way of a ban, with the daemon's and the follower's
 * code: a host's report, its member's fleet, the group, deltas and the own list, and the set in another host's firewall.
 *
 *     reporter.c  what hosts see and send       members.c  a member's fleet, and its crashes
 *     follower.c  a host's copies and firewall  answers.c  the lists that a member serves
 *     calls.c     requests, and their losses    liar.c     false, old and withheld answers
 *     owner.c     allow lists and objections    intruder.c a host that was broken into
 *     clocks.c    clocks that jump
 *     model.c     what should be blocked        checks.c   the comparison with that
 *     successors.c  backups, restores and dropped partners
 *     images.c    whole directories that go back   keeper.c   what a host keeps then
 *
 * This is what the rest of the simulator calls. Without hosts each of these does nothing, and draws no random number. */
#ifndef SIM_HOSTS_HOSTS_H
#define SIM_HOSTS_HOSTS_H

#include "sim/world.h"

/* Before the first member starts. */
void sim_hosts_open(struct sim *sim, struct prng prng);
/* After the last member has stopped. */
void sim_hosts_close(struct sim *sim);
void sim_hosts_on_event(struct sim *sim, const struct sim_event *event);

/* A member's life. Its replica's events also come while it is restored. */
void sim_fleet_start(struct sim_member *body);
void sim_fleet_hear(struct sim_member *body, const struct replica_event *event);
/* Whether the item withdraws an objection, and its owner's last word is that objection. */
bool sim_owner_objects_again(const struct sim *sim, uint32_t member, const struct item *item);
void sim_fleet_committed(struct sim_member *body);
void sim_fleet_stop(struct sim_member *body);
/* The member is about to start from the old copy of its ledger. */
void sim_fleet_on_old_copy(struct sim_member *body);
/* A newcomer takes the place, and the hosts that were there. */
void sim_fleet_replace(struct sim_member *body);

/* The time that the member goes by. */
uint64_t sim_clock_believed_us(const struct sim_member *body);

/* After sim_settle: runs until the short bans have ended. False on a violation. */
bool sim_hosts_settle(struct sim *sim);

#endif
