/* credimus topic: shows the group's topics, and votes to adopt, change or end one. */
#include <stdio.h>

#include "base/check.h"
#include "base/decimal.h"
#include "cli/client/client.h"
#include "cli/client/evidence.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/number_view.h"
#include "cmd/ask/terms_view.h"
#include "cmd/rounds/case_view.h"
#include "cmd/rounds/round_view.h"
#include "home/owner.h"
#include "labels_cli/spot/group/lapse.h"
#include "lists_cli/lookup/witness_view.h"
#include "text/fields.h"
#include "verifier/accuracy.h"

/* Showing. */

static void topic_print_names(const json_t *names, const char *separator) {
    for (size_t i = 0; i < json_array_size(names); i++) {
        char clean[HYPOTHESIS_BYTES_MAX + 1];
        const char *name = json_string_value(json_array_get(names, i));
        (void)printf("%s%s", i > 0 ? separator : "", screen_cleaned(name != NULL ? name : "?", clean, sizeof clean));
    }
}

static void topic_print_checkers(const json_t *checkers) {
    if (checkers == NULL) return;
    (void)printf("  The samples are labelled by ");
    topic_print_names(json_object_get(checkers, "members"), " or ");
    (void)printf(". A check that is not done after ");
    number_view_print_duration(json_number_value(json_object_get(checkers, "time_limit")));
    (void)printf(" ends without a table.\n  Each vote also shows how sure its model is.\n");
}

static void topic_print_role(const json_t *names) {
    if (json_is_array(names))
        topic_print_names(names, ", ");
    else
        (void)printf("all members");
}

static void topic_print_period(const json_t *topic) {
    if (reply_whole(topic, "period") == 0) return;
    (void)printf("  A question is one period of ");
    number_view_print_duration((double)reply_whole(topic, "period"));
    if (reply_whole(topic, "period_offset") > 0) {
        (void)printf(", offset by ");
        number_view_print_duration((double)reply_whole(topic, "period_offset"));
        (void)printf(",");
    }
    (void)printf(" of one asset. Its subject is ASSET/TIME, or the time alone, with the period's start in UTC.\n");
}

static void topic_print_roles(const json_t *topic) {
    const json_t *roles = json_object_get(topic, "roles");
    const long long one_in = reply_whole(topic, "check_one_in"), needed = reply_whole(roles, "answers_needed");
    (void)printf("  Verdicts are earned from a track record. ");
    if (reply_text(topic, "checker", NULL) != NULL) {
        (void)printf("%s answers ", screen_name(reply_text(topic, "checker", "?")));
    } else {
        (void)printf("The checkers are ");
        topic_print_role(json_object_get(roles, "checkers"));
        (void)printf(", and %lld of them must %s ", needed, needed == 1 ? "answer" : "agree on");
    }
    (void)(one_in > 1 ? printf("one drawn question in %lld", one_in) : printf("each question"));
    (void)printf(" within ");
    number_view_print_duration(json_number_value(json_object_get(topic, "answer_within")));
    if (reply_whole(topic, "waiting_max") > 0)
        (void)printf(", and at most %lld verdicts wait for that", reply_whole(topic, "waiting_max"));
    (void)printf(".\n");
    if (json_is_true(json_object_get(roles, "trusted_alone")))
        (void)printf(
            "  Liars alone could make such answers, so from then on, readers must name whom they trust with --checker.\n");
    if (!json_is_array(json_object_get(roles, "stations"))) return;
    (void)printf("  The stations are ");
    topic_print_role(json_object_get(roles, "stations"));
    (void)printf(".\n");
}

/* The Traffic Light Protocol's words for who may get the results. */
static void topic_print_marking(const char *marking) {
    static const char *const readers[][2] = {{"green", "your community"},
                                             {"amber", "your organisation and its clients"},
                                             {"amber+strict", "your organisation"},
                                             {"red", "those who were given them"}};
    (void)printf("  Results are marked TLP %s", screen_name(marking));
    for (size_t i = 0; i < sizeof readers / sizeof *readers; i++)
        if (strcmp(marking, readers[i][0]) == 0)
            (void)printf(", which asks readers to keep them to %s", readers[i][1]);
    (void)puts(".");
}

