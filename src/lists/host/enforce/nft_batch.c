/* The messages are those of linux/netfilter/nf_tables.h; `nft --debug=netlink` shows the same for a rule in words. */
#include "enforce/nft_batch.h"

#include <arpa/inet.h>
#include <endian.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tuple_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/rtnetlink.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <stdio.h>

/* The numbers by which nft knows a key's type. A key of several has six bits for each. */
enum { NFT_TYPE_IPV4 = 7, NFT_TYPE_IPV6 = 8, NFT_TYPE_PROTOCOL = 12, NFT_TYPE_PORT = 13, NFT_TYPE_BITS = 6 };
/* Before connection tracking, or right after it and before NAT. Either way a dropped packet leaves no state. */
enum { NFT_PRIORITY_RAW = -300, NFT_PRIORITY_TRACKED = -199, NFT_LOOPBACK_INDEX = 1 };
/* Places in the headers of TCP and UDP. */
enum { NFT_SOURCE_PORT = 0, NFT_DESTINATION_PORT = 2, NFT_TCP_FLAGS = 13 };
enum { NFT_DNS_PORT = 53, NFT_NTP_PORT = 123 };
/* An attribute's length has 16 bits. */
enum { NFT_ELEMENTS_BYTES_MAX = 32768 };

const struct nft_kind nft_kinds[NFT_SETS] = {
    {"addresses_v4", false, 32}, {"networks_v4", false, 0}, {"addresses_v6", true, 128},
    {"subnets_v6", true, 64},    {"networks_v6", true, 0},
};

unsigned nft_set_of(const struct prefix *piece) {
    unsigned set = 0;
    while (nft_kinds[set].is_v6 != piece->is_v6 || (nft_kinds[set].bits != 0 && nft_kinds[set].bits != piece->bits))
        set++;
    return set;
}
uint32_t nft_set_flags(unsigned set) { return nft_kinds[set].bits == 0 ? NFT_SET_INTERVAL : 0; }
uint32_t nft_set_key_bytes(unsigned set) { return nft_kinds[set].is_v6 ? 16 : 4; }

struct nft_names nft_names_of(const char *name, const char *table) {
    struct nft_names names;
    (void)snprintf(names.table, NFT_NAME_BYTES, "%s%s", table != NULL ? "" : "credimus_",
                   table != NULL ? table : name);
    for (unsigned set = 0; set < NFT_SETS; set++)
        (void)snprintf(names.sets[set], NFT_NAME_BYTES, "%s_%s", name, nft_kinds[set].name);
    return names;
}

const char *nft_record_name(unsigned record, bool observes) {
    static const char *const names[2][NFT_RECORDS] = {
        {"dropped_v4", "dropped_ports_v4", "dropped_v6", "dropped_ports_v6"},
        {"observed_v4", "observed_ports_v4", "observed_v6", "observed_ports_v6"}};
    return names[observes][record];
}

uint64_t nft_record_lasts_ms(unsigned record) {
    return UINT64_C(86400000) * (nft_record_has_ports(record) ? NFT_RECORD_PORTS_DAYS : NFT_RECORD_DAYS);
}

/* Messages. */

static void nft_put_number(struct nlmsghdr *message, uint16_t type, uint32_t number) {
    mnl_attr_put_u32(message, type, htonl(number));
}

static void nft_put_value(struct nlmsghdr *message, uint16_t type, const void *data, size_t bytes) {
    struct nlattr *value = mnl_attr_nest_start(message, type);
    mnl_attr_put(message, NFTA_DATA_VALUE, bytes, data);
    mnl_attr_nest_end(message, value);
}

static struct nlmsghdr *nft_put_header(void *data, uint16_t type, uint16_t flags, uint8_t family) {
    struct nlmsghdr *message = mnl_nlmsg_put_header(data);
    message->nlmsg_type = type;
    message->nlmsg_flags = NLM_F_REQUEST | flags;
    struct nfgenmsg *header = mnl_nlmsg_put_extra_header(message, sizeof *header);
    *header = (struct nfgenmsg){family, NFNETLINK_V0, family == AF_UNSPEC ? htons(NFNL_SUBSYS_NFTABLES) : 0};
    return message;
}

