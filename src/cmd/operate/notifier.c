#include "cmd/operate/notifier.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/local.h"
#include "client/connection.h"
#include "cmd/operate/health_view.h"
#include "home/keys.h"
#include "home/owner.h"

/* packaging/debian/credimus.postrm removes it. */
#define NOTIFIER_FOLDER "/var/lib/credimus-check"

/* A reboot or an upgrade is over sooner, and what follows from a fault has shown by then. Turns are counted, since clocks jump. */
enum { NOTIFIER_TURNS = 3 };
enum { NOTIFIER_PATIENCE_MS = 30000, NOTIFIER_PAUSE_US = 10000 };

/* The file. */

static const char *notifier_path(const char *root, const char *name, char ret_path[CONFIG_PATH_BYTES]) {
    (void)snprintf(ret_path, CONFIG_PATH_BYTES, "%s" NOTIFIER_FOLDER "%s", root, name);
    return ret_path;
}

/* {"told": {KEY: LEVEL}, "turns", "failure", "program"}. Without a good file, all was well. */
static json_t *notifier_load(const char *root) {
    char path[CONFIG_PATH_BYTES];
    json_t *state = json_load_file(notifier_path(root, "/told.json", path), 0, NULL);
    if (json_is_object(json_object_get(state, "told"))) return state;
    json_decref(state);
    return json_pack("{s:{}, s:i}", "told", "turns", 0);
}

static enum status notifier_save(const char *root, const json_t *state, struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES], *text = json_dumps(state, JSON_SORT_KEYS);
    CHECK(text != NULL);
    (void)mkdir(notifier_path(root, "", path), 0755);
    enum status status = file_replace(notifier_path(root, "/told.json", path), 0600, slice_of_text(text), ret_detail);
    free(text);
    return status;
}

/* A shell would also run a script without "#!", but the kernel does not. What this user may not read is not judged. */
static enum notifier_state notifier_examine(const char *program, bool is_expected) {
    char head[256] = "", interpreter[sizeof head];
    struct stat about;
    if (stat(program, &about) != 0)
        return errno != EACCES && (is_expected || lstat(program, &about) == 0) ? NOTIFIER_LOST : NOTIFIER_NONE;
    if (!S_ISREG(about.st_mode) || (about.st_mode & 0111) == 0) return NOTIFIER_NOT_EXECUTABLE;
    FILE *file = fopen(program, "re");
    if (file == NULL) return NOTIFIER_READY;
    bool is_binary = fgets(head, sizeof head, file) != NULL && strncmp(head, "\177ELF", 4) == 0;
    (void)fclose(file);
    bool is_script =
        sscanf(head, "#! %255s", interpreter) == 1 && strchr(head, '\r') == NULL && access(interpreter, X_OK) == 0;
    return is_binary || is_script ? NOTIFIER_READY : NOTIFIER_NO_INTERPRETER;
}

void notifier_look(const char *root, struct notifier_facts *ret_facts) {
    owner_name(notifier_path(root, "/told.json", ret_facts->record));
    owner_enter(ret_facts->record);
    json_t *state = notifier_load(root);
    const char *seen = reply_text(state, "program", NULL);
    (void)snprintf(ret_facts->program, sizeof ret_facts->program, "%s%s", seen != NULL ? "" : root,
                   seen != NULL ? seen : NOTIFIER_PROGRAM);
    (void)snprintf(ret_facts->failure, sizeof ret_facts->failure, "%s", reply_text(state, "failure", ""));
    ret_facts->state = notifier_examine(ret_facts->program, seen != NULL);
    owner_leave();
    json_decref(state);
}

/* The program. */

/* In a group of its own, so that all of it can be ended. Returns 0 or an errno. */
static int notifier_start(const char *program, int input, int output, pid_t *ret_child) {
    char *name = strdup(program), *arguments[] = {name, NULL};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t signals;
    CHECK(name != NULL);
    MUST(sigfillset(&signals));
    MUST(posix_spawnattr_init(&attributes));
    MUST(posix_spawnattr_setsigdefault(&attributes, &signals));
    MUST(posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF));
    MUST(posix_spawn_file_actions_init(&actions));
    for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++)
        MUST(posix_spawn_file_actions_adddup2(&actions, stream == STDIN_FILENO ? input : output, stream));
    int error = posix_spawn(ret_child, program, &actions, &attributes, arguments, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    (void)posix_spawnattr_destroy(&attributes);
    free(name);
    return error;
}

/* NULL if it has succeeded. */
static const char *notifier_await(pid_t child) {
    int how = 0;
    for (uint64_t from_ms = client_now_ms(); waitpid(child, &how, WNOHANG) == 0; (void)usleep(NOTIFIER_PAUSE_US)) {
        if (client_now_ms() - from_ms < NOTIFIER_PATIENCE_MS) continue;
        (void)kill(-child, SIGKILL);
        return "did not end within 30 seconds";
    }
    return WIFEXITED(how) && WEXITSTATUS(how) == 0 ? NULL : "has failed";
}

