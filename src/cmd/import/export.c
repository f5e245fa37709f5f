/* credimus export: writes the group's beliefs as STIX 2.1 indicators, CSV or JSON, reading through the API. Block
 * lists are left to lists_cli/lookup/topic_list.h.
 *
 * It holds one page of beliefs at a time.
 *
 * Invariant: the SHA-256 exported with a belief belongs to a certificate of exactly that belief. The belief must be
 * final, and either of the certificate's height or unchanged when it is read again after it. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "cli/terminal/screen.h"
#include "cmd/import/export_questions.h"
#include "cmd/rounds/ballots.h"
#include "cmd/rounds/case_view.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"
#include "home/owner.h"
#include "lists_cli/lookup/list_output.h"
#include "lists_cli/lookup/topic_list.h"
#include "publish/cutouts.h"
#include "publish/indicator.h"
#include "sensors_cli/record_view.h"
#include "subject/pattern.h"
#include "subject/title.h"
#include "text/array.h"
#include "text/stream.h"
#include "wire/certificate.h"

enum {
    OPTION_FORMAT,
    OPTION_OUTPUT,
    OPTION_CERTIFICATES,
    OPTION_URL,
    OPTION_HYPOTHESIS,
    OPTION_PATTERN,
    OPTION_UNDECIDED,
    OPTION_INCOMPLETE,
    OPTION_TOPIC,
    OPTION_MIN_SUPPORT,
    OPTION_BEST,
    OPTION_RANK,
    OPTION_AFTER
};

enum { PAGE = 500, TRIES = 3, PATH_BYTES = 4096, HEX_BYTES = 65 };

static const struct option_spec options[] = {
    {"format", "stix|csv|json|ballots|" LIST_OUTPUT_FORMATS, "default json; all from list on are block lists", 0},
    {"output", "FILE", "file to write or overwrite (default: standard output)", 'o'},
    {"certificates", "DIR", "save each certificate as DIR/ID.cert, creating DIR if needed", 0},
    {"url", "PREFIX", "stix: link certificates as PREFIX/ID.cert (a member's URL goes in place of MEMBER_DIR)", 0},
    {"hypothesis", "NAME", "stix: the hypothesis that makes an indicator (default: malicious, hostile or similar)",
     0},
    {"pattern", "PATTERN", "stix: pattern to use for a single question (default: from its subject)", 0},
    {"undecided", NULL, "stix: include undecided questions with a probability above 50 %", 0},
    {"allow-incomplete", NULL, "succeed even if the member lacks verdicts that the group's state has forgotten", 0},
    {"topic", "NAME", "export only this topic (default for block lists: " TOPIC_THREATS ")", 0},
    {"min-support", "N", "export only what has at least this support", 0},
    {"best", "N", "block lists: only the N entries that matter most to this member", 0},
    {"rank", "BY", "with --best: foresight, which a copier can't spoil, or overlap (default: overlap)", 0},
    {"after", "AGE|POSITION", "ballots: only those of the cases since then, like 7d", 0},
    LIST_OUTPUT_OPTIONS,
    {0},
};

struct export {
    const struct invocation *invocation;
    struct client *client;
    const struct export_format *format;
    const char *chain;
    json_t *status;
    json_t *markings; /* by topic; null for one that has ended */
    struct filter filter;
    struct export_list {
        char topic[TOPIC_NAME_BYTES_MAX + 1];
        struct prefixes holes;
    } * lists; /* those with covers, once a STIX export has met them */
    size_t lists_count;
    uint64_t min_support;
    bool is_of_list;  /* --topic names one */
    char marking[16]; /* of that topic, if it is one of questions that is exported by its tables; else empty */
    long long incomplete_below; /* as the first page said */
    uint64_t time_us;
    char time[RFC3339_BYTES];
    FILE *out; /* collects `piece` */
    char *piece;
    size_t piece_bytes;
    struct output_file output;
    size_t bytes;     /* written so far */
    size_t questions; /* that pass the filters */
    size_t elements;  /* of the JSON array */
    struct progress progress;
    uint32_t passed; /* questions that are not in the output */
};

