/* Secrets on disk: a member's keys and its API token, each one line in a file of mode 0600.
 *
 *     key      credimus-key/1 <64 hex digits: the Ed25519 seed>
 *     token    <64 hex digits>
 *
 * Invariant: a secret is never read from a file that others may use or its group write, never written over an existing file,
 * and wiped from memory as soon as it is handed out. */
#ifndef HOME_KEYS_H
#define HOME_KEYS_H

#include <sys/stat.h>

#include "base/bytes.h"
#include "base/status.h"
#include "home/config.h"

/* Generates a new key and creates the file. STATUS_CONFLICT when there is one already: a key is never overwritten.
 * STATUS_IO. */
enum status key_create(const char *path, uint8_t ret_key[KEY_BYTES], struct config_detail *ret_detail) MUST_USE;
/* STATUS_NOT_FOUND, STATUS_IO, STATUS_NOT_ALLOWED when others have any access or the group more than reading, STATUS_BAD_FORMAT. Wipe
 * `ret_secret` (crypto_wipe) when done. */
enum status key_load(const char *path, uint8_t ret_secret[SECRET_BYTES], uint8_t ret_key[KEY_BYTES],
                     struct config_detail *ret_detail) MUST_USE;

/* Activates the next key: key -> key.old, then key.next -> key, syncing each step. `key` is the expected public key.
 * STATUS_OK if already done, STATUS_NOT_FOUND if key.next is a different key, STATUS_IO. After a crash the directory
 * still loads, with both keys until the last step, and repeating the call completes it. */
enum status key_rotate(const char *directory, const uint8_t key[KEY_BYTES],
                       struct config_detail *ret_detail) MUST_USE;

/* Unlinks the file, then overwrites its bytes, syncing both steps. Copies kept by the disk, a snapshot or a backup
 * remain. A file with other hard links is only unlinked. STATUS_OK if it is missing. STATUS_IO. */
enum status secret_destroy(const char *path, struct config_detail *ret_detail) MUST_USE;

/* A new token, which is in no file yet. */
void token_draw(char ret_token[CONFIG_TOKEN_CHARACTERS + 1]);
/* As key_create and key_load. */
enum status token_create(const char *path, struct config_detail *ret_detail) MUST_USE;
enum status token_load(const char *path, char ret_token[CONFIG_TOKEN_CHARACTERS + 1],
                       struct config_detail *ret_detail) MUST_USE;

/* Creates a file of the given mode with these bytes, synced, the directory too; never replaces one:
 * STATUS_CONFLICT. */
enum status file_create(const char *path, unsigned mode, struct slice bytes,
                        struct config_detail *ret_detail) MUST_USE;
/* The same in place of any file of that name, which is whole at every moment. STATUS_IO. */
enum status file_replace(const char *path, unsigned mode, struct slice bytes,
                         struct config_detail *ret_detail) MUST_USE;
/* The same for a file that can be made again: a loss of power may damage it. */
enum status file_replace_unsynced(const char *path, unsigned mode, struct slice bytes,
                                  struct config_detail *ret_detail) MUST_USE;
/* Syncs the file's directory, making a link or unlink durable. STATUS_TOO_LARGE, STATUS_IO. */
enum status file_sync_name(const char *path) MUST_USE;
/* As rename, but false with EEXIST if the new name is taken. Nothing is synced. */
bool file_rename_new(const char *from, const char *to) MUST_USE;
/* Whether two looks at a path have found the same file, with the same bytes. */
static inline bool file_is_unchanged(const struct stat *a, const struct stat *b) {
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
           a->st_ctim.tv_sec == b->st_ctim.tv_sec && a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}
/* Opens a file for reading. With `secret`, refuses one as key_load does. STATUS_NOT_FOUND, STATUS_IO,
 * STATUS_NOT_ALLOWED. */
enum status file_open(const char *path, bool secret, int *ret_file, struct config_detail *ret_detail) MUST_USE;
/* Reads a whole file of at most `capacity` bytes. As file_open, and STATUS_TOO_LARGE. */
enum status file_read(const char *path, bool secret, void *ret_data, size_t capacity, size_t *ret_bytes,
                      struct config_detail *ret_detail) MUST_USE;
/* The same for a file that is no secret and may be a pipe, for whose writer it waits. */
enum status file_read_piped(const char *path, void *ret_data, size_t capacity, size_t *ret_bytes,
                            struct config_detail *ret_detail) MUST_USE;
/* As encoding_decode, for what was read from `path`. STATUS_BAD_FORMAT. */
enum status file_decode(const char *path, char *text, size_t capacity, size_t *bytes,
                        struct config_detail *ret_detail) MUST_USE;
/* As file_read, for user-written text, which is converted to UTF-8 (home/encoding.h). */
enum status file_read_text(const char *path, char *ret_text, size_t capacity, size_t *ret_bytes,
                           struct config_detail *ret_detail) MUST_USE;

#endif
