/* RFC 8032, section 5.1.7, without the cofactor. A scalar is cut into signed bytes, and row i of a table
 * holds 1 .. 128 times 256^i times its point. Only public values pass through here. */
#include "crypto/ed25519_tables.h"

#include <sodium.h>

#include "crypto/ed25519.h"
#include "crypto/field25519.h"

/* A reduced scalar has 253 bits, so its last digit never carries. */
enum { SCALAR_BYTES = 32, DIGITS = SCALAR_BYTES, DIGIT_MAX = 128 };
/* Signatures that share an inversion. More would gain little, and waste more work after a forged one. */
enum { CLAIMS_AT_ONCE = 16 };

static const struct residue CURVE_ZERO = {{0}}, CURVE_ONE = {{1}};
/* -121665 / 121666. */
static const struct residue CURVE_D = {
    {0x75eb4dca135978a3, 0x700a4d4141d8ab, 0x8cc740797779e898, 0x52036cee2b6ffe73}};

/* Extended coordinates: x = X/Z, y = Y/Z, xy = T/Z. */
struct curve_point {
    struct residue x, y, z, t;
};

/* A point as the addition wants it: Y + X, Y - X and 2dT. In tables Z is 1. */
struct curve_addend {
    struct residue sum, difference, product;
};

struct key_table {
    bool is_built; /* false, too, for a key that is not of prime order */
    uint8_t key[KEY_BYTES];
    struct curve_addend rows[DIGITS][DIGIT_MAX];
};

struct ed25519_tables {
    struct key_table base;
    struct key_table places[];
};

size_t ed25519_tables_bytes(uint32_t places) {
    return sizeof(struct ed25519_tables) + places * sizeof(struct key_table);
}

/* --- the curve --- */

static struct curve_addend curve_addend_of(struct residue x, struct residue y, struct residue t) {
    return (struct curve_addend){residue_add(y, x), residue_subtract(y, x),
                                 residue_multiply(residue_add(t, t), CURVE_D)};
}

/* RFC 8032, section 5.1.4, which holds for any two points. The caller has multiplied the point's Z by the addend's. */
static void curve_add(struct curve_point *point, const struct curve_addend *addend, bool is_negated) {
    struct residue a =
        residue_multiply(residue_subtract(point->y, point->x), is_negated ? addend->sum : addend->difference);
    struct residue b =
        residue_multiply(residue_add(point->y, point->x), is_negated ? addend->difference : addend->sum);
    struct residue c = residue_multiply(point->t, addend->product), d = residue_add(point->z, point->z);
    const struct residue sides[2] = {residue_subtract(d, c), residue_add(d, c)};
    struct residue e = residue_subtract(b, a), f = sides[is_negated], g = sides[!is_negated], h = residue_add(b, a);
    *point = (struct curve_point){residue_multiply(e, f), residue_multiply(g, h), residue_multiply(f, g),
                                  residue_multiply(e, h)};
}

static struct curve_point curve_sum(struct curve_point a, const struct curve_point *b) {
    struct curve_addend addend = curve_addend_of(b->x, b->y, b->t);
    a.z = residue_multiply(a.z, b->z);
    curve_add(&a, &addend, false);
    return a;
}

/* RFC 8032, section 5.1.3, for bytes that are known to be a point. */
static struct curve_point curve_decode(const uint8_t bytes[KEY_BYTES]) {
    struct residue y = residue_read(bytes), yy = residue_multiply(y, y);
    struct residue below = residue_add(residue_multiply(CURVE_D, yy), CURVE_ONE);
    struct residue x = residue_square_root(residue_multiply(residue_subtract(yy, CURVE_ONE), residue_invert(below)));
    if (residue_is_odd(x) != (bytes[KEY_BYTES - 1] >= 0x80)) x = residue_negate(x);
    return (struct curve_point){x, y, CURVE_ONE, residue_multiply(x, y)};
}

/* Divides x and y of all points by their z, with one inversion in all (Montgomery's trick). Spoils z and t. */
static void curve_normalize(struct curve_point *points, uint32_t count) {
    struct residue all = CURVE_ONE;
    for (uint32_t i = 0; i < count; i++) {
        points[i].t = all;
        all = residue_multiply(all, points[i].z);
    }
    all = residue_invert(all);
    for (uint32_t i = count; i-- > 0;) {
        struct residue inverse = residue_multiply(all, points[i].t);
        points[i].x = residue_multiply(points[i].x, inverse);
        points[i].y = residue_multiply(points[i].y, inverse);
        all = residue_multiply(all, points[i].z);
    }
}

static bool curve_encodes_as(const struct curve_point *normalized, const uint8_t bytes[KEY_BYTES]) {
    uint8_t found[KEY_BYTES];
    residue_write(normalized->y, found);
    if (residue_is_odd(normalized->x)) found[KEY_BYTES - 1] |= 0x80;
    return memcmp(found, bytes, KEY_BYTES) == 0;
}

/* --- tables --- */

/* Returns the point of the next row. */
static struct curve_point key_table_fill_row(struct curve_point point, struct curve_addend ret_row[DIGIT_MAX]) {
    struct curve_point multiples[DIGIT_MAX];
    for (int i = 0; i < DIGIT_MAX; i++) multiples[i] = i == 0 ? point : curve_sum(multiples[i - 1], &point);
    struct curve_point next = curve_sum(multiples[DIGIT_MAX - 1], &multiples[DIGIT_MAX - 1]);
    curve_normalize(multiples, DIGIT_MAX);
    for (int i = 0; i < DIGIT_MAX; i++)
        ret_row[i] =
            curve_addend_of(multiples[i].x, multiples[i].y, residue_multiply(multiples[i].x, multiples[i].y));
    return next;
}

