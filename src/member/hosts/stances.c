/* Which members list a topic's subjects and which object to them: GET /v1/topics/{topic}/overlap, and the objectors
 * that status and metrics name. */
#include <inttypes.h>

#include "http/metrics.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "publish/overlap.h"
#include "text/array.h"

/* Subjects and reports; a few milliseconds. */
enum { STANCES_PER_PORTION = 8192 };
/* Objections to more than one entry in this many are reported. */
enum { OBJECTIONS_SHARE = 20 };
/* A count is reused for many times as long as it took. */
enum { OBJECTIONS_FRESH_US_PER_ENTRY = 100, OVERLAP_FRESH_US_PER_ENTRY = 50 };

struct stances {
    struct member_set listing;
    struct member_set objecting;
};

/* A member lists a subject if its reports together favour the first hypothesis over each other one. */
static struct stances stances_of(const struct machine *machine, uint64_t index, uint32_t hypotheses) {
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

/* Overlap. Blocks may be executed between portions; each subject counts as it was when its turn came. */

struct stances_scan {
    struct question_id last;
    bool has_last;
    uint64_t height;
    uint64_t work;
    struct overlap overlap;
    uint64_t listed;
    uint64_t backed[MEMBERS_MAX]; /* those of them that the member lists */
    uint64_t objections[MEMBERS_MAX];
    uint64_t common[MEMBERS_MAX]; /* subjects that the member lists only by common sources */
};

static void stances_tally(uint64_t counts[MEMBERS_MAX], const struct member_set *who) {
    for (uint32_t m = member_set_next(who, 0); m < MEMBERS_MAX; m = member_set_next(who, m + 1)) counts[m]++;
}

/* Takes out those who only repeat a common source, which all members are meant to do. */
static void stances_pass_over_common(struct stances_scan *scan, struct http *http, uint64_t index,
                                     struct member_set *listing) {
    const struct machine_subject subject = machine_subject(http_machine(http), index);
    struct member_set own_word = {0};
    struct machine_report report;
    for (uint32_t i = 0; i < subject.reports; i++) {
        machine_subject_report(http_machine(http), index, i, &report);
        if (!source_book_is_common(&http->sources.book, subject.name.topic, report.tag))
            (void)member_set_add(&own_word, report.member);
    }
    for (uint32_t m = member_set_next(listing, 0); m < MEMBERS_MAX; m = member_set_next(listing, m + 1)) {
        if (member_set_has(&own_word, m)) continue;
        member_set_remove(listing, m);
        scan->common[m]++;
    }
}

static void stances_scan_subject(struct stances_scan *scan, struct http *http, uint64_t index) {
    const struct machine *machine = http_machine(http);
    struct record_belief belief;
    MUST(machine_belief_at(machine, index, &belief));
    struct stances stances = stances_of(machine, index, belief.hypotheses_count);
    struct member_set seeing = stances.listing;
    stances_pass_over_common(scan, http, index, &seeing);
    overlap_add(&scan->overlap, &seeing, 1);
    stances_tally(scan->objections, &stances.objecting);
    if (list_place_of(&belief) != LIST_LISTED) return;
    scan->listed++;
    stances_tally(scan->backed, &stances.listing);
}

static bool stances_portion(struct request *request) {
    const struct machine *machine = http_machine(request->http);
    struct lists *lists = http_lists(request->http);
    struct machine_topic topic;
    MUST(machine_find_topic(machine, slice_of_text(request->topic), &topic));
    if (!request->has_begun) {
        free(lists->scan);
        lists->scan = calloc(1, sizeof *lists->scan);
        CHECK(lists->scan != NULL);
        lists->scan->height = machine_height(machine);
    }
    struct stances_scan *scan = lists->scan;
    for (uint64_t work = 0, index; work < STANCES_PER_PORTION; work++) {
        if (!machine_subject_next(machine, scan->has_last ? &scan->last : NULL, &index)) return true;
        struct machine_subject subject = machine_subject(machine, index);
        scan->last = subject.id;
        scan->has_last = true;
        scan->work++;
        if (!slice_equal(subject.name.topic, topic.record.name)) continue;
        stances_scan_subject(scan, request->http, index);
        work += subject.reports;
        scan->work += subject.reports;
    }
    return false;
}

static int stances_put_json(const char *piece, size_t bytes, void *text) {
    text_put(text, piece, bytes);
    return 0;
}

static json_t *stances_foresight(const struct request *request) {
    struct index *index = http_index(request->http);
    struct foresight foresight =
        moves_foresight(&index->store, slice_of_text(request->topic), index_now(index).wall_us);
    return json_pack("{s:I, s:I, s:I}", "since_us", (json_int_t)index->store.position.moves_since_us, "new",
                     (json_int_t)foresight.reported, "listed_before", (json_int_t)foresight.foreseen);
}

static void stances_put_overlap(struct text *text, const struct stances_scan *scan, const struct request *request) {
    const struct roster *roster = replica_roster(http_replica(request->http));
    const char *names[MEMBERS_MAX] = {0};
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m)) names[m] = roster->names[m];
    json_t *json = overlap_json(&scan->overlap, names);
    for (uint32_t m = 0, i = 0; m < roster->members; m++) {
        if (names[m] == NULL) continue;
        json_t *source = json_array_get(json_object_get(json, "sources"), i++);
        MUST(json_object_set_new(source, "listed", json_integer((json_int_t)scan->backed[m])));
        MUST(json_object_set_new(source, "objections", json_integer((json_int_t)scan->objections[m])));
        MUST(json_object_set_new(source, "common", json_integer((json_int_t)scan->common[m])));
    }
    MUST(json_object_set_new(json, "listed", json_integer((json_int_t)scan->listed)));
    MUST(json_object_set_new(json, "own", stances_foresight(request)));
    MUST(json_dump_callback(json, stances_put_json, text, 0));
    json_decref(json);
    text_put_text(text, "\n");
}

