/* Reads proposals about topics (api/topic.h). */
#include "api/topic.h"

#include "api/form.h"
#include "api/number.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"

struct topic_form {
    struct topic_terms *topic;
    uint32_t prior_count;
    struct question_id proposal;
};

static struct topic_terms *topic_form_topic(void *form) { return ((struct topic_form *)form)->topic; }
static struct terms *topic_form_terms(void *form) { return &topic_form_topic(form)->terms; }

static enum status topic_take_hypotheses(struct json *json, void *form) {
    struct topic_terms *topic = topic_form_topic(form);
    TRY(form_take_hypotheses(json, topic->hypotheses, &topic->hypotheses_count));
    for (uint32_t j = 0; j < topic->hypotheses_count; j++)
        if (utf8_blank(topic->hypotheses[j])) return STATUS_BAD_VALUE;
    return STATUS_OK;
}

static enum status topic_take_prior(struct json *json, void *form) {
    return number_take_prior(json, HYPOTHESES_MAX, topic_form_terms(form)->prior,
                             &((struct topic_form *)form)->prior_count);
}

static enum status topic_take_prior_quanta(struct json *json, void *form) {
    return number_take_many(json, 0, HYPOTHESES_MAX, topic_form_terms(form)->prior,
                            &((struct topic_form *)form)->prior_count);
}

static enum status topic_take_cap(struct json *json, void *form) {
    return number_take(json, 9, 1, PARAMETER_LIMIT_QUANTA, &topic_form_terms(form)->cap);
}

static enum status topic_take_decide_at(struct json *json, void *form) {
    return number_take(json, 9, 1, PARAMETER_LIMIT_QUANTA, &topic_form_terms(form)->decide_at);
}

static enum status topic_take_count(struct json *json, uint32_t scale, int64_t most, uint32_t *ret_count) {
    int64_t count;
    enum status status = number_take(json, scale, 0, most, &count);
    if (status == STATUS_OK) *ret_count = (uint32_t)count;
    return status == STATUS_TOO_FINE ? STATUS_BAD_VALUE : status;
}

static enum status topic_take_rho(struct json *json, void *form) {
    return topic_take_count(json, 3, 1000, &topic_form_terms(form)->rho_thousandths);
}

static enum status topic_take_min_margin(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_margin);
}

static enum status topic_take_min_support(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_support);
}

static enum status topic_take_min_contributors(struct json *json, void *form) {
    return topic_take_count(json, 0, MEMBERS_MAX, &topic_form_terms(form)->min_contributors);
}

static enum status topic_take_lifetime(struct json *json, void *form) {
    return form_take_seconds(json, 1, &topic_form_topic(form)->lifetime_us);
}

