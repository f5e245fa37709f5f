/* A member's directory (home/config.h). Each file is validated alone before it is compared with the others, so that
 * an error names the right file. */
#include "home/config.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "base/region.h"
#include "base/size.h"
#include "crypto/secret.h"
#include "home/address.h"
#include "home/directory.h"
#include "home/keys.h"
#include "wire/handover_file.h"

enum { CONFIG_BYTES_MAX = 256 * 1024 };

void config_detail_set(struct config_detail *ret_detail, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(ret_detail->text, sizeof ret_detail->text, format, arguments);
    va_end(arguments);
}

enum status config_path(const char *directory, const char *name, char *ret_path, size_t path_bytes) {
    char path[CONFIG_PATH_BYTES];
    int bytes = snprintf(path, sizeof path, "%s/%s", directory, name);
    if (bytes < 0 || (size_t)bytes >= sizeof path || (size_t)bytes >= path_bytes) return STATUS_TOO_LARGE;
    memcpy(ret_path, path, (size_t)bytes + 1);
    return STATUS_OK;
}

/* 1 .. 65535 without sign or leading zero. */
static enum status port_parse(const char *text, uint16_t *ret_port) {
    uint32_t port = 0;
    size_t digits = strlen(text);
    if (digits < 1 || digits > 5 || text[0] == '0') return STATUS_BAD_FORMAT;
    for (const char *at = text; *at != '\0'; at++) {
        if (*at < '0' || *at > '9') return STATUS_BAD_FORMAT;
        port = port * 10 + (uint32_t)(*at - '0');
    }
    if (port > UINT16_MAX) return STATUS_BAD_VALUE;
    *ret_port = (uint16_t)port;
    return STATUS_OK;
}

enum status config_address_split(const char *address, char *ret_host, uint16_t *ret_port) {
    if (strlen(address) >= CONFIG_ADDRESS_BYTES) return STATUS_BAD_FORMAT;
    const char *colon = strrchr(address, ':');
    if (colon == NULL) return STATUS_BAD_FORMAT;
    const char *host = address;
    size_t bytes = (size_t)(colon - address);
    if (bytes >= 2 && host[0] == '[' && host[bytes - 1] == ']') {
        host++;
        bytes -= 2;
    } else if (memchr(host, ':', bytes) != NULL) {
        return STATUS_BAD_FORMAT; /* IPv6 is ambiguous without brackets */
    }
    for (size_t i = 0; i < bytes; i++) {
        if (host[i] <= ' ' || host[i] == 0x7f || host[i] == '/' || host[i] == '[') return STATUS_BAD_FORMAT;
    }
    if (bytes == 0) return STATUS_BAD_FORMAT;
    TRY(port_parse(colon + 1, ret_port));
    memcpy(ret_host, host, bytes);
    ret_host[bytes] = '\0';
    return STATUS_OK;
}

/* The input being parsed, for error messages. */
struct config_source {
    const char *path;
    struct slice text;
    uint32_t line; /* of the current key */
};

typedef enum status take_value(const struct config_source *source, const json_t *value, struct node_config *config,
                               struct config_detail *ret_detail);

static enum status address_take(const struct config_source *source, const char *what, const json_t *value,
                                char ret_address[CONFIG_ADDRESS_BYTES], struct config_detail *ret_detail) {
    char host[CONFIG_ADDRESS_BYTES];
    uint16_t port;
    const char *address = json_is_string(value) ? json_string_value(value) : "";
    enum status status = config_address_split(address, host, &port);
    if (status != STATUS_OK) {
        config_detail_set(
            ret_detail,
            "%s, line %u: %s \"%.*s\" is not an address like 127.0.0.1:7100 or [::1]:7100, with a port from 1 to 65535",
            source->path, source->line, what, CONFIG_ADDRESS_BYTES, address);
        return status;
    }
    (void)snprintf(ret_address, CONFIG_ADDRESS_BYTES, "%s", address);
    return STATUS_OK;
}

static enum status member_take(const struct config_source *source, const json_t *value, struct node_config *config,
                               struct config_detail *ret_detail) {
    if (!json_is_integer(value)) {
        config_detail_set(ret_detail, "%s, line %u: \"member\" must be an integer, the number of this member in %s",
                          source->path, source->line, GENESIS_FILE);
        return STATUS_BAD_FORMAT;
    }
    json_int_t member = json_integer_value(value);
    if (member < 0 || member >= MEMBERS_MAX) {
        config_detail_set(ret_detail, "%s, line %u: \"member\" is %lld, but a group has places 0 to %d", source->path,
                          source->line, (long long)member, MEMBERS_MAX - 1);
        return STATUS_UNKNOWN_MEMBER;
    }
    config->member = (uint32_t)member;
    return STATUS_OK;
}

