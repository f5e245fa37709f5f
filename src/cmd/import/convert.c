/* Converts files from sharing platforms to evidence. */
#include "cmd/import/convert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "cmd/client/evidence.h"
#include "cmd/import/input.h"
#include "cmd/import/source.h"
#include "cmd/import/telling.h"
#include "cmd/options.h"
#include "exchange/exchange.h"

struct work {
    const struct convert *convert;
    struct reports reports;
    struct past *past;
    int64_t now_s;
    struct dossiers dossiers;
    struct telling telling;
    uint32_t asks; /* questions to be asked */
};

/* Files. */

int convert_refuse(const struct convert *convert, const char *name, enum status status, const struct blame *blame) {
    return input_refuse(convert->invocation, name, status, blame, "; nothing was submitted");
}

static int convert_read_model(const struct convert *convert, struct model *ret_model) {
    struct input input;
    model_default(ret_model);
    if (convert->model_file == NULL) return COMMAND_DONE;
    int code = input_load(convert->invocation, convert->model_file, &input);
    if (code != COMMAND_DONE) return code;
    struct slice rest = slice_of(input.text, input.bytes);
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, source_of_slice(&rest));
    enum status status = model_read(tokens, ret_model);
    if (status != STATUS_OK) code = convert_refuse(convert, input.name, status, &tokens->blame);
    free(tokens);
    free(input.text);
    return code;
}

static bool convert_recall_subject(void *context, struct slice id, char *ret_subject,
                                   struct report_traits *ret_traits) {
    return past_thing(context, id, ret_subject, ret_traits);
}

static int convert_read_all(struct work *work) {
    const struct convert *convert = work->convert;
    struct blame blame = {0};
    work->reports.is_page = convert->is_page && convert->source == NULL;
    work->reports.now_us = (uint64_t)work->now_s * 1000000;
    work->reports.widest = convert->wish.widest;
    work->reports.explain = convert_recall_subject;
    work->reports.explain_context = work->past;
    enum status status = exchange_read(convert->format, convert->text, convert->bytes, &work->reports, &blame);
    if (status == STATUS_NOT_FOUND && convert->replaces) return COMMAND_DONE;
    if (status == STATUS_OK && work->reports.is_list && convert->source == NULL)
        status = reports_order(&work->reports, &blame.line);
    return status == STATUS_OK ? COMMAND_DONE : convert_refuse(convert, convert->file, status, &blame);
}

/* Sightings in a later file may give only the id. */
static void remember_things(struct work *work) {
    const struct reports *reports = &work->reports;
    for (uint32_t i = 0; i < reports->subjects_count; i++) {
        const struct report_subject *row = &reports->subjects[i];
        past_set_thing(work->past, reports_text(reports, row->id), reports_text(reports, row->subject), row->traits);
    }
}

/* Questions. */

static int find_questions(struct work *work) {
    if (work->convert->question != NULL) return dossiers_use_question(&work->dossiers, work->convert->question);
    int code = dossiers_use_model(&work->dossiers);
    if (code == COMMAND_DONE && work->convert->destination.topic != NULL) code = dossiers_use_topic(&work->dossiers);
    return code == COMMAND_DONE && work->convert->wish.topic == NULL ? dossiers_use_titles(&work->dossiers) : code;
}

/* An unresolved id would mean nothing to other members. */
static bool is_explained(const struct work *work, const struct dossier *dossier) {
    return !work->reports.list[dossier->from].is_unexplained;
}

static int refuse_dossier(const struct work *work, const struct dossier *dossier) {
    const struct report *report = &work->reports.list[dossier->from];
    char why[200] = "there is no question about this; "
                    "create one with --ask, name one with --question, or use --skip-unknown";
    if (!is_explained(work, dossier))
        (void)snprintf(why, sizeof why,
                       "unknown id; import the indicator or attribute first, or use --question or --skip-unknown");
    if (dossier->foreign[0] != '\0')
        (void)snprintf(
            why, sizeof why,
            "another member chose the terms of question %s; read them with `credimus show` and name it with --question, or use --ask",
            dossier->foreign);
    if (dossier->other[0] != '\0')
        (void)snprintf(why, sizeof why,
                       "the hypotheses of question %s don't match the model; use --ask or another --model",
                       dossier->other);
    return command_refuse(work->convert->invocation,
                          status_name(dossier->other[0] != '\0' ? STATUS_WRONG_HYPOTHESES : STATUS_UNKNOWN_QUESTION),
                          "%s:%llu: %.*s: %s; nothing was submitted", work->convert->file,
                          (unsigned long long)report->line, (int)dossier->subject.bytes,
                          (const char *)dossier->subject.data, why);
}

