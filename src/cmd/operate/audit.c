/* credimus audit: prints who wrote, who read and who was refused. */
#include <stdio.h>
#include <string.h>

#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "client/connection.h"
#include "cmd/operate/audit_reader.h"

enum { OPTION_EVENT, OPTION_NAME, OPTION_SINCE, OPTION_BATCH };

static const struct option_spec audit_options[] = {
    {"event", "write|read|refusal", "only lines of this kind", 0},
    {"name", "NAME", "only those of this token", 0},
    {"since", "TIME", "only those from this time on, or from this long ago, like 2h", 0},
    {"batch", "SEQ", "only the writes that went into this batch of the member's lane", 0},
    {0},
};

struct audit_query {
    const char *name; /* NULL: any */
    uint64_t since_us;
    uint64_t seq; /* 0: any */
    bool is_json;
    uint64_t printed;
};

static void audit_print_field(const json_t *line, const char *name, const char *before, int columns) {
    char text[AUDIT_TEXT_BYTES];
    (void)printf("%s%-*s", before, columns, screen_cleaned(reply_text(line, name, "-"), text, sizeof text));
}

static void audit_print_outcome(const json_t *line) {
    long long items = reply_whole(line, "items"), first = reply_whole(line, "first_seq"),
              last = reply_whole(line, "seq");
    if (reply_whole(line, "requests") > 0) (void)printf(", %lld requests", reply_whole(line, "requests"));
    if (reply_whole(line, "status") > 0) (void)printf(": %lld", reply_whole(line, "status"));
    if (json_object_get(line, "reason") != NULL) audit_print_field(line, "reason", ", ", 0);
    if (items > 0) (void)printf(", %lld item%s", items, items == 1 ? "" : "s");
    if (items > 0 && first > 0) (void)printf(" in batch %lld", first); /* sightings get theirs later */
    if (items > 0 && first > 0 && last != first) (void)printf(" to %lld", last);
    if (items == 0 && json_object_get(line, "items") != NULL) (void)printf(", nothing new");
    if (json_object_get(line, "forwarded_for") != NULL)
        audit_print_field(line, "forwarded_for", ", forwarded for ", 0);
}

static bool audit_is_wanted(const struct audit_query *query, const json_t *line, uint64_t time_us) {
    long long seq = (long long)query->seq;
    if (time_us < query->since_us) return false;
    if (query->name != NULL && strcmp(reply_text(line, "token", ""), query->name) != 0) return false;
    return seq == 0 || (reply_whole(line, "first_seq") <= seq && seq <= reply_whole(line, "seq"));
}

static bool audit_print_line(void *context, json_t *line, uint64_t time_us) {
    struct audit_query *query = context;
    char time[RFC3339_BYTES];
    if (!audit_is_wanted(query, line, time_us)) return true;
    if (query->is_json) {
        command_print_json(json_incref(line), JSON_ENSURE_ASCII);
        return ferror(stdout) == 0;
    }
    if (query->printed++ == 0)
        (void)printf("%-20s  %-7s  %-16s  %-15s  REQUEST\n", "TIME", "EVENT", "TOKEN", "ADDRESS");
    (void)fputs(rfc3339_put(time_us, RFC3339_SECONDS, time), stdout);
    audit_print_field(line, "event", "  ", 7);
    audit_print_field(line, "token", "  ", 16);
    audit_print_field(line, "address", "  ", 15);
    audit_print_field(line, "method", "  ", 0);
    audit_print_field(line, "path", " ", 0);
    audit_print_outcome(line);
    return putchar('\n') != EOF;
}

static int audit_run(const struct invocation *invocation) {
    const char *events[AUDIT_KINDS + 1] = {0}, *event;
    struct audit_query query = {.name = option_text(invocation, OPTION_NAME, NULL), .is_json = invocation->json};
    struct config_detail detail;
    unsigned kinds = 0;
    for (unsigned kind = 0; kind < AUDIT_KINDS; kind++) events[kind] = audit_kinds[kind].event;
    int code = option_word(invocation, OPTION_EVENT, events, NULL, &event);
    if (code == COMMAND_DONE) code = option_time(invocation, OPTION_SINCE, &query.since_us);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_BATCH, 1, INT64_MAX, 0, &query.seq);
    if (code != COMMAND_DONE) return code;
    for (unsigned kind = 0; kind < AUDIT_KINDS; kind++)
        kinds |= event == NULL || event == events[kind] ? 1u << kind : 0;
    enum status status = node_config_is_misplaced(invocation->arguments[0], &detail)
                             ? STATUS_NOT_FOUND
                             : audit_read(invocation->arguments[0], kinds, audit_print_line, &query, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (query.printed == 0 && !query.is_json) (void)printf("the audit log has no such lines\n");
    return COMMAND_DONE;
}

const struct command command_audit = {
    .name = "audit",
    .arguments = "MEMBER_DIR",
    .help = "Show who wrote to a member, who read, and who was refused",
    .more =
        "The log has every write except dry runs, refusals for a token, role, topic or rate, and each token's first read in an hour. "
        "Under load, a line sums up several requests. With --json, each line is one object.",
    .options = audit_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = audit_run,
};
