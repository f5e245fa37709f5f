/* Creates the successor of a group in which too many members forgot what they signed
 * (docs/trust/protocol.md 9). It writes a genesis that refers to the end of the old chain, and the state at that point.
 *
 * Invariants: the same source and options give the same bytes, unless the plan `is_fresh`; the source is not modified; the new directory is
 * complete or absent. */
#include "recovery/refound.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/rules.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "home/owner.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"
#include "recovery/checked_copy.h"
#include "recovery/founding_log.h"
#include "recovery/last_state.h"
#include "recovery/leftovers.h"

enum { DETAIL_BYTES = 512, LIST_BYTES = 4096 };

struct refounding {
    const struct refound_plan *plan;
    struct config_detail *detail;
    const char *source;
    const char *directory; /* of the successor */
    struct node_config config;
    struct genesis genesis; /* of the old chain */
    struct hash chain;
    struct last_state state;
    struct leftovers leftovers;
    struct genesis heir;
    struct founding_log log;
    uint64_t unchecked;
};

static void refound_path_of(const struct refounding *refounding, const char *name, char ret_path[CONFIG_PATH_BYTES]) {
    MUST(config_path(refounding->directory, name, ret_path, CONFIG_PATH_BYTES)); /* as long as the longest */
}

/* --- ledgers --- */

/* A verified working copy of a ledger. */
struct copy {
    char path[CONFIG_PATH_BYTES];
    struct ledger *ledger;
    uint32_t member;
};

static enum status copy_open(struct refounding *refounding, const char *source, uint32_t member,
                             struct copy *ret_copy) {
    char detail[DETAIL_BYTES];
    struct ledger_copied copied;
    refound_path_of(refounding, "ledger.part", ret_copy->path);
    struct checked_copy copying = {.what = source,
                                   .meter = refounding->plan->meter,
                                   .copy = {.source = source,
                                            .path = ret_copy->path,
                                            .chain = &refounding->chain,
                                            .member = member,
                                            .allows_loss = true}};
    TRY(checked_copy_run(&copying, &copied, refounding->detail));
    ret_copy->member = copied.member;
    enum status status =
        ledger_open(ret_copy->path, &refounding->chain, copied.member, &ret_copy->ledger, detail, sizeof detail);
    if (status == STATUS_OK) return STATUS_OK;
    checked_copy_remove(ret_copy->path);
    return config_refuse(refounding->detail, status, "%s: %s", source, detail);
}

static void copy_close(struct copy *copy) {
    ledger_close(copy->ledger);
    checked_copy_remove(copy->path);
}

/* A directory is locked while it is read, so that its member can't start. */
static enum status with_ledger(struct refounding *refounding, const char *place,
                               enum status (*look)(struct refounding *refounding, const char *place,
                                                   struct copy *copy)) {
    struct copy copy;
    int hold = -1;
    bool is_member = directory_exists(place);
    if (is_member) TRY(checked_copy_hold(place, &refounding->config, &hold, refounding->detail));
    enum status status = copy_open(refounding, is_member ? refounding->config.ledger_path : place,
                                   is_member ? refounding->config.member : MEMBERS_MAX, &copy);
    if (status == STATUS_OK) {
        status = look(refounding, place, &copy);
        copy_close(&copy);
    }
    directory_release(hold);
    return status;
}

static void refound_begin_log(struct refounding *refounding) {
    struct checkpoint checkpoint;
    machine_checkpoint(refounding->state.machine, &checkpoint);
    refounding->log.end = checkpoint.size;
}

static enum status refound_collect_leftovers(struct refounding *refounding, const char *place, struct copy *copy) {
    enum status status =
        leftovers_collect(&refounding->leftovers, copy->ledger, copy->member, refounding->state.machine);
    if (status == STATUS_OK) return founding_log_copy(&refounding->log, copy->ledger);
    return config_refuse(refounding->detail, status, "%s: its evidence can't be read: %s", place,
                         status_text(status));
}

static enum status refound_take_ledger(struct refounding *refounding, const char *place, struct copy *copy) {
    TRY(last_state_of_ledger(&refounding->state, place, copy->ledger, copy->member,
                             refounding->plan->is_uncertified));
    refound_begin_log(refounding);
    return refound_collect_leftovers(refounding, place, copy);
}

/* No other surviving ledger may be newer than the source. */
static enum status look_also(struct refounding *refounding, const char *place, struct copy *copy) {
    struct checkpoint certified;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    uint64_t height = machine_height(refounding->state.machine);
    enum status status = ledger_read_certified(copy->ledger, &certified, signatures, &count);
    if (status == STATUS_OK && certified.height > height && refounding->plan->as_of_us == 0)
        return config_refuse(refounding->detail, STATUS_STALE,
                             "%s reaches height %" PRIu64 ", but %s only height %" PRIu64
                             ": use the newer one as SOURCE",
                             place, certified.height, refounding->source, height);
    return refound_collect_leftovers(refounding, place, copy);
}

