/* A member's **own list** is what a topic's list would be if the member were alone. Nobody signs it: the member's hosts take its
 * word. It travels, and is stored, as **updates** (docs/clients/formats.md, "Own list"):
 *
 *     credimus/own/<version>
 *     chain <base64>        only in version 1, so that version 2 goes on when the member gets another genesis
 *     topic <name>
 *     marking <n>
 *     covers <0 or 1>
 *     since <position>      0: it starts from an empty list
 *     entry <text>          any number of these two; of a subject's lines, the last counts
 *     gone <subject>
 *     position <n>          above 0; it means something only to the member, and only until that restarts
 */
#ifndef PUBLISH_OWN_TEXT_H
#define PUBLISH_OWN_TEXT_H

#include "wire/lists/delta.h"

/* Of all lines but the changes. */
enum { OWN_FRAME_BYTES_MAX = TOPIC_NAME_BYTES_MAX + 192 };

/* Texts are borrowed. */
struct own_update {
    unsigned version; /* 1 or 2 */
    struct hash chain;
    struct slice topic;
    enum marking marking;
    bool has_covers;
    uint64_t since;
    struct slice changes; /* whole lines, for delta_next_change */
    uint64_t position;
};

/* What precedes the changes, and what follows them. */
void own_update_put_head(struct writer *writer, const struct own_update *update);
void own_update_put_end(struct writer *writer, const struct own_update *update);
/* Takes one update off `rest`, having checked every line. Accepts only what can be written. STATUS_VERSION, STATUS_BAD_FORMAT,
 * STATUS_OVERFLOW, and those of list_entry_read. */
enum status own_update_take(struct slice *rest, struct own_update *ret_update) MUST_USE;

#endif