/* Every kind of message has the table as its first attribute, and a set as its second. */
struct nlmsghdr *nft_batch_request(void *data, const struct nft_names *names, uint16_t type, uint16_t flags,
                                   unsigned set) {
    struct nlmsghdr *message = nft_put_header(data, NFNL_SUBSYS_NFTABLES << 8 | type, flags, NFPROTO_INET);
    mnl_attr_put_strz(message, NFTA_SET_TABLE, names->table);
    if (set < NFT_SETS) mnl_attr_put_strz(message, NFTA_SET_NAME, names->sets[set]);
    if (type == NFT_MSG_GETCHAIN) mnl_attr_put_strz(message, NFTA_CHAIN_NAME, NFT_HOOK_CHAIN);
    return message;
}

size_t nft_batch_bytes(const struct nft_batch *batch) { return batch->bytes + batch->open->nlmsg_len; }

/* Returns the place of the next one. */
static void *nft_close_message(struct nft_batch *batch) {
    if (batch->elements != NULL) mnl_attr_nest_end(batch->open, batch->elements);
    batch->elements = NULL;
    batch->bytes = nft_batch_bytes(batch);
    return batch->data + batch->bytes;
}

static struct nlmsghdr *nft_open_message(struct nft_batch *batch, uint16_t type, uint16_t flags, unsigned set) {
    batch->open = nft_batch_request(nft_close_message(batch), batch->names, type, flags, set);
    return batch->open;
}

void nft_batch_guard(struct nft_batch *batch, uint32_t generation) {
    nft_put_number(nft_put_header(batch->data, NFNL_MSG_BATCH_BEGIN, 0, AF_UNSPEC), NFNL_BATCH_GENID, generation);
}

void nft_batch_begin(struct nft_batch *batch) {
    *batch = (struct nft_batch){.names = batch->names, .data = batch->data, .open = (void *)batch->data};
    nft_batch_guard(batch, 0);
}

void nft_batch_end(struct nft_batch *batch) {
    batch->open = nft_put_header(nft_close_message(batch), NFNL_MSG_BATCH_END, 0, AF_UNSPEC);
}

/* Tables and sets. */

void nft_batch_make_set(struct nft_batch *batch, unsigned set) {
    struct nlmsghdr *message = nft_open_message(batch, NFT_MSG_NEWSET, NLM_F_CREATE, set);
    nft_put_number(message, NFTA_SET_FLAGS, nft_set_flags(set));
    nft_put_number(message, NFTA_SET_KEY_TYPE, nft_kinds[set].is_v6 ? NFT_TYPE_IPV6 : NFT_TYPE_IPV4);
    nft_put_number(message, NFTA_SET_KEY_LEN, nft_set_key_bytes(set));
    nft_put_number(message, NFTA_SET_ID, set + 1);
}

/* Each part of a key fills whole registers of four bytes. */
static void nft_make_record(struct nft_batch *batch, unsigned record, bool observes) {
    struct nlmsghdr *message = nft_open_message(batch, NFT_MSG_NEWSET, NLM_F_CREATE, NFT_SETS);
    bool is_v6 = nft_record_is_v6(record), has_ports = nft_record_has_ports(record);
    uint32_t type = is_v6 ? NFT_TYPE_IPV6 : NFT_TYPE_IPV4;
    if (has_ports) type = (type << NFT_TYPE_BITS | NFT_TYPE_PROTOCOL) << NFT_TYPE_BITS | NFT_TYPE_PORT;
    mnl_attr_put_strz(message, NFTA_SET_NAME, nft_record_name(record, observes));
    nft_put_number(message, NFTA_SET_FLAGS, NFT_SET_TIMEOUT | NFT_SET_EVAL);
    nft_put_number(message, NFTA_SET_KEY_TYPE, type);
    nft_put_number(message, NFTA_SET_KEY_LEN, (is_v6 ? 16U : 4U) + (has_ports ? 8U : 0U));
    nft_put_number(message, NFTA_SET_ID, NFT_SETS + record + 1);
    mnl_attr_put_u64(message, NFTA_SET_TIMEOUT, htobe64(nft_record_lasts_ms(record)));
    struct nlattr *description = mnl_attr_nest_start(message, NFTA_SET_DESC);
    nft_put_number(message, NFTA_SET_DESC_SIZE, NFT_RECORD_KEYS_MAX);
    mnl_attr_nest_end(message, description);
}

