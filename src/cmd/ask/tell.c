/* credimus tell: one piece of evidence, as a log-likelihood ratio, log-likelihoods, or a probability. */
#include <stdio.h>
#include <time.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "cli/client/find_question.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "subject/subject.h"
#include "text/fields.h"
#include "wire/lists/cover.h"

enum {
    OPTION_OBSERVATION,
    OPTION_LLR,
    OPTION_LOGLIK,
    OPTION_PROBABILITY,
    OPTION_VALUE,
    OPTION_UNIT,
    OPTION_ROUND,
    OPTION_CONTENT,
    OPTION_OBSERVED_AT,
    OPTION_ACK,
    OPTION_TOPIC,
    OPTION_BELOW,
    OPTION_FOR,
    OPTION_BY_HAND,
};

static const struct option_spec options[] = {
    {"observation", "ID",
     "a name for what you observed; each counts once (default with --value: \"answer\", or the current minute)", 0},
    {"llr", "NATS", "for two hypotheses: the log-likelihood ratio; positive favours the first", 0},
    {"loglik", "X,Y,...",
     "log-likelihoods in nats, one per hypothesis; only differences count. By name: NAME=X,NAME=Y,...", 0},
    {"probability", "P", "for two hypotheses: the probability of the first, starting from even odds; not 0 or 1", 0},
    {"value", "NUMBER", "your answer to a question that asks for a number", 0},
    {"unit", "UNIT", "the value's unit; refused if the question uses another", 0},
    {"round", NULL, "round to 9 decimal places, or a value to the question's, instead of refusing more", 0},
    {"content", "FILE", "a supporting file, at most 64 KiB; its hash is kept forever", 0},
    {"observed-at", "TIME", "like 2026-01-02T03:04:05Z", 0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default local)", 0},
    {"topic", "NAME",
     "QUESTION is a subject of this topic, such as an address in threats, the name of a series or monday-0900", 0},
    {"below", NULL, "in a list: the report is about the domain and all names below it", 0},
    {"for", "TIME", "in a list: it ends so long after it was observed, like 14d (default: the topic's lifetime)", 0},
    {"by-hand", NULL, "in a list: insist on it; as many members as an entry takes so overrule an `unblock`", 0},
    {0},
};

static bool tell_is_by_name(const struct invocation *invocation) {
    return strchr(option_text(invocation, OPTION_LOGLIK, ""), '=') != NULL;
}

/* A name may have commas and equals signs, but a number has neither. So a comma ends a pair only after an equals sign. */
static int tell_set_named(const struct invocation *invocation, json_t *tell) {
    json_t *named = json_object();
    MUST(json_object_set_new(tell, "loglik", named));
    for (const char *name = option_text(invocation, OPTION_LOGLIK, ""), *end; name != NULL;
         name = *end == ',' ? end + 1 : NULL) {
        end = strchrnul(strchrnul(name, '='), ',');
        const char *equals = memrchr(name, '=', (size_t)(end - name));
        char key[HYPOTHESIS_BYTES_MAX + 2];
        (void)snprintf(key, sizeof key, "%.*s", equals != NULL ? (int)(equals - name) : 0, name);
        if (json_object_get(named, key) != NULL)
            return command_misuse(invocation, "--loglik names \"%s\" twice", key);
        if (equals == NULL || key[0] == '\0' ||
            json_object_set_new(named, key, json_stringn(equals + 1, (size_t)(end - equals - 1))) != 0)
            return command_misuse(invocation, "--loglik takes a name with each number, like empty=-3.2,occupied=0");
    }
    return COMMAND_DONE;
}

