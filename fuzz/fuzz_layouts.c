/* Fuzz target: any file of votes, after a byte that says how it is used. The layouts that were guessed and saved give the same predictions again.
 * After a form feed may come any file of layouts to read it by. */
#include "reader/guess/proposal.h"
#include "reader/guess/row_order.h"
#include "reader/layout/layouts.h"
#include "reader/sniff.h"
#include "require.h"

struct fuzz_layouts_run {
    bool wants_scores, wants_answers;
    uint64_t digest;
};

static enum status fuzz_layouts_take(void *context, const struct prediction *row, struct upload *upload,
                                     struct blame *ret_blame) {
    struct fuzz_layouts_run *run = context;
    (void)upload, (void)ret_blame;
    run->digest = short_hash_fold(run->digest ^ row_order_hash(row->subject),
                                  run->wants_answers ? row->truth : row->digest ^ row_order_hash(row->judge));
    return STATUS_OK;
}

/* Returns the saved layouts, or NULL after a refusal. */
static char *fuzz_layouts_read(struct slice text, struct slice pinned, struct fuzz_layouts_run *run) {
    struct layouts *layouts = layouts_open();
    struct guide guide = {0};
    struct blame blame;
    struct upload upload;
    const char *odd;
    char *saved = NULL, *copy = malloc(text.bytes);
    require(copy != NULL);
    memcpy(copy, text.data, text.bytes);
    layouts->lists_labels = true;
    if (pinned.bytes == 0) proposal_doubt_classes(layouts->proposal);
    if (pinned.bytes == 0 || layouts_pin(layouts, pinned, &guide, &blame) == STATUS_OK) {
        json_t *topic = json_pack("{s:o}", "hypotheses",
                                  pinned.bytes > 0 ? json_incref(layouts_pinned(layouts, "classes"))
                                                   : upload_find_classes(&text, 1, &guide));
        struct upload_reading reading = {.topic = topic,
                                         .predict = fuzz_layouts_take,
                                         .context = run,
                                         .guide = &guide,
                                         .layouts = layouts,
                                         .name = "a",
                                         .wants_scores = run->wants_scores,
                                         .wants_answers = run->wants_answers};
        enum status status = sniff_format(text) == SNIFFED_TABLE
                                 ? upload_from_csv(copy, text.bytes, &reading, &upload, &blame)
                                 : upload_from_json(copy, text.bytes, &reading, &upload, &blame);
        if (status == STATUS_OK) status = proposal_check_classes(layouts, &odd, &blame);
        json_t *json = layouts_save(layouts, &guide, status == STATUS_OK ? NULL : blame.text);
        require(json != NULL);
        saved = status == STATUS_OK ? json_dumps(json, 0) : NULL;
        json_decref(json);
        json_decref(topic);
        upload_free(&upload);
    }
    layouts_close(layouts);
    free(copy);
    return saved;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (bytes < 2) return 0;
    const uint8_t *end = data + bytes, *feed = memchr(data + 2, '\f', bytes - 2);
    const struct slice text = slice_of(data + 1, (size_t)((feed != NULL ? feed : end) - data - 1));
    struct fuzz_layouts_run first = {data[0] & 1, data[0] & 2, 0}, second = first;
    char *saved = fuzz_layouts_read(
        text, feed != NULL ? slice_of(feed + 1, (size_t)(end - feed - 1)) : slice_of(NULL, 0), &first);
    if (saved != NULL && feed == NULL && first.digest != 0) {
        char *again = fuzz_layouts_read(text, slice_of_text(saved), &second);
        require(again != NULL && first.digest == second.digest);
        free(again);
    }
    free(saved);
    return 0;
}
