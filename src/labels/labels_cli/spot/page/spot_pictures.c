/* The images that the page can't show, named before anybody labels. A drawn case can't be skipped, so a gap that is found halfway costs the
 * sample. Only the parent may open an image (labels_cli/spot/parent/spot_parent.h), so it is asked, for many at a time. */
#include <limits.h>

#include "conformal/lottery.h"
#include "labels_cli/spot/page/spot_page.h"
#include "text/scan.h"

enum { PICTURES_NAMED_MAX = 5, PICTURES_NAME_BYTES = 120 };

struct pictures_search {
    const char *asked[SPOT_PROBES_MAX];
    uint32_t asked_count, missing;
    struct text names;
};

/* What the page shows as text, though it was meant as a picture. */
static bool pictures_is_foreign(const char *cell) {
    const char *dot = strrchr(cell, '.');
    if (dot == NULL || dot == cell || strchr(cell, '\n') != NULL) return false;
    if (scan_is(slice_of_text(dot + 1), "tif tiff heic heif svg jxl jp2 psd dcm pgm ppm")) return true;
    return strstr(cell, "://") != NULL && strchr(cell, ' ') == NULL && exhibits_is_image(dot);
}

static void pictures_name(struct pictures_search *search, const char *path) {
    if (search->missing++ < PICTURES_NAMED_MAX)
        text_format(&search->names, "%s\"%.*s\"", search->missing > 1 ? ", " : "", PICTURES_NAME_BYTES, path);
}

static void pictures_ask(struct pictures_search *search) {
    bool is_shown[SPOT_PROBES_MAX];
    if (search->asked_count > 0) spot_parent_probe(search->asked, search->asked_count, is_shown);
    for (uint32_t i = 0; i < search->asked_count; i++)
        if (!is_shown[i]) pictures_name(search, search->asked[i]);
    search->asked_count = 0;
}

json_t *spot_find_missing_images(const struct spot_sample *sample, const uint32_t *rows, uint32_t count) {
    struct pictures_search search = {0};
    char sentence[SPOT_WHY_BYTES];
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t column = 0; column < sample->exhibits.count; column++) {
            const char *cell =
                exhibits_cell(&sample->exhibits, lottery_subject(&sample->votes->all, rows[i]), column);
            if (exhibits_is_image(cell) && strlen(cell) < PATH_MAX)
                search.asked[search.asked_count++] = cell;
            else if (pictures_is_foreign(cell))
                pictures_name(&search, cell);
            if (search.asked_count == SPOT_PROBES_MAX) pictures_ask(&search);
        }
    }
    pictures_ask(&search);
    if (search.missing == 0) return NULL;
    (void)snprintf(
        sentence, sizeof sentence,
        "images that the page can't show: %u, namely %.*s%s. Each must be a PNG, JPEG, GIF, WebP, BMP or AVIF file below the folder of --show, and no link that leaves it",
        search.missing, (int)search.names.bytes, search.names.data,
        search.missing > PICTURES_NAMED_MAX ? " and more" : "");
    text_free(&search.names);
    importer_note(&sample->session->run.importer, "warning: %s", sentence);
    return command_json_text(sentence);
}
