/* Writes (docs/trust/protocol.md 2): a request's items go into this member's lane, atomically by default. */
#include <inttypes.h>

#include "api/binary.h"
#include "api/late.h"
#include "api/marks.h"
#include "api/proposal.h"
#include "api/round.h"
#include "api/topic.h"
#include "base/check.h"
#include "crypto/secret.h"
#include "http/questions/joining.h"
#include "http/read_ahead.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "http/write_answers.h"
#include "machine/juries/jury_reads.h"
#include "publish/terms.h"
#include "replica/own.h"
#include "subject/subject.h"
#include "wire/juries/round.h"

/* Adds detail where the status alone says too little. */
static enum status refuse_item(const struct request *request, enum item_kind kind, enum status status,
                               struct refusal *ret_refusal) {
    static const struct {
        enum item_kind kind;
        enum status status;
        const char *sentence;
    } sentences[] = {
        {ITEM_TELL, STATUS_BAD_HASH, "content: it does not match the SHA-256 in the item before it"},
        {ITEM_TELL, STATUS_EXPIRED, "the report has ended already, or was observed more than a lifetime ago"},
        {ITEM_TELL, STATUS_NOT_ALLOWED, LATE_NEWCOMER},
        {ITEM_TELL, STATUS_UNKNOWN_QUESTION,
         "no such question; one that was just asked takes reports only once a quorum has ordered it"},
        {ITEM_TELL, STATUS_BAD_TYPE,
         "question: in a topic of questions, give the topic and the subject instead, and loglik by name"},
        {ITEM_RETRACT, STATUS_NOT_ALLOWED, "a vote or a reading of a series can't be retracted"},
        {ITEM_ASK, STATUS_NOT_ALLOWED,
         "the group takes no new panels and families; before rules 13, only the member that began a family can add to it"},
        {ITEM_ASK, STATUS_CONFLICT,
         "canary: with the terms of an import this is a topic's subject, which can't be one"},
        {ITEM_ASK, STATUS_QUESTION_EXISTS,
         "title: a question with this subject and these terms is open under another title; take that title if it means the same, or else other terms"},
        {ITEM_ASK, STATUS_QUESTION_CLOSED, "this question has ended, and this member no longer keeps its verdict"},
        {ITEM_ASK, STATUS_UNAVAILABLE, "the member is rebuilding its index; try again in a moment"},
        {ITEM_CLOSE, STATUS_NOT_ALLOWED,
         "only the member that asked the question can close it, and nobody a topic's subject or a question without an owner"},
        {ITEM_CLOSE_FAMILY, STATUS_NOT_ALLOWED, "only the member that asked its first question can close a family"},
        {ITEM_REVEAL, STATUS_NOT_ALLOWED,
         "only the member that asked the question can reveal whether it was a canary, and one without an owner is none"},
        {ITEM_REVEAL, STATUS_TOO_EARLY, "the question is still open: reveal it once it is decided or closed"},
        {ITEM_REVEAL, STATUS_EXPIRED, "too late: a question can only be revealed within a week of its verdict"},
    };
    struct replica_status self;
    replica_status(http_replica(request->http), &self);
    if (status == STATUS_NOT_ALLOWED && !self.is_member)
        return refusal_say(ret_refusal, status,
                           "this member's key is not in the roster of epoch %" PRIu64 ", so it can't submit anything",
                           self.epoch);
    if (status == STATUS_FORKED)
        return refusal_say(
            ret_refusal, status,
            "this member's evidence is no longer accepted: it signed two different batches for the same position");
    if (status == STATUS_BUSY)
        return refusal_say(
            ret_refusal, status,
            "this member's queue has no room for it now (the limits are %u items, %u MiB, and %u MiB of contents); try again later",
            OWN_ITEMS_MAX, OWN_BYTES_MAX >> 20, OWN_CONTENT_BYTES_MAX >> 20);
    if (status == STATUS_STATE_FULL) return writes_explain_room(request, ret_refusal);
    for (size_t i = 0; i < sizeof sentences / sizeof sentences[0]; i++) {
        if (sentences[i].kind == kind && sentences[i].status == status)
            return refusal_say(ret_refusal, status, "%s", sentences[i].sentence);
    }
    return refusal_of(ret_refusal, status, NULL);
}

/* Submitting. */

static size_t writes_spell(struct slice text, char ret_subject[SUBJECT_BYTES_MAX]) {
    struct subject subject;
    subject_of(text, &subject);
    memcpy(ret_subject, subject.text, subject.bytes);
    return subject.bytes;
}

static struct draft new_draft(const struct request *request, uint8_t *scratch) {
    return (struct draft){
        .scratch = scratch, .rules = replica_roster(http_replica(request->http))->rules, .spell = writes_spell};
}

static void note_place(struct submission *s, struct dedup_place place) {
    bool is_first =
        !s->is_placed || place.seq < s->first_seq || (place.seq == s->first_seq && place.index < s->first_index);
    bool is_last = !s->is_placed || place.seq > s->seq || (place.seq == s->seq && place.index > s->index);
    if (is_first) {
        s->first_seq = place.seq;
        s->first_index = place.index;
    }
    if (is_last) {
        s->seq = place.seq;
        s->index = place.index;
    }
    s->is_placed = true;
}

