/* What the targets for files of evidence have in common: what is taken is one JSON object a line, with a line of the file each; what is refused says
 * where and why. */
#ifndef FUZZ_IMPORT_CHECK_H
#define FUZZ_IMPORT_CHECK_H

#include "reader/evidence/upload.h"

typedef enum status import_read(char *text, size_t bytes, struct upload_reading *reading, struct upload *ret_upload,
                                struct blame *ret_blame);

void import_check(import_read *read, const uint8_t *data, size_t bytes);

#endif
