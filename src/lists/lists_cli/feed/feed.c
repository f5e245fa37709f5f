/* credimus feed: keeps a member in step with a block list, a TAXII 2.1 collection or a MISP server. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "crypto/sha256.h"
#include "feeds/feed/feed_run.h"
#include "feeds/store/list_copies.h"
#include "home/interrupt.h"
#include "import/secrets.h"
#include "lists_cli/feed/convert_options.h"
#include "lists_cli/feed/list_set_file.h"
#include "lists_cli/feed/run_note.h"
#include "publish/overlap.h"
#include "tables_cli/confined/broker.h"

enum {
    FEED_TAXII = CONVERT_OPTIONS,
    FEED_MISP,
    FEED_LIST,
    FEED_FILTER,
    FEED_AUTH,
    FEED_USER,
    FEED_CA,
    FEED_CERT,
    FEED_ALLOW_HTTP,
    FEED_EVERY,
    FEED_SINCE,
    FEED_RESCAN,
    FEED_PAGE_SIZE,
    FEED_MAX_PAGES,
    FEED_TIMEOUT,
    FEED_RETRIES,
    FEED_KEEP_VANISHED,
    FEED_AUTH_HEADER,
    FEED_INTERVAL,
    FEED_NOW,
    FEED_REMOVE,
    FEED_LISTS,
    FEED_WITNESSES,
};

enum { FEED_DAY_S = 86400, FEED_PAGES_MAX = 1000000 };

static const struct option_spec feed_options[] = {
    CONVERT_OPTION_SPECS,
    {"taxii", "URL", "read this TAXII 2.1 collection: https://HOST/ROOT/collections/ID/", 0},
    {"misp", "URL",
     "read the published events of this MISP server, https://HOST/, or of a static feed's manifest.json", 0},
    {"list", "URL...", "follow this block list, which may be a file; implies --ask and, without --for, --replace", 0},
    {"filter", "JSON", "with --misp: extra restSearch conditions, such as tags or org", 0},
    {"auth", "FILE...", "file with the server's token, key or password (mode 0600); it replaces {key} in the URL", 0},
    {"user", "NAME...", "use HTTP Basic authentication with this user name", 0},
    {"ca", "FILE...", "trust these CA certificates instead of the system's (PEM)", 0},
    {"cert", "FILE...", "client certificate and its key (PEM)", 0},
    {"allow-http", NULL, "accept an http:// URL, which sends credentials unencrypted", 0},
    {"every", "TIME", "keep running, and poll at this interval (default: run once)", 0},
    {"since", "TIME", "ignore what was added longer ago than this, like 30d (default: read everything)", 0},
    {"rescan", "TIME", "how often to read the whole feed again; 0 is every run (default 7d)", 0},
    {"page-size", "N", "objects per request (default 1000)", 0},
    {"max-pages", "N", "stop a run after this many pages (default 1000)", 0},
    {"timeout", "TIME", "limit for each request (default 2m)", 0},
    {"retries", "N", "how often to repeat a failed request (default 5; with several lists, 0)", 0},
    {"keep-vanished", NULL, "don't retract what is no longer on the server, which keeps only recent reports", 0},
    {"auth-header", "NAME...", "send the key of --auth in this header instead of Authorization", 0},
    {"interval", "TIME...", "do nothing if this feed was fetched less than this long ago", 0},
    {"now", NULL, "ignore --interval, and a pause that the server has asked for", 0},
    {"remove", NULL, "with --taxii or --misp: fetch nothing, retract all that this feed has reported, and forget it",
     0},
    {"lists", "FILE...", "follow the lists that this file describes; a later file amends an earlier one", 0},
    {"witnesses", "N", "with several lists: report what so many of them have (default: as --lists says, or 2)", 0},
    {0},
};

static bool feed_url_has(CURLU *url, CURLUPart part, const char *word) {
    char *text;
    if (curl_url_get(url, part, &text, 0) != CURLUE_OK) return false;
    const char *found = strstr(text, word);
    bool goes_on = found != NULL && found[strlen(word)] != '\0';
    curl_free(text);
    return goes_on;
}

static bool feed_has_key_in_host(const char *url) {
    const char *host = strstr(url, "://") + 3;
    return memmem(host, strcspn(host, "/?"), FEED_KEY_MARK, strlen(FEED_KEY_MARK)) != NULL;
}

/* NULL unless --list names a file. */
static const char *feed_path(const struct invocation *invocation) {
    const char *place = option_text(invocation, FEED_LIST, NULL);
    if (place != NULL && strncmp(place, "file:///", 8) == 0) return place + 7;
    return place != NULL && strstr(place, "://") == NULL ? place : NULL;
}

