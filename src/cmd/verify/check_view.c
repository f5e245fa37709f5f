#include "cmd/verify/check_view.h"

#include <inttypes.h>

#include "base/check.h"
#include "base/num.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/signers.h"
#include "cmd/verify/table_view.h"
#include "codec/rfc3339.h"
#include "publish/check_json.h"

static double check_view_percent(uint32_t part, uint32_t whole) { return 100.0 * part / whole; }

static void check_view_print_promise(FILE *out, const struct group_check *check) {
    const char *checker = check->members[check->checker].name;
    const uint32_t liars = quorum_minority(check->members_count);
    uint32_t blank = 0;
    for (uint32_t i = 0; i < check->size; i++) blank += check->answers[i] < 0;
    (void)fprintf(out, "  The group drew %u of the cases, and %s checked them", check->size, checker);
    if (blank > 0) (void)fprintf(out, ", but left %u blank, which count as mistakes", blank);
    (void)fprintf(
        out, ".\n  %s most 1 in %u of the unchecked cases gets a verdict that %s would call wrong, on average.\n",
        check->is_by_class ? "In each true class, at" : "At", check->one_in, checker);
    (void)fprintf(out, "  That holds if %s is honest, even if cases drift", checker);
    if (liars > 0)
        (void)fprintf(out, " and %u of %u members %s", liars, check->members_count, liars == 1 ? "lies" : "lie");
    (void)fputs(".\n", out);
    if (check->summary.decided > 0)
        (void)fprintf(out, "  With 95 %% confidence, at most %u of the %u verdicts are wrong, which is %.1f %%.\n",
                      check->summary.wrong_at_most, check->summary.decided,
                      check_view_percent(check->summary.wrong_at_most, check->summary.decided));
}

static void check_view_print_members(FILE *out, const struct group_check *check) {
    size_t width = strlen("MEMBER");
    for (uint32_t i = 0; i < check->members_count; i++) width = num_max_u64(width, strlen(check->members[i].name));
    (void)fprintf(out, "\n  %-*s  WEIGHT  RIGHT\n", (int)width, "MEMBER");
    for (uint32_t i = 0; i < check->members_count; i++) {
        const struct check_member *member = &check->members[i];
        const struct check_score *score = &check->summary.scores[i];
        (void)fprintf(out, "  %-*s  %6.2f  ", (int)width, member->name, (double)score->weight / CHECK_ONE);
        if (score->votes > 0)
            (void)fprintf(out, "%3.0f %% of %u", check_view_percent(score->right, score->votes), score->votes);
        else
            (void)fputs(member->is_guilty ? "the group holds a proof against it" : "no vote in the sample", out);
        (void)fputs(member->part == PART_COMMITTED ? "; its secret for the draw did not come\n" : "\n", out);
    }
    (void)fputc('\n', out);
}

static void check_view_print_immediate(FILE *out, const struct group_check *check) {
    const struct check_immediate *immediate = &check->summary.immediate;
    if (immediate->decided == 0) {
        (void)fputs("  None of the drawn cases had an immediate verdict.\n", out);
        return;
    }
    (void)fprintf(
        out,
        "  The jury's immediate verdicts were wrong in %u of the %u drawn cases, which puts their error rate at %.1f to %.1f %%.\n"
        "  Their bound of 1 in %u: %s.\n",
        immediate->wrong, check->size, check_view_percent(immediate->low, CHECK_ONE),
        check_view_percent(immediate->high, CHECK_ONE), immediate->one_in, check_finding_name(immediate->finding));
}

static void check_view_print_unchecked(FILE *out, const struct verified_jury *jury, const struct group_check *check) {
    const struct check_history *history = &jury->checks;
    if (jury->caseload.pending > 0 || jury->caseload.lapsed > 0)
        (void)fprintf(out,
                      "  Cases of the jury that have begun and are in no table: %" PRIu64 " still open, %" PRIu64
                      " lapsed.\n",
                      jury->caseload.pending, jury->caseload.lapsed);
    if (check->left_out > 0)
        (void)fprintf(out, "  Cases that are left out, since they had no quorum: %" PRIu64 ".\n", check->left_out);
    if (check->skipped > 0)
        (void)fprintf(out,
                      "  Cases that were skipped, since they were too old or from before a successor: %" PRIu64 ".\n",
                      check->skipped);
    if (history->lapsed > 0)
        (void)fprintf(out,
                      "  %" PRIu64 " of this jury's %" PRIu64 " spot checks lapsed, with %" PRIu64
                      " cases. A checker can hide a bad result that way.\n",
                      history->lapsed, history->ended, history->lapsed_cases);
    if (history->ended > check->link.number)
        (void)fprintf(out, "  This is not the latest: spot check %" PRIu64 " has ended since.\n", history->ended);
}

void check_view_print(FILE *out, const struct verify_result *result, const struct group_check *check) {
    char first[RFC3339_BYTES], last[RFC3339_BYTES];
    (void)fprintf(out, "OK  the table of spot check %" PRIu64 " of the jury %s\n  ", check->link.number,
                  check->link.topic);
    table_view_print_range(out, &result->table);
    (void)fprintf(out, "\n  sealed from %s to %s\n",
                  rfc3339_put(check->summary.oldest_s * 1000000, RFC3339_SECONDS, first),
                  rfc3339_put(check->summary.newest_s * 1000000, RFC3339_SECONDS, last));
    check_view_print_promise(out, check);
    check_view_print_members(out, check);
    check_view_print_immediate(out, check);
    check_view_print_unchecked(out, &result->table.jury, check);
    if (result->check.boxes.bytes > 0)
        (void)fputs("  It has the members' ballots, and they give the same sample and table here.\n", out);
}

json_t *check_view_json(const struct verify_result *result, const struct group_check *check) {
    struct text text = {0};
    text_format(&text, "{\"ok\": true, \"claim\": \"spot_check\", \"topic\": \"%s\", \"spot_check\": {",
                check->link.topic);
    check_json_put(&text, check);
    text_put_text(&text, "}, \"history\": {");
    check_json_put_history(&text, &result->table.jury.checks);
    text_format(&text, "}, \"recomputed\": %s", result->check.boxes.bytes > 0 ? "true" : "false");
    text_format(&text, ", \"caseload\": {\"pending\": %" PRIu64 ", \"lapsed\": %" PRIu64 "}",
                result->table.jury.caseload.pending, result->table.jury.caseload.lapsed);
    check_json_put_time(&text, "as_of", result->as_of_us);
    text_put_text(&text, "}");
    json_t *json = shown_parsed(&text);
    MUST(json_object_update_new(json, table_view_range(&result->table)));
    signers_add(json, result);
    return json;
}
