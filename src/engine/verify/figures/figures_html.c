/* A spot check's figures (figures/figures.h) for somebody who has never heard of one. */
#include <math.h>

#include "figures/figures.h"
#include "figures/html.h"

enum { HTML_NOTES_MAX = 100, HTML_ROW_BYTES_MAX = 700, HTML_STEPS = 1000 };
_Static_assert((MEMBERS_MAX + 2 * HYPOTHESES_MAX + HTML_NOTES_MAX + 32) *
                       (PROSE_TEXT_BYTES_MAX + HTML_ROW_BYTES_MAX) <
                   CREDIMUS_SPOT_TEXT_SIZE,
               "any report fits");

/* The frame of the curve. */
enum { HTML_LEFT = 84, HTML_WIDTH = 690, HTML_TOP = 44, HTML_HEIGHT = 190 };

/* Charts. */

/* The whole tens of percents between which a table's intervals lie. It begins reversed. */
struct html_axis {
    double from, to;
};

static void html_widen_axis(struct html_axis *axis, struct figures_range share) {
    const double from = 100 * figures_down(share.low, 10), to = 100 * figures_up(share.high, 10);
    if (from < axis->from) axis->from = from;
    if (to > axis->to) axis->to = to;
}

static double html_place(struct html_axis axis, double percent) {
    return axis.to > axis.from + 1 ? 100 * (percent - axis.from) / (axis.to - axis.from) : 50;
}

/* The last two headings. */
static void html_put_axis(struct prose *prose, struct html_axis axis) {
    prose_put(
        prose,
        "<th>%d&nbsp;%% interval<th class='plot'><span style='float:left'>%.0f&nbsp;%%</span> %.0f&nbsp;%%<tbody>\n",
        FIGURES_CONFIDENCE, axis.from, axis.to);
}

/* The last three cells of a row. */
static void html_put_share(struct prose *prose, struct html_axis axis, struct figures_range share) {
    const double low = 100 * figures_down(share.low, HTML_STEPS), high = 100 * figures_up(share.high, HTML_STEPS);
    if (share.estimate >= 0)
        prose_put(prose, "<td>%.1f&nbsp;%%</td>", 100 * share.estimate);
    else
        prose_put(prose, "<td>&ndash;</td>");
    prose_put(prose, "<td>%.1f to %.1f&nbsp;%%</td><td class='plot'><svg style='height:14px' aria-hidden='true'>",
              low, high);
    prose_put(prose, "<rect y='6' width='100%%' height='2' fill='var(--rule)'/>");
    if (share.estimate >= 0) {
        prose_put(prose, "<rect x='%.1f%%' y='3' width='%.1f%%' height='8' rx='4' fill='var(--late)'/>",
                  html_place(axis, low), html_place(axis, high) - html_place(axis, low));
        prose_put(prose, "<circle cx='%.1f%%' cy='7' r='4' fill='var(--open)'/>",
                  html_place(axis, 100 * share.estimate));
    }
    prose_put(prose, "</svg></td></tr>\n");
}

static double html_curve_x(const struct figures *figures, const struct figures_point *point) {
    const double strictest = figures->points[figures->points_count - 1].one_in;
    return HTML_LEFT + HTML_WIDTH * log(strictest / point->one_in) / log(strictest / figures->points[0].one_in);
}

static double html_curve_y(const struct figures *figures, const struct figures_point *point) {
    return HTML_TOP + HTML_HEIGHT * (1 - figures_ratio(point->decided, figures->unchecked));
}

static void html_put_rate(struct prose *prose, uint32_t one_in) {
    prose_put(prose,
              100 % one_in == 0                    ? "%.0f"
              : one_in < 100 || 1000 % one_in == 0 ? "%.1f"
              : one_in <= 2000                     ? "%.2f"
                                                   : "%.3f",
              100.0 / one_in);
    prose_put(prose, "&nbsp;%%");
}

