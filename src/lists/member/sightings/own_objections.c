#include "sightings/own_objections.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/finding.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "base/rules.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "machine/topic_reads.h"
#include "sightings/fleet.h"
#include "text/array.h"
#include "wire/field.h"
#include "wire/line.h"

#define OBJECTIONS_FIRST_LINE "credimus-unblocks/1"
#define OBJECTIONS_GUESS_LINE "guess"

enum {
    OBJECTIONS_FILE_BYTES_MAX = (OWN_OBJECTIONS_PENDING_MAX + 1) * (TOPIC_NAME_BYTES_MAX + SUBJECT_BYTES_MAX + 64),
    /* Whoever has said it submits it too, with its reason, and gets this long for that. */
    OBJECTIONS_GRACE_MS = 10000,
    OBJECTIONS_RETRY_MS = 600000,
    /* An address and its network were objected to by one command if their times are this close. The address follows the network. */
    OBJECTIONS_PAIRED_S = 60,
    OBJECTIONS_PARTNER_MS = 500,
};
/* Keeps a time in microseconds from overflowing. */
#define OBJECTIONS_TIME_S_MAX (REPORT_UNTIL_MAX_US / 1000000)

static struct item_subject own_objection_name(const struct own_objection *objection) {
    return (struct item_subject){slice_of_text(objection->topic), slice_of_text(objection->subject)};
}

static struct own_objection *own_objection_new(const struct item_subject *name) {
    struct own_objection *objection = calloc(1, sizeof *objection + name->text.bytes + 1);
    CHECK(objection != NULL && name->topic.bytes <= TOPIC_NAME_BYTES_MAX);
    memcpy(objection->topic, name->topic.data, name->topic.bytes);
    memcpy(objection->subject, name->text.data, name->text.bytes);
    return objection;
}

/* The table. */

static int own_objections_order(struct slice a, struct slice b) {
    int order = memcmp(a.data, b.data, num_min_size(a.bytes, b.bytes));
    return order != 0 ? order : (a.bytes > b.bytes) - (a.bytes < b.bytes);
}

/* Returns whether it is there, or would be inserted there. */
static bool own_objections_seek(const struct own_objections *all, const struct item_subject *name, size_t *ret_at) {
    *ret_at = 0;
    for (size_t end = all->count; *ret_at < end;) {
        size_t middle = *ret_at + (end - *ret_at) / 2;
        const struct item_subject there = own_objection_name(all->at[middle]);
        int order = own_objections_order(there.topic, name->topic);
        if (order == 0) order = own_objections_order(there.text, name->text);
        if (order == 0) *ret_at = middle;
        if (order == 0) return true;
        if (order < 0)
            *ret_at = middle + 1;
        else
            end = middle;
    }
    return false;
}

static struct own_objection *own_objections_place(struct own_objections *all, const struct item_subject *name) {
    size_t at;
    if (own_objections_seek(all, name, &at)) return all->at[at];
    all->at = (struct own_objection **)array_extended((void *)all->at, all->count, sizeof *all->at);
    memmove((void *)(all->at + at + 1), (const void *)(all->at + at), (all->count++ - at) * sizeof *all->at);
    return all->at[at] = own_objection_new(name);
}

static void own_objections_note_change(struct fleet *fleet, const struct own_objection *objection) {
    const struct item_subject name = own_objection_name(objection);
    fleet->objections.changes++;
    fleet->objections.soonest_s = 0;
    own_lists_touch(&fleet->own, &name);
}

void own_objections_free(struct own_objections *objections) {
    for (size_t i = 0; i < objections->count; i++) free(objections->at[i]);
    free((void *)objections->at);
}

/* The file. */

void own_objection_put(const struct own_objection *objection, struct text *text) {
    text_format(text, "%s\t%" PRIu64 "\t%" PRIu64 "\t%s\t%s\n", objection->topic, objection->wanted.since_s,
                objection->wanted.until_s, reach_names[objection->wanted.reach], objection->subject);
}

/* Unlike scan_until, it trims nothing. */
static struct slice own_objection_take_field(struct slice *line) {
    const uint8_t *tab = line->bytes > 0 ? memchr(line->data, '\t', line->bytes) : NULL;
    if (tab == NULL) return slice_of_text("");
    const struct slice field = slice_of(line->data, (size_t)(tab - line->data));
    *line = slice_of(tab + 1, line->bytes - field.bytes - 1);
    return field;
}

