/* The parent's side of tables_cli/confined/broker.h. The frames are in tables_cli/confined/relay.h. */
#include "tables_cli/confined/broker.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/options.h"
#include "home/keys.h"
#include "tables_cli/confined/forwarded.h"
#include "tables_cli/confined/relay.h"

enum { BROKER_TIMEOUT_S_MAX = 600, BROKER_REUSED_BYTES = 8 << 20 };

/* An answer that can't be sent is no fault of the child's; how it has ended shows at the next frame. */
static bool broker_answer(const struct channel *channel, uint8_t first, const char *text, int file) {
    (void)confined_answer(channel, slice_of(&first, 1), slice_of_text(text), file);
    return true;
}

/* The member. */

int broker_connect(struct broker *broker, bool writes) {
    const struct invocation *invocation = broker->job.invocation;
    if (broker->client != NULL && (broker->writes || !writes)) return COMMAND_DONE;
    client_close(broker->client);
    broker->client = NULL;
    broker->writes = writes;
    return client_open(invocation, invocation->arguments[0], writes, &broker->client);
}

static bool broker_serve_probe(const struct invocation *invocation, const struct channel *channel) {
    struct config_detail detail = {""};
    struct reply reply = {0};
    struct client *client = NULL;
    const char *member = invocation->arguments[0];
    enum status opened = client_is_url(member)
                             ? client_at_url(NULL, member, NULL, options_ca(invocation), &client, &detail)
                             : client_open_quietly(invocation, member, &client, &detail);
    bool is_there =
        opened == STATUS_OK && client_call(client, "/healthz", slice_of(NULL, 0), NULL, &reply, &detail) == STATUS_OK;
    reply_free(&reply);
    client_close(client);
    return broker_answer(channel, is_there, detail.text, -1);
}

struct broker_upload {
    const struct channel *channel;
    size_t sent;
};

static void broker_pass_progress(void *context, size_t sent, size_t total) {
    struct broker_upload *upload = context;
    uint8_t bytes[16];
    struct writer writer = writer_of(bytes, sizeof bytes);
    if (sent == upload->sent || upload->channel == NULL) return;
    upload->sent = sent;
    writer_put_u64(&writer, sent);
    writer_put_u64(&writer, total);
    if (channel_send(upload->channel, CONFINED_PROGRESS, writer_slice(&writer), slice_of(NULL, 0), -1) != STATUS_OK)
        upload->channel = NULL;
}

static enum status broker_take_request(struct reader reader, struct client_request *ret_request) {
    uint16_t timeout_s;
    uint8_t wants_progress, is_post;
    const char *path, *type;
    TRY(reader_u16(&reader, &timeout_s));
    TRY(reader_u8(&reader, &wants_progress));
    TRY(reader_u8(&reader, &is_post));
    TRY(channel_take_text(&reader, &path));
    TRY(channel_take_text(&reader, &type));
    if (timeout_s == 0 || timeout_s > BROKER_TIMEOUT_S_MAX || wants_progress > 1 || is_post > 1 ||
        (is_post ? *type == '\0' : reader.bytes > 0))
        return STATUS_BAD_VALUE;
    *ret_request = (struct client_request){.path = path,
                                           .body = slice_of(is_post ? reader.data : NULL, reader.bytes),
                                           .content_type = is_post ? type : NULL,
                                           .timeout_seconds = timeout_s,
                                           .progress = wants_progress ? broker_pass_progress : NULL};
    return STATUS_OK;
}

static void broker_pass_reply(const struct channel *channel, const struct reply *reply, const char *text) {
    uint8_t bytes[sizeof(struct config_detail) + 2];
    struct writer head = writer_of(bytes, sizeof bytes);
    writer_put_u16(&head, (uint16_t)reply->status);
    writer_put(&head, text, strlen(text) + 1);
    (void)confined_answer(channel, writer_slice(&head), slice_of(reply->text, reply->bytes), -1);
}