static enum status listen_take(const struct config_source *source, const json_t *value, struct node_config *config,
                               struct config_detail *ret_detail) {
    return address_take(source, "\"listen\"", value, config->listen, ret_detail);
}

static enum status api_take(const struct config_source *source, const json_t *value, struct node_config *config,
                            struct config_detail *ret_detail) {
    return address_take(source, "\"api\"", value, config->api, ret_detail);
}

/* One entry per place; trailing vacant places may be omitted. */
static enum status peers_take(const struct config_source *source, const json_t *peers, struct node_config *config,
                              struct config_detail *ret_detail) {
    uint32_t heads = genesis_heads(&config->genesis);
    size_t count = json_array_size(peers);
    if (!json_is_array(peers) || count < heads || count > MEMBERS_MAX) {
        config_detail_set(
            ret_detail,
            "%s, line %u: \"peers\" must be an array of %u addresses, one for each member of the genesis in its order, and up to %u more for later members",
            source->path, source->line, heads, MEMBERS_MAX - heads);
        return STATUS_BAD_VALUE;
    }
    for (uint32_t i = 0; i < count; i++) {
        char what[32];
        const json_t *peer = json_array_get(peers, i);
        (void)snprintf(what, sizeof what, "peer %u,", i);
        if (!json_is_null(peer)) TRY(address_take(source, what, peer, config->peers[i], ret_detail));
    }
    return STATUS_OK;
}

static enum status log_level_take(const struct config_source *source, const json_t *value, struct node_config *config,
                                  struct config_detail *ret_detail) {
    if (json_is_string(value) && log_level_parse(json_string_value(value), &config->log_level)) return STATUS_OK;
    config_detail_set(ret_detail,
                      "%s, line %u: \"log_level\" must be one of \"debug\", \"info\", \"warning\", \"error\"",
                      source->path, source->line);
    return STATUS_BAD_VALUE;
}

static enum status log_format_take(const struct config_source *source, const json_t *value,
                                   struct node_config *config, struct config_detail *ret_detail) {
    if (json_is_string(value) && log_format_parse(json_string_value(value), &config->log_format)) return STATUS_OK;
    config_detail_set(ret_detail, "%s, line %u: \"log_format\" must be \"text\" or \"json\"", source->path,
                      source->line);
    return STATUS_BAD_VALUE;
}

static enum status requests_take(const struct config_source *source, const json_t *value, struct node_config *config,
                                 struct config_detail *ret_detail) {
    json_int_t requests = json_is_integer(value) ? json_integer_value(value) : -1;
    if (requests < 0 || requests > CONFIG_REQUESTS_MAX) {
        config_detail_set(ret_detail, "%s, line %u: \"requests_per_second\" must be an integer from 0 to %d",
                          source->path, source->line, CONFIG_REQUESTS_MAX);
        return STATUS_BAD_VALUE;
    }
    config->requests_per_second = (uint32_t)requests;
    return STATUS_OK;
}

/* Ages, then sizes, each with the largest first. There is no "m", which might be months or megabytes. */
static const struct config_retain_suffix {
    const char *text;
    struct retention each;
} config_retain_suffixes[] = {
    {"d", {RETAIN_SECONDS, 86400}},
    {"h", {RETAIN_SECONDS, 3600}},
    {"s", {RETAIN_SECONDS, 1}},
    {"TB", {RETAIN_BYTES, 1000000000000}},
    {"GB", {RETAIN_BYTES, 1000000000}},
    {"MB", {RETAIN_BYTES, 1000000}},
    {NULL, {RETAIN_ALL, 0}},
};

/* A size is rounded up to whole megabytes. */
static bool config_read_retain_text(const char *text, struct retention *ret_retention) {
    size_t digits = strspn(text, "0123456789");
    uint64_t count = digits <= 9 ? strtoull(text, NULL, 10) : 0, bytes;
    const struct config_retain_suffix *suffix = config_retain_suffixes;
    while (suffix->each.unit == RETAIN_SECONDS && strcmp(text + digits, suffix->text) != 0) suffix++;
    if (suffix->each.unit == RETAIN_SECONDS)
        *ret_retention = (struct retention){RETAIN_SECONDS, count * suffix->each.amount};
    else if (text[digits] != '\0' && size_parse(slice_of_text(text), &bytes) == STATUS_OK)
        *ret_retention = (struct retention){RETAIN_BYTES, (bytes + 999999) / 1000000 * 1000000};
    else
        return false;
    return ret_retention->amount > 0;
}

void config_retain_text(struct retention retention, char ret_text[CONFIG_RETAIN_TEXT_BYTES]) {
    const struct config_retain_suffix *suffix = config_retain_suffixes;
    while (suffix->text != NULL &&
           (suffix->each.unit != retention.unit || retention.amount % suffix->each.amount != 0))
        suffix++;
    (void)snprintf(ret_text, CONFIG_RETAIN_TEXT_BYTES, "%" PRIu64 "%s",
                   retention.amount / num_max_u64(suffix->each.amount, 1), suffix->text != NULL ? suffix->text : "");
}

