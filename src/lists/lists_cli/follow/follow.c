/* credimus follow: reads the options, opens what needs rights, gives those up, and runs a follower (follow/follower.h). */
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/trusting.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "client/cleartext.h"
#include "follow/vitals.h"
#include "home/keys.h"
#include "home/log.h"
#include "lists_cli/follow/allow_watch.h"
#include "lists_cli/follow/outlet_kinds.h"

enum {
    OPTION_GENESIS,
    OPTION_STATE,
    OPTION_TOPIC,
    OPTION_OWN,
    OPTION_ROSTER,
    OPTION_CA,
    OPTION_ONCE,
    OPTION_INTERVAL,
    OPTION_MAX_AGE,
    OPTION_EXPIRE,
    OPTION_MAX_DOWNLOAD,
    OPTION_METRICS,
    OPTION_METRICS_FILE,
    OPTION_VERBOSE,
    OPTION_LOG_CHANGES,
    OPTION_PUBLISH,
    OPTION_PUBLISH_MARKING,
    OPTION_OUTPUT,
};

static const struct option_spec options[] = {
    TRUSTING_OPTION,
    {"state", "DIR", "keep the list here, so that a restart needs no network", 0},
    {"topic", "NAME", "follow this topic's list (default: " TOPIC_THREATS ")", 0},
    {"own", NULL,
     "the first URL is this host's own member: also block what it alone reports, obey its allow list and objections, and follow it into a successor",
     0},
    PINNED_OPTION,
    {"ca", "FILE", "trust these certificate authorities for https:// instead of the system's", 0},
    {"once", NULL, "catch up, bring the outputs up to date, and exit", 0},
    {"interval", "TIME", "how often to ask a source that can't wait for changes (default: 5s)", 0},
    {"max-age", "TIME", "raise the alarm when the list is older, and begin with none that is (default: 1h)", 0},
    {"expire", "TIME|never", "block nothing when the list is older (default: 7d)", 0},
    {"max-download", "MB", "refuse a larger answer (default: 256)", 0},
    {"metrics", "ADDRESS", "serve metrics for Prometheus here, like 127.0.0.1:9101", 0},
    {"metrics-file", "FILE", "keep them in this file, for the node exporter", 0},
    {"verbose", NULL, "log every new height", 0},
    {"log-changes", NULL, "log each entry that comes or goes, and each that the owner frees", 0},
    {"publish", "DIR", "keep a mirror here: static files from which others can follow", 0},
    {"publish-marking", "green|amber|amber+strict|red",
     "the strictest marking that the mirror may hold (default: green)", 0},
    {"output", "FILE", "keep the list in this file", 'o'},
    {"format", LIST_OUTPUT_FORMATS, "the format of that file (default: list)", 0},
    {"hook", "COMMAND", "run this shell command when that file has changed, and at the start; $LIST names it", 0},
    {"nftables", NULL, "drop packets from listed addresses, in a table of its own; takes CAP_NET_ADMIN", 0},
    {"nftables-table", "TABLE", "instead only fill sets in this table of the family inet, for your own rules", 0},
    {"nftables-name", "NAME", "name the table and the sets after this (default: the topic)", 0},
    {"observe", NULL, "drop nothing, and only record what would be dropped", 0},
    {"ports", "PORT,...|all", "drop only TCP and UDP to these ports, or ranges like 6000-6010 (default: all packets)",
     0},
    {"spare", "[untracked-]replies,ssh[:PORT]",
     "don't drop replies to this host's connections, or SSH sessions that are open", 0},
    {"spare-port", "PORT,...", "never drop TCP to these ports, such as those of a member on this machine", 0},
    {"bouncers", "ADDRESS", "answer CrowdSec's bouncers here, like 127.0.0.1:8081", 0},
    {"bouncer-keys", "FILE", "their keys, one a line", 0},
    {"bouncer-lease", "TIME", "how long they keep a decision that is not renewed (default: 24h)", 0},
    {"bouncer-keep", NULL, "the firewall bouncer keeps decisions until they are removed, so renewals leave no gap",
     0},
    {"min-support", "N", "leave out entries with less support", 0},
    LIST_OUTPUT_OPTIONS,
    {0},
};

/* In the order in which they are told of a change. */
static const struct {
    const char *name;
    outlet_opener *open;
} follow_outlet_kinds[] = {
    {"nftables", nftables_outlet_open},
    {"bouncers", bouncers_outlet_open},
    {"file", file_outlet_open},
};

