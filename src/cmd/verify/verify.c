/* credimus verify: checks a certificate offline, using only the genesis. For scripts, the exit status distinguishes
 * an invalid certificate from a valid one that fails the requirements. */
#include "cmd/verify/verify.h"

#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "arrays/group_table.h"
#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "belief/questions/trimmed.h"
#include "cli/client/trusting.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "cmd/verify/check_view.h"
#include "cmd/verify/logged_view.h"
#include "cmd/verify/reliance.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/table_view.h"
#include "crypto/sha256.h"
#include "home/config.h"
#include "home/keys.h"
#include "lists_cli/lookup/list_output.h"
#include "subject/subject.h"
#include "verifier/accuracy.h"
#include "verifier/bound.h"
#include "verifier/probability.h"
#include "verifier/verify.h"
#include "wire/lists/delta.h"

#include "codec/rfc3339.h"

enum {
    OPTION_GENESIS,
    OPTION_EXPECT,
    OPTION_ONE_IN,
    OPTION_ALLOW_INDEPENDENT,
    OPTION_ALLOW_UNPROMISED,
    OPTION_ALLOW_PARTIAL,
    OPTION_ALLOW_BROKEN_BOUND,
    OPTION_ALLOW_REFUTED,
    OPTION_VALID_ONLY,
    OPTION_THRESHOLD,
    OPTION_MIN_MARGIN,
    OPTION_MIN_PROBABILITY,
    OPTION_TITLE,
    OPTION_ROSTER,
    OPTION_REMEMBER,
    OPTION_MAX_AGE,
    OPTION_MIN_SUPPORT,
    OPTION_MIN_ACCURACY,
    OPTION_QUESTION,
    OPTION_TOPIC,
    OPTION_SUBJECT,
    OPTION_ABSENT,
    OPTION_SPOT_CHECK,
    OPTION_CHECKER,
    OPTION_LATEST,
    OPTION_BALLOTS,
    OPTION_AFTER,
    OPTION_WHOLE,
    OPTION_MAX_MISSING,
    OPTION_CASE,
    OPTION_REPORT,
    OPTION_AUTHOR,
    OPTION_OBSERVATION,
    OPTION_CONTENT,
    OPTION_FORMAT,
    OPTION_OUTPUT,
};

static const struct option_spec options[] = {
    TRUSTING_OPTION,
    {"expect", "HYPOTHESIS", "require a decision for this hypothesis or number", 0},
    {"one-in", "K", "require at most 1 wrong verdict in K questions or cases (default for an asked question: 99)", 0},
    {"allow-independent", NULL, "accept the asker's claim that the members' evidence is independent", 0},
    {"allow-unpromised", NULL, "accept an asked number, pool or standing question, which has no bound", 0},
    {"allow-partial", NULL, "accept a table that ends before its jury's last case, or lacks their count", 0},
    VERIFY_BROKEN_BOUND_OPTION,
    VERIFY_REFUTED_OPTION,
    {"valid-only", NULL, "apply no default: accept whatever is valid and meets the other options", 0},
    {"threshold", "FRACTION", "require signatures from at least this share of the members, like 9/10", 0},
    {"min-margin", "M", "require that at least this many members would have had to lie to change it", 0},
    {"min-probability", "P", "require at least this claimed probability, like 0.9; see --min-accuracy", 0},
    {"title", "TEXT", "require exactly this title; give each question its own, so that no other one passes", 0},
    PINNED_OPTION,
    {"remember", "FILE", "keep the newest members in this file, and refuse earlier ones and other histories", 0},
    {"max-age", "TIME", "require an age of at most this, like 90s, 2h or 7d (default for whatever can change: 1h)",
     0},
    {"min-support", "N", "require a verdict with at least this support; with --format, leave out entries with less",
     0},
    {"min-accuracy", "P",
     "require a measured accuracy for this verdict's answer of at least this, with 95 % confidence", 0},
    {"question", "ID", "require the question with this id", 0},
    {"topic", "NAME", "require this topic, and so the terms that the group adopted for it", 0},
    {"subject", "SUBJECT", "require a belief about this subject", 0},
    {"absent", "SUBJECT",
     "require proof that the topic has no verdict on this subject, and no cover (default: " TOPIC_THREATS ")", 0},
    {"spot-check", NULL, "require the table of a jury's spot check, in place of its immediate verdicts", 0},
    VERIFY_CHECKER_OPTION,
    {"latest", NULL, "require a spot check after which none had ended when its certificate was signed", 0},
    {"ballots", NULL, "require a spot check with the members' ballots, from which its table is computed again", 0},
    {"after", "POSITION", "require a table that goes on from this position, without a gap", 0},
    {"whole", NULL, "require a table which proves that no sealed case follows it, and that no begun case lacks a row",
     0},
    {"max-missing", "N", "as --whole, but allow this many open or lapsed cases", 0},
    {"case", "SUBJECT", "require a table that has this case, and show no other", 0},
    {"report", NULL, "require the proof of one report, which passes only with this option", 0},
    {"author", "NAME", "with --report: require that this member has signed it", 0},
    {"observation", "NAME", "with --report: require this observation", 0},
    {"content", "FILE", "with --report: require that this file has the hash of its content", 0},
    {"format", LIST_OUTPUT_FORMATS "|csv",
     "require the topic's complete list (default: " TOPIC_THREATS ") or, for csv, a table; and print it", 0},
    {"output", "FILE", "with --format: replace this file instead, and only if all is well", 'o'},
    LIST_OUTPUT_OPTIONS,
    {0},
};

