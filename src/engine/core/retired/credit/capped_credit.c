#include "retired/credit/capped_credit.h"

void capped_credit_add(int64_t *credit, uint64_t *emptied, uint64_t newest, int32_t points) {
    const int64_t sum = *credit + points;
    *credit = sum < 0 ? 0 : sum > CAPPED_CREDIT_MAX ? CAPPED_CREDIT_MAX : sum;
    if (*credit == 0) *emptied = newest;
}

/* A credit of 0 may have swallowed the slip's loss. So the loss is given back only if the question was sealed after the last such time. */
int32_t capped_credit_of_correction(bool was_confirmed, bool is_confirmed, uint64_t number, uint64_t emptied) {
    if (was_confirmed == is_confirmed) return 0;
    if (was_confirmed) return -CAPPED_CREDIT_GAIN - CAPPED_CREDIT_LOSS;
    return CAPPED_CREDIT_GAIN + (number > emptied ? CAPPED_CREDIT_LOSS : 0);
}
