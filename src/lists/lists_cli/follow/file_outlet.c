/* The outlet of --format, --output and --hook. A file can only be written whole, which takes a large list a fifth of a second. So a
 * forked **writer** does it from its snapshot of the list, while the follower goes on, and takes its memory with it. Changes
 * that come meanwhile, or in the pause after it, share the next file. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/output.h"
#include "confine/sandbox.h"
#include "home/keys.h"
#include "lists_cli/follow/hook.h"
#include "lists_cli/follow/outlet_kinds.h"
#include "lists_cli/lookup/list_output.h"

/* The pause is this many times the writer's CPU time. */
enum { FILE_OUTLET_PAUSE_FACTOR = 20, FILE_OUTLET_PAUSE_MS_MIN = 100, FILE_OUTLET_PAUSE_MS_MAX = 60000 };
enum { FILE_OUTLET_RETRY_MS_MIN = 1000, FILE_OUTLET_RETRY_MS_MAX = 60000 };
enum { FILE_OUTLET_WATCH_MS = 2000 };
/* The writer's exit statuses, beside those of a command. */
enum { FILE_OUTLET_SAME = 3 };

enum file_outlet_phase { FILE_OUTLET_IDLE, FILE_OUTLET_WRITING, FILE_OUTLET_LOADING, FILE_OUTLET_PAUSING };

struct file_outlet {
    struct list_outlet outlet;
    struct outlet_site site;
    const char *path;
    enum file_outlet_phase phase;
    bool is_outdated; /* the file lacks a commit */
    bool is_unloaded; /* the hook has not taken this file; so it is at the start, since a reboot empties a firewall */
    uint64_t pause_ms;
    uint64_t retry_ms;
    struct stat left; /* the file, as the writer and the hook have left it */
    char trouble[CONFIG_PATH_BYTES + 128];

    uv_timer_t timer;
    pid_t writer;
    uv_poll_t *writer_poll; /* on a pipe that it closes by ending */
    int writer_pipe;
    bool has_hook;
    struct hook hook;
    uv_poll_t *hook_poll;
};

/* The writer. */

static void file_outlet_add(void *context, const struct list_entry *entry) { blocklist_add(context, entry); }

static bool file_outlet_has(const char *path, struct slice text) {
    uint8_t piece[16384];
    struct config_detail detail;
    int file;
    ssize_t got;
    if (file_open(path, false, &file, &detail) != STATUS_OK) return false;
    while ((got = read(file, piece, sizeof piece)) > 0 && (size_t)got <= text.bytes &&
           memcmp(piece, text.data, (size_t)got) == 0)
        text = slice_of(text.data + got, text.bytes - (size_t)got);
    (void)close(file);
    return got == 0 && text.bytes == 0;
}

static _Noreturn void file_outlet_write(const struct file_outlet *file, int pipe, pid_t parent) {
    static const int numbers[] = {SIGHUP, SIGINT, SIGTERM};
    const struct outlets *outlets = file->site.outlets;
    struct blocklist list;
    size_t bytes;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) (void)signal(numbers[i], SIG_DFL);
    (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() != parent) _exit(COMMAND_REFUSED);
    sandbox_close_all_but(pipe);
    blocklist_begin(&list, &outlets->choice, &outlets->allowed);
    outlets_each(outlets, file_outlet_add, &list);
    char *text = list_output_text(&list, file->site.topic, outlets_marking(outlets), file->path, &bytes);
    if (file_outlet_has(file->path, slice_of(text, bytes))) _exit(FILE_OUTLET_SAME);
    output_mark(outlets_marking(outlets), true);
    _exit(output_write(file->site.invocation, file->path, slice_of(text, bytes)));
}

/* The phases. */

static void file_outlet_on_freed(uv_handle_t *handle) { free(handle); }

static uv_poll_t *file_outlet_poll(struct file_outlet *file, int descriptor) {
    uv_poll_t *poll = malloc(sizeof *poll);
    CHECK(poll != NULL);
    MUST(uv_poll_init(file->site.loop, poll, descriptor));
    poll->data = file;
    return poll;
}

static void file_outlet_on_due(uv_timer_t *timer);

/* rbldnsd and web servers tell a new file by its size and the second of its time. So no two files share a second, even by the
 * kernel's coarse clock. */
static uint64_t file_outlet_rest_of_second_ms(void) {
    enum { COARSE_MS = 20 };
    return 1000 - command_wall_us() / 1000 % 1000 + COARSE_MS;
}

