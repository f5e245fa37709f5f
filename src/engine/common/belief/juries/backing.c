#include "belief/juries/backing.h"

#include "base/check.h"
#include "base/heap.h"

bool backing_of_verdict(const struct question_context *context, const int64_t *strengths, const int64_t *votes,
                        const struct question_result *result) {
    uint32_t minority = quorum_minority(context->heads), backers = 0;
    int64_t lead = 0;
    for (uint32_t m = 0; m < context->members; m++) {
        if (context->weights[m] == 0) continue;
        backers += votes[m] == result->top;
        lead += votes[m] == result->top ? strengths[m] : -strengths[m];
    }
    return result->contributors > minority && (backers > minority || lead > 0);
}

bool backing_of_value(const struct question_context *context, const struct member_set *heard, const int64_t *values,
                      int64_t tolerance, const struct question_result *result) {
    uint32_t backers = 0;
    for (uint32_t m = 0; m < context->members; m++)
        if (context->weights[m] > 0 && member_set_has(heard, m))
            backers += values[m] >= result->value - tolerance && values[m] <= result->value + tolerance;
    return backers > quorum_minority(context->heads) && 2 * backers >= result->contributors;
}

static bool backing_is_stronger(const void *a, const void *b) { return *(const int64_t *)a > *(const int64_t *)b; }

int64_t backing_of_strongest(const int64_t *strengths, uint32_t members, uint32_t count) {
    int64_t sorted[MEMBERS_MAX], sum = 0;
    CHECK(count <= members && members <= MEMBERS_MAX);
    memcpy(sorted, strengths, members * sizeof *sorted);
    heap_sort(sorted, members, sizeof *sorted, backing_is_stronger);
    for (uint32_t i = 0; i < count; i++) sum += sorted[i];
    return sum;
}
