#include "sightings/own_ends.h"

#include "base/num.h"
#include "base/planted_bug.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"

enum {
    /* The lead of an end whose report is still to be retracted, since any list may have that. */
    ENDS_FAR_S = 86400,
    /* A host's list has expired by then, unless its owner has chosen otherwise. */
    ENDS_KEPT_S = 8 * 86400,
    /* Of bans that have run out. Lifts have their own bound, and are never crowded out. */
    ENDS_OVER_MAX = 32768,
    /* Certificates follow their blocks sooner. */
    ENDS_LAG_MS = 2000,
    /* Within this a member notices that the list stands still. */
    ENDS_WATCH_S = 15,
};

void own_ends_note(struct own_topic *topic, const struct subject *subject, uint64_t now_s, bool is_lift) {
    struct override_set *set = is_lift ? &topic->ends.lifted : &topic->ends.over;
    if (is_lift || set->count < ENDS_OVER_MAX) override_set_add_subject(set, subject, ALLOW_EXACT, now_s);
}

void own_ends_note_ban(struct own_topic *topic, struct slice text) {
    const struct override_set *told = &topic->overrides.sets[OVERRIDE_ENDED];
    struct override_set end = {0};
    struct subject subject;
    if (told->count == 0 || PLANTED_BUG(END_OUTLIVES_NEW_BAN)) return;
    subject_of(text, &subject);
    override_set_add_subject(&end, &subject, ALLOW_EXACT, 0);
    topic->ends.is_overtaken |= end.count > 0 && override_set_same(told, end.at) != NULL;
    override_set_free(&end);
}

void own_ends_free(struct own_ends *ends) {
    override_set_free(&ends->lifted);
    override_set_free(&ends->over);
}

bool own_ends_is_listed_by_others(const struct fleet *fleet, const struct machine_finding *finding) {
    return finding->place == LIST_LISTED && (!member_set_has(&finding->witnesses, fleet->ports.self) ||
                                             member_set_count(&finding->witnesses) > finding->wanted);
}

struct ends_round {
    struct fleet *fleet;
    struct own_topic *topic;
    uint64_t now_s, state_s;
    bool is_running;
    struct override_set next;
};

struct ends_standing {
    bool is_banned, is_reported, is_listed, is_listed_by_others;
};

static struct ends_standing ends_look(const struct ends_round *round, const struct override *end) {
    char room[PREFIX_TEXT_BYTES];
    const struct item_subject name = {slice_of_text(round->topic->name), slice_of_text(override_text(end, room))};
    struct machine_finding finding;
    bool is_found = machine_list_find(fleet_machine(round->fleet), &name, &finding) == STATUS_OK;
    return (struct ends_standing){own_objections_is_banned(round->fleet, &name),
                                  hosts_are_reporting(round->fleet, &name), is_found && finding.place == LIST_LISTED,
                                  is_found && own_ends_is_listed_by_others(round->fleet, &finding)};
}

static void ends_judge(struct ends_round *round, const struct override *end) {
    const struct ends_standing standing = ends_look(round, end);
    uint64_t base_s = num_max_u64(round->now_s, round->state_s), time_s = end->time_s;
    if (standing.is_banned || (standing.is_listed_by_others && round->is_running)) return;
    if (standing.is_reported && time_s < base_s + ENDS_FAR_S / 2) time_s = base_s + ENDS_FAR_S;
    if (!standing.is_reported && time_s > base_s + OWN_ENDS_LEAD_S) time_s = base_s + OWN_ENDS_LEAD_S;
    override_set_add_copy(&round->next, end, time_s);
}

