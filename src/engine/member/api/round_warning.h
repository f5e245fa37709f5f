/* Terms of a jury or a series can be valid and still promise more than they keep. Members are told before they vote. */
#ifndef API_ROUND_WARNING_H
#define API_ROUND_WARNING_H

#include "text/refusal.h"
#include "wire/roster.h"
#include "wire/terms.h"

/* True if a minority could make a verdict, or a track record could mislead. The detail then says what would help. */
bool round_warning(const struct roster *roster, const struct topic_terms *terms, struct refusal *ret_warning);

#endif
