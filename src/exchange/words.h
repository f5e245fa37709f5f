/* Words: what people and programs call harmless and malicious, in labels, types and tags. */
#ifndef EXCHANGE_WORDS_H
#define EXCHANGE_WORDS_H

#include <stdbool.h>

#include "base/bytes.h"

enum { WORDS_BYTES_MAX = 64 };

/* Lower-cases, with hyphens for blanks and underscores; empty if too long. */
void words_spell(struct slice word, char ret_word[WORDS_BYTES_MAX + 1]);
/* Whole words only: "benign", "false positive", ... */
bool words_say_benign(struct slice word);
bool words_say_malicious(struct slice word);
/* Whether a hypothesis calls its subject a threat. */
bool words_name_threat(struct slice word);

#endif
