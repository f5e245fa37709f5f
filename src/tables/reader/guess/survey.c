/* Surveys (reader/guess/survey.h). */
#include "reader/guess/survey.h"

#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "codec/utf8.h"
#include "reader/evidence/vote.h"
#include "reader/field/amount.h"
#include "reader/field/score.h"
#include "reader/field/typed.h"
#include "reader/field/unit.h"
#include "reader/table/plain_line.h"
#include "text/scan.h"
#include "text/words.h"

enum { SURVEY_WORDS_MAX = 4 * HYPOTHESES_MAX, GUESSED_CELLS = 64 };

/* Looking. */

/* The count if it is new. Most rows have their columns in the same place. */
static uint32_t survey_find(const struct survey *survey, struct column column, uint32_t place) {
    if (place < survey->count && survey_is_same(survey->columns[place].column, column)) return place;
    for (uint32_t i = 0; i < survey->count; i++)
        if (survey_is_same(survey->columns[(place + i) % survey->count].column, column))
            return (place + i) % survey->count;
    return survey->count;
}

const struct survey_column *survey_column_of(const struct survey *survey, struct column column, uint32_t place) {
    static const struct survey_column empty;
    uint32_t at = survey_find(survey, column, place);
    return at < survey->count ? &survey->columns[at] : &empty;
}

struct column survey_keep_column(struct column column) {
    uint8_t *copy = malloc(column.name.bytes + 1);
    CHECK(copy != NULL);
    if (column.name.bytes > 0) memcpy(copy, column.name.data, column.name.bytes);
    return (struct column){slice_of(copy, column.name.bytes), column.number};
}

static struct survey_column *survey_enter(struct survey *survey, const struct evidence_row *row, uint32_t i) {
    const struct named_row *record = row->record;
    uint32_t at = survey_find(survey, record->columns[i], i);
    if (at == CSV_FIELDS_MAX) return NULL;
    if (at == survey->count)
        survey->columns[survey->count++] =
            (struct survey_column){.column = survey_keep_column(record->columns[i]),
                                   .name = survey_keep_column((struct column){record->names[i], 0}).name,
                                   .role = row->roles[i],
                                   .kind = heading_kind_of(record->names[i])};
    return &survey->columns[at];
}

static bool survey_is_number(struct slice value) {
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t unused;
    (void)unit_take_from_value(&value, slice_of_text(""));
    return amount_is_marker(value) || (amount_read(value, true, number) == STATUS_OK &&
                                       decimal_parse(slice_of_text(number), 0, &unused) != STATUS_NOT_A_NUMBER);
}

/* NaN if it is no number. */
static inline double survey_score_of(struct slice text) {
    double score;
    if (text.bytes == 0 || (int8_t)text.data[0] > '9') return (double)NAN;
    if (text.bytes == 1 && (int8_t)text.data[0] >= '0') return text.data[0] - '0';
    return score_read(text, true, &score) ? score : (double)NAN;
}

static inline void survey_add_score(struct survey_column *column, double score) {
    if (isnan(score)) return;
    column->fractions += isinf(score) || score != floor(score);
    column->negatives += score < 0;
    column->positives += score > 0;
    column->large += score > 1;
    column->sum += isinf(score) ? 0 : score;
    if (score > 0 && (column->above_zero <= 0 || score < column->above_zero)) column->above_zero = score;
    if (score < 1 && score > column->below_one) column->below_one = score;
    if (score < 100 && score > column->below_hundred) column->below_hundred = score;
}

static void survey_add_word(struct survey_column *column, struct slice word) {
    if (word.bytes == 0 || word.bytes > SUBJECT_BYTES_MAX) return;
    struct dictionary_entry *entry = (void *)(uintptr_t)dictionary_find(&column->words, word);
    if (entry == NULL &&
        (column->words.count == SURVEY_WORDS_MAX || !utf8_valid(word) || memchr(word.data, '\0', word.bytes) != NULL))
        return;
    if (entry == NULL) dictionary_enter(&column->words, &word, 1, &entry);
    entry->value++;
    column->counted++;
}

