/* credimus snapshot verify: checks a snapshot file offline, using only the genesis. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "cmd/recover/snapshot_case.h"
#include "cmd/verify/signers.h"
#include "codec/rfc3339.h"
#include "home/config.h"

enum { OPTION_GENESIS, OPTION_ROSTER };

static const struct option_spec options[] = {
    {"genesis", "FILE", "the group's genesis.json, from a source you trust", 0},
    PINNED_OPTION,
    {0},
};

struct words {
    char time[RFC3339_BYTES];
    char root[2 * HASH_BYTES + 1];
};

static struct words snapshot_verify_words_of(const struct snapshot_case *judged) {
    struct words words;
    rfc3339_put(judged->head.time_us, RFC3339_MICROS, words.time);
    bytes_to_hex(judged->result.parameters.snapshot.root.bytes, HASH_BYTES, words.root);
    return words;
}

static void snapshot_verify_print(const struct snapshot_case *judged) {
    const struct record_snapshot *named = &judged->result.parameters.snapshot;
    const struct words words = snapshot_verify_words_of(judged);
    (void)printf("OK  a snapshot of height %llu, epoch %llu, %s\n", (unsigned long long)named->height,
                 (unsigned long long)judged->head.epoch, words.time);
    (void)printf("  %llu bytes, root %s\n", (unsigned long long)named->bytes, words.root);
    (void)printf("  certified at the threshold %u/%u:\n", judged->result.checkpoint.threshold.numerator,
                 judged->result.checkpoint.threshold.denominator);
    signers_print(&judged->result);
}

static void snapshot_verify_print_json(const struct snapshot_case *judged) {
    const struct record_snapshot *named = &judged->result.parameters.snapshot;
    const struct words words = snapshot_verify_words_of(judged);
    json_t *json = json_pack("{s:b, s:{s:I, s:I, s:s, s:I, s:s}}", "ok", 1, "snapshot", "height",
                             (json_int_t)named->height, "epoch", (json_int_t)judged->head.epoch, "time", words.time,
                             "bytes", (json_int_t)named->bytes, "root", words.root);
    signers_add(json, &judged->result);
    command_print_json(json, 0);
}

static int snapshot_verify_check_file(const struct invocation *invocation, struct snapshot_case *judged) {
    struct config_detail detail;
    enum status status = genesis_load(option_text(invocation, OPTION_GENESIS, ""), &judged->genesis, &detail);
    if (status != STATUS_OK) {
        (void)command_refuse(invocation, status_name(status), "%s", detail.text);
        return COMMAND_USAGE;
    }
    int code = pinned_load(invocation, OPTION_ROSTER, &judged->genesis, &judged->pinned);
    if (code == COMMAND_DONE) code = snapshot_case_read(invocation, invocation->arguments[0], judged);
    if (code != COMMAND_DONE) return code;
    if (invocation->json) {
        snapshot_verify_print_json(judged);
    } else {
        snapshot_verify_print(judged);
    }
    return COMMAND_DONE;
}

static int snapshot_verify_run(const struct invocation *invocation) {
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    struct snapshot_case *judged = calloc(1, sizeof *judged);
    CHECK(judged != NULL);
    int code = snapshot_verify_check_file(invocation, judged);
    snapshot_case_free(judged);
    return code;
}

const struct command command_snapshot_verify = {
    .name = "snapshot verify",
    .arguments = "FILE --genesis FILE",
    .help = "Check a snapshot file offline, using only the genesis",
    .exit_statuses = "0: enough of the group's members signed this snapshot.\n"
                     "1: the snapshot is invalid or unreadable.\n"
                     "2: nothing was checked, because of a usage error or an unusable genesis.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = snapshot_verify_run,
};
