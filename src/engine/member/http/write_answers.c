/* A client must never hear of more than has taken effect. So a write's answer waits here for the acknowledgement that it asked for.
 *
 * Invariant: nothing is acknowledged before it is durable in the lane. */
#include "http/write_answers.h"

#include <inttypes.h>

#include "api/late.h"
#include "api/room.h"
#include "http/questions/joining.h"
#include "http/server/state.h"

static const char writes_not_durable[] = "the request has not reached the disk yet; it is safe to send it again";

void writes_answer_cut_short(struct request *request) {
    const struct submission *s = &request->submission;
    struct text text = {0};
    refusal_open(&text, &s->refusal, request->instance);
    text_format(&text, ", \"line\": %" PRIu64 ", \"index\": %" PRIu64 ", \"accepted\": %" PRIu64, s->line,
                s->position, s->accepted);
    if (s->late > 0) text_format(&text, ", \"late\": %" PRIu64, s->late);
    text_format(&text, ", \"duplicates\": %" PRIu64 "}\n", s->duplicates);
    answer_problem(request, &s->refusal, &text);
}

static enum ack writes_ack_reached(const struct request *request) {
    const struct http *http = request->http;
    const struct submission *s = &request->submission;
    if (s->is_placed && place_is_behind((struct replica_place){s->seq, s->index}, http->durable)) return ACK_NONE;
    if (s->is_executed && s->height <= http->durable_height)
        return http->certified_height >= s->height ? ACK_FINAL : ACK_COMMITTED;
    if (!s->is_placed) return ACK_NONE;
    bool is_available = !s->is_adrift && http->available_seq >= s->seq && http->available_seq >= s->awaited_seq;
    return is_available ? ACK_AVAILABLE : ACK_LOCAL;
}

static void put_ack(struct text *text, enum ack ack) {
    static const char *const names[] = {"none", "local", "available", "committed", "final"};
    text_format(text, ", \"ack\": \"%s\"", names[ack]);
}

enum status writes_explain_room(const struct request *request, struct refusal *ret_refusal) {
    if (request->caller.topics.count == 0)
        return room_explain(http_machine(request->http), request->http->self, ret_refusal);
    return refusal_say(ret_refusal, STATUS_STATE_FULL, "%s; the member's operator can see why with `credimus status`",
                       status_text(STATUS_STATE_FULL));
}

/* Explains one of the refused items listed in an answer. */
static void explain_refused(const struct request *request, uint64_t i, struct refusal *ret_refusal) {
    const struct http *http = request->http;
    const struct submission *s = &request->submission;
    struct question_id id;
    const struct ignored_item *item = ignored_at(&http->index->ignored, s->refused[i].seq, s->refused[i].index, &id);
    if (s->refused[i].why == STATUS_STATE_FULL) {
        (void)writes_explain_room(request, ret_refusal);
    } else if (item == NULL) {
        (void)refusal_of(ret_refusal, s->refused[i].why, NULL);
    } else {
        (void)late_explain(http_machine(http), &id, item->is_retract, item->why, ret_refusal);
    }
}

