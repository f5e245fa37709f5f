/* credimus status: a member's progress and peers or, with --cluster, all members on this machine. */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "api/awaited.h"
#include "base/check.h"
#include "base/num.h"
#include "cli/client/client.h"
#include "cli/client/local.h"
#include "cli/client/rules.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/operate/causes.h"
#include "cmd/operate/glance.h"
#include "cmd/operate/health.h"
#include "cmd/operate/health_view.h"
#include "cmd/operate/purpose.h"
#include "cmd/operate/trouble.h"
#include "cmd/rounds/case_view.h"
#include "cmd/try/testnet.h"
#include "lists_cli/lookup/inquiry.h"
#include "lists_cli/lookup/traffic_view.h"
#include "lists_cli/lookup/witness_view.h"
#include "sensors_cli/record_view.h"

enum { OPTION_CLUSTER, OPTION_TRUST_CLOCK, OPTION_CHECK, OPTION_NOTIFY, OPTION_VERBOSE };
enum { NAME_BYTES = 128, STATUS_TRAFFIC_ROWS = 12 };

static const struct option_spec options[] = {
    {"cluster", NULL, "show every member whose directory is next to this one", 0},
    {"trust-clock", NULL, "first tell a member whose clock has jumped that the clock is right; needs the role admin",
     0},
    {"check", NULL, "print only whether all is well, and the troubles; exit as a monitoring plugin does", 0},
    {"notify", "PROGRAM", "give that to this program, if it has changed for three runs in a row; a timer does this",
     0},
    {"verbose", NULL, "at a terminal too, print all that a pipe gets", 0},
    {0},
};

static const char status_path[] = "/v1/status";

static size_t links_up(const json_t *status) {
    size_t up = 0;
    json_t *peers = json_object_get(status, "peers");
    for (size_t i = 0; i < json_array_size(peers); i++)
        up += json_is_true(json_object_get(json_array_get(peers, i), "link"));
    return up;
}

/* What this member sees, then what the group has agreed on. */
static void print_partition(const json_t *status) {
    const json_t *unreachable = json_object_get(status, "unreachable");
    long long apart = reply_whole(status, "apart");
    (void)printf("  %s for %lld s", reply_text(status, "level", "?"), reply_whole(status, "level_ms") / 1000);
    for (size_t i = 0; i < json_array_size(unreachable); i++) {
        char text[NAME_BYTES];
        const char *name = reply_text(json_array_get(unreachable, i), "name", "?");
        (void)printf("%s%s", i > 0 ? ", " : ", does not hear ", screen_cleaned(name, text, sizeof text));
    }
    (void)printf("\n");
    if (apart > 0) (void)printf("  %lld %s a partition\n", apart, apart == 1 ? "member reports" : "members report");
    if (strcmp(reply_text(status, "threshold", ""), reply_text(status, "base_threshold", "")) != 0)
        (void)printf("  the threshold is raised from %s: verdicts are provisional until enough members have signed\n",
                     reply_text(status, "base_threshold", "?"));
    if (json_is_integer(json_object_get(status, "outage_in_ms")))
        (void)printf("  it falls back in about %lld s, unless others go missing (raise-for %llds)\n",
                     (reply_whole(status, "outage_in_ms") + 999) / 1000, reply_whole(status, "raise_for"));
    else if (apart > 0 && json_is_string(json_object_get(status, "raise_for")))
        (void)printf("  a raised threshold lasts until the members return or are removed (raise-for ever)\n");
    if (json_is_true(json_object_get(status, "outage")))
        (void)printf(
            "  outage: the same members have stayed away, so the threshold has fallen back (raise-for %llds)\n",
            reply_whole(status, "raise_for"));
    if (json_is_true(json_object_get(status, "enhanced"))) (void)printf("  enhanced monitoring\n");
}

static void status_print_room(const json_t *room) {
    char name[NAME_BYTES];
    const json_t *members = json_object_get(room, "members"), *most = json_array_get(members, 0);
    if (most == NULL || reply_whole(room, "common") <= 0) return;
    for (size_t i = 1; i < json_array_size(members); i++)
        if (reply_whole(json_array_get(members, i), "held") > reply_whole(most, "held"))
            most = json_array_get(members, i);
    (void)printf("  state %.0f %% full: %.1f of %.1f MiB for what the members have sent",
                 100.0 * (double)reply_whole(room, "used") / (double)reply_whole(room, "common"),
                 (double)reply_whole(room, "used") / (1 << 20), (double)reply_whole(room, "common") / (1 << 20));
    if (reply_whole(most, "held") > 0)
        (void)printf(", and %s holds the most", screen_cleaned(reply_text(most, "name", "?"), name, sizeof name));
    (void)putchar('\n');
}

