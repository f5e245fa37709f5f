/* The life of a running member: start, turns, stop (node/node.h). */
#include "node/node.h"
#include "home/successors_file.h"
#include "http/server/api_tls.h"

#include <inttypes.h>
#include <signal.h>
#include <sodium.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "crypto/ed25519.h"
#include "home/directory.h"
#include "home/keys.h"
#include "home/reserve.h"
#include "ledger/repage.h"
#include "ledger/sift.h"
#include "node/commitment.h"
#include "node/peer_info.h"
#include "node/state.h"

/* Evidence is refused below this much room on the disk: votes and blocks must still fit. */
#define DISK_LOW_BYTES     ((uint64_t)64 * 1024 * 1024)
#define DISK_LOOK_EVERY_US UINT64_C(1000000)
/* HTTP takes up to 1088 connections, peers and half-open ones come on top. */
#define DESCRIPTORS_WANTED 4096

/* --- the turn --- */

static void node_on_timer(uv_timer_t *timer);
static void node_stop(struct node *node, int exit_status);

static void arm_timer(struct node *node) {
    uint64_t deadline_us = turn_deadline_us(&node->turn);
    uint64_t now_us = uv_hrtime() / 1000;
    if (deadline_us == UINT64_MAX) {
        uv_timer_stop(&node->timer);
        return;
    }
    uint64_t wait_ms = deadline_us <= now_us ? 0 : (deadline_us - now_us + 999) / 1000;
    uv_update_time(node->loop);
    uv_timer_start(&node->timer, node_on_timer, wait_ms, 0);
}

static enum status node_commit_turn(void *context) {
    struct node *node = context;
    if (node->lane_moved) (void)node_mark_amnesia(node); /* it is tried again after the commit */
    return ledger_commit(node->ledger);
}

static void note_certified(struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    node->certified_height = status.certified_height;
    node->defers_certificate = false;
}

static bool node_has_new_certificate(const struct node *node) {
    struct replica_status status;
    replica_status(node->replica, &status);
    return status.certified_height > node->certified_height;
}

/* Releases everything that waited for the commit. */
static void node_on_durable(void *context) {
    struct node *node = context;
    if (node->roster_moved) node_take_key(node);
    if (node->lane_moved) node_lane_follow(node);
    node_end_old_key(node);
    node_keep_handovers(node);
    node_note_reach(node);
    node_tell_health(node);
    node_release(node);
    bridge_release(node->bridge);
    note_certified(node);
    index_committed(node->index);
    node_await_idle(node);
    http_committed(node->http, replica_kept(node->replica));
    if (node->forgetful) node_look_for_reminded(node);
}

static void node_on_deferred(void *context) {
    struct node *node = context;
    node_release(node);
    node->defers_certificate = node_has_new_certificate(node);
}

/* Logs changes of the turn's state. */
static void tell_turn(struct node *node, enum turn_state before) {
    const struct turn *turn = &node->turn;
    if (turn->state == before) return;
    switch (turn->state) {
    case TURN_WAITING:
        node_log(LOG_ERROR,
                 "the ledger can't be written (%s): serving reads only until space is freed; retrying every second",
                 ledger_error_text(node->ledger));
        break;
    case TURN_OPEN:
        node_log(LOG_INFO,
                 "disk space is available again after %" PRIu64 " s: pending writes are saved; %" PRIu64
                 " frames dropped so far",
                 (uv_hrtime() / 1000 - turn->waiting_since_us) / 1000000, turn->passed_over);
        break;
    case TURN_FAILED:
        node_log(LOG_ERROR, "the ledger can't be written (%s): stopping", ledger_error_text(node->ledger));
        node_stop(node, 1);
        break;
    }
}

static void node_on_turn(uv_prepare_t *handle) {
    struct node *node = handle->data;
    enum turn_state before = node->turn.state;
    if (node->closing) return;
    bridge_resume(node->bridge);
    node_carry_on(node);
    node_follow_twin(node);
    if (node->mending->height > 0) turn_touched(&node->turn); /* nothing is deferred, so it can restart at any turn */
    if (http_is_watched(node->http) && node_has_new_certificate(node)) turn_touched(&node->turn);
    turn_end(&node->turn, node_now(node));
    if (node_guests_have_changed(node)) node->roster_moved = true;
    if (node->roster_moved && turn_is_open(&node->turn)) {
        node_follow_roster(node);
        turn_end(&node->turn, node_now(node)); /* the replica has just seen links go down */
    }
    tell_turn(node, before);
    if (node->arrival.is_whole && turn_is_open(&node->turn)) {
        node_log(LOG_INFO, "received the snapshot of height %" PRIu64 ": restarting from it",
                 node->arrival.record.height);
        node->begins_again = true;
        node_stop(node, 0);
    }
    if (!node->closing && !node->turn.dirty && turn_is_open(&node->turn) && node_mending_is_done(node)) {
        node_log(LOG_INFO, "the damaged height is repaired: restarting to load the rest of the ledger");
        node->restarts = true;
        node_stop(node, 0);
    }
    if (!node->closing) arm_timer(node);
}

