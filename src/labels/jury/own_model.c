#include "jury/own_model.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "import/weigh/offline.h"
#include "jury/known.h"
#include "jury/known_answers.h"
#include "jury/predictions.h"
#include "reader/evidence/base_rates.h"
#include "reader/evidence/vote.h"
#include "reader/field/score.h"
#include "text/scan.h"
#include "text/text.h"
#include "wire/item.h"
#include "wire/terms.h"

/* A pipe may never end, so it is checked for a shift after so many cases at a time, and its report has only the first warnings. */
enum { OWN_MODEL_STRETCH = 1000, OWN_MODEL_WARNINGS_MAX = 100 };

struct own_model {
    struct importer *importer;
    const struct upload_reading *reading;
    const char *topic;
    struct known_terms terms;
    uint64_t needed; /* the odds with which a ballot counts */
    bool has_checkers;
    struct lineup known;          /* may then be empty */
    struct known_answers answers; /* empty unless they have a file of their own */
    struct precedent precedent;
    uint64_t rules_met;        /* by the known cases */
    enum prediction_form form; /* of the known answers */
    const char *form_name;
    struct dictionary judges, subjects; /* that they name */
    struct conformal_calibration calibration;
    struct shift shift;
    bool is_shifted; /* and the user was told */
    bool allows_drift;
    bool is_stripped; /* a whole file's ballots have lost their odds */
    uint64_t cases, sure, repeated;
    json_t *warnings;
    struct text line;
};

static const json_t *own_model_term(const json_t *topic, const char *name) {
    return json_object_get(json_object_get(topic, "terms"), name);
}

bool own_model_is_wanted(const json_t *topic) {
    return strcmp(reply_text(topic, "kind", ""), "jury") == 0 && json_is_integer(own_model_term(topic, "one_in"));
}

enum status own_model_check_topic(struct importer *importer, const json_t *topic) {
    if (own_model_is_wanted(topic)) return STATUS_OK;
    return importer_fail(
        importer, STATUS_USAGE,
        "--known needs a calibrated jury as --topic: one that a quorum has adopted with --one-in. `credimus topic list` shows topics and open proposals");
}

/* Known answers. */

static enum status own_model_take_terms(struct own_model *model, const json_t *topic) {
    struct reply reply;
    TRY(importer_get(model->importer, "/v1/status", &reply));
    const long long members = reply_whole(reply.json, "heads"),
                    one_in = json_integer_value(own_model_term(topic, "one_in"));
    const json_t *hypotheses = json_object_get(topic, "hypotheses");
    const size_t classes = json_array_size(hypotheses);
    reply_free(&reply);
    bool is_sound = members >= 1 && members <= MEMBERS_MAX && one_in >= ONE_IN_MIN && one_in <= ONE_IN_MAX &&
                    classes >= HYPOTHESES_MIN && classes <= HYPOTHESES_MAX;
    for (size_t h = 0; h < classes; h++) is_sound &= json_is_string(json_array_get(hypotheses, h));
    if (!is_sound)
        return importer_fail(model->importer, STATUS_BAD_FORMAT, "the member describes a jury that can't exist");
    model->topic = reply_text(topic, "topic", "");
    model->terms = (struct known_terms){hypotheses, (uint32_t)members, (uint32_t)one_in,
                                        json_is_true(own_model_term(topic, "by_class")),
                                        .has_base_rates = guide_has_base_rates(&model->importer->guide)};
    model->needed = conformal_odds_needed(model->terms.members, model->terms.one_in);
    model->known.classes = (uint32_t)classes;
    lineup_add_judge(&model->known);
    return STATUS_OK;
}

static enum status own_model_take_known(void *context, const struct prediction *row, struct upload *upload,
                                        struct blame *ret_blame) {
    struct own_model *model = context;
    struct lineup *known = &model->known;
    (void)upload;
    uint32_t truth = row->truth;
    if (model->answers.subjects.count > 0) TRY(known_answers_find(&model->answers, row, &truth, ret_blame));
    if (row->is_pending || truth == PLAIN_NO_VOTE) return STATUS_OK;
    lineup_add_case(known);
    known->truths[known->count - 1] = (int8_t)truth;
    lineup_set(known->judges, known->count - 1, predictions_guess(row, known->classes));
    struct dictionary_entry *entry;
    if (row->judge.bytes > 0) dictionary_enter(&model->judges, &row->judge, 1, &entry);
    if (row->subject.bytes <= SUBJECT_BYTES_MAX) dictionary_enter(&model->subjects, &row->subject, 1, &entry);
    known->lacks_scores |= predictions_lacks_scores(row, known->classes);
    if (row->form > model->form) model->form = row->form;
    return predictions_keep_form(&model->form_name, row, ret_blame);
}

