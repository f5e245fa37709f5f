/* The demo's first chapter: stations learn from an office's raw readings and earn their verdicts, beside two members that lie as
 * stations and as checkers. The program carries the files of examples/sensors, which have a row for each minute.
 *
 * Invariant: the stations wait for each batch's answers, and those come only once it is sealed, so each run has the same record. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "codec/rfc3339.h"
#include "text/page_file.h"
#include "text/scan.h"

#define OFFICE_LIES "lies.csv"
/* The first batch begins here, after the files' first few rows. */
#define OFFICE_SINCE    "--since=2015-02-04T20:00:00Z"
#define OFFICE_SINCE_S  UINT64_C(1423080000)
#define OFFICE_BATCHING "--answer-every=240"
enum { OFFICE_ROWS_BEFORE = 129, OFFICE_BATCH_MINUTES = 240, OFFICE_ROW_MINUTES = 720, OFFICE_MINUTES = 7920 };
/* It takes one more checker than there are liars. */
enum { OFFICE_CHECKERS = 2 * DEMO_LIARS + 1, OFFICE_HONEST_PLACE = DEMO_LIARS };
enum { OFFICE_COLUMNS = 40, OFFICE_NAME_BYTES = 16 };

/* Written by scripts/embed: the truth, and then the readings of each honest member. */
extern const struct page_file sensor_files[];

static const struct page_file *office_readings_of(uint32_t member) { return &sensor_files[1 + member - DEMO_LIARS]; }

/* What follows the header and so many rows. */
static struct slice office_skip(const struct page_file *file, uint32_t rows) {
    struct slice rest = file->content;
    for (uint32_t line = 0; line <= rows; line++) (void)scan_line(&rest);
    return rest;
}

static const char *office_subject(uint32_t minute, char ret_subject[RFC3339_BYTES]) {
    return rfc3339_put((OFFICE_SINCE_S + UINT64_C(60) * minute) * 1000000, RFC3339_SECONDS, ret_subject);
}

/* The group. */

static json_t *office_record(struct demo *demo, uint32_t member) {
    return demo_try(demo, member, "/v1/topics/" DEMO_OFFICE "/record", NULL);
}

static bool office_has_counted(struct demo *demo, uint32_t member, const char *count) {
    json_t *record = office_record(demo, member);
    const bool has = json_object_get(record, count) != NULL && reply_whole(record, count) == demo->minutes;
    json_decref(record);
    return has;
}

static bool office_is_sealed(struct demo *demo) {
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) all = office_has_counted(demo, i, "sealed");
    return all;
}

static bool office_is_answered(struct demo *demo) { return office_has_counted(demo, OFFICE_HONEST_PLACE, "answers"); }

static int office_adopt_topic(struct demo *demo) {
    const int code =
        demo_adopt(demo, DEMO_OFFICE,
                   DEMO_WORDS("--kind=question", "--hypotheses=empty,occupied", "--period=1m", "--window=1h"));
    return code == COMMAND_DONE ? demo_wait(demo, "all members know the topic", office_is_sealed) : code;
}

static int office_start_station(struct demo *demo, uint32_t place) {
    const struct page_file *file = office_readings_of(place);
    const size_t unused = office_skip(file, OFFICE_ROWS_BEFORE + OFFICE_MINUTES).bytes;
    char member[OFFICE_NAME_BYTES], directory[CONFIG_PATH_BYTES];
    (void)snprintf(member, sizeof member, "m%u", place);
    const char *const *words =
        DEMO_WORDS("station", member, file->name, "--topic", DEMO_OFFICE, OFFICE_SINCE, OFFICE_BATCHING);
    const int code = demo_write_file(demo, file->name, slice_of(file->content.data, file->content.bytes - unused));
    if (code != COMMAND_DONE) return code;
    demo_directory(demo, DEMO_STATIONS + place, directory);
    (void)mkdir(directory, 0700);
    if (place == OFFICE_HONEST_PLACE) demo_print_command(demo, words);
    const pid_t process =
        processes_fork(&demo->processes, DEMO_STATIONS + place,
                       &(struct process_plan){.log_directory = directory, .working_directory = demo->directory});
    if (process != 0)
        return process > 0 ? COMMAND_DONE : demo_fail(demo, "cannot start a process: %s", strerror(errno));
    demo_exec(words);
    perror("credimus");
    _exit(COMMAND_REFUSED);
}

