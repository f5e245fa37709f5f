/* Rows of evidence (import/evidence_row.h). */
#include "import/evidence_row.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "client/submission.h"
#include "codec/rfc3339.h"
#include "codec/utf8.h"
#include "exchange/amount.h"
#include "exchange/plain.h"
#include "exchange/scan.h"
#include "exchange/words.h"
#include "import/vote.h"

/* Roles. */

/* In this order. Those that are `last` are looked for only in a row that has no amount so far. */
static const struct {
    const char *names;
    enum column_role role;
    bool is_last;
} row_names[] = {
    {"question", COLUMN_QUESTION, false},
    {"observation", COLUMN_OBSERVATION, false},
    {"llr", COLUMN_LLR, false},
    {"loglik", COLUMN_LOGLIK, false},
    {"probability", COLUMN_PROBABILITY, false},
    {"vote|verdict", COLUMN_VOTE, false},
    {"value|reading|measurement", COLUMN_VALUE, true},
    {"decision|judgement|judgment", COLUMN_VOTE, true},
    {"content", COLUMN_CONTENT, false},
    {"content base64", COLUMN_CONTENT_BASE64, false},
    {"observed at|timestamp|datetime|time|date", COLUMN_TIME, false},
    {"sensor|station|device|judge|rater|reviewer|agent|member|model|source", COLUMN_SOURCE, false},
    {"confidence", COLUMN_CONFIDENCE, false},
    {"unit|units", COLUMN_UNIT, false},
};
enum { ROW_NAMES = sizeof row_names / sizeof row_names[0] };

bool row_knows(const struct guide *guide, struct slice name) {
    enum column_role role;
    for (size_t i = 0; i < ROW_NAMES; i++)
        if (words_are(name, row_names[i].names)) return true;
    return !scan_only(name, SCAN_DIGITS) && guide_role(guide, (struct column){name, 0}, &role);
}

static bool row_wants(const struct evidence_row *row, size_t entry) {
    enum column_role role = row_names[entry].role;
    if (row->has[role] || (row_names[entry].is_last && row_has_amount(row))) return false;
    if (role == COLUMN_CONFIDENCE) return row->has[COLUMN_VOTE];
    return role != COLUMN_UNIT || row->has[COLUMN_VALUE];
}

/* The earlier name wins, except that "date" and "time" belong together. */
static enum status row_find_named(struct evidence_row *row, size_t entry, const bool *is_given,
                                  struct blame *ret_blame) {
    const struct named_row *record = row->record;
    int best_rank = -1;
    uint32_t best = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        struct slice name = record->names[i];
        int rank = is_given[i] ? -1 : words_rank(name, row_names[entry].names);
        if (rank >= 0 && rank == best_rank)
            return blame_line(ret_blame, record->line, STATUS_BAD_VALUE, "column \"%.*s\" appears twice",
                              (int)name.bytes, (const char *)name.data);
        if (rank < 0 || (best_rank >= 0 && rank > best_rank)) continue;
        best_rank = rank;
        best = i;
    }
    if (best_rank < 0) return STATUS_OK;
    row->has[row->roles[best] = row_names[entry].role] = true;
    for (uint32_t i = 0; i < record->count && words_are(record->names[best], "time"); i++)
        if (!is_given[i] && words_are(record->names[i], "date")) row->roles[i] = COLUMN_TIME;
    return STATUS_OK;
}

enum status row_find_roles(struct evidence_row *row, const struct guide *guide, struct blame *ret_blame) {
    const struct named_row *record = row->record;
    bool is_given[CSV_FIELDS_MAX];
    memset(row->has, 0, sizeof row->has);
    for (uint32_t i = 0; i < record->count; i++) {
        row->roles[i] = COLUMN_REMARK;
        is_given[i] = guide_role(guide, record->columns[i], &row->roles[i]);
        row->has[row->roles[i]] |= is_given[i];
    }
    for (size_t entry = 0; entry < ROW_NAMES; entry++)
        if (row_wants(row, entry)) TRY(row_find_named(row, entry, is_given, ret_blame));
    for (uint32_t i = 0; i < record->count; i++)
        if (!is_given[i] && row->roles[i] == COLUMN_REMARK)
            row->has[row->roles[i] = meaning_role_in_log(record->names[i])] = true;
    return STATUS_OK;
}

/* One row. */

struct row_work {
    const struct evidence_row *row;
    struct upload_reading *reading;
    struct blame *blame;
    json_t *tell;
    struct meaning meaning;
    char joined[2 * OBSERVATION_BYTES_MAX];
};

