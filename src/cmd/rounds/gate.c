/* credimus gate: waits for the verdict of a jury, a topic of questions or a series, fetches its certificate and verifies it. The member only says when; all that
 * the exit status depends on is in the certificate. */
#include <time.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/client.h"
#include "cli/client/markings.h"
#include "cli/client/trusting.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "cmd/commands.h"
#include "cmd/rounds/round_view.h"
#include "cmd/verify/verify.h"
#include "codec/rfc3339.h"

/* Those from OPTION_TOPIC on are verify's too. */
enum {
    OPTION_TIMEOUT,
    OPTION_OUTPUT,
    OPTION_ANY,
    OPTION_CHECKED_WITHIN,
    OPTION_TOPIC,
    OPTION_CHECKER,
    OPTION_GENESIS,
    OPTION_ALLOW_BROKEN_BOUND,
    OPTION_ALLOW_REFUTED,
    OPTION_EXPECT,
    OPTION_ONE_IN,
    OPTION_MIN_ACCURACY,
    OPTION_MIN_PROBABILITY,
    OPTION_MIN_MARGIN,
    OPTION_MIN_SUPPORT,
    OPTION_MAX_AGE
};

static const struct option_spec options[] = {
    {"timeout", "TIME", "how long to wait for the verdict (default 1h)", 0},
    {"output", "FILE", "also save the certificate, whatever it says", 'o'},
    {"any", NULL, "instead of --expect: let every verdict pass, but no undecided case", 0},
    {"checked-within", "TIME",
     "require that the jury's last spot check found its bound kept, on the cases from within this time", 0},
    {"topic", "NAME", "the jury, the topic of questions, or the series", 0},
    VERIFY_CHECKER_OPTION,
    TRUSTING_OPTION,
    VERIFY_BROKEN_BOUND_OPTION,
    VERIFY_REFUTED_OPTION,
    {"expect", "HYPOTHESIS", "the verdict that passes (default: pass; in a series, any)", 0},
    {"one-in", "K",
     "require a bound of 1 wrong verdict in K, if cases are like the known ones or the checker answers truly", 0},
    {"min-accuracy", "P",
     "require a measured accuracy or a track record with at least this share of such verdicts right", 0},
    {"min-probability", "P", "require at least this claimed probability, like 0.9", 0},
    {"min-margin", "M", "require that at least this many members would have had to lie to change it", 0},
    {"min-support", "N", "require a verdict with at least this support", 0},
    {"max-age", "TIME", "require a verdict no older than this (default, except in a jury: 1h, or the newest period)",
     0},
    PINNED_OPTION,
    {0},
};

enum { GATE_PAUSE_FIRST_MS = 50, GATE_PAUSE_MAX_MS = 2000 };
enum { GATE_AGAIN = -1 };

struct gate_wait {
    const struct invocation *invocation;
    struct client *client;
    bool knows_jury, is_of_questions, is_series, is_calibrated;
    struct period period; /* of a series, or of the asset that the subject names; else zeros */
    uint64_t looked_us, until_us;
    char subject[SUBJECT_BYTES_MAX + 1]; /* that the certificate must have */
    char max_age[32];                    /* for a stale round; else empty */
    struct reply table, answers;
    struct reply check; /* with --checked-within, like the next two */
    uint64_t within_us, since_s;
    char outcome[SUBJECT_BYTES_MAX + 1];     /* by the member's word; empty if there is none */
    char said[sizeof(struct config_detail)]; /* what it is waiting for */
};

static int gate_wait_for(struct gate_wait *wait, const char *what) {
    if (strcmp(wait->said, what) != 0 && !wait->invocation->json) (void)fprintf(stderr, "credimus gate: %s\n", what);
    (void)snprintf(wait->said, sizeof wait->said, "%s", what);
    return GATE_AGAIN;
}

static int gate_wait_for_round(struct gate_wait *wait, const json_t *belief) {
    char what[sizeof wait->said] = "";
    FILE *out = fmemopen(what, sizeof what - 1, "w");
    CHECK(out != NULL);
    round_view_print_wait(out, belief);
    (void)fclose(out);
    what[strcspn(what, "\n")] = '\0';
    return gate_wait_for(wait, what);
}

static const char *gate_first_awaited(const struct gate_wait *wait) {
    if (!wait->is_of_questions)
        return wait->is_series ? "Waiting for the first report." : "Waiting for the first vote.";
    if (wait->period.length_s == 0) return "Waiting for the first report.";
    return wait->subject[0] != '\0'
               ? "Waiting for the first report on this asset; `credimus record --by-asset` lists those that have any."
               : "Waiting for the first report without an asset. If the stations name assets, give one; `credimus record --by-asset` lists them.";
}

