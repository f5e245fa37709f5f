/* A member's side of its hosts: the ports and the timer that hosts/hosts.c gives the fleet in the daemon. The record of sightings
 * and the owner's files lie beside the ledger, so a crash leaves what was committed of them, and a lost ledger leaves them whole. */
#include "api/finding.h"
#include "base/check.h"
#include "base/num.h"
#include "machine/topic_reads.h"
#include "sim/hosts/state.h"

/* Chance would hardly put a crash between a request and its commit, or between the commit and the answer. */
enum { MEMBERS_CRASH_ONE_IN = 60 };

/* A twin has none. */
static struct sim_fleet *members_place(const struct sim_member *body) {
    const struct sim *sim = body->sim;
    return sim->hosts != NULL && body->body < sim->config.members ? &sim->hosts->fleets[body->body] : NULL;
}

struct sim_fleet *sim_fleet_of(const struct sim_member *body) {
    struct sim_fleet *place = members_place(body);
    return place != NULL && place->is_up ? place : NULL;
}

uint64_t sim_fleet_now_s(const struct sim *sim, uint32_t member) {
    return sim_clock_owed_us(&sim->members[member]) / SIM_SECOND_US;
}

static bool members_is_replaying(const struct sim_member *body) {
    return machine_height(body->machine) < members_place(body)->highest_height;
}

/* Whether the group, by the member's state, has enough witnesses of the subject without that member. */
static bool members_is_outvoted(const struct sim_member *body, uint32_t subject) {
    const struct item_subject name = {slice_of_text(TOPIC_THREATS), slice_of_text(model_subjects[subject])};
    struct machine_finding finding;
    if (machine_list_find(body->machine, &name, &finding) != STATUS_OK || finding.place != LIST_LISTED) return false;
    return !member_set_has(&finding.witnesses, body->number) || member_set_count(&finding.witnesses) > finding.wanted;
}

bool sim_fleet_is_behind(const struct sim_member *body) {
    struct replica_status status;
    replica_status(body->replica, &status);
    return !status.is_member || members_place(body)->restored != RESTORED_NOT || members_is_replaying(body);
}

/* The fleet's ports. */

static struct replica *members_port_replica(void *context) { return ((struct sim_member *)context)->replica; }

static struct replica_time members_port_now(void *context) { return sim_time(context); }

/* The daemon also holds back once it has been cut off for a while. Nothing may depend on how soon it notices. */
static bool members_port_may_submit(void *context) {
    return !((struct sim_member *)context)->failing && !sim_clock_is_in_doubt(context);
}

static enum status members_port_submit(void *context, struct replica_time now, const struct hashed_item *item,
                                       uint64_t *ret_seq) {
    uint32_t index;
    return replica_submit_hashed(members_port_replica(context), now, item, slice_of(NULL, 0), ret_seq, &index);
}

/* The commit may crash the member, so it waits until the fleet has returned. */
static void members_port_submitted(void *context, uint64_t count) {
    struct sim_member *body = context;
    body->sim->report.submitted += count;
    members_place(body)->has_submitted = true;
}

/* Its life. */

static void members_answer_waiting(struct sim_member *body, unsigned status) {
    for (uint32_t i = 0; i < body->sim->config.hosts; i++) {
        struct sim_call *call = &body->sim->hosts->hosts[i].calls[CHANNEL_REPORT];
        if (call->stage == CALL_AWAITS_RECORD && call->member == body->number) sim_call_answer(call, status);
    }
}

/* The record is faster in memory, and is a file only if the directory may go back. */
void sim_fleet_empty(struct sim_member *body) {
    const struct sim_config *config = &body->sim->config;
    struct sim_fleet *place = members_place(body);
    struct hash key;
    for (size_t i = 0; i < sizeof key.bytes; i++) key.bytes[i] = (uint8_t)prng_next(&body->sim->hosts->prng);
    if (place->record != NULL) sightings_close(place->record);
    sim_owner_make_directory(place);
    place->record = sightings_open(config->successors + config->images > 0 ? place->directory : NULL, &key);
}

void sim_fleet_replace(struct sim_member *body) {
    struct sim_fleet *place = members_place(body);
    if (place == NULL) return;
    sim_fleet_empty(body);
    place->highest_height = body->sim->finals_count;
    sim_clock_replace(body);
    model_replace_member(body->sim->hosts->model, body->number);
}

static void members_note_certified(const struct sim_member *body) {
    struct replica_status status;
    replica_status(body->replica, &status);
    members_place(body)->certified_height = status.certified_height;
}

void sim_fleet_start(struct sim_member *body) {
    struct sim_fleet *place = members_place(body);
    const struct fleet_ports ports = {.context = body,
                                      .self = body->number,
                                      .replica = members_port_replica,
                                      .now = members_port_now,
                                      .may_submit = members_port_may_submit,
                                      .submit = members_port_submit,
                                      .submitted = members_port_submitted};
    if (place == NULL) return;
    members_note_certified(body);
    list_changes_end_block(&place->changes, body->machine, place->certified_height);
    fleet_open(&place->fleet, &ports, place->record, place->directory);
    place->up_us = body->sim->now_us;
    place->is_up = true;
    if (members_is_replaying(body)) model_doubt_memory(body->sim->hosts->model, body->number, false);
    sim_successors_follow(body);
    sim_fleet_wake(body, SIM_TURN_US);
}

