#include "lists_cli/lookup/witness_view.h"

#include "cli/terminal/screen.h"
#include "client/connection.h"

static bool witness_view_is(const json_t *finding, const char *standing) {
    return strcmp(reply_text(finding, "standing", ""), standing) == 0;
}

void witness_view_print_names(const json_t *members) {
    for (size_t i = 0; i < json_array_size(members); i++)
        (void)printf("%s%s", i > 0 ? ", " : "", screen_name(reply_text(json_array_get(members, i), "name", "?")));
}

static void witness_view_end_with(const json_t *members) {
    if (json_array_size(members) > 0) (void)fputs(" (", stdout);
    witness_view_print_names(members);
    (void)puts(json_array_size(members) > 0 ? ")." : ".");
}

static void witness_view_print_objectors(const json_t *finding) {
    const char *holder = reply_text(finding, "held_by", NULL);
    (void)printf("  Members who object: %lld", reply_whole(finding, "objectors"));
    witness_view_end_with(json_object_get(finding, "objected_by"));
    if (witness_view_is(finding, "listed"))
        (void)puts("  That is overruled by further witnesses, or beyond the objectors' budgets.");
    else if (holder != NULL)
        (void)printf("  %s holds it back: it would be listed without the members who object.\n", screen_name(holder));
    else if (witness_view_is(finding, "disputed"))
        (void)puts("  It would be listed without the members who object.");
}

void witness_view_print(const json_t *finding) {
    long long has = reply_whole(finding, "witnesses"), wanted = reply_whole(finding, "witnesses_wanted");
    if (has == 0 && reply_text(finding, "below", NULL) != NULL && reply_whole(finding, "objectors") == 0) {
        (void)puts("  Members report only the names below it.");
        return;
    }
    (void)printf("  Reported by members: %lld%s the %lld that it takes", has, has > wanted ? ", more than" : " of",
                 wanted);
    witness_view_end_with(json_object_get(finding, "witnessed_by"));
    if (reply_whole(finding, "objectors") > 0)
        witness_view_print_objectors(finding);
    else if (has >= wanted && witness_view_is(finding, "unlisted"))
        (void)puts(
            "  Their reports are too weak for the topic's terms; --odds shows by how much.\n"
            "  If they are not, it rests on covers beyond its reporter's budget, which `credimus members` shows.");
}

static void witness_view_print_withstood(long long liars) {
    if (liars > 0)
        (void)printf("%lld liar%s can add nothing", liars, liars == 1 ? "" : "s");
    else
        (void)fputs("one liar could add anything", stdout);
}

void witness_view_print_promise(const json_t *list) {
    long long wanted = reply_whole(list, "witnesses_wanted");
    (void)printf("an entry takes %lld member%s, and ", wanted, wanted == 1 ? "" : "s");
    witness_view_print_withstood(reply_whole(list, "withstands"));
}

void witness_view_print_terms(const json_t *list) {
    const json_t *witnesses = json_object_get(list, "witnesses");
    if (witnesses == NULL) return;
    if (json_is_integer(witnesses))
        (void)printf("  Witnesses: %lld", reply_whole(list, "witnesses"));
    else
        (void)printf("  Witnesses: %s", json_is_null(witnesses) ? "as the terms below take" : "auto");
    if (json_object_get(list, "witnesses_wanted") != NULL) {
        (void)fputs("; ", stdout);
        witness_view_print_promise(list);
    }
    (void)printf(".\n  %s. One member's objections can hold back %lld entries.\n",
                 json_is_true(json_object_get(list, "covers")) ? "Networks and domains cover what lies in them"
                                                               : "Each subject counts only for itself",
                 reply_whole(list, "objections"));
}

void witness_view_print_choices(const json_t *answer) {
    const json_t *choices = json_object_get(answer, "choices");
    (void)puts("witnesses    entries  with today's reports, before objections");
    for (size_t i = 0; i < json_array_size(choices); i++) {
        const json_t *choice = json_array_get(choices, i);
        long long witnesses = reply_whole(choice, "witnesses");
        (void)printf("%9lld %10lld  ", witnesses, reply_whole(choice, "entries"));
        witness_view_print_withstood(reply_whole(choice, "withstands"));
        (void)printf("%s%s\n", witnesses == reply_whole(answer, "witnesses_wanted") ? " (now)" : "",
                     witnesses == reply_whole(answer, "auto") ? " (auto)" : "");
    }
    (void)putchar('\n');
}