struct own_objection *own_objection_read(struct slice line) {
    struct objection_terms terms = {0};
    const struct slice topic = own_objection_take_field(&line), since = own_objection_take_field(&line),
                       until = own_objection_take_field(&line);
    const struct slice reach = own_objection_take_field(&line);
    while (terms.reach < REACHES && !slice_equal(reach, slice_of_text(reach_names[terms.reach]))) terms.reach++;
    if (!topic_name_valid(topic) || line_decimal(since, &terms.since_s) != STATUS_OK ||
        line_decimal(until, &terms.until_s) != STATUS_OK || terms.reach == REACHES ||
        num_max_u64(terms.since_s, terms.until_s) > OBJECTIONS_TIME_S_MAX ||
        !field_text_valid(line, SUBJECT_BYTES_MAX))
        return NULL;
    struct own_objection *objection = own_objection_new(&(struct item_subject){topic, line});
    objection->wanted = terms;
    objection->earliest_us = terms.since_s * 1000000;
    objection->is_pending = objection->awaits_lane = true;
    return objection;
}

static bool own_objections_take_file(struct own_objections *all, struct slice rest) {
    struct slice line;
    if (line_take(&rest, &line) != STATUS_OK || !slice_equal(line, slice_of_text(OBJECTIONS_FIRST_LINE)))
        return false;
    bool is_sound = true;
    struct own_objection *above = NULL;
    while (line_take(&rest, &line) == STATUS_OK) {
        if (above != NULL && slice_equal(line, slice_of_text(OBJECTIONS_GUESS_LINE))) {
            above->is_guess = true;
            continue;
        }
        above = NULL;
        struct own_objection *read = own_objection_read(line);
        is_sound &= read != NULL;
        if (read == NULL) continue;
        const struct item_subject name = own_objection_name(read);
        above = own_objections_place(all, &name);
        *above = *read;
        free(read);
    }
    return is_sound && rest.bytes == 0;
}

static void own_objections_load(struct fleet *fleet) {
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    size_t bytes = 0;
    if (fleet->objections.is_loaded) return;
    fleet->objections.is_loaded = true;
    if (fleet->directory == NULL ||
        config_path(fleet->directory, OWN_OBJECTIONS_FILE, path, sizeof path) != STATUS_OK)
        return;
    uint8_t *data = malloc(OBJECTIONS_FILE_BYTES_MAX);
    CHECK(data != NULL);
    enum status status = file_read(path, false, data, OBJECTIONS_FILE_BYTES_MAX, &bytes, &detail);
    if (status != STATUS_NOT_FOUND &&
        (status != STATUS_OK || !own_objections_take_file(&fleet->objections, slice_of(data, bytes))))
        node_log(
            LOG_ERROR,
            "%s can't be read in full, so an objection that the group does not have yet may be lost (see: credimus objections)",
            path);
    free(data);
}

static enum status own_objections_store(const struct fleet *fleet, struct refusal *ret_refusal) {
    const struct own_objections *all = &fleet->objections;
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    struct text text = {0};
    size_t pending = 0;
    enum status status = STATUS_OK;
    text_put_text(&text, OBJECTIONS_FIRST_LINE "\n");
    for (size_t i = 0; i < all->count; i++) {
        if (!all->at[i]->is_pending) continue;
        pending++;
        own_objection_put(all->at[i], &text);
        if (all->at[i]->is_guess) text_put_text(&text, OBJECTIONS_GUESS_LINE "\n");
    }
    CHECK(!text.failed);
    if (pending > OWN_OBJECTIONS_PENDING_MAX) {
        status = refusal_say(ret_refusal, STATUS_TOO_MANY,
                             "%d objections are waiting for the group already; `credimus allow` needs no group",
                             OWN_OBJECTIONS_PENDING_MAX);
    } else if (fleet->directory != NULL && !PLANTED_BUG(PENDING_OBJECTION_NOT_STORED)) {
        MUST(config_path(fleet->directory, OWN_OBJECTIONS_FILE, path, sizeof path));
        if (file_replace(path, 0600, slice_of(text.data, text.bytes), &detail) != STATUS_OK)
            status =
                refusal_say(ret_refusal, STATUS_IO, "this member can't write its file \"" OWN_OBJECTIONS_FILE "\"");
    }
    text_free(&text);
    return status;
}

static void own_objections_store_or_log(const struct fleet *fleet) {
    struct refusal refusal;
    if (own_objections_store(fleet, &refusal) != STATUS_OK) node_log(LOG_ERROR, "%s", refusal.detail);
}

/* The state. */

/* All zeros: the state has none. */
struct stated_objection {
    struct objection_terms terms;
    uint64_t told_us;
};