/* A member that is restarting, or has heard nothing of the subject yet, is worth waiting for. */
static int gate_get(struct gate_wait *wait, const char *path, struct reply *ret_reply) {
    struct config_detail detail;
    enum status status = client_call(wait->client, path, slice_of(NULL, 0), NULL, ret_reply, &detail);
    if (status == STATUS_BAD_FORMAT) return command_refuse(wait->invocation, status_name(status), "%s", detail.text);
    if (status != STATUS_OK) return gate_wait_for(wait, detail.text);
    if (ret_reply->status == 200) return COMMAND_DONE;
    const char *verdict = reply_text(ret_reply->json, "verdict", ""),
               *check = reply_text(ret_reply->json, "spot_check", "");
    int code;
    if (strcmp(verdict, "dropped") == 0)
        code =
            command_refuse(wait->invocation, status_name(STATUS_NOT_FOUND),
                           "this case was sealed, but the member has dropped its verdict; ask one that retains more");
    else if (strcmp(verdict, "fetching") == 0)
        code =
            gate_wait_for(wait, "The case is sealed. Waiting for the member to fetch its verdict from the others.");
    else if (strcmp(check, "dropped") == 0)
        code = command_refuse(wait->invocation, status_name(STATUS_NOT_FOUND),
                              "the member lacks the jury's last spot check, so it can't meet --checked-within "
                              "until the next one is final; ask another member");
    else if (strcmp(check, "fetching") == 0)
        code = gate_wait_for(wait, "Waiting for the member to fetch the jury's last spot check from the others.");
    else if (strcmp(reply_text(ret_reply->json, "error", ""), status_name(STATUS_UNKNOWN_QUESTION)) == 0)
        code = gate_wait_for(wait, gate_first_awaited(wait));
    else if (ret_reply->status == 429 || ret_reply->status >= 502)
        code = gate_wait_for(wait, "Waiting for the member, or for the signatures on the verdict.");
    else if (strcmp(reply_text(ret_reply->json, "error", ""), status_name(STATUS_UNKNOWN_TOPIC)) == 0)
        code = command_misuse(wait->invocation,
                              "the group has no topic \"%s\"; `credimus topic list` shows those that it has",
                              option_text(wait->invocation, OPTION_TOPIC, ""));
    else
        code = client_refuse(wait->invocation, ret_reply);
    reply_free(ret_reply);
    return code;
}

static int gate_check_jury(const struct invocation *invocation, const json_t *topic, bool is_of_questions) {
    const char *expect = option_text(invocation, OPTION_EXPECT, "pass");
    const json_t *hypotheses = json_object_get(topic, "hypotheses");
    char names[256] = "";
    const char *kind = reply_text(topic, "kind", "");
    if (!is_of_questions && strcmp(kind, "jury") != 0 && strcmp(kind, "series") != 0)
        return command_misuse(invocation,
                              "this topic is not a jury, a series or one of questions; use certificate and verify");
    if (!is_of_questions && option_given(invocation, OPTION_CHECKER) &&
        !option_given(invocation, OPTION_CHECKED_WITHIN))
        return command_misuse(invocation, "--checker needs --checked-within, or a topic of questions");
    if (invocation->arguments[1] == NULL && (!is_of_questions || reply_whole(topic, "period") == 0))
        return command_misuse(invocation, "missing argument: SUBJECT; only a topic with a period can do without");
    if (option_given(invocation, OPTION_CHECKED_WITHIN) && json_object_get(topic, "checkers") == NULL)
        return command_misuse(invocation, "--checked-within needs a jury that was proposed with --checkers");
    for (uint32_t option = OPTION_MIN_PROBABILITY; is_of_questions && option <= OPTION_MIN_SUPPORT; option++)
        if (option_given(invocation, option))
            return command_misuse(
                invocation,
                "--%s: a question with a track record has no probability, margin or support; use --one-in or --min-accuracy",
                options[option].name);
    if (option_given(invocation, OPTION_ANY) || strcmp(kind, "series") == 0) return COMMAND_DONE;
    for (size_t i = 0; i < json_array_size(hypotheses); i++) {
        const char *name = json_string_value(json_array_get(hypotheses, i));
        size_t used = strlen(names);
        if (name == NULL) continue;
        if (strcmp(name, expect) == 0) return COMMAND_DONE;
        (void)snprintf(names + used, sizeof names - used, "%s%s", used > 0 ? ", " : "", screen_name(name));
    }
    return command_misuse(invocation, "this %s never says \"%s\"; give --any, or give --expect with one of: %s",
                          is_of_questions ? "topic" : "jury", screen_name(expect), names);
}

