/* Fuzz target: tables of reports. What is taken is in bounds and can be weighed; what is refused says where and why. */
#include "fuzz_exchange.h"
#include "reader/sniff.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct model model;
    struct reports reports = {0};
    struct blame blame = {.line = 0};
    char *text = malloc(bytes + 1);
    if (text == NULL) abort();
    if (model.hypotheses_count == 0) model_default(&model);
    (void)sniff_format(slice_of(data, num_min_size(bytes, SNIFF_BYTES)));
    if (bytes > 0) memcpy(text, data, bytes);
    enum status status = exchange_read_table(text, bytes, &reports, &blame);
    if (status == STATUS_OK) {
        check_table(&reports, &model);
    } else {
        require(blame.text[0] != '\0' && is_printable(blame.text) && blame.line <= bytes + 1);
    }
    reports_free(&reports);
    free(text);
    return 0;
}