static bool survey_add_list(struct survey_column *column, struct slice value) {
    struct slice parts[HYPOTHESES_MAX];
    uint32_t count = value.data[0] == '[' || memchr(value.data, ';', value.bytes) != NULL
                         ? score_split(value, HYPOTHESES_MAX, parts)
                         : 0;
    if (count < 2 || count > HYPOTHESES_MAX || column->role == COLUMN_VOTE) return false;
    if (column->kind == HEADING_OTHER && !words_occur(column->name, "label*|class*")) return false;
    for (uint32_t i = 0; i < count; i++) {
        survey_add_score(column, survey_score_of(parts[i]));
        survey_add_word(column, parts[i]);
    }
    column->lists++;
    return true;
}

/* Until 0.8.0, a spreadsheet's errors other than "#N/A" were labels, and so a stored sample may have one as a class. */
static bool survey_abstains(const struct guide *guide, struct slice value) {
    return meaning_abstains(value) &&
           (value.data[0] != '#' || guide_release(guide) < RELEASE_0_8 || words_are(value, "#n/a"));
}

/* `value` is what the guide makes of that which is `written`, and `score` is the latter as a number. */
static void survey_add_cell(struct survey_column *column, const struct guide *guide, struct slice written,
                            double score, struct slice value) {
    uint64_t us;
    struct subject subject;
    const bool is_score = !isnan(score);
    if (value.bytes == 0 || ((value.data != written.data || !is_score) && survey_abstains(guide, value))) return;
    survey_add_score(column, score);
    column->scores += is_score;
    column->numbers +=
        (is_score && value.data == written.data) ||
        ((value.data[0] < 'A' || value.data[0] > 'z' || (value.data[0] | 0x20) == 'i') && survey_is_number(value));
    if (column->filled < GUESSED_CELLS && scan_has(value, ":") &&
        moment_in_style(value,
                        (struct moment_style){.midnight = guide_times(guide).midnight, .doubts_only_slashes = true},
                        &us) == STATUS_OK) {
        column->rises += column->times > 0 && us > column->last_us;
        column->falls += column->times++ > 0 && us < column->last_us;
        column->last_us = us;
    }
    column->indicators += column->filled++ < GUESSED_CELLS && typed_guess(value, &subject);
    if (is_score || !survey_add_list(column, value)) survey_add_word(column, value);
}

/* Under a wrong order, midnight is a leap of a month or a year. */
static void survey_add_time(struct survey *survey, const struct guide *guide, struct slice time) {
    const uint64_t leap_us = UINT64_C(12) * 3600 * 1000000;
    for (struct moment_style style = {.midnight = guide_times(guide).midnight};
         (unsigned)style.order < SURVEY_ORDERS && !meaning_is_blank(time); style.order++) {
        uint64_t us = 0, last_us = survey->orders[style.order].last_us;
        survey->orders[style.order].fails |= moment_in_style(time, style, &us) != STATUS_OK;
        survey->orders[style.order].leaps |= last_us > 0 && (us > last_us ? us - last_us : last_us - us) > leap_us;
        if (us > 0) survey->orders[style.order].last_us = us;
    }
}

/* A label's score is the one that names the same model, or else the only one. */
static void survey_find_partners(struct survey *survey) {
    struct slice models[CSV_FIELDS_MAX];
    uint32_t scores[CSV_FIELDS_MAX], count = 0, named = LAYOUT_NONE;
    for (uint32_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->columns[i];
        models[i] = heading_model_of(column->name);
        if (column->role == COLUMN_PROBABILITY || column->role == COLUMN_CONFIDENCE) named = i;
        if (column->kind == HEADING_SCORE && column->role == COLUMN_REMARK) scores[count++] = i;
    }
    if (named == LAYOUT_NONE && count == 1) named = scores[0];
    for (uint32_t i = 0; i < survey->count; i++) {
        uint32_t found = named;
        for (uint32_t s = 0; s < count && models[i].bytes > 0; s++)
            if (slice_equal(models[i], models[scores[s]])) found = scores[s];
        if (found != LAYOUT_NONE && survey->columns[i].kind != HEADING_SCORE)
            survey->columns[i].partner = &survey->columns[found];
    }
}