void nft_batch_empty_set(struct nft_batch *batch, unsigned set) {
    (void)nft_open_message(batch, NFT_MSG_DELSETELEM, 0, set);
}

static void nft_put_element(struct nlmsghdr *message, const struct prefix *key, bool is_end) {
    struct nlattr *element = mnl_attr_nest_start(message, NFTA_LIST_ELEM);
    if (is_end) nft_put_number(message, NFTA_SET_ELEM_FLAGS, NFT_SET_ELEM_INTERVAL_END);
    nft_put_value(message, NFTA_SET_ELEM_KEY, key->bytes, key->is_v6 ? 16 : 4);
    mnl_attr_nest_end(message, element);
}

struct prefix nft_interval_end(struct prefix network) {
    unsigned last = network.bits - 1U, carry = 0x80U >> last % 8;
    for (unsigned i = last / 8 + 1; i-- > 0; carry >>= 8) {
        carry += network.bytes[i];
        network.bytes[i] = (uint8_t)carry;
    }
    return network;
}

void nft_batch_change(struct nft_batch *batch, const struct prefix *piece, bool adds) {
    unsigned set = nft_set_of(piece);
    uint16_t type = adds ? NFT_MSG_NEWSETELEM : NFT_MSG_DELSETELEM;
    if (batch->elements == NULL || batch->elements_set != set || NFNL_MSG_TYPE(batch->open->nlmsg_type) != type ||
        batch->open->nlmsg_len > NFT_ELEMENTS_BYTES_MAX) {
        struct nlmsghdr *message = nft_open_message(batch, type, adds ? NLM_F_CREATE | NLM_F_EXCL : 0, set);
        batch->elements = mnl_attr_nest_start(message, NFTA_SET_ELEM_LIST_ELEMENTS);
        batch->elements_set = set;
    }
    nft_put_element(batch->open, piece, false);
    if (nft_kinds[set].bits != 0) return;
    struct prefix end = nft_interval_end(*piece);
    nft_put_element(batch->open, &end, true);
}

/* Rules. Each is a row of expressions, which load a value into one register and compare it. */

struct nft_expression {
    const char *name;
    struct {
        uint16_t type; /* 0: no more */
        uint32_t number;
    } fields[5];
};

/* Leaves the expression open for further fields. */
static struct nlattr *nft_open_expression(struct nlmsghdr *message, const struct nft_expression *expression,
                                          struct nlattr **ret_fields) {
    struct nlattr *element = mnl_attr_nest_start(message, NFTA_LIST_ELEM);
    mnl_attr_put_strz(message, NFTA_EXPR_NAME, expression->name);
    *ret_fields = mnl_attr_nest_start(message, NFTA_EXPR_DATA);
    for (size_t i = 0; expression->fields[i].type != 0; i++)
        nft_put_number(message, expression->fields[i].type, expression->fields[i].number);
    return element;
}

static void nft_put_expression(struct nlmsghdr *message, struct nft_expression expression) {
    struct nlattr *fields, *element = nft_open_expression(message, &expression, &fields);
    mnl_attr_nest_end(message, fields);
    mnl_attr_nest_end(message, element);
}

static void nft_load_meta(struct nlmsghdr *message, uint32_t key) {
    nft_put_expression(message, (struct nft_expression){"meta", {{NFTA_META_DREG, NFT_REG_1}, {NFTA_META_KEY, key}}});
}

static void nft_load_payload(struct nlmsghdr *message, uint32_t base, uint32_t offset, uint32_t bytes) {
    nft_put_expression(message, (struct nft_expression){"payload",
                                                        {{NFTA_PAYLOAD_DREG, NFT_REG_1},
                                                         {NFTA_PAYLOAD_BASE, base},
                                                         {NFTA_PAYLOAD_OFFSET, offset},
                                                         {NFTA_PAYLOAD_LEN, bytes}}});
}

