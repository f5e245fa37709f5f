#include "labels_cli/spot/table/spot_table.h"

#include <stdlib.h>

#include "arrays/draw.h"
#include "base/check.h"

uint32_t *spot_list_rows(const struct spot_table *table,
                         bool (*is_wanted)(const struct spot_table *table, size_t row), uint32_t *ret_count) {
    uint32_t *rows = malloc(table->votes->all.rows * sizeof *rows), count = 0;
    CHECK(rows != NULL);
    for (uint32_t row = 0; row < table->votes->all.rows; row++)
        if (is_wanted(table, row)) rows[count++] = row;
    *ret_count = count;
    return rows;
}

static void spot_make_table(struct spot_table *table) {
    const size_t rows = table->votes->all.rows;
    table->fates = malloc(rows);
    table->reviews = malloc(rows);
    table->verdicts = (struct credimus_ballots){malloc(rows), calloc(rows, sizeof(uint32_t))};
    CHECK(table->fates != NULL && table->reviews != NULL && table->verdicts.answers != NULL &&
          table->verdicts.odds != NULL);
    memset(table->reviews, (uint8_t)CREDIMUS_NO_ANSWER, rows);
}

static void spot_copy_signed(struct spot_table *table) {
    struct certified_check *certified = table->group->certified;
    struct group_table *found = certified->table;
    spot_make_table(table);
    memcpy(table->fates, found->fates, table->votes->all.rows);
    memcpy(table->verdicts.answers, found->verdicts.answers, table->votes->all.rows);
    memcpy(table->verdicts.odds, found->verdicts.odds, table->votes->all.rows * sizeof *table->verdicts.odds);
    table->report = found->report;
    for (uint32_t m = 0; m < table->votes->all.members_count; m++)
        table->report.members[m].weight = (double)certified->record.summary.scores[m].weight / CHECK_ONE;
    found->spot.ret_members = table->report.members;
    table->check = &found->spot;
}

/* It may be tried again. */
static enum status spot_decide_in_group(struct spot_table *table) {
    uint32_t count;
    if (table->group->certified == NULL) TRY(spot_member_answer(table->group));
    TRY(spot_group_decide(table->group));
    if (table->fates == NULL) spot_copy_signed(table);
    if (!spot_has_page(table->session) && table->session->paths.of[SPOT_FILE_TO_REVIEW] == NULL) return STATUS_OK;
    uint32_t *rows = spot_list_rows(table, spot_is_undecided, &count);
    const enum status status = spot_load_exhibits(table->group->sample, rows, count);
    free(rows);
    return status == STATUS_OK ? status
                               : importer_fail(&table->session->run.importer, status,
                                               "the spot check is final, but its undecided cases can't be shown: %s",
                                               table->session->run.importer.error.text);
}

enum status spot_decide_table(struct spot_table *table) {
    if (table->votes->numbers != NULL) return spot_decide_in_group(table);
    TRY(spot_check_answers(table->answers));
    spot_make_table(table);
    MUST(credimus_spot_decide(table->sample->draw, table->answers->checked.truths, &table->sample->terms,
                              table->fates, &table->verdicts, &table->report, NULL));
    table->check = draw_last_check(table->sample->draw);
    return STATUS_OK;
}

int8_t *spot_guess_rows(const struct spot_table *table, bool is_by_class) {
    const struct spot_check *check = table->check;
    struct crowd_ballot room[MEMBERS_MAX];
    struct opinion_pool pool;
    int8_t *guesses = malloc(table->votes->all.rows);
    CHECK(guesses != NULL);
    memcpy(guesses, table->verdicts.answers, table->votes->all.rows);
    if (table->votes->numbers != NULL) return guesses;
    void *memory = malloc(opinion_bytes(check->votes->members_count, check->size / 2));
    CHECK(memory != NULL);
    opinion_learn(check->votes, check->crowd, check->sample, check->size / 2, memory, &pool);
    if (is_by_class) opinion_balance(&pool, check->sample, check->size / 2);
    for (uint32_t row = 0; row < check->votes->rows; row++)
        if (table->fates[row] != CREDIMUS_SPOT_LEFT_OUT)
            guesses[row] = (int8_t)opinion_guess(&pool, crowd_row(check->votes, check->crowd, row, room),
                                                 check->witnesses, check->ties[row])
                               .answer;
    free(memory);
    return guesses;
}
