/* "Did you mean": the known word that is nearest to a mistyped one. */
#ifndef CMD_TYPO_H
#define CMD_TYPO_H

#include <stddef.h>

/* Set `typed`, then offer every known word. The texts are borrowed. */
struct typo {
    const char *typed;
    const char *nearest; /* NULL: none is close enough to suggest */
    size_t edits;
};

/* Of equally close words, the first wins. */
void typo_offer(struct typo *typo, const char *known);

#endif
