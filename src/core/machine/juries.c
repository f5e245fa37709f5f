#include "machine/juries.h"

#include "base/check.h"
#include "belief/conformal_jury.h"
#include "codec/cbor.h"
#include "machine/docket_log.h"
#include "machine/state.h"

enum { JURIES_VOTE_BITS = 8 };

struct juror *juries_juror(const struct machine *machine, uint32_t topic, uint32_t member) {
    CHECK(topic < TOPICS_MAX && member < machine->topics.members);
    return &machine->topics.voters[member].jurors[topic];
}

static bool juries_have_slot(const struct machine *machine, uint32_t slot) {
    return machine->setting.rules >= RULES_CALIBRATED && topic_table_has(&machine->topics, slot) &&
           topic_is_jury(&machine->topics.slots[slot].shown.record.terms);
}

/* It is not silent for missing cases that began before it came. */
void juries_admit(struct machine *machine, uint32_t member) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++)
        if (juries_have_slot(machine, slot))
            *juries_juror(machine, slot, member) =
                (struct juror){.since_height = machine->setting.height + 1, .active_us = machine->setting.now_us};
}

/* Open cases. */

void juries_fill_report(const struct juror *juror, const struct item_tell *tell, struct machine_report *report) {
    uint64_t number = cbor_big_endian(juror->cast);
    memcpy(report->tag, &number, sizeof number);
    report->ratios[0] = (int64_t)tell->odds << JURIES_VOTE_BITS | (tell->loglik[0] + 1);
}

struct docket_ballot juries_ballot(const struct machine_report *report) {
    uint64_t word = (uint64_t)report->ratios[0];
    return (struct docket_ballot){report->member, (uint8_t)word - 1, (uint32_t)(word >> JURIES_VOTE_BITS)};
}

static uint64_t juries_ballot_number(const struct machine_report *report) {
    uint64_t number;
    memcpy(&number, report->tag, sizeof number);
    return cbor_big_endian(number);
}

bool juries_collect(struct machine *machine, const struct row *row) {
    const struct topic_slot *topic = &machine->topics.slots[row->topic];
    const struct roster *roster = &machine->membership.roster;
    uint64_t first_us = UINT64_MAX, last_us = 0;
    uint32_t members[MEMBERS_MAX], count = row->reports;
    bool are_present = true;
    CHECK(count <= MEMBERS_MAX);
    for (uint32_t i = 0; i < count; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        members[i] = report.member;
        first_us = num_min_u64(first_us, report.told_us);
        last_us = num_max_u64(last_us, report.told_us);
        are_present = are_present && roster_has(roster, report.member);
    }
    for (uint32_t i = 0; i < count; i++) {
        struct juror *juror = juries_juror(machine, row->topic, members[i]);
        juror->active_us = num_max_u64(juror->active_us, last_us);
    }
    if (count == 0 || count >= quorum_size(machine->setting.context.heads, roster->threshold)) return false;
    uint64_t due_us = subjects_after(first_us, topic->shown.record.terms.lifetime_us);
    return are_present && !topic->is_ending && row_height(row) >= topic->shown.record.height &&
           row->leaf.head.due_us == due_us && due_us > machine->setting.now_us;
}

/* Sealing. */

/* A liar can claim any odds, so a fraction of weight would hurt only honest members. Whoever has any counts in full. */
bool juries_judge(const struct machine *machine, const struct row *row, struct record_belief *belief) {
    struct conformal_ballot ballots[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        const struct docket_ballot ballot = juries_ballot(&report);
        ballots[count] = (struct conformal_ballot){ballot.vote, ballot.odds};
        count += ballots[count].answer >= 0 && machine_weight(machine, report.member) > 0;
    }
    const struct conformal_ballot leader =
        count > 0 ? conformal_leader(ballots, count, machine->setting.context.heads) : CONFORMAL_NO_BALLOT;
    belief->top = leader.answer >= 0 ? (uint32_t)leader.answer : 0;
    belief->odds = leader.odds;
    belief->heads = machine->setting.context.heads;
    belief->contributors = count;
    belief->items = row->reports;
    return leader.odds >= belief->terms.one_in;
}

