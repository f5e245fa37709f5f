#include "fail2ban/jails.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "fail2ban/fail2ban_socket.h"
#include "text/scan.h"

#define JAILS_KNOWN "%(known/action)s"

json_t *jails_read(const char *folder, bool with_setup) {
    static const char *const own[] = {JAILS_SETTINGS_FILE, JAILS_ATTACHED_FILE, NULL};
    return fail2ban_config_read(folder, "jail", with_setup ? NULL : own);
}

/* A name with a question mark holds options of another section, under a condition. */
static bool jails_is_jail(const char *name) {
    return strcmp(name, "DEFAULT") != 0 && strcmp(name, "INCLUDES") != 0 && strchr(name, '?') == NULL;
}

static bool jails_option_is(const json_t *jails, const char *name, const char *option, const char *words) {
    char *value = fail2ban_config_value(jails, name, option);
    bool is_one = value != NULL && scan_is(slice_of_text(value), words);
    free(value);
    return is_one;
}

bool jails_is_enabled(const json_t *jails, const char *name) {
    return jails_is_jail(name) && jails_option_is(jails, name, "enabled", "true yes on 1");
}

/* Judging one. */

/* Takes NAME[ARGUMENTS]... from a list of actions, and returns the name. */
static struct slice jails_next_action(const char **rest) {
    const char *name = *rest + strspn(*rest, " \t\n"), *at = name + strcspn(name, " \t\n[");
    struct slice found = slice_of(name, (size_t)(at - name));
    while (*at == '[') {
        for (char quote = '\0'; *at != '\0' && (quote != '\0' || *at != ']'); at++)
            if (*at == quote)
                quote = '\0';
            else if (quote == '\0' && (*at == '"' || *at == '\''))
                quote = *at;
        at += *at == ']';
        at += strspn(at, " \t\n");
    }
    *rest = at;
    return found;
}

/* A jail that only tells somebody may well match those who log in rightly. */
static bool jails_only_tells(struct slice action) {
    return action.bytes == 0 || scan_prefix(&action, "mail") || scan_prefix(&action, "sendmail") ||
           scan_is(action, "smtp.py apprise complain xarf-login-attack abuseipdb blocklist_de dshield mynetwatchman");
}

/* As in port knocking: pass2allow-ftp. */
static bool jails_lets_in(const char *actions) {
    for (const char *at = actions; (at = strstr(at, "blocktype")) != NULL;) {
        at += strlen("blocktype");
        at += strspn(at, " =\"'");
        if (strncasecmp(at, "RETURN", 6) == 0 || strncasecmp(at, "ACCEPT", 6) == 0) return true;
    }
    return false;
}

static bool jails_captures_id(json_t *section) {
    const char *option;
    json_t *value;
    json_object_foreach(section, option, value) {
        const char *text = json_string_value(value);
        if (strchr(option, '/') == NULL && (strstr(text, "<F-ID") != NULL || strstr(text, "(?P<fid>") != NULL))
            return true;
    }
    return false;
}

/* A filter may ban by any text that it captures, such as a login name. */
static bool jails_bans_no_address(const char *folder, const json_t *jails, const char *name) {
    char path[CONFIG_PATH_BYTES];
    const char *section;
    json_t *options;
    char *filter = fail2ban_config_value(jails, name, "filter");
    if (filter == NULL) return false;
    (void)snprintf(path, sizeof path, "filter.d/%.*s", (int)strcspn(filter, "[ \t\n"), filter);
    free(filter);
    json_t *config = fail2ban_config_read(folder, path, NULL);
    bool has_id = jails_captures_id(json_object_get(jails, name)) || jails_option_is(jails, name, "usedns", "raw");
    json_object_foreach(config, section, options) has_id |= jails_captures_id(options);
    json_decref(config);
    return has_id;
}

enum jail_kind jails_judge(const char *folder, const json_t *jails, const char *name) {
    char *actions = fail2ban_config_value(jails, name, "action");
    if (actions == NULL) return JAIL_TANGLED;
    bool reports = false, blocks = false, lets_in = jails_lets_in(actions);
    for (const char *rest = actions; *rest != '\0';) {
        struct slice action = jails_next_action(&rest);
        reports |= scan_is(action, "credimus");
        blocks |= !jails_only_tells(action);
    }
    free(actions);
    if (reports) return JAIL_REPORTS;
    if (lets_in) return JAIL_LETS_IN;
    if (!blocks) return JAIL_BLOCKS_NOTHING;
    return jails_bans_no_address(folder, jails, name) ? JAIL_NO_ADDRESS : JAIL_SILENT;
}

