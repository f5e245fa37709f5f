/* One request: what was asked, and how it is answered. Private to this room and the services. */
#ifndef HTTP_REQUEST_H
#define HTTP_REQUEST_H

#include <microhttpd.h>

#include "api/cursor.h"
#include "http/http.h"
#include "http/juries/late_boxes.h"
#include "http/juries/spot_checks.h"
#include "http/lists/deltas.h"
#include "http/lists/entries.h"
#include "http/lists/lookup.h"
#include "http/lists/witnesses.h"
#include "http/page.h"
#include "http/questions/report_proofs.h"
#include "http/questions/truths.h"
#include "http/receipts.h"
#include "http/server/ready.h"
#include "http/server/router.h"
#include "http/server/shares.h"
#include "http/service.h"
#include "http/snapshots.h"
#include "index/search.h"
#include "wire/juries/docket.h"

/* Acknowledgement levels; each implies the earlier ones (docs/trust/protocol.md 2). */
enum ack { ACK_NONE, ACK_LOCAL, ACK_AVAILABLE, ACK_COMMITTED, ACK_FINAL };
enum read { READ_LOCAL, READ_COMMITTED, READ_FINAL };

/* The longest that a read is held until there is news: less than the 30 s after which many clients give up. */
enum { PATIENCE_MS_MAX = 20000 };

/* Refused items listed in an answer; the rest are only counted. */
enum { REFUSALS_NAMED = 16 };

/* Headers that a handler can add to its answer. */
enum { ANSWER_HEADERS_MAX = 3, ANSWER_HEADER_BYTES = 48 };

/* Where the items of one request went: from (first_seq, first_index) to (seq, index) in this member's lane. */
struct submission {
    uint64_t accepted;
    uint64_t duplicates; /* said before, word for word */
    uint64_t former;     /* ballots on cases that an ended jury of the same name has sealed */
    uint64_t different;  /* duplicates that are not the ballot that counts */
    uint64_t late;       /* reports that were skipped, because their rounds or questions had ended */
    bool is_placed;      /* there is at least one item, so the positions below are valid */
    uint64_t first_seq;
    uint64_t seq;
    uint32_t first_index;
    uint32_t index;
    struct replica_place first_new; /* the same for those that are no repetitions */
    struct replica_place last_new;
    bool is_ask;
    bool skips_late;                /* it may be partial, and reports on asked questions */
    bool is_disk_low;               /* so objections are the only evidence that is taken */
    bool may_lack_room;             /* so the answer waits for execution, whatever was requested */
    bool is_adrift;                 /* the lane has restarted, and its items may still move */
    bool is_void;                   /* the last of them is in an abandoned batch */
    struct replica_place old_first; /* while adrift: where they were */
    struct replica_place old_last;
    uint64_t awaited_seq; /* a later batch than `seq` that may hold some of them, or 0 */
    bool is_executed;
    uint64_t height; /* of the block that executed the last of them, when is_executed */
    uint64_t refused_count;
    struct {
        uint64_t seq;
        uint32_t index;
        enum status why;
    } refused[REFUSALS_NAMED];
    struct question_id question; /* of an ask; of reports, the last that was found to be no reopened one */
    bool existed;                /* the question was there before */
    struct text asked;           /* of a list of asks: the questions, as JSON */
    struct text deferred;        /* the items of objections_defer */
    bool is_cut_short;           /* an item was refused; those before it were kept */
    struct refusal refusal;      /* why, at `line` and `position` */
    struct refusal ignored;      /* why an accepted item does not count, or STATUS_OK */
    struct objections_sent objections;
    struct truths *truths; /* of a checker's answers, which are judged row by row; otherwise NULL */
    uint64_t line;
    uint64_t position;
};

/* A page of evidence, between its portions. */
struct history_page {
    struct text text;
    struct cursor at; /* member, seq, index: what comes next */
    uint64_t put;
    uint64_t executed[MEMBERS_MAX]; /* of each lane when the page began; the index has them */
    uint64_t batches;               /* read so far */
    uint64_t bytes;
    bool is_damaged; /* the next batch is being refetched, so the page ends before it */
};

/* Which rounds of a series. */
struct rounds_wanted {
    bool has_time;
    uint64_t at_us; /* of one round, or the last of many */
    uint64_t since_us;
    bool is_back;
    const char *after; /* the name of a series; NULL: from the first */
};

/* A page of verdicts, between its portions. */
struct verdicts_run {
    struct text text;
    struct cursor at;
    bool has_position;
    bool is_from_now;
    bool may_wait;
    uint64_t count;
    uint64_t leaves;     /* read so far */
    enum status failure; /* of reading the next one */
};

