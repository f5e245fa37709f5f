/* With --for, an entry outlasts the agreement of lists that made it. When the owner turns a list off, such entries must go at once,
 * and no others. So a set's **result** remembers which lists agreed on each entry, and when they last did. Each run judges these
 * **agreements** again, by the present settings and the member's allow list.
 *
 * It is stored as text, with numbers in hex. The first line has the witnesses, the most entries, and each list's name and address. Each further one has
 * a subject, a tab, the bits of its lists and, unless it is current, its time. Release 0.4 has only current entries, with the names of
 * their lists. Times are the member's, since its clock ends the reports. */
#ifndef IMPORT_SET_RESULT_H
#define IMPORT_SET_RESULT_H

#include "feeds/feed/list_set.h"
#include "publish/allowlist.h"
#include "text/text.h"

struct set_agreement {
    const char *subject; /* borrowed */
    uint64_t time_s;     /* the last run that found it */
    uint32_t lists;      /* as bits; 0: the settings or the allow list rule it out */
    bool is_current;     /* that was the result's own run */
    bool has_changed;    /* its report names other lists */
};

/* All zeros is empty. */
struct set_result {
    struct set_agreement *agreements; /* by subject, and then the newest first */
    size_t count;
    uint64_t time_s; /* 0: there is none */
    uint32_t witnesses;
    uint64_t entries_max;
    uint64_t addresses[LIST_SET_MAX]; /* whose word each bit stands for */
    /* Of one that was loaded. */
    struct text text;
    uint64_t digest;
    bool is_narrowed; /* the owner's settings take less than they did */
};

/* The present state of a set, by which a result is judged. */
struct set_judge {
    const struct list_set *set;
    const struct allowlist *allowed;
    uint32_t counting; /* these are lists, as bits */
    uint32_t awaited;  /* new at their address, or stopped by a slip: what they said under their name still holds */
    uint64_t now_s;
    uint64_t for_s; /* 0: entries are not kept */
};

/* Takes the text. A subject that is ruled out keeps one agreement, without lists. */
void set_result_load(struct text text, uint64_t time_s, const struct set_judge *judge, struct set_result *ret_result);
/* Adds a current agreement, in any order. */
void set_result_add(struct set_result *result, const char *subject, uint32_t lists);
/* After the last of those: joins them with what remains of `last`, whose subjects it borrows. */
void set_result_settle(struct set_result *result, const struct set_result *last, const struct set_judge *judge);
void set_result_free(struct set_result *result);

/* The subject's newest agreement, or NULL. */
const struct set_agreement *set_result_find(const struct set_result *result, struct slice subject);
struct set_support set_result_support(const struct set_result *result, const struct set_judge *judge);
/* Leaves out what has ended. The caller frees it. */
struct text set_result_text(const struct set_result *result, const struct set_judge *judge);

/* Whether the allow list has the subject, or a part of it. */
bool set_judge_allows(const struct set_judge *judge, struct slice subject);

#endif
