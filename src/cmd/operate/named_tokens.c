/* credimus token add, revoke and list: the named tokens in a member's directory (home/token_file.h). */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "client/connection.h"
#include "cmd/commands.h"
#include "cmd/operate/audit_reader.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"
#include "home/keys.h"
#include "home/owner.h"
#include "home/token_file.h"

#define SECOND_US UINT64_C(1000000)

/* The file, while a command works on it. */
struct roll {
    const struct invocation *invocation;
    char path[CONFIG_PATH_BYTES];
    struct token_table table;
    uint64_t now_us;
    int lock;
};

static int roll_refuse(const struct roll *roll, enum status status, const struct config_detail *detail) {
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(roll->invocation, status_name(status), "%s", detail->text);
}

/* Call roll_close whatever it returns. */
static int roll_open(const struct invocation *invocation, bool changes, struct roll *ret_roll) {
    struct config_detail detail;
    *ret_roll = (struct roll){.invocation = invocation, .now_us = command_wall_us(), .lock = -1};
    if (node_config_is_misplaced(invocation->arguments[0], &detail))
        return roll_refuse(ret_roll, STATUS_NOT_FOUND, &detail);
    if (config_path(invocation->arguments[0], TOKENS_FILE, ret_roll->path, sizeof ret_roll->path) != STATUS_OK)
        return command_misuse(invocation, "the path of the member's directory is too long");
    enum status status = changes ? token_file_lock(ret_roll->path, true, &ret_roll->lock, &detail) : STATUS_OK;
    if (status == STATUS_OK) status = token_file_load(ret_roll->path, &ret_roll->table, &detail);
    return roll_refuse(ret_roll, status, &detail);
}

static int roll_compare_names(const void *a, const void *b) {
    return strcmp(((const struct api_token *)a)->name, ((const struct api_token *)b)->name);
}

static void roll_sort(struct roll *roll) {
    CHECK(roll->table.at != NULL);
    qsort(roll->table.at, roll->table.count, sizeof *roll->table.at, roll_compare_names);
}

static int roll_save(struct roll *roll) {
    struct config_detail detail;
    roll_sort(roll);
    return roll_refuse(roll, token_file_save(roll->path, &roll->table, &detail), &detail);
}

static void roll_close(struct roll *roll) {
    free(roll->table.at);
    if (roll->lock >= 0) (void)close(roll->lock);
}

static struct api_token *roll_find(const struct roll *roll, const char *name) {
    for (uint32_t i = 0; i < roll->table.count; i++)
        if (strcmp(roll->table.at[i].name, name) == 0) return &roll->table.at[i];
    return NULL;
}

/* --- add --- */

enum {
    OPTION_ROLE,
    OPTION_EXPIRES,
    OPTION_TOPICS,
    OPTION_TLP,
    OPTION_OUTPUT,
    OPTION_KINDS,
    OPTION_MAX_FOR,
    OPTION_MAX_AREA,
    OPTION_AMEND
};

static const struct option_spec token_add_options[] = {
    {"role", "list|own|read|report|report,list|report,own|enrol|station|write|admin", "what it may do; required", 0},
    {"expires", "TIME", "when it stops working, like 90d or 2027-01-01T00:00:00Z (default: never)", 0},
    {"topics", "A,B", "for any role but admin: only these topics (default: any, but " TOPIC_THREATS " for report)",
     0},
    {"tlp", "green|amber|amber+strict|red",
     "for the role list: the strictest marking that it may see (default green)", 0},
    {"output", "FILE", "write the token to this new file, with mode 0600, instead of printing it", 'o'},
    {"kinds", "addresses|any", "for the role report: only single addresses and /64s, or any subject (default any)",
     0},
    {"max-for", "TIME", "for the role report: longer bans are shortened to this (default: the topic's lifetime)", 0},
    {"max-area", "COUNT",
     "for the role report: IPv4 addresses and IPv6 /48s that it may have banned at once (default 1048576)", 0},
    {"amend", NULL, "give the existing token of this name those three bounds; it stays the same token", 0},
    {0},
};

