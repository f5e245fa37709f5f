#include "jury/layout_draft.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "import/layout_notes.h"
#include "import/weigh/offline.h"
#include "jury/checked.h"

static enum status layouts_drop_row(void *context, const struct prediction *row, struct upload *upload,
                                    struct blame *ret_blame) {
    (void)context, (void)row, (void)upload, (void)ret_blame;
    return STATUS_OK;
}

/* Uses the input up. */
static void layouts_try(struct importer *quiet, struct input *input, const json_t *classes, bool is_answers) {
    json_t *topic = json_pack("{s:O}", "hypotheses", classes);
    (void)input_plain_rows(quiet, input,
                           &(struct upload_reading){.topic = topic,
                                                    .predict = layouts_drop_row,
                                                    .wants_scores = quiet->layouts->wants_scores,
                                                    .wants_answers = is_answers,
                                                    .shares_guide = true});
    json_decref(topic);
    input_free(input);
}

/* A workbook with several sheets gets a layout for each of the first, and the user deletes all but one. */
static void layouts_try_file(struct importer *quiet, const char *place, const json_t *hypotheses, bool is_answers) {
    enum { SHEETS_MAX = 16 };
    struct input *inputs = calloc(SHEETS_MAX, sizeof *inputs);
    CHECK(inputs != NULL);
    enum status (*const load)(struct importer *, const char *, struct input *) =
        is_answers ? checked_load_answers : input_load;
    json_t *sheets = quiet->sheets = json_array();
    size_t count = load(quiet, place, &inputs[0]) == STATUS_OK;
    quiet->sheets = NULL;
    for (size_t i = 0; i < json_array_size(sheets) && i < SHEETS_MAX; i++) {
        quiet->sheet = json_string_value(json_array_get(sheets, i));
        count += load(quiet, place, &inputs[count]) == STATUS_OK;
    }
    quiet->sheet = NULL;
    if (quiet->layouts->classes != NULL) hypotheses = quiet->layouts->classes;
    json_t *classes =
        hypotheses != NULL || count == 0 ? json_deep_copy(hypotheses) : layouts_find_classes(quiet, inputs, count);
    for (size_t i = 0; i < count; i++) layouts_try(quiet, &inputs[i], classes, is_answers);
    json_decref(classes);
    json_decref(sheets);
    free(inputs);
}

/* Only a plain file can be read twice. One that fits no pinned layout gets a guess. */
void layouts_draft(const struct importer *importer, const char *place, const json_t *hypotheses, bool is_answers) {
    struct layouts *layouts = importer->layouts;
    struct importer quiet = *importer;
    struct stat about;
    json_t *pinned = layouts->pinned;
    quiet.ports = importer_quiet_ports();
    if (place == NULL || strcmp(place, "-") == 0 || stat(place, &about) != 0 || !S_ISREG(about.st_mode)) return;
    if (pinned != NULL && !layouts_have_file(layouts, place, is_answers))
        layouts_try_file(&quiet, place, hypotheses, is_answers);
    layouts->pinned = NULL;
    if (!layouts_have_file(layouts, place, is_answers)) layouts_try_file(&quiet, place, hypotheses, is_answers);
    layouts->pinned = pinned;
}
