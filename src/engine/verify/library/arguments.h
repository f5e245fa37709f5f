/* The code behind libcredimus trusts its callers, so a stranger's arguments are checked first, and refused by name. */
#ifndef LIBRARY_ARGUMENTS_H
#define LIBRARY_ARGUMENTS_H

#include <stdbool.h>

#include "base/status.h"
#include "credimus/decide.h"

static inline enum status library_refuse(enum status status, const char *sentence, const char **ret_fault) {
    if (ret_fault != NULL) *ret_fault = sentence;
    return status;
}

static inline bool library_answers_are_within(const int8_t *answers, size_t cases, int least, uint32_t classes) {
    uint8_t strays = 0;
    for (size_t i = 0; i < cases; i++) strays |= (uint8_t)(answers[i] - least) >= (uint8_t)((int)classes - least);
    return strays == 0;
}

/* All of the votes but their names. NULL, or the fault. */
struct credimus_votes;
const char *draw_check_guesses(const struct credimus_votes *votes);

/* All of a table but its totals. */
enum status decide_check_terms(const struct credimus_table *table, const char **ret_fault) MUST_USE;

#endif
