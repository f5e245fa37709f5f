/* A belief's support, and a list's witnesses, in words (docs/trust/belief.md, "Support"). */
#ifndef VERIFIER_SUPPORT_H
#define VERIFIER_SUPPORT_H

#include <stdint.h>

enum { SUPPORT_SENTENCE_BYTES = 80 };

/* For a support of 3: "The lead is enough even if any 2 members' reports are thrown out."
 * Returns a constant or `buffer`. */
const char *support_sentence(uint32_t support, char buffer[SUPPORT_SENTENCE_BYTES]);
/* "2 liars can add nothing" or, if the group has to expect more liars than the list withstands, "3 liars could add anything". */
const char *support_liars_clause(uint32_t withstands, uint32_t members, char buffer[SUPPORT_SENTENCE_BYTES]);
/* What a group of one, two or three members withstands; NULL for a larger one. Static storage. */
const char *support_small_group(uint32_t members);

#endif
