#include "lists_cli/lookup/inquiry.h"

#include "base/check.h"
#include "text/scan.h"

/* Whoever has another answer at hand does not wait long for the member's. */
enum { INQUIRY_TIMEOUT_S = 3, INQUIRY_USUAL_TIMEOUT_S = 60, INQUIRY_NEWEST = 5, INQUIRY_PATH_BYTES = 128 };

bool inquiry_is_of_this_host(const struct invocation *invocation) {
    if (!invocation->is_local && invocation->token == NULL) return false;
    const struct local_machine *machine = local_machine();
    return machine->is_host && (invocation->is_local ||
                                (strcmp(invocation->arguments[0], machine->host.url) == 0 &&
                                 machine->host.token != NULL && strcmp(invocation->token, machine->host.token) == 0));
}

/* Notes how the member has taken it. The reply is empty unless it answers. */
static struct reply inquiry_post(struct ban_inquiry *inquiry, struct slice lines) {
    char path[INQUIRY_PATH_BYTES];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/bans/lookup", inquiry->topic);
    inquiry->member = INQUIRY_AWAY;
    inquiry->failure = client_call(inquiry->client, path, lines, "text/plain", &reply, &inquiry->trouble);
    if (inquiry->failure != STATUS_OK) return (struct reply){0};
    inquiry->member = INQUIRY_ANSWERS;
    if (reply.status == 200) return reply;
    inquiry->member = INQUIRY_REFUSES;
    config_detail_set(&inquiry->trouble, "%s", reply_detail(&reply));
    reply_free(&reply);
    return (struct reply){0};
}

/* A look-up of nothing costs the member nothing. Returns whether the group's reports can be read, as far as that tells. */
static bool inquiry_probe(struct ban_inquiry *inquiry) {
    struct reply reply = inquiry_post(inquiry, slice_of_text("\n"));
    bool may_read = json_is_true(json_object_get(reply.json, "may_read"));
    inquiry->has_hosts = json_is_true(json_object_get(reply.json, "has_hosts"));
    reply_free(&reply);
    if (inquiry->member == INQUIRY_ANSWERS || inquiry->member == INQUIRY_AWAY) return may_read;
    return !options_is_url(inquiry->invocation->arguments[0]);
}

/* A proxy may hang up on the probe, which is a POST, and pass all that the group's status takes. */
static bool inquiry_takes_get(const struct ban_inquiry *inquiry) {
    struct config_detail detail;
    struct reply reply;
    if (client_call(inquiry->client, "/v1/status", slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK)
        return false;
    bool is_answered = reply.status == 200;
    reply_free(&reply);
    return is_answered;
}

int inquiry_open(const struct invocation *invocation, const char *topic, struct ban_inquiry *ret_inquiry) {
    struct ban_inquiry *inquiry = ret_inquiry;
    *inquiry = (struct ban_inquiry){.invocation = invocation, .topic = topic};
    int code = client_open(invocation, invocation->arguments[0], false, &inquiry->client);
    if (code != COMMAND_DONE) return code;
    if (inquiry_is_of_this_host(invocation))
        inquiry->host =
            this_host_open(&local_machine()->host, topic,
                           client_has_met(inquiry->client) ? &client_config(inquiry->client)->chain : NULL);
    if (inquiry->host != NULL) client_set_timeout(inquiry->client, INQUIRY_TIMEOUT_S);
    uint64_t asked_ms = client_now_ms();
    bool may_read = inquiry_probe(inquiry);
    client_set_timeout(inquiry->client, INQUIRY_USUAL_TIMEOUT_S);
    inquiry->is_limited = !may_read && (inquiry->member == INQUIRY_ANSWERS || inquiry->host != NULL);
    if (inquiry->member != INQUIRY_AWAY || inquiry->host != NULL) return COMMAND_DONE;
    if (client_now_ms() - asked_ms < INQUIRY_TIMEOUT_S * UINT64_C(1000) && inquiry_takes_get(inquiry)) {
        inquiry->member = INQUIRY_REFUSES;
        return COMMAND_DONE;
    }
    return command_refuse(invocation, status_name(inquiry->failure), "%s", inquiry->trouble.text);
}

void inquiry_close(struct ban_inquiry *inquiry) {
    this_host_close(inquiry->host);
    client_close(inquiry->client);
}

static json_t *inquiry_answer(const struct ban_inquiry *inquiry, const struct subject *subject, json_t *of_member) {
    json_t *answer = json_pack("{s:o}", "subject", command_json_text(subject->text));
    CHECK(answer != NULL);
    if (json_is_object(of_member)) MUST(json_object_set(answer, "hosts", of_member));
    json_t *here = inquiry->host != NULL ? this_host_explain(inquiry->host, subject) : NULL;
    if (here != NULL) MUST(json_object_set_new(answer, "this_host", here));
    return answer;
}

int inquiry_ask(struct ban_inquiry *inquiry, struct slice lines, json_t **ret_answers) {
    struct reply reply = inquiry->member == INQUIRY_ANSWERS ? inquiry_post(inquiry, lines) : (struct reply){0};
    const char *failure = inquiry->host != NULL ? this_host_failure(inquiry->host) : "";
    if (inquiry->is_limited && inquiry->member != INQUIRY_ANSWERS && failure != NULL)
        return command_refuse(inquiry->invocation, status_name(STATUS_UNAVAILABLE), "%s%s%s", inquiry->trouble.text,
                              *failure != '\0' ? "; and on this host, " : "", failure);
    json_t *answers = json_array();
    while (lines.bytes > 0) {
        struct subject subject;
        subject_of(scan_trim(scan_until(&lines, "\n")), &subject);
        if (subject.bytes == 0) continue;
        json_t *of_member = json_array_get(json_object_get(reply.json, "subjects"), json_array_size(answers));
        json_t *answer = inquiry_answer(inquiry, &subject, of_member),
               *unapplied = json_object_get(reply.json, "unapplied");
        if (json_array_size(unapplied) > 0) MUST(json_object_set(answer, "unapplied", unapplied));
        MUST(json_array_append_new(answers, answer));
    }
    reply_free(&reply);
    *ret_answers = answers;
    return COMMAND_DONE;
}

json_t *inquiry_survey(struct ban_inquiry *inquiry, const char *topic) {
    char path[INQUIRY_PATH_BYTES];
    struct reply reply;
    if (inquiry->member == INQUIRY_AWAY || !topic_name_valid(slice_of_text(topic))) return NULL;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/bans?limit=%d", topic, INQUIRY_NEWEST);
    if (client_call(inquiry->client, path, slice_of(NULL, 0), NULL, &reply, &inquiry->trouble) != STATUS_OK) {
        inquiry->member = INQUIRY_AWAY;
        return NULL;
    }
    if (reply.status != 200) {
        inquiry->member = INQUIRY_REFUSES;
        config_detail_set(&inquiry->trouble, "%s", reply_detail(&reply));
    }
    json_t *survey = reply.status == 200 && json_is_object(reply.json) ? json_incref(reply.json) : NULL;
    reply_free(&reply);
    return survey;
}
