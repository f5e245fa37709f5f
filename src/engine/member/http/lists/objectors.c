#include "http/lists/objectors.h"

#include <stdlib.h>

#include "base/check.h"
#include "http/server/state.h"
#include "text/array.h"

/* Objections to more than one entry in this many are reported. */
enum { OBJECTIONS_SHARE = 20 };
/* A count is reused for many times as long as it took. */
enum { OBJECTIONS_FRESH_US_PER_ENTRY = 100 };

/* A member lists a subject if its reports together favour the first hypothesis over each other one. */
struct stances stances_of(const struct machine *machine, uint64_t index, uint32_t hypotheses) {
    struct stances stances = {0};
    struct machine_report report;
    uint32_t count = machine_subject(machine, index).reports, member = MEMBERS_MAX;
    int64_t sums[HYPOTHESES_MAX] = {0};
    for (uint32_t i = 0; i < count; i++) {
        int64_t rival = 0;
        machine_subject_report(machine, index, i, &report);
        for (uint32_t j = 0; j + 1 < hypotheses; j++) {
            sums[j] = (report.member == member ? sums[j] : 0) + report.ratios[j];
            if (j > 0 && sums[j] > rival) rival = sums[j];
        }
        member = report.member;
        member_set_remove(&stances.listing, member);
        member_set_remove(&stances.objecting, member);
        if (sums[0] != rival) (void)member_set_add(sums[0] > rival ? &stances.listing : &stances.objecting, member);
    }
    return stances;
}

void stances_tally(uint64_t counts[MEMBERS_MAX], const struct member_set *who) {
    for (uint32_t m = member_set_next(who, 0); m < MEMBERS_MAX; m = member_set_next(who, m + 1)) counts[m]++;
}

/* Objections. A short list is counted at once, and a long one in portions, by going through the subjects. */

struct objectors_count {
    const struct machine *machine;
    struct objectors found;
    char after[TOPIC_NAME_BYTES_MAX + 1]; /* the last topic that is done */
    char topic[TOPIC_NAME_BYTES_MAX + 1];
    uint32_t hypotheses;
    struct question_id last;
    bool has_last;
    uint64_t held[MEMBERS_MAX];
    uint64_t work;
};

static void objectors_count_subject(struct objectors_count *count, uint64_t index) {
    struct member_set who = stances_of(count->machine, index, count->hypotheses).objecting;
    stances_tally(count->held, &who);
}

static void objectors_count_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct objectors_count *count = context;
    uint64_t index;
    count->work++;
    if (!entry->is_disputed) return;
    MUST(machine_find_question(count->machine, id, &index));
    objectors_count_subject(count, index);
}

/* False if the portion ends first. */
static bool objectors_count_topic(struct objectors_count *count, const struct machine_topic *topic,
                                  uint64_t work_max) {
    struct record_belief belief;
    /* Usually all objections together are too few, and the list is not read. */
    if (topic->disputed * OBJECTIONS_SHARE <= topic->listed + topic->disputed) return true;
    if (!count->has_last && topic->record.entries <= STANCES_PER_PORTION) {
        MUST(machine_list_each(count->machine, topic->record.name, objectors_count_entry, count));
        return true;
    }
    for (uint64_t index; count->work < work_max; count->work++) {
        if (!machine_subject_next(count->machine, count->has_last ? &count->last : NULL, &index)) return true;
        MUST(machine_belief_at(count->machine, index, &belief));
        count->last = belief.question;
        count->has_last = true;
        if (belief.is_disputed && slice_equal(belief.topic, topic->record.name))
            objectors_count_subject(count, index);
    }
    return false;
}

static void objectors_begin_topic(struct objectors_count *count, const struct machine_topic *topic) {
    memset(count->topic, 0, sizeof count->topic);
    memcpy(count->topic, topic->record.name.data, topic->record.name.bytes);
    memset(count->held, 0, sizeof count->held);
    count->hypotheses = topic->record.terms.hypotheses_count;
    count->has_last = false;
}

static void objectors_end_topic(struct objectors_count *count, uint64_t entries) {
    struct objectors *found = &count->found;
    memcpy(count->after, count->topic, sizeof count->after);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        if (count->held[m] * OBJECTIONS_SHARE <= entries) continue;
        struct objector objector = {.member = m, .held = count->held[m], .entries = entries};
        memcpy(objector.topic, count->topic, sizeof objector.topic);
        found->at = array_extended(found->at, found->count, sizeof objector);
        found->at[found->count++] = objector;
    }
}

bool objectors_step(struct http *http) {
    struct objectors_watch *watch = &http->objectors;
    struct objectors_count *count = watch->count;
    struct machine_topic topic;
    if (count == NULL) return false;
    count->machine = http_machine(http);
    uint64_t work_max = count->work + STANCES_PER_PORTION;
    while (machine_topic_next(count->machine, slice_of_text(count->after), &topic)) {
        bool is_begun = slice_equal(topic.record.name, slice_of_text(count->topic)) &&
                        topic.record.terms.hypotheses_count == count->hypotheses;
        if (!is_begun) objectors_begin_topic(count, &topic);
        if (count->work >= work_max || !objectors_count_topic(count, &topic, work_max)) return true;
        objectors_end_topic(count, topic.listed + topic.disputed);
    }
    free(watch->last.at);
    watch->last = count->found;
    watch->last.fresh_until_us = http_now(http).mono_us + count->work * OBJECTIONS_FRESH_US_PER_ENTRY;
    free(count);
    watch->count = NULL;
    return false;
}

const struct objectors *objectors_find(struct http *http) {
    struct objectors_watch *watch = &http->objectors;
    const struct objectors *found = &watch->last;
    uint64_t height = machine_height(http_machine(http));
    if (watch->count != NULL || found->height == height || http_now(http).mono_us < found->fresh_until_us)
        return found;
    watch->count = calloc(1, sizeof *watch->count);
    CHECK(watch->count != NULL);
    watch->count->found.height = height;
    (void)objectors_step(http);
    return found;
}

void objectors_look(struct http *http, struct situation *situation) {
    const struct objectors *found = objectors_find(http);
    for (size_t i = 0; i < found->count; i++) {
        const struct objector *objector = &found->at[i];
        (void)member_set_add(&situation->objections.members, objector->member);
        if (objector->held <= situation->objections.held) continue;
        situation->objections.topic = objector->topic;
        situation->objections.held = objector->held;
        situation->objections.entries = objector->entries;
    }
}

void objectors_free(struct objectors_watch *watch) {
    free(watch->last.at);
    if (watch->count != NULL) free(watch->count->found.at);
    free(watch->count);
}