/* Returns why it has failed, or NULL. Names that others have chosen reach it only on its standard input. */
static json_t *notifier_tell(const char *program, json_t *troubles) {
    char said[NOTIFIER_FAILURE_BYTES / 2] = "", failure[NOTIFIER_FAILURE_BYTES];
    int output = memfd_create("said", MFD_CLOEXEC);
    FILE *input = fdopen(memfd_create("verdict", MFD_CLOEXEC), "w+");
    pid_t child = 0;
    CHECK(output >= 0 && input != NULL);
    health_print(input, troubles, false);
    int error = fflush(input) == 0 && lseek(fileno(input), 0, SEEK_SET) == 0
                    ? notifier_start(program, fileno(input), output, &child)
                    : errno;
    const char *how = error != 0 || child == 0 ? "can't be run" : notifier_await(child);
    if (pread(output, said, sizeof said - 1, 0) <= 0 && error != 0)
        (void)snprintf(said, sizeof said, "%s", strerror(error));
    (void)fclose(input);
    (void)close(output);
    if (how == NULL) return NULL;
    (void)snprintf(failure, sizeof failure, "%.150s %s%s%.*s", program, how, said[0] != '\0' ? ": " : "",
                   (int)strcspn(said, "\n"), said);
    return command_json_text(failure);
}

/* A turn. */

/* The program's own failure is no news for it. Nor is a trouble over while a notice has its key, as when a member that has just
 * started awaits a host that was dead. */
static json_t *notifier_news(const json_t *troubles, const json_t *told, json_t **ret_keys) {
    json_t *news = json_array();
    *ret_keys = json_object();
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        json_t *trouble = json_array_get(troubles, i);
        const char *key = reply_text(trouble, "key", "");
        bool is_notice = health_level_of(trouble) == HEALTH_OK;
        long long level = is_notice ? reply_whole(told, key) : health_level_of(trouble);
        if (strcmp(key, HEALTH_NOTIFIER) == 0) continue;
        if (!is_notice) MUST(json_array_append(news, trouble));
        if (level > reply_whole(*ret_keys, key)) MUST(json_object_set_new(*ret_keys, key, json_integer(level)));
    }
    return news;
}

/* Returns the next state. */
static json_t *notifier_turn(const char *program, json_t *state, const json_t *troubles) {
    json_t *keys, *told = json_object_get(state, "told"), *news = notifier_news(troubles, told, &keys),
                  *failure = NULL;
    long long earlier = reply_whole(state, "turns");
    long long turns = json_equal(told, keys)                     ? 0
                      : earlier >= 0 && earlier < NOTIFIER_TURNS ? earlier + 1
                                                                 : NOTIFIER_TURNS;
    bool is_there = access(program, F_OK) == 0 || errno != ENOENT;
    if ((turns == NOTIFIER_TURNS || json_object_get(state, "failure") != NULL) && is_there) {
        health_print(stdout, news, false);
        failure = notifier_tell(program, news);
        told = failure == NULL ? keys : told;
        turns = failure == NULL ? 0 : turns;
    }
    json_t *next = json_pack("{s:O, s:I, s:o*}", "told", told, "turns", (json_int_t)turns, "failure", failure);
    if (program[0] == '/' && (is_there || strcmp(reply_text(state, "program", ""), program) == 0))
        (void)json_object_set_new(next, "program", json_string(program));
    json_decref(keys);
    json_decref(news);
    return next;
}

/* On a full disk no turn can be counted. The owner then hears of it each minute, and not never. */
int notifier_run(const struct invocation *invocation, const char *program, json_t *troubles) {
    const char *root = local_root();
    struct config_detail detail;
    char pulse[CONFIG_PATH_BYTES], now[32];
    owner_act_as_root();
    (void)snprintf(pulse, sizeof pulse, "%s" NOTIFIER_PULSE, root);
    (void)snprintf(now, sizeof now, "%" PRIu64, client_now_ms());
    if (file_replace_unsynced(pulse, 0644, slice_of_text(now), &detail) != STATUS_OK) (void)unlink(pulse);
    json_t *state = notifier_load(root), *next = notifier_turn(program, state, troubles);
    enum status status = json_equal(state, next) ? STATUS_OK : notifier_save(root, next, &detail);
    if (status != STATUS_OK && reply_whole(next, "turns") % NOTIFIER_TURNS > 0)
        json_decref(notifier_tell(program, troubles));
    const char *failure = status != STATUS_OK ? detail.text : reply_text(next, "failure", NULL);
    int code = failure != NULL ? command_refuse(invocation, status_name(STATUS_IO), "%s", failure) : COMMAND_DONE;
    json_decref(next);
    json_decref(state);
    return code;
}