static json_t *config_retain_json(struct retention retention) {
    char text[CONFIG_RETAIN_TEXT_BYTES];
    config_retain_text(retention, text);
    return retention.unit <= RETAIN_BLOCKS ? json_integer((json_int_t)retention.amount) : json_string(text);
}

static enum status retain_take(const struct config_source *source, const json_t *value, struct node_config *config,
                               struct config_detail *ret_detail) {
    json_int_t blocks = json_is_integer(value) ? json_integer_value(value) : -1;
    struct retention retention = {blocks > 0 ? RETAIN_BLOCKS : RETAIN_ALL, (uint64_t)blocks};
    bool is_valid = json_is_string(value)
                        ? config_read_retain_text(json_string_value(value), &retention)
                        : blocks == 0 || (blocks >= SNAPSHOT_INTERVAL && blocks <= CONFIG_RETAIN_MAX);
    if (!is_valid) {
        config_detail_set(ret_detail,
                          "%s, line %u: \"retain\" must be 0, to keep every block, or an integer from %d to %d. "
                          "An age is written like \"90d\" or \"12h\", and a size like \"500MB\" or \"20GB\"",
                          source->path, source->line, SNAPSHOT_INTERVAL, CONFIG_RETAIN_MAX);
        return STATUS_BAD_VALUE;
    }
    config->retain = retention;
    return STATUS_OK;
}

const char *config_readers_name(enum config_readers readers) {
    static const char *const names[CONFIG_READERS_COUNT] = {[CONFIG_READERS_OWNER] = "owner",
                                                            [CONFIG_READERS_PEOPLE] = "people",
                                                            [CONFIG_READERS_MACHINE] = "machine",
                                                            [CONFIG_READERS_NOBODY] = "nobody"};
    return names[readers];
}

static enum status readers_take(const struct config_source *source, const json_t *value, struct node_config *config,
                                struct config_detail *ret_detail) {
    const char *text = json_is_string(value) ? json_string_value(value) : "";
    for (unsigned i = 0; i < CONFIG_READERS_COUNT; i++) {
        if (strcmp(text, config_readers_name((enum config_readers)i)) != 0) continue;
        config->readers = (enum config_readers)i;
        return STATUS_OK;
    }
    config_detail_set(
        ret_detail,
        "%s, line %u: \"reads_without_token\" must be \"owner\" (root and the member's user), \"people\" (local users), \"machine\" (any local process) or \"nobody\"",
        source->path, source->line);
    return STATUS_BAD_VALUE;
}

const char *const config_dial_names[CONFIG_DIAL_COUNT] = {[CONFIG_DIAL_NEAR] = "near",
                                                          [CONFIG_DIAL_PUBLIC] = "public",
                                                          [CONFIG_DIAL_ANY] = "any",
                                                          [CONFIG_DIAL_NONE] = "none"};

static enum status config_take_dial(const struct config_source *source, const json_t *value,
                                    struct node_config *config, struct config_detail *ret_detail) {
    for (unsigned i = 0; json_is_string(value) && i < CONFIG_DIAL_COUNT; i++) {
        if (strcmp(json_string_value(value), config_dial_names[i]) != 0) continue;
        config->dial_announced = (enum config_dial)i;
        return STATUS_OK;
    }
    config_detail_set(ret_detail, "%s, line %u: \"dial_announced\" must be \"near\", \"public\", \"any\" or \"none\"",
                      source->path, source->line);
    return STATUS_BAD_VALUE;
}

bool config_take_topics(const json_t *json, struct token_topics *ret_topics) {
    struct token_topics topics = {0};
    if (!json_is_array(json) || json_array_size(json) > TOKEN_TOPICS_MAX) return false;
    for (; topics.count < json_array_size(json); topics.count++) {
        const char *name = json_string_value(json_array_get(json, topics.count));
        if (name == NULL || !topic_name_valid(slice_of_text(name))) return false;
        (void)snprintf(topics.names[topics.count], sizeof topics.names[0], "%s", name);
    }
    *ret_topics = topics;
    return true;
}

json_t *config_topics_json(const struct token_topics *topics) {
    json_t *json = json_array();
    for (uint32_t i = 0; i < topics->count; i++) MUST(json_array_append_new(json, json_string(topics->names[i])));
    return json;
}

static enum status config_take_public(const struct config_source *source, const json_t *value,
                                      struct node_config *config, struct config_detail *ret_detail) {
    if (config_take_topics(value, &config->public_lists)) return STATUS_OK;
    config_detail_set(ret_detail,
                      "%s, line %u: \"public_lists\" must be an array of at most %d topics, like [\"threats\"]",
                      source->path, source->line, TOKEN_TOPICS_MAX);
    return STATUS_BAD_VALUE;
}

