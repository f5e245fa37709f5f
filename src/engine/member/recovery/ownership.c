#include "recovery/ownership.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/member_files.h"
#include "home/owner.h"

struct ownership {
    uint32_t locked; /* files that the owner can't use */
    char first[CONFIG_PATH_BYTES];
};

static void ownership_try(struct ownership *ownership, const char *name, int mode) {
    if (owner_access(name, mode) == 0 || errno != EACCES) return;
    if (ownership->locked++ == 0) (void)snprintf(ownership->first, sizeof ownership->first, "%s", name);
}

static void ownership_try_all(struct ownership *ownership, const struct node_config *config) {
    for (const struct member_file *row = member_files; row->name != NULL; row++) {
        glob_t found = {0};
        if ((row->traits & FILE_UNUSED) == 0) (void)glob(row->name, 0, NULL, &found);
        for (size_t at = 0; at < found.gl_pathc; at++)
            if (member_file_named(found.gl_pathv[at]) == row)
                ownership_try(ownership, found.gl_pathv[at], (row->traits & FILE_WRITTEN) != 0 ? R_OK | W_OK : R_OK);
        globfree(&found);
    }
    if (config == NULL || !config_has_tls(config)) return;
    if (member_file_named(config->tls.certificate) == NULL) ownership_try(ownership, config->tls.certificate, R_OK);
    if (member_file_named(config->tls.key) == NULL) ownership_try(ownership, config->tls.key, R_OK);
}

enum status ownership_check(const char *directory, const struct node_config *config,
                            struct config_detail *ret_detail) {
    struct stat about;
    if (stat(directory, &about) != 0 || owner_user() != about.st_uid) return STATUS_OK;
    struct ownership ownership = {0};
    char before[PATH_MAX];
    if (getcwd(before, sizeof before) == NULL || chdir(directory) != 0) return STATUS_OK;
    ownership_try_all(&ownership, config);
    /* Root may have come from where the owner can't go. Nothing can be done if this fails too. */
    owner_name(before);
    (void)OWNER_CALL(before, chdir(before));
    if (ownership.locked == 0) return STATUS_OK;
    config_detail_set(ret_detail,
                      "the directory's owner, user %u, can't use %s%s; check modes, or run: chown -R %u:%u %s",
                      (unsigned)about.st_uid, ownership.first, ownership.locked > 1 ? " and other files" : "",
                      (unsigned)about.st_uid, (unsigned)about.st_gid, directory);
    return STATUS_NOT_ALLOWED;
}