/* Everything large is here, on the heap. */
struct verify_case {
    struct trusting trusting;
    struct verify_policy policy;
    struct subject subject;
    struct question_id question;
    struct judge_terms terms;
    struct list_output output;
    struct verify_result result;
    struct certificate parts;
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
    uint8_t proofs_scratch[CERTIFICATE_BYTES_MAX];
    uint8_t *bytes; /* owned */
    void *ballots;  /* likewise */
};

/* Up to the signatures a step can fail in many ways, so the status is worth adding. */
static int verify_refuse_invalid(const struct invocation *invocation, struct verify_case *file,
                                 struct slice certificate, enum verify_step step, enum status status) {
    const char *path = invocation->arguments[0], *error = status_name(status);
    if (delta_is_named(certificate))
        return command_refuse(
            invocation, error,
            "REFUSED %s: this is a delta, which only a follower can apply; fetch the list without since", path);
    if (verify_is_foreign(certificate, &file->trusting.genesis, file->scratch, sizeof file->scratch))
        return command_refuse(invocation, error,
                              "REFUSED %s: this certificate belongs to another group; check --genesis", path);
    if (verify_step_is_unchecked(step)) {
        (void)command_refuse(invocation, error, "NOT CHECKED %s: %s%s", path, verify_step_fault(step),
                             step == VERIFY_REACH ? "; see --roster" : "");
        return COMMAND_USAGE;
    }
    if (step > VERIFY_NOTE) return command_refuse(invocation, error, "REFUSED %s: %s", path, verify_step_fault(step));
    return command_refuse(invocation, error, "REFUSED %s: %s (%s)%s", path, verify_step_fault(step),
                          status_text(status), pinned_hint(&file->trusting.pinned, status));
}

static void verify_put_claim(const struct verify_result *result, char *ret_text, size_t bytes) {
    char text[TITLE_BYTES_MAX + 1], id[2 * QUESTION_ID_BYTES + 1], topic[TOPIC_NAME_BYTES_MAX + 1] = "";
    if (result->topic_name.bytes > 0) (void)shown_text(result->topic_name, topic, sizeof topic);
    bytes_to_hex((result->claim == CLAIM_REPORT ? &result->report.tell.question : &result->belief.question)->bytes,
                 QUESTION_ID_BYTES, id);
    if (result->claim == CLAIM_LIST || result->claim == CLAIM_TABLE)
        (void)snprintf(ret_text, bytes, "it is %s of the topic %s",
                       result->claim == CLAIM_LIST ? "the list" : "a table", topic);
    else if (result->claim == CLAIM_CHECK)
        (void)snprintf(ret_text, bytes, "it is a spot check of the jury %s, which passes only with --spot-check",
                       topic);
    else if (result->claim == CLAIM_REPORT)
        (void)snprintf(ret_text, bytes, "it is a report on the question %s, about the observation %s", id,
                       shown_text(result->report.tell.observation, text, sizeof text));
    else if (result->claim == CLAIM_ABSENCE)
        (void)snprintf(ret_text, bytes, "it proves that the topic %s has no verdict on %s", topic,
                       shown_text(result->subject, text, sizeof text));
    else
        (void)snprintf(ret_text, bytes, "it is about the %s question %s, in %s%s: %s",
                       render_status_name(result->belief.status), id, topic[0] != '\0' ? "the topic " : "no topic",
                       topic, shown_text(result->belief.title, text, sizeof text));
    size_t at = strlen(ret_text);
    if (result->claim == CLAIM_TABLE)
        (void)snprintf(ret_text + at, bytes - at, "; --case SUBJECT shows one of its rows");
    if (verify_has_belief(result) && result->subject.bytes > 0 && !slice_equal(result->subject, result->belief.title))
        (void)snprintf(ret_text + at, bytes - at, " (about %s)", shown_text(result->subject, text, sizeof text));
}

static void verify_put_odds(const struct verify_result *result, uint32_t asked, char *ret_text, size_t bytes) {
    const struct terms *terms = &result->belief.terms;
    if (claim_has_rows(result->claim))
        (void)snprintf(ret_text, bytes, "its weakest bound is 1 case in %u and you asked for 1 in %u",
                       result->table.one_in, asked);
    else if (record_belief_is_tracked(&result->belief))
        (void)snprintf(ret_text, bytes, "its record's bound is 1 in %u and you asked for 1 in %u", terms->one_in,
                       asked);
    else if (record_belief_is_case(&result->belief))
        (void)snprintf(ret_text, bytes, "its jury's bound is 1 case in %u and you asked for 1 in %u", terms->one_in,
                       asked);
    else
        (void)snprintf(
            ret_text, bytes,
            "if likelihoods are true, which nobody has tested, its bound is 1 question in %u and you asked for 1 in %u",
            trimmed_one_in(terms->decide_at), asked);
}

static void verify_put_bound(const struct verify_result *result, const struct verify_policy *policy, char *ret_text,
                             size_t bytes) {
    const enum bound_flaw flaw = bound_judge(result, policy->one_in, policy->allows_independent);
    if (flaw == BOUND_NO_VERDICT)
        (void)snprintf(ret_text, bytes, "it is %s, and --one-in requires a verdict",
                       render_status_name(result->belief.status));
    else if (flaw == BOUND_WEAKER)
        verify_put_odds(result, policy->one_in, ret_text, bytes);
    else if (flaw == BOUND_FEWER_LIARS)
        (void)snprintf(
            ret_text, bytes,
            "its bound is for a group of %u, which allows for fewer liars than the group of %u that signed it%s",
            bound_members(result), roster_heads(&result->roster),
            record_belief_is_case(&result->belief)
                ? "; if you trust that smaller group too, verify with the trust file of its time"
                : "");
    else if (flaw == BOUND_OWNED)
        (void)snprintf(
            ret_text, bytes,
            "its first asker chose its title and could close it; without `--owned`, a question about a subject has no owner");
    else if (flaw == BOUND_INDEPENDENT)
        (void)snprintf(
            ret_text, bytes,
            "its bound holds only if the members' evidence is independent; --allow-independent accepts that");
    else if (result->topic_name.bytes > 0)
        (void)snprintf(
            ret_text, bytes,
            "its topic has no bound on wrong verdicts; a jury with --one-in has one, and so has a topic of questions");
    else
        (void)snprintf(ret_text, bytes, "a %s has no bound on wrong verdicts",
                       question_mode_name(result->belief.mode));
}

