#include "cmd/ask/promise_view.h"

#include <stdio.h>
#include <string.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"

enum { PROMISE_NAMED_MAX = 12, PROMISE_TEXT_BYTES = 512 };

static void promise_view_print_textbook(const json_t *belief) {
    char text[PROMISE_TEXT_BYTES];
    const json_t *posterior =
        json_object_get(json_object_get(json_object_get(belief, "textbook"), "sum"), "posterior");
    size_t best = 0;
    if (json_array_size(posterior) == 0) return;
    for (size_t j = 1; j < json_array_size(posterior); j++)
        if (json_number_value(json_array_get(posterior, j)) > json_number_value(json_array_get(posterior, best)))
            best = j;
    const char *name = json_string_value(json_array_get(json_object_get(belief, "hypotheses"), best));
    double percent = 100 * json_number_value(json_array_get(posterior, best));
    (void)printf("  Textbook Bayes, taking every member at its word, would give: %s, %s%.2f %%.\n",
                 screen_cleaned(name != NULL ? name : "?", text, sizeof text), percent > 99.99 ? "above " : "",
                 percent > 99.99 ? 99.99 : percent);
}

/* As many as may lie, and only those whose evidence is against it. */
static void promise_view_print_furthest(const json_t *promise) {
    char text[PROMISE_TEXT_BYTES];
    const json_t *totals = json_object_get(promise, "totals");
    long long count = 0;
    while (count < reply_whole(promise, "liars") &&
           reply_whole(json_array_get(totals, (size_t)count), "total_quanta") < 0)
        count++;
    if (count == 0) return;
    (void)printf("  Furthest against this answer, which is no accusation: ");
    for (long long i = 0; i < count && i < PROMISE_NAMED_MAX; i++)
        (void)printf("%s%s", i > 0 ? ", " : "",
                     screen_cleaned(reply_text(json_array_get(totals, (size_t)i), "name", "?"), text, sizeof text));
    if (count > PROMISE_NAMED_MAX) (void)printf(" and %lld more", count - PROMISE_NAMED_MAX);
    (void)printf(".\n");
}

void promise_view_print(const json_t *belief) {
    char text[PROMISE_TEXT_BYTES];
    const json_t *promise = json_object_get(belief, "promise");
    (void)printf("  %s\n", screen_cleaned(reply_text(promise, "text", "?"), text, sizeof text));
    (void)printf("  %s\n", screen_cleaned(reply_text(promise, "assumption", "?"), text, sizeof text));
    if (reply_whole(promise, "lead_quanta") <= 0)
        (void)puts(
            "  The probabilities above are cautious: they stay even until the evidence leads, whatever the prior.");
    if (json_array_size(json_object_get(promise, "totals")) > 0) promise_view_print_textbook(belief);
    if (strcmp(reply_text(belief, "status", ""), "decided") == 0) promise_view_print_furthest(promise);
}
