/* credimus sim: a whole group in one process, with a virtual network and clock. One seed is one history. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/limits.h"
#include "base/planted_bug.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cmd/try/lab_program.h"
#include "cmd/try/memory_disk.h"
#include "cmd/try/sim_options.h"
#include "sim/sim.h"

enum { MEMBERS_DEFAULT = 4, SEED_DEFAULT = 1, SECONDS_DEFAULT = 60, LOSS_DEFAULT = 20, EVERY_DEFAULT_MS = 1000 };
enum { SECONDS_MAX = 1000000, SEEDS_MAX = 1000000 };

static int run_script(const char *path) {
    FILE *script = fopen(path, "r");
    if (script == NULL) {
        fprintf(stderr, "credimus sim: %s can't be opened: %s\n", path, strerror(errno));
        return COMMAND_REFUSED;
    }
    bool good = sim_script(script, stdout, memory_disk());
    fclose(script);
    return good ? COMMAND_DONE : COMMAND_REFUSED;
}

/* --- what a run came to --- */

static json_t *sim_check_events_json(const struct sim_report *report) {
    static const char *const names[CHECK_EVENTS] = {"new_key", "other_checker", "restore", "successor"};
    json_t *json = json_object();
    for (size_t event = 0; event < CHECK_EVENTS; event++) {
        json_t *stages = json_array();
        for (size_t stage = 0; stage < SIM_CHECK_STAGES; stage++)
            MUST(json_array_append_new(stages, json_integer((json_int_t)report->check_events[event][stage])));
        MUST(json_object_set_new(json, names[event], stages));
    }
    return json;
}

static void sim_print_json(const struct sim_report *report, uint64_t seed, const char *root, bool has_hosts) {
    const struct {
        const char *field;
        uint64_t count;
    } counts[] = {{"virtual_us", report->virtual_us},
                  {"events", report->events},
                  {"frames", report->frames},
                  {"bytes", report->bytes},
                  {"heights", report->heights},
                  {"submitted", report->submitted},
                  {"nullified", report->nullified},
                  {"faults", report->faults},
                  {"crashes", report->crashes},
                  {"lies", report->lies},
                  {"proofs", report->proofs},
                  {"settled_views", report->settled_views},
                  {"verdicts", report->verdicts},
                  {"suspected", report->suspected},
                  {"cases", report->cases},
                  {"tracked", report->tracked},
                  {"tracked_verdicts", report->tracked_verdicts},
                  {"checks", report->checks},
                  {"lapsed_checks", report->lapsed_checks}};
    json_t *json = json_pack("{s:b, s:o}", "ok", report->violation == NULL, "violation",
                             command_json_text(report->violation != NULL ? report->violation : ""));
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++)
        MUST(json_object_set_new(json, counts[i].field, json_integer((json_int_t)counts[i].count)));
    if (has_hosts)
        MUST(json_object_set_new(json, "hosts",
                                 json_pack("{s:I, s:I, s:I, s:I}", "bans", (json_int_t)report->bans, "deltas",
                                           (json_int_t)report->deltas, "refused", (json_int_t)report->refused,
                                           "blocks", (json_int_t)report->blocks)));
    if (report->opened_checks > 0) MUST(json_object_set_new(json, "check_events", sim_check_events_json(report)));
    MUST(json_object_set_new(json, "root", json_string(root)));
    command_print_numbered_json("seed", seed, json);
    fflush(stdout); /* so that a reader knows which seed is next */
}

