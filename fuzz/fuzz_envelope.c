/* Fuzz target: pages of feeds. The count of objects is that of a second JSON reader. */
#include <jansson.h>

#include "fuzz_exchange.h"
#include "reader/envelope.h"

static void envelope_check(struct slice input, envelope_reader *read, const char *key) {
    static struct tokens tokens;
    struct envelope envelope;
    tokens_init(&tokens, input);
    if (read(&tokens, &envelope) != STATUS_OK) {
        check_blame(&tokens, input.bytes);
        return;
    }
    json_t *page = json_loadb((const char *)input.data, input.bytes, JSON_REJECT_DUPLICATES, NULL);
    const json_t *list = json_object_get(page, key);
    if (json_is_object(list)) list = json_object_get(list, "Attribute");
    require(page == NULL || json_array_size(list) == envelope.count);
    require(envelope.next[ENVELOPE_NEXT_BYTES_MAX] == '\0');
    json_decref(page);
}

/* An event that passes must not hold its feed up. */
static void envelope_check_event(struct slice input) {
    static struct tokens tokens;
    struct envelope envelope;
    struct reports reports = {.is_page = true};
    tokens_init(&tokens, input);
    if (envelope_read_event(&tokens, &envelope) != STATUS_OK) return;
    tokens_init(&tokens, input);
    require(exchange_read_misp(&tokens, &reports) == STATUS_OK);
    reports_free(&reports);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    envelope_check(slice_of(data, bytes), envelope_read_taxii, "objects");
    envelope_check(slice_of(data, bytes), envelope_read_misp, "response");
    envelope_check_event(slice_of(data, bytes));
    return 0;
}