static struct meaning_reader row_meanings(const struct row_work *work) {
    return (struct meaning_reader){work->reading->guide, work->reading->now_us, &work->reading->omitted};
}

/* After the guide's mapping, and valid until the next call. */
static struct cell row_cell(struct row_work *work, enum column_role role) {
    const struct named_row *record = work->row->record;
    struct cell cell = {.role = role, .line = record->line, .value = slice_of_text("")};
    for (uint32_t i = 0; work->row->has[role] && i < record->count; i++) {
        if (work->row->roles[i] != role) continue;
        struct slice value = record->values[i];
        if (role < COLUMN_CONTENT) value = guide_map(work->reading->guide, record->columns[i], scan_trim(value));
        if (cell.value.bytes == 0) cell.column = record->columns[i];
        cell.value = cell_join(role, cell.value, value, work->joined, sizeof work->joined);
    }
    return cell;
}

/* NULL if it can't be fetched. */
static const json_t *row_question(const struct row_work *work) {
    const char *question = json_string_value(json_object_get(work->tell, "question"));
    return question != NULL && work->reading->belief != NULL ? work->reading->belief(work->reading->context, question)
                                                             : NULL;
}

static enum status row_check_texts(const struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        if (cell.role < COLUMN_QUESTION && cell.role != COLUMN_OBSERVATION && cell.role != COLUMN_TIME) continue;
        if (!utf8_valid(cell.value))
            return advice_refuse(work->blame, &cell, STATUS_BAD_FORMAT, "is not UTF-8: save the file as UTF-8");
        if (cell.role != COLUMN_CONTENT && plain_has_controls(cell.value))
            return advice_refuse(work->blame, &cell, STATUS_BAD_FORMAT, "contains control characters");
    }
    return STATUS_OK;
}

/* Names that look the same are the same (exchange/plain.h). */
static void row_set_name(struct row_work *work, enum column_role role) {
    size_t bytes;
    struct slice text = row_cell(work, role).value;
    if (text.bytes == 0) return;
    char *plain = plain_text(text, &bytes);
    evidence_set_text(work->tell, column_role_name(role), plain);
    free(plain);
}

/* Numbers. */

static enum status row_spell(const struct row_work *work, const struct cell *cell, struct slice text,
                             char ret_number[AMOUNT_BYTES_MAX + 1]) {
    enum status status = amount_read(text, work->row->has_decimal_comma, ret_number);
    if (status == STATUS_OK) return status;
    return advice_refuse(work->blame, cell, status,
                         status == STATUS_BAD_VALUE ? "is ambiguous (decimal or thousands comma): use a decimal point"
                                                    : "is not a valid number");
}

/* Whether it is a number. Beyond the range or the scale, only its sign and rough size are kept. */
static bool row_parse(const char *number, int64_t *ret_value) {
    enum status status = decimal_parse(slice_of_text(number), VOTE_SCALE, ret_value);
    if (status == STATUS_OK || status == STATUS_NOT_A_NUMBER) return status == STATUS_OK;
    double value = strtod(number, NULL);
    *ret_value = value > 9 ? INT64_MAX : value < -9 ? -INT64_MAX : (int64_t)(value * (double)VOTE_ONE) | 1;
    return true;
}

/* The cell has a number unless `ret_number` is empty. */
static enum status row_take_number(struct row_work *work, enum column_role role,
                                   char ret_number[AMOUNT_BYTES_MAX + 1]) {
    struct cell cell = row_cell(work, role);
    ret_number[0] = '\0';
    if (role == COLUMN_PROBABILITY && words_are(cell.value, "true|false"))
        cell.value = slice_of_text(meaning_truth(cell.value) == 1 ? "1" : "0");
    return meaning_abstains(cell.value) ? STATUS_OK : row_spell(work, &cell, cell.value, ret_number);
}

static enum status row_set_number(struct row_work *work, enum column_role role) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(row_take_number(work, role, number));
    if (number[0] != '\0') evidence_set_text(work->tell, column_role_name(role), number);
    return STATUS_OK;
}

