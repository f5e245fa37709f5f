/* Which members list a topic's subjects and which object to them: GET /v1/topics/{topic}/overlap. */
#include <inttypes.h>

#include "base/check.h"
#include "hosts/hosts.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "publish/overlap.h"

/* A count is reused for many times as long as it took. */
enum { OVERLAP_FRESH_US_PER_ENTRY = 50 };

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

/* Takes out those who only repeat a common source, which all members are meant to do. */
static void stances_pass_over_common(struct stances_scan *scan, struct http *http, uint64_t index,
                                     struct member_set *listing) {
    const struct machine_subject subject = machine_subject(http_machine(http), index);
    struct member_set own_word = {0};
    struct machine_report report;
    for (uint32_t i = 0; i < subject.reports; i++) {
        machine_subject_report(http_machine(http), index, i, &report);
        if (!source_book_is_common(&hosts_of(http)->sources.book, subject.name.topic, report.tag))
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
    struct lists *lists = &hosts_of(request->http)->lists;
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
    const struct kept_overlap *kept = stances_slot(&hosts_of(request->http)->lists, request->topic);
    return hosts_part(request)->list.may_be_old && strcmp(kept->topic, request->topic) == 0 &&
           (kept->height == machine_height(http_machine(request->http)) ||
            http_now(request->http).mono_us < kept->fresh_until_us);
}

/* Those who waited behind a count take its result. */
static bool stances_overlap_portion(struct request *request) {
    struct lists *lists = &hosts_of(request->http)->lists;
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
    return argument_take_bool(value, &hosts_part(request)->list.may_be_old);
}

const struct argument_kind stances_cached = {stances_take_cached, "true or false"};

void stances_handle_overlap(struct request *request) {
    struct machine_topic topic;
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (!stances_has_kept(request) && !portions_run(request, stances_overlap_portion)) return;
    const struct text *kept = &stances_slot(&hosts_of(request->http)->lists, request->topic)->text;
    struct text text = {.failed = kept->failed};
    text_put(&text, kept->data, kept->bytes);
    answer_json(request, MHD_HTTP_OK, &text);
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

void stances_free(struct lists *lists) {
    for (size_t i = 0; i < TOPICS_MAX; i++) text_free(&lists->overlaps[i].text);
    free(lists->scan);
}
