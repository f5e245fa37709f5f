/* A short list of distinct names, for a message. */
#ifndef READER_NAMES_H
#define READER_NAMES_H

#include "base/bytes.h"

enum { NAMES_BYTES = 256, NAMES_ONE_BYTES = 60 };

/* With commas between them, and "..." at the end once it is full. All zeros is empty. */
struct names {
    char text[NAMES_BYTES];
};

/* A long name is cut. Returns false if the name is empty, is there already, or doesn't fit. */
bool names_add(struct names *names, struct slice name);
void names_join(struct names *names, const struct names *more);

#endif
