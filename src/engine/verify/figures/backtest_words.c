/* A backtest in words (figures/track_report.h), for the terminal, the report and Python. */
#include "figures/track_report.h"
#include "library/arguments.h"
#include "quorum/quorum.h"
#include "wire/questions/track_words.h"

/* A reason gets its remedy if it holds back more than one question in so many. */
enum { BACKTEST_TELLING = 10 };
/* Of the sensors that lack questions. */
enum { BACKTEST_NAMED_MAX = 8 };

/* What each report comes from. */
static const char *backtest_source(const struct credimus_backtest_record *record) {
    return record->period_s > 0 ? "station" : "sensor";
}

static void backtest_put_timing(struct prose *prose, const struct credimus_backtest_record *record) {
    static const struct {
        uint64_t seconds;
        const char *name;
    } units[] = {{86400, "day"}, {3600, "hour"}, {60, "minute"}, {1, "second"}};
    const uint64_t after_s = record->answer_after_us / 1000000, every = record->terms.answer_every;
    size_t unit = 0;
    while (after_s % units[unit].seconds != 0) unit++;
    if (every > 1)
        prose_put(prose, " after every %ju %ss", every, record->period_s > 0 ? "period" : "question");
    else if (after_s == 0 && !record->has_known_times)
        prose_put(prose, " after every %s", record->period_s > 0 ? "period" : "question");
    if (after_s > 0)
        prose_put(prose, " that come %ju %s%s late", after_s / units[unit].seconds, units[unit].name,
                  after_s == units[unit].seconds ? "" : "s");
    if (record->has_known_times) prose_put(prose, " once they were known");
}

static void backtest_put_outcome(struct prose *prose, const struct credimus_backtest_record *record) {
    const struct credimus_backtest *terms = &record->terms;
    const uint32_t borne = quorum_minority(terms->sensors);
    prose_put(prose, "At 1 in %u, with answers", terms->one_in);
    backtest_put_timing(prose, record);
    prose_put(prose, ", %ju of %ju questions would get a verdict. ", record->reasons[REASON_NONE],
              (uint64_t)terms->questions);
    if (borne > 0)
        prose_put(prose, "That allows for %u of the %u %ss to lie.", borne, terms->sensors, backtest_source(record));
    else
        prose_put(prose, "That allows for no liar, which would take 4 %ss.", backtest_source(record));
    if (record->liars > 0)
        prose_put(prose, " Here %u %s %s.", record->liars, record->liars == 1 ? "lies" : "lie",
                  record->is_ambush ? "whenever that wins a wrong verdict" : "on every question");
    prose_put(prose, "\n");
}

static void backtest_put_hypothesis(struct prose *prose, const struct credimus_backtest_record *record,
                                    struct slice name, uint32_t h) {
    const struct track_counts *of = &record->track.record.of[h];
    prose_put(prose, "%.*s: ", PROSE_SLICE(name));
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
    const char *opening = record->period_s > 0 ? "Questions on which a station has no reading: "
                                               : "Questions without a report count as silence: ";
    uint32_t named = 0;
    for (uint32_t m = 0; m < view->places; m++)
        if (record->silences[m] > 0 && named++ < BACKTEST_NAMED_MAX)
            prose_put(prose, "%s%.*s on %ju", named == 1 ? opening : ", ", PROSE_SLICE(view->members[m]),
                      record->silences[m]);
    if (named > BACKTEST_NAMED_MAX)
        prose_put(prose, ", and %u more %ss", named - BACKTEST_NAMED_MAX, backtest_source(record));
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

static void backtest_put_details(struct prose *prose, const struct credimus_backtest_record *record,
                                 const struct track_view *view) {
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
            "Of the due answers, %ju are missing and so overdue, and %ju are unknown. A verdict on such a question counts as wrong under each rival.%s\n",
            record->unanswered, record->unknown,
            record->period_s > 0 && record->unanswered > 0
                ? " If the logger or the reference was down then, add --gaps outage."
                : "");
    if (record->outages > 0)
        prose_put(prose, "Of the due answers, %ju are outages. Those cost credit, and do not count as wrong.\n",
                  record->outages);
}

void backtest_put_remarks(struct prose *prose, const struct credimus_backtest_record *record,
                          const struct track_view *view) {
    backtest_put_outcome(prose, record);
    backtest_put_details(prose, record, view);
}

/* Only for the text, since the report and the JSON have them in a table. */
static void backtest_put_reputations(struct prose *prose, const struct credimus_backtest_record *record,
                                     const struct track_view *view) {
    for (uint32_t m = 0; m < view->places; m++)
        prose_put(prose, "%s%.*s %.2f", m == 0 ? "Reputations at the end, from 0 to 1: " : ", ",
                  PROSE_SLICE(view->members[m]), (double)view->track->reputations[m] / TRACK_REPUTATION_ONE);
    prose_put(prose, ". A low one means that the evidence of that %s is hardly used, and proves no fault.\n",
              backtest_source(record));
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
                                      .check_one_in = record->terms.check_one_in, .period_s = record->period_s};
    if (is_html) {
        backtest_put_remarks(&plain, record, &view);
        backtest_put_findings(&plain, record, &view);
        track_report_put_html(&whole, &(struct track_report){view, .check_one_in = words.check_one_in,
                                                             .remarks = writer_slice(&plain.writer)});
    } else {
        backtest_put_outcome(&whole, record);
        backtest_put_tables(&whole, record, &view);
        prose_put(&whole, "\n");
        backtest_put_details(&whole, record, &view);
        backtest_put_reputations(&whole, record, &view);
        track_words_put(&whole.writer, &words, "");
    }
    writer_put_u8(&whole.writer, 0);
    return whole.writer.overflowed ? (int)library_refuse(STATUS_NO_SPACE, "size: the text needs more", fault) : 0;
}
