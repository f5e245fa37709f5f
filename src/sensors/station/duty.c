#include "station/duty.h"

#include <math.h>
#include <stdlib.h>
#include <time.h>

#include "base/check.h"
#include "codec/rfc3339.h"
#include "home/machine_clock.h"
#include "learning/replay.h"
#include "learning/station.h"
#include "reader/field/names.h"

#define DUTY_SECOND_US UINT64_C(1000000)
/* A live period stays open for a tenth of its length, and at most so long, for readings that are on their way. */
#define DUTY_GRACE_MAX_US (2 * DUTY_SECOND_US)
/* A device's clock may be so far ahead. Its readings then wait for their period. */
#define DUTY_AHEAD_MAX_US (60 * DUTY_SECOND_US)
/* A live station asks for answers so often. */
#define DUTY_LOOK_US (5 * DUTY_SECOND_US)
/* A refusal that is repeated for so long is a lasting one. */
#define DUTY_REFUSED_US (30 * DUTY_SECOND_US)
/* Between two batches: how long it waits for one answer before it looks at the group, and before it says what it waits for. */
enum { DUTY_PAUSE_MS = 500, DUTY_PAUSES_UNTOLD = 20 };
/* A look pages through all open questions, of which one member can open many. So the next waits for so many times as long. */
enum { DUTY_REST_FACTOR = 16 };
/* It lingers until it has seen no new question for so many pauses. */
enum { DUTY_PAUSES_LINGERING = 4 };

/* STATUS_UNAVAILABLE if it is interrupted. */
static enum status duty_pause(const struct station_duty *duty) {
    if (!duty->link.ports.is_interrupted())
        (void)nanosleep(&(struct timespec){.tv_nsec = DUTY_PAUSE_MS * 1000000L}, NULL);
    return duty->link.ports.is_interrupted() ? STATUS_UNAVAILABLE : STATUS_OK;
}

static bool duty_is_refusal(enum status status) { return status == STATUS_NOT_ALLOWED || status == STATUS_BAD_PROOF; }

/* Takes the status of one try at a task. A member that is killed, or has just restarted, refuses for a moment or gives answers that don't
 * verify. So a refusal is named, and counts as STATUS_UNAVAILABLE until it has lasted. Anything else in between ends it. */
static enum status duty_bear(const struct station_duty *duty, uint64_t *refused_us, enum status status) {
    const uint64_t now_us = machine_clock_us(CLOCK_MONOTONIC);
    if (!duty_is_refusal(status)) {
        *refused_us = 0;
    } else if (*refused_us == 0) {
        uplink_note(&duty->link, "%s; trying again", duty->link.error);
        *refused_us = now_us;
    }
    return *refused_us > 0 && now_us - *refused_us < DUTY_REFUSED_US ? STATUS_UNAVAILABLE : status;
}

static enum status duty_blame(struct station_duty *duty, enum status status) {
    return uplink_blame_state_file(&duty->link, duty->file, status);
}

/* The start of the period, or 0 before the first. */
static uint64_t duty_start_of(const struct station_duty *duty, uint64_t time_us) {
    uint64_t start_us;
    return period_start_of(duty->link.period, time_us, &start_us) == STATUS_OK ? start_us : 0;
}

/* Beginning. */

static enum status duty_open(struct station_duty *duty, uint32_t quiet, uint64_t since_us) {
    const struct uplink *link = &duty->link;
    const struct credimus_station_terms terms = {
        {realloc, free}, link->hypotheses_count, link->period.length_s, link->period.offset_s, duty->hold, quiet,
        since_us};
    const char *fault;
    state_file_close(duty->file);
    credimus_station_close(duty->station);
    duty->file = NULL;
    duty->station = NULL;
    if (credimus_station_open(&terms, &duty->station, &fault) != 0)
        return uplink_fail(&duty->link, STATUS_BAD_VALUE, "%s", fault);
    const enum status status = state_file_open(
        duty->path, (struct state_file_owner){link->owner, link->hypotheses_count}, duty->station, &duty->file);
    return duty_blame(duty, status);
}

