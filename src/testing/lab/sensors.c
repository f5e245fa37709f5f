#include "lab/sensors.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/prng.h"
#include "lab/group.h"
#include "machine/questions/track_reads.h"
#include "machine/topic_reads.h"
#include "wire/juries/round.h"
#include "wire/line.h"

#define SENSORS_TOPIC  "sensors"
#define SENSORS_DAY_US UINT64_C(86400000000)
/* A day's questions are overdue before those of the day after next are sealed. */
#define SENSORS_ANSWER_WITHIN_US (SENSORS_DAY_US * 3 / 2)
enum { SENSORS_NO_VERDICT = 2 };

struct sensors_question {
    struct question_id id;
    char subject[12];
    uint32_t truth, verdict;
    bool is_due;
    uint32_t call;               /* or TRACK_NONE */
    uint32_t honest;             /* a bit for each value that an honest checker has voted for */
    int64_t ratios[MEMBERS_MAX]; /* for the truth; 0: silence */
};

struct sensors_game {
    enum sensors_attack attack;
    uint32_t members, liars;
    struct group *group;
    struct prng prng;
    uint64_t now_us;
    bool has_vanished;
    uint32_t backlog[2],
        unchecked[2]; /* by hypothesis: the most calls of a day until the checkers vanish, and its verdicts since */
    struct sensors_question today[SENSORS_PER_DAY], yesterday[SENSORS_PER_DAY];
    uint32_t confirmed[2],
        unconfirmed[2]; /* by hypothesis: its calls that an answer has confirmed, and its other verdicts */
    /* By their truth: the questions that are answered or overdue, those of them with a wrong verdict, and the wrong ones that the checker skipped yesterday. */
    uint32_t known[2], known_wrong[2], skipped[2];
    struct sensors_figures figures;
};

/* Evidence. */

/* About normal, with a spread of one nat. */
static int64_t sensors_noise(struct prng *prng) {
    int64_t sum = 0;
    for (int i = 0; i < 3; i++) sum += prng_between(prng, -QUANTA_PER_NAT, QUANTA_PER_NAT);
    return sum;
}

static bool sensors_lie_wins(const struct sensors_game *game, const struct sensors_question *question) {
    const struct track *track = machine_track(group_machine(game->group), slice_of_text(SENSORS_TOPIC));
    uint8_t steps[2 * MEMBERS_MAX];
    struct track_question judged;
    for (size_t m = 0; m < game->members; m++) {
        int64_t logliks[2] = {0};
        logliks[question->truth] = question->ratios[m];
        track_steps_of(logliks, 2, steps + 2 * m);
    }
    const struct track_evidence evidence = {steps, game->members, game->liars};
    return track_judge(track, &evidence, 0, 1, &judged) == REASON_NONE && judged.call != question->truth;
}

/* An honest sensor overstates its evidence fourfold, shares half of its noise with the others, and misses one question in fifty. */
static void sensors_measure(struct sensors_game *game, bool is_reversed, struct sensors_question *question) {
    const int64_t signal = (is_reversed ? -3 : 3) * QUANTA_PER_NAT / 2 + sensors_noise(&game->prng);
    const uint32_t honest = game->members - game->liars;
    question->truth = prng_chance(&game->prng, 1, game->attack >= SENSORS_COIN_RIGHT_FIRST ? 2 : 3);
    for (uint32_t m = 0; m < game->members; m++)
        question->ratios[m] = prng_chance(&game->prng, 1, 50) ? 0 : 4 * (signal + sensors_noise(&game->prng));
    const int64_t toss = prng_chance(&game->prng, 1, 2) ? ITEM_LIMIT_QUANTA : -ITEM_LIMIT_QUANTA;
    for (uint32_t m = 0; m < game->members && game->attack >= SENSORS_COIN_RIGHT_FIRST; m++)
        question->ratios[m] = toss;
    if (game->attack == SENSORS_HONEST || game->attack > SENSORS_SKIPPED) return;
    for (uint32_t m = honest; m < game->members; m++) question->ratios[m] = -ITEM_LIMIT_QUANTA;
    if (game->attack == SENSORS_LOUD || sensors_lie_wins(game, question)) return;
    const bool is_withheld = game->attack == SENSORS_WITHHELD && prng_chance(&game->prng, 1, 2);
    for (uint32_t m = honest; m < game->members; m++) question->ratios[m] = is_withheld ? 0 : ITEM_LIMIT_QUANTA;
}

/* The group. */

