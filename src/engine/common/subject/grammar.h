/* The grammar of STIX patterns (STIX 2.1, part 9): what tells a pattern from any other text in brackets. */
#ifndef SUBJECT_GRAMMAR_H
#define SUBJECT_GRAMMAR_H

#include <stdbool.h>

#include "base/bytes.h"

/* `text` is spelled as subject/pattern.h writes it: single blanks, single quotes, keywords in upper case. */
bool grammar_is_pattern(struct slice text);

#endif
