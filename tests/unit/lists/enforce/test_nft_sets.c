/* The real kernel, in a network namespace that this program makes, with nft as the other program and as the judge. */
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <linux/netfilter/nfnetlink.h>
#include <sched.h>
#include <unistd.h>

#include "crowd.h"
#include "enforce/firewall_order.h"
#include "enforce/nft_sets.h"

#define NFT "PATH=$PATH:/usr/sbin:/sbin nft "

static struct nft_sets sets = {.names = {"t", {"a4", "n4", "a6", "s6", "n6"}}};

/* NOLINTNEXTLINE(cert-env33-c) */
#define NFT_RUN(commands) assert_int_equal(system(NFT "'" commands "'"), 0)

static void nft_test_take_element(json_t *element, int bits, struct prefixes *held) {
    char text[PREFIX_TEXT_BYTES];
    const char *address = json_string_value(element);

    if (address == NULL)
        assert_int_equal(json_unpack(element, "{s:{s:s,s:i}}", "prefix", "addr", &address, "len", &bits), 0);
    (void)snprintf(text, sizeof text, bits > 0 ? "%s/%d" : "%s", address, bits);
    prefixes_add(held, prefix_of(text));
}

static struct prefixes nft_test_held(void) {
    struct prefixes held = {0};
    FILE *listing = popen(NFT "--json list table inet t", "r"); /* NOLINT(cert-env33-c) */
    json_t *root = json_loadf(listing, 0, NULL), *objects = json_object_get(root, "nftables");
    assert_int_equal(pclose(listing), 0);
    for (size_t i = 0; i < json_array_size(objects); i++) {
        json_t *set = json_object_get(json_array_get(objects, i), "set"), *elements = json_object_get(set, "elem");
        int bits = set != NULL && strcmp(json_string_value(json_object_get(set, "name")), "s6") == 0 ? 64 : 0;
        for (size_t j = 0; j < json_array_size(elements); j++)
            nft_test_take_element(json_array_get(elements, j), bits, &held);
    }
    json_decref(root);
    return held;
}

static void nft_test_fill(bool owns_table) {
    struct prefix address = prefix_of("192.0.2.1"), network = prefix_of("2001:db8::/48");
    sets.owns_table = owns_table;
    assert_int_equal(nft_sets_reset(&sets), 0);
    assert_int_equal(nft_sets_change(&sets, &address, true), 0);
    assert_int_equal(nft_sets_change(&sets, &network, true), 0);
    assert_int_equal(nft_sets_commit(&sets), 0);
    assert_int_equal(nft_sets_check(&sets), 0);
}

static void the_kernel_holds_what_a_file_would_block(void **state) {
    static struct crowded crowd;
    struct blocked blocked;
    size_t bytes_max = sets.batch_bytes_max;
    (void)state;
    blocked_init(&blocked);
    crowd = (struct crowded){.prng = seeded_prng(), .outlet = &blocked.outlet};
    crowd_begin(&crowd);
    sets.owns_table = true;
    assert_int_equal(nft_sets_reset(&sets), 0);
    for (size_t round = 1; round <= 300; round++) {
        sets.batch_bytes_max = round % 7 == 0 ? NFT_BATCH_ROOM_BYTES + 1024 : bytes_max;
        crowd_step(&crowd, 24);
        blocked_commit(&blocked);
        struct blocked_changes changes = blocked_take(&blocked);
        for (size_t i = 0; i < changes.count; i++)
            assert_int_equal(nft_sets_change(&sets, &changes.at[i].piece, changes.at[i].step > 0), 0);
        assert_int_equal(nft_sets_commit(&sets), 0);
        free(changes.at);
        if (round % 20 != 0) continue;
        sets.generation = 0;
        assert_int_equal(nft_sets_check(&sets), 0);
        struct prefixes held = nft_test_held();
        crowd_assert_blocks(&crowd, &held);
        free(held.at);
    }
    allowlist_free(&crowd.allowed);
    blocked_free(&blocked);
}

