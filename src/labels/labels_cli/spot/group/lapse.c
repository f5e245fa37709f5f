#include "labels_cli/spot/group/lapse.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "wire/terms.h"

/* A new reference, or NULL. */
static json_t *lapse_find_open(struct client *client, const char *jury) {
    char path[128];
    if (!topic_name_valid(slice_of_text(jury))) return NULL;
    (void)snprintf(path, sizeof path, "/v1/topics/%s/spot-checks?limit=1", jury);
    json_t *history = client_peek(client, path);
    json_t *check = reply_whole(history, "open") > 0
                        ? json_incref(json_array_get(json_object_get(history, "spot_checks"), 0))
                        : NULL;
    json_decref(history);
    return check;
}

static bool lapse_has_answers(const json_t *check) {
    return strcmp(reply_text(check, "stage", ""), "certifying") == 0;
}

static bool lapse_is_lasting(const json_t *check) { return json_is_true(json_object_get(check, "lasting")); }

static void lapse_warn(const json_t *check, const char *before) {
    char checker[128];
    (void)fprintf(
        stderr,
        "warning: %s has spot check %lld of the jury %s open. If this change comes before %s, it lapses, and its %lld cases get no table\n",
        screen_cleaned(reply_text(check, "checker", "?"), checker, sizeof checker), reply_whole(check, "number"),
        screen_name(reply_text(check, "topic", "?")), before, reply_whole(check, "cases"));
}

static void lapse_warn_of_last_checker(const json_t *jury, const char *name) {
    const json_t *names =
        json_object_get(json_object_get(json_object_get(jury, "spot_checks"), "checkers"), "members");
    const char *only = json_array_size(names) == 1 ? json_string_value(json_array_get(names, 0)) : NULL;
    if (only == NULL || strcmp(only, name) != 0) return;
    (void)fprintf(
        stderr,
        "warning: that member is the only checker of the jury %s. Name another with `credimus topic propose --checkers`, or no spot check can be opened\n",
        screen_name(reply_text(jury, "topic", "?")));
}

void lapse_warn_of_member(struct client *client, const char *name, bool is_new_key) {
    json_t *all = client_peek(client, "/v1/juries");
    const json_t *juries = json_object_get(all, "juries");
    for (size_t i = 0; i < json_array_size(juries); i++) {
        const json_t *jury = json_array_get(juries, i);
        if (!is_new_key) lapse_warn_of_last_checker(jury, name);
        if (reply_whole(json_object_get(jury, "spot_checks"), "open") == 0) continue;
        json_t *check = lapse_find_open(client, reply_text(jury, "topic", ""));
        if (check != NULL && !lapse_has_answers(check) && strcmp(reply_text(check, "checker", ""), name) == 0 &&
            !(is_new_key && lapse_is_lasting(check)))
            lapse_warn(check, "its answers");
        json_decref(check);
    }
    json_decref(all);
}

void lapse_warn_of_checkers(struct client *client, const char *jury, const json_t *checkers) {
    json_t *check = lapse_find_open(client, jury);
    bool stays = check == NULL || (checkers != NULL && lapse_has_answers(check));
    for (size_t i = 0; i < json_array_size(checkers); i++)
        stays |= json_equal(json_array_get(checkers, i), json_object_get(check, "checker")) != 0;
    if (!stays && checkers != NULL && lapse_is_lasting(check))
        (void)fprintf(
            stderr,
            "note: spot check %lld stays open, and its checker can still answer it. A quorum can end it with `credimus spot-check --abandon`\n",
            reply_whole(check, "number"));
    else if (!stays)
        lapse_warn(check, checkers != NULL ? "its answers" : "it is final");
    json_decref(check);
}

void lapse_warn_of_successor(uint64_t cases) {
    if (cases == 0) return;
    (void)fflush(stdout);
    (void)fprintf(stderr,
                  "warning: at least %" PRIu64
                  " cases that are in an open spot check, or wait for one, get no checked table in the successor\n",
                  cases);
}
