/* Keeps the votes of a new draw, and takes them again if the same files and options no longer give the sample's stamp.
 *
 * Invariant: kept votes stand only for files that have not changed, and only if the stamp proves them. */
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "jury/kept_votes.h"
#include "jury/known.h"
#include "labels_cli/spot/draw/spot_draw.h"
#include "labels_cli/spot/parent/spot_store.h"
#include "reader/layout/layouts.h"
#include "text/cores.h"

/* What the votes were read from. */

static void spot_list_option(json_t *options, const char *name, const char *value) {
    struct text word = {0};
    text_format(&word, "--%s=%s", name, value);
    MUST(json_array_append_new(options, layouts_text(slice_of(word.data, word.bytes))));
    text_free(&word);
}

/* Those for reading the members' files, in the table's order. A file of layouts counts by its contents. */
static json_t *spot_list_options(const struct invocation *invocation) {
    const struct option_spec *specs = invocation->command->options;
    json_t *options = json_array();
    for (uint32_t option = SPOT_HYPOTHESES; specs[option].name != NULL; option++) {
        const size_t before = json_array_size(options);
        if (!option_given(invocation, option) || specs[option].value == NULL ||
            (option != SPOT_HYPOTHESES && option <= SPOT_SAVE_LAYOUT))
            continue;
        for (uint32_t i = 0; i < invocation->repeats_count; i++)
            if (invocation->repeats[i].option == option)
                spot_list_option(options, specs[option].name, invocation->repeats[i].value);
        if (json_array_size(options) == before)
            spot_list_option(options, specs[option].name, invocation->values[option]);
    }
    return options;
}

/* A file that was not reached, since an earlier one was refused, is loaded for this. */
static json_t *spot_list_fingerprints(const struct spot_session *session) {
    const struct invocation *invocation = session->run.invocation;
    struct importer quiet = session->run.importer;
    json_t *files = json_array();
    quiet.ports = importer_quiet_ports();
    quiet.fingerprints = session->fingerprints;
    for (uint32_t i = 0; i < invocation->arguments_count; i++) {
        struct input input;
        const char *place = invocation->arguments[i];
        if (json_object_get(session->fingerprints, place) == NULL && input_load(&quiet, place, &input) == STATUS_OK)
            input_free(&input);
        json_t *fingerprint = json_object_get(session->fingerprints, place);
        MUST(json_array_append(files, fingerprint != NULL ? fingerprint : json_null()));
    }
    return files;
}

static json_t *spot_describe_origin(const struct spot_session *session) {
    return json_pack("{s:o, s:o, s:O?}", "files", spot_list_fingerprints(session), "options",
                     spot_list_options(session->run.invocation), "layout", session->run.importer.layouts->pinned);
}

/* Keeping. */

struct spot_keeping {
    struct spot_sample *sample;
    json_t *head;
    enum status status;
};

static void spot_send_piece(void *context, struct slice piece) {
    (void)context;
    spot_parent_put_votes(piece);
}

static void spot_draw_or_send(void *context, size_t index) {
    struct spot_keeping *keeping = context;
    const struct spot_votes *votes = keeping->sample->votes;
    if (index == 0)
        keeping->status = spot_draw(keeping->sample);
    else
        kept_votes_write(keeping->head, &votes->all, votes->crowd, spot_send_piece, NULL);
}

bool spot_keeps_votes(const struct spot_sample *sample) {
    return sample->sheet.count == 0 && spot_store_is_wanted(sample->session->run.invocation, &sample->session->paths);
}

enum status spot_draw_and_send(struct spot_sample *sample) {
    struct spot_keeping keeping = {.sample = sample};
    keeping.head = kept_votes_describe(&sample->session->run.importer, &sample->votes->predictions,
                                       spot_describe_origin(sample->session));
    CHECK(keeping.head != NULL);
    cores_run(2, spot_draw_or_send, &keeping);
    json_decref(keeping.head);
    sample->has_sent_votes = true;
    return keeping.status;
}

int spot_save_votes(const struct spot_sample *sample) {
    return sample->has_sent_votes ? spot_parent_save_votes(sample->draw->stamp.digest) : COMMAND_DONE;
}

/* Taking them again. */

