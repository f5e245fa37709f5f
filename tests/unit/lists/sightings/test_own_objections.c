/* The owner's last word must reach the group, even if a peer returns an older one behind it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "../../engine/replica/cluster.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"
#include "wire/lists/observation.h"

enum { TICK_US = 250, SECOND_US = 1000000 };

static struct replica *port_replica(void *node) { return ((struct cluster_node *)node)->replica; }
static struct replica_time port_now(void *node) { return cluster_time(node); }
static bool port_may_submit(void *node) { return port_replica(node) != NULL; }

static enum status port_submit(void *node, struct replica_time now, const struct hashed_item *item,
                               uint64_t *ret_seq) {
    (void)now;
    *ret_seq = 0;
    return cluster_submit(((struct cluster_node *)node)->cluster, 0, item->item, slice_of(NULL, 0));
}

static void port_submitted(void *node, uint64_t count) {
    (void)node;
    assert_int_equal(count, 1);
}

static void work(struct test_cluster *cluster, struct fleet *fleet, unsigned ticks, uint64_t tick_us) {
    for (unsigned i = 0; i < ticks; i++) {
        cluster_run(cluster, tick_us);
        own_objections_work(fleet);
    }
}

static struct test_cluster *start(struct fleet *fleet) {
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    *fleet = (struct fleet){
        .ports = {cluster->nodes, 0, port_replica, port_now, port_may_submit, port_submit, port_submitted}};
    cluster_run(cluster, SECOND_US);
    return cluster;
}

/* Returns when. */
static uint64_t object(struct fleet *fleet, const struct item_subject *name) {
    const uint64_t now_s = fleet_now(fleet).wall_us / SECOND_US;
    const struct objection_terms terms = {now_s, now_s + 3600, REACH_ITSELF};
    struct refusal refusal;
    assert_int_equal(own_objections_say(fleet, name, &terms, &refusal), STATUS_OK);
    return now_s;
}

enum story { FIRST_OBJECTION, REPEATED_OBJECTION, SUBMITTED_BY_THE_MEMBER };

static bool lane_is_idle(const struct fleet *fleet) {
    struct replica_status status;
    replica_status(fleet_replica(fleet), &status);
    return status.outstanding + status.waiting == 0;
}

static void expect_the_objection_to_outlast_a_returned_withdrawal(enum story story) {
    static struct fleet fleet;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    const struct slice observation = slice_of_text(OBSERVATION_UNBLOCK);
    struct test_cluster *cluster = start(&fleet);
    struct question_id id;
    assert_int_equal(machine_subject_id(fleet_machine(&fleet), &name, &id), STATUS_OK);
    const struct item objection = {.kind = ITEM_TELL,
                                   .tell = {.question = id,
                                            .subject = name,
                                            .observation = observation,
                                            .loglik_count = 1,
                                            .loglik = {-ITEM_LIMIT_QUANTA}}};
    const struct item withdrawal = {.kind = ITEM_RETRACT, .retract = {id, observation, name}};
    const struct hashed_item moved = {.item = &withdrawal};
    if (story == REPEATED_OBJECTION) {
        assert_int_equal(cluster_submit(cluster, 0, &objection, slice_of(NULL, 0)), STATUS_OK);
        work(cluster, &fleet, 3, SECOND_US);
    }

    (void)object(&fleet, &name);
    work(cluster, &fleet, 1, story == SUBMITTED_BY_THE_MEMBER ? 11 * SECOND_US : TICK_US);
    if (story != SUBMITTED_BY_THE_MEMBER)
        assert_int_equal(cluster_submit(cluster, 0, &objection, slice_of(NULL, 0)), STATUS_OK);
    work(cluster, &fleet, 8, TICK_US);
    assert_false(lane_is_idle(&fleet));
    fleet_on_event(&fleet, &(struct replica_event){.kind = EVENT_ITEM_MOVED, .moved = &moved});
    assert_int_equal(cluster_submit(cluster, 0, &withdrawal, slice_of(NULL, 0)), STATUS_OK);
    work(cluster, &fleet, 400, TICK_US);
    work(cluster, &fleet, 15, SECOND_US);

    const struct own_objection *found = own_objections_find(own_objections_all(&fleet), &name);
    assert_true(found != NULL && !found->is_pending && found->stated.until_s > 0);
    own_objections_free(&fleet.objections);
    cluster_free(cluster);
}

