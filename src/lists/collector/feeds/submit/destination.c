/* Destinations (feeds/submit/destination.h). */
#include "feeds/submit/destination.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <time.h>

#include "base/check.h"
#include "base/rules.h"
#include "belief/question.h"
#include "subject/title.h"
#include "text/fields.h"

/* An ask with the default terms stands for a subject of TOPIC_THREATS. Another window, which pools ignore, makes it a
 * question of its own. */
enum { DESTINATION_APART_WINDOW_S = 3601 };

static int64_t destination_amount(const json_t *object, const char *name, int64_t unit) {
    return llround(json_number_value(json_object_get(object, name)) * (double)unit);
}

static int64_t destination_wished_lifetime_s(const struct import_wish *wish) {
    return (int64_t)(wish->lifetime_s > 0 ? wish->lifetime_s : QUESTION_DURATION_MAX_US / 1000000);
}

static int64_t destination_lifetime_s(const json_t *object) {
    if (!json_is_number(json_object_get(object, "lifetime"))) return (int64_t)(QUESTION_DURATION_MAX_US / 1000000);
    return destination_amount(object, "lifetime", 1);
}

static bool destination_is_default(const struct destination *destination) {
    const struct model *model = destination->model;
    return destination->wish->rho_thousandths == WISH_RHO_THOUSANDTHS &&
           destination->wish->lifetime_s == WISH_LIFETIME_S && model->hypotheses_count == 2 &&
           strcmp(model->hypotheses[0], "malicious") == 0 && strcmp(model->hypotheses[1], "benign") == 0;
}

enum model_fit destination_fit(const struct destination *destination, const json_t *belief) {
    const json_t *names = json_object_get(belief, "hypotheses");
    uint32_t count = destination->model->hypotheses_count;
    uint32_t same = 0;
    uint32_t reversed = 0;
    if (json_array_size(names) != count) return FIT_NONE;
    for (uint32_t i = 0; i < count; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (name == NULL) return FIT_NONE;
        same += strcmp(name, destination->model->hypotheses[i]) == 0;
        reversed += strcmp(name, destination->model->hypotheses[count - 1 - i]) == 0;
    }
    if (same == count) return FIT_SAME;
    return count == 2 && reversed == count ? FIT_REVERSED : FIT_NONE;
}

/* Topics. */

static const json_t *destination_topic_named(const struct destination *destination, const char *name) {
    for (size_t i = 0; i < json_array_size(destination->topics); i++)
        if (strcmp(reply_text(json_array_get(destination->topics, i), "topic", ""), name) == 0)
            return json_array_get(destination->topics, i);
    return NULL;
}

enum marking destination_marking_of(const struct destination *destination, const json_t *belief) {
    const char *topic = reply_text(belief, "topic", NULL);
    if (topic == NULL) return MARKING_RED;
    return marking_named(reply_text(destination_topic_named(destination, topic), "marking", ""), MARKING_GREEN);
}

/* What keeps the import out of the topic, or NULL. */
static const char *destination_conflict(const struct destination *destination, const json_t *topic) {
    const struct import_wish *wish = destination->wish;
    if (destination_fit(destination, topic) == FIT_NONE) return "other hypotheses than the model";
    if (wish->has_mode && strcmp("pool", reply_text(topic, "mode", "")) != 0) return "another --mode";
    if (wish->has_rho && wish->rho_thousandths != destination_amount(json_object_get(topic, "terms"), "rho", 1000))
        return "another --rho";
    if (wish->has_lifetime && destination_wished_lifetime_s(wish) != destination_lifetime_s(topic))
        return "another --lifetime";
    if (wish->topic != NULL && wish->widest > destination_marking_of(destination, topic))
        return "a weaker marking than --tlp, and its list would disclose those reports";
    return NULL;
}