static void verify_put_way_on(const struct verify_result *result, char *ret_text, size_t bytes) {
    struct group_check check;
    MUST(group_check_read(result->check.record, &check));
    if (check.skipped > 0 || check.link.number == 1)
        (void)snprintf(ret_text, bytes,
                       ". Cases before it were skipped: %" PRIu64
                       ". To go on without them, give its beginning to --after",
                       check.skipped);
    else
        (void)snprintf(ret_text, bytes,
                       ". Verify spot check %" PRIu64
                       " first; if that has lapsed, give this one's beginning to --after",
                       check.link.number - 1);
}

static void verify_put_gap(const struct verify_result *result, const char *asked, char *ret_text, size_t bytes) {
    const struct docket_position *after = &result->table.after;
    char position[DOCKET_POSITION_BYTES];
    uint64_t number;
    MUST(docket_position_number(slice_of_text(asked), &number));
    const char *fault = after->number > number   ? "there is a gap"
                        : after->number < number ? "it repeats cases"
                                                 : "that position is of another jury";
    (void)snprintf(ret_text, bytes, "%s: it begins after %s and you asked for %s", fault,
                   docket_position_text(after, position), asked);
    const size_t at = strlen(ret_text);
    if (result->claim == CLAIM_CHECK && after->number > number) verify_put_way_on(result, ret_text + at, bytes - at);
}

static void verify_put_accuracy(const struct verify_result *result, const char *asked, char *ret_text, size_t bytes) {
    const struct record_belief *belief = &result->belief;
    struct measured_accuracy record = verify_measured_accuracy(result);
    if (belief->status != QUESTION_DECIDED)
        (void)snprintf(ret_text, bytes, "the question is %s, and only a verdict has an accuracy",
                       render_status_name(belief->status));
    else if (record.verdicts == 0 && record_belief_is_tracked(belief))
        (void)snprintf(ret_text, bytes, "no verdict for this outcome had been answered yet");
    else if (record.verdicts == 0)
        (void)snprintf(ret_text, bytes,
                       "its terms have no measured accuracy for this answer; `credimus fit` measures one");
    else
        (void)snprintf(ret_text, bytes,
                       "its count of %u right in %u shows an accuracy of at least %.6f and you asked for %s",
                       record.right, record.verdicts, (double)accuracy_bound(record) / ACCURACY_ONE, asked);
}

