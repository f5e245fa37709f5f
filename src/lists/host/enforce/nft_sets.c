/* The kernel works off a batch within the call that sends it, so no answer is ever waited for. */
#include "enforce/nft_sets.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <sys/mman.h>

#include "base/num.h"
#include "enforce/firewall_order.h"
#include "enforce/nft_survey.h"

/* A batch of this size holds 250,000 IPv6 networks. */
enum { NFT_BATCH_BYTES_MAX = 16 << 20, NFT_NOTICES_BYTES = 1 << 20, NFT_RACES_MAX = 100 };

/* Notices. */

static int nft_listen(const struct nft_sets *sets, bool listens) {
    int option = listens ? NETLINK_ADD_MEMBERSHIP : NETLINK_DROP_MEMBERSHIP;
    return setsockopt(sets->notices, SOL_NETLINK, option, &(int){NFNLGRP_NFTABLES}, sizeof(int)) == 0 ? 0 : errno;
}

static bool nft_is_name(struct slice field, const char *name) {
    return slice_equal(field, slice_of(name, strlen(name) + 1));
}

/* Every notice has the table as its first attribute. Those of sets and elements have the set as their second, and a table that
 * goes gives notice of each set. */
static bool nft_concerns_us(const struct nft_sets *sets, const struct nlmsghdr *notice) {
    if (notice->nlmsg_pid == sets->port_id || !nft_is_name(nft_field(notice, NFTA_SET_TABLE), sets->names.table) ||
        ((const struct nfgenmsg *)mnl_nlmsg_get_payload(notice))->nfgen_family != NFPROTO_INET)
        return false;
    for (unsigned set = 0; set < NFT_SETS; set++)
        if (nft_is_name(nft_field(notice, NFTA_SET_NAME), sets->names.sets[set])) return true;
    return sets->owns_table;
}

/* A transaction's last notice has its generation. Returns whether another program has touched what is ours. */
static bool nft_read_notices(struct nft_sets *sets) {
    struct nft_buffer buffer;
    bool is_touched = false;
    for (;;) {
        int left = (int)recv(sets->notices, buffer.data, sizeof buffer.data, 0);
        if (left < 0 && errno != EAGAIN) sets->generation = 0;
        if (left < 0 && errno != ENOBUFS) return is_touched;
        for (const struct nlmsghdr *notice = (const void *)buffer.data; left > 0 && mnl_nlmsg_ok(notice, left);
             notice = mnl_nlmsg_next(notice, &left)) {
            if (NFNL_MSG_TYPE(notice->nlmsg_type) != NFT_MSG_NEWGEN)
                is_touched = is_touched || nft_concerns_us(sets, notice);
            else if (sets->generation != 0 && nft_number(notice, NFTA_GEN_ID) == sets->generation + 1)
                sets->generation++;
        }
    }
}

void nft_sets_skip_notices(struct nft_sets *sets) { (void)nft_read_notices(sets); }

/* Surveys. */

static int nft_compare_set(const struct nft_sets *sets, unsigned set) {
    uint64_t fingerprint = 0;
    int error = nft_survey_presence(sets->socket, &sets->names, set);
    if (error != 0 || sets->is_resetting) return error;
    error = nft_survey_set(sets->socket, &sets->names, set, &fingerprint);
    return error == 0 && fingerprint != sets->fingerprints[set] ? FIREWALL_CHANGED : error;
}

static int nft_compare_table(const struct nft_sets *sets) {
    struct nft_table_survey survey;
    int error = nft_survey_table(sets->socket, &sets->names, &survey);
    if (error != 0) return error;
    bool is_same = survey.rules_count == sets->rules_count && survey.fingerprint == sets->table_fingerprint;
    return survey.is_plain && is_same ? 0 : FIREWALL_CHANGED;
}

/* What changes during the survey brings notices of its own. */
static int nft_compare_all(struct nft_sets *sets) {
    uint32_t generation = 0;
    bool replaces_all = sets->is_resetting && sets->owns_table;
    int error = nft_survey_generation(sets->socket, &generation);
    if (error == 0 && sets->owns_table && !replaces_all) error = nft_compare_table(sets);
    for (unsigned set = 0; set < NFT_SETS && error == 0 && !replaces_all; set++) error = nft_compare_set(sets, set);
    if (error == 0) sets->generation = generation;
    return error == ENOENT ? FIREWALL_CHANGED : error;
}

int nft_sets_check(struct nft_sets *sets) {
    bool is_touched = nft_read_notices(sets);
    if (is_touched && !sets->is_resetting) return FIREWALL_CHANGED;
    return sets->generation == 0 || sets->is_resetting ? nft_compare_all(sets) : 0;
}

