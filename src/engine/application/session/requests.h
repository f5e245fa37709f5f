/* A client's requests to its member: one at a time, and again until they succeed or the call's time is up. */
#ifndef SESSION_REQUESTS_H
#define SESSION_REQUESTS_H

#include "session/session.h"

/* Any answer but a file: an acknowledgement, a question, a genesis. */
#define REQUESTS_ANSWER_BYTES_MAX ((size_t)1 << 20)

struct requests_message {
    const char *path;
    struct slice body; /* a write, unless `data` is NULL */
    const char *content_type;
    size_t reply_bytes_max;
    bool needs_quorum; /* the member holds its answer back until it has one */
    bool awaits_news;  /* it may do so until it has news, for part of the try's time */
};

/* One try, after checking the server's group. Returns 0 for an answer of 2xx, which is not parsed, and otherwise notes the outcome.
 * Either way, release `ret_reply` with reply_free. */
int requests_send(struct credimus_client *client, const struct requests_message *message,
                  struct reply *ret_reply) MUST_USE;
/* Gives the reply its `json`, which must be an object. */
int requests_parse(struct credimus_client *client, struct reply *reply) MUST_USE;
/* Both of those, for a small answer in JSON. */
int requests_get_object(struct credimus_client *client, const char *path, struct reply *ret_reply) MUST_USE;

/* The same, but the member may hold it back until it has news. */
int requests_await_object(struct credimus_client *client, const char *path, struct reply *ret_reply) MUST_USE;

/* Returns 0, or the code of the outcome that it has noted. */
typedef int requests_attempt(struct credimus_client *client, void *context);
/* Tries for up to the client's timeout, while there is hope. A member that is gone is awaited only if a write may have landed. */
int requests_persist(struct credimus_client *client, requests_attempt *attempt, void *context) MUST_USE;
/* The same for `wait_ms`, with any hope at all. It tries at least once. */
int requests_await(struct credimus_client *client, uint32_t wait_ms, requests_attempt *attempt,
                   void *context) MUST_USE;

/* Closes the connection for good. */
void requests_hang_up(struct credimus_client *client);

#endif
