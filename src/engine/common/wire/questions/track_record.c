#include "wire/questions/track_record.h"

#include "base/check.h"
#include "base/num.h"
#include "wire/field.h"

enum { TRACK_COUNTS_FIELDS_13 = 7, TRACK_COUNTS_FIELDS = 11, TRACK_RECORD_FIELDS_13 = 5, TRACK_RECORD_FIELDS = 7 };
/* So that all counts of a record can be added. */
#define TRACK_COUNT_MAX (UINT64_C(1) << 53)

/* Records. */

static bool track_counts_valid(const struct track_counts *of, bool has_stakes) {
    const uint64_t all = of->answered | of->wrong | of->right | of->mistaken | of->overdue | of->forfeited |
                         of->awaited | of->excused | of->confirmed | of->staked;
    if (all >= TRACK_COUNT_MAX || of->wrong + of->right > of->answered) return false;
    if (of->awaited > of->staked) return false;
    return of->credit >= -(int64_t)of->staked &&
           of->credit <= (has_stakes ? (int64_t)TRACK_COUNT_MAX - 1 : TRACK_CREDIT_MAX);
}

enum status track_record_valid(const struct track_record *record) {
    uint64_t wrong = 0, mistaken = 0, unanswered = 0;
    if (record->since_height == 0 || record->listed >= TRACK_COUNT_MAX) return STATUS_BAD_VALUE;
    for (const struct track_counts *of = record->of; of < record->of + record->hypotheses_count; of++) {
        if (!track_counts_valid(of, record->has_stakes)) return STATUS_BAD_VALUE;
        wrong += of->wrong;
        mistaken += of->mistaken;
        unanswered += of->overdue + of->awaited;
    }
    const bool adds_up = record->has_stakes ? unanswered == record->waiting
                                            : unanswered <= record->waiting && record->waiting <= TRACK_WAITING_MAX;
    return wrong == mistaken && adds_up ? STATUS_OK : STATUS_BAD_VALUE;
}

static void track_counts_put(struct writer *writer, const struct track_counts *of, bool has_stakes) {
    const uint64_t first[] = {of->answered, of->wrong, of->right, of->mistaken, of->overdue, of->forfeited},
                   last[] = {of->awaited, of->excused, of->confirmed, of->staked};
    cbor_put_array(writer, has_stakes ? TRACK_COUNTS_FIELDS : TRACK_COUNTS_FIELDS_13);
    for (size_t i = 0; i < sizeof first / sizeof *first; i++) cbor_put_uint(writer, first[i]);
    cbor_put_int(writer, of->credit);
    for (size_t i = 0; has_stakes && i < sizeof last / sizeof *last; i++) cbor_put_uint(writer, last[i]);
}

void track_record_put(struct writer *writer, const struct track_terms *terms, const struct track_record *record) {
    struct track_terms carried = *terms;
    carried.stations = (struct name_list){0};
    cbor_put_array(writer, record->has_stakes ? TRACK_RECORD_FIELDS : TRACK_RECORD_FIELDS_13);
    track_terms_put(writer, &carried);
    cbor_put_uint(writer, record->since_height);
    cbor_put_uint(writer, record->since_us);
    cbor_put_uint(writer, record->waiting);
    cbor_put_array(writer, record->hypotheses_count);
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        track_counts_put(writer, &record->of[h], record->has_stakes);
    if (!record->has_stakes) return;
    name_list_put(writer, &record->trusted);
    cbor_put_uint(writer, record->listed);
}

static enum status track_counts_take(struct reader *reader, bool has_stakes, struct track_counts *of) {
    uint64_t *const first[] = {&of->answered, &of->wrong, &of->right, &of->mistaken, &of->overdue, &of->forfeited},
                    *const last[] = {&of->awaited, &of->excused, &of->confirmed, &of->staked};
    TRY(cbor_take_array_exactly(reader, has_stakes ? TRACK_COUNTS_FIELDS : TRACK_COUNTS_FIELDS_13));
    for (size_t i = 0; i < sizeof first / sizeof *first; i++) TRY(cbor_take_uint(reader, first[i]));
    TRY(cbor_take_int(reader, &of->credit));
    for (size_t i = 0; has_stakes && i < sizeof last / sizeof *last; i++) TRY(cbor_take_uint(reader, last[i]));
    return STATUS_OK;
}

/* Checkers who can answer alone now are among those who ever could. */
static enum status track_record_take_trust(struct reader *reader, uint32_t heads, const struct track_terms *terms,
                                           struct track_record *record) {
    const struct name_list alone =
        heads > 0 && track_trusts_checkers(terms, heads) ? terms->checkers : (struct name_list){0};
    struct slice name;
    record->trusted = alone;
    if (!record->has_stakes) return track_terms_are_plain(terms) ? STATUS_OK : STATUS_BAD_VALUE;
    TRY(name_list_take(reader, TRACK_CHECKERS_BYTES_MAX, &record->trusted));
    for (struct name_list rest = alone; name_list_next(&rest, &name);)
        if (!name_list_has(&record->trusted, name)) return STATUS_BAD_VALUE;
    return cbor_take_uint(reader, &record->listed);
}

