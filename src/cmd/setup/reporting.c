#include "cmd/setup/reporting.h"

#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "fail2ban/fail2ban_socket.h"
#include "home/keys.h"
#include "text/scan.h"

#define REPORTING_UNBAN_UNIT "credimus-unban"
#define REPORTING_AGAIN      "run `credimus setup host` again"

enum { REPORTING_START_MS = 60000, REPORTING_PAUSE_MS = 100, REPORTING_FILE_BYTES_MAX = 1 << 18 };
enum { REPORTING_FILES = 2 };

static const char *const reporting_files[REPORTING_FILES] = {JAILS_SETTINGS_FILE, JAILS_ATTACHED_FILE};

struct reporting_change {
    struct site *site;
    struct site_path folder, copy;
    struct fail2ban_socket server;
    struct text before; /* all that fail2ban would tell its server without our files */
    char *earlier[REPORTING_FILES], *wanted[REPORTING_FILES]; /* NULL: no such file */
    char *added;                                              /* what the owner has added to the second */
    bool is_upgrade;
};

static struct site_path reporting_path(const struct site_path *folder, const char *name) {
    struct site_path path;
    MUST(config_path(folder->text, name, path.text, sizeof path.text));
    return path;
}

static struct site_path reporting_file(const struct site_path *folder, size_t file) {
    const struct site_path jails = reporting_path(folder, "jail.d");
    return reporting_path(&jails, reporting_files[file]);
}

static char *reporting_read(const char *path) {
    struct config_detail detail;
    size_t bytes;
    char *text = calloc(1, REPORTING_FILE_BYTES_MAX + 1);
    CHECK(text != NULL);
    if (file_read(path, false, text, REPORTING_FILE_BYTES_MAX, &bytes, &detail) == STATUS_OK) return text;
    free(text);
    return NULL;
}

static int reporting_write(const struct reporting_change *change, char *const texts[REPORTING_FILES]) {
    for (size_t i = 0; i < REPORTING_FILES; i++) {
        const struct site_path path = reporting_file(&change->folder, i);
        STEP(texts[i] != NULL ? site_write(change->site, path.text, texts[i], NULL)
                              : site_remove(change->site, path.text));
    }
    return COMMAND_DONE;
}

/* The rehearsal, on a folder of links. */

static bool reporting_link_all(const struct site_path *from, const struct site_path *to) {
    if (mkdir(to->text, 0700) != 0) return false;
    DIR *listing = opendir(from->text);
    bool is_done = true;
    for (const struct dirent *entry; listing != NULL && (entry = readdir(listing)) != NULL;)
        if (entry->d_name[0] != '.' &&
            !scan_is(slice_of_text(entry->d_name), "jail.d " JAILS_SETTINGS_FILE " " JAILS_ATTACHED_FILE))
            is_done &= symlink(reporting_path(from, entry->d_name).text, reporting_path(to, entry->d_name).text) == 0;
    if (listing != NULL) (void)closedir(listing);
    return is_done;
}

/* fail2ban keeps some values in sets, whose order must be the same in both runs. */
static int reporting_ask_client(struct reporting_change *change, const char *option, struct text *ret_output) {
    return site_capture(change->site,
                        WORDS("env", "PYTHONHASHSEED=0", "fail2ban-client", "-c", change->copy.text, option),
                        ret_output);
}

/* Each line is a Python list that begins with a verb and a jail. */
static bool reporting_is_our_line(struct slice line) {
    return scan_has(line, "', 'addaction', '" JAILS_ACTION "']") ||
           scan_has(line, "', 'action', '" JAILS_ACTION "', ");
}

/* The first line in which they differ; empty if there is none. */
static struct slice reporting_difference(const struct text *before, const struct text *after) {
    struct slice old = slice_of(before->data, before->bytes), new = slice_of(after->data, after->bytes);
    while (new.bytes > 0) {
        struct slice line = scan_line(&new);
        if (!reporting_is_our_line(line) && !slice_equal(line, scan_line(&old))) return line;
    }
    return scan_line(&old);
}

/* fail2ban begins a line with the time and its logger's name. */
static struct slice reporting_complaint(const struct site *site) {
    const char *error = strstr(site->said, "ERROR");
    struct slice said = slice_of_text(error != NULL ? error + strlen("ERROR") : site->said);
    struct slice line = scan_line(&said);
    return slice_of(line.data, line.bytes < 200 ? line.bytes : 200);
}

