/* A stranger's table can name any path as a case's image. Only a raster image below one folder is ever opened. */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "labels_cli/spot/parent/spot_server.h"

/* Step by step, so that a link that has appeared since the path was resolved leads nowhere. */
static int spot_image_descend(const char *folder, char *path) {
    int file = open(folder, O_PATH | O_DIRECTORY | O_CLOEXEC);
    while (path != NULL && file >= 0) {
        const char *name = strsep(&path, "/");
        const int next =
            openat(file, name,
                   (path != NULL ? O_PATH | O_DIRECTORY : O_RDONLY | O_NONBLOCK | O_NOCTTY) | O_NOFOLLOW | O_CLOEXEC);
        (void)close(file);
        file = next;
    }
    return file;
}

static const char *spot_image_type(int file) {
    static const struct {
        size_t at;
        const char *magic, *type;
    } kinds[] = {{0, "\x89PNG", "image/png"}, {0, "\xff\xd8\xff", "image/jpeg"},
                 {0, "GIF8", "image/gif"},    {8, "WEBP", "image/webp"},
                 {0, "BM", "image/bmp"},      {4, "ftypavi", "image/avif"}};
    char head[12];
    if (pread(file, head, sizeof head, 0) != (ssize_t)sizeof head) return NULL;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        if (memcmp(head + kinds[i].at, kinds[i].magic, strlen(kinds[i].magic)) == 0) return kinds[i].type;
    return NULL;
}

int spot_image_open(const char *folder, struct slice path, const char **ret_type, uint64_t *ret_bytes) {
    char joined[2 * PATH_MAX], real[PATH_MAX];
    struct stat about;
    if (folder == NULL || path.bytes == 0 || path.bytes >= PATH_MAX) return -1;
    const size_t bytes = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
    (void)snprintf(joined, sizeof joined, "%s/%.*s", path.data[0] == '/' ? "" : folder, (int)path.bytes,
                   (const char *)path.data);
    if (realpath(joined, real) == NULL || strncmp(real, folder, bytes) != 0 || real[bytes] != '/') return -1;
    const int file = spot_image_descend(folder, real + bytes + 1);
    if (file < 0) return -1;
    *ret_type = fstat(file, &about) == 0 && S_ISREG(about.st_mode) ? spot_image_type(file) : NULL;
    if (*ret_type == NULL || fcntl(file, F_SETFL, 0) != 0) {
        (void)close(file);
        return -1;
    }
    *ret_bytes = (uint64_t)about.st_size;
    return file;
}
