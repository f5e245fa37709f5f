#include "sim/hosts/model.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "machine/topic_reads.h"
#include "sim/hosts/model_state.h"
#include "subject/subject.h"
#include "text/array.h"

/* A member tells hosts of a lift for a day, and clocks step by an hour. */
enum { MODEL_LIFT_TOLD_S = 12 * 3600 };

const char *const model_subjects[MODEL_SUBJECTS] = {
    "198.51.100.1",     "198.51.100.2",    "198.51.100.3",      "198.51.100.17",     "198.51.100.40",
    "198.51.100.200",   "198.51.100.0/28", "198.51.100.0/26",   "198.51.100.32/28",  "203.0.113.4",
    "203.0.113.5",      "203.0.113.6",     "203.0.113.77",      "203.0.113.130",     "203.0.113.255",
    "203.0.113.128/30", "2001:db8:7::/56", "2001:db8:0:1::/64", "2001:db8:0:2::/64", "2001:db8:7:1::/64",
    "2001:db8:0:1::1",  "2001:db8:0:1::2", "2001:db8:0:2::9",   "2001:db8:7:1::9"};

const struct model_row model_rows[MODEL_ROWS_ALL] = {{"198.51.100.1", 0},
                                                     {"198.51.100.2", 1},
                                                     {"198.51.100.3", 2},
                                                     {"198.51.100.17", 3},
                                                     {"198.51.100.40", 4},
                                                     {"198.51.100.200", 5},
                                                     {"198.51.100.0/28", 6},
                                                     {"198.51.100.0/26", 7},
                                                     {"198.51.100.32/28", 8},
                                                     {"203.0.113.4", 9},
                                                     {"203.0.113.5", 10},
                                                     {"203.0.113.6", 11},
                                                     {"203.0.113.77", 12},
                                                     {"203.0.113.130", 13},
                                                     {"203.0.113.255", 14},
                                                     {"203.0.113.128/30", 15},
                                                     {"2001:db8:7::/56", 16},
                                                     {"2001:db8:0:1::1", 20},
                                                     {"2001:DB8:0:1:0:0:0:2", 21},
                                                     {"2001:db8:0:2::9", 22},
                                                     {"2001:db8:7:1::9", 23},
                                                     {"10.0.0.1", -1},
                                                     {"0.0.0.0/0", -1},
                                                     {"Failed password for root", -1},
                                                     {"2001:db8:0:1::/64", 17},
                                                     {"2001:db8:0:2::/64", 18},
                                                     {"2001:db8:7:1::/64", 19}};

/* Subjects themselves, and what lies within them or around them. */
const char *const model_allowable[MODEL_ALLOWABLE] = {"198.51.100.1",    "198.51.100.15",    "198.51.100.32/27",
                                                      "203.0.113.4/31",  "203.0.113.0/25",   "203.0.113.130",
                                                      "2001:db8:0:1::f", "2001:db8:7:1::/64"};

const char *const model_probes[MODEL_PROBES] = {
    "198.51.100.1",    "198.51.100.2",    "198.51.100.3",    "198.51.100.15",   "198.51.100.16",   "198.51.100.17",
    "198.51.100.40",   "198.51.100.47",   "198.51.100.63",   "198.51.100.64",   "198.51.100.200",  "203.0.113.4",
    "203.0.113.5",     "203.0.113.6",     "203.0.113.7",     "203.0.113.77",    "203.0.113.128",   "203.0.113.130",
    "203.0.113.255",   "2001:db8:0:1::1", "2001:db8:0:1::f", "2001:db8:0:2::9", "2001:db8:0:3::1", "2001:db8:7:1::9",
    "2001:db8:7:2::1", "2001:db8:8::1",   "10.0.0.1",        MODEL_BYSTANDER};

uint32_t model_probes_in(const struct ban_model *model, const struct prefix *prefix) {
    uint32_t probes = 0;
    for (uint32_t i = 0; i < MODEL_PROBES; i++)
        if (prefix_contains(prefix, &model->probes[i])) probes |= 1U << i;
    return probes;
}

static void model_keep_list(struct ban_model *model, uint64_t height, struct model_list list) {
    for (; model->lists_count <= height; model->lists_count++) {
        model->lists = array_extended(model->lists, model->lists_count, sizeof *model->lists);
        model->lists[model->lists_count] = (struct model_list){0};
    }
    model->lists[height] = list;
}