static void status_print_list(const json_t *list, bool is_alone) {
    (void)printf("list %s: %lld listed, %lld disputed, of %lld reported", screen_name(reply_text(list, "topic", "?")),
                 reply_whole(list, "listed"), reply_whole(list, "disputed"), reply_whole(list, "subjects"));
    if (!is_alone && json_object_get(list, "witnesses_wanted") != NULL) {
        (void)fputs("\n  ", stdout);
        witness_view_print_promise(list);
    }
    (void)putchar('\n');
}

static bool status_is_list(const json_t *topic) { return strcmp(reply_text(topic, "kind", "list"), "list") == 0; }

/* What the hosts block comes first, since that is what the owner lives with. */
static void status_print_lists(const struct ban_inquiry *inquiry, const json_t *status, const json_t *topics) {
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(topics); i++) {
        const json_t *list = json_array_get(topics, i);
        const json_t *survey = json_object_get(json_object_get(status, "blocking"), reply_text(list, "topic", ""));
        if (!status_is_list(list) || purpose_is_idle_list(status, list)) continue;
        if (survey != NULL) inquiry_print_survey(inquiry, survey);
        status_print_list(list, reply_whole(status, "heads") == 1);
        count++;
    }
    if (count > 0) (void)putchar('\n');
}

/* Juries, series and questions. */
static void status_print_uses(struct client *client, const json_t *status, const json_t *topics) {
    const json_t *juries = json_object_get(status, "juries");
    size_t count = json_array_size(juries);
    for (size_t i = 0; i < json_array_size(juries); i++) case_view_print_jury(json_array_get(juries, i));
    for (size_t i = 0; i < json_array_size(topics); i++) {
        const json_t *topic = json_array_get(topics, i);
        bool is_jury = strcmp(reply_text(topic, "kind", ""), "jury") == 0;
        json_t *record = record_view_peek(client, topic);
        if (record != NULL) record_view_print_head(record);
        count += record != NULL;
        json_decref(record);
        if (status_is_list(topic) || record_view_is(topic) || (is_jury && json_array_size(juries) > 0)) continue;
        (void)printf("%s %s: %lld open or recent %s\n", is_jury ? "jury" : "series",
                     screen_name(reply_text(topic, "topic", "?")), reply_whole(topic, "subjects"),
                     is_jury ? "cases" : "rounds");
        count++;
    }
    if (reply_whole(status, "questions") > 0)
        (void)printf("questions: %lld open or recent\n", reply_whole(status, "questions"));
    if (count > 0 || reply_whole(status, "questions") > 0) (void)putchar('\n');
}

static bool status_uses_lists(const json_t *status, const json_t *topics) {
    for (size_t i = 0; i < json_array_size(topics); i++)
        if (status_is_list(json_array_get(topics, i)) && reply_whole(json_array_get(topics, i), "subjects") > 0)
            return true;
    return json_object_size(json_object_get(status, "blocking")) > 0;
}

/* A group that only keeps lists has nothing to say here. */
static void status_print_work(const json_t *status) {
    long long questions = reply_whole(status, "questions"), provisional = reply_whole(status, "provisional"),
              waiting = reply_whole(status, "outstanding_batches");
    if (questions > 0 || provisional > 0 || waiting > 0)
        (void)printf(
            "  %lld question%s, %lld verdict%s not yet signed, %lld own batch%s of reports not yet in the log\n",
            questions, questions == 1 ? "" : "s", provisional, provisional == 1 ? "" : "s", waiting,
            waiting == 1 ? "" : "es");
}

static const char *status_version(const json_t *member, char ret_text[NAME_BYTES]) {
    return screen_cleaned(reply_text(member, "version", "?"), ret_text, NAME_BYTES);
}

