#include "api/purpose.h"

#include <inttypes.h>

#include "api/render.h"
#include "belief/question.h"

void purpose_put_value(struct text *text, const struct about *about, int64_t value) {
    uint8_t bytes[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    about_put_value(&writer, about, value);
    text_put_string(text, writer_slice(&writer));
}

void purpose_put_outcome(struct text *text, const struct record_belief *belief) {
    uint8_t bytes[ABOUT_VALUE_BYTES_MAX];
    if (belief->status == QUESTION_DECIDED)
        text_put_string(text, record_outcome(belief, bytes));
    else
        text_put_text(text, "null");
}

void purpose_put_string_or_null(struct text *text, struct slice string) {
    if (string.bytes > 0)
        text_put_string(text, string);
    else
        text_put_text(text, "null");
}

void purpose_put_end(struct text *text, const struct record_belief *belief, int64_t value) {
    if (value == INT64_MIN || value == INT64_MAX)
        text_put_text(text, "null");
    else
        purpose_put_value(text, &belief->about, value);
}

static void purpose_put_range(struct text *text, const char *name, const struct record_belief *belief,
                              const struct record_interval *interval) {
    text_format(text, "\"%s\": {\"members\": %" PRIu32 ", \"low\": ", name, interval->members);
    purpose_put_end(text, belief, interval->low);
    text_put_text(text, ", \"high\": ");
    purpose_put_end(text, belief, interval->high);
    text_put_text(text, "}");
}

/* Without contributors there is no value and no range. */
static void purpose_put_number(struct text *text, const struct record_belief *belief) {
    text_put_text(text, "{\"unit\": ");
    purpose_put_string_or_null(text, belief->about.unit);
    text_format(text, ", \"decimals\": %" PRIu32 ", \"tolerance\": ", belief->about.decimals);
    purpose_put_value(text, &belief->about, belief->tolerance);
    if (belief->observed_us > 0)
        text_format(text, ", \"observed_us\": %" PRIu64, text_readable(belief->observed_us));
    else
        text_put_text(text, ", \"observed_us\": null");
    if (belief->contributors == 0) {
        text_put_text(text, ", \"value\": null, \"ranges\": null}");
        return;
    }
    text_put_text(text, ", \"value\": ");
    purpose_put_value(text, &belief->about, belief->value);
    text_put_text(text, ", \"ranges\": {");
    purpose_put_range(text, "live", belief, &belief->live);
    text_put_text(text, ", ");
    purpose_put_range(text, "safe", belief, &belief->safe);
    text_put_text(text, "}}");
}

/* In seconds, with at most six decimals. */
static void purpose_put_standing(struct text *text, const struct record_belief *belief) {
    uint64_t lifetime_us = belief->about.lifetime_us;
    text_format(text, "{\"closed\": %s, \"lifetime\": ", belief->is_closed ? "true" : "false");
    if (lifetime_us >= QUESTION_DURATION_MAX_US)
        text_put_text(text, "null");
    else
        text_format(text, "%" PRIu64 ".%06" PRIu64, lifetime_us / 1000000, lifetime_us % 1000000);
    text_format(text, ", \"since_height\": %" PRIu64 ", \"since_us\": %" PRIu64 "}", belief->verdict_height,
                belief->verdict_time_us);
}

void purpose_put(struct text *text, const struct record_belief *belief) {
    text_put_text(text, ", \"topic\": ");
    purpose_put_string_or_null(text, belief->topic);
    text_format(text, ", \"disputed\": %s, \"subject\": ", belief->is_disputed ? "true" : "false");
    purpose_put_string_or_null(text, belief->about.subject);
    text_put_text(text, ", \"standing\": ");
    if (belief->about.lifetime_us > 0)
        purpose_put_standing(text, belief);
    else
        text_put_text(text, "null");
    text_put_text(text, ", \"number\": ");
    if (belief->about.is_number)
        purpose_put_number(text, belief);
    else
        text_put_text(text, "null");
}

void purpose_put_readings(struct text *text, const struct machine *machine, const struct record_belief *belief,
                          bool is_local) {
    uint64_t index;
    int64_t value;
    const char *before = "";
    text_put_text(text, ", \"readings\": ");
    if (is_local || !belief->about.is_number || !record_belief_is_open(belief) ||
        machine_find_question(machine, &belief->question, &index) != STATUS_OK) {
        text_put_text(text, "null");
        return;
    }
    text_put_text(text, "[");
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        if (!machine_reading(machine, index, m, &value)) continue;
        text_format(text, "%s{\"member\": %" PRIu32 ", \"name\": ", before, m);
        render_name(text, render_roster(machine), m);
        text_put_text(text, ", \"value\": ");
        purpose_put_value(text, &belief->about, value);
        text_put_text(text, "}");
        before = ", ";
    }
    text_put_text(text, "]");
}
