/* Texts in items are safe to print: wire/ has checked that they are UTF-8 without control characters. */
#include "cmd/recover/describe.h"
#include "cli/terminal/screen.h"

#include "api/render.h"
#include "base/check.h"
#include "codec/cbor.h"
#include "standing/dissent.h"
#include "text/text.h"
#include "wire/juries/group_check.h"
#include "wire/questions/answer_list.h"
#include "wire/renewal.h"

enum { QUANTUM_DIGITS = 9 };

void describe_quanta(int64_t quanta, char ret_text[QUANTA_TEXT_BYTES]) {
    uint64_t size = quanta < 0 ? 0 - (uint64_t)quanta : (uint64_t)quanta;
    uint64_t fraction = size % (uint64_t)QUANTA_PER_NAT;
    int digits = QUANTUM_DIGITS;
    const char *sign = quanta < 0 ? "-" : quanta > 0 ? "+" : "";
    for (; digits > 0 && fraction % 10 == 0; digits--) fraction /= 10;
    int bytes =
        snprintf(ret_text, QUANTA_TEXT_BYTES, "%s%llu", sign, (unsigned long long)(size / (uint64_t)QUANTA_PER_NAT));
    if (digits > 0) {
        (void)snprintf(ret_text + bytes, (size_t)(QUANTA_TEXT_BYTES - bytes), ".%0*llu", digits,
                       (unsigned long long)fraction);
    }
}

static void id_text(const struct question_id *id, char ret_text[2 * QUESTION_ID_BYTES + 1]) {
    bytes_to_hex(id->bytes, QUESTION_ID_BYTES, ret_text);
}

/* Titles are the longest. */
static void describe_print_text(FILE *out, struct slice text) {
    char copy[TITLE_BYTES_MAX + 1];
    (void)snprintf(copy, sizeof copy, "%.*s", (int)text.bytes, (const char *)text.data);
    screen_clean(copy);
    (void)fputs(copy, out);
}

static void print_ask(FILE *out, uint32_t member, const struct item_ask *ask, struct slice bytes) {
    struct question_id id;
    char hex[2 * QUESTION_ID_BYTES + 1];
    item_question_id(member, bytes, &id);
    id_text(&id, hex);
    (void)fprintf(out, "ask %s \"", hex);
    describe_print_text(out, ask->title);
    (void)fprintf(out, "\" %s:", question_mode_name(ask->mode));
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) {
        (void)fputs(i > 0 ? " | " : " ", out);
        describe_print_text(out, ask->hypotheses[i]);
    }
    if (ask->family.bytes == 0) return;
    (void)fputs("  (in family ", out);
    describe_print_text(out, ask->family);
    (void)fputs(")", out);
}

static void print_tell(FILE *out, const struct item_tell *tell) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    char number[QUANTA_TEXT_BYTES];
    id_text(&tell->question, hex);
    (void)fprintf(out, "tell %s ", hex);
    describe_print_text(out, tell->observation);
    if (tell->odds > 0)
        (void)fprintf(out, "  votes for hypothesis %llu, with odds of %u", (unsigned long long)tell->loglik[0] + 1,
                      tell->odds);
    else if (tell->is_value)
        (void)fprintf(out, "  value %lld, in units of its last decimal place", (long long)tell->loglik[0]);
    for (uint32_t i = 0; i < tell->loglik_count && !tell->is_value; i++) {
        describe_quanta(tell->loglik[i], number);
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "  ", number);
    }
    if (tell->has_content) (void)fputs("  (with content)", out);
}

static void print_reveal(FILE *out, const struct item *item) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    id_text(&item->reveal.question, hex);
    (void)fprintf(out, "reveal %s ", hex);
    if (item->reveal.hypothesis == OPENING_ORDINARY) {
        (void)fputs("an ordinary question", out);
    } else {
        (void)fprintf(out, "a canary, hypothesis %u is true", item->reveal.hypothesis + 1);
    }
}