static void sim_print_text(const struct sim_report *report, uint64_t seed, const char *root, bool has_hosts) {
    printf("seed %" PRIu64 ": %s\n", seed, report->violation == NULL ? "nothing went wrong" : report->violation);
    if (report->violation != NULL) printf("  %s\n", report->detail);
    printf("  %.1f virtual seconds, %" PRIu64 " events, %" PRIu64 " frames, %" PRIu64 " bytes\n",
           (double)report->virtual_us / 1e6, report->events, report->frames, report->bytes);
    printf("  %" PRIu64 " heights, %" PRIu64 " items submitted, %" PRIu64 " views nullified\n", report->heights,
           report->submitted, report->nullified);
    printf("  %" PRIu64 " faults, %" PRIu64 " crashes, %" PRIu64 " lies, %" PRIu64 " proofs, settled in %" PRIu64
           " views\n",
           report->faults, report->crashes, report->lies, report->proofs, report->settled_views);
    if (has_hosts)
        printf("  hosts: %" PRIu64 " bans sent, %" PRIu64 " deltas taken, %" PRIu64 " answers refused, %" PRIu64
               " additions to firewalls\n",
               report->bans, report->deltas, report->refused, report->blocks);
    if (report->verdicts > 0) printf("  verdicts that a plain model confirmed: %" PRIu64 "\n", report->verdicts);
    if (report->tracked > 0)
        printf("  questions with a track record that a plain model confirmed: %" PRIu64 ", %" PRIu64
               " of them with a verdict\n",
               report->tracked, report->tracked_verdicts);
    if (report->cases > 0) printf("  cases of a jury that a plain model confirmed: %" PRIu64 "\n", report->cases);
    if (report->checks + report->lapsed_checks > 0)
        printf("  spot checks: %" PRIu64 " final, %" PRIu64 " lapsed\n", report->checks, report->lapsed_checks);
    if (report->successors > 0) printf("  successors: %" PRIu64 "\n", report->successors);
    printf("  root of the last height: %s\n", root);
}

static void sim_print(const struct sim_report *report, const struct sim_config *config, bool json) {
    char root[2 * HASH_BYTES + 1];
    bytes_to_hex(report->root.bytes, HASH_BYTES, root);
    if (json) {
        sim_print_json(report, config->seed, root, config->hosts > 0);
    } else {
        sim_print_text(report, config->seed, root, config->hosts > 0);
    }
}

/* A failed CHECK aborts, so the seed is printed from a signal handler. The text is prepared in advance, because a
 * handler can't format it. */
static char last_words[64];
static size_t last_words_bytes;

static void say_seed(int signal_number) {
    ssize_t written = write(STDERR_FILENO, last_words, last_words_bytes);
    (void)written;
    (void)signal(signal_number, SIG_DFL);
    (void)raise(signal_number);
}

static void remember_seed(uint64_t seed) {
    int length = snprintf(last_words, sizeof last_words, "credimus sim: seed %" PRIu64 " broke an invariant\n", seed);
    last_words_bytes = length > 0 ? (size_t)length : 0;
    (void)signal(SIGABRT, say_seed);
}

/* --- schedules --- */

/* The faults that the seed draws. Returns how many. */
static uint32_t sim_drawn_faults(const struct sim_config *config, struct sim_fault *ret_faults) {
    uint32_t count;
    struct sim_config quiet = *config;
    quiet.trace = NULL;
    struct sim *sim = sim_open(&quiet, memory_disk());
    const struct sim_fault *faults = sim_schedule_of(sim, &count);
    memcpy(ret_faults, faults, count * sizeof *faults);
    sim_close(sim);
    return count;
}

/* Keeps the faults whose numbers the list names. False: the list can't be read. */
static bool keep_only(const char *list, struct sim_fault *faults, uint32_t *count) {
    uint32_t kept = 0;
    for (const char *at = list; *at != '\0';) {
        char *end;
        unsigned long number = strtoul(at, &end, 10);
        if (end == at || number >= *count || number < kept) return false;
        faults[kept++] = faults[number];
        at = *end == ',' ? end + 1 : end;
        if (*end != ',' && *end != '\0') return false;
    }
    *count = kept;
    return true;
}

/* Says which faults suffice for the failure, and how to see it again. */
static void sim_explain_failure(const struct sim_config *config, const struct sim_report *report, uint32_t runs) {
    static struct sim_fault faults[SIM_FAULTS_MAX];
    static uint32_t which[SIM_FAULTS_MAX];
    uint32_t count = sim_drawn_faults(config, faults);
    uint32_t left = sim_shrink(config, memory_disk(), report->violation, faults, which, count, runs);
    fprintf(stderr, "of %" PRIu32 " faults, these are enough to reproduce it:\n", count);
    for (uint32_t i = 0; i < left; i++) sim_fault_print(stderr, &faults[i]);
    fprintf(stderr, "to replay with a trace: add --trace --only '");
    for (uint32_t i = 0; i < left; i++) fprintf(stderr, "%s%" PRIu32, i > 0 ? "," : "", which[i]);
    fprintf(stderr, "'\n");
}