static void a_withdrawal_returns_behind_an_objection_then_the_objection_is_made_again(void **state) {
    (void)state;
    expect_the_objection_to_outlast_a_returned_withdrawal(FIRST_OBJECTION);
}

static void it_returns_behind_a_repeated_objection_then_that_is_made_again(void **state) {
    (void)state;
    expect_the_objection_to_outlast_a_returned_withdrawal(REPEATED_OBJECTION);
}

static void it_returns_behind_the_members_own_try_then_the_next_comes_soon(void **state) {
    (void)state;
    expect_the_objection_to_outlast_a_returned_withdrawal(SUBMITTED_BY_THE_MEMBER);
}

/* An IPv6 address is withdrawn with its network only while their times are close, and `unblock` submits only the network. */
static void an_objection_is_repeated_and_nobody_submits_it_then_the_member_renews_it(void **state) {
    (void)state;
    static struct fleet fleet;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&fleet);
    for (int round = 0; round < 2; round++) {
        const uint64_t said_s = object(&fleet, &name);
        work(cluster, &fleet, 15, SECOND_US);
        const struct own_objection *found = own_objections_find(own_objections_all(&fleet), &name);
        assert_true(found != NULL && !found->is_pending && found->stated.since_s >= said_s);
    }
    own_objections_free(&fleet.objections);
    cluster_free(cluster);
}

static const struct own_objection *find(struct fleet *fleet, const struct item_subject *name) {
    const struct own_objection *found = own_objections_find(own_objections_all(fleet), name);
    assert_non_null(found);
    return found;
}

static void restart(struct fleet *fleet) {
    own_objections_free(&fleet->objections);
    fleet->objections = (struct own_objections){0};
}

static void remove_home(const char *directory) {
    char path[256];
    (void)snprintf(path, sizeof path, "%s/" OWN_OBJECTIONS_FILE, directory);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(rmdir(directory), 0);
}

enum accident { SAME_SECOND, STILL_PENDING, CLOCK_BEHIND, CLOCK_SET_BACK, RESTART };

static void expect_a_repeat_to_wait_for_its_own_report(enum accident accident) {
    static struct fleet fleet;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    char directory[] = "/tmp/credimus-objections-XXXXXX";
    struct test_cluster *cluster = start(&fleet);
    fleet.directory = mkdtemp(directory);
    assert_non_null(fleet.directory);
    (void)object(&fleet, &name);
    work(cluster, &fleet, 1, 11 * SECOND_US);
    cluster_run(cluster, SECOND_US / 2);
    if (accident != STILL_PENDING) own_objections_work(&fleet);
    assert_int_equal(find(&fleet, &name)->is_pending, accident == STILL_PENDING);
    const uint64_t first_s = find(&fleet, &name)->stated.since_s;
    assert_int_equal(first_s, fleet_now(&fleet).wall_us / SECOND_US);

    if (accident == CLOCK_BEHIND) cluster->nodes[0].clock_us = INT64_C(-5) * SECOND_US;
    if (accident == CLOCK_SET_BACK) cluster->nodes[0].clock_us = INT64_C(600) * SECOND_US;
    (void)object(&fleet, &name);
    cluster->nodes[0].clock_us = 0;
    if (accident == RESTART) restart(&fleet);
    work(cluster, &fleet, 1, SECOND_US);
    assert_true(find(&fleet, &name)->is_pending);
    work(cluster, &fleet, 15, SECOND_US);
    assert_false(find(&fleet, &name)->is_pending);
    assert_true(find(&fleet, &name)->stated.since_s > first_s);

    remove_home(directory);
    own_objections_free(&fleet.objections);
    cluster_free(cluster);
}

static void it_is_repeated_in_the_same_second_then_it_waits_for_its_own_report(void **state) {
    (void)state;
    expect_a_repeat_to_wait_for_its_own_report(SAME_SECOND);
    expect_a_repeat_to_wait_for_its_own_report(STILL_PENDING);
}

