#include "fail2ban/jails.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "home/keys.h"
#include "text/scan.h"
#include "text/words.h"

#define JAILS_KNOWN "%(known/action)s"

/* Heads the names of all jails that JAILS_ATTACHED_FILE had when it was written. */
#define JAILS_RECORD "\n# Attached: "
/* No file of fail2ban's can have an option of this name. */
#define JAILS_TAKEN_OUT "=taken out"

enum { JAILS_FILE_BYTES_MAX = 1 << 18 };

/* Empty if it can't be read. The caller frees it. */
static char *jails_load(const char *folder, const char *name) {
    char path[CONFIG_PATH_BYTES], *text = calloc(1, JAILS_FILE_BYTES_MAX + 1);
    struct config_detail detail;
    size_t bytes;
    CHECK(text != NULL);
    if (config_path(folder, name, path, sizeof path) != STATUS_OK ||
        file_read(path, false, text, JAILS_FILE_BYTES_MAX, &bytes, &detail) != STATUS_OK)
        text[0] = '\0';
    return text;
}

static json_t *jails_parse(const char *text) {
    json_t *config = json_object();
    fail2ban_config_add(config, slice_of_text(text));
    return config;
}

bool jails_list_has(const char *list, const char *name) {
    for (struct slice rest = slice_of(list, strcspn(list, "\r\n")); rest.bytes > 0;)
        if (slice_equal(scan_trim(scan_until(&rest, ",")), slice_of_text(name))) return true;
    return false;
}

static bool jails_is_action(const char *option) { return scan_is(slice_of_text(option), "action known/action"); }

static bool jails_quotes_ours(const char *value) {
    return value != NULL && strstr(value, "%(" JAILS_OPTION ")s") != NULL;
}

/* A file of release 0.4 has no record, but had every jail of jail.conf. */
static void jails_mark_taken_out(const char *folder, json_t *jails) {
    char *text = jails_load(folder, "jail.d/" JAILS_ATTACHED_FILE);
    const char *record = strstr(text, JAILS_RECORD), *name;
    char *stock_text = jails_load(folder, record == NULL && text[0] != '\0' ? "jail.conf" : "");
    json_t *attached = jails_parse(text), *stock = jails_parse(stock_text), *section;
    json_object_foreach(jails, name, section) {
        bool was_there = record != NULL ? jails_list_has(record + strlen(JAILS_RECORD), name)
                                        : json_object_get(stock, name) != NULL;
        if (was_there && !jails_quotes_ours(fail2ban_config_raw(attached, name, "action")) &&
            !jails_quotes_ours(fail2ban_config_raw(attached, name, "known/action")))
            MUST(json_object_set_new(section, JAILS_TAKEN_OUT, json_string("")));
    }
    json_decref(attached);
    json_decref(stock);
    free(stock_text);
    free(text);
}

