/* A member's directory has some fifty files, and many parts must know them: the check, the running member, a backup, a successor.
 * Lists of their own would disagree, so all read this one table. A new file takes a row here, and an entry in credimus(5). */
#ifndef HOME_MEMBER_FILES_H
#define HOME_MEMBER_FILES_H

#include <stdbool.h>
#include <stddef.h>

enum member_file_trait {
    FILE_REQUIRED = 1 << 0,
    FILE_SECRET = 1 << 1,
    FILE_DATABASE = 1 << 2, /* of SQLite, which can't be copied as it lies */
    FILE_WRITTEN = 1 << 3,  /* in place, and not by replacing it */
    FILE_OF_CHAIN = 1 << 4, /* a successor drops it */
    FILE_LOCAL = 1 << 5,    /* it is made again, or is true only on this machine, so no backup has it */
    FILE_WATCHED = 1 << 6,  /* it can't be made again, and nothing removes it on purpose */
    FILE_MAY_BE_EMPTY = 1 << 7,
    FILE_UNUSED = 1 << 8, /* the member does not need to read it */
};

/* Which reader can tell whether it is damaged. */
enum member_file_form {
    FORM_ANY, /* none: it is only not empty */
    FORM_GENESIS,
    FORM_CONFIG,
    FORM_KEY,
    FORM_TOKEN,
    FORM_TOKENS,
    FORM_TLS,
    FORM_AUTHORITY,
    FORM_HANDOVERS,
    FORM_ALLOWED,
    FORM_PART, /* it is read with another file */
};

struct member_file {
    const char *name; /* or a pattern of fnmatch */
    unsigned traits;
    enum member_file_form form;
    const char *remedy;        /* for a loss that no backup mends; NULL if there is nothing to do */
    const char *needed_beside; /* it is required while that file is there, and not empty */
};

enum { MEMBER_FILES_MAX = 96 };
/* Ends with a row without a name. The genesis is the first. */
extern const struct member_file member_files[];

/* The first row that matches; NULL for a file that is not the member's. */
const struct member_file *member_file_named(const char *name);
/* Whether that row has any of the traits. */
bool member_file_is(const char *name, unsigned traits);

#endif
