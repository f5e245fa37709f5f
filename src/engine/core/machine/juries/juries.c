#include "machine/juries/juries.h"

#include "base/check.h"
#include "belief/juries/conformal_jury.h"
#include "machine/juries/attendance.h"
#include "machine/juries/docket_log.h"
#include "machine/state.h"

struct juror *juries_juror(const struct machine *machine, uint32_t topic, uint32_t member) {
    CHECK(topic < TOPICS_MAX && member < machine->topics.members);
    return &machine->topics.voters[member].jurors[topic];
}

static bool juries_have_slot(const struct machine *machine, uint32_t slot) {
    if (machine->setting.rules < RULES_CALIBRATED || !topic_table_has(&machine->topics, slot)) return false;
    const struct topic_terms *terms = &machine->topics.slots[slot].shown.record.terms;
    return topic_is_jury(terms) || topic_is_tracked(terms);
}

bool juries_have_caseload(const struct machine *machine, uint32_t slot) {
    return machine->setting.rules >= RULES_DOCKETS && topic_table_has(&machine->topics, slot) &&
           topic_has_cases(&machine->topics.slots[slot].shown.record.terms);
}

/* It is not silent for missing cases that began before it came. */
void juries_admit(struct machine *machine, uint32_t member) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++)
        if (juries_have_slot(machine, slot))
            *juries_juror(machine, slot, member) =
                (struct juror){.since_height = machine->setting.height + 1, .active_us = machine->setting.now_us};
    tracks_admit(machine, member);
}

/* Open cases. */

void juries_note_activity(struct machine *machine, const struct row *row) {
    uint64_t last_us = 0;
    for (uint32_t i = 0; i < row->reports; i++) last_us = num_max_u64(last_us, row_ballot(row, i).cast_us);
    for (uint32_t i = 0; i < row->reports; i++) {
        struct juror *juror = juries_juror(machine, row->topic, row_ballot(row, i).member);
        juror->active_us = num_max_u64(juror->active_us, last_us);
    }
}

bool juries_collect(struct machine *machine, const struct row *row) {
    const struct topic_slot *topic = &machine->topics.slots[row->topic];
    const struct roster *roster = &machine->membership.roster;
    uint64_t first_us = UINT64_MAX;
    uint32_t count = row->reports;
    bool are_present = true;
    juries_note_activity(machine, row);
    for (uint32_t i = 0; i < count; i++) {
        const struct row_ballot ballot = row_ballot(row, i);
        first_us = num_min_u64(first_us, ballot.cast_us);
        are_present = are_present && roster_has(roster, ballot.member);
    }
    if (count == 0 || count >= rounds_quorum(machine)) return false;
    uint64_t due_us = subjects_after(first_us, topic->shown.record.terms.lifetime_us);
    return are_present && !topic->is_ending && row_height(row) >= topic->shown.record.height &&
           row->leaf.head.due_us == due_us && due_us > machine->setting.now_us;
}

/* Sealing. */

/* A liar can claim any odds, so a fraction of weight would hurt only honest members. Whoever has any counts in full. */
static uint32_t juries_gather(const struct machine *machine, const struct row *row,
                              struct conformal_ballot ret_ballots[MEMBERS_MAX]) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < row->reports; i++) {
        const struct row_ballot ballot = row_ballot(row, i);
        ret_ballots[count] = (struct conformal_ballot){ballot.vote, ballot.odds};
        count += ballot.vote >= 0 && machine_weight(machine, ballot.member) > 0;
    }
    return count;
}

bool juries_is_settled(const struct machine *machine, const struct row *row, uint32_t awaited) {
    struct conformal_ballot ballots[MEMBERS_MAX];
    uint32_t count = juries_gather(machine, row, ballots);
    return conformal_is_settled(ballots, count, awaited, machine->setting.context.heads,
                                subjects_topic(machine, row)->terms.terms.one_in);
}

bool juries_judge(const struct machine *machine, const struct row *row, bool has_quorum,
                  struct record_belief *belief) {
    struct conformal_ballot ballots[MEMBERS_MAX];
    uint32_t count = has_quorum ? juries_gather(machine, row, ballots) : 0;
    const struct conformal_ballot leader =
        count > 0 ? conformal_leader(ballots, count, machine->setting.context.heads) : CONFORMAL_NO_BALLOT;
    belief->top = leader.answer >= 0 ? (uint32_t)leader.answer : 0;
    belief->odds = leader.odds;
    belief->heads = machine->setting.context.heads;
    belief->contributors = count;
    belief->items = row->reports;
    return leader.odds >= belief->terms.one_in;
}

