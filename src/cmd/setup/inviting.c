/* credimus setup invite, join and admit: one line goes to the newcomer, one comes back, and the members vote.
 *
 * An invitation lets its holder read who the members are and what it would join, and nothing else. The newcomer starts at once, at the first vacant
 * place, and is refused by every member until a quorum has voted for its key. */
#include <netdb.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "cli/client/client.h"
#include "cli/client/succession.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/commands.h"
#include "cmd/group/card.h"
#include "cmd/group/fingerprint.h"
#include "cmd/group/group_about.h"
#include "cmd/setup/own_member.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "feeds/feed/list_set.h"
#include "home/keys.h"
#include "transport/scope.h"

/* A token for lists needs at least one topic to be limited to. */
#define INVITING_TOPIC "no-list"

/* Of the whole answer, so that no part of it can be changed on the way. */
static struct hash inviting_hash_answer(const struct ticket *answer) {
    char text[TICKET_TEXT_BYTES];
    struct hash hash;
    ticket_put(answer, text);
    sha256_of(slice_of_text(text), &hash);
    return hash;
}

static void inviting_print(const struct ticket *ticket, const struct hash *compared) {
    char text[TICKET_TEXT_BYTES], fingerprint[FINGERPRINT_BYTES];
    ticket_put(ticket, text);
    fingerprint_of(compared, fingerprint);
    (void)printf("\n%s\n\nThey will ask you for this fingerprint; read it to them by phone:\n  %s\n", text,
                 fingerprint);
}

/* The row of a list of members or proposals whose field has that text; NULL if there is none. */
static const json_t *inviting_find(const json_t *answer, const char *list, const char *field, const char *text) {
    const json_t *rows = json_object_get(answer, list);
    for (size_t i = 0; i < json_array_size(rows); i++)
        if (strcmp(reply_text(json_array_get(rows, i), field, ""), text) == 0) return json_array_get(rows, i);
    return NULL;
}

/* What a newcomer joins, from GET /v1/invitation. The words may be a stranger's. */
static void inviting_print_terms(const json_t *terms) {
    if (terms == NULL) return;
    const json_t *lists = json_object_get(terms, "lists");
    long long witnesses = reply_whole(terms, "witnesses");
    if (json_array_size(lists) > 0)
        (void)printf("The inviter reports what %s have:", screen_name(reply_text(terms, "rule", "some lists")));
    for (size_t i = 0; i < json_array_size(lists) && i < LIST_SET_MAX; i++) {
        const char *name = json_string_value(json_array_get(lists, i));
        (void)printf("%s %s", i > 0 ? "," : "", screen_name(name != NULL ? name : "?"));
    }
    (void)puts(
        json_array_size(lists) == 0 ? "The inviter follows no set of public lists."
        : witnesses == 1
            ? "."
            : ".\nTheir entries stay on the group's list only if enough members follow them: credimus setup member --public-lists");
    for (size_t i = 0; i < json_array_size(json_object_get(terms, "notices")) && i < LIST_SET_MAX; i++) {
        char shown[LIST_SET_NOTICE_BYTES_MAX + 1];
        const char *notice = json_string_value(json_array_get(json_object_get(terms, "notices"), i));
        (void)printf("One of the lists says: %s\n",
                     screen_cleaned(notice != NULL ? notice : "?", shown, sizeof shown));
    }
    if (witnesses == 1)
        (void)puts(
            "The group's list takes one witness: any single member, or whoever breaks into it, can get any address blocked for all.");
    if (witnesses > 1)
        (void)printf(
            "With the newcomer, the group's list takes what %lld of the %lld members report. Hosts also block all that their own member reports.\n"
            "The members can vote for one witness instead. Every ban would then count for all, but one liar could get any address blocked.\n",
            witnesses, reply_whole(terms, "members"));
}

/* setup invite */

enum { OPTION_MEMBER = SITE_OPTIONS, OPTION_FINGERPRINT };

static const struct option_spec inviting_options[] = {SITE_OPTION, OWN_MEMBER_OPTION, {0}};