static void status_print_member(const struct client *client, const json_t *status) {
    char name[NAME_BYTES];
    bool is_member = json_is_true(json_object_get(status, "is_member"));
    if (is_member && reply_whole(status, "heads") == 1)
        (void)printf("%s, the only member, API %s\n",
                     screen_cleaned(reply_text(status, "name", "?"), name, sizeof name), client_base(client));
    else
        (void)printf(
            "%s, in a group of %lld members, API %s\n  place %lld (its number, among %lld places for members)\n",
            is_member ? screen_cleaned(reply_text(status, "name", "?"), name, sizeof name) : "this server",
            reply_whole(status, "heads"), client_base(client), reply_whole(status, "member"),
            reply_whole(status, "places"));
    if (!is_member)
        (void)printf(
            "  NOT A MEMBER in this epoch: its key is not in the roster, so it follows the log but signs nothing\n");
    char sentence[160];
    const char *small = reply_text(status, "small_group", NULL);
    if (small != NULL) (void)printf("  %s\n", screen_cleaned(small, sentence, sizeof sentence));
    (void)printf("  version %s, rules %lld (the version of the group's protocol)\n", status_version(status, name),
                 reply_whole(status, "rules"));
    (void)printf("  chain %s (the group's id)\n", reply_text(status, "chain", "?"));
    (void)printf("  epoch %lld (changes of members, keys or settings), view %lld (attempts to agree on a block)\n",
                 reply_whole(status, "epoch"), reply_whole(status, "view"));
    (void)printf("  height %lld (blocks in the log), certified %lld (signed by %s of the members)\n",
                 reply_whole(status, "height"), reply_whole(status, "final_height"),
                 reply_text(status, "threshold", "?"));
    (void)printf("  root  %s (the log's hash)\n", reply_text(status, "root", "?"));
    print_partition(status);
    status_print_work(status);
    status_print_room(json_object_get(status, "room"));
}

/* Vacant places have none. */
static const json_t *find_lane(const json_t *lanes, long long member) {
    for (size_t i = 0; i < json_array_size(lanes); i++)
        if (reply_whole(json_array_get(lanes, i), "member") == member) return json_array_get(lanes, i);
    return NULL;
}

/* Batches since the lane last restarted, which it does at a multiple of 2^32 (docs/trust/protocol.md 8). */
static long long batches_of(const json_t *lane, const char *name) { return reply_whole(lane, name) & UINT32_MAX; }

/* Explains missing connections. */
static void print_troubles(const struct client *client, const json_t *status) {
    const json_t *peers = json_object_get(status, "peers");
    for (size_t i = 0; i < json_array_size(peers); i++) {
        char text[TROUBLE_TEXT_BYTES], name[NAME_BYTES];
        const json_t *peer = json_array_get(peers, i);
        const char *word = reply_text(peer, "trouble", NULL);
        long long place = reply_whole(peer, "member");
        if (word == NULL || place < 0 || place >= MEMBERS_MAX) continue;
        trouble_put(word, reply_text(peer, "trouble_at", client_config(client)->peers[place]), text);
        (void)printf("  %s: %s\n", screen_cleaned(reply_text(peer, "name", "?"), name, sizeof name), text);
    }
}

static void print_peers(const json_t *status) {
    json_t *peers = json_object_get(status, "peers");
    json_t *lanes = json_object_get(status, "lanes");
    (void)printf("  %-20s %-6s %9s %8s %10s  %-8s %s\n", "PEER", "LINK", "HEARD", "HEIGHT", "CERTIFIED", "VERSION",
                 "ITS BATCHES OF REPORTS");
    for (size_t i = 0; i < json_array_size(peers); i++) {
        const json_t *peer = json_array_get(peers, i);
        const json_t *lane = find_lane(lanes, reply_whole(peer, "member"));
        const json_t *heard = json_object_get(peer, "heard_ms_ago");
        char name[NAME_BYTES];
        (void)printf("  ");
        screen_print_cell(stdout, screen_cleaned(reply_text(peer, "name", "?"), name, sizeof name), 20);
        (void)printf(" %-6s ", json_is_true(json_object_get(peer, "link")) ? "up" : "down");
        if (json_is_integer(heard)) {
            (void)printf("%6lld ms", (long long)json_integer_value(heard));
        } else {
            (void)printf("%9s", "never");
        }
        (void)printf(" %8lld %10lld  %-8s %lld of %lld are in the log%s\n", reply_whole(peer, "height"),
                     reply_whole(peer, "final_height"), status_version(peer, name), batches_of(lane, "committed_seq"),
                     batches_of(lane, "seq"), json_is_true(json_object_get(lane, "forked")) ? ", forked" : "");
    }
}