static enum status row_set_loglik(struct row_work *work) {
    struct cell cell = row_cell(work, COLUMN_LOGLIK);
    if (meaning_abstains(cell.value)) return STATUS_OK;
    json_t *list = json_array();
    MUST(json_object_set_new(work->tell, "loglik", list));
    struct slice rest = cell.value;
    for (bool has_more = true; has_more;) {
        char number[AMOUNT_BYTES_MAX + 1];
        has_more = scan_has(rest, ";") || scan_has(rest, "|");
        TRY(row_spell(work, &cell, scan_until(&rest, ";|"), number));
        json_t *value = json_string(number);
        MUST(json_array_append_new(list, value != NULL ? value : json_string("")));
    }
    return STATUS_OK;
}

/* A certain vote would be a proof, so it counts as right with a given probability. */
static void row_set_certain(struct row_work *work, uint32_t hypotheses, uint32_t hypothesis) {
    int64_t right = 0;
    MUST(decimal_parse(slice_of_text(work->reading->certain), VOTE_SCALE, &right));
    work->reading->votes++;
    vote_weigh(hypotheses, hypothesis, right, work->tell);
}

static void row_set_probability(struct row_work *work, const char *number) {
    int64_t value = -1;
    if (row_parse(number, &value) && (value == 0 || value == VOTE_ONE))
        row_set_certain(work, 2, value == 0);
    else if (number[0] != '\0')
        evidence_set_text(work->tell, "probability", number);
}

/* The hypothesis that a tell is for; UINT32_MAX if there is no single one. */
static uint32_t row_favoured(const json_t *tell) {
    const json_t *list = json_object_get(tell, "loglik");
    const char *llr = json_string_value(json_object_get(tell, "llr"));
    const char *single = llr != NULL ? llr : json_string_value(json_object_get(tell, "probability"));
    double most = single == NULL ? 0 : strtod(single, NULL) - (llr != NULL ? 0 : 0.5);
    uint32_t favoured = most > 0 ? 0 : most < 0 ? 1 : UINT32_MAX;
    for (uint32_t h = 0; h < json_array_size(list); h++) {
        double value = strtod(json_string_value(json_array_get(list, h)), NULL);
        if (h == 0 || value >= most) favoured = h == 0 || value > most ? h : UINT32_MAX;
        if (h == 0 || value > most) most = value;
    }
    return favoured;
}

/* Votes. */

static enum status row_contradict(struct row_work *work, enum column_role role) {
    struct cell cell = row_cell(work, role);
    return advice_remedy(work->blame, &cell,
                         advice_refuse(work->blame, &cell, STATUS_CONFLICT, "contradicts the vote beside it"), NULL);
}

/* Beside a vote, a number says how sure the judge is of it. A confidence may be in percent. */
static enum status row_weigh_vote(struct row_work *work, const json_t *hypotheses, uint32_t hypothesis) {
    char number[AMOUNT_BYTES_MAX + 1];
    uint32_t count = (uint32_t)num_max_u64(json_array_size(hypotheses), 2);
    enum column_role role =
        meaning_abstains(row_cell(work, COLUMN_PROBABILITY).value) ? COLUMN_CONFIDENCE : COLUMN_PROBABILITY;
    int64_t right = VOTE_ONE;
    TRY(row_take_number(work, role, number));
    bool is_number = number[0] == '\0' || row_parse(number, &right);
    if (is_number && right > VOTE_ONE && role == COLUMN_CONFIDENCE)
        is_number = decimal_parse(slice_of_text(number), VOTE_SCALE - 2, &right) == STATUS_OK;
    if (!is_number || right < 0 || right > VOTE_ONE) {
        struct cell cell = row_cell(work, role);
        return advice_remedy(work->blame, &cell,
                             advice_refuse(work->blame, &cell, STATUS_BAD_VALUE, "is not a probability"),
                             "0.8|any other probability");
    }
    if (right < VOTE_ONE / count) {
        if (count > 2 || role == COLUMN_CONFIDENCE || !vote_is_objection(hypotheses, hypothesis))
            return row_contradict(work, role);
        right = VOTE_ONE - right;
    }
    if (right == VOTE_ONE)
        row_set_certain(work, count, hypothesis);
    else
        vote_weigh(count, hypothesis, right, work->tell);
    return STATUS_OK;
}

static void row_abstain(struct row_work *work, struct slice cause) {
    meaning_omit(&work->meaning, row_meanings(work), OMISSION_SILENT, cause);
}