static struct stated_objection own_objections_stated(const struct fleet *fleet, uint64_t index,
                                                     const struct hash *tag) {
    const struct machine *machine = fleet_machine(fleet);
    const struct machine_subject subject = machine_subject(machine, index);
    struct machine_report report;
    struct machine_topic topic;
    for (uint32_t i = 0; i < subject.reports; i++) {
        machine_subject_report(machine, index, i, &report);
        if (report.member > fleet->ports.self) break;
        if (report.member < fleet->ports.self || memcmp(report.tag, tag->bytes, OBSERVATION_TAG_BYTES) != 0) continue;
        if (machine_find_topic(machine, subject.name.topic, &topic) != STATUS_OK ||
            !topic_is_list(&topic.record.terms) || report.ratios[0] >= 0)
            break;
        uint64_t end_us =
            machine_end_us(report.told_us, report.marks.until_us, own_objections_lifetime_us(&topic.record));
        uint64_t until_s = num_min_u64(end_us / 1000000, OBJECTIONS_TIME_S_MAX);
        return (struct stated_objection){{report.told_us / 1000000, until_s, report.marks.reach}, report.told_us};
    }
    return (struct stated_objection){0};
}

uint64_t own_objections_lifetime_us(const struct record_topic *topic) {
    return topic->terms.lifetime_us > 0 ? topic->terms.lifetime_us : QUESTION_DURATION_MAX_US;
}

static void objection_terms_widen(struct objection_terms *terms, const struct objection_terms *other) {
    if (terms->reach != other->reach) terms->reach = REACH_AND_BELOW;
    if (other->until_s > terms->until_s)
        *terms = (struct objection_terms){other->since_s, other->until_s, terms->reach};
}

static void own_objections_hear(struct fleet *fleet, const struct item_subject *name, struct stated_objection heard) {
    const struct objection_terms stated = heard.terms;
    size_t at;
    if (stated.until_s == 0 && !own_objections_seek(&fleet->objections, name, &at)) return;
    struct own_objection *objection = own_objections_place(&fleet->objections, name);
    const struct objection_terms was = objection->stated;
    /* A new report in the state may be newer than the one that was sent. */
    if (heard.told_us > objection->told_us && objection->sent.until_s > 0)
        objection_terms_widen(&objection->sent, &stated);
    objection->stated = stated;
    objection->told_us = heard.told_us;
    if (was.until_s != stated.until_s || was.reach != stated.reach) own_objections_note_change(fleet, objection);
}

static bool own_objections_hear_row(void *context, uint64_t index) {
    struct fleet *fleet = context;
    const struct machine_subject subject = machine_subject(fleet_machine(fleet), index);
    own_objections_hear(fleet, &subject.name, own_objections_stated(fleet, index, &fleet->objections.tag));
    return true;
}

/* The report that the state has now is no substitute for the pending word: it ends sooner, and a returned withdrawal may end it
 * at once. Nor is one from before `said_us`, which a member that is behind has yet to see. */
static void own_objection_await_report(struct own_objection *objection, uint64_t said_us) {
    objection->earliest_us = num_max_u64(said_us, objection->told_us + 1);
}

/* Also after a snapshot, which brings no events. */
static void own_objections_follow(struct fleet *fleet) {
    struct own_objections *all = &fleet->objections;
    own_objections_load(fleet);
    if (all->follows_state && all->height == machine_height(fleet_machine(fleet))) return;
    const bool is_first = !all->follows_state;
    all->follows_state = true;
    all->height = machine_height(fleet_machine(fleet));
    all->changes++;
    all->soonest_s = 0;
    sha256_of(slice_of_text(OBSERVATION_UNBLOCK), &all->tag);
    for (size_t i = 0; i < all->count; i++) {
        all->at[i]->stated = (struct objection_terms){0};
        all->at[i]->told_us = 0;
    }
    machine_subjects_each(fleet_machine(fleet), NULL, own_objections_hear_row, fleet);
    /* The file does not say which report came before a word, so in doubt the word is submitted again. */
    for (size_t i = 0; is_first && i < all->count; i++) {
        own_objection_await_report(all->at[i], all->at[i]->earliest_us);
        all->at[i]->doubts_terms = all->at[i]->is_pending;
    }
}

static bool objection_terms_have_ended(const struct objection_terms *terms, uint64_t now_s) {
    return terms->until_s > 0 && terms->until_s <= now_s;
}

/* Ends come by the member's clock, since a halted group ends nothing. A pending word then becomes a withdrawal, but
 * a guess gives way to the state, which may get a longer objection. */