/* The topic's own slot, or else the one that has been stale for longest. */
static struct kept_overlap *stances_slot(struct lists *lists, const char *topic) {
    struct kept_overlap *oldest = lists->overlaps;
    for (struct kept_overlap *kept = lists->overlaps; kept < lists->overlaps + TOPICS_MAX; kept++) {
        if (strcmp(kept->topic, topic) == 0) return kept;
        if (kept->fresh_until_us < oldest->fresh_until_us) oldest = kept;
    }
    return oldest;
}

static bool stances_has_kept(const struct request *request) {
    const struct kept_overlap *kept = stances_slot(http_lists(request->http), request->topic);
    return request->list.may_be_old && strcmp(kept->topic, request->topic) == 0 &&
           (kept->height == machine_height(http_machine(request->http)) ||
            http_now(request->http).mono_us < kept->fresh_until_us);
}

/* Those who waited behind a count take its result. */
static bool stances_overlap_portion(struct request *request) {
    struct lists *lists = http_lists(request->http);
    if (!request->has_begun && stances_has_kept(request)) return true;
    if (!stances_portion(request)) return false;
    struct kept_overlap *kept = stances_slot(lists, request->topic);
    memcpy(kept->topic, request->topic, sizeof kept->topic);
    kept->height = lists->scan->height;
    kept->fresh_until_us = http_now(request->http).mono_us + lists->scan->work * OVERLAP_FRESH_US_PER_ENTRY;
    text_free(&kept->text);
    stances_put_overlap(&kept->text, lists->scan, request);
    return true;
}

static enum status stances_take_cached(struct request *request, const char *value) {
    return argument_take_bool(value, &request->list.may_be_old);
}

const struct argument_kind stances_cached = {stances_take_cached, "true or false"};

void stances_handle_overlap(struct request *request) {
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (!stances_has_kept(request) && !portions_run(request, stances_overlap_portion)) return;
    const struct text *kept = &stances_slot(http_lists(request->http), request->topic)->text;
    struct text text = {.failed = kept->failed};
    text_put(&text, kept->data, kept->bytes);
    answer_json(request, MHD_HTTP_OK, &text);
}

void stances_put_metrics(struct text *text, struct http *http) {
    static const char *const gauges[][2] = {
        {"topic_own_new", "Subjects that this member began to report in the last 14 days."},
        {"topic_own_listed_before", "Those of them that the list blocked already."},
    };
    struct index *index = http_index(http);
    for (size_t i = 0; i < sizeof gauges / sizeof gauges[0]; i++) {
        metrics_put_head(text, gauges[i][0], "gauge", gauges[i][1]);
        for (struct machine_topic topic = {0}; machine_topic_next(http_machine(http), topic.record.name, &topic);) {
            struct slice name = topic.record.name;
            if (!topic_is_list(&topic.record.terms)) continue;
            struct foresight foresight = moves_foresight(&index->store, name, index_now(index).wall_us);
            text_format(text, "credimus_%s{topic=\"%.*s\"} %" PRIu64 "\n", gauges[i][0], (int)name.bytes,
                        (const char *)name.data, i == 0 ? foresight.reported : foresight.foreseen);
        }
    }
}

/* Kinds. Like an overlap, they are counted while blocks are executed, and the topic may even end meanwhile. */

/* Returns whether this member reports it too. */
static bool stances_kind_of(const struct request *request, struct slice subject, struct member_set *ret_others) {
    const struct item_subject name = {slice_of_text(request->topic), subject};
    uint32_t self = http_index(request->http)->self;
    struct machine_finding finding;
    member_set_clear(ret_others);
    if (machine_list_find(http_machine(request->http), &name, &finding) == STATUS_OK) *ret_others = finding.witnesses;
    bool is_own = member_set_has(ret_others, self);
    member_set_remove(ret_others, self);
    return is_own;
}

