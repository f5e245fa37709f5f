#include "twins.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "ledger/check.h"

enum { HEIGHTS = 9 };

static void write_heights(struct twins *twins, const struct replica_storage *storage) {
    struct sample_batch batches[SAMPLE_MEMBERS];
    sample_persist_genesis(&twins->sample, storage);
    for (uint32_t height = 0; height < HEIGHTS; height++) {
        for (uint32_t i = 0; i < SAMPLE_MEMBERS; i++) {
            sample_batch(&twins->sample, i, &batches[i]);
            sample_persist_batch(storage, &batches[i]);
        }
        (void)sample_persist_view(&twins->sample, storage);
        sample_persist_height(&twins->sample, storage, batches, 1 + height % SAMPLE_MEMBERS, true);
    }
}

int twins_set_up(void **state) {
    struct twins *twins = calloc(1, sizeof *twins);
    assert_non_null(twins);
    const char *given = getenv("SEED");
    uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
    print_message("SEED=%llu\n", (unsigned long long)seed);
    twins->prng = prng_seeded(seed);
    char *const paths[] = {twins->path, twins->whole_path};
    for (int i = 0; i < 2; i++) {
        sample_init(&twins->sample);
        file_make(paths[i]);
        twins->ledger = files_open_ledger(paths[i], &twins->sample.chain);
        const struct replica_storage storage = ledger_storage(twins->ledger);
        write_heights(twins, &storage);
        assert_int_equal(ledger_commit(twins->ledger), STATUS_OK);
        ledger_close(twins->ledger);
    }
    twins->ledger = NULL;
    twins->whole = files_open_ledger(twins->whole_path, &twins->sample.chain);
    *state = twins;
    return 0;
}

int twins_tear_down(void **state) {
    struct twins *twins = *state;
    ledger_close(twins->ledger);
    ledger_close(twins->whole);
    file_remove(twins->path);
    file_remove(twins->whole_path);
    free(twins);
    return 0;
}

void twins_mend(const struct twins *twins, const struct damage *damage) {
    struct ledger *whole = twins->whole;
    const struct replica_storage storage = ledger_storage(twins->ledger);
    struct slice pieces[3] = {{0}}, finalization;
    switch (damage->kind) {
    case DAMAGE_BATCH:
        assert_int_equal(ledger_read_batch(whole, &damage->hash, &pieces[0], &pieces[1], &pieces[2]), STATUS_OK);
        break;
    case DAMAGE_BLOCK:
        assert_int_equal(ledger_read_height(whole, damage->number, &pieces[0], &finalization), STATUS_OK);
        break;
    case DAMAGE_PAGE: break;
    case DAMAGE_LEAF: assert_int_equal(ledger_read_leaf(whole, damage->number, &pieces[0]), STATUS_OK); break;
    }
    storage.mend(storage.context, damage, pieces);
}

static void print_finding(void *context, const char *table, int64_t row, const char *what) {
    (void)context;
    print_error("%s, row %lld: %s\n", table, (long long)row, what);
}

void twins_expect_whole(struct twins *twins) {
    struct ledger_checked checked;
    assert_int_equal(ledger_commit(twins->ledger), STATUS_OK);
    ledger_close(twins->ledger);
    twins->ledger = NULL;
    assert_int_equal(ledger_check(twins->path, &twins->sample.chain, print_finding, NULL, &checked), STATUS_OK);
}
