#include "arrays/group_table.h"

#include "base/arena.h"
#include "base/check.h"
#include "base/heap.h"
#include "base/num.h"
#include "conformal/lottery.h"
#include "verifier/finding.h"

/* Memory. */

struct group_work {
    struct group_table table;
    struct credimus_guesses members[MEMBERS_MAX];
    const char *classes[HYPOTHESES_MAX];
    uint32_t
        columns[MEMBERS_MAX]; /* by place: its index among the members, or MEMBERS_MAX if its ballots don't count */
    bool has_voted[MEMBERS_MAX];
    int8_t *answers; /* these two by member, and then by row */
    double *gaps;
    struct slice *texts; /* by row: its subject in its box */
    uint64_t *sealed_s;  /* likewise */
    bool *has_odds;      /* likewise, as in a finding_case */
    char *subjects;
    uint64_t *offsets;
    uint16_t *named;
    uint32_t *ties;
    struct lottery_lot *lots;
    struct opinion_known *sample;
    int8_t tested[CHECK_SAMPLE_MAX];
    void *rule;
};

/* Without `memory`, it only counts. */
static void *group_table_take(uint8_t *memory, size_t *used, size_t bytes) {
    void *taken = memory != NULL ? memory + *used : NULL;
    *used += arena_rounded(bytes);
    return taken;
}

static size_t group_table_lay_out(const struct group_check *check, size_t boxes_bytes, uint8_t *memory,
                                  struct group_work *work) {
    const size_t rows = group_check_cases(check), cells = rows * check->members_count;
    size_t used = arena_rounded(sizeof *work);
    work->table.numbers = group_table_take(memory, &used, rows * sizeof(uint64_t));
    work->table.immediate = group_table_take(memory, &used, rows);
    work->table.ballots = group_table_take(memory, &used, rows * sizeof(uint16_t));
    work->table.drawn = group_table_take(memory, &used, check->size * sizeof(uint32_t));
    work->table.fates = group_table_take(memory, &used, rows);
    work->table.verdicts.answers = group_table_take(memory, &used, rows);
    work->table.verdicts.odds = group_table_take(memory, &used, rows * sizeof(uint32_t));
    work->answers = group_table_take(memory, &used, cells);
    work->gaps = group_table_take(memory, &used, cells * sizeof(double));
    work->texts = group_table_take(memory, &used, rows * sizeof(struct slice));
    work->sealed_s = group_table_take(memory, &used, rows * sizeof(uint64_t));
    work->has_odds = group_table_take(memory, &used, rows * sizeof(bool));
    work->subjects = group_table_take(memory, &used, num_max_u64(boxes_bytes, rows * sizeof(uint64_t)));
    work->offsets = group_table_take(memory, &used, (rows + 1) * sizeof(uint64_t));
    work->named = group_table_take(memory, &used, rows * sizeof(uint16_t));
    work->ties = group_table_take(memory, &used, rows * sizeof(uint32_t));
    work->lots = group_table_take(memory, &used, check->size * sizeof(struct lottery_lot));
    work->sample = group_table_take(memory, &used, check->size * sizeof(struct opinion_known));
    work->rule = group_table_take(memory, &used, spot_bytes(check->members_count, check->size));
    return used;
}

size_t group_table_bytes(const struct group_check *check, size_t boxes_bytes) {
    struct group_work work;
    return group_table_lay_out(check, boxes_bytes, NULL, &work);
}

static void group_table_begin(const struct group_check *check, size_t boxes_bytes, struct group_work *work) {
    const uint32_t rows = group_check_cases(check);
    struct group_table *table = &work->table;
    *work = (struct group_work){
        .table = {.check = check, .summary = {.oldest_s = UINT64_MAX, .immediate.one_in = ONE_IN_MAX}}};
    (void)group_table_lay_out(check, boxes_bytes, (uint8_t *)work, work);
    memset(work->answers, (uint8_t)CREDIMUS_UNREADABLE, (size_t)rows * check->members_count);
    for (uint32_t c = 0; c < check->classes_count; c++) work->classes[c] = check->classes[c];
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) work->columns[m] = MEMBERS_MAX;
    for (uint32_t i = 0; i < check->members_count; i++) {
        work->members[i] =
            (struct credimus_guesses){work->answers + (size_t)i * rows, work->gaps + (size_t)i * rows, rows};
        if (!check->members[i].is_guilty) work->columns[check->members[i].place] = i;
    }
    table->votes = (struct credimus_votes){work->members, work->classes,        work->subjects,      work->offsets,
                                           rows,          check->members_count, check->classes_count};
    table->spot = (struct spot_check){.votes = &table->votes,
                                      .ballots = work->named,
                                      .ties = work->ties,
                                      .sample = work->sample,
                                      .tested = work->tested,
                                      .size = check->size,
                                      .cases = rows,
                                      .witnesses = quorum_minority(check->members_count) + 1,
                                      .terms = {.one_in = check->one_in, .is_by_class = check->is_by_class}};
}

