#include "sightings/benefit.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "publish/overlap.h"
#include "sightings/fleet.h"
#include "sightings/source_book.h"
#include "text/array.h"

enum { BENEFIT_DAY_S = 86400, BENEFIT_SAVE_MS = 10 * 60 * 1000 };
/* Far more than the days of all lists. */
enum { BENEFIT_ROWS_MAX = 4096 };
/* Of one day. A host can claim any number, and the sum must stay exact in JSON. */
#define BENEFIT_COUNT_MAX (UINT64_C(1) << 48)

/* Counting. */

/* Days that lie ahead are from before the clock was set back. */
static bool benefit_is_recent(const struct benefit_day *day, uint64_t now_s) {
    return day->day <= now_s / BENEFIT_DAY_S && now_s / BENEFIT_DAY_S - day->day < BENEFIT_DAYS;
}

static void benefit_drop_old(struct benefit *benefit, uint64_t now_s) {
    size_t before = benefit->count;
    benefit->count = 0;
    for (size_t i = 0; i < before; i++)
        if (benefit_is_recent(&benefit->days[i], now_s)) benefit->days[benefit->count++] = benefit->days[i];
}

static struct benefit_day *benefit_find(const struct benefit *benefit, struct slice topic, uint64_t day) {
    for (size_t i = benefit->count; i-- > 0;)
        if (benefit->days[i].day == day && slice_equal(slice_of_text(benefit->days[i].topic), topic))
            return &benefit->days[i];
    return NULL;
}

static void benefit_count(struct benefit *benefit, struct slice topic, uint64_t day, enum benefit_kind kind,
                          uint64_t count) {
    struct benefit_day *row = benefit_find(benefit, topic, day);
    if (row == NULL && (benefit->count == BENEFIT_ROWS_MAX || !topic_name_valid(topic))) return;
    if (row == NULL) {
        benefit->days = array_extended(benefit->days, benefit->count, sizeof *row);
        row = &benefit->days[benefit->count++];
        *row = (struct benefit_day){.day = day};
        memcpy(row->topic, topic.data, topic.bytes);
    }
    row->counts[kind] += num_min_u64(count, BENEFIT_COUNT_MAX - row->counts[kind]);
}

void benefit_add(struct benefit *benefit, struct slice topic, enum benefit_kind kind, uint64_t count,
                 uint64_t now_s) {
    if (count == 0) return;
    if (benefit_find(benefit, topic, now_s / BENEFIT_DAY_S) == NULL) benefit_drop_old(benefit, now_s);
    benefit_count(benefit, topic, now_s / BENEFIT_DAY_S, kind, count);
    benefit->is_dirty = true;
}

uint64_t benefit_sum(const struct benefit *benefit, struct slice topic, enum benefit_kind kind, uint64_t now_s) {
    uint64_t sum = 0;
    for (size_t i = 0; i < benefit->count; i++)
        if (benefit_is_recent(&benefit->days[i], now_s) && slice_equal(slice_of_text(benefit->days[i].topic), topic))
            sum += benefit->days[i].counts[kind];
    return sum;
}

void benefit_put(const struct benefit *benefit, struct slice topic, uint64_t now_s, struct text *text) {
    static const char *const names[BENEFIT_KINDS] = {"dropped_packets", "new_bans", "known_first", "by_lists",
                                                     "by_partners"};
    text_format(text, ", \"benefit\": {\"days\": %d", BENEFIT_DAYS);
    for (enum benefit_kind kind = 0; kind < BENEFIT_KINDS; kind++)
        text_format(text, ", \"%s\": %" PRIu64, names[kind], benefit_sum(benefit, topic, kind, now_s));
    text_put_text(text, "}");
}

/* A zero is also what a follower without a firewall says, which may share its token and address with one that has one. */
uint64_t drop_counter_advance(struct drop_counter *counter, uint64_t told) {
    const struct drop_counter before = *counter;
    *counter = (struct drop_counter){.is_known = true, .last = told > 0 ? told : before.last};
    return !before.is_known ? 0 : told >= before.last ? told - before.last : told;
}

/* Who knew first. */

static bool benefit_has_tag(const struct machine_report *report, const char *observation) {
    struct hash tag;
    sha256_of(slice_of_text(observation), &tag);
    return memcmp(report->tag, tag.bytes, sizeof report->tag) == 0;
}

/* A partner counts only with the subject itself, or one wide network would make it know everything. A report that was renewed after
 * the ban was seen may be newer than that, and does not count. */
