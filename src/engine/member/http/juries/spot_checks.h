/* A checker opens the group's spot check, gets its sample and answers it. Everybody else wants to know how the checks came out, and to have
 * their tables certified. These are the routes for both (machine/juries/checks.h). */
#ifndef HTTP_SPOT_CHECKS_H
#define HTTP_SPOT_CHECKS_H

#include "http/server/router.h"

struct spot_checks_wanted {
    uint64_t number; /* 0: the last final one, or in a list the newest */
    bool has_sample;
    bool doubts; /* answers that make nearly every member look wrong are refused */
};

enum status spot_checks_key(struct request *request, struct slice key, struct refusal *ret_refusal) MUST_USE;
extern const struct argument_kind spot_checks_until, spot_checks_limit, spot_checks_sample, spot_checks_doubt;

struct http;
void spot_checks_open_desk(struct http *http);

void spot_checks_handle_list(struct request *request);
void spot_checks_handle_one(struct request *request);
void spot_checks_handle_certificate(struct request *request);
void spot_checks_handle_open(struct request *request);
void spot_checks_handle_answers(struct request *request);
void spot_checks_handle_abandon(struct request *request);

#endif
