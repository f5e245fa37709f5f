/* Fuzz target: JSON files of evidence (import_check.h). */
#include "import_check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static enum status fuzz_import_json_read_json(char *text, size_t bytes, struct upload_reading *reading,
                                              struct upload *ret_upload, struct blame *ret_blame) {
    return upload_from_json(text, bytes, reading, ret_upload, ret_blame);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    import_check(fuzz_import_json_read_json, data, bytes);
    return 0;
}
