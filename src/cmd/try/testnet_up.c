/* credimus testnet up: all members of a group on this machine, each its own process (cmd/try/processes.h), until Ctrl-C. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/check.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/cometbft/home.h"
#include "cmd/cometbft/program.h"
#include "cmd/try/processes.h"
#include "cmd/try/testnet.h"

enum { OPTION_MEMBERS, OPTION_THRESHOLD, OPTION_BASE_PORT, OPTION_ENGINE };

enum { READY_ROUNDS = 150, ROUND_MS = 200 };

static const struct option_spec options[] = {
    {"members", "N", "for a new group: the number of members (default 4)", 0},
    {"threshold", "FRACTION", "for a new group: the share of members that must agree (default 3/4)", 0},
    {"base-port", "P", "for a new group: the first port; the APIs begin 1000 above it (default 7100)", 0},
    {"engine", "native|cometbft", "for a new group: what orders the blocks (default native)", 0},
    {0},
};

struct testnet {
    const struct invocation *invocation;
    const char *directory;
    uint32_t members;
    uint32_t places; /* of processes: the members, then their CometBFT nodes, if any */
    struct processes processes;
    bool ready[MEMBERS_MAX];
    char apis[MEMBERS_MAX][sizeof "https://" + CONFIG_ADDRESS_BYTES];
    char rpcs[MEMBERS_MAX][CONFIG_SOCKET_BYTES];
    struct genesis genesis;
    struct hash chain;
};

static void testnet_log_directory(const struct testnet *net, uint32_t place, char ret_path[CONFIG_PATH_BYTES]) {
    (void)snprintf(ret_path, CONFIG_PATH_BYTES, "%s/m%u%s", net->directory, place % net->members,
                   place < net->members ? "" : "/" COMETBFT_HOME);
}

static int testnet_start_place(struct testnet *net, uint32_t place) {
    char directory[CONFIG_PATH_BYTES], logs[CONFIG_PATH_BYTES];
    uint32_t member = place % net->members;
    testnet_log_directory(net, member, directory);
    testnet_log_directory(net, place, logs);
    const struct process_plan node = {.arguments = {"credimus", "cometbft", "start", directory},
                                      .log_directory = logs};
    (void)mkdir(logs, 0700);
    if (place == member ? processes_start(&net->processes, place, directory)
                        : processes_spawn(&net->processes, place, &node))
        return COMMAND_DONE;
    return command_refuse(net->invocation, status_name(STATUS_IO), "m%u cannot be started: %s", member,
                          strerror(errno));
}

static void testnet_up_report_end(const struct testnet *net, uint32_t place, int how) {
    uint32_t member = place % net->members;
    (void)fprintf(stderr, "%sm%u ", place == member ? "" : "the node of ", member);
    if (WIFSIGNALED(how)) {
        (void)fprintf(stderr, "was killed by signal %d", WTERMSIG(how));
    } else {
        (void)fprintf(stderr, "exited with status %d", WEXITSTATUS(how));
    }
    (void)fprintf(stderr, "; start it again: credimus %sstart %s/m%u\n", place == member ? "" : "cometbft ",
                  net->directory, member);
}

/* Takes note of every member that ended; true when there was one. */
static bool testnet_up_reap(struct testnet *net, bool report) {
    bool any = false;
    uint32_t member;
    int how;
    while (processes_reap(&net->processes, &member, &how)) {
        any = true;
        if (report) testnet_up_report_end(net, member, how);
    }
    return any;
}

static bool testnet_up_is_ready(const struct testnet *net, uint32_t member, enum process_stage wanted) {
    char directory[CONFIG_PATH_BYTES];
    MUST(testnet_member_directory(net->directory, member, directory, sizeof directory));
    if (net->genesis.engine == ENGINE_COMETBFT && !cometbft_program_serves(net->rpcs[member], &net->chain))
        return false;
    return processes_stage(net->invocation, directory, &net->chain, member) >= wanted;
}