static int reporting_refuse_broken(const struct site *site) {
    const struct slice why = reporting_complaint(site);
    return site_refuse(
        site, STATUS_BAD_FORMAT,
        "this host blocks, but fail2ban can't start with its own settings, and was left as it is: %.*s. Mend them until `fail2ban-client -t` passes, and " REPORTING_AGAIN,
        (int)why.bytes, why.data);
}

static int reporting_compare(struct reporting_change *change, struct text *after) {
    struct config_detail detail;
    struct site *site = change->site;
    STEP(site_check(site,
                    file_replace(reporting_file(&change->copy, 1).text, 0600, slice_of_text(change->added), &detail),
                    &detail));
    if (reporting_ask_client(change, "-d", &change->before) != 0) return reporting_refuse_broken(site);
    for (size_t i = 0; i < REPORTING_FILES; i++)
        STEP(site_check(
            site,
            file_replace(reporting_file(&change->copy, i).text, 0600, slice_of_text(change->wanted[i]), &detail),
            &detail));
    bool is_read = reporting_ask_client(change, "-d", after) == 0;
    const struct slice why = is_read ? reporting_difference(&change->before, after) : reporting_complaint(site);
    if (is_read && why.bytes == 0) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_CONFLICT,
        "this host blocks, but fail2ban was left as it is, since reporting would change what its jails do: %.*s. Add the action by hand, as `man credimus-setup-host` shows",
        (int)(why.bytes < 200 ? why.bytes : 200), why.data);
}

static int reporting_rehearse(struct reporting_change *change) {
    const struct site_path jails = reporting_path(&change->folder, "jail.d"),
                           copies = reporting_path(&change->copy, "jail.d");
    struct text after = {0};
    if (!reporting_link_all(&change->folder, &change->copy) || !reporting_link_all(&jails, &copies))
        return site_refuse(change->site, STATUS_IO, "%s can't be written", change->copy.text);
    int code = reporting_compare(change, &after);
    text_free(&after);
    return code;
}

/* The running server. */

/* The first of the jails that does not run with one of our actions, or NULL. */
static const char *reporting_first_silent(const json_t *running, const json_t *names) {
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        if (jails_runs_silently(running, name)) return name;
    }
    return NULL;
}

/* The first jail that is gone or has lost an action, or NULL. */
static const char *reporting_first_harmed(json_t *before, const json_t *now) {
    const char *name;
    json_t *actions;
    json_object_foreach(before, name, actions) {
        if (json_object_get(now, name) == NULL) return name;
        for (size_t i = 0; i < json_array_size(actions); i++) {
            const char *action = json_string_value(json_array_get(actions, i));
            if (!jails_runs(now, name, action)) return name;
        }
    }
    return NULL;
}

/* fail2ban listens before it has its jails. Returns the jail that has not come back, or NULL. */
static const char *reporting_await(struct reporting_change *change, json_t *before, const json_t *names) {
    for (uint64_t from_ms = client_now_ms();; (void)usleep(REPORTING_PAUSE_MS * 1000)) {
        json_t *now = fail2ban_ask_jails(&change->server, "actions");
        const char *missing = reporting_first_harmed(before, now);
        if (missing == NULL) missing = reporting_first_silent(now, names);
        if (missing == NULL && json_object_size(now) == 0) missing = json_string_value(json_array_get(names, 0));
        json_decref(now);
        if (missing == NULL || client_now_ms() - from_ms > REPORTING_START_MS ||
            !site_ask(change->site, WORDS("systemctl", "is-active", "fail2ban")))
            return missing;
    }
}

static bool reporting_is_configured(const struct reporting_change *change, const char *jail, const char *action) {
    char line[4 * REPORTING_NAME_BYTES];
    (void)snprintf(line, sizeof line, "['set', '%s', 'addaction', '%s'", jail, action);
    return memmem(change->before.data, change->before.bytes, line, strlen(line)) != NULL;
}

