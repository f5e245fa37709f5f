/* credimus config: checks or shows a member's configuration.
 *
 * `check` goes through every file, so one run reports all problems; `show` lists the effective values and their
 * sources. Neither prints a secret or needs a running member. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/operate/reach.h"
#include "codec/rfc3339.h"
#include "home/config.h"
#include "ledger/ledger.h"
#include "recovery/directory_check.h"

enum { VALUE_BYTES = 2 * CONFIG_ADDRESS_BYTES };

/* --- check --- */

enum { OPTION_PEERS };

static const struct option_spec check_options[] = {
    {"peers", NULL, "also test the connection to each of the other members", 0},
    {0},
};

struct check {
    const struct invocation *invocation;
    struct node_config config;
    json_t *findings;
    json_t *peers; /* NULL if not requested, or already printed */
    uint32_t errors;
};

static void config_on_found(void *context, const struct directory_finding *found) {
    struct check *check = context;
    char text[sizeof(struct config_detail)];
    (void)screen_cleaned(found->sentence, text, sizeof text);
    if (check->invocation->json) {
        json_t *finding =
            json_pack("{s:s, s:b, s:s, s:s, s:s*}", "file", found->name, "ok", found->status == STATUS_OK, "error",
                      status_name(found->status), "detail", text, "remedy", found->remedy);
        CHECK(finding != NULL);
        MUST(json_array_append_new(check->findings, finding));
        return;
    }
    (void)printf("%-13s %s\n", found->name, found->status == STATUS_OK ? "ok" : text);
    if (found->remedy != NULL) (void)printf("%-13s without a backup, %s\n", "", found->remedy);
}

/* The name in the genesis. Only a running member knows who holds the place now. */
static const char *config_own_name(const struct node_config *config) {
    const char *name = config->genesis.member_names[config->member];
    return name[0] != '\0' ? screen_name(name) : "vacant in the genesis";
}

/* With --peers: one finding per other member. */
static int check_peers(struct check *check) {
    struct reach_row *rows = calloc(MEMBERS_MAX, sizeof *rows);
    uint32_t count;
    CHECK(rows != NULL);
    int code = reach_look(check->invocation, check->invocation->arguments[0], rows, &count);
    for (uint32_t i = 0; code == COMMAND_DONE && i < count; i++) {
        check->errors += rows[i].problem[0] != '\0';
        if (check->peers == NULL) {
            (void)printf("%-13s %s\n", rows[i].name, rows[i].problem[0] != '\0' ? rows[i].problem : "ok");
            continue;
        }
        json_t *peer = json_pack("{s:s, s:b, s:s}", "name", rows[i].name, "ok", rows[i].problem[0] == '\0', "detail",
                                 rows[i].problem);
        CHECK(peer != NULL);
        MUST(json_array_append_new(check->peers, peer));
    }
    free(rows);
    return code;
}

