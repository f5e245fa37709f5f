#include "http/lists/entries.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#include "api/finding.h"
#include "api/render.h"
#include "base/check.h"
#include "http/server/resource.h"
#include "publish/overrides.h"

static enum status entries_take_standing(struct request *request, const char *value) {
    static const char *const names[ENTRIES_STANDINGS] = {"listed", "disputed", "nearly", "reported"};
    for (request->entries.standing = 0; request->entries.standing < ENTRIES_STANDINGS; request->entries.standing++)
        if (strcmp(value, names[request->entries.standing]) == 0) return STATUS_OK;
    return STATUS_BAD_VALUE;
}

const struct argument_kind entries_standing = {entries_take_standing, "listed, disputed, nearly or reported"};

/* Choosing. */

static bool entries_has_text(struct slice subject, const char *wanted) {
    size_t bytes = wanted != NULL ? strlen(wanted) : 0, same = 0;
    for (size_t from = 0; same < bytes && from + bytes <= subject.bytes; from++)
        for (same = 0; same < bytes && tolower(subject.data[from + same]) == tolower((uint8_t)wanted[same]);) same++;
    return same == bytes;
}

/* A network may be too wide to have a key as a cover, so this goes by the numbers. */
static bool entries_is_within(struct slice subject, const char *wanted) {
    char text[PREFIX_TEXT_BYTES] = "";
    struct prefix outer, inner;
    if (wanted == NULL) return true;
    if (subject.bytes < sizeof text) memcpy(text, subject.data, subject.bytes);
    return override_read_network(wanted, &outer) && override_read_network(text, &inner) &&
           prefix_contains(&outer, &inner);
}

/* What can be told without gathering the subject's reports and covers. */
static bool entries_may_match(const struct machine *machine, uint64_t index, enum entries_standing standing) {
    struct list_entry entry;
    if (standing == ENTRIES_NEARLY || standing == ENTRIES_REPORTED) return true;
    enum list_place place = standing == ENTRIES_LISTED ? LIST_LISTED : LIST_DISPUTED;
    return machine_subject_entry(machine, index, &entry) &&
           (list_entry_place(&entry) == place || (entry.below.is_said && entry.below.place == place));
}

static bool entries_precedes(const struct entries_key *a, const struct entries_key *b) {
    if (a->witnesses != b->witnesses) return a->witnesses > b->witnesses;
    return memcmp(a->id.bytes, b->id.bytes, QUESTION_ID_BYTES) < 0;
}

/* A cursor is that of the id, with the witnesses added to its last number. */
static bool entries_follows_cursor(const struct cursor *from, const struct entries_key *key) {
    struct entries_key last = {.witnesses = (uint32_t)num_min_u64(from->least - 1, UINT32_MAX)};
    return from->least == 0 ||
           (cursor_to_id(&(struct cursor){from->major, from->minor, 1}, &last.id) && entries_precedes(&last, key));
}

static void entries_keep(struct entries_run *run, size_t limit, const struct entries_key *key) {
    size_t count = (size_t)num_min_u64(run->following++, limit), at = count;
    while (at > 0 && entries_precedes(key, &run->page[at - 1])) at--;
    if (at == limit) return;
    memmove(run->page + at + 1, run->page + at, (num_min_size(count, limit - 1) - at) * sizeof *key);
    run->page[at] = *key;
}

static bool entries_visit(struct request *request, uint64_t index, const struct item_subject *name) {
    const struct machine *machine = http_machine(request->http);
    struct entries_run *run = &request->entries;
    struct machine_finding finding;
    if (!entries_has_text(name->text, request->questions.text) || !entries_may_match(machine, index, run->standing) ||
        !entries_is_within(name->text, request->subject))
        return true;
    MUST(machine_list_find(machine, name, &finding));
    for (uint32_t i = 1; i < finding.subjects_count; i++)
        request->witnesses.work += machine_subject(machine, finding.subjects[i]).reports;
    const struct entries_key key = {member_set_count(&finding.witnesses), request->witnesses.last};
    if (run->standing == ENTRIES_NEARLY &&
        (finding.place != LIST_ABSENT || key.witnesses == 0 || key.witnesses + 1 != finding.wanted))
        return true;
    run->matched++;
    if (entries_follows_cursor(&request->from, &key)) entries_keep(run, request->limit, &key);
    return true;
}

static bool entries_portion(struct request *request) {
    struct entries_run *run = &request->entries;
    if (run->page == NULL) run->page = calloc(request->limit, sizeof *run->page);
    CHECK(run->page != NULL);
    return witnesses_walk(request, entries_visit);
}

/* The answer. A subject is shown as it is now, and may have left since its turn. */

static void entries_put_one(struct text *text, const struct machine *machine, const struct question_id *id) {
    struct machine_finding finding;
    uint64_t index;
    if (text->failed || machine_find_question(machine, id, &index) != STATUS_OK || !machine_is_subject(index)) return;
    const struct item_subject name = machine_subject(machine, index).name;
    if (machine_list_find(machine, &name, &finding) != STATUS_OK) return;
    text_put_text(text, text->data[text->bytes - 1] == '[' ? "{\"subject\": " : ",\n{\"subject\": ");
    text_put_string(text, name.text);
    text_put_text(text, ", \"question\": ");
    text_put_hex(text, id->bytes, QUESTION_ID_BYTES);
    finding_put(text, machine, name.text, &finding, false);
    render_set(text, "witnessed_by", render_roster(machine), &finding.witnesses);
    render_set(text, "objected_by", render_roster(machine), &finding.objectors);
    text_put_text(text, "}");
}

void entries_handle(struct request *request) {
    const struct entries_run *run = &request->entries;
    struct machine_topic topic;
    struct text text = {0};
    struct cursor next = {0};
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (run->standing == ENTRIES_NEARLY && topic.record.witnesses == 0) {
        answer_sentence(request, STATUS_OLDER_RULES, "witnesses need rules 6, to which the members can vote to move");
        return;
    }
    if (!portions_run(request, entries_portion)) return;
    text_format(&text, "{\"matched\": %" PRIu64 ", \"offset\": %" PRIu64 ", \"entries\": [", run->matched,
                run->matched - run->following);
    for (uint64_t i = 0; i < num_min_u64(run->following, request->limit); i++) {
        entries_put_one(&text, http_machine(request->http), &run->page[i].id);
        next = cursor_of_id(&run->page[i].id);
        next.least += run->page[i].witnesses;
    }
    text_put_text(&text, "], \"next\": ");
    render_next(&text, &next, run->following > request->limit);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
