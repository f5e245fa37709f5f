/* Members that share a mistake still agree. So here is the calibrated jury a second time, as plainly as can be: its rule
 * (docs/trust/belief.md), its docket (docs/clients/formats.md, "Dockets") and its members' counts. The model follows the first
 * honest member to execute each height. From its state it takes only the terms, the roster, who has weight, and who is
 * heard in the open cases. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/rules.h"
#include "crypto/sha256.h"
#include "machine/juries/jury_reads.h"
#include "machine/topic_reads.h"
#include "sim/world.h"
#include "wire/certificate.h"

enum { JURY_MODEL_TABLE_ROWS = 7, JURY_MODEL_OPEN_MOST = 1024 };

struct jury_model_ballot {
    struct question_id question;
    uint32_t member, odds;
    int64_t vote;
    uint64_t epoch, height, time_us;
    bool has_lapsed; /* with its case */
};

struct jury_model_case {
    uint64_t leaf, decided;
    struct hash hash;
    char row[DOCKET_ROW_BYTES_MAX];
};

struct jury_model {
    struct jury_model_ballot *ballots; /* all that were executed, even if refused */
    size_t ballots_count;
    struct jury_model_case *cases; /* by number; the one at 0 is all zeros */
    uint64_t sealed;
    struct jury_model_counts {
        uint64_t answered, missed, contradicted;
    } counts[MEMBERS_MAX];
    bool was_early; /* then ballots count that no entry has */
    struct jury_model_begun {
        struct question_id question;
        uint64_t since_us;
        uint32_t liars; /* more than so many had voted then */
    } begun[JURY_MODEL_OPEN_MOST];
    uint64_t begun_count, lapsed;
};

/* NULL unless the model follows this member now. */
static struct jury_model *jury_model_of(const struct sim_member *body) {
    struct sim *sim = body->sim;
    if (!sim_has_cases(sim) || !sim_honest(body) || machine_height(body->machine) <= sim->finals_count) return NULL;
    if (sim->jury != NULL) return sim->jury;
    sim->jury = calloc(1, sizeof *sim->jury);
    CHECK(sim->jury != NULL);
    sim->jury->cases = calloc(1, sizeof *sim->jury->cases);
    CHECK(sim->jury->cases != NULL);
    return sim->jury;
}

void sim_jury_close(struct sim *sim) {
    if (sim->jury == NULL) return;
    free(sim->jury->ballots);
    free(sim->jury->cases);
    free(sim->jury);
}

/* Ballots. */

void sim_jury_executed(struct sim_member *body, uint32_t member, const struct item *item) {
    struct jury_model *model = jury_model_of(body);
    if (model == NULL || item->kind != ITEM_TELL || !item->tell.is_value) return;
    struct jury_model_ballot *more = realloc(model->ballots, (model->ballots_count + 1) * sizeof *more);
    CHECK(more != NULL);
    model->ballots = more;
    more[model->ballots_count++] = (struct jury_model_ballot){item->tell.question,
                                                              member,
                                                              item->tell.odds,
                                                              item->tell.loglik[0],
                                                              machine_roster(body->machine)->epoch,
                                                              machine_height(body->machine),
                                                              machine_time_us(body->machine),
                                                              false};
}

static const struct docket_ballot *jury_model_ballot_of(const struct docket_entry *entry, uint32_t member) {
    for (uint32_t i = 0; i < entry->ballots_count; i++)
        if (entry->ballots[i].member == member) return &entry->ballots[i];
    return NULL;
}

/* A counted ballot was cast by the place's present holder. An honest member's first one counts, unless it may have expired. */
static bool jury_model_is_faithful(const struct sim_member *body, const struct record_belief *verdict,
                                   uint64_t terms_height, uint32_t member, const struct docket_ballot *counted) {
    struct sim *sim = body->sim;
    const struct sim_epoch *epoch = sim_epoch(sim, machine_roster(body->machine)->epoch);
    bool is_owed = !sim->liar[member];
    if (member_set_has(&epoch->absent, member)) return counted == NULL;
    if (counted != NULL && (counted->vote >= 0) != (counted->odds > 0)) return false;
    for (size_t i = 0; i < sim->jury->ballots_count; i++) {
        const struct jury_model_ballot *cast = &sim->jury->ballots[i];
        if (cast->member != member || cast->has_lapsed || cast->epoch < epoch->since[member]) continue;
        if (!question_id_equal(&cast->question, &verdict->question)) continue;
        if (counted != NULL && counted->vote == cast->vote && counted->odds == cast->odds) return true;
        if (is_owed && cast->height > terms_height && cast->time_us + SIM_BALLOT_LIFE_US > verdict->verdict_time_us)
            return false;
        is_owed = false;
    }
    return counted == NULL;
}