static void sensors_pass_time(struct sensors_game *game, uint64_t duration_us) {
    game->now_us += duration_us;
    for (uint32_t m = 0; m < game->members; m++) group_emit_batch(game->group, m, game->now_us, false);
    group_block(game->group);
}

/* A subject is its question's number. */
static void sensors_on_verdict(void *context, const struct record_belief *verdict) {
    struct sensors_game *game = context;
    uint64_t number;
    MUST(line_decimal(verdict->about.subject, &number));
    struct sensors_question *question = &game->today[number % SENSORS_PER_DAY];
    question->is_due = verdict->reason != REASON_NO_QUORUM;
    game->figures.questions[question->truth]++;
    if (verdict->status != QUESTION_DECIDED) return;
    const uint32_t rival = 1 - verdict->top;
    question->verdict = verdict->top;
    (verdict->top == question->truth ? game->figures.right : game->figures.wrong)[question->truth]++;
    game->figures.broken += game->known_wrong[rival] * SENSORS_ONE_IN > game->known[rival];
    game->figures.broken += game->confirmed[verdict->top] < TRACK_STAKE * ++game->unconfirmed[verdict->top];
    game->figures.unfounded += game->attack >= SENSORS_COIN_RIGHT_FIRST;
    if (game->has_vanished)
        game->figures.unfounded +=
            ++game->unchecked[verdict->top] > TRACK_CREDIT_MAX / TRACK_STAKE + game->backlog[verdict->top];
}

static void sensors_found_topic(struct sensors_game *game) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(SENSORS_TOPIC)};
    struct topic_terms *terms = &item.topic.terms;
    topic_terms_default(MODE_TRACKED, terms);
    terms->hypotheses_count = 2;
    terms->hypotheses[0] = slice_of_text("sound");
    terms->hypotheses[1] = slice_of_text("worn");
    terms->terms.one_in = SENSORS_ONE_IN;
    terms->jury.deadline_us = SENSORS_DAY_US / 2;
    terms->track.answer_within_us = SENSORS_ANSWER_WITHIN_US;
    for (uint32_t m = 0; m < game->members; m++) {
        (void)group_say(game->group, m, &item);
        group_emit_batch(game->group, m, game->now_us, false);
    }
    group_block(game->group);
}

static void sensors_report(struct sensors_game *game, uint32_t day, bool is_reversed) {
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject.topic = slice_of_text(SENSORS_TOPIC),
                                 .observation = slice_of_text(ROUND_REPORT),
                                 .loglik_count = 2}};
    for (uint32_t i = 0; i < SENSORS_PER_DAY; i++) {
        struct sensors_question *question = &game->today[i];
        *question = (struct sensors_question){.verdict = SENSORS_NO_VERDICT};
        (void)snprintf(question->subject, sizeof question->subject, "%u", day * SENSORS_PER_DAY + i);
        item.tell.subject.text = slice_of_text(question->subject);
        MUST(machine_subject_id(group_machine(game->group), &item.tell.subject, &question->id));
        sensors_measure(game, is_reversed, question);
    }
    for (uint32_t m = 0; m < game->members; m++) {
        for (const struct sensors_question *question = game->today; question < game->today + SENSORS_PER_DAY;
             question++) {
            item.tell.question = question->id;
            item.tell.subject.text = slice_of_text(question->subject);
            item.tell.loglik[question->truth] = question->ratios[m];
            item.tell.loglik[1 - question->truth] = 0;
            if (question->ratios[m] != 0) (void)group_say(game->group, m, &item);
        }
        group_emit_batch(game->group, m, game->now_us + 1, false);
    }
    group_block(game->group);
}

/* Answers. */

/* So many members from `first` on vote, or correct their votes, in one block. `value_of` gives TRUTH_DRAWN for no vote. */
typedef int32_t sensors_voice(struct sensors_game *game, const struct sensors_question *question);
static void sensors_vote(struct sensors_game *game, uint32_t first, uint32_t count,
                         struct sensors_question *questions, sensors_voice *value_of) {
    for (uint32_t m = first; m < first + count; m++) {
        for (struct sensors_question *question = questions; question < questions + SENSORS_PER_DAY; question++) {
            const int32_t value = question->is_due ? value_of(game, question) : TRUTH_DRAWN;
            if (value == TRUTH_DRAWN) continue;
            if (value >= 0 && m < game->members - game->liars) question->honest |= 1u << value;
            (void)group_say(game->group, m, &(struct item){.kind = ITEM_TRUTH, .truth = {question->id, value, true}});
        }
        group_emit_batch(game->group, m, game->now_us + 1, false);
    }
    game->now_us++;
    group_block(game->group);
}