static void topic_print_purpose(const json_t *topic, const char *kind) {
    static const char *const words[][2] = {
        {"In this list, members report subjects as ", "A report counts for"},
        {"In this series, members report readings, and the group certifies one number for each round",
         "A round with too few readings is dropped after"},
        {"In this topic, members report a log-likelihood for each answer to a question: ",
         "A question that too few have reported on to begin is dropped after"},
        {"In this jury, members label each case as ", "A case with too few votes is dropped after"}};
    const int k = strcmp(kind, "list") == 0       ? 0
                  : strcmp(kind, "series") == 0   ? 1
                  : strcmp(kind, "question") == 0 ? 2
                                                  : 3;
    (void)printf("  %s", words[k][0]);
    topic_print_names(json_object_get(topic, "hypotheses"), " or ");
    (void)printf(".\n  %s ", words[k][1]);
    number_view_print_duration(json_number_value(json_object_get(topic, "lifetime")));
    (void)puts(".");
    topic_print_marking(reply_text(topic, "marking", "?"));
}

static void topic_print_terms(const json_t *topic) {
    char warning[512], sentence[ACCURACY_SENTENCE_BYTES];
    const char *kind = reply_text(topic, "kind", "list");
    bool is_list = strcmp(kind, "list") == 0;
    topic_print_purpose(topic, kind);
    if (strcmp(kind, "question") == 0) {
        topic_print_period(topic);
        topic_print_roles(topic);
    } else if (!is_list) {
        round_view_print_topic(topic);
    }
    witness_view_print_terms(topic);
    topic_print_checkers(json_object_get(topic, "checkers"));
    terms_view_print(topic);
    (void)printf("  %s`credimus topic propose --help` explains the terms.\n",
                 is_list ? "" : "The window is how long the last members are waited for. ");
    if (strcmp(kind, "jury") == 0 && !reply_is_case(topic))
        (void)printf("  %s\n", accuracy_sentence(terms_view_measured_accuracy(topic), sentence));
    if (screen_cleaned(reply_text(topic, "warning", ""), warning, sizeof warning)[0] != '\0')
        (void)printf("  Warning: %s.\n", warning);
}

static void topic_print_adopted(const json_t *topic) {
    const char *kind = reply_text(topic, "kind", "list");
    (void)printf("%s: ", screen_name(reply_text(topic, "topic", "?")));
    if (strcmp(kind, "list") == 0)
        (void)printf("%lld listed and %lld disputed, of %lld with reports\n", reply_whole(topic, "listed"),
                     reply_whole(topic, "disputed"), reply_whole(topic, "subjects"));
    else if (strcmp(kind, "question") == 0)
        (void)printf("a topic of questions, with %lld open or recent\n", reply_whole(topic, "subjects"));
    else
        (void)printf("a %s, with %lld open or recent %s\n", screen_name(kind), reply_whole(topic, "subjects"),
                     strcmp(kind, "jury") == 0 ? "cases" : "rounds");
    topic_print_terms(topic);
}

static void topic_print_loss(const json_t *topic) {
    const char *name = screen_name(reply_text(topic, "topic", "?"));
    if (strcmp(reply_text(topic, "kind", "list"), "list") == 0)
        (void)printf("The end of %s drops its %lld entries, and the reports on %lld subjects.\n", name,
                     reply_whole(topic, "listed"), reply_whole(topic, "subjects"));
    else if (strcmp(reply_text(topic, "kind", "list"), "question") == 0)
        (void)printf(
            "The end of %s drops its track record for good, with its open and waiting questions and its tables.\n"
            "To keep a table, save it first: credimus certificate MEMBER_DIR --topic %s --after 0 -o FILE\n",
            name, name);
    else if (reply_whole(json_object_get(topic, "terms"), "one_in") == 0)
        (void)printf("The end of %s drops its open rounds. A sealed one is then found only by its id.\n", name);
    else
        (void)printf(
            "The end of %s drops its open cases, its tables and its ballots. A new jury of this name can't judge its sealed cases again.\n"
            "To keep a table, save it first: credimus certificate MEMBER_DIR --topic %s --after 0 -o FILE\n"
            "From rules 10 on, --ballots adds the ballots.\n",
            name, name);
    if (json_object_get(topic, "checkers") != NULL)
        (void)printf(
            "That table has only immediate verdicts. Save each checked one too: credimus certificate MEMBER_DIR --topic %s --spot-check N -o FILE\n",
            name);
}