/* Verdicts. */

/* Tries each ballot as the weakest of a majority. */
static struct docket_row jury_model_judge(const struct machine *machine, const struct docket_entry *entry,
                                          uint32_t one_in) {
    const uint32_t n = roster_heads(machine_roster(machine)), f = (n - 1) / 3, majority = n / 2 + 1;
    const struct docket_ballot *end = entry->ballots + entry->ballots_count;
    struct docket_row row = {.ballots = entry->ballots_count, .heads = n, .one_in = one_in};
    uint32_t voters = 0;
    for (const struct docket_ballot *ballot = entry->ballots; ballot < end; ballot++)
        voters += machine_weight(machine, ballot->member) > 0;
    if (!quorum_met(voters, n, machine_roster(machine)->threshold)) return row;
    for (const struct docket_ballot *weakest = entry->ballots; weakest < end; weakest++) {
        uint32_t backers = 0, odds = (uint32_t)((uint64_t)weakest->odds * (majority - f) / (n - f));
        for (const struct docket_ballot *other = entry->ballots; other < end; other++)
            backers += other->vote == weakest->vote && other->odds >= weakest->odds &&
                       machine_weight(machine, other->member) > 0;
        if (backers < majority || odds <= row.odds) continue;
        row.odds = odds;
        row.outcome = (uint32_t)weakest->vote;
    }
    row.is_decided = row.odds >= one_in;
    return row;
}

/* Returns whether the entry has the model's number, hash and links. */
static bool jury_model_enter(struct jury_model *model, uint64_t leaf, const struct docket_row *row,
                             const struct docket_entry *entry) {
    const uint64_t number = ++model->sealed;
    struct jury_model_case *cases = realloc(model->cases, (number + 1) * sizeof *cases);
    CHECK(cases != NULL);
    model->cases = cases;
    struct jury_model_case *before = &cases[number - 1], *added = &cases[number];
    struct sha256 sha;
    char outcome[12] = "-";
    *added = (struct jury_model_case){.leaf = leaf, .decided = before->decided + row->is_decided};
    if (row->is_decided) (void)snprintf(outcome, sizeof outcome, "%u", row->outcome);
    (void)snprintf(added->row, sizeof added->row, "%.*s\t%s\t%u\t%u\t%u\t%u\t%" PRIu64, (int)row->subject.bytes,
                   row->subject.data, outcome, row->odds, row->ballots, row->heads, row->one_in, row->time_s);
    sha256_begin(&sha);
    sha256_add(&sha, before->hash.bytes, HASH_BYTES);
    sha256_add(&sha, added->row, strlen(added->row));
    sha256_end(&sha, &added->hash);
    return entry->before.number == number - 1 && hash_equal(&entry->before.hash, &before->hash) &&
           entry->decided == added->decided && entry->previous_leaf == before->leaf &&
           entry->skip_leaf == cases[number & (number - 1)].leaf;
}

/* Whether the missing members could have changed the outcome, although no window or deadline can be over yet. */
static bool jury_model_is_hasty(const struct sim_member *body, const struct topic_terms *terms,
                                const struct record_belief *verdict, const struct docket_entry *entry) {
    const struct jury_model_ballot *first = body->sim->jury->ballots;
    while (!question_id_equal(&first->question, &verdict->question)) first++;
    const uint64_t age_us = verdict->verdict_time_us - first->time_us;
    if (age_us >= terms->terms.window_us || (terms->jury.deadline_us > 0 && age_us >= terms->jury.deadline_us))
        return false;
    for (int32_t vote = 0; vote < (int32_t)terms->hypotheses_count; vote++) {
        struct docket_entry all = *entry;
        for (uint32_t m = 0; m < body->sim->config.members; m++)
            if (jury_model_ballot_of(entry, m) == NULL && machine_weight(body->machine, m) > 0)
                all.ballots[all.ballots_count++] = (struct docket_ballot){m, vote, UINT32_MAX};
        if (!terms->jury.is_early) return all.ballots_count > entry->ballots_count;
        if (jury_model_judge(body->machine, &all, terms->terms.one_in).is_decided !=
            (verdict->status == QUESTION_DECIDED))
            return true;
    }
    return false;
}

