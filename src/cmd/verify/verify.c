/* credimus verify: checks a certificate offline, using only the genesis. For scripts, the exit status distinguishes
 * an invalid certificate from a valid one that fails the requirements. */
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "base/decimal.h"
#include "cmd/command.h"
#include "cmd/options.h"
#include "cmd/terminal/screen.h"
#include "cmd/verify/pinned.h"
#include "cmd/verify/signers.h"
#include "node/config.h"
#include "node/keys.h"
#include "verifier/probability.h"
#include "verifier/verify.h"

#include "api/render.h"
#include "codec/rfc3339.h"

enum {
    OPTION_GENESIS,
    OPTION_EXPECT,
    OPTION_THRESHOLD,
    OPTION_MIN_MARGIN,
    OPTION_MIN_PROBABILITY,
    OPTION_TITLE,
    OPTION_ROSTER,
    OPTION_MAX_AGE
};

/* An extra exit status: the certificate is valid but fails the requirements. The numbers match credimus_judge
 * (credimus/verify.h). */
enum { VERIFY_UNEXPECTED = 3 };

/* 1 with 12 fractional bits (wire/calibrated.h). */
#define Q12_ONE 4096.0

static const struct option_spec options[] = {
    {"genesis", "FILE", "the group's genesis.json, from a source you trust", 0},
    {"expect", "HYPOTHESIS", "require a decision for this hypothesis or number", 0},
    {"threshold", "FRACTION", "require signatures from at least this share of the members, like 9/10", 0},
    {"min-margin", "M", "require that at least this many members would have had to lie to change it", 0},
    {"min-probability", "P", "require at least this probability, like 0.9", 0},
    {"title", "TEXT", "require exactly this title, so that a certificate for another question can't pass", 0},
    PINNED_OPTION,
    {"max-age", "TIME", "require a certificate no older than this, like 90s, 2h or 7d; a standing verdict can change",
     0},
    {0},
};

/* For display only: quanta per nat, and the limit that avoids rounding up to certainty. */
#define NAT       1e9
#define SHOWN_MAX 0.999999

/* Everything large is here, on the heap. */
struct verify_case {
    struct genesis genesis;
    struct pinned pinned;
    struct verify_policy policy;
    struct verify_result result;
    uint8_t file[CERTIFICATE_BYTES_MAX];
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

/* Copies a text of the certificate, for a terminal. */
static const char *verify_text_of(struct slice text, char *buffer, size_t bytes) {
    (void)snprintf(buffer, bytes, "%.*s", (int)text.bytes, (const char *)text.data);
    screen_clean(buffer);
    return buffer;
}

/* The leading hypothesis's probability, for display; comparisons use verifier/probability.h. */
static double shown_probability(const struct record_belief *belief) {
    double sum = 0;
    for (uint32_t i = 0; i < belief->hypotheses_count; i++) sum += exp((double)belief->log_odds[i] / NAT);
    return 1 / sum;
}

static json_t *skills_json(const struct verify_case *file) {
    json_t *skills = json_array();
    for (uint32_t m = 0; m < file->result.calibration.members; m++) {
        const struct record_skill *skill = &file->result.calibration.skills[m];
        if (!roster_has(&file->result.roster, m)) continue;
        json_t *json = json_pack("{s:s, s:i, s:f, s:i, s:b}", "name", file->result.roster.names[m], "reports",
                                 (int)skill->reports, "skill", (double)skill->skill / Q12_ONE, "group",
                                 (int)skill->group, "discounted", skill->discounted);
        CHECK(json != NULL);
        MUST(json_array_append_new(skills, json));
    }
    return skills;
}

static int print_calibration_json(const struct verify_case *file) {
    const struct record_calibration *calibration = &file->result.calibration;
    char family[FAMILY_BYTES_MAX + 1];
    char results[2 * HASH_BYTES + 1];
    bytes_to_hex(calibration->results.bytes, HASH_BYTES, results);
    json_t *json =
        json_pack("{s:b, s:s, s:i, s:i, s:i, s:i, s:b, s:b, s:I, s:s, s:o}", "ok", 1, "family",
                  verify_text_of(calibration->family, family, sizeof family), "labels", (int)calibration->labels,
                  "questions", (int)calibration->questions, "decided", (int)calibration->decided, "canaries",
                  (int)calibration->canaries, "leak", calibration->leak, "alarm", calibration->alarm, "version",
                  (json_int_t)calibration->version, "results", results, "skills", skills_json(file));
    signers_add(json, &file->result);
    command_print_json(json, 0);
    return COMMAND_DONE;
}

/* Adds the fields of a numeric verdict, whose probability is given as 0. */
static void verify_add_number(json_t *json, const struct record_belief *belief) {
    char unit[UNIT_BYTES_MAX + 1];
    if (!belief->about.is_number) return;
    MUST(json_object_del(json, "probability"));
    MUST(json_object_set_new(json, "unit", json_string(verify_text_of(belief->about.unit, unit, sizeof unit))));
}

static int verify_print_json(const struct verify_case *file) {
    const struct verify_result *result = &file->result;
    const struct record_belief *belief = &result->belief;
    char question[2 * QUESTION_ID_BYTES + 1];
    char title[TITLE_BYTES_MAX + 1];
    char top[HYPOTHESIS_BYTES_MAX + 1];
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, question);
    const char *name = verify_text_of(record_outcome(belief, value), top, sizeof top);
    json_t *json =
        json_pack("{s:b, s:s, s:s, s:s, s:s?, s:f, s:i}", "ok", 1, "question", question, "title",
                  verify_text_of(belief->title, title, sizeof title), "status", render_status_name(belief->status),
                  "outcome", belief->status == QUESTION_DECIDED ? name : NULL, "probability",
                  belief->about.is_number ? 0 : shown_probability(belief), "flip_margin", (int)belief->flip_margin);
    verify_add_number(json, belief);
    signers_add(json, &file->result);
    command_print_json(json, 0);
    return COMMAND_DONE;
}