static const json_t *topic_pick(const json_t *list, const char *field, const char *value) {
    for (size_t i = 0; i < json_array_size(list); i++)
        if (strcmp(reply_text(json_array_get(list, i), field, ""), value) == 0) return json_array_get(list, i);
    return NULL;
}

/* `all` has the topics and the waiting proposals, one of which a vote may stand for. */
static const json_t *topic_resolve(const json_t *all, const json_t *proposal) {
    const char *id = reply_text(proposal, "proposal", NULL);
    return id != NULL ? topic_pick(json_object_get(all, "proposals"), "proposal", id) : proposal;
}

static void topic_warn_of_end(const json_t *all, const json_t *proposal, const char *name) {
    const json_t *topic = topic_pick(json_object_get(all, "topics"), "topic", name);
    if (topic != NULL && json_is_true(json_object_get(topic_resolve(all, proposal), "end")) &&
        strcmp(name, TOPIC_THREATS) != 0)
        topic_print_loss(topic);
}

/* Once it is adopted, a proposal's warning is gone, so whoever casts the last vote would never see it. */
static void topic_warn_of_last_vote(const json_t *all, const json_t *proposal, const char *name) {
    const json_t *waiting = json_object_get(all, "proposals"), *meant = topic_resolve(all, proposal);
    char warning[512];
    if (json_object_get(proposal, "withdraw") != NULL || json_object_get(proposal, "end") != NULL) return;
    for (size_t i = 0; i < json_array_size(waiting); i++) {
        const json_t *one = json_array_get(waiting, i);
        if (strcmp(reply_text(one, "topic", ""), name) != 0 || (meant != proposal && meant != one) ||
            (json_int_t)json_array_size(json_object_get(one, "votes")) + 1 < reply_whole(one, "needed"))
            continue;
        if (screen_cleaned(reply_text(one, "warning", ""), warning, sizeof warning)[0] != '\0')
            (void)printf("Warning: one more vote adopts the proposal %s, and %s.\n",
                         screen_name(reply_text(one, "proposal", "?")), warning);
    }
}

static void topic_print_proposed(const json_t *proposal) {
    const json_t *votes = json_object_get(proposal, "votes");
    const char *name = screen_name(reply_text(proposal, "topic", "?"));
    bool is_end = json_is_true(json_object_get(proposal, "end"));
    (void)printf("Proposed: %s %s, with %zu of the %lld votes needed (", is_end ? "the end of" : "terms for", name,
                 json_array_size(votes), reply_whole(proposal, "needed"));
    topic_print_names(votes, ", ");
    (void)printf(")\n");
    if (!is_end) topic_print_terms(proposal);
    (void)printf("  To agree: credimus topic vote MEMBER_DIR %s %s\n", name,
                 screen_name(reply_text(proposal, "proposal", "?")));
}

/* Those of one name, or all if it is NULL. Returns how many have been printed in all. */
static size_t topic_print_each(const json_t *list, const char *name, void (*print)(const json_t *), size_t printed) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (name != NULL && strcmp(reply_text(json_array_get(list, i), "topic", ""), name) != 0) continue;
        if (printed++ > 0) (void)printf("\n");
        print(json_array_get(list, i));
    }
    return printed;
}