static void it_is_repeated_with_a_wrong_clock_then_it_waits_for_its_own_report(void **state) {
    (void)state;
    expect_a_repeat_to_wait_for_its_own_report(CLOCK_BEHIND);
    expect_a_repeat_to_wait_for_its_own_report(CLOCK_SET_BACK);
}

static void it_is_repeated_before_a_restart_then_it_waits_for_its_own_report(void **state) {
    (void)state;
    expect_a_repeat_to_wait_for_its_own_report(RESTART);
}

static void it_is_repeated_with_a_lost_ledger_and_a_slow_clock_then_it_waits_for_its_own_report(void **state) {
    (void)state;
    static struct fleet fleet;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&fleet);
    (void)object(&fleet, &name);
    work(cluster, &fleet, 12, SECOND_US);
    const uint64_t first_us = find(&fleet, &name)->told_us;
    assert_true(first_us > 0);

    cluster_crash(cluster, 0);
    cluster_forget(cluster, 0);
    restart(&fleet);
    cluster->nodes[0].clock_us = INT64_C(-4) * SECOND_US;
    cluster_start(cluster, 0, MEMORY_LOST);
    (void)object(&fleet, &name);
    work(cluster, &fleet, 60, SECOND_US);
    assert_false(find(&fleet, &name)->is_pending);
    assert_true(find(&fleet, &name)->told_us > first_us);
    own_objections_free(&fleet.objections);
    cluster_free(cluster);
}

static struct fleet listener;

static void listener_on_event(void *node, const struct replica_event *event) {
    if (port_replica(node) != NULL) own_objections_on_event(&listener, event);
}

/* Without marks it is a withdrawal. */
static void submit_marked(struct test_cluster *cluster, const struct item_subject *name,
                          const struct report_marks *marks) {
    const struct slice observation = slice_of_text(OBSERVATION_UNBLOCK);
    struct question_id id;
    assert_int_equal(machine_subject_id(fleet_machine(&listener), name, &id), STATUS_OK);
    const struct item objection = {.kind = ITEM_TELL,
                                   .tell = {.question = id,
                                            .subject = *name,
                                            .observation = observation,
                                            .loglik_count = 1,
                                            .loglik = {-ITEM_LIMIT_QUANTA},
                                            .marks = marks != NULL ? *marks : (struct report_marks){0}}};
    const struct item withdrawal = {.kind = ITEM_RETRACT, .retract = {id, observation, *name}};
    assert_int_equal(cluster_submit(cluster, 0, marks != NULL ? &objection : &withdrawal, slice_of(NULL, 0)),
                     STATUS_OK);
}

static void submit_word(struct test_cluster *cluster, const struct item_subject *name, bool objects) {
    submit_marked(cluster, name, objects ? &(struct report_marks){0} : NULL);
}

static bool stands(const struct item_subject *name) {
    const struct own_objection *found = own_objections_find(own_objections_all(&listener), name);
    return found != NULL && own_objection_terms(found)->until_s > 0;
}

/* Once the group has what was submitted so far. */
static void lose_memory(struct test_cluster *cluster) {
    static struct replica_ports ports;
    cluster_run(cluster, SECOND_US);
    ports = cluster_ports(cluster->nodes);
    ports.event = listener_on_event;
    cluster_crash(cluster, 0);
    cluster->nodes[0].ports = &ports;
    cluster_start(cluster, 0, MEMORY_LOST);
}

enum queued { OLD_OBJECTION, OBJECTION_AFTER_UNDO, NEW_OBJECTION, OLD_WITHDRAWAL, NEW_WITHDRAWAL };

/* An old word is in the queue without the fleet having heard of it, as in an old copy of the ledger. */
static void expect_the_last_word_after_a_recovery(enum queued queued) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    const bool objects = queued <= NEW_OBJECTION, must_stand = queued != OLD_OBJECTION && queued != NEW_WITHDRAWAL;
    struct test_cluster *cluster = start(&listener);
    struct refusal refusal;
    struct subject subject;
    subject_of(name.text, &subject);
    if (queued <= OBJECTION_AFTER_UNDO) own_memory_undo(&listener, &subject);
    if (!objects) submit_word(cluster, &name, true);
    lose_memory(cluster);
    if (queued == NEW_WITHDRAWAL) assert_int_equal(own_objections_retract(&listener, &name, &refusal), STATUS_OK);
    submit_word(cluster, &name, objects);
    const struct item_tell tell = {.subject = name, .observation = slice_of_text(OBSERVATION_UNBLOCK)};
    if (objects && must_stand) own_objections_hear_tell(&listener, &tell);
    for (int tick = 0; tick < 1500; tick++) {
        work(cluster, &listener, 1, SECOND_US / 100);
        if (queued != NEW_OBJECTION) assert_int_equal(stands(&name), must_stand);
    }
    assert_true(lane_is_idle(&listener));
    assert_int_equal(own_objections_all(&listener)->count, must_stand);
    if (must_stand) assert_false(find(&listener, &name)->is_pending);
    own_objections_free(&listener.objections);
    own_memory_free(&listener.memory);
    cluster_free(cluster);
}