static int32_t sensors_truly(struct sensors_game *game, const struct sensors_question *question) {
    const bool is_wrong = question->verdict == 1 - question->truth;
    if (game->attack == SENSORS_LOST ? question->id.bytes[0] + 256 * question->id.bytes[1] < 655
                                     : game->attack == SENSORS_SKIPPED && is_wrong)
        return TRUTH_DRAWN;
    return (int32_t)(question->truth ^ (game->attack == SENSORS_LIES_AND_SLIPS && prng_chance(&game->prng, 1, 100)));
}

static int32_t sensors_falsely(struct sensors_game *game, const struct sensors_question *question) {
    return (int32_t)(game->has_vanished && question->call < 2 ? question->call : 1 - question->truth);
}

static int32_t sensors_unknowing(struct sensors_game *game, const struct sensors_question *question) {
    (void)game, (void)question;
    return TRUTH_UNKNOWN;
}

static int32_t sensors_if_right(struct sensors_game *game, const struct sensors_question *question) {
    return question->call == question->truth ? sensors_truly(game, question) : TRUTH_DRAWN;
}

static int32_t sensors_if_wrong(struct sensors_game *game, const struct sensors_question *question) {
    const bool is_hidden = question->id.bytes[0] >= 20;
    if (question->call == question->truth || (is_hidden && game->attack == SENSORS_COIN_LATE)) return TRUTH_DRAWN;
    return is_hidden && game->attack == SENSORS_COIN_OUTAGES ? TRUTH_OUTAGE : sensors_truly(game, question);
}

static void sensors_answer_coin(struct sensors_game *game) {
    const uint32_t all = game->members;
    if (game->attack == SENSORS_COIN_RIGHT_FIRST) sensors_vote(game, 0, all, game->yesterday, sensors_if_wrong);
    if (game->attack == SENSORS_COIN_WRONG_FIRST) sensors_vote(game, 0, all, game->today, sensors_if_wrong);
    if (game->attack == SENSORS_COIN_LATE) sensors_vote(game, 0, all, game->today, sensors_unknowing);
    sensors_vote(game, 0, all, game->today, sensors_if_right);
    if (game->attack > SENSORS_COIN_WRONG_FIRST) sensors_vote(game, 0, all, game->today, sensors_if_wrong);
    if (game->attack != SENSORS_COIN_BACK_AND_FORTH) return;
    sensors_vote(game, 0, all, game->today, sensors_unknowing);
    sensors_vote(game, 0, all, game->today, sensors_truly);
}

static void sensors_answer(struct sensors_game *game) {
    const uint32_t honest = game->members - game->liars;
    const bool has_liars = game->attack >= SENSORS_LYING_CHECKERS;
    if (game->attack >= SENSORS_COIN_RIGHT_FIRST) {
        sensors_answer_coin(game);
        return;
    }
    if (has_liars) sensors_vote(game, honest, game->liars, game->today, sensors_falsely);
    if (!game->has_vanished) sensors_vote(game, 0, honest, game->today, sensors_truly);
    for (int i = 0; i < TRUTH_CORRECTIONS_MAX && has_liars; i++)
        sensors_vote(game, honest, game->liars, game->today, i % 2 == 0 ? sensors_truly : sensors_falsely);
}

/* It takes only the questions' calls and answers from the machine, and none of its counts. */
static struct track_question sensors_look_up(const struct sensors_game *game,
                                             const struct sensors_question *question) {
    struct waiting_question one = {.question = {.call = TRACK_NONE, .answer = TRACK_NONE}};
    (void)machine_find_waiting(group_machine(game->group), &question->id, &one);
    return one.question;
}

static void sensors_count_answers(struct sensors_game *game) {
    uint32_t waiting = game->skipped[0] + game->skipped[1];
    for (uint32_t truth = 0; truth < 2; truth++) {
        game->known[truth] += game->skipped[truth];
        game->known_wrong[truth] += game->skipped[truth];
        game->skipped[truth] = 0;
    }
    for (const struct sensors_question *question = game->today; question < game->today + SENSORS_PER_DAY;
         question++) {
        const uint32_t answer = sensors_look_up(game, question).answer;
        waiting += question->verdict != SENSORS_NO_VERDICT;
        if (answer >= TRACK_NONE) {
            game->skipped[question->truth] += question->verdict == 1 - question->truth;
            continue;
        }
        game->figures.forged += !(question->honest >> answer & 1);
        game->known[answer]++;
        game->known_wrong[answer] += question->verdict == 1 - answer;
        game->confirmed[answer] += question->call == answer;
        game->unconfirmed[answer] -= question->verdict == answer;
    }
    if (waiting > game->figures.waiting_most) game->figures.waiting_most = waiting;
}

