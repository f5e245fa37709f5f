/* Fuzz target: a sample's kept votes. What is accepted can be drawn from, and gives the same stamp once it is written and read again. */
#include <stdlib.h>
#include <zlib.h>

#include "arrays/draw.h"
#include "jury/kept_votes.h"
#include "reader/layout/layouts.h"
#include "require.h"
#include "text/text.h"

static void fuzz_kept_put(void *context, struct slice piece) { text_put(context, piece.data, piece.bytes); }

/* Otherwise no change to the head would get past its checksum. */
static void fuzz_kept_mend(uint8_t *file, size_t bytes) {
    uint8_t *first = memchr(file, '\n', bytes);
    uint8_t *second = first != NULL ? memchr(first + 1, '\n', (size_t)(file + bytes - first - 1)) : NULL;
    if (second == NULL) return;
    struct writer writer = writer_of(second + 1, (size_t)(file + bytes - second - 1));
    writer_put_u32(&writer, (uint32_t)crc32_z(0, first + 1, (size_t)(second - first - 1)));
}

static void fuzz_kept_report(const json_t *head) {
    struct importer importer = {.layouts = layouts_open()};
    kept_votes_restore(head, &importer);
    json_decref(layouts_report(importer.layouts, &importer.guide));
    (void)layouts_role_in_votes(importer.layouts, slice_of_text("id"));
    layouts_close(importer.layouts);
}

/* Writes the file again, and its stamp if there can be a draw. */
static bool fuzz_kept_copy(struct slice file, struct text *copy, char ret_stamp[CREDIMUS_STAMP_SIZE]) {
    struct predictions predictions = {0};
    json_t *head;
    const bool is_read = kept_votes_read(file, &head, &predictions) == STATUS_OK;
    if (is_read) {
        const struct lineup *lineup = &predictions.lineup;
        const struct crowd_votes *crowd = lineup_crowd(lineup);
        struct credimus_guesses members[MEMBERS_MAX];
        const char *classes[HYPOTHESES_MAX], *fault;
        uint64_t *offsets;
        char *subjects = dictionary_dissolve(&predictions.subjects, &offsets);
        for (uint32_t j = 0; j < lineup->judges_count && crowd == NULL; j++)
            members[j] = (struct credimus_guesses){lineup->judges[j].answers, lineup->judges[j].gaps, lineup->count};
        for (uint32_t c = 0; c < lineup->classes; c++)
            classes[c] = json_string_value(json_array_get(predictions.hypotheses, c));
        const struct credimus_votes votes = {
            members, classes, subjects, offsets, lineup->count, lineup->judges_count, lineup->classes};
        const size_t bytes = draw_crowd_size(&votes, crowd, 2);
        struct credimus_draw *draw = malloc(bytes);
        require(draw != NULL);
        if (draw_crowd(&votes, crowd, &(struct credimus_stamp){.size = 2, .seed = "1"}, draw, bytes, &fault) == 0)
            credimus_stamp_write(&draw->stamp, ret_stamp);
        kept_votes_write(head, &votes, crowd, fuzz_kept_put, copy);
        fuzz_kept_report(head);
        free(draw);
        free(subjects);
        free(offsets);
    }
    json_decref(head);
    predictions_free(&predictions);
    return is_read;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    char stamp[CREDIMUS_STAMP_SIZE] = "", again[CREDIMUS_STAMP_SIZE] = "";
    struct text first = {0}, second = {0};
    if (bytes == 0) return 0;
    uint8_t *file = malloc(bytes);
    require(file != NULL);
    fuzz_kept_mend(memcpy(file, data, bytes), bytes);
    if (fuzz_kept_copy(slice_of(file, bytes), &first, stamp)) {
        require(fuzz_kept_copy(slice_of(first.data, first.bytes), &second, again));
        require(strcmp(stamp, again) == 0);
    }
    text_free(&first);
    text_free(&second);
    free(file);
    return 0;
}
