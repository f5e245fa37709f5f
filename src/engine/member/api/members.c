/* Renders each member's weight and the reasons for it (docs/trust/belief.md, "Weight"). */
#include <inttypes.h>

#include "api/dissent_render.h"
#include "api/influence.h"
#include "api/render.h"
#include "api/round.h"
#include "base/check.h"

void render_share(struct text *text, uint32_t share) { text_put_double(text, (double)share / STANDING_ONE); }

void render_word(struct text *text, const char *field, const char *word) {
    if (word == NULL) {
        text_format(text, ", \"%s\": null", field);
    } else {
        text_format(text, ", \"%s\": ", field);
        text_put_string(text, slice_of_text(word));
    }
}

static void put_field(struct text *text, const char *field, uint32_t share) {
    text_format(text, ", \"%s\": ", field);
    render_share(text, share);
}

/* Each detector's statistic divided by its threshold, maximised over the families. */
static void put_detectors(struct text *text, const struct standing_member *standing) {
    text_put_text(text, ", \"detectors\": {");
    for (unsigned i = 0; i < DETECTORS; i++) {
        text_format(text, "%s\"%s\": ", i > 0 ? ", " : "", detector_name((enum detector)i));
        render_share(text, standing->ratios[i]);
    }
    text_put_text(text, "}");
}

static void members_put_challenges(struct text *text, uint64_t right, uint64_t wrong, uint64_t missing) {
    text_format(text, ", \"challenges\": {\"right\": %" PRIu64 ", \"wrong\": %" PRIu64 ", \"missing\": %" PRIu64 "}",
                right, wrong, missing);
}

/* The score is what the canaries count for in reputation, (1 + gain) / 2, on average. */
static void members_put_answers(struct text *text, const struct standing_member *standing) {
    const struct standing_answers *answers = &standing->answers;
    if (!standing->has_answers) {
        text_put_text(text, ", \"challenges\": null, \"canaries\": null");
        return;
    }
    members_put_challenges(text, answers->challenges[CHALLENGE_RIGHT], answers->challenges[CHALLENGE_WRONG],
                           answers->challenges[CHALLENGE_MISSING]);
    text_format(text, ", \"canaries\": {\"answered\": %" PRIu64, answers->canaries);
    if (answers->canaries > 0)
        put_field(text, "score", (uint32_t)(STANDING_ONE - answers->canary_loss / (2 * answers->canaries)));
    else
        render_word(text, "score", NULL);
    text_put_text(text, "}");
}

static void members_put_clock(struct text *text, struct replica *replica, uint32_t member) {
    struct replica_lane lane;
    replica_lane(replica, member, &lane);
    text_put_text(text, ", \"clock\": [");
    for (uint32_t other = 0; other < replica_roster(replica)->members; other++) {
        uint64_t seq = other == member ? lane.committed_seq : machine_seen(replica_machine(replica), member, other);
        text_format(text, "%s%" PRIu64, other > 0 ? ", " : "", text_readable(seq));
    }
    text_put_text(text, "]");
}

/* This member's view of the others. */
static void put_reach(struct text *text, struct replica *replica, const struct member_set *unreachable,
                      uint32_t member) {
    struct replica_peer peer;
    struct replica_lane lane;
    struct replica_status status;
    replica_peer(replica, member, &peer);
    replica_lane(replica, member, &lane);
    replica_status(replica, &status);
    if (member == status.self) {
        text_put_text(text, ", \"reachable\": null");
    } else {
        text_format(text, ", \"reachable\": %s", member_set_has(unreachable, member) ? "false" : "true");
    }
    render_rules_known(text, member == status.self ? RULES_NEWEST : peer.rules);
    text_format(text, ", \"seq\": %" PRIu64 ", \"committed_seq\": %" PRIu64 ", \"proofs\": %" PRIu32,
                render_told_seq(replica, member), lane.committed_seq, peer.proofs);
}

static void members_put_member(struct text *text, struct replica *replica, const struct member_set *unreachable,
                               const struct dissent_view *dissent, uint32_t member) {
    const struct machine *machine = replica_machine(replica);
    struct standing_member standing;
    struct machine_asked asked;
    machine_standing(machine, member, &standing);
    machine_asked(machine, member, &asked);
    text_format(text, "{\"member\": %" PRIu32 ", \"name\": ", member);
    render_name(text, replica_roster(replica), member);
    text_put_text(text, ", \"key\": ");
    text_put_hex(text, replica_roster(replica)->keys[member], KEY_BYTES);
    put_field(text, "weight", standing.weight);
    put_field(text, "reputation", standing.reputation);
    put_field(text, "suspicion", standing.suspicion);
    render_word(text, "reason", standing.reason < DETECTORS ? detector_name(standing.reason) : NULL);
    text_format(text, ", \"alarmed\": %s", standing.alarmed ? "true" : "false");
    put_detectors(text, &standing);
    dissent_view_put(text, dissent, member);
    round_put_straying(text, machine, member, (struct item_subject){{0}, {0}});
    render_word(text, "proof", standing.proven ? standing_proof_name(standing.proof) : NULL);
    text_format(text, ", \"probation_blocks\": %" PRIu32 ", \"level\": \"%s\"", standing.probation_left,
                level_name(machine_member(machine, member).level));
    put_reach(text, replica, unreachable, member);
    members_put_answers(text, &standing);
    members_put_clock(text, replica, member);
    influence_put(text, machine, member);
    text_format(text, ", \"questions\": {\"closed\": %" PRIu64 ", \"opened\": %" PRIu64 "}}", asked.closed,
                asked.opened);
}

/* How many there are, and how many have to agree. */
static void put_roster(struct text *text, const struct roster *roster) {
    uint32_t heads = roster_heads(roster);
    text_format(text,
                ", \"epoch\": %" PRIu64 ", \"heads\": %" PRIu32 ", \"places\": %" PRIu32 ", \"vacant\": %" PRIu32,
                roster->epoch, heads, roster->members, roster->members - heads);
    text_format(text, ", \"threshold\": \"%" PRIu32 "/%" PRIu32 "\", \"quorum\": %" PRIu32,
                roster->threshold.numerator, roster->threshold.denominator, quorum_size(heads, roster->threshold));
    text_format(text, ", \"rules\": %" PRIu32, roster->rules);
}

void render_members(struct text *text, struct replica *replica, uint64_t from, uint64_t limit) {
    const struct roster *roster = replica_roster(replica);
    struct replica_reach reach;
    struct replica_status status;
    struct dissent_view dissent;
    struct machine_counts counts;
    uint64_t m = from;
    uint64_t put = 0;
    replica_reach(replica, &reach);
    replica_status(replica, &status);
    dissent_view_of(replica_machine(replica), status.self, &dissent);
    text_format(text, "{\"height\": %" PRIu64, machine_height(replica_machine(replica)));
    put_roster(text, roster);
    machine_counts(replica_machine(replica), &counts);
    members_put_challenges(text, counts.answers_right, counts.answers_wrong, counts.answers_missing);
    text_put_text(text, ", \"members\": [");
    for (; m < roster->members; m++) {
        if (!roster_has(roster, (uint32_t)m)) continue;
        if (put == limit) break;
        if (put++ > 0) text_put_text(text, ", ");
        members_put_member(text, replica, &reach.unreachable, &dissent, (uint32_t)m);
    }
    text_put_text(text, "], \"next\": ");
    render_next(text, &(struct cursor){.major = m}, m < roster->members);
    text_put_text(text, "}\n");
}
