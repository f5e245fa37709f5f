/* Sources (feeds/submit/source.h). */
#include "feeds/submit/source.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "feeds/store/list_copies.h"
#include "feeds/submit/held.h"
#include "feeds/weigh/claims.h"
#include "import/submit/deliver.h"
#include "reader/evidence/upload.h"
#include "subject/subject.h"
#include "text/scan.h"
#include "text/text.h"

enum { SOURCE_NATS_SCALE = 9 };
/* Each request becomes a block. This many keep a member busy for some tens of milliseconds. */
enum { SOURCE_LINES = 2 * DELIVER_LINES };
/* Reports may run out between being compared and being sent. Those that are about to are left alone, and if the member
 * still refuses one, the file is compared again. */
enum { SOURCE_ENDING_S = 2, SOURCE_TRIES = 4 };
/* The member's clock may be ahead by this much, which makes its reports seem to last longer. */
enum { SOURCE_CLOCK_AHEAD_S = 300 };

struct source_change {
    const struct convert *convert;
    const struct reports *reports;
    struct past *past;
    struct tally *tally;
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct claims claims;
    int64_t now_s;
    bool *is_current;  /* by claim: the group has it, and it needs no renewing */
    bool is_overtaken; /* by a report that has run out */
    bool has_past;     /* imports without a name have used the observation */
    uint64_t held;
    struct text line; /* the one that is being written */
    struct upload retractions;
    struct upload tells;
    struct upload last_retractions; /* of exceptions, once their covers are gone or changed */
};

void source_observation(const char *name, char ret_observation[OBSERVATION_BYTES_MAX + 1]) {
    bool is_nameless = strcmp(name, REPORT_NO_SOURCE) == 0;
    (void)snprintf(ret_observation, OBSERVATION_BYTES_MAX + 1, "%s%s", is_nameless ? "" : "@",
                   is_nameless ? REPORT_LISTED : name);
}

/* For the model's first hypothesis. */
static int64_t source_held_llr(const struct destination *destination, const struct own_page_report *report) {
    return destination->is_reversed ? -report->ratio_quanta : report->ratio_quanta;
}

static bool source_is_ending(const struct destination *destination, const struct own_page_report *report,
                             int64_t now_s) {
    return report->age_s >= destination->lifetime_s ||
           (report->until_us > 0 && report->until_us / 1000000 < now_s + SOURCE_ENDING_S);
}

/* Whether it has to be sent again, to get or to keep that end. */
static bool source_is_due(const struct destination *destination, const struct own_page_report *report,
                          struct destination_end end, int64_t now_s) {
    int64_t left_s = report->until_us / 1000000 - now_s, for_s = (int64_t)end.for_s;
    if (report->age_s >= destination->lifetime_s / 2) return true;
    if (for_s == 0) return (uint64_t)report->until_us != end.until_us;
    return left_s <= for_s / 2 || left_s > for_s + SOURCE_CLOCK_AHEAD_S;
}

/* Digests are added up, so that order doesn't matter. */
static uint64_t source_digest(struct slice subject, int64_t llr, enum reach_of_name reach) {
    return convert_digest(subject) * (2 * ((uint64_t)llr + ((uint64_t)reach << 48)) + 1);
}

struct source_survey {
    const struct destination *destination;
    int64_t now_s;
    struct source_state state;
};

static void source_survey_held(struct source_survey *survey, struct slice subject,
                               const struct own_page_report *report) {
    const struct destination *destination = survey->destination;
    if (source_is_ending(destination, report, survey->now_s)) return;
    /* Without --for, an end is one that the file gave. */
    struct destination_end end = {.for_s = destination->wish->for_s};
    if (end.for_s == 0) end.until_us = (uint64_t)report->until_us;
    survey->state.digest += source_digest(subject, source_held_llr(destination, report), report->reach);
    survey->state.is_due |= source_is_due(destination, report, end, survey->now_s);
}

static void source_survey_page(void *context, const struct own_page *page) {
    for (size_t i = 0; i < page->count; i++) {
        const struct own_page_subject *held = &page->subjects[i];
        if (held->from < held->to) source_survey_held(context, held->subject, &page->reports[held->from]);
    }
}

