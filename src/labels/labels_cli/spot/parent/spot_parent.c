#include "labels_cli/spot/parent/spot_parent.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/client/markings.h"
#include "cli/terminal/output.h"
#include "home/interrupt.h"
#include "home/owner.h"
#include "labels_cli/layout_options.h"
#include "labels_cli/spot/parent/spot_store.h"
#include "labels_cli/spot/spot_options.h"
#include "tables_cli/confined/broker.h"
#include "tables_cli/confined/forwarded.h"
#include "text/scan.h"
#include "text/text.h"

/* A frame of CONFINED_SPOT_CHECK has one of these, a byte for the file or the kind of reply, and the body. */
enum {
    SPOT_ASK_WRITE,
    SPOT_ASK_JUDGE,
    SPOT_ASK_NEXT,
    SPOT_ASK_REPLY,
    SPOT_ASK_PROBE,
    SPOT_ASK_PUT_VOTES,
    SPOT_ASK_SAVE_VOTES,
    SPOT_ASK_OPEN_VOTES
};
enum { SPOT_ROUTES_MAX = 8, SPOT_PATTERN_BYTES = 160 };

struct spot_parent {
    struct broker broker; /* first, since it is the context of both servers */
    bool (*serve_member)(void *context, const struct channel *channel, const struct channel_frame *frame);
    struct forwarded_route routes[SPOT_ROUTES_MAX + 1];
    char patterns[SPOT_ROUTES_MAX][SPOT_PATTERN_BYTES];
    struct spot_paths paths;
    struct stat seen[SPOT_FILES];
    bool is_backed_up[SPOT_FILE_SAMPLE]; /* or it needs no copy */
    struct spot_store store;
    struct spot_server *server;
    bool has_announced;
    int lock;
};

const char *spot_old_file(const char *path) {
    struct stat about;
    if (path == NULL) return NULL;
    if (strcmp(path, "-") == 0) path = "./-";
    return stat(path, &about) == 0 && S_ISREG(about.st_mode) && about.st_size > 0 &&
                   (size_t)about.st_size <= TOKENS_BYTES_MAX
               ? path
               : NULL;
}

/* The child's side. */

static void spot_parent_tell(uint8_t what, uint8_t which, struct slice body) {
    const uint8_t head[] = {what, which};
    (void)fflush(stdout);
    confined_tell(CONFINED_SPOT_CHECK, slice_of(head, sizeof head), body);
}

int spot_parent_write(enum spot_file file, struct slice bytes, char ret_why[SPOT_WHY_BYTES]) {
    spot_parent_tell(SPOT_ASK_WRITE, (uint8_t)file, bytes);
    const struct channel_frame answer = confined_hear();
    const int code = (uint8_t)answer.data[0];
    if (code != COMMAND_DONE) (void)snprintf(ret_why, SPOT_WHY_BYTES, "%s", answer.data + 1);
    free(answer.data);
    return code;
}

enum spot_mark spot_parent_judge(enum spot_file file) {
    spot_parent_tell(SPOT_ASK_JUDGE, (uint8_t)file, slice_of(NULL, 0));
    const struct channel_frame answer = confined_hear();
    const enum spot_mark mark = (uint8_t)answer.data[0];
    free(answer.data);
    return mark;
}

char *spot_parent_next(void) {
    spot_parent_tell(SPOT_ASK_NEXT, 0, slice_of(NULL, 0));
    const struct channel_frame answer = confined_hear();
    if (answer.bytes > 0) return answer.data;
    free(answer.data);
    return NULL;
}

void spot_parent_reply(enum spot_reply kind, struct slice body) {
    spot_parent_tell(SPOT_ASK_REPLY, (uint8_t)kind, body);
}

void spot_parent_probe(const char *const *paths, uint32_t count, bool *ret_is_shown) {
    struct text list = {.is_unbounded = true};
    for (uint32_t i = 0; i < count; i++) text_put(&list, paths[i], strlen(paths[i]) + 1);
    spot_parent_tell(SPOT_ASK_PROBE, 0, slice_of(list.data, list.bytes));
    text_free(&list);
    const struct channel_frame answer = confined_hear();
    for (uint32_t i = 0; i < count; i++) ret_is_shown[i] = i < answer.bytes && answer.data[i] != 0;
    free(answer.data);
}

void spot_parent_put_votes(struct slice piece) { spot_parent_tell(SPOT_ASK_PUT_VOTES, 0, piece); }