/* Each function writes to `out`. A belief is as the API gives it, with "certificate_sha256". */
struct export_format {
    void (*begin)(struct export *export);
    /* False if the belief has no place in this format. */
    bool (*put)(struct export *export, const json_t *belief);
    void (*end)(struct export *export);
    const char *if_empty; /* why nothing is written without a belief; NULL: it is */
    bool has_patterns;
    bool is_brief; /* it takes only a belief's main fields, and certificates only if they are saved */
};

static int export_get(struct export *export, const char *path, struct reply *ret_reply) {
    return client_get(export->client, path, ret_reply);
}

/* A subject ends with its last report, and a topic by a vote, at any moment. The reply then has the status 404. */
static int export_get_unless_gone(struct export *export, const char *path, struct reply *ret_reply) {
    struct config_detail detail;
    enum status status = client_call(export->client, path, slice_of(NULL, 0), NULL, ret_reply, &detail);
    if (status != STATUS_OK) return command_refuse(export->invocation, status_name(status), "%s", detail.text);
    if (ret_reply->status == 404 || (ret_reply->status == 200 && json_is_object(ret_reply->json)))
        return COMMAND_DONE;
    int code = client_refuse(export->invocation, ret_reply);
    reply_free(ret_reply);
    return code;
}

/* Certificates. */

static void hex_of(struct slice bytes, char ret_hex[HEX_BYTES]) {
    struct hash hash;
    sha256_of(bytes, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, ret_hex);
    ret_hex[HEX_BYTES - 1] = '\0';
}

static int export_keep_certificate(const struct export *export, const char *id, const struct reply *certificate) {
    char path[PATH_BYTES];
    const char *folder = option_text(export->invocation, OPTION_CERTIFICATES, NULL);
    if (folder == NULL) return COMMAND_DONE;
    if (snprintf(path, sizeof path, "%s/%s.cert", folder, id) >= (int)sizeof path)
        return command_refuse(export->invocation, status_name(STATUS_TOO_LARGE), "%s: the path is too long", folder);
    return output_write(export->invocation, path, slice_of(certificate->text, certificate->bytes));
}

/* The height of the belief that a certificate is about; -1 if it can't be read. */
static long long export_certified_height(const struct reply *reply) {
    static struct certificate certificate;
    struct record_belief belief;
    enum record_kind kind;
    uint8_t *scratch = malloc(reply->bytes + 1);
    CHECK(scratch != NULL);
    bool is_read =
        certificate_read(slice_of(reply->text, reply->bytes), scratch, reply->bytes, &certificate) == STATUS_OK &&
        record_belief_read(certificate.belief, &kind, &belief) == STATUS_OK;
    free(scratch);
    return is_read ? (long long)belief.height : -1;
}

/* Reads the certificate and, if needed, the belief; sets `ret_again` if the belief changed in between. A missing certificate is
 * not an error. A belief that has vanished is emptied. */
