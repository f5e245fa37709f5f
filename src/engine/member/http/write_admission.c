/* A member refuses writes before its disk is full, so that votes and blocks still fit. But an owner who is locked out can't wait
 * for room. So each route says how bad the disk may be, and what takes something back is admitted for longest. */
#include "api/finding.h"
#include "home/reserve.h"
#include "http/clock.h"
#include "http/server/arguments.h"
#include "http/server/state.h"

static const char writes_no_room[] = "the member's disk is full, or nearly so; its owner has to free some space";

bool writes_are_possible(struct http *http, enum http_disk worst_disk, enum status *ret_why) {
    return http->backend.accepting(http->backend.context, ret_why) ||
           (*ret_why == STATUS_DISK_FULL && http_disk(http) <= worst_disk);
}

/* Room from the reserve also lets a ledger go on that waits for it, so a refused request is taken when it comes again. */
bool writes_admit(struct request *request) {
    struct http *http = request->http;
    bool is_for_lane = request->route->arguments[0].kind == &argument_ack;
    enum status why = STATUS_BUSY;
    if (!request->share.has_place) {
        answer_over_share(request, "waiting places");
        return false;
    }
    if (is_for_lane && http_clock_is_in_doubt(http)) {
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this member's clock has jumped, so it signs nothing for now; see: credimus status");
        return false;
    }
    if (request->route->uses_reserve && http->directory != NULL) (void)reserve_draw(http->directory);
    request->submission.is_disk_low = !writes_are_possible(http, HTTP_DISK_ROOM, &why);
    if (writes_are_possible(http, request->route->worst_disk, &why)) return true;
    if (why == STATUS_DISK_FULL)
        answer_sentence(request, why, writes_no_room);
    else
        answer_status(request, why, NULL);
    return false;
}

enum status writes_admit_item(const struct request *request, const struct item *item, struct refusal *ret_refusal) {
    const struct item_subject *subject = item_subject_of(item);
    TRY(access_check_topic(request, subject != NULL ? subject->topic : slice_of(NULL, 0), ret_refusal));
    if (!request->submission.is_disk_low || item->kind != ITEM_TELL) return STATUS_OK;
    bool is_objection =
        slice_equal(item->tell.observation, slice_of_text(OBSERVATION_UNBLOCK)) && item->tell.loglik[0] < 0;
    return is_objection ? STATUS_OK : refusal_say(ret_refusal, STATUS_DISK_FULL, "%s", writes_no_room);
}
