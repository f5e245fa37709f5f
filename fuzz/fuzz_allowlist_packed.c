/* Fuzz target: the entries that a confined child hands back. What is accepted packs to as many bytes again, and can be
 * asked about any kind of subject. */
#include <stdlib.h>

#include "publish/allowlist_packed.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const char *const asked[] = {"11.0.0.1", "2001:db8::/32", "www.example.org", "https://example.org/a"};
    struct allowlist list = {0};
    size_t again = bytes;
    if (allowlist_unpack(&list, slice_of(data, bytes)) == STATUS_OK) free(allowlist_pack(&list, &again));
    require(again == bytes);
    allowlist_settle(&list);
    for (size_t i = 0; i < sizeof asked / sizeof *asked; i++) {
        struct subject subject;
        subject_of(slice_of_text(asked[i]), &subject);
        (void)allowlist_covers(&list, &subject);
    }
    allowlist_free(&list);
    return 0;
}