static enum status refound_look_at_others(struct refounding *refounding) {
    char places[LIST_BYTES];
    char *rest = places;
    (void)snprintf(places, sizeof places, "%s", refounding->plan->also);
    for (char *place = strtok_r(places, ",", &rest); place != NULL; place = strtok_r(NULL, ",", &rest)) {
        TRY(with_ledger(refounding, place, look_also));
    }
    return STATUS_OK;
}

/* --- the source --- */

static enum status load_genesis(struct refounding *refounding) {
    const char *given = refounding->plan->genesis;
    char path[CONFIG_PATH_BYTES];
    bool is_member = directory_exists(refounding->source);
    if (given == NULL && access(refounding->source, F_OK) != 0)
        return config_refuse(
            refounding->detail, STATUS_USAGE,
            "there is no file or directory %s; SOURCE is a member's directory, a backup or a snapshot",
            refounding->source);
    if (is_member == (given != NULL))
        return config_refuse(refounding->detail, STATUS_USAGE,
                             is_member ? "--genesis is only for a file; a member's directory has its own"
                                       : "missing option: --genesis FILE, the old group's genesis.json");
    if (is_member && config_path(refounding->source, GENESIS_FILE, path, sizeof path) != STATUS_OK)
        return config_refuse(refounding->detail, STATUS_USAGE, "the directory path is too long");
    enum status status = genesis_load(is_member ? path : given, &refounding->genesis, refounding->detail);
    if (is_member && status == STATUS_NOT_FOUND)
        (void)node_config_is_misplaced(refounding->source, refounding->detail);
    if (status != STATUS_OK) return status;
    genesis_chain(&refounding->genesis, &refounding->chain);
    return STATUS_OK;
}

static bool is_snapshot(const char *path) {
    static const char FIRST[] = "credimus/snapshot-file/";
    char begins[sizeof FIRST - 1];
    int file = owner_open(path, O_RDONLY | O_CLOEXEC);
    bool is_it = file >= 0 && read(file, begins, sizeof begins) == (ssize_t)sizeof begins &&
                 memcmp(begins, FIRST, sizeof begins) == 0;
    if (file >= 0) (void)close(file);
    return is_it;
}

static enum status refound_take_snapshot(struct refounding *refounding) {
    const struct refound_snapshots *snapshots = &refounding->plan->snapshots;
    struct proven_snapshot snapshot;
    TRY(snapshots->read(snapshots->context, refounding->source, &refounding->genesis, &snapshot));
    TRY(last_state_of_snapshot(&refounding->state, refounding->source, &snapshot));
    refound_begin_log(refounding);
    return STATUS_OK;
}

static enum status refound_take_source(struct refounding *refounding) {
    refounding->state = (struct last_state){
        .detail = refounding->detail, .genesis = &refounding->genesis, .as_of_us = refounding->plan->as_of_us};
    refounding->leftovers.as_of_us = refounding->plan->as_of_us;
    bool is_file = !directory_exists(refounding->source);
    if (is_file && is_snapshot(refounding->source)) return refound_take_snapshot(refounding);
    return with_ledger(refounding, refounding->source, refound_take_ledger);
}

/* --- the members --- */

static bool refound_find_member(const struct genesis *heir, const char *name, uint32_t *ret_member) {
    for (uint32_t m = 0; m < heir->members; m++) {
        if (!genesis_has(heir, m) || strcmp(heir->member_names[m], name) != 0) continue;
        *ret_member = m;
        return true;
    }
    return false;
}

static enum status refuse_name(const struct refounding *refounding, const char *name) {
    return config_refuse(refounding->detail, STATUS_UNKNOWN_MEMBER, "%s is not a member at height %" PRIu64, name,
                         refounding->heir.after.height);
}

static enum status refound_leave_out(struct refounding *refounding) {
    char names[LIST_BYTES];
    char *rest = names;
    struct genesis *heir = &refounding->heir;
    (void)snprintf(names, sizeof names, "%s", refounding->plan->without);
    for (char *name = strtok_r(names, ",", &rest); name != NULL; name = strtok_r(NULL, ",", &rest)) {
        uint32_t member;
        if (!refound_find_member(heir, name, &member)) return refuse_name(refounding, name);
        memset(heir->member_names[member], 0, sizeof heir->member_names[member]);
        memset(heir->keys[member], 0, KEY_BYTES);
    }
    while (heir->vacant < heir->members && !genesis_has(heir, genesis_heads(heir) - 1)) heir->vacant++;
    return STATUS_OK;
}

