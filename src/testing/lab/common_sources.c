#include "lab/common_sources.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/prng.h"
#include "lab/group.h"
#include "machine/topic_reads.h"

#define COMMON_BEGIN_US UINT64_C(1700000000000000)
#define COMMON_DAY_US   UINT64_C(86400000000)
/* Subjects that two lists have are spelled within this network, and all others outside it. */
#define COMMON_TRUE "2001:db8:1:"

enum { COMMON_LISTS = 5, COMMON_DAYS = 14, COMMON_MISS_EVERY = 5, COMMON_STAY_DAYS_MAX = 7 };
enum { COMMON_SUBJECTS = 16000, COMMON_BATCH_ITEMS = 2048 };
/* Each liar objects to one entry in so many, which is more than its budget. */
enum { COMMON_OBJECT_EVERY = 40 };

struct common_subject {
    uint32_t lists; /* as bits; none: the liars made it up */
    uint32_t first_day, last_day;
    uint32_t reporters; /* as bits; no report ends within a run */
};

struct common_run {
    struct group *group;
    struct common_subject subjects[COMMON_SUBJECTS];
    uint32_t day;
    uint32_t member; /* whose batch is being filled */
    uint32_t items;  /* in it */
};

static bool common_is_enough(uint32_t lists) { return __builtin_popcount(lists) >= 2; }

static uint64_t common_now_us(const struct common_run *run) { return COMMON_BEGIN_US + run->day * COMMON_DAY_US; }

/* As in recorded lists, three entries in four have no list to spare, and they stay for four days on average. */
static struct common_subject common_draw(struct prng *dice) {
    static const int counts[] = {0, 1, 2, 2, 2, 2, 2, 2, 3, 3};
    struct common_subject subject = {.first_day = (uint32_t)prng_below(dice, COMMON_DAYS)};
    subject.last_day = subject.first_day + (uint32_t)prng_below(dice, COMMON_STAY_DAYS_MAX);
    int count = counts[prng_below(dice, sizeof counts / sizeof *counts)];
    while (__builtin_popcount(subject.lists) < count) subject.lists |= 1U << prng_below(dice, COMMON_LISTS);
    return subject;
}

static void common_emit(struct common_run *run) {
    group_emit_batch(run->group, run->member, common_now_us(run), false);
    run->items = 0;
}

static void common_tell(struct common_run *run, uint32_t number, int64_t llr) {
    char text[32];
    struct item item;
    (void)snprintf(text, sizeof text, "%s%x::1",
                   common_is_enough(run->subjects[number].lists) ? COMMON_TRUE : "2001:db8:2:", number + 1);
    item.kind = ITEM_TELL;
    item.tell = (struct item_tell){.subject = {slice_of_text(TOPIC_THREATS), slice_of_text(text)},
                                   .marks.until_us = common_now_us(run) + COMMON_DAYS * COMMON_DAY_US,
                                   .observation = slice_of_text("@public"),
                                   .loglik_count = 1,
                                   .loglik = {llr}};
    MUST(machine_subject_id(group_machine(run->group), &item.tell.subject, &item.tell.question));
    (void)group_say(run->group, run->member, &item);
    run->subjects[number].reporters |= 1U << run->member;
    if (++run->items == COMMON_BATCH_ITEMS) common_emit(run);
}

/* A listing is worth what a line of an imported list is. */
static void common_follow(struct common_run *run) {
    uint32_t followed = ~(1U << run->member % COMMON_LISTS);
    for (uint32_t i = 0; i < COMMON_SUBJECTS; i++) {
        const struct common_subject *subject = &run->subjects[i];
        if (subject->first_day <= run->day && run->day <= subject->last_day &&
            common_is_enough(subject->lists & followed) && (subject->reporters >> run->member & 1) == 0)
            common_tell(run, i, QUANTA_PER_NAT / 100 * 134);
    }
}

/* Liars invent together, second what only one list has, and object apart. */
static void common_lie(struct common_run *run) {
    for (uint32_t i = 0; i < COMMON_SUBJECTS; i++) {
        if (run->subjects[i].first_day != run->day) continue;
        if (!common_is_enough(run->subjects[i].lists))
            common_tell(run, i, ITEM_LIMIT_QUANTA);
        else if (i % COMMON_OBJECT_EVERY == run->member)
            common_tell(run, i, -ITEM_LIMIT_QUANTA);
    }
}

static void common_answer_challenge(struct common_run *run) {
    struct item item = {.kind = ITEM_ANSWER};
    if (machine_challenge(group_machine(run->group), run->member, &item.answer.height, &item.answer.digest) ==
        STATUS_OK)
        (void)group_say(run->group, run->member, &item);
}

static void common_count(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct common_figures *figures = context;
    const struct slice network = slice_of_text(COMMON_TRUE);
    (void)id;
    if (entry->is_disputed || entry->is_free || entry->outcome != 0) return;
    bool is_true = slice_equal(slice_of(entry->subject.data, network.bytes), network);
    figures->listed += is_true;
    figures->invented += !is_true;
}

static struct common_figures common_pass_day(struct common_run *run, uint32_t honest, const uint32_t *misses) {
    struct common_figures today = {0};
    for (run->member = 0; run->member < COMMON_MEMBERS; run->member++) {
        common_answer_challenge(run);
        if (run->member >= honest)
            common_lie(run);
        else if (run->day % COMMON_MISS_EVERY != misses[run->member])
            common_follow(run);
        common_emit(run);
    }
    group_block(run->group);
    MUST(machine_list_each(group_machine(run->group), slice_of_text(TOPIC_THREATS), common_count, &today));
    return today;
}

struct common_figures common_sources_run(uint32_t liars, uint64_t seed) {
    struct common_figures figures = {0};
    struct prng dice = prng_seeded(seed);
    uint32_t misses[COMMON_MEMBERS];
    struct common_run *run = calloc(1, sizeof *run);
    CHECK(run != NULL && liars <= COMMON_MEMBERS);
    for (uint32_t m = 0; m < COMMON_MEMBERS; m++) misses[m] = (uint32_t)prng_below(&dice, COMMON_MISS_EVERY);
    for (uint32_t i = 0; i < COMMON_SUBJECTS; i++) {
        run->subjects[i] = common_draw(&dice);
        figures.whole += common_is_enough(run->subjects[i].lists);
    }
    run->group = group_new(COMMON_MEMBERS);
    group_block(run->group);
    for (; run->day < COMMON_DAYS; run->day++) {
        const struct common_figures today = common_pass_day(run, COMMON_MEMBERS - liars, misses);
        figures.listed = today.listed;
        figures.invented = num_max_u64(figures.invented, today.invented);
    }
    group_free(run->group);
    free(run);
    return figures;
}
