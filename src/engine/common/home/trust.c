#include "home/trust.h"

#include <stdlib.h>

#include "base/check.h"
#include "home/group_file.h"
#include "wire/line.h"

#define TRUST_FIRST_LINE "credimus/history/1"
enum { TRUST_HEAD_BYTES = 128 };

static enum status trust_append(struct slice *owned, struct slice more) {
    if (more.bytes == 0) return STATUS_OK;
    uint8_t *data = realloc((void *)(uintptr_t)owned->data, owned->bytes + more.bytes);
    if (data == NULL) return STATUS_NO_SPACE;
    memcpy(data + owned->bytes, more.data, more.bytes);
    *owned = slice_of(data, owned->bytes + more.bytes);
    return STATUS_OK;
}

/* For a text that ends with a zero. */
static struct writer trust_writer(size_t bytes) {
    uint8_t *data = calloc(1, bytes + 1);
    CHECK(data != NULL);
    return writer_of(data, bytes);
}

void trust_init(struct trust *trust, const struct hash *chain, const struct roster *first) {
    *trust = (struct trust){*chain, *first, *first, .history.first_epoch = first->epoch};
}

void trust_copy(const struct trust *trust, struct trust *ret_copy) {
    trust_init(ret_copy, &trust->chain, &trust->first);
    trust_advance(ret_copy, &trust->history, &trust->newest, trust->height);
}

void trust_free(struct trust *trust) {
    free((void *)(uintptr_t)trust->history.handovers.data);
    free((void *)(uintptr_t)trust->history.note.data);
    trust->history = (struct history){0};
}

static enum status trust_extend(struct trust *trust, const struct history *history, const struct roster *roster,
                                uint64_t height) {
    if (roster->epoch < trust->newest.epoch || (roster->epoch == trust->newest.epoch && height <= trust->height))
        return STATUS_OK;
    TRY(trust_append(&trust->history.handovers, history_lines(history, trust->newest.epoch, roster->epoch)));
    trust->newest = *roster;
    trust->height = 0;
    trust->history.note.bytes = 0;
    if (height > 0) TRY(trust_append(&trust->history.note, history->note));
    trust->height = height;
    return STATUS_OK;
}

void trust_advance(struct trust *trust, const struct history *history, const struct roster *roster, uint64_t height) {
    MUST(trust_extend(trust, history, roster, height));
}

enum status trust_learn(struct trust *trust, const struct history *history) {
    struct roster roster = trust->newest;
    struct checkpoint checkpoint;
    uint8_t *scratch = malloc(HANDOVER_BYTES_MAX);
    if (scratch == NULL) return STATUS_NO_SPACE;
    enum status status = history_follow(history, &trust->chain, scratch, &roster);
    free(scratch);
    TRY(status);
    bool has_note = history->note.bytes > 0 &&
                    history_check_note(history->note, &trust->chain, &roster, &checkpoint) == STATUS_OK;
    return trust_extend(trust, history, &roster, has_note ? checkpoint.height : 0);
}

char *trust_fork(const struct trust *trust, const struct history *history) {
    struct writer proof = {0};
    struct history_fork *fork = malloc(sizeof *fork);
    CHECK(fork != NULL);
    if (history_find_fork(&trust->chain, &trust->first, &trust->history, history, fork)) {
        proof = trust_writer(fork->shared.handovers.bytes + HISTORY_FORK_BYTES);
        history_fork_put(&proof, fork);
        MUST(writer_status(&proof));
    }
    free(fork);
    return (char *)proof.data;
}

uint64_t trust_fork_epoch(struct slice proof) {
    const struct history shared = history_of(proof);
    uint64_t epoch = shared.first_epoch;
    for (size_t i = 0; i < shared.handovers.bytes; i++) epoch += shared.handovers.data[i] == '\n';
    return epoch;
}

/* The history file. */

char *trust_spell(const struct trust *trust) {
    const struct history *history = &trust->history;
    struct writer writer = trust_writer(TRUST_HEAD_BYTES + history->handovers.bytes + history->note.bytes);
    writer_put_text(&writer, TRUST_FIRST_LINE "\n");
    line_put_base64(&writer, "chain", slice_of(trust->chain.bytes, HASH_BYTES));
    line_put_decimal(&writer, "first-epoch", history->first_epoch);
    writer_put(&writer, history->handovers.data, history->handovers.bytes);
    writer_put_u8(&writer, '\n');
    writer_put(&writer, history->note.data, history->note.bytes);
    MUST(writer_status(&writer));
    return (char *)writer.data;
}

enum status trust_recall(const struct trust *trust, struct slice file, struct history *ret_history) {
    struct slice line;
    struct hash chain;
    uint64_t epoch;
    TRY(line_take(&file, &line));
    if (!slice_equal(line, slice_of_text(TRUST_FIRST_LINE))) return STATUS_BAD_FORMAT;
    TRY(line_take_hash(&file, "chain", &chain));
    if (!hash_equal(&chain, &trust->chain)) return STATUS_WRONG_CHAIN;
    const struct history history = history_of(file);
    TRY(line_take_decimal(&file, "first-epoch", &epoch));
    if (history.note.data == NULL || history.handovers.bytes + 1 + history.note.bytes != file.bytes)
        return STATUS_BAD_FORMAT;
    *ret_history = history;
    return STATUS_OK;
}

/* The trust file. */

static enum status trust_file_follow(const char *path, const json_t *handovers, struct trust *trust,
                                     struct config_detail *ret_detail) {
    const struct history history = {.handovers =
                                        slice_of(json_string_value(handovers), json_string_length(handovers))};
    bool is_whole =
        json_is_string(handovers) && history_lines(&history, 0, UINT64_MAX).bytes == history.handovers.bytes;
    enum status status = is_whole ? trust_learn(trust, &history) : STATUS_BAD_FORMAT;
    if (status != STATUS_OK)
        config_detail_set(ret_detail, "%s: its roster does not follow from its genesis: %s; ask for the file again",
                          path, status_text(status));
    return status;
}

enum status trust_file_load(const char *path, struct genesis *ret_genesis, struct trust *ret_trust,
                            bool *ret_is_trust_file, struct config_detail *ret_detail) {
    struct roster founders;
    struct hash chain;
    json_t *json;
    TRY(json_file_load(path, GROUP_BYTES_MAX, &json, ret_detail));
    bool is_group = json_object_get(json, GROUP_MARK) != NULL;
    const json_t *handovers = json_object_get(json, "handovers");
    enum status status =
        genesis_take(path, is_group ? json_object_get(json, "genesis") : json, ret_genesis, ret_detail);
    if (status == STATUS_OK) {
        genesis_chain(ret_genesis, &chain);
        roster_of(ret_genesis, &founders);
        trust_init(ret_trust, &chain, &founders);
        *ret_is_trust_file = is_group && json_object_get(json, "addresses") == NULL;
        if (handovers != NULL) status = trust_file_follow(path, handovers, ret_trust, ret_detail);
    }
    json_decref(json);
    return status;
}

char *trust_file_spell(const struct genesis *genesis, struct slice handovers) {
    json_t *json = json_pack("{s:i, s:o, s:s%}", GROUP_MARK, 1, "genesis", genesis_json(genesis), "handovers",
                             handovers.bytes > 0 ? (const char *)handovers.data : "", handovers.bytes);
    char *text = json_dumps(json, JSON_INDENT(2));
    CHECK(text != NULL);
    json_decref(json);
    return text;
}
