/* The probe runs the real transport with the member's key, so it sees what a start would see. It runs only while the
 * member is stopped, because two processes with one key would steal each other's connections. */
#include "cmd/operate/reach.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "home/directory.h"
#include "node/address_book.h"
#include "node/peer_info.h"

/* A handshake may take 5 s, and a peer that should dial us is dialled after 30 minimum back-offs. */
enum { PATIENCE_MS = 7000, LOOK_EVERY_MS = 50, RECONNECT_MIN_MS = 10, RECONNECT_MAX_MS = 1000 };

static void reach_put_clock(int64_t ahead_us, char ret_text[TROUBLE_TEXT_BYTES]) {
    int64_t apart_us = ahead_us < 0 ? -ahead_us : ahead_us;
    ret_text[0] = '\0';
    if (apart_us <= PEER_INFO_APART_US) return;
    (void)snprintf(ret_text, TROUBLE_TEXT_BYTES,
                   "its clock is %" PRId64 " s %s this one's: synchronise both with NTP, or evidence will be delayed",
                   (apart_us + 500000) / 1000000, ahead_us < 0 ? "behind" : "ahead of");
}

/* --- a member that runs --- */

static void take_peer(const struct node_config *config, const json_t *peer, struct reach_row *row) {
    long long place = reply_whole(peer, "member");
    const char *word = reply_text(peer, "trouble", NULL);
    const json_t *clock = json_object_get(peer, "clock_ahead_ms");
    const char *address = place >= 0 && place < MEMBERS_MAX ? config->peers[place] : "";
    (void)screen_cleaned(reply_text(peer, "name", "?"), row->name, sizeof row->name);
    row->problem[0] = '\0';
    if (word != NULL)
        trouble_put(word, reply_text(peer, "trouble_at", address), row->problem);
    else if (!json_is_true(json_object_get(peer, "link")))
        (void)snprintf(row->problem, sizeof row->problem, "not connected yet; try again in a few seconds");
    else if (json_is_integer(clock))
        reach_put_clock(json_integer_value(clock) * 1000, row->problem);
}

