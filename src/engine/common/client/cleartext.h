/* Where a token may go over plain HTTP: to a loopback address, whatever name leads there, and to the URLs that the user has named. */
#ifndef CLIENT_CLEARTEXT_H
#define CLIENT_CLEARTEXT_H

#include <stdbool.h>

/* Those URLs, with spaces between them. */
#define CLEARTEXT_VARIABLE "CREDIMUS_ALLOW_HTTP"

/* Whether the variable names the URL. Slashes at the end don't count. */
bool cleartext_is_allowed(const char *url);
/* Whether the URL's host, as libcurl reads it, is localhost or a loopback address. No name is resolved. */
bool cleartext_is_loopback(const char *url);
/* Whether nobody on the way can change what that URL says: it is https://, or a loopback address without a proxy. */
bool cleartext_is_safe(const char *url);
/* Adds URLs to the variable, for this process and its children. */
void cleartext_allow(const char *urls);

#endif
