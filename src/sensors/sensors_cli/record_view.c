#include "sensors_cli/record_view.h"

#include <stdio.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "sensors_cli/record_report.h"
#include "wire/terms.h"

enum { RECORD_VIEW_NAME_COLUMNS = 20, RECORD_VIEW_TEXT_BYTES = 1024 };

bool record_view_is(const json_t *owner) { return strcmp(reply_text(owner, "mode", ""), "tracked") == 0; }

static void record_view_print_name(const json_t *member) {
    (void)fputs("    ", stdout);
    screen_print_cell(stdout, screen_name(reply_text(member, "name", "?")), RECORD_VIEW_NAME_COLUMNS);
}

void record_view_print_question(const json_t *belief) {
    char text[RECORD_VIEW_TEXT_BYTES];
    const json_t *reports = json_object_get(belief, "reports");
    const char *why = reply_text(belief, "reason_detail", NULL);
    if (why != NULL) (void)printf("  It has no verdict, since %s.\n", screen_cleaned(why, text, sizeof text));
    for (size_t i = 0; i < json_array_size(reports); i++) {
        const json_t *report = json_array_get(reports, i);
        const char *favourite = reply_text(report, "favours", NULL);
        record_view_print_name(report);
        if (favourite == NULL)
            (void)puts("  favours no hypothesis");
        else
            (void)printf("  favours %s, by %.2f nats\n", screen_cleaned(favourite, text, sizeof text),
                         json_number_value(json_object_get(report, "nats")));
    }
    if (json_object_get(belief, "answer") == NULL) return;
    json_t *votes = json_object_get(belief, "answer_votes"), *vote;
    const char *name, *lead = " (";
    (void)printf("  The checker%s answered: %s", json_object_size(votes) > 1 ? "s have" : " has",
                 screen_cleaned(reply_text(belief, "answer", "?"), text, sizeof text));
    json_object_foreach(votes, name, vote) {
        (void)printf("%s%s: %s", lead, screen_name(name),
                     screen_cleaned(reply_text(votes, name, "?"), text, sizeof text));
        lead = ", ";
    }
    (void)puts(json_object_size(votes) > 0 ? ")" : "");
}

json_t *record_view_peek(struct client *client, const json_t *owner) {
    char path[128];
    const char *topic = reply_text(owner, "topic", "");
    if (!record_view_is(owner) || !topic_name_valid(slice_of_text(topic))) return NULL;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/record", topic);
    return client_peek(client, path);
}

json_t *record_view_peek_all(struct client *client) {
    json_t *all = client_peek(client, "/v1/topics"), *topics = json_object_get(all, "topics"),
           *records = json_array();
    for (size_t i = 0; i < json_array_size(topics); i++) {
        json_t *record = record_view_peek(client, json_array_get(topics, i));
        if (record != NULL) MUST(json_array_append_new(records, record));
    }
    json_decref(all);
    return records;
}

void record_view_print_head(const json_t *record) {
    const json_t *hypotheses = json_object_get(record, "hypotheses");
    unsigned long long answered = 0;
    for (size_t h = 0; h < json_array_size(hypotheses); h++)
        answered += (unsigned long long)reply_whole(json_array_get(hypotheses, h), "answered");
    (void)printf("topic %s: %lld of %lld questions decided, at 1 in %lld; %llu answered, %lld due\n",
                 screen_name(reply_text(record, "topic", "?")), reply_whole(record, "decided"),
                 reply_whole(record, "sealed"), reply_whole(record, "one_in"), answered, reply_whole(record, "due"));
}

void record_view_print(const json_t *record, const char *outcome) {
    char cause[RECORD_VIEW_TEXT_BYTES], remedy[RECORD_VIEW_TEXT_BYTES];
    const json_t *troubles = json_object_get(record, "troubles");
    record_report_print_words(record, outcome, "  ");
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        const json_t *trouble = json_array_get(troubles, i);
        (void)printf("  %s: %s.\n    -> %s\n",
                     strcmp(reply_text(trouble, "level", ""), "ok") == 0 ? "Note" : "Warning",
                     screen_cleaned(reply_text(trouble, "cause", "?"), cause, sizeof cause),
                     screen_cleaned(reply_text(trouble, "remedy", "?"), remedy, sizeof remedy));
    }
}

void record_view_print_reputations(const json_t *record) {
    const json_t *members = json_object_get(record, "members");
    (void)puts("  The members' reputations, which weigh their reports in this topic:");
    for (size_t i = 0; i < json_array_size(members); i++) {
        record_view_print_name(json_array_get(members, i));
        (void)printf("  %.2f\n", json_number_value(json_object_get(json_array_get(members, i), "reputation")));
    }
}
