/* credimus import: submits a file of evidence, atomically by default. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "api/form.h"
#include "base/check.h"
#include "base/decimal.h"
#include "cmd/client/evidence.h"
#include "cmd/command.h"
#include "cmd/import/convert_options.h"
#include "cmd/options.h"
#include "cmd/terminal/screen.h"
#include "exchange/sniff.h"
#include "http/http.h"
#include "import/deliver.h"
#include "import/input.h"
#include "import/upload.h"
#include "node/keys.h"

enum {
    OPTION_FORMAT = CONVERT_OPTIONS,
    OPTION_QUESTION,
    OPTION_SKIP_UNKNOWN,
    OPTION_CERTAIN,
    OPTION_NO_ATOMIC,
    OPTION_ACK
};

enum {
    /* The request size for --no-atomic: large enough to fill batches, small enough for the progress bar to move. */
    CHUNK_BYTES = 1 << 20,
    CHUNK_LINES = 8192,
};

/* Even a judge who has no doubts is seldom right more often than this. */
#define CERTAIN_DEFAULT "0.9"
enum { CERTAIN_SCALE = 9, CERTAIN_ONE = 1000000000 };

static const struct option_spec options[] = {
    CONVERT_OPTION_SPECS,
    {"format", "jsonl|csv|stix|misp", "format of the file (default: detected)", 0},
    {"question", "ID", "question for all reports, or for evidence that names none", 0},
    {"skip-unknown", NULL, "skip subjects without a question instead of refusing the file", 0},
    {"certain", "P", "how often a 0/1 or pass/fail vote is right (default 0.9)", 0},
    {"no-atomic", NULL, "send evidence in pieces, and keep the lines before a refused one", 0},
    {"ack", "local|available|committed|final", "acknowledgement to wait for (default local)", 0},
    {0},
};

struct import {
    const struct invocation *invocation;
    struct input input;
    enum sniffed sniffed;
    const char *ack;
    bool atomic;
    bool is_dry;
    bool is_converted; /* reports, which a model weighs */
    struct upload upload;
    struct engine_run run;
    json_t *asked; /* the question that was looked up last; may be NULL */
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
    if (line <= 0) {
        return command_refuse(import->invocation, reply_error(reply), "%s: %s%s", import->input.name,
                              reply_detail(reply), kept);
    }
    return command_refuse(import->invocation, reply_error(reply), "%s:%llu: %s%s", import->input.name,
                          (unsigned long long)file_line(import, from, line), reply_detail(reply), kept);
}

static int send_lines(struct import *import, size_t from, size_t to) {
    char path[96];
    struct reply reply;
    size_t begin = upload_begin(&import->upload, from);
    size_t bytes = import->upload.lines[to - 1].end - begin;
    (void)snprintf(path, sizeof path, "evidence?ack=%s&atomic=%s%s", import->ack, import->atomic ? "true" : "false",
                   import->is_dry ? "&dry_run=true" : "");
    int code = engine_exit(
        &import->run, deliver_post(&import->delivery, path, slice_of(import->upload.text + begin, bytes), &reply));
    if (code != COMMAND_DONE) return code;
    if (deliver_is_taken(&reply)) {
        deliver_count(&import->delivery, &reply, bytes);
    } else {
        code = import_refuse(import, &reply, from);
    }
    reply_free(&reply);
    return code;
}

static int refuse_size(const struct import *import, size_t bytes) {
    return command_refuse(import->invocation, status_name(STATUS_TOO_LARGE),
                          "%s is %zu bytes, but an atomic import is limited to %zu; "
                          "split it, or use --no-atomic; nothing was submitted",
                          import->input.name, bytes, HTTP_BODY_BYTES_MAX);
}

static int send_all(struct import *import) {
    const struct upload *upload = &import->upload;
    if (import->atomic && upload->bytes > HTTP_BODY_BYTES_MAX) return refuse_size(import, upload->bytes);
    import->delivery = deliver_begin(&import->run.importer, import->ack);
    deliver_show(&import->delivery, "importing", upload->bytes);
    for (size_t from = 0; from < upload->count;) {
        size_t to = import->atomic ? upload->count : upload_chunk(upload, from, CHUNK_BYTES, CHUNK_LINES);
        int code = send_lines(import, from, to);
        if (code != COMMAND_DONE) return code;
        from = to;
    }
    deliver_hide(&import->delivery);
    return COMMAND_DONE;
}

