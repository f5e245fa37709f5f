/* Converts files from sharing platforms to evidence. */
#include "feeds/convert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "client/submission.h"
#include "crypto/sha256.h"
#include "feeds/store/mirror.h"
#include "feeds/submit/source.h"
#include "feeds/submit/telling.h"
#include "formats/echo.h"
#include "formats/exchange.h"
#include "import/input.h"
#include "publish/blocklist.h"
#include "publish/indicator.h"

struct work {
    const struct convert *convert;
    struct reports reports;
    struct past *past;
    int64_t now_s;
    struct import_mirror mirror;
    struct dossiers dossiers;
    struct telling telling;
    struct telling_weight last_weight;
    uint32_t asks;    /* questions to be asked */
    uint32_t foreign; /* reports about objects that stand for no subject */
};

/* Files. */

enum status convert_refuse(const struct convert *convert, const char *name, enum status status,
                           const struct blame *blame) {
    return input_refuse(convert->importer, name, status, blame, "; nothing was submitted");
}

uint64_t convert_digest(struct slice text) {
    struct hash hash;
    uint64_t number;
    sha256_of(text, &hash);
    struct reader reader = reader_of(slice_of(hash.bytes, HASH_BYTES));
    MUST(reader_u64(&reader, &number));
    return number;
}

static enum status convert_read_model(struct convert *convert, struct model *ret_model) {
    struct input input;
    model_default(ret_model);
    if (convert->model_file == NULL) return STATUS_OK;
    enum status code = input_load(convert->importer, convert->model_file, &input);
    if (code != STATUS_OK) return code;
    struct slice text = slice_of(input.text, input.bytes);
    convert->model_digest = convert_digest(text);
    struct tokens *tokens = malloc(sizeof *tokens);
    CHECK(tokens != NULL);
    tokens_init(tokens, text);
    enum status status = model_read(tokens, ret_model);
    if (status != STATUS_OK) code = convert_refuse(convert, input.name, status, &tokens->blame);
    free(tokens);
    free(input.text);
    return code;
}

uint64_t convert_scope(const struct convert *convert) {
    char text[256];
    const struct import_wish *wish = &convert->wish;
    const struct destination *destination = &convert->destination;
    (void)snprintf(text, sizeof text, "%d %" PRIu64 " %d %s %s %" PRId64 " pool %" PRId64 " %" PRIu64,
                   convert->format == SNIFFED_STIX, convert->model_digest, (int)wish->widest,
                   convert->question != NULL ? convert->question : "",
                   destination->topic != NULL ? destination->topic : "", destination->height, wish->rho_thousandths,
                   wish->lifetime_s);
    return convert_digest(slice_of_text(text)) + wish->for_s;
}

/* A source is all in its file, and the rows of tables and lists have no versions. */
static bool convert_is_mirrored(const struct convert *convert) {
    return convert->source == NULL && (convert->format == SNIFFED_STIX || convert->format == SNIFFED_MISP);
}

static void convert_attach_mirror(struct work *work) {
    const struct convert *convert = work->convert;
    const struct destination *destination = &convert->destination;
    work->mirror = (struct import_mirror){
        .past = work->past,
        .scope = convert_scope(convert),
        .now_s = work->now_s,
        .lifetime_s = destination->topic != NULL ? destination->lifetime_s : (int64_t)convert->wish.lifetime_s,
        .topic_height = destination->topic != NULL ? destination->height : -1,
        .place = convert->place};
    mirror_attach(&work->mirror, &work->reports);
}

/* A row may have entered the topic before it was marked. If the topic may not have it, it stays among the reports, void,
 * so that it leaves again. Otherwise an import with a wider --tlp may have shared it on purpose. */
static bool convert_withhold_row(void *context, const struct reports *reports, struct report *report) {
    (void)context;
    if (report->marking <= reports->topic_marking) return false;
    report->is_withdrawn = report->is_void = true;
    report->omission = OMISSION_NONE;
    return report->subject.bytes > 0;
}

