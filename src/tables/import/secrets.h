/* Publishers put their keys into URLs, servers quote them in errors, and what a feed prints ends up in the journal. So a
 * URL is never printed whole, and every sentence is searched for the secrets that are known. */
#ifndef IMPORT_SECRETS_H
#define IMPORT_SECRETS_H

#include "base/bytes.h"

/* A JSON Web Token with many claims. */
enum { SECRET_BYTES_MAX = 8192 };

/* Secrets belong to the process, which does one job. One that doesn't fit pushes out the oldest. */
void secrets_add(struct slice secret);
/* Adds the parts of its path and query that look like keys. */
void secrets_add_url(const char *url);
/* Overwrites them with stars, also where only a piece is quoted. */
void secrets_hide(char *sentence);

/* For messages. Of a URL it keeps the host, and the file's name unless that looks like a key:
 * "https://lists.example/.../drop.txt". Anything else stays as it is. */
void secrets_name_place(const char *place, char *ret_name, size_t capacity);

#endif
