#include "publish/ranking.h"

#include <search.h>
#include <stdlib.h>

#include "base/check.h"

/* A kind needs about this many subjects before its own share counts for more than what is assumed. */
enum { RANKING_DOUBT = 200 };
/* A rank is a share, and then the kind's size. */
enum { RANKING_SHARE_ONE = 1 << 22, RANKING_SIZES = 512 };
_Static_assert(MEMBERS_MAX < RANKING_SIZES, "a size fits a rank");

struct ranking_kind {
    struct member_set others;
    struct ranking_count count;
};

static int ranking_compare(const void *a, const void *b) { return memcmp(a, b, sizeof(struct member_set)); }

static void ranking_count_in(struct ranking_count *count, bool is_own, uint64_t subjects) {
    count->subjects += subjects;
    if (is_own) count->own += subjects;
}

void ranking_add(struct ranking *ranking, const struct member_set *others, bool is_own, uint64_t subjects) {
    struct ranking_kind **found = tfind(others, &ranking->kinds, ranking_compare);
    if (found == NULL) {
        struct ranking_kind *kind = calloc(1, sizeof *kind);
        CHECK(kind != NULL);
        kind->others = *others;
        found = tsearch(kind, &ranking->kinds, ranking_compare);
        CHECK(found != NULL);
    }
    ranking_count_in(&(*found)->count, is_own, subjects);
    ranking_count_in(&ranking->by_size[member_set_count(others)], is_own, subjects);
}

static uint64_t ranking_share(struct ranking_count count, uint64_t assumed) {
    return (count.own * RANKING_SHARE_ONE + RANKING_DOUBT * assumed) / (count.subjects + RANKING_DOUBT);
}

/* In a large group nearly every kind is rare, and is taken to be like the others of its size. */
uint32_t ranking_of(const struct ranking *ranking, const struct member_set *others) {
    struct ranking_kind *const *found = tfind(others, &ranking->kinds, ranking_compare);
    uint32_t size = member_set_count(others);
    uint64_t assumed = ranking_share(ranking->by_size[size], 0);
    return (uint32_t)(found != NULL ? ranking_share((*found)->count, assumed) : assumed) * RANKING_SIZES + size;
}

void ranking_free(struct ranking *ranking) {
    tdestroy(ranking->kinds, free);
    ranking->kinds = NULL;
}
