/* Writes a mirror (follow/mirror.h): first the delta, then the certificate if it is due, then the head, and only then is anything
 * removed. */
#include "follow/mirror.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/num.h"
#include "follow/head.h"
#include "home/keys.h"
#include "home/machine_clock.h"
#include "publish/blocklist.h"
#include "text/array.h"
#include "wire/lists/delta.h"

/* The certificate is for newcomers and the timer. It is renewed at about this rate, but at least every quarter of an hour, which is well
 * within the age that both accept. A quiet mirror saves up for the next changes. */
enum { MIRROR_LIST_BYTES_PER_MS = 1, MIRROR_LIST_PAUSE_MS_MAX = 900000, MIRROR_LIST_SAVED_MS_MAX = 300000 };
/* The deltas may take as much as the certificate, or this. */
enum { MIRROR_DELTAS_BYTES_MIN = 1 << 20 };
enum { MIRROR_NAME_BYTES = 64, MIRROR_PATH_BYTES = CONFIG_PATH_BYTES + MIRROR_NAME_BYTES };

struct list_mirror {
    char folder[CONFIG_PATH_BYTES];
    enum marking marking;
    mode_t mode;
    struct config_detail trouble;

    /* What is published. */
    struct mirror_head head;
    uint64_t list_height;  /* 0: unknown */
    uint64_t list_paid_ms; /* until when the certificates so far have used up the rate */
    size_t list_bytes;

    /* What has changed since then. Without a height in `since`, the deltas begin anew. */
    struct copy_facts since;
    struct slice *subjects;
    size_t subjects_count;
};

static const char *mirror_path(const struct list_mirror *mirror, const char *name, char ret_path[MIRROR_PATH_BYTES]) {
    (void)snprintf(ret_path, MIRROR_PATH_BYTES, "%s/%s", mirror->folder, name);
    return ret_path;
}

static const char *mirror_delta_name(uint64_t from, uint64_t to, char ret_name[MIRROR_NAME_BYTES]) {
    (void)snprintf(ret_name, MIRROR_NAME_BYTES, "deltas/%" PRIu64 "-%" PRIu64, from, to);
    return ret_name;
}

static enum status mirror_write(struct list_mirror *mirror, const char *name, struct slice bytes) {
    char path[MIRROR_PATH_BYTES];
    return file_replace_unsynced(mirror_path(mirror, name, path), mirror->mode, bytes, &mirror->trouble);
}

/* What has changed. */

static void mirror_forget_changes(struct list_mirror *mirror, const struct copy_facts *since) {
    for (size_t i = 0; i < mirror->subjects_count; i++) free((void *)(uintptr_t)mirror->subjects[i].data);
    mirror->subjects_count = 0;
    mirror->since = *since;
}

void mirror_note(struct list_mirror *mirror, const struct copy_outcome *outcome) {
    if (outcome->is_anew || mirror->subjects_count + outcome->subjects_count > DELTA_CHANGES_MAX)
        mirror_forget_changes(mirror, &(struct copy_facts){0});
    for (size_t i = 0; mirror->since.height > 0 && i < outcome->subjects_count; i++) {
        const struct slice subject = outcome->subjects[i];
        char *text = strndup((const char *)subject.data, subject.bytes);
        CHECK(text != NULL);
        mirror->subjects = array_extended(mirror->subjects, mirror->subjects_count, sizeof *mirror->subjects);
        mirror->subjects[mirror->subjects_count++] = slice_of(text, subject.bytes);
    }
}

/* Removing. */

static bool mirror_head_names(const struct mirror_head *head, const char *file) {
    char name[MIRROR_NAME_BYTES];
    for (uint32_t i = 1; i < head->count; i++)
        if (strcmp(mirror_delta_name(head->heights[i - 1], head->heights[i], name) + strlen("deltas/"), file) == 0)
            return true;
    return false;
}

/* Also what a crash has left. */
static void mirror_sweep(const struct list_mirror *mirror) {
    char path[MIRROR_PATH_BYTES];
    DIR *listing = opendir(mirror_path(mirror, "deltas", path));
    if (listing == NULL) return;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
        if (entry->d_name[0] >= '0' && entry->d_name[0] <= '9' && !mirror_head_names(&mirror->head, entry->d_name))
            (void)unlinkat(dirfd(listing), entry->d_name, 0);
    (void)closedir(listing);
}

