/* Any source may be slow, stale or lying, and a silent one looks like a quiet list. But to ask all would multiply the traffic. So
 * two are asked at a time: the **leader**, which was the last to bring news, and a **scout**, whose place goes round the others.
 * One bad source delays a change by a fifth of a second at most, and each further one by a turn.
 *
 * A first list is held until the others have shown their histories (follow/canvass.h). So does a source whose answer does not fit ours. */
#ifndef FOLLOW_TURNS_H
#define FOLLOW_TURNS_H

#include "follow/fetcher.h"

enum { TURNS_SOURCES_MAX = 32 };

/* All of it is borrowed. */
struct turns_settings {
    struct fetcher_target targets[TURNS_SOURCES_MAX];
    uint32_t targets_count;
    struct lineage *lineage; /* NULL, or the first target is the host's own member */
    char *const *line;       /* for fetcher_start */
    struct slice topic;
    uint64_t interval_ms; /* between requests to a source that doesn't wait */
    uint64_t max_age_us;  /* of a first list */
    bool is_once;         /* each source is asked only until we have what it has */
};

struct turns_listener {
    void (*on_news)(void *context, const struct copy_outcome *outcome, const char *url);
    /* The lineage is to be stored. */
    void (*on_lineage)(void *context);
    void (*on_entered)(void *context, unsigned missing);
    /* With `is_once`: two sources have answered, or all that will. */
    void (*on_done)(void *context, bool has_answer);
    /* The name of an outlet that does not take the list, or NULL. */
    const char *(*failing_outlet)(void *context);
};

/* What is known of a source. */
struct turns_record {
    bool is_failing;
    uint64_t failures;
    uint64_t refusals; /* among them */
    uint64_t bytes;
};

struct turns;
struct turns *turns_start(uv_loop_t *loop, const struct turns_settings *settings, struct verified_copy *copy,
                          const struct turns_listener *listener, void *context);
const struct turns_record *turns_record(const struct turns *turns, uint32_t source);
/* Reads the tokens again, and forgets all pauses. */
void turns_renew(struct turns *turns);
/* Not from within the listener. */
void turns_close(struct turns *turns);

#endif
