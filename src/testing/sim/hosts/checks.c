/* Compares members and hosts with the model (sim/hosts/model.h). Some things hold at any time. The others must come true after
 * healing, and then stay true while the short bans end. */
#include "api/finding.h"
#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "sim/hosts/state.h"

#define CHECKS_STEP_US   (SIM_SECOND_US / 2)
#define CHECKS_SETTLE_US (120 * SIM_SECOND_US)
/* A source may be slow to be left, so a change of the group's list gets longer than a request waits. */
#define CHECKS_BEHIND_US (60 * SIM_SECOND_US)
enum {
    /* A ban that has ended is gone from every firewall within this. */
    CHECKS_GRACE_S = 2,
    /* The world is left to fall silent once no ban ends within this. */
    CHECKS_QUIET_S = 120,
};

/* At any time. */

static struct item_subject checks_name(uint32_t subject) {
    return (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(model_subjects[subject])};
}

void sim_check_record(struct sim_member *body) {
    struct sim *sim = body->sim;
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        const struct model_end owed = model_end_of(sim->hosts->model, body->number, i);
        const struct item_subject name = checks_name(i);
        const struct sighted *sighted = sightings_look_up(sim_fleet_of(body)->record, &name);
        uint64_t until_s = sighted != NULL ? sighted_until_s(sighted) : 0;
        if (until_s < owed.earliest_s || until_s > owed.latest_s)
            sim_violation(sim,
                          until_s < owed.earliest_s ? "an acknowledged sighting is lost" : "a ban lasts too long",
                          "%s at member %u", model_subjects[i], body->number);
    }
}

void sim_check_retraction(struct sim_member *body, uint32_t subject, bool is_taken) {
    const struct model_end end = model_end_of(body->sim->hosts->model, body->number, subject);
    uint64_t now_s = sim_fleet_now_s(body->sim, body->number);
    if (is_taken ? end.earliest_s > now_s : end.latest_s <= now_s)
        sim_violation(body->sim, is_taken ? "a retracted ban stays" : "a retraction is refused without a ban",
                      "%s at member %u", model_subjects[subject], body->number);
}

/* Returns whether the firewall's set is the formula's, and is a violation only if that `is_due`. */
static bool checks_formula(struct sim_host *host, const struct model_terms *terms, struct model_kept kept,
                           bool is_due) {
    struct sim *sim = host->sim;
    const struct model_range owed =
        model_blocked(sim->hosts->model, host->list, copy_facts(host->copy)->as_of_us / SIM_SECOND_US, terms, &kept,
                      host->allowed_entries);
    uint32_t blocked = 0;
    for (size_t i = 0; i < host->firewall.count; i++)
        blocked |= model_probes_in(sim->hosts->model, &host->firewall.at[i]);
    uint32_t missing = owed.must & ~blocked, extra = blocked & ~owed.may;
    if (is_due && missing != 0)
        sim_violation(sim, "a host does not block what is banned", "%s of member %u lets %s in", host->name,
                      host->member, model_probes[__builtin_ctz(missing)]);
    if (is_due && extra != 0)
        sim_violation(sim, "a host blocks what is lifted, allowed or over", "%s of member %u blocks %s", host->name,
                      host->member, model_probes[__builtin_ctz(extra)]);
    return missing == 0 && extra == 0;
}

/* An answer has all that the member knew at its last turn, whatever the group and the other hosts do. */
void sim_check_firewall(struct sim_host *host) {
    if (host->knows_firewall) (void)checks_formula(host, &host->terms, host->kept, true);
}

void sim_check_copy(struct sim_host *host) {
    unsigned long long height =
        sim_model_height(host->sim, &copy_facts(host->copy)->chain, copy_facts(host->copy)->height);
    host->list = sim_model_find_list(host->sim, host->copy);
    if (height < host->height)
        sim_violation(host->sim, "a host goes back to an older list", "%s, from height %llu to %llu", host->name,
                      (unsigned long long)host->height, height);
    if (host->list == UINT64_MAX)
        sim_violation(host->sim, "a host's copy is not the certified list", "%s at height %llu", host->name, height);
    host->height = height;
}

