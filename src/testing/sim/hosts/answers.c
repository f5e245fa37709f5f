/* The lists that a member serves: its own list, and the group's as a delta or whole. The daemon's code makes the bytes. This
 * file stands in for the routes. */
#include <stdlib.h>

#include "base/check.h"
#include "machine/topic_reads.h"
#include "sightings/own_answer.h"
#include "sim/hosts/state.h"

/* The own list. */

void sim_answer_own(struct sim_member *body, struct sim_call *call) {
    struct sim_fleet *place = sim_fleet_of(body);
    struct machine_topic found;
    struct own_answer answer = {.is_second = true, .overrides_since = call->since.overrides};
    (void)sim_clock_hear(body, call->host);
    MUST(machine_find_topic(body->machine, slice_of_text(TOPIC_THREATS), &found));
    const struct own_topic *topic = own_lists_ask(&place->fleet.own, found.record.name, sim_time(body).mono_us / 1000,
                                                  prng_next(&body->sim->hosts->prng));
    struct own_update update = own_answer_update(&answer, topic, &body->sim->chain, &found.record);
    enum own_answer_kind kind = own_answer_choose(&answer, topic, call->since.list, &update);
    if (topic->stage == OWN_UNFILLED) sim_fleet_wake(body, 1);
    if (kind == OWN_ANSWER_WHOLE) own_answer_begin_whole(&answer, topic, &update);
    bool is_ready = kind == OWN_ANSWER_WHOLE
                        ? own_answer_put_portion(&answer, topic) && own_answer_end_whole(&answer, topic, &update)
                        : kind == OWN_ANSWER_CHANGES;
    if (is_ready &&
        (kind == OWN_ANSWER_WHOLE || own_answer_has_news(&answer, topic, &update) || !sim_call_wait(call))) {
        if (kind == OWN_ANSWER_CHANGES) own_answer_put_changes(&answer, topic, &update);
        call->answer = answer.text;
        call->terms = place->terms;
        sim_call_answer(call, SIM_HTTP_OK);
        return;
    }
    text_free(&answer.text);
    if (!is_ready && !sim_call_wait(call)) sim_call_answer(call, SIM_HTTP_UNAVAILABLE);
}

/* The group's list. */

static enum status answers_put_delta(struct sim_member *body, const struct list_span *span, uint64_t first_epoch,
                                     struct text *text) {
    const struct list_changes *changes = &sim_fleet_of(body)->changes;
    struct slice file;
    TRY(list_changes_capture(changes, slice_of_text(TOPIC_THREATS), span->height, sim_capture(body->sim)));
    TRY(sim_certificate_of_capture(body, first_epoch, &file));
    list_changes_put(changes, slice_of_text(TOPIC_THREATS), span, text);
    text_put(text, file.data, file.bytes);
    return STATUS_OK;
}

/* The daemon can also keep a list until its height is certified. Here the request waits for a moment at which it is. */
static enum status answers_put_whole(struct sim_member *body, struct text *text) {
    struct slice file;
    if (machine_height(body->machine) != sim_fleet_of(body)->certified_height) return STATUS_NOT_FINAL;
    TRY(sim_certificate_of_topic(body, &(struct item_subject){.topic = slice_of_text(TOPIC_THREATS)}, &file));
    text_put(text, file.data, file.bytes);
    return STATUS_OK;
}

static bool answers_argument(const char *path, const char *name, uint64_t *ret_value) {
    const char *at = strstr(path, name);
    if (at != NULL) *ret_value = strtoull(at + strlen(name), NULL, 10);
    return at != NULL;
}

void sim_answer_list(struct sim_member *body, struct sim_call *call) {
    const struct sim_fleet *place = sim_fleet_of(body);
    const char *path = call->request.path;
    struct list_span span;
    uint64_t since, first_epoch = 0;
    enum status status = STATUS_NOT_FOUND;
    if (strstr(path, "/successors") != NULL) {
        sim_answer_successors(call);
        return;
    }
    if (strstr(path, "/certificate") == NULL) {
        sim_call_answer(call, SIM_HTTP_NOT_FOUND);
        return;
    }
    (void)answers_argument(path, "first_epoch=", &first_epoch);
    if (answers_argument(path, "since=", &since))
        status =
            list_changes_span(&place->changes, slice_of_text(TOPIC_THREATS), since, place->certified_height, &span);
    if (status == STATUS_OK && !span.has_news && sim_call_wait(call)) return;
    if (status == STATUS_OK)
        status = answers_put_delta(body, &span, first_epoch, &call->answer);
    else if (status == STATUS_NOT_FOUND)
        status = answers_put_whole(body, &call->answer);
    if (status == STATUS_OK || !sim_call_wait(call))
        sim_call_answer(call, status == STATUS_OK ? SIM_HTTP_OK : SIM_HTTP_UNAVAILABLE);
}
