#include "wire/questions/track_words.h"

#include "base/check.h"
#include "codec/rfc3339.h"

/* With commas between the thousands, and then a text. */
static void track_words_count(struct writer *writer, uint64_t count, const char *then) {
    uint64_t unit = 1;
    while (count / unit >= 1000) unit *= 1000;
    writer_put_decimal(writer, count / unit);
    for (; unit > 1; unit /= 1000) {
        const uint64_t group = count % unit / (unit / 1000);
        writer_put_text(writer, group < 10 ? ",00" : group < 100 ? ",0" : ",");
        writer_put_decimal(writer, group);
    }
    writer_put_text(writer, then);
}

static void track_words_name(struct writer *writer, const char *before, struct slice name, const char *then) {
    writer_put_text(writer, before);
    writer_put(writer, name.data, name.bytes);
    writer_put_text(writer, then);
}

void track_words_promise(struct writer *writer, const struct track_words *words) {
    track_words_name(writer, "If ", words->checker,
                     words->checker.bytes > 0 ? " answers truly" : "the answers are true");
    writer_put_text(writer, ", then at each verdict, at most 1 in ");
    track_words_count(
        writer, words->one_in,
        " of the answered questions with each other truth had got a wrong verdict, and over four fifths of the calls for its outcome had been confirmed since their credit was last 0."
        " That is a record, and no probability of any one verdict.");
}

void track_words_truth(struct writer *writer, const struct track_words *words, uint32_t truth) {
    CHECK(truth < words->record->hypotheses_count);
    const struct track_counts *of = &words->record->of[truth];
    const struct track_errors errors = track_record_errors(words->record, truth);
    if (of->answered == 0) {
        track_words_name(writer, "No answer has been ", words->hypotheses[truth],
                         ", so the record says nothing of such questions.");
    } else {
        writer_put_text(writer, "Of ");
        track_words_count(writer, of->answered, " answered question");
        track_words_name(writer, of->answered == 1 ? " that was " : "s that were ", words->hypotheses[truth], ", ");
        track_words_count(writer, of->wrong, " got a wrong verdict.");
    }
    if (errors.wrong == of->wrong) return;
    writer_put_text(writer, " With the overdue and forfeited verdicts, ");
    track_words_count(writer, errors.wrong, " of ");
    track_words_count(writer, errors.questions, errors.wrong == 1 ? " counts as wrong." : " count as wrong.");
}

void track_words_scope(struct writer *writer, const struct track_words *words) {
    const struct track_record *record = words->record;
    char time[RFC3339_BYTES];
    uint64_t overdue = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) overdue += record->of[h].overdue;
    if (record->since_us > 0)
        track_words_name(writer, "The record began at ",
                         slice_of_text(rfc3339_put(record->since_us, RFC3339_SECONDS, time)), ". ");
    if (words->check_one_in > 1) {
        writer_put_text(writer, "One question in ");
        track_words_count(writer, words->check_one_in, " is drawn to be answered. ");
    }
    if (record->waiting == 0) {
        writer_put_text(writer, "No verdict awaits its answer.");
        return;
    }
    track_words_count(writer, record->waiting,
                      record->waiting == 1 ? " verdict awaits its answer, and "
                                           : " verdicts await their answers, and ");
    track_words_count(writer, overdue, overdue == 1 ? " is overdue." : " are overdue.");
}

void track_words_put(struct writer *writer, const struct track_words *words, const char *indent) {
    writer_put_text(writer, indent);
    track_words_promise(writer, words);
    for (uint32_t truth = 0; truth < words->record->hypotheses_count; truth++) {
        track_words_name(writer, "\n", slice_of_text(indent), "");
        track_words_truth(writer, words, truth);
    }
    track_words_name(writer, "\n", slice_of_text(indent), "");
    track_words_scope(writer, words);
    writer_put_u8(writer, '\n');
}