enum status duty_meet(struct station_duty *duty) {
    enum status status;
    while ((status = uplink_read_terms(&duty->link)) == STATUS_UNAVAILABLE) TRY(duty_pause(duty));
    return status;
}

enum status duty_begin(struct station_duty *duty) { return duty_open(duty, CREDIMUS_STATION_QUIET, duty->since_us); }

bool duty_has_reported_since(const struct station_duty *duty, uint64_t time_us) {
    return state_file_marks(duty->file)->until_us > time_us;
}

bool duty_is_new(const struct station_duty *duty) { return state_file_marks(duty->file)->until_us == 0; }

/* A new live station leaves the past alone, unless it is told otherwise. One that comes back catches up on the readings that it is given. */
enum status duty_start(struct station_duty *duty, bool is_live, uint64_t now_us, const struct slice parts[2]) {
    const bool is_new = duty_is_new(duty);
    const char *fault;
    duty->is_live = is_live;
    if (is_live)
        TRY(duty_open(duty, CREDIMUS_STATION_QUIET_LIVE,
                      is_new && duty->since_us == 0 ? duty_start_of(duty, now_us) : duty->since_us));
    struct state_file_marks *marks = state_file_marks(duty->file);
    if (is_live && is_new) memcpy(marks->position, "now", sizeof "now");
    if (is_live || parts[0].bytes > 0) duty->first_us = is_live ? duty_start_of(duty, now_us) : UINT64_MAX;
    if (!is_new && duty->answer_every > 0) {
        const uint64_t last_us = duty_start_of(duty, marks->until_us - 1),
                       length_us = period_length_us(duty->link.period);
        duty->batch_us = last_us - last_us / length_us % duty->answer_every * length_us;
    }
    const bool learns = parts[0].bytes > 0 && is_new;
    for (size_t i = 0; i < 2 && learns; i++)
        if (credimus_station_load(duty->station, parts[i].data, parts[i].bytes, &fault) != 0)
            return uplink_fail(&duty->link, STATUS_BAD_VALUE, "--learn: %s", fault);
    duty->known_sensors = duty->station->sensors_count;
    if (!learns) return STATUS_OK;
    marks->until_us = 1;
    return duty_blame(duty, state_file_commit(duty->file, true));
}

void duty_free(struct station_duty *duty) {
    state_file_close(duty->file);
    credimus_station_close(duty->station);
    uplink_free(&duty->link);
}

/* Reporting. */

/* Closes the periods that have ended by then. */
static enum status duty_report_until(struct station_duty *duty, uint64_t until_us) {
    struct state_file_marks *marks = state_file_marks(duty->file);
    for (struct credimus_station_report report; credimus_station_next(duty->station, until_us, &report);) {
        if (report.stuck != NULL)
            left_outs_add(&duty->left_out, "its sensor is stuck, and counts as missing until it changes", 1,
                          "%s on %s", report.stuck, report.subject);
        if (report.start_us < duty->first_us) continue;
        TRY(duty_blame(duty, state_file_add_report(duty->file, &report)));
        marks->until_us = report.start_us + period_length_us(duty->link.period);
        duty->has_uncommitted = true;
        duty->reports++;
    }
    return STATUS_OK;
}

/* Only a live station can tell from a period's time how long its answer has been due. */
static enum status duty_commit(struct station_duty *duty) {
    const uint64_t until_us = state_file_marks(duty->file)->until_us, kept_us = 2 * duty->link.answer_within_us;
    if (!duty->has_uncommitted) return STATUS_OK;
    duty->has_uncommitted = false;
    if (duty->is_live && kept_us > 0 && until_us > kept_us)
        TRY(duty_blame(duty, state_file_forget_before(duty->file, until_us - kept_us)));
    return duty_blame(duty, state_file_commit(duty->file, false));
}

static enum status duty_learn(struct station_duty *duty, uint64_t before_us, uint32_t wait_ms,
                              struct uplink_progress *ret_progress) {
    const enum status status = uplink_learn(&duty->link, duty->file, before_us, wait_ms, ret_progress);
    duty->has_uncommitted |= ret_progress->answers > 0;
    return status;
}

