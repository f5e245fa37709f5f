/* Reads (docs/trust/protocol.md 6): the reader says how firm the answer must be. */
#include <inttypes.h>
#include <stdio.h>

#include "api/render.h"
#include "base/num.h"
#include "diagnosis/health_assets.h"
#include "http/clock.h"
#include "http/health_list.h"
#include "http/metrics.h"
#include "http/passes.h"
#include "http/questions/joining.h"
#include "http/server/resource.h"
#include "http/server/state.h"
#include "machine/juries/jury_reads.h"

/* A member that forgot what it signed is ready only once it takes part again, so that members can be replaced one by
 * one. Under rules 1 that may never happen. */
static bool takes_part(struct http *http, const struct replica_status *status) {
    uint64_t since_us;
    if (http_clock_is_in_doubt(http)) return false;
    if (status->diverged || status->recovering || status->is_mending || http_is_stale(http, &since_us)) return false;
    return replica_roster(http_replica(http))->rules < 2 ||
           (status->view >= status->votes_from && !status->lane_closed);
}

static bool reads_is_ready(struct request *request, enum status *ret_why) {
    const struct http_backend *backend = http_backend(request->http);
    struct replica_status status;
    replica_status(http_replica(request->http), &status);
    *ret_why = status.diverged ? STATUS_DIVERGED : STATUS_BUSY;
    return takes_part(request->http, &status) && backend->accepting(backend->context, ret_why);
}

void reads_handle_health(struct request *request) {
    struct text text = {0};
    text_put_text(&text, "{\"healthy\": true}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* A member that forgot what it signed is not overloaded, so report the real cause. */
static void explain_not_ready(struct refusal *ret_refusal, enum status why, const struct situation *situation) {
    static const char WHAT[] = "not ready for submissions";
    struct cause causes[CAUSES_MAX];
    if (why == STATUS_BUSY && causes_judge(situation, causes) > 0) {
        (void)refusal_say(ret_refusal, why, "%s: %s", WHAT, causes[0].detail);
    } else {
        (void)refusal_of(ret_refusal, why, WHAT);
    }
    ret_refusal->code = MHD_HTTP_SERVICE_UNAVAILABLE;
}

void reads_handle_ready(struct request *request) {
    struct text text = {0};
    struct situation situation;
    struct refusal refusal;
    enum status why;
    http_look(request->http, &situation);
    if (reads_is_ready(request, &why) && !causes_engine_is_down(&situation)) {
        text_put_text(&text, "{\"ready\": true");
        causes_put(&text, &situation, false);
        text_put_text(&text, "}\n");
        answer_json(request, MHD_HTTP_OK, &text);
        return;
    }
    explain_not_ready(&refusal, why, &situation);
    refusal_open(&text, &refusal, request->instance);
    http_put_stale(request->http, &text);
    causes_put(&text, &situation, false);
    text_put_text(&text, "}\n");
    answer_problem(request, &refusal, &text);
}

void reads_handle_metrics(struct request *request) {
    struct http *http = request->http;
    struct situation situation;
    struct text text = {0};
    http_look_at_all(http, &situation);
    metrics_put(&text, http_replica(http), http_now(http), http_metrics(http), &situation.upkeep.kept);
    health_list_put_metrics(&text, http, &situation, access_clearance(request));
    metrics_put_versions(&text, http_replica(http), http_backend(http));
    metrics_put_topics(&text, http_replica(http), objectors_find(http));
    metrics_put_foresight(&text, http);
    rounds_put_metrics(&text, http, access_clearance(request));
    health_assets_put_metrics(&text, http_index(http), access_clearance(request));
    metrics_put_consumers(&text, http_shares(http), http_deltas(http));
    SERVICES_CALL(http, put_metrics, &text, http);
    passes_put_metrics(&text, http);
    answer_text(request, MHD_HTTP_OK, "text/plain; version=0.0.4; charset=utf-8", &text);
}

void reads_handle_families(struct request *request) {
    struct text text = {0};
    render_families(&text, http_machine(request->http), request->from.major, request->limit,
                    http_certified_height(request->http));
    answer_json(request, MHD_HTTP_OK, &text);
}

bool reads_find_family(struct request *request, struct machine_family *ret_family) {
    enum status status =
        index_find_family(http_index(request->http), slice_of(request->family, request->family_bytes), ret_family);
    if (status == STATUS_BUSY)
        waiting_for_index(request);
    else if (status != STATUS_OK)
        answer_status(request, status, NULL);
    return status == STATUS_OK;
}

void reads_handle_family(struct request *request) {
    struct machine_family family;
    struct text text = {0};
    if (!reads_find_family(request, &family)) return;
    render_family(&text, http_machine(request->http), &family, request->from.major, request->limit,
                  http_certified_height(request->http));
    answer_json(request, MHD_HTTP_OK, &text);
}

void reads_handle_members(struct request *request) {
    struct text text = {0};
    render_members(&text, http_replica(request->http), request->from.major, request->limit);
    answer_json(request, MHD_HTTP_OK, &text);
}

static struct text reads_render_belief(struct request *request, const struct record_belief *belief,
                                       enum finality finality) {
    struct notes notes = http_notes(request->http);
    struct text text = {0};
    render_belief(&text, &notes, belief, finality);
    if (!text.failed) text.bytes--; /* reopens the object */
    if (record_belief_is_case(belief)) dockets_put_ballots(&text, request->http, belief);
    if (request->read == READ_LOCAL && (record_belief_is_open(belief) || belief->about.lifetime_us > 0) &&
        joining_is_asked_here(request->http, &belief->question))
        text_put_text(&text, ", \"asked_here\": true");
    http_put_stale(request->http, &text);
    text_put_text(&text, "}\n");
    return text;
}

static void answer_committed(struct request *request, const struct record_belief *belief, enum finality finality) {
    struct text text = reads_render_belief(request, belief, finality);
    uint64_t since_us;
    bool is_stale = http_is_stale(request->http, &since_us);
    if (is_stale)
        answer_json(request, MHD_HTTP_OK, &text);
    else if (!cache_answer(request, &text, finality == FINALITY_FINAL))
        answer_status(request, STATUS_BUSY, NULL);
}

static bool beliefs_equal(const struct record_belief *a, const struct record_belief *b) {
    uint8_t bytes[2][RECORD_BELIEF_BYTES_MAX];
    struct writer first = writer_of(bytes[0], RECORD_BELIEF_BYTES_MAX);
    struct writer second = writer_of(bytes[1], RECORD_BELIEF_BYTES_MAX);
    record_belief_put(&first, RECORD_QUESTION, a);
    record_belief_put(&second, RECORD_QUESTION, b);
    return slice_equal(writer_slice(&first), writer_slice(&second));
}

/* If this member has no uncommitted evidence to add, the belief keeps its committed finality. False if the state doesn't
 * have the question. */
static bool reads_answer_local(struct request *request) {
    struct record_belief local;
    struct index_question committed;
    if (replica_local_belief(http_replica(request->http), &request->id, &local) != STATUS_OK) return false;
    bool is_local =
        !index_look(http_index(request->http), &request->id, &committed) || !beliefs_equal(&local, &committed.belief);
    struct text text =
        reads_render_belief(request, &local, render_finality(&local, is_local, http_certified_height(request->http)));
    answer_json(request, MHD_HTTP_OK, &text);
    return true;
}

/* The first few of those who have not signed: "; missing: m6, m7 and 3 more". Cut off where it does not fit. */
enum { NAMED_MAX = 4, NAMED_BYTES = 128 };

static void reads_name_missing(const struct roster *roster, const struct member_set *signers,
                               char ret_text[NAMED_BYTES]) {
    uint32_t missing = 0;
    size_t bytes = 0;
    ret_text[0] = '\0';
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m) || member_set_has(signers, m) || missing++ >= NAMED_MAX) continue;
        int put = snprintf(ret_text + bytes, NAMED_BYTES - bytes, "%s%s", missing == 1 ? "; missing: " : ", ",
                           roster->names[m]);
        bytes = num_min_size(bytes + (size_t)put, NAMED_BYTES - 1);
    }
    if (missing > NAMED_MAX)
        (void)snprintf(ret_text + bytes, NAMED_BYTES - bytes, " and %" PRIu32 " more", missing - NAMED_MAX);
}