static void benefit_read_reports(const struct machine *machine, uint32_t self, const struct sightings_ban *ban,
                                 struct slice text, bool knew[BENEFIT_KINDS]) {
    struct machine_finding finding;
    if (machine_list_find(machine, &(struct item_subject){ban->subject.topic, text}, &finding) != STATUS_OK) return;
    for (uint32_t i = 0; i < finding.subjects_count; i++) {
        const struct machine_subject subject = machine_subject(machine, finding.subjects[i]);
        bool is_itself = slice_equal(subject.name.text, text) || slice_equal(subject.name.text, ban->subject.text);
        for (uint32_t at = 0; at < subject.reports; at++) {
            struct machine_report report;
            machine_subject_report(machine, finding.subjects[i], at, &report);
            if (report.ratios[0] <= 0 || report.told_us / 1000000 > ban->seen_us / 1000000 ||
                !member_set_has(&finding.witnesses, report.member))
                continue;
            if (report.member == self)
                knew[BENEFIT_BY_LISTS] |= !benefit_has_tag(&report, HOSTS_OBSERVATION);
            else if (is_itself)
                knew[benefit_has_tag(&report, "@" SOURCE_COMMON) ? BENEFIT_BY_LISTS : BENEFIT_BY_PARTNERS] = true;
        }
    }
}

/* Lists have an IPv6 attacker's very address, and partners its /64, which lies above that. */
void benefit_add_ban(struct benefit *benefit, const struct machine *machine, uint32_t self,
                     const struct sightings_ban *ban) {
    char address[PREFIX_TEXT_BYTES] = "";
    bool knew[BENEFIT_KINDS] = {[BENEFIT_BANS] = true};
    if (sighting_is_test(ban->subject.text)) return;
    if (ban->address.bits > 0) prefix_text(&ban->address, address);
    benefit_read_reports(machine, self, ban, ban->address.bits > 0 ? slice_of_text(address) : ban->subject.text,
                         knew);
    knew[BENEFIT_KNOWN] = knew[BENEFIT_BY_LISTS] || knew[BENEFIT_BY_PARTNERS];
    for (enum benefit_kind kind = 0; kind < BENEFIT_KINDS; kind++)
        benefit_add(benefit, ban->subject.topic, kind, knew[kind], ban->now_s);
}

/* The file. It is open only for a moment, since the book of sources uses it too, and that book logs its troubles. */

enum { BENEFIT_READ, BENEFIT_CLEAR, BENEFIT_PUT };

static const struct sidecar_layout benefit_layout = {
    .file = SOURCE_BOOK_FILE,
    .is_synced = true,
    .setup = "CREATE TABLE IF NOT EXISTS benefit(topic TEXT, day, kind, count)",
    .statements = {[BENEFIT_READ] = "SELECT topic, day, kind, count FROM benefit",
                   [BENEFIT_CLEAR] = "DELETE FROM benefit",
                   [BENEFIT_PUT] = "INSERT INTO benefit VALUES (?1, ?2, ?3, ?4)"}};

void benefit_open(struct benefit *benefit, const char *directory) {
    struct sidecar file;
    *benefit = (struct benefit){.directory = directory};
    sidecar_init(&file, &benefit_layout, directory);
    while (sidecar_exists(&file) && sidecar_begin(&file) && sidecar_step(&file, file.statements[BENEFIT_READ])) {
        sqlite3_stmt *row = file.statements[BENEFIT_READ];
        const void *topic = sqlite3_column_text(row, 0);
        uint64_t kind = (uint64_t)sqlite3_column_int64(row, 2);
        if (kind < BENEFIT_KINDS)
            benefit_count(benefit, slice_of(topic, (size_t)sqlite3_column_bytes(row, 0)),
                          (uint64_t)sqlite3_column_int64(row, 1), (enum benefit_kind)kind,
                          (uint64_t)sqlite3_column_int64(row, 3));
    }
    sidecar_free(&file);
}

static void benefit_write_day(struct sidecar *file, const struct benefit_day *day) {
    for (int kind = 0; kind < BENEFIT_KINDS && sidecar_begin(file); kind++) {
        sqlite3_stmt *put = file->statements[BENEFIT_PUT];
        (void)sqlite3_bind_text(put, 1, day->topic, -1, SQLITE_STATIC);
        (void)sqlite3_bind_int64(put, 2, (int64_t)day->day);
        (void)sqlite3_bind_int(put, 3, kind);
        (void)sqlite3_bind_int64(put, 4, (int64_t)day->counts[kind]);
        (void)sidecar_step(file, put);
    }
}

static void benefit_save(struct benefit *benefit) {
    struct sidecar file;
    if (!benefit->is_dirty || benefit->directory == NULL) return;
    sidecar_init(&file, &benefit_layout, benefit->directory);
    if (sidecar_begin(&file)) (void)sidecar_step(&file, file.statements[BENEFIT_CLEAR]);
    for (size_t i = 0; i < benefit->count; i++) benefit_write_day(&file, &benefit->days[i]);
    benefit->is_dirty = !sidecar_commit(&file);
    sidecar_free(&file);
}

void benefit_save_if_due(struct benefit *benefit, uint64_t now_ms) {
    if (benefit->saved_ms == 0) benefit->saved_ms = now_ms;
    if (now_ms - benefit->saved_ms < BENEFIT_SAVE_MS) return;
    benefit->saved_ms = now_ms;
    benefit_save(benefit);
}

void benefit_close(struct benefit *benefit) {
    benefit_save(benefit);
    free(benefit->days);
}
