/* A report is its member in one byte, its tag, and its words in eight bytes each, big-endian. The belief is a
 * sequence of CBOR integers. Marks are not charged, so that nobody raises another member's account by marking a row. Both are the same in memory and in snapshots. */
#include "machine/row.h"

#include "base/check.h"
#include "base/rules.h"
#include "wire/field.h"
#include "wire/juries/round.h"

enum { ROW_KEY_BYTES = 1 + OBSERVATION_TAG_BYTES };
enum { ROW_BALLOTS_USUAL = 7, ROW_BELIEF_BYTES_USUAL = 56, ROW_BELIEF_BYTES_MAX = 9 * (HYPOTHESES_MAX + 48) };
/* The word of marks has the end in its lower bits. In a snapshot, the highest bit of the count of reports says is_marked. */
enum { ROW_BY_HAND_BIT = 60, ROW_REACH_BIT = 61 };
#define ROW_MARKED_FLAG (UINT32_C(1) << 31)
_Static_assert(REPORT_UNTIL_MAX_US >> ROW_BY_HAND_BIT == 0, "marks fit a word");

_Static_assert(MEMBERS_MAX <= 256 && TOPICS_MAX <= 256 && HYPOTHESES_MAX < 256, "they fit a byte");

/* Memory. */

static size_t row_report_bytes(uint32_t words) { return ROW_KEY_BYTES + 8 * (size_t)words; }

/* What each of its reports takes in memory. */
static size_t row_stride(const struct row *row) { return row_report_bytes(row->words + (uint32_t)row->is_marked); }

uint64_t row_charge(uint32_t words, size_t subject_bytes, uint32_t reports) {
    return ROW_CHARGE + 8 * (uint64_t)words + subject_bytes + reports * (uint64_t)row_report_bytes(words);
}

/* Within the data. The belief follows the last report. */
static size_t row_offset(const struct row *row, uint32_t report) {
    return row->subject_bytes + report * row_stride(row);
}

static size_t row_bytes(const struct row *row) {
    return offsetof(struct row, data) + row_offset(row, row->reports) + row->belief_bytes;
}

/* What it takes from the pool at that size. There is always room for a report and a short belief, so that a new row
 * need not move twice. A case that gets a second ballot gets room for those of a usual jury. */
static size_t row_room(const struct row *row, size_t bytes) {
    size_t least = offsetof(struct row, data) + row->subject_bytes + row_report_bytes(row->words + 1u);
    least += ROW_BELIEF_BYTES_USUAL;
    if (row->is_case && bytes > least) least += (ROW_BALLOTS_USUAL - 1) * row_report_bytes(row->words);
    return num_max_u64(bytes, least);
}

static struct row *row_copy(struct row_home home, const struct row *row, size_t copied_bytes, size_t bytes) {
    struct row *copy = pool_take_raw(home.pool, row_room(row, bytes));
    CHECK(copy != NULL);
    memcpy(copy, row, copied_bytes);
    return copy;
}

/* Replaces `removed` bytes of the data with others, or with a gap if their data is NULL. The caller then corrects the counts. */
static struct row *row_splice(struct row_home home, struct row *row, size_t at, size_t removed, struct slice added) {
    size_t before = row_bytes(row), after = before - removed + added.bytes, head = offsetof(struct row, data) + at;
    extents_loosen(home.extents, row);
    bool fits = pool_rounded(row_room(row, before)) == pool_rounded(row_room(row, after));
    struct row *to = fits ? row : row_copy(home, row, head, after);
    if (!fits) trie_put(home.trie, home.pool, &to->leaf);
    if (!fits && to->node != NULL) to->node->row = to;
    if (!fits && (to->flags & ROW_TOUCHED)) home.touched[to->leaf.head.tag].leaf = &to->leaf;
    if (to != row || removed != added.bytes)
        memmove(to->data + at + added.bytes, row->data + at + removed, before - head - removed);
    if (added.data != NULL) memcpy(to->data + at, added.data, added.bytes);
    if (to != row) pool_give(home.pool, row, row_room(row, before));
    extents_follow(home.extents, to);
    return to;
}

/* Replaces the reports from `first` up to `end`. */
static struct row *row_replace(struct row_home home, struct row *row, uint32_t first, uint32_t end,
                               struct slice reports) {
    size_t each = row_stride(row), removed = (end - first) * each;
    if (removed == 0 && reports.bytes == 0) return row;
    row = row_splice(home, row, row_offset(row, first), removed, reports);
    *home.charged -= row->reports * row_report_bytes(row->words);
    row->reports = row->reports - (end - first) + (uint32_t)(reports.bytes / each);
    *home.charged += row->reports * row_report_bytes(row->words);
    row->flags |= ROW_CHANGED;
    return row;
}

