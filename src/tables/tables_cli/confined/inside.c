/* The child's side of tables_cli/confined/confined.h. */
#include "tables_cli/confined/inside.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "confine/child.h"
#include "home/interrupt.h"
#include "home/owner.h"
#include "tables_cli/confined/confined.h"
#include "text/scan.h"

static struct channel inside_channel = {.socket = -1, .takes_files = true};
static bool inside_is_offline;

bool confined_adopt(const char *argument) {
    char number[16];
    uint64_t socket;
    struct slice rest = slice_of_text(argument);
    if (!scan_prefix(&rest, CHILD_ARGUMENT)) return false;
    bool is_offline = scan_suffix(&rest, CHILD_OFFLINE);
    (void)snprintf(number, sizeof number, "%.*s", (int)rest.bytes, (const char *)rest.data);
    if (options_number(number, STDERR_FILENO + 1, INT_MAX, &socket) != STATUS_OK) return false;
    inside_is_offline = is_offline;
    inside_channel.socket = (int)socket;
    return true;
}

bool confined_is_child(void) { return inside_channel.socket >= 0; }

bool confined_is_offline(void) { return inside_is_offline; }

int confined_socket(void) { return inside_channel.socket; }

void confined_tell(enum confined_kind kind, struct slice head, struct slice body) {
    enum status status = channel_send(&inside_channel, (uint8_t)kind, head, body, -1);
    CHECK(status != STATUS_TOO_LARGE);
    if (status != STATUS_OK) _exit(COMMAND_REFUSED);
}

struct channel_frame confined_hear(void) {
    struct channel_frame frame;
    enum status status = channel_receive(&inside_channel, UINT32_MAX - 1, &frame);
    CHECK(status != STATUS_TOO_LARGE);
    if (status != STATUS_OK) _exit(COMMAND_REFUSED);
    return frame;
}

uint8_t confined_ask(enum confined_kind kind, struct slice body) {
    (void)fflush(stdout); /* the parent may print too */
    confined_tell(kind, slice_of(NULL, 0), body);
    struct channel_frame answer = confined_hear();
    uint8_t first = (uint8_t)answer.data[0];
    free(answer.data);
    return first;
}

/* Sanitizers and coverage have exit handlers that the sandbox would break. This one runs before them. */
static void inside_exit(int status, void *context) {
    (void)context;
    (void)fflush(NULL);
    _exit(status);
}

/* Any other abort takes its course. */
static void inside_on_abort(int number) {
    if (errno == ENOMEM) _exit(INSIDE_NO_MEMORY); // NOLINT(bugprone-signal-handler): POSIX allows errno here.
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

/* Jansson would return NULL, which readers take for a missing or bad value. */
static void *inside_allocate(size_t bytes) {
    void *memory = malloc(bytes);
    CHECK(memory != NULL);
    return memory;
}

void inside_enter(const struct sandbox *sandbox) {
    (void)signal(SIGABRT, inside_on_abort);
    json_set_alloc_funcs(inside_allocate, free);
    MUST(on_exit(inside_exit, NULL));
    /* Its input is what root has named. */
    owner_stay_root();
    uint8_t missing = (uint8_t)sandbox_enter(sandbox, inside_channel.socket);
    (void)confined_ask(CONFINED_ENTERED, slice_of(&missing, 1));
}

void confined_catch_interrupts(void) {
    if (!confined_is_child()) {
        interrupt_catch();
        return;
    }
    interrupt_catch_signal(INSIDE_INTERRUPT);
    (void)confined_ask(CONFINED_CATCH, slice_of(NULL, 0));
}

bool confined_is_interrupted(void) {
    static time_t told_s;
    struct timespec now;
    MUST(clock_gettime(CLOCK_MONOTONIC, &now));
    if (confined_is_child() && now.tv_sec != told_s)
        confined_tell(CONFINED_ALIVE, slice_of(NULL, 0), slice_of(NULL, 0));
    told_s = now.tv_sec;
    return interrupt_seen();
}

void confined_mark(enum marking marking, bool is_block_list) {
    const uint8_t body[] = {(uint8_t)marking, is_block_list};
    if (confined_is_child())
        confined_tell(CONFINED_MARKING, slice_of(NULL, 0), slice_of(body, sizeof body));
    else
        output_mark(marking, is_block_list);
}

int confined_write(const struct invocation *invocation, const char *path, struct slice bytes) {
    return confined_is_child() ? confined_ask(CONFINED_OUTPUT, bytes) : output_write(invocation, path, bytes);
}