/* What runs but is no longer in the files was taken out by the operator, and need not come back. */
static void reporting_forget_removed(const struct reporting_change *change, json_t *running, const json_t *jails) {
    const char *name;
    json_t *actions;
    void *next;
    json_object_foreach_safe(running, next, name, actions) {
        for (size_t i = json_array_size(actions); i-- > 0;)
            if (!reporting_is_configured(change, name, json_string_value(json_array_get(actions, i))))
                (void)json_array_remove(actions, i);
        if (!jails_is_enabled(jails, name)) (void)json_object_del(running, name);
    }
}

/* A reload does not give a running jail a new action. */
static int reporting_restart(struct reporting_change *change, json_t *before, const json_t *names) {
    struct site *site = change->site;
    (void)site_systemctl(site, WORDS("restart", "fail2ban"));
    const char *missing = reporting_await(change, before, names);
    if (missing == NULL) return COMMAND_DONE;
    STEP(reporting_write(change, change->earlier));
    STEP(site_systemctl(site, WORDS("restart", "fail2ban")));
    return site_refuse(
        site, STATUS_UNAVAILABLE,
        "this host blocks, but fail2ban's jail %.80s did not come back as it was, so the change to fail2ban was taken away. See `journalctl -u fail2ban` and fail2ban's log, and " REPORTING_AGAIN,
        missing);
}

static bool reporting_is_changed(const struct reporting_change *change) {
    for (size_t i = 0; i < REPORTING_FILES; i++)
        if (change->earlier[i] == NULL || strcmp(change->earlier[i], change->wanted[i]) != 0) return true;
    return false;
}

static void reporting_find_jail(const struct reporting_change *change, struct reporting *reporting) {
    json_t *running = fail2ban_ask_jails(&change->server, "actions"), *actions;
    const char *name;
    json_object_foreach(running, name, actions) {
        if (reporting->jail[0] == '\0' && jails_runs(running, name, JAILS_ACTION))
            (void)snprintf(reporting->jail, sizeof reporting->jail, "%s", name);
    }
    json_decref(running);
}

/* The file of release 0.3 restated `action_`, which kept some installations from starting at all. */
static bool reporting_should_run(struct reporting_change *change) {
    return site_ask(change->site, WORDS("systemctl", "is-active", "fail2ban")) ||
           (change->earlier[0] != NULL && strstr(change->earlier[0], "\naction_ =") != NULL &&
            site_ask(change->site, WORDS("systemctl", "is-failed", "fail2ban")));
}

/* Settings that fail their test would end a server that still runs on older ones. */
static int reporting_activate(struct reporting_change *change, const json_t *jails, const json_t *names,
                              struct reporting *reporting) {
    struct site *site = change->site;
    bool is_active = reporting_should_run(change);
    json_t *running = fail2ban_ask_jails(&change->server, "actions");
    bool is_stale = reporting_is_changed(change) || json_object_size(running) == 0 ||
                    reporting_first_silent(running, names) != NULL;
    for (size_t i = 0; i < json_array_size(names); i++)
        is_stale |= json_object_get(running, json_string_value(json_array_get(names, i))) == NULL;
    reporting_forget_removed(change, running, jails);
    int code = COMMAND_DONE;
    if (is_stale && !site_ask(site, WORDS("fail2ban-client", "-t"))) {
        code = reporting_refuse_broken(site);
        (void)reporting_write(change, change->earlier);
    }
    if (code == COMMAND_DONE && is_stale && is_active) code = reporting_restart(change, running, names);
    json_decref(running);
    STEP(code);
    if (!is_active) {
        reporting->gap = JAILS_STOPPED;
        return COMMAND_DONE;
    }
    reporting_find_jail(change, reporting);
    return change->is_upgrade ? COMMAND_DONE : site_systemctl(site, WORDS("start", REPORTING_UNBAN_UNIT));
}

/* The whole change. */

static int reporting_finish(struct reporting_change *change, struct reporting *reporting) {
    json_t *jails = jails_read(change->folder.text, true),
           *names = jails_of_kind(change->folder.text, jails, JAIL_REPORTS);
    json_t *skipped = jails_of_kind(change->folder.text, jails, JAIL_SKIPPED);
    if (json_array_size(names) + json_array_size(skipped) == 0 && reporting->gap == NULL)
        reporting->gap = "no jail of fail2ban reports; enable one, and " REPORTING_AGAIN;
    int code = change->site->root[0] == '\0' ? reporting_activate(change, jails, names, reporting) : COMMAND_DONE;
    for (enum jail_kind kind = 0; code == COMMAND_DONE && kind < JAIL_KINDS; kind++) {
        json_t *found = jails_of_kind(change->folder.text, jails, kind);
        char *line = jails_line(found, kind);
        if (json_array_size(found) > 0)
            (void)printf("%s%s\n", line,
                         kind == JAIL_SILENT || kind == JAIL_TANGLED ? "; see `man credimus-setup-host`" : "");
        free(line);
        json_decref(found);
    }
    json_decref(skipped);
    json_decref(names);
    json_decref(jails);
    return code;
}

