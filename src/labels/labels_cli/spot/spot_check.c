/* credimus spot-check: draws a sample from models' files, and decides the other cases once it is filled in (conformal/spot_check.h).
 *
 * Its steps are the folders votes, draw, answers, table and outputs. Each keeps what it has found in a struct of its own, reads those of the
 * earlier steps, and calls no later one. A group is a second source of the first three, and the page walks through the last three. */
#include "labels_cli/spot/spot_check.h"

#include <stdlib.h>

#include "labels_cli/layout_options.h"
#include "labels_cli/spot/page/spot_page.h"

/* It points into itself. */
struct spot_job {
    struct spot_session session;
    struct spot_votes votes;
    struct spot_sample sample;
    struct spot_answers answers;
    struct spot_group group;
    struct spot_table table;
    struct spot_outputs outputs;
};

static void spot_keep_note(void *context, char *sentence) {
    struct spot_session *session = context;
    session->print_note(context, sentence);
    if (session->keeps_notes) spot_texts_add(&session->notes, command_json_text(sentence));
}

static void spot_begin(struct spot_job *job) {
    struct spot_session *session = &job->session;
    *job = (struct spot_job){
        .session = {.fingerprints = json_object(), .warnings = json_array()},
        .votes = {.session = session},
        .sample = {session, .votes = &job->votes},
        .answers = {session, &job->votes, .sample = &job->sample},
        .group = {session, &job->votes, &job->sample, .answers = &job->answers},
        .table = {session, &job->votes, &job->sample, &job->answers, .group = &job->group},
        .outputs = {session, &job->votes, &job->sample, &job->answers, &job->group, .table = &job->table},
    };
}

static void spot_free(struct spot_job *job) {
    void *const owned[] = {
        job->sample.sheet.rows,      job->sample.draw,         job->table.fates,        job->table.reviews,
        job->table.verdicts.answers, job->table.verdicts.odds, job->outputs.accuracies, job->session.notes.texts,
        job->votes.names.texts,      job->group.remarks.texts};
    for (size_t i = 0; i < sizeof owned / sizeof *owned; i++) free(owned[i]);
    layout_options_end(&job->session.run);
    input_free(&job->sample.input);
    minutes_free(&job->votes.minutes);
    checked_free(&job->answers.checked);
    exhibits_free(&job->sample.exhibits);
    spot_unload_votes(&job->votes);
    certified_check_free(job->group.certified);
    client_close(job->session.run.importer.client);
    json_t *const held[] = {job->session.warnings, job->session.notes.json, job->votes.names.json,    job->group.json,
                            job->table.written,    job->group.remarks.json, job->session.fingerprints};
    for (size_t i = 0; i < sizeof held / sizeof(json_t *); i++) json_decref(held[i]);
}

/* A dry run reads the votes, and is refused for a group's certificate. */
static enum status spot_take_files(struct spot_job *job, bool is_dry) {
    struct input certificate = {0};
    enum status status = is_dry ? spot_load_votes(&job->votes, &certificate)
                                : spot_draw_as_drawn(&job->sample, &job->votes, &certificate);
    if (status == STATUS_OK && certificate.text != NULL)
        status = spot_group_take_certificate(&job->group, &certificate);
    input_free(&certificate);
    return status;
}

/* Opening a check can't be undone, so what it would replace is looked at first. */
static enum status spot_ask_group(struct spot_job *job) {
    TRY(spot_member_choose(&job->group));
    if (job->group.number == 0) TRY(spot_spare_answers(&job->table));
    return spot_member_draw(&job->group);
}

/* All steps that the command line asks for, up to the page. */
static enum status spot_compute(struct spot_job *job) {
    const struct invocation *invocation = job->session.run.invocation;
    TRY(spot_load_sample(&job->sample));
    TRY(invocation->command->remote ? spot_ask_group(job) : spot_take_files(job, false));
    TRY(spot_load_exhibits(&job->sample, NULL, 0));
    TRY(spot_spare_answers(&job->table));
    if (spot_only_draws(invocation)) return STATUS_OK;
    TRY(spot_load_answers(&job->answers));
    if (spot_has_page(&job->session)) return STATUS_OK;
    TRY(spot_decide_table(&job->table));
    TRY(spot_load_reviews(&job->table, NULL));
    return spot_spare_labels(&job->table, SPOT_FILE_OUTPUT, NULL);
}

static int spot_take_steps(struct spot_job *job) {
    struct spot_session *session = &job->session;
    const bool is_dry = layout_options_is_dry(session->run.invocation);
    const enum status status = is_dry ? spot_take_files(job, true) : spot_compute(job);
    spot_show_progress(session, 0, 0);
    int code = status == STATUS_OK ? spot_save_votes(&job->sample) : COMMAND_DONE;
    if (code == COMMAND_DONE) code = layout_options_finish(&session->run, status);
    session->keeps_notes = false;
    if (code != COMMAND_DONE || is_dry) return code;
    if (spot_has_page(session)) code = spot_serve_page(&job->answers, &job->table, &job->outputs);
    return code == COMMAND_DONE ? spot_conclude(&job->outputs, &job->votes.predictions) : code;
}

static int spot_work(const struct invocation *invocation) {
    struct spot_job job;
    struct engine_run *run = &job.session.run;
    spot_begin(&job);
    engine_begin(invocation, run);
    struct importer_ports ports = *run->importer.ports;
    job.session.print_note = ports.note;
    ports.note = spot_keep_note;
    run->importer.ports = &ports;
    run->importer.is_json &= !option_given(invocation, SPOT_REPORT); /* the report needs all notes */
    spot_paths_find(invocation, &job.session.paths);
    int code = spot_read_options(invocation, &run->importer.guide, &job.sample.sheet.stamp, &job.sample.terms);
    if (code == COMMAND_DONE) code = layout_options_begin(run);
    if (code == COMMAND_DONE)
        code = engine_exit(run, spot_spare_file(&job.table, invocation->values[SPOT_SAVE_LAYOUT], "--save-layout"));
    if (code == COMMAND_DONE && invocation->command->remote) code = spot_member_connect(&job.group);
    if (code == COMMAND_DONE)
        code = option_given(invocation, SPOT_ABANDON) ? engine_exit(run, spot_member_abandon(&job.group))
                                                      : spot_take_steps(&job);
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
