/* Connection timeouts and rate limits. Invariant: a link is in at most one list, and lists are sorted by since_ms,
 * because a new wait is always appended. */
#include "http/server/guard.h"
#include "home/address.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "http/server/origin.h"

/* The default rate for remote addresses. */
enum { RATE_OF_OTHERS = 5000 };
/* About what a TLS handshake costs the loop. */
enum { REQUESTS_A_HANDSHAKE = 50 };
/* A bucket's capacity, in seconds at its rate. */
enum { BURST_SECONDS = 2 };

void guard_init(struct guard *guard, uint32_t most, uint32_t requests_per_second) {
    *guard = (struct guard){.most = most, .requests_per_second = requests_per_second};
}

static void guard_unlink(struct guard_link *link) {
    struct links *list = link->list;
    if (list == NULL) return;
    if (link->next != NULL) link->next->previous = link->previous;
    if (link->previous != NULL) link->previous->next = link->next;
    if (list->first == link) list->first = link->next;
    if (list->last == link) list->last = link->previous;
    link->list = NULL;
}

static void guard_enlist(struct links *list, struct guard_link *link, uint64_t now_ms) {
    guard_unlink(link);
    link->since_ms = now_ms;
    link->list = list;
    link->next = NULL;
    link->previous = list->last;
    if (list->last != NULL) list->last->next = link;
    if (list->first == NULL) list->first = link;
    list->last = link;
}

void guard_shut(struct guard *guard, struct guard_link *link) {
    if (link == NULL) return;
    guard_unlink(link);
    guard->ended++;
    (void)shutdown(link->fd, SHUT_RDWR);
}

struct guard_link *guard_begin(struct guard *guard, int fd, uint64_t now_ms) {
    guard->count++;
    if (guard->count + GUARD_SPARE > guard->most) guard_shut(guard, guard->heads.first);
    struct guard_link *link = calloc(1, sizeof *link);
    if (link == NULL) return NULL;
    link->fd = fd;
    guard_enlist(&guard->heads, link, now_ms);
    return link;
}

void guard_end(struct guard *guard, struct guard_link *link) {
    guard->count--;
    if (link == NULL) return;
    guard_unlink(link);
    free(link);
}

void guard_expect_head(struct guard *guard, struct guard_link *link, uint64_t now_ms) {
    if (link != NULL) guard_enlist(&guard->heads, link, now_ms);
}

void guard_expect_body(struct guard *guard, struct guard_link *link, uint64_t now_ms) {
    if (link != NULL) guard_enlist(&guard->bodies, link, now_ms);
}

void guard_expect_nothing(struct guard *guard, struct guard_link *link) {
    (void)guard;
    if (link != NULL) guard_unlink(link);
}

static void guard_sweep_list(struct guard *guard, const struct links *list, uint64_t now_ms, uint64_t patience_ms) {
    while (list->first != NULL && now_ms - list->first->since_ms > patience_ms) guard_shut(guard, list->first);
}

void guard_sweep(struct guard *guard, uint64_t now_ms) {
    guard_sweep_list(guard, &guard->heads, now_ms, GUARD_HEAD_MS);
    guard_sweep_list(guard, &guard->bodies, now_ms, GUARD_BODY_MS);
}

uint64_t guard_number_of(const struct sockaddr *address) {
    uint64_t number = 0;
    if (address == NULL) return 0;
    if (address->sa_family == AF_INET) {
        struct sockaddr_in v4;
        memcpy(&v4, address, sizeof v4);
        return v4.sin_addr.s_addr;
    }
    if (address->sa_family != AF_INET6) return 0;
    struct sockaddr_in6 v6;
    memcpy(&v6, address, sizeof v6);
    memcpy(&number, v6.sin6_addr.s6_addr + (IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr) ? 8 : 0), sizeof number);
    return number;
}

static bool guard_spend(struct bucket *buckets, uint64_t rate, const struct sockaddr *address, uint64_t now_ms) {
    uint64_t number = guard_number_of(address);
    struct bucket *bucket = &buckets[number * UINT64_C(0x9e3779b97f4a7c15) >> 54];
    /* The bucket drains by a thousandth of the rate each millisecond. */
    uint64_t passed_ms = now_ms - bucket->at_ms;
    uint64_t forgiven = passed_ms < BURST_SECONDS * 1000 ? passed_ms * rate : bucket->spent;
    bucket->spent -= forgiven < bucket->spent ? forgiven : bucket->spent;
    bucket->at_ms = now_ms;
    if (bucket->spent + 1000 > BURST_SECONDS * 1000 * rate) return false;
    bucket->spent += 1000;
    return true;
}

bool guard_admits(struct guard *guard, const struct sockaddr *address, bool is_local, uint64_t now_ms) {
    uint64_t rate = guard->requests_per_second;
    if (rate == 0 && is_local) return true;
    if (guard_spend(guard->buckets, rate != 0 ? rate : RATE_OF_OTHERS, address, now_ms)) return true;
    guard->limited++;
    return false;
}

bool guard_admits_handshake(struct guard *guard, const struct sockaddr *address, uint64_t now_ms) {
    uint64_t requests = guard->requests_per_second > RATE_OF_OTHERS ? guard->requests_per_second : RATE_OF_OTHERS;
    if (address_is_loopback(address) ||
        guard_spend(guard->handshakes, requests / REQUESTS_A_HANDSHAKE, address, now_ms))
        return true;
    guard->limited++;
    return false;
}
