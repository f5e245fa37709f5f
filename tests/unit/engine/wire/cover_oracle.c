#include "cover_oracle.h"

#include "codec/utf8.h"
#include "subject/prefix.h"
#include "subject/subject.h"
#include "wire/lists/cover.h"

static bool oracle_is_ip(enum cover_kind kind) { return kind == COVER_ADDRESS || kind == COVER_NETWORK; }

static enum cover_kind oracle_kind_of(const struct subject *subject) {
    /* The deprecated ::/96 is spelled as "::192.0.2.1", which has no key. No output has such an address. */
    if (strncmp(subject->text, "::", 2) == 0 && strchr(subject->text, '.') != NULL) return COVER_NONE;
    switch (subject->kind) {
    case SUBJECT_ADDRESS: return COVER_ADDRESS;
    case SUBJECT_NETWORK: {
        const struct prefix prefix = prefix_of(subject->text);
        return prefix.bits >= (prefix.is_v6 ? COVER_V6_BITS_MIN : COVER_V4_BITS_MIN) ? COVER_NETWORK : COVER_NONE;
    }
    case SUBJECT_DOMAIN: return strchr(subject->text, '.') != NULL ? COVER_NAME : COVER_NONE;
    case SUBJECT_URL:
        return strncmp(subject->text, "http://", 7) == 0 || strncmp(subject->text, "https://", 8) == 0 ? COVER_URL
                                                                                                       : COVER_NONE;
    default: return COVER_NONE;
    }
}

/* Each step up has a shorter key that contains the last one, and the steps end. */
static const char *oracle_check_above(struct slice text) {
    uint8_t texts[2][SUBJECT_BYTES_MAX];
    struct cover_key inner, outer;
    for (uint32_t steps = 0;; steps++) {
        struct writer writer = writer_of(texts[steps % 2], SUBJECT_BYTES_MAX);
        (void)cover_key_of(text, &inner);
        if (!cover_above(text, &writer)) return NULL;
        text = writer_slice(&writer);
        if (steps == COVERS_ABOVE_MAX || writer_status(&writer) != STATUS_OK) return "too much lies above it";
        if (cover_key_of(text, &outer) == COVER_NONE || outer.bits >= inner.bits ||
            !cover_contains(cover_bits_of(&outer), cover_bits_of(&inner)))
            return "what lies above it does not contain it";
    }
}

static const char *oracle_check_twin(struct slice text) {
    uint8_t bytes[SUBJECT_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct cover_key key, twin;
    if (!cover_twin(text, &writer)) return NULL;
    if (cover_key_of(text, &key) != COVER_URL || cover_key_of(writer_slice(&writer), &twin) != COVER_URL)
        return "a twin is not a URL";
    cover_key_twin(&key);
    return cover_compare(cover_bits_of(&key), cover_bits_of(&twin)) == 0 ? NULL : "a twin has another key";
}

static const char *oracle_check_texts(struct slice a, struct slice b) {
    struct cover_key first, second;
    const char *broken = oracle_check_above(a);
    if (broken == NULL) broken = oracle_check_twin(a);
    if (broken != NULL || cover_key_of(a, &first) == COVER_NONE || cover_key_of(b, &second) == COVER_NONE)
        return broken;
    const struct cover_bits one = cover_bits_of(&first), other = cover_bits_of(&second);
    if ((cover_compare(one, other) == 0) != slice_equal(a, b)) return "two texts share a key";
    if (cover_compare(one, other) != -cover_compare(other, one)) return "the order is not one";
    if (cover_contains(one, other) && cover_compare(one, other) > 0) return "a key follows what it contains";
    bool is_leaf = first.kind == COVER_URL || first.kind == COVER_ADDRESS;
    return is_leaf && cover_contains(one, other) && !slice_equal(a, b) ? "a URL or an address contains something"
                                                                       : NULL;
}

static bool oracle_contains(const struct subject *outer, const struct subject *inner) {
    if (outer->kind == SUBJECT_DOMAIN) {
        if (inner->bytes < outer->bytes) return false;
        const char *end = inner->text + inner->bytes - outer->bytes;
        return strcmp(end, outer->text) == 0 && (end == inner->text || end[-1] == '.');
    }
    struct prefix around = prefix_of(outer->text), within = prefix_of(inner->text);
    return prefixes_cover(&(struct prefixes){&around, 1}, &within) == PREFIX_WITHIN;
}

static const char *oracle_check_subjects(const struct subject *a, const struct subject *b) {
    struct cover_key outer, inner;
    const enum cover_kind kind = cover_key_of(subject_text(a), &outer), other = cover_key_of(subject_text(b), &inner);
    /* Free text may happen to have a key, as a name that no resolver would take. */
    if (kind != oracle_kind_of(a) && (a->kind != SUBJECT_TEXT || oracle_is_ip(kind)))
        return "a subject has a key of the wrong kind";
    if (kind == COVER_NONE || other == COVER_NONE || kind == COVER_URL || a->kind == SUBJECT_TEXT ||
        b->kind == SUBJECT_TEXT)
        return NULL;
    const bool contains = cover_contains(cover_bits_of(&outer), cover_bits_of(&inner));
    if (oracle_is_ip(kind) != oracle_is_ip(other)) return contains ? "names and addresses meet" : NULL;
    return other == COVER_URL || contains == oracle_contains(a, b) ? NULL : "keys contain what subjects don't";
}

const char *cover_oracle_check(struct slice a, struct slice b) {
    struct subject first, second;
    const char *broken = oracle_check_texts(a, b);
    if (broken != NULL || !utf8_valid(a) || !utf8_valid(b)) return broken;
    subject_of(a, &first);
    subject_of(b, &second);
    broken = oracle_check_texts(subject_text(&first), subject_text(&second));
    if (broken == NULL) broken = oracle_check_texts(a, subject_text(&first));
    return broken != NULL ? broken : oracle_check_subjects(&first, &second);
}
