#include "cli/client/rules.h"

#include <stdio.h>

#include "base/rules.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"

enum { TEXT_BYTES = 256, NAMED_MAX = 8 };

/* Prints how many members support exactly this version, and the first few names. */
static size_t print_who(const json_t *members, json_int_t newest) {
    char text[TEXT_BYTES];
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        if (reply_whole(member, "rules_known") != newest) continue;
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
        json_int_t newest = reply_whole(json_array_get(members, i), "rules_known");
        if (newest < below && newest > most) most = newest;
    }
    return most;
}

void rules_print(const json_t *group, const json_t *members) {
    (void)printf("rules %lld", reply_whole(group, "rules"));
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

/* Only what changes an answer or a script; docs/trust/protocol.md has all. */
static const char *const rules_changes[RULES_NEWEST + 1] = {
    [2] = "new pools add up capped evidence and have other defaults; new families are calibrated differently",
    [3] = "standing questions, numbers and subjects can be asked; receipts name another COSE algorithm",
    [4] = "the log's leaves for batches omit the signature, so one member can no longer split the log",
    [5] =
        "questions that imports asked become subjects of the topic threats; each member has a share of the state, and ended questions leave it",
    [6] =
        "in lists, networks and domains count for what lies in them, a member's objections hold back at most 256 entries, and reports can have an end; rounds take a third of the members, and a station that is always off loses weight",
    [7] =
        "in lists, `unblock` yields only to members who insist by hand, a minority frees at most a /24 or an IPv6 /48 at a time, and each member has a budget for its exceptions and for entries that rest on others' covers; the member that holds most runs out of room first; a raised threshold ends after an hour",
    [8] =
        "questions can be asked without --evidence, and then have a bounded error; members who upload reports in batches raise no alarm",
    [9] = "juries can be calibrated (--one-in), and count what each member answered, missed and contradicted",
    [10] =
        "calibrated juries count the cases that have begun, certify their ballots, and can have --deadline and --early; a question with --one-in lapses if too few answer",
    [11] =
        "new juries can have --checkers, whose spot checks the group certifies; ballots that come after an early verdict are certified too; juries count the cases that ended without a quorum",
    [12] =
        "a member that keeps opposing verdicts is named, and loses its weight on new default questions; canaries and the detectors of panels no longer lower a weight there; a new spot check is \"kept\" only on enough cases with odds, and outlasts its checker's new key; a successor skips the cases that wait for one",
    [13] =
        "topics can be of the kind question, and earn their verdicts from a checker's answers; the group takes no new panels and families, and forgets what their detectors have found; an asked question says when it has ended; a new spot check withholds verdicts that are mostly wrong, or hide a class",
    [14] =
        "in topics of questions, several checkers can vote on the answers, which everybody can list; verdicts stake credit, and a record keeps its counts; new topics can have --period and --stations",
};

void rules_print_move(const json_t *group, json_int_t rules) {
    json_int_t now = reply_whole(group, "rules");
    if (now < RULES_FIRST || rules <= now) return;
    (void)printf("\nMoving from rules %lld to %lld can't be undone. It changes:\n", (long long)now, (long long)rules);
    for (json_int_t next = now + 1; next <= rules && next <= RULES_NEWEST; next++)
        (void)printf("  %lld: %s\n", (long long)next, rules_changes[next]);
}