static void nft_compare(struct nlmsghdr *message, uint32_t how, const void *data, size_t bytes) {
    struct nft_expression expression = {"cmp", {{NFTA_CMP_SREG, NFT_REG_1}, {NFTA_CMP_OP, how}}};
    struct nlattr *fields, *element = nft_open_expression(message, &expression, &fields);
    nft_put_value(message, NFTA_CMP_DATA, data, bytes);
    mnl_attr_nest_end(message, fields);
    mnl_attr_nest_end(message, element);
}

/* At most 16 bytes. */
static void nft_keep_bits(struct nlmsghdr *message, const void *mask, uint32_t bytes) {
    static const uint8_t nothing[16];
    struct nft_expression expression = {
        "bitwise", {{NFTA_BITWISE_SREG, NFT_REG_1}, {NFTA_BITWISE_DREG, NFT_REG_1}, {NFTA_BITWISE_LEN, bytes}}};
    struct nlattr *fields, *element = nft_open_expression(message, &expression, &fields);
    nft_put_value(message, NFTA_BITWISE_MASK, mask, bytes);
    nft_put_value(message, NFTA_BITWISE_XOR, nothing, bytes);
    mnl_attr_nest_end(message, fields);
    mnl_attr_nest_end(message, element);
}

static void nft_match_family(struct nlmsghdr *message, bool is_v6) {
    nft_load_meta(message, NFT_META_NFPROTO);
    nft_compare(message, NFT_CMP_EQ, &(uint8_t){is_v6 ? NFPROTO_IPV6 : NFPROTO_IPV4}, 1);
}

static void nft_load_source(struct nlmsghdr *message, bool is_v6) {
    nft_match_family(message, is_v6);
    nft_load_payload(message, NFT_PAYLOAD_NETWORK_HEADER,
                     is_v6 ? offsetof(struct ip6_hdr, ip6_src) : offsetof(struct iphdr, saddr), is_v6 ? 16 : 4);
}

static void nft_load_tracked(struct nlmsghdr *message, uint32_t key) {
    nft_put_expression(message, (struct nft_expression){"ct", {{NFTA_CT_DREG, NFT_REG_1}, {NFTA_CT_KEY, key}}});
}

/* `which` is NFTA_FIB_F_SADDR or NFTA_FIB_F_DADDR. */
static void nft_match_own_address(struct nlmsghdr *message, uint32_t which, uint32_t how) {
    nft_put_expression(message, (struct nft_expression){"fib",
                                                        {{NFTA_FIB_DREG, NFT_REG_1},
                                                         {NFTA_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE},
                                                         {NFTA_FIB_FLAGS, which}}});
    nft_compare(message, how, &(uint32_t){RTN_LOCAL}, 4);
}

static void nft_match_protocol(struct nlmsghdr *message, uint32_t how, uint8_t protocol) {
    nft_load_meta(message, NFT_META_L4PROTO);
    nft_compare(message, how, &protocol, 1);
}

static void nft_match_port(struct nlmsghdr *message, uint32_t place, uint32_t how, uint16_t port) {
    nft_load_payload(message, NFT_PAYLOAD_TRANSPORT_HEADER, place, 2);
    nft_compare(message, how, &(uint16_t){htons(port)}, 2);
}

/* Only a SYN without an ACK opens a connection. */
static void nft_match_no_opening(struct nlmsghdr *message) {
    nft_load_payload(message, NFT_PAYLOAD_TRANSPORT_HEADER, NFT_TCP_FLAGS, 1);
    nft_keep_bits(message, &(uint8_t){TH_SYN | TH_ACK}, 1);
    nft_compare(message, NFT_CMP_NEQ, &(uint8_t){TH_SYN}, 1);
}

static void nft_look_up(struct nlmsghdr *message, const char *set) {
    struct nft_expression expression = {"lookup", {{NFTA_LOOKUP_SREG, NFT_REG_1}}};
    struct nlattr *fields, *element = nft_open_expression(message, &expression, &fields);
    mnl_attr_put_strz(message, NFTA_LOOKUP_SET, set);
    mnl_attr_nest_end(message, fields);
    mnl_attr_nest_end(message, element);
}

