#include "sightings/fleet_blocking.h"

#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"

/* Whether the subject's ban has ended since the state's time. */
static bool fleet_blocking_has_ended(const struct fleet_blocking *blocking, struct slice text) {
    const struct override_set *ends = &blocking->own->overrides.sets[OVERRIDE_ENDED];
    struct override_set one = {0};
    struct subject subject;
    if (ends->count == 0) return false;
    subject_of(text, &subject);
    override_set_add_subject(&one, &subject, ALLOW_EXACT, 0);
    const struct override *end = one.count > 0 ? override_set_same(ends, one.at) : NULL;
    override_set_free(&one);
    return end != NULL && end->time_s > machine_time_us(fleet_machine(blocking->fleet)) / 1000000;
}

static bool fleet_blocking_entry(void *context, enum blocking_list list, struct slice subject,
                                 struct list_entry *ret_entry) {
    const struct fleet_blocking *blocking = context;
    const struct machine *machine = fleet_machine(blocking->fleet);
    struct question_id id;
    uint64_t index;
    if (blocking->own == NULL) return false;
    if (list == BLOCKING_OWN) return own_list_entry(blocking->own->list, subject, ret_entry);
    bool is_found =
        machine_subject_id(machine, &(struct item_subject){blocking->topic.name, subject}, &id) == STATUS_OK &&
        machine_find_question(machine, &id, &index) == STATUS_OK && machine_is_subject(index) &&
        machine_subject_entry(machine, index, ret_entry);
    if (!fleet_blocking_has_ended(blocking, subject)) return is_found;
    *ret_entry = (struct list_entry){
        .subject = subject, .is_free = true, .below = is_found ? ret_entry->below : (struct list_below){0}};
    return true;
}

/* The owner's word. */

static void fleet_blocking_name_entry(const struct allow_entry *entry, struct blocking_sparing *sparing) {
    static const char *const origins[ALLOW_ORIGINS] = {[ALLOW_FROM_FILE] = "from its files",
                                                       [ALLOW_FROM_OWNER] = "added by hand",
                                                       [ALLOW_FROM_NAME] = "a host name",
                                                       [ALLOW_FROM_URL] = "a provider's ranges",
                                                       [ALLOW_FROM_DECLARED] = "declared by the host ",
                                                       [ALLOW_FROM_HOST] = "the host ",
                                                       [ALLOW_FROM_PARTNER] = "the partner "};
    if (entry->origin != ALLOW_FROM_FILE)
        allow_entry_set_words(sparing->entry, sizeof sparing->entry, allow_entry_label(entry));
    (void)snprintf(sparing->origin, sizeof sparing->origin, "%s%s",
                   allow_entry_is_well_known(entry) ? "a well-known service" : origins[entry->origin],
                   entry->origin >= ALLOW_FROM_DECLARED ? entry->holder : "");
    if (entry->origin <= ALLOW_FROM_DECLARED) sparing->until_us = entry->until_s * 1000000;
}

static enum blocking_sparer fleet_blocking_spare(void *context, const struct subject *subject,
                                                 struct blocking_sparing *ret_reason) {
    const struct fleet_blocking *blocking = context;
    struct fleet *fleet = blocking->fleet;
    if (allowlist_covers(&fleet->allowed.list, subject)) {
        const struct allow_entry *entry = ret_reason != NULL ? own_allowlist_find(&fleet->allowed, subject) : NULL;
        if (entry != NULL) fleet_blocking_name_entry(entry, ret_reason);
        return SPARED_BY_ALLOW;
    }
    if (!allowlist_covers(&blocking->objected, subject)) return SPARED_BY_NOTHING;
    const struct override *objection =
        ret_reason != NULL ? override_set_find(&blocking->own->overrides.sets[OVERRIDE_OBJECTED], subject) : NULL;
    if (objection != NULL) {
        char room[PREFIX_TEXT_BYTES];
        (void)snprintf(ret_reason->entry, sizeof ret_reason->entry, "%s", override_text(objection, room));
        ret_reason->until_us = objection->time_s * 1000000;
    }
    return SPARED_BY_OBJECTION;
}

/* Bans. */

_Static_assert((size_t)SIGHTING_JAIL_BYTES_MAX < BLOCKING_JAIL_BYTES, "a ban has room for its jail");

bool fleet_blocking_ban(const struct fleet_blocking *blocking, const struct sighted *sighted, uint32_t i,
                        struct blocking_ban *ret_ban) {
    const struct sighting_view seen = sighted_at(sighted, i);
    const struct slice subject = sighted_name(sighted).text;
    if (seen.until_s * 1000000 <= blocking->now_us) return false;
    *ret_ban = (struct blocking_ban){
        .since_us = seen.since_s * 1000000, .until_us = seen.until_s * 1000000, .step = seen.step};
    memcpy(ret_ban->subject, subject.data, subject.bytes);
    memcpy(ret_ban->host, seen.host->name, strlen(seen.host->name));
    memcpy(ret_ban->jail, seen.jail, strlen(seen.jail));
    return true;
}

static const struct sighted *fleet_blocking_sighted(const struct fleet_blocking *blocking, struct slice subject) {
    return sightings_look_up(blocking->fleet->record, &(struct item_subject){blocking->topic.name, subject});
}

