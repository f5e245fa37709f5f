#include "sensors_cli/station_feed.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "import/pipe.h"
#include "learning/stored.h"
#include "readings/datalog_head.h"
#include "sensors_cli/datalog_options.h"
#include "tables_cli/confined/confined.h"
#include "tables_cli/engine.h"
#include "text/scan.h"

enum { STATION_FRAME_BYTES = 65536, STATION_RECORD_BYTES_MAX = 1024, STATION_TICK_MS = 100, STATION_IDLE_MS = 2000 };
/* A pipe is live once it has brought a reading from the last day. One that ends before that was a file of the past. */
#define STATION_RECENT_US (UINT64_C(86400) * 1000000)
/* Until then its readings are kept, at 16 bytes each. */
enum { STATION_KEPT_MAX = 10000000 };
/* Lines without a time that have waited longer than this, as while the machine slept, are from nobody knows when. */
#define STATION_STALE_US UINT64_C(5000000)

struct station_feed {
    struct engine_run run;
    struct datalog_options options;
    struct datalog_terms terms;
    const char *hypotheses[CREDIMUS_TRACK_HYPOTHESES_MAX];
    bool is_new, has_named_past;
    uint64_t begun_us; /* of the command, which may then have waited for its member */
    struct writer frame;
    uint8_t room[STATION_FRAME_BYTES];
};

/* Telling. */

static void station_feed_flush(struct station_feed *feed) {
    if (feed->frame.bytes > 0) confined_tell(CONFINED_READINGS, slice_of(NULL, 0), writer_slice(&feed->frame));
    feed->frame = writer_of(feed->room, sizeof feed->room);
}

static void station_feed_put(struct station_feed *feed, enum feed_record kind, uint64_t time_us) {
    if (feed->frame.capacity - feed->frame.bytes < STATION_RECORD_BYTES_MAX) station_feed_flush(feed);
    writer_put_u8(&feed->frame, (uint8_t)kind);
    writer_put_u64(&feed->frame, time_us);
}

static void station_feed_put_reading(void *context, const struct datalog_reading *reading) {
    struct station_feed *feed = context;
    const struct slice sensor = slice_of_text(feed->options.log.sensors[reading->sensor].name);
    station_feed_put(feed, FEED_READING, reading->time_us);
    stored_put_floats(&feed->frame, &reading->value, 1);
    writer_put(&feed->frame, sensor.data, num_min_size(sensor.bytes, CREDIMUS_SENSOR_NAME_SIZE));
    writer_put_u8(&feed->frame, 0);
    writer_put(&feed->frame, reading->asset.data, reading->asset.bytes);
    writer_put_u8(&feed->frame, 0);
}

/* The answer's texts are kept until the process ends. */
static void station_feed_ask_terms(struct station_feed *feed) {
    confined_tell(CONFINED_READINGS, slice_of(NULL, 0), slice_of(&(uint8_t){FEED_TERMS}, 1));
    const struct channel_frame answer = confined_hear();
    struct reader reader = channel_reader(&answer);
    uint8_t is_new;
    MUST(reader_u8(&reader, &is_new));
    MUST(reader_u64(&reader, &feed->begun_us));
    MUST(reader_u32(&reader, &feed->terms.period.length_s));
    MUST(reader_u32(&reader, &feed->terms.period.offset_s));
    while (reader.bytes > 0) MUST(channel_take_text(&reader, &feed->hypotheses[feed->terms.hypotheses_count++]));
    feed->terms.hypotheses = feed->hypotheses;
    feed->is_new = is_new;
}

/* A past of its own. */

struct station_lesson {
    const struct datalog *log;
    struct credimus_station *station;
    uint64_t learned;
};

static void station_feed_learn_until(struct station_lesson *lesson, uint64_t until_us) {
    for (struct credimus_station_report report; credimus_station_next(lesson->station, until_us, &report);) {
        struct slice asset;
        uint64_t start_us;
        MUST(period_subject_split(slice_of_text(report.subject), &asset, &start_us));
        const uint32_t number = dictionary_find(&lesson->log->assets.places, asset)->value - 1;
        const int32_t truth = truths_look_up(&lesson->log->dataset->truths, start_us, number).truth;
        if (truth < 0 || report.example_size == 0) continue;
        MUST(credimus_station_learn(lesson->station, report.example, report.example_size, truth, NULL));
        lesson->learned++;
    }
}

static void station_feed_teach(void *context, const struct datalog_reading *reading) {
    struct station_lesson *lesson = context;
    station_feed_learn_until(lesson, reading->time_us);
    (void)credimus_station_read(lesson->station, (const char *)reading->asset.data,
                                lesson->log->sensors[reading->sensor].name, reading->time_us, reading->value);
}

