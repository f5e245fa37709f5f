#include "wire/terms.h"

#include "wire/field.h"

enum { TERMS_FIELDS = 9, TOPIC_TERMS_FIELDS = 5, JURY_TERMS_FIELDS = 2, SERIES_TERMS_FIELDS = 4 };
enum { TERMS_ODDS_FIELDS = TERMS_FIELDS + 2, LIST_TERMS_FIELDS = 3, JURY_TIMING_FIELDS = 2 };

_Static_assert(JURY_STRENGTHS_BYTES_MAX + 16 + 11 * JURY_HYPOTHESES_MAX <=
                   (HYPOTHESES_MAX - JURY_HYPOTHESES_MAX) * (HYPOTHESIS_BYTES_MAX + 2 + 9),
               "a jury's terms are no longer than a list's");
_Static_assert(TRACK_CHECKERS_BYTES_MAX + TRACK_STATIONS_BYTES_MAX + TRACK_TERMS_NUMBERS_BYTES_MAX <=
                   (HYPOTHESES_MAX - TRACK_HYPOTHESES_MAX) * (HYPOTHESIS_BYTES_MAX + 2),
               "nor are those of a topic of questions");

const char *const marking_names[MARKINGS + 1] = {"green", "amber", "amber+strict", "red", NULL};

enum marking marking_named(const char *name, enum marking otherwise) {
    for (enum marking marking = MARKING_GREEN; name != NULL && marking <= MARKING_RED; marking++)
        if (slice_equal(slice_of_text(name), slice_of_text(marking_names[marking]))) return marking;
    return otherwise;
}

static bool terms_amount_valid(int64_t amount, int64_t least) {
    return amount >= least && amount <= PARAMETER_LIMIT_QUANTA;
}

static bool terms_lack_pooling(const struct terms *terms) {
    return terms->cap == 0 && terms->rho_thousandths == 0 && terms->min_margin == 0 && terms->min_support == 0 &&
           terms->accuracy.verdicts == 0 && !terms->is_first_pool;
}

static bool terms_suit_trimming(const struct terms *terms) {
    return terms_lack_pooling(terms) && terms->window_us == 0;
}

static bool terms_suit_odds(const struct terms *terms, uint32_t hypotheses_count) {
    for (uint32_t i = 0; i < hypotheses_count; i++)
        if (terms->prior[i] != 0) return false;
    return terms_lack_pooling(terms) && terms->decide_at == 0 && terms->min_contributors == 0 &&
           terms->deadline_us == 0 && terms->one_in >= ONE_IN_MIN && terms->one_in <= ONE_IN_MAX;
}

enum status terms_valid(const struct terms *terms, enum question_mode mode, uint32_t hypotheses_count) {
    if (mode == MODE_TRACKED)
        return terms_suit_odds(terms, hypotheses_count) && !terms->is_by_class ? STATUS_OK : STATUS_BAD_VALUE;
    if (terms->one_in > 0 || terms->is_by_class)
        return mode == MODE_PANEL && terms_suit_odds(terms, hypotheses_count) ? STATUS_OK : STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < hypotheses_count; i++)
        if (!terms_amount_valid(terms->prior[i], -PARAMETER_LIMIT_QUANTA)) return STATUS_BAD_VALUE;
    if (mode_is_trimmed(mode) ? !terms_suit_trimming(terms) : !terms_amount_valid(terms->cap, 1))
        return STATUS_BAD_VALUE;
    if (!terms_amount_valid(terms->decide_at, 1)) return STATUS_BAD_VALUE;
    if (terms->min_margin > MEMBERS_MAX || terms->min_support > MEMBERS_MAX) return STATUS_BAD_VALUE;
    if (terms->accuracy.verdicts > ACCURACY_VERDICTS_MAX || terms->accuracy.right > terms->accuracy.verdicts)
        return STATUS_BAD_VALUE;
    return terms->rho_thousandths <= 1000 && terms->min_contributors <= MEMBERS_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