/* Only a regular file is watched. A missing one counts as that too, unless a hook may have taken it away. */
static void file_outlet_note_left(struct file_outlet *file) {
    if (stat(file->path, &file->left) != 0) file->left = (struct stat){.st_mode = file->has_hook ? 0 : S_IFREG};
}

static void file_outlet_pause(struct file_outlet *file, bool has_failed) {
    uint64_t pause_ms = num_max_u64(file->pause_ms, file_outlet_rest_of_second_ms());
    file_outlet_note_left(file);
    if (!has_failed) file->trouble[0] = '\0';
    file->retry_ms =
        has_failed ? num_min_u64(num_max_u64(2 * file->retry_ms, FILE_OUTLET_RETRY_MS_MIN), FILE_OUTLET_RETRY_MS_MAX)
                   : 0;
    file->phase = FILE_OUTLET_PAUSING;
    uv_update_time(file->site.loop);
    MUST(uv_timer_start(&file->timer, file_outlet_on_due, num_max_u64(pause_ms, file->retry_ms), 0));
}

static void file_outlet_on_loaded(uv_poll_t *poll, int error, int events) {
    struct file_outlet *file = poll->data;
    int result = hook_result(&file->hook);
    (void)error;
    (void)events;
    (void)uv_poll_stop(poll);
    file->is_unloaded = result != 0;
    if (result < 0)
        (void)snprintf(file->trouble, sizeof file->trouble,
                       "the process that runs the hook has ended; restart the follower");
    else
        (void)snprintf(file->trouble, sizeof file->trouble, "the hook has failed with exit status %d", result);
    file_outlet_pause(file, result != 0);
}

static void file_outlet_load(struct file_outlet *file) {
    file->is_unloaded &= file->has_hook;
    if (!file->is_unloaded) {
        file_outlet_pause(file, false);
        return;
    }
    file->phase = FILE_OUTLET_LOADING;
    hook_run(&file->hook);
    MUST(uv_poll_start(file->hook_poll, UV_READABLE, file_outlet_on_loaded));
}

static void file_outlet_fail_writing(struct file_outlet *file) {
    (void)snprintf(file->trouble, sizeof file->trouble, "%s could not be written", file->path);
    file->is_outdated = true;
    file_outlet_pause(file, true);
}