/* Closes the descriptor. */
static enum status spot_read_kept(int file, json_t **ret_head, struct predictions *predictions) {
    struct stat about;
    void *bytes =
        fstat(file, &about) == 0 ? mmap(NULL, (size_t)about.st_size, PROT_READ, MAP_PRIVATE, file, 0) : MAP_FAILED;
    (void)close(file);
    if (bytes == MAP_FAILED) return STATUS_IO;
    const enum status status = kept_votes_read(slice_of(bytes, (size_t)about.st_size), ret_head, predictions);
    (void)munmap(bytes, (size_t)about.st_size);
    return status;
}

/* Says what is not as it was for the draw. The refusal has already asked for the same files, and named one that can't be loaded. */
static bool spot_has_same_origin(const struct spot_session *session, const json_t *then, struct text *why) {
    json_t *now = spot_describe_origin(session);
    const json_t *files = json_object_get(then, "files"), *options = json_object_get(then, "options");
    const bool is_same = json_equal(now, then);
    uint32_t i = 0;
    while (i < json_array_size(files) &&
           json_equal(json_array_get(files, i), json_array_get(json_object_get(now, "files"), i)))
        i++;
    if (json_array_size(files) != session->run.invocation->arguments_count) {
        text_format(why, "The draw had %zu files", json_array_size(files));
    } else if (i < json_array_size(files)) {
        const char *place = session->run.invocation->arguments[i];
        if (!json_is_null(json_array_get(json_object_get(now, "files"), i)))
            text_format(why, "File %u of the draw had other bytes than %s", i + 1,
                        options_is_url(place) ? "that URL" : place);
    } else if (!is_same) {
        const bool has_layout = json_is_object(json_object_get(then, "layout"));
        text_format(why, "The files are unchanged, but the draw has read them with%s",
                    json_array_size(options) == 0 && !has_layout ? " no options" : "");
        for (size_t at = 0; at < json_array_size(options); at++)
            if (json_is_string(json_array_get(options, at)))
                text_format(why, " %s", json_string_value(json_array_get(options, at)));
        if (has_layout) text_format(why, " --layout, whose file must be the same too");
    }
    json_decref(now);
    return is_same;
}

/* STATUS_NOT_FOUND if the kept votes can't stand for the files. */
static enum status spot_take_kept(struct spot_sample *sample, struct spot_votes *votes, const char *name, int file,
                                  struct text *why) {
    struct importer *importer = &sample->session->run.importer;
    json_t *head = NULL;
    spot_forget_votes(sample, votes);
    enum status status = spot_read_kept(file, &head, &votes->predictions);
    if (status == STATUS_OK && !spot_has_same_origin(sample->session, json_object_get(head, "origin"), why)) {
        status = STATUS_NOT_FOUND;
    } else if (status == STATUS_OK) {
        kept_votes_restore(head, importer);
        spot_adopt_votes(votes);
        status = spot_draw_from_votes(sample);
    }
    json_decref(head);
    if (sample->stamp[0] != '\0' || status == STATUS_NOT_FOUND) return status;
    text_format(why, "The draw's votes can't be taken from %s, which %s", name,
                status == STATUS_VERSION ? "is of a later release" : "is damaged, or of another draw");
    return STATUS_NOT_FOUND;
}

enum status spot_draw_from_kept(struct spot_sample *sample, struct spot_votes *votes, struct text *why) {
    struct importer *importer = &sample->session->run.importer;
    char name[SPOT_STORE_NAME_BYTES];
    spot_store_name(sample->sheet.stamp.digest, name);
    const int file = spot_parent_open_votes(sample->sheet.stamp.digest);
    if (file == -ENOENT)
        text_format(why, "If nothing has changed and the draw has left %s, put that beside the sample", name);
    else if (file < 0)
        text_format(why, "The draw's votes can't be taken from %s: %s", name, strerror(-file));
    if (file < 0) return STATUS_NOT_FOUND;
    const struct import_error refusal = importer->error;
    const enum status status = spot_take_kept(sample, votes, name, file, why);
    if (status == STATUS_NOT_FOUND) importer->error = refusal;
    TRY(status);
    if (option_given(sample->session->run.invocation, SPOT_SAVE_LAYOUT))
        return importer_fail(importer, STATUS_USAGE,
                             "the votes of %s come from %s, and by no layout; leave out --save-layout",
                             sample->input.name, name);
    known_warn(
        sample->session->warnings,
        "the members' files have not changed, but this release reads them otherwise than the draw did, so the votes come from %s. The bound holds, but draw the next sample anew",
        name);
    return STATUS_OK;
}