static int try_certificate(struct export *export, json_t *belief, bool *ret_again) {
    char path[64];
    char hex[HEX_BYTES];
    struct reply certificate;
    struct reply now;
    struct config_detail detail;
    const char *id = reply_text(belief, "question", "");
    long long height = reply_whole(belief, "height");
    *ret_again = false;
    (void)snprintf(path, sizeof path, "/v1/certificates/%s", id);
    enum status status = client_call(export->client, path, slice_of(NULL, 0), NULL, &certificate, &detail);
    if (status != STATUS_OK) return command_refuse(export->invocation, status_name(status), "%s", detail.text);
    (void)snprintf(path, sizeof path, "/v1/questions/%s", id);
    const long long certified = export_certified_height(&certificate);
    if (certificate.status == 200 && certified < 0 &&
        !certificate_is_newer(slice_of(certificate.text, certificate.bytes))) {
        reply_free(&certificate);
        return command_refuse(export->invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer about %s is not a certificate", id);
    }
    bool is_same = certificate.status == 200 && certified == height;
    int code = is_same ? COMMAND_DONE : export_get_unless_gone(export, path, &now);
    if (!is_same && code == COMMAND_DONE) {
        *ret_again = now.status == 404 || reply_whole(now.json, "height") != height;
        MUST(now.status == 404 ? json_object_clear(belief) : json_object_update(belief, now.json));
        reply_free(&now);
    }
    if (code == COMMAND_DONE && !*ret_again && certificate.status == 200) {
        hex_of(slice_of(certificate.text, certificate.bytes), hex);
        MUST(json_object_set_new(belief, "certificate_sha256", json_string(hex)));
        code = export_keep_certificate(export, reply_text(belief, "question", ""), &certificate);
    }
    reply_free(&certificate);
    return code;
}

static int add_certificate(struct export *export, json_t *belief) {
    bool again = true;
    int code = COMMAND_DONE;
    MUST(json_object_set_new(belief, "certificate_sha256", json_null()));
    for (int i = 0; i < TRIES && again && code == COMMAND_DONE; i++) {
        if (strcmp(reply_text(belief, "finality", ""), "final") != 0) break;
        code = try_certificate(export, belief, &again);
    }
    return code;
}

static int export_add_holes(struct export *export, const char *topic) {
    export->lists = array_extended(export->lists, export->lists_count, sizeof *export->lists);
    struct export_list *list = &export->lists[export->lists_count++];
    *list = (struct export_list){0};
    (void)snprintf(list->topic, sizeof list->topic, "%s", topic);
    return topic_list_holes(export->invocation, topic, &list->holes);
}

static int export_add_marking(struct export *export, json_t *belief) {
    char path[64];
    const char *topic = reply_text(belief, "topic", "");
    if (!topic_name_valid(slice_of_text(topic))) return COMMAND_DONE;
    if (json_object_get(export->markings, topic) == NULL) {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/topics/%s", topic);
        int code = export_get_unless_gone(export, path, &reply);
        if (code != COMMAND_DONE) return code;
        const char *name = reply_text(reply.json, "marking", NULL);
        if (json_object_get(reply.json, "checkers") != NULL &&
            strcmp(option_text(export->invocation, OPTION_TOPIC, topic), topic) == 0)
            (void)fprintf(
                stderr,
                "credimus export: these are only the immediate verdicts of the jury %s; its spot checks have the checked ones\n",
                topic);
        MUST(json_object_set_new(export->markings, topic, json_pack("s?", name)));
        if (export->format->has_patterns && json_is_true(json_object_get(reply.json, "covers")))
            code = export_add_holes(export, topic);
        reply_free(&reply);
        if (code != COMMAND_DONE) return code;
    }
    json_t *marking = json_object_get(export->markings, topic);
    MUST(json_is_null(marking) ? json_object_clear(belief) : json_object_set(belief, "marking", marking));
    return COMMAND_DONE;
}

static const char *export_marking_of(const json_t *belief) {
    struct slice title = slice_of_text(reply_text(belief, "title", ""));
    return reply_text(belief, "marking", marking_names[marking_take_from_title(&title)]);
}

static bool export_wants(const struct export *export, const json_t *belief) {
    const char *topic = option_text(export->invocation, OPTION_TOPIC, NULL);
    return json_object_size(belief) > 0 && reply_whole(belief, "support") >= (long long)export->min_support &&
           (topic == NULL || strcmp(topic, reply_text(belief, "topic", "")) == 0);
}

/* JSON. The formats that use it are an object whose last field is a long array. */

static int export_put_indented(const char *text, size_t bytes, void *out) {
    for (const char *end; (end = memchr(text, '\n', bytes)) != NULL; text = end + 1) {
        (void)fprintf(out, "%.*s\n    ", (int)(end - text), text);
        bytes -= (size_t)(end - text) + 1;
    }
    (void)fwrite(text, 1, bytes, out);
    return 0;
}

/* Takes the object, whose last field must be an empty array. */
static void export_begin_array(struct export *export, json_t *object) {
    char *text = json_dumps(object, JSON_INDENT(2));
    CHECK(text != NULL);
    (void)fwrite(text, 1, (size_t)(strrchr(text, ']') - text), export->out);
    free(text);
    json_decref(object);
}

static bool export_put_element(struct export *export, const json_t *element) {
    (void)fputs(export->elements++ > 0 ? ",\n    " : "\n    ", export->out);
    (void)json_dump_callback(element, export_put_indented, export->out, JSON_INDENT(2));
    return true;
}

static void export_end_array(struct export *export) {
    (void)fputs(export->elements > 0 ? "\n  ]\n}\n" : "]\n}\n", export->out);
}

static void export_begin_json(struct export *export) {
    export_begin_array(
        export, json_pack("{s:s, s:s, s:[]}", "chain", export->chain, "exported_at", export->time, "questions"));
}

/* CSV (RFC 4180). */

static void put_row(FILE *out, const json_t *belief, size_t h) {
    static const char *const texts[] = {"title", "mode", "status", "outcome", "finality"};
    bool is_number = json_is_object(json_object_get(belief, "number"));
    (void)fputs(reply_text(belief, "question", ""), out);
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        (void)fputc(',', out);
        const char *text = reply_text(belief, texts[i], "");
        /* A number below zero is no formula. */
        if (is_number && strcmp(texts[i], "outcome") == 0 && strspn(text, "-.0123456789") == strlen(text))
            (void)fputs(text, out);
        else
            output_put_cell(out, text);
    }
    const char *name =
        reply_is_case(belief) ? NULL : json_string_value(json_array_get(json_object_get(belief, "hypotheses"), h));
    const json_t *odds = json_array_get(json_object_get(belief, "log_odds_quanta"), h);
    (void)fprintf(out, ",%lld,", reply_whole(belief, "height"));
    output_put_cell(out, name != NULL ? name : "");
    if (name != NULL)
        (void)fprintf(out, ",%.17g,%lld", json_number_value(json_array_get(json_object_get(belief, "posterior"), h)),
                      (long long)json_integer_value(odds));
    else
        (void)fputs(",,", out);
    (void)fputc(',', out);
    if (!reply_is_case(belief)) (void)fprintf(out, "%lld", reply_whole(belief, "flip_margin"));
    (void)fprintf(out, ",%lld,%lld,%s,", reply_whole(belief, "contributors"), reply_whole(belief, "items"),
                  reply_text(belief, "certificate_sha256", ""));
    output_put_cell(out, reply_text(belief, "subject", ""));
    (void)fputc(',', out);
    output_put_cell(out, export_marking_of(belief));
    (void)fputs("\r\n", out);
}