static void own_objections_sweep(struct fleet *fleet) {
    struct own_objections *all = &fleet->objections;
    uint64_t now_s = fleet_now(fleet).wall_us / 1000000, soonest_s = UINT64_MAX;
    size_t kept = 0;
    bool must_store = false;
    if (now_s < all->soonest_s) return;
    for (size_t i = 0; i < all->count; i++) {
        struct own_objection *objection = all->at[i];
        if (objection->is_pending && objection->is_guess && objection_terms_have_ended(&objection->wanted, now_s)) {
            objection->is_pending = objection->doubts_terms = false;
            own_objections_note_change(fleet, objection);
            must_store = true;
        }
        struct objection_terms *terms = objection->is_pending ? &objection->wanted : &objection->stated;
        if (objection_terms_have_ended(terms, now_s)) {
            *terms = (struct objection_terms){0};
            own_objections_note_change(fleet, objection);
        }
        if (terms->until_s > 0) soonest_s = num_min_u64(soonest_s, terms->until_s);
        if (objection->is_pending || terms->until_s > 0 || objection->sent.until_s > now_s)
            all->at[kept++] = objection;
        else
            free(objection);
    }
    all->count = kept;
    all->soonest_s = soonest_s;
    if (must_store) own_objections_store_or_log(fleet);
}

/* Questions. */

const struct own_objections *own_objections_all(struct fleet *fleet) {
    own_objections_follow(fleet);
    own_objections_sweep(fleet);
    return &fleet->objections;
}

const struct own_objection *own_objections_find(const struct own_objections *all,
                                                const struct item_subject *subject) {
    size_t at;
    return own_objections_seek(all, subject, &at) ? all->at[at] : NULL;
}

void own_objection_spell(const struct own_objection *objection, struct override_set *set) {
    const struct objection_terms *terms = own_objection_terms(objection);
    struct subject subject, other = {.kind = SUBJECT_URL};
    struct writer writer = writer_of(other.text, sizeof other.text - 1);
    subject_of(slice_of_text(objection->subject), &subject);
    if (terms->until_s == 0 || strcmp(subject.text, objection->subject) != 0) return;
    if (subject.kind == SUBJECT_DOMAIN && terms->reach == REACH_ONLY_BELOW) {
        other.kind = SUBJECT_DOMAIN;
        writer_put_text(&writer, "*.");
        writer_put_text(&writer, subject.text);
    } else {
        override_set_add_subject(set, &subject, terms->reach == REACH_AND_BELOW ? ALLOW_BELOW : ALLOW_EXACT,
                                 terms->until_s);
        if (!cover_twin(subject_text(&subject), &writer)) return;
    }
    other.bytes = (uint32_t)writer.bytes;
    override_set_add_subject(set, &other, ALLOW_MATCHING, terms->until_s);
}

void own_objections_spell_all(struct fleet *fleet, struct slice topic, struct allowlist *list) {
    const struct own_objections *all = own_objections_all(fleet);
    struct override_set set = {0};
    for (size_t i = 0; i < all->count; i++)
        if (slice_equal(slice_of_text(all->at[i]->topic), topic)) own_objection_spell(all->at[i], &set);
    override_set_spell(&set, list);
    override_set_free(&set);
    allowlist_settle(list);
}

static bool own_objections_stands(struct fleet *fleet, const struct item_subject *name) {
    const struct own_objection *objection = own_objections_find(own_objections_all(fleet), name);
    return objection != NULL && own_objection_terms(objection)->until_s > 0;
}

bool own_objections_is_banned(struct fleet *fleet, const struct item_subject *name) {
    const struct sighted *sighted = fleet_load(fleet) ? sightings_look_up(fleet->record, name) : NULL;
    return sighted != NULL && sighted_until_s(sighted) > fleet_now(fleet).wall_us / 1000000;
}

static bool own_objections_is_listed(const struct fleet *fleet, const struct item_subject *name) {
    struct machine_finding finding;
    return machine_list_find(fleet_machine(fleet), name, &finding) == STATUS_OK && finding.place != LIST_ABSENT &&
           slice_equal(finding.entry.subject, name->text);
}

/* Whether both stand, and the first is an IPv6 address that was objected to together with the second. */
static bool own_objections_are_paired(const struct own_objection *address, const struct own_objection *network) {
    struct prefix inner, outer;
    if (address == NULL || network == NULL || strcmp(address->topic, network->topic) != 0) return false;
    const struct objection_terms *a = own_objection_terms(address), *b = own_objection_terms(network);
    return a->until_s > 0 && b->until_s > 0 && a->since_s <= b->since_s + OBJECTIONS_PAIRED_S &&
           b->since_s <= a->since_s + OBJECTIONS_PAIRED_S && override_read_network(address->subject, &inner) &&
           override_read_network(network->subject, &outer) && inner.bits == 128 && outer.bits < 128 &&
           outer.bits >= SIGHTING_IPV6_BITS_MIN && prefix_contains(&outer, &inner);
}