/* Whether a column that the user gives this role may be in only one of the two files. */
static bool own_model_may_lack(enum column_role role) {
    return role == COLUMN_TRUTH || role == COLUMN_IGNORE || role == COLUMN_STATUS || role == COLUMN_ERROR;
}

static bool own_model_shares_guide(const struct guide *guide) {
    for (uint32_t r = 0; r < guide->columns.count; r++)
        if (own_model_may_lack(guide->columns.list[r].role)) return true;
    return guide->choices.count > 0;
}

static enum status own_model_measure(struct own_model *model, const json_t *topic, struct own_model_files files) {
    struct importer *importer = model->importer;
    struct input input;
    /* They stay here, so no marking keeps a row back. */
    struct upload_reading reading = {.topic = topic,
                                     .predict = own_model_take_known,
                                     .context = model,
                                     .wants_scores = true,
                                     .is_one_judge = true,
                                     .shares_guide = own_model_shares_guide(&importer->guide),
                                     .ret_precedent = &model->precedent,
                                     .widest = MARKING_RED};
    TRY(own_model_take_terms(model, topic));
    if (files.known == NULL) return STATUS_OK;
    if (files.answers != NULL) TRY(known_answers_load(importer, files.answers, topic, &model->answers));
    TRY(input_load(importer, files.known, &input));
    enum status status = input_plain_rows(importer, &input, &reading);
    input_free(&input);
    TRY(status);
    model->rules_met = reading.rules_met | model->answers.rules_met;
    for (uint32_t r = 0; r < importer->guide.columns.count && reading.shares_guide; r++) {
        const struct guide_pair *rule = &importer->guide.columns.list[r];
        if ((model->rules_met >> r & 1) == 0 && (rule->role == COLUMN_TRUTH || !own_model_may_lack(rule->role)))
            return importer_fail(importer, STATUS_MISSING, "%s: there is no column \"%.*s\"", input.name,
                                 (int)rule->right.bytes, (const char *)rule->right.data);
    }
    if (model->form_name == NULL && files.answers != NULL)
        return importer_fail(importer, STATUS_MISSING,
                             "%s has no scores for the cases of --answers; give --known the file of that same batch",
                             input.name);
    if (model->form_name == NULL)
        return importer_fail(
            importer, STATUS_MISSING,
            "%s has no known answers: each row needs the model's scores, and the right class in a column \"truth\" (or --column truth=NAME, or --answers FILE)",
            input.name);
    lineup_calibrate(&model->known, model->known.judges, model->terms.is_by_class, &model->calibration);
    if (!known_warn_of_record(&model->terms, &model->known, &model->calibration, input.name, model->warnings))
        return known_refuse(importer, STATUS_MISSING, model->warnings);
    known_print_warnings(importer, model->warnings, 0);
    lineup_begin_shift(&model->known, model->known.judges, &model->shift);
    return STATUS_OK;
}

enum status own_model_open(struct importer *importer, const json_t *topic, struct own_model_files files,
                           struct own_model **ret_model) {
    TRY(own_model_check_topic(importer, topic));
    const bool has_checkers = json_is_object(json_object_get(topic, "checkers"));
    if (files.known == NULL && !has_checkers)
        return importer_fail(
            importer, STATUS_MISSING,
            "this jury is calibrated, so add --known FILE: the same model's scores on cases that it was not trained on, with a column \"truth\". "
            "That file stays on this machine; nothing was submitted");
    struct own_model *model = calloc(1, sizeof *model);
    CHECK(model != NULL);
    model->importer = importer;
    model->has_checkers = has_checkers;
    model->warnings = json_array();
    enum status status = own_model_measure(model, topic, files);
    if (status == STATUS_OK)
        *ret_model = model;
    else
        own_model_close(model);
    return status;
}

void own_model_close(struct own_model *model) {
    if (model == NULL) return;
    lineup_free(&model->known);
    dictionary_free(&model->answers.subjects);
    dictionary_free(&model->judges);
    dictionary_free(&model->subjects);
    free(model->calibration.steps);
    json_decref(model->warnings);
    text_free(&model->line);
    free(model);
}

/* Rounded, but never to none or all. */
static unsigned own_model_percent(uint64_t part, uint64_t whole) {
    if (part == 0 || part == whole) return part == 0 ? 0 : 100;
    return (unsigned)fmax(1, fmin(99, round(100.0 * (double)part / (double)whole)));
}

