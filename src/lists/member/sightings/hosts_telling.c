/* The record of sightings says what this member should be reporting, and the group's state what it does report. This file
 * compares the two for each subject that is due, submits a **correction** where they differ, and compares again once that is
 * executed. It remembers nothing of its own, so a crash, a restarted lane or a full state only delay it.
 *
 * Before rules 6 a report can't carry its end. The sweep then ends the sighting, and the same comparison retracts it. */
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "base/rules.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"

enum {
    /* Subjects in one turn: some milliseconds. A long queue gets more, or hosts could add faster than it is worked off. */
    TELLING_PORTION = 2048,
    TELLING_PORTION_MAX = 4 * TELLING_PORTION,
    /* Keeps blocks short for everybody else, and leaves most of the member's queue to other writers. */
    TELLING_AWAITED_MAX = OWN_ITEMS_MAX / 16,
    /* Every batch makes a block at every member. So many go at once, and then one in each period, unless it is full. */
    TELLING_BATCHES_AT_ONCE = 32,
    TELLING_PERIOD_MS = 250,
    /* A report that can't carry its sighting's end is renewed once that gains this part of the time that is then left. */
    TELLING_RENEWAL_PARTS = 4,
    /* A member that is so many blocks behind can't tell what it reports. */
    TELLING_LAG_MAX = 8,
};

struct telling_round {
    struct fleet *fleet;
    const struct machine *machine;
    const struct allowlist *allowed;
    struct replica_time now;
    struct hash observation;
    bool has_ends;
    uint64_t submitted;
};

static bool telling_find_report(const struct telling_round *round, const struct question_id *id,
                                struct machine_report *ret_report) {
    uint64_t index;
    if (machine_find_question(round->machine, id, &index) != STATUS_OK || !machine_is_subject(index)) return false;
    for (uint32_t i = 0, count = machine_subject(round->machine, index).reports; i < count; i++) {
        machine_subject_report(round->machine, index, i, ret_report);
        if (ret_report->member > round->fleet->ports.self) break;
        if (ret_report->member == round->fleet->ports.self &&
            memcmp(ret_report->tag, round->observation.bytes, OBSERVATION_TAG_BYTES) == 0)
            return true;
    }
    return false;
}

/* 0: there should be no report. */
static uint64_t telling_wanted_end_us(const struct telling_round *round, const struct sighted *sighted,
                                      uint64_t lifetime_us) {
    struct subject subject;
    uint64_t now_us = round->now.wall_us, until_s = sighted_until_s(sighted);
    if (until_s <= now_us / 1000000) return 0;
    if (!round->fleet->allowed.is_empty) {
        subject_of(sighted_name(sighted).text, &subject);
        if (sighting_is_allowed(round->allowed, &subject)) return 0;
    }
    return num_min_u64(until_s, (now_us + lifetime_us) / 1000000) * 1000000;
}

/* A report that has ended stays in the list during its grace (machine/lists/grace.c). An unban for all hosts does not wait for that. */
static bool telling_is_lifted(const struct telling_round *round, const struct item_subject *name) {
    const struct lift *lift = sightings_find_lift(round->fleet->record, name, NULL);
    return lift != NULL && !lift->is_overtaken;
}

/* False if the state needs no correction. `id` is the subject's. */
static bool telling_correct(const struct telling_round *round, const struct sighted *sighted,
                            const struct topic_terms *terms, const struct question_id *id, struct item *ret_item) {
    const struct slice observation = slice_of_text(HOSTS_OBSERVATION);
    struct machine_report report = {0};
    uint64_t lifetime_us = terms->lifetime_us > 0 ? terms->lifetime_us : QUESTION_DURATION_MAX_US;
    uint64_t now_us = round->now.wall_us, wanted_us = telling_wanted_end_us(round, sighted, lifetime_us);
    uint64_t end_us = telling_find_report(round, id, &report)
                          ? machine_end_us(report.told_us, report.marks.until_us, lifetime_us)
                          : 0;
    if (wanted_us <= now_us) {
        ret_item->kind = ITEM_RETRACT;
        ret_item->retract.question = *id;
        ret_item->retract.subject = sighted_name(sighted);
        ret_item->retract.observation = observation;
        bool stands = end_us > now_us || (end_us > 0 && telling_is_lifted(round, &ret_item->retract.subject));
        return stands && !PLANTED_BUG(TAKING_BACK_NOT_RETRACTED);
    }
    bool is_short = end_us + (wanted_us - now_us) / TELLING_RENEWAL_PARTS < wanted_us;
    bool can_carry_end = round->has_ends && wanted_us == sighted_until_s(sighted) * 1000000;
    if (!is_short && (can_carry_end ? report.marks.until_us == wanted_us : report.marks.until_us <= wanted_us))
        return false;
    ret_item->kind = ITEM_TELL;
    ret_item->tell = (struct item_tell){.question = *id,
                                        .subject = sighted_name(sighted),
                                        .marks.until_us = round->has_ends ? wanted_us : 0,
                                        .observation = observation,
                                        .loglik_count = terms->hypotheses_count == 2 ? 1 : terms->hypotheses_count,
                                        .loglik = {HOSTS_QUANTA}};
    return true;
}

static enum status telling_submit(struct telling_round *round, const struct item *item) {
    struct fleet *fleet = round->fleet;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    TRY(item_valid(item));
    item_put(&writer, item);
    const struct hashed_item hashed = {item, writer_slice(&writer), round->observation, 0};
    TRY(fleet->ports.submit(fleet->ports.context, round->now, &hashed, &fleet->awaited_seq));
    round->submitted++;
    return STATUS_OK;
}