static int reach_ask_member(const struct invocation *invocation, const char *directory, struct reach_row *rows,
                            uint32_t *ret_count) {
    struct client *client;
    struct reply reply;
    int code = client_open(invocation, directory, false, &client);
    if (code != COMMAND_DONE) return code;
    code = client_get(client, "/v1/status", &reply);
    if (code == COMMAND_DONE) {
        const json_t *peers = json_object_get(reply.json, "peers");
        uint32_t count = 0;
        for (size_t i = 0; i < json_array_size(peers) && count < MEMBERS_MAX; i++)
            take_peer(client_config(client), json_array_get(peers, i), &rows[count++]);
        *ret_count = count;
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

/* --- one that doesn't --- */

struct reach_probe {
    struct node_config config;
    struct address_book book;
    uv_loop_t loop;
    uv_timer_t timer;
    struct transport *transport;
    struct transport_member members[MEMBERS_MAX];
    char hosts[MEMBERS_MAX][CONFIG_ADDRESS_BYTES];
    size_t count;
    uint32_t looks;
};

static void list_members(struct reach_probe *probe) {
    const struct node_config *config = &probe->config;
    const struct roster *roster = &config->learned;
    for (uint32_t i = 0; i < roster->members; i++) {
        if (i == config->member || !roster_has(roster, i)) continue;
        struct transport_member *member = &probe->members[probe->count++];
        bool has_address = config_address_split(config->peers[i], probe->hosts[i], &member->port) == STATUS_OK;
        member->number = i;
        member->host = has_address ? probe->hosts[i] : NULL;
        memcpy(member->key, roster->keys[i], KEY_BYTES);
    }
}

/* Trouble with one of two addresses settles nothing. */
static bool reach_has_two_ways(const struct reach_probe *probe, uint32_t member) {
    const char *announced = probe->book.notices[member].address, *listed = probe->config.peers[member];
    return probe->config.dial_announced != CONFIG_DIAL_NONE && announced[0] != '\0' && listed[0] != '\0' &&
           strcmp(announced, listed) != 0;
}

static bool reach_is_settled(const struct reach_probe *probe) {
    for (size_t i = 0; i < probe->count; i++) {
        struct transport_peer_info info;
        uint32_t number = probe->members[i].number;
        transport_peer_info(probe->transport, number, &info);
        if (transport_link_up(probe->transport, number)) continue;
        if (info.trouble == TROUBLE_NONE || reach_has_two_ways(probe, number)) return false;
    }
    return true;
}

static void on_look(uv_timer_t *timer) {
    struct reach_probe *probe = timer->data;
    probe->looks++;
    if (reach_is_settled(probe) || probe->looks * LOOK_EVERY_MS >= PATIENCE_MS) uv_stop(&probe->loop);
}

static void reach_take_rows(const struct reach_probe *probe, struct reach_row *rows) {
    for (size_t i = 0; i < probe->count; i++) {
        struct transport_peer_info info;
        uint32_t number = probe->members[i].number;
        transport_peer_info(probe->transport, number, &info);
        const char *address = info.is_announced ? probe->book.notices[number].address : probe->config.peers[number];
        const char *word = peer_info_trouble(&info, &probe->config.chain);
        if (word == NULL && !transport_link_up(probe->transport, number)) word = "silent";
        (void)screen_cleaned(probe->config.learned.names[number], rows[i].name, sizeof rows[i].name);
        rows[i].problem[0] = '\0';
        if (word != NULL)
            trouble_put(word, address, rows[i].problem);
        else if (info.has_words)
            reach_put_clock(info.ahead_us, rows[i].problem);
    }
}

static enum status reach_open_transport(struct reach_probe *probe, char detail[TRANSPORT_DETAIL_BYTES]) {
    char words[TRANSPORT_WORDS_BYTES];
    peer_info_words(&probe->config, words);
    const struct transport_config config = {.loop = &probe->loop,
                                            .self = probe->config.member,
                                            .secret = probe->config.secret,
                                            .members = probe->members,
                                            .members_count = probe->count,
                                            .listen_host = "127.0.0.1",
                                            .words = words,
                                            .reconnect_min_ms = RECONNECT_MIN_MS,
                                            .reconnect_max_ms = RECONNECT_MAX_MS};
    return transport_open(&config, &probe->transport, detail, TRANSPORT_DETAIL_BYTES);
}

static int run_probe(const struct invocation *invocation, struct reach_probe *probe, struct reach_row *rows) {
    char detail[TRANSPORT_DETAIL_BYTES];
    MUST(uv_loop_init(&probe->loop));
    MUST(uv_timer_init(&probe->loop, &probe->timer));
    probe->timer.data = probe;
    enum status status = reach_open_transport(probe, detail);
    if (status == STATUS_OK) {
        address_book_apply(&probe->book, &probe->config, probe->transport);
        MUST(uv_timer_start(&probe->timer, on_look, LOOK_EVERY_MS, LOOK_EVERY_MS));
        (void)uv_run(&probe->loop, UV_RUN_DEFAULT);
        reach_take_rows(probe, rows);
        transport_close(probe->transport, NULL, NULL);
    }
    uv_close((uv_handle_t *)&probe->timer, NULL);
    (void)uv_run(&probe->loop, UV_RUN_DEFAULT);
    MUST(uv_loop_close(&probe->loop));
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(invocation, status_name(status), "can't test the connections: %s", detail);
}

static int try_others(const struct invocation *invocation, const char *directory, struct reach_row *rows,
                      uint32_t *ret_count) {
    struct config_detail detail;
    struct reach_probe *probe = calloc(1, sizeof *probe);
    CHECK(probe != NULL);
    enum status status = node_config_load(directory, &probe->config, &detail);
    int code = COMMAND_DONE;
    if (status == STATUS_OK) {
        enum status loaded = address_book_load(&probe->book, &probe->config, &detail);
        (void)loaded; /* a member would start without it too */
        list_members(probe);
        code = run_probe(invocation, probe, rows);
        *ret_count = (uint32_t)probe->count;
    } else {
        code = command_refuse(invocation, status_name(status), "%s", detail.text);
    }
    node_config_wipe(&probe->config);
    free(probe);
    return code;
}

int reach_look(const struct invocation *invocation, const char *directory, struct reach_row *ret_rows,
               uint32_t *ret_count) {
    struct config_detail detail;
    int hold;
    enum status status = directory_hold(directory, &hold, &detail);
    if (status == STATUS_LOCKED) return reach_ask_member(invocation, directory, ret_rows, ret_count);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    int code = try_others(invocation, directory, ret_rows, ret_count);
    directory_release(hold);
    return code;
}