static void nft_test_run(const char *commands) {
    FILE *input = popen(NFT "-f -", "w"); /* NOLINT(cert-env33-c) */
    assert_true(fputs(commands, input) >= 0);
    assert_int_equal(pclose(input), 0);
}

/* A transaction in another table with more notices than the socket holds. */
static void nft_test_flood(void) {
    FILE *input = popen(NFT "-f -", "w"); /* NOLINT(cert-env33-c) */
    (void)fputs("table inet flood { set s { type ipv4_addr; elements = { 10.0.0.0", input);
    for (unsigned i = 1; i < 1000; i++) (void)fprintf(input, ", 10.0.%u.%u", i / 256, i % 256);
    (void)fputs(" }; }; }\ndelete table inet flood\n", input);
    assert_int_equal(pclose(input), 0);
}

/* Once by its notices, and once after they were lost. */
static void nft_test_notices(bool owns_table, const char *commands, int answer) {
    for (unsigned is_lost = 0; is_lost < 2; is_lost++) {
        if (owns_table) nft_test_run("flush ruleset");
        nft_test_fill(owns_table);
        if (is_lost) nft_test_flood();
        nft_test_run(commands);
        if (nft_sets_check(&sets) != answer) fail_msg("%s%s", commands, is_lost ? ", with notices lost" : "");
    }
}

static void it_notices_every_change_of_its_table(void **state) {
    static const char *const changes[] = {
        "flush ruleset",
        "flush set inet t a4",
        "flush set inet t n6",
        "add element inet t a4 { 192.0.2.9 }",
        "add element inet t n4 { 198.51.100.0/24 }",
        "delete element inet t a4 { 192.0.2.1 }; add element inet t a4 { 192.0.2.2 }",
        "flush chain inet t block",
        "flush chain inet t look_up",
        "delete rule inet t block handle 19",
        "replace rule inet t block handle 19 accept",
        "insert rule inet t block accept",
        "add chain inet t look_up { type filter hook prerouting priority -300; policy drop; }",
        "add chain inet t more",
        "add table inet t { flags dormant; }",
    };
    (void)state;
    assert_int_equal(setsockopt(sets.notices, SOL_SOCKET, SO_RCVBUF, &(int){16384}, sizeof(int)), 0);
    nft_test_notices(
        true, "add table inet other; add table ip t; add set ip t a4 { type ipv4_addr; }; flush ruleset ip", 0);
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++)
        nft_test_notices(true, changes[i], FIREWALL_CHANGED);
    nft_test_fill(true);
    /* NOLINTNEXTLINE(cert-env33-c) */
    assert_int_equal(system("{ echo flush ruleset; " NFT "list ruleset; } | " NFT "-f -"), 0);
    assert_int_equal(nft_sets_check(&sets), FIREWALL_CHANGED);
    nft_test_fill(true);
}

static void in_anothers_table_it_minds_only_its_sets(void **state) {
    (void)state;
    NFT_RUN("flush ruleset; add table inet t");
    nft_test_notices(false, "add chain inet t c; add rule inet t c accept; add set inet t theirs { type ipv4_addr; }",
                     0);
    nft_test_notices(false, "add element inet t a4 { 192.0.2.9 }", FIREWALL_CHANGED);
    nft_test_notices(false, "delete element inet t n6 { 2001:db8::/48 }", FIREWALL_CHANGED);
    nft_test_notices(false, "delete table inet t; add table inet t", FIREWALL_CHANGED);
}

static void a_transaction_that_it_has_not_heard_of_is_found_out(void **state) {
    struct prefix address = prefix_of("192.0.2.2");
    int group = NFNLGRP_NFTABLES;
    (void)state;
    nft_test_fill(true);
    assert_int_equal(setsockopt(sets.notices, SOL_NETLINK, NETLINK_DROP_MEMBERSHIP, &group, sizeof group), 0);
    NFT_RUN("add element inet t a4 { 192.0.2.9 }");
    assert_int_equal(nft_sets_change(&sets, &address, true), 0);
    assert_int_equal(nft_sets_commit(&sets), FIREWALL_CHANGED);
}

