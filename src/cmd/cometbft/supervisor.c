/* credimus cometbft init and start. CometBFT exits when it loses its application, reads its key only once, and vets a peer
 * only when it connects. So `start` stays beside the node, and starts it again when the member is back or the roster has
 * changed. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cmd/cometbft/home.h"
#include "cmd/cometbft/program.h"
#include "cmd/try/processes.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/keys.h"
#include "node/signing_record.h"

enum {
    SUPERVISOR_ROUND_MS = 500,
    SUPERVISOR_ANSWER_SECONDS = 5,
    /* A node that fails this often in a row before it serves, beside a running member, needs its operator. */
    SUPERVISOR_FAILURES_MAX = 3,
    /* CometBFT dials a lost peer every five to eight seconds. */
    SUPERVISOR_LONELY_ROUNDS = 20,
    SUPERVISOR_DOUBLINGS_MAX = 6,
};

struct supervisor {
    const struct invocation *invocation;
    struct node_config config;
    struct client *client;  /* of the member */
    uint8_t key[KEY_BYTES]; /* the public half of the one that the node votes with */
    char program[PATH_MAX];
    char home[CONFIG_PATH_BYTES + sizeof COMETBFT_HOME];
    struct processes processes;
    uint32_t failures;
    uint32_t lonely_rounds;
    uint32_t doublings;        /* of the wait before the other key is tried */
    bool calls_with_newer_key; /* than it votes with */
    bool keeps_home;           /* for one restart */
    bool member_runs;
    bool stopping;
};

/* NULL if the member does not answer. /readyz has its answer in a 503 as well. */
static json_t *supervisor_ask(struct client *client, const char *path) {
    struct config_detail detail;
    struct reply reply;
    if (client_call(client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK) return NULL;
    json_t *json =
        reply.status == 200 || json_object_get(reply.json, "causes") != NULL ? json_incref(reply.json) : NULL;
    reply_free(&reply);
    return json;
}

static void supervisor_take_roster(struct roster *roster, const json_t *answer) {
    const json_t *members = json_object_get(answer, "members");
    if (reply_whole(answer, "epoch") <= (long long)roster->epoch) return;
    if (reply_whole(answer, "places") > roster->members && reply_whole(answer, "places") <= MEMBERS_MAX)
        roster->members = (uint32_t)reply_whole(answer, "places");
    for (uint32_t i = 0; i < roster->members; i++) (void)member_set_add(&roster->absent, i);
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        uint32_t place = (uint32_t)reply_whole(member, "member");
        struct slice key = slice_of_text(reply_text(member, "key", ""));
        if (place < roster->members && bytes_from_hex(key, roster->keys[place], KEY_BYTES) == STATUS_OK) {
            member_set_remove(&roster->absent, place);
        }
    }
}

/* The node knows no scopes, so it gets no announced address if the operator has narrowed them. */
static void supervisor_take_addresses(struct node_config *config, const json_t *peers) {
    if (config->dial_announced == CONFIG_DIAL_PUBLIC || config->dial_announced == CONFIG_DIAL_NONE) return;
    for (size_t i = 0; i < json_array_size(peers); i++) {
        char host[CONFIG_ADDRESS_BYTES];
        uint16_t port;
        uint32_t place = (uint32_t)reply_whole(json_array_get(peers, i), "member");
        const char *address = reply_text(json_array_get(peers, i), "address", "");
        if (place >= MEMBERS_MAX || config_address_split(address, host, &port) != STATUS_OK) continue;
        (void)snprintf(config->peers[place], CONFIG_ADDRESS_BYTES, "%s", address);
    }
}

/* A running member knows the others better than its files do. */
static int supervisor_consult_member(struct supervisor *supervisor) {
    struct client *client;
    int code = client_open(supervisor->invocation, supervisor->config.directory, false, &client);
    if (code != COMMAND_DONE) return code;
    client_close(supervisor->client);
    supervisor->client = client;
    client_set_timeout(client, SUPERVISOR_ANSWER_SECONDS);
    json_t *members = supervisor_ask(client, "/v1/members");
    json_t *status = members != NULL ? supervisor_ask(client, "/v1/status") : NULL;
    supervisor->member_runs = status != NULL;
    supervisor_take_roster(&supervisor->config.learned, members);
    supervisor_take_addresses(&supervisor->config, json_object_get(status, "peers"));
    json_decref(members);
    json_decref(status);
    return COMMAND_DONE;
}