static bool broker_serve_call(struct broker *broker, const struct channel *channel, struct reader reader) {
    struct client_request request;
    struct config_detail detail;
    struct reply reply = {0};
    struct broker_upload upload = {channel, SIZE_MAX};
    if (broker->client == NULL || broker_take_request(reader, &request) != STATUS_OK) return false;
    const struct forwarded_route *route =
        forwarded_find_in(broker->routes, request.path, request.content_type != NULL ? request.content_type : "");
    if (route == NULL) return false;
    bool submits = route->writes && strstr(request.path, "dry_run=true") == NULL;
    request.progress_context = &upload;
    enum status status = client_forward(broker->client, &request, &reply, &detail);
    if (submits) broker->job.outcome = "what it had submitted is kept; run the command again for the rest";
    broker_pass_reply(channel, &reply, status == STATUS_OK ? reply.stale_since : detail.text);
    reply_free(&reply);
    return true;
}

/* imports.db. */

/* The first answer holds, so a child that was taken over can't wander among the files of other members. */
static bool broker_serve_past_path(struct broker *broker, const struct channel *channel, struct reader reader) {
    const char *member = broker->job.invocation->arguments[0];
    struct hash chain;
    uint32_t place;
    if (reader_hash(&reader, &chain) != STATUS_OK || reader_u32(&reader, &place) != STATUS_OK || reader.bytes > 0)
        return false;
    if (!broker->has_past)
        broker->has_past = past_path(client_is_url(member) ? NULL : member, &chain, place, broker->past);
    return broker_answer(channel, broker->has_past, broker->past, -1);
}

/* SQLite keeps the journal beside the file that a link leads to. */
static bool broker_journal(const struct broker *broker, char ret_path[PATH_MAX + sizeof RELAY_JOURNAL_ENDING]) {
    if (!broker->has_past || realpath(broker->past, ret_path) == NULL) return false;
    memcpy(ret_path + strlen(ret_path), RELAY_JOURNAL_ENDING, sizeof RELAY_JOURNAL_ENDING);
    return true;
}

/* As SQLite would, whose journal counts only once its name is durable. A link to another file, such as the key, is not
 * handed out: that must be empty or a database. */
static int broker_open_past(const char *path, bool is_journal, bool creates) {
    static const char MAGIC[] = "SQLite format 3";
    char start[sizeof MAGIC];
    struct stat about;
    int file =
        open(path, O_RDWR | O_CLOEXEC | O_NOCTTY | (creates ? O_CREAT : 0) | (is_journal ? O_NOFOLLOW : 0), 0600);
    if (file < 0) return -1;
    ssize_t bytes = lstat(path, &about) == 0 && S_ISLNK(about.st_mode) ? pread(file, start, sizeof start, 0) : 0;
    if (bytes != 0 && (bytes != sizeof start || memcmp(start, MAGIC, sizeof start) != 0)) {
        (void)close(file);
        errno = EACCES;
        return -1;
    }
    (void)fchmod(file, 0600);
    /* SQLite too does without where a directory can't be synced. */
    enum status synced = is_journal && creates ? file_sync_name(path) : STATUS_OK;
    (void)synced;
    return file;
}

static bool broker_serve_past_open(const struct broker *broker, const struct channel *channel, struct reader reader) {
    char journal[PATH_MAX + sizeof RELAY_JOURNAL_ENDING];
    if (reader.bytes != 2 || reader.data[0] > 1 || reader.data[1] > 1) return false;
    bool is_journal = reader.data[0];
    if (is_journal ? !broker_journal(broker, journal) : !broker->has_past)
        return broker_answer(channel, ENOENT, "", -1);
    int file = broker_open_past(is_journal ? journal : broker->past, is_journal, reader.data[1]);
    (void)broker_answer(channel, file < 0 ? (uint8_t)errno : 0, "", file);
    if (file >= 0) (void)close(file);
    return true;
}

static bool broker_serve_past_remove(const struct broker *broker, const struct channel *channel) {
    char journal[PATH_MAX + sizeof RELAY_JOURNAL_ENDING];
    if (!broker_journal(broker, journal)) return broker_answer(channel, ENOENT, "", -1);
    return broker_answer(channel, unlink(journal) == 0 ? 0 : (uint8_t)errno, "", -1);
}

