/* A backtest on raw readings: each station replays the dataset by itself, and then the members' rule takes their reports
 * (arrays/backtest.h). The same rule judges what the group is compared with. */
#include "learning/memory.h"
#include "learning/replay.h"
#include "library/arguments.h"

/* A thousand years. */
#define TRIAL_DELAY_MAX_US (UINT64_C(365000) * 86400 * 1000000)

/* The trusted model comes first, since it takes longest. */
struct trial_job {
    const struct credimus_dataset *dataset;
    const struct credimus_trial *trial;
    uint32_t count;
    struct trial_task {
        const uint32_t *columns;
        uint32_t count;
        uint8_t *reports;
        enum status status;
        const char *fault;
    } tasks[1 + MEMBERS_MAX];
    uint32_t all_columns[CREDIMUS_STATION_SENSORS_MAX];
    const uint8_t *reports[MEMBERS_MAX]; /* of the stations; a liar's is NULL */
    uint8_t *lies;
    struct credimus_backtest_record spare;
};

static const char *trial_flaw_in_columns(const struct credimus_dataset *dataset, const struct credimus_trial *trial) {
    const uint32_t *column = trial->columns;
    for (uint32_t s = 0; s < trial->terms.sensors; s++) {
        if (trial->sizes[s] < 1 || trial->sizes[s] > CREDIMUS_STATION_SENSORS_MAX)
            return "a station has 1 to 256 sensors";
        for (uint32_t i = 0; i < trial->sizes[s]; i++)
            if (*column++ >= dataset->columns_count) return "columns: the dataset lacks one";
    }
    if (trial->compares && dataset->columns_count > CREDIMUS_STATION_SENSORS_MAX)
        return "the trusted model of a comparison has at most 256 sensors";
    for (const struct dataset_column *it = dataset->columns; it < dataset->columns + dataset->columns_count; it++)
        for (size_t i = 0; i < it->count; i++)
            if (it->readings[i].asset >= trial->assets_count) return "readings: an asset has no name";
    return NULL;
}

static const char *trial_flaw(const struct credimus_dataset *dataset, const struct credimus_trial *trial) {
    const struct timeline *truths = &dataset->truths;
    const int32_t hypotheses = (int32_t)trial->terms.hypotheses;
    const char *flaw = trial->terms.questions == 0 ? backtest_flaw(&trial->terms) : "questions: expected 0";
    if (flaw != NULL) return flaw;
    if (trial->liars >= trial->terms.sensors) return "liars: expected fewer than the stations";
    if (trial->answer_after_us > TRIAL_DELAY_MAX_US) return "answer_after_us: expected at most a thousand years";
    if (truths->terms.limits_count > 0 && truths->terms.limits_count + 1 != trial->terms.hypotheses)
        return "limits: expected one fewer than the hypotheses";
    if (truths->terms.otherwise >= hypotheses) return "otherwise: it is no hypothesis";
    for (size_t i = 0; i < truths->count; i++)
        if (truths->pieces[i].truth >= hypotheses) return "truths: one is no hypothesis";
    return trial_flaw_in_columns(dataset, trial);
}

/* The stations. */

static void trial_replay_one(void *context, size_t index) {
    struct trial_job *job = context;
    struct trial_task *task = &job->tasks[index];
    const struct credimus_dataset *dataset = job->dataset;
    task->reports =
        memory_resize(&dataset->truths.terms.heap, NULL, dataset->questions.count, job->trial->terms.hypotheses);
    task->status = task->reports == NULL
                       ? library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, &task->fault)
                       : replay_station(dataset, job->trial, task->columns, task->count, task->reports, &task->fault);
}

static enum status trial_replay_all(struct trial_job *job, const char **ret_fault) {
    const struct credimus_trial *trial = job->trial;
    const uint32_t honest = trial->terms.sensors - trial->liars, *columns = trial->columns;
    for (uint32_t c = 0; trial->compares && c < job->dataset->columns_count; c++) job->all_columns[c] = c;
    if (trial->compares)
        job->tasks[job->count++] = (struct trial_task){job->all_columns, .count = job->dataset->columns_count};
    for (uint32_t s = 0; s < honest; columns += trial->sizes[s++])
        job->tasks[job->count++] = (struct trial_task){columns, .count = trial->sizes[s]};
    if (trial->run != NULL) trial->run(job->count, trial_replay_one, job);
    for (uint32_t i = 0; i < job->count && trial->run == NULL; i++) trial_replay_one(job, i);
    for (uint32_t i = 0; i < job->count; i++)
        if (job->tasks[i].status != STATUS_OK)
            return library_refuse(job->tasks[i].status, job->tasks[i].fault, ret_fault);
    for (uint32_t s = 0; s < honest; s++) job->reports[s] = job->tasks[job->count - honest + s].reports;
    return STATUS_OK;
}

