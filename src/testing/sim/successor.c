/* Moves the whole world into a successor (docs/trust/protocol.md 9), made by the machine's own code as in `credimus refound`. The
 * checkers start afresh, since nothing that was signed in the old chain binds anybody. Clocks, links and faults go on. */
#include <stdlib.h>

#include "base/check.h"
#include "base/region.h"
#include "replica/silent.h"
#include "sim/world.h"

static void successor_put_chunk(void *context, struct slice chunk) { writer_put(context, chunk.data, chunk.bytes); }

static struct sim_state successor_save(struct machine *machine) {
    struct writer writer = writer_of(malloc(machine_snapshot_bytes(machine)), machine_snapshot_bytes(machine));
    CHECK(writer.data != NULL);
    machine_save(machine, successor_put_chunk, &writer);
    MUST(writer_status(&writer));
    return (struct sim_state){writer.data, writer.bytes};
}

/* Backups. */

static void successor_leave_out(struct genesis *heir, uint32_t member) {
    memset(heir->member_names[member], 0, sizeof heir->member_names[member]);
    memset(heir->keys[member], 0, KEY_BYTES);
    while (!genesis_has(heir, genesis_heads(heir) - 1)) heir->vacant++;
}

static struct sim_backup *successor_refound(const struct sim *sim, struct machine *machine, uint32_t without) {
    struct sim_backup *backup = calloc(1, sizeof *backup);
    const uint64_t height = machine_height(machine);
    CHECK(backup != NULL && height <= sim->finals_count);
    machine_heir(machine, &backup->heir);
    if (without < MEMBERS_MAX) successor_leave_out(&backup->heir, without);
    machine_refound(machine, &backup->heir);
    backup->founding = successor_save(machine);
    backup->heir.after.state_bytes = backup->founding.bytes;
    backup->heir.after.state =
        snapshot_record_of(slice_of(backup->founding.data, backup->founding.bytes), height).root;
    backup->finals = calloc(height, sizeof *backup->finals);
    CHECK(backup->finals != NULL);
    memcpy(backup->finals, sim->finals, height * sizeof *backup->finals);
    return backup;
}

struct sim_backup *sim_back_up(const struct sim_member *body, uint32_t without) {
    struct sim *sim = body->sim;
    void *disk = sim->disk->clone(body->disk), *memory = region_take(sim->replica_bytes);
    const struct replica_ports ports = {
        .storage = sim->disk->storage(disk), .send = silent_send, .event = silent_event};
    struct replica_config config = sim->replica_config;
    CHECK(memory != NULL);
    config.self = body->number;
    config.secret = sim->secrets[body->number];
    struct replica *replica = replica_init(memory, sim->replica_bytes, &config, &ports);
    struct machine *machine = replica_machine(replica);
    sim_prepare_replica(sim, replica);
    MUST(sim->disk->restore(disk, replica, false));
    struct sim_backup *backup = machine_height(machine) > 0 ? successor_refound(sim, machine, without) : NULL;
    machine_give_back(machine, region_give);
    region_give(memory, sim->replica_bytes);
    if (backup != NULL)
        backup->disk = disk;
    else
        sim->disk->close(disk);
    return backup;
}

void sim_backup_free(const struct sim *sim, struct sim_backup *backup) {
    if (backup == NULL) return;
    sim->disk->close(backup->disk);
    free(backup->founding.data);
    free(backup->finals);
    free(backup);
}

/* The end of the old chain. */

void sim_founding_free(struct sim *sim) {
    if (sim->founding.disk != NULL) sim->disk->close(sim->founding.disk);
    free(sim->founding.state.data);
}

static void successor_drop_events(struct sim *sim) {
    struct sim_event *kept = calloc(sim->events_count + 1, sizeof *kept);
    size_t count = 0;
    CHECK(kept != NULL);
    while (sim->events_count > 0) {
        const struct sim_event event = sim_next_event(sim);
        sim_frame_drop(event.frame);
        if (event.kind == ON_HOSTS || event.kind == ON_FAULT || event.kind == ON_SUBMIT || event.kind == ON_LINK ||
            event.kind == ON_CHECKS || event.kind == ON_TRACKS)
            kept[count++] = event;
    }
    for (size_t i = 0; i < count; i++) sim_schedule(sim, kept[i]);
    free(kept);
}

