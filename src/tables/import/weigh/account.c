/* Accounts (import/weigh/account.h). */
#include "import/weigh/account.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>

#include "base/check.h"
#include "text/array.h"
#include "text/stream.h"

static const char *const account_fates[ROW_FATES] = {"for",      "against", "neither", "withdrawn",
                                                     "withheld", "merged",  "skipped"};

/* By how the first hypothesis fares against the likeliest other. */
static enum row_fate account_weigh(const struct reports *reports, const struct model *model, struct report report) {
    int64_t quanta[HYPOTHESES_MAX];
    uint32_t count = 0;
    report.before = 0;
    report.is_exception = false;
    if (report.is_withdrawn || report.kind == REPORT_REVOKED) return ROW_WITHDRAWN;
    if (model_weigh(model, reports, &report, quanta, &count) != STATUS_OK) return ROW_NEITHER;
    int64_t other = count > 1 ? quanta[1] : 0;
    for (uint32_t h = 2; h < count; h++) other = quanta[h] > other ? quanta[h] : other;
    return quanta[0] > other ? ROW_FOR : quanta[0] < other ? ROW_AGAINST : ROW_NEITHER;
}

static void account_add_omitted(struct import_account *account, const struct omissions *omitted,
                                const uint32_t *kept_back) {
    for (unsigned i = 0; i < OMISSIONS; i++) account->fates[ROW_SKIPPED] += omitted->counts[i];
    for (unsigned i = 0; i < MARKINGS; i++) account->fates[ROW_WITHHELD] += kept_back[i];
}

/* A table counts its rows as it reads them. Other files have as many as there are fates. */
void account_of_reports(const struct reports *reports, const struct model *model,
                        struct import_account *ret_account) {
    struct import_account account = {.noun = reports->table.rows > 0 ? "rows"
                                             : reports->is_list      ? "entries"
                                                                     : "objects",
                                     .hypothesis = model->hypotheses[0],
                                     .rows = reports->table.rows,
                                     .notes = reports->table};
    uint64_t *fates = account.fates;
    remarks_view(&reports->remarks, &account.remarks);
    if (reports->is_list && reports->count > 0)
        fates[account_weigh(reports, model, reports_at(reports, 0))] = reports->count - reports->spared;
    for (uint32_t i = 0; i < reports->count && !reports->is_list; i++)
        if (reports->list[i].omission == OMISSION_NONE && report_is_counted(&reports->list[i]))
            fates[account_weigh(reports, model, reports->list[i])]++;
    account_add_omitted(&account, &reports->omitted, reports->kept_back);
    fates[ROW_WITHDRAWN] += reports->is_list ? reports->exceptions + reports->cancelled : 0;
    fates[ROW_MERGED] = (uint64_t)reports->merged + reports->superseded;
    fates[ROW_SKIPPED] += (uint64_t)reports->bad + reports->narrower + reports->ignored + reports->expired +
                          reports->outdated + reports->invalid;
    for (unsigned i = 0; i < ROW_FATES && reports->table.rows == 0; i++) account.rows += fates[i];
    *ret_account = account;
}

void account_of_evidence(const struct upload_reading *reading, struct import_account *ret_account) {
    *ret_account = (struct import_account){.noun = reading->readings > 0    ? "readings"
                                                   : reading->is_tracked    ? "reports"
                                                   : reading->topic != NULL ? "votes"
                                                                            : "rows",
                                           .hypothesis = "the first hypothesis",
                                           .hypotheses = reading->hypotheses,
                                           .rows = reading->notes.rows,
                                           .notes = reading->notes,
                                           .fates = {reading->sides[UPLOAD_FOR], reading->sides[UPLOAD_AGAINST],
                                                     reading->sides[UPLOAD_NEITHER], [ROW_MERGED] = reading->merged}};
    memcpy(ret_account->classes, reading->classes, sizeof reading->classes);
    account_add_omitted(ret_account, &reading->omitted, reading->kept_back);
}

void account_merge_entries(struct import_account *account, uint64_t distinct) {
    for (unsigned fate = ROW_FOR; fate <= ROW_AGAINST; fate++) {
        if (account->fates[fate] <= distinct) continue;
        account->fates[ROW_MERGED] += account->fates[fate] - distinct;
        account->fates[fate] = distinct;
    }
}

