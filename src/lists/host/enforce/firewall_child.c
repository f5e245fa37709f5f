/* It wakes for orders and for the kernel's notices. Only the rules' counters, of which there are no notices, are read by the clock. */
#include "enforce/firewall_child.h"

#include <errno.h>
#include <linux/capability.h>
#include <poll.h>
#include <time.h>
#include <unistd.h>

#include "confine/sandbox.h"
#include "confine/syscalls.h"
#include "enforce/firewall_order.h"
#include "enforce/nft_sets.h"

enum { FIREWALL_COUNT_MS = 1000, FIREWALL_ORDERS_AT_ONCE = 1024 };

struct firewall_child {
    int channel;
    struct nft_sets sets;
    int error;    /* orders are passed over until the next reset */
    bool is_amid; /* orders have come whose commit has not */
    time_t counted_s;
    size_t filled; /* of the input */
    uint8_t input[FIREWALL_ORDERS_AT_ONCE * FIREWALL_ORDER_BYTES];
};

static void firewall_child_answer(const struct firewall_child *child, int answer) {
    uint8_t bytes[FIREWALL_ANSWER_BYTES];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u8(&writer, (uint8_t)answer);
    writer_put_u64(&writer, child->sets.dropped_packets);
    if (write(child->channel, bytes, sizeof bytes) != (ssize_t)sizeof bytes) _exit(1);
}

static void firewall_child_obey(struct firewall_child *child, const struct firewall_order *order) {
    child->is_amid = order->verb != FIREWALL_COMMIT;
    if (order->verb == FIREWALL_RESET)
        child->error = nft_sets_reset(&child->sets);
    else if (child->error == 0 && order->verb == FIREWALL_COMMIT)
        child->error = nft_sets_commit(&child->sets);
    else if (child->error == 0)
        child->error = nft_sets_change(&child->sets, &order->piece, order->verb == FIREWALL_ADD);
    if (order->verb == FIREWALL_COMMIT) firewall_child_answer(child, child->error);
}

static void firewall_child_read(struct firewall_child *child) {
    ssize_t bytes = read(child->channel, child->input + child->filled, sizeof child->input - child->filled);
    if (bytes <= 0) _exit(0);
    size_t total = child->filled + (size_t)bytes;
    struct reader reader = reader_of(slice_of(child->input, total));
    for (size_t i = 0; i < total / FIREWALL_ORDER_BYTES; i++) {
        struct firewall_order order;
        if (firewall_order_read(&reader, &order) != STATUS_OK) _exit(1);
        firewall_child_obey(child, &order);
    }
    child->filled = total % FIREWALL_ORDER_BYTES;
    memmove(child->input, child->input + total - child->filled, child->filled);
}

static void firewall_child_count(struct firewall_child *child) {
    struct timespec now = {0};
    uint64_t before = child->sets.dropped_packets;
    if (clock_gettime(CLOCK_MONOTONIC, &now) == 0 && now.tv_sec == child->counted_s) return;
    child->counted_s = now.tv_sec;
    nft_sets_count(&child->sets);
    if (child->sets.dropped_packets != before) firewall_child_answer(child, FIREWALL_COUNTED);
}

static void firewall_child_watch(struct firewall_child *child) {
    if (child->error != 0) {
        nft_sets_skip_notices(&child->sets);
        return;
    }
    child->error = nft_sets_check(&child->sets);
    if (child->error != 0)
        firewall_child_answer(child, FIREWALL_INTERRUPTS);
    else
        firewall_child_count(child);
}

static int firewall_child_open(struct firewall_child *child) {
    uint8_t bytes[SPARES_BYTES] = {0};
    struct reader reader = reader_of(slice_of(bytes, sizeof bytes));
    struct nft_policy *policy = &child->sets.policy;
    if (recv(child->channel, bytes, sizeof bytes, MSG_WAITALL) != (ssize_t)sizeof bytes ||
        spares_read(&reader, &policy->spares) != STATUS_OK)
        return EBADMSG;
    int error = nft_sets_open(&child->sets);
    if (error != 0) return error;
    if (!syscalls_load_for_netfilter()) return ENOSYS;
    return policy->spares.replies && !policy->spares.is_untracked && !policy->tracks ? FIREWALL_UNTRACKED : 0;
}

_Noreturn void firewall_child_run(int channel, const char *name, const char *table) {
    struct firewall_child child = {.channel = channel, .sets.owns_table = table == NULL, .error = FIREWALL_CHANGED};
    child.sets.names = nft_names_of(name, table);
    sandbox_keep_capabilities(1U << CAP_NET_ADMIN);
    int answer = firewall_child_open(&child);
    firewall_child_answer(&child, answer);
    if (answer != 0 && answer != FIREWALL_UNTRACKED) _exit(1);
    for (;;) {
        /* Amid orders, the notices wait for their commit. */
        struct pollfd inputs[] = {{.fd = channel, .events = POLLIN}, {.fd = child.sets.notices, .events = POLLIN}};
        if (poll(inputs, child.is_amid ? 1 : 2, table == NULL ? FIREWALL_COUNT_MS : -1) > 0 && inputs[0].revents != 0)
            firewall_child_read(&child);
        if (!child.is_amid) firewall_child_watch(&child);
    }
}