static bool config_take_file(const json_t *value, char *ret_name, size_t name_bytes) {
    if (json_string_length(value) == 0 || json_string_length(value) >= name_bytes) return false;
    (void)snprintf(ret_name, name_bytes, "%s", json_string_value(value));
    return true;
}

static enum status config_take_tls(const struct config_source *source, const json_t *value,
                                   struct node_config *config, struct config_detail *ret_detail) {
    struct config_tls *tls = &config->tls;
    if (json_object_size(value) == 2 &&
        config_take_file(json_object_get(value, "certificate"), tls->certificate, sizeof tls->certificate) &&
        config_take_file(json_object_get(value, "key"), tls->key, sizeof tls->key))
        return STATUS_OK;
    config_detail_set(
        ret_detail,
        "%s, line %u: \"tls\" must name two files, like {\"certificate\": \"tls.crt\", \"key\": \"tls.key\"}",
        source->path, source->line);
    return STATUS_BAD_FORMAT;
}

void config_file_resolve(const struct node_config *config, const char *name, char ret_path[CONFIG_RESOLVED_BYTES]) {
    bool is_absolute = name[0] == '/';
    (void)snprintf(ret_path, CONFIG_RESOLVED_BYTES, "%s%s%s", is_absolute ? "" : config->directory,
                   is_absolute ? "" : "/", name);
}

#define CONFIG_COMETBFT_EXAMPLE "{\"abci\": \"unix://abci.sock\", \"rpc\": \"tcp://127.0.0.1:26657\"}"

static enum status config_take_socket(const struct config_source *source, const char *text,
                                      char ret_address[CONFIG_ADDRESS_BYTES], struct config_detail *ret_detail) {
    struct abci_address address;
    char why[CONFIG_PATH_BYTES];
    enum status status = abci_address_parse(text, &address, why, sizeof why);
    if (status == STATUS_OK)
        (void)snprintf(ret_address, CONFIG_ADDRESS_BYTES, "%s", text);
    else
        config_detail_set(ret_detail, "%s, line %u: \"cometbft\": %s", source->path, source->line, why);
    return status;
}

static enum status config_take_cometbft(const struct config_source *source, const json_t *value,
                                        struct node_config *config, struct config_detail *ret_detail) {
    const char *abci = json_string_value(json_object_get(value, "abci"));
    const char *rpc = json_string_value(json_object_get(value, "rpc"));
    if (abci == NULL || rpc == NULL || json_object_size(value) != 2) {
        config_detail_set(ret_detail, "%s, line %u: \"cometbft\" must look like " CONFIG_COMETBFT_EXAMPLE,
                          source->path, source->line);
        return STATUS_BAD_FORMAT;
    }
    TRY(config_take_socket(source, abci, config->cometbft.abci, ret_detail));
    return config_take_socket(source, rpc, config->cometbft.rpc, ret_detail);
}

void config_socket_resolve(const struct node_config *config, const char *address,
                           char ret_address[CONFIG_SOCKET_BYTES]) {
    static const char scheme[] = "unix://";
    size_t path = sizeof scheme - 1;
    if (strncmp(address, scheme, path) == 0 && address[path] != '/')
        (void)snprintf(ret_address, CONFIG_SOCKET_BYTES, "%s%s/%s", scheme, config->directory, address + path);
    else
        (void)snprintf(ret_address, CONFIG_SOCKET_BYTES, "%s", address);
}

static enum status config_check_engine(const char *path, const struct node_config *config,
                                       struct config_detail *ret_detail) {
    uint32_t line = config->lines[CONFIG_COMETBFT];
    if ((line != 0) == (config->genesis.engine == ENGINE_COMETBFT)) return STATUS_OK;
    if (line != 0)
        config_detail_set(ret_detail,
                          "%s, line %u: \"cometbft\" is set, but the group's genesis uses the native engine", path,
                          line);
    else
        config_detail_set(ret_detail, "%s: the group runs on CometBFT: add \"cometbft\": " CONFIG_COMETBFT_EXAMPLE,
                          path);
    return STATUS_CONFLICT;
}

const struct config_key_about config_keys[CONFIG_KEYS] = {
    [CONFIG_MEMBER] = {"member", true, true},
    [CONFIG_LISTEN] = {"listen", true, true},
    [CONFIG_API] = {"api", true, true},
    [CONFIG_PEERS] = {"peers", true, false},
    [CONFIG_DIAL] = {"dial_announced", false, false},
    [CONFIG_LOG_LEVEL] = {"log_level", false, false},
    [CONFIG_LOG_FORMAT] = {"log_format", false, false},
    [CONFIG_REQUESTS] = {"requests_per_second", false, false},
    [CONFIG_RETAIN] = {"retain", false, false},
    [CONFIG_READERS] = {"reads_without_token", false, false},
    [CONFIG_PUBLIC_LISTS] = {"public_lists", false, false},
    [CONFIG_TLS] = {"tls", false, false},
    [CONFIG_COMETBFT] = {"cometbft", false, true},
};

