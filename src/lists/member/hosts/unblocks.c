/* /v1/topics/{topic}/unblocks: the member's standing objections, which its hosts obey whatever the group does
 * (sightings/own_objections.h). */
#include <inttypes.h>

#include "api/render.h"
#include "codec/rfc3339.h"
#include "hosts/hosts.h"
#include "http/server/arguments.h"
#include "http/server/state.h"
#include "text/scan.h"
#include "wire/field.h"

static enum status unblocks_take_undo(struct request *request, const char *value) {
    return argument_take_bool(value, &hosts_part(request)->own_wanted.undoes);
}

static enum status unblocks_take_below(struct request *request, const char *value) {
    return argument_take_bool(value, &hosts_part(request)->own_wanted.reaches_below);
}

const struct argument_kind unblocks_undo = {unblocks_take_undo, "true or false"};
const struct argument_kind unblocks_below = {unblocks_take_below, "true or false"};

static const char *unblocks_truth(bool value) { return value ? "true" : "false"; }

static void unblocks_put_one(struct text *text, const struct own_objection *objection) {
    const struct objection_terms *terms = own_objection_terms(objection);
    char time[RFC3339_BYTES];
    text_put_text(text, "{\"subject\": ");
    text_put_string(text, slice_of_text(objection->subject));
    render_word(text, "since", rfc3339_put(terms->since_s * 1000000, RFC3339_SECONDS, time));
    render_word(text, "until", rfc3339_put(terms->until_s * 1000000, RFC3339_SECONDS, time));
    text_format(text, ", \"below\": %s, \"certified\": %s}", unblocks_truth(terms->reach != REACH_ITSELF),
                unblocks_truth(objection->stated.until_s > 0));
}

void unblocks_handle_list(struct request *request) {
    struct machine_topic topic;
    struct text text = {0};
    const char *separator = "";
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    const struct own_objections *all = own_objections_all(&hosts_of(request->http)->fleet);
    text_put_text(&text, "{\"unblocks\": [");
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i]->topic, request->topic) != 0 || own_objection_terms(all->at[i])->until_s == 0) continue;
        text_put_text(&text, separator);
        unblocks_put_one(&text, all->at[i]);
        separator = ",\n";
    }
    text_put_text(&text, "]}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

static bool unblocks_read_subject(const struct request *request, struct subject *ret_subject) {
    struct slice line = slice_of(request->body, request->body_bytes);
    (void)scan_suffix(&line, "\n");
    (void)scan_suffix(&line, "\r");
    if (!field_text_valid(line, SIGHTING_LINE_BYTES_MAX)) return false;
    subject_of(line, ret_subject);
    return field_text_valid(subject_text(ret_subject), SUBJECT_BYTES_MAX);
}

void unblocks_handle_say(struct request *request) {
    struct fleet *fleet = &hosts_of(request->http)->fleet;
    const struct own_wanted *wanted = &hosts_part(request)->own_wanted;
    struct machine_topic topic;
    struct subject subject;
    struct refusal refusal;
    struct text text = {0};
    if (!topics_find_kind(request, MODE_POOL, &topic)) return;
    if (!unblocks_read_subject(request, &subject)) {
        answer_sentence(request, STATUS_BAD_FORMAT,
                        "give one subject, such as an address, a domain, a URL or a hash");
        return;
    }
    const struct subject asked = subject;
    own_objections_widen(fleet, topic.record.name, wanted->undoes, &subject);
    const struct item_subject name = {topic.record.name, subject_text(&subject)};
    const struct own_objection *known = own_objections_find(own_objections_all(fleet), &name);
    bool stood = known != NULL && own_objection_terms(known)->until_s > 0;
    bool is_certified = known != NULL && known->stated.until_s > 0;
    uint64_t now_s = http_now(request->http).wall_us / 1000000;
    const struct objection_terms terms = {now_s, now_s + own_objections_lifetime_us(&topic.record) / 1000000,
                                          wanted->reaches_below && subject.kind == SUBJECT_DOMAIN ? REACH_AND_BELOW
                                                                                                  : REACH_ITSELF};
    if ((stood || !wanted->undoes) &&
        (own_objections_say_partner(fleet, &name, &asked, wanted->undoes ? NULL : &terms, &refusal) != STATUS_OK ||
         own_objections_say(fleet, &name, wanted->undoes ? NULL : &terms, &refusal) != STATUS_OK)) {
        answer_refusal(request, &refusal);
        return;
    }
    if (wanted->undoes) own_memory_undo(fleet, &subject);
    hosts_wake(request->http, 0);
    text_put_text(&text, "{\"subject\": ");
    text_put_string(&text, name.text);
    text_format(&text, ", \"stood\": %s, \"certified\": %s, \"banned\": %s, \"has_hosts\": %s}\n",
                unblocks_truth(stood), unblocks_truth(is_certified),
                unblocks_truth(own_objections_is_banned(fleet, &name)),
                unblocks_truth(own_lists_find(&fleet->own, name.topic) != NULL));
    answer_json(request, MHD_HTTP_OK, &text);
}