static int feed_check_path(const struct invocation *invocation, const char *path) {
    static const uint32_t of_servers[] = {FEED_AUTH, FEED_CA, FEED_CERT};
    if (path[0] != '/' && !option_given(invocation, CONVERT_SOURCE))
        return command_misuse(
            invocation,
            "--list takes a URL that starts with https://, or a file; a relative path needs --source NAME");
    if (strcmp(path, "-") == 0)
        return command_misuse(invocation, "a feed can't follow standard input; use `credimus import`");
    for (size_t i = 0; i < sizeof of_servers / sizeof of_servers[0]; i++)
        if (option_given(invocation, of_servers[i]))
            return command_misuse(invocation, "--%s needs a URL", feed_options[of_servers[i]].name);
    return COMMAND_DONE;
}

/* This and the next return what is wrong, or NULL. */
static const char *feed_fault_of_url(const char *url, bool allows_http, CURLU *ret_url) {
    if (options_is_url(url) && feed_has_key_in_host(url))
        return FEED_KEY_MARK " can only stand in the URL's path or query";
    if (!options_is_url(url) || curl_url_set(ret_url, CURLUPART_URL, url, 0) != CURLUE_OK)
        return "the feed's address must be a URL that starts with https://";
    if (feed_url_has(ret_url, CURLUPART_USER, "") || feed_url_has(ret_url, CURLUPART_PASSWORD, ""))
        return "other users can see credentials in a URL; use --user NAME --auth FILE";
    if (strncmp(url, "https://", 8) != 0 && !allows_http)
        return "http:// is not encrypted; use https://, or add --allow-http";
    return NULL;
}

static const char *feed_fault_of_secret(const struct feed_access *access) {
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    const char *header = access->header;
    if (access->user != NULL && access->secret_file == NULL) return "--user needs --auth FILE with the password";
    if (header != NULL && access->secret_file == NULL) return "--auth-header needs --auth FILE with the key";
    if (access->is_in_url && access->secret_file == NULL) return FEED_KEY_MARK " needs --auth FILE with the key";
    if ((access->user != NULL) + (header != NULL) + access->is_in_url > 1)
        return "the secret goes to one place: give --user, --auth-header or " FEED_KEY_MARK;
    if (header != NULL &&
        (header[0] == '\0' || header[strspn(header, letters)] != '\0' || strlen(header) > FEED_HEADER_NAME_BYTES_MAX))
        return "--auth-header takes only the name of a header, such as Auth-Key";
    return NULL;
}

static int feed_check_url(const struct invocation *invocation, const char *url, const struct feed *feed) {
    const char *wrong = feed_fault_of_url(url, option_given(invocation, FEED_ALLOW_HTTP), feed->url);
    if (wrong != NULL) return command_misuse(invocation, "%s", wrong);
    if (feed->protocol == &feed_taxii && !feed_url_has(feed->url, CURLUPART_PATH, "/collections/"))
        return command_misuse(invocation,
                              "--taxii takes the URL of one collection, https://HOST/ROOT/collections/ID/; "
                              "the server lists the ids at ROOT/collections/");
    return COMMAND_DONE;
}

