/* Sources (import/submit/source.h). */
#include "import/submit/source.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/decimal.h"
#include "crypto/sha256.h"
#include "import/submit/deliver.h"
#include "import/submit/held.h"
#include "import/weigh/claims.h"
#include "reader/evidence/upload.h"
#include "text/text.h"

enum { SOURCE_NATS_SCALE = 9 };
/* Each request becomes a block. This many keep a member busy for some tens of milliseconds. */
enum { SOURCE_LINES = 2 * DELIVER_LINES };

struct source_change {
    const struct convert *convert;
    const struct reports *reports;
    struct past *past;
    struct tally *tally;
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct claims claims;
    bool *is_current; /* by claim: the group has it, and it needs no renewing */
    uint64_t held;
    struct text line; /* the one that is being written */
    struct upload retractions;
    struct upload tells;
};

/* The source "unknown" is what lists were imported as without a name. */
static void source_observation(const char *name, char ret_observation[OBSERVATION_BYTES_MAX + 1]) {
    bool is_nameless = strcmp(name, REPORT_NO_SOURCE) == 0;
    (void)snprintf(ret_observation, OBSERVATION_BYTES_MAX + 1, "%s%s", is_nameless ? "" : "@",
                   is_nameless ? REPORT_LISTED : name);
}

/* For the model's first hypothesis. */
static int64_t source_held_llr(const struct destination *destination, const struct own_page_report *report) {
    return destination->is_reversed ? -report->ratio_quanta : report->ratio_quanta;
}

static bool source_is_due(const struct destination *destination, const struct own_page_report *report) {
    return report->age_s >= destination->lifetime_s / 2;
}

/* Digests are added up, so that order doesn't matter. */
static uint64_t source_digest(struct slice subject, int64_t llr) {
    struct hash hash;
    uint64_t number;
    sha256_of(subject, &hash);
    struct reader reader = reader_of(slice_of(hash.bytes, HASH_BYTES));
    MUST(reader_u64(&reader, &number));
    return number * (2 * (uint64_t)llr + 1);
}

struct source_survey {
    const struct destination *destination;
    struct source_state state;
};

static void source_survey_held(void *context, const struct own_page_report *report) {
    struct source_survey *survey = context;
    survey->state.digest += source_digest(report->subject, source_held_llr(survey->destination, report));
    survey->state.is_due |= source_is_due(survey->destination, report);
}

enum status source_look(const struct convert *convert, struct source_state *ret_state) {
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct source_survey survey = {.destination = &convert->destination};
    source_observation(convert->source, observation);
    enum status code = held_each(&convert->destination, observation, source_survey_held, &survey);
    *ret_state = survey.state;
    return code;
}

/* The difference. */

/* A retraction has no `llr`. */
static void source_add_line(struct source_change *change, struct slice subject, const char *llr,
                            struct upload *upload) {
    struct text *line = &change->line;
    line->bytes = 0;
    text_put_text(line, "{\"topic\":");
    text_put_string(line, slice_of_text(change->convert->destination.topic));
    text_put_text(line, ",\"subject\":");
    text_put_string(line, subject);
    text_put_text(line, ",\"observation\":");
    text_put_string(line, slice_of_text(change->observation));
    if (llr != NULL) {
        text_put_text(line, ",\"llr\":");
        text_put_string(line, slice_of_text(llr));
    }
    text_put_text(line, "}\n");
    CHECK(!line->failed);
    upload_add_line(upload, slice_of(line->data, line->bytes), 0);
}

static void source_compare_held(void *context, const struct own_page_report *report) {
    struct source_change *change = context;
    const struct destination *destination = &change->convert->destination;
    struct slice text = report->subject;
    const struct claim *claim = claims_find(&change->claims, text);
    change->held++;
    if (claim != NULL) {
        enum tally_kind kind = claim->llr != source_held_llr(destination, report) ? TALLY_REPLACED
                               : source_is_due(destination, report)               ? TALLY_RENEWED
                                                                                  : TALLY_KNOWN;
        change->tally->counts[kind]++;
        change->is_current[claim - change->claims.list] = kind == TALLY_KNOWN;
    } else if (change->convert->replaces || (!change->reports->is_list && reports_mention(change->reports, text))) {
        /* One that is expiring just now could be gone before its retraction, which would then be refused. */
        if (report->age_s < destination->lifetime_s) source_add_line(change, text, NULL, &change->retractions);
        char question[QUESTION_TEXT_BYTES];
        (void)snprintf(question, sizeof question, "%.*s", (int)report->question.bytes,
                       (const char *)report->question.data);
        past_unsay(change->past, question, slice_of_text(change->observation));
    }
}

static void source_add_tells(struct source_change *change) {
    for (uint32_t i = 0; i < change->claims.count; i++) {
        const struct claim *claim = &change->claims.list[i];
        char llr[32] = "";
        struct writer writer = writer_of(llr, sizeof llr - 1);
        change->tally->claims_digest += source_digest(claim->subject, claim->llr);
        if (change->is_current[i]) continue;
        decimal_put(&writer, change->convert->destination.is_reversed ? -claim->llr : claim->llr, SOURCE_NATS_SCALE);
        source_add_line(change, claim->subject, llr, &change->tells);
    }
}

