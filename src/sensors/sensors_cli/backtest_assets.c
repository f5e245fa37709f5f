#include "sensors_cli/backtest_assets.h"

#include <stdio.h>
#include <stdlib.h>

#include "arrays/backtest.h"
#include "base/check.h"
#include "cli/options.h"
#include "publish/track_json.h"
#include "sensors_cli/record_assets.h"

/* Returns the counts of each hypothesis of the first asset, then the next one's, and so on. */
static struct asset_counts *backtest_assets_count(const struct credimus_trial *trial,
                                                  const struct credimus_trial_result *result) {
    struct asset_counts *all = calloc((size_t)trial->assets_count * trial->terms.hypotheses, sizeof *all);
    CHECK(all != NULL);
    for (size_t at = 0; at < result->questions; at++) {
        struct asset_counts *of = all + (size_t)result->assets[at] * trial->terms.hypotheses;
        const int8_t verdict = result->verdicts[at], truth = result->truths[at];
        if (verdict >= 0) of[verdict].said++;
        if (truth >= 0) asset_counts_answer(of, verdict >= 0 ? (uint32_t)verdict : TRACK_NONE, (uint32_t)truth, true);
    }
    return all;
}

void backtest_assets_put(const struct invocation *invocation, const struct credimus_trial *trial,
                         const struct credimus_trial_result *result, const struct slice *hypotheses,
                         struct text *json) {
    const bool wants_all = option_named(invocation, "by-asset") != NULL;
    const uint32_t count = trial->terms.hypotheses, one_in = result->record->terms.one_in;
    struct asset_counts *all = backtest_assets_count(trial, result);
    uint32_t shown = 0;
    text_put_text(json, "[");
    for (uint32_t asset = 0; asset < trial->assets_count; asset++) {
        const struct asset_counts *of = all + (size_t)asset * count;
        bool is_shown = wants_all;
        for (uint32_t h = 0; h < count && trial->assets_count > 1; h++) is_shown |= asset_is_far_over(&of[h], one_in);
        if (!is_shown) continue;
        text_put_text(json, shown++ > 0 ? ", {\"asset\": " : "{\"asset\": ");
        text_put_string(json, slice_of_text(trial->assets[asset]));
        track_json_put_asset(json, of, hypotheses, count, one_in);
        text_put_text(json, "}");
    }
    text_put_text(json, "]");
    CHECK(!json->failed);
    free(all);
}

void backtest_assets_print(const struct invocation *invocation, struct slice list) {
    json_t *assets = json_loadb((const char *)list.data, list.bytes, 0, NULL);
    json_t *all = json_pack("{s:o}", "assets", assets);
    CHECK(all != NULL);
    if (json_array_size(assets) > 0) {
        (void)puts(
            option_named(invocation, "by-asset") != NULL
                ? ""
                : "\nThe bound is the whole topic's. Lately, these assets were far over it; --by-asset shows all.");
        record_assets_print_table(all);
    }
    json_decref(all);
}
