/* Opens and closes a client. Its trust comes from a file of the caller's, never from the server. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "home/trust.h"
#include "session/requests.h"

enum { OPENING_TIMEOUT_MS = 30000 };
/* The size of the options in the first release. */
#define OPENING_OPTIONS_BYTES offsetof(struct credimus_client_options, waivers)

static int opening_refuse(struct credimus_client *client, enum status status, const struct config_detail *detail) {
    return status == STATUS_NO_SPACE ? session_lack_memory(client)
                                     : session_say(client, CREDIMUS_E_ARGUMENT, "%s", detail->text);
}

static int opening_check(struct credimus_client *client, const struct credimus_client_options *options) {
    const struct {
        const char *name, *text;
    } texts[] = {{"directory", options->directory},
                 {"url", options->url},
                 {"token_file", options->token_file},
                 {"ca_file", options->ca_file},
                 {"genesis_file", options->genesis_file}};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (texts[i].text != NULL &&
            (texts[i].text[0] == '\0' || strnlen(texts[i].text, CONFIG_PATH_BYTES) == CONFIG_PATH_BYTES))
            return session_say(client, CREDIMUS_E_ARGUMENT, "%s: expected NULL, or 1 to %d bytes", texts[i].name,
                               CONFIG_PATH_BYTES - 1);
    if (options->waivers >= 2 * CREDIMUS_ALLOW_REFUTED)
        return session_say(client, CREDIMUS_E_ARGUMENT, "waivers: expected those of credimus/rely.h");
    if (options->checkers != NULL && strnlen(options->checkers, sizeof client->checkers) == sizeof client->checkers)
        return session_say(client, CREDIMUS_E_ARGUMENT, "checkers: expected at most %d bytes",
                           TRACK_CHECKERS_BYTES_MAX);
    if ((options->directory == NULL) == (options->url == NULL))
        return session_say(client, CREDIMUS_E_ARGUMENT, "options: give either directory or url");
    if (options->directory != NULL && client_is_url(options->directory))
        return session_say(client, CREDIMUS_E_ARGUMENT, "directory: this is a URL, so give it as url");
    if (options->url != NULL && options->genesis_file == NULL)
        return session_say(client, CREDIMUS_E_ARGUMENT,
                           "genesis_file: a url needs one, since a server can't vouch for itself");
    if (options->ca_file != NULL && (options->url == NULL || strncmp(options->url, "https://", 8) != 0))
        return session_say(client, CREDIMUS_E_ARGUMENT, "ca_file: it is only for a url that begins with https://");
    return 0;
}

/* Each handshake of TLS reads a file again, and a daemon changes its working directory. */
static int opening_anchor(struct credimus_client *client, const char *path, char ret_path[CONFIG_PATH_BYTES]) {
    char here[CONFIG_PATH_BYTES] = "";
    const bool is_known = path[0] == '/' || getcwd(here, sizeof here) != NULL;
    if (is_known &&
        snprintf(ret_path, CONFIG_PATH_BYTES, "%s%s%s", here, path[0] == '/' ? "" : "/", path) < CONFIG_PATH_BYTES)
        return 0;
    return session_say(client, CREDIMUS_E_ARGUMENT, "%s has no absolute path of at most %d bytes", path,
                       CONFIG_PATH_BYTES - 1);
}

static int opening_aim(struct credimus_client *client, const struct credimus_client_options *options) {
    char path[CONFIG_PATH_BYTES];
    struct config_detail detail;
    const char *named = options->directory != NULL ? options->directory : options->ca_file;
    client_loader *load = options->token_file != NULL ? node_config_load_public : node_config_load_client;
    if (named != NULL) SESSION_TRY(opening_anchor(client, named, path));
    const enum status status =
        options->directory != NULL
            ? client_at_directory(NULL, path, load, options->token_file, &client->connection, &detail)
            : client_at_url(NULL, options->url, options->token_file, named != NULL ? path : NULL, &client->connection,
                            &detail);
    if (status != STATUS_OK) return opening_refuse(client, status, &detail);
    client_set_bounds(client->connection, &client->bounds);
    return 0;
}

