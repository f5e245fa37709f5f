/* A backtest plays the part of the state machine (machine/questions/tracks.c) around the members' own rule, and adds no rule of its own. It has
 * no clock: a batch of questions is sealed, then its answers come in that order, and then the missing ones are overdue. */
#include "arrays/backtest.h"

#include "arrays/logliks.h"
#include "base/num.h"
#include "base/prng.h"
#include "library/arguments.h"
#include "library/track_counts.h"
#include "quorum/quorum.h"
#include "wire/terms.h"

_Static_assert((int)BACKTEST_SILENT > (int)TRACK_STEPS_MAX, "no report looks like silence");

static int backtest_refuse(const char *sentence, const char **ret_fault) {
    return (int)library_refuse(STATUS_BAD_VALUE, sentence, ret_fault);
}

int credimus_backtest_pack(const double *logliks, size_t questions, uint32_t hypotheses, uint8_t *reports,
                           size_t *bad_row, const char **fault) {
    if (hypotheses < HYPOTHESES_MIN || hypotheses > TRACK_HYPOTHESES_MAX)
        return backtest_refuse("hypotheses: expected 2 to 16", fault);
    for (size_t at = 0; at < questions; at++, logliks += hypotheses, reports += hypotheses) {
        if (logliks_to_steps(logliks, hypotheses, reports)) continue;
        for (uint32_t h = 0; h < hypotheses; h++) {
            if (isnan(logliks[h])) continue;
            if (bad_row != NULL) *bad_row = at;
            return backtest_refuse("logliks: a row has NaN or plus infinity, or rules out every hypothesis", fault);
        }
        memset(reports, BACKTEST_SILENT, hypotheses);
    }
    return 0;
}

/* Until its batch is answered, a question keeps its call in `verdicts`. */
struct backtest_replay {
    const struct credimus_backtest *given;
    struct backtest_plan plan; /* all zeros without one */
    struct credimus_backtest_record *record;
    int8_t *verdicts;
    uint8_t *reasons;
    uint32_t quorum;
    struct track_evidence evidence;
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
};

/* Fills the honest part of the evidence, and returns how many have reported. `silences` may be NULL. */
static uint32_t backtest_gather(struct backtest_replay *replay, size_t at, uint64_t *silences) {
    const size_t count = replay->given->hypotheses;
    const uint8_t *const *reports = replay->given->reports;
    const uint32_t sensors = replay->given->sensors;
    uint32_t reported = sensors;
    for (uint32_t m = 0; m < sensors - replay->plan.liars; m++) {
        const uint8_t *report = reports[m] + at * count;
        uint8_t *steps = replay->steps + m * count;
        backtest_copy_report(steps, report, count);
        if (*report != BACKTEST_SILENT) continue;
        memset(steps, 0, count);
        reported--;
        if (silences != NULL) silences[m]++;
    }
    return reported;
}

/* Liars. */

static void backtest_let_liars_back(struct backtest_replay *replay, uint32_t backed) {
    const uint32_t count = replay->given->hypotheses, sensors = replay->given->sensors;
    for (uint32_t m = sensors - replay->plan.liars; m < sensors; m++)
        for (uint32_t h = 0; h < count; h++) replay->steps[m * count + h] = h == backed ? 0 : TRACK_STEPS_MAX;
}

/* The hypothesis that the first so many reports together say least against, other than `excluded`. */
static uint32_t backtest_likeliest(const struct backtest_replay *replay, uint32_t sensors, uint32_t excluded) {
    const uint32_t count = replay->given->hypotheses;
    uint32_t likeliest = 0, least = UINT32_MAX;
    for (uint32_t h = 0; h < count; h++) {
        uint32_t against = 0;
        for (uint32_t m = 0; m < sensors; m++) against += replay->steps[m * count + h];
        if (h == excluded || against >= least) continue;
        likeliest = h;
        least = against;
    }
    return likeliest;
}

