/* What must hold of the lists (--topics). Every honest member's entries are checked against their own reports. From rules 6 on, the
 * first to reach a height also faces the oracle, which is given the honest reports in that member's rows and nothing else. */
#include "sim/world.h"

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "machine/topic_reads.h"
#include "oracle/list_oracle.h"

static uint64_t lists_end_us(const struct machine_report *report, uint64_t lifetime_us) {
    uint64_t end_us = report->told_us + lifetime_us;
    return report->marks.until_us > 0 ? num_min_u64(end_us, report->marks.until_us) : end_us;
}

struct lists_entry_check {
    struct sim_member *body;
    const struct record_topic *topic;
};

/* In a crowd, reports may outlast their end by some blocks. With covers, an entry need not have the reports that list it. */
static void lists_check_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    const struct lists_entry_check *check = context;
    struct sim *sim = check->body->sim;
    const struct machine *machine = replica_machine(check->body->replica);
    struct record_belief belief;
    uint64_t index;
    bool is_backed = false;
    MUST(machine_find_question(machine, id, &index));
    MUST(machine_belief_at(machine, index, &belief));
    for (uint32_t i = 0; i < machine_subject(machine, index).reports; i++) {
        struct machine_report report;
        machine_subject_report(machine, index, i, &report);
        is_backed = is_backed || (!sim->liar[report.member] && (entry->outcome != 0 || report.ratios[0] > 0));
        if (!sim->config.is_crowded && machine_time_us(machine) >= lists_end_us(&report, belief.about.lifetime_us))
            sim_violation(sim, "an expired report still counts", "one of member %u", report.member);
    }
    sim->report.listed++;
    if (check->topic->witnesses > 0 || sim->liars > SIM_LIARS_TOLERATED) return;
    if (!is_backed || sim_is_left_to_liars(sim, entry->subject))
        sim_violation(sim, "a subject is listed that no honest member reported", "%.*s, at member %u",
                      (int)entry->subject.bytes, entry->subject.data, check->body->number);
}

struct lists_feed {
    const struct sim *sim;
    const struct machine *machine;
    const struct record_topic *topic;
    struct list_oracle *oracle;
};

static bool lists_feed_subject(void *context, uint64_t index) {
    const struct lists_feed *feed = context;
    const struct machine_subject subject = machine_subject(feed->machine, index);
    for (uint32_t i = 0; i < subject.reports && slice_equal(subject.name.topic, feed->topic->name); i++) {
        struct machine_report told;
        machine_subject_report(feed->machine, index, i, &told);
        if (feed->sim->liar[told.member] || !roster_has(machine_roster(feed->machine), told.member)) continue;
        struct oracle_report report = {.member = told.member,
                                       .word = told.ratios[0] < 0 ? ORACLE_OBJECTION : ORACLE_EXCEPTION,
                                       .reach = told.marks.reach,
                                       .is_by_hand = told.marks.is_by_hand,
                                       .end_us = lists_end_us(&told, feed->topic->terms.lifetime_us)};
        if (told.ratios[0] > 0)
            report.word = told.ratios[0] < feed->topic->terms.terms.cap ? ORACLE_HINT : ORACLE_LISTING;
        memcpy(&report.source, told.tag, sizeof report.source);
        list_oracle_tell(feed->oracle, subject.name.text, report);
    }
    return true;
}

static uint32_t lists_witnesses(const struct record_topic *topic, uint32_t minority) {
    uint32_t witnesses = topic->terms.list.witnesses;
    if (witnesses == WITNESSES_AUTO) return minority < 3 ? 3 : minority + 1;
    return witnesses == WITNESSES_BY_TERMS ? topic->witnesses : witnesses;
}

static void lists_ask_oracle(struct sim *sim, const struct machine *machine, uint32_t slot) {
    struct machine_topic topic;
    if (machine_find_topic(machine, sim_subject(sim, slot, 0).topic, &topic) != STATUS_OK) return;
    uint32_t minority = (machine_heads(machine) - 1) / 3;
    if (topic.record.witnesses == 0 || sim->liars > minority) return;
    if (sim->oracles[slot] == NULL) sim->oracles[slot] = list_oracle_new();
    struct lists_feed feed = {sim, machine, &topic.record, sim->oracles[slot]};
    list_oracle_retract_all(feed.oracle);
    machine_subjects_each(machine, NULL, lists_feed_subject, &feed);
    const struct list_promise promise = {sim->liars, lists_witnesses(&topic.record, minority),
                                         list_terms_objections(&topic.record.terms.list)};
    struct list_findings found = list_oracle_look(feed.oracle, machine, topic.record.name, promise);
    if (sim->liars >= promise.witnesses) found.faults[LIST_ADDED] = 0; /* the quorum has chosen so */
    for (uint32_t f = LIST_FREED; f < LIST_FAULTS && machine_roster(machine)->rules < RULES_BUDGETS; f++)
        found.faults[f] = 0;
    /* With fewer places than subjects, an objection may have found none earlier, and still be waiting. */
    if (promise.objections < SIM_SUBJECTS) found.faults[LIST_OVERRULED] = 0;
    sim->report.owed += found.owed;
    sim->report.held += found.held;
    for (uint32_t f = 0; f < LIST_FAULTS; f++)
        if (found.faults[f] > 0)
            sim_violation(sim, list_fault_text((enum list_fault)f), "%s in %.*s, at height %llu",
                          found.examples[f] != NULL ? found.examples[f] : "-", (int)topic.record.name.bytes,
                          topic.record.name.data, (unsigned long long)machine_height(machine));
}

void sim_check_lists(struct sim_member *body) {
    struct sim *sim = body->sim;
    const struct machine *machine = replica_machine(body->replica);
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        struct lists_entry_check check = {body, &topic.record};
        MUST(machine_list_each(machine, topic.record.name, lists_check_entry, &check));
    }
    if (!sim->config.has_topics || machine_height(machine) <= sim->oracles_height) return;
    sim->oracles_height = machine_height(machine);
    for (uint32_t slot = 0; slot < SIM_TOPICS; slot++) lists_ask_oracle(sim, machine, slot);
}

void sim_lists_close(struct sim *sim) {
    for (uint32_t slot = 0; slot < SIM_TOPICS; slot++) list_oracle_free(sim->oracles[slot]);
}
