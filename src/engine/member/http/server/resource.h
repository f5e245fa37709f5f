/* The resources of the API, and all they may ask of the server; struct http is opaque to them. Private to this room and the services. */
#ifndef HTTP_RESOURCE_H
#define HTTP_RESOURCE_H

#include "api/form.h"
#include "api/notes.h"
#include "diagnosis/causes.h"
#include "http/http.h"
#include "http/server/request.h"
#include "machine/topic_reads.h"

/* Batches of each lane that one answer shows at most. */
enum { HISTORY_BATCHES_MAX = 64 };

/* Certificates since the start, by their checkpoints. */
enum { CERTIFIED_KEPT = 256 };
struct certified {
    uint64_t count; /* ever; the newest is at (count - 1) modulo CERTIFIED_KEPT */
    struct {
        struct checkpoint checkpoint;
        uint32_t signers;
    } ring[CERTIFIED_KEPT];
};

/* The member. */
const struct http_backend *http_backend(const struct http *http);
struct machine *http_machine(const struct http *http);
uint32_t http_self(const struct http *http);
/* The newest certified height that is durable. */
uint64_t http_certified_height(const struct http *http);
struct index *http_index(const struct http *http);
struct replica *http_replica(const struct http *http);
enum http_disk http_disk(const struct http *http);
struct http_kept http_kept(const struct http *http);
struct notes http_notes(const struct http *http);
struct replica_time http_now(const struct http *http);
/* situation.c: gathers the facts that causes are derived from. */
void http_look(struct http *http, struct situation *ret_situation);
/* With those that say nothing about readiness, or cost more: for the status and the metrics. */
void http_look_at_all(struct http *http, struct situation *ret_situation);
/* Whether this member has been cut off or far behind for some seconds. Its state is known to have been current at
 * `ret_since_us`, which is 0 if it is empty and never was. */
bool http_is_stale(struct http *http, uint64_t *ret_since_us);
/* Whether its state may lack what the group has long had: it has lost or damaged its ledger and is not back yet, or is far behind. */
bool http_is_recovering(struct http *http);
/* , "stale_since_us": N, if it is stale. */
void http_put_stale(struct http *http, struct text *text);

/* The server, and the parts of it that belong to one resource each. */
size_t http_body_bytes_max(const struct http *http);
const struct metrics_http *http_metrics(struct http *http);
struct deltas *http_deltas(struct http *http);
const struct share_quotas *http_shares(const struct http *http);
struct certified *http_certified(struct http *http);
/* Schedules pending background work. */
void http_hurry(struct http *http);

/* caller.c: the named tokens as their file has them now. Borrowed until the next call. */
const struct token_table *caller_table(struct http *http);
/* One of those or the token of a file, in whatever state; NULL if there is none. */
const struct api_token *caller_token_named(const struct http *http, const struct token_table *table,
                                           const char *name);

/* cache.c: each question's committed answer, rendered once per height. */
struct cached {
    struct question_id id;
    uint64_t height;
    uint64_t certified_height;
    bool is_final;
    struct ready *ready; /* held; NULL: the slot is free */
};
/* NULL on a miss. Borrowed until the next cache_answer. */
const struct cached *cache_find(struct http *http, const struct question_id *id);
/* Consumes the text; false if memory runs out. */
bool cache_answer(struct request *request, struct text *text, bool is_final);
void cache_free(struct http *http);

/* questions.c */
/* The question that the path names. False: there is none, and the request waits or is answered. */
bool questions_find(struct request *request, struct index_question *ret_question);
/* Whether leaves that the log lacks may still come from peers. */
bool questions_may_come(struct http *http);
void questions_handle_list(struct request *request);
void questions_handle_lookup(struct request *request);
void questions_handle_history(struct request *request);

/* answer_lists.c, due.c, records.c */
extern const struct argument_kind answer_lists_after, answer_lists_since, answer_lists_subjects;
void answer_lists_handle(struct request *request);
void answer_lists_handle_table(struct request *request);
void due_handle(struct request *request);
extern const struct argument_kind due_all;
void records_handle(struct request *request);

/* topics.c, lookup.c */
/* The topic that the path names. False: there is none, and the request is answered. */
bool topics_find_named(struct request *request, struct machine_topic *ret_topic);
/* The same, but it also refuses a topic of another kind. */
bool topics_find_kind(struct request *request, enum question_mode mode, struct machine_topic *ret_topic);
void topics_handle_list(struct request *request);
void topics_handle_one(struct request *request);
void topics_handle_moves(struct request *request);

/* verdicts.c */
extern const struct argument_kind verdicts_after, verdicts_topic, verdicts_wait;
void verdicts_handle(struct request *request);
/* The leaves below this are certified. */
uint64_t verdicts_end(const struct http *http);