static json_t *tell_request_body(const struct invocation *invocation, uint64_t for_us) {
    json_t *tell = json_object();
    evidence_set_text(tell, "topic", option_text(invocation, OPTION_TOPIC, NULL));
    evidence_set_text(tell, "observation", option_text(invocation, OPTION_OBSERVATION, NULL));
    evidence_set_text(tell, "value", option_text(invocation, OPTION_VALUE, NULL));
    evidence_set_text(tell, "unit", option_text(invocation, OPTION_UNIT, NULL));
    evidence_set_text(tell, "llr", option_text(invocation, OPTION_LLR, NULL));
    evidence_set_text(tell, "probability", option_text(invocation, OPTION_PROBABILITY, NULL));
    evidence_set_text(tell, "observed_at", option_text(invocation, OPTION_OBSERVED_AT, NULL));
    if (option_given(invocation, OPTION_BELOW)) evidence_set_text(tell, "reach", reach_names[REACH_AND_BELOW]);
    if (option_given(invocation, OPTION_BY_HAND)) (void)json_object_set_new(tell, "by_hand", json_true());
    if (option_given(invocation, OPTION_ROUND)) (void)json_object_set_new(tell, "round", json_true());
    if (for_us > 0) (void)json_object_set_new(tell, "for", evidence_decimal((int64_t)for_us, 6));
    json_t *loglik = evidence_list(option_text(invocation, OPTION_LOGLIK, NULL), ',');
    if (loglik != NULL) (void)json_object_set_new(tell, "loglik", loglik);
    return tell;
}

/* A one-off question takes one reading; a standing question takes one per minute. */
static int name_reading(struct client *client, json_t *tell) {
    char path[64], minute[32] = "answer";
    struct reply reply;
    time_t now = time(NULL);
    struct tm parts;
    if (json_object_get(tell, "observation") != NULL || json_object_get(tell, "topic") != NULL) return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "/v1/questions/%s?read=local", reply_text(tell, "question", ""));
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    if (json_is_object(json_object_get(reply.json, "standing")) && gmtime_r(&now, &parts) != NULL)
        (void)strftime(minute, sizeof minute, "%Y-%m-%dT%H:%MZ", &parts);
    reply_free(&reply);
    evidence_set_text(tell, "observation", minute);
    return COMMAND_DONE;
}

static int tell_order_named(const struct invocation *invocation, const json_t *hypotheses, json_t *tell) {
    const json_t *named = json_object_get(tell, "loglik");
    json_t *ordered = json_array();
    for (size_t i = 0; i < json_array_size(hypotheses); i++)
        (void)json_array_append(ordered, json_object_get(named, json_string_value(json_array_get(hypotheses, i))));
    const bool fits = json_array_size(ordered) == json_array_size(hypotheses) &&
                      json_array_size(ordered) == json_object_size(named);
    MUST(json_object_set_new(tell, "loglik", ordered));
    return fits
               ? COMMAND_DONE
               : command_refuse(
                     invocation, status_name(STATUS_WRONG_HYPOTHESES),
                     "--loglik must name each of the question's hypotheses and no other; `credimus show` lists them");
}

static int tell_settle_order(const struct invocation *invocation, struct client *client, json_t *tell) {
    char path[64];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/questions/%s?read=local", reply_text(tell, "question", ""));
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    code = tell_order_named(invocation, json_object_get(reply.json, "hypotheses"), tell);
    reply_free(&reply);
    return code;
}

/* The member itself refuses a value where it wants hypotheses, and the other way round. */
static int tell_check_nameless(const struct invocation *invocation, struct client *client, const char *id) {
    json_t *belief;
    if (option_given(invocation, OPTION_UNIT)) return COMMAND_DONE;
    int code = find_question_of_another(client, invocation->arguments[1], id, &belief);
    const bool is_value = option_given(invocation, OPTION_VALUE);
    const json_t *number = json_object_get(belief, "number");
    if (belief != NULL && (is_value ? reply_text(number, "unit", "")[0] != '\0' : !json_is_object(number)))
        code = find_question_refuse_nameless(invocation, belief, "",
                                             is_value ? "with --unit" : "as in --loglik NAME=X,NAME=Y");
    json_decref(belief);
    return code;
}

/* Any text can be a subject, but in the list of threats it is most likely a slip. */
static void tell_warn_of_text(const struct invocation *invocation) {
    struct subject subject;
    if (strcmp(option_text(invocation, OPTION_TOPIC, ""), TOPIC_THREATS) != 0) return;
    if (!subject_of_indicator(slice_of_text(invocation->arguments[1]), &subject))
        (void)fprintf(
            stderr,
            "credimus tell: warning: \"%s\" is no address, network, domain, URL, email address or hash, so nothing will block it\n",
            screen_name(invocation->arguments[1]));
}