static struct nlattr *nft_open_rule_in(struct nft_batch *batch, const char *chain) {
    struct nlmsghdr *message = nft_open_message(batch, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, NFT_SETS);
    batch->rules_count++;
    mnl_attr_put_strz(message, NFTA_RULE_CHAIN, chain);
    return mnl_attr_nest_start(message, NFTA_RULE_EXPRESSIONS);
}

static struct nlattr *nft_open_rule(struct nft_batch *batch) { return nft_open_rule_in(batch, NFT_CHAIN); }

static void nft_close_rule(struct nlmsghdr *message, struct nlattr *rule, uint32_t verdict) {
    struct nft_expression expression = {"immediate", {{NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT}}};
    struct nlattr *fields, *element = nft_open_expression(message, &expression, &fields);
    struct nlattr *data = mnl_attr_nest_start(message, NFTA_IMMEDIATE_DATA);
    struct nlattr *inner = mnl_attr_nest_start(message, NFTA_DATA_VERDICT);
    nft_put_number(message, NFTA_VERDICT_CODE, verdict);
    if (verdict == (uint32_t)NFT_GOTO) mnl_attr_put_strz(message, NFTA_VERDICT_CHAIN, NFT_CHAIN);
    struct nlattr *const open[] = {inner, data, fields, element, rule};
    for (size_t i = 0; i < sizeof open / sizeof open[0]; i++) mnl_attr_nest_end(message, open[i]);
}

/* iif lo accept */
static void nft_spare_loopback(struct nft_batch *batch) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_load_meta(batch->open, NFT_META_IIF);
    nft_compare(batch->open, NFT_CMP_EQ, &(uint32_t){NFT_LOOPBACK_INDEX}, 4);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

/* icmpv6 type 135-136 accept. Otherwise a host whose own /64 is listed would lose its router. */
static void nft_spare_neighbours(struct nft_batch *batch) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_EQ, IPPROTO_ICMPV6);
    nft_load_payload(batch->open, NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1);
    nft_compare(batch->open, NFT_CMP_GTE, &(uint8_t){ND_NEIGHBOR_SOLICIT}, 1);
    nft_compare(batch->open, NFT_CMP_LTE, &(uint8_t){ND_NEIGHBOR_ADVERT}, 1);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

/* tcp dport PORT [tcp flags != syn / syn,ack] fib daddr type local accept. This needs no connection tracking, so it also holds for
 * sessions that are older than the rule. */
static void nft_spare_service(struct nft_batch *batch, uint16_t port, bool may_open) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_EQ, IPPROTO_TCP);
    nft_match_port(batch->open, NFT_DESTINATION_PORT, NFT_CMP_EQ, port);
    if (!may_open) nft_match_no_opening(batch->open);
    nft_match_own_address(batch->open, NFTA_FIB_F_DADDR, NFT_CMP_EQ);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

/* [ip saddr ADDRESS] [tcp sport PORT] tcp dport >= FIRST tcp flags != syn / syn,ack fib daddr type local accept */
static void nft_spare_server(struct nft_batch *batch, const struct nft_policy *policy, const struct prefix *address,
                             uint16_t port) {
    struct nlattr *rule = nft_open_rule(batch);
    struct nlmsghdr *message = batch->open;
    if (address != NULL && address->bits > 0) {
        nft_load_source(message, address->is_v6);
        nft_compare(message, NFT_CMP_EQ, address->bytes, address->is_v6 ? 16 : 4);
    }
    nft_match_protocol(message, NFT_CMP_EQ, IPPROTO_TCP);
    if (port != 0) nft_match_port(message, NFT_SOURCE_PORT, NFT_CMP_EQ, port);
    nft_match_port(message, NFT_DESTINATION_PORT, NFT_CMP_GTE, policy->first_client_port);
    nft_match_no_opening(message);
    nft_match_own_address(message, NFTA_FIB_F_DADDR, NFT_CMP_EQ);
    nft_close_rule(message, rule, NF_ACCEPT);
}

