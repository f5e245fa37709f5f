/* The server of a feed (import/feed_server.h). */
#include "import/feed_server.h"

#include <curl/curl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "client/cleartext.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "import/importer.h"
#include "import/secrets.h"
#include "reader/unpack.h"

enum {
    FEED_HEADER_BYTES_MAX = 1 << 16, /* older libcurl keeps any amount */
    FEED_DOUBLINGS_MAX = 6,          /* pauses grow from 1 s to 64 s */
    FEED_REDIRECTS_MAX = 5,
    FEED_QUOTED_BYTES = 200, /* of the server's own error message */
};

struct feed_server {
    struct importer *importer;
    const struct feed_dialect *dialect;
    const struct feed_access *access;
    CURL *curl;
    struct curl_slist *headers;
    char *url_key; /* the secret, escaped, if it goes into URLs */
    bool has_served, has_refused, was_reached;
    struct tokens tokens;
    char error[CURL_ERROR_SIZE];
};

/* Receiving. */

static bool feed_serves_files(const struct feed_server *server) { return server->dialect->read == NULL; }

static size_t feed_bytes_max(const struct feed_server *server) {
    return feed_serves_files(server) ? TOKENS_BYTES_MAX : FEED_PAGE_BYTES_MAX;
}

static size_t feed_take_body(char *data, size_t size, size_t count, void *context) {
    struct feed_page *page = context;
    return reply_append(&page->text, &page->bytes, page->bytes_max, slice_of(data, size * count));
}

/* Copies the value if the line is the header `name`, which includes the colon. One that doesn't fit is left
 * empty. */
static bool feed_copy_header(struct slice line, const char *name, char *ret_value, size_t capacity) {
    size_t from = strlen(name);
    if (line.bytes < from || strncasecmp((const char *)line.data, name, from) != 0) return false;
    while (from < line.bytes && line.data[from] <= ' ') from++;
    while (from < line.bytes && line.data[line.bytes - 1] <= ' ') line.bytes--;
    size_t bytes = line.bytes - from < capacity ? line.bytes - from : 0;
    (void)snprintf(ret_value, capacity, "%.*s", (int)bytes, (const char *)line.data + from);
    return true;
}

/* 0 if the line is something else. A number of more than five digits is a date, where it is not nonsense. */
static uint64_t feed_header_number(struct slice line, const char *name) {
    char text[8];
    if (!feed_copy_header(line, name, text, sizeof text)) return 0;
    size_t digits = strspn(text, "0123456789");
    return digits <= 5 && text[digits] == '\0' ? strtoul(text, NULL, 10) : 0;
}

static size_t feed_take_header(char *data, size_t size, size_t count, void *context) {
    struct feed_page *page = context;
    struct slice line = slice_of(data, size * count);
    char date[FEED_TIME_BYTES];
    time_t date_s = feed_copy_header(line, "Date:", date, sizeof date) ? curl_getdate(date, NULL) : 0;
    if (date_s > 0 && date_s < page->date_s) page->date_s = date_s;
    (void)feed_copy_header(line, "X-TAXII-Date-Added-Last:", page->added_last, sizeof page->added_last);
    (void)feed_copy_header(line, "ETag:", page->tag, sizeof page->tag);
    (void)feed_copy_header(line, "Last-Modified:", page->modified, sizeof page->modified);
    (void)feed_copy_header(line, "Retry-After:", page->retry_after, sizeof page->retry_after);
    page->is_filtered |= feed_header_number(line, "X-Skipped-Elements-Count:") > 0;
    page->reset_s = num_max_u64(page->reset_s, feed_header_number(line, "X-Rate-Limit-Reset:"));
    page->header_bytes += line.bytes;
    return page->header_bytes <= FEED_HEADER_BYTES_MAX ? line.bytes : 0;
}

static int feed_watch_signals(void *context, curl_off_t down_total, curl_off_t down, curl_off_t up_total,
                              curl_off_t up) {
    (void)down_total, (void)down, (void)up_total, (void)up;
    return importer_is_interrupted(context);
}

/* Setting up. */

static void feed_add_header(struct feed_server *server, const char *line) {
    server->headers = curl_slist_append(server->headers, line);
    CHECK(server->headers != NULL);
}