static void station_feed_put_learned(const struct credimus_station *station, uint32_t part) {
    uint8_t head[1 + sizeof(uint32_t)];
    struct writer writer = writer_of(head, sizeof head);
    const size_t bytes = credimus_station_save(station, part, NULL, 0);
    uint8_t *saved = malloc(bytes);
    CHECK(saved != NULL);
    writer_put_u8(&writer, FEED_LEARNED);
    writer_put_u32(&writer, (uint32_t)credimus_station_save(station, part, saved, bytes));
    confined_tell(CONFINED_READINGS, writer_slice(&writer), slice_of(saved, bytes));
    free(saved);
}

static enum status station_feed_learn(struct station_feed *feed, const char *path, const char *answers) {
    const struct period period = feed->terms.period;
    const struct credimus_station_terms terms = {{realloc, free},
                                                 feed->terms.hypotheses_count,
                                                 period.length_s,
                                                 period.offset_s,
                                                 feed->options.hold,
                                                 CREDIMUS_STATION_QUIET,
                                                 0};
    struct datalog *log = &feed->options.log;
    struct station_lesson lesson = {.log = log};
    TRY(datalog_load_readings(log, path, answers == NULL));
    if (answers != NULL) TRY(datalog_load_truths(log, answers));
    TRY(datalog_settle(log));
    left_outs_tell(&log->left_out, 1, log->importer->ports->note, log->importer->context);
    if (!feed->is_new) {
        importer_note(log->importer,
                      "the station has begun before, and keeps what it has learned; --learn is for a new one");
        return STATUS_OK;
    }
    MUST(credimus_station_open(&terms, &lesson.station, NULL));
    datalog_each_reading(log, station_feed_teach, &lesson);
    station_feed_learn_until(&lesson, log->newest_us + period_length_us(period));
    if (lesson.learned > 0) {
        station_feed_put_learned(lesson.station, CREDIMUS_STATION_TRENDS);
        station_feed_put_learned(lesson.station, CREDIMUS_STATION_MODEL);
        importer_note(log->importer, "learned from %" PRIu64 " periods of its own past", lesson.learned);
    }
    credimus_station_close(lesson.station);
    return lesson.learned > 0
               ? STATUS_OK
               : importer_fail(log->importer, STATUS_NOT_FOUND,
                               "--learn: no period of %s has a truth; add --column truth=NAME, or --answers FILE",
                               path);
}

/* The readings. */

/* Nothing is sent before all that was read so far has passed as a file would. */
static enum status station_feed_start(struct station_feed *feed, const char *name, bool is_live) {
    struct datalog *log = &feed->options.log;
    const uint64_t now_us = log->now_us;
    if (!is_live) log->now_us = 0;
    TRY(datalog_judge_sensors(log, name));
    TRY(datalog_settle(log));
    TRY(datalog_options_conclude(&feed->options));
    log->now_us = now_us;
    if (!is_live) datalog_note_sparse(log, feed->options.hold);
    station_feed_put(feed, FEED_START, is_live ? now_us : command_wall_us());
    writer_put_u8(&feed->frame, is_live);
    datalog_each_reading(log, station_feed_put_reading, feed);
    log->take = station_feed_put_reading;
    log->context = feed;
    return STATUS_OK;
}

static bool station_feed_is_recent(const struct datalog *log) {
    return log->newest_us + STATION_RECENT_US > command_wall_us();
}

static bool station_feed_is_past(const struct datalog *log) {
    return log->take == NULL && log->newest_us > 0 && !station_feed_is_recent(log);
}

static const char station_feed_unreadable[] = "its line can't be read";

/* A live station goes on after a bad line. A file of the past is refused, and so is a pipe that needs an option for its first reading. */
static enum status station_feed_pass_line(struct datalog *log, const char *name, enum status status,
                                          const struct blame *blame) {
    if (status == STATUS_OK) return status;
    if (station_feed_is_past(log) || (log->newest_us == 0 && strstr(blame->text, " --") != NULL))
        return input_refuse(log->importer, name, status, blame, "; nothing was sent");
    left_outs_add(&log->left_out, station_feed_unreadable, 1, "line %" PRIu64 " (%s%s%s)", blame->line, blame->path,
                  blame->path[0] != '\0' ? ": " : "", blame->text);
    return STATUS_OK;
}

static enum status station_feed_take_line(struct station_feed *feed, const char *name, char *line, size_t bytes) {
    struct blame blame = {0};
    const enum status status = datalog_read_line(&feed->options.log, line, bytes, &blame);
    return station_feed_pass_line(&feed->options.log, name, status, &blame);
}

