/* libcredimus: what a group of stations would make of raw readings and a log of what was true. This is the code of
 * `credimus backtest --readings`. Memory, threads and errors are as in station.h. */
#ifndef CREDIMUS_DATASET_H
#define CREDIMUS_DATASET_H

#include "backtest.h"
#include "station.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CREDIMUS_DATASET_COLUMNS_MAX 4096
/* Of the questions in a backtest, and of the periods that truths cover. */
#define CREDIMUS_DATASET_PERIODS_MAX 20000000

struct credimus_dataset_terms {
    struct credimus_heap heap;
    uint32_t period_s, offset_s;
    /* A truth that is a number means hypothesis 0 up to the first limit, hypothesis 1 above it, and so on. They ascend. */
    uint32_t limits_count;
    double limits[CREDIMUS_TRACK_HYPOTHESES_MAX - 1];
    /* Not 0: the truths are a complete log of events up to this time. Each answers every period that it touches, and `otherwise` is true
     * of all other periods that have ended by then. */
    uint64_t until_us;
    int32_t otherwise;
    uint32_t
        gaps_are_outages; /* not 0: periods without a truth, between the first and the last with one, are outages */
};

/* An asset is its index in the trial's names. */
struct credimus_dataset_reading {
    uint64_t time_us;
    float value;
    uint32_t asset;
};

#define CREDIMUS_DATASET_NUMBER (-10)

/* An interval answers the periods that it covers for more than half. A period's moments answer it by the commonest truth, and
 * numbers by their mean. A moment also answers the next period, if that has none and the next moment is less than two periods later. */
struct credimus_dataset_truth {
    uint64_t start_us;
    uint64_t end_us;   /* which is not included; 0 for a moment */
    uint64_t known_us; /* when somebody knew it; may be 0 */
    double number;
    uint32_t asset;
    int32_t truth; /* as in backtest.h, or CREDIMUS_DATASET_NUMBER */
};

struct credimus_dataset;

int credimus_dataset_open(const struct credimus_dataset_terms *terms, struct credimus_dataset **dataset,
                          const char **fault);
/* NULL is ignored. */
void credimus_dataset_close(struct credimus_dataset *dataset);

/* Both copy, and take any order. A column is one sensor of one station. NaN is no reading. */
int credimus_dataset_add_readings(struct credimus_dataset *dataset, uint32_t column,
                                  const struct credimus_dataset_reading *readings, size_t count, const char **fault);
int credimus_dataset_add_truths(struct credimus_dataset *dataset, const struct credimus_dataset_truth *truths,
                                size_t count, const char **fault);

struct credimus_trial {
    struct credimus_backtest
        terms; /* without questions, reports and truths; `sensors` counts the stations, and `answer_every` periods */
    const uint32_t *sizes;     /* how many columns each station has */
    const uint32_t *columns;   /* those of the first station, then the next one's, and so on */
    const char *const *assets; /* distinct names; one that is empty if there is only one asset */
    uint32_t assets_count;
    uint32_t hold; /* as in station.h */
    /* No answer comes before this long after its period, before its interval has ended, or before it was known. With this, or with a truth
     * that says when it was known, an `answer_every` of 0 is 1. */
    uint64_t answer_after_us;
    uint64_t since_us; /* earlier periods are left out */
    uint32_t
        liars; /* so many of the last stations know the truth, and always back the most tempting other hypothesis */
    uint32_t is_ambush; /* not 0: they do so only when it wins a verdict, and else back the truth */
    uint32_t
        compares; /* not 0: the record also has the best single station, one trusted model and, with liars, the plain sum */
    /* NULL, or a function that calls `task` once for each index below `count`, on any threads. The heap must then bear threads. */
    void (*run)(size_t count, void (*task)(void *context, size_t index), void *context);
};

/* What it points to is the dataset's. Each array has one entry for each question, in the order of sealing. */
struct credimus_trial_result {
    size_t questions;
    const uint64_t *starts_us;
    const uint32_t *assets;
    const int8_t *truths, *verdicts; /* these and the next two are as in backtest.h */
    const uint8_t *reasons;
    const struct credimus_backtest_record *record;
    uint64_t left_out[CREDIMUS_READING_FATES]; /* readings, by their fate */
    uint64_t conflict_us;                      /* on a refusal of two readings or truths with one time: that time */
};

/* Call it once, after all is added. Two different readings of one sensor and asset with one time are refused, unless the clock has
 * repeated that hour: then the hour is left out. */
int credimus_dataset_backtest(struct credimus_dataset *dataset, const struct credimus_trial *trial,
                              struct credimus_trial_result *result, const char **fault);

#ifdef __cplusplus
}
#endif

#endif