static const int follow_signals[] = {SIGHUP, SIGINT, SIGTERM};
enum { FOLLOW_SIGNALS = sizeof follow_signals / sizeof *follow_signals };
enum { FOLLOW_INTERVAL_MS_MIN = 10, FOLLOW_METRICS_FILE_PAUSE_MS = 10000 };

/* Everything large is here, on the heap. */
struct follow_case {
    struct list_follower follower; /* first, for its callbacks */
    const struct invocation *invocation;
    struct trusting trusting;
    char *sources[TURNS_SOURCES_MAX];
    struct own_feed own;
    struct lineage lineage;
    struct allow_watch allow;
    uv_loop_t loop;
    uv_signal_t signals[FOLLOW_SIGNALS];
    struct vitals_port *port;
    char *metrics; /* as last written */
    uint64_t metrics_due_ms;
};

static int follow_refuse(const struct invocation *invocation, enum status status,
                         const struct config_detail *detail) {
    if (status == STATUS_USAGE) return command_misuse(invocation, "%s", detail->text);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail->text);
}

/* Options. */

static int follow_take_time(const struct invocation *invocation, uint32_t option, const char *otherwise,
                            uint64_t *ret_us) {
    const char *text = option_text(invocation, option, otherwise);
    *ret_us = UINT64_MAX;
    if ((option == OPTION_EXPIRE && strcmp(text, "never") == 0) || options_duration(text, ret_us) == STATUS_OK)
        return COMMAND_DONE;
    return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, options[option].name, text);
}

static int follow_take_times(const struct invocation *invocation, struct list_follower *follower) {
    uint64_t interval_us = 0;
    int code = follow_take_time(invocation, OPTION_INTERVAL, "5s", &interval_us);
    if (code == COMMAND_DONE)
        code = follow_take_time(invocation, OPTION_MAX_AGE, "1h", &follower->settings.max_age_us);
    if (code == COMMAND_DONE) code = follow_take_time(invocation, OPTION_EXPIRE, "7d", &follower->expire_us);
    if (code != COMMAND_DONE) return code;
    follower->settings.interval_ms = interval_us / 1000;
    if (follower->settings.interval_ms < FOLLOW_INTERVAL_MS_MIN)
        return command_misuse(invocation, "--interval must be at least 0.01s");
    if (follower->expire_us >= follower->settings.max_age_us) return COMMAND_DONE;
    return command_misuse(invocation, "--expire must not be shorter than --max-age, so that the alarm comes first");
}

/* A mistake in a URL or a token is reported now, and not as a source that fails. */
static int follow_take_source(struct follow_case *run, const char *argument, uint64_t bytes_max) {
    struct turns_settings *settings = &run->follower.settings;
    struct config_detail detail;
    struct client *client = NULL;
    char *url = run->sources[settings->targets_count] = strdup(argument);
    CHECK(url != NULL);
    char *comma = strchr(url, ',');
    if (comma != NULL) *comma = '\0';
    for (uint32_t i = 0; i < settings->targets_count; i++)
        if (strcmp(settings->targets[i].url, url) == 0)
            return command_misuse(run->invocation, "%s is given twice", url);
    const struct fetcher_target target = {url, comma != NULL ? comma + 1 : NULL,
                                          option_text(run->invocation, OPTION_CA, options_ca(run->invocation)),
                                          bytes_max};
    settings->targets[settings->targets_count++] = target;
    enum status status = client_at_server(url, target.token, target.ca, &client, &detail);
    client_close(client);
    return follow_refuse(run->invocation, status == STATUS_OK ? STATUS_OK : STATUS_USAGE, &detail);
}

static int follow_take_options(struct follow_case *run, bool takes_sources) {
    const struct invocation *invocation = run->invocation;
    struct turns_settings *settings = &run->follower.settings;
    const char *topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS);
    uint64_t megabytes = 0;
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    if (!option_given(invocation, OPTION_STATE))
        return command_misuse(invocation, "missing option: --state DIR, where the list is kept");
    if (option_given(invocation, OPTION_PUBLISH_MARKING) && !option_given(invocation, OPTION_PUBLISH))
        return command_misuse(invocation, "--publish-marking needs --publish DIR");
    settings->topic = slice_of_text(topic);
    settings->line = invocation->line;
    run->follower.logs_changes = option_given(invocation, OPTION_LOG_CHANGES);
    settings->is_once = option_given(invocation, OPTION_ONCE);
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = follow_take_times(invocation, &run->follower);
    if (code == COMMAND_DONE)
        code = option_number(invocation, OPTION_MAX_DOWNLOAD, 1, FETCHER_BYTES_MAX >> 20, 256, &megabytes);
    for (uint32_t i = 0; takes_sources && code == COMMAND_DONE && i < invocation->arguments_count; i++)
        code = follow_take_source(run, invocation->arguments[i], megabytes << 20);
    return code;
}

