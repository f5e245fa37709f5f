/* Fuzz target: the file of `credimus backup --all`, and the note that it leaves. No name that the reader hands out leads out of its folder. Since no fuzzer
 * would keep a header's checksum, the input is also read with those of its headers mended. */
#include <stdlib.h>
#include <string.h>

#include "recovery/archive.h"
#include "recovery/backup_note.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

enum { FUZZ_ARCHIVE_SUM_AT = 148, FUZZ_ARCHIVE_MAGIC_AT = 257 };

static void fuzz_archive_read(uint8_t *data, size_t bytes) {
    struct config_detail detail;
    struct archive archive = {.stream = fmemopen(data, bytes, "r"), .path = "input", .detail = &detail};
    struct archive_entry entry;
    enum status status;
    require(archive.stream != NULL);
    while ((status = archive_next(&archive, &entry)) == STATUS_OK)
        require(entry.name[0] != '\0' && strchr(entry.name, '/') == NULL && strcmp(entry.name, "..") != 0);
    if (status == STATUS_NOT_FOUND)
        require(archive.manifest.name[0] != '\0' && strpbrk(archive.manifest.name, "/. ") == NULL);
    archive_free(&archive);
    (void)fclose(archive.stream);
}

static void fuzz_archive_mend(uint8_t *header) {
    unsigned sum = 0;
    memset(header + FUZZ_ARCHIVE_SUM_AT, ' ', 8);
    for (size_t i = 0; i < TAR_BLOCK_BYTES; i++) sum += header[i];
    (void)snprintf((char *)header + FUZZ_ARCHIVE_SUM_AT, 7, "%06o", sum & 0777777);
}

/* What `status` says of a note goes into JSON and onto a terminal. */
static void fuzz_archive_read_note(const uint8_t *data, size_t bytes) {
    static const struct roster roster = {.epoch = 1, .height = 5};
    char sentence[BACKUP_NOTE_SENTENCE_BYTES];
    json_t *note = json_loadb((const char *)data, bytes, 0, NULL), *trusted = json_object();
    backup_note_compare(note, trusted, &(struct hash){0}, &roster, 1000000000, sentence);
    for (const char *at = sentence; *at != '\0'; at++) require(*at >= ' ' && *at <= '~');
    json_decref(trusted);
    json_decref(note);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    if (bytes == 0) return 0;
    fuzz_archive_read_note(data, bytes);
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
