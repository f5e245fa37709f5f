/* Joining a million rows is mostly waiting for memory. This end of the short path (reader/evidence/short_path.h) finds cases on all
 * cores and many at a time, and takes only the rows that bring no new judge, no repeat and no conflict. */
#include "base/num.h"
#include "jury/predictions_work.h"

/* Rows whose cells are fetched ahead. */
enum { PREDICTIONS_AHEAD = 12 };

/* The gaps are those of predictions_guess. */
static void predictions_prepare(const void *context, struct short_vote *votes, size_t rows, uint32_t each) {
    for (size_t i = 0; i < rows * each; i++) {
        struct short_vote *vote = &votes[i];
        vote->place = 0;
        if (vote->form >= PREDICTION_PROBABILITIES)
            vote->gap =
                conformal_gap(vote->best, vote->second,
                              vote->form == PREDICTION_LOGARITHMS ? CONFORMAL_LOGARITHMS : CONFORMAL_PROBABILITIES);
        else
            vote->gap = predictions_guess(&(struct prediction){.form = vote->form,
                                                               .vote = (uint32_t)(int32_t)vote->vote,
                                                               .confidence = vote->best},
                                          0)
                            .gap;
    }
    const struct predictions_work *work = context;
    if (work->earlier_cases > 0) short_path_find_places(&work->predictions->subjects, votes, rows, each);
}

/* Places the first rows, by whichever path they will be taken. */
static void predictions_add_cases(struct predictions *predictions, struct short_vote *votes, size_t rows,
                                  uint32_t each) {
    struct dictionary_entry *entries[DICTIONARY_BATCH_MAX];
    struct slice texts[DICTIONARY_BATCH_MAX] = {votes->subject};
    size_t count = 1, end = 1;
    /* A long table has each case in several rows, and often one after another. */
    for (; end < rows && count < DICTIONARY_BATCH_MAX; end++) {
        if (!slice_equal(votes[end * each].subject, texts[count - 1])) texts[count++] = votes[end * each].subject;
        votes[end * each].place = (uint32_t)count - 1;
    }
    predictions_enter_cases(predictions, texts, count, entries);
    for (size_t row = 0; row < end; row++) votes[row * each].place = entries[votes[row * each].place]->value;
}

/* All of its votes, or none. */
static bool predictions_take_row(struct predictions_work *work, const struct short_vote *votes, uint32_t each) {
    struct lineup *lineup = &work->predictions->lineup;
    const size_t at = votes->place - 1;
    const bool has_truth = votes->truth >= 0 && predictions_takes_truth(work);
    if (has_truth && lineup->truths[at] >= 0 && lineup->truths[at] != votes->truth) return false;
    for (const struct short_vote *vote = votes; vote < votes + each; vote++) {
        if (!predictions_find_seat(work, vote->judge) || (work->seats[work->judge].forms >> vote->form & 1) == 0 ||
            predictions_find_guess(work, at) != NULL ||
            !predictions_put_guess(work, at, (struct conformal_guess){vote->gap, vote->vote}, vote->digest)) {
            while (vote > votes && predictions_find_seat(work, (--vote)->judge))
                lineup->judges[work->judge].answers[at] = LINEUP_MISSING;
            return false;
        }
    }
    if (has_truth) lineup->truths[at] = votes->truth;
    return true;
}

/* The same for further rows of the last judge alone, as long as they are new cases that have their places. Returns how many. */
static size_t predictions_take_more(struct predictions_work *work, const struct short_vote *votes, size_t rows) {
    const struct predictions_seat seat = work->seats[work->judge];
    struct lineup_judge judge = work->predictions->lineup.judges[work->judge];
    uint32_t *digests = predictions_digests(work, work->judge);
    for (size_t row = 0; row < rows; row++) {
        const struct short_vote *vote = &votes[row];
        const size_t at = vote->place - 1,
                     ahead = row + PREDICTIONS_AHEAD < rows
                                 ? vote[PREDICTIONS_AHEAD].place - (vote[PREDICTIONS_AHEAD].place > 0)
                                 : 0;
        __builtin_prefetch(&judge.answers[ahead]);
        __builtin_prefetch(&judge.gaps[ahead]);
        __builtin_prefetch(&digests[ahead]);
        if (vote->place == 0 || vote->truth >= 0 || (seat.forms >> vote->form & 1) == 0 ||
            !slice_equal(seat.name, vote->judge) || judge.answers[at] != LINEUP_MISSING)
            return row;
        lineup_set(&judge, at, (struct conformal_guess){vote->gap, vote->vote});
        digests[at] = vote->digest;
    }
    return rows;
}

/* Near the limit of ballots, the general path finds the row that passes it. */
static size_t predictions_take_rows(void *context, struct short_vote *votes, size_t rows, uint32_t each) {
    struct predictions_work *work = context;
    const struct lineup *lineup = &work->predictions->lineup;
    if (!predictions_have_room(lineup, lineup->count + rows) || (each > 1 && lineup_crowd(lineup) != NULL)) return 0;
    size_t row = 0;
    while (row < rows) {
        if (votes[row * each].place == 0)
            predictions_add_cases(work->predictions, &votes[row * each], rows - row, each);
        if (!predictions_take_row(work, &votes[row * each], each)) break;
        row++;
        if (each == 1 && work->seated.count == 1) row += predictions_take_more(work, &votes[row], rows - row);
    }
    work->predictions->short_rows += row;
    return row;
}

static uint32_t predictions_recall(void *context, const struct prediction *row) {
    struct predictions_work *work = context;
    struct predictions *predictions = work->predictions;
    const struct dictionary_entry *entry = dictionary_find(&predictions->subjects, row->subject);
    if (entry == NULL || !predictions_find_seat(work, row->judge)) return 0;
    predictions->last = entry;
    const uint32_t *digest = predictions_find_guess(work, entry->value - 1);
    return digest != NULL ? *digest : 0;
}

const struct short_receiver predictions_receiver = {predictions_prepare, predictions_take_rows, predictions_recall,
                                                    SHORT_PIECE_BYTES};