/* The one line of the file, without its end. NULL: it holds something else. */
static const char *feed_secret_line(char *text, size_t bytes) {
    while (bytes > 0 && (unsigned char)text[bytes - 1] <= ' ') bytes--;
    text[bytes] = '\0';
    for (size_t i = 0; i < bytes; i++)
        if ((unsigned char)text[i] < ' ') return NULL;
    return text[0] != '\0' ? text : NULL;
}

static void feed_use_secret(struct feed_server *server, const char *secret) {
    const struct feed_access *access = server->access;
    char line[SECRET_BYTES_MAX + FEED_HEADER_NAME_BYTES_MAX + 16];
    secrets_add(slice_of_text(secret));
    if (access->is_in_url) {
        server->url_key = curl_easy_escape(server->curl, secret, 0);
        CHECK(server->url_key != NULL);
        secrets_add(slice_of_text(server->url_key));
        return;
    }
    if (access->user != NULL) {
        (void)curl_easy_setopt(server->curl, CURLOPT_USERNAME, access->user);
        (void)curl_easy_setopt(server->curl, CURLOPT_PASSWORD, secret);
        return;
    }
    (void)snprintf(line, sizeof line, "%s: %s%s", access->header != NULL ? access->header : "Authorization",
                   access->header != NULL ? "" : server->dialect->scheme, secret);
    feed_add_header(server, line);
    crypto_wipe(line, sizeof line);
}

static enum status feed_load_secret(struct feed_server *server, const char *path) {
    char text[SECRET_BYTES_MAX + 1];
    struct config_detail detail;
    size_t bytes;
    enum status status = file_read(path, true, text, SECRET_BYTES_MAX, &bytes, &detail);
    if (status == STATUS_OK) status = file_decode(path, text, SECRET_BYTES_MAX, &bytes, &detail);
    const char *secret = status == STATUS_OK ? feed_secret_line(text, bytes) : NULL;
    if (secret != NULL) feed_use_secret(server, secret);
    crypto_wipe(text, sizeof text);
    if (secret != NULL) return STATUS_OK;
    if (status != STATUS_OK) return importer_fail(server->importer, status, "%s", detail.text);
    return importer_fail(server->importer, STATUS_BAD_FORMAT, "%s must hold the token or password on a single line",
                         path);
}

/* libcurl verifies certificates and host names, and follows no redirects, unless it is told otherwise. */
static void feed_configure(struct feed_server *server) {
    CURL *curl = server->curl;
    (void)curl_easy_setopt(curl, CURLOPT_USERAGENT, "credimus/" CREDIMUS_VERSION);
    (void)curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "gzip");
    (void)curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)server->access->timeout_s);
    (void)curl_easy_setopt(curl, CURLOPT_MAXFILESIZE_LARGE, (curl_off_t)feed_bytes_max(server));
    /* libcurl doesn't notice that a gzip stream is cut off, and a list has no closing bracket to show it. */
    (void)curl_easy_setopt(curl, CURLOPT_HTTP_CONTENT_DECODING, (long)!feed_serves_files(server));
    (void)curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, server->error);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, feed_take_body);
    (void)curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, feed_take_header);
    (void)curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, feed_watch_signals);
    (void)curl_easy_setopt(curl, CURLOPT_XFERINFODATA, server->importer);
    (void)curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    /* When a reused connection dies, libcurl silently repeats the request, which could skip a page. */
    (void)curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
    (void)curl_easy_setopt(curl, CURLOPT_SSLCERT, server->access->certificate_file);
    if (server->access->ca_file == NULL) return;
    (void)curl_easy_setopt(curl, CURLOPT_CAINFO, server->access->ca_file);
    (void)curl_easy_setopt(curl, CURLOPT_CAPATH, (const char *)NULL);
}

enum status feed_server_open(struct importer *importer, const struct feed_dialect *dialect,
                             const struct feed_access *access, struct feed_server **ret_server) {
    struct feed_server *server = calloc(1, sizeof *server);
    CHECK(server != NULL);
    server->importer = importer;
    server->dialect = dialect;
    server->access = access;
    server->curl = curl_easy_init();
    CHECK(server->curl != NULL);
    feed_configure(server);
    for (const char *const *header = dialect->headers; *header != NULL; header++) feed_add_header(server, *header);
    enum status code = access->secret_file != NULL ? feed_load_secret(server, access->secret_file) : STATUS_OK;
    if (code != STATUS_OK) {
        feed_server_close(server);
        return code;
    }
    *ret_server = server;
    return STATUS_OK;
}

