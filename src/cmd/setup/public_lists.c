#include "cmd/setup/public_lists.h"

#include <fnmatch.h>
#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/terminal/screen.h"
#include "cmd/setup/well_known.h"
#include "home/keys.h"
#include "lists_cli/feed/list_set_file.h"
#include "publish/overlap.h"

/* packaging/debian/credimus.postrm removes what is written here. */
#define PUBLIC_FOLDER  "/etc/credimus/feeds/"
#define PUBLIC_SET     "public.lists"
#define PUBLIC_ALLOW   "public.allow"
#define PUBLIC_OPTIONS "--source " SOURCE_COMMON " --for %s --timeout 1m"
/* A second week would stop one more attacker in a hundred. */
#define PUBLIC_KEPT "7d"
#define PUBLIC_UNDO "credimus setup undo public-lists"
/* The first run goes on by itself after so many seconds. */
#define PUBLIC_WAIT_S "60"

static const char public_lists_template[] =
    "# Your changes to the starter set of public lists; see `man credimus-feed`.\n"
    "\n# A larger set is refused, since it may not fit a small server.\nmax-entries = 200000\n\n# For example:\n"
    "#\n# [binarydefense]\n# enabled = no\n"
    "#\n# [abuseipdb]\n# enabled = yes\n# auth = " PUBLIC_FOLDER "abuseipdb.key\n"
    "#\n# [mine]\n# url = https://lists.example/attackers.txt\n# interval = 1h\n";

struct public_feed {
    struct site_path settings;
    char service[TICKET_NAME_BYTES_MAX + 32];
    char timer[TICKET_NAME_BYTES_MAX + 32];
};

static struct public_feed public_lists_feed(const struct site *site, const struct own_member *member) {
    struct public_feed feed = {.settings = site_path(site, PUBLIC_FOLDER "public-%s.env", member->name)};
    (void)snprintf(feed.service, sizeof feed.service, "credimus-feed@public-%s", member->name);
    (void)snprintf(feed.timer, sizeof feed.timer, "credimus-feed@public-%s.timer", member->name);
    return feed;
}

static struct site_path public_lists_allow_file(const struct site *site) {
    const struct site_path owners = site_path(site, PUBLIC_FOLDER PUBLIC_ALLOW);
    return site_has(owners.text) ? owners : site_packaged(site, PUBLIC_ALLOW);
}

/* The set. */

/* Hands the set, as the owner has amended it, to `use` unless that is NULL. */
static int public_lists_read(const struct site *site,
                             void (*use)(const struct site *site, const struct list_set *set)) {
    const struct site_path changes = site_path(site, PUBLIC_FOLDER PUBLIC_SET),
                           packaged = site_packaged(site, PUBLIC_SET);
    struct list_set_draft draft = {0};
    struct list_set set;
    struct config_detail detail;
    list_set_read(&draft, packaged.text);
    if (site_has(changes.text)) list_set_read(&draft, changes.text);
    enum status status = list_set_finish(&draft, &(struct set_list){0}, NULL, &set, &detail);
    if (status == STATUS_OK && (set.unreadable != NULL || set.slip != NULL)) {
        status = set.unreadable != NULL ? STATUS_IO : STATUS_BAD_FORMAT;
        config_detail_set(&detail, "%s", set.unreadable != NULL ? set.unreadable : set.slip);
    }
    if (status == STATUS_OK && use != NULL) use(site, &set);
    list_set_draft_free(&draft);
    return site_check(site, status, &detail);
}

static void public_lists_print(const struct site *site, const struct list_set *set) {
    char terms[512];
    if (site->is_brief) {
        for (size_t i = 0; i < set->count; i++)
            (void)printf("%s%s", i > 0 ? ", " : "public lists: ", set->lists[i].name);
        (void)printf("; their terms of use are in %s\n", site_packaged(site, PUBLIC_SET).text);
        return;
    }
    (void)printf("public lists, of which an entry takes %" PRIu32 ", and their terms of use:\n", set->witnesses);
    for (const struct set_list *list = set->lists; list < set->lists + set->count; list++)
        (void)printf("  %-16s %s\n", list->name,
                     screen_cleaned(list->terms != NULL ? list->terms : "(not given)", terms, sizeof terms));
}

static bool public_lists_is_rival(const char *path, const struct own_member *member) {
    char text[8192] = "", pattern[CONFIG_PATH_BYTES + 16];
    struct config_detail detail;
    size_t bytes;
    if (file_read(path, false, text, sizeof text - 1, &bytes, &detail) != STATUS_OK) return false;
    (void)snprintf(pattern, sizeof pattern, "*%s[!a-z0-9-]*", member->directory.text);
    return fnmatch(pattern, text, 0) == 0 && fnmatch("*--source[ =]" SOURCE_COMMON "[ \"\n]*", text, 0) == 0;
}

