#include "lists_cli/report/allow_view.h"

#include <stdio.h>
#include <stdlib.h>

#include "cli/terminal/screen.h"
#include "codec/rfc3339.h"
#include "home/token_file.h"
#include "sightings/allow_fleet.h"

/* A provider's thousands are only counted. */
enum { ALLOW_VIEW_ADDRESSES_MAX = 4, ALLOW_VIEW_COLUMNS = 30 };

static json_t *allow_view_time(uint64_t time_s) {
    char text[RFC3339_BYTES];
    return time_s == 0 ? json_null() : json_string(rfc3339_put(time_s * 1000000, RFC3339_SECONDS, text));
}

json_t *allow_view_json(const struct allow_entry *entry) {
    char text[PREFIX_TEXT_BYTES];
    json_t *networks = json_array();
    for (size_t i = 0; i < entry->covers.networks.count; i++) {
        prefix_text(&entry->covers.networks.at[i], text);
        (void)json_array_append_new(networks, json_string(text));
    }
    /* A declared entry keeps its host's last call there, which is no answer. */
    uint64_t answered_s = entry->origin == ALLOW_FROM_DECLARED ? 0 : entry->answered_s;
    return json_pack(
        "{s:s?, s:s, s:s?, s:o, s:o, s:o, s:o, s:s?, s:I, s:o}", "entry",
        entry->origin == ALLOW_FROM_FILE ? NULL : entry->text, "origin", allow_origin_name(entry->origin), "holder",
        entry->origin >= ALLOW_FROM_DECLARED ? entry->holder : NULL, "since", allow_view_time(entry->since_s),
        "until", allow_view_time(entry->until_s), "answered", allow_view_time(answered_s), "tried",
        allow_view_time(entry->tried_s), "trouble", entry->trouble[0] != '\0' ? entry->trouble : NULL, "count",
        (json_int_t)allowlist_count(&entry->covers), "networks", networks);
}

static void allow_view_print_time(const char *words, uint64_t time_s) {
    char text[RFC3339_BYTES];
    if (time_s != 0) (void)printf("%s %s", words, rfc3339_put(time_s * 1000000, RFC3339_SECONDS, text));
}

static void allow_view_print_answer(const struct allow_entry *entry) {
    char text[PREFIX_TEXT_BYTES];
    const struct prefixes *networks = &entry->covers.networks;
    if (networks->count > ALLOW_VIEW_ADDRESSES_MAX) (void)printf(": %zu networks", networks->count);
    for (size_t i = 0; i < networks->count && networks->count <= ALLOW_VIEW_ADDRESSES_MAX; i++) {
        prefix_text(&networks->at[i], text);
        (void)printf("%s %s", i == 0 ? ":" : "", text);
    }
    allow_view_print_time(", as answered at", entry->answered_s);
    if (entry->answered_s == 0) (void)fputs(", without an answer so far", stdout);
}

void allow_view_print(const struct allow_entry *entry) {
    static const char *const origins[ALLOW_ORIGINS] = {[ALLOW_FROM_FILE] =
                                                           "from the files of `credimus allow MEMBER_DIR FILE...`",
                                                       [ALLOW_FROM_OWNER] = "added",
                                                       [ALLOW_FROM_NAME] = "a name",
                                                       [ALLOW_FROM_URL] = "a provider's ranges",
                                                       [ALLOW_FROM_DECLARED] = "declared by the host ",
                                                       [ALLOW_FROM_HOST] = "the host ",
                                                       [ALLOW_FROM_PARTNER] = "the partner "};
    char text[ALLOW_TEXT_BYTES_MAX + 1];
    size_t count = allowlist_count(&entry->covers);
    bool is_asked = entry->origin == ALLOW_FROM_NAME || entry->origin == ALLOW_FROM_URL;
    (void)screen_cleaned(entry->text, text, sizeof text);
    if (entry->origin == ALLOW_FROM_FILE)
        (void)snprintf(text, sizeof text, "%zu entr%s", count, count == 1 ? "y" : "ies");
    (void)printf("%-*s  %s%s", ALLOW_VIEW_COLUMNS, text, origins[entry->origin],
                 entry->origin >= ALLOW_FROM_DECLARED ? screen_name(entry->holder) : "");
    if (allow_entry_is_well_known(entry)) (void)fputs(" with the public lists", stdout);
    if (is_asked)
        allow_view_print_answer(entry);
    else
        allow_view_print_time(entry->answered_s != 0 ? ", seen at" : " at",
                              entry->answered_s != 0 ? entry->answered_s : entry->since_s);
    if (count > 0) allow_view_print_time(", until", entry->until_s);
    if (entry->trouble[0] != '\0') {
        (void)printf("\n    %s", is_asked ? "NOT RENEWED" : "REFUSED");
        allow_view_print_time(" at", entry->tried_s);
        (void)printf(": %s", screen_cleaned(entry->trouble, text, sizeof text));
    }
    (void)printf("\n");
}

