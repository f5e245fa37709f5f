#include "labels_cli/layout_options.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "cli/options.h"
#include "import/layout_notes.h"
#include "jury/layout_draft.h"
#include "text/stream.h"

bool layout_options_is_dry(const struct invocation *invocation) {
    return option_named(invocation, "dry-run") != NULL;
}

int layout_options_begin(struct engine_run *run) {
    const char *pinned = option_named(run->invocation, "layout"),
               *saved = option_named(run->invocation, "save-layout");
    struct importer *importer = &run->importer;
    struct input input;
    struct blame blame = {0};
    importer->layouts = layouts_open();
    importer->layouts->lists_labels = saved != NULL || layout_options_is_dry(run->invocation);
    importer->layouts->wants_scores = true;
    importer->reads_workbooks = true;
    if (pinned == NULL) return COMMAND_DONE;
    enum status status = input_load(importer, pinned, &input);
    if (status == STATUS_OK && (status = layouts_pin(importer->layouts, slice_of(input.text, input.bytes),
                                                     &importer->guide, &blame)) != STATUS_OK)
        (void)input_refuse(importer, input.name, status, &blame, "");
    input_free(&input);
    return engine_exit(run, status);
}

/* Takes the reference. */
static int layout_options_write(json_t *saved) {
    char *text;
    size_t bytes;
    FILE *out = stream_open(&text, &bytes);
    layouts_write(saved, out);
    MUST(fclose(out));
    const int code = confined_ask(CONFINED_LAYOUTS, slice_of(text, bytes));
    json_decref(saved);
    free(text);
    return code;
}

int layout_options_save(struct engine_run *run) {
    const struct layouts *layouts = run->importer.layouts;
    if (option_named(run->invocation, "save-layout") == NULL) return COMMAND_DONE;
    if (layouts == NULL || layouts->classes == NULL)
        return command_misuse(run->invocation, "--save-layout is for tables of votes or answers, and none was read");
    return layout_options_write(layouts_save(layouts, &run->importer.guide, NULL));
}

/* The draft also has the files that were not reached, so that one edit cures the whole run. It replaces nothing, since a job that fails once
 * must not cost a layout that somebody has edited. */
int layout_options_refuse(struct engine_run *run, enum status status) {
    const struct invocation *invocation = run->invocation;
    const struct importer *importer = &run->importer;
    const char *path = option_named(invocation, "save-layout");
    if (status == STATUS_OK || path == NULL || importer->layouts == NULL || status == STATUS_USAGE)
        return engine_exit(run, status);
    struct stat about;
    if (stat(path, &about) == 0 && S_ISREG(about.st_mode) && about.st_size > 0) {
        importer_note(importer, "%s stays as it is; for a draft, give --save-layout a new name", path);
        return engine_exit(run, status);
    }
    json_t *hypotheses = evidence_list(option_named(invocation, "hypotheses"), ',');
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        layouts_draft(importer, invocation->arguments[i], hypotheses, false);
    layouts_draft(importer, option_named(invocation, "known"), hypotheses, false);
    layouts_draft(importer, option_named(invocation, "answers"), hypotheses, true);
    json_decref(hypotheses);
    json_t *draft = layouts_save(importer->layouts, &importer->guide, importer->error.text);
    if (json_array_size(json_object_get(draft, "layouts")) > 0 &&
        layout_options_write(json_incref(draft)) == COMMAND_DONE)
        importer_note(importer, "%s is only a draft: correct it, fill in each \"?\", and give it to --layout", path);
    json_decref(draft);
    return engine_exit(run, status);
}

int layout_options_finish(struct engine_run *run, enum status status) {
    const struct layouts *layouts = run->importer.layouts;
    const bool is_dry = layout_options_is_dry(run->invocation);
    if (is_dry && !run->invocation->json) layouts_print(layouts, stdout);
    (void)fflush(stdout);
    const int code = status == STATUS_OK ? layout_options_save(run) : layout_options_refuse(run, status);
    if (code == COMMAND_DONE && is_dry && run->invocation->json)
        command_print_json(json_pack("{s:b,s:O?,s:O,s:O}", "dry_run", true, "classes", layouts->classes,
                                     "abstentions", layouts->abstentions, "files", layouts->files),
                           JSON_REAL_PRECISION(6));
    return code;
}

void layout_options_end(struct engine_run *run) {
    layouts_close(run->importer.layouts);
    run->importer.layouts = NULL;
}