/* A proposal's hypotheses are distinct, so the two have the same ones if each of the first is among as many others. */
static bool topic_is_reordered(const json_t *proposal, const json_t *other) {
    const json_t *ours = json_object_get(proposal, "hypotheses"), *theirs = json_object_get(other, "hypotheses");
    const size_t count = json_array_size(ours);
    size_t shared = 0;
    if (count == 0 || count != json_array_size(theirs) || json_equal(ours, theirs) ||
        !json_equal(json_object_get(proposal, "topic"), json_object_get(other, "topic")))
        return false;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < count; k++)
            shared += json_equal(json_array_get(ours, i), json_array_get(theirs, k)) != 0;
    return shared == count;
}

static void topic_note_order(const json_t *proposals, const char *name) {
    for (size_t i = 0; i < json_array_size(proposals); i++)
        for (size_t before = 0; before < i; before++) {
            const char *topic = reply_text(json_array_get(proposals, i), "topic", "?");
            if ((name != NULL && strcmp(topic, name) != 0) ||
                !topic_is_reordered(json_array_get(proposals, i), json_array_get(proposals, before)))
                continue;
            (void)printf(
                "\nNote: proposals for %s have the same hypotheses in another order, so their votes don't add up. Vote for one of them.\n",
                screen_name(topic));
            return;
        }
}

static void topic_print_all(const json_t *all, const char *name) {
    size_t printed = topic_print_each(json_object_get(all, "topics"), name, topic_print_adopted, 0);
    printed = topic_print_each(json_object_get(all, "proposals"), name, topic_print_proposed, printed);
    topic_note_order(json_object_get(all, "proposals"), name);
    if (printed > 0) return;
    if (name != NULL)
        (void)printf("The group has no topic %s now.\n", name);
    else
        (void)printf("Topics need rules %d. To vote for them: credimus member propose MEMBER_DIR rules %d\n",
                     RULES_TOPICS, RULES_TOPICS);
}

