#include "lists_cli/follow/allow_watch.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/options.h"
#include "home/log.h"

/* A file with more names is a list of domains, and not of hosts. */
enum { ALLOW_WATCH_FILE_NAMES_MAX = 64, ALLOW_WATCH_NAMES_MAX = 256 };

/* Any change of a file or its name moves its ctime. */
static uint64_t allow_watch_stamp_of(int folder, const char *name) {
    struct stat about;
    if (fstatat(folder, name, &about, 0) != 0) return 0;
    return (uint64_t)about.st_ctim.tv_sec * 1000000000 + (uint64_t)about.st_ctim.tv_nsec + (uint64_t)about.st_ino +
           (uint64_t)about.st_size;
}

static uint64_t allow_watch_stamp(const char *path) {
    uint64_t stamp = allow_watch_stamp_of(AT_FDCWD, path);
    DIR *listing = opendir(path);
    if (listing == NULL) return stamp;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
        if (allow_is_list_name(entry->d_name)) stamp += allow_watch_stamp_of(dirfd(listing), entry->d_name);
    (void)closedir(listing);
    return stamp;
}

/* Troubles. */

/* Each new one is logged, since the follower's trouble names only the first. */
static void allow_watch_blame(struct allowed_part *part, const char *trouble) {
    if (trouble != NULL && (part->trouble == NULL || strcmp(part->trouble, trouble) != 0))
        node_log(LOG_WARNING, "%s", trouble);
    free(part->trouble);
    part->trouble = trouble != NULL ? strdup(trouble) : NULL;
}

/* A name without an address may be meant for the names that are blocked. */
static void allow_watch_sum_up(struct allow_watch *watch) {
    const char *first = watch->failure.text[0] != '\0' ? watch->failure.text : NULL;
    unsigned count = first != NULL;
    for (const struct allowed_part *part = watch->follower->allowed.first; part != NULL; part = part->next) {
        if (part->trouble == NULL || (part->is_name && part->set.count == 0 && watch->blocks_names)) continue;
        if (count++ == 0) first = part->trouble;
    }
    if (count > 1) config_detail_set(&watch->trouble, "%s (and %u more; see the log)", first, count - 1);
    watch->follower->allow_trouble = count > 1 ? watch->trouble.text : first;
    follower_show_allowed(watch->follower);
}

/* Files. */

static void allow_watch_take(struct allow_watch *watch, struct allowed_part *part, struct allowlist *list) {
    struct override_set next = {0};
    allowlist_settle(list);
    override_set_add_allowlist(&next, list);
    override_set_settle(&next);
    follower_allow(watch->follower, part, next);
}

/* Of a bad file that was never good, the plain addresses are better than nothing. */
static void allow_watch_read_file(struct allow_watch *watch, const char *path, bool is_forced, bool may_save) {
    struct allowed_part *part = host_allowed_part(&watch->follower->allowed, path, false);
    struct allowlist list = {.takes_text = watch->follower->outlets.choice.types == BLOCKLIST_TEXT};
    struct config_detail why, trouble;
    uint64_t stamp = allow_watch_stamp_of(AT_FDCWD, path);
    part->is_wanted = true;
    if (!is_forced && stamp != 0 && stamp == part->stamp) return;
    part->stamp = stamp;
    if (allow_fetch_quietly(watch->invocation, path, false, &list, &why) == STATUS_OK) {
        watch->follower->is_allowed_unsaved |= !part->is_good;
        part->is_good = true;
        allow_watch_take(watch, part, &list);
        allow_watch_blame(part, NULL);
    } else {
        allowlist_free(&list);
        if (!part->is_good && may_save &&
            allow_fetch_quietly(watch->invocation, path, true, &list, &trouble) == STATUS_OK)
            allow_watch_take(watch, part, &list);
        config_detail_set(&trouble, "%s%s", why.text,
                          part->is_good         ? "; its last good copy stays in force"
                          : part->set.count > 0 ? "; only its plain addresses and networks count"
                                                : "");
        if (may_save || part->is_good)
            allow_watch_blame(part, trouble.text);
        else
            watch->failure = trouble;
    }
    allowlist_free(&list);
}

static bool allow_watch_knows(const struct allow_watch *watch, const char *path) {
    const struct allowed_part *part = watch->follower->allowed.first;
    while (part != NULL && strcmp(part->place, path) != 0) part = part->next;
    return part != NULL;
}