static void an_old_queue_has_an_objection_that_was_undone_then_it_stays_undone(void **state) {
    (void)state;
    expect_the_last_word_after_a_recovery(OLD_OBJECTION);
    expect_the_last_word_after_a_recovery(NEW_OBJECTION);
    expect_the_last_word_after_a_recovery(OBJECTION_AFTER_UNDO);
}

static void an_old_queue_has_a_withdrawal_then_a_later_objection_stays(void **state) {
    (void)state;
    expect_the_last_word_after_a_recovery(OLD_WITHDRAWAL);
    expect_the_last_word_after_a_recovery(NEW_WITHDRAWAL);
}

static void expect_settled_and_end(struct test_cluster *cluster, const struct item_subject *name,
                                   struct report_marks last) {
    work(cluster, &listener, 300, SECOND_US / 10);
    assert_false(find(&listener, name)->is_pending);
    assert_int_equal(find(&listener, name)->stated.reach, last.reach);
    assert_int_equal(find(&listener, name)->stated.until_s, last.until_us / SECOND_US);
    own_objections_free(&listener.objections);
    own_memory_free(&listener.memory);
    cluster_free(cluster);
}

/* The state has `stated` when a recovery finds `queued`. Ends count from the start. */
static void expect_terms_after_a_recovery(struct report_marks stated, struct report_marks queued, bool is_new,
                                          struct report_marks last) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    stated.until_us += fleet_now(&listener).wall_us;
    queued.until_us += fleet_now(&listener).wall_us;
    last.until_us += fleet_now(&listener).wall_us;
    submit_marked(cluster, &name, &stated);
    lose_memory(cluster);
    submit_marked(cluster, &name, &queued);
    const struct item_tell tell = {
        .subject = name, .observation = slice_of_text(OBSERVATION_UNBLOCK), .marks = queued};
    if (is_new) own_objections_hear_tell(&listener, &tell);
    expect_settled_and_end(cluster, &name, last);
}

static void an_old_queue_has_a_lesser_objection_then_the_last_one_keeps_its_reach_and_end(void **state) {
    (void)state;
    const uint64_t hour_us = UINT64_C(3600) * SECOND_US;
    const struct report_marks wide = {REACH_AND_BELOW, true, 2 * hour_us}, narrow = {REACH_ITSELF, true, 2 * hour_us},
                              brief = {REACH_AND_BELOW, true, hour_us};
    expect_terms_after_a_recovery(wide, narrow, false, wide);
    expect_terms_after_a_recovery(wide, brief, false, wide);
    expect_terms_after_a_recovery(brief, narrow, false, wide);
    expect_terms_after_a_recovery(wide, narrow, true, narrow);
    expect_terms_after_a_recovery(wide, brief, true, brief);
}

static struct report_marks marks_for(enum reach_of_name reach, uint64_t seconds) {
    return (struct report_marks){reach, true, fleet_now(&listener).wall_us + seconds * SECOND_US};
}

static void an_old_queue_has_an_objection_behind_a_withdrawal_then_its_reach_is_kept(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks stated = marks_for(REACH_ITSELF, 7200), queued = marks_for(REACH_AND_BELOW, 3600),
                              all = marks_for(REACH_AND_BELOW, 7200);
    submit_marked(cluster, &name, &stated);
    lose_memory(cluster);
    submit_word(cluster, &name, false);
    submit_marked(cluster, &name, &queued);
    expect_settled_and_end(cluster, &name, all);
}