static void export_begin_csv(struct export *export) {
    (void)fprintf(export->out, EXPORT_CSV_HEADER "%s\r\n", export->marking[0] != '\0' ? EXPORT_CSV_ANSWERS : "");
}

/* A row for each hypothesis, or one for a number or a case. */
static bool export_put_csv(struct export *export, const json_t *belief) {
    for (size_t h = 0; h == 0 || h < json_array_size(json_object_get(belief, "posterior")); h++)
        put_row(export->out, belief, h);
    return true;
}

/* STIX 2.1. */

static struct indicator_verdict export_verdict(struct export *export, const json_t *belief) {
    const json_t *names = json_object_get(belief, "hypotheses");
    struct indicator_verdict verdict = {
        .chain = export->chain,
        .question = reply_text(belief, "question", ""),
        .title = slice_of_text(reply_text(belief, "title", "")),
        .subject = slice_of_text(reply_text(belief, "subject", "")),
        .is_decided = strcmp(reply_text(belief, "status", ""), "decided") == 0,
        .flip_margin = (uint32_t)reply_whole(belief, "flip_margin"),
        .one_in = (uint32_t)reply_whole(json_object_get(belief, "jury"), "one_in"),
        .contributors = (uint32_t)reply_whole(belief, "contributors"),
        .height = (uint64_t)reply_whole(belief, "height"),
        .certificate_sha256 = reply_text(belief, "certificate_sha256", NULL),
        .marking = reply_text(belief, "marking", NULL),
    };
    if (reply_text(belief, "topic", NULL) != NULL &&
        strcmp(reply_text(belief, "mode", ""), question_mode_name(MODE_POOL)) == 0)
        verdict.filter = &export->filter;
    for (uint32_t h = 0; h < HYPOTHESES_MAX && json_is_string(json_array_get(names, h)); h++) {
        verdict.hypotheses[verdict.hypotheses_count++] = slice_of_text(json_string_value(json_array_get(names, h)));
        verdict.posterior[h] = json_number_value(json_array_get(json_object_get(belief, "posterior"), h));
        if (verdict.one_in > 0)
            verdict.posterior[h] = json_equal(json_array_get(names, h), json_object_get(belief, "outcome"));
    }
    return verdict;
}

