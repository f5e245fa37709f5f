/* What the service derives from a topic's list: files (list_file.c), and who lists or objects (stances.c). */
#ifndef HOSTS_LISTS_H
#define HOSTS_LISTS_H

#include "http/server/router.h"
#include "machine/topic_reads.h"
#include "publish/blocklist.h"
#include "publish/ranking.h"

/* The part of a request. */
struct lists_wanted {
    struct blocklist_choice choice;
    bool is_raw;          /* the entries as they are */
    bool has_ranks;       /* and each with its rank */
    bool is_by_foresight; /* ranks are those of hosts/best.h, and not of publish/ranking.h */
    bool may_be_old;      /* an overlap */
};

/* Ranks tell of the reports behind the entries, and of this member's own. */
static inline bool lists_wants_ranks(const struct lists_wanted *wanted) {
    return wanted->has_ranks || wanted->choice.best > 0;
}

/* Every format of a topic, for a few kinds of consumers. */
enum { LIST_FILES_MAX = 16 };

/* The part of the service. Starts zeroed. */
struct lists {
    struct list_file {
        struct hash kind; /* of the topic's name, its marking and the request */
        struct hash root; /* of the list */
        uint64_t height;  /* at which it had that root */
        uint64_t used;    /* in `uses` */
        struct ready *ready;
    } files[LIST_FILES_MAX];
    uint64_t uses;
    struct list_draft *draft;
    struct stances_scan *scan;
    struct kept_overlap {
        char topic[TOPIC_NAME_BYTES_MAX + 1];
        uint64_t height; /* when its count began */
        uint64_t fresh_until_us;
        struct text text;
    } overlaps[TOPICS_MAX];
};

extern const struct argument_kind list_file_format, list_file_type, list_file_support, list_file_disputed,
    list_file_best, list_file_rank;
void list_file_handle(struct request *request);
void list_file_free(struct lists *lists);

extern const struct argument_kind stances_cached;
void stances_handle_overlap(struct request *request);
/* The kinds of a list's subjects, as this member sees them. Starts zeroed. */
struct stances_kinds {
    struct ranking ranking;
    struct question_id last;
    bool has_last;
    bool is_whole;
};
/* Counts a portion. */
void stances_count_kinds(const struct request *request, struct stances_kinds *kinds);
uint32_t stances_rank(const struct request *request, const struct stances_kinds *kinds, struct slice subject);
void stances_free(struct lists *lists);

#endif