void feed_server_close(struct feed_server *server) {
    curl_easy_cleanup(server->curl);
    for (struct curl_slist *header = server->headers; header != NULL; header = header->next)
        crypto_wipe(header->data, strlen(header->data));
    curl_slist_free_all(server->headers);
    if (server->url_key != NULL) crypto_wipe(server->url_key, strlen(server->url_key));
    curl_free(server->url_key);
    free(server);
}

bool feed_server_has_served(const struct feed_server *server) { return server->has_served; }

bool feed_server_has_refused(const struct feed_server *server) { return server->has_refused; }

bool feed_server_was_reached(const struct feed_server *server) { return server->was_reached; }

/* Judging an answer. Each of these returns false for a failure. */

bool feed_fail(struct feed_failure *failure, enum status status, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(failure->why, sizeof failure->why, format, arguments);
    va_end(arguments);
    failure->status = status;
    return false;
}

static bool feed_judge_transfer(const struct feed_server *server, CURLcode code, struct feed_failure *failure) {
    const char *error = server->error[0] != '\0' ? server->error : curl_easy_strerror(code);
    if (code == CURLE_OK) return true;
    if (code == CURLE_WRITE_ERROR || code == CURLE_FILESIZE_EXCEEDED)
        return feed_fail(failure, STATUS_TOO_LARGE, "the answer is too large (the limit is %zu MiB)%s",
                         feed_bytes_max(server) >> 20,
                         feed_serves_files(server) ? "" : "; try a smaller --page-size");
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        return feed_fail(failure, STATUS_BAD_KEY,
                         "the server's certificate is not trusted (%s); a private CA needs --ca", error);
    if (code == CURLE_SSL_CACERT_BADFILE || code == CURLE_SSL_CERTPROBLEM)
        return feed_fail(failure, STATUS_IO, "%s; --ca and --cert take PEM files", error);
    if (code == CURLE_OPERATION_TIMEDOUT)
        return feed_fail(failure, STATUS_UNAVAILABLE, "no complete answer within %" PRIu64 " s (--timeout)",
                         server->access->timeout_s);
    if (code == CURLE_PARTIAL_FILE)
        return feed_fail(failure, STATUS_UNAVAILABLE, "the answer is shorter than announced");
    return feed_fail(failure, STATUS_UNAVAILABLE, "%s", error);
}

/* NULL unless the last answer was a redirect. */
static const char *feed_location(const struct feed_server *server) {
    char *location = NULL;
    return curl_easy_getinfo(server->curl, CURLINFO_REDIRECT_URL, &location) == CURLE_OK ? location : NULL;
}

static bool feed_steps_down(const struct feed_server *server, const char *location) {
    char *asked = NULL;
    (void)curl_easy_getinfo(server->curl, CURLINFO_EFFECTIVE_URL, &asked);
    return asked != NULL && strncasecmp(asked, "https://", 8) == 0 && strncasecmp(location, "http://", 7) == 0;
}

bool feed_may_be_redirected(const struct feed_dialect *dialect, const struct feed_access *access) {
    return dialect->read == NULL && (access->secret_file == NULL || access->is_in_url) &&
           access->certificate_file == NULL;
}

static bool feed_follows(const struct feed_server *server, const char *location) {
    return location != NULL && feed_may_be_redirected(server->dialect, server->access) && client_is_url(location) &&
           !feed_steps_down(server, location);
}

static bool feed_refuse_redirect(const struct feed_server *server, const char *location,
                                 struct feed_failure *failure) {
    char name[FEED_NAME_BYTES];
    secrets_name_place(location, name, sizeof name);
    if (feed_steps_down(server, location))
        return feed_fail(failure, STATUS_NOT_ALLOWED, "the server redirects from HTTPS to HTTP, to %s", name);
    if (feed_follows(server, location))
        return feed_fail(failure, STATUS_NOT_ALLOWED, "the server redirects more than %d times, last to %s",
                         FEED_REDIRECTS_MAX, name);
    return feed_fail(
        failure, STATUS_NOT_ALLOWED,
        "the server redirects to %s; if you trust that address, use it instead (curl -i shows all of it)", name);
}

/* Retry-After is a number of seconds or a date; 0 if it is neither, or past. libcurl's own reading is of no use,
 * because newer versions cut it to six hours. */
