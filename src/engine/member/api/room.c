#include "api/room.h"

#include <inttypes.h>

#include "api/render.h"

void room_put(struct text *text, const struct machine *machine, const struct roster *roster) {
    struct machine_room room = machine_room(machine, 0);
    const char *separator = "";
    text_format(text, ", \"room\": {\"budget\": %" PRIu64 ", \"common\": %" PRIu64 ", \"used\": %" PRIu64,
                room.budget, room.common, room.used);
    text_format(text, ", \"share\": %" PRIu64 ", \"members\": [", room.share);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        text_put_text(text, separator);
        separator = ", ";
        render_open_member(text, roster, m);
        text_format(text, ", \"held\": %" PRIu64 "}", machine_room(machine, m).held);
    }
    text_put_text(text, "]}");
}

enum status room_explain(const struct machine *machine, uint32_t member, struct refusal *ret_refusal) {
    struct machine_room room = machine_room(machine, member);
    if (room.share == 0)
        return refusal_say(ret_refusal, STATUS_STATE_FULL,
                           "%s: close questions, or move to rules %d, which forget what has ended",
                           status_text(STATUS_STATE_FULL), RULES_SHARES);
    if (!room.is_tight) return refusal_of(ret_refusal, STATUS_STATE_FULL, NULL);
    return refusal_say(
        ret_refusal, STATUS_STATE_FULL,
        "the state is full; this member holds %" PRIu64 " KiB, and its share is %" PRIu64
        ": propose a larger budget, retract from lists, or close questions that it owns. Questions without an owner that few answer lapse after ten deadlines, and ballots go with their case",
        room.held >> 10, room.share >> 10);
}
