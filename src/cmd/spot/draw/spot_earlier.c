/* Reads the members' files as an earlier release did, for a sample that it has drawn. A sample costs a person's day, and its stamp is bound to the
 * votes as they were read then. The stamp also proves when a reading is that one, and the bound holds whatever the votes say. */
#include <stdlib.h>
#include <sys/stat.h>

#include "cmd/spot/spot_job.h"
#include "import/jury/known.h"
#include "reader/layout/layouts.h"

static bool spot_can_read_again(const struct spot_job *job) {
    const struct invocation *invocation = job->run.invocation;
    struct stat about;
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (strcmp(invocation->arguments[i], "-") == 0 || stat(invocation->arguments[i], &about) != 0 ||
            !S_ISREG(about.st_mode))
            return false;
    return true;
}

static void spot_forget_votes(struct spot_job *job) {
    predictions_free(&job->predictions);
    free(job->subjects);
    free(job->offsets);
    free(job->draw);
    job->predictions = (struct predictions){0};
    job->subjects = NULL;
    job->offsets = NULL;
    job->draw = NULL;
    job->stamp[0] = '\0';
    memset(job->members, 0, sizeof job->members);
    (void)json_array_clear(job->names.json);
    (void)json_array_clear(job->notes.json);
    (void)json_array_clear(job->warnings);
    layouts_forget(job->run.importer.layouts);
}

/* Whether the sample's stamp fits that release's reading. */
static bool spot_try_release(struct spot_job *job, enum reading_release release,
                             enum status (*draw)(struct spot_job *job)) {
    struct importer *importer = &job->run.importer;
    const struct importer before = *importer;
    importer->ports = importer_quiet_ports();
    importer->guide.release = release;
    spot_forget_votes(job);
    const bool fits = draw(job) == STATUS_OK || job->stamp[0] != '\0';
    *importer = before;
    return fits;
}

static enum status spot_add_way_back(struct importer *importer, enum status status, const char *way) {
    char *text = importer->error.text;
    const size_t used = strlen(text);
    if (status == STATUS_CONFLICT)
        (void)snprintf(text + used, sizeof importer->error.text - used, ". If an earlier release drew the sample, %s",
                       way);
    return status;
}

enum status spot_draw_as_drawn(struct spot_job *job, enum status (*draw)(struct spot_job *job)) {
    static const char *const names[RELEASES_COUNT] = {[RELEASE_0_8] = "0.8.0", [RELEASE_0_7] = "0.7.0"};
    struct importer *importer = &job->run.importer;
    enum status status = draw(job);
    if (status == STATUS_OK || job->stamp[0] != '\0' || job->sheet.count == 0 || job->minutes.predictions != NULL ||
        job->group.certified != NULL)
        return status;
    if (!spot_can_read_again(job))
        return spot_add_way_back(importer, status, "give plain files, so that its reading can be tried");
    enum reading_release release = RELEASE_0_8;
    while (release < RELEASES_COUNT && !spot_try_release(job, release, draw)) release++;
    spot_forget_votes(job);
    if (release == RELEASES_COUNT)
        return importer->has_read_workbook
                   ? spot_add_way_back(importer, status,
                                       "only that release gives its table: it has misread some cells of workbooks")
                   : status;
    importer_note(importer, "%s fits these files only as %s has read them, so they are read again", job->sample.name,
                  names[release]);
    importer->guide.release = release;
    status = draw(job);
    importer->guide.release = RELEASE_LATEST;
    known_warn(
        job->warnings,
        "the members' files are read as in %s, since %s was drawn so. The bound holds, but that reading has faults: see the changelog, and draw the next sample anew",
        names[release], job->sample.name);
    return status;
}