void sim_check_piece(struct sim_host *host, const struct prefix *piece) {
    char text[PREFIX_TEXT_BYTES];
    const struct sim_host *first = &host->sim->hosts->hosts[0];
    const struct prefix flooded = prefix_of(MODEL_FLOODED);
    if (first->is_broken_into && first->member == host->member && prefix_contains(&flooded, piece)) return;
    if (model_was_said(host->sim->hosts->model, host->member, piece)) return;
    prefix_text(piece, text);
    sim_violation(host->sim, "a host blocks what nobody has said", "%s blocks %s", host->name, text);
}

/* After healing. Each check returns whether it holds, and is a violation only if it `is_due`. */

/* A host whose member has left keeps the own list that it had. */
static bool checks_has_member(const struct sim_host *host) {
    return sim_counts(host->sim, host->member) && sim_fleet_of(&host->sim->members[host->member]) != NULL;
}

/* By now no lift shields what others list, and hosts have returned those that they kept. An intruder may have no unbans left. */
static bool checks_firewall(struct sim_host *host, bool is_due) {
    const struct sim *sim = host->sim;
    const struct sim_member *body = &sim->members[host->member];
    if (!checks_has_member(host)) return true;
    struct model_terms terms = model_terms_of(sim->hosts->model, host->member, sim_fleet_now_s(sim, host->member),
                                              CHECKS_GRACE_S, sim_fleet_is_behind(body));
    struct model_kept kept = host->kept;
    const uint64_t *outvoted_us = sim_fleet_of(body)->outvoted_us;
    for (uint32_t i = 0; i < MODEL_NARROW && !sim_fleet_is_behind(body); i++)
        if (outvoted_us[i] != 0 && sim->now_us >= outvoted_us[i] + CHECKS_GRACE_S * SIM_SECOND_US)
            terms.ended &= ~(1U << i);
    if (!host->is_broken_into) kept.lifted.may = 0;
    return checks_formula(host, &terms, kept, is_due);
}

/* The newest height that an honest member could serve. */
static uint64_t checks_served_height(const struct sim *sim) {
    uint64_t height = 0;
    for (uint32_t m = 0; m < sim->config.members; m++) {
        const struct sim_member *body = &sim->members[m];
        const struct sim_fleet *place = sim_fleet_of(body);
        if (place != NULL && sim_counts(sim, m) && place->certified_height == machine_height(body->machine) &&
            sim_handed_over(body->replica))
            height = num_max_u64(height, sim_model_height(sim, &sim->chain, place->certified_height));
    }
    return height;
}

static bool checks_has_list(struct sim_host *host, uint64_t height, bool is_due) {
    const struct model_list held = model_list_at(host->sim->hosts->model, host->list);
    const struct sim_chain *chain = host->sim->hosts->chain;
    const struct model_list served = model_list_at(host->sim->hosts->model, height - chain->base + chain->history);
    /* Only its own member can take it into a successor. */
    bool has_to_move = chain->base > 0 && host->height <= chain->base;
    if (host->height >= height || (has_to_move ? !checks_has_member(host) : hash_equal(&held.digest, &served.digest)))
        return true;
    if (is_due)
        sim_violation(host->sim, "a host stays behind the certified list", "%s has height %llu of %llu", host->name,
                      (unsigned long long)host->height, (unsigned long long)height);
    return false;
}

/* When the member's report under that observation ends, by its own state. 0: it has none. */
static uint64_t checks_report_end_s(const struct sim_member *body, uint32_t subject, const char *observation) {
    const struct item_subject name = checks_name(subject);
    struct question_id id;
    struct hash tag;
    uint64_t index;
    sha256_of(slice_of_text(observation), &tag);
    MUST(machine_subject_id(body->machine, &name, &id));
    if (machine_find_question(body->machine, &id, &index) != STATUS_OK || !machine_is_subject(index)) return 0;
    for (uint32_t i = 0; i < machine_subject(body->machine, index).reports; i++) {
        struct machine_report report;
        machine_subject_report(body->machine, index, i, &report);
        if (report.member == body->number && memcmp(report.tag, tag.bytes, OBSERVATION_TAG_BYTES) == 0)
            return report.marks.until_us > 0 ? report.marks.until_us / SIM_SECOND_US : UINT64_MAX;
    }
    return 0;
}

bool sim_is_reported(const struct sim_member *body, uint32_t subject) {
    return checks_report_end_s(body, subject, HOSTS_OBSERVATION) > sim_fleet_now_s(body->sim, body->number);
}

