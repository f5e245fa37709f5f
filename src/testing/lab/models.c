#include "lab/models.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "conformal/conformal.h"
#include "lab/group.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"
#include "wire/line.h"

#define MODELS_TOPIC "models"
enum { MODELS_BLOCK_CASES = 1000, MODELS_NAME_BYTES = 12 };

struct models_play {
    const struct models_table *table;
    const struct conformal_ballot *ballots; /* the honest ones, laid out like the guesses */
    uint32_t one_in;
    uint32_t liars; /* a bit for each member */
    struct group *group;
    uint32_t sealed, decided, wrong;
};

/* On the heap. */
static struct conformal_ballot *models_cast(const struct models_table *table) {
    struct conformal_ballot *ballots = calloc((size_t)table->rows * table->members, sizeof *ballots);
    struct conformal_step *steps = calloc(table->known + 1, sizeof *steps);
    CHECK(ballots != NULL && steps != NULL);
    for (uint32_t m = 0; m < table->members; m++) {
        struct conformal_calibration calibration;
        conformal_begin(steps, table->classes, &calibration);
        for (size_t row = 0; row < table->known; row++)
            conformal_add(&calibration, table->guesses[row * table->members + m], table->truths[row]);
        conformal_finish(&calibration, false);
        for (size_t row = table->known; row < table->rows; row++)
            ballots[row * table->members + m] =
                conformal_cast(&calibration, table->guesses[row * table->members + m]);
    }
    free(steps);
    return ballots;
}

/* Joins the surest honest mistake that the liars can make a majority. Where there is none, they abstain. */
static struct conformal_ballot models_lie(const struct models_play *play, size_t row) {
    const uint32_t n = play->table->members;
    const struct conformal_ballot *ballots = &play->ballots[row * n];
    struct conformal_ballot best = CONFORMAL_NO_BALLOT;
    for (uint32_t m = 0; m < n; m++) {
        uint32_t backers = 0;
        if (ballots[m].odds <= best.odds || ballots[m].answer == (int32_t)play->table->truths[row]) continue;
        for (uint32_t other = 0; other < n; other++)
            backers += (play->liars >> other & 1) ||
                       (ballots[other].answer == ballots[m].answer && ballots[other].odds >= ballots[m].odds);
        if (backers > n / 2) best = ballots[m];
    }
    if (best.odds > 0) best.odds = UINT32_MAX;
    return best;
}

static void models_found_jury(const struct models_play *play) {
    char names[HYPOTHESES_MAX][MODELS_NAME_BYTES];
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(MODELS_TOPIC)};
    struct topic_terms *terms = &item.topic.terms;
    topic_terms_default(MODE_PANEL, terms);
    terms->terms = (struct terms){.window_us = terms->terms.window_us, .one_in = play->one_in};
    terms->hypotheses_count = play->table->classes;
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        (void)snprintf(names[j], sizeof names[j], "%u", j);
        terms->hypotheses[j] = slice_of_text(names[j]);
    }
    for (uint32_t m = 0; m < play->table->members; m++) {
        (void)group_say(play->group, m, &item);
        group_emit_batch(play->group, m, 1, false);
    }
    group_block(play->group);
}

static void models_play_block(struct models_play *play, uint32_t first, uint32_t count) {
    const struct machine *machine = group_machine(play->group);
    const uint32_t n = play->table->members;
    struct question_id ids[MODELS_BLOCK_CASES] = {0};
    char subjects[MODELS_BLOCK_CASES][MODELS_NAME_BYTES];
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject.topic = slice_of_text(MODELS_TOPIC),
                                 .observation = slice_of_text(ROUND_VOTE),
                                 .is_value = true,
                                 .loglik_count = 1}};
    for (uint32_t i = 0; i < count; i++) {
        (void)snprintf(subjects[i], sizeof subjects[i], "%u", first + i);
        item.tell.subject.text = slice_of_text(subjects[i]);
        MUST(machine_subject_id(machine, &item.tell.subject, &ids[i]));
    }
    for (uint32_t m = 0; m < n; m++) {
        for (size_t i = 0; i < count; i++) {
            const struct conformal_ballot ballot =
                play->liars >> m & 1 ? models_lie(play, first + i) : play->ballots[(first + i) * n + m];
            item.tell.question = ids[i];
            item.tell.subject.text = slice_of_text(subjects[i]);
            item.tell.loglik[0] = ballot.answer;
            item.tell.odds = ballot.odds;
            (void)group_say(play->group, m, &item);
        }
        group_emit_batch(play->group, m, machine_time_us(machine) + 1, false);
    }
    group_block(play->group);
}

/* A subject is its row's number. */
static void models_on_verdict(void *context, const struct record_belief *verdict) {
    struct models_play *play = context;
    uint64_t row;
    MUST(line_decimal(verdict->about.subject, &row));
    CHECK(verdict->items == play->table->members);
    play->sealed++;
    play->decided += verdict->status == QUESTION_DECIDED;
    play->wrong += verdict->status == QUESTION_DECIDED && verdict->top != play->table->truths[row];
}

struct models_outcome models_attack(const struct models_table *table, uint32_t one_in) {
    CHECK(table->members >= MEMBERS_MIN && table->members <= MODELS_MEMBERS_MAX && table->known < table->rows);
    struct conformal_ballot *ballots = models_cast(table);
    struct models_outcome outcome = {0};
    for (uint32_t liars = 0; liars < 1u << table->members; liars++) {
        if (liars != 0 && (uint32_t)__builtin_popcount(liars) != quorum_minority(table->members)) continue;
        struct models_play play = {table, ballots, one_in, liars, .group = group_new(table->members)};
        group_listen(play.group, (struct group_ears){.context = &play, .judged = models_on_verdict});
        models_found_jury(&play);
        for (uint32_t first = table->known; first < table->rows; first += MODELS_BLOCK_CASES)
            models_play_block(&play, first, (uint32_t)num_min_u64(MODELS_BLOCK_CASES, table->rows - first));
        CHECK(play.sealed == table->rows - table->known);
        group_free(play.group);
        if (liars == 0)
            outcome = (struct models_outcome){play.decided, play.wrong, 0};
        else if (play.wrong > outcome.wrong_with_liars)
            outcome.wrong_with_liars = play.wrong;
    }
    free(ballots);
    return outcome;
}
