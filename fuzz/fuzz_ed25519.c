/* Fuzz target: the key tables confirm exactly what libsodium accepts, and every residue has its inverse. The first 64
 * bytes are laid over a valid signature of the rest. */
#include <stdlib.h>

#include "crypto/ed25519.h"
#include "crypto/ed25519_tables.h"
#include "crypto/field25519.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_ed25519_invert(const uint8_t *data) {
    uint8_t before[RESIDUE_BYTES], after[RESIDUE_BYTES];
    struct residue a;
    memcpy(a.limbs, data, sizeof a.limbs);
    residue_write(a, before);
    residue_write(residue_multiply(residue_multiply(a, a), residue_invert(a)), after);
    require(memcmp(before, after, sizeof before) == 0);
}

static void fuzz_ed25519_compare(const uint8_t *key, struct slice message, const uint8_t *signature) {
    static struct ed25519_tables *tables;
    if (tables == NULL) tables = calloc(1, ed25519_tables_bytes(1));
    require(tables != NULL);
    bool is_confirmed = ed25519_tables_confirm(tables, message, &(struct ed25519_claim){0, key, signature}, 1) == 1;
    require(is_confirmed == (ed25519_verify(key, message, signature) == STATUS_OK));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const uint8_t seed[ED25519_SEED_BYTES] = {1};
    uint8_t secret[SECRET_BYTES], key[KEY_BYTES], signature[SIGNATURE_BYTES];
    if (bytes < SIGNATURE_BYTES || !limbs_are_supported()) return 0;
    struct slice message = slice_of(data + SIGNATURE_BYTES, bytes - SIGNATURE_BYTES);
    fuzz_ed25519_invert(data);
    ed25519_from_seed(seed, secret, key);
    ed25519_sign(secret, message, signature);
    fuzz_ed25519_compare(key, message, signature);
    for (size_t i = 0; i < SIGNATURE_BYTES; i++) signature[i] ^= data[i];
    fuzz_ed25519_compare(key, message, signature);
    return 0;
}