static void announce_return(const struct item_subject *name, const struct report_marks *marks) {
    const struct slice observation = slice_of_text(OBSERVATION_UNBLOCK);
    struct item word = {.kind = ITEM_RETRACT, .retract = {.subject = *name, .observation = observation}};
    if (marks != NULL)
        word =
            (struct item){.kind = ITEM_TELL, .tell = {.subject = *name, .observation = observation, .marks = *marks}};
    const struct hashed_item moved = {.item = &word};
    fleet_on_event(&listener, &(struct replica_event){.kind = EVENT_ITEM_MOVED, .moved = &moved});
}

/* As submit_marked, from an abandoned batch. */
static void bring_back(struct test_cluster *cluster, const struct item_subject *name,
                       const struct report_marks *marks) {
    announce_return(name, marks);
    submit_marked(cluster, name, marks);
}

enum sequel { NO_SEQUEL, WIDER_OBJECTION, RETURNED_WITHDRAWAL };

static void expect_terms_after_a_return(enum sequel sequel) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks brief = marks_for(REACH_ITSELF, 3600), wide = marks_for(REACH_AND_BELOW, 3600);
    struct report_marks last = marks_for(REACH_ITSELF, 7200);
    submit_marked(cluster, &name, &last);
    cluster_run(cluster, SECOND_US);
    bring_back(cluster, &name, &brief);
    cluster_run(cluster, SECOND_US);
    if (sequel == WIDER_OBJECTION) {
        submit_marked(cluster, &name, &wide);
        last.reach = REACH_AND_BELOW;
    } else if (sequel == RETURNED_WITHDRAWAL) {
        bring_back(cluster, &name, NULL); /* it may be an old one that was signed anew */
    }
    expect_settled_and_end(cluster, &name, last);
}

static void a_lesser_objection_returns_behind_a_settled_one_then_that_is_made_again(void **state) {
    (void)state;
    expect_terms_after_a_return(NO_SEQUEL);
    expect_terms_after_a_return(WIDER_OBJECTION);
    expect_terms_after_a_return(RETURNED_WITHDRAWAL);
}

static void expect_terms_after_a_guess_and_a_restart(bool owner_speaks) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    char directory[] = "/tmp/credimus-objections-XXXXXX";
    struct test_cluster *cluster = start(&listener);
    listener.directory = mkdtemp(directory);
    assert_non_null(listener.directory);
    const struct report_marks stated = marks_for(REACH_ITSELF, 7200), brief = marks_for(REACH_ITSELF, 600),
                              wide = marks_for(REACH_AND_BELOW, 600);
    struct report_marks last = marks_for(REACH_AND_BELOW, 7200);
    submit_marked(cluster, &name, &stated);
    cluster_run(cluster, SECOND_US);
    bring_back(cluster, &name, &brief);
    cluster_run(cluster, SECOND_US);
    submit_marked(cluster, &name, &wide);
    if (owner_speaks) {
        last = marks_for(REACH_ITSELF, 3600);
        (void)object(&listener, &name);
    }
    restart(&listener);
    expect_settled_and_end(cluster, &name, last);
    remove_home(directory);
}

static void a_wider_objection_is_queued_at_a_restart_then_only_the_owner_narrows_it(void **state) {
    (void)state;
    expect_terms_after_a_guess_and_a_restart(false);
    expect_terms_after_a_guess_and_a_restart(true);
}

static void a_longer_report_follows_a_brief_pending_word_then_it_is_not_withdrawn(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const uint64_t now_s = fleet_now(&listener).wall_us / SECOND_US;
    const struct objection_terms brief = {now_s, now_s + 10, REACH_ITSELF};
    const struct item_tell last = {
        .subject = name, .observation = slice_of_text(OBSERVATION_UNBLOCK), .marks = marks_for(REACH_ITSELF, 7200)};
    struct refusal refusal;
    assert_int_equal(own_objections_say(&listener, &name, &brief, &refusal), STATUS_OK);
    submit_marked(cluster, &name, &last.marks);
    own_objections_hear_tell(&listener, &last);
    cluster_run(cluster, UINT64_C(30) * SECOND_US);
    expect_settled_and_end(cluster, &name, last.marks);
}

