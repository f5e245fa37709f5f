#include "follow/stored.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "follow/journal.h"
#include "follow/own_feed.h"
#include "publish/overrides_file.h"
#include "wire/line.h"

#define STORED_FIRST_LINE        "credimus/following/1"
#define STORED_DEFAULT_EXPIRE_US (UINT64_C(7) * 86400 * 1000000)

/* The settings. */

void stored_settings_put(const struct stored_settings *settings, struct text *text) {
    text_format(
        text,
        STORED_FIRST_LINE "\nown %d\nexpire %" PRIu64 "\nmin-support %" PRIu32 "\ndisputed %d\ntypes %" PRIu32 "\n",
        settings->has_own, settings->expire_us, settings->min_support, settings->takes_disputed, settings->types);
    if (settings->trouble[0] == '\0') return;
    text_put_text(text, "trouble ");
    override_put_escaped(text, settings->trouble);
    text_put_text(text, "\n");
}

enum status stored_settings_read(struct slice file, struct stored_settings *ret_settings) {
    struct stored_settings settings = {0};
    struct slice line;
    uint64_t own, support, disputed, types;
    TRY(line_take(&file, &line));
    if (!slice_equal(line, slice_of_text(STORED_FIRST_LINE))) return STATUS_VERSION;
    TRY(line_take_decimal(&file, "own", &own));
    TRY(line_take_decimal(&file, "expire", &settings.expire_us));
    TRY(line_take_decimal(&file, "min-support", &support));
    TRY(line_take_decimal(&file, "disputed", &disputed));
    TRY(line_take_decimal(&file, "types", &types));
    if (own > 1 || disputed > 1 || support > MEMBERS_MAX || types > UINT32_MAX) return STATUS_BAD_FORMAT;
    if (file.bytes > 0) {
        TRY(line_take_value(&file, "trouble", &line));
        char *trouble = override_unescaped(line);
        bool is_good = trouble != NULL && strlen(trouble) < sizeof settings.trouble && file.bytes == 0;
        if (is_good) memcpy(settings.trouble, trouble, strlen(trouble));
        free(trouble);
        if (!is_good) return STATUS_BAD_FORMAT;
    }
    settings.has_own = own == 1;
    settings.takes_disputed = disputed == 1;
    settings.min_support = (uint32_t)support;
    settings.types = (uint32_t)types;
    *ret_settings = settings;
    return STATUS_OK;
}

/* Reading. */

enum stored_file {
    STORED_CHANGES,
    STORED_LIST,
    STORED_SETTINGS,
    STORED_OWN,
    STORED_OVERRIDES,
    STORED_ALLOWED,
    STORED_FILES
};

/* The changes come first: should the follower replace both meanwhile, the newer certificate has them already. */
static const char *const stored_file_names[STORED_FILES] = {JOURNAL_CHANGES_FILE,    JOURNAL_LIST_FILE,
                                                            STORED_SETTINGS_FILE,    OWN_FEED_FILE,
                                                            OWN_FEED_OVERRIDES_FILE, HOST_ALLOWED_FILE};

static void stored_take_own(struct stored_state *state, const char *directory, const struct slice *files,
                            uint64_t now_us) {
    char path[CONFIG_PATH_BYTES + sizeof "/" OWN_FEED_FILE];
    struct stat about;
    (void)own_copy_replay(&state->own, files[STORED_OWN]);
    (void)override_copy_replay(&state->own.overrides, state->own.topic, files[STORED_OVERRIDES]);
    overrides_file_load(directory, KEPT_FILE, state->own.overrides.kept.sets);
    state->own.overrides.kept.now_s = now_us / 1000000;
    (void)own_copy_release(&state->own, true);
    (void)snprintf(path, sizeof path, "%s/" OWN_FEED_FILE, directory);
    if (state->own.position == 0 || stat(path, &about) != 0) return;
    state->heard_us = (uint64_t)about.st_mtime * 1000000;
    state->is_own_expired = now_us - num_min_u64(now_us, state->heard_us) > state->settings.expire_us;
    if (state->is_own_expired) own_copy_empty(&state->own);
}