static take_value *const takers[CONFIG_KEYS] = {
    [CONFIG_MEMBER] = member_take,
    [CONFIG_LISTEN] = listen_take,
    [CONFIG_API] = api_take,
    [CONFIG_PEERS] = peers_take,
    [CONFIG_DIAL] = config_take_dial,
    [CONFIG_LOG_LEVEL] = log_level_take,
    [CONFIG_LOG_FORMAT] = log_format_take,
    [CONFIG_REQUESTS] = requests_take,
    [CONFIG_RETAIN] = retain_take,
    [CONFIG_READERS] = readers_take,
    [CONFIG_PUBLIC_LISTS] = config_take_public,
    [CONFIG_TLS] = config_take_tls,
    [CONFIG_COMETBFT] = config_take_cometbft,
};

/* The end of the string that begins with the quote at `at`, in text that is known to be JSON. */
static size_t string_end(struct slice text, size_t at) {
    for (at++; at < text.bytes && text.data[at] != '"'; at++) {
        if (text.data[at] == '\\') at++;
    }
    return at + 1;
}

/* The line of a top-level key in valid JSON; 1 if the key uses escapes. The parser reports positions only for syntax
 * errors. */
static uint32_t line_of_key(struct slice text, const char *name) {
    uint32_t line = 1;
    uint32_t depth = 0;
    bool is_key = false;
    for (size_t at = 0; at < text.bytes; at++) {
        uint8_t byte = text.data[at];
        if (byte == '\n') line++;
        if (byte == '{' || byte == '[') depth++;
        if (byte == '}' || byte == ']') depth--;
        if (depth == 1 && (byte == '{' || byte == ',')) is_key = true;
        if (byte != '"') continue;
        size_t end = string_end(text, at);
        struct slice word = slice_of(text.data + at + 1, end - at - 2);
        if (depth == 1 && is_key && slice_equal(word, slice_of_text(name))) return line;
        is_key = false;
        at = end - 1;
    }
    return 1;
}

static enum status refuse_unknown(const struct config_source *source, json_t *json,
                                  struct config_detail *ret_detail) {
    char known[256] = "";
    const char *name;
    json_t *value;
    for (unsigned key = 0; key < CONFIG_KEYS; key++) {
        (void)strncat(known, key > 0 ? ", " : "", sizeof known - strlen(known) - 1);
        (void)strncat(known, config_keys[key].name, sizeof known - strlen(known) - 1);
    }
    json_object_foreach(json, name, value) {
        bool is_known = false;
        for (unsigned key = 0; key < CONFIG_KEYS; key++) is_known |= strcmp(config_keys[key].name, name) == 0;
        if (is_known) continue;
        config_detail_set(ret_detail, "%s, line %u: unknown key \"%.64s\"; the valid keys are %s", source->path,
                          line_of_key(source->text, name), name, known);
        return STATUS_BAD_FORMAT;
    }
    return STATUS_OK;
}

static enum status config_from_json(struct config_source *source, json_t *json, struct node_config *config,
                                    struct config_detail *ret_detail) {
    if (!json_is_object(json)) {
        config_detail_set(ret_detail, "%s, line 1: the file must be one JSON object: {\"member\": 0, ...}",
                          source->path);
        return STATUS_BAD_FORMAT;
    }
    TRY(refuse_unknown(source, json, ret_detail));
    config->log_level = LOG_INFO;
    config->log_format = LOG_TEXT;
    for (unsigned key = 0; key < CONFIG_KEYS; key++) {
        const json_t *value = json_object_get(json, config_keys[key].name);
        if (value == NULL && !config_keys[key].is_required) continue;
        if (value == NULL) {
            config_detail_set(ret_detail, "%s: \"%s\" is missing", source->path, config_keys[key].name);
            return STATUS_BAD_FORMAT;
        }
        source->line = line_of_key(source->text, config_keys[key].name);
        config->lines[key] = source->line;
        TRY(takers[key](source, value, config, ret_detail));
    }
    /* A place that the group got later has its own entry among the peers. */
    if (config->member >= config->genesis.members &&
        config->member >= json_array_size(json_object_get(json, "peers"))) {
        config_detail_set(
            ret_detail,
            "%s, line %u: \"member\" is %u, but the genesis has places 0 to %u, and \"peers\" has no address for a later one there",
            source->path, config->lines[CONFIG_MEMBER], config->member, config->genesis.members - 1);
        return STATUS_UNKNOWN_MEMBER;
    }
    return config_check_engine(source->path, config, ret_detail);
}