void own_objections_widen(struct fleet *fleet, struct slice topic, bool undoes, struct subject *subject) {
    enum { USUAL_BITS = 64 };
    char text[PREFIX_TEXT_BYTES];
    if (subject->kind != SUBJECT_ADDRESS || strchr(subject->text, ':') == NULL) return;
    const struct item_subject asked = {topic, subject_text(subject)};
    bool needs_pair = undoes && own_objections_stands(fleet, &asked);
    for (struct prefix network = prefix_of(subject->text); network.bits-- > SIGHTING_IPV6_BITS_MIN;) {
        network.bytes[network.bits / 8] &= (uint8_t) ~(0x80U >> network.bits % 8);
        prefix_text(&network, text);
        const struct item_subject name = {topic, slice_of_text(text)};
        bool is_blocked = !undoes && (own_objections_is_banned(fleet, &name) ||
                                      (network.bits == USUAL_BITS && own_objections_is_listed(fleet, &name)));
        if (!is_blocked && !own_objections_stands(fleet, &name)) continue;
        if (needs_pair && !own_objections_are_paired(own_objections_find(&fleet->objections, &asked),
                                                     own_objections_find(&fleet->objections, &name)))
            continue;
        subject_of(name.text, subject);
        return;
    }
}

/* The owner's word. */

/* A member that has lost track of its lane has yet to see some of its own earlier reports, and no clock tells them from a new one. */
static void own_objections_mind_lane(struct fleet *fleet, struct replica_status *ret_status) {
    replica_status(fleet_replica(fleet), ret_status);
    fleet->objections.lacks_past |= ret_status->is_asking || ret_status->lane_closed;
}

/* Only the owner's own word is also submitted by somebody else. */
enum word_origin { WORD_OF_OWNER, WORD_FOR_PARTNER, WORD_GUESSED };

static enum status own_objections_want(struct fleet *fleet, const struct item_subject *subject,
                                       const struct objection_terms *terms, enum word_origin origin,
                                       struct refusal *ret_refusal) {
    struct replica_status replica;
    own_objections_follow(fleet);
    own_objections_mind_lane(fleet, &replica);
    struct own_objection *objection = own_objections_place(&fleet->objections, subject);
    const struct objection_terms was = objection->wanted;
    bool was_pending = objection->is_pending, was_guess = objection->is_guess;
    objection->wanted = terms != NULL ? *terms : (struct objection_terms){0};
    objection->is_pending = true;
    objection->is_guess = origin == WORD_GUESSED;
    enum status status = own_objections_store(fleet, ret_refusal);
    own_objections_note_change(fleet, objection);
    if (status != STATUS_OK) {
        objection->wanted = was;
        objection->is_pending = was_pending;
        objection->is_guess = was_guess;
        return status;
    }
    objection->sent = (struct objection_terms){0};
    objection->awaits_lane = was_pending;
    bool may_be_on_its_way = was_pending && was.until_s > 0;
    own_objection_await_report(objection, may_be_on_its_way ? objection->earliest_us : fleet_now(fleet).wall_us);
    objection->submit_ms =
        fleet_now(fleet).mono_us / 1000 + (origin == WORD_OF_OWNER ? OBJECTIONS_GRACE_MS : OBJECTIONS_PARTNER_MS);
    return STATUS_OK;
}

enum status own_objections_say(struct fleet *fleet, const struct item_subject *subject,
                               const struct objection_terms *terms, struct refusal *ret_refusal) {
    return own_objections_want(fleet, subject, terms, WORD_OF_OWNER, ret_refusal);
}

enum status own_objections_say_partner(struct fleet *fleet, const struct item_subject *wide,
                                       const struct subject *asked, const struct objection_terms *terms,
                                       struct refusal *ret_refusal) {
    const struct own_objections *all = own_objections_all(fleet);
    const struct own_objection *network = own_objections_find(all, wide);
    if (terms != NULL && !slice_equal(wide->text, subject_text(asked)))
        return own_objections_want(fleet, &(struct item_subject){wide->topic, subject_text(asked)}, terms,
                                   WORD_FOR_PARTNER, ret_refusal);
    for (size_t i = 0; terms == NULL && i < all->count; i++) {
        const struct item_subject name = own_objection_name(all->at[i]);
        if (own_objections_are_paired(all->at[i], network))
            TRY(own_objections_want(fleet, &name, NULL, WORD_FOR_PARTNER, ret_refusal));
    }
    return STATUS_OK;
}

static bool own_objections_was_undone(struct fleet *fleet, const struct item_subject *name) {
    struct subject subject;
    subject_of(name->text, &subject);
    own_memory_look(fleet);
    return override_set_find(&fleet->memory.sets[OVERRIDE_UNDONE], &subject) != NULL;
}

