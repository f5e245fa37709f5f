/* The kernel works off a request within the call that sends it, and each further part of a listing within the call that reads the
 * part before. So no answer is ever waited for. */
#include "enforce/nft_survey.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>

#include "enforce/firewall_order.h"

/* Attributes. */

static struct slice nft_attributes(const struct nlmsghdr *message) {
    size_t before = sizeof *message + sizeof(struct nfgenmsg);
    if (message->nlmsg_len < before) return (struct slice){0};
    return slice_of((const uint8_t *)message + before, message->nlmsg_len - before);
}

/* Takes the first attribute off. */
static bool nft_take_attribute(struct slice *rest, uint16_t *ret_type, struct slice *ret_value) {
    const struct nlattr *attribute = (const void *)rest->data;
    if (rest->bytes == 0 || !mnl_attr_ok(attribute, (int)rest->bytes)) return false;
    size_t bytes = (attribute->nla_len + 3U) / 4 * 4;
    *ret_type = mnl_attr_get_type(attribute);
    *ret_value = slice_of(mnl_attr_get_payload(attribute), mnl_attr_get_payload_len(attribute));
    *rest = bytes < rest->bytes ? slice_of(rest->data + bytes, rest->bytes - bytes) : (struct slice){0};
    return true;
}

static struct slice nft_find(struct slice attributes, uint16_t wanted) {
    struct slice value;
    for (uint16_t type; nft_take_attribute(&attributes, &type, &value);)
        if (type == wanted) return value;
    return (struct slice){0};
}

static uint64_t nft_number_of(struct slice value) {
    uint64_t number = 0;
    for (size_t i = 0; i < value.bytes; i++) number = number << 8 | value.data[i];
    return number;
}

struct slice nft_field(const struct nlmsghdr *message, uint16_t type) {
    return nft_find(nft_attributes(message), type);
}

uint64_t nft_number(const struct nlmsghdr *message, uint16_t type) { return nft_number_of(nft_field(message, type)); }

int nft_refusal(const struct nlmsghdr *message) {
    bool has_code = message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE;
    return has_code && message->nlmsg_len >= NLMSG_LENGTH(sizeof(int)) ? -*(const int *)mnl_nlmsg_get_payload(message)
                                                                       : 0;
}

/* FNV-1a, stirred so that sums of fingerprints don't cancel. */
static uint64_t nft_fingerprint(uint64_t before, struct slice bytes) {
    uint64_t hash = before ^ UINT64_C(14695981039346656037);
    for (size_t i = 0; i < bytes.bytes; i++) hash = (hash ^ bytes.data[i]) * UINT64_C(1099511628211);
    hash = (hash ^ hash >> 32) * UINT64_C(0x9e3779b97f4a7c15);
    return hash ^ hash >> 29;
}

/* Questions. */

typedef void nft_visit(void *context, const struct nlmsghdr *message);

static int nft_ask(int socket, const struct nft_names *names, uint16_t type, uint16_t flags, unsigned set,
                   nft_visit *visit, void *context) {
    struct nft_buffer buffer;
    const struct nlmsghdr *message = nft_batch_request(buffer.data, names, type, flags, set);
    if (send(socket, message, message->nlmsg_len, 0) < 0) return errno;
    do {
        int left = (int)recv(socket, buffer.data, sizeof buffer.data, 0);
        if (left < 0) return errno;
        for (message = (const void *)buffer.data; mnl_nlmsg_ok(message, left);
             message = mnl_nlmsg_next(message, &left)) {
            if (message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE) return nft_refusal(message);
            visit(context, message);
        }
    } while (flags == NLM_F_DUMP);
    return 0;
}

static void nft_visit_generation(void *generation, const struct nlmsghdr *message) {
    *(uint32_t *)generation = (uint32_t)nft_number(message, NFTA_GEN_ID);
}

int nft_survey_generation(int socket, uint32_t *ret_generation) {
    static const struct nft_names none;
    return nft_ask(socket, &none, NFT_MSG_GETGEN, 0, NFT_SETS, nft_visit_generation, ret_generation);
}

/* Sets. */

struct nft_set_type {
    uint64_t flags, key_bytes;
};

static void nft_visit_set(void *type, const struct nlmsghdr *message) {
    *(struct nft_set_type *)type =
        (struct nft_set_type){nft_number(message, NFTA_SET_FLAGS), nft_number(message, NFTA_SET_KEY_LEN)};
}

/* An address in a set of intervals would begin one that has no end, so a set must be just as ours. */
int nft_survey_presence(int socket, const struct nft_names *names, unsigned set) {
    struct nft_set_type type = {0};
    int error =
        nft_ask(socket, names, set < NFT_SETS ? NFT_MSG_GETSET : NFT_MSG_GETTABLE, 0, set, nft_visit_set, &type);
    if (error != 0 || set == NFT_SETS) return error;
    return type.flags == nft_set_flags(set) && type.key_bytes == nft_set_key_bytes(set) ? 0 : FIREWALL_UNFIT;
}

