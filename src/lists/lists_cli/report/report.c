/* credimus report: what a host has seen, to its member (docs/use/report.md). */
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "lists_cli/report/listener.h"
#include "lists_cli/report/taken_back.h"
#include "tables_cli/confined/confined.h"
#include "tables_cli/guide_options.h"
#include "text/text.h"

enum {
    OPTION_TOPIC,
    OPTION_FOR,
    OPTION_JAIL,
    OPTION_IPV6,
    OPTION_FROM,
    OPTION_HOME,
    OPTION_COLUMN,
    OPTION_ONLY,
    OPTION_TIMEZONE,
    OPTION_DATES,
    OPTION_MIDNIGHT,
    OPTION_SPOOL,
    OPTION_FLUSH,
    OPTION_TAKE_BACK
};

static const struct option_spec options[] = {
    {"topic", "NAME", "the list to report to (default " TOPIC_THREATS ")", 0},
    {"for", "TIME|auto",
     "a report ends so long after its subject was seen (default 14d); auto: 1h, then 1d, then 14d", 0},
    {"jail", "NAME", "the jail or rule that has seen them, which only your member learns", 0},
    {"ipv6", "BITS", "widen IPv6 addresses to networks of this length, from 48 to 128 (default 64)", 0},
    FROM_OPTIONS,
    {"column", "ROLE=NAME...",
     "with -: take a column, by name, number or JSON path, as subject or time, or ignore it", 0},
    {"only", "COLUMN=VALUE...", "with -: read only the events with this value", 0},
    GUIDE_TIME_SPECS,
    {"spool", "DIR", "where bans wait for the member (default: " COURIER_SPOOL_VARIABLE ", or see below)", 0},
    {"flush", NULL, "send what waits in the spool, for whichever member; takes no arguments", 0},
    {"take-back", "TOKEN_NAME", "end all that this token has reported; takes no subjects, and needs the role write",
     0},
    {0},
};

/* Settings. */

static int report_take_terms(const struct invocation *invocation, struct courier_address *address) {
    const char *length = option_text(invocation, OPTION_FOR, NULL);
    uint64_t for_us = SIGHTING_FOR_DEFAULT_S * UINT64_C(1000000), bits = 0;
    address->is_auto = length != NULL && strcmp(length, "auto") == 0;
    if (length != NULL && !address->is_auto && options_duration(length, &for_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "for", length);
    address->for_s = for_us / 1000000;
    if (address->for_s == 0 || address->for_s > UINT32_MAX)
        return command_misuse(invocation, "--for must lie between a second and 100 years");
    int code = option_number(invocation, OPTION_IPV6, SIGHTING_IPV6_BITS_MIN, 128, SIGHTING_IPV6_BITS_DEFAULT, &bits);
    address->ipv6_bits = (uint8_t)bits;
    address->topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS);
    return code == COMMAND_DONE ? options_check_topic(invocation, address->topic) : code;
}

static int report_take_guide(const struct invocation *invocation, struct guide *guide) {
    for (const struct option_repeat *at = invocation->repeats; at < invocation->repeats + invocation->repeats_count;
         at++) {
        if (at->option == OPTION_ONLY && !guide_add_choice(guide, at->value))
            return command_misuse(invocation, "--only takes COLUMN=VALUE, not \"%s\"", at->value);
        if (at->option != OPTION_COLUMN) continue;
        enum column_role role =
            guide_add_column(guide, at->value) ? guide->columns.list[guide->columns.count - 1].role : COLUMN_REMARK;
        if (role != COLUMN_SUBJECT && role != COLUMN_TIME && role != COLUMN_IGNORE)
            return command_misuse(invocation,
                                  "--column takes ROLE=NAME, not \"%s\"; the roles are subject, time and ignore",
                                  at->value);
    }
    return guide_options_read_times(invocation, OPTION_TIMEZONE, &guide->times);
}

/* Results. */

static uint64_t report_refused(const struct courier_tally *tally) {
    uint64_t refused = 0;
    for (enum sighting_fate fate = SIGHTING_TAKEN + 1; fate < SIGHTING_FATES; fate++) refused += tally->fates[fate];
    return refused;
}

/* A jail can't know what the owner has allowed or lifted, and rightly bans on a private network. fail2ban logs and repeats an action that fails. */
static bool report_has_failed(const struct invocation *invocation, const struct courier_tally *tally) {
    uint64_t excused =
        option_given(invocation, OPTION_JAIL)
            ? tally->fates[SIGHTING_ALLOWED] + tally->fates[SIGHTING_LIFTED] + tally->fates[SIGHTING_RESERVED]
            : 0;
    return report_refused(tally) > excused || tally->lost > 0 || tally->is_denied;
}

