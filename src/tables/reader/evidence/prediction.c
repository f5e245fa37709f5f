/* What every receiver of predictions checks (reader/evidence/prediction.h). */
#include "reader/evidence/prediction.h"

#include "wire/field.h"

enum status prediction_check_subject(struct slice subject, uint64_t line, struct blame *ret_blame) {
    if (field_text_valid(subject, SUBJECT_BYTES_MAX)) return STATUS_OK;
    return blame_line(
        ret_blame, line, STATUS_BAD_VALUE,
        "a subject has 1 to %d bytes and no control character; name a column of ids with --column subject=NAME",
        SUBJECT_BYTES_MAX);
}
