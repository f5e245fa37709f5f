/* Indicators (publish/indicator.h). */
#include "publish/indicator.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "belief/questions/promise_words.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"
#include "subject/subject.h"
#include "subject/title.h"
#include "text/words.h"
#include "wire/terms.h"

/* The UUID is a hash, marked as version 4 (RFC 9562, 5.4), which STIX 2.1 (2.9) asks of domain objects. */
void indicator_id(const char *type, const char *chain, const char *question, const char *edition,
                  char ret_id[INDICATOR_ID_BYTES]) {
    const char *parts[] = {"credimus/stix/1", type, chain, question, edition};
    struct sha256 sha256;
    struct hash hash;
    char hex[2 * HASH_BYTES + 1];
    sha256_begin(&sha256);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) sha256_add(&sha256, parts[i], strlen(parts[i]) + 1);
    sha256_end(&sha256, &hash);
    hash.bytes[6] = (uint8_t)((hash.bytes[6] & 0x0f) | 0x40);
    hash.bytes[8] = (uint8_t)((hash.bytes[8] & 0x3f) | 0x80);
    bytes_to_hex(hash.bytes, HASH_BYTES, hex);
    (void)snprintf(ret_id, INDICATOR_ID_BYTES, "%s--%.8s-%.4s-%.4s-%.4s-%.12s", type, hex, hex + 8, hex + 12,
                   hex + 16, hex + 20);
}

/* What a verdict would say as an indicator. */
struct indicator_claim {
    uint32_t hypothesis;                 /* the number of hypotheses when none fits */
    char pattern[SUBJECT_PATTERN_BYTES]; /* of the subject; empty: none */
};

static struct slice indicator_first_word(struct slice title) {
    const uint8_t *blank = title.bytes > 0 ? memchr(title.data, ' ', title.bytes) : NULL;
    return blank != NULL ? slice_of(title.data, (size_t)(blank - title.data)) : title;
}

/* Returns the text that names the subject. Older imports have no subject, and an id at the start of their titles. */
static struct slice indicator_subject(const struct indicator_verdict *verdict, struct subject *ret_subject) {
    struct slice name = verdict->subject.bytes > 0 ? verdict->subject : verdict->title;
    if (verdict->subject.bytes == 0) (void)marking_take_from_title(&name);
    size_t skipped = indicator_first_word(name).bytes + 1;
    subject_of(name, ret_subject);
    if (ret_subject->kind != SUBJECT_TEXT || verdict->subject.bytes > 0 || skipped >= name.bytes) return name;
    name = slice_of(name.data + skipped, name.bytes - skipped);
    subject_of(name, ret_subject);
    return name;
}

/* Consumers treat every indicator as a threat, whatever its type. So unless the user names a hypothesis, it must be
 * one that names a threat. A question written as a pattern is meant for STIX: there, any that is not benign will do. */
static uint32_t indicator_hypothesis(const struct indicator_verdict *verdict, const char *wanted, bool is_pattern) {
    uint32_t count = verdict->hypotheses_count;
    uint32_t threat = count;
    uint32_t other = count;
    for (uint32_t h = count; h-- > 0;) {
        struct slice name = verdict->hypotheses[h];
        if (wanted != NULL && slice_equal(name, slice_of_text(wanted))) return h;
        if (words_name_threat(name)) threat = h;
        if (is_pattern && !words_say_benign(name)) other = h;
    }
    if (wanted != NULL) return count;
    return threat < count ? threat : other;
}

static enum indicator_objection indicator_claim(const struct indicator_verdict *verdict,
                                                const struct indicator_options *options,
                                                struct indicator_claim *ret_claim) {
    struct subject subject;
    struct slice name = indicator_subject(verdict, &subject);
    bool has_own = subject_pattern(&subject, ret_claim->pattern) > 0;
    bool is_pattern = options->pattern != NULL || (has_own && (name.data[0] == '[' || name.data[0] == '('));
    ret_claim->hypothesis = indicator_hypothesis(verdict, options->hypothesis, is_pattern);
    if (ret_claim->hypothesis == verdict->hypotheses_count) return INDICATOR_NO_HYPOTHESIS;
    if (!has_own && options->pattern == NULL) return INDICATOR_NO_PATTERN;
    if (verdict->filter != NULL && options->pattern == NULL &&
        filter_judge(verdict->filter, verdict->subject, NULL) != FILTER_PASSES)
        return INDICATOR_LEFT_OUT;
    if (!(verdict->posterior[ret_claim->hypothesis] > 0.5)) return INDICATOR_NOT_BELIEVED;
    return verdict->is_decided || options->takes_undecided ? INDICATOR_FITS : INDICATOR_UNDECIDED;
}

enum indicator_objection indicator_judge(const struct indicator_verdict *verdict,
                                         const struct indicator_options *options) {
    struct indicator_claim claim;
    return indicator_claim(verdict, options, &claim);
}

static void indicator_set(json_t *object, const char *key, json_t *value) {
    MUST(json_object_set_new(object, key, value));
}

static json_t *indicator_time(uint64_t time_us) {
    char text[RFC3339_BYTES];
    rfc3339_put(time_us, RFC3339_MILLIS, text);
    return json_string(text);
}

