/* A member's configuration, parsed strictly and written whole. home/member_files.h lists the files of its directory.
 * This is config.json:
 *
 *     {"member": 0, "listen": "127.0.0.1:7100", "api": "127.0.0.1:8100",
 *      "peers": ["127.0.0.1:7100", null, ...],                  one per place in the genesis; null: unknown;
 *                                                               trailing vacant places may be omitted
 *      "dial_announced": "near",                                optional: near, public, any, none
 *      "log_level": "info", "log_format": "text",               optional: debug, info, warning, error; text, json
 *      "requests_per_second": 0,                                optional: per address, http/http.h
 *      "retain": 0,                                             optional: blocks kept, or "90d", or "20GB"
 *      "cometbft": {"abci": "unix://abci.sock",                 exactly when the genesis names that engine
 *                   "rpc": "tcp://127.0.0.1:26657"},
 *      "public_lists": ["threats"],                             optional: topics that need no token
 *      "tls": {"certificate": "tls.crt", "key": "tls.key"},     optional: the API speaks TLS
 *      "reads_without_token": "owner"}                          optional: owner, people, machine, nobody
 *
 * On SIGHUP a member rereads everything and applies what needs no restart (config_keys).
 *
 * Invariant: a loaded configuration is complete and consistent: the genesis is valid, the key is not another genesis
 * member's, listed peers have an address, and the handovers chain from the genesis. Only the ledger knows who owns the
 * key in later epochs. Every error is one sentence that names the file. */
#ifndef HOME_CONFIG_H
#define HOME_CONFIG_H

#include <jansson.h>
#include <stdbool.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "home/log.h"
#include "home/storage.h"
#include "home/tokens.h"
#include "wire/genesis.h"
#include "wire/roster.h"

enum {
    CONFIG_PATH_BYTES = 1024,      /* a path, NUL included */
    CONFIG_ADDRESS_BYTES = 272,    /* "host:port" or "[ipv6]:port", NUL included */
    CONFIG_TOKEN_CHARACTERS = 64,  /* hex */
    CONFIG_REQUESTS_MAX = 1000000, /* per address and second */
    CONFIG_RETAIN_MAX = 1000000000 /* blocks */
};

#define CONFIG_FILE  "config.json"
#define GENESIS_FILE "genesis.json"
/* The state that a successor begins with (docs/trust/protocol.md 9); no other group has one. */
#define FOUNDING_FILE "founding"
/* Optional beside it: pieces of the predecessor's log (wire/log_piece.h), each after a u64 for the end of its gap and a
 * u32 for its length. */
#define FOUNDING_LOG_FILE "founding-log"
enum { FOUNDING_LOG_HEAD_BYTES = 12 };
#define KEY_FILE "key"
/* Optional: the next key and the previous one. */
#define KEY_NEXT_FILE "key.next"
#define KEY_OLD_FILE  "key.old"
#define SALTS_FILE    "salts"
#define TOKEN_FILE    "token"
/* Written by `credimus member learn`. */
#define HANDOVERS_FILE "handovers"
/* Tokens with fewer privileges. */
#define TOKEN_WRITE_FILE "token-write"
#define TOKEN_READ_FILE  "token-read"
/* Named ones (home/token_file.h). */
#define TOKENS_FILE "tokens.json"

/* The certificate that the running member presents, and its public key, for clients that are given the directory. */
#define TLS_SERVED_FILE "tls.served"

/* The keys of config.json, in display order. */
enum config_key {
    CONFIG_MEMBER,
    CONFIG_LISTEN,
    CONFIG_API,
    CONFIG_PEERS,
    CONFIG_DIAL,
    CONFIG_LOG_LEVEL,
    CONFIG_LOG_FORMAT,
    CONFIG_REQUESTS,
    CONFIG_RETAIN,
    CONFIG_READERS,
    CONFIG_PUBLIC_LISTS,
    CONFIG_TLS,
    CONFIG_COMETBFT,
    CONFIG_KEYS
};
/* Their names, and whether a change takes a restart. */
struct config_key_about {
    const char *name;
    bool is_required;
    bool needs_restart;
};
extern const struct config_key_about config_keys[CONFIG_KEYS];

/* Must match the order in http/http.h. */
enum config_readers {
    CONFIG_READERS_OWNER,
    CONFIG_READERS_PEOPLE,
    CONFIG_READERS_MACHINE,
    CONFIG_READERS_NOBODY,
    CONFIG_READERS_COUNT
};
/* As config.json has it, without quotes. */
enum { CONFIG_RETAIN_TEXT_BYTES = 32 };
void config_retain_text(struct retention retention, char ret_text[CONFIG_RETAIN_TEXT_BYTES]);
const char *config_readers_name(enum config_readers readers);

