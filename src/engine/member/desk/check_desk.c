#include "desk/check_desk.h"

#include <stdlib.h>

#include "base/check.h"
#include "index/jury_search.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"

enum {
    DESK_PATIENCE_MS = 10000, /* for one box from peers, and before a job that has failed is tried again */
    DESK_FRESH_MS = 2000,     /* for which a product that nobody has taken yields to no other job */
    DESK_KEPT_MS = 30000,
    DESK_REST_MS = 2000, /* before it looks for missing ballots again; this doubles */
    DESK_DOUBLINGS_MAX = 7,
};

struct desk_job {
    uv_work_t work;
    struct check_desk *desk; /* NULL: it was dropped while a thread had it */
    enum { JOB_GATHERING, JOB_WORKING, JOB_DONE } stage;
    enum check_product product;
    uint64_t since_ms; /* of its last progress; 0: it has had no turn yet */
    bool is_taken;
    /* While it is working, the thread writes these two, but for the record. */
    enum status status;
    struct check_file file;
};

static struct replica *desk_replica(const struct check_desk *desk) {
    return desk->ports.replica(desk->ports.context);
}

static const struct machine *desk_machine(const struct check_desk *desk) {
    return replica_machine(desk_replica(desk));
}

/* Jobs. */

static struct desk_job *desk_new_job(struct check_desk *desk, const struct group_check *check,
                                     enum check_product product) {
    struct desk_job *job = calloc(1, sizeof *job);
    CHECK(job != NULL);
    job->work.data = job;
    job->desk = desk;
    job->product = product;
    check_file_begin(check, &job->file);
    return job;
}

static void desk_drop(struct desk_job **place) {
    struct desk_job *job = *place;
    *place = NULL;
    if (job == NULL) return;
    job->desk = NULL;
    if (job->stage == JOB_WORKING) return;
    check_file_free(&job->file);
    free(job);
}

static bool desk_is_about(const struct desk_job *job, const struct group_check *check) {
    const struct jury_link *a = &job->file.check.link, *b = &check->link;
    return a->jury == b->jury && a->number == b->number && strcmp(a->topic, b->topic) == 0;
}

static uint64_t desk_age_ms(const struct desk_job *job) { return uv_now(job->desk->ports.loop) - job->since_ms; }

static void desk_note_result(const struct desk_job *job) {
    const struct jury_link *link = &job->file.check.link;
    struct check_note *note =
        check_notes_take(&job->desk->notes, desk_machine(job->desk), slice_of_text(link->topic), link->jury);
    if (note == NULL) return;
    const bool is_open = job->file.check.stage < CHECK_FINAL, is_missing = job->status == STATUS_MISSING;
    if (!is_open && job->product != PRODUCT_AUDIT) return;
    note->rests_until_ms = is_missing ? uv_now(job->desk->ports.loop) + ((uint64_t)DESK_REST_MS << note->misses) : 0;
    note->misses = is_missing ? note->misses + (note->misses < DESK_DOUBLINGS_MAX) : 0;
    if (is_open) note->without_ballots = is_missing ? link->number : 0;
    if (is_open || is_missing) return;
    note->audited = link->number;
    if (job->status == STATUS_OK) note->differing = 0;
    if (job->status == STATUS_DIVERGED) note->differing = link->number;
}

static void desk_finish(struct desk_job *job) {
    desk_note_result(job);
    job->stage = JOB_DONE;
    job->since_ms = uv_now(job->desk->ports.loop);
    job->desk->ports.wake(job->desk->ports.context, true);
}

static void desk_on_work(uv_work_t *work) {
    struct desk_job *job = work->data;
    job->status = check_file_work(&job->file, job->product);
}

static void desk_on_worked(uv_work_t *work, int cancelled) {
    struct desk_job *job = work->data;
    struct check_desk *desk = job->desk;
    (void)cancelled;
    job->stage = JOB_DONE;
    if (desk == NULL) {
        desk_drop(&job);
        return;
    }
    desk_finish(job);
    check_desk_step(desk);
    desk->ports.wake(desk->ports.context, false);
}

