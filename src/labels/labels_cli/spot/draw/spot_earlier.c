/* Reads the members' files as an earlier release did, for a sample that it has drawn. A sample costs a person's day, and its stamp is bound to the
 * votes as they were read then. The stamp also proves when a reading is that one, and the bound holds whatever the votes say. */
#include <stdlib.h>
#include <sys/stat.h>

#include "jury/known.h"
#include "labels_cli/spot/draw/spot_draw.h"

static bool spot_is_plain_file(const char *place) {
    struct stat about;
    return strcmp(place, "-") != 0 && stat(place, &about) == 0 && S_ISREG(about.st_mode);
}

bool spot_can_read_again(const struct spot_sample *sample) {
    const struct invocation *invocation = sample->session->run.invocation;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (!spot_is_plain_file(invocation->arguments[i])) return false;
    return true;
}

/* Whether the sample's stamp fits that release's reading. */
static bool spot_try_release(struct spot_sample *sample, struct spot_votes *votes, enum reading_release release) {
    struct input none = {0};
    struct importer *importer = &sample->session->run.importer;
    const struct importer before = *importer;
    importer->ports = importer_quiet_ports();
    importer->guide.release = release;
    spot_forget_votes(sample, votes);
    const bool fits = spot_draw_from_files(sample, votes, &none) == STATUS_OK || sample->stamp[0] != '\0';
    input_free(&none);
    *importer = before;
    return fits;
}

/* From here on, the sample and the answers name their cases as the members' workbooks now do. */
static enum status spot_keep_stored_cells(struct spot_sample *sample, enum reading_release release) {
    sample->session->run.importer.stored_cells = release;
    const char *place = sample->session->run.invocation->values[SPOT_SAMPLE];
    if (!sample->input.is_workbook || place == NULL || !spot_is_plain_file(place)) return STATUS_OK;
    free(sample->sheet.rows);
    input_free(&sample->input);
    sample->sheet = (struct sample_sheet){.stamp = sample->sheet.stamp};
    return spot_load_sample(sample);
}

static enum status spot_add_way_back(struct importer *importer, enum status status, const char *way) {
    char *text = importer->error.text;
    const size_t used = strlen(text);
    if (status == STATUS_CONFLICT)
        (void)snprintf(text + used, sizeof importer->error.text - used, ". If an earlier release drew the sample, %s",
                       way);
    return status;
}

/* Returns the refusal `status`, unless a reading fits. */
static enum status spot_draw_as_earlier(struct spot_sample *sample, struct spot_votes *votes, enum status status,
                                        struct input *ret_certificate) {
    static const char *const names[RELEASES_COUNT] = {
        [RELEASE_0_9] = "0.9.0", [RELEASE_0_8] = "0.8.0", [RELEASE_0_7] = "0.7.0"};
    struct importer *importer = &sample->session->run.importer;
    if (!spot_can_read_again(sample))
        return spot_add_way_back(importer, status, "give plain files, so that its reading can be tried");
    enum reading_release release = RELEASE_0_9;
    while (release < RELEASES_COUNT && !spot_try_release(sample, votes, release)) release++;
    spot_forget_votes(sample, votes);
    if (release == RELEASES_COUNT)
        return importer->has_read_workbook
                   ? spot_add_way_back(importer, status,
                                       "only that release gives its table: it has misread some cells of workbooks")
                   : status;
    importer_note(importer, "%s fits these files only as %s has read them, so they are read again",
                  sample->input.name, names[release]);
    if (importer->has_read_workbook) TRY(spot_keep_stored_cells(sample, release));
    importer->guide.release = release;
    status = spot_draw_from_files(sample, votes, ret_certificate);
    importer->guide.release = RELEASE_LATEST;
    known_warn(
        sample->session->warnings,
        "the members' files are read as in %s, since %s was drawn so. The bound holds, but that reading has faults: see the changelog, and draw the next sample anew",
        names[release], sample->input.name);
    return status;
}

/* Today's reading goes first. If it fits, it has the very votes that were kept, and answers can be held against the members' files. */
enum status spot_draw_as_drawn(struct spot_sample *sample, struct spot_votes *votes, struct input *ret_certificate) {
    char *error = sample->session->run.importer.error.text;
    struct text why = {0};
    const enum status refusal = spot_draw_from_files(sample, votes, ret_certificate);
    if (refusal == STATUS_OK || sample->stamp[0] != '\0' || sample->sheet.count == 0 ||
        sample->votes->minutes.predictions != NULL)
        return refusal;
    enum status status = spot_draw_from_kept(sample, votes, &why);
    if (status == STATUS_NOT_FOUND) status = spot_draw_as_earlier(sample, votes, refusal, ret_certificate);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND && sample->stamp[0] == '\0' && why.bytes > 0)
        (void)snprintf(error + strlen(error), IMPORT_SENTENCE_BYTES - strlen(error), ". %.*s", (int)why.bytes,
                       why.data);
    text_free(&why);
    return status;
}
