/* Reads proposals about topics (api/topic.h). The terms that are given are read first, because only the whole object says
 * which kind's defaults they go over. */
#include "api/topic.h"

#include <stddef.h>
#include <stdlib.h>

#include "api/check_form.h"
#include "api/form.h"
#include "api/number.h"
#include "api/track_form.h"
#include "base/decimal.h"
#include "belief/juries/series.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "wire/field.h"

struct topic_strength {
    struct slice name;
    int64_t strength;
};

struct topic_answer {
    struct slice hypothesis;
    struct measured_accuracy record;
};

struct topic_records {
    struct measured_accuracy all; /* first, so that the readers of counts take either */
    uint32_t count;
    struct topic_answer answers[JURY_HYPOTHESES_MAX];
};

struct topic_form {
    struct topic_terms given;
    uint32_t prior_count;
    struct question_id proposal;
    struct slice tolerance; /* as written; its scale is the series' */
    struct topic_strength strengths[MEMBERS_MAX];
    struct topic_records records;
    struct checkers_form checkers;
    struct track_form track;
};
_Static_assert(TRACK_CHECKERS_BYTES_MAX + TRACK_STATIONS_BYTES_MAX <= JURY_STRENGTHS_BYTES_MAX,
               "one scratch serves each kind");

static struct topic_terms *topic_form_topic(void *form) { return &((struct topic_form *)form)->given; }
static struct terms *topic_form_terms(void *form) { return &topic_form_topic(form)->terms; }
static struct track_form *topic_form_track(void *form) { return &((struct topic_form *)form)->track; }

static enum status topic_take_hypotheses(struct json *json, void *form) {
    struct topic_terms *topic = topic_form_topic(form);
    TRY(form_take_hypotheses(json, topic->hypotheses, &topic->hypotheses_count));
    for (uint32_t j = 0; j < topic->hypotheses_count; j++)
        if (utf8_blank(topic->hypotheses[j])) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

static enum status topic_take_prior(struct json *json, void *form) {
    return number_take_prior(json, HYPOTHESES_MAX, topic_form_terms(form)->prior,
                             &((struct topic_form *)form)->prior_count);
}

static enum status topic_take_prior_quanta(struct json *json, void *form) {
    return number_take_many(json, 0, HYPOTHESES_MAX, topic_form_terms(form)->prior,
                            &((struct topic_form *)form)->prior_count);
}

static enum status topic_take_cap(struct json *json, void *form) {
    return number_take(json, 9, 1, PARAMETER_LIMIT_QUANTA, &topic_form_terms(form)->cap);
}

static enum status topic_take_decide_at(struct json *json, void *form) {
    return number_take(json, 9, 1, PARAMETER_LIMIT_QUANTA, &topic_form_terms(form)->decide_at);
}

static enum status topic_take_count(struct json *json, uint32_t scale, int64_t most, uint32_t *ret_count) {
    int64_t count;
    enum status status = number_take(json, scale, 0, most, &count);
    if (status == STATUS_OK) *ret_count = (uint32_t)count;
    return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
}

static enum status topic_take_rho(struct json *json, void *form) {
    return topic_take_count(json, 3, 1000, &topic_form_terms(form)->rho_thousandths);
}

static enum status topic_take_min_margin(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_margin);
}

static enum status topic_take_min_support(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_support);
}

static enum status topic_take_min_contributors(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_contributors);
}

static enum status topic_take_witnesses(struct json *json, void *form) {
    uint32_t *witnesses = &topic_form_topic(form)->list.witnesses;
    struct slice text;
    int64_t count;
    TRY(json_take_number(json, &text));
    if (slice_equal(text, slice_of_text(TOPIC_WITNESSES_AUTO))) {
        *witnesses = WITNESSES_AUTO;
        return STATUS_OK;
    }
    if (decimal_parse(text, 0, &count) != STATUS_OK || count < 1 || count > MEMBERS_MAX) return STATUS_BAD_VALUE;
    *witnesses = (uint32_t)count;
    return STATUS_OK;
}

static enum status topic_take_covers(struct json *json, void *form) {
    bool has_covers;
    TRY(json_take_bool(json, &has_covers));
    topic_form_topic(form)->list.is_exact = !has_covers;
    return STATUS_OK;
}

static enum status topic_take_objections(struct json *json, void *form) {
    uint32_t objections;
    TRY(topic_take_count(json, 0, OBJECTIONS_MAX, &objections));
    topic_form_topic(form)->list.more_objections = (int32_t)objections - OBJECTIONS_DEFAULT;
    return STATUS_OK;
}

static enum status topic_take_lifetime(struct json *json, void *form) {
    return form_take_seconds(json, 1, &topic_form_topic(form)->lifetime_us);
}