static int spot_parent_ask_of_votes(uint8_t what, const uint8_t *digest, int *ret_file) {
    spot_parent_tell(what, 0, slice_of(digest, SPOT_STORE_KEY_BYTES));
    const struct channel_frame answer = confined_hear();
    const int code = (uint8_t)answer.data[0];
    *ret_file = answer.file;
    free(answer.data);
    return code;
}

int spot_parent_save_votes(const uint8_t *digest) {
    int none;
    return spot_parent_ask_of_votes(SPOT_ASK_SAVE_VOTES, digest, &none);
}

int spot_parent_open_votes(const uint8_t *digest) {
    int file;
    const int error = spot_parent_ask_of_votes(SPOT_ASK_OPEN_VOTES, digest, &file);
    return error != 0 ? -error : file;
}

/* The parent's side. */

/* All zeros if there is no file. */
static struct stat spot_parent_look(const char *path) {
    struct stat about;
    return OWNER_CALL(path, stat(path, &about)) == 0 ? about : (struct stat){0};
}

static int spot_parent_write_output(struct spot_parent *parent, uint8_t file, struct slice bytes) {
    const struct invocation *invocation = parent->broker.job.invocation;
    const char *path = parent->paths.of[file];
    int code = parent->is_backed_up[file] ? COMMAND_DONE : spot_backup_make(invocation, path, bytes);
    parent->is_backed_up[file] = code == COMMAND_DONE;
    if (code == COMMAND_DONE) code = output_write(invocation, path, bytes);
    if (code == COMMAND_DONE) spot_backup_mark(path, bytes);
    return code;
}

/* A spreadsheet knows nothing of the lock. While the page is open, a person may also write answers into the table. */
static int spot_parent_replace(struct spot_parent *parent, uint8_t file, struct slice bytes) {
    const struct invocation *invocation = parent->broker.job.invocation;
    const char *path = parent->paths.of[file];
    const struct stat now = spot_parent_look(path), *seen = &parent->seen[file];
    if (parent->server != NULL && now.st_size > 0 &&
        (now.st_size != seen->st_size || now.st_mtim.tv_sec != seen->st_mtim.tv_sec ||
         now.st_mtim.tv_nsec != seen->st_mtim.tv_nsec))
        return command_refuse(
            invocation, status_name(STATUS_CONFLICT),
            "another program has changed %s, so it was not replaced; stop the command and run it again, which takes over the labels that were typed",
            path);
    const int code = file < SPOT_FILE_SAMPLE ? spot_parent_write_output(parent, file, bytes)
                                             : output_write(invocation, path, bytes);
    parent->seen[file] = spot_parent_look(path);
    if (code == COMMAND_DONE)
        parent->broker.job.outcome = parent->server != NULL ? "your answers are saved, and the same command resumes"
                                                            : "the output had been written";
    return code;
}

static struct slice spot_parent_await(struct spot_parent *parent) {
    if (!parent->has_announced) {
        interrupt_catch();
        (void)fprintf(
            stderr,
            "\nOpen this address in your browser:\n\n  %s\n\nEach answer is saved at once. Ctrl-C stops, and the same command resumes.\n\n",
            spot_server_url(parent->server));
    }
    parent->has_announced = true;
    return spot_server_next(parent->server);
}

/* Each path ends with a NUL. */
static void spot_parent_try_images(const struct spot_parent *parent, const struct channel *channel,
                                   struct slice paths) {
    uint8_t is_shown[SPOT_PROBES_MAX];
    size_t count = 0;
    for (const uint8_t *end; count < SPOT_PROBES_MAX && (end = memchr(paths.data, '\0', paths.bytes)) != NULL;) {
        const size_t bytes = (size_t)(end - paths.data);
        is_shown[count++] = spot_server_can_show(parent->server, slice_of(paths.data, bytes));
        paths = slice_of(end + 1, paths.bytes - bytes - 1);
    }
    (void)confined_answer(channel, slice_of(NULL, 0), slice_of(is_shown, count), -1);
}

static bool spot_parent_serve_votes(struct spot_parent *parent, const struct channel *channel, uint8_t what,
                                    struct slice body) {
    if (parent->serve_member != NULL) return false;
    if (what == SPOT_ASK_PUT_VOTES) return spot_store_put(&parent->store, body);
    if (body.bytes != SPOT_STORE_KEY_BYTES) return false;
    const bool saves = what == SPOT_ASK_SAVE_VOTES;
    const int file = saves ? -1 : spot_store_open(parent->broker.job.invocation, body.data);
    const uint8_t code = (uint8_t)(saves ? spot_store_end(&parent->store, body.data) : file < 0 ? -file : 0);
    (void)confined_answer(channel, slice_of(&code, 1), slice_of(NULL, 0), file < 0 ? -1 : file);
    if (file >= 0) (void)close(file);
    return true;
}

