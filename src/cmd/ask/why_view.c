/* The answer of credimus why, for people (cmd/ask/why.h). Whatever a member wrote is cleaned, and a content's lines are
 * set off by a bar, so that none can pass for a line of ours. */
#include <math.h>
#include <stdio.h>

#include "base/num.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/questions.h"
#include "cmd/ask/undecided.h"
#include "cmd/ask/why.h"
#include "lists_cli/lookup/found.h"
#include "lists_cli/lookup/witness_view.h"
#include "verifier/support.h"

enum { WHY_TEXT_BYTES = 1024, WHY_CONTENT_LINES = 12, WHY_CONTENT_LINE_BYTES = 300, WHY_NAME_COLUMNS_MAX = 24 };

/* Just under 4 to 1; a plain listing is worth a little more. */
#define WHY_WEAK_ODDS 3.97

/* How the reports of one account are printed. */
struct why_table {
    const json_t *account;
    size_t columns; /* of the names */
    bool has_odds;
};

static bool why_is(const json_t *object, const char *name, const char *word) {
    return strcmp(reply_text(object, name, ""), word) == 0;
}

static void why_print_text(const char *before, const json_t *object, const char *name, const char *after) {
    char text[WHY_TEXT_BYTES];
    (void)printf("%s%s%s", before, screen_cleaned(reply_text(object, name, "?"), text, sizeof text), after);
}

static void why_print_time(const json_t *object, const char *name) {
    char time[RFC3339_BYTES];
    (void)fputs(rfc3339_put((uint64_t)reply_whole(object, name), RFC3339_SECONDS, time), stdout);
}

/* "malicious, 3.8 to 1": the best hypothesis against the next. */
static void why_print_claim(const struct why_table *table, const json_t *said) {
    const json_t *belief = json_object_get(table->account, "belief");
    const json_t *loglik = json_object_get(said, "loglik"), *hypotheses = json_object_get(belief, "hypotheses");
    double best = -INFINITY, second = -INFINITY;
    size_t top = 0;
    char name[WHY_TEXT_BYTES];
    if (loglik == NULL && json_object_get(said, "llr") == NULL) {
        const char *word = reply_text(said, "value", reply_text(said, "vote", "no vote shown"));
        (void)fputs(screen_cleaned(word, name, sizeof name), stdout);
        return;
    }
    for (size_t h = 0; h < json_array_size(hypotheses); h++) {
        double nats =
            json_number_value(loglik == NULL && h == 0 ? json_object_get(said, "llr") : json_array_get(loglik, h));
        second = fmax(second, fmin(best, nats));
        if (nats > best) top = h;
        best = fmax(best, nats);
    }
    const char *leader = json_string_value(json_array_get(hypotheses, top));
    double odds = exp(best - second);
    (void)screen_cleaned(leader != NULL ? leader : "?", name, sizeof name);
    if (best <= second)
        (void)fputs(table->has_odds ? "can't say" : "an exception", stdout);
    else if (!table->has_odds)
        (void)printf("%s%s", name, odds < WHY_WEAK_ODDS ? ", weakly" : "");
    else if (odds > 1e6)
        (void)printf("%s, over a million to 1", name);
    else
        (void)printf("%s, %.*f to 1", name, odds < 10 ? 1 : 0, odds);
}

static void why_print_content(const json_t *report, int indent) {
    const json_t *attachment = json_object_get(report, "attachment");
    const char *text = reply_text(report, "content_text", "");
    bool is_whole = *text != '\0';
    if (attachment == NULL) return;
    if (!why_is(attachment, "state", "kept")) {
        (void)printf("%*s(its content %s this member)\n", indent, "",
                     why_is(attachment, "state", "erased") ? "was erased at" : "has not reached");
        return;
    }
    for (unsigned lines = 0; *text != '\0' && lines < WHY_CONTENT_LINES; lines++) {
        char line[WHY_CONTENT_LINE_BYTES];
        size_t bytes = strcspn(text, "\r\n"), shown = num_min_size(bytes, sizeof line - 1);
        while (shown < bytes && (text[shown] & 0xc0) == 0x80) shown--;
        for (size_t i = 0; i < shown; i++) line[i] = (char)(text[i] == '\t' ? ' ' : text[i]);
        line[shown] = '\0';
        screen_clean(line);
        (void)printf("%*s| %s\n", indent, "", line);
        is_whole &= shown == bytes;
        text += bytes + (strncmp(text + bytes, "\r\n", 2) == 0 ? 2 : text[bytes] != '\0');
    }
    if (!is_whole || *text != '\0')
        (void)printf("%*s(a content of %lld bytes; --save FOLDER writes it whole)\n", indent, "",
                     reply_whole(attachment, "bytes"));
}