static int inviting_check_guest(const struct site *site, const struct own_member *member, const char *name) {
    struct reply reply;
    if (!ticket_name_valid(name))
        return command_misuse(
            site->invocation,
            "a newcomer's name is a lower-case letter, then up to %d such letters, digits and hyphens",
            TICKET_NAME_BYTES_MAX - 1);
    if (member->config.genesis.engine == ENGINE_COMETBFT)
        return site_refuse(site, STATUS_NOT_ALLOWED,
                           "a group on CometBFT grows by hand; see `credimus member propose --help`");
    if (member->config.peers[member->config.member][0] == '\0')
        return site_refuse(
            site, STATUS_CONFLICT,
            "a newcomer could not reach this member. Let another one invite, or give this one an address: credimus member move %s HOST",
            member->directory.text);
    STEP(own_member_ask(site, member, "/v1/members", &reply));
    bool is_taken = inviting_find(reply.json, "members", "name", name) != NULL;
    reply_free(&reply);
    return is_taken
               ? site_refuse(site, STATUS_DUPLICATE, "%s is a member already; give a newcomer another name", name)
               : COMMAND_DONE;
}

static int inviting_show_terms(const struct site *site, const struct own_member *member) {
    struct client *client;
    STEP(client_open(site->invocation, member->directory.text, true, &client));
    json_t *terms = client_peek(client, "/v1/invitation");
    client_close(client);
    inviting_print_terms(terms);
    json_decref(terms);
    return COMMAND_DONE;
}

static int inviting_invite(struct site *site, void *work) {
    char token[TOKEN_NAME_BYTES_MAX + 1];
    struct own_member *member = work;
    struct ticket ticket = {.kind = TICKET_INVITATION};
    const char *name = site->invocation->arguments[0];
    STEP(own_member_find(site, option_text(site->invocation, OPTION_MEMBER, NULL), member));
    STEP(own_member_load(site, member));
    STEP(inviting_check_guest(site, member, name));
    (void)snprintf(ticket.name, sizeof ticket.name, "%s", name);
    (void)snprintf(token, sizeof token, TOKEN_INVITED "%s", ticket.name);
    STEP(own_member_issue(site, member, token, WORDS("--role", "list", "--topics", INVITING_TOPIC), "7d", &ticket));
    STEP(inviting_show_terms(site, member));
    (void)printf(
        "\nSend this line to %s, who runs `credimus setup join --address HOST` and pastes it. They must reach %s and %s.\n",
        name, ticket.peer, ticket.api);
    inviting_print(&ticket, &ticket.chain);
    return COMMAND_DONE;
}

static int inviting_run_invite(const struct invocation *invocation) {
    return site_run(invocation, inviting_invite, sizeof(struct own_member));
}

/* setup join */

enum { OPTION_ADDRESS = SITE_OPTIONS, OPTION_NAT = SITE_OPTIONS + 2 };

static const struct option_spec inviting_join_options[] = {
    SITE_OPTION,
    {"address", "HOST[:PORT]", "where hosts and other members reach this machine (default port 7100)", 0},
    {"fingerprint", "DIGITS", "the group's, as a member has read it to you; a terminal asks instead", 0},
    OWN_NAT_OPTION,
    {0},
};

struct inviting_guest {
    struct own_member member;
    struct ticket invitation;
    struct ticket answer;
    struct succession succession;
    struct group_file group;
    json_t *terms;
};

/* The members are proven from the genesis, so the inviter can't invent them. */
static int inviting_fetch_group(const struct site *site, struct inviting_guest *guest) {
    struct succession *succession = &guest->succession;
    struct group_file *group = &guest->group;
    group->handovers = region_take(HANDOVER_FILE_BYTES_MAX);
    CHECK(group->handovers != NULL);
    struct writer lines = writer_of(group->handovers, HANDOVER_FILE_BYTES_MAX - 1);
    STEP(site_meet(site, &guest->invitation, NULL,
                   "this invitation was used, taken back or has expired; ask the member for a new one",
                   &succession->client));
    group->genesis = client_config(succession->client)->genesis;
    succession->invocation = site->invocation;
    succession->from = guest->invitation.api;
    succession->chain = group->chain = guest->invitation.chain;
    succession->lines = &lines;
    roster_of(&group->genesis, &succession->roster);
    int code = succession_follow_own(succession);
    guest->terms = client_peek(succession->client, "/v1/invitation");
    client_close(succession->client);
    succession->lines = NULL;
    group->roster = succession->roster;
    return code;
}

/* With all places taken, the newcomer's is the first of those that its admission adds. */
static int inviting_find_place(const struct site *site, struct inviting_guest *guest) {
    const struct ticket *invitation = &guest->invitation;
    const struct roster *roster = &guest->group.roster;
    uint32_t place = 0;
    for (uint32_t i = 0; i < roster->members; i++)
        if (roster_has(roster, i) && strcmp(roster->names[i], invitation->name) == 0)
            return site_refuse(site, STATUS_DUPLICATE,
                               "this invitation was used: %s is a member already. Ask for one with another name",
                               invitation->name);
    if (invitation->place >= roster->members || !roster_has(roster, invitation->place))
        return site_refuse(site, STATUS_UNKNOWN_MEMBER,
                           "the sender of this invitation is no member; ask a member for a new one");
    memcpy(guest->group.addresses[invitation->place], invitation->peer, CONFIG_ADDRESS_BYTES);
    while (place < roster->members && roster_has(roster, place)) place++;
    if (place == MEMBERS_MAX)
        return site_refuse(site, STATUS_TOO_MANY, "this group is full; a member has to leave first");
    guest->group.newcomers[0].member = place;
    guest->group.newcomers_count = 1;
    return COMMAND_DONE;
}

