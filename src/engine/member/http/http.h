/* HTTP: the JSON API of one member, its metrics and health, on the caller's libuv loop (docs/ARCHITECTURE.md).
 *
 * Everything runs on the loop's thread: libmicrohttpd is driven through its epoll descriptor, requests read the
 * replica directly, and a request that waits for something (an acknowledgement, a certificate) is suspended until
 * http_committed or http_on_event brings the news. Nothing here blocks.
 *
 * Invariants: a submission is answered only when it has reached its `ack`, and is at least durable in this member's
 * lane. Every request gets a status code; a refused one gets problem details (RFC 9457) and changes nothing. Memory
 * and time are bounded for each role and caller (http/server/shares.h).
 *
 * routes.c lists the routes, and web/openapi.yaml describes them in full. Nothing
 * that is answered, counted or logged tells a canary from an ordinary question before it is revealed.
 *
 * An exact repetition gets the original answer, with "duplicate": true. An atomic request succeeds only if every item
 * is new or such a repetition.
 *
 * Each route names the role that it needs (home/tokens.h), shown by "Authorization: Bearer TOKEN". Local users may read
 * without one (http/server/origin.h). */
#ifndef HTTP_HTTP_H
#define HTTP_HTTP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/status.h"
#include "diagnosis/upkeep.h"
#include "home/tokens.h"
#include "http/server/https.h"
#include "index/index.h"
#include "index/list_changes.h"
#include "replica/replica.h"
#include "text/text.h"

/* The default limit on a body. */
#define HTTP_BODY_BYTES_MAX ((size_t)16 * 1024 * 1024)
/* The limit on all bodies of one token's writes, in multiples of the largest. */
#define HTTP_BODIES_MAX 8
/* These are of one caller, while it is alone and the file limit is high enough. Event streams: */
#define HTTP_STREAMS_MAX 10000
/* Writes, or reads, in progress. */
#define HTTP_WAITING_MAX 1024
/* Requests of a token with the role `list`, which many followers may share. */
#define HTTP_FOLLOWERS_MAX 2048
/* File descriptors reserved for the rest of the process. */
#define HTTP_FILES_SPARED 512
/* How long a read waits for a certificate, and a write for the acknowledgement it asked for. */
#define HTTP_READ_WAIT_MS  2000
#define HTTP_WRITE_WAIT_MS 30000
/* The timeout for idle connections. */
#define HTTP_IDLE_S 30
/* Enough for every message that http_open writes. */
#define HTTP_DETAIL_BYTES 256

struct http;
struct clock_guard;

/* The log entry that a receipt is for: a question's verdict or a batch's header. */
struct http_entry {
    bool is_batch;
    bool is_header; /* return the batch's signed header in place of its entry */
    struct question_id question;
    uint32_t member;
    uint64_t seq;
    bool has_algorithm; /* otherwise the current rules choose it */
    enum cose_algorithm algorithm;
};

/* What a certificate is to prove. */
struct http_claim {
    struct item_subject name;    /* a topic's list, or what it has on one subject */
    struct question_id question; /* if there is no topic */
    uint64_t last_leaf;          /* above 0, the claim is of the topic's table that ends with this verdict */
    bool is_of_answers;   /* it is of the topic's list of answers instead, and that leaf is a record of those, or 0 */
    uint64_t since;       /* the lowest height that will do */
    uint64_t first_epoch; /* of the roster that the verifier has pinned */
};

/* Where a report is. */
struct http_report {
    uint32_t member;
    uint64_t seq;
    uint32_t index;
};

/* The entry lines of a list, on the heap, shared by the member and by all answers that are sending them. */
struct http_list {
    uint32_t holders;
    uint32_t downloads; /* among them */
    bool has_free;      /* entries, which only version 3 of a certificate may show */
    size_t bytes;
    uint8_t lines[];
};
/* One holder less; the last one frees it. NULL is ignored. */
void http_list_release(struct http_list *list);

struct http_certificate {
    struct slice file;      /* without entries */
    struct http_list *list; /* NULL unless it proves one */
};

/* The state of the connection to a peer. */
struct http_peer {
    const char *trouble;       /* why it is down (web/openapi.yaml); NULL if it is up or the reason is unknown */
    const char *address;       /* the address it announced, or NULL; printable ASCII, borrowed until the next call */
    const char *version;       /* the release it claims, or NULL; needs no escaping, and is borrowed likewise */
    bool trouble_is_announced; /* it was dialled at `address` */
    bool knows_clock;          /* the next one is known */
    int64_t clock_ahead_us;    /* how far its clock was ahead of this one's when they linked */
};

