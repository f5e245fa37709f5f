/* What the decoders of requests and addresses refuse, each beside the nearest thing that they accept. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "abci/request.h"
#include "home/address.h"

static void malformed_abci_request_is_refused_by_name(void **state) {
    static const struct {
        const char *hex;
        enum status status;
    } cases[] = {
        {"1200", STATUS_OK},
        {"", STATUS_TRUNCATED},
        {"1201", STATUS_TRUNCATED},
        {"12ffffffffffffffffff01", STATUS_TRUNCATED},
        {"12ffffffffffffffffff02", STATUS_OVERFLOW},
        {"128000", STATUS_NOT_CANONICAL},
        {"12001200", STATUS_TRAILING_BYTES},
        {"1000", STATUS_BAD_TYPE},
        {"0200", STATUS_BAD_VALUE},
        {"3a00", STATUS_VERSION}, /* BeginBlock, of CometBFT 0.37 */
        {"aa0100", STATUS_VERSION},
        {"120e7d00000000790000000000000000", STATUS_OK}, /* unknown fields of fixed width */
        {"12017b", STATUS_BAD_TYPE},                     /* a group */
        {"42020a00", STATUS_OK},
        {"42040a000a00", STATUS_DUPLICATE},
        {"42020801", STATUS_BAD_TYPE},
        {"a201061a0412020a00", STATUS_OK},
        {"a201061a0412020a01", STATUS_TRUNCATED}, /* deep inside an element of a list */
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        uint8_t bytes[32];
        struct abci_request request;
        struct slice hex = slice_of_text(cases[i].hex);
        assert_int_equal(bytes_from_hex(hex, bytes, hex.bytes / 2), STATUS_OK);
        enum status status = abci_request_decode(slice_of(bytes, hex.bytes / 2), &request);
        if (status != cases[i].status) fail_msg("%s: %s", cases[i].hex, status_name(status));
    }
}

static void abci_address_off_this_machine_is_refused(void **state) {
    static const struct {
        const char *text;
        enum status status;
    } cases[] = {
        {"unix://a", STATUS_OK},
        {"tcp://127.0.0.2:65535", STATUS_OK},
        {"tcp://[::1]:1", STATUS_OK},
        {"tcp://localhost:1", STATUS_OK},
        {"unix://", STATUS_BAD_FORMAT},
        {"127.0.0.1:1", STATUS_BAD_FORMAT},
        {"tcp://127.0.0.1", STATUS_BAD_FORMAT},
        {"tcp://127.0.0.1:65536", STATUS_BAD_FORMAT},
        {"tcp://127.0.0.1:1/a", STATUS_BAD_FORMAT},
        {"tcp://0.0.0.0:1", STATUS_NOT_ALLOWED},
        {"tcp://[::]:1", STATUS_NOT_ALLOWED},
        {"tcp://127.0.0.1.example:1", STATUS_NOT_ALLOWED},
    };
    struct abci_address address;
    char path[128] = "unix://";
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        if (abci_address_parse(cases[i].text, &address, NULL, 0) != cases[i].status) fail_msg("%s", cases[i].text);
    }
    memset(path + 7, 'a', 107);
    assert_int_equal(abci_address_parse(path, &address, NULL, 0), STATUS_OK);
    path[7 + 107] = 'a';
    assert_int_equal(abci_address_parse(path, &address, NULL, 0), STATUS_TOO_LARGE);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(malformed_abci_request_is_refused_by_name),
        cmocka_unit_test(abci_address_off_this_machine_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
