/* Writes rounds (api/round.h). */
#include "api/round.h"

#include <inttypes.h>

#include "api/purpose.h"
#include "api/render.h"
#include "codec/rfc3339.h"
#include "machine/juries/round_reads.h"

void round_put_vote(struct text *text, const struct record_belief *belief, int64_t vote) {
    text_put_text(text, ", \"vote\": ");
    if (vote >= 0 && vote < belief->hypotheses_count)
        text_put_string(text, belief->hypotheses[vote]);
    else
        text_put_text(text, "null");
}

static void round_put_heard(struct text *text, const struct roster *roster, const struct record_belief *belief,
                            const struct machine_round *round) {
    const char *before = "";
    text_put_text(text, ", \"heard\": [");
    for (uint32_t m = member_set_next(&round->heard, 0); m < MEMBERS_MAX; m = member_set_next(&round->heard, m + 1)) {
        text_put_text(text, before);
        render_open_member(text, roster, m);
        if (belief->about.is_number) {
            text_put_text(text, ", \"value\": ");
            purpose_put_value(text, &belief->about, round->values[m]);
        } else if (!record_belief_is_tracked(belief)) {
            round_put_vote(text, belief, round->values[m]);
            text_format(text, ", \"hidden\": %s", member_set_has(&round->hidden, m) ? "true" : "false");
        }
        text_put_text(text, "}");
        before = ", ";
    }
    text_put_text(text, "]");
}

void round_put(struct text *text, const struct machine *machine, const struct record_belief *belief) {
    const struct roster *roster = render_roster(machine);
    struct machine_round round;
    struct member_set awaited = {0};
    uint64_t index;
    text_put_text(text, ", \"round\": ");
    if (!record_belief_is_round(belief) || belief->is_closed ||
        machine_find_question(machine, &belief->question, &index) != STATUS_OK ||
        !machine_round(machine, index, &round)) {
        text_put_text(text, "null");
        return;
    }
    for (uint32_t m = 0; m < roster->members; m++)
        if (machine_round_awaits(machine, &round, m)) (void)member_set_add(&awaited, m);
    text_format(text, "{\"step\": \"%s\", \"needed\": %" PRIu32 ", \"until_us\": ",
                round.is_opening ? "opening" : "reporting", round.wanted);
    if (round.until_us > 0)
        text_format(text, "%" PRIu64, text_readable(round.until_us));
    else
        text_put_text(text, "null");
    round_put_heard(text, roster, belief, &round);
    render_set(text, "awaited", roster, &awaited);
    text_put_text(text, "}");
}

void round_put_straying(struct text *text, const struct machine *machine, uint32_t member,
                        struct item_subject series) {
    const char *before = "";
    text_put_text(text, ", \"straying\": [");
    for (struct machine_stray one = {0}; machine_stray_next(machine, &one);) {
        if ((member < MEMBERS_MAX && member != one.member) ||
            (series.topic.bytes > 0 && !slice_equal(series.topic, stray_topic(one.stray))) ||
            (series.text.bytes > 0 && !slice_equal(series.text, stray_subject(one.stray))))
            continue;
        text_put_text(text, before);
        render_open_member(text, render_roster(machine), one.member);
        text_put_text(text, ", \"topic\": ");
        text_put_string(text, stray_topic(one.stray));
        text_put_text(text, ", \"subject\": ");
        text_put_string(text, stray_subject(one.stray));
        text_format(text, ", \"missed\": %" PRIu32 ", \"rounds\": %" PRIu32 "}", one.stray->missed,
                    one.stray->rounds);
        before = ", ";
    }
    text_put_text(text, "]");
}

void round_put_point(struct text *text, const struct record_belief *belief) {
    const char *const names[] = {"value", "low", "high", "tolerance"};
    const int64_t values[] = {belief->value, belief->live.low, belief->live.high, belief->tolerance};
    char time[RFC3339_BYTES];
    text_put_text(text, "{\"question\": ");
    text_put_hex(text, belief->question.bytes, QUESTION_ID_BYTES);
    text_put_text(text, ", \"subject\": ");
    text_put_string(text, belief->about.subject);
    render_word(text, "time", rfc3339_put(belief->observed_us, RFC3339_SECONDS, time));
    render_word(text, "status", render_status_name(belief->status));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        text_format(text, ", \"%s\": ", names[i]);
        purpose_put_end(text, belief, values[i]);
    }
    text_format(text, ", \"contributors\": %" PRIu32 ", \"support\": %" PRIu32 ", \"flip_margin\": %" PRIu32 "}",
                belief->contributors, belief->support, belief->flip_margin);
}