struct ban_model *model_new(void) {
    struct ban_model *model = calloc(1, sizeof *model);
    CHECK(model != NULL);
    for (uint32_t i = 0; i < MODEL_PROBES; i++) model->probes[i] = prefix_of(model_probes[i]);
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        model->subjects[i] = prefix_of(model_subjects[i]);
        model->subject_probes[i] = model_probes_in(model, &model->subjects[i]);
    }
    for (uint32_t i = 0; i < MODEL_ALLOWABLE; i++) {
        model->allowable[i] = prefix_of(model_allowable[i]);
        model->allowable_probes[i] = model_probes_in(model, &model->allowable[i]);
    }
    model_keep_list(model, 0, (struct model_list){.is_known = true});
    return model;
}

void model_free(struct ban_model *model) {
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        free(model->members[i].written.bans);
        free(model->members[i].committed.bans);
    }
    free(model->lists);
    free(model->listed.at);
    free(model);
}

void model_add_host(struct ban_model *model, struct model_token token) { model->hosts[model->hosts_count++] = token; }

/* The owner's word. */

/* Each change also deletes the entries that have ended, so a clock that goes back does not revive them. */
void model_allow(struct ban_model *model, uint32_t member, uint32_t entry, uint64_t until_s, uint64_t now_s) {
    uint64_t *ends_s = model->members[member].allowed_until_s;
    for (uint32_t i = 0; i < MODEL_ALLOWABLE; i++)
        if (ends_s[i] <= now_s) ends_s[i] = 0;
    ends_s[entry] = until_s;
}

void model_object(struct ban_model *model, uint32_t number, uint32_t subject, bool stands) {
    struct model_member *member = &model->members[number];
    member->objected = (member->objected & ~(1U << subject)) | (uint32_t)stands << subject;
    member->was_objected |= member->objected;
}

bool model_objects(const struct ban_model *model, uint32_t member, uint32_t subject) {
    return (model->members[member].objected >> subject & 1) != 0;
}

bool model_is_allowed(const struct ban_model *model, uint32_t member, uint32_t subject, uint64_t now_s) {
    for (uint32_t i = 0; i < MODEL_ALLOWABLE; i++)
        if (model->members[member].allowed_until_s[i] > now_s &&
            (prefix_contains(&model->allowable[i], &model->subjects[subject]) ||
             prefix_contains(&model->subjects[subject], &model->allowable[i])))
            return true;
    return false;
}

bool model_has_end_in(const struct ban_model *model, uint32_t member, uint64_t from_s, uint64_t to_s) {
    for (uint32_t i = 0; i < MODEL_SUBJECTS + MODEL_ALLOWABLE; i++) {
        uint64_t end_s = i < MODEL_SUBJECTS ? model_end_of(model, member, i).latest_s
                                            : model->members[member].allowed_until_s[i - MODEL_SUBJECTS];
        if (end_s >= from_s && end_s < to_s) return true;
    }
    return false;
}

/* The group's list. */

static void model_digest_entry(void *context, const struct list_entry *entry) {
    struct hash *digest = context, hash;
    const uint32_t facts[] = {list_entry_place(entry), entry->support, entry->witnesses};
    struct sha256 sha256;
    sha256_begin(&sha256);
    sha256_add(&sha256, facts, sizeof facts);
    sha256_add(&sha256, entry->subject.data, entry->subject.bytes);
    sha256_end(&sha256, &hash);
    for (size_t i = 0; i < HASH_BYTES; i++) digest->bytes[i] ^= hash.bytes[i];
}

struct hash model_digest_of(const struct verified_copy *copy) {
    struct hash digest = {0};
    copy_each(copy, model_digest_entry, &digest);
    return digest;
}

struct model_reading {
    struct ban_model *model;
    struct model_list list;
};

static void model_read_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct model_reading *reading = context;
    struct subject subject;
    (void)id;
    model_digest_entry(&reading->list.digest, entry);
    subject_of(entry->subject, &subject);
    if (subject.kind != SUBJECT_ADDRESS && subject.kind != SUBJECT_NETWORK) return;
    const struct prefix prefix = prefix_of(subject.text);
    bool blocks = list_entry_place(entry) == LIST_LISTED;
    if (blocks) prefixes_add(&reading->model->listed, prefix);
    for (uint32_t i = 0, probes = model_probes_in(reading->model, &prefix); i < MODEL_PROBES; i++) {
        if ((probes >> i & 1) == 0 || prefix.bits <= reading->list.bits[i]) continue;
        reading->list.bits[i] = prefix.bits;
        reading->list.probes = (reading->list.probes & ~(1U << i)) | (uint32_t)blocks << i;
    }
}

uint64_t model_begin_chain(struct ban_model *model) {
    return model->base = num_max_u64(model->base + 1, model->lists_count);
}

