/* Fuzz target: a workbook gives a sound table or a refusal. Checksums would stop every mutation, so the input is also taken for the parts of one,
 * with form feeds between them. */
#include <zip.h>

#include "reader/table/csv.h"
#include "reader/table/workbook.h"
#include "require.h"
#include "text/scan.h"

static void fuzz_workbook_read(struct slice file) {
    struct blame blame = {0};
    struct csv_record row;
    char *text = NULL;
    size_t bytes = 0;
    enum status status =
        workbook_read(file, NULL, (enum reading_release)(file.bytes % 4 == 0 ? RELEASE_0_8 : RELEASE_LATEST), &text,
                      &bytes, &blame);
    require(status == STATUS_OK ? bytes > 0 : status == STATUS_NOT_FOUND || blame.text[0] != '\0');
    if (status != STATUS_OK) return;
    struct csv csv = csv_of(text, bytes);
    for (uint32_t width = 0; (status = csv_next(&csv, &row)) == STATUS_OK; width = row.count)
        require(width == 0 || row.count == width);
    require(status == STATUS_NOT_FOUND);
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const char *const names[] = {"xl/_rels/workbook.xml.rels", "xl/workbook.xml", "xl/styles.xml",
                                        "xl/Sheet1.xml", "xl/sharedStrings.xml"};
    static uint8_t file[1 << 20];
    struct slice rest = slice_of(data, bytes);
    fuzz_workbook_read(rest);
    zip_source_t *source = zip_source_buffer_create(NULL, 0, 0, NULL);
    zip_t *archive = zip_open_from_source(source, ZIP_TRUNCATE, NULL);
    zip_source_keep(source);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const struct slice part = scan_until(&rest, "\f");
        require(zip_file_add(archive, names[i], zip_source_buffer(archive, part.data, part.bytes, 0), 0) >= 0 &&
                zip_set_file_compression(archive, i, ZIP_CM_STORE, 0) == 0);
    }
    require(zip_close(archive) == 0 && zip_source_open(source) == 0);
    fuzz_workbook_read(slice_of(file, (size_t)zip_source_read(source, file, sizeof file)));
    zip_source_free(source);
    return 0;
}