static void node_on_timer(uv_timer_t *timer) {
    struct node *node = timer->data;
    enum turn_state before = node->turn.state;
    if (node->closing) return;
    turn_on_tick(&node->turn, node_now(node));
    tell_turn(node, before);
}

/* --- the transport's and http's callbacks --- */

static void node_on_transport_frame(void *context, uint32_t from, struct slice frame) {
    struct node *node = context;
    if (node->closing) return;
    if (notices_are_meant(frame))
        node_gossip_take(node, from, frame);
    else
        turn_on_frame(&node->turn, node_now(node), from, frame);
}

static void node_on_transport_link(void *context, uint32_t member, bool up) {
    struct node *node = context;
    if (node->closing) return;
    node_log(LOG_INFO, "link to %s is %s", node_member_name(node, member), up ? "up" : "down");
    if (up) node_note_peer_info(node, member);
    if (up) node_clock_hear_peer(node, member);
    if (up && node->http != NULL) http_on_link(node->http, member);
    if (up) node_gossip_greet(node, member);
    if (up) replica_on_rules(node->replica, member, transport_rules(node->transport, member));
    turn_on_link(&node->turn, node_now(node), member, up);
}

/* What the transport's statuses mean for a connection (transport/transport.h); the others speak for themselves. */
static const char *refusal_text(enum status why) {
    switch (why) {
    case STATUS_UNKNOWN_MEMBER: return "its key does not belong to a member";
    case STATUS_CONFLICT: return "it presented a different key than expected";
    case STATUS_NOT_ALLOWED: return "it does not recognise this member's key";
    case STATUS_DUPLICATE: return "another machine with the same key is connected already";
    case STATUS_BAD_FORMAT: return "it does not speak the members' protocol (TLS 1.3)";
    case STATUS_OLDER_RELEASE: return "it runs a release before " OLDEST_PEER_RELEASE " (upgrade it)";
    case STATUS_TRUNCATED: return "it disconnected before authenticating";
    case STATUS_UNAVAILABLE: return "it did not authenticate in time";
    default: return status_text(why);
    }
}

/* A hint for a member that was away while all the others changed keys. */
static const char *learning_text(const struct node *node, enum status why) {
    if (why != STATUS_UNKNOWN_MEMBER && why != STATUS_CONFLICT) return "";
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        if (transport_link_up(node->transport, m)) return "";
    return "; if the members have changed their keys, run: credimus member learn";
}

static void node_on_transport_refused(void *context, const char *peer_address, enum status why) {
    /* At most ten lines a second, so that an attacker can't flood the log. */
    static uint64_t second, lines;
    const struct node *node = context;
    uint64_t current = uv_hrtime() / 1000000000;
    if (current != second) lines = 0;
    second = current;
    if (lines++ < 10)
        node_log(LOG_WARNING, "refused a connection with %s: %s in epoch %" PRIu64 "%s", peer_address,
                 refusal_text(why), node_link_roster(node)->epoch, learning_text(node, why));
}

struct replica *node_replica(void *context) {
    return ((struct node *)context)->replica;
}

static void backend_submitted(void *context) { turn_touched(&((struct node *)context)->turn); }

/* Clients never see that a certificate was deferred: the first one makes its commit due. */
static bool backend_holds_requests(void *context) {
    struct node *node = context;
    if (!node->defers_certificate || !turn_is_open(&node->turn)) return false;
    turn_touched(&node->turn);
    return true;
}