/* Accepted evidence may still not count. */
static void note_evidence(struct request *request, const struct item *item) {
    struct http *http = request->http;
    struct submission *s = &request->submission;
    const struct machine *machine = http_machine(http);
    if (item->kind != ITEM_TELL) return;
    recent_add(&http->index->recent, item);
    if (s->ignored.status == STATUS_OK) (void)late_is_weightless(machine, http->self, &s->ignored);
}

/* Encodes the item into `writer`, unless it arrived encoded. Meanwhile its table slots are fetched. */
static struct hashed_item writes_hash(const struct http *http, const struct draft *draft, struct writer *writer) {
    struct hashed_item hashed = draft->hashed;
    if (hashed.item == NULL) {
        hashed = hashed_item_of(&draft->item, draft->encoded);
        if (draft->item.kind == ITEM_TELL) hashed.key = hashed_item_key(&hashed);
        if (hashed.key != 0) replica_foresee(http_replica(http), &hashed);
        dedup_foresee(&http->index->dedup, &hashed);
    }
    if (draft->encoded.bytes > 0) return hashed;
    item_put(writer, &draft->item);
    hashed.bytes = writer_slice(writer);
    return hashed;
}

static enum status submit_item(struct request *request, struct replica_time now, const struct draft *draft) {
    struct submission *s = &request->submission;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct dedup_place place;
    const struct hashed_item hashed = writes_hash(request->http, draft, &writer);
    TRY(writer_status(&writer));
    enum status status = submitting_add(request->http, now, &hashed, draft->content, &place);
    if (status != STATUS_OK) {
        /* An unsubmitted item may hold a secret: the salt of a premature reveal. */
        crypto_wipe(bytes, writer.bytes);
        return status;
    }
    s->last_new = (struct replica_place){place.seq, place.index};
    if (s->accepted++ == 0) s->first_new = s->last_new;
    note_place(s, place);
    note_evidence(request, &draft->item);
    return STATUS_OK;
}

/* For late evidence, the question's state gives the reason. */
static enum status refuse_draft(const struct request *request, const struct draft *draft, enum status why,
                                struct refusal *ret_refusal) {
    const struct machine *machine = http_machine(request->http);
    if (why == STATUS_QUESTION_CLOSED || why == STATUS_SEALED) {
        if (draft->item.kind == ITEM_TELL)
            return late_explain(machine, &draft->item.tell.question, false, why, ret_refusal);
        if (draft->item.kind == ITEM_RETRACT)
            return late_explain(machine, &draft->item.retract.question, true, why, ret_refusal);
    }
    return refuse_item(request, draft->item.kind, why, ret_refusal);
}

/* The refusals that an exact retry can cause. */
static bool may_be_repeated(enum status why) {
    return why == STATUS_DUPLICATE_OBSERVATION || why == STATUS_UNKNOWN_OBSERVATION ||
           why == STATUS_QUESTION_CLOSED || why == STATUS_SEALED;
}

/* Even a timely report is void if too few others reported. */
static void note_void(struct request *request, const struct draft *draft, enum status why) {
    const struct machine *machine = http_machine(request->http);
    struct record_belief belief;
    uint64_t index;
    if (draft->item.kind != ITEM_TELL || request->submission.ignored.status != STATUS_OK) return;
    if (why != STATUS_SEALED && why != STATUS_QUESTION_CLOSED) return;
    if (machine_find_question(machine, &draft->item.tell.question, &index) != STATUS_OK ||
        machine_belief_at(machine, index, &belief) != STATUS_OK || belief.contributors > 0 ||
        mode_has_totals(belief.mode))
        return;
    (void)refusal_say(&request->submission.ignored, STATUS_SEALED,
                      "it did not count: too few members had reported on the observation in time");
}

/* Also finds a question that this member has only just asked. */
static bool find_belief(const struct request *request, const struct question_id *id,
                        struct record_belief *ret_belief) {
    struct replica *replica = http_replica(request->http);
    const struct machine *machine = replica_machine(replica);
    uint64_t index;
    if (machine_find_question(machine, id, &index) == STATUS_OK)
        return machine_belief_at(machine, index, ret_belief) == STATUS_OK;
    return joining_find_case(request, id, ret_belief) || replica_local_belief(replica, id, ret_belief) == STATUS_OK;
}

/* In a standing pool, a member's latest report on an observation counts. */
static bool can_be_replaced(const struct request *request, const struct item *item) {
    struct record_belief belief;
    return item->kind == ITEM_TELL && find_belief(request, &item->tell.question, &belief) &&
           belief.about.lifetime_us > 0 && belief.mode == MODE_POOL;
}

static enum status writes_skip_late(struct submission *s) {
    s->late++;
    if (s->ignored.status == STATUS_OK)
        (void)refusal_say(&s->ignored, STATUS_QUESTION_CLOSED,
                          "too late: reports on closed questions or sealed observations were skipped");
    return STATUS_OK;
}

