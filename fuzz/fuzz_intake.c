/* Fuzz target: any file, from its packed bytes to its claims. Every claim is a canonical subject, and appears once.
 * Only names reach below, and an exception lies within a cover. */
#include "fuzz_exchange.h"
#include "import/weigh/claims.h"
#include "reader/unpack.h"
#include "text/scan.h"

static bool fuzz_is_covered(const struct claims *claims, struct slice name) {
    for ((void)scan_until(&name, "."); name.bytes > 0; (void)scan_until(&name, ".")) {
        const struct claim *above = claims_find(claims, name);
        if (above != NULL && above->reach != REACH_ITSELF) return above->llr != 0;
    }
    return false;
}

static void fuzz_check_claims(const struct reports *reports, const struct model *model) {
    struct claims claims;
    struct subject subject;
    struct cover_key key;
    struct blame blame;
    require(claims_of(reports, model, &claims, &blame) == STATUS_OK);
    for (const struct claim *claim = claims.list; claim < claims.list + claims.count; claim++) {
        require(field_text_valid(claim->subject, SUBJECT_BYTES_MAX) && claims_find(&claims, claim->subject) == claim);
        subject_of(claim->subject, &subject);
        require(slice_equal(subject_text(&subject), claim->subject));
        if (claim->reach != REACH_ITSELF || claim->llr == 0)
            require(reports->has_covers && cover_key_of(claim->subject, &key) == COVER_NAME);
        require(claim->llr != 0 || fuzz_is_covered(&claims, claim->subject));
    }
    claims_free(&claims);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct model model;
    struct reports reports = {.has_covers = bytes % 4 != 0};
    struct blame blame = {0};
    if (bytes == 0) return 0;
    char *text = malloc(bytes);
    if (text == NULL) abort();
    if (model.hypotheses_count == 0) model_default(&model);
    memcpy(text, data, bytes);
    enum status status = unpack_text(&text, &bytes, &blame);
    if (status == STATUS_OK)
        status = exchange_read(sniff_format(slice_of(text, bytes)), text, bytes, &reports, &blame);
    free(text);
    if (status == STATUS_OK) fuzz_check_claims(&reports, &model);
    require(status == STATUS_OK || (blame.text[0] != '\0' && is_printable(blame.text)));
    reports_free(&reports);
    return 0;
}