void stances_count_kinds(const struct request *request, struct stances_kinds *kinds) {
    const struct machine *machine = http_machine(request->http);
    for (uint64_t work = 0, index; work < STANCES_PER_PORTION; work++) {
        struct member_set others;
        kinds->is_whole = !machine_subject_next(machine, kinds->has_last ? &kinds->last : NULL, &index);
        if (kinds->is_whole) return;
        struct machine_subject subject = machine_subject(machine, index);
        kinds->last = subject.id;
        kinds->has_last = true;
        if (subject.reports == 0 || !slice_equal(subject.name.topic, slice_of_text(request->topic))) continue;
        bool is_own = stances_kind_of(request, subject.name.text, &others);
        ranking_add(&kinds->ranking, &others, is_own, 1);
        work += subject.reports;
    }
}

uint32_t stances_rank(const struct request *request, const struct stances_kinds *kinds, struct slice subject) {
    struct member_set others;
    (void)stances_kind_of(request, subject, &others);
    return ranking_of(&kinds->ranking, &others);
}

/* Objections. A short list is counted at once, and a long one in portions, by going through the subjects. */

struct stances_count {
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

static void stances_count_subject(struct stances_count *count, uint64_t index) {
    struct member_set who = stances_of(count->machine, index, count->hypotheses).objecting;
    stances_tally(count->held, &who);
}

static void stances_count_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct stances_count *count = context;
    uint64_t index;
    count->work++;
    if (!entry->is_disputed) return;
    MUST(machine_find_question(count->machine, id, &index));
    stances_count_subject(count, index);
}

/* False if the portion ends first. */
static bool stances_count_topic(struct stances_count *count, const struct machine_topic *topic, uint64_t work_max) {
    struct record_belief belief;
    /* Usually all objections together are too few, and the list is not read. */
    if (topic->disputed * OBJECTIONS_SHARE <= topic->listed + topic->disputed) return true;
    if (!count->has_last && topic->record.entries <= STANCES_PER_PORTION) {
        MUST(machine_list_each(count->machine, topic->record.name, stances_count_entry, count));
        return true;
    }
    for (uint64_t index; count->work < work_max; count->work++) {
        if (!machine_subject_next(count->machine, count->has_last ? &count->last : NULL, &index)) return true;
        MUST(machine_belief_at(count->machine, index, &belief));
        count->last = belief.question;
        count->has_last = true;
        if (belief.is_disputed && slice_equal(belief.topic, topic->record.name)) stances_count_subject(count, index);
    }
    return false;
}

static void stances_begin_topic(struct stances_count *count, const struct machine_topic *topic) {
    memset(count->topic, 0, sizeof count->topic);
    memcpy(count->topic, topic->record.name.data, topic->record.name.bytes);
    memset(count->held, 0, sizeof count->held);
    count->hypotheses = topic->record.terms.hypotheses_count;
    count->has_last = false;
}

static void stances_end_topic(struct stances_count *count, uint64_t entries) {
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

bool stances_step(struct http *http) {
    struct lists *lists = http_lists(http);
    struct stances_count *count = lists->count;
    struct machine_topic topic;
    if (count == NULL) return false;
    count->machine = http_machine(http);
    uint64_t work_max = count->work + STANCES_PER_PORTION;
    while (machine_topic_next(count->machine, slice_of_text(count->after), &topic)) {
        bool is_begun = slice_equal(topic.record.name, slice_of_text(count->topic)) &&
                        topic.record.terms.hypotheses_count == count->hypotheses;
        if (!is_begun) stances_begin_topic(count, &topic);
        if (count->work >= work_max || !stances_count_topic(count, &topic, work_max)) return true;
        stances_end_topic(count, topic.listed + topic.disputed);
    }
    free(lists->objectors.at);
    lists->objectors = count->found;
    lists->objectors.fresh_until_us = http_now(http).mono_us + count->work * OBJECTIONS_FRESH_US_PER_ENTRY;
    free(count);
    lists->count = NULL;
    return false;
}

const struct objectors *stances_objectors(struct http *http) {
    struct lists *lists = http_lists(http);
    const struct objectors *found = &lists->objectors;
    uint64_t height = machine_height(http_machine(http));
    if (lists->count != NULL || found->height == height || http_now(http).mono_us < found->fresh_until_us)
        return found;
    lists->count = calloc(1, sizeof *lists->count);
    CHECK(lists->count != NULL);
    lists->count->found.height = height;
    (void)stances_step(http);
    return found;
}

void stances_look(struct http *http, struct situation *situation) {
    const struct objectors *found = stances_objectors(http);
    for (size_t i = 0; i < found->count; i++) {
        const struct objector *objector = &found->at[i];
        (void)member_set_add(&situation->objections.members, objector->member);
        if (objector->held <= situation->objections.held) continue;
        situation->objections.topic = objector->topic;
        situation->objections.held = objector->held;
        situation->objections.entries = objector->entries;
    }
}

void stances_free(struct lists *lists) {
    for (size_t i = 0; i < TOPICS_MAX; i++) text_free(&lists->overlaps[i].text);
    free(lists->scan);
    free(lists->objectors.at);
    if (lists->count != NULL) free(lists->count->found.at);
    free(lists->count);
}