/* An exact repetition gives STATUS_OK, and so does a late report that may be skipped. */
static enum status judge_repeated(struct request *request, const struct draft *draft, enum status why,
                                  struct refusal *ret_refusal) {
    struct submission *s = &request->submission;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct dedup_place place;
    const struct hashed_item hashed = writes_hash(request->http, draft, &writer);
    switch (recall_find(request->http->index, &hashed, &place)) {
    case DEDUP_SAME:
        carry_repeated(request, place.seq);
        s->duplicates++;
        note_place(s, place);
        note_void(request, draft, why);
        return STATUS_OK;
    case DEDUP_DIFFERENT:
        if (why != STATUS_DUPLICATE_OBSERVATION) break;
        if (can_be_replaced(request, &draft->item))
            return refusal_say(
                ret_refusal, STATUS_BUSY,
                "this member's previous report on the observation is not committed yet: replace it in a moment");
        return refusal_say(
            ret_refusal, why,
            "this member has already reported something else about this observation; give the new report another name");
    case DEDUP_RETRACTED:
        if (why != STATUS_DUPLICATE_OBSERVATION) break;
        return refusal_say(ret_refusal, why,
                           "this observation was retracted and can't be reported again; give it a new name");
    case DEDUP_UNKNOWN: break;
    }
    if (s->skips_late && why != STATUS_DUPLICATE_OBSERVATION) return writes_skip_late(s);
    if (recall_is_whole(request->http->index)) return refuse_draft(request, draft, why, ret_refusal);
    return refusal_say(ret_refusal, STATUS_BUSY,
                       "%s; the member has just started and is still loading its earlier reports", status_text(why));
}

/* Questions. */

/* Submits the question, unless it already exists. */
static enum status submit_ask(struct request *request, struct draft *draft) {
    struct submission *s = &request->submission;
    struct item_ask *ask = &draft->item.ask;
    TRY(joining_find(request, draft));
    if (machine_ask_is_subject(http_machine(request->http), ask)) {
        if (draft->opening != OPENING_ORDINARY) return STATUS_CONFLICT;
        (void)refusal_say(&s->ignored, STATUS_CONFLICT,
                          "these are the terms of an import, so this is a subject of the topic \"" TOPIC_THREATS
                          "\": it has the topic's terms, and no title or asker");
    } else if (joining_has_other_title(request, ask)) {
        return STATUS_QUESTION_EXISTS;
    }
    if (s->ignored.status == STATUS_OK)
        (void)terms_warning_of_ask(ask, draft->rules, machine_heads(http_machine(request->http)), &s->ignored);
    if (s->ignored.status == STATUS_OK) joining_warn(request, ask);
    if (!request->is_dry) joined_add(&request->http->joined, &s->question);
    if (s->existed && !request->is_dry) late_asks_add(request->http, &s->question, &draft->item);
    if (s->existed) return STATUS_OK;
    enum status status = submit_item(request, http_now(request->http), draft);
    s->existed = status == STATUS_QUESTION_EXISTS; /* on its way already, so at most at the end of the lane */
    if (s->existed) note_place(s, (struct dedup_place){replica_kept(http_replica(request->http)).seq, 0});
    return s->existed ? STATUS_OK : status;
}

/* One question of a list, which is acknowledged with its last item. */
static enum status submit_listed_ask(struct request *request, struct draft *draft) {
    struct submission *s = &request->submission;
    TRY(submit_ask(request, draft));
    s->duplicates += s->existed;
    text_put_text(&s->asked, s->asked.bytes > 0 ? ", {\"question\": " : "{\"question\": ");
    text_put_hex(&s->asked, s->question.bytes, QUESTION_ID_BYTES);
    joining_put_verdict(&s->asked, request);
    text_format(&s->asked, ", \"exists\": %s}", s->existed ? "true" : "false");
    s->existed = s->is_executed = false;
    return STATUS_OK;
}

/* Checks that depend on the question. */
static enum status settle_tell(const struct request *request, uint64_t wall_us, struct draft *draft,
                               struct refusal *ret_refusal) {
    struct item_tell *tell = &draft->item.tell;
    struct record_belief belief;
    bool may_be_early = tell->observed_us > wall_us + MARKS_CLOCK_AHEAD_US;
    bool is_value_text = tell->is_value && draft->encoded.bytes == 0;
    if (!tell->is_value && !may_be_early) return STATUS_OK;
    if (tell->subject.topic.bytes > 0)
        belief.about = (struct about){.subject = tell->subject.text};
    else if (!find_belief(request, &tell->question, &belief))
        return STATUS_OK; /* and so it will be refused */
    else if (record_belief_is_round(&belief))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "question: in a jury or a series, give the topic and the subject instead");
    if (may_be_early && !about_is_plain(&belief.about))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "observed_at: this is in the future by this member's clock");
    return is_value_text && belief.about.is_number ? form_settle_value(draft, &belief.about, ret_refusal) : STATUS_OK;
}