static int feed_read_filter(const struct invocation *invocation, struct feed *feed) {
    static const char *const reserved[] = {"page",    "limit", "order",       "published", "publish_timestamp",
                                           "deleted", "uuid",  "returnFormat"};
    if (option_given(invocation, FEED_FILTER) && feed->protocol == &feed_events)
        return command_misuse(invocation, "--filter needs a MISP server; a static feed can't search");
    if (option_given(invocation, FEED_FILTER) && feed->protocol != &feed_misp)
        return command_misuse(invocation,
                              "--filter needs --misp; TAXII filters go in the URL: ?match[type]=indicator");
    feed->filter = json_loads(option_text(invocation, FEED_FILTER, "{}"), JSON_REJECT_DUPLICATES, NULL);
    if (!json_is_object(feed->filter))
        return command_misuse(invocation, "--filter takes a JSON object, like '{\"tags\": [\"phishing\"]}'");
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
        if (json_object_get(feed->filter, reserved[i]) != NULL)
            return command_misuse(invocation, "--filter can't set \"%s\": the feed sets it itself", reserved[i]);
    return COMMAND_DONE;
}

static int feed_read_limits(const struct invocation *invocation, uint64_t retries, struct feed_access *access) {
    int code = convert_option_seconds(invocation, FEED_TIMEOUT, 120, &access->timeout_s);
    if (code != COMMAND_DONE) return code;
    if (access->timeout_s == 0 || access->timeout_s > FEED_DAY_S)
        return command_misuse(invocation, "--timeout must be between 1s and 1d");
    return option_number(invocation, FEED_RETRIES, 0, 100, retries, &access->retries);
}

static int feed_read_access(const struct invocation *invocation, const char *url, struct feed_access *access) {
    *access = (struct feed_access){.secret_file = option_text(invocation, FEED_AUTH, NULL),
                                   .user = option_text(invocation, FEED_USER, NULL),
                                   .header = option_text(invocation, FEED_AUTH_HEADER, NULL),
                                   .is_in_url = strstr(url, FEED_KEY_MARK) != NULL,
                                   .ca_file = option_text(invocation, FEED_CA, NULL),
                                   .certificate_file = option_text(invocation, FEED_CERT, NULL)};
    const char *wrong = feed_fault_of_secret(access);
    return wrong == NULL ? feed_read_limits(invocation, 5, access) : command_misuse(invocation, "%s", wrong);
}

static int feed_read_pace(const struct invocation *invocation, struct feed *feed) {
    int code = convert_option_seconds(invocation, FEED_RESCAN, FEED_RESCAN_USUAL, &feed->rescan_s);
    if (code == COMMAND_DONE) code = convert_option_seconds(invocation, FEED_SINCE, 0, &feed->since_s);
    if (code == COMMAND_DONE) code = convert_option_seconds(invocation, FEED_EVERY, 0, &feed->every_s);
    if (code == COMMAND_DONE) code = convert_option_seconds(invocation, FEED_INTERVAL, 0, &feed->interval_s);
    feed->access.has_interval = feed->interval_s > 0;
    feed->is_urgent = option_given(invocation, FEED_NOW);
    if (code == COMMAND_DONE && feed->is_urgent && feed->every_s > 0)
        return command_misuse(invocation, "--now is for one run, and can't be used with --every");
    if (code == COMMAND_DONE) code = option_number(invocation, FEED_PAGE_SIZE, 1, 10000, 1000, &feed->page_size);
    /* A manifest says where it ends. */
    uint64_t pages = feed->protocol == &feed_events ? FEED_PAGES_MAX : 1000;
    if (code == COMMAND_DONE)
        code = option_number(invocation, FEED_MAX_PAGES, 1, FEED_PAGES_MAX, pages, &feed->pages_max);
    return code;
}

