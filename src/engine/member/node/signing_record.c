#include "node/signing_record.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/directory.h"
#include "home/group_file.h"
#include "home/keys.h"
#include "node/cometbft_terms.h"

#define SIGNING_RECORD_FILE COMETBFT_HOME "/data/priv_validator_state.json"

/* It also holds the last vote and its signature. */
enum { SIGNING_RECORD_BYTES_MAX = 65536 };

struct signing_record_path {
    char text[CONFIG_PATH_BYTES + sizeof SIGNING_RECORD_FILE];
};

static struct signing_record_path signing_record_path_of(const char *directory, const char *name) {
    struct signing_record_path path;
    (void)snprintf(path.text, sizeof path.text, "%s/%s", directory, name);
    return path;
}

static bool signing_record_lacks(const char *directory, const char *name) {
    struct signing_record_path path = signing_record_path_of(directory, name);
    return access(path.text, F_OK) != 0 && errno == ENOENT;
}

enum signing_record signing_record_look(const char *directory) {
    struct signing_record_path path = signing_record_path_of(directory, SIGNING_RECORD_FILE);
    struct config_detail detail;
    json_t *json;
    if (signing_record_lacks(directory, COMETBFT_HOME)) return SIGNING_RECORD_HOMELESS;
    if (json_file_load(path.text, SIGNING_RECORD_BYTES_MAX, &json, &detail) != STATUS_OK) return SIGNING_RECORD_LOST;
    const char *height = json_string_value(json_object_get(json, "height"));
    enum signing_record found = SIGNING_RECORD_LOST;
    if (height != NULL)
        found = strtoull(height, NULL, 10) == SIGNING_RECORD_NEVER ? SIGNING_RECORD_MUTED : SIGNING_RECORD_KEPT;
    json_decref(json);
    return found;
}

static enum status signing_record_make_folders(const char *directory, struct config_detail *ret_detail) {
    static const char *const names[] = {COMETBFT_HOME, COMETBFT_HOME "/config", COMETBFT_HOME "/data"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        struct signing_record_path path = signing_record_path_of(directory, names[i]);
        bool is_new = mkdir(path.text, 0700) == 0;
        if (is_new ? file_sync_name(path.text) == STATUS_OK : errno == EEXIST) continue;
        config_detail_set(ret_detail, "%s cannot be created: %s", path.text, strerror(errno));
        return STATUS_IO;
    }
    return STATUS_OK;
}

struct signing_record_text {
    char text[80];
};

static struct signing_record_text signing_record_spell(uint64_t height) {
    struct signing_record_text record;
    (void)snprintf(record.text, sizeof record.text, "{\"height\": \"%" PRIu64 "\", \"round\": 0, \"step\": 0}\n",
                   height);
    return record;
}

/* The member and its supervisor may both be here at once, so this never replaces a file. */
enum status signing_record_found(const char *directory, struct config_detail *ret_detail) {
    struct signing_record_path path = signing_record_path_of(directory, SIGNING_RECORD_FILE);
    struct signing_record_text blank = signing_record_spell(0);
    TRY(signing_record_make_folders(directory, ret_detail));
    if (!signing_record_lacks(directory, STARTED_FILE)) return STATUS_OK;
    enum status status = file_create(path.text, 0600, slice_of_text(blank.text), ret_detail);
    return status == STATUS_CONFLICT ? STATUS_OK : status;
}

enum status signing_record_set(const char *directory, uint64_t height, struct config_detail *ret_detail) {
    struct signing_record_path path = signing_record_path_of(directory, SIGNING_RECORD_FILE);
    struct signing_record_text record = signing_record_spell(height);
    TRY(signing_record_make_folders(directory, ret_detail));
    return file_replace(path.text, 0600, slice_of_text(record.text), ret_detail);
}
