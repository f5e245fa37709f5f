/* The files with which a member's API speaks TLS (docs/operate/access.md). */
#ifndef HTTP_API_TLS_H
#define HTTP_API_TLS_H

#include "home/config.h"
#include "http/server/https.h"

/* Reads the pair that `config` names. The statuses of file_read and https_identity_make. */
enum status api_tls_load(const struct node_config *config, struct https_identity **ret_identity,
                         struct config_detail *ret_detail) MUST_USE;
/* The same for any pair, such as the authority's. */
enum status api_tls_load_pair(const struct node_config *config, const struct config_tls *pair,
                              struct https_identity **ret_identity, struct config_detail *ret_detail) MUST_USE;
/* STATUS_BAD_VALUE if clients would refuse it at this time. */
enum status api_tls_check_time(const struct node_config *config, const struct https_identity *identity,
                               uint64_t now_us, struct config_detail *ret_detail) MUST_USE;
/* Writes TLS_SERVED_FILE, or removes it if `identity` is NULL. A failure is logged. */
void api_tls_announce(const struct node_config *config, const struct https_identity *identity);

#endif