/* Gives the id to an item that names its subject, whatever id and spelling an encoded one came with. */
static enum status settle_named_subject(const struct request *request, uint64_t wall_us, struct draft *draft,
                                        struct machine_topic *ret_topic, struct refusal *ret_refusal) {
    const struct machine *machine = http_machine(request->http);
    const struct topic_terms *terms = &ret_topic->record.terms;
    struct item *item = &draft->item;
    bool is_tell = item->kind == ITEM_TELL;
    struct item_subject *subject = is_tell ? &item->tell.subject : &item->retract.subject;
    enum status status = machine_find_topic(machine, subject->topic, ret_topic);
    bool is_exact = status == STATUS_OK && topic_has_cases(terms), is_encoded = draft->encoded.bytes > 0;
    if (is_exact && !is_encoded) subject->text = draft->written_subject;
    if (!is_exact && is_encoded)
        subject->text = slice_of(draft->subject, writes_spell(subject->text, draft->subject));
    if (item_valid(item) != STATUS_OK)
        return is_exact
                   ? refusal_say(
                         ret_refusal, STATUS_BAD_VALUE,
                         "subject: a %s takes it as it is, so it must have at most %d bytes and no control character",
                         topic_is_tracked(terms) ? topic_kind_noun(terms->mode) : "calibrated jury",
                         SUBJECT_BYTES_MAX)
                   : refusal_of(ret_refusal, STATUS_BAD_VALUE, "subject");
    if (status != STATUS_OK) return topic_explain(subject->topic, status, ret_refusal);
    TRY(marks_settle(draft, terms, wall_us, ret_refusal));
    TRY(topic_is_list(terms) ? form_settle_listed(draft, ret_refusal)
                             : round_form_settle(draft, terms, wall_us, ret_refusal));
    draft->encoded = slice_of(NULL, 0);
    if (draft->hashed.item != NULL) return STATUS_OK; /* it got its id while it was read ahead */
    MUST(machine_subject_id(machine, subject, is_tell ? &item->tell.question : &item->retract.question));
    return STATUS_OK;
}

/* Rounds. */

/* The state forgets a sealed round, so only the members keep it from being judged again. While it has the row, it knows best: a
 * case that was sealed early still takes ballots. */
static enum status submit_unless_sealed(struct request *request, struct replica_time now, const struct draft *draft) {
    const struct machine *machine = http_machine(request->http);
    const struct question_id *id = &draft->item.tell.question;
    struct index_question question;
    uint64_t row;
    enum status status = index_find(request->http->index, id, &question);
    if (status == STATUS_OK && record_belief_is_round(&question.belief) && question.belief.is_closed &&
        (machine_find_question(machine, id, &row) != STATUS_OK ||
         machine_question(machine, row).verdict_leaf != question.verdict_leaf))
        return STATUS_QUESTION_CLOSED;
    return status == STATUS_BUSY || status == STATUS_UNAVAILABLE ? STATUS_UNAVAILABLE
                                                                 : submit_item(request, now, draft);
}

/* An early jury may never need a slow member, which must not look silent for that. The caller hears only that it was late. */
static void writes_note_lateness(struct request *request, struct replica_time now, const struct item *ballot) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct item note = *ballot;
    struct dedup_place place;
    if (request->is_dry || !machine_is_sealed_case(http_machine(request->http), &note.tell.question)) return;
    note.tell.observation = slice_of_text(ROUND_LATE);
    note.tell.has_content = false;
    item_put(&writer, &note);
    const struct hashed_item hashed = hashed_item_of(&note, writer_slice(&writer));
    if (submitting_add(request->http, now, &hashed, slice_of(NULL, 0), &place) == STATUS_OK)
        submitting_announce(request->http, 1);
}

/* A sensor goes on measuring, and a file has old rows: a further reading in a round is a duplicate, and a late one is
 * skipped. So is a late vote in a request that may be partial, and in a calibrated jury a further one. */
static enum status submit_in_round(struct request *request, struct replica_time now, const struct topic_terms *terms,
                                   struct draft *draft, struct refusal *ret_refusal) {
    struct submission *s = &request->submission;
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct dedup_place place;
    enum status status =
        terms->jury.is_secret ? replica_hide_vote(http_replica(request->http), &draft->item.tell) : STATUS_OK;
    if (status == STATUS_OK) status = submit_unless_sealed(request, now, draft);
    if (status == STATUS_UNAVAILABLE)
        return refusal_say(ret_refusal, STATUS_BUSY, "the member is rebuilding its index; try again in a moment");
    if (status != STATUS_QUESTION_CLOSED && status != STATUS_DUPLICATE_OBSERVATION)
        return status == STATUS_OK ? STATUS_OK : refuse_draft(request, draft, status, ret_refusal);
    const struct hashed_item hashed = writes_hash(request->http, draft, &writer);
    enum dedup_answer before = recall_find(request->http->index, &hashed, &place);
    if (status == STATUS_QUESTION_CLOSED) joining_note_former_jury(request, &draft->item.tell);
    bool is_second = before != DEDUP_UNKNOWN || status == STATUS_DUPLICATE_OBSERVATION;
    bool skips_second = topic_is_series(terms) || (topic_has_cases(terms) && request->may_be_partial);
    if (before == DEDUP_SAME || (is_second && skips_second)) {
        s->duplicates++;
        s->different += before == DEDUP_DIFFERENT && !topic_is_series(terms);
        if (before == DEDUP_UNKNOWN) return STATUS_OK;
        carry_repeated(request, place.seq);
        note_place(s, place);
        return STATUS_OK;
    }
    if (is_second)
        return refusal_say(
            ret_refusal, STATUS_DUPLICATE_OBSERVATION,
            topic_is_tracked(terms)
                ? "this member has reported something else on this question already, and a report can't be changed"
                : "this member has voted on this subject already, and a vote can't be changed");
    if (terms->jury.is_early && s->late == 0) writes_note_lateness(request, now, &draft->item);
    if (!topic_is_series(terms) && !request->may_be_partial)
        return refusal_say(ret_refusal, STATUS_QUESTION_CLOSED,
                           topic_is_tracked(terms)
                               ? "too late: this question is sealed; a stream needs a new subject for each period"
                               : "too late: voting on this subject has ended");
    s->late++;
    if (s->ignored.status == STATUS_OK)
        (void)refusal_say(&s->ignored, STATUS_QUESTION_CLOSED,
                          "too late: the round had closed, so what was said in it was skipped");
    return STATUS_OK;
}