static bool spot_parent_serve(void *context, const struct channel *channel, const struct channel_frame *frame) {
    struct spot_parent *parent = context;
    if (frame->kind != CONFINED_SPOT_CHECK)
        return parent->serve_member != NULL && (frame->kind == CONFINED_MEMBER || frame->kind == CONFINED_CALL) &&
               parent->serve_member(context, channel, frame);
    if (frame->bytes < 2) return false;
    const uint8_t what = (uint8_t)frame->data[0], which = (uint8_t)frame->data[1];
    const struct slice body = slice_of(frame->data + 2, frame->bytes - 2);
    if (what >= SPOT_ASK_PUT_VOTES && what <= SPOT_ASK_OPEN_VOTES)
        return spot_parent_serve_votes(parent, channel, what, body);
    if (what == SPOT_ASK_WRITE && which < SPOT_FILE_LOCK && parent->paths.of[which] != NULL) {
        const uint8_t code = (uint8_t)spot_parent_replace(parent, which, body);
        (void)confined_answer(channel, slice_of(&code, 1), slice_of_text(command_last_error()), -1);
    } else if (what == SPOT_ASK_JUDGE && which < SPOT_FILE_SAMPLE && parent->paths.of[which] != NULL) {
        const uint8_t mark = (uint8_t)spot_backup_judge(parent->paths.of[which]);
        (void)confined_answer(channel, slice_of(&mark, 1), slice_of(NULL, 0), -1);
    } else if (what == SPOT_ASK_NEXT && parent->server != NULL) {
        (void)confined_answer(channel, slice_of(NULL, 0), spot_parent_await(parent), -1);
    } else if (what == SPOT_ASK_REPLY && parent->server != NULL && which < SPOT_REPLIES) {
        spot_server_reply(parent->server, which, body);
    } else if (what == SPOT_ASK_PROBE && parent->server != NULL) {
        spot_parent_try_images(parent, channel, body);
    } else {
        return false;
    }
    return true;
}

