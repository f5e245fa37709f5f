/* Fuzz target: subjects. Whatever the text, its subject fits, can be shown, is its own canonical spelling, and comes back
 * from the STIX pattern that it makes. A dotted quad is read as the C library reads it. */
#include <stdlib.h>

#include "../tests/unit/engine/subject/quad_oracle.h"
#include "codec/utf8.h"
#include "require.h"
#include "subject/subject.h"
#include "wire/field.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_subject_check_same(struct slice text, const struct subject *subject) {
    struct subject again;
    subject_of(text, &again);
    require(again.kind == subject->kind && slice_equal(subject_text(&again), subject_text(subject)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    char pattern[SUBJECT_PATTERN_BYTES];
    struct subject subject;
    require(quad_oracle_check(slice_of(data, bytes)) == NULL);
    if (!utf8_valid(slice_of(data, bytes))) return 0;
    subject_of(slice_of(data, bytes), &subject);
    require(subject.bytes == 0 || field_text_valid(subject_text(&subject), SUBJECT_BYTES_MAX));
    fuzz_subject_check_same(subject_text(&subject), &subject);
    size_t pattern_bytes = subject_pattern(&subject, pattern);
    require((pattern_bytes == 0) == (subject.kind == SUBJECT_TEXT));
    if (pattern_bytes > 0) fuzz_subject_check_same(slice_of(pattern, pattern_bytes), &subject);
    return 0;
}