void sim_fleet_stop(struct sim_member *body) {
    struct sim_fleet *place = members_place(body);
    if (place == NULL) return;
    sim_clock_stop(body);
    fleet_close(&place->fleet);
    list_changes_free(&place->changes);
    sightings_roll_back(place->record);
    *place = (struct sim_fleet){.record = place->record,
                                .directory = place->directory,
                                .highest_height = place->highest_height,
                                .restored = place->restored,
                                .backup = place->backup,
                                .image = place->image,
                                .last_objected = place->last_objected};
    model_crash(body->sim->hosts->model, body->number);
    members_answer_waiting(body, 0);
}

void sim_fleet_hear(struct sim_member *body, const struct replica_event *event) {
    struct sim_fleet *place = members_place(body);
    if (place == NULL) return;
    if (event->kind == EVENT_EXECUTED && sim_honest(body)) model_note_list(body->sim->hosts->model, body->machine);
    if (event->kind == EVENT_EXECUTED) place->highest_height = num_max_u64(place->highest_height, event->height);
    list_changes_hear(&place->changes, event, body->machine, place->certified_height);
    if (place->is_up) fleet_on_event(&place->fleet, event);
}

void sim_fleet_committed(struct sim_member *body) {
    const struct sim_fleet *place = sim_fleet_of(body);
    if (place == NULL) return;
    members_note_certified(body);
    if (fleet_is_due(&place->fleet)) sim_fleet_wake(body, SIM_TURN_US);
}

/* The timer. */

void sim_fleet_wake(struct sim_member *body, uint64_t after_us) {
    struct sim_fleet *place = members_place(body);
    if (place->timer_us != 0 && place->timer_us <= body->sim->now_us + after_us) return;
    place->timer_us = body->sim->now_us + after_us;
    sim_hosts_schedule(body->sim, HOSTS_ON_TIMER, body->body, after_us);
}

static bool members_crashes(struct sim_member *body) {
    struct sim *sim = body->sim;
    if (!sim_hosts_mishap(sim, MEMBERS_CRASH_ONE_IN)) return false;
    sim_fault(sim, &(struct sim_fault){.kind = FAULT_CRASH,
                                       .member = body->number,
                                       .for_us = 1 + prng_below(&sim->hosts->prng, 2 * SIM_SECOND_US)});
    return true;
}

/* False if the member has crashed instead. */
static bool members_commit(struct sim_member *body, struct sightings *record) {
    bool is_dirty = sightings_is_dirty(record);
    if (is_dirty && members_crashes(body)) return false;
    bool is_durable = !is_dirty || sightings_commit(record);
    CHECK(is_durable);
    model_commit(body->sim->hosts->model, body->number);
    if (is_dirty && members_crashes(body)) return false;
    members_answer_waiting(body, SIM_HTTP_OK);
    return true;
}

static void members_note_outvoted(const struct sim_member *body, uint64_t since_us[MODEL_NARROW]) {
    for (uint32_t i = 0; i < MODEL_NARROW; i++) {
        if (!members_is_outvoted(body, i)) {
            since_us[i] = 0;
            continue;
        }
        if (since_us[i] == 0) since_us[i] = body->sim->now_us;
        model_outvote(body->sim->hosts->model, body->number, i);
    }
}

void sim_fleet_on_timer(struct sim_member *body) {
    struct sim *sim = body->sim;
    struct sim_fleet *place = sim_fleet_of(body);
    if (place == NULL || place->timer_us != sim->now_us) return;
    place->timer_us = 0;
    sim_clock_judge(body);
    if (!members_commit(body, place->record)) return;
    model_tick(sim->hosts->model, body->number, sim_fleet_now_s(sim, body->number));
    members_note_outvoted(body, place->outvoted_us);
    sim_fleet_wake(body, 1000 * num_max_u64(fleet_work(&place->fleet), 1));
    place->terms = model_terms_of(sim->hosts->model, body->number, sim_fleet_now_s(sim, body->number), 0,
                                  sim_fleet_is_behind(body));
    place->terms.is_replaying = members_is_replaying(body);
    sim_check_record(body);
    sim_successors_follow(body);
    if (!place->has_submitted) return;
    place->has_submitted = false;
    sim_after_input(body);
}

/* Requests. */

static bool members_is_for_bounds(enum sighting_fate fate) {
    return fate == SIGHTING_NO_ROOM || fate == SIGHTING_AREA || fate == SIGHTING_TOO_OFTEN;
}

static bool members_has_refused(const struct fleet_receipt *receipt, uint64_t line) {
    for (uint64_t i = 0; i < num_min_u64(receipt->refused, HOSTS_REFUSALS_NAMED); i++)
        if (receipt->refusals[i].line == line) return members_is_for_bounds(receipt->refusals[i].fate);
    return false;
}

