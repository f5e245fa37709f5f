#include "cli/client/local.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/client/settings_line.h"
#include "client/cleartext.h"
#include "home/directory.h"
#include "home/keys.h"
#include "subject/subject.h"

/* The machine. */

/* Whether this user may use the file. `mode` is that of access. */
static bool local_has(struct local_machine *machine, const char *path, int mode) {
    if (access(path, mode) == 0) return true;
    if (errno == EACCES) (void)snprintf(machine->denied, sizeof machine->denied, "%s", path);
    return false;
}

/* A member that `setup undo` has put away has a dot in its name. */
static void local_read_members(const char *root, struct local_machine *machine) {
    char folder[CONFIG_PATH_BYTES], directory[CONFIG_PATH_BYTES], file[CONFIG_PATH_BYTES];
    if (snprintf(folder, sizeof folder, "%s" DIRECTORY_PACKAGED, root) >= (int)sizeof folder) return;
    DIR *listing = local_has(machine, folder, R_OK) ? opendir(folder) : NULL;
    if (listing == NULL) return;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;) {
        if (strchr(entry->d_name, '.') != NULL ||
            config_path(folder, entry->d_name, directory, sizeof directory) != STATUS_OK ||
            config_path(directory, CONFIG_FILE, file, sizeof file) != STATUS_OK || !local_has(machine, file, R_OK))
            continue;
        machine->members++;
        memcpy(machine->member, directory, sizeof directory);
    }
    (void)closedir(listing);
}

/* Returns a fault, or NULL. The last assignment counts. */
static const char *local_take_setting(struct local_host *host, const char *name, char *value) {
    char *rest = NULL, *word = strtok_r(value, SETTINGS_BETWEEN, &rest);
    if (strcmp(name, "GENESIS") == 0) {
        host->genesis = word;
        return word != NULL && (word != value || *rest != '\0') ? "GENESIS= takes one file" : NULL;
    }
    struct local_words *words = strcmp(name, "MEMBERS") == 0   ? &host->members
                                : strcmp(name, "OPTIONS") == 0 ? &host->options
                                                               : NULL;
    if (words == NULL) return NULL;
    for (words->count = 0; word != NULL && words->count < LOCAL_WORDS_MAX;
         word = strtok_r(NULL, SETTINGS_BETWEEN, &rest))
        words->at[words->count++] = word;
    return word != NULL ? "it has too many words" : NULL;
}

const char *local_host_option(const struct local_host *host, const char *name) {
    for (uint32_t i = 0; i < host->options.count; i++) {
        if (strncmp(host->options.at[i], name, strlen(name)) != 0) continue;
        const char *rest = host->options.at[i] + strlen(name);
        if (*rest == '=') return rest + 1;
        if (*rest == '\0' && i + 1 < host->options.count) return host->options.at[i + 1];
    }
    return NULL;
}

void local_host_parse(struct local_host *host, const char *text) {
    (void)snprintf(host->settings, sizeof host->settings, "%s", text);
    host->fault = host->genesis = NULL;
    host->members.count = host->options.count = 0;
    host->fault_line = 1;
    for (size_t at = 0; host->settings[at] != '\0';) {
        const struct settings_row line = settings_line_read(host->settings + at);
        host->settings[at + line.value_end] = '\0';
        const char *fault = local_take_setting(host, line.name, host->settings + at + line.value);
        if (host->fault == NULL) host->fault = line.fault != NULL ? line.fault : fault;
        for (size_t end = at + line.bytes; at < end; at++)
            host->fault_line += host->fault == NULL && text[at] == '\n';
    }
    (void)snprintf(host->first, sizeof host->first, "%s", host->members.count > 0 ? host->members.at[0] : "");
    char *rest = host->members.count > 0 ? host->first : NULL;
    host->url = strsep(&rest, ",");
    host->token = rest;
    host->ca = local_host_option(host, "--ca");
}

