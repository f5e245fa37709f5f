#include "api/finding.h"

#include <inttypes.h>

#include "api/render.h"
#include "base/check.h"

const struct list_entry *finding_cover(const struct machine_finding *finding, struct slice subject) {
    return finding->entry.subject.bytes > 0 && !slice_equal(finding->entry.subject, subject) ? &finding->entry : NULL;
}

static void finding_put_cover(struct text *text, const struct list_entry *cover) {
    if (cover == NULL) {
        text_put_text(text, ", \"cover\": null");
        return;
    }
    text_put_text(text, ", \"cover\": {\"subject\": ");
    text_put_string(text, cover->subject);
    text_format(text, ", \"witnesses\": %" PRIu32 ", \"support\": %" PRIu32 "}",
                cover->below.is_said ? cover->below.witnesses : cover->witnesses,
                cover->below.is_said ? cover->below.support : cover->support);
}

static void finding_put_holder(struct text *text, const struct machine *machine,
                               const struct machine_finding *finding) {
    uint32_t holder = MEMBERS_MAX;
    for (uint32_t i = 0; i < finding->subjects_count && finding->place == LIST_DISPUTED; i++)
        if (slice_equal(machine_subject(machine, finding->subjects[i]).name.text, finding->entry.subject))
            holder = machine_subject_holder(machine, finding->subjects[i]);
    text_put_text(text, ", \"held_by\": ");
    if (holder < MEMBERS_MAX)
        render_name(text, render_roster(machine), holder);
    else
        text_put_text(text, "null");
}

static void finding_put_covers(struct text *text, const struct machine *machine, struct slice subject,
                               const struct machine_finding *finding) {
    const char *separator = "";
    text_put_text(text, ", \"covers\": [");
    for (uint32_t i = 0; i < finding->subjects_count; i++) {
        struct machine_subject cover = machine_subject(machine, finding->subjects[i]);
        if (cover.reports == 0 || slice_equal(cover.name.text, subject)) continue;
        text_format(text, "%s{\"subject\": ", separator);
        text_put_string(text, cover.name.text);
        text_put_text(text, ", \"question\": ");
        text_put_hex(text, cover.id.bytes, QUESTION_ID_BYTES);
        text_put_text(text, "}");
        separator = ", ";
    }
    text_put_text(text, "]");
}

static const char *finding_standing(enum list_place place) {
    return place == LIST_LISTED ? "listed" : place == LIST_DISPUTED ? "disputed" : "unlisted";
}

static void finding_put_details(struct text *text, const struct machine *machine, struct slice subject,
                                const struct machine_finding *finding) {
    bool has_below = finding_cover(finding, subject) == NULL && finding->entry.below.is_said;
    render_word(text, "below", has_below ? finding_standing(finding->entry.below.place) : NULL);
    render_set(text, "witnessed_by", render_roster(machine), &finding->witnesses);
    render_set(text, "objected_by", render_roster(machine), &finding->objectors);
    finding_put_holder(text, machine, finding);
    finding_put_covers(text, machine, subject, finding);
}

void finding_put(struct text *text, const struct machine *machine, struct slice subject,
                 const struct machine_finding *finding, bool is_whole) {
    text_put_text(text, ", \"list\": {\"witnesses\": ");
    text_put_whole(text, member_set_count(&finding->witnesses));
    text_put_text(text, ", \"witnesses_wanted\": ");
    text_put_whole(text, finding->wanted);
    text_put_text(text, ", \"objectors\": ");
    text_put_whole(text, member_set_count(&finding->objectors));
    render_word(text, "standing", finding_standing(finding->place));
    finding_put_cover(text, finding_cover(finding, subject));
    if (is_whole) finding_put_details(text, machine, subject, finding);
    text_put_text(text, "}");
}

void finding_put_of_belief(struct text *text, const struct machine *machine, const struct record_belief *belief) {
    struct machine_topic topic;
    struct machine_finding finding;
    if (belief->topic.bytes == 0 || machine_find_topic(machine, belief->topic, &topic) != STATUS_OK) return;
    const struct item_subject subject = {belief->topic, belief->about.subject};
    if (topic.record.witnesses > 0 && machine_list_find(machine, &subject, &finding) == STATUS_OK)
        finding_put(text, machine, subject.text, &finding, true);
}
