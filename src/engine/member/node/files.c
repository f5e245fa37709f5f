/* Notices files of a running member that are lost or damaged. It would otherwise run on from memory and through its open
 * descriptors, and find out at its next start. Lost bodies are fetched again; the rest is reported. */
#include <stdio.h>
#include <sys/stat.h>

#include "crypto/sha256.h"
#include "http/server/api_tls.h"
#include "node/state.h"
#include "recovery/directory_check.h"

static bool files_look(const struct node *node, const char *name, struct stat *ret_about) {
    char path[CONFIG_RESOLVED_BYTES];
    config_file_resolve(node->config, name, path);
    if (stat(path, ret_about) == 0) return true;
    *ret_about = (struct stat){0};
    return false;
}

static void files_stamp(struct sha256 *stamp, const struct stat *about) {
    const uint64_t fields[] = {about->st_ino, (uint64_t)about->st_size, (uint64_t)about->st_ctim.tv_sec,
                               (uint64_t)about->st_ctim.tv_nsec};
    sha256_add(stamp, fields, sizeof fields);
}

static void files_say(char trouble[FILE_WATCH_SENTENCE_BYTES], const char *name, const char *what,
                      const char *remedy) {
    const char *unless = member_file_is(name, FILE_LOCAL) ? ". No backup has it, so " : ". Without a backup, ";
    if (trouble[0] != '\0') return;
    (void)snprintf(trouble, FILE_WATCH_SENTENCE_BYTES, "%.240s%s%.120s", what, remedy != NULL ? unless : "",
                   remedy != NULL ? remedy : "");
}

/* Anybody may read the causes, so they quote neither a path nor a file. */
static void files_on_found(void *trouble, const struct directory_finding *finding) {
    char what[FILE_WATCH_SENTENCE_BYTES];
    if (finding->status == STATUS_OK) return;
    (void)snprintf(what, sizeof what, "the file %s%s is missing, damaged or has the wrong mode", finding->name,
                   strncmp(finding->name, "tls", strlen("tls")) != 0 ? ""
                   : strchr(finding->name, '.') != NULL              ? " or its key"
                                                                     : ".crt or its key");
    files_say(trouble, finding->name, what, finding->remedy);
}

/* Names the first watched file that is gone, or has lost its bytes. `ret_stamp` changes when a check could find something else. */
static void files_find_loss(struct node *node, char trouble[FILE_WATCH_SENTENCE_BYTES], struct hash *ret_stamp) {
    char what[FILE_WATCH_SENTENCE_BYTES];
    struct sha256 stamp;
    sha256_begin(&stamp);
    for (const struct member_file *row = member_files; row->name != NULL; row++) {
        struct stat about;
        enum file_seen *seen = &node->files.seen[row - member_files];
        bool is_watched = (row->traits & FILE_WATCHED) != 0;
        bool has_remedy = row->remedy != NULL && row->form != FORM_ALLOWED; /* allow lists have their own watch */
        if (!is_watched && !has_remedy && (row->traits & FILE_SECRET) == 0) continue;
        bool is_there = files_look(node, row->name, &about);
        enum file_seen found = !is_there ? FILE_UNSEEN : about.st_size == 0 ? FILE_SEEN_EMPTY : FILE_SEEN_FILLED;
        if ((row->traits & FILE_WRITTEN) == 0) files_stamp(&stamp, &about);
        if (is_watched && found > *seen) *seen = found;
        if (found >= *seen) continue;
        (void)snprintf(what, sizeof what, "the file %s has %s while it was running", row->name,
                       is_there ? "been emptied" : "vanished from its directory");
        files_say(trouble, row->name, what, row->remedy);
    }
    sha256_end(&stamp, ret_stamp);
}

/* Commands that are given the directory know the member by this file. */
static void files_keep_served(struct node *node) {
    struct stat about;
    const struct https_identity *identity = node->http != NULL ? http_identity(node->http) : NULL;
    bool is_whole = identity == NULL || (files_look(node, TLS_SERVED_FILE, &about) && about.st_size > 0);
    if (!is_whole && node->files.was_served) api_tls_announce(node->config, identity);
    node->files.was_served = is_whole;
}

/* A trouble counts at the second look, since a command may be between two files, and the member replaces some by itself. */
void node_watch_files(struct node *node) {
    struct file_watch *watch = &node->files;
    char trouble[FILE_WATCH_SENTENCE_BYTES] = "";
    struct hash stamp;
    files_find_loss(node, trouble, &stamp);
    if (trouble[0] == '\0' && (watch->is_troubled || !hash_equal(&stamp, &watch->stamp)))
        (void)directory_check(
            &(struct directory_check){node->config->directory, DIRECTORY_FOR_WATCH, files_on_found, trouble}, NULL);
    watch->stamp = stamp;
    if (watch->is_troubled && strcmp(trouble, watch->trouble) != 0) {
        memcpy(watch->trouble, trouble, sizeof trouble);
        if (trouble[0] != '\0') node_log(LOG_ERROR, "%s", trouble);
    }
    watch->is_troubled = trouble[0] != '\0';
    files_keep_served(node);
    ledger_watch_segments(node->ledger);
}

const char *node_lost_file(void *context) {
    const struct file_watch *watch = &((struct node *)context)->files;
    return watch->trouble[0] != '\0' ? watch->trouble : NULL;
}

/* It is judged when somebody asks, so that a new backup counts at once. Tokens expire, so an answer holds for a minute. */
const char *node_outdated_backup(void *context) {
    struct node *node = context;
    const struct roster *roster = replica_roster(node->replica);
    const uint64_t now_us = node_now(node).wall_us, moment[] = {roster->epoch, now_us / 60000000};
    struct sha256 stamp;
    struct hash judged;
    struct stat about;
    sha256_begin(&stamp);
    sha256_add(&stamp, moment, sizeof moment);
    for (const struct member_file *row = member_files; row->name != NULL; row++) {
        if (row->form != FORM_TOKEN && row->form != FORM_TOKENS && row->form != FORM_AUTHORITY) continue;
        (void)files_look(node, row->name, &about);
        files_stamp(&stamp, &about);
    }
    (void)files_look(node, BACKUP_NOTE_FILE, &about);
    files_stamp(&stamp, &about);
    sha256_end(&stamp, &judged);
    if (!hash_equal(&judged, &node->files.judged))
        backup_note_judge(node->config, roster, now_us, node->files.outdated);
    node->files.judged = judged;
    return node->files.outdated[0] != '\0' ? node->files.outdated : NULL;
}