static void mirror_withdraw(struct list_mirror *mirror, enum marking marking) {
    char path[MIRROR_PATH_BYTES];
    (void)unlink(mirror_path(mirror, "head", path));
    (void)unlink(mirror_path(mirror, "certificate", path));
    mirror->head.count = 0;
    mirror_forget_changes(mirror, &(struct copy_facts){0});
    mirror_sweep(mirror);
    config_detail_set(&mirror->trouble, "the list is marked %s, so it is not published; see --publish-marking",
                      blocklist_marking(marking));
}

/* How many of the oldest deltas must go. When the head is full, a quarter goes at once. */
static uint32_t mirror_surplus(const struct list_mirror *mirror, const struct mirror_head *head) {
    char name[MIRROR_NAME_BYTES], path[MIRROR_PATH_BYTES];
    uint64_t bytes = 0;
    struct stat about;
    for (uint32_t i = head->count - 1; i > 0; i--) {
        mirror_path(mirror, mirror_delta_name(head->heights[i - 1], head->heights[i], name), path);
        if (stat(path, &about) != 0) return i;
        bytes += (uint64_t)about.st_size;
        if (bytes > num_max_u64(mirror->list_bytes, MIRROR_DELTAS_BYTES_MIN)) return i;
        if (head->count == HEAD_HEIGHTS_MAX && i == HEAD_HEIGHTS_MAX / 4) return i;
    }
    return 0;
}

/* Publishing. */

static enum status mirror_write_list(struct list_mirror *mirror, struct verified_copy *copy, uint64_t now_ms) {
    char path[MIRROR_PATH_BYTES];
    size_t bytes;
    char *list = copy_certificate(copy, &bytes);
    enum status status =
        file_replace(mirror_path(mirror, "certificate", path), mirror->mode, slice_of(list, bytes), &mirror->trouble);
    free(list);
    TRY(status);
    mirror->list_bytes = bytes;
    mirror->list_height = copy_facts(copy)->height;
    mirror->list_paid_ms = num_min_u64(num_max_u64(mirror->list_paid_ms, now_ms) + bytes / MIRROR_LIST_BYTES_PER_MS,
                                       now_ms + MIRROR_LIST_SAVED_MS_MAX + MIRROR_LIST_PAUSE_MS_MAX);
    return STATUS_OK;
}

static enum status mirror_write_delta(struct list_mirror *mirror, struct verified_copy *copy) {
    char name[MIRROR_NAME_BYTES];
    size_t bytes;
    char *delta = copy_delta(copy, &mirror->since, mirror->subjects, mirror->subjects_count, &bytes);
    enum status status = mirror_write(mirror, mirror_delta_name(mirror->since.height, copy_facts(copy)->height, name),
                                      slice_of(delta, bytes));
    free(delta);
    return status;
}

static enum status mirror_advance(struct list_mirror *mirror, struct verified_copy *copy, uint64_t now_ms) {
    uint8_t text[HEAD_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct mirror_head head = mirror->head;
    bool is_anew = mirror->since.height == 0;
    if (is_anew) head.count = 0;
    if (!is_anew) TRY(mirror_write_delta(mirror, copy));
    head.heights[head.count++] = copy_facts(copy)->height;
    uint32_t surplus = mirror_surplus(mirror, &head);
    head.count -= surplus;
    memmove(head.heights, head.heights + surplus, head.count * sizeof *head.heights);
    if (is_anew || mirror->list_height < head.heights[0]) TRY(mirror_write_list(mirror, copy, now_ms));
    mirror_head_put(&writer, &head);
    TRY(mirror_write(mirror, "head", writer_slice(&writer)));
    mirror->head = head;
    mirror_forget_changes(mirror, copy_facts(copy));
    if (is_anew || surplus > 0) mirror_sweep(mirror);
    return STATUS_OK;
}

/* After a restart, the deltas go on if they end at the stored list. */
static void mirror_resume(struct list_mirror *mirror, const struct copy_facts *facts) {
    bool fits = mirror->head.count > 0 && mirror->head.count < HEAD_HEIGHTS_MAX &&
                mirror_head_newest(&mirror->head) == facts->height;
    if (fits && mirror->list_height == 0) mirror->since = *facts;
}

static enum status mirror_make_folders(const struct list_mirror *mirror, struct config_detail *ret_detail) {
    char path[MIRROR_PATH_BYTES];
    mirror_path(mirror, "deltas/", path);
    for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL;) {
        *slash = '\0';
        bool is_there = mkdir(path, 0777) == 0 || errno == EEXIST;
        if (!is_there) config_detail_set(ret_detail, "%s cannot be created: %s", path, strerror(errno));
        *slash = '/';
        if (!is_there) return STATUS_IO;
    }
    return STATUS_OK;
}