static void desk_gather(struct desk_job *job) {
    struct check_desk *desk = job->desk;
    const uint64_t lacked = job->file.next.leaf;
    job->status = check_file_gather(&job->file, desk_replica(desk), desk->ports.now(desk->ports.context));
    if (job->since_ms == 0 || job->file.next.leaf != lacked) job->since_ms = uv_now(desk->ports.loop);
    if (job->status == STATUS_OK) {
        job->stage = JOB_WORKING;
        MUST(uv_queue_work(desk->ports.loop, &job->work, desk_on_work, desk_on_worked));
    } else if (job->status == STATUS_MISSING && desk_age_ms(job) < DESK_PATIENCE_MS) {
        desk->ports.flush(desk->ports.context); /* lets the request to the peers leave */
    } else if (job->status != STATUS_BUSY) {
        desk_finish(job);
    }
}

/* Readers take one thread between them. A job that has begun goes on first. NULL: none can gather now. */
static struct desk_job *desk_choose(const struct check_desk *desk) {
    struct desk_job *chosen = NULL;
    if (desk->jobs[0] != NULL && desk->jobs[0]->stage == JOB_GATHERING) return desk->jobs[0];
    for (size_t i = 1; i < DESK_JOBS; i++) {
        struct desk_job *job = desk->jobs[i];
        if (job == NULL || job->stage == JOB_DONE) continue;
        if (job->stage == JOB_WORKING) return NULL;
        if (chosen == NULL || job->since_ms > chosen->since_ms) chosen = job;
    }
    return chosen;
}

/* The summary. */

static bool desk_owes(const struct check_desk *desk, const struct open_check *open) {
    enum check_step step;
    return open != NULL && roster_has(machine_roster(desk_machine(desk)), desk->ports.self) &&
           open_check_awaits(open, desk->ports.self, &step) && step == CHECK_SUM_UP;
}

static const struct open_check *desk_find_owed(const struct check_desk *desk, uint32_t *place) {
    const struct open_check *open;
    do {
        open = machine_open_check_next(desk_machine(desk), place);
    } while (open != NULL && !desk_owes(desk, open));
    if (open == NULL) *place = 0;
    return open;
}

/* The replica refuses it while it is on its way. If the lane loses it, a later step sends it again. */
static void desk_submit(struct check_desk *desk, const struct text *item) {
    uint64_t seq;
    uint32_t index;
    if (desk->ports.may_submit(desk->ports.context) &&
        replica_submit(desk_replica(desk), desk->ports.now(desk->ports.context), slice_of(item->data, item->bytes),
                       slice_of(NULL, 0), &seq, &index) == STATUS_OK)
        desk->ports.flush(desk->ports.context);
}

static void desk_tend_summary(struct check_desk *desk) {
    const struct desk_job *job = desk->jobs[0];
    if (job == NULL || job->product != PRODUCT_SUMMARY) {
        const struct open_check *owed = desk_find_owed(desk, &desk->next_jury);
        if (owed != NULL || (job != NULL && job->stage == JOB_DONE)) desk_drop(&desk->jobs[0]);
        if (owed != NULL) desk->jobs[0] = desk_new_job(desk, &owed->record, PRODUCT_SUMMARY);
        return;
    }
    const struct open_check *open = machine_open_check(desk_machine(desk), slice_of_text(job->file.check.link.topic));
    if (!desk_owes(desk, open) || !desk_is_about(job, &open->record))
        desk_drop(&desk->jobs[0]);
    else if (job->stage == JOB_DONE && job->status == STATUS_OK)
        desk_submit(desk, &job->file.product);
}

/* Audits. More than f liars can make any summary final, and the others would sign it like any block. */