static uint64_t feed_retry_after_s(const struct feed_page *page) {
    const char *text = page->retry_after;
    size_t digits = strspn(text, "0123456789");
    int64_t until_s = text[digits] != '\0' ? curl_getdate(text, NULL) : -1;
    if (until_s >= 0) return until_s > page->date_s ? (uint64_t)(until_s - page->date_s) : 0;
    return digits > 0 ? num_min_u64(strtoull(text, NULL, 10), UINT32_MAX) : 0;
}

static bool feed_judge_status(const struct feed_server *server, const struct feed_page *page,
                              struct feed_failure *failure) {
    long status = 0;
    uint64_t wait_s = feed_retry_after_s(page);
    (void)curl_easy_getinfo(server->curl, CURLINFO_RESPONSE_CODE, &status);
    if (status == 200) return true;
    failure->asks_for_pause = wait_s > 0;
    if (status == 429 && wait_s == 0) wait_s = page->reset_s;
    failure->retry_after_s = wait_s;
    if (feed_location(server) != NULL) return feed_refuse_redirect(server, feed_location(server), failure);
    if (status == 401 || status == 403)
        return feed_fail(failure, STATUS_UNAUTHORIZED, "access denied (HTTP %ld); check --auth and --user", status);
    if (status == 404) return feed_fail(failure, STATUS_NOT_FOUND, "not found (HTTP 404); check the URL");
    if (wait_s > FEED_PAUSE_S_MAX)
        return feed_fail(failure, STATUS_BUSY, "the server asks for a pause of %" PRIu64 " s (HTTP %ld)",
                         failure->retry_after_s, status);
    if (status == 429) return feed_fail(failure, STATUS_TOO_OFTEN, "too many requests (HTTP 429)");
    if (status == 408 || status >= 500)
        return feed_fail(failure, STATUS_UNAVAILABLE, "server error (HTTP %ld)", status);
    return feed_fail(failure, STATUS_BAD_VALUE, "the server rejected the request (HTTP %ld): %.*s", status,
                     (int)num_min_size(page->bytes, FEED_QUOTED_BYTES),
                     page->bytes > 0 ? page->text : "no reason given");
}

static bool feed_judge_file(struct feed_page *page, struct feed_failure *failure) {
    struct blame blame;
    enum status status = unpack_text(&page->text, &page->bytes, &blame);
    return status == STATUS_OK ||
           feed_fail(failure, status == STATUS_TRUNCATED ? STATUS_UNAVAILABLE : status, "%s", blame.text);
}

static bool feed_judge_body(struct feed_server *server, struct feed_page *page, struct feed_failure *failure) {
    const struct blame *blame = &server->tokens.blame;
    if (page->bytes == 0) return feed_fail(failure, STATUS_UNAVAILABLE, "the answer is empty");
    if (feed_serves_files(server)) return feed_judge_file(page, failure);
    if (unpack_encoding(&page->text, &page->bytes, &server->tokens.blame) != STATUS_OK)
        return feed_fail(failure, STATUS_BAD_FORMAT, "%s", blame->text);
    tokens_init(&server->tokens, slice_of(page->text, page->bytes));
    enum status status = server->dialect->read(&server->tokens, &page->envelope);
    if (status == STATUS_OK) return true;
    if (status == STATUS_TRUNCATED) return feed_fail(failure, STATUS_UNAVAILABLE, "the answer is cut off");
    return feed_fail(failure, STATUS_BAD_FORMAT, "the answer is not a page of a feed: %s%s%s", blame->path,
                     blame->path[0] != '\0' ? ": " : "", blame->text);
}

/* Fetching. */

/* The caller frees it. libcurl may have escaped the braces. */
static char *feed_url_with_key(const struct feed_server *server, const char *url) {
    static const char escaped[] = "%7Bkey%7D";
    char *whole;
    const char *mark = strstr(url, FEED_KEY_MARK) != NULL ? FEED_KEY_MARK : escaped;
    const char *at = server->url_key != NULL ? strcasestr(url, mark) : NULL;
    int printed = at == NULL ? asprintf(&whole, "%s", url)
                             : asprintf(&whole, "%.*s%s%s", (int)(at - url), url, server->url_key, at + strlen(mark));
    CHECK(printed > 0 && whole != NULL);
    return whole;
}

