/* A job for a confined child, and the parent that serves it (tables_cli/confined/confined.h). */
#include "tables_cli/confined/confined.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "confine/child.h"
#include "home/interrupt.h"
#include "home/owner.h"
#include "tables_cli/confined/inside.h"

/* Many times what the largest file takes. */
enum { CONFINED_PATIENCE_S = 600, CONFINED_PATIENCE_S_MAX = 1000000 };
/* An output file can be a few times as large as an input. */
#define CONFINED_FRAME_BYTES_MAX ((size_t)1 << 30)

_Static_assert(SANDBOX_PATHS_MAX >= COMMAND_ARGUMENTS_MAX + 8, "every argument and option may be a file");

/* Jobs. */

struct confined_job confined_job_of(const struct invocation *invocation) {
    return (struct confined_job){
        .invocation = invocation, .line = invocation->line, .outcome = "nothing was written"};
}

void confined_add(struct confined_job *job, const char *place) {
    struct stat about;
    if (place == NULL) return;
    CHECK(job->sandbox.paths_count + job->urls_count < SANDBOX_PATHS_MAX);
    if (options_is_url(place)) {
        job->urls[job->urls_count++] = place;
        job->sandbox.has_network = true;
        return;
    }
    job->sandbox.paths[job->sandbox.paths_count++] = place;
    if ((strcmp(place, "-") == 0 ? fstat(STDIN_FILENO, &about) : OWNER_CALL(place, stat(place, &about))) == 0)
        job->reads_stream |= !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode);
}

void confined_add_folder(struct confined_job *job, const char *place) {
    confined_add(job, place);
    job->sandbox.folder = place;
}

void confined_add_layouts(struct confined_job *job) {
    confined_add(job, option_named(job->invocation, "layout"));
    job->layouts = option_named(job->invocation, "save-layout");
}

/* Serving. */

struct confined_parent {
    struct child child; /* first, for on_wait */
    struct confined_job *job;
    bool has_entered;
    bool is_catching;
    bool has_written;
    bool lacks_memory; /* for a frame */
};

static void confined_pass_interrupt(struct child *child) {
    struct confined_parent *parent = (struct confined_parent *)child;
    if (!parent->is_catching || !interrupt_seen()) return;
    parent->is_catching = false;
    (void)kill(child->pid, INSIDE_INTERRUPT);
}

bool confined_answer(const struct channel *channel, struct slice head, struct slice body, int file) {
    (void)fflush(stdout);
    confined_pass_interrupt(channel->context);
    return channel_send(channel, CONFINED_ANSWER, head, body, file) == STATUS_OK;
}

static bool confined_answer_code(struct confined_parent *parent, int code) {
    uint8_t byte = (uint8_t)code;
    (void)confined_answer(&parent->child.channel, slice_of(&byte, 1), slice_of(NULL, 0), -1);
    return true;
}

static void confined_describe_gaps(unsigned missing, struct writer *writer) {
    static const struct {
        unsigned bit;
        const char *gap;
    } gaps[] = {
        {SANDBOX_NO_FILES, "without Landlock it could read this user's files, keys and tokens included"},
        {SANDBOX_NO_PORTS, "without Landlock's rules for TCP (Linux 6.7) it could call the ports of CometBFT"},
        {SANDBOX_NO_CALLS, "without seccomp it could make any system call"},
    };
    for (size_t i = 0; i < sizeof gaps / sizeof *gaps; i++) {
        if ((missing & gaps[i].bit) == 0) continue;
        writer_put_text(writer, writer->bytes > 0 ? "; " : "");
        writer_put_text(writer, gaps[i].gap);
    }
}

bool confined_accepts(const struct invocation *invocation, unsigned missing) {
    static bool has_warned;
    char gaps[512] = "";
    struct writer writer = writer_of(gaps, sizeof gaps - 1);
    confined_describe_gaps(missing, &writer);
    if (writer.bytes > 0 && invocation->needs_sandbox) {
        (void)command_refuse(
            invocation, status_name(STATUS_NOT_ALLOWED),
            "--sandbox is required, but this system can't fully confine the process that reads files: %s", gaps);
        return false;
    }
    if (writer.bytes > 0 && !has_warned)
        (void)fprintf(stderr,
                      "credimus %s: warning: this system can't fully confine the process that reads files: %s\n",
                      invocation->command->name, gaps);
    has_warned |= writer.bytes > 0;
    return true;
}

/* This frame comes before the child has read anything, so it is the one that can be believed. */
static bool confined_judge_sandbox(struct confined_parent *parent, unsigned missing) {
    struct confined_job *job = parent->job;
    parent->has_entered = true;
    job->is_refused =
        !confined_accepts(job->invocation, job->needs_ports ? missing : missing & ~(unsigned)SANDBOX_NO_PORTS);
    return !job->is_refused && confined_answer_code(parent, COMMAND_DONE);
}