/* Gives each report a word for its marks. */
static struct row *row_mark(struct row_home home, struct row *row) {
    size_t plain = row_stride(row);
    row = row_splice(home, row, row_offset(row, row->reports), 0, slice_of(NULL, 8 * (size_t)row->reports));
    row->is_marked = true;
    for (uint32_t i = row->reports; i > 0; i--) {
        uint8_t *report = row->data + row_offset(row, i - 1);
        memmove(report, row->data + row->subject_bytes + (i - 1) * plain, plain);
        memset(report + plain, 0, 8);
    }
    return row;
}

struct row *row_create(struct row_home home, const struct question_id *id, uint32_t topic, uint32_t words,
                       struct slice subject) {
    struct hash key = topic_key_of_question(id);
    struct cover_key cover;
    const struct row head = {.leaf = trie_leaf_new(&key),
                             .subject_bytes = (uint16_t)subject.bytes,
                             .words = (uint8_t)words,
                             .topic = (uint8_t)topic,
                             .flags = ROW_CHANGED};
    struct row *row = row_copy(home, &head, offsetof(struct row, data), row_bytes(&head));
    memcpy(row->data, subject.data, subject.bytes);
    if (home.route != NULL)
        trie_put_along(home.trie, home.pool, home.route, &row->leaf);
    else
        trie_put(home.trie, home.pool, &row->leaf);
    if (home.covers != NULL && cover_key_of(subject, &cover) != COVER_NONE)
        row->node = cover_tree_add(&home.covers[topic], home.pool, &cover, NULL, row);
    extents_add(home.extents, row);
    *home.charged += row_charge(words, subject.bytes, 0);
    return row;
}

struct row *row_clone(struct row_home home, const struct row *row) {
    struct row *clone = row_copy(home, row, row_bytes(row), row_bytes(row));
    clone->node = NULL;
    trie_put(home.trie, home.pool, &clone->leaf);
    return clone;
}

void row_delete(struct row_home home, struct row *row) {
    CHECK(row->reports == 0);
    *home.charged -= row_charge(row->words, row->subject_bytes, 0);
    extents_remove(home.extents, row);
    if (row->node != NULL) cover_tree_remove(&home.covers[row->topic], home.pool, row->node);
    trie_remove(home.trie, home.pool, &row->leaf.key);
    pool_give(home.pool, row, row_room(row, row_bytes(row)));
}

struct question_id row_id(const struct row *row) {
    struct question_id id;
    memcpy(id.bytes, row->leaf.key.bytes, QUESTION_ID_BYTES);
    return id;
}

/* Reports. */

/* Word 0 is the time, and the ratios follow. */
static uint64_t row_word(const struct row *row, uint32_t report, size_t word) {
    uint64_t bytes;
    memcpy(&bytes, row->data + row_offset(row, report) + ROW_KEY_BYTES + 8 * word, sizeof bytes);
    return cbor_big_endian(bytes);
}

static struct report_marks row_marks(const struct row *row, uint32_t report) {
    uint64_t word = row->is_marked ? row_word(row, report, row->words) : 0;
    return (struct report_marks){(enum reach_of_name)(word >> ROW_REACH_BIT), (word >> ROW_BY_HAND_BIT & 1) != 0,
                                 word & REPORT_UNTIL_MAX_US};
}

static uint64_t row_word_of_marks(const struct report_marks *marks) {
    return (uint64_t)marks->reach << ROW_REACH_BIT | (uint64_t)marks->is_by_hand << ROW_BY_HAND_BIT | marks->until_us;
}

void row_report(const struct row *row, uint32_t i, struct machine_report *ret_report) {
    CHECK(i < row->reports);
    const uint8_t *key = row->data + row_offset(row, i);
    ret_report->member = key[0];
    memcpy(ret_report->tag, key + 1, OBSERVATION_TAG_BYTES);
    ret_report->marks = row_marks(row, i);
    ret_report->told_us = row_word(row, i, 0);
    for (uint32_t j = 1; j < row->words; j++) ret_report->ratios[j - 1] = (int64_t)row_word(row, i, j);
}

static int row_compare(const struct row *row, uint32_t report, uint32_t member, const uint8_t *tag) {
    const uint8_t *key = row->data + row_offset(row, report);
    if (key[0] != member) return key[0] < member ? -1 : 1;
    return memcmp(key + 1, tag, OBSERVATION_TAG_BYTES);
}

