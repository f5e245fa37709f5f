#include "api/marks.h"

#include <inttypes.h>

#include "base/num.h"
#include "base/rules.h"
#include "belief/question.h"
#include "subject/subject.h"
#include "subject/suffix.h"

static bool marks_weighs(const struct item_tell *tell) {
    for (uint32_t i = 1; i < tell->loglik_count; i++)
        if (tell->loglik[i] != tell->loglik[0]) return true;
    return tell->loglik_count == 1 && tell->loglik[0] != 0;
}

static enum status marks_settle_end(struct draft *draft, uint64_t lifetime_us, uint64_t now_us,
                                    struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    const char *field = draft->for_us > 0 ? "for" : "until";
    uint64_t from_us = tell->observed_us > 0 ? num_min_u64(tell->observed_us, now_us) : now_us;
    uint64_t until_us = draft->for_us > 0 ? from_us + draft->for_us : tell->marks.until_us;
    if (lifetime_us == 0) lifetime_us = QUESTION_DURATION_MAX_US;
    if (draft->for_us > lifetime_us || until_us > now_us + lifetime_us + MARKS_CLOCK_AHEAD_US)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "%s: a report can't outlast the topic's lifetime, which is %" PRIu64 " seconds", field,
                           lifetime_us / 1000000);
    if (until_us > 0 && until_us <= now_us)
        return refusal_say(ret_refusal, STATUS_EXPIRED, "%s: the report has ended already%s", field,
                           draft->for_us > 0 ? ", since that time runs from observed_at" : "");
    if (now_us - from_us >= lifetime_us)
        return refusal_say(ret_refusal, STATUS_EXPIRED,
                           "observed_at: this is longer ago than the topic's lifetime, which is %" PRIu64 " seconds",
                           lifetime_us / 1000000);
    tell->marks.until_us = until_us;
    return STATUS_OK;
}

enum status marks_settle(struct draft *draft, const struct topic_terms *terms, uint64_t now_us,
                         struct refusal *ret_refusal) {
    const struct item_tell *tell = &draft->item.tell;
    if (draft->item.kind != ITEM_TELL) return STATUS_OK;
    bool is_plain = report_marks_are_plain(&tell->marks) && draft->for_us == 0;
    if (is_plain && (draft->rules < RULES_WITNESSES || !topic_is_list(terms))) return STATUS_OK;
    if (!topic_is_list(terms))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE, "reach, for, until and by_hand: only a list takes them");
    if (draft->rules < RULES_WITNESSES)
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "reach, for, until and by_hand need rules %d, and the group is on rules %" PRIu32,
                           RULES_WITNESSES, draft->rules);
    if (tell->marks.reach != REACH_ITSELF && marks_weighs(tell) && suffix_is_public(tell->subject.text))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "reach: %.*s is a public suffix, so the names below it belong to strangers",
                           (int)tell->subject.text.bytes, (const char *)tell->subject.text.data);
    return marks_settle_end(draft, terms->lifetime_us, now_us, ret_refusal);
}

bool marks_warning(const struct item_tell *tell, const struct record_topic *topic, struct refusal *ret_warning) {
    struct slice subject = tell->subject.text;
    if (!record_topic_has_covers(topic) && tell->marks.reach != REACH_ITSELF)
        (void)refusal_say(ret_warning, STATUS_BAD_VALUE, "the topic has no covers, so this counts for no name below");
    else if (record_topic_has_covers(topic) && subject_is_huge(subject))
        (void)refusal_say(ret_warning, STATUS_BAD_VALUE,
                          "%.*s is wider than /%d, so it counts for no address in it, and lists leave it out",
                          (int)subject.bytes, (const char *)subject.data,
                          memchr(subject.data, ':', subject.bytes) != NULL ? COVER_V6_BITS_MIN : COVER_V4_BITS_MIN);
    else
        return false;
    return true;
}

void marks_render(struct text *text, const struct report_marks *marks) {
    if (marks->reach != REACH_ITSELF) text_format(text, ", \"reach\": \"%s\"", reach_names[marks->reach]);
    if (marks->until_us > 0) text_format(text, ", \"until_us\": %" PRIu64, marks->until_us);
    if (marks->is_by_hand) text_put_text(text, ", \"by_hand\": true");
}
