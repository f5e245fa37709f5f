/* One run of orders is under way at a time, and what changes meanwhile goes with the next. Whenever the kernel may hold something
 * else than it was told, the next run is the whole list. */
#include "enforce/firewall.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "confine/child.h"
#include "enforce/blocked.h"
#include "enforce/firewall_child.h"
#include "enforce/firewall_order.h"
#include "home/log.h"

enum { FIREWALL_PAUSE_MIN_MS = 100, FIREWALL_PAUSE_MAX_MS = 5000, FIREWALL_PATIENCE_MS = 120000 };
/* Two programs that each undo the other's changes must not do so as fast as they can. */
enum { FIREWALL_REPAIRS_MAX = 20, FIREWALL_REPAIRS_WINDOW_MS = 10000, FIREWALL_QUARREL_PAUSE_MS = 1000 };
/* Networks in one transaction: some tens of milliseconds, for which a ban has to wait. */
enum { FIREWALL_PORTION = 4096 };

struct firewall {
    struct blocked blocked;
    struct child child;
    uv_pipe_t pipe;
    uv_timer_t timer; /* while the child works, for its answer; otherwise for the next try */
    uint8_t answer[FIREWALL_ANSWER_BYTES];
    size_t answer_bytes; /* that have come */
    bool is_waiting;
    bool is_whole; /* the run that is under way */
    bool needs_whole;
    uint64_t pause_ms;
    uint64_t dropped_packets, repairs;
    uint64_t recent_repairs, repaired_ms; /* those since the last quiet window, and the last one's time */
    char trouble[FIREWALL_DETAIL_BYTES];
};

struct firewall_run {
    uv_write_t request;
    uint8_t orders[];
};

static void firewall_explain(int answer, char ret_detail[FIREWALL_DETAIL_BYTES]) {
    const char *why = strerror(answer);
    if (answer == EPERM) why = "that takes root or CAP_NET_ADMIN, and a table that no other program owns";
    if (answer == ENOSYS) why = "this kernel can't confine the process that would do it";
    if (answer == ENOENT) why = "something is missing, perhaps the kernel's module nft_fib_inet";
    if (answer == ENFILE) why = "a set is declared with a size that is too small";
    if (answer == FIREWALL_NO_TABLE) why = "the family inet has no table of that name";
    if (answer == FIREWALL_UNFIT)
        why = "a set is declared with another type or other flags; only those for networks have `flags interval`";
    if (answer == FIREWALL_CHANGED || answer == ERESTART) why = "another program keeps changing the rule set";
    (void)snprintf(ret_detail, FIREWALL_DETAIL_BYTES, "the firewall can't be changed: %s", why);
}

/* Orders. */

static _Noreturn void firewall_give_up(const char *why) {
    node_log(LOG_ERROR, "the process that changes nftables %s; start the follower again", why);
    _exit(1);
}

static void firewall_on_silence(uv_timer_t *timer) {
    (void)timer;
    firewall_give_up("does not answer");
}

static void firewall_on_written(uv_write_t *request, int status) {
    (void)status;
    free(request);
}

static void firewall_write(struct firewall *firewall, struct blocked_changes changes) {
    size_t bytes = (changes.count + 2) * FIREWALL_ORDER_BYTES;
    struct firewall_run *run = malloc(sizeof *run + bytes);
    CHECK(run != NULL);
    struct writer writer = writer_of(run->orders, bytes);
    if (firewall->is_whole) firewall_order_put(&writer, &(struct firewall_order){.verb = FIREWALL_RESET});
    for (size_t i = 0; i < changes.count; i++)
        firewall_order_put(&writer, &(struct firewall_order){changes.at[i].step > 0 ? FIREWALL_ADD : FIREWALL_REMOVE,
                                                             changes.at[i].piece});
    firewall_order_put(&writer, &(struct firewall_order){.verb = FIREWALL_COMMIT});
    uv_buf_t buffer = {.base = (char *)run->orders, .len = writer.bytes};
    if (uv_write(&run->request, (uv_stream_t *)&firewall->pipe, &buffer, 1, firewall_on_written) != 0)
        firewall_give_up("has ended");
    firewall->is_waiting = true;
    (void)uv_timer_start(&firewall->timer, firewall_on_silence, FIREWALL_PATIENCE_MS, 0);
}

