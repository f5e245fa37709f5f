/* The demo's first chapter: the real sensors of an office earn their verdicts in a topic of questions, beside two liars. The program
 * carries the tables of examples/sensors.
 *
 * Invariant: all evidence is fixed, and each batch is sealed before it is answered, so each run has the same record. */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "http/page.h"
#include "text/text.h"

#define OFFICE_BATCH "office.csv"

enum { OFFICE_CHECKER_PLACE = 2, OFFICE_MINUTES = 2000, OFFICE_BATCH_MINUTES = 200, OFFICE_COLUMNS = 50 };
enum { OFFICE_NAME_BYTES = 16 };

/* Written by scripts/embed: the truth, and then a sensor for each honest member. */
extern const struct page_file sensor_files[];

/* Reporting. The tables are our own, so a surprise is a bug. */

static const struct page_file *office_table_of(uint32_t member) {
    return &sensor_files[member < DEMO_LIARS ? 0 : 1 + member - DEMO_LIARS];
}

/* With its line break. */
static struct slice office_take_line(struct slice *rest) {
    const uint8_t *end = memchr(rest->data, '\n', rest->bytes);
    CHECK(end != NULL);
    const struct slice line = slice_of(rest->data, (size_t)(end + 1 - rest->data));
    *rest = slice_of(end + 1, rest->bytes - line.bytes);
    return line;
}

/* Turns a line of the truth into the strongest report against it. */
static void office_put_lie(struct text *text, struct slice line) {
    const uint8_t *comma = memchr(line.data, ',', line.bytes);
    CHECK(comma != NULL);
    text_put(text, line.data, (size_t)(comma - line.data));
    text_put_text(text, comma[1] == 'e' ? ",-50,0\n" : ",0,-50\n");
}

/* Writes a table's rows of the batch that ends with the demo's minute. */
static int office_write_batch(struct demo *demo, const struct page_file *table, bool lies) {
    struct text text = {0};
    struct slice rest = table->content;
    const struct slice header = office_take_line(&rest);
    if (lies)
        text_put_text(&text, "subject,loglik_empty,loglik_occupied\n");
    else
        text_put(&text, header.data, header.bytes);
    for (uint32_t minute = 0; minute < demo->minutes; minute++) {
        const struct slice line = office_take_line(&rest);
        if (minute + OFFICE_BATCH_MINUTES < demo->minutes) continue;
        if (lies)
            office_put_lie(&text, line);
        else
            text_put(&text, line.data, line.bytes);
    }
    return demo_write_text(demo, OFFICE_BATCH, &text);
}

static json_t *office_record(struct demo *demo, uint32_t member) {
    return demo_try(demo, member, "/v1/topics/" DEMO_OFFICE "/record", NULL);
}

static bool office_has_counted(struct demo *demo, uint32_t member, const char *count) {
    json_t *record = office_record(demo, member);
    const bool has = json_object_get(record, count) != NULL && reply_whole(record, count) == demo->minutes;
    json_decref(record);
    return has;
}

static bool office_is_known_to_all(struct demo *demo) {
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) all = office_has_counted(demo, i, "sealed");
    return all;
}

static bool office_is_sealed(struct demo *demo) { return office_has_counted(demo, OFFICE_CHECKER_PLACE, "sealed"); }

static bool office_is_answered(struct demo *demo) {
    return office_has_counted(demo, OFFICE_CHECKER_PLACE, "answers");
}

static int office_adopt_topic(struct demo *demo) {
    const int code = demo_adopt(
        demo, DEMO_OFFICE,
        DEMO_WORDS("--kind=question", "--hypotheses=empty,occupied", "--one-in=20", "--checker", DEMO_CHECKER));
    return code == COMMAND_DONE ? demo_wait(demo, "all members know the topic", office_is_known_to_all) : code;
}

static int office_report(struct demo *demo, uint32_t place) {
    char member[OFFICE_NAME_BYTES];
    (void)snprintf(member, sizeof member, "m%u", place);
    const int code = office_write_batch(demo, office_table_of(place), place < DEMO_LIARS);
    if (code != COMMAND_DONE) return code;
    return demo_run_unseen(demo, COMMAND_DONE,
                           DEMO_WORDS("import", member, OFFICE_BATCH, "--topic", DEMO_OFFICE, "--ack", "local"));
}