json_t *jails_read(const char *folder, bool with_setup) {
    static const char *const own[] = {JAILS_SETTINGS_FILE, JAILS_ATTACHED_FILE, NULL};
    json_t *jails = fail2ban_config_read(folder, "jail", with_setup ? NULL : own);
    if (with_setup) jails_mark_taken_out(folder, jails);
    return jails;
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
        if (words_are(slice_of(at, strcspn(at, " ,]\"'\n")), "return|accept|allow|limit")) return true;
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

static bool jails_is_skipped(const json_t *jails, const char *name) {
    char *only = fail2ban_config_value(jails, "DEFAULT", JAILS_ONLY_OPTION);
    char *skipped = fail2ban_config_value(jails, "DEFAULT", JAILS_SKIPPED_OPTION);
    bool is_skipped = (only != NULL && only[0] != '\0' && strcmp(only, "all") != 0 && !jails_list_has(only, name)) ||
                      (skipped != NULL && jails_list_has(skipped, name));
    free(only);
    free(skipped);
    return is_skipped || fail2ban_config_raw(jails, name, JAILS_TAKEN_OUT) != NULL;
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
    if (jails_bans_no_address(folder, jails, name)) return JAIL_NO_ADDRESS;
    return jails_is_skipped(jails, name) ? JAIL_SKIPPED : JAIL_SILENT;
}

bool jails_are_known(const char *folder, const char *list, char *ret_unknown, size_t capacity) {
    json_t *jails = jails_read(folder, false);
    struct slice rest = slice_of_text(list);
    bool is_known;
    do {
        const struct slice name = scan_trim(scan_until(&rest, ","));
        (void)snprintf(ret_unknown, capacity, "%.*s", (int)name.bytes, (const char *)name.data);
        is_known = name.bytes > 0 && strpbrk(list, "\r\n") == NULL && jails_is_jail(ret_unknown) &&
                   (json_object_size(jails) == 0 || json_object_get(jails, ret_unknown) != NULL);
    } while (is_known && rest.bytes > 0);
    json_decref(jails);
    return is_known;
}

void jails_put_taken_out(const char *folder, struct text *list) {
    json_t *jails = jails_read(folder, true), *section;
    const char *name;
    json_object_foreach(jails, name, section) {
        if (json_object_del(section, JAILS_TAKEN_OUT) == 0 && jails_is_jail(name) &&
            jails_judge(folder, jails, name) == JAIL_SILENT)
            text_format(list, ",%s", name);
    }
    json_decref(jails);
}

/* Attaching. */

#define JAILS_EXTENDED        JAILS_KNOWN "\n%(" JAILS_OPTION ")s"
#define JAILS_EXTENDED_QUOTED "%(default/action)s\n%(" JAILS_OPTION ")s"

/* The section's name comes before its first option. */
static void jails_put_option(const char **section, const char *option, const char *value, struct text *text) {
    if (*section != NULL) text_format(text, "\n[%s]\n", *section);
    *section = NULL;
    text_format(text, "%s = ", option);
    for (; *value != '\0'; value++) *value == '\n' ? text_put_text(text, "\n    ") : text_put(text, value, 1);
    text_put_text(text, "\n");
}

/* fail2ban remembers only one earlier value. So where the operator quotes it, the action joins what is quoted. Returns whether it
 * has attached it. */
static bool jails_put_section(const json_t *jails, const char *name, json_t *earlier, bool attaches,
                              struct text *text) {
    const char *own = fail2ban_config_raw(jails, name, "action"), *option, *section = name;
    bool is_quoted = own != NULL && strstr(own, JAILS_KNOWN) != NULL, is_attached = false;
    json_t *each;
    json_object_foreach(earlier, option, each) {
        const char *value = json_string_value(each);
        bool is_ours = strcmp(value, JAILS_EXTENDED) == 0 || strcmp(value, JAILS_EXTENDED_QUOTED) == 0;
        if (jails_is_action(option) && (is_ours || jails_quotes_ours(value) != attaches)) continue;
        jails_put_option(&section, option, value, text);
        is_attached |= jails_is_action(option) && attaches;
    }
    if (!attaches || is_attached || (is_quoted && fail2ban_config_raw(jails, name, "overridden/action") != NULL))
        return is_attached;
    jails_put_option(&section, is_quoted ? "known/action" : "action",
                     is_quoted ? JAILS_EXTENDED_QUOTED : JAILS_EXTENDED, text);
    return true;
}

void jails_put_attached(const char *folder, json_t *jails, const char *earlier, bool attaches, struct text *text) {
    json_t *before = jails_parse(earlier), *section;
    struct text record = {0};
    const char *name;
    json_object_foreach(jails, name, section) {
        bool is_wanted = attaches && jails_is_jail(name) && jails_judge(folder, jails, name) == JAIL_SILENT;
        if (jails_put_section(jails, name, json_object_get(before, name), is_wanted, text))
            text_format(&record, "%s,", name);
    }
    text_put_text(text, JAILS_RECORD);
    if (record.bytes > 0) text_put(text, record.data, record.bytes - 1);
    text_put_text(text, "\n");
    text_free(&record);
    json_decref(before);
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

char *jails_line(const json_t *names, enum jail_kind kind) {
    static const char *const heads[JAIL_KINDS] = {
        [JAIL_REPORTS] = "jails that report",
        [JAIL_SILENT] = "jails that do not report",
        [JAIL_TANGLED] = "jails whose action quotes itself, so that fail2ban can't start",
        [JAIL_SKIPPED] = "left out, as you have chosen",
        [JAIL_NO_ADDRESS] = "left out, since they ban no address",
        [JAIL_LETS_IN] = "left out, since their ban lets somebody in",
        [JAIL_BLOCKS_NOTHING] = "left out, since they block nothing",
    };
    struct text line = {0};
    text_format(&line, "%s:", heads[kind]);
    for (size_t i = 0; i < json_array_size(names); i++) {
        text_put_text(&line, i == 0 ? " " : ", ");
        for (const char *at = json_string_value(json_array_get(names, i)); *at != '\0'; at++)
            text_put(&line, iscntrl((unsigned char)*at) ? "?" : at, 1);
    }
    text_put(&line, "", 1);
    CHECK(!line.failed);
    return line.data;
}

/* Those that run. */

bool jails_runs(const json_t *running, const char *jail, const char *action) {
    const json_t *actions = json_object_get(running, jail);
    for (size_t i = 0; i < json_array_size(actions); i++)
        if (strcmp(json_string_value(json_array_get(actions, i)), action) == 0) return true;
    return false;
}

bool jails_runs_silently(const json_t *running, const char *jail) {
    return json_object_get(running, jail) != NULL && !jails_runs(running, jail, JAILS_ACTION) &&
           !jails_runs(running, jail, "credimus");
}