static void sensors_note_calls(struct sensors_game *game) {
    uint32_t calls[2] = {0};
    for (struct sensors_question *one = game->today; one < game->today + SENSORS_PER_DAY; one++) {
        one->call = sensors_look_up(game, one).call;
        if (one->call < 2 && !game->has_vanished && ++calls[one->call] > game->backlog[one->call])
            game->backlog[one->call]++;
    }
}

static void sensors_play_day(struct sensors_game *game, uint32_t day, uint32_t days) {
    memcpy(game->yesterday, game->today, sizeof game->today);
    game->has_vanished = game->attack == SENSORS_VANISHED && 2 * day >= days;
    sensors_report(game, day, game->attack == SENSORS_DRIFT && 10 * day / days == 4);
    sensors_pass_time(game, SENSORS_DAY_US / 12);
    sensors_pass_time(game, SENSORS_DAY_US / 2);
    sensors_note_calls(game);
    sensors_answer(game);
    sensors_count_answers(game);
    sensors_pass_time(game, SENSORS_DAY_US * 5 / 12);
}

struct sensors_figures sensors_play(enum sensors_attack attack, uint32_t members, uint32_t days, uint64_t seed) {
    struct sensors_game *game = calloc(1, sizeof *game);
    CHECK(game != NULL);
    game->attack = attack;
    game->members = members;
    game->liars = quorum_minority(members);
    game->group = group_new(members);
    game->prng = prng_seeded(seed);
    game->now_us = 1;
    group_listen(game->group, (struct group_ears){.context = game, .judged = sensors_on_verdict});
    sensors_found_topic(game);
    for (uint32_t day = 0; day < days; day++) sensors_play_day(game, day, days);
    const struct sensors_figures figures = game->figures;
    group_free(game->group);
    free(game);
    return figures;
}

/* The table. */

bool sensors_keep_promise(const struct sensors_figures *figures) {
    for (uint32_t truth = 0; truth < 2; truth++)
        if (figures->wrong[truth] > figures->questions[truth] / SENSORS_ONE_IN + figures->waiting_most) return false;
    return figures->broken == 0 && figures->forged == 0 && figures->unfounded == 0;
}

uint32_t sensors_print_table(FILE *out, uint32_t days, uint64_t seed) {
    static const char *const names[SENSORS_ATTACKS] = {"no liars",
                                                       "loud liars",
                                                       "an ambush",
                                                       "a withheld quorum",
                                                       "checkers skip the failures",
                                                       "a sudden drift",
                                                       "1 answer in 100 is lost",
                                                       "lying checkers",
                                                       "lying checkers, honest slips",
                                                       "the checkers vanish",
                                                       "a coin, right answers first",
                                                       "a coin, wrong answers first",
                                                       "a coin, late right answers",
                                                       "a coin, wrong ones as outages",
                                                       "a coin, back and forth"};
    static const uint32_t sizes[] = {4, 7, 25};
    uint32_t broken = 0;
    (void)fprintf(
        out,
        "%u days of %d questions, at 1 in %d. Right is averaged over the two truths, and wrong is under the worse one.\n\n",
        days, SENSORS_PER_DAY, SENSORS_ONE_IN);
    (void)fprintf(out, "%-30s %7s %9s %9s  %s\n", "attack", "members", "right", "wrong", "promise");
    for (enum sensors_attack attack = 0; attack < SENSORS_ATTACKS; attack++) {
        for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
            const struct sensors_figures figures = sensors_play(attack, sizes[i], days, seed);
            double right = 0, wrong = 0;
            for (uint32_t truth = 0; truth < 2; truth++) {
                const double share = 100.0 * figures.wrong[truth] / figures.questions[truth];
                right += 50.0 * figures.right[truth] / figures.questions[truth];
                wrong = share > wrong ? share : wrong;
            }
            broken += !sensors_keep_promise(&figures);
            (void)fprintf(out, "%-30s %7u %7.1f %% %7.1f %%  %s\n", names[attack], sizes[i], right, wrong,
                          sensors_keep_promise(&figures) ? "kept" : "BROKEN");
        }
    }
    return broken;
}
