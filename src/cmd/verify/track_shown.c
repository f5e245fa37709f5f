#include "cmd/verify/track_shown.h"

#include "base/check.h"
#include "cmd/verify/shown.h"
#include "codec/rfc3339.h"
#include "verifier/judge.h"
#include "wire/line.h"

void track_shown_print(FILE *out, const struct verify_result *result) {
    char text[TRACK_WORDS_BYTES_MAX], clean[TRACK_WORDS_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    const struct track_words words = judge_words(result);
    track_words_put(&writer, &words, "  ");
    for (struct slice rest = writer_slice(&writer), line; line_take(&rest, &line) == STATUS_OK;)
        (void)fprintf(out, "%s\n", shown_text(line, clean, sizeof clean));
}

static json_t *track_shown_counts(struct slice name, const struct track_counts *of) {
    return json_pack("{s:o, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "name", shown_string(name),
                     "answered", (json_int_t)of->answered, "right", (json_int_t)of->right, "wrong",
                     (json_int_t)of->wrong, "mistaken", (json_int_t)of->mistaken, "overdue", (json_int_t)of->overdue,
                     "forfeited", (json_int_t)of->forfeited, "credit", (json_int_t)of->credit, "awaited",
                     (json_int_t)of->awaited, "excused", (json_int_t)of->excused, "confirmed",
                     (json_int_t)of->confirmed);
}

json_t *track_shown_json(const struct verify_result *result) {
    const struct track_terms *terms = &result->track.terms;
    const struct track_record *record = &result->track.record;
    char time[RFC3339_BYTES];
    if (!result->belief.is_closed) return json_null();
    json_t *hypotheses = json_array(), *trusted = json_array();
    struct slice name;
    for (struct name_list rest = record->trusted; name_list_next(&rest, &name);)
        MUST(json_array_append_new(trusted, shown_string(name)));
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        MUST(json_array_append_new(hypotheses, track_shown_counts(result->belief.hypotheses[h], &record->of[h])));
    return json_pack("{s:o, s:i, s:i, s:f, s:i, s:{s:I, s:s}, s:I, s:o, s:o}", "checker",
                     track_lone_checker(terms).bytes > 0 ? shown_string(track_lone_checker(terms)) : json_null(),
                     "one_in", (int)result->belief.terms.one_in, "check_one_in", (int)terms->check_one_in,
                     "answer_within", (double)terms->answer_within_us / 1e6, "waiting_max", (int)terms->waiting_max,
                     "since", "height", (json_int_t)record->since_height, "time",
                     rfc3339_put(record->since_us, RFC3339_SECONDS, time), "waiting", (json_int_t)record->waiting,
                     "hypotheses", hypotheses, "trusted", trusted);
}

json_t *track_shown_reason(enum track_reason reason) {
    return reason == REASON_NONE ? json_null() : json_string(track_reason_name(reason));
}