/* What a valid certificate says, next to what was asked of it. */
static void verify_put_shortfall(const struct invocation *invocation, const struct verify_case *file,
                                 enum verify_step step, char *ret_text, size_t bytes) {
    const struct verify_result *result = &file->result;
    const struct record_belief *belief = &result->belief;
    char outcome[HYPOTHESIS_BYTES_MAX + 1], time[RFC3339_BYTES];
    uint8_t value[ABOUT_VALUE_BYTES_MAX];
    if (step == VERIFY_MORE_HEADS)
        (void)snprintf(ret_text, bytes, "%u of %u members signed and you asked for %s", result->signers,
                       roster_heads(&result->roster), option_text(invocation, OPTION_THRESHOLD, ""));
    else if (step == VERIFY_AGE)
        (void)snprintf(ret_text, bytes, "older than --max-age allows: it dates from %s",
                       rfc3339_put(result->as_of_us, RFC3339_MICROS, time));
    else if (step != VERIFY_MORE_WEIGHT && result->is_calibration)
        (void)snprintf(ret_text, bytes, "it is about a family, not a question");
    else if (step == VERIFY_CLAIM && file->policy.wanted == WANTED_CHECK)
        (void)snprintf(ret_text, bytes,
                       "it is not a spot check; save one with `credimus certificate --topic NAME --spot-check last`");
    else if (step == VERIFY_CLAIM && file->policy.wanted == WANTED_REPORT)
        (void)snprintf(ret_text, bytes,
                       "it is not the proof of a report; save one with `credimus certificate --report MEMBER`");
    else if (step == VERIFY_CLAIM && result->claim == CLAIM_REPORT)
        (void)snprintf(ret_text, bytes, "it is no verdict, but one member's report, which passes only with --report");
    else if (step >= VERIFY_CLAIM && step <= VERIFY_SAME_OBSERVATION)
        verify_put_claim(result, ret_text, bytes);
    else if (step == VERIFY_ONE_IN)
        verify_put_bound(result, &file->policy, ret_text, bytes);
    else if (step == VERIFY_AFTER)
        verify_put_gap(result, option_text(invocation, OPTION_AFTER, ""), ret_text, bytes);
    else if (step >= VERIFY_MARGIN && step < VERIFY_ACCURACY && record_belief_is_tracked(belief))
        (void)snprintf(
            ret_text, bytes,
            "a question with a track record has no probability, margin or support; use --one-in or --min-accuracy");
    else if (step >= VERIFY_MARGIN && step <= VERIFY_ACCURACY && record_belief_is_case(belief) &&
             !record_belief_is_tracked(belief))
        (void)snprintf(ret_text, bytes,
                       "a calibrated jury has no probability, margin, support or measured accuracy; use --one-in");
    else if (step == VERIFY_SUPPORT && belief->has_terms && belief->status == QUESTION_DECIDED)
        (void)snprintf(ret_text, bytes, "its support is %u and you asked for %s", belief->support,
                       option_text(invocation, OPTION_MIN_SUPPORT, ""));
    else if (step == VERIFY_OUTCOME && belief->status != QUESTION_DECIDED && file->policy.expect.bytes == 0)
        (void)snprintf(ret_text, bytes, "the question is %s", render_status_name(belief->status));
    else if (step == VERIFY_OUTCOME && belief->status != QUESTION_DECIDED)
        (void)snprintf(ret_text, bytes, "the question is %s and you expected \"%s\"",
                       render_status_name(belief->status), option_text(invocation, OPTION_EXPECT, ""));
    else if (step == VERIFY_OUTCOME)
        (void)snprintf(ret_text, bytes, "the verdict is \"%s\" and you expected \"%s\"",
                       shown_text(record_outcome(belief, value), outcome, sizeof outcome),
                       option_text(invocation, OPTION_EXPECT, ""));
    else if (step == VERIFY_ACCURACY)
        verify_put_accuracy(result, option_text(invocation, OPTION_MIN_ACCURACY, ""), ret_text, bytes);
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

enum { VERIFY_SHORTFALL_BYTES = TITLE_BYTES_MAX + SUBJECT_BYTES_MAX + 256 };

/* Refuses a valid certificate. The format gives the clause that says what it fails. */
__attribute__((format(printf, 3, 4))) static int verify_not_as_asked(const struct invocation *invocation,
                                                                     enum status status, const char *format, ...) {
    char clause[PATH_MAX + VERIFY_SHORTFALL_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(clause, sizeof clause, format, arguments);
    va_end(arguments);
    (void)command_refuse(invocation, status_name(status), "NOT AS ASKED %s: valid, but %s", invocation->arguments[0],
                         clause);
    return VERIFY_UNEXPECTED;
}

/* A failed check leaves no result, so a valid certificate is read again without the requirements. */
static int verify_refuse(const struct invocation *invocation, struct verify_case *file, struct slice certificate,
                         enum verify_step step, enum status status) {
    const struct verify_policy lenient = {.pinned = file->policy.pinned, .wanted = WANTED_VALID};
    char shortfall[VERIFY_SHORTFALL_BYTES];
    enum verify_step last;
    if (!verify_step_is_policy(step)) return verify_refuse_invalid(invocation, file, certificate, step, status);
    MUST(verify_certificate(certificate, &file->trusting.genesis, &lenient, file->scratch, sizeof file->scratch,
                            &file->result, &last));
    verify_put_shortfall(invocation, file, step, shortfall, sizeof shortfall);
    const enum track_reason reason =
        step >= VERIFY_OUTCOME && verify_has_belief(&file->result) ? file->result.belief.reason : REASON_NONE;
    if (reason == REASON_NONE) return verify_not_as_asked(invocation, status, "%s", shortfall);
    return verify_not_as_asked(invocation, status, "%s. It has no verdict, since %s", shortfall,
                               track_reason_text(reason));
}

/* Titles are compared byte by byte, so that another question's certificate can't pass. */
static int check_title(const struct invocation *invocation, const struct verify_case *file) {
    char title[TITLE_BYTES_MAX + 1] = "";
    const char *wanted = option_text(invocation, OPTION_TITLE, NULL);
    if (wanted == NULL) return COMMAND_DONE;
    if (!file->result.is_calibration) (void)shown_text(file->result.belief.title, title, sizeof title);
    if (!file->result.is_calibration && strcmp(title, wanted) == 0) return COMMAND_DONE;
    return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME, "it is about: %s",
                               file->result.is_calibration ? "the calibration of a family" : title);
}

/* Every other spelling is absent even from a list that has the subject, and a reader would take the one for the other. */
static int verify_check_spelling(const struct invocation *invocation, const struct verify_result *result) {
    char text[SUBJECT_BYTES_MAX + 1], canonical[SUBJECT_BYTES_MAX + 1];
    struct subject subject;
    if (result->claim != CLAIM_ABSENCE) return COMMAND_DONE;
    subject_of(result->subject, &subject);
    if (slice_equal(subject_text(&subject), result->subject)) return COMMAND_DONE;
    return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME,
                               "it is about the spelling \"%s\", which no list has; it says nothing about %s",
                               shown_text(result->subject, text, sizeof text),
                               shown_text(subject_text(&subject), canonical, sizeof canonical));
}

static int verify_write_list(struct verify_case *file) {
    struct list_entry entry;
    struct hash chain;
    genesis_chain(&file->trusting.genesis, &chain);
    blocklist_choose_group(&file->output.list.choice, &chain);
    blocklist_choose_topic(&file->output.list.choice, &file->result.topic);
    for (struct slice rest = file->result.entries, text; rest.bytes > 0;) {
        MUST(certificate_next_entry(&rest, &text, &entry));
        blocklist_add(&file->output.list, &entry);
    }
    return list_output_write(&file->output, file->result.topic_name, file->result.topic.terms.marking);
}

/* What is remembered shuts out retired keys, and the certificate has passed that test. But the bound on a case goes by the members that
 * the user trusts, or a service would stop as soon as it had learned of a newcomer. */
static enum status verify_judge_as_given(struct verify_case *file, struct slice certificate,
                                         struct verify_policy policy, enum verify_step *step) {
    enum verify_step reached;
    if (policy.pinned == NULL || policy.pinned->epoch <= file->trusting.given.epoch) return STATUS_WRONG_OUTCOME;
    policy.pinned = &file->trusting.given;
    enum status status = verify_certificate(certificate, &file->trusting.genesis, &policy, file->scratch,
                                            sizeof file->scratch, &file->result, &reached);
    if (reached <= *step) return STATUS_WRONG_OUTCOME;
    *step = reached;
    return status;
}