static void successor_end_chain(struct sim *sim) {
    for (uint32_t m = 0; m < sim->bodies; m++) sim_body_crash(&sim->members[m]);
    for (uint32_t m = 0; m < sim->bodies; m++) sim_body_close(&sim->members[m]);
    successor_drop_events(sim);
    sim_audit_close(sim);
    sim_evidence_close(sim);
    sim->kept_batches = sim->executed_batches = sim->executed_items = sim->bygone_questions = (struct hashes){0};
    sim_epochs_close(sim);
}

/* The beginning of the new one. */

static void successor_found(struct sim *sim, const struct sim_backup *backup, struct machine *machine) {
    struct checkpoint checkpoint;
    MUST(machine_found(machine, slice_of(backup->founding.data, backup->founding.bytes)));
    machine_snapshot(machine, &sim->founding.record);
    sim->founding.state = successor_save(machine);
    sim->founding.disk = sim->disk->succeed(backup->disk, machine);
    machine_checkpoint(machine, &checkpoint);
    sim->finals_count = sim->finals_capacity = checkpoint.height;
    sim->finals = realloc(sim->finals, sim->finals_count * sizeof *sim->finals);
    CHECK(sim->finals != NULL);
    memcpy(sim->finals, backup->finals, (sim->finals_count - 1) * sizeof *sim->finals);
    sim->finals[sim->finals_count - 1] = (struct final_height){sim->chain, checkpoint.root, checkpoint.size,
                                                               checkpoint.threshold, machine_heads(machine)};
}

static void successor_open_members(struct sim *sim) {
    sim_epochs_open(sim);
    for (uint32_t m = 0; m < sim->bodies; m++) {
        struct sim_member *body = &sim->members[m];
        *body = (struct sim_member){.life = body->life + 1, .is_gone = !genesis_has(&sim->genesis, m)};
        sim_body_open(sim, m, m);
        sim->lost[m] = false;
        if (body->is_gone) member_set_add(&sim->epochs[0]->absent, m);
    }
    sim->epochs[0]->heads = genesis_count(&sim->genesis);
    sim->always_live = sim_always_live(sim);
}

void sim_succeed(struct sim *sim, const struct sim_backup *backup) {
    CHECK(sim->liars == 0 && sim->config.changes == 0 && !sim->config.is_external);
    successor_end_chain(sim);
    sim_founding_free(sim);
    sim->genesis = backup->heir;
    sim->genesis.created_us = SIM_EPOCH_US + sim->now_us;
    genesis_chain(&sim->genesis, &sim->chain);
    const size_t bytes = machine_bytes(&sim->genesis);
    void *memory = region_take(bytes);
    CHECK(memory != NULL);
    struct machine *machine = machine_init(memory, bytes, &sim->genesis);
    sim_prepare_machine(machine);
    successor_found(sim, backup, machine);
    sim_trimmed_forget(sim, machine_height(machine));
    machine_give_back(machine, region_give);
    region_give(memory, bytes);
    sim->replica_bytes = replica_bytes(&sim->replica_config);
    successor_open_members(sim);
}

void sim_rewind(struct sim *sim, const struct sim_backup *backup) {
    CHECK(sim->liars == 0 && sim->config.changes == 0 && genesis_count(&sim->genesis) == 1);
    successor_end_chain(sim);
    sim->finals_count = backup->heir.after.height;
    memcpy(sim->finals, backup->finals, sim->finals_count * sizeof *sim->finals);
    sim_trimmed_forget(sim, sim->finals_count);
    successor_open_members(sim);
    for (uint32_t m = 0; m < sim->bodies; m++) {
        if (!sim_counts(sim, m)) continue;
        sim_body_replace_disk(&sim->members[m], sim->disk->clone(backup->disk));
        sim->lost[m] = false; /* the second history has to be whole */
    }
}
