/* What owners do at their member and on their hosts. This file stands in for the commands `allow`, `unblock` and `retract`, and for
 * their routes. The allow list and the pending objections are real files, in a temporary directory for each member. */
#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#include "api/finding.h"
#include "base/check.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "machine/topic_reads.h"
#include "sim/hosts/state.h"

enum { OWNER_ALLOWS_MIN_S = 3, OWNER_ALLOWS_MAX_S = 30 };

static struct prng *owner_prng(const struct sim_host *host) { return &host->sim->hosts->prng; }

static struct sim_member *owner_body(const struct sim_host *host) { return &host->sim->members[host->member]; }

/* The directory. */

void sim_owner_remove_directory(struct sim_fleet *place) {
    DIR *directory = place->directory != NULL ? opendir(place->directory) : NULL;
    if (directory == NULL) return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
        if (entry->d_name[0] != '.') (void)unlinkat(dirfd(directory), entry->d_name, 0);
    (void)closedir(directory);
    (void)rmdir(place->directory);
    free(place->directory);
    place->directory = NULL;
}

/* A directory in memory is preferred, since nothing here needs a real sync. */
void sim_owner_make_directory(struct sim_fleet *place) {
    const char *const parents[] = {getenv("TMPDIR"), "/dev/shm", "/tmp"};
    char path[CONFIG_PATH_BYTES];
    sim_owner_remove_directory(place);
    for (size_t i = 0; i < sizeof parents / sizeof *parents && place->directory == NULL; i++) {
        if (parents[i] == NULL) continue;
        (void)snprintf(path, sizeof path, "%s/credimus-sim-XXXXXX", parents[i]);
        if (mkdtemp(path) != NULL) place->directory = strdup(path);
    }
    CHECK(place->directory != NULL);
}

/* The member's allow list. */

/* The member looks at once. Whether it could tell two changes within one tick of the real clock must not decide a run. */
static void owner_show_allowed(struct sim_member *body) {
    struct sim_fleet *place = sim_fleet_of(body);
    if (place == NULL) return;
    (void)fleet_allowed(&place->fleet);
    sim_fleet_wake(body, SIM_TURN_US);
}

static bool owner_is_entry(const struct allow_entry *entry, const void *text) {
    return strcmp(entry->text, text) == 0;
}

/* What only hosts have kept is withdrawn half of the time, and else repeated. */
static bool owner_ends_kept(const struct sim_host *host, struct model_range kept, uint32_t row) {
    return (kept.may >> row & 1) != 0 && prng_chance(owner_prng(host), 1, 2);
}

static void owner_withdraw_entry(struct sim_host *host, uint32_t entry) {
    struct sim *sim = host->sim;
    struct config_detail detail;
    struct allowlist covers = {0};
    allowlist_keep_network(&covers, prefix_of(model_allowable[entry]), ALLOW_KIND(SUBJECT_ADDRESS));
    allowlist_settle(&covers);
    MUST(own_memory_remove(sim->hosts->fleets[host->member].directory, &covers, sim_fleet_now_s(sim, host->member),
                           &detail));
    allowlist_free(&covers);
    model_remove_entry(sim->hosts->model, host->member, entry);
}

static void owner_allow(struct sim_host *host) {
    struct sim *sim = host->sim;
    const char *directory = sim->hosts->fleets[host->member].directory;
    uint32_t drawn = (uint32_t)prng_below(owner_prng(host), MODEL_ALLOWABLE);
    uint64_t now_s = sim_fleet_now_s(sim, host->member), until_s = 0;
    char trouble[ALLOW_TROUBLE_BYTES];
    struct config_detail detail;
    struct allow_book book;
    if (allow_book_load(directory, ALLOW_BOOK_ENTRIES, false, &book, trouble) != STATUS_OK) {
        sim_violation(sim, "the allow list is lost", "at member %u: %s", host->member, trouble);
        return;
    }
    allow_book_drop_ended(&book, now_s);
    if (allow_book_drop(&book, owner_is_entry, model_allowable[drawn]) > 0 ||
        owner_ends_kept(host, host->kept.allowed, drawn)) {
        owner_withdraw_entry(host, drawn);
    } else {
        struct allow_entry *entry = allow_book_add(&book, ALLOW_FROM_OWNER, model_allowable[drawn]);
        if (prng_chance(owner_prng(host), 2, 3))
            entry->until_s = now_s + (uint64_t)prng_between(owner_prng(host), OWNER_ALLOWS_MIN_S, OWNER_ALLOWS_MAX_S);
        until_s = entry->until_s > 0 ? entry->until_s : MODEL_FOR_GOOD;
        allowlist_keep_network(&entry->covers, prefix_of(entry->text), ALLOW_KIND(SUBJECT_ADDRESS));
        allowlist_settle(&entry->covers);
    }
    sim_trace(sim, "m%u %s %s", host->member,
              until_s == 0                ? "no longer allows"
              : until_s == MODEL_FOR_GOOD ? "allows"
                                          : "allows for a while",
              model_allowable[drawn]);
    MUST(allow_book_save(directory, ALLOW_BOOK_ENTRIES, &book, &detail));
    allow_book_free(&book);
    model_allow(sim->hosts->model, host->member, drawn, until_s, now_s);
    owner_show_allowed(owner_body(host));
}