static void status_print_awaited(const json_t *status) {
    const json_t *all = json_object_get(status, "awaiting_vote");
    char text[AWAITED_TEXT_BYTES];
    if (json_array_size(all) > 0) (void)printf("  PROPOSALS THAT WAIT FOR THIS MEMBER'S VOTE\n");
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i), *proposers = json_object_get(one, "proposers");
        (void)printf("    %s: ", screen_cleaned(reply_text(one, "what", "?"), text, sizeof text));
        (void)printf("%zu of %lld votes, from", json_array_size(proposers), reply_whole(one, "needed"));
        for (size_t p = 0; p < json_array_size(proposers); p++)
            (void)printf("%s %s", p > 0 ? "," : "",
                         screen_cleaned(reply_text(json_array_get(proposers, p), "name", "?"), text, sizeof text));
        (void)printf("\n    -> To agree: %s\n", screen_cleaned(reply_text(one, "command", "?"), text, sizeof text));
    }
}

/* Adds these fields of another answer. */
static void status_add_answer(struct client *client, const char *path, const char *const fields[], json_t *status) {
    json_t *answer = client_peek(client, path);
    for (; *fields != NULL && answer != NULL; fields++)
        (void)json_object_set(status, *fields, json_object_get(answer, *fields));
    json_decref(answer);
}

static void status_add_survey(struct ban_inquiry *inquiry, const char *topic, json_t *status) {
    json_t *survey = inquiry_survey(inquiry, topic);
    if (json_is_true(json_object_get(survey, "has_hosts"))) {
        if (!json_is_object(json_object_get(status, "blocking")))
            (void)json_object_set_new(status, "blocking", json_object());
        (void)json_object_set(json_object_get(status, "blocking"), topic, survey);
    }
    json_decref(survey);
}

static void print_one(const struct ban_inquiry *inquiry, json_t *status, const json_t *topics) {
    const struct causes_witness witness = {reply_text(status, "name", "?"), status};
    bool lists_lead = status_uses_lists(status, topics);
    purpose_print_uses(status, topics);
    purpose_print_faults(status);
    (void)putchar('\n');
    case_view_add_last_checks(inquiry->client, json_object_get(status, "juries"));
    if (lists_lead) status_print_lists(inquiry, status, topics);
    status_print_uses(inquiry->client, status, topics);
    if (!lists_lead) status_print_lists(inquiry, status, topics);
    if (inquiry->host != NULL) {
        inquiry_print_host(json_object_get(status, "this_host"));
        (void)putchar('\n');
    }
    inquiry_print_gap(stdout, inquiry);
    traffic_view_print_hosts(status, STATUS_TRAFFIC_ROWS);
    (void)traffic_view_print_sources(status, STATUS_TRAFFIC_ROWS);
    traffic_view_print_followers(status, STATUS_TRAFFIC_ROWS);
    (void)puts("The rest is about this member, and matters when you look for a fault.");
    status_print_member(inquiry->client, status);
    status_print_awaited(status);
    if (json_array_size(json_object_get(status, "peers")) > 0) {
        (void)printf("\n");
        print_peers(status);
    }
    print_troubles(inquiry->client, status);
    causes_print_misbehaviour(stdout, &witness, 1);
}

/* Replaces the list, which may be NULL. Returns as client_open does. */
static int status_find_troubles(const struct invocation *invocation, json_t **troubles) {
    struct health_facts facts;
    int code = health_look(invocation, &facts);
    if (code != COMMAND_DONE) return code;
    json_decref(*troubles);
    *troubles = health_judge(&facts);
    health_facts_free(&facts);
    return COMMAND_DONE;
}

/* Prints the JSON, or the verdict and perhaps a glance. Returns whether the details are still to come. */
static bool status_print_head(const struct ban_inquiry *inquiry, json_t *status, json_t *troubles) {
    const struct invocation *invocation = inquiry->invocation;
    (void)json_object_set_new(status, "health", health_json(troubles));
    if (invocation->json) {
        reply_print(status);
        return false;
    }
    bool is_brief =
        isatty(STDOUT_FILENO) == 1 && !option_given(invocation, OPTION_VERBOSE) && glance_suffices(inquiry, status);
    health_print(stdout, troubles,
                 !is_brief || health_has(troubles, "newcomer_awaited") || health_has(troubles, "key_awaited") ||
                     health_has(troubles, "ports"));
    (void)putchar('\n');
    if (is_brief) glance_print(inquiry, status);
    return !is_brief;
}

