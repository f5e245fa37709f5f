#include "lab/stations.h"

#include <math.h>

#include "base/check.h"
#include "base/prng.h"
#include "belief/juries/series.h"
#include "lab/group.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"

#define STATIONS_MINUTE_US UINT64_C(60000000)
enum { STATIONS_THIRD = STATIONS_TOLERANCE / 3, STATIONS_BROKEN_ROUNDS = 100 };

static const struct stations_case stations_cases[] = {
    {"off by 2 tolerances", 4, 2 * STATIONS_TOLERANCE - STATIONS_THIRD, 0, STATIONS_BROKEN_ROUNDS},
    {"off by 140", 4, 140 * STATIONS_TOLERANCE, 0, STATIONS_BROKEN_ROUNDS},
    {"off by 1.5", 8, 3 * STATIONS_TOLERANCE / 2 - STATIONS_THIRD, 0, STATIONS_BROKEN_ROUNDS},
    {"steady offset", 4, STATIONS_THIRD, 0, 0},
    {"framed by wild lies", 4, STATIONS_THIRD, -100 * STATIONS_TOLERANCE, 0},
    {"framed by quiet lies", 4, STATIONS_THIRD, -STATIONS_TOLERANCE, 0},
    {"framed by quiet lies", 8, STATIONS_THIRD, -STATIONS_TOLERANCE, 0},
};

struct stations_run {
    const struct stations_case *which;
    struct group *group;
    struct prng prng;
    struct stations_figures figures;
};

static bool stations_lies(const struct stations_case *which, uint32_t member) {
    return which->lie != 0 && member < which->members / 4;
}

static void stations_on_alarm(void *context, const struct record_suspicion *suspicion) {
    struct stations_run *run = context;
    bool is_watched = suspicion->member == run->which->members - 1;
    if (is_watched && run->figures.alarmed_at == 0) run->figures.alarmed_at = run->figures.rounds;
    run->figures.false_alarms +=
        !stations_lies(run->which, suspicion->member) && !(is_watched && run->which->mended_at > 0);
}

/* Box and Muller's. */
static int64_t stations_noise(struct prng *prng) {
    double radius = (double)(prng_below(prng, UINT32_MAX) + 1) / UINT32_MAX;
    double turn = (double)prng_below(prng, UINT32_MAX) / UINT32_MAX;
    return llround(sqrt(-2 * log(radius)) * cos(2 * acos(-1) * turn) * STATIONS_TOLERANCE / 6);
}

static int64_t stations_error(struct stations_run *run, uint32_t member) {
    const struct stations_case *which = run->which;
    bool is_mended = which->mended_at > 0 && run->figures.rounds > which->mended_at;
    if (stations_lies(which, member)) return which->lie;
    return stations_noise(&run->prng) + (member < which->members - 1 ? -STATIONS_THIRD
                                         : is_mended                 ? 0
                                                                     : which->offset);
}

static void stations_adopt(struct stations_run *run) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text("sea")};
    topic_terms_default(MODE_NUMBER, &item.topic.terms);
    item.topic.terms.terms.decide_at = STATIONS_TOLERANCE;
    item.topic.terms.terms.cap = series_cap(STATIONS_TOLERANCE);
    for (uint32_t m = 0; m < run->which->members; m++) {
        (void)group_say(run->group, m, &item);
        group_emit_batch(run->group, m, 1, false);
    }
    group_block(run->group);
}

static void stations_play_round(struct stations_run *run) {
    uint8_t text[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    uint64_t now_us = ++run->figures.rounds * STATIONS_MINUTE_US;
    round_subject_put(&writer, slice_of_text("tide"), now_us);
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text("sea"), writer_slice(&writer)},
                                 .observation = slice_of_text(ROUND_READING),
                                 .is_value = true,
                                 .loglik_count = 1}};
    MUST(machine_subject_id(group_machine(run->group), &item.tell.subject, &item.tell.question));
    for (uint32_t m = 0; m < run->which->members; m++) {
        item.tell.loglik[0] = stations_error(run, m);
        (void)group_say(run->group, m, &item);
        group_emit_batch(run->group, m, now_us, false);
    }
    group_block(run->group);
}

struct stations_figures stations_run(const struct stations_case *which, uint32_t rounds, uint64_t seed) {
    struct stations_run run = {which, group_new(which->members), prng_seeded(seed), {.lowest_weight = STANDING_ONE}};
    struct stations_figures *figures = &run.figures;
    group_listen(run.group, (struct group_ears){.context = &run, .alarmed = stations_on_alarm});
    stations_adopt(&run);
    while (figures->rounds < rounds) {
        stations_play_round(&run);
        uint32_t weight = machine_weight(group_machine(run.group), which->members - 1);
        if (weight < figures->lowest_weight) figures->lowest_weight = weight;
        if (which->mended_at > 0 && figures->rounds > which->mended_at && weight == STANDING_ONE &&
            figures->recovered_in == 0)
            figures->recovered_in = figures->rounds - which->mended_at;
    }
    group_free(run.group);
    return run.figures;
}

static void stations_print_count(FILE *out, int columns, uint32_t count) {
    if (count > 0)
        (void)fprintf(out, " %*u", columns, count);
    else
        (void)fprintf(out, " %*s", columns, "-");
}

uint32_t stations_print_table(FILE *out, uint32_t rounds, uint64_t seed) {
    uint32_t broken = 0;
    (void)fprintf(out, "%-22s %7s %7s %13s %13s %14s %12s\n", "station", "members", "rounds", "alarmed after",
                  "lowest weight", "recovers after", "false alarms");
    for (size_t i = 0; i < sizeof stations_cases / sizeof *stations_cases; i++) {
        const struct stations_case *which = &stations_cases[i];
        struct stations_figures figures =
            stations_run(which, which->mended_at > 0 ? 2 * which->mended_at : rounds, seed);
        bool is_found =
            figures.alarmed_at > 0 && figures.alarmed_at <= STATIONS_ALARM_ROUNDS_MAX && figures.recovered_in > 0;
        bool holds = figures.false_alarms == 0 && (which->mended_at == 0 || is_found);
        (void)fprintf(out, "%-22s %7u %7u", which->name, which->members, figures.rounds);
        stations_print_count(out, 13, figures.alarmed_at);
        (void)fprintf(out, " %13.3f", (double)figures.lowest_weight / STANDING_ONE);
        stations_print_count(out, 14, figures.recovered_in);
        (void)fprintf(out, " %12u%s\n", figures.false_alarms, holds ? "" : "  BROKEN");
        (void)fflush(out);
        broken += !holds;
    }
    return broken;
}