static enum status replace_keys(struct refounding *refounding) {
    char pairs[LIST_BYTES];
    char *rest = pairs;
    (void)snprintf(pairs, sizeof pairs, "%s", refounding->plan->keys);
    for (char *name = strtok_r(pairs, ",", &rest); name != NULL; name = strtok_r(NULL, ",", &rest)) {
        char *key = strrchr(name, '=');
        uint32_t member;
        if (key == NULL)
            return config_refuse(refounding->detail, STATUS_USAGE, "--keys takes NAME=KEY, not '%s'", name);
        *key++ = '\0';
        if (!refound_find_member(&refounding->heir, name, &member)) return refuse_name(refounding, name);
        if (bytes_from_hex(slice_of_text(key), refounding->heir.keys[member], KEY_BYTES) != STATUS_OK)
            return config_refuse(refounding->detail, STATUS_USAGE, "the key of %s is not 64 hex digits", name);
    }
    return STATUS_OK;
}

static enum status choose_members(struct refounding *refounding) {
    machine_heir(refounding->state.machine, &refounding->heir);
    TRY(refound_leave_out(refounding));
    TRY(replace_keys(refounding));
    /* A lone member that goes on twice from one backup must not sign two histories under one genesis, so the clock's
     * microsecond tells them apart. Several members must arrive at the same bytes, so they name a time. */
    if (refounding->plan->as_of_us > 0) refounding->heir.created_us = refounding->plan->as_of_us;
    if (refounding->plan->is_fresh && genesis_count(&refounding->heir) == 1)
        refounding->heir.created_us = machine_clock_read().wall_us;
    refounding->heir.after.state_bytes = 1; /* not known yet */
    enum status status = genesis_valid(&refounding->heir);
    if (status == STATUS_OK) return STATUS_OK;
    const char *too_few =
        genesis_count(&refounding->heir) == 0 ? "nobody is left" : "on CometBFT it takes at least four";
    return config_refuse(refounding->detail, status, "these members can't form a group: %s",
                         status == STATUS_BAD_VALUE ? too_few : status_text(status));
}

/* --- the files --- */

static void refound_put_chunk(void *context, struct slice chunk) { writer_put(context, chunk.data, chunk.bytes); }

/* The cases that checks_refound is about to skip; it sees only as many as one check takes. */
static uint64_t refound_count_waiting(const struct machine *machine) {
    uint64_t cases = 0;
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        if (topic_has_checkers(&topic.record.terms) && machine_roster(machine)->rules >= RULES_LASTING_CHECKS)
            cases += machine_unchecked(machine, topic.record.name);
    return cases;
}

/* Those of the open checks that it has doomed, or whose ballots the given ledgers lack. */
static uint64_t refound_count_lapsing(const struct machine *machine, uint64_t log_lacks) {
    const struct open_check *open;
    uint64_t cases = 0;
    for (uint32_t next = 0; (open = machine_open_check_next(machine, &next)) != NULL;)
        if (open->lapses_us == 0 || open->record.until.leaf < log_lacks) cases += group_check_cases(&open->record);
    return cases;
}

static enum status write_state(struct refounding *refounding) {
    char path[CONFIG_PATH_BYTES];
    struct machine *machine = refounding->state.machine;
    refounding->unchecked = refound_count_waiting(machine);
    machine_refound(machine, &refounding->heir);
    refounding->unchecked += refound_count_lapsing(machine, refounding->log.end);
    uint64_t bytes = machine_snapshot_bytes(machine);
    uint8_t *data = malloc(bytes);
    if (data == NULL)
        return config_refuse(refounding->detail, STATUS_NO_SPACE,
                             "not enough memory for a state of %" PRIu64 " bytes", bytes);
    struct writer writer = writer_of(data, bytes);
    machine_save(machine, refound_put_chunk, &writer);
    CHECK(writer_status(&writer) == STATUS_OK && writer.bytes == bytes);
    refounding->heir.after.state_bytes = bytes;
    refounding->heir.after.state = snapshot_record_of(writer_slice(&writer), refounding->heir.after.height).root;
    refound_path_of(refounding, FOUNDING_FILE, path);
    enum status status = file_create(path, 0600, writer_slice(&writer), refounding->detail);
    free(data);
    return status;
}

static enum status write_genesis(const struct refounding *refounding) {
    char path[CONFIG_PATH_BYTES];
    refound_path_of(refounding, GENESIS_FILE, path);
    return genesis_write(path, &refounding->heir, refounding->detail);
}

