/* credimus members: each member's weight, and the reasons for it. */
#include <stdio.h>
#include <string.h>

#include "base/rules.h"
#include "cli/client/client.h"
#include "cli/client/rules.h"
#include "cli/command.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/dissent_table.h"
#include "cmd/operate/purpose.h"
#include "cmd/rounds/case_view.h"
#include "cmd/rounds/round_view.h"
#include "lists_cli/lookup/influence_view.h"
#include "sensors_cli/record_view.h"

enum { NAME_COLUMNS = 20, REVEALED_BYTES = 48, CLOCK_ENTRIES_PER_LINE = 16, CLOCK_COLUMN = NAME_COLUMNS + 3 * 8 };

/* From here on, a reputation is printed as 1.000. */
#define REPUTATION_FULL 0.9995

static double members_number_of(const json_t *object, const char *name) {
    return json_number_value(json_object_get(object, name));
}

/* Remarks are separated by semicolons. */
static void begin_remark(bool *is_first) {
    (void)fputs(*is_first ? "  " : "; ", stdout);
    *is_first = false;
}

static void members_print_straying(const json_t *straying, bool *is_first) {
    for (size_t i = 0; i < json_array_size(straying); i++) {
        begin_remark(is_first);
        round_view_print_stray(stdout, json_array_get(straying, i));
    }
}

/* The counts may begin after the loss: older rules keep none. */
static void members_print_reputation(const json_t *member, bool *is_first) {
    const json_t *canaries = json_object_get(member, "canaries");
    long long answered = reply_whole(canaries, "answered");
    long long missed = reply_whole(json_object_get(member, "challenges"), "missing");
    bool has_lost = answered > 0 && members_number_of(canaries, "score") < 1;
    if (members_number_of(member, "reputation") >= REPUTATION_FULL) return;
    if (has_lost) {
        begin_remark(is_first);
        (void)printf("scored %.1f %% on %lld canar%s", 100 * members_number_of(canaries, "score"), answered,
                     answered == 1 ? "y" : "ies");
    }
    if (missed > 0) {
        begin_remark(is_first);
        (void)printf("missed %lld challenge%s", missed, missed == 1 ? "" : "s");
    }
    if (has_lost || missed > 0 || reply_text(member, "proof", NULL) != NULL) return;
    begin_remark(is_first);
    (void)printf("lost reputation by canaries or missed challenges");
}

static void members_print_remarks(json_t *member) {
    char text[64];
    bool is_first = true;
    const char *proof = reply_text(member, "proof", NULL);
    if (proof != NULL) {
        begin_remark(&is_first);
        (void)printf("PROVEN: %s", screen_cleaned(proof, text, sizeof text));
    }
    if (json_is_true(json_object_get(member, "alarmed"))) {
        begin_remark(&is_first);
        (void)printf("ALARM");
    }
    if (members_number_of(member, "suspicion") > 0) {
        begin_remark(&is_first);
        (void)printf("suspicion %.3f", members_number_of(member, "suspicion"));
    }
    members_print_reputation(member, &is_first);
    members_print_straying(json_object_get(member, "straying"), &is_first);
    if (strcmp(reply_text(member, "level", "connected"), "connected") != 0) {
        begin_remark(&is_first);
        (void)printf("says %s", screen_cleaned(reply_text(member, "level", "?"), text, sizeof text));
    }
    if (reply_whole(member, "probation_blocks") > 0) {
        begin_remark(&is_first);
        (void)printf("on probation for %lld blocks", reply_whole(member, "probation_blocks"));
    }
}

static void members_print_row(json_t *member) {
    char text[512];
    const json_t *questions = json_object_get(member, "questions");
    screen_print_cell(stdout, screen_cleaned(reply_text(member, "name", "?"), text, sizeof text), NAME_COLUMNS);
    (void)printf("  %6.3f  %10.3f", members_number_of(member, "weight"), members_number_of(member, "reputation"));
    (void)snprintf(text, REVEALED_BYTES, "%lld of %lld", reply_whole(questions, "opened"),
                   reply_whole(questions, "closed"));
    (void)printf("  %14s", text);
    members_print_remarks(member);
    (void)putchar('\n');
}

static void members_print_challenges(const char *name, const json_t *owner) {
    static const char *const outcomes[] = {"right", "wrong", "missing"};
    const json_t *challenges = json_object_get(owner, "challenges");
    screen_print_cell(stdout, screen_name(name), NAME_COLUMNS);
    for (size_t i = 0; i < sizeof outcomes / sizeof outcomes[0]; i++)
        if (json_is_object(challenges))
            (void)printf("  %6lld", reply_whole(challenges, outcomes[i]));
        else
            (void)printf("  %6s", "-");
}

/* A clock is by place, and vacant ones are left out. */
static void members_print_clock(const json_t *members, const json_t *clock) {
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *seq = json_array_get(clock, (size_t)reply_whole(json_array_get(members, i), "member"));
        if (i > 0 && i % CLOCK_ENTRIES_PER_LINE == 0) (void)printf("\n%*s", CLOCK_COLUMN, "");
        (void)printf("%s%lld", i % CLOCK_ENTRIES_PER_LINE == 0 ? "  " : " ", (long long)json_integer_value(seq));
    }
    (void)putchar('\n');
}

