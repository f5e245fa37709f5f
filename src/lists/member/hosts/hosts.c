/* Sightings come in, are written to the record, and are acknowledged once that is synced. The timer does it for all requests
 * of a turn together, and only then lets the group hear of them. */
#include "hosts/hosts.h"

#include <inttypes.h>

#include "base/num.h"
#include "hosts/allowed.h"
#include "hosts/applied.h"
#include "http/clock.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "machine/topic_reads.h"
#include "publish/sighting.h"

/* The timer. */

static void hosts_on_timer(uv_timer_t *timer);
static void hosts_resume(struct request *request);

void hosts_wake(struct http *http, uint64_t wait_ms) {
    if (!http->is_closing) (void)uv_timer_start(&hosts_of(http)->timer, hosts_on_timer, wait_ms, 0);
}

static void hosts_refuse_unusable(struct request *request) {
    answer_sentence(request, STATUS_UNAVAILABLE,
                    "this member can't use its record of sightings; its status says why");
}

/* True if any request was answered. */
static bool hosts_commit(struct http *http) {
    if (!sightings_is_dirty(hosts_of(http)->fleet.record)) return false;
    bool is_durable = sightings_commit(hosts_of(http)->fleet.record), is_any = false;
    for (struct request *request = http->writes.first; request != NULL; request = request->next) {
        if (request->resume != hosts_resume || request->is_answered) continue;
        if (is_durable)
            answer_json(request, MHD_HTTP_OK, &hosts_part(request)->hosts.answer);
        else
            hosts_refuse_unusable(request);
        is_any = http->has_news = true;
    }
    return is_any;
}

/* The timer answers a request that awaits the record, unless it is late. */
static void hosts_resume(struct request *request) {
    if (request->is_late) (void)hosts_commit(request->http);
}

static void hosts_on_timer(uv_timer_t *timer) {
    struct http *http = timer->data;
    struct fleet *fleet = &hosts_of(http)->fleet;
    bool has_answers = hosts_commit(http);
    hosts_wake(http, fleet_work(fleet));
    http->has_news_for_reads |= fleet->own.has_news;
    fleet->own.has_news = false;
    if (has_answers && waiting_settle(http)) http_pump(http);
}

void hosts_on_commit(struct http *http) {
    if (fleet_is_due(&hosts_of(http)->fleet)) hosts_wake(http, 0);
}

/* The fleet's ports. */

static struct replica *hosts_port_replica(void *context) { return http_replica(context); }

static struct replica_time hosts_port_now(void *context) { return http_now(context); }

/* A disk that is low takes no new sightings, so what is left to submit is bounded, and mostly lifts. */
static bool hosts_port_may_submit(void *context) {
    struct http *http = context;
    enum status why;
    uint64_t since_us;
    return writes_are_possible(http, HTTP_DISK_LOW, &why) && !http_is_stale(http, &since_us) &&
           !http_clock_is_in_doubt(http);
}

static enum status hosts_port_submit(void *context, struct replica_time now, const struct hashed_item *item,
                                     uint64_t *ret_seq) {
    struct dedup_place place;
    submitting_begin(context);
    TRY(submitting_add(context, now, item, slice_of(NULL, 0), &place));
    *ret_seq = place.seq;
    return STATUS_OK;
}

static void hosts_port_submitted(void *context, uint64_t count) { submitting_end(context, count); }

void hosts_open(struct http *http) {
    const struct fleet_ports ports = {.context = http,
                                      .self = http->self,
                                      .replica = hosts_port_replica,
                                      .now = hosts_port_now,
                                      .may_submit = hosts_port_may_submit,
                                      .submit = hosts_port_submit,
                                      .submitted = hosts_port_submitted};
    fleet_open(&hosts_of(http)->fleet, &ports, sightings_open(http->directory, NULL), http->directory);
    allowed_open(http);
    hosts_wake(http, 1);
}

/* Arguments. */

