/* Fuzz target: what the outlets for firewalls and bouncers parse. The input is read as orders for the privileged child, as its spares,
 * as a file of keys, and as a bouncer's parameters, one NAME=VALUE a line. */
#include <jansson.h>

#include "enforce/bouncer_answer.h"
#include "enforce/bouncer_keys.h"
#include "enforce/firewall_order.h"
#include "enforce/nft_batch.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

/* What is accepted is written the same again, and fits the room that a batch keeps. */
static void fuzz_orders(struct slice input) {
    static const struct nft_names names = {"t", {"a", "b", "c", "d", "e"}};
    struct nft_batch batch = {.names = &names, .data = malloc(NFT_BATCH_ROOM_BYTES)};
    struct reader reader = reader_of(input);
    struct firewall_order order;
    for (size_t at = 0; firewall_order_read(&reader, &order) == STATUS_OK; at += FIREWALL_ORDER_BYTES) {
        uint8_t again[FIREWALL_ORDER_BYTES];
        struct writer writer = writer_of(again, sizeof again);
        firewall_order_put(&writer, &order);
        require(slice_equal(writer_slice(&writer), slice_of(input.data + at, sizeof again)));
        nft_batch_begin(&batch);
        if (order.piece.bits > 0) nft_batch_change(&batch, &order.piece, order.verb == FIREWALL_ADD);
        nft_batch_end(&batch);
    }
    free(batch.data);
}

static void fuzz_keys(struct slice input) {
    static struct bouncer_keys keys;
    bouncer_keys_parse(&keys, input);
    require(keys.count > 0 || keys.failure[0] != '\0');
    require(bouncer_keys_find(&keys, slice_of_text("")) == 0);
}

/* What is accepted reaches the child the same, and its rules fit a batch. */
static void fuzz_spares(struct slice input) {
    static const struct nft_names names = {"t", {"a", "b", "c", "d", "e"}};
    struct spares spares = {0};
    struct nft_policy policy = {.tracks = input.bytes % 2 == 0};
    uint8_t sent[SPARES_BYTES], again[SPARES_BYTES];
    struct writer writer = writer_of(sent, sizeof sent), rewriter = writer_of(again, sizeof again);
    char *url = strndup(input.bytes > 0 ? (const char *)input.data : "", input.bytes);
    spares_take_member(&spares, url, input.bytes % 2 == 0);
    free(url);
    require(spares_take_kinds(&spares, input) != STATUS_OK || spares_take_ports(&spares, input) != STATUS_OK);
    if (spares_take_guarded(&spares, input) == STATUS_OK) require(spares.guarded[0].first <= spares.guarded[0].last);
    spares_put(&writer, &spares);
    struct reader reader = reader_of(writer_slice(&writer));
    require(spares_read(&reader, &policy.spares) == STATUS_OK && reader.bytes == 0);
    spares_put(&rewriter, &policy.spares);
    require(memcmp(sent, again, sizeof sent) == 0);
    struct nft_batch batch = {.names = &names, .data = malloc((size_t)8 * NFT_BATCH_ROOM_BYTES)};
    nft_batch_begin(&batch);
    nft_batch_replace_table(&batch, &policy, input.bytes % 3 == 0);
    nft_batch_end(&batch);
    free(batch.data);
}

static void fuzz_look_up(const struct bouncer_query *query) {
    static const char *const subjects[] = {"192.0.2.0/24", "2001:db8::/32", "2001:db8::1", "192.0.2.1"};
    uint8_t text[BOUNCER_DECISION_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct blocked blocked;
    blocked_init(&blocked);
    blocked.outlet.begin(&blocked.outlet, &(struct blocklist_choice){.has_covers = true}, NULL);
    for (size_t i = 0; i < 4; i++)
        blocked.outlet.put(&blocked.outlet,
                           &(struct list_entry){.subject = slice_of_text(subjects[i]), .is_free = i > 1});
    blocked_commit(&blocked);
    bouncer_answer_lookup(&blocked, query, UINT32_MAX, &writer);
    json_t *json = json_loadb((const char *)text, writer.bytes, JSON_DECODE_ANY, NULL);
    require(json_is_null(json) || json_array_size(json) == 1);
    json_decref(json);
    blocked_free(&blocked);
}

static void fuzz_parameters(struct slice input) {
    struct bouncer_query query = {.scenario = "threats"};
    for (size_t begin = 0, end = 0; begin < input.bytes; begin = ++end) {
        size_t sign = begin;
        while (end < input.bytes && input.data[end] != '\n') end++;
        while (sign < end && input.data[sign] != '=') sign++;
        struct slice value = slice_of(input.data + sign + (sign < end), end - sign - (sign < end));
        if (bouncer_query_take(&query, slice_of(input.data + begin, sign - begin), value) != STATUS_OK) return;
    }
    if (query.has_subject) fuzz_look_up(&query);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    fuzz_orders(slice_of(data, bytes));
    fuzz_spares(slice_of(data, bytes));
    fuzz_keys(slice_of(data, bytes));
    fuzz_parameters(slice_of(data, bytes));
    return 0;
}
