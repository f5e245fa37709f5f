/* A station: it reports its sensor's log-likelihoods on whether the office was empty, a row for each minute.
 *
 *     cc -o station station.c $(pkg-config --cflags --libs credimus-client)
 *     tail -n +2 ../sensors/light.csv | ./station MEMBER_DIR */
#include <credimus/client.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>

enum { ROWS = 1000 };

int main(int count, char **words) {
    static const char *const hypotheses[] = {"empty", "occupied"};
    static char names[ROWS][64], line[256];
    static const char *subjects[ROWS];
    static double loglik[2 * ROWS];
    struct credimus_client *member;
    if (count != 2) errx(2, "usage: MEMBER_DIR < rows of SUBJECT,LOGLIK_EMPTY,LOGLIK_OCCUPIED");
    const struct credimus_client_options options = {.size = sizeof options, .directory = words[1]};

    int error = credimus_client_open(&options, &member);
    while (!error && !feof(stdin) && !ferror(stdin)) {
        struct credimus_topic_batch batch = {.size = sizeof batch, .topic = "office", .subjects = subjects};
        for (size_t i = 0; i < ROWS && fgets(line, sizeof line, stdin) != NULL; i = ++batch.count) {
            char *rest = line;
            int used = 0;
            if (sscanf(line, "%63[^,]%n", names[i], &used) == 1) rest += used;
            for (size_t h = 0; h < 2; h++) {
                const char *comma = rest;
                if (*comma == ',') loglik[2 * i + h] = strtod(comma + 1, &rest);
                if (rest <= comma + 1) errx(2, "not a row: %s", line);
            }
            subjects[i] = names[i];
        }
        error = credimus_client_report(member, &batch, hypotheses, 2, loglik, CREDIMUS_ACK_COMMITTED);
        if (batch.late > 0) warnx("%zu reports came too late", batch.late);
    }
    if (error) warnx("%s", credimus_client_error(member, NULL, NULL));
    credimus_client_close(member);
    return error || ferror(stdin);
}
