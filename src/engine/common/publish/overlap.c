/* Overlap (publish/overlap.h). */
#include "publish/overlap.h"

#include "base/check.h"

/* A copy lags a little behind its original. A handful of entries can coincide by chance. */
enum { COPY_PERCENT_MIN = 90, COPY_ENTRIES_MIN = 10 };

void overlap_add(struct overlap *overlap, const struct member_set *sources, uint64_t subjects) {
    uint32_t places[MEMBERS_MAX], count = 0;
    for (uint32_t m = member_set_next(sources, 0); m < MEMBERS_MAX; m = member_set_next(sources, m + 1))
        places[count++] = m;
    overlap->subjects[count] += subjects;
    if (count == 1) overlap->alone[places[0]] += subjects;
    for (uint32_t a = 0; a < count; a++)
        for (uint32_t b = 0; b < count; b++) overlap->shared[places[a]][places[b]] += subjects;
}

/* Of two sources that hold each other, only the smaller or else the later one is the copy. */
static bool overlap_is_copy(const struct overlap *overlap, uint32_t source, uint32_t other) {
    uint64_t own = overlap->shared[source][source], theirs = overlap->shared[other][other];
    return own >= COPY_ENTRIES_MIN && 100 * overlap->shared[source][other] >= COPY_PERCENT_MIN * own &&
           (own < theirs || (own == theirs && source > other));
}

static json_t *overlap_source(const struct overlap *overlap, const char *const names[MEMBERS_MAX], uint32_t source) {
    const uint64_t *row = overlap->shared[source];
    const char *closest = NULL;
    uint64_t most = 0;
    bool is_copy = false;
    json_t *shared = json_array();
    for (uint32_t other = 0; other < MEMBERS_MAX; other++) {
        if (names[other] == NULL) continue;
        MUST(json_array_append_new(shared, json_integer((json_int_t)row[other])));
        if (other == source || row[other] <= most) continue;
        most = row[other];
        closest = names[other];
        is_copy = overlap_is_copy(overlap, source, other);
    }
    return json_pack("{s:s, s:I, s:I, s:s?, s:I, s:b, s:o}", "name", names[source], "entries",
                     (json_int_t)row[source], "alone", (json_int_t)overlap->alone[source], "closest", closest,
                     "in_closest", (json_int_t)most, "copy", is_copy, "shared", shared);
}

json_t *overlap_json(const struct overlap *overlap, const char *const names[MEMBERS_MAX]) {
    json_t *sources = json_array(), *spread = json_array();
    uint64_t subjects = 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        if (names[m] != NULL) MUST(json_array_append_new(sources, overlap_source(overlap, names, m)));
    for (size_t count = 1; count <= json_array_size(sources); count++) {
        subjects += overlap->subjects[count];
        MUST(json_array_append_new(spread, json_integer((json_int_t)overlap->subjects[count])));
    }
    json_t *json =
        json_pack("{s:I, s:o, s:o}", "subjects", (json_int_t)subjects, "listed_by", spread, "sources", sources);
    CHECK(json != NULL);
    return json;
}
