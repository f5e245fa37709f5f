/* One run of a feed: what all kinds share. Each page is imported like a file (feeds/convert.h).
 *
 * Invariant: the bookmark is saved only after all pages before it were submitted. A run that dies reads some pages
 * again, which costs nothing. */
#ifndef IMPORT_FEED_RUN_H
#define IMPORT_FEED_RUN_H

#include <curl/curl.h>

#include "feeds/convert.h"
#include "feeds/feed/list_set.h"

#define FEED_RESCAN_USUAL UINT32_MAX

struct feed_run;

struct feed_protocol {
    enum sniffed format; /* of its pages, for convert */
    struct feed_dialect dialect;
    /* Reads from the bookmark to the end. False: it stopped, with the reason in run->failure or the importer's error. */
    bool (*read)(struct feed_run *run);
};

extern const struct feed_protocol feed_taxii;
extern const struct feed_protocol feed_misp;
extern const struct feed_protocol feed_events;
extern const struct feed_protocol feed_list;
extern const struct feed_protocol feed_set;

/* What the command line says. */
struct feed {
    const struct feed_protocol *protocol;
    CURLU *url;
    const char *path;           /* instead of that, of a list on this machine */
    const struct list_set *set; /* instead of both, for feed_set */
    json_t *filter;             /* MISP's; an object */
    struct feed_access access;
    struct convert convert;
    char name[FEED_NAME_BYTES]; /* for messages */
    uint64_t every_s;           /* 0: once */
    uint64_t interval_s;        /* the least time between two runs that reach the server */
    bool is_urgent;             /* it heeds neither that nor a stored pause */
    uint64_t address;           /* a digest of the URL */
    uint64_t since_s;           /* how far back a full read goes; 0: all the way */
    uint64_t rescan_s;          /* FEED_RESCAN_USUAL: by the lifetime */
    char source[9];             /* its name, unless --source gives one */
    uint64_t page_size;
    uint64_t pages_max;
    char key[2 * HASH_BYTES + 1]; /* of the bookmark */
    uint64_t identity;            /* of what it serves, whatever the options that weigh it (feeds/store/served.h) */
    uint64_t settings;            /* of a set: a digest of the command line and the set's files */
    bool is_offline;              /* the sandbox has no network, so a set's run ends where it would download */
    bool keeps_vanished;
    bool is_removed; /* nothing is fetched, and all that it has served is retracted */
};

struct feed_run {
    const struct feed *feed;
    struct convert convert; /* the feed's, begun */
    struct feed_server *server;
    struct feed_failure failure;
    json_t *bookmark;      /* an object, with fields of the protocol's choosing */
    int64_t start_s;       /* where to begin while it has none; 0: at the beginning */
    json_t *seen;          /* digests of pages, as keys */
    json_t *found;         /* as keys, the ids of the reports that a search has found */
    bool is_found_partial; /* the server can't search */
    uint64_t due_in_s;     /* not 0: the run came too early, and did nothing */
    uint64_t pages;
    uint64_t objects;
    struct tally tally;
    json_t *lists; /* of a set, for the result */
    struct feed_outcome *outcome;
};

struct feed_outcome {
    bool is_skipped;  /* it was not due */
    uint64_t served;  /* reports that stand, unless it is a list */
    uint64_t pause_s; /* how long the server wants to be left alone */
    struct set_list_state lists[LIST_SET_MAX];
    uint32_t lists_count; /* 0 unless a set's lists were looked at */
    struct set_support support;
    bool needs_network; /* so it was skipped */
    bool has_worked;    /* it fails only for a slip in the set's description */
};

/* Runs once and prints the result. */
enum status feed_run(const struct feed *feed, struct feed_outcome *ret_outcome);

/* For the protocols. Those that return bool do so like `read`. */

/* A copy of the feed's URL whose path ends with `ending`; feed_fetch frees it. */
CURLU *feed_url(const struct feed_run *run, const char *ending);
bool feed_fetch(struct feed_run *run, CURLU *url, struct feed_request request, struct feed_page *ret_page);
/* Fails beyond --max-pages. */
bool feed_count_page(struct feed_run *run);
/* Counts a page of the main sequence; fails when it came before or exceeds --max-pages. */
bool feed_admit(struct feed_run *run, const struct feed_page *page);
/* `unknown` may be NULL; see struct convert. */
bool feed_import(struct feed_run *run, const struct feed_page *page, json_t *unknown);
/* Calls `look_up` with the keys of `ids`, in arrays of at most `most`. */
bool feed_look_up(struct feed_run *run, json_t *ids, size_t most,
                  bool (*look_up)(struct feed_run *run, json_t *batch));
/* Adds the ids of the page's reports, or of what they are about, to the keys of `ids`. */
bool feed_collect(struct feed_run *run, const struct feed_page *page, bool is_by_about, json_t *ids);
/* Whether the run has met invalid objects, and no report that it could read. */
bool feed_is_baffled(const struct feed_run *run);
/* Adds `fields` to the bookmark and saves it, unless the run is baffled. Steals the reference. */
bool feed_save(struct feed_run *run, json_t *fields);

/* The header that asks whether the file has changed since this answer; empty: there is none. */
void feed_condition(const struct feed_page *page, char ret_condition[FEED_CONDITION_BYTES]);

/* Before the first request: fails during the server's pause, and sets `due_in_s` during the feed's interval. */
bool feed_pace_admit(struct feed_run *run);
/* After the last: stores what the next run has to heed. */
void feed_pace_note(const struct feed_run *run);

/* The pause that the server at an address has asked for. */
uint64_t feed_pause_left_s(struct past *past, uint64_t address);
void feed_pause_set(struct past *past, uint64_t address, uint64_t pause_s);

/* How to ask a server whether it still has reports. */
struct feed_search {
    bool is_by_about; /* it takes the ids of what they are about, and not those of their objects */
    size_t most;
    bool (*look_for)(struct feed_run *run, json_t *batch); /* adds to run->found */
};
/* Whether this run continues or begins a read of the whole feed. */
static inline bool feed_is_scanning(const struct feed_run *run) { return reply_whole(run->bookmark, "scanned") == 0; }
/* After such a read: retracts what it did not find. `search` is NULL if the read leaves no doubt. */
bool feed_sweep(struct feed_run *run, const struct feed_search *search);
/* The same as if the server had nothing any more. */
bool feed_sweep_all(struct feed_run *run);
/* Submits the changes that no page brings: of what has expired or vanished, or was cut short. */
bool feed_settle(struct feed_run *run);

#endif
