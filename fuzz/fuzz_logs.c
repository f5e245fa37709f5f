/* Fuzz target: the files of judges and loggers, as votes and as readings, whole and line by line. Every row is accounted for,
 * every vote is for the likeliest hypothesis, and every reading is a number with a time. */
#include <math.h>
#include <stdlib.h>

#include "base/decimal.h"
#include "codec/utf8.h"
#include "import/weigh/account.h"
#include "reader/sniff.h"
#include "require.h"
#include "text/scan.h"

static enum status fuzz_logs_take(void *context, const struct plain_row *row, struct blame *ret_blame) {
    int64_t unused;
    (void)ret_blame;
    require(json_object_get(context, "hypotheses") == NULL);
    require(row->subject[0] != '\0' && utf8_valid(slice_of_text(row->subject)) &&
            utf8_valid(slice_of_text(row->source)));
    require(row->at_us > 0 && decimal_parse(slice_of_text(row->value), 0, &unused) != STATUS_NOT_A_NUMBER);
    return STATUS_OK;
}

static enum status fuzz_logs_predict(void *context, const struct prediction *row, struct upload *upload,
                                     struct blame *ret_blame) {
    size_t hypotheses = json_array_size(json_object_get(context, "hypotheses"));
    (void)upload, (void)ret_blame;
    require(hypotheses > 0 && row->subject.bytes > 0 && utf8_valid(row->subject) && utf8_valid(row->judge));
    require(row->vote == PLAIN_NO_VOTE || row->vote < hypotheses);
    require(row->truth == PLAIN_NO_VOTE || row->truth < hypotheses);
    require(row->confidence >= 0 && row->confidence <= 1);
    for (size_t h = 0; h < hypotheses && row->form >= PREDICTION_PROBABILITIES; h++) {
        require(row->form == PREDICTION_LOGARITHMS ? row->scores[h] < HUGE_VAL
                                                   : row->scores[h] >= 0 && row->scores[h] <= 1);
        require(row->vote == PLAIN_NO_VOTE || row->scores[h] <= row->scores[row->vote]);
    }
    return STATUS_OK;
}

static enum status fuzz_logs_read(struct slice text, struct upload_reading *reading) {
    struct upload upload;
    struct blame blame = {0};
    char *copy = malloc(text.bytes);
    require(copy != NULL);
    memcpy(copy, text.data, text.bytes);
    enum status status = sniff_format(text) == SNIFFED_TABLE
                             ? upload_from_csv(copy, text.bytes, reading, &upload, &blame)
                             : upload_from_json(copy, text.bytes, reading, &upload, &blame);
    require(status == STATUS_OK || blame.text[0] != '\0');
    upload_free(&upload);
    free(copy);
    return status;
}

/* Takes the topic over. */
static void fuzz_logs_read_as(struct slice text, json_t *topic, bool is_compared) {
    enum { LINES_MAX = 8 };
    const struct upload_reading fresh = {.topic = topic,
                                         .take = is_compared ? fuzz_logs_take : NULL,
                                         .predict = is_compared ? fuzz_logs_predict : NULL,
                                         .wants_scores = text.bytes % 3 == 0,
                                         .context = topic,
                                         .certain = UPLOAD_CERTAIN_DEFAULT,
                                         .is_fresh = true,
                                         .now_us = UINT64_C(1772366400000000)};
    struct upload_reading reading = fresh;
    struct import_account account;
    if (fuzz_logs_read(text, &reading) == STATUS_OK) {
        account_of_evidence(&reading, &account);
        for (unsigned i = 0; i < ROW_FATES; i++) account.rows -= account.fates[i];
        require(account.rows == 0);
    }
    reading = fresh;
    reading.lacks_header = true;
    upload_remember(&reading);
    for (unsigned i = 0; i < LINES_MAX && text.bytes > 0 && !is_compared; i++) {
        struct slice line = scan_line(&text);
        if (line.bytes > 0) (void)fuzz_logs_read(line, &reading);
    }
    upload_forget(&reading);
    json_decref(topic);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct slice text = slice_of(data, bytes);
    if (bytes == 0) return 0;
    json_t *guessed = upload_guess_topic(text, NULL);
    if (guessed != NULL) fuzz_logs_read_as(text, guessed, true);
    fuzz_logs_read_as(text, json_pack("{s:o}", "hypotheses", upload_find_classes(&text, 1, NULL)), true);
    fuzz_logs_read_as(text,
                      bytes % 2 == 0 ? json_pack("{s:[ss]}", "hypotheses", "pass", "fail")
                                     : json_pack("{s:{s:s,s:i}}", "number", "unit", "Cel", "decimals", 1),
                      false);
    return 0;
}
