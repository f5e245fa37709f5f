#include "text/pages.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { TEXT_PAGE_BYTES = 16384 };

/* It is filled from its end. */
struct text_page {
    struct text_page *older;
    char bytes[];
};

char *text_pages_keep(struct text_pages *pages, const char *text) {
    size_t bytes = strlen(text) + 1;
    if (bytes > pages->left) {
        pages->left = bytes > TEXT_PAGE_BYTES ? bytes : TEXT_PAGE_BYTES;
        struct text_page *page = malloc(sizeof *page + pages->left);
        CHECK(page != NULL);
        page->older = pages->newest;
        pages->newest = page;
    }
    pages->left -= bytes;
    return memcpy(pages->newest->bytes + pages->left, text, bytes);
}

void text_pages_free(struct text_pages *pages) {
    for (struct text_page *page = pages->newest, *older; page != NULL; page = older) {
        older = page->older;
        free(page);
    }
    *pages = (struct text_pages){0};
}