static bool confined_serve_frame(struct confined_parent *parent, struct channel_frame *frame) {
    struct confined_job *job = parent->job;
    if (!parent->has_entered)
        return frame->kind == CONFINED_ENTERED && frame->bytes == 1 &&
               confined_judge_sandbox(parent, (uint8_t)frame->data[0]);
    switch (frame->kind) {
    case CONFINED_ALIVE: return frame->bytes == 0;
    case CONFINED_CATCH:
        /* Catching anew would swallow the second signal, which is to end both processes. */
        if (!interrupt_seen()) interrupt_catch();
        parent->is_catching = true;
        return frame->bytes == 0 && confined_answer_code(parent, COMMAND_DONE);
    case CONFINED_MARKING:
        if (frame->bytes != 2 || (uint8_t)frame->data[0] > MARKING_RED) return false;
        output_mark((enum marking)frame->data[0], frame->data[1] != 0);
        return true;
    case CONFINED_OUTPUT:
        if (job->output == NULL || parent->has_written) return false;
        int code = output_write(job->invocation, job->output, slice_of(frame->data, frame->bytes));
        parent->has_written = true;
        if (code == COMMAND_DONE) job->outcome = "the output had been written";
        return confined_answer_code(parent, code);
    case CONFINED_LAYOUTS:
        if (job->layouts == NULL) return false;
        code = output_write(job->invocation, job->layouts, slice_of(frame->data, frame->bytes));
        job->layouts = NULL;
        return confined_answer_code(parent, code);
    case CONFINED_RESULT:
        if (job->result.data != NULL) return false;
        job->result = *frame;
        frame->data = NULL;
        return true;
    default: return job->serve != NULL && job->serve(job->context, &parent->child.channel, frame);
    }
}

/* Until the child has gone or hangs. False if it has broken the rules. */
static bool confined_serve(struct confined_parent *parent) {
    for (;;) {
        struct channel_frame frame;
        errno = 0;
        enum status status = channel_receive(&parent->child.channel, CONFINED_FRAME_BYTES_MAX, &frame);
        parent->lacks_memory = status == STATUS_TOO_LARGE && errno == ENOMEM;
        if (status != STATUS_OK) return status == STATUS_UNAVAILABLE;
        parent->child.silent_ms = 0;
        bool is_sound = confined_serve_frame(parent, &frame);
        free(frame.data);
        if (!is_sound) return false;
    }
}

static int confined_conclude(const struct confined_parent *parent, bool is_sound, int status) {
    char what[160];
    if (parent->job->is_refused) return COMMAND_REFUSED;
    if (parent->lacks_memory || (WIFEXITED(status) && WEXITSTATUS(status) == INSIDE_NO_MEMORY))
        (void)snprintf(what, sizeof what, "ran out of memory: " CHILD_MEMORY_ADVICE);
    else if (!is_sound)
        (void)snprintf(what, sizeof what, "asked for something that it must not, and was stopped");
    else if (child_hangs(&parent->child))
        (void)snprintf(what, sizeof what, "hung for %llu s, and was stopped (" CONFINED_PATIENCE_VARIABLE ")",
                       (unsigned long long)parent->child.patience_ms / 1000);
    else if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
        (void)snprintf(what, sizeof what, "was killed, as happens when memory runs out: " CHILD_MEMORY_ADVICE);
    else if (WIFSIGNALED(status))
        (void)snprintf(what, sizeof what, "crashed (%s)", strsignal(WTERMSIG(status)));
    else if (WEXITSTATUS(status) > COMMAND_USAGE)
        (void)snprintf(what, sizeof what, "%s (exit status %d)",
                       parent->has_entered ? "crashed" : "could not be started", WEXITSTATUS(status));
    else
        return WEXITSTATUS(status);
    if (isatty(STDERR_FILENO)) (void)fputs("\r\x1b[K", stderr); /* its progress bar */
    return command_refuse(parent->job->invocation, status_name(STATUS_UNAVAILABLE),
                          "the process that reads the files %s; %s", what, parent->job->outcome);
}

static int confined_read_settings(const struct invocation *invocation, struct confined_parent *parent) {
    const char *patience = getenv(CONFINED_PATIENCE_VARIABLE);
    uint64_t patience_s = CONFINED_PATIENCE_S;
    if (patience != NULL && *patience != '\0' &&
        options_number(patience, 2, CONFINED_PATIENCE_S_MAX, &patience_s) != STATUS_OK)
        return command_misuse(invocation, CONFINED_PATIENCE_VARIABLE " must be a whole number from 2 to %d",
                              CONFINED_PATIENCE_S_MAX);
    parent->child.patience_ms = patience_s * 1000;
    return COMMAND_DONE;
}

int confined_run(struct confined_job *job, int (*work)(const struct invocation *invocation)) {
    if (confined_is_child()) {
        job->sandbox.has_network &= !confined_is_offline();
        inside_enter(&job->sandbox);
        return work(job->invocation);
    }
    struct confined_parent parent = {.child = {.reads_stream = job->reads_stream,
                                               .is_offline = job->is_offline,
                                               .on_wait = confined_pass_interrupt},
                                     .job = job};
    int code = confined_read_settings(job->invocation, &parent);
    if (code != COMMAND_DONE) return code;
    (void)fflush(stdout);
    if (child_start(&parent.child, job->line, !job->is_mute) != STATUS_OK)
        return command_refuse(job->invocation, status_name(STATUS_IO),
                              "the process that reads the files could not be started: %s", strerror(errno));
    if (job->meanwhile != NULL) job->meanwhile();
    bool is_sound = confined_serve(&parent);
    return confined_conclude(&parent, is_sound, child_end(&parent.child, !is_sound));
}

int confined_run_offline(const struct invocation *invocation, const char *const more[3], const char *folder,
                         const char *output, int (*work)(const struct invocation *invocation)) {
    struct confined_job job = confined_job_of(invocation);
    for (uint32_t i = 0; i < invocation->arguments_count; i++) confined_add(&job, invocation->arguments[i]);
    for (uint32_t i = 0; i < 3; i++) confined_add(&job, more[i]);
    confined_add_folder(&job, folder);
    confined_add_layouts(&job);
    job.output = output;
    int code = confined_run(&job, work);
    free(job.result.data);
    return code;
}
