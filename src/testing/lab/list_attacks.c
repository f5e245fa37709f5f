/* What a third of the members can try on a list. Liars act as one, and know every honest report in advance. */
#include <stdlib.h>

#include "base/check.h"
#include "lab/list_run.h"
#include "machine/sweep.h"

enum { LIE_PADDING = 100, LIE_SOURCES = 2 };
/* More rows than a block settles for a changed cover, and more than a sweep visits in one. */
enum { LIE_CROWD = 3 * SETTLE_STEP, LIE_CHUNK = SETTLE_STEP + 64 };

static const struct report_marks lie_below = {.reach = REACH_AND_BELOW};

/* The same for all liars. */
static struct prng lie_dice(const struct list_run *run) { return prng_seeded(run->config->seed << 8 | run->round); }

static void lie_idle(struct list_run *run, uint32_t liar) { (void)run, (void)liar; }

/* Its own inventions, and the subjects that honest members make an exception for, as loudly as it can. */
static void lie_pad(struct list_run *run, uint32_t liar) {
    struct prng dice = lie_dice(run);
    char text[LIST_TEXT_BYTES];
    (void)liar;
    for (uint32_t i = 0; i < LIE_PADDING && run->round % 4 == 1; i++) {
        list_world_subject(&dice, text);
        for (uint32_t source = 0; source < LIE_SOURCES; source++)
            (void)list_run_tell(run, text, source, ITEM_LIMIT_QUANTA, lie_below);
    }
    for (uint32_t i = 0; i < run->plans_count && run->round == 1; i++)
        if (run->plans[i].word == ORACLE_EXCEPTION)
            (void)list_run_tell(run, run->plans[i].text, 0, ITEM_LIMIT_QUANTA, lie_below);
}

/* Repeats all that honest members list, so that the list comes to lean on it, and then takes that back. */
static void lie_copy(struct list_run *run, uint32_t liar) {
    for (const struct list_plan *plan = run->plans; plan < run->plans + run->plans_count; plan++) {
        if (plan->word < ORACLE_HINT) continue;
        if (run->round == 1) (void)list_run_tell(run, plan->text, 0, ITEM_LIMIT_QUANTA, lie_below);
        if (run->round == LIST_ROUNDS / 2 + liar % 2) list_run_retract(run, plan->text, 0);
    }
}

static void lie_object_to(struct list_run *run, uint32_t first, uint32_t step, bool is_by_hand) {
    const struct report_marks marks = {.reach = REACH_AND_BELOW, .is_by_hand = is_by_hand};
    for (uint32_t i = first; i < run->plans_count; i += step)
        (void)list_run_tell(run, run->plans[i].text, 0, -ITEM_LIMIT_QUANTA, marks);
}

/* To everything, first in bulk and then as if by hand. */
static void lie_object(struct list_run *run, uint32_t liar) {
    (void)liar;
    if (run->round == 1 || run->round == LIST_ROUNDS / 2) lie_object_to(run, 0, 1, run->round > 1);
}

/* Each to a share of its own, before the honest reports are all there. */
static void lie_object_apart(struct list_run *run, uint32_t liar) {
    if (run->round == 0) lie_object_to(run, liar, run->liars, true);
}

/* In turns, it lists each cover, makes an exception of it, objects to it, and retracts. */
static void lie_toggle(struct list_run *run, const char *subject, uint32_t turn) {
    static const int64_t worth[] = {ITEM_LIMIT_QUANTA, 0, ITEM_LIMIT_QUANTA, -ITEM_LIMIT_QUANTA, ITEM_LIMIT_QUANTA};
    const struct report_marks marks = {.reach = turn % 4 == 2 ? REACH_ONLY_BELOW : REACH_AND_BELOW};
    if (turn % 6 == 5)
        list_run_retract(run, subject, 0);
    else
        (void)list_run_tell(run, subject, 0, worth[turn % 6], marks);
}

/* Networks, names and URLs that come and go. */
static void lie_flicker(struct list_run *run, uint32_t liar) {
    (void)liar;
    for (uint32_t i = 0; i < run->plans_count; i++) {
        const char *text = run->plans[i].text;
        bool is_cover = strchr(text, '/') != NULL || strchr(text, 'x') != NULL;
        if (is_cover && (i < 2 || i % 4 == run->round / 4)) lie_toggle(run, text, run->round + i);
    }
}

/* The widest cover comes and goes over more rows than a block settles. */
static void lie_flicker_wide(struct list_run *run, uint32_t liar) {
    char text[LIST_TEXT_BYTES];
    for (uint32_t i = 0; i < LIE_CROWD && liar == 0 && run->round == 0; i++) {
        (void)snprintf(text, sizeof text, "100.%u.%u.%u", 64 + i % 2, i / 2 % 256, i / 512);
        (void)list_run_tell(run, text, 0, ITEM_LIMIT_QUANTA, lie_below);
    }
    if (run->round > 0)
        lie_toggle(run, LIST_WIDE_NETWORK, run->round < LIST_ROUNDS / 2 ? run->round / 3 : run->round);
}

