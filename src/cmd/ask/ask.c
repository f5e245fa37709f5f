/* credimus ask: asks the group a question. The id depends only on the question's content. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/titles.h"
#include "home/config.h"
#include "text/fields.h"

enum {
    OPTION_TITLE,
    OPTION_FROM,
    OPTION_HYPOTHESES,
    OPTION_ONE_IN,
    OPTION_PRIOR,
    OPTION_INDEPENDENT,
    OPTION_EVIDENCE,
    OPTION_MODE,
    OPTION_CAP,
    OPTION_RHO,
    OPTION_DECIDE_AT,
    OPTION_MIN_MARGIN,
    OPTION_MIN_SUPPORT,
    OPTION_WAIT_FOR_ALL,
    OPTION_WINDOW,
    OPTION_DEADLINE,
    OPTION_CANARY,
    OPTION_ABOUT,
    OPTION_OWNED,
    OPTION_STANDING,
    OPTION_LIFETIME,
    OPTION_TOLERANCE,
    OPTION_UNIT,
    OPTION_DECIMALS,
    OPTION_ACK,
};

static const struct option_spec options[] = {
    {"title", "TEXT", "the question", 0},
    {"from", "FILE",
     "instead, ask many on the same terms: a title a line, and after a tab any subject; - is standard input", 0},
    {"hypotheses", "A,B,...", "2 to 64 answers, exactly one of which is true", 0},
    {"one-in", "K",
     "if likelihoods are true, which nobody tests, at most 1 question in K gets a wrong verdict; no member owns this one",
     0},
    {"prior", "P,...", "their probabilities before any evidence (default: equal)", 0},
    {"independent", NULL, "the members' evidence is independent, so add it up; this decides sooner", 0},
    {"evidence", "own",
     "ask a pool, which adds up each member's own evidence: it can stay open, but its error has no bound", 0},
    {"mode", "MODE", "as `show` names it: median (default), independent, pool or number", 0},
    {"cap", "NATS", "with --evidence: the most that one member's evidence can count (default: half of --decide-at)",
     0},
    {"rho", "SHARE", "with --evidence: how much the members' sources overlap, 0 to 1 (default 0)", 0},
    {"decide-at", "NATS", "the lead needed for a decision (default 4.595, or 99 to 1)", 0},
    {"min-margin", "M",
     "the margin needed for a decision (default: a sixth of the members with --evidence, and more than a third with --tolerance)",
     0},
    {"min-support", "N",
     "with --evidence: decide once the answer holds without the reports of any N - 1 members; the default margin then does not apply",
     0},
    {"wait-for-all", NULL,
     "decide only when every member has reported, or with a quorum at the deadline, which then defaults to 1h", 0},
    {"window", "TIME", "with --tolerance: how long an observation stays open (default 1h)", 0},
    {"deadline", "TIME",
     "close the question after this long, decided or not, like 2h (default: never; without an owner, 1d, counted from when a third have reported)",
     0},
    {"canary", "HYPOTHESIS", "test the members: the answer you know to be true, kept secret until `credimus reveal`",
     0},
    {"about", "THING",
     "its subject, such as a domain, address or file hash; all who ask the same about it share one question", 0},
    {"owned", NULL, "with --about: its first asker can close it, and asking after its end starts a new round", 0},
    {"standing", NULL,
     "with --evidence or --tolerance: keep the question open, so that its verdict follows the evidence", 0},
    {"lifetime", "TIME", "with --standing: how long evidence counts, like 30d, 12h, 90m (default: forever)", 0},
    {"tolerance", "AMOUNT", "ask for a number; answers within this distance count as agreeing", 0},
    {"unit", "UNIT", "the number's unit", 0},
    {"decimals", "N", "the number's decimal places (default: the same as the tolerance)", 0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {0},
};

/* Maps --evidence to the fusion mode. Members before rules 8 demand a mode, so even the default is named. */
static const char *ask_mode_of(const struct invocation *invocation) {
    if (option_given(invocation, OPTION_TOLERANCE)) return "number";
    if (option_given(invocation, OPTION_INDEPENDENT)) return "independent";
    return option_given(invocation, OPTION_EVIDENCE) ? "pool" : option_text(invocation, OPTION_MODE, "median");
}

/* 0.25 has two. */
static void set_decimals(const struct invocation *invocation, json_t *question) {
    const char *tolerance = option_text(invocation, OPTION_TOLERANCE, NULL);
    const char *decimals = option_text(invocation, OPTION_DECIMALS, NULL);
    const char *point = tolerance != NULL ? strchr(tolerance, '.') : NULL;
    evidence_set_text(question, "decimals", decimals);
    if (decimals == NULL && point != NULL)
        MUST(json_object_set_new(question, "decimals", json_integer((json_int_t)strlen(point + 1))));
}