static const char *describe_truth_kind(const struct item_truth *truth) {
    if (truth_is_draw(truth->value)) return truth->value == TRUTH_DRAWN ? "drawn" : "passed_over";
    if (truth->value == TRUTH_OUTAGE) return TRUTH_OUTAGE_WORD;
    return truth->is_correction ? "correction" : "truth";
}

static void describe_print_answer(FILE *out, const struct item *item) {
    char hex[2 * HASH_BYTES + 1];
    bytes_to_hex(item->answer.digest.bytes, HASH_BYTES, hex);
    (void)fprintf(out, "answer to the challenge of height %llu  %.16s", (unsigned long long)item->answer.height, hex);
}

static void print_about(FILE *out, const char *verb, const struct question_id *question, struct slice what) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    id_text(question, hex);
    (void)fprintf(out, "%s %s%s", verb, hex, what.bytes > 0 ? " " : "");
    describe_print_text(out, what);
}

static const char *change_name(enum change change) {
    switch (change) {
    case CHANGE_ADD: return "add";
    case CHANGE_REMOVE: return "remove";
    case CHANGE_KEY: return "replace-key";
    case CHANGE_THRESHOLD: return "threshold";
    case CHANGE_RULES: return "rules";
    case CHANGE_BUDGET: return "budget";
    case CHANGE_RAISE_FOR: return "raise-for";
    case CHANGE_WITHDRAW: return "withdraw";
    case CHANGE_READY: return "ready";
    }
    return "unknown";
}

static void print_reconfigure(FILE *out, const struct reconfigure *change) {
    if (!change_is_proposal(change->change)) {
        (void)fputs(change->change == CHANGE_READY ? "says that the admitted key is ready" : "withdraws its proposal",
                    out);
        return;
    }
    (void)fprintf(out, "proposes to end epoch %llu: %s", (unsigned long long)change->epoch,
                  change_name(change->change));
    if (change->change == CHANGE_THRESHOLD) {
        (void)fprintf(out, " %u/%u", change->threshold.numerator, change->threshold.denominator);
        return;
    }
    if (change->change == CHANGE_RULES) {
        (void)fprintf(out, " %u", change->rules);
        return;
    }
    if (change->change == CHANGE_RAISE_FOR) {
        (void)(change->raise_for_s == RAISE_FOR_EVER ? fputs(" ever", out)
                                                     : fprintf(out, " %us", change->raise_for_s));
        return;
    }
    if (change->change == CHANGE_BUDGET) {
        (void)fprintf(out, " %llu", (unsigned long long)change->budget);
        return;
    }
    (void)fprintf(out, " at place %u ", change->member);
    describe_print_text(out, change->name);
}

void describe_print_item(FILE *out, uint32_t member, const struct item *item, struct slice bytes) {
    switch (item->kind) {
    case ITEM_ASK: print_ask(out, member, &item->ask, bytes); break;
    case ITEM_TELL: print_tell(out, &item->tell); break;
    case ITEM_RETRACT: print_about(out, "retract", &item->retract.question, item->retract.observation); break;
    case ITEM_CLOSE: print_about(out, "close", &item->close.question, slice_of("", 0)); break;
    case ITEM_ANSWER: describe_print_answer(out, item); break;
    case ITEM_RECONFIGURE: print_reconfigure(out, &item->reconfigure); break;
    case ITEM_LEVEL: (void)fprintf(out, "reports partition level %s", level_name(item->level)); break;
    case ITEM_REVEAL: print_reveal(out, item); break;
    case ITEM_CLOSE_FAMILY:
        (void)fputs("close family ", out);
        describe_print_text(out, item->close_family.family);
        break;
    case ITEM_CHECK:
        (void)fprintf(out, "%s for spot check %llu of ", check_step_name(item->check.step),
                      (unsigned long long)item->check.number);
        describe_print_text(out, item->check.topic);
        break;
    case ITEM_TRUTH:
        print_about(out, describe_truth_kind(&item->truth), &item->truth.question, slice_of("", 0));
        if (item->truth.value >= 0) (void)fprintf(out, ": hypothesis %d is true", (int)item->truth.value + 1);
        break;
    case ITEM_TOPIC:
        (void)fputs(item->topic.is_end ? "proposes to end topic " : "proposes terms for topic ", out);
        describe_print_text(out, item->topic.name);
        break;
    }
    const struct item_subject *subject = item_subject_of(item);
    if (subject != NULL) {
        (void)fprintf(out, "  in %.*s: ", (int)subject->topic.bytes, (const char *)subject->topic.data);
        describe_print_text(out, subject->text);
    }
    (void)fputc('\n', out);
}

