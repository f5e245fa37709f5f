/* A file that a program carries inside it. scripts/embed writes tables of these. */
#ifndef TEXT_PAGE_FILE_H
#define TEXT_PAGE_FILE_H

#include "base/bytes.h"

struct page_file {
    const char *name; /* without a folder */
    const char *type; /* its media type */
    struct slice content;
    struct slice packed; /* the same by gzip (RFC 1952) */
};

#endif