/* Counters only fall when somebody resets them. */
void nft_sets_count(struct nft_sets *sets) {
    struct nft_table_survey survey;
    if (!sets->owns_table || nft_survey_table(sets->socket, &sets->names, &survey) != 0 ||
        survey.fingerprint != sets->table_fingerprint)
        return;
    sets->dropped_packets += survey.packets - (survey.packets >= sets->counted_packets ? sets->counted_packets : 0);
    sets->counted_packets = survey.packets;
}

/* Changes. */

/* The kernel answers only what it refuses, and the first refusal is the cause. It quotes the message, and may be cut off. */
static int nft_send_batch(const struct nft_sets *sets) {
    struct nft_buffer answer;
    int first = 0;
    if (send(sets->socket, sets->batch.data, nft_batch_bytes(&sets->batch), 0) < 0) return errno;
    for (;;) {
        ssize_t bytes = recv(sets->socket, answer.data, sizeof answer.data, 0);
        if (bytes < 0 && errno != ENOBUFS) return errno == EAGAIN ? first : errno;
        if (first == 0 || first == ENOBUFS) first = bytes < 0 ? ENOBUFS : nft_refusal((const void *)answer.data);
    }
}

/* While anybody listens, the kernel takes a page of memory for each element of a transaction. So we don't listen to our own large
 * ones, and the generation tells whether another program's has slipped by. */
static int nft_send_unheard(struct nft_sets *sets) {
    uint32_t generation = 0;
    (void)nft_listen(sets, false);
    int refusal = nft_send_batch(sets), error = nft_listen(sets, true);
    if (error == 0) error = nft_survey_generation(sets->socket, &generation);
    /* Emptying sets that are empty makes no new generation. */
    bool has_changed = refusal == 0 && (sets->has_pieces || sets->owns_table);
    sets->generation = generation == sets->generation + has_changed ? generation : 0;
    return error != 0 ? error : refusal;
}

/* A batch waits for the transaction before it, so when it comes too late, that one's notices are there. */
static int nft_try_batch(struct nft_sets *sets) {
    int error = nft_sets_check(sets);
    if (error != 0) return error;
    nft_batch_guard(&sets->batch, sets->is_resetting && sets->owns_table ? 0 : sets->generation);
    if (sets->is_resetting || nft_batch_bytes(&sets->batch) > NFT_BATCH_ROOM_BYTES) return nft_send_unheard(sets);
    uint32_t guard = sets->generation;
    error = nft_send_batch(sets);
    if (error != ERESTART) return error;
    if (nft_read_notices(sets)) return FIREWALL_CHANGED;
    if (sets->generation == guard) sets->generation = 0;
    return ERESTART;
}

static void nft_start_over(struct nft_sets *sets) {
    if (sets->batch.bytes > NFT_BATCH_ROOM_BYTES) (void)madvise(sets->batch.data, NFT_BATCH_BYTES_MAX, MADV_DONTNEED);
    nft_batch_begin(&sets->batch);
    sets->is_resetting = sets->has_pieces = false;
}

static int nft_note_new_table(struct nft_sets *sets) {
    struct nft_table_survey survey = {0};
    int error = nft_survey_table(sets->socket, &sets->names, &survey);
    sets->table_fingerprint = survey.fingerprint;
    sets->rules_count = sets->batch.rules_count;
    sets->counted_packets = 0;
    return error == ENOENT ? FIREWALL_CHANGED : error;
}

int nft_sets_commit(struct nft_sets *sets) {
    if (!sets->is_resetting && !sets->has_pieces) return 0;
    int error = ERESTART;
    nft_batch_end(&sets->batch);
    for (unsigned races = 0; error == ERESTART && races < NFT_RACES_MAX; races++) error = nft_try_batch(sets);
    if (error == 0 && sets->is_resetting && sets->owns_table) error = nft_note_new_table(sets);
    if (sets->is_resetting) sets->has_reset_failed = error != 0;
    memcpy(sets->fingerprints, sets->next_fingerprints, sizeof sets->fingerprints);
    nft_start_over(sets);
    return error;
}

int nft_sets_change(struct nft_sets *sets, const struct prefix *piece, bool adds) {
    uint64_t fingerprint = nft_piece_fingerprint(piece);
    nft_batch_change(&sets->batch, piece, adds);
    sets->next_fingerprints[nft_set_of(piece)] += adds ? fingerprint : 0 - fingerprint;
    sets->has_pieces = true;
    return nft_batch_bytes(&sets->batch) + NFT_BATCH_ROOM_BYTES > sets->batch_bytes_max ? nft_sets_commit(sets) : 0;
}