static json_t *text_json(struct slice text) { return json_stringn((const char *)text.data, text.bytes); }

static json_t *ask_json(uint32_t member, const struct item_ask *ask, struct slice bytes) {
    struct question_id id;
    char commitment[2 * HASH_BYTES + 1];
    char hex[2 * QUESTION_ID_BYTES + 1];
    json_t *hypotheses = json_array();
    item_question_id(member, bytes, &id);
    id_text(&id, hex);
    for (uint32_t i = 0; i < ask->hypotheses_count; i++) {
        MUST(json_array_append_new(hypotheses, text_json(ask->hypotheses[i])));
    }
    bytes_to_hex(ask->commitment.bytes, HASH_BYTES, commitment);
    return json_pack("{s:s, s:s, s:o, s:s, s:o, s:s, s:o}", "kind", "ask", "question", hex, "title",
                     text_json(ask->title), "mode", question_mode_name(ask->mode), "hypotheses", hypotheses,
                     "commitment", commitment, "family",
                     ask->family.bytes > 0 ? text_json(ask->family) : json_null());
}

static json_t *tell_json(const struct item_tell *tell) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    json_t *quanta = json_array();
    json_t *content = json_null();
    id_text(&tell->question, hex);
    for (uint32_t i = 0; i < tell->loglik_count; i++) {
        MUST(json_array_append_new(quanta, json_integer(tell->loglik[i])));
    }
    if (tell->has_content) {
        char hash[2 * HASH_BYTES + 1];
        bytes_to_hex(tell->content.bytes, HASH_BYTES, hash);
        content = json_string(hash);
    }
    return json_pack("{s:s, s:s, s:o, s:o, s:o, s:I, s:o*}", "kind", "tell", "question", hex, "observation",
                     text_json(tell->observation), tell->is_value ? "value_units" : "quanta", quanta, "content",
                     content, "observed_us", (json_int_t)tell->observed_us, "odds",
                     tell->odds > 0 ? json_integer(tell->odds) : NULL);
}

static json_t *about_json(const char *kind, const struct question_id *question) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    id_text(question, hex);
    return json_pack("{s:s, s:s}", "kind", kind, "question", hex);
}

static json_t *retract_json(const struct item *item) {
    json_t *json = about_json("retract", &item->retract.question);
    MUST(json_object_set_new(json, "observation", text_json(item->retract.observation)));
    return json;
}

/* Anyone with the salt and the question can check the opening. */
static json_t *reveal_json(const struct item *item) {
    char salt[2 * COMMITMENT_SALT_BYTES + 1];
    bool is_canary = item->reveal.hypothesis != OPENING_ORDINARY;
    json_t *json = about_json("reveal", &item->reveal.question);
    bytes_to_hex(item->reveal.salt, COMMITMENT_SALT_BYTES, salt);
    MUST(json_object_set_new(json, "salt", json_string(salt)));
    MUST(json_object_set_new(json, "hypothesis", is_canary ? json_integer(item->reveal.hypothesis) : json_null()));
    return json;
}

