/* A member can't see a run that changed nothing, or failed before it submitted anything. So after each run of a source the
 * parent tells it (POST /v1/topics/NAME/sources). The source's name and topic come from the command line. The confined child
 * adds only a size and the words of its error, so one that was taken over can't speak for another source, and one that
 * crashes or hangs is a failed run like any other. */
#ifndef CMD_RUN_NOTE_H
#define CMD_RUN_NOTE_H

#include "feeds/feed/list_set.h"
#include "tables_cli/confined/broker.h"

enum { RUN_NOTE_TEXT_BYTES = 300 };

struct run_result {
    bool is_skipped;    /* it was not due */
    bool is_plain_list; /* without a name, which makes it the source REPORT_NO_SOURCE */
    uint64_t served;    /* reports of a TAXII or MISP feed */
    uint64_t pause_s;   /* that the server has asked for */
    char failure[RUN_NOTE_TEXT_BYTES + 1];
    struct set_list_state lists[LIST_SET_MAX];
    uint32_t lists_count;
    struct set_support support;
    bool needs_network; /* this and the next are as in struct feed_outcome */
    bool has_worked;
};

/* In the child, at its end. It adds the last error that was printed. */
void run_note_send(const struct run_result *result);
/* In the parent: zeros if nothing sound has come. */
struct run_result run_note_receive(const struct broker *broker);

struct run_note {
    const char *topic;
    const char *name;
    const char *kind;
    const char *origin;         /* a path, or a URL without its secrets */
    const struct list_set *set; /* may be NULL */
    bool repeats;
    uint64_t every_s;
};

/* `code` is the run's exit status. The run's outcome doesn't depend on this, so failures are silent. */
void run_note_post(const struct broker *broker, const struct run_note *note, int code);
/* The source leaves the member's overviews. Returns as client_demand does. */
int run_note_remove(struct client *client, const char *topic, const char *name);

#endif