/* Takes the complete lines. One that is too long is dropped to its end. Words are judged before the next tick, which could report them. */
static enum status station_feed_take_lines(struct station_feed *feed, struct input *input, bool *is_cut) {
    size_t used = 0;
    for (char *end; used < input->bytes && (end = memchr(input->text + used, '\n', input->bytes - used)) != NULL;
         *is_cut = false) {
        const size_t bytes = (size_t)(end + 1 - input->text) - used;
        if (!*is_cut) TRY(station_feed_take_line(feed, input->name, input->text + used, bytes));
        used += bytes;
    }
    if (input->bytes - used > PIPE_LINE_BYTES_MAX) {
        left_outs_add(&feed->options.log.left_out, "its line is longer than 1 MiB", !*is_cut, "one in %.700s",
                      input->name);
        used = input->bytes;
        *is_cut = true;
    }
    pipe_drop(input, used);
    return datalog_judge_words(&feed->options.log, input->name);
}

/* Notes whether lines may have lain in the pipe for long, if it was last read at that time. */
static void station_feed_judge_age(struct datalog *log, uint64_t read_us) {
    const bool has_waited = poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) > 0;
    log->is_stale = has_waited && (log->is_stale || command_wall_us() > read_us + STATION_STALE_US);
}

static enum status station_feed_judge_past(struct station_feed *feed, const char *name) {
    const struct datalog *log = &feed->options.log;
    if (!station_feed_is_past(log)) return STATUS_OK;
    if (log->kept > STATION_KEPT_MAX)
        return importer_fail(
            log->importer, STATUS_TOO_MANY,
            "%s has brought more than 10,000,000 readings, all older than a day. Give a past of that size as a file; if they are new, set the device's clock; nothing was sent",
            name);
    if (!feed->has_named_past)
        importer_note(
            log->importer,
            "the readings so far are older than a day, so they are kept until a recent one comes, or the pipe ends");
    feed->has_named_past = true;
    return STATUS_OK;
}

/* A running station gets ticks. One that has had no reading yet hears that it is idle, and one that keeps a past hears nothing. */
static void station_feed_tell_time(struct station_feed *feed, uint64_t *told_us) {
    const struct datalog *log = &feed->options.log;
    const bool is_idle = log->take == NULL;
    if (is_idle && log->newest_us > 0) return;
    if (is_idle && *told_us == 0) *told_us = log->now_us;
    if (log->now_us - *told_us < (is_idle ? STATION_IDLE_MS : STATION_TICK_MS) * UINT64_C(1000)) return;
    station_feed_put(feed, is_idle ? FEED_IDLE : FEED_TICK, *told_us = log->now_us);
    station_feed_flush(feed);
}

static enum status station_feed_follow(struct station_feed *feed, struct input *rest) {
    struct datalog *log = &feed->options.log;
    bool is_cut = false, is_over = false;
    TRY(station_feed_take_lines(feed, rest, &is_cut));
    for (uint64_t told_us = 0; !is_over;) {
        TRY(station_feed_judge_past(feed, rest->name));
        if (log->take == NULL && station_feed_is_recent(log)) TRY(station_feed_start(feed, rest->name, true));
        station_feed_tell_time(feed, &told_us);
        left_outs_tell(&log->left_out, 10, log->importer->ports->note, log->importer->context);
        station_feed_judge_age(log, log->now_us);
        const enum status status = pipe_read(log->importer, rest, STATION_TICK_MS);
        is_over = status == STATUS_NOT_FOUND;
        if (is_over && rest->bytes > 0) rest->text[rest->bytes++] = '\n';
        if (!is_over) TRY(status);
        log->now_us = command_wall_us();
        TRY(station_feed_take_lines(feed, rest, &is_cut));
    }
    return log->take == NULL ? station_feed_start(feed, rest->name, false) : STATUS_OK;
}

