/* Membership changes (docs/trust/protocol.md 8): this epoch's proposals, and the handovers of earlier epochs. */
#include <inttypes.h>
#include <uv.h>

#include "api/proposal.h"
#include "api/render.h"
#include "base/region.h"
#include "http/server/resource.h"

/* A member that can't hold the state stops, so it never votes for one. */
static enum status proposals_check_budget(const struct machine *machine, uint64_t budget,
                                          struct refusal *ret_refusal) {
    uint64_t memory = uv_get_total_memory(), allowed = uv_get_constrained_memory();
    if (budget <= machine_room(machine, 0).budget) return STATUS_OK;
    if (allowed > 0 && allowed < memory) memory = allowed;
    if (memory > 0 && budget > memory)
        return refusal_say(ret_refusal, STATUS_CONFLICT,
                           "budget: a full state would take %" PRIu64 " MiB, and this member has %" PRIu64
                           " MiB of memory",
                           budget >> 20, memory >> 20);
    size_t bytes = machine_extension_bytes(budget);
    void *region = region_take(bytes);
    region_give(region, bytes);
    if (region != NULL) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_CONFLICT,
        "budget: this member can't reserve %zu GiB more of address space (mostly never used): raise the limit (ulimit -v)",
        bytes >> 30);
}

enum status proposals_draft(struct request *request, struct draft *draft, struct refusal *ret_refusal) {
    struct json json = json_of(request->body, request->body_bytes);
    draft->item.kind = ITEM_RECONFIGURE;
    draft->content = slice_of(NULL, 0);
    TRY(proposal_take(&json, replica_roster(http_replica(request->http)), &draft->item.reconfigure, ret_refusal));
    return proposals_check_budget(http_machine(request->http), draft->item.reconfigure.budget, ret_refusal);
}

enum { PROPOSALS_NAMED_MAX = 8 };

/* Names the members, since other people have to upgrade them. */
static enum status refuse_unready(const struct replica *replica, uint32_t rules, struct refusal *ret_refusal) {
    const struct roster *roster = replica_roster(replica);
    struct member_set unready = replica_unready(replica, rules);
    uint32_t named = 0;
    struct text names = {0};
    for (uint32_t m = member_set_next(&unready, 0); m < roster->members; m = member_set_next(&unready, m + 1)) {
        if (named++ < PROPOSALS_NAMED_MAX) text_format(&names, "%s%s", named > 1 ? ", " : "", roster->names[m]);
    }
    if (named > PROPOSALS_NAMED_MAX) text_format(&names, " and %" PRIu32 " more", named - PROPOSALS_NAMED_MAX);
    enum status status =
        refusal_say(ret_refusal, STATUS_OLDER_RELEASE,
                    "rules: upgrade and start all members first; not yet known to support rules %" PRIu32 ": %.*s",
                    rules, (int)names.bytes, names.failed ? "" : names.data);
    text_free(&names);
    return status;
}

enum status proposals_explain(struct http *http, const struct reconfigure *change, enum status status,
                              struct refusal *ret_refusal) {
    const struct replica *replica = http_replica(http);
    if (status == STATUS_OLDER_RELEASE) return refuse_unready(replica, change->rules, ret_refusal);
    if (status == STATUS_DUPLICATE && change->budget == machine_room(http_machine(http), 0).budget)
        return refusal_say(ret_refusal, status, "budget: it is already %" PRIu64 " bytes", change->budget);
    return proposal_explain(replica_roster(replica), change, status, ret_refusal);
}

/* --- Who proposes what --- */

static void proposals_put_members(struct text *text, const char *name, const struct roster *roster,
                                  const struct member_set *proposers, bool is_among) {
    bool is_first = true;
    text_format(text, ", \"%s\": [", name);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m) || member_set_has(proposers, m) != is_among) continue;
        text_format(text, "%s{\"member\": %" PRIu32 ", \"name\": ", is_first ? "" : ", ", m);
        is_first = false;
        render_name(text, roster, m);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

