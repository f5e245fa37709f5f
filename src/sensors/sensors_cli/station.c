/* credimus station: reports on raw readings, and learns from the group's answers. This is the parent, which has the member's token and the
 * station's file, and believes nothing of its child (sensors_cli/station_feed.h) but readings. */
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/terminal/screen.h"
#include "home/interrupt.h"
#include "sensors_cli/datalog_options.h"
#include "sensors_cli/station_feed.h"
#include "station/duty.h"
#include "tables_cli/confined/confined.h"

/* So long may one call keep a live station from its readings. */
enum { STATION_TIMEOUT_MS = 5000 };
/* A station that has reported within this time is live at once, even while its pipe is silent. */
#define STATION_RESUMED_US (UINT64_C(86400) * 1000000)

static const struct option_spec station_options[] = {
    {"topic", "NAME", "a topic of questions with a period; required", 0},
    {"learn", "FILE", "a new station first learns from these past readings, with their column of truths or --answers",
     0},
    {"answers", "FILE", "with --learn: what was true then", 0},
    {"answer-every", "N", "on a file, wait for the answers after every N periods; 0: never (default 100)", 0},
    {"state", "FILE", "where it keeps what it has learned (default MEMBER_DIR/station-TOPIC.db)", 0},
    {"genesis", "FILE", "the group's genesis or trust file; required with a URL", 0},
    {"column", "ROLE=NAME...",
     "take a column, by name, number or JSON path, as time, asset, sensor, value, truth or ignore", 0},
    {"map", "[COLUMN:]VALUE=WORD...", "read a word as a number, as in open=1", 0},
    {"only", "COLUMN=VALUE...", "read only the rows with this value", 0},
    GUIDE_TIME_SPECS,
    DATALOG_READINGS_SPECS,
    DATALOG_TRUTHS_SPECS,
    {0},
};

struct station_parent {
    const struct invocation *invocation;
    struct confined_job job;
    struct station_duty duty;
    char path[PATH_MAX];
    struct slice learned[2];
    void *copies[2]; /* their memory */
    size_t learned_count;
    bool has_started, has_ended;
    uint64_t begun_us;
    uint64_t now_us;    /* as the child has said last, which may lag behind this clock but never lead it */
    enum status status; /* of the duty */
};

static void station_note(void *context, char *sentence) {
    (void)context;
    screen_clean(sentence);
    (void)fprintf(stderr, "credimus station: %s\n", sentence);
}

/* The child's records. STATUS_BAD_TYPE for what a sound child never sends. */

static void station_answer_terms(const struct station_parent *parent, const struct channel *channel) {
    const struct uplink *link = &parent->duty.link;
    uint8_t room[UPLINK_OWNER_BYTES];
    struct writer writer = writer_of(room, sizeof room);
    writer_put_u8(&writer, duty_is_new(&parent->duty));
    writer_put_u64(&writer, parent->begun_us);
    writer_put_u32(&writer, link->period.length_s);
    writer_put_u32(&writer, link->period.offset_s);
    for (uint32_t h = 0; h < link->hypotheses_count; h++)
        writer_put(&writer, link->hypotheses[h], strlen(link->hypotheses[h]) + 1);
    (void)confined_answer(channel, slice_of(NULL, 0), writer_slice(&writer), -1);
}

static enum status station_keep_learned(struct station_parent *parent, struct reader *reader) {
    struct slice part;
    uint32_t bytes;
    if (parent->learned_count == 2 || reader_u32(reader, &bytes) != STATUS_OK ||
        reader_take(reader, bytes, &part) != STATUS_OK)
        return STATUS_BAD_TYPE;
    void *copy = parent->copies[parent->learned_count] = malloc(part.bytes + 1);
    CHECK(copy != NULL);
    parent->learned[parent->learned_count++] = slice_of(memcpy(copy, part.data, part.bytes), part.bytes);
    return STATUS_OK;
}

static enum status station_take_reading(struct station_parent *parent, uint64_t time_us, struct reader *reader) {
    const char *sensor, *asset;
    uint32_t bits;
    float value;
    if (reader_u32(reader, &bits) != STATUS_OK || channel_take_text(reader, &sensor) != STATUS_OK ||
        channel_take_text(reader, &asset) != STATUS_OK)
        return STATUS_BAD_TYPE;
    memcpy(&value, &bits, sizeof value);
    return duty_read(&parent->duty, asset, sensor, time_us, value, parent->now_us);
}