static void report_print_json(const struct courier_tally *tally) {
    json_t *reasons = json_object();
    for (enum sighting_fate fate = SIGHTING_TAKEN + 1; fate < SIGHTING_FATES; fate++)
        if (tally->fates[fate] > 0)
            MUST(
                json_object_set_new(reasons, sighting_fate_name(fate), json_integer((json_int_t)tally->fates[fate])));
    json_t *json = json_pack("{s:I, s:I, s:o, s:I, s:b}", "accepted", (json_int_t)tally->fates[SIGHTING_TAKEN],
                             "refused", (json_int_t)report_refused(tally), "reasons", reasons, "lost",
                             (json_int_t)tally->lost, "spooled", tally->is_waiting);
    if (tally->unbans > 0) MUST(json_object_set_new(json, "unbanned", json_integer((json_int_t)tally->unbans)));
    if (tally->is_denied) {
        (void)json_object_set_new(json, "error", json_string(tally->error));
        (void)json_object_set_new(json, "detail", json_string(tally->trouble.text));
    }
    command_print_json(json, 0);
}

static void report_print(const struct invocation *invocation, const struct courier_tally *tally) {
    if (invocation->json) {
        report_print_json(tally);
        return;
    }
    (void)printf("%" PRIu64 " reported", tally->fates[SIGHTING_TAKEN]);
    for (enum sighting_fate fate = SIGHTING_TAKEN + 1; fate < SIGHTING_FATES; fate++)
        if (tally->fates[fate] > 0)
            (void)printf("; %" PRIu64 " refused as %s", tally->fates[fate], sighting_fate_words(fate));
    if (tally->unbans > 0) (void)printf("; %" PRIu64 " unbanned", tally->unbans);
    if (tally->lost > 0) (void)printf("; %" PRIu64 " lost", tally->lost);
    (void)printf("%s\n", tally->is_waiting ? "; more wait in the spool" : "");
}

/* --flush */

struct report_flush {
    const struct invocation *invocation;
    char directory[CONFIG_PATH_BYTES];
    struct courier_tally tally;
    bool is_waiting;
    json_t *visited; /* labels */
};

/* For a spool that is too old by the wall clock, and could not be sent. It stays if that clock may be what is wrong. */
static void report_discard(struct courier *courier, bool is_denied) {
    struct spool *spool = &courier->spool;
    struct slice lines;
    if (spool_hold(spool, 0) != STATUS_OK) return;
    bool has_lines = spool_next(spool, &lines) == STATUS_OK;
    if (has_lines && (is_denied || !sighting_may_be_younger(lines, machine_clock_read(), courier->address.for_s))) {
        (void)fprintf(stderr, "credimus report: all in the spool %s is too old, and is dropped\n", spool->stem);
        while (spool_drop(spool) == STATUS_OK && spool_next(spool, &lines) == STATUS_OK) continue;
    }
    spool_release(spool);
}

/* So the spool of a member or a token that is gone for good goes too. */
static void report_flush_one(void *context, const char *label, uint64_t changed_s) {
    struct report_flush *flush = context;
    struct courier courier = {
        .invocation = flush->invocation, .tally = &flush->tally, .is_patient = true, .has_spool = true};
    if (json_object_get(flush->visited, label) != NULL) return;
    (void)json_object_set_new(flush->visited, label, json_true());
    json_t *texts = courier_read_label(label, &courier.address);
    courier.spool = spool_of(flush->directory, label);
    if (texts == NULL) {
        (void)fprintf(stderr, "credimus report: the spool %s does not say where it goes; remove it\n",
                      courier.spool.stem);
    } else {
        bool is_empty = spool_is_empty(&courier.spool), was_denied = flush->tally.is_denied;
        flush->tally.is_denied = false;
        if (!is_empty) courier_carry(&courier, slice_of(NULL, 0));
        if (is_empty || changed_s + courier.address.for_s < command_wall_us() / 1000000)
            report_discard(&courier, flush->tally.is_denied);
        flush->tally.is_denied |= was_denied;
    }
    flush->is_waiting |= !spool_is_empty(&courier.spool);
    courier_close(&courier);
    json_decref(texts);
}

static int report_flush(const struct invocation *invocation) {
    struct report_flush flush = {.invocation = invocation};
    struct config_detail detail;
    enum status status = courier_prepare_spool(option_text(invocation, OPTION_SPOOL, NULL), flush.directory, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    flush.visited = json_object();
    unsigned strange = spool_each(flush.directory, report_flush_one, &flush);
    json_decref(flush.visited);
    if (strange > 0)
        (void)fprintf(stderr, "credimus report: files in %s that are damaged, or of a newer release: %u\n",
                      flush.directory, strange);
    flush.tally.is_waiting = flush.is_waiting || strange > 0;
    report_print(invocation, &flush.tally);
    return flush.tally.is_waiting ? COMMAND_REFUSED : COMMAND_DONE;
}

/* --take-back */

static int report_take_back(const struct invocation *invocation) {
    const char *name = option_text(invocation, OPTION_TAKE_BACK, "");
    char escaped[3 * TOKEN_NAME_BYTES_MAX + 1], path[sizeof escaped + 32];
    struct client *client = NULL;
    struct reply reply = {0};
    if (*name < 'a' || strlen(name) > TOKEN_NAME_BYTES_MAX)
        return command_misuse(invocation, "--take-back takes a token's name, as `credimus token list` shows it");
    path_escape(name, escaped);
    (void)snprintf(path, sizeof path, "/v1/hosts/%s/retract", escaped);
    int code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code == COMMAND_DONE) code = client_demand(client, path, slice_of("", 0), "text/plain", &reply);
    if (code == COMMAND_DONE && invocation->json) reply_print(reply.json);
    if (code == COMMAND_DONE && !invocation->json)
        (void)printf("%lld taken back; what other hosts of this member have seen too stays reported\n",
                     reply_whole(reply.json, "taken_back"));
    if (code == COMMAND_DONE) taken_back_warn(reply.json);
    reply_free(&reply);
    client_close(client);
    return code;
}