static void account_print_fates(const struct import_account *account, const struct importer *importer,
                                const char *before) {
    char text[HYPOTHESES_MAX * 128] = "";
    const char *neither = strcmp(account->noun, "readings") == 0 ? "taken"
                          : strcmp(account->noun, "votes") == 0  ? "abstaining"
                                                                 : "for no side";
    size_t used = 0;
    for (size_t h = 0; h < json_array_size(account->hypotheses) && h < HYPOTHESES_MAX; h++)
        if (account->classes[h] > 0)
            used +=
                (size_t)snprintf(text + used, sizeof text - used, "%s %" PRIu32 " for %.100s", used > 0 ? "," : ":",
                                 account->classes[h], json_string_value(json_array_get(account->hypotheses, h)));
    for (unsigned i = used > 0 ? ROW_NEITHER : ROW_FOR; i < ROW_FATES && used < sizeof text; i++) {
        if (account->fates[i] == 0) continue;
        bool is_named = i == ROW_FOR || (i == ROW_AGAINST && account->fates[ROW_FOR] == 0);
        used += (size_t)snprintf(text + used, sizeof text - used, "%s %" PRIu64 " %s%s%.100s", used > 0 ? "," : ":",
                                 account->fates[i], i == ROW_NEITHER ? neither : account_fates[i],
                                 is_named ? " " : "", is_named ? account->hypothesis : "");
    }
    bool is_entries = strcmp(account->noun, "entries") == 0;
    importer_note(importer, "%s%" PRIu64 " %.*s%s", before, account->rows,
                  (int)strlen(account->noun) - (account->rows == 1),
                  account->rows == 1 && is_entries ? "entry" : account->noun, text);
}

static void account_print_remarks(const struct remarks_view *view, const struct importer *importer,
                                  const char *before) {
    char rarest[REMARKS_SHOWN * (REMARK_BYTES + 32)] = "";
    size_t used = 0;
    bool is_named = view->columns.text[0] != '\0';
    for (size_t i = 0; i < REMARKS_SHOWN && view->rarest[i].count > 0; i++)
        used += (size_t)snprintf(rarest + used, sizeof rarest - used, "%s\"%s\" (%u)", i > 0 ? ", " : "",
                                 view->rarest[i].text, view->rarest[i].count);
    importer_note(
        importer,
        "%sfree text%s%s was searched for objections, but is not understood; the rarest of %s%u remark%s: %s", before,
        is_named ? " in " : "", view->columns.text, view->has_more ? "more than " : "", view->distinct,
        view->distinct == 1 ? "" : "s", rarest);
    importer_note(importer, "%sif one of them objects, add --map '*WORDS*=skip'%s", before,
                  is_named ? "; if none does, --column remark=NAME" : "");
}

void account_print_columns(const struct import_account *account, const struct importer *importer,
                           const char *before) {
    const struct table_notes *notes = &account->notes;
    if (notes->form != NULL) importer_note(importer, "%sformat: %s", before, notes->form);
    if (notes->columns[0] != '\0') importer_note(importer, "%scolumns: %s", before, notes->columns);
    if (notes->further.text[0] != '\0') importer_note(importer, "%signored columns: %s", before, notes->further.text);
    if (notes->rivals.text[0] != '\0')
        importer_note(
            importer,
            "%snot imported, but with indicators too: %s (name all that you want, each with --column subject=NAME)",
            before, notes->rivals.text);
    if (account->remarks.distinct > 0) account_print_remarks(&account->remarks, importer, before);
    if (notes->lacks_zone)
        importer_note(importer, "%sthe times name no zone, and were taken for UTC (--timezone)", before);
    if (notes->titles > 0) importer_note(importer, "%slines skipped above the header: %u", before, notes->titles);
    if (notes->totals > 0) importer_note(importer, "%srows of totals skipped: %u", before, notes->totals);
}

void account_print(const struct import_account *account, const struct importer *importer, const char *file) {
    char before[PATH_MAX + 3] = "";
    if (account->noun == NULL || importer->is_json) return;
    if (file != NULL) (void)snprintf(before, sizeof before, "%s: ", file);
    account_print_columns(account, importer, before);
    account_print_fates(account, importer, before);
}

