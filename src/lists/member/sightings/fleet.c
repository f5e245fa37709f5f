#include "sightings/fleet.h"

#include <stdlib.h>

#include "base/beat.h"
#include "base/num.h"
#include "base/planted_bug.h"

enum {
    /* A token's lines. A request counts as some lines at least, since it may cost a sync. */
    HOSTS_LINES_A_SECOND = 2000,
    HOSTS_LINES_AT_ONCE = 2 * SIGHTINGS_LINES_MAX,
    HOSTS_REQUEST_LINES_MIN = 20,
    HOSTS_LINE_US = 1000000 / HOSTS_LINES_A_SECOND,
};

struct replica *fleet_replica(const struct fleet *fleet) {
    return fleet->ports.replica(fleet->ports.context);
}

const struct machine *fleet_machine(const struct fleet *fleet) { return replica_machine(fleet_replica(fleet)); }

struct replica_time fleet_now(const struct fleet *fleet) {
    return fleet->ports.now(fleet->ports.context);
}

/* What the lane still holds from before the start may be a correction. */
void fleet_open(struct fleet *fleet, const struct fleet_ports *ports, struct sightings *record,
                const char *directory) {
    *fleet =
        (struct fleet){.ports = *ports, .record = record, .directory = directory != NULL ? strdup(directory) : NULL};
    fleet->awaited_seq = replica_kept(fleet_replica(fleet)).seq;
    benefit_open(&fleet->benefit, fleet->directory);
}

void fleet_close(struct fleet *fleet) {
    own_lists_free(&fleet->own);
    own_objections_free(&fleet->objections);
    own_memory_free(&fleet->memory);
    own_allowlist_free(&fleet->allowed);
    benefit_close(&fleet->benefit);
    filter_free(&fleet->filter);
    free(fleet->directory);
}

bool fleet_load(struct fleet *fleet) { return sightings_load(fleet->record, fleet_now(fleet).wall_us / 1000000); }

const struct allowlist *fleet_allowed(struct fleet *fleet) {
    return fleet_load(fleet)
               ? own_allowlist_look(&fleet->allowed, fleet->directory, fleet_now(fleet).wall_us / 1000000)
               : NULL;
}

/* Sightings. */

/* One host fills half of the member's own share at most, and all together a third of the common room. */
static struct sightings_room hosts_room(const struct fleet *fleet, const struct token_bounds *bounds) {
    struct machine_room room = machine_room(fleet_machine(fleet), fleet->ports.self);
    return (struct sightings_room){.of_host = num_min_u64(room.share / 2, room.budget / 32),
                                   .of_all = room.budget / 4,
                                   .area = bounds->area > 0 ? bounds->area : TOKEN_AREA_DEFAULT};
}

enum status fleet_admit(const struct fleet *fleet, struct sighting_host *host, struct slice lines, int lines_max,
                        struct refusal *ret_refusal) {
    struct slice line;
    uint64_t count = 0, number = 0, now_us = fleet_now(fleet).mono_us;
    bool is_small = lines.bytes <= SIGHTINGS_BYTES_MAX;
    while (is_small && sighting_next_line(&lines, &number, &line)) is_small = ++count <= (uint64_t)lines_max;
    if (!is_small)
        return refusal_say(ret_refusal, STATUS_TOO_LARGE,
                           "a request has at most %d sightings and 1 MiB; none was taken", lines_max);
    uint64_t paid_us =
        num_max_u64(host->paid_until_us, now_us) + num_max_u64(count, HOSTS_REQUEST_LINES_MIN) * HOSTS_LINE_US;
    if (paid_us - now_us > (uint64_t)HOSTS_LINES_AT_ONCE * HOSTS_LINE_US)
        return refusal_say(ret_refusal, STATUS_TOO_OFTEN,
                           "a token may send %d sightings at once, and then %d a second; none was taken",
                           HOSTS_LINES_AT_ONCE, HOSTS_LINES_A_SECOND);
    host->paid_until_us = paid_us;
    return STATUS_OK;
}

bool fleet_has_overstepped(const struct fleet *fleet, const struct sighting_host *host) {
    return host->overstep_s > 0 && fleet_now(fleet).wall_us / 1000000 < host->overstep_s + HOSTS_OVERSTEP_NAMED_S;
}

const struct sighting_host *fleet_find_overstep(const struct fleet *fleet, uint32_t *ret_count) {
    const struct sighting_host *last = NULL;
    *ret_count = 0;
    for (const struct sighting_host *host = sightings_hosts(fleet->record); host != NULL; host = host->next) {
        if (!fleet_has_overstepped(fleet, host)) continue;
        if (last == NULL || host->overstep_s > last->overstep_s) last = host;
        ++*ret_count;
    }
    return last;
}