/* An empty table is right for the key of zeros, which has order four. */
static bool key_table_prepare(struct key_table *table, const uint8_t key[KEY_BYTES]) {
    if (memcmp(table->key, key, KEY_BYTES) == 0) return table->is_built;
    memcpy(table->key, key, KEY_BYTES);
    table->is_built = limbs_are_supported() && ed25519_key_check(key) == STATUS_OK;
    if (!table->is_built) return false;
    struct curve_point point = curve_decode(key);
    for (int row = 0; row < DIGITS; row++) point = key_table_fill_row(point, table->rows[row]);
    return true;
}

/* Adds `scalar`, a reduced one, times the table's point. The entries are rarely in the cache, so all are prefetched. */
static void key_table_add(const struct key_table *table, const uint8_t scalar[SCALAR_BYTES],
                          struct curve_point *point) {
    const struct curve_addend *addends[DIGITS];
    bool is_negated[DIGITS], carry = false;
    for (int row = 0; row < DIGITS; row++) {
        int digit = scalar[row] + carry;
        is_negated[row] = carry = digit > DIGIT_MAX;
        if (carry) digit = 2 * DIGIT_MAX - digit;
        addends[row] = digit > 0 ? &table->rows[row][digit - 1] : NULL;
        if (digit == 0) continue;
        __builtin_prefetch(&addends[row]->sum);
        __builtin_prefetch(&addends[row]->product);
        __builtin_prefetch(&addends[row]->product.limbs[LIMBS - 1]);
    }
    for (int row = 0; row < DIGITS; row++)
        if (addends[row] != NULL) curve_add(point, addends[row], is_negated[row]);
}

/* --- signatures --- */

static bool scalar_is_reduced(const uint8_t scalar[SCALAR_BYTES]) {
    uint8_t wide[2 * SCALAR_BYTES] = {0}, reduced[SCALAR_BYTES];
    memcpy(wide, scalar, SCALAR_BYTES);
    crypto_core_ed25519_scalar_reduce(reduced, wide);
    return memcmp(reduced, scalar, SCALAR_BYTES) == 0;
}

/* -SHA-512(R || A || message), modulo the order of the group. */
static void scalar_of_challenge(const uint8_t r[KEY_BYTES], const uint8_t key[KEY_BYTES], struct slice message,
                                uint8_t ret_scalar[SCALAR_BYTES]) {
    uint8_t hash[crypto_hash_sha512_BYTES], reduced[SCALAR_BYTES];
    crypto_hash_sha512_state sha512;
    crypto_hash_sha512_init(&sha512);
    crypto_hash_sha512_update(&sha512, r, KEY_BYTES);
    crypto_hash_sha512_update(&sha512, key, KEY_BYTES);
    if (message.bytes > 0) crypto_hash_sha512_update(&sha512, message.data, message.bytes);
    crypto_hash_sha512_final(&sha512, hash);
    crypto_core_ed25519_scalar_reduce(reduced, hash);
    crypto_core_ed25519_scalar_negate(ret_scalar, reduced);
}

/* [S]B - [h]A, which should be R. It lies in the subgroup of prime order, where only the neutral point has small order. */
static bool key_tables_sum(struct ed25519_tables *tables, struct slice message, const struct ed25519_claim *claim,
                           struct curve_point *ret_point) {
    static const uint8_t neutral[KEY_BYTES] = {1};
    static const uint8_t base[KEY_BYTES] = {0x58, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66,
                                            0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66,
                                            0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66, 0x66};
    const uint8_t *r = claim->signature, *s = claim->signature + KEY_BYTES;
    struct key_table *table = &tables->places[claim->place];
    uint8_t challenge[SCALAR_BYTES];
    if (!scalar_is_reduced(s) || memcmp(r, neutral, KEY_BYTES) == 0) return false;
    if (!key_table_prepare(&tables->base, base) || !key_table_prepare(table, claim->key)) return false;
    scalar_of_challenge(r, claim->key, message, challenge);
    *ret_point = (struct curve_point){CURVE_ZERO, CURVE_ONE, CURVE_ONE, CURVE_ZERO};
    key_table_add(&tables->base, s, ret_point);
    key_table_add(table, challenge, ret_point);
    return true;
}

uint32_t ed25519_tables_confirm(struct ed25519_tables *tables, struct slice message,
                                const struct ed25519_claim *claims, uint32_t count) {
    uint32_t confirmed = 0;
    while (confirmed < count) {
        struct curve_point points[CLAIMS_AT_ONCE];
        uint32_t summed = 0;
        while (summed < CLAIMS_AT_ONCE && confirmed + summed < count &&
               key_tables_sum(tables, message, &claims[confirmed + summed], &points[summed]))
            summed++;
        if (summed == 0) break;
        curve_normalize(points, summed);
        for (uint32_t i = 0; i < summed; i++, confirmed++)
            if (!curve_encodes_as(&points[i], claims[confirmed].signature)) return confirmed;
    }
    return confirmed;
}