static int supervisor_write_home(struct supervisor *supervisor) {
    const struct invocation *invocation = supervisor->invocation;
    struct node_config *config = &supervisor->config;
    struct config_detail detail;
    enum status status = node_config_load(invocation->arguments[0], config, &detail);
    if (status == STATUS_OK && config->genesis.engine != ENGINE_COMETBFT) {
        config_detail_set(&detail,
                          "the group of %s uses the native engine; "
                          "the engine is chosen when a group is founded (--engine cometbft)",
                          config->directory);
        status = STATUS_CONFLICT;
    }
    int code = status == STATUS_OK ? supervisor_consult_member(supervisor) : COMMAND_REFUSED;
    if (code == COMMAND_DONE) status = cometbft_home_write(config, &detail);
    memcpy(supervisor->key, config->secret + SECRET_BYTES - KEY_BYTES, KEY_BYTES);
    supervisor->calls_with_newer_key = false;
    supervisor->doublings = 0;
    node_config_wipe(config);
    (void)snprintf(supervisor->home, sizeof supervisor->home, "%s/" COMETBFT_HOME, config->directory);
    return status == STATUS_OK ? code : command_refuse(invocation, status_name(status), "%s", detail.text);
}

/* Whether that file holds the key that the node votes with, or with `is_newer` another one. */
static bool supervisor_load_key(const struct supervisor *supervisor, const char *name, bool is_newer,
                                uint8_t ret_secret[SECRET_BYTES]) {
    char path[CONFIG_PATH_BYTES];
    uint8_t key[KEY_BYTES];
    struct config_detail detail;
    enum status status = config_path(supervisor->config.directory, name, path, sizeof path);
    if (status == STATUS_OK) status = key_load(path, ret_secret, key, &detail);
    return status == STATUS_OK && (memcmp(key, supervisor->key, KEY_BYTES) != 0) == is_newer;
}

static bool supervisor_key_changed(const struct supervisor *supervisor) {
    uint8_t secret[SECRET_BYTES];
    bool has_changed = supervisor_load_key(supervisor, KEY_FILE, true, secret);
    crypto_wipe(secret, sizeof secret);
    return has_changed;
}

/* False once a signal has asked to stop. */
static bool supervisor_pause(struct supervisor *supervisor) {
    int taken = supervisor->stopping ? 0 : processes_next_signal(&supervisor->processes, SUPERVISOR_ROUND_MS);
    if (taken != 0 && taken != SIGCHLD) supervisor->stopping = true;
    return !supervisor->stopping;
}

static void supervisor_say(const char *news) { (void)fprintf(stderr, "credimus cometbft start: %s\n", news); }

/* CometBFT sometimes hangs while it shuts down over a lost application. Then a member is back and has no node. */
static bool supervisor_member_is_alone(const struct supervisor *supervisor) {
    json_t *readiness = supervisor_ask(supervisor->client, "/readyz");
    const json_t *causes = json_object_get(readiness, "causes");
    bool is_alone = false;
    for (size_t i = 0; i < json_array_size(causes); i++) {
        is_alone |= strcmp(reply_text(json_array_get(causes, i), "cause", ""), "no_engine") == 0;
    }
    json_decref(readiness);
    return is_alone;
}

/* Whether the node has long reached fewer than half of those whom its member reaches. One peer may be enough to pass everything
 * on, so a node that has one is disturbed ever more seldom. */
static bool supervisor_node_is_refused(struct supervisor *supervisor, const char *rpc) {
    json_t *status = supervisor_ask(supervisor->client, "/v1/status");
    const json_t *members = json_object_get(status, "peers");
    long long links = 0, peers = cometbft_program_peers(rpc);
    for (size_t i = 0; i < json_array_size(members); i++)
        links += json_is_true(json_object_get(json_array_get(members, i), "link"));
    json_decref(status);
    if (peers >= 0 && 2 * peers < links)
        supervisor->lonely_rounds++;
    else if (supervisor->lonely_rounds > 0)
        supervisor->lonely_rounds--;
    return supervisor->lonely_rounds >= (uint32_t)SUPERVISOR_LONELY_ROUNDS
                                            << (peers == 0 ? 0 : supervisor->doublings);
}