static json_t *question_of(const struct invocation *invocation) {
    static const struct {
        uint32_t option;
        const char *name;
    } texts[] = {
        {OPTION_TITLE, "title"},
        {OPTION_ONE_IN, "one_in"},
        {OPTION_CAP, "cap"},
        {OPTION_RHO, "rho"},
        {OPTION_DECIDE_AT, "decide_at"},
        {OPTION_MIN_MARGIN, "min_margin"},
        {OPTION_MIN_SUPPORT, "min_support"},
        {OPTION_CANARY, "canary"},
        {OPTION_ABOUT, "subject"},
        {OPTION_TOLERANCE, "tolerance"},
        {OPTION_UNIT, "unit"},
    };
    json_t *question = json_object();
    evidence_set_text(question, "mode", ask_mode_of(invocation));
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        evidence_set_text(question, texts[i].name, option_text(invocation, texts[i].option, NULL));
    }
    evidence_set_duration(question, "window", option_text(invocation, OPTION_WINDOW, NULL));
    evidence_set_duration(question, "deadline", option_text(invocation, OPTION_DEADLINE, NULL));
    evidence_set_duration(question, "lifetime", option_text(invocation, OPTION_LIFETIME, NULL));
    if (option_given(invocation, OPTION_STANDING)) MUST(json_object_set_new(question, "standing", json_true()));
    if (option_given(invocation, OPTION_OWNED)) MUST(json_object_set_new(question, "owned", json_true()));
    if (option_given(invocation, OPTION_WAIT_FOR_ALL))
        MUST(json_object_set_new(question, "wait_for_all", json_true()));
    set_decimals(invocation, question);
    json_t *hypotheses = evidence_list(option_text(invocation, OPTION_HYPOTHESES, NULL), ',');
    json_t *prior = evidence_list(option_text(invocation, OPTION_PRIOR, NULL), ',');
    if (hypotheses != NULL) MUST(json_object_set_new(question, "hypotheses", hypotheses));
    if (prior != NULL) MUST(json_object_set_new(question, "prior", prior));
    return question;
}

static void ask_print_warning(const json_t *answer) {
    char text[512];
    const char *warning = reply_text(answer, "warning", NULL);
    if (warning != NULL)
        (void)fprintf(stderr, "credimus ask: warning: %s\n", screen_cleaned(warning, text, sizeof text));
}

static void ask_print_caveat(const char *mode) {
    if (strcmp(mode, "pool") != 0) return;
    (void)fputs(
        "credimus ask: note: in a pool, liars below a third can block a verdict, or make a wrong one while honest evidence is weak; without --evidence, the error is bounded\n",
        stderr);
}

/* Above 2 to 1 and below 1 nat, it is probably meant as a probability. */
static int ask_check_odds(const struct invocation *invocation) {
    double nats = strtod(option_text(invocation, OPTION_DECIDE_AT, "1"), NULL);
    if (!(nats >= 0.7 && nats < 1)) return COMMAND_DONE;
    return command_misuse(invocation,
                          "--decide-at is in nats, so %g means odds of only %.2f to 1; for 99 to 1, use --one-in 99. "
                          "If you do want low odds, give 0.693 or 1",
                          nats, exp(nats));
}

static void ask_print_existing(const json_t *answer) {
    char text[512];
    const char *outcome = reply_text(answer, "outcome", NULL);
    (void)fprintf(stderr, "credimus ask: this question has already been asked; nothing changed\n");
    if (outcome != NULL)
        (void)fprintf(stderr, "credimus ask: decided: %s\n", screen_cleaned(outcome, text, sizeof text));
    else if (reply_text(answer, "status", NULL) != NULL)
        (void)fprintf(stderr, "credimus ask: it has ended undecided; another title makes a new question\n");
}

/* Prints only the id on standard output, for scripts; everything else goes to standard error. */
static int print_asked(const struct invocation *invocation, const struct reply *reply, const char *ack) {
    const char *reached = reply_text(reply->json, "ack", "local");
    bool enough = evidence_ack_reached(reached, ack);
    if (invocation->json) {
        reply_print(reply->json);
    } else {
        (void)printf("%s\n", reply_text(reply->json, "question", "?"));
        if (json_is_true(json_object_get(reply->json, "exists"))) ask_print_existing(reply->json);
        ask_print_warning(reply->json);
        if (!enough)
            (void)fprintf(stderr,
                          "credimus ask: the question is saved but not %s yet; there is no need to ask again\n", ack);
    }
    return enough ? COMMAND_DONE : COMMAND_REFUSED;
}

