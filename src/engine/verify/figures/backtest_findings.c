/* What a backtest comes to (figures/track_report.h): its counts by outcome, what it compares with, and a conclusion. */
#include "base/num.h"
#include "figures/track_report.h"

/* A group is worth founding if it finds so much of each outcome's cases, and no outcome has a larger share of wrong verdicts. */
#define BACKTEST_FOUND_LEAST 0.1
#define BACKTEST_WRONG_MOST  0.2

enum { BACKTEST_CELL_COLUMNS = 11, BACKTEST_LABEL_BYTES = 200, BACKTEST_RIVALS_MAX = 4 };

const char *const outcome_headings[OUTCOME_COLUMNS] = {"verdicts", "wrong", "cases", "found", "missed", "undecided"};

void outcome_counts_of(const struct track_record *record, uint32_t hypothesis, uint64_t ret_counts[OUTCOME_COLUMNS]) {
    const struct track_counts *of = &record->of[hypothesis];
    ret_counts[OUTCOME_VERDICTS] = of->right + of->mistaken + track_unchecked(of);
    ret_counts[OUTCOME_WRONG] = of->mistaken;
    ret_counts[OUTCOME_CASES] = of->answered;
    ret_counts[OUTCOME_FOUND] = of->right;
    ret_counts[OUTCOME_MISSED] = of->wrong;
    ret_counts[OUTCOME_UNDECIDED] = of->answered - of->right - of->wrong;
}

/* The comparison. */

struct backtest_rival {
    char label[BACKTEST_LABEL_BYTES];
    size_t label_bytes;
    double percent_found;
    uint64_t wrong;
};

static void backtest_name_rival(const struct backtest_score *score, const char *label, struct slice name,
                                struct backtest_rival *ret_rival) {
    struct prose prose = {writer_of(ret_rival->label, sizeof ret_rival->label), .is_plain = true};
    prose_put(&prose, "%s%.*s", label,
              PROSE_SLICE(name.bytes < BACKTEST_LABEL_BYTES / 2 ? name : slice_of_text("...")));
    ret_rival->label_bytes = prose.writer.bytes;
    ret_rival->percent_found = 100 * backtest_share_right(score);
    ret_rival->wrong = 0;
    for (uint32_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) ret_rival->wrong += score->wrong[h];
}

static size_t backtest_find_rivals(const struct credimus_backtest_record *record, const struct track_view *view,
                                   struct backtest_rival ret_rivals[BACKTEST_RIVALS_MAX]) {
    const struct backtest_comparison *comparison = &record->comparison;
    const struct backtest_score own = backtest_score_of(record);
    const struct slice none = slice_of_text("");
    size_t count = 0;
    if (!comparison->is_made) return 0;
    backtest_name_rival(&own, "this group", none, &ret_rivals[count++]);
    if (record->liars > 0)
        backtest_name_rival(&record->plain_sum, "the plain sum of its reports", none, &ret_rivals[count++]);
    backtest_name_rival(&comparison->single, "the best station, trusted: ", view->members[comparison->best_station],
                        &ret_rivals[count++]);
    backtest_name_rival(&comparison->trusted, "one trusted model with all readings", none, &ret_rivals[count++]);
    return count;
}

/* The conclusion. */

static double backtest_share(uint64_t part, uint64_t whole) { return whole > 0 ? (double)part / (double)whole : 0; }

static void backtest_put_conclusion(struct prose *prose, const struct credimus_backtest_record *record,
                                    const struct track_view *view) {
    double least = 2, most = -1;
    uint32_t rarest = 0, worst = 0;
    for (uint32_t h = 0; h < record->terms.hypotheses; h++) {
        const struct track_counts *of = &record->track.record.of[h];
        const double found = backtest_share(of->right, of->answered),
                     wrong = backtest_share(of->mistaken, of->right + of->mistaken);
        rarest = found < least ? h : rarest;
        least = found < least ? found : least;
        worst = wrong > most ? h : worst;
        most = wrong > most ? wrong : most;
    }
    if (least < BACKTEST_FOUND_LEAST)
        prose_put(
            prose,
            "On this history, a group is not worth founding for `%.*s`: it would find %.1f %% of those cases.\n",
            PROSE_SLICE(view->hypotheses[rarest]), 100 * least);
    else if (most > BACKTEST_WRONG_MOST)
        prose_put(
            prose,
            "On this history, a group is worth founding only if you can bear that %.1f %% of its checked verdicts for `%.*s` are wrong.\n",
            100 * most, PROSE_SLICE(view->hypotheses[worst]));
    else
        prose_put(
            prose,
            "On this history, a group is worth founding: it would find %.1f %% or more of the cases of each outcome, and at most %.1f %% of the checked verdicts for one would be wrong.\n",
            100 * least, 100 * most);
}