/* Older rules have no topics. A member that was silent a moment ago is judged again. */
static int status_show_member(struct ban_inquiry *inquiry, json_t **troubles) {
    struct client *client = inquiry->client;
    struct reply reply;
    int code = client_get(client, status_path, &reply);
    if (code != COMMAND_DONE) return code;
    json_t *lists = json_object();
    (void)json_object_del(reply.json, "this_host"); /* only this machine speaks of itself */
    status_add_answer(client, "/v1/sources", (const char *[]){"sources", "other_reports", NULL}, reply.json);
    status_add_answer(client, "/v1/followers", (const char *[]){"followers", NULL}, reply.json);
    status_add_answer(client, "/v1/hosts", (const char *[]){"hosts", NULL}, reply.json);
    if (health_has(*troubles, HEALTH_MEMBER)) (void)status_find_troubles(inquiry->invocation, troubles);
    status_add_answer(client, "/v1/topics", (const char *[]){"topics", NULL}, lists);
    const json_t *topics = json_object_get(lists, "topics");
    for (size_t i = 0; i < json_array_size(topics); i++)
        if (status_is_list(json_array_get(topics, i)))
            status_add_survey(inquiry, reply_text(json_array_get(topics, i), "topic", ""), reply.json);
    if (inquiry->host != NULL) (void)json_object_set_new(reply.json, "this_host", this_host_describe(inquiry->host));
    if (status_print_head(inquiry, reply.json, *troubles)) print_one(inquiry, reply.json, topics);
    json_decref(lists);
    reply_free(&reply);
    return COMMAND_DONE;
}

/* All that a host can know. As everywhere, a member that does not answer is a failure. */
static int status_show_host(struct ban_inquiry *inquiry, json_t *troubles) {
    static const char *const states[] = {"answers", "refuses", "away"};
    json_t *status = json_pack("{s:o, s:s}", "url", command_json_text(client_base(inquiry->client)), "member_state",
                               states[inquiry->member]);
    CHECK(status != NULL);
    status_add_survey(inquiry, inquiry->topic, status);
    if (inquiry->host != NULL) MUST(json_object_set_new(status, "this_host", this_host_describe(inquiry->host)));
    const json_t *survey = json_object_get(json_object_get(status, "blocking"), inquiry->topic);
    if (status_print_head(inquiry, status, troubles)) {
        if (survey != NULL) inquiry_print_survey(inquiry, survey);
        if (inquiry->host != NULL) inquiry_print_host(json_object_get(status, "this_host"));
        if (inquiry->member == INQUIRY_ANSWERS) (void)printf("the member %s answers\n", client_base(inquiry->client));
        inquiry_print_gap(stdout, inquiry);
    }
    json_decref(status);
    return inquiry->member == INQUIRY_ANSWERS ? COMMAND_DONE : COMMAND_REFUSED;
}

static int status_show_one(const struct invocation *invocation) {
    struct ban_inquiry inquiry;
    json_t *troubles = NULL;
    int code = status_find_troubles(invocation, &troubles);
    if (code != COMMAND_DONE) return code;
    /* Without its member only a host has a status, and scripts take any output for one. */
    bool is_told = invocation->json || (health_has(troubles, HEALTH_MEMBER) && !inquiry_is_of_this_host(invocation));
    if (is_told && !invocation->json) health_print(stderr, troubles, true);
    code = inquiry_open(invocation, TOPIC_THREATS, &inquiry);
    if (code == COMMAND_DONE) {
        is_told |= inquiry.is_limited;
        code = inquiry.is_limited ? status_show_host(&inquiry, troubles) : status_show_member(&inquiry, &troubles);
    }
    if (code != COMMAND_DONE && !is_told) health_print(stdout, troubles, true);
    inquiry_close(&inquiry);
    json_decref(troubles);
    return code;
}

static int status_refuse_lack(const struct invocation *invocation) {
    char error[OPTIONS_ERROR_BYTES];
    options_name_missing(invocation->command, 0, error);
    (void)snprintf(error + strlen(error), sizeof error - strlen(error),
                   ". Nothing is set up here; begin with `credimus setup member ADDRESS`");
    local_name_lack(error);
    return command_misuse(invocation, "%s", error);
}