static bool all_ready(struct testnet *net, uint32_t count, enum process_stage wanted) {
    bool all = true;
    for (uint32_t i = 0; i < count; i++) {
        if (!net->ready[i]) net->ready[i] = testnet_up_is_ready(net, i, wanted);
        all = all && net->ready[i];
    }
    return all;
}

/* A member that exits now never started; its log says why. */
static int give_up(struct testnet *net, const char *why) {
    for (uint32_t i = 0; i < net->places; i++) {
        char directory[CONFIG_PATH_BYTES];
        testnet_log_directory(net, i, directory);
        if (net->processes.ids[i] == 0) processes_print_log_end(directory);
    }
    processes_stop_all(&net->processes);
    return command_refuse(net->invocation, status_name(STATUS_UNAVAILABLE),
                          "%s; the others were stopped, and the logs are in %s/m*/log", why, net->directory);
}

/* A member that is still dialling would not know what a script has just asked another. The wait for links is short,
 * because a peer that joined later may not be running. */
enum { LINK_ROUNDS = 3000 / ROUND_MS };

/* For the first `count` members. Links are awaited only if those are all. */
static int wait_until_ready(struct testnet *net, uint32_t count) {
    memset(net->ready, 0, sizeof net->ready);
    for (int round = 0; round < READY_ROUNDS; round++) {
        if (testnet_up_reap(net, true)) return give_up(net, "a member exited before it was ready");
        bool wants_links = count == net->members && round < LINK_ROUNDS;
        if (all_ready(net, count, wants_links ? PROCESS_LINKED : PROCESS_ANSWERS)) return COMMAND_DONE;
        int taken = processes_next_signal(&net->processes, ROUND_MS);
        if (taken != 0 && taken != SIGCHLD) return give_up(net, "interrupted");
    }
    return give_up(net, "not every member was ready in time");
}

static void testnet_up_print_table(const struct testnet *net) {
    (void)printf("%-16s %-24s %s\n", "MEMBER", "API", "DIRECTORY");
    for (uint32_t i = 0; i < net->members; i++) {
        (void)printf("%-16s %-24s %s/m%u\n", screen_name(net->genesis.member_names[i]), net->apis[i], net->directory,
                     i);
    }
    if (net->members == 1)
        (void)printf("\nthe member is running; Ctrl-C stops it\n");
    else
        (void)printf("\nall %u members are running%s; Ctrl-C stops them\n", net->members,
                     net->genesis.engine == ENGINE_COMETBFT ? " on CometBFT" : "");
    (void)fflush(stdout);
}

static int testnet_up_serve(struct testnet *net) {
    while (processes_running(&net->processes) > 0) {
        int taken = processes_next_signal(&net->processes, 1000);
        (void)testnet_up_reap(net, true);
        if (taken == 0 || taken == SIGCHLD) continue;
        processes_stop_all(&net->processes);
        (void)printf("stopped\n");
        return COMMAND_DONE;
    }
    return command_refuse(net->invocation, status_name(STATUS_UNAVAILABLE), "every member has exited");
}

/* The members' addresses, from their own configurations. */
static int testnet_up_load_members(struct testnet *net) {
    struct config_detail detail;
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    enum status status = STATUS_OK;
    net->members = genesis_heads(&net->genesis);
    net->places = net->genesis.engine == ENGINE_COMETBFT ? 2 * net->members : net->members;
    genesis_chain(&net->genesis, &net->chain);
    for (uint32_t i = 0; i < net->members && status == STATUS_OK; i++) {
        char directory[CONFIG_PATH_BYTES];
        MUST(testnet_member_directory(net->directory, i, directory, sizeof directory));
        status = node_config_load_public(directory, config, &detail);
        if (status == STATUS_OK)
            (void)snprintf(net->apis[i], sizeof net->apis[i], "%s://%s", config_has_tls(config) ? "https" : "http",
                           config->api);
        if (status == STATUS_OK) config_socket_resolve(config, config->cometbft.rpc, net->rpcs[i]);
    }
    free(config);
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(net->invocation, status_name(status), "%s", detail.text);
}