/* The votes. */

/* Only the order of a member's gaps counts, so its odds can stand in for them. A case had its quorum, so it is never left out. */
static void group_table_take_case(struct group_work *work, size_t row, const struct boxed_case *one) {
    struct group_table *table = &work->table;
    struct check_summary *summary = &table->summary;
    uint32_t with_odds = 0;
    table->numbers[row] = one->number;
    table->immediate[row] = (int8_t)one->outcome;
    table->ballots[row] = (uint16_t)one->ballots_count;
    work->named[row] = (uint16_t)num_max_u64(one->ballots_count, table->spot.witnesses);
    work->texts[row] = one->subject;
    work->sealed_s[row] = one->time_s;
    summary->oldest_s = num_min_u64(summary->oldest_s, one->time_s);
    summary->newest_s = num_max_u64(summary->newest_s, one->time_s);
    summary->immediate.one_in = (uint32_t)num_min_u64(summary->immediate.one_in, one->one_in);
    for (const struct boxed_ballot *ballot = one->ballots; ballot < one->ballots + one->ballots_count; ballot++) {
        const uint32_t i = work->columns[ballot->cast.member];
        if (i == MEMBERS_MAX || table->check->members[i].since_height > one->height) continue;
        work->answers[i * table->votes.rows + row] = (int8_t)ballot->cast.vote;
        work->gaps[i * table->votes.rows + row] =
            (double)(ballot->gap > 0 ? ballot->gap : (uint64_t)ballot->cast.odds * BALLOT_GAP_ONE);
        work->has_voted[i] |= ballot->cast.vote >= 0;
        with_odds += ballot->cast.odds > 1;
    }
    work->has_odds[row] = 2 * with_odds > table->check->members_count;
}

static enum status group_table_take_boxes(struct group_work *work, struct reader boxes) {
    const struct group_check *check = work->table.check;
    struct ballot_box box;
    for (uint32_t end = group_check_cases(check); end > 0; end -= box.count) {
        TRY(ballot_box_take(&boxes, &box));
        if (box.count > end) return STATUS_BAD_PROOF;
        struct reader cases = reader_of(box.cases);
        for (uint32_t row = end - box.count; row < end; row++) {
            struct boxed_case one;
            TRY(boxed_case_take(&cases, check->classes_count, &one));
            group_table_take_case(work, row, &one);
        }
        TRY(reader_end(&cases));
    }
    return reader_end(&boxes);
}

/* The draw. */

static void group_table_name_rows(struct group_work *work, bool is_by_number) {
    struct writer writer = writer_of(work->subjects, (size_t)((char *)work->offsets - work->subjects));
    work->offsets[0] = 0;
    for (size_t row = 0; row < work->table.votes.rows; row++) {
        if (is_by_number)
            writer_put_u64(&writer, work->table.numbers[row]);
        else
            writer_put(&writer, work->texts[row].data, work->texts[row].bytes);
        work->offsets[row + 1] = writer.bytes;
    }
}

static bool group_table_row_precedes(const void *a, const void *b) {
    return *(const uint32_t *)a < *(const uint32_t *)b;
}

/* Lots go by the cases' numbers, since subjects can recur. */
enum status group_table_draw(const struct group_check *check, struct slice boxes, struct group_table *table) {
    struct group_work *work = (struct group_work *)table;
    const struct hash seed = group_check_seed(check);
    group_table_begin(check, boxes.bytes, work);
    TRY(group_table_take_boxes(work, reader_of(boxes)));
    group_table_name_rows(work, true);
    lottery_draw(&table->votes, work->named, table->spot.witnesses, slice_of(&seed, HASH_BYTES), check->size,
                 work->lots, work->ties);
    group_table_name_rows(work, false);
    for (uint32_t i = 0; i < check->size; i++) table->drawn[i] = work->lots[i].row;
    heap_sort(table->drawn, check->size, sizeof *table->drawn, group_table_row_precedes);
    return STATUS_OK;
}

/* The result. */

struct check_row group_table_row(const struct group_table *table, uint32_t row) {
    return (struct check_row){.subject = lottery_subject(&table->votes, row),
                              .number = table->numbers[row],
                              .is_checked = table->fates[row] == CREDIMUS_SPOT_CHECKED,
                              .outcome = table->verdicts.answers[row],
                              .odds = table->verdicts.odds[row],
                              .ballots = table->ballots[row]};
}