static int inviting_load_key(const struct site *site, const struct own_member *member, uint8_t ret_key[KEY_BYTES]) {
    uint8_t secret[SECRET_BYTES];
    struct config_detail detail;
    enum status status =
        key_load(site_path(site, OWN_MEMBERS_FOLDER "/%s/" KEY_FILE, member->name).text, secret, ret_key, &detail);
    crypto_wipe(secret, sizeof secret);
    return site_check(site, status, &detail);
}

static int inviting_accept(struct site *site, struct inviting_guest *guest, const char *address) {
    struct config_detail detail;
    const struct site_path file = site_scratch(site, "group.json");
    if (address == NULL)
        return command_misuse(site->invocation,
                              "missing option: --address HOST, by which hosts and other members reach this machine");
    STEP(inviting_fetch_group(site, guest));
    STEP(inviting_find_place(site, guest));
    (void)printf("%s is invited to ", guest->invitation.name);
    group_about_print(stdout, &guest->group);
    inviting_print_terms(guest->terms);
    STEP(site_compare(site, &guest->invitation.chain, OPTION_FINGERPRINT, "a member"));
    STEP(own_member_create(site, &guest->member, address, option_given(site->invocation, OPTION_NAT)));
    STEP(inviting_load_key(site, &guest->member, guest->group.newcomers[0].key));
    STEP(site_check(site, group_file_write(file.text, &guest->group, &detail), &detail));
    return site_call(site, &command_member_join, WORDS(guest->member.directory.text, file.text));
}

static int inviting_check_earlier(const struct site *site, struct inviting_guest *guest) {
    struct own_member *member = &guest->member;
    STEP(own_member_load(site, member));
    if (!hash_equal(&member->config.chain, &guest->invitation.chain))
        return site_refuse(
            site, STATUS_WRONG_CHAIN,
            "%s here is a member of another group, and was left so. Ask to be invited by another name, and give --address another port; or run: credimus setup undo member",
            member->name);
    (void)printf("the member %s is set up already, and stays as it is\n", member->name);
    return COMMAND_DONE;
}

static int inviting_answer(const struct site *site, struct inviting_guest *guest) {
    const struct node_config *config = &guest->member.config;
    struct ticket *answer = &guest->answer;
    *answer = (struct ticket){.kind = TICKET_ANSWER, .chain = config->chain, .place = (uint16_t)config->member};
    memcpy(answer->name, guest->member.name, sizeof answer->name);
    if (ticket_address_valid(config->peers[config->member]))
        memcpy(answer->peer, config->peers[config->member], sizeof answer->peer);
    STEP(inviting_load_key(site, &guest->member, answer->key));
    (void)printf(
        "\nSend this answer, which is no secret, to the members. Each runs `credimus setup admit` and pastes it.\n"
        "%s takes its place by itself after their votes. Then `credimus setup member` prints a line for your hosts.\n",
        answer->name);
    const struct hash hash = inviting_hash_answer(answer);
    inviting_print(answer, &hash);
    return COMMAND_DONE;
}

static int inviting_join(struct site *site, void *work) {
    struct inviting_guest *guest = work;
    const char *address = option_text(site->invocation, OPTION_ADDRESS, NULL);
    STEP(site_take_ticket(site, TICKET_INVITATION, &guest->invitation));
    STEP(own_member_name(site, guest->invitation.name, &guest->member));
    int code = own_member_has(&guest->member, CONFIG_FILE) ? inviting_check_earlier(site, guest)
                                                           : inviting_accept(site, guest, address);
    region_give(guest->group.handovers, HANDOVER_FILE_BYTES_MAX);
    json_decref(guest->terms);
    STEP(code);
    STEP(own_member_start(site, &guest->member, address));
    return inviting_answer(site, guest);
}

static int inviting_run_join(const struct invocation *invocation) {
    return site_run(invocation, inviting_join, sizeof(struct inviting_guest));
}

/* setup admit */

enum { OPTION_FORCE = SITE_OPTIONS + 2, INVITING_KNOCK_SECONDS = 3 };