/* Unless every dossier has a question, will get one, or is skipped, nothing is asked at all. */
static int convert_resolve_dossiers(struct work *work) {
    uint64_t *counts = work->telling.tally.counts;
    for (uint32_t i = 0; i < work->dossiers.count; i++) {
        struct dossier *dossier = &work->dossiers.list[i];
        uint32_t reports = dossier->to - dossier->from;
        if (dossier->question[0] != '\0') continue;
        dossier->is_skipped = true;
        if (dossier->is_closed) {
            counts[TALLY_CLOSED] += reports;
        } else if (!telling_says_something(&work->telling, dossier)) {
            continue;
        } else if (work->convert->wish.asks && is_explained(work, dossier)) {
            dossier->is_skipped = false;
            dossier->is_new = true;
            work->asks++;
        } else if (work->convert->skips) {
            counts[is_explained(work, dossier) ? TALLY_UNASKED : TALLY_UNEXPLAINED] += reports;
        } else {
            return refuse_dossier(work, dossier);
        }
    }
    if (work->convert->question == NULL || counts[TALLY_CLOSED] == 0) return COMMAND_DONE;
    return command_refuse(work->convert->invocation, status_name(STATUS_QUESTION_CLOSED),
                          "question %s is closed; nothing was submitted", work->convert->question);
}

/* What was left out. */

static void convert_sum_up(struct work *work) {
    struct reports *reports = &work->reports;
    struct tally *tally = &work->telling.tally;
    tally_add_reports(tally, reports);
    input_print_notes(work->convert->invocation, work->convert->file, reports);
    if (work->convert->invocation->json || work->convert->is_page) return;
    if (reports->has_more)
        (void)fputs("credimus import: this is one page, and the server has more; `credimus feed` fetches them all\n",
                    stderr);
    tally_print_notes(tally, work->convert->invocation);
}

static uint64_t convert_skipped(const struct work *work) {
    return work->telling.tally.counts[TALLY_UNASKED] + work->telling.tally.counts[TALLY_UNEXPLAINED];
}

void convert_add_about(const struct reports *reports, uint32_t index, json_t *ids) {
    char id[OBSERVATION_BYTES_MAX + 1];
    struct slice about = reports_text(reports, reports->list[index].about);
    (void)snprintf(id, sizeof id, "%.*s", (int)about.bytes, (const char *)about.data);
    if (id[0] != '\0') (void)json_object_set_new(ids, id, json_null());
}

static bool convert_finds_unknown(const struct work *work) {
    static const char type[] = "indicator--";
    const struct reports *reports = &work->reports;
    for (uint32_t i = 0; i < reports->count && work->convert->unknown != NULL; i++) {
        struct slice about = reports_text(reports, reports->list[i].about);
        if (reports->list[i].is_unexplained && about.bytes > strlen(type) &&
            memcmp(about.data, type, strlen(type)) == 0)
            convert_add_about(reports, i, work->convert->unknown);
    }
    return json_object_size(work->convert->unknown) > 0;
}

/* Together. */

static int convert_print_dry(const struct work *work, uint32_t questions) {
    const struct telling *telling = &work->telling;
    const uint64_t *counts = telling->tally.counts;
    if (!work->convert->invocation->json) telling_print(telling);
    if (telling->is_page) return COMMAND_DONE;
    if (work->convert->invocation->json) {
        (void)printf("{\"dry_run\": true, \"questions\": %u, \"skipped\": %" PRIu64, questions,
                     convert_skipped(work) + counts[TALLY_CLOSED]);
        tally_print_fields(&telling->tally);
        (void)puts("}");
        return COMMAND_DONE;
    }
    (void)fflush(stdout);
    (void)fprintf(stderr, "credimus import: dry run: would submit %" PRIu64 " item%s on %u question%s",
                  counts[TALLY_ITEMS], tally_plural(counts[TALLY_ITEMS]), questions, tally_plural(questions));
    if (counts[TALLY_ASKED] > 0)
        (void)fprintf(stderr, " (%" PRIu64 " new, shown with an id of zeros)", counts[TALLY_ASKED]);
    (void)fputc('\n', stderr);
    return COMMAND_DONE;
}

/* A report that has moved to a new subject is retracted from its old question, which may have closed. */
static int convert_add_new(struct work *work) {
    int code = work->convert->is_dry ? COMMAND_DONE : telling_ask(&work->telling, work->asks);
    if (code != COMMAND_DONE) return code;
    telling_plan(&work->telling, true);
    return telling_try_retractions(&work->telling);
}

static int convert_finish(struct work *work) {
    struct telling *telling = &work->telling;
    remember_things(work);
    past_keep(work->past);
    telling->tally.counts[TALLY_LATE] += telling->delivery.refused;
    return telling->is_page ? COMMAND_DONE : deliver_report(&telling->delivery);
}

/* The member checks the evidence for existing questions before any new question is asked. */
static int convert_tell_reports(struct work *work) {
    const struct convert *convert = work->convert;
    struct telling *telling = &work->telling;
    telling_plan(telling, false);
    int code = telling_try(telling);
    if (code == COMMAND_DONE && work->asks > 0) code = convert_add_new(work);
    if (code != COMMAND_DONE) return code;
    uint32_t questions = telling_sum_up(telling);
    if (!convert->is_dry && !convert->is_page && !convert->invocation->json) telling_print_asked(telling);
    convert_sum_up(work);
    if (convert->is_dry) return convert_print_dry(work, questions);
    code = telling_send(telling);
    return code == COMMAND_DONE ? convert_finish(work) : code;
}