static enum status destination_choose_topic(struct destination *destination) {
    const struct import_wish *wish = destination->wish;
    const char *name = wish->topic != NULL ? wish->topic : TOPIC_THREATS;
    const json_t *topic = destination_topic_named(destination, name);
    if (topic == NULL && (wish->topic != NULL || (wish->asks && destination_is_default(destination))))
        return importer_fail(destination->importer, STATUS_UNKNOWN_TOPIC,
                             "the group has no topic \"%s\" (see: credimus topic list); nothing was submitted", name);
    const char *conflict = destination_conflict(destination, topic);
    if (conflict != NULL && wish->topic != NULL)
        return importer_fail(destination->importer, STATUS_CONFLICT, "the topic \"%s\" has %s; nothing was submitted",
                             name, conflict);
    if (conflict != NULL) return STATUS_OK;
    destination->topic = name;
    destination->marking = destination_marking_of(destination, topic);
    destination->lifetime_s = destination_lifetime_s(topic);
    destination->height = reply_whole(topic, "height");
    destination->is_reversed = destination_fit(destination, topic) == FIT_REVERSED;
    destination->has_ends = destination->rules >= RULES_WITNESSES;
    destination->has_covers = destination->has_ends && json_is_true(json_object_get(topic, "covers")) && wish->asks &&
                              wish->widest <= destination->marking && destination->model->questions_count == 0;
    if (wish->for_s <= (uint64_t)destination->lifetime_s) return STATUS_OK;
    return importer_fail(destination->importer, STATUS_BAD_VALUE,
                         "--for is longer than the lifetime of \"%s\", which is %" PRId64
                         " seconds; nothing was submitted",
                         name, destination->lifetime_s);
}

struct destination_end destination_end_of(const struct destination *destination, uint64_t until_us, int64_t now_s) {
    uint64_t for_s = destination->wish->for_s;
    uint64_t latest_s = (uint64_t)now_s + (for_s > 0 ? for_s : (uint64_t)destination->lifetime_s);
    bool is_sooner = destination->has_ends && until_us > 0 && until_us / 1000000 <= latest_s;
    return is_sooner ? (struct destination_end){.until_us = until_us} : (struct destination_end){.for_s = for_s};
}

static void destination_take_clock(struct destination *destination, const json_t *status) {
    const json_t *causes = json_object_get(status, "causes");
    long long clock_us = reply_whole(status, "wall_us");
    destination->clock_s = (uint64_t)(clock_us > 0 ? clock_us / 1000000 : time(NULL));
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const char *cause = reply_text(json_array_get(causes, i), "cause", "");
        destination->is_clock_in_doubt |= strcmp(cause, "clock_in_doubt") == 0;
        destination->is_clock_behind |= strcmp(cause, "clock_behind") == 0;
    }
}

enum status destination_find(struct destination *destination) {
    struct reply reply;
    enum status code = importer_get(destination->importer, "/v1/status", &reply);
    if (code != STATUS_OK) return code;
    destination->rules = reply_whole(reply.json, "rules");
    destination->remembers_since_us = (uint64_t)reply_whole(reply.json, "remembers_since_us");
    (void)snprintf(destination->member, sizeof destination->member, "%s", reply_text(reply.json, "name", ""));
    destination_take_clock(destination, reply.json);
    reply_free(&reply);
    if (destination->rules < RULES_WITNESSES && destination->wish->for_s > 0)
        return importer_fail(
            destination->importer, STATUS_OLDER_RULES,
            "--for needs rules %d, and the group is on rules %lld (see: credimus member propose --help)",
            RULES_WITNESSES, destination->rules);
    if (destination->rules < RULES_TOPICS && destination->wish->topic == NULL) return STATUS_OK;
    if (destination->rules < RULES_TOPICS)
        return importer_fail(
            destination->importer, STATUS_OLDER_RULES,
            "topics and sources need rules %d, and the group is on rules %lld (see: credimus member propose --help)",
            RULES_TOPICS, destination->rules);
    code = importer_get_topics(destination->importer, destination->wish->topic, &reply);
    if (code != STATUS_OK) return code;
    destination->topics = json_incref(json_object_get(reply.json, "topics"));
    reply_free(&reply);
    return destination_choose_topic(destination);
}

