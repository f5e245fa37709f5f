/* An open ledger file and the sample that fills it, as the state of a test. */
#ifndef TESTS_UNIT_LEDGER_BENCH_H
#define TESTS_UNIT_LEDGER_BENCH_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "files.h"

struct ledger_bench {
    char path[PATH_BYTES];
    struct ledger_sample sample;
    struct ledger *ledger;
    struct replica_storage storage;
};

static inline void bench_open(struct ledger_bench *bench) {
    bench->ledger = files_open_ledger(bench->path, &bench->sample.chain);
    bench->storage = ledger_storage(bench->ledger);
}

static inline int set_up_empty(void **state) {
    struct ledger_bench *bench = calloc(1, sizeof *bench);
    assert_non_null(bench);
    file_make(bench->path);
    sample_init(&bench->sample);
    bench_open(bench);
    *state = bench;
    return 0;
}

static inline int bench_tear_down(void **state) {
    struct ledger_bench *bench = *state;
    ledger_close(bench->ledger);
    file_remove(bench->path);
    free(bench);
    return 0;
}

#endif
