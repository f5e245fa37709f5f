/* credimus spot-check: draws a sample from models' files, and decides the other cases once it is filled in (conformal/spot_check.h). */
#include "cmd/spot/spot_check.h"

#include <stdlib.h>

#include "cmd/import/layout_options.h"
#include "cmd/spot/spot_job.h"
#include "text/array.h"

void spot_texts_add(struct spot_texts *texts, json_t *string) {
    if (texts->json == NULL) texts->json = json_array();
    const size_t count = json_array_size(texts->json);
    texts->texts = array_extended(texts->texts, count, sizeof *texts->texts);
    texts->texts[count] = json_string_value(string);
    MUST(json_array_append_new(texts->json, string));
}

static void spot_keep_note(void *context, char *sentence) {
    struct spot_job *job = context;
    job->print_note(context, sentence);
    if (job->keeps_notes) spot_texts_add(&job->notes, command_json_text(sentence));
}

static void spot_free(struct spot_job *job) {
    void *const owned[] = {job->sheet.rows, job->subjects,    job->offsets,          job->draw,
                           job->fates,      job->reviews,     job->verdicts.answers, job->verdicts.odds,
                           job->accuracies, job->notes.texts, job->names.texts,      job->group.remarks.texts};
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) free(owned[i]);
    layout_options_end(&job->run);
    input_free(&job->sample);
    minutes_free(&job->minutes);
    checked_free(&job->checked);
    exhibits_free(&job->exhibits);
    predictions_free(&job->predictions);
    certified_check_free(job->group.certified);
    client_close(job->run.importer.client);
    json_t *const held[] = {job->warnings, job->notes.json, job->names.json, job->group.json,
                            job->group.remarks.json};
    for (size_t i = 0; i < sizeof held / sizeof(json_t *); i++) json_decref(held[i]);
}

static int spot_work(const struct invocation *invocation) {
    struct spot_job job = {.warnings = json_array()};
    engine_begin(invocation, &job.run);
    struct importer_ports ports = *job.run.importer.ports;
    job.print_note = ports.note;
    ports.note = spot_keep_note;
    job.run.importer.ports = &ports;
    job.run.importer.is_json &= !option_given(invocation, SPOT_REPORT); /* the report needs all notes */
    spot_paths_find(invocation, &job.paths);
    const bool is_dry = layout_options_is_dry(invocation);
    int code = spot_read_options(invocation, &job);
    if (code == COMMAND_DONE) code = layout_options_begin(&job.run);
    if (code == COMMAND_DONE)
        code = engine_exit(&job.run, spot_spare_file(&job, invocation->values[SPOT_SAVE_LAYOUT], "--save-layout"));
    if (code == COMMAND_DONE && invocation->command->remote) code = spot_member_connect(&job);
    if (code == COMMAND_DONE && option_given(invocation, SPOT_ABANDON)) {
        code = engine_exit(&job.run, spot_member_abandon(&job));
        spot_free(&job);
        return code;
    }
    if (code == COMMAND_DONE) {
        const enum status status = is_dry ? spot_load_votes(&job) : spot_compute(&job);
        spot_show_progress(&job, 0, 0);
        code = layout_options_finish(&job.run, status);
    }
    job.keeps_notes = false;
    if (code == COMMAND_DONE && !is_dry && spot_has_page(&job)) code = spot_serve_page(&job);
    if (code == COMMAND_DONE && !is_dry) code = spot_conclude(&job);
    spot_free(&job);
    return code;
}

static int spot_run(const struct invocation *invocation) { return spot_parent_run(invocation, spot_work); }

const struct command command_spot_check = {
    .name = "spot-check",
    .arguments = "FILE...",
    .help = "Decide models' cases, with errors bounded by a checked sample",
    .more =
        "Each FILE has one member's predictions, or a single one has all, or they are a jury's certificates with ballots. First --draw a sample, and fill in its column \"truth\". "
        "Then give the same files with --sample. With --web, you do both steps in the browser. Half of the sample gives each member its weight, and the other half shows how far their pooled belief can be trusted. "
        "The bound holds whatever the files say, even if cases drift or members lie. "
        "With --topic, the group draws the sample and signs the table, and the only argument is a member's directory or URL.",
    .options = spot_options,
    .arguments_min = 1,
    .arguments_max = MEMBERS_MAX,
    .json = true,
    .confines = true,
    .run = spot_run,
};

const struct command *spot_command_for(int count, char **arguments) {
    static struct command at_member;
    at_member = command_spot_check;
    at_member.arguments = "MEMBER_DIR";
    at_member.arguments_max = 1;
    at_member.remote = true;
    for (int i = 0; i < count && strcmp(arguments[i], "--") != 0; i++)
        if (strcmp(arguments[i], "--topic") == 0 || strncmp(arguments[i], "--topic=", strlen("--topic=")) == 0)
            return &at_member;
    return &command_spot_check;
}
