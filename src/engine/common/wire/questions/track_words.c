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

static const char *track_words_noun(const struct track_words *words) {
    return words->period_s == 60      ? "minute"
           : words->period_s == 3600  ? "hour"
           : words->period_s == 86400 ? "day"
           : words->period_s > 0      ? "period"
                                      : "question";
}

/* Rules 13 don't count the waiting verdicts by outcome, and no rules those that a draw has passed over. */
void track_words_said(struct writer *writer, const struct track_words *words, uint32_t outcome) {
    CHECK(outcome < words->record->hypotheses_count);
    const struct track_counts *of = &words->record->of[outcome];
    const uint64_t unchecked = track_unchecked(of), said = of->right + of->mistaken + unchecked;
    const bool is_exact = words->check_one_in <= 1 && (words->record->has_stakes || words->record->waiting == 0);
    if (said == 0) {
        track_words_name(writer, is_exact ? "It has not said \"" : "No verdict of \"", words->hypotheses[outcome],
                         is_exact ? (words->has_outcome ? "\" before." : "\" yet.") : "\" is checked yet.");
        return;
    }
    track_words_name(writer, "It has said \"", words->hypotheses[outcome], is_exact ? "\" " : "\" at least ");
    track_words_count(writer, said, said == 1 ? " time: " : " times: ");
    track_words_count(writer, of->right, of->right == 1 ? " was right, " : " were right, ");
    track_words_count(writer, of->mistaken, " wrong, and ");
    track_words_count(writer, unchecked, unchecked == 1 ? " is not checked." : " are not checked.");
}

void track_words_truth(struct writer *writer, const struct track_words *words, uint32_t truth) {
    CHECK(truth < words->record->hypotheses_count);
    const struct track_counts *of = &words->record->of[truth];
    const struct track_errors errors = track_record_errors(words->record, truth);
    if (of->answered == 0) {
        track_words_name(writer, "No checked ", slice_of_text(track_words_noun(words)), " was ");
        track_words_name(writer, "", words->hypotheses[truth], ".");
    } else {
        writer_put_text(writer, "Of ");
        track_words_count(writer, of->answered, " checked ");
        writer_put_text(writer, track_words_noun(words));
        track_words_name(writer, of->answered == 1 ? " that was " : "s that were ", words->hypotheses[truth],
                         ", it called ");
        track_words_count(writer, of->wrong, " ");
        track_words_name(writer, "",
                         words->record->hypotheses_count == 2 ? words->hypotheses[1 - truth]
                                                              : slice_of_text("something else"),
                         ".");
    }
    if (errors.wrong == of->wrong) return;
    writer_put_text(writer, " With the overdue and forfeited verdicts, ");
    track_words_count(writer, errors.wrong, " of ");
    track_words_count(writer, errors.questions, errors.wrong == 1 ? " counts as wrong." : " count as wrong.");
}

void track_words_promise(struct writer *writer, const struct track_words *words) {
    const struct name_list *trusted = &words->record->trusted;
    struct slice name;
    writer_put_text(writer, "The bound on wrong verdicts is 1 in ");
    track_words_count(writer, words->one_in, " for each truth. All this holds if ");
    if (trusted->count == 0)
        track_words_name(writer, "", words->checker,
                         words->checker.bytes > 0 ? " answers truly." : "the answers are true.");
    for (struct name_list rest = *trusted; name_list_next(&rest, &name);)
        track_words_name(writer, "", name,
                         rest.count > 1       ? ", "
                         : rest.count == 1    ? " and "
                         : trusted->count > 1 ? " answer truly."
                                              : " answers truly.");
}

void track_words_scope(struct writer *writer, const struct track_words *words) {
    const struct track_record *record = words->record;
    char time[RFC3339_BYTES];
    uint64_t overdue = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) overdue += record->of[h].overdue;
    if (record->since_us > 0)
        track_words_name(writer, "The record began at ",
                         slice_of_text(rfc3339_put(record->since_us, RFC3339_SECONDS, time)), ". ");
    if (words->as_of_us > 0)
        track_words_name(writer, "These are its counts as of ",
                         slice_of_text(rfc3339_put(words->as_of_us, RFC3339_SECONDS, time)), ". ");
    if (words->check_one_in > 1) {
        writer_put_text(writer, "It covers only the one question in ");
        track_words_count(writer, words->check_one_in, " that is drawn to be answered. ");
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

static void track_words_line(struct writer *writer, const struct track_words *words, const char *indent,
                             void (*put)(struct writer *writer, const struct track_words *words, uint32_t hypothesis),
                             uint32_t hypothesis) {
    writer_put_text(writer, indent);
    put(writer, words, hypothesis);
    writer_put_u8(writer, '\n');
}

void track_words_put(struct writer *writer, const struct track_words *words, const char *indent) {
    const uint32_t count = words->record->hypotheses_count, first = words->has_outcome ? words->outcome : 0;
    for (uint32_t i = 0; i < count; i++) {
        if (i == 0 || !words->has_outcome)
            track_words_line(writer, words, indent, track_words_said, (first + i) % count);
        track_words_line(writer, words, indent, track_words_truth, (first + i) % count);
    }
    writer_put_text(writer, indent);
    track_words_promise(writer, words);
    track_words_name(writer, "\n", slice_of_text(indent), "");
    track_words_scope(writer, words);
    writer_put_u8(writer, '\n');
}
