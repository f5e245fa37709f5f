/* A hypothesis' credit under rules 13 (retired/README.md, "Credit under rules 13"). It lies between 0 and 100, and calls stake none of it. */
#ifndef RETIRED_CAPPED_CREDIT_H
#define RETIRED_CAPPED_CREDIT_H

#include <stdbool.h>
#include <stdint.h>

enum { CAPPED_CREDIT_MAX = 100, CAPPED_CREDIT_GAIN = 1, CAPPED_CREDIT_LOSS = 4 };
/* An answer moved a reputation by its gain in nats, over this. */
enum { CAPPED_CREDIT_LEARNING_DIVISOR = 512 };

/* `*emptied` becomes `newest`, the number of the last question that was due, if the credit ends at 0. */
void capped_credit_add(int64_t *credit, uint64_t *emptied, uint64_t newest, int32_t points);
/* What the correction of the question with this number adds; 0 if it leaves the credit alone. */
int32_t capped_credit_of_correction(bool was_confirmed, bool is_confirmed, uint64_t number, uint64_t emptied);

#endif