/* A name of a hypothesis is a vote, even "unknown". So is "failed" if failing is one of them. */
static enum status row_set_vote(struct row_work *work, struct cell cell) {
    char number[AMOUNT_BYTES_MAX + 1];
    int64_t value = 0;
    uint32_t hypothesis;
    const json_t *hypotheses = json_object_get(row_question(work), "hypotheses");
    bool has_ratio = json_object_get(work->tell, "llr") != NULL || json_object_get(work->tell, "loglik") != NULL;
    bool is_number =
        amount_read(cell.value, work->row->has_decimal_comma, number) == STATUS_OK && row_parse(number, &value);
    struct cell plain = cell;
    if (is_number && (value == 0 || value == VOTE_ONE)) plain.value = slice_of_text(value == 0 ? "0" : "1");
    enum status status = vote_find(hypotheses, &plain, &hypothesis, work->blame);
    if (status != STATUS_OK && is_number && value > 0 && value < VOTE_ONE) {
        if (has_ratio) return STATUS_OK;
        char given[AMOUNT_BYTES_MAX + 1];
        TRY(row_take_number(work, COLUMN_PROBABILITY, given));
        row_set_probability(work, given[0] != '\0' ? given : number);
        return STATUS_OK;
    }
    struct slice rest = guide_map_rest(work->reading->guide, cell.column);
    if (status != STATUS_OK && !meaning_abstains(cell.value) && rest.bytes > 0) {
        plain.value = rest;
        status = vote_find(hypotheses, &plain, &hypothesis, work->blame);
    }
    if (status != STATUS_OK && meaning_abstains(plain.value)) {
        row_abstain(work, cell.value);
        return STATUS_OK;
    }
    if (status == STATUS_MISSING && has_ratio) return STATUS_OK;
    TRY(status);
    if (!has_ratio) return row_weigh_vote(work, hypotheses, hypothesis);
    uint32_t favoured = row_favoured(work->tell);
    if (favoured == hypothesis || favoured == UINT32_MAX) return STATUS_OK;
    return row_contradict(work, json_object_get(work->tell, "llr") != NULL ? COLUMN_LLR : COLUMN_LOGLIK);
}

static enum status row_set_amounts(struct row_work *work) {
    char number[AMOUNT_BYTES_MAX + 1];
    TRY(row_set_number(work, COLUMN_LLR));
    TRY(row_set_loglik(work));
    TRY(row_set_number(work, COLUMN_VALUE));
    struct cell vote = row_cell(work, COLUMN_VOTE);
    if (vote.value.bytes > 0) return row_set_vote(work, vote);
    TRY(row_take_number(work, COLUMN_PROBABILITY, number));
    row_set_probability(work, number);
    return STATUS_OK;
}

/* Whose, of when, and in what. */

/* A small number under a name such as "time" is a duration. Without an observation, the time names it. */
static enum status row_set_time(struct row_work *work) {
    uint64_t us;
    struct cell cell = row_cell(work, COLUMN_TIME);
    bool is_guessed =
        !words_are(cell.column.name, "observed at") && !guide_assigns(work->reading->guide, COLUMN_TIME);
    if (meaning_is_blank(cell.value) || (is_guessed && scan_only(cell.value, SCAN_DIGITS ".") &&
                                         scan_before(cell.value, ".").bytes < strlen("46097")))
        return STATUS_OK;
    TRY(advice_take_time(work->reading->guide, &cell, &us, work->blame));
    MUST(json_object_set_new(work->tell, "observed_at", json_integer((json_int_t)us)));
    if (work->row->has[COLUMN_OBSERVATION]) return STATUS_OK;
    char name[RFC3339_BYTES];
    evidence_set_text(work->tell, "observation",
                      rfc3339_put(us, us % 1000000 > 0 ? RFC3339_MICROS : RFC3339_SECONDS, name));
    return STATUS_OK;
}

/* All rows become one member's. So two judges can't share an observation, nor two sensors a question about a number. */
static enum status row_check_source(struct row_work *work) {
    struct cell cell = row_cell(work, COLUMN_SOURCE);
    bool is_reading = json_object_get(work->tell, "value") != NULL;
    if (cell.value.bytes == 0) return STATUS_OK;
    json_t *names = json_pack("[O?O?]", json_object_get(work->tell, "question"),
                              is_reading ? NULL : json_object_get(work->tell, "observation"));
    char *key = json_dumps(names, JSON_COMPACT);
    CHECK(key != NULL);
    const json_t *first = json_object_get(work->reading->sources, key);
    if (first == NULL)
        MUST(json_object_set_new(work->reading->sources, key,
                                 json_stringn_nocheck((const char *)cell.value.data, cell.value.bytes)));
    free(key);
    json_decref(names);
    struct slice other = first != NULL ? slice_of(json_string_value(first), json_string_length(first)) : cell.value;
    if (slice_equal(other, cell.value)) return STATUS_OK;
    (void)advice_refuse(
        work->blame, &cell, STATUS_CONFLICT,
        is_reading ? "is a second source of readings, which would all count as this member's; choose one, as with "
                   : "is a second source for one observation; choose one, as with ");
    advice_only(work->blame, cell.column, other);
    if (is_reading || !work->row->has[COLUMN_OBSERVATION])
        return advice_remedy(work->blame, &cell, STATUS_CONFLICT, NULL);
    advice_add(work->blame, ", or count each with ");
    advice_column(work->blame, COLUMN_OBSERVATION, row_cell(work, COLUMN_OBSERVATION).column);
    advice_add(work->blame, " ");
    advice_column(work->blame, COLUMN_OBSERVATION, cell.column);
    return STATUS_CONFLICT;
}