/* udp sport PORT udp dport >= FIRST fib daddr type local accept */
static void nft_spare_datagrams(struct nft_batch *batch, const struct nft_policy *policy, uint16_t port) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_EQ, IPPROTO_UDP);
    nft_match_port(batch->open, NFT_SOURCE_PORT, NFT_CMP_EQ, port);
    nft_match_port(batch->open, NFT_DESTINATION_PORT, NFT_CMP_GTE, policy->first_client_port);
    nft_match_own_address(batch->open, NFTA_FIB_F_DADDR, NFT_CMP_EQ);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

static struct nlattr *nft_open_reply_rule(struct nft_batch *batch) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_load_tracked(batch->open, NFT_CT_DIRECTION);
    nft_compare(batch->open, NFT_CMP_EQ, &(uint8_t){IP_CT_DIR_REPLY}, 1);
    return rule;
}

/* ct direction reply { tcp dport >= FIRST | meta l4proto != tcp | ct status snat } accept
 *
 * When tracking picks a connection up in mid-stream, whoever speaks first counts as its origin, and that may be our service. So a
 * TCP reply must also go to a client's port, or belong to a connection whose source this host has translated. */
static void nft_spare_tracked_replies(struct nft_batch *batch, const struct nft_policy *policy) {
    struct nlattr *rule = nft_open_reply_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_EQ, IPPROTO_TCP);
    nft_match_port(batch->open, NFT_DESTINATION_PORT, NFT_CMP_GTE, policy->first_client_port);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
    rule = nft_open_reply_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_NEQ, IPPROTO_TCP);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
    rule = nft_open_reply_rule(batch);
    nft_load_tracked(batch->open, NFT_CT_STATUS);
    nft_keep_bits(batch->open, &(uint32_t){IPS_SRC_NAT}, 4);
    nft_compare(batch->open, NFT_CMP_NEQ, &(uint32_t){0}, 4);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

/* fib saddr type local accept */
static void nft_spare_own_addresses(struct nft_batch *batch) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_match_own_address(batch->open, NFTA_FIB_F_SADDR, NFT_CMP_EQ);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

/* ip frag-off & 0x1fff != 0 accept; frag frag-off != 0 accept. These name no port, and are of no use without the first one. */
static void nft_spare_later_fragments(struct nft_batch *batch, bool is_v6) {
    struct nlattr *rule = nft_open_rule(batch);
    struct nlmsghdr *message = batch->open;
    nft_match_family(message, is_v6);
    if (is_v6) {
        struct nft_expression header = {"exthdr",
                                        {{NFTA_EXTHDR_DREG, NFT_REG_1},
                                         {NFTA_EXTHDR_OFFSET, offsetof(struct ip6_frag, ip6f_offlg)},
                                         {NFTA_EXTHDR_LEN, 2}}};
        struct nlattr *fields, *element = nft_open_expression(message, &header, &fields);
        mnl_attr_put_u8(message, NFTA_EXTHDR_TYPE, IPPROTO_FRAGMENT);
        mnl_attr_nest_end(message, fields);
        mnl_attr_nest_end(message, element);
    } else {
        nft_load_payload(message, NFT_PAYLOAD_NETWORK_HEADER, offsetof(struct iphdr, frag_off), 2);
    }
    nft_keep_bits(message, &(uint16_t){is_v6 ? IP6F_OFF_MASK : htons(IP_OFFMASK)}, 2);
    nft_compare(message, NFT_CMP_NEQ, &(uint16_t){0}, 2);
    nft_close_rule(message, rule, NF_ACCEPT);
}

/* meta l4proto != tcp meta l4proto != udp accept; th dport != FIRST-LAST ... accept */
static void nft_spare_unguarded(struct nft_batch *batch, const struct spares *spares) {
    struct nlattr *rule = nft_open_rule(batch);
    nft_match_protocol(batch->open, NFT_CMP_NEQ, IPPROTO_TCP);
    nft_match_protocol(batch->open, NFT_CMP_NEQ, IPPROTO_UDP);
    nft_close_rule(batch->open, rule, NF_ACCEPT);
    nft_spare_later_fragments(batch, false);
    nft_spare_later_fragments(batch, true);
    rule = nft_open_rule(batch);
    for (size_t i = 0; i < SPARES_PORTS_MAX && spares->guarded[i].first != 0; i++) {
        struct nft_expression range = {"range", {{NFTA_RANGE_SREG, NFT_REG_1}, {NFTA_RANGE_OP, NFT_RANGE_NEQ}}};
        nft_load_payload(batch->open, NFT_PAYLOAD_TRANSPORT_HEADER, NFT_DESTINATION_PORT, 2);
        struct nlattr *fields, *element = nft_open_expression(batch->open, &range, &fields);
        nft_put_value(batch->open, NFTA_RANGE_FROM_DATA, &(uint16_t){htons(spares->guarded[i].first)}, 2);
        nft_put_value(batch->open, NFTA_RANGE_TO_DATA, &(uint16_t){htons(spares->guarded[i].last)}, 2);
        mnl_attr_nest_end(batch->open, fields);
        mnl_attr_nest_end(batch->open, element);
    }
    nft_close_rule(batch->open, rule, NF_ACCEPT);
}