static int print_calibration_report(const struct verify_case *file) {
    const struct record_calibration *calibration = &file->result.calibration;
    char text[FAMILY_BYTES_MAX + 1];
    char results[2 * HASH_BYTES + 1];
    bytes_to_hex(calibration->results.bytes, HASH_BYTES, results);
    (void)printf("OK  the calibration of the family %s\n", verify_text_of(calibration->family, text, sizeof text));
    (void)printf("  %u of %u questions decided%s, %u canaries%s%s\n", calibration->decided, calibration->questions,
                 calibration->version > 1 ? " (right about 95 times in 100)" : "", calibration->canaries,
                 calibration->leak ? ", LEAK" : "", calibration->alarm ? ", ALARM" : "");
    (void)printf("  skill:");
    for (uint32_t m = 0; m < calibration->members; m++) {
        if (!roster_has(&file->result.roster, m)) continue;
        (void)printf(" %s %+.2f", screen_name(file->result.roster.names[m]),
                     (double)calibration->skills[m].skill / Q12_ONE);
    }
    (void)printf("\n  labels under the root %s\n", results);
    signers_print(&file->result);
    return COMMAND_DONE;
}

static void print_amount(const struct record_belief *belief, int64_t amount) {
    char unit[UNIT_BYTES_MAX + 1];
    uint8_t bytes[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    about_put_value(&writer, &belief->about, amount);
    (void)printf("%.*s%s%s", (int)writer.bytes, (const char *)bytes, belief->about.unit.bytes > 0 ? " " : "",
                 verify_text_of(belief->about.unit, unit, sizeof unit));
}

static void print_number(const struct record_belief *belief) {
    (void)printf("  %s: ", render_status_name(belief->status));
    print_amount(belief, belief->status == QUESTION_DECIDED ? belief->verdict : belief->value);
    (void)printf(", within ");
    print_amount(belief, belief->tolerance);
    (void)putchar('\n');
}

static void print_leading(const struct record_belief *belief) {
    char text[HYPOTHESIS_BYTES_MAX + 1];
    double probability = shown_probability(belief);
    (void)printf("  %s: %s, probability %s%.6f\n", render_status_name(belief->status),
                 verify_text_of(belief->hypotheses[belief->top], text, sizeof text),
                 probability > SHOWN_MAX ? "above " : "", fmin(probability, SHOWN_MAX));
}

/* Warns that the verdict may have changed since. */
static void print_standing(const struct record_belief *belief) {
    char time[RFC3339_BYTES];
    if (belief->about.lifetime_us == 0 || belief->is_closed) return;
    rfc3339_put(belief->verdict_time_us, RFC3339_MICROS, time);
    if (belief->verdict_height > 0)
        (void)printf("  the question stays open: this verdict has stood since %s, height %llu, and may change\n",
                     time, (unsigned long long)belief->verdict_height);
    else
        (void)printf("  the question stays open, and has had no verdict yet\n");
}

static int print_report(const struct verify_case *file) {
    const struct verify_result *result = &file->result;
    const struct record_belief *belief = &result->belief;
    char text[TITLE_BYTES_MAX + 1];
    (void)printf("OK  %s\n", verify_text_of(belief->title, text, sizeof text));
    if (belief->about.is_number)
        print_number(belief);
    else
        print_leading(belief);
    (void)printf("  %u of %u members would have had to lie to change this\n", belief->flip_margin,
                 roster_heads(&file->result.roster));
    print_standing(belief);
    signers_print(&file->result);
    return COMMAND_DONE;
}

/* Up to the signatures a step can fail in many ways, so the status is worth adding. */
static int verify_refuse_invalid(const struct invocation *invocation, struct verify_case *file,
                                 struct slice certificate, enum verify_step step, enum status status) {
    const char *path = invocation->arguments[0], *error = status_name(status);
    if (verify_is_foreign(certificate, &file->genesis, file->scratch, sizeof file->scratch))
        return command_refuse(invocation, error,
                              "REFUSED %s: this certificate belongs to another group; check --genesis", path);
    if (step > VERIFY_NOTE) return command_refuse(invocation, error, "REFUSED %s: %s", path, verify_step_fault(step));
    return command_refuse(invocation, error, "REFUSED %s: %s (%s)%s", path, verify_step_fault(step),
                          status_text(status), pinned_hint(&file->pinned, status));
}

/* What a valid certificate says, next to what was asked of it. */
static void verify_put_shortfall(const struct invocation *invocation, const struct verify_result *result,
                                 enum verify_step step, char *ret_text, size_t bytes) {
    const struct record_belief *belief = &result->belief;
    char outcome[HYPOTHESIS_BYTES_MAX + 1];
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    if (step == VERIFY_MORE_HEADS)
        (void)snprintf(ret_text, bytes, "%u of %u members signed and you asked for %s", result->signers,
                       roster_heads(&result->roster), option_text(invocation, OPTION_THRESHOLD, ""));
    else if (step != VERIFY_MORE_WEIGHT && result->is_calibration)
        (void)snprintf(ret_text, bytes, "it is about a family, not a question");
    else if (step == VERIFY_OUTCOME && belief->status != QUESTION_DECIDED)
        (void)snprintf(ret_text, bytes, "the question is %s and you expected \"%s\"",
                       render_status_name(belief->status), option_text(invocation, OPTION_EXPECT, ""));
    else if (step == VERIFY_OUTCOME)
        (void)snprintf(ret_text, bytes, "the verdict is \"%s\" and you expected \"%s\"",
                       verify_text_of(record_outcome(belief, value), outcome, sizeof outcome),
                       option_text(invocation, OPTION_EXPECT, ""));
    else if (step == VERIFY_MARGIN)
        (void)snprintf(ret_text, bytes, "its margin is %u and you asked for %s", belief->flip_margin,
                       option_text(invocation, OPTION_MIN_MARGIN, ""));
    else if (step == VERIFY_PROBABILITY && !belief->about.is_number)
        (void)snprintf(ret_text, bytes, "its probability is %.6f and you asked for %s",
                       fmin(floor(shown_probability(belief) * 1e6) / 1e6, SHOWN_MAX),
                       option_text(invocation, OPTION_MIN_PROBABILITY, ""));
    else
        (void)snprintf(ret_text, bytes, "%s", verify_step_fault(step));
}

/* A failed check leaves no result, so a valid certificate is read again without the requirements. */
static int verify_refuse(const struct invocation *invocation, struct verify_case *file, struct slice certificate,
                         enum verify_step step, enum status status) {
    const struct verify_policy lenient = {.pinned = file->policy.pinned};
    char shortfall[2 * HYPOTHESIS_BYTES_MAX + 128];
    enum verify_step last;
    if (!verify_step_is_policy(step)) return verify_refuse_invalid(invocation, file, certificate, step, status);
    MUST(verify_certificate(certificate, &file->genesis, &lenient, file->scratch, sizeof file->scratch, &file->result,
                            &last));
    verify_put_shortfall(invocation, &file->result, step, shortfall, sizeof shortfall);
    (void)command_refuse(invocation, status_name(status), "NOT AS ASKED %s: valid, but %s", invocation->arguments[0],
                         shortfall);
    return VERIFY_UNEXPECTED;
}

/* Titles are compared byte by byte, so that another question's certificate can't pass. */
static int check_title(const struct invocation *invocation, const struct verify_case *file) {
    char title[TITLE_BYTES_MAX + 1] = "";
    const char *wanted = option_text(invocation, OPTION_TITLE, NULL);
    if (wanted == NULL) return COMMAND_DONE;
    if (!file->result.is_calibration) (void)verify_text_of(file->result.belief.title, title, sizeof title);
    if (!file->result.is_calibration && strcmp(title, wanted) == 0) return COMMAND_DONE;
    (void)command_refuse(invocation, status_name(STATUS_WRONG_OUTCOME), "NOT AS ASKED %s: valid, but it is about: %s",
                         invocation->arguments[0],
                         file->result.is_calibration ? "the calibration of a family" : title);
    return VERIFY_UNEXPECTED;
}

/* Uses this machine's clock; a certificate dated in the future counts as fresh. */
static int check_age(const struct invocation *invocation, const struct verify_case *file) {
    uint64_t most_us, now_us = (uint64_t)time(NULL) * 1000000;
    char text[RFC3339_BYTES];
    const char *age = option_text(invocation, OPTION_MAX_AGE, NULL);
    if (age == NULL) return COMMAND_DONE;
    if (options_duration(age, &most_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "max-age", age);
    if (most_us >= now_us || file->result.state.time_us >= now_us - most_us) return COMMAND_DONE;
    rfc3339_put(file->result.state.time_us, RFC3339_MICROS, text);
    (void)command_refuse(invocation, status_name(STATUS_STALE),
                         "NOT AS ASKED %s: valid, but older than --max-age allows: it dates from %s",
                         invocation->arguments[0], text);
    return VERIFY_UNEXPECTED;
}

static int verify_check_file(const struct invocation *invocation, struct verify_case *file) {
    struct config_detail detail;
    size_t bytes;
    enum verify_step step;
    enum status status = genesis_load(option_text(invocation, OPTION_GENESIS, ""), &file->genesis, &detail);
    if (status != STATUS_OK) {
        (void)command_refuse(invocation, status_name(status), "%s", detail.text);
        return COMMAND_USAGE;
    }
    int code = pinned_load(invocation, OPTION_ROSTER, &file->genesis, &file->pinned);
    if (code != COMMAND_DONE) return code;
    file->policy.pinned = file->pinned.trusted;
    status = file_read(invocation->arguments[0], false, file->file, sizeof file->file, &bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    status = verify_certificate(slice_of(file->file, bytes), &file->genesis, &file->policy, file->scratch,
                                sizeof file->scratch, &file->result, &step);
    if (status != STATUS_OK) return verify_refuse(invocation, file, slice_of(file->file, bytes), step, status);
    code = check_title(invocation, file);
    if (code == COMMAND_DONE) code = check_age(invocation, file);
    if (code != COMMAND_DONE) return code;
    if (file->result.is_calibration) {
        return invocation->json ? print_calibration_json(file) : print_calibration_report(file);
    }
    return invocation->json ? verify_print_json(file) : print_report(file);
}

/* Parsed exactly, without floating point. */
static int verify_take_probability(const struct invocation *invocation, int64_t *ret_probability) {
    const char *text = option_text(invocation, OPTION_MIN_PROBABILITY, "0");
    enum status status = decimal_parse(slice_of_text(text), PROBABILITY_SCALE, ret_probability);
    if (status == STATUS_OK && *ret_probability >= 0 && *ret_probability <= PROBABILITY_ONE) return COMMAND_DONE;
    return command_misuse(invocation, "--min-probability %s: expected a decimal from 0 to 1 with at most %d places",
                          text, PROBABILITY_SCALE);
}

static int verify_take_policy(const struct invocation *invocation, struct verify_policy *policy) {
    uint64_t margin;
    policy->has_expect = option_given(invocation, OPTION_EXPECT);
    policy->expect = slice_of_text(option_text(invocation, OPTION_EXPECT, ""));
    policy->has_threshold = option_given(invocation, OPTION_THRESHOLD);
    int code = option_threshold(invocation, OPTION_THRESHOLD, THRESHOLD_DEFAULT, &policy->threshold);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_MIN_MARGIN, 0, MEMBERS_MAX, 0, &margin);
    if (code == COMMAND_DONE) code = verify_take_probability(invocation, &policy->min_probability);
    if (code == COMMAND_DONE) policy->min_margin = (uint32_t)margin;
    return code;
}

static int verify_run(const struct invocation *invocation) {
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    struct verify_case *file = calloc(1, sizeof *file);
    CHECK(file != NULL);
    int code = verify_take_policy(invocation, &file->policy);
    if (code == COMMAND_DONE) code = verify_check_file(invocation, file);
    free(file);
    return code;
}

const struct command command_verify = {
    .name = "verify",
    .arguments = "FILE.cert --genesis FILE",
    .help = "Check a certificate offline, using only the genesis",
    .more = "Exit status 0: enough of the group's members signed it, and it meets your requirements.\n"
            "1: the certificate is invalid or unreadable.\n"
            "2: nothing was checked, because of a usage error or an unusable genesis.\n"
            "3: it is valid, but does not meet your requirements.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = verify_run,
};