static CURLcode feed_transfer(struct feed_server *server, const struct feed_request *request,
                              struct feed_page *page) {
    struct curl_slist conditional = {request->condition, server->headers};
    char *first = feed_url_with_key(server, request->url);
    CHECK(first != NULL);
    const char *url = first;
    CURLcode code = CURLE_OK;
    long status = 0, sent = 0;
    bool is_local = true;
    (void)curl_easy_setopt(server->curl, CURLOPT_HTTPHEADER,
                           request->condition != NULL ? &conditional : server->headers);
    (void)curl_easy_setopt(server->curl, CURLOPT_WRITEDATA, page);
    (void)curl_easy_setopt(server->curl, CURLOPT_HEADERDATA, page);
    for (unsigned moves = 0; url != NULL && code == CURLE_OK && moves <= FEED_REDIRECTS_MAX; moves++) {
        free(page->text);
        *page = (struct feed_page){.date_s = time(NULL), .bytes_max = feed_bytes_max(server)};
        (void)curl_easy_setopt(server->curl, CURLOPT_URL, url);
        /* A proxy would see the key, and answer for its own machine. But no other server may redirect past it. */
        is_local = is_local && cleartext_is_loopback(url);
        (void)curl_easy_setopt(server->curl, CURLOPT_PROXY, is_local ? "" : NULL);
        code = curl_easy_perform(server->curl);
        (void)curl_easy_getinfo(server->curl, CURLINFO_REQUEST_SIZE, &sent);
        server->was_reached |= sent > 0;
        url = feed_follows(server, feed_location(server)) ? feed_location(server) : NULL;
    }
    crypto_wipe(first, strlen(first));
    free(first);
    (void)curl_easy_getinfo(server->curl, CURLINFO_RESPONSE_CODE, &status);
    server->has_served |= status == 200 || status == 304;
    server->has_refused |= status > 200 && status < 500 && status != 408;
    page->is_unchanged = status == 304 && request->condition != NULL;
    return code;
}

static bool feed_attempt(struct feed_server *server, const struct feed_request *request, struct feed_page *ret_page,
                         struct feed_failure *ret_failure) {
    struct feed_page page = {0};
    *ret_failure = (struct feed_failure){0};
    bool is_good = feed_judge_transfer(server, feed_transfer(server, request, &page), ret_failure) &&
                   (page.is_unchanged ||
                    (feed_judge_status(server, &page, ret_failure) && feed_judge_body(server, &page, ret_failure)));
    if (!is_good) {
        free(page.text);
        return false;
    }
    *ret_page = page;
    return true;
}

bool feed_server_fetch(struct feed_server *server, const struct feed_request *request, struct feed_page *ret_page,
                       struct feed_failure *ret_failure) {
    (void)curl_easy_setopt(server->curl, CURLOPT_HTTPGET, 1L);
    if (request->body != NULL) (void)curl_easy_setopt(server->curl, CURLOPT_POSTFIELDS, request->body);
    for (uint64_t retried = 0; !feed_attempt(server, request, ret_page, ret_failure); retried++) {
        bool is_invited = !server->access->has_interval || ret_failure->retry_after_s > 0;
        bool may_repeat = (ret_failure->status == STATUS_TOO_OFTEN && is_invited) ||
                          (ret_failure->status == STATUS_UNAVAILABLE && !request->is_single_use);
        if (!may_repeat || !feed_server_back_off(server, ret_failure, retried)) return false;
    }
    return true;
}

bool feed_server_back_off(const struct feed_server *server, const struct feed_failure *failure, uint64_t retried) {
    uint64_t pause_s = num_max_u64(UINT64_C(1) << num_min_u64(retried, FEED_DOUBLINGS_MAX), failure->retry_after_s);
    if (retried >= server->access->retries || importer_is_interrupted(server->importer)) return false;
    importer_note(server->importer, "%s; trying again in %" PRIu64 " s", failure->why, pause_s);
    return feed_sleep(server->importer, pause_s);
}

/* In steps, because a signal may arrive just before the wait begins. */
bool feed_sleep(const struct importer *importer, uint64_t duration_s) {
    for (uint64_t slept_s = 0; slept_s < duration_s && !importer_is_interrupted(importer); slept_s++)
        (void)poll(NULL, 0, 1000);
    return !importer_is_interrupted(importer);
}
