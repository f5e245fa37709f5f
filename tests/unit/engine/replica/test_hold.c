/* Batches on hold are searched by one byte of their hash or seq, which many of them can share, and which a freed place
 * keeps. */
#include "../crypto/seeded.h"
#include "cluster.h"
#include "replica/state.h"

enum { LANE = 1, STEPS = 20000 };

/* Three first bytes of a hash, and three last bytes of a seq, for four times as many batches as fit. */
static struct tip hold_test_draw(struct prng *prng) {
    const uint64_t number = prng_below(prng, UINT64_C(4) * HELD_LANE_MAX);
    const struct hash hash = {{(uint8_t)(number / 3 % 3), (uint8_t)number, 1}};
    return (struct tip){LANE, 256 * (1 + number / 6) + number % 3, hash};
}

static struct held *hold_test_walk(struct replica *r, const struct tip *tip) {
    for (size_t i = 0; i < HELD_LANE_MAX; i++) {
        struct held *held = &r->holds[LANE].places[i];
        if (held->header == NULL) continue;
        if (hash_is_zero(&tip->hash) ? held->header->seq == tip->seq : hash_equal(&held->hash, &tip->hash))
            return held;
    }
    return NULL;
}

static void batches_come_and_go_then_a_search_finds_what_a_walk_finds(void **state) {
    (void)state;
    struct prng prng = seeded_prng();
    struct test_cluster *cluster = cluster_new(THRESHOLD_DEFAULT);
    struct replica *r = cluster->nodes[0].replica;
    const struct slice bytes = slice_of_text("batch");
    bool was_full = false;
    for (int step = 0; step < STEPS; step++) {
        const struct tip tip = hold_test_draw(&prng), any = {.member = LANE, .seq = tip.seq};
        struct held *held = hold_test_walk(r, &tip);
        assert_ptr_equal(replica_held(r, &tip), held);
        assert_int_equal(replica_holds_back(r, &tip), held != NULL);
        assert_int_equal(replica_holds_back(r, &any), hold_test_walk(r, &any) != NULL);
        if (prng_chance(&prng, 1, 1000)) {
            replica_release_all(r, LANE);
        } else if (held != NULL) {
            replica_release(r, held);
        } else {
            const struct header header = {.member = LANE, .seq = tip.seq};
            (void)replica_hold(r, &header, &tip.hash, bytes, bytes, bytes, &(struct tip){0});
        }
        was_full |= r->holds[LANE].count == HELD_LANE_MAX;
    }
    assert_true(was_full);
    cluster_free(cluster);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(batches_come_and_go_then_a_search_finds_what_a_walk_finds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