/* Once the others have replaced a key, they refuse it, even to a node that still lacks those blocks. Before that they refuse the new
 * one. So a refused node calls with both in turn. It keeps the old one for its votes, which the group may need. */
static const char *supervisor_try_other_key(struct supervisor *supervisor, const char *rpc) {
    uint8_t secret[SECRET_BYTES];
    struct config_detail detail;
    const bool is_newer = !supervisor->calls_with_newer_key;
    bool has_other = supervisor_load_key(supervisor, KEY_FILE, is_newer, secret) ||
                     supervisor_load_key(supervisor, is_newer ? KEY_NEXT_FILE : KEY_OLD_FILE, is_newer, secret);
    bool is_written = has_other && supervisor_node_is_refused(supervisor, rpc) &&
                      cometbft_home_write_node_key(&supervisor->config, secret, &detail) == STATUS_OK;
    crypto_wipe(secret, sizeof secret);
    if (!is_written) return NULL;
    supervisor->calls_with_newer_key = is_newer;
    supervisor->keeps_home = true;
    if (supervisor->doublings < SUPERVISOR_DOUBLINGS_MAX) supervisor->doublings++;
    return "the node reaches too few others; restarting it with the member's other key";
}

/* Why the node should be restarted now, or NULL. The node's view counts, not the member's: validators that leave still
 * vote on the first block of the next epoch. */
static const char *supervisor_inspect_node(struct supervisor *supervisor, struct cometbft_fact *validators) {
    char rpc[CONFIG_SOCKET_BYTES];
    config_socket_resolve(&supervisor->config, supervisor->config.cometbft.rpc, rpc);
    if (supervisor->failures > 0 && !cometbft_program_serves(rpc, &supervisor->config.chain)) return NULL;
    supervisor->failures = 0;
    if (supervisor_member_is_alone(supervisor)) {
        (void)kill(supervisor->processes.ids[0], SIGKILL);
        return "the node has lost its member; restarting it";
    }
    struct cometbft_fact next = cometbft_program_ask(rpc, "header", "header", "next_validators_hash");
    if (validators->text[0] == '\0') *validators = next;
    if (next.text[0] != '\0' && strcmp(next.text, validators->text) != 0)
        return "the members have changed; restarting the node";
    if (supervisor_key_changed(supervisor)) {
        struct cometbft_fact power = cometbft_program_ask(rpc, "status", "validator_info", "voting_power");
        if (strcmp(power.text, "0") == 0) return "the member has a new key; restarting the node";
    }
    return supervisor_try_other_key(supervisor, rpc);
}

/* Returns when the node has ended. */
static void supervisor_watch_node(struct supervisor *supervisor) {
    struct cometbft_fact validators = {0};
    const char *news = NULL;
    uint32_t place;
    int how = 0;
    supervisor->failures++;
    supervisor->lonely_rounds = 0;
    supervisor->keeps_home = false;
    while (news == NULL && supervisor_pause(supervisor)) {
        bool has_exited = processes_reap(&supervisor->processes, &place, &how);
        news = has_exited ? "the node has exited" : supervisor_inspect_node(supervisor, &validators);
    }
    if (WIFSIGNALED(how) && WTERMSIG(how) == SIGKILL) supervisor->failures = 0;
    if (news != NULL) supervisor_say(news);
    processes_stop_all(&supervisor->processes);
}