/* Two feeds of one name would each drop the other's copies and reports. */
static int public_lists_check_name(const struct site *site, const struct own_member *member) {
    const struct public_feed feed = public_lists_feed(site, member);
    glob_t all = {0};
    int code = COMMAND_DONE;
    (void)glob(site_path(site, PUBLIC_FOLDER "*.env").text, 0, NULL, &all);
    for (size_t i = 0; i < all.gl_pathc && code == COMMAND_DONE; i++)
        if (strcmp(all.gl_pathv[i], feed.settings.text) != 0 && public_lists_is_rival(all.gl_pathv[i], member))
            code = site_refuse(site, STATUS_CONFLICT,
                               "%s has a feed called " SOURCE_COMMON
                               " already. Move its lists to " PUBLIC_FOLDER PUBLIC_SET
                               ", and remove that file and its timer",
                               all.gl_pathv[i]);
    globfree(&all);
    return code;
}

int public_lists_check(const struct site *site, const struct own_member *member, bool shows) {
    STEP(public_lists_check_name(site, member));
    STEP(public_lists_read(site, shows ? public_lists_print : NULL));
    return well_known_check(site, public_lists_allow_file(site).text);
}

/* A script that reads this command's output may have a terminal for its input, and must not be asked. */
bool public_lists_are_wanted(const struct site *site, const struct own_member *member) {
    if (isatty(STDIN_FILENO) != 1 || isatty(STDOUT_FILENO) != 1 ||
        site_has(public_lists_feed(site, member).settings.text) || !site_has(site_packaged(site, PUBLIC_SET).text))
        return false;
    (void)puts("Public lists know many attackers before they reach you. This machine can keep downloading them.");
    if (public_lists_read(site, public_lists_print) != COMMAND_DONE) return false;
    (void)puts("It would also download the ranges of some CDNs and search engines, which are then never blocked.");
    if (site_confirm("Follow these lists?")) return true;
    (void)puts("nothing is downloaded; to turn them on later: credimus setup member --public-lists");
    return false;
}

/* Turning it on. */

static const json_t *public_lists_find_source(const json_t *answer) {
    const json_t *sources = json_object_get(answer, "sources");
    for (size_t i = 0; i < json_array_size(sources); i++) {
        const json_t *source = json_array_get(sources, i);
        if (strcmp(reply_text(source, "name", ""), SOURCE_COMMON) == 0 &&
            strcmp(reply_text(source, "topic", ""), TOPIC_THREATS) == 0)
            return source;
    }
    return NULL;
}

static void public_lists_print_run(const json_t *source, const struct public_feed *feed) {
    char why[512];
    const json_t *lists = json_object_get(source, "lists");
    size_t good = 0;
    for (size_t i = 0; i < json_array_size(lists); i++) {
        const json_t *list = json_array_get(lists, i);
        const char *failure = reply_text(list, "failure", NULL);
        good += failure == NULL;
        if (failure != NULL)
            (void)printf("the list %s has failed: %s\n", screen_name(reply_text(list, "name", "?")),
                         screen_cleaned(failure, why, sizeof why));
    }
    if (source == NULL)
        (void)printf("the first download has no result yet; see `credimus status`, and `journalctl -u %s`\n",
                     feed->service);
    else if (strcmp(reply_text(source, "state", ""), "ok") == 0)
        (void)printf("%zu of %zu public lists have answered, and the member reports %lld of their entries\n", good,
                     json_array_size(lists), reply_whole(source, "reports"));
    else if (good == 0 && json_array_size(lists) > 0)
        (void)puts(
            "no public list could be fetched; the member runs all the same, and tries again as often as the publishers allow");
    else
        (void)printf("the feed has failed, and tries again every 15 minutes: %s\n",
                     screen_cleaned(reply_text(source, "failure", "?"), why, sizeof why));
}

static void public_lists_run_once(struct site *site, const struct own_member *member,
                                  const struct public_feed *feed) {
    struct reply reply;
    (void)fputs(site->is_brief ? "downloading the lists: " : "downloading the lists\n", stdout);
    (void)site_ask(site, WORDS("timeout", PUBLIC_WAIT_S, "systemctl", "start", feed->service));
    if (own_member_ask(site, member, "/v1/sources", &reply) != COMMAND_DONE) return;
    public_lists_print_run(public_lists_find_source(reply.json), feed);
    reply_free(&reply);
}

/* Release 0.4 has set up 14 days, and running this again must not free the entries of a week. */
static const char *public_lists_kept(const struct public_feed *feed) {
    char text[8192] = "";
    struct config_detail detail;
    size_t bytes;
    bool is_read = file_read(feed->settings.text, false, text, sizeof text - 1, &bytes, &detail) == STATUS_OK;
    return is_read && strstr(text, " --for 14d") != NULL ? "14d" : PUBLIC_KEPT;
}