static bool allow_view_vouch(void *tokens, const struct allow_entry *entry) {
    uint64_t now_s = command_wall_us() / 1000000;
    return entry->origin == ALLOW_FROM_PARTNER ||
           (allow_fleet_has_token(tokens, entry, now_s) && now_s < allow_entry_ends_s(entry));
}

/* The books are loaded here, since a look at the directory would also mend them, which is the member's job. */
json_t *allow_view_read(const struct invocation *invocation, struct own_allowlist *all) {
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail = {"the directory's name is too long"};
    struct token_table tokens = {0};
    json_t *troubles = json_array();
    if (config_path(invocation->arguments[0], TOKENS_FILE, path, sizeof path) != STATUS_OK ||
        token_file_load(path, &tokens, &detail) != STATUS_OK)
        (void)json_array_append_new(troubles, command_json_text(detail.text));
    for (unsigned kind = 0; kind < ALLOW_BOOKS; kind++) {
        struct own_allow_book *own = &all->books[kind];
        bool is_read = allow_book_load(invocation->arguments[0], (enum allow_book_kind)kind, false, &own->book,
                                       own->trouble) == STATUS_OK;
        if (own->trouble[0] != '\0')
            (void)json_array_append_new(
                troubles,
                json_sprintf("%s; %s", own->trouble, is_read ? "its copy is in force" : "there is no good copy"));
    }
    own_allowlist_heed_removals(all, invocation->arguments[0]);
    all->vouches = allow_view_vouch;
    all->context = &tokens;
    (void)own_allowlist_look(all, NULL, command_wall_us() / 1000000);
    all->vouches = NULL;
    all->context = NULL;
    free(tokens.at);
    return troubles;
}

int allow_view_list(const struct invocation *invocation) {
    char text[LOG_MESSAGE_BYTES];
    struct own_allowlist all = {0};
    json_t *entries = json_array(), *troubles = allow_view_read(invocation, &all);
    for (const struct own_allow_book *own = all.books; own < all.books + ALLOW_BOOKS; own++)
        for (size_t i = 0; i < own->book.count; i++) {
            const struct allow_entry *entry = &own->book.at[i];
            if (entry->is_live && invocation->json) (void)json_array_append_new(entries, allow_view_json(entry));
            if (entry->is_live && !invocation->json) allow_view_print(entry);
        }
    if (!invocation->json && all.is_empty) (void)printf("this member's allow list is empty\n");
    for (size_t i = 0; i < json_array_size(troubles) && !invocation->json; i++)
        (void)printf("TROUBLE: %s\n",
                     screen_cleaned(json_string_value(json_array_get(troubles, i)), text, sizeof text));
    json_t *json = json_pack("{s:o, s:o}", "entries", entries, "troubles", troubles);
    if (invocation->json) command_print_kept_json(json, 0);
    json_decref(json);
    own_allowlist_free(&all);
    return COMMAND_DONE;
}