/* What the mirror does for files that have one. */
static void convert_attach_past(const struct convert *convert, struct past *past, struct reports *reports) {
    reports->explain = past_explain;
    reports->explain_context = past;
    reports->topic_marking = convert->destination.marking;
    if (convert->question == NULL && convert->destination.topic != NULL) reports->withhold = convert_withhold_row;
}

/* Echoes. A question outside a topic may well be about what the group has listed. */

static enum status convert_refuse_echo(const struct convert *convert) {
    return importer_fail(convert->importer, STATUS_CONFLICT,
                         "%s is this group's own list, which must not come back as evidence; nothing was submitted",
                         convert->file);
}

/* Before reading, which may modify the text. */
static enum status convert_listen_for_echo(const struct convert *convert, char ret_creator[INDICATOR_ID_BYTES]) {
    char hex[2 * HASH_BYTES + 1];
    struct hash chain;
    genesis_chain(&client_config(convert->importer->client)->genesis, &chain);
    bytes_to_hex(chain.bytes, HASH_BYTES, hex);
    indicator_id("identity", hex, "", "", ret_creator);
    hex[BLOCKLIST_GROUP_BYTES - 1] = '\0';
    enum echo echo = echo_in_file(slice_of(convert->text, convert->bytes), hex);
    if (echo == ECHO_POSSIBLE && !convert->importer->is_json)
        importer_note(
            convert->importer,
            "warning: Credimus has written %s; if it is this group's own list, its entries keep each other alive",
            convert->file);
    return echo == ECHO_CERTAIN ? convert_refuse_echo(convert) : STATUS_OK;
}

/* A partner's collection may pass the group's indicators on among others. */
static enum status convert_judge_echoed(const struct convert *convert, const struct reports *reports) {
    if (reports->echoed == 0) return STATUS_OK;
    if (!convert->is_page && reports->echoed >= reports->count) return convert_refuse_echo(convert);
    if (!convert->importer->is_json)
        importer_note(convert->importer, "indicators that are this group's own, and count for nothing: %" PRIu32,
                      reports->echoed);
    return STATUS_OK;
}

enum status convert_read(const struct convert *convert, struct past *past, int64_t now_s, struct reports *reports) {
    struct blame blame = {0};
    bool is_source = convert->source != NULL;
    reports->is_page = convert->is_page && !is_source;
    reports->now_us = (uint64_t)now_s * 1000000;
    reports->span_us = convert->wish.for_s * 1000000;
    reports->has_covers = convert->destination.has_covers;
    reports->widest = convert->wish.widest;
    reports->guide = &convert->importer->guide;
    reports->undefined = convert->unknown;
    reports->keeps_void = true;
    if (!convert_is_mirrored(convert)) convert_attach_past(convert, past, reports);
    char creator[INDICATOR_ID_BYTES];
    bool is_for_topic = convert->question == NULL && convert->destination.topic != NULL;
    if (is_for_topic) TRY(convert_listen_for_echo(convert, creator));
    reports->own_creator = is_for_topic ? creator : NULL;
    enum status status = exchange_read(convert->format, convert->text, convert->bytes, reports, &blame);
    reports->own_creator = NULL;
    if (convert->input != NULL) input_free(convert->input);
    TRY(convert_judge_echoed(convert, reports));
    if (status == STATUS_NOT_FOUND && (convert->replaces || convert->recall != NULL)) return STATUS_OK;
    if (status == STATUS_OK && reports->is_list && !is_source) status = reports_order(reports, &blame.line);
    return status == STATUS_OK ? STATUS_OK : convert_refuse(convert, convert->file, status, &blame);
}

void convert_remember_things(struct past *past, const struct reports *reports) {
    for (uint32_t i = 0; i < reports->subjects_count; i++) {
        const struct report_subject *row = &reports->subjects[i];
        struct slice id = reports_text(reports, row->id);
        struct past_thing known;
        if (!past_thing(past, id, &known) || known.version_us <= row->version_us)
            past_set_thing(past, id, reports_text(reports, row->subject), row->traits,
                           num_min_u64(row->version_us, reports->now_us));
    }
}

/* Questions. */

