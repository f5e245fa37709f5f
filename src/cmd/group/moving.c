/* credimus member move: changes the address that a member announces. The member tells the others (node/gossip.c). */
#include "cmd/group/moving.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "base/check.h"
#include "cli/options.h"
#include "cmd/group/joining.h"
#include "wire/notice.h"

/* A reload takes one turn of the member's loop. */
enum { MOVING_LOOKS = 100, MOVING_LOOK_EVERY_MS = 50 };

enum { OPTION_NO_ADDRESS, OPTION_LISTEN };

static const struct option_spec moving_options[] = {
    {"no-address", NULL, "announce none: this member is behind NAT, and dials the others", 0},
    {"listen", "HOST:PORT", "also change where it listens; that takes a restart", 0},
    {0},
};

enum moving_state { MOVING_UNJOINED, MOVING_STOPPED, MOVING_UNCONFIRMED, MOVING_ANNOUNCED };

struct moving {
    const struct invocation *invocation;
    const char *address;
    const char *listen;
    bool listens_elsewhere; /* than before */
    enum moving_state state;
};

/* STATUS_UNAVAILABLE: the member does not run. */
static enum status moving_reload(struct client *client) {
    struct config_detail detail;
    struct reply reply;
    TRY(client_call(client, "/v1/reload", slice_of_text("{}"), "application/json", &reply, &detail));
    bool is_accepted = reply.status / 100 == 2;
    reply_free(&reply);
    return is_accepted ? STATUS_OK : STATUS_NOT_ALLOWED;
}

/* A new reference, or NULL. */
static json_t *moving_get(struct client *client, const char *path) {
    struct config_detail detail;
    struct reply reply;
    if (client_call(client, path, (struct slice){0}, NULL, &reply, &detail) != STATUS_OK) return NULL;
    json_t *json = reply.status / 100 == 2 ? json_incref(reply.json) : NULL;
    reply_free(&reply);
    return json;
}

static enum moving_state moving_announce(struct client *client, const char *address) {
    enum status status = moving_reload(client);
    if (status == STATUS_UNAVAILABLE) return MOVING_STOPPED;
    for (unsigned look = 0; status == STATUS_OK && look < MOVING_LOOKS; look++) {
        json_t *answer = moving_get(client, "/v1/status");
        bool is_announced = answer != NULL && strcmp(reply_text(answer, "address", ""), address) == 0;
        json_decref(answer);
        if (is_announced) return MOVING_ANNOUNCED;
        uv_sleep(MOVING_LOOK_EVERY_MS);
    }
    return MOVING_UNCONFIRMED;
}

static int moving_print(const struct moving *moving) {
    static const char *const sentences[] = {
        [MOVING_UNJOINED] = "its line has changed; send it again (credimus member card)",
        [MOVING_STOPPED] = "the member will tell the others when it starts",
        [MOVING_UNCONFIRMED] = "the running member has not taken that up: see its log, then reload or restart it",
        [MOVING_ANNOUNCED] = "the member is telling the others",
    };
    bool has_address = moving->address[0] != '\0';
    bool needs_restart = moving->listens_elsewhere && moving->state >= MOVING_UNCONFIRMED;
    int code = moving->state == MOVING_UNCONFIRMED ? COMMAND_REFUSED : COMMAND_DONE;
    if (moving->invocation->json) {
        command_print_json(json_pack("{s:s?, s:s, s:b, s:b}", "address", has_address ? moving->address : NULL,
                                     "listen", moving->listen, "announced", moving->state == MOVING_ANNOUNCED,
                                     "needs_restart", needs_restart),
                           0);
        return code;
    }
    (void)printf("%s now has %s%s; %s\n", moving->invocation->arguments[0],
                 has_address ? "the address " : "no address", moving->address, sentences[moving->state]);
    if (needs_restart) (void)printf("restart it to listen on %s\n", moving->listen);
    if (has_address && joining_port_of(moving->address) != joining_port_of(moving->listen))
        (void)printf("it listens on %s: forward the new port there, or repeat this with --listen\n", moving->listen);
    return code;
}