/* The server's interface to its member. All calls are made on the loop and, unless noted, during a request; `replica`
 * and `now` are also called from a timer. They must not call back into this room, except for http_on_event through
 * the replica. */
struct http_backend {
    void *context;
    struct replica *(*replica)(void *context);
    void (*now)(void *context, struct replica_time *ret_now);
    /* Where that time comes from. NULL: it is never in doubt, and the next is not called. */
    struct clock_guard *clock;
    /* Ends a doubt if the owner trusts the clock, or if witnesses confirm it. Calls http_clock_moved then. */
    void (*judge_clock)(void *context, bool is_trusted);
    /* Items were taken by replica_submit: the owner runs replica_flush and commits the ledger at the end of this turn
     * of the loop, then calls http_committed. */
    void (*submitted)(void *context);
    /* Asked before requests are read. True: not until the commit at the end of this turn. NULL: never. */
    bool (*holds_requests)(void *context);
    /* False: no submissions now; `ret_why` says why (DISK_FULL: 507, everything else: 503). */
    bool (*accepting)(void *context, enum status *ret_why);
    /* Also called from http_on_event. NULL: always room. */
    enum http_disk (*disk)(void *context);
    /* Whether a process that orders the blocks should be connected and is not. NULL: never. */
    bool (*lacks_engine)(void *context);
    /* How long an external engine has brought nothing; 0 without one. May be NULL. */
    uint64_t (*engine_quiet_us)(void *context);
    /* A sentence about a file of the member's directory that is lost or damaged, or NULL. The function may be NULL too. */
    const char *(*lost_file)(void *context);
    /* Likewise about what has happened since the last backup. */
    const char *(*outdated_backup)(void *context);
    /* Makes the commitment that hides `hypothesis`: a canary's true answer, or OPENING_ORDINARY. The same question
     * always gets the same one. */
    void (*commit)(void *context, const struct item_ask *ask, uint32_t hypothesis, struct hash *ret_commitment);
    /* What the commitment of a question hides. STATUS_WRONG_OPENING: it was not made with this member's key. The salt
     * is a secret until it is submitted. */
    enum status (*open)(void *context, const struct record_belief *belief, uint8_t ret_salt[COMMITMENT_SALT_BYTES],
                        uint32_t *ret_hypothesis);
    /* The certificate file of a closed family, by the leaf of its calibration; as below. */
    enum status (*certificate_family)(void *context, uint64_t leaf, uint64_t first_epoch, struct slice *ret_file);
    /* A certificate, borrowed until the next call. STATUS_NOT_FINAL: ask again when a newer height is certified.
     * STATUS_BUSY: too many lists are being sent. STATUS_TOO_LARGE: no verifier would read this list. */
    enum status (*certificate)(void *context, const struct http_claim *claim,
                               struct http_certificate *ret_certificate);
    /* The proof of a report, borrowed likewise. NULL: this member makes none. STATUS_NOT_FINAL: as above. STATUS_NOT_FOUND: its batch is
     * not kept. */
    enum status (*certificate_report)(void *context, const struct http_report *report, struct slice *ret_file);
    /* As ledger_sift. NULL: every batch has to be read. */
    bool (*sift)(void *context, uint32_t member, struct slice bytes, uint64_t *seq);
    /* What has become of a list since that height. STATUS_NOT_FOUND: too long ago for a delta. STATUS_TOO_EARLY: it is not
     * certified here. STATUS_NOT_FINAL: as above. */
    enum status (*span)(void *context, struct slice topic, uint64_t since, struct list_span *ret_span);
    /* The delta of the span that was just found, into an empty text. Fails as `certificate` does. */
    enum status (*delta)(void *context, struct slice topic, const struct list_span *span, uint64_t first_epoch,
                         struct text *ret_delta);
    /* A receipt (docs/clients/formats.md) and the entry that it is about; both are borrowed until the next call. NULL: this
     * member makes none. STATUS_TOO_EARLY: the question has no verdict. STATUS_NOT_FOUND: no such batch is executed.
     * STATUS_NOT_FINAL: no certified checkpoint covers it yet. */
    enum status (*receipt)(void *context, const struct http_entry *entry, struct slice *ret_receipt,
                           struct slice *ret_entry);
    /* The certificate file about the state alone (docs/clients/formats.md), while it names a snapshot that is kept; as above.
     * NULL: this member keeps none. STATUS_NOT_FOUND: there is no such snapshot. STATUS_NOT_FINAL: no certificate can be
     * made now. */
    enum status (*snapshot)(void *context, struct slice *ret_file);
    /* Chunk `index` of the kept snapshot of that height; borrowed until the next call. NULL as above.
     * STATUS_NOT_FOUND: it is not kept, or has no such chunk. */
    enum status (*snapshot_chunk)(void *context, uint64_t height, uint64_t index, struct slice *ret_chunk);
    /* For the status; NULL: everything from height 1 on is kept, and no snapshot. */
    void (*kept)(void *context, struct http_kept *ret_kept);
    /* The named tokens as they are at this moment, borrowed until the next call; also called from a timer. NULL: none. */
    const struct token_table *(*tokens)(void *context);
    /* The text of wire/successor.h, borrowed. NULL: it keeps none. */
    struct slice (*successors)(void *context);
    /* Has the member reread its directory after this request. NULL: it has none. */
    void (*reload)(void *context);
    /* Of this member, only the address. NULL: nothing is known of any. */
    void (*peer)(void *context, uint32_t member, struct http_peer *ret_peer);
    /* Whether a link to the member is up, and the address of its other end. Both texts are borrowed until the next call; also called
     * from a timer. NULL: there are no links. */
    bool (*link)(void *context, uint32_t member, const char **ret_name, const char **ret_address);
};