/* As it is written in a proposal, with the place. */
static void put_change(struct text *text, const struct roster *roster, const struct reconfigure *change) {
    text_format(text, "{\"change\": \"%s\"", proposal_change_name(change->change));
    if (change->change == CHANGE_THRESHOLD) {
        text_format(text, ", \"threshold\": \"%" PRIu32 "/%" PRIu32 "\"", change->threshold.numerator,
                    change->threshold.denominator);
        return;
    }
    if (change->change == CHANGE_RULES) {
        text_format(text, ", \"rules\": %" PRIu32, change->rules);
        return;
    }
    if (change->change == CHANGE_RAISE_FOR) {
        proposal_put_raise_for(text, change->raise_for_s);
        return;
    }
    if (change->change == CHANGE_BUDGET) {
        text_format(text, ", \"budget\": %" PRIu64, text_readable(change->budget));
        return;
    }
    text_format(text, ", \"place\": %" PRIu32 ", \"%s\": ", change->member,
                change->change == CHANGE_ADD ? "name" : "member");
    if (change->change == CHANGE_ADD) {
        text_put_string(text, change->name);
    } else {
        render_name(text, roster, change->member);
    }
    if (change->change == CHANGE_REMOVE) return;
    text_put_text(text, ", \"key\": ");
    text_put_hex(text, change->key, KEY_BYTES);
}

/* Of four, the three who would remain must all agree. */
static uint32_t proposals_missing(const struct roster *roster, const struct reconfigure *change,
                                  const struct member_set *proposers, uint32_t needed) {
    uint32_t count = member_set_count(proposers);
    if (change->change == CHANGE_REMOVE && roster_heads(roster) == MEMBERS_MIN && needed < MEMBERS_MIN)
        count -= member_set_has(proposers, change->member);
    return needed > count ? needed - count : 0;
}

/* A change passes as soon as it has its votes, so every listed one lacks some, or waits for its key to be ready. */
static void put_proposals(struct text *text, const struct machine *machine, const struct roster *roster,
                          uint32_t needed) {
    bool is_first = true;
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        struct reconfigure change;
        if (machine_proposal(machine, m, &change) != STATUS_OK) continue;
        struct member_set proposers = proposal_backers(machine, m, &change);
        struct machine_admission admission;
        if (member_set_count(&proposers) == 0) continue;
        if (!is_first) text_put_text(text, ", ");
        is_first = false;
        put_change(text, roster, &change);
        proposals_put_members(text, "proposers", roster, &proposers, true);
        proposals_put_members(text, "others", roster, &proposers, false);
        if (machine_admission(machine, &admission))
            text_format(text, ", \"admitted_until_us\": %" PRIu64, admission.until_us);
        text_format(text, ", \"missing\": %" PRIu32 "}", proposals_missing(roster, &change, &proposers, needed));
    }
}

/* If the last block ended the epoch, its proposals have lapsed and the next epoch has none yet. */
void proposals_handle_list(struct request *request) {
    const struct machine *machine = http_machine(request->http);
    const struct roster *roster = replica_roster(http_replica(request->http));
    uint32_t needed = quorum_size(roster_heads(roster), roster->threshold);
    struct text text = {0};
    text_format(&text, "{\"height\": %" PRIu64 ", \"epoch\": %" PRIu64 ", \"heads\": %" PRIu32 ", \"threshold\": ",
                machine_height(machine), roster->epoch, roster_heads(roster));
    text_format(&text, "\"%" PRIu32 "/%" PRIu32 "\", \"needed\": %" PRIu32 ", \"proposals\": [",
                roster->threshold.numerator, roster->threshold.denominator, needed);
    if (machine_next_roster(machine) == NULL) put_proposals(&text, machine, roster, needed);
    text_put_text(&text, "]}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}

/* --- Handovers --- */

bool proposals_lack_handover(struct http *http, uint64_t *ret_epoch) {
    struct replica *replica = http_replica(http);
    uint64_t epoch = replica_roster(replica)->epoch;
    struct slice bytes;
    if (epoch == 0 || replica_handover(replica, epoch - 1, &bytes) == STATUS_OK) return false;
    *ret_epoch = epoch - 1;
    return true;
}

void proposals_handle_handover(struct request *request) {
    struct replica *replica = http_replica(request->http);
    uint64_t now = replica_roster(replica)->epoch;
    struct refusal refusal;
    struct slice bytes;
    struct text text = {0};
    if (request->epoch >= now) {
        (void)refusal_say(&refusal, STATUS_NOT_FOUND,
                          "epoch %" PRIu64 " has not ended: the group is in epoch %" PRIu64, request->epoch, now);
    } else if (replica_handover(replica, request->epoch, &bytes) != STATUS_OK) {
        (void)refusal_say(&refusal, STATUS_NOT_FOUND,
                          "epoch %" PRIu64 " ended, and too few of its members have signed its last height so far",
                          request->epoch);
        answer_refusal_with(request, &refusal, "why", "unsigned");
        return;
    } else {
        text_put(&text, bytes.data, bytes.bytes);
        answer_text(request, MHD_HTTP_OK, "application/cbor", &text);
        return;
    }
    answer_refusal(request, &refusal);
}
