/* A backtest in words (figures/track_report.h), for the terminal, the report and Python. */
#include "figures/track_report.h"
#include "library/arguments.h"
#include "quorum/quorum.h"
#include "wire/questions/track_words.h"

/* A reason gets its remedy if it holds back more than one question in so many. */
enum { BACKTEST_TELLING = 10 };
/* Of the sensors that lack questions. */
enum { BACKTEST_NAMED_MAX = 8 };

static double backtest_percent(uint64_t part, uint64_t whole) { return 100.0 * (double)part / (double)whole; }

static void backtest_put_outcome(struct prose *prose, const struct credimus_backtest_record *record) {
    const struct credimus_backtest *terms = &record->terms;
    const uint32_t liars = quorum_minority(terms->sensors);
    prose_put(prose, "At 1 in %u, with answers after every ", terms->one_in);
    prose_put(prose, terms->answer_every == 1 ? "question" : "%u questions", terms->answer_every);
    prose_put(prose, ", %ju of %ju questions would get a verdict. ", record->reasons[REASON_NONE],
              (uint64_t)terms->questions);
    if (liars > 0)
        prose_put(prose, "That allows for %u of the %u sensors to lie.\n", liars, terms->sensors);
    else
        prose_put(prose, "That allows for no liar, which would take 4 sensors.\n");
}

static void backtest_put_hypothesis(struct prose *prose, const struct credimus_backtest_record *record,
                                    struct slice name, uint32_t h) {
    const struct track_counts *of = &record->track.record.of[h];
    prose_put(prose, "%.*s: ", PROSE_SLICE(name));
    if (of->answered > 0)
        prose_put(prose, "%.1f %% right, %.1f %% wrong and %.1f %% undecided. ",
                  backtest_percent(of->right, of->answered), backtest_percent(of->wrong, of->answered),
                  backtest_percent(of->answered - of->right - of->wrong, of->answered));
    if (record->first_verdicts[h] > 0)
        prose_put(prose, "Its first verdict is on question %ju.", record->first_verdicts[h]);
    else if (of->answered < TRACK_CREDIT_NEEDED)
        prose_put(prose, "No verdict names it: that takes %d confirmed calls, and %ju answers name it.",
                  TRACK_CREDIT_NEEDED, of->answered);
    else
        prose_put(prose, "No verdict names it.");
    if (!track_errors_are_within(track_record_errors(&record->track.record, h), record->terms.one_in))
        prose_put(prose, " It ends over the bound, which stops the verdicts for its rivals.");
    prose_put(prose, "\n");
}

static void backtest_put_silent(struct prose *prose, const struct credimus_backtest_record *record,
                                const struct track_view *view) {
    uint32_t named = 0;
    for (uint32_t m = 0; m < view->places; m++)
        if (record->silences[m] > 0 && named++ < BACKTEST_NAMED_MAX)
            prose_put(prose, "%s%.*s on %ju", named == 1 ? "Questions without a report count as silence: " : ", ",
                      PROSE_SLICE(view->members[m]), record->silences[m]);
    if (named > BACKTEST_NAMED_MAX) prose_put(prose, ", and %u more sensors", named - BACKTEST_NAMED_MAX);
    if (named > 0) prose_put(prose, ".\n");
}

static void backtest_put_remedy(struct prose *prose, const struct credimus_backtest_record *record,
                                enum track_reason reason) {
    const struct credimus_backtest *terms = &record->terms;
    const bool lacks_answers = record->unanswered + record->unknown > 0;
    if (reason == REASON_NO_QUORUM)
        prose_put(prose, " It takes %u of the %u sensors. Check that they name the questions alike.",
                  track_quorum(terms->sensors, terms->sensors, THRESHOLD_DEFAULT), terms->sensors);
    else if (reason == REASON_WEAK_EVIDENCE && quorum_minority(terms->sensors) > 0)
        prose_put(
            prose,
            " The rule leaves out the strongest %u of the reports on each question, in case of lies. More sensors that see the truth would help.",
            quorum_minority(terms->sensors));
    else if (reason == REASON_WEAK_EVIDENCE)
        prose_put(prose, " More sensors that see the truth would help.");
    else if (reason == REASON_LOW_CREDIT)
        prose_put(
            prose,
            " A hypothesis needs %d confirmed calls, and each wrong or unanswered one takes %d of those away. A longer history or earlier answers may help.",
            TRACK_CREDIT_NEEDED, TRACK_STAKE);
    else if (reason == REASON_UNSEEN_RIVAL)
        prose_put(prose, " At 1 in %u, each hypothesis must have been the answer %u times before it is ruled out.",
                  terms->one_in, terms->one_in);
    else if (lacks_answers)
        prose_put(prose, " Verdicts without an answer count towards that, so answer every question.");
    else if (reason == REASON_OVER_BOUND)
        prose_put(prose,
                  " Earlier answers would stop a run of wrong verdicts sooner. Or allow more errors than 1 in %u.",
                  terms->one_in);
    else if (terms->waiting_max > 0)
        prose_put(prose, " Answer sooner, or let more than %u wait.", terms->waiting_max);
    else
        prose_put(prose,
                  " Each call that waits stakes %d confirmed ones, so answer sooner, or give a longer history.",
                  TRACK_STAKE);
}

