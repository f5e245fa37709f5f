/* credimus import: submits a file of evidence, atomically by default. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "api/form.h"
#include "base/check.h"
#include "base/decimal.h"
#include "cli/client/evidence.h"
#include "cli/client/find_question.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/import/nameless.h"
#include "formats/exchange.h"
#include "home/keys.h"
#include "http/http.h"
#include "import/layout_notes.h"
#include "import/pipe.h"
#include "import/secrets.h"
#include "import/submit/spellings.h"
#include "import/submit/votes.h"
#include "jury/own_model.h"
#include "labels_cli/layout_options.h"
#include "lists_cli/feed/convert_options.h"
#include "lists_cli/feed/run_note.h"
#include "questions/station.h"
#include "reader/evidence/upload.h"
#include "reader/sniff.h"
#include "tables_cli/confined/broker.h"
#include "text/scan.h"

enum {
    OPTION_SCORES = CONVERT_OPTIONS,
    OPTION_BASE_RATES,
    OPTION_LAYOUT,
    OPTION_SAVE_LAYOUT,
    OPTION_FORMAT,
    OPTION_QUESTION,
    OPTION_SUBJECT,
    OPTION_KNOWN,
    OPTION_ANSWERS,
    OPTION_STRICT,
    OPTION_DESPITE_DRIFT,
    OPTION_KEEP_EARLIER,
    OPTION_SKIP_UNKNOWN,
    OPTION_CERTAIN,
    OPTION_ROUND,
    OPTION_NO_ATOMIC,
    OPTION_ACK
};

enum {
    /* The request size for --no-atomic: large enough to fill batches, small enough for the progress bar to move. */
    CHUNK_BYTES = 1 << 20,
    CHUNK_LINES = 8192,
};

enum { CERTAIN_SCALE = 9, CERTAIN_ONE = 1000000000 };

static const struct option_spec options[] = {
    CONVERT_OPTION_SPECS,
    GUIDE_SCORES_SPEC,
    LAYOUT_OPTION_SPECS,
    {"format", "jsonl|csv|stix|misp", "format of the file (default: detected)", 0},
    {"question", "ID", "question for all reports, or for evidence that names none", 0},
    {"subject", "NAME", "with a jury or series as --topic: the subject, for a file that names none", 0},
    {"known", "FILE",
     "with a calibrated jury as --topic: the same model's scores on other cases, with a column \"truth\"", 0},
    {"answers", "FILE", "with --known: take the truth from this file, such as a spot check's table", 0},
    {"strict", NULL, "with --known: cast nothing after any warning on the known answers, the ids or drift", 0},
    {"despite-drift", NULL, "with --known: cast the odds even if the cases look unlike the known ones", 0},
    {"keep-earlier", NULL, "pass over ballots or reports that differ from this member's earlier ones on the same ids",
     0},
    {"skip-unknown", NULL, "skip subjects without a question instead of refusing the file", 0},
    {"certain", "P", "how often a 0/1 or pass/fail vote is right (default 0.9)", 0},
    {"round", NULL, "round llr and loglik to 9 decimal places, instead of refusing more", 0},
    {"no-atomic", NULL, "send evidence in pieces, and keep the lines before a refused one", 0},
    {"ack", "local|available|committed|final",
     "acknowledgement to wait for (default local; with --known or a topic of questions, committed)", 0},
    {0},
};

struct import {
    const struct invocation *invocation;
    struct input input;
    enum sniffed sniffed;
    const char *ack;
    bool atomic;
    bool is_dry;
    bool is_followed;        /* a pipe that is still open */
    json_t *topic;           /* any but a list; NULL for anything else */
    struct own_model *model; /* for a calibrated jury */
    struct station station;  /* for a topic of questions */
    bool is_plain_list;      /* given without options, so it implies --ask */
    bool is_converted;       /* reports, which a model weighs */
    struct upload upload;
    struct engine_run run;
    json_t *beliefs; /* by question; null for one that could not be fetched */
    json_t *foreign; /* that of --question, if another member has chosen what numbers without names mean there */
    struct tally tally;
    uint32_t certain_votes;
    struct delivery delivery;
};

/* Maps a line of a request, which began at line `from` of the upload, to FILE:LINE. */
static uint64_t file_line(const struct import *import, size_t from, long long line) {
    size_t index = from + (size_t)(line > 0 ? line - 1 : 0);
    return index < import->upload.count ? import->upload.lines[index].line : 0;
}