/* New cases. */

static void own_model_check_shift(struct own_model *model, bool strips_odds) {
    const size_t before = json_array_size(model->warnings);
    const struct credimus_doubt finding = shift_find(&model->shift, model->known.classes, model->terms.is_by_class);
    const char *fate = strips_odds ? KNOWN_DRIFT_WITHOUT_ODDS : KNOWN_DRIFT_WAIVED;
    if (!model->is_shifted) known_warn_of_shift(&model->terms, finding, "this model", fate, model->warnings);
    model->is_shifted = finding.code != CREDIMUS_DOUBT_NONE;
    known_print_warnings(model->importer, model->warnings, before);
    if (before >= OWN_MODEL_WARNINGS_MAX) (void)json_array_remove(model->warnings, before);
    model->shift.fresh = (struct shift_sample){.all = {0}};
}

static struct slice own_model_spell_gap(double gap, uint8_t ret_text[ABOUT_VALUE_BYTES_MAX]) {
    struct writer writer = writer_of(ret_text, ABOUT_VALUE_BYTES_MAX);
    decimal_put(&writer, llround(fmax(1, fmin(gap * BALLOT_GAP_ONE, (double)BALLOT_GAP_MAX))), BALLOT_GAP_DECIMALS);
    return writer_slice(&writer);
}

static struct slice own_model_line(struct own_model *model, struct slice subject, struct conformal_ballot ballot,
                                   double gap) {
    uint8_t digits[ABOUT_VALUE_BYTES_MAX];
    struct text *line = &model->line;
    line->bytes = 0;
    text_put_text(line, "{\"topic\":");
    text_put_string(line, slice_of_text(model->topic));
    text_put_text(line, ",\"subject\":");
    text_put_string(line, subject);
    text_put_text(line, ballot.answer >= 0 ? ",\"vote\":" : ",\"vote\":null");
    if (ballot.answer >= 0) {
        text_put_string(line, vote_hypothesis(model->terms.hypotheses, (uint32_t)ballot.answer));
        text_put_text(line, ",\"odds\":");
        text_put_whole(line, ballot.odds);
    }
    if (ballot.answer >= 0 && model->has_checkers) {
        text_put_text(line, ",\"gap\":");
        text_put(line, digits, own_model_spell_gap(gap, digits).bytes);
    }
    text_put_text(line, "}\n");
    CHECK(!line->failed);
    return slice_of(line->data, line->bytes);
}

static enum status own_model_check_columns(const struct own_model *model, uint64_t line, struct blame *ret_blame) {
    const struct guide_rules *rules = &model->importer->guide.columns;
    for (uint32_t r = 0; r < rules->count && model->reading->shares_guide; r++)
        if (((model->reading->rules_met | (own_model_may_lack(rules->list[r].role) ? model->rules_met : 0)) >> r &
             1) == 0)
            return blame_line(ret_blame, line, STATUS_MISSING, "there is no column \"%.*s\"",
                              (int)rules->list[r].right.bytes, (const char *)rules->list[r].right.data);
    rules = &model->importer->guide.choices;
    for (uint32_t r = 0; r < rules->count; r++)
        if (((model->reading->choices_met | model->importer->choices_met) >> r & 1) == 0)
            return blame_line(ret_blame, line, STATUS_MISSING,
                              "there is no column \"%.*s\" in any of the files (--only)",
                              (int)rules->list[r].left.bytes, (const char *)rules->list[r].left.data);
    return STATUS_OK;
}

static enum status own_model_take_case(void *context, const struct prediction *row, struct upload *upload,
                                       struct blame *ret_blame) {
    struct own_model *model = context;
    if (row->is_pending) return STATUS_OK;
    TRY(own_model_check_columns(model, row->line, ret_blame));
    TRY(prediction_check_subject(row->subject, row->line, ret_blame));
    TRY(predictions_keep_form(&model->form_name, row, ret_blame));
    if (row->judge.bytes > 0 && model->judges.count > 0 && dictionary_find(&model->judges, row->judge) == NULL)
        return blame_line(
            ret_blame, row->line, STATUS_CONFLICT,
            "the known answers are another model's; bring those of \"%.*s\", or if it is the same, name it alike in both files",
            (int)row->judge.bytes, (const char *)row->judge.data);
    const struct conformal_guess guess = predictions_guess(row, model->known.classes);
    const struct conformal_ballot unbacked =
        conformal_guess_abstains(guess) ? CONFORMAL_NO_BALLOT : (struct conformal_ballot){guess.answer, 1};
    const struct conformal_ballot ballot = model->known.count > 0 && (!model->is_shifted || model->allows_drift)
                                               ? conformal_cast(&model->calibration, guess)
                                               : unbacked;
    upload_add_line(upload, own_model_line(model, row->subject, ballot, guess.gap), row->line);
    model->cases++;
    if (model->known.count == 0) return STATUS_OK;
    shift_add(&model->shift, guess);
    model->sure += ballot.odds >= model->needed;
    model->repeated += dictionary_find(&model->subjects, row->subject) != NULL;
    if (model->cases % OWN_MODEL_STRETCH == 0 && model->reading->memory != NULL)
        own_model_check_shift(model, !model->allows_drift);
    return STATUS_OK;
}