static json_t *indicator_references(const struct indicator_verdict *verdict) {
    static const char imported[] = "indicator--";
    struct slice word = indicator_first_word(verdict->title);
    const char *hash = verdict->certificate_sha256;
    json_t *list = json_pack("[{s:s, s:s, s:s, s:o*, s:s*}]", "source_name", "credimus", "description",
                             "Certificate of this belief; check it with: credimus verify", "external_id",
                             verdict->question, "hashes", hash != NULL ? json_pack("{s:s}", "SHA-256", hash) : NULL,
                             "url", verdict->certificate_url);
    if (word.bytes >= strlen(imported) && memcmp(word.data, imported, strlen(imported)) == 0) {
        json_t *original = json_pack("{s:s, s:s%}", "source_name", "stix", "external_id", word.data, word.bytes);
        MUST(json_array_append_new(list, original));
    }
    return list;
}

/* From the vocabulary of STIX 2.1 (10.10); NULL when it has no word for the hypothesis. */
static json_t *indicator_types(struct slice hypothesis) {
    if (words_say_benign(hypothesis)) return json_pack("[s]", "benign");
    return words_say_malicious(hypothesis) ? json_pack("[s]", "malicious-activity") : NULL;
}

static json_t *indicator_description(const struct indicator_verdict *verdict, uint32_t h) {
    char promise[PROMISE_SENTENCE_BYTES];
    if (verdict->one_in > 0)
        return json_sprintf("%.*s, decided by a jury. %s " PROMISE_CASES_ASSUMPTION " Height %" PRIu64
                            " of chain %s.",
                            (int)verdict->hypotheses[h].bytes, (const char *)verdict->hypotheses[h].data,
                            promise_of_cases(verdict->one_in, false, 0, promise), verdict->height, verdict->chain);
    return json_sprintf(
        "%.*s, with probability %.6f, %s. %u of the members would have to lie to change the decision; "
        "%u contributed. Height %" PRIu64 " of chain %s.",
        (int)verdict->hypotheses[h].bytes, (const char *)verdict->hypotheses[h].data, verdict->posterior[h],
        verdict->is_decided ? "decided" : "not decided", verdict->flip_margin, verdict->contributors, verdict->height,
        verdict->chain);
}

/* STIX 2.1 predefines the levels of TLP 1.0 (7.2.1.4); AMBER+STRICT comes from the extension for TLP 2.0. A level that
 * is not known here counts as the strictest. */
static json_t *indicator_markings(const char *name) {
    static const char *const ids[MARKINGS] = {
        "34098fce-860f-48ae-8e50-ebd3cc5da41f", "f88d31f6-486f-44da-b317-01333bde0b82",
        "939a9414-2ddd-4d32-a0cd-375ea402b003", "5e57c739-391a-4eb3-b6be-7d15ca92d5ed"};
    return json_pack("[s+]", "marking-definition--", ids[marking_named(name, MARKING_RED)]);
}

json_t *indicator_of(const struct indicator_verdict *verdict, const struct indicator_options *options,
                     const struct indicator_version *version) {
    struct indicator_claim claim;
    char creator[INDICATOR_ID_BYTES];
    enum indicator_objection objection = indicator_claim(verdict, options, &claim);
    CHECK(objection != INDICATOR_NO_HYPOTHESIS && objection != INDICATOR_NO_PATTERN);
    indicator_id("identity", verdict->chain, "", "", creator);
    json_t *types = indicator_types(verdict->hypotheses[claim.hypothesis]);
    json_t *object = json_pack("{s:s, s:s, s:s, s:s}", "type", "indicator", "spec_version", "2.1", "id", version->id,
                               "created_by_ref", creator);
    indicator_set(object, "created", indicator_time(version->created_us));
    indicator_set(object, "modified", indicator_time(version->modified_us));
    indicator_set(object, "name", json_stringn((const char *)verdict->title.data, verdict->title.bytes));
    indicator_set(object, "pattern", json_string(options->pattern != NULL ? options->pattern : claim.pattern));
    indicator_set(object, "pattern_type", json_string("stix"));
    indicator_set(object, "valid_from", indicator_time(version->created_us));
    if (version->valid_until_us != 0) indicator_set(object, "valid_until", indicator_time(version->valid_until_us));
    if (version->is_revoked) indicator_set(object, "revoked", json_true());
    if (verdict->one_in == 0)
        indicator_set(object, "confidence", json_integer((json_int_t)(verdict->posterior[claim.hypothesis] * 100)));
    indicator_set(object, "external_references", indicator_references(verdict));
    struct slice title = verdict->title;
    enum marking own = marking_take_from_title(&title);
    if (verdict->marking != NULL || own != MARKING_GREEN)
        indicator_set(object, "object_marking_refs",
                      indicator_markings(verdict->marking != NULL ? verdict->marking : marking_names[own]));
    if (types != NULL) indicator_set(object, "indicator_types", types);
    indicator_set(object, "description", indicator_description(verdict, claim.hypothesis));
    return object;
}

/* Nothing records when the group began, and one version of an object must always read the same. */
json_t *indicator_identity(const char *chain) {
    static const char beginning[] = "2026-01-01T00:00:00.000Z";
    char id[INDICATOR_ID_BYTES];
    indicator_id("identity", chain, "", "", id);
    json_t *identity = json_pack("{s:s, s:s, s:s, s:s, s:s, s:o, s:s}", "type", "identity", "spec_version", "2.1",
                                 "id", id, "created", beginning, "modified", beginning, "name",
                                 json_sprintf("Credimus group %.16s", chain), "identity_class", "group");
    CHECK(identity != NULL);
    return identity;
}
