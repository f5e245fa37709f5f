/* credimus member: lists the members and proposes changes (docs/trust/protocol.md 8). A change takes effect once a quorum
 * has proposed it; this command speaks for one member only. */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/size.h"
#include "cli/client/client.h"
#include "cli/client/evidence.h"
#include "cli/client/rules.h"
#include "cli/client/succession.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/group/member_roles.h"
#include "cmd/group/moving.h"
#include "codec/rfc3339.h"
#include "labels_cli/spot/group/lapse.h"
#include "text/fields.h"

enum { NAME_COLUMNS = 20, TEXT_BYTES = 512 };

static const char proposals_path[] = "/v1/proposals";

static int member_get(struct client *client, const char *path, struct reply *ret_reply) {
    return client_get(client, path, ret_reply);
}

/* --- What is proposed --- */

static void member_print_change(const json_t *proposal) {
    static const struct {
        const char *change;
        const char *word;
        const char *field;
    } words[] = {{"add", "add", "name"},
                 {"remove", "remove", "member"},
                 {"key", "replace-key", "member"},
                 {"threshold", "threshold", "threshold"},
                 {"rules", "rules", NULL},
                 {"budget", "budget", NULL},
                 {"raise_for", "raise-for", "raise_for"}};
    char text[TEXT_BYTES];
    const char *change = reply_text(proposal, "change", "?");
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcmp(change, words[i].change) != 0) continue;
        (void)printf("%s", words[i].word);
        if (words[i].field != NULL && !json_is_integer(json_object_get(proposal, change)))
            (void)printf(" %s", screen_cleaned(reply_text(proposal, words[i].field, "?"), text, sizeof text));
    }
    if (json_is_integer(json_object_get(proposal, change))) (void)printf(" %lld", reply_whole(proposal, change));
    const char *key = reply_text(proposal, "key", NULL);
    if (key != NULL) (void)printf(" %s", screen_cleaned(key, text, sizeof text));
    if (strcmp(change, "add") == 0) (void)printf(" --place %lld", reply_whole(proposal, "place"));
}

static void member_print_names(const json_t *members) {
    char text[TEXT_BYTES];
    for (size_t i = 0; i < json_array_size(members); i++)
        (void)printf("%s%s", i > 0 ? ", " : "",
                     screen_cleaned(reply_text(json_array_get(members, i), "name", "?"), text, sizeof text));
}

/* False if the proposal is no admission. */
static bool member_print_admission(const json_t *proposal) {
    char until[RFC3339_BYTES];
    long long until_us = reply_whole(proposal, "admitted_until_us");
    if (until_us <= 0) return false;
    bool is_newcomer = strcmp(reply_text(proposal, "change", ""), "add") == 0;
    (void)printf("admitted until %s: %s\n", rfc3339_put((uint64_t)until_us, RFC3339_SECONDS, until),
                 is_newcomer ? "the newcomer takes its place once it has started and caught up; "
                               "send it the file of `credimus group save`"
                             : "the key is replaced once its member has loaded it as key.next (SIGHUP)");
    return true;
}

/* Of four members, the one that would leave has no vote on that. */
static long long member_count_votes(const json_t *proposal, long long needed) {
    const long long missing = reply_whole(proposal, "missing");
    return missing > 0 ? needed - missing : (long long)json_array_size(json_object_get(proposal, "proposers"));
}

static void member_print_proposal(const json_t *proposal, long long needed) {
    const json_t *proposers = json_object_get(proposal, "proposers");
    const long long votes = member_count_votes(proposal, needed);
    (void)printf("  ");
    member_print_change(proposal);
    (void)printf("\n    %lld of the %lld votes needed, from ", votes, needed);
    member_print_names(proposers);
    if (votes < (long long)json_array_size(proposers)) (void)printf("; the leaver's own does not count");
    (void)printf(reply_whole(proposal, "admitted_until_us") > 0 ? "\n    " : "\n");
    (void)member_print_admission(proposal);
}

static void member_print_proposals(const json_t *answer) {
    const json_t *proposals = json_object_get(answer, "proposals");
    if (json_array_size(proposals) > 0) (void)printf("\nproposed in epoch %lld:\n", reply_whole(answer, "epoch"));
    for (size_t i = 0; i < json_array_size(proposals); i++)
        member_print_proposal(json_array_get(proposals, i), reply_whole(answer, "needed"));
}

/* --- member list --- */

