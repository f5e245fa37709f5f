/* Fuzz target: the file of `credimus backup --all`. No name that the reader hands out leads out of its folder. Since no fuzzer
 * would keep a header's checksum, the input is also read with those of its headers mended. */
#include <stdlib.h>
#include <string.h>

#include "recovery/archive.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

enum { FUZZ_ARCHIVE_SUM_AT = 148, FUZZ_ARCHIVE_MAGIC_AT = 257 };

static void fuzz_archive_read(uint8_t *data, size_t bytes) {
    struct config_detail detail;
    struct archive archive = {.stream = fmemopen(data, bytes, "r"), .path = "input", .detail = &detail};
    struct archive_manifest manifest;
    struct archive_entry entry;
    require(archive.stream != NULL);
    if (archive_open(&archive, &manifest) == STATUS_OK) {
        require(manifest.name[0] != '\0' && strpbrk(manifest.name, "/. ") == NULL);
        while (archive_next(&archive, &entry) == STATUS_OK)
            require(entry.name[0] != '\0' && strchr(entry.name, '/') == NULL && strcmp(entry.name, "..") != 0);
        archive_manifest_free(&manifest);
    }
    (void)fclose(archive.stream);
}

static void fuzz_archive_mend(uint8_t *header) {
    unsigned sum = 0;
    memset(header + FUZZ_ARCHIVE_SUM_AT, ' ', 8);
    for (size_t i = 0; i < TAR_BLOCK_BYTES; i++) sum += header[i];
    (void)snprintf((char *)header + FUZZ_ARCHIVE_SUM_AT, 7, "%06o", sum & 0777777);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (bytes == 0) return 0;
    uint8_t *copy = malloc(bytes);
    require(copy != NULL);
    memcpy(copy, data, bytes);
    fuzz_archive_read(copy, bytes);
    for (size_t at = 0; at + TAR_BLOCK_BYTES <= bytes; at += TAR_BLOCK_BYTES)
        if (copy[at + FUZZ_ARCHIVE_MAGIC_AT] == 'u') fuzz_archive_mend(copy + at);
    fuzz_archive_read(copy, bytes);
    free(copy);
    return 0;
}
