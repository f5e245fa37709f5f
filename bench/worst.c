/* The costliest batch of each kind that one member can write, against an ordinary full one.
 *   bench/worst [MEMBERS [CASE]]    default 4 members, all cases
 * What is timed is the execution of one block with one full batch, after the state was prepared. Nothing here passes or fails. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/prng.h"
#include "belief/question.h"
#include "lab/group.h"
#include "machine/topic_reads.h"

enum { NAME_BYTES = HYPOTHESIS_BYTES_MAX + 1, ARRAY_HEAD_BYTES = 5, FAMILIES = 2048, CROWDED = 256 };

struct worst {
    struct group *group;
    uint32_t hypotheses;
    enum question_mode mode;
    uint32_t spread; /* questions or subjects that the items go to in turn */
    uint64_t now_us;
    char names[HYPOTHESES_MAX + 2][NAME_BYTES];
    struct question_id ids[BATCH_ITEMS_MAX];
};

typedef struct item worst_maker(struct worst *w, uint32_t i);

static struct slice worst_name(struct worst *w, uint32_t slot, uint32_t number) {
    (void)snprintf(w->names[slot], NAME_BYTES, "%x", number);
    return slice_of_text(w->names[slot]);
}

static struct item worst_ask(struct worst *w, uint32_t i) {
    struct item item = {.kind = ITEM_ASK,
                        .ask = {.title = worst_name(w, 0, i),
                                .hypotheses_count = w->hypotheses,
                                .mode = w->mode,
                                .cap = mode_is_trimmed(w->mode) ? 0 : QUANTA_PER_NAT,
                                .decide_at = PARAMETER_LIMIT_QUANTA,
                                .window_us = mode_is_trimmed(w->mode) ? 0 : QUESTION_WINDOW_DEFAULT_US}};
    for (uint32_t j = 0; j < w->hypotheses; j++) item.ask.hypotheses[j] = worst_name(w, 2 + j, j);
    return item;
}

static struct item worst_ask_long(struct worst *w, uint32_t i) {
    struct item item = worst_ask(w, i);
    for (uint32_t j = 0; j < w->hypotheses; j++)
        item.ask.hypotheses[j].bytes = (size_t)snprintf(w->names[2 + j], NAME_BYTES, "%0*x", HYPOTHESIS_BYTES_MAX, j);
    return item;
}

static struct item worst_ask_family(struct worst *w, uint32_t i) {
    struct item item = worst_ask(w, i);
    item.ask.family = item.ask.title;
    return item;
}

static struct item worst_tell(struct worst *w, uint32_t i) {
    return (struct item){.kind = ITEM_TELL,
                         .tell = {.question = w->ids[i % w->spread],
                                  .observation = worst_name(w, 0, i),
                                  .loglik_count = w->hypotheses,
                                  .loglik = {QUANTA_PER_NAT + i}}};
}

static struct item worst_report(struct worst *w, uint32_t i) {
    struct item item = worst_tell(w, i);
    item.tell.subject = (struct item_subject){slice_of_text(TOPIC_THREATS), worst_name(w, 1, i % w->spread)};
    MUST(machine_subject_id(group_machine(w->group), &item.tell.subject, &item.tell.question));
    return item;
}

static struct item worst_retract(struct worst *w, uint32_t i) {
    return (struct item){.kind = ITEM_RETRACT,
                         .retract = {.question = w->ids[i % w->spread], .observation = worst_name(w, 0, i)}};
}

static struct item worst_close(struct worst *w, uint32_t i) {
    return (struct item){.kind = ITEM_CLOSE, .close.question = w->ids[i % w->spread]};
}

static struct item worst_reveal(struct worst *w, uint32_t i) {
    return (struct item){.kind = ITEM_REVEAL, .reveal.question = w->ids[i % w->spread]};
}

static struct item worst_close_family(struct worst *w, uint32_t i) {
    return (struct item){.kind = ITEM_CLOSE_FAMILY, .close_family.family = worst_name(w, 0, i)};
}

static struct item worst_topic(struct worst *w, uint32_t i) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = worst_name(w, 0, 0xa0000 + i)};
    topic_terms_threats(&item.topic.terms);
    return item;
}

static struct item worst_level(struct worst *w, uint32_t i) {
    return i % 2 == 0 ? (struct item){.kind = ITEM_LEVEL, .level = (enum level)(i % LEVELS)}
                      : (struct item){.kind = ITEM_ANSWER, .answer.height = w->now_us};
}

/* Executes the items from `*next` on that fit one batch, and returns the seconds. */
static double worst_block(struct worst *w, worst_maker *make, uint32_t *next, uint32_t end) {
    size_t bytes = ARRAY_HEAD_BYTES;
    for (uint32_t count = 0; *next < end && count < BATCH_ITEMS_MAX; ++*next, count++) {
        uint8_t encoded[ITEM_BYTES_MAX];
        struct writer writer = writer_of(encoded, sizeof encoded);
        const struct item item = make(w, *next);
        item_put(&writer, &item);
        bytes += writer.bytes;
        if (bytes > BATCH_BYTES_MAX) break;
        const struct question_id id = group_say(w->group, 0, &item);
        if (item.kind == ITEM_ASK) w->ids[*next] = id;
    }
    group_emit_batch(w->group, 0, ++w->now_us, false);
    clock_t start = clock();
    group_block(w->group);
    return (double)(clock() - start) / CLOCKS_PER_SEC;
}