/* Explains why there is no final answer, and includes the provisional one. */
static void answer_not_final(struct request *request, const struct record_belief *belief, uint64_t certified) {
    struct replica *replica = http_replica(request->http);
    struct notes notes = http_notes(request->http);
    struct replica_share share;
    struct text text = {0};
    char names[NAMED_BYTES];
    struct refusal refusal;
    replica_share(replica, belief->height, &share);
    reads_name_missing(replica_roster(replica), &share.signers, names);
    (void)refusal_say(&refusal, STATUS_NOT_FINAL,
                      "%s: it changed at height %" PRIu64 ", and the last certified height is %" PRIu64 "; %" PRIu32
                      " of %" PRIu32 " members have signed, %" PRIu32 " are needed at the threshold %" PRIu32
                      "/%" PRIu32 "%s",
                      status_text(STATUS_NOT_FINAL), belief->height, certified, member_set_count(&share.signers),
                      roster_heads(replica_roster(replica)), share.needed, share.threshold.numerator,
                      share.threshold.denominator, names);
    refusal_open(&text, &refusal, request->instance);
    render_share_of_signers(&text, replica, &notes, belief, certified);
    text_put_text(&text, "}\n");
    answer_problem(request, &refusal, &text);
}

/* Whether it is open, or may yet begin. */
static bool reads_awaits_verdict(const struct request *request) {
    struct index_question question;
    if (index_look(http_index(request->http), &request->id, &question))
        return question.belief.status == QUESTION_OPEN;
    return !machine_is_sealed_case(http_machine(request->http), &request->id);
}

void reads_handle_question(struct request *request) {
    struct index_question question;
    if (request->patience_ms > 0 && reads_awaits_verdict(request) && waiting_add(request, request->patience_ms))
        return;
    if (request->read == READ_LOCAL && reads_answer_local(request)) return;
    /* Most reads end here. */
    const struct cached *cached = cache_find(request->http, &request->id);
    uint64_t since_us;
    if (cached != NULL && !http_is_stale(request->http, &since_us) &&
        (request->read != READ_FINAL || cached->is_final)) {
        answer_ready(request, cached->ready);
        return;
    }
    if (!questions_find(request, &question)) return;
    uint64_t certified = http_certified_height(request->http);
    enum finality finality = render_finality(&question.belief, false, certified);
    if (request->read != READ_FINAL || finality == FINALITY_FINAL) {
        answer_committed(request, &question.belief, finality);
    } else if (!waiting_add(request, HTTP_READ_WAIT_MS)) {
        answer_not_final(request, &question.belief, certified);
    }
}