/* Changing an option that selects or weighs reports starts the feed afresh. */
static void feed_name_bookmark(const struct invocation *invocation, struct feed *feed) {
    static const uint32_t selecting[] = {FEED_TAXII, FEED_MISP,   FEED_FILTER,   FEED_USER,
                                         FEED_SINCE, CONVERT_ASK, CONVERT_MODEL, CONVERT_TLP};
    static const uint32_t placing[] = {FEED_LIST,
                                       CONVERT_TOPIC,
                                       CONVERT_SOURCE,
                                       CONVERT_MODE,
                                       CONVERT_RHO,
                                       CONVERT_LIFETIME,
                                       CONVERT_GUIDE + GUIDE_TIMEZONE,
                                       CONVERT_GUIDE + GUIDE_DATES,
                                       CONVERT_GUIDE + GUIDE_MIDNIGHT,
                                       CONVERT_FOR};
    struct sha256 sha256;
    struct hash hash;
    sha256_begin(&sha256);
    for (size_t i = 0; i < sizeof selecting / sizeof selecting[0]; i++) {
        const char *value = option_text(invocation, selecting[i], "\n");
        sha256_add(&sha256, value, strlen(value) + 1);
    }
    /* These count only if they are given, so that older bookmarks keep their names. */
    for (size_t i = 0; i < sizeof placing / sizeof placing[0]; i++) {
        const char *value = option_text(invocation, placing[i], NULL);
        if (value == NULL) continue;
        sha256_add(&sha256, feed_options[placing[i]].name, strlen(feed_options[placing[i]].name) + 1);
        sha256_add(&sha256, value, strlen(value) + 1);
    }
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (invocation->repeats[i].option < CONVERT_OPTIONS)
            sha256_add(&sha256, invocation->repeats[i].value, strlen(invocation->repeats[i].value) + 1);
    sha256_end(&sha256, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, feed->key);
}

static uint64_t feed_identity(const struct invocation *invocation) {
    static const uint32_t serving[] = {FEED_TAXII, FEED_MISP, FEED_FILTER, FEED_USER, CONVERT_TOPIC};
    uint64_t identity = 0;
    for (size_t i = 0; i < sizeof serving / sizeof serving[0]; i++)
        identity = 31 * identity + convert_digest(slice_of_text(option_text(invocation, serving[i], "")));
    return identity | 1;
}

static bool feed_is_manifest(const char *url) {
    static const char name[] = "/manifest.json";
    size_t bytes = strcspn(url, "?#");
    return bytes >= strlen(name) && memcmp(url + bytes - strlen(name), name, strlen(name)) == 0;
}

static int feed_check_kind(const struct invocation *invocation) {
    static const uint32_t of_lists[] = {CONVERT_SOURCE, CONVERT_REPLACE};
    static const uint32_t of_pages[] = {FEED_SINCE, FEED_PAGE_SIZE, FEED_MAX_PAGES, FEED_KEEP_VANISHED, FEED_REMOVE};
    bool is_list = option_given(invocation, FEED_LIST) || option_given(invocation, FEED_LISTS);
    if (is_list + option_given(invocation, FEED_TAXII) + option_given(invocation, FEED_MISP) != 1)
        return command_misuse(invocation, "give either --taxii URL or --misp URL, or --list URL");
    if (option_given(invocation, FEED_REMOVE) && option_given(invocation, CONVERT_DRY_RUN))
        return command_misuse(invocation, "--remove has no dry run");
    for (size_t i = 0; i < (is_list ? sizeof of_pages : sizeof of_lists) / sizeof(uint32_t); i++) {
        uint32_t option = (is_list ? of_pages : of_lists)[i];
        if (option_given(invocation, option))
            return command_misuse(invocation, "--%s needs %s", feed_options[option].name,
                                  is_list ? "--taxii or --misp" : "--list");
    }
    return COMMAND_DONE;
}

