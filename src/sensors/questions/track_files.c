#include "questions/track_files.h"

#include "arrays/logliks.h"
#include "base/check.h"
#include "import/weigh/offline.h"
#include "reader/evidence/short_path.h"
#include "reader/evidence/vote.h"
#include "text/scan.h"

static enum status track_file_hand_over(const struct track_file *file, const struct prediction *prediction,
                                        struct track_row row, struct blame *ret_blame) {
    row.line = prediction->line;
    row.sensor = prediction->judge;
    row.is_numbered = prediction->is_numbered;
    if (row.is_numbered && !file->is_joined)
        return blame_line(ret_blame, row.line, STATUS_MISSING,
                          "no column names the questions; call it \"subject\", or add --column subject=NAME");
    TRY(prediction_check_subject(row.subject, row.line, ret_blame));
    return file->take(file->context, &row, ret_blame);
}

static enum status track_file_take_report(void *context, const struct prediction *prediction, struct upload *upload,
                                          struct blame *ret_blame) {
    const struct track_file *file = context;
    const uint32_t count = (uint32_t)json_array_size(file->hypotheses);
    double nats[TRACK_HYPOTHESES_MAX] = {0};
    int64_t quanta[TRACK_HYPOTHESES_MAX];
    if (prediction->form < PREDICTION_PROBABILITIES)
        return prediction->vote == PLAIN_NO_VOTE
                   ? STATUS_OK
                   : blame_line(ret_blame, prediction->line, STATUS_BAD_VALUE,
                                "this is a vote, but a question takes a log-likelihood for each hypothesis");
    for (uint32_t h = 0; h < count; h++)
        nats[h] = prediction->form == PREDICTION_LOGARITHMS ? prediction->scores[h] : log(prediction->scores[h]);
    if (!logliks_to_quanta(nats, count, quanta))
        return blame_line(ret_blame, prediction->line, STATUS_BAD_VALUE, "these scores rule out every class");
    return track_file_hand_over(
        file, prediction, (struct track_row){.subject = prediction->subject, .quanta = quanta, .upload = upload},
        ret_blame);
}

/* Our own tables put an apostrophe before a subject that a spreadsheet would run (publish/case_table.h). */
static struct slice track_file_unmarked(struct slice subject) {
    struct slice rest = subject;
    if (!scan_prefix(&rest, "'")) return subject;
    struct slice formula = rest;
    while (scan_prefix(&formula, " ")) continue;
    return scan_begins(formula, "=+-@'") ? rest : subject;
}

static enum status track_file_take_answer(void *context, const struct prediction *prediction, struct upload *upload,
                                          struct blame *ret_blame) {
    struct track_row row = {.subject = track_file_unmarked(prediction->subject),
                            .truth = (int32_t)prediction->truth,
                            .written = prediction->written_truth};
    (void)upload;
    if (prediction->truth == PLAIN_NO_VOTE) {
        if (row.written.bytes == 0 || scan_is(row.written, "skip pending na n/a nan null -")) return STATUS_OK;
        row.truth = scan_is(row.written, "?")                 ? TRUTH_UNKNOWN
                    : scan_is(row.written, TRUTH_OUTAGE_WORD) ? TRUTH_OUTAGE
                                                              : TRACK_ROW_STRANGER;
    }
    return track_file_hand_over(context, prediction, row, ret_blame);
}

bool track_file_fits(const json_t *topic) {
    const json_t *hypotheses = json_object_get(topic, "hypotheses");
    const size_t count = json_array_size(hypotheses);
    bool fits = strcmp(reply_text(topic, "kind", ""), "question") == 0 && count >= HYPOTHESES_MIN &&
                count <= TRACK_HYPOTHESES_MAX;
    for (size_t h = 0; h < count; h++) fits &= json_is_string(json_array_get(hypotheses, h));
    return fits;
}

void track_file_attach(struct track_file *file, struct upload_reading *reading) {
    reading->predict = track_file_take_report;
    reading->context = file;
    reading->belief = NULL;
    reading->wants_scores = reading->is_tracked = reading->is_one_judge = true;
}

/* Nothing is guessed of a class here, so there is no layout to check or to save. */
static enum status track_file_read(struct importer *importer, struct input *input, struct track_file *file,
                                   struct upload_reading reading) {
    const size_t count = json_array_size(file->hypotheses);
    struct layouts *layouts = importer->layouts;
    json_t *topic = json_pack("{s:O}", "hypotheses", file->hypotheses);
    CHECK(topic != NULL && count >= HYPOTHESES_MIN && count <= TRACK_HYPOTHESES_MAX);
    reading.topic = topic;
    reading.context = file;
    reading.short_path = file->short_path;
    reading.wants_scores = reading.is_tracked = true;
    reading.shares_guide = file->is_joined;
    importer->layouts = NULL;
    const enum status status = input_grouped_rows(importer, input, &reading, file->accounts);
    importer->layouts = layouts;
    file->rules_met |= reading.rules_met;
    json_decref(topic);
    return status;
}

enum status track_file_read_reports(struct importer *importer, struct input *input, struct track_file *file) {
    return track_file_read(
        importer, input, file,
        (struct upload_reading){.predict = track_file_take_report, .is_one_judge = !file->is_joined});
}

enum status track_file_read_answers(struct importer *importer, struct input *input, struct track_file *file) {
    return track_file_read(importer, input, file,
                           (struct upload_reading){.predict = track_file_take_answer, .wants_answers = true});
}