static int testnet_require_engine(const struct testnet *net, enum engine engine) {
    char program[PATH_MAX];
    return engine == ENGINE_COMETBFT ? cometbft_program_find(net->invocation, program) : COMMAND_DONE;
}

static int run_all(struct testnet *net) {
    int code = testnet_up_load_members(net);
    if (code == COMMAND_DONE) code = testnet_require_engine(net, net->genesis.engine);
    if (code != COMMAND_DONE) return code;
    processes_begin(&net->processes, SIGTERM);
    for (uint32_t i = 0; i < net->places && code == COMMAND_DONE; i++) {
        /* Scripts take an answer of the last member to mean that all are up. */
        if (i + 1 == net->members && net->genesis.engine == ENGINE_NATIVE) code = wait_until_ready(net, i);
        if (code == COMMAND_DONE) code = testnet_start_place(net, i);
    }
    if (code != COMMAND_DONE) {
        processes_stop_all(&net->processes);
        return code;
    }
    code = wait_until_ready(net, net->members);
    if (code != COMMAND_DONE) return code;
    testnet_up_print_table(net);
    return testnet_up_serve(net);
}

/* Creates the group if needed; an existing one must match the options. */
static int find_or_make(struct testnet *net) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    struct config_detail detail;
    struct testnet_plan plan;
    const struct invocation *invocation = net->invocation;
    int code = testnet_plan_from(invocation, OPTION_MEMBERS, OPTION_THRESHOLD, OPTION_BASE_PORT, &plan);
    if (code == COMMAND_DONE) code = option_engine(invocation, OPTION_ENGINE, &plan.engine);
    if (code == COMMAND_DONE) code = testnet_check_size(invocation, &plan);
    if (code == COMMAND_DONE) code = testnet_require_engine(net, plan.engine);
    if (code != COMMAND_DONE) return code;
    if (config_path(net->directory, GENESIS_FILE, path, sizeof path) != STATUS_OK ||
        strlen(net->directory) > CONFIG_PATH_BYTES - 64) {
        return command_misuse(invocation, "the path %s is too long", net->directory);
    }
    bool exists = stat(path, &about) == 0;
    enum status status = exists ? STATUS_OK : testnet_create(&plan, &detail);
    if (status == STATUS_OK) status = genesis_load(path, &net->genesis, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (option_given(invocation, OPTION_ENGINE) && plan.engine != net->genesis.engine) {
        return command_refuse(
            invocation, status_name(STATUS_CONFLICT),
            "%s already holds a group on the %s engine; leave out --engine, or choose another directory",
            net->directory, engine_name(net->genesis.engine));
    }
    bool differs = (option_given(invocation, OPTION_MEMBERS) && plan.members != genesis_heads(&net->genesis)) ||
                   (option_given(invocation, OPTION_THRESHOLD) &&
                    threshold_compare(plan.threshold, net->genesis.threshold) != 0);
    if (!differs) return COMMAND_DONE;
    return command_refuse(
        invocation, status_name(STATUS_CONFLICT),
        "%s already holds a group of %u members at %u/%u; leave out the options, or choose another directory",
        net->directory, genesis_heads(&net->genesis), net->genesis.threshold.numerator,
        net->genesis.threshold.denominator);
}

static int testnet_up_run(const struct invocation *invocation) {
    struct testnet *net = calloc(1, sizeof *net);
    CHECK(net != NULL);
    net->invocation = invocation;
    net->directory = invocation->arguments[0];
    int code = find_or_make(net);
    if (code == COMMAND_DONE) code = run_all(net);
    free(net);
    return code;
}

const struct command command_testnet_up = {
    .name = "testnet up",
    .arguments = "DIR",
    .help = "Run a test group on this machine, creating it if needed",
    .more = "Each member is a separate process, with its pid and log in DIR/m0, DIR/m1 and so on. "
            "With CometBFT, each also has a node, with its files in DIR/m0/cometbft and so on. "
            "Ctrl-C stops them all.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .directory = COMMAND_NEW_FIRST,
    .run = testnet_up_run,
};