/* A hash, because all members see the name and the URL may hold a key. */
static const char *feed_name_source(const char *url, struct feed *feed) {
    struct hash hash;
    sha256_of(slice_of_text(url), &hash);
    bytes_to_hex(hash.bytes, (sizeof feed->source - 1) / 2, feed->source);
    return feed->source;
}

static int feed_check_repeats(const struct invocation *invocation) {
    for (uint32_t i = 0; i < invocation->repeats_count; i++) {
        const struct option_repeat *repeat = &invocation->repeats[i];
        if (repeat->option >= CONVERT_OPTIONS && repeat->value != invocation->values[repeat->option])
            return command_misuse(invocation, "--%s is given twice", feed_options[repeat->option].name);
    }
    return option_given(invocation, FEED_WITNESSES) ? command_misuse(invocation, "--witnesses needs --list")
                                                    : COMMAND_DONE;
}

static int feed_read_options(struct engine_run *run, struct feed *feed) {
    const struct invocation *invocation = run->invocation;
    bool is_taxii = option_given(invocation, FEED_TAXII);
    bool is_list = option_given(invocation, FEED_LIST);
    const char *url = option_text(invocation, is_list ? FEED_LIST : is_taxii ? FEED_TAXII : FEED_MISP, "");
    feed->protocol = is_list                 ? &feed_list
                     : is_taxii              ? &feed_taxii
                     : feed_is_manifest(url) ? &feed_events
                                             : &feed_misp;
    feed->path = feed_path(invocation);
    int code = feed_check_kind(invocation);
    if (code == COMMAND_DONE) code = feed_check_repeats(invocation);
    if (code == COMMAND_DONE)
        code = convert_options_read(run, is_list ? feed_name_source(url, feed) : NULL, &feed->convert);
    if (code == COMMAND_DONE)
        code = feed->path != NULL ? feed_check_path(invocation, feed->path) : feed_check_url(invocation, url, feed);
    if (code == COMMAND_DONE) code = feed_read_filter(invocation, feed);
    if (code == COMMAND_DONE) code = feed_read_access(invocation, url, &feed->access);
    if (code == COMMAND_DONE) code = feed_read_pace(invocation, feed);
    secrets_name_place(feed->path != NULL ? feed->path : url, feed->name, sizeof feed->name);
    secrets_add_url(url);
    feed->address = convert_digest(slice_of_text(url));
    feed->convert.format = feed->protocol->format;
    feed->keeps_vanished = option_given(invocation, FEED_KEEP_VANISHED);
    feed->identity = feed_identity(invocation);
    feed->is_removed = option_given(invocation, FEED_REMOVE);
    if (!is_list) (void)snprintf(feed->source, sizeof feed->source, "%08" PRIx32, (uint32_t)(feed->identity >> 32));
    feed_name_bookmark(invocation, feed);
    return code;
}

/* Sets of lists. */

static bool feed_is_set(const struct invocation *invocation) {
    uint32_t lists = 0;
    for (uint32_t i = 0; i < invocation->repeats_count; i++) lists += invocation->repeats[i].option == FEED_LIST;
    return lists + option_given(invocation, FEED_WITNESSES) > 1 || option_given(invocation, FEED_LISTS);
}

/* An option of one list follows its --list. Before the first, an interval or authorities are those of all lists. */
static int feed_describe_list(const struct invocation *invocation, const struct option_repeat *repeat,
                              struct list_description *list, bool is_usual) {
    static const uint32_t options[LIST_SETTINGS] = {
        [LIST_INTERVAL] = FEED_INTERVAL, [LIST_AUTH] = FEED_AUTH, [LIST_AUTH_HEADER] = FEED_AUTH_HEADER,
        [LIST_USER] = FEED_USER,         [LIST_CA] = FEED_CA,     [LIST_CERT] = FEED_CERT};
    const char *name = feed_options[repeat->option].name;
    for (enum list_setting setting = 0; setting < LIST_SETTINGS; setting++) {
        if (options[setting] != repeat->option) continue;
        if (is_usual && setting != LIST_INTERVAL && setting != LIST_CA)
            return command_misuse(invocation, "with several lists, --%s must follow the --list that it is for", name);
        if (list->settings[setting] != NULL)
            return command_misuse(invocation, "--%s is given twice%s", name, is_usual ? "" : " for one list");
        list->settings[setting] = repeat->value;
    }
    return COMMAND_DONE;
}

