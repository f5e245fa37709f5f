#include "cmd/rounds/ballots.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/terminal/output.h"
#include "cmd/rounds/case_view.h"
#include "cmd/rounds/round_view.h"
#include "jury/exported.h"
#include "publish/case_table.h"
#include "text/stream.h"
#include "wire/juries/docket.h"

struct ballots_run {
    struct output_file output;
    char position[DOCKET_POSITION_BYTES]; /* empty before the first page */
    uint64_t reached;
    uint64_t end; /* the cases that were sealed at the start; a busy jury would never run out */
    size_t cases;
    size_t ballots;
    bool is_done;
};

static void ballots_put_row(FILE *out, const json_t *one, const json_t *ballot) {
    char place[CASE_VIEW_PLACE_BYTES];
    const char *const cells[] = {reply_text(one, "subject", ""), case_view_voter(ballot, place),
                                 reply_text(ballot, "vote", "")};
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        case_table_put_cell(out, slice_of_text(cells[i]));
        (void)fputc(',', out);
    }
    (void)fprintf(out, "%lld", reply_whole(ballot, "odds"));
}

/* A column of bare classes would pass for one more judge wherever the file is read as votes. */
static void ballots_put_verdict(FILE *out, const json_t *page, const json_t *one) {
    const char *outcome = reply_text(one, "outcome", NULL);
    char verdict[HYPOTHESIS_BYTES_MAX + sizeof EXPORTED_DECIDED] = EXPORTED_UNDECIDED;
    if (outcome != NULL) (void)snprintf(verdict, sizeof verdict, EXPORTED_DECIDED "%s", outcome);
    const char *const cells[] = {reply_text(one, "position", ""), verdict, reply_text(one, "time", "")};
    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        (void)fputc(',', out);
        case_table_put_cell(out, slice_of_text(cells[i]));
    }
    (void)fprintf(out, ",%lld,%lld,", reply_whole(one, "one_in"), reply_whole(one, "members"));
    if (reply_whole(page, "begun") > 0) (void)fprintf(out, "%lld", reply_whole(page, "begun"));
}

static int ballots_write(struct ballots_run *run, const json_t *page) {
    const json_t *cases = json_object_get(page, "cases");
    char *text = NULL;
    size_t bytes = 0;
    FILE *out = run->output.path != NULL ? stream_open(&text, &bytes) : stdout;
    if (run->position[0] == '\0')
        (void)fputs("subject,member,vote,odds,position,sealed_as,sealed_at,jury_one_in,jury_size,jury_begun\n", out);
    for (size_t i = 0; i < json_array_size(cases); i++, run->cases++) {
        const json_t *one = json_array_get(cases, i), *ballots = json_object_get(one, "ballots");
        for (size_t b = 0; b < json_array_size(ballots); b++, run->ballots++) {
            ballots_put_row(out, one, json_array_get(ballots, b));
            ballots_put_verdict(out, page, one);
            (void)fputc('\n', out);
        }
    }
    /* main says why standard output failed. */
    if (run->output.path == NULL) return fflush(out) == 0 ? COMMAND_DONE : COMMAND_REFUSED;
    MUST(fclose(out));
    int code = output_put(&run->output, slice_of(text, bytes));
    free(text);
    return code;
}

static int ballots_take_page(struct ballots_run *run, const json_t *page) {
    const char *position = reply_text(page, "position", "");
    const uint64_t before = run->reached;
    const bool has_more = json_is_true(json_object_get(page, "more"));
    if (docket_position_number(slice_of_text(position), &run->reached) != STATUS_OK ||
        (has_more && run->reached <= before))
        return command_refuse(run->output.invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer is not the next page of cases");
    if (json_object_get(json_array_get(json_object_get(page, "cases"), 0), "reports") != NULL)
        return command_refuse(run->output.invocation, status_name(STATUS_CONFLICT),
                              "a topic of questions has no ballots; `credimus show` has the reports on a question");
    if (run->position[0] == '\0') run->end = (uint64_t)reply_whole(page, "sealed");
    run->is_done = !has_more || run->reached >= run->end;
    int code = ballots_write(run, page);
    (void)snprintf(run->position, sizeof run->position, "%s", position);
    return code;
}

int ballots_export(const struct invocation *invocation, const char *topic, uint32_t option_after, const char *path) {
    char start[ROUND_PATH_BYTES], page[ROUND_PATH_BYTES + 16];
    struct ballots_run run = {.output = output_of(invocation, path)};
    struct client *client = NULL;
    int code = round_path_of_cases(invocation, topic, "cases", option_after, start);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code == COMMAND_DONE) markings_note_topic(client, slice_of_text(topic));
    while (code == COMMAND_DONE && !run.is_done) {
        struct reply reply = {0};
        (void)snprintf(page, sizeof page, "%s&limit=1000", start);
        code = client_get(client, page, &reply);
        if (code == COMMAND_DONE) code = ballots_take_page(&run, reply.json);
        reply_free(&reply);
        (void)snprintf(start, sizeof start, "/v1/topics/%s/cases?after=%s", topic, run.position);
    }
    client_close(client);
    code = output_end(&run.output, code);
    if (code != COMMAND_DONE) return code;
    if (invocation->json && path != NULL)
        command_print_json(json_pack("{s:I, s:I, s:s}", "count", (json_int_t)run.cases, "ballots",
                                     (json_int_t)run.ballots, "position", run.position),
                           0);
    else
        (void)fprintf(stderr, "credimus export: %zu ballots on %zu cases, up to position %s\n", run.ballots,
                      run.cases, run.position);
    return COMMAND_DONE;
}