static void html_put_point(struct prose *prose, const struct figures *figures, const struct figures_point *point) {
    const double x = html_curve_x(figures, point), y = html_curve_y(figures, point);
    const double coverage = 100 * figures_ratio(point->decided, figures->unchecked);
    const bool is_here = point->one_in == figures->check->terms.one_in;
    uint32_t lead = point->one_in;
    while (lead % 10 == 0) lead /= 10;
    prose_put(
        prose,
        "<circle cx='%.1f' cy='%.1f' r='%d' fill='var(--good)' stroke='#fff' stroke-width='2'><title>1 in %u: %.1f %% coverage</title></circle>",
        x, y, is_here ? 8 : 4, point->one_in, coverage);
    if (is_here)
        prose_put(prose, "<text class='here' x='%.1f' y='%.1f' text-anchor='%s'>this table: %.1f %%</text>", x,
                  coverage > 85 ? y + 32 : y - 15, x > 3 * HTML_LEFT ? "middle" : "start", coverage);
    if (10 % lead != 0) return;
    prose_put(prose, "<text x='%.1f' y='%d' text-anchor='middle'>", x, HTML_TOP + HTML_HEIGHT + 24);
    html_put_rate(prose, point->one_in);
    prose_put(prose, "</text>\n");
}

static void html_put_line(struct prose *prose, const struct figures *figures) {
    for (uint32_t i = 0; i < figures->points_count; i++)
        prose_put(prose, "%.1f,%.1f ", html_curve_x(figures, &figures->points[i]),
                  html_curve_y(figures, &figures->points[i]));
}

static void html_put_curve(struct prose *prose, const struct figures *figures) {
    if (figures->points_count < 2 || figures->unchecked == 0) return;
    prose_put(
        prose,
        "<h2>Coverage and error rate</h2><p>The more errors are allowed, the more cases the models decide. "
        "Use this curve to choose the error rate for the next batch. Choosing it for this batch after seeing the curve would add errors.</p>\n"
        "<div class='wide' tabindex='0'><svg viewBox='0 0 820 294' role='img' aria-label='Coverage over the allowed error rate'>");
    for (int percent = 0; percent <= 100; percent += 25) {
        const int y = HTML_TOP + HTML_HEIGHT * (100 - percent) / 100;
        prose_put(prose,
                  "<path d='M%d %dh%d' stroke='var(--rule)'/><text x='%d' y='%d' text-anchor='end'>%d %%</text>",
                  HTML_LEFT, y, HTML_WIDTH, HTML_LEFT - 12, y + 4, percent);
    }
    prose_put(
        prose,
        "<text y='18'>Coverage</text><text x='%d' y='286' text-anchor='middle'>Allowed error rate, as a share of the unchecked cases</text>",
        HTML_LEFT + HTML_WIDTH / 2);
    prose_put(prose, "<path fill='var(--good)' opacity='.08' d='M");
    html_put_line(prose, figures);
    prose_put(prose, "V%dh%d'/><path fill='none' stroke='var(--good)' stroke-width='2' d='M", HTML_TOP + HTML_HEIGHT,
              HTML_WIDTH);
    html_put_line(prose, figures);
    prose_put(prose, "'/>\n");
    for (uint32_t i = 0; i < figures->points_count; i++) html_put_point(prose, figures, &figures->points[i]);
    prose_put(prose, "</svg></div>\n");
}

/* Sections. */

