#include "cli/terminal/output.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/terminal/named_files.h"
#include "home/keys.h"
#include "home/owner.h"
#include "text/scan.h"

enum { OUTPUT_PROCESS_MAX = 1 << 22 }; /* Linux has no higher id */
/* It names the program, so that output_sweep takes no user's file for its own. */
#define OUTPUT_SUFFIX ".credimus.tmp"

static const int output_signals[OUTPUT_SIGNALS] = {SIGHUP, SIGINT, SIGTERM};
static char output_unfinished[CONFIG_PATH_BYTES];
static bool output_is_roots;
static enum marking output_marking;
static bool output_is_block_list;

static void output_on_signal(int number) {
    if (output_is_roots) (void)setfsuid(0);
    (void)unlink(output_unfinished);
    (void)raise(number);
}

/* A signal that the command handles or ignores is left alone. */
static void output_catch_signals(struct output_file *output) {
    const struct sigaction action = {.sa_handler = output_on_signal, .sa_flags = (int)SA_RESETHAND};
    output_is_roots = owner_user() == 0;
    memcpy(output_unfinished, output->temporary, sizeof output_unfinished);
    for (size_t i = 0; i < OUTPUT_SIGNALS; i++) {
        (void)sigaction(output_signals[i], NULL, &output->actions[i]);
        if (output->actions[i].sa_handler == SIG_DFL) (void)sigaction(output_signals[i], &action, NULL);
    }
}

static void output_release_signals(const struct output_file *output) {
    for (size_t i = 0; i < OUTPUT_SIGNALS; i++) (void)sigaction(output_signals[i], &output->actions[i], NULL);
}

static int output_refuse(const struct output_file *output, const char *what) {
    enum status status = errno == ENOSPC || errno == EDQUOT ? STATUS_DISK_FULL : STATUS_IO;
    bool is_file = output->temporary[0] != '\0';
    return command_refuse(output->invocation, status_name(is_file ? status : STATUS_IO), "%s %s: %s", output->path,
                          what, strerror(errno));
}

void output_mark(enum marking marking, bool is_block_list) {
    if (marking > output_marking) output_marking = marking;
    output_is_block_list = is_block_list;
}

static mode_t output_widest_mode(const struct output_file *output, gid_t group) {
    if (output_marking > MARKING_GREEN) return S_IRWXU;
    return output_is_block_list ? 0777 : named_files_widest_mode(output->invocation, group);
}

static bool output_stat_folder(const char *path, struct stat *ret_folder) {
    char copy[CONFIG_PATH_BYTES];
    (void)snprintf(copy, sizeof copy, "%s", path);
    return stat(dirname(copy), ret_folder) == 0;
}

/* A folder with the setgid bit gives its own group to a new file. */
static gid_t output_new_group(const char *path) {
    struct stat folder;
    return output_stat_folder(path, &folder) && (folder.st_mode & S_ISGID) != 0 ? folder.st_gid : owner_group();
}

/* In a folder like /tmp, anybody could have put a file there to be given the next one. */
static bool output_is_planted(const char *path, const struct stat *old) {
    struct stat folder;
    return old->st_uid != owner_user() && (!output_stat_folder(path, &folder) || (folder.st_mode & S_ISVTX) != 0);
}

/* Who could read the old file can read the new one, as far as this process can arrange that, and nobody else. */
static bool output_inherit(const struct output_file *output, const struct stat *old) {
    const bool is_narrowed = (old->st_mode & S_IROTH) != 0 && !output_is_block_list;
    mode_t mode = old->st_mode & (is_narrowed ? output_widest_mode(output, old->st_gid) : 0777);
    struct stat own;
    if (fstat(output->file, &own) != 0) return false;
    if (own.st_gid != old->st_gid && fchown(output->file, (uid_t)-1, old->st_gid) != 0)
        mode &= (mode_t)~S_IRWXG | (mode & S_IRWXO) << 3;
    if (fchmod(output->file, mode) != 0) return false;
    return own.st_uid == old->st_uid || fchown(output->file, old->st_uid, (gid_t)-1) == 0 || errno == EPERM ||
           errno == EINVAL;
}