static int ask_post(const struct invocation *invocation, const char *ack) {
    char path[64];
    struct client *client;
    struct reply reply;
    int code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(path, sizeof path, "/v1/questions?ack=%s", ack);
    json_t *question = question_of(invocation);
    code = evidence_post(client, path, question, &reply);
    json_decref(question);
    if (code == COMMAND_DONE) {
        code = print_asked(invocation, &reply, ack);
        ask_print_caveat(ask_mode_of(invocation));
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

static int ask_post_many(const struct invocation *invocation, const char *ack) {
    json_t *terms = question_of(invocation);
    const int code = titles_ask(invocation, option_text(invocation, OPTION_FROM, ""), terms, ack);
    json_decref(terms);
    if (code == COMMAND_DONE) ask_print_caveat(ask_mode_of(invocation));
    return code;
}

/* Members who report a number always observe the same thing. */
static int check_number(const struct invocation *invocation) {
    static const uint32_t strange[] = {OPTION_HYPOTHESES, OPTION_PRIOR,  OPTION_EVIDENCE,  OPTION_ONE_IN,
                                       OPTION_RHO,        OPTION_CANARY, OPTION_DECIDE_AT, OPTION_INDEPENDENT};
    for (size_t i = 0; i < sizeof strange / sizeof strange[0]; i++)
        if (option_given(invocation, strange[i]))
            return command_misuse(invocation, "--%s can't be used with --tolerance, which asks for a number",
                                  options[strange[i]].name);
    if (strcmp(option_text(invocation, OPTION_MODE, "number"), "number") == 0) return COMMAND_DONE;
    return command_misuse(invocation, "--mode can't be used with --tolerance, which asks for a number");
}

static int ask_check_evidence(const struct invocation *invocation) {
    static const char *const kinds[] = {"own", NULL};
    static const char *const modes[] = {"median", "independent", "pool", "number", NULL};
    const char *word = option_text(invocation, OPTION_MODE, "independent");
    if (option_given(invocation, OPTION_TOLERANCE)) return check_number(invocation);
    if (strcmp(word, "number") == 0) return command_misuse(invocation, "--mode number needs --tolerance AMOUNT");
    if (option_given(invocation, OPTION_EVIDENCE) && option_given(invocation, OPTION_MODE))
        return command_misuse(invocation, "use either --evidence or --mode, not both");
    if (option_given(invocation, OPTION_INDEPENDENT) &&
        (option_given(invocation, OPTION_EVIDENCE) || strcmp(word, "independent") != 0))
        return command_misuse(invocation, "use either --independent or another mode (--evidence, --mode), not both");
    if (option_given(invocation, OPTION_MODE)) return option_word(invocation, OPTION_MODE, modes, NULL, &word);
    return option_word(invocation, OPTION_EVIDENCE, kinds, kinds[0], &word);
}

/* The member would refuse these too, but it only knows about seconds. */
static int ask_check_durations(const struct invocation *invocation) {
    static const uint32_t durations[] = {OPTION_WINDOW, OPTION_DEADLINE, OPTION_LIFETIME};
    for (size_t i = 0; i < sizeof durations / sizeof durations[0]; i++) {
        uint64_t duration_us;
        const char *text = option_text(invocation, durations[i], "0");
        enum status status = options_duration(text, &duration_us);
        if (status != STATUS_OK)
            return command_refuse(invocation, status_name(status), OPTIONS_DURATION_REFUSAL,
                                  options[durations[i]].name, text);
    }
    return COMMAND_DONE;
}

static int ask_run(const struct invocation *invocation) {
    const char *ack;
    const bool is_many = option_given(invocation, OPTION_FROM);
    if (!is_many && !option_given(invocation, OPTION_TITLE))
        return command_misuse(invocation, "missing option: --title TEXT");
    if (is_many && (option_given(invocation, OPTION_TITLE) || option_given(invocation, OPTION_ABOUT)))
        return command_misuse(invocation,
                              "--from takes the titles and subjects from its file; leave out --title and --about");
    if (!option_given(invocation, OPTION_HYPOTHESES) && !option_given(invocation, OPTION_TOLERANCE))
        return command_misuse(invocation,
                              "missing option: --hypotheses A,B (or --tolerance AMOUNT to ask for a number)");
    int code = ask_check_evidence(invocation);
    if (code == COMMAND_DONE) code = option_word(invocation, OPTION_ACK, evidence_acks, "committed", &ack);
    if (code == COMMAND_DONE) code = ask_check_durations(invocation);
    if (code == COMMAND_DONE) code = ask_check_odds(invocation);
    return code == COMMAND_DONE ? (is_many ? ask_post_many : ask_post)(invocation, ack) : code;
}

const struct command command_ask = {
    .name = "ask",
    .arguments = "MEMBER_DIR",
    .help = "Ask the group a question and print its id",
    .more =
        "If honest members report true likelihoods, which nobody has tested, at most 1 question in 99 gets a wrong verdict, whatever liars below a third say. "
        "A topic of questions earns its bound from answers instead: see `credimus backtest`.\n"
        "The id depends only on the question's content, so asking an open question again changes nothing. "
        "With --about or --one-in, no member owns the question, so none can close it.\n"
        "A pool (--evidence own) is for a verdict that must follow changing evidence (--standing); if the members' sources overlap, add --rho 0.2.\n"
        "With --tolerance, members report a --value, and liars can't move the group's number far.\n"
        "A canary without --about looks like any other question until you reveal it; give each one a different title.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = ask_run,
};
