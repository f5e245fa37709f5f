/* When memory runs out, open_memstream drops bytes and reports no error, so part of a table would pass for the whole. */
#ifndef TEXT_STREAM_H
#define TEXT_STREAM_H

#include <stdio.h>

/* Like open_memstream, but it can't seek, sets the results only when it is closed, and ends the process for lack of memory. */
FILE *stream_open(char **ret_text, size_t *ret_bytes);

#endif