void backtest_put_remarks(struct prose *prose, const struct credimus_backtest_record *record,
                          const struct track_view *view) {
    backtest_put_outcome(prose, record);
    for (uint32_t h = 0; h < record->terms.hypotheses; h++)
        backtest_put_hypothesis(prose, record, view->hypotheses[h], h);
    for (enum track_reason reason = REASON_NO_QUORUM; reason < TRACK_REASONS; reason++) {
        if (record->reasons[reason] == 0) continue;
        prose_put(prose, "No verdict on %ju: %s.", record->reasons[reason], track_reason_text(reason));
        if (record->reasons[reason] > record->terms.questions / BACKTEST_TELLING)
            backtest_put_remedy(prose, record, reason);
        prose_put(prose, "\n");
    }
    backtest_put_silent(prose, record, view);
    if (record->unanswered + record->unknown > 0)
        prose_put(
            prose,
            "Of the due answers, %ju are missing and so overdue, and %ju are unknown. A verdict on such a question counts as wrong under each rival.\n",
            record->unanswered, record->unknown);
    if (record->outages > 0)
        prose_put(prose, "Of the due answers, %ju are outages. Those cost credit, and don't count as wrong.\n",
                  record->outages);
}

/* Only for the text, since the report and the JSON have them in a table. */
static void backtest_put_reputations(struct prose *prose, const struct track_view *view) {
    for (uint32_t m = 0; m < view->places; m++)
        prose_put(prose, "%s%.*s %.2f", m == 0 ? "Reputations at the end, from 0 to 1: " : ", ",
                  PROSE_SLICE(view->members[m]), (double)view->track->reputations[m] / TRACK_REPUTATION_ONE);
    prose_put(prose, ". A low one means that the evidence of that sensor is hardly used, and proves no fault.\n");
}

static bool backtest_take_names(const char *const *names, uint32_t count, size_t bytes_max, struct slice *ret_names) {
    for (uint32_t i = 0; i < count; i++) {
        if (names[i] == NULL || names[i][0] == '\0' || strlen(names[i]) > bytes_max) return false;
        ret_names[i] = slice_of_text(names[i]);
    }
    return true;
}

int credimus_backtest_describe(const struct credimus_backtest_record *record, const char *const *hypotheses,
                               const char *const *sensors, int format, char *text, size_t size, const char **fault) {
    struct slice hypothesis_names[TRACK_HYPOTHESES_MAX], sensor_names[MEMBERS_MAX];
    char remarks[BACKTEST_REMARKS_BYTES_MAX];
    const bool is_html = format == CREDIMUS_BACKTEST_HTML;
    struct prose whole = {writer_of(text, size), .is_html = is_html, .is_plain = !is_html},
                 plain = {writer_of(remarks, sizeof remarks), .is_plain = true};
    if (format != CREDIMUS_BACKTEST_TEXT && format != CREDIMUS_BACKTEST_HTML)
        return (int)library_refuse(STATUS_BAD_VALUE, "format: expected text or HTML", fault);
    if (!backtest_take_names(hypotheses, record->terms.hypotheses, HYPOTHESIS_BYTES_MAX, hypothesis_names))
        return (int)library_refuse(STATUS_BAD_VALUE, "hypotheses: each needs a name of 1 to 128 bytes", fault);
    if (!backtest_take_names(sensors, record->terms.sensors, SIZE_MAX, sensor_names))
        return (int)library_refuse(STATUS_BAD_VALUE, "sensors: each needs a name", fault);
    const struct track_view view = backtest_view(record, hypothesis_names, sensor_names);
    const struct track_words words = {&record->track.record, hypothesis_names, record->terms.one_in,
                                      .check_one_in = record->terms.check_one_in};
    backtest_put_remarks(&plain, record, &view);
    if (is_html) {
        track_report_put_html(&whole, &(struct track_report){view, .check_one_in = words.check_one_in,
                                                             .remarks = writer_slice(&plain.writer)});
    } else {
        writer_put(&whole.writer, remarks, plain.writer.bytes);
        backtest_put_reputations(&whole, &view);
        track_words_put(&whole.writer, &words, "");
    }
    writer_put_u8(&whole.writer, 0);
    return whole.writer.overflowed ? (int)library_refuse(STATUS_NO_SPACE, "size: the text needs more", fault) : 0;
}