static int office_play_batch(struct demo *demo) {
    int code = COMMAND_DONE;
    demo->minutes += OFFICE_BATCH_MINUTES;
    for (uint32_t i = 0; i < DEMO_MEMBERS && code == COMMAND_DONE; i++) code = office_report(demo, i);
    if (code == COMMAND_DONE) code = demo_wait(demo, "the questions are sealed", office_is_sealed);
    if (code == COMMAND_DONE) code = office_write_batch(demo, &sensor_files[0], false);
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("answer", DEMO_CHECKER, "--from", OFFICE_BATCH, "--topic", DEMO_OFFICE));
    return code == COMMAND_DONE ? demo_wait(demo, "the answers are counted", office_is_answered) : code;
}

/* The record. */

struct office_counts {
    long long right, wrong;
};

static long long office_sum(const json_t *record, const char *count) {
    const json_t *hypotheses = json_object_get(record, "hypotheses");
    long long sum = 0;
    for (size_t i = 0; i < json_array_size(hypotheses); i++) sum += reply_whole(json_array_get(hypotheses, i), count);
    return sum;
}

/* Draws what the last batch has added to the counts, and brings them up to date. Wrong verdicts are rounded up, so none is hidden. */
static void office_print_batch(struct demo *demo, struct office_counts *counts) {
    enum { STEP = OFFICE_BATCH_MINUTES / OFFICE_COLUMNS };
    json_t *record = office_record(demo, OFFICE_CHECKER_PLACE);
    const long long right = office_sum(record, "right") - counts->right;
    const long long wrong = office_sum(record, "wrong") - counts->wrong;
    json_decref(record);
    *counts = (struct office_counts){counts->right + right, counts->wrong + wrong};
    (void)printf("    %4u to %4u  ", demo->minutes - OFFICE_BATCH_MINUTES + 1, demo->minutes);
    for (long long at = 0; at < OFFICE_COLUMNS; at++)
        (void)putchar(at < right / STEP ? '#' : at < right / STEP + (wrong + STEP - 1) / STEP ? 'x' : '.');
    (void)printf("%7lld%7lld%11lld\n", right, wrong, OFFICE_BATCH_MINUTES - right - wrong);
    (void)fflush(stdout);
}

static void office_print_reputations(struct demo *demo) {
    json_t *record = office_record(demo, OFFICE_CHECKER_PLACE);
    (void)printf("    %-10s", "member");
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) (void)printf("%9s%u", "m", i);
    (void)printf("\n    %-10s", "sensor");
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) {
        const char *name = i < DEMO_LIARS ? "(lies)" : office_table_of(i)->name;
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

static int office_verify_last(struct demo *demo) {
    char subject[OFFICE_NAME_BYTES];
    (void)snprintf(subject, sizeof subject, "q%d", OFFICE_MINUTES - 1);
    int code = demo_wait(demo, "all members have the record", demo_all_are_one);
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("certificate", "m3", subject, "--topic", DEMO_OFFICE, "-o", DEMO_EARNED));
    if (code != COMMAND_DONE) return code;
    demo_say("A verdict's certificate has the record. Anybody who trusts the checker can check it offline:");
    return demo_run_abridged(demo, (const char *const[]){"OK", "decided", "It has", "Of ", "signed", NULL},
                             DEMO_WORDS("verify", DEMO_EARNED, "--genesis", GENESIS_FILE, "--topic", DEMO_OFFICE,
                                        "--checker", DEMO_CHECKER));
}

int demo_tell_office(struct demo *demo) {
    struct office_counts counts = {0};
    demo_say(
        "Each member is a process with its own key. Is an office empty or occupied? "
        "Six members report what real sensors show, minute by minute. m0 and m1 always report the opposite of the truth. "
        "After every %d minutes, " DEMO_CHECKER " tells the group what was true.",
        OFFICE_BATCH_MINUTES);
    int code = demo_start_group(demo);
    if (code == COMMAND_DONE) code = office_adopt_topic(demo);
    if (code == COMMAND_DONE) (void)printf("    %-*s  RIGHT  WRONG  UNDECIDED\n", 14 + OFFICE_COLUMNS, "MINUTES");
    while (code == COMMAND_DONE && demo->minutes < OFFICE_MINUTES) {
        code = office_play_batch(demo);
        if (code == COMMAND_DONE) office_print_batch(demo, &counts);
    }
    if (code != COMMAND_DONE) return code;
    demo_say("Verdicts begin once the answers have confirmed the sensors, and pause after mistakes. "
             "None is given while over 1 in 20 of the answered questions with another truth got a wrong one. "
             "The answers also show whom to believe:");
    office_print_reputations(demo);
    return office_verify_last(demo);
}