static void why_print_name(const json_t *who, size_t columns) {
    (void)fputs("  ", stdout);
    screen_print_cell(stdout, screen_name(reply_text(who, "name", "?")), columns);
    (void)fputs("  ", stdout);
}

static void why_print_marks(const json_t *report) {
    if (why_is(report, "reach", "and-below")) (void)fputs(", with the names below", stdout);
    if (why_is(report, "reach", "only-below")) (void)fputs(", only the names below", stdout);
    if (reply_whole(report, "until_us") == 0) return;
    (void)fputs(", until ", stdout);
    why_print_time(report, "until_us");
}

static void why_print_report(const struct why_table *table, const json_t *report) {
    size_t columns = table->columns;
    why_print_name(report, columns);
    why_print_time(report, "wall_us");
    (void)fputs("  ", stdout);
    if (why_is(report, "kind", "retract"))
        (void)fputs("takes back", stdout);
    else
        why_print_claim(table, report);
    why_print_marks(report);
    why_print_text("  \"", report, "observation", "\"");
    if (!why_is(report, "fate", "counts") && !why_is(report, "fate", "stands") &&
        !why_is(report, "fate", "retraction"))
        why_print_text("  (", report, "fate", ")");
    (void)putchar('\n');
    why_print_content(report, (int)columns + 4);
}

/* The state still knows what a member's reports add up to when their batches are gone. False if it has said nothing. */
static bool why_print_member(const struct why_table *table, const json_t *member) {
    const json_t *account = table->account;
    const json_t *reports = json_object_get(account, "reports"), *counted = json_object_get(account, "counted");
    size_t columns = table->columns;
    long long place = reply_whole(member, "member"), shown = 0, counting = 0;
    for (size_t i = 0; i < json_array_size(reports); i++) {
        const json_t *report = json_array_get(reports, i);
        if (reply_whole(report, "member") != place) continue;
        why_print_report(table, report);
        shown++;
        counting += why_is(report, "fate", "counts");
    }
    for (size_t i = 0; i < json_array_size(counted); i++) {
        const json_t *total = json_array_get(counted, i);
        if (reply_whole(total, "member") != place || reply_whole(total, "reports") <= counting) continue;
        why_print_name(total, columns);
        why_print_time(total, "told_us");
        (void)fputs("  ", stdout);
        why_print_claim(table, total);
        (void)printf(" in all  (this member no longer stores %lld of the reports)\n",
                     reply_whole(total, "reports") - counting);
        shown++;
    }
    bool is_weighed = json_object_get(json_object_get(account, "belief"), "list") == NULL;
    if (shown > 0 && !is_weighed && reply_text(member, "proof", NULL) != NULL)
        (void)printf("%*s(there is a proof against this member, so it doesn't count)\n", (int)columns + 4, "");
    if (shown > 0 && is_weighed && json_number_value(json_object_get(member, "weight")) < 1)
        (void)printf("%*s(this member has %.0f %% of the full weight now)\n", (int)columns + 4, "",
                     floor(100 * json_number_value(json_object_get(member, "weight"))));
    return shown > 0;
}

static void why_print_reports(const json_t *account, const json_t *members, bool has_odds) {
    bool has_spoken[MEMBERS_MAX];
    size_t count = num_min_size(json_array_size(members), MEMBERS_MAX), columns = 0, silent = 0;
    for (size_t i = 0; i < count; i++) {
        size_t wide = screen_columns(screen_name(reply_text(json_array_get(members, i), "name", "?")));
        if (wide > columns) columns = num_min_size(wide, WHY_NAME_COLUMNS_MAX);
    }
    (void)putchar('\n');
    const struct why_table table = {account, columns, has_odds};
    for (size_t i = 0; i < count; i++) has_spoken[i] = why_print_member(&table, json_array_get(members, i));
    for (size_t i = 0; i < count; i++)
        if (!has_spoken[i])
            why_print_text(silent++ > 0 ? ", " : "  No report from ", json_array_get(members, i), "name", "");
    if (silent > 0) (void)puts(".");
    if (reply_whole(account, "omitted") > 0)
        (void)printf("  %lld further reports that don't count are left out.\n", reply_whole(account, "omitted"));
}