/* As cutouts_pattern; NULL also outside a list. */
static char *export_cut_pattern(const struct export *export, const json_t *belief, struct slice subject) {
    for (size_t i = 0; i < export->lists_count; i++)
        if (strcmp(export->lists[i].topic, reply_text(belief, "topic", "")) == 0)
            return cutouts_pattern(&export->lists[i].holes, subject);
    return NULL;
}

/* Writes the belief's indicator and returns NULL, or returns why it has none. */
static const char *export_indicator(struct export *export, const json_t *belief) {
    static const char *const objections[] = {
        [INDICATOR_NO_HYPOTHESIS] = "no hypothesis names a threat or matches --hypothesis",
        [INDICATOR_NO_PATTERN] = "STIX has no pattern for its subject (give one with --pattern)",
        [INDICATOR_LEFT_OUT] = "no block list should have its subject (credimus lookup says why)",
        [INDICATOR_NOT_BELIEVED] = "the group does not believe it",
        [INDICATOR_UNDECIDED] = "it is not decided (include it with --undecided)",
    };
    char id[INDICATOR_ID_BYTES];
    const char *prefix = option_text(export->invocation, OPTION_URL, NULL);
    struct indicator_options chosen = {.hypothesis = option_text(export->invocation, OPTION_HYPOTHESIS, NULL),
                                       .pattern = option_text(export->invocation, OPTION_PATTERN, NULL),
                                       .takes_undecided = option_given(export->invocation, OPTION_UNDECIDED)};
    struct indicator_version version = {.id = id, .created_us = export->time_us, .modified_us = export->time_us};
    struct indicator_verdict verdict = export_verdict(export, belief);
    if (record_view_is(belief))
        return "it rests on a track record, for which STIX has no place (use --format csv or json)";
    if (verdict.certificate_sha256 == NULL) return "it has no certificate yet";
    enum indicator_objection objection = indicator_judge(&verdict, &chosen);
    if (objection != INDICATOR_FITS) return objections[objection];
    if (reply_text(belief, "topic", NULL) == NULL && export->invocation->arguments_count == 1)
        return "one member has chosen its words and terms (name it to include it)";
    char *rest = chosen.pattern == NULL && chosen.hypothesis == NULL
                     ? export_cut_pattern(export, belief, verdict.subject)
                     : NULL;
    if (rest != NULL && rest[0] == '\0') {
        free(rest);
        return "the list frees all of this network";
    }
    if (rest != NULL) chosen.pattern = rest;
    json_t *url = prefix != NULL ? json_sprintf("%s/%s.cert", prefix, verdict.question) : NULL;
    verdict.certificate_url = json_string_value(url);
    indicator_id("indicator", export->chain, verdict.question, export->time, id);
    json_t *indicator = indicator_of(&verdict, &chosen, &version);
    (void)export_put_element(export, indicator);
    json_decref(indicator);
    json_decref(url);
    free(rest);
    return NULL;
}

static void export_skip(struct export *export, const json_t *belief, const char *why) {
    char title[256];
    if (export->invocation->json) return;
    (void)fprintf(stderr, "credimus export: %s is not exported: %s: %s\n", reply_text(belief, "question", ""), why,
                  screen_cleaned(reply_text(belief, "title", ""), title, sizeof title));
}

static void export_begin_stix(struct export *export) {
    char id[INDICATOR_ID_BYTES];
    json_t *identity = indicator_identity(export->chain);
    indicator_id("bundle", export->chain, "", export->time, id);
    export_begin_array(export, json_pack("{s:s, s:s, s:[]}", "type", "bundle", "id", id, "objects"));
    (void)export_put_element(export, identity);
    json_decref(identity);
}

static bool export_put_stix(struct export *export, const json_t *belief) {
    const char *why = export_indicator(export, belief);
    if (why != NULL) export_skip(export, belief, why);
    return why == NULL;
}

/* Streaming. */

/* main reports a failure of the standard output. */
static int export_flush(struct export *export) {
    MUST(fclose(export->out));
    struct slice piece = slice_of(export->piece, export->piece_bytes);
    export->bytes += piece.bytes;
    int code = export->output.path != NULL ? output_put(&export->output, piece) : COMMAND_DONE;
    if (export->output.path == NULL) (void)fwrite(piece.data, 1, piece.bytes, stdout);
    free(export->piece);
    export->out = stream_open(&export->piece, &export->piece_bytes);
    return code;
}

