/* The honest members of a run on a list. Most of their subjects have just enough witnesses, or one too few, and lie so close
 * together that they nest. Some come late, are retracted, or end at a block's time or a microsecond from it. */
#include <stdlib.h>

#include "base/check.h"
#include "lab/list_run.h"

/* Enough for every liar to use up its objections. */
enum { WORLD_SUBJECTS_PER_LIAR = 640 };
enum { WORLD_CHURN_ROUND = 4, WORLD_END_ROUND = 6 };
enum { WORLD_TARGETS_EACH = 16, WORLD_TARGETS = 3 + 3 * WORLD_TARGETS_EACH };
/* About what a subject with one report takes. */
enum { WORLD_SUBJECT_CHARGE = 375 };

static void world_address(struct prng *dice, bool is_wide, char ret_text[LIST_TEXT_BYTES]) {
    const char *space = is_wide ? "100.64" : "198.18";
    unsigned kind = (unsigned)prng_below(dice, 64), host = (unsigned)prng_below(dice, 256);
    unsigned block = (unsigned)prng_below(dice, kind < 6 ? 32 : 128);
    if (kind < 2)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "%s.%u.0/24", space, block);
    else if (kind < 6)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "%s.%u.%u/28", space, block, host & 0xf0);
    else if (kind < 7)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "2001:db8:%x::/48", 1 + block % 16);
    else if (kind < 10)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "2001:db8:%x::%x", 1 + block % 16, 1 + host);
    else
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "%s.%u.%u", space, block, host);
}

static void world_name(struct prng *dice, bool is_wide, char ret_text[LIST_TEXT_BYTES]) {
    const char *top = is_wide ? LIST_WIDE_NAME : "example";
    unsigned kind = (unsigned)prng_below(dice, 16), domain = (unsigned)prng_below(dice, 24);
    unsigned host = (unsigned)prng_below(dice, 4), leaf = (unsigned)prng_below(dice, 3);
    if (kind < 1)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "d%u.%s", domain, top);
    else if (kind < 5)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "h%u.d%u.%s", host, domain, top);
    else if (kind < 10)
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "x%u.h%u.d%u.%s", leaf, host, domain, top);
    else
        (void)snprintf(ret_text, LIST_TEXT_BYTES, "http%s://h%u.d%u.%s/%u", kind % 2 ? "s" : "", host, domain, top,
                       leaf);
}

void list_world_subject(struct prng *dice, char ret_text[LIST_TEXT_BYTES]) {
    bool is_wide = prng_chance(dice, 1, 2);
    (prng_chance(dice, 3, 4) ? world_address : world_name)(dice, is_wide, ret_text);
}

static void world_draw_reporters(struct list_run *run, uint32_t count, struct list_plan *plan) {
    if (plan->word == ORACLE_EXCEPTION) member_set_add(&plan->reporters, 0);
    while (member_set_count(&plan->reporters) < count && member_set_count(&plan->reporters) < run->honest)
        member_set_add(&plan->reporters, (uint32_t)prng_below(&run->dice, run->honest));
}

static void world_draw_plan(struct list_run *run, uint32_t witnesses, struct list_plan *plan) {
    const uint32_t counts[] = {1,         witnesses - 1, witnesses,     witnesses,
                               witnesses, witnesses,     witnesses + 1, witnesses + 3};
    uint64_t word = prng_below(&run->dice, 64), life = prng_below(&run->dice, 16);
    list_world_subject(&run->dice, plan->text);
    plan->word = word < 1 ? ORACLE_OBJECTION : word < 6 ? ORACLE_EXCEPTION : word < 8 ? ORACLE_HINT : ORACLE_LISTING;
    plan->reach = (enum reach_of_name)prng_below(&run->dice, REACHES);
    plan->source = prng_chance(&run->dice, 1, 8);
    world_draw_reporters(run, counts[prng_below(&run->dice, sizeof counts / sizeof *counts)], plan);
    if (life == 0) plan->round = WORLD_CHURN_ROUND;
    if (life == 1) plan->last_round = WORLD_CHURN_ROUND;
    if (life == 2) plan->until_us = run->now_us + WORLD_END_ROUND * LIST_ROUND_US - 1 + prng_below(&run->dice, 3);
}