static int topic_show(const struct invocation *invocation, struct client *client, const char *name,
                      bool is_voted_for) {
    struct reply reply;
    int code = client_get(client, "/v1/topics", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *proposals = json_object_get(reply.json, "proposals");
    if (!invocation->json && is_voted_for &&
        topic_pick(json_object_get(reply.json, "topics"), "topic", name) != NULL &&
        topic_pick(proposals, "topic", name) == NULL)
        (void)printf("Adopted: the group now has %s on these terms.\n", name);
    if (invocation->json)
        reply_print(reply.json);
    else
        topic_print_all(reply.json, name);
    for (size_t i = 0; name == NULL && !invocation->json && i < json_array_size(proposals); i++)
        topic_warn_of_end(reply.json, json_array_get(proposals, i),
                          reply_text(json_array_get(proposals, i), "topic", ""));
    reply_free(&reply);
    return COMMAND_DONE;
}

static int topic_run_list(const struct invocation *invocation) {
    struct client *client;
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = topic_show(invocation, client, NULL, false);
    client_close(client);
    return code;
}

/* Voting. */

/* A new topic has no reports to count, and whatever else is wrong, the proposal's own refusal will say. */
static void topic_show_choices(struct client *client, const char *name) {
    char path[128];
    struct reply reply;
    struct config_detail detail;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/witnesses", name);
    if (client_call(client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK) return;
    if (reply.status / 100 == 2) witness_view_print_choices(reply.json);
    (void)fflush(stdout);
    reply_free(&reply);
}

static int topic_post(const struct invocation *invocation, struct client *client, const json_t *proposal) {
    char path[128];
    struct reply reply;
    if (json_object_get(proposal, "witnesses") != NULL && !invocation->json)
        topic_show_choices(client, invocation->arguments[1]);
    json_t *all = invocation->json ? NULL : client_peek(client, "/v1/topics");
    const json_t *meant = topic_resolve(all, proposal),
                 *checkers = json_object_get(json_object_get(meant, "checkers"), "members");
    topic_warn_of_end(all, proposal, invocation->arguments[1]);
    topic_warn_of_last_vote(all, proposal, invocation->arguments[1]);
    if (all != NULL && (checkers != NULL || json_is_true(json_object_get(meant, "end"))))
        lapse_warn_of_checkers(client, invocation->arguments[1], checkers);
    json_decref(all);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/proposals", invocation->arguments[1]);
    int code = evidence_post(client, path, proposal, &reply);
    if (code != COMMAND_DONE) return code;
    if (invocation->json || !evidence_ack_reached(reply_text(reply.json, "ack", "local"), "committed"))
        code = evidence_print_accepted(invocation, &reply, "committed");
    else
        code = topic_show(invocation, client, invocation->arguments[1],
                          json_object_get(proposal, "withdraw") == NULL && json_object_get(proposal, "end") == NULL);
    reply_free(&reply);
    return code;
}

/* Takes ownership of the proposal. */
static int topic_send(const struct invocation *invocation, json_t *proposal) {
    struct client *client = NULL;
    int code = options_check_topic(invocation, invocation->arguments[1]);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &client);
    if (code == COMMAND_DONE) code = topic_post(invocation, client, proposal);
    client_close(client);
    json_decref(proposal);
    return code;
}

enum {
    OPTION_WITNESSES,
    OPTION_EXACT,
    OPTION_COVERS,
    OPTION_OBJECTIONS,
    OPTION_TERMS,
    OPTION_ONE_IN,
    OPTION_BY_CLASS,
    OPTION_EARLY,
    OPTION_NO_EARLY,
    OPTION_DEADLINE,
    OPTION_CHECKERS,
    OPTION_ANSWERS_NEEDED,
    OPTION_STATIONS,
    OPTION_NEW_RECORD,
    OPTION_WAITING_MAX,
    OPTION_SECRET,
    OPTION_TOLERANCE,
    OPTION_HYPOTHESES,
    OPTION_PRIOR,
    OPTION_LIFETIME,
    OPTION_WINDOW,
    OPTION_PERIOD,
    OPTION_PERIOD_OFFSET,
    OPTION_CHECK_LIMIT,
    OPTION_ANSWER_WITHIN,
    OPTION_FIRST_PLAIN
};

static const struct option_spec topic_options[] = {
    {"witnesses", "N|auto",
     "of a list: how many members an entry takes (auto: a third, and at least 3 in groups of four or more)", 0},
    {"exact", NULL, "of a list: a report on a network or domain does not count for what lies in it", 0},
    {"covers", NULL, "of a list: it does, as in a new list", 0},
    {"objections", "N", "of a list: how many entries one member can hold back (256)", 0},
    {"terms", "FILE", "terms in JSON, as `credimus fit` writes them; other options go over them", 0},
    {"one-in", "K",
     "of a calibrated jury: at most 1 case in K gets a wrong verdict, if cases are like the known ones; of questions: the bound on their record (20)",
     0},
    {"by-class", NULL, "of a new calibrated jury: that holds within each true class", 0},
    {"early", NULL, "of a calibrated jury: after its quorum, a case waits only for ballots that could change it", 0},
    {"no-early", NULL, "of a calibrated jury: it waits for all, as in a new jury", 0},
    {"deadline", "TIME|none",
     "of a calibrated jury or questions: a begun one gets its row by then, even without a quorum (none; 1d)", 0},
    {"checkers", "NAME,...|all",
     "of questions: the members who vote on the answers (all); of a calibrated jury: those who may spot-check it, and only a new jury can get some",
     0},
    {"answers-needed", "N|auto",
     "of questions: how many checkers must agree on an answer (auto: one more than may lie)", 0},
    {"stations", "NAME,...|all", "of questions: the members who report; nobody waits for the others (all)", 0},
    {"new-record", NULL, "of questions: forget the track record, and begin afresh", 0},
    {"waiting-max", "N|none", "of questions: verdicts pause while so many await their answers (none)", 0},
    {"secret", NULL, "of a new jury: ballots stay secret until voting has closed", 0},
    {"tolerance", "NUMBER|PERCENT", "of a series: how far honest readings may be apart, like 0.5 or 2%", 0},
    {"hypotheses", "A,B,...", "of a new list, jury or topic of questions (malicious,benign; pass,fail)", 0},
    {"prior", "P,...", "their probabilities before any report (equal)", 0},
    {"lifetime", "TIME", "how long a report counts, or waits for the others (180d; 30d; 7d)", 0},
    {"window", "TIME",
     "how long the last members are waited for, after a quorum (10m, or half a period if that is less; in a series, 30s)",
     0},
    {"period", "TIME",
     "of a new series: the length of a round (1m); of a new topic of questions: each question is one such period of one asset (none)",
     0},
    {"period-offset", "TIME", "of questions: periods begin this long after their multiples since 1970 in UTC (0)", 0},
    {"check-limit", "TIME", "with checkers: a spot check lapses unless it is final after this time (7d)", 0},
    {"answer-within", "TIME",
     "of questions: an answer is overdue after this time, and can be corrected until then (7d)", 0},
    {"kind", "list|jury|series|question", "of a new topic (list)", 0},
    {"checker", "NAME", "of questions: one member that gives all answers, whom readers must then trust", 0},
    {"check-one-in", "S", "with --checker: only one question in S is drawn for an answer (1)", 0},
    {"unit", "UNIT", "of a new series (none)", 0},
    {"decimals", "N", "of a new series (3)", 0},
    {"cap", "NATS", "the most that one member's reports can count, or the worth of a vote (2.298; 1.386)", 0},
    {"rho", "SHARE", "how much the members' sources overlap, 0 to 1 (0.2; 0.35)", 0},
    {"decide-at", "NATS", "the lead needed for a verdict (1.946, or 7 to 1; 1.099, or 3 to 1)", 0},
    {"min-support", "N", "a verdict must hold without the reports of any N - 1 members (2; 1; more than may lie)", 0},
    {"min-margin", "M", "the flip margin needed for a verdict (none)", 0},
    {"min-contributors", "N", "how many members must have reported; 0 for a quorum (1; 0; 0)", 0},
    {"tlp", "green|amber|amber+strict|red", "the marking of its outputs; it can only be made stricter (green)", 0},
    {0},
};

/* What the member can't read is passed on, for it to explain. */
static void topic_add_tolerance(json_t *proposal, const char *text) {
    char share[32] = "";
    struct writer writer = writer_of(share, sizeof share - 1);
    int64_t millionths;
    size_t bytes = text != NULL ? strlen(text) : 0;
    if (bytes == 0 || text[bytes - 1] != '%') {
        evidence_set_text(proposal, "tolerance", text);
        return;
    }
    bool is_share = decimal_parse(slice_of(text, bytes - 1), SERIES_RELATIVE_DECIMALS - 2, &millionths) == STATUS_OK;
    if (is_share) decimal_put(&writer, millionths, SERIES_RELATIVE_DECIMALS);
    evidence_set_text(proposal, "relative_tolerance", is_share ? share : text);
}

static int topic_load_terms(const struct invocation *invocation, json_t **ret_proposal) {
    const char *path = option_text(invocation, OPTION_TERMS, NULL);
    json_error_t error;
    if (path != NULL) owner_enter(path);
    *ret_proposal = path != NULL ? json_load_file(path, JSON_REJECT_DUPLICATES, &error) : json_object();
    if (path != NULL) owner_leave();
    if (json_is_object(*ret_proposal)) return COMMAND_DONE;
    if (*ret_proposal == NULL) screen_clean(error.text);
    int code = command_refuse(invocation, status_name(STATUS_BAD_FORMAT), "%s has no terms: %s", path,
                              *ret_proposal == NULL ? error.text : "expected a JSON object");
    json_decref(*ret_proposal);
    return code;
}

/* A file's track record is of the file's terms. */
static bool topic_overrules_file(const struct invocation *invocation) {
    static const char *const deciding[] = {"prior",           "cap", "rho", "decide-at", "min-support", "min-margin",
                                           "min-contributors"};
    for (uint32_t option = 0; topic_options[option].name != NULL; option++)
        for (size_t i = 0; i < sizeof deciding / sizeof *deciding; i++)
            if (option_given(invocation, option) && strcmp(topic_options[option].name, deciding[i]) == 0) return true;
    return false;
}

static void topic_add_list_terms(const struct invocation *invocation, json_t *proposal) {
    evidence_set_text(proposal, "witnesses", option_text(invocation, OPTION_WITNESSES, NULL));
    evidence_set_text(proposal, "objections", option_text(invocation, OPTION_OBJECTIONS, NULL));
    if (option_given(invocation, OPTION_EXACT) || option_given(invocation, OPTION_COVERS))
        MUST(json_object_set_new(proposal, "covers", json_boolean(option_given(invocation, OPTION_COVERS))));
}

static bool topic_sets_deadline(const struct invocation *invocation) {
    return strcmp(option_text(invocation, OPTION_DEADLINE, "none"), "none") != 0;
}

static void topic_add_timing(const struct invocation *invocation, json_t *proposal) {
    if (option_given(invocation, OPTION_EARLY) || option_given(invocation, OPTION_NO_EARLY))
        MUST(json_object_set_new(proposal, "early", json_boolean(option_given(invocation, OPTION_EARLY))));
    if (option_given(invocation, OPTION_DEADLINE))
        evidence_set_duration(proposal, "deadline",
                              topic_sets_deadline(invocation) ? option_text(invocation, OPTION_DEADLINE, NULL) : "0");
}

/* NULL if the option is not given. */
static json_t *topic_names(const struct invocation *invocation, uint32_t option) {
    const char *names = option_text(invocation, option, NULL);
    return names != NULL && strcmp(names, "all") == 0 ? json_null() : evidence_list(names, ',');
}

static void topic_add_checkers(const struct invocation *invocation, json_t *proposal) {
    if (!option_given(invocation, OPTION_CHECKERS) && !option_given(invocation, OPTION_CHECK_LIMIT)) return;
    json_t *checkers = json_pack("{s:o*}", "members", topic_names(invocation, OPTION_CHECKERS));
    evidence_set_duration(checkers, "time_limit", option_text(invocation, OPTION_CHECK_LIMIT, NULL));
    MUST(json_object_set_new(proposal, "checkers", checkers));
}

static void topic_set_count(json_t *proposal, const char *field, const char *text, const char *word_for_null) {
    if (text != NULL && strcmp(text, word_for_null) == 0)
        MUST(json_object_set_new(proposal, field, json_null()));
    else
        evidence_set_text(proposal, field, text);
}

static void topic_add_track_terms(const struct invocation *invocation, json_t *proposal) {
    topic_set_count(proposal, "answers_needed", option_text(invocation, OPTION_ANSWERS_NEEDED, NULL), "auto");
    topic_set_count(proposal, "waiting_max", option_text(invocation, OPTION_WAITING_MAX, NULL), "none");
    if (option_given(invocation, OPTION_STATIONS))
        MUST(json_object_set_new(proposal, "stations", topic_names(invocation, OPTION_STATIONS)));
    if (option_given(invocation, OPTION_NEW_RECORD)) MUST(json_object_set_new(proposal, "new_record", json_true()));
    evidence_set_duration(proposal, "period_offset", option_text(invocation, OPTION_PERIOD_OFFSET, NULL));
    evidence_set_duration(proposal, "answer_within", option_text(invocation, OPTION_ANSWER_WITHIN, NULL));
}

static int topic_run_propose(const struct invocation *invocation) {
    static const char *const plain[] = {
        "kind", "checker",   "check_one_in", "unit",       "decimals",         "cap",
        "rho",  "decide_at", "min_support",  "min_margin", "min_contributors", "marking"};
    json_t *proposal;
    uint64_t duration_us;
    for (uint32_t option = OPTION_LIFETIME; option <= OPTION_ANSWER_WITHIN; option++)
        if (option_given(invocation, option) &&
            options_duration(invocation->values[option], &duration_us) != STATUS_OK)
            return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, topic_options[option].name,
                                  invocation->values[option]);
    if (option_given(invocation, OPTION_EXACT) && option_given(invocation, OPTION_COVERS))
        return command_misuse(invocation, "give either --exact or --covers");
    if (option_given(invocation, OPTION_EARLY) && option_given(invocation, OPTION_NO_EARLY))
        return command_misuse(invocation, "give either --early or --no-early");
    if (topic_sets_deadline(invocation) &&
        options_duration(option_text(invocation, OPTION_DEADLINE, NULL), &duration_us) != STATUS_OK)
        return command_misuse(invocation, "--deadline takes a time, like 30s or 6h, or none");
    int code = topic_load_terms(invocation, &proposal);
    if (code != COMMAND_DONE) return code;
    topic_add_list_terms(invocation, proposal);
    topic_add_timing(invocation, proposal);
    topic_add_checkers(invocation, proposal);
    if (topic_overrules_file(invocation) && json_object_del(proposal, "track_record") == 0)
        (void)fprintf(
            stderr,
            "credimus topic propose: the file's measured accuracy is left out, since these are other terms\n");
    if (option_given(invocation, OPTION_SECRET)) MUST(json_object_set_new(proposal, "secret", json_true()));
    evidence_set_text(proposal, "one_in", option_text(invocation, OPTION_ONE_IN, NULL));
    if (option_given(invocation, OPTION_BY_CLASS)) MUST(json_object_set_new(proposal, "by_class", json_true()));
    topic_add_tolerance(proposal, option_text(invocation, OPTION_TOLERANCE, NULL));
    for (uint32_t option = OPTION_HYPOTHESES; option <= OPTION_PRIOR; option++) {
        json_t *list = evidence_list(option_text(invocation, option, NULL), ',');
        if (list != NULL) MUST(json_object_set_new(proposal, topic_options[option].name, list));
    }
    for (uint32_t option = OPTION_LIFETIME; option <= OPTION_PERIOD; option++)
        evidence_set_duration(proposal, topic_options[option].name, option_text(invocation, option, NULL));
    topic_add_track_terms(invocation, proposal);
    for (uint32_t i = 0; i < sizeof plain / sizeof plain[0]; i++)
        evidence_set_text(proposal, plain[i], option_text(invocation, OPTION_FIRST_PLAIN + i, NULL));
    return topic_send(invocation, proposal);
}