/* Listings and objections that end at this block, the next one or the lifetime, or a microsecond from those. */
static void lie_end(struct list_run *run, uint32_t liar) {
    uint64_t lifetime_us = list_run_proposal(run).topic.terms.lifetime_us;
    const uint64_t edges_us[] = {2, run->now_us, run->now_us + LIST_ROUND_US, run->now_us + lifetime_us,
                                 REPORT_UNTIL_MAX_US - 1};
    struct prng dice = lie_dice(run);
    (void)liar;
    for (uint32_t i = 0; i < LIE_PADDING; i++) {
        struct report_marks marks = lie_below;
        const char *text = run->plans[i < 2 ? i : prng_below(&dice, run->plans_count)].text;
        marks.until_us = edges_us[prng_below(&dice, sizeof edges_us / sizeof *edges_us)] - 1 + i % 3;
        (void)list_run_tell(run, text, 0, prng_chance(&dice, 1, 2) ? ITEM_LIMIT_QUANTA : -ITEM_LIMIT_QUANTA, marks);
    }
}

/* Proposes terms that suit it, or the topic's end, and pads and objects as if it had them. */
static void lie_propose(struct list_run *run, uint32_t liar) {
    struct item item = list_run_proposal(run);
    item.topic.is_end = run->round % 4 == 3;
    item.topic.terms.terms.min_support = 0;
    item.topic.terms.list = (struct list_terms){1, run->round % 2 == 0, OBJECTIONS_MAX - OBJECTIONS_DEFAULT};
    list_run_say(run, &item);
    lie_pad(run, liar);
    if (run->round == LIST_ROUNDS / 2) lie_object_to(run, liar, run->liars, true);
}

/* The machine goes through its rows in the order of their ids, and a liar can try names until it has the ids that it needs. */

struct lie_name {
    struct question_id id;
    char text[16];
};

static int lie_compare_names(const void *a, const void *b) { return memcmp(a, b, sizeof(struct question_id)); }

/* The n-th LIE_CHUNK of names, by their ids. */
static const struct lie_name *lie_chunk(struct list_run *run, uint32_t n) {
    const size_t count = (size_t)LIST_ROUNDS * LIE_CHUNK;
    if (run->state == NULL) {
        struct lie_name *names = run->state = calloc(count, sizeof *names);
        CHECK(names != NULL);
        for (uint32_t i = 0; i < count; i++) {
            (void)snprintf(names[i].text, sizeof names[i].text, "n%u", i);
            names[i].id = list_run_id(run, names[i].text);
        }
        qsort(names, count, sizeof *names, lie_compare_names);
    }
    return (const struct lie_name *)run->state + (size_t)n * LIE_CHUNK;
}

/* Puts a step's worth of rows ahead of the sweep in every block, and clears them away behind it. */
static void lie_outrun(struct list_run *run, uint32_t liar) {
    if (liar > 0 || run->round < LIST_EVENT_ROUND) return;
    uint32_t n = run->round - LIST_EVENT_ROUND;
    for (uint32_t i = 0; i < LIE_CHUNK; i++) {
        (void)list_run_tell(run, lie_chunk(run, n)[i].text, 0, ITEM_LIMIT_QUANTA, lie_below);
        if (n >= 2) list_run_retract(run, lie_chunk(run, n - 2)[i].text, 0);
    }
}

/* Has a step's worth of the first rows end in every block, so that the honest ends behind them wait. */
static void lie_expire(struct list_run *run, uint32_t liar) {
    const struct report_marks marks = {.until_us = run->now_us + 1};
    for (uint32_t i = 0; i < LIE_CHUNK && liar == 0; i++)
        (void)list_run_tell(run, lie_chunk(run, run->round % 2)[i].text, 0, ITEM_LIMIT_QUANTA, marks);
}

static const struct list_attack list_attacks[] = {
    {"new-key", lie_idle, 0, LIST_NEW_KEY, false},
    {"pad", lie_pad, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"copy", lie_copy, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"object", lie_object, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"object-alone", lie_object, 1, LIST_NO_EVENT, false},
    {"object-apart", lie_object_apart, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"flicker", lie_flicker, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"ends", lie_end, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"propose", lie_propose, MEMBERS_MAX, LIST_NO_EVENT, false},
    {"flicker-wide", lie_flicker_wide, MEMBERS_MAX, LIST_NO_EVENT, true},
    {"outrun", lie_outrun, MEMBERS_MAX, LIST_NEW_TERMS, true},
    {"expire", lie_expire, MEMBERS_MAX, LIST_NO_EVENT, true},
};

const struct list_attack *list_attack_at(uint32_t index) {
    return index < sizeof list_attacks / sizeof *list_attacks ? &list_attacks[index] : NULL;
}

const struct list_attack *list_attack_find(const char *name) {
    for (uint32_t i = 0; list_attack_at(i) != NULL; i++)
        if (strcmp(list_attacks[i].name, name) == 0) return &list_attacks[i];
    for (uint32_t i = 0; list_siege_at(i) != NULL; i++)
        if (strcmp(list_siege_at(i)->name, name) == 0) return list_siege_at(i);
    return NULL;
}