/* Reporting. */

static int report_carry_arguments(struct courier *courier) {
    struct text lines = {0};
    courier_put_arguments(courier->invocation, &lines);
    courier_carry(courier, slice_of(lines.data, lines.bytes));
    text_free(&lines);
    return COMMAND_DONE;
}

/* A ban is worth a try even without a spool. */
static void report_open_spool(struct courier *courier) {
    struct config_detail detail;
    if (!courier_open_spool(courier, option_text(courier->invocation, OPTION_SPOOL, NULL), &detail))
        (void)fprintf(stderr, "credimus report: warning: %s; sightings get only one try\n", detail.text);
}

static int report_send(const struct invocation *invocation, bool is_piped) {
    struct courier_paths paths;
    struct courier_tally tally = {.lost = 0};
    struct courier courier = {.invocation = invocation, .tally = &tally, .is_patient = is_piped};
    courier_set_jail(&courier, option_text(invocation, OPTION_JAIL, ""));
    int code = report_take_terms(invocation, &courier.address);
    if (code == COMMAND_DONE) code = courier_open(&courier, &paths);
    if (code == COMMAND_DONE) report_open_spool(&courier);
    if (code == COMMAND_DONE) code = is_piped ? listener_run(&courier) : report_carry_arguments(&courier);
    courier_close(&courier);
    if (code != COMMAND_DONE) return code;
    report_print(invocation, &tally);
    return report_has_failed(invocation, &tally) ? COMMAND_REFUSED : COMMAND_DONE;
}

static int report_run(const struct invocation *invocation) {
    bool flushes = option_given(invocation, OPTION_FLUSH), takes_back = option_given(invocation, OPTION_TAKE_BACK);
    bool is_piped = false;
    struct guide guide = {0};
    struct report_from from;
    for (uint32_t i = 0; i < invocation->arguments_count; i++) is_piped |= strcmp(invocation->arguments[i], "-") == 0;
    int code = report_take_guide(invocation, &guide);
    if (code == COMMAND_DONE) code = from_take(invocation, OPTION_FROM, &guide, is_piped, &from);
    if (code != COMMAND_DONE) return code;
    if (confined_is_child()) return listener_read(invocation, &guide, &from);
    if (flushes + takes_back + (invocation->arguments_count > 1) > 1 || (is_piped && invocation->arguments_count > 2))
        return command_misuse(invocation, "give only one of: subjects, -, --flush and --take-back");
    if (guide_has_columns(&guide) && !is_piped)
        return command_misuse(invocation, "--column and --only need - as the subject");
    if (flushes) return report_flush(invocation);
    if (invocation->arguments_count < (takes_back ? 1 : 2))
        return command_misuse(
            invocation,
            "missing argument: %s; give a member's directory or URL (or set " OPTIONS_MEMBER_VARIABLE
            "), then subjects or -",
            invocation->arguments_count == 0 ? "MEMBER_DIR" : "SUBJECT");
    return takes_back ? report_take_back(invocation) : report_send(invocation, is_piped);
}

const struct command command_report = {
    .name = "report",
    .arguments = "MEMBER_DIR [SUBJECT...]",
    .help = "Report attackers that this host has seen",
    .more =
        "A subject is an address, network, domain, URL or hash. With -, standard input is followed: one subject a line, "
        "a detector's log with --from, or, with --column, a table or one JSON event a line. The member makes one witness of all its hosts, "
        "and each report ends automatically.\n"
        "With --for auto the member counts an address's bans over all its hosts, and starts again 14 days after the last step has ended. "
        "`credimus unban` lifts a ban.\n"
        "While the member is away, bans wait in a spool: " COURIER_SPOOL_OF_ROOT " for root, and otherwise "
        "~/.local/state/credimus/spool. The next report with the same options sends them, and so does --flush.\n"
        "The exit status is 0 if all is reported or spooled, and 1 if a subject or the token is refused. "
        "With --jail, a private address, or one that the owner has allowed or unbanned, is no failure.",
    .options = options,
    .arguments_min = 0,
    .arguments_max = COMMAND_ARGUMENTS_MAX,
    .json = true,
    .remote = true,
    .confines = true,
    .works_on_host = true,
    .run = report_run,
};
