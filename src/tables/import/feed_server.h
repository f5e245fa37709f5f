/* The server of a feed, over libcurl: credentials, TLS, limits and back-off.
 *
 * Invariants: credentials go to the given URL's host only, because a request that would carry them along is never
 * redirected. A page that is handed out arrived whole, in time and within the size limit, and is a well-formed envelope
 * or an unpacked file. */
#ifndef IMPORT_FEED_SERVER_H
#define IMPORT_FEED_SERVER_H

#include "import/importer.h"
#include "reader/envelope.h"

/* After decompression. A thousand objects take 1 to 5 MiB. */
#define FEED_PAGE_BYTES_MAX ((size_t)32 << 20)

enum { FEED_TIME_BYTES = 48, FEED_TAG_BYTES = 128, FEED_WHY_BYTES = 1024, FEED_NAME_BYTES = 256 };
enum { FEED_HEADER_NAME_BYTES_MAX = 64 };
enum { FEED_CONDITION_BYTES = 2 * FEED_TAG_BYTES + 32 };
/* A longer Retry-After ends the run. */
enum { FEED_PAUSE_S_MAX = 300 };

/* Where a URL takes the secret. */
#define FEED_KEY_MARK "{key}"

/* How to talk to one kind of server. */
struct feed_dialect {
    const char *headers[3]; /* up to a NULL */
    const char *scheme;     /* precedes a token in the Authorization header */
    envelope_reader *read;  /* NULL: it serves whole files */
};

/* Texts that are NULL were not given. */
struct feed_access {
    const char *secret_file; /* a token, or the user's password */
    const char *user;
    const char *header; /* that takes the secret as it is, instead of Authorization */
    bool is_in_url;     /* the secret replaces FEED_KEY_MARK, and goes into no header */
    const char *ca_file;
    const char *certificate_file;
    uint64_t timeout_s;
    uint64_t retries;
    bool has_interval; /* so a 429 is only repeated if the server says when */
};

struct feed_request {
    const char *url;
    const char *body;   /* JSON to post; NULL: GET */
    char *condition;    /* a header such as If-None-Match, or NULL */
    bool is_single_use; /* the server may move on when it answers, so it is repeated only after a 429 */
};

struct feed_page {
    char *text;
    size_t bytes;
    size_t header_bytes;
    bool is_unchanged;              /* by the request's condition; there is no text */
    char tag[FEED_TAG_BYTES];       /* ETag; empty: none */
    char modified[FEED_TIME_BYTES]; /* Last-Modified; empty: none */
    size_t bytes_max;
    struct envelope envelope;
    int64_t date_s;                    /* the server's clock; ours if it sends none or is ahead */
    bool is_filtered;                  /* MISP has left something out after cutting the page */
    uint64_t reset_s;                  /* until MISP's rate limit starts afresh; 0: not said */
    char retry_after[FEED_TIME_BYTES]; /* Retry-After; empty: none */
    char added_last[FEED_TIME_BYTES];  /* X-TAXII-Date-Added-Last; empty: none */
};

struct feed_failure {
    enum status status; /* STATUS_UNAVAILABLE and STATUS_TOO_OFTEN are worth another try */
    uint64_t retry_after_s;
    bool asks_for_pause; /* by Retry-After; otherwise that is only when a quota starts afresh */
    char why[FEED_WHY_BYTES];
};

/* Sets status and reason; returns false. */
bool feed_fail(struct feed_failure *failure, enum status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

bool feed_may_be_redirected(const struct feed_dialect *dialect, const struct feed_access *access);

struct feed_server;

/* Reads the secret. The arguments outlive the
 * server. */
enum status feed_server_open(struct importer *importer, const struct feed_dialect *dialect,
                             const struct feed_access *access, struct feed_server **ret_server);
void feed_server_close(struct feed_server *server);
/* Whether it has sent a page, even a bad one, or said that the page is unchanged. */
bool feed_server_has_served(const struct feed_server *server);
/* Whether it has answered with a redirect or an error that is not its own, such as 403 or 429. */
bool feed_server_has_refused(const struct feed_server *server);
/* Whether any request was sent to it. */
bool feed_server_was_reached(const struct feed_server *server);

/* Fetches a page, with retries. Its text is the caller's to free. False: there is no page, and `ret_failure` says why. */
bool feed_server_fetch(struct feed_server *server, const struct feed_request *request, struct feed_page *ret_page,
                       struct feed_failure *ret_failure);
/* Announces and waits out the pause after `retried` earlier retries. False: it is time to give up. */
bool feed_server_back_off(const struct feed_server *server, const struct feed_failure *failure, uint64_t retried);

/* False when a signal cut it short. */
bool feed_sleep(const struct importer *importer, uint64_t duration_s);

#endif