static bool checks_reports(struct sim_member *body, bool is_due) {
    struct sim *sim = body->sim;
    uint64_t now_s = sim_fleet_now_s(sim, body->number);
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        const struct model_end owed = model_is_allowed(sim->hosts->model, body->number, i, now_s)
                                          ? (struct model_end){0}
                                          : model_end_of(sim->hosts->model, body->number, i);
        uint64_t end_s = num_max_u64(checks_report_end_s(body, i, HOSTS_OBSERVATION), now_s);
        bool is_short = end_s < owed.earliest_s;
        if (!is_short && end_s <= num_max_u64(owed.latest_s, now_s)) continue;
        if (is_due)
            sim_violation(sim, is_short ? "a sighting has not reached the group" : "a report outlasts its sightings",
                          "%s of member %u has %llu s left, and its sightings %llu s", model_subjects[i],
                          body->number, (unsigned long long)(end_s - now_s),
                          (unsigned long long)(num_max_u64(owed.latest_s, now_s) - now_s));
        return false;
    }
    return true;
}

bool sim_has_reported(struct sim_member *body) { return checks_reports(body, false); }

static bool checks_objections(struct sim_member *body, bool is_due) {
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        bool is_stated = checks_report_end_s(body, i, OBSERVATION_UNBLOCK) > 0;
        if (is_stated == model_objects(body->sim->hosts->model, body->number, i)) continue;
        if (is_due)
            sim_violation(body->sim, "the owner's word has not reached the group", "member %u %s to %s", body->number,
                          is_stated ? "still objects" : "does not object", model_subjects[i]);
        return false;
    }
    return true;
}

static bool checks_hosts(struct sim *sim, bool is_due) {
    bool holds = true;
    for (struct sim_host *host = sim->hosts->hosts; host < sim->hosts->hosts + sim->config.hosts; host++) {
        bool has_sent = host->spooled == 0 || !checks_has_member(host);
        if (is_due && !has_sent)
            sim_violation(sim, "a sighting has not reached the group", "%s still has it", host->name);
        holds &= checks_firewall(host, is_due) && has_sent;
    }
    return holds;
}

/* A group that is halted for good owes nothing, and its hosts still have their own lists. */
static bool checks_members(struct sim *sim, bool is_due) {
    bool holds = true;
    for (uint32_t m = 0; m < sim->config.members && sim->has_settled && sim->liars <= sim_live(sim); m++)
        if (sim_counts(sim, m) && sim_fleet_of(&sim->members[m]) != NULL)
            holds &= checks_reports(&sim->members[m], is_due) && checks_objections(&sim->members[m], is_due);
    return holds;
}

static bool checks_end_soon(const struct sim *sim) {
    for (uint32_t m = 0; m < sim->config.members; m++) {
        uint64_t now_s = sim_fleet_now_s(sim, m);
        if (model_has_end_in(sim->hosts->model, m, now_s - CHECKS_GRACE_S, now_s + CHECKS_QUIET_S)) return true;
    }
    return false;
}

static bool checks_step(struct sim *sim) { return sim_run_until(sim, sim->now_us + CHECKS_STEP_US); }

/* It has to hold for some steps in a row, since the last requests may still be on their way. */
static bool checks_come_true(struct sim *sim) {
    uint64_t until_us = sim->now_us + CHECKS_SETTLE_US;
    for (uint64_t held_us = 0; held_us < CHECKS_GRACE_S * SIM_SECOND_US;) {
        if (!checks_step(sim)) return false;
        bool is_due = sim->now_us >= until_us, holds = checks_members(sim, is_due);
        held_us = checks_hosts(sim, is_due) && holds ? held_us + CHECKS_STEP_US : 0;
    }
    return true;
}

static bool checks_catch_up(struct sim *sim) {
    uint64_t height = checks_served_height(sim), until_us = sim->now_us + CHECKS_BEHIND_US;
    for (struct sim_host *host = sim->hosts->hosts; host < sim->hosts->hosts + sim->config.hosts; host++)
        while (!checks_has_list(host, height, sim->now_us >= until_us))
            if (!checks_step(sim)) return false;
    return true;
}

bool sim_hosts_settle(struct sim *sim) {
    if (sim->hosts == NULL) return true;
    if (!checks_come_true(sim)) return false;
    while (checks_end_soon(sim))
        if (!checks_step(sim) || !checks_hosts(sim, true)) return false;
    return checks_come_true(sim) && checks_catch_up(sim) && checks_members(sim, true) && checks_hosts(sim, true);
}
