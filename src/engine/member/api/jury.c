#include "api/jury.h"

#include <inttypes.h>

#include "api/check_render.h"
#include "api/purpose.h"
#include "api/render.h"
#include "api/round.h"
#include "base/rules.h"
#include "belief/questions/track.h"
#include "codec/rfc3339.h"

static void jury_put_odds(struct text *text, const struct terms *terms) {
    if (terms->one_in > 0)
        text_format(text, "\"one_in\": %" PRIu32, terms->one_in);
    else
        text_put_text(text, "\"one_in\": null");
    text_format(text, ", \"by_class\": %s", terms->is_by_class ? "true" : "false");
}

static void jury_put_reason(struct text *text, enum track_reason reason) {
    render_word(text, "reason", reason != REASON_NONE ? track_reason_name(reason) : NULL);
    render_word(text, "reason_detail", reason != REASON_NONE ? track_reason_text(reason) : NULL);
}

void jury_put_case(struct text *text, const struct record_belief *belief) {
    if (record_belief_is_tracked(belief)) jury_put_reason(text, belief->reason);
    if (!record_belief_is_case(belief) || record_belief_is_tracked(belief)) return;
    text_put_text(text, ", \"jury\": {");
    jury_put_odds(text, &belief->terms);
    text_format(text, ", \"odds\": %" PRIu32 ", \"members\": %" PRIu32 "}", belief->odds, belief->heads);
}

/* Ballots. */

/* Of a report on a question with a track record, the docket keeps its favourite and how far that leads. */
static void jury_put_leaning(struct text *text, const struct record_belief *belief,
                             const struct docket_ballot *ballot) {
    text_put_text(text, ", \"favours\": ");
    purpose_put_string_or_null(text, ballot->vote >= 0 ? belief->hypotheses[ballot->vote] : slice_of(NULL, 0));
    text_format(text, ", \"nats\": %.2f}", (double)ballot->odds / TRACK_STEPS_PER_NAT);
}

void jury_put_ballots(struct text *text, const struct roster *roster, const struct record_belief *belief,
                      const struct docket_entry *entry) {
    const bool is_tracked = record_belief_is_tracked(belief);
    text_format(text, ", \"%s\": [", is_tracked ? "reports" : "ballots");
    for (uint32_t i = 0; i < entry->ballots_count; i++) {
        const struct docket_ballot *ballot = &entry->ballots[i];
        if (i > 0) text_put_text(text, ", ");
        render_open_member(text, roster, ballot->member);
        if (is_tracked) {
            jury_put_leaning(text, belief, ballot);
            continue;
        }
        round_put_vote(text, belief, ballot->vote);
        text_format(text, ", \"odds\": %" PRIu32 "}", ballot->odds);
    }
    text_put_text(text, "]");
}

void jury_put_open_ballots(struct text *text, const struct machine *machine, const struct record_belief *belief) {
    struct docket_entry entry = {.ballots_count = 0};
    struct machine_round round;
    uint64_t index;
    if (machine_find_question(machine, &belief->question, &index) == STATUS_OK &&
        machine_round(machine, index, &round))
        for (uint32_t m = member_set_next(&round.heard, 0); m < MEMBERS_MAX; m = member_set_next(&round.heard, m + 1))
            entry.ballots[entry.ballots_count++] = (struct docket_ballot){m, (int32_t)round.values[m], round.odds[m]};
    jury_put_ballots(text, machine_roster(machine), belief, &entry);
}

/* Records. */

/* The detail follows the member's name. */
static void jury_put_warning(struct text *text, const struct juror *juror, struct juror_terms terms) {
    struct juror_dissent dissent;
    char time[RFC3339_BYTES];
    if (juror_is_silent(juror))
        text_format(text, ", \"warning\": \"silent\", \"detail\": \"cast no ballot in time on the cases of %s\"",
                    rfc3339_put(juror->missed_us, RFC3339_SECONDS, time));
    else if (terms.one_in > 0 && juror_dissents(juror, terms, &dissent))
        text_format(text,
                    ", \"warning\": \"contradicts\", \"detail\": \"contradicted the verdict with odds of %" PRIu64
                    " or more in %" PRIu64 " of %" PRIu64 " recent ballots, where such odds allow about %" PRIu64
                    "\"",
                    dissent.odds, dissent.count, dissent.ballots, dissent.allowed);
    else
        text_put_text(text, ", \"warning\": null, \"detail\": null");
}

static void jury_put_attendance(struct text *text, const struct machine *machine, const struct record_topic *topic,
                                uint32_t member) {
    const uint64_t alone_us = machine_alone_since_us(machine, topic, member);
    char time[RFC3339_BYTES];
    text_format(text, ", \"shortfall\": %" PRIu64, machine_juror(machine, topic->name, member)->shortfall);
    if (alone_us > 0) text_format(text, ", \"alone_since\": \"%s\"", rfc3339_put(alone_us, RFC3339_SECONDS, time));
}

static void jury_put_one(struct text *text, const struct machine *machine, const struct record_topic *topic) {
    const struct roster *roster = machine_roster(machine);
    const struct docket *docket = machine_docket(machine, topic->name);
    const char *before = "";
    text_put_text(text, "{\"topic\": ");
    text_put_string(text, topic->name);
    text_put_text(text, ", ");
    jury_put_odds(text, &topic->terms.terms);
    text_format(text, ", \"sealed\": %" PRIu64 ", \"decided\": %" PRIu64, docket->sealed.number, docket->decided);
    const bool has_caseload = topic->caseload.since_height > 0;
    if (has_caseload)
        text_format(text, ", \"pending\": %" PRIu64 ", \"stalled\": %" PRIu64 ", \"lapsed\": %" PRIu64,
                    topic->caseload.pending, machine_stalled(machine, topic->name), topic->caseload.lapsed);
    const bool has_attendance = has_caseload && roster->rules >= RULES_INQUORATE;
    if (has_attendance)
        text_format(text, ", \"inquorate\": %" PRIu64 ", \"shortfall\": %" PRIu64, docket->attendance.inquorate,
                    docket->attendance.shortfall);
    if (topic_has_checkers(&topic->terms)) {
        text_put_text(text, ", \"spot_checks\": {");
        check_render_history(text, machine, topic);
        text_put_text(text, "}");
    }
    text_put_text(text, ", \"members\": [");
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        const struct juror *juror = machine_juror(machine, topic->name, m);
        text_put_text(text, before);
        render_open_member(text, roster, m);
        text_format(text, ", \"answered\": %" PRIu64 ", \"missed\": %" PRIu64 ", \"contradicted\": %" PRIu64,
                    juror->answered, juror->missed, juror->contradicted);
        if (has_caseload) text_format(text, ", \"stalled\": %" PRIu64, machine_stalled_for(machine, topic->name, m));
        if (has_attendance) jury_put_attendance(text, machine, topic, m);
        jury_put_warning(text, juror, machine_juror_terms(machine, &topic->terms.terms));
        text_put_text(text, "}");
        before = ", ";
    }
    text_put_text(text, "]}");
}

void jury_put_all(struct text *text, const struct machine *machine, const struct token_topics *topics) {
    const char *before = "";
    text_put_text(text, "[");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        if (machine_roster(machine)->rules < RULES_CALIBRATED || !topic_is_jury(&topic.record.terms)) continue;
        if (!token_topics_admit(topics, topic.record.name)) continue;
        text_put_text(text, before);
        jury_put_one(text, machine, &topic.record);
        before = ", ";
    }
    text_put_text(text, "]");
}
