/* credimus refound: creates the successor of a group in which too many members forgot what they signed
 * (docs/trust/protocol.md 9). It writes a genesis that refers to the end of the old chain, and the state at that point.
 *
 * Invariants: the same source and options give the same bytes, unless the plan `is_fresh`; the source is not modified; the new directory is
 * complete or absent. */
#include "cmd/recover/refound.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/options.h"
#include "cmd/recover/copying.h"
#include "cmd/recover/founding_log.h"
#include "cmd/recover/last_state.h"
#include "cmd/recover/leftovers.h"
#include "cmd/terminal/output.h"
#include "cmd/terminal/screen.h"
#include "home/directory.h"
#include "home/owner.h"

enum { OPTION_GENESIS, OPTION_ROSTER, OPTION_ALSO, OPTION_WITHOUT, OPTION_KEYS, OPTION_UNCERTIFIED };
enum { DETAIL_BYTES = 512, LIST_BYTES = 4096 };

static const struct option_spec options[] = {
    {"genesis", "FILE", "the old group's genesis.json, when SOURCE is a file", 0},
    PINNED_OPTION,
    {"also", "PLACES",
     "other surviving ledgers to search for evidence and verdicts that would be lost, separated by commas", 0},
    {"without", "NAMES", "members to leave out, separated by commas", 0},
    {"keys", "NAME=KEY,...", "new keys for members, 64 hex digits each", 0},
    {"uncertified", NULL, "use the ledger's newest state even if too few members signed it", 0},
    {0},
};