static const char *feed_check_list(const struct set_list *list, enum list_setting *ret_setting) {
    const struct feed_access *access = &list->access;
    const char *wrong = feed_fault_of_secret(access);
    secrets_add_url(list->place);
    *ret_setting = access->user != NULL ? LIST_USER : access->header != NULL ? LIST_AUTH_HEADER : LIST_URL;
    if (wrong != NULL) return wrong;
    *ret_setting = LIST_URL;
    if (strcmp(list->place, "-") == 0) return "a feed can't follow standard input; use `credimus import`";
    if (strstr(list->place, "://") == NULL)
        return access->secret_file != NULL || access->certificate_file != NULL ? "a key needs a URL" : NULL;
    CURLU *url = curl_url();
    CHECK(url != NULL);
    wrong = feed_fault_of_url(list->place, list->allows_http, url);
    curl_url_cleanup(url);
    return wrong;
}

/* Its last good copy stands in for a list until the next run, so the others need not wait for retries. */
static int feed_describe_set(const struct invocation *invocation, struct list_set_draft *draft,
                             struct list_set *ret_set) {
    struct list_description usual = {0}, *list = &usual;
    struct config_detail detail;
    uint64_t witnesses = 0, interval_us = 0;
    int code = COMMAND_DONE;
    for (uint32_t i = 0; i < invocation->repeats_count && code == COMMAND_DONE; i++) {
        const struct option_repeat *repeat = &invocation->repeats[i];
        if (repeat->option == FEED_LISTS) list_set_read(draft, repeat->value);
        if (repeat->option == FEED_LISTS) list = &usual;
        if (repeat->option == FEED_LIST) list = list_set_add_place(draft, repeat->value);
        if (list == NULL) return command_misuse(invocation, "a set has at most %d lists", LIST_SET_MAX);
        if (repeat->option >= CONVERT_OPTIONS) code = feed_describe_list(invocation, repeat, list, list == &usual);
    }
    if (code == COMMAND_DONE)
        code = option_number(invocation, FEED_WITNESSES, 1, LIST_SET_MAX, draft->witnesses, &witnesses);
    if (code != COMMAND_DONE) return code;
    if (usual.settings[LIST_INTERVAL] != NULL &&
        options_duration(usual.settings[LIST_INTERVAL], &interval_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "interval", usual.settings[LIST_INTERVAL]);
    draft->witnesses = (uint32_t)witnesses;
    if (option_given(invocation, FEED_WITNESSES)) draft->witnesses_line = NULL;
    struct set_list defaults = {.interval_s = interval_us / 1000000,
                                .access.ca_file = usual.settings[LIST_CA],
                                .allows_http = option_given(invocation, FEED_ALLOW_HTTP)};
    code = feed_read_limits(invocation, 0, &defaults.access);
    if (code != COMMAND_DONE || list_set_finish(draft, &defaults, feed_check_list, ret_set, &detail) == STATUS_OK)
        return code;
    return command_misuse(invocation, "%s", detail.text);
}

static int feed_read_set(struct engine_run *run, struct list_set_draft *draft, struct list_set *set,
                         struct feed *feed) {
    const struct invocation *invocation = run->invocation;
    feed->protocol = &feed_set;
    feed->set = set;
    int code = feed_check_kind(invocation);
    if (code == COMMAND_DONE && !option_given(invocation, CONVERT_SOURCE))
        return command_misuse(invocation, "several lists need --source NAME, such as --source " SOURCE_COMMON);
    if (code == COMMAND_DONE) code = convert_options_read(run, SOURCE_COMMON, &feed->convert);
    if (code == COMMAND_DONE) code = feed_read_filter(invocation, feed);
    if (code == COMMAND_DONE) code = feed_describe_set(invocation, draft, set);
    if (code == COMMAND_DONE) code = feed_read_pace(invocation, feed);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(feed->name, sizeof feed->name, "%" PRIu32 " of %" PRIu32 " list%s", set->witnesses, set->count,
                   tally_plural(set->count));
    if (set->unreadable != NULL) (void)snprintf(feed->name, sizeof feed->name, "its lists");
    feed->settings = draft->digest;
    for (char *const *word = invocation->line; *word != NULL; word++)
        feed->settings = 31 * feed->settings + convert_digest(slice_of_text(*word));
    feed->is_offline = confined_is_offline();
    feed->interval_s = 0;
    feed->identity = list_copies_feed(feed->convert.wish.topic, feed->convert.source);
    return COMMAND_DONE;
}

/* Running. */

/* Reads the options, and hands the feed to `use`. */
static int feed_with(const struct invocation *invocation,
                     int (*use)(struct engine_run *run, const struct feed *feed)) {
    struct feed feed = {.url = curl_url()};
    CHECK(feed.url != NULL);
    struct engine_run run;
    engine_begin(invocation, &run);
    struct list_set_draft draft = {0};
    struct list_set set = {0};
    int code = feed_is_set(invocation) ? feed_read_set(&run, &draft, &set, &feed) : feed_read_options(&run, &feed);
    feed.convert.file = feed.name;
    feed.convert.skips = true;
    feed.convert.is_page = true;
    /* The next page may replace or retract what this one says, and must not outrun the group. */
    feed.convert.ack = "committed";
    if (code == COMMAND_DONE) code = use(&run, &feed);
    client_close(run.importer.client);
    list_set_draft_free(&draft);
    json_decref(feed.filter);
    curl_url_cleanup(feed.url);
    return code;
}

static int feed_run_once(struct engine_run *run, const struct feed *feed) {
    struct feed_outcome outcome;
    int code = engine_connect(run);
    if (code != COMMAND_DONE) return code;
    confined_catch_interrupts();
    code = engine_exit(run, feed_run(feed, &outcome));
    struct run_result result = {.is_skipped = outcome.is_skipped,
                                .served = outcome.served,
                                .pause_s = outcome.pause_s,
                                .lists_count = outcome.lists_count,
                                .support = outcome.support,
                                .needs_network = outcome.needs_network,
                                .has_worked = outcome.has_worked};
    memcpy(result.lists, outcome.lists, sizeof result.lists);
    run_note_send(&result);
    return code;
}

static int feed_work(const struct invocation *invocation) { return feed_with(invocation, feed_run_once); }

static void feed_add_set(const struct invocation *invocation, const struct list_set *set, struct confined_job *job) {
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (invocation->repeats[i].option == FEED_LISTS) confined_add(job, invocation->repeats[i].value);
    for (const struct set_list *list = set->lists; list < set->lists + set->count; list++) {
        const char *const places[] = {list->place, list->access.secret_file, list->access.ca_file,
                                      list->access.certificate_file};
        for (size_t i = 0; i < sizeof places / sizeof places[0] && list->slip == NULL; i++)
            confined_add(job, places[i]);
    }
    confined_add(job, option_text(invocation, CONVERT_MODEL, NULL));
}

static void feed_begin_broker(const struct invocation *invocation, const struct list_set *set,
                              struct broker *ret_broker) {
    static const uint32_t places[] = {FEED_TAXII, FEED_MISP, FEED_AUTH, FEED_CA, FEED_CERT, CONVERT_MODEL};
    const char *path = feed_path(invocation);
    broker_begin(invocation, ret_broker);
    if (set != NULL) {
        feed_add_set(invocation, set, &ret_broker->job);
        return;
    }
    confined_add(&ret_broker->job, path != NULL ? path : option_text(invocation, FEED_LIST, NULL));
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++)
        confined_add(&ret_broker->job, option_text(invocation, places[i], NULL));
}