enum status track_record_take(struct reader *reader, uint32_t heads, struct track_terms *ret_terms,
                              struct track_record *ret_record) {
    uint64_t fields;
    TRY(cbor_take_array(reader, &fields));
    if (fields != TRACK_RECORD_FIELDS && fields != TRACK_RECORD_FIELDS_13) return STATUS_BAD_VALUE;
    *ret_record = (struct track_record){.has_stakes = fields == TRACK_RECORD_FIELDS};
    TRY(track_terms_take(reader, ret_terms));
    if (ret_terms->stations.count > 0) return STATUS_NOT_CANONICAL;
    TRY(cbor_take_uint(reader, &ret_record->since_height));
    TRY(cbor_take_uint(reader, &ret_record->since_us));
    TRY(cbor_take_uint(reader, &ret_record->waiting));
    TRY(field_take_count(reader, TRACK_HYPOTHESES_MAX, &ret_record->hypotheses_count));
    for (uint32_t h = 0; h < ret_record->hypotheses_count; h++)
        TRY(track_counts_take(reader, ret_record->has_stakes, &ret_record->of[h]));
    TRY(track_record_take_trust(reader, heads, ret_terms, ret_record));
    return track_record_valid(ret_record);
}

/* The test. */

struct track_errors track_record_errors(const struct track_record *record, uint32_t truth) {
    uint64_t unconfirmed = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        if (h != truth) unconfirmed += record->of[h].overdue + record->of[h].forfeited;
    return (struct track_errors){record->of[truth].wrong + unconfirmed, record->of[truth].answered + unconfirmed};
}

bool track_errors_are_within(struct track_errors errors, uint32_t one_in) {
    return (uint128)errors.wrong * one_in <= errors.questions;
}

/* With this verdict among the unconfirmed ones:
 *
 *     confirmed >= STAKE * (mistaken + overdue + forfeited + excused + awaited + 1)    which carries the first promise
 *     credit >= max(CREDIT_NEEDED, STAKE * (staked + 1))                               which soon stops sensors that fail
 *
 * If they would hold without the calls that wait, answers are all that is lacking. */
enum track_reason track_judge_credit(const struct track_record *record, uint32_t call) {
    const struct track_counts *of = &record->of[call];
    if (of->credit < track_credit_needed(record)) return REASON_LOW_CREDIT;
    if (!record->has_stakes) return REASON_NONE;
    const uint64_t unconfirmed = of->mistaken + track_unchecked(of) + 1;
    if (of->confirmed < TRACK_STAKE * (unconfirmed - of->awaited)) return REASON_LOW_CREDIT;
    const bool is_covered =
        of->confirmed >= TRACK_STAKE * unconfirmed && (uint64_t)of->credit >= TRACK_STAKE * (of->staked + 1);
    return is_covered ? REASON_NONE : REASON_TOO_MANY_WAITING;
}

/* For each rival, with `lost` the overdue and forfeited verdicts for all others:
 *
 *     (wrong + lost) * one_in <= answered + lost    which carries the second promise
 *     answered >= one_in                            or the first fault would be called sound from beginning to end */
enum track_reason track_record_judge(const struct track_record *record, uint32_t one_in, uint32_t waiting_max,
                                     uint32_t call) {
    bool has_unseen_rival = false;
    CHECK(call < record->hypotheses_count);
    for (uint32_t rival = 0; rival < record->hypotheses_count; rival++) {
        if (rival == call) continue;
        if (!track_errors_are_within(track_record_errors(record, rival), one_in)) return REASON_OVER_BOUND;
        has_unseen_rival |= record->of[rival].answered < one_in;
    }
    if (waiting_max > 0 && record->waiting >= waiting_max) return REASON_TOO_MANY_WAITING;
    const enum track_reason reason = track_judge_credit(record, call);
    return record->has_stakes && has_unseen_rival && reason != REASON_LOW_CREDIT ? REASON_UNSEEN_RIVAL : reason;
}

const char *track_reason_name(enum track_reason reason) {
    static const char *const names[TRACK_REASONS] = {
        "-", "no_quorum", "weak_evidence", "over_bound", "too_many_waiting", "low_credit", "unseen_rival"};
    CHECK(reason < TRACK_REASONS);
    return names[reason];
}

const char *track_reason_text(enum track_reason reason) {
    static const char *const texts[TRACK_REASONS] = {
        [REASON_NO_QUORUM] = "too few members reported before the deadline",
        [REASON_WEAK_EVIDENCE] = "the evidence did not single out one hypothesis",
        [REASON_OVER_BOUND] = "the record had more wrong or overdue verdicts than its bound allows",
        [REASON_TOO_MANY_WAITING] = "too many verdicts were waiting for their answers",
        [REASON_LOW_CREDIT] = "too few answers had confirmed such calls",
        [REASON_UNSEEN_RIVAL] = "another hypothesis had too seldom been the answer",
    };
    CHECK(reason > REASON_NONE && reason < TRACK_REASONS);
    return texts[reason];
}