/* Of the receipt the model believes only that an intruder has used up its bounds. It has its own idea of every other refusal. */
static void members_tell_model(struct sim_host *host, const struct sim_ban *ban,
                               const struct fleet_receipt *receipt) {
    struct sim *sim = host->sim;
    uint64_t now_us = sim_clock_owed_us(&sim->members[host->member]);
    uint64_t seen_us = ban->seen_s > 0 ? num_min_u64(ban->seen_s * SIM_SECOND_US, now_us) : now_us;
    model_tick(sim->hosts->model, host->member, now_us / SIM_SECOND_US);
    if (ban->flood > 0)
        sim_trace(sim, "%s floods m%u with %u lines, of which %llu are refused", host->name, host->member, ban->flood,
                  (unsigned long long)receipt->refused);
    for (uint32_t i = 0; i < ban->count; i++) {
        const struct model_line line = {host->number, ban->lines[i], seen_us, now_us, ban->for_s};
        sim_trace(sim, "%s %s %s at m%u for %llu s, seen %llu ms ago", host->name, ban->is_unban ? "unbans" : "bans",
                  model_rows[line.row].line, host->member, (unsigned long long)ban->for_s,
                  (unsigned long long)((now_us - seen_us) / 1000));
        if (!members_has_refused(receipt, i + 1))
            (ban->is_unban ? model_unban : model_ban)(sim->hosts->model, &line);
        else if (!host->is_broken_into)
            sim_violation(sim, "a host is refused for another's bounds", "%s of member %u", host->name, host->member);
    }
}

static void members_on_unbanned(void *context, const struct fleet_unbanned *unbanned) {
    const struct sim_host *host = context;
    if (host->is_broken_into)
        sim_intruder_note_lift(&host->sim->hosts->fleets[host->member], unbanned->lifted != NULL);
}

static enum status members_take_lines(struct sim_member *body, struct sim_host *host, struct slice lines,
                                      struct fleet_receipt *ret_receipt) {
    struct fleet *fleet = &sim_fleet_of(body)->fleet;
    const struct sim_ban *ban = &host->spool[0];
    int64_t ahead_us = sim_clock_hear(body, host);
    struct machine_topic topic;
    struct refusal refusal;
    MUST(machine_find_topic(body->machine, slice_of_text(TOPIC_THREATS), &topic));
    const struct fleet_unbans unbans = {.host = host->name,
                                        .topic = &topic.record,
                                        .lines = lines,
                                        .is_total = host->lifts_all,
                                        .is_limited = true,
                                        .ahead_us = ahead_us};
    const struct fleet_report report = {.host = host->name,
                                        .topic = &topic.record,
                                        .for_s = ban->for_s > 0 ? ban->for_s : SIGHTING_FOR_DEFAULT_S,
                                        .ipv6_bits = SIGHTING_IPV6_BITS_DEFAULT,
                                        .lines = lines,
                                        .is_auto = ban->for_s == 0,
                                        .bounds = host->bounds,
                                        .ahead_us = ahead_us};
    return ban->is_unban ? fleet_unban(fleet, &unbans, members_on_unbanned, host, ret_receipt, &refusal)
                         : fleet_take(fleet, &report, ret_receipt, &refusal);
}

void sim_fleet_take(struct sim_member *body, struct sim_call *call) {
    struct sim_fleet *place = sim_fleet_of(body);
    struct sim_host *host = call->host;
    struct fleet_receipt receipt;
    struct text lines = {0};
    sim_reporter_put_lines(host, &lines);
    enum status status = members_take_lines(body, host, slice_of(lines.data, lines.bytes), &receipt);
    text_free(&lines);
    if (status == STATUS_TOO_OFTEN && !host->is_broken_into)
        sim_violation(body->sim, "a host is refused for another's bounds", "%s has to wait", host->name);
    if (status != STATUS_OK) {
        sim_call_answer(call, SIM_HTTP_UNAVAILABLE);
        return;
    }
    members_tell_model(host, &host->spool[0], &receipt);
    if (host->is_broken_into)
        sim_intruder_check(host, place,
                           members_has_refused(&receipt, receipt.refused > 0 ? receipt.refusals[0].line : 0));
    call->stage = CALL_AWAITS_RECORD;
    sim_fleet_wake(body, SIM_TURN_US);
    if (!sightings_is_dirty(place->record)) (void)members_commit(body, place->record);
}

void sim_fleet_take_back(struct sim_host *host) {
    struct sim_member *body = &host->sim->members[host->member];
    struct sim_fleet *place = sim_fleet_of(body);
    if (place == NULL || !fleet_load(&place->fleet)) return;
    sim_trace(host->sim, "m%u takes back all that %s has said", host->member, host->name);
    (void)fleet_take_back(&place->fleet, host->name);
    model_take_back(host->sim->hosts->model, host->number);
    sim_fleet_wake(body, SIM_TURN_US);
}
