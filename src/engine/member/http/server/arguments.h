/* The kinds of path variables and query arguments that routes.c names. Each fills its field of the request. */
#ifndef HTTP_ARGUMENTS_H
#define HTTP_ARGUMENTS_H

#include "http/server/router.h"

route_key key_chunk, key_epoch, key_family, key_page_file, key_problem, key_proof, key_question, key_receipt,
    key_topic;

extern const struct argument_kind argument_ack, argument_algorithm, argument_atomic, argument_batches,
    argument_closed, argument_cursor, argument_dry_run, argument_epoch, argument_from, argument_limit,
    argument_observation, argument_order, argument_outcome, argument_own, argument_question, argument_read,
    argument_status, argument_subject, argument_text, argument_topics, argument_types, argument_whole;

enum status argument_take_bool(const char *value, bool *ret_bool) MUST_USE;

/* For rows of routes. */
/* clang-format off */
#define ROUTE_PAGED(limit)  {"cursor", &argument_cursor, NULL}, {"limit", &argument_limit, limit}
#define ROUTE_TAKES_BACK(disk) .worst_disk = (disk), .uses_reserve = true
/* clang-format on */

#endif