static const struct option_spec inviting_admit_options[] = {
    SITE_OPTION,
    OWN_MEMBER_OPTION,
    {"fingerprint", "DIGITS", "the answer's, as the newcomer has read it to you; a terminal asks instead", 0},
    {"force", NULL, "vote although the newcomer can't be reached", 0},
    {0},
};

#define INVITING_START_OVER "runs `credimus setup undo member`, and joins with a new invitation"

static bool inviting_is_place_taken(const json_t *answer, uint32_t place) {
    const json_t *members = json_object_get(answer, "members");
    for (size_t i = 0; i < json_array_size(members); i++)
        if (reply_whole(json_array_get(members, i), "member") == place) return true;
    return false;
}

/* Sets `ret_is_in` if there is nothing left to vote on. */
static int inviting_check_members(const struct site *site, const struct own_member *member,
                                  const struct ticket *answer, const char *key, bool *ret_is_in) {
    struct reply reply;
    STEP(own_member_ask(site, member, "/v1/members", &reply));
    *ret_is_in = inviting_find(reply.json, "members", "key", key) != NULL;
    bool has_name = inviting_find(reply.json, "members", "name", answer->name) != NULL;
    bool has_place = inviting_is_place_taken(reply.json, answer->place);
    reply_free(&reply);
    if (*ret_is_in || (!has_name && !has_place)) return COMMAND_DONE;
    if (has_name)
        return site_refuse(
            site, STATUS_DUPLICATE,
            "%s is a member already, with another key, so its invitation was used twice. Whoever sent this answer " INVITING_START_OVER,
            answer->name);
    return site_refuse(site, STATUS_CONFLICT,
                       "another newcomer has taken the place of %s meanwhile; %s " INVITING_START_OVER, answer->name,
                       answer->name);
}

static bool inviting_has_vote_of(const json_t *proposal, uint32_t member) {
    const json_t *proposers = json_object_get(proposal, "proposers");
    for (size_t i = 0; i < json_array_size(proposers); i++)
        if (reply_whole(json_array_get(proposers, i), "member") == member) return true;
    return false;
}

/* A member has one vote, and a new one would silently end its last. */
static int inviting_check_vote(const struct site *site, const struct own_member *member, const char *key) {
    struct reply reply;
    int code = COMMAND_DONE;
    STEP(own_member_ask(site, member, "/v1/proposals", &reply));
    const json_t *proposals = json_object_get(reply.json, "proposals");
    for (size_t i = 0; code == COMMAND_DONE && i < json_array_size(proposals); i++) {
        const json_t *proposal = json_array_get(proposals, i);
        if (inviting_has_vote_of(proposal, member->config.member) &&
            strcmp(reply_text(proposal, "key", ""), key) != 0)
            code = site_refuse(
                site, STATUS_CONFLICT,
                "this member's vote is with another change (%s %s), and stays there. Wait for that, or take it back: credimus setup undo admit",
                reply_text(proposal, "change", "?"), reply_text(proposal, "name", "..."));
    }
    reply_free(&reply);
    return code;
}

static bool inviting_knock_at(const struct addrinfo *at) {
    if (scope_of(at->ai_addr) == SCOPE_NONE) return false;
    int door = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (door < 0) return false;
    (void)setsockopt(door, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_sec = INVITING_KNOCK_SECONDS},
                     sizeof(struct timeval));
    bool is_open = connect(door, at->ai_addr, at->ai_addrlen) == 0;
    (void)close(door);
    return is_open;
}

static bool inviting_knock(const char *address) {
    char host[CONFIG_ADDRESS_BYTES];
    struct addrinfo *all;
    uint16_t port;
    bool is_open = false;
    MUST(config_address_split(address, host, &port));
    if (getaddrinfo(host, strrchr(address, ':') + 1, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all) != 0)
        return false;
    for (const struct addrinfo *at = all; at != NULL && !is_open; at = at->ai_next) is_open = inviting_knock_at(at);
    freeaddrinfo(all);
    return is_open;
}

/* A small group waits for its newcomer. A larger one adds it at once, and would then have a member that is down. */
static int inviting_check_started(const struct site *site, const struct own_member *member,
                                  const struct ticket *answer) {
    struct reply reply;
    STEP(own_member_ask(site, member, "/v1/proposals", &reply));
    bool waits = quorum_is_small((uint32_t)reply_whole(reply.json, "heads"));
    reply_free(&reply);
    if (waits || answer->peer[0] == '\0' || option_given(site->invocation, OPTION_FORCE) ||
        inviting_knock(answer->peer))
        return COMMAND_DONE;
    return site_refuse(
        site, STATUS_UNAVAILABLE,
        "nothing answers at %s, so no vote was cast. Ask %s to start its member and open that port, and run this again",
        answer->peer, answer->name);
}