static json_t *describe_truth_json(const struct item_truth *truth) {
    json_t *json = about_json(describe_truth_kind(truth), &truth->question);
    MUST(json_object_set_new(json, "hypothesis", truth->value >= 0 ? json_integer(truth->value) : json_null()));
    return json;
}

static json_t *describe_answer_json(const struct item *item) {
    char hex[2 * HASH_BYTES + 1];
    bytes_to_hex(item->answer.digest.bytes, HASH_BYTES, hex);
    return json_pack("{s:s, s:I, s:s}", "kind", "answer", "height", (json_int_t)item->answer.height, "digest", hex);
}

static json_t *reconfigure_json(const struct reconfigure *change) {
    char key[2 * KEY_BYTES + 1];
    bytes_to_hex(change->key, KEY_BYTES, key);
    bool has_key = change->change == CHANGE_ADD || change->change == CHANGE_KEY;
    json_t *json = json_pack("{s:s, s:I, s:s}", "kind", "reconfigure", "epoch", (json_int_t)change->epoch, "change",
                             change_name(change->change));
    if (change->change == CHANGE_THRESHOLD) {
        char threshold[32];
        (void)snprintf(threshold, sizeof threshold, "%u/%u", change->threshold.numerator,
                       change->threshold.denominator);
        MUST(json_object_set_new(json, "threshold", json_string(threshold)));
        return json;
    }
    if (change->change == CHANGE_RULES) {
        MUST(json_object_set_new(json, "rules", json_integer(change->rules)));
        return json;
    }
    if (change->change == CHANGE_RAISE_FOR) {
        MUST(json_object_set_new(json, "raise_for",
                                 change->raise_for_s == RAISE_FOR_EVER ? json_string("ever")
                                                                       : json_integer(change->raise_for_s)));
        return json;
    }
    if (change->change == CHANGE_BUDGET) {
        MUST(json_object_set_new(json, "budget", json_integer((json_int_t)change->budget)));
        return json;
    }
    if (!change_is_proposal(change->change)) return json;
    MUST(json_object_set_new(json, "place", json_integer(change->member)));
    if (change->name.bytes > 0) MUST(json_object_set_new(json, "name", text_json(change->name)));
    if (has_key) MUST(json_object_set_new(json, "key", json_string(key)));
    return json;
}

static json_t *item_json(uint32_t member, const struct item *item, struct slice bytes) {
    switch (item->kind) {
    case ITEM_ASK: return ask_json(member, &item->ask, bytes);
    case ITEM_TELL: return tell_json(&item->tell);
    case ITEM_RETRACT: return retract_json(item);
    case ITEM_CLOSE: return about_json("close", &item->close.question);
    case ITEM_ANSWER: return describe_answer_json(item);
    case ITEM_RECONFIGURE: return reconfigure_json(&item->reconfigure);
    case ITEM_LEVEL: return json_pack("{s:s, s:s}", "kind", "level", "level", level_name(item->level));
    case ITEM_REVEAL: return reveal_json(item);
    case ITEM_CLOSE_FAMILY:
        return json_pack("{s:s, s:o}", "kind", "close_family", "family", text_json(item->close_family.family));
    case ITEM_CHECK:
        return json_pack("{s:s, s:o, s:I, s:s}", "kind", "spot_check", "topic", text_json(item->check.topic),
                         "number", (json_int_t)text_readable(item->check.number), "step",
                         check_step_name(item->check.step));
    case ITEM_TRUTH: return describe_truth_json(&item->truth);
    case ITEM_TOPIC:
        return json_pack("{s:s, s:o, s:b}", "kind", "topic", "topic", text_json(item->topic.name), "end",
                         item->topic.is_end);
    }
    return NULL;
}