/* Also reports what was kept. */
static int import_refuse(struct import *import, const struct reply *reply, size_t from) {
    char kept[128] = "; nothing was submitted";
    long long line = reply_whole(reply->json, "line");
    uint64_t accepted = import->delivery.accepted + (uint64_t)reply_whole(reply->json, "accepted");
    deliver_hide(&import->delivery);
    if (!import->atomic) {
        (void)snprintf(kept, sizeof kept, "; earlier lines that were accepted and kept: %llu",
                       (unsigned long long)accepted);
    }
    if (line <= 0 || file_line(import, from, line) == 0) {
        return command_refuse(import->invocation, reply_error(reply), "%s: %s%s", import->input.name,
                              reply_detail(reply), kept);
    }
    return command_refuse(import->invocation, reply_error(reply), "%s:%llu: %s%s", import->input.name,
                          (unsigned long long)file_line(import, from, line), reply_detail(reply), kept);
}

/* Moves `from` on past the lines that were taken. After a late one, the upload has lost all that are late. */
static int send_lines(struct import *import, size_t *ret_from, size_t to) {
    size_t from = *ret_from;
    char path[96];
    struct reply reply;
    size_t begin = upload_begin(&import->upload, from);
    size_t bytes = import->upload.lines[to - 1].end - begin;
    /* A dry run leaves late reports out of what it prints, and only a refusal says which they are. */
    bool is_atomic = import->atomic || (import->is_dry && import->topic == NULL);
    (void)snprintf(path, sizeof path, "evidence?ack=%s&atomic=%s%s", import->ack, is_atomic ? "true" : "false",
                   import->is_dry ? "&dry_run=true" : "");
    int code = engine_exit(
        &import->run, deliver_post(&import->delivery, path, slice_of(import->upload.text + begin, bytes), &reply));
    if (code != COMMAND_DONE) return code;
    bool is_taken = deliver_is_taken(&reply);
    size_t count = import->upload.count;
    if (is_taken) {
        deliver_count(&import->delivery, &reply, bytes);
        *ret_from = to;
    } else if (deliver_is_late(reply.json)) {
        size_t kept = import->atomic ? 0 : (size_t)reply_whole(reply.json, "accepted");
        *ret_from += kept;
        code = engine_exit(&import->run, deliver_drop_late(&import->delivery, &import->upload, *ret_from,
                                                           &import->tally.counts[TALLY_LATE]));
        if (import->upload.count < count) import->delivery.accepted += kept;
    }
    if (!is_taken && code == COMMAND_DONE && import->upload.count == count)
        code = import_refuse(import, &reply, from);
    reply_free(&reply);
    return code;
}

static int refuse_size(const struct import *import, size_t bytes) {
    return command_refuse(import->invocation, status_name(STATUS_TOO_LARGE),
                          "%s is %zu bytes, but an atomic import is limited to %zu; "
                          "split it, or use --no-atomic; nothing was submitted",
                          import->input.name, bytes, HTTP_BODY_BYTES_MAX);
}

static bool import_is_jury(const struct import *import) {
    return strcmp(reply_text(import->topic, "kind", ""), "jury") == 0;
}

/* Its rows go in pieces, and those that come late or again are counted. */
static bool import_has_cases(const struct import *import) {
    return import->model != NULL || track_file_fits(import->topic);
}

static void import_begin_delivery(struct import *import) {
    json_t *calibration = import->delivery.calibration;
    import->delivery = deliver_begin(&import->run.importer, import->ack);
    import->delivery.calibration = calibration;
    import->delivery.keeps_earlier = option_given(import->invocation, OPTION_KEEP_EARLIER);
    import->delivery.is_series = strcmp(reply_text(import->topic, "kind", ""), "series") == 0;
    import->delivery.is_station = track_file_fits(import->topic);
    import->delivery.is_jury = import_is_jury(import) || import->delivery.is_station;
}

/* A changed vote refuses the file, so all pieces are checked before any is sent. */
static int import_send_votes(struct import *import) {
    enum status status = STATUS_OK;
    import_begin_delivery(import);
    struct delivery trial = import->delivery;
    if (import->atomic && !import->is_dry && !(import_has_cases(import) && trial.keeps_earlier))
        status = votes_send(&trial, import->input.name, &import->upload, true);
    if (status == STATUS_OK)
        status = votes_send(&import->delivery, import->input.name, &import->upload, import->is_dry);
    return engine_exit(&import->run, status);
}

static int send_all(struct import *import) {
    const struct upload *upload = &import->upload;
    if (import_has_cases(import) || (import_is_jury(import) && upload->count > VOTES_LINES))
        return import_send_votes(import);
    if (import->atomic && upload->bytes > HTTP_BODY_BYTES_MAX) return refuse_size(import, upload->bytes);
    import_begin_delivery(import);
    deliver_show(&import->delivery, "importing", upload->bytes);
    for (size_t from = 0; from < upload->count;) {
        size_t to = import->atomic ? upload->count : upload_chunk(upload, from, CHUNK_BYTES, CHUNK_LINES);
        int code = send_lines(import, &from, to);
        if (code != COMMAND_DONE) return code;
    }
    deliver_hide(&import->delivery);
    return COMMAND_DONE;
}