/* The sheets are replaced all the time, so the lock is a file of its own. Its last holder may have removed it meanwhile. */
static int spot_parent_lock(struct spot_parent *parent) {
    const struct invocation *invocation = parent->broker.job.invocation;
    const char *path = parent->paths.of[SPOT_FILE_LOCK];
    struct stat about;
    const int file = OWNER_CALL(path, open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (file < 0)
        return command_refuse(invocation, status_name(STATUS_IO), "%s cannot be created: %s", path, strerror(errno));
    if (flock(file, LOCK_EX | LOCK_NB) == 0 && fstat(file, &about) == 0 && about.st_nlink > 0) {
        parent->lock = file;
        return COMMAND_DONE;
    }
    (void)close(file);
    return command_refuse(invocation, status_name(STATUS_CONFLICT),
                          "another `spot-check --web` is working on %s; use its page, or stop it first",
                          parent->paths.of[SPOT_FILE_OUTPUT]);
}

static int spot_parent_listen(struct spot_parent *parent) {
    const struct invocation *invocation = parent->broker.job.invocation;
    char shown[PATH_MAX];
    uint64_t port = 0;
    for (int file = SPOT_FILE_SAMPLE; file < SPOT_FILES; file++) owner_name(parent->paths.of[file]);
    int code = option_number(invocation, SPOT_PORT, 1, UINT16_MAX, 0, &port);
    if (code == COMMAND_DONE) code = spot_parent_lock(parent);
    if (code != COMMAND_DONE) return code;
    for (int file = 0; file < SPOT_FILES; file++) {
        if (parent->paths.of[file] == NULL) continue;
        parent->seen[file] = spot_parent_look(parent->paths.of[file]);
        output_sweep(parent->paths.of[file]);
    }
    (void)snprintf(shown, sizeof shown, "%s", option_text(invocation, SPOT_SHOW, ""));
    const mode_t mode = spot_parent_look(shown).st_mode;
    parent->server = spot_server_open((uint16_t)port, S_ISDIR(mode) ? shown : S_ISREG(mode) ? dirname(shown) : NULL);
    return parent->server != NULL
               ? COMMAND_DONE
               : command_refuse(invocation, status_name(STATUS_IO),
                                "the page can't listen on 127.0.0.1: %s; try another --port", strerror(errno));
}

/* A child that was taken over can write only to the named jury's check, and only the steps that the user has asked for. */
static int spot_parent_note_marking(struct spot_parent *parent) {
    const char *topic = option_text(parent->broker.job.invocation, SPOT_TOPIC, "");
    const int code = broker_connect(&parent->broker, false);
    if (code == COMMAND_DONE) markings_note_topic(parent->broker.client, slice_of_text(topic));
    return code;
}

static void spot_parent_begin_broker(const struct invocation *invocation, struct spot_parent *parent) {
    const bool draws = option_given(invocation, SPOT_DRAW);
    const struct {
        const char *ending;
        bool writes, is_needed;
    } own[] = {{"", false, true},
               {"/*", false, true},
               {"/*/certificate", false, true},
               {"", true, draws},
               {"/*/abandon", true, option_given(invocation, SPOT_ABANDON)},
               {"/*/answers", true, draws ? !spot_only_draws(invocation) : option_given(invocation, SPOT_SAMPLE)}};
    static const struct forwarded_route common[] = {
        {"/v1/genesis", "", false}, {"/v1/status", "", false}, {"/v1/topics", "", false}};
    size_t count = sizeof common / sizeof *common;
    broker_begin(invocation, &parent->broker);
    parent->broker.routes = memcpy(parent->routes, common, sizeof common);
    for (size_t i = 0; i < sizeof own / sizeof *own; i++) {
        (void)snprintf(parent->patterns[i], SPOT_PATTERN_BYTES, "/v1/topics/%s/spot-checks%s",
                       option_text(invocation, SPOT_TOPIC, ""), own[i].ending);
        if (own[i].is_needed)
            parent->routes[count++] =
                (struct forwarded_route){parent->patterns[i], own[i].writes ? "application/json" : "", own[i].writes};
    }
}

int spot_parent_run(const struct invocation *invocation, int (*work)(const struct invocation *invocation)) {
    struct spot_parent parent = {.broker.job = confined_job_of(invocation), .lock = -1};
    struct confined_job *job = &parent.broker.job;
    const bool has_member = invocation->command->remote;
    if (spot_reviewed_file(invocation, SPOT_REVIEWED_MAX) != NULL)
        return command_misuse(invocation, "--reviewed takes at most %d sheets; join some of them", SPOT_REVIEWED_MAX);
    spot_paths_find(invocation, &parent.paths);
    if (has_member) spot_parent_begin_broker(invocation, &parent);
    parent.serve_member = job->serve;
    job->serve = spot_parent_serve;
    job->context = &parent;
    for (uint32_t i = 0; i < invocation->arguments_count && !has_member; i++)
        confined_add(job, invocation->arguments[i]);
    for (size_t i = 0; i < SPOT_INPUTS; i++) confined_add(job, invocation->values[spot_inputs[i]]);
    for (uint32_t i = 1; spot_reviewed_file(invocation, i) != NULL; i++) /* the last is among those */
        confined_add(job, spot_reviewed_file(invocation, i - 1));
    for (int file = 0; file < SPOT_FILE_LOCK; file++) confined_add(job, spot_old_file(parent.paths.of[file]));
    confined_add(job, spot_old_file(invocation->values[SPOT_SAVE_LAYOUT]));
    confined_add_layouts(job);
    int code = confined_is_child() ? COMMAND_DONE : spot_check_options(invocation, &parent.paths);
    if (code == COMMAND_DONE && has_member && !confined_is_child()) code = spot_parent_note_marking(&parent);
    if (code == COMMAND_DONE && !confined_is_child() && option_given(invocation, SPOT_WEB) &&
        !layout_options_is_dry(invocation))
        code = spot_parent_listen(&parent);
    if (!confined_is_child()) spot_store_begin(invocation, &parent.paths, &parent.store);
    if (code == COMMAND_DONE) code = has_member ? broker_run(&parent.broker, work) : confined_run(job, work);
    (void)spot_store_end(&parent.store, NULL);
    spot_server_close(parent.server);
    if (parent.lock >= 0) {
        const char *path = parent.paths.of[SPOT_FILE_LOCK];
        if (spot_parent_look(path).st_size == 0) (void)OWNER_CALL(path, unlink(path));
        (void)close(parent.lock);
    }
    broker_end(&parent.broker);
    return code;
}
