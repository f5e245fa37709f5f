/* A follower is given URLs, and is not told what is behind them: a member that waits and sends deltas, a mirror,
 * or one static file. A **source** finds that out, and decides what to ask next. It does no I/O. */
#ifndef FOLLOW_SOURCE_H
#define FOLLOW_SOURCE_H

#include "client/connection.h"
#include "follow/copy.h"
#include "follow/head.h"
#include "follow/lineage.h"

enum { SOURCE_PATH_BYTES = TOPIC_NAME_BYTES_MAX + 1024, SOURCE_WHY_BYTES = 512, SOURCE_REMARK_BYTES = 256 };

enum source_step { SOURCE_HEAD, SOURCE_CHANGES, SOURCE_LIST, SOURCE_DELTA, SOURCE_SUCCESSORS };

enum source_verdict {
    SOURCE_GO_ON,   /* there is more to ask now */
    SOURCE_CURRENT, /* we have all that it has, and it can be asked for more at once */
    SOURCE_IDLE,    /* likewise, but only after a pause */
    SOURCE_FAILED,
    SOURCE_REFUSED, /* it sent what no honest source would */
};

struct list_source {
    struct lineage *lineage;
    enum source_step step;
    bool is_mirror;
    struct mirror_head head;
    uint64_t from, to; /* of the last request; only a mirror promises `to` */
    /* Of a delta that was of no use, while the whole list is tried instead. SOURCE_GO_ON: there is none. */
    enum source_verdict setback;
    char setback_why[SOURCE_WHY_BYTES];
    /* Headers that spare us what we have seen. */
    char head_condition[CLIENT_CONDITION_BYTES];
    char list_condition[CLIENT_CONDITION_BYTES];
};

struct source_request {
    char path[SOURCE_PATH_BYTES];
    const char *condition;            /* may be empty */
    char remark[SOURCE_REMARK_BYTES]; /* a further header; likewise */
    const char *lines;                /* to be posted; NULL: it is a GET */
};

struct source_answer {
    unsigned status; /* of HTTP */
    const char *condition;
    struct slice body; /* of an error: the server's words, if any */
    uint64_t heard_us; /* by the wall clock; only successors need it */
};

struct source_result {
    enum source_verdict verdict;
    struct copy_outcome outcome;
    char why[SOURCE_WHY_BYTES];
};

/* A source that knows nothing yet. `lineage` is for the host's own member, which is asked for its successors first; otherwise NULL. */
static inline struct list_source source_new(struct lineage *lineage) {
    return (struct list_source){.step = lineage != NULL ? SOURCE_SUCCESSORS : SOURCE_HEAD, .lineage = lineage};
}

struct source_request source_ask(struct list_source *source, const struct verified_copy *copy, struct slice topic,
                                 bool waits);
/* For a small certificate with all handovers, from a source of any kind. */
struct source_request source_ask_history(struct slice topic);
/* The list may have moved on since the request. `not_before_us` is for copy_take. After SOURCE_FAILED or SOURCE_REFUSED, begin
 * with a new source. */
struct source_result source_hear(struct list_source *source, struct verified_copy *copy,
                                 const struct source_answer *answer, uint64_t not_before_us);

/* For an answer with a status that is of no use. */
void source_explain_status(const struct source_answer *answer, char ret_why[SOURCE_WHY_BYTES]);

#endif
