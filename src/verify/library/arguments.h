/* The code behind libcredimus trusts its callers, so a stranger's arguments are checked first, and refused by name. */
#ifndef LIBRARY_ARGUMENTS_H
#define LIBRARY_ARGUMENTS_H

#include "base/status.h"
#include "credimus/decide.h"

static inline enum status library_refuse(enum status status, const char *sentence, const char **ret_fault) {
    if (ret_fault != NULL) *ret_fault = sentence;
    return status;
}

/* All of a table but its totals. */
enum status decide_check_terms(const struct credimus_table *table, const char **ret_fault) MUST_USE;

#endif
