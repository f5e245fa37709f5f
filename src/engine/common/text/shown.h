/* Text that others have chosen must stay text, on a terminal and in a command that somebody will paste into a shell. */
#ifndef TEXT_SHOWN_H
#define TEXT_SHOWN_H

#include "text/text.h"

/* In place: control characters and invalid UTF-8 become '?', and bidirectional controls become U+FFFD. */
void shown_clean(char *text);
/* Cleaned, and as one word of a shell. The caller frees it. */
char *shown_word(const char *text);

#endif