/* Lists of items. */

/* By its id, an open question of a topic would take log-likelihoods without their names. */
static bool writes_is_open_case(const struct machine *machine, const struct item_tell *tell) {
    struct record_belief belief;
    uint64_t index;
    return tell->loglik_count > 1 && machine_find_question(machine, &tell->question, &index) == STATUS_OK &&
           machine_is_subject(index) && machine_belief_at(machine, index, &belief) == STATUS_OK &&
           record_belief_is_tracked(&belief);
}

/* A report that names its question by id. */
static enum status submit_report(struct request *request, struct replica_time now, const struct draft *draft) {
    const struct question_id *id = &draft->item.tell.question;
    request->submission.skips_late = request->may_be_partial;
    if (joining_is_reopened(request, id)) return STATUS_QUESTION_CLOSED;
    if (writes_is_open_case(http_machine(request->http), &draft->item.tell)) return STATUS_BAD_TYPE;
    enum status status = submit_item(request, now, draft);
    struct record_belief sealed;
    if (status == STATUS_UNKNOWN_QUESTION && joining_find_case(request, id, &sealed))
        return record_belief_is_tracked(&sealed) ? STATUS_BAD_TYPE : STATUS_WANTS_VOTE;
    return status;
}

/* The state forgets a question some time after its end, and the index does not. */
static bool writes_is_on_ended(const struct request *request, const struct item *item) {
    if (item->kind == ITEM_TELL) return joining_has_ended(request, &item->tell.question);
    if (item->kind == ITEM_RETRACT) return joining_has_ended(request, &item->retract.question);
    return item->kind == ITEM_CLOSE && joining_has_ended(request, &item->close.question);
}

static enum status submit_draft(struct request *request, struct replica_time now, struct draft *draft,
                                struct refusal *ret_refusal) {
    bool is_ask = draft->item.kind == ITEM_ASK;
    TRY(writes_admit_item(request, &draft->item, ret_refusal));
    if (item_subject_of(&draft->item) != NULL) {
        struct machine_topic topic = {.subjects = 0};
        TRY(settle_named_subject(request, now.wall_us, draft, &topic, ret_refusal));
        if (!topic_is_list(&topic.record.terms))
            return submit_in_round(request, now, &topic.record.terms, draft, ret_refusal);
        if (draft->item.kind == ITEM_TELL && request->submission.ignored.status == STATUS_OK)
            (void)marks_warning(&draft->item.tell, &topic.record, &request->submission.ignored);
        if (draft->item.kind == ITEM_TELL) objections_foresee(request, &topic.record, &draft->item.tell);
    }
    if (draft->item.kind == ITEM_RETRACT && !objections_defer(request, &draft->item))
        TRY(services_hear_word(request->http, &draft->item, ret_refusal));
    if (draft->item.kind == ITEM_TELL) TRY(settle_tell(request, now.wall_us, draft, ret_refusal));
    bool is_report = draft->item.kind == ITEM_TELL && item_subject_of(&draft->item) == NULL;
    enum status status =
        is_ask ? submit_listed_ask(request, draft) : (is_report ? submit_report : submit_item)(request, now, draft);
    if (status == STATUS_UNKNOWN_QUESTION && writes_is_on_ended(request, &draft->item))
        status = STATUS_QUESTION_CLOSED;
    if (!is_ask && may_be_repeated(status)) return judge_repeated(request, draft, status, ret_refusal);
    if (status == STATUS_OK && draft->item.kind == ITEM_TELL && !is_report)
        (void)objections_defer(request, &draft->item);
    return status == STATUS_OK ? STATUS_OK : refuse_draft(request, draft, status, ret_refusal);
}

/* Whether this member's lane has a different answer to the item's question that is not executed yet. */
static bool writes_has_rival_truth(const struct request *request, const struct draft *draft) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    const struct hashed_item hashed = writes_hash(request->http, draft, &writer);
    struct dedup_place place;
    struct replica_lane lane;
    replica_lane(http_replica(request->http), request->http->self, &lane);
    return recall_find(request->http->index, &hashed, &place) == DEDUP_DIFFERENT && place.seq > lane.committed_seq;
}