/* NULL if there is nothing to do for this jury, or its record is not in the log. */
static struct desk_job *desk_new_audit(struct check_desk *desk, const struct record_topic *jury) {
    const struct machine *machine = desk_machine(desk);
    const struct open_check *open = machine_open_check(machine, jury->name);
    struct check_note *note = check_notes_take(&desk->notes, machine, jury->name, jury->caseload.since_height);
    const uint64_t number = jury->checks.last_final;
    struct group_check check;
    uint64_t leaf;
    if (open != NULL && open->record.is_strict && note->first_strict == 0)
        note->first_strict = open->record.link.number;
    if (desk->jobs[0] != NULL || uv_now(desk->ports.loop) < note->rests_until_ms) return NULL;
    if (open != NULL && note->without_ballots == open->record.link.number)
        return desk_new_job(desk, &open->record, PRODUCT_SAMPLE);
    if (note->audited == number) return NULL;
    const enum status status =
        jury_find_check(desk->ports.log, machine_checks(machine, jury->name), number, &leaf, &check);
    if (status != STATUS_OK) return NULL;
    check.is_strict = note->first_strict > 0 && number >= note->first_strict;
    return desk_new_job(desk, &check, PRODUCT_AUDIT);
}

static void desk_tend_audits(struct check_desk *desk) {
    const struct machine *machine = desk_machine(desk);
    const uint64_t now_ms = uv_now(desk->ports.loop);
    const bool is_fresh = desk->audited_height == machine_height(machine) && now_ms < desk->audited_ms + DESK_REST_MS;
    if (is_fresh || desk->is_closed) return;
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        struct desk_job *job = topic.record.checks.opened > 0 ? desk_new_audit(desk, &topic.record) : NULL;
        if (job != NULL) desk->jobs[0] = job;
    }
    if (desk->jobs[0] != NULL) return;
    desk->audited_height = machine_height(machine);
    desk->audited_ms = now_ms;
}

/* The desk. */

enum status check_desk_ask(struct check_desk *desk, const struct group_check *check, enum check_product product,
                           struct slice *ret_product) {
    struct desk_job **spare = NULL;
    for (struct desk_job **place = desk->jobs + 1; place < desk->jobs + DESK_JOBS; place++) {
        struct desk_job *job = *place;
        const bool is_done = job != NULL && job->stage == JOB_DONE;
        if (job == NULL || (spare == NULL && is_done && (job->is_taken || desk_age_ms(job) >= DESK_FRESH_MS)))
            spare = place;
        if (job == NULL || job->product != product || !desk_is_about(job, check)) continue;
        if (!is_done) return STATUS_BUSY;
        job->is_taken = true;
        *ret_product = slice_of(job->file.product.data, job->file.product.bytes);
        return job->status;
    }
    if (spare == NULL || desk->is_closed) return STATUS_BUSY;
    desk_drop(spare);
    *spare = desk_new_job(desk, check, product);
    desk->ports.wake(desk->ports.context, false);
    return STATUS_BUSY;
}

bool check_desk_is_due(const struct check_desk *desk) {
    uint32_t place = 0;
    return desk_choose(desk) != NULL || (desk->jobs[0] == NULL && desk_find_owed(desk, &place) != NULL);
}

void check_desk_step(struct check_desk *desk) {
    for (size_t i = 0; i < DESK_JOBS; i++) {
        const struct desk_job *job = desk->jobs[i];
        if (job == NULL || job->stage != JOB_DONE) continue;
        if (job->status != STATUS_OK ? desk_age_ms(job) >= DESK_PATIENCE_MS
                                     : i > 0 && desk_age_ms(job) >= DESK_KEPT_MS)
            desk_drop(&desk->jobs[i]);
    }
    desk_tend_summary(desk);
    desk_tend_audits(desk);
    struct desk_job *job = desk_choose(desk);
    if (job != NULL) desk_gather(job);
}

void check_desk_close(struct check_desk *desk) {
    desk->is_closed = true;
    for (size_t i = 0; i < DESK_JOBS; i++) desk_drop(&desk->jobs[i]);
}
