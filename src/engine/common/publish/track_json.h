/* A member's API and `backtest` should say the same about a track record, so both get its JSON here. */
#ifndef PUBLISH_TRACK_JSON_H
#define PUBLISH_TRACK_JSON_H

#include "belief/questions/asset_counts.h"
#include "belief/questions/track_view.h"
#include "text/text.h"

/* Writes an object's fields from "one_in" to "history", without its braces. Thresholds are in nats, and a time of 0 is null. The history's
 * counts add up from the record's beginning, its arrays are in the order of "hypotheses" and "members", and its last point is the present. */
void track_json_put(struct text *text, const struct track_view *view);
/* Writes a comma and an asset's field "hypotheses", from its counts for each. */
void track_json_put_asset(struct text *text, const struct asset_counts *all, const struct slice *hypotheses,
                          uint32_t count, uint32_t one_in);

#endif
