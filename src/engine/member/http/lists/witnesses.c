/* More witnesses make a list safer and shorter. Before a group chooses, GET /v1/topics/{topic}/witnesses says by how much,
 * and the status says what its present choice withstands. */
#include "http/lists/witnesses.h"

#include <inttypes.h>

#include "api/topic.h"
#include "base/check.h"
#include "belief/lists/witnesses.h"
#include "http/server/resource.h"

/* Subjects and their reports; a few milliseconds. */
enum { WITNESSES_PORTION = 4096 };

struct witnesses_walker {
    struct request *request;
    witnesses_visit *visit;
    bool has_stopped;
};

static bool witnesses_step(void *context, uint64_t index) {
    struct witnesses_walker *walker = context;
    struct witnesses_run *run = &walker->request->witnesses;
    struct machine_subject subject = machine_subject(http_machine(walker->request->http), index);
    bool is_of_topic = slice_equal(subject.name.topic, slice_of_text(walker->request->topic));
    run->last = subject.id;
    run->has_last = true;
    run->work += 1 + (is_of_topic ? subject.reports : 0);
    walker->has_stopped =
        (is_of_topic && !walker->visit(walker->request, index, &subject.name)) || run->work >= WITNESSES_PORTION;
    return !walker->has_stopped;
}

bool witnesses_walk(struct request *request, witnesses_visit *visit) {
    struct witnesses_run *run = &request->witnesses;
    struct witnesses_walker walker = {request, visit, false};
    struct question_id after = run->last;
    run->work = 0;
    machine_subjects_each(http_machine(request->http), run->has_last ? &after : NULL, witnesses_step, &walker);
    return !walker.has_stopped;
}

/* The cost of each choice. */

static uint32_t witnesses_own(const struct machine *machine, uint64_t index, const struct member_set *all) {
    struct member_set own = {0};
    struct machine_report report;
    for (uint32_t i = machine_subject(machine, index).reports; i-- > 0;) {
        machine_subject_report(machine, index, i, &report);
        if (member_set_has(all, report.member)) (void)member_set_add(&own, report.member);
    }
    return member_set_count(&own);
}

/* Those of the finding's witnesses who are also witnesses of its nearest cover. */
static uint32_t witnesses_of_cover(const struct machine *machine, const struct machine_finding *finding) {
    struct machine_finding outer;
    uint32_t count = 0;
    if (finding->subjects_count < 2) return 0;
    struct item_subject cover = machine_subject(machine, finding->subjects[1]).name;
    MUST(machine_list_find(machine, &cover, &outer));
    for (uint32_t m = 0; m < machine_members(machine); m++)
        count += member_set_has(&finding->witnesses, m) && member_set_has(&outer.witnesses, m);
    return count;
}

/* What a listed cover blocks is no further entry, unless its own reports list it. */
static bool witnesses_count_subject(struct request *request, uint64_t index, const struct item_subject *name) {
    const struct machine *machine = http_machine(request->http);
    struct machine_finding finding;
    MUST(machine_list_find(machine, name, &finding));
    uint32_t all = member_set_count(&finding.witnesses), own = witnesses_own(machine, index, &finding.witnesses);
    uint32_t covering = own < all ? witnesses_of_cover(machine, &finding) : 0;
    for (uint32_t wanted = 1; wanted <= all; wanted++)
        request->witnesses.entries[wanted] += wanted <= own || wanted > covering;
    for (uint32_t i = 1; i < finding.subjects_count; i++)
        request->witnesses.work += machine_subject(machine, finding.subjects[i]).reports;
    return true;
}

static bool witnesses_portion(struct request *request) { return witnesses_walk(request, witnesses_count_subject); }

void witnesses_handle(struct request *request) {
    struct machine_topic topic;
    struct text text = {0};
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (topic.record.witnesses == 0) {
        answer_sentence(request, STATUS_OLDER_RULES, "witnesses need rules 6, to which the members can vote to move");
        return;
    }
    if (!portions_run(request, witnesses_portion)) return;
    uint32_t heads = machine_heads(http_machine(request->http));
    text_format(&text, "{\"witnesses_wanted\": %" PRIu32 ", \"auto\": %" PRIu32 ", \"choices\": [",
                topic.record.witnesses, witnesses_default(heads));
    for (uint32_t wanted = 1; wanted <= heads; wanted++)
        text_format(&text, "%s{\"witnesses\": %" PRIu32 ", \"withstands\": %" PRIu32 ", \"entries\": %" PRIu64 "}",
                    wanted > 1 ? ", " : "", wanted, wanted - 1, request->witnesses.entries[wanted]);
    text_put_text(&text, "]}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* The status. */

void witnesses_put_lists(struct text *text, const struct machine *machine) {
    const char *separator = "";
    text_put_text(text, ", \"lists\": [");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        if (topic.record.witnesses == 0) continue;
        text_format(text, "%s{\"topic\": ", separator);
        text_put_string(text, topic.record.name);
        topic_render_witnesses(text, &topic);
        text_format(text, ", \"listed\": %" PRIu64 "}", topic.listed);
        separator = ", ";
    }
    text_put_text(text, "]");
}

void witnesses_look(const struct machine *machine, struct situation *situation) {
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        uint32_t witnesses = topic.record.witnesses;
        if (witnesses == 0 || (situation->weakest.witnesses > 0 && situation->weakest.witnesses <= witnesses))
            continue;
        situation->weakest.topic = topic.record.name;
        situation->weakest.witnesses = witnesses;
    }
}