static void survey_add_pair(struct survey_column *column, struct slice label, double score) {
    const struct dictionary_entry *entry = NULL;
    if (label.bytes == 0 || isnan(score)) return;
    for (struct survey_range *range = column->beside; range < column->beside + column->words.count; range++) {
        entry = dictionary_next(&column->words, entry);
        if (!slice_equal(dictionary_text(entry), label)) continue;
        if (range->count == 0 || score < range->least) range->least = score;
        if (range->count++ == 0 || score > range->most) range->most = score;
        range->sum += score;
        range->below_half[0] += score < 0.5;
        range->below_half[1] += score < 50;
        range->above_half[0] += score > 0.5;
        range->above_half[1] += score > 50;
    }
}

static void survey_add_early(struct survey_column *column, uint32_t r, struct slice value, double score) {
    const int side = isnan(score) ? meaning_truth(value) : score > 0.5;
    if (r < SURVEY_FIRSTS && !isnan(score)) column->firsts[r] = score;
    if (side >= 0) column->sides[side][r / 64] |= UINT64_C(1) << r % 64;
}

void survey_add(struct survey *survey, const struct evidence_row *row, const struct guide *guide) {
    const struct named_row *record = row->record;
    char joined[2 * WORDS_BYTES_MAX];
    struct slice time = slice_of_text("");

    struct slice words[CSV_FIELDS_MAX]; /* both by the survey's columns */
    double scores[CSV_FIELDS_MAX];
    const uint32_t before = survey->count;
    for (uint32_t i = 0; i < before; i++) {
        words[i] = time;
        scores[i] = (double)NAN;
    }
    survey->rows++;
    survey->form = record->form;
    for (uint32_t i = 0; i < record->count; i++) {
        struct survey_column *column = survey_enter(survey, row, i);
        struct slice written = scan_trim(record->values[i]), value = vote_map(guide, record->columns[i], written);
        if (row->roles[i] == COLUMN_TIME) time = cell_join(COLUMN_TIME, time, value, joined, sizeof joined);
        if (column == NULL) continue;
        const double score = survey_score_of(written);
        if (survey->rows <= SURVEY_ROWS) survey_add_early(column, survey->rows - 1, written, score);
        if (row->roles[i] != COLUMN_TIME || value.bytes == 1 || scan_before(value, SCAN_DIGITS).bytes == value.bytes)
            survey_add_cell(column, guide, written, score, value);
        scores[column - survey->columns] = score;
        words[column - survey->columns] = value;
    }
    if (survey->count > before) survey_find_partners(survey);
    for (uint32_t i = 0; i < survey->count; i++) {
        struct survey_column *column = &survey->columns[i];
        if (column->partner != NULL && column->words.count <= 2)
            survey_add_pair(column, words[i], scores[column->partner - survey->columns]);
    }
    if (time.bytes > 0 && (row->terms.kind != EVIDENCE_VOTES || survey->rows <= SURVEY_ROWS))
        survey_add_time(survey, guide, time);
}

void survey_skim(const struct survey *survey, struct sheet *sheet) {
    struct slice fields[CSV_FIELDS_MAX];
    uint32_t labels[CSV_FIELDS_MAX], count = 0;
    bool is_ascii;
    for (uint32_t i = 0; i < survey->count && i < sheet->width; i++) {
        const struct survey_column *column = &survey->columns[i];
        if (column->role != COLUMN_SUBJECT && column->role != COLUMN_SOURCE && column->role != COLUMN_IGNORE &&
            column->kind != HEADING_JUDGE && column->fractions == 0)
            labels[count++] = i;
    }
    for (size_t bytes; (bytes = plain_line_split(sheet, sheet->csv.at, fields, &is_ascii)) > 0;
         sheet->csv.at += bytes, sheet->csv.line++)
        for (const uint32_t *i = labels; i < labels + count; i++)
            if (fields[*i].bytes > 0 && dictionary_find(&survey->columns[*i].words, fields[*i]) == NULL) return;
}