enum http_disk node_disk(void *context) {
    struct node *node = context;
    if (node->turn.state == TURN_WAITING) return HTTP_DISK_FULL;
    uint64_t now_us = uv_hrtime() / 1000;
    if (node->disk_looked_us == 0 || now_us > node->disk_looked_us + DISK_LOOK_EVERY_US) {
        bool was_low = node->disk_low;
        node->disk_looked_us = now_us;
        node->disk_low = reserve_disk_room(node->config->directory) < DISK_LOW_BYTES;
        if (node->disk_low && !was_low)
            node_log(LOG_ERROR, "less than %" PRIu64 " MiB of the disk are free: bans and other reports are refused",
                     DISK_LOW_BYTES >> 20);
        if (was_low && !node->disk_low) node_log(LOG_INFO, "the disk has room for reports again");
    }
    return node->disk_low ? HTTP_DISK_LOW : HTTP_DISK_ROOM;
}

/* A reserve that made the disk low would be of no use. */
void node_keep_reserve(struct node *node) {
    const char *directory = node->config->directory;
    if (node_disk(node) == HTTP_DISK_ROOM && reserve_disk_room(directory) > DISK_LOW_BYTES + RESERVE_BYTES)
        reserve_fill(directory);
}

static uint64_t backend_engine_quiet_us(void *context) {
    struct node *node = context;
    return node->bridge->connections > 0 ? node_now(node).mono_us - node->bridge->moved_us : 0;
}

static bool backend_lacks_engine(void *context) {
    const struct bridge *bridge = ((struct node *)context)->bridge;
    return bridge->server != NULL && bridge->connections == 0;
}

static bool backend_accepting(void *context, enum status *ret_why) {
    struct node *node = context;
    bool open = !node->closing && node->turn.state != TURN_FAILED;
    if (open && node_disk(node) == HTTP_DISK_ROOM) return true;
    *ret_why = open ? STATUS_DISK_FULL : STATUS_UNAVAILABLE;
    return false;
}

/* The key is the only secret behind a commitment's salt (node/commitment.h). */
static void backend_commit(void *context, const struct item_ask *ask, uint32_t hypothesis, struct hash *ret_hash) {
    const struct commitment_question question = {.title = ask->title,
                                                 .hypotheses_count = ask->hypotheses_count,
                                                 .hypotheses = ask->hypotheses,
                                                 .mode = ask->mode,
                                                 .family = ask->family};
    commitment_make(((struct node *)context)->config->secret, &question, hypothesis, ret_hash);
}

/* The commitment may be from the previous key or a destroyed one. */
static enum status backend_open(void *context, const struct record_belief *belief,
                                uint8_t ret_salt[COMMITMENT_SALT_BYTES], uint32_t *ret_hypothesis) {
    const struct node *node = context;
    const uint8_t *const secrets[] = {node->config->secret, node->config->old_secret, NULL};
    enum status status = STATUS_WRONG_OPENING;
    for (size_t i = 0; i < sizeof secrets / sizeof secrets[0] && status == STATUS_WRONG_OPENING; i++)
        status = node_open_commitment(node, secrets[i], belief, ret_salt, ret_hypothesis);
    return status;
}

static bool backend_link(void *context, uint32_t member, const char **ret_name, const char **ret_address) {
    static char address[TRANSPORT_HOST_BYTES];
    const struct node *node = context;
    if (!transport_link_address(node->transport, member, address)) return false;
    *ret_name = node_member_name(node, member);
    *ret_address = address;
    return true;
}

/* --- stopping --- */

static void node_close_handle(uv_handle_t *handle) {
    if (!uv_is_closing(handle)) uv_close(handle, NULL);
}

static void node_stop(struct node *node, int exit_status) {
    if (node->closing) return;
    node->closing = true;
    node->exit_status = exit_status;
    bridge_detach(node->bridge);
    if (node->http != NULL) http_close(node->http, NULL, NULL);
    if (node->transport != NULL) transport_close(node->transport, NULL, NULL);
    node->http = NULL;
    node->transport = NULL;
    node_close_handle((uv_handle_t *)&node->timer);
    node_close_handle((uv_handle_t *)&node->scrub);
    node_close_handle((uv_handle_t *)&node->watch);
    node_close_handle((uv_handle_t *)&node->tidy);
    node_close_handle((uv_handle_t *)&node->idle);
    node_close_handle((uv_handle_t *)&node->writeback);
    node_close_handle((uv_handle_t *)&node->prepare);
    node_close_handle((uv_handle_t *)&node->interrupted);
    node_close_handle((uv_handle_t *)&node->terminated);
    node_clock_close(node);
    node_gossip_close(node);
    node_service_close(node);
}