static enum status config_file_load(const char *path, struct node_config *config, struct config_detail *ret_detail) {
    char *text = malloc(CONFIG_BYTES_MAX);
    if (text == NULL) return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
    size_t bytes;
    enum status status = file_read_text(path, text, CONFIG_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) {
        json_error_t error;
        json_t *json = json_loadb(text, bytes, JSON_REJECT_DUPLICATES, &error);
        if (json == NULL) {
            config_detail_set(ret_detail, "%s, line %d: %s", path, error.line, error.text);
            status = STATUS_BAD_FORMAT;
        } else {
            struct config_source source = {.path = path, .text = slice_of(text, bytes)};
            status = config_from_json(&source, json, config, ret_detail);
        }
        json_decref(json);
    }
    free(text);
    return status;
}

static enum status config_path_in(const struct node_config *config, const char *name,
                                  char ret_path[CONFIG_PATH_BYTES], struct config_detail *ret_detail) {
    enum status status = config_path(config->directory, name, ret_path, CONFIG_PATH_BYTES);
    if (status != STATUS_OK) config_detail_set(ret_detail, "the path of the member's directory is too long");
    return status;
}

enum status node_config_check_key(const struct node_config *config, const char *path, const uint8_t key[KEY_BYTES],
                                  struct config_detail *ret_detail) {
    const struct genesis *genesis = &config->genesis;
    for (uint32_t i = 0; i < genesis_heads(genesis); i++) {
        if (i == config->member || memcmp(key, genesis->keys[i], KEY_BYTES) != 0) continue;
        config_detail_set(
            ret_detail,
            "%s should hold the key of member %u, but holds that of member %u (%s): put the right key there, or correct \"member\" in %s",
            path, config->member, i, genesis->member_names[i], CONFIG_FILE);
        return STATUS_BAD_KEY;
    }
    return STATUS_OK;
}

static enum status key_take(struct node_config *config, const char *name, uint8_t ret_secret[SECRET_BYTES],
                            struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    uint8_t key[KEY_BYTES];
    TRY(config_path_in(config, name, path, ret_detail));
    TRY(key_load(path, ret_secret, key, ret_detail));
    return node_config_check_key(config, path, key, ret_detail);
}

