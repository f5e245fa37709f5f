/* The report of a track record (figures/track_report.h). All its plots have the answers so far as their time. */
#include "base/num.h"
#include "codec/rfc3339.h"
#include "figures/html.h"
#include "figures/track_report.h"
#include "wire/questions/track_words.h"

/* The frame of a hypothesis' plot. */
enum { TRACK_HTML_LEFT = 104, TRACK_HTML_WIDTH = 710, TRACK_HTML_TOP = 36, TRACK_HTML_HEIGHT = 140 };
/* From the bottom of a bar up. */
enum { TRACK_HTML_WRONG, TRACK_HTML_RIGHT, TRACK_HTML_UNDECIDED, TRACK_HTML_PARTS };

/* The history, from a point before any answer to the present. */
struct track_html {
    struct prose *prose;
    const struct track_report *report;
    const struct track *track;
    struct track_words words;
    uint32_t count;
    struct track_point *points[TRACK_POINTS_MAX + 2];
    struct track_point first, between[TRACK_POINTS_MAX], last;
};

/* A correction takes a question out of the earlier counts too, so that the bars add up to the present ones. */
static void track_html_take_back(struct track_point *point, const struct track_point *next) {
    for (uint32_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) {
        const uint64_t undecided = num_min_u64(point->answered[h] - point->right[h] - point->wrong[h],
                                               next->answered[h] - next->right[h] - next->wrong[h]);
        point->right[h] = num_min_u64(point->right[h], next->right[h]);
        point->wrong[h] = num_min_u64(point->wrong[h], next->wrong[h]);
        point->answered[h] = point->right[h] + point->wrong[h] + undecided;
    }
}

static void track_html_find_points(struct track_html *html) {
    const struct track *track = html->track;
    html->first = (struct track_point){.time_us = track->record.since_us};
    memset(html->first.reputations, TRACK_POINT_ONE / (TRACK_REPUTATION_ONE / TRACK_REPUTATION_FIRST), MEMBERS_MAX);
    track_point_now(track, html->report->view.now_us, &html->last);
    html->points[html->count++] = &html->first;
    for (uint32_t i = 0; i < track->points_count && track->points[i].answers < track->answers; i++) {
        html->between[i] = track->points[i];
        html->points[html->count++] = &html->between[i];
    }
    html->points[html->count++] = &html->last;
    for (uint32_t i = html->count - 1; i > 0; i--) track_html_take_back(html->points[i - 1], html->points[i]);
}

/* From 0 to 1. */
static double track_html_time(const struct track_html *html, uint32_t i) {
    return html->last.answers > 0 ? (double)html->points[i]->answers / (double)html->last.answers : i;
}

/* Adds the questions with one truth that were answered between two points. Returns how many. */
static uint64_t track_html_add(struct html_part parts[TRACK_HTML_PARTS], const struct track_point *from,
                               const struct track_point *to, uint32_t h) {
    const uint64_t right = to->right[h] - from->right[h], wrong = to->wrong[h] - from->wrong[h],
                   undecided = to->answered[h] - from->answered[h] - right - wrong;
    parts[TRACK_HTML_WRONG] = (struct html_part){"wrong", "bad", parts[TRACK_HTML_WRONG].count + wrong};
    parts[TRACK_HTML_RIGHT] = (struct html_part){"right", "good", parts[TRACK_HTML_RIGHT].count + right};
    parts[TRACK_HTML_UNDECIDED] =
        (struct html_part){"undecided", "idle", parts[TRACK_HTML_UNDECIDED].count + undecided};
    return right + wrong + undecided;
}

static void track_html_put_lines(struct prose *prose, struct slice lines, bool are_warnings) {
    for (size_t begin = 0, end = 0; begin < lines.bytes; begin = ++end) {
        while (end < lines.bytes && lines.data[end] != '\n') end++;
        prose_put(prose, are_warnings ? "<p class='warning'>%.*s</p>\n" : "<p>%.*s</p>\n",
                  PROSE_SLICE(slice_of(lines.data + begin, end - begin)));
    }
}

/* Plots. */

static void track_html_put_axes(const struct track_html *html, uint64_t most) {
    const int bottom = TRACK_HTML_TOP + TRACK_HTML_HEIGHT;
    prose_put(html->prose, "<text y='18'>Questions</text>");
    for (int half = 0; half <= 2; half++) {
        const int y = bottom - TRACK_HTML_HEIGHT * half / 2;
        prose_put(html->prose,
                  "<path d='M%d %dh%d' stroke='var(--rule)'/><text x='%d' y='%d' text-anchor='end'>%ju</text>",
                  TRACK_HTML_LEFT, y, TRACK_HTML_WIDTH, TRACK_HTML_LEFT - 12, y + 4, most / 2 * (uint64_t)half);
    }
    for (uint32_t end = 0; end <= 1; end++) {
        const struct track_point *point = end ? &html->last : &html->first;
        char time[RFC3339_BYTES];
        prose_put(html->prose, "<text x='%d' y='%d' text-anchor='%s'>%ju answer%s",
                  TRACK_HTML_LEFT + (end ? TRACK_HTML_WIDTH : 0), bottom + 24, end ? "end" : "start", point->answers,
                  point->answers == 1 ? "" : "s");
        if (point->time_us > 0)
            prose_put(html->prose, ", %.*s", 10, rfc3339_put(point->time_us, RFC3339_SECONDS, time));
        prose_put(html->prose, "</text>");
    }
}