static void juries_count_answers(struct machine *machine, const struct row *row, const struct record_belief *verdict,
                                 struct docket_entry *entry) {
    const struct juror_terms terms = machine_juror_terms(machine, &verdict->terms);
    for (entry->ballots_count = 0; entry->ballots_count < row->reports; entry->ballots_count++) {
        struct machine_report report;
        row_report(row, entry->ballots_count, &report);
        const struct docket_ballot ballot = row->is_case
                                                ? juries_ballot(&report)
                                                : (struct docket_ballot){report.member, (int32_t)report.ratios[0], 0};
        struct juror *juror = juries_juror(machine, row->topic, report.member);
        bool contradicts =
            verdict->status == QUESTION_DECIDED && ballot.vote >= 0 && (uint32_t)ballot.vote != verdict->top;
        juror->answered++;
        juror->contradicted += contradicts;
        if (record_belief_is_case(verdict))
            juror_on_ballot(juror, terms, juries_ballot_number(&report), contradicts ? ballot.odds : 0);
        entry->ballots[entry->ballots_count] = ballot;
    }
}

static void juries_count_misses(struct machine *machine, const struct row *row, const struct record_belief *verdict) {
    uint32_t heads = machine->setting.context.heads;
    struct machine_report report;
    if (row->reports == heads) return;
    uint64_t begun_us =
        record_belief_is_case(verdict) ? rounds_enough_us(machine, row, quorum_minority(heads) + 1) : 0;
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        if (!roster_has(&machine->membership.roster, m) || row_first_report(row, m, &report)) continue;
        struct juror *juror = juries_juror(machine, row->topic, m);
        juror->missed++;
        juror->missed_us = num_max_u64(juror->missed_us, begun_us);
    }
}

uint64_t juries_enter(struct machine *machine, const struct row *row, struct record_belief *verdict,
                      const struct machine_ports *ports) {
    struct docket *docket = &machine->topics.slots[row->topic].docket;
    struct docket_entry entry;
    if (!juries_have_slot(machine, row->topic)) return 0;
    juries_count_answers(machine, row, verdict, &entry);
    juries_count_misses(machine, row, verdict);
    docket->decided += verdict->status == QUESTION_DECIDED;
    if (record_belief_is_case(verdict)) return docket_log_append(machine, docket, &entry, verdict, ports);
    docket->sealed.number++;
    return 0;
}

/* Reads. */

static uint32_t juries_slot_of(const struct machine *machine, struct slice topic) {
    uint32_t slot;
    MUST(topic_table_find(&machine->topics, topic, &slot));
    return slot;
}

const struct docket *machine_docket(const struct machine *machine, struct slice topic) {
    return &machine->topics.slots[juries_slot_of(machine, topic)].docket;
}

const struct juror *machine_juror(const struct machine *machine, struct slice topic, uint32_t member) {
    return juries_juror(machine, juries_slot_of(machine, topic), member);
}

struct juror_terms machine_juror_terms(const struct machine *machine, const struct terms *terms) {
    return (struct juror_terms){terms->one_in, conformal_odds_needed(machine->setting.context.heads, terms->one_in)};
}

uint64_t machine_stalled(const struct machine *machine, struct slice topic) {
    return machine->topics.slots[juries_slot_of(machine, topic)].stalled;
}

uint64_t machine_stalled_for(const struct machine *machine, struct slice topic, uint32_t member) {
    const struct topic_slot *jury = &machine->topics.slots[juries_slot_of(machine, topic)];
    return machine_weight(machine, member) > 0 ? jury->stalled - jury->stalled_with[member] : 0;
}

/* Snapshots. */

void juries_save(const struct machine *machine, struct outlet *outlet) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        const struct docket *docket = &machine->topics.slots[slot].docket;
        if (!juries_have_slot(machine, slot)) continue;
        docket_log_save(docket, outlet);
        for (uint32_t m = 0; m < machine->topics.members; m++) juror_save(juries_juror(machine, slot, m), outlet);
    }
}

enum status juries_load(struct machine *machine, struct reader *reader) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct docket *docket = &machine->topics.slots[slot].docket;
        if (!juries_have_slot(machine, slot)) continue;
        TRY(docket_log_load(machine, docket, reader));
        for (uint32_t m = 0; m < machine->topics.members; m++)
            TRY(juror_load(juries_juror(machine, slot, m), reader));
    }
    return STATUS_OK;
}