static void nft_spare_all(struct nft_batch *batch, const struct nft_policy *policy) {
    const struct spares *spares = &policy->spares;
    nft_spare_loopback(batch);
    nft_spare_own_addresses(batch);
    nft_spare_neighbours(batch);
    if (spares->guarded[0].first != 0) nft_spare_unguarded(batch, spares);
    if (policy->tracks) {
        nft_spare_tracked_replies(batch, policy);
    } else if (spares->replies) {
        nft_spare_server(batch, policy, NULL, 0);
        nft_spare_datagrams(batch, policy, NFT_DNS_PORT);
        nft_spare_datagrams(batch, policy, NFT_NTP_PORT);
    }
    if (spares->member_port != 0) nft_spare_server(batch, policy, &spares->member_address, spares->member_port);
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++) {
        if (spares->ssh_ports[i] != 0) nft_spare_service(batch, spares->ssh_ports[i], false);
        if (spares->open_ports[i] == 0) continue;
        nft_spare_service(batch, spares->open_ports[i], true);
        nft_spare_server(batch, policy, NULL, spares->open_ports[i]);
    }
}

static void nft_load_sender(struct nlmsghdr *message, bool is_v6, bool is_subnet) {
    static const uint64_t upper_half[2] = {UINT64_MAX, 0};
    nft_load_source(message, is_v6);
    if (is_subnet) nft_keep_bits(message, upper_half, sizeof upper_half);
}

/* ip saddr @SET, and then goto block, or counter drop */
static void nft_treat_listed(struct nft_batch *batch, unsigned set, bool drops) {
    struct nlattr *rule = nft_open_rule_in(batch, drops ? NFT_CHAIN : NFT_HOOK_CHAIN);
    nft_load_sender(batch->open, nft_kinds[set].is_v6, nft_kinds[set].bits == 64);
    nft_look_up(batch->open, batch->names->sets[set]);
    if (drops) nft_put_expression(batch->open, (struct nft_expression){.name = "counter"});
    nft_close_rule(batch->open, rule, drops ? NF_DROP : (uint32_t)NFT_GOTO);
}

/* Behind the sender, which takes so many registers. */
static void nft_load_service(struct nlmsghdr *message, uint32_t registers) {
    uint32_t first = NFT_REG32_00 + registers;
    nft_put_expression(message,
                       (struct nft_expression){"meta", {{NFTA_META_DREG, first}, {NFTA_META_KEY, NFT_META_L4PROTO}}});
    nft_put_expression(message, (struct nft_expression){"payload",
                                                        {{NFTA_PAYLOAD_DREG, first + 1},
                                                         {NFTA_PAYLOAD_BASE, NFT_PAYLOAD_TRANSPORT_HEADER},
                                                         {NFTA_PAYLOAD_OFFSET, NFT_DESTINATION_PORT},
                                                         {NFTA_PAYLOAD_LEN, 2}}});
}