/* A link that has lost its file keeps its last good copy, since the file's disk may only be late. */
static void allow_watch_read_entry(struct allow_watch *watch, const char *name, bool is_forced) {
    char path[CONFIG_PATH_BYTES + NAME_MAX + 2];
    struct stat about;
    (void)snprintf(path, sizeof path, "%s/%s", watch->path, name);
    bool is_there = stat(path, &about) == 0;
    if (is_there ? S_ISREG(about.st_mode) : errno != ENOENT || allow_watch_knows(watch, path))
        allow_watch_read_file(watch, path, is_forced, true);
    else
        node_log(LOG_WARNING, "%s is passed over: it is %s", path, is_there ? "no plain file" : "a link to nothing");
}

static void allow_watch_read_folder(struct allow_watch *watch, bool is_forced) {
    struct dirent **names;
    size_t bytes = strlen(watch->path);
    int count = scandir(watch->path, &names, NULL, alphasort);
    if (count < 0) {
        config_detail_set(&watch->failure, "%s can't be read: %s", watch->path, strerror(errno));
        for (struct allowed_part *part = watch->follower->allowed.first; part != NULL; part = part->next)
            part->is_wanted = strncmp(part->place, watch->path, bytes) == 0 &&
                              (part->place[bytes] == '/' || part->place[bytes] == '\0');
        return;
    }
    for (int i = 0; i < count; i++) {
        if (allow_is_list_name(names[i]->d_name))
            allow_watch_read_entry(watch, names[i]->d_name, is_forced);
        else if (names[i]->d_name[0] != '.')
            node_log(LOG_INFO, "%s/%s is passed over: " ALLOW_NO_LIST_NAME, watch->path, names[i]->d_name);
        free(names[i]);
    }
    free((void *)names);
}

/* Names. */

static bool allow_watch_is_name(const struct override *entry) {
    return (entry->reach == ALLOW_BELOW || entry->reach == ALLOW_EXACT) && entry->kinds == ALLOW_ANY_KIND &&
           subject_read(SUBJECT_DOMAIN, slice_of_text(entry->text), &(struct subject){0});
}

static void allow_watch_want_names(struct allow_watch *watch, bool is_forced) {
    struct host_allowed *allowed = &watch->follower->allowed;
    size_t all = 0;
    for (const struct allowed_part *file = allowed->first; file != NULL; file = file->next) {
        size_t count = 0;
        if (file->is_name || !file->is_wanted) continue;
        for (size_t i = 0; i < file->set.count; i++) count += allow_watch_is_name(&file->set.at[i]);
        if (count > ALLOW_WATCH_FILE_NAMES_MAX || all + count > ALLOW_WATCH_NAMES_MAX) {
            node_log(LOG_WARNING,
                     "the names in %s protect no address: at most %d of a file are resolved, and %d in all",
                     file->place, ALLOW_WATCH_FILE_NAMES_MAX, ALLOW_WATCH_NAMES_MAX);
            continue;
        }
        all += count;
        for (size_t i = 0; i < file->set.count; i++) {
            if (!allow_watch_is_name(&file->set.at[i])) continue;
            struct allowed_part *name = host_allowed_part(allowed, file->set.at[i].text, true);
            name->is_wanted = true;
            if (is_forced) name->stamp = 0;
        }
    }
}

static void allow_watch_on_addresses(void *context, struct allowed_part *part, struct override_set addresses,
                                     const char *why) {
    struct allow_watch *watch = context;
    struct config_detail trouble;
    if (why == NULL)
        follower_allow(watch->follower, part, addresses);
    else
        config_detail_set(&trouble, "%s is on the allow list, but can't be resolved (%s), so %s", part->place, why,
                          part->set.count > 0 ? "its last addresses stay allowed" : "it protects no address");
    allow_watch_blame(part, why != NULL ? trouble.text : NULL);
    allow_watch_sum_up(watch);
}

static bool allow_watch_accepts_sandbox(void *context, unsigned missing) {
    return confined_accepts(((const struct allow_watch *)context)->invocation, missing);
}

/* All parts. */

static void allow_watch_load(struct allow_watch *watch, bool is_forced) {
    struct host_allowed *allowed = &watch->follower->allowed;
    struct stat about;
    resolver_rest(&watch->resolver);
    watch->failure.text[0] = '\0';
    for (struct allowed_part *part = allowed->first; part != NULL; part = part->next) part->is_wanted = false;
    if (watch->path != NULL) {
        watch->read_stamp = watch->seen_stamp = allow_watch_stamp(watch->path);
        if (stat(watch->path, &about) == 0 && S_ISREG(about.st_mode))
            allow_watch_read_file(watch, watch->path, is_forced, false);
        else
            allow_watch_read_folder(watch, is_forced);
    }
    if (watch->blocks_addresses) allow_watch_want_names(watch, is_forced);
    for (struct allowed_part **link = &allowed->first; *link != NULL;) {
        if ((*link)->is_wanted) {
            link = &(*link)->next;
            continue;
        }
        follower_allow(watch->follower, *link, (struct override_set){0});
        watch->follower->is_allowed_unsaved = true;
        host_allowed_remove(link);
    }
}

