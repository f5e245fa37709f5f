#include "lists_cli/report/listener.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "formats/table/detections.h"
#include "tables_cli/confined/confined.h"

enum {
    LISTENER_LINE_BYTES_MAX = 1 << 20,
    LISTENER_READ_BYTES = 64 << 10,
    /* The parent hears this often that nothing has come, and tries its spool again. */
    LISTENER_TICK_MS = 1000,
    /* So many events without a chosen one look like a mistake in --only. */
    LISTENER_PASSED_NOTICEABLE = 10000,
};

static struct confined_job listener_job(const struct invocation *invocation) {
    struct confined_job job = confined_job_of(invocation);
    confined_add(&job, "-");
    job.outcome = "what it had read is reported or spooled";
    return job;
}

static bool listener_serve(void *context, const struct channel *channel, const struct channel_frame *frame) {
    if (frame->kind != CONFINED_SIGHTINGS) return false;
    courier_carry(context, slice_of(frame->data, frame->bytes));
    (void)confined_answer(channel, slice_of("", 1), slice_of(NULL, 0), -1);
    return true;
}

int listener_run(struct courier *courier) {
    struct confined_job job = listener_job(courier->invocation);
    job.serve = listener_serve;
    job.context = courier;
    int code = confined_run(&job, NULL);
    free(job.result.data);
    return code;
}

/* The child. */

struct listener {
    struct detections log;
    struct text sightings;
    struct blame blame;
    bool is_cut; /* the rest of a line that is too long is still to come */
    bool has_warned;
    size_t bytes;
    char text[LISTENER_LINE_BYTES_MAX + LISTENER_READ_BYTES];
};

static const struct guide *listener_guide;
static const struct report_from *listener_from;

static enum status listener_take_lines(struct listener *listener) {
    char *at = listener->text, *end = at + listener->bytes;
    for (char *next; (next = memchr(at, '\n', (size_t)(end - at))) != NULL; at = next + 1, listener->is_cut = false)
        if (!listener->is_cut)
            TRY(detections_take(&listener->log, at, (size_t)(next - at), &listener->sightings, &listener->blame));
    listener->bytes = (size_t)(end - at);
    memmove(listener->text, at, listener->bytes);
    if (listener->bytes < LISTENER_LINE_BYTES_MAX) return STATUS_OK;
    if (!listener->is_cut) detections_skip(&listener->log, "it is longer than 1 MiB", &listener->sightings);
    listener->is_cut = true;
    listener->bytes = 0;
    return STATUS_OK;
}

static void listener_hand_over(struct listener *listener, bool is_over) {
    CHECK(!listener->sightings.failed);
    (void)confined_ask(CONFINED_SIGHTINGS, slice_of(listener->sightings.data, listener->sightings.bytes));
    text_free(&listener->sightings);
    /* Most events of a detector accuse nobody. */
    if (listener->has_warned || (listener->log.detector != NULL && listener_guide->choices.count == 0) ||
        listener->log.chosen > 0 || listener->log.passed < (is_over ? 1 : LISTENER_PASSED_NOTICEABLE))
        return;
    listener->has_warned = true;
    (void)fprintf(stderr, "credimus report: warning: none of %" PRIu64 " events was chosen; check --only\n",
                  listener->log.passed);
}

static enum status listener_follow(struct listener *listener) {
    for (bool is_over = false; !is_over; listener_hand_over(listener, is_over)) {
        if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, LISTENER_TICK_MS) <= 0) continue;
        ssize_t bytes = read(STDIN_FILENO, listener->text + listener->bytes, LISTENER_READ_BYTES);
        if (bytes < 0 && errno != EINTR && errno != EAGAIN)
            return blame_line(&listener->blame, 0, STATUS_IO, "%s", strerror(errno));
        listener->bytes += bytes > 0 ? (size_t)bytes : 0;
        is_over = bytes == 0;
        if (is_over && listener->bytes > 0) listener->text[listener->bytes++] = '\n';
        TRY(listener_take_lines(listener));
    }
    return STATUS_OK;
}

static int listener_work(const struct invocation *invocation) {
    struct listener *listener = calloc(1, sizeof *listener);
    CHECK(listener != NULL);
    listener->log.guide = listener_guide;
    listener->log.detector = listener_from->detector;
    listener->log.home = &listener_from->home;
    enum status status = listener_follow(listener);
    screen_clean(listener->blame.text);
    int code = status == STATUS_OK
                   ? COMMAND_DONE
                   : command_refuse(invocation, status_name(status), "standard input, line %" PRIu64 ": %s",
                                    listener->log.line, listener->blame.text);
    text_free(&listener->sightings);
    detections_free(&listener->log);
    free(listener);
    return code;
}

int listener_read(const struct invocation *invocation, const struct guide *guide, const struct report_from *from) {
    struct confined_job job = listener_job(invocation);
    listener_guide = guide;
    listener_from = from;
    return confined_run(&job, listener_work);
}