static enum status source_weigh(struct source_change *change) {
    const struct convert *convert = change->convert;
    struct blame blame;
    enum status status;
    if (convert->model->hypotheses_count != 2)
        status = blame_line(&blame, 0, STATUS_WRONG_HYPOTHESES, "--source needs a model with two hypotheses");
    else if (convert->replaces && change->reports->has_more)
        status = blame_line(&blame, 0, STATUS_TRUNCATED,
                            "this is one page of several, and --replace needs all that the source lists");
    else
        status = claims_of(change->reports, convert->model, &change->claims, &blame);
    if (status == STATUS_OK && change->claims.unexplained > 0 && !convert->skips)
        status = blame_line(&blame, 0, STATUS_UNKNOWN_QUESTION,
                            "some reports name no subject, or an unknown id; use --skip-unknown");
    return status == STATUS_OK ? STATUS_OK : convert_refuse(convert, convert->file, status, &blame);
}

static enum status source_plan(struct source_change *change) {
    const struct convert *convert = change->convert;
    change->is_current = calloc(change->claims.count + 1, sizeof *change->is_current);
    CHECK(change->is_current != NULL);
    enum status code = held_each(&convert->destination, change->observation, source_compare_held, change);
    if (code != STATUS_OK) return code;
    if (convert->replaces && !convert->forces &&
        100 * change->retractions.count > SOURCE_RETRACTED_PERCENT_MAX * change->held)
        return importer_fail(convert->importer, STATUS_NOT_ALLOWED,
                             "%s%s would retract %zu of the %" PRIu64
                             " entries of \"%s\"; if that is right, add --force; nothing was submitted",
                             convert->file, change->claims.count == 0 ? " is empty, and" : "",
                             change->retractions.count, change->held, convert->source);
    source_add_tells(change);
    change->tally->counts[TALLY_ITEMS] = change->tells.count;
    change->tally->counts[TALLY_RETRACTED] = change->retractions.count;
    change->tally->counts[TALLY_UNEXPLAINED] = change->claims.unexplained;
    return STATUS_OK;
}

/* Sending. */

static enum status source_send(const struct convert *convert, struct delivery *delivery, enum delivery_kind kind,
                               const struct upload *upload) {
    enum status code = STATUS_OK;
    for (size_t from = 0, to; from < upload->count && code == STATUS_OK; from = to) {
        struct reply reply;
        to = upload_chunk(upload, from, DELIVER_BYTES, SOURCE_LINES);
        size_t begin = upload_begin(upload, from);
        code = deliver_send(delivery, kind, slice_of(upload->text + begin, upload_begin(upload, to) - begin), &reply);
        if (code != STATUS_OK) break;
        if (!deliver_is_taken(&reply)) {
            deliver_hide(delivery);
            code = importer_fail_as(convert->importer, &reply, "%s: %s; %s", convert->file, reply_detail(&reply),
                                    deliver_so_far(delivery));
        }
        reply_free(&reply);
    }
    return code;
}

/* Retractions go first, since they make room. */
static enum status source_deliver(const struct source_change *change, struct delivery *delivery) {
    const struct convert *convert = change->convert;
    if (convert->is_dry) {
        if (!convert->importer->is_json && change->tells.count > 0)
            (void)fwrite(change->tells.text, 1, change->tells.bytes, stdout);
        return STATUS_OK;
    }
    delivery->is_paced = true;
    deliver_show(delivery, "importing", change->retractions.count + change->tells.count);
    enum status code = source_send(convert, delivery, DELIVER_RETRACTIONS, &change->retractions);
    if (code == STATUS_OK) code = source_send(convert, delivery, DELIVER_EVIDENCE, &change->tells);
    deliver_hide(delivery);
    return code;
}

static enum status source_submit(const struct convert *convert, const struct reports *reports, struct past *past,
                                 struct delivery *delivery, struct tally *tally) {
    struct source_change change = {.convert = convert, .reports = reports, .past = past, .tally = tally};
    source_observation(convert->source, change.observation);
    enum status code = source_weigh(&change);
    if (code == STATUS_OK) code = source_plan(&change);
    if (code == STATUS_OK) code = source_deliver(&change, delivery);
    upload_free(&change.tells);
    upload_free(&change.retractions);
    text_free(&change.line);
    claims_free(&change.claims);
    free(change.is_current);
    return code;
}

static enum status source_tell(const struct convert *convert, struct reports *reports, struct past *past,
                               struct tally *tally) {
    struct delivery delivery = deliver_begin(convert->importer, convert->ack);
    TRY(source_submit(convert, reports, past, &delivery, tally));
    convert_sum_up(convert, reports, tally);
    if (convert->is_dry) {
        convert_print_dry(convert, tally, (uint32_t)tally->counts[TALLY_ITEMS]);
        return STATUS_OK;
    }
    convert_remember_things(past, reports);
    past_keep(past);
    tally->counts[TALLY_LATE] += delivery.refused;
    return convert->is_page ? STATUS_OK : deliver_report(&delivery, tally);
}

enum status source_import(const struct convert *convert, struct past *past, int64_t now_s, struct tally *total) {
    struct reports reports = {0};
    struct tally tally = {0};
    enum status code = convert_read(convert, past, now_s, &reports);
    if (code == STATUS_OK && !convert_finds_unknown(convert, &reports))
        code = source_tell(convert, &reports, past, &tally);
    if (code == STATUS_OK) tally_add(total, &tally);
    reports_free(&reports);
    return code;
}