/* An item that a lane has accepted before is complete: a question has its commitment, and a secret vote is hidden. */
static enum status submit_verbatim(struct request *request, struct replica_time now, struct draft *draft,
                                   struct refusal *ret_refusal) {
    enum status status = submit_item(request, now, draft);
    if (draft->item.kind == ITEM_TRUTH && status == STATUS_DUPLICATE && writes_has_rival_truth(request, draft))
        return refusal_say(ret_refusal, STATUS_ANSWERED, "another answer to this question is on its way");
    if (draft->item.kind == ITEM_TRUTH && (status == STATUS_DUPLICATE || status == STATUS_NOT_DUE)) {
        request->submission.duplicates++;
        return STATUS_OK;
    }
    if (may_be_repeated(status)) return judge_repeated(request, draft, status, ret_refusal);
    return status == STATUS_OK ? STATUS_OK : refuse_draft(request, draft, status, ret_refusal);
}

/* A request that is taken whole or not at all must fit into an empty queue. `before` is the queue without it. */
static enum status writes_check_size(const struct request *request, struct replica_mark before,
                                     const struct draft *next, struct refusal *ret_refusal) {
    const struct replica_mark now = replica_mark(http_replica(request->http));
    const bool can_fit = now.items - before.items < OWN_ITEMS_MAX - OWN_SAID_ITEMS &&
                         now.bytes - before.bytes + ITEM_BYTES_MAX <= OWN_BYTES_MAX - OWN_SAID_BYTES &&
                         now.content_bytes - before.content_bytes + next->content.bytes <= OWN_CONTENT_BYTES_MAX;
    if (can_fit || (request->may_be_partial && !request->is_dry)) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_TOO_LARGE,
        "one request has at most %u items, %u MiB of them, and %u MiB of contents; split it, or let it be taken in parts (atomic=false, or import --no-atomic)",
        OWN_ITEMS_MAX - OWN_SAID_ITEMS, OWN_BYTES_MAX >> 20, OWN_CONTENT_BYTES_MAX >> 20);
}

/* Until the end of the list (STATUS_NOT_FOUND) or the first item that is refused. */
static enum status submit_all(struct request *request, struct form_list *list, struct replica_mark before,
                              struct refusal *ret_refusal) {
    struct replica_time now = http_now(request->http);
    const struct draft blank = new_draft(request, request->http->content);
    bool is_verbatim = list->take == NULL && list->kind == BINARY_ANY_KIND;
    struct read_ahead ahead;
    read_ahead_init(&ahead, request->http, list, &blank);
    for (;;) {
        struct draft *draft = NULL;
        TRY(read_ahead_next(&ahead, list, &draft, ret_refusal));
        const enum status status = (is_verbatim ? submit_verbatim : submit_draft)(request, now, draft, ret_refusal);
        if (status == STATUS_BUSY) TRY(writes_check_size(request, before, draft, ret_refusal));
        TRY(status);
    }
}

static void told_backend(struct request *request) {
    struct http *http = request->http;
    http->metrics.items_repeated += request->submission.duplicates;
    if (request->submission.accepted == 0) return;
    request->submission.may_lack_room = !replica_is_sure_of_room(http_replica(http));
    submitting_end(http, request->submission.accepted);
}