/* Meanwhile, a word that is queued but not pending would be taken for one from an old copy of the queue. */
static bool own_objections_is_recovering(struct fleet *fleet) {
    struct replica_status replica;
    replica_status(fleet_replica(fleet), &replica);
    return replica.is_asking || replica.lane_closed || fleet->objections.doubts_queue;
}

/* What that report would state if it were executed now. All zeros if it is no objection. */
static struct objection_terms own_objections_terms_of(struct fleet *fleet, const struct item_tell *tell) {
    struct machine_topic topic;
    if (!slice_equal(tell->observation, slice_of_text(OBSERVATION_UNBLOCK)) ||
        machine_find_topic(fleet_machine(fleet), tell->subject.topic, &topic) != STATUS_OK)
        return (struct objection_terms){0};
    uint64_t now_us = fleet_now(fleet).wall_us;
    uint64_t end_us = machine_end_us(now_us, tell->marks.until_us, own_objections_lifetime_us(&topic.record));
    return (struct objection_terms){now_us / 1000000, end_us / 1000000, tell->marks.reach};
}

static bool own_objections_would_doubt(struct fleet *fleet, const struct item_subject *name, uint64_t until_s) {
    if (!own_objections_stands(fleet, name)) return own_objections_was_undone(fleet, name);
    const struct own_objection *known = own_objections_find(&fleet->objections, name);
    /* A pending word's end would overrule it. That word's own report comes within the grace. */
    const uint64_t end_s = known->wanted.until_s, grace_s = OBJECTIONS_GRACE_MS / 1000;
    if (known->is_pending && (end_s + grace_s < until_s || until_s + grace_s < end_s)) return true;
    return own_objections_is_recovering(fleet) || known->doubts_terms;
}

/* The last known word: the one that counts now, or with `minds_sent` an objection that is on its way. */
static struct objection_terms own_objections_last(struct fleet *fleet, const struct item_subject *name,
                                                  bool minds_sent) {
    const struct own_objection *known = own_objections_find(own_objections_all(fleet), name);
    if (known == NULL) return (struct objection_terms){0};
    return minds_sent && known->sent.until_s > 0 ? known->sent : *own_objection_terms(known);
}

static void own_objections_note_sent(struct fleet *fleet, const struct item_subject *name,
                                     struct objection_terms terms) {
    (void)own_objections_all(fleet);
    struct own_objection *objection = own_objections_place(&fleet->objections, name);
    if (!objection->is_pending) objection->sent = terms;
}

void own_objections_hear_tell(struct fleet *fleet, const struct item_tell *tell) {
    struct refusal refusal;
    const struct objection_terms terms = own_objections_terms_of(fleet, tell);
    if (terms.until_s == 0) return;
    own_objections_note_sent(fleet, &tell->subject, terms);
    if (!own_objections_would_doubt(fleet, &tell->subject, terms.until_s)) return;
    if (own_objections_say(fleet, &tell->subject, &terms, &refusal) != STATUS_OK)
        node_log(LOG_ERROR, "%s", refusal.detail);
}

enum status own_objections_retract(struct fleet *fleet, const struct item_subject *subject,
                                   struct refusal *ret_refusal) {
    if (own_objections_is_recovering(fleet) && own_objections_stands(fleet, subject))
        return own_objections_say(fleet, subject, NULL, ret_refusal);
    own_objections_load(fleet);
    const struct own_objection *objection = own_objections_find(&fleet->objections, subject);
    if (objection == NULL || !objection->is_pending || objection->wanted.until_s == 0) return STATUS_OK;
    return own_objections_say(fleet, subject, NULL, ret_refusal);
}

/* Events. */

/* Whether both are objections, and the first leaves out names or time that the second frees. */
static bool objection_terms_fall_short(const struct objection_terms *these, const struct objection_terms *those) {
    if (these->until_s == 0 || those->until_s == 0) return false;
    return (these->reach != those->reach && these->reach != REACH_AND_BELOW) || these->until_s < those->until_s;
}

/* An old word that a peer has returned is executed after the owner's last one, which then has to be said again. */
static void own_objections_await_moved(struct fleet *fleet, const struct item *item) {
    const struct item_subject *name = item_subject_of(item);
    size_t at;
    if (name == NULL || !own_objections_seek(&fleet->objections, name, &at)) return;
    struct own_objection *objection = fleet->objections.at[at];
    objection->awaits_lane = true;
    objection->doubts_terms = objection->is_pending;
    objection->submit_ms = num_min_u64(objection->submit_ms, fleet_now(fleet).mono_us / 1000 + OBJECTIONS_GRACE_MS);
}

