/* The import engine under a command (tables_cli/engine.h). */
#include "tables_cli/engine.h"

#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "tables_cli/confined/confined.h"

static void engine_note(void *context, char *sentence) {
    struct engine_run *run = context;
    progress_clear(&run->progress);
    screen_clean(sentence);
    (void)fflush(stdout);
    (void)fprintf(stderr, "credimus %s: %s\n", run->invocation->command->name, sentence);
}

static void engine_progress(void *context, const char *what, size_t done, size_t total) {
    struct engine_run *run = context;
    if (total != run->progress.total) {
        progress_end(&run->progress);
        run->progress = progress_begin(what, total);
    }
    progress_at(&run->progress, done);
}

static void engine_result(json_t *json) { command_print_json(json, 0); }

void engine_begin(const struct invocation *invocation, struct engine_run *ret_run) {
    static const struct importer_ports ports = {engine_note, engine_progress, confined_is_interrupted, engine_result};
    *ret_run = (struct engine_run){.importer = {.ports = &ports, .context = ret_run, .is_json = invocation->json},
                                   .invocation = invocation};
}

int engine_connect(struct engine_run *run) {
    const char *member = run->invocation->arguments[0];
    run->importer.directory = client_is_url(member) ? NULL : member;
    client_close(run->importer.client);
    run->importer.client = NULL;
    return client_open(run->invocation, member, true, &run->importer.client);
}

int engine_exit(const struct engine_run *run, enum status status) {
    const struct import_error *error = &run->importer.error;
    if (status == STATUS_OK) return COMMAND_DONE;
    if (status == STATUS_USAGE) return command_misuse(run->invocation, "%s", error->text);
    if (error->is_members) return client_refuse_with(run->invocation, error->name, error->text);
    return error->text[0] == '\0' ? COMMAND_REFUSED : command_refuse(run->invocation, error->name, "%s", error->text);
}

int engine_load(const struct invocation *invocation, const char *place, struct input *ret_input) {
    struct engine_run run;
    engine_begin(invocation, &run);
    return engine_exit(&run, input_load(&run.importer, place, ret_input));
}