json_t *describe_item(uint32_t member, const struct item *item, struct slice bytes) {
    json_t *json = item_json(member, item, bytes);
    const struct item_subject *subject = item_subject_of(item);
    CHECK(json != NULL);
    if (subject == NULL) return json;
    MUST(json_object_set_new(json, "topic", text_json(subject->topic)));
    MUST(json_object_set_new(json, "subject", text_json(subject->text)));
    if (item->kind != ITEM_TELL) return json;
    const struct report_marks *marks = &item->tell.marks;
    if (marks->reach != REACH_ITSELF)
        MUST(json_object_set_new(json, "reach", json_string(reach_names[marks->reach])));
    if (marks->until_us > 0) MUST(json_object_set_new(json, "until_us", json_integer((json_int_t)marks->until_us)));
    if (marks->is_by_hand) MUST(json_object_set_new(json, "by_hand", json_true()));
    return json;
}

/* Records. */

/* The detector's name, or its number if this release doesn't know it. */
static const char *detector_text(uint32_t detector, char buffer[16]) {
    if (detector >= 1 && detector <= DETECTORS) return detector_name((enum detector)(detector - 1));
    if (detector == DISSENT_DETECTOR) return "dissent";
    (void)snprintf(buffer, 16, "%u", detector);
    return buffer;
}

static const char *describe_name_of(const struct roster *roster, uint32_t member) {
    return roster_has(roster, member) ? screen_name(roster->names[member]) : "?";
}

static json_t *verdict_json(struct slice leaf) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    struct record_belief belief;
    enum record_kind kind;
    if (record_belief_read(leaf, &kind, &belief) != STATUS_OK) return NULL;
    json_t *json = about_json("verdict", &belief.question);
    MUST(json_object_set_new(json, "title", text_json(belief.title)));
    MUST(json_object_set_new(json, "status", json_string(render_status_name(belief.status))));
    MUST(json_object_set_new(json, "top", text_json(record_outcome(&belief, value))));
    MUST(json_object_set_new(json, "flip_margin", json_integer(belief.flip_margin)));
    return json;
}

static json_t *suspicion_json(struct slice leaf) {
    struct record_suspicion suspicion;
    char buffer[16];
    if (record_suspicion_read(leaf, &suspicion) != STATUS_OK) return NULL;
    return json_pack("{s:s, s:i, s:s, s:i, s:f}", "kind", "suspicion", "member", (int)suspicion.member, "detector",
                     detector_text(suspicion.detector, buffer), "family", (int)suspicion.family, "ratio",
                     (double)suspicion.ratio / STANDING_ONE);
}

static json_t *calibration_json(struct slice leaf) {
    struct record_calibration calibration;
    char root[2 * HASH_BYTES + 1];
    if (record_calibration_read(leaf, &calibration) != STATUS_OK) return NULL;
    bytes_to_hex(calibration.results.bytes, HASH_BYTES, root);
    return json_pack("{s:s, s:o, s:i, s:i, s:i, s:i, s:b, s:b, s:s}", "kind", "calibration", "family",
                     text_json(calibration.family), "labels", (int)calibration.labels, "questions",
                     (int)calibration.questions, "decided", (int)calibration.decided, "canaries",
                     (int)calibration.canaries, "leak", calibration.leak, "alarm", calibration.alarm, "results",
                     root);
}

static json_t *renewal_json(struct slice leaf) {
    struct renewal renewal;
    uint64_t last, next;
    if (record_renewal_read(leaf, &renewal, &last, &next) != STATUS_OK) return NULL;
    return json_pack("{s:s, s:i, s:I, s:I}", "kind", "renewal", "member", (int)renewal.member, "last",
                     (json_int_t)last, "first", (json_int_t)next + 1);
}