static enum status other_key_take(struct node_config *config, const char *name, uint8_t ret_secret[SECRET_BYTES],
                                  bool *ret_has, struct config_detail *ret_detail) {
    enum status status = key_take(config, name, ret_secret, ret_detail);
    *ret_has = status == STATUS_OK;
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static enum status keys_take(struct node_config *config, struct config_detail *ret_detail) {
    TRY(key_take(config, KEY_FILE, config->secret, ret_detail));
    TRY(other_key_take(config, KEY_NEXT_FILE, config->next_secret, &config->has_next_secret, ret_detail));
    return other_key_take(config, KEY_OLD_FILE, config->old_secret, &config->has_old_secret, ret_detail);
}

static enum status handovers_follow(struct node_config *config, const char *path, struct slice text,
                                    struct config_detail *ret_detail) {
    uint64_t lines;
    uint8_t *scratch = malloc(HANDOVER_BYTES_MAX);
    CHECK(scratch != NULL);
    enum status status = handover_file_follow(text, &config->chain, scratch, &config->learned, &lines);
    free(scratch);
    if (status != STATUS_OK)
        config_detail_set(ret_detail,
                          "%s, line %" PRIu64 ": %s; recreate it with: credimus member learn %s --url URL", path,
                          lines + 1, status_text(status), config->directory);
    return status;
}

enum status node_config_learn(struct node_config *config, struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    size_t bytes;
    roster_of(&config->genesis, &config->learned);
    TRY(config_path_in(config, HANDOVERS_FILE, path, ret_detail));
    char *text = region_take(HANDOVER_FILE_BYTES_MAX);
    CHECK(text != NULL);
    enum status status = file_read(path, false, text, HANDOVER_FILE_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) status = handovers_follow(config, path, slice_of(text, bytes), ret_detail);
    region_give(text, HANDOVER_FILE_BYTES_MAX);
    if (status != STATUS_OK) roster_of(&config->genesis, &config->learned);
    return status;
}

/* The token is optional, but must be valid if present. */
static enum status lesser_token_take(struct node_config *config, const char *name,
                                     char ret_token[CONFIG_TOKEN_CHARACTERS + 1], struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    TRY(config_path_in(config, name, path, ret_detail));
    enum status status = token_load(path, ret_token, ret_detail);
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static bool config_has_file(const char *directory, const char *name) {
    char path[CONFIG_PATH_BYTES];
    if (config_path(directory, name, path, sizeof path) != STATUS_OK) return false;
    return access(path, F_OK) == 0 || errno == EACCES;
}

bool node_config_is_misplaced(const char *directory, struct config_detail *ret_detail) {
    if (config_has_file(directory, KEY_FILE) || config_has_file(directory, CONFIG_FILE)) return false;
    bool exists = access(directory, F_OK) == 0;
    if (strstr(directory, "://") != NULL)
        config_detail_set(ret_detail,
                          "%s is a URL, but this command works on a member's files: "
                          "run it on the member's host, with its directory",
                          directory);
    else if (!exists)
        config_detail_set(ret_detail, "there is no directory %s; give the path of a member's directory%s", directory,
                          strchr(directory, ':') != NULL ? " (a URL begins with http://)" : "");
    else if (config_has_file(directory, "m0/" CONFIG_FILE))
        config_detail_set(ret_detail, "%s holds a whole group; pick one member, like %s/m0", directory, directory);
    else
        config_detail_set(ret_detail,
                          "%s is not a member's directory: it has no " CONFIG_FILE
                          " and no key; `credimus member new` creates a member",
                          directory);
    return true;
}

/* Usually the directory is wrong, or its member has not joined yet. */
static void explain_no_genesis(const char *directory, struct config_detail *ret_detail) {
    if (node_config_is_misplaced(directory, ret_detail)) return;
    if (config_has_file(directory, STARTED_FILE)) {
        config_detail_set(ret_detail, "%s/" GENESIS_FILE " is missing; put it back from a backup or any member",
                          directory);
        return;
    }
    config_detail_set(ret_detail,
                      "the member in %s has no " GENESIS_FILE " yet: join a group with credimus member join %s FILE",
                      directory, directory);
}

enum load_parts { LOAD_PUBLIC, LOAD_TOKEN, LOAD_KEY };

static enum status load_into(struct node_config *config, const char *directory, enum load_parts parts,
                             struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    if (strlen(directory) >= sizeof config->directory) {
        config_detail_set(ret_detail, "the path of the member's directory is too long");
        return STATUS_TOO_LARGE;
    }
    (void)snprintf(config->directory, sizeof config->directory, "%s", directory);
    TRY(config_path_in(config, LEDGER_FILE, config->ledger_path, ret_detail));
    TRY(config_path_in(config, GENESIS_FILE, path, ret_detail));
    enum status found = genesis_load(path, &config->genesis, ret_detail);
    if (found == STATUS_NOT_FOUND) explain_no_genesis(directory, ret_detail);
    if (found != STATUS_OK) return found;
    genesis_chain(&config->genesis, &config->chain);
    TRY(config_path_in(config, CONFIG_FILE, path, ret_detail));
    if (node_config_is_misplaced(directory, ret_detail)) return STATUS_NOT_FOUND;
    TRY(config_file_load(path, config, ret_detail));
    if (parts == LOAD_PUBLIC) return STATUS_OK;
    TRY(config_path_in(config, TOKEN_FILE, path, ret_detail));
    TRY(token_load(path, config->token, ret_detail));
    if (parts == LOAD_TOKEN) return STATUS_OK;
    TRY(lesser_token_take(config, TOKEN_WRITE_FILE, config->token_write, ret_detail));
    TRY(lesser_token_take(config, TOKEN_READ_FILE, config->token_read, ret_detail));
    TRY(keys_take(config, ret_detail));
    enum status learned = node_config_learn(config, ret_detail);
    return learned == STATUS_NOT_FOUND ? STATUS_OK : learned;
}

static enum status config_load_directory(const char *directory, enum load_parts parts, struct node_config *ret_config,
                                         struct config_detail *ret_detail) {
    struct node_config *config = calloc(1, sizeof *config);
    if (config == NULL) return config_refuse(ret_detail, STATUS_NO_SPACE, "out of memory");
    enum status status = load_into(config, directory, parts, ret_detail);
    if (status == STATUS_OK) *ret_config = *config;
    crypto_wipe(config, sizeof *config);
    free(config);
    return status;
}

enum status node_config_load(const char *directory, struct node_config *ret_config,
                             struct config_detail *ret_detail) {
    return config_load_directory(directory, LOAD_KEY, ret_config, ret_detail);
}

enum status node_config_load_client(const char *directory, struct node_config *ret_config,
                                    struct config_detail *ret_detail) {
    return config_load_directory(directory, LOAD_TOKEN, ret_config, ret_detail);
}

enum status node_config_load_public(const char *directory, struct node_config *ret_config,
                                    struct config_detail *ret_detail) {
    return config_load_directory(directory, LOAD_PUBLIC, ret_config, ret_detail);
}

void node_config_wipe(struct node_config *config) {
    crypto_wipe(config->secret, sizeof config->secret);
    crypto_wipe(config->next_secret, sizeof config->next_secret);
    crypto_wipe(config->old_secret, sizeof config->old_secret);
    crypto_wipe(config->token, sizeof config->token);
    crypto_wipe(config->token_write, sizeof config->token_write);
    crypto_wipe(config->token_read, sizeof config->token_read);
}

static json_t *config_tls_json(const char *certificate, const char *key) {
    return json_pack("{s:s, s:s}", "certificate", certificate, "key", key);
}

/* Takes the reference to `changes`, an object. */
static enum status config_amend(const struct node_config *config, json_t *changes, struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    size_t bytes;
    char *text = malloc(CONFIG_BYTES_MAX);
    CHECK(text != NULL);
    enum status status = config_path_in(config, CONFIG_FILE, path, ret_detail);
    if (status == STATUS_OK) status = file_read_text(path, text, CONFIG_BYTES_MAX, &bytes, ret_detail);
    json_t *json = status == STATUS_OK ? json_loadb(text, bytes, JSON_REJECT_DUPLICATES, NULL) : NULL;
    free(text);
    if (json_object_update_new(json, changes) == 0 && stat(path, &about) == 0) {
        text = json_dumps(json, JSON_INDENT(2));
        CHECK(text != NULL);
        status = file_replace(path, about.st_mode & 0777, slice_of_text(text), ret_detail);
        free(text);
    } else if (status == STATUS_OK) {
        config_detail_set(ret_detail, "%s has changed meanwhile; try again", path);
        status = STATUS_CONFLICT;
    }
    json_decref(json);
    return status;
}

enum status node_config_add_tls(const struct node_config *config, const char *certificate, const char *key,
                                struct config_detail *ret_detail) {
    return config_amend(config, json_pack("{s:o}", "tls", config_tls_json(certificate, key)), ret_detail);
}

enum status node_config_save_retain(const struct node_config *config, struct retention retention,
                                    struct config_detail *ret_detail) {
    return config_amend(config, json_pack("{s:o}", "retain", config_retain_json(retention)), ret_detail);
}

uint32_t node_config_places(const struct node_config *config) {
    uint32_t places = MEMBERS_MAX;
    while (places > config->genesis.members && places > config->member + 1 && config->peers[places - 1][0] == '\0')
        places--;
    return places;
}

static json_t *config_peers_json(const struct node_config *config) {
    json_t *peers = json_array();
    for (uint32_t i = 0; i < node_config_places(config); i++) {
        const char *peer = config->peers[i];
        MUST(json_array_append_new(peers, peer[0] != '\0' ? json_string(peer) : json_null()));
    }
    return peers;
}

enum status node_config_save_addresses(const struct node_config *config, struct config_detail *ret_detail) {
    json_t *changes = json_pack("{s:s, s:o}", "listen", config->listen, "peers", config_peers_json(config));
    return config_amend(config, changes, ret_detail);
}

enum status node_config_write(const struct node_config *config, struct config_detail *ret_detail) {
    char path[CONFIG_PATH_BYTES];
    TRY(config_path_in(config, CONFIG_FILE, path, ret_detail));
    json_t *json = json_pack("{s:I, s:s, s:s, s:o}", "member", (json_int_t)config->member, "listen", config->listen,
                             "api", config->api, "peers", config_peers_json(config));
    CHECK(json != NULL);
    if (config->lines[CONFIG_DIAL] != 0)
        MUST(json_object_set_new(json, "dial_announced", json_string(config_dial_names[config->dial_announced])));
    if (config->lines[CONFIG_LOG_LEVEL] != 0)
        MUST(json_object_set_new(json, "log_level", json_string(log_level_name(config->log_level))));
    if (config->lines[CONFIG_LOG_FORMAT] != 0)
        MUST(json_object_set_new(json, "log_format", json_string(log_format_name(config->log_format))));
    if (config->lines[CONFIG_REQUESTS] != 0)
        MUST(json_object_set_new(json, "requests_per_second", json_integer(config->requests_per_second)));
    if (config->lines[CONFIG_RETAIN] != 0)
        MUST(json_object_set_new(json, "retain", config_retain_json(config->retain)));
    if (config->lines[CONFIG_READERS] != 0)
        MUST(json_object_set_new(json, "reads_without_token", json_string(config_readers_name(config->readers))));
    if (config->public_lists.count > 0)
        MUST(json_object_set_new(json, "public_lists", config_topics_json(&config->public_lists)));
    if (config_has_tls(config))
        MUST(json_object_set_new(json, "tls", config_tls_json(config->tls.certificate, config->tls.key)));
    if (config->cometbft.abci[0] != '\0') {
        json_t *cometbft = json_pack("{s:s, s:s}", "abci", config->cometbft.abci, "rpc", config->cometbft.rpc);
        int failed = json_object_set_new(json, "cometbft", cometbft);
        CHECK(failed == 0);
    }
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    json_decref(json);
    enum status status = file_create(path, 0600, slice_of_text(text), ret_detail);
    free(text);
    return status;
}

bool config_is_unguarded(void) {
    const char *guard = getenv(TWIN_GUARD_VARIABLE);
    return guard != NULL && strcmp(guard, "off") == 0;
}
