/* Votes and readings from clients (api/round.h). */
#include "api/round.h"

#include "api/topic.h"
#include "codec/rfc3339.h"
#include "wire/juries/round.h"
#include <inttypes.h>

enum status round_form_name(const struct series_terms *series, uint64_t observed_us, char subject[SUBJECT_BYTES_MAX],
                            struct slice *text, struct refusal *ret_refusal) {
    struct slice name;
    uint64_t start_us = round_start_us(series, observed_us);
    if (text->bytes > SERIES_NAME_BYTES_MAX)
        return refusal_say(ret_refusal, STATUS_TOO_LARGE, "subject: in a series, it has at most %d bytes",
                           SERIES_NAME_BYTES_MAX);
    struct writer writer = writer_of(subject + text->bytes, SUBJECT_BYTES_MAX - text->bytes);
    round_subject_put(&writer, slice_of("", 0), start_us);
    *text = slice_of(subject, text->bytes + writer.bytes);
    if (round_subject_read(series, *text, &name, &start_us) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_BAD_VALUE, "the series has no round at that time");
}

static enum status round_form_reading(struct draft *draft, const struct series_terms *series, uint64_t wall_us,
                                      struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    if (!tell->is_value || draft->has_vote)
        return refusal_say(ret_refusal, STATUS_WANTS_NUMBER, "this topic is a series: it takes a value");
    if (draft->value.bytes > 0) TRY(form_settle_value(draft, &series->measure, ret_refusal));
    if (tell->observed_us == 0) tell->observed_us = wall_us;
    if (tell->observed_us > wall_us + ROUND_EARLY_US)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "observed_at: this is in the future by this member's clock");
    tell->observation = slice_of_text(ROUND_READING);
    return round_form_name(series, tell->observed_us, draft->subject, &tell->subject.text, ret_refusal);
}

static enum status round_form_refuse_vote(const struct topic_terms *terms, struct refusal *ret_refusal) {
    struct text names = {0};
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) {
        text_put(&names, terms->hypotheses[j].data, terms->hypotheses[j].bytes);
        text_put_text(&names, ", ");
    }
    (void)refusal_say(ret_refusal, STATUS_WANTS_VOTE,
                      "this topic is a jury: it takes a vote for %.*sor an abstention", (int)names.bytes, names.data);
    text_free(&names);
    return STATUS_WANTS_VOTE;
}

static enum status round_form_check_odds(const struct item_tell *tell, const struct topic_terms *terms,
                                         struct refusal *ret_refusal) {
    if (tell->gap > 0 && !topic_has_checkers(terms))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "gap: only a jury with checkers takes one");
    if ((tell->odds > 0) == (topic_is_calibrated(terms) && tell->loglik[0] != BALLOT_ABSTAINS)) return STATUS_OK;
    if (tell->odds > 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "odds: only a calibrated jury takes them, and not with an abstention");
    return refusal_say(
        ret_refusal, STATUS_MISSING,
        "odds: this jury is calibrated, so a vote needs the odds that your known answers back; `import` and `vote` measure them with --known");
}

/* An encoded vote has its number already. */
static enum status round_form_vote(struct draft *draft, const struct topic_terms *terms,
                                   struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    if (draft->encoded.bytes == 0) {
        if (!draft->has_vote) return round_form_refuse_vote(terms, ret_refusal);
        const int64_t vote =
            draft->vote.data == NULL ? BALLOT_ABSTAINS : (int64_t)topic_hypothesis_index(terms, draft->vote);
        tell->loglik[0] = vote;
        if (vote >= 0 && tell->odds == 0 && topic_has_checkers(terms)) tell->odds = 1;
    }
    if (!tell->is_value || tell->loglik[0] < BALLOT_ABSTAINS || tell->loglik[0] >= terms->hypotheses_count)
        return round_form_refuse_vote(terms, ret_refusal);
    TRY(round_form_check_odds(tell, terms, ret_refusal));
    if (terms->jury.is_secret && tell->has_content)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "content: the ballots of this jury are secret, and the others would see it at once");
    tell->observation = slice_of_text(ROUND_VOTE);
    return STATUS_OK;
}

