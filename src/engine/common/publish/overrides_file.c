#include "publish/overrides_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/num.h"
#include "home/keys.h"
#include "home/log.h"

/* Far more than any of the writers keeps. */
enum { OVERRIDES_FILE_BYTES_MAX = 256 << 20 };

void overrides_file_load(const char *directory, const char *name, struct override_set sets[OVERRIDE_ORIGINS]) {
    char path[CONFIG_RESOLVED_BYTES];
    struct overrides_update update = {0};
    struct config_detail detail;
    struct stat about;
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&sets[i]);
    if (config_path(directory, name, path, sizeof path) != STATUS_OK || stat(path, &about) != 0) return;
    size_t capacity = (size_t)num_min_u64((uint64_t)about.st_size + 1, OVERRIDES_FILE_BYTES_MAX), bytes = 0;
    uint8_t *data = malloc(capacity);
    CHECK(data != NULL);
    enum status status = file_read(path, false, data, capacity, &bytes, &detail);
    struct slice rest = slice_of(data, bytes);
    if (status != STATUS_OK || overrides_update_take(&rest, &update) != STATUS_OK)
        node_log(LOG_WARNING, "%s is damaged or can't be read, and is not used", path);
    for (enum override_origin origin = 0; origin < OVERRIDE_ORIGINS; origin++)
        if ((update.origins >> origin & 1) != 0)
            sets[origin] = override_set_changed(&sets[origin], origin, update.changes);
    free(data);
}

enum status overrides_file_save(const char *directory, const char *name,
                                const struct override_set sets[OVERRIDE_ORIGINS], struct config_detail *ret_detail) {
    char path[CONFIG_RESOLVED_BYTES];
    const struct overrides_update update = {.topic = slice_of_text(name), .position = 1};
    struct text text = {.is_unbounded = true};
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    overrides_update_put_head(&text, &update);
    override_sets_put(&text, sets);
    overrides_update_put_end(&text, &update);
    CHECK(!text.failed);
    enum status status = file_replace(path, 0600, slice_of(text.data, text.bytes), ret_detail);
    text_free(&text);
    return status;
}
