#include "recovery/checked_copy.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/directory.h"
#include "home/interrupt.h"
#include "home/owner.h"
#include "recovery/archive.h"

static bool checked_copy_on_copied(void *context, uint64_t done_bytes, uint64_t total_bytes) {
    const struct checked_copy *copying = context;
    if (copying->meter != NULL) copying->meter(done_bytes, total_bytes);
    return !interrupt_seen();
}

static enum status checked_copy_on_ready(void *context) {
    const struct checked_copy *copying = context;
    return copying->ready == NULL ? STATUS_OK : copying->ready(copying->ready_context);
}

static bool checked_copy_is_archive(const char *path) {
    int file = owner_open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    bool is_archive = file >= 0 && archive_is_one(file);
    if (file >= 0) (void)close(file);
    return is_archive;
}

enum status checked_copy_run(struct checked_copy *copying, struct ledger_copied *ret_copied,
                             struct config_detail *ret_detail) {
    char detail[1024] = "";
    interrupt_catch();
    copying->copy.context = copying;
    copying->copy.copied = checked_copy_on_copied;
    copying->copy.ready = checked_copy_on_ready;
    enum status status = ledger_copy(&copying->copy, ret_copied, detail, sizeof detail);
    if (copying->meter != NULL) copying->meter(0, 0);
    if (status == STATUS_OK) return STATUS_OK;
    if (status == STATUS_TRUNCATED && copying->way_out != NULL)
        return config_refuse(ret_detail, status, "%s: %s; %s", copying->what, detail, copying->way_out);
    if (checked_copy_is_archive(copying->copy.source))
        return config_refuse(
            ret_detail, STATUS_BAD_FORMAT,
            "%s is from `credimus backup --all`; give it to `credimus setup restore`, or take member/ledger.db out of it with tar",
            copying->what);
    return config_refuse(ret_detail, status, "%s: %s", copying->what,
                         detail[0] != '\0' ? detail : status_text(status));
}

/* The database and SQLite's auxiliary files. */
static const char *const SUFFIXES[] = {"", "-wal", "-shm", "-journal", "-redo"};
enum { SUFFIXES_COUNT = sizeof SUFFIXES / sizeof SUFFIXES[0] };

enum status checked_copy_check_place(const char *path, struct config_detail *ret_detail) {
    char part[CONFIG_PATH_BYTES + 16];
    struct stat found;
    for (size_t i = 0; i < SUFFIXES_COUNT; i++) {
        (void)snprintf(part, sizeof part, "%s%s", path, SUFFIXES[i]);
        if (lstat(part, &found) == 0)
            return config_refuse(ret_detail, STATUS_CONFLICT,
                                 "%s already exists, and a ledger is never replaced; "
                                 "first move it away, along with any -wal, -redo, -shm and -bodies files",
                                 part);
    }
    return STATUS_OK;
}

void checked_copy_remove(const char *path) {
    char part[CONFIG_PATH_BYTES + 16];
    for (size_t i = 0; i < SUFFIXES_COUNT; i++) {
        (void)snprintf(part, sizeof part, "%s%s", path, SUFFIXES[i]);
        (void)unlink(part);
    }
}

enum status checked_copy_hold(const char *directory, struct node_config *ret_config, int *ret_hold,
                              struct config_detail *ret_detail) {
    TRY(node_config_load_public(directory, ret_config, ret_detail));
    return directory_hold(ret_config->directory, ret_hold, ret_detail);
}