/* A report that has ended by the clock, but not by block time, stands again if the clock steps back. Only the record would know that
 * it is to be retracted then. */
static bool telling_may_revive(const struct telling_round *round, const struct sighted *sighted,
                               const struct question_id *id) {
    struct machine_report report;
    return sighted_until_s(sighted) == 0 && telling_find_report(round, id, &report);
}

static void telling_compare(struct telling_round *round, struct sighted *sighted) {
    struct sightings *record = round->fleet->record;
    const struct item_subject name = sighted_name(sighted);
    struct machine_topic topic;
    struct question_id id;
    struct item item;
    bool is_list = machine_find_topic(round->machine, name.topic, &topic) == STATUS_OK &&
                   topic_is_list(&topic.record.terms) && machine_subject_id(round->machine, &name, &id) == STATUS_OK;
    bool differs = is_list && telling_correct(round, sighted, &topic.record.terms, &id, &item);
    if (!differs && !(is_list && telling_may_revive(round, sighted, &id)))
        sightings_settle(record, sighted);
    else if (differs && !sighted_was_corrected(sighted) && telling_submit(round, &item) == STATUS_OK)
        sightings_await(record, sighted);
    else
        sightings_put_off(sighted);
}

/* Whether the state shows what this member has said, but for what is in its lane. */
static bool telling_is_possible(struct fleet *fleet, const struct replica_status *status) {
    return fleet->ports.may_submit(fleet->ports.context) && status->is_member && !status->is_asking &&
           !status->lane_closed && status->abandoned == 0 &&
           status->finalized_height <= status->checkpoint.height + TELLING_LAG_MAX;
}

static bool telling_is_executed(const struct fleet *fleet, const struct replica_status *status) {
    struct replica_lane lane;
    replica_lane(fleet_replica(fleet), fleet->ports.self, &lane);
    return lane.committed_seq >= fleet->awaited_seq || status->outstanding + status->waiting == 0;
}

static void telling_do_portion(struct fleet *fleet, const struct allowlist *allowed) {
    struct telling_round round = {.fleet = fleet,
                                  .machine = fleet_machine(fleet),
                                  .allowed = allowed,
                                  .now = fleet_now(fleet),
                                  .has_ends = replica_roster(fleet_replica(fleet))->rules >= RULES_ENDS};
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &round.observation);
    uint64_t portion = num_min_u64(TELLING_PORTION + sightings_due_count(fleet->record) / 2, TELLING_PORTION_MAX);
    for (uint64_t i = 0; i < portion && sightings_due_count(fleet->record) > 0; i++)
        telling_compare(&round, sightings_take_due(fleet->record));
    if (round.submitted == 0) return;
    uint64_t now_ms = round.now.mono_us / 1000;
    fleet->paid_until_ms = num_min_u64(num_max_u64(fleet->paid_until_ms, now_ms) + TELLING_PERIOD_MS,
                                       now_ms + (uint64_t)(TELLING_BATCHES_AT_ONCE + 1) * TELLING_PERIOD_MS);
    fleet->ports.submitted(fleet->ports.context, round.submitted);
}

uint64_t hosts_tell(struct fleet *fleet, const struct allowlist *allowed) {
    struct replica_status status;
    if (sightings_due_count(fleet->record) + sightings_awaited_count(fleet->record) == 0) return UINT64_MAX;
    replica_status(fleet_replica(fleet), &status);
    if (!telling_is_possible(fleet, &status)) return UINT64_MAX;
    bool is_executed = telling_is_executed(fleet, &status);
    if (fleet->awaits_moved && !is_executed) return UINT64_MAX;
    fleet->awaits_moved = false;
    if (is_executed) sightings_review_awaited(fleet->record);
    size_t awaited = sightings_awaited_count(fleet->record), due = sightings_due_count(fleet->record);
    uint64_t free_ms = fleet_now(fleet).mono_us / 1000 + (uint64_t)TELLING_BATCHES_AT_ONCE * TELLING_PERIOD_MS;
    if (due == 0 || (!is_executed && (due < TELLING_PORTION || awaited == 0 || awaited >= TELLING_AWAITED_MAX)))
        return UINT64_MAX;
    if (due < TELLING_PORTION && fleet->paid_until_ms > free_ms) return fleet->paid_until_ms - free_ms;
    telling_do_portion(fleet, allowed);
    return sightings_due_count(fleet->record) > 0 ? 1 : UINT64_MAX;
}

struct telling_search {
    struct telling_round round;
    sightings_visit *visit;
    void *context;
};

static bool telling_search_row(void *context, uint64_t index) {
    const struct telling_search *search = context;
    const struct telling_round *round = &search->round;
    const struct machine_subject subject = machine_subject(round->machine, index);
    struct machine_report report;
    struct machine_topic topic;
    if (telling_find_report(round, &subject.id, &report) &&
        sightings_look_up(round->fleet->record, &subject.name) == NULL &&
        machine_find_topic(round->machine, subject.name.topic, &topic) == STATUS_OK &&
        machine_end_us(report.told_us, report.marks.until_us, own_objections_lifetime_us(&topic.record)) >
            round->now.wall_us)
        search->visit(search->context, &subject.name);
    return true;
}

void hosts_each_unknown(struct fleet *fleet, sightings_visit *visit, void *context) {
    struct telling_search search = {
        {.fleet = fleet, .machine = fleet_machine(fleet), .now = fleet_now(fleet)}, visit, context};
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &search.round.observation);
    machine_subjects_each(search.round.machine, NULL, telling_search_row, &search);
}
