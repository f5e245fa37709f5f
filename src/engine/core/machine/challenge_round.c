#include "machine/challenge_round.h"

#include "base/check.h"
#include "belief/huber.h"
#include "standing/challenge.h"

static bool challenge_round_set_has(const uint64_t *set, uint32_t member) {
    return (set[member / 64] >> (member % 64) & 1) != 0;
}

static bool has_answered(const struct challenge_round *round, uint32_t member) {
    return challenge_round_set_has(round->answered, member);
}

void challenge_round_lane_moved(struct challenge_round *round, uint32_t member) {
    round->moved[member / 64] |= UINT64_C(1) << (member % 64);
}

void challenge_round_excuse(struct challenge_round *round, uint32_t member) {
    round->answered[member / 64] |= UINT64_C(1) << (member % 64);
}

enum status challenge_round_owed(const struct challenge_round *round, uint32_t member, uint64_t *ret_height,
                                 struct hash *ret_digest) {
    if (round->height == 0 || has_answered(round, member)) return STATUS_NOT_FOUND;
    *ret_height = round->height;
    *ret_digest = round->expected[member];
    return STATUS_OK;
}

enum status challenge_round_check(const struct challenge_round *round, uint32_t member, uint64_t challenge) {
    if (round->height == 0 || challenge != round->height) return STATUS_EXPIRED;
    return has_answered(round, member) ? STATUS_DUPLICATE : STATUS_OK;
}

static void challenge_round_record_outcome(struct challenge_round *round, struct standing *standing, uint32_t member,
                                           enum challenge_outcome outcome) {
    round->outcomes[outcome]++;
    standing_on_challenge(standing, member, outcome);
}

/* No network fault can cause a wrong answer from a member that holds the log and computes correctly. */
enum status challenge_round_answer(struct challenge_round *round, struct standing *standing, uint32_t member,
                                   uint64_t challenge, const struct hash *digest) {
    const enum status status = challenge_round_check(round, member, challenge);
    if (status == STATUS_EXPIRED) standing_on_late_answer(standing, member);
    TRY(status);
    bool is_right = hash_equal(digest, &round->expected[member]);
    round->answered[member / 64] |= UINT64_C(1) << (member % 64);
    challenge_round_record_outcome(round, standing, member, is_right ? CHALLENGE_RIGHT : CHALLENGE_WRONG);
    return STATUS_OK;
}

/* Only members whose lanes advanced could have answered. Penalising the others would let an attacker who cuts links
 * silence a member long after the partition heals. */
static void end_challenge_round(struct challenge_round *round, struct standing *standing) {
    uint32_t members = standing_members(standing);
    for (uint32_t m = 0; m < members; m++)
        if (!has_answered(round, m) && challenge_round_set_has(round->moved, m))
            challenge_round_record_outcome(round, standing, m, CHALLENGE_MISSING);
    round->height = 0;
}

static void begin_challenge_round(struct challenge_round *round, uint32_t members,
                                  const struct challenge_block *block, const struct machine_ports *ports) {
    const struct hash *beacon = block->beacon;
    struct challenge_digest digest;
    int64_t values[CHALLENGE_MEMBERS];
    uint32_t weights[CHALLENGE_MEMBERS];
    struct huber_point points[CHALLENGE_MEMBERS];
    struct ratio location;
    challenge_begin(&digest, beacon);
    for (uint32_t i = 0; i < CHALLENGE_LEAVES; i++) {
        struct slice leaf;
        uint64_t index = block->from + challenge_leaf_index(beacon, block->size - block->from, i);
        MUST(ports->read_leaf(ports->context, index, &leaf));
        challenge_add_leaf(&digest, leaf);
    }
    challenge_panel(beacon, values, weights);
    huber_location(values, weights, CHALLENGE_MEMBERS, CHALLENGE_CAP, points, &location);
    for (uint32_t m = 0; m < members; m++)
        challenge_finish(&digest, location.numerator, location.denominator, m, &round->expected[m]);
    memset(round->answered, 0, sizeof round->answered);
    memset(round->moved, 0, sizeof round->moved);
    round->height = block->height;
    round->until = block->height + (block->is_enhanced ? CHALLENGE_WINDOW_ENHANCED : CHALLENGE_WINDOW);
    round->until_us = block->rules >= 2 ? block->now_us + CHALLENGE_PATIENCE_US : 0;
}

static bool challenge_round_is_over(const struct challenge_round *round, const struct challenge_block *block) {
    return block->height >= round->until && block->now_us >= round->until_us;
}

void challenge_round_end_block(struct challenge_round *round, struct standing *standing,
                               const struct challenge_block *block, const struct machine_ports *ports) {
    uint64_t interval = block->is_enhanced ? CHALLENGE_INTERVAL_ENHANCED : CHALLENGE_INTERVAL;
    if (round->height != 0 && challenge_round_is_over(round, block)) end_challenge_round(round, standing);
    if (round->height != 0 || block->height % interval != 0) return;
    begin_challenge_round(round, standing_members(standing), block, ports);
}

OUTLET_COVERS(struct challenge_round, 24 + 2 * MEMBERS_MAX / 8 + MEMBERS_MAX * HASH_BYTES + 24);

void challenge_round_save(const struct challenge_round *round, uint32_t members, uint32_t rules,
                          struct outlet *outlet) {
    outlet_put_u64s(outlet, round->outcomes, CHALLENGE_MISSING + 1);
    outlet_put_u64(outlet, round->height);
    if (round->height == 0) return;
    outlet_put_u64(outlet, round->until);
    if (rules >= 2) outlet_put_u64(outlet, round->until_us);
    outlet_put_u64s(outlet, round->answered, MEMBERS_MAX / 64);
    outlet_put_u64s(outlet, round->moved, MEMBERS_MAX / 64);
    for (uint32_t m = 0; m < members; m++) outlet_put_hash(outlet, &round->expected[m]);
}

static enum status load_set(struct reader *reader, uint32_t members, uint64_t *ret_set) {
    TRY(reader_u64s(reader, UINT64_MAX, ret_set, MEMBERS_MAX / 64));
    for (uint32_t m = members; m < MEMBERS_MAX; m++)
        if (challenge_round_set_has(ret_set, m)) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

/* A running challenge must have started already and not have expired. */
enum status challenge_round_load(struct challenge_round *round, uint32_t members, const struct challenge_block *now,
                                 struct reader *reader) {
    TRY(reader_u64s(reader, UINT64_MAX, round->outcomes, CHALLENGE_MISSING + 1));
    TRY(reader_u64_to(reader, now->height, &round->height));
    if (round->height == 0) return STATUS_OK;
    TRY(reader_u64(reader, &round->until));
    if (now->rules >= 2) TRY(reader_u64_to(reader, now->now_us + CHALLENGE_PATIENCE_US, &round->until_us));
    uint64_t window = round->until - round->height;
    if (challenge_round_is_over(round, now) || (window != CHALLENGE_WINDOW && window != CHALLENGE_WINDOW_ENHANCED))
        return STATUS_BAD_VALUE;
    TRY(load_set(reader, members, round->answered));
    TRY(load_set(reader, members, round->moved));
    for (uint32_t m = 0; m < members; m++) TRY(reader_hash(reader, &round->expected[m]));
    return STATUS_OK;
}