static enum status station_start(struct station_parent *parent, bool is_live) {
    if (parent->has_started) return STATUS_OK;
    parent->has_started = true;
    return duty_start(&parent->duty, is_live, parent->now_us, parent->learned);
}

static enum status station_take_record(struct station_parent *parent, const struct channel *channel,
                                       struct reader *reader) {
    uint8_t kind, is_live;
    uint64_t time_us;
    MUST(reader_u8(reader, &kind));
    if (kind == FEED_TERMS) station_answer_terms(parent, channel);
    if (kind <= FEED_LEARNED) return kind == FEED_TERMS ? STATUS_OK : station_keep_learned(parent, reader);
    if (reader_u64(reader, &time_us) != STATUS_OK || parent->has_ended || (kind > FEED_START && !parent->has_started))
        return STATUS_BAD_TYPE;
    if (kind == FEED_IDLE || kind == FEED_START || kind == FEED_TICK)
        parent->now_us = num_min_u64(time_us, command_wall_us());
    switch (kind) {
    case FEED_IDLE:
        if (!parent->has_started && !duty_has_reported_since(&parent->duty, parent->now_us - STATION_RESUMED_US))
            return STATUS_OK;
        TRY(station_start(parent, true));
        return duty_tick(&parent->duty, parent->now_us);
    case FEED_START:
        return reader_u8(reader, &is_live) == STATUS_OK ? station_start(parent, is_live != 0) : STATUS_BAD_TYPE;
    case FEED_READING: return station_take_reading(parent, time_us, reader);
    case FEED_TICK: return parent->duty.is_live ? duty_tick(&parent->duty, parent->now_us) : STATUS_BAD_TYPE;
    case FEED_END: parent->has_ended = true; return duty_finish(&parent->duty);
    default: return STATUS_BAD_TYPE;
    }
}

static bool station_serve(void *context, const struct channel *channel, const struct channel_frame *frame) {
    struct station_parent *parent = context;
    struct reader reader = channel_reader(frame);
    if (frame->kind != CONFINED_READINGS) return false;
    while (reader.bytes > 0 && parent->status == STATUS_OK)
        parent->status = station_take_record(parent, channel, &reader);
    if (parent->status == STATUS_OK && interrupt_seen()) parent->status = STATUS_UNAVAILABLE;
    if (parent->duty.reports > 0)
        parent->job.outcome = "what it has reported is kept; run the command again for the rest";
    parent->job.is_refused = parent->status != STATUS_OK && parent->status != STATUS_BAD_TYPE;
    return parent->status == STATUS_OK;
}

/* The command. */

static int station_check_options(const struct invocation *invocation) {
    static const char *const for_learn[] = {"answers", "limits", "otherwise", "until"};
    if (!option_given(invocation, STATION_TOPIC)) return command_misuse(invocation, "missing option: --topic NAME");
    if (options_is_url(invocation->arguments[1]))
        return command_misuse(invocation, "FILE is a file or -, and no URL; pipe a download in");
    for (size_t i = 0; i < sizeof for_learn / sizeof *for_learn; i++)
        if (option_named(invocation, for_learn[i]) != NULL && !option_given(invocation, STATION_LEARN))
            return command_misuse(invocation,
                                  "--%s goes with --learn; otherwise a station learns from the group's answers",
                                  for_learn[i]);
    if (options_is_url(invocation->arguments[0]) &&
        (!option_given(invocation, STATION_STATE) || !option_given(invocation, STATION_GENESIS)))
        return command_misuse(invocation, "with a member's URL, add --genesis FILE and --state FILE");
    return options_check_topic(invocation, option_text(invocation, STATION_TOPIC, ""));
}

static int station_connect(struct station_parent *parent) {
    const struct invocation *invocation = parent->invocation;
    const char *member = invocation->arguments[0], *name;
    const bool is_url = options_is_url(member);
    const struct credimus_client_options options = {
        sizeof options,
        is_url ? NULL : member,
        is_url ? member : NULL,
        invocation->token != NULL || !is_url ? invocation->token : getenv(OPTIONS_TOKEN_VARIABLE),
        strncmp(member, "https://", strlen("https://")) == 0 ? options_ca(invocation) : NULL,
        option_text(invocation, STATION_GENESIS, NULL),
        .timeout_ms = STATION_TIMEOUT_MS};
    struct uplink *link = &parent->duty.link;
    *link =
        (struct uplink){{station_note, interrupt_seen, NULL}, .topic = option_text(invocation, STATION_TOPIC, "")};
    (void)snprintf(parent->path, sizeof parent->path, "%s/station-%s.db", member, link->topic);
    parent->duty.path = option_text(invocation, STATION_STATE, parent->path);
    if (credimus_client_open(&options, &link->client) == 0) return COMMAND_DONE;
    const char *why = credimus_client_error(link->client, &name, NULL);
    return command_refuse(invocation, name, "%s", why);
}