/* The file is cut off or deleted. It stays so until the owner's next change. */
static void owner_damage_allowed(struct sim_host *host) {
    char path[CONFIG_RESOLVED_BYTES];
    struct stat about;
    MUST(config_path(host->sim->hosts->fleets[host->member].directory, allow_book_name(ALLOW_BOOK_ENTRIES), path,
                     sizeof path));
    if (stat(path, &about) != 0 || about.st_size == 0) return;
    sim_trace(host->sim, "m%u's allow list is damaged", host->member);
    int failed = prng_chance(owner_prng(host), 1, 3)
                     ? unlink(path)
                     : truncate(path, (off_t)prng_below(owner_prng(host), (uint64_t)about.st_size));
    CHECK(failed == 0);
    owner_show_allowed(owner_body(host));
}

/* Objections and retractions. */

static struct item_subject owner_pick_name(uint32_t subject) {
    return (struct item_subject){slice_of_text(TOPIC_THREATS), slice_of_text(model_subjects[subject])};
}

static struct item owner_item(const struct sim_member *body, enum item_kind kind, uint32_t subject,
                              const char *observation) {
    const struct item_subject name = owner_pick_name(subject);
    struct item item = {.kind = kind};
    struct question_id id;
    MUST(machine_subject_id(body->machine, &name, &id));
    if (kind == ITEM_TELL) {
        item.tell = (struct item_tell){.question = id,
                                       .subject = name,
                                       .observation = slice_of_text(observation),
                                       .marks.is_by_hand = true,
                                       .loglik_count = 1,
                                       .loglik = {-ITEM_LIMIT_QUANTA}};
    } else {
        item.retract.question = id;
        item.retract.subject = name;
        item.retract.observation = slice_of_text(observation);
    }
    return item;
}

/* It may be refused, and may crash the member. */
static void owner_submit(struct sim_member *body, const struct item *item) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    const struct fleet_ports *ports = &sim_fleet_of(body)->fleet.ports;
    struct hash observation;
    uint64_t seq;
    item_put(&writer, item);
    sha256_of(item->kind == ITEM_TELL ? item->tell.observation : item->retract.observation, &observation);
    const struct hashed_item hashed = {item, writer_slice(&writer), observation, 0};
    if (!ports->may_submit(body) || ports->submit(body, sim_time(body), &hashed, &seq) != STATUS_OK) return;
    body->sim->report.submitted++;
    sim_after_input(body);
}

/* Half of the time it is what the owner has objected to last, and else what was attacked last. */
static uint32_t owner_draw_subject(struct sim_host *host) {
    struct sim_fleet *place = &host->sim->hosts->fleets[host->member];
    int attacker = model_rows[host->sim->hosts->last_row].subject;
    if (prng_chance(owner_prng(host), 1, 2))
        place->last_objected = attacker >= 0 && attacker < MODEL_NARROW
                                   ? (uint32_t)attacker
                                   : (uint32_t)prng_below(owner_prng(host), MODEL_NARROW);
    return place->last_objected;
}

static void owner_withdraw_objection(struct sim_host *host, uint32_t number) {
    struct subject subject;
    subject_of(slice_of_text(model_subjects[number]), &subject);
    own_memory_undo(&sim_fleet_of(owner_body(host))->fleet, &subject);
    model_undo_objection(host->sim->hosts->model, host->member, number);
    sim_fleet_wake(owner_body(host), SIM_TURN_US);
}