/* A range of a jury's docket, between its portions. */
struct docket_run {
    const char *position; /* as it was asked for; NULL: none */
    bool has_since;
    uint64_t since_us;
    bool is_table, has_ballots;
    /* Only a list of answers has these. Its counts and positions are of answers, and its leaves are records of them. */
    bool is_from_now, has_subjects, has_start;
    uint64_t since_height; /* of its topic */
    uint64_t awaited_leaf;
    bool has_range;
    uint64_t lacked, after, certified, sealed, decided; /* counts of cases */
    struct docket_position at, until;                   /* `lines` has those between, newest first */
    uint64_t leaf, last_leaf;                           /* of the cases at these two */
    struct text lines;
    struct text calls, jurors;       /* their roll calls, likewise; the line that belongs before the oldest */
    struct hash called, jurors_hash; /* from that one's seal */
    struct late_run late;
    enum status failure;
};

/* Whose token a request has. */
struct caller {
    struct hash hash;
    char name[TOKEN_NAME_BYTES_MAX + 1]; /* empty: none that is known */
    bool has_file;                       /* it is that of a token file */
    bool is_for_lists;                   /* it may use only lists */
    struct token_topics topics;          /* of a token that reads or writes only these; otherwise none */
    bool is_watched; /* it was admitted by a named token or to a public list, which may end at any time */
};

/* http/server/ready.h says what it may refer to. */
struct request {
    struct http *http;
    struct MHD_Connection *connection;
    const char *method;
    const char *path;
    struct caller caller;
    struct share share;
    const struct route *route;        /* NULL: none was found */
    struct question_id id;            /* of routes with a question */
    uint8_t family[FAMILY_BYTES_MAX]; /* of routes with a family: its name */
    uint32_t family_bytes;
    char topic[TOPIC_NAME_BYTES_MAX + 1]; /* of routes with a topic */
    const char *subject;                  /* as the client spelled it; NULL: none */
    bool is_proxied;                      /* it came through a proxy (http/server/origin.h) */
    bool ends_connection;                 /* it is answered without reading the body */
    uint32_t member;                      /* of routes with a proof: against whom, */
    uint32_t proof;                       /* and which one */
    enum status problem;                  /* of routes with a kind of problem */
    uint64_t epoch;                       /* of routes with an epoch */
    /* Of routes with a file of the page. */
    const struct page_file *page_file;
    bool is_packed;                 /* the answer, by gzip */
    struct receipts_wanted receipt; /* of the route of receipts */
    struct snapshots_wanted chunk;  /* of the route of chunks */
    struct deltas_wanted delta;
    struct rounds_wanted rounds;
    struct spot_checks_wanted check;
    const struct service *service; /* whose path it has; NULL: the API's own */
    void *service_state;
    enum ack ack;
    enum read read;
    bool has_patience;    /* it has the header Credimus-Wait, */
    uint64_t patience_ms; /* and so long it may be held until there is news */
    bool may_be_partial;  /* items before a refused one are kept */
    bool is_dry;          /* check as usual, but keep nothing */
    bool wants_all;       /* of the due questions */
    bool wants_ranks;     /* of a list's entries, which tell of the reports behind them */
    bool is_lines;
    bool is_binary;          /* the body is a CBOR sequence */
    const char *observation; /* NULL: any */
    struct cursor from;
    uint64_t limit;
    struct search_query questions;
    uint32_t types; /* a set of enum event_type; 0: all */
    bool is_of_question;
    char instance[REFUSAL_INSTANCE_BYTES]; /* the path, for problems */

    uint8_t *body;
    size_t body_bytes;
    size_t body_capacity;
    size_t discarded; /* bytes of a body that is not wanted any more */

    bool is_sent; /* by answer_send_early */
    bool is_answered;
    unsigned code;
    bool is_temporary; /* the refusal gets a Retry-After */
    const char *type;  /* of the answer's content */
    struct text text;
    struct {
        const char *name;
        char value[ANSWER_HEADER_BYTES];
    } headers[ANSWER_HEADERS_MAX];
    unsigned headers_count;
    char tag[ANSWER_TAG_BYTES]; /* of the answer; empty: none */
    struct ready *ready;        /* a shared or streaming response instead of the text; one reference */
    struct stream *stream;      /* NULL but for events */
    struct guard_link *link;    /* the connection it came on */

    /* While it waits. */
    bool is_waiting;
    bool is_late;      /* the time is up: it must be answered now */
    bool is_paused;    /* it has not been handled yet, because its caller owes time */
    bool is_long_read; /* it waits for its next portion */
    bool has_begun;    /* its first portion is done */
    uint64_t deadline_ms;
    uint64_t news_seen;
    bool has_asked;
    uint64_t asked_height; /* the newest executed one when it asked for a certificate or a list */
    struct request *next;
    struct request *previous;
    void (*resume)(
        struct request *request); /* of a write that waits for something else than the lane; otherwise NULL */
    struct submission submission;
    struct search *search;
    const struct search_page *page;
    struct history_page evidence;
    struct report_search report;
    struct lookup_run lookup;
    struct verdicts_run verdicts;
    struct docket_run docket;
    struct witnesses_run witnesses;
    struct entries_run entries;
};