struct refounding {
    const struct refound_plan *plan;
    const struct invocation *invocation;
    const char *source;
    const char *directory; /* of the successor */
    struct node_config config;
    struct genesis genesis; /* of the old chain */
    struct hash chain;
    struct snapshot_case *judged;
    struct last_state state;
    struct leftovers leftovers;
    struct genesis heir;
    struct founding_log log;
    char log_path[CONFIG_PATH_BYTES];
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

static int copy_open(struct refounding *refounding, const char *source, uint32_t member, struct copy *ret_copy) {
    char detail[DETAIL_BYTES];
    struct ledger_copied copied;
    refound_path_of(refounding, "ledger.part", ret_copy->path);
    struct copying copying = {
        .invocation = refounding->invocation,
        .what = source,
        .copy = {.source = source, .path = ret_copy->path, .chain = &refounding->chain, .member = member}};
    int code = copying_run(&copying, &copied);
    if (code != COMMAND_DONE) return code;
    ret_copy->member = copied.member;
    enum status status =
        ledger_open(ret_copy->path, &refounding->chain, copied.member, &ret_copy->ledger, detail, sizeof detail);
    if (status == STATUS_OK) return COMMAND_DONE;
    copying_remove_leftovers(ret_copy->path);
    return command_refuse(refounding->invocation, status_name(status), "%s: %s", source, detail);
}

static void copy_close(struct copy *copy) {
    ledger_close(copy->ledger);
    copying_remove_leftovers(copy->path);
}

/* A directory is locked while it is read, so that its member can't start. */
static int with_ledger(struct refounding *refounding, const char *place,
                       int (*look)(struct refounding *refounding, const char *place, struct copy *copy)) {
    struct copy copy;
    int hold = -1, code = COMMAND_DONE;
    bool is_member = options_is_directory(place);
    if (is_member) code = copying_hold(refounding->invocation, place, &refounding->config, &hold);
    if (code != COMMAND_DONE) return code;
    code = copy_open(refounding, is_member ? refounding->config.ledger_path : place,
                     is_member ? refounding->config.member : MEMBERS_MAX, &copy);
    if (code == COMMAND_DONE) {
        code = look(refounding, place, &copy);
        copy_close(&copy);
    }
    directory_release(hold);
    return code;
}

static void refound_begin_log(struct refounding *refounding) {
    struct checkpoint checkpoint;
    machine_checkpoint(refounding->state.machine, &checkpoint);
    refounding->log.end = checkpoint.size;
}

static int refound_collect_leftovers(struct refounding *refounding, const char *place, struct copy *copy) {
    enum status status =
        leftovers_collect(&refounding->leftovers, copy->ledger, copy->member, refounding->state.machine);
    if (status == STATUS_OK) return founding_log_copy(&refounding->log, copy->ledger);
    return command_refuse(refounding->invocation, status_name(status), "%s: its evidence can't be read: %s", place,
                          status_text(status));
}

static int refound_take_ledger(struct refounding *refounding, const char *place, struct copy *copy) {
    int code =
        last_state_of_ledger(&refounding->state, place, copy->ledger, copy->member, refounding->plan->is_uncertified);
    if (code != COMMAND_DONE) return code;
    refound_begin_log(refounding);
    return refound_collect_leftovers(refounding, place, copy);
}

/* No other surviving ledger may be newer than the source. */
static int look_also(struct refounding *refounding, const char *place, struct copy *copy) {
    struct checkpoint certified;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    uint64_t height = machine_height(refounding->state.machine);
    enum status status = ledger_read_certified(copy->ledger, &certified, signatures, &count);
    if (status == STATUS_OK && certified.height > height && refounding->plan->as_of_us == 0)
        return command_refuse(refounding->invocation, status_name(STATUS_STALE),
                              "%s reaches height %" PRIu64 ", but %s only height %" PRIu64
                              ": use the newer one as SOURCE",
                              place, certified.height, refounding->source, height);
    return refound_collect_leftovers(refounding, place, copy);
}

static int refound_look_at_others(struct refounding *refounding) {
    char places[LIST_BYTES];
    char *rest = places;
    (void)snprintf(places, sizeof places, "%s", refounding->plan->also);
    for (char *place = strtok_r(places, ",", &rest); place != NULL; place = strtok_r(NULL, ",", &rest)) {
        int code = with_ledger(refounding, place, look_also);
        if (code != COMMAND_DONE) return code;
    }
    return COMMAND_DONE;
}

/* --- the source --- */

static int load_genesis(struct refounding *refounding) {
    const struct invocation *invocation = refounding->invocation;
    const char *given = refounding->plan->genesis;
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    bool is_member = options_is_directory(refounding->source);
    if (given == NULL && access(refounding->source, F_OK) != 0)
        return command_misuse(
            invocation, "there is no file or directory %s; SOURCE is a member's directory, a backup or a snapshot",
            refounding->source);
    if (is_member == (given != NULL))
        return command_misuse(invocation, is_member ? "--genesis is only for a file; a member's directory has its own"
                                                    : "missing option: --genesis FILE, the old group's genesis.json");
    if (is_member && config_path(refounding->source, GENESIS_FILE, path, sizeof path) != STATUS_OK)
        return command_misuse(invocation, "the directory path is too long");
    enum status status = genesis_load(is_member ? path : given, &refounding->genesis, &detail);
    if (is_member && status == STATUS_NOT_FOUND) (void)node_config_is_misplaced(refounding->source, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    genesis_chain(&refounding->genesis, &refounding->chain);
    return COMMAND_DONE;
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

static int refound_take_snapshot(struct refounding *refounding) {
    const struct invocation *invocation = refounding->invocation;
    refounding->judged = calloc(1, sizeof *refounding->judged);
    CHECK(refounding->judged != NULL);
    refounding->judged->genesis = refounding->genesis;
    uint32_t option = refounding->plan->roster_option;
    int code = option != REFOUND_NO_OPTION
                   ? pinned_load(invocation, option, &refounding->genesis, &refounding->judged->pinned)
                   : COMMAND_DONE;
    if (code == COMMAND_DONE) code = snapshot_case_read(invocation, refounding->source, refounding->judged);
    if (code == COMMAND_DONE) code = last_state_of_snapshot(&refounding->state, refounding->judged);
    if (code == COMMAND_DONE) refound_begin_log(refounding);
    return code;
}

static int refound_take_source(struct refounding *refounding) {
    refounding->state = (struct last_state){.invocation = refounding->invocation,
                                            .genesis = &refounding->genesis,
                                            .as_of_us = refounding->plan->as_of_us};
    refounding->leftovers.as_of_us = refounding->plan->as_of_us;
    bool is_file = !options_is_directory(refounding->source);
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

static int refuse_name(const struct refounding *refounding, const char *name) {
    return command_refuse(refounding->invocation, status_name(STATUS_UNKNOWN_MEMBER),
                          "%s is not a member at height %" PRIu64, name, refounding->heir.after.height);
}

static int refound_leave_out(struct refounding *refounding) {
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
    return COMMAND_DONE;
}

static int replace_keys(struct refounding *refounding) {
    char pairs[LIST_BYTES];
    char *rest = pairs;
    (void)snprintf(pairs, sizeof pairs, "%s", refounding->plan->keys);
    for (char *name = strtok_r(pairs, ",", &rest); name != NULL; name = strtok_r(NULL, ",", &rest)) {
        char *key = strrchr(name, '=');
        uint32_t member;
        if (key == NULL) return command_misuse(refounding->invocation, "--keys takes NAME=KEY, not '%s'", name);
        *key++ = '\0';
        if (!refound_find_member(&refounding->heir, name, &member)) return refuse_name(refounding, name);
        if (bytes_from_hex(slice_of_text(key), refounding->heir.keys[member], KEY_BYTES) != STATUS_OK)
            return command_misuse(refounding->invocation, "the key of %s is not 64 hex digits", name);
    }
    return COMMAND_DONE;
}

static int choose_members(struct refounding *refounding) {
    machine_heir(refounding->state.machine, &refounding->heir);
    int code = refound_leave_out(refounding);
    if (code == COMMAND_DONE) code = replace_keys(refounding);
    if (code != COMMAND_DONE) return code;
    /* A lone member that goes on twice from one backup must not sign two histories under one genesis, so the clock's
     * microsecond tells them apart. Several members must arrive at the same bytes, so they name a time. */
    if (refounding->plan->as_of_us > 0) refounding->heir.created_us = refounding->plan->as_of_us;
    if (refounding->plan->is_fresh && genesis_count(&refounding->heir) == 1)
        refounding->heir.created_us = command_wall_us();
    refounding->heir.after.state_bytes = 1; /* not known yet */
    enum status status = genesis_valid(&refounding->heir);
    if (status == STATUS_OK) return COMMAND_DONE;
    const char *too_few =
        genesis_count(&refounding->heir) == 0 ? "nobody is left" : "on CometBFT it takes at least four";
    return command_refuse(refounding->invocation, status_name(status), "these members can't form a group: %s",
                          status == STATUS_BAD_VALUE ? too_few : status_text(status));
}

/* --- the files --- */

static void refound_put_chunk(void *context, struct slice chunk) { writer_put(context, chunk.data, chunk.bytes); }

static int write_state(struct refounding *refounding) {
    char path[CONFIG_PATH_BYTES];
    struct machine *machine = refounding->state.machine;
    machine_refound(machine, &refounding->heir);
    uint64_t bytes = machine_snapshot_bytes(machine);
    uint8_t *data = malloc(bytes);
    if (data == NULL)
        return command_refuse(refounding->invocation, status_name(STATUS_NO_SPACE),
                              "not enough memory for a state of %" PRIu64 " bytes", bytes);
    struct writer writer = writer_of(data, bytes);
    machine_save(machine, refound_put_chunk, &writer);
    CHECK(writer_status(&writer) == STATUS_OK && writer.bytes == bytes);
    refounding->heir.after.state_bytes = bytes;
    refounding->heir.after.state = snapshot_record_of(writer_slice(&writer), refounding->heir.after.height).root;
    refound_path_of(refounding, FOUNDING_FILE, path);
    int code = output_keep(refounding->invocation, path, writer_slice(&writer));
    free(data);
    return code;
}

static int write_genesis(const struct refounding *refounding) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    refound_path_of(refounding, GENESIS_FILE, path);
    enum status status = genesis_write(path, &refounding->heir, &detail);
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(refounding->invocation, status_name(status), "%s", detail.text);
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

static int close_lost(struct refounding *refounding) {
    bool is_whole = !refounding->leftovers.has_failed;
    for (uint32_t i = 0; i < MEMBERS_MAX * LEFTOVER_FILES; i++) {
        FILE **file = &refounding->leftovers.files[i / LEFTOVER_FILES][i % LEFTOVER_FILES];
        if (*file == NULL) continue;
        is_whole = ferror(*file) == 0 && is_whole;
        is_whole = fclose(*file) == 0 && is_whole;
        *file = NULL;
    }
    return is_whole ? COMMAND_DONE
                    : command_refuse(refounding->invocation, status_name(STATUS_IO),
                                     "can't save the leftover items in %s", refounding->directory);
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

/* --- what is said --- */

static const char *refound_name_of(const struct refounding *refounding, uint32_t member) {
    const struct genesis *heir = &refounding->heir;
    return genesis_has(heir, member) ? screen_name(heir->member_names[member]) : "a former member";
}

static json_t *lost_json(const struct refounding *refounding) {
    json_t *list = json_array();
    const struct leftovers *leftovers = &refounding->leftovers;
    for (uint32_t m = 0; m < refounding->heir.members; m++) {
        if (leftovers->items[m] + leftovers->proposals[m] == 0) continue;
        json_t *lost = json_pack("{s:i, s:s, s:I, s:I, s:I, s:I}", "member", (int)m, "name",
                                 refound_name_of(refounding, m), "evidence", (json_int_t)leftovers->evidence[m],
                                 "questions", (json_int_t)leftovers->questions[m], "items",
                                 (json_int_t)leftovers->items[m], "proposals", (json_int_t)leftovers->proposals[m]);
        CHECK(lost != NULL);
        MUST(json_array_append_new(list, lost));
    }
    return list;
}

static void print_lost(const struct refounding *refounding) {
    const struct leftovers *leftovers = &refounding->leftovers;
    char path[CONFIG_PATH_BYTES];
    bool is_any = false;
    for (uint32_t m = 0; m < refounding->heir.members; m++) {
        if (leftovers->items[m] + leftovers->proposals[m] == 0) continue;
        if (!is_any) (void)printf("Not included in that state, and lost unless it is submitted again:\n");
        is_any = true;
        refound_lost_path(refounding->directory, m, path);
        (void)printf("  %s: evidence %" PRIu64 ", questions %" PRIu64, refound_name_of(refounding, m),
                     leftovers->evidence[m], leftovers->questions[m]);
        uint64_t others = leftovers->items[m] - leftovers->evidence[m] - leftovers->questions[m];
        if (others > 0) (void)printf(", retractions and other items %" PRIu64, others);
        if (leftovers->items[m] > 0) (void)printf("; credimus resubmit MEMBER_DIR %s", path);
        if (leftovers->proposals[m] > 0) (void)printf("; its proposal about the members has lapsed");
        (void)putchar('\n');
    }
}

static void refound_print(const struct refounding *refounding) {
    const struct genesis *heir = &refounding->heir;
    char old[2 * HASH_BYTES + 1], new[2 * HASH_BYTES + 1];
    struct hash chain;
    genesis_chain(heir, &chain);
    bytes_to_hex(heir->after.chain.bytes, HASH_BYTES, old);
    bytes_to_hex(chain.bytes, HASH_BYTES, new);
    if (refounding->invocation->json) {
        json_t *json = json_pack(
            "{s:o, s:s, s:i, s:{s:s, s:I}, s:o, s:b}", "directory", command_json_text(refounding->directory), "chain",
            new, "members", (int)genesis_count(heir), "after", "chain", old, "height", (json_int_t)heir->after.height,
            "lost", lost_json(refounding), "whole_log", refounding->log.end <= LOG_GAP_FLOOR);
        command_print_json(json, JSON_COMPACT);
        return;
    }
    (void)printf("%s: %s continues from height %" PRIu64 " of chain %.16s as chain %.16s, with %u members\n",
                 refounding->directory, heir->name, heir->after.height, old, new, genesis_count(heir));
    print_lost(refounding);
    (void)printf("Every member starts in a new directory with its key and the files %s and %s from here\n",
                 GENESIS_FILE, FOUNDING_FILE);
    (void)printf("At least one also needs %s, which has the earlier verdicts\n", FOUNDING_LOG_FILE);
    if (refounding->log.end > LOG_GAP_FLOOR)
        (void)printf("It is incomplete: these ledgers lack the first %" PRIu64 " leaves of the log. "
                     "If another one has them, name it with --also\n",
                     refounding->log.end);
}

/* --- all of it --- */

static int refound_make_successor(struct refounding *refounding) {
    refound_path_of(refounding, FOUNDING_LOG_FILE, refounding->log_path);
    refounding->log.output = output_of(refounding->invocation, refounding->log_path);
    int code = refound_take_source(refounding);
    if (code == COMMAND_DONE) code = refound_look_at_others(refounding);
    int closed = close_lost(refounding);
    if (code == COMMAND_DONE) code = closed;
    if (code == COMMAND_DONE) code = choose_members(refounding);
    if (code == COMMAND_DONE) code = write_state(refounding);
    if (code == COMMAND_DONE)
        code = founding_log_join(&refounding->log, machine_log_before(refounding->state.machine), &refounding->heir);
    code = output_end(&refounding->log.output, code);
    return code == COMMAND_DONE ? write_genesis(refounding) : code;
}

static int refound_run_in_directory(struct refounding *refounding) {
    char longest[CONFIG_PATH_BYTES];
    int code = load_genesis(refounding);
    if (code != COMMAND_DONE) return code;
    if (config_path(refounding->directory, "lost-255.jsonl.0123456789.part", longest, sizeof longest) != STATUS_OK)
        return command_misuse(refounding->invocation, "the new directory's path is too long");
    if (OWNER_CALL(refounding->directory, mkdir(refounding->directory, 0700)) != 0)
        return command_refuse(refounding->invocation, status_name(errno == EEXIST ? STATUS_CONFLICT : STATUS_IO),
                              "%s cannot be created: %s", refounding->directory, strerror(errno));
    code = refound_make_successor(refounding);
    if (code != COMMAND_DONE) refound_remove(refounding->directory);
    if (code == COMMAND_DONE && !refounding->plan->is_quiet) refound_print(refounding);
    return code;
}

int refound_make(const struct refound_plan *plan) {
    struct refounding *refounding = calloc(1, sizeof *refounding);
    CHECK(refounding != NULL);
    refounding->plan = plan;
    refounding->invocation = plan->invocation;
    refounding->source = plan->source;
    refounding->directory = plan->directory;
    refounding->leftovers.open = open_lost;
    refounding->leftovers.context = refounding;
    int code = refound_run_in_directory(refounding);
    last_state_free(&refounding->state);
    leftovers_free(&refounding->leftovers);
    if (refounding->judged != NULL) snapshot_case_free(refounding->judged);
    free(refounding);
    return code;
}

static int refound_run(const struct invocation *invocation) {
    return refound_make(&(struct refound_plan){.invocation = invocation,
                                               .source = invocation->arguments[0],
                                               .directory = invocation->arguments[1],
                                               .genesis = option_text(invocation, OPTION_GENESIS, NULL),
                                               .also = option_text(invocation, OPTION_ALSO, ""),
                                               .without = option_text(invocation, OPTION_WITHOUT, ""),
                                               .keys = option_text(invocation, OPTION_KEYS, ""),
                                               .roster_option = OPTION_ROSTER,
                                               .is_uncertified = option_given(invocation, OPTION_UNCERTIFIED)});
}

const struct command command_refound = {
    .name = "refound",
    .arguments = "SOURCE NEW_DIR",
    .help = "Create a successor to a group that can't continue",
    .more =
        "Use this when `credimus status` reports that too many members forgot what they signed. "
        "SOURCE is the newest surviving copy: a stopped member's directory, a backup or a snapshot. "
        "NEW_DIR receives a genesis.json that refers to the old group, and the last state its members signed. "
        "The same source and options always produce the same files, and the old group's certificates stay valid.\n"
        "--uncertified trusts this one ledger, so compare it with others first.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .run = refound_run,
};