static enum status round_form_order(struct draft *draft, const struct topic_terms *terms,
                                    struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    int64_t given[TRACK_HYPOTHESES_MAX];
    uint32_t named = 0;
    if (draft->names_count == 0)
        return refusal_say(
            ret_refusal, STATUS_WANTS_HYPOTHESES,
            "a topic of questions takes loglik with the name of each hypothesis, so that no order can flip it: --loglik %.*s=-3.2,%.*s=0, or a JSON object",
            REFUSAL_QUOTE(terms->hypotheses[0]), REFUSAL_QUOTE(terms->hypotheses[1]));
    memcpy(given, tell->loglik, draft->names_count * sizeof *given);
    for (uint32_t i = 0; i < draft->names_count; i++) {
        const uint32_t j = topic_hypothesis_index(terms, draft->names[i]);
        if (j == terms->hypotheses_count)
            return topic_refuse_hypothesis(terms, "loglik", draft->names[i], ret_refusal);
        if (named >> j & 1)
            return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES, "loglik: \"%.*s\" is named twice",
                               REFUSAL_QUOTE(draft->names[i]));
        named |= 1u << j;
        tell->loglik[j] = given[i];
    }
    if (draft->names_count == terms->hypotheses_count) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES,
                       "loglik: \"%.*s\" is missing, and each hypothesis needs one",
                       REFUSAL_QUOTE(terms->hypotheses[__builtin_ctz(~named)]));
}

static enum status round_form_check_period(struct period period, struct slice subject, uint64_t wall_us,
                                           struct refusal *ret_refusal) {
    char time[RFC3339_BYTES];
    struct slice asset;
    uint64_t start_us, present_us = 0;
    if (period.length_s == 0 || subject.bytes == 0) return STATUS_OK;
    const bool is_spelled = period_subject_read(period, subject, &asset, &start_us) == STATUS_OK;
    if (is_spelled && start_us <= wall_us) return STATUS_OK;
    if (period_start_of(period, wall_us, &present_us) != STATUS_OK) present_us = wall_us;
    (void)rfc3339_put(present_us, RFC3339_SECONDS, time);
    if (is_spelled)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "subject: this period lies ahead; by this member's clock, the present one began at %s",
                           time);
    return refusal_say(ret_refusal, STATUS_WANTS_PERIOD,
                       "subject: this topic has a period of %" PRIu32
                       " seconds, so a subject is the start of one in UTC, like %s or pump-7/%s",
                       period.length_s, time, time);
}

/* An encoded report has the order of the topic's hypotheses already. */
static enum status round_form_report(struct draft *draft, const struct topic_terms *terms, uint64_t wall_us,
                                     struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    TRY(round_form_check_period(terms->track.period, tell->subject.text, wall_us, ret_refusal));
    if (draft->encoded.bytes == 0) TRY(round_form_order(draft, terms, ret_refusal));
    if (tell->is_value || tell->loglik_count != terms->hypotheses_count)
        return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES,
                           "loglik: expected one number for each of the topic's hypotheses");
    tell->observation = slice_of_text(ROUND_REPORT);
    return STATUS_OK;
}

enum status round_form_settle(struct draft *draft, const struct topic_terms *terms, uint64_t wall_us,
                              struct refusal *ret_refusal) {
    if (draft->item.kind != ITEM_TELL)
        return refusal_say(ret_refusal, STATUS_NOT_ALLOWED, "what is said in a %s can't be retracted",
                           topic_kind_noun(terms->mode));
    if (draft->encoded.bytes == 0 && draft->has_observation)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "observation: leave it out, since a member has one say in each round of a %s",
                           topic_kind_noun(terms->mode));
    if (topic_is_tracked(terms)) return round_form_report(draft, terms, wall_us, ret_refusal);
    return topic_is_jury(terms) ? round_form_vote(draft, terms, ret_refusal)
                                : round_form_reading(draft, &terms->series, wall_us, ret_refusal);
}