static const json_t *import_find_belief(void *context, const char *question) {
    struct import *import = context;
    struct client **client = &import->run.importer.client;
    char path[64];
    struct reply reply = {0};
    struct config_detail detail;
    if (json_object_get(import->beliefs, question) == NULL) {
        (void)snprintf(path, sizeof path, "/v1/questions/%.32s", question);
        bool is_there = *client != NULL && strspn(question, "0123456789abcdefABCDEF") == strlen(question) &&
                        client_call(*client, path, slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
        MUST(json_object_set(import->beliefs, question, is_there && reply.json != NULL ? reply.json : json_null()));
        reply_free(&reply);
    }
    return json_object_get(import->beliefs, question);
}

static void import_print_reading(struct import *import) {
    account_print(&import->tally.account, &import->run.importer, NULL);
    if (import->model != NULL) import->delivery.calibration = own_model_report(import->model);
}

/* Says how the file was read and what was skipped, so that a part isn't mistaken for the whole. */
static void import_print_notes(struct import *import) {
    struct importer *importer = &import->run.importer;
    import->tally.counts[TALLY_ITEMS] += import->upload.count;
    if (import->topic == NULL && !import->is_followed) import->tally.counts[TALLY_ITEMS] -= import->delivery.skipped;
    if (import->delivery.calibration == NULL) import_print_reading(import);
    if (importer->is_json) return;
    tally_print_notes(&import->tally, importer);
    if (import->certain_votes > 0 && import->topic == NULL)
        importer_note(
            importer,
            "%u all-or-nothing votes were weighed as right with probability %s (--certain), or like the surest number in their column",
            import->certain_votes, option_text(import->invocation, OPTION_CERTAIN, UPLOAD_CERTAIN_DEFAULT));
}

static int import_prepare_reading(struct import *import, const char *question, struct upload_reading *ret_reading) {
    const struct invocation *invocation = import->invocation;
    struct slice text = scan_trim(slice_of(import->input.text, import->input.bytes));
    *ret_reading = (struct upload_reading){.question = question,
                                           .topic = import->topic,
                                           .subject = option_text(invocation, OPTION_SUBJECT, NULL),
                                           .may_name_subject = !own_model_is_wanted(import->topic),
                                           .is_fresh = strcmp(invocation->arguments[1], "-") == 0 &&
                                                       scan_before(text, "\n").bytes == text.bytes,
                                           .certain = option_text(invocation, OPTION_CERTAIN, UPLOAD_CERTAIN_DEFAULT),
                                           .may_round = option_given(invocation, OPTION_ROUND),
                                           .guide = &import->run.importer.guide,
                                           .now_us = command_wall_us(),
                                           .belief = import_find_belief,
                                           .context = import};
    int code = convert_option_marking(invocation, &ret_reading->widest);
    if (code == COMMAND_DONE && !import_is_jury(import))
        code = guide_options_read(invocation, CONVERT_GUIDE, &import->run.importer.guide);
    ret_reading->layouts = import->run.importer.layouts;
    ret_reading->name = import->input.name;
    ret_reading->sheet = import->input.sheet;
    const enum marking marking =
        import->topic != NULL ? marking_named(reply_text(import->topic, "marking", ""), MARKING_GREEN) : MARKING_RED;
    if (code != COMMAND_DONE || ret_reading->widest <= marking) return code;
    return command_refuse(invocation, status_name(STATUS_CONFLICT),
                          "the topic has a weaker marking than --tlp; nothing was submitted");
}

static int read_lines(struct import *import, const char *format, struct upload_reading *reading) {
    char *text = import->input.text;
    size_t bytes = import->input.bytes;
    struct blame blame = {.line = 1};
    /* Far too much is refused unread; the limit is on the lines that are sent. */
    if (import->atomic && !import->is_dry && !import_is_jury(import) && !import_has_cases(import) &&
        bytes / 2 > HTTP_BODY_BYTES_MAX)
        return refuse_size(import, bytes);
    bool is_csv = strcmp(format, "csv") == 0;
    enum status status = is_csv ? upload_from_csv(text, bytes, reading, &import->upload, &blame)
                                : upload_from_json(text, bytes, reading, &import->upload, &blame);
    if (status != STATUS_OK && import->topic == NULL && strstr(blame.text, "unknown kind") != NULL)
        return command_refuse(
            import->invocation, status_name(status),
            "%s:%llu: if this is a block list or a table of reports, add --source NAME, --ask or --model. "
            "As evidence, %s; nothing was submitted",
            import->input.name, (unsigned long long)blame.line, blame.text);
    if (status != STATUS_OK)
        return layout_options_refuse(&import->run, input_refuse(&import->run.importer, import->input.name, status,
                                                                &blame, "; nothing was submitted"));
    tally_add_evidence(&import->tally, reading);
    import->certain_votes = reading->votes;
    if (import->is_dry) account_print_samples(reading, &import->run.importer);
    if (reading->notes.rows > 0) return COMMAND_DONE;
    return command_refuse(import->invocation, status_name(STATUS_NOT_FOUND), "%s holds no evidence",
                          import->input.name);
}

/* --- Dry run --- */

/* Checks each line as the API would, except for what only the member knows. */
static int judge_lines(const struct import *import) {
    static uint8_t scratch[CONTENT_BYTES_MAX];
    const struct upload *upload = &import->upload;
    struct refusal refusal;
    enum status status = STATUS_OK;
    if (upload->count == 0) return COMMAND_DONE;
    uint8_t *copy = malloc(upload->bytes + 1);
    CHECK(copy != NULL);
    memcpy(copy, upload->text, upload->bytes);
    struct form_list list = form_list_of(copy, upload->bytes, form_take_tell, true);
    while (status == STATUS_OK) {
        struct draft draft = {.scratch = scratch};
        status = form_list_next(&list, &draft, &refusal);
    }
    free(copy);
    if (status == STATUS_NOT_FOUND) return COMMAND_DONE;
    return command_refuse(import->invocation, status_name(status), "%s:%llu: %s; nothing was submitted",
                          import->input.name, (unsigned long long)file_line(import, 0, (long long)list.line),
                          refusal.detail);
}

static int import_print_dry(struct import *import) {
    import_print_notes(import);
    if (import->invocation->json) {
        tally_print_json(&import->tally, &import->run.importer,
                         json_pack("{s:b, s:i, s:i, s:O*}", "dry_run", true, "questions", 0, "skipped", 0,
                                   "calibration", import->delivery.calibration));
        return COMMAND_DONE;
    }
    if (import->upload.bytes > 0) (void)fwrite(import->upload.text, 1, import->upload.bytes, stdout);
    (void)fflush(stdout);
    (void)fprintf(stderr, "credimus import: dry run: would submit %" PRIu64 " item%s\n",
                  import->tally.counts[TALLY_ITEMS], tally_plural(import->tally.counts[TALLY_ITEMS]));
    return COMMAND_DONE;
}

/* A dry run does without a member that is unreachable, and then checks only the file. */
static int import_connect(struct import *import) {
    struct config_detail detail;
    if (import->run.importer.client != NULL) return COMMAND_DONE;
    if (!import->is_dry || broker_probe(&detail)) return engine_connect(&import->run);
    if (!import->invocation->json)
        importer_note(&import->run.importer, "the member is unreachable, so only the file was checked: %s",
                      detail.text);
    return COMMAND_DONE;
}

/* --- The command --- */

/* The kind of the topic decides what the file is taken for. What else is wrong with it, the import of reports says. */
static int import_find_topic(struct import *import) {
    const char *name = option_text(import->invocation, CONVERT_TOPIC, NULL);
    const char *known = option_text(import->invocation, OPTION_KNOWN, NULL);
    int code = name != NULL ? engine_connect(&import->run) : COMMAND_DONE;
    if (code != COMMAND_DONE) return code;
    enum status status = name != NULL ? importer_find_rounds(&import->run.importer, name, &import->topic) : STATUS_OK;
    for (uint32_t option = OPTION_STRICT; option <= OPTION_DESPITE_DRIFT; option++)
        if (known == NULL && option_given(import->invocation, option))
            return command_misuse(import->invocation, "--%s is for a calibrated jury, and goes with --known",
                                  options[option].name);
    if (status == STATUS_OK && option_given(import->invocation, OPTION_KEEP_EARLIER) &&
        !own_model_is_wanted(import->topic) && !track_file_fits(import->topic))
        return command_misuse(import->invocation, "--keep-earlier is for a calibrated jury or a topic of questions");
    if (known == NULL && option_given(import->invocation, OPTION_ANSWERS))
        return command_misuse(import->invocation, "--answers goes with --known, the model's scores on those cases");
    if (known == NULL) return COMMAND_DONE;
    if (strcmp(known, import->invocation->arguments[1]) == 0)
        return command_misuse(import->invocation, "--known takes a file of other cases than those that are imported");
    return engine_exit(&import->run,
                       status == STATUS_OK ? own_model_check_topic(&import->run.importer, import->topic) : status);
}

static bool import_wants_reports(const struct import *import) {
    const struct invocation *invocation = import->invocation;
    return import->topic == NULL && (option_given(invocation, CONVERT_MODEL) ||
                                     option_given(invocation, CONVERT_REPLACE) || convert_options_ask(invocation));
}

static int import_load(struct import *import) {
    const char *place = import->invocation->arguments[1];
    /* A jury's layouts come first, since they may name a workbook's sheet. */
    if (import_is_jury(import)) {
        int code = guide_options_read(import->invocation, CONVERT_GUIDE, &import->run.importer.guide);
        if (code == COMMAND_DONE) code = layout_options_begin(&import->run);
        if (code != COMMAND_DONE) return code;
    }
    if (strcmp(place, "-") != 0 || import_wants_reports(import) || option_given(import->invocation, OPTION_STRICT))
        return layout_options_refuse(&import->run, input_load(&import->run.importer, place, &import->input));
    return engine_exit(&import->run, pipe_load(&import->run.importer, &import->input, &import->is_followed));
}

/* Readers change the text, so each trial has a copy. */
static char *import_copy_text(const struct input *input) {
    char *copy = malloc(input->bytes + 1);
    CHECK(copy != NULL);
    memcpy(copy, input->text, input->bytes);
    copy[input->bytes] = '\0';
    return copy;
}

static bool import_has_evidence_header(const struct import *import) {
    char *copy = import_copy_text(&import->input);
    bool has_header = upload_has_header(copy, import->input.bytes);
    free(copy);
    return has_header;
}

/* Whether the file is a block list, and neither it nor any option speaks of evidence. */
static bool import_is_plain_list(const struct import *import, enum sniffed sniffed) {
    const struct invocation *invocation = import->invocation;
    struct reports reports = {
        .guide = &import->run.importer.guide, .now_us = command_wall_us(), .widest = MARKING_RED};
    struct blame blame = {0};
    for (uint32_t option = CONVERT_GUIDE; option < OPTION_ACK; option++)
        if (option_given(invocation, option)) return false;
    if (import->topic != NULL || import->is_followed || (sniffed != SNIFFED_TABLE && sniffed != SNIFFED_JSON))
        return false;
    if (sniffed == SNIFFED_TABLE && import_has_evidence_header(import)) return false;
    char *copy = import_copy_text(&import->input);
    bool is_list =
        exchange_read(sniffed, copy, import->input.bytes, &reports, &blame) == STATUS_OK && reports.is_list;
    reports_free(&reports);
    free(copy);
    return is_list;
}

/* Takes the format from --format or the file's content. For an unsupported file, says how to convert it. */
static int find_format(struct import *import, const char **format) {
    static const char *const found[] = {[SNIFFED_EVIDENCE] = "jsonl",
                                        [SNIFFED_STIX] = "stix",
                                        [SNIFFED_MISP] = "misp",
                                        [SNIFFED_JSON] = "jsonl",
                                        [SNIFFED_TABLE] = "csv"};
    const struct invocation *invocation = import->invocation;
    const struct input *input = &import->input;
    const char *dot = strrchr(input->name, '.');
    bool wants_reports = import_wants_reports(import);
    if (input->bytes == 0 && !option_given(invocation, OPTION_FORMAT) && !option_given(invocation, CONVERT_FORCE) &&
        (convert_options_ask(invocation) || (dot != NULL && strcmp(dot, ".csv") == 0)))
        return command_refuse(
            invocation, status_name(STATUS_TRUNCATED), "%s is empty%s", input->name,
            option_given(invocation, CONVERT_REPLACE) ? "; to retract all that the source lists, add --force" : "");
    enum sniffed sniffed = sniff_format(slice_of(input->text, input->bytes));
    if (sniff_refusal(sniffed) != NULL)
        return command_refuse(invocation, status_name(STATUS_BAD_FORMAT), "%s: %s; nothing was submitted",
                              input->name, sniff_refusal(sniffed));
    if (option_given(invocation, OPTION_FORMAT)) {
        for (sniffed = SNIFFED_EVIDENCE; sniffed < SNIFFED_TABLE && strcmp(found[sniffed], *format) != 0;) sniffed++;
    } else if ((dot != NULL && strcmp(dot, ".csv") == 0) || (input->bytes == 0 && wants_reports)) {
        sniffed = SNIFFED_TABLE;
    }
    *format = found[sniffed];
    import->sniffed = sniffed;
    import->is_plain_list = !wants_reports && import_is_plain_list(import, sniffed);
    import->is_converted =
        import->is_plain_list || sniffed == SNIFFED_STIX || sniffed == SNIFFED_MISP ||
        (wants_reports && (sniffed != SNIFFED_EVIDENCE ||
                           (option_given(invocation, CONVERT_GUIDE + GUIDE_COLUMN) && input->bytes > 0)));
    return COMMAND_DONE;
}

/* Refuses options that don't apply to the format. */
static int check_options(const struct import *import, const char *format) {
    static const uint32_t converting[] = {CONVERT_MODEL,       CONVERT_ASK,      CONVERT_MODE,  CONVERT_RHO,
                                          OPTION_SKIP_UNKNOWN, CONVERT_LIFETIME, CONVERT_TOPIC, CONVERT_SOURCE,
                                          CONVERT_REPLACE,     CONVERT_FORCE,    CONVERT_FOR};
    const struct invocation *invocation = import->invocation;
    int64_t certain = 0;
    if (decimal_parse(slice_of_text(option_text(invocation, OPTION_CERTAIN, UPLOAD_CERTAIN_DEFAULT)), CERTAIN_SCALE,
                      &certain) != STATUS_OK ||
        certain <= CERTAIN_ONE / 2 || certain >= CERTAIN_ONE)
        return command_misuse(invocation, "--certain must be a probability above 0.5 and below 1");
    if (import->topic != NULL && (import->is_converted || option_given(invocation, OPTION_CERTAIN)))
        return command_misuse(
            invocation, "the topic is a %s, which takes %s", screen_name(reply_text(import->topic, "kind", "")),
            import->is_converted ? "no reports on threats" : "no --certain: its terms say what a vote is worth");
    if (!import_is_jury(import) &&
        (option_given(invocation, OPTION_LAYOUT) || option_given(invocation, OPTION_SAVE_LAYOUT)))
        return command_misuse(invocation, "layouts are for votes, with a jury as --topic");
    if (import->topic == NULL && option_given(invocation, OPTION_SUBJECT))
        return command_misuse(invocation, "--subject needs a jury or a series as --topic (see: credimus topic list)");
    if (import->is_converted && option_given(invocation, OPTION_CERTAIN))
        return command_misuse(invocation, "--certain is for jsonl and csv: %s is weighed by a --model", format);
    if ((import->is_converted || import->topic != NULL) && option_given(invocation, OPTION_ROUND))
        return command_misuse(invocation, "--round is for evidence on questions, with llr or loglik");
    for (size_t i = 0; i < sizeof converting / sizeof converting[0] && !import->is_converted; i++) {
        if (option_given(invocation, converting[i]) && (converting[i] != CONVERT_TOPIC || import->topic == NULL))
            return command_misuse(
                invocation,
                "--%s is for stix, misp and tables of reports (csv with --model or --ask), and this is %s (--format)",
                options[converting[i]].name,
                import->sniffed == SNIFFED_EVIDENCE ? "evidence in JSON" : "taken for evidence");
    }
    if (import->is_converted && option_given(invocation, OPTION_NO_ATOMIC))
        return command_misuse(invocation, "--no-atomic is for jsonl and csv: %s is always checked as a whole",
                              format);
    if (convert_options_ask(invocation) && option_given(invocation, OPTION_QUESTION))
        return command_misuse(invocation, "give either --ask or --question; --topic, --source and --for imply --ask");
    return COMMAND_DONE;
}

static int import_convert(struct import *import, const char *question) {
    const struct invocation *invocation = import->invocation;
    struct convert convert;
    int code = convert_options_read(&import->run, NULL, &convert);
    if (code == COMMAND_DONE && convert.forces && !convert.replaces)
        return command_misuse(invocation, "--force needs --replace");
    if (code == COMMAND_DONE) code = engine_connect(&import->run);
    if (code != COMMAND_DONE) return code;
    convert.wish.asks |= import->is_plain_list;
    convert.file = import->input.name;
    convert.text = import->input.text;
    convert.bytes = import->input.bytes;
    convert.input = &import->input;
    convert.format = import->sniffed;
    convert.question = question;
    convert.ack = import->ack;
    convert.skips = option_given(invocation, OPTION_SKIP_UNKNOWN);
    enum status status = convert_begin(&convert);
    if (status == STATUS_OK) status = convert_file(&convert);
    convert_end(&convert);
    return engine_exit(&import->run, status);
}

/* Ballots are for good, so what speaks against them is said first. */
static int import_judge_model(struct import *import) {
    const enum status status = own_model_judge_drift(import->model, &import->upload);
    if (status != STATUS_OK) return engine_exit(&import->run, status);
    import_print_reading(import);
    const json_t *warning = json_array_get(json_object_get(import->delivery.calibration, "warnings"), 0);
    if (warning == NULL || !option_given(import->invocation, OPTION_STRICT)) return COMMAND_DONE;
    return command_refuse(import->invocation, status_name(STATUS_CONFLICT), "with --strict, nothing was cast: %s",
                          import->invocation->json ? json_string_value(warning) : "see the warning above");
}

static int import_show_layouts(struct import *import) {
    const enum status status = layouts_judge_guesses(&import->run.importer);
    if (import->is_dry && import->run.importer.layouts != NULL) layouts_print(import->run.importer.layouts, stderr);
    return status == STATUS_OK ? layout_options_save(&import->run) : layout_options_refuse(&import->run, status);
}

static int import_read_named(struct import *import, const char *format, struct upload_reading *reading) {
    char where[CONFIG_PATH_BYTES];
    struct upload other;
    if (import->foreign == NULL) return read_lines(import, format, reading);
    nameless_read(slice_of(import->input.text, import->input.bytes), strcmp(format, "csv") == 0, reading,
                  import->foreign, &other);
    const int code = read_lines(import, format, reading);
    const uint64_t line = code == COMMAND_DONE ? nameless_find(&import->upload, &other, import->foreign) : 0;
    upload_free(&other);
    if (line == 0) return code;
    (void)snprintf(where, sizeof where, "%.900s:%" PRIu64 ": ", import->input.name, line);
    return find_question_refuse_nameless(import->invocation, import->foreign, where, "in the headings or the cells");
}

/* A pipe that stays open can't be checked before a part of it is sent. */
static int import_find_foreign(struct import *import, const char *question) {
    struct client *client = import->run.importer.client;
    if (question == NULL || client == NULL) return COMMAND_DONE;
    const int code = find_question_of_another(client, option_text(import->invocation, OPTION_QUESTION, ""), question,
                                              &import->foreign);
    if (import->foreign == NULL || !import->is_followed) return code;
    return find_question_refuse_nameless(import->invocation, import->foreign, "",
                                         "in a file instead of an open pipe");
}

static int import_send_file(struct import *import, const char *format, struct upload_reading *reading) {
    reading->spellings = json_object();
    int code = import_read_named(import, format, reading);
    if (code == COMMAND_DONE) spellings_compare(&import->run.importer, import->topic, reading->spellings);
    json_decref(reading->spellings);
    reading->spellings = NULL;
    if (code == COMMAND_DONE) code = import_show_layouts(import);
    if (code == COMMAND_DONE && import->is_dry) code = judge_lines(import);
    if (code == COMMAND_DONE && import->model != NULL) code = import_judge_model(import);
    return code == COMMAND_DONE && import->run.importer.client != NULL ? send_all(import) : code;
}

static int import_follow(struct import *import, struct upload_reading *reading) {
    confined_catch_interrupts();
    if (!import->is_dry) import_begin_delivery(import);
    enum status status = pipe_follow(&import->run.importer, &import->input, reading,
                                     import->is_dry ? NULL : &import->delivery, &import->tally);
    import->certain_votes = reading->votes;
    return status == STATUS_OK ? import_show_layouts(import) : engine_exit(&import->run, status);
}

static int import_calibrate(struct import *import, struct upload_reading *reading) {
    const struct own_model_files files = {option_text(import->invocation, OPTION_KNOWN, NULL),
                                          option_text(import->invocation, OPTION_ANSWERS, NULL)};
    const bool is_station = track_file_fits(import->topic);
    if (!is_station && !own_model_is_wanted(import->topic)) return COMMAND_DONE;
    if (!option_given(import->invocation, OPTION_ACK)) import->ack = "committed";
    if (is_station) {
        station_attach(&import->station, reading);
        return COMMAND_DONE;
    }
    enum status status = own_model_open(&import->run.importer, import->topic, files, &import->model);
    if (status != STATUS_OK) return layout_options_refuse(&import->run, status);
    own_model_attach(import->model, reading, option_given(import->invocation, OPTION_DESPITE_DRIFT));
    return COMMAND_DONE;
}

static int tell_lines(struct import *import, const char *format, const char *question) {
    struct upload_reading reading;
    int code = import_connect(import);
    if (code == COMMAND_DONE) code = import_find_foreign(import, question);
    if (code == COMMAND_DONE) code = import_prepare_reading(import, question, &reading);
    if (code == COMMAND_DONE) code = import_calibrate(import, &reading);
    if (code == COMMAND_DONE)
        code = import->is_followed ? import_follow(import, &reading) : import_send_file(import, format, &reading);
    if (code != COMMAND_DONE) return code;
    import->tally.counts[TALLY_LATE] += import->delivery.skipped + (import->is_dry ? 0 : import->delivery.late);
    if (import->is_dry) {
        code = import_print_dry(import);
    } else {
        import_print_notes(import);
        code = engine_exit(&import->run, deliver_report(&import->delivery, &import->tally));
    }
    return code == COMMAND_DONE && import->tally.counts[TALLY_BAD] > 0 ? COMMAND_REFUSED : code;
}

static int run_with(struct import *import, const char *format, const char *question) {
    /* The member should hear even of a source whose file can't be read. */
    bool is_noted = option_given(import->invocation, CONVERT_SOURCE) && !import->is_dry;
    int code = is_noted ? engine_connect(&import->run) : COMMAND_DONE;
    if (code == COMMAND_DONE) code = import_find_topic(import);
    if (code == COMMAND_DONE) code = import_load(import);
    if (code == COMMAND_DONE) code = find_format(import, &format);
    if (code == COMMAND_DONE) code = check_options(import, format);
    if (code == COMMAND_DONE)
        code = import->is_converted ? import_convert(import, question) : tell_lines(import, format, question);
    client_close(import->run.importer.client);
    upload_free(&import->upload);
    input_free(&import->input);
    own_model_close(import->model);
    station_free(&import->station);
    json_decref(import->delivery.calibration);
    json_decref(import->topic);
    return code;
}

static int import_work(const struct invocation *invocation) {
    static const char *const formats[] = {"jsonl", "csv", "stix", "misp", NULL};
    struct import import = {.invocation = invocation, .beliefs = json_object()};
    engine_begin(invocation, &import.run);
    char question[QUESTION_TEXT_BYTES];
    const char *format = "";
    const char *asked = option_text(invocation, OPTION_QUESTION, NULL);
    import.atomic = !option_given(invocation, OPTION_NO_ATOMIC);
    import.is_dry = option_given(invocation, CONVERT_DRY_RUN);
    int code = option_word(invocation, OPTION_FORMAT, formats, formats[0], &format);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "local", &import.ack);
    if (code == COMMAND_DONE && asked != NULL) code = question_parse(invocation, asked, question);
    if (code == COMMAND_DONE) code = run_with(&import, format, asked != NULL ? question : NULL);
    layout_options_end(&import.run);
    json_decref(import.beliefs);
    json_decref(import.foreign);
    run_note_send(&(struct run_result){.is_plain_list = import.is_plain_list});
    return code;
}