static int convert_tell_source(struct work *work) {
    struct telling *telling = &work->telling;
    int code = source_submit(work->convert, &work->reports, work->past, &telling->delivery, &telling->tally);
    if (code != COMMAND_DONE) return code;
    convert_sum_up(work);
    return work->convert->is_dry ? convert_print_dry(work, (uint32_t)telling->tally.counts[TALLY_ITEMS])
                                 : convert_finish(work);
}

static int convert_run_steps(struct work *work) {
    const struct convert *convert = work->convert;
    work->now_s = time(NULL);
    past_forget_aged(work->past, work->now_s);
    int code = convert_read_all(work);
    if (code != COMMAND_DONE || convert_finds_unknown(work)) return code;
    work->dossiers = (struct dossiers){
        .destination = &convert->destination, .reports = &work->reports, .past = work->past, .now_s = work->now_s};
    work->telling = (struct telling){.file = convert->file,
                                     .format = convert->format == SNIFFED_STIX   ? "stix"
                                               : convert->format == SNIFFED_MISP ? "misp"
                                                                                 : "csv",
                                     .dossiers = &work->dossiers,
                                     .reports = &work->reports,
                                     .model = work->convert->model,
                                     .past = work->past,
                                     .is_page = convert->is_page,
                                     .is_free = convert->question == NULL,
                                     .now_s = work->now_s,
                                     .delivery = deliver_begin(convert->invocation, convert->client, convert->ack)};
    if (convert->source != NULL) return convert_tell_source(work);
    dossiers_split(&work->dossiers);
    code = find_questions(work);
    if (code == COMMAND_DONE) code = convert_resolve_dossiers(work);
    if (code == COMMAND_DONE) code = telling_check(&work->telling);
    if (code != COMMAND_DONE) return code;
    bool is_passed_over =
        !work->reports.is_page && work->reports.count > 0 && convert_skipped(work) == work->reports.count;
    if (!is_passed_over) return convert_tell_reports(work);
    return command_refuse(
        convert->invocation, status_name(STATUS_NOT_FOUND),
        "nothing in %s matches an open question (create questions with --ask); nothing was submitted", convert->file);
}

int convert_begin(struct convert *convert) {
    const struct invocation *invocation = convert->invocation;
    convert->model = malloc(sizeof *convert->model);
    CHECK(convert->model != NULL);
    convert->destination = (struct destination){
        .invocation = invocation, .client = convert->client, .wish = &convert->wish, .model = convert->model};
    int code = convert_read_model(convert, convert->model);
    if (code == COMMAND_DONE && convert->wish.topic != NULL && convert->model->questions_count > 0)
        return command_misuse(invocation, "a model that names questions can't be used with --topic or --source");
    if (code == COMMAND_DONE) code = destination_find(&convert->destination);
    if (code == COMMAND_DONE && convert->wish.lifetime_s > 0 && convert->wish.has_lifetime &&
        convert->destination.rules < RULES_SUBJECTS)
        (void)fprintf(stderr, "credimus %s: --lifetime has no effect before rules %d\n", invocation->command->name,
                      RULES_SUBJECTS);
    return code;
}

void convert_end(struct convert *convert) {
    json_decref(convert->destination.topics);
    free(convert->model);
}

int convert_open_past(const struct convert *convert, struct past **ret_past) {
    const struct node_config *config = client_config(convert->client);
    const char *member = convert->invocation->arguments[0];
    char path[PAST_PATH_BYTES] = "";
    struct hash chain;
    bool is_kept = true;
    int code = client_meet(convert->client);
    if (code != COMMAND_DONE) return code;
    genesis_chain(&config->genesis, &chain);
    (void)past_path(options_is_url(member) ? NULL : member, &chain, config->member, path);
    *ret_past = past_open(path, &chain, &is_kept);
    if (*ret_past == NULL)
        return command_refuse(convert->invocation, status_name(STATUS_BUSY),
                              "another import is running for this member; try again when it has finished; "
                              "nothing was submitted");
    if (!is_kept && !convert->invocation->json)
        (void)fprintf(stderr, "credimus %s: can't write %s, so the next run will start from scratch\n",
                      convert->invocation->command->name, path);
    return COMMAND_DONE;
}

int convert_page(const struct convert *convert, struct tally *tally) {
    struct work work = {.convert = convert};
    int code = convert_open_past(convert, &work.past);
    if (code == COMMAND_DONE) code = convert_run_steps(&work);
    if (code == COMMAND_DONE) tally_add(tally, &work.telling.tally);
    past_close(work.past);
    telling_free(&work.telling);
    reports_free(&work.reports);
    free(work.dossiers.list);
    return code;
}

int convert_file(const struct convert *convert) {
    struct tally printed = {0};
    return convert_page(convert, &printed);
}
