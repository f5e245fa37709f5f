/* A consumer: it follows the group's results on the office, verified and as they come, and prints the track record after so many.
 *
 *     cc -o consumer consumer.c $(pkg-config --cflags --libs credimus-client)
 *     ./consumer MEMBER_DIR COUNT [POSITION] */
#include <credimus/client.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>

enum { ROOM = 100, PATIENCE_MS = 600000 };

int main(int count, char **words) {
    static struct credimus_result results[ROOM] = {{.size = sizeof *results}};
    static struct credimus_track record;
    struct credimus_client *member;
    if (count != 3 && count != 4) errx(2, "usage: MEMBER_DIR COUNT [POSITION]");
    const struct credimus_client_options options = {.size = sizeof options, .directory = words[1], .checkers = "m0"};
    struct credimus_following office = {.size = sizeof office, .topic = "office", .one_in = 20, .track = &record};
    if (count == 4) (void)snprintf(office.position, sizeof office.position, "%s", words[3]);

    int error = credimus_client_open(&options, &member);
    for (size_t left = strtoul(words[2], NULL, 10), got; !error && left > 0; left -= got) {
        error = credimus_client_follow(member, &office, PATIENCE_MS, results, left < ROOM ? left : ROOM, &got);
        for (const struct credimus_result *result = results; result < results + got; result++) {
            if (result->is_decided)
                printf("%s: %s\n", result->subject, result->outcome);
            else
                printf("%s: no verdict, since %s\n", result->subject, credimus_track_reason_text(result->reason));
        }
        (void)fflush(stdout);
    }
    if (error) warnx("%s", credimus_client_error(member, NULL, NULL));
    printf("%sGo on from position %s.\n", record.text, office.position);
    credimus_client_close(member);
    return error != 0;
}
