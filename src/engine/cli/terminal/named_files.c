#include "cli/terminal/named_files.h"

#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/options.h"
#include "home/config.h"
#include "home/member_files.h"
#include "home/owner.h"
#include "text/scan.h"

/* Options by what the command does with their file. It reads all others, and its outputs may show what they hold. */
#define NAMED_WRITTEN  "output report to-review save-layout csv html metrics-file"
#define NAMED_UPDATED  "remember position"
#define NAMED_SETTINGS "genesis roster layout terms model allow bouncer-keys ca member-ca cert token auth"

enum named_use { USE_READ, USE_SETTING, USE_UPDATED, USE_WRITTEN };

struct named_file {
    const char *path;
    const char *option; /* NULL for an argument */
    enum named_use use;
};

enum { NAMED_FILES_MAX = COMMAND_ARGUMENTS_MAX + COMMAND_OPTIONS_MAX + COMMAND_REPEATS_MAX + 3 };
struct named_files {
    struct named_file at[NAMED_FILES_MAX];
    size_t count;
};

/* The command line. */

static void named_add(struct named_files *files, const char *path, const char *option, enum named_use use) {
    const bool is_standard_input = path != NULL && use == USE_READ && strcmp(path, "-") == 0;
    if (path != NULL)
        files->at[files->count++] = (struct named_file){is_standard_input ? "/dev/stdin" : path, option, use};
}

static void named_add_option(struct named_files *files, const struct option_spec *spec, const char *value) {
    const struct slice name = slice_of_text(spec->name);
    if (spec->value == NULL || strncmp(spec->value, "FILE", strlen("FILE")) != 0) return;
    named_add(files, value, spec->name,
              scan_is(name, NAMED_WRITTEN)    ? USE_WRITTEN
              : scan_is(name, NAMED_UPDATED)  ? USE_UPDATED
              : scan_is(name, NAMED_SETTINGS) ? USE_SETTING
                                              : USE_READ);
}

/* A subject or a title may well be the name of a file, so arguments count only where the synopsis has files. */
static void named_gather(const struct invocation *invocation, struct named_files *ret_files) {
    const struct command *command = invocation->command;
    const bool has_files = strstr(command->arguments, "FILE") != NULL;
    ret_files->count = 0;
    for (uint32_t i = command_directory(command) == COMMAND_MEMBER_FIRST;
         has_files && i < invocation->arguments_count; i++) {
        const char *argument = invocation->arguments[i], *comma = strchr(argument, ',');
        if (!options_is_url(argument))
            named_add(ret_files, argument, NULL, USE_READ);
        else if (comma != NULL)
            named_add(ret_files, comma + 1, NULL, USE_SETTING);
    }
    for (uint32_t i = 0; command->options != NULL && command->options[i].name != NULL; i++)
        named_add_option(ret_files, &command->options[i], invocation->values[i]);
    for (uint32_t i = 0; command->options != NULL && i < invocation->repeats_count; i++)
        named_add_option(ret_files, &command->options[invocation->repeats[i].option], invocation->repeats[i].value);
    named_add(ret_files, invocation->token, "token", USE_SETTING);
    named_add(ret_files, getenv(OPTIONS_TOKEN_VARIABLE), "token", USE_SETTING);
    named_add(ret_files, options_ca(invocation), "ca", USE_SETTING);
}

/* Outputs that would replace something. */

