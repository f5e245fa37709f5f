#include "jury/certified.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "home/trust.h"
#include "text/scan.h"
#include "verifier/late_ballots.h"
#include "verifier/verify.h"
#include "wire/juries/round.h"

_Static_assert((int)ROLL_NO_BALLOT == (int)LINEUP_MISSING && (int)BALLOT_ABSTAINS == (int)LINEUP_ABSTAINS,
               "a vote for no class is an answer as it is");

struct certified_work {
    struct genesis genesis;
    struct trust trust;
    bool is_trust_file;
    uint64_t counted_height;
    /* Of the file in hand. */
    struct verify_result result;
    void *ballots;
    int8_t classes[HYPOTHESES_MAX];
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

bool certified_is_named(const struct input *input) {
    static const char start[] = "credimus/certificate/";
    return input->bytes >= strlen(start) && memcmp(input->text, start, strlen(start)) == 0;
}

static enum status certified_verify(struct certified_work *work, struct slice file, enum verify_wanted wanted,
                                    struct blame *ret_blame) {
    const struct verify_policy policy = {.pinned = work->is_trust_file ? &work->trust.newest : NULL,
                                         .wanted = wanted};
    const struct history history = history_of(file);
    enum verify_step step;
    char *fork = trust_fork(&work->trust, &history);
    if (fork != NULL) {
        free(fork);
        return blame_line(ret_blame, 0, STATUS_FORKED,
                          "keys of this group have signed two histories, and this is not the one you trust");
    }
    enum status status =
        verify_certificate(file, &work->genesis, &policy, work->scratch, sizeof work->scratch, &work->result, &step);
    if (status == STATUS_OK) return status;
    if (step == VERIFY_CLAIM)
        return blame_line(ret_blame, 0, status,
                          "this is not a jury's table; save one with `credimus certificate --topic NAME --ballots`");
    if (verify_is_foreign(file, &work->genesis, work->scratch, sizeof work->scratch))
        return blame_line(ret_blame, 0, status, "this certificate belongs to another group; check --genesis");
    return blame_line(ret_blame, 0, status, "%s%s", verify_step_fault(step),
                      step == VERIFY_PINNED ? "; give --genesis the trust file of its time" : "");
}

static enum status certified_take_jury(struct certified_work *work, struct minutes *minutes,
                                       struct blame *ret_blame) {
    const struct record_belief *last = &work->result.belief;
    for (uint32_t h = 0; h < last->hypotheses_count; h++)
        TRY(minutes_place_class(minutes, last->hypotheses[h], 0, &work->classes[h], ret_blame));
    json_t *jury = json_pack("[s%b]", (const char *)last->topic.data, last->topic.bytes, last->terms.is_by_class);
    for (uint32_t h = 0; h < last->hypotheses_count; h++)
        MUST(json_array_append_new(jury, json_integer(work->classes[h])));
    const bool is_same = minutes->jury == NULL || json_equal(jury, minutes->jury);
    json_decref(minutes->jury);
    minutes->jury = jury;
    minutes->is_by_class = last->terms.is_by_class;
    return is_same ? STATUS_OK
                   : blame_line(ret_blame, 0, STATUS_CONFLICT, "this table is of another jury than the one before");
}

static void certified_take_state(struct certified_work *work, struct minutes *minutes) {
    const struct verify_result *result = &work->result;
    const struct verified_table *table = &result->table;
    const uint64_t sealed = table->until.number + table->sealed_later;
    struct review_rest *rest = &minutes->review.rest;
    struct roll_seal seal;
    for (uint32_t m = 0; m < result->roster.members; m++)
        if (member_set_has(&result->guilty, m))
            MUST(json_object_set_new(minutes->guilty, result->roster.names[m], json_true()));
    if (table->jury.marking > minutes->marking) minutes->marking = table->jury.marking;
    minutes->is_countable |=
        result->roster.rules >= RULES_DOCKETS || roll_seal_of(&result->belief, &seal) == STATUS_OK;
    if (table->is_counted && table->pending == 0 && (rest->sealed == 0 || sealed < rest->sealed))
        *rest = (struct review_rest){sealed, sealed + table->lapsed};
    if (!table->is_counted || result->checkpoint.height < work->counted_height) return;
    work->counted_height = result->checkpoint.height;
    minutes->missing = num_min_u64(table->pending + table->lapsed, INT64_MAX);
    minutes_add_count(minutes, sealed, sealed + minutes->missing);
}

static enum status certified_take_juror(const struct certified_work *work, const struct roll_juror *juror,
                                        const struct review_case *one, struct minutes *minutes,
                                        struct blame *ret_blame) {
    const int32_t vote = juror->ballot.vote;
    char name[MEMBER_NAME_BYTES_MAX + 1] = "";
    if (juror->name.bytes > 0)
        memcpy(name, juror->name.data, juror->name.bytes);
    else
        (void)snprintf(name, sizeof name, "place %u", juror->ballot.member);
    if (juror->is_guilty) MUST(json_object_set_new(minutes->guilty, name, json_true()));
    return minutes_add_ballot(minutes, one, slice_of_text(name),
                              (struct conformal_ballot){vote >= 0 ? work->classes[vote] : vote, juror->ballot.odds},
                              0, ret_blame);
}

/* Takes the first row off the table. */
static enum status certified_take_row(const struct certified_work *work, struct verified_table *table,
                                      struct minutes *minutes, struct blame *ret_blame) {
    struct docket_row row;
    struct roll_call call;
    struct slice text;
    MUST(certificate_next_case(&table->rows, &text, &row));
    MUST(roll_next(&table->calls, &call));
    struct review_case one = {.number = table->after.number + 1,
                              .time_s = row.time_s,
                              .one_in = row.one_in,
                              .heads = row.heads,
                              .outcome = (int8_t)(row.is_decided ? work->classes[row.outcome] : -1),
                              .has_ballots = call.count > 0,
                              .has_jurors = call.count > 0};
    memcpy(&one.check_before, table->after.hash.bytes, sizeof one.check_before);
    docket_advance(&table->after, text);
    memcpy(&one.check, table->after.hash.bytes, sizeof one.check);
    TRY(minutes_add_case(minutes, row.subject, 0, &one, ret_blame));
    for (uint32_t i = 0; i < call.count; i++)
        TRY(certified_take_juror(work, &call.jurors[i], &one, minutes, ret_blame));
    return STATUS_OK;
}

static enum status certified_read(void *context, char *text, size_t bytes, struct minutes *minutes,
                                  struct blame *ret_blame) {
    struct certified_work *work = context;
    TRY(certified_verify(work, slice_of(text, bytes), WANTED_TABLE, ret_blame));
    TRY(certified_take_jury(work, minutes, ret_blame));
    certified_take_state(work, minutes);
    free(work->ballots);
    work->ballots = malloc(late_ballots_bytes(&work->result.table));
    CHECK(work->ballots != NULL);
    late_ballots_join(&work->result.table, work->ballots);
    minutes->unsettled += work->result.table.unsettled;
    for (struct verified_table rest = work->result.table; rest.rows.bytes > 0;)
        TRY(certified_take_row(work, &rest, minutes, ret_blame));
    return STATUS_OK;
}

static enum status certified_trust(struct importer *importer, const char *genesis, const char *name,
                                   struct certified_work *work) {
    struct config_detail detail;
    if (genesis == NULL)
        return importer_fail(importer, STATUS_USAGE, "%s is a certificate; to verify it, give --genesis FILE", name);
    return trust_file_load(genesis, &work->genesis, &work->trust, &work->is_trust_file, &detail) == STATUS_OK
               ? STATUS_OK
               : importer_fail(importer, STATUS_USAGE, "%s", detail.text);
}

enum status certified_load(struct importer *importer, const struct minutes_files *files, const char *genesis,
                           struct minutes *minutes) {
    struct certified_work *work = calloc(1, sizeof *work);
    CHECK(work != NULL);
    minutes->guilty = json_object();
    enum status status = certified_trust(importer, genesis, files->first->name, work);
    if (status == STATUS_OK) status = minutes_load(importer, files, certified_read, work, minutes);
    trust_free(&work->trust);
    free(work->ballots);
    free(work);
    return status;
}

/* A group's spot check. */

bool certified_is_check(const struct input *input) {
    struct slice text = slice_of(input->text, input->bytes);
    return scan_prefix(&text, "credimus/certificate/6") && !scan_begins(text, SCAN_DIGITS);
}

static enum status certified_repeat(struct certified_work *work, struct slice file, struct certified_check *check,
                                    struct blame *ret_blame) {
    TRY(certified_verify(work, file, WANTED_CHECK, ret_blame));
    const struct slice boxes = work->result.check.boxes;
    if (boxes.bytes == 0)
        return blame_line(ret_blame, 0, STATUS_MISSING,
                          "there are no ballots here; save the spot check with `credimus certificate --ballots`");
    MUST(group_check_read(work->result.check.record, &check->record));
    check->history = work->result.table.jury.checks;
    check->marking = work->result.table.jury.marking;
    check->table = malloc(group_table_repeat_bytes(&check->record, boxes));
    CHECK(check->table != NULL);
    if (group_table_repeat(&check->record, boxes, check->table) == STATUS_OK) return STATUS_OK;
    return blame_line(ret_blame, 0, STATUS_CONFLICT,
                      "the group has signed it, but its ballots and answers give another table");
}

enum status certified_load_check(struct importer *importer, const struct input *input, const char *genesis,
                                 struct certified_check **ret_check) {
    struct certified_work *work = calloc(1, sizeof *work);
    struct certified_check *check = calloc(1, sizeof *check);
    struct blame blame;
    enum status status = STATUS_OK;
    CHECK(work != NULL && check != NULL);
    if (genesis == NULL && importer->client != NULL)
        work->genesis = client_config(importer->client)->genesis;
    else
        status = certified_trust(importer, genesis, input->name, work);
    if (status == STATUS_OK) {
        status = certified_repeat(work, slice_of(input->text, input->bytes), check, &blame);
        if (status != STATUS_OK) (void)input_refuse(importer, input->name, status, &blame, "");
    }
    trust_free(&work->trust);
    free(work);
    if (status == STATUS_OK)
        *ret_check = check;
    else
        certified_check_free(check);
    return status;
}

void certified_check_free(struct certified_check *check) {
    if (check != NULL) free(check->table);
    free(check);
}
