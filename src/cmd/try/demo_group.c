/* Drives the demo's members (cmd/try/demo.h). */
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

#include "base/check.h"
#include "cli/terminal/output.h"
#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "codec/base64.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "ledger/backup.h"
#include "ledger/ledger.h"
#include "quorum/quorum.h"
#include "wire/terms.h"

/* Only guards against hangs; a loaded machine may be slow. */
enum { WAIT_SECONDS = 180, LOOK_MS = 50, CALL_SECONDS = 30, SECRET_FILE_BYTES = 256 };
/* A belief record of eight members has a few hundred bytes. */
enum { DEMO_RECORD_BYTES = 8192 };

void demo_directory(const struct demo *demo, uint32_t place, char ret_path[CONFIG_PATH_BYTES]) {
    static const char *const folders[] = {[DEMO_COPY] = "m0-copy",
                                          [DEMO_OWNER] = DEMO_OWNER_MEMBER,
                                          [DEMO_FOLLOWER] = DEMO_FOLLOWER_FOLDER,
                                          [DEMO_RELAY] = DEMO_FOLLOWER_FOLDER};
    char station[sizeof "station-4294967295"];
    (void)snprintf(station, sizeof station, "station-%u", place - DEMO_STATIONS);
    enum status status = place >= DEMO_MEMBERS
                             ? config_path(demo->directory, place >= DEMO_STATIONS ? station : folders[place],
                                           ret_path, CONFIG_PATH_BYTES)
                             : testnet_member_directory(demo->directory, place, ret_path, CONFIG_PATH_BYTES);
    CHECK(status == STATUS_OK);
}

int demo_write_file(struct demo *demo, const char *name, struct slice bytes) {
    char path[CONFIG_PATH_BYTES];
    MUST(config_path(demo->directory, name, path, sizeof path));
    return output_write(demo->invocation, path, bytes);
}

int demo_write_text(struct demo *demo, const char *name, struct text *text) {
    CHECK(!text->failed);
    int code = demo_write_file(demo, name, slice_of(text->data, text->bytes));
    text_free(text);
    return code;
}

int demo_adopt(struct demo *demo, const char *topic, const char *const options[DEMO_ARGUMENTS_MAX]) {
    enum { FIRST_OPTION = 4 };
    char member[16];
    const char *words[DEMO_ARGUMENTS_MAX] = {"topic", "propose", member, topic};
    CHECK(options[DEMO_ARGUMENTS_MAX - FIRST_OPTION] == NULL);
    for (size_t i = FIRST_OPTION; i < DEMO_ARGUMENTS_MAX; i++) words[i] = options[i - FIRST_OPTION];
    int code = COMMAND_DONE;
    for (uint32_t i = 0; i < quorum_size(DEMO_MEMBERS, demo->genesis.threshold) && code == COMMAND_DONE; i++) {
        (void)snprintf(member, sizeof member, "m%u", i);
        code = demo_run_unseen(demo, COMMAND_DONE, words);
    }
    return code;
}

bool demo_forge(struct reply *certificate, const char *line, const char *mark, size_t offset, uint8_t bits) {
    uint8_t record[DEMO_RECORD_BYTES];
    size_t bytes;
    char *start = strstr(certificate->text, line);
    if (start == NULL) return false;
    start += strlen(line);
    if (base64_decode(slice_of(start, strcspn(start, "\n")), record, sizeof record, &bytes) != STATUS_OK)
        return false;
    uint8_t *found = memmem(record, bytes, mark, strlen(mark));
    if (found == NULL || offset >= bytes - (size_t)(found - record)) return false;
    found[offset] ^= bits;
    base64_encode(slice_of(record, bytes), start);
    return true;
}

static enum status copy_secret(const char *from, const char *to, const char *name, struct config_detail *ret_detail) {
    char source[CONFIG_PATH_BYTES];
    char target[CONFIG_PATH_BYTES];
    uint8_t secret[SECRET_FILE_BYTES];
    size_t bytes;
    TRY(config_path(from, name, source, sizeof source));
    TRY(config_path(to, name, target, sizeof target));
    TRY(file_read(source, true, secret, sizeof secret, &bytes, ret_detail));
    enum status status = file_create(target, 0600, slice_of(secret, bytes), ret_detail);
    crypto_wipe(secret, sizeof secret);
    return status;
}