static int follow_load_trust(struct follow_case *run) {
    struct trusting *given = &run->trusting;
    int code = trusting_load(run->invocation, OPTION_GENESIS, OPTION_ROSTER, given);
    if (code != COMMAND_DONE) return code;
    run->follower.given = &given->trust;
    run->follower.copy =
        copy_new(&(struct copy_trust){&given->genesis, given->pinned.trusted, run->follower.settings.topic});
    run->follower.outlets.copy = run->follower.copy;
    run->follower.outlets.host = &run->follower.allowed;
    return COMMAND_DONE;
}

static int follow_check_own(const struct follow_case *run) {
    const char *url = run->follower.settings.targets[0].url;
    if (!option_given(run->invocation, OPTION_OWN) || cleartext_is_safe(url)) return COMMAND_DONE;
    return command_misuse(
        run->invocation,
        "--own takes the word of %s, which anybody on the way could change; use https://, or a loopback address without a proxy",
        url);
}

static int follow_take_own(struct follow_case *run) {
    struct list_follower *follower = &run->follower;
    int code = follow_check_own(run);
    if (code != COMMAND_DONE || !option_given(run->invocation, OPTION_OWN)) return code;
    own_copy_init(&run->own.copy, &run->trusting.trust.chain, follower->settings.topic);
    lineage_init(&run->lineage, follower->copy);
    follower->settings.lineage = &run->lineage;
    follower->own = &run->own;
    follower->outlets.own = &run->own.copy;
    return COMMAND_DONE;
}

/* A rehearsal. */

static int follow_rehearse(struct follow_case *run, bool reads_files) {
    const struct invocation *invocation = run->invocation;
    if (invocation->help)
        return command_misuse(invocation, "with --help or -h, the follower would only print its help");
    for (uint32_t i = 0; i < invocation->arguments_count; i++)
        if (!options_is_url(invocation->arguments[i]))
            return command_misuse(invocation, "\"%.80s\" belongs to no option", invocation->arguments[i]);
    int code = follow_take_options(run, reads_files);
    if (code != COMMAND_DONE || !reads_files) return code;
    code = trusting_load(invocation, OPTION_GENESIS, OPTION_ROSTER, &run->trusting);
    trust_free(&run->trusting.trust);
    if (code == COMMAND_DONE) code = follow_check_own(run);
    return code == COMMAND_DONE ? allow_watch_open(&run->allow, invocation, &run->follower) : code;
}

/* The checks print what they refuse, which is no error of the caller's. */
bool follow_would_start(const struct invocation *invocation, bool reads_files, char ret_fault[OPTIONS_ERROR_BYTES]) {
    struct follow_case *run = calloc(1, sizeof *run);
    int errors = dup(STDERR_FILENO), nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    CHECK(run != NULL);
    run->invocation = invocation;
    if (errors >= 0 && nowhere >= 0) (void)dup2(nowhere, STDERR_FILENO);
    int code = follow_rehearse(run, reads_files);
    if (errors >= 0) (void)dup2(errors, STDERR_FILENO);
    if (errors >= 0) (void)close(errors);
    if (nowhere >= 0) (void)close(nowhere);
    if (code != COMMAND_DONE) (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES, "%s", command_last_error());
    for (size_t i = 0; i < TURNS_SOURCES_MAX; i++) free(run->sources[i]);
    free(run);
    return code == COMMAND_DONE;
}

/* What needs rights. */

static int follow_open_outlets(struct follow_case *run) {
    struct list_follower *follower = &run->follower;
    const struct outlet_site site = {.invocation = run->invocation,
                                     .loop = &run->loop,
                                     .state = follower->journal.directory,
                                     .topic = follower->settings.topic,
                                     .is_once = follower->settings.is_once,
                                     .outlets = &follower->outlets};
    for (size_t i = 0; i < sizeof follow_outlet_kinds / sizeof *follow_outlet_kinds; i++) {
        struct list_outlet *outlet = NULL;
        int code = follow_outlet_kinds[i].open(&site, &outlet);
        if (code != COMMAND_DONE) return code;
        if (outlet != NULL) outlets_add(&follower->outlets, follow_outlet_kinds[i].name, outlet);
    }
    return COMMAND_DONE;
}

