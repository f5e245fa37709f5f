/* A private certificate authority, and the certificates that it issues for a member's API. Keys are ECDSA on P-256,
 * which every client and browser takes. */
#ifndef NODE_AUTHORITY_H
#define NODE_AUTHORITY_H

#include "base/bytes.h"
#include "base/status.h"

/* In a member's directory. */
#define TLS_CERTIFICATE_FILE   "tls.crt"
#define TLS_KEY_FILE           "tls.key"
#define TLS_AUTHORITY_FILE     "tls-ca.crt"
#define TLS_AUTHORITY_KEY_FILE "tls-ca.key"

/* Apple's systems refuse a certificate that lasts longer than 825 days, and ours are dated back a little. */
enum { TLS_DAYS_USUAL = 820, TLS_DAYS_OF_APPLE = 825, TLS_DAYS_MAX = 3650 };

enum { AUTHORITY_NAMES_MAX = 32, AUTHORITY_NAME_BYTES = 254, AUTHORITY_PEM_BYTES = 16 * 1024 };

/* A certificate and its key, in PEM. Wipe it when done. */
struct authority_pair {
    char certificate[AUTHORITY_PEM_BYTES];
    size_t certificate_bytes;
    char key[AUTHORITY_PEM_BYTES];
    size_t key_bytes;
};

/* Host names and IP addresses, each once. */
struct authority_names {
    uint32_t count;
    char names[AUTHORITY_NAMES_MAX][AUTHORITY_NAME_BYTES];
};

/* STATUS_BAD_FORMAT: it is neither an ASCII host name nor an address. STATUS_TOO_LARGE: there are too many. */
enum status authority_add_name(struct authority_names *names, const char *name) MUST_USE;
/* Adds the names of a certificate, as far as they can be read and fit. */
void authority_add_names_of(struct authority_names *names, struct slice certificate);

/* For how many whole days a certificate was made, and how many it has left after `now_us`. False if it can't be read. */
bool authority_days_of(struct slice certificate, uint64_t now_us, uint64_t *ret_whole, uint64_t *ret_left);

/* A certificate from PEM to DER; false if there is none that fits. */
bool authority_unwrap(struct slice pem, uint8_t *ret_der, size_t capacity, size_t *ret_bytes);
/* Back, for 1 to AUTHORITY_PEM_BYTES / 2 bytes, which are not looked at. Returns the length. */
size_t authority_wrap(struct slice der, char ret_pem[AUTHORITY_PEM_BYTES]);

void authority_found(uint64_t now_us, struct authority_pair *ret_authority);
/* `names` is not empty. STATUS_BAD_KEY: `authority` is not a certificate with its key. STATUS_BAD_VALUE: it ends before
 * `until_us`. */
enum status authority_issue(const struct authority_pair *authority, const struct authority_names *names,
                            uint64_t now_us, uint64_t until_us, struct authority_pair *ret_server) MUST_USE;
/* Gives the certificate of `server` new dates, at most until the authority ends, and keeps its key and names. STATUS_BAD_KEY as above.
 * STATUS_NOT_FOUND: the authority has not issued it. STATUS_BAD_VALUE: the authority is not valid now, or not for longer. */
enum status authority_renew(const struct authority_pair *authority, uint64_t now_us, uint64_t until_us,
                            bool keeps_beginning, struct authority_pair *server) MUST_USE;

#endif