/* --- the command --- */

static int sim_option_number(const struct invocation *invocation, uint32_t option, uint64_t low, uint64_t high,
                             uint64_t otherwise, uint64_t *ret_number, int code) {
    return code != COMMAND_DONE ? code : option_number(invocation, option, low, high, otherwise, ret_number);
}

static int sim_read_switches(const struct invocation *invocation, uint64_t rules, uint64_t changes,
                             struct sim_config *c) {
    c->is_crowded = option_given(invocation, OPTION_CROWD);
    c->has_checks = option_given(invocation, OPTION_CHECKS);
    c->has_record = option_given(invocation, OPTION_RECORD);
    c->has_topics = c->is_crowded || c->has_checks || c->has_record || option_given(invocation, OPTION_TOPICS);
    c->is_external = option_given(invocation, OPTION_EXTERNAL);
    c->prunes = option_given(invocation, OPTION_PRUNE);
    c->upgrades = option_given(invocation, OPTION_UPGRADE);
    if (c->upgrades && (changes == 0 || rules == RULES_NEWEST))
        return command_misuse(invocation, "--upgrade needs --changes and older --rules");
    if (c->has_checks && rules < RULES_SPOT_CHECKS && !c->upgrades)
        return command_misuse(invocation, "with older --rules, --checks needs --upgrade");
    if (c->has_record && rules < RULES_TRACKS && !c->upgrades)
        return command_misuse(invocation, "with older --rules, --record needs --upgrade");
    c->has_outages = option_given(invocation, OPTION_OUTAGES);
    if (c->has_outages && (changes == 0 || (rules < RULES_OUTAGES && !c->upgrades)))
        return command_misuse(invocation, "--outages needs --changes, and with older --rules also --upgrade");
    c->grows = option_given(invocation, OPTION_GROW);
    if (c->grows && (changes == 0 || (rules < RULES_GROWTH && !c->upgrades)))
        return command_misuse(invocation, "--grow needs --changes, and with older --rules also --upgrade");
    return COMMAND_DONE;
}

