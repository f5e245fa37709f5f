/* Prints a verified report, as text and as JSON (cmd/verify/logged_view.h). The proof does not have the question's terms, so values
 * are shown as they were signed, without the names of hypotheses. */
#include "cmd/verify/logged_view.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "cli/command.h"
#include "cli/terminal/screen.h"
#include "cmd/verify/shown.h"
#include "cmd/verify/signers.h"
#include "codec/rfc3339.h"

enum { LOGGED_NATS_PLACES = 9, LOGGED_NUMBER_BYTES = 32 };
/* The start of the year 10000, which RFC 3339 can't write. */
#define LOGGED_TIME_END_US UINT64_C(253402300800000000)

static const char *logged_view_decimal(int64_t value, uint32_t places, char ret_text[LOGGED_NUMBER_BYTES]) {
    struct writer writer = writer_of((uint8_t *)ret_text, LOGGED_NUMBER_BYTES - 1);
    decimal_put(&writer, value, places);
    ret_text[writer.bytes] = '\0';
    return ret_text;
}

static const char *logged_view_hex(const uint8_t *bytes, size_t count, char ret_text[2 * HASH_BYTES + 1]) {
    bytes_to_hex(bytes, count, ret_text);
    return ret_text;
}

/* The author chooses its times. */
static const char *logged_view_time(uint64_t time_us, char ret_text[RFC3339_BYTES]) {
    return time_us < LOGGED_TIME_END_US ? rfc3339_put(time_us, RFC3339_MICROS, ret_text) : "after the year 9999";
}

/* JSON. Amounts are texts, so that nothing rounds them. */

static json_t *logged_view_hash(const uint8_t *bytes, size_t count) {
    char hex[2 * HASH_BYTES + 1];
    return json_string(logged_view_hex(bytes, count, hex));
}

static json_int_t logged_view_whole(uint64_t value) { return (json_int_t)text_readable(value); }

static json_t *logged_view_clock(const struct logged_report *report) {
    const struct header *header = &report->header;
    json_t *deps = json_array();
    for (const struct tip *dep = header->deps; dep < header->deps + header->deps_count; dep++)
        MUST(json_array_append_new(deps, json_pack("{s:i, s:I, s:o}", "member", (int)dep->member, "seq",
                                                   logged_view_whole(dep->seq), "hash",
                                                   logged_view_hash(dep->hash.bytes, HASH_BYTES))));
    return json_pack("{s:I, s:I, s:o, s:o, s:o}", "seq", logged_view_whole(header->seq), "wall_us",
                     logged_view_whole(header->wall_us), "hash",
                     logged_view_hash(report->header_hash.bytes, HASH_BYTES), "prev",
                     logged_view_hash(header->prev.bytes, HASH_BYTES), "deps", deps);
}

static json_t *logged_view_values(const struct item_tell *tell) {
    char text[LOGGED_NUMBER_BYTES];
    if (tell->is_value)
        return json_pack("{s:n, s:s, s:o}", "loglik", "value", logged_view_decimal(tell->loglik[0], 0, text), "odds",
                         tell->odds > 0 ? json_integer(tell->odds) : json_null());
    json_t *loglik = json_array();
    for (uint32_t i = 0; i < tell->loglik_count; i++)
        MUST(json_array_append_new(loglik,
                                   json_string(logged_view_decimal(tell->loglik[i], LOGGED_NATS_PLACES, text))));
    return json_pack("{s:o, s:n, s:n}", "loglik", loglik, "value", "odds");
}

static void logged_view_print_json(const struct verify_result *result, bool has_compared) {
    const struct logged_report *report = &result->report;
    const struct item_tell *tell = &report->tell;
    json_t *json = json_pack("{s:b, s:s, s:o, s:o, s:o, s:o, s:i, s:s, s:o}", "ok", 1, "claim", "report", "question",
                             logged_view_hash(tell->question.bytes, QUESTION_ID_BYTES), "observation",
                             shown_string(tell->observation), "topic", shown_string(tell->subject.topic), "subject",
                             shown_string(tell->subject.text), "author", (int)report->header.member, "name",
                             report->author, "key", logged_view_hash(report->key, KEY_BYTES));
    MUST(json_object_update_new(json, logged_view_values(tell)));
    MUST(json_object_update_new(
        json, json_pack("{s:o, s:b, s:o, s:o, s:I, s:i}", "content",
                        tell->has_content ? logged_view_hash(tell->content.bytes, HASH_BYTES) : json_null(),
                        "content_compared", has_compared, "observed_us",
                        tell->observed_us > 0 ? json_integer(logged_view_whole(tell->observed_us)) : json_null(),
                        "clock", logged_view_clock(report), "log_index", logged_view_whole(report->log_index),
                        "item_index", (int)report->item_index)));
    MUST(json_object_update_new(
        json, json_pack("{s:s, s:o, s:b}", "reach", reach_names[tell->marks.reach], "until_us",
                        tell->marks.until_us > 0 ? json_integer((json_int_t)tell->marks.until_us) : json_null(),
                        "by_hand", tell->marks.is_by_hand)));
    signers_add(json, result);
    command_print_json(json, 0);
}