/* The first report that is not less. */
static uint32_t row_seek(const struct row *row, uint32_t member, const uint8_t *tag) {
    uint32_t low = 0, high = row->reports;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (row_compare(row, middle, member, tag) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

uint32_t row_first_of(const struct row *row, uint32_t member) {
    static const uint8_t least[OBSERVATION_TAG_BYTES];
    return row_seek(row, member, least);
}

static uint32_t row_count_of(const struct row *row, uint32_t member) {
    return row_first_of(row, member + 1) - row_first_of(row, member);
}

static uint64_t row_bill(const struct row *row, uint32_t reports) {
    return reports > 0 ? row_charge(row->words, row->subject_bytes, reports) : 0;
}

/* For a change in the number of the member's reports. */
static void row_rebill(struct row_home home, const struct row *row, uint32_t member, uint32_t before,
                       uint32_t after) {
    struct account *account = &home.accounts->of[member];
    accounts_rebill(account, row_bill(row, before), row_bill(row, after));
    account->subjects = account->subjects - (before > 0) + (after > 0);
}

/* For a report that has come, or is about to go. */
static void row_rebill_by_hand(struct row_home home, const struct row *row, uint32_t report, bool is_added) {
    if (!row_marks(row, report).is_by_hand) return;
    struct account *account = &home.accounts->of[row->data[row_offset(row, report)]];
    uint64_t bytes = row_bill(row, 1);
    account->by_hand = is_added ? account->by_hand + bytes : account->by_hand - bytes;
    if (!is_added) account->by_hand_freed += bytes;
}

static void row_rebill_all(struct row_home home, const struct row *row, bool is_added) {
    for (uint32_t i = 0; i < row->reports; i++) row_rebill_by_hand(home, row, i, is_added);
    for (uint32_t first = 0, end; first < row->reports; first = end) {
        uint32_t member = row->data[row_offset(row, first)];
        end = row_first_of(row, member + 1);
        row_rebill(home, row, member, is_added ? 0 : end - first, is_added ? end - first : 0);
    }
}

bool row_has_report(const struct row *row, uint32_t member, const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    uint32_t at = row_seek(row, member, tag);
    return at < row->reports && row_compare(row, at, member, tag) == 0;
}

bool row_has_report_by_hand(const struct row *row, uint32_t member, const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    return row->is_marked && row_has_report(row, member, tag) &&
           row_marks(row, row_seek(row, member, tag)).is_by_hand;
}

bool row_first_report(const struct row *row, uint32_t member, struct machine_report *ret_report) {
    if (row_count_of(row, member) == 0) return false;
    row_report(row, row_first_of(row, member), ret_report);
    return true;
}

/* The largest difference between two of the report's log-likelihoods. */
static uint64_t row_strength(const struct row *row, uint32_t report) {
    int64_t least = 0, most = 0;
    for (uint32_t j = 1; j < row->words; j++) {
        int64_t ratio = (int64_t)row_word(row, report, j);
        if (ratio < least) least = ratio;
        if (ratio > most) most = ratio;
    }
    return (uint64_t)most - (uint64_t)least;
}

static uint32_t row_reports_max(const struct row *row) {
    return row->is_case ? 1 : SUBJECT_VALUES_MAX / (row->words - 1u);
}

/* Among equally weak reports, the oldest goes. */
static struct row *row_make_room(struct row_home home, struct row *row, uint32_t member) {
    uint32_t first = row_first_of(row, member), end = row_first_of(row, member + 1), weakest = first;
    uint128 least = ~(uint128)0;
    if (end - first < row_reports_max(row)) return row;
    for (uint32_t i = first; i < end; i++) {
        uint128 worth = (uint128)row_strength(row, i) << 64 | row_word(row, i, 0);
        if (worth >= least) continue;
        least = worth;
        weakest = i;
    }
    row_rebill_by_hand(home, row, weakest, false);
    return row_replace(home, row, weakest, weakest + 1, slice_of(NULL, 0));
}

struct row *row_tell(struct row_home home, struct row *row, const struct machine_report *report) {
    uint8_t bytes[ROW_KEY_BYTES + 8 * (HYPOTHESES_MAX + 1)];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put_u8(&writer, (uint8_t)report->member);
    writer_put(&writer, report->tag, OBSERVATION_TAG_BYTES);
    writer_put_u64(&writer, report->told_us);
    for (uint32_t j = 1; j < row->words; j++) writer_put_u64(&writer, (uint64_t)report->ratios[j - 1]);
    if (!row->is_marked && !report_marks_are_plain(&report->marks)) row = row_mark(home, row);
    if (row->is_marked) writer_put_u64(&writer, row_word_of_marks(&report->marks));
    bool is_known = row_has_report(row, report->member, report->tag);
    if (!is_known) {
        uint32_t count = row_count_of(row, report->member);
        if (count < row_reports_max(row)) row_rebill(home, row, report->member, count, count + 1);
        row = row_make_room(home, row, report->member);
    }
    uint32_t at = row_seek(row, report->member, report->tag);
    if (is_known) row_rebill_by_hand(home, row, at, false);
    row = row_replace(home, row, at, at + is_known, writer_slice(&writer));
    row_rebill_by_hand(home, row, at, true);
    return row;
}

struct row *row_retract(struct row_home home, struct row *row, uint32_t member,
                        const uint8_t tag[OBSERVATION_TAG_BYTES]) {
    CHECK(row_has_report(row, member, tag));
    uint32_t at = row_seek(row, member, tag), count = row_count_of(row, member);
    row_rebill(home, row, member, count, count - 1);
    row_rebill_by_hand(home, row, at, false);
    return row_replace(home, row, at, at + 1, slice_of(NULL, 0));
}

static uint64_t row_end_us(const struct row *row, uint32_t report, uint64_t lifetime_us) {
    return machine_end_us(row_word(row, report, 0), row_marks(row, report).until_us, lifetime_us);
}

static bool row_has_expired(const struct row *row, uint32_t report, uint64_t now_us, uint64_t lifetime_us,
                            const struct member_set *absent) {
    return (now_us > 0 && row_end_us(row, report, lifetime_us) <= now_us) ||
           member_set_has(absent, row->data[row_offset(row, report)]);
}

struct row *row_expire(struct row_home home, struct row *row, uint64_t now_us, uint64_t lifetime_us,
                       const struct member_set *absent) {
    uint32_t kept = 0;
    while (kept < row->reports && !row_has_expired(row, kept, now_us, lifetime_us, absent)) kept++;
    if (kept == row->reports) return row;
    row_rebill_all(home, row, false);
    for (uint32_t i = kept + 1; i < row->reports; i++) {
        if (row_has_expired(row, i, now_us, lifetime_us, absent)) continue;
        memcpy(row->data + row_offset(row, kept++), row->data + row_offset(row, i), row_stride(row));
    }
    row = row_replace(home, row, kept, row->reports, slice_of(NULL, 0));
    row_rebill_all(home, row, true);
    return row;
}

struct row *row_clear(struct row_home home, struct row *row) {
    row_rebill_all(home, row, false);
    return row_replace(home, row, 0, row->reports, slice_of(NULL, 0));
}

uint64_t row_next_end_us(const struct row *row, uint64_t lifetime_us) {
    uint64_t end_us = UINT64_MAX;
    for (uint32_t i = 0; i < row->reports; i++) end_us = num_min_u64(end_us, row_end_us(row, i, lifetime_us));
    return end_us;
}

/* Ballots. Each takes the room of a report with two words: its member, number and time, and its odds above its vote plus one. */

enum { ROW_VOTE_BITS = 8 };

struct row_ballot row_ballot(const struct row *row, uint32_t i) {
    const uint8_t *key = row->data + row_offset(row, i);
    uint64_t number, said = row->is_tracked ? 0 : row_word(row, i, 1);
    memcpy(&number, key + 1, sizeof number);
    return (struct row_ballot){key[0],
                               (uint8_t)said - 1,
                               (uint32_t)(said >> ROW_VOTE_BITS),
                               cbor_big_endian(number),
                               row_word(row, i, 0),
                               row->words > ROW_GAP_WORD && !row->is_tracked ? row_word(row, i, ROW_GAP_WORD) : 0,
                               NULL};
}

const uint8_t *row_steps(const struct row *row, uint32_t i) {
    return row->data + row_offset(row, i) + ROW_KEY_BYTES + 8;
}

struct row *row_cast(struct row_home home, struct row *row, struct row_ballot ballot) {
    uint8_t bytes[ROW_KEY_BYTES + 24];
    struct writer writer = writer_of(bytes, sizeof bytes);
    uint32_t at = row_first_of(row, ballot.member);
    writer_put_u8(&writer, (uint8_t)ballot.member);
    writer_put_u64(&writer, ballot.number);
    writer_put_u64(&writer, ballot.cast_us);
    if (row->is_tracked) {
        writer_put(&writer, ballot.steps, 8 * (size_t)(row->words - 1));
    } else {
        writer_put_u64(&writer, (uint64_t)ballot.odds << ROW_VOTE_BITS | (uint8_t)(ballot.vote + 1));
        if (row->words > ROW_GAP_WORD) writer_put_u64(&writer, ballot.gap);
    }
    row_rebill(home, row, ballot.member, 0, 1);
    return row_replace(home, row, at, at, writer_slice(&writer));
}

/* The belief. */

enum { ROW_OPEN, ROW_DECIDED, ROW_DISPUTED };
enum { ROW_HEIGHT_FIELD = 3 };

static void row_pack_clock(struct writer *writer, const struct case_clock *clock) {
    const uint64_t numbers[] = {clock->stage, clock->quorum, clock->begun_us, clock->quorum_us, clock->due_us};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) cbor_put_uint(writer, numbers[i]);
    if (clock->boxed_as > 0) cbor_put_uint(writer, clock->boxed_as);
}

static enum status row_unpack_clock(struct reader *reader, struct case_clock *clock) {
    uint32_t stage;
    TRY(field_take_u32(reader, CASE_SEALED, &stage));
    TRY(field_take_u32(reader, MEMBERS_MAX, &clock->quorum));
    TRY(cbor_take_uint(reader, &clock->begun_us));
    TRY(cbor_take_uint(reader, &clock->quorum_us));
    TRY(cbor_take_uint(reader, &clock->due_us));
    clock->stage = (enum case_stage)stage;
    clock->boxed_as = 0;
    if (stage == CASE_SEALED && reader->bytes > 0) {
        TRY(field_take_u63(reader, &clock->boxed_as));
        if (clock->boxed_as == 0) return STATUS_NOT_CANONICAL;
    }
    return stage != CASE_NAMED ? STATUS_OK : STATUS_NOT_CANONICAL;
}

/* A sealed round has no reports to count. */
static void row_pack_round(struct writer *writer, const struct record_belief *belief, const struct row_extra *extra) {
    cbor_put_uint(writer, extra->closed_height);
    cbor_put_uint(writer, extra->until_us);
    cbor_put_uint(writer, belief->items);
    cbor_put_uint(writer, belief->is_closed);
    if (record_belief_is_case(belief)) {
        record_case_put(writer, belief);
        if (extra->clock.stage != CASE_NAMED) row_pack_clock(writer, &extra->clock);
    }
    if (belief->mode != MODE_NUMBER) return;
    cbor_put_int(writer, belief->tolerance);
    cbor_put_int(writer, belief->value);
}

static enum status row_unpack_round(struct reader *reader, struct record_belief *belief, struct row_extra *extra) {
    uint32_t is_closed;
    TRY(cbor_take_uint(reader, &extra->closed_height));
    TRY(cbor_take_uint(reader, &extra->until_us));
    TRY(cbor_take_uint(reader, &belief->items));
    TRY(field_take_u32(reader, 1, &is_closed));
    belief->is_closed = is_closed == 1;
    if (belief->is_disputed || (belief->status == QUESTION_DECIDED && !belief->is_closed)) return STATUS_BAD_VALUE;
    if (belief->is_closed && belief->status == QUESTION_OPEN) belief->status = QUESTION_UNDECIDED;
    if (record_belief_is_case(belief)) {
        TRY(record_case_take(reader, belief));
        if (reader->bytes > 0) TRY(row_unpack_clock(reader, &extra->clock));
    }
    if (belief->mode != MODE_NUMBER) return STATUS_OK;
    TRY(cbor_take_int(reader, &belief->tolerance));
    TRY(cbor_take_int(reader, &belief->value));
    belief->verdict = belief->status == QUESTION_DECIDED ? belief->value : 0;
    return STATUS_OK;
}

/* The first number of a placement has the places of both facets, and then these. */
enum { ROW_PLACE_BITS = 2, ROW_PLACE_MASK = 3 };
enum { ROW_SAYS_ITSELF = 16, ROW_SAYS_BELOW = 32, ROW_REACHES = 64, ROW_HAS_MORE = 128, ROW_PLACEMENT_MAX = 255 };

/* The terms that were derived for the group's size are kept, because the record shows them until the row is evaluated again. */
static void row_pack_placement(struct writer *writer, const struct record_belief *belief,
                               const struct row_extra *extra) {
    const struct placed_facet *itself = &extra->placement.facets[FACET_ITSELF],
                              *below = &extra->placement.facets[FACET_BELOW];
    bool has_more = below->support > 0 || below->witnesses > 0 || itself->holder != WITNESSES_NOBODY ||
                    below->holder != WITNESSES_NOBODY || extra->transit_us > 0;
    const uint64_t more[] = {below->support, below->witnesses, itself->holder, below->holder, extra->transit_us};
    cbor_put_uint(writer, itself->place | below->place << ROW_PLACE_BITS | (itself->is_said ? ROW_SAYS_ITSELF : 0u) |
                              (below->is_said ? ROW_SAYS_BELOW : 0u) | (extra->placement.reaches ? ROW_REACHES : 0u) |
                              (has_more ? ROW_HAS_MORE : 0u));
    cbor_put_uint(writer, itself->witnesses);
    cbor_put_uint(writer, belief->terms.min_support);
    cbor_put_int(writer, belief->terms.decide_at);
    for (size_t i = 0; has_more && i < sizeof more / sizeof *more; i++) cbor_put_uint(writer, more[i]);
    if (extra->transit_us > 0) cbor_put_uint(writer, extra->transit);
    charges_put(writer, &extra->charges);
}

static enum status row_unpack_placement(struct reader *reader, struct record_belief *belief,
                                        struct row_extra *extra) {
    struct placed_facet *itself = &extra->placement.facets[FACET_ITSELF],
                        *below = &extra->placement.facets[FACET_BELOW];
    uint32_t *const more[] = {&below->support, &below->witnesses, &itself->holder, &below->holder};
    uint32_t bits;
    TRY(field_take_u32(reader, ROW_PLACEMENT_MAX, &bits));
    *itself = (struct placed_facet){(enum list_place)(bits & ROW_PLACE_MASK), (bits & ROW_SAYS_ITSELF) != 0,
                                    extra->list_support, 0, WITNESSES_NOBODY};
    *below = (struct placed_facet){(enum list_place)(bits >> ROW_PLACE_BITS & ROW_PLACE_MASK),
                                   (bits & ROW_SAYS_BELOW) != 0, 0, 0, WITNESSES_NOBODY};
    extra->placement.reaches = (bits & ROW_REACHES) != 0;
    extra->placement.outcome = belief->status == QUESTION_DECIDED ? belief->top : 0;
    extra->is_placed = true;
    TRY(field_take_u32(reader, MEMBERS_MAX, &itself->witnesses));
    TRY(field_take_u32(reader, MEMBERS_MAX, &belief->terms.min_support));
    TRY(cbor_take_int(reader, &belief->terms.decide_at));
    if (belief->terms.decide_at < 1 || belief->terms.decide_at > PARAMETER_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    if (itself->place > LIST_DISPUTED || below->place > LIST_DISPUTED) return STATUS_BAD_VALUE;
    if (!(bits & ROW_HAS_MORE)) return STATUS_OK;
    for (size_t i = 0; i < sizeof more / sizeof *more; i++) TRY(field_take_u32(reader, MEMBERS_MAX, more[i]));
    uint32_t transit = 0;
    TRY(cbor_take_uint(reader, &extra->transit_us));
    if (extra->transit_us > 0) TRY(field_take_u32(reader, TRANSIT_FREE, &transit));
    extra->transit = (enum transit)transit;
    return STATUS_OK;
}

enum { ROW_IS_IN_TRANSIT = 16 };

static uint8_t row_inside_of(const struct row_extra *extra) {
    if (!extra->is_placed) return 0;
    return (uint8_t)(placement_inside(&extra->placement, false) |
                     placement_inside(&extra->placement, true) << ROW_PLACE_BITS |
                     (extra->transit_us > 0 ? ROW_IS_IN_TRANSIT : 0u));
}

enum list_place row_inside(const struct row *row, bool is_url_on_it) {
    return (enum list_place)(row->inside >> (is_url_on_it ? ROW_PLACE_BITS : 0) & ROW_PLACE_MASK);
}

bool row_is_in_transit(const struct row *row) { return (row->inside & ROW_IS_IN_TRANSIT) != 0; }

static struct slice row_pack(const struct record_belief *belief, const struct row_extra *extra,
                             uint8_t bytes[ROW_BELIEF_BYTES_MAX]) {
    struct writer writer = writer_of(bytes, ROW_BELIEF_BYTES_MAX);
    uint64_t undecided = belief->is_disputed ? ROW_DISPUTED : ROW_OPEN;
    const uint64_t numbers[] = {extra->number,
                                extra->verdict_leaf,
                                extra->kept_until_us,
                                belief->height,
                                belief->verdict_height,
                                belief->verdict_time_us,
                                extra->list_support,
                                belief->support,
                                belief->contributors,
                                belief->flip_margin,
                                belief->live.members,
                                belief->safe.members,
                                belief->margin_exact,
                                belief->status == QUESTION_DECIDED ? ROW_DECIDED : undecided,
                                belief->top};
    const int64_t ends[] = {belief->live.low, belief->live.high, belief->safe.low, belief->safe.high};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) cbor_put_uint(&writer, numbers[i]);
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) cbor_put_int(&writer, ends[i]);
    for (uint32_t j = 0; j < record_log_odds_count(belief); j++) cbor_put_int(&writer, belief->log_odds[j]);
    field_put_threshold(&writer, belief->threshold);
    if (belief->mode != MODE_POOL) row_pack_round(&writer, belief, extra);
    if (extra->is_placed) row_pack_placement(&writer, belief, extra);
    CHECK(writer_status(&writer) == STATUS_OK);
    return writer_slice(&writer);
}

