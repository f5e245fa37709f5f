/* The owner who is locked out sits at whichever console works, so any host can lift any ban of its member. That needs nothing of
 * the group: the record changes, the own list follows it, and the report is retracted when the group can take that.
 *
 * An unban that leaves the address dropped must say so. So each line is also answered with what else holds its subject. */
#include "api/finding.h"
#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"

enum {
    /* A host lifts so many bans at once, and then one a minute. */
    UNBANS_AT_ONCE = 100,
    UNBANS_COST_S = 60,
    /* After an unban, each host's fail2ban repeats it. Such a line ends nothing, but leaves a lift. */
    UNBANS_IDLE_COST_S = 6,
};

struct unbanning {
    struct fleet *fleet;
    const struct fleet_unbans *request;
    const struct allowlist *allowed;
    struct allowlist objected;
    struct sightings_unban unban;
    struct hash of_hosts;
};

static struct item_subject unbanning_name(const struct unbanning *run, const struct subject *subject) {
    return (struct item_subject){run->request->topic->name, subject_text(subject)};
}

static bool unbans_voids(const struct lift *lift, uint64_t seen_us, uint64_t now_us) {
    /* A lift from the future, after the clock has gone back, would shield its subject. */
    return lift != NULL && seen_us <= lift->seen_us && lift->seen_us < now_us;
}

bool fleet_is_lifted(const struct fleet *fleet, const struct sighting_host *host, struct slice topic,
                     const struct sighting *sighting) {
    if (sightings_newest_lift(fleet->record) == NULL || PLANTED_BUG(SPOOLED_BAN_UNDOES_UNBAN)) return false;
    struct subject key = sighting->subject;
    uint64_t now_us = fleet_now(fleet).wall_us;
    (void)sighting_widen_to(&key, SIGHTING_IPV6_BITS_DEFAULT);
    const struct item_subject name = {topic, subject_text(&key)};
    return unbans_voids(sightings_find_lift(fleet->record, &name, NULL), sighting->seen_us, now_us) ||
           unbans_voids(sightings_find_lift(fleet->record, &name, host), sighting->seen_us, now_us);
}

/* Lifting. */

/* Makes an address or network one bit wider. False if it is none, or has only so many bits. */
static bool unbans_widen(struct subject *subject, uint8_t bits_min) {
    char text[PREFIX_TEXT_BYTES];
    if (subject->kind != SUBJECT_ADDRESS && subject->kind != SUBJECT_NETWORK) return false;
    struct prefix prefix = prefix_of(subject->text);
    if (prefix.bits <= bits_min) return false;
    prefix.bits--;
    prefix.bytes[prefix.bits / 8] &= (uint8_t) ~(0x80U >> prefix.bits % 8);
    prefix_text(&prefix, text);
    subject_of(slice_of_text(text), subject);
    return true;
}

static bool unbanning_is_of_hosts(const struct unbanning *run, const struct machine_report *report) {
    return memcmp(report->tag, run->of_hosts.bytes, OBSERVATION_TAG_BYTES) == 0;
}

bool hosts_are_reporting(const struct fleet *fleet, const struct item_subject *name) {
    const struct machine *machine = fleet_machine(fleet);
    struct question_id id;
    struct hash tag;
    uint64_t index;
    if (machine_subject_id(machine, name, &id) != STATUS_OK ||
        machine_find_question(machine, &id, &index) != STATUS_OK || !machine_is_subject(index))
        return false;
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &tag);
    for (uint32_t i = 0, count = machine_subject(machine, index).reports; i < count; i++) {
        struct machine_report report;
        machine_subject_report(machine, index, i, &report);
        if (report.member == fleet->ports.self && memcmp(report.tag, tag.bytes, OBSERVATION_TAG_BYTES) == 0)
            return true;
    }
    return false;
}

/* Whether the state has a report for this member's hosts that the record doesn't know, as after the loss of sightings.db. */
static bool unbanning_is_orphan(const struct unbanning *run, const struct item_subject *name) {
    return sightings_look_up(run->fleet->record, name) == NULL && hosts_are_reporting(run->fleet, name);
}

/* A host's list may have what this member has never heard of, so it counts even if no ban has ended. */
static void unbanning_tell_hosts(const struct unbanning *run, const struct subject *subject) {
    struct own_topic *topic = own_lists_find(&run->fleet->own, run->request->topic->name);
    if (topic == NULL || !run->unban.is_total) return;
    own_ends_note(topic, subject, run->unban.now_us / 1000000, true);
    own_topic_note_freeing(topic);
}