enum status source_look(const struct convert *convert, struct source_state *ret_state) {
    char observation[OBSERVATION_BYTES_MAX + 1];
    struct source_survey survey = {&convert->destination, time(NULL), {.digest = convert->destination.has_covers}};
    source_observation(convert->source, observation);
    enum status code = held_each(&convert->destination, observation, source_survey_page, &survey);
    *ret_state = survey.state;
    return code;
}

/* The difference. */

static void source_put_claim(struct source_change *change, const struct claim *claim) {
    const struct destination *destination = &change->convert->destination;
    struct destination_end end = destination_end_of(destination, claim->until_us, change->now_s);
    char llr[32];
    struct writer writer = writer_of(llr, sizeof llr);
    decimal_put(&writer, destination->is_reversed ? -claim->llr : claim->llr, SOURCE_NATS_SCALE);
    text_put_text(&change->line, ",\"llr\":");
    text_put_string(&change->line, writer_slice(&writer));
    if (claim->reach != REACH_ITSELF) text_format(&change->line, ",\"reach\":\"%s\"", reach_names[claim->reach]);
    if (claim->content.bytes > 0) {
        text_put_text(&change->line, ",\"content\":");
        text_put_string(&change->line, claim->content);
    }
    if (end.until_us == 0 && end.for_s == 0) return;
    text_put_text(&change->line, end.for_s > 0 ? ",\"for\":" : ",\"until\":");
    text_put_whole(&change->line, (int64_t)(end.for_s > 0 ? end.for_s : end.until_us));
}

/* A retraction has no claim. */
static void source_add_line(struct source_change *change, struct slice subject, const struct claim *claim,
                            struct upload *upload) {
    struct text *line = &change->line;
    line->bytes = 0;
    text_put_text(line, "{\"topic\":");
    text_put_string(line, slice_of_text(change->convert->destination.topic));
    text_put_text(line, ",\"subject\":");
    text_put_string(line, subject);
    text_put_text(line, ",\"observation\":");
    text_put_string(line, slice_of_text(change->observation));
    if (claim != NULL) source_put_claim(change, claim);
    text_put_text(line, "}\n");
    CHECK(!line->failed);
    upload_add_line(upload, slice_of(line->data, line->bytes), 0);
}

static enum tally_kind source_compare(const struct source_change *change, const struct claim *claim,
                                      const struct own_page_report *report) {
    const struct destination *destination = &change->convert->destination;
    struct destination_end end = destination_end_of(destination, claim->until_us, change->now_s);
    if (claim->has_new_content || claim->llr != source_held_llr(destination, report) || claim->reach != report->reach)
        return TALLY_REPLACED;
    return source_is_due(destination, report, end, change->now_s) ? TALLY_RENEWED : TALLY_KNOWN;
}

/* The member would take a spelling of an older release for today's, which is another subject. */
static void source_add_retraction(struct source_change *change, const struct own_page_subject *held,
                                  const struct own_page_report *report) {
    struct upload *upload = report->ratio_quanta == 0 ? &change->last_retractions : &change->retractions;
    struct subject subject;
    subject_of(held->subject, &subject);
    if (slice_equal(subject_text(&subject), held->subject)) {
        source_add_line(change, held->subject, NULL, upload);
        return;
    }
    json_t *line = json_pack("{s:s%,s:s}", "question", (const char *)held->question.data, held->question.bytes,
                             "observation", change->observation);
    upload_add(upload, line, 0);
    json_decref(line);
}

static void source_recall(struct source_change *change, const struct own_page_subject *held,
                          const struct own_page_report *report) {
    const struct convert *convert = change->convert;
    struct claim claim = {
        .subject = held->subject, .llr = source_held_llr(&convert->destination, report), .reach = report->reach};
    convert->recall(convert->annotate_context, &claim);
    int64_t until_s = (int64_t)(claim.until_us / 1000000);
    bool has_that_end = report->until_us > 0 && llabs(report->until_us / 1000000 - until_s) <= SOURCE_CLOCK_AHEAD_S;
    if (claim.until_us == 0 || has_that_end) return;
    if (until_s < change->now_s + SOURCE_ENDING_S) {
        source_add_retraction(change, held, report);
        change->tally->freed++;
        return;
    }
    source_add_line(change, held->subject, &claim, &change->tells);
    change->tally->counts[TALLY_RENEWED]++;
}