/* Caches the most recently requested question. */
static const json_t *find_hypotheses(void *context, const char *question) {
    struct import *import = context;
    char path[64];
    struct reply reply;
    struct config_detail detail;
    if (import->asked != NULL && strcmp(reply_text(import->asked, "question", ""), question) == 0)
        return json_object_get(import->asked, "hypotheses");
    if (import->run.importer.client == NULL &&
        client_open_quietly(import->invocation, import->invocation->arguments[0], &import->run.importer.client,
                            &detail) != STATUS_OK)
        return NULL;
    (void)snprintf(path, sizeof path, "/v1/questions/%.32s", question);
    if (client_call(import->run.importer.client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK)
        return NULL;
    json_decref(import->asked);
    import->asked = json_incref(reply.json);
    reply_free(&reply);
    return json_object_get(import->asked, "hypotheses");
}

/* Reports what was skipped, so that a partial import isn't mistaken for a full one. */
static void say_passed(const struct import *import, struct upload_reading *reading) {
    if (import->invocation->json) return;
    if (reading->titles > 0)
        (void)fprintf(stderr, "credimus import: lines skipped above the header: %u\n", reading->titles);
    if (reading->totals > 0) (void)fprintf(stderr, "credimus import: rows of totals skipped: %u\n", reading->totals);
    screen_clean(reading->further);
    if (reading->further[0] != '\0') (void)fprintf(stderr, "credimus import: ignored fields: %s\n", reading->further);
    if (reading->votes > 0)
        (void)fprintf(
            stderr,
            "credimus import: %u all-or-nothing votes were weighed as right with probability %s (--certain)\n",
            reading->votes, reading->certain);
}

static int read_lines(struct import *import, const char *format, const char *question) {
    char *text = import->input.text;
    size_t bytes = import->input.bytes;
    struct blame blame = {.line = 1};
    struct upload_reading reading = {.question = question,
                                     .certain = option_text(import->invocation, OPTION_CERTAIN, CERTAIN_DEFAULT),
                                     .hypotheses = find_hypotheses,
                                     .context = import};
    /* Far too much is refused unread; the limit is on the lines that are sent. */
    if (import->atomic && !import->is_dry && bytes / 2 > HTTP_BODY_BYTES_MAX) return refuse_size(import, bytes);
    bool is_csv = strcmp(format, "csv") == 0;
    enum status status = is_csv ? upload_from_csv(text, bytes, &reading, &import->upload, &blame)
                                : upload_from_json(text, bytes, &reading, &import->upload, &blame);
    if (status != STATUS_OK) {
        const char *colon = blame.path[0] != '\0' ? ": " : "";
        bool has_other_columns =
            is_csv && (status == STATUS_MISSING || status == STATUS_BAD_VALUE) && colon[0] == '\0';
        return command_refuse(import->invocation, status_name(status), "%s:%llu: %s%s%s%s; nothing was submitted",
                              import->input.name, (unsigned long long)blame.line, blame.path, colon, blame.text,
                              has_other_columns ? "; a list or a table of reports needs --model or --ask" : "");
    }
    say_passed(import, &reading);
    if (import->upload.count > 0) return COMMAND_DONE;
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

static int import_print_dry(const struct import *import) {
    if (import->invocation->json) {
        (void)printf(
            "{\"dry_run\": true, \"items\": %zu, \"questions\": 0, \"asked\": 0, \"skipped\": 0, \"ignored\": 0}\n",
            import->upload.count);
        return COMMAND_DONE;
    }
    (void)fwrite(import->upload.text, 1, import->upload.bytes, stdout);
    (void)fflush(stdout);
    (void)fprintf(stderr, "credimus import: dry run: would submit %zu item%s\n", import->upload.count,
                  import->upload.count == 1 ? "" : "s");
    return COMMAND_DONE;
}

/* Asks the member for a dry run; if it is unreachable, checks only the file. */
static int run_dry(struct import *import) {
    struct config_detail detail;
    struct reply reply;
    int code = judge_lines(import);
    if (code != COMMAND_DONE) return code;
    enum status opened = client_open_quietly(import->invocation, import->invocation->arguments[0],
                                             &import->run.importer.client, &detail);
    bool is_there = opened == STATUS_OK && client_call(import->run.importer.client, "/healthz", slice_of(NULL, 0),
                                                       NULL, &reply, &detail) == STATUS_OK;
    if (is_there) {
        reply_free(&reply);
        code = engine_connect(&import->run);
        if (code == COMMAND_DONE) code = send_all(import);
    } else if (!import->invocation->json) {
        (void)fprintf(stderr, "credimus import: the member is unreachable, so only the file was checked: %s\n",
                      detail.text);
    }
    return code == COMMAND_DONE ? import_print_dry(import) : code;
}

/* --- The command --- */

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
    bool wants_reports = option_given(invocation, CONVERT_MODEL) || option_given(invocation, CONVERT_REPLACE) ||
                         convert_options_ask(invocation);
    if (input->bytes == 0 && !option_given(invocation, OPTION_FORMAT) && !option_given(invocation, CONVERT_FORCE) &&
        convert_options_ask(invocation))
        return command_refuse(invocation, status_name(STATUS_TRUNCATED), "%s is empty", input->name);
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
    import->is_converted =
        sniffed == SNIFFED_STIX || sniffed == SNIFFED_MISP || (sniffed != SNIFFED_EVIDENCE && wants_reports);
    return COMMAND_DONE;
}

/* Refuses options that don't apply to the format. */
static int check_options(const struct import *import, const char *format) {
    static const uint32_t converting[] = {CONVERT_MODEL,       CONVERT_ASK,     CONVERT_MODE,     CONVERT_RHO,
                                          OPTION_SKIP_UNKNOWN, CONVERT_TLP,     CONVERT_LIFETIME, CONVERT_TOPIC,
                                          CONVERT_SOURCE,      CONVERT_REPLACE, CONVERT_FORCE};
    const struct invocation *invocation = import->invocation;
    int64_t certain = 0;
    if (decimal_parse(slice_of_text(option_text(invocation, OPTION_CERTAIN, CERTAIN_DEFAULT)), CERTAIN_SCALE,
                      &certain) != STATUS_OK ||
        certain <= CERTAIN_ONE / 2 || certain >= CERTAIN_ONE)
        return command_misuse(invocation, "--certain must be a probability above 0.5 and below 1");
    if (import->is_converted && option_given(invocation, OPTION_CERTAIN))
        return command_misuse(invocation, "--certain is for jsonl and csv: %s is weighed by a --model", format);
    for (size_t i = 0; i < sizeof converting / sizeof converting[0] && !import->is_converted; i++) {
        if (option_given(invocation, converting[i]))
            return command_misuse(
                invocation,
                "--%s is for stix, misp and tables of reports (csv with --model or --ask), and this is %s (--format)",
                options[converting[i]].name, format);
    }
    if (import->is_converted && option_given(invocation, OPTION_NO_ATOMIC))
        return command_misuse(invocation, "--no-atomic is for jsonl and csv: %s is always checked as a whole",
                              format);
    if (convert_options_ask(invocation) && option_given(invocation, OPTION_QUESTION))
        return command_misuse(invocation, "give either --ask or --question; --topic and --source imply --ask");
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
    convert.file = import->input.name;
    convert.text = import->input.text;
    convert.bytes = import->input.bytes;
    convert.format = import->sniffed;
    convert.question = question;
    convert.ack = import->ack;
    convert.skips = option_given(invocation, OPTION_SKIP_UNKNOWN);
    enum status status = convert_begin(&convert);
    if (status == STATUS_OK) status = convert_file(&convert);
    convert_end(&convert);
    return engine_exit(&import->run, status);
}

static int tell_lines(struct import *import, const char *format, const char *question) {
    int code = read_lines(import, format, question);
    if (code != COMMAND_DONE) return code;
    if (import->is_dry) return run_dry(import);
    code = engine_connect(&import->run);
    if (code == COMMAND_DONE) code = send_all(import);
    return code == COMMAND_DONE ? engine_exit(&import->run, deliver_report(&import->delivery)) : code;
}

static int run_with(struct import *import, const char *format, const char *question) {
    int code = engine_load(import->invocation, import->invocation->arguments[1], &import->input);
    if (code == COMMAND_DONE) code = find_format(import, &format);
    if (code == COMMAND_DONE) code = check_options(import, format);
    if (code == COMMAND_DONE)
        code = import->is_converted ? import_convert(import, question) : tell_lines(import, format, question);
    client_close(import->run.importer.client);
    json_decref(import->asked);
    upload_free(&import->upload);
    free(import->input.text);
    return code;
}

static int import_run(const struct invocation *invocation) {
    static const char *const formats[] = {"jsonl", "csv", "stix", "misp", NULL};
    struct import import = {.invocation = invocation};
    engine_begin(invocation, &import.run);
    char question[QUESTION_TEXT_BYTES];
    const char *format = "";
    const char *asked = option_text(invocation, OPTION_QUESTION, NULL);
    import.atomic = !option_given(invocation, OPTION_NO_ATOMIC);
    import.is_dry = option_given(invocation, CONVERT_DRY_RUN);
    int code = option_word(invocation, OPTION_FORMAT, formats, formats[0], &format);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "local", &import.ack);
    if (code == COMMAND_DONE && asked != NULL) code = question_parse(invocation, asked, question);
    if (code != COMMAND_DONE) return code;
    return run_with(&import, format, asked != NULL ? question : NULL);
}

const struct command command_import = {
    .name = "import",
    .arguments = "MEMBER_DIR FILE",
    .help = "Submit a block list, STIX, MISP, sensor reports or evidence",
    .more =
        "FILE may be gzipped, a URL, or - for standard input.\n"
        "Evidence is JSON or CSV with an observation and one of llr, loglik, probability or vote; "
        "question, content and observed_at are optional.\n"
        "Reports are STIX 2, MISP or, with --model or --ask, a block list or CSV with subject, source, report and time. "
        "A model weighs each report, which then goes to its subject in the topic.\n"
        "Importing again submits only what is new or changed. "
        "If any part of a file is refused, nothing is submitted.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = import_run,
};