/* Changes the two in place. */
static int moving_take(struct moving *moving, char address[CONFIG_ADDRESS_BYTES], char listen[CONFIG_ADDRESS_BYTES]) {
    const struct invocation *invocation = moving->invocation;
    char before[CONFIG_ADDRESS_BYTES];
    memcpy(before, listen, sizeof before);
    moving->address = address;
    moving->listen = listen;
    int code = joining_take_own(invocation, OPTION_LISTEN, before, listen);
    if (code != COMMAND_DONE) return code;
    moving->listens_elsewhere = strcmp(before, listen) != 0;
    uint16_t port = joining_port_of(address[0] == '\0' || moving->listens_elsewhere ? listen : address);
    address[0] = '\0';
    if (invocation->arguments_count == 1) return COMMAND_DONE;
    code = joining_take_address(invocation, invocation->arguments[1], port, address);
    if (code != COMMAND_DONE || notice_address_valid(slice_of_text(address))) return code;
    return command_misuse(invocation, "\"%.80s\" can't be announced: give an IP address, or a host name in ASCII",
                          invocation->arguments[1]);
}

static int moving_move_newcomer(const struct invocation *invocation) {
    struct newcomer newcomer = {0};
    struct moving moving = {.invocation = invocation};
    int code = joining_load(invocation, &newcomer);
    if (code == COMMAND_DONE) code = moving_take(&moving, newcomer.card.address, newcomer.listen);
    if (code == COMMAND_DONE) code = joining_save(invocation, &newcomer);
    return code == COMMAND_DONE ? moving_print(&moving) : code;
}

static int moving_move_member(struct moving *moving, struct client *client, struct node_config *config) {
    struct config_detail detail;
    *config = *client_config(client);
    int code = moving_take(moving, config->peers[config->member], config->listen);
    if (code != COMMAND_DONE) return code;
    enum status status = node_config_save_addresses(config, &detail);
    if (status != STATUS_OK) return command_refuse(moving->invocation, status_name(status), "%s", detail.text);
    moving->state = moving_announce(client, moving->address);
    return moving_print(moving);
}

static void moving_free_config(struct node_config *config) {
    node_config_wipe(config);
    free(config);
}

static int moving_run(const struct invocation *invocation) {
    struct moving moving = {.invocation = invocation};
    struct client *client;
    if ((invocation->arguments_count == 1) != option_given(invocation, OPTION_NO_ADDRESS))
        return command_misuse(invocation, "give either the new address or --no-address");
    if (!joining_is_done(invocation->arguments[0])) return moving_move_newcomer(invocation);
    int code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    struct node_config *config = malloc(sizeof *config);
    CHECK(config != NULL);
    code = moving_move_member(&moving, client, config);
    moving_free_config(config);
    client_close(client);
    return code;
}

/* The place of the entry with this key in one of the member's lists; MEMBERS_MAX if there is none. */
static uint32_t moving_find_place(struct client *client, const char *path, const char *field, const char *key) {
    json_t *answer = moving_get(client, path);
    const json_t *entries = json_object_get(answer, strrchr(path, '/') + 1);
    uint32_t place = MEMBERS_MAX;
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i), *number = json_object_get(entry, field);
        if (json_is_integer(number) && strcmp(reply_text(entry, "key", ""), key) == 0)
            place = (uint32_t)json_integer_value(number);
    }
    json_decref(answer);
    return place;
}

void moving_note_newcomer(const struct invocation *invocation, struct client *client, const struct card *card) {
    char key[2 * KEY_BYTES + 1];
    struct config_detail detail;
    const struct node_config *known = client_config(client);
    if (client_is_url(invocation->arguments[0]) || known->peers[known->member][0] != '\0' || card->address[0] == '\0')
        return;
    bytes_to_hex(card->key, KEY_BYTES, key);
    uint32_t place = moving_find_place(client, "/v1/proposals", "place", key);
    if (place >= MEMBERS_MAX) place = moving_find_place(client, "/v1/members", "member", key);
    if (place >= MEMBERS_MAX || place == known->member) return;
    struct node_config *config = malloc(sizeof *config);
    CHECK(config != NULL);
    *config = *known;
    memcpy(config->peers[place], card->address, CONFIG_ADDRESS_BYTES);
    enum status status = node_config_save_addresses(config, &detail);
    if (status != STATUS_OK)
        (void)fprintf(stderr, "warning: the newcomer's address was not kept: %s\n", detail.text);
    else if (moving_reload(client) != STATUS_OK)
        (void)fprintf(stderr, "warning: reload the member, so that it dials the newcomer\n");
    moving_free_config(config);
}

const struct command command_member_move = {
    .name = "member move",
    .arguments = "MEMBER_DIR [ADDRESS]",
    .help = "Change the address at which the others reach this member",
    .more = "ADDRESS is HOST or HOST:PORT. The member signs it and the others pass it on, so nobody else has to act. "
            "Run this before or after the move itself.",
    .options = moving_options,
    .arguments_min = 1,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = moving_run,
};