static int topic_run_vote(const struct invocation *invocation) {
    if (strcmp(invocation->arguments[2], "none") == 0)
        return topic_send(invocation, json_pack("{s:b}", "withdraw", true));
    json_t *proposal = json_object();
    evidence_set_text(proposal, "proposal", invocation->arguments[2]);
    return topic_send(invocation, proposal);
}

static int topic_run_end(const struct invocation *invocation) {
    return topic_send(invocation, json_pack("{s:b}", "end", true));
}

const struct command command_topic_list = {
    .name = "topic list",
    .arguments = "MEMBER_DIR",
    .help = "Show the group's topics with their terms, and the proposals that wait",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = topic_run_list,
};

const struct command command_topic_propose = {
    .name = "topic propose",
    .arguments = "MEMBER_DIR NAME",
    .help = "Vote for a new topic, or for new terms of one",
    .more =
        "It takes effect once a quorum has proposed the same. Reports stay, and are evaluated again.\n"
        "With --witnesses, it first shows how many entries the list would have at each number.\n"
        "Terms that you leave out stay as they are. For a new topic, they are those in parentheses: of a list; a jury; a series.",
    .options = topic_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = topic_run_propose,
};

const struct command command_topic_vote = {
    .name = "topic vote",
    .arguments = "MEMBER_DIR NAME PROPOSAL",
    .help = "Vote for another member's proposal about a topic",
    .more = "PROPOSAL is the id that `credimus topic list` shows, or \"none\" to withdraw your vote.",
    .arguments_min = 3,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .run = topic_run_vote,
};

const struct command command_topic_end = {
    .name = "topic end",
    .arguments = "MEMBER_DIR NAME",
    .help = "Vote to end a topic",
    .more =
        "Once a quorum has, its list is gone and its reports no longer count. The log keeps them. A calibrated jury's tables and ballots can't be fetched any more, so save them first. A topic of questions also loses its track record.",
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = topic_run_end,
};
