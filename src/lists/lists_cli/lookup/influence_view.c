#include "lists_cli/lookup/influence_view.h"

#include <stdio.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"

enum { INFLUENCE_NAME_COLUMNS = 20 };
#define INFLUENCE_ROOM_SHOWN 0.01

static const char *const influence_areas[][2] = {
    {"covered_ipv4", "IPv4 addresses"}, {"covered_ipv6_48s", "IPv6 /48s"}, {"covered_domains", "domains"}};

static double influence_view_number(const json_t *object, const char *field) {
    return json_number_value(json_object_get(object, field));
}

/* Every member has the same lists, in the same order. */
static json_t *influence_view_list(const json_t *members, size_t member, size_t list) {
    return json_array_get(json_object_get(json_array_get(members, member), "lists"), list);
}

static bool influence_view_has_news(const json_t *members, size_t list) {
    for (size_t m = 0; m < json_array_size(members); m++) {
        const char *field;
        json_t *value;
        if (influence_view_number(json_array_get(members, m), "room_used") >= INFLUENCE_ROOM_SHOWN) return true;
        json_object_foreach(influence_view_list(members, m, list), field, value) {
            if (json_number_value(value) > 0) return true;
        }
    }
    return false;
}

static void influence_view_print_row(const json_t *member, const json_t *list) {
    const char *separator = "  ";
    screen_print_cell(stdout, screen_name(reply_text(member, "name", "?")), INFLUENCE_NAME_COLUMNS);
    (void)printf("  %9lld  %6.0f %4.0f %%  %6.0f %4.0f %%  %3.0f %%", reply_whole(list, "held"),
                 influence_view_number(list, "holes"), 100 * influence_view_number(list, "holes_used"),
                 influence_view_number(list, "resting"), 100 * influence_view_number(list, "resting_used"),
                 100 * influence_view_number(member, "room_used"));
    for (size_t i = 0; i < sizeof influence_areas / sizeof *influence_areas; i++) {
        double area = influence_view_number(list, influence_areas[i][0]);
        if (area <= 0) continue;
        (void)printf("%s%s: %.0f", separator, influence_areas[i][1], area);
        separator = ", ";
    }
    (void)puts(influence_view_number(list, "covers_muted") > 0 ? "; NOT COUNTED: too many exceptions" : "");
}

void influence_view_print(const json_t *members) {
    bool has_printed = false;
    for (size_t list = 0; influence_view_list(members, 0, list) != NULL; list++) {
        if (!influence_view_has_news(members, list)) continue;
        (void)printf("\nIn the list %s:\n%-*s  %9s  %13s  %13s  %5s  %s\n",
                     screen_name(reply_text(influence_view_list(members, 0, list), "topic", "?")),
                     INFLUENCE_NAME_COLUMNS, "MEMBER", "HELD BACK", "HOLES", "RESTING", "ROOM", "COVERS");
        for (size_t m = 0; m < json_array_size(members); m++)
            influence_view_print_row(json_array_get(members, m), influence_view_list(members, m, list));
        has_printed = true;
    }
    if (has_printed)
        (void)puts(
            "\nHOLES are what exceptions cut out of listed networks and domains. RESTING entries need other members' covers.\n"
            "Each shows how much of the member's budget for them is used.");
}
