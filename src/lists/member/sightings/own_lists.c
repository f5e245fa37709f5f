/* An own list is **filled** by one pass over the state and the record, and then hears of each change. Hosts are shown it only as it
 * was between two passes, so they never see a cover without its exceptions. */
#include "sightings/own_lists.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"

/* A list that no host has asked for gives its memory back. */
enum { OWN_LISTS_KEPT_MS = 3600 * 1000 };

struct own_topic *own_lists_find(const struct own_lists *lists, struct slice name) {
    struct own_topic *topic = lists->first;
    while (topic != NULL && !slice_equal(slice_of_text(topic->name), name)) topic = topic->next;
    return topic;
}

static void own_lists_drop(struct own_topic **link) {
    struct own_topic *topic = *link;
    *link = topic->next;
    own_list_free(topic->list);
    own_overrides_free(&topic->overrides);
    own_ends_free(&topic->ends);
    free(topic);
}

void own_lists_free(struct own_lists *lists) {
    while (lists->first != NULL) own_lists_drop(&lists->first);
}

struct own_topic *own_lists_ask(struct own_lists *lists, struct slice name, uint64_t now_ms, uint64_t random) {
    struct own_topic *topic = own_lists_find(lists, name);
    if (topic == NULL) {
        CHECK(name.bytes <= TOPIC_NAME_BYTES_MAX);
        topic = malloc(sizeof *topic);
        CHECK(topic != NULL);
        *topic = (struct own_topic){
            .next = lists->first, .list = own_list_new(1 + (random >> 2)), .overrides.floor = 1 + (random >> 2)};
        memcpy(topic->name, name.data, name.bytes);
        lists->first = topic;
    }
    topic->asked_ms = now_ms;
    return topic;
}

/* News. */

void own_lists_touch(struct own_lists *lists, const struct item_subject *subject) {
    struct own_topic *topic = own_lists_find(lists, subject->topic);
    if (topic == NULL) return;
    own_list_touch(topic->list, subject->text);
    lists->is_touched = true;
}

void own_lists_review(struct own_lists *lists) {
    for (struct own_topic *topic = lists->first; topic != NULL; topic = topic->next) topic->stage = OWN_UNFILLED;
}

void own_lists_on_allowed(struct own_lists *lists) {
    for (struct own_topic *topic = lists->first; topic != NULL; topic = topic->next)
        topic->overrides.has_allowed = false;
}

static bool own_lists_is_reported(const struct fleet *fleet, uint64_t index) {
    struct machine_report report = {0};
    for (uint32_t i = 0, count = machine_subject(fleet_machine(fleet), index).reports; i < count; i++) {
        machine_subject_report(fleet_machine(fleet), index, i, &report);
        if (report.member >= fleet->ports.self) return report.member == fleet->ports.self;
    }
    return false;
}

/* What only others report is passed over, so that their imports hold up no sighting. */
void own_lists_on_event(struct fleet *fleet, const struct replica_event *event) {
    struct own_lists *lists = &fleet->own;
    uint64_t index;
    if (event->kind == EVENT_EXECUTED && event->height == lists->height + 1) lists->height++;
    if (event->kind != EVENT_BELIEF) return;
    const struct record_belief *belief = event->change->belief;
    const struct own_topic *topic = own_lists_find(lists, belief->topic);
    if (topic == NULL) return;
    bool is_reported = machine_find_question(fleet_machine(fleet), &belief->question, &index) == STATUS_OK &&
                       machine_is_subject(index) && own_lists_is_reported(fleet, index);
    if (is_reported || own_list_has(topic->list, belief->about.subject))
        own_lists_touch(lists, &(struct item_subject){belief->topic, belief->about.subject});
}

/* Reports. */

struct own_round {
    struct fleet *fleet;
    const struct machine *machine;
    const struct allowlist *allowed;
    struct own_topic *topic;
    struct record_topic record;
    uint64_t hosts_source;
    uint32_t looked;
};

static uint64_t own_round_source(const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    uint64_t source;
    memcpy(&source, tag, sizeof source);
    return source;
}