/* True if a ban of exactly this subject has ended. */
static bool unbanning_end(const struct unbanning *run, const struct subject *subject) {
    const struct item_subject name = unbanning_name(run, subject);
    bool is_orphan = run->unban.is_total && unbanning_is_orphan(run, &name);
    if (is_orphan) sightings_disown(run->fleet->record, run->unban.host, &name);
    if (!is_orphan && !sightings_end(run->fleet->record, &name, &run->unban)) return false;
    own_lists_touch(&run->fleet->own, &name);
    return true;
}

static void unbanning_note(const struct unbanning *run, struct subject key, bool has_ended) {
    (void)sighting_widen_to(&key, SIGHTING_IPV6_BITS_DEFAULT);
    const struct item_subject name = unbanning_name(run, &key);
    sightings_note_lift(run->fleet->record, &name, &run->unban, has_ended);
    unbanning_tell_hosts(run, &key);
}

/* Ends the bans of the subject, and of each IPv6 network to which a host may have widened it. False if there were none. */
static bool unbanning_lift(const struct unbanning *run, const struct subject *subject, struct subject *ret_widest) {
    struct subject wide = *subject;
    bool has_ended = false;
    do {
        if (!unbanning_end(run, &wide)) continue;
        if (!sighting_is_address(&wide)) unbanning_note(run, wide, true);
        *ret_widest = wide;
        has_ended = true;
    } while (unbans_widen(&wide, SIGHTING_IPV6_BITS_MIN));
    unbanning_note(run, *subject, has_ended);
    if (has_ended) unbanning_tell_hosts(run, ret_widest);
    return has_ended;
}

/* What is left. */

static bool unbanning_find_ban(const struct unbanning *run, struct subject *wide) {
    do {
        const struct item_subject name = unbanning_name(run, wide);
        const struct sighted *sighted = sightings_look_up(run->fleet->record, &name);
        const bool is_banned = sighted != NULL ? sighted_until_s(sighted) > run->unban.now_us / 1000000
                                               : unbanning_is_orphan(run, &name);
        if (is_banned && !sighting_is_allowed(run->allowed, wide)) return true;
    } while (unbans_widen(wide, 1));
    return false;
}

static bool unbanning_has_source(const struct unbanning *run, uint64_t index) {
    const struct machine *machine = fleet_machine(run->fleet);
    for (uint32_t i = 0, count = machine_subject(machine, index).reports; i < count; i++) {
        struct machine_report report;
        machine_subject_report(machine, index, i, &report);
        uint64_t end_us =
            machine_end_us(report.told_us, report.marks.until_us, run->request->topic->terms.lifetime_us);
        if (report.member == run->fleet->ports.self && !unbanning_is_of_hosts(run, &report) && report.ratios[0] > 0 &&
            end_us > run->unban.now_us)
            return true;
    }
    return false;
}

static enum unban_rest unbanning_find_listing(const struct unbanning *run, const struct machine_finding *finding,
                                              struct slice *ret_subject) {
    bool is_witness = member_set_has(&finding->witnesses, run->fleet->ports.self);
    for (uint32_t i = 0; is_witness && i < finding->subjects_count; i++) {
        *ret_subject = machine_subject(fleet_machine(run->fleet), finding->subjects[i]).name.text;
        if (unbanning_has_source(run, finding->subjects[i])) return UNBAN_SOURCE;
    }
    if (finding->place != LIST_LISTED || finding->entry.subject.bytes == 0) return UNBAN_FREE;
    *ret_subject = finding->entry.subject;
    return own_ends_is_listed_by_others(run->fleet, finding) ? UNBAN_GROUP : UNBAN_OWN;
}

/* `wide` is room for the answer. */
static enum unban_rest unbanning_find_rest(const struct unbanning *run, const struct subject *subject,
                                           struct subject *wide, struct slice *ret_subject) {
    const struct item_subject name = unbanning_name(run, subject);
    struct machine_finding finding;
    if (!run->unban.is_total || allowlist_covers(run->allowed, subject) ||
        allowlist_covers(&run->objected, subject) ||
        machine_list_find(fleet_machine(run->fleet), &name, &finding) != STATUS_OK)
        return UNBAN_FREE;
    *wide = *subject;
    /* An exception of one of the member's sources frees only from the own list. */
    if (member_set_has(&finding.objectors, run->fleet->ports.self) || !unbanning_find_ban(run, wide))
        return unbanning_find_listing(run, &finding, ret_subject);
    *ret_subject = subject_text(wide);
    return UNBAN_BAN;
}

