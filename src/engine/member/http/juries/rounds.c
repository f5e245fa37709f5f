/* Reads of juries and series (docs/use/juries.md, series.md): one round, the rounds of a series, and the current values. */
#include <inttypes.h>

#include "api/number.h"
#include "api/purpose.h"
#include "api/round.h"
#include "api/topic.h"
#include "base/check.h"
#include "codec/rfc3339.h"
#include "http/metrics.h"
#include "http/questions/asset_reads.h"
#include "http/server/resource.h"
#include "index/series.h"
#include "machine/juries/round_reads.h"
#include "subject/subject.h"

/* Of each topic. A scrape should not grow without end. */
enum { ROUNDS_SCRAPED_MAX = 1000 };

/* Arguments. */

static enum status rounds_take_at(struct request *request, const char *value) {
    request->rounds.has_time = true;
    return rfc3339_read(slice_of_text(value), &request->rounds.at_us);
}

static enum status rounds_take_since(struct request *request, const char *value) {
    return rfc3339_read(slice_of_text(value), &request->rounds.since_us);
}

static enum status rounds_take_order(struct request *request, const char *value) {
    request->rounds.is_back = strcmp(value, "newest") == 0;
    return request->rounds.is_back || strcmp(value, "oldest") == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status rounds_take_after(struct request *request, const char *value) {
    request->rounds.after = value;
    return strlen(value) <= SUBJECT_BYTES_MAX ? STATUS_OK : STATUS_TOO_LARGE;
}

const struct argument_kind rounds_at = {rounds_take_at, "an RFC 3339 time from 1970 on"};
const struct argument_kind rounds_since = {rounds_take_since, "an RFC 3339 time from 1970 on"};
const struct argument_kind rounds_order = {rounds_take_order, "oldest or newest"};
const struct argument_kind rounds_after = {rounds_take_after, "the subject that the last page ended with"};

/* One round. */

static bool rounds_take_subject(struct request *request, struct subject *ret_subject) {
    if (request->subject != NULL) subject_of(slice_of_text(request->subject), ret_subject);
    if (request->subject != NULL && ret_subject->bytes > 0) return true;
    answer_sentence(request, STATUS_BAD_FORMAT,
                    "subject: expected text that is not blank; only a topic with a period can do without");
    return false;
}

/* An index that is being rebuilt can't tell which rounds there are. */
static bool rounds_are_known(struct request *request) {
    if (follow_is_whole(http_index(request->http))) return true;
    answer_sentence(request, STATUS_BUSY, "the member is rebuilding its index; try again in a moment");
    return false;
}

static bool rounds_find_latest(struct request *request, const struct series_key *key) {
    struct index *index = http_index(request->http);
    struct record_belief belief;
    if (!rounds_are_known(request)) return false;
    bool is_found = series_find(&index->store, key, UINT64_MAX, true, index->record, &belief);
    if (is_found)
        request->id = belief.question;
    else
        answer_sentence(request, STATUS_UNKNOWN_QUESTION, "no round of this series is sealed yet");
    return is_found;
}

bool rounds_find(struct request *request, const struct machine_topic *topic) {
    const struct topic_terms *terms = &topic->record.terms;
    struct subject subject;
    struct refusal refusal;
    if (asset_reads_name_one(request, topic)) return asset_reads_find(request, topic);
    if (!rounds_take_subject(request, &subject)) return false;
    struct item_subject name = {topic->record.name, subject_text(&subject)};
    if (topic_has_cases(terms)) name.text = slice_of_text(request->subject);
    if (topic_is_series(terms) && !request->rounds.has_time) {
        const struct series_key key = series_key_of(name.topic, name.text);
        return rounds_find_latest(request, &key);
    }
    enum status status = STATUS_OK;
    if (topic_is_series(terms))
        status = round_form_name(&terms->series, request->rounds.at_us, subject.text, &name.text, &refusal);
    else if (request->rounds.has_time)
        status = refusal_say(&refusal, STATUS_BAD_VALUE, "at: only a series has rounds by time");
    if (status == STATUS_OK)
        MUST(machine_subject_id(http_machine(request->http), &name, &request->id));
    else
        answer_refusal(request, &refusal);
    return status == STATUS_OK;
}

void rounds_handle_one(struct request *request) {
    struct machine_topic topic;
    if (request->is_waiting || (topics_find_named(request, &topic) && rounds_find(request, &topic)))
        reads_handle_question(request);
}

/* Many. */

static bool rounds_find_series(struct request *request, struct machine_topic *ret_topic) {
    return topics_find_kind(request, MODE_NUMBER, ret_topic) && rounds_are_known(request);
}

/* `subject` is empty for all series of the topic. */
static void rounds_open_page(struct request *request, struct text *text, const struct machine_topic *topic,
                             struct slice subject) {
    text_put_text(text, "{\"unit\": ");
    purpose_put_string_or_null(text, topic->record.terms.series.measure.unit);
    round_put_straying(text, http_machine(request->http), MEMBERS_MAX,
                       (struct item_subject){topic->record.name, subject});
    text_put_text(text, ", \"rounds\": [");
}

/* A page has one unit. The index also keeps the rounds of an ended topic of the same name, which may have had another. */
static void rounds_put_round(struct text *text, const struct machine_topic *topic, const struct record_belief *belief,
                             uint64_t *shown) {
    if (!slice_equal(belief->about.unit, topic->record.terms.series.measure.unit)) return;
    if ((*shown)++ > 0) text_put_text(text, ", ");
    round_put_point(text, belief);
}

/* `next` is empty on the last page. */
static void rounds_answer_page(struct request *request, struct text *text, struct slice next) {
    text_put_text(text, "], \"next\": ");
    purpose_put_string_or_null(text, next);
    text_put_text(text, "}\n");
    answer_json(request, MHD_HTTP_OK, text);
}

void rounds_handle_series(struct request *request) {
    const struct rounds_wanted *wanted = &request->rounds;
    struct index *index = http_index(request->http);
    struct machine_topic topic;
    struct subject subject;
    struct record_belief belief;
    struct text text = {0};
    char next[RFC3339_BYTES] = "";
    uint64_t shown = 0;
    if (!rounds_find_series(request, &topic) || !rounds_take_subject(request, &subject)) return;
    const struct series_key key = series_key_of(topic.record.name, subject_text(&subject));
    uint64_t until_us = wanted->has_time ? wanted->at_us : UINT64_MAX;
    uint64_t time_us = wanted->is_back ? until_us : wanted->since_us;
    rounds_open_page(request, &text, &topic, subject_text(&subject));
    for (uint64_t put = 0; series_find(&index->store, &key, time_us, wanted->is_back, index->record, &belief);
         put++) {
        if (belief.observed_us < wanted->since_us || belief.observed_us > until_us) break;
        if (put == request->limit) {
            (void)rfc3339_put(belief.observed_us, RFC3339_SECONDS, next);
            break;
        }
        rounds_put_round(&text, &topic, &belief, &shown);
        time_us = wanted->is_back ? belief.observed_us - 1 : belief.observed_us + 1;
    }
    rounds_answer_page(request, &text, slice_of_text(next));
}

/* The latest round of the next series. */
static bool rounds_next_current(struct index *index, struct series_key *key, struct record_belief *ret_belief) {
    return series_next(&index->store, key) &&
           series_find(&index->store, key, UINT64_MAX, true, index->record, ret_belief);
}

void rounds_handle_current(struct request *request) {
    const char *after = request->rounds.after != NULL ? request->rounds.after : "";
    struct index *index = http_index(request->http);
    struct machine_topic topic;
    struct record_belief belief;
    struct text text = {0};
    uint64_t put = 0, shown = 0;
    if (!rounds_find_series(request, &topic)) return;
    struct series_key key = series_key_of(topic.record.name, slice_of_text(after));
    rounds_open_page(request, &text, &topic, slice_of(NULL, 0));
    for (; put < request->limit && rounds_next_current(index, &key, &belief); put++)
        rounds_put_round(&text, &topic, &belief, &shown);
    bool is_more = put > 0 && put == request->limit && series_next(&index->store, &key);
    rounds_answer_page(request, &text, is_more ? belief.about.subject : slice_of(NULL, 0));
}

/* Metrics. */

enum { ROUNDS_VALUE, ROUNDS_LOW, ROUNDS_HIGH, ROUNDS_TIME, ROUNDS_DECIDED, ROUNDS_GAUGES };

static void rounds_put_gauge(struct text *text, const char *name, const struct record_belief *belief,
                             const struct about *measure, int64_t value) {
    char subject[SUBJECT_BYTES_MAX + 1] = "", unit[UNIT_BYTES_MAX + 1] = "";
    uint8_t digits[ABOUT_VALUE_BYTES_MAX];
    struct writer writer = writer_of(digits, sizeof digits);
    if (value == INT64_MIN || value == INT64_MAX) return;
    memcpy(subject, belief->about.subject.data, belief->about.subject.bytes);
    if (belief->about.unit.bytes > 0) memcpy(unit, belief->about.unit.data, belief->about.unit.bytes);
    about_put_value(&writer, measure, value);
    text_format(text, "credimus_%s{topic=\"%.*s\",subject=\"", name, (int)belief->topic.bytes,
                (const char *)belief->topic.data);
    metrics_put_label(text, subject);
    text_put_text(text, "\",unit=\"");
    metrics_put_label(text, unit);
    text_format(text, "\"} %.*s\n", (int)writer.bytes, (const char *)digits);
}

static void rounds_put_straying(struct text *text, const struct machine *machine, enum marking clearance) {
    metrics_put_head(text, "series_missed_rounds", "gauge",
                     "Rounds that a station under suspicion has missed by more than the tolerance.");
    for (struct machine_stray one = {0}; machine_stray_next(machine, &one);) {
        char subject[SUBJECT_BYTES_MAX + 1] = "";
        struct machine_topic topic;
        if (machine_find_topic(machine, slice_of(one.stray->topic, one.stray->topic_bytes), &topic) != STATUS_OK ||
            topic.record.terms.marking > clearance)
            continue;
        memcpy(subject, one.stray->subject, one.stray->subject_bytes);
        text_format(text, "credimus_series_missed_rounds{topic=\"%.*s\",subject=\"", (int)one.stray->topic_bytes,
                    (const char *)one.stray->topic);
        metrics_put_label(text, subject);
        text_format(text, "\",member=\"%" PRIu32 "\",name=\"", one.member);
        metrics_put_label(text, machine_roster(machine)->names[one.member]);
        text_format(text, "\"} %" PRIu32 "\n", one.stray->missed);
    }
}

void rounds_put_metrics(struct text *text, struct http *http, enum marking clearance) {
    static const char *const gauges[ROUNDS_GAUGES][2] = {
        [ROUNDS_VALUE] = {"series_value", "The value of the latest sealed round, if it is decided."},
        [ROUNDS_LOW] = {"series_low", "The lower end of its range."},
        [ROUNDS_HIGH] = {"series_high", "The upper end of its range."},
        [ROUNDS_TIME] = {"series_round_timestamp_seconds", "When that round began."},
        [ROUNDS_DECIDED] = {"series_decided", "1 if its range is within the tolerance."},
    };
    const struct about whole = {.is_number = true};
    struct text lines[ROUNDS_GAUGES] = {{0}};
    struct record_belief belief;
    for (struct machine_topic topic = {0}; machine_topic_next(http_machine(http), topic.record.name, &topic);) {
        struct series_key key = series_key_of(topic.record.name, slice_of(NULL, 0));
        if (!topic_is_series(&topic.record.terms) || topic.record.terms.marking > clearance) continue;
        for (uint32_t i = 0; i < ROUNDS_SCRAPED_MAX && rounds_next_current(http_index(http), &key, &belief); i++) {
            bool is_decided = belief.status == QUESTION_DECIDED;
            const int64_t values[ROUNDS_GAUGES] = {is_decided ? belief.value : INT64_MAX, belief.live.low,
                                                   belief.live.high, (int64_t)(belief.observed_us / 1000000),
                                                   is_decided};
            for (int g = 0; g < ROUNDS_GAUGES; g++)
                rounds_put_gauge(&lines[g], gauges[g][0], &belief, g < ROUNDS_TIME ? &belief.about : &whole,
                                 values[g]);
        }
    }
    for (int g = 0; g < ROUNDS_GAUGES; g++) {
        metrics_put_head(text, gauges[g][0], "gauge", gauges[g][1]);
        if (lines[g].bytes > 0) text_put(text, lines[g].data, lines[g].bytes);
        text_free(&lines[g]);
    }
    rounds_put_straying(text, http_machine(http), clearance);
}