/* Like copying a member's files to a second machine: only the addresses differ. */
static enum status copy_member(struct demo *demo, struct node_config *config, struct config_detail *ret_detail) {
    char from[CONFIG_PATH_BYTES];
    char path[CONFIG_PATH_BYTES];
    demo_directory(demo, 0, from);
    TRY(node_config_load_public(from, config, ret_detail));
    demo_directory(demo, DEMO_COPY, config->directory);
    if (mkdir(config->directory, 0700) != 0) {
        config_detail_set(ret_detail, "%s cannot be created: %s", config->directory, strerror(errno));
        return STATUS_IO;
    }
    TRY(copy_secret(from, config->directory, KEY_FILE, ret_detail));
    TRY(copy_secret(from, config->directory, TOKEN_FILE, ret_detail));
    unsigned port = demo->base_port + DEMO_COPY;
    (void)snprintf(config->listen, sizeof config->listen, "127.0.0.1:%u", port);
    (void)snprintf(config->api, sizeof config->api, "127.0.0.1:%u", port + TESTNET_API_PORT_OFFSET);
    TRY(config_path(config->directory, GENESIS_FILE, path, sizeof path));
    TRY(genesis_write(path, &config->genesis, ret_detail));
    return node_config_write(config, ret_detail);
}

int demo_create(struct demo *demo) {
    struct config_detail detail;
    struct testnet_plan plan = {.directory = demo->directory,
                                .members = DEMO_MEMBERS,
                                .threshold = THRESHOLD_DEFAULT,
                                .base_port = demo->base_port};
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    enum status status = testnet_create(&plan, &detail);
    if (status == STATUS_OK) status = copy_member(demo, config, &detail);
    if (status == STATUS_OK) {
        demo->genesis = config->genesis;
        genesis_chain(&demo->genesis, &demo->chain);
    }
    free(config);
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(demo->invocation, status_name(status), "%s", detail.text);
}

/* With only the key, the copy would check with the others before signing anything. */
int demo_copy_ledger(struct demo *demo) {
    char from[CONFIG_PATH_BYTES];
    char source[CONFIG_PATH_BYTES];
    char to[CONFIG_PATH_BYTES];
    char path[CONFIG_PATH_BYTES];
    char detail[CONFIG_PATH_BYTES];
    struct ledger_copied copied;
    demo_directory(demo, 0, from);
    demo_directory(demo, DEMO_COPY, to);
    enum status status = config_path(from, LEDGER_FILE, source, sizeof source);
    if (status == STATUS_OK) status = config_path(to, LEDGER_FILE, path, sizeof path);
    CHECK(status == STATUS_OK);
    const struct ledger_copy copy = {.source = source, .path = path, .chain = &demo->chain};
    status = ledger_copy(&copy, &copied, detail, sizeof detail);
    return status == STATUS_OK ? COMMAND_DONE : demo_fail(demo, "m0's ledger cannot be copied: %s", detail);
}

int demo_start(struct demo *demo, uint32_t place) {
    char directory[CONFIG_PATH_BYTES];
    demo_directory(demo, place, directory);
    /* A liar does without the guard that would let its copy give way. */
    bool is_told = setenv(TWIN_GUARD_VARIABLE, place == 0 || place == DEMO_COPY ? "off" : "on", 1) == 0;
    if (is_told && processes_start(&demo->processes, place, directory)) return COMMAND_DONE;
    return demo_fail(demo, "cannot start a process: %s", strerror(errno));
}

/* --- the API --- */

static int demo_open_client(struct demo *demo, uint32_t member) {
    char directory[CONFIG_PATH_BYTES];
    if (demo->clients[member] != NULL) return COMMAND_DONE;
    demo_directory(demo, member, directory);
    int code = client_open(demo->invocation, directory, true, &demo->clients[member]);
    if (code == COMMAND_DONE) client_set_timeout(demo->clients[member], CALL_SECONDS);
    return code;
}

void demo_close_clients(struct demo *demo) {
    for (uint32_t i = 0; i < DEMO_SERVERS; i++) {
        client_close(demo->clients[i]);
        demo->clients[i] = NULL;
    }
}

/* A body as text and its type; both NULL for a GET. */
static const char *type_of(const char *text) { return text != NULL ? "application/json" : NULL; }

static char *demo_text_of(json_t *body) {
    char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
    CHECK(body == NULL || text != NULL);
    json_decref(body);
    return text;
}

static struct slice bytes_of(const char *text) { return text != NULL ? slice_of_text(text) : slice_of(NULL, 0); }

int demo_call(struct demo *demo, uint32_t member, const char *path, json_t *body, struct reply *ret_reply) {
    client_hush_staleness();
    char *text = demo_text_of(body);
    int code = demo_open_client(demo, member);
    if (code == COMMAND_DONE) {
        code = client_demand(demo->clients[member], path, bytes_of(text), type_of(text), ret_reply);
    }
    free(text);
    return code;
}

json_t *demo_try(struct demo *demo, uint32_t member, const char *path, json_t *body) {
    struct config_detail detail;
    struct reply reply = {0};
    char *text = demo_text_of(body);
    if (demo_open_client(demo, member) == COMMAND_DONE &&
        client_call(demo->clients[member], path, bytes_of(text), type_of(text), &reply, &detail) == STATUS_OK) {
        (void)json_incref(reply.json);
    }
    free(text);
    json_t *json = reply.json;
    reply_free(&reply);
    return json;
}

