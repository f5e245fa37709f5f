/* Fuzz target: a docket's row, position or entry that is accepted is written again byte for byte, and a table that holds has
 * one row for each case of its range, of which the last is its verdict. So is a track record, which allows no verdict beyond its bound.
 * So are a period's subject, and an answer's row and record. No signature guards them here. */
#include "fuzz_wire.h"
#include "verifier/answers.h"
#include "verifier/table.h"
#include "verifier/tracked.h"

static void fuzz_docket_row(struct slice line) {
    struct docket_row row;
    if (docket_row_read(line, &row) != STATUS_OK) return;
    struct writer writer = writer_for(line.bytes);
    docket_row_put(&writer, &row);
    require_same(&writer, line);
    require(line.bytes <= DOCKET_ROW_BYTES_MAX);
}

static void fuzz_docket_position(struct slice text) {
    char again[DOCKET_POSITION_BYTES];
    struct docket_position position = {0};
    if (docket_position_number(text, &position.number) != STATUS_OK) return;
    size_t digits = strcspn(docket_position_text(&position, again), "-");
    require(digits <= text.bytes && docket_position_is(&position, slice_of(text.data, digits)));
}

static void fuzz_docket_call(struct slice lines) {
    struct roll_cursor cursor = {.rest = lines};
    struct roll_call call;
    struct docket_entry entry = {.ballots_count = 0};
    if (roll_next(&cursor, &call) != STATUS_OK) return;
    for (uint32_t i = 0; i < call.count; i++)
        if (call.jurors[i].ballot.vote != ROLL_NO_BALLOT)
            entry.ballots[entry.ballots_count++] = call.jurors[i].ballot;
    struct writer writer = writer_for(cursor.ballots.bytes);
    roll_put_ballots(&writer, &entry);
    require_same(&writer, cursor.ballots);
    require(cursor.ballots.bytes <= ROLL_BALLOTS_BYTES_MAX && cursor.jurors.bytes <= ROLL_JURORS_BYTES_MAX);
}

static void fuzz_docket_record(struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct verified_track track;
    if (track_record_take(&reader, MEMBERS_MIN, &track.terms, &track.record) != STATUS_OK) return;
    struct writer writer = writer_for(bytes.bytes);
    track_record_put(&writer, &track.terms, &track.record);
    require(writer.bytes <= TRACK_RECORD_BYTES_MAX);
    require_same(&writer, slice_of(bytes.data, bytes.bytes - reader.bytes));
}