/* A job that is set up wrongly must not look like a verdict, nor wait for one. */
static int gate_look_at_jury(struct gate_wait *wait) {
    char path[ROUND_PATH_BYTES];
    struct reply reply;
    if (wait->knows_jury) return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "/v1/topics/%s", option_text(wait->invocation, OPTION_TOPIC, ""));
    int code = gate_get(wait, path, &reply);
    if (code != COMMAND_DONE) return code;
    wait->knows_jury = true;
    wait->is_of_questions = strcmp(reply_text(reply.json, "kind", ""), topic_kind_name(MODE_TRACKED)) == 0;
    wait->is_series = strcmp(reply_text(reply.json, "kind", ""), "series") == 0;
    struct slice asset;
    uint64_t start_us;
    if (wait->is_series || period_subject_split(slice_of_text(wait->subject), &asset, &start_us) != STATUS_OK)
        wait->period = (struct period){(uint32_t)reply_whole(reply.json, "period"),
                                       (uint32_t)reply_whole(reply.json, "period_offset")};
    code = gate_check_jury(wait->invocation, reply.json, wait->is_of_questions);
    reply_free(&reply);
    return code;
}

/* `rest` follows the jury's own path. */
static int gate_get_of_jury(struct gate_wait *wait, const char *rest, struct reply *ret_reply) {
    char path[ROUND_PATH_BYTES];
    (void)snprintf(path, sizeof path, "/v1/topics/%s/%s", option_text(wait->invocation, OPTION_TOPIC, ""), rest);
    return gate_get(wait, path, ret_reply);
}

/* The member's word only saves fetching what can't help. If it is false, the proof falls short. */
static int gate_look_at_last_check(struct gate_wait *wait) {
    char rest[80];
    struct reply reply;
    uint64_t oldest_us = 0;
    int code = gate_get_of_jury(wait, "spot-checks?limit=1", &reply);
    if (code != COMMAND_DONE) return code;
    const bool is_kept = strcmp(reply_text(reply.json, "finding", ""), "kept") == 0;
    reply_free(&reply);
    if (!is_kept || (code = gate_get_of_jury(wait, "spot-checks/last", &reply)) != COMMAND_DONE) return code;
    const bool is_within =
        rfc3339_read(slice_of_text(reply_text(reply.json, "oldest_case", "")), &oldest_us) == STATUS_OK &&
        oldest_us / 1000000 >= wait->since_s;
    (void)snprintf(rest, sizeof rest, "spot-checks/%lld/certificate%s", reply_whole(reply.json, "number"),
                   is_within ? "" : "?ballots=true");
    reply_free(&reply);
    return gate_get_of_jury(wait, rest, &wait->check);
}

/* Under rules 13 there is no such list, and an ended topic has none. If the judge needs it, it misses it. */
static int gate_look_at_answers(struct gate_wait *wait, const char *question) {
    char path[ROUND_PATH_BYTES];
    struct config_detail detail;
    reply_free(&wait->answers);
    if (wait->outcome[0] == '\0') return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/answers/table?subjects=false&since=%s",
                   option_text(wait->invocation, OPTION_TOPIC, ""), question);
    if (client_get_text(wait->client, path, &wait->answers, &detail) != STATUS_OK)
        return gate_wait_for(wait, detail.text);
    const long status = wait->answers.status;
    if (status != 200) reply_free(&wait->answers);
    return status == 429 || status >= 502 ? gate_wait_for(wait, "Waiting for the signatures on the topic's answers.")
                                          : COMMAND_DONE;
}

/* The member names the asset's newest period, and the judge says whether that is new enough. One that is not is worth a wait while the
 * newest may still come: half a period, which is the longest window by default. */
