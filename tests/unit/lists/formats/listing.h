/* Reads any file, and says what it claims. */
#ifndef TESTS_UNIT_EXCHANGE_LISTING_H
#define TESTS_UNIT_EXCHANGE_LISTING_H

#include "../../tables/reader/fixture.h"
#include "feeds/weigh/claims.h"
#include "formats/exchange.h"

static struct blame blame;
static char listed[4096];
static struct guide guide;
static bool has_covers;

/* Fills `listed` with the claims; those for benign begin with a minus, and exceptions with "!". As in Clash, "+." stands for a
 * name and those below it, and "." for those only. */
static inline enum status listing_read(const char *text) {
    static struct model model;
    struct claims claims;
    char *copy = strdup(text);
    assert_non_null(copy);
    if (model.hypotheses_count == 0) model_default(&model);
    reports_free(&reports);
    reports.now_us = UINT64_C(1790925600000000);
    reports.guide = &guide;
    reports.has_covers = has_covers;
    enum status status = exchange_read(sniff_format(slice_of_text(text)), copy, strlen(text), &reports, &blame);
    free(copy);
    TRY(status);
    assert_int_equal(claims_of(&reports, &model, &claims, &blame), STATUS_OK);
    struct writer writer = writer_of(listed, sizeof listed - 1);
    for (uint32_t i = 0; i < claims.count; i++) {
        if (i > 0) writer_put_text(&writer, " ");
        if (claims.list[i].llr < 0) writer_put_text(&writer, "-");
        if (claims.list[i].llr == 0) writer_put_text(&writer, "!");
        writer_put_text(&writer, (const char *[]){"", "+.", "."}[claims.list[i].reach]);
        writer_put(&writer, claims.list[i].subject.data, claims.list[i].subject.bytes);
        assert_ptr_equal(claims_find(&claims, claims.list[i].subject), &claims.list[i]);
    }
    listed[writer.bytes] = '\0';
    claims_free(&claims);
    return STATUS_OK;
}

static inline void listing_expect(const char *text, const char *expected) {
    if (listing_read(text) != STATUS_OK) fail_msg("%s: %s", text, blame.text);
    if (strcmp(listed, expected) != 0) fail_msg("%s lists %s, not %s", text, listed, expected);
}

static inline int listing_tear_down(void **state) {
    guide = (struct guide){0};
    has_covers = false;
    return exchange_tear_down(state);
}

#endif