static void track_html_put_bar(const struct track_html *html, uint32_t i, uint32_t h, uint64_t most) {
    struct html_part parts[TRACK_HTML_PARTS] = {0};
    const double left = TRACK_HTML_WIDTH * track_html_time(html, i - 1),
                 width = TRACK_HTML_WIDTH * track_html_time(html, i) - left;
    double y = TRACK_HTML_TOP + TRACK_HTML_HEIGHT;
    if (track_html_add(parts, html->points[i - 1], html->points[i], h) == 0) return;
    prose_put(html->prose, "<g><title>Answers %ju to %ju: %ju right, %ju wrong, %ju undecided</title>",
              html->points[i - 1]->answers + 1, html->points[i]->answers, parts[TRACK_HTML_RIGHT].count,
              parts[TRACK_HTML_WRONG].count, parts[TRACK_HTML_UNDECIDED].count);
    for (const struct html_part *part = parts; part < parts + TRACK_HTML_PARTS; part++) {
        const double height = TRACK_HTML_HEIGHT * (double)part->count / (double)most;
        if (part->count == 0) continue;
        y -= height;
        prose_put(html->prose, "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='var(--%s)'/>",
                  TRACK_HTML_LEFT + left, y, width > 2 ? width - 1 : 1, height, part->colour);
    }
    prose_put(html->prose, "</g>\n");
}

static void track_html_put_plot(const struct track_html *html, uint32_t h) {
    uint64_t most = 1;
    for (uint32_t i = 1; i < html->count; i++) {
        struct html_part parts[TRACK_HTML_PARTS] = {0};
        most = num_max_u64(most, track_html_add(parts, html->points[i - 1], html->points[i], h));
    }
    most += most % 2;
    prose_put(
        html->prose,
        "<div class='fates'><svg viewBox='0 0 820 210' role='img' aria-label='Right, wrong and undecided questions that were %.*s, over time'>",
        PROSE_SLICE(html->words.hypotheses[h]));
    track_html_put_axes(html, most);
    for (uint32_t i = 1; i < html->count; i++) track_html_put_bar(html, i, h, most);
    prose_put(html->prose, "</svg></div>\n");
}

/* Sections. */

static void track_html_put_summary(const struct track_html *html) {
    static const char *const titles[TRACK_HTML_PARTS] = {"Wrong verdicts", "Right verdicts", "Undecided"};
    static const int order[TRACK_HTML_PARTS] = {TRACK_HTML_RIGHT, TRACK_HTML_WRONG, TRACK_HTML_UNDECIDED};
    struct prose *prose = html->prose;
    struct html_part parts[TRACK_HTML_PARTS] = {0};
    uint64_t answered = 0;
    for (uint32_t h = 0; h < html->track->record.hypotheses_count; h++)
        answered += track_html_add(parts, &html->first, &html->last, h);
    prose_put(prose, "<h1>%ju of %ju answered questions got a verdict</h1>\n<div class='tiles'>",
              answered - parts[TRACK_HTML_UNDECIDED].count, answered);
    for (const int *part = order; part < order + TRACK_HTML_PARTS; part++) {
        prose_put(prose, "<div>%s", titles[*part]);
        html_put_percent(prose, "b", parts[*part].count, answered);
        prose_put(prose, "<small>%ju of the answered questions</small></div>", parts[*part].count);
    }
    prose_put(prose, "</div>\n");
    track_html_put_lines(prose, html->report->warnings, true);
    track_html_put_lines(prose, html->report->remarks, false);
}

static void track_html_put_outcomes(const struct track_html *html) {
    struct prose *prose = html->prose;
    prose_put(
        prose,
        "<h2>By outcome</h2><p>Verdicts are those that named the outcome. Cases are the answered questions of which it was true: "
        "found by a right verdict, missed by a wrong one, or left undecided.</p>\n<div class=wide tabindex=0><table><thead><tr><th>outcome");
    for (size_t i = 0; i < OUTCOME_COLUMNS; i++) prose_put(prose, "<th>%s", outcome_headings[i]);
    prose_put(prose, "<tbody>\n");
    for (uint32_t h = 0; h < html->track->record.hypotheses_count; h++) {
        uint64_t counts[OUTCOME_COLUMNS];
        outcome_counts_of(&html->track->record, h, counts);
        prose_put(prose, "<tr><th><bdi>%.*s</bdi>", PROSE_SLICE(html->words.hypotheses[h]));
        for (size_t i = 0; i < OUTCOME_COLUMNS; i++) prose_put(prose, "<td>%ju", counts[i]);
    }
    prose_put(prose, "</table></div>\n");
}

