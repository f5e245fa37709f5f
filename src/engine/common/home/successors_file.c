#include "home/successors_file.h"

#include <stdlib.h>

#include "base/check.h"
#include "crypto/secret.h"
#include "home/keys.h"
#include "home/log.h"
#include "wire/handover_file.h"
#include "wire/successor.h"

/* Everything large. */
struct successors_file {
    const struct node_config *config;
    char path[CONFIG_RESOLVED_BYTES];
    struct successors stored; /* no statements, if the file is missing or damaged */
    struct successor next;
    struct roster roster;
    uint8_t secret[SECRET_BYTES];
    uint8_t scratch[HANDOVER_BYTES_MAX];
    uint8_t handovers[SUCCESSOR_HANDOVERS_BYTES_MAX];
    uint8_t text[SUCCESSORS_BYTES_MAX];
};

static struct successors_file *successors_file_open(const struct node_config *config) {
    struct successors_file *file = calloc(1, sizeof *file);
    struct config_detail detail = {"it is damaged"};
    size_t bytes;
    CHECK(file != NULL);
    file->config = config;
    config_file_resolve(config, SUCCESSORS_FILE, file->path);
    enum status status = file_read(file->path, false, file->text, sizeof file->text, &bytes, &detail);
    if (status == STATUS_OK) status = successors_read(slice_of(file->text, bytes), &file->stored);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        node_log(LOG_WARNING, "%s is not used: %s; a host that has missed an earlier successor must be set up again",
                 file->path, detail.text);
    return file;
}

static uint8_t *successors_file_spell(const struct successors *successors, const struct successor *next,
                                      size_t *ret_bytes) {
    struct writer writer = writer_of(malloc(SUCCESSORS_BYTES_MAX), SUCCESSORS_BYTES_MAX);
    CHECK(writer.data != NULL);
    successors_put(&writer, successors, next);
    MUST(writer_status(&writer));
    *ret_bytes = writer.bytes;
    return writer.data;
}

/* With `next` at the end. */
static uint8_t *successors_file_sign(struct successors_file *file, const uint8_t secret[SECRET_BYTES],
                                     size_t *ret_bytes) {
    const struct successors earlier = successors_until(&file->stored, &file->next.after, file->config->member);
    successor_sign(&file->next, file->config->member, secret);
    return successors_file_spell(&earlier, &file->next, ret_bytes);
}

/* A host that was away may not know the member's key. It gets the handovers up to the last one that has changed that key. */
static void successors_file_follow_key(struct successors_file *file, uint8_t ret_key[KEY_BYTES]) {
    const struct node_config *config = file->config;
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    size_t bytes;
    roster_of(&config->genesis, &file->roster);
    memcpy(ret_key, file->roster.keys[config->member], KEY_BYTES);
    config_file_resolve(config, HANDOVERS_FILE, path);
    if (file_read(path, false, file->handovers, sizeof file->handovers, &bytes, &detail) != STATUS_OK) return;
    for (struct slice rest = slice_of(file->handovers, bytes);
         handover_file_next(&rest, &config->chain, file->scratch, &file->roster) == STATUS_OK;) {
        if (memcmp(ret_key, file->roster.keys[config->member], KEY_BYTES) == 0) continue;
        memcpy(ret_key, file->roster.keys[config->member], KEY_BYTES);
        file->next.handovers = slice_of(file->handovers, bytes - rest.bytes);
    }
}

static enum status successors_file_choose_key(struct successors_file *file, struct config_detail *ret_detail) {
    char path[CONFIG_RESOLVED_BYTES];
    uint8_t known[KEY_BYTES], key[KEY_BYTES];
    successors_file_follow_key(file, known);
    config_file_resolve(file->config, KEY_OLD_FILE, path);
    if (key_load(path, file->secret, key, ret_detail) == STATUS_OK && memcmp(key, known, KEY_BYTES) == 0)
        return STATUS_OK;
    config_file_resolve(file->config, KEY_FILE, path);
    return key_load(path, file->secret, key, ret_detail);
}

enum status successors_file_extend(const struct node_config *config, const struct genesis *heir, uint64_t signed_us,
                                   struct config_detail *ret_detail) {
    struct successors_file *file = successors_file_open(config);
    size_t bytes;
    file->next = (struct successor){.after = config->chain, .genesis = *heir, .signed_us = signed_us};
    enum status status = successors_file_choose_key(file, ret_detail);
    if (status == STATUS_OK) {
        uint8_t *text = successors_file_sign(file, file->secret, &bytes);
        status = file_replace(file->path, 0644, slice_of(text, bytes), ret_detail);
        free(text);
    }
    crypto_wipe(file->secret, sizeof file->secret);
    free(file);
    return status;
}

uint8_t *successors_file_load(const struct node_config *config, uint64_t now_us, size_t *ret_bytes) {
    struct successors_file *file = successors_file_open(config);
    const struct genesis *genesis = &config->genesis;
    const struct successors own = successors_until(&file->stored, &config->chain, config->member);
    struct config_detail detail;
    bool signs = own.statements.bytes == 0 && genesis_succeeds(genesis) && genesis_has(genesis, config->member);
    file->next = (struct successor){
        .after = genesis->after.chain, .genesis = *genesis, .signed_us = successor_time(now_us, false)};
    uint8_t *text =
        signs ? successors_file_sign(file, config->secret, ret_bytes) : successors_file_spell(&own, NULL, ret_bytes);
    if (signs && file_replace(file->path, 0644, slice_of(text, *ret_bytes), &detail) != STATUS_OK)
        node_log(LOG_WARNING, "%s", detail.text);
    free(file);
    return text;
}