static int verify_check_case(const struct invocation *invocation, const struct verify_result *result,
                             const char *subject) {
    if (subject == NULL || table_view_has(result, subject)) return COMMAND_DONE;
    return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME, "it has no case with exactly that subject");
}

/* Named checkers must not pass for a demand that nothing has met. */
static int verify_check_checkers(const struct invocation *invocation, const struct verify_case *file) {
    if (!option_given(invocation, OPTION_CHECKER) || file->result.claim == CLAIM_CHECK ||
        file->terms.proofs.wants_kept || record_belief_is_tracked(&file->result.belief))
        return COMMAND_DONE;
    return command_misuse(invocation, "--checker needs %s, or a topic of questions",
                          file->terms.wants_recent ? "--checked-within" : "--spot-check");
}

static int verify_check_report(const struct invocation *invocation, struct verify_case *file) {
    static uint8_t content[CONTENT_BYTES_MAX];
    const struct logged_report *report = &file->result.report;
    const char *author = option_text(invocation, OPTION_AUTHOR, NULL),
               *path = option_text(invocation, OPTION_CONTENT, NULL);
    const char *flaw = NULL, *name = "";
    struct config_detail detail;
    struct hash hash;
    size_t bytes = 0;
    const enum status status =
        path != NULL ? file_read_piped(path, content, sizeof content, &bytes, &detail) : STATUS_OK;
    if (status != STATUS_OK && status != STATUS_TOO_LARGE) {
        (void)command_refuse(invocation, status_name(status), "%s", detail.text);
        return COMMAND_USAGE;
    }
    sha256_of(slice_of(content, status == STATUS_OK ? bytes : 0), &hash);
    if (author != NULL && strcmp(author, report->author) != 0) {
        flaw = "it is a report by ";
        name = screen_name(report->author);
    } else if (path != NULL && !report->tell.has_content) {
        flaw = "the report has no content";
    } else if (path != NULL && (status != STATUS_OK || !hash_equal(&hash, &report->tell.content))) {
        flaw = "the report's content is not ";
        name = path;
    }
    if (flaw == NULL) return COMMAND_DONE;
    return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME, "%s%s", flaw, name);
}

static int verify_check_latest_and_ballots(const struct invocation *invocation, const struct verify_result *result) {
    const uint64_t ended = result->table.jury.checks.ended;
    if (option_given(invocation, OPTION_LATEST) && ended > result->check.number)
        return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME,
                                   "it is not the latest: spot check %" PRIu64 " has ended since", ended);
    if (option_given(invocation, OPTION_BALLOTS) && result->check.boxes.bytes == 0)
        return verify_not_as_asked(invocation, STATUS_WRONG_OUTCOME,
                                   "it lacks the ballots; save it with `credimus certificate --ballots`");
    return COMMAND_DONE;
}

/* A belief may have its subject as the asker spelled it. An absence counts only for the canonical spelling, because
 * every other one is absent even from a list that has the subject. In a calibrated jury, another spelling is another case. */
static enum status verify_judge(const struct invocation *invocation, struct verify_case *file,
                                struct slice certificate, enum verify_step *ret_step) {
    struct verify_policy policy = file->policy;
    if (option_given(invocation, OPTION_SUBJECT) &&
        certificate_read(certificate, file->scratch, sizeof file->scratch, &file->parts) == STATUS_OK &&
        file->parts.has_cases)
        policy.subject = slice_of_text(option_text(invocation, OPTION_SUBJECT, ""));
    enum status status = verify_certificate(certificate, &file->trusting.genesis, &policy, file->scratch,
                                            sizeof file->scratch, &file->result, ret_step);
    if (*ret_step == VERIFY_ONE_IN) return verify_judge_as_given(file, certificate, policy, ret_step);
    if (*ret_step != VERIFY_SAME_SUBJECT || (policy.wanted != WANTED_BELIEF && policy.wanted != WANTED_REPORT))
        return status;
    policy.subject = slice_of_text(option_text(invocation, OPTION_SUBJECT, ""));
    return verify_certificate(certificate, &file->trusting.genesis, &policy, file->scratch, sizeof file->scratch,
                              &file->result, ret_step);
}

static int verify_read(const struct invocation *invocation, struct verify_case *file, struct slice *ret_certificate) {
    const char *path = invocation->arguments[0];
    struct config_detail detail;
    struct stat about;
    uint64_t size = stat(path, &about) == 0 ? (uint64_t)about.st_size : 0; /* otherwise file_read says why */
    size_t capacity = (size_t)num_min_u64(CERTIFICATE_LIST_BYTES_MAX, size + (uint64_t)CERTIFICATE_BYTES_MAX),
           bytes = 0;
    file->bytes = malloc(capacity);
    if (file->bytes == NULL)
        return command_refuse(invocation, status_name(STATUS_NO_SPACE), "%s does not fit in memory", path);
    enum status status = file_read(path, false, file->bytes, capacity, &bytes, &detail);
    *ret_certificate = slice_of(file->bytes, bytes);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail.text);
}

static int verify_load_trust(const struct invocation *invocation, struct verify_case *file) {
    int code = trusting_load(invocation, OPTION_GENESIS, OPTION_ROSTER, &file->trusting);
    if (code == COMMAND_DONE)
        code = trusting_recall(invocation, option_text(invocation, OPTION_REMEMBER, NULL), &file->trusting);
    file->policy.pinned = file->trusting.pinned.trusted;
    return code;
}