static enum status duty_send(struct station_duty *duty) {
    return duty_bear(duty, &duty->sending_refused_us, uplink_send(&duty->link, duty->file));
}

static enum status duty_send_all(struct station_duty *duty) {
    enum status status;
    TRY(duty_commit(duty));
    while ((status = duty_send(duty)) == STATUS_UNAVAILABLE) TRY(duty_pause(duty));
    duty->has_uncommitted = true;
    return status;
}

/* A file of the past. */

/* After a pause without an answer. The batch is through once none of its questions is open, and the checkers have passed over those that
 * are due. Meanwhile the station keeps nobody waiting for periods of which its file has nothing. */
static enum status duty_look_around(struct station_duty *duty, uint64_t until_us, bool *ret_is_through) {
    const uint64_t begun_us = machine_clock_us(CLOCK_MONOTONIC);
    uint64_t open;
    bool expects = true;
    if (begun_us < duty->rested_us) return STATUS_OK;
    TRY(uplink_pass_open(&duty->link, until_us, &open));
    const uint64_t rest_us = DUTY_REST_FACTOR * (machine_clock_us(CLOCK_MONOTONIC) - begun_us);
    if (open == 0) TRY(uplink_expects_answer(&duty->link, duty->batch_us, &expects));
    duty->rested_us = machine_clock_us(CLOCK_MONOTONIC) + rest_us;
    *ret_is_through = !expects;
    return STATUS_OK;
}

/* Returns once the station may go beyond the periods before `until_us`. A look that finds the batch through is followed by one more pause,
 * for the answers that came meanwhile. */
static enum status duty_await_answers(struct station_duty *duty, uint64_t until_us) {
    char time[RFC3339_BYTES];
    bool awaits = true, is_through = false;
    TRY(duty_send_all(duty));
    for (uint32_t pauses = 0; !duty->link.ports.is_interrupted();) {
        struct uplink_progress progress;
        enum status status = duty_learn(duty, until_us, awaits ? DUTY_PAUSE_MS : 0, &progress);
        TRY(duty_blame(duty, state_file_awaits(duty->file, duty->batch_us, &awaits)));
        const bool is_done =
            status == STATUS_OK && (!awaits || progress.is_behind || (is_through && progress.answers == 0));
        if (status == STATUS_OK && !is_done && progress.answers == 0)
            status = duty_look_around(duty, until_us, &is_through);
        status = duty_bear(duty, &duty->learning_refused_us, status);
        if (is_done) return STATUS_OK;
        TRY(status == STATUS_UNAVAILABLE ? duty_pause(duty) : status);
        if (progress.answers == 0 && ++pauses == DUTY_PAUSES_UNTOLD)
            uplink_note(
                &duty->link,
                "waiting for the other stations, and for the answers up to %s; checkers replay theirs with `credimus answer --wait`, and --answer-every 0 does without",
                rfc3339_put(until_us, RFC3339_SECONDS, time));
    }
    return STATUS_UNAVAILABLE;
}

/* Before and after its own file, since partners with longer ones would wait for this station on each of their questions. */
static enum status duty_linger(struct station_duty *duty, uint64_t before_us) {
    for (uint32_t quiet = 0; quiet < DUTY_PAUSES_LINGERING; quiet++) {
        const uint64_t passed = duty->link.passed;
        uint64_t open;
        TRY(duty_pause(duty));
        if (uplink_pass_open(&duty->link, before_us, &open) != STATUS_OK) break;
        if (duty->link.passed > passed) quiet = 0;
    }
    return STATUS_OK;
}

/* Reports batch by batch. The answers to one are awaited only when the next has a period to report. */
static enum status duty_replay_until(struct station_duty *duty, uint64_t until_us) {
    const uint64_t length_us = period_length_us(duty->link.period);
    const struct state_file_marks *marks = state_file_marks(duty->file);
    if (duty->answer_every == 0) return duty_report_until(duty, until_us);
    while (duty->batch_us > 0) {
        const uint64_t end_us = replay_batch_end_us(duty->link.period, duty->batch_us, duty->answer_every);
        TRY(duty_report_until(duty, num_min_u64(until_us, end_us)));
        if (until_us < end_us + length_us) return STATUS_OK;
        if (marks->until_us > duty->batch_us) TRY(duty_await_answers(duty, end_us));
        /* A batch without any report has forgotten all assets. */
        duty->batch_us = marks->until_us > duty->batch_us ? end_us : 0;
    }
    if (duty->reports == 0) TRY(duty_linger(duty, until_us));
    duty->batch_us = duty_start_of(duty, until_us);
    return duty_report_until(duty, until_us);
}