static enum status topic_take_marking(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    for (enum marking marking = MARKING_GREEN; marking < MARKINGS; marking++) {
        topic_form_topic(form)->marking = marking;
        if (slice_equal(text, slice_of_text(marking_names[marking]))) return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status topic_take_kind(struct json *json, void *form) {
    static const enum question_mode modes[] = {MODE_PANEL, MODE_POOL, MODE_NUMBER, MODE_TRACKED};
    struct slice text;
    TRY(json_take_string(json, &text));
    for (size_t i = 0; i < sizeof modes / sizeof *modes; i++) {
        topic_form_topic(form)->mode = modes[i];
        if (slice_equal(text, slice_of_text(topic_kind_name(modes[i])))) return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status topic_take_window(struct json *json, void *form) {
    topic_form_track(form)->has_window = true;
    return form_take_seconds(json, 1, &topic_form_terms(form)->window_us);
}

static enum status topic_take_secret(struct json *json, void *form) {
    return json_take_bool(json, &topic_form_topic(form)->jury.is_secret);
}

static enum status topic_take_one_in(struct json *json, void *form) {
    TRY(topic_take_count(json, 0, ONE_IN_MAX, &topic_form_terms(form)->one_in));
    return topic_form_terms(form)->one_in >= ONE_IN_MIN ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_by_class(struct json *json, void *form) {
    return json_take_bool(json, &topic_form_terms(form)->is_by_class);
}

static enum status topic_take_deadline(struct json *json, void *form) {
    return form_take_seconds(json, 0, &topic_form_topic(form)->jury.deadline_us);
}

static enum status topic_take_early(struct json *json, void *form) {
    return json_take_bool(json, &topic_form_topic(form)->jury.is_early);
}

static enum status topic_take_checkers(struct json *json, void *form) {
    return check_form_take_checkers(json, &((struct topic_form *)form)->checkers);
}

static enum status topic_take_checker(struct json *json, void *form) {
    struct slice *checker = &topic_form_track(form)->checker;
    TRY(json_take_string(json, checker));
    return field_name_valid(*checker) ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_check_one_in(struct json *json, void *form) {
    uint32_t *one_in = &topic_form_topic(form)->track.check_one_in;
    TRY(topic_take_count(json, 0, TRACK_CHECK_ONE_IN_MAX, one_in));
    return *one_in > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_answer_within(struct json *json, void *form) {
    uint64_t *within_us = &topic_form_topic(form)->track.answer_within_us;
    TRY(form_take_seconds(json, TRACK_ANSWER_WITHIN_MIN_US, within_us));
    return *within_us <= TRACK_ANSWER_WITHIN_MAX_US ? STATUS_OK : STATUS_BAD_VALUE;
}

/* A number above 0, or null for 0. */
static enum status topic_take_count_or_null(struct json *json, int64_t most, uint32_t *ret_count) {
    if (json_peek(json) == 'n') return json_take_null(json);
    TRY(topic_take_count(json, 0, most, ret_count));
    return *ret_count > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_waiting_max(struct json *json, void *form) {
    topic_form_track(form)->has_waiting_max = true;
    return topic_take_count_or_null(json, TRACK_WAITING_MAX, &topic_form_topic(form)->track.waiting_max);
}

static enum status topic_take_answers_needed(struct json *json, void *form) {
    topic_form_track(form)->has_answers_needed = true;
    return topic_take_count_or_null(json, MEMBERS_MAX, &topic_form_topic(form)->track.answers_needed);
}

static enum status topic_take_stations(struct json *json, void *form) {
    return names_form_take(json, &topic_form_track(form)->stations);
}

static enum status topic_take_period_offset(struct json *json, void *form) {
    return topic_take_count(json, 0, PERIOD_MAX_S, &topic_form_topic(form)->track.period.offset_s);
}

static enum status topic_take_new_record(struct json *json, void *form) {
    return json_take_bool(json, &topic_form_track(form)->is_new_record);
}

static enum status topic_take_strengths(struct json *json, void *form) {
    uint32_t *count = &topic_form_topic(form)->jury.strengths_count;
    if (json_peek(json) != '{') return STATUS_BAD_TYPE;
    TRY(json_take_mark(json, '{'));
    while (json_peek(json) != '}') {
        if (*count == MEMBERS_MAX) return STATUS_TOO_MANY;
        if (*count > 0) TRY(json_take_mark(json, ','));
        struct topic_strength *next = &((struct topic_form *)form)->strengths[(*count)++];
        TRY(json_take_string(json, &next->name));
        TRY(json_take_mark(json, ':'));
        TRY(number_take(json, 9, 0, ITEM_LIMIT_QUANTA, &next->strength));
    }
    return json_take_mark(json, '}');
}

static enum status topic_take_verdicts(struct json *json, void *record) {
    return topic_take_count(json, 0, ACCURACY_VERDICTS_MAX, &((struct measured_accuracy *)record)->verdicts);
}

static enum status topic_take_right(struct json *json, void *record) {
    return topic_take_count(json, 0, ACCURACY_VERDICTS_MAX, &((struct measured_accuracy *)record)->right);
}

static enum status topic_take_by_answer(struct json *json, void *context) {
    static const struct json_field fields[] = {{"verdicts", topic_take_verdicts, true, NULL},
                                               {"right", topic_take_right, true, NULL}};
    struct topic_records *records = context;
    struct refusal refusal;
    uint64_t present;
    if (json_peek(json) != '{') return STATUS_BAD_TYPE;
    TRY(json_take_mark(json, '{'));
    while (json_peek(json) != '}') {
        if (records->count == JURY_HYPOTHESES_MAX) return STATUS_TOO_MANY;
        if (records->count > 0) TRY(json_take_mark(json, ','));
        struct topic_answer *next = &records->answers[records->count++];
        TRY(json_take_string(json, &next->hypothesis));
        TRY(json_take_mark(json, ':'));
        TRY(json_take_object(json, fields, sizeof fields / sizeof *fields, &next->record, &present, &refusal));
    }
    return json_take_mark(json, '}');
}

static enum status topic_take_measured_accuracy(struct json *json, void *form) {
    static const struct json_field fields[] = {{"verdicts", topic_take_verdicts, true, NULL},
                                               {"right", topic_take_right, true, NULL},
                                               {"by_answer", topic_take_by_answer, false, NULL}};
    struct topic_records *records = &((struct topic_form *)form)->records;
    struct measured_accuracy *record = &topic_form_terms(form)->accuracy;
    struct refusal refusal;
    uint64_t present;
    TRY(json_take_object(json, fields, sizeof fields / sizeof *fields, records, &present, &refusal));
    *record = records->all;
    return record->right <= record->verdicts ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_unit(struct json *json, void *form) {
    struct about *measure = &topic_form_topic(form)->series.measure;
    TRY(json_take_string(json, &measure->unit));
    return about_valid(&(struct about){.is_number = true, .unit = measure->unit});
}

static enum status topic_take_decimals(struct json *json, void *form) {
    return topic_take_count(json, 0, DECIMALS_MAX, &topic_form_topic(form)->series.measure.decimals);
}

static enum status topic_take_period(struct json *json, void *form) {
    uint32_t *period_s = &topic_form_track(form)->period_s;
    TRY(topic_take_count(json, 0, SERIES_PERIOD_MAX_S, period_s));
    return *period_s > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status topic_take_tolerance(struct json *json, void *form) {
    return json_take_number(json, &((struct topic_form *)form)->tolerance);
}

static enum status topic_take_relative(struct json *json, void *form) {
    return topic_take_count(json, SERIES_RELATIVE_DECIMALS, SERIES_RELATIVE_ONE,
                            &topic_form_topic(form)->series.relative);
}

static enum status topic_take_proposal(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return form_read_question(text, &((struct topic_form *)form)->proposal);
}

static enum status topic_take_true(struct json *json, void *form) {
    bool is_true;
    (void)form;
    TRY(json_take_bool(json, &is_true));
    return is_true ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The bits of the first fields. */
enum {
    TOPIC_HAS_PROPOSAL = 1,
    TOPIC_HAS_END = 2,
    TOPIC_HAS_WITHDRAW = 4,
    TOPIC_HAS_PRIORS = 8 | 16,
    TOPIC_HAS_KIND = 32,
    TOPIC_HAS_HYPOTHESES = 64,
    TOPIC_HAS_STRENGTHS = 128,
    TOPIC_HAS_TOLERANCE = 256,
    TOPIC_HAS_RELATIVE = 512,
    TOPIC_HAS_ACCURACY = 1024,
    TOPIC_HAS_WITNESSES = 2048,
    TOPIC_HAS_LIST_TERMS = TOPIC_HAS_WITNESSES | 4096 | 8192,
    TOPIC_HAS_MIN_SUPPORT = 16384,
};

/* The kinds that have a term, whether a track record is void once the term is set, and whether the term has a say in how
 * many witnesses a list's entry takes. */
enum {
    TOPIC_OF_JURY = 1 << MODE_PANEL,
    TOPIC_OF_LIST = 1 << MODE_POOL,
    TOPIC_OF_SERIES = 1 << MODE_NUMBER,
    TOPIC_OF_QUESTIONS = 1 << MODE_TRACKED,
    TOPIC_OF_COUNTS = TOPIC_OF_JURY | TOPIC_OF_LIST | TOPIC_OF_SERIES,
    TOPIC_OF_ALL = TOPIC_OF_COUNTS | TOPIC_OF_QUESTIONS,
    TOPIC_OF_CASES = TOPIC_OF_JURY | TOPIC_OF_QUESTIONS,
    TOPIC_DECIDES = 8,
    TOPIC_ARITHMETIC = TOPIC_DECIDES | 16,
    TOPIC_OF_ODDS = TOPIC_OF_JURY | TOPIC_OF_LIST | TOPIC_ARITHMETIC,
};

#define TOPIC_AT(field) offsetof(struct topic_terms, field), sizeof((struct topic_terms *)NULL)->field

/* Name, reader, kinds, its place in the terms if it has just one, and hint. */
#define TOPIC_TABLE(X)                                                                                               \
    X("proposal", topic_take_proposal, 0, 0, 0, "expected 32 hexadecimal digits")                                    \
    X("end", topic_take_true, 0, 0, 0, "expected true")                                                              \
    X("withdraw", topic_take_true, 0, 0, 0, "expected true")                                                         \
    X("prior", topic_take_prior, TOPIC_OF_ODDS, TOPIC_AT(terms.prior),                                               \
      "expected a list of probabilities above 0 that add up to 1")                                                   \
    X("prior_quanta", topic_take_prior_quanta, TOPIC_OF_ODDS, TOPIC_AT(terms.prior), NULL)                           \
    X("kind", topic_take_kind, TOPIC_OF_ALL, 0, 0, "expected list, jury, series or question")                        \
    X("hypotheses", topic_take_hypotheses, TOPIC_OF_CASES | TOPIC_OF_LIST, TOPIC_AT(hypotheses),                     \
      "expected 2 to 64 texts of up to 128 bytes, none of which is blank")                                           \
    X("strengths", topic_take_strengths, TOPIC_OF_JURY | TOPIC_DECIDES, 0, 0,                                        \
      "expected an object with nats from 0 to 50 for members' names")                                                \
    X("tolerance", topic_take_tolerance, TOPIC_OF_SERIES, 0, 0, "expected a number above 0")                         \
    X("relative_tolerance", topic_take_relative, TOPIC_OF_SERIES, TOPIC_AT(series.relative),                         \
      "expected a number from 0 to 1, with at most 6 decimals")                                                      \
    X("track_record", topic_take_measured_accuracy, TOPIC_OF_JURY, TOPIC_AT(terms.accuracy),                         \
      "expected the counts verdicts and right, and maybe by_answer")                                                 \
    X("witnesses", topic_take_witnesses, TOPIC_OF_LIST, TOPIC_AT(list.witnesses),                                    \
      "expected auto, or a number of members from 1 to 256")                                                         \
    X("covers", topic_take_covers, TOPIC_OF_LIST, TOPIC_AT(list.is_exact), "expected true or false")                 \
    X("objections", topic_take_objections, TOPIC_OF_LIST, TOPIC_AT(list.more_objections),                            \
      "expected a whole number from 0 to 1000000")                                                                   \
    X("min_support", topic_take_min_support, TOPIC_OF_COUNTS | TOPIC_ARITHMETIC, TOPIC_AT(terms.min_support),        \
      "expected a whole number from 0 to 256")                                                                       \
    X("checker", topic_take_checker, TOPIC_OF_QUESTIONS, 0, 0, "expected a member's name")                           \
    X("answers_needed", topic_take_answers_needed, TOPIC_OF_QUESTIONS, TOPIC_AT(track.answers_needed),               \
      "expected a whole number from 1 to 256, or null for one more than may lie")                                    \
    X("stations", topic_take_stations, TOPIC_OF_QUESTIONS, 0, 0, "expected members' names, or null for all")         \
    X("new_record", topic_take_new_record, TOPIC_OF_QUESTIONS, 0, 0, "expected true or false")                       \
    X("period_offset", topic_take_period_offset, TOPIC_OF_QUESTIONS, TOPIC_AT(track.period.offset_s),                \
      "expected whole seconds, fewer than the period has")                                                           \
    X("check_one_in", topic_take_check_one_in, TOPIC_OF_QUESTIONS, TOPIC_AT(track.check_one_in),                     \
      "expected a whole number from 1 to 1000000")                                                                   \
    X("answer_within", topic_take_answer_within, TOPIC_OF_QUESTIONS, TOPIC_AT(track.answer_within_us),               \
      "expected seconds, from 1 to ten years")                                                                       \
    X("waiting_max", topic_take_waiting_max, TOPIC_OF_QUESTIONS, TOPIC_AT(track.waiting_max),                        \
      "expected a whole number from 1 to 100000000, or null for no limit")                                           \
    X("cap", topic_take_cap, TOPIC_OF_ODDS, TOPIC_AT(terms.cap), "expected nats above 0, up to 50000")               \
    X("decide_at", topic_take_decide_at, TOPIC_OF_ODDS, TOPIC_AT(terms.decide_at),                                   \
      "expected nats above 0, up to 50000")                                                                          \
    X("rho", topic_take_rho, TOPIC_OF_ODDS, TOPIC_AT(terms.rho_thousandths),                                         \
      "expected a number from 0 to 1, with at most 3 decimals")                                                      \
    X("min_margin", topic_take_min_margin, TOPIC_OF_COUNTS | TOPIC_ARITHMETIC, TOPIC_AT(terms.min_margin),           \
      "expected a whole number from 0 to 256")                                                                       \
    X("min_contributors", topic_take_min_contributors, TOPIC_OF_COUNTS | TOPIC_DECIDES,                              \
      TOPIC_AT(terms.min_contributors), "expected a whole number from 0 to 256")                                     \
    X("lifetime", topic_take_lifetime, TOPIC_OF_ALL, TOPIC_AT(lifetime_us),                                          \
      "expected seconds above 0, with at most 6 decimals")                                                           \
    X("marking", topic_take_marking, TOPIC_OF_ALL, TOPIC_AT(marking), "expected green, amber, amber+strict or red")  \
    X("window", topic_take_window, TOPIC_OF_CASES | TOPIC_OF_SERIES, TOPIC_AT(terms.window_us),                      \
      "expected seconds above 0, with at most 6 decimals")                                                           \
    X("secret", topic_take_secret, TOPIC_OF_JURY, TOPIC_AT(jury.is_secret), "expected true or false")                \
    X("one_in", topic_take_one_in, TOPIC_OF_CASES, TOPIC_AT(terms.one_in),                                           \
      "expected a whole number from 2 to 1000000")                                                                   \
    X("by_class", topic_take_by_class, TOPIC_OF_JURY, TOPIC_AT(terms.is_by_class), "expected true or false")         \
    X("deadline", topic_take_deadline, TOPIC_OF_CASES, TOPIC_AT(jury.deadline_us),                                   \
      "expected seconds with at most 6 decimals, or 0 for none")                                                     \
    X("early", topic_take_early, TOPIC_OF_JURY, TOPIC_AT(jury.is_early), "expected true or false")                   \
    X("checkers", topic_take_checkers, TOPIC_OF_CASES, 0, 0,                                                         \
      "expected members' names, or an object with those as members, and a time_limit in seconds")                    \
    X("unit", topic_take_unit, TOPIC_OF_SERIES, TOPIC_AT(series.measure.unit), "expected text of up to 32 bytes")    \
    X("decimals", topic_take_decimals, TOPIC_OF_SERIES, TOPIC_AT(series.measure.decimals),                           \
      "expected a whole number from 0 to 15")                                                                        \
    X("period", topic_take_period, TOPIC_OF_SERIES | TOPIC_OF_QUESTIONS, 0, 0,                                       \
      "expected whole seconds, from 1 to a year")

#define TOPIC_FIELD(name, take, ...)        {name, take, false, TOPIC_HINT(__VA_ARGS__)},
#define TOPIC_HINT(kinds, at, bytes, hint)  hint
#define TOPIC_PLACE(name, take, ...)        {TOPIC_WHERE(__VA_ARGS__)},
#define TOPIC_WHERE(kinds, at, bytes, hint) kinds, at, bytes

static const struct json_field topic_fields[] = {TOPIC_TABLE(TOPIC_FIELD)};
static const struct {
    unsigned kinds;
    size_t at, bytes;
} topic_places[] = {TOPIC_TABLE(TOPIC_PLACE)};

enum { TOPIC_FIELDS_COUNT = sizeof topic_fields / sizeof *topic_fields };

const char *topic_kind_noun(enum question_mode mode) {
    return mode == MODE_TRACKED ? "topic of questions" : topic_kind_name(mode);
}

uint32_t topic_hypothesis_index(const struct topic_terms *terms, struct slice name) {
    uint32_t j = 0;
    while (j < terms->hypotheses_count && !slice_equal(terms->hypotheses[j], name)) j++;
    return j;
}

enum status topic_refuse_hypothesis(const struct topic_terms *terms, const char *field, struct slice name,
                                    struct refusal *ret_refusal) {
    struct text names = {0};
    for (uint32_t j = 0; j < terms->hypotheses_count; j++)
        text_format(&names, "%s%.*s", j > 0 ? ", " : "", REFUSAL_QUOTE(terms->hypotheses[j]));
    (void)refusal_say(ret_refusal, STATUS_UNKNOWN_HYPOTHESIS, "%s: \"%.*s\" is none of the topic's hypotheses: %.*s",
                      field, REFUSAL_QUOTE(name), (int)names.bytes, names.data);
    text_free(&names);
    return STATUS_UNKNOWN_HYPOTHESIS;
}

struct question_id topic_proposal_id(const struct item *item) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct question_id id;
    struct hash hash;
    item_put(&writer, item);
    sha256_of(writer_slice(&writer), &hash);
    memcpy(id.bytes, hash.bytes, sizeof id.bytes);
    return id;
}

static bool topic_has_id(const struct item *item, const struct question_id *id) {
    struct question_id own = topic_proposal_id(item);
    return question_id_equal(&own, id);
}

/* `item` comes in as what holds now, since a vote may arrive after the quorum's. */
static enum status topic_find_proposal(const struct machine *machine, const struct question_id *id, struct item *item,
                                       struct refusal *ret_refusal) {
    struct slice name = item->topic.name;
    if (topic_has_id(item, id)) return STATUS_OK;
    for (uint32_t m = 0; m < machine_members(machine); m++)
        for (uint32_t i = 0; machine_topic_proposal(machine, m, i, item, NULL); i++)
            if (slice_equal(item->topic.name, name) && topic_has_id(item, id)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_NOT_FOUND, "proposal: none with this id waits for this topic");
}

static int topic_strengths_compare(const void *first, const void *second) {
    struct slice a = ((const struct topic_strength *)first)->name, b = ((const struct topic_strength *)second)->name;
    return slice_precedes(b, a) - slice_precedes(a, b);
}

/* A misspelt name would leave its member at the cap. */
static enum status topic_set_strengths(struct topic_form *form, const struct roster *roster,
                                       uint8_t scratch[JURY_STRENGTHS_BYTES_MAX], struct jury_terms *ret_jury,
                                       struct refusal *ret_refusal) {
    struct writer writer = writer_of(scratch, JURY_STRENGTHS_BYTES_MAX);
    uint32_t count = form->given.jury.strengths_count;
    qsort(form->strengths, count, sizeof *form->strengths, topic_strengths_compare);
    for (uint32_t i = 0; i < count; i++) {
        struct slice name = form->strengths[i].name;
        if (roster->members > 0 && !roster_has_name(roster, name))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE, "strengths: no member is called \"%.*s\"",
                               (int)num_min_size(name.bytes, MEMBER_NAME_BYTES_MAX), (const char *)name.data);
        if (i > 0 && slice_equal(name, form->strengths[i - 1].name))
            return refusal_say(ret_refusal, STATUS_DUPLICATE, "strengths: a member is named twice");
        jury_strength_put(&writer, name, form->strengths[i].strength);
    }
    if (writer_status(&writer) != STATUS_OK)
        return refusal_say(ret_refusal, STATUS_TOO_LARGE,
                           "strengths: they take more than %d bytes; leave some members at the cap",
                           JURY_STRENGTHS_BYTES_MAX);
    ret_jury->strengths_count = count;
    ret_jury->strengths = writer_slice(&writer);
    return STATUS_OK;
}

/* Older rules keep only the sum, and topic_warning says so. */
static enum status topic_set_answers(const struct topic_records *records, uint32_t rules, struct topic_terms *terms,
                                     struct refusal *ret_refusal) {
    uint32_t verdicts = 0, right = 0, named = 0;
    memset(terms->jury.answers, 0, sizeof terms->jury.answers);
    for (const struct topic_answer *one = records->answers; one < records->answers + records->count; one++) {
        const uint32_t j = topic_hypothesis_index(terms, one->hypothesis), count = terms->hypotheses_count;
        if (j == count || j >= JURY_HYPOTHESES_MAX || named >> j & 1 || one->record.right > one->record.verdicts)
            return refusal_say(
                ret_refusal, STATUS_BAD_VALUE,
                "track_record: \"%.*s\" is no hypothesis, is named twice, or has more right than verdicts",
                REFUSAL_QUOTE(one->hypothesis));
        named |= 1u << j;
        verdicts += one->record.verdicts;
        right += one->record.right;
        if (rules >= RULES_ANSWER_RECORDS) terms->jury.answers[j] = one->record;
    }
    if (named == 0 || (verdicts == records->all.verdicts && right == records->all.right)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "track_record: the counts in by_answer don't add up to it");
}

static enum status topic_set_tolerance(struct slice text, struct topic_terms *terms, struct refusal *ret_refusal) {
    int64_t tolerance;
    uint32_t decimals = terms->series.measure.decimals;
    if (decimal_parse(text, decimals, &tolerance) != STATUS_OK || tolerance < 1 || tolerance > PARAMETER_LIMIT_QUANTA)
        return refusal_say(
            ret_refusal, STATUS_BAD_VALUE,
            "tolerance: expected a number above 0 with at most %u decimals, and at most 13 digits with them",
            decimals);
    terms->terms.decide_at = tolerance;
    terms->terms.cap = series_cap(tolerance);
    return STATUS_OK;
}

/* A track record is of the terms that it was counted under, so it goes when one of those is set. And whoever sets a list's
 * arithmetic without naming its witnesses gets what that arithmetic takes, as before lists had witnesses. */
static enum status topic_overlay(const struct topic_form *form, uint64_t present, struct topic_terms *terms,
                                 struct refusal *ret_refusal) {
    for (uint32_t i = 0; i < TOPIC_FIELDS_COUNT; i++) {
        if (!(present >> i & 1)) continue;
        if (!(topic_places[i].kinds >> terms->mode & 1))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE, "%s: a %s has no such term", topic_fields[i].name,
                               topic_kind_noun(terms->mode));
        if (topic_places[i].kinds & TOPIC_DECIDES && !(present & TOPIC_HAS_ACCURACY))
            terms->terms.accuracy = (struct measured_accuracy){0};
        if ((topic_places[i].kinds & TOPIC_ARITHMETIC) == TOPIC_ARITHMETIC && !(present & TOPIC_HAS_WITNESSES))
            terms->list.witnesses = WITNESSES_BY_TERMS;
        memcpy((uint8_t *)terms + topic_places[i].at, (const uint8_t *)&form->given + topic_places[i].at,
               topic_places[i].bytes);
    }
    if (topic_is_series(terms) && form->track.period_s > 0) terms->series.period_s = form->track.period_s;
    if (present & TOPIC_HAS_HYPOTHESES) terms->hypotheses_count = form->given.hypotheses_count;
    return present & TOPIC_HAS_TOLERANCE ? topic_set_tolerance(form->tolerance, terms, ret_refusal) : STATUS_OK;
}

/* A calibrated jury goes by its ballots' odds alone, so it sheds a plain one's defaults. */
static enum status topic_set_odds(uint64_t present, uint32_t rules, struct topic_terms *topic,
                                  struct refusal *ret_refusal) {
    struct terms *terms = &topic->terms;
    const char *timing = topic->jury.is_early ? "early" : "deadline";
    if (!topic_is_calibrated(topic))
        return terms->is_by_class || jury_has_timing(&topic->jury)
                   ? refusal_say(ret_refusal, STATUS_MISSING,
                                 "%s: only a calibrated jury has this term; give one_in too",
                                 terms->is_by_class ? "by_class" : timing)
                   : STATUS_OK;
    if (rules < RULES_DOCKETS && jury_has_timing(&topic->jury))
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "%s: this term needs rules %d, to which the members can vote to move", timing,
                           RULES_DOCKETS);
    if (rules < RULES_CALIBRATED)
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "one_in: a calibrated jury needs rules %d, to which the members can vote to move",
                           RULES_CALIBRATED);
    for (uint32_t i = 0; i < TOPIC_FIELDS_COUNT; i++)
        if (present >> i & 1 && (topic_places[i].kinds & TOPIC_DECIDES || UINT64_C(1) << i == TOPIC_HAS_ACCURACY))
            return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                               "%s: a calibrated jury has no such term, since its ballots' odds decide",
                               topic_fields[i].name);
    if (topic->jury.is_secret)
        return refusal_say(
            ret_refusal, STATUS_BAD_VALUE,
            "secret: a calibrated jury has no secret ballots; its bound holds even if liars see all others first");
    *terms =
        (struct terms){.window_us = terms->window_us, .one_in = terms->one_in, .is_by_class = terms->is_by_class};
    topic->jury = (struct jury_terms){
        .deadline_us = topic->jury.deadline_us, .is_early = topic->jury.is_early, .checkers = topic->jury.checkers};
    return STATUS_OK;
}

/* The checkers of a jury and those of a topic of questions share only their name. */
static enum status topic_set_cases(struct topic_form *form, uint64_t present, const struct roster *roster,
                                   bool is_new, uint8_t scratch[JURY_STRENGTHS_BYTES_MAX], struct topic_terms *terms,
                                   struct refusal *ret_refusal) {
    if (!topic_is_tracked(terms)) {
        TRY(topic_set_odds(present, roster->rules, terms, ret_refusal));
        return check_form_set_checkers(&form->checkers, roster, is_new, scratch, terms, ret_refusal);
    }
    if (form->checkers.limit_us > 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "checkers: a topic of questions has no time_limit, but answer_within");
    form->track.checkers = &form->checkers.members;
    return track_form_set(&form->track, roster, is_new, scratch, terms, ret_refusal);
}

static enum status topic_check_terms(const struct topic_form *form, uint64_t present, const struct topic_terms *terms,
                                     struct refusal *ret_refusal) {
    if ((present & TOPIC_HAS_PRIORS) == TOPIC_HAS_PRIORS)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "give either prior or prior_quanta, not both");
    if ((present & TOPIC_HAS_PRIORS) != 0 && form->prior_count != terms->hypotheses_count)
        return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES, "prior: expected one number for each hypothesis");
    if (topic_is_jury(terms) && !topic_is_calibrated(terms) && terms->hypotheses_count > JURY_HYPOTHESES_MAX)
        return refusal_say(ret_refusal, STATUS_TOO_MANY, "hypotheses: a jury has at most %d, unless it is calibrated",
                           JURY_HYPOTHESES_MAX);
    if (topic_is_jury(terms) && terms->terms.cap > ITEM_LIMIT_QUANTA)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "cap: a vote is worth at most 50 nats");
    enum status status = topic_terms_valid(terms);
    if (status == STATUS_DUPLICATE) return refusal_say(ret_refusal, status, "hypotheses: two of them are the same");
    return status == STATUS_OK ? STATUS_OK : refusal_of(ret_refusal, status, "hypotheses or prior");
}

static enum status topic_check_list_terms(uint64_t present, const struct list_terms *list,
                                          const struct roster *roster, struct refusal *ret_refusal) {
    uint32_t heads = roster_heads(roster);
    if (present & TOPIC_HAS_LIST_TERMS && roster->rules < RULES_WITNESSES)
        return refusal_say(
            ret_refusal, STATUS_OLDER_RULES,
            "the terms witnesses, covers and objections need rules %d, to which the members can vote to move",
            RULES_WITNESSES);
    if (!(present & TOPIC_HAS_WITNESSES)) return STATUS_OK;
    if (present & TOPIC_HAS_MIN_SUPPORT)
        return refusal_say(
            ret_refusal, STATUS_DUPLICATE,
            "give either witnesses or min_support, not both: each says how many members an entry takes");
    if (list->witnesses != WITNESSES_AUTO && list->witnesses > heads)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "witnesses: the group has only %u member%s, so with %u nothing could ever be listed",
                           heads, heads == 1 ? "" : "s", list->witnesses);
    return STATUS_OK;
}

static void topic_begin_terms(enum question_mode mode, const struct roster *roster, struct topic_terms *ret_terms) {
    topic_terms_default(mode, ret_terms);
    bool has_witnesses = topic_is_list(ret_terms) && roster->rules >= RULES_WITNESSES;
    ret_terms->list.witnesses = has_witnesses ? WITNESSES_AUTO : WITNESSES_BY_TERMS;
}

/* Readings that expire before their round is sealed are lost, so a default lifetime that a round could outlast counts from its end. */
static void topic_outlast_round(struct topic_terms *terms) {
    const uint64_t round_us = terms->series.period_s * UINT64_C(1000000) + terms->terms.window_us;
    if (round_us >= terms->lifetime_us) terms->lifetime_us += round_us;
}

/* `topic` comes in as what holds now. */
static enum status topic_set_terms(struct topic_form *form, uint64_t present, const struct roster *roster,
                                   uint8_t scratch[JURY_STRENGTHS_BYTES_MAX], struct item_topic *topic,
                                   struct refusal *ret_refusal) {
    struct topic_terms *terms = &topic->terms;
    if (present & (TOPIC_HAS_PROPOSAL | TOPIC_HAS_END | TOPIC_HAS_WITHDRAW))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "proposal, end and withdraw take no other field beside them");
    if (topic->is_end) topic_begin_terms(present & TOPIC_HAS_KIND ? form->given.mode : MODE_POOL, roster, terms);
    if (present & TOPIC_HAS_KIND && form->given.mode != terms->mode)
        return topic_explain(topic->name, STATUS_CONFLICT, ret_refusal);
    if (topic->is_end && topic_is_series(terms) && !(present & (TOPIC_HAS_TOLERANCE | TOPIC_HAS_RELATIVE)))
        return refusal_say(ret_refusal, STATUS_MISSING,
                           "a new series needs a tolerance: how far honest readings may be apart");
    const bool is_new = topic->is_end;
    topic->is_end = false;
    TRY(topic_overlay(form, present, terms, ret_refusal));
    if (is_new && topic_is_series(terms) && form->given.lifetime_us == 0) topic_outlast_round(terms);
    TRY(topic_set_cases(form, present, roster, is_new, scratch, terms, ret_refusal));
    TRY(topic_check_list_terms(present, &terms->list, roster, ret_refusal));
    if (present & TOPIC_HAS_STRENGTHS) TRY(topic_set_strengths(form, roster, scratch, &terms->jury, ret_refusal));
    if (present & TOPIC_HAS_ACCURACY || terms->terms.accuracy.verdicts == 0)
        TRY(topic_set_answers(&form->records, roster->rules, terms, ret_refusal));
    return topic_check_terms(form, present, terms, ret_refusal);
}