/* The file keeps whole seconds, so this rounds down. */
static int token_take_expiry(const struct invocation *invocation, struct api_token *token) {
    const char *text = option_text(invocation, OPTION_EXPIRES, NULL);
    const uint64_t longest_us = UINT64_C(100) * 366 * 86400 * SECOND_US;
    uint64_t time_us = 0;
    if (text == NULL) return COMMAND_DONE;
    if (options_duration(text, &time_us) == STATUS_OK)
        time_us += token->created_us;
    else if (rfc3339_read(slice_of_text(text), &time_us) != STATUS_OK)
        return command_misuse(
            invocation, "--expires takes a time like 2027-01-01T00:00:00Z, or how long like 90d, not \"%s\"", text);
    token->expires_us = time_us - time_us % SECOND_US;
    if (token->expires_us > token->created_us && token->expires_us - token->created_us <= longest_us)
        return COMMAND_DONE;
    return command_misuse(invocation, "--expires must lie in the next 100 years");
}

static int token_take_scope(const struct invocation *invocation, struct api_token *token) {
    const char *rest = option_text(invocation, OPTION_TOPICS, token->role == ROLE_REPORT ? TOPIC_THREATS : NULL),
               *marking;
    if ((token->role == ROLE_ADMIN && rest != NULL) ||
        (!token_has_marking(token) && option_given(invocation, OPTION_TLP)))
        return command_misuse(
            invocation,
            "--topics and --tlp need --role list; read, report, station and write take only --topics, and admin sees everything");
    if (token->role == ROLE_STATION && rest == NULL)
        return command_misuse(invocation, "the role station needs --topics, the topics that it reports to");
    int code = option_word(invocation, OPTION_TLP, marking_names, marking_names[MARKING_GREEN], &marking);
    while (code == COMMAND_DONE && marking_names[token->marking] != marking) token->marking++;
    while (code == COMMAND_DONE && rest != NULL) {
        size_t bytes = strcspn(rest, ",");
        if (token->topics.count == TOKEN_TOPICS_MAX || !topic_name_valid(slice_of(rest, bytes)))
            return command_misuse(invocation, "--topics takes up to %d names of topics, like threats,phishing",
                                  TOKEN_TOPICS_MAX);
        memcpy(token->topics.names[token->topics.count++], rest, bytes);
        rest = rest[bytes] == ',' ? rest + bytes + 1 : NULL;
    }
    return code;
}

static bool token_has_bound_options(const struct invocation *invocation) {
    return option_given(invocation, OPTION_KINDS) || option_given(invocation, OPTION_MAX_FOR) ||
           option_given(invocation, OPTION_MAX_AREA);
}

