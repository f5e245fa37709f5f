/* Known-answer tests for the loaded Ed25519 library (crypto/ed25519.h). A shared library can change between two starts,
 * and members must agree on which signatures are valid.
 *
 * The disputed signatures are those of ed25519-speccheck on which one known implementation or another differs from
 * libsodium; all of them and many more are in tests/vectors/ed25519. */
#include "base/check.h"
#include "crypto/ed25519.h"

struct signature_case {
    const char *message;
    const char *key;
    const char *signature[2]; /* R and S */
    enum status verdict;
};

static const struct signature_case disputed[] = {
    /* A and R of small order, S = 0: true for every message. */
    {"8c93255d71dcab10e8f379c26200f3c7bd5f09d9bc3068d3ef4edeb4853022b6",
     "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
     {"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
      "0000000000000000000000000000000000000000000000000000000000000000"},
     STATUS_BAD_SIGNATURE},
    /* R of small order. */
    {"aebf3f2601a0c8c5d39cc7d8911642f740b78168218da8471772b35f9d35b9ab",
     "f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
     {"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
      "8c4bd45aecaca5b24fb97bc10ac27ac8751a7dfe1baff8b953ec9f5833ca260e"},
     STATUS_BAD_SIGNATURE},
    /* A and R of mixed order, and the equation holds as it stands. */
    {"9bd9f44f4dcc75bd531b56b2cd280b0bb38fc1cd6d1230e14861d861de092e79",
     "cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
     {"9046a64750444938de19f227bb80485e92b83fdb4b6506c160484c016cc1852f",
      "87909e14428a7a1d62e9f22f3d3ad7802db02eb2e688b6c52fcd6648a98bd009"},
     STATUS_OK},
    /* It holds only when both sides are multiplied by the cofactor. */
    {"e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c",
     "cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
     {"160a1cb0dc9c0258cd0a7d23e94d8fa878bcb1925f2c64246b2dee1796bed512",
      "5ec6bc982a269b723e0668e540911a9a6a58921d6925e434ab10aa7940551a09"},
     STATUS_BAD_SIGNATURE},
    /* S above the order of the group. */
    {"85e241a07d148b41e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec40",
     "442aad9f089ad9e14647b1ef9099a1ff4798d78589e66f28eca69c11f582a623",
     {"e96f66be976d82e60150baecff9906684aebb1ef181f67a7189ac78ea23b6c0e",
      "547f7690a0e2ddcd04d87dbc3490dc19b3b3052f7ff0538cb68afb369ba3a514"},
     STATUS_BAD_SIGNATURE},
    /* R not canonical. */
    {"9bedc267423725d473888631ebf45988bad3db83851ee85c85e241a07d148b41",
     "f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
     {"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
      "ca8c5b64cd208982aa38d4936621a4775aa233aa0505711d8fdcfdaa943d4908"},
     STATUS_BAD_SIGNATURE},
    /* A not canonical. */
    {"39a591f5321bbe07fd5a23dc2f39d025d74526615746727ceefd6e82ae65c06f",
     "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
     {"a9d55260f765261eb9b84e106f665e00b867287a761990d7135963ee0a7d59dc",
      "a5bb704786be79fc476f91d3f3f89b03984d8068dcf1bb7dfc6637b45450ac04"},
     STATUS_BAD_SIGNATURE},
};

struct key_case {
    const char *key;
    enum status brought; /* what ed25519_key_check says, and */
    enum status stored;  /* ed25519_key_check_stored */
};

static const struct key_case keys[] = {
    /* Of prime order: the base point. */
    {"5866666666666666666666666666666666666666666666666666666666666666", STATUS_OK, STATUS_OK},
    /* The same plus the point of order two, on which libsodium versions disagree. */
    {"9599999999999999999999999999999999999999999999999999999999999999", STATUS_BAD_KEY, STATUS_OK},
    /* Mixed with a point of order eight. */
    {"cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d", STATUS_BAD_KEY, STATUS_BAD_KEY},
    /* Of small order: the neutral point, the one of order two, one of order eight. */
    {"0100000000000000000000000000000000000000000000000000000000000000", STATUS_BAD_KEY, STATUS_BAD_KEY},
    {"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", STATUS_BAD_KEY, STATUS_BAD_KEY},
    {"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a", STATUS_BAD_KEY, STATUS_BAD_KEY},
    /* Not canonical: y = 3 written as p + 3. */
    {"f0ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", STATUS_BAD_KEY, STATUS_BAD_KEY},
    /* Not on the curve. */
    {"0200000000000000000000000000000000000000000000000000000000000000", STATUS_BAD_KEY, STATUS_BAD_KEY},
};

static void ed25519_case_from_hex(const char *hex, uint8_t *ret_bytes, size_t bytes) {
    MUST(bytes_from_hex(slice_of_text(hex), ret_bytes, bytes));
}

static bool ed25519_case_passes(const struct signature_case *known) {
    uint8_t message[32];
    uint8_t key[KEY_BYTES];
    uint8_t signature[SIGNATURE_BYTES];
    ed25519_case_from_hex(known->message, message, sizeof message);
    ed25519_case_from_hex(known->key, key, sizeof key);
    ed25519_case_from_hex(known->signature[0], signature, SIGNATURE_BYTES / 2);
    ed25519_case_from_hex(known->signature[1], signature + SIGNATURE_BYTES / 2, SIGNATURE_BYTES / 2);
    return ed25519_verify(key, slice_of(message, sizeof message), signature) == known->verdict;
}

/* RFC 8032, section 7.1, test 2. Another signature would be as valid; but a member that signs again after a restart
 * counts on getting the same one, and the library can be built with random nonces. */
static bool signs_as_published(void) {
    static const uint8_t message[] = {0x72};
    uint8_t seed[ED25519_SEED_BYTES];
    uint8_t secret[SECRET_BYTES];
    uint8_t key[KEY_BYTES];
    uint8_t published[SIGNATURE_BYTES];
    uint8_t signature[SIGNATURE_BYTES];
    ed25519_case_from_hex("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb", seed, sizeof seed);
    ed25519_case_from_hex("92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
                          "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00",
                          published, sizeof published);
    ed25519_from_seed(seed, secret, key);
    ed25519_sign(secret, slice_of(message, sizeof message), signature);
    return memcmp(signature, published, sizeof published) == 0 &&
           ed25519_verify(key, slice_of(message, sizeof message), published) == STATUS_OK;
}

enum status ed25519_library_check(void) {
    if (!signs_as_published()) return STATUS_BAD_SIGNATURE;
    for (size_t i = 0; i < sizeof disputed / sizeof disputed[0]; i++)
        if (!ed25519_case_passes(&disputed[i])) return STATUS_BAD_SIGNATURE;
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        uint8_t key[KEY_BYTES];
        ed25519_case_from_hex(keys[i].key, key, sizeof key);
        if (ed25519_key_check(key) != keys[i].brought) return STATUS_BAD_KEY;
        if (ed25519_key_check_stored(key) != keys[i].stored) return STATUS_BAD_KEY;
    }
    return STATUS_OK;
}
