#include "library/promised.h"

#include "belief/questions/promise_totals.h"
#include "belief/questions/promise_words.h"
#include "belief/questions/trimmed.h"

_Static_assert(CREDIMUS_MEMBERS_MAX == MEMBERS_MAX, "all totals fit");
_Static_assert(CREDIMUS_SENTENCE_SIZE >= PROMISE_SENTENCE_BYTES, "the sentence fits");
_Static_assert(CREDIMUS_NAME_SIZE == MEMBER_NAME_BYTES_MAX + 1, "any name fits");

void promised_fill(const struct record_belief *belief, const struct promise *promise, const struct roster *roster,
                   struct credimus_promise *ret_public) {
    struct ranked_total ranked[MEMBERS_MAX];
    const bool is_independent = belief->mode == MODE_INDEPENDENT;
    *ret_public = (struct credimus_promise){
        .lead = promise->lead,
        .assumption = promise_assumption(belief->mode),
        .one_in = trimmed_one_in(belief->terms.decide_at),
        .liars = quorum_minority(promise->members),
        .members = promise->members,
        .is_independent = is_independent,
        .leader = belief->top,
        .rival = promise->rival,
        .totals_count = promise_totals_rank(promise, is_independent, ranked),
    };
    (void)promise_sentence(belief, promise->members, ret_public->text);
    memcpy(ret_public->textbook, promise->textbook, belief->hypotheses_count * sizeof *promise->textbook);
    for (uint32_t i = 0; i < ret_public->totals_count; i++) {
        struct credimus_total *total = &ret_public->totals[i];
        const char *name = promise_totals_name(belief, roster, ranked[i].place);
        total->total = ranked[i].total;
        total->member = ranked[i].place;
        total->is_kept = ranked[i].is_kept;
        if (name != NULL) memcpy(total->name, name, strlen(name) + 1);
    }
}
