#include "http/questions/joining.h"

#include "api/purpose.h"
#include "base/check.h"
#include "base/rules.h"
#include "belief/question.h"
#include "machine/juries/jury_reads.h"
#include "machine/questions/ownerless.h"
#include "machine/topic_reads.h"

/* Rounds that one step can skip. */
enum { JOINING_STRIDE_MAX = 1024 };
/* A twin is sought among so many questions on the subject, and for so many asks of a list. */
enum { JOINING_TWINS_MAX = 32 };
/* Former members are sought among so many, except far into a list. */
enum { JOINING_EARLIER_MAX = 1024 };

static void joining_note_executed(struct submission *s, const struct record_belief *belief) {
    s->is_executed = true;
    s->height = belief->height;
}

static bool joining_read(const struct request *request, const struct question_id *id,
                         struct record_belief *ret_belief) {
    const struct machine *machine = http_machine(request->http);
    uint64_t index;
    return machine_find_question(machine, id, &index) == STATUS_OK &&
           machine_belief_at(machine, index, ret_belief) == STATUS_OK;
}

bool joining_is_executed(struct request *request) {
    struct record_belief belief;
    if (!joining_read(request, &request->submission.question, &belief)) return false;
    joining_note_executed(&request->submission, &belief);
    return true;
}

bool joining_find_case(const struct request *request, const struct question_id *id,
                       struct record_belief *ret_belief) {
    struct index_question question;
    if (!index_look(request->http->index, id, &question) || !record_belief_is_case(&question.belief)) return false;
    *ret_belief = question.belief;
    return true;
}

bool joining_has_ended(const struct request *request, const struct question_id *id) {
    struct index_question known;
    return index_look(request->http->index, id, &known) && ended_is_final(&known.belief);
}

bool joining_is_reopened(struct request *request, const struct question_id *id) {
    const struct machine *machine = http_machine(request->http);
    uint64_t index;
    if (question_id_equal(id, &request->submission.question)) return false;
    if (machine_find_question(machine, id, &index) == STATUS_OK && !machine_is_subject(index)) {
        const struct question *open = machine_glance(machine, index).evidence;
        if (open != NULL && question_parameters(open)->is_ownerless && joining_has_ended(request, id)) return true;
    }
    request->submission.question = *id;
    return false;
}

bool joining_is_asked_here(const struct http *http, const struct question_id *id) {
    const struct machine *machine = http_machine(http);
    uint64_t index;
    return joined_has(&http->joined, id) ||
           (machine_find_question(machine, id, &index) == STATUS_OK && !machine_is_subject(index) &&
            machine_glance(machine, index).asker == http->self);
}

/* Finding. */

static void joining_name(struct request *request, const struct item *item) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    item_put(&writer, item);
    CHECK(writer_status(&writer) == STATUS_OK);
    item_question_id(request->http->self, writer_slice(&writer), &request->submission.question);
}

/* Moves on to a later round that has ended too, if there are many. */
static void joining_skip_ended(const struct request *request, struct item_ask *ask) {
    struct item_ask later = *ask;
    for (uint32_t stride = 1; stride <= JOINING_STRIDE_MAX; stride *= 2) {
        struct question_id id;
        later.round += stride;
        item_shared_id(&later, &id);
        if (!joining_has_ended(request, &id)) return;
        ask->round = later.round;
    }
}

/* Once a subject's question has ended, asking again creates the next one. A forgotten round keeps its id, and so its verdict. */
static bool joining_find_open(struct request *request, struct item *item) {
    struct submission *s = &request->submission;
    const struct machine *machine = http_machine(request->http);
    joining_name(request, item);
    if (item->ask.about.subject.bytes == 0) return joining_is_executed(request);
    for (const struct question_id first = s->question;; item->ask.round++, joining_name(request, item)) {
        struct record_belief belief;
        if (joining_read(request, &s->question, &belief)) {
            if (!record_belief_is_open(&belief)) continue;
            joining_note_executed(s, &belief);
            return true;
        }
        if (machine_ask_is_subject(machine, &item->ask)) return false;
        if (machine_find_round(machine, &first, &s->question)) return joining_is_executed(request);
        if (!joining_has_ended(request, &s->question)) return false;
        joining_skip_ended(request, &item->ask);
    }
}

