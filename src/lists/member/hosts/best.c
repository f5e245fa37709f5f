/* Ranking a list's entries for this member (hosts/best.h). */
#include "hosts/best.h"

#include "base/num.h"
#include "crypto/sha256.h"
#include "hosts/hosts.h"
#include "http/server/state.h"

/* Subjects and reports; a few milliseconds. */
enum { BEST_PORTION = 8192 };
/* A voice needs about this many subjects before a few lucky ones count. */
enum { BEST_DOUBT = 200 };
/* A report of this age counts half. Attackers leave, and this also keeps a faint voice from deciding among thousands of equals. */
enum { BEST_HALF_S = 7 * 86400 };
enum { BEST_WEIGHT_ONE = 1 << 23 };
_Static_assert((uint64_t)MEMBERS_MAX *BEST_WEIGHT_ONE <= UINT32_MAX, "all voices together fit a rank");

/* Who reports exactly one subject. Covers don't count, since one blanket cover would come before everything. */
struct best_heard {
    bool is_own; /* this member does, and not only by a common source */
    struct member_set voices;
    uint64_t told_us[MEMBERS_MAX]; /* of each voice's newest report */
};

static void best_hear_voice(struct best_heard *heard, const struct machine_report *report) {
    bool is_first = !member_set_has(&heard->voices, report->member);
    (void)member_set_add(&heard->voices, report->member);
    heard->told_us[report->member] = num_max_u64(report->told_us, is_first ? 0 : heard->told_us[report->member]);
}

/* If this member's common sources have the subject, those of the others only repeat them. */
static void best_hear(struct http *http, uint64_t index, struct best_heard *ret_heard) {
    const struct machine *machine = http_machine(http);
    const struct machine_subject subject = machine_subject(machine, index);
    struct machine_report report;
    ret_heard->is_own = false;
    member_set_clear(&ret_heard->voices);
    for (int wants_others = 0; wants_others <= 1; wants_others++)
        for (uint32_t i = 0; i < subject.reports; i++) {
            machine_subject_report(machine, index, i, &report);
            if ((report.member != http->self) != wants_others || report.ratios[0] <= 0) continue;
            bool is_common = source_book_is_common(&hosts_of(http)->sources.book, subject.name.topic, report.tag);
            if (!wants_others && !is_common)
                ret_heard->is_own = true;
            else if (!wants_others || !is_common || !member_set_has(&ret_heard->voices, http->self))
                best_hear_voice(ret_heard, &report);
        }
}

static bool best_is_list(const struct machine *machine, struct slice name) {
    struct machine_topic topic;
    return name.bytes > 0 && machine_find_topic(machine, name, &topic) == STATUS_OK &&
           topic.record.terms.mode == MODE_POOL;
}

/* Attackers return, and a copier may keep a report for longer than this member does. So only a first meeting counts. What this
 * member's common sources have could be copied too, so they alone get the credit for it. */
void best_note_report(struct http *http, const struct item_tell *tell) {
    const struct machine *machine = http_machine(http);
    struct index *index = http_index(http);
    struct best_heard heard;
    struct hash tag;
    uint64_t row = 0;
    if (!moves_is_listing(tell)) return;
    bool has_row = machine_find_question(machine, &tell->question, &row) == STATUS_OK && machine_is_subject(row);
    struct slice topic = has_row ? machine_subject(machine, row).name.topic : tell->subject.topic;
    if (!best_is_list(machine, topic)) return;
    sha256_of(tell->observation, &tag);
    if (source_book_is_common(&hosts_of(http)->sources.book, topic, tag.bytes)) return;
    if (!moves_meet(&index->store, &tell->question) || !has_row) return;
    best_hear(http, row, &heard);
    if (member_set_has(&heard.voices, http->self)) {
        member_set_clear(&heard.voices);
        (void)member_set_add(&heard.voices, http->self);
    }
    if (!heard.is_own) moves_note_foretellers(&index->moves, topic, &heard.voices);
}

/* Each voice starts with one subject to its credit, so that of two untried ones the more sparing counts for more. */
static void best_find_weights(const struct request *request, struct best_voices *voices) {
    struct index *index = http_index(request->http);
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        if (voices->subjects[m] == 0) continue;
        uint64_t among = voices->subjects[m] + BEST_DOUBT;
        uint64_t foretold =
            moves_foretold_by(&index->store, slice_of_text(request->topic), m, index_now(index).wall_us);
        voices->weights[m] = (num_min_u64(foretold, among - 1) + 1) * BEST_WEIGHT_ONE / among;
    }
}

void best_weigh_voices(const struct request *request, struct best_voices *voices) {
    const struct machine *machine = http_machine(request->http);
    for (uint64_t work = 0, index; work < BEST_PORTION; work++) {
        struct best_heard heard;
        voices->is_whole = !machine_subject_next(machine, voices->has_last ? &voices->last : NULL, &index);
        if (voices->is_whole) {
            best_find_weights(request, voices);
            return;
        }
        struct machine_subject subject = machine_subject(machine, index);
        voices->last = subject.id;
        voices->has_last = true;
        if (!slice_equal(subject.name.topic, slice_of_text(request->topic))) continue;
        best_hear(request->http, index, &heard);
        for (uint32_t m = member_set_next(&heard.voices, 0); m < MEMBERS_MAX;
             m = member_set_next(&heard.voices, m + 1))
            voices->subjects[m]++;
        work += subject.reports;
    }
}

uint32_t best_rank(const struct request *request, const struct best_voices *voices, struct slice subject) {
    const struct machine *machine = http_machine(request->http);
    const struct item_subject name = {slice_of_text(request->topic), subject};
    uint64_t index, rank = 0, now_us = machine_time_us(machine);
    struct question_id id;
    struct best_heard heard;
    if (machine_subject_id(machine, &name, &id) != STATUS_OK ||
        machine_find_question(machine, &id, &index) != STATUS_OK || !machine_is_subject(index))
        return 0;
    best_hear(request->http, index, &heard);
    for (uint32_t m = member_set_next(&heard.voices, 0); m < MEMBERS_MAX; m = member_set_next(&heard.voices, m + 1)) {
        uint64_t age_s = (now_us - num_min_u64(heard.told_us[m], now_us)) / 1000000;
        rank += voices->weights[m] * BEST_HALF_S / (BEST_HALF_S + age_s);
    }
    return (uint32_t)rank;
}
