#include "sensors_cli/answer_wait.h"

#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "base/num.h"

/* Between two looks it pauses for an eighth of the time since the last answer, within these. */
enum { WAIT_PAUSE_MIN_MS = 5, WAIT_PAUSE_MAX_MS = 500 };
/* After so long without a due question, it asks whether any is still to come; takes a last period for complete; says that it waits. */
enum { WAIT_ASK_MS = 100, WAIT_COMPLETE_MS = 3000, WAIT_TELL_MS = 30000 };

struct waiter {
    struct answer_log *log;
    struct answering *all, turn;
    struct dictionary rows; /* a subject's last in `all`, from 1 */
    uint32_t *earlier;      /* by row: the one before it with that subject, likewise, or 0 */
    struct dictionary refused;
    uint64_t idle_ms, asked_ms;
    bool is_away;
};

static void waiter_take_due(void *context, json_t *due) {
    struct waiter *waiter = context;
    const struct slice subject = answering_due_subject(due);
    if (dictionary_find(&waiter->refused, subject) != NULL) return;
    const struct dictionary_entry *row = dictionary_find(&waiter->rows, subject);
    if (waiter->log->is_by_time) answer_log_add_due(waiter->log, &waiter->turn, due);
    for (uint32_t at = row != NULL ? row->value : 0; at > 0; at = waiter->earlier[at - 1])
        answering_copy(&waiter->turn, waiter->all, at - 1);
}

/* A question whose answer was refused stays due, and is not tried again. */
static void waiter_note_refused(struct waiter *waiter) {
    const json_t *refused = json_object_get(waiter->turn.outcome, "refused");
    for (size_t i = 0; i < json_array_size(refused); i++) {
        const struct slice subject = slice_of_text(reply_text(json_array_get(refused, i), "subject", ""));
        struct dictionary_entry *entry;
        dictionary_enter(&waiter->refused, &subject, 1, &entry);
    }
}

static enum status waiter_take_turn(struct waiter *waiter, answer_check *check) {
    struct answering *all = waiter->all, *turn = &waiter->turn;
    answering_free(turn);
    *turn = (struct answering){all->importer, all->topic, all->ack, .is_correction = all->is_correction};
    TRY(answering_each_due(all->importer, all->topic, false, waiter_take_due, waiter));
    if (turn->count == 0) return STATUS_OK;
    if (waiter->log->is_by_time) TRY(answer_log_check_assets(waiter->log));
    if (check != NULL) TRY(check(turn, all->outcome));
    TRY(answering_send(turn));
    answering_add_outcome(all, turn->outcome);
    waiter_note_refused(waiter);
    if (reply_whole(turn->outcome, "accepted") > 0) waiter->idle_ms = waiter->asked_ms = 0;
    return STATUS_OK;
}

/* Rows by subject are through once a dry run finds none of them unsealed. */
static enum status waiter_ask_of_subjects(struct waiter *waiter, bool *ret_is_through) {
    json_t *outcome = json_incref(waiter->all->outcome);
    waiter->all->is_dry_run = true;
    const enum status status = answering_send(waiter->all);
    const size_t unsealed = answering_drop_unsealed(waiter->all);
    waiter->all->is_dry_run = false;
    json_decref(waiter->all->outcome);
    waiter->all->outcome = outcome;
    *ret_is_through = status == STATUS_OK && unsealed == 0;
    return status;
}

/* It is followed by one more turn, for what was sealed meanwhile. */
static enum status waiter_ask(struct waiter *waiter, bool *ret_is_through) {
    bool has_ended;
    if (waiter->idle_ms < WAIT_ASK_MS + 2 * waiter->asked_ms && waiter->idle_ms < waiter->asked_ms + WAIT_COMPLETE_MS)
        return STATUS_OK;
    waiter->asked_ms = waiter->idle_ms;
    if (!waiter->log->is_by_time) return waiter_ask_of_subjects(waiter, ret_is_through);
    TRY(answer_log_has_ended(waiter->log, waiter->all->topic, &has_ended, ret_is_through));
    *ret_is_through |= has_ended && waiter->idle_ms >= WAIT_COMPLETE_MS;
    return STATUS_OK;
}

static void waiter_pause(struct waiter *waiter) {
    const uint64_t pause_ms = num_min_u64(num_max_u64(waiter->idle_ms / 8, WAIT_PAUSE_MIN_MS), WAIT_PAUSE_MAX_MS);
    if (waiter->idle_ms < WAIT_TELL_MS && waiter->idle_ms + pause_ms >= WAIT_TELL_MS)
        importer_note(waiter->all->importer,
                      "waiting for the group to seal the rest of the file's questions; Ctrl-C stops");
    (void)nanosleep(&(struct timespec){.tv_nsec = (long)pause_ms * 1000000}, NULL);
    waiter->idle_ms += pause_ms;
}

static enum status waiter_run(struct waiter *waiter, answer_check *check) {
    struct importer *importer = waiter->all->importer;
    for (bool is_through = false; !importer_is_interrupted(importer); waiter_pause(waiter)) {
        enum status status = waiter_take_turn(waiter, check);
        if (status == STATUS_OK && is_through) return status;
        if (status == STATUS_OK) status = waiter_ask(waiter, &is_through);
        const bool is_away = status == STATUS_UNAVAILABLE || status == STATUS_BUSY || status == STATUS_HANDING_OVER;
        if (is_away && !waiter->is_away) importer_note(importer, "%s; trying again", importer->error.text);
        if (is_away) waiter->idle_ms = num_max_u64(waiter->idle_ms, 8 * WAIT_PAUSE_MAX_MS);
        if (!is_away) TRY(status);
        waiter->is_away = is_away;
    }
    return importer_fail(importer, STATUS_UNAVAILABLE,
                         "interrupted; what was sent counts, and the same command goes on from there");
}

enum status answer_wait(struct answer_log *log, struct answering *all, answer_check *check) {
    struct waiter waiter = {.log = log, .all = all, .earlier = calloc(all->count + 1, sizeof *waiter.earlier)};
    CHECK(waiter.earlier != NULL);
    for (size_t i = 0; i < all->count; i++) {
        const struct slice subject = answering_subject_at(all, i);
        struct dictionary_entry *entry;
        dictionary_enter(&waiter.rows, &subject, 1, &entry);
        waiter.earlier[i] = entry->value;
        entry->value = (uint32_t)i + 1;
    }
    all->is_sorted = true;
    const enum status status = waiter_run(&waiter, check);
    if (status == STATUS_OK) answering_add_outcome(all, NULL);
    answering_free(&waiter.turn);
    free(waiter.earlier);
    dictionary_free(&waiter.rows);
    dictionary_free(&waiter.refused);
    return status;
}