static void put_refused(struct text *text, const struct request *request) {
    const struct submission *s = &request->submission;
    text_format(text, ", \"refused\": %" PRIu64 ", \"refusals\": [", s->refused_count);
    for (uint64_t i = 0; i < s->refused_count && i < REFUSALS_NAMED; i++) {
        struct refusal refusal;
        explain_refused(request, i, &refusal);
        text_format(text, "%s{\"seq\": %" PRIu64 ", \"index\": %" PRIu32 ", \"error\": \"%s\", \"detail\": ",
                    i > 0 ? ", " : "", s->refused[i].seq, s->refused[i].index, status_name(s->refused[i].why));
        text_put_string(text, slice_of_text(refusal.detail));
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

/* Taken, and of no use. */
static void put_warning(struct text *text, const struct submission *s) {
    if (s->ignored.status == STATUS_OK) return;
    text_put_text(text, ", \"warning\": ");
    text_put_string(text, slice_of_text(s->ignored.detail));
}

/* Reports the acknowledgement reached, with 202 if it is below the requested one. */
static void answer_list(struct request *request, enum ack ack) {
    const struct submission *s = &request->submission;
    struct text text = {0};
    unsigned code = ack >= request->ack ? MHD_HTTP_OK : MHD_HTTP_ACCEPTED;
    struct refusal refusal;
    bool is_refused = s->refused_count > 0 && s->refused_count >= s->accepted + s->duplicates;
    if (is_refused) {
        explain_refused(request, 0, &refusal);
        refusal_open(&text, &refusal, request->instance);
        text_put_text(&text, ", ");
    } else {
        text_put_text(&text, "{");
    }
    text_format(&text, "\"accepted\": %" PRIu64 ", \"duplicates\": %" PRIu64 ", \"duplicate\": %s", s->accepted,
                s->duplicates, s->accepted + s->late == 0 ? "true" : "false");
    text_format(&text, ", \"seq\": %" PRIu64 ", \"index\": %" PRIu32, s->seq, s->index);
    text_format(&text, ", \"first_seq\": %" PRIu64 ", \"first_index\": %" PRIu32, s->first_seq, s->first_index);
    if (s->late > 0) text_format(&text, ", \"late\": %" PRIu64, s->late);
    if (s->former > 0) text_format(&text, ", \"former\": %" PRIu64, s->former);
    if (s->different > 0) text_format(&text, ", \"different\": %" PRIu64, s->different);
    put_ack(&text, ack);
    if (s->asked.bytes > 0) {
        text_put_text(&text, ", \"questions\": [");
        text_put(&text, s->asked.data, s->asked.bytes);
        text_put_text(&text, "]");
    }
    if (s->is_executed) put_refused(&text, request);
    put_warning(&text, s);
    text_put_text(&text, "}\n");
    if (is_refused) {
        answer_problem(request, &refusal, &text);
    } else {
        answer_json(request, code, &text);
    }
}

static void answer_question(struct request *request, enum ack ack) {
    const struct submission *s = &request->submission;
    struct text text = {0};
    unsigned code = s->existed ? MHD_HTTP_OK : MHD_HTTP_CREATED;
    text_put_text(&text, "{\"question\": ");
    text_put_hex(&text, s->question.bytes, QUESTION_ID_BYTES);
    if (s->accepted > 0) text_format(&text, ", \"seq\": %" PRIu64 ", \"index\": %" PRIu32, s->seq, s->index);
    put_ack(&text, ack);
    put_warning(&text, s);
    joining_put_verdict(&text, request);
    const char *existed = s->existed ? "true" : "false";
    text_format(&text, ", \"exists\": %s, \"duplicate\": %s}\n", existed, existed);
    answer_json(request, ack >= request->ack ? code : MHD_HTTP_ACCEPTED, &text);
}

static void answer_truths(struct request *request, enum ack ack) {
    struct text text = {0};
    truths_put(&text, request);
    put_ack(&text, ack);
    text_put_text(&text, "}\n");
    answer_json(request, ack >= request->ack ? MHD_HTTP_OK : MHD_HTTP_ACCEPTED, &text);
}

static void answer_write(struct request *request, enum ack ack) {
    struct submission *s = &request->submission;
    if (ack == ACK_NONE) {
        answer_sentence(request, STATUS_UNAVAILABLE, writes_not_durable);
    } else if (s->truths != NULL) {
        answer_truths(request, ack);
    } else if (s->is_cut_short) {
        writes_answer_cut_short(request);
    } else if (s->is_ask && s->asked.bytes == 0) {
        answer_question(request, ack);
    } else {
        answer_list(request, ack);
    }
}

/* A question submitted twice before execution is refused the second time, but it exists, which is all the client
 * wanted. */
static bool is_ask_refused(struct request *request) {
    struct submission *s = &request->submission;
    if (!s->is_ask || s->asked.bytes > 0 || !s->is_executed || s->refused_count == 0) return false;
    s->existed = s->refused[0].why == STATUS_QUESTION_EXISTS;
    return !s->existed;
}

static bool writes_have_quorum(const struct http *http) {
    const struct roster *roster = replica_roster(http_replica(http));
    struct replica_reach reach;
    replica_reach(http_replica(http), &reach);
    return member_set_count(&reach.unreachable) <= quorum_live(roster_heads(roster), roster->threshold);
}

void writes_resume(struct request *request) {
    struct submission *s = &request->submission;
    if (request->resume != NULL) {
        request->resume(request);
        return;
    }
    carry_settle(request);
    if (s->existed && !s->is_executed) (void)joining_is_executed(request);
    if (s->is_void && !s->is_adrift) {
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this member has just recovered from a loss of data, so send the request again");
        return;
    }
    enum ack ack = writes_ack_reached(request);
    if (ack < request->ack && !request->is_late) return;
    if (s->may_lack_room && ack < ACK_COMMITTED) {
        if (!request->is_late && writes_have_quorum(request->http)) return;
        (void)refusal_say(&s->ignored, STATUS_STATE_FULL,
                          "this is not executed yet, and may still be refused if the group's state is full by then");
    }
    if (is_ask_refused(request) && s->refused[0].why == STATUS_WRONG_EPOCH) {
        answer_sentence(request, STATUS_UNAVAILABLE, "the members have just changed, so ask again");
    } else if (is_ask_refused(request)) {
        answer_status(request, s->refused[0].why, NULL);
    } else {
        answer_write(request, ack);
    }
}

void writes_hold(struct request *request) {
    if (request->is_answered || waiting_add(request, HTTP_WRITE_WAIT_MS)) return;
    answer_sentence(request, STATUS_UNAVAILABLE, writes_not_durable);
}

/* A repetition may have nothing to wait for. */
void writes_await(struct request *request) {
    struct replica_lane lane;
    struct submission *s = &request->submission;
    replica_lane(http_replica(request->http), request->http->self, &lane);
    if (s->accepted == 0 && !s->is_adrift && s->seq <= lane.committed_seq) {
        /* At this height or before. */
        s->is_executed = true;
        s->height = machine_height(http_machine(request->http));
    }
    if (s->accepted == 0) writes_resume(request);
    writes_hold(request);
}