static void group_table_hash_rows(const struct group_table *table, struct hash *ret_digest) {
    struct sha256 sha;
    sha256_begin(&sha);
    for (uint32_t at = 0; at < table->votes.rows; at++) {
        uint8_t line[CHECK_ROW_BYTES_MAX];
        struct writer writer = writer_of(line, sizeof line);
        const struct check_row row = group_table_row(table, at);
        check_row_put(&writer, &row);
        sha256_add(&sha, line, writer.bytes);
    }
    sha256_end(&sha, ret_digest);
}

static struct check_immediate group_table_judge(const struct group_table *table, uint64_t since_s, bool is_strict) {
    const struct group_work *work = (const struct group_work *)table;
    struct finding_case cases[CHECK_SAMPLE_MAX];
    struct finding_sample sample = {cases, 0, table->summary.immediate.one_in};
    for (uint32_t i = 0; i < table->check->size; i++) {
        const uint32_t row = table->drawn[i];
        if (work->sealed_s[row] >= since_s)
            cases[sample.count++] =
                (struct finding_case){table->immediate[row], table->check->answers[i], work->has_odds[row]};
    }
    return finding_judge(table->check, sample, is_strict);
}

struct check_immediate group_table_finding_since(const struct group_table *table, uint64_t since_s) {
    return group_table_judge(table, since_s, true);
}

/* A weight is a whole number of 2^-32, below 2^39, so its way through a double loses nothing. */
static void group_table_sum_up(struct group_work *work) {
    struct group_table *table = &work->table;
    struct check_summary *summary = &table->summary;
    group_table_hash_rows(table, &summary->digest);
    summary->decided = table->report.rows[CREDIMUS_SPOT_DECIDED];
    summary->wrong_at_most = table->report.wrong_at_most;
    summary->immediate = group_table_judge(table, 0, table->check->is_strict);
    for (uint32_t i = 0; i < table->check->members_count; i++) {
        const struct credimus_spot_member *member = &table->report.members[i];
        const int64_t weight = work->has_voted[i] ? (int64_t)(member->weight * OPINION_ONE) : 0;
        summary->scores[i] =
            (struct check_score){(uint32_t)(weight * CHECK_ONE / OPINION_ONE), member->votes, member->right};
    }
}

void group_table_decide(struct group_table *table) {
    struct group_work *work = (struct group_work *)table;
    const struct group_check *check = table->check;
    int8_t *truths = table->verdicts.answers; /* by row, until the rule overwrites them */
    CHECK(check->has_answers);
    for (uint32_t i = 0; i < check->size; i++) truths[table->drawn[i]] = check->answers[i];
    for (uint32_t i = 0; i < check->size; i++)
        work->sample[i] = (struct opinion_known){.row = work->lots[i].row, .truth = truths[work->lots[i].row]};
    const bool is_final = check->stage == CHECK_FINAL;
    table->spot.ret_withheld = check->withholds && !is_final ? &table->withheld : NULL;
    spot_decide(&table->spot, work->rule, table->fates, &table->verdicts, &table->report);
    if (is_final && check->summary.decided < table->report.rows[CREDIMUS_SPOT_DECIDED]) {
        table->spot.ret_withheld = &table->withheld;
        spot_decide(&table->spot, work->rule, table->fates, &table->verdicts, &table->report);
    }
    group_table_sum_up(work);
}

/* A record that is read does not say whether its finding was strict, so either rule may give "unclear". */
bool group_table_agrees(struct group_table *table) {
    const struct group_check *check = table->check;
    uint8_t bytes[2][CHECK_VALUE_BYTES_MAX];
    struct writer certified = writer_of(bytes[0], sizeof bytes[0]), found = writer_of(bytes[1], sizeof bytes[1]);
    if (check->summary.immediate.finding == FINDING_UNCLEAR)
        table->summary.immediate = group_table_finding_since(table, 0);
    check_summary_put(&certified, check, &check->summary);
    check_summary_put(&found, check, &table->summary);
    return slice_equal(writer_slice(&certified), writer_slice(&found));
}

/* From a certificate. */

size_t group_table_repeat_bytes(const struct group_check *check, struct slice lines) {
    return group_table_bytes(check, lines.bytes) + lines.bytes;
}

enum status group_table_repeat(const struct group_check *check, struct slice lines, struct group_table *table) {
    struct writer boxes = writer_of((uint8_t *)table + group_table_bytes(check, lines.bytes), lines.bytes);
    for (struct slice box; lines.bytes > 0;) TRY(certificate_next_piece(&lines, "box", &boxes, &box));
    TRY(group_table_draw(check, writer_slice(&boxes), table));
    group_table_decide(table);
    return group_table_agrees(table) ? STATUS_OK : STATUS_CONFLICT;
}