static int tell_post(const struct invocation *invocation, json_t *tell, const char *ack) {
    char path[64];
    struct client *client;
    struct reply reply;
    int code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/evidence?ack=%s", ack);
    code = name_reading(client, tell);
    const char *id = reply_text(tell, "question", NULL);
    if (code == COMMAND_DONE && id != NULL)
        code = tell_is_by_name(invocation) ? tell_settle_order(invocation, client, tell)
                                           : tell_check_nameless(invocation, client, id);
    if (code == COMMAND_DONE) code = evidence_post(client, path, tell, &reply);
    if (code == COMMAND_DONE) {
        code = evidence_print_accepted(invocation, &reply, ack);
        reply_free(&reply);
        if (!invocation->json) tell_warn_of_text(invocation);
    }
    client_close(client);
    return code;
}

/* Requires exactly one measure of strength, or a value. */
static int tell_check_options(const struct invocation *invocation, uint64_t *ret_for_us) {
    const char *span = option_text(invocation, OPTION_FOR, NULL);
    int ways = option_given(invocation, OPTION_LLR) + option_given(invocation, OPTION_LOGLIK) +
               option_given(invocation, OPTION_PROBABILITY) + option_given(invocation, OPTION_VALUE);
    if (ways != 1)
        return command_misuse(invocation, "give exactly one of --llr, --loglik, --probability and --value");
    if (strchr(option_text(invocation, OPTION_PROBABILITY, ""), ',') != NULL)
        return command_refuse(
            invocation, status_name(STATUS_NOT_A_NUMBER),
            "--probability takes one number, like 0.9; with more hypotheses, give the logarithm of each likelihood to --loglik. "
            "A model's scores are no likelihoods: for those, see --one-in in `man credimus-topic`");
    if (!option_given(invocation, OPTION_OBSERVATION) && !option_given(invocation, OPTION_VALUE) &&
        strcmp(option_text(invocation, OPTION_TOPIC, TOPIC_THREATS), TOPIC_THREATS) == 0)
        return command_misuse(invocation, "missing option: --observation, a name for what you observed");
    if (option_given(invocation, OPTION_UNIT) && !option_given(invocation, OPTION_VALUE))
        return command_misuse(invocation, "--unit can only be used with --value");
    for (unsigned option = OPTION_BY_HAND; option > OPTION_TOPIC; option--)
        if (option_given(invocation, option) && !option_given(invocation, OPTION_TOPIC))
            return command_misuse(invocation, "--%s needs a list as --topic", options[option].name);
    if (span != NULL && options_duration(span, ret_for_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "for", span);
    return span != NULL && *ret_for_us == 0 ? command_misuse(invocation, "--for takes a time above 0") : COMMAND_DONE;
}

static int tell_run(const struct invocation *invocation) {
    const char *ack;
    struct config_detail detail;
    uint64_t for_us = 0;
    int code = tell_check_options(invocation, &for_us);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "local", &ack);
    if (code != COMMAND_DONE) return code;
    json_t *tell = tell_request_body(invocation, for_us);
    const char *content = option_text(invocation, OPTION_CONTENT, NULL);
    enum status status = content != NULL ? evidence_set_content(tell, content, &detail) : STATUS_OK;
    if (status == STATUS_OK) {
        if (tell_is_by_name(invocation)) code = tell_set_named(invocation, tell);
        if (code == COMMAND_DONE) code = evidence_set_target(invocation, tell);
        if (code == COMMAND_DONE) code = tell_post(invocation, tell, ack);
    } else {
        code = command_refuse(invocation, status_name(status), "%s", detail.text);
    }
    json_decref(tell);
    return code;
}

const struct command command_tell = {
    .name = "tell",
    .arguments = "MEMBER_DIR QUESTION",
    .help = "Report one piece of evidence on a question",
    .more = "Numbers are read exactly, with up to 9 decimal places. One report can carry at most 50 nats.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = tell_run,
};