static void node_on_signal(uv_signal_t *handle, int number) {
    struct node *node = handle->data;
    node_log(LOG_INFO, "stopping on signal %d", number);
    turn_touched(&node->turn); /* commits what was deferred */
    if (!node->closing) turn_end(&node->turn, node_now(node));
    node_stop(node, 0);
}

/* --- starting --- */

static void tell_way_out(const struct node *node, enum status status) {
    node_log(LOG_ERROR,
             "%s can't be used: %s. Run 'credimus log --check %s' for details. To recover, move it away and restart: "
             "the member will fetch everything from the others",
             node->config->ledger_path, status_text(status), node->config->directory);
}

static enum status open_ledger(struct node *node) {
    char detail[512];
    enum status status = ledger_open(node->config->ledger_path, &node->config->chain, node->config->member,
                                     &node->ledger, detail, sizeof detail);
    if (status != STATUS_OK) node_log(LOG_ERROR, "%s", detail[0] != '\0' ? detail : status_text(status));
    if (status == STATUS_CORRUPT) tell_way_out(node, status);
    TRY(status);
    bool is_rewritten = false;
    status = ledger_repage(node->ledger, &is_rewritten);
    if (status != STATUS_OK) node_log(LOG_ERROR, "%s", ledger_error_text(node->ledger));
    if (is_rewritten)
        node_log(LOG_INFO, "rewrote the ledger with pages of 4 KiB, which make large reports and backups faster");
    return status;
}

static enum status open_replica(struct node *node) {
    enum status status = node_restore(node);
    if (node->replica == NULL) return status;
    turn_init(
        &node->turn, node->replica,
        &(struct turn_host){
            .context = node, .commit = node_commit_turn, .durable = node_on_durable, .deferred = node_on_deferred});
    note_certified(node);
    list_changes_end_block(&node->changes, replica_machine(node->replica), node->certified_height);
    node->roster_moved = false;
    if (status == STATUS_OK) node_take_key(node);
    if (status == STATUS_OK) return STATUS_OK;
    tell_way_out(node, status);
    return status;
}

static enum status node_open_transport(struct node *node) {
    char host[CONFIG_ADDRESS_BYTES], detail[TRANSPORT_DETAIL_BYTES];
    uint16_t port;
    TRY(config_address_split(node->config->listen, host, &port));
    struct transport_config config = {
        .loop = node->loop,
        .listen_host = host,
        .listen_port = port,
        .hides_run = config_is_unguarded(),
        .callbacks = {node, node_on_transport_frame, node_on_transport_link, node_on_transport_refused}};
    char words[TRANSPORT_WORDS_BYTES];
    node_transport_config(node, &config);
    peer_info_words(node->config, words);
    config.words = words;
    enum status status = transport_open(&config, &node->transport, detail, sizeof detail);
    if (status != STATUS_OK) node_log(LOG_ERROR, "can't listen for the other members: %s", detail);
    return status;
}

static const struct token_table *backend_tokens(void *context) {
    struct node *node = context;
    return token_watch_look(&node->tokens, node->config);
}

/* An expired certificate must not keep the member from its group. */
static enum status node_load_identity(struct node *node, struct https_identity **ret_identity) {
    struct config_detail detail;
    if (!config_has_tls(node->config)) return STATUS_OK;
    enum status status = api_tls_load(node->config, ret_identity, &detail);
    if (status != STATUS_OK)
        node_log(LOG_ERROR, "can't serve the API: %s", detail.text);
    else if (api_tls_check_time(node->config, *ret_identity, node_now(node).wall_us, &detail) != STATUS_OK)
        node_log(LOG_ERROR, "%s", detail.text);
    return status;
}

static struct slice backend_successors(void *context) {
    const struct node *node = context;
    return slice_of(node->successors, node->successors_bytes);
}

static bool backend_sift(void *context, uint32_t member, struct slice bytes, uint64_t *seq) {
    return ledger_sift(((struct node *)context)->ledger, member, bytes, seq);
}

