/* Renders a member's state as JSON (docs/ARCHITECTURE.md). Only here do log-odds become probabilities, by a
 * floating-point softmax that is never read back. */
#ifndef API_RENDER_H
#define API_RENDER_H

#include "api/cursor.h"
#include "api/notes.h"
#include "replica/replica.h"
#include "wire/proof.h"

/* How firm a belief is: this member's own view; ordered by a quorum; a verdict without a certificate; covered by
 * one. */
enum finality { FINALITY_LOCAL, FINALITY_COMMITTED, FINALITY_PROVISIONAL, FINALITY_FINAL };

/* `certified_height` is the highest with a certificate at the threshold in force. A belief that was changed by
 * uncommitted evidence (`is_local`) is never more than local. */
enum finality render_finality(const struct record_belief *belief, bool is_local, uint64_t certified_height);

/* The BriefBelief of web/openapi.yaml. */
void render_brief_belief(struct text *text, const struct notes *notes, const struct record_belief *belief,
                         enum finality finality);
/* The Belief of web/openapi.yaml. With `notes` NULL only what the record itself says: "calibrated" is null, and
 * "asker", "lacks", "readings", "notes" and "in_vain" are left out. */
void render_belief(struct text *text, const struct notes *notes, const struct record_belief *belief,
                   enum finality finality);

/* Two pieces of it, each with a comma before it: "status" and "outcome"; "opening" ("not opened", "ordinary",
 * "canary") and "canary", the true hypothesis or null. */
void render_outcome(struct text *text, const struct record_belief *belief);
void render_opening(struct text *text, const struct record_belief *belief);

/* {"height", "epoch", "heads", "places", "vacant", "threshold", "quorum", "members": [{"member", "name", "key", "weight",
 * "reputation", "suspicion", "reason", "alarmed", "detectors", "proof", "probation_blocks", "level", "reachable", "seq",
 * "committed_seq", "proofs", "questions": {"closed", "opened"}} ...], "next"}: who is in the roster. Shares are of 1,
 * detectors are shares of their thresholds; `reachable` is this member's own view, null of itself. */
void render_members(struct text *text, struct replica *replica, uint64_t from, uint64_t limit);

/* The current epoch's roster, borrowed from the machine until its next execution. */
const struct roster *render_roster(const struct machine *machine);
/* A member's name as a JSON string. A vacant place gives "place 3", which is never a valid name. */
void render_name(struct text *text, const struct roster *roster, uint32_t member);
/* The first few of them in a sentence, and not as JSON: "m1, m2 and 3 more". */
void render_put_names(struct text *text, const struct roster *roster, const struct member_set *set);
/* {"member", "name" without the closing brace. */
void render_open_member(struct text *text, const struct roster *roster, uint32_t member);
/* , "name": "3/4" */
void render_threshold(struct text *text, const char *name, struct threshold threshold);
/* , "rules_known": the newest rules that a member knows; null for 0, when it is not known. */
void render_rules_known(struct text *text, uint32_t newest);
/* , "name": [{"member", "name"} ...] */
void render_set(struct text *text, const char *name, const struct roster *roster, const struct member_set *set);
/* , "field": "word", or null when there is none. */
void render_word(struct text *text, const char *field, const char *word);
/* A share with 16 fractional bits. */
void render_share(struct text *text, uint32_t share);

/* {"families": [...], "total", "next"}: a page of the list. */
void render_families(struct text *text, const struct machine *machine, uint64_t from, uint64_t limit,
                     uint64_t certified_height);
/* {"family", "owner", "owner_name", "labels", "total", "status", "finality", and once it is closed "answers", "decided",
 * "canaries", "leak", "alarm", "margin", "height", "leaf", "results", "members"; "questions": [{"question", "title",
 * "status", "outcome", "opening", "canary", "label", "decided", "posterior"} ...], "next"}: one family with a page of
 * its questions, if it is still in the state. Questions before the page are stepped over one by one. */
void render_family(struct text *text, const struct machine *machine, const struct machine_family *family,
                   uint64_t from, uint64_t limit, uint64_t certified_height);

/* The last position in a member's lane; for this member, including queued items. */
uint64_t render_told_seq(struct replica *replica, uint32_t member);
/* Counts the proofs against a member: `signed_proofs` (GET /v1/proofs), plus one if the log proves a wrong challenge
 * answer or a false reveal. A conviction counts even if this member has no signed proof of it. */
uint32_t render_proofs(uint32_t signed_proofs, const struct standing_member *standing);

/* "fork" or "votes". */
const char *render_proof_kind(enum proof_kind kind);

/* The cursor of the next page, or null when there is none. */
void render_next(struct text *text, const struct cursor *next, bool is_more);

/* Why a belief is not final, each with a comma before it: "threshold" in force, "certified_height", "signed" {"height",
 * "heads", "needed", "members", "weight"}, "missing" [{"member", "name"} ...], "provisional": the belief as it is. */
void render_share_of_signers(struct text *text, struct replica *replica, const struct notes *notes,
                             const struct record_belief *belief, uint64_t certified_height);

/* softmax of the log-odds: `ret_posterior` has room for belief->hypotheses_count. */
void render_posterior(const struct record_belief *belief, double *ret_posterior);
/* , "name": [the same] */
void render_probabilities(struct text *text, const char *name, const struct record_belief *belief);

#endif
