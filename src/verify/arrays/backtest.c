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
    struct credimus_backtest_record *record;
    int8_t *verdicts;
    uint8_t *reasons;
    uint32_t quorum;
    struct track_evidence evidence;
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
};

/* Fills the evidence, and returns how many have reported. `silences` may be NULL. */
static uint32_t backtest_gather(struct backtest_replay *replay, size_t at, uint64_t *silences) {
    const size_t count = replay->given->hypotheses;
    const uint8_t *const *reports = replay->given->reports;
    const uint32_t sensors = replay->given->sensors;
    uint32_t reported = sensors;
    for (uint32_t m = 0; m < sensors; m++) {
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

static const char *backtest_flaw(const struct credimus_backtest *given) {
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

size_t credimus_backtest_size(void) { return sizeof(struct credimus_backtest_record); }

int credimus_backtest_run(const struct credimus_backtest *backtest, int8_t *verdicts, uint8_t *reasons,
                          struct credimus_backtest_record *record, size_t size, const char **fault) {
    const char *flaw = backtest_flaw(backtest);
    if (flaw != NULL) return backtest_refuse(flaw, fault);
    if (size < sizeof *record) return (int)library_refuse(STATUS_NO_SPACE, "size: see credimus_backtest_size", fault);
    struct backtest_replay replay = {backtest, record,
                                     .quorum = track_quorum(backtest->sensors, backtest->sensors, THRESHOLD_DEFAULT)};
    replay.verdicts = verdicts;
    replay.reasons = reasons;
    replay.evidence = (struct track_evidence){replay.steps, backtest->sensors, quorum_minority(backtest->sensors)};
    memset(record, 0, sizeof *record);
    record->terms = backtest_terms_of(*backtest);
    track_begin(&record->track, backtest->hypotheses, record->terms.one_in, 0, 0);
    for (size_t first = 0, end; first < backtest->questions; first = end) {
        end = first + num_min_size(backtest->questions - first, record->terms.answer_every);
        for (size_t at = first; at < end; at++) backtest_seal(&replay, at);
        for (size_t at = first; at < end; at++) backtest_answer(&replay, at);
        for (size_t at = first; at < end; at++) backtest_close(&replay, at);
    }
    return 0;
}

void credimus_backtest_read(const struct credimus_backtest_record *record, struct credimus_track_counts *counts,
                            double *reputations) {
    for (uint32_t h = 0; h < record->terms.hypotheses; h++)
        counts[h] = library_track_counts(&record->track.record.of[h]);
    for (uint32_t m = 0; m < record->terms.sensors; m++)
        reputations[m] = (double)record->track.reputations[m] / TRACK_REPUTATION_ONE;
}