static void lost_path(const char *directory, uint32_t member, enum leftover_file file,
                      char ret_path[CONFIG_PATH_BYTES]) {
    char name[32];
    (void)snprintf(name, sizeof name, "lost-%" PRIu32 ".%s", member, file == LEFTOVER_ITEMS ? "items" : "jsonl");
    MUST(config_path(directory, name, ret_path, CONFIG_PATH_BYTES));
}

void refound_lost_path(const char *directory, uint32_t member, char ret_path[CONFIG_PATH_BYTES]) {
    lost_path(directory, member, LEFTOVER_ITEMS, ret_path);
}

static FILE *open_lost(void *context, uint32_t member, enum leftover_file file) {
    char path[CONFIG_PATH_BYTES];
    lost_path(((const struct refounding *)context)->directory, member, file, path);
    owner_enter(path);
    FILE *lost = fopen(path, "wx");
    owner_leave();
    return lost;
}

static bool close_lost(struct refounding *refounding) {
    bool is_whole = !refounding->leftovers.has_failed;
    for (uint32_t i = 0; i < MEMBERS_MAX * LEFTOVER_FILES; i++) {
        FILE **file = &refounding->leftovers.files[i / LEFTOVER_FILES][i % LEFTOVER_FILES];
        if (*file == NULL) continue;
        is_whole = ferror(*file) == 0 && is_whole;
        is_whole = fclose(*file) == 0 && is_whole;
        *file = NULL;
    }
    return is_whole;
}

void refound_remove(const char *directory) {
    static const char *const names[] = {FOUNDING_FILE, FOUNDING_LOG_FILE, GENESIS_FILE};
    char path[CONFIG_PATH_BYTES];
    for (uint32_t i = 0; i < MEMBERS_MAX * LEFTOVER_FILES; i++) {
        lost_path(directory, i / LEFTOVER_FILES, (enum leftover_file)(i % LEFTOVER_FILES), path);
        (void)unlink(path);
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        MUST(config_path(directory, names[i], path, sizeof path));
        (void)unlink(path);
    }
    (void)rmdir(directory);
}

/* --- all of it --- */

static enum status refound_make_successor(struct refounding *refounding) {
    refound_path_of(refounding, FOUNDING_LOG_FILE, refounding->log.path);
    refounding->log.detail = refounding->detail;
    owner_name(refounding->directory);
    enum status status = refound_take_source(refounding);
    if (status == STATUS_OK) status = refound_look_at_others(refounding);
    if (!close_lost(refounding) && status == STATUS_OK)
        status = config_refuse(refounding->detail, STATUS_IO, "can't save the leftover items in %s",
                               refounding->directory);
    if (status == STATUS_OK) status = choose_members(refounding);
    if (status == STATUS_OK) status = write_state(refounding);
    if (status == STATUS_OK)
        status =
            founding_log_join(&refounding->log, machine_log_before(refounding->state.machine), &refounding->heir);
    status = founding_log_end(&refounding->log, status);
    return status == STATUS_OK ? write_genesis(refounding) : status;
}

static enum status refound_run_in_directory(struct refounding *refounding) {
    char longest[CONFIG_PATH_BYTES];
    TRY(load_genesis(refounding));
    if (config_path(refounding->directory, "lost-255.jsonl.0123456789.part", longest, sizeof longest) != STATUS_OK)
        return config_refuse(refounding->detail, STATUS_USAGE, "the new directory's path is too long");
    if (OWNER_CALL(refounding->directory, mkdir(refounding->directory, 0700)) != 0)
        return config_refuse(refounding->detail, errno == EEXIST ? STATUS_CONFLICT : STATUS_IO,
                             "%s cannot be created: %s", refounding->directory, strerror(errno));
    enum status status = refound_make_successor(refounding);
    if (status != STATUS_OK) refound_remove(refounding->directory);
    return status;
}

enum status refound_make(const struct refound_plan *plan, struct refounded *ret_made,
                         struct config_detail *ret_detail) {
    struct refounding *refounding = calloc(1, sizeof *refounding);
    CHECK(refounding != NULL);
    refounding->plan = plan;
    refounding->detail = ret_detail;
    refounding->source = plan->source;
    refounding->directory = plan->directory;
    refounding->leftovers.open = open_lost;
    refounding->leftovers.context = refounding;
    enum status status = refound_run_in_directory(refounding);
    last_state_free(&refounding->state);
    leftovers_free(&refounding->leftovers);
    if (status == STATUS_OK && ret_made != NULL)
        *ret_made = (struct refounded){.heir = refounding->heir,
                                       .leftovers = refounding->leftovers,
                                       .log_lacks = refounding->log.end,
                                       .unchecked = refounding->unchecked};
    free(refounding);
    return status;
}
