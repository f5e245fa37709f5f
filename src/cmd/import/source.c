/* credimus source list and source remove: a feed that has died, a mistyped --source or a retired host would go on counting for
 * months. The first command shows them, and the second takes back all that one of them has reported. */
#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/commands.h"
#include "feeds/submit/source.h"
#include "home/tokens.h"
#include "lists_cli/feed/run_note.h"
#include "lists_cli/lookup/traffic_view.h"
#include "lists_cli/report/taken_back.h"
#include "tables_cli/engine.h"
#include "wire/field.h"

static int source_list_run(const struct invocation *invocation) {
    struct client *client = NULL;
    struct reply reply = {0};
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code == COMMAND_DONE) code = client_get(client, "/v1/sources", &reply);
    if (code == COMMAND_DONE && invocation->json) reply_print(reply.json);
    if (code == COMMAND_DONE && !invocation->json && !traffic_view_print_sources(reply.json, SIZE_MAX))
        (void)puts("This member has no sources yet; see `credimus import`, `feed` and `report`.");
    reply_free(&reply);
    client_close(client);
    return code;
}

const struct command command_source_list = {
    .name = "source list",
    .arguments = "MEMBER_DIR",
    .help = "Show each import, feed and host, with its size and last success",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = source_list_run,
};

enum { OPTION_TOPIC, OPTION_HOST };

static const struct option_spec options[] = {
    {"topic", "NAME", "only the import or feed of that name in this list (default: in all lists)", 0},
    {"host", NULL, "the host of that name, if an import or feed has it too", 0},
    {0},
};

/* Imports and feeds. Retracting touches imports.db, which readers of foreign files write, so a confined child does it. */

static int source_remove_work(const struct invocation *invocation) {
    struct run_result result = {0};
    struct engine_run run;
    engine_begin(invocation, &run);
    int code = engine_connect(&run);
    if (code == COMMAND_DONE)
        code = engine_exit(&run, source_retract(&run.importer, option_text(invocation, OPTION_TOPIC, NULL),
                                                invocation->arguments[1], &result.served));
    client_close(run.importer.client);
    run_note_send(&result);
    return code;
}

static bool source_is_meant(const struct invocation *invocation, const json_t *source, const char *kind) {
    const char *topic = option_text(invocation, OPTION_TOPIC, NULL);
    return strcmp(reply_text(source, "name", ""), invocation->arguments[1]) == 0 &&
           strcmp(reply_text(source, "kind", ""), kind) == 0 &&
           (topic == NULL || strcmp(reply_text(source, "topic", ""), topic) == 0);
}

static const json_t *source_find(const struct invocation *invocation, const json_t *sources, const char *kind) {
    for (size_t i = 0; i < json_array_size(sources); i++)
        if (source_is_meant(invocation, json_array_get(sources, i), kind)) return json_array_get(sources, i);
    return NULL;
}

static int source_refuse_unknown(const struct invocation *invocation) {
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                          "this member has no source of that name (see: credimus source list)");
}

/* A source may have reports and be unknown to the member, if its last run was before a restore or an upgrade. */
static int source_remove_imported(struct broker *broker, const json_t *sources) {
    const struct invocation *invocation = broker->job.invocation;
    bool is_known = false;
    int code = broker_run(broker, source_remove_work);
    uint64_t retracted = run_note_receive(broker).served;
    for (size_t i = 0; i < json_array_size(sources) && code == COMMAND_DONE; i++) {
        const json_t *source = json_array_get(sources, i);
        if (!source_is_meant(invocation, source, "import") && !source_is_meant(invocation, source, "feed")) continue;
        code = run_note_remove(broker->client, reply_text(source, "topic", ""), invocation->arguments[1]);
        is_known = true;
    }
    if (code != COMMAND_DONE) return code;
    if (!is_known && retracted == 0) return source_refuse_unknown(invocation);
    if (invocation->json)
        command_print_json(json_pack("{s:I}", "taken_back", (json_int_t)retracted), 0);
    else
        (void)printf("%s is removed: %" PRIu64
                     " taken back. Stop whatever runs it, or its next run brings it back.\n",
                     screen_name(invocation->arguments[1]), retracted);
    return COMMAND_DONE;
}