void model_note_list(struct ban_model *model, const struct machine *machine) {
    struct model_reading reading = {.model = model, .list.is_known = true};
    if (model_list_at(model, model->base + machine_height(machine)).is_known) return;
    MUST(machine_list_each(machine, slice_of_text(TOPIC_THREATS), model_read_entry, &reading));
    prefixes_settle(&model->listed);
    model_keep_list(model, model->base + machine_height(machine), reading.list);
}

struct model_list model_list_at(const struct ban_model *model, uint64_t height) {
    return height < model->lists_count ? model->lists[height] : (struct model_list){0};
}

/* The formula. */

struct model_terms model_terms_of(const struct ban_model *model, uint32_t number, uint64_t now_s, uint64_t grace_s,
                                  bool is_behind) {
    const struct model_member *member = &model->members[number];
    struct model_terms terms = {.now_s = now_s,
                                .serial = model->serial,
                                .doubts = member->doubts,
                                .returns = member->returns,
                                .directories = member->directories};
    for (uint32_t i = 0; i < MODEL_ALLOWABLE; i++) {
        terms.allowed.must |= (uint32_t)(member->allowed_until_s[i] > now_s) << i;
        terms.allowed.may |= (uint32_t)(member->allowed_until_s[i] > now_s - grace_s) << i;
        terms.allowed_for_good |= (uint32_t)(member->allowed_until_s[i] == MODEL_FOR_GOOD) << i;
    }
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        const struct model_end end = model_end_of(model, number, i);
        const uint64_t lifted_s = member->committed.lifted_s[i];
        bool may_return = is_behind && (member->was_banned >> i & 1) != 0 &&
                          (member->committed.lifts[SIM_HOSTS_MAX][i].sure_us == 0);
        if (end.earliest_s > now_s && !model_is_allowed(model, number, i, now_s - grace_s))
            terms.banned.must |= 1U << i;
        if (may_return || (end.latest_s > now_s - grace_s && !model_is_allowed(model, number, i, now_s)))
            terms.banned.may |= 1U << i;
        if (lifted_s + MODEL_LIFT_TOLD_S > now_s) terms.lifted |= 1U << i;
        if ((terms.lifted & ~member->committed.outvoted) >> i & 1) terms.outranks_s[i] = lifted_s;
    }
    terms.objected = is_behind ? (struct model_range){0, member->was_objected}
                               : (struct model_range){member->objected, member->objected};
    terms.ended = member->was_unbanned | (member->was_banned & ~terms.banned.must);
    return terms;
}

/* What is left of a list without the subjects that have ended. Entries inside those still count. */
static struct model_range model_outrank(const struct ban_model *model, const struct model_list *list, uint64_t date_s,
                                        const struct model_terms *terms) {
    struct model_range left = {list->probes, list->probes};
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++) {
        uint32_t probes = model->subject_probes[i];
        for (uint32_t probe = 0; probe < MODEL_PROBES; probe++)
            if (list->bits[probe] > model->subjects[i].bits) probes &= ~(1U << probe);
        if ((terms->ended >> i & 1) != 0) left.must &= ~probes;
        if (date_s < terms->outranks_s[i]) left.may &= ~probes;
    }
    return left;
}

static uint32_t model_freed(const struct ban_model *model, uint32_t allowed, uint32_t subjects) {
    return model_probes_of(model->allowable_probes, MODEL_ALLOWABLE, allowed) |
           model_probes_of(model->subject_probes, MODEL_SUBJECTS, subjects);
}

struct model_range model_blocked(const struct ban_model *model, uint64_t height, uint64_t date_s,
                                 const struct model_terms *terms, const struct model_kept *kept,
                                 uint32_t host_allowed) {
    const struct model_list list = model_list_at(model, height);
    const struct model_range group = model_outrank(model, &list, date_s, terms);
    uint32_t must = group.must | model_probes_of(model->subject_probes, MODEL_SUBJECTS, terms->banned.must);
    uint32_t may = group.may | model_probes_of(model->subject_probes, MODEL_SUBJECTS, terms->banned.may);
    must &= ~model_freed(model, host_allowed | terms->allowed.may | kept->allowed.may,
                         terms->objected.may | kept->objected.may | kept->lifted.may);
    may &= ~model_freed(model, host_allowed | terms->allowed.must | kept->allowed.must,
                        terms->objected.must | kept->objected.must | kept->lifted.must);
    return (struct model_range){must, may};
}

bool model_was_said(const struct ban_model *model, uint32_t member, const struct prefix *piece) {
    for (uint32_t i = 0; i < MODEL_SUBJECTS; i++)
        if ((model->members[member].was_banned >> i & 1) != 0 && prefix_contains(&model->subjects[i], piece))
            return true;
    return prefixes_cover(&model->listed, piece) == PREFIX_WITHIN;
}
