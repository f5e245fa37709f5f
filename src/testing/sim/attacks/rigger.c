/* Would choose a spot check's sample or its table (docs/trust/protocol.md 5, "Spot checks"). It has secrets of its own, and for each step
 * of a check it is prompt, late or silent. Its summaries are false, and equal to its accomplices'. Once it knows the sample, it may
 * vote to abandon the check, or convict itself so that its ballots might no longer count. */
#include "sim/attacks/rigger.h"

#include "crypto/sha256.h"

enum rigger_manner { RIGGER_PROMPT, RIGGER_SLOW, RIGGER_LAST, RIGGER_SILENT, RIGGER_MANNERS };

static struct hash rigger_secret(uint32_t member, const struct hash *nonce) {
    struct hash secret = *nonce;
    secret.bytes[HASH_BYTES - 1] ^= (uint8_t)member;
    sha256_of(slice_of(secret.bytes, HASH_BYTES), &secret);
    return secret;
}

struct item rigger_opening(uint32_t member, const struct record_topic *jury, uint32_t size, const struct hash *nonce,
                           struct writer *value) {
    const struct hash secret = rigger_secret(member, nonce), commitment = check_commitment(member, secret.bytes);
    const size_t from = value->bytes;
    writer_put(value, commitment.bytes, HASH_BYTES);
    return (struct item){.kind = ITEM_CHECK,
                         .check = {.topic = slice_of_text(SIM_JURY),
                                   .jury = jury->caseload.since_height,
                                   .number = jury->checks.opened + 1,
                                   .step = CHECK_OPEN,
                                   .tag = *nonce,
                                   .size = size,
                                   .value = slice_of(value->data + from, value->bytes - from)}};
}

struct item rigger_step(uint32_t member, const struct group_check *check, enum check_step step, uint64_t dice,
                        struct writer *value) {
    const struct hash secret = rigger_secret(member, &check->nonce);
    const struct hash said = step == CHECK_COMMIT ? check_commitment(member, secret.bytes) : secret;
    const struct check_summary summary = {.digest = check->block,
                                          .immediate = {.one_in = ONE_IN_MAX, .finding = FINDING_KEPT}};
    const size_t from = value->bytes;
    if (step < CHECK_ANSWER) writer_put(value, said.bytes, HASH_BYTES);
    for (uint32_t i = 0; step == CHECK_ANSWER && i < check->size; i++)
        writer_put_u8(value, (uint8_t)((dice >> i % 64) % check->classes_count));
    if (step == CHECK_SUM_UP) check_summary_put(value, check, &summary);
    return group_check_item(check, step, slice_of(value->data + from, value->bytes - from));
}

/* The same in every tick of one check. The last is a secret that waits until the seed is known. */
static bool rigger_is_ready(struct attacker *a, const struct group_check *check, enum check_step step) {
    const enum rigger_manner manner = check->block.bytes[(4 * a->number + step) % HASH_BYTES] % RIGGER_MANNERS;
    if (manner == RIGGER_LAST && step == CHECK_REVEAL && check->members[check->checker].place != a->number)
        return check->stage >= CHECK_DRAWING;
    if (manner == RIGGER_SILENT) return step == CHECK_SUM_UP;
    return manner != RIGGER_SLOW || prng_chance(&a->dice, 1, 8);
}

static void rigger_convict_itself(struct attacker *a) {
    const uint64_t view = attack_view(a);
    for (uint32_t twice = 0; twice < 2; twice++) {
        const struct hash block = attack_random_hash(a);
        for (uint32_t to = 0; to < a->members; to++)
            if (to != a->number) attack_send_vote(a, to, view, VOTE_NOTARIZE, &block);
    }
}

/* Its replica refuses a step that the group would not take, so it tries them all, in and out of turn. */
static void rigger_on_tick(struct attacker *a) {
    const struct hash nonce = attack_random_hash(a);
    struct record_topic jury;
    const struct open_check *open = machine_open_check(a->body->machine, slice_of_text(SIM_JURY));
    if (open == NULL) {
        struct writer value = writer_of(a->piece, CHECK_VALUE_BYTES_MAX);
        const uint32_t size = a->sim->quiet ? 0 : sim_check_size(a->body, prng_next(&a->dice), &jury);
        if (size == 0) return;
        const struct item opening = rigger_opening(a->number, &jury, size, &nonce, &value);
        a->sim->report.lies += sim_submit(a->sim, a->number, &opening) == STATUS_OK;
        return;
    }
    const struct group_check check = open->record;
    if (group_check_is_drawn(&check) && check.block.bytes[0] % 4 == 0 && prng_chance(&a->dice, 1, 4))
        rigger_convict_itself(a);
    for (enum check_step step = CHECK_COMMIT; step <= CHECK_SUM_UP; step++) {
        struct writer value = writer_of(a->piece, CHECK_VALUE_BYTES_MAX);
        const struct item item = rigger_step(a->number, &check, step, prng_next(&a->dice), &value);
        if (rigger_is_ready(a, &check, step))
            a->sim->report.lies += sim_submit(a->sim, a->number, &item) == STATUS_OK;
    }
    const struct item abandonment = group_check_item(&check, CHECK_ABANDON, slice_of("", 0));
    if (group_check_is_drawn(&check) && check.block.bytes[1] % 4 == 0)
        a->sim->report.lies += sim_submit(a->sim, a->number, &abandonment) == STATUS_OK;
}

const struct sim_attack attack_rigger = {
    .name = "rigger",
    .text = "with --checks: withholds, delays and falsifies the steps of spot checks",
    .on_tick = rigger_on_tick,
    .owns_draws = true};