static void member_print_one(const json_t *member) {
    char text[TEXT_BYTES];
    (void)printf("%5lld  ", reply_whole(member, "member"));
    screen_print_cell(stdout, screen_cleaned(reply_text(member, "name", "?"), text, sizeof text), NAME_COLUMNS);
    (void)printf("  %s\n", screen_cleaned(reply_text(member, "key", "?"), text, sizeof text));
}

static void member_print_all(const json_t *answer) {
    char text[TEXT_BYTES];
    const json_t *members = json_object_get(answer, "members");
    (void)printf("epoch %lld: %lld members, %lld of %lld places vacant; %lld must agree at the threshold %s\n",
                 reply_whole(answer, "epoch"), reply_whole(answer, "heads"), reply_whole(answer, "vacant"),
                 reply_whole(answer, "places"), reply_whole(answer, "quorum"),
                 screen_cleaned(reply_text(answer, "threshold", "?"), text, sizeof text));
    rules_print(answer, members);
    (void)printf("\n%5s  %-*s  %s\n", "PLACE", NAME_COLUMNS, "MEMBER", "KEY");
    for (size_t i = 0; i < json_array_size(members); i++) member_print_one(json_array_get(members, i));
}

static int member_list(const struct invocation *invocation, struct client *client) {
    struct reply members;
    struct reply proposals;
    int code = member_get(client, "/v1/members", &members);
    if (code != COMMAND_DONE) return code;
    code = member_get(client, proposals_path, &proposals);
    if (code == COMMAND_DONE && invocation->json) {
        json_t *json = json_pack("{s:O, s:O}", "members", members.json, "proposals", proposals.json);
        CHECK(json != NULL);
        reply_print(json);
        json_decref(json);
    } else if (code == COMMAND_DONE) {
        member_print_all(members.json);
        member_print_proposals(proposals.json);
    }
    if (code == COMMAND_DONE) reply_free(&proposals);
    reply_free(&members);
    return code;
}

static int run_list(const struct invocation *invocation) {
    struct client *client;
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = member_list(invocation, client);
    client_close(client);
    return code;
}

/* --- member propose --- */

enum { OPTION_PLACE, OPTION_ACK };

static const struct option_spec propose_options[] = {
    {"place", "N", "with add: the vacant place to fill (default: the first)", 0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {0},
};

/* Each verb's arguments, and their field names in the request. */
static const struct verb {
    const char *name;
    const char *change;
    const char *fields[2];
    const char *usage;
} verbs[] = {
    {"add", "add", {"name", "key"}, "add CARD (or add NAME KEY)"},
    {"remove", "remove", {"member", NULL}, "remove NAME"},
    {"replace-key", "key", {"member", "key"}, "replace-key CARD (or replace-key NAME KEY)"},
    {"threshold", "threshold", {"threshold", NULL}, "threshold FRACTION"},
    {"rules", "rules", {"rules", NULL}, "rules NUMBER"},
    {"budget", "budget", {"budget", NULL}, "budget SIZE"},
    {"raise-for", "raise_for", {"raise_for", NULL}, "raise-for TIME|ever"},
    {"withdraw", "withdraw", {NULL, NULL}, "withdraw"},
};

static const struct verb *find_verb(const char *name) {
    for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++)
        if (strcmp(name, verbs[i].name) == 0) return &verbs[i];
    return NULL;
}

static int draft_rules(const struct invocation *invocation, json_t *ret_request) {
    uint64_t rules;
    if (options_number(invocation->arguments[2], RULES_FIRST + 1, UINT32_MAX, &rules) != STATUS_OK)
        return command_misuse(invocation, "rules takes a number, %d or higher, not \"%.40s\"", RULES_FIRST + 1,
                              invocation->arguments[2]);
    MUST(json_object_set_new(ret_request, "rules", json_integer((json_int_t)rules)));
    return COMMAND_DONE;
}

static int member_draft_budget(const struct invocation *invocation, json_t *ret_request) {
    uint64_t bytes;
    if (size_parse(slice_of_text(invocation->arguments[2]), &bytes) != STATUS_OK || bytes < STATE_BYTES_MIN ||
        bytes > STATE_BYTES_MAX)
        return command_misuse(invocation, "budget takes a size from 1MiB to 64GiB, such as 4GiB, not \"%.40s\"",
                              invocation->arguments[2]);
    MUST(json_object_set_new(ret_request, "budget", json_integer((json_int_t)bytes)));
    return COMMAND_DONE;
}