void own_model_attach(struct own_model *model, struct upload_reading *reading, bool allows_drift) {
    model->allows_drift = allows_drift;
    model->reading = reading;
    reading->predict = own_model_take_case;
    reading->belief = NULL;
    reading->context = model;
    reading->wants_scores = reading->is_one_judge = true;
    if (model->known.count == 0) return;
    reading->shares_guide = own_model_shares_guide(reading->guide);
    reading->precedent = &model->precedent;
}

/* A quote in a subject is escaped, so the key is found only where own_model_line has put it. */
static void own_model_strip_odds(struct own_model *model, struct upload *ballots) {
    static const char key[] = ",\"odds\":";
    struct upload stripped = {0};
    struct text *line = &model->line;
    for (size_t i = 0; i < ballots->count; i++) {
        const struct slice old = upload_line_at(ballots, i);
        const uint8_t *odds = memmem(old.data, old.bytes, key, strlen(key));
        size_t at = odds != NULL ? (size_t)(odds - old.data) + strlen(key) : old.bytes;
        line->bytes = 0;
        text_put(line, old.data, at);
        if (odds != NULL) text_put_text(line, "1");
        while (at < old.bytes && old.data[at] >= '0' && old.data[at] <= '9') at++;
        text_put(line, old.data + at, old.bytes - at);
        CHECK(!line->failed);
        upload_add_line(&stripped, slice_of(line->data, line->bytes), ballots->lines[i].line);
    }
    upload_free(ballots);
    *ballots = stripped;
    model->sure = 0;
    model->is_stripped = true;
}

enum status own_model_judge_drift(struct own_model *model, struct upload *ballots) {
    if (model->known.count == 0 || model->allows_drift) return STATUS_OK;
    const struct credimus_doubt finding = shift_find(&model->shift, model->known.classes, model->terms.is_by_class);
    if (finding.code == CREDIMUS_DOUBT_NONE) return STATUS_OK;
    if (model->has_checkers) {
        own_model_strip_odds(model, ballots);
        return STATUS_OK;
    }
    known_warn_of_shift(&model->terms, finding, "this model", "so nothing was cast; " KNOWN_DRIFT_REMEDY,
                        model->warnings);
    return known_refuse(model->importer, STATUS_CONFLICT, model->warnings);
}

static void own_model_compare(struct own_model *model) {
    const struct conformal_calibration *record = &model->calibration;
    if (!model->importer->is_json)
        importer_note(model->importer,
                      "%u known answers, %u %% right; this model is sure enough in %u %% of today's cases",
                      record->known, own_model_percent(record->right, record->known),
                      own_model_percent(model->sure, model->cases));
    const size_t before = json_array_size(model->warnings);
    known_warn_of_ids(model->repeated, model->subjects.count, model->cases, model->warnings);
    known_print_warnings(model->importer, model->warnings, before);
    own_model_check_shift(model, model->is_stripped);
}

json_t *own_model_report(struct own_model *model) {
    const struct conformal_calibration *record = &model->calibration;
    if (model->known.count > 0)
        own_model_compare(model);
    else if (!model->importer->is_json)
        importer_note(
            model->importer,
            "without --known, these ballots give no immediate verdict; they count in the jury's next spot check");
    return json_pack("{s:I, s:I, s:I, s:I, s:I, s:O}", "known", (json_int_t)record->known, "right",
                     (json_int_t)record->right, "cases", (json_int_t)model->cases, "sure", (json_int_t)model->sure,
                     "odds_needed", (json_int_t)model->needed, "warnings", model->warnings);
}

/* One case. Too few numbers are typed to tell their scale, so it is that of the known answers. */

static bool own_model_add_up(const double *scores, uint32_t count, double whole) {
    double sum = 0;
    for (uint32_t h = 0; h < count; h++) sum += scores[h] >= 0 ? scores[h] : (double)INFINITY;
    return fabs(sum / whole - 1) <= 0.02;
}

