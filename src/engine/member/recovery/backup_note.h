/* A restore from an old backup lets a revoked token in again, or brings back a key that the group has dropped. The member can't see
 * its backups, so each complete one leaves a **note** of what it trusts, and the member says when that no longer holds.
 * The note also names the optional files, since their loss would otherwise look as if they had never been there. */
#ifndef RECOVERY_BACKUP_NOTE_H
#define RECOVERY_BACKUP_NOTE_H

#include "home/config.h"

#define BACKUP_NOTE_FILE "backup-made"

enum { BACKUP_NOTE_SENTENCE_BYTES = 160 };

/* A new object of the tokens and the TLS authority that the directory trusts now. NULL if its named tokens can't be read. */
json_t *backup_note_gather(const char *directory);
/* `trusted` is from before the backup read those files. `file` is the backup, or NULL for a stream. A directory that takes no note stops no backup. */
void backup_note_leave(const struct node_config *config, uint64_t height, json_t *trusted, const char *file);

/* Of the last complete backup, if it is of that chain; otherwise 0. */
uint64_t backup_note_height(const char *directory, const struct hash *chain);
/* Where it was saved. False if that is not known. */
bool backup_note_place(const char *directory, char ret_path[CONFIG_PATH_BYTES]);
/* A new object whose keys are the files that the last complete backup has, and that must not go unnoticed. NULL: there is none. */
json_t *backup_note_files(const char *directory);
/* Says what has happened since the last complete backup; empty if nothing has, or there was none. */
void backup_note_judge(const struct node_config *config, const struct roster *roster, uint64_t now_us,
                       char ret_sentence[BACKUP_NOTE_SENTENCE_BYTES]);
/* The same for a note that is read, and may be anything. */
void backup_note_compare(json_t *note, const json_t *trusted, const struct hash *chain, const struct roster *roster,
                         uint64_t now_us, char ret_sentence[BACKUP_NOTE_SENTENCE_BYTES]);

#endif