/* The command tells the member, and then the group. Sometimes it is cut off in between. */
static void owner_unblock(struct sim_host *host) {
    struct sim_member *body = owner_body(host);
    struct sim_fleet *place = sim_fleet_of(body);
    const uint32_t subject = owner_draw_subject(host);
    const struct item_subject name = owner_pick_name(subject);
    const bool undoes = model_objects(host->sim->hosts->model, host->member, subject);
    const uint64_t now_s = sim_fleet_now_s(host->sim, host->member);
    struct machine_topic topic;
    struct refusal refusal;
    if (place == NULL) return;
    const struct own_objection *known = own_objections_find(own_objections_all(&place->fleet), &name);
    if (undoes || owner_ends_kept(host, host->kept.objected, subject)) {
        owner_withdraw_objection(host, subject);
        if (!undoes) return;
    }
    if (undoes && (known == NULL || own_objection_terms(known)->until_s == 0)) return;
    MUST(machine_find_topic(body->machine, name.topic, &topic));
    const struct objection_terms terms = {now_s, now_s + own_objections_lifetime_us(&topic.record) / SIM_SECOND_US,
                                          REACH_ITSELF};
    sim_trace(host->sim, "m%u %s %s", host->member, undoes ? "no longer objects to" : "objects to",
              model_subjects[subject]);
    MUST(own_objections_say(&place->fleet, &name, undoes ? NULL : &terms, &refusal));
    model_object(host->sim->hosts->model, host->member, subject, !undoes);
    sim_fleet_wake(body, SIM_TURN_US);
    const struct item item = owner_item(body, undoes ? ITEM_RETRACT : ITEM_TELL, subject, OBSERVATION_UNBLOCK);
    if (prng_chance(owner_prng(host), 2, 3)) owner_submit(body, &item);
}

bool sim_owner_objects_again(const struct sim *sim, uint32_t member, const struct item *item) {
    if (sim->hosts == NULL || item->kind != ITEM_RETRACT ||
        !slice_equal(item->retract.observation, slice_of_text(OBSERVATION_UNBLOCK)))
        return false;
    for (uint32_t i = 0; i < MODEL_NARROW; i++)
        if (slice_equal(item->retract.subject.text, slice_of_text(model_subjects[i])))
            return model_objects(sim->hosts->model, member, i);
    return false;
}

/* Of the report that the member makes for its hosts. */
static void owner_retract_report(struct sim_member *body, int subject) {
    struct sim_fleet *place = sim_fleet_of(body);
    struct refusal refusal;
    if (place == NULL || subject < 0 || sightings_is_dirty(place->record)) return;
    const struct item item = owner_item(body, ITEM_RETRACT, (uint32_t)subject, HOSTS_OBSERVATION);
    bool is_taken = fleet_hear_retraction(&place->fleet, &item, &refusal) == STATUS_OK;
    sim_trace(body->sim, "m%u %s retract %s", body->number, is_taken ? "may" : "may not", model_subjects[subject]);
    sim_check_retraction(body, (uint32_t)subject, is_taken);
    if (is_taken) owner_submit(body, &item);
}

static void owner_retract(struct sim_host *host) {
    owner_retract_report(owner_body(host), model_rows[host->sim->hosts->last_row].subject);
}

/* A backup brings back the bans that were lifted since. The member ends those that its record still knows, and the owner the rest. */
void sim_owner_lift_again(struct sim_member *body) {
    struct sim_fleet *place = sim_fleet_of(body);
    if (place == NULL || place->restored == RESTORED_NOT || body->sim->now_us < place->lift_again_us) return;
    place->lift_again_us = body->sim->now_us + SIM_SECOND_US;
    for (uint32_t i = 0; i < MODEL_SUBJECTS && sim_fleet_of(body) != NULL; i++) {
        const struct item_subject name = owner_pick_name(i);
        if (sim_is_reported(body, i) && sightings_look_up(place->record, &name) == NULL)
            owner_retract_report(body, (int)i);
    }
}

/* One host, or half of the time all of its member's, since a ban lasts while any of them has it. */
static void owner_take_back(struct sim_host *drawn) {
    struct sim *sim = drawn->sim;
    bool takes_all = prng_chance(owner_prng(drawn), 1, 2);
    for (struct sim_host *host = sim->hosts->hosts; host < sim->hosts->hosts + sim->config.hosts; host++)
        if (host == drawn || (takes_all && host->member == drawn->member)) sim_fleet_take_back(host);
}

void sim_owner_act(struct sim_host *host) {
    static void (*const acts[])(struct sim_host * host) = {
        sim_reporter_unban,   sim_reporter_unban, sim_reporter_unban, sim_reporter_unban,
        sim_reporter_unban,   owner_allow,        owner_allow,        owner_allow,
        owner_damage_allowed, sim_follower_allow, sim_follower_allow, owner_unblock,
        owner_unblock,        owner_unblock,      owner_retract,      owner_take_back};
    acts[prng_below(owner_prng(host), sizeof acts / sizeof *acts)](host);
}