/* Questions. */

/* Those that no option of an import sets. */
static bool destination_has_usual_terms(const json_t *belief, const json_t *terms, bool is_pool) {
    const json_t *prior = json_object_get(terms, "prior_quanta");
    const json_t *standing = json_object_get(belief, "standing");
    for (size_t i = 1; i < json_array_size(prior); i++)
        if (!json_equal(json_array_get(prior, i), json_array_get(prior, 0))) return false;
    int64_t cap = destination_amount(terms, "cap", QUANTA_PER_NAT);
    int64_t window_s = destination_amount(terms, "window", 1);
    int64_t usual_s = QUESTION_WINDOW_DEFAULT_US / 1000000;
    if (destination_lifetime_s(standing) < usual_s) usual_s = destination_lifetime_s(standing);
    /* Under rules 1, which had no standing questions, pools had the cap of panels. */
    bool has_cap = (is_pool && cap == question_pool_cap(QUESTION_DECIDE_AT_DEFAULT)) ||
                   (cap == QUESTION_CAP_DEFAULT && (!is_pool || !json_is_object(standing)));
    bool has_promise = json_object_get(belief, "promise") != NULL; /* and so neither cap nor window */
    return (has_promise || (has_cap && (is_pool || window_s == usual_s))) &&
           destination_amount(terms, "decide_at", QUANTA_PER_NAT) == QUESTION_DECIDE_AT_DEFAULT &&
           reply_whole(terms, "min_margin") == 0 && reply_whole(terms, "min_support") == 0 &&
           json_number_value(json_object_get(terms, "deadline")) <= 0;
}

bool destination_has_terms(const struct destination *destination, const json_t *belief) {
    const struct import_wish *wish = destination->wish;
    const json_t *terms = json_object_get(belief, "terms");
    const json_t *standing = json_object_get(belief, "standing");
    bool is_pool = strcmp(reply_text(belief, "mode", ""), "pool") == 0;
    /* Before rules 5, a question that has ended no longer shows its terms. It takes no reports either. */
    bool is_hidden = json_is_null(terms);
    if (!is_hidden && !destination_has_usual_terms(belief, terms, is_pool)) return false;
    if (!wish->asks) return true;
    if (!is_pool) return false;
    if (!is_hidden && destination_amount(terms, "rho", 1000) != wish->rho_thousandths) return false;
    return destination->rules < RULES_SUBJECTS ||
           (reply_text(belief, "subject", NULL) != NULL && json_is_object(standing) &&
            destination_lifetime_s(standing) == destination_wished_lifetime_s(wish));
}

json_t *destination_ask(const struct destination *destination, struct slice subject, enum marking marking) {
    const struct import_wish *wish = destination->wish;
    char rho[32];
    json_t *hypotheses = json_array();
    for (uint32_t i = 0; i < destination->model->hypotheses_count; i++)
        MUST(json_array_append_new(hypotheses, json_string(destination->model->hypotheses[i])));
    json_t *ask = json_pack("{s:s%+,s:o,s:s}", "title", subject.data, subject.bytes, marking_title_ending(marking),
                            "hypotheses", hypotheses, "mode", "pool");
    (void)snprintf(rho, sizeof rho, "%d.%03d", (int)wish->rho_thousandths / 1000, (int)wish->rho_thousandths % 1000);
    evidence_set_text(ask, "rho", rho);
    if (destination->rules < RULES_SUBJECTS) return ask;
    MUST(json_object_set_new(ask, "subject", json_stringn((const char *)subject.data, subject.bytes)));
    MUST(json_object_set_new(ask, "standing", json_true()));
    if (wish->lifetime_s > 0) MUST(json_object_set_new(ask, "lifetime", json_integer((json_int_t)wish->lifetime_s)));
    if (destination->rules >= RULES_TOPICS && destination_is_default(destination))
        MUST(json_object_set_new(ask, "window", json_integer(DESTINATION_APART_WINDOW_S)));
    return ask;
}
