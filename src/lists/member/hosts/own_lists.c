#include "hosts/own_lists.h"

#include <sodium.h>

#include "hosts/followers.h"
#include "hosts/hosts.h"
#include "http/clock.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "wire/line.h"

/* Less than the 30 s after which many clients give up. */
enum { OWN_LISTS_WAIT_MS = 20000 };
/* A host whose outlets were still busy comes back soon, to say that they are done. */
enum { OWN_LISTS_UNAPPLIED_WAIT_MS = 500 };

static enum status own_lists_take_since(struct request *request, const char *value) {
    return line_decimal(slice_of_text(value), &request->delta.since);
}

static enum status own_lists_take_version(struct request *request, const char *value) {
    hosts_part(request)->own.is_second = strcmp(value, "2") == 0;
    return hosts_part(request)->own.is_second || strcmp(value, "1") == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status own_lists_take_overrides(struct request *request, const char *value) {
    return line_decimal(slice_of_text(value), &hosts_part(request)->own.overrides_since);
}

static enum status own_lists_take_height(struct request *request, const char *value) {
    return line_decimal(slice_of_text(value), &hosts_part(request)->own_wanted.progress.height);
}

static enum status own_lists_take_dropped(struct request *request, const char *value) {
    return line_decimal(slice_of_text(value), &hosts_part(request)->own_wanted.progress.dropped_packets);
}

static enum status own_lists_take_applied(struct request *request, const char *value) {
    return argument_take_bool(value, &hosts_part(request)->own_wanted.progress.is_applied);
}

/* A host's complaint is no reason to refuse it its list, whatever the bytes. */
static enum status own_lists_take_trouble(struct request *request, const char *value) {
    followers_keep_trouble(hosts_part(request)->own_wanted.progress.trouble, value);
    return STATUS_OK;
}

const struct argument_kind own_lists_version = {own_lists_take_version, "1 or 2"};
const struct argument_kind own_lists_overrides = {own_lists_take_overrides,
                                                  "the position of the last overrides, or 0"};
const struct argument_kind own_lists_height = {own_lists_take_height,
                                               "the height of the host's copy of the group's list"};
const struct argument_kind own_lists_dropped = {own_lists_take_dropped, "a number of packets"};
const struct argument_kind own_lists_applied = {own_lists_take_applied, "true or false"};
const struct argument_kind own_lists_trouble = {own_lists_take_trouble, "a text"};
const struct argument_kind own_lists_since = {own_lists_take_since, "the position of the last answer, or 0"};

struct own_topic *own_lists_open(struct request *request) {
    struct http *http = request->http;
    uint64_t random;
    randombytes_buf(&random, sizeof random);
    struct own_topic *topic = own_lists_ask(&hosts_of(http)->fleet.own, slice_of_text(request->topic),
                                            http_now(http).mono_us / 1000, random);
    if (topic->stage == OWN_UNFILLED) hosts_wake(http, 0);
    return topic;
}

static void own_lists_send(struct request *request) {
    answer_text(request, MHD_HTTP_OK, "text/plain; charset=utf-8", &hosts_part(request)->own.text);
}

static bool own_lists_put_portion(struct request *request) {
    return own_answer_put_portion(&hosts_part(request)->own, own_lists_open(request));
}

static void own_lists_answer_whole(struct request *request, const struct own_topic *topic,
                                   struct own_update *update) {
    if (!request->has_begun) own_answer_begin_whole(&hosts_part(request)->own, topic, update);
    if (!portions_run(request, own_lists_put_portion)) return;
    if (own_answer_end_whole(&hosts_part(request)->own, topic, update))
        own_lists_send(request);
    else
        answer_sentence(request, STATUS_BUSY,
                        "this member's own list changes too fast to be read; try again in a moment");
}

/* False once it has waited long enough. */
static bool own_lists_await_news(struct request *request) {
    if (!request->delta.may_wait) return false;
    uint64_t wait_ms =
        hosts_part(request)->own_wanted.progress.is_applied ? OWN_LISTS_WAIT_MS : OWN_LISTS_UNAPPLIED_WAIT_MS;
    if (!waiting_add(request, wait_ms) && !request->is_late) answer_over_share(request, "waiting places");
    return request->is_answered || !request->is_late;
}

void own_lists_handle(struct request *request) {
    struct machine_topic found;
    if (!topics_find_kind(request, MODE_POOL, &found)) return;
    const char *held = head_value(request, OVERRIDES_HELD_HEADER);
    const bool has_held =
        held != NULL &&
        overrides_held_read(slice_of_text(held), &hosts_part(request)->own_wanted.progress.held) == STATUS_OK;
    /* Only a reader that takes the overrides, and says what it holds, counts as a host. */
    if (!request->is_waiting && hosts_part(request)->own.is_second && has_held) followers_note_own(request);
    if (!request->is_waiting) (void)http_clock_hear(request);
    struct own_topic *topic = own_lists_open(request);
    struct own_update update = own_answer_update(&hosts_part(request)->own, topic,
                                                 machine_chain(http_machine(request->http)), &found.record);
    enum own_answer_kind kind = own_answer_choose(&hosts_part(request)->own, topic, request->delta.since, &update);
    if (kind == OWN_ANSWER_NOT_YET) {
        if (request->is_long_read || !waiting_add(request, OWN_LISTS_WAIT_MS))
            answer_sentence(request, STATUS_BUSY,
                            "this member is still gathering its own list; try again in a moment");
    } else if (kind == OWN_ANSWER_WHOLE) {
        own_lists_answer_whole(request, topic, &update);
    } else if (own_answer_has_news(&hosts_part(request)->own, topic, &update) || !own_lists_await_news(request)) {
        own_answer_put_changes(&hosts_part(request)->own, topic, &update);
        own_lists_send(request);
    }
}
