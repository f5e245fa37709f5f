/* The server's state, for the files that run connections, streams and writes. Resources include http/server/resource.h instead. */
#ifndef HTTP_STATE_H
#define HTTP_STATE_H

#include "api/events.h"
#include "desk/check_desk.h"
#include "diagnosis/absences.h"
#include "http/metrics.h"
#include "http/passes.h"
#include "http/questions/joined.h"
#include "http/questions/late_asks.h"
#include "http/server/audit.h"
#include "http/server/guard.h"
#include "http/server/resource.h"
#include "http/server/services.h"

/* Cached answers about questions. */
enum { CACHE_SLOTS = 1024 };

/* All that listen to events. */
struct streams {
    struct stream *first;
    struct stream *awake; /* the next to be woken in this round; NULL: no round is under way */
    bool is_behind;       /* something was published since the round began */
    uint32_t count;
};

/* Waiting requests, oldest first. */
struct waiting_queue {
    struct request *first;
    struct request *last;
    struct request *awake; /* the next to be looked at in this round; NULL: no round is under way */
    bool is_behind;        /* there was news since the round began */
};

/* A token whose reading is in the audit log. */
enum { CALLERS_SEEN_MAX = 4 * TOKENS_MAX };
struct caller_seen {
    uint64_t key; /* part of its hash */
    uint64_t until_ms;
};

struct http {
    uv_loop_t *loop;
    struct http_backend backend;
    struct index *index;
    const struct service *const *services;   /* ended by NULL */
    void **service_states;                   /* owned, in that order */
    char *directory;                         /* the member's; owned, or NULL */
    struct api_token tokens[ROLE_ADMIN + 1]; /* those of the files, by role; ROLE_NONE: there is none */
    const struct token_table *tokens_seen;   /* the named ones, borrowed; NULL: they may have changed */
    bool is_pumping;
    struct token_topics public_lists;
    enum http_readers readers;
    size_t body_bytes_max;
    uint16_t port;
    uint32_t self;

    struct https_identity *identity; /* held; NULL: plain HTTP */
    struct handshake *handshakes;    /* the unfinished ones */
    struct MHD_Daemon *daemon;
    uv_poll_t poll;       /* libmicrohttpd's epoll descriptor */
    uv_timer_t timer;     /* its next timeout */
    uv_timer_t deadlines; /* runs while anything waits */
    uv_timer_t pulse;     /* background work: waking streams, closing idle connections, reading back */
    uv_prepare_t prepare; /* answers waiting requests at the end of each turn */
    uv_idle_t idle;       /* runs while a long read waits */
    uv_idle_t round;      /* runs while waiting reads are being looked at */
    unsigned handles;     /* of the loop, not closed yet; also those of services */
    bool has_poll;
    bool is_closing;
    void (*closed)(void *context);
    void *closed_context;

    /* News since the last answers went out. */
    bool has_news;
    bool has_news_for_reads;      /* a durable certificate, or a finished pass of the publisher */
    bool awaits_index;            /* a request waits until it is rebuilt */
    struct replica_place durable; /* of this member's lane */
    uint64_t certified_height;    /* durable */
    uint64_t available_seq;
    uint64_t durable_height; /* executed and committed to the ledger */
    uint64_t executed_seq;
    struct {
        uint64_t first;
        uint64_t last;
    } abandoned; /* the batches that this member's lane left behind when it restarted */

    struct {
        uint64_t available_seq;
        uint64_t committed_seq;
        uint64_t since_us; /* monotonic: when one of them changed last, or nothing was outstanding */
    } lane_watch;          /* the own one */

    struct replica_time current; /* when this member last knew that it was up to date; zeros: not since its start */

    struct waiting_queue writes;
    struct waiting_queue reads[SHARE_ROLES]; /* from SHARE_READ on */
    uint32_t waiting_count;
    uint64_t news;             /* how often there was any for reads */
    uint64_t round_left_ns;    /* when the last turn left a round unfinished; 0: it did not */
    struct request *long_read; /* the one whose turn it is, or NULL */
    uint32_t long_reads_count; /* among those that wait */
    uint64_t yielded_ns;       /* when the last portion of one ended */
    struct share_quotas shares;
    size_t bodies_bytes; /* capacity of all bodies */
    struct metrics_http metrics;
    struct guard guard;
    uint64_t swept_ms;
    uint64_t passes[PERIODIC_JOBS];
    struct {
        uint64_t changes; /* of the table of tokens */
        uint64_t wall_us;
    } access_swept;
    struct audit *audit;
    struct caller_seen readers_seen[CALLERS_SEEN_MAX];
    struct events events;
    struct streams streams;
    struct objectors_watch objectors;
    struct deltas deltas;
    struct check_desk desk;
    struct late_cases late;
    struct late_asks late_asks;
    struct joined joined;
    struct absences absences;
    struct text uncounted;      /* the reports on subjects that wait for submitting_end, encoded */
    struct certified certified; /* those of this run, for lists */
    struct cached cache[CACHE_SLOTS];
    uint8_t content[CONTENT_BYTES_MAX]; /* decoded content of the item that is being read */
};