/* A pipe. */

static uint64_t duty_grace_us(const struct station_duty *duty) {
    return num_min_u64(period_length_us(duty->link.period) / 10, DUTY_GRACE_MAX_US);
}

/* Reports that the group keeps refusing would hold back all later ones. */
static enum status duty_try_sending(struct station_duty *duty) {
    const enum status status = duty_send(duty);
    const bool is_away = status == STATUS_UNAVAILABLE || duty_is_refusal(status);
    const bool is_full = is_away && state_file_is_full(duty->file);
    if (is_full) (void)uplink_fail(&duty->link, STATUS_TOO_MANY, "the station's file is full of unsent reports");
    if (is_full || status == STATUS_NOT_ALLOWED) return uplink_drop(&duty->link, duty->file);
    return is_away ? STATUS_OK : status;
}

/* After a clock that was ahead, all readings would be late until its time has really come. But if the group has sealed a later period, it
 * is now that the clock is wrong. */
static enum status duty_follow_clock(struct station_duty *duty, uint64_t now_us) {
    const uint64_t start_us = duty_start_of(duty, now_us), reported_us = state_file_marks(duty->file)->until_us;
    char time[RFC3339_BYTES];
    uint64_t sealed_us;
    if (reported_us <= now_us + DUTY_AHEAD_MAX_US) return STATUS_OK;
    if (uplink_last_sealed(&duty->link, &sealed_us) != STATUS_OK || sealed_us > start_us) return STATUS_OK;
    uplink_note(&duty->link,
                "warning: this machine's clock was set back from %s; the station goes on from the present",
                rfc3339_put(reported_us, RFC3339_SECONDS, time));
    station_turn_back(duty->station, start_us);
    duty->newest_us = duty->sending_refused_us = 0;
    return duty_blame(duty, state_file_turn_back(duty->file, start_us));
}

/* A tick that has waited in the channel behind a slow call only ends periods, so that the station catches up. */
enum status duty_tick(struct station_duty *duty, uint64_t now_us) {
    const uint64_t until_us = now_us - duty_grace_us(duty), before = duty->reports;
    const bool is_stale = machine_clock_us(CLOCK_REALTIME) > now_us + DUTY_SECOND_US;
    const bool ends_period =
        duty_start_of(duty, until_us) > duty_start_of(duty, duty->looked_us - duty_grace_us(duty));
    if (!is_stale && (ends_period || now_us - duty->looked_us >= DUTY_LOOK_US)) {
        struct uplink_progress progress;
        const enum status status =
            duty_bear(duty, &duty->learning_refused_us, duty_learn(duty, UINT64_MAX, 0, &progress));
        if (status != STATUS_UNAVAILABLE && !duty_is_refusal(status)) TRY(status);
        TRY(duty_follow_clock(duty, now_us));
        duty->looked_us = now_us;
    }
    TRY(duty_report_until(duty, until_us));
    if (duty->reports > before || duty->looked_us == now_us) TRY(duty_commit(duty));
    if (!is_stale) TRY(duty_try_sending(duty));
    left_outs_tell(&duty->left_out, 10, duty->link.ports.note, duty->link.ports.context);
    return STATUS_OK;
}

/* Both. */

static const char *duty_why_early(const struct station_duty *duty, uint64_t time_us, uint64_t now_us) {
    if (time_us > now_us + DUTY_AHEAD_MAX_US)
        return "its time lies ahead; if the device keeps local time, add --timezone ZONE";
    return !duty->is_live && time_us >= duty_start_of(duty, now_us) ? "its period has not ended yet" : NULL;
}

