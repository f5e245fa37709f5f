/* Reads a sample that was drawn earlier, from --sample or from the page's own sheet. Its stamp repeats the draw. */
#include <unistd.h>

#include "import/weigh/offline.h"
#include "labels_cli/spot/draw/spot_draw.h"

enum status spot_adopt_sheet(const struct spot_sample *sample, struct sample_sheet *sheet, const char *name) {
    sheet->has_exact_words = true;
    if (!sheet->has_more_columns) return STATUS_OK;
    return importer_fail(&sample->session->run.importer, STATUS_CONFLICT,
                         "%s has further columns, which the page would lose; keep a copy, and remove them", name);
}

/* Terms that are chosen with an eye on the result void the bound, so those of the draw stand. Older samples record none. */
static enum status spot_adopt_terms(struct spot_sample *sample) {
    const struct invocation *invocation = sample->session->run.invocation;
    const struct credimus_spot_terms *drawn = &sample->sheet.terms;
    char then[SAMPLE_TERMS_BYTES], now[SAMPLE_TERMS_BYTES];
    if (drawn->one_in == 0) return STATUS_OK;
    if (!option_given(invocation, SPOT_ONE_IN)) sample->terms.one_in = drawn->one_in;
    if (option_given(invocation, SPOT_OTHER_TERMS)) return STATUS_OK;
    if (!option_given(invocation, SPOT_CONFIDENCE) && !option_given(invocation, SPOT_BY_CLASS)) {
        sample->terms.confidence = drawn->confidence;
        sample->terms.is_by_class = drawn->is_by_class;
    }
    sample_write_terms(drawn, then);
    sample_write_terms(&sample->terms, now);
    if (strcmp(then, now) == 0) return STATUS_OK;
    return importer_fail(
        &sample->session->run.importer, STATUS_CONFLICT,
        "%s was drawn for %s, and terms that are chosen afterwards add errors; leave them out, or add --other-terms to decide it at %s",
        sample->input.name, then, now);
}

enum status spot_load_sample(struct spot_sample *sample) {
    const struct invocation *invocation = sample->session->run.invocation;
    struct importer *importer = &sample->session->run.importer;
    const struct credimus_stamp typed = sample->sheet.stamp, *drawn = &sample->sheet.stamp;
    struct blame blame;
    sample->is_resumed =
        spot_has_page(sample->session) && access(sample->session->paths.of[SPOT_FILE_SAMPLE], F_OK) == 0;
    const char *place =
        sample->is_resumed ? sample->session->paths.of[SPOT_FILE_SAMPLE] : invocation->values[SPOT_SAMPLE];
    if (spot_has_page(sample->session) && !sample->is_resumed &&
        access(sample->session->paths.of[SPOT_FILE_REVIEW], F_OK) == 0)
        return importer_fail(
            importer, STATUS_CONFLICT, "%s is there without its sample, %s; put that back, or give -o another name",
            sample->session->paths.of[SPOT_FILE_REVIEW], sample->session->paths.of[SPOT_FILE_SAMPLE]);
    if (place == NULL) return STATUS_OK;
    const bool is_of_group = invocation->command->remote ||
                             !(option_given(invocation, SPOT_DRAW) || option_given(invocation, SPOT_SAMPLE));
    TRY(input_load(importer, place, &sample->input));
    const enum status status = sample_read(sample->input.text, sample->input.bytes,
                                           is_of_group ? SAMPLE_OF_GROUP : SAMPLE_OF_FILES, &sample->sheet, &blame);
    if (status != STATUS_OK) return input_refuse(importer, sample->input.name, status, &blame, "");
    if (!is_of_group) TRY(spot_adopt_terms(sample));
    if (typed.size > 0 && typed.size != sample->sheet.count)
        importer_note(importer,
                      "warning: %s has %u cases, and a sample can't grow or shrink, so --draw %u is passed over",
                      sample->input.name, sample->sheet.count, typed.size);
    if (sample->is_resumed) {
        TRY(spot_adopt_sheet(sample, &sample->sheet, place));
        importer_note(
            importer,
            "resuming: the sample and its answers come only from %s. For another batch, give -o another name", place);
    }
    if ((typed.witnesses == 0 || typed.witnesses == drawn->witnesses) &&
        (!option_given(invocation, SPOT_SEED) || strcmp(typed.seed, drawn->seed) == 0))
        return STATUS_OK;
    return importer_fail(
        importer, STATUS_CONFLICT,
        "%s was drawn with --witnesses %u --seed %s, which can't be changed afterwards; leave them out",
        sample->input.name, drawn->witnesses, drawn->seed);
}