/* Returns its exit status, or -1. */
static int file_outlet_end_writer(struct file_outlet *file) {
    struct rusage used = {0};
    int status = -1;
    uv_close((uv_handle_t *)file->writer_poll, file_outlet_on_freed);
    (void)close(file->writer_pipe);
    while (wait4(file->writer, &status, 0, &used) < 0 && errno == EINTR) continue;
    uint64_t cpu_ms = (uint64_t)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1000 +
                      (uint64_t)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1000;
    file->pause_ms = num_min_u64(num_max_u64(FILE_OUTLET_PAUSE_FACTOR * cpu_ms, FILE_OUTLET_PAUSE_MS_MIN),
                                 FILE_OUTLET_PAUSE_MS_MAX);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void file_outlet_on_written(uv_poll_t *poll, int error, int events) {
    struct file_outlet *file = poll->data;
    int code = file_outlet_end_writer(file);
    (void)error;
    (void)events;
    file->is_unloaded |= code != FILE_OUTLET_SAME;
    if (code == COMMAND_DONE || code == FILE_OUTLET_SAME)
        file_outlet_load(file);
    else
        file_outlet_fail_writing(file);
}

static void file_outlet_start_writer(struct file_outlet *file) {
    int ends[2];
    pid_t parent = getpid();
    if (pipe2(ends, O_CLOEXEC) != 0) {
        file_outlet_fail_writing(file);
        return;
    }
    (void)fflush(stdout);
    file->writer = fork();
    if (file->writer == 0) file_outlet_write(file, ends[1], parent);
    (void)close(ends[1]);
    if (file->writer < 0) {
        (void)close(ends[0]);
        file_outlet_fail_writing(file);
        return;
    }
    file->phase = FILE_OUTLET_WRITING;
    file->is_outdated = false;
    file->writer_pipe = ends[0];
    file->writer_poll = file_outlet_poll(file, ends[0]);
    MUST(uv_poll_start(file->writer_poll, UV_READABLE, file_outlet_on_written));
}

/* A quiet list would leave a deleted or damaged file so until its next change. */
static void file_outlet_on_watch(uv_timer_t *timer) {
    struct file_outlet *file = timer->data;
    struct stat about;
    if (stat(file->path, &about) == 0 && file_is_unchanged(&about, &file->left)) return;
    MUST(uv_timer_stop(timer));
    file_outlet_start_writer(file);
}

static void file_outlet_on_due(uv_timer_t *timer) {
    struct file_outlet *file = timer->data;
    file->phase = FILE_OUTLET_IDLE;
    /* A hook that is tried again must not get a file that was deleted or damaged meanwhile. */
    if (file->is_outdated || file->is_unloaded)
        file_outlet_start_writer(file);
    else if (S_ISREG(file->left.st_mode))
        MUST(uv_timer_start(timer, file_outlet_on_watch, FILE_OUTLET_WATCH_MS, FILE_OUTLET_WATCH_MS));
}

/* The outlet. It keeps no copy, so only a commit matters. */

static void file_outlet_begin(struct list_outlet *outlet, const struct blocklist_choice *choice,
                              const struct allowlist *allowed) {
    (void)outlet;
    (void)choice;
    (void)allowed;
}

static void file_outlet_put(struct list_outlet *outlet, const struct list_entry *entry) {
    (void)outlet;
    (void)entry;
}

static void file_outlet_drop(struct list_outlet *outlet, struct slice subject) {
    (void)outlet;
    (void)subject;
}

/* The other outlets go first. */
static void file_outlet_commit(struct list_outlet *outlet) {
    struct file_outlet *file = (struct file_outlet *)outlet;
    file->is_outdated = true;
    if (file->phase == FILE_OUTLET_IDLE) MUST(uv_timer_start(&file->timer, file_outlet_on_due, 0, 0));
}

static const char *file_outlet_trouble(const struct list_outlet *outlet) {
    const struct file_outlet *file = (const struct file_outlet *)outlet;
    return file->trouble[0] != '\0' ? file->trouble : NULL;
}

static bool file_outlet_is_busy(const struct list_outlet *outlet) {
    const struct file_outlet *file = (const struct file_outlet *)outlet;
    return file->phase == FILE_OUTLET_WRITING || file->phase == FILE_OUTLET_LOADING ||
           (file->is_outdated && file->trouble[0] == '\0');
}

static void file_outlet_on_closed(uv_handle_t *handle) { free(handle->data); }

static void file_outlet_close(struct list_outlet *outlet) {
    struct file_outlet *file = (struct file_outlet *)outlet;
    if (file->phase == FILE_OUTLET_WRITING) (void)file_outlet_end_writer(file);
    if (file->has_hook) {
        uv_close((uv_handle_t *)file->hook_poll, file_outlet_on_freed);
        hook_close(&file->hook);
    }
    uv_close((uv_handle_t *)&file->timer, file_outlet_on_closed);
}

int file_outlet_open(const struct outlet_site *site, struct list_outlet **ret_outlet) {
    const struct invocation *invocation = site->invocation;
    const char *path = list_output_value(invocation, "output"), *command = list_output_value(invocation, "hook");
    struct hook hook = {0};
    if (path == NULL && (command != NULL || list_output_value(invocation, "format") != NULL))
        return command_misuse(invocation, "--%s needs a file: -o FILE", command != NULL ? "hook" : "format");
    if (path == NULL) return COMMAND_DONE;
    if (command != NULL && !hook_start(&hook, command, path))
        return command_refuse(invocation, status_name(STATUS_IO),
                              "the process that runs the hook could not be started: %s", strerror(errno));
    struct file_outlet *file = malloc(sizeof *file);
    CHECK(file != NULL);
    *file = (struct file_outlet){.outlet = {.begin = file_outlet_begin,
                                            .put = file_outlet_put,
                                            .drop = file_outlet_drop,
                                            .commit = file_outlet_commit,
                                            .trouble = file_outlet_trouble,
                                            .is_busy = file_outlet_is_busy,
                                            .close = file_outlet_close},
                                 .site = *site,
                                 .path = path,
                                 .is_unloaded = true,
                                 .has_hook = command != NULL,
                                 .hook = hook};
    MUST(uv_timer_init(site->loop, &file->timer));
    file->timer.data = file;
    if (file->has_hook) file->hook_poll = file_outlet_poll(file, hook.socket);
    *ret_outlet = &file->outlet;
    return COMMAND_DONE;
}