static int supervisor_run_node(struct supervisor *supervisor) {
    const struct process_plan plan = {.program = supervisor->program,
                                      .arguments = {"cometbft", "start", "--home", COMETBFT_HOME},
                                      .working_directory = supervisor->config.directory};
    if (supervisor->failures == SUPERVISOR_FAILURES_MAX) {
        return command_refuse(supervisor->invocation, status_name(STATUS_UNAVAILABLE),
                              "the node failed to start %d times in a row; its messages above say why",
                              SUPERVISOR_FAILURES_MAX);
    }
    if (signing_record_look(supervisor->config.directory) == SIGNING_RECORD_LOST) {
        return command_refuse(supervisor->invocation, status_name(STATUS_NOT_FOUND),
                              "the node's record of its votes is lost; restart the member, which replaces it safely");
    }
    if (!processes_spawn(&supervisor->processes, 0, &plan)) {
        return command_refuse(supervisor->invocation, status_name(STATUS_IO), "%s cannot be started: %s",
                              plan.program, strerror(errno));
    }
    supervisor_watch_node(supervisor);
    return COMMAND_DONE;
}

static int supervisor_await_member(struct supervisor *supervisor) {
    int code = COMMAND_DONE;
    supervisor_say("waiting for the member (credimus start)");
    supervisor->failures = 0;
    while (code == COMMAND_DONE && !supervisor->member_runs && supervisor_pause(supervisor)) {
        code = supervisor_consult_member(supervisor);
    }
    return code;
}

static int supervisor_serve(struct supervisor *supervisor) {
    struct config_detail detail;
    int hold;
    int code = cometbft_program_find(supervisor->invocation, supervisor->program);
    if (code != COMMAND_DONE) return code;
    enum status status = directory_hold(supervisor->home, &hold, &detail);
    if (status == STATUS_LOCKED) config_detail_set(&detail, "the node in %s is already running", supervisor->home);
    if (status != STATUS_OK) return command_refuse(supervisor->invocation, status_name(status), "%s", detail.text);
    /* These would override --home. */
    (void)unsetenv("CMTHOME");
    (void)unsetenv("TMHOME");
    processes_begin(&supervisor->processes, SIGKILL);
    while (code == COMMAND_DONE && !supervisor->stopping) {
        code = supervisor->member_runs ? supervisor_run_node(supervisor) : supervisor_await_member(supervisor);
        if (code == COMMAND_DONE && !supervisor->stopping && !supervisor->keeps_home)
            code = supervisor_write_home(supervisor);
    }
    directory_release(hold);
    return code;
}

static int supervisor_report_home(struct supervisor *supervisor) {
    char start[DIRECTORY_COMMAND_BYTES];
    directory_start_command(supervisor->config.directory, true, start);
    (void)printf("%s is ready; start the node: %s\n", supervisor->home, start);
    return COMMAND_DONE;
}

static int supervisor_with_home(const struct invocation *invocation, int (*then)(struct supervisor *supervisor)) {
    struct supervisor *supervisor = calloc(1, sizeof *supervisor);
    CHECK(supervisor != NULL);
    supervisor->invocation = invocation;
    int code = supervisor_write_home(supervisor);
    if (code == COMMAND_DONE) code = then(supervisor);
    client_close(supervisor->client);
    free(supervisor);
    return code;
}

static int supervisor_run_init(const struct invocation *invocation) {
    return supervisor_with_home(invocation, supervisor_report_home);
}

static int supervisor_run_start(const struct invocation *invocation) {
    return supervisor_with_home(invocation, supervisor_serve);
}

const struct command command_cometbft_init = {
    .name = "cometbft init",
    .arguments = "MEMBER_DIR",
    .help = "Write the home of a member's CometBFT node",
    .more = "Creates MEMBER_DIR/cometbft with the node's genesis, keys and config.toml. "
            "Run again, it updates the keys and the marked lines of config.toml, and keeps everything else. "
            "You need it only to edit config.toml before the first start, or to run CometBFT yourself.",
    .arguments_min = 1,
    .arguments_max = 1,
    .directory = COMMAND_MEMBER_FIRST,
    .run = supervisor_run_init,
};

const struct command command_cometbft_start = {
    .name = "cometbft start",
    .arguments = "MEMBER_DIR",
    .help = "Run a member's CometBFT node in the foreground",
    .more =
        "Run it beside `credimus start`, in either order. "
        "It does what `credimus cometbft init` does, and restarts the node after the member has restarted or the members have changed. "
        "The program is $COMETBFT, or cometbft on the PATH or in ~/go/bin.",
    .arguments_min = 1,
    .arguments_max = 1,
    .directory = COMMAND_MEMBER_FIRST,
    .run = supervisor_run_start,
};
