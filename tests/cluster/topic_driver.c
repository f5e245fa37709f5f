/* Makes one call of libcredimus-client on a topic, for tests/cluster/topic_calls.py. Rows come on standard input, with tabs between their
 * columns and "?" for NULL. It prints any results or refusals, and last the outcome.
 *
 *     topic_driver DIRECTORY|URL GENESIS TOPIC report ACK HYPOTHESIS...      subject, log-likelihoods
 *                                              answer|correct ACK            subject, truth
 *                                              vote ACK                      subject, vote [, odds [, gap]]
 *                                              follow POSITION CAPACITY WAIT_MS ONE_IN TIMEOUT_MS
 *                                              answers POSITION CAPACITY WAIT_MS */
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "credimus/client.h"

enum { TOPIC_DRIVER_ROWS = 30000, TOPIC_DRIVER_COLUMNS = 4 };

static char input[8 << 20], refusals[TOPIC_DRIVER_ROWS][CREDIMUS_ERROR_NAME_SIZE];
static const char *columns[1 + TOPIC_DRIVER_COLUMNS][TOPIC_DRIVER_ROWS];

static size_t topic_driver_read(void) {
    size_t count = 0;
    input[fread(input, 1, sizeof input - 1, stdin)] = '\0';
    for (char *rest = input, *line; count < TOPIC_DRIVER_ROWS && (line = strsep(&rest, "\n"), rest != NULL); count++)
        for (size_t c = 0; c <= TOPIC_DRIVER_COLUMNS && line != NULL; c++) {
            const char *cell = strsep(&line, "\t");
            columns[c][count] = strcmp(cell, "?") == 0 ? NULL : cell;
        }
    return count;
}

static uint32_t topic_driver_number(const char *text) { return text != NULL ? (uint32_t)strtoul(text, NULL, 10) : 0; }

static int topic_driver_write(struct credimus_client *client, const char *topic, int count, char **words) {
    static double numbers[TOPIC_DRIVER_COLUMNS * TOPIC_DRIVER_ROWS];
    static uint32_t odds[TOPIC_DRIVER_ROWS];
    const char *names[TOPIC_DRIVER_COLUMNS];
    struct credimus_topic_batch batch = {.size = sizeof batch,
                                         .topic = topic,
                                         .subjects = columns[0],
                                         .count = topic_driver_read(),
                                         .refusals = refusals,
                                         .keeps_earlier = getenv("KEEPS_EARLIER") != NULL};
    const int ack = (int)topic_driver_number(words[1]);
    const uint32_t width = (uint32_t)count - 2;
    int code;
    if (strcmp(words[0], "report") == 0 && width <= TOPIC_DRIVER_COLUMNS) {
        for (uint32_t h = 0; h < width; h++) names[h] = words[2 + h];
        for (size_t i = 0; i < batch.count * width; i++) numbers[i] = strtod(columns[1 + i % width][i / width], NULL);
        code = credimus_client_report(client, &batch, names, width, numbers, ack);
    } else if (strcmp(words[0], "vote") == 0) {
        for (size_t i = 0; i < batch.count; i++) {
            odds[i] = topic_driver_number(columns[2][i]);
            numbers[i] = columns[3][i] != NULL ? strtod(columns[3][i], NULL) : 0;
        }
        code = credimus_client_vote(client, &batch, columns[1], columns[2][0] != NULL ? odds : NULL,
                                    columns[3][0] != NULL ? numbers : NULL, ack);
    } else {
        code = credimus_client_answer(client, &batch, columns[1], strcmp(words[0], "correct") == 0, ack);
    }
    for (size_t i = 0; i < batch.count; i++)
        if (refusals[i][0] != '\0') printf("row\t%zu\t%s\n", i, refusals[i]);
    printf("counts\t%zu\t%zu\t%zu\t%zu\t%zu\t%zu\t%zu\t%zu\n", batch.accepted, batch.repeated, batch.late,
           batch.not_due, batch.refused, batch.different, batch.calls, batch.contradicted);
    return code;
}

static int topic_driver_follow(struct credimus_client *client, const char *topic, char **words) {
    static struct credimus_result results[TOPIC_DRIVER_ROWS] = {{.size = sizeof *results}};
    static struct credimus_track track;
    uint8_t *table = NULL;
    size_t count, table_size = 0;
    struct credimus_following following = {sizeof following, topic,  "",         topic_driver_number(words[4]),
                                           &track,           &table, &table_size};
    (void)snprintf(following.position, sizeof following.position, "%s", words[1]);
    const int code = credimus_client_follow(client, &following, topic_driver_number(words[3]), results,
                                            topic_driver_number(words[2]), &count);
    for (const struct credimus_result *one = results; one < results + count; one++)
        printf("row\t%s\t%s\t%s\t%" PRIu32 "\t%s\n", one->subject, one->outcome,
               credimus_track_reason_name(one->reason), one->odds, one->position);
    printf("followed\t%s\t%s\t%zu\n", following.position, track.checker, table_size);
    credimus_client_free(table);
    return code;
}

static int topic_driver_answers(struct credimus_client *client, const char *topic, char **words) {
    static struct credimus_answer answers[TOPIC_DRIVER_ROWS / 10] = {{.size = sizeof *answers}};
    struct credimus_following following = {.size = sizeof following, .topic = topic};
    size_t count;
    (void)snprintf(following.position, sizeof following.position, "%s", words[1]);
    const int code = credimus_client_answers(client, &following, topic_driver_number(words[3]), answers,
                                             topic_driver_number(words[2]), &count);
    for (const struct credimus_answer *one = answers; one < answers + count; one++)
        printf("row\t%s\t%s\t%" PRId32 "\t%s\t%s\n", one->subject, one->truth, one->earlier, one->checkers,
               one->position);
    printf("followed\t%s\t\t0\n", following.position);
    return code;
}

int main(int count, char **words) {
    const bool is_follow = count == 10 && strcmp(words[4], "follow") == 0;
    if (count < 6) return 2;
    struct credimus_client_options options = {.size = sizeof options,
                                              .genesis_file = words[2],
                                              .checkers = "m0",
                                              .timeout_ms = is_follow ? topic_driver_number(words[9]) : 0};
    *(strncmp(words[1], "http", 4) == 0 ? &options.url : &options.directory) = words[1];
    struct credimus_client *client;
    const char *name;
    size_t item;
    int code = credimus_client_open(&options, &client);
    if (code == 0 && count == 8 && strcmp(words[4], "answers") == 0)
        code = topic_driver_answers(client, words[3], words + 4);
    else if (code == 0)
        code = is_follow ? topic_driver_follow(client, words[3], words + 4)
                         : topic_driver_write(client, words[3], count - 4, words + 4);
    const char *sentence = credimus_client_error(client, &name, &item);
    printf("outcome\t%d\t%s\t%lld\t%s\n", code, name, item == SIZE_MAX ? -1 : (long long)item, sentence);
    credimus_client_close(client);
    return 0;
}