static void html_put_tiles(struct prose *prose, const struct figures *figures) {
    const uint32_t confidence = figures->table->report->confidence, wrong = figures_most_wrong(figures);
    const bool is_certain = wrong == figures->decided;
    prose_put(prose, "<div class='tiles'><div>Accuracy of the finished table<b>");
    if (wrong > 0) prose_put(prose, "&ge; ");
    prose_put(prose, "%.1f&nbsp;%%</b><small>", 100 * figures_down(figures_finished_accuracy(figures), HTML_STEPS));
    if (figures->undecided > 0)
        prose_put(prose, "<strong>Only once a person has labelled the %u undecided case%s.</strong> ",
                  figures->undecided, figures->undecided == 1 ? "" : "s");
    if (is_certain)
        prose_put(prose, "If the person&rsquo;s answers are right.");
    else
        prose_put(prose, "With %u&nbsp;%% confidence, if the person&rsquo;s answers are right.", confidence);
    prose_put(prose, "</small></div>\n<div>Wrong labels<b>");
    if (figures->decided > 0)
        prose_put(
            prose,
            "&le; %u</b><small>Among the %u verdicts that nobody has reviewed. This is a limit, and no estimate.",
            wrong, figures->decided);
    else
        prose_put(prose, "0</b><small>Every label is a person&rsquo;s answer.");
    prose_put(prose, "</small></div>\n<div>Coverage");
    html_put_percent(prose, "b", figures->verdicts, figures->unchecked);
    prose_put(prose, "<small>The models decided %u of the %u unchecked cases.", figures->verdicts,
              figures->unchecked);
    if (figures->verdicts > figures->decided)
        prose_put(prose, " A person has since reviewed %u of those.", figures->verdicts - figures->decided);
    prose_put(prose, "</small></div></div>\n");
}

static void html_put_heading(struct prose *prose, const struct figures *figures) {
    const struct credimus_spot_caption *caption = &figures->caption;
    prose_put(prose, "<p class='note caption'>Spot check report");
    if (caption->name != NULL) prose_put(prose, " &middot; <b><bdi>%s</bdi></b>", caption->name);
    if (caption->date != NULL) prose_put(prose, " &middot; %s", caption->date);
    if (figures->labelled == figures->check->cases)
        prose_put(prose, "</p>\n<h1>All %u cases have a label</h1>\n", figures->check->cases);
    else
        prose_put(prose, "</p>\n<h1>%u of %u cases have a label</h1>\n", figures->labelled, figures->check->cases);
}

static void html_put_summary(struct prose *prose, const struct figures *figures) {
    const struct spot_check *check = figures->check;
    const struct html_part parts[] = {{"checked in the sample", "open", check->size - figures->blanks},
                                      {"drawn, but given no class", "bad", figures->blanks},
                                      {"decided by the models", "good", figures->decided},
                                      {"reviewed by a person", "late", figures->reviewed - figures->classless},
                                      {"reviewed, and of no class", "soft", figures->classless},
                                      {"undecided", "idle", figures->undecided}};
    html_put_heading(prose, figures);
    html_put_tiles(prose, figures);
    prose_put(
        prose,
        "<p>%u model%s predicted the classes, and a random sample of %u cases went to a person to check. "
        "Where the sample shows that the combined prediction is sure enough, it became the label. Such a label is called a <em>verdict</em>.</p>\n",
        check->votes->members_count, check->votes->members_count == 1 ? "" : "s", check->size);
    if (figures->blanks > 0)
        prose_put(
            prose,
            "<p class='warning'>The sample has no class for %u of its %u cases: it is unfinished, or none of the classes fitted. They count as mistakes, so fewer cases are decided, and the intervals are wider.</p>\n",
            figures->blanks, check->size);
    figures_put_warnings(prose, figures);
    html_put_stack(prose, parts, sizeof parts / sizeof *parts, 22);
    html_put_key(prose, parts, sizeof parts / sizeof *parts);
}

static void html_put_promise(struct prose *prose, const struct figures *figures) {
    const struct credimus_spot_terms *terms = &figures->check->terms;
    const struct credimus_spot_report *report = figures->table->report;
    prose_put(prose, "<h2>What is promised</h2><p><strong>At most 1 in %u (", terms->one_in);
    html_put_rate(prose, terms->one_in);
    prose_put(prose, ") of the unchecked cases%s gets a wrong verdict, ", terms->is_by_class ? " of each class" : "");
    if (terms->confidence > 0)
        prose_put(prose, "for %u of 100 random samples.", terms->confidence);
    else
        prose_put(prose, "on average over random samples.");
    prose_put(
        prose,
        "</strong> That holds however good or bad the models are, if the sample was drawn once and answered correctly. "
        "It does not say which verdicts are wrong, and it says nothing about another batch.</p>\n");
    for (size_t i = 0; i < figures->remarks_count; i++) prose_put(prose, "<p>%s</p>\n", figures->remarks[i]);
    if (figures->reviewed > 0)
        prose_put(
            prose,
            "<p>Outside the sample, a person answered %u more case%s, which corrected %u verdict%s. Those answers change no other label.</p>\n",
            figures->reviewed, figures->reviewed == 1 ? "" : "s", figures->corrected,
            figures->corrected == 1 ? "" : "s");
    if (report->rows[CREDIMUS_SPOT_LEFT_OUT] > 0)
        prose_put(prose, "<p>Another %u cases are left out of all figures, because too few models have them.</p>\n",
                  report->rows[CREDIMUS_SPOT_LEFT_OUT]);
}