static void fuzz_docket_track(const struct record_belief *question) {
    uint8_t text[TRACK_WORDS_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct verified_track track;
    if (!record_belief_is_tracked(question) || !question->is_closed || verify_track(question, &track) != STATUS_OK)
        return;
    const struct track_words words = verify_track_words(question, &track);
    track_words_put(&writer, &words, "");
    require(writer_status(&writer) == STATUS_OK);
    const struct measured_accuracy accuracy = verify_track_accuracy(&track, question->top);
    require(accuracy.right <= accuracy.verdicts && accuracy.verdicts <= ACCURACY_VERDICTS_MAX);
    for (uint32_t h = 0; h < question->hypotheses_count && question->status == QUESTION_DECIDED; h++)
        require(h == question->top ||
                track.record.of[h].wrong <= track.record.of[h].answered / question->terms.one_in);
}

static bool fuzz_docket_verdict(struct slice leaf, struct record_belief *ret_verdict) {
    uint8_t again[DOCKET_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(again, sizeof again);
    struct docket_entry entry;
    enum record_kind kind;
    if (record_belief_read(leaf, &kind, ret_verdict) != STATUS_OK ||
        docket_entry_of(ret_verdict, &entry) != STATUS_OK)
        return false;
    docket_entry_put(&writer, &entry);
    require(writer_status(&writer) == STATUS_OK && writer.bytes <= ret_verdict->later.bytes.bytes);
    require(memcmp(again, ret_verdict->later.bytes.data, writer.bytes) == 0);
    const struct docket_position after = docket_position_after(&entry, ret_verdict);
    require(after.number > entry.before.number);
    fuzz_docket_track(ret_verdict);
    return true;
}

static void fuzz_docket_table(struct slice file) {
    static uint8_t scratch[CERTIFICATE_BYTES_MAX];
    static struct certificate certificate;
    struct record_belief last;
    struct verified_table table;
    if (certificate_read(file, scratch, sizeof scratch, &certificate) != STATUS_OK ||
        !fuzz_docket_verdict(certificate.belief, &last) || verify_table(&certificate, &last, &table) != STATUS_OK)
        return;
    struct record_state state;
    struct slice jurors;
    struct roll_call call;
    if (record_state_read(certificate.state, &state) == STATUS_OK &&
        verify_table_count(&certificate, &last, &state.topics, &table) != STATUS_OK)
        require(!table.is_counted);
    if (verify_jurors(&certificate, &last, &jurors) == STATUS_OK) require(jurors.bytes <= ROLL_JURORS_BYTES_MAX);
    uint64_t number = table.after.number;
    for (struct slice rest = table.rows, text; rest.bytes > 0; number++) {
        struct docket_row row;
        require(certificate_next_case(&rest, &text, &row) == STATUS_OK && row.one_in >= table.one_in);
        require(row.is_tracked == record_belief_is_tracked(&last));
        require(roll_next(&table.calls, &call) == STATUS_OK);
        require(rest.bytes > 0 || (slice_equal(row.subject, last.about.subject) && row.odds == last.odds));
    }
    require(number == table.until.number && table.calls.rest.bytes == 0);
}

static void fuzz_docket_period(struct slice subject) {
    const struct period period = {.length_s = 60, .offset_s = 30};
    struct slice asset;
    uint64_t start_us;
    if (period_subject_read(period, subject, &asset, &start_us) != STATUS_OK) return;
    struct writer writer = writer_for(subject.bytes);
    period_subject_put(&writer, asset, start_us);
    require_same(&writer, subject);
}

static void fuzz_docket_answer(struct slice bytes) {
    struct answer_row row;
    struct answer_record record;
    const bool is_row = answer_row_read(bytes, HYPOTHESES_MIN + 1, &row) == STATUS_OK;
    if (!is_row && answer_record_read(bytes, &record) != STATUS_OK) return;
    struct writer writer = writer_for(bytes.bytes);
    if (is_row)
        answer_row_put(&writer, &row);
    else
        answer_record_put(&writer, &record);
    require_same(&writer, bytes);
}

/* The rows of a list that holds lead from its start to its end. */
static void fuzz_docket_answers(struct slice file) {
    static uint8_t scratch[CERTIFICATE_BYTES_MAX];
    static struct certificate certificate;
    const struct checkpoint checkpoint = {.size = 1};
    struct record_topic topic;
    struct track_present present;
    struct verified_answers answers;
    struct verified_answer answer;
    if (certificate_read(file, scratch, sizeof scratch, &certificate) != STATUS_OK ||
        record_topic_read(certificate.tries.topic, &topic) != STATUS_OK ||
        track_present_of(&topic, &present) != STATUS_OK || certificate.claim != CLAIM_ANSWERS ||
        verify_answers(&certificate, &checkpoint, &topic, present.answers, &answers) != STATUS_OK)
        return;
    while (verified_answer_next(&answers, &answer)) require(answer.row.answer != TRACK_NONE);
    require(answers.rows.bytes == 0 && answers.after.number == answers.until.number &&
            hash_equal(&answers.after.hash, &answers.until.hash));
}

static void fuzz_docket_present(struct slice leaf) {
    struct record_topic topic;
    struct track_present present;
    if (record_topic_read(leaf, &topic) == STATUS_OK && track_present_of(&topic, &present) == STATUS_OK)
        require(present.record.hypotheses_count == topic.terms.hypotheses_count &&
                track_record_valid(&present.record) == STATUS_OK);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    const struct slice input = slice_of(data, bytes);
    struct record_belief verdict;
    fuzz_docket_row(input);
    fuzz_docket_call(input);
    fuzz_docket_record(input);
    fuzz_docket_position(input);
    (void)fuzz_docket_verdict(input, &verdict);
    fuzz_docket_table(input);
    fuzz_docket_period(input);
    fuzz_docket_answer(input);
    fuzz_docket_answers(input);
    fuzz_docket_present(input);
    return 0;
}