/* How long this member's batches have made no progress, accurate to the interval between calls. */
uint64_t http_lane_waits_us(struct http *http);
/* Drives libmicrohttpd; not from inside one of its callbacks. */
void http_pump(struct http *http);

/* caller.c */
/* Sets the request's caller. Its token may have expired, and is borrowed as the table is; NULL: none that is known. */
const struct api_token *caller_identify(struct request *request);
/* Once its head is read: gives the request its share. */
void caller_join(struct request *request);
struct audit_time caller_audit_time(const struct http *http);
void caller_note_refusal(const struct request *request, const char *reason, const struct refusal *refusal);
void caller_note_write(const struct request *request);
void caller_note_read(const struct request *request);

/* access.c */
/* Whether a request that was admitted may still be served. If not, it is answered, in place of any earlier answer. */
bool access_holds(struct request *request);
/* Ends the waiting requests and streams of tokens that have ended. True when the daemon has to run. */
bool access_sweep(struct http *http);

/* handshake.c */
/* Gives a new connection the current identity. NULL if memory runs out; its handshake then fails. */
struct handshake *handshake_begin(struct http *http, struct MHD_Connection *connection, int fd);
/* The connection has ended. NULL is ignored. */
void handshake_free(struct handshake *handshake);
/* After each run of the daemon; and on shutdown. */
void handshake_suspend_all(struct http *http);
void handshake_resume_all(struct http *http);

/* stream.c */
/* The recorded events are durable now; streams will be woken soon. */
void stream_publish(struct http *http);
/* Wakes a portion of them; true when the daemon has to run. */
bool stream_settle(struct http *http);
/* When the next portion is due; UINT64_MAX: none is. */
uint64_t stream_patience_ms(const struct http *http);
void stream_sweep(struct http *http, uint64_t now_ms);
/* Ends those whose callers would be refused now. */
void stream_check_all(struct http *http);
/* Ends all streams, on shutdown. */
void stream_end_all(struct http *http);
/* The request is over. */
void stream_free(struct request *request);

/* submitting.c */
/* Before items that submitting_rewind may take back together. */
void submitting_begin(struct http *http);
enum status submitting_add(struct http *http, struct replica_time now, const struct hashed_item *hashed,
                           struct slice content, struct dedup_place *ret_place) MUST_USE;
/* Takes back all that was added since, when the queue was at `mark`. */
void submitting_rewind(struct http *http, struct replica_mark mark);
/* So many items have entered the lane. The member flushes and commits them at the end of this turn. */
void submitting_announce(struct http *http, uint64_t count);
/* The same for the last ones. All stay now, and so count in the lists' statistics. */
void submitting_end(struct http *http, uint64_t count);

/* write_admission.c */
/* Whether the member takes a write that needs no better disk than that. */
bool writes_are_possible(struct http *http, enum http_disk worst_disk, enum status *ret_why);
/* False: nothing can be written now, and the request is answered. */
bool writes_admit(struct request *request);
/* For each item of a request that was admitted. STATUS_DISK_FULL. */
enum status writes_admit_item(const struct request *request, const struct item *item,
                              struct refusal *ret_refusal) MUST_USE;

/* writes.c */
/* Answers a waiting write if it has reached its acknowledgement or timed out. */
void writes_resume(struct request *request);

/* carry.c */
/* The lane or the epoch has changed, or items have moved. */
void carry_on_event(struct http *http, const struct replica_event *event);
/* The request repeats an item of this batch. */
void carry_repeated(struct request *request, uint64_t seq);
/* Ends `is_adrift` once everything is resubmitted. If `is_void` remains, the items were lost on the way. */
void carry_settle(struct request *request);

/* portions.c */
/* Goes on with the long reads, if any are waiting. */
void portions_wake(struct http *http);
/* The request no longer waits. */
void portions_forget(struct request *request);

/* waiting.c */
/* Handles a new read, or pauses it while its caller owes time. */
void waiting_begin_read(struct request *request);
/* Runs a read's handler, at its caller's cost. */
void waiting_handle(struct request *request);
/* Ends those whose callers would be refused now; the daemon has to run afterwards. */
void waiting_check_all(struct http *http);
void waiting_note_refusal(struct submission *submission, const struct replica_event *event);
void waiting_remove(struct request *request);
/* Resumes an answered request; the daemon has to run afterwards. */
void waiting_release(struct request *request);
/* Rechecks the waiting writes, and some of the reads; true if any was answered. */
bool waiting_settle(struct http *http);
/* Whether there are more reads to look at. */
bool waiting_is_in_round(const struct http *http);
/* Times out and answers all of them, on shutdown. */
void waiting_end(struct http *http);

#endif
