/* A report mixes our sentences with names that strangers chose, and the library has neither a heap nor printf. **Prose** is written
 * from a format in which every %s is escaped, so no name can become markup. */
#ifndef FIGURES_PROSE_H
#define FIGURES_PROSE_H

#include "base/bytes.h"

/* A longer text is cut, so that a report's size has a limit. */
enum { PROSE_TEXT_BYTES_MAX = 1200 };

struct prose {
    struct writer writer;
    bool is_html;  /* otherwise JSON */
    bool is_plain; /* neither: only control characters are replaced */
};

/* The format has %s and %.*s; %d and %.Nf, which are not negative; %u and %ju, with commas between the thousands; and %%. An apostrophe in it stands
 * for the double quote of the syntax, and a backtick for one within a sentence. */
void prose_put(struct prose *prose, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The arguments of %.*s. */
#define PROSE_SLICE(slice) (int)(slice).bytes, (const char *)(slice).data

#endif
