/* Refuses to replace a file that has a person's answers, before any work is done for it. */
#include "jury/known.h"
#include "labels_cli/spot/outputs/spot_outputs.h"
#include "text/heading.h"
#include "text/scan.h"

static void spot_warn_of_redraw(struct spot_table *table, const char *path, struct slice old) {
    if (!spot_only_draws(table->session->run.invocation) || table->session->run.invocation->command->remote ||
        memmem(old.data, old.bytes, table->sample->stamp, strlen(table->sample->stamp)) != NULL)
        return;
    if (sample_is_stamped(old) || scan_prefix(&old, "subject,status,outcome,"))
        known_warn(
            table->session->warnings,
            "this replaces %s from an earlier draw. Drawing from the same cases until the result pleases voids the bound",
            path);
}

/* A file of answers that is neither a sheet nor a table of outcomes, such as "id,label". */
static bool spot_is_headed_like_answers(struct slice text) {
    if (sample_is_stamped(text) || spot_is_table(text)) return false;
    for (struct slice header = scan_line(&text); header.bytes > 0;) {
        const enum heading_kind kind = heading_kind_of(scan_unquote(scan_until(&header, ",;\t")));
        if (kind == HEADING_TRUTH || kind == HEADING_LABEL) return true;
    }
    return false;
}

/* What can't be read may be a sample in a spreadsheet's own format. A report and a file of layouts are no sheets. */
enum status spot_spare_file(struct spot_table *table, const char *path, const char *option) {
    struct input old;
    path = spot_old_file(path);
    if (path == NULL) return STATUS_OK;
    const bool is_read = input_load(&table->session->run.importer, path, &old) == STATUS_OK && !old.is_workbook &&
                         memchr(old.text, '\0', old.bytes) == NULL;
    bool is_spared = !is_read;
    if (is_read) {
        struct slice text = slice_of(old.text, old.bytes);
        spot_warn_of_redraw(table, path, text);
        /* No copy is kept of what a file of layouts replaces. */
        const bool is_lost_table = strcmp(option, "--save-layout") == 0 && spot_is_table(text);
        is_spared = !scan_prefix(&text, "<!doctype html>\n<html") && !scan_prefix(&text, "{\n  \"version\":") &&
                    (is_lost_table || spot_is_headed_like_answers(text) ||
                     sample_has_answers(old.text, old.bytes, &table->sample->exhibits));
    }
    input_free(&old);
    return is_spared ? importer_fail(&table->session->run.importer, STATUS_CONFLICT,
                                     "%s %s answers, so it was not replaced; give %s another name", path,
                                     is_read ? "has" : "may have", option)
                     : STATUS_OK;
}

enum status spot_spare_answers(struct spot_table *table) {
    for (int file = 0; file < SPOT_FILE_SAMPLE; file++) {
        TRY(spot_spare_file(table, table->session->paths.of[file], spot_option_of(file)));
        /* An older table is held against the new one, once that is decided. A check that is yet to be opened has none. */
        if (file != SPOT_FILE_OUTPUT || spot_only_draws(table->session->run.invocation) ||
            table->sample->draw == NULL)
            TRY(spot_spare_labels(table, (enum spot_file)file, NULL));
    }
    return STATUS_OK;
}
