#include "publish/check_json.h"

#include <inttypes.h>

#include "codec/rfc3339.h"

/* NULL is null. */
static void check_json_put_word(struct text *text, const char *name, const char *word) {
    text_format(text, ", \"%s\": %s", name, word != NULL ? "" : "null");
    if (word != NULL) text_put_string(text, slice_of_text(word));
}

/* 0 is null. */
static void check_json_put_number(struct text *text, const char *name, uint64_t number) {
    text_format(text, ", \"%s\": %s", name, number > 0 ? "" : "null");
    if (number > 0) text_put_whole(text, (int64_t)number);
}

static void check_json_put_millionths(struct text *text, const char *name, uint64_t value) {
    text_format(text, ", \"%s\": %" PRIu64 ".%06" PRIu64, name, value / CHECK_ONE, value % CHECK_ONE);
}

void check_json_put_time(struct text *text, const char *name, uint64_t time_us) {
    char time[RFC3339_BYTES];
    check_json_put_word(text, name, time_us > 0 ? rfc3339_put(time_us, RFC3339_SECONDS, time) : NULL);
}

void check_json_put_history(struct text *text, const struct check_history *history) {
    text_format(text, "\"ended\": %" PRIu64 ", \"lapsed\": %" PRIu64 ", \"lapsed_cases\": %" PRIu64, history->ended,
                history->lapsed, history->lapsed_cases);
    check_json_put_number(text, "open", history->opened > history->ended ? history->opened : 0);
    check_json_put_number(text, "last_final", history->last_final);
    check_json_put_number(text, "broken", history->broken);
    check_json_put_word(text, "finding", check_finding_name(history->finding));
    check_json_put_time(text, "newest_case", history->newest_s * 1000000);
}

static void check_json_put_members(struct text *text, const struct group_check *check) {
    static const char *const secrets[] = {
        [PART_NONE] = "none", [PART_COMMITTED] = "committed", [PART_REVEALED] = "revealed"};
    for (uint32_t i = 0; i < check->members_count; i++) {
        const struct check_member *member = &check->members[i];
        const struct check_score *score = &check->summary.scores[i];
        text_format(text, "%s{\"member\": %" PRIu32, i > 0 ? ", " : ", \"members\": [", member->place);
        check_json_put_word(text, "name", member->name);
        text_format(text, ", \"proof\": %s", member->is_guilty ? "true" : "false");
        check_json_put_word(text, "secret", secrets[member->part]);
        if (check->stage == CHECK_FINAL) {
            check_json_put_millionths(text, "weight", score->weight);
            text_format(text, ", \"votes\": %" PRIu32 ", \"right\": %" PRIu32, score->votes, score->right);
        }
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

static void check_json_put_summary(struct text *text, const struct group_check *check) {
    const struct check_summary *summary = &check->summary;
    const struct check_immediate *immediate = &summary->immediate;
    text_format(text, ", \"decided\": %" PRIu32 ", \"undecided\": %" PRIu32 ", \"wrong_at_most\": %" PRIu32,
                summary->decided, group_check_cases(check) - check->size - summary->decided, summary->wrong_at_most);
    check_json_put_time(text, "oldest_case", summary->oldest_s * 1000000);
    check_json_put_time(text, "newest_case", summary->newest_s * 1000000);
    text_format(text,
                ", \"immediate\": {\"one_in\": %" PRIu32 ", \"decided\": %" PRIu32 ", \"wrong\": %" PRIu32
                ", \"blank\": %" PRIu32,
                immediate->one_in, immediate->decided, immediate->wrong, immediate->blank);
    check_json_put_millionths(text, "error_rate", (uint64_t)immediate->wrong * CHECK_ONE / check->size);
    check_json_put_millionths(text, "low", immediate->low);
    check_json_put_millionths(text, "high", immediate->high);
    check_json_put_word(text, "finding", check_finding_name(immediate->finding));
    text_put_text(text, "}");
}

void check_json_put(struct text *text, const struct group_check *check) {
    const struct hash seed = group_check_seed(check);
    char position[DOCKET_POSITION_BYTES], hex[2 * HASH_BYTES + 1];
    text_format(text, "\"number\": %" PRIu64, check->link.number);
    check_json_put_word(text, "topic", check->link.topic);
    check_json_put_word(text, "stage", check_stage_name(check->stage));
    check_json_put_word(text, "checker", check->members[check->checker].name);
    check_json_put_time(text, "opened", check->opened_us);
    check_json_put_time(text, "ended", check->ended_us);
    for (uint32_t c = 0; c < check->classes_count; c++) {
        text_put_text(text, c > 0 ? ", " : ", \"hypotheses\": [");
        text_put_string(text, slice_of_text(check->classes[c]));
    }
    text_format(text, "], \"one_in\": %" PRIu32 ", \"by_class\": %s", check->one_in,
                check->is_by_class ? "true" : "false");
    text_format(text,
                ", \"cases\": %" PRIu32 ", \"size\": %" PRIu32 ", \"skipped\": %" PRIu64 ", \"left_out\": %" PRIu64,
                group_check_cases(check), check->size, check->skipped, check->left_out);
    check_json_put_word(text, "after", docket_position_text(&check->after, position));
    check_json_put_word(text, "position", docket_position_text(&check->until.at, position));
    bytes_to_hex(seed.bytes, HASH_BYTES, hex);
    check_json_put_word(text, "seed", group_check_is_drawn(check) ? hex : NULL);
    check_json_put_members(text, check);
    if (check->stage == CHECK_FINAL) check_json_put_summary(text, check);
}