/* A member that can't be found or read is as dead as one that is stopped, and the timer must tell of it. */
static int status_check(const struct invocation *invocation) {
    static const struct health_kind dead = {HEALTH_MEMBER, HEALTH_CRITICAL, "THE MEMBER CAN'T BE ASKED",
                                            "Run credimus status."};
    static const struct health_kind unnamed = {
        "unnamed", HEALTH_WARNING, "NO MEMBER IS CHECKED",
        "Run `systemctl edit credimus-check`, and below [Service] add Environment=CREDIMUS_MEMBER=DIR."};
    const char *program = option_text(invocation, OPTION_NOTIFY, NULL);
    json_t *troubles = NULL;
    int code = option_given(invocation, OPTION_CLUSTER)
                   ? command_misuse(invocation, "--cluster has no verdict; check each member by itself")
               : invocation->arguments_count > 0 ? status_find_troubles(invocation, &troubles)
                                                 : status_refuse_lack(invocation);
    if (code != COMMAND_DONE && program == NULL) {
        if (!invocation->json) (void)printf("UNKNOWN: %s\n", command_last_error());
        return HEALTH_UNKNOWN;
    }
    if (option_given(invocation, OPTION_CLUSTER)) return code;
    if (code != COMMAND_DONE) {
        troubles = json_array();
        health_add(troubles, invocation->arguments_count == 0 && local_machine()->members > 1 ? unnamed : dead, "%s",
                   command_last_error());
    }
    code = program != NULL ? notifier_run(invocation, program, troubles) : (int)health_verdict(troubles);
    if (program == NULL && invocation->json) command_print_json(health_json(troubles), 0);
    if (program == NULL && !invocation->json) health_print(stdout, troubles, false);
    json_decref(troubles);
    return code;
}

/* --- The whole group --- */

/* Long enough for a busy member, and short enough to wait for one that hangs. */
enum { PATIENCE_S = 10 };

struct status_row {
    char name[NAME_BYTES];
    char api[CONFIG_ADDRESS_BYTES];
    uint32_t member;
    struct reply reply;
    struct config_detail problem; /* when it does not answer */
};

struct cluster {
    struct status_row *rows; /* as many as there are places */
    uint32_t count;
    struct causes_witness *witnesses; /* those who answer */
    uint32_t reached;
};

/* A bad directory or a silent member is reported in its row, and doesn't end the table. */
static void ask_member(const struct invocation *invocation, const char *directory, struct cluster *cluster,
                       struct status_row *row) {
    struct client *client = NULL;
    enum status status = client_open_quietly(invocation, directory, &client, &row->problem);
    if (status == STATUS_OK) {
        (void)snprintf(row->api, sizeof row->api, "%s", client_config(client)->api);
        client_set_timeout(client, PATIENCE_S);
        status = client_call(client, status_path, slice_of(NULL, 0), NULL, &row->reply, &row->problem);
    }
    if (status == STATUS_OK && (row->reply.status != 200 || row->reply.json == NULL)) {
        config_detail_set(&row->problem, "%s", reply_detail(&row->reply));
        status = STATUS_UNAVAILABLE;
    }
    if (status == STATUS_OK) {
        cluster->witnesses[cluster->reached++] = (struct causes_witness){row->name, row->reply.json};
    } else {
        screen_clean(row->problem.text);
        reply_free(&row->reply);
    }
    client_close(client);
}

static void print_rows(const struct cluster *cluster) {
    (void)printf("%-16s %-21s %8s %8s %8s  %-16s  %s  %-10s %-8s %s\n", "MEMBER", "API", "VIEW", "HEIGHT", "FINAL",
                 "ROOT", "LINKS ", "LEVEL", "VERSION", "MISBEHAVED");
    for (uint32_t i = 0; i < cluster->count; i++) {
        const struct status_row *row = &cluster->rows[i];
        const json_t *status = row->reply.json;
        char version[NAME_BYTES];
        (void)printf("%-16.16s ", row->name);
        if (status == NULL) {
            (void)printf("%s\n", row->problem.text);
            continue;
        }
        (void)printf("%-21s %8lld %8lld %8lld  %-16.16s  %zu of %zu  %-10s %-8s %lld\n", row->api,
                     reply_whole(status, "view"), reply_whole(status, "height"), reply_whole(status, "final_height"),
                     reply_text(status, "root", "?"), links_up(status),
                     json_array_size(json_object_get(status, "peers")), reply_text(status, "level", "?"),
                     status_version(status, version),
                     causes_proofs_against(cluster->witnesses, cluster->reached, row->member));
    }
}