void juries_count_answer(struct machine *machine, uint32_t topic, const struct record_belief *verdict,
                         struct row_ballot ballot) {
    struct juror *juror = juries_juror(machine, topic, ballot.member);
    bool contradicts =
        verdict->status == QUESTION_DECIDED && ballot.vote >= 0 && (uint32_t)ballot.vote != verdict->top;
    juror->answered++;
    juror->contradicted += contradicts;
    if (record_belief_is_case(verdict) && !record_belief_is_tracked(verdict))
        juror_on_ballot(juror, machine_juror_terms(machine, &verdict->terms), ballot.number,
                        contradicts ? ballot.odds : 0);
}

static struct row_ballot juries_plain_ballot(const struct row *row, uint32_t i) {
    struct machine_report report;
    row_report(row, i, &report);
    return (struct row_ballot){.member = report.member, .vote = (int32_t)report.ratios[0]};
}

void juries_count_misses(struct machine *machine, const struct row *row, uint64_t begun_us) {
    struct machine_report report;
    if (!juries_have_slot(machine, row->topic) || row->reports == machine->setting.context.heads) return;
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        if (!roster_has(&machine->membership.roster, m) || row_first_report(row, m, &report)) continue;
        if (!rounds_is_station(machine, row->topic, m)) continue;
        struct juror *juror = juries_juror(machine, row->topic, m);
        juror->missed++;
        /* In a jury that hurries, one late ballot is no silence: the first miss after a ballot only draws level with it. */
        bool is_first =
            jury_has_timing(&subjects_topic(machine, row)->terms.jury) && juror->missed_us < juror->active_us;
        juror->missed_us =
            num_max_u64(juror->missed_us, is_first ? num_min_u64(begun_us, juror->active_us) : begun_us);
    }
}

uint64_t juries_enter(struct machine *machine, const struct row *row, struct record_belief *verdict,
                      const struct machine_ports *ports) {
    struct docket *docket = &machine->topics.slots[row->topic].docket;
    struct docket_entry entry;
    if (!juries_have_slot(machine, row->topic)) return 0;
    entry.ballots_count = row->reports;
    for (uint32_t i = 0; i < row->reports; i++) {
        const struct row_ballot ballot = row->is_tracked ? tracks_leaning(machine, row, i)
                                                         : (row->is_case ? row_ballot : juries_plain_ballot)(row, i);
        juries_count_answer(machine, row->topic, verdict, ballot);
        entry.ballots[i] = (struct docket_ballot){ballot.member, ballot.vote, ballot.odds};
    }
    docket->decided += verdict->status == QUESTION_DECIDED;
    if (record_belief_is_case(verdict))
        return docket_log_append(machine, &machine->topics.slots[row->topic], &entry, verdict, ports);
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
    const uint32_t slot = juries_slot_of(machine, topic);
    const struct topic_slot *jury = &machine->topics.slots[slot];
    return machine_weight(machine, member) > 0 && rounds_is_station(machine, slot, member)
               ? jury->stalled - jury->stalled_with[member]
               : 0;
}

bool machine_is_sealed_case(const struct machine *machine, const struct question_id *id) {
    struct waiting_question one;
    return sealed_ids_have(&machine->subjects.sealed, id) || waiting_find(&machine->subjects.waiting, id, &one);
}

/* Snapshots. */

void juries_save(const struct machine *machine, struct outlet *outlet) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        const struct docket *docket = &machine->topics.slots[slot].docket;
        if (!juries_have_slot(machine, slot)) continue;
        docket_log_save(machine, docket, outlet);
        for (uint32_t m = 0; m < machine->topics.members; m++) juror_save(juries_juror(machine, slot, m), outlet);
        if (!juries_have_caseload(machine, slot)) continue;
        const struct caseload *load = &machine->topics.slots[slot].shown.record.caseload;
        outlet_put_u64(outlet, load->since_height);
        outlet_put_u64(outlet, load->lapsed);
        attendance_save(machine, slot, outlet);
    }
}

enum status juries_load(struct machine *machine, struct reader *reader) {
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct docket *docket = &machine->topics.slots[slot].docket;
        if (!juries_have_slot(machine, slot)) continue;
        TRY(docket_log_load(machine, docket, reader));
        for (uint32_t m = 0; m < machine->topics.members; m++)
            TRY(juror_load(juries_juror(machine, slot, m), reader));
        if (!juries_have_caseload(machine, slot)) continue;
        struct caseload *load = &machine->topics.slots[slot].shown.record.caseload;
        TRY(reader_u64_to(reader, machine->setting.height, &load->since_height));
        TRY(reader_u64_to(reader, INT64_MAX, &load->lapsed));
        if (load->since_height == 0) return STATUS_BAD_VALUE;
        TRY(attendance_load(machine, slot, reader));
    }
    return STATUS_OK;
}