static enum status find_questions(struct work *work) {
    if (work->convert->question != NULL) return dossiers_use_question(&work->dossiers, work->convert->question);
    enum status code = dossiers_use_model(&work->dossiers);
    if (code == STATUS_OK) dossiers_drop_held(&work->dossiers, &work->telling.tally.counts[TALLY_KNOWN]);
    if (code == STATUS_OK && work->convert->destination.topic != NULL) code = dossiers_use_topic(&work->dossiers);
    return code == STATUS_OK && work->convert->wish.topic == NULL ? dossiers_use_titles(&work->dossiers) : code;
}

/* An unresolved id would mean nothing to other members. */
static bool is_explained(const struct work *work, const struct dossier *dossier) {
    return !work->reports.list[dossier->from].is_unexplained;
}

static enum status refuse_dossier(const struct work *work, const struct dossier *dossier) {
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
    return importer_fail(
        work->convert->importer, dossier->other[0] != '\0' ? STATUS_WRONG_HYPOTHESES : STATUS_UNKNOWN_QUESTION,
        "%s:%llu: %.*s: %s; nothing was submitted", work->convert->file, (unsigned long long)report->line,
        (int)dossier->subject.bytes, (const char *)dossier->subject.data, why);
}

/* A report on malware and the like is no reason to refuse the file. Recalled ones don't say, but they refuse nothing. */
static bool convert_is_foreign(const struct work *work, const struct dossier *dossier) {
    bool is_foreign = false;
    for (uint32_t i = dossier->from; i < dossier->to; i++) is_foreign |= work->reports.list[i].is_foreign;
    return is_foreign && !is_explained(work, dossier);
}

/* How many of the reports [from, to) the file itself has brought. */
static uint32_t convert_count_own(const struct work *work, uint32_t from, uint32_t to) {
    uint32_t count = 0;
    for (uint32_t i = from; i < to; i++) count += report_is_counted(&work->reports.list[i]);
    return count;
}

/* Unless every dossier has a question, will get one, or is skipped, nothing is asked at all. */
static enum status convert_resolve_dossiers(struct work *work) {
    uint64_t *counts = work->telling.tally.counts;
    for (uint32_t i = 0; i < work->dossiers.count; i++) {
        struct dossier *dossier = &work->dossiers.list[i];
        uint32_t reports = convert_count_own(work, dossier->from, dossier->to);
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
        } else if (convert_is_foreign(work, dossier)) {
            counts[TALLY_IGNORED] += reports;
            work->foreign += reports;
        } else if (work->convert->skips || reports == 0) {
            counts[is_explained(work, dossier) ? TALLY_UNASKED : TALLY_UNEXPLAINED] += reports;
        } else {
            return refuse_dossier(work, dossier);
        }
    }
    if (work->convert->question == NULL || counts[TALLY_CLOSED] == 0) return STATUS_OK;
    return importer_fail(work->convert->importer, STATUS_QUESTION_CLOSED,
                         "question %s is closed; nothing was submitted", work->convert->question);
}

/* What was left out. */

void convert_sum_up(const struct convert *convert, struct reports *reports, struct tally *tally) {
    tally_add_reports(tally, reports);
    if (!reports->is_page) account_of_reports(reports, convert->model, &tally->account);
    if (reports->is_list && convert->source != NULL)
        account_merge_entries(&tally->account,
                              tally->counts[TALLY_ITEMS] + tally->counts[TALLY_KNOWN] - reports->spared);
    if (!convert->is_page || reports->table.rows > 0 || reports->remarks.count > 0)
        account_print(&tally->account, convert->importer, NULL);
    input_print_notes(convert->importer, convert->file, reports);
    if (convert->importer->is_json || convert->is_page) return;
    if (reports->has_more)
        importer_note(convert->importer,
                      "this is one page, and the server has more; `credimus feed` fetches them all");
    tally_print_notes(tally, convert->importer);
}

static uint64_t convert_skipped(const struct tally *tally) {
    return tally->counts[TALLY_UNASKED] + tally->counts[TALLY_UNEXPLAINED];
}

void convert_add_key(const struct reports *reports, struct report_text text, json_t *ids) {
    char id[OBSERVATION_BYTES_MAX + 1];
    (void)snprintf(id, sizeof id, "%.*s", (int)text.bytes, (const char *)reports_text(reports, text).data);
    if (id[0] != '\0') (void)json_object_set_new(ids, id, json_null());
}

