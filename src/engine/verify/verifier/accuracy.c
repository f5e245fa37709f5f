/* The bound is at least p exactly when P(X >= right) <= 1/20 for a binomial X with that p, that is, when the terms below
 * `right` add up to 19 times the others. Terms are relative to the one at `right`, and each follows from its neighbour.
 * web/verify.js does the same, bit for bit. */
#include "verifier/accuracy.h"

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"

/* No sum exceeds 2^85, and no factor 2^40. */
#define ACCURACY_TERM_ONE ((uint128)1 << 60)
_Static_assert(ACCURACY_VERDICTS_MAX < 1 << 20 && ACCURACY_ONE < 1 << 20, "a term times its factor fits 128 bits");
enum { ACCURACY_TERM_SMALL = 4096, ACCURACY_RISK_ONE_IN = 20 };

/* The terms from `right` on, rounded up. They fall, so once they are small the last stands for all the rest. */
static uint128 accuracy_tail(struct measured_accuracy record, uint64_t p) {
    uint128 term = ACCURACY_TERM_ONE, sum = term;
    uint64_t n = record.verdicts, i = record.right;
    for (; i < n && term >= ACCURACY_TERM_SMALL; i++) {
        uint64_t below = (i + 1) * (ACCURACY_ONE - p);
        term = (term * (n - i) * p + below - 1) / below;
        sum += term;
    }
    return sum + term * (n - i);
}

/* For 0 < p < right / verdicts. */
static bool accuracy_reaches(struct measured_accuracy record, uint64_t p, uint32_t risk_one_in) {
    uint128 wanted = (risk_one_in - 1) * accuracy_tail(record, p), term = ACCURACY_TERM_ONE, sum = 0;
    for (uint64_t i = record.right; i > 0 && term > 0 && sum < wanted; i--) {
        term = term * i * (ACCURACY_ONE - p) / ((uint128)(record.verdicts - i + 1) * p);
        sum += term;
    }
    return sum >= wanted;
}

uint32_t accuracy_bound(struct measured_accuracy record) { return accuracy_bound_at(record, ACCURACY_RISK_ONE_IN); }

uint32_t accuracy_bound_at(struct measured_accuracy record, uint32_t risk_one_in) {
    CHECK(record.right <= record.verdicts && record.verdicts <= ACCURACY_VERDICTS_MAX);
    if (record.right == 0) return 0;
    uint32_t low = 0, beyond = (uint32_t)((uint64_t)record.right * ACCURACY_ONE / record.verdicts);
    while (low + 1 < beyond) {
        uint32_t middle = (low + beyond) / 2;
        *(accuracy_reaches(record, middle, risk_one_in) ? &low : &beyond) = middle;
    }
    return low;
}

enum status accuracy_parse(struct slice text, uint32_t *ret_accuracy) {
    int64_t accuracy;
    TRY(decimal_parse(text, ACCURACY_SCALE, &accuracy));
    if (accuracy < 0 || accuracy > ACCURACY_ONE) return STATUS_BAD_VALUE;
    *ret_accuracy = (uint32_t)accuracy;
    return STATUS_OK;
}

const char *accuracy_sentence(struct measured_accuracy record, char buffer[ACCURACY_SENTENCE_BYTES]) {
    if (record.verdicts == 0)
        return "Not measured: the probability takes the members' word, and may miss errors that they share.";
    uint32_t thousandths = accuracy_bound(record) / (ACCURACY_ONE / 1000);
    struct writer writer = writer_of(buffer, ACCURACY_SENTENCE_BYTES);
    writer_put_text(&writer, "Measured accuracy: of ");
    writer_put_decimal(&writer, record.verdicts);
    writer_put_text(&writer, " such verdicts, ");
    writer_put_decimal(&writer, record.right);
    writer_put_text(&writer, " were right: at least ");
    writer_put_decimal(&writer, thousandths / 10);
    writer_put_text(&writer, ".");
    writer_put_decimal(&writer, thousandths % 10);
    writer_put_text(&writer, " %, with 95 % confidence.");
    writer_put_u8(&writer, 0);
    CHECK(writer_status(&writer) == STATUS_OK);
    return buffer;
}