/* Returns the run's exit status. Stopping a feed is no failure of it. */
static int feed_note_run(const struct broker *broker, const struct feed *feed, int code) {
    const struct convert *convert = &feed->convert;
    const struct run_note note = {.topic = convert->wish.topic != NULL ? convert->wish.topic : TOPIC_THREATS,
                                  .name = convert->source != NULL ? convert->source : feed->source,
                                  .kind = convert->source != NULL ? "feed" : "platform",
                                  .origin = feed->name,
                                  .set = feed->set,
                                  .repeats = true,
                                  .every_s = num_max_u64(feed->every_s, feed->interval_s)};
    if (feed->is_removed) return code == COMMAND_DONE ? run_note_remove(broker->client, note.topic, note.name) : code;
    if (!convert->is_dry && (code == COMMAND_DONE || !interrupt_seen())) run_note_post(broker, &note, code);
    return code;
}

/* A sandbox with a network takes 65,000 system calls, and most runs of a set download nothing. So a child without one goes first. */
static int feed_run_child(struct broker *broker, const struct feed *feed) {
    broker->job.is_offline =
        feed->set != NULL && !feed->is_urgent && broker->job.sandbox.has_network && !broker->job.reads_stream;
    int code = broker_run(broker, feed_work);
    if (!broker->job.is_offline || !run_note_receive(broker).needs_network) return code;
    broker->job.is_offline = false;
    return broker_run(broker, feed_work);
}

