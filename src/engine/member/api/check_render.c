#include "api/check_render.h"

#include <inttypes.h>

#include "base/decimal.h"
#include "publish/check_json.h"
#include "wire/line.h"

void check_render_checkers(struct text *text, const struct checkers *checkers) {
    uint8_t seconds[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(seconds, sizeof seconds);
    if (checkers->count == 0) return;
    for (uint32_t i = 0; i < checkers->count; i++) {
        text_put_text(text, i > 0 ? ", " : ", \"checkers\": {\"members\": [");
        text_put_string(text, checkers_name(checkers, i));
    }
    decimal_put(&writer, (int64_t)text_readable(checkers->limit_us), 6);
    text_format(text, "], \"time_limit\": %.*s}", (int)writer.bytes, (const char *)seconds);
}

void check_render_history(struct text *text, const struct machine *machine, const struct record_topic *topic) {
    check_json_put_history(text, &topic->checks);
    text_format(text, ", \"unchecked\": %" PRIu32, machine_unchecked(machine, topic->name));
    check_render_checkers(text, &topic->terms.jury.checkers);
}

static void check_render_names(struct text *text, const char *field, const struct roster *roster,
                               const struct member_set *set) {
    const uint32_t first = member_set_next(set, 0);
    text_format(text, ", \"%s\": [", field);
    for (uint32_t m = first; m < MEMBERS_MAX; m = member_set_next(set, m + 1)) {
        if (m != first) text_put_text(text, ", ");
        text_put_string(text, slice_of_text(roster->names[m]));
    }
    text_put_text(text, "]");
}

void check_render_open(struct text *text, const struct machine *machine, const struct open_check *open) {
    const struct roster *roster = machine_roster(machine);
    struct member_set awaited;
    enum check_step step;
    member_set_clear(&awaited);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && open_check_awaits(open, m, &step)) (void)member_set_add(&awaited, m);
    check_json_put(text, &open->record);
    check_json_put_time(text, "lapses", open->lapses_us);
    text_format(text, ", \"lasting\": %s", open->record.is_strict ? "true" : "false");
    check_render_names(text, "waits_for", roster, &awaited);
    check_render_names(text, "abandoned_by", roster, &open->abandoning);
}

void check_render_answers(struct text *text, const struct group_check *check) {
    text_put_text(text, ", \"answers\": ");
    for (uint32_t i = 0; check->has_answers && i < check->size; i++) {
        text_put_text(text, i > 0 ? ", " : "[");
        if (check->answers[i] >= 0)
            text_put_string(text, slice_of_text(check->classes[check->answers[i]]));
        else
            text_put_text(text, "null");
    }
    text_put_text(text, check->has_answers ? "]" : "null");
}

void check_render_piece(struct text *text, const char *word, struct slice piece) {
    uint8_t line[BALLOT_BOX_BYTES_MAX / 2 * 3];
    struct writer writer = writer_of(line, sizeof line);
    line_put_base64(&writer, word, piece);
    text->failed |= writer.overflowed;
    text_put(text, line, writer.bytes);
}
