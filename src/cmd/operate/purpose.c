#include "cmd/operate/purpose.h"

#include <stdio.h>
#include <string.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "quorum/quorum.h"
#include "wire/terms.h"

static const struct {
    const char *kind, *verb, *noun, *nouns;
} purpose_kinds[] = {{"jury", "labels cases in", "jury", "juries"},
                     {"question", "keeps a track record in", "topic of questions", "topics of questions"},
                     {"series", "certifies readings in", "series", "series"},
                     {"list", "keeps", "block list", "block lists"}};
enum { PURPOSE_KINDS = sizeof purpose_kinds / sizeof *purpose_kinds };

bool purpose_is_idle_list(const json_t *status, const json_t *topic) {
    return strcmp(reply_text(topic, "topic", ""), TOPIC_THREATS) == 0 && reply_whole(topic, "subjects") == 0 &&
           json_object_get(json_object_get(status, "blocking"), TOPIC_THREATS) == NULL;
}

static size_t purpose_count(const json_t *status, const json_t *topics, const char *kind) {
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(topics); i++) {
        const json_t *topic = json_array_get(topics, i);
        count += strcmp(reply_text(topic, "kind", "list"), kind) == 0 && !purpose_is_idle_list(status, topic);
    }
    return count;
}

void purpose_print_uses(const json_t *status, const json_t *topics) {
    size_t counts[PURPOSE_KINDS], said = reply_whole(status, "questions") > 0, uses = said;
    for (size_t i = 0; i < PURPOSE_KINDS; i++) {
        counts[i] = purpose_count(status, topics, purpose_kinds[i].kind);
        uses += counts[i] > 0;
    }
    (void)printf("This group%s", said > 0 ? " answers questions" : "");
    for (size_t i = 0; i < PURPOSE_KINDS; i++) {
        if (counts[i] == 0) continue;
        (void)printf("%s %s ", said == 0 ? "" : said + 1 < uses ? "," : ", and", purpose_kinds[i].verb);
        if (counts[i] == 1)
            (void)printf("one %s", purpose_kinds[i].noun);
        else
            (void)printf("%zu %s", counts[i], purpose_kinds[i].nouns);
        said++;
    }
    (void)puts(uses > 0 ? "." : " has no question, jury or series at present, and its block list is empty.");
}

void purpose_print_faults(const json_t *group) {
    const long long members = reply_whole(group, "heads");
    if (members <= 1 || members > MEMBERS_MAX) return;
    const uint32_t liars = quorum_minority((uint32_t)members);
    (void)printf("A decision takes %s of the %lld members, and ",
                 screen_name(reply_text(group, "base_threshold", reply_text(group, "threshold", "?"))), members);
    if (liars > 0)
        (void)printf("at most %u of them may lie.\n", liars);
    else
        (void)puts("so few can't bear one that lies.");
}