static int verify_check_history(const struct invocation *invocation, const struct verify_case *file,
                                const struct history *history) {
    const char *path = option_text(invocation, OPTION_REMEMBER, NULL);
    char *proof = trust_fork(&file->trusting.trust, history);
    if (proof == NULL) return COMMAND_DONE;
    bool is_saved = path != NULL && trusting_save_fork(invocation, path, proof) == COMMAND_DONE;
    free(proof);
    return command_refuse(
        invocation, status_name(STATUS_FORKED),
        "REFUSED %s: keys of this group have signed two histories, and this is not the one you trust; %s %s.fork",
        invocation->arguments[0], is_saved ? "the proof is in" : "--remember FILE saves the proof in",
        is_saved ? path : "FILE");
}

static enum check_finding verify_repeat_check(void *context, const struct group_check *check, struct slice boxes,
                                              uint64_t since_s) {
    struct group_table *table = malloc(group_table_repeat_bytes(check, boxes));
    (void)context;
    CHECK(table != NULL);
    const enum check_finding finding = group_table_repeat(check, boxes, table) == STATUS_OK
                                           ? group_table_finding_since(table, since_s).finding
                                           : FINDING_NONE;
    free(table);
    return finding;
}

static int verify_ask_judge(const struct invocation *invocation, struct verify_case *file) {
    const struct slice proofs[] = {file->terms.proofs.table, file->terms.proofs.check, file->terms.proofs.answers};
    struct judge_refusal refusal;
    for (size_t i = 0; i < sizeof proofs / sizeof *proofs; i++) {
        if (proofs[i].bytes == 0) continue;
        const struct history history = history_of(proofs[i]);
        const int code = verify_check_history(invocation, file, &history);
        if (code != COMMAND_DONE) return code;
    }
    if (file->terms.now_us == 0) file->terms.now_us = command_wall_us();
    file->terms.proofs.repeat = verify_repeat_check;
    if (judge_accepts(&file->result, &file->trusting.genesis, &file->policy, &file->terms, file->proofs_scratch,
                      sizeof file->proofs_scratch, &refusal))
        return COMMAND_DONE;
    return reliance_refuse(invocation, invocation->arguments[0], &refusal);
}

/* Of a valid certificate. */
static int verify_remember(const struct invocation *invocation, struct verify_case *file,
                           const struct history *history) {
    const char *path = option_text(invocation, OPTION_REMEMBER, NULL);
    struct trust *trust = &file->trusting.trust;
    /* It has not forked from the known handovers, so it rests on the members to whom those lead. */
    if (trust->newest.epoch > trust->first.epoch)
        file->result.is_founder_alone =
            roster_heads(file->result.roster.epoch < trust->newest.epoch ? &file->result.roster : &trust->newest) ==
            1;
    if (file->result.is_founder_alone && !invocation->json)
        (void)fputs("note: this was checked against a founder's key alone; if the group has grown, " TRUST_REMEDY
                    "\n",
                    stderr);
    if (path == NULL) return COMMAND_DONE;
    trust_advance(trust, history, &file->result.roster, file->result.checkpoint.height);
    char *text = trust_spell(trust);
    int code = output_write(invocation, path, slice_of_text(text));
    free(text);
    return code == COMMAND_DONE ? code : COMMAND_USAGE;
}

/* Without `given`, it reads the file. */
static int verify_check_file(const struct invocation *invocation, struct verify_case *file,
                             const struct slice *given) {
    struct slice certificate = given != NULL ? *given : slice_of(NULL, 0);
    enum verify_step step;
    int code = given != NULL ? COMMAND_DONE : verify_read(invocation, file, &certificate);
    if (code != COMMAND_DONE) return code;
    const struct history history = history_of(certificate);
    code = verify_check_history(invocation, file, &history);
    if (code != COMMAND_DONE) return code;
    enum status status = verify_judge(invocation, file, certificate, &step);
    if (status != STATUS_OK) return verify_refuse(invocation, file, certificate, step, status);
    const char *only = option_text(invocation, OPTION_CASE, NULL);
    code = table_view_complete(invocation, &file->result, &file->ballots);
    if (code == COMMAND_DONE) code = check_title(invocation, file);
    if (code == COMMAND_DONE) code = verify_check_case(invocation, &file->result, only);
    if (code == COMMAND_DONE) code = verify_check_checkers(invocation, file);
    if (code == COMMAND_DONE) code = verify_check_report(invocation, file);
    if (code == COMMAND_DONE) code = verify_check_latest_and_ballots(invocation, &file->result);
    if (code == COMMAND_DONE) code = verify_check_spelling(invocation, &file->result);
    if (code == COMMAND_DONE) code = verify_ask_judge(invocation, file);
    if (code == COMMAND_DONE) code = verify_remember(invocation, file, &history);
    if (code != COMMAND_DONE) return code;
    if (file->policy.wanted == WANTED_LIST) return verify_write_list(file);
    if (option_given(invocation, OPTION_FORMAT))
        return table_view_write(invocation, &file->result, only, option_text(invocation, OPTION_OUTPUT, NULL));
    if (claim_has_rows(file->result.claim))
        table_view_print(&file->result, only, invocation->json);
    else if (file->result.claim == CLAIM_REPORT)
        logged_view_print(&file->result, option_given(invocation, OPTION_CONTENT), invocation->json);
    else
        shown_print(&file->result, invocation->json);
    return COMMAND_DONE;
}

/* Parsed exactly, without floating point. */
static int verify_take_probability(const struct invocation *invocation, int64_t *ret_probability) {
    const char *text = option_text(invocation, OPTION_MIN_PROBABILITY, "0");
    enum status status = decimal_parse(slice_of_text(text), PROBABILITY_SCALE, ret_probability);
    if (status == STATUS_OK && *ret_probability >= 0 && *ret_probability <= PROBABILITY_ONE) return COMMAND_DONE;
    return command_misuse(invocation, "--min-probability %s: expected a decimal from 0 to 1 with at most %d places",
                          text, PROBABILITY_SCALE);
}