/* Accepts only numbers that a record can have. */
static enum status row_unpack(struct slice bytes, struct record_belief *belief, struct row_extra *extra) {
    struct reader reader = reader_of(bytes);
    uint64_t *const numbers[] = {&extra->number,  &extra->verdict_leaf,    &extra->kept_until_us,
                                 &belief->height, &belief->verdict_height, &belief->verdict_time_us};
    uint32_t *const counts[] = {&extra->list_support, &belief->support,      &belief->contributors,
                                &belief->flip_margin, &belief->live.members, &belief->safe.members};
    int64_t *const ends[] = {&belief->live.low, &belief->live.high, &belief->safe.low, &belief->safe.high};
    uint32_t is_exact, state;
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) TRY(cbor_take_uint(&reader, numbers[i]));
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) TRY(field_take_u32(&reader, MEMBERS_MAX, counts[i]));
    TRY(field_take_u32(&reader, 1, &is_exact));
    TRY(field_take_u32(&reader, ROW_DISPUTED, &state));
    TRY(field_take_u32(&reader, belief->hypotheses_count - (belief->hypotheses_count > 0), &belief->top));
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) TRY(cbor_take_int(&reader, ends[i]));
    for (uint32_t j = 0; j < record_log_odds_count(belief); j++) {
        TRY(cbor_take_int(&reader, &belief->log_odds[j]));
        if (j == belief->top ? belief->log_odds[j] != 0 : belief->log_odds[j] > 0) return STATUS_BAD_VALUE;
    }
    TRY(field_take_threshold(&reader, &belief->threshold));
    belief->margin_exact = is_exact == 1;
    belief->status = state == ROW_DECIDED ? QUESTION_DECIDED : QUESTION_OPEN;
    belief->is_disputed = state == ROW_DISPUTED;
    if (belief->mode != MODE_POOL) TRY(row_unpack_round(&reader, belief, extra));
    if (belief->mode == MODE_POOL && reader.bytes > 0) TRY(row_unpack_placement(&reader, belief, extra));
    if (extra->is_placed && reader.bytes > 0) TRY(charges_take(&reader, &extra->charges));
    if (belief->live.low > belief->live.high || belief->safe.low > belief->safe.high) return STATUS_BAD_VALUE;
    return belief->verdict_height <= belief->height ? reader_end(&reader) : STATUS_BAD_VALUE;
}