static bool own_objections_is_word(const struct item *item) {
    return item_subject_of(item) != NULL &&
           slice_equal(item->kind == ITEM_TELL ? item->tell.observation : item->retract.observation,
                       slice_of_text(OBSERVATION_UNBLOCK));
}

/* A recovery brings back a word that may be old. If none is pending, the `last` known one is said again behind it. Of two
 * objections either may be the newer, so all that they free is kept, also by a pending guess.
 * One is withdrawn only if the member remembers an undo. */
static void own_objections_overrule(struct fleet *fleet, const struct item *word, struct objection_terms last) {
    const struct item_subject *name = item_subject_of(word);
    const struct own_objection *known = own_objections_find(own_objections_all(fleet), name);
    const bool objects = word->kind == ITEM_TELL;
    struct refusal refusal;
    const bool is_pending = known != NULL && known->is_pending;
    if (is_pending && !known->is_guess) return;
    const struct objection_terms back = objects ? own_objections_terms_of(fleet, &word->tell) : last;
    const bool reverses = objects != (last.until_s > 0) && (!objects || own_objections_was_undone(fleet, name));
    if (is_pending ? objection_terms_fall_short(&last, &back) : objection_terms_fall_short(&back, &last))
        objection_terms_widen(&last, &back);
    else if (is_pending || !reverses)
        return;
    if (own_objections_want(fleet, name, &last, WORD_GUESSED, &refusal) != STATUS_OK)
        node_log(LOG_ERROR, "%s", refusal.detail);
}

/* An old copy of the ledger may queue a word that was sent long ago. */
static void own_objections_overrule_queued(void *context, struct replica_place place, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct item item;
    (void)place;
    if (item_take(&reader, &item, NULL) != STATUS_OK || !own_objections_is_word(&item)) return;
    const struct item_subject *name = item_subject_of(&item);
    const bool minds_sent = item.kind == ITEM_TELL && !own_objections_was_undone(context, name);
    own_objections_overrule(context, &item, own_objections_last(context, name, minds_sent));
    own_objections_await_moved(context, &item);
}

/* The replica drops a returned withdrawal that is old, but may let an old objection pass. What moves in a closed lane is the queue,
 * which is judged when it leaves. */
static void own_objections_overrule_moved(struct fleet *fleet, const struct item *item) {
    struct replica_status replica;
    if (item->kind != ITEM_TELL || !own_objections_is_word(item)) return;
    replica_status(fleet_replica(fleet), &replica);
    if (replica.lane_closed) return;
    const struct objection_terms last = own_objections_last(fleet, &item->tell.subject, true);
    own_objections_note_sent(fleet, &item->tell.subject, own_objections_terms_of(fleet, &item->tell));
    if (last.until_s > 0) own_objections_overrule(fleet, item, last);
}

void own_objections_on_event(struct fleet *fleet, const struct replica_event *event) {
    struct own_objections *all = &fleet->objections;
    uint64_t index;
    all->doubts_queue |= event->kind == EVENT_LANE;
    if (event->kind == EVENT_QUEUE_LEAVES && all->doubts_queue) {
        all->doubts_queue = false;
        replica_each_waiting(fleet_replica(fleet), own_objections_overrule_queued, fleet);
    }
    if (event->kind == EVENT_ITEM_MOVED && event->status == STATUS_OK) {
        own_objections_overrule_moved(fleet, event->moved->item);
        if (all->follows_state) own_objections_await_moved(fleet, event->moved->item);
    }
    if (!all->follows_state) return;
    if (event->kind == EVENT_EXECUTED && event->height == all->height + 1) all->height++;
    if (event->kind != EVENT_BELIEF || event->change->belief->topic.bytes == 0) return;
    const struct record_belief *belief = event->change->belief;
    bool is_there = machine_find_question(fleet_machine(fleet), &belief->question, &index) == STATUS_OK &&
                    machine_is_subject(index);
    own_objections_hear(fleet, &(struct item_subject){belief->topic, belief->about.subject},
                        is_there ? own_objections_stated(fleet, index, &all->tag) : (struct stated_objection){0});
}

/* Work. */

static bool own_objection_is_stated(const struct own_objection *objection) {
    const struct objection_terms *wanted = &objection->wanted, *stated = &objection->stated;
    if (wanted->until_s == 0 || stated->until_s == 0) return wanted->until_s == stated->until_s;
    if (objection->doubts_terms && objection_terms_fall_short(stated, wanted)) return false;
    if (objection->told_us < objection->earliest_us) return false;
    return wanted->reach == stated->reach || stated->since_s >= wanted->since_s;
}