static void track_html_put_promise(const struct track_html *html) {
    char text[TRACK_WORDS_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    track_words_promise(&writer, &html->words);
    writer_put_u8(&writer, '\n');
    track_words_scope(&writer, &html->words);
    prose_put(html->prose, "<h2>What is promised</h2>");
    track_html_put_lines(html->prose, writer_slice(&writer), false);
}

static void track_html_put_hypothesis(const struct track_html *html, uint32_t h) {
    const struct track *track = html->track;
    const struct slice name = html->words.hypotheses[h];
    const enum track_reason reason =
        track_record_judge(&track->record, track->one_in, html->report->view.waiting_max, h);
    struct html_part parts[TRACK_HTML_PARTS] = {0};
    char text[TRACK_WORDS_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    track_words_said(&writer, &html->words, h);
    writer_put_u8(&writer, ' ');
    track_words_truth(&writer, &html->words, h);
    prose_put(html->prose, "<h2>Questions that were <bdi>%.*s</bdi></h2><p>%.*s</p>\n", PROSE_SLICE(name),
              PROSE_SLICE(writer_slice(&writer)));
    if (track_html_add(parts, &html->first, &html->last, h) > 0) {
        track_html_put_plot(html, h);
        html_put_key(html->prose, parts, TRACK_HTML_PARTS);
    }
    prose_put(html->prose, "<p class='note'>Calls for <bdi>%.*s</bdi> have a credit of %jd, and need at least %d. ",
              PROSE_SLICE(name), track->record.of[h].credit, track_credit_needed(&track->record));
    if (reason == REASON_NONE)
        prose_put(html->prose, "The next one would be a verdict.</p>\n");
    else
        prose_put(html->prose, "The next one would be no verdict: %s.</p>\n", track_reason_text(reason));
}

static void track_html_put_reputations(const struct track_html *html) {
    const struct track_view *view = &html->report->view;
    struct prose *prose = html->prose;
    prose_put(
        prose,
        "<h2>Reputations</h2><p>A reputation says how much a member&rsquo;s evidence counts, from 0 to 1. It starts at 0.25, and is learned from the answers. "
        "A low one proves no fault: a good sensor can add little to the others.</p>\n"
        "<table><thead><tr><th>Member<th>Reputation<th style='width:55%%'>Over the %ju answers<tbody>\n",
        html->last.answers);
    for (uint32_t m = 0; m < view->places; m++) {
        prose_put(
            prose,
            "<tr><th><bdi>%.*s</bdi><td>%.2f<td><svg viewBox='0 0 400 %d' preserveAspectRatio='none' style='height:36px;background:var(--wash)' aria-hidden='true'>"
            "<path fill='none' stroke='var(--open)' stroke-width='2' vector-effect='non-scaling-stroke' d='M",
            PROSE_SLICE(view->members[m]), (double)html->track->reputations[m] / TRACK_REPUTATION_ONE,
            TRACK_POINT_ONE);
        for (uint32_t i = 0; i < html->count; i++)
            prose_put(prose, "%.0f,%d ", 400 * track_html_time(html, i),
                      TRACK_POINT_ONE - html->points[i]->reputations[m]);
        prose_put(prose, "'/></svg>\n");
    }
    prose_put(prose, "</table>\n");
}

static void track_html_put_title(struct prose *prose, const struct track_report *report) {
    if (report->topic.bytes > 0)
        prose_put(prose, "Track record of %.*s", PROSE_SLICE(report->topic));
    else
        prose_put(prose, "Backtest");
}

void track_report_put_html(struct prose *prose, const struct track_report *report) {
    const struct track *track = report->view.track;
    struct track_html html = {prose, report, track,
                              .words = {&track->record, report->view.hypotheses, track->one_in, report->checker,
                                        .check_one_in = report->check_one_in}};
    char time[RFC3339_BYTES];
    track_html_find_points(&html);
    html_put_start(prose);
    track_html_put_title(prose, report);
    html_put_styles(prose);
    prose_put(prose, "<p class='note caption'>");
    track_html_put_title(prose, report);
    if (report->view.now_us > 0)
        prose_put(prose, " &middot; %s", rfc3339_put(report->view.now_us, RFC3339_SECONDS, time));
    prose_put(prose, "</p>\n");
    track_html_put_summary(&html);
    track_html_put_outcomes(&html);
    track_html_put_promise(&html);
    for (uint32_t h = 0; h < track->record.hypotheses_count; h++) track_html_put_hypothesis(&html, h);
    track_html_put_reputations(&html);
    prose_put(prose, "</main>\n");
}
