#include "lists_cli/report/taken_back.h"

#include "cli/terminal/screen.h"
#include "client/connection.h"

void taken_back_warn(const json_t *answer) {
    const json_t *unknown = json_object_get(answer, "host_unknown"), *bans = json_object_get(unknown, "bans");
    long long count = reply_whole(unknown, "count");
    if (count == 0) return;
    (void)fflush(stdout);
    (void)fprintf(stderr,
                  "The member has lost the record of which host made %lld older ban%s, so %s in force. "
                  "Lift any that may be this host's with `credimus unban`:\n",
                  count, count == 1 ? "" : "s", count == 1 ? "it stays" : "they stay");
    for (size_t i = 0; i < json_array_size(bans); i++)
        (void)fprintf(stderr, "  %s in %s\n", screen_name(reply_text(json_array_get(bans, i), "subject", "?")),
                      screen_name(reply_text(json_array_get(bans, i), "topic", "?")));
    if (count > (long long)json_array_size(bans))
        (void)fprintf(stderr, "  and %lld more\n", count - (long long)json_array_size(bans));
}