/* Where there is no truth, they take the honest stations' word for it. */
static void backtest_lie(struct backtest_replay *replay, size_t at) {
    struct credimus_backtest_record *record = replay->record;
    const int8_t known = replay->given->truths[at];
    const uint32_t honest = replay->given->sensors - replay->plan.liars;
    const uint32_t truth = known >= 0 ? (uint32_t)known : backtest_likeliest(replay, honest, TRACK_NONE),
                   tempting = backtest_likeliest(replay, honest, truth);
    struct track_question question;
    backtest_let_liars_back(replay, tempting);
    const bool sum_is_right = backtest_likeliest(replay, replay->given->sensors, TRACK_NONE) == truth;
    record->plain_sum.answered[truth] += known >= 0;
    (sum_is_right ? record->plain_sum.right : record->plain_sum.wrong)[truth] += known >= 0;
    const bool holds_back =
        replay->plan.is_ambush && (track_judge(&record->track, &replay->evidence, record->terms.waiting_max, at + 1,
                                               &question) != REASON_NONE ||
                                   question.call != tempting);
    replay->plan.lies[at] = (uint8_t)(holds_back ? truth : tempting);
    if (holds_back) backtest_let_liars_back(replay, truth);
}

/* Questions. */

/* A checker's draw is secret. This one is fixed, so that a backtest can be repeated, and follows no period of the data. */
static bool backtest_is_drawn(const struct backtest_replay *replay, size_t at) {
    const uint32_t one_in = replay->record->terms.check_one_in;
    if (one_in == 1) return true;
    struct prng prng = prng_seeded(at);
    return prng_below(&prng, one_in) == 0;
}

static void backtest_seal(struct backtest_replay *replay, size_t at) {
    struct credimus_backtest_record *record = replay->record;
    struct track_question question = {.call = TRACK_NONE};
    enum track_reason reason = REASON_NO_QUORUM;
    if (backtest_gather(replay, at, record->silences) >= replay->quorum) {
        if (replay->plan.liars > 0) backtest_lie(replay, at);
        reason = track_judge(&record->track, &replay->evidence, record->terms.waiting_max, at + 1, &question);
        track_await(&record->track, &question);
        if (!backtest_is_drawn(replay, at)) track_pass_over(&record->track, &question);
    }
    replay->verdicts[at] = (int8_t)question.call;
    replay->reasons[at] = (uint8_t)reason;
    record->reasons[reason]++;
    if (reason == REASON_NONE && record->first_verdicts[question.call] == 0)
        record->first_verdicts[question.call] = at + 1;
}

/* False if no answer is due. */
static bool backtest_find_due(const struct backtest_replay *replay, size_t at, struct track_question *ret_question) {
    *ret_question = (struct track_question){.number = at + 1,
                                            .call = (uint8_t)replay->verdicts[at],
                                            .answer = TRACK_NONE,
                                            .is_verdict = replay->reasons[at] == REASON_NONE};
    return replay->reasons[at] != REASON_NO_QUORUM && backtest_is_drawn(replay, at);
}

static void backtest_answer(struct backtest_replay *replay, size_t at) {
    const int8_t truth = replay->given->truths[at];
    struct track_question question;
    if (truth == CREDIMUS_NO_ANSWER || !backtest_find_due(replay, at, &question)) return;
    (void)backtest_gather(replay, at, NULL);
    if (replay->plan.liars > 0) backtest_let_liars_back(replay, replay->plan.lies[at]);
    replay->record->unknown += truth == CREDIMUS_BACKTEST_UNKNOWN;
    replay->record->outages += truth == CREDIMUS_BACKTEST_OUTAGE;
    track_answer(&replay->record->track, &replay->evidence, &question,
                 truth == CREDIMUS_BACKTEST_UNKNOWN  ? TRACK_UNKNOWN
                 : truth == CREDIMUS_BACKTEST_OUTAGE ? TRACK_OUTAGE
                                                     : (uint8_t)truth,
                 0);
}

static void backtest_close(struct backtest_replay *replay, size_t at) {
    struct track_question question;
    if (replay->given->truths[at] == CREDIMUS_NO_ANSWER && backtest_find_due(replay, at, &question)) {
        (void)track_expire(&replay->record->track, &question);
        replay->record->unanswered++;
    }
    if (replay->reasons[at] != REASON_NONE) replay->verdicts[at] = CREDIMUS_NO_ANSWER;
}

/* Each turn seals the questions up to the next arrival of answers. Without a plan, that is a batch. */
static void backtest_take_turns(struct backtest_replay *replay) {
    const size_t questions = replay->given->questions;
    const uint32_t *arrivals = replay->plan.arrivals, *order = replay->plan.order;
    for (size_t sealed = 0, first = 0, end; first < questions; first = end) {
        const size_t arrival = order != NULL
                                   ? arrivals[order[first]]
                                   : first + num_min_size(questions - first, replay->record->terms.answer_every);
        for (end = order != NULL ? first : arrival;
             order != NULL && end < questions && arrivals[order[end]] == arrival;)
            end++;
        while (sealed < arrival) backtest_seal(replay, sealed++);
        for (size_t i = first; i < end; i++) backtest_answer(replay, order != NULL ? order[i] : i);
        for (size_t i = first; i < end; i++) backtest_close(replay, order != NULL ? order[i] : i);
    }
}