/* [meta l4proto PROTOCOL] update @RECORD { ip saddr [. meta l4proto . th dport] counter }. A full set ends the rule, so it has no verdict. */
static void nft_record_sender(struct nft_batch *batch, unsigned record, bool observes, uint8_t protocol) {
    struct nft_expression update = {"dynset",
                                    {{NFTA_DYNSET_SREG_KEY, NFT_REG_1}, {NFTA_DYNSET_OP, NFT_DYNSET_OP_UPDATE}}};
    struct nlattr *rule = nft_open_rule(batch);
    struct nlmsghdr *message = batch->open;
    bool is_v6 = nft_record_is_v6(record);
    if (protocol != 0) nft_match_protocol(message, NFT_CMP_EQ, protocol);
    nft_load_sender(message, is_v6, is_v6);
    if (protocol != 0) nft_load_service(message, is_v6 ? 4 : 1);
    struct nlattr *fields, *element = nft_open_expression(message, &update, &fields);
    mnl_attr_put_strz(message, NFTA_DYNSET_SET_NAME, nft_record_name(record, observes));
    struct nlattr *counter = mnl_attr_nest_start(message, NFTA_DYNSET_EXPR);
    mnl_attr_put_strz(message, NFTA_EXPR_NAME, "counter");
    struct nlattr *const open[] = {counter, fields, element, rule};
    for (size_t i = 0; i < sizeof open / sizeof open[0]; i++) mnl_attr_nest_end(message, open[i]);
}

static struct nlmsghdr *nft_name_chain(struct nft_batch *batch, uint16_t type, const char *name) {
    struct nlmsghdr *message = nft_open_message(batch, type, type == NFT_MSG_NEWCHAIN ? NLM_F_CREATE : 0, NFT_SETS);
    mnl_attr_put_strz(message, NFTA_CHAIN_NAME, name);
    return message;
}

/* Leaves a table with nothing but the record. */
static void nft_clear_table(struct nft_batch *batch, bool observes, bool keeps_record) {
    if (keeps_record) {
        (void)nft_open_message(batch, NFT_MSG_DELRULE, 0, NFT_SETS);
        (void)nft_name_chain(batch, NFT_MSG_DELCHAIN, NFT_HOOK_CHAIN);
        (void)nft_name_chain(batch, NFT_MSG_DELCHAIN, NFT_CHAIN);
        for (unsigned set = 0; set < NFT_SETS; set++) (void)nft_open_message(batch, NFT_MSG_DELSET, 0, set);
        return;
    }
    /* Only a table that is there can be deleted. */
    (void)nft_open_message(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFT_SETS);
    nft_batch_delete_table(batch);
    (void)nft_open_message(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFT_SETS);
    for (unsigned record = 0; record < NFT_RECORDS; record++) nft_make_record(batch, record, observes);
}

void nft_batch_delete_table(struct nft_batch *batch) { (void)nft_open_message(batch, NFT_MSG_DELTABLE, 0, NFT_SETS); }

void nft_batch_replace_table(struct nft_batch *batch, const struct nft_policy *policy, bool keeps_record) {
    bool observes = policy->spares.observes;
    nft_clear_table(batch, observes, keeps_record);
    for (unsigned set = 0; set < NFT_SETS; set++) nft_batch_make_set(batch, set);
    (void)nft_name_chain(batch, NFT_MSG_NEWCHAIN, NFT_CHAIN);
    struct nlmsghdr *message = nft_name_chain(batch, NFT_MSG_NEWCHAIN, NFT_HOOK_CHAIN);
    mnl_attr_put_strz(message, NFTA_CHAIN_TYPE, "filter");
    struct nlattr *hook = mnl_attr_nest_start(message, NFTA_CHAIN_HOOK);
    nft_put_number(message, NFTA_HOOK_HOOKNUM, NF_INET_PRE_ROUTING);
    nft_put_number(message, NFTA_HOOK_PRIORITY, (uint32_t)(policy->tracks ? NFT_PRIORITY_TRACKED : NFT_PRIORITY_RAW));
    mnl_attr_nest_end(message, hook);
    for (unsigned set = 0; set < NFT_SETS; set++) nft_treat_listed(batch, set, false);
    nft_spare_all(batch, policy);
    for (unsigned record = 0; record < NFT_RECORDS; record++) {
        nft_record_sender(batch, record, observes, nft_record_has_ports(record) ? IPPROTO_TCP : 0);
        if (nft_record_has_ports(record)) nft_record_sender(batch, record, observes, IPPROTO_UDP);
    }
    for (unsigned set = 0; set < NFT_SETS && !observes; set++) nft_treat_listed(batch, set, true);
}