static void fleet_blocking_bans(void *context, struct slice subject, struct blocking *answer) {
    const struct sighted *sighted = fleet_blocking_sighted(context, subject);
    struct blocking_ban ban;
    for (uint32_t i = 0; sighted != NULL && i < sighted_count(sighted); i++)
        if (fleet_blocking_ban(context, sighted, i, &ban)) blocking_add_ban(answer, &ban);
}

/* Reports. */

/* When each member's last report against a subject ends; 0 if it has none. This member's bans are kept apart. */
struct report_ends {
    uint64_t of_members_us[MEMBERS_MAX];
    uint64_t of_bans_us;
};

static void fleet_blocking_read_ends(const struct fleet_blocking *blocking, uint64_t index, bool is_cover,
                                     struct report_ends *ends) {
    const struct machine *machine = fleet_machine(blocking->fleet);
    const struct machine_subject subject = machine_subject(machine, index);
    const struct sighted *sighted = fleet_blocking_sighted(blocking, subject.name.text);
    struct cover_key key;
    struct hash tag;
    bool is_name_above = is_cover && cover_key_of(subject.name.text, &key) == COVER_NAME;
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &tag);
    for (uint32_t i = 0; i < subject.reports; i++) {
        struct machine_report report;
        machine_subject_report(machine, index, i, &report);
        uint64_t end_us = machine_end_us(report.told_us, report.marks.until_us, blocking->topic.terms.lifetime_us);
        if (report.ratios[0] <= 0 || (is_name_above && report.marks.reach == REACH_ITSELF)) continue;
        bool is_ban = sighted != NULL && report.member == blocking->fleet->ports.self &&
                      memcmp(report.tag, tag.bytes, sizeof report.tag) == 0;
        uint64_t *last_us = is_ban ? &ends->of_bans_us : &ends->of_members_us[report.member];
        *last_us = num_max_u64(*last_us, end_us);
    }
}

/* An entry lasts while it has enough witnesses. */
static uint64_t fleet_blocking_group_end(const struct machine_finding *finding, const struct report_ends *ends) {
    uint64_t end_us = 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        uint32_t lasting = 0;
        if (!member_set_has(&finding->witnesses, m)) continue;
        for (uint32_t other = 0; other < MEMBERS_MAX; other++)
            lasting +=
                member_set_has(&finding->witnesses, other) && ends->of_members_us[other] >= ends->of_members_us[m];
        if (lasting >= finding->wanted) end_us = num_max_u64(end_us, ends->of_members_us[m]);
    }
    return finding->wanted > 0 ? end_us : 0;
}

static void fleet_blocking_detail(void *context, enum blocking_list list, const struct subject *subject,
                                  struct blocking_listing *listing) {
    const struct fleet_blocking *blocking = context;
    const struct fleet *fleet = blocking->fleet;
    const struct machine *machine = fleet_machine(fleet);
    const struct item_subject name = {blocking->topic.name, blocking->view.has_covers[list]
                                                                ? subject_text(subject)
                                                                : slice_of_text(listing->entry)};
    struct machine_finding finding;
    struct report_ends ends = {0};
    MUST(machine_list_find(machine, &name, &finding));
    for (uint32_t i = 0; i < finding.subjects_count; i++)
        fleet_blocking_read_ends(blocking, finding.subjects[i],
                                 !slice_equal(machine_subject(machine, finding.subjects[i]).name.text, name.text),
                                 &ends);
    uint64_t *own_us = &ends.of_members_us[fleet->ports.self];
    if (list == BLOCKING_OWN) {
        const struct sighted *sighted = fleet_blocking_sighted(blocking, slice_of_text(listing->entry));
        listing->outlasts_bans = *own_us > blocking->now_us;
        listing->until_us = num_max_u64(*own_us, sighted != NULL ? sighted_until_s(sighted) * 1000000 : 0);
        return;
    }
    uint32_t others = member_set_count(&finding.witnesses) -
                      (*own_us == 0 && member_set_has(&finding.witnesses, fleet->ports.self));
    listing->outlasts_bans = others >= finding.wanted;
    *own_us = num_max_u64(*own_us, ends.of_bans_us);
    uint64_t end_us = fleet_blocking_group_end(&finding, &ends);
    listing->until_us = end_us > blocking->now_us ? end_us : 0;
}

void fleet_blocking_open(struct fleet_blocking *blocking, struct fleet *fleet, const struct record_topic *topic,
                         struct own_topic *own) {
    bool has_covers = record_topic_has_covers(topic);
    const struct blocking_view view = {.context = blocking,
                                       .filter = &fleet->filter,
                                       .has_covers = {has_covers, has_covers},
                                       .entry = fleet_blocking_entry,
                                       .spare = fleet_blocking_spare,
                                       .bans = fleet_blocking_bans,
                                       .detail = fleet_blocking_detail};
    *blocking = (struct fleet_blocking){
        .view = view, .fleet = fleet, .topic = *topic, .own = own, .now_us = fleet_now(fleet).wall_us};
    if (own != NULL) override_set_spell(&own->overrides.sets[OVERRIDE_OBJECTED], &blocking->objected);
    allowlist_settle(&blocking->objected);
}

void fleet_blocking_close(struct fleet_blocking *blocking) { allowlist_free(&blocking->objected); }