/* A batch. It ends with the demo's minute. */

static void office_find_truths(const struct demo *demo, bool ret_is_occupied[OFFICE_BATCH_MINUTES]) {
    struct slice rest = office_skip(&sensor_files[0], OFFICE_ROWS_BEFORE + demo->minutes - OFFICE_BATCH_MINUTES);
    for (uint32_t i = 0; i < OFFICE_BATCH_MINUTES; i++) {
        struct slice line = scan_line(&rest);
        (void)scan_until(&line, ",");
        ret_is_occupied[i] = scan_is(line, "occupied");
    }
}

/* The strongest reports against the truth. */
static int office_lie(struct demo *demo, const bool is_occupied[OFFICE_BATCH_MINUTES]) {
    char subject[RFC3339_BYTES], member[OFFICE_NAME_BYTES];
    struct text text = {0};
    text_put_text(&text, "subject,loglik_empty,loglik_occupied\n");
    for (uint32_t i = 0; i < OFFICE_BATCH_MINUTES; i++)
        text_format(&text, "%s,%s\n", office_subject(demo->minutes - OFFICE_BATCH_MINUTES + i, subject),
                    is_occupied[i] ? "0,-50" : "-50,0");
    int code = demo_write_text(demo, OFFICE_LIES, &text);
    for (uint32_t place = 0; place < DEMO_LIARS && code == COMMAND_DONE; place++) {
        (void)snprintf(member, sizeof member, "m%u", place);
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("import", member, OFFICE_LIES, "--topic", DEMO_OFFICE, "--ack", "local"));
    }
    return code;
}

static int office_vote(struct demo *demo, uint32_t place, const bool is_occupied[OFFICE_BATCH_MINUTES]) {
    char subject[RFC3339_BYTES];
    json_t *answers = json_array();
    struct reply reply;
    for (uint32_t i = 0; i < OFFICE_BATCH_MINUTES; i++)
        MUST(json_array_append_new(
            answers,
            json_pack("{s:s, s:s}", "subject", office_subject(demo->minutes - OFFICE_BATCH_MINUTES + i, subject),
                      "truth", is_occupied[i] != (place < DEMO_LIARS) ? "occupied" : "empty")));
    /* The last liar waits, so that the lies are counted first. */
    const int code = demo_call(demo, place,
                               place == DEMO_LIARS - 1 ? "/v1/topics/" DEMO_OFFICE "/answers"
                                                       : "/v1/topics/" DEMO_OFFICE "/answers?ack=local",
                               json_pack("{s:o}", "answers", answers), &reply);
    if (code == COMMAND_DONE) reply_free(&reply);
    return code;
}

static int office_play_batch(struct demo *demo) {
    bool is_occupied[OFFICE_BATCH_MINUTES];
    demo->minutes += OFFICE_BATCH_MINUTES;
    office_find_truths(demo, is_occupied);
    int code = office_lie(demo, is_occupied);
    if (code == COMMAND_DONE) code = demo_wait(demo, "the questions are sealed", office_is_sealed);
    for (uint32_t place = 0; place < OFFICE_CHECKERS && code == COMMAND_DONE; place++)
        code = office_vote(demo, place, is_occupied);
    return code == COMMAND_DONE ? demo_wait(demo, "the answers are counted", office_is_answered) : code;
}

/* The record. */

struct office_counts {
    long long right, false_alarms, missed;
};

static struct office_counts office_count(struct demo *demo) {
    json_t *record = office_record(demo, OFFICE_HONEST_PLACE);
    const json_t *empty = json_array_get(json_object_get(record, "hypotheses"), 0),
                 *occupied = json_array_get(json_object_get(record, "hypotheses"), 1);
    const struct office_counts counts = {reply_whole(empty, "right") + reply_whole(occupied, "right"),
                                         reply_whole(empty, "wrong"), reply_whole(occupied, "wrong")};
    json_decref(record);
    return counts;
}