/* The rule. */

static void trial_play_group(const struct trial_job *job, const uint8_t *const *reports, uint32_t count,
                             uint32_t liars, struct credimus_backtest_record *ret_record) {
    const struct dataset_questions *questions = &job->dataset->questions;
    struct credimus_backtest terms = job->trial->terms;
    terms.questions = questions->count;
    terms.sensors = count;
    terms.reports = reports;
    terms.truths = questions->truths;
    backtest_play(
        &terms,
        &(struct backtest_plan){questions->arrivals, questions->order, liars, job->trial->is_ambush != 0, job->lies},
        questions->verdicts, questions->reasons, ret_record);
}

static struct backtest_score trial_score_alone(struct trial_job *job, const uint8_t *reports) {
    trial_play_group(job, &reports, 1, 0, &job->spare);
    return backtest_score_of(&job->spare);
}

/* The group comes last, since each run leaves its verdicts in the dataset. */
static void trial_find_verdicts(struct trial_job *job, struct credimus_backtest_record *ret_record) {
    const struct credimus_trial *trial = job->trial;
    struct backtest_comparison comparison = {.is_made = trial->compares != 0};
    for (uint32_t s = 0; trial->compares && s < trial->terms.sensors - trial->liars; s++) {
        const struct backtest_score score = trial_score_alone(job, job->reports[s]);
        if (s > 0 && backtest_share_right(&score) <= backtest_share_right(&comparison.single)) continue;
        comparison.single = score;
        comparison.best_station = s;
    }
    if (trial->compares) comparison.trusted = trial_score_alone(job, job->tasks[0].reports);
    trial_play_group(job, job->reports, trial->terms.sensors, trial->liars, ret_record);
    ret_record->comparison = comparison;
    ret_record->period_s = job->dataset->truths.terms.period_s;
    ret_record->answer_after_us = trial->answer_after_us;
    ret_record->has_known_times = job->dataset->truths.has_known_times;
}

static enum status trial_carry_out(struct credimus_dataset *dataset, const struct credimus_trial *trial,
                                   const char **ret_fault) {
    const struct credimus_heap *heap = &dataset->truths.terms.heap;
    TRY(replay_find_questions(dataset, trial, ret_fault));
    heap->release(dataset->truths.pieces);
    dataset->truths.pieces = NULL;
    dataset->truths.count = 0;
    if (dataset->questions.count == 0) return library_refuse(STATUS_NOT_FOUND, "no reading is left", ret_fault);
    struct trial_job *job = memory_zeroed(heap, 1, sizeof *job);
    if (job == NULL) return library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, ret_fault);
    job->dataset = dataset;
    job->trial = trial;
    job->lies = memory_resize(heap, NULL, dataset->questions.count, sizeof *job->lies);
    const enum status status = job->lies != NULL ? trial_replay_all(job, ret_fault)
                                                 : library_refuse(STATUS_NO_SPACE, MEMORY_FAULT, ret_fault);
    if (status == STATUS_OK) trial_find_verdicts(job, &dataset->record);
    for (uint32_t i = 0; i < job->count; i++) heap->release(job->tasks[i].reports);
    heap->release(job->lies);
    heap->release(job);
    return status;
}

int credimus_dataset_backtest(struct credimus_dataset *dataset, const struct credimus_trial *trial,
                              struct credimus_trial_result *result, const char **fault) {
    const struct dataset_questions *questions = &dataset->questions;
    struct credimus_trial own = *trial;
    const char *flaw = trial_flaw(dataset, trial);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_VALUE, flaw, fault);
    if (own.terms.answer_every == 0)
        own.terms.answer_every =
            own.answer_after_us > 0 || dataset->truths.has_known_times ? 1 : BACKTEST_ANSWER_EVERY_DEFAULT;
    enum status status = dataset_settle(dataset, &result->conflict_us, fault);
    if (status == STATUS_OK) status = trial_carry_out(dataset, &own, fault);
    if (status != STATUS_OK) return (int)status;
    *result = (struct credimus_trial_result){questions->count,
                                             questions->starts_us,
                                             questions->assets,
                                             questions->truths,
                                             questions->verdicts,
                                             questions->reasons,
                                             &dataset->record,
                                             {0},
                                             0};
    for (struct dataset_column *it = dataset->columns; it < dataset->columns + dataset->columns_count; it++) {
        for (int fate = 0; fate < CREDIMUS_READING_FATES; fate++) result->left_out[fate] += it->left_out[fate];
        dataset->truths.terms.heap.release(it->readings);
        it->readings = NULL;
        it->count = 0;
    }
    return 0;
}