static void the_kernel_takes_the_most_spares_with_and_without_tracking(void **state) {
    struct spares *spares = &sets.policy.spares;
    (void)state;
    assert_int_equal(
        spares_take_kinds(spares, slice_of_text("replies,ssh,ssh:1,ssh:2,ssh:3,ssh:4,ssh:5,ssh:6,ssh:7")), STATUS_OK);
    assert_int_equal(spares_take_ports(spares, slice_of_text("1,2,3,4,5,6,7,65535")), STATUS_OK);
    spares_take_member(spares, "https://[2001:db8::1]:8100", false);
    for (unsigned tracks = 0; tracks < 2; tracks++) {
        sets.policy.tracks = tracks == 1;
        nft_test_fill(true);
        /* NOLINTNEXTLINE(cert-env33-c) */
        assert_int_equal(system(NFT "list ruleset | grep -q 'ct direction'") == 0, tracks);
        /* NOLINTNEXTLINE(cert-env33-c) */
        assert_int_equal(system("{ echo flush ruleset; " NFT "list ruleset; } | " NFT "-f -"), 0);
    }
    sets.policy = (struct nft_policy){0};
}

static void an_address_never_goes_into_a_set_of_intervals(void **state) {
    struct prefix address = prefix_of("192.0.2.2");
    (void)state;
    NFT_RUN("flush ruleset");
    sets.owns_table = false;
    assert_int_equal(nft_sets_reset(&sets), FIREWALL_NO_TABLE);
    NFT_RUN("add table inet t");
    nft_test_fill(false);
    assert_int_equal(nft_sets_change(&sets, &address, true), 0);
    NFT_RUN("delete set inet t a4; add set inet t a4 { type ipv4_addr; flags interval; }");
    assert_int_equal(nft_sets_commit(&sets), FIREWALL_CHANGED);
    assert_int_equal(nft_sets_reset(&sets), FIREWALL_UNFIT);
    struct prefixes held = nft_test_held();
    assert_int_equal(held.count, 1);
    free(held.at);
    NFT_RUN("flush ruleset");
}

static void a_batch_for_an_earlier_generation_is_refused(void **state) {
    struct prefix address = prefix_of("192.0.2.2");
    struct {
        struct nlmsghdr header;
        struct nlmsgerr refusal;
    } answer;
    (void)state;
    nft_test_fill(true);
    nft_batch_change(&sets.batch, &address, true);
    nft_batch_end(&sets.batch);
    nft_batch_guard(&sets.batch, sets.generation);
    NFT_RUN("add table inet other");
    assert_true(send(sets.socket, sets.batch.data, nft_batch_bytes(&sets.batch), 0) > 0);
    assert_int_equal(recv(sets.socket, &answer, sizeof answer, 0), sizeof answer);
    assert_int_equal(answer.refusal.error, -ERESTART);
}

static bool nft_test_enter(void) {
    char map[32];
    int bytes = snprintf(map, sizeof map, "0 %u 1", geteuid());
    if (unshare(CLONE_NEWNET) == 0) return true;
    if (unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) return false;
    return write(open("/proc/self/uid_map", O_WRONLY | O_CLOEXEC), map, (size_t)bytes) == bytes;
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_kernel_holds_what_a_file_would_block),
        cmocka_unit_test(it_notices_every_change_of_its_table),
        cmocka_unit_test(in_anothers_table_it_minds_only_its_sets),
        cmocka_unit_test(a_transaction_that_it_has_not_heard_of_is_found_out),
        cmocka_unit_test(the_kernel_takes_the_most_spares_with_and_without_tracking),
        cmocka_unit_test(an_address_never_goes_into_a_set_of_intervals),
        cmocka_unit_test(a_batch_for_an_earlier_generation_is_refused),
    };
    /* NOLINTNEXTLINE(cert-env33-c) */
    if (!nft_test_enter() || system(NFT "list ruleset") != 0) {
        (void)puts("skipped: this takes nft, and a network namespace, so root or user namespaces");
        return 77;
    }
    if (nft_sets_open(&sets) != 0) return EXIT_FAILURE;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