enum status topic_form_take(struct json *json, const struct machine *machine, struct slice name,
                            uint8_t scratch[JURY_STRENGTHS_BYTES_MAX], struct item *ret_item,
                            struct refusal *ret_refusal) {
    struct topic_form form = {.prior_count = 0};
    struct machine_topic now = {.subjects = 0};
    uint64_t present;
    enum status found = machine_find_topic(machine, name, &now);
    *ret_item = (struct item){.kind = ITEM_TOPIC, .topic = {name, found != STATUS_OK, now.record.terms}};
    TRY(json_take_object(json, topic_fields, TOPIC_FIELDS_COUNT, &form, &present, ret_refusal));
    if (json_end(json) != STATUS_OK) return refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
    if (present == TOPIC_HAS_WITHDRAW) return STATUS_OK;
    if (present == TOPIC_HAS_PROPOSAL) return topic_find_proposal(machine, &form.proposal, ret_item, ret_refusal);
    /* Once the next epoch is decided, that is where this will be executed. */
    const struct roster *next = machine_next_roster(machine);
    if (present != TOPIC_HAS_END)
        return topic_set_terms(&form, present, next != NULL ? next : machine_roster(machine), scratch,
                               &ret_item->topic, ret_refusal);
    ret_item->topic.is_end = true;
    return found == STATUS_OK ? STATUS_OK : topic_explain(name, found, ret_refusal);
}