static int follow_open_mirror(struct follow_case *run) {
    struct config_detail detail;
    const char *directory = option_text(run->invocation, OPTION_PUBLISH, NULL), *name;
    enum marking marking = MARKING_GREEN;
    int code = option_word(run->invocation, OPTION_PUBLISH_MARKING, marking_names, marking_names[marking], &name);
    if (code != COMMAND_DONE || directory == NULL) return code;
    marking = marking_named(name, marking);
    enum status status =
        mirror_open(directory, run->follower.settings.topic, marking, &run->follower.mirror, &detail);
    return follow_refuse(run->invocation, status, &detail);
}

static int follow_open_port(struct follow_case *run) {
    struct config_detail detail;
    const char *address = option_text(run->invocation, OPTION_METRICS, NULL);
    if (address == NULL) return COMMAND_DONE;
    return follow_refuse(run->invocation, vitals_listen(&run->loop, address, &run->follower, &run->port, &detail),
                         &detail);
}

/* A file is replaced through its directory. */
static int follow_give_up_rights(const struct invocation *invocation) {
    static const uint32_t written[] = {OPTION_STATE, OPTION_PUBLISH, OPTION_OUTPUT, OPTION_METRICS_FILE};
    char copies[sizeof written / sizeof *written][CONFIG_PATH_BYTES];
    const char *folders[sizeof written / sizeof *written];
    size_t count = 0;
    for (size_t i = 0; i < sizeof written / sizeof *written; i++) {
        if (!option_given(invocation, written[i])) continue;
        (void)snprintf(copies[i], sizeof copies[i], "%s", option_text(invocation, written[i], ""));
        folders[count] = written[i] == OPTION_STATE || written[i] == OPTION_PUBLISH ? copies[i] : dirname(copies[i]);
        if (!options_is_directory(folders[count]))
            return command_misuse(invocation, "--%s: %s is not a directory", options[written[i]].name,
                                  folders[count]);
        count++;
    }
    sandbox_limit_writing(folders, count);
    return COMMAND_DONE;
}

/* A state directory with a list and without this file is from a release that sent tokens anywhere. Its follower must go on unattended, so
 * the sources that it has now stay allowed. */
static void follow_allow_stored_sources(const struct list_follower *follower) {
    const char *directory = follower->journal.directory;
    char path[CONFIG_PATH_BYTES], urls[TURNS_SOURCES_MAX * CONFIG_PATH_BYTES] = "";
    struct writer writer = writer_of(urls, sizeof urls - 1);
    struct config_detail detail;
    size_t bytes;
    const bool has_list =
        config_path(directory, JOURNAL_LIST_FILE, path, sizeof path) == STATUS_OK && access(path, F_OK) == 0;
    if (config_path(directory, JOURNAL_CLEARTEXT_FILE, path, sizeof path) != STATUS_OK) return;
    const enum status status = file_read(path, false, urls, sizeof urls - 1, &bytes, &detail);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
        node_log(LOG_WARNING, "%s", detail.text);
        return;
    }
    if (status == STATUS_NOT_FOUND) {
        for (uint32_t i = 0; has_list && i < follower->settings.targets_count; i++) {
            const struct fetcher_target *target = &follower->settings.targets[i];
            if (target->token == NULL || cleartext_is_safe(target->url)) continue;
            writer_put_text(&writer, target->url);
            writer_put_text(&writer, "\n");
        }
        if (file_replace(path, 0600, writer_slice(&writer), &detail) != STATUS_OK)
            node_log(LOG_WARNING, "%s", detail.text);
    }
    cleartext_allow(urls);
}

static int follow_open_all(struct follow_case *run) {
    struct config_detail detail;
    enum status status =
        journal_open(&run->follower.journal, option_text(run->invocation, OPTION_STATE, ""), &detail);
    int code = follow_refuse(run->invocation, status, &detail);
    if (code == COMMAND_DONE) follow_allow_stored_sources(&run->follower);
    if (code == COMMAND_DONE) code = allow_watch_start(&run->allow, &run->loop);
    if (code == COMMAND_DONE && run->follower.settings.is_once) allow_watch_await_names(&run->allow);
    if (code == COMMAND_DONE) code = follow_open_outlets(run);
    if (code == COMMAND_DONE) code = follow_open_mirror(run);
    if (code == COMMAND_DONE) code = follow_open_port(run);
    return code == COMMAND_DONE ? follow_give_up_rights(run->invocation) : code;
}

/* Running. */

