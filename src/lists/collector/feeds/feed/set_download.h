/* Publishers serve error pages with status 200, empty files, and at times another list or half the internet. None of that may
 * replace a list's last good copy. This brings each list of a set (feeds/feed/list_set.h) up to date, or notes why it could not.
 *
 * Invariant: a copy is replaced only by a download that was read, and that passed every check. */
#ifndef IMPORT_SET_DOWNLOAD_H
#define IMPORT_SET_DOWNLOAD_H

#include "feeds/feed/feed_run.h"
#include "feeds/store/list_copies.h"

enum { SET_SKETCH_BUCKETS = 256 };

/* A list that was read. */
struct set_reading {
    struct reports reports;
    uint64_t entries; /* 0: there is none */
    uint64_t text_digest;
    uint64_t digest; /* of the subjects alone, in any order */
    /* The least hash of a subject in each bucket. Two lists agree in about as large a share of buckets as of their subjects. */
    uint32_t sketch[SET_SKETCH_BUCKETS];
};

struct set_download {
    const struct set_list *list;
    struct last_copy copy;
    struct set_reading reading; /* of the copy */
    bool is_asked;              /* in this run */
    bool is_new;                /* the copy is from this run */
    /* Private: a download that differs from the copy, until it is judged. */
    struct feed_page page;
    struct set_reading fresh;
    uint64_t pause_s;
};

/* Fills `downloads`, which are zeroed, one for each list, but reads no copy. Only these two return false, and only if the whole run
 * has to stop. */
bool set_download_plan(struct feed_run *run, struct past *past, struct set_download *downloads, uint64_t now_s);
/* Reads the copies, asks for the lists that are due, and stores what comes of it. */
bool set_download_all(struct feed_run *run, struct set_download *downloads, uint64_t now_s);
void set_download_free(struct set_download *download);

static inline bool set_download_counts(const struct set_download *download, uint64_t now_s) {
    return download->copy.state.success_s > 0 && now_s < download->copy.state.success_s + LIST_SET_COPY_S;
}

/* Whether it is new in the set, and has had no good copy yet. */
static inline bool set_download_is_awaited(const struct set_download *download, uint64_t now_s) {
    return download->copy.state.success_s == 0 && now_s < download->copy.first_s + LIST_SET_COPY_S;
}

#endif