/* Without an owner, a question's id covers the members. So one ask may have a question for each set that the group has had. */

/* Which of these all members should join. Among equals it is the oldest. Liars alone can raise none above JOINING_ASKED. */
enum joining_rank { JOINING_NONE, JOINING_OUTGROWN, JOINING_ASKED, JOINING_ANSWERED, JOINING_DECIDED };

struct joining_choice {
    enum joining_rank rank;
    struct question_id id;
    struct hash members;
    bool excludes_self;
    bool is_unsure; /* the search was cut short */
};

/* A question is outgrown if it tolerates fewer liars than the group now does, or has lost more members than it can spare. */
static struct joining_choice joining_weigh(struct request *request, struct item item, struct hash members) {
    const struct machine *machine = http_machine(request->http);
    struct index_question known;
    struct promise promise;
    const struct roster *next = machine_next_roster(machine), *today = next != NULL ? next : machine_roster(machine);
    uint64_t index;
    item.ask.commitment = members;
    joining_name(request, &item);
    struct joining_choice choice = {.id = request->submission.question, .members = members};
    if (!index_look(request->http->index, &choice.id, &known) || !record_promise(&known.belief, &promise))
        return choice;
    const uint32_t liars = quorum_minority(promise.members);
    choice.rank = known.belief.status == QUESTION_DECIDED ? JOINING_DECIDED : JOINING_ANSWERED;
    if (record_belief_is_open(&known.belief) && machine_find_question(machine, &choice.id, &index) == STATUS_OK) {
        const struct member_set *asked = &question_parameters(machine_glance(machine, index).evidence)->asked;
        choice.excludes_self = !member_set_has(asked, request->http->self);
        if (known.belief.contributors <= liars) choice.rank = JOINING_ASKED;
        uint32_t left = 0;
        for (uint32_t m = 0; m < today->members; m++) left += member_set_has(asked, m) && roster_has(today, m);
        if (left + liars < promise.members) choice.rank = JOINING_OUTGROWN;
    }
    if (liars < quorum_minority(roster_heads(today))) choice.rank = JOINING_OUTGROWN;
    return choice;
}

/* Any question on the subject tells a former set of members, and that gives the id to look for. */
static struct joining_choice joining_find_earlier(struct request *request, const struct item *item) {
    const struct machine *machine = http_machine(request->http);
    const struct submission *s = &request->submission;
    struct index *index = request->http->index;
    struct joining_choice best = {.rank = JOINING_NONE};
    struct subject names[TITLE_NAMES_MAX];
    struct index_question other;
    struct catalog_row row;
    if (machine_roster(machine)->epoch == 0 && machine_next_roster(machine) == NULL &&
        !genesis_succeeds(machine_genesis(machine)))
        return best;
    (void)title_names(item->ask.title, item->ask.about.subject, names);
    uint32_t left = s->accepted + s->duplicates < JOINING_TWINS_MAX ? JOINING_EARLIER_MAX : JOINING_TWINS_MAX;
    struct hash members = item->ask.commitment;
    bool has_reached_today = false;
    for (row.number = INT64_MIN;
         left > 0 && catalog_next_named(&index->catalog, subject_text(names), row.number + 1, &row); left--) {
        if (!index_look(index, &row.id, &other) || !record_is_ownerless(&other.belief)) continue;
        const bool is_todays = hash_equal(&other.belief.commitment, &item->ask.commitment);
        has_reached_today |= is_todays;
        if (is_todays || hash_equal(&other.belief.commitment, &members)) continue;
        members = other.belief.commitment;
        const struct joining_choice choice = joining_weigh(request, *item, members);
        if (choice.rank > best.rank) best = choice;
    }
    best.is_unsure = left == 0 && (!has_reached_today || !hash_equal(&members, &item->ask.commitment));
    return best;
}