static int gate_look_at_period(struct gate_wait *wait, const json_t *question) {
    const uint64_t length_us = period_length_us(wait->period);
    const char *name = wait->invocation->arguments[1];
    struct slice asset;
    uint64_t start_us, newest_us;
    if (period_subject_split(slice_of_text(reply_text(question, "subject", "")), &asset, &start_us) != STATUS_OK ||
        !period_valid(wait->period) || !period_asset_valid(slice_of_text(name != NULL ? name : "")) ||
        period_start_of(wait->period, wait->looked_us - length_us, &newest_us) != STATUS_OK)
        return command_refuse(wait->invocation, status_name(STATUS_BAD_FORMAT),
                              "the member names no period of this asset");
    struct writer subject = writer_of(wait->subject, SUBJECT_BYTES_MAX);
    period_subject_put(&subject, slice_of_text(name != NULL ? name : ""), start_us);
    wait->subject[subject.bytes] = '\0';
    const bool may_come = wait->looked_us < num_min_u64(newest_us + length_us + length_us / 2, wait->until_us);
    if (start_us >= newest_us || !may_come || option_given(wait->invocation, OPTION_MAX_AGE)) return COMMAND_DONE;
    return gate_wait_for(wait, "Waiting for the first report on the newest period.");
}

/* No certificate has a series' period. So the member's word can only make the default age shorter: the round before the last may still be
 * the newest that is sealed. */
static void gate_look_at_round(struct gate_wait *wait) {
    const uint64_t age_s = UINT64_C(3) * wait->period.length_s;
    if (age_s > 0 && age_s < JUDGE_AGE_US / 1000000 && !option_given(wait->invocation, OPTION_MAX_AGE))
        (void)snprintf(wait->max_age, sizeof wait->max_age, "%llus", (unsigned long long)age_s);
}

/* Any table proves what the jury's spot checks have found. */
static int gate_look_at_checks(struct gate_wait *wait) {
    const uint64_t now_us = command_wall_us();
    const bool wants_kept = option_given(wait->invocation, OPTION_CHECKED_WITHIN);
    if (!wants_kept && (!wait->is_calibrated || option_given(wait->invocation, OPTION_ALLOW_BROKEN_BOUND)))
        return COMMAND_DONE;
    wait->since_s = (now_us - num_min_u64(wait->within_us, now_us) + 999999) / 1000000;
    reply_free(&wait->table);
    const int code = gate_get_of_jury(wait, "table?limit=1", &wait->table);
    return code == COMMAND_DONE && wants_kept ? gate_look_at_last_check(wait) : code;
}

static int gate_look(struct gate_wait *wait, const char *path, struct reply *ret_certificate) {
    char certificate[64];
    struct reply reply;
    wait->looked_us = command_wall_us();
    int code = gate_look_at_jury(wait);
    if (code == COMMAND_DONE) code = gate_get(wait, path, &reply);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(certificate, sizeof certificate, "/v1/certificates/%.32s", reply_text(reply.json, "question", ""));
    (void)snprintf(wait->outcome, sizeof wait->outcome, "%s", reply_text(reply.json, "outcome", ""));
    wait->is_calibrated = json_is_object(json_object_get(reply.json, "jury"));
    if (strcmp(reply_text(reply.json, "status", ""), "open") == 0) code = gate_wait_for_round(wait, reply.json);
    if (code == COMMAND_DONE && wait->is_of_questions && wait->period.length_s > 0)
        code = gate_look_at_period(wait, reply.json);
    if (wait->is_series) gate_look_at_round(wait);
    reply_free(&reply);
    if (code == COMMAND_DONE) code = gate_get(wait, certificate, ret_certificate);
    if (code == COMMAND_DONE)
        code = wait->is_of_questions ? gate_look_at_answers(wait, strrchr(certificate, '/') + 1)
                                     : gate_look_at_checks(wait);
    if (code != COMMAND_DONE) reply_free(ret_certificate);
    return code;
}

static int gate_fetch(struct gate_wait *wait, const char *path, uint64_t timeout_us, struct reply *ret_certificate) {
    wait->until_us = command_wall_us() + timeout_us;
    for (long pause_ms = GATE_PAUSE_FIRST_MS;; pause_ms += pause_ms < GATE_PAUSE_MAX_MS ? pause_ms / 4 : 0) {
        int code = gate_look(wait, path, ret_certificate);
        if (code != GATE_AGAIN) return code;
        if (wait->looked_us >= wait->until_us)
            return command_refuse(wait->invocation, status_name(STATUS_NOT_FINAL), "no verdict within --timeout. %s",
                                  wait->said);
        (void)nanosleep(&(struct timespec){pause_ms / 1000, pause_ms % 1000 * 1000000}, NULL);
    }
}

static void gate_set(struct invocation *verify, const char *name, const char *value) {
    uint32_t option = 0;
    while (strcmp(verify->command->options[option].name, name) != 0) option++;
    verify->values[option] = value;
}