static int inviting_vote(struct site *site, const struct own_member *member, const struct ticket *answer) {
    char text[CARD_BYTES], place[8];
    struct card card = {0};
    memcpy(card.name, answer->name, sizeof answer->name);
    memcpy(card.address, answer->peer, sizeof card.address);
    memcpy(card.key, answer->key, KEY_BYTES);
    card_put(&card, text);
    (void)snprintf(place, sizeof place, "%u", answer->place);
    STEP(site_call(site, &command_member_propose, WORDS(member->directory.text, "add", text, "--place", place)));
    (void)printf("%s has voted to admit %s\n", member->name, answer->name);
    return COMMAND_DONE;
}

static int inviting_print_votes(const struct site *site, const struct own_member *member, const struct ticket *answer,
                                const char *key) {
    struct reply reply;
    STEP(own_member_ask(site, member, "/v1/proposals", &reply));
    const json_t *proposal = inviting_find(reply.json, "proposals", "key", key);
    if (proposal == NULL)
        (void)printf("%s is a member now\n", answer->name);
    else if (reply_whole(proposal, "missing") > 0)
        (void)printf("votes still needed: %lld; the other members run the same command\n",
                     reply_whole(proposal, "missing"));
    else
        (void)printf("%s is admitted, and takes its place once it has caught up; `credimus status` shows that. "
                     "If it never starts, nothing changes; to give up on it: credimus setup undo admit\n",
                     answer->name);
    reply_free(&reply);
    return COMMAND_DONE;
}

static int inviting_admit(struct site *site, void *work) {
    char key[2 * KEY_BYTES + 1], token[TOKEN_NAME_BYTES_MAX + 1];
    struct own_member *member = work;
    struct ticket answer;
    bool is_in = false;
    STEP(own_member_find(site, option_text(site->invocation, OPTION_MEMBER, NULL), member));
    STEP(own_member_load(site, member));
    STEP(site_take_ticket(site, TICKET_ANSWER, &answer));
    if (!hash_equal(&answer.chain, &member->config.chain))
        return site_refuse(
            site, STATUS_WRONG_CHAIN,
            "this answers an invitation from another group; to invite its sender here: credimus setup invite %s",
            answer.name);
    bytes_to_hex(answer.key, KEY_BYTES, key);
    (void)snprintf(token, sizeof token, TOKEN_INVITED "%s", answer.name);
    STEP(inviting_check_members(site, member, &answer, key, &is_in));
    const struct hash hash = inviting_hash_answer(&answer);
    if (!is_in) STEP(inviting_check_vote(site, member, key));
    if (!is_in) STEP(site_compare(site, &hash, OPTION_FINGERPRINT, answer.name));
    if (!is_in) STEP(inviting_check_started(site, member, &answer));
    if (!is_in) STEP(inviting_vote(site, member, &answer));
    STEP(own_member_revoke(site, member, token));
    return inviting_print_votes(site, member, &answer, key);
}

static int inviting_run_admit(const struct invocation *invocation) {
    return site_run(invocation, inviting_admit, sizeof(struct own_member));
}

const struct command command_setup_invite = {
    .name = "setup invite",
    .arguments = "NAME",
    .help = "Print the line that invites another organisation",
    .more =
        "NAME is what the newcomer will be called. For a week, the line shows its holder who the members are, which public lists this one follows, and what an entry takes; "
        "it admits nobody, and shows no list. A second invitation for a name replaces the first.\n"
        "Let one newcomer join before you invite the next.",
    .options = inviting_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .run = inviting_run_invite,
};

const struct command command_setup_join = {
    .name = "setup join",
    .arguments = "[LINE]",
    .help = "Accept an invitation: start a member, and print the answer",
    .more = "LINE is from `credimus setup invite`; without it, the line is read from standard input. "
            "The member waits until a quorum has voted for it. A second run prints the same answer.",
    .options = inviting_join_options,
    .arguments_max = 1,
    .run = inviting_run_join,
};

const struct command command_setup_admit = {
    .name = "setup admit",
    .arguments = "[LINE]",
    .help = "Vote for the newcomer that has sent this answer",
    .more = "LINE is from `credimus setup join`; without it, the line is read from standard input. "
            "It takes the votes of a quorum, and of all members while they are fewer than four.",
    .options = inviting_admit_options,
    .arguments_max = 1,
    .run = inviting_run_admit,
};
