/* While a member catches up or renews its lane, the group's state does not show its owner's last word. The fleet must not go by it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "../../engine/replica/cluster.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"

#define ADDRESS "45.0.0.1"
enum { STALE_SECOND_US = 1000000 };

static struct {
    struct test_cluster *cluster;
    struct fleet fleet;
    struct item_subject name;
    bool catches_up, has_abandoned;
} stale;

/* NOLINTBEGIN(bugprone-reserved-identifier) */
void __real_replica_status(const struct replica *replica, struct replica_status *ret_status);
void __wrap_replica_status(const struct replica *replica, struct replica_status *ret_status);
void __wrap_replica_status(const struct replica *replica, struct replica_status *ret_status) {
    __real_replica_status(replica, ret_status);
    ret_status->abandoned += stale.has_abandoned;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static struct replica *stale_replica(void *node) { return ((struct cluster_node *)node)->replica; }
static struct replica_time stale_now(void *node) { return cluster_time(node); }
static bool stale_may_submit(void *node) { return stale_replica(node) != NULL && !stale.catches_up; }

/* It names a seq that the lane has passed, as a renewed lane has passed all old ones. */
static enum status stale_submit(void *node, struct replica_time now, const struct hashed_item *item,
                                uint64_t *ret_seq) {
    (void)node;
    (void)now;
    *ret_seq = 0;
    return cluster_submit(stale.cluster, 0, item->item, slice_of(NULL, 0));
}

static void stale_submitted(void *node, uint64_t count) {
    (void)node;
    assert_int_equal(count, 1);
}

static void stale_work(unsigned seconds) {
    for (unsigned i = 0; i <= seconds; i++) {
        if (i > 0) cluster_run(stale.cluster, STALE_SECOND_US);
        if (sightings_is_dirty(stale.fleet.record)) assert_true(sightings_commit(stale.fleet.record));
        (void)fleet_work(&stale.fleet);
    }
}

static int stale_begin(void **state) {
    (void)state;
    stale.cluster = cluster_new(THRESHOLD_DEFAULT);
    stale.name = (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(ADDRESS)};
    stale.catches_up = stale.has_abandoned = false;
    const struct fleet_ports ports = {
        stale.cluster->nodes, 0, stale_replica, stale_now, stale_may_submit, stale_submit, stale_submitted};
    fleet_open(&stale.fleet, &ports, sightings_open(NULL, &stale.cluster->chain), NULL);
    stale_work(1);
    return 0;
}

static int stale_end(void **state) {
    (void)state;
    fleet_close(&stale.fleet);
    sightings_close(stale.fleet.record);
    cluster_free(stale.cluster);
    return 0;
}

static void stale_ban(void) {
    struct machine_topic topic;
    struct fleet_receipt receipt;
    struct refusal refusal;
    assert_int_equal(machine_find_topic(fleet_machine(&stale.fleet), stale.name.topic, &topic), STATUS_OK);
    const struct fleet_report report = {.host = "web",
                                        .topic = &topic.record,
                                        .for_s = 3600,
                                        .ipv6_bits = SIGHTING_IPV6_BITS_DEFAULT,
                                        .lines = slice_of_text(ADDRESS "\n")};
    assert_int_equal(fleet_take(&stale.fleet, &report, &receipt, &refusal), STATUS_OK);
    assert_int_equal(receipt.fates[SIGHTING_TAKEN], 1);
}

static bool stale_is_blocked(void) {
    struct list_entry entry;
    const struct own_topic *topic =
        own_lists_ask(&stale.fleet.own, stale.name.topic, fleet_now(&stale.fleet).mono_us / 1000, 1);
    own_lists_review(&stale.fleet.own);
    stale_work(2);
    return own_list_entry(topic->list, stale.name.text, &entry);
}

static void the_state_has_a_ban_of_which_the_record_has_only_the_lift_then_it_stays_lifted(void **state) {
    (void)state;
    stale_ban();
    stale_work(1);
    stale.catches_up = true;
    sightings_close(stale.fleet.record);
    stale.fleet.record = sightings_open(NULL, &stale.cluster->chain);
    assert_true(stale_is_blocked());
    const struct sightings_unban unban = {.host = sightings_host(stale.fleet.record, "web"),
                                          .is_total = true,
                                          .now_us = fleet_now(&stale.fleet).wall_us};
    sightings_note_lift(stale.fleet.record, &stale.name, &unban, true);
    assert_false(stale_is_blocked());
}

static void a_ban_is_taken_back_while_its_report_moves_to_a_renewed_lane_then_it_is_retracted(void **state) {
    (void)state;
    stale_ban();
    stale_work(0);
    fleet_on_event(&stale.fleet, &(struct replica_event){.kind = EVENT_QUEUE_MOVED,
                                                         .to_seq = cluster_lane(stale.cluster, 0, 0).tip.seq});
    assert_int_equal(fleet_take_back(&stale.fleet, "web"), 1);
    stale_work(1);
    assert_true(hosts_are_reporting(&stale.fleet, &stale.name));
    stale_work(2);
    assert_false(hosts_are_reporting(&stale.fleet, &stale.name));
}

static void stale_object(void) {
    struct refusal refusal;
    const uint64_t now_s = fleet_now(&stale.fleet).wall_us / STALE_SECOND_US;
    const struct objection_terms terms = {now_s, now_s + 3600, REACH_ITSELF};
    assert_int_equal(own_objections_say(&stale.fleet, &stale.name, &terms, &refusal), STATUS_OK);
}

static bool stale_stays_pending(void) {
    stale_work(15);
    const struct own_objection *found = own_objections_find(own_objections_all(&stale.fleet), &stale.name);
    return found != NULL && found->is_pending;
}

static void an_objection_stays_pending_while_the_member_catches_up(void **state) {
    (void)state;
    stale.catches_up = true;
    stale_object();
    assert_true(stale_stays_pending());
    stale.catches_up = false;
    assert_false(stale_stays_pending());
}

static void an_undo_stays_pending_while_items_await_resubmission(void **state) {
    (void)state;
    struct refusal refusal;
    stale_object();
    stale.has_abandoned = true;
    assert_int_equal(own_objections_retract(&stale.fleet, &stale.name, &refusal), STATUS_OK);
    assert_true(stale_stays_pending());
    stale.has_abandoned = false;
    assert_false(stale_stays_pending());
}

#define STALE_TEST(name) cmocka_unit_test_setup_teardown(name, stale_begin, stale_end)

int main(void) {
    const struct CMUnitTest tests[] = {
        STALE_TEST(the_state_has_a_ban_of_which_the_record_has_only_the_lift_then_it_stays_lifted),
        STALE_TEST(a_ban_is_taken_back_while_its_report_moves_to_a_renewed_lane_then_it_is_retracted),
        STALE_TEST(an_objection_stays_pending_while_the_member_catches_up),
        STALE_TEST(an_undo_stays_pending_while_items_await_resubmission),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