/* Each step can change the belief, and so whether it is wanted. */
static int export_take(struct export *export, json_t *belief) {
    int code = export_wants(export, belief) ? export_add_marking(export, belief) : COMMAND_DONE;
    if (code != COMMAND_DONE || !export_wants(export, belief)) return code;
    markings_note_name(export_marking_of(belief));
    if (!export->format->is_brief || option_given(export->invocation, OPTION_CERTIFICATES))
        code = add_certificate(export, belief);
    if (code != COMMAND_DONE || !export_wants(export, belief)) return code;
    export->questions++;
    export->passed += !export->format->put(export, belief);
    return COMMAND_DONE;
}

static int export_take_named(struct export *export, const char *text) {
    char question[QUESTION_TEXT_BYTES];
    char path[64];
    struct reply reply;
    int code = question_parse(export->invocation, text, question);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/questions/%s", question);
    code = export_get(export, path, &reply);
    if (code != COMMAND_DONE) return code;
    code = export_take(export, reply.json);
    reply_free(&reply);
    return code;
}

/* The state has all that a list topic has. */
static int export_check_whole(const struct export *export) {
    long long height = export->incomplete_below;
    if (height <= 0 || export->is_of_list) return COMMAND_DONE;
    if (!option_given(export->invocation, OPTION_INCOMPLETE))
        return command_refuse(
            export->invocation, status_name(STATUS_MISSING),
            "the export is incomplete: this member may lack questions that the group had forgotten by height %lld. "
            "Unless \"retain\" is an age or a size, it fetches them from any member that has them. "
            "Try again later, use another member, or add --allow-incomplete",
            height);
    (void)fprintf(
        stderr, "credimus export: any question that the group had forgotten by height %lld may be missing\n", height);
    return COMMAND_DONE;
}

static int export_take_page(struct export *export, const json_t *page) {
    const json_t *beliefs = json_object_get(page, "questions");
    int code = COMMAND_DONE;
    if (export->progress.base == 0) export->incomplete_below = reply_whole(page, "incomplete_below");
    if (export->progress.base == 0) export->progress.total = (size_t)reply_whole(page, "total");
    for (size_t i = 0; i < json_array_size(beliefs) && code == COMMAND_DONE; i++) {
        code = export_take(export, json_array_get(beliefs, i));
        progress_step(&export->progress, 1);
    }
    return code;
}

/* The oldest come first, so it can stop after as many as there were at the start, however fast new ones come. */
static int export_take_all(struct export *export) {
    char path[160];
    char cursor[64] = "";
    int code;
    if (export->format->is_brief) client_set_remark(export->client, CLIENT_PREFERS_BRIEF);
    export->progress = progress_begin("exporting", 1);
    export->progress.visible &= export->output.path != NULL || !isatty(STDOUT_FILENO);
    do {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/questions?limit=%d%s%s", PAGE, cursor[0] != '\0' ? "&cursor=" : "",
                       cursor);
        code = export_get(export, path, &reply);
        if (code != COMMAND_DONE) break;
        code = export_take_page(export, reply.json);
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(reply.json, "next", ""));
        reply_free(&reply);
        if (code == COMMAND_DONE && export->questions > export->passed) code = export_flush(export);
    } while (code == COMMAND_DONE && cursor[0] != '\0' && export->progress.base < export->progress.total &&
             ferror(stdout) == 0);
    progress_end(&export->progress);
    return code;
}

static int export_put_table(void *context, struct slice text) {
    struct export *export = context;
    (void)fwrite(text.data, 1, text.bytes, export->out);
    return export_flush(export);
}

static int export_take_tables(struct export *export) {
    const struct invocation *invocation = export->invocation;
    struct export_questions questions = {invocation,
                                         export->client,
                                         option_text(invocation, OPTION_TOPIC, ""),
                                         export->marking,
                                         .is_json = export->format->end != NULL,
                                         .put = export_put_table,
                                         .context = export};
    markings_note_name(export->marking);
    const int code = export_questions_write(&questions);
    export->questions = export->elements = questions.count;
    if (code != COMMAND_DONE || !questions.is_incomplete) return code;
    if (!option_given(invocation, OPTION_INCOMPLETE))
        return command_refuse(
            invocation, status_name(STATUS_MISSING),
            "the export is incomplete: this member's log lacks the topic's first questions or answers. Use another member, or add --allow-incomplete");
    (void)fputs("credimus export: the topic's first questions or answers are missing\n", stderr);
    return COMMAND_DONE;
}

