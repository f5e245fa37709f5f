/* Words: what people and programs call harmless and malicious, in labels, types and tags. */
#ifndef TEXT_WORDS_H
#define TEXT_WORDS_H

#include <stdbool.h>

#include "base/bytes.h"

enum { WORDS_BYTES_MAX = 64 };

/* Lower-cases, with hyphens for blanks and underscores; empty if too long. */
void words_spell(struct slice word, char ret_word[WORDS_BYTES_MAX + 1]);
/* `phrases` are a constant, which only one thread uses. They are in lower case, with bars between them. A blank in one stands for any punctuation or none, so that
 * "valid until" is also valid_until and validUntil, and a final '*' for the rest of a word. None begins with either. */
/* The first place where one of them stands as whole words; empty if there is none. */
struct slice words_find(struct slice text, const char *phrases);
static inline bool words_occur(struct slice text, const char *phrases) { return words_find(text, phrases).bytes > 0; }
/* The place among the phrases of the one that is the whole text; -1 if there is none. */
int words_rank(struct slice text, const char *phrases);
static inline bool words_are(struct slice text, const char *phrases) { return words_rank(text, phrases) >= 0; }

/* Whole words only: "benign", "false positive", ... */
bool words_say_benign(struct slice word);
bool words_say_malicious(struct slice word);
/* Whether a hypothesis calls its subject a threat. */
bool words_name_threat(struct slice word);

#endif
