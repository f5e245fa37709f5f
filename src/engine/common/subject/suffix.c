#include "subject/suffix.h"

#include <libpsl.h>

#include "subject/host.h"

/* The list that is built into libpsl comes first, because a confined reader can open no file. */
bool suffix_is_public(struct slice name) {
    static const psl_ctx_t *suffixes;
    char text[HOST_BYTES_MAX + 1];
    if (suffixes == NULL) suffixes = psl_builtin() != NULL ? psl_builtin() : psl_latest(NULL);
    if (name.bytes > HOST_BYTES_MAX) return false;
    *(char *)mempcpy(text, name.data, name.bytes) = '\0';
    return psl_is_public_suffix(suffixes, text) != 0;
}
