/* Tests of transport/certificate.h: which rules a member says it knows, and what others make of any certificate. */
#include "transport/certificate.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>
#include <openssl/x509v3.h>

#include "base/rules.h"
#include "crypto/ed25519.h"

static X509 *own_certificate(void) {
    uint8_t seed[ED25519_SEED_BYTES] = {1}, secret[SECRET_BYTES], key[KEY_BYTES], found[KEY_BYTES];
    ed25519_from_seed(seed, secret, key);
    EVP_PKEY *pair = certificate_key(secret);
    X509 *certificate = certificate_make(pair, CERTIFICATE_RUN_MIN + 7, 1767323045000006, "a word");
    assert_non_null(certificate);
    assert_int_equal(certificate_raw_key(X509_get0_pubkey(certificate), found), STATUS_OK);
    assert_memory_equal(found, key, KEY_BYTES);
    EVP_PKEY_free(pair);
    return certificate;
}

static void own_certificate_then_the_newest_rules_of_this_release(void **state) {
    (void)state;
    X509 *certificate = own_certificate();
    assert_int_equal(certificate_rules(certificate), RULES_NEWEST);
    assert_int_equal(certificate_run_of(certificate), CERTIFICATE_RUN_MIN + 7);
    for (long serial = -1; serial <= 1; serial++) {
        assert_int_equal(ASN1_INTEGER_set(X509_get_serialNumber(certificate), serial), 1);
        assert_int_equal(certificate_run_of(certificate), 0);
    }
    X509_free(certificate);
}

static void own_certificate_then_its_time_and_words(void **state) {
    char words[CERTIFICATE_WORDS_BYTES];
    uint64_t wall_us;
    (void)state;
    X509 *certificate = own_certificate();
    assert_true(certificate_comment(certificate, &wall_us, words));
    assert_int_equal(wall_us, 1767323045000006);
    assert_string_equal(words, "a word");
    X509_free(certificate);
}

/* Earlier releases have no comment; anybody may write one. */
static void comments_of_others_then_none_unless_in_this_form(void **state) {
    static const struct {
        const char *text;
        int bytes;
        bool is_good;
    } rows[] = {
        {"1 ", 2, true},
        {"18446744073709551615 x", -1, true},
        {"18446744073709551616 x", -1, false},
        {"1", -1, false},
        {"", 0, false},
        {" x", -1, false},
        {"-1 x", -1, false},
        {"1 a\0b", 5, false},
        {"1 \x1b[2J", -1, false},
        {"1 \xc3\xa9", -1, false},
    };
    char words[CERTIFICATE_WORDS_BYTES], large[CERTIFICATE_WORDS_BYTES + 3];
    uint64_t wall_us;
    (void)state;
    for (size_t i = 0; i <= sizeof rows / sizeof rows[0]; i++) {
        bool is_large = i == sizeof rows / sizeof rows[0];
        X509 *certificate = X509_new();
        ASN1_IA5STRING *comment = ASN1_IA5STRING_new();
        memset(large, 'x', sizeof large);
        memcpy(large, "1 ", 2);
        assert_int_equal(is_large ? ASN1_STRING_set(comment, large, sizeof large)
                                  : ASN1_STRING_set(comment, rows[i].text, rows[i].bytes),
                         1);
        assert_int_equal(X509_add1_ext_i2d(certificate, NID_netscape_comment, comment, 0, 0), 1);
        if (certificate_comment(certificate, &wall_us, words) != (!is_large && rows[i].is_good))
            fail_msg("row %zu", i);
        ASN1_IA5STRING_free(comment);
        X509_free(certificate);
    }
    X509 *silent = X509_new();
    assert_false(certificate_comment(silent, &wall_us, words));
    X509_free(silent);
}

/* The first release has a common name alone; whatever else is no number of rules means the same. */
static void names_of_others_then_the_first_rules_unless_they_have_a_number(void **state) {
    static const struct {
        const char *field;
        const char *text;
        int bytes;
        uint32_t rules;
    } rows[] = {
        {"CN", "credimus", -1, 1},
        {"CN", "rules 5", -1, 1},
        {"O", "rules 5", -1, 5},
        {"O", "rules 999999999", -1, 999999999},
        {"O", "rules 1000000000", -1, 1},
        {"O", "rules 0", -1, 1},
        {"O", "rules 05", -1, 1},
        {"O", "rules +5", -1, 1},
        {"O", "rules 5 ", -1, 1},
        {"O", "rules 5\0 6", 9, 1},
        {"O", "rules ", -1, 1},
        {"O", "Rules 5", -1, 1},
        {"O", "5", -1, 1},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        X509 *certificate = X509_new();
        X509_NAME *name = X509_get_subject_name(certificate);
        const unsigned char *text = (const unsigned char *)rows[i].text;
        assert_int_equal(X509_NAME_add_entry_by_txt(name, rows[i].field, MBSTRING_ASC, text, rows[i].bytes, -1, 0),
                         1);
        if (certificate_rules(certificate) != rows[i].rules) fail_msg("row %zu", i);
        X509_free(certificate);
    }
    X509 *nameless = X509_new();
    assert_int_equal(certificate_rules(nameless), RULES_FIRST);
    X509_free(nameless);
}

static void a_version_that_could_harm_an_output_is_dropped(void **state) {
    static const struct {
        const char *text;
        int bytes;
        bool is_good;
    } rows[] = {
        {"0.2.0", -1, true},
        {"10.0.1-rc.1+Build", -1, true},
        {"1234567890123456789012345678901", -1, true},
        {"12345678901234567890123456789012", -1, false},
        {"-1", -1, false},
        {"1\0002", 3, false},
        {"1\"} 1", -1, false},
        {"1\n", -1, false},
        {"1\x1b[2J", -1, false},
        {"1<b>", -1, false},
        {"1\xc3\xa9", -1, false},
    };
    char version[CERTIFICATE_VERSION_BYTES];
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        X509 *certificate = X509_new();
        certificate_release(certificate, version);
        assert_string_equal(version, "");
        assert_int_equal(X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_description,
                                                    V_ASN1_UTF8STRING, (const unsigned char *)rows[i].text,
                                                    rows[i].bytes, -1, 0),
                         1);
        certificate_release(certificate, version);
        assert_string_equal(version, rows[i].is_good ? rows[i].text : "");
        X509_free(certificate);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(own_certificate_then_the_newest_rules_of_this_release),
        cmocka_unit_test(own_certificate_then_its_time_and_words),
        cmocka_unit_test(comments_of_others_then_none_unless_in_this_form),
        cmocka_unit_test(names_of_others_then_the_first_rules_unless_they_have_a_number),
        cmocka_unit_test(a_version_that_could_harm_an_output_is_dropped),
    };
    return cmocka_run_group_tests_name("certificate", tests, NULL, NULL);
}
