/* A dotted quad takes a short way wherever it is read (codec/ipv4.h). Each must end where the C library and the long way do. */
#ifndef TESTS_UNIT_SUBJECT_QUAD_ORACLE_H
#define TESTS_UNIT_SUBJECT_QUAD_ORACLE_H

#include <arpa/inet.h>

#include "codec/ipv4.h"
#include "subject/prefix.h"
#include "subject/subject.h"
#include "wire/lists/cover.h"

/* Returns what is wrong, or NULL. */
static inline const char *quad_oracle_check(struct slice text) {
    char whole[INET_ADDRSTRLEN] = "", written[INET_ADDRSTRLEN];
    uint8_t ours[IPV4_BYTES], theirs[IPV4_BYTES];
    struct subject quick, slow;
    struct cover_key key;
    if (text.bytes > 0 && text.bytes < sizeof whole) memcpy(whole, text.data, text.bytes);
    bool is_quad = inet_pton(AF_INET, whole, theirs) == 1 &&
                   slice_equal(slice_of_text(inet_ntop(AF_INET, theirs, written, sizeof written)), text);
    if (ipv4_read(text, ours) != is_quad) return "only one of us takes it";
    if ((cover_key_of(text, &key) == COVER_ADDRESS && key.bytes[0] == '4') != is_quad) return "its key's kind";
    if (!is_quad) return NULL;
    if (memcmp(ours, theirs, IPV4_BYTES) != 0) return "its bytes";
    if (key.bits != 8 + 8 * IPV4_BYTES || memcmp(key.bytes + 1, theirs, IPV4_BYTES) != 0) return "its key";
    struct prefix prefix = prefix_of(whole), expected = {.bits = 8 * IPV4_BYTES};
    memcpy(expected.bytes, theirs, IPV4_BYTES);
    if (prefix_compare(&prefix, &expected) != 0) return "its prefix";
    bool is_same = subject_of_indicator(text, &quick) && subject_read(SUBJECT_ADDRESS, text, &slow) &&
                   quick.kind == slow.kind && quick.bytes == slow.bytes && strcmp(quick.text, slow.text) == 0;
    return is_same ? NULL : "its subject";
}

#endif
