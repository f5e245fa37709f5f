#include "cmd/ask/dissent_table.h"

#include <stdio.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "quorum/quorum.h"
#include "standing/dissent.h"

enum { DISSENT_TABLE_ASKERS_SHOWN = 4 };

static long long dissent_table_count(const json_t *dissent, const json_t *asker) {
    return json_integer_value(
        json_array_get(json_object_get(dissent, "opposed"), (size_t)reply_whole(asker, "member")));
}

/* The askers with the highest counts come first. */
static void dissent_table_print_opposed(const json_t *members, const json_t *dissent) {
    size_t found = 0;
    for (long long count = DISSENT_SLOTS; count > 0; count--) {
        for (size_t i = 0; i < json_array_size(members); i++) {
            const json_t *asker = json_array_get(members, i);
            if (dissent_table_count(dissent, asker) != count || found++ >= DISSENT_TABLE_ASKERS_SHOWN) continue;
            (void)printf("%s%lld of %s's %lld", found == 1 ? "" : ", ", count,
                         screen_name(reply_text(asker, "name", "?")),
                         reply_whole(json_object_get(json_object_get(asker, "dissent"), "window"), "questions"));
        }
    }
    if (found > DISSENT_TABLE_ASKERS_SHOWN) (void)printf(", and at %zu more", found - DISSENT_TABLE_ASKERS_SHOWN);
    if (found == 0) (void)fputs("none", stdout);
}

static void dissent_table_print_row(const json_t *members, const json_t *member, int name_columns) {
    const json_t *dissent = json_object_get(member, "dissent"), *here = json_object_get(dissent, "here");
    screen_print_cell(stdout, screen_name(reply_text(member, "name", "?")), (size_t)name_columns);
    (void)printf("  %6.3f  %7lld  %11.3f  ", json_number_value(json_object_get(dissent, "weight")),
                 reply_whole(dissent, "strikes"), json_number_value(json_object_get(here, "weight")));
    dissent_table_print_opposed(members, dissent);
    if (json_is_true(json_object_get(here, "alarmed")))
        (void)fputs(json_is_true(json_object_get(dissent, "alarmed")) ? "; ALARM" : "; ALARM HERE", stdout);
    (void)putchar('\n');
}

void dissent_table_print(const json_t *members, int name_columns) {
    if (!json_is_object(json_object_get(json_array_get(members, 0), "dissent"))) return;
    (void)puts("\nThese weights hold on questions, as `credimus ask` and the C client put them by default.\n"
               "A member loses its weight if it keeps opposing verdicts.");
    (void)printf("%-*s  %6s  %7s  %11s  %s\n", name_columns, "DEFAULT QUESTIONS", "WEIGHT", "STRIKES", "WEIGHT HERE",
                 "OPPOSED VERDICTS");
    for (size_t i = 0; i < json_array_size(members); i++)
        dissent_table_print_row(members, json_array_get(members, i), name_columns);
    (void)printf(
        "OPPOSED VERDICTS: 3 of m0's 20 means that it opposed the verdicts on 3 of the last 20 questions that m0 asked.\n"
        "STRIKES is the count that a third of the members have reached as askers. Above %d it costs weight, and at %d all.\n"
        "So WEIGHT falls only once %u members have asked such questions, and ALARM then marks the member.\n"
        "WEIGHT HERE and ALARM HERE go by this member's count alone. They hold only where it asks without a subject and without --one-in, and never for the C client.\n",
        DISSENT_CALM, DISSENT_ALARM, quorum_minority((uint32_t)json_array_size(members)) + 1);
}