static int public_lists_write_settings(const struct site *site, const struct own_member *member,
                                       const struct public_feed *feed) {
    const struct site_path changes = site_path(site, PUBLIC_FOLDER PUBLIC_SET);
    struct text text = {0};
    /* The owner may put a key into a URL. */
    if (!site_has(changes.text)) STEP(site_write(site, changes.text, public_lists_template, "credimus"));
    text_format(&text, "# Written by `credimus setup member --public-lists`, and removed by `" PUBLIC_UNDO "`.\n");
    text_format(&text, "CREDIMUS_MEMBER=%s\n", member->directory.text);
    text_format(&text, "CREDIMUS_OPTIONS=--lists %s", site_packaged(site, PUBLIC_SET).text);
    text_format(&text, " --lists %s " PUBLIC_OPTIONS, changes.text, public_lists_kept(feed));
    text_put(&text, "\n", 2);
    CHECK(!text.failed);
    int code = site_write(site, feed->settings.text, text.data, NULL);
    text_free(&text);
    return code;
}

/* The allow list goes first, so that no host drops a resolver even for a moment. */
int public_lists_turn_on(struct site *site, const struct own_member *member) {
    const struct public_feed feed = public_lists_feed(site, member);
    const struct site_path changes = site_path(site, PUBLIC_FOLDER PUBLIC_SET);
    STEP(well_known_allow(site, member, public_lists_allow_file(site).text));
    if (site->is_container) {
        bool is_amended = site_has(changes.text);
        (void)printf("left to you: credimus feed %s --lists %s%s%s " PUBLIC_OPTIONS " --every 15m\n",
                     member->directory.text, site_packaged(site, PUBLIC_SET).text, is_amended ? " --lists " : "",
                     is_amended ? changes.text : "", PUBLIC_KEPT);
        return COMMAND_DONE;
    }
    if (site->root[0] == '\0') well_known_await(member);
    STEP(public_lists_write_settings(site, member, &feed));
    STEP(site_systemctl(site, WORDS("enable", "--now", feed.timer)));
    if (site->root[0] == '\0') public_lists_run_once(site, member, &feed);
    site_note(site, "to add or drop a list, edit %s; to take it all back: " PUBLIC_UNDO "\n", changes.text);
    return COMMAND_DONE;
}

/* Turning it off. */

static int public_lists_stop_timer(struct site *site, const struct public_feed *feed) {
    if (!site_has(feed->settings.text)) return COMMAND_DONE;
    STEP(site_systemctl(site, WORDS("disable", "--now", feed->timer)));
    STEP(site_systemctl(site, WORDS("stop", feed->service)));
    (void)site_ask(site, WORDS("systemctl", "reset-failed", feed->service));
    return COMMAND_DONE;
}

int public_lists_stop(struct site *site, const struct own_member *member) {
    const struct public_feed feed = public_lists_feed(site, member);
    STEP(public_lists_stop_timer(site, &feed));
    return site_remove(site, feed.settings.text);
}

/* `source remove` starts a confined child from its own command line, so it can't run in this process. */
static int public_lists_retract(struct site *site, const struct own_member *member) {
    struct text output = {0};
    struct reply reply;
    STEP(own_member_ask(site, member, "/v1/sources", &reply));
    const json_t *source = public_lists_find_source(reply.json);
    bool is_known = source != NULL;
    reply_free(&reply);
    if (!is_known) return COMMAND_DONE;
    int code = site_capture(
        site,
        WORDS("/proc/self/exe", "source", "remove", member->directory.text, SOURCE_COMMON, "--topic", TOPIC_THREATS),
        &output);
    text_free(&output);
    if (code == COMMAND_DONE) {
        (void)puts("took back all that the public lists had reported");
        return COMMAND_DONE;
    }
    (void)fputs(site->said, stderr);
    return site_refuse(site, STATUS_UNAVAILABLE,
                       "the lists are no longer downloaded, but their reports still count; run this again");
}

/* Partners go on reporting what the lists have, so in a group the well-known services stay allowed. The settings go last, so that a
 * run that fails can be repeated. */
int public_lists_undo(struct site *site, struct own_member *member) {
    const struct public_feed feed = public_lists_feed(site, member);
    struct reply reply;
    if (!site->is_container && !site_has(feed.settings.text)) {
        (void)puts("the public lists are not turned on, so nothing was changed");
        return COMMAND_DONE;
    }
    STEP(public_lists_stop_timer(site, &feed));
    if (own_member_ask(site, member, "/v1/status", &reply) != COMMAND_DONE)
        return site_refuse(site, STATUS_UNAVAILABLE,
                           "only the running member can take the lists' reports back; start it, and run this again");
    bool is_alone = reply_whole(reply.json, "heads") == 1;
    reply_free(&reply);
    STEP(public_lists_retract(site, member));
    if (is_alone)
        STEP(well_known_allow(site, member, NULL));
    else
        (void)puts(
            "resolvers and CDNs stay on the allow list, since partners may report them; see `credimus allow --list`");
    if (site->is_container) (void)puts("left to you: stop `credimus feed`, or its next run brings the reports back");
    return site_remove(site, feed.settings.text);
}
