/* A belief's support in words (docs/trust/belief.md, "Support"). */
#ifndef VERIFIER_SUPPORT_H
#define VERIFIER_SUPPORT_H

#include <stdint.h>

enum { SUPPORT_SENTENCE_BYTES = 80 };

/* For a support of 3: "This holds even if any 2 members' reports are thrown out." Returns a constant or `buffer`. */
const char *support_sentence(uint32_t support, char buffer[SUPPORT_SENTENCE_BYTES]);

#endif