/* "status: failed" beside the vote "fail" is that vote once more, and not a judge that broke down. */
static enum status row_take_meaning(struct row_work *work) {
    const struct named_row *record = work->row->record;
    for (uint32_t i = 0; i < record->count; i++) {
        struct cell cell = {record->columns[i], work->row->roles[i], record->line, record->values[i]};
        if (cell.role == COLUMN_REMARK || cell.role == COLUMN_CONTENT) {
            work->meaning.marking = marking_stricter(
                work->meaning.marking, marking_of_protocols(meaning_markings(row_meanings(work)), cell.value));
        } else if (cell.role != COLUMN_STATUS || !words_are(cell.value, "failed|failure") ||
                   !words_are(row_cell(work, COLUMN_VOTE).value, "fail*|reject*") ||
                   !vote_can_fail(json_object_get(row_question(work), "hypotheses"))) {
            TRY(meaning_add(&work->meaning, row_meanings(work), &cell, work->blame));
        }
    }
    return STATUS_OK;
}

static enum status row_fill(struct row_work *work) {
    TRY(row_check_texts(work));
    evidence_set_text(work->tell, "question", work->reading->question);
    row_set_name(work, COLUMN_QUESTION);
    row_set_name(work, COLUMN_OBSERVATION);
    TRY(row_take_meaning(work));
    if (work->meaning.is_withdrawn) row_abstain(work, slice_of_text("withdrawn"));
    if (work->meaning.omission != OMISSION_NONE || work->meaning.marking > work->reading->widest) return STATUS_OK;
    size_t names = json_object_size(work->tell);
    TRY(row_set_amounts(work));
    if (json_object_size(work->tell) == names && row_has_amount(work->row)) row_abstain(work, slice_of(NULL, 0));
    if (work->meaning.omission != OMISSION_NONE) return STATUS_OK;
    TRY(row_set_time(work));
    row_set_name(work, COLUMN_UNIT);
    TRY(row_check_source(work));
    for (enum column_role role = COLUMN_CONTENT; role <= COLUMN_CONTENT_BASE64; role++) {
        struct slice content = row_cell(work, role).value;
        json_t *text = content.bytes > 0 ? json_stringn((const char *)content.data, content.bytes) : NULL;
        if (text != NULL) MUST(json_object_set_new(work->tell, column_role_name(role), text));
    }
    return STATUS_OK;
}

enum status row_put(const struct evidence_row *row, struct upload_reading *reading, struct upload *upload,
                    struct blame *ret_blame) {
    const struct named_row *record = row->record;
    reading->notes.rows++;
    if (!guide_chooses(reading->guide, record->columns, record->values, record->count)) {
        reading->omitted.counts[OMISSION_UNCHOSEN]++;
        return STATUS_OK;
    }
    struct row_work work = {.row = row,
                            .reading = reading,
                            .blame = ret_blame,
                            .tell = json_object(),
                            .meaning.marking = reading->marking};
    enum status status = row_fill(&work);
    if (status == STATUS_OK && work.meaning.marking > reading->widest) {
        reading->kept_back[work.meaning.marking]++;
    } else if (status == STATUS_OK && work.meaning.omission != OMISSION_NONE) {
        reading->omitted.counts[work.meaning.omission]++;
    } else if (status == STATUS_OK) {
        uint32_t favoured = row_favoured(work.tell);
        reading->sides[favoured == 0 ? UPLOAD_FOR : favoured == UINT32_MAX ? UPLOAD_NEITHER : UPLOAD_AGAINST]++;
        upload_add(upload, work.tell, record->line);
    }
    json_decref(work.tell);
    return status;
}