static struct jury_model_begun *jury_model_begun_of(struct jury_model *model, const struct question_id *id) {
    for (uint64_t i = 0; i < model->begun_count; i++)
        if (question_id_equal(&model->begun[i].question, id)) return &model->begun[i];
    return NULL;
}

/* Returns what differs, or NULL. */
static const char *jury_model_seal(const struct sim_member *body, uint64_t leaf,
                                   const struct record_belief *verdict) {
    struct jury_model *model = body->sim->jury;
    struct machine_topic topic;
    struct docket_entry entry;
    if (machine_find_topic(body->machine, verdict->topic, &topic) != STATUS_OK) return "its jury has ended";
    if (docket_entry_of(verdict, &entry) != STATUS_OK) return "it has no entry";
    struct docket_row row = jury_model_judge(body->machine, &entry, topic.record.terms.terms.one_in);
    row.subject = verdict->about.subject;
    row.time_s = machine_time_us(body->machine) / 1000000;
    for (uint32_t m = 0; m < body->sim->config.members; m++) {
        const struct docket_ballot *ballot = jury_model_ballot_of(&entry, m);
        if (!jury_model_is_faithful(body, verdict, topic.record.height, m, ballot)) return "its ballots";
        model->counts[m].answered += ballot != NULL;
        model->counts[m].missed += ballot == NULL;
        model->counts[m].contradicted +=
            ballot != NULL && row.is_decided && ballot->vote >= 0 && (uint32_t)ballot->vote != row.outcome;
    }
    const struct roster *roster = machine_roster(body->machine);
    struct jury_model_begun *begun = jury_model_begun_of(model, &verdict->question);
    if (begun != NULL) *begun = model->begun[--model->begun_count];
    model->was_early |= topic.record.terms.jury.is_early;
    bool may_lack_quorum =
        topic.record.terms.jury.deadline_us > 0 || (roster->rules >= RULES_DOCKETS && roster->epoch > 0);
    if (!may_lack_quorum && !quorum_met(row.ballots, row.heads, roster->threshold)) return "it lacks a quorum";
    if (jury_model_is_hasty(body, &topic.record.terms, verdict, &entry)) return "it has not waited";
    if (verdict->odds != row.odds) return "its odds";
    if (verdict->status != (row.is_decided ? QUESTION_DECIDED : QUESTION_UNDECIDED)) return "its status";
    if (row.is_decided && verdict->top != row.outcome) return "its outcome";
    return jury_model_enter(model, leaf, &row, &entry) ? NULL : "its place in the docket";
}

void sim_jury_check_verdict(struct sim_member *body, uint64_t leaf, const struct record_belief *verdict) {
    if (!slice_equal(verdict->topic, slice_of_text(SIM_JURY)) || jury_model_of(body) == NULL) return;
    const char *difference = jury_model_seal(body, leaf, verdict);
    body->sim->report.cases++;
    if (difference != NULL)
        sim_violation(body->sim, "a case is not what the model gives", "%s: %.*s, at height %" PRIu64, difference,
                      (int)verdict->title.bytes, verdict->title.data, verdict->height);
}

/* The caseload. A voter can lose its weight before the model sees the case, so these counts are the least. */

static bool jury_model_see_case(void *context, uint64_t index) {
    const struct sim_member *body = context;
    const struct machine_subject subject = machine_subject(body->machine, index);
    struct jury_model *model = body->sim->jury;
    struct machine_round round;
    uint32_t voters = 0, liars = (roster_heads(machine_roster(body->machine)) - 1) / 3;
    if (subject.reports <= liars || !slice_equal(subject.name.topic, slice_of_text(SIM_JURY))) return true;
    if (jury_model_begun_of(model, &subject.id) != NULL || !machine_round(body->machine, index, &round)) return true;
    for (uint32_t m = 0; m < body->sim->config.members; m++)
        voters += member_set_has(&round.heard, m) && machine_weight(body->machine, m) > 0;
    if (voters > liars && model->begun_count < JURY_MODEL_OPEN_MOST)
        model->begun[model->begun_count++] =
            (struct jury_model_begun){subject.id, machine_time_us(body->machine), liars};
    return true;
}