void survey_free(struct survey *survey) {
    for (uint32_t i = 0; i < survey->count; i++) {
        free((void *)(uintptr_t)survey->columns[i].column.name.data);
        free((void *)(uintptr_t)survey->columns[i].name.data);
        dictionary_free(&survey->columns[i].words);
    }
    memset(survey, 0, sizeof *survey);
}

/* Findings. */

void survey_settle_order(const struct survey *survey, struct moment_style *style) {
    uint32_t possible = 0, steady = 0;
    struct moment_style last_possible = *style, last_steady = *style;
    if (style->order != MOMENT_EITHER_FIRST || !survey->orders[MOMENT_EITHER_FIRST].fails) return;
    for (struct moment_style one = *style; (unsigned)++one.order < SURVEY_ORDERS;) {
        if (survey->orders[one.order].fails) continue;
        possible++;
        last_possible = one;
        if (survey->orders[one.order].leaps) continue;
        steady++;
        last_steady = one;
    }
    if (possible == 1 || steady == 1) *style = possible == 1 ? last_possible : last_steady;
}

/* Counters and places are numbers too, and how a sample was scored is no vote. */
static bool survey_is_free(const struct survey_column *column) {
    struct slice name = column->column.name;
    return column->filled > 0 && name.bytes > 0 && !words_occur(name, "id|idx|index") &&
           !words_are(
               name,
               "record|recno|no|nr|row|seq|sequence|unnamed 0|year|month|day|hour|minute|latitude|longitude|lat|lon|filter|metrics");
}

/* Small numbers are in all sorts of columns, so more of them must be votes. The other values are then refused by name. */
static bool survey_is_full(const struct survey_column *column, uint64_t votes) {
    return votes > 0 && 4 * votes >= (column->scores > 0 ? 3 : 2) * (uint64_t)column->filled;
}

enum survey_spelling survey_spelling_of(const struct survey_column *column, const json_t *hypotheses) {
    enum survey_spelling plainest = SPELLED_OTHERWISE;
    uint32_t votes = 0, affirmed = json_array_size(hypotheses) == 2 ? 0 : PLAIN_NO_VOTE;
    if (2 * column->lists > column->filled || !survey_is_full(column, column->counted) ||
        (column->kind == HEADING_OTHER && !survey_is_free(column)))
        return plainest;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;) {
        struct slice word = vote_whole(dictionary_text(entry));
        if (vote_find(hypotheses, word, affirmed) == PLAIN_NO_VOTE && !vote_abstains(hypotheses, word) &&
            !(scan_is(word, "-1") && vote_find(hypotheses, slice_of_text("1"), affirmed) != PLAIN_NO_VOTE))
            continue;
        bool is_truth = meaning_truth(word) >= 0 &&
                        (vote_find_name(hypotheses, word) == PLAIN_NO_VOTE || words_are(word, "true|false"));
        enum survey_spelling spelling = column->scores == column->filled || scan_only(word, SCAN_DIGITS "-")
                                            ? SPELLED_IN_DIGITS
                                        : is_truth ? SPELLED_AS_TRUTHS
                                                   : SPELLED_IN_WORDS;
        if (spelling > plainest) plainest = spelling;
        votes += entry->value;
    }
    return survey_is_full(column, votes) ? plainest : SPELLED_OTHERWISE;
}

bool survey_may_be_outcome(const struct survey_column *column) {
    return (column->filled >= SURVEY_TELLING_ROWS && column->words.count > 1) || column->kind == HEADING_PREDICTION ||
           column->kind == HEADING_LABEL ||
           words_occur(column->name, "status|state|result|outcome|grade|quality|health");
}

bool survey_has_flags(const struct survey_column *column) {
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        if (meaning_truth(dictionary_text(entry)) < 0) return false;
    return column->counted > 0;
}