/* The members that it names, each with its place. */
static json_t *epoch_json(struct slice leaf) {
    struct roster roster;
    char threshold[32];
    if (roster_read(leaf, &roster) != STATUS_OK) return NULL;
    json_t *members = json_array();
    for (uint32_t m = 0; m < roster.members; m++) {
        char key[2 * KEY_BYTES + 1];
        if (!roster_has(&roster, m)) continue;
        bytes_to_hex(roster.keys[m], KEY_BYTES, key);
        MUST(json_array_append_new(
            members, json_pack("{s:i, s:s, s:s}", "place", (int)m, "name", roster.names[m], "key", key)));
    }
    (void)snprintf(threshold, sizeof threshold, "%u/%u", roster.threshold.numerator, roster.threshold.denominator);
    return json_pack("{s:s, s:I, s:I, s:s, s:I, s:i, s:o}", "kind", "epoch", "epoch", (json_int_t)roster.epoch,
                     "after", (json_int_t)roster.height, "threshold", threshold, "rules", (json_int_t)roster.rules,
                     "places", (int)roster.members, "members", members);
}

static bool print_epoch(FILE *out, const struct roster *roster, struct slice leaf) {
    struct roster next;
    bool is_first = true;
    (void)roster;
    if (roster_read(leaf, &next) != STATUS_OK) return false;
    (void)fprintf(out, "epoch %llu begins: %u members at %u places, threshold %u/%u", (unsigned long long)next.epoch,
                  roster_heads(&next), next.members, next.threshold.numerator, next.threshold.denominator);
    if (next.rules > RULES_FIRST) (void)fprintf(out, ", rules %u", next.rules);
    (void)fputc(':', out);
    for (uint32_t m = 0; m < next.members; m++) {
        if (!roster_has(&next, m)) continue;
        (void)fprintf(out, "%s %u %s", is_first ? "" : ",", m, screen_name(next.names[m]));
        is_first = false;
    }
    (void)fputc('\n', out);
    return true;
}

static bool print_verdict(FILE *out, const struct roster *roster, struct slice leaf) {
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    struct record_belief belief;
    enum record_kind kind;
    (void)roster;
    if (record_belief_read(leaf, &kind, &belief) != STATUS_OK) return false;
    print_about(out, "verdict", &belief.question, belief.title);
    (void)fprintf(out, "  %s: ", render_status_name(belief.status));
    describe_print_text(out, record_outcome(&belief, value));
    if (belief.about.unit.bytes > 0) (void)fputc(' ', out);
    describe_print_text(out, belief.about.unit);
    (void)fprintf(out, ", flip margin %u\n", belief.flip_margin);
    return true;
}

static bool print_suspicion(FILE *out, const struct roster *roster, struct slice leaf) {
    struct record_suspicion suspicion;
    char buffer[16];
    if (record_suspicion_read(leaf, &suspicion) != STATUS_OK) return false;
    (void)fprintf(out, "suspicion of %s: %s at %.0f %% of its threshold\n",
                  describe_name_of(roster, suspicion.member), detector_text(suspicion.detector, buffer),
                  100.0 * suspicion.ratio / STANDING_ONE);
    return true;
}

static bool print_calibration(FILE *out, const struct roster *roster, struct slice leaf) {
    struct record_calibration calibration;
    char root[2 * HASH_BYTES + 1];
    (void)roster;
    if (record_calibration_read(leaf, &calibration) != STATUS_OK) return false;
    bytes_to_hex(calibration.results.bytes, HASH_BYTES, root);
    (void)fputs("calibration of the family ", out);
    describe_print_text(out, calibration.family);
    (void)fprintf(out, ": %u of %u questions decided, %u canaries, results %.16s\n", calibration.decided,
                  calibration.questions, calibration.canaries, root);
    return true;
}

static bool print_renewal(FILE *out, const struct roster *roster, struct slice leaf) {
    struct renewal renewal;
    uint64_t last, next;
    if (record_renewal_read(leaf, &renewal, &last, &next) != STATUS_OK) return false;
    (void)fprintf(out, "%s's lane reopens: its last batch was %llu, the next one is %llu\n",
                  describe_name_of(roster, renewal.member), (unsigned long long)last, (unsigned long long)next + 1);
    return true;
}