struct fleet_fullness fleet_find_fullest(const struct fleet *fleet) {
    const struct sightings_room room = hosts_room(fleet, &(struct token_bounds){0});
    struct fleet_fullness fullest = {NULL, 100 * sightings_bytes(fleet->record) / num_max_u64(room.of_all, 1)};
    for (const struct sighting_host *host = sightings_hosts(fleet->record); host != NULL; host = host->next) {
        uint64_t percent = 100 * host->held_bytes / num_max_u64(room.of_host, 1);
        if (percent > fullest.percent) fullest = (struct fleet_fullness){host->name, percent};
    }
    return fullest;
}

void fleet_count_line(const struct fleet *fleet, struct sighting_host *host, struct fleet_receipt *receipt,
                      uint64_t line, enum sighting_fate fate) {
    receipt->fates[fate]++;
    if (fate == SIGHTING_TAKEN) return;
    host->refused[fate]++;
    if (receipt->refused++ < HOSTS_REFUSALS_NAMED)
        receipt->refusals[receipt->refused - 1] = (struct fleet_refusal){line, fate};
    if (fate != SIGHTING_NO_ROOM && fate != SIGHTING_KIND && fate != SIGHTING_AREA && fate != SIGHTING_TOO_OFTEN)
        return;
    host->overstep = fate;
    host->overstep_s = fleet_now(fleet).wall_us / 1000000;
}

/* An unban of one address also voids a ban that would have been widened beyond its /64. */
static bool hosts_line_is_lifted(const struct fleet *fleet, const struct sighting_host *host, struct slice topic,
                                 struct sighting_terms terms, struct slice line, const struct sighting *seen) {
    struct sighting narrow;
    if (fleet_is_lifted(fleet, host, topic, seen)) return true;
    if (terms.ipv6_bits >= SIGHTING_IPV6_BITS_DEFAULT) return false;
    terms.ipv6_bits = SIGHTING_IPV6_BITS_DEFAULT;
    return sighting_judge(&terms, line, &narrow) == SIGHTING_TAKEN && fleet_is_lifted(fleet, host, topic, &narrow);
}

static bool hosts_is_banned(const struct fleet *fleet, const struct sightings_ban *ban) {
    const struct sighted *sighted = sightings_look_up(fleet->record, &ban->subject);
    return sighted != NULL && sighted_until_s(sighted) > ban->now_s;
}

static enum sighting_fate hosts_take_line(struct fleet *fleet, struct sighting_host *host,
                                          const struct fleet_report *report, const struct sighting_terms *terms,
                                          struct sightings_room room, struct slice line) {
    struct sighting seen;
    enum sighting_fate fate = sighting_judge(terms, line, &seen);
    if (fate != SIGHTING_TAKEN) return fate;
    if (report->bounds.only_addresses && !sighting_is_address(&seen.subject)) return SIGHTING_KIND;
    if (hosts_line_is_lifted(fleet, host, report->topic->name, *terms, line, &seen)) return SIGHTING_LIFTED;
    const struct sightings_ban ban = {.subject = {report->topic->name, subject_text(&seen.subject)},
                                      .jail = seen.jail,
                                      .address = seen.address,
                                      .seen_us = seen.seen_us,
                                      .now_s = terms->now_us / 1000000,
                                      .for_s = terms->for_s,
                                      .is_auto = report->is_auto};
    bool was_banned = hosts_is_banned(fleet, &ban);
    fate = sightings_add(fleet->record, host, &ban, room);
    if (fate != SIGHTING_TAKEN) return fate;
    own_lists_touch(&fleet->own, &ban.subject);
    if (!was_banned && hosts_is_banned(fleet, &ban))
        benefit_add_ban(&fleet->benefit, fleet_machine(fleet), fleet->ports.self, &ban);
    return fate;
}

static void hosts_take_lines(struct fleet *fleet, struct sighting_host *host, const struct fleet_report *report,
                             const struct sighting_terms *terms, struct fleet_receipt *receipt) {
    const struct sightings_room room = hosts_room(fleet, &report->bounds);
    struct slice rest = report->lines, line;
    for (uint64_t number = 0; sighting_next_line(&rest, &number, &line);)
        fleet_count_line(fleet, host, receipt, number, hosts_take_line(fleet, host, report, terms, room, line));
    bool is_test = receipt->fates[SIGHTING_TAKEN] == 1 && sighting_is_test(report->lines);
    if (!is_test && (receipt->refused == 0 || receipt->fates[SIGHTING_TAKEN] > 0))
        sightings_note_success(fleet->record, host, terms->now_us / 1000000);
}

