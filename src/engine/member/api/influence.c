#include "api/influence.h"

#include <inttypes.h>

#include "base/num.h"

const struct influence_figure influence_figures[INFLUENCE_FIGURES] = {
    {"holes", "topic_holes", "Holes that the member cuts into listed covers, if any."},
    {"holes_used", "topic_holes_used_ratio", "Share of the member's budget for exceptions that is used, if any."},
    {"resting", "topic_resting", "Entries that rest on the member's report and on others' covers, if any."},
    {"resting_used", "topic_resting_used_ratio",
     "Share of the member's budget for such entries that is used, if any."},
    {"covered_ipv4", "topic_covered_ipv4", "Addresses in the IPv4 networks that the member reports, if any."},
    {"covered_ipv6_48s", "topic_covered_ipv6_48s", "/48s in the IPv6 networks that the member reports, if any."},
    {"covered_domains", "topic_covered_domains", "Domains that the member reports with all names below, if any."},
    {"covers_muted", "topic_covers_muted",
     "1 while the member's covers don't count, because it has too many exceptions."},
};

bool influence_of(const struct machine *machine, const struct record_topic *topic, uint32_t member,
                  double ret_values[INFLUENCE_FIGURES]) {
    const struct budgets *budgets = machine_budgets(machine, topic->name);
    if (budgets == NULL) return false;
    const struct budget_use *use = &budgets->of[member];
    const struct list_terms *terms = &topic->terms.list;
    bool is_bounded = quorum_minority(machine_heads(machine)) > 0;
    uint64_t hole_lines = is_bounded ? num_max_u64(use->exception_lines, use->hole_lines) : 0;
    const double values[INFLUENCE_FIGURES] = {
        (double)use->holes,
        (double)hole_lines / (double)budgets_hole_lines(terms),
        (double)use->resting,
        (double)use->resting_lines / (double)budgets_resting_common(terms),
        (double)use->area[AREA_V4_ADDRESSES],
        (double)use->area[AREA_V6_SITES],
        (double)use->area[AREA_DOMAINS],
        member_set_has(&budgets->muted, member),
    };
    memcpy(ret_values, values, sizeof values);
    return true;
}

void influence_put(struct text *text, const struct machine *machine, uint32_t member) {
    const struct machine_room room = machine_room(machine, member);
    const char *separator = "";
    text_put_text(text, ", \"room_used\": ");
    text_put_double(text, (double)room.held / (double)room.common);
    text_put_text(text, ", \"lists\": [");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        double values[INFLUENCE_FIGURES];
        if (!influence_of(machine, &topic.record, member, values)) continue;
        text_format(text, "%s{\"topic\": ", separator);
        text_put_string(text, topic.record.name);
        text_format(text, ", \"held\": %" PRIu32, machine_objections_held(machine, topic.record.name, member));
        for (size_t i = 0; i < INFLUENCE_FIGURES; i++) {
            text_format(text, ", \"%s\": ", influence_figures[i].field);
            text_put_double(text, values[i]);
        }
        text_put_text(text, "}");
        separator = ", ";
    }
    text_put_text(text, "]");
}