static int read_config(const struct invocation *invocation, struct sim_config *ret_config, uint64_t *ret_runs) {
    static const char *const networks[] = {"lan", "wan", NULL};
    const char *network = "lan";
    uint64_t bandwidth, members, seconds, faults, loss, every, changes, rules, byzantine, accidents, vacant;
    struct sim_config *c = ret_config;
    int code = sim_option_number(invocation, OPTION_MEMBERS, 1, MEMBERS_MAX, MEMBERS_DEFAULT, &members, COMMAND_DONE);
    code = sim_option_number(invocation, OPTION_SEED, 0, UINT64_MAX, SEED_DEFAULT, &c->seed, code);
    code = sim_option_number(invocation, OPTION_SECONDS, 1, SECONDS_MAX, SECONDS_DEFAULT, &seconds, code);
    code = sim_option_number(invocation, OPTION_VIEWS, 0, UINT32_MAX, 0, &c->heights, code);
    code = sim_option_number(invocation, OPTION_FAULTS, 0, 60000, 0, &faults, code);
    code = sim_option_number(invocation, OPTION_LOSS, 0, 1000, LOSS_DEFAULT, &loss, code);
    code = sim_option_number(invocation, OPTION_BANDWIDTH, 0, 10000000, 0, &bandwidth, code);
    code = sim_option_number(invocation, OPTION_EVERY, 0, 3600000, EVERY_DEFAULT_MS, &every, code);
    code = sim_option_number(invocation, OPTION_CHANGES, 0, 600, 0, &changes, code);
    code = sim_option_number(invocation, OPTION_VACANT, 0, MEMBERS_MAX - MEMBERS_MIN, 0, &vacant, code);
    code = sim_option_number(invocation, OPTION_RULES, RULES_FIRST, RULES_NEWEST, RULES_NEWEST, &rules, code);
    code = sim_option_number(invocation, OPTION_ACCIDENTS, 0, 600, 0, &accidents, code);
    code = sim_option_number(invocation, OPTION_SHRINK, 0, 100000, 200, ret_runs, code);
    if (code == COMMAND_DONE)
        code = sim_option_number(invocation, OPTION_BYZANTINE, 0, members > 1 ? members - 1 : changes > 0, 0,
                                 &byzantine, code);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_NETWORK, networks, "lan", &network);
    if (code != COMMAND_DONE) return code;
    if (members + vacant > MEMBERS_MAX)
        return command_misuse(invocation, "members and vacant places together can't exceed %d", MEMBERS_MAX);
    code = sim_read_switches(invocation, rules, changes, c);
    if (code != COMMAND_DONE) return code;
    if (members < genesis_members_min((uint32_t)rules, c->is_external ? ENGINE_COMETBFT : ENGINE_NATIVE))
        return command_misuse(invocation, "fewer than %d members take rules %d and the native engine", MEMBERS_MIN,
                              RULES_SMALL_GROUPS);
    c->is_reckless = option_given(invocation, OPTION_RECKLESS);
    if (c->is_reckless && (accidents == 0 || members >= MEMBERS_MIN || byzantine + changes > 0))
        return command_misuse(
            invocation,
            "--reckless needs --accidents and fewer than %d members, and can't go with --byzantine or --changes",
            MEMBERS_MIN);
    c->vacant = genesis_vacant_for((uint32_t)members, (uint32_t)vacant);
    c->members = (uint32_t)members + c->vacant;
    c->rules = (uint32_t)rules;
    c->run_us = seconds * 1000000;
    c->network = strcmp(network, "wan") == 0 ? NETWORK_WAN : NETWORK_LAN;
    c->bandwidth = bandwidth * 1000;
    c->submit_every_us = every * 1000;
    c->changes = (uint32_t)changes;
    c->byzantine = (uint32_t)byzantine;
    c->accidents = (uint32_t)accidents;
    c->attack = option_text(invocation, OPTION_ATTACK, NULL);
    c->trace = option_given(invocation, OPTION_TRACE) ? stdout : NULL;
    if (faults > 0)
        c->faults = (struct sim_faults){.loss_thousandths = (uint32_t)loss,
                                        .duplicate_thousandths = 10,
                                        .reorder_thousandths = 10,
                                        .per_minute = (uint32_t)faults};
    return COMMAND_DONE;
}

static int sim_read_twins(const struct invocation *invocation, struct sim_config *c) {
    uint64_t twins;
    int code = option_number(invocation, OPTION_TWINS, 0, 600, 0, &twins);
    if (code != COMMAND_DONE || twins == 0) return code;
    c->twins = (uint32_t)twins;
    if (c->members - c->vacant < 2 || c->rules < 2 || c->submit_every_us == 0)
        return command_misuse(invocation, "--twins needs two members, rules 2 or newer, and submissions");
    if (c->faults.per_minute + c->accidents + c->changes + c->byzantine + c->hosts > 0 || c->is_external)
        return command_misuse(invocation,
                              "--twins can't go with other faults, liars, --changes, --hosts or --external");
    return COMMAND_DONE;
}