int output_check_name(const struct invocation *invocation, const char *path) {
    const char *dot = strrchr(path, '.');
    if (dot == NULL || !scan_is(slice_of_text(dot + 1), "xlsx xlsm xlsb xls ods")) return COMMAND_DONE;
    return command_misuse(
        invocation,
        "%s would be no workbook, since Credimus writes none; name a table %.*s.csv, which every spreadsheet opens",
        path, (int)(dot - path), path);
}

/* Standard output or error, if the path is a link to the file that one of them is redirected to, as /dev/stdout is; else -1. */
static int output_find_stream(const char *path, const struct stat *about) {
    struct stat link, stream;
    if (lstat(path, &link) != 0 || !S_ISLNK(link.st_mode)) return -1;
    for (int file = STDOUT_FILENO; file <= STDERR_FILENO; file++)
        if (fstat(file, &stream) == 0 && stream.st_dev == about->st_dev && stream.st_ino == about->st_ino)
            return file;
    return -1;
}

bool output_is_stream(const char *path) {
    struct stat about;
    if (stat(path, &about) != 0) return false;
    return S_ISREG(about.st_mode) ? output_find_stream(path, &about) >= 0 : !S_ISDIR(about.st_mode);
}

static int output_open(struct output_file *output) {
    struct stat about, link;
    if (output_check_name(output->invocation, output->path) != COMMAND_DONE) return COMMAND_USAGE;
    output->marking = output_marking;
    bool exists = stat(output->path, &about) == 0;
    const int stream = exists && S_ISREG(about.st_mode) ? output_find_stream(output->path, &about) : -1;
    if (output_is_stream(output->path)) {
        output->file =
            stream >= 0 ? fcntl(stream, F_DUPFD_CLOEXEC, 0) : open(output->path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
        return output->file >= 0 ? COMMAND_DONE : output_refuse(output, "can't be written");
    }
    int bytes =
        snprintf(output->temporary, sizeof output->temporary, "%s.%ld" OUTPUT_SUFFIX, output->path, (long)getpid());
    if (bytes >= (int)sizeof output->temporary)
        return command_misuse(output->invocation, "the output path is too long");
    bool inherits =
        lstat(output->path, &link) == 0 && S_ISREG(link.st_mode) && !output_is_planted(output->path, &link);
    output->keeps_mode = inherits && (link.st_mode & S_IROTH) == 0;
    mode_t mode = inherits ? 0600 : exists ? (about.st_mode | 0600) & 0644 : 0644;
    output_catch_signals(output); /* first, or a signal could come between the two and leave the file behind */
    output->file = open(output->temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW,
                        mode & output_widest_mode(output, output_new_group(output->path)));
    if (output->file < 0) {
        const int code = output_refuse(output, "cannot be created");
        output_release_signals(output);
        return code;
    }
    if (inherits && !output_inherit(output, &link)) return output_refuse(output, "can't be written");
    return COMMAND_DONE;
}

struct output_file output_of(const struct invocation *invocation, const char *path) {
    owner_name(path);
    return (struct output_file){.invocation = invocation, .path = path, .file = -1};
}

int output_put(struct output_file *output, struct slice bytes) {
    int code = output->file < 0 ? OWNER_CALL(output->path, output_open(output)) : COMMAND_DONE;
    /* These bytes may be the first that are marked. */
    if (code == COMMAND_DONE && output->marking != output_marking && !output->keeps_mode &&
        output->temporary[0] != '\0' && fchmod(output->file, 0600) != 0)
        code = output_refuse(output, "can't be written");
    while (code == COMMAND_DONE && bytes.bytes > 0) {
        ssize_t written = write(output->file, bytes.data, bytes.bytes);
        if (written < 0 && errno != EINTR) code = output_refuse(output, "can't be written");
        if (written > 0) bytes = slice_of(bytes.data + written, bytes.bytes - (size_t)written);
    }
    return code;
}

int output_end(struct output_file *output, int code) {
    bool is_file = output->temporary[0] != '\0';
    if (output->file < 0) return code;
    if (code == COMMAND_DONE && is_file && fsync(output->file) != 0) code = output_refuse(output, "can't be written");
    if (close(output->file) != 0 && code == COMMAND_DONE) code = output_refuse(output, "can't be written");
    if (!is_file) return code;
    if (code == COMMAND_DONE && OWNER_CALL(output->path, rename(output->temporary, output->path)) != 0)
        code = output_refuse(output, "cannot be replaced");
    if (code == COMMAND_DONE && file_sync_name(output->path) != STATUS_OK)
        code = output_refuse(output, "can't be written");
    if (code != COMMAND_DONE) (void)OWNER_CALL(output->path, unlink(output->temporary));
    output_release_signals(output);
    return code;
}

int output_write(const struct invocation *invocation, const char *path, struct slice bytes) {
    struct output_file output = output_of(invocation, path);
    return output_end(&output, output_put(&output, bytes));
}

void output_sweep(const char *path) {
    char copy[CONFIG_PATH_BYTES], *end;
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    (void)snprintf(copy, sizeof copy, "%s", path);
    owner_enter(path);
    DIR *folder = opendir(dirname(copy));
    for (const struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
        struct slice rest = slice_of_text(entry->d_name);
        if (!scan_prefix(&rest, name) || !scan_prefix(&rest, ".") || !scan_begins(rest, "123456789")) continue;
        const long process = strtol((const char *)rest.data, &end, 10);
        if (strcmp(end, OUTPUT_SUFFIX) == 0 && process <= OUTPUT_PROCESS_MAX && kill((pid_t)process, 0) != 0 &&
            errno == ESRCH)
            (void)unlinkat(dirfd(folder), entry->d_name, 0);
    }
    if (folder != NULL) (void)closedir(folder);
    owner_leave();
}

int output_name(const struct invocation *invocation, const char *temporary, const char *path) {
    bool is_named = OWNER_CALL(path, file_rename_new(temporary, path));
    int error = errno;
    (void)OWNER_CALL(path, unlink(temporary));
    if (is_named && file_sync_name(path) == STATUS_OK) return COMMAND_DONE;
    if (!is_named && error == EEXIST)
        return command_refuse(invocation, status_name(STATUS_CONFLICT),
                              "%s already exists; move it away or choose another name", path);
    if (is_named) {
        error = errno;
        (void)OWNER_CALL(path, unlink(path));
    }
    return command_refuse(invocation, status_name(STATUS_IO),
                          "%s cannot be saved under that name: %s; the partial file was removed", path,
                          strerror(error));
}

int output_keep(const struct invocation *invocation, const char *path, struct slice bytes) {
    char temporary[CONFIG_PATH_BYTES];
    struct config_detail detail;
    if (snprintf(temporary, sizeof temporary, "%s.%ld.part", path, (long)getpid()) >= (int)sizeof temporary)
        return command_misuse(invocation, "the output path is too long");
    owner_name(path);
    enum status status = file_create(temporary, 0600, bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return output_name(invocation, temporary, path);
}

void output_put_cell(FILE *out, const char *text) {
    const char first = text[strspn(text, " \t\r\n")];
    (void)putc_unlocked('"', out);
    bool is_number = text[0] == '-' && text[1] != '\0' && text[1 + strspn(text + 1, "0123456789.")] == '\0';
    if (first != '\0' && strchr("=+-@", first) != NULL && !is_number) (void)putc_unlocked('\'', out);
    for (; *text != '\0'; text++) {
        if (*text == '"') (void)putc_unlocked('"', out);
        (void)putc_unlocked(*text, out);
    }
    (void)putc_unlocked('"', out);
}
