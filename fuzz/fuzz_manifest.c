/* Fuzz target: manifests of static MISP feeds. No name can leave the folder, and a second JSON reader finds them all. */
#include <jansson.h>

#include "formats/intel/manifest.h"
#include "fuzz_exchange.h"

static void manifest_check(const struct manifest *manifest, struct slice input) {
    json_t *json = json_loadb((const char *)input.data, input.bytes, JSON_REJECT_DUPLICATES, NULL);
    require(json == NULL || json_object_size(json) == (size_t)manifest->count + manifest->invalid);
    for (uint32_t i = 0; i < manifest->count; i++) {
        const char *uuid = manifest->events[i].uuid;
        require(strlen(uuid) == MANIFEST_UUID_BYTES && is_printable(uuid) && strpbrk(uuid, "./\\?#%") == NULL);
        require(json == NULL || json_is_object(json_object_get(json, uuid)));
    }
    json_decref(json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct tokens tokens;
    struct manifest manifest;
    tokens_init(&tokens, slice_of(data, bytes));
    if (manifest_read(&tokens, &manifest) == STATUS_OK)
        manifest_check(&manifest, slice_of(data, bytes));
    else
        check_blame(&tokens, bytes);
    free(manifest.events);
    return 0;
}
