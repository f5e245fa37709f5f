#include "lists_cli/lookup/jail_bans.h"

#include <stdlib.h>

#include "base/check.h"
#include "cli/client/local.h"
#include "client/connection.h"
#include "fail2ban/fail2ban_config.h"
#include "fail2ban/jail_lifts.h"
#include "home/owner.h"
#include "text/shown.h"

/* Until owner_leave. On a member's machine root acts as the member's user, to whom the socket is closed. False without fail2ban. */
static bool jail_bans_enter(struct fail2ban_socket *ret_server) {
    char folder[CONFIG_PATH_BYTES];
    (void)snprintf(folder, sizeof folder, "%s" FAIL2BAN_FOLDER, local_root());
    owner_name(folder);
    owner_enter(folder);
    *ret_server = fail2ban_socket_in_haste(folder);
    return fail2ban_probe(ret_server) != FAIL2BAN_STOPPED;
}

/* Hosts ban the whole /64 of an IPv6 address. */
static bool jail_bans_is_same(struct prefix a, struct prefix b) {
    a = prefix_subnet(a);
    b = prefix_subnet(b);
    return prefix_compare(&a, &b) == 0;
}

json_t *jail_bans_find(const char *subject) {
    struct fail2ban_socket server;
    struct prefix asked, banned;
    const char *jail;
    if (!jail_lifts_prefix(slice_of_text(subject), &asked)) return json_array();
    json_t *all = jail_bans_enter(&server) ? fail2ban_ask_jails(&server, "banip") : json_object(), *texts;
    owner_leave();
    json_t *found = all != NULL ? json_array() : json_null();
    json_object_foreach(all, jail, texts) {
        for (size_t i = 0; i < json_array_size(texts); i++) {
            const char *text = json_string_value(json_array_get(texts, i));
            if (jail_lifts_prefix(slice_of_text(text), &banned) &&
                (prefix_contains(&banned, &asked) || jail_bans_is_same(banned, asked)))
                MUST(json_array_append_new(
                    found, json_pack("{s:o, s:s}", "jail", command_json_text(jail), "subject", text)));
        }
    }
    json_decref(all);
    return found;
}

json_t *jail_bans_lift(const json_t *bans, const char *subject) {
    struct fail2ban_socket server;
    struct prefix asked, banned;
    if (json_array_size(bans) == 0 || !jail_lifts_prefix(slice_of_text(subject), &asked)) return json_deep_copy(bans);
    for (size_t i = 0; i < json_array_size(bans); i++) {
        const char *jail = reply_text(json_array_get(bans, i), "jail", ""),
                   *text = reply_text(json_array_get(bans, i), "subject", "");
        if (!jail_lifts_prefix(slice_of_text(text), &banned) || !jail_bans_is_same(banned, asked)) continue;
        if (jail_bans_enter(&server))
            (void)fail2ban_tell(&server, (const char *const[]){"set", jail, "unbanip", text, NULL});
        owner_leave();
    }
    return jail_bans_find(subject);
}

void jail_bans_print(const json_t *bans) {
    if (json_is_null(bans))
        (void)puts(
            "fail2ban on this host can't be asked, and may have a ban of its own; see: fail2ban-client banned");
    for (size_t i = 0; i < json_array_size(bans); i++) {
        char *jail = shown_word(reply_text(json_array_get(bans, i), "jail", ""));
        const char *subject = reply_text(json_array_get(bans, i), "subject", "");
        (void)printf(
            "fail2ban itself bans %s on this host, in the jail %s. To end that: fail2ban-client set %s unbanip %s\n",
            subject, jail, jail, subject);
        free(jail);
    }
}