uint64_t nft_piece_fingerprint(const struct prefix *piece) {
    unsigned set = nft_set_of(piece);
    uint64_t sum = nft_fingerprint(0, slice_of(piece->bytes, nft_set_key_bytes(set)));
    if (nft_kinds[set].bits != 0) return sum;
    struct prefix end = nft_interval_end(*piece);
    return sum +
           nft_fingerprint((uint64_t)NFT_SET_ELEM_INTERVAL_END << 32, slice_of(end.bytes, nft_set_key_bytes(set)));
}

struct nft_names nft_record_names(const struct nft_names *names, bool observes) {
    struct nft_names records = *names;
    _Static_assert((int)NFT_RECORDS <= (int)NFT_SETS, "each has a place");
    for (unsigned record = 0; record < NFT_RECORDS; record++)
        (void)snprintf(records.sets[record], NFT_NAME_BYTES, "%s", nft_record_name(record, observes));
    return records;
}

static uint64_t nft_packets_of(struct slice counter) {
    return nft_number_of(nft_find(nft_find(counter, NFTA_EXPR_DATA), NFTA_COUNTER_PACKETS));
}

struct nft_element_walk {
    nft_element_visit *visit;
    void *context;
};

static void nft_visit_elements(void *context, const struct nlmsghdr *message) {
    const struct nft_element_walk *walk = context;
    struct slice elements = nft_field(message, NFTA_SET_ELEM_LIST_ELEMENTS), element;
    for (uint16_t type; nft_take_attribute(&elements, &type, &element);)
        walk->visit(walk->context,
                    &(struct nft_element){nft_find(nft_find(element, NFTA_SET_ELEM_KEY), NFTA_DATA_VALUE),
                                          (uint32_t)nft_number_of(nft_find(element, NFTA_SET_ELEM_FLAGS)),
                                          nft_packets_of(nft_find(element, NFTA_SET_ELEM_EXPR)),
                                          nft_number_of(nft_find(element, NFTA_SET_ELEM_EXPIRATION))});
}

int nft_survey_elements(int socket, const struct nft_names *names, unsigned set, nft_element_visit *visit,
                        void *context) {
    return nft_ask(socket, names, NFT_MSG_GETSETELEM, NLM_F_DUMP, set, nft_visit_elements,
                   &(struct nft_element_walk){visit, context});
}

static void nft_add_fingerprint(void *sum, const struct nft_element *element) {
    *(uint64_t *)sum += nft_fingerprint((uint64_t)element->flags << 32, element->key);
}

int nft_survey_set(int socket, const struct nft_names *names, unsigned set, uint64_t *ret_fingerprint) {
    uint64_t sum = 0;
    int error = nft_survey_elements(socket, names, set, nft_add_fingerprint, &sum);
    if (error == 0) *ret_fingerprint = sum;
    return error;
}

/* The table. */

static void nft_visit_table(void *context, const struct nlmsghdr *message) {
    struct nft_table_survey *survey = context;
    survey->is_awake = nft_number(message, NFTA_TABLE_FLAGS) == 0;
    survey->is_plain = survey->is_awake && nft_number(message, NFTA_TABLE_USE) == NFT_TABLE_PARTS;
    survey->fingerprint = nft_fingerprint(survey->fingerprint, nft_field(message, NFTA_TABLE_HANDLE));
}

static void nft_visit_chain(void *context, const struct nlmsghdr *message) {
    struct nft_table_survey *survey = context;
    survey->is_plain &= nft_number(message, NFTA_CHAIN_POLICY) == NF_ACCEPT;
    survey->fingerprint = nft_fingerprint(survey->fingerprint, nft_field(message, NFTA_CHAIN_HOOK));
}

static void nft_visit_rule(void *context, const struct nlmsghdr *message) {
    struct nft_table_survey *survey = context;
    struct slice expressions = nft_field(message, NFTA_RULE_EXPRESSIONS), expression;
    survey->rules_count++;
    survey->fingerprint = nft_fingerprint(survey->fingerprint, nft_field(message, NFTA_RULE_HANDLE));
    for (uint16_t type; nft_take_attribute(&expressions, &type, &expression);) {
        if (slice_equal(nft_find(expression, NFTA_EXPR_NAME), slice_of("counter", sizeof "counter")))
            survey->packets += nft_packets_of(expression);
        else
            survey->fingerprint = nft_fingerprint(survey->fingerprint, expression);
    }
}

int nft_survey_table(int socket, const struct nft_names *names, struct nft_table_survey *ret_survey) {
    struct nft_table_survey survey = {0};
    int error = nft_ask(socket, names, NFT_MSG_GETTABLE, 0, NFT_SETS, nft_visit_table, &survey);
    if (error == 0) error = nft_ask(socket, names, NFT_MSG_GETCHAIN, 0, NFT_SETS, nft_visit_chain, &survey);
    if (error == 0) error = nft_ask(socket, names, NFT_MSG_GETRULE, NLM_F_DUMP, NFT_SETS, nft_visit_rule, &survey);
    if (error == 0) *ret_survey = survey;
    return error;
}
