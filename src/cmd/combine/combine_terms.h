/* `credimus combine --terms`: terms that `fit` wrote can be tried without a group. They are read as a member reads a proposal,
 * but name members, where files name judges. */
#ifndef CMD_COMBINE_TERMS_H
#define CMD_COMBINE_TERMS_H

#include <jansson.h>

#include "cli/command.h"
#include "wire/terms.h"

enum { COMBINE_TERMS_BYTES_MAX = 1 << 16 };

/* The terms borrow from the rest. */
struct combine_terms {
    struct topic_terms topic;
    uint8_t text[COMBINE_TERMS_BYTES_MAX];
    uint8_t strengths[JURY_STRENGTHS_BYTES_MAX];
};

/* Those of a jury or a series. Both functions return the exit status. */
int combine_terms_load(const struct invocation *invocation, const char *path, struct combine_terms *ret_terms);
/* Gives each of the judges, an array of names, its strength. Members without a judge follow them, and will be silent. */
int combine_terms_seat(const struct invocation *invocation, const struct topic_terms *terms, const json_t *judges,
                       int64_t ret_strengths[MEMBERS_MAX], size_t *ret_members);

#endif
