/* The route that serves the proof of one report (docs/clients/formats.md, "Version 7"). A report is named by its place, as a question's
 * list of evidence has it, or by its author and observation. */
#ifndef HTTP_REPORT_PROOFS_H
#define HTTP_REPORT_PROOFS_H

#include "http/http.h"
#include "http/server/router.h"

/* What was asked for, and the search between its portions. */
struct report_search {
    bool has_author, has_index;
    struct http_report asked; /* seq 0: any batch */
    uint64_t executed;        /* the lane's last executed batch when the search began; the index has those up to it */
    uint64_t seen;            /* the last batch that was looked at */
    struct http_report found; /* so far; seq 0: none */
    bool wants_newest;        /* the question is a standing one, in which a report replaces the one before */
    bool is_over;
    bool is_damaged; /* a batch that may have it is being fetched again */
};

extern const struct argument_kind report_proofs_author, report_proofs_seq, report_proofs_index;
void report_proofs_handle(struct request *request);
/* , "proof": the path from which the report at this place has its proof. */
void report_proofs_put_link(struct text *text, const struct question_id *question, const struct http_report *place);

#endif
