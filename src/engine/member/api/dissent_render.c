#include "api/dissent_render.h"

#include <inttypes.h>

#include "api/render.h"
#include "base/rules.h"
#include "codec/rfc3339.h"

void dissent_view_of(const struct machine *machine, uint32_t self, struct dissent_view *ret_view) {
    *ret_view = (struct dissent_view){.machine = machine, .self = self};
    if (machine_roster(machine)->rules < RULES_DISSENT) return;
    const uint32_t owner = roster_has(machine_roster(machine), self) ? self : DISSENT_NO_OWNER;
    ret_view->dissent = machine_dissent(machine);
    ret_view->alarms = dissent_alarms(ret_view->dissent);
    if (owner != DISSENT_NO_OWNER) ret_view->alarms_here = dissent_alarms_at(ret_view->dissent, owner);
    machine_question_weights(machine, DISSENT_NO_OWNER, ret_view->weights);
    machine_question_weights(machine, owner, ret_view->weights_here);
}

static void dissent_view_put_figures(struct text *text, uint32_t strikes, uint32_t weight, bool is_alarmed) {
    text_format(text, "\"strikes\": %" PRIu32 ", \"suspicion\": ", strikes);
    render_share(text, dissent_suspicion(strikes));
    text_put_text(text, ", \"weight\": ");
    render_share(text, weight);
    text_format(text, ", \"alarmed\": %s", is_alarmed ? "true" : "false");
}

static void dissent_view_put_window(struct text *text, const struct dissent *dissent, uint32_t asker) {
    const uint32_t questions = dissent_questions(dissent, asker);
    char time[RFC3339_BYTES];
    text_format(text, ", \"window\": {\"questions\": %" PRIu32, questions);
    render_word(text, "lapses_at",
                questions > 0 ? rfc3339_put(dissent_lapses_us(dissent, asker), RFC3339_SECONDS, time) : NULL);
    text_put_text(text, "}");
}

void dissent_view_put(struct text *text, const struct dissent_view *view, uint32_t member) {
    if (view->dissent == NULL) {
        render_word(text, "dissent", NULL);
        return;
    }
    const uint32_t strikes = dissent_strikes(view->dissent, member);
    uint32_t strikes_here = strikes;
    const bool is_alarmed = member_set_has(&view->alarms, member);
    text_put_text(text, ", \"dissent\": {\"opposed\": [");
    for (uint32_t asker = 0; asker < machine_roster(view->machine)->members; asker++) {
        const uint32_t count = dissent_count(view->dissent, asker, member);
        if (asker == view->self && count > strikes) strikes_here = count;
        text_format(text, "%s%" PRIu32, asker > 0 ? ", " : "", count);
    }
    text_put_text(text, "], ");
    dissent_view_put_figures(text, strikes, view->weights[member], is_alarmed);
    text_put_text(text, ", \"here\": {");
    dissent_view_put_figures(text, strikes_here, view->weights_here[member],
                             is_alarmed || member_set_has(&view->alarms_here, member));
    text_put_text(text, "}");
    dissent_view_put_window(text, view->dissent, member);
    text_put_text(text, "}");
}