static void firewall_send(struct firewall *firewall) {
    if (uv_is_active((uv_handle_t *)&firewall->timer) || !firewall->blocked.is_committed) return;
    firewall->is_whole = firewall->needs_whole;
    firewall->needs_whole = false;
    if (firewall->is_whole) blocked_restate(&firewall->blocked);
    struct blocked_changes changes =
        blocked_take_portion(&firewall->blocked, firewall->is_whole ? SIZE_MAX : FIREWALL_PORTION);
    if (changes.count > 0 || firewall->is_whole) firewall_write(firewall, changes);
    free(changes.at);
}

/* Answers. */

static void firewall_on_pause_over(uv_timer_t *timer) { firewall_send(timer->data); }

static void firewall_try_later(struct firewall *firewall, uint8_t answer) {
    firewall_explain(answer, firewall->trouble);
    firewall->pause_ms =
        num_min_u64(num_max_u64(2 * firewall->pause_ms, FIREWALL_PAUSE_MIN_MS), FIREWALL_PAUSE_MAX_MS);
    (void)uv_timer_start(&firewall->timer, firewall_on_pause_over, firewall->pause_ms, 0);
}

static bool firewall_quarrels(const struct firewall *firewall) {
    return firewall->recent_repairs > FIREWALL_REPAIRS_MAX &&
           uv_now(firewall->timer.loop) - firewall->repaired_ms < FIREWALL_REPAIRS_WINDOW_MS;
}

static void firewall_note_repair(struct firewall *firewall) {
    uint64_t now_ms = uv_now(firewall->timer.loop);
    if (now_ms - firewall->repaired_ms >= FIREWALL_REPAIRS_WINDOW_MS) firewall->recent_repairs = 0;
    firewall->repaired_ms = now_ms;
    firewall->repairs++;
    firewall->recent_repairs++;
    if (!firewall_quarrels(firewall))
        node_log(LOG_INFO, "another program has changed nftables; putting the list back");
    else if (!firewall->is_waiting)
        (void)uv_timer_start(&firewall->timer, firewall_on_pause_over, FIREWALL_QUARREL_PAUSE_MS, 0);
}

static void firewall_hear(struct firewall *firewall, uint8_t answer) {
    if (answer == FIREWALL_COUNTED) return;
    if (answer != 0) firewall->needs_whole = true;
    if (answer == FIREWALL_INTERRUPTS) {
        firewall_note_repair(firewall);
        return;
    }
    firewall->is_waiting = false;
    (void)uv_timer_stop(&firewall->timer);
    if (answer != 0 && firewall->is_whole) firewall_try_later(firewall, answer);
    if (answer != 0) return;
    firewall->trouble[0] = '\0';
    firewall->pause_ms = 0;
}

static void firewall_on_room(uv_handle_t *handle, size_t wanted, uv_buf_t *ret_buffer) {
    struct firewall *firewall = handle->data;
    (void)wanted;
    *ret_buffer = uv_buf_init((char *)firewall->answer + firewall->answer_bytes,
                              (unsigned)(sizeof firewall->answer - firewall->answer_bytes));
}

static void firewall_on_read(uv_stream_t *stream, ssize_t bytes, const uv_buf_t *buffer) {
    struct firewall *firewall = stream->data;
    struct reader count = reader_of(slice_of(firewall->answer + 1, sizeof firewall->answer - 1));
    (void)buffer;
    if (bytes < 0) firewall_give_up("has ended");
    firewall->answer_bytes += (size_t)bytes;
    if (firewall->answer_bytes < sizeof firewall->answer) return;
    firewall->answer_bytes = 0;
    MUST(reader_u64(&count, &firewall->dropped_packets));
    firewall_hear(firewall, firewall->answer[0]);
    firewall_send(firewall);
}

/* The outlet. */

static void firewall_on_commit(struct list_outlet *outlet) {
    struct firewall *firewall = (struct firewall *)outlet;
    blocked_commit(&firewall->blocked);
    firewall_send(firewall);
}

static const char *firewall_trouble(const struct list_outlet *outlet) {
    const struct firewall *firewall = (const struct firewall *)outlet;
    if (firewall->trouble[0] != '\0') return firewall->trouble;
    return firewall_quarrels(firewall)
               ? "another program keeps changing the follower's table or sets; `nft monitor` shows which"
               : NULL;
}

static struct outlet_counts firewall_counts(const struct list_outlet *outlet) {
    const struct firewall *firewall = (const struct firewall *)outlet;
    return (struct outlet_counts){firewall->dropped_packets, firewall->repairs};
}

static bool firewall_is_busy(const struct list_outlet *outlet) {
    return ((const struct firewall *)outlet)->is_waiting;
}