/* Hosts. The token goes first, so that nothing new arrives. */

static int source_remove_host(const struct invocation *invocation, struct client *client, const json_t *host) {
    const char *name = invocation->arguments[1];
    char escaped[3 * SOURCE_NAME_BYTES_MAX + 1], path[sizeof escaped + 48];
    struct reply reply = {0};
    bool revokes = json_is_true(json_object_get(host, "may_report"));
    if (revokes && client_is_url(invocation->arguments[0]))
        return command_refuse(invocation, status_name(STATUS_NOT_ALLOWED),
                              "the host's token is still valid, and can only be revoked in the member's directory; "
                              "run this there");
    int code = revokes ? command_revoke_token(invocation) : COMMAND_DONE;
    path_escape(name, escaped);
    (void)snprintf(path, sizeof path, "/v1/hosts/%s/retract?forget=true", escaped);
    if (code == COMMAND_DONE) code = client_demand(client, path, slice_of("", 0), "text/plain", &reply);
    long long count = reply_whole(reply.json, "taken_back");
    if (code == COMMAND_DONE && invocation->json)
        command_print_json(json_pack("{s:I, s:b, s:O*}", "taken_back", (json_int_t)count, "revoked", revokes,
                                     "host_unknown", json_object_get(reply.json, "host_unknown")),
                           0);
    if (code == COMMAND_DONE && !invocation->json)
        (void)printf("%s is removed: %lld taken back%s. What other hosts have seen too stays reported.\n",
                     screen_name(name), count, revokes ? ", and its token revoked" : "");
    if (code == COMMAND_DONE) taken_back_warn(reply.json);
    reply_free(&reply);
    return code;
}

static int source_remove_named(struct broker *broker, const json_t *sources) {
    const struct invocation *invocation = broker->job.invocation;
    const json_t *host = source_find(invocation, sources, "host");
    bool is_imported =
        source_find(invocation, sources, "import") != NULL || source_find(invocation, sources, "feed") != NULL;
    if (option_given(invocation, OPTION_HOST) || (host != NULL && !is_imported))
        return host != NULL ? source_remove_host(invocation, broker->client, host)
                            : source_refuse_unknown(invocation);
    if (host != NULL) return command_misuse(invocation, "a host has that name too; add --host, or --topic NAME");
    if (!is_imported && source_find(invocation, sources, "platform") != NULL)
        return command_refuse(invocation, status_name(STATUS_NOT_ALLOWED),
                              "only its own options tell which reports a TAXII or MISP feed has made; "
                              "run its `credimus feed` command with --remove");
    return source_remove_imported(broker, sources);
}

static int source_remove_run(const struct invocation *invocation) {
    struct broker broker;
    struct reply reply = {0};
    if (!field_text_valid(slice_of_text(invocation->arguments[1]), SOURCE_NAME_BYTES_MAX))
        return command_misuse(invocation, "a source's name has 1 to %d bytes", SOURCE_NAME_BYTES_MAX);
    if (option_given(invocation, OPTION_TOPIC) && option_given(invocation, OPTION_HOST))
        return command_misuse(invocation, "give either --topic or --host; a host is removed from all lists");
    broker_begin(invocation, &broker);
    if (confined_is_child()) return broker_run(&broker, source_remove_work);
    int code = options_check_topic(invocation, option_text(invocation, OPTION_TOPIC, TOPIC_THREATS));
    if (code == COMMAND_DONE) code = broker_connect(&broker, true);
    if (code == COMMAND_DONE) code = client_get(broker.client, "/v1/sources", &reply);
    if (code == COMMAND_DONE) code = source_remove_named(&broker, json_object_get(reply.json, "sources"));
    reply_free(&reply);
    broker_end(&broker);
    return code;
}

const struct command command_source_remove = {
    .name = "source remove",
    .arguments = "MEMBER_DIR NAME",
    .help = "Take back all reports of an import, a feed or a host, and forget it",
    .more = "NAME is as in `credimus source list`. A host's token is revoked, if its role is report.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .confines = true,
    .run = source_remove_run,
};
