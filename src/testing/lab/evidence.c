#include "lab/evidence.h"

#include "base/check.h"

/* Noise with mean 0 and a spread of `spread`: 48 uniform numbers of 16 bits have a spread of 2 * 65536. */
static int64_t evidence_noise(struct prng *prng, int64_t spread) {
    int64_t sum = -48 * INT64_C(65535) / 2;
    for (int i = 0; i < 12; i++) {
        uint64_t word = prng_next(prng);
        for (int part = 0; part < 4; part++) sum += (int64_t)(word >> (16 * part) & 65535);
    }
    return sum * (spread / 4096) / 32;
}

void evidence_draw(struct prng *prng, uint32_t members, uint32_t hypotheses, uint32_t truth, int64_t *ret_loglik) {
    /* A difference of two has sqrt(2) times the spread of one. */
    const int64_t spread = EVIDENCE_SPREAD_QUANTA / 1000000 * 707107;
    CHECK(hypotheses >= HYPOTHESES_MIN && truth < hypotheses);
    for (uint32_t i = 0; i < members * hypotheses; i++)
        ret_loglik[i] = evidence_noise(prng, spread) + (i % hypotheses == truth ? EVIDENCE_SIGNAL_QUANTA : 0);
}