static void members_print_conduct(const json_t *answer, const json_t *members) {
    (void)puts("\nNow and then, each member is challenged to show that it holds the log and computes correctly.");
    (void)printf("%-*s  %6s  %6s  %6s  %s\n", NAME_COLUMNS, "CHALLENGES", "RIGHT", "WRONG", "MISSED", "SIGNED CLOCK");
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        members_print_challenges(reply_text(member, "name", "?"), member);
        members_print_clock(members, json_object_get(member, "clock"));
    }
    members_print_challenges("all, ex-members too", answer);
    (void)puts(
        "\nSIGNED CLOCK is a vector clock: for each member in this order, the number of its newest batch of reports\n"
        "that this row's member has signed as seen.");
    if (reply_whole(answer, "rules") < RULES_MEMBER_ANSWERS)
        (void)printf("Each member's answers are counted from rules %d on.\n", RULES_MEMBER_ANSWERS);
}

static bool members_is_proven(const json_t *member) { return reply_text(member, "proof", NULL) != NULL; }

static bool members_opposes(const json_t *member) {
    return json_is_true(json_object_get(json_object_get(json_object_get(member, "dissent"), "here"), "alarmed"));
}

/* Returns how many it has named. `predicates` are for one, and for several. */
static size_t members_name(const json_t *members, bool (*is_meant)(const json_t *member),
                           const char *const predicates[2]) {
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(members); i++)
        if (is_meant(json_array_get(members, i)))
            (void)printf("%s%s", count++ > 0 ? ", " : "",
                         screen_name(reply_text(json_array_get(members, i), "name", "?")));
    if (count > 0) (void)printf(" %s.\n", predicates[count > 1]);
    return count;
}

static void members_print_summary(const json_t *answer, const json_t *members) {
    static const char *const proven[] = {"is proven to have cheated, and its evidence counts for nothing",
                                         "are proven to have cheated, and their evidence counts for nothing"};
    static const char *const opposing[] = {"keeps opposing verdicts", "keep opposing verdicts"};
    (void)puts("A member's weight says how much its evidence counts, from 0 to 1. All compute it from the same log.");
    purpose_print_faults(answer);
    if (members_name(members, members_is_proven, proven) == 0) (void)puts("No member is proven to have cheated.");
    (void)members_name(members, members_opposes, opposing);
}

static void members_print_table(const json_t *answer) {
    const json_t *members = json_object_get(answer, "members"), *records = json_object_get(answer, "records");
    const long long rules = reply_whole(answer, "rules");
    members_print_summary(answer, members);
    for (size_t i = 0; i < json_array_size(records); i++) {
        (void)putchar('\n');
        record_view_print_head(json_array_get(records, i));
        record_view_print_reputations(json_array_get(records, i));
    }
    dissent_table_print(members, NAME_COLUMNS);
    (void)putchar('\n');
    if (rules >= RULES_DISSENT)
        (void)puts("The next weights don't hold on default questions.\n"
                   "They are for pools, numbers, series, and juries without an error rate.");
    (void)printf("%-*s  %6s  %10s  %14s  %s\n", NAME_COLUMNS, "MEMBER", "WEIGHT", "REPUTATION", "REVEALED", "WHY");
    for (size_t i = 0; i < json_array_size(members); i++) members_print_row(json_array_get(members, i));
    (void)puts(
        "REPUTATION falls if a member misses a challenge, or errs on a test question whose asker knows the answer.\n"
        "That lowers its WEIGHT, and so do readings that keep straying from the others' in a series.\n"
        "REVEALED says for how many of its own ended questions it has shown whether they were such tests.");
    if (rules >= RULES_WITNESSES)
        (void)puts(
            "In a block list or a jury with an error rate, a member counts in full unless it is proven to have cheated.\n"
            "A spot check learns weights of its own, which `credimus verify` shows.");
    if (rules >= RULES_TRIMMED && rules < RULES_DISSENT)
        (void)printf(
            "Before rules %d, a low weight does not weaken a liar on default questions, and nobody counts its dissent.\n",
            RULES_DISSENT);
    case_view_print_jurors(json_object_get(answer, "juries"));
    members_print_conduct(answer, members);
    influence_view_print(members);
    (void)printf("\nThis is as of block %lld of the log. The protocol's version is ", reply_whole(answer, "height"));
    rules_print(answer, members);
}

static int members_run(const struct invocation *invocation) {
    struct client *client;
    struct reply reply;
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = client_get(client, "/v1/members", &reply);
    if (code == COMMAND_DONE) {
        json_t *more = client_peek(client, "/v1/juries"), *juries = json_object_get(more, "juries");
        if (json_array_size(juries) > 0) (void)json_object_set(reply.json, "juries", juries);
        json_decref(more);
        json_t *records = record_view_peek_all(client);
        if (json_array_size(records) > 0) (void)json_object_set(reply.json, "records", records);
        json_decref(records);
        if (invocation->json) {
            reply_print(reply.json);
        } else {
            case_view_add_last_checks(client, json_object_get(reply.json, "juries"));
            members_print_table(reply.json);
        }
        reply_free(&reply);
    }
    client_close(client);
    return code;
}

const struct command command_members = {
    .name = "members",
    .arguments = "MEMBER_DIR",
    .help = "Show each member's weight, reputation and proofs of misbehaviour",
    .more =
        "Weight is reputation times one minus suspicion, and 0 after a proof. Reputation comes from honesty\n"
        "challenges and revealed canaries; suspicion from readings that keep straying in a series.\n"
        "A topic of questions weighs reports by the reputations that it has learned from its answers. These come first.\n"
        "Default questions have weights of their own, in the first table, which fall as a member keeps opposing verdicts.\n"
        "A table for each jury counts the cases that each member answered, missed and contradicted.\n"
        "The next table has each member's answers to challenges, and its signed vector clock.\n"
        "A further table for each list shows what each member holds back, cuts out, covers and takes up.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = members_run,
};