bool convert_finds_unknown(const struct convert *convert, const struct reports *reports) {
    for (uint32_t i = 0; i < reports->count && convert->unknown != NULL; i++) {
        const struct report *report = &reports->list[i];
        if (report->is_unexplained && !report->is_foreign && !report->is_recalled)
            convert_add_key(reports, report->about, convert->unknown);
    }
    return json_object_size(convert->unknown) > 0;
}

/* Together. */

void convert_print_dry(const struct convert *convert, const struct tally *tally, uint32_t questions) {
    const uint64_t *counts = tally->counts;
    if (convert->is_page) return;
    if (convert->importer->is_json) {
        uint64_t skipped = convert_skipped(tally) + counts[TALLY_CLOSED];
        tally_print_json(tally, convert->importer,
                         json_pack("{s:b, s:I, s:I}", "dry_run", true, "questions", (json_int_t)questions, "skipped",
                                   (json_int_t)skipped));
        return;
    }
    char asked[64] = "";
    if (counts[TALLY_ASKED] > 0)
        (void)snprintf(asked, sizeof asked, " (%" PRIu64 " new, shown with an id of zeros)", counts[TALLY_ASKED]);
    importer_note(convert->importer, "dry run: would submit %" PRIu64 " item%s on %u question%s%s",
                  counts[TALLY_ITEMS], tally_plural(counts[TALLY_ITEMS]), questions, tally_plural(questions), asked);
}

/* A report that has moved to a new subject is retracted from its old question, which may have closed. */
static enum status convert_add_new(struct work *work) {
    enum status code = work->convert->is_dry ? STATUS_OK : telling_ask(&work->telling, work->asks);
    if (code != STATUS_OK) return code;
    telling_plan(&work->telling, true);
    return telling_try_retractions(&work->telling);
}

static enum status convert_finish(struct work *work) {
    struct telling *telling = &work->telling;
    if (convert_is_mirrored(work->convert))
        mirror_settle(&work->mirror);
    else
        convert_remember_things(work->past, &work->reports);
    past_keep(work->past);
    telling->tally.counts[TALLY_LATE] += telling->delivery.refused;
    return telling->is_page ? STATUS_OK : deliver_report(&telling->delivery, &telling->tally);
}

/* The member checks the evidence for existing questions before any new question is asked. */
static enum status convert_tell_reports(struct work *work) {
    const struct convert *convert = work->convert;
    struct telling *telling = &work->telling;
    telling_plan_leaving(telling, work->mirror.leaving);
    telling_plan(telling, false);
    enum status code = telling_try(telling);
    if (code == STATUS_OK && work->asks > 0) code = convert_add_new(work);
    if (code != STATUS_OK) return code;
    uint32_t questions = telling_sum_up(telling);
    if (!convert->is_dry && !convert->is_page && !convert->importer->is_json) telling_print_asked(telling);
    convert_sum_up(convert, &work->reports, &telling->tally);
    if (convert->is_dry) {
        if (!convert->importer->is_json) telling_print(telling);
        convert_print_dry(convert, &telling->tally, questions);
        return STATUS_OK;
    }
    code = telling_send(telling);
    return code == STATUS_OK ? convert_finish(work) : code;
}

static enum status convert_run_steps(struct work *work) {
    const struct convert *convert = work->convert;
    if (convert_is_mirrored(convert)) convert_attach_mirror(work);
    enum status code = convert_read(convert, work->past, work->now_s, &work->reports);
    if (code != STATUS_OK || convert_finds_unknown(convert, &work->reports)) return code;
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
                                     .last = &work->last_weight,
                                     .delivery = deliver_begin(convert->importer, convert->ack)};
    mirror_pass_doubts(&work->mirror, &work->reports);
    if (convert->is_page && !convert->is_dry) mirror_expect_changes(&work->mirror);
    dossiers_split(&work->dossiers);
    code = find_questions(work);
    if (code == STATUS_OK) code = convert_resolve_dossiers(work);
    if (code == STATUS_OK) code = telling_check(&work->telling);
    if (code != STATUS_OK) return code;
    uint32_t own = convert_count_own(work, 0, work->reports.count);
    bool is_passed_over =
        !work->reports.is_page && own > 0 && convert_skipped(&work->telling.tally) + work->foreign == own;
    if (!is_passed_over) return convert_tell_reports(work);
    return importer_fail(
        convert->importer, STATUS_NOT_FOUND,
        "nothing in %s matches an open question (create questions with --ask); nothing was submitted", convert->file);
}

