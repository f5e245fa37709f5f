#include "crypto/sha256_many.h"

#include "base/check.h"
#include "base/num.h"
#include "crypto/sha256.h"
#include "crypto/sha256_group.h"

#if defined(__x86_64__) && __has_include(<sys/platform/x86.h>)
#include <sys/platform/x86.h>
#define MANY_ON_X86(yes, no) (yes)
#else
#define MANY_ON_X86(yes, no) (no)
#endif
#ifdef __aarch64__
#include <sys/auxv.h>
#endif

/* The end mark and the length. */
enum { MANY_EXTRA_BYTES = 9 };

const uint32_t SHA256_ROUND_CONSTANTS[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};
const uint32_t SHA256_INITIAL_STATE[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                          0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};

static const struct many_path {
    const char *name;
    size_t width;
    void (*hash)(const struct sha256_group *group, struct hash *ret_hashes);
} many_paths[SHA256_PATHS] = {
    [SHA256_LANES_16] = {"16 lanes", 16, MANY_ON_X86(sha256_lanes_16, NULL)},
    [SHA256_TWO_STREAMS] = {"two streams", SHA256_GROUP_MAX, MANY_ON_X86(sha256_two_streams, NULL)},
    [SHA256_LANES_8] = {"8 lanes", 8, MANY_ON_X86(sha256_lanes_8, NULL)},
    [SHA256_LANES_4] = {"4 lanes", 4, sha256_lanes_4},
    [SHA256_IN_TURN] = {"in turn", 1, NULL},
};

const char *sha256_path_name(enum sha256_path path) { return many_paths[path].name; }

bool sha256_path_exists(enum sha256_path path) {
    if (path == SHA256_LANES_16) return MANY_ON_X86(CPU_FEATURE_ACTIVE(AVX512F), false);
    if (path == SHA256_LANES_8) return MANY_ON_X86(CPU_FEATURE_ACTIVE(AVX2), false);
    return path != SHA256_TWO_STREAMS || MANY_ON_X86(CPU_FEATURE_ACTIVE(SHA) && CPU_FEATURE_ACTIVE(SSSE3), false);
}

/* Four lanes beat OpenSSL where they are real vectors, and it has no SHA instructions. */
static bool many_four_lanes_pay(void) {
#ifdef __aarch64__
    return (getauxval(AT_HWCAP) & HWCAP_SHA2) == 0;
#else
    return MANY_ON_X86(true, false);
#endif
}

/* The fastest for that many messages. Idle lanes cost as much as busy ones. */
static enum sha256_path many_choose(size_t count) {
    if (count == 1) return SHA256_IN_TURN;
    if (count >= 10 && sha256_path_exists(SHA256_LANES_16)) return SHA256_LANES_16;
    if (sha256_path_exists(SHA256_TWO_STREAMS)) return SHA256_TWO_STREAMS;
    if (count >= 3 && sha256_path_exists(SHA256_LANES_16)) return SHA256_LANES_16;
    if (count >= 4 && sha256_path_exists(SHA256_LANES_8)) return SHA256_LANES_8;
    return count >= 4 && many_four_lanes_pay() ? SHA256_LANES_4 : SHA256_IN_TURN;
}

static void many_hash_one(int prefix, struct slice message, struct hash *ret_hash) {
    struct sha256 sha256;
    sha256_begin(&sha256);
    if (prefix != SHA256_NO_PREFIX) sha256_add(&sha256, &(uint8_t){(uint8_t)prefix}, 1);
    sha256_add(&sha256, message.data, message.bytes);
    sha256_end(&sha256, ret_hash);
}

/* FIPS 180-4, section 5.1.1. Returns the number of blocks, or 0 if they don't fit. */
static uint32_t many_pad(int prefix, struct slice message, uint8_t *ret_padded) {
    size_t start = prefix != SHA256_NO_PREFIX, end = start + message.bytes;
    size_t blocks = (end + MANY_EXTRA_BYTES + SHA256_BLOCK_BYTES - 1) / SHA256_BLOCK_BYTES;
    if (blocks > SHA256_GROUP_BLOCKS_MAX) return 0;
    uint8_t *last = ret_padded + (blocks - 1) * SHA256_BLOCK_BYTES;
    memset(last, 0, SHA256_BLOCK_BYTES);
    if (blocks > 1) memset(last - MANY_EXTRA_BYTES, 0, MANY_EXTRA_BYTES);
    ret_padded[0] = (uint8_t)prefix;
    /* Not memcpy: for a bounded length gcc replaces that by a string instruction, which takes as long as the hash. */
    if (message.bytes > 0) memmove(ret_padded + start, message.data, message.bytes);
    ret_padded[end] = 0x80;
    for (size_t i = 0; i < 2; i++) last[SHA256_BLOCK_BYTES - 1 - i] = (uint8_t)(8 * end >> 8 * i);
    return (uint32_t)blocks;
}

/* Up to the path's width. */
static void many_hash_group(const struct many_path *path, int prefix, const struct slice *messages, size_t count,
                            struct hash *ret_hashes) {
    struct sha256_group group;
    struct hash hashes[SHA256_GROUP_MAX];
    memset(group.blocks, 0, sizeof group.blocks);
    group.blocks_max = 0;
    group.count = count;
    for (size_t i = 0; i < count && path->hash != NULL; i++) {
        group.blocks[i] = many_pad(prefix, messages[i], group.padded[i]);
        if (group.blocks[i] > group.blocks_max) group.blocks_max = group.blocks[i];
    }
    if (path->hash != NULL && group.blocks_max > 0) path->hash(&group, hashes);
    for (size_t i = 0; i < count; i++) {
        if (group.blocks[i] > 0)
            ret_hashes[i] = hashes[i];
        else
            many_hash_one(prefix, messages[i], &ret_hashes[i]);
    }
}

void sha256_many_on(enum sha256_path path, int prefix, const struct slice *messages, size_t count,
                    struct hash *ret_hashes) {
    CHECK(sha256_path_exists(path));
    for (size_t at = 0, width = many_paths[path].width; at < count; at += width)
        many_hash_group(&many_paths[path], prefix, messages + at, num_min_size(width, count - at), ret_hashes + at);
}

void sha256_many(int prefix, const struct slice *messages, size_t count, struct hash *ret_hashes) {
    for (size_t at = 0; at < count;) {
        enum sha256_path path = many_choose(count - at);
        size_t width = many_paths[path].width, left = count - at;
        size_t taken = left < width ? left : left - left % width;
        sha256_many_on(path, prefix, messages + at, taken, ret_hashes + at);
        at += taken;
    }
}