static int verify_take_accuracy(const struct invocation *invocation, uint32_t *ret_accuracy) {
    const char *text = option_text(invocation, OPTION_MIN_ACCURACY, "0");
    if (accuracy_parse(slice_of_text(text), ret_accuracy) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "--min-accuracy %s: expected a decimal from 0 to 1 with at most %d places",
                          text, ACCURACY_SCALE);
}

/* Uses this machine's clock. To the judge, a time of 0 would mean that no age was named. */
static int verify_take_age(const struct invocation *invocation, uint64_t *ret_not_before_us) {
    uint64_t most_us, now_us = command_wall_us();
    const char *age = option_text(invocation, OPTION_MAX_AGE, NULL);
    if (age == NULL) return COMMAND_DONE;
    if (options_duration(age, &most_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "max-age", age);
    *ret_not_before_us = most_us < now_us ? now_us - most_us : 1;
    return COMMAND_DONE;
}

static int verify_take_after(const struct invocation *invocation, struct slice *ret_after) {
    const char *after = option_text(invocation, OPTION_AFTER, NULL);
    uint64_t number;
    if (after == NULL) return COMMAND_DONE;
    *ret_after = slice_of_text(after);
    if (docket_position_number(*ret_after, &number) == STATUS_OK) return COMMAND_DONE;
    return command_misuse(invocation, "--after takes 0, or the position at which the last table ended, not \"%s\"",
                          after);
}

static bool verify_wants_csv(const struct invocation *invocation) {
    return strcmp(option_text(invocation, OPTION_FORMAT, ""), "csv") == 0;
}

/* Whatever asks something of a belief, even a margin of 0, is met by no list, table or absence. */
static int verify_take_wanted(const struct invocation *invocation, enum verify_wanted *ret_wanted) {
    const enum verify_wanted table = option_given(invocation, OPTION_SPOT_CHECK) ? WANTED_CHECK : WANTED_TABLE;
    const enum verify_wanted printed = verify_wants_csv(invocation) ? table : WANTED_LIST;
    const bool is_report = option_given(invocation, OPTION_REPORT);
    const enum verify_wanted said = is_report ? WANTED_REPORT : WANTED_BELIEF;
    const struct {
        uint32_t option;
        enum verify_wanted wanted;
    } implied[] = {
        {OPTION_FORMAT, printed},
        {OPTION_ABSENT, WANTED_ABSENCE},
        {OPTION_EXPECT, WANTED_BELIEF},
        {OPTION_TITLE, WANTED_BELIEF},
        {OPTION_MIN_MARGIN, WANTED_BELIEF},
        {OPTION_MIN_PROBABILITY, WANTED_BELIEF},
        {OPTION_MIN_SUPPORT, WANTED_BELIEF},
        {OPTION_QUESTION, said},
        {OPTION_SUBJECT, said},
        {OPTION_MIN_ACCURACY, WANTED_BELIEF},
        {OPTION_AFTER, table},
        {OPTION_CASE, table},
        {OPTION_SPOT_CHECK, WANTED_CHECK},
        {OPTION_WHOLE, table},
        {OPTION_MAX_MISSING, table},
        {OPTION_REPORT, WANTED_REPORT},
    };
    const char *before = NULL;
    if (is_report && option_given(invocation, OPTION_ONE_IN))
        return command_misuse(invocation, "no certificate can meet both --one-in and --report");
    for (uint32_t option = OPTION_AUTHOR; option <= OPTION_CONTENT && !is_report; option++)
        if (option_given(invocation, option))
            return command_misuse(invocation, "--%s needs --report", options[option].name);
    for (uint32_t option = OPTION_LATEST; option <= OPTION_BALLOTS; option++)
        if (option_given(invocation, option) && table != WANTED_CHECK)
            return command_misuse(invocation, "--%s needs --spot-check", options[option].name);
    *ret_wanted = WANTED_ANY;
    for (size_t i = 0; i < sizeof implied / sizeof *implied; i++) {
        uint32_t option = implied[i].option;
        if (!option_given(invocation, option) || (option == OPTION_MIN_SUPPORT && *ret_wanted == WANTED_LIST))
            continue;
        if (before != NULL && implied[i].wanted != *ret_wanted)
            return command_misuse(invocation, "no certificate can meet both --%s and --%s", before,
                                  options[option].name);
        before = options[option].name;
        *ret_wanted = implied[i].wanted;
    }
    return COMMAND_DONE;
}

static int verify_take_pins(const struct invocation *invocation, struct verify_case *file) {
    struct verify_policy *policy = &file->policy;
    bool needs_topic = policy->wanted == WANTED_LIST || policy->wanted == WANTED_ABSENCE;
    const char *topic = option_text(invocation, OPTION_TOPIC, needs_topic ? TOPIC_THREATS : NULL);
    const char *subject = option_text(invocation, OPTION_SUBJECT, option_text(invocation, OPTION_ABSENT, NULL));
    const char *question = option_text(invocation, OPTION_QUESTION, NULL);
    if (option_given(invocation, OPTION_OBSERVATION))
        policy->observation = slice_of_text(option_text(invocation, OPTION_OBSERVATION, ""));
    if (topic != NULL) policy->topic = slice_of_text(topic);
    if (subject != NULL) {
        subject_of(slice_of_text(subject), &file->subject);
        policy->subject = subject_text(&file->subject);
    }
    if (question == NULL) return COMMAND_DONE;
    policy->question = slice_of(file->question.bytes, QUESTION_ID_BYTES);
    if (bytes_from_hex(slice_of_text(question), file->question.bytes, QUESTION_ID_BYTES) == STATUS_OK)
        return COMMAND_DONE;
    return command_misuse(invocation, "--question takes a whole id of 32 hexadecimal digits, not \"%s\"", question);
}

/* An unusable allow list says nothing about the certificate, so its exit status is not that of an invalid one. */
static int verify_take_output(const struct invocation *invocation, struct list_output *ret_output) {
    bool has_path = option_given(invocation, OPTION_OUTPUT);
    if (!option_given(invocation, OPTION_FORMAT))
        return has_path ? command_misuse(invocation, "--output needs --format " LIST_OUTPUT_FORMATS "|csv")
                        : list_output_refuse_options(invocation);
    if (invocation->json && !has_path)
        return command_misuse(invocation, "with --json, the %s needs a file: -o FILE",
                              verify_wants_csv(invocation) ? "table" : "list");
    if (verify_wants_csv(invocation)) return list_output_refuse_options(invocation);
    return list_output_open(invocation, allow_fetch, ret_output) == COMMAND_DONE ? COMMAND_DONE : COMMAND_USAGE;
}

static int verify_take_policy(const struct invocation *invocation, struct verify_policy *policy) {
    uint64_t margin = 0, support = 0, one_in = 0;
    policy->has_expect = option_given(invocation, OPTION_EXPECT);
    policy->expect = slice_of_text(option_text(invocation, OPTION_EXPECT, ""));
    policy->has_threshold = option_given(invocation, OPTION_THRESHOLD);
    int code = option_threshold(invocation, OPTION_THRESHOLD, THRESHOLD_DEFAULT, &policy->threshold);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_MIN_MARGIN, 0, MEMBERS_MAX, 0, &margin);
    if (code == COMMAND_DONE) code = verify_take_probability(invocation, &policy->min_probability);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_MIN_SUPPORT, 0, MEMBERS_MAX, 0, &support);
    if (code == COMMAND_DONE) code = verify_take_accuracy(invocation, &policy->min_accuracy);
    if (code == COMMAND_DONE) code = verify_take_age(invocation, &policy->not_before_us);
    if (code == COMMAND_DONE) code = verify_take_wanted(invocation, &policy->wanted);
    if (code == COMMAND_DONE) code = verify_take_after(invocation, &policy->after);
    if (code == COMMAND_DONE) code = option_number(invocation, OPTION_ONE_IN, ONE_IN_MIN, UINT32_MAX, 0, &one_in);
    policy->one_in = (uint32_t)one_in;
    policy->allows_independent = option_given(invocation, OPTION_ALLOW_INDEPENDENT);
    policy->min_margin = (uint32_t)margin;
    policy->min_support = policy->wanted == WANTED_LIST ? 0 : (uint32_t)support;
    return code;
}