json_t *demo_status(struct demo *demo, uint32_t member) { return demo_try(demo, member, "/v1/status", NULL); }

json_t *demo_look_at_question(struct demo *demo, uint32_t member, const char *read) {
    char path[128];
    (void)snprintf(path, sizeof path, "/v1/questions/%s?read=%s", demo->question, read);
    return demo_try(demo, member, path, NULL);
}

json_t *demo_look_up(struct demo *demo, uint32_t member, const char *subject) {
    char path[128];
    (void)snprintf(path, sizeof path, "/v1/topics/" TOPIC_THREATS "/lookup?subject=%s", subject);
    json_t *answer = demo_try(demo, member, path, NULL);
    json_t *finding = json_incref(json_object_get(json_array_get(json_object_get(answer, "subjects"), 0), "list"));
    json_decref(answer);
    return finding;
}

bool demo_is_listed(const json_t *finding) { return strcmp(reply_text(finding, "standing", ""), "listed") == 0; }

/* --- waiting --- */

int demo_fail(const struct demo *demo, const char *format, ...) {
    char sentence[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(sentence, sizeof sentence, format, arguments);
    va_end(arguments);
    return command_refuse(demo->invocation, status_name(STATUS_UNAVAILABLE), "%s", sentence);
}

static int demo_report_end(const struct demo *demo, uint32_t place, int how) {
    char directory[CONFIG_PATH_BYTES];
    demo_directory(demo, place, directory);
    processes_print_log_end(directory);
    bool is_killed = WIFSIGNALED(how);
    return demo_fail(demo, "%s ended unexpectedly, %s %d", place == DEMO_COPY ? "the copy of m0" : directory,
                     is_killed ? "by signal" : "with status", is_killed ? WTERMSIG(how) : WEXITSTATUS(how));
}

static time_t now_seconds(void) {
    struct timespec now;
    MUST(clock_gettime(CLOCK_MONOTONIC, &now));
    return now.tv_sec;
}

int demo_attend(struct demo *demo, int wait_ms) {
    uint32_t place;
    int how;
    /* A station ends by itself after its file. */
    if (processes_reap(&demo->processes, &place, &how) && (place < DEMO_STATIONS || how != 0))
        return demo_report_end(demo, place, how);
    int taken = processes_next_signal(&demo->processes, wait_ms);
    if (taken == 0 || taken == SIGCHLD) return COMMAND_DONE;
    demo->signal = taken;
    return COMMAND_REFUSED;
}

int demo_wait(struct demo *demo, const char *what, bool (*holds)(struct demo *demo)) {
    time_t end = now_seconds() + WAIT_SECONDS;
    int code = demo_attend(demo, 0);
    while (code == COMMAND_DONE && !holds(demo)) {
        code = demo_attend(demo, LOOK_MS);
        if (code == COMMAND_DONE && now_seconds() >= end) {
            code = demo_fail(demo, "gave up after %d s waiting until %s", WAIT_SECONDS, what);
        }
    }
    return code;
}

static bool demo_hears_all(const json_t *status) {
    const json_t *peers = json_object_get(status, "peers");
    bool all =
        json_array_size(peers) == DEMO_MEMBERS - 1 && json_array_size(json_object_get(status, "unreachable")) == 0;
    for (size_t i = 0; i < json_array_size(peers); i++) {
        all = all && json_is_true(json_object_get(json_array_get(peers, i), "link"));
    }
    return all;
}

bool demo_all_are_one(struct demo *demo) {
    bool all = true;
    json_t *first = demo_status(demo, 0);
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) {
        json_t *status = demo_status(demo, i);
        all = demo_hears_all(status) && reply_whole(status, "height") == reply_whole(first, "height") &&
              reply_whole(status, "final_height") == reply_whole(status, "height") &&
              strcmp(reply_text(status, "root", ""), reply_text(first, "root", "?")) == 0;
        json_decref(status);
    }
    json_decref(first);
    return all;
}

static bool demo_all_answer(struct demo *demo) {
    char directory[CONFIG_PATH_BYTES];
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) {
        demo_directory(demo, i, directory);
        all = processes_stage(demo->invocation, directory, &demo->chain, i) != PROCESS_SILENT;
    }
    return all;
}

int demo_start_group(struct demo *demo) {
    int code = COMMAND_DONE;
    for (uint32_t i = 0; i < DEMO_MEMBERS && code == COMMAND_DONE; i++) code = demo_start(demo, i);
    if (code == COMMAND_DONE) code = demo_wait(demo, "all members are running", demo_all_answer);
    return code == COMMAND_DONE ? demo_wait(demo, "all members are connected", demo_all_are_one) : code;
}
