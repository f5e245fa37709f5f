#include "cmd/operate/trouble.h"

#include <stdio.h>
#include <string.h>

#include "base/rules.h"
#include "cli/terminal/screen.h"

/* Each sentence contains the address once. */
static const struct {
    const char *word;
    const char *sentence;
} table[] = {
    {"no_address",
     "it has announced no address%s, so it must dial this member: is it running, and can it reach this one?"},
    {"no_host", "the host name in %s does not resolve: check the spelling and DNS"},
    {"closed", "its host answers, but nothing is listening at %s: is the member running, and on that port?"},
    {"silent", "no answer from %s: a firewall is blocking it, the address is wrong, or the host is down"},
    {"stranger", "something other than a member is listening at %s: is the port right?"},
    {"other_key", "the member at %s has an unexpected key: it is a different member, or its key has changed"},
    {"refused", "the member at %s rejects this member's key: its group was founded without it, or has replaced it"},
    {"out_of_scope", "it announces %s, which \"dial_announced\" rules out: if that is right, add it to \"peers\""},
    {"older", "the member at %s runs a release before " OLDEST_PEER_RELEASE ", and is refused: upgrade it"},
    {"other_group", "the member at %s has a different genesis: compare the fingerprints (credimus group show DIR)"},
};

void trouble_put(const char *word, const char *address, char ret_text[TROUBLE_TEXT_BYTES]) {
    const char *where = address[0] != '\0' || strcmp(word, "no_address") == 0 ? address : "its address";
    (void)snprintf(ret_text, TROUBLE_TEXT_BYTES, "not connected (%s)", word);
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].word, word) == 0)
            (void)snprintf(ret_text, TROUBLE_TEXT_BYTES, table[i].sentence, i == 0 ? "" : where);
    screen_clean(ret_text);
}