void backtest_put_findings(struct prose *prose, const struct credimus_backtest_record *record,
                           const struct track_view *view) {
    struct backtest_rival rivals[BACKTEST_RIVALS_MAX];
    const size_t count = backtest_find_rivals(record, view, rivals);
    for (size_t i = 0; i < count; i++)
        prose_put(prose, "%s%.*s, %.1f %% and %ju%s",
                  i == 0 ? "Cases found, as a mean over the outcomes, and wrong verdicts: " : "",
                  (int)rivals[i].label_bytes, rivals[i].label, rivals[i].percent_found, rivals[i].wrong,
                  i + 1 < count ? "; " : ".\n");
    backtest_put_conclusion(prose, record, view);
}

/* Tables. */

static size_t backtest_columns_of(struct slice text) {
    size_t columns = 0;
    for (size_t i = 0; i < text.bytes; i++) columns += (text.data[i] & 0xc0) != 0x80;
    return columns;
}

static void backtest_put_blanks(struct prose *prose, size_t used, size_t columns) {
    for (; used < columns; used++) writer_put_u8(&prose->writer, ' ');
}

static void backtest_put_label(struct prose *prose, struct slice label, size_t columns) {
    prose_put(prose, "%.*s", PROSE_SLICE(label));
    backtest_put_blanks(prose, backtest_columns_of(label), columns);
}

/* Moves what was written since `begin` to the right of a cell. */
static void backtest_align(struct prose *prose, size_t begin) {
    struct writer *writer = &prose->writer;
    const size_t bytes = writer->bytes - begin;
    backtest_put_blanks(prose, bytes, num_max_u64(BACKTEST_CELL_COLUMNS, bytes + 2));
    if (writer->overflowed) return;
    memmove(writer->data + writer->bytes - bytes, writer->data + begin, bytes);
    memset(writer->data + begin, ' ', writer->bytes - begin - bytes);
}

#define BACKTEST_PUT_CELL(prose, ...)                                                                                \
    do {                                                                                                             \
        const size_t begin = (prose)->writer.bytes;                                                                  \
        prose_put(prose, __VA_ARGS__);                                                                               \
        backtest_align(prose, begin);                                                                                \
    } while (0)

static void backtest_put_outcomes(struct prose *prose, const struct track_view *view) {
    const struct track_record *record = &view->track->record;
    size_t columns = strlen("outcome");
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        columns = num_max_u64(columns, backtest_columns_of(view->hypotheses[h]));
    prose_put(prose, "\n");
    backtest_put_label(prose, slice_of_text("outcome"), columns);
    for (size_t i = 0; i < OUTCOME_COLUMNS; i++) BACKTEST_PUT_CELL(prose, "%s", outcome_headings[i]);
    for (uint32_t h = 0; h < record->hypotheses_count; h++) {
        uint64_t counts[OUTCOME_COLUMNS];
        outcome_counts_of(record, h, counts);
        prose_put(prose, "\n");
        backtest_put_label(prose, view->hypotheses[h], columns);
        for (size_t i = 0; i < OUTCOME_COLUMNS; i++) BACKTEST_PUT_CELL(prose, "%ju", counts[i]);
    }
    prose_put(prose, "\n\n");
}

void backtest_put_tables(struct prose *prose, const struct credimus_backtest_record *record,
                         const struct track_view *view) {
    struct backtest_rival rivals[BACKTEST_RIVALS_MAX];
    const size_t count = backtest_find_rivals(record, view, rivals);
    size_t columns = 0;
    backtest_put_outcomes(prose, view);
    for (size_t i = 0; i < count; i++)
        columns = num_max_u64(columns, backtest_columns_of(slice_of(rivals[i].label, rivals[i].label_bytes)));
    for (size_t i = 0; i < count; i++) {
        if (i == 0) {
            backtest_put_blanks(prose, 0, columns);
            prose_put(prose, " mean found      wrong\n");
        }
        backtest_put_label(prose, slice_of(rivals[i].label, rivals[i].label_bytes), columns);
        BACKTEST_PUT_CELL(prose, "%.1f %%", rivals[i].percent_found);
        BACKTEST_PUT_CELL(prose, "%ju", rivals[i].wrong);
        prose_put(prose, i + 1 < count ? "\n" : "\n\n");
    }
    backtest_put_conclusion(prose, record, view);
}