/* One that is older than the state concerns only hosts that lag. */
static void ends_review_told(struct ends_round *round, bool has_news) {
    const struct override_set *told = &round->topic->overrides.sets[OVERRIDE_ENDED];
    for (size_t i = 0; i < told->count; i++) {
        const struct override *end = &told->at[i];
        if (round->topic->ends.is_overtaken && ends_look(round, end).is_banned) continue;
        if (has_news && end->time_s + OWN_ENDS_LEAD_S >= round->topic->ends.state_s)
            ends_judge(round, end);
        else if (end->time_s + ENDS_KEPT_S >= round->state_s)
            override_set_add_copy(&round->next, end, end->time_s);
    }
}

static void ends_review_over(struct ends_round *round, bool lags) {
    struct override_set over = round->topic->ends.over, *left = &round->topic->ends.over;
    *left = (struct override_set){0};
    override_set_settle(&over);
    for (size_t i = 0; i < over.count; i++) {
        const struct ends_standing standing = ends_look(round, &over.at[i]);
        uint64_t time_s = standing.is_reported ? round->now_s : over.at[i].time_s;
        bool is_stuck = lags || (!round->is_running && standing.is_listed);
        if (standing.is_banned || standing.is_listed_by_others) continue;
        if (is_stuck && round->next.count < ENDS_OVER_MAX)
            override_set_add_copy(&round->next, &over.at[i],
                                  round->now_s + (standing.is_reported ? ENDS_FAR_S : OWN_ENDS_LEAD_S));
        else if (round->is_running && time_s + ENDS_WATCH_S > round->now_s)
            override_set_add_copy(left, &over.at[i], time_s);
    }
    override_set_free(&over);
}

static void ends_review_lifted(struct ends_round *round) {
    struct own_ends *ends = &round->topic->ends;
    struct subject subject;
    for (const struct lift *lift = ends->has_begun ? NULL : sightings_newest_lift(round->fleet->record);
         lift != NULL && lift->time_us / 1000000 + ENDS_KEPT_S >= round->state_s; lift = lift->older) {
        subject_of(lift->subject, &subject);
        if (lift->is_total && !lift->is_overtaken && strcmp(lift->topic, round->topic->name) == 0)
            own_ends_note(round->topic, &subject, lift->time_us / 1000000, true);
    }
    ends->has_begun |= !round->fleet->is_unusable;
    for (size_t i = 0; i < ends->lifted.count; i++) {
        ends->lifted.at[i].time_s += OWN_ENDS_LEAD_S;
        ends_judge(round, &ends->lifted.at[i]);
    }
    override_set_free(&ends->lifted);
}

/* Whether blocks are executed, but no longer certified. */
static bool ends_watch_certificates(const struct fleet *fleet, struct own_ends *ends) {
    struct replica_status status;
    uint64_t now_ms = fleet_now(fleet).mono_us / 1000;
    replica_status(fleet_replica(fleet), &status);
    if (status.certified_height != ends->certified_height || status.certified_height >= ends->height)
        ends->certified_ms = now_ms;
    ends->certified_height = status.certified_height;
    return ends->certified_ms > 0 && now_ms >= ends->certified_ms + ENDS_LAG_MS;
}

bool own_ends_renew(struct fleet *fleet, struct own_topic *topic, struct override_set *ret_next) {
    struct own_ends *ends = &topic->ends;
    const struct machine *machine = fleet_machine(fleet);
    uint64_t now_s = fleet_now(fleet).wall_us / 1000000;
    if (ends->now_s == now_s && ends->lifted.count == 0 && !ends->is_overtaken) return false;
    struct ends_round round = {fleet, topic, now_s, machine_time_us(machine) / 1000000,
                               .is_running = fleet->ports.may_submit(fleet->ports.context)};
    bool has_news = ends->height != machine_height(machine) || ends->was_running != round.is_running;
    bool lags = ends_watch_certificates(fleet, ends);
    ends_review_told(&round, has_news);
    ends_review_over(&round, lags);
    ends_review_lifted(&round);
    ends->height = machine_height(machine);
    ends->was_running = round.is_running;
    ends->state_s = round.state_s;
    ends->now_s = now_s;
    ends->is_overtaken = false;
    *ret_next = round.next;
    return true;
}
