/* A calibrated jury can't check the odds that a member claims. So the improviser claims any, in ballots of right and wrong forms,
 * floods the jury with invented cases, proposes other terms for it, and meddles with its spot checks. */
#include "sim/attacks/improviser.h"

#include "base/rules.h"
#include "codec/cbor.h"
#include "sim/attacks/rigger.h"
#include "wire/juries/round.h"

enum { FLOOD_CASES_MOST = 200 };

/* Older rules draw nothing more, so their seeds keep their runs. */
static bool improvise_knows_dockets(const struct improviser *x) {
    return x->sim->config.rules + x->sim->config.upgrades >= RULES_DOCKETS;
}

static void improvise_claim(struct improviser *x, struct item_tell *tell) {
    tell->loglik[0] = IMPROVISE_AMONG(x, int64_t, 0, 1, 2, HYPOTHESES_MAX - 1, BALLOT_ABSTAINS);
    tell->odds = tell->loglik[0] < 0 ? 0 : IMPROVISE_AMONG(x, uint32_t, 1, 5, 9, INT32_MAX, UINT32_MAX);
    if (x->sim->config.has_checks && tell->odds > 0) tell->gap = IMPROVISE_AMONG(x, uint64_t, 0, 1, BALLOT_GAP_MAX);
}

static void improvise_ballot(struct improviser *x, struct item_tell *tell) {
    char text[SIM_ROUND_BYTES];
    size_t from = x->pieces.bytes;
    *tell = sim_ballot(x->witness, improvise_below(x, improvise_is_odd(x) ? 32 : 4) - 2, text);
    writer_put_text(&x->pieces, text);
    tell->subject.text = improvise_piece(x, from);
    improvise_claim(x, tell);
    if (improvise_is_odd(x))
        tell->loglik[0] = IMPROVISE_AMONG(x, int64_t, -2, -1, 3, HYPOTHESES_MAX, UINT8_MAX, VALUE_MAX);
    if (improvise_is_odd(x)) tell->odds = 0;
    if (improvise_is_odd(x)) tell->observation = slice_of_text(improvise_knows_dockets(x) ? ROUND_LATE : "once more");
    if (improvise_is_odd(x)) tell->subject = (struct item_subject){0};
    tell->is_value = !improvise_is_odd(x);
    tell->has_content = improvise_is_odd(x);
    tell->observed_us = improvise_number(x, 0);
}

static void improvise_jury(struct improviser *x, struct item_topic *topic) {
    const struct slice other = topic->name;
    sim_jury_proposal(x->sim, IMPROVISE_AMONG(x, uint32_t, ONE_IN_MIN, 3, ONE_IN_MAX), topic);
    topic->terms.terms.is_by_class ^= improvise_is_odd(x);
    topic->terms.terms.window_us = improvise_number(x, topic->terms.terms.window_us);
    if (improvise_knows_dockets(x)) {
        topic->terms.jury.deadline_us = improvise_number(x, 0);
        topic->terms.jury.is_early = improvise_is_odd(x);
    }
    if (improvise_is_odd(x)) topic_terms_default(MODE_PANEL, &topic->terms);
    if (improvise_is_odd(x)) topic->name = other;
}

void improvise_for_jury(struct improviser *x, struct item *item) {
    struct item_tell tell;
    if (item->kind == ITEM_TELL && item->tell.is_value && improvise_is_odd(x)) item->tell.odds = UINT32_MAX;
    if (improvise_below(x, 3) != 0) return;
    if (item->kind == ITEM_TOPIC) improvise_jury(x, &item->topic);
    if (item->kind == ITEM_TELL) improvise_ballot(x, &item->tell);
    if (item->kind != ITEM_RETRACT) return;
    improvise_ballot(x, &tell);
    *item = (struct item){.kind = ITEM_RETRACT, .retract = {tell.question, tell.observation, tell.subject}};
}

void improvise_check(struct improviser *x, struct item *item) {
    const struct open_check *open = machine_open_check(x->witness->machine, slice_of_text(SIM_JURY));
    const uint64_t dice = improvise_below(x, UINT64_MAX);
    struct record_topic jury = {0};
    enum check_step step;
    if (open == NULL || improvise_is_odd(x)) {
        const uint32_t size = sim_check_size(x->witness, dice, &jury);
        *item = rigger_opening(x->attacker->number, &jury, size, &x->sim->chain, &x->pieces);
        item->check.size = (uint32_t)improvise_number(x, size);
    } else {
        if (!open_check_awaits(open, x->attacker->number, &step) || improvise_is_odd(x))
            step = IMPROVISE_AMONG(x, enum check_step, CHECK_COMMIT, CHECK_REVEAL, CHECK_ANSWER, CHECK_SUM_UP);
        *item = rigger_step(x->attacker->number, &open->record, step, dice, &x->pieces);
        item->check.topic = slice_of_text(SIM_JURY);
    }
    item->check.value = improvise_bytes(x, item->check.value);
    item->check.tag = improvise_hash(x, item->check.tag);
    item->check.number = improvise_number(x, item->check.number);
    item->check.jury = improvise_number(x, item->check.jury);
}

/* From the present case on, so honest members come to some of them. */
struct slice improvise_flood(struct improviser *x, uint32_t *ret_count) {
    char text[SIM_ROUND_BYTES];
    size_t from = x->pieces.bytes;
    *ret_count = 1 + (uint32_t)improvise_below(x, FLOOD_CASES_MOST);
    cbor_put_array(&x->pieces, *ret_count);
    for (uint64_t i = 0; i < *ret_count; i++) {
        struct item item = {.kind = ITEM_TELL, .tell = sim_ballot(x->witness, 0 - i, text)};
        improvise_claim(x, &item.tell);
        item_put(&x->pieces, &item);
    }
    return improvise_piece(x, from);
}