/* False if the record doesn't know the subject. It does know a lifted one, whose report a state that is catching up may still have. */
static bool own_round_read_record(const struct own_round *round, const struct item_subject *name) {
    static const int64_t ratios[HYPOTHESES_MAX - 1] = {HOSTS_QUANTA};
    const struct sighted *sighted = sightings_look_up(round->fleet->record, name);
    struct subject subject;
    if (sighted == NULL) return sightings_find_lift(round->fleet->record, name, NULL) != NULL;
    subject_of(name->text, &subject);
    if (!sighting_is_allowed(round->allowed, &subject))
        own_list_hear(round->topic->list, &(struct own_report){round->hosts_source, REACH_ITSELF,
                                                               sighted_until_s(sighted) * 1000000, ratios});
    return true;
}

/* For readers of version 1, which get no overrides, the list itself has an objection that the group lacks. Returns the source that this
 * speaks for, or 0. */
static uint64_t own_round_read_objection(const struct own_round *round, const struct item_subject *name) {
    static const int64_t ratios[HYPOTHESES_MAX - 1] = {-ITEM_LIMIT_QUANTA};
    const struct own_objection *objection = own_objections_find(&round->fleet->objections, name);
    if (objection == NULL || !objection->is_pending) return 0;
    uint64_t source = own_round_source(round->fleet->objections.tag.bytes);
    own_list_hear(round->topic->list,
                  &(struct own_report){source, objection->wanted.reach, objection->wanted.until_s * 1000000, ratios});
    return source;
}

/* Likewise it leaves out what the member's other sources say against an allowed subject. */
static bool own_round_is_allowed(const struct own_round *round, struct slice text) {
    struct subject subject;
    if (round->topic->overrides.sets[OVERRIDE_ALLOWED].count == 0) return false;
    subject_of(text, &subject);
    return allowlist_covers(round->allowed, &subject) &&
           (subject.kind != SUBJECT_DOMAIN || allowlist_covers_below(round->allowed, subject.text));
}

static void own_round_note_end(const struct own_round *round, const struct item_subject *name, bool is_recorded) {
    struct list_entry entry;
    struct subject subject;
    if (!is_recorded) return;
    if (own_objections_is_banned(round->fleet, name)) {
        own_ends_note_ban(round->topic, name->text);
        return;
    }
    if (!own_list_entry(round->topic->list, name->text, &entry) && !hosts_are_reporting(round->fleet, name)) return;
    subject_of(name->text, &subject);
    own_ends_note(round->topic, &subject, fleet_now(round->fleet).wall_us / 1000000, false);
}

static void own_round_read(void *context, struct own_list *list, struct slice subject) {
    const struct own_round *round = context;
    const struct item_subject name = {round->record.name, subject};
    struct question_id id;
    uint64_t index;
    bool is_recorded = own_round_read_record(round, &name);
    own_round_note_end(round, &name, is_recorded);
    round->fleet->own.has_news |= own_overrides_renew_seen(round->fleet, round->topic, round->allowed, subject);
    uint64_t objection_source = own_round_read_objection(round, &name);
    MUST(machine_subject_id(round->machine, &name, &id));
    if (machine_find_question(round->machine, &id, &index) != STATUS_OK || !machine_is_subject(index)) return;
    for (uint32_t i = 0, count = machine_subject(round->machine, index).reports; i < count; i++) {
        struct machine_report told;
        machine_subject_report(round->machine, index, i, &told);
        if (told.member > round->fleet->ports.self) break;
        const struct own_report report = {
            own_round_source(told.tag), told.marks.reach,
            machine_end_us(told.told_us, told.marks.until_us, round->record.terms.lifetime_us), told.ratios};
        if (told.member != round->fleet->ports.self || (objection_source != 0 && report.source == objection_source))
            continue;
        if (!is_recorded && report.source == round->hosts_source && report.end_us <= fleet_now(round->fleet).wall_us)
            own_round_note_end(round, &name, true);
        if (!(is_recorded && report.source == round->hosts_source) &&
            !(told.ratios[0] > 0 && own_round_is_allowed(round, subject)))
            own_list_hear(list, &report);
    }
}

/* Work. */