enum status convert_begin(struct convert *convert) {
    struct importer *importer = convert->importer;
    convert->model = malloc(sizeof *convert->model);
    CHECK(convert->model != NULL);
    convert->destination =
        (struct destination){.importer = importer, .wish = &convert->wish, .model = convert->model};
    enum status code = convert_read_model(convert, convert->model);
    if (code == STATUS_OK && convert->wish.topic != NULL && convert->model->questions_count > 0)
        return importer_fail(importer, STATUS_USAGE,
                             "a model that names questions can't be used with --topic or --source");
    if (code == STATUS_OK) code = destination_find(&convert->destination);
    if (code == STATUS_OK && convert->wish.lifetime_s > 0 && convert->wish.has_lifetime &&
        convert->destination.rules < RULES_SUBJECTS)
        importer_note(importer, "--lifetime has no effect before rules %d", RULES_SUBJECTS);
    return code;
}

void convert_end(struct convert *convert) {
    json_decref(convert->destination.topics);
    free(convert->model);
}

static enum status convert_meet(struct importer *importer) {
    struct config_detail detail;
    struct reply genesis = {0}, about = {0};
    if (client_has_met(importer->client)) return STATUS_OK;
    enum status status = importer_get(importer, "/v1/genesis", &genesis);
    if (status == STATUS_OK) status = importer_get(importer, "/v1/status", &about);
    if (status == STATUS_OK &&
        (status = client_introduce(importer->client, genesis.json, about.json, &detail)) != STATUS_OK)
        (void)importer_fail(importer, status, "%s", detail.text);
    reply_free(&genesis);
    reply_free(&about);
    return status;
}

enum status convert_open_past(const struct convert *convert, struct past **ret_past) {
    const struct node_config *config = client_config(convert->importer->client);
    char path[PAST_PATH_BYTES] = "";
    struct hash chain;
    bool is_kept = true;
    TRY(convert_meet(convert->importer));
    genesis_chain(&config->genesis, &chain);
    (void)past_path(convert->importer->directory, &chain, config->member, path);
    *ret_past = past_open(path, &chain, &is_kept);
    if (*ret_past == NULL)
        return importer_fail(convert->importer, STATUS_BUSY,
                             "another import is running for this member; try again when it has finished; "
                             "nothing was submitted");
    if (convert->destination.remembers_since_us > 0)
        past_heed_memory(*ret_past, convert->destination.remembers_since_us);
    if (!is_kept && !convert->importer->is_json)
        importer_note(convert->importer, "can't write %s, so the next run will start from scratch", path);
    return STATUS_OK;
}

static enum status convert_reports(const struct convert *convert, struct past *past, int64_t now_s,
                                   struct tally *tally) {
    struct work work = {.convert = convert, .past = past, .now_s = now_s};
    enum status code = convert_run_steps(&work);
    if (code == STATUS_OK) tally_add(tally, &work.telling.tally);
    mirror_free(&work.mirror);
    telling_free(&work.telling);
    reports_free(&work.reports);
    free(work.dossiers.list);
    return code;
}

enum status convert_page(const struct convert *convert, struct tally *tally) {
    struct past *past;
    TRY(convert_open_past(convert, &past));
    int64_t now_s = time(NULL);
    past_forget_aged(past, now_s);
    enum status code = (convert->source != NULL ? source_import : convert_reports)(convert, past, now_s, tally);
    past_close(past);
    return code;
}

enum status convert_file(const struct convert *convert) {
    struct tally printed = {0};
    TRY(convert_page(convert, &printed));
    if (convert->question == NULL && !convert->is_dry && !convert->importer->is_json)
        tally_print_change(&printed, convert->importer);
    return STATUS_OK;
}
