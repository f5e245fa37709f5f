/* What the general path and the short one share while files are joined into a lineup. Private to import/jury/predictions.h. */
#ifndef IMPORT_PREDICTIONS_WORK_H
#define IMPORT_PREDICTIONS_WORK_H

#include "import/jury/predictions.h"
#include "import/weigh/account.h"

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
    } seats[MEMBERS_MAX];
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

#endif
