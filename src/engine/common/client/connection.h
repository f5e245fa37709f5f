/* The client of a running member's API. It prints nothing: a failure comes with one sentence that says what to do. */
#ifndef CLIENT_CONNECTION_H
#define CLIENT_CONNECTION_H

#include <jansson.h>
#include <string.h>

#include "codec/rfc3339.h"
#include "home/config.h"

/* A question's id in hex digits, with a NUL. */
enum { QUESTION_TEXT_BYTES = 33 };

/* More than any page of the API. */
#define CLIENT_REPLY_BYTES_MAX ((size_t)256 * 1024 * 1024)

/* The proxy for members that are given by URL. It is no option, since its URL may hold a password. */
#define CLIENT_PROXY_VARIABLE "CREDIMUS_PROXY"

/* A header that asks for a file only if it has changed, with a NUL. */
enum { CLIENT_CONDITION_BYTES = 160 };

struct client;

/* What a member answered. `text` ends with a NUL that `bytes` does not count; `json` is NULL when it is not JSON. */
struct reply {
    long status; /* of HTTP */
    char *text;
    size_t bytes;
    json_t *json;
    char stale_since[RFC3339_BYTES]; /* from a member that is cut off or far behind; otherwise empty */
    /* Of a list's topic, as in its record. */
    uint32_t witnesses;
    bool has_covers;
    char group[17];                         /* as a list names it, in hex; may be empty */
    char condition[CLIENT_CONDITION_BYTES]; /* for the next client_get_file of this path; may be empty */
};

/* Reports the progress of an upload; called often. */
typedef void client_progress(void *context, size_t sent, size_t total);

/* Is told what the client waits for, such as "the member to answer". */
typedef void client_listener(const void *owner, const char *what);

/* One call, as it passes from a process that has no connection to one that has. */
struct client_request {
    const char *path;
    struct slice body; /* GET if `data` is NULL */
    const char *content_type;
    long timeout_seconds;
    client_progress *progress; /* may be NULL */
    void *progress_context;
};
/* Returns as client_call does, but leaves the reply unparsed. */
typedef enum status client_relay(const struct client_request *request, struct reply *ret_reply,
                                 struct config_detail *ret_detail);

/* For a client inside another's program, which must get its thread back. */
struct client_bounds {
    uint64_t until_ms; /* of client_now_ms; it replaces the timeout */
    size_t reply_bytes_max;
    int cancel_file; /* a call ends once this can be read */
};

/* Why a call gave STATUS_UNAVAILABLE. */
struct client_failure {
    enum client_cause {
        CLIENT_UNANSWERED, /* no connection, or a broken one */
        CLIENT_TIMED_OUT,
        CLIENT_CANCELLED,
        CLIENT_STRANGER, /* its certificate of TLS is refused, or a token needs one */
        CLIENT_OVERSIZED,
        CLIENT_OUT_OF_MEMORY,
    } cause;
    bool was_sent; /* so it may have taken effect */
};

static inline bool client_is_url(const char *text) {
    return strncmp(text, "http://", 7) == 0 || strncmp(text, "https://", 8) == 0;
}

/* Each of these makes a client, to be released with client_close. `owner` is the caller's own, and `token` is a token
 * file or NULL. A URL is "http://HOST:PORT" or "https://HOST[:PORT][/PATH]"; any other gives STATUS_USAGE. `ca` is a file of
 * the authorities to trust, or NULL for the system's. A member that is given by its directory must present the very key
 * that it has announced there, so neither authority nor host name matters. STATUS_NO_SPACE: memory has run out. */
typedef enum status client_loader(const char *directory, struct node_config *ret_config,
                                  struct config_detail *ret_detail);
enum status client_at_directory(const void *owner, const char *directory, client_loader *load, const char *token,
                                struct client **ret_client, struct config_detail *ret_detail) MUST_USE;
enum status client_at_url(const void *owner, const char *url, const char *token, const char *ca,
                          struct client **ret_client, struct config_detail *ret_detail) MUST_USE;
/* For client_get_file. Any web server will do, so "http://HOST[:PORT][/PATH]" is taken too. */
enum status client_at_server(const char *url, const char *token, const char *ca, struct client **ret_client,
                             struct config_detail *ret_detail) MUST_USE;
/* A client without a token, whose calls `relay` makes. `config` is the member's, or NULL if that is still to be met. */
struct client *client_relayed(const void *owner, const char *name, const struct node_config *config,
                              client_relay *relay);
/* The other end of a relay. */
enum status client_forward(struct client *client, const struct client_request *request, struct reply *ret_reply,
                           struct config_detail *ret_detail) MUST_USE;
