#include "labels_cli/spot/parent/spot_store.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/owner.h"

/* Beyond the most ballots that a spot check reads. */
#define SPOT_STORE_BYTES_MAX (UINT64_C(64) << 30)

void spot_store_name(const uint8_t key[SPOT_STORE_KEY_BYTES], char ret_name[SPOT_STORE_NAME_BYTES]) {
    char digits[2 * SPOT_STORE_KEY_BYTES + 1];
    bytes_to_hex(key, SPOT_STORE_KEY_BYTES, digits);
    (void)snprintf(ret_name, SPOT_STORE_NAME_BYTES, "spot-%s.votes", digits);
}

static void spot_store_place(const char *neighbour, const char *name,
                             char ret_path[PATH_MAX + SPOT_STORE_NAME_BYTES]) {
    const char *slash = strrchr(neighbour, '/');
    (void)snprintf(ret_path, PATH_MAX + SPOT_STORE_NAME_BYTES, "%.*s%s",
                   slash != NULL ? (int)(slash + 1 - neighbour) : 0, neighbour, name);
}

static const char *spot_store_find_sample(const struct invocation *invocation, const struct spot_paths *paths) {
    if (invocation->command->remote || option_given(invocation, SPOT_GENESIS)) return NULL;
    return paths->of[spot_only_draws(invocation) ? SPOT_FILE_OUTPUT : SPOT_FILE_SAMPLE];
}

bool spot_store_is_wanted(const struct invocation *invocation, const struct spot_paths *paths) {
    return spot_store_find_sample(invocation, paths) != NULL;
}

/* A stream has no folder. Where no file can be made, the refusal had better name the sample. */
void spot_store_begin(const struct invocation *invocation, const struct spot_paths *paths,
                      struct spot_store *ret_store) {
    const char *sample = spot_store_find_sample(invocation, paths);
    *ret_store = (struct spot_store){.invocation = invocation, .output.file = -1};
    if (sample == NULL || output_is_stream(sample)) return;
    spot_store_place(sample, ".", ret_store->path);
    if (OWNER_CALL(ret_store->path, owner_access(ret_store->path, W_OK)) != 0) return;
    /* Until the key is known it has a name that nobody can foresee, or a pipe or a file planted there would get the votes. */
    uint8_t chance[SPOT_STORE_KEY_BYTES];
    char name[SPOT_STORE_NAME_BYTES];
    randombytes_buf(chance, sizeof chance);
    spot_store_name(chance, name);
    spot_store_place(sample, name, ret_store->path);
    ret_store->sample = sample;
    ret_store->output = output_of(invocation, ret_store->path);
}

/* The disk works while the child still draws. */
bool spot_store_put(struct spot_store *store, struct slice piece) {
    store->bytes += piece.bytes;
    if (store->sample != NULL && store->code == COMMAND_DONE) store->code = output_put(&store->output, piece);
    if (store->output.file >= 0) (void)sync_file_range(store->output.file, 0, 0, SYNC_FILE_RANGE_WRITE);
    return store->bytes <= SPOT_STORE_BYTES_MAX;
}

int spot_store_end(struct spot_store *store, const uint8_t *key) {
    char name[SPOT_STORE_NAME_BYTES];
    if (store->sample == NULL) return COMMAND_DONE;
    if (key != NULL) {
        spot_store_name(key, name);
        spot_store_place(store->sample, name, store->path);
    }
    store->sample = NULL;
    const int code = output_end(&store->output, key != NULL ? store->code : COMMAND_REFUSED);
    store->output.file = -1;
    return code;
}

/* A link or a pipe of that name could have been planted in a shared folder. */
static int spot_store_open_beside(const char *neighbour, const char *name) {
    char path[PATH_MAX + SPOT_STORE_NAME_BYTES];
    struct stat about;
    if (neighbour == NULL || options_is_url(neighbour)) return -ENOENT;
    spot_store_place(neighbour, name, path);
    const int file = owner_open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) return -errno;
    if (fstat(file, &about) == 0 && S_ISREG(about.st_mode)) return file;
    (void)close(file);
    return -ENOENT;
}

int spot_store_open(const struct invocation *invocation, const uint8_t key[SPOT_STORE_KEY_BYTES]) {
    const char *const first[] = {invocation->values[SPOT_SAMPLE], invocation->values[SPOT_OUTPUT], "."};
    const size_t count = sizeof first / sizeof *first;
    char name[SPOT_STORE_NAME_BYTES];
    int result = -ENOENT;
    spot_store_name(key, name);
    for (size_t i = 0; i < count + invocation->arguments_count && result < 0; i++) {
        const int file = spot_store_open_beside(i < count ? first[i] : invocation->arguments[i - count], name);
        if (file != -ENOENT) result = file;
    }
    return result;
}