/* A bound that is not given stays as it is. */
static int token_take_bounds(const struct invocation *invocation, struct api_token *token) {
    static const char *const kinds[] = {"addresses", "any", NULL};
    struct token_bounds *bounds = &token->bounds;
    const char *length = option_text(invocation, OPTION_MAX_FOR, NULL), *kind;
    uint64_t for_us = bounds->for_s * SECOND_US;
    if (token->role != ROLE_REPORT && token_has_bound_options(invocation))
        return command_misuse(invocation, "--kinds, --max-for and --max-area are for the role report");
    if (length != NULL && options_duration(length, &for_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "max-for", length);
    bounds->for_s = for_us / SECOND_US;
    if (length != NULL && (bounds->for_s == 0 || bounds->for_s > UINT32_MAX))
        return command_misuse(invocation, "--max-for must lie between a second and 100 years");
    int code = option_word(invocation, OPTION_KINDS, kinds, kinds[!bounds->only_addresses], &kind);
    if (code != COMMAND_DONE) return code;
    bounds->only_addresses = kind == kinds[0];
    return option_number(invocation, OPTION_MAX_AREA, 1, TOKEN_AREA_MAX, bounds->area, &bounds->area);
}

static int token_take_options(const struct invocation *invocation, struct api_token *token) {
    const char *name = invocation->arguments[1], *role = option_text(invocation, OPTION_ROLE, NULL);
    if (!token_name_valid(name))
        return command_misuse(
            invocation,
            "a token's name is a lower-case letter, then up to %d such letters, digits and any of -_.@, and is not that of a token file",
            TOKEN_NAME_BYTES_MAX - 1);
    *token = (struct api_token){.role = ROLE_LIST, .created_us = command_wall_us()};
    (void)snprintf(token->name, sizeof token->name, "%s", name);
    if (role == NULL)
        return command_misuse(invocation, "missing option: --role list, read, report, station, write or admin");
    if (!token_take_role(role, token)) return option_word(invocation, OPTION_ROLE, role_names, NULL, &role);
    int code = token_take_expiry(invocation, token);
    if (code == COMMAND_DONE) code = token_take_bounds(invocation, token);
    return code == COMMAND_DONE ? token_take_scope(invocation, token) : code;
}

static int roll_place(struct roll *roll, const struct api_token *token) {
    enum status status = token_place(&roll->table, token, roll->now_us);
    if (status == STATUS_CONFLICT)
        return command_refuse(roll->invocation, status_name(status),
                              "the token \"%s\" exists; revoke it first, or choose another name", token->name);
    if (status == STATUS_OK) return COMMAND_DONE;
    return command_refuse(roll->invocation, status_name(status),
                          "a member has at most %d valid tokens; revoke one first", TOKENS_MAX);
}

/* The caller's file comes first, so that no token is in force that nobody has. */
static int roll_add(struct roll *roll, struct api_token *token, const char *secret) {
    char line[CONFIG_TOKEN_CHARACTERS + 2];
    const char *output = option_text(roll->invocation, OPTION_OUTPUT, NULL);
    sha256_of(slice_of_text(secret), &token->hash);
    (void)snprintf(line, sizeof line, "%s\n", secret);
    int code = roll_place(roll, token);
    if (code == COMMAND_DONE && output != NULL) code = output_keep(roll->invocation, output, slice_of_text(line));
    crypto_wipe(line, sizeof line);
    if (code != COMMAND_DONE) return code;
    code = roll_save(roll);
    if (code != COMMAND_DONE && output != NULL) (void)OWNER_CALL(output, unlink(output));
    return code;
}

static void token_print_added(const struct invocation *invocation, const struct api_token *token,
                              const char *secret) {
    const char *output = option_text(invocation, OPTION_OUTPUT, NULL);
    if (invocation->json) {
        json_t *json = token_file_describe(token);
        if (output == NULL) MUST(json_object_set_new(json, "token", json_string(secret)));
        command_print_json(json, 0);
    } else if (output != NULL) {
        (void)printf("%s holds the %s token \"%s\", which works from now on\n", output, token_role_name(token),
                     token->name);
    } else {
        (void)printf("%s\n", secret);
    }
}

static int roll_amend(struct roll *roll, const char *name) {
    const struct invocation *invocation = roll->invocation;
    struct api_token *token = roll_find(roll, name);
    if (token == NULL || token_state_at(token, roll->now_us) != TOKEN_VALID)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "no valid token has that name; list them with: credimus token list %s",
                              invocation->arguments[0]);
    int code = token_take_bounds(invocation, token);
    return code == COMMAND_DONE ? roll_save(roll) : code;
}

static int token_run_amend(const struct invocation *invocation) {
    const char *name = invocation->arguments[1];
    struct roll roll;
    bool has_others = false;
    for (uint32_t option = OPTION_ROLE; option <= OPTION_OUTPUT; option++)
        has_others |= option_given(invocation, option);
    if (has_others || !token_has_bound_options(invocation))
        return command_misuse(invocation, "--amend takes --kinds, --max-for or --max-area, and nothing else");
    int code = roll_open(invocation, true, &roll);
    if (code == COMMAND_DONE) code = roll_amend(&roll, name);
    if (code == COMMAND_DONE && invocation->json) command_print_json(token_file_describe(roll_find(&roll, name)), 0);
    if (code == COMMAND_DONE && !invocation->json)
        (void)printf("the token \"%s\" has these bounds from now on\n", name);
    roll_close(&roll);
    return code;
}

static int token_run_add(const struct invocation *invocation) {
    char secret[CONFIG_TOKEN_CHARACTERS + 1];
    struct api_token token = {0};
    struct roll roll;
    if (option_given(invocation, OPTION_AMEND)) return token_run_amend(invocation);
    int code = token_take_options(invocation, &token);
    if (code != COMMAND_DONE) return code;
    token_draw(secret);
    code = roll_open(invocation, true, &roll);
    if (code == COMMAND_DONE) code = roll_add(&roll, &token, secret);
    roll_close(&roll);
    if (code == COMMAND_DONE) token_print_added(invocation, &token, secret);
    crypto_wipe(secret, sizeof secret);
    return code;
}