static void terms_put_counts(struct writer *writer, struct measured_accuracy record) {
    cbor_put_array(writer, 2);
    cbor_put_uint(writer, record.verdicts);
    cbor_put_uint(writer, record.right);
}

void terms_put(struct writer *writer, const struct terms *terms, uint32_t hypotheses_count) {
    bool has_last = terms->accuracy.verdicts > 0 || terms->is_first_pool;
    cbor_put_array(writer, terms->one_in > 0 ? TERMS_ODDS_FIELDS : has_last ? TERMS_FIELDS + 1 : TERMS_FIELDS);
    cbor_put_array(writer, hypotheses_count);
    for (uint32_t i = 0; i < hypotheses_count; i++) cbor_put_int(writer, terms->prior[i]);
    cbor_put_int(writer, terms->cap);
    cbor_put_uint(writer, terms->rho_thousandths);
    cbor_put_int(writer, terms->decide_at);
    cbor_put_uint(writer, terms->min_margin);
    cbor_put_uint(writer, terms->min_support);
    cbor_put_uint(writer, terms->min_contributors);
    cbor_put_uint(writer, terms->window_us);
    cbor_put_uint(writer, terms->deadline_us);
    if (terms->is_first_pool) cbor_put_uint(writer, 1);
    if (!terms->is_first_pool && terms->accuracy.verdicts > 0) terms_put_counts(writer, terms->accuracy);
    if (terms->one_in == 0) return;
    cbor_put_uint(writer, terms->one_in);
    cbor_put_uint(writer, terms->is_by_class);
}

static enum status terms_take_counts(struct reader *reader, struct measured_accuracy *ret_record) {
    TRY(cbor_take_array_exactly(reader, 2));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_record->verdicts));
    return field_take_u32(reader, UINT32_MAX, &ret_record->right);
}

static enum status terms_take_measured_accuracy(struct reader *reader, struct measured_accuracy *ret_record) {
    TRY(terms_take_counts(reader, ret_record));
    return ret_record->verdicts > 0 ? STATUS_OK : STATUS_NOT_CANONICAL;
}

static enum status terms_take_last(struct reader *reader, struct terms *ret_terms) {
    uint64_t mark;
    if (cbor_next_is_array(reader)) return terms_take_measured_accuracy(reader, &ret_terms->accuracy);
    TRY(cbor_take_uint(reader, &mark));
    ret_terms->is_first_pool = true;
    return mark == 1 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status terms_take_odds(struct reader *reader, struct terms *ret_terms) {
    uint32_t is_by_class;
    TRY(field_take_u32(reader, ONE_IN_MAX, &ret_terms->one_in));
    TRY(field_take_u32(reader, 1, &is_by_class));
    ret_terms->is_by_class = is_by_class == 1;
    return ret_terms->one_in > 0 ? STATUS_OK : STATUS_NOT_CANONICAL;
}

enum status terms_take(struct reader *reader, enum question_mode mode, uint32_t hypotheses_count,
                       struct terms *ret_terms) {
    uint64_t fields;
    *ret_terms = (struct terms){.cap = 0};
    TRY(cbor_take_array(reader, &fields));
    if (fields < TERMS_FIELDS || fields > TERMS_ODDS_FIELDS) return STATUS_BAD_VALUE;
    TRY(cbor_take_array_exactly(reader, hypotheses_count));
    for (uint32_t i = 0; i < hypotheses_count; i++) TRY(cbor_take_int(reader, &ret_terms->prior[i]));
    TRY(cbor_take_int(reader, &ret_terms->cap));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->rho_thousandths));
    TRY(cbor_take_int(reader, &ret_terms->decide_at));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_margin));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_support));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_contributors));
    TRY(cbor_take_uint(reader, &ret_terms->window_us));
    TRY(cbor_take_uint(reader, &ret_terms->deadline_us));
    if (fields > TERMS_FIELDS)
        TRY((fields == TERMS_ODDS_FIELDS ? terms_take_odds : terms_take_last)(reader, ret_terms));
    return terms_valid(ret_terms, mode, hypotheses_count);
}

