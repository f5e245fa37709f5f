/* What all reports in HTML share: their styles and their small charts. A report is one file, with no script and nothing to fetch. */
#ifndef FIGURES_HTML_H
#define FIGURES_HTML_H

#include "figures/prose.h"

/* The caller writes the title's text between these two, and then the content and </main>. */
void html_put_start(struct prose *prose);
void html_put_styles(struct prose *prose);

struct html_part {
    const char *name, *colour;
    uint64_t count;
};

void html_put_stack(struct prose *prose, const struct html_part *parts, size_t count, int height);
void html_put_key(struct prose *prose, const struct html_part *parts, size_t count);
void html_put_percent(struct prose *prose, const char *tag, uint64_t part, uint64_t whole);

#endif
