/* Which of thousands of strings occur in a text? Searching for each in turn costs their number. This automaton (Aho and
 * Corasick, 1975) reads the text once. */
#ifndef TEXT_SUBSTRINGS_H
#define TEXT_SUBSTRINGS_H

#include <stddef.h>
#include <stdint.h>

struct substring {
    char *text;
    uint8_t marks; /* bits of the caller's choosing */
};

/* All zeros finds nothing. */
struct substrings {
    struct substrings_node *nodes;
    uint8_t *letters; /* by node: the byte that leads to it */
};

/* The strings are in lower case, sorted by strcmp, and together shorter than 4 GiB. They are not kept. */
void substrings_build(struct substrings *ret_search, const struct substring *strings, size_t count);
/* The marks of all strings that the text contains, whatever the case of its ASCII letters. */
uint8_t substrings_find(const struct substrings *search, const char *text);
void substrings_free(struct substrings *search);

#endif