static void source_compare_held(struct source_change *change, const struct own_page_subject *held,
                                const struct own_page_report *report, const struct claim *claim) {
    struct slice text = held->subject;
    bool is_ending = source_is_ending(&change->convert->destination, report, change->now_s);
    change->held += !is_ending;
    if (claim != NULL) {
        enum tally_kind kind = source_compare(change, claim, report);
        change->tally->counts[kind]++;
        change->is_current[claim - change->claims.list] = kind == TALLY_KNOWN;
    } else if (!change->convert->replaces && change->convert->recall != NULL) {
        if (!is_ending) source_recall(change, held, report);
    } else if (change->convert->replaces || (!change->reports->is_list && reports_mention(change->reports, text))) {
        if (!is_ending) source_add_retraction(change, held, report);
        if (!change->has_past) return;
        char question[QUESTION_TEXT_BYTES];
        (void)snprintf(question, sizeof question, "%.*s", (int)held->question.bytes,
                       (const char *)held->question.data);
        past_unsay(change->past, question, slice_of_text(change->observation));
    }
}

static void source_compare_page(void *context, const struct own_page *page) {
    struct source_change *change = context;
    for (size_t from = 0; from < page->count; from += DICTIONARY_BATCH_MAX) {
        struct slice subjects[DICTIONARY_BATCH_MAX];
        const struct claim *claims[DICTIONARY_BATCH_MAX];
        const struct own_page_subject *held = &page->subjects[from];
        size_t count = num_min_size(page->count - from, DICTIONARY_BATCH_MAX);
        for (size_t i = 0; i < count; i++) subjects[i] = held[i].subject;
        claims_find_all(&change->claims, subjects, count, claims);
        for (size_t i = 0; i < count; i++)
            if (held[i].from < held[i].to)
                source_compare_held(change, &held[i], &page->reports[held[i].from], claims[i]);
    }
}

/* Whether a cover above the name is about to be sent. */
static bool source_renews_cover(const struct source_change *change, struct slice name) {
    for ((void)scan_until(&name, "."); name.bytes > 0; (void)scan_until(&name, ".")) {
        const struct claim *above = claims_find(&change->claims, name);
        if (above != NULL && above->llr != 0 && above->reach != REACH_ITSELF &&
            !change->is_current[above - change->claims.list])
            return true;
    }
    return false;
}

static void source_add_tell(struct source_change *change, const struct claim *claim) {
    uint64_t *counts = change->tally->counts;
    bool is_current = change->is_current[claim - change->claims.list];
    if (claim->until_us > 0 && (int64_t)(claim->until_us / 1000000) < change->now_s + SOURCE_ENDING_S &&
        !is_current) {
        counts[TALLY_OUTDATED]++;
        return;
    }
    if (change->convert->is_page)
        change->tally->claims_digest += source_digest(claim->subject, claim->llr, claim->reach);
    if (is_current && (claim->llr != 0 || !source_renews_cover(change, claim->subject))) return;
    counts[TALLY_KNOWN] -= is_current;
    counts[TALLY_RENEWED] += is_current;
    source_add_line(change, claim->subject, claim, &change->tells);
}

/* Exceptions go before their covers, and again with them, so that no cover stands without them. */
static void source_add_tells(struct source_change *change) {
    if (change->claims.count == 0) return;
    const struct claim *end = change->claims.list + change->claims.count;
    for (const struct claim *claim = change->claims.list; claim < end; claim++)
        if (claim->llr == 0) source_add_tell(change, claim);
    for (const struct claim *claim = change->claims.list; claim < end; claim++)
        if (claim->llr != 0) source_add_tell(change, claim);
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
    for (uint32_t i = 0; i < change->claims.count && convert->annotate != NULL; i++)
        convert->annotate(convert->annotate_context, &change->claims.list[i]);
    if (status == STATUS_OK && change->claims.unexplained > 0 && !convert->skips)
        status = blame_line(&blame, 0, STATUS_UNKNOWN_QUESTION,
                            "some reports name no subject, or an unknown id; use --skip-unknown");
    return status == STATUS_OK ? STATUS_OK : convert_refuse(convert, convert->file, status, &blame);
}