/* A begun case is gone. Even its youngest ballots go with it, but only if enough to begin it have had a whole lifetime. */
static void jury_model_lapse(const struct sim_member *body, const struct jury_model_begun *begun,
                             uint64_t lifetime_us) {
    struct jury_model *model = body->sim->jury;
    struct jury_model_ballot *end = model->ballots + model->ballots_count;
    struct member_set old = {0};
    for (const struct jury_model_ballot *cast = model->ballots; cast < end; cast++)
        if (!cast->has_lapsed && question_id_equal(&cast->question, &begun->question) &&
            cast->time_us + lifetime_us <= machine_time_us(body->machine))
            (void)member_set_add(&old, cast->member);
    if (member_set_count(&old) <= begun->liars) return;
    for (struct jury_model_ballot *cast = model->ballots; cast < end; cast++)
        cast->has_lapsed |= question_id_equal(&cast->question, &begun->question);
}

/* Returns what differs, or NULL. In a large state, sweeps and expiry may lag, so the model only notes which cases have lapsed. */
static const char *jury_model_account(struct sim_member *body, const struct record_topic *topic) {
    struct jury_model *model = body->sim->jury;
    const uint64_t deadline_us = topic->terms.jury.deadline_us;
    const bool is_large = machine_subjects_count(body->machine) > JURY_MODEL_OPEN_MOST;
    if (machine_roster(body->machine)->rules < RULES_DOCKETS) return NULL;
    if (!is_large) machine_subjects_each(body->machine, NULL, jury_model_see_case, body);
    for (uint64_t i = model->begun_count, index; i > 0; i--) {
        struct jury_model_begun *begun = &model->begun[i - 1];
        if (machine_find_question(body->machine, &begun->question, &index) != STATUS_OK) {
            jury_model_lapse(body, begun, topic->terms.lifetime_us);
            *begun = model->begun[--model->begun_count];
            model->lapsed++;
        } else if (!is_large && deadline_us > 0 && machine_time_us(body->machine) - begun->since_us >= deadline_us) {
            return "a case is open after its deadline";
        }
    }
    if (is_large) return NULL;
    if (topic->caseload.sealed != model->sealed) return "the sealed cases";
    if (topic->caseload.pending < model->begun_count ||
        topic->caseload.pending > machine_subjects_count(body->machine))
        return "the pending cases";
    return topic->caseload.lapsed < model->lapsed ? "the lapsed cases" : NULL;
}

/* The docket. */

static bool jury_model_has_counts(const struct jury_model *model, const struct jury_model_counts *counts,
                                  const struct juror *juror) {
    if (model->was_early)
        return juror->answered >= counts->answered && juror->contradicted >= counts->contradicted &&
               juror->answered + juror->missed <= model->sealed;
    return juror->answered == counts->answered && juror->missed == counts->missed &&
           juror->contradicted == counts->contradicted;
}

void sim_jury_check_height(struct sim_member *body) {
    const struct slice name = slice_of_text(SIM_JURY);
    struct jury_model *model = jury_model_of(body);
    struct machine_topic topic;
    if (model == NULL) return;
    if (machine_find_topic(body->machine, name, &topic) != STATUS_OK) {
        model->sealed = model->begun_count = model->lapsed = 0;
        model->was_early = false;
        memset(model->counts, 0, sizeof model->counts);
        return;
    }
    const char *difference = jury_model_account(body, &topic.record);
    if (difference != NULL) sim_violation(body->sim, "a caseload is not what the model gives", "%s", difference);
    const struct docket_position *sealed = &machine_docket(body->machine, name)->sealed;
    if (sealed->number != model->sealed || !hash_equal(&sealed->hash, &model->cases[model->sealed].hash))
        sim_violation(body->sim, "a docket is not what the model gives", "after %" PRIu64 " cases", model->sealed);
    for (uint32_t m = 0; m < body->sim->config.members; m++) {
        struct jury_model_counts *counts = &model->counts[m];
        if (!roster_has(machine_roster(body->machine), m)) {
            *counts = (struct jury_model_counts){0};
            continue;
        }
        if (!jury_model_has_counts(model, counts, machine_juror(body->machine, name, m)))
            sim_violation(body->sim, "a juror's counts are not what the model gives", "member %u", m);
    }
}

uint64_t sim_jury_last_leaf(const struct sim *sim) {
    return sim->jury != NULL ? sim->jury->cases[sim->jury->sealed].leaf : 0;
}

void sim_jury_put_table(const struct sim *sim, struct writer *writer) {
    const struct jury_model *model = sim->jury;
    const uint64_t after = model->sealed - model->sealed % JURY_MODEL_TABLE_ROWS;
    certificate_put_after(writer, &(struct docket_position){after, model->cases[after].hash});
    for (uint64_t number = after + 1; number <= model->sealed; number++) {
        writer_put_text(writer, "case ");
        writer_put_text(writer, model->cases[number].row);
        writer_put_u8(writer, '\n');
    }
}
