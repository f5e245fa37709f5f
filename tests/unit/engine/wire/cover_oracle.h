/* Holds wire/lists/cover.h against src/engine/common/subject, which spells subjects and knows what a network contains. */
#ifndef TESTS_COVER_ORACLE_H
#define TESTS_COVER_ORACLE_H

#include "base/bytes.h"

/* Takes any bytes, as they are and in their canonical spelling. Returns the law that they break, or NULL. */
const char *cover_oracle_check(struct slice a, struct slice b);

#endif
