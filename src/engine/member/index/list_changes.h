/* A follower wants only what has changed in a list since its height (wire/lists/delta.h), but the state knows only the present. So a
 * member keeps a **journal** of each list: the line that each change of an entry would have in a delta, by height.
 *
 * The state also runs ahead of its certificates, under load without a pause. So a journal has the topic's record and its proof
 * for each height that may still be certified, and every certified height can be served at once.
 *
 * Journals are in memory. The replay at a start refills them from the last snapshot on. */
#ifndef INDEX_LIST_CHANGES_H
#define INDEX_LIST_CHANGES_H

#include "replica/certificate.h"
#include "text/text.h"

/* Of all journals together: about 100,000 changes. The largest one then forgets its older half. */
#define LIST_CHANGES_BYTES_MAX ((size_t)4 * 1024 * 1024)
/* Followers come within seconds, so weeks of changes would only fill memory. Once in this period, a journal that is not small
 * forgets what it had a period ago. */
#define LIST_CHANGES_PERIOD_US (UINT64_C(86400) * 1000000)
enum { LIST_CHANGES_SMALL_BYTES = 256 << 10 };

/* The heights that a delta covers. */
struct list_span {
    uint64_t since;  /* the lowest from which the list stayed as the caller has it */
    uint64_t height; /* the newest certified one */
    bool has_news;   /* an entry or the topic's record has changed between them */
};

/* All zeros: none. */
struct list_changes {
    struct list_journal *journals[TOPICS_MAX]; /* owned */
    uint32_t count;
    size_t bytes;
    uint64_t height;                   /* the last one that was ended */
    uint64_t period_us, period_height; /* at which the present period began */
};

/* An entry may have changed in the block of this height. */
void list_changes_note(struct list_changes *changes, uint64_t height, const struct machine_change *change);
/* The machine has executed a block, or was loaded. No height before `certified_height` will be asked for again. */
void list_changes_end_block(struct list_changes *changes, const struct machine *machine, uint64_t certified_height);
/* After a block of that time was ended. */
void list_changes_age(struct list_changes *changes, uint64_t now_us);
/* Calls the three above for the replica's events that concern them. */
void list_changes_hear(struct list_changes *changes, const struct replica_event *event, const struct machine *machine,
                       uint64_t certified_height);

/* What happened to the list after `since`, up to `height`. STATUS_TOO_EARLY: `since` is above that. STATUS_NOT_FOUND: no delta can
 * tell. */
enum status list_changes_span(const struct list_changes *changes, struct slice topic, uint64_t since, uint64_t height,
                              struct list_span *ret_span) MUST_USE;
/* Appends the delta of a span that was just found, up to its certificate. */
void list_changes_put(const struct list_changes *changes, struct slice topic, const struct list_span *span,
                      struct text *text);
/* The list's claim at that height. STATUS_NOT_FINAL if it is not kept. */
enum status list_changes_capture(const struct list_changes *changes, struct slice topic, uint64_t height,
                                 struct certificate_capture *ret_capture) MUST_USE;
void list_changes_free(struct list_changes *changes);

#endif
