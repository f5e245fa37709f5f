#include "sightings/own_memory.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "home/keys.h"
#include "home/log.h"
#include "publish/overrides_file.h"
#include "sightings/fleet.h"

enum {
    /* A host that was away for more starts than this takes its member for forgetful, which only blocks less. */
    MEMORY_RUNS_MAX = 64,
    /* Of each kind. Beyond it, they are kept for a shorter time. */
    MEMORY_WITHDRAWALS_MAX = 4096,
};

static void memory_age(struct override_set *set, uint64_t now_s) {
    uint64_t kept_s = OVERRIDES_KEPT_S;
    do {
        struct override_set next = {0};
        for (size_t i = 0; i < set->count; i++)
            if (set->at[i].time_s + kept_s > now_s) override_set_add_copy(&next, &set->at[i], set->at[i].time_s);
        (void)override_set_replace(set, next, NULL, NULL);
        kept_s /= 2;
    } while (set->count > MEMORY_WITHDRAWALS_MAX && kept_s > 0);
}

/* A repetition must be news to hosts, also within one second. */
static void memory_withdraw(struct override_set *set, struct override_set added, uint64_t now_s) {
    memory_age(set, now_s);
    for (size_t i = 0; i < added.count; i++) {
        const struct override *earlier = override_set_same(set, &added.at[i]);
        added.at[i].time_s = earlier != NULL ? num_max_u64(now_s, earlier->time_s + 1) : now_s;
    }
    for (size_t i = 0; i < added.count; i++) override_set_add_copy(set, &added.at[i], added.at[i].time_s);
    override_set_settle(set);
    override_set_free(&added);
}

enum status own_memory_remove(const char *directory, const struct allowlist *covers, uint64_t now_s,
                              struct config_detail *ret_detail) {
    struct own_memory memory = {0};
    struct override_set added = {0};
    overrides_file_load(directory, OWN_REMOVED_FILE, memory.sets);
    override_set_add_allowlist(&added, covers);
    memory_withdraw(&memory.sets[OVERRIDE_REMOVED], added, now_s);
    enum status status = overrides_file_save(directory, OWN_REMOVED_FILE, memory.sets, ret_detail);
    own_memory_free(&memory);
    return status;
}

void own_memory_free(struct own_memory *memory) {
    for (size_t i = 0; i < OVERRIDE_ORIGINS; i++) override_set_free(&memory->sets[i]);
}

void own_memory_look(struct fleet *fleet) {
    char path[CONFIG_RESOLVED_BYTES];
    struct own_memory *memory = &fleet->memory, read = {0};
    uint64_t now_s = fleet_now(fleet).wall_us / 1000000;
    if (fleet->directory == NULL || config_path(fleet->directory, OWN_REMOVED_FILE, path, sizeof path) != STATUS_OK)
        return;
    if (stat(path, &read.removed) != 0) read.removed = (struct stat){0};
    if (memory->is_loaded && file_is_unchanged(&read.removed, &memory->removed)) return;
    if (!memory->is_loaded) overrides_file_load(fleet->directory, OWN_MEMORY_FILE, memory->sets);
    overrides_file_load(fleet->directory, OWN_REMOVED_FILE, read.sets);
    (void)override_set_replace(&memory->sets[OVERRIDE_REMOVED], read.sets[OVERRIDE_REMOVED], NULL, NULL);
    read.sets[OVERRIDE_REMOVED] = (struct override_set){0};
    own_memory_free(&read);
    memory_age(&memory->sets[OVERRIDE_REMOVED], now_s);
    memory_age(&memory->sets[OVERRIDE_UNDONE], now_s);
    memory->removed = read.removed;
    memory->is_loaded = true;
    memory->changes++;
}

/* If this fails, hosts take the member for forgetful after its next start. */
static void memory_save(struct fleet *fleet) {
    const struct override_set *sets = fleet->memory.sets;
    const struct override_set stored[OVERRIDE_ORIGINS] = {
        [OVERRIDE_MEMORY] = sets[OVERRIDE_MEMORY], [OVERRIDE_UNDONE] = sets[OVERRIDE_UNDONE]};
    struct config_detail detail;
    fleet->memory.changes++;
    if (fleet->directory != NULL &&
        overrides_file_save(fleet->directory, OWN_MEMORY_FILE, stored, &detail) != STATUS_OK)
        node_log(LOG_WARNING, "%s", detail.text);
}

static void memory_add_mark(struct override_set *set, char *text, uint64_t number) {
    override_set_add_copy(set, &(struct override){.text = text, .reach = ALLOW_EXACT, .kinds = 1}, number);
}

/* Objections are in the group's state, so the first mark says how far that reaches. The runs follow in their order. */
void own_memory_count(struct fleet *fleet, uint64_t random) {
    char text[2 * HASH_BYTES + 16] = "chain-";
    struct own_memory *memory = &fleet->memory;
    struct override_set *marks = &memory->sets[OVERRIDE_MEMORY], next = {0};
    uint64_t last = 0;
    bytes_to_hex(machine_chain(fleet_machine(fleet))->bytes, HASH_BYTES, text + strlen(text));
    memory_add_mark(&next, text, machine_height(fleet_machine(fleet)));
    for (size_t i = marks->count > MEMORY_RUNS_MAX ? marks->count - MEMORY_RUNS_MAX : 0; i < marks->count; i++) {
        const struct override *mark = &marks->at[i];
        if (mark->reach != ALLOW_EXACT || strncmp(mark->text, "run-", strlen("run-")) != 0) continue;
        last = strtoull(mark->text + strlen("run-"), NULL, 16);
        override_set_add_copy(&next, mark, mark->time_s + (memory->has_run && i + 1 == marks->count));
    }
    (void)snprintf(text, sizeof text, "run-%016" PRIx64 "-%016" PRIx64, last + 1, random);
    if (!memory->has_run) memory_add_mark(&next, text, 0);
    memory->has_run = true;
    override_set_settle(&next);
    (void)override_set_replace(marks, next, NULL, NULL);
    memory_save(fleet);
}

void own_memory_undo(struct fleet *fleet, const struct subject *subject) {
    struct override_set added = {0};
    own_memory_look(fleet);
    override_set_add_subject(&added, subject, ALLOW_BELOW, 0);
    memory_withdraw(&fleet->memory.sets[OVERRIDE_UNDONE], added, fleet_now(fleet).wall_us / 1000000);
    memory_save(fleet);
}
