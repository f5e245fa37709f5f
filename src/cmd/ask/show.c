/* credimus show: what the group believes, how firmly, and how many liars it would take to change that. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/number_view.h"
#include "cmd/ask/promise_view.h"
#include "cmd/ask/questions.h"
#include "cmd/ask/terms_view.h"
#include "cmd/ask/undecided.h"
#include "cmd/rounds/case_view.h"
#include "cmd/rounds/round_view.h"
#include "lists_cli/lookup/witness_view.h"
#include "sensors_cli/record_view.h"
#include "verifier/accuracy.h"
#include "verifier/support.h"
#include "wire/terms.h"

enum {
    OPTION_READ,
    OPTION_OPEN,
    OPTION_DECIDED,
    OPTION_UNDECIDED,
    OPTION_MINE,
    OPTION_TEXT,
    OPTION_LIMIT,
    OPTION_SORT,
    OPTION_IDS,
    OPTION_TOPIC,
    OPTION_AT,
    OPTION_ODDS
};

enum { BAR_COLUMNS = 20, NAME_COLUMNS_MAX = 32, LIMIT_MAX = 1000000 };

static const struct option_spec options[] = {
    {"read", "local|committed|final", "how firm the answer has to be (default committed)", 0},
    {"open", NULL, "list only open questions", 0},
    {"decided", NULL, "list only decided questions", 0},
    {"undecided", NULL, "list only questions closed without a decision", 0},
    {"mine", NULL, "list only questions that this member asked", 0},
    {"text", "TEXT", "list only questions whose title contains this", 0},
    {"limit", "N", "list only the newest N, or the first N with --sort (default: 1000, and all with --ids or --json)",
     0},
    {"sort", "newest|changed|surest|unsurest|margin|title", "the order of the list (default: oldest first)", 0},
    {"ids", NULL, "print only ids and titles, separated by a tab, for scripts", 0},
    {"topic", "NAME", "QUESTION is a subject of this topic, or an asset; none: its only asset", 0},
    {"at", "TIME",
     "of a series or an asset: the period that has this time, or was this long ago (default: the latest)", 0},
    {"odds", NULL, "for a subject of a list, also show its odds and the terms", 0},
    {0},
};

static void show_print_hypotheses(const json_t *belief) {
    char name[512];
    char bar[SCREEN_BAR_BYTES];
    size_t columns = 0;
    json_t *names = json_object_get(belief, "hypotheses");
    json_t *posterior = json_object_get(belief, "posterior");
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *text = json_string_value(json_array_get(names, i));
        size_t width = screen_columns(screen_cleaned(text != NULL ? text : "?", name, sizeof name));
        if (width > columns) columns = width;
    }
    if (columns > NAME_COLUMNS_MAX) columns = NAME_COLUMNS_MAX;
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *text = json_string_value(json_array_get(names, i));
        double share = json_number_value(json_array_get(posterior, i));
        screen_bar(share, BAR_COLUMNS, bar);
        (void)printf("  ");
        screen_print_cell(stdout, screen_cleaned(text != NULL ? text : "?", name, sizeof name), columns);
        (void)printf("  %s ", bar);
        screen_print_percent(stdout, share);
        (void)putchar('\n');
    }
}

static void show_print_margin(const json_t *belief, uint32_t members) {
    long long margin = reply_whole(belief, "flip_margin");
    bool is_decided = strcmp(reply_text(belief, "status", ""), "decided") == 0;
    if (undecided_print(stdout, belief)) return;
    if (margin <= 0 && is_decided) {
        (void)printf("  The current evidence would not be enough to decide this; "
                     "the verdict stands until it is overturned.\n");
    } else if (margin <= 0) {
        (void)printf("  Not enough evidence for a decision.\n");
    } else {
        (void)printf("  %lld of %u members would have to lie to %s.\n", margin, members,
                     json_is_object(json_object_get(belief, "standing")) ? "make the lead too small" : "change this");
    }
}

static double show_nats(const json_t *quanta) { return (double)json_integer_value(quanta) / (double)QUANTA_PER_NAT; }

/* An end that is not a number is unbounded. */
static void show_print_interval(const json_t *belief, const char *name) {
    const json_t *interval = json_object_get(json_object_get(belief, "intervals"), name);
    const json_t *low = json_object_get(interval, "low"), *high = json_object_get(interval, "high");
    long long members = reply_whole(interval, "members");
    if (members == 0) return;
    if (!json_is_integer(low) && !json_is_integer(high)) {
        if (members == 1)
            (void)printf("  A single liar could swing this either way.\n");
        else
            (void)printf("  %lld liars could swing this either way.\n", members);
        return;
    }
    (void)printf("  Whatever any %lld member%s, the lead stays ", members, members == 1 ? " says" : "s say");
    if (!json_is_integer(low))
        (void)printf("at or below %+.3f nats.\n", show_nats(high));
    else if (!json_is_integer(high))
        (void)printf("at or above %+.3f nats.\n", show_nats(low));
    else
        (void)printf("between %+.3f and %+.3f nats.\n", show_nats(low), show_nats(high));
}

