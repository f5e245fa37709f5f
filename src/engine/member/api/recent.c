/* The newest tells of this member (api/recent.h). */
#include "api/recent.h"

#include <string.h>

#include "base/num.h"

_Static_assert(OBSERVATION_BYTES_MAX <= UINT8_MAX, "a length fits its byte");

void recent_add(struct recent *recent, const struct item *item) {
    if (item->kind != ITEM_TELL) return;
    uint64_t place = recent->count++ % RECENT_TELLS;
    recent->ids[place] = item->tell.question;
    recent->names[place].bytes = (uint8_t)item->tell.observation.bytes;
    memcpy(recent->names[place].text, item->tell.observation.data, item->tell.observation.bytes);
}

bool recent_next(const struct recent *recent, const struct question_id *id, uint64_t *at,
                 struct slice *ret_observation) {
    uint64_t kept = num_min_u64(recent->count, RECENT_TELLS);
    while (*at < kept) {
        uint64_t place = (recent->count - 1 - (*at)++) % RECENT_TELLS;
        if (!question_id_equal(&recent->ids[place], id)) continue;
        *ret_observation = slice_of(recent->names[place].text, recent->names[place].bytes);
        return true;
    }
    return false;
}
