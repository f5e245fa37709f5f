/* TLS, HTTP and gzip are far more code than the verifier, and any source may be hostile. So each source is called by a process of
 * its own, a **fetcher** (confine/child.h), which has that one token and can't write a file or run a program. Its parent
 * verifies all that it sends, so whoever takes it over can only withhold that source. */
#ifndef FOLLOW_FETCHER_H
#define FOLLOW_FETCHER_H

#include <uv.h>

#include "follow/source.h"

/* Where to fetch from. All of it is borrowed. */
struct fetcher_target {
    const char *url;
    const char *token; /* files; each may be NULL */
    const char *ca;
    uint64_t bytes_max; /* of an answer; at most FETCHER_BYTES_MAX */
};
#define FETCHER_BYTES_MAX ((uint64_t)2 << 30)

/* A request that may wait and took this long was held, by the member or a proxy before it. */
enum { FETCHER_HELD_MS = 500 };

enum fetcher_kind {
    FETCHER_TARGET,  /* to the child, once: u64 bytes_max, then the URL, token file, authorities and proxy as texts */
    FETCHER_ENTERED, /* from it, once: a byte for what its sandbox lacks */
    FETCHER_ASK,     /* the path, the condition, the remark and any lines to post, as texts */
    FETCHER_ANSWER,  /* u16 status, the condition as a text, the body */
    FETCHER_FAILURE, /* a sentence */
};

/* A fetcher may be closed in any of these. */
struct fetcher_listener {
    void (*on_entered)(void *context, unsigned missing);
    void (*on_answer)(void *context, const struct source_answer *answer);
    /* It is of no more use. */
    void (*on_failure)(void *context, const char *why);
};

struct fetcher;
/* `line` makes a child of this program call fetching_serve. NULL if no process can be started, with errno. */
struct fetcher *fetcher_start(uv_loop_t *loop, char *const *line, const struct fetcher_target *target,
                              const struct fetcher_listener *listener, void *context);
/* One request at a time. */
void fetcher_ask(struct fetcher *fetcher, const struct source_request *request);
void fetcher_close(struct fetcher *fetcher);

/* The child's side (fetching.c). */
_Noreturn void fetching_serve(int socket);

#endif
