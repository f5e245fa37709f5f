/* What `credimus verify --report` shows of a report's proof. */
#ifndef CMD_LOGGED_VIEW_H
#define CMD_LOGGED_VIEW_H

#include "verifier/verify.h"

/* `has_compared`: a file was found to have the content's hash. */
void logged_view_print(const struct verify_result *result, bool has_compared, bool is_json);

#endif
