/* Replies from the first release don't mention rules, and are read as rules 1. */
#include "cmd/client/rules.h"

#include <stdio.h>

#include "base/rules.h"
#include "cmd/client/client.h"
#include "cmd/terminal/screen.h"

enum { TEXT_BYTES = 256, NAMED_MAX = 8 };

static json_int_t rules_in(const json_t *object, const char *field) {
    const json_t *rules = json_object_get(object, field);
    return rules == NULL ? RULES_FIRST : json_integer_value(rules);
}

json_int_t rules_known_of(const json_t *member) { return rules_in(member, "rules_known"); }

/* Prints how many members support exactly this version, and the first few names. */
static size_t print_who(const json_t *members, json_int_t newest) {
    char text[TEXT_BYTES];
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        if (rules_known_of(member) != newest) continue;
        if (count++ < NAMED_MAX)
            (void)printf("%s%s", count > 1 ? ", " : "",
                         screen_cleaned(reply_text(member, "name", "?"), text, sizeof text));
    }
    if (count > NAMED_MAX) (void)printf(" and %zu more", count - NAMED_MAX);
    return count;
}

/* The newest version below `below` that any member reports, or -1. */
static json_int_t next_below(const json_t *members, json_int_t below) {
    json_int_t most = -1;
    for (size_t i = 0; i < json_array_size(members); i++) {
        json_int_t newest = rules_known_of(json_array_get(members, i));
        if (newest < below && newest > most) most = newest;
    }
    return most;
}

void rules_print(const json_t *group, const json_t *members) {
    (void)printf("rules %lld", (long long)rules_in(group, "rules"));
    json_int_t newest = next_below(members, (json_int_t)UINT32_MAX + 1);
    if (newest > 0 && next_below(members, newest) < 0) {
        (void)printf("; all support rules up to %lld\n", (long long)newest);
        return;
    }
    for (; newest >= 0; newest = next_below(members, newest)) {
        (void)printf("; ");
        size_t count = print_who(members, newest);
        if (newest > 0) {
            (void)printf(" support%s rules up to %lld", count == 1 ? "s" : "", (long long)newest);
        } else {
            (void)printf(" %s of unknown version", count == 1 ? "is" : "are");
        }
    }
    (void)putchar('\n');
}