/* dockets.c */
enum { DOCKETS_TABLE_MAX = 1000000 };
extern const struct argument_kind dockets_after, dockets_ballots, dockets_since, dockets_limit;
void dockets_handle_table(struct request *request);
void dockets_handle_cases(struct request *request);
void dockets_handle_juries(struct request *request);
/* Appends lines that were gathered newest first, and frees them. */
void dockets_put_in_order(struct text *text, struct text *lines);
/* Answers with the file, and in it the position and the lines of the request's range. */
void dockets_answer_table(struct request *request, struct slice verdict_file);
/* , "ballots": [...] of a calibrated jury's case, unless the log no longer has them. */
void dockets_put_ballots(struct text *text, struct http *http, const struct record_belief *belief);

/* rounds.c */
extern const struct argument_kind rounds_at, rounds_since, rounds_order, rounds_after;
/* Sets the request's id to that of its subject or, in a series, of the round that it asks for or else the latest sealed one.
 * False: as in questions_find. */
bool rounds_find(struct request *request, const struct machine_topic *topic);
void rounds_handle_one(struct request *request);
void rounds_handle_series(struct request *request);
void rounds_handle_current(struct request *request);
void rounds_put_metrics(struct text *text, struct http *http, enum marking clearance);
void lookup_handle(struct request *request);

/* reads.c */
/* The family that the path names. False: as in questions_find. */
bool reads_find_family(struct request *request, struct machine_family *ret_family);
void reads_handle_question(struct request *request);
void reads_handle_families(struct request *request);
void reads_handle_family(struct request *request);
void reads_handle_members(struct request *request);
void reads_handle_metrics(struct request *request);
void reads_handle_health(struct request *request);
void reads_handle_ready(struct request *request);

/* certificates.c, history.c, problems.c, proofs.c, stream.c: the reads of their resources. */
void certificates_handle_question(struct request *request);
void certificates_handle_topic(struct request *request);
void certificates_handle_family(struct request *request);
void certificates_handle_list(struct request *request);
/* Says why there is no certificate. */
void certificates_answer_failed(struct request *request, enum status status);
/* The replica has a newer certificate. */
void certificates_note(struct http *http);
void history_handle_evidence(struct request *request);
void history_handle_lanes(struct request *request);
void status_handle(struct request *request);
struct situation;
void status_put_whole(struct text *text, struct http *http, const struct situation *situation);
void status_handle_reload(struct request *request);
void problems_handle(struct request *request);
void page_handle(struct request *request);
void page_handle_file(struct request *request);
void page_handle_genesis(struct request *request);
void page_handle_successors(struct request *request);

/* own_reports.c */
void own_reports_handle_all(struct request *request);
void own_reports_handle_named(struct request *request);

/* proposals.c */
/* The change that the body asks for. */
enum status proposals_draft(struct request *request, struct draft *draft, struct refusal *ret_refusal) MUST_USE;
/* Why this change is refused: a sentence about the members as they are. Returns `status`. */
enum status proposals_explain(struct http *http, const struct reconfigure *change, enum status status,
                              struct refusal *ret_refusal);
void proposals_handle_list(struct request *request);
void proposals_handle_handover(struct request *request);
/* Whether too few have signed the handover of the epoch that ended last, without which nothing can be certified. */
bool proposals_lack_handover(struct http *http, uint64_t *ret_epoch);

/* receipts.c, snapshots.c */
void receipts_handle(struct request *request);
void snapshots_handle_certificate(struct request *request);
void snapshots_handle_chunk(struct request *request);
/* Says that the answer lies before this member's history. False, without answering, if it has all of it. */
bool snapshots_answer_pruned(struct request *request);
void proofs_handle_list(struct request *request);
void proofs_handle_one(struct request *request);
void stream_handle(struct request *request);

/* writes.c */
/* Submits an item that a resource has made, and answers once it has its acknowledgement. */
void writes_submit_drafted(struct request *request, struct draft *draft);
/* Submits one of several items that a resource makes after submitting_begin, and that execution would take now. STATUS_DUPLICATE, also with a
 * place, if it is on its way already, and STATUS_CONFLICT if another one is in its stead. */
enum status writes_submit_once(struct request *request, const struct item *item,
                               struct replica_place *ret_place) MUST_USE;
/* Answers once they have their acknowledgement. With any other status, it takes them back and refuses the request. */
void writes_conclude(struct request *request, struct replica_mark mark, enum item_kind kind, enum status status);
void writes_handle_ask(struct request *request);
void writes_handle_tell(struct request *request);
void writes_handle_retract(struct request *request);
void writes_handle_items(struct request *request);
void writes_handle_close(struct request *request);
void writes_handle_reveal(struct request *request);
void writes_handle_close_family(struct request *request);
void writes_handle_proposal(struct request *request);

#endif