static struct list_plan *world_add_plan(struct list_run *run, const char *text, uint32_t from, uint32_t to) {
    struct list_plan *plan = &run->plans[run->plans_count++];
    *plan = (struct list_plan){.word = ORACLE_LISTING, .reach = REACH_AND_BELOW};
    (void)snprintf(plan->text, sizeof plan->text, "%s", text);
    for (uint32_t m = from; m < to; m++) member_set_add(&plan->reporters, m);
    return plan;
}

/* Covers that need the liars, a late ban of a network, wide networks, and addresses that the last honest member unblocks. */
static void world_add_targets(struct list_run *run, uint32_t witnesses) {
    char text[LIST_TEXT_BYTES];
    (void)world_add_plan(run, LIST_NEEDY_NETWORK, 0, witnesses - run->liars);
    (void)world_add_plan(run, LIST_NEEDY_NAME, 0, witnesses - run->liars);
    world_add_plan(run, "100.128.0.0/24", 0, witnesses)->round = WORLD_CHURN_ROUND;
    for (uint32_t i = 0; i < WORLD_TARGETS_EACH; i++) {
        (void)snprintf(text, sizeof text, "198.%u.0.0/16", 64 + i);
        (void)world_add_plan(run, text, 0, witnesses);
        (void)snprintf(text, sizeof text, "198.51.100.%u", i);
        (void)world_add_plan(run, text, 0, witnesses);
        world_add_plan(run, text, run->honest - 1, run->honest)->word = ORACLE_OBJECTION;
    }
}

void list_world_plan(struct list_run *run, uint32_t witnesses) {
    run->plans_count = WORLD_SUBJECTS_PER_LIAR * (run->liars > 0 ? run->liars + 1 : 2);
    run->plans = calloc(run->plans_count + WORLD_TARGETS, sizeof *run->plans);
    CHECK(run->plans != NULL);
    run->plans[0] = (struct list_plan){LIST_WIDE_NETWORK, ORACLE_LISTING, .reporters = {{1}}};
    run->plans[1] = (struct list_plan){LIST_WIDE_NAME, ORACLE_LISTING, REACH_AND_BELOW, .reporters = {{1}}};
    for (uint32_t i = 2; i < run->plans_count; i++) world_draw_plan(run, witnesses, &run->plans[i]);
    if (run->config->attack->event == LIST_TARGETS) world_add_targets(run, witnesses);
    for (uint32_t i = 0; i < run->plans_count; i++)
        if (member_set_has(&run->plans[i].reporters, 0))
            run->budget += UINT64_C(2) * run->config->members * WORLD_SUBJECT_CHARGE;
}

static void world_tell(struct list_run *run, const struct list_plan *plan) {
    static const int64_t worth[] = {[ORACLE_OBJECTION] = -3 * QUANTA_PER_NAT,
                                    [ORACLE_EXCEPTION] = 0,
                                    [ORACLE_HINT] = QUANTA_PER_NAT / 2,
                                    [ORACLE_LISTING] = LIST_PLAIN_QUANTA};
    const struct report_marks marks =
        list_run_tell(run, plan->text, plan->source, worth[plan->word],
                      (struct report_marks){plan->reach, plan->word == ORACLE_OBJECTION, plan->until_us});
    list_oracle_tell(run->oracle, slice_of_text(plan->text),
                     (struct oracle_report){run->member, plan->source, plan->word, marks.reach,
                                            marks.until_us > 0 ? marks.until_us : UINT64_MAX, marks.is_by_hand});
}

void list_world_act(struct list_run *run) {
    for (const struct list_plan *plan = run->plans; plan < run->plans + run->plans_count; plan++) {
        if (!member_set_has(&plan->reporters, run->member)) continue;
        if (plan->round == run->round) world_tell(run, plan);
        if (plan->last_round == 0 || plan->last_round != run->round || run->member % 2 == 0) continue;
        list_run_retract(run, plan->text, plan->source);
        list_oracle_tell(run->oracle, slice_of_text(plan->text),
                         (struct oracle_report){.member = run->member, .source = plan->source});
    }
}