static bool duty_lacks_place(struct station_duty *duty, const char *sensor) {
    uint32_t place;
    return duty->station->sensors_count == CREDIMUS_STATION_SENSORS_MAX &&
           station_find_sensor(duty->station, slice_of_text(sensor), &place) == CREDIMUS_READING_TOO_MANY;
}

/* A file's headings and a broker's keys often differ, and the model can't know that they mean the same. */
static void duty_note_new_sensors(struct station_duty *duty) {
    const struct credimus_station *station = duty->station;
    for (; duty->known_sensors > 0 && duty->known_sensors + duty->noted_sensors < station->sensors_count;
         duty->noted_sensors++) {
        struct names known = {""};
        for (uint32_t s = 0; s < duty->known_sensors; s++)
            (void)names_add(&known, slice_of_text(station->sensors[s]));
        uplink_note(
            &duty->link,
            "warning: the sensor %s is new, so the station has learned nothing about it; if it is one of these, give it that name: %s",
            station->sensors[duty->known_sensors + duty->noted_sensors], known.text);
    }
}

enum status duty_read(struct station_duty *duty, const char *asset, const char *sensor, uint64_t time_us,
                      double value, uint64_t now_us) {
    char time[RFC3339_BYTES];
    const char *why = duty_why_early(duty, time_us, now_us);
    if (isnan(value)) {
        (void)credimus_station_read(duty->station, NULL, sensor, time_us, value);
        return STATUS_OK;
    }
    if (why == NULL && !duty->is_live && time_us >= duty->since_us)
        TRY(duty_replay_until(duty, duty_start_of(duty, time_us)));
    if (!duty->is_live && state_file_is_full(duty->file)) TRY(duty_send_all(duty));
    const int fate =
        why == NULL ? credimus_station_read(duty->station, asset, sensor, time_us, value) : CREDIMUS_READING_LATE;
    duty_note_new_sensors(duty);
    if (fate == CREDIMUS_READING_TAKEN) {
        duty->first_us = num_min_u64(duty->first_us, duty_start_of(duty, time_us));
        duty->newest_us = num_max_u64(duty->newest_us, time_us);
    }
    if (why == NULL && fate == CREDIMUS_READING_LATE)
        why = duty->is_live ? "its period is over; if the device keeps local time, add --timezone ZONE"
                            : "its period was reported or learned before, or lies before --since";
    if (fate == CREDIMUS_READING_TOO_MANY && duty_lacks_place(duty, sensor))
        why =
            "the station has 256 other sensors, and forgets none; choose some with --sensors, or add --column asset=NAME if their names hold an asset's, and begin anew with another --state";
    if (fate != CREDIMUS_READING_TAKEN)
        left_outs_add(&duty->left_out, why != NULL ? why : credimus_reading_text(fate), 1, "%s%s%s at %s", sensor,
                      asset[0] != '\0' ? " of " : "", asset, rfc3339_put(time_us, RFC3339_SECONDS, time));
    return STATUS_OK;
}

/* A pipe's last period is waited for, unless that would take long. */
enum status duty_finish(struct station_duty *duty) {
    const uint64_t end_us = duty_start_of(duty, duty->newest_us) + period_length_us(duty->link.period);
    while (duty->is_live && machine_clock_us(CLOCK_REALTIME) < end_us &&
           end_us - machine_clock_us(CLOCK_REALTIME) < DUTY_AHEAD_MAX_US)
        TRY(duty_pause(duty));
    const uint64_t until_us = num_min_u64(end_us, duty_start_of(duty, machine_clock_us(CLOCK_REALTIME)));
    if (duty->is_live && until_us < end_us)
        uplink_note(&duty->link, "the last period has not ended, so its readings are not reported");
    if (duty->newest_us > 0)
        TRY(duty->is_live ? duty_report_until(duty, until_us) : duty_replay_until(duty, until_us));
    TRY(duty_send_all(duty));
    TRY(duty_commit(duty));
    return !duty->is_live && duty->answer_every > 0 && duty->reports > 0
               ? duty_linger(duty, duty_start_of(duty, machine_clock_us(CLOCK_REALTIME)))
               : STATUS_OK;
}