static void why_print_odds(const json_t *belief) {
    char sentence[SUPPORT_SENTENCE_BYTES];
    long long support = reply_whole(belief, "support");
    if (json_is_true(json_object_get(belief, "disputed"))) {
        if (json_object_get(belief, "list") == NULL)
            (void)puts("  It would be listed without the members who object.");
    } else if (!undecided_print(stdout, belief) && support > 0) {
        (void)printf("  Support %lld. %s\n", support, support_sentence((uint32_t)support, sentence));
    }
}

static void why_print_account(const json_t *account, const struct why_view *view) {
    const json_t *belief = json_object_get(account, "belief"), *finding = json_object_get(belief, "list");
    bool has_odds = view->has_odds || finding == NULL;
    if (finding != NULL) witness_view_print(finding);
    if (has_odds) why_print_odds(belief);
    why_print_reports(account, view->members, has_odds);
}

/* "ads.example is listed in threats", without its end. */
static void why_print_place(const json_t *found, const json_t *answer) {
    const json_t *finding = json_object_get(found, "list");
    why_print_text("", found, "subject", " is ");
    if (found_is(found, "listed") || found_is(found, "disputed"))
        (void)fputs(screen_name(found_standing(found)), stdout);
    else if (found_has_below(found, "listed") ||
             (finding == NULL && json_array_size(json_object_get(found, "networks")) > 0))
        (void)fputs("not itself listed", stdout);
    else
        (void)fputs("not listed", stdout);
    why_print_text(" in ", answer, "topic", "");
    if (found_cover(found) != NULL) why_print_text(" through ", found_cover(found), "subject", "");
    if (found_has_below(found, "listed"))
        (void)fputs(found_is(found, "listed") ? ", with the names below it" : ", but the names below it are", stdout);
}

static void why_print_standing(const json_t *found, const json_t *answer, const struct why_view *view) {
    const json_t *belief = json_object_get(found, "belief"), *finding = json_object_get(found, "list");
    bool is_reported = belief != NULL || reply_whole(finding, "witnesses") + reply_whole(finding, "objectors") > 0;
    why_print_place(found, answer);
    if (why_is(belief, "status", "decided")) {
        why_print_text(": decided ", belief, "outcome", " since ");
        why_print_time(json_object_get(belief, "standing"), "since_us");
    }
    bool is_banned = reply_whole(json_object_get(found, "hosts"), "banned") > 0;
    (void)puts(is_reported ? "." : is_banned ? ": the group has no report on it." : ": nobody reports on it.");
    if (json_object_get(found, "left_out") != NULL)
        why_print_text("  But it is left out of every file: ", json_object_get(found, "left_out"), "detail", ".\n");
    if (belief != NULL)
        why_print_account(found, view);
    else if (is_reported)
        witness_view_print(finding);
}

static const char *why_lead_to(const json_t *cover) {
    enum cover_kind kind = found_kind(cover);
    return kind == COVER_URL ? "It has a twin" : kind == COVER_NAME ? "It lies in a domain" : "It lies in a network";
}

/* Where the list has covers, they include the networks. */
void why_print_subject(const json_t *answer, const struct why_view *view) {
    const json_t *covers = json_object_get(json_object_get(answer, "list"), "covers");
    if (json_array_size(covers) == 0) covers = json_object_get(answer, "networks");
    why_print_standing(answer, answer, view);
    for (size_t i = 0; i < json_array_size(covers); i++) {
        json_t *cover = json_array_get(covers, i);
        (void)json_object_set(cover, "list", json_object_get(json_object_get(cover, "belief"), "list"));
        (void)printf("\n%s, and ", why_lead_to(cover));
        why_print_standing(cover, answer, view);
    }
}

void why_print_question(const json_t *account, const struct why_view *view) {
    char standing[WHY_TEXT_BYTES];
    questions_standing(json_object_get(account, "belief"), standing, sizeof standing);
    why_print_text("", json_object_get(account, "belief"), "title", "\n");
    (void)printf("  %s\n", standing);
    why_print_account(account, view);
}
