/* A one-sentence error message to go with a status; the first one set wins. Private to this room. */
#ifndef LEDGER_DETAIL_H
#define LEDGER_DETAIL_H

#include <stddef.h>

#include "base/status.h"

struct detail {
    char *text;
    size_t bytes;
};

/* As detail_explain, but uses the sentence as it is. */
enum status detail_say(const struct detail *detail, enum status status, const char *sentence);
/* Sets "what: status text: said", unless the status is STATUS_OK or a message is already set. `said` may be empty.
 * Returns the status. */
enum status detail_explain(const struct detail *detail, enum status status, const char *what, const char *said);

#endif
