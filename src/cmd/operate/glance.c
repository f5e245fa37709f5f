#include "cmd/operate/glance.h"

#include "cli/terminal/screen.h"
#include "cmd/operate/notifier.h"
#include "lists_cli/lookup/wall_view.h"

enum { GLANCE_NAMES = 4 };

bool glance_suffices(const struct ban_inquiry *inquiry, const json_t *status) {
    const json_t *blocking = json_object_get(status, "blocking");
    size_t usual = json_object_get(blocking, inquiry->topic) != NULL;
    if (inquiry->member != INQUIRY_ANSWERS ||
        json_array_size(json_object_get(json_object_get(status, "this_host"), "kept")) > 0)
        return false;
    return inquiry->is_limited ||
           (reply_whole(status, "heads") == 1 && reply_whole(status, "questions") == 0 &&
            json_array_size(json_object_get(status, "juries")) == 0 && json_object_size(blocking) == usual &&
            (usual > 0 || inquiry->invocation->is_local));
}

/* "hosts: mail, web (waiting) and 2 more". Hosts are among the sources too, and are left out there. */
static size_t glance_print_names(const char *head, const json_t *rows) {
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *state = reply_text(row, "state", "ok");
        if (strcmp(reply_text(row, "kind", ""), "host") == 0 || count++ >= GLANCE_NAMES) continue;
        (void)printf("%s%s", count > 1 ? ", " : head, screen_name(reply_text(row, "name", "?")));
        if (strcmp(state, "ok") != 0) (void)printf(" (%s)", screen_name(state));
        if (json_is_true(json_object_get(row, "observes"))) (void)fputs(" (only observes)", stdout);
    }
    if (count > GLANCE_NAMES) (void)printf(" and %zu more", count - GLANCE_NAMES);
    if (count > 0) (void)putchar('\n');
    return count;
}

void glance_print(const struct ban_inquiry *inquiry, const json_t *status) {
    const json_t *survey = json_object_get(json_object_get(status, "blocking"), inquiry->topic);
    struct notifier_facts notifier;
    if (survey != NULL) inquiry_print_glance(inquiry, survey);
    (void)wall_view_print_head(json_object_get(json_object_get(status, "this_host"), "kernel"), inquiry->topic);
    if (glance_print_names("hosts: ", json_object_get(status, "hosts")) == 0 && !inquiry->is_limited)
        (void)puts("no host is set up yet; `credimus setup member` prints the line for one");
    (void)glance_print_names("lists: ", json_object_get(status, "sources"));
    notifier_look(local_root(), &notifier);
    if (inquiry->invocation->is_local && !inquiry->is_limited && notifier.state == NOTIFIER_NONE)
        (void)puts("no message comes when something breaks; see `man credimus-status`");
    (void)puts(inquiry->host != NULL ? "--verbose shows which listed addresses have come, and all else"
                                     : "--verbose shows all else");
}