static void joining_warn_of_earlier(struct submission *s, const struct joining_choice *earlier) {
    char id[2 * QUESTION_ID_BYTES + 1];
    bytes_to_hex(earlier->id.bytes, QUESTION_ID_BYTES, id);
    if (earlier->rank != JOINING_NONE && !question_id_equal(&earlier->id, &s->question))
        (void)refusal_say(
            &s->ignored, STATUS_CONFLICT,
            "this is a second question: the same was asked as %s before the members changed, and they share no reports%s",
            id, earlier->rank == JOINING_OUTGROWN ? "; that one has too few of today's members" : "");
    else if (earlier->excludes_self)
        (void)refusal_say(&s->ignored, STATUS_CONFLICT,
                          "the question %s was asked before this member joined, so only the others can report on it",
                          id);
    else if (earlier->is_unsure && !s->existed)
        (void)refusal_say(
            &s->ignored, STATUS_CONFLICT,
            "this subject has too many questions to tell whether the same was asked before the members changed");
}

/* Under older rules, members of an older release would not follow to the earlier question. */
static enum status joining_find_ownerless(struct request *request, struct draft *draft) {
    struct submission *s = &request->submission;
    struct item *item = &draft->item;
    struct index_question known;
    ownerless_commitment(http_machine(request->http), &item->ask.commitment);
    const struct joining_choice earlier = joining_find_earlier(request, item);
    if (draft->rules >= RULES_LAPSING && earlier.rank > JOINING_OUTGROWN &&
        earlier.rank >= joining_weigh(request, *item, item->ask.commitment).rank)
        item->ask.commitment = earlier.members;
    joining_name(request, item);
    enum status status = index_find(request->http->index, &s->question, &known);
    s->existed = status == STATUS_OK;
    if (s->existed) joining_note_executed(s, &known.belief);
    joining_warn_of_earlier(s, &earlier);
    return status == STATUS_BUSY ? STATUS_UNAVAILABLE : STATUS_OK;
}

enum status joining_find(struct request *request, struct draft *draft) {
    struct item_ask *ask = &draft->item.ask;
    if (ask->is_ownerless) return joining_find_ownerless(request, draft);
    request->http->backend.commit(request->http->backend.context, ask, draft->opening, &ask->commitment);
    request->submission.existed = joining_find_open(request, &draft->item);
    return STATUS_OK;
}

/* Telling the client. */

/* Whether the ask would have the belief's id, give or take the round, if it listed its hypotheses in that order. */
static bool joining_is_twin(const struct machine *machine, const struct item_ask *ask,
                            const struct record_belief *belief) {
    struct item_ask twin = *ask;
    struct question_id id, later;
    if (belief->hypotheses_count != ask->hypotheses_count || !record_belief_is_open(belief)) return false;
    for (uint32_t j = 0; j < ask->hypotheses_count; j++) {
        uint32_t ours = 0;
        while (ours < ask->hypotheses_count && !slice_equal(ask->hypotheses[ours], belief->hypotheses[j])) ours++;
        if (ours == ask->hypotheses_count) return false;
        twin.hypotheses[j] = ask->hypotheses[ours];
        twin.prior[j] = ask->prior[ours];
    }
    twin.round = 0;
    item_shared_id(&twin, &id);
    return question_id_equal(machine_find_round(machine, &id, &later) ? &later : &id, &belief->question);
}

/* The same words, but other terms. */
static bool joining_looks_alike(const struct item_ask *ask, const struct record_belief *belief) {
    return ask->is_ownerless && record_belief_is_open(belief) && record_is_ownerless(belief) &&
           slice_equal(ask->title, belief->title) && slice_equal(ask->about.subject, belief->about.subject);
}

static bool joining_find_twin(const struct request *request, const struct item_ask *ask,
                              struct record_belief *ret_twin) {
    const struct submission *s = &request->submission;
    struct catalog_row row;
    row.number = -1;
    if (s->accepted + s->duplicates >= JOINING_TWINS_MAX) return false;
    for (uint32_t i = 0; i < JOINING_TWINS_MAX; i++) {
        if (!catalog_next_named(&request->http->index->catalog, ask->about.subject, row.number + 1, &row)) break;
        if (!question_id_equal(&row.id, &s->question) && joining_read(request, &row.id, ret_twin) &&
            (joining_is_twin(http_machine(request->http), ask, ret_twin) || joining_looks_alike(ask, ret_twin)))
            return true;
    }
    return false;
}