static enum status topic_take_marking(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    for (enum marking marking = MARKING_GREEN; marking < MARKINGS; marking++) {
        topic_form_topic(form)->marking = marking;
        if (slice_equal(text, slice_of_text(marking_names[marking]))) return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status topic_take_proposal(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    return form_read_question(text, &((struct topic_form *)form)->proposal);
}

static enum status topic_take_true(struct json *json, void *form) {
    bool is_true;
    (void)form;
    TRY(json_take_bool(json, &is_true));
    return is_true ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The bits of the first fields. */
enum { TOPIC_HAS_PROPOSAL = 1, TOPIC_HAS_END = 2, TOPIC_HAS_WITHDRAW = 4, TOPIC_HAS_PRIORS = 8 | 16 };

static const struct json_field topic_fields[] = {
    {"proposal", topic_take_proposal, false, "expected 32 hexadecimal digits"},
    {"end", topic_take_true, false, "expected true"},
    {"withdraw", topic_take_true, false, "expected true"},
    {"prior", topic_take_prior, false, "expected a list of probabilities above 0 that add up to 1"},
    {"prior_quanta", topic_take_prior_quanta, false, NULL},
    {"hypotheses", topic_take_hypotheses, false, "expected 2 to 64 texts of up to 128 bytes, none of which is blank"},
    {"cap", topic_take_cap, false, "expected nats above 0, up to 50000"},
    {"decide_at", topic_take_decide_at, false, "expected nats above 0, up to 50000"},
    {"rho", topic_take_rho, false, "expected a number from 0 to 1, with at most 3 decimals"},
    {"min_margin", topic_take_min_margin, false, "expected a whole number from 0 to 256"},
    {"min_support", topic_take_min_support, false, "expected a whole number from 0 to 256"},
    {"min_contributors", topic_take_min_contributors, false, "expected a whole number from 0 to 256"},
    {"lifetime", topic_take_lifetime, false, "expected seconds above 0, with at most 6 decimals"},
    {"marking", topic_take_marking, false, "expected green, amber, amber+strict or red"},
};

struct question_id topic_proposal_id(const struct item *item) {
    uint8_t bytes[ITEM_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct question_id id;
    struct hash hash;
    item_put(&writer, item);
    sha256_of(writer_slice(&writer), &hash);
    memcpy(id.bytes, hash.bytes, sizeof id.bytes);
    return id;
}

static bool topic_has_id(const struct item *item, const struct question_id *id) {
    struct question_id own = topic_proposal_id(item);
    return question_id_equal(&own, id);
}

/* `item` comes in as what holds now, since a vote may arrive after the quorum's. */
static enum status topic_find_proposal(const struct machine *machine, const struct question_id *id, struct item *item,
                                       struct refusal *ret_refusal) {
    struct slice name = item->topic.name;
    if (topic_has_id(item, id)) return STATUS_OK;
    for (uint32_t m = 0; m < machine_members(machine); m++)
        for (uint32_t i = 0; machine_topic_proposal(machine, m, i, item, NULL); i++)
            if (slice_equal(item->topic.name, name) && topic_has_id(item, id)) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_NOT_FOUND, "proposal: none with this id waits for this topic");
}

static enum status topic_check_terms(const struct topic_form *form, uint32_t present, struct refusal *ret_refusal) {
    if (present & (TOPIC_HAS_PROPOSAL | TOPIC_HAS_END | TOPIC_HAS_WITHDRAW))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "proposal, end and withdraw take no other field beside them");
    if ((present & TOPIC_HAS_PRIORS) == TOPIC_HAS_PRIORS)
        return refusal_say(ret_refusal, STATUS_DUPLICATE, "give either prior or prior_quanta, not both");
    if ((present & TOPIC_HAS_PRIORS) != 0 && form->prior_count != form->topic->hypotheses_count)
        return refusal_say(ret_refusal, STATUS_WRONG_HYPOTHESES, "prior: expected one number for each hypothesis");
    enum status status = topic_terms_valid(form->topic);
    if (status == STATUS_DUPLICATE) return refusal_say(ret_refusal, status, "hypotheses: two of them are the same");
    return status == STATUS_OK ? STATUS_OK : refusal_of(ret_refusal, status, "hypotheses or prior");
}

enum status topic_form_take(struct json *json, const struct machine *machine, struct slice name,
                            struct item *ret_item, struct refusal *ret_refusal) {
    struct topic_form form = {.topic = &ret_item->topic.terms};
    struct machine_topic now;
    uint32_t present;
    enum status found = machine_find_topic(machine, name, &now);
    if (found != STATUS_OK) topic_terms_threats(&now.record.terms);
    *ret_item = (struct item){.kind = ITEM_TOPIC, .topic = {name, found != STATUS_OK, now.record.terms}};
    TRY(json_take_object(json, topic_fields, sizeof topic_fields / sizeof topic_fields[0], &form, &present,
                         ret_refusal));
    if (json_end(json) != STATUS_OK) return refusal_of(ret_refusal, STATUS_TRAILING_BYTES, "after the object");
    if (present == TOPIC_HAS_WITHDRAW) return STATUS_OK;
    if (present == TOPIC_HAS_PROPOSAL) return topic_find_proposal(machine, &form.proposal, ret_item, ret_refusal);
    ret_item->topic.is_end = present == TOPIC_HAS_END;
    if (!ret_item->topic.is_end) return topic_check_terms(&form, present, ret_refusal);
    return found == STATUS_OK ? STATUS_OK : topic_explain(name, found, ret_refusal);
}

enum status topic_explain(struct slice name, enum status status, struct refusal *ret_refusal) {
    switch (status) {
    case STATUS_UNKNOWN_TOPIC:
        return refusal_say(ret_refusal, status, "the group has no topic \"%.*s\"", (int)name.bytes,
                           (const char *)name.data);
    case STATUS_OLDER_RULES:
        return refusal_say(ret_refusal, status, "topics need rules %d, to which the members can vote to move",
                           RULES_TOPICS);
    case STATUS_BUSY:
        return refusal_say(ret_refusal, status,
                           "the topic's last change has not reached all its subjects yet; try again in a moment");
    case STATUS_TOO_MANY:
        return refusal_say(ret_refusal, status, "a group has at most %d topics: end one", TOPICS_MAX);
    case STATUS_WRONG_HYPOTHESES:
        return refusal_say(ret_refusal, status,
                           "a topic keeps its hypotheses, since its reports stay: propose a new topic");
    case STATUS_NOT_ALLOWED:
        return refusal_say(ret_refusal, status,
                           "a topic's marking can't be weakened, and \"" TOPIC_THREATS "\" can't be ended");
    default: return refusal_of(ret_refusal, status, NULL);
    }
}