static int verify_take_terms(const struct invocation *invocation, struct judge_terms *terms) {
    static const struct {
        uint32_t option, waiver;
    } waivers[] = {{OPTION_VALID_ONLY, JUDGE_VALID_ONLY},
                   {OPTION_ALLOW_UNPROMISED, JUDGE_ALLOW_UNPROMISED},
                   {OPTION_ALLOW_PARTIAL, JUDGE_ALLOW_PARTIAL},
                   {OPTION_ALLOW_BROKEN_BOUND, JUDGE_ALLOW_BROKEN_BOUND},
                   {OPTION_ALLOW_REFUTED, JUDGE_ALLOW_REFUTED}};
    for (size_t i = 0; i < sizeof waivers / sizeof *waivers; i++)
        if (option_given(invocation, waivers[i].option)) terms->waivers |= waivers[i].waiver;
    terms->checkers = option_text(invocation, OPTION_CHECKER, terms->checkers);
    terms->wants_whole = option_given(invocation, OPTION_WHOLE) || option_given(invocation, OPTION_MAX_MISSING);
    return option_number(invocation, OPTION_MAX_MISSING, 0, INT64_MAX, 0, &terms->max_missing);
}

static int verify_run_case(const struct invocation *invocation, bool is_dry, const struct slice *given,
                           const struct judge_terms *terms) {
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    struct verify_case *file = calloc(1, sizeof *file);
    CHECK(file != NULL);
    if (terms != NULL) file->terms = *terms;
    int code = verify_take_policy(invocation, &file->policy);
    if (code == COMMAND_DONE) code = verify_take_terms(invocation, &file->terms);
    if (code == COMMAND_DONE) code = verify_take_pins(invocation, file);
    if (code == COMMAND_DONE) code = verify_take_output(invocation, &file->output);
    if (code == COMMAND_DONE) code = verify_load_trust(invocation, file);
    if (code == COMMAND_DONE && !is_dry) code = verify_check_file(invocation, file, given);
    list_output_close(&file->output);
    trust_free(&file->trusting.trust);
    free(file->bytes);
    free(file->ballots);
    free(file);
    return code;
}

int verify_run_on(const struct invocation *invocation, struct slice certificate, const struct judge_terms *terms) {
    return verify_run_case(invocation, false, &certificate, terms);
}

int verify_check_options(const struct invocation *invocation) {
    return verify_run_case(invocation, true, NULL, NULL);
}

static int verify_run(const struct invocation *invocation) { return verify_run_case(invocation, false, NULL, NULL); }

const struct command command_verify = {
    .name = "verify",
    .arguments = "FILE.cert --genesis FILE",
    .help = "Check a certificate offline, using only the genesis",
    .exit_statuses = "0: enough of the group's members signed it, and it meets the defaults and your requirements.\n"
                     "1: the certificate is invalid or unreadable.\n"
                     "2: nothing was checked, because of a usage error, an unusable genesis or a newer format.\n"
                     "3: it is valid, but fails a default or one of your requirements.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .confines = true,
    .run = verify_run,
};