/* Gives an empty copy the genesis into which the host has followed its member. */
static struct lineage stored_follow(const char *directory, struct verified_copy *copy) {
    struct lineage lineage;
    lineage_init(&lineage, copy);
    journal_load_lineage(directory, &lineage);
    return lineage;
}

static void stored_take(struct stored_state *state, const char *directory, const struct slice *files,
                        uint64_t now_us) {
    const struct copy_facts *facts = copy_facts(state->copy);
    struct stored_settings *settings = &state->settings;
    if (stored_settings_read(files[STORED_SETTINGS], settings) != STATUS_OK)
        *settings =
            (struct stored_settings){.has_own = files[STORED_OWN].bytes > 0, .expire_us = STORED_DEFAULT_EXPIRE_US};
    if (settings->has_own) (void)stored_follow(directory, state->copy);
    if (files[STORED_LIST].bytes > 0 && copy_take(state->copy, files[STORED_LIST], 0).verdict == COPY_NEWER)
        (void)journal_replay(state->copy, files[STORED_CHANGES]);
    state->is_expired = facts->height > 0 && now_us - num_min_u64(now_us, facts->as_of_us) > settings->expire_us;
    if (settings->has_own) stored_take_own(state, directory, files, now_us);
    if (host_allowed_read(&state->host, files[STORED_ALLOWED]) != STATUS_OK) state->host = (struct host_allowed){0};
    state->outlets = (struct outlets){.copy = state->copy,
                                      .own = &state->own,
                                      .host = &state->host,
                                      .choice = {.types = settings->types,
                                                 .min_support = settings->min_support,
                                                 .takes_disputed = settings->takes_disputed}};
    outlets_show_allowed(&state->outlets);
    outlets_show_all(&state->outlets, state->is_expired);
}

struct stored_state *stored_open(const char *directory, const struct copy_trust *trust, uint64_t now_us,
                                 struct config_detail *ret_detail) {
    uint8_t *data[STORED_FILES];
    struct slice files[STORED_FILES];
    struct hash chain;
    errno = ENAMETOOLONG;
    if (strlen(directory) >= CONFIG_PATH_BYTES || access(directory, R_OK | X_OK) != 0) {
        config_detail_set(ret_detail, "%s can't be read: %s", directory, strerror(errno));
        return NULL;
    }
    struct stored_state *state = calloc(1, sizeof *state);
    CHECK(state != NULL);
    state->copy = copy_new(trust);
    genesis_chain(trust->genesis, &chain);
    own_copy_init(&state->own, &chain, trust->topic);
    for (size_t i = 0; i < STORED_FILES; i++) {
        size_t bytes = 0;
        data[i] = journal_read(directory, stored_file_names[i], &bytes);
        files[i] = data[i] != NULL ? slice_of(data[i], bytes) : slice_of_text("");
    }
    stored_take(state, directory, files, now_us);
    for (size_t i = 0; i < STORED_FILES; i++) free(data[i]);
    return state;
}

static struct lineage stored_lineage(const char *directory, const struct genesis *genesis) {
    struct verified_copy *copy = copy_new(&(struct copy_trust){.genesis = genesis});
    struct lineage lineage = stored_follow(directory, copy);
    copy_free(copy);
    lineage.copy = NULL;
    return lineage;
}

struct hash stored_chain(const char *directory, const struct genesis *genesis) {
    return stored_lineage(directory, genesis).chain;
}

bool stored_has_left(const char *directory, const struct genesis *genesis, const struct hash *chain) {
    const struct lineage lineage = stored_lineage(directory, genesis);
    return lineage_has_left(&lineage, chain);
}

void stored_close(struct stored_state *state) {
    outlets_close(&state->outlets);
    host_allowed_free(&state->host);
    own_copy_free(&state->own);
    copy_free(state->copy);
    free(state);
}