static bool own_model_read_typed(const struct own_model *model, struct slice rest, double *scores,
                                 struct prediction *row) {
    const uint32_t classes = model->known.classes;
    bool is_given[HYPOTHESES_MAX] = {false};
    uint32_t count = 0;
    row->vote = vote_find_name(model->terms.hypotheses, rest);
    if (row->vote != PLAIN_NO_VOTE) return model->form == PREDICTION_LABEL;
    for (; rest.bytes > 0; count++) {
        const struct slice pair = scan_until(&rest, ",");
        size_t cut = pair.bytes;
        while (cut > 0 && pair.data[cut - 1] != '=') cut--;
        if (cut == 0) return false;
        row->vote = vote_find_name(model->terms.hypotheses, scan_trim(slice_of(pair.data, cut - 1)));
        if (row->vote == PLAIN_NO_VOTE || is_given[row->vote] ||
            !score_read(scan_trim(slice_of(pair.data + cut, pair.bytes - cut)), false, &row->confidence))
            return false;
        is_given[row->vote] = true;
        scores[row->vote] = row->confidence;
    }
    row->form = model->form;
    if (row->form == PREDICTION_CONFIDENCE) return count == 1 && row->confidence >= 0 && row->confidence <= 1;
    if (row->form == PREDICTION_LOGARITHMS) return count == classes && !own_model_add_up(scores, classes, 1);
    if (count == 1 && classes == 2) scores[1 - row->vote] = 1 - row->confidence;
    /* A class that is left out would be impossible, and the gap infinite. */
    return row->form == PREDICTION_PROBABILITIES && (count == classes || classes == 2) &&
           (own_model_add_up(scores, classes, 1) || own_model_add_up(scores, classes, 100));
}

enum status own_model_vote(struct own_model *model, const char *typed, json_t **ret_ballot) {
    static const char *const forms[] = {
        [PREDICTION_LABEL] = "bare labels, so give just a CLASS",
        [PREDICTION_CONFIDENCE] = "labels with a confidence, so give CLASS=NUMBER, from 0 to 1",
        [PREDICTION_PROBABILITIES] =
            "probabilities, so give CLASS=NUMBER,CLASS=NUMBER,... for all classes, which add up to 1",
        [PREDICTION_LOGARITHMS] =
            "logarithms or logits, so give CLASS=NUMBER,CLASS=NUMBER,... for all classes, and not as probabilities"};
    double scores[HYPOTHESES_MAX] = {0};
    struct prediction row = {.scores = scores};
    const struct conformal_calibration *record = &model->calibration;
    if (!own_model_read_typed(model, slice_of_text(typed), scores, &row)) {
        struct names classes = {""};
        for (uint32_t h = 0; h < record->classes; h++)
            (void)names_add(&classes, vote_hypothesis(model->terms.hypotheses, h));
        return importer_fail(model->importer, STATUS_USAGE, "the known cases have %s; the classes are %s",
                             forms[model->form], classes.text);
    }
    struct base_rates rates;
    struct blame blame;
    /* The known cases had this form, and were divided too. */
    MUST(base_rates_of(&model->importer->guide, model->terms.hypotheses, &rates, &blame));
    MUST(base_rates_divide(&rates, &row, scores, &blame));
    const struct conformal_guess guess = predictions_guess(&row, record->classes);
    const struct conformal_ballot ballot = conformal_cast(record, guess);
    if (ballot.answer < 0) {
        importer_note(model->importer, "no class leads, so this ballot abstains");
        *ret_ballot = json_pack("{s:n}", "vote");
        return STATUS_OK;
    }
    json_t *answer = json_array_get(model->terms.hypotheses, (size_t)ballot.answer);
    importer_note(
        model->importer,
        "%u known answers, %u %% right; they back \"%s\" with odds of %u, which is %ssure enough: it takes %" PRIu64,
        record->known, own_model_percent(record->right, record->known), json_string_value(answer), ballot.odds,
        ballot.odds >= model->needed ? "" : "not ", model->needed);
    *ret_ballot = json_pack("{s:O, s:I}", "vote", answer, "odds", (json_int_t)ballot.odds);
    uint8_t digits[ABOUT_VALUE_BYTES_MAX];
    const struct slice gap = own_model_spell_gap(guess.gap, digits);
    if (model->has_checkers)
        MUST(json_object_set_new(*ret_ballot, "gap", json_stringn((const char *)gap.data, gap.bytes)));
    return STATUS_OK;
}