static int allow_watch_load_nothing(const struct invocation *invocation, const char *place, struct allowlist *list) {
    (void)invocation;
    (void)place;
    (void)list;
    return COMMAND_DONE;
}

int allow_watch_open(struct allow_watch *watch, const struct invocation *invocation, struct list_follower *follower) {
    struct list_output output;
    struct stat about;
    const char *path = list_output_value(invocation, "allow");
    *watch = (struct allow_watch){.invocation = invocation, .follower = follower, .path = path};
    if (path != NULL && (options_is_url(path) || strcmp(path, "-") == 0 || strlen(path) >= CONFIG_PATH_BYTES ||
                         (stat(path, &about) == 0 && !S_ISREG(about.st_mode) && !S_ISDIR(about.st_mode))))
        return command_misuse(invocation,
                              "--allow must be a file or a directory, which can be read again and without a network");
    int code = list_output_open(invocation, allow_watch_load_nothing, &output);
    follower->outlets.choice = output.list.choice;
    list_output_close(&output);
    return code == COMMAND_DONE ? COMMAND_DONE : COMMAND_USAGE;
}

int allow_watch_start(struct allow_watch *watch, uv_loop_t *loop) {
    static char command[] = "follow", argument[] = ALLOW_WATCH_RESOLVER;
    static char *const line[] = {command, argument, NULL};
    const struct invocation *invocation = watch->invocation;
    struct list_follower *follower = watch->follower;
    uint32_t types = follower->outlets.choice.types;
    uint32_t written =
        list_output_value(invocation, "output") != NULL ? blocklist_types(&follower->outlets.choice) : 0;
    bool has_firewall = list_output_value(invocation, "nftables") != NULL ||
                        list_output_value(invocation, "nftables-table") != NULL ||
                        list_output_value(invocation, "nftables-name") != NULL ||
                        list_output_value(invocation, "bouncers") != NULL;
    watch->blocks_addresses =
        (written & BLOCKLIST_IP) != 0 || (has_firewall && (types == 0 || (types & BLOCKLIST_IP) != 0));
    watch->blocks_names = (written & (BLOCKLIST_DOMAIN | BLOCKLIST_URL)) != 0;
    watch->resolver = (struct resolver){.loop = loop,
                                        .line = line,
                                        .allowed = &follower->allowed,
                                        .context = watch,
                                        .on_answer = allow_watch_on_addresses,
                                        .accepts_sandbox = allow_watch_accepts_sandbox};
    follower_load_allowed(follower);
    allow_watch_load(watch, true);
    const struct allowed_part *good = follower->allowed.first;
    while (good != NULL && !good->is_good) good = good->next;
    if (watch->failure.text[0] != '\0' && good == NULL) {
        (void)command_refuse(invocation, status_name(STATUS_BAD_FORMAT), "%s", watch->failure.text);
        return COMMAND_USAGE;
    }
    allow_watch_sum_up(watch);
    resolver_tend(&watch->resolver);
    return COMMAND_DONE;
}

void allow_watch_await_names(struct allow_watch *watch) {
    while (watch->resolver.fetcher != NULL) (void)uv_run(watch->resolver.loop, UV_RUN_ONCE);
}

static void allow_watch_read_again(struct allow_watch *watch, bool is_forced) {
    if (watch->path == NULL) return;
    allow_watch_load(watch, is_forced);
    allow_watch_sum_up(watch);
    resolver_tend(&watch->resolver);
    if (watch->follower->allow_trouble == NULL) node_log(LOG_INFO, "%s was read again", watch->path);
}

void allow_watch_read(struct allow_watch *watch) { allow_watch_read_again(watch, true); }

void allow_watch_look(struct allow_watch *watch) {
    if (watch->path == NULL) return;
    uint64_t stamp = allow_watch_stamp(watch->path);
    bool is_settled = stamp == watch->seen_stamp;
    watch->seen_stamp = stamp;
    if (is_settled && stamp != watch->read_stamp) allow_watch_read_again(watch, false);
    if (!watch->follower->settings.is_once) resolver_tend(&watch->resolver);
}

void allow_watch_close(struct allow_watch *watch) { resolver_rest(&watch->resolver); }