/* Entries may all be new, and a short list may come to nothing. No bytes at all are what a failed download leaves. */
static bool source_is_emptied(const struct source_change *change) {
    return (change->held > SOURCE_UNGUARDED_MAX || change->convert->bytes == 0) &&
           100 * (uint64_t)change->claims.count < (100 - SOURCE_RETRACTED_PERCENT_MAX) * change->held;
}

static enum status source_plan(struct source_change *change) {
    const struct convert *convert = change->convert;
    change->now_s = time(NULL);
    change->is_current = calloc(change->claims.count + 1, sizeof *change->is_current);
    CHECK(change->is_current != NULL);
    enum status code = held_each(&convert->destination, change->observation, source_compare_page, change);
    if (code != STATUS_OK) return code;
    size_t retracted = change->retractions.count + change->last_retractions.count;
    if (convert->replaces && !convert->forces && source_is_emptied(change))
        return importer_fail(convert->importer, STATUS_NOT_ALLOWED,
                             "%s%s would retract %zu of the %" PRIu64
                             " entries of \"%s\"; if that is right, add --force; nothing was submitted",
                             convert->file, change->claims.count == 0 ? " is empty, and" : "", retracted,
                             change->held, convert->source);
    source_add_tells(change);
    change->tally->counts[TALLY_ITEMS] = change->tells.count;
    change->tally->counts[TALLY_RETRACTED] = retracted;
    change->tally->counts[TALLY_UNEXPLAINED] = change->claims.unexplained;
    return STATUS_OK;
}

/* Sending. */

static bool source_has_run_out(const struct reply *reply) {
    static const enum status causes[] = {STATUS_EXPIRED, STATUS_UNKNOWN_OBSERVATION, STATUS_UNKNOWN_QUESTION};
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++)
        if (strcmp(reply_error(reply), status_name(causes[i])) == 0) return true;
    return false;
}

static enum status source_send(struct source_change *change, struct delivery *delivery, enum delivery_kind kind,
                               const struct upload *upload) {
    const struct convert *convert = change->convert;
    enum status code = STATUS_OK;
    for (size_t from = 0, to; from < upload->count && code == STATUS_OK; from = to) {
        struct reply reply;
        to = upload_chunk(upload, from, DELIVER_BYTES, SOURCE_LINES);
        size_t begin = upload_begin(upload, from);
        code = deliver_send(delivery, kind, slice_of(upload->text + begin, upload_begin(upload, to) - begin), &reply);
        if (code != STATUS_OK) break;
        if (!deliver_is_taken(&reply)) {
            change->is_overtaken = source_has_run_out(&reply);
            deliver_hide(delivery);
            code = importer_fail_as(convert->importer, &reply, "%s: %s; %s", convert->file, reply_detail(&reply),
                                    deliver_so_far(delivery));
        }
        reply_free(&reply);
    }
    return code;
}

/* Retractions go first, since they make room. */
static enum status source_deliver(struct source_change *change, struct delivery *delivery) {
    const struct convert *convert = change->convert;
    if (convert->is_dry) {
        if (!convert->importer->is_json && change->tells.count > 0)
            (void)fwrite(change->tells.text, 1, change->tells.bytes, stdout);
        return STATUS_OK;
    }
    delivery->is_paced = true;
    deliver_show(delivery, "importing", change->tally->counts[TALLY_RETRACTED] + change->tells.count);
    enum status code = source_send(change, delivery, DELIVER_RETRACTIONS, &change->retractions);
    if (code == STATUS_OK) code = source_send(change, delivery, DELIVER_EVIDENCE, &change->tells);
    if (code == STATUS_OK) code = source_send(change, delivery, DELIVER_RETRACTIONS, &change->last_retractions);
    deliver_hide(delivery);
    return code;
}