static void a_brief_report_corrects_a_pending_word_then_that_is_not_made_again(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct item_tell last = {
        .subject = name, .observation = slice_of_text(OBSERVATION_UNBLOCK), .marks = marks_for(REACH_ITSELF, 10)};
    (void)object(&listener, &name);
    submit_marked(cluster, &name, &last.marks);
    own_objections_hear_tell(&listener, &last);
    work(cluster, &listener, 3, UINT64_C(30) * SECOND_US);
    assert_null(own_objections_find(own_objections_all(&listener), &name));
    own_objections_free(&listener.objections);
    cluster_free(cluster);
}

static void guess_for_20_seconds(struct test_cluster *cluster, const struct item_subject *name) {
    const struct report_marks stated = marks_for(REACH_ITSELF, 20), brief = marks_for(REACH_ITSELF, 10);
    submit_marked(cluster, name, &stated);
    cluster_run(cluster, SECOND_US);
    bring_back(cluster, name, &brief);
    cluster_run(cluster, SECOND_US);
    assert_true(find(&listener, name)->is_guess);
}

static void a_guess_ends_before_a_longer_objection_is_seen_then_that_is_not_withdrawn(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks last = marks_for(REACH_ITSELF, 7200);
    guess_for_20_seconds(cluster, &name);
    submit_marked(cluster, &name, &last);
    cluster_run(cluster, UINT64_C(30) * SECOND_US);
    expect_settled_and_end(cluster, &name, last);
}

static void two_objections_return_behind_a_guess_then_the_longer_one_stands(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks longer = marks_for(REACH_ITSELF, 7200), briefer = marks_for(REACH_ITSELF, 600);
    guess_for_20_seconds(cluster, &name);
    bring_back(cluster, &name, &longer);
    cluster_run(cluster, SECOND_US);
    bring_back(cluster, &name, &briefer);
    cluster_run(cluster, UINT64_C(30) * SECOND_US);
    expect_settled_and_end(cluster, &name, longer);
}

/* As submit_marked, by a plain `tell`, which makes nothing pending. */
static void tell_marked(struct test_cluster *cluster, const struct item_subject *name,
                        const struct report_marks *marks) {
    const struct item_tell tell = {
        .subject = *name, .observation = slice_of_text(OBSERVATION_UNBLOCK), .marks = *marks};
    submit_marked(cluster, name, marks);
    own_objections_hear_tell(&listener, &tell);
}

static void expect_the_longer_one_under_way_to_stand(bool one_is_stated, bool has_returned) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks stated = marks_for(REACH_ITSELF, 1200), longer = marks_for(REACH_ITSELF, 7200),
                              briefer = marks_for(REACH_ITSELF, 600);
    if (one_is_stated) submit_marked(cluster, &name, &stated);
    cluster_run(cluster, SECOND_US);
    (has_returned ? bring_back : tell_marked)(cluster, &name, &longer);
    own_objections_work(&listener);
    announce_return(&name, &briefer);
    cluster_run(cluster, SECOND_US); /* only a recovery can have both in the lane at once */
    submit_marked(cluster, &name, &briefer);
    cluster_run(cluster, SECOND_US);
    expect_settled_and_end(cluster, &name, longer);
}

static void a_briefer_objection_returns_behind_one_under_way_then_the_longer_one_stands(void **state) {
    (void)state;
    for (unsigned story = 0; story < 4; story++) expect_the_longer_one_under_way_to_stand(story & 1, story & 2);
}

static void a_narrower_objection_and_its_withdrawal_move_to_a_new_key_then_none_stands(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks wide = marks_for(REACH_AND_BELOW, 7200);
    const struct item_tell narrow = {
        .subject = name, .observation = slice_of_text(OBSERVATION_UNBLOCK), .marks = marks_for(REACH_ITSELF, 7200)};
    struct refusal refusal;
    submit_marked(cluster, &name, &wide);
    cluster_run(cluster, SECOND_US);
    own_objections_hear_tell(&listener, &narrow);
    assert_int_equal(own_objections_retract(&listener, &name, &refusal), STATUS_OK);
    bring_back(cluster, &name, &narrow.marks);
    bring_back(cluster, &name, NULL);
    work(cluster, &listener, 30, SECOND_US);
    assert_int_equal(own_objections_all(&listener)->count, 0);
    own_objections_free(&listener.objections);
    own_memory_free(&listener.memory);
    cluster_free(cluster);
}

