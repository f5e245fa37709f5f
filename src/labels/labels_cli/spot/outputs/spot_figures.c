/* Hands the table to the library's figures (figures/figures.h), with the names and the date that only the command knows. */
#include <stdlib.h>

#include "base/check.h"
#include "labels_cli/spot/outputs/spot_outputs.h"

const char *spot_name_batch(struct spot_outputs *outputs) {
    const char *const *values = outputs->session->run.invocation->values;
    const char *file = values[SPOT_OUTPUT] != NULL ? values[SPOT_OUTPUT] : values[SPOT_SAMPLE];
    if (values[SPOT_NAME] != NULL) return values[SPOT_NAME];
    if (outputs->group->json != NULL)
        (void)snprintf(outputs->name, sizeof outputs->name, "%s, spot check %lld",
                       reply_text(outputs->group->json, "topic", ""), reply_whole(outputs->group->json, "number"));
    else if (file != NULL && !options_is_url(file))
        return strrchr(file, '/') != NULL ? strrchr(file, '/') + 1 : file;
    else
        (void)snprintf(outputs->name, sizeof outputs->name, "draw %s", outputs->sample->draw->stamp.seed);
    return outputs->name;
}

void spot_count_figures(struct spot_outputs *outputs) {
    const time_t now = time(NULL);
    struct tm date;
    (void)strftime(outputs->date, sizeof outputs->date, "%Y-%m-%d %H:%M UTC", gmtime_r(&now, &date));
    outputs->described = (struct credimus_spot_table){outputs->table->fates,
                                                      &outputs->table->verdicts,
                                                      &outputs->table->report,
                                                      outputs->table->reviews,
                                                      outputs->votes->names.texts,
                                                      outputs->session->notes.texts,
                                                      json_array_size(outputs->session->notes.json)};
    figures_count(outputs->table->check, &outputs->described, outputs->sample->stamp, &outputs->figures);
    outputs->figures.caption = (struct credimus_spot_caption){spot_name_batch(outputs), outputs->date};
    outputs->figures.remarks = outputs->group->remarks.texts;
    outputs->figures.remarks_count = json_array_size(outputs->group->remarks.json);
}

char *spot_render(struct spot_outputs *outputs, void (*put)(struct prose *prose, const struct figures *figures)) {
    const size_t members = outputs->votes->all.members_count,
                 bytes = CREDIMUS_SPOT_TEXT_SIZE * (1 + members / MEMBERS_MAX);
    struct prose prose = {writer_of(malloc(bytes), bytes), .is_html = put == figures_put_html};
    if (outputs->accuracies == NULL) outputs->accuracies = calloc(members, sizeof *outputs->accuracies);
    CHECK(prose.writer.data != NULL && outputs->accuracies != NULL);
    if (put != figures_put_warnings) figures_complete(&outputs->figures, outputs->accuracies);
    put(&prose, &outputs->figures);
    writer_put_u8(&prose.writer, 0);
    MUST(writer_status(&prose.writer));
    return (char *)prose.writer.data;
}
