/* The table that combine and overlap print. */
#ifndef CMD_OVERLAP_VIEW_H
#define CMD_OVERLAP_VIEW_H

#include <jansson.h>
#include <stdio.h>

/* `overlap` is as overlap_json makes it, but may come from a member. `noun` is what a source is called. */
void overlap_view_print(FILE *out, const json_t *overlap, const char *noun);

#endif
