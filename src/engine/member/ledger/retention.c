#include "ledger/retention.h"

#include "base/num.h"
#include "ledger/database.h"
#include "ledger/snapshot.h"
#include "machine/juries/case_lifetime.h"
#include "machine/juries/check_reads.h"

/* Snapshots kept along the history, which is pruned in as many parts. */
enum { RETENTION_PARTS = 8 };

bool retention_drops_log(struct retention retention) {
    return retention.unit == RETAIN_SECONDS || retention.unit == RETAIN_BYTES;
}

/* What was pruned last must be gone before the size says anything. */
static bool retention_is_too_large(struct ledger *ledger, uint64_t bytes) {
    bool is_tidy = ledger->now.base <= 1 || ledger->tidy.log_base == ledger->now.base;
    return is_tidy && ledger_used_bytes(ledger) > bytes;
}

/* Whether history may end at this snapshot; `is_first` after the base. */
static bool retention_lets_go(struct ledger *ledger, struct retention retention, const struct machine *machine,
                              uint64_t height, bool is_first) {
    struct checkpoint checkpoint;
    uint64_t time_us;
    switch (retention.unit) {
    case RETAIN_ALL: break;
    case RETAIN_BLOCKS: return machine_height(machine) - height >= retention.amount;
    case RETAIN_BYTES: return is_first && retention_is_too_large(ledger, retention.amount);
    case RETAIN_SECONDS:
        return ledger_read_checkpoint(ledger, height, &checkpoint, &time_us) == STATUS_OK &&
               time_us <= machine_time_us(machine) &&
               (machine_time_us(machine) - time_us) / 1000000 >= retention.amount;
    }
    return false;
}

/* Uncertified blocks stay, since they may have to be replayed; so do those since the previous snapshot, for members
 * that lag a little. 0 if nothing can go. */
static uint64_t retention_find_base(struct ledger *ledger, struct retention retention, const struct machine *machine,
                                    uint64_t certified_height) {
    uint64_t most = num_min_u64(certified_height, machine_height(machine) - 1), base = 0;
    struct record_snapshot next;
    while (ledger_next_snapshot(ledger, num_max_u64(base, ledger->now.base) + 1, &next) == STATUS_OK &&
           next.height <= most && retention_lets_go(ledger, retention, machine, next.height, base == 0))
        base = next.height;
    return base;
}

bool ledger_retain(struct ledger *ledger, struct retention retention, const struct machine *machine,
                   uint64_t certified_height) {
    uint64_t base = retention_find_base(ledger, retention, machine, certified_height);
    if (base > 0) {
        ledger_prune(ledger, base);
        ledger_forget_snapshots(ledger, 0, base);
    }
    uint64_t blocks = retention.unit == RETAIN_BLOCKS ? retention.amount : ledger->now.height - ledger->now.base;
    ledger_thin_snapshots(ledger, certified_height,
                          retention.unit == RETAIN_ALL ? 0 : num_max_u64(blocks / RETENTION_PARTS, 1));
    return base > 0;
}

struct retention_view {
    const struct machine *machine;
    uint64_t now_us;
};

static bool retention_needs_leaf(void *context, uint64_t index, struct slice leaf) {
    const struct retention_view *view = context;
    const struct machine *machine = view->machine;
    struct record_calibration calibration;
    struct machine_family family;
    struct record_belief belief;
    enum record_kind kind;
    uint64_t question;
    uint32_t number;
    if (record_belief_read(leaf, &kind, &belief) == STATUS_OK)
        return case_is_alive(machine, &belief, view->now_us) ||
               (machine_find_question(machine, &belief.question, &question) == STATUS_OK &&
                machine_question(machine, question).verdict_leaf == index);
    if (machine_needs_linked(machine, leaf)) return true;
    return record_calibration_read(leaf, &calibration) == STATUS_OK &&
           machine_find_family(machine, calibration.family, &number) == STATUS_OK &&
           machine_family_at(machine, number, &family) == STATUS_OK && family.leaf == index;
}

/* A pass goes by one time throughout, or it could drop a case after sparing an earlier one. */
static void retention_begin_pass(struct ledger *ledger, const struct machine *machine) {
    struct tidy_pass pass = {.base = ledger->now.base, .now_us = machine_time_us(machine)};
    struct checkpoint base;
    uint64_t base_us;
    if (ledger_read_checkpoint(ledger, pass.base, &base, &base_us) != STATUS_OK) return;
    pass.horizons = case_horizons_digest(machine, base_us, pass.now_us);
    if (pass.horizons != ledger->tidy.pass.horizons) tidy_rewind(&ledger->tidy);
    ledger->tidy.pass = pass;
}

/* A machine that lags behind its ledger can't tell what is needed. */
bool ledger_retain_step(struct ledger *ledger, struct retention retention, struct machine *machine) {
    bool drops_log = retention_drops_log(retention) && machine_height(machine) == ledger->now.height;
    if (drops_log && ledger->now.base > num_max_u64(ledger->tidy.pass.base, 1)) retention_begin_pass(ledger, machine);
    return ledger_tidy(ledger, drops_log ? retention_needs_leaf : NULL,
                       &(struct retention_view){machine, ledger->tidy.pass.now_us});
}