static void joining_warn_of_twin(const struct record_belief *twin, bool has_same_terms, struct refusal *ret_warning) {
    char id[2 * QUESTION_ID_BYTES + 1];
    struct text order = {0};
    bytes_to_hex(twin->question.bytes, QUESTION_ID_BYTES, id);
    if (!has_same_terms) {
        (void)refusal_say(
            ret_warning, STATUS_CONFLICT,
            "the open question %.12s has the same title and subject, but other hypotheses or terms, such as its deadline; it shares no reports with this one",
            id);
        return;
    }
    for (uint32_t j = 0; j < twin->hypotheses_count; j++)
        text_format(&order, "%s%.*s", j > 0 ? "," : "", (int)twin->hypotheses[j].bytes, twin->hypotheses[j].data);
    (void)refusal_say(
        ret_warning, STATUS_CONFLICT,
        "the open question %.12s differs only in the order of its hypotheses, and shares no reports with this one; to join it, list them as %.*s",
        id, (int)order.bytes, order.data);
    text_free(&order);
}

bool joining_has_other_title(const struct request *request, const struct item_ask *ask) {
    struct record_belief belief;
    return request->submission.existed && ask->about.subject.bytes > 0 &&
           joining_read(request, &request->submission.question, &belief) && !slice_equal(belief.title, ask->title);
}

void joining_warn(struct request *request, const struct item_ask *ask) {
    struct submission *s = &request->submission;
    struct record_belief belief;
    if (ask->about.subject.bytes == 0) return;
    if (joining_find_twin(request, ask, &belief)) {
        joining_warn_of_twin(&belief, joining_is_twin(http_machine(request->http), ask, &belief), &s->ignored);
    } else if (!s->existed && ask->round > 0) {
        char text[2 * QUESTION_ID_BYTES + 1];
        struct item_ask before = *ask;
        struct question_id id;
        before.round--;
        item_shared_id(&before, &id);
        bytes_to_hex(id.bytes, QUESTION_ID_BYTES, text);
        (void)refusal_say(&s->ignored, STATUS_CONFLICT,
                          "this starts a new round without any reports, since the question %s has ended", text);
    }
}

/* A jury is no younger than its terms, nor than any juror's record. */
void joining_note_former_jury(struct request *request, const struct item_tell *ballot) {
    const struct machine *machine = http_machine(request->http);
    struct submission *s = &request->submission;
    struct machine_topic topic;
    struct index_question sealed;
    MUST(machine_find_topic(machine, ballot->subject.topic, &topic));
    if (!topic_has_cases(&topic.record.terms)) return;
    const char *kind = topic_is_jury(&topic.record.terms) ? "jury" : "topic";
    uint64_t adopted = topic.record.height;
    for (uint32_t m = 0; m < machine_roster(machine)->members; m++)
        if (roster_has(machine_roster(machine), m))
            adopted = num_min_u64(adopted, machine_juror(machine, topic.record.name, m)->since_height);
    if (!index_look(request->http->index, &ballot->question, &sealed) || !sealed.belief.is_closed ||
        sealed.belief.verdict_height >= adopted || s->former++ > 0)
        return;
    (void)refusal_say(
        &s->ignored, STATUS_QUESTION_CLOSED,
        "an ended %s of the same name has judged cases with these ids. Its verdicts stay, and this %s's tables lack them; use other ids, or another name",
        kind, kind);
}

void joining_put_verdict(struct text *text, const struct request *request) {
    const struct submission *s = &request->submission;
    struct index_question known;
    if (!s->existed || !index_look(request->http->index, &s->question, &known)) return;
    if (!record_is_ownerless(&known.belief) || record_belief_is_open(&known.belief)) return;
    text_format(text, ", \"status\": \"%s\", \"outcome\": ", render_status_name(known.belief.status));
    purpose_put_outcome(text, &known.belief);
}