/* Attaching. */

/* fail2ban remembers only one earlier value. So where the operator quotes it, the action joins what is quoted. */
static void jails_put_section(const json_t *jails, const char *name, struct text *text) {
    const char *own = fail2ban_config_raw(jails, name, "action");
    bool is_quoted = own != NULL && strstr(own, JAILS_KNOWN) != NULL;
    if (is_quoted && fail2ban_config_raw(jails, name, "overridden/action") != NULL) return;
    text_format(text, "\n[%s]\n%s\n", name,
                is_quoted ? "known/action = %(default/action)s" : "action = " JAILS_KNOWN);
    text_put_text(text, "    %(" JAILS_OPTION ")s\n");
}

void jails_put_attached(const char *folder, json_t *jails, struct text *text) {
    json_t *section;
    const char *name;
    json_object_foreach(jails, name, section) {
        if (jails_is_jail(name) && jails_judge(folder, jails, name) == JAIL_SILENT)
            jails_put_section(jails, name, text);
    }
}

/* Naming them. */

json_t *jails_of_kind(const char *folder, json_t *jails, enum jail_kind kind) {
    json_t *names = json_array(), *section;
    const char *name;
    CHECK(names != NULL);
    json_object_foreach(jails, name, section) {
        if (!jails_is_enabled(jails, name) || jails_judge(folder, jails, name) != kind) continue;
        json_t *valid = json_string(name);
        MUST(json_array_append_new(names, valid != NULL ? valid : json_string("?")));
    }
    return names;
}

void jails_print(const json_t *names, enum jail_kind kind) {
    static const struct {
        const char *before, *after;
    } lines[JAIL_KINDS] = {
        [JAIL_REPORTS] = {"jails that report", ""},
        [JAIL_SILENT] =
            {"jails that do not report",
             "; run `credimus setup host --mend`, and if that does not help, see `man credimus-setup-host`"},
        [JAIL_TANGLED] = {"jails whose action quotes itself, so that fail2ban can't start",
                          "; run `credimus setup host --mend`"},
        [JAIL_NO_ADDRESS] = {"left out, since they ban no address", ""},
        [JAIL_LETS_IN] = {"left out, since their ban lets somebody in", ""},
        [JAIL_BLOCKS_NOTHING] = {"left out, since they block nothing", ""},
    };
    size_t count = json_array_size(names);
    if (count == 0) return;
    (void)printf("%s:", lines[kind].before);
    for (size_t i = 0; i < count; i++) {
        (void)fputs(i == 0 ? " " : ", ", stdout);
        for (const char *at = json_string_value(json_array_get(names, i)); *at != '\0'; at++)
            (void)putchar(iscntrl((unsigned char)*at) ? '?' : *at);
    }
    (void)printf("%s\n", lines[kind].after);
}

/* Only root may call the server, and a busy one would keep `status` waiting. Its socket goes when it ends. */
static bool jails_are_stopped(const char *folder, json_t *jails) {
    json_t *names = jails_of_kind(folder, jails, JAIL_REPORTS);
    bool should_report = json_array_size(names) > 0;
    json_decref(names);
    return should_report && access(fail2ban_socket_of(folder).path, F_OK) != 0 && errno == ENOENT;
}

void jails_print_gaps(const char *root) {
    char folder[CONFIG_PATH_BYTES];
    (void)snprintf(folder, sizeof folder, "%s" FAIL2BAN_FOLDER, root != NULL ? root : "");
    json_t *jails = jails_read(folder, true);
    for (enum jail_kind kind = JAIL_SILENT; kind <= JAIL_TANGLED; kind++) {
        json_t *names = jails_of_kind(folder, jails, kind);
        jails_print(names, kind);
        json_decref(names);
    }
    if (jails_are_stopped(folder, jails)) (void)puts(JAILS_STOPPED);
    json_decref(jails);
}
