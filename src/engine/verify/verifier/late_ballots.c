#include "verifier/late_ballots.h"

#include "base/check.h"
#include "wire/juries/ballot_box.h"
#include "wire/line.h"

/* A ballot's text is at most so many times as long as its base64. */
enum { LATE_TEXT_FACTOR = 2 };

/* The proof. */

/* The mark after the first box of `rest`. */
static enum status late_prove_newest(struct slice proof, struct slice rest, struct writer scratch,
                                     const struct checkpoint *checkpoint, struct box_mark *mark) {
    struct hash hashes[MERKLE_PROOF_MAX];
    struct ballot_box box;
    struct slice bytes;
    uint32_t count;
    TRY(line_take_decimal(&proof, "box-index", &mark->leaf));
    TRY(certificate_take_proof(&proof, "box-proof", hashes, &count));
    if (proof.bytes > 0) return STATUS_BAD_FORMAT;
    TRY(certificate_next_piece(&rest, "later", &scratch, &bytes));
    merkle_leaf(bytes, &mark->at.hash);
    TRY(merkle_inclusion_check(&mark->at.hash, mark->leaf, checkpoint->size, hashes, count, &checkpoint->root));
    struct reader reader = reader_of(bytes);
    TRY(ballot_box_take(&reader, &box));
    mark->at.number = box.before.number + box.count;
    return STATUS_OK;
}

enum status verify_late_ballots(const struct certificate *certificate, const struct checkpoint *checkpoint,
                                const struct record_belief *last, struct verified_table *table) {
    struct slice rest = certificate->later, bytes;
    struct writer scratch = certificate->spare;
    struct box_mark mark;
    uint64_t count;
    if (!table->has_ballots || !table->is_counted) return STATUS_OK;
    TRY(line_take(&rest, &bytes));
    if (rest.bytes == 0) return STATUS_OK;
    TRY(certificate_next_piece(&rest, "later", &scratch, &bytes));
    if (!line_next_is(bytes, "boxes")) return STATUS_OK;
    TRY(line_take_decimal(&bytes, "boxes", &count));
    TRY(late_prove_newest(bytes, rest, scratch, checkpoint, &mark));
    const struct slice all = rest;
    for (struct ballot_box box; count > 0; count--) {
        scratch = certificate->spare;
        TRY(certificate_next_piece(&rest, "later", &scratch, &bytes));
        TRY(ballot_box_step_back(&mark, bytes, &box));
        if (box.link.jury != table->jury.caseload.since_height ||
            !slice_equal(slice_of_text(box.link.topic), last->topic))
            return STATUS_CONFLICT;
        TRY(ballot_boxes_index(bytes, last->hypotheses_count, 0, 0, NULL));
    }
    table->boxes = slice_of(all.data, all.bytes - rest.bytes);
    return STATUS_OK;
}

/* Joining. */

static size_t late_rows(const struct verified_table *table) {
    return (size_t)(table->until.number - table->after.number - table->calls.uncalled);
}

/* A table without boxes keeps its text. */
size_t late_ballots_bytes(const struct verified_table *table) {
    if (table->boxes.bytes == 0) return 1;
    return late_rows(table) * sizeof(struct reader) + (1 + LATE_TEXT_FACTOR) * table->boxes.bytes +
           table->calls.rest.bytes;
}

/* Only a case with its quorum is sealed early, and every quorum is over two thirds. */
static bool late_may_follow(const struct roll_call *call) {
    uint32_t cast = 0, awaited = 0;
    for (const struct roll_juror *juror = call->jurors; juror < call->jurors + call->count; juror++) {
        cast += juror->ballot.vote != ROLL_NO_BALLOT;
        awaited += juror->ballot.vote == ROLL_NO_BALLOT && !juror->is_guilty;
    }
    return awaited > 0 && 3 * cast > 2 * call->count;
}

static void late_put_call(struct writer *text, struct slice jurors, const struct roll_call *call,
                          struct reader boxed) {
    struct docket_entry entry;
    struct boxed_case one;
    entry.ballots_count = 0;
    for (const struct roll_juror *juror = call->jurors; juror < call->jurors + call->count; juror++)
        if (juror->ballot.vote != ROLL_NO_BALLOT) entry.ballots[entry.ballots_count++] = juror->ballot;
    if (boxed_case_take(&boxed, HYPOTHESES_MAX, &one) == STATUS_OK) boxed_case_complete(&one, &entry);
    writer_put(text, jurors.data, jurors.bytes);
    roll_put_ballots(text, &entry);
    writer_put_u8(text, '\n');
}

void late_ballots_join(struct verified_table *table, void *memory) {
    const bool has_boxes = table->boxes.bytes > 0, may_be_early = table->jury.is_early || !table->is_counted;
    const size_t rows = late_rows(table), indexed = has_boxes ? rows : 0;
    struct reader *cases = memory;
    struct writer text = writer_of(cases + indexed, late_ballots_bytes(table) - indexed * sizeof *cases);
    struct roll_cursor cursor = {.rest = table->calls.rest};
    if (!has_boxes && !may_be_early) return;
    for (struct slice box; table->boxes.bytes > 0;) MUST(certificate_next_piece(&table->boxes, "later", &text, &box));
    MUST(ballot_boxes_index(writer_slice(&text), HYPOTHESES_MAX, table->until.number - rows, indexed, cases));
    text = writer_of(text.data + text.bytes, text.capacity - text.bytes);
    for (size_t row = 0; row < rows; row++) {
        const uint8_t *start = cursor.rest.data;
        struct roll_call call;
        MUST(roll_next(&cursor, &call));
        table->unsettled += may_be_early && (!has_boxes || cases[row].bytes == 0) && late_may_follow(&call);
        if (has_boxes)
            late_put_call(&text, slice_of(start, (size_t)(cursor.ballots.data - start)), &call, cases[row]);
    }
    CHECK(writer_status(&text) == STATUS_OK);
    if (has_boxes) table->calls.rest = writer_slice(&text);
}
