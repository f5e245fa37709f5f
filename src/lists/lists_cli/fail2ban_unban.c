/* The program of credimus-unban.service (fail2ban/jail_lifts.h). It runs as root, so it is apart from `credimus`, and links nothing
 * that speaks to a network. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "fail2ban/jail_lifts.h"

int main(int count, char **words) {
    if (count != 4) {
        (void)fputs("usage: fail2ban-unban FOLLOWER_DIR FAIL2BAN_DIR MARKS_DIR\n", stderr);
        return 2;
    }
    const struct fail2ban_socket server = fail2ban_socket_of(words[2]);
    jail_lifts_watch(words[1], &server, words[3]);
    (void)fprintf(stderr, "fail2ban-unban can't begin to watch: %s\n", strerror(errno));
    return 1;
}
