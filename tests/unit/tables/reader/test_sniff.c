/* What kind of file it is, by its beginning. */
#include "reader/sniff.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void files_are_told_apart(void **state) {
    static const struct {
        const char *text;
        enum sniffed sniffed;
    } rows[] = {
        {"{\"observation\":\"a\",\"llr\":1}\n{\"obs", SNIFFED_EVIDENCE},
        {"[{\"judge\":\"n\",\"probability\":1}]", SNIFFED_EVIDENCE},
        {"", SNIFFED_EVIDENCE},
        {"{\"type\":\"bundle\",\"id\":\"x\",\"objects\":[{", SNIFFED_STIX},
        {"{\"more\":false}", SNIFFED_STIX},
        {"[{\"type\":\"indicator\",\"spec_version\":\"2.1\"", SNIFFED_STIX},
        {"{\"response\":[{\"Sighting\"", SNIFFED_MISP},
        {"{\"Event\":{", SNIFFED_MISP},
        {"[{\"id\":\"1\",\"date_sighting\":\"1\"}]", SNIFFED_MISP},
        {"```json\n{\"llr\":1}", SNIFFED_EVIDENCE},
        {"{\"response\":[]}", SNIFFED_MISP},
        {"{\"response\":\"yes\",\"model\":\"m\"}", SNIFFED_JSON},
        {"{\"response\":\"yes\",\"vote\":1}", SNIFFED_EVIDENCE},
        {"[{\"value\":\"a.example\",\"to_ids\":true,\"Event\":\"x\"}]", SNIFFED_JSON},
        {"{\"objects\":[{\"name\":\"chair\",\"pattern\":\"oak\",\"probability\":1}]}", SNIFFED_JSON},
        {"{\"objects\":[{\"id\":\"indicator--00000000-0000-4000-8000-000000000000\"", SNIFFED_STIX},
        {"%PDF-1.7\n", SNIFFED_BINARY},
        {"\177ELF\2\1\1\3", SNIFFED_BINARY},
        {"observation,llr\n", SNIFFED_TABLE},
        {"\n\"id\",\"url\"\n", SNIFFED_TABLE},
        {" <stix:STIX_Package", SNIFFED_XML},
        {"PK\x03\x04...", SNIFFED_SPREADSHEET},
        {"\x1f\x8b\x08", SNIFFED_COMPRESSED},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        if (sniff_format(slice_of_text(rows[i].text)) != rows[i].sniffed) fail_msg("%s", rows[i].text);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(files_are_told_apart)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
