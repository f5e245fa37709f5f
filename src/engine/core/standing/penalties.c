#include "standing/penalties.h"

#include "base/check.h"
#include "base/fixed.h"
#include "base/heap.h"
#include "base/limits.h"
#include "base/num.h"

/* A penalty that is due, if there is room for it. */
struct penalty {
    uint32_t share; /* of its weight that the member keeps */
    uint32_t ratio;
    uint32_t index;
};

static bool penalties_value_less(const void *a, const void *b) { return *(const uint32_t *)a < *(const uint32_t *)b; }

/* Among those at a fifth the detectors decide, so false canaries can't crowd out a liar under alarm. */
static bool penalties_comes_first(const void *left, const void *right) {
    const struct penalty *a = left, *b = right;
    if (a->share != b->share) return a->share < b->share;
    return a->ratio != b->ratio ? a->ratio > b->ratio : a->index < b->index;
}

/* The reputation that costs nothing: the lowest after the `most` lowest. A loss that more members share than can be
 * lying is the fault of the questions. */
static uint32_t penalties_par(const struct penalty_case *cases, uint32_t count, uint32_t most) {
    uint32_t reputations[MEMBERS_MAX];
    for (uint32_t i = 0; i < count; i++) reputations[i] = cases[i].reputation;
    heap_sort(reputations, count, sizeof *reputations, penalties_value_less);
    return reputations[most < count ? most : count - 1];
}

/* The weight that can be taken from the others while the `liars` heaviest members stay below half. It limits the
 * penalties only while many members are on probation. */
static uint32_t penalties_room(const struct penalty_case *cases, uint32_t count, uint32_t liars) {
    uint32_t weights[MEMBERS_MAX];
    int64_t room = -1;
    for (uint32_t i = 0; i < count; i++) weights[i] = cases[i].weight;
    heap_sort(weights, count, sizeof *weights, penalties_value_less);
    for (uint32_t i = 0; i < count; i++) room += i + liars < count ? weights[i] : -(int64_t)weights[i];
    CHECK(room >= 0);
    return (uint32_t)room;
}

static uint32_t penalties_share(const struct penalty_case *its, uint32_t par) {
    uint64_t share = num_min_u64(its->reputation, par) * ((uint32_t)STANDING_ONE - its->suspicion) / par;
    return (uint32_t)num_max_u64(share, PENALTIES_SHARE_MIN);
}

void penalties_apply(struct penalty_case *cases, uint32_t count, uint32_t heads) {
    CHECK(count <= heads && heads <= MEMBERS_MAX);
    if (count == 0) return;
    struct penalty due[MEMBERS_MAX];
    uint32_t most = (heads - 1) / 3, proven = heads - count;
    uint32_t par = penalties_par(cases, count, most);
    uint32_t room = penalties_room(cases, count, most > proven ? most - proven : 0);
    for (uint32_t i = 0; i < count; i++)
        due[i] = (struct penalty){penalties_share(&cases[i], par), cases[i].ratio, i};
    heap_sort(due, count, sizeof *due, penalties_comes_first);
    for (uint32_t rank = 0; rank < count; rank++) {
        struct penalty_case *its = &cases[due[rank].index];
        uint32_t kept = (uint32_t)((uint64_t)its->weight * due[rank].share >> 16);
        uint32_t loss = rank < most ? (uint32_t)num_min_u64(its->weight - kept, room) : 0;
        if (loss == 0) its->suspicion = 0;
        its->weight -= loss;
        room -= loss;
    }
}