static enum status hosts_take_for(struct request *request, const char *value) {
    hosts_part(request)->hosts.is_auto = strcmp(value, "auto") == 0;
    hosts_part(request)->hosts.for_s = SIGHTING_FOR_DEFAULT_S;
    if (hosts_part(request)->hosts.is_auto) return STATUS_OK;
    TRY(form_read_number(slice_of_text(value), UINT32_MAX, &hosts_part(request)->hosts.for_s));
    return hosts_part(request)->hosts.for_s > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status hosts_take_ipv6(struct request *request, const char *value) {
    uint64_t bits;
    TRY(form_read_number(slice_of_text(value), 128, &bits));
    hosts_part(request)->hosts.ipv6_bits = (uint8_t)bits;
    return bits >= SIGHTING_IPV6_BITS_MIN ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status hosts_take_forget(struct request *request, const char *value) {
    return argument_take_bool(value, &hosts_part(request)->hosts.forgets);
}

static enum status hosts_take_jails(struct request *request, const char *value) {
    return argument_take_bool(value, &hosts_part(request)->hosts.has_jails);
}

const struct argument_kind hosts_jails = {hosts_take_jails, "true or false"};
const struct argument_kind hosts_forget = {hosts_take_forget, "true or false"};
const struct argument_kind hosts_for = {hosts_take_for, "a whole number of seconds above 0, or auto"};
const struct argument_kind hosts_ipv6 = {hosts_take_ipv6, "the length of a prefix, from 48 to 128"};

enum status hosts_key(struct request *request, struct slice key, struct refusal *ret_refusal) {
    if (key.bytes > TOKEN_NAME_BYTES_MAX)
        return refusal_say(ret_refusal, STATUS_BAD_FORMAT, "this is no token's name");
    memcpy(hosts_part(request)->hosts.name, key.data, key.bytes);
    return STATUS_OK;
}

/* Requests. */

bool hosts_have_record(struct request *request) {
    if (fleet_load(&hosts_of(request->http)->fleet)) return true;
    hosts_refuse_unusable(request);
    return false;
}

static void hosts_answer_when_durable(struct request *request) {
    struct http *http = request->http;
    hosts_wake(http, 0);
    request->resume = hosts_resume;
    if (!sightings_is_dirty(hosts_of(http)->fleet.record))
        answer_json(request, MHD_HTTP_OK, &hosts_part(request)->hosts.answer);
    else if (!waiting_add(request, HTTP_WRITE_WAIT_MS))
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this has not reached the disk yet; it is safe to send it again");
}

/* The fields that both answers have. */
static void hosts_put_receipt(struct text *text, const struct fleet_receipt *receipt) {
    text_put_text(text, "\"refusals\": [");
    for (uint64_t i = 0; i < num_min_u64(receipt->refused, HOSTS_REFUSALS_NAMED); i++) {
        const struct fleet_refusal *refusal = &receipt->refusals[i];
        text_format(text, "%s{\"line\": %" PRIu64 ", \"reason\": \"%s\", \"detail\": \"%s\"}", i > 0 ? ", " : "",
                    refusal->line, sighting_fate_name(refusal->fate), sighting_fate_words(refusal->fate));
    }
    text_format(text, "], \"accepted\": %" PRIu64 ", \"refused\": %" PRIu64 ", \"reasons\": {",
                receipt->fates[SIGHTING_TAKEN], receipt->refused);
    const char *separator = "";
    for (enum sighting_fate fate = SIGHTING_TAKEN + 1; fate < SIGHTING_FATES; fate++) {
        if (receipt->fates[fate] == 0) continue;
        text_format(text, "%s\"%s\": %" PRIu64, separator, sighting_fate_name(fate), receipt->fates[fate]);
        separator = ", ";
    }
    text_put_text(text, "}");
}

static void hosts_refuse_lines(struct request *request, enum status status, const struct refusal *refusal) {
    if (status == STATUS_TOO_OFTEN) caller_note_refusal(request, "rate", refusal);
    if (status == STATUS_UNAVAILABLE)
        hosts_refuse_unusable(request);
    else
        answer_refusal(request, refusal);
}

/* NULL if it has been revoked since the head of the request came, which is then answered. */
static const struct api_token *hosts_find_token(struct request *request) {
    const struct api_token *token = caller_identify(request);
    if (token == NULL) answer_status(request, STATUS_UNAUTHORIZED, NULL);
    return token;
}

/* A token that may write can report anything by the other routes, so bounds would protect nothing. */
void hosts_handle_sightings(struct request *request) {
    struct machine_topic topic;
    struct fleet_receipt receipt;
    struct refusal refusal;
    const struct api_token *token = hosts_find_token(request);
    if (token == NULL || !topics_find_kind(request, MODE_POOL, &topic)) return;
    const struct fleet_report report = {
        .host = request->caller.name,
        .topic = &topic.record,
        .for_s = hosts_part(request)->hosts.for_s,
        .ipv6_bits = hosts_part(request)->hosts.ipv6_bits,
        .lines = slice_of(request->body, request->body_bytes),
        .is_auto = hosts_part(request)->hosts.is_auto,
        .has_jails = hosts_part(request)->hosts.has_jails,
        .ahead_us = http_clock_hear(request),
        .bounds = token->role == ROLE_REPORT ? token->bounds : (struct token_bounds){.area = UINT64_MAX}};
    enum status status = fleet_take(&hosts_of(request->http)->fleet, &report, &receipt, &refusal);
    if (status != STATUS_OK) {
        hosts_refuse_lines(request, status, &refusal);
        return;
    }
    text_put_text(&hosts_part(request)->hosts.answer, "{");
    hosts_put_receipt(&hosts_part(request)->hosts.answer, &receipt);
    text_format(&hosts_part(request)->hosts.answer, ", \"for\": %" PRIu64 "}\n", receipt.for_s);
    request->submission.accepted = receipt.fates[SIGHTING_TAKEN];
    hosts_answer_when_durable(request);
}

static void hosts_put_unbanned(void *context, const struct fleet_unbanned *unbanned) {
    static const char *const reasons[] = {
        [UNBAN_BAN] = "ban", [UNBAN_SOURCE] = "source", [UNBAN_GROUP] = "group", [UNBAN_OWN] = "halted"};
    struct request *request = context;
    struct text *text = &hosts_part(request)->hosts.answer;
    text_format(text, "%s{\"line\": %" PRIu64 ", \"subject\": ", request->submission.accepted++ > 0 ? ",\n" : "",
                unbanned->line);
    text_put_string(text, subject_text(unbanned->subject));
    text_put_text(text, ", \"lifted\": [");
    if (unbanned->lifted != NULL) text_put_string(text, subject_text(unbanned->lifted));
    bool is_outranked = unbanned->rest >= UNBAN_GROUP && unbanned->stands_still && applied_has_host(request);
    if (unbanned->rest == UNBAN_FREE || is_outranked || (unbanned->rest == UNBAN_OWN && !unbanned->stands_still)) {
        text_format(text, "], \"still\": null%s}", unbanned->rest == UNBAN_GROUP ? ", \"returns\": true" : "");
        return;
    }
    text_format(text, "], \"still\": {\"reason\": \"%s\", \"subject\": ", reasons[unbanned->rest]);
    text_put_string(text, unbanned->rest_subject);
    text_put_text(text, "}}");
}

/* Only a token that may read the own list lifts others' bans, since the answer shows that there were some. */
void hosts_handle_unbans(struct request *request) {
    struct machine_topic topic;
    struct fleet_receipt receipt;
    struct refusal refusal;
    struct text *text = &hosts_part(request)->hosts.answer;
    const struct api_token *token = hosts_find_token(request);
    if (token == NULL || !topics_find_kind(request, MODE_POOL, &topic)) return;
    const struct fleet_unbans unbans = {.host = request->caller.name,
                                        .topic = &topic.record,
                                        .lines = slice_of(request->body, request->body_bytes),
                                        .is_total =
                                            token->role != ROLE_REPORT ||
                                            (token->has_own_too && topic.record.terms.marking <= token->marking),
                                        .is_limited = token->role == ROLE_REPORT,
                                        .ahead_us = http_clock_hear(request)};
    text_put_text(text, "{\"unbans\": [");
    enum status status =
        fleet_unban(&hosts_of(request->http)->fleet, &unbans, hosts_put_unbanned, request, &receipt, &refusal);
    if (status != STATUS_OK) {
        hosts_refuse_lines(request, status, &refusal);
        return;
    }
    text_format(text, "], \"all_hosts\": %s, ", unbans.is_total ? "true" : "false");
    hosts_put_receipt(text, &receipt);
    text_put_text(text, "}\n");
    hosts_answer_when_durable(request);
}

enum { HOSTS_UNKNOWN_NAMED = 1000 };

struct hosts_unknown {
    struct text *answer;
    uint64_t count;
};

static void hosts_put_unknown(void *context, const struct item_subject *name) {
    struct hosts_unknown *unknown = context;
    if (++unknown->count > HOSTS_UNKNOWN_NAMED) return;
    text_put_text(unknown->answer,
                  unknown->count > 1 ? ", {\"topic\": " : ", \"host_unknown\": {\"bans\": [{\"topic\": ");
    text_put_string(unknown->answer, name->topic);
    text_put_text(unknown->answer, ", \"subject\": ");
    text_put_string(unknown->answer, name->text);
    text_put_text(unknown->answer, "}");
}

void hosts_handle_take_back(struct request *request) {
    struct sightings *record = hosts_of(request->http)->fleet.record;
    if (!hosts_have_record(request)) return;
    struct sighting_host *host = sightings_find_host(record, hosts_part(request)->hosts.name);
    if (host == NULL && !hosts_part(request)->hosts.forgets) {
        answer_sentence(request, STATUS_NOT_FOUND, "this member has no record of sightings by a token of that name");
        return;
    }
    request->submission.accepted = fleet_take_back(&hosts_of(request->http)->fleet, hosts_part(request)->hosts.name);
    if (host != NULL && hosts_part(request)->hosts.forgets) sightings_forget(record, host);
    if (hosts_part(request)->hosts.forgets && hosts_part(request)->hosts.name[0] != '\0')
        followers_forget(&hosts_of(request->http)->followers, hosts_part(request)->hosts.name);
    text_format(&hosts_part(request)->hosts.answer, "{\"taken_back\": %" PRIu64, request->submission.accepted);
    struct hosts_unknown unknown = {.answer = &hosts_part(request)->hosts.answer};
    hosts_each_unknown(&hosts_of(request->http)->fleet, hosts_put_unknown, &unknown);
    if (unknown.count > 0) text_format(unknown.answer, "], \"count\": %" PRIu64 "}", unknown.count);
    text_put_text(unknown.answer, "}\n");
    hosts_answer_when_durable(request);
}

/* Metrics. */

/* Token names need no escaping, and there are no more hosts with refusals than tokens. */
void hosts_put_metrics(struct text *text, const struct http *http) {
    const struct fleet *fleet = &hosts_of(http)->fleet;
    metrics_put_head(text, "host_over_bounds", "gauge",
                     "1 for each host that was refused for its bounds within an hour.");
    for (const struct sighting_host *host = sightings_hosts(fleet->record); host != NULL; host = host->next)
        if (fleet_has_overstepped(fleet, host))
            text_format(text, "credimus_host_over_bounds{host=\"%s\",reason=\"%s\"} 1\n", host->name,
                        sighting_fate_name(host->overstep));
    metrics_put_head(text, "host_refused_total", "counter",
                     "Bans and unbans of a host that were refused, by reason.");
    for (const struct sighting_host *host = sightings_hosts(fleet->record); host != NULL; host = host->next)
        for (enum sighting_fate fate = SIGHTING_TAKEN + 1; fate < SIGHTING_FATES; fate++)
            if (host->refused[fate] > 0)
                text_format(text, "credimus_host_refused_total{host=\"%s\",reason=\"%s\"} %" PRIu64 "\n", host->name,
                            sighting_fate_name(fate), host->refused[fate]);
}