static int export_write(struct export *export) {
    const struct invocation *invocation = export->invocation;
    export->format->begin(export);
    int code = invocation->arguments_count > 1 ? COMMAND_DONE
               : export->marking[0] != '\0'    ? export_take_tables(export)
                                               : export_take_all(export);
    for (uint32_t i = 1; i < invocation->arguments_count && code == COMMAND_DONE; i++)
        code = export_take_named(export, invocation->arguments[i]);
    if (code != COMMAND_DONE) return code;
    bool is_void = export->questions == export->passed && export->format->if_empty != NULL;
    if (!is_void && export->format->end != NULL) export->format->end(export);
    if (!is_void) code = export_flush(export);
    if (code == COMMAND_DONE) code = export_check_whole(export);
    if (code != COMMAND_DONE || !is_void) return code;
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s", export->format->if_empty);
}

/* The command. */

static int export_deliver(struct export *export) {
    export->output = output_of(export->invocation, option_text(export->invocation, OPTION_OUTPUT, NULL));
    export->out = stream_open(&export->piece, &export->piece_bytes);
    int code = output_end(&export->output, export_write(export));
    MUST(fclose(export->out));
    free(export->piece);
    if (code == COMMAND_DONE && export->output.path != NULL && export->invocation->json)
        command_print_json(json_pack("{s:I, s:I, s:I}", "questions", (json_int_t) export->questions, "passed",
                                     (json_int_t) export->passed, "bytes", (json_int_t) export->bytes),
                           0);
    return code;
}

static int read_group(struct export *export) {
    struct reply reply;
    int code = export_get(export, "/v1/status", &reply);
    if (code != COMMAND_DONE) return code;
    export->status = json_incref(reply.json);
    export->chain = reply_text(export->status, "chain", "");
    reply_free(&reply);
    return COMMAND_DONE;
}

/* Done first, so that a failure wastes no work. */
static int make_folder(const struct invocation *invocation) {
    const char *folder = option_text(invocation, OPTION_CERTIFICATES, NULL);
    if (folder == NULL || OWNER_CALL(folder, mkdir(folder, 0777)) == 0 || errno == EEXIST) return COMMAND_DONE;
    return command_refuse(invocation, status_name(STATUS_IO), "can't create the directory %s: %s", folder,
                          strerror(errno));
}

static int export_list(const struct invocation *invocation) {
    if (invocation->arguments_count > 1)
        return command_misuse(invocation, "a block list is of a whole topic, so it takes --topic and no question");
    for (uint32_t i = OPTION_CERTIFICATES; i <= OPTION_INCOMPLETE; i++)
        if (option_given(invocation, i))
            return command_misuse(invocation, "--%s does not apply to a block list", options[i].name);
    uint64_t best;
    int code = option_number(invocation, OPTION_BEST, 1, UINT32_MAX, 0, &best);
    if (code != COMMAND_DONE) return code;
    const char *rank = option_text(invocation, OPTION_RANK, "overlap");
    bool is_by_foresight = strcmp(rank, "foresight") == 0;
    if (!is_by_foresight && strcmp(rank, "overlap") != 0)
        return command_misuse(invocation, "--rank takes foresight or overlap");
    if (best == 0 && option_given(invocation, OPTION_RANK))
        return command_misuse(invocation, "--rank needs --best N");
    return topic_list_export(invocation, option_text(invocation, OPTION_TOPIC, TOPIC_THREATS), (uint32_t)best,
                             is_by_foresight);
}

static int export_ballots(const struct invocation *invocation) {
    if (invocation->arguments_count > 1)
        return command_misuse(invocation, "ballots are those of a whole jury, so give --topic and no question");
    for (uint32_t i = OPTION_CERTIFICATES; options[i].name != NULL; i++)
        if (option_given(invocation, i) && i != OPTION_TOPIC && i != OPTION_AFTER)
            return command_misuse(invocation, "--%s does not apply to ballots", options[i].name);
    return ballots_export(invocation, option_text(invocation, OPTION_TOPIC, NULL), OPTION_AFTER,
                          option_text(invocation, OPTION_OUTPUT, NULL));
}