/* Every member reports other values on each question, so that an evaluation has most to sort. */
static void worst_crowd(struct worst *w, uint32_t members) {
    struct prng prng = prng_seeded(1);
    for (uint32_t m = 0; m < members; m++) {
        for (uint32_t i = 0; i < w->spread; i++) {
            struct item item = worst_tell(w, i);
            item.tell.observation = slice_of_text("crowd");
            for (uint32_t j = 0; j < w->hypotheses; j++) item.tell.loglik[j] = prng_between(&prng, 0, QUANTA_PER_NAT);
            (void)group_say(w->group, m, &item);
        }
        group_emit_batch(w->group, m, ++w->now_us, false);
        if (m % 32 == 31 || m + 1 == members) group_block(w->group);
    }
}

static const struct worst_case {
    const char *name;
    uint32_t hypotheses;
    enum question_mode mode;
    uint32_t spread;
    worst_maker *prepare[2]; /* each makes `depth` items for every question or subject */
    uint32_t depth;
    worst_maker *timed;
} cases[] = {
    {"ordinary: reports on new subjects", 2, MODE_POOL, BATCH_ITEMS_MAX, {NULL}, 0, worst_report},
    {"ordinary: tells on one question", 2, MODE_POOL, 1, {worst_ask}, 1, worst_tell},
    {"reports on one full subject", 2, MODE_POOL, 1, {NULL}, 0, worst_report},
    {"reports on 4096 full subjects", 2, MODE_POOL, 4096, {worst_report}, SUBJECT_VALUES_MAX, worst_report},
    {"asks, 2 hypotheses", 2, MODE_POOL, 1, {NULL}, 0, worst_ask},
    {"asks, 64 hypotheses", HYPOTHESES_MAX, MODE_POOL, 1, {NULL}, 0, worst_ask},
    {"tells, each on a pool of 64", HYPOTHESES_MAX, MODE_POOL, BATCH_ITEMS_MAX / 2, {worst_ask}, 1, worst_tell},
    {"tells, each on a panel of 64", HYPOTHESES_MAX, MODE_PANEL, BATCH_ITEMS_MAX / 2, {worst_ask}, 1, worst_tell},
    {"asks, 64 hypotheses, trimmed", HYPOTHESES_MAX, MODE_INDEPENDENT, 1, {NULL}, 0, worst_ask},
    {"tells, each on a trimmed 64",
     HYPOTHESES_MAX,
     MODE_INDEPENDENT,
     BATCH_ITEMS_MAX / 2,
     {worst_ask},
     1,
     worst_tell},
    {"tells on crowded pools of 64", HYPOTHESES_MAX, MODE_POOL, CROWDED, {worst_ask}, 1, worst_tell},
    {"tells on crowded trimmed 64", HYPOTHESES_MAX, MODE_INDEPENDENT, CROWDED, {worst_ask}, 1, worst_tell},
    {"retracts, each on a pool of 64",
     HYPOTHESES_MAX,
     MODE_POOL,
     BATCH_ITEMS_MAX,
     {worst_ask, worst_tell},
     1,
     worst_retract},
    {"closes, each of a pool of 64",
     HYPOTHESES_MAX,
     MODE_POOL,
     BATCH_ITEMS_MAX,
     {worst_ask, worst_tell},
     1,
     worst_close},
    {"closes, each of 64 long hypotheses",
     HYPOTHESES_MAX,
     MODE_POOL,
     BATCH_ITEMS_MAX,
     {worst_ask_long, worst_tell},
     1,
     worst_close},
    {"false reveals, each on a pool of 64", HYPOTHESES_MAX, MODE_POOL, BATCH_ITEMS_MAX, {worst_ask}, 1, worst_reveal},
    {"closes of families",
     HYPOTHESES_MAX,
     MODE_PANEL,
     FAMILIES,
     {worst_ask_family, worst_tell},
     1,
     worst_close_family},
    {"proposals of topics", 2, MODE_POOL, 1, {NULL}, 0, worst_topic},
    {"levels and answers", 2, MODE_POOL, 1, {NULL}, 0, worst_level},
};

static double worst_run(const struct worst_case *c, uint32_t members) {
    static struct worst w;
    w.group = group_new_by(members, c->mode == MODE_PANEL ? RULES_NO_PANELS - 1 : RULES_NEWEST);
    w.hypotheses = c->hypotheses;
    w.mode = c->mode;
    w.spread = c->spread;
    for (uint32_t step = 0; step < 2 && c->prepare[step] != NULL; step++)
        for (uint32_t next = 0; next < c->spread * c->depth;)
            worst_block(&w, c->prepare[step], &next, c->spread * c->depth);
    if (c->spread == CROWDED) worst_crowd(&w, members);
    double seconds = worst_block(&w, c->timed, &(uint32_t){0}, BATCH_ITEMS_MAX);
    group_free(w.group);
    return seconds;
}

int main(int count, char **arguments) {
    uint32_t members = count > 1 ? (uint32_t)strtoul(arguments[1], NULL, 10) : MEMBERS_MIN;
    double ordinary = 0;
    if (members < MEMBERS_MIN || members > MEMBERS_MAX) return 2;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (i > 0 && count > 2 && strstr(cases[i].name, arguments[2]) == NULL) continue;
        double seconds = worst_run(&cases[i], members);
        if (i == 0) ordinary = seconds;
        printf("%-40s %7.3f s %6.1f times\n", cases[i].name, seconds, seconds / ordinary);
    }
    return 0;
}