/* Skips an interval whose number of liars has already been shown. */
static void show_print_intervals(const json_t *belief) {
    json_t *intervals = json_object_get(belief, "intervals");
    show_print_interval(belief, "live");
    if (reply_whole(json_object_get(intervals, "live"), "members") !=
        reply_whole(json_object_get(intervals, "safe"), "members")) {
        show_print_interval(belief, "safe");
    }
}

static const char *finality_text(const char *finality) {
    static const char *const texts[][2] = {
        {"local", "local: this member's own view, not ordered yet"},
        {"committed", "committed: ordered by a quorum"},
        {"provisional", "provisional: decided, not certified yet"},
        {"final", "final: certified"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (strcmp(texts[i][0], finality) == 0) return texts[i][1];
    }
    return finality;
}

/* Secret until revealed, but fixed before anyone answered. */
static void show_print_opening(const json_t *belief) {
    char text[512];
    const char *opening = reply_text(belief, "opening", "not opened");
    const char *canary = reply_text(belief, "canary", NULL);
    if (canary != NULL) {
        (void)printf("  It was a canary: the member that asked knew the answer was %s.\n",
                     screen_cleaned(canary, text, sizeof text));
    } else if (strcmp(opening, "ordinary") == 0) {
        (void)printf("  It was an ordinary question, not a canary.\n");
    }
}

static void show_print_family(const json_t *belief) {
    char text[512];
    const char *family = reply_text(belief, "family", NULL);
    const json_t *calibrated = json_object_get(belief, "calibrated");
    if (family == NULL) return;
    (void)printf("  In the family %s", screen_cleaned(family, text, sizeof text));
    if (json_is_object(calibrated)) {
        bool is_decided = json_is_true(json_object_get(calibrated, "decided"));
        (void)printf(", which says %s:", screen_cleaned(reply_text(calibrated, "label", "?"), text, sizeof text));
        screen_print_percent(stdout, json_number_value(json_object_get(calibrated, "probability")));
        (void)printf(", %s", is_decided ? "decided" : "undecided");
    }
    (void)printf(".\n");
}

static bool is_note(const json_t *note, const char *kind) { return strcmp(reply_text(note, "kind", ""), kind) == 0; }

/* If nobody has contributed, the first note says why. */
static void show_print_evidence(const json_t *belief, uint32_t members) {
    char text[512];
    long long items = reply_whole(belief, "items"), contributors = reply_whole(belief, "contributors");
    const json_t *note = json_array_get(json_object_get(belief, "notes"), 0);
    const char *why = is_note(note, "uncounted") ? reply_text(note, "text", "?") : "none of it counts";
    (void)printf("  %lld piece%s of evidence", items, items == 1 ? "" : "s");
    if (items == 0 || contributors > 0)
        (void)printf(", %lld of %u members contributed.\n", contributors, members);
    else
        (void)printf("; %s.\n", screen_cleaned(why, text, sizeof text));
}

/* Explains any of this member's reports that had an unexpected outcome. */
static void show_print_notes(const json_t *belief) {
    char name[1024], text[512];
    const json_t *notes = json_object_get(belief, "notes");
    long long more = reply_whole(belief, "in_vain");
    for (size_t i = 0; i < json_array_size(notes); i++) {
        const json_t *note = json_array_get(notes, i);
        const char *observation = reply_text(note, "observation", NULL);
        more -= is_note(note, "refused");
        if (observation == NULL) continue;
        (void)printf("  This member's \"%s\": %s.\n", screen_cleaned(observation, name, sizeof name),
                     screen_cleaned(reply_text(note, "text", "?"), text, sizeof text));
    }
    if (more > 0) (void)printf("  %lld more of this member's reports did not count.\n", more);
}

static void show_print_capped(const json_t *belief) {
    long long capped = reply_whole(belief, "capped");
    if (capped > 0)
        (void)printf(
            "  The cap has cut off the evidence of %lld member%s, so these probabilities leave some of it out.\n",
            capped, capped == 1 ? "" : "s");
}

static void show_print_answer(const json_t *belief, uint32_t members) {
    if (number_view_is(belief)) {
        number_view_print(belief, members);
        (void)undecided_print(stdout, belief);
        return;
    }
    if (reply_is_case(belief)) {
        (record_view_is(belief) ? record_view_print_question : case_view_print)(belief);
        return;
    }
    show_print_hypotheses(belief);
    (void)putchar('\n');
    if (promise_view_is(belief)) {
        (void)undecided_print(stdout, belief);
        promise_view_print(belief);
        return;
    }
    show_print_margin(belief, members);
    show_print_capped(belief);
    /* A range is meaningless until someone has contributed. */
    if (reply_whole(belief, "contributors") > 0) show_print_intervals(belief);
}

/* A disputed subject's support is that of a verdict which it does not have. */
static void show_print_support(const json_t *belief) {
    char sentence[SUPPORT_SENTENCE_BYTES];
    long long support = reply_whole(belief, "support");
    if (json_is_true(json_object_get(belief, "disputed")))
        (void)printf("  Disputed: it would be listed without the members who object.\n");
    else if (support > 0)
        (void)printf("  Support %lld. %s\n", support, support_sentence((uint32_t)support, sentence));
    const long long needed = reply_whole(json_object_get(belief, "terms"), "min_support");
    if (support >= needed && needed > 1 && json_is_object(json_object_get(belief, "standing")))
        (void)printf("  The verdict also needs a support of %lld, so fewer members can take it away.\n", needed);
}

static void show_print_accuracy(const json_t *belief, uint32_t members) {
    char sentence[ACCURACY_SENTENCE_BYTES];
    struct measured_accuracy record = {0};
    if (number_view_is(belief) || reply_whole(belief, "contributors") == 0) return;
    if (strcmp(reply_text(belief, "status", ""), "decided") == 0) record = terms_view_measured_accuracy(belief);
    (void)printf("  %s\n", accuracy_sentence(record, sentence));
    uint32_t support = (uint32_t)reply_whole(belief, "support");
    if (accuracy_rests_on_minority(record, support, members))
        (void)printf("  " ACCURACY_OF_MINORITY "\n", support, members);
}

static void show_print_subject(const json_t *belief) {
    char text[1024];
    const char *subject = reply_text(belief, "subject", NULL), *topic = reply_text(belief, "topic", NULL);
    if (subject != NULL) (void)printf("  about %s\n", screen_cleaned(subject, text, sizeof text));
    if (topic != NULL) (void)printf("  in the topic %s\n", screen_cleaned(topic, text, sizeof text));
}

static void show_print_belief(const json_t *belief, uint32_t members, bool wants_odds) {
    const json_t *finding = json_object_get(belief, "list");
    bool has_odds = wants_odds || finding == NULL,
         lacks_promise = has_odds && !promise_view_is(belief) && !reply_is_case(belief);
    char title[1024];
    char standing[1024];
    questions_standing(belief, standing, sizeof standing);
    (void)printf("%s\n", screen_cleaned(reply_text(belief, "title", "?"), title, sizeof title));
    (void)printf("  question %s, %s, %s\n", reply_text(belief, "question", "?"), reply_text(belief, "mode", "?"),
                 standing);
    show_print_subject(belief);
    (void)putchar('\n');
    if (finding != NULL) witness_view_print(finding);
    if (has_odds) show_print_answer(belief, members);
    (round_view_is(belief) ? round_view_print : number_view_print_life)(belief);
    number_view_print_reading(belief);
    if (lacks_promise) show_print_support(belief);
    if (!reply_is_case(belief)) show_print_evidence(belief, members);
    show_print_notes(belief);
    show_print_family(belief);
    show_print_opening(belief);
    if (has_odds) terms_view_print(belief);
    if (lacks_promise) show_print_accuracy(belief, members);
    (void)printf("  %s at threshold %s, height %lld.\n", finality_text(reply_text(belief, "finality", "?")),
                 reply_text(belief, "threshold", "?"), reply_whole(belief, "height"));
}

static void show_print_missing(const json_t *missing) {
    char name[512];
    for (size_t i = 0; i < json_array_size(missing); i++) {
        const char *text = reply_text(json_array_get(missing, i), "name", "?");
        (void)printf("%s%s", i > 0 ? ", " : "  Missing: ", screen_cleaned(text, name, sizeof name));
    }
    if (json_array_size(missing) > 0) (void)printf(".\n");
}

/* Prints the provisional answer and what it needs to become final. */
static void show_print_not_final(const json_t *answer, uint32_t members, bool wants_odds) {
    const json_t *shares = json_object_get(answer, "signed");
    show_print_belief(json_object_get(answer, "provisional"), members, wants_odds);
    (void)printf("  The current threshold is %s; the newest certified height is %lld.\n",
                 reply_text(answer, "threshold", "?"), reply_whole(answer, "certified_height"));
    (void)printf("  Signed by %lld of %lld members with", reply_whole(shares, "heads"),
                 reply_whole(shares, "members"));
    screen_print_percent(stdout, json_number_value(json_object_get(shares, "weight")));
    (void)printf(" of the weight; %lld members are needed.\n", reply_whole(shares, "needed"));
    show_print_missing(json_object_get(answer, "missing"));
}

/* A refusal may carry a provisional answer, which is shown too. */
static int explain_refusal(const struct invocation *invocation, const struct reply *reply, uint32_t members) {
    bool has_answer = json_is_object(json_object_get(reply->json, "provisional"));
    if (has_answer && invocation->json) {
        reply_print(reply->json);
        return COMMAND_REFUSED;
    }
    if (has_answer) show_print_not_final(reply->json, members, option_given(invocation, OPTION_ODDS));
    return client_refuse(invocation, reply);
}

/* A checked table may have a verdict where this has none, or another. */
static void show_note_checkers(struct client *client, const json_t *belief) {
    char path[128];
    const char *name = reply_text(belief, "topic", "");
    if (!reply_is_case(belief) || !topic_name_valid(slice_of_text(name))) return;
    (void)snprintf(path, sizeof path, "/v1/topics/%s", name);
    json_t *topic = client_peek(client, path);
    if (json_object_get(topic, "checkers") != NULL)
        (void)printf(
            "  This is only the immediate verdict. The case's checked one is in the table of its spot check:\n"
            "    credimus certificate MEMBER_DIR --topic %s --spot-check last -o FILE\n",
            name);
    json_decref(topic);
}

static void show_print_record(struct client *client, const json_t *belief) {
    json_t *record = record_view_peek(client, belief);
    if (record == NULL) return;
    (void)puts("\nThe topic's track record, as it is now:");
    record_view_print(record, reply_text(belief, "outcome", NULL));
    json_decref(record);
}

static int show_one_question(const struct invocation *invocation, struct client *client, const char *path) {
    struct reply reply;
    struct config_detail detail;
    uint32_t members = 0;
    int code = questions_count_members(client, &members);
    if (code != COMMAND_DONE) return code;
    enum status status = client_call(client, path, slice_of(NULL, 0), NULL, &reply, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (reply.status < 200 || reply.status > 299) {
        code = explain_refusal(invocation, &reply, members);
    } else if (invocation->json) {
        reply_print(reply.json);
    } else {
        show_print_belief(reply.json, members, option_given(invocation, OPTION_ODDS));
        show_note_checkers(client, reply.json);
        show_print_record(client, reply.json);
    }
    reply_free(&reply);
    return code;
}

/* Returns COMMAND_DONE, or prints the error and returns COMMAND_USAGE. */
static int take_filter(const struct invocation *invocation, struct questions_filter *filter) {
    static const char *const names[] = {"open", "decided", "undecided"};
    static const char *const orders[] = {"newest", "changed", "surest", "unsurest", "margin", "title", NULL};
    uint32_t count = 0;
    for (uint32_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (!option_given(invocation, OPTION_OPEN + i)) continue;
        filter->status = names[i];
        count++;
    }
    if (count > 1) return command_misuse(invocation, "use only one of --open, --decided and --undecided");
    filter->text = option_text(invocation, OPTION_TEXT, NULL);
    filter->is_own = option_given(invocation, OPTION_MINE);
    filter->ids = option_given(invocation, OPTION_IDS);
    if (filter->text != NULL && strlen(filter->text) > TITLE_BYTES_MAX)
        return command_misuse(invocation, "--text can be at most %d bytes long", TITLE_BYTES_MAX);
    int code = option_word(invocation, OPTION_SORT, orders, NULL, &filter->order);
    if (code != COMMAND_DONE) return code;
    return option_number(invocation, OPTION_LIMIT, 1, LIMIT_MAX, 0, &filter->limit);
}

static bool has_filter(const struct invocation *invocation) {
    for (uint32_t option = OPTION_OPEN; option <= OPTION_IDS; option++)
        if (option_given(invocation, option)) return true;
    return false;
}

static int show_aim(const struct invocation *invocation, const char *how, char ret_path[ROUND_PATH_BYTES]) {
    const char *topic = option_text(invocation, OPTION_TOPIC, NULL);
    char question[QUESTION_TEXT_BYTES];
    int code = topic != NULL ? round_path(invocation, topic, "question", invocation->arguments[1], ret_path)
                             : question_parse(invocation, invocation->arguments[1], question);
    if (code != COMMAND_DONE) return code;
    if (topic == NULL) (void)snprintf(ret_path, ROUND_PATH_BYTES, "/v1/questions/%s", question);
    size_t at = strlen(ret_path);
    (void)snprintf(ret_path + at, ROUND_PATH_BYTES - at, "%cread=%s", topic != NULL ? '&' : '?', how);
    return round_path_add_time(invocation, OPTION_AT, ret_path);
}

static int show_run(const struct invocation *invocation) {
    static const char *const reads[] = {"local", "committed", "final", NULL};
    char path[ROUND_PATH_BYTES];
    const char *how;
    struct client *client;
    struct questions_filter filter = {0};
    bool one = invocation->arguments_count > 1 || option_given(invocation, OPTION_TOPIC);
    int code = option_word(invocation, OPTION_READ, reads, "committed", &how);
    if (code == COMMAND_DONE) code = take_filter(invocation, &filter);
    if (code == COMMAND_DONE && one && has_filter(invocation))
        code = command_misuse(
            invocation,
            "filters such as --open, --mine and --text apply to the list; leave out QUESTION to use them");
    if (code == COMMAND_DONE && option_given(invocation, OPTION_AT) && !option_given(invocation, OPTION_TOPIC))
        code = command_misuse(invocation, "--at needs --topic NAME");
    if (code == COMMAND_DONE && one) code = show_aim(invocation, how, path);
    if (code == COMMAND_DONE && !one && option_given(invocation, OPTION_READ))
        code = command_misuse(invocation, "--read needs a QUESTION; the list always shows what is committed");
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = one ? show_one_question(invocation, client, path) : questions_show(invocation, client, &filter);
    client_close(client);
    return code;
}

const struct command command_show = {
    .name = "show",
    .arguments = "MEMBER_DIR [QUESTION]",
    .help = "Show what the group believes, and what liars could do to that",
    .more =
        "QUESTION is an id, the start of an id, a title or a subject. Without it, the questions are listed.\n"
        "--read final waits for a certificate. "
        "If none arrives, it shows the provisional answer, how many members have signed and who is missing, and exits with status 1.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .takes_word = true,
    .run = show_run,
};