static struct slice row_packed(const struct row *row) {
    return slice_of(row->data + row_offset(row, row->reports), row->belief_bytes);
}

static struct row *row_set_packed(struct row_home home, struct row *row, struct slice packed) {
    row = row_splice(home, row, row_offset(row, row->reports), row->belief_bytes, packed);
    row->belief_bytes = (uint16_t)packed.bytes;
    return row;
}

/* The title of a series' round is its name and its time. */
void row_point_texts(const struct row *row, struct record_belief *belief) {
    belief->title = belief->about.subject = row_subject(row);
    if (belief->observed_us > 0) belief->about.subject.bytes -= ROUND_TIME_BYTES;
}

void row_belief(const struct row *row, const struct record_topic *topic, struct record_belief *ret_belief,
                struct row_extra *ret_extra) {
    const struct topic_terms *terms = &topic->terms;
    *ret_extra = (struct row_extra){.number = 0};
    *ret_belief = (struct record_belief){
        .hypotheses_count = terms->hypotheses_count, .mode = terms->mode, .opening = OPENING_NONE, .has_terms = true};
    ret_belief->question = row_id(row);
    if (topic_is_series(terms)) {
        ret_belief->about = terms->series.measure;
        MUST(round_subject_read(&terms->series, row_subject(row), &ret_belief->about.subject,
                                &ret_belief->observed_us));
    }
    row_point_texts(row, ret_belief);
    ret_belief->about.lifetime_us = terms->lifetime_us;
    ret_belief->items = row->is_case ? 0 : row->reports;
    ret_belief->terms = terms->terms;
    ret_belief->topic = topic->name;
    for (uint32_t j = 0; j < terms->hypotheses_count; j++) ret_belief->hypotheses[j] = terms->hypotheses[j];
    if (row->belief_bytes > 0) MUST(row_unpack(row_packed(row), ret_belief, ret_extra));
    if (topic_is_jury(terms)) ret_belief->terms.accuracy = jury_record_of(terms, ret_belief->top);
}