static void own_round_take(void *context, const struct item_subject *subject) {
    const struct own_round *round = context;
    if (slice_equal(subject->topic, round->record.name)) own_list_touch(round->topic->list, subject->text);
}

static bool own_round_take_row(void *context, uint64_t index) {
    struct own_round *round = context;
    const struct machine_subject subject = machine_subject(round->machine, index);
    round->topic->filled_id = subject.id;
    if (own_lists_is_reported(round->fleet, index)) own_round_take(round, &subject.name);
    return ++round->looked < OWN_LISTS_PORTION / 2;
}

static void own_round_fill(struct own_round *round) {
    struct own_topic *topic = round->topic;
    const struct question_id after = topic->filled_id;
    bool is_anew = topic->stage == OWN_UNFILLED || topic->terms_height != round->record.height ||
                   topic->has_covers != record_topic_has_covers(&round->record);
    if (is_anew) {
        own_list_set_terms(topic->list, &round->record);
        topic->terms_height = round->record.height;
        topic->has_covers = record_topic_has_covers(&round->record);
        topic->filled_buckets = 0;
        topic->stage = OWN_FILLS_FROM_STATE;
    }
    if (topic->stage == OWN_FILLS_FROM_STATE) {
        machine_subjects_each(round->machine, is_anew ? NULL : &after, own_round_take_row, round);
        if (round->looked < OWN_LISTS_PORTION / 2) topic->stage = OWN_FILLS_FROM_RECORD;
    }
    if (topic->stage == OWN_FILLS_FROM_RECORD &&
        !sightings_each(round->fleet->record, &topic->filled_buckets, OWN_LISTS_PORTION / 2, own_round_take, round))
        topic->stage = OWN_FILLS_LAST_PASS;
    if (topic->stage == OWN_FILLS_LAST_PASS && !own_list_is_in_pass(topic->list)) topic->stage = OWN_FILLED;
}

static uint64_t own_round_work(struct own_round *round) {
    struct own_topic *topic = round->topic;
    uint64_t now_us = fleet_now(round->fleet).wall_us;
    round->fleet->own.has_news |= own_overrides_renew(round->fleet, topic, round->allowed);
    own_round_fill(round);
    uint64_t due_us = own_list_work(topic->list, now_us, OWN_LISTS_PORTION, own_round_read, round);
    if (topic->ends.is_overtaken)
        round->fleet->own.has_news |= own_overrides_renew(round->fleet, topic, round->allowed);
    if (own_list_is_in_pass(topic->list) || topic->stage != OWN_FILLED) return 1;
    round->fleet->own.has_news |= topic->shown != own_list_position(topic->list);
    topic->shown = own_list_position(topic->list);
    if (topic->freeing_passes > 0 && --topic->freeing_passes == 0) {
        topic->freed_position = topic->shown;
        topic->freed_overrides = own_overrides_position(&topic->overrides);
        topic->freed_s = now_us / 1000000;
    }
    return (num_max_u64(due_us, now_us) - now_us) / 1000 + 1;
}

uint64_t own_lists_work(struct fleet *fleet, const struct allowlist *allowed) {
    struct own_lists *lists = &fleet->own;
    const struct machine *machine = fleet_machine(fleet);
    uint64_t wait_ms = UINT64_MAX;
    struct machine_topic found;
    struct hash tag;
    if (lists->height != machine_height(machine)) own_lists_review(lists);
    lists->height = machine_height(machine);
    lists->is_touched = false;
    for (struct own_topic **link = &lists->first; *link != NULL;) {
        if (fleet_now(fleet).mono_us / 1000 - (*link)->asked_ms > OWN_LISTS_KEPT_MS ||
            machine_find_topic(machine, slice_of_text((*link)->name), &found) != STATUS_OK ||
            !topic_is_list(&found.record.terms)) {
            own_lists_drop(link);
            continue;
        }
        sha256_of(slice_of_text(HOSTS_OBSERVATION), &tag);
        struct own_round round = {fleet, machine, allowed, *link, found.record, own_round_source(tag.bytes), 0};
        wait_ms = num_min_u64(wait_ms, own_round_work(&round));
        link = &(*link)->next;
    }
    return wait_ms;
}
