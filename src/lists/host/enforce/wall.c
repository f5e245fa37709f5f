#include "enforce/wall.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/num.h"
#include "enforce/nft_survey.h"
#include "text/array.h"

/* A kernel without nftables has no table either. */
static int wall_open_socket(int *ret_socket) {
    *ret_socket = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);
    return *ret_socket >= 0 ? 0 : errno == EPROTONOSUPPORT ? ENOENT : errno;
}

static void wall_count_entry(void *entries, const struct nft_element *element) {
    *(uint64_t *)entries += (element->flags & NFT_SET_ELEM_INTERVAL_END) == 0;
}

struct wall_reading {
    struct wall *wall;
    unsigned record;
};

static void wall_take_visit(void *context, const struct nft_element *element) {
    const struct wall_reading *reading = context;
    struct wall *wall = reading->wall;
    bool is_v6 = nft_record_is_v6(reading->record), has_ports = nft_record_has_ports(reading->record);
    uint64_t lasts_ms = nft_record_lasts_ms(reading->record);
    size_t bytes = is_v6 ? 16 : 4;
    if (element->key.bytes != bytes + (has_ports ? 8 : 0)) return;
    struct wall_visit visit = {.sender = {.is_v6 = is_v6, .bits = is_v6 ? 64 : 32},
                               .packets = element->packets,
                               .ago_ms = lasts_ms - num_min_u64(lasts_ms, element->left_ms)};
    const uint8_t *service = element->key.data + bytes;
    memcpy(visit.sender.bytes, element->key.data, visit.sender.bits / 8U);
    if (has_ports) {
        visit.protocol = service[0];
        visit.port = (uint16_t)(service[4] << 8 | service[5]);
    }
    wall->visits = array_extended(wall->visits, wall->visits_count, sizeof visit);
    wall->visits[wall->visits_count++] = visit;
}

static int wall_compare_visits(const void *first, const void *second) {
    const struct wall_visit *a = first, *b = second;
    int order = prefix_compare(&a->sender, &b->sender);
    if (order != 0) return order;
    if ((a->protocol == 0) != (b->protocol == 0)) return a->protocol == 0 ? -1 : 1;
    return a->packets != b->packets ? (a->packets > b->packets ? -1 : 1) : a->port - b->port;
}

/* Keys that have run out keep their room for a while, so nine tenths count as full. */
static int wall_read_visits(int kernel, const struct nft_names *names, struct wall *wall) {
    const struct nft_names records = nft_record_names(names, wall->state == WALL_OBSERVING);
    int error = 0;
    for (unsigned record = 0; record < NFT_RECORDS && error == 0; record++) {
        size_t before = wall->visits_count;
        error = nft_survey_elements(kernel, &records, record, wall_take_visit, &(struct wall_reading){wall, record});
        wall->is_full |= wall->visits_count - before >= (size_t)NFT_RECORD_KEYS_MAX / 10 * 9;
    }
    if (wall->visits_count > 0) qsort(wall->visits, wall->visits_count, sizeof *wall->visits, wall_compare_visits);
    return error;
}

static int wall_survey(int kernel, const char *name, unsigned parts, struct wall *wall) {
    const struct nft_names names = nft_names_of(name, NULL), observed = nft_record_names(&names, true);
    struct nft_table_survey survey;
    int error = nft_survey_table(kernel, &names, &survey);
    if (error != 0) return error;
    if (!survey.is_awake || survey.rules_count == 0) return ENOENT;
    wall->state = nft_survey_presence(kernel, &observed, 0) == ENOENT ? WALL_DROPPING : WALL_OBSERVING;
    for (unsigned set = 0; set < NFT_SETS && error == 0 && (parts & WALL_ENTRIES) != 0; set++)
        error = nft_survey_elements(kernel, &names, set, wall_count_entry, &wall->entries);
    return error == 0 && (parts & WALL_VISITS) != 0 ? wall_read_visits(kernel, &names, wall) : error;
}

struct wall wall_read(const char *name, unsigned parts) {
    struct wall wall = {0};
    int kernel, error = wall_open_socket(&kernel);
    if (error == 0) {
        error = wall_survey(kernel, name, parts, &wall);
        (void)close(kernel);
    }
    if (error == 0) return wall;
    free(wall.visits);
    return (struct wall){.state = error == ENOENT ? WALL_MISSING : WALL_UNKNOWN};
}

/* The kernel answers only what it refuses. */
int wall_remove(const char *name) {
    const struct nft_names names = nft_names_of(name, NULL);
    struct nft_buffer buffer;
    struct nft_batch batch = {.names = &names, .data = buffer.data};
    int kernel, error = wall_open_socket(&kernel);
    if (error != 0) return error;
    nft_batch_begin(&batch);
    nft_batch_delete_table(&batch);
    nft_batch_end(&batch);
    if (send(kernel, buffer.data, nft_batch_bytes(&batch), 0) < 0)
        error = errno;
    else if (recv(kernel, buffer.data, sizeof buffer.data, 0) > 0)
        error = nft_refusal((const void *)buffer.data);
    (void)close(kernel);
    return error;
}