/* Only an end that the owner chose is named. One that the member's clock gave could be over already. */
static struct report_marks own_objection_marks(const struct objection_terms *terms,
                                               const struct record_topic *topic) {
    const bool ends_early = terms->until_s < terms->since_s + own_objections_lifetime_us(topic) / 1000000;
    return (struct report_marks){
        .reach = terms->reach, .is_by_hand = true, .until_us = ends_early ? terms->until_s * 1000000 : 0};
}

static bool own_objections_submit(struct fleet *fleet, const struct own_objection *objection) {
    const struct item_subject name = own_objection_name(objection);
    const struct slice observation = slice_of_text(OBSERVATION_UNBLOCK);
    struct item item = {.kind = objection->wanted.until_s > 0 ? ITEM_TELL : ITEM_RETRACT};
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct machine_topic topic;
    struct question_id id;
    uint64_t seq;
    if (machine_find_topic(fleet_machine(fleet), name.topic, &topic) != STATUS_OK ||
        machine_subject_id(fleet_machine(fleet), &name, &id) != STATUS_OK)
        return false;
    if (item.kind == ITEM_RETRACT) {
        item.retract.question = id;
        item.retract.subject = name;
        item.retract.observation = observation;
    } else {
        uint32_t hypotheses = topic.record.terms.hypotheses_count;
        item.tell = (struct item_tell){.question = id,
                                       .subject = name,
                                       .observation = observation,
                                       .loglik_count = hypotheses == 2 ? 1 : hypotheses,
                                       .loglik = {-ITEM_LIMIT_QUANTA}};
        if (replica_roster(fleet_replica(fleet))->rules >= RULES_WITNESSES)
            item.tell.marks = own_objection_marks(&objection->wanted, &topic.record);
    }
    if (item_valid(&item) != STATUS_OK) return false;
    item_put(&writer, &item);
    const struct hashed_item hashed = {&item, writer_slice(&writer), fleet->objections.tag, 0};
    return fleet->ports.submit(fleet->ports.context, fleet_now(fleet), &hashed, &seq) == STATUS_OK;
}

/* A member that catches up passes through states with objections that are gone by now, also those of its place's last holder. */
static bool own_objections_state_is_current(struct fleet *fleet, const struct replica_status *status) {
    return status->is_member && !status->is_asking && !status->lane_closed &&
           fleet->ports.may_submit(fleet->ports.context);
}

void own_objections_work(struct fleet *fleet) {
    struct own_objections *all = &fleet->objections;
    uint64_t now_ms = fleet_now(fleet).mono_us / 1000, submitted = 0;
    struct replica_status status;
    bool must_store = false;
    own_objections_load(fleet);
    replica_status(fleet_replica(fleet), &status);
    all->doubts_queue = status.lane_closed || (all->doubts_queue && status.waiting > 0);
    if (all->count == 0) return;
    (void)own_objections_all(fleet);
    own_objections_mind_lane(fleet, &status);
    if (!own_objections_state_is_current(fleet, &status)) return;
    for (size_t i = 0; all->lacks_past && i < all->count; i++)
        own_objection_await_report(all->at[i], all->at[i]->earliest_us);
    all->lacks_past = false;
    /* The state then shows all that this member has said. */
    bool is_idle = status.outstanding + status.waiting + status.abandoned == 0;
    for (size_t i = 0; i < all->count; i++) {
        struct own_objection *objection = all->at[i];
        if (is_idle && objection->sent.until_s > 0) {
            objection->sent = (struct objection_terms){0};
            all->soonest_s = 0; /* the sweep may now drop it */
        }
        if (!objection->is_pending) continue;
        if (objection->is_guess && objection_terms_fall_short(&objection->wanted, &objection->stated)) {
            objection_terms_widen(&objection->wanted, &objection->stated);
            own_objections_note_change(fleet, objection);
            must_store = true;
        }
        if (own_objection_is_stated(objection) && (is_idle || !(objection->awaits_lane || all->doubts_queue))) {
            objection->is_pending = objection->doubts_terms = false;
            own_objections_note_change(fleet, objection);
            must_store = true;
        } else if (is_idle && now_ms >= objection->submit_ms && !PLANTED_BUG(OBJECTION_NOT_SUBMITTED)) {
            objection->doubts_terms = false;
            objection->submit_ms = now_ms + OBJECTIONS_RETRY_MS;
            /* The clock may have been set back since it was said. */
            own_objection_await_report(objection, num_min_u64(objection->earliest_us, fleet_now(fleet).wall_us));
            submitted += own_objections_submit(fleet, objection);
        }
    }
    if (submitted > 0) fleet->ports.submitted(fleet->ports.context, submitted);
    if (must_store) own_objections_store_or_log(fleet);
}