/* The lane is never seen idle here. */
static void a_settled_word_follows_a_told_one_then_a_returned_objection_yields_to_it(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    const struct item_subject other = {name.topic, slice_of_text("other.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks brief = marks_for(REACH_ITSELF, 600), last = marks_for(REACH_ITSELF, 3600);
    tell_marked(cluster, &name, &brief);
    cluster_run(cluster, SECOND_US);
    (void)object(&listener, &name);
    submit_marked(cluster, &name, &last);
    cluster_run(cluster, SECOND_US);
    submit_word(cluster, &other, true);
    assert_false(lane_is_idle(&listener));
    own_objections_work(&listener);
    assert_false(find(&listener, &name)->is_pending);
    bring_back(cluster, &name, &brief);
    expect_settled_and_end(cluster, &name, last);
}

static void a_longer_report_passes_unheard_behind_a_told_one_then_a_returned_objection_yields_to_it(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks brief = marks_for(REACH_ITSELF, 600), last = marks_for(REACH_ITSELF, 7200);
    tell_marked(cluster, &name, &brief);
    cluster_run(cluster, SECOND_US);
    submit_marked(cluster, &name, &last);
    cluster_run(cluster, SECOND_US);
    bring_back(cluster, &name, &brief);
    expect_settled_and_end(cluster, &name, last);
}

static void an_old_queue_leaves_behind_a_longer_objection_under_way_then_that_stands(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const struct report_marks brief = marks_for(REACH_ITSELF, 600), last = marks_for(REACH_ITSELF, 7200);
    announce_return(&name, &last);
    lose_memory(cluster);
    submit_marked(cluster, &name, &brief);
    expect_settled_and_end(cluster, &name, last);
}

static void a_guess_has_ended_then_a_restart_with_an_earlier_clock_does_not_revive_it(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    char directory[] = "/tmp/credimus-objections-XXXXXX";
    struct test_cluster *cluster = start(&listener);
    listener.directory = mkdtemp(directory);
    assert_non_null(listener.directory);
    const struct report_marks last = marks_for(REACH_ONLY_BELOW, 7200);
    guess_for_20_seconds(cluster, &name);
    work(cluster, &listener, 1, UINT64_C(30) * SECOND_US);
    submit_marked(cluster, &name, &last);
    cluster_run(cluster, SECOND_US);
    cluster->nodes[0].clock_us = INT64_C(-20) * SECOND_US;
    restart(&listener);
    assert_false(find(&listener, &name)->is_pending);
    expect_settled_and_end(cluster, &name, last);
    remove_home(directory);
}

static void a_chosen_end_lies_behind_the_stated_one_then_the_repeat_ends_there(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    submit_marked(cluster, &name, &(struct report_marks){.reach = REACH_AND_BELOW});
    work(cluster, &listener, 10, SECOND_US);
    const uint64_t end_us = (find(&listener, &name)->stated.until_s + 3) * SECOND_US;
    lose_memory(cluster);
    submit_marked(cluster, &name, &(struct report_marks){REACH_ITSELF, true, end_us});
    expect_settled_and_end(cluster, &name, (struct report_marks){REACH_AND_BELOW, true, end_us});
}

static void expect_the_end_after_a_restart(bool is_new) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    const uint64_t said_s = object(&listener, &name);
    const struct item_tell brief = {.subject = name,
                                    .observation = slice_of_text(OBSERVATION_UNBLOCK),
                                    .marks = {.until_us = (said_s + 600) * SECOND_US}};
    listener.objections.follows_state = false; /* as when the file has just been read */
    work(cluster, &listener, 1, SECOND_US);
    submit_marked(cluster, &name, &brief.marks);
    if (is_new) own_objections_hear_tell(&listener, &brief);
    work(cluster, &listener, 15, SECOND_US);
    assert_false(find(&listener, &name)->is_pending);
    assert_int_equal(find(&listener, &name)->stated.until_s, said_s + (is_new ? 600 : 3600));
    own_objections_free(&listener.objections);
    cluster_free(cluster);
}

static void a_briefer_report_follows_a_restart_then_it_counts_only_if_it_is_new(void **state) {
    (void)state;
    expect_the_end_after_a_restart(false);
    expect_the_end_after_a_restart(true);
}

static void an_unseen_report_settles_it_by_a_slow_clock_then_it_lasts_as_long_as_promised(void **state) {
    (void)state;
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text("shop.example")};
    struct test_cluster *cluster = start(&listener);
    struct refusal refusal;
    submit_word(cluster, &name, true);
    cluster->nodes[0].clock_us = -SECOND_US;
    const uint64_t said_s = object(&listener, &name);
    work(cluster, &listener, 3, SECOND_US);
    assert_false(find(&listener, &name)->is_pending);
    assert_true(find(&listener, &name)->stated.since_s >= said_s);

    /* A report's time goes with it, also where no event tells of that. */
    assert_int_equal(own_objections_say(&listener, &name, NULL, &refusal), STATUS_OK);
    submit_word(cluster, &name, false);
    cluster_run(cluster, 3 * (uint64_t)SECOND_US);
    assert_int_equal(find(&listener, &name)->told_us, 0);
    own_objections_free(&listener.objections);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_withdrawal_returns_behind_an_objection_then_the_objection_is_made_again),
        cmocka_unit_test(it_returns_behind_a_repeated_objection_then_that_is_made_again),
        cmocka_unit_test(it_returns_behind_the_members_own_try_then_the_next_comes_soon),
        cmocka_unit_test(an_objection_is_repeated_and_nobody_submits_it_then_the_member_renews_it),
        cmocka_unit_test(it_is_repeated_in_the_same_second_then_it_waits_for_its_own_report),
        cmocka_unit_test(it_is_repeated_with_a_wrong_clock_then_it_waits_for_its_own_report),
        cmocka_unit_test(it_is_repeated_before_a_restart_then_it_waits_for_its_own_report),
        cmocka_unit_test(it_is_repeated_with_a_lost_ledger_and_a_slow_clock_then_it_waits_for_its_own_report),
        cmocka_unit_test(an_old_queue_has_an_objection_that_was_undone_then_it_stays_undone),
        cmocka_unit_test(an_old_queue_has_a_withdrawal_then_a_later_objection_stays),
        cmocka_unit_test(an_old_queue_has_a_lesser_objection_then_the_last_one_keeps_its_reach_and_end),
        cmocka_unit_test(an_old_queue_has_an_objection_behind_a_withdrawal_then_its_reach_is_kept),
        cmocka_unit_test(a_lesser_objection_returns_behind_a_settled_one_then_that_is_made_again),
        cmocka_unit_test(a_wider_objection_is_queued_at_a_restart_then_only_the_owner_narrows_it),
        cmocka_unit_test(a_longer_report_follows_a_brief_pending_word_then_it_is_not_withdrawn),
        cmocka_unit_test(a_brief_report_corrects_a_pending_word_then_that_is_not_made_again),
        cmocka_unit_test(a_guess_ends_before_a_longer_objection_is_seen_then_that_is_not_withdrawn),
        cmocka_unit_test(two_objections_return_behind_a_guess_then_the_longer_one_stands),
        cmocka_unit_test(a_briefer_objection_returns_behind_one_under_way_then_the_longer_one_stands),
        cmocka_unit_test(a_narrower_objection_and_its_withdrawal_move_to_a_new_key_then_none_stands),
        cmocka_unit_test(a_settled_word_follows_a_told_one_then_a_returned_objection_yields_to_it),
        cmocka_unit_test(a_longer_report_passes_unheard_behind_a_told_one_then_a_returned_objection_yields_to_it),
        cmocka_unit_test(an_old_queue_leaves_behind_a_longer_objection_under_way_then_that_stands),
        cmocka_unit_test(a_guess_has_ended_then_a_restart_with_an_earlier_clock_does_not_revive_it),
        cmocka_unit_test(a_chosen_end_lies_behind_the_stated_one_then_the_repeat_ends_there),
        cmocka_unit_test(a_briefer_report_follows_a_restart_then_it_counts_only_if_it_is_new),
        cmocka_unit_test(an_unseen_report_settles_it_by_a_slow_clock_then_it_lasts_as_long_as_promised),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