/* Without `reports` the source lists nothing. */
static enum status source_submit(const struct convert *convert, const struct reports *reports, struct past *past,
                                 struct delivery *delivery, struct tally *tally, bool *ret_is_overtaken) {
    struct source_change change = {.convert = convert, .reports = reports, .past = past, .tally = tally};
    source_observation(convert->source, change.observation);
    change.has_past = past_has_id(past, slice_of_text(change.observation));
    enum status code = reports != NULL ? source_weigh(&change) : STATUS_OK;
    if (code == STATUS_OK) code = source_plan(&change);
    if (code == STATUS_OK) code = source_deliver(&change, delivery);
    *ret_is_overtaken = change.is_overtaken;
    upload_free(&change.tells);
    upload_free(&change.last_retractions);
    upload_free(&change.retractions);
    text_free(&change.line);
    claims_free(&change.claims);
    free(change.is_current);
    return code;
}

static enum status source_try(const struct convert *convert, const struct reports *reports, struct past *past,
                              struct delivery *delivery, struct tally *tally) {
    bool is_overtaken = true;
    enum status code = STATUS_OK;
    for (unsigned tries = 0; tries < SOURCE_TRIES && is_overtaken; tries++) {
        *tally = (struct tally){.claims_digest = convert->destination.has_covers};
        convert->importer->error = (struct import_error){0};
        code = source_submit(convert, reports, past, delivery, tally, &is_overtaken);
    }
    return code;
}

static enum status source_tell(const struct convert *convert, struct reports *reports, struct past *past,
                               struct tally *tally) {
    struct delivery delivery = deliver_begin(convert->importer, convert->ack);
    TRY(source_try(convert, reports, past, &delivery, tally));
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
    struct reports reports = {.keeps_entries = convert->annotate != NULL};
    struct tally tally = {0};
    enum status code = convert_read(convert, past, now_s, &reports);
    if (code == STATUS_OK && !convert_finds_unknown(convert, &reports))
        code = source_tell(convert, &reports, past, &tally);
    if (code == STATUS_OK) tally_add(total, &tally);
    reports_free(&reports);
    return code;
}

/* Removing. */

static enum status source_retract_in(struct importer *importer, const json_t *topic, const char *name,
                                     uint64_t *retracted) {
    int64_t lifetime_s = (int64_t)json_number_value(json_object_get(topic, "lifetime"));
    struct convert convert = {.importer = importer, .file = name, .source = name, .replaces = true, .forces = true};
    struct delivery delivery = deliver_begin(importer, "committed");
    struct tally tally;
    struct past *past;
    convert.destination = (struct destination){.importer = importer,
                                               .wish = &convert.wish,
                                               .topic = reply_text(topic, "topic", ""),
                                               .lifetime_s = lifetime_s > 0 ? lifetime_s : INT64_MAX};
    TRY(convert_open_past(&convert, &past));
    enum status code = source_try(&convert, NULL, past, &delivery, &tally);
    list_copies_forget(past, list_copies_feed(convert.destination.topic, name));
    if (code == STATUS_OK) past_keep(past);
    past_close(past);
    *retracted += delivery.retracted;
    return code == STATUS_OK ? held_settle(&convert.destination) : code;
}

enum status source_retract(struct importer *importer, const char *topic, const char *name, uint64_t *retracted) {
    struct reply reply;
    enum status code = STATUS_OK;
    TRY(importer_get(importer, "/v1/topics", &reply));
    const json_t *topics = json_object_get(reply.json, "topics");
    for (size_t i = 0; i < json_array_size(topics) && code == STATUS_OK; i++) {
        const json_t *one = json_array_get(topics, i);
        if (strcmp(reply_text(one, "kind", "list"), "list") == 0 && reply_whole(one, "subjects") > 0 &&
            (topic == NULL || strcmp(reply_text(one, "topic", ""), topic) == 0))
            code = source_retract_in(importer, one, name, retracted);
    }
    reply_free(&reply);
    return code;
}