/* Which of the addresses that members announce are dialled. Near ones are public, or as far inside as an address in
 * "peers" or a member that has connected. */
enum config_dial { CONFIG_DIAL_NEAR, CONFIG_DIAL_PUBLIC, CONFIG_DIAL_ANY, CONFIG_DIAL_NONE, CONFIG_DIAL_COUNT };
extern const char *const config_dial_names[CONFIG_DIAL_COUNT];

/* How a member and its CometBFT node reach each other. Empty with the native engine. */
struct config_cometbft {
    char abci[CONFIG_ADDRESS_BYTES]; /* unix://PATH, relative to the member's directory, or tcp://LOOPBACK:PORT */
    char rpc[CONFIG_ADDRESS_BYTES];  /* likewise */
};

/* PEM files, relative to the member's directory. Empty: the API speaks plain HTTP. */
struct config_tls {
    char certificate[CONFIG_PATH_BYTES / 2];
    char key[CONFIG_PATH_BYTES / 2];
};

/* About 100 KiB: hold it on the heap or statically, not on the stack. */
struct node_config {
    char directory[CONFIG_PATH_BYTES];
    char ledger_path[CONFIG_PATH_BYTES];
    struct genesis genesis;
    struct hash chain;
    uint32_t member;
    uint8_t secret[SECRET_BYTES]; /* node_config_wipe clears it, and these: */
    uint8_t next_secret[SECRET_BYTES];
    uint8_t old_secret[SECRET_BYTES];
    bool has_next_secret;
    bool has_old_secret;
    struct roster learned; /* from the handovers, or else the genesis */
    char token[CONFIG_TOKEN_CHARACTERS + 1];
    char token_write[CONFIG_TOKEN_CHARACTERS + 1]; /* empty: there is none */
    char token_read[CONFIG_TOKEN_CHARACTERS + 1];  /* empty: there is none */
    char listen[CONFIG_ADDRESS_BYTES];             /* for the other members */
    char api[CONFIG_ADDRESS_BYTES];                /* for clients of this machine */
    char peers[MEMBERS_MAX][CONFIG_ADDRESS_BYTES]; /* empty: none is known */
    enum config_dial dial_announced;
    struct token_topics public_lists;
    struct config_tls tls;
    struct config_cometbft cometbft;
    enum log_level log_level;
    enum log_format log_format;
    uint32_t requests_per_second; /* 0 .. CONFIG_REQUESTS_MAX; 0: what http/http.h says */
    struct retention retain;
    enum config_readers readers; /* who may read without a token */
    uint32_t lines[CONFIG_KEYS]; /* each key's line in config.json, from 1; 0: absent, default applies */
};

static inline bool config_has_tls(const struct node_config *config) { return config->tls.key[0] != '\0'; }