static struct slice gate_bytes_of(const struct reply *reply) {
    return slice_of(reply->text != NULL ? reply->text : "", reply->bytes);
}

/* An empty certificate checks only the options. With --any, a certificate must prove the outcome that the member has named. */
static int gate_verify(const struct gate_wait *wait, struct slice certificate) {
    const struct invocation *invocation = wait->invocation;
    struct command command = command_verify;
    struct invocation verify = {.command = &command, .json = invocation->json, .arguments_count = 1};
    command.name = invocation->command->name;
    verify.arguments[0] = wait->subject;
    for (uint32_t option = OPTION_TOPIC; options[option].name != NULL; option++)
        gate_set(&verify, options[option].name, invocation->values[option]);
    gate_set(&verify, "expect",
             option_given(invocation, OPTION_ANY)
                 ? wait->outcome
                 : option_text(invocation, OPTION_EXPECT, wait->is_series ? wait->outcome : "pass"));
    gate_set(&verify, "subject", wait->subject);
    if (wait->max_age[0] != '\0') gate_set(&verify, "max-age", wait->max_age);
    if (certificate.data == NULL) return verify_check_options(&verify);
    const struct judge_terms terms = {.now_us = wait->is_of_questions ? wait->looked_us : 0,
                                      .wants_recent = true,
                                      .wants_newest = wait->is_of_questions && wait->period.length_s > 0,
                                      .proofs = {.table = gate_bytes_of(&wait->table),
                                                 .answers = gate_bytes_of(&wait->answers),
                                                 .wants_kept = option_given(invocation, OPTION_CHECKED_WITHIN),
                                                 .since_s = wait->since_s,
                                                 .check = gate_bytes_of(&wait->check)}};
    return verify_run_on(&verify, certificate, &terms);
}

static int gate_run(const struct invocation *invocation) {
    const char *timeout = option_text(invocation, OPTION_TIMEOUT, "1h"),
               *within = option_text(invocation, OPTION_CHECKED_WITHIN, NULL),
               *output = option_text(invocation, OPTION_OUTPUT, NULL);
    char path[ROUND_PATH_BYTES];
    struct gate_wait wait = {.invocation = invocation};
    struct reply reply = {0};
    uint64_t timeout_us;
    if (options_duration(timeout, &timeout_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "timeout", timeout);
    if (within != NULL && options_duration(within, &wait.within_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "checked-within", within);
    if (option_given(invocation, OPTION_ANY) && option_given(invocation, OPTION_EXPECT))
        return command_misuse(invocation, "give either --any or --expect");
    int code = round_path(invocation, option_text(invocation, OPTION_TOPIC, NULL), "question",
                          invocation->arguments[1], path);
    const char *subject = invocation->arguments[1] != NULL ? invocation->arguments[1] : "";
    if (code == COMMAND_DONE &&
        snprintf(wait.subject, sizeof wait.subject, "%s", subject) >= (int)sizeof wait.subject)
        code = command_misuse(invocation, "a subject has at most %d bytes", SUBJECT_BYTES_MAX);
    if (code == COMMAND_DONE) code = gate_verify(&wait, (struct slice){NULL, 0});
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &wait.client);
    if (code != COMMAND_DONE) return code;
    code = gate_fetch(&wait, path, timeout_us, &reply);
    if (code == COMMAND_DONE && output != NULL)
        markings_note_topic(wait.client, slice_of_text(option_text(invocation, OPTION_TOPIC, "")));
    client_close(wait.client);
    const struct slice certificate = gate_bytes_of(&reply);
    if (code == COMMAND_DONE && output != NULL) code = output_write(invocation, output, certificate);
    if (code == COMMAND_DONE) code = gate_verify(&wait, certificate);
    reply_free(&reply);
    reply_free(&wait.table);
    reply_free(&wait.answers);
    reply_free(&wait.check);
    return code;
}

const struct command command_gate = {
    .name = "gate",
    .arguments = "MEMBER_DIR [SUBJECT]",
    .help = "Wait for a verdict in a topic, and verify its certificate",
    .exit_statuses =
        "0: the group certified the expected verdict, and it meets your requirements.\n"
        "1: there was no verdict in time, or no valid certificate.\n"
        "2: a usage error, such as a topic or an answer that the group does not have.\n"
        "3: the group decided otherwise or could not decide, the verdict is old or refuted, or a requirement is not met.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .may_lack_last = true,
    .json = true,
    .remote = true,
    .run = gate_run,
};