/* Who may read without a token. Requests through a detectable proxy never may. */
enum http_readers {
    HTTP_READERS_OWNER,   /* root and the member's own user; all of this machine may read metrics */
    HTTP_READERS_PEOPLE,  /* also other local users, but not services, which may be proxies */
    HTTP_READERS_MACHINE, /* every process of this machine */
    HTTP_READERS_NOBODY,
};

struct service;

struct http_config {
    uv_loop_t *loop;                    /* outlives the server */
    const char *host;                   /* numeric or a name; NULL: 127.0.0.1 */
    uint16_t port;                      /* 0: any free one, see http_port */
    const char *token;                  /* the admin token, which can also write; not empty; copied */
    const char *token_write;            /* for writing; NULL: there is none */
    const char *token_read;             /* for reading from elsewhere; NULL: there is none */
    struct https_identity *identity;    /* the server becomes a holder; NULL: plain HTTP */
    const struct http_backend *backend; /* copied */
    struct index *index;                /* borrowed until http_close returns */
    const char *audit_directory;        /* the member's; NULL: no audit log, and services keep nothing */
    const char *commands; /* a path to credimus, for services; borrowed as they are. NULL: there is none */
    /* Ended by NULL (http/service.h), and borrowed until the server has closed. NULL: there are none. */
    const struct service *const *services;
    enum http_readers readers;
    struct token_topics public_lists; /* anybody may read these as ROLE_LIST does, while they are TLP:GREEN */
    size_t body_bytes_max;            /* 0: HTTP_BODY_BYTES_MAX */
    /* Per address, with bursts of twice that; 0: 5000, and unlimited for this machine. */
    uint32_t requests_per_second;
};

/* Listens. On failure nothing listens, and `ret_detail` (`detail_bytes`, always ended by a NUL; may be NULL with 0)
 * names the cause in words.
 *   BAD_VALUE    a NULL or an empty token     UNAVAILABLE  address in use, not of this machine, not to be resolved
 *   IO           anything else that the system or libmicrohttpd refuses */
enum status http_open(const struct http_config *config, struct http **ret_http, char *ret_detail,
                      size_t detail_bytes) MUST_USE;

/* Applies the tokens, `readers`, `public_lists` and `requests_per_second` of `config` and ignores the rest. Requests
 * that a replaced token has begun are still answered, but its streams end. On STATUS_BAD_VALUE (see http_open) nothing changes. */
enum status http_reconfigure(struct http *http, const struct http_config *config) MUST_USE;

/* New connections get this identity. Only for a server that was opened with one. */
void http_set_identity(struct http *http, struct https_identity *identity);
/* NULL: it speaks plain HTTP. */
const struct https_identity *http_identity(const struct http *http);

/* The port it listens on. */
uint16_t http_port(const struct http *http);

/* Answers what still waits with 503, ends every connection and frees everything over the next turns of the loop; then
 * calls `closed` (may be NULL). The server must not be used after this call. Not from inside a backend function. */
void http_close(struct http *http, void (*closed)(void *context), void *context);

/* Every event of the replica goes through here; borrowed for the time of the call. Answers are sent later, by
 * http_committed or at the end of the turn of the loop. */
void http_on_event(struct http *http, const struct replica_event *event);

/* The link to another member has come up. */
void http_on_link(struct http *http, uint32_t member);

/* Whether any client waits for news, in a request or a stream. */
bool http_is_watched(const struct http *http);
/* Call after each ledger commit: this member's lane is now durable up to `own` (replica_kept), which never decreases,
 * and so is its newest certificate. Only a committed certificate makes an answer final. */
void http_committed(struct http *http, struct replica_place own);

#endif