bool row_ratios(const struct row *row, struct writer *writer) {
    for (uint32_t i = 0; i < row->reports && writer_status(writer) == STATUS_OK; i++) {
        const uint8_t *report = row->data + row_offset(row, i);
        writer_put_u8(writer, report[0]);
        writer_put(writer, report + ROW_KEY_BYTES + 8, 8 * (size_t)(row->words - 1));
        writer_put_u8(writer, (uint8_t)row_marks(row, i).reach);
    }
    return writer_status(writer) == STATUS_OK;
}

struct row_extra row_glance(const struct row *row) {
    struct reader reader = reader_of(row_packed(row));
    struct row_extra extra = {.number = 0};
    if (row->belief_bytes == 0) return extra;
    MUST(cbor_take_uint(&reader, &extra.number));
    MUST(cbor_take_uint(&reader, &extra.verdict_leaf));
    MUST(cbor_take_uint(&reader, &extra.kept_until_us));
    return extra;
}

uint64_t row_height(const struct row *row) {
    struct reader reader = reader_of(row_packed(row));
    uint64_t height = 0;
    for (int i = 0; i <= ROW_HEIGHT_FIELD && row->belief_bytes > 0; i++) MUST(cbor_take_uint(&reader, &height));
    return height;
}

bool row_belief_differs(const struct row *row, const struct record_belief *belief, const struct row_extra *extra) {
    uint8_t bytes[ROW_BELIEF_BYTES_MAX];
    return !slice_equal(row_pack(belief, extra, bytes), row_packed(row));
}