const char *backtest_flaw(const struct credimus_backtest *given) {
    if (given->sensors < 1 || given->sensors > MEMBERS_MAX) return "sensors: expected 1 to 256";
    if (given->hypotheses < HYPOTHESES_MIN || given->hypotheses > TRACK_HYPOTHESES_MAX)
        return "hypotheses: expected 2 to 16";
    if (given->one_in != 0 && (given->one_in < ONE_IN_MIN || given->one_in > ONE_IN_MAX))
        return "one_in: expected 2 to 1,000,000";
    if (given->waiting_max > TRACK_WAITING_MAX) return "waiting_max: expected at most 100,000,000";
    if (given->check_one_in > TRACK_CHECK_ONE_IN_MAX) return "check_one_in: expected at most 1,000,000";
    for (size_t at = 0; at < given->questions; at++)
        if (given->truths[at] < CREDIMUS_BACKTEST_OUTAGE || given->truths[at] >= (int32_t)given->hypotheses)
            return "truths: one is no hypothesis";
    return NULL;
}

static struct credimus_backtest backtest_terms_of(struct credimus_backtest terms) {
    terms.reports = NULL;
    terms.truths = NULL;
    if (terms.one_in == 0) terms.one_in = TRACK_ONE_IN_DEFAULT;
    if (terms.answer_every == 0) terms.answer_every = BACKTEST_ANSWER_EVERY_DEFAULT;
    if (terms.check_one_in == 0) terms.check_one_in = 1;
    return terms;
}

void backtest_play(const struct credimus_backtest *given, const struct backtest_plan *plan, int8_t *ret_verdicts,
                   uint8_t *ret_reasons, struct credimus_backtest_record *ret_record) {
    struct backtest_replay replay = {given, .record = ret_record};
    replay.verdicts = ret_verdicts;
    replay.reasons = ret_reasons;
    if (plan != NULL) replay.plan = *plan;
    replay.quorum = plan != NULL ? 0 : track_quorum(given->sensors, given->sensors, THRESHOLD_DEFAULT);
    replay.evidence = (struct track_evidence){replay.steps, given->sensors, quorum_minority(given->sensors)};
    memset(ret_record, 0, sizeof *ret_record);
    ret_record->terms = backtest_terms_of(*given);
    ret_record->liars = replay.plan.liars;
    ret_record->is_ambush = replay.plan.is_ambush;
    track_begin(&ret_record->track, given->hypotheses, ret_record->terms.one_in, 0, 0);
    backtest_take_turns(&replay);
}

size_t credimus_backtest_size(void) { return sizeof(struct credimus_backtest_record); }

int credimus_backtest_run(const struct credimus_backtest *backtest, int8_t *verdicts, uint8_t *reasons,
                          struct credimus_backtest_record *record, size_t size, const char **fault) {
    const char *flaw = backtest_flaw(backtest);
    if (flaw != NULL) return backtest_refuse(flaw, fault);
    if (size < sizeof *record) return (int)library_refuse(STATUS_NO_SPACE, "size: see credimus_backtest_size", fault);
    backtest_play(backtest, NULL, verdicts, reasons, record);
    return 0;
}

struct backtest_score backtest_score_of(const struct credimus_backtest_record *record) {
    struct backtest_score score = {0};
    for (uint32_t h = 0; h < record->terms.hypotheses; h++) {
        score.answered[h] = record->track.record.of[h].answered;
        score.right[h] = record->track.record.of[h].right;
        score.wrong[h] = record->track.record.of[h].wrong;
    }
    return score;
}

double backtest_share_right(const struct backtest_score *score) {
    double sum = 0, truths = 0;
    for (uint32_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) {
        if (score->answered[h] == 0) continue;
        sum += (double)score->right[h] / (double)score->answered[h];
        truths++;
    }
    return truths > 0 ? sum / truths : 0;
}

void credimus_backtest_read(const struct credimus_backtest_record *record, struct credimus_track_counts *counts,
                            double *reputations) {
    for (uint32_t h = 0; h < record->terms.hypotheses; h++)
        counts[h] = library_track_counts(&record->track.record.of[h]);
    for (uint32_t m = 0; m < record->terms.sensors; m++)
        reputations[m] = (double)record->track.reputations[m] / TRACK_REPUTATION_ONE;
}