/* Juries. */

void jury_strength_put(struct writer *writer, struct slice name, int64_t strength) {
    cbor_put_array(writer, 2);
    cbor_put_text(writer, name);
    cbor_put_int(writer, strength);
}

enum status jury_strength_take(struct reader *reader, struct slice *ret_name, int64_t *ret_strength) {
    TRY(cbor_take_array_exactly(reader, 2));
    TRY(field_take_text(reader, ret_name));
    return cbor_take_int(reader, ret_strength);
}

static enum status jury_terms_valid(const struct jury_terms *jury, uint32_t hypotheses_count) {
    struct reader reader = reader_of(jury->strengths);
    struct slice before = slice_of(NULL, 0), name;
    int64_t strength;
    if (hypotheses_count > JURY_HYPOTHESES_MAX || jury->strengths_count > MEMBERS_MAX) return STATUS_TOO_MANY;
    if (jury->strengths.bytes > JURY_STRENGTHS_BYTES_MAX) return STATUS_TOO_LARGE;
    for (uint32_t i = 0; i < jury->strengths_count; i++, before = name) {
        TRY(jury_strength_take(&reader, &name, &strength));
        if (!field_name_valid(name)) return STATUS_BAD_FORMAT;
        if (!slice_precedes(before, name)) return STATUS_NOT_CANONICAL;
        if (strength < 0 || strength > ITEM_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    }
    return reader_end(&reader);
}

static void jury_terms_put(struct writer *writer, const struct jury_terms *jury) {
    cbor_put_array(writer, JURY_TERMS_FIELDS);
    cbor_put_uint(writer, jury->is_secret);
    cbor_put_array(writer, jury->strengths_count);
    if (jury->strengths.bytes > 0) writer_put(writer, jury->strengths.data, jury->strengths.bytes);
}

static enum status jury_terms_take(struct reader *reader, struct jury_terms *ret_jury) {
    struct slice name;
    int64_t strength;
    uint32_t is_secret;
    TRY(cbor_take_array_exactly(reader, JURY_TERMS_FIELDS));
    TRY(field_take_u32(reader, 1, &is_secret));
    TRY(field_take_count(reader, MEMBERS_MAX, &ret_jury->strengths_count));
    const uint8_t *first = reader->data;
    for (uint32_t i = 0; i < ret_jury->strengths_count; i++) TRY(jury_strength_take(reader, &name, &strength));
    ret_jury->is_secret = is_secret == 1;
    ret_jury->strengths = slice_of(first, (size_t)(reader->data - first));
    return STATUS_OK;
}

bool jury_has_answers(const struct topic_terms *terms) {
    if (!topic_is_jury(terms) || topic_is_calibrated(terms)) return false;
    for (uint32_t j = 0; j < JURY_HYPOTHESES_MAX; j++)
        if (terms->jury.answers[j].verdicts > 0) return true;
    return false;
}

static bool jury_answers_add_up(const struct topic_terms *terms) {
    uint64_t verdicts = 0, right = 0;
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        if (terms->jury.answers[j].right > terms->jury.answers[j].verdicts) return false;
        verdicts += terms->jury.answers[j].verdicts;
        right += terms->jury.answers[j].right;
    }
    return verdicts > 0 && verdicts == terms->terms.accuracy.verdicts && right == terms->terms.accuracy.right;
}

void jury_answers_put(struct writer *writer, const struct topic_terms *terms) {
    cbor_put_array(writer, terms->hypotheses_count);
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) terms_put_counts(writer, terms->jury.answers[j]);
}

enum status jury_answers_take(struct reader *reader, struct topic_terms *terms) {
    if (!topic_is_jury(terms) || topic_is_calibrated(terms)) return STATUS_BAD_VALUE;
    TRY(cbor_take_array_exactly(reader, terms->hypotheses_count));
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) TRY(terms_take_counts(reader, &terms->jury.answers[j]));
    return jury_answers_add_up(terms) ? STATUS_OK : STATUS_BAD_VALUE;
}