struct account_group {
    struct import_account sum;
    uint32_t files;
    char first[PATH_MAX];
};

static bool account_is_alike(const struct table_notes *a, const struct table_notes *b) {
    return a->form == b->form && strcmp(a->columns, b->columns) == 0 && strcmp(a->further.text, b->further.text) == 0;
}

void account_groups_add(struct account_groups *groups, const struct import_account *account,
                        const struct importer *importer, const char *file) {
    char before[PATH_MAX + 3];
    struct import_account peculiar = *account;
    if (importer->is_json) return;
    peculiar.notes.form = NULL;
    peculiar.notes.columns[0] = peculiar.notes.further.text[0] = '\0';
    (void)snprintf(before, sizeof before, "%s: ", file);
    account_print_columns(&peculiar, importer, before);
    for (size_t i = 0; i < groups->count; i++) {
        struct import_account *sum = &groups->list[i].sum;
        if (!account_is_alike(&sum->notes, &account->notes)) continue;
        groups->list[i].files++;
        sum->rows += account->rows;
        for (unsigned fate = 0; fate < ROW_FATES; fate++) sum->fates[fate] += account->fates[fate];
        for (unsigned h = 0; h < HYPOTHESES_MAX; h++) sum->classes[h] += account->classes[h];
        return;
    }
    groups->list = array_extended(groups->list, groups->count, sizeof *groups->list);
    groups->list[groups->count] = (struct account_group){.sum = *account, .files = 1};
    (void)snprintf(groups->list[groups->count++].first, PATH_MAX, "%s", file);
}

void account_groups_print(struct account_groups *groups, const struct importer *importer) {
    for (size_t i = 0; i < groups->count; i++) {
        const struct account_group *group = &groups->list[i];
        const struct table_notes *notes = &group->sum.notes;
        char *before;
        size_t bytes;
        FILE *out = stream_open(&before, &bytes);
        (void)fputs(group->first, out);
        if (group->files > 1) (void)fprintf(out, " and %u more", group->files - 1);
        (void)fputs(": ", out);
        if (notes->form != NULL) (void)fprintf(out, "format: %s; ", notes->form);
        if (notes->columns[0] != '\0') (void)fprintf(out, "columns: %s; ", notes->columns);
        if (notes->further.text[0] != '\0') (void)fprintf(out, "ignored columns: %s; ", notes->further.text);
        MUST(fclose(out));
        account_print_fates(&group->sum, importer, before);
        free(before);
    }
    free(groups->list);
    *groups = (struct account_groups){0};
}

void account_print_samples(const struct upload_reading *reading, const struct importer *importer) {
    for (size_t i = 0; i < UPLOAD_SAMPLES && reading->samples[i][0] != '\0' && !importer->is_json; i++)
        importer_note(importer, "%s", reading->samples[i]);
}

json_t *account_json(const struct import_account *account) {
    const struct table_notes *notes = &account->notes;
    json_t *json = json_pack("{s:I,s:s,s:s,s:s}", "rows", (json_int_t)account->rows, "columns", notes->columns,
                             "ignored_columns", notes->further.text, "other_indicators", notes->rivals.text);
    CHECK(json != NULL);
    json_t *remarks = json_array();
    for (const struct remark *remark = account->remarks.rarest;
         remark < account->remarks.rarest + REMARKS_SHOWN && remark->count > 0; remark++)
        (void)json_array_append_new(remarks,
                                    json_pack("{s:s,s:I}", "text", remark->text, "rows", (json_int_t)remark->count));
    MUST(json_object_set_new(json, "rarest_remarks", remarks));
    if (notes->form != NULL) MUST(json_object_set_new(json, "format", json_string(notes->form)));
    for (unsigned i = 0; i < ROW_FATES; i++)
        MUST(json_object_set_new(json, account_fates[i], json_integer((json_int_t)account->fates[i])));
    if (account->hypotheses != NULL) MUST(json_object_set_new(json, "classes", json_object()));
    for (size_t h = 0; h < json_array_size(account->hypotheses) && h < HYPOTHESES_MAX; h++)
        (void)json_object_set_new(json_object_get(json, "classes"),
                                  json_string_value(json_array_get(account->hypotheses, h)),
                                  json_integer(account->classes[h]));
    return json;
}