/* Gives the text after `key`, up to one of `ends`, a new value. False if the key is not there. */
static bool reporting_set(char **text, const char *key, const char *ends, const char *value) {
    char *earlier = *text;
    const char *at = strstr(earlier, key);
    if (at == NULL) return false;
    at += strlen(key);
    int bytes = asprintf(text, "%.*s%s%s", (int)(at - earlier), earlier, value, at + strcspn(at, ends));
    CHECK(bytes >= 0);
    free(earlier);
    return true;
}

/* Makes an option of the names in `list` that `less` lacks. Frees the list, in which each has a comma before it. */
static void reporting_set_names(char **text, const char *option, struct text *list, const char *less) {
    char key[64], *rest = NULL, *earlier = *text;
    struct text value = {0};
    text_put(list, "", 1);
    CHECK(!list->failed);
    text_put_text(&value, "=");
    for (char *name = strtok_r(list->data, ",", &rest); name != NULL; name = strtok_r(NULL, ",", &rest)) {
        name += strspn(name, " ");
        if (jails_list_has(less, name)) continue;
        text_put_text(&value, value.bytes > 1 ? "," : " ");
        for (; *name != '\0'; name++) text_put(&value, *name == '%' ? "%%" : name, *name == '%' ? 2 : 1);
    }
    text_put(&value, "", 1);
    CHECK(!value.failed);
    (void)snprintf(key, sizeof key, "\n%s ", option);
    if (!reporting_set(text, key, "\r\n", value.data) && value.data[1] != '\0') {
        int bytes = asprintf(text, "%s%s%s\n", earlier, key + (earlier[strlen(earlier) - 1] == '\n'), value.data);
        CHECK(bytes >= 0);
        free(earlier);
    }
    text_free(&value);
    text_free(list);
}

/* A jail that the owner has taken out by hand joins those that are skipped, and one that --jails names leaves them. */
static void reporting_choose_jails(const struct reporting_change *change, const struct reporting_wish *wish,
                                   char **text) {
    struct text only = {0}, skipped = {0};
    json_t *config = json_object();
    fail2ban_config_add(config, slice_of_text(*text));
    char *earlier = fail2ban_config_value(config, "DEFAULT", JAILS_SKIPPED_OPTION);
    if (wish->only != NULL) {
        text_put_text(&only, wish->only);
        reporting_set_names(text, JAILS_ONLY_OPTION, &only, "");
    }
    bool skips_none = wish->skipped != NULL && strcmp(wish->skipped, "none") == 0;
    const char *named = wish->skipped != NULL ? wish->skipped : earlier;
    if (!skips_none && named != NULL) text_put_text(&skipped, named);
    if (!skips_none) jails_put_taken_out(change->folder.text, &skipped);
    reporting_set_names(text, JAILS_SKIPPED_OPTION, &skipped,
                        wish->skipped == NULL && wish->only != NULL ? wish->only : "");
    free(earlier);
    json_decref(config);
}

/* The file of release 0.3 has no such option, and is replaced. */
static char *reporting_compose_settings(const struct reporting_change *change, const struct reporting_wish *wish) {
    const char *earlier = change->earlier[0];
    char *text;
    int bytes = earlier != NULL && strstr(earlier, "\n" JAILS_OPTION) != NULL
                    ? asprintf(&text, "%s", earlier)
                    : asprintf(&text,
                               "%s# " JAILS_ATTACHED_FILE " gives this action to the jails.\n[DEFAULT]\n" JAILS_OPTION
                               " = %s\n",
                               wish->notice, wish->action);
    CHECK(bytes >= 0);
    (void)reporting_set(&text, " member=\"", "\"", wish->member);
    (void)reporting_set(&text, " for=\"", "\"", wish->length);
    reporting_choose_jails(change, wish, &text);
    return text;
}