static void import_note_run(const struct broker *broker, int code) {
    const struct invocation *invocation = broker->job.invocation;
    char origin[RUN_NOTE_TEXT_BYTES + 1];
    const struct run_note note = {
        .topic = option_text(invocation, CONVERT_TOPIC, TOPIC_THREATS),
        .name =
            option_text(invocation, CONVERT_SOURCE, run_note_receive(broker).is_plain_list ? REPORT_NO_SOURCE : NULL),
        .kind = "import",
        .origin = origin,
        .repeats = option_given(invocation, CONVERT_REPLACE) || option_given(invocation, CONVERT_FOR)};
    secrets_name_place(invocation->arguments[1], origin, sizeof origin);
    if (note.name != NULL && !option_given(invocation, CONVERT_DRY_RUN)) run_note_post(broker, &note, code);
}

static int import_run(const struct invocation *invocation) {
    struct broker broker;
    broker_begin(invocation, &broker);
    confined_add(&broker.job, invocation->arguments[1]);
    confined_add(&broker.job, option_text(invocation, CONVERT_MODEL, NULL));
    confined_add(&broker.job, option_text(invocation, OPTION_KNOWN, NULL));
    confined_add(&broker.job, option_text(invocation, OPTION_ANSWERS, NULL));
    confined_add_layouts(&broker.job);
    int code = broker_run(&broker, import_work);
    if (!confined_is_child()) import_note_run(&broker, code);
    broker_end(&broker);
    return code;
}

