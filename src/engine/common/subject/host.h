/* Hosts: domains, addresses and networks in their canonical spellings. */
#ifndef SUBJECT_HOST_H
#define SUBJECT_HOST_H

#include <stdbool.h>

#include "base/bytes.h"

/* 253 characters (RFC 1035), which also fits the longest address with "/128". */
enum { HOST_BYTES_MAX = 253 };

/* Each writes the canonical spelling and a NUL, which is not counted. False if the text is not of that kind. */
/* At least two labels, and the last is not a number. */
bool host_domain(struct slice text, char ret_host[HOST_BYTES_MAX + 1]);
/* A trailing "/32" or "/128" is ignored. */
bool host_address(struct slice text, char ret_host[HOST_BYTES_MAX + 1]);
/* IPv4 as browsers read it in a URL (WHATWG URL Standard, "IPv4 parser"): up to four numbers in any of three bases, of
 * which the last fills the remaining bytes, as in "0x7f.1". */
bool host_loose_address(struct slice text, char ret_host[HOST_BYTES_MAX + 1]);
bool host_network(struct slice text, char ret_host[HOST_BYTES_MAX + 1]);

/* "HOST:PORT" and "[ADDRESS]:PORT" without the port; anything else as it is. */
struct slice host_without_port(struct slice text);

#endif