void jury_timing_put(struct writer *writer, const struct jury_terms *jury) {
    cbor_put_array(writer, JURY_TIMING_FIELDS);
    cbor_put_uint(writer, jury->deadline_us);
    cbor_put_uint(writer, jury->is_early);
}

enum status jury_timing_take(struct reader *reader, struct topic_terms *terms) {
    uint32_t is_early;
    if (!topic_has_cases(terms)) return STATUS_BAD_VALUE;
    TRY(cbor_take_array_exactly(reader, JURY_TIMING_FIELDS));
    TRY(cbor_take_uint(reader, &terms->jury.deadline_us));
    TRY(field_take_u32(reader, 1, &is_early));
    terms->jury.is_early = is_early == 1;
    return STATUS_OK;
}

/* Series. */

static enum status series_terms_valid(const struct series_terms *series) {
    TRY(about_valid(&series->measure));
    if (!series->measure.is_number || series->relative > SERIES_RELATIVE_ONE) return STATUS_BAD_VALUE;
    return series->period_s >= 1 && series->period_s <= SERIES_PERIOD_MAX_S ? STATUS_OK : STATUS_BAD_VALUE;
}

static void series_terms_put(struct writer *writer, const struct series_terms *series) {
    cbor_put_array(writer, SERIES_TERMS_FIELDS);
    about_put_measure(writer, &series->measure);
    cbor_put_uint(writer, series->period_s);
    cbor_put_uint(writer, series->relative);
}

static enum status series_terms_take(struct reader *reader, struct series_terms *ret_series) {
    TRY(cbor_take_array_exactly(reader, SERIES_TERMS_FIELDS));
    TRY(about_take_measure(reader, &ret_series->measure));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_series->period_s));
    return field_take_u32(reader, UINT32_MAX, &ret_series->relative);
}

/* Lists. */

static bool list_terms_valid(const struct list_terms *list) {
    return list->witnesses <= WITNESSES_AUTO && list->more_objections >= -OBJECTIONS_DEFAULT &&
           list->more_objections <= OBJECTIONS_MAX - OBJECTIONS_DEFAULT;
}

void list_terms_put(struct writer *writer, const struct list_terms *list) {
    cbor_put_array(writer, LIST_TERMS_FIELDS);
    if (list->witnesses == WITNESSES_AUTO)
        cbor_put_null(writer);
    else
        cbor_put_uint(writer, list->witnesses);
    cbor_put_uint(writer, !list->is_exact);
    cbor_put_uint(writer, list_terms_objections(list));
}

enum status list_terms_take(struct reader *reader, struct list_terms *ret_list) {
    uint32_t witnesses = WITNESSES_AUTO, covers, objections;
    TRY(cbor_take_array_exactly(reader, LIST_TERMS_FIELDS));
    TRY(cbor_next_is_null(reader) ? cbor_take_null(reader) : field_take_u32(reader, MEMBERS_MAX, &witnesses));
    TRY(field_take_u32(reader, 1, &covers));
    TRY(field_take_u32(reader, OBJECTIONS_MAX, &objections));
    *ret_list = (struct list_terms){witnesses, covers == 0, (int32_t)objections - OBJECTIONS_DEFAULT};
    return STATUS_OK;
}

/* Topics. */

const char *topic_kind_name(enum question_mode mode) {
    static const char *const names[] = {
        [MODE_PANEL] = "jury", [MODE_POOL] = "list", [MODE_NUMBER] = "series", [MODE_TRACKED] = "question"};
    return names[mode];
}