/* --- revoke --- */

static int roll_revoke(struct roll *roll, const char *name) {
    const struct invocation *invocation = roll->invocation;
    struct api_token *token = roll_find(roll, name);
    for (unsigned role = ROLE_READ; role <= ROLE_ADMIN; role++)
        if (role_files[role] != NULL && strcmp(name, role_files[role]) == 0)
            return command_refuse(
                invocation, status_name(STATUS_BAD_VALUE),
                "%s is a token file; replace it with `credimus token new %s/%s`, and reload the member", name,
                invocation->arguments[0], name);
    if (token == NULL)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "no token has that name; list them with: credimus token list %s",
                              invocation->arguments[0]);
    if (token->revoked_us == 0) token->revoked_us = roll->now_us;
    return roll_save(roll);
}

int command_revoke_token(const struct invocation *invocation) {
    struct roll roll;
    int code = roll_open(invocation, true, &roll);
    if (code == COMMAND_DONE) code = roll_revoke(&roll, invocation->arguments[1]);
    roll_close(&roll);
    return code;
}

enum { OPTION_ENROLLED };

static const struct option_spec token_revoke_options[] = {
    {"enrolled", NULL, "NAME is a line for hosts, or a host: revoke that line, and every token that it has made", 0},
    {0},
};

/* Adds their names to the array. */
static void roll_revoke_enrolled(struct roll *roll, const struct api_token *named, json_t *names) {
    const uint8_t *line = named->is_enrolled ? named->enrolled_by : named->hash.bytes;
    for (struct api_token *token = roll->table.at; token < roll->table.at + roll->table.count; token++) {
        const uint8_t *its = token->is_enrolled ? token->enrolled_by : token->hash.bytes;
        if (token == named || token->revoked_us != 0 || memcmp(its, line, TOKEN_LINE_BYTES) != 0) continue;
        token->revoked_us = roll->now_us;
        MUST(json_array_append_new(names, json_string(token->name)));
    }
}

static void token_print_revoked(const struct roll *roll, const char *name, json_t *others) {
    if (roll->invocation->json) {
        json_t *json = token_file_describe(roll_find(roll, name));
        if (option_given(roll->invocation, OPTION_ENROLLED)) MUST(json_object_set(json, "also_revoked", others));
        command_print_json(json, 0);
        return;
    }
    (void)printf("the token \"%s\" is revoked\n", name);
    for (size_t i = 0; i < json_array_size(others); i++)
        (void)printf("the token \"%s\" is revoked\n", json_string_value(json_array_get(others, i)));
}

static int token_run_revoke(const struct invocation *invocation) {
    const char *name = invocation->arguments[1];
    struct roll roll;
    json_t *others = json_array();
    int code = roll_open(invocation, true, &roll);
    if (code == COMMAND_DONE && option_given(invocation, OPTION_ENROLLED) && roll_find(&roll, name) != NULL)
        roll_revoke_enrolled(&roll, roll_find(&roll, name), others);
    if (code == COMMAND_DONE) code = roll_revoke(&roll, name);
    if (code == COMMAND_DONE) token_print_revoked(&roll, name, others);
    json_decref(others);
    roll_close(&roll);
    return code;
}

/* --- list --- */

/* `context` has the tokens by name. Lines from before a token was made are those of an earlier one. */
static bool roll_note_use(void *context, json_t *line, uint64_t time_us) {
    char time[RFC3339_BYTES];
    json_t *row = json_object_get(context, reply_text(line, "token", ""));
    if (row != NULL && strcmp(rfc3339_put(time_us, RFC3339_SECONDS, time), reply_text(row, "created", "")) >= 0)
        MUST(json_object_set_new(row, "last_used", json_string(time)));
    return true;
}

/* By name, the token files first. */
static json_t *roll_describe(struct roll *roll) {
    json_t *rows = json_object();
    for (unsigned role = ROLE_ADMIN; role >= ROLE_READ; role--) {
        char path[CONFIG_PATH_BYTES];
        const char *name = role_files[role];
        if (name != NULL && config_path(roll->invocation->arguments[0], name, path, sizeof path) == STATUS_OK &&
            access(path, F_OK) == 0)
            MUST(json_object_set_new(
                rows, name,
                json_pack("{s:s, s:s, s:s}", "name", name, "role", role_name((enum role)role), "state", "file")));
    }
    roll_sort(roll);
    for (const struct api_token *token = roll->table.at; token < roll->table.at + roll->table.count; token++) {
        json_t *row = token_file_describe(token);
        MUST(json_object_set_new(row, "state", json_string(token_state_name(token_state_at(token, roll->now_us)))));
        MUST(json_object_set_new(rows, token->name, row));
    }
    return rows;
}