struct row *row_set_belief(struct row_home home, struct row *row, struct record_belief *belief,
                           const struct row_extra *extra) {
    uint8_t bytes[ROW_BELIEF_BYTES_MAX];
    row = row_set_packed(home, row, row_pack(belief, extra, bytes));
    row->inside = row_inside_of(extra);
    row_point_texts(row, belief);
    return row;
}

/* Snapshots. */

size_t row_saved_bytes(const struct row *row) { return 4 + 2 + row->reports * row_stride(row) + row->belief_bytes; }

void row_save(const struct row *row, struct outlet *outlet) {
    outlet_put_u32(outlet, row->reports | (row->is_marked ? ROW_MARKED_FLAG : 0));
    outlet_put_u16(outlet, row->belief_bytes);
    outlet_put(outlet, row->data + row->subject_bytes, row->reports * row_stride(row) + row->belief_bytes);
}

static enum status row_check_reports(const struct row *row, bool has_ratios, const struct roster *roster,
                                     uint64_t now_us) {
    uint32_t most = row_reports_max(row);
    for (uint32_t i = 0; i < row->reports; i++) {
        const uint8_t *key = row->data + row_offset(row, i);
        if (i > 0 && row_compare(row, i - 1, key[0], key + 1) >= 0) return STATUS_NOT_CANONICAL;
        if (i >= most && row->data[row_offset(row, i - most)] == key[0]) return STATUS_OVER_TOTAL_LIMIT;
        if (key[0] >= roster->members || row_word(row, i, 0) > now_us) return STATUS_BAD_VALUE;
        if (row_marks(row, i).reach >= REACHES) return STATUS_BAD_VALUE;
        if (has_ratios && row_strength(row, i) > (uint64_t)ITEM_LIMIT_QUANTA) return STATUS_BAD_VALUE;
    }
    return STATUS_OK;
}