static void local_read_host(const char *root, struct local_machine *machine) {
    struct local_host *host = &machine->host;
    struct config_detail detail;
    char path[CONFIG_PATH_BYTES];
    size_t bytes;
    if (snprintf(host->state, sizeof host->state, "%s" LOCAL_HOST_STATE, root) >= (int)sizeof host->state) return;
    (void)snprintf(path, sizeof path, "%s" LOCAL_HOST_SETTINGS, root);
    if (!local_has(machine, path, R_OK) ||
        file_read_text(path, machine->host_text, sizeof machine->host_text - 1, &bytes, &detail) != STATUS_OK)
        return;
    machine->host_text[bytes] = '\0';
    local_host_parse(host, machine->host_text);
    machine->is_broken_host = host->url == NULL || !options_is_url(host->url);
    machine->is_host =
        !machine->is_broken_host && (host->token == NULL || local_has(machine, host->token, R_OK) || errno != EACCES);
}

void local_machine_read(const char *root, struct local_machine *ret_machine) {
    memset(ret_machine, 0, sizeof *ret_machine);
    local_read_members(root, ret_machine);
    local_read_host(root, ret_machine);
}

const char *local_root(void) {
    const char *root = getenv(LOCAL_ROOT_VARIABLE);
    return root != NULL ? root : "";
}

const struct local_machine *local_machine(void) {
    static struct local_machine machine;
    static bool is_read;
    if (!is_read) local_machine_read(local_root(), &machine);
    is_read = true;
    return &machine;
}

/* The command line. */

/* A mistyped directory must stay an error, so only what can't be meant as one is taken for the next argument. */
static bool local_is_wanted(const struct command *command, int count, char **arguments) {
    struct subject subject;
    struct stat about;
    if (command->directory == COMMAND_MEMBER_SECOND) return count == 1;
    if (count == 0) return true;
    if (count >= (int)command->arguments_max) return false;
    if (options_is_directory(arguments[0])) return options_is_mere_word(command, count, arguments[0]);
    if (count + 1 == (int)command->arguments_min || strcmp(arguments[0], "-") == 0) return true;
    if (command->takes_word ? strchr(arguments[0], '/') == NULL : stat(arguments[0], &about) == 0) return true;
    subject_of(slice_of_text(arguments[0]), &subject);
    return subject.kind != SUBJECT_TEXT && subject.kind != SUBJECT_URL && !options_is_url(arguments[0]);
}

void local_name_lack(char ret_error[OPTIONS_ERROR_BYTES]) {
    const struct local_machine *machine = local_machine();
    if (machine->members > 1)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES,
                       "this machine has several members; name the directory of one, such as %.160s",
                       machine->member);
    else if (machine->denied[0] != '\0')
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES, "%.160s can't be read by this user; run this again with sudo",
                       machine->denied);
    else if (machine->is_host)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES,
                       "this machine is only a host; run this on the machine of its member, %.160s",
                       machine->host.url);
    else if (machine->is_broken_host)
        (void)snprintf(ret_error, OPTIONS_ERROR_BYTES,
                       "MEMBERS= in " LOCAL_HOST_SETTINGS
                       " does not begin with a URL; mend that, or run `credimus setup host` with a line");
}

static const char *local_find(struct invocation *invocation, char ret_error[OPTIONS_ERROR_BYTES]) {
    const struct local_machine *machine = local_machine();
    if (machine->members == 1) return machine->member;
    if (machine->is_host && invocation->command->works_on_host) {
        if (invocation->token == NULL) invocation->token = machine->host.token;
        if (invocation->ca == NULL) invocation->ca = machine->host.ca;
        cleartext_allow(machine->host.url);
        return machine->host.url;
    }
    local_name_lack(ret_error);
    return NULL;
}

const char *local_find_member(struct invocation *invocation, int count, char **arguments,
                              char ret_error[OPTIONS_ERROR_BYTES]) {
    const struct command *command = invocation->command;
    char unwanted[OPTIONS_ERROR_BYTES];
    if (!local_finds_for(command) || !local_is_wanted(command, count, arguments)) return NULL;
    return local_find(invocation, count == 0 && command->arguments_min == 0 ? unwanted : ret_error);
}