const struct command command_import = {
    .name = "import",
    .arguments = "MEMBER_DIR FILE",
    .help = "Submit a block list, STIX, MISP, votes, readings or evidence",
    .more =
        "FILE may be gzipped, a URL, or - for standard input.\n"
        "A plain block list needs no option. With --source NAME --replace, what it no longer has is retracted.\n"
        "Evidence is JSON or CSV with an observation and one of llr, loglik, probability, vote or value; "
        "question, content and observed_at are optional.\n"
        "A jury or series as --topic takes votes or readings: also from promptfoo, inspect_ai, Label Studio, loggers' tables, line protocol and SenML. "
        "A pipe of evidence that stays open is followed line by line.\n"
        "A calibrated jury takes a model's scores, with --known. Only an answer and its odds leave this machine. A jury with checkers also gets how sure the model is, and needs no --known.\n"
        "A topic of questions takes a row for each question, with its subject and a log-likelihood for each hypothesis, in a column NAME or loglik_NAME.\n"
        "Reports are STIX 2, MISP or, with --model or --ask, CSV with subject, source, report and time. "
        "A model weighs each report, which then goes to its subject in the topic.\n"
        "Columns are found by their names and values, and the reading is shown; --column, --map and --only correct it.\n"
        "Importing again submits only what is new or changed. "
        "If any part of a file is refused, nothing is submitted.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .confines = true,
    .run = import_run,
};