enum status topic_terms_valid(const struct topic_terms *terms) {
    uint32_t count = terms->hypotheses_count;
    if ((terms->mode > MODE_NUMBER && !topic_is_tracked(terms)) || terms->marking >= MARKINGS ||
        terms->terms.is_first_pool)
        return STATUS_BAD_VALUE;
    if (terms->mode == MODE_NUMBER ? count > 0 : count < HYPOTHESES_MIN) return STATUS_BAD_VALUE;
    if (count > HYPOTHESES_MAX) return STATUS_TOO_MANY;
    for (uint32_t i = 0; i < count; i++)
        if (!field_text_valid(terms->hypotheses[i], HYPOTHESIS_BYTES_MAX)) return STATUS_BAD_FORMAT;
    if (!(topic_is_list(terms) ? list_terms_valid : list_terms_are_plain)(&terms->list)) return STATUS_BAD_VALUE;
    if (topic_has_cases(terms) && (terms->jury.is_secret || terms->jury.strengths_count > 0)) return STATUS_BAD_VALUE;
    if (!topic_has_cases(terms) && jury_has_timing(&terms->jury)) return STATUS_BAD_VALUE;
    if (topic_has_checkers(terms) && (!topic_is_calibrated(terms) || terms->terms.one_in > CHECK_ONE_IN_MAX))
        return STATUS_BAD_VALUE;
    TRY(checkers_valid(&terms->jury.checkers));
    if (topic_is_jury(terms) && !topic_is_calibrated(terms)) TRY(jury_terms_valid(&terms->jury, count));
    if (jury_has_answers(terms) && !jury_answers_add_up(terms)) return STATUS_BAD_VALUE;
    if (topic_is_series(terms)) TRY(series_terms_valid(&terms->series));
    if (topic_is_tracked(terms))
        TRY(count > TRACK_HYPOTHESES_MAX ? STATUS_TOO_MANY : track_terms_valid(&terms->track));
    return field_texts_distinct(terms->hypotheses, count) ? terms_valid(&terms->terms, terms->mode, count)
                                                          : STATUS_DUPLICATE;
}

void topic_terms_put(struct writer *writer, const struct topic_terms *terms) {
    cbor_put_array(writer, TOPIC_TERMS_FIELDS + !topic_is_list(terms));
    cbor_put_array(writer, terms->hypotheses_count);
    for (uint32_t i = 0; i < terms->hypotheses_count; i++) cbor_put_text(writer, terms->hypotheses[i]);
    cbor_put_uint(writer, terms->mode);
    cbor_put_uint(writer, terms->lifetime_us);
    cbor_put_uint(writer, terms->marking);
    terms_put(writer, &terms->terms, terms->hypotheses_count);
    if (topic_is_jury(terms)) jury_terms_put(writer, &terms->jury);
    if (topic_is_series(terms)) series_terms_put(writer, &terms->series);
    if (topic_is_tracked(terms)) track_terms_put(writer, &terms->track);
}

enum status topic_terms_take(struct reader *reader, struct topic_terms *ret_terms) {
    uint32_t mode, marking;
    uint64_t fields;
    ret_terms->jury = (struct jury_terms){.is_secret = false};
    ret_terms->series = (struct series_terms){.period_s = 0};
    ret_terms->track = (struct track_terms){.waiting_max = 0};
    ret_terms->list = (struct list_terms){.witnesses = WITNESSES_BY_TERMS};
    TRY(cbor_take_array(reader, &fields));
    if (fields < TOPIC_TERMS_FIELDS) return STATUS_BAD_VALUE;
    TRY(field_take_count(reader, HYPOTHESES_MAX, &ret_terms->hypotheses_count));
    for (uint32_t i = 0; i < ret_terms->hypotheses_count; i++)
        TRY(field_take_text(reader, &ret_terms->hypotheses[i]));
    TRY(field_take_u32(reader, MODE_TRACKED, &mode));
    TRY(cbor_take_uint(reader, &ret_terms->lifetime_us));
    TRY(field_take_u32(reader, MARKINGS - 1, &marking));
    ret_terms->mode = (enum question_mode)mode;
    ret_terms->marking = (enum marking)marking;
    if (fields - TOPIC_TERMS_FIELDS != !topic_is_list(ret_terms)) return STATUS_BAD_VALUE;
    TRY(terms_take(reader, ret_terms->mode, ret_terms->hypotheses_count, &ret_terms->terms));
    if (topic_is_jury(ret_terms)) TRY(jury_terms_take(reader, &ret_terms->jury));
    if (topic_is_series(ret_terms)) TRY(series_terms_take(reader, &ret_terms->series));
    if (topic_is_tracked(ret_terms)) TRY(track_terms_take(reader, &ret_terms->track));
    return topic_terms_valid(ret_terms);
}