/* `hold` may be a time, so the topic's period comes first. */
static int station_prepare(struct station_parent *parent) {
    struct station_duty *duty = &parent->duty;
    uint64_t answer_every;
    int code = option_number(parent->invocation, STATION_ANSWER_EVERY, 0, UINT32_MAX, BACKTEST_ANSWER_EVERY_DEFAULT,
                             &answer_every);
    if (code == COMMAND_DONE) code = station_connect(parent);
    if (code != COMMAND_DONE || (parent->status = duty_meet(duty)) != STATUS_OK) return code;
    struct datalog_options *options = malloc(sizeof *options);
    CHECK(options != NULL);
    code = datalog_options_read(parent->invocation, STATION_GUIDE, duty->link.period, options);
    duty->hold = options->hold;
    duty->since_us = options->since_us;
    duty->answer_every = (uint32_t)answer_every;
    free(options);
    if (code == COMMAND_DONE) parent->status = duty_begin(duty);
    return code;
}

static int station_conclude(struct station_parent *parent) {
    const struct invocation *invocation = parent->invocation;
    struct station_duty *duty = &parent->duty;
    const struct uplink *link = &duty->link;
    left_outs_tell(&duty->left_out, 1, station_note, NULL);
    if (parent->status == STATUS_UNAVAILABLE && !duty->is_live)
        return command_refuse(invocation, status_name(STATUS_UNAVAILABLE),
                              "interrupted; the same command goes on from here");
    if (parent->status != STATUS_OK && parent->status != STATUS_UNAVAILABLE)
        return command_refuse(invocation, link->error_name, "%s", link->error);
    if (parent->status == STATUS_OK && duty_is_new(duty))
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "no period had a reading to report");
    if (invocation->json)
        command_print_json(json_pack("{s:I,s:I,s:I,s:I}", "reported", (json_int_t)link->sent, "late",
                                     (json_int_t)link->late, "different", (json_int_t)link->different, "learned",
                                     (json_int_t)link->learned),
                           0);
    else
        (void)printf("%" PRIu64 " reported, %" PRIu64 " too late, and %" PRIu64 " answers learned\n", link->sent,
                     link->late, link->learned);
    if (duty->is_live || (link->different == 0 && (link->sent > 0 || link->late == 0))) return COMMAND_DONE;
    uplink_note(
        link, "the group keeps what it had on those periods; to replay them anew, propose a topic with another name");
    return COMMAND_REFUSED;
}

static int station_run(const struct invocation *invocation) {
    int code = station_check_options(invocation);
    if (code != COMMAND_DONE) return code;
    struct station_parent *parent = calloc(1, sizeof *parent);
    CHECK(parent != NULL);
    parent->invocation = invocation;
    parent->begun_us = command_wall_us();
    parent->job = confined_job_of(invocation);
    parent->job.serve = station_serve;
    parent->job.context = parent;
    parent->job.outcome = "nothing was sent";
    confined_add(&parent->job, invocation->arguments[1]);
    confined_add(&parent->job, option_text(invocation, STATION_LEARN, NULL));
    confined_add(&parent->job, option_text(invocation, STATION_ANSWERS, NULL));
    if (!confined_is_child()) {
        interrupt_catch();
        code = station_prepare(parent);
    }
    if (code == COMMAND_DONE && parent->status == STATUS_OK) code = confined_run(&parent->job, station_feed_work);
    if (!confined_is_child() && (code == COMMAND_DONE || (parent->status != STATUS_OK && parent->job.is_refused)))
        code = station_conclude(parent);
    for (size_t i = 0; i < parent->learned_count; i++) free(parent->copies[i]);
    duty_free(&parent->duty);
    free(parent);
    return code;
}

const struct command command_station = {
    .name = "station",
    .arguments = "MEMBER_DIR FILE",
    .help = "Report on raw readings, and learn from the group's answers",
    .more =
        "FILE has readings with their times: a column for each sensor, or a row for each reading. The readings never leave this machine.\n"
        "With -, a pipe is followed, and each period is reported soon after it ends. A file of the past is replayed in step with the answers.",
    .options = station_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .confines = true,
    .run = station_run,
};
