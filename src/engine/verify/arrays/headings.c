/* The command's rule for headings of scores (text/heading.h), for programs that read tables themselves. */
#include "credimus/arrays.h"
#include "text/heading.h"

size_t credimus_heading_class(const char *heading, size_t size, size_t *start) {
    const struct slice name = slice_of(heading, size), word = heading_of_class(name).word;
    *start = word.bytes > 0 ? (size_t)(word.data - name.data) : 0;
    return word.bytes;
}