static uint64_t hosts_granted_s(const struct fleet_report *report) {
    uint64_t lifetime_us = report->topic->terms.lifetime_us;
    uint64_t for_s = num_min_u64(report->for_s, (lifetime_us > 0 ? lifetime_us : QUESTION_DURATION_MAX_US) / 1000000);
    return report->bounds.for_s > 0 ? num_min_u64(for_s, report->bounds.for_s) : for_s;
}

enum status fleet_take(struct fleet *fleet, const struct fleet_report *report, struct fleet_receipt *ret_receipt,
                       struct refusal *ret_refusal) {
    bool is_too_wide = report->bounds.only_addresses && report->ipv6_bits < SIGHTING_IPV6_BITS_DEFAULT;
    const struct sighting_terms terms = {.now_us = fleet_now(fleet).wall_us,
                                         .for_s = hosts_granted_s(report),
                                         .ipv6_bits = is_too_wide ? SIGHTING_IPV6_BITS_DEFAULT : report->ipv6_bits,
                                         .has_jails = report->has_jails,
                                         .ahead_us = report->ahead_us,
                                         .filter = &fleet->filter,
                                         .allowed = fleet_allowed(fleet)};
    if (terms.allowed == NULL) return STATUS_UNAVAILABLE;
    struct sighting_host *host = sightings_host(fleet->record, report->host);
    TRY(fleet_admit(fleet, host, report->lines, SIGHTINGS_LINES_MAX, ret_refusal));
    *ret_receipt = (struct fleet_receipt){.for_s = terms.for_s};
    hosts_take_lines(fleet, host, report, &terms, ret_receipt);
    return STATUS_OK;
}

uint64_t fleet_take_back(struct fleet *fleet, const char *host) {
    own_lists_review(&fleet->own);
    return sightings_take_back(fleet->record, host);
}

void fleet_redate(struct fleet *fleet, const struct clock_move *move) {
    if (llabs(move->by_us) < 1000000 || !sightings_load(fleet->record, move->to_us / 1000000)) return;
    sightings_redate(fleet->record, move->from_us, move->to_us, move->by_us);
    own_lists_review(&fleet->own);
}

/* Work. */

/* A peer can return a correction long after the record has changed its mind, and has forgotten the subject. */
static void hosts_review_moved(struct fleet *fleet, const struct item *item) {
    const struct item_subject *name = item_subject_of(item);
    if (name == NULL) return;
    const struct slice observation = item->kind == ITEM_TELL ? item->tell.observation : item->retract.observation;
    if (!slice_equal(observation, slice_of_text(HOSTS_OBSERVATION)) || !fleet_load(fleet)) return;
    sightings_disown(fleet->record, NULL, name);
    fleet->awaits_moved = true;
}

/* A renewed lane is past every old seq before the corrections that it has moved are executed. */
void fleet_on_event(struct fleet *fleet, const struct replica_event *event) {
    bool has_moved =
        event->kind == EVENT_QUEUE_MOVED || (event->kind == EVENT_ITEM_MOVED && event->status == STATUS_OK);
    if (has_moved) fleet->awaited_seq = num_max_u64(fleet->awaited_seq, event->to_seq);
    if (has_moved && event->kind == EVENT_ITEM_MOVED) hosts_review_moved(fleet, event->moved->item);
    own_objections_on_event(fleet, event);
    own_lists_on_event(fleet, event);
}

bool fleet_is_due(const struct fleet *fleet) {
    return fleet->own.is_touched || sightings_due_count(fleet->record) + sightings_awaited_count(fleet->record) > 0;
}

/* Without the record, hosts still get the overrides, and the bans that the group's state has. */
uint64_t fleet_work(struct fleet *fleet) {
    const struct replica_time now = fleet_now(fleet);
    bool is_usable = fleet_load(fleet);
    const struct allowlist *allowed = own_allowlist_look(&fleet->allowed, fleet->directory, now.wall_us / 1000000);
    if (is_usable && fleet->is_unusable) own_lists_review(&fleet->own);
    fleet->is_unusable = !is_usable;
    if (fleet->allowed.has_changed) {
        own_lists_on_allowed(&fleet->own);
        if (!PLANTED_BUG(LOADED_SIGHTINGS_NOT_COMPARED)) sightings_review_all(fleet->record);
        fleet->allowed.has_changed = false;
    }
    if (beat_has_passed(fleet->swept_ms, now.mono_us / 1000, HOSTS_TICK_MS)) {
        fleet->swept_ms = now.mono_us / 1000;
        sightings_sweep(fleet->record, now.wall_us / 1000000);
    }
    benefit_save_if_due(&fleet->benefit, now.mono_us / 1000);
    own_objections_work(fleet);
    uint64_t wait_ms = num_min_u64(own_lists_work(fleet, allowed), beat_wait(now.mono_us / 1000, HOSTS_TICK_MS));
    return num_min_u64(wait_ms, hosts_tell(fleet, allowed));
}