/* Draws what has been added to the counts, and brings them up to date. Wrong verdicts are rounded up, so none is hidden. */
static void office_print_row(struct demo *demo, struct office_counts *before) {
    enum { STEP = OFFICE_ROW_MINUTES / OFFICE_COLUMNS };
    const struct office_counts now = office_count(demo);
    const long long right = now.right - before->right, false_alarms = now.false_alarms - before->false_alarms,
                    missed = now.missed - before->missed, wrong = false_alarms + missed;
    *before = now;
    (void)printf("    %3u to %3u  ", (demo->minutes - OFFICE_ROW_MINUTES) / 60, demo->minutes / 60);
    for (long long at = 0; at < OFFICE_COLUMNS; at++)
        (void)putchar(at < right / STEP ? '#' : at < right / STEP + (wrong + STEP - 1) / STEP ? 'x' : '.');
    (void)printf("%7lld%14lld%8lld%11lld\n", right, false_alarms, missed, OFFICE_ROW_MINUTES - right - wrong);
    (void)fflush(stdout);
}

static void office_print_reputations(struct demo *demo) {
    json_t *record = office_record(demo, OFFICE_HONEST_PLACE);
    (void)printf("    %-10s", "sensor");
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) {
        const char *name = i < DEMO_LIARS ? "(lies)" : office_readings_of(i)->name;
        (void)printf("%10.*s", (int)strcspn(name, "."), name);
    }
    (void)printf("\n    %-10s", "reputation");
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) {
        const json_t *member = json_array_get(json_object_get(record, "members"), i);
        (void)printf("%10.2f", json_number_value(json_object_get(member, "reputation")));
    }
    (void)putchar('\n');
    json_decref(record);
}

static int office_print_votes(struct demo *demo, const char *subject) {
    char path[CONFIG_PATH_BYTES];
    const char *name;
    json_t *vote;
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/topics/" DEMO_OFFICE "/question?subject=%s", subject);
    const int code = demo_call(demo, OFFICE_HONEST_PLACE, path, NULL, &reply);
    if (code != COMMAND_DONE) return code;
    (void)printf("   ");
    json_object_foreach(json_object_get(reply.json, "answer_votes"), name, vote)(void)
        printf(" %s: %s,", name, json_string_value(vote));
    (void)printf(" so the answer is %s\n", reply_text(reply.json, "answer", "missing"));
    reply_free(&reply);
    return COMMAND_DONE;
}

/* Of a minute in the last night. */
static int office_verify_one(struct demo *demo) {
    char subject[RFC3339_BYTES];
    (void)office_subject(OFFICE_MINUTES - OFFICE_BATCH_MINUTES, subject);
    int code = demo_wait(demo, "all members have the record", demo_all_are_one);
    if (code == COMMAND_DONE) demo_say("As checkers, the liars are outvoted, here on one minute of the last night:");
    if (code == COMMAND_DONE) code = office_print_votes(demo, subject);
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("certificate", "m3", subject, "--topic", DEMO_OFFICE, "-o", DEMO_EARNED));
    if (code != COMMAND_DONE) return code;
    demo_say("That minute's certificate has the verdict and the record. Anybody can check it offline:");
    return demo_run_abridged(demo, (const char *const[]){"OK", "decided", "It has", "Of ", "signed", NULL},
                             DEMO_WORDS("verify", DEMO_EARNED, "--genesis", GENESIS_FILE, "--topic", DEMO_OFFICE));
}

int demo_tell_office(struct demo *demo) {
    struct office_counts counts = {0};
    demo_say("Is an office empty or occupied? Six members each run a station on a real sensor's raw readings. "
             "Every four hours, five members say what was true, and the stations learn from that. "
             "m0 and m1 always say the opposite of the truth.");
    int code = demo_start_group(demo);
    if (code == COMMAND_DONE) code = office_adopt_topic(demo);
    for (uint32_t place = DEMO_LIARS; place < DEMO_MEMBERS && code == COMMAND_DONE; place++)
        code = office_start_station(demo, place);
    if (code == COMMAND_DONE)
        (void)printf("    %-*s  RIGHT  FALSE ALARMS  MISSED  UNDECIDED\n", 12 + OFFICE_COLUMNS, "HOURS");
    while (code == COMMAND_DONE && demo->minutes < OFFICE_MINUTES) {
        code = office_play_batch(demo);
        if (code == COMMAND_DONE && demo->minutes % OFFICE_ROW_MINUTES == 0) office_print_row(demo, &counts);
    }
    if (code != COMMAND_DONE) return code;
    for (uint32_t place = DEMO_LIARS; place < DEMO_MEMBERS; place++)
        processes_stop(&demo->processes, DEMO_STATIONS + place);
    demo_say("Verdicts begin once the answers have confirmed the stations, and pause after mistakes. "
             "The answers also show whom to believe:");
    office_print_reputations(demo);
    return office_verify_one(demo);
}