/* Reads the head, up to a bad line, and leaves the rest in the input. */
static enum status station_feed_begin(struct datalog *log, struct input *input, struct datalog_head head) {
    struct input first = {INPUT_STANDARD, malloc(head.end + 1), .bytes = 0};
    struct slice rest = slice_of(input->text, head.end);
    struct blame blame = {0};
    CHECK(first.text != NULL);
    /* The lines before it stay as empty ones, so that all keep their numbers. */
    for (; head.end - rest.bytes < head.begin; (void)scan_line(&rest)) first.text[first.bytes++] = '\n';
    memcpy(first.text + first.bytes, rest.data, rest.bytes);
    first.bytes += rest.bytes;
    left_outs_add(&log->left_out, station_feed_unreadable, head.broken, "line %" PRIu64 ", before the first message",
                  head.first_broken);
    const enum status status = datalog_begin_pipe(log, &first, &blame);
    if (status != STATUS_OK && (!datalog_knows_form(log) || blame.line == 0))
        return input_refuse(log->importer, input->name, status, &blame, "");
    TRY(station_feed_pass_line(log, input->name, status, &blame));
    rest = slice_of(input->text, status != STATUS_OK ? head.end : 0);
    for (uint64_t line = 0; status != STATUS_OK && line < blame.line; line++) (void)scan_line(&rest);
    pipe_drop(input, head.end - rest.bytes);
    return STATUS_OK;
}

static void station_feed_await_bytes(struct station_feed *feed) {
    while (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, STATION_IDLE_MS) == 0) {
        station_feed_put(feed, FEED_IDLE, command_wall_us());
        station_feed_flush(feed);
    }
}

/* STATUS_NOT_FOUND if the pipe has ended before, or has no head. */
static enum status station_feed_await_head(struct station_feed *feed, struct input *ret_input,
                                           struct datalog_head *ret_head) {
    struct datalog *log = &feed->options.log;
    station_feed_judge_age(log, feed->begun_us);
    station_feed_await_bytes(feed);
    TRY(pipe_begin(log->importer, ret_input));
    for (;;) {
        const enum status status = datalog_head_find(pipe_lines(ret_input), ret_head);
        if (status != STATUS_TRUNCATED) return status;
        if (ret_input->bytes > PIPE_LINE_BYTES_MAX) return STATUS_NOT_FOUND;
        station_feed_judge_age(log, command_wall_us());
        station_feed_await_bytes(feed);
        TRY(pipe_read(log->importer, ret_input, 0));
    }
}

static enum status station_feed_pipe(struct station_feed *feed) {
    struct datalog *log = &feed->options.log;
    struct datalog_head head;
    struct input input;
    enum status status = station_feed_await_head(feed, &input, &head);
    const bool is_whole = status == STATUS_NOT_FOUND;
    if (is_whole) status = input_load_rest(log->importer, &input);
    log->now_us = command_wall_us();
    if (status == STATUS_OK)
        status = is_whole ? datalog_read_readings(log, &input, false) : station_feed_begin(log, &input, head);
    if (status == STATUS_OK)
        status =
            is_whole ? station_feed_start(feed, input.name, log->has_undated) : station_feed_follow(feed, &input);
    input_free(&input);
    return status;
}

static enum status station_feed_read(struct station_feed *feed, const char *path) {
    struct datalog *log = &feed->options.log;
    struct input input;
    struct stat about;
    if (strcmp(path, "-") == 0 && fstat(STDIN_FILENO, &about) == 0 && !S_ISREG(about.st_mode)) {
        TRY(station_feed_pipe(feed));
    } else {
        TRY(input_load(log->importer, path, &input));
        TRY(datalog_read_readings(log, &input, false));
        TRY(station_feed_start(feed, input.name, false));
    }
    left_outs_tell(&log->left_out, 1, log->importer->ports->note, log->importer->context);
    station_feed_put(feed, FEED_END, command_wall_us());
    station_feed_flush(feed);
    return STATUS_OK;
}

int station_feed_work(const struct invocation *invocation) {
    const char *dataset = option_text(invocation, STATION_LEARN, NULL);
    struct station_feed *feed = calloc(1, sizeof *feed);
    CHECK(feed != NULL);
    engine_begin(invocation, &feed->run);
    feed->run.importer.reads_workbooks = true;
    station_feed_flush(feed);
    station_feed_ask_terms(feed);
    int code = datalog_options_read(invocation, STATION_GUIDE, feed->terms.period, &feed->options);
    if (code == COMMAND_DONE && dataset != NULL) {
        code = datalog_options_open(invocation, &feed->run.importer, feed->terms, &feed->options);
        if (code == COMMAND_DONE)
            code = engine_exit(&feed->run,
                               station_feed_learn(feed, dataset, option_text(invocation, STATION_ANSWERS, NULL)));
        datalog_free(&feed->options.log);
        feed->options.log = (struct datalog){0};
    }
    if (code == COMMAND_DONE)
        code = datalog_options_open(invocation, &feed->run.importer, feed->terms, &feed->options);
    if (code == COMMAND_DONE) code = engine_exit(&feed->run, station_feed_read(feed, invocation->arguments[1]));
    datalog_free(&feed->options.log);
    free(feed);
    return code;
}