static enum status open_http(struct node *node) {
    char host[CONFIG_ADDRESS_BYTES], detail[HTTP_DETAIL_BYTES];
    uint16_t port;
    struct https_identity *identity = NULL;
    TRY(config_address_split(node->config->api, host, &port));
    TRY(node_load_identity(node, &identity));
    const struct http_backend backend = {.context = node,
                                         .replica = node_replica,
                                         .now = node_time_now,
                                         .clock = &node->clock.guard,
                                         .judge_clock = node_clock_judge,
                                         .submitted = backend_submitted,
                                         .holds_requests = backend_holds_requests,
                                         .accepting = backend_accepting,
                                         .disk = node_disk,
                                         .lacks_engine = backend_lacks_engine,
                                         .engine_quiet_us = backend_engine_quiet_us,
                                         .lost_file = node_lost_file,
                                         .outdated_backup = node_outdated_backup,
                                         .commit = backend_commit,
                                         .open = backend_open,
                                         .certificate = node_certificate,
                                         .certificate_family = node_certificate_family,
                                         .certificate_report = node_certificate_report,
                                         .sift = backend_sift,
                                         .span = node_span,
                                         .delta = node_delta,
                                         .receipt = node_receipt,
                                         .snapshot = node_snapshot,
                                         .snapshot_chunk = node_snapshot_chunk,
                                         .kept = node_kept,
                                         .tokens = backend_tokens,
                                         .successors = backend_successors,
                                         .reload = node_reload_soon,
                                         .peer = node_peer,
                                         .link = backend_link};
    const struct http_config config = {.loop = node->loop,
                                       .host = host,
                                       .port = port,
                                       .token = node->config->token,
                                       .token_write = node->config->token_write,
                                       .token_read = node->config->token_read,
                                       .identity = identity,
                                       .backend = &backend,
                                       .index = node->index,
                                       .services = node->launch->services,
                                       .commands = node->launch->commands,
                                       .readers = (enum http_readers)node->config->readers,
                                       .public_lists = node->config->public_lists,
                                       .audit_directory = node->config->directory,
                                       .requests_per_second = node->config->requests_per_second};
    enum status status = http_open(&config, &node->http, detail, sizeof detail);
    if (status != STATUS_OK) node_log(LOG_ERROR, "can't serve the API: %s", detail);
    if (status == STATUS_OK) api_tls_announce(node->config, identity);
    https_identity_release(identity);
    return status;
}

static void node_open_handles(struct node *node) {
    MUST(uv_timer_init(node->loop, &node->timer));
    MUST(uv_timer_init(node->loop, &node->gossip));
    MUST(uv_timer_init(node->loop, &node->tidy));
    MUST(uv_timer_init(node->loop, &node->idle));
    MUST(uv_timer_init(node->loop, &node->writeback));
    MUST(uv_prepare_init(node->loop, &node->prepare));
    MUST(uv_signal_init(node->loop, &node->interrupted));
    MUST(uv_signal_init(node->loop, &node->terminated));
    node->timer.data = node->gossip.data = node->tidy.data = node->idle.data = node->writeback.data =
        node->prepare.data = node->interrupted.data = node->terminated.data = node;
    node_clock_open(node);
    node_scrub_open(node);
    node_service_open(node);
}

static enum status open_all(struct node *node) {
    TRY(open_ledger(node));
    node->drops_ledger = ledger_is_new(node->ledger);
    TRY(node_found(node));
    TRY(node_carried_open(node));
    node->successors = successors_file_load(node->config, node_now(node).wall_us, &node->successors_bytes);
    node_index_open(node);
    TRY(open_replica(node));
    TRY(node_open_transport(node));
    TRY(bridge_attach(node->bridge, node));
    TRY(open_http(node));
    /* Last, so that a start that fails creates no side files. */
    node_index_prune(node);
    index_start(node->index);
    return STATUS_OK;
}

static enum status node_start(struct node *node, bool recover) {
    enum replica_memory memory;
    TRY(open_all(node));
    node->drops_ledger = false;
    TRY(node_look_for_amnesia(node, recover, &memory));
    /* Last opened, first run: the commit comes before the transport's own flush of the same turn. */
    uv_prepare_start(&node->prepare, node_on_turn);
    uv_signal_start(&node->interrupted, node_on_signal, SIGINT);
    uv_signal_start(&node->terminated, node_on_signal, SIGTERM);
    replica_start(node->replica, node_now(node), memory);
    TRY(node_look_at_replica(node));
    turn_touched(&node->turn);
    node_log(LOG_INFO, "%s (member %" PRIu32 " of %" PRIu32 ") is up: members at %s, API at %s://%s",
             node_member_name(node, node->config->member), node->config->member,
             roster_heads(replica_roster(node->replica)), node->config->listen,
             config_has_tls(node->config) ? "https" : "http", node->config->api);
    node_clock_begin(node);
    node_tell_membership(node);
    node_tell_replaced(node);
    node_gossip_begin(node);
    node_scrub_begin(node);
    node_tidy_soon(node);
    node_service_ready(node);
    return STATUS_OK;
}