/* Each member reports the rules that it supports. */
static void print_rules(const struct cluster *cluster) {
    json_t *members = json_array();
    const json_t *newest = NULL;
    for (uint32_t i = 0; i < cluster->count; i++) {
        const json_t *status = cluster->rows[i].reply.json;
        if (status == NULL) continue;
        if (newest == NULL || reply_whole(status, "epoch") > reply_whole(newest, "epoch")) newest = status;
        json_t *known = json_pack("{s:s, s:I}", "name", cluster->rows[i].name, "rules_known",
                                  (json_int_t)reply_whole(status, "rules_known"));
        CHECK(known != NULL);
        MUST(json_array_append_new(members, known));
    }
    if (newest != NULL) rules_print(newest, members);
    json_decref(members);
}

static void status_print_json(const struct cluster *cluster) {
    json_t *rows = json_array();
    for (uint32_t i = 0; i < cluster->count; i++) {
        const struct status_row *row = &cluster->rows[i];
        json_t *json = row->reply.json != NULL ? json_incref(row->reply.json)
                                               : json_pack("{s:s, s:s, s:s}", "name", row->name, "error",
                                                           "UNAVAILABLE", "detail", row->problem.text);
        MUST(json_array_append_new(rows, json));
    }
    command_print_json(rows, 0);
}

/* The parent of the member's directory. */
static void directory_around(const char *directory, char ret_around[CONFIG_PATH_BYTES]) {
    size_t bytes = strlen(directory);
    while (bytes > 1 && directory[bytes - 1] == '/') bytes--;
    size_t name = bytes;
    while (name > 0 && directory[name - 1] != '/') name--;
    /* "." and ".." can't be stripped, so go up from there. */
    bool is_dots = bytes > 0 && directory[bytes - 1] == '.' && bytes - name <= 2;
    if (is_dots || bytes + 4 > CONFIG_PATH_BYTES) {
        (void)snprintf(ret_around, CONFIG_PATH_BYTES, "%.*s/..", (int)num_min_size(bytes, CONFIG_PATH_BYTES - 4),
                       directory);
    } else {
        while (name > 1 && directory[name - 1] == '/') name--;
        (void)snprintf(ret_around, CONFIG_PATH_BYTES, "%.*s", name > 0 ? (int)name : 1, name > 0 ? directory : ".");
    }
}

/* The directories of this machine's members, by place; empty for remote ones. */
struct neighbours {
    char directories[MEMBERS_MAX][CONFIG_PATH_BYTES];
};

static void take_neighbour(const struct node_config *config, const char *directory, struct neighbours *neighbours) {
    struct config_detail detail;
    struct node_config *other = calloc(1, sizeof *other);
    CHECK(other != NULL);
    if (node_config_load_public(directory, other, &detail) == STATUS_OK &&
        hash_equal(&other->chain, &config->chain) && neighbours->directories[other->member][0] == '\0')
        (void)snprintf(neighbours->directories[other->member], CONFIG_PATH_BYTES, "%s", directory);
    free(other);
}

/* Any sibling directory configured for the same group is a member. There may be copies, so the usual names come
 * first. */
static void find_neighbours(const struct node_config *config, struct neighbours *neighbours) {
    char around[CONFIG_PATH_BYTES], path[CONFIG_PATH_BYTES], file[CONFIG_PATH_BYTES];
    take_neighbour(config, config->directory, neighbours);
    directory_around(config->directory, around);
    for (uint32_t i = 0; i < node_config_places(config); i++)
        if (testnet_member_directory(around, i, path, sizeof path) == STATUS_OK && access(path, F_OK) == 0)
            take_neighbour(config, path, neighbours);
    DIR *directory = opendir(around);
    for (struct dirent *entry; directory != NULL && (entry = readdir(directory)) != NULL;) {
        bool is_path = entry->d_name[0] != '.' &&
                       config_path(around, entry->d_name, path, sizeof path) == STATUS_OK &&
                       config_path(path, CONFIG_FILE, file, sizeof file) == STATUS_OK;
        if (is_path && access(file, F_OK) == 0) take_neighbour(config, path, neighbours);
    }
    if (directory != NULL) (void)closedir(directory);
}