/* A mistyped topic would otherwise give an empty export. */
static int export_read_filters(struct export *export) {
    const struct invocation *invocation = export->invocation;
    const char *topic = option_text(invocation, OPTION_TOPIC, NULL);
    struct reply reply;
    for (uint32_t i = OPTION_BEST; i <= OPTION_RANK; i++)
        if (option_given(invocation, i))
            return command_misuse(invocation, "--%s needs --format " LIST_OUTPUT_FORMATS, options[i].name);
    int code = list_output_refuse_options(invocation);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_MIN_SUPPORT, 0, MEMBERS_MAX, 0, &export->min_support);
    if (code != COMMAND_DONE || topic == NULL) return code;
    code = client_get_topic(invocation, topic, "", &reply);
    if (code != COMMAND_DONE) return code;
    export->is_of_list = strcmp(reply_text(reply.json, "kind", "list"), "list") == 0;
    if (record_view_is(reply.json) && !export->format->has_patterns && invocation->arguments_count == 1 &&
        !option_given(invocation, OPTION_CERTIFICATES) && export->min_support == 0)
        (void)snprintf(export->marking, sizeof export->marking, "%s", reply_text(reply.json, "marking", "?"));
    reply_free(&reply);
    return COMMAND_DONE;
}

static int export_run(const struct invocation *invocation) {
    static const char *const formats[] = {"stix", "csv", "json", "ballots", BLOCKLIST_FORMAT_NAMES, NULL};
    static const struct export_format writers[] = {
        {export_begin_stix, export_put_stix, export_end_array,
         "no question qualifies as an indicator, so nothing was written", true, false},
        {export_begin_csv, export_put_csv, NULL, NULL, false, true},
        {export_begin_json, export_put_element, export_end_array, NULL, false, false}};
    struct export export = {.invocation = invocation};
    const char *format;
    size_t index = 0;
    int code = option_word(invocation, OPTION_FORMAT, formats, "json", &format);
    if (code != COMMAND_DONE) return code;
    if (strcmp(format, "ballots") == 0) return export_ballots(invocation);
    if (option_given(invocation, OPTION_AFTER)) return command_misuse(invocation, "--after needs --format ballots");
    if (blocklist_choose_format(&(struct blocklist_choice){0}, format)) return export_list(invocation);
    const char *pattern = option_text(invocation, OPTION_PATTERN, NULL);
    if (pattern != NULL && !pattern_is_valid(slice_of_text(pattern)))
        return command_misuse(invocation,
                              "--pattern takes a STIX pattern such as [domain-name:value = 'example.org']");
    if (pattern != NULL && invocation->arguments_count != 2)
        return command_misuse(invocation, "--pattern needs exactly one question");
    while (index < 2 && strcmp(formats[index], format) != 0) index++;
    export.format = &writers[index];
    code = export_read_filters(&export);
    if (code == COMMAND_DONE) code = make_folder(invocation);
    if (code != COMMAND_DONE) return code;
    code = client_open(invocation, invocation->arguments[0], false, &export.client);
    if (code != COMMAND_DONE) return code;
    export.markings = json_object();
    export.time_us = command_wall_us();
    rfc3339_put(export.time_us, RFC3339_MILLIS, export.time);
    code = read_group(&export);
    if (code == COMMAND_DONE) code = export_deliver(&export);
    client_close(export.client);
    json_decref(export.status);
    json_decref(export.markings);
    filter_free(&export.filter);
    for (size_t i = 0; i < export.lists_count; i++) free(export.lists[i].holes.at);
    free(export.lists);
    return code;
}

const struct command command_export = {
    .name = "export",
    .arguments = "MEMBER_DIR [QUESTION [QUESTION [QUESTION]]]",
    .help = "Write the group's block list, or verdicts as STIX, CSV or JSON",
    .more =
        "A block list is taken on this member's word; `credimus verify` writes one from a certificate. "
        "The other formats have all questions unless you name some. "
        "In STIX, a topic's subject or a question that you name becomes an indicator if it is certified, decided as a threat, and about a domain, address, URL, file hash or pattern. "
        "Its confidence is the probability, and it carries the SHA-256 of its certificate.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 4,
    .json = true,
    .remote = true,
    .confines = true,
    .takes_word = true,
    .run = export_run,
};