double survey_agreement(const struct evidence_row *row, const uint32_t *columns, uint32_t count) {
    double differing = 0, expected = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t other = 0; other < i; other++) {
            const struct survey_column *a = row->surveyed[columns[i]], *b = row->surveyed[columns[other]];
            double n[4] = {0};
            for (uint32_t k = 0; k < 4; k++)
                for (uint32_t w = 0; w <= SURVEY_ROWS / 64; w++)
                    n[k] += __builtin_popcountll(a->sides[k / 2][w] & b->sides[k % 2][w]);
            differing += n[1] + n[2];
            expected +=
                ((n[0] + n[1]) * (n[1] + n[3]) + (n[2] + n[3]) * (n[0] + n[2])) / fmax(1, n[0] + n[1] + n[2] + n[3]);
        }
    }
    return expected > 0 ? 1 - differing / expected : 1;
}

bool survey_has_hypotheses(const struct survey_column *column, const json_t *hypotheses) {
    uint32_t votes = 0;
    bool is_plain = false;
    if (column->lists > 0 || !survey_is_full(column, column->counted)) return false;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;) {
        struct slice word = dictionary_text(entry);
        if (vote_find(hypotheses, word, PLAIN_NO_VOTE) == PLAIN_NO_VOTE) continue;
        votes += entry->value;
        is_plain |= !vote_may_be_of_a_run(hypotheses, word) && meaning_truth(word) < 0;
    }
    return is_plain && column->scores < column->filled && survey_is_full(column, votes);
}

uint32_t survey_owner_beside(const struct survey_column *labels, const json_t *hypotheses, uint32_t affirmed,
                             bool may_overlap) {
    const struct survey_range *ranges = labels->beside;
    if (json_array_size(hypotheses) != 2 || labels->words.count > 2 || ranges[0].count == 0 ||
        ranges[0].count + ranges[1].count < SURVEY_TELLING_ROWS || labels->partner->negatives > 0)
        return PLAIN_NO_VOTE;
    const struct dictionary_entry *word = dictionary_next(&labels->words, NULL),
                                  *second = dictionary_next(&labels->words, word);
    const uint32_t first = vote_find(hypotheses, dictionary_text(word), affirmed);
    if (first == PLAIN_NO_VOTE ||
        (second != NULL && vote_find(hypotheses, dictionary_text(second), affirmed) != 1 - first))
        return PLAIN_NO_VOTE;
    const bool is_first_high = ranges[0].sum * ranges[1].count > ranges[1].sum * ranges[0].count;
    const struct survey_range low = ranges[is_first_high], high = ranges[!is_first_high];
    const bool is_percent = labels->partner->large > 0;
    const double half = is_percent ? 50 : 0.5;
    const bool is_cut = high.count > 0 && low.most <= high.least && low.least < half;
    /* The averages alone would fit every other column of noise. */
    const bool is_near = low.sum < half * low.count && high.sum >= half * high.count &&
                         low.above_half[is_percent] <= low.count / 10 &&
                         high.below_half[is_percent] <= high.count / 10;
    if (!is_cut && !(may_overlap && is_near)) return PLAIN_NO_VOTE;
    return is_first_high ? first : 1 - first;
}

bool survey_shares_words(const struct survey_column *column, const json_t *words) {
    uint32_t shared = 0;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        shared += vote_find_name(words, dictionary_text(entry)) != PLAIN_NO_VOTE ? entry->value : 0;
    return survey_is_full(column, shared);
}

void survey_find_quantities(struct evidence_row *row) {
    if (row_has_amount(row)) return;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct survey_column *column = row->surveyed[i];
        if (row->roles[i] == COLUMN_REMARK && column->role == COLUMN_REMARK && survey_is_free(column) &&
            2 * column->numbers > column->filled)
            row_spread(row, i, COLUMN_VALUE);
    }
}

bool survey_holds_times(const struct survey_column *column) {
    return column->times > 0 && (column->times == column->filled || column->times == GUESSED_CELLS);
}

static bool survey_is_time(const struct survey_column *column) {
    return column->role == COLUMN_REMARK && survey_holds_times(column);
}

void survey_find_time(struct evidence_row *row) {
    for (uint32_t i = 0; i < row->record->count && row->has[COLUMN_VALUE] && !row->has[COLUMN_TIME]; i++) {
        if (row->roles[i] == COLUMN_REMARK && survey_is_time(row->surveyed[i]))
            row->has[row->roles[i] = COLUMN_TIME] = true;
    }
}