static int member_draft_raise_for(const struct invocation *invocation, json_t *ret_request) {
    const char *text = invocation->arguments[2];
    bool is_ever = strcmp(text, "ever") == 0;
    uint64_t us = 0;
    if (!is_ever &&
        (options_duration(text, &us) != STATUS_OK || us == 0 || us % 1000000 != 0 || us / 1000000 > RAISE_FOR_S_MAX))
        return command_misuse(
            invocation, "raise-for takes whole seconds from 1s to 365d, such as 2h, or ever, not \"%.40s\"", text);
    MUST(json_object_set_new(ret_request, "raise_for",
                             is_ever ? json_string(text) : json_integer((json_int_t)(us / 1000000))));
    return COMMAND_DONE;
}

/* Takes the name and key from a card. */
static int draft_card(const struct invocation *invocation, const struct verb *verb, json_t *ret_request) {
    char key[2 * KEY_BYTES + 1];
    struct config_detail detail;
    struct card card;
    if (card_read(invocation->arguments[2], &card, &detail) != STATUS_OK)
        return command_misuse(invocation, "%s", detail.text);
    bytes_to_hex(card.key, KEY_BYTES, key);
    evidence_set_text(ret_request, verb->fields[0], card.name);
    evidence_set_text(ret_request, verb->fields[1], key);
    return COMMAND_DONE;
}

/* Returns COMMAND_DONE, or prints the error and returns the exit status. */
static int member_draft_proposal(const struct invocation *invocation, json_t *ret_request) {
    const struct verb *verb = find_verb(invocation->arguments[1]);
    uint64_t place;
    if (verb == NULL)
        return command_misuse(
            invocation,
            "unknown change \"%.40s\"; use add, remove, replace-key, threshold, rules, budget, raise-for or withdraw",
            invocation->arguments[1]);
    uint32_t wanted = (uint32_t)(verb->fields[0] != NULL) + (verb->fields[1] != NULL);
    bool is_card = wanted == 2 && invocation->arguments_count == 3 && card_is_meant(invocation->arguments[2]);
    if (!is_card && invocation->arguments_count != 2 + wanted)
        return command_misuse(invocation, "expected: MEMBER_DIR %s", verb->usage);
    if (option_given(invocation, OPTION_PLACE) && strcmp(verb->name, "add") != 0)
        return command_misuse(invocation, "--place can only be used with add");
    int code = option_number(invocation, OPTION_PLACE, 0, MEMBERS_MAX - 1, 0, &place);
    if (code != COMMAND_DONE) return code;
    evidence_set_text(ret_request, "change", verb->change);
    if (strcmp(verb->name, "rules") == 0) return draft_rules(invocation, ret_request);
    if (strcmp(verb->name, "budget") == 0) return member_draft_budget(invocation, ret_request);
    if (strcmp(verb->name, "raise-for") == 0) return member_draft_raise_for(invocation, ret_request);
    if (is_card) {
        code = draft_card(invocation, verb, ret_request);
        if (code != COMMAND_DONE) return code;
    }
    for (uint32_t i = 0; !is_card && i < wanted; i++)
        evidence_set_text(ret_request, verb->fields[i], invocation->arguments[2 + i]);
    if (option_given(invocation, OPTION_PLACE))
        MUST(json_object_set_new(ret_request, "place", json_integer((json_int_t)place)));
    return COMMAND_DONE;
}

/* A member proposes one thing at a time. */
static json_t *find_own(const json_t *answer, uint32_t self) {
    json_t *proposals = json_object_get(answer, "proposals");
    for (size_t i = 0; i < json_array_size(proposals); i++) {
        json_t *proposal = json_array_get(proposals, i);
        const json_t *proposers = json_object_get(proposal, "proposers");
        for (size_t p = 0; p < json_array_size(proposers); p++)
            if (reply_whole(json_array_get(proposers, p), "member") == self) return proposal;
    }
    return NULL;
}

/* `epoch` is the one that the proposal would end. */
static void member_print_outcome(const json_t *answer, const json_t *own, long long epoch) {
    if (reply_whole(answer, "epoch") > epoch) {
        (void)printf("decided: epoch %lld has begun, with %lld members (credimus member list)\n",
                     reply_whole(answer, "epoch"), reply_whole(answer, "heads"));
        return;
    }
    if (own == NULL) {
        (void)printf("submitted but not committed yet; follow it with: credimus member list\n");
        return;
    }
    (void)printf("proposed: ");
    member_print_change(own);
    (void)putchar('\n');
    if (member_print_admission(own)) return;
    const long long needed = reply_whole(answer, "needed");
    (void)printf("%lld of the %lld votes needed; run the same command on %lld more of ",
                 member_count_votes(own, needed), needed, reply_whole(own, "missing"));
    member_print_names(json_object_get(own, "others"));
    (void)putchar('\n');
}