/* Requests. */

static bool unbanning_may_lift(const struct unbanning *run) {
    struct sighting_host *host = run->unban.host;
    uint64_t now_us = fleet_now(run->fleet).mono_us;
    host->unbans_paid_until_us = num_max_u64(host->unbans_paid_until_us, now_us);
    return !run->request->is_limited || PLANTED_BUG(UNBANS_NOT_LIMITED) ||
           host->unbans_paid_until_us - now_us <= (UNBANS_AT_ONCE - 1) * UINT64_C(1000000) * UNBANS_COST_S;
}

static enum sighting_fate unbanning_take_line(struct unbanning *run, struct slice line, uint64_t number,
                                              fleet_unban_visit *visit, void *context) {
    const struct sighting_terms terms = {.now_us = run->unban.now_us,
                                         .for_s = LIFTS_KEPT_S,
                                         .ipv6_bits = 128,
                                         .filter = &run->fleet->filter,
                                         .ahead_us = run->request->ahead_us};
    struct sighting asked;
    struct subject widest, rest;
    enum sighting_fate fate = sighting_judge(&terms, line, &asked);
    if (fate != SIGHTING_TAKEN) return fate;
    if (!unbanning_may_lift(run)) return SIGHTING_TOO_OFTEN;
    run->unban.seen_us = asked.seen_us;
    struct fleet_unbanned unbanned = {.line = number,
                                      .subject = &asked.subject,
                                      .lifted = unbanning_lift(run, &asked.subject, &widest) ? &widest : NULL};
    if (run->request->is_limited)
        run->unban.host->unbans_paid_until_us +=
            UINT64_C(1000000) * (unbanned.lifted != NULL ? UNBANS_COST_S : UNBANS_IDLE_COST_S);
    unbanned.rest = unbanning_find_rest(run, &asked.subject, &rest, &unbanned.rest_subject);
    unbanned.stands_still = !run->fleet->ports.may_submit(run->fleet->ports.context);
    visit(context, &unbanned);
    return SIGHTING_TAKEN;
}

enum status fleet_unban(struct fleet *fleet, const struct fleet_unbans *unbans, fleet_unban_visit *visit,
                        void *context, struct fleet_receipt *ret_receipt, struct refusal *ret_refusal) {
    if (!fleet_load(fleet)) return STATUS_UNAVAILABLE;
    struct sighting_host *host = sightings_host(fleet->record, unbans->host);
    struct unbanning run = {
        .fleet = fleet,
        .request = unbans,
        .allowed = fleet_allowed(fleet),
        .unban = {.host = host, .is_total = unbans->is_total, .now_us = fleet_now(fleet).wall_us}};
    struct slice rest = unbans->lines, line;
    TRY(fleet_admit(fleet, host, unbans->lines, UNBANS_LINES_MAX, ret_refusal));
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &run.of_hosts);
    own_objections_spell_all(fleet, unbans->topic->name, &run.objected);
    *ret_receipt = (struct fleet_receipt){0};
    for (uint64_t number = 0; sighting_next_line(&rest, &number, &line);)
        fleet_count_line(fleet, host, ret_receipt, number, unbanning_take_line(&run, line, number, visit, context));
    allowlist_free(&run.objected);
    return STATUS_OK;
}

enum status fleet_hear_retraction(struct fleet *fleet, const struct item *item, struct refusal *ret_refusal) {
    const struct machine *machine = fleet_machine(fleet);
    struct item_subject name = item->retract.subject;
    uint64_t index;
    bool is_objection = slice_equal(item->retract.observation, slice_of_text(OBSERVATION_UNBLOCK));
    if (!is_objection && !slice_equal(item->retract.observation, slice_of_text(HOSTS_OBSERVATION))) return STATUS_OK;
    if (machine_find_question(machine, &item->retract.question, &index) == STATUS_OK && machine_is_subject(index))
        name = machine_subject(machine, index).name;
    if (is_objection) return name.topic.bytes > 0 ? own_objections_retract(fleet, &name, ret_refusal) : STATUS_OK;
    if (name.topic.bytes == 0 || !own_objections_is_banned(fleet, &name) || PLANTED_BUG(RETRACTION_NOT_REFUSED))
        return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_CONFLICT,
        "this is a ban by the member's hosts, and they would go on dropping it; lift it with `credimus unban`");
}