static bool named_is_same_node(const char *a, const char *b, mode_t type) {
    struct stat first, second;
    return OWNER_CALL(a, stat(a, &first)) == 0 && OWNER_CALL(b, stat(b, &second)) == 0 &&
           (first.st_mode & S_IFMT) == type && first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

bool named_files_are_same(const char *a, const char *b) {
    char first[PATH_MAX], second[PATH_MAX];
    struct stat about;
    if (a == NULL || b == NULL) return false;
    if (OWNER_CALL(a, stat(a, &about)) == 0) return named_is_same_node(a, b, S_IFREG);
    (void)snprintf(first, sizeof first, "%s", a);
    (void)snprintf(second, sizeof second, "%s", b);
    return strcmp(basename(first), basename(second)) == 0 &&
           named_is_same_node(dirname(first), dirname(second), S_IFDIR);
}

/* A folder among the inputs stands for the files that it holds. Of that of --show, only images are read. */
static bool named_is_inside(const char *path, const struct named_file *input) {
    const char *folder = input->path, *dot = strrchr(path, '.');
    char copy[PATH_MAX];
    if (input->option != NULL && strcmp(input->option, "show") == 0 && dot != NULL &&
        scan_is(slice_of_text(dot + 1), "csv html json"))
        return false;
    (void)snprintf(copy, sizeof copy, "%s", path);
    return OWNER_CALL(path, access(path, F_OK)) == 0 && named_is_same_node(dirname(copy), folder, S_IFDIR);
}

static bool named_is_member_directory(const char *folder) {
    char path[PATH_MAX];
    return config_path(folder, CONFIG_FILE, path, sizeof path) == STATUS_OK && access(path, F_OK) == 0 &&
           config_path(folder, GENESIS_FILE, path, sizeof path) == STATUS_OK && access(path, F_OK) == 0;
}

/* Even a name that the member does not use yet, since it would take the output for its own file. */
static bool named_is_of_member(const char *path) {
    char copy[PATH_MAX], folder[PATH_MAX], whole[2 * PATH_MAX];
    (void)snprintf(copy, sizeof copy, "%s", path);
    if (realpath(dirname(copy), folder) == NULL) return false;
    (void)snprintf(copy, sizeof copy, "%s", path);
    (void)snprintf(whole, sizeof whole, "%s/%s", folder, basename(copy));
    for (char *end = folder + strlen(folder); end > folder; end = strrchr(folder, '/')) {
        *end = '\0';
        if (member_file_named(whole + (end - folder) + 1) != NULL && named_is_member_directory(folder)) return true;
    }
    return false;
}

static int named_refuse(const struct invocation *invocation, const struct named_file *output, const char *why) {
    if (output->option == NULL) return command_misuse(invocation, "%s %s; choose another name", output->path, why);
    const bool has_letter = strcmp(output->option, "output") == 0;
    return command_misuse(invocation, "%s %s; give %s%s another name", output->path, why, has_letter ? "-" : "--",
                          has_letter ? "o" : output->option);
}

/* It may be the file of the option `renewed`, unless that is NULL. */
static int named_check(const struct invocation *invocation, const struct named_files *files,
                       const struct named_file *output, const char *renewed) {
    if (OWNER_CALL(output->path, named_is_of_member(output->path)))
        return named_refuse(invocation, output, "is one of a member's own files");
    for (const struct named_file *other = files->at; output->use == USE_WRITTEN && other < files->at + files->count;
         other++) {
        if (other == output || (renewed != NULL && other->option != NULL && strcmp(other->option, renewed) == 0))
            continue;
        if (named_files_are_same(output->path, other->path) || named_is_inside(output->path, other))
            return named_refuse(invocation, output,
                                other->use == USE_WRITTEN ? "would be written twice" : "is among the files to read");
    }
    return COMMAND_DONE;
}

int named_files_check(const struct invocation *invocation) {
    struct named_files files;
    int code = COMMAND_DONE;
    named_gather(invocation, &files);
    if (invocation->command->saves) {
        const struct named_file saved = {invocation->arguments[invocation->arguments_count - 1], NULL, USE_UPDATED};
        code = named_check(invocation, &files, &saved, NULL);
    }
    for (const struct named_file *file = files.at; file < files.at + files.count && code == COMMAND_DONE; file++)
        if (file->use >= USE_UPDATED)
            code = named_check(invocation, &files, file, strcmp(file->option, "save-layout") == 0 ? "layout" : NULL);
    return code;
}

int named_files_check_derived(const struct invocation *invocation, const char *path, const char *renewed) {
    struct named_files files;
    named_gather(invocation, &files);
    return named_check(invocation, &files, &(struct named_file){path, "output", USE_WRITTEN}, renewed);
}

/* Modes. */

mode_t named_files_widest_mode(const struct invocation *invocation, gid_t group) {
    struct named_files files;
    mode_t mode = 0777;
    named_gather(invocation, &files);
    for (const struct named_file *input = files.at; input < files.at + files.count; input++) {
        struct stat about;
        if (input->use != USE_READ || OWNER_CALL(input->path, stat(input->path, &about)) != 0) continue;
        if ((about.st_mode & S_IROTH) != 0 || !(S_ISREG(about.st_mode) || S_ISDIR(about.st_mode))) continue;
        mode &= (about.st_mode & S_IRGRP) != 0 && about.st_gid == group ? S_IRWXU | S_IRWXG : S_IRWXU;
    }
    return mode;
}