/* A one-sentence error message: which file, what is wrong, what to do. Written on failure only. */
struct config_detail {
    char text[2 * CONFIG_PATH_BYTES + 512];
};
/* As printf; cut off when it is too long. */
void config_detail_set(struct config_detail *ret_detail, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same, as an expression whose value is `error`. */
#define config_refuse(ret_detail, error, ...) (config_detail_set(ret_detail, __VA_ARGS__), (enum status)(error))

/* Reads everything that a member needs to run. STATUS_NOT_FOUND when a file is missing, STATUS_IO when it can't be
 * read, STATUS_BAD_FORMAT for text that is not the JSON or hex it should be, STATUS_BAD_VALUE for a value out of
 * range, STATUS_NOT_ALLOWED for a secret that others can read, STATUS_BAD_KEY for a key that is another member's in the
 * genesis, or what genesis_valid and handover_file_follow say. */
enum status node_config_load(const char *directory, struct node_config *ret_config,
                             struct config_detail *ret_detail) MUST_USE;
/* What a client of the member needs: config.json, genesis.json and the token; the key is not touched and `secret`
 * stays zero. */
enum status node_config_load_client(const char *directory, struct node_config *ret_config,
                                    struct config_detail *ret_detail) MUST_USE;
/* True if the path is not a member's directory; `ret_detail` then suggests the likely mistake. */
bool node_config_is_misplaced(const char *directory, struct config_detail *ret_detail);
/* As node_config_load_client, but leaves the token empty: for public reads from other members on this machine. */
enum status node_config_load_public(const char *directory, struct node_config *ret_config,
                                    struct config_detail *ret_detail) MUST_USE;
/* STATUS_BAD_KEY if the key read from `path` belongs to another member of the genesis. A key that is not in the
 * genesis is accepted: it may belong to a later epoch or a future member. */
enum status node_config_check_key(const struct node_config *config, const char *path, const uint8_t key[KEY_BYTES],
                                  struct config_detail *ret_detail) MUST_USE;
/* Those of the genesis, and later ones up to this member's and the last with an address. */
uint32_t node_config_places(const struct node_config *config);
/* Reads the handovers beside config.json into `learned`; if they are missing or invalid, it is the genesis roster.
 * STATUS_NOT_FOUND when there are none, STATUS_IO, STATUS_TOO_LARGE, or what handover_file_follow says. */
enum status node_config_learn(struct node_config *config, struct config_detail *ret_detail) MUST_USE;
/* Wipes the secrets. */
void node_config_wipe(struct node_config *config);

/* Creates config.json (mode 0600) from `member`, `listen`, `api` and `peers` of a valid configuration, and any other
 * key with an entry in `lines`; the directory must exist. STATUS_CONFLICT when there is one already, STATUS_IO. */
enum status node_config_write(const struct node_config *config, struct config_detail *ret_detail) MUST_USE;

/* Adds "tls" to config.json, and keeps the rest. As file_replace. */
enum status node_config_add_tls(const struct node_config *config, const char *certificate, const char *key,
                                struct config_detail *ret_detail) MUST_USE;

/* Writes "retain" to config.json, and keeps the rest. As file_replace. */
enum status node_config_save_retain(const struct node_config *config, struct retention retention,
                                    struct config_detail *ret_detail) MUST_USE;
/* Writes `listen` and `peers` to config.json, and keeps the rest. As file_replace. */
enum status node_config_save_addresses(const struct node_config *config, struct config_detail *ret_detail) MUST_USE;

/* Reads genesis.json:
 *     {"credimus": 1, "name": "indicators", "created": "2026-01-02T03:04:05.000006Z", "threshold": "3/4",
 *      "state_bytes_max": 1073741824, "members": [{"name": "m0", "key": "<64 hex>"}, ...], "vacant": 2, "rules": 2}
 * "vacant" places are for future members (default none), and a group without "rules" begins with rules 1. "created" has
 * at most six decimals and is in UTC. Unknown keys, duplicate keys and whatever genesis_valid refuses are refused. Also
 * accepts a group file (home/group_file.h), and takes its genesis. */
enum status genesis_load(const char *path, struct genesis *ret_genesis, struct config_detail *ret_detail) MUST_USE;
/* Creates the file, mode 0644. STATUS_CONFLICT when there is one already, STATUS_IO. */
enum status genesis_write(const char *path, const struct genesis *genesis, struct config_detail *ret_detail) MUST_USE;

/* "127.0.0.1:7100", "name.example:7100" or "[::1]:7100". The port is 1 .. 65535, without sign or leading zero; the
 * host may not be empty. STATUS_BAD_FORMAT or STATUS_BAD_VALUE. `ret_host` loses the brackets; it holds
 * CONFIG_ADDRESS_BYTES. */
enum status config_address_split(const char *address, char *ret_host, uint16_t *ret_port) MUST_USE;

/* One of the addresses in `cometbft`, with the member's directory in front of a relative path. */
enum { CONFIG_SOCKET_BYTES = CONFIG_PATH_BYTES + CONFIG_ADDRESS_BYTES + 8 };
void config_socket_resolve(const struct node_config *config, const char *address,
                           char ret_address[CONFIG_SOCKET_BYTES]);

/* A file of `tls`, or any other short name, with the member's directory in front unless it is absolute. */
enum { CONFIG_RESOLVED_BYTES = CONFIG_PATH_BYTES + CONFIG_PATH_BYTES / 2 };
void config_file_resolve(const struct node_config *config, const char *name, char ret_path[CONFIG_RESOLVED_BYTES]);

/* An array of at most TOKEN_TOPICS_MAX names of topics, and back as a new reference. */
bool config_take_topics(const json_t *json, struct token_topics *ret_topics);
json_t *config_topics_json(const struct token_topics *topics);

/* directory/name. STATUS_TOO_LARGE when it is longer than `path_bytes`. */
enum status config_path(const char *directory, const char *name, char *ret_path, size_t path_bytes) MUST_USE;

/* Whether the environment tells a member to sign on beside another process with its key, as the demo's liar does. */
#define TWIN_GUARD_VARIABLE "CREDIMUS_TWIN_GUARD"
bool config_is_unguarded(void);

#endif
