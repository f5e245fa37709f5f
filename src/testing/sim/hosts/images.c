/* A member is more than its ledger. Its record of sightings, its allow list and its pending objections go back too when a whole
 * backup is restored, or a machine is put back to an image, and only the hosts then know better.
 *
 * With --images, a member among partners comes back with an old directory, and gets the rest of its ledger from them. One that is
 * alone signs a second history, and its hosts keep the list of the first until it has passed their height. */
#include <dirent.h>
#include <stdlib.h>

#include "base/check.h"
#include "home/keys.h"
#include "sim/hosts/state.h"

#define IMAGES_AGE_MAX_US  (10 * SIM_SECOND_US)
#define IMAGES_DOWN_MAX_US (3 * SIM_SECOND_US)

/* Directories. */

struct images_file {
    struct images_file *next;
    char name[sizeof((struct dirent *)NULL)->d_name];
    size_t bytes;
    uint8_t data[];
};

struct sim_directory {
    struct images_file *files;
    struct model_member *model;
};

static struct images_file *images_read_file(const char *directory, const char *name) {
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    struct stat about;
    MUST(config_path(directory, name, path, sizeof path));
    struct images_file *file = stat(path, &about) == 0 ? malloc(sizeof *file + (size_t)about.st_size + 1) : NULL;
    CHECK(file != NULL);
    (void)snprintf(file->name, sizeof file->name, "%s", name);
    MUST(file_read(path, false, file->data, (size_t)about.st_size + 1, &file->bytes, &detail));
    return file;
}

struct sim_directory *sim_directory_save(const struct sim_member *body) {
    const char *path = body->sim->hosts->fleets[body->number].directory;
    struct sim_directory *saved = calloc(1, sizeof *saved);
    DIR *directory = opendir(path);
    CHECK(saved != NULL && directory != NULL);
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (entry->d_name[0] == '.') continue;
        struct images_file *file = images_read_file(path, entry->d_name);
        file->next = saved->files;
        saved->files = file;
    }
    (void)closedir(directory);
    saved->model = model_save_member(body->sim->hosts->model, body->number);
    return saved;
}

void sim_directory_restore(struct sim_member *body, const struct sim_directory *saved) {
    struct sim_fleet *place = &body->sim->hosts->fleets[body->number];
    char path[CONFIG_RESOLVED_BYTES];
    struct config_detail detail;
    CHECK(!place->is_up);
    sim_fleet_empty(body);
    for (const struct images_file *file = saved->files; file != NULL; file = file->next) {
        MUST(config_path(place->directory, file->name, path, sizeof path));
        MUST(file_create(path, 0600, slice_of(file->data, file->bytes), &detail));
    }
    model_restore_member(body->sim->hosts->model, body->number, saved->model);
}

void sim_directory_drop(struct sim_directory **saved) {
    if (*saved == NULL) return;
    for (struct images_file *file = (*saved)->files, *next; file != NULL; file = next) {
        next = file->next;
        free(file);
    }
    model_free_member((*saved)->model);
    free(*saved);
    *saved = NULL;
}

/* Images. */

void sim_images_drop(struct sim *sim) {
    sim_backup_free(sim, sim->hosts->image);
    sim->hosts->image = NULL;
    for (uint32_t m = 0; m < sim->config.members; m++) sim_directory_drop(&sim->hosts->fleets[m].image);
}

/* The copy of its ledger comes back as in any accident, once the group can bear that. Half of the time the member is told. */
static void images_take_among_partners(struct sim_member *body) {
    struct prng *prng = &body->sim->hosts->prng;
    struct sim_fault fault = {.kind = prng_chance(prng, 1, 2) ? FAULT_CLONE : FAULT_OLD_COPY, .member = body->number};
    if (body->copy != NULL) return;
    fault.for_us = 1 + prng_below(prng, IMAGES_DOWN_MAX_US);
    fault.amount = 1 + (int64_t)prng_below(prng, IMAGES_AGE_MAX_US);
    sim_fault(body->sim, &fault);
    sim_fleet_of(body)->image = sim_directory_save(body);
}

void sim_fleet_on_old_copy(struct sim_member *body) {
    struct sim_fleet *place = body->sim->hosts != NULL ? &body->sim->hosts->fleets[body->number] : NULL;
    if (place == NULL || place->image == NULL || body->sim->hosts->image != NULL) return;
    sim_trace(body->sim, "m%u's whole directory goes back", body->number);
    sim_directory_restore(body, place->image);
    sim_directory_drop(&place->image);
    model_doubt_memory(body->sim->hosts->model, body->number, true);
    place->restored = RESTORED_AMONG_PARTNERS;
}

static void images_go_back_alone(struct sim *sim, uint32_t member) {
    sim_trace(sim, "m%u goes back to an image from height %llu", member,
              (unsigned long long)sim->hosts->image->heir.after.height);
    sim_rewind(sim, sim->hosts->image);
    sim_directory_restore(&sim->members[member], sim->hosts->fleets[member].image);
    sim_successors_begin_history(sim);
}

void sim_images_on_accident(struct sim *sim) {
    struct sim_hosts *hosts = sim->hosts;
    struct sim_member *body = sim_successors_draw_source(sim);
    if (body != NULL && sim_newest_epoch(sim)->heads > 1) {
        images_take_among_partners(body);
    } else if (body != NULL && hosts->image != NULL && prng_chance(&hosts->prng, 2, 3)) {
        images_go_back_alone(sim, body->number);
    } else if (body != NULL) {
        sim_images_drop(sim);
        hosts->image = sim_back_up(body, MEMBERS_MAX);
        if (hosts->image != NULL) sim_fleet_of(body)->image = sim_directory_save(body);
    }
}