static void token_print_row(const json_t *row, int columns, int role_columns) {
    const json_t *topics = json_object_get(row, "topics");
    const char *marking = reply_text(row, "marking", NULL);
    (void)printf("%-*s  %-*s  %-7s  %-20s  %-*s", columns, reply_text(row, "name", ""), role_columns,
                 reply_text(row, "role", ""), reply_text(row, "state", ""),
                 reply_text(row, "revoked", reply_text(row, "expires", "-")),
                 marking != NULL || topics != NULL ? 22 : 0, reply_text(row, "last_used", "-"));
    for (size_t i = 0; i < json_array_size(topics); i++)
        (void)printf("%s%s", json_string_value(json_array_get(topics, i)),
                     marking != NULL || i + 1 < json_array_size(topics) ? ", " : "");
    if (marking != NULL) (void)printf("%sup to %s", topics == NULL ? "any, " : "", marking);
    (void)putchar('\n');
}

static void token_print_rows(json_t *rows, bool is_json) {
    json_t *list = json_array(), *row;
    const char *name;
    int columns = (int)strlen("NAME"), role_columns = (int)strlen("admin");
    json_object_foreach(rows, name, row) {
        MUST(json_array_append(list, row));
        if ((int)strlen(name) > columns) columns = (int)strlen(name);
        if ((int)strlen(reply_text(row, "role", "")) > role_columns)
            role_columns = (int)strlen(reply_text(row, "role", ""));
    }
    if (!is_json)
        (void)printf("%-*s  %-*s  STATE    %-20s  %-20s  TOPICS\n", columns, "NAME", role_columns, "ROLE", "UNTIL",
                     "LAST USED");
    for (size_t i = 0; !is_json && i < json_array_size(list); i++)
        token_print_row(json_array_get(list, i), columns, role_columns);
    if (is_json) command_print_json(json_pack("{s:O}", "tokens", list), 0);
    json_decref(list);
}

static int token_run_list(const struct invocation *invocation) {
    struct config_detail detail;
    struct roll roll;
    int code = roll_open(invocation, false, &roll);
    if (code == COMMAND_DONE) {
        json_t *rows = roll_describe(&roll);
        const unsigned kinds = 1u << AUDIT_WRITE | 1u << AUDIT_READ;
        code = roll_refuse(&roll, audit_read(invocation->arguments[0], kinds, roll_note_use, rows, &detail), &detail);
        if (code == COMMAND_DONE) token_print_rows(rows, invocation->json);
        json_decref(rows);
    }
    roll_close(&roll);
    return code;
}

const struct command command_token_add = {
    .name = "token add",
    .arguments = "MEMBER_DIR NAME",
    .help = "Create a named API token with a role, and print it",
    .more = "The role list sees only block lists and their certificates. read sees everything, reports too. "
            "write also asks, reports and retracts. admin also votes and reveals. "
            "report can only send bans, and report,list is for a host that also blocks.\n"
            "own, or report,own, is list for this member's own hosts: it also shows what the member reports.\n"
            "enrol lets hosts give themselves a token of the role report,own.\n"
            "The token works at once. The member keeps only its hash, so it can't be shown again.",
    .options = token_add_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = token_run_add,
};

const struct command command_token_revoke = {
    .name = "token revoke",
    .arguments = "MEMBER_DIR NAME",
    .help = "Revoke a named API token at once",
    .more = "Its event streams and waiting requests end too. What it has written stays; `credimus audit` shows that. "
            "To end a host's bans too, run `credimus report --take-back`.",
    .options = token_revoke_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = token_run_revoke,
};

const struct command command_token_list = {
    .name = "token list",
    .arguments = "MEMBER_DIR",
    .help = "List a member's API tokens, and when each was last used",
    .more = "The last use comes from the audit log, and is exact to an hour.",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = token_run_list,
};