/* "1.0" may be a probability. */
static bool survey_has_mixed_labels(const struct survey_column *column, const json_t *hypotheses) {
    uint32_t common = 0;
    for (const struct dictionary_entry *entry = NULL; (entry = dictionary_next(&column->words, entry)) != NULL;)
        common += entry->value >= SURVEY_TELLING_ROWS && !scan_has(dictionary_text(entry), ".");
    return common > 1 && column->fractions == 0 && survey_spelling_of(column, hypotheses) != SPELLED_OTHERWISE;
}

bool survey_is_conclusive(const struct survey *survey, const json_t *hypotheses) {
    const struct survey_column *label = NULL, *number = NULL;
    bool has_truth = false;
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++) {
        has_truth |= column->role == COLUMN_TRUTH && survey_has_mixed_labels(column, hypotheses);
        if (column->kind == HEADING_JUDGE ||
            (column->role == COLUMN_SOURCE &&
             words_are(column->name, "judge|rater|reviewer|annotator|worker|grader|juror|model")))
            continue;
        if (column->role == COLUMN_SUBJECT || column->role == COLUMN_TRUTH || column->role == COLUMN_IGNORE ||
            (column->kind == HEADING_TRUTH && survey_has_mixed_labels(column, hypotheses)))
            continue;
        bool is_label =
            column->role == COLUMN_VOTE || column->kind == HEADING_PREDICTION || column->kind == HEADING_LABEL;
        bool is_number = column->kind == HEADING_SCORE ||
                         vote_find_class(hypotheses, NULL, heading_of_class(column->name).word) != PLAIN_NO_VOTE;
        if (label == NULL && is_label && survey_has_mixed_labels(column, hypotheses))
            label = column;
        else if (number == NULL && is_number && column->below_one > 0.5 &&
                 column->large + column->negatives + column->lists == 0)
            number = column;
        else
            return false;
    }
    return label != NULL || (number != NULL ? !survey_may_be_confidence(number) : has_truth);
}

bool survey_has_role(const struct survey *survey, enum column_role role) {
    for (uint32_t i = 0; i < survey->count; i++)
        if (survey->columns[i].role == role) return true;
    return false;
}

bool survey_has_ids(const struct survey *survey) {
    for (const struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++) {
        bool is_id =
            column->kind >= HEADING_ID || (column->role == COLUMN_SUBJECT && !words_are(column->name, "subject"));
        bool is_class = survey_has_shares(column) && heading_of_class(column->name).word.bytes > 0 &&
                        survey_has_role(survey, COLUMN_SUBJECT);
        if (is_id || is_class || column->kind == HEADING_PREDICTION || words_are(column->name, "label|labels"))
            return true;
    }
    return false;
}

bool survey_has_times(const struct survey *survey) {
    for (unsigned order = 0; order < SURVEY_ORDERS; order++)
        if (survey->orders[order].last_us > 0) return true;
    for (uint32_t i = 0; i < survey->count; i++)
        if (survey_is_time(&survey->columns[i])) return true;
    return false;
}

bool survey_has_numbers(const struct survey *survey, enum column_role role) {
    for (uint32_t i = 0; i < survey->count; i++) {
        const struct survey_column *column = &survey->columns[i];
        if (column->role == role && (role != COLUMN_REMARK || survey_is_free(column)) && column->numbers > 0 &&
            4 * column->numbers > column->filled)
            return true;
    }
    return false;
}

/* A commit or an id looks like a file's hash, so the word "vote" decides. */
bool survey_has_indicators(const struct survey *survey, const struct guide *guide) {
    bool has_indicators = false;
    for (uint32_t i = 0; i < survey->count && survey->form == NULL; i++) {
        const struct survey_column *column = &survey->columns[i];
        if (words_are(column->column.name, "vote|judge|annotator|worker id|predicted class|commit|entity id"))
            return false;
        if (words_are(column->name, "id") && !guide_assigns(guide, COLUMN_SUBJECT)) continue;
        has_indicators |= column->role != COLUMN_SOURCE && column->scores < column->filled && column->indicators > 0;
    }
    return has_indicators;
}
