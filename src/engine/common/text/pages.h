/* Allocating and freeing many short texts one by one costs more than all else that is done with them. **Pages** hold copies of
 * texts side by side, where they stay until all are freed together. */
#ifndef TEXT_PAGES_H
#define TEXT_PAGES_H

#include <stddef.h>

/* All zeros holds nothing. */
struct text_pages {
    struct text_page *newest;
    size_t left; /* of its bytes */
};

char *text_pages_keep(struct text_pages *pages, const char *text);
void text_pages_free(struct text_pages *pages);

#endif
