/* Fuzz target: any file, from its packed bytes to its claims. Every claim is a canonical subject, and appears once.
 * Only names reach below, and an exception lies within a cover. A list that stays in entries, as for `combine`, claims the same. */
#include "feeds/weigh/claims.h"
#include "fuzz_exchange.h"
#include "reader/unpack.h"
#include "text/scan.h"

static bool fuzz_is_covered(const struct claims *claims, struct slice name) {
    for ((void)scan_until(&name, "."); name.bytes > 0; (void)scan_until(&name, ".")) {
        const struct claim *above = claims_find(claims, name);
        if (above != NULL && above->reach != REACH_ITSELF) return above->llr != 0;
    }
    return false;
}

struct fuzz_intake_walk {
    const struct claims *expected;
    uint32_t count; /* of distinct subjects so far */
};

static void fuzz_intake_compare(void *context, const struct claim *claim) {
    struct fuzz_intake_walk *walk = context;
    const struct claim *first = claims_find(walk->expected, claim->subject);
    require(first != NULL && first <= walk->expected->list + walk->count);
    if (first < walk->expected->list + walk->count) return;
    require(first->llr == claim->llr && first->reach == claim->reach && first->until_us == claim->until_us);
    walk->count++;
}

static void fuzz_check_claims(const struct reports *reports, const struct reports *entries,
                              const struct model *model) {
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
    struct fuzz_intake_walk walk = {.expected = &claims};
    struct claim_taker taker = {.take = fuzz_intake_compare, .context = &walk};
    require(claims_each(entries, model, &taker, &blame) == STATUS_OK && walk.count == claims.count);
    claims_free(&claims);
}

/* A reader may change the text, so it gets a copy. */
static enum status fuzz_intake_read(struct slice file, struct reports *reports) {
    struct blame blame = {0};
    size_t bytes = file.bytes;
    char *text = malloc(bytes);
    if (text == NULL) abort();
    memcpy(text, file.data, bytes);
    enum status status = unpack_text(&text, &bytes, &blame);
    if (status == STATUS_OK)
        status = exchange_read(sniff_format(slice_of(text, bytes)), text, bytes, reports, &blame);
    free(text);
    require(status == STATUS_OK || (blame.text[0] != '\0' && is_printable(blame.text)));
    return status;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct model model;
    struct reports reports = {.has_covers = bytes % 4 != 0};
    struct reports entries = {.has_covers = reports.has_covers, .keeps_entries = true};
    if (bytes == 0) return 0;
    if (model.hypotheses_count == 0) model_default(&model);
    enum status status = fuzz_intake_read(slice_of(data, bytes), &reports);
    require(fuzz_intake_read(slice_of(data, bytes), &entries) == status);
    if (status == STATUS_OK) fuzz_check_claims(&reports, &entries, &model);
    reports_free(&reports);
    reports_free(&entries);
    return 0;
}
