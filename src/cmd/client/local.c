#include "cmd/client/local.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cmd/setup/own_member.h"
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
    if (snprintf(folder, sizeof folder, "%s" OWN_MEMBERS_FOLDER, root) >= (int)sizeof folder) return;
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

/* systemd splits a value at blanks, and takes quotes away. */
static void local_take_setting(struct local_host *host, char *line) {
    static const char between[] = " \t\r\n\"'";
    char *rest = NULL, *value = strchr(line, '=');
    if (value == NULL) return;
    *value++ = '\0';
    const char *name = strtok_r(line, between, &rest);
    char *word = strtok_r(value, between, &rest);
    if (name == NULL) return;
    if (strcmp(name, "GENESIS") == 0) host->genesis = word;
    if (strcmp(name, "MEMBERS") == 0) {
        char *comma = word != NULL ? strchr(word, ',') : NULL;
        if (comma != NULL) *comma = '\0';
        host->url = word;
        host->token = comma != NULL ? comma + 1 : NULL;
    }
    if (strcmp(name, "OPTIONS") != 0) return;
    for (host->options_count = 0; word != NULL && host->options_count < LOCAL_WORDS_MAX;
         word = strtok_r(NULL, between, &rest))
        host->options[host->options_count++] = word;
}

const char *local_host_option(const struct local_host *host, const char *name) {
    for (uint32_t i = 0; i < host->options_count; i++) {
        if (strncmp(host->options[i], name, strlen(name)) != 0) continue;
        const char *rest = host->options[i] + strlen(name);
        if (*rest == '=') return rest + 1;
        if (*rest == '\0' && i + 1 < host->options_count) return host->options[i + 1];
    }
    return NULL;
}

size_t local_setting_bytes(const char *line) {
    const char *name = line + strspn(line, " \t"), *end = name + strcspn(name, "=\n");
    if (*name == '#' || *name == ';' || *end != '=') return strcspn(line, "\n");
    const char *value = end + 1 + strspn(end + 1, " \t");
    const char *closing = *value == '"' || *value == '\'' ? strchr(value + 1, *value) : NULL;
    if (closing != NULL) end = closing;
    end += strcspn(end, "\n");
    while (*end != '\0' && end[-1] == '\\') end += 1 + strcspn(end + 1, "\n");
    return (size_t)(end - line);
}

void local_host_parse(struct local_host *host) {
    host->url = host->token = host->genesis = NULL;
    host->options_count = 0;
    for (char *line = host->settings, *next; *line != '\0'; line = next) {
        next = line + local_setting_bytes(line);
        if (*next != '\0') *next++ = '\0';
        for (char *at = line; (at = strstr(at, "\\\n")) != NULL;) *at = ' ';
        local_take_setting(host, line);
    }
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
        file_read_text(path, host->settings, sizeof host->settings - 1, &bytes, &detail) != STATUS_OK)
        return;
    host->settings[bytes] = '\0';
    memcpy(machine->host_text, host->settings, bytes + 1);
    local_host_parse(host);
    machine->is_broken_host = host->url == NULL || !options_is_url(host->url);
    machine->is_host =
        !machine->is_broken_host && (host->token == NULL || local_has(machine, host->token, R_OK) || errno != EACCES);
}

void local_machine_read(const char *root, struct local_machine *ret_machine) {
    memset(ret_machine, 0, sizeof *ret_machine);
    local_read_members(root, ret_machine);
    local_read_host(root, ret_machine);
}

const struct local_machine *local_machine(void) {
    static struct local_machine machine;
    static bool is_read;
    const char *root = getenv(LOCAL_ROOT_VARIABLE);
    if (!is_read) local_machine_read(root != NULL ? root : "", &machine);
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