bool topic_name_valid(struct slice name) {
    if (name.bytes == 0 || name.bytes > TOPIC_NAME_BYTES_MAX) return false;
    for (size_t i = 0; i < name.bytes; i++) {
        uint8_t c = name.data[i];
        bool may_follow = (c >= '0' && c <= '9') || c == '-';
        if ((c < 'a' || c > 'z') && (i == 0 || !may_follow)) return false;
    }
    return true;
}

/* Two plain listings lead by 2.233 nats, and one member at the cap by 1.915. With a verdict at ln 7 = 1.946 and a
 * support of 2, it takes three members, whatever two of them claim. */
void topic_terms_threats(struct topic_terms *ret_terms) {
    *ret_terms = (struct topic_terms){
        .hypotheses_count = 2,
        .hypotheses = {slice_of_text("malicious"), slice_of_text("benign")},
        .mode = MODE_POOL,
        .lifetime_us = UINT64_C(180) * 86400 * 1000000,
        .terms = {.cap = INT64_C(2297559925),
                  .decide_at = INT64_C(1945910149),
                  .rho_thousandths = 200,
                  .min_support = 2,
                  .min_contributors = 1},
    };
}

/* An unmeasured judge is taken to be right four times in five, and to err with the others as real ones do. A lead of 3 to 1
 * then takes about three votes in four, and one vote alone never has it. */
static void topic_terms_jury(struct topic_terms *ret_terms) {
    *ret_terms = (struct topic_terms){
        .hypotheses_count = 2,
        .hypotheses = {slice_of_text("pass"), slice_of_text("fail")},
        .mode = MODE_PANEL,
        .lifetime_us = UINT64_C(30) * 86400 * 1000000,
        .terms = {.cap = INT64_C(1386294361),
                  .decide_at = INT64_C(1098612289),
                  .rho_thousandths = 350,
                  .min_support = 1,
                  .window_us = UINT64_C(600) * 1000000},
    };
}

static void topic_terms_series(struct topic_terms *ret_terms) {
    *ret_terms = (struct topic_terms){
        .mode = MODE_NUMBER,
        .lifetime_us = UINT64_C(7) * 86400 * 1000000,
        .terms = {.cap = 1, .decide_at = 1, .window_us = UINT64_C(30) * 1000000},
        .series = {.measure = {.is_number = true, .decimals = 3}, .period_s = 60},
    };
}

static void topic_terms_tracked(struct topic_terms *ret_terms) {
    const uint64_t day_us = UINT64_C(86400) * 1000000;
    *ret_terms = (struct topic_terms){
        .mode = MODE_TRACKED,
        .lifetime_us = 30 * day_us,
        .terms = {.one_in = TRACK_ONE_IN_DEFAULT, .window_us = UINT64_C(600) * 1000000},
        .jury.deadline_us = day_us,
        .track = {.check_one_in = 1, .answer_within_us = 7 * day_us},
    };
}

void topic_terms_default(enum question_mode mode, struct topic_terms *ret_terms) {
    static void (*const fill[])(struct topic_terms *) = {[MODE_PANEL] = topic_terms_jury,
                                                         [MODE_POOL] = topic_terms_threats,
                                                         [MODE_NUMBER] = topic_terms_series,
                                                         [MODE_TRACKED] = topic_terms_tracked};
    fill[mode](ret_terms);
}