static bool describe_print_check(FILE *out, const struct roster *roster, struct slice leaf) {
    struct group_check check;
    (void)roster;
    if (group_check_read(leaf, &check) != STATUS_OK) return false;
    (void)fprintf(out, "spot check %llu of %s by %s, with %u cases: %s\n", (unsigned long long)check.link.number,
                  check.link.topic, check.members[check.checker].name, group_check_cases(&check),
                  check_stage_name(check.stage));
    return true;
}

static json_t *describe_check_json(struct slice leaf) {
    struct group_check check;
    if (group_check_read(leaf, &check) != STATUS_OK) return NULL;
    return json_pack("{s:s, s:s, s:I, s:s, s:i, s:s}", "kind", "spot_check", "topic", check.link.topic, "number",
                     (json_int_t)check.link.number, "checker", check.members[check.checker].name, "cases",
                     (int)group_check_cases(&check), "stage", check_stage_name(check.stage));
}

static uint64_t describe_count_answers(const struct answer_record *record) {
    uint64_t count = 0;
    for (size_t i = 0; i < record->rows.bytes; i++) count += record->rows.data[i] == '\n';
    return count;
}

static bool describe_print_answers(FILE *out, const struct roster *roster, struct slice leaf) {
    struct answer_record record;
    (void)roster;
    if (answer_record_read(leaf, &record) != STATUS_OK) return false;
    const unsigned long long before = record.before.number;
    (void)fprintf(out, "answers %llu to %llu of %s\n", before + 1, before + describe_count_answers(&record),
                  record.link.topic);
    return true;
}

static json_t *describe_answers_json(struct slice leaf) {
    struct answer_record record;
    if (answer_record_read(leaf, &record) != STATUS_OK) return NULL;
    return json_pack("{s:s, s:s, s:I, s:I}", "kind", "answers", "topic", record.link.topic, "after",
                     (json_int_t)record.before.number, "count", (json_int_t)describe_count_answers(&record));
}

/* The record kinds worth showing that are not part of a batch. */
static const struct {
    enum record_kind kind;
    bool (*print)(FILE *out, const struct roster *roster, struct slice leaf);
    json_t *(*json)(struct slice leaf);
} records[] = {
    {RECORD_VERDICT, print_verdict, verdict_json},
    {RECORD_SUSPICION, print_suspicion, suspicion_json},
    {RECORD_CALIBRATION, print_calibration, calibration_json},
    {RECORD_EPOCH, print_epoch, epoch_json},
    {RECORD_RENEWAL, print_renewal, renewal_json},
    {RECORD_SPOT_CHECK, describe_print_check, describe_check_json},
    {RECORD_ANSWERS, describe_print_answers, describe_answers_json},
};
enum { RECORDS = sizeof records / sizeof records[0] };

/* The row of a leaf, or RECORDS: headers are tagged, and all records begin with an array and a number. */
static size_t describe_row_of(struct slice leaf) {
    struct reader reader = reader_of(leaf);
    uint64_t count;
    uint64_t kind;
    size_t row = 0;
    if (cbor_take_array(&reader, &count) != STATUS_OK || cbor_take_uint(&reader, &kind) != STATUS_OK) return RECORDS;
    while (row < RECORDS && (uint64_t)records[row].kind != kind) row++;
    return row;
}

bool describe_print_record(FILE *out, const char *indent, const struct roster *roster, struct slice leaf) {
    size_t row = describe_row_of(leaf);
    if (row == RECORDS) return false;
    (void)fputs(indent, out);
    if (!records[row].print(out, roster, leaf)) (void)fputs("a record that cannot be read\n", out);
    return true;
}

json_t *describe_record(struct slice leaf) {
    size_t row = describe_row_of(leaf);
    return row < RECORDS ? records[row].json(leaf) : NULL;
}