static void html_put_shares(struct prose *prose, const struct figures *figures) {
    const struct credimus_votes *votes = figures->check->votes;
    prose_put(
        prose,
        "<h2>Classes</h2><p>A class&rsquo;s true share is estimated from its labels, and moved towards the sample where the two differ by more than chance. "
        "Verdicts favour the easy classes, so the interval rests on the person&rsquo;s answers. Each class is estimated by itself.</p>\n"
        "<div class='wide' tabindex='0'><table><thead><tr><th>Class<th>Labels<th>True share");
    struct html_axis axis = {100, 0};
    for (uint32_t c = 0; c < votes->classes_count; c++)
        html_widen_axis(&axis, figures_true_share(figures, &figures->classes[c]));
    html_put_axis(prose, axis);
    for (uint32_t c = 0; c < votes->classes_count; c++) {
        prose_put(prose, "<tr><th><bdi>%s</bdi><td>%u", votes->classes[c], figures->classes[c].labels);
        html_put_share(prose, axis, figures_true_share(figures, &figures->classes[c]));
    }
    prose_put(prose, "</table></div>\n");
}

/* That all of a class's verdicts may be wrong says nothing. */
static bool html_limits_wrong(const struct figures *figures, const struct figures_class *class) {
    return figures_most_wrong_of(figures, class) < class->labels - class->answers;
}

static void html_put_recalls(struct prose *prose, const struct figures *figures) {
    bool has_wrong = false;
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++)
        has_wrong |= html_limits_wrong(figures, &figures->classes[c]);
    enum { PARTS = 2 };
    struct html_part all[PARTS] = {{"labelled by a person", "open", 0}, {"decided by the models", "good", 0}};
    prose_put(
        prose,
        "<p>Recall is the share of a class&rsquo;s cases that have it as their label now. Each limit below supposes that all wrong labels fall on that one class, "
        "so most classes fare much better. The limits on recall hold with %.1f&nbsp;%% confidence.</p>\n"
        "<div class='wide' tabindex='0'><table><thead><tr><th>Class<th>By a person<th>By the models",
        figures_recall_confidence(figures));
    if (has_wrong) prose_put(prose, "<th>Wrong labels");
    prose_put(prose, "<th>Recall<th class='plot'>Its labels<tbody>\n");
    for (uint32_t c = 0; c < figures->check->votes->classes_count; c++) {
        const struct figures_class *class = &figures->classes[c];
        const uint32_t counts[PARTS] = {class->answers, class->labels - class->answers};
        const double recall = figures_least_recall(figures, class);
        struct html_part parts[PARTS];
        prose_put(prose, "<tr><th><bdi>%s</bdi>", figures->check->votes->classes[c]);
        for (size_t i = 0; i < PARTS; i++) {
            parts[i] = (struct html_part){.colour = all[i].colour, .count = counts[i]};
            all[i].count += counts[i];
            prose_put(prose, "<td>%u", counts[i]);
        }
        if (html_limits_wrong(figures, class))
            prose_put(prose, "<td>&le; %u", figures_most_wrong_of(figures, class));
        else if (has_wrong)
            prose_put(prose, counts[1] > 0 ? "<td>&ndash;" : "<td>0");
        if (recall > 0)
            prose_put(prose, recall < 1 ? "<td>&ge; %.1f&nbsp;%%" : "<td>%.1f&nbsp;%%",
                      100 * figures_down(recall, HTML_STEPS));
        else
            prose_put(prose, "<td>&ndash;");
        prose_put(prose, "<td class='plot'>");
        html_put_stack(prose, parts, PARTS, 12);
    }
    prose_put(prose, "</table></div>\n");
    html_put_key(prose, all, PARTS);
}