static char *reporting_compose_attached(const struct reporting_change *change, const char *notice, json_t *jails,
                                        bool attaches) {
    struct text text = {0};
    text_format(&text, "%s# After you have added a jail or changed its action, run: credimus setup host --mend\n",
                notice);
    jails_put_attached(change->folder.text, jails, change->earlier[1] != NULL ? change->earlier[1] : "", attaches,
                       &text);
    text_put(&text, "", 1);
    CHECK(!text.failed);
    return text.data;
}

static void reporting_compose(struct reporting_change *change, const struct reporting_wish *wish) {
    json_t *jails = jails_read(change->folder.text, false);
    change->wanted[0] = reporting_compose_settings(change, wish);
    fail2ban_config_add(jails, slice_of_text(change->wanted[0]));
    change->wanted[1] = reporting_compose_attached(change, wish->notice, jails, true);
    change->added = reporting_compose_attached(change, wish->notice, jails, false);
    json_decref(jails);
}

/* Without jails to attach to, only the settings are written, which no jail uses. */
static int reporting_apply(struct reporting_change *change, struct reporting *reporting) {
    struct site *site = change->site;
    struct text version = {0};
    bool has_client = site_capture(site, WORDS("fail2ban-client", "-V"), &version) == 0;
    text_free(&version);
    if (!site_has(reporting_path(&change->folder, "jail.conf").text) || (!has_client && site->root[0] == '\0'))
        reporting->gap =
            "fail2ban is not installed, so nothing is reported; to report, install it and " REPORTING_AGAIN;
    else if (!site_has(reporting_path(&change->folder, "action.d/credimus.conf").text))
        reporting->gap =
            "nothing is reported, since " FAIL2BAN_FOLDER
            "/action.d/credimus.conf is missing; copy it from share/credimus/fail2ban, and " REPORTING_AGAIN;
    if (!change->is_upgrade) {
        STEP(site_systemctl(site, WORDS("enable", "--now", "credimus-report.timer")));
        STEP(site_systemctl(site, WORDS("enable", REPORTING_UNBAN_UNIT)));
    }
    if (reporting->gap != NULL) return reporting_write(change, (char *const[]){change->wanted[0], NULL});
    if (has_client) STEP(reporting_rehearse(change));
    STEP(reporting_write(change, change->wanted));
    if (site->root[0] != '\0') STEP(site_systemctl(site, WORDS("try-restart", "fail2ban")));
    return reporting_finish(change, reporting);
}

int reporting_attach(struct site *site, const struct reporting_wish *wish, struct reporting *ret_reporting) {
    struct reporting_change change = {
        .site = site, .folder = site_path(site, FAIL2BAN_FOLDER), .copy = site_scratch(site, "fail2ban")};
    *ret_reporting = (struct reporting){0};
    change.server = fail2ban_socket_of(change.folder.text);
    for (size_t i = 0; i < REPORTING_FILES; i++)
        change.earlier[i] = reporting_read(reporting_file(&change.folder, i).text);
    change.is_upgrade = wish->is_upgrade && change.earlier[1] != NULL;
    reporting_compose(&change, wish);
    int code = reporting_apply(&change, ret_reporting);
    text_free(&change.before);
    free(change.added);
    for (size_t i = 0; i < REPORTING_FILES; i++) {
        free(change.earlier[i]);
        free(change.wanted[i]);
    }
    return code;
}

int reporting_detach(struct site *site) {
    const struct site_path folder = site_path(site, FAIL2BAN_FOLDER);
    for (size_t i = REPORTING_FILES; i-- > 0;) STEP(site_remove(site, reporting_file(&folder, i).text));
    STEP(site_systemctl(site, WORDS("disable", "--now", REPORTING_UNBAN_UNIT)));
    STEP(site_systemctl(site, WORDS("disable", "--now", "credimus-report.timer")));
    if (!site_ask(site, WORDS("systemctl", "is-active", "fail2ban"))) return COMMAND_DONE;
    if (site_ask(site, WORDS("fail2ban-client", "-t"))) return site_systemctl(site, WORDS("restart", "fail2ban"));
    (void)printf("left to you, once `fail2ban-client -t` passes: systemctl restart fail2ban\n");
    return COMMAND_DONE;
}