static void free_node(struct node *node) {
    index_close(node->index);
    ledger_close(node->ledger);
    if (node->drops_ledger) node_remove_ledger(node->config->ledger_path);
    witness_close(&node->witness);
    directory_release(node->hold);
    node_release_replica(node);
    token_watch_free(&node->tokens);
    free(node->outbox);
    free(node->outbox_data);
    node_arrival_free(node);
    node_carried_close(node);
    free(node->successors);
    node_certificate_free(node);
    free(node->certificate);
    free(node->pieces);
    if (node->config != NULL) node_config_wipe(node->config);
    free(node->config);
    free(node);
}

/* A shell's soft limit is too low for all clients, peers and ledger files at full load. */
static void raise_descriptor_limit(void) {
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= DESCRIPTORS_WANTED) return;
    limit.rlim_cur = limit.rlim_max < DESCRIPTORS_WANTED ? limit.rlim_max : DESCRIPTORS_WANTED;
    if (setrlimit(RLIMIT_NOFILE, &limit) != 0) node_log(LOG_WARNING, "can't raise the limit on open files");
}

/* A member that validates signatures differently would eventually diverge from its group. */
static bool library_will_do(void) {
    enum status status = ed25519_library_check();
    if (status == STATUS_OK) return true;
    node_log(LOG_ERROR,
             "libsodium %s validates %s differently from what the protocol requires, so this member won't start; "
             "install the version that your distribution supports",
             sodium_version_string(), status == STATUS_BAD_KEY ? "public keys" : "signatures");
    return false;
}

/* Options and state that carry over when the member restarts with a new ledger. */
struct node_run_options {
    uv_loop_t loop;
    struct bridge bridge;
    struct mending mending;
    bool recover;
    bool takes_snapshots;
    bool again;
};

static int run_once(const struct node_launch *launch, struct node_run_options *running) {
    struct node *node = calloc(1, sizeof *node);
    CHECK(node != NULL);
    node->config = calloc(1, sizeof *node->config);
    node->certificate_bytes = CERTIFICATE_BYTES_MAX;
    node->certificate = malloc(CERTIFICATE_BYTES_MAX);
    node->pieces = malloc(CERTIFICATE_BYTES_MAX);
    CHECK(node->config != NULL && node->certificate != NULL && node->pieces != NULL);
    struct config_detail detail;
    running->again = false;
    node->launch = launch;
    node->wants_history = launch->wants_history;
    node->takes_snapshots = running->takes_snapshots;
    node->hold = node->witness.file = -1;
    enum status status = node_config_load(launch->directory, node->config, &detail);
    if (status == STATUS_OK) status = directory_hold(launch->directory, &node->hold, &detail);
    if (status != STATUS_OK) {
        node_log(LOG_ERROR, "%s", detail.text);
        free_node(node);
        return 1;
    }
    node->loop = &running->loop;
    node->bridge = &running->bridge;
    node->mending = &running->mending;
    node_open_handles(node);
    if (node_start(node, running->recover) != STATUS_OK) node_stop(node, 1);
    uv_run(node->loop, UV_RUN_DEFAULT);
    int exit_status = node->exit_status;
    running->again = node->begins_again || node->restarts;
    /* --recover is in the markers now. A snapshot below the unread heights leaves their votes behind. */
    running->recover =
        node->begins_again && running->mending.height > 0 && node->arrival.record.height < running->mending.until;
    /* What failed once would fail again. */
    if (node->begins_again) running->takes_snapshots = node_begin_again(node) == STATUS_OK;
    free_node(node);
    return exit_status;
}

int node_run(const struct node_launch *launch) {
    if (!library_will_do()) return 1;
    raise_descriptor_limit();
    node_reuse_buffers();
    (void)sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0); /* else each of its allocations takes a lock */
    struct node_run_options running = {.recover = launch->recover, .takes_snapshots = true};
    int exit_status = uv_loop_init(&running.loop);
    CHECK(exit_status == 0);
    do {
        exit_status = run_once(launch, &running);
    } while (running.again);
    bridge_close(&running.bridge);
    uv_run(&running.loop, UV_RUN_DEFAULT);
    uv_loop_close(&running.loop);
    return exit_status;
}
