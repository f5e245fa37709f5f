/* Rounds nats to quanta (credimus/report.h). It is here because the rest of the library takes no floating point. */
#include <math.h>

#include "base/limits.h"
#include "base/status.h"
#include "credimus/report.h"

int credimus_quanta(double nats, int64_t *quanta) {
    if (quanta == NULL) return (int)STATUS_BAD_VALUE;
    if (isnan(nats)) return (int)STATUS_NOT_A_NUMBER;
    const double exact = nats * (double)QUANTA_PER_NAT;
    if (fabs(exact) >= 0x1p63) return (int)STATUS_OVERFLOW;
    *quanta = lround(exact);
    return (int)STATUS_OK;
}