/* What would become of the list. */
static void answer_dry(struct request *request) {
    const struct submission *s = &request->submission;
    struct text text = {0};
    text_format(&text, "{\"dry_run\": true, \"accepted\": %" PRIu64 ", \"duplicates\": %" PRIu64, s->accepted,
                s->duplicates);
    if (s->skips_late && s->late > 0) text_format(&text, ", \"late\": %" PRIu64, s->late);
    if (s->different > 0) text_format(&text, ", \"different\": %" PRIu64, s->different);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

static struct form_list writes_json_list(const struct request *request, form_take form) {
    return form_list_of(request->body, request->body_bytes, form, request->is_lines);
}

static struct form_list writes_evidence_list(const struct request *request, form_take form, enum item_kind kind) {
    if (request->is_binary) return form_list_of_binary(slice_of(request->body, request->body_bytes), kind);
    return writes_json_list(request, form);
}

static void submit_list(struct request *request, struct form_list list) {
    struct submission *s = &request->submission;
    if (!s->is_ask) late_asks_submit(request->http);
    struct replica_mark mark = replica_mark(http_replica(request->http));
    submitting_begin(request->http);
    enum status ended = submit_all(request, &list, mark, &s->refusal);
    if (ended != STATUS_NOT_FOUND || (!s->is_placed && s->asked.bytes == 0 && s->duplicates + s->late == 0)) {
        if (ended == STATUS_NOT_FOUND)
            (void)refusal_say(&s->refusal, STATUS_BAD_FORMAT, "the body contains no %s",
                              list.take != NULL ? "JSON object" : "item");
        s->is_cut_short = true;
        s->line = list.line;
        s->position = list.index;
    }
    bool is_kept = !request->is_dry && (!s->is_cut_short || request->may_be_partial);
    /* The lane refuses to retract an objection that is only pending, which is withdrawn all the same. */
    bool is_first_refused = !request->is_dry && s->is_cut_short && s->position == 0;
    if (objections_pass_on(request, is_kept || is_first_refused, &s->refusal) != STATUS_OK) {
        is_kept = false;
        s->is_cut_short = true;
        s->line = 1;
        s->position = 0;
    }
    if (!is_kept && s->accepted > 0) {
        submitting_rewind(request->http, mark);
        if (s->is_cut_short) s->accepted = 0;
    }
    if (request->is_dry && !s->is_cut_short) {
        answer_dry(request);
        return;
    }
    if (s->is_cut_short && s->accepted == 0) {
        writes_answer_cut_short(request);
        return;
    }
    told_backend(request);
    writes_await(request);
}

/* One question. */

static enum status writes_take_question(const struct request *request, struct draft *draft,
                                        struct refusal *ret_refusal) {
    if (request->is_binary)
        return form_take_encoded_ask(slice_of(request->body, request->body_bytes), draft, ret_refusal);
    struct json json = json_of(request->body, request->body_bytes);
    TRY(form_take_ask(&json, draft, ret_refusal));
    return json_end(&json) == STATUS_OK ? STATUS_OK
                                        : refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
}

static enum status submit_question(struct request *request, struct refusal *ret_refusal) {
    struct draft draft = new_draft(request, NULL);
    TRY(writes_take_question(request, &draft, ret_refusal));
    enum status status = submit_ask(request, &draft);
    return status == STATUS_OK ? STATUS_OK : refuse_item(request, ITEM_ASK, status, ret_refusal);
}

/* A list is a JSON array or JSON Lines. */
static bool is_list(const struct request *request) {
    struct json json = json_of(request->body, request->body_bytes);
    return request->is_lines || (!request->is_binary && json_peek(&json) == '[');
}

static void submit_one_question(struct request *request) {
    struct refusal refusal;
    if (submit_question(request, &refusal) != STATUS_OK) {
        answer_refusal(request, &refusal);
        return;
    }
    told_backend(request);
    writes_resume(request);
    writes_hold(request);
}

/* Reveals and closing families: these take no body. */

static bool writes_is_blank(const struct request *request) {
    struct json json = json_of(request->body, request->body_bytes);
    return json_end(&json) == STATUS_OK;
}

/* If this member's key doesn't open the commitment, prefer execution's reasons: the question is another member's, or
 * already revealed. */
static enum status explain_closed(struct request *request, struct draft *draft, struct refusal *ret_refusal) {
    const struct machine *machine = http_machine(request->http);
    memset(draft->item.reveal.salt, 0, COMMITMENT_SALT_BYTES);
    draft->item.reveal.hypothesis = OPENING_ORDINARY;
    enum status status = machine_check_item(machine, request->http->self, &draft->item, slice_of(NULL, 0));
    if (status != STATUS_OK && status != STATUS_WRONG_OPENING)
        return refuse_item(request, draft->item.kind, status, ret_refusal);
    return refusal_say(ret_refusal, STATUS_WRONG_OPENING,
                       "this member's key can't reveal the question: was it asked with another key?");
}

static enum status draft_reveal(struct request *request, struct draft *draft, struct refusal *ret_refusal) {
    const struct http_backend *backend = &request->http->backend;
    struct machine *machine = http_machine(request->http);
    struct record_belief belief;
    uint64_t index;
    draft->item.reveal.question = request->id;
    if (machine_find_question(machine, &request->id, &index) != STATUS_OK ||
        machine_belief_at(machine, index, &belief) != STATUS_OK)
        return refusal_of(ret_refusal, STATUS_UNKNOWN_QUESTION, NULL);
    enum status status =
        backend->open(backend->context, &belief, draft->item.reveal.salt, &draft->item.reveal.hypothesis);
    return status == STATUS_OK ? STATUS_OK : explain_closed(request, draft, ret_refusal);
}

static enum status draft_close_family(struct request *request, struct draft *draft, struct refusal *ret_refusal) {
    draft->item.close_family.family = slice_of(request->family, request->family_bytes);
    enum status status = item_valid(&draft->item);
    return status == STATUS_OK ? STATUS_OK : refusal_of(ret_refusal, status, "the name of the family");
}

static enum status submit_named(struct request *request, struct draft *draft, struct refusal *ret_refusal) {
    draft->content = slice_of(NULL, 0);
    if (!writes_is_blank(request))
        return refusal_say(ret_refusal, STATUS_TRAILING_BYTES, "this request takes no body");
    if (draft->item.kind == ITEM_REVEAL) {
        TRY(draft_reveal(request, draft, ret_refusal));
    } else {
        TRY(draft_close_family(request, draft, ret_refusal));
    }
    enum status status = submit_item(request, http_now(request->http), draft);
    return status == STATUS_OK ? STATUS_OK : refuse_item(request, draft->item.kind, status, ret_refusal);
}

static void submit_one_named(struct request *request, enum item_kind kind) {
    struct draft draft = {.item.kind = kind};
    struct refusal refusal;
    enum status status = submit_named(request, &draft, &refusal);
    /* An unsubmitted salt is still secret. */
    crypto_wipe(&draft, sizeof draft);
    if (status != STATUS_OK) {
        answer_refusal(request, &refusal);
        return;
    }
    told_backend(request);
    writes_hold(request);
}

/* Proposals. */

static enum status submit_proposal(struct request *request, struct refusal *ret_refusal) {
    struct draft draft = {.scratch = NULL};
    TRY(proposals_draft(request, &draft, ret_refusal));
    enum status status = submit_item(request, http_now(request->http), &draft);
    if (status == STATUS_OK) return STATUS_OK;
    if (status == STATUS_DUPLICATE && judge_repeated(request, &draft, status, ret_refusal) == STATUS_OK)
        return STATUS_OK;
    return proposals_explain(request->http, &draft.item.reconfigure, status, ret_refusal);
}

static enum status submit_topic(struct request *request, struct refusal *ret_refusal) {
    const struct machine *machine = http_machine(request->http);
    struct json json = json_of(request->body, request->body_bytes);
    struct slice name = slice_of_text(request->topic);
    struct draft draft = {.scratch = NULL};
    const struct topic_terms *terms = &draft.item.topic.terms;
    TRY(topic_form_take(&json, machine, name, request->http->content, &draft.item, ret_refusal));
    enum status status = machine_check_item(machine, request->http->self, &draft.item, slice_of(NULL, 0));
    if (status != STATUS_OK) return topic_explain(name, status, ret_refusal);
    if (!draft.item.topic.is_end) (void)topic_warning(machine, name, terms, &request->submission.ignored);
    status = submit_item(request, http_now(request->http), &draft);
    if (status == STATUS_DUPLICATE)
        return refusal_say(ret_refusal, STATUS_BUSY, "the same proposal is on its way; try again in a moment");
    return status == STATUS_OK ? STATUS_OK : refuse_item(request, ITEM_TOPIC, status, ret_refusal);
}

/* About a topic if the path names one, otherwise about the members. */
void writes_handle_proposal(struct request *request) {
    struct refusal refusal;
    if ((request->topic[0] != '\0' ? submit_topic : submit_proposal)(request, &refusal) != STATUS_OK) {
        answer_refusal(request, &refusal);
        return;
    }
    told_backend(request);
    writes_await(request);
}

void writes_submit_drafted(struct request *request, struct draft *draft) {
    struct refusal refusal;
    const enum status status = submit_item(request, http_now(request->http), draft);
    if (status == STATUS_OK) {
        told_backend(request);
        writes_await(request);
    } else if (status == STATUS_DUPLICATE) {
        answer_sentence(request, STATUS_BUSY, "the same request is on its way; try again in a moment");
    } else {
        (void)refuse_item(request, draft->item.kind, status, &refusal);
        answer_refusal(request, &refusal);
    }
}

enum status writes_submit_once(struct request *request, const struct item *item, struct replica_place *ret_place) {
    struct submission *s = &request->submission;
    const struct draft draft = {.item = *item};
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct dedup_place place;
    const enum status status = submit_item(request, http_now(request->http), &draft);
    if (status == STATUS_OK) *ret_place = s->last_new;
    if (status != STATUS_DUPLICATE) return status;
    const struct hashed_item hashed = writes_hash(request->http, &draft, &writer);
    const enum dedup_answer before = recall_find(request->http->index, &hashed, &place);
    if (before != DEDUP_SAME) return before == DEDUP_UNKNOWN ? STATUS_BUSY : STATUS_CONFLICT;
    carry_repeated(request, place.seq);
    s->duplicates++;
    note_place(s, place);
    *ret_place = (struct replica_place){place.seq, place.index};
    return STATUS_DUPLICATE;
}

void writes_conclude(struct request *request, struct replica_mark mark, enum item_kind kind, enum status status) {
    struct refusal refusal;
    if (status == STATUS_OK) {
        told_backend(request);
        writes_await(request);
        return;
    }
    submitting_rewind(request->http, mark);
    (void)refuse_item(request, kind, status, &refusal);
    answer_refusal(request, &refusal);
}

/* Routes. */

void writes_handle_ask(struct request *request) {
    request->submission.is_ask = true;
    if (is_list(request))
        submit_list(request, writes_json_list(request, form_take_ask));
    else
        submit_one_question(request);
}

void writes_handle_tell(struct request *request) {
    submit_list(request, writes_evidence_list(request, form_take_tell, ITEM_TELL));
}

void writes_handle_retract(struct request *request) {
    submit_list(request, writes_evidence_list(request, form_take_retract, ITEM_RETRACT));
}

void writes_handle_items(struct request *request) {
    if (request->is_binary)
        submit_list(request, writes_evidence_list(request, NULL, BINARY_ANY_KIND));
    else
        answer_sentence(request, STATUS_BAD_FORMAT, "this path takes only application/cbor-seq");
}

void writes_handle_close(struct request *request) {
    submit_list(request, writes_json_list(request, form_take_close));
}

void writes_handle_reveal(struct request *request) { submit_one_named(request, ITEM_REVEAL); }

void writes_handle_close_family(struct request *request) { submit_one_named(request, ITEM_CLOSE_FAMILY); }