static bool broker_serve(void *context, const struct channel *channel, const struct channel_frame *frame) {
    struct broker *broker = context;
    struct reader reader = channel_reader(frame);
    switch (frame->kind) {
    case CONFINED_MEMBER:
        return reader.bytes == 1 && reader.data[0] <= 1 &&
               broker_answer(channel, (uint8_t)broker_connect(broker, reader.data[0]), "", -1);
    case CONFINED_PROBE: return reader.bytes == 0 && broker_serve_probe(broker->job.invocation, channel);
    case CONFINED_CALL: return broker_serve_call(broker, channel, reader);
    case CONFINED_PAST_PATH: return broker_serve_past_path(broker, channel, reader);
    case CONFINED_PAST_OPEN: return broker_serve_past_open(broker, channel, reader);
    case CONFINED_PAST_REMOVE: return reader.bytes == 0 && broker_serve_past_remove(broker, channel);
    default: return false;
    }
}

/* The member's ports. */

static bool broker_mentions(const char *text, uint16_t port) {
    char word[8];
    size_t bytes = (size_t)snprintf(word, sizeof word, ":%u", (unsigned)port);
    for (const char *at = text; at != NULL && (at = strstr(at, word)) != NULL; at++)
        if (at[bytes] < '0' || at[bytes] > '9') return true;
    return false;
}

/* Landlock knows no hosts, so a port stays open if a download or its proxy may need the same number elsewhere. */
static bool broker_needs_port(const struct confined_job *job, uint16_t port) {
    static const char *const proxies[] = {"http_proxy", "https_proxy", "all_proxy", "HTTPS_PROXY", "ALL_PROXY"};
    bool is_needed = port == 80 || port == 443;
    for (size_t i = 0; i < job->urls_count; i++) is_needed |= broker_mentions(job->urls[i], port);
    for (size_t i = 0; i < sizeof proxies / sizeof *proxies; i++)
        is_needed |= broker_mentions(getenv(proxies[i]), port);
    return is_needed;
}

/* `address` ends with ":PORT", or with that and a path; 0 for any other, or for a port that is needed. */
static uint16_t broker_port_to_close(const struct confined_job *job, const char *address) {
    const char *colon = strrchr(address, ':');
    unsigned long port = colon != NULL && strncmp(address, "unix:", 5) != 0 ? strtoul(colon + 1, NULL, 10) : 0;
    return port <= UINT16_MAX && !broker_needs_port(job, (uint16_t)port) ? (uint16_t)port : 0;
}

/* The API only lets it read without a token. CometBFT's ports ask for nothing, so they are worth a warning. */
static void broker_close_ports(struct confined_job *job) {
    const char *member = job->invocation->arguments[0];
    uint16_t *ports = job->sandbox.closed_ports;
    struct config_detail detail;
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    if (client_is_url(member)) {
        ports[0] = broker_port_to_close(job, member);
    } else if (node_config_load_public(member, config, &detail) == STATUS_OK) {
        const char *addresses[SANDBOX_PORTS_MAX] = {config->cometbft.abci, config->cometbft.rpc, config->api,
                                                    config->listen};
        for (size_t i = 0; i < SANDBOX_PORTS_MAX; i++) ports[i] = broker_port_to_close(job, addresses[i]);
        job->needs_ports = ports[0] != 0 || ports[1] != 0;
    }
    free(config);
}

/* Running. */

/* Each request and answer has a large buffer, whose pages glibc would give back and fault in again. */
static void broker_reuse_buffers(void) {
#ifdef __GLIBC__
    (void)mallopt(M_MMAP_THRESHOLD, BROKER_REUSED_BYTES);
    (void)mallopt(M_TRIM_THRESHOLD, 2 * BROKER_REUSED_BYTES);
#endif
}

void broker_begin(const struct invocation *invocation, struct broker *ret_broker) {
    *ret_broker = (struct broker){.job = confined_job_of(invocation), .routes = forwarded_routes};
    ret_broker->job.serve = broker_serve;
    ret_broker->job.context = ret_broker;
    ret_broker->job.meanwhile = client_prepare;
    broker_reuse_buffers();
}

int broker_run(struct broker *broker, int (*work)(const struct invocation *invocation)) {
    free(broker->job.result.data);
    broker->job.result = (struct channel_frame){0};
    broker->job.outcome = "nothing was submitted";
    if (broker->job.sandbox.has_network) broker_close_ports(&broker->job);
    if (confined_is_child()) relay_install(broker->job.invocation);
    return confined_run(&broker->job, work);
}

void broker_end(struct broker *broker) {
    free(broker->job.result.data);
    client_close(broker->client);
}