enum status topic_form_take_terms(struct json *json, uint8_t scratch[JURY_STRENGTHS_BYTES_MAX],
                                  struct topic_terms *ret_terms, struct refusal *ret_refusal) {
    const struct roster nobody = {.rules = RULES_NEWEST};
    struct topic_form form = {.prior_count = 0};
    struct item_topic topic = {.is_end = true};
    uint64_t present;
    TRY(json_take_object(json, topic_fields, TOPIC_FIELDS_COUNT, &form, &present, ret_refusal));
    if (json_end(json) != STATUS_OK) return refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
    TRY(topic_set_terms(&form, present, &nobody, scratch, &topic, ret_refusal));
    *ret_terms = topic.terms;
    return STATUS_OK;
}

enum status topic_explain(struct slice name, enum status status, struct refusal *ret_refusal) {
    switch (status) {
    case STATUS_UNKNOWN_TOPIC:
        return refusal_say(ret_refusal, status, "the group has no topic \"%.*s\"", (int)name.bytes,
                           (const char *)name.data);
    case STATUS_OLDER_RULES:
        return refusal_say(ret_refusal, status, "topics need rules %d, to which the members can vote to move",
                           RULES_TOPICS);
    case STATUS_BUSY:
        return refusal_say(ret_refusal, status,
                           "the topic's last change has not reached all its subjects yet; try again in a moment");
    case STATUS_TOO_MANY:
        return refusal_say(ret_refusal, status, "a group has at most %d topics: end one", TOPICS_MAX);
    case STATUS_WRONG_HYPOTHESES:
        return refusal_say(ret_refusal, status,
                           "a topic keeps its hypotheses, since its reports stay: propose a topic with another name");
    case STATUS_CONFLICT:
        return refusal_say(
            ret_refusal, status,
            "a topic keeps its kind, secrecy, unit, decimals and period, since its reports stay, and a jury stays plain, calibrated or by class: propose a new topic");
    case STATUS_NOT_ALLOWED:
        return refusal_say(ret_refusal, status,
                           "a topic's marking can't be weakened, and \"" TOPIC_THREATS "\" can't be ended");
    default: return refusal_of(ret_refusal, status, NULL);
    }
}