/* Of `client->genesis`, and the handovers after it. */
static int opening_trust(struct credimus_client *client, struct slice handovers) {
    struct writer genesis = writer_of(client->scratch, CREDIMUS_GENESIS_SIZE);
    genesis_chain(&client->genesis, &client->chain);
    genesis_put(&genesis, &client->genesis);
    client->trust = malloc(credimus_trust_size());
    if (client->trust == NULL) return session_lack_memory(client);
    int reason = credimus_trust_open(client->scratch, genesis.bytes, NULL, 0, client->trust);
    if (reason == 0 && handovers.bytes > 0)
        reason = credimus_trust_follow(client->trust, handovers.data, handovers.bytes, client->scratch,
                                       sizeof client->scratch, &client->roster);
    return reason == 0 ? 0
                       : session_say(client, CREDIMUS_E_ARGUMENT, "the genesis: %s", credimus_verify_text(reason));
}

static int opening_trust_file(struct credimus_client *client, const char *path) {
    struct config_detail detail;
    bool is_trust_file;
    struct trust *known = calloc(1, sizeof *known);
    if (known == NULL) return session_lack_memory(client);
    const enum status status = trust_file_load(path, &client->genesis, known, &is_trust_file, &detail);
    const int code = status == STATUS_OK ? opening_trust(client, known->history.handovers)
                                         : opening_refuse(client, status, &detail);
    trust_free(known);
    free(known);
    return code;
}

static int opening_fill(struct credimus_client *client, const struct credimus_client_options *given) {
    struct credimus_client_options options;
    SESSION_TRY(session_take_struct(client, "options", given, OPENING_OPTIONS_BYTES, &options, sizeof options));
    SESSION_TRY(opening_check(client, &options));
    client->timeout_ms = options.timeout_ms > 0 ? options.timeout_ms : OPENING_TIMEOUT_MS;
    client->waivers = (uint32_t)options.waivers;
    if (options.checkers != NULL) (void)snprintf(client->checkers, sizeof client->checkers, "%s", options.checkers);
    client->bounds.cancel_file = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (client->bounds.cancel_file < 0) return session_say(client, CREDIMUS_E_MEMORY, "no file descriptor is left");
    SESSION_TRY(opening_aim(client, &options));
    const struct node_config *member = client_config(client->connection);
    if (options.genesis_file == NULL) {
        client->genesis = member->genesis;
        return opening_trust(client, slice_of(NULL, 0));
    }
    SESSION_TRY(opening_trust_file(client, options.genesis_file));
    if (options.directory == NULL || hash_equal(&member->chain, &client->chain)) return 0;
    return session_say(client, CREDIMUS_E_UNTRUSTED, "the member in %s belongs to another group than %s",
                       options.directory, options.genesis_file);
}

int credimus_client_open(const struct credimus_client_options *options, struct credimus_client **client) {
    if (client == NULL) return CREDIMUS_E_ARGUMENT;
    *client = calloc(1, sizeof **client);
    if (*client == NULL) return CREDIMUS_E_MEMORY;
    (*client)->bounds.cancel_file = -1;
    (*client)->process = getpid();
    const int code = opening_fill(*client, options);
    if (code == 0) return session_begin(*client);
    requests_hang_up(*client);
    return code;
}

void credimus_client_close(struct credimus_client *client) {
    if (client == NULL) return;
    if (client->connection != NULL && client->process != getpid()) client_disown(client->connection);
    requests_hang_up(client);
    if (client->bounds.cancel_file >= 0) (void)close(client->bounds.cancel_file);
    free(client->trust);
    free(client);
}

/* In the child of a fork, it is only noted until a call has adopted the client. */
void credimus_client_cancel(struct credimus_client *client) {
    const int error = errno;
    if (client == NULL || client->bounds.cancel_file < 0) return;
    client->cancelled_in = getpid();
    if (client->process == getpid()) (void)eventfd_write(client->bounds.cancel_file, 1);
    errno = error;
}

const struct credimus_trust *credimus_client_trust(const struct credimus_client *client) {
    return client != NULL && client->connection != NULL ? client->trust : NULL;
}