static void status_ask_all(const struct invocation *invocation, const struct node_config *config,
                           struct cluster *cluster) {
    struct neighbours *neighbours = calloc(1, sizeof *neighbours);
    CHECK(neighbours != NULL);
    find_neighbours(config, neighbours);
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        const char *directory = neighbours->directories[i];
        bool is_here = directory[0] != '\0';
        /* Members added later have no name in the genesis. */
        bool is_later = !genesis_has(&config->genesis, i);
        if (is_later && !is_here) continue;
        struct status_row *row = &cluster->rows[cluster->count++];
        row->member = i;
        (void)snprintf(row->name, sizeof row->name, "m%u", i);
        if (!is_later) (void)screen_cleaned(config->genesis.member_names[i], row->name, sizeof row->name);
        if (is_here)
            ask_member(invocation, directory, cluster, row);
        else
            config_detail_set(&row->problem, "has no directory next to this one: is it on another host?");
    }
    free(neighbours);
}

static int show_cluster(const struct invocation *invocation, const struct node_config *config) {
    struct cluster cluster = {.rows = calloc(MEMBERS_MAX, sizeof *cluster.rows),
                              .witnesses = calloc(MEMBERS_MAX, sizeof *cluster.witnesses)};
    CHECK(cluster.rows != NULL && cluster.witnesses != NULL);
    status_ask_all(invocation, config, &cluster);
    if (invocation->json) {
        status_print_json(&cluster);
    } else {
        print_rows(&cluster);
        print_rules(&cluster);
        causes_print(stdout, cluster.witnesses, cluster.reached);
        causes_print_misbehaviour(stdout, cluster.witnesses, cluster.reached);
    }
    for (uint32_t i = 0; i < cluster.count; i++) reply_free(&cluster.rows[i].reply);
    free(cluster.witnesses);
    free(cluster.rows);
    return cluster.reached == cluster.count ? COMMAND_DONE : COMMAND_REFUSED;
}

static int status_trust_clock(const struct invocation *invocation) {
    struct client *client = NULL;
    struct reply reply = {0};
    int code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code == COMMAND_DONE)
        code = client_demand(client, "/v1/clock", slice_of_text("{}"), "application/json", &reply);
    reply_free(&reply);
    client_close(client);
    return code;
}

static int status_run(const struct invocation *invocation) {
    bool checks = option_given(invocation, OPTION_CHECK) || option_given(invocation, OPTION_NOTIFY);
    if (invocation->arguments_count == 0) return checks ? status_check(invocation) : status_refuse_lack(invocation);
    int code = option_given(invocation, OPTION_TRUST_CLOCK) ? status_trust_clock(invocation) : COMMAND_DONE;
    if (code != COMMAND_DONE) return code;
    if (checks) return status_check(invocation);
    if (!option_given(invocation, OPTION_CLUSTER)) return status_show_one(invocation);
    if (options_is_url(invocation->arguments[0]))
        return command_misuse(
            invocation, "--cluster needs a member's directory, not a URL: it looks for the other members next to it");
    struct config_detail detail;
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    enum status status = node_config_load_public(invocation->arguments[0], config, &detail);
    code = status == STATUS_OK ? show_cluster(invocation, config)
                               : command_refuse(invocation, status_name(status), "%s", detail.text);
    free(config);
    return code;
}

const struct command command_status = {
    .name = "status",
    .arguments = "MEMBER_DIR",
    .help = "Say whether all is well, and what the group and its hosts do",
    .more = "On a host it shows what the member's hosts block, the newest bans, and how this host's follower stands. "
            "If the member does not answer, it shows the last of these, and exits with status 1.\n"
            "--cluster prints one row per member, and exits with status 1 if any of them does not answer.",
    .exit_statuses = "0 the member answers; with --check, all is well\n"
                     "1 it does not; with --check, a warning\n"
                     "2 usage error; with --check, a critical trouble\n"
                     "3 with --check, it can't be told",
    .options = options,
    .arguments_min = 0,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .works_on_host = true,
    .run = status_run,
};