enum status row_load(struct row_home home, struct row **row, const struct topic_terms *terms,
                     const struct roster *roster, uint64_t now_us, uint64_t room_bytes, struct reader *reader) {
    struct record_belief belief = {.hypotheses_count = terms->hypotheses_count,
                                   .mode = terms->mode,
                                   .has_terms = true,
                                   .terms.one_in = terms->terms.one_in};
    struct row_extra extra = {.is_placed = false};
    struct slice reports, packed;
    uint32_t count;
    uint16_t belief_bytes;
    TRY(reader_u32(reader, &count));
    (*row)->is_marked = (count & ROW_MARKED_FLAG) != 0;
    count &= ~ROW_MARKED_FLAG;
    if (count > roster->members * row_reports_max(*row)) return STATUS_BAD_VALUE;
    TRY(reader_u16(reader, &belief_bytes));
    TRY(reader_take(reader, count * row_stride(*row), &reports));
    TRY(reader_take(reader, belief_bytes, &packed));
    TRY(row_unpack(packed, &belief, &extra));
    bool may_be_placed = topic_is_list(terms) && roster->rules >= RULES_WITNESSES;
    if ((((*row)->is_marked || extra.is_placed) && !may_be_placed) || extra.transit_us > num_max_u64(now_us, 1))
        return STATUS_BAD_VALUE;
    if (roster->rules < RULES_BUDGETS && !charges_equal(&extra.charges, &(struct charges){.is_hole = false}))
        return STATUS_BAD_VALUE;
    if (roster->rules < RULES_DOCKETS && extra.clock.stage != CASE_NAMED) return STATUS_BAD_VALUE;
    if (roster->rules < RULES_LATE_BALLOTS && extra.clock.boxed_as > 0) return STATUS_BAD_VALUE;
    if (count * row_report_bytes((*row)->words) > room_bytes) return STATUS_STATE_FULL;
    *row = row_set_packed(home, row_replace(home, *row, 0, 0, reports), packed);
    (*row)->flags = 0;
    (*row)->stage = extra.clock.stage & CASE_SEALED;
    (*row)->inside = row_inside_of(&extra);
    TRY(row_check_reports(*row, topic_is_list(terms), roster, now_us));
    row_rebill_all(home, *row, true);
    return STATUS_OK;
}