/* answer.c: each request is answered once. */
void answer_text(struct request *request, unsigned code, const char *type, struct text *text);
/* `name` is static; `value` is copied. */
void answer_header(struct request *request, const char *name, const char *value);
void answer_json(struct request *request, unsigned code, struct text *text);
/* Takes the problem that the text holds (refusal_open). */
void answer_problem(struct request *request, const struct refusal *refusal, struct text *text);
/* The request takes its own reference. */
void answer_ready(struct request *request, struct ready *ready);
/* Consumes the text. NULL if memory runs out. */
struct MHD_Response *answer_response(struct text *text, const char *type, const char *tag);
/* The same, to be shared. */
struct ready *ready_of_text(struct text *text, const char *type, const char *tag);
/* Adds the headers of every answer. If memory runs out, it destroys the response and returns NULL. */
struct MHD_Response *answer_describe(struct MHD_Response *response, const char *type, const char *tag);
void answer_tag(struct slice text, char ret_tag[ANSWER_TAG_BYTES]);
void answer_refusal(struct request *request, const struct refusal *refusal);
/* With a further field, by which programs tell it from others of its status. */
void answer_refusal_with(struct request *request, const struct refusal *refusal, const char *field, const char *word);
void answer_status(struct request *request, enum status status, const char *what);
/* A refusal with a custom message. */
void answer_sentence(struct request *request, enum status status, const char *sentence);
/* Refuses for now, because the member lacks a part of the group's state or log. */
void answer_recovering(struct request *request);
/* Refuses for now, because the caller has used up its share of this. */
void answer_over_share(struct request *request, const char *resource);
/* Takes back an answer that has not been sent, if there is one. */
void answer_withdraw(struct request *request);
enum MHD_Result answer_send(struct request *request);
/* Writes a refusal straight to the connection, which must then be dropped. libmicrohttpd queues no reply in the middle of a body. */
void answer_send_early(struct request *request);

/* head.c */
/* Reads everything about a request but its body. Answers it when it is refused. */
void head_read(struct request *request, const char *method, const char *path, const char *version);
/* A header of the request, or NULL. */
const char *head_value(const struct request *request, const char *name);

/* caller.c: the peer's address as text, or NULL if it is unknown. */
const char *caller_spell_address(const struct request *request, char ret_text[INET6_ADDRSTRLEN]);
/* Also NULL behind a proxy, where the address is the proxy's, and a header can say anything. */
static inline const char *caller_spell_own_address(const struct request *request, char ret_text[INET6_ADDRSTRLEN]) {
    return request->is_proxied ? NULL : caller_spell_address(request, ret_text);
}

/* access.c: each refusal is noted in the audit log. */
/* Whether the caller may use the route at all; */
enum status access_check(struct request *request, struct refusal *ret_refusal) MUST_USE;
/* and, once keys and arguments are read or whenever time has passed, whether it may have what it asks for. */
enum status access_check_again(struct request *request, struct refusal *ret_refusal) MUST_USE;
/* Refuses a limited token for any topic but its own, and for none. */
enum status access_check_topic(const struct request *request, struct slice topic,
                               struct refusal *ret_refusal) MUST_USE;
enum status access_check_rate(struct request *request, struct refusal *ret_refusal) MUST_USE;
/* The strictest marking of a topic whose subjects and values this admitted request may see. A token for lists has been held to its own. */
enum marking access_clearance(const struct request *request);
/* Whether it shows signs of a proxy, or comes from a local service. */
bool access_may_be_proxied(const struct request *request);
void access_handle_token(struct request *request);

/* waiting.c: suspends the request until there is news. False if it is late or has no place: answer it now. */
bool waiting_add(struct request *request, uint64_t wait_ms);
/* Has all who wait looked at by that time of the loop's clock, or soon if it has passed. */
void waiting_look_by(struct http *http, uint64_t due_ms);
/* If it is waiting, its time begins anew. */
void waiting_renew(struct request *request, uint64_t wait_ms);
/* The request waits until the index is rebuilt, or is answered. */
void waiting_for_index(struct request *request);

/* portions.c: does one portion of a long read if it is this request's turn; `portion` returns true after the last.
 * False: the request is refused, or its handler will be called again. */
bool portions_run(struct request *request, bool (*portion)(struct request *request));

#endif