/* With --every, a failed run is reported and the next one resumes it. Each run has a new child, which sees renewed
 * certificates and forgets whatever a server did to the last one. */
static int feed_follow(struct engine_run *run, const struct feed *feed) {
    struct broker broker;
    feed_begin_broker(run->invocation, feed->set, &broker);
    int code = broker_connect(&broker, true);
    if (code == COMMAND_DONE) interrupt_catch();
    while (code == COMMAND_DONE) {
        code = feed_note_run(&broker, feed, feed_run_child(&broker, feed));
        uint64_t pause_s = num_min_u64(run_note_receive(&broker).pause_s, FEED_DAY_S);
        (void)fflush(stdout);
        if (feed->every_s == 0 || feed->is_removed || broker.job.is_refused) break;
        code = COMMAND_DONE;
        if (!feed_sleep(&run->importer, num_max_u64(feed->every_s, pause_s))) break;
    }
    broker_end(&broker);
    return code;
}

/* A set's files are the owner's, and say what the sandbox may read, so the child reads them before it enters. */
static int feed_main(const struct invocation *invocation) {
    struct broker broker;
    struct list_set_draft draft = {0};
    struct list_set set = {0};
    if (!confined_is_child()) return feed_with(invocation, feed_follow);
    int code = feed_is_set(invocation) ? feed_describe_set(invocation, &draft, &set) : COMMAND_DONE;
    feed_begin_broker(invocation, feed_is_set(invocation) ? &set : NULL, &broker);
    if (code == COMMAND_DONE) code = broker_run(&broker, feed_work);
    list_set_draft_free(&draft);
    return code;
}

const struct command command_feed = {
    .name = "feed",
    .arguments = "MEMBER_DIR",
    .help = "Keep importing a block list, a TAXII collection or a MISP server",
    .more =
        "Give --list, --taxii or --misp. "
        "With several --list, or --lists, it reports what enough of them have; --auth, --auth-header, --user, --cert, --ca and --interval then follow the --list that they are for. "
        "Each run fetches what is new and imports it page by page, as `credimus import` would. "
        "A run that is stopped resumes where it left off. "
        "Without --ask, only subjects that already have a question are imported.",
    .options = feed_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .confines = true,
    .run = feed_main,
};