static int sim_read_hosts(const struct invocation *invocation, struct sim_config *config) {
    uint64_t hosts, jumps, successors, images;
    int code = option_number(invocation, OPTION_HOSTS, 0, SIM_HOSTS_MAX, 0, &hosts);
    code = sim_option_number(invocation, OPTION_JUMPS, 0, 600, 0, &jumps, code);
    code = sim_option_number(invocation, OPTION_SUCCESSORS, 0, 600, 0, &successors, code);
    code = sim_option_number(invocation, OPTION_IMAGES, 0, 600, 0, &images, code);
    if (code != COMMAND_DONE) return code;
    const char *going_back = successors > 0 ? "successors" : "images";
    if (hosts == 0 && jumps + images + (config->has_checks || config->has_record ? 0 : successors) > 0)
        return command_misuse(invocation, "--%s needs --hosts",
                              jumps > 0    ? "jumps"
                              : images > 0 ? "images"
                                           : going_back);
    if (successors + images > 0 &&
        (option_given(invocation, OPTION_BYZANTINE) || option_given(invocation, OPTION_CHANGES) ||
         option_given(invocation, OPTION_EXTERNAL)))
        return command_misuse(invocation, "--%s can't go with --byzantine, --changes or --external", going_back);
    config->images = (uint32_t)images;
    config->successors = (uint32_t)successors;
    config->jumps = (uint32_t)jumps;
    if (hosts == 0) return COMMAND_DONE;
    if (config->rules < RULES_WITNESSES)
        return command_misuse(invocation, "--hosts needs rules %d or newer", RULES_WITNESSES);
    if (config->has_topics)
        return command_misuse(invocation,
                              "--hosts can't go with --topics or --crowd, which change and end the hosts' list");
    config->hosts = (uint32_t)hosts;
    return COMMAND_DONE;
}

static bool attack_known(const char *attack) {
    const char *name;
    for (uint32_t i = 0; (name = sim_attack_name(i, NULL)) != NULL; i++) {
        if (strcmp(name, attack) == 0) return true;
    }
    return false;
}

static int refuse_attack(const struct invocation *invocation, const char *attack) {
    const char *text, *name;
    for (uint32_t i = 0; (name = sim_attack_name(i, &text)) != NULL; i++) fprintf(stderr, "%-24s %s\n", name, text);
    return command_misuse(invocation, "unknown attack \"%s\"", attack);
}

/* Runs every seed, even after a failure. */
static bool run_seeds(struct sim_config *config, uint64_t seeds, uint64_t runs, bool json) {
    bool all_good = true;
    for (; seeds > 0; seeds--, config->seed++) {
        struct sim_report report;
        remember_seed(config->seed);
        bool good = sim_run(config, memory_disk(), &report);
        sim_print(&report, config, json);
        if (!good && config->schedule == NULL && runs > 0) sim_explain_failure(config, &report, (uint32_t)runs);
        all_good = all_good && good;
    }
    return all_good;
}

int sim_run_command(const struct invocation *invocation) {
    static struct sim_fault faults[SIM_FAULTS_MAX];
    struct sim_config config = {0};
    uint64_t seeds, runs;
#ifdef CREDIMUS_PLANTED_BUGS
    const char *bug = option_text(invocation, OPTION_PLANT, NULL);
    if (bug != NULL && !planted_bug_select(bug)) return command_misuse(invocation, "unknown bug \"%s\"", bug);
#endif
    if (option_given(invocation, OPTION_SCRIPT)) return run_script(invocation->values[OPTION_SCRIPT]);
    int code = read_config(invocation, &config, &runs);
    if (code == COMMAND_DONE) code = sim_read_hosts(invocation, &config);
    if (code == COMMAND_DONE) code = sim_read_twins(invocation, &config);
    code = sim_option_number(invocation, OPTION_SEEDS, 1, SEEDS_MAX, 1, &seeds, code);
    if (code != COMMAND_DONE) return code;
    if (config.attack != NULL && strcmp(config.attack, "mix") == 0) config.attack = NULL;
    if (config.attack != NULL && !attack_known(config.attack)) return refuse_attack(invocation, config.attack);
    if (option_given(invocation, OPTION_ONLY)) {
        if (seeds > 1) return command_misuse(invocation, "--only works with a single seed");
        remember_seed(config.seed);
        config.schedule_count = sim_drawn_faults(&config, faults);
        if (!keep_only(invocation->values[OPTION_ONLY], faults, &config.schedule_count))
            return command_misuse(invocation, "--only takes fault numbers in ascending order");
        config.schedule = faults;
    }
    return run_seeds(&config, seeds, runs, invocation->json) ? COMMAND_DONE : COMMAND_REFUSED;
}