/* The heaviest first, and of a crowd only those. */
static void html_put_members(struct prose *prose, const struct figures *figures) {
    const uint32_t all = figures->check->votes->members_count;
    uint32_t order[MEMBERS_MAX + 1], count = 0;
    for (uint32_t m = 0; m < all; m++) {
        uint32_t at = count;
        for (; at > 0 && figures_weight(figures, order[at - 1]) < figures_weight(figures, m); at--)
            order[at] = order[at - 1];
        order[at] = m;
        count += count < MEMBERS_MAX;
    }
    prose_put(
        prose,
        "<h2>Models</h2><p>Accuracy is measured on the sample, where the model made a prediction. "
        "The weight says how much a model counts in the combined prediction. An accurate model can have a low weight if it adds little to the others.</p>\n"
        "<div class='wide' tabindex='0'><table><thead><tr><th>Model<th>Weight<th>Predictions<th>Accuracy");
    struct html_axis axis = {100, 0};
    for (uint32_t i = 0; i < count; i++) html_widen_axis(&axis, figures_range_of(&figures->accuracies[order[i]]));
    html_put_axis(prose, axis);
    for (const uint32_t *m = order; m < order + count; m++) {
        prose_put(prose, "<tr><th><bdi>%s</bdi><td>%.2f<td>%u", figures->table->members[*m],
                  figures_weight(figures, *m), figures->accuracies[*m].cases);
        html_put_share(prose, axis, figures_range_of(&figures->accuracies[*m]));
    }
    prose_put(prose, "</table></div>\n");
    if (count < all) prose_put(prose, "<p>Another %u have no greater weight, and are not listed.</p>\n", all - count);
}

static void html_put_method(struct prose *prose, const struct figures *figures) {
    const struct spot_check *check = figures->check;
    const size_t notes = figures->table->notes_count;
    prose_put(
        prose,
        "<h2>Method and sources</h2><p>This report was made by Credimus, with split conformal prediction. The sample was drawn after all predictions were fixed. "
        "Its first half (%u cases) gave the models their weights. Its second half (%u cases) set how sure their combined prediction must be. "
        "A verdict also needs at least %u of the models to agree with it. The intervals are exact (hypergeometric), and each holds by itself. "
        "The sample gives no fair estimate of the wrong verdicts, since it has set their threshold, so this report has limits for them.</p>\n",
        check->size / 2, check->size - check->size / 2, check->witnesses);
    if (notes > 0) prose_put(prose, "<p>How the input was read:</p><ul class='note'>\n");
    for (size_t i = 0; i < notes && i < HTML_NOTES_MAX; i++) prose_put(prose, "<li>%s\n", figures->table->notes[i]);
    if (notes > HTML_NOTES_MAX) prose_put(prose, "<li>And %u more notes.\n", (unsigned)(notes - HTML_NOTES_MAX));
    if (notes > 0) prose_put(prose, "</ul>");
    prose_put(
        prose,
        "<p>This stamp identifies the draw. The same stamp, predictions and answers always give the same table.</p><p><code>%s</code></p>\n",
        figures->stamp);
}

void figures_put_html(struct prose *prose, const struct figures *figures) {
    html_put_start(prose);
    if (figures->caption.name != NULL)
        prose_put(prose, "Spot check of %s", figures->caption.name);
    else
        prose_put(prose, "Spot check of %u cases", figures->check->cases);
    html_put_styles(prose);
    html_put_summary(prose, figures);
    html_put_promise(prose, figures);
    html_put_curve(prose, figures);
    html_put_shares(prose, figures);
    html_put_recalls(prose, figures);
    html_put_members(prose, figures);
    html_put_method(prose, figures);
    prose_put(prose, "</main>\n");
}