/* Text. */

static void logged_view_print_values(const struct item_tell *tell) {
    char text[LOGGED_NUMBER_BYTES];
    if (tell->is_value) {
        (void)printf("  value %s, which is a ballot, or a number without its decimal point",
                     logged_view_decimal(tell->loglik[0], 0, text));
        if (tell->odds > 0) (void)printf(", with odds of %" PRIu32, tell->odds);
    } else {
        (void)fputs(tell->loglik_count == 1 ? "  log-likelihood ratio" : "  log-likelihoods", stdout);
        for (uint32_t i = 0; i < tell->loglik_count; i++)
            (void)printf("%s %s", i > 0 ? "," : "", logged_view_decimal(tell->loglik[i], LOGGED_NATS_PLACES, text));
        (void)fputs(tell->loglik_count == 1 ? " nats, for the first hypothesis against the second"
                                            : " nats, in the order of the hypotheses",
                    stdout);
    }
    (void)putchar('\n');
}

static void logged_view_print_said(const struct item_tell *tell, bool has_compared) {
    static const char *const reaches[REACHES] = {"", ", with the names below", ", only the names below"};
    char text[SUBJECT_BYTES_MAX + 1], hex[2 * HASH_BYTES + 1], time[RFC3339_BYTES];
    (void)printf("  observation %s\n", shown_text(tell->observation, text, sizeof text));
    if (tell->subject.topic.bytes > 0) {
        (void)printf("  topic %s", shown_text(tell->subject.topic, text, sizeof text));
        (void)printf(", about %s%s\n", shown_text(tell->subject.text, text, sizeof text), reaches[tell->marks.reach]);
    }
    if (tell->marks.until_us > 0) (void)printf("  until %s\n", logged_view_time(tell->marks.until_us, time));
    if (tell->marks.is_by_hand) (void)puts("  entered by hand");
    logged_view_print_values(tell);
    if (tell->observed_us > 0)
        (void)printf("  observed at %s, by the author's word\n", logged_view_time(tell->observed_us, time));
    if (tell->has_content)
        (void)printf("  content with the SHA-256 %s%s\n", logged_view_hex(tell->content.bytes, HASH_BYTES, hex),
                     has_compared ? ", which your file has" : "");
    else
        (void)puts("  no content");
}

/* A place is named only if it has not changed hands since the batch that the clock names. */
static void logged_view_print_clock(const struct verify_result *result) {
    const struct header *header = &result->report.header;
    char time[RFC3339_BYTES];
    (void)printf("  signed vector clock: its batch %" PRIu64 " of %s", header->seq,
                 logged_view_time(header->wall_us, time));
    for (const struct tip *dep = header->deps; dep < header->deps + header->deps_count; dep++) {
        (void)fputs(dep == header->deps ? ", after batch " : ", ", stdout);
        if (seq_epoch(dep->seq) == result->roster.epoch && roster_has(&result->roster, dep->member))
            (void)printf("%" PRIu64 " of %s", dep->seq, screen_name(result->roster.names[dep->member]));
        else
            (void)printf("%" PRIu64 " of place %" PRIu32, dep->seq, dep->member);
    }
    (void)puts(header->deps_count == 0 ? ", with no news from other members" : "");
}

void logged_view_print(const struct verify_result *result, bool has_compared, bool is_json) {
    const struct logged_report *report = &result->report;
    char hex[2 * HASH_BYTES + 1];
    if (is_json) {
        logged_view_print_json(result, has_compared);
        return;
    }
    (void)printf("OK  a report by %s (place %" PRIu32 ") on the question %s\n", screen_name(report->author),
                 report->header.member, logged_view_hex(report->tell.question.bytes, QUESTION_ID_BYTES, hex));
    logged_view_print_said(&report->tell, has_compared);
    logged_view_print_clock(result);
    (void)printf("  item %" PRIu32 " of the batch at leaf %" PRIu64 " of the log\n", report->item_index,
                 report->log_index);
    (void)puts(
        "  This shows that the report was sent and logged. It does not show that it is true, or that it counted.");
    signers_print(result);
}
