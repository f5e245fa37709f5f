#include "client/cleartext.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static size_t cleartext_url_bytes(const char *url) {
    size_t bytes = strcspn(url, " \n");
    while (bytes > 0 && url[bytes - 1] == '/') bytes--;
    return bytes;
}

bool cleartext_is_allowed(const char *url) {
    const size_t bytes = cleartext_url_bytes(url);
    for (const char *named = getenv(CLEARTEXT_VARIABLE); named != NULL; named = strpbrk(named, " \n")) {
        named += strspn(named, " \n");
        if (cleartext_url_bytes(named) == bytes && strncmp(named, url, bytes) == 0) return true;
    }
    return false;
}

void cleartext_allow(const char *urls) {
    const char *named = getenv(CLEARTEXT_VARIABLE);
    char *all;
    const int bytes = asprintf(&all, "%s %s", named != NULL ? named : "", urls);
    CHECK(bytes > 0);
    MUST(setenv(CLEARTEXT_VARIABLE, all, 1));
    free(all);
}