static int show_outcome(const struct invocation *invocation, struct client *client, const json_t *written,
                        long long epoch) {
    struct reply reply;
    int code = member_get(client, proposals_path, &reply);
    if (code != COMMAND_DONE) return code;
    json_t *own = find_own(reply.json, client_config(client)->member);
    if (invocation->json) {
        json_t *json = json_pack(
            "{s:O, s:I, s:b, s:I, s:O?}", "written", written, "epoch", reply_whole(reply.json, "epoch"), "decided",
            reply_whole(reply.json, "epoch") > epoch, "needed", reply_whole(reply.json, "needed"), "proposal", own);
        CHECK(json != NULL);
        reply_print(json);
        json_decref(json);
    } else if (own == NULL && strcmp(invocation->arguments[1], "withdraw") == 0 &&
               reply_whole(reply.json, "epoch") == epoch) {
        (void)printf("withdrawn; the group stays as it was\n");
    } else {
        member_print_outcome(reply.json, own, epoch);
    }
    reply_free(&reply);
    return COMMAND_DONE;
}

/* The proposal names the epoch that the proposer saw, and is valid in no other. */
static int member_propose(const struct invocation *invocation, struct client *client, json_t *request,
                          const char *ack) {
    char path[64];
    struct reply reply;
    int code = member_get(client, proposals_path, &reply);
    if (code != COMMAND_DONE) return code;
    long long epoch = reply_whole(reply.json, "epoch");
    reply_free(&reply);
    succession_await(client, (uint64_t)epoch);
    MUST(json_object_set_new(request, "epoch", json_integer(epoch)));
    (void)snprintf(path, sizeof path, "%s?ack=%s", proposals_path, ack);
    const char *named = reply_text(request, "member", NULL);
    if (named != NULL && !invocation->json)
        lapse_warn_of_member(client, named, json_object_get(request, "key") != NULL);
    if (!invocation->json) member_roles_warn(client, request);
    struct reply before = {0};
    const json_t *rules = invocation->json ? NULL : json_object_get(request, "rules");
    if (rules != NULL) code = member_get(client, "/v1/members", &before);
    if (code != COMMAND_DONE) return code;
    code = evidence_post(client, path, request, &reply);
    if (code == COMMAND_DONE) {
        code = show_outcome(invocation, client, reply.json, epoch);
        reply_free(&reply);
        if (rules != NULL) rules_print_move(before.json, json_integer_value(rules));
    }
    reply_free(&before);
    return code;
}

static void member_note_card(const struct invocation *invocation, struct client *client) {
    struct config_detail detail;
    struct card card;
    if (strcmp(invocation->arguments[1], "add") == 0 &&
        card_read(invocation->arguments[2], &card, &detail) == STATUS_OK)
        moving_note_newcomer(invocation, client, &card);
}

static int run_propose(const struct invocation *invocation) {
    const char *ack;
    struct client *client;
    json_t *request = json_object();
    int code = member_draft_proposal(invocation, request);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "committed", &ack);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code == COMMAND_DONE) {
        code = client_meet(client);
        if (code == COMMAND_DONE) code = member_propose(invocation, client, request, ack);
        if (code == COMMAND_DONE) member_note_card(invocation, client);
        client_close(client);
    }
    json_decref(request);
    return code;
}

const struct command command_member_list = {
    .name = "member list",
    .arguments = "MEMBER_DIR",
    .help = "Show the current members and any proposed changes",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = run_list,
};

const struct command command_member_propose = {
    .name = "member propose",
    .arguments = "MEMBER_DIR VERB [WHAT] [KEY]",
    .help = "Propose a change of members, keys, threshold, rules or budget",
    .more =
        "The change is one of `add CARD`, `remove NAME`, `replace-key CARD`, `threshold FRACTION`, `rules NUMBER`, `budget SIZE` or `raise-for TIME|ever`. "
        "CARD is the line printed by `credimus member new`; NAME KEY also works.\n"
        "It takes effect, and a new epoch begins, once a quorum has proposed the same change. "
        "Only each member's latest proposal counts, and `withdraw` takes it back. "
        "Keys can't be reused, and newer rules are refused until every member is known to support them.",
    .options = propose_options,
    .arguments_min = 2,
    .arguments_max = 4,
    .json = true,
    .remote = true,
    .takes_word = true,
    .run = run_propose,
};
