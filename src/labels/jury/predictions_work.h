/* What the general path and the short one share while files are joined into a lineup. Private to jury/predictions.h. */
#ifndef IMPORT_PREDICTIONS_WORK_H
#define IMPORT_PREDICTIONS_WORK_H

#include "import/weigh/account.h"
#include "jury/predictions.h"

enum { PREDICTIONS_CELLS_MAX = 1 << 28 }; /* cases times judges: 3.5 GB */

struct predictions_work {
    struct predictions *predictions;
    const struct input *input; /* that is being read */
    size_t earlier_cases;      /* of the files before it */
    bool is_answers, has_answers, is_alone;
    uint32_t judge; /* of the last row */
    struct predictions_seat {
        struct slice name;         /* as its rows have it */
        const struct input *input; /* the last that has it */
        const char *form;          /* of its first answer; NULL until then */
        unsigned forms;            /* a bit for each prediction_form that was found to agree with that */
    } * seats;
    struct dictionary seated;     /* the judges that this file has had, each with its place */
    const char *named, *numbered; /* a file that names its subjects, and one that doesn't */
    bool has_new_classes;         /* that the files gave, and none was read by them yet */
    struct account_groups accounts;
};

/* Its context is the work. */
extern const struct short_receiver predictions_receiver;

static inline bool predictions_takes_truth(const struct predictions_work *work) {
    return work->is_answers == work->has_answers && !work->predictions->ignores_truth;
}

/* For each of a judge's guesses the digest of its row, or 0 if that was in an earlier file. They borrow the room of the odds. */
static inline uint32_t *predictions_digests(const struct predictions_work *work, uint32_t judge) {
    return work->predictions->lineup.judges[judge].odds;
}

/* Finds or adds the cases of up to DICTIONARY_BATCH_MAX subjects. */
void predictions_enter_cases(struct predictions *predictions, const struct slice *subjects, size_t count,
                             struct dictionary_entry **ret_entries);

static inline bool predictions_have_room(const struct lineup *lineup, size_t cases) {
    return lineup_crowd(lineup) != NULL || cases * lineup->judges_count <= PREDICTIONS_CELLS_MAX;
}

/* Among the judges that this file has had. Sets `work->judge`. As a rule it is the same again, or the next. */
static inline bool predictions_find_seat(struct predictions_work *work, struct slice name) {
    const struct lineup *lineup = &work->predictions->lineup;
    const uint32_t likely[] = {work->judge + 1 < lineup->judges_count ? work->judge + 1 : 0, work->judge};
    for (uint32_t i = 0; i < 2 && work->seated.count > 0 && lineup_crowd(lineup) == NULL; i++) {
        if (work->seats[likely[i]].input != work->input || !slice_equal(work->seats[likely[i]].name, name)) continue;
        work->judge = likely[i];
        return true;
    }
    const struct dictionary_entry *entry = dictionary_find(&work->seated, name.bytes > 0 ? name : slice_of_text(""));
    if (entry != NULL) work->judge = entry->value;
    return entry != NULL;
}

/* The digest of that judge's guess on a case; NULL if it has none. */
static inline const uint32_t *predictions_find_guess(const struct predictions_work *work, size_t at) {
    const struct lineup *lineup = &work->predictions->lineup;
    if (lineup_crowd(lineup) == NULL)
        return lineup->judges[work->judge].answers[at] != LINEUP_MISSING ? &predictions_digests(work, work->judge)[at]
                                                                         : NULL;
    const struct crowd_span span = lineup->crowd.rows[at];
    for (uint32_t b = span.first; b < span.first + span.count; b++)
        if (lineup->crowd.ballots[b].member == work->judge) return &lineup->crowd.ballots[b].tag;
    return NULL;
}

/* False if a crowd's case is full. */
static inline bool predictions_put_guess(struct predictions_work *work, size_t at, struct conformal_guess guess,
                                         uint32_t digest) {
    struct lineup *lineup = &work->predictions->lineup;
    if (lineup_crowd(lineup) != NULL) return lineup_add_ballot(lineup, at, work->judge, guess, digest);
    lineup_set(&lineup->judges[work->judge], at, guess);
    predictions_digests(work, work->judge)[at] = digest;
    return true;
}

#endif
