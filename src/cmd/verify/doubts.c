#include "cmd/verify/doubts.h"

#include <stdio.h>

static double doubts_nats(int64_t quanta) { return (double)quanta / (double)QUANTA_PER_NAT; }

static void doubts_print_range(const struct record_interval *range) {
    const char *liars = range->members == 1 ? "liar" : "liars";
    if (range->low == INT64_MIN || range->high == INT64_MAX)
        (void)fprintf(stderr, "; %u %s could swing it either way", range->members, liars);
    else
        (void)fprintf(stderr, "; %u %s could put the lead anywhere between %+.3f and %+.3f nats", range->members,
                      liars, doubts_nats(range->low), doubts_nats(range->high));
}

static void doubts_print_open(const struct record_belief *belief) {
    (void)fprintf(stderr, "warning: there is no verdict, since the question is %s",
                  render_status_name(belief->status));
    if (!mode_is_trimmed(belief->mode) && !belief->about.is_number && belief->contributors > 0 &&
        belief->live.members > 0)
        doubts_print_range(&belief->live);
    (void)fputc('\n', stderr);
}

void doubts_print(const struct verify_result *result) {
    const struct record_belief *belief = &result->belief;
    if (result->is_calibration || !verify_has_belief(result) || belief->topic.bytes > 0) return;
    const uint32_t members = roster_heads(&result->roster), liars = quorum_minority(members);
    if (record_is_first_askers(belief))
        (void)fputs(
            "note: the title is the first asker's word; others may have asked about this subject in other words\n",
            stderr);
    if (belief->status != QUESTION_DECIDED) {
        doubts_print_open(belief);
    } else if (belief->has_terms && !mode_is_trimmed(belief->mode) && liars > 0 && belief->support <= liars) {
        (void)fprintf(
            stderr,
            "warning: %u of %u members could have made this answer, since its support is %u; --min-support %u rules that out\n",
            liars, members, belief->support, liars + 1);
    }
}
