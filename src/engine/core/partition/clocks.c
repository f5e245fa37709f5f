#include "partition/clocks.h"

#include "base/check.h"

/* Keeps differences within 64 bits. Only a liar reports a later time. */
#define LATEST_US (UINT64_C(1) << 61)

void clocks_heard(struct clocks *clocks, uint32_t member, uint64_t dated_us, uint64_t mono_us) {
    CHECK(member < MEMBERS_MAX && mono_us <= LATEST_US);
    if (dated_us > LATEST_US) return;
    int64_t ahead_us = (int64_t)dated_us - (int64_t)mono_us;
    bool is_recent = member_set_has(&clocks->known, member) && mono_us < clocks->heard_us[member] + CLOCKS_SPAN_US;
    if (is_recent && ahead_us < clocks->ahead_us[member]) return;
    member_set_add(&clocks->known, member);
    clocks->ahead_us[member] = ahead_us;
    clocks->heard_us[member] = mono_us;
}

struct clocks_row {
    uint32_t count;
    int64_t values[MEMBERS_MAX];
};

/* Ascending. */
static void clocks_insert_sorted(struct clocks_row *row, int64_t value) {
    uint32_t at = row->count++;
    for (; at > 0 && row->values[at - 1] > value; at--) row->values[at] = row->values[at - 1];
    row->values[at] = value;
}

/* With an even count, picks the smallest skew in the middle. */
static int64_t clocks_median(const struct clocks_row *row) {
    int64_t low = row->values[(row->count - 1) / 2];
    int64_t high = row->values[row->count / 2];
    if (low <= 0 && high >= 0) return 0;
    return low > 0 ? low : high;
}

bool clocks_ahead_us(const struct clocks *clocks, const struct member_set *others, uint64_t mono_us, uint64_t wall_us,
                     int64_t *ret_ahead_us) {
    CHECK(mono_us <= LATEST_US && wall_us <= LATEST_US);
    struct clocks_row row = {.count = 0};
    int64_t own_us = (int64_t)wall_us - (int64_t)mono_us;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        if (member_set_has(others, m) && member_set_has(&clocks->known, m))
            clocks_insert_sorted(&row, own_us - clocks->ahead_us[m]);
    if (row.count == 0 || 2 * row.count < member_set_count(others)) return false;
    *ret_ahead_us = clocks_median(&row);
    return true;
}

int64_t clocks_taken_us(const struct clocks *clocks, const struct member_set *others, uint32_t takers) {
    struct clocks_row row = {.count = 0};
    for (uint32_t m = member_set_next(others, 0); m < MEMBERS_MAX; m = member_set_next(others, m + 1))
        if (member_set_has(&clocks->known, m)) clocks_insert_sorted(&row, clocks->ahead_us[m]);
    uint32_t unknown = member_set_count(others) - row.count;
    if (takers <= unknown + 1 || row.count == 0) return INT64_MAX;
    uint32_t needed = takers - unknown - 1;
    return needed < row.count ? row.values[row.count - needed] : row.values[0];
}