/* Somebody may have cleaned the web server's folder. A lost delta needs no look, since followers then take the certificate. */
static bool mirror_is_whole(const struct list_mirror *mirror) {
    char path[MIRROR_PATH_BYTES];
    struct stat about;
    if (stat(mirror_path(mirror, "deltas", path), &about) != 0) return false;
    if (mirror->head.count == 0) return true;
    return stat(mirror_path(mirror, "head", path), &about) == 0 && about.st_size > 0 &&
           stat(mirror_path(mirror, "certificate", path), &about) == 0 &&
           (mirror->list_height == 0 || (size_t)about.st_size == mirror->list_bytes);
}

void mirror_tend(struct list_mirror *mirror, struct verified_copy *copy, uint64_t now_ms, bool is_last) {
    const struct copy_facts *facts = copy_facts(copy);
    if (facts->height == 0) return;
    if (facts->marking > mirror->marking) {
        mirror_withdraw(mirror, facts->marking);
        return;
    }
    if (!mirror_is_whole(mirror)) {
        struct config_detail why;
        mirror->head.count = 0;
        mirror_forget_changes(mirror, &(struct copy_facts){0});
        if (mirror_make_folders(mirror, &why) != STATUS_OK) {
            /* The sandbox lets it write only in the very directory that it found at its start. */
            config_detail_set(&mirror->trouble,
                              "%s; if the mirror's directory itself was removed, restart the follower", why.text);
            return;
        }
    }
    mirror_resume(mirror, facts);
    enum status status = mirror->since.height != facts->height ? mirror_advance(mirror, copy, now_ms) : STATUS_OK;
    if (status == STATUS_OK && mirror->list_height != facts->height &&
        (is_last || now_ms + MIRROR_LIST_SAVED_MS_MAX >= mirror->list_paid_ms))
        status = mirror_write_list(mirror, copy, now_ms);
    if (status == STATUS_OK)
        mirror->trouble.text[0] = '\0';
    else
        mirror_sweep(mirror);
}

const char *mirror_trouble(const struct list_mirror *mirror) {
    return mirror->trouble.text[0] != '\0' ? mirror->trouble.text : NULL;
}

/* Opening. */

static bool mirror_is_of_this_boot(const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && about.st_mtime >= machine_clock_booted_us(machine_clock_read()) / 1000000;
}

enum status mirror_open(const char *directory, struct slice topic, enum marking marking,
                        struct list_mirror **ret_mirror, struct config_detail *ret_detail) {
    char path[MIRROR_PATH_BYTES];
    uint8_t text[HEAD_BYTES_MAX];
    size_t bytes;
    struct config_detail unread;
    mode_t mask = umask(0);
    (void)umask(mask);
    struct list_mirror mirror = {.marking = marking, .mode = 0666 & ~mask};
    if (snprintf(mirror.folder, sizeof mirror.folder, "%s/v1/topics/%.*s", directory, (int)topic.bytes,
                 (const char *)topic.data) >= (int)sizeof mirror.folder) {
        config_detail_set(ret_detail, "the path of the mirror is too long");
        return STATUS_IO;
    }
    TRY(mirror_make_folders(&mirror, ret_detail));
    if (file_read(mirror_path(&mirror, "head", path), false, text, sizeof text, &bytes, &unread) != STATUS_OK ||
        mirror_head_read(slice_of(text, bytes), &mirror.head) != STATUS_OK || !mirror_is_of_this_boot(path))
        mirror.head.count = 0;
    *ret_mirror = malloc(sizeof mirror);
    CHECK(*ret_mirror != NULL);
    **ret_mirror = mirror;
    return STATUS_OK;
}

void mirror_close(struct list_mirror *mirror) {
    mirror_forget_changes(mirror, &(struct copy_facts){0});
    free(mirror->subjects);
    free(mirror);
}