static int nft_make_missing_sets(struct nft_sets *sets) {
    if (nft_survey_presence(sets->socket, &sets->names, NFT_SETS) == ENOENT) return FIREWALL_NO_TABLE;
    nft_start_over(sets);
    for (unsigned set = 0; set < NFT_SETS; set++) {
        int error = nft_survey_presence(sets->socket, &sets->names, set);
        if (error != 0 && error != ENOENT) return error;
        if (error == ENOENT) nft_batch_make_set(&sets->batch, set);
    }
    nft_batch_end(&sets->batch);
    return nft_send_batch(sets);
}

/* A restart or a repair should not forget who has come. But a table that only looks like ours must not fail every attempt. */
static bool nft_may_keep_record(const struct nft_sets *sets) {
    const struct nft_names records = nft_record_names(&sets->names, sets->policy.spares.observes);
    struct nft_table_survey survey;
    return !sets->has_reset_failed && nft_survey_table(sets->socket, &sets->names, &survey) == 0 && survey.is_plain &&
           nft_survey_presence(sets->socket, &records, 0) != ENOENT;
}

int nft_sets_reset(struct nft_sets *sets) {
    int error = sets->owns_table ? 0 : nft_make_missing_sets(sets);
    nft_start_over(sets);
    if (sets->owns_table) nft_batch_replace_table(&sets->batch, &sets->policy, nft_may_keep_record(sets));
    for (unsigned set = 0; set < NFT_SETS && !sets->owns_table; set++) nft_batch_empty_set(&sets->batch, set);
    memset(sets->next_fingerprints, 0, sizeof sets->next_fingerprints);
    sets->is_resetting = true;
    return error;
}

/* Opening. */

/* The kernel tries a batch that has no end, and then takes it back. */
static bool nft_can_track(struct nft_sets *sets) {
    static const struct nft_names names = {"credimus-probe", {"a", "b", "c", "d", "e"}};
    struct nft_policy policy = sets->policy;
    policy.tracks = true;
    sets->batch.names = &names;
    nft_batch_begin(&sets->batch);
    nft_batch_replace_table(&sets->batch, &policy, false);
    sets->batch.names = &sets->names;
    return nft_send_batch(sets) == 0;
}

/* Only the machine's own root may enlarge a buffer at will. Returns the socket, or -1. */
static int nft_open_socket(int forced_option, int option, int bytes) {
    struct sockaddr_nl place = {.nl_family = AF_NETLINK};
    int opened = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);
    if (opened < 0 || bind(opened, (struct sockaddr *)&place, sizeof place) != 0) return -1;
    if (setsockopt(opened, SOL_SOCKET, forced_option, &bytes, sizeof bytes) != 0)
        (void)setsockopt(opened, SOL_SOCKET, option, &bytes, sizeof bytes);
    return opened;
}

/* A batch must fit the socket's buffer. */
int nft_sets_open(struct nft_sets *sets) {
    struct sockaddr_nl place = {0};
    int bytes = 0;
    sets->socket = nft_open_socket(SO_SNDBUFFORCE, SO_SNDBUF, NFT_BATCH_BYTES_MAX);
    if (sets->socket < 0) return errno;
    sets->notices = nft_open_socket(SO_RCVBUFFORCE, SO_RCVBUF, NFT_NOTICES_BYTES);
    if (sets->notices < 0 ||
        getsockopt(sets->socket, SOL_SOCKET, SO_SNDBUF, &bytes, &(socklen_t){sizeof bytes}) != 0 ||
        getsockname(sets->socket, (struct sockaddr *)&place, &(socklen_t){sizeof place}) != 0)
        return errno;
    sets->port_id = place.nl_pid;
    sets->batch_bytes_max = num_min_size((size_t)bytes, NFT_BATCH_BYTES_MAX);
    void *data = mmap(NULL, NFT_BATCH_BYTES_MAX, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (data == MAP_FAILED) return errno;
    sets->batch = (struct nft_batch){.names = &sets->names, .data = data};
    sets->policy.first_client_port = spares_first_client_port();
    sets->policy.tracks = sets->policy.spares.replies && !sets->policy.spares.is_untracked && nft_can_track(sets);
    nft_start_over(sets);
    int error = nft_survey_generation(sets->socket, &sets->generation);
    return error != 0 ? error : nft_listen(sets, true);
}