static void firewall_on_timer_closed(uv_handle_t *handle) { free(handle->data); }

static void firewall_on_pipe_closed(uv_handle_t *handle) {
    uv_close((uv_handle_t *)&((struct firewall *)handle->data)->timer, firewall_on_timer_closed);
}

/* The kernel takes a batch whole or not at all, so the child may be killed at any moment. */
static void firewall_on_close(struct list_outlet *outlet) {
    struct firewall *firewall = (struct firewall *)outlet;
    (void)child_end(&firewall->child, true);
    blocked_free(&firewall->blocked);
    (void)uv_timer_stop(&firewall->timer);
    uv_close((uv_handle_t *)&firewall->pipe, firewall_on_pipe_closed);
}

/* Starting. */

/* What nft can spell without quotes. */
static bool firewall_is_name(const char *name) {
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
    size_t bytes = strlen(name);
    return bytes <= FIREWALL_NAME_BYTES_MAX && strspn(name, letters) == bytes && name[0] >= 'A';
}

/* Returns its first answer. */
static int firewall_start_child(struct child *child, const struct firewall_settings *settings) {
    char word[] = FIREWALL_CHILD_WORD, name[FIREWALL_NAME_BYTES_MAX + 1], table[FIREWALL_NAME_BYTES_MAX + 1];
    uint8_t answer[FIREWALL_ANSWER_BYTES], spares[SPARES_BYTES];
    struct writer writer = writer_of(spares, sizeof spares);
    spares_put(&writer, &settings->spares);
    (void)snprintf(name, sizeof name, "%s", settings->name);
    (void)snprintf(table, sizeof table, "%s", settings->table != NULL ? settings->table : "");
    if (child_start(child, (char *[]){word, name, settings->table != NULL ? table : NULL, NULL}, false) != STATUS_OK)
        return errno;
    /* The follower has no handlers for signals yet, so neither call is interrupted. */
    if (send(child->channel.socket, spares, sizeof spares, MSG_NOSIGNAL) != (ssize_t)sizeof spares ||
        recv(child->channel.socket, answer, sizeof answer, MSG_WAITALL) != (ssize_t)sizeof answer)
        answer[0] = ECHILD;
    if (answer[0] == FIREWALL_UNTRACKED) {
        node_log(
            LOG_INFO,
            "this kernel can't track connections, so only replies by TCP, DNS and NTP to this host itself are spared");
        return 0;
    }
    if (answer[0] != 0) (void)child_end(child, true);
    return answer[0];
}

static struct firewall *firewall_new(uv_loop_t *loop, const struct child *child) {
    struct firewall *firewall = calloc(1, sizeof *firewall);
    CHECK(firewall != NULL);
    blocked_init(&firewall->blocked);
    firewall->blocked.outlet.commit = firewall_on_commit;
    firewall->blocked.outlet.trouble = firewall_trouble;
    firewall->blocked.outlet.is_busy = firewall_is_busy;
    firewall->blocked.outlet.counts = firewall_counts;
    firewall->blocked.outlet.close = firewall_on_close;
    firewall->child = (struct child){.pid = child->pid, .channel.socket = child->channel.socket};
    firewall->needs_whole = true;
    firewall->pipe.data = firewall->timer.data = firewall;
    MUST(uv_timer_init(loop, &firewall->timer));
    MUST(uv_pipe_init(loop, &firewall->pipe, 0));
    MUST(uv_pipe_open(&firewall->pipe, fcntl(child->channel.socket, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)));
    MUST(uv_read_start((uv_stream_t *)&firewall->pipe, firewall_on_room, firewall_on_read));
    return firewall;
}

enum status firewall_open(uv_loop_t *loop, const struct firewall_settings *settings, struct list_outlet **ret_outlet,
                          char ret_detail[FIREWALL_DETAIL_BYTES]) {
    struct child child = {0};
    if (!firewall_is_name(settings->name) || (settings->table != NULL && !firewall_is_name(settings->table))) {
        (void)snprintf(
            ret_detail, FIREWALL_DETAIL_BYTES,
            "a name in nftables begins with a letter, and has at most %d letters, digits, dots, dashes and underscores",
            FIREWALL_NAME_BYTES_MAX);
        return STATUS_BAD_VALUE;
    }
    int answer = firewall_start_child(&child, settings);
    if (answer != 0) {
        firewall_explain(answer, ret_detail);
        return STATUS_UNAVAILABLE;
    }
    *ret_outlet = &firewall_new(loop, &child)->blocked.outlet;
    return STATUS_OK;
}