static int print_checked(struct check *check) {
    if (check->invocation->json) {
        json_t *json =
            json_pack("{s:b, s:O, s:O*}", "ok", check->errors == 0, "files", check->findings, "peers", check->peers);
        command_print_json(json, 0);
    } else if (check->errors == 0) {
        const struct node_config *config = &check->config;
        (void)printf("%s would start at place %u of %u (%s)\n", check->invocation->arguments[0], config->member,
                     node_config_places(config), config_own_name(config));
        if (!option_given(check->invocation, OPTION_PEERS))
            (void)printf("to test its connections to the other members: credimus config check %s --peers\n",
                         check->invocation->arguments[0]);
    }
    return check->errors == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static int config_run_check(const struct invocation *invocation) {
    struct config_detail detail;
    /* Programs get their finding for each file; a person needs only one line. */
    if (!invocation->json && node_config_is_misplaced(invocation->arguments[0], &detail))
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s", detail.text);
    struct check *check = calloc(1, sizeof *check);
    CHECK(check != NULL);
    check->invocation = invocation;
    check->findings = json_array();
    check->errors = directory_check(
        &(struct directory_check){invocation->arguments[0], DIRECTORY_FOR_START, config_on_found, check},
        &check->config);
    int code = COMMAND_DONE;
    if (option_given(invocation, OPTION_PEERS) && check->errors == 0) {
        if (invocation->json) check->peers = json_array();
        code = check_peers(check);
    }
    if (code == COMMAND_DONE) code = print_checked(check);
    json_decref(check->peers);
    json_decref(check->findings);
    free(check);
    return code;
}

/* --- show --- */

struct shown {
    const struct invocation *invocation;
    const struct node_config *config;
    json_t *rows;
};

static void show_row(struct shown *shown, const char *name, const char *origin, bool needs_restart,
                     const char *format, ...) __attribute__((format(printf, 5, 6)));

static void show_row(struct shown *shown, const char *name, const char *origin, bool needs_restart,
                     const char *format, ...) {
    char value[VALUE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(value, sizeof value, format, arguments);
    va_end(arguments);
    screen_clean(value);
    if (shown->rows != NULL) {
        json_t *row = json_pack("{s:s, s:s, s:s, s:b}", "name", name, "value", value, "origin", origin,
                                "needs_restart", needs_restart);
        CHECK(row != NULL);
        MUST(json_array_append_new(shown->rows, row));
    } else {
        (void)printf("%-19s %-34s %-20s %s\n", name, value, origin, needs_restart ? "restart" : "SIGHUP");
    }
}

static void value_of(const struct node_config *config, enum config_key key, char ret_value[VALUE_BYTES]) {
    switch (key) {
    case CONFIG_MEMBER:
        (void)snprintf(ret_value, VALUE_BYTES, "%u (%s)", config->member, config_own_name(config));
        return;
    case CONFIG_LISTEN: (void)snprintf(ret_value, VALUE_BYTES, "%s", config->listen); return;
    case CONFIG_API: (void)snprintf(ret_value, VALUE_BYTES, "%s", config->api); return;
    case CONFIG_LOG_LEVEL: (void)snprintf(ret_value, VALUE_BYTES, "%s", log_level_name(config->log_level)); return;
    case CONFIG_LOG_FORMAT: (void)snprintf(ret_value, VALUE_BYTES, "%s", log_format_name(config->log_format)); return;
    case CONFIG_REQUESTS: (void)snprintf(ret_value, VALUE_BYTES, "%u", config->requests_per_second); return;
    case CONFIG_DIAL: (void)snprintf(ret_value, VALUE_BYTES, "%s", config_dial_names[config->dial_announced]); return;
    case CONFIG_RETAIN: config_retain_text(config->retain, ret_value); return;
    case CONFIG_READERS: (void)snprintf(ret_value, VALUE_BYTES, "%s", config_readers_name(config->readers)); return;
    case CONFIG_PUBLIC_LISTS:
        (void)snprintf(ret_value, VALUE_BYTES, "none");
        for (size_t i = 0, at = 0; i < config->public_lists.count; i++, at = strlen(ret_value))
            (void)snprintf(ret_value + at, VALUE_BYTES - at, "%s%s", i > 0 ? ", " : "",
                           config->public_lists.names[i]);
        return;
    case CONFIG_TLS:
        if (!config_has_tls(config))
            (void)snprintf(ret_value, VALUE_BYTES, "none");
        else
            (void)snprintf(ret_value, VALUE_BYTES, "%.*s, %.*s", VALUE_BYTES / 2 - 2, config->tls.certificate,
                           VALUE_BYTES / 2 - 2, config->tls.key);
        return;
    case CONFIG_PEERS:
    case CONFIG_COMETBFT:
    case CONFIG_KEYS: break;
    }
    ret_value[0] = '\0';
}

static void show_peers(struct shown *shown, const char *origin) {
    const struct node_config *config = shown->config;
    for (uint32_t i = 0; i < node_config_places(config); i++) {
        char name[32];
        (void)snprintf(name, sizeof name, "peers[%u]", i);
        show_row(shown, name, origin, config_keys[CONFIG_PEERS].needs_restart, "%s",
                 config->peers[i][0] != '\0' ? config->peers[i] : "none");
    }
}

static void config_show_cometbft(struct shown *shown, const char *origin) {
    if (shown->config->genesis.engine != ENGINE_COMETBFT) return;
    show_row(shown, "cometbft.abci", origin, true, "%s", shown->config->cometbft.abci);
    show_row(shown, "cometbft.rpc", origin, true, "%s", shown->config->cometbft.rpc);
}

static void show_keys(struct shown *shown) {
    const struct node_config *config = shown->config;
    for (unsigned key = 0; key < CONFIG_KEYS; key++) {
        char origin[64] = "default";
        char value[VALUE_BYTES];
        if (config->lines[key] != 0) (void)snprintf(origin, sizeof origin, "%s:%u", CONFIG_FILE, config->lines[key]);
        if (key == CONFIG_PEERS) {
            show_peers(shown, origin);
            continue;
        }
        if (key == CONFIG_COMETBFT) {
            config_show_cometbft(shown, origin);
            continue;
        }
        value_of(config, (enum config_key)key, value);
        bool needs_restart = config_keys[key].needs_restart || (key == CONFIG_TLS && !config_has_tls(config));
        show_row(shown, config_keys[key].name, origin, needs_restart, "%s", value);
    }
}

static void show_genesis(struct shown *shown) {
    const struct genesis *genesis = &shown->config->genesis;
    char chain[2 * HASH_BYTES + 1];
    char created[RFC3339_BYTES];
    bytes_to_hex(shown->config->chain.bytes, HASH_BYTES, chain);
    rfc3339_put(genesis->created_us, RFC3339_MICROS, created);
    show_row(shown, "group", GENESIS_FILE, true, "%s", genesis->name);
    show_row(shown, "chain", GENESIS_FILE, true, "%s", chain);
    show_row(shown, "created", GENESIS_FILE, true, "%s", created);
    show_row(shown, "members", GENESIS_FILE, true, "%u", genesis_count(genesis));
    show_row(shown, "vacant", GENESIS_FILE, true, "%u", genesis->members - genesis_count(genesis));
    show_row(shown, "threshold", GENESIS_FILE, true, "%u/%u", genesis->threshold.numerator,
             genesis->threshold.denominator);
    show_row(shown, "state_bytes_max", GENESIS_FILE, true, "%llu", (unsigned long long)genesis->state_bytes_max);
}

/* Shows only whether it exists. */
static void show_secret(struct shown *shown, const char *name, bool needs_restart) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    if (config_path(shown->config->directory, name, path, sizeof path) != STATUS_OK || stat(path, &about) != 0) {
        show_row(shown, name, name, needs_restart, "none");
    } else {
        show_row(shown, name, name, needs_restart, "not shown, mode %04o", (unsigned)(about.st_mode & 07777));
    }
}

static int print_shown(struct shown *shown) {
    if (!shown->invocation->json) (void)printf("%-19s %-34s %-20s %s\n", "NAME", "VALUE", "FROM", "APPLIED BY");
    show_keys(shown);
    show_genesis(shown);
    show_secret(shown, KEY_FILE, true);
    show_secret(shown, KEY_NEXT_FILE, false);
    show_secret(shown, KEY_OLD_FILE, false);
    show_secret(shown, TOKEN_FILE, false);
    show_secret(shown, TOKEN_WRITE_FILE, false);
    show_secret(shown, TOKEN_READ_FILE, false);
    if (shown->rows != NULL) command_print_json(json_incref(shown->rows), 0);
    return COMMAND_DONE;
}

static int config_run_show(const struct invocation *invocation) {
    struct config_detail detail;
    struct node_config *config = calloc(1, sizeof *config);
    CHECK(config != NULL);
    struct shown shown = {.invocation = invocation, .config = config, .rows = invocation->json ? json_array() : NULL};
    enum status status = node_config_load_public(invocation->arguments[0], config, &detail);
    int code = status == STATUS_OK ? print_shown(&shown)
                                   : command_refuse(invocation, status_name(status), "%s", detail.text);
    json_decref(shown.rows);
    free(config);
    return code;
}

const struct command command_config_check = {
    .name = "config check",
    .arguments = "MEMBER_DIR",
    .help = "Check a member's files without starting it",
    .more =
        "Each problem is reported with its file, line and fix, and makes the exit status 1. "
        "The ledger is not opened; use `credimus log --check` for that.\n"
        "--peers also explains why another member can't be reached (firewall, address, key, different genesis) and reports clocks that disagree.",
    .options = check_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = config_run_check,
};

const struct command command_config_show = {
    .name = "config show",
    .arguments = "MEMBER_DIR",
    .help = "Show a member's settings and where each comes from",
    .more = "The last column says how to apply a change: send SIGHUP to the running member, or restart it. "
            "Secrets are never shown.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = config_run_show,
};