/* For a process that is about to lose the means: looks up the server's name, or its proxy's, and keeps the addresses for all
 * calls. If that fails, each call tries by itself. */
void client_resolve(struct client *client);
/* What comes before each path: "https://HOST:PORT". */
const char *client_base(const struct client *client);
const void *client_owner(const struct client *client);
/* A client that was made from a URL lacks the member's identity until it is given /v1/genesis and /v1/status. */
bool client_has_met(const struct client *client);
enum status client_introduce(struct client *client, json_t *genesis, const json_t *status,
                             struct config_detail *ret_detail) MUST_USE;
/* NULL is ignored. */
void client_close(struct client *client);
/* For the child of a fork: forgets the connection without a word on it, since it is still the parent's. The next call makes another. */
void client_disown(struct client *client);
const struct node_config *client_config(const struct client *client);
/* Reports the progress of later uploads; NULL turns that off. */
void client_set_progress(struct client *client, client_progress *progress, void *context);
/* It hears of each call that takes noticeably long; NULL turns that off. */
void client_set_listener(struct client *client, client_listener *listener);
/* For a caller that asks again and again: tells the listener once the wait is noticeable, and then at most once a minute.
 * `what` is static, and `since_ms` is from client_now_ms. */
void client_waits_for(struct client *client, const char *what, uint64_t since_ms);
uint64_t client_now_ms(void);
/* How long one call may take, in seconds, instead of 60. */
void client_set_timeout(struct client *client, long seconds);
/* For the calls to come. They are borrowed, and read anew for each. */
void client_set_bounds(struct client *client, const struct client_bounds *bounds);
/* Of the last call that failed. */
struct client_failure client_last_failure(const struct client *client);

/* GET if `body.data` is NULL, otherwise POST. `path` begins with '/'. Any reply, even a refusal, gives STATUS_OK;
 * release it with reply_free. Fails with STATUS_UNAVAILABLE or STATUS_TOO_LARGE, or with STATUS_BAD_FORMAT for a success
 * that should be JSON and isn't, and `ret_detail` says why. */
enum status client_call(struct client *client, const char *path, struct slice body, const char *content_type,
                        struct reply *ret_reply, struct config_detail *ret_detail) MUST_USE;
/* The same, but the reply has `json` only if it is a refusal. */
enum status client_call_text(struct client *client, const char *path, struct slice body, const char *content_type,
                             struct reply *ret_reply, struct config_detail *ret_detail) MUST_USE;
/* That as a GET. */
enum status client_get_text(struct client *client, const char *path, struct reply *ret_reply,
                            struct config_detail *ret_detail) MUST_USE;
/* The same for at most `bytes_max`, which may arrive packed. With the `condition` of an earlier reply, the status may be 304.
 * Without a token it follows redirects, but none from HTTPS to HTTP. */
enum status client_get_file(struct client *client, const char *path, const char *condition, size_t bytes_max,
                            struct reply *ret_reply, struct config_detail *ret_detail) MUST_USE;
/* A further header line for the calls to come, which is borrowed. NULL or empty: none. */
void client_set_remark(struct client *client, const char *header);
/* A remark that asks for only the main fields of each belief in a list of questions. A member may ignore it. */
#define CLIENT_PREFERS_BRIEF "Prefer: return=minimal"
/* Gives a reply of client_call_text its `json`, if it is JSON. */
void reply_parse(struct reply *reply);
void reply_free(struct reply *reply);
/* For libcurl's write callbacks: appends `piece` and a NUL to a body on the heap. Returns the bytes taken, or 0 if the
 * body would exceed `bytes_max`. */
size_t reply_append(char **text, size_t *bytes, size_t bytes_max, struct slice piece);

/* The fields of a refusal, or defaults if they are missing. */
const char *reply_error(const struct reply *reply);
const char *reply_detail(const struct reply *reply);
bool reply_is_members_refusal(const struct reply *reply);
/* What a server in front of the member has done, if the refusal is that one's. Any server may answer 400 or 404, so those show no proxy. */
enum reply_proxy { PROXY_NONE, PROXY_DELAYS, PROXY_REFUSES };
enum reply_proxy reply_of_proxy(const struct reply *reply);

/* A field of a reply; `otherwise` or 0 if it is missing. */
const char *reply_text(const json_t *json, const char *name, const char *otherwise);
long long reply_whole(const json_t *json, const char *name);

/* Percent-encodes a text (RFC 3986). `ret_path` needs three times its length, plus a NUL. */
void path_escape(const char *text, char *ret_path);

/* Sets up libcurl, which takes milliseconds. The first client does so otherwise. */
void client_prepare(void);

#endif