static void follow_write_metrics(struct follow_case *run) {
    const char *path = option_text(run->invocation, OPTION_METRICS_FILE, NULL);
    size_t bytes;
    if (path == NULL || uv_now(&run->loop) < run->metrics_due_ms) return;
    char *text = vitals_text(&run->follower, false, &bytes);
    if (run->metrics != NULL && strcmp(text, run->metrics) == 0) {
        free(text);
        return;
    }
    run->metrics_due_ms = uv_now(&run->loop) + FOLLOW_METRICS_FILE_PAUSE_MS;
    free(run->metrics);
    run->metrics = text;
    if (output_write(run->invocation, path, slice_of(text, bytes)) != COMMAND_DONE) text[0] = '\0';
}

static void follow_on_tick(struct list_follower *follower) {
    struct follow_case *run = (struct follow_case *)follower;
    allow_watch_look(&run->allow);
    follow_write_metrics(run);
}

static bool follow_accepts_sandbox(struct list_follower *follower, unsigned missing) {
    return confined_accepts(((struct follow_case *)follower)->invocation, missing);
}

static void follow_on_signal(uv_signal_t *handle, int number) {
    struct follow_case *run = handle->data;
    if (number != SIGHUP) {
        uv_stop(&run->loop);
        return;
    }
    allow_watch_read(&run->allow);
    turns_renew(run->follower.turns);
    if (run->follower.own != NULL) own_feed_renew(run->follower.own);
}

static int follow_until_stopped(struct follow_case *run) {
    for (size_t i = 0; i < FOLLOW_SIGNALS; i++) {
        MUST(uv_signal_init(&run->loop, &run->signals[i]));
        run->signals[i].data = run;
        MUST(uv_signal_start(&run->signals[i], follow_on_signal, follow_signals[i]));
    }
    log_configure(option_given(run->invocation, OPTION_VERBOSE) ? LOG_DEBUG : LOG_INFO, LOG_TEXT);
    run->follower.on_tick = follow_on_tick;
    run->follower.accepts_sandbox = follow_accepts_sandbox;
    bool is_well = follower_run(&run->follower, &run->loop);
    for (size_t i = 0; i < FOLLOW_SIGNALS; i++) uv_close((uv_handle_t *)&run->signals[i], NULL);
    return is_well ? COMMAND_DONE : COMMAND_REFUSED;
}

static void follow_close_all(struct follow_case *run) {
    struct list_follower *follower = &run->follower;
    if (run->port != NULL) vitals_close(run->port);
    allow_watch_close(&run->allow);
    outlets_close(&follower->outlets);
    (void)uv_run(&run->loop, UV_RUN_DEFAULT);
    (void)uv_loop_close(&run->loop);
    if (follower->mirror != NULL) mirror_close(follower->mirror);
    if (follower->journal.directory != NULL) journal_close(&follower->journal);
    if (follower->copy != NULL) copy_free(follower->copy);
    trust_free(&run->trusting.trust);
    own_copy_free(&run->own.copy);
    host_allowed_free(&follower->allowed);
    for (size_t i = 0; i < TURNS_SOURCES_MAX; i++) free(run->sources[i]);
    free(run->metrics);
    free(run);
}

static int follow_run(const struct invocation *invocation) {
    if (confined_is_child() && strcmp(invocation->arguments[0], ALLOW_WATCH_RESOLVER) == 0)
        resolver_serve(confined_socket());
    if (confined_is_child()) fetching_serve(confined_socket());
    struct follow_case *run = calloc(1, sizeof *run);
    CHECK(run != NULL);
    run->invocation = invocation;
    MUST(uv_loop_init(&run->loop));
    int code = follow_take_options(run, true);
    if (code == COMMAND_DONE) code = follow_load_trust(run);
    if (code == COMMAND_DONE) code = follow_take_own(run);
    if (code == COMMAND_DONE) code = allow_watch_open(&run->allow, invocation, &run->follower);
    if (code == COMMAND_DONE) code = follow_open_all(run);
    if (code == COMMAND_DONE) code = follow_until_stopped(run);
    follow_close_all(run);
    return code;
}

const struct command command_follow = {
    .name = "follow",
    .arguments = "URL[,TOKEN_FILE]... --genesis FILE --state DIR",
    .help = "Keep a verified copy of a list, and pass on each change at once",
    .more =
        "Each URL is a member or a mirror; name several, so that no single one can hold the list up.\n"
        "SIGHUP reads the allow list and the tokens again.\n"
        "With --once, exit status 1 means that no source answered, the list is too old, an output failed, or there are two histories.",
    .options = options,
    .arguments_min = 1,
    .arguments_max = TURNS_SOURCES_MAX,
    .confines = true,
    .run = follow_run,
};
