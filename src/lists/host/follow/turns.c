/* Which source is asked when (follow/turns.h). Every event ends in turns_arrange, which starts what is due and sets the one timer.
 * A request is never cut short because a turn has ended, so a slow download finishes beside the two. */
#include "follow/turns.h"

#include <errno.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "follow/canvass.h"
#include "follow/host_clock.h"
#include "home/complaint.h"
#include "home/log.h"
#include "wire/lists/delta.h"

/* A scout's turn, in intervals. */
enum { TURNS_INTERVALS = 4 };
/* After failures the pause doubles, up to a turn. */
enum { TURNS_RETRY_MS = 250 };
/* A source without deltas is asked so seldom that its answers stay below this rate. */
enum { TURNS_BYTES_PER_MS = 64 };
/* Answers that bring nothing cost us time too, so no source may send more of them than this. */
enum { TURNS_WASTE_BYTES_PER_MS = 1024 };
/* Who comes second with a change stands back this long, so that a busy list is not fetched twice. */
enum { TURNS_SECOND_MS = 200 };
/* The leader's lead when there is no list yet, so that it is seldom downloaded twice. */
enum { TURNS_LEAD_MS = 500 };
/* An answer without news is no larger than a certificate's signatures. */
enum { TURNS_QUIET_BYTES_MAX = 64 << 10 };
/* A fetcher keeps the addresses that it has looked up at its start, and a mirror may move while its old server still answers. */
enum { TURNS_FETCHER_LIFE_MS = 15 * 60 * 1000 };
/* A source that keeps failing is asked for its history this often. */
enum { TURNS_PROBE_MS = 10 * 60 * 1000 };
/* A canvass waits for silent sources for an interval, and at least this long. */
enum { TURNS_CANVASS_MS_MIN = 2000 };
/* The second is how a member meets a height that it does not have. */
enum { TURNS_HTTP_OK = 200, TURNS_HTTP_TOO_EARLY = 409 };

/* A request for a source's history, which goes outside its turn. */
enum turns_probe { PROBE_NONE, PROBE_WANTED, PROBE_ASKED };

struct turns_place {
    struct turns *turns;
    const struct fetcher_target *target;
    struct list_source source;
    struct turns_record record;
    struct complaint complaint;
    struct fetcher *fetcher; /* NULL while it rests */
    uint64_t started_ms;     /* its fetcher */
    bool is_asked;
    bool may_wait;      /* the last request */
    bool is_midway;     /* it has said SOURCE_GO_ON */
    bool is_done;       /* with `is_once` */
    bool has_gone_back; /* it is a lone member, and does not know the list that it has signed */
    uint64_t asked_ms;
    uint64_t due_ms;
    uint64_t retry_ms;
    char refusal[SOURCE_WHY_BYTES]; /* of its last answer; empty: it was not refused */
    enum turns_probe probe;
    uint64_t probe_due_ms;
    uint8_t *held; /* its first list, during a canvass; or NULL */
    size_t held_bytes;
    char held_condition[CLIENT_CONDITION_BYTES];
};

struct turns {
    const struct turns_settings *settings;
    struct verified_copy *copy;
    const struct turns_listener *listener;
    void *context;
    uv_timer_t timer;
    struct turns_place *leader, *scout; /* the same only if there is one source */
    uint64_t turn_ends_ms;
    uint32_t answers;         /* with `is_once` */
    uint64_t give_up_ms;      /* on the second of them */
    struct canvass *canvass;  /* NULL once there is a history to go by */
    uint64_t canvass_ends_ms; /* UINT64_MAX while no list is held */
    uint32_t count;
    struct turns_place places[];
};

static uint64_t turns_now_ms(const struct turns *turns) { return uv_now(turns->timer.loop); }

static uint64_t turns_turn_ms(const struct turns *turns) {
    return turns->settings->interval_ms * (turns->settings->is_once ? 1 : TURNS_INTERVALS);
}

/* Places. */

static void turns_rest(struct turns_place *place) {
    if (place->fetcher != NULL) fetcher_close(place->fetcher);
    place->fetcher = NULL;
    place->is_asked = false;
    if (place->probe == PROBE_ASKED) place->probe = PROBE_WANTED;
}

/* The next one in the round that can be asked now, or else the one that can be asked first. */
static void turns_pass_on(struct turns *turns) {
    uint64_t now_ms = turns_now_ms(turns), soonest_ms = UINT64_MAX;
    size_t from = (size_t)(turns->scout - turns->places);
    for (size_t step = 1; step <= turns->count; step++) {
        struct turns_place *place = &turns->places[(from + step) % turns->count];
        uint64_t due_ms = num_max_u64(place->due_ms, now_ms);
        if (place == turns->leader || place->is_done || due_ms >= soonest_ms) continue;
        soonest_ms = due_ms;
        turns->scout = place;
    }
    turns->turn_ends_ms = now_ms + turns_turn_ms(turns);
}

/* When leader and scout take turns at being first, the scout's turn still ends. */
static void turns_promote(struct turns *turns, struct turns_place *place) {
    if (place == turns->scout) turns->scout = turns->leader;
    turns->leader = place;
}

static void turns_leave(struct turns_place *place) {
    struct turns *turns = place->turns;
    place->is_done = turns->settings->is_once;
    turns_rest(place);
    if (place == turns->leader) turns_promote(turns, turns->scout);
    if (place == turns->scout) turns_pass_on(turns);
}

static void turns_fail(struct turns_place *place, const char *why, bool is_refusal) {
    struct turns *turns = place->turns;
    if (complaint_is_news(&place->complaint, why)) node_log(LOG_WARNING, "%s: %s", place->target->url, why);
    place->record.is_failing = true;
    place->record.failures++;
    place->record.refusals += is_refusal;
    (void)snprintf(place->refusal, sizeof place->refusal, "%s", is_refusal ? why : "");
    place->source = source_new(place->source.lineage);
    place->is_midway = false;
    place->retry_ms = num_min_u64(num_max_u64(2 * place->retry_ms, TURNS_RETRY_MS), turns_turn_ms(turns));
    place->due_ms = turns_now_ms(turns) + place->retry_ms;
    turns_leave(place);
}

static void turns_succeed(struct turns_place *place, enum source_verdict verdict, size_t bytes) {
    struct turns *turns = place->turns;
    place->is_midway = verdict == SOURCE_GO_ON;
    if (place->is_midway) return;
    if (complaint_is_news(&place->complaint, NULL)) node_log(LOG_INFO, "%s: it answers again", place->target->url);
    place->record.is_failing = false;
    place->refusal[0] = '\0';
    place->retry_ms = 0;
    /* A member that has held the request needs no pause, even if a proxy has cut that short. */
    bool was_held = place->may_wait && place->source.step == SOURCE_CHANGES && bytes <= TURNS_QUIET_BYTES_MAX &&
                    turns_now_ms(turns) - place->asked_ms >= FETCHER_HELD_MS;
    if (verdict == SOURCE_IDLE && !was_held)
        place->due_ms = place->asked_ms + num_max_u64(turns->settings->interval_ms,
                                                      place->source.is_mirror ? 0 : bytes / TURNS_BYTES_PER_MS);
    if (!turns->settings->is_once) return;
    if (turns->answers++ == 0) turns->give_up_ms = turns_now_ms(turns) + turns->settings->interval_ms;
    turns_leave(place);
}

static void turns_hold_back(struct turns_place *place, enum source_verdict verdict, size_t bytes) {
    uint64_t pause_ms = bytes / TURNS_WASTE_BYTES_PER_MS;
    if (verdict == SOURCE_CURRENT) pause_ms += num_min_u64(TURNS_SECOND_MS, place->turns->settings->interval_ms);
    place->due_ms = num_max_u64(place->due_ms, turns_now_ms(place->turns) + pause_ms);
}

/* What fetchers say. */

static void turns_arrange_soon(struct turns *turns);

static void turns_on_entered(void *context, unsigned missing) {
    const struct turns *turns = ((struct turns_place *)context)->turns;
    turns->listener->on_entered(turns->context, missing);
}

static void turns_on_failure(void *context, const char *why) {
    struct turns_place *place = context;
    place->probe = PROBE_NONE;
    turns_fail(place, why, false);
    turns_arrange_soon(place->turns);
}

/* Either time may be the wrong one. */
static void turns_put_dates(struct source_result *result, uint64_t now_us) {
    char date[RFC3339_BYTES], now[RFC3339_BYTES];
    size_t bytes = strlen(result->why);
    (void)snprintf(result->why + bytes, sizeof result->why - bytes,
                   " (--max-age): it dates from %s, and this machine's clock shows %s",
                   rfc3339_put(result->outcome.too_old_us, RFC3339_SECONDS, date),
                   rfc3339_put(now_us, RFC3339_SECONDS, now));
}

static void turns_doubt(struct turns_place *place) {
    uint64_t now_ms = turns_now_ms(place->turns);
    if (now_ms < place->probe_due_ms) return;
    place->probe = PROBE_WANTED;
    place->probe_due_ms = now_ms + TURNS_PROBE_MS;
}

static void turns_take_answer(struct turns_place *place, const struct source_answer *answer) {
    struct turns *turns = place->turns;
    uint64_t now_us = host_clock_us();
    bool asks_successors = place->source.step == SOURCE_SUCCESSORS;
    struct source_result result =
        source_hear(&place->source, turns->copy, answer, now_us - num_min_u64(now_us, turns->settings->max_age_us));
    if (result.outcome.too_old_us > 0) turns_put_dates(&result, now_us);
    /* A delta leaves out the handovers at which it may have forked. */
    if (answer->status == TURNS_HTTP_TOO_EARLY || (result.outcome.why != NULL && delta_is_named(answer->body)))
        turns_doubt(place);
    place->has_gone_back |= (answer->status == TURNS_HTTP_TOO_EARLY || result.outcome.verdict == COPY_MISFIT) &&
                            !place->source.is_mirror && roster_heads(copy_roster(turns->copy)) == 1;
    if (asks_successors && place->source.lineage->is_unsaved) turns->listener->on_lineage(turns->context);
    if (result.outcome.verdict == COPY_NEWER) {
        result.outcome.is_second_history = place->has_gone_back && roster_heads(copy_roster(turns->copy)) == 1;
        place->has_gone_back = false;
        turns_promote(turns, place);
        turns->listener->on_news(turns->context, &result.outcome, place->target->url);
    }
    if (result.verdict == SOURCE_FAILED || result.verdict == SOURCE_REFUSED)
        turns_fail(place, result.why, result.verdict == SOURCE_REFUSED);
    else
        turns_succeed(place, result.verdict, answer->body.bytes);
    if (result.outcome.verdict != COPY_NEWER) turns_hold_back(place, result.verdict, answer->body.bytes);
}

/* Histories. */

static bool turns_vote(struct turns_place *place, struct slice file) {
    struct turns *turns = place->turns;
    return turns->canvass != NULL &&
           canvass_hear(turns->canvass, (uint32_t)(place - turns->places), copy_known(turns->copy), file);
}

static void turns_take_probe(struct turns_place *place, struct slice file) {
    const char *why = copy_compare(place->turns->copy, file);
    place->probe = PROBE_NONE;
    if (why != NULL)
        turns_fail(place, why, true);
    else
        (void)turns_vote(place, file);
}

static void turns_hold(struct turns_place *place, const struct source_answer *answer) {
    struct turns *turns = place->turns;
    place->held_bytes = answer->body.bytes;
    place->held = malloc(place->held_bytes);
    CHECK(place->held != NULL);
    memcpy(place->held, answer->body.data, place->held_bytes);
    (void)snprintf(place->held_condition, sizeof place->held_condition, "%s", answer->condition);
    if (turns->canvass_ends_ms == UINT64_MAX) {
        turns->canvass_ends_ms =
            turns_now_ms(turns) + num_max_u64(turns->settings->interval_ms, TURNS_CANVASS_MS_MIN);
        for (uint32_t i = 0; i < turns->count; i++)
            if (turns->places[i].probe == PROBE_NONE) turns->places[i].probe = PROBE_WANTED;
    }
    place->probe = PROBE_NONE;
}

static void turns_release(struct turns_place *place, bool has_history) {
    if (place->held == NULL) return;
    if (has_history)
        turns_take_answer(place, &(struct source_answer){TURNS_HTTP_OK, place->held_condition,
                                                         .body = slice_of(place->held, place->held_bytes)});
    else
        turns_fail(place, "as many sources show another history, so neither is taken; " TRUST_REMEDY, false);
    free(place->held);
    place->held = NULL;
}

static bool turns_are_probing(const struct turns *turns) {
    for (uint32_t i = 0; i < turns->count; i++)
        if (turns->places[i].probe != PROBE_NONE) return true;
    return false;
}

static void turns_end_canvass_if_due(struct turns *turns) {
    bool is_sure;
    if (turns->canvass_ends_ms == UINT64_MAX) return;
    const struct trust *winner = canvass_winner(turns->canvass, &is_sure);
    if (!is_sure && turns_are_probing(turns) && turns_now_ms(turns) < turns->canvass_ends_ms) return;
    turns->canvass_ends_ms = UINT64_MAX;
    if (canvass_proof(turns->canvass) != NULL) copy_set_fork(turns->copy, canvass_proof(turns->canvass));
    /* A successor's list needs no canvass, and may have come meanwhile. */
    bool has_history = copy_facts(turns->copy)->height > 0 ||
                       (winner != NULL && copy_learn(turns->copy, &winner->chain, &winner->history) == STATUS_OK);
    if (has_history) {
        canvass_free(turns->canvass);
        turns->canvass = NULL;
    }
    for (uint32_t i = 0; i < turns->count; i++) turns_release(&turns->places[i], has_history);
}

static void turns_on_answer(void *context, const struct source_answer *answer) {
    struct turns_place *place = context;
    struct verified_copy *copy = place->turns->copy;
    bool is_first = answer->status == TURNS_HTTP_OK && copy_facts(copy)->height == 0;
    place->is_asked = false;
    place->record.bytes += answer->body.bytes;
    if (place->probe == PROBE_ASKED)
        turns_take_probe(place, answer->body);
    else if (is_first && place->source.step == SOURCE_LIST && copy_compare(copy, answer->body) == NULL &&
             turns_vote(place, answer->body))
        turns_hold(place, answer);
    else
        turns_take_answer(place, answer);
    turns_arrange_soon(place->turns);
}

static const struct fetcher_listener turns_fetcher_listener = {turns_on_entered, turns_on_answer, turns_on_failure};

/* Asking. */

/* The member may be a partner's, so it learns which outlet fails, but no path or other detail. Without a token it learns nothing. */
static void turns_put_remark(const struct turns_place *place, char ret_remark[SOURCE_REMARK_BYTES]) {
    const char *outlet = place->turns->listener->failing_outlet(place->turns->context);
    if (place->target->token == NULL) return;
    if (place->refusal[0] != '\0')
        (void)snprintf(ret_remark, SOURCE_REMARK_BYTES, DELTA_UNAPPLIED_HEADER ": member: %.200s", place->refusal);
    else if (outlet != NULL)
        (void)snprintf(ret_remark, SOURCE_REMARK_BYTES, DELTA_UNAPPLIED_HEADER ": %s: it does not take the list",
                       outlet);
    for (char *at = ret_remark; *at != '\0'; at++)
        if (*at < ' ' || *at > '~') *at = '?';
}

static void turns_ask(struct turns_place *place) {
    struct turns *turns = place->turns;
    const struct turns_settings *settings = turns->settings;
    place->asked_ms = turns_now_ms(turns);
    if (place->asked_ms - place->started_ms > TURNS_FETCHER_LIFE_MS) turns_rest(place);
    if (place->fetcher == NULL) {
        place->started_ms = place->asked_ms;
        place->fetcher =
            fetcher_start(turns->timer.loop, settings->line, place->target, &turns_fetcher_listener, place);
    }
    if (place->fetcher == NULL) {
        turns_on_failure(place, strerror(errno));
        return;
    }
    bool waits = !settings->is_once && place->refusal[0] == '\0';
    if (place->probe == PROBE_WANTED) place->probe = PROBE_ASKED;
    struct source_request request = place->probe == PROBE_ASKED
                                        ? source_ask_history(settings->topic)
                                        : source_ask(&place->source, turns->copy, settings->topic, waits);
    turns_put_remark(place, request.remark);
    place->is_asked = true;
    place->may_wait = place->source.step == SOURCE_CHANGES && waits;
    fetcher_ask(place->fetcher, &request);
}

/* Returns when it needs attention. */
static uint64_t turns_tend(struct turns_place *place) {
    const struct turns *turns = place->turns;
    bool has_turn = place == turns->leader || place == turns->scout;
    if (!place->is_asked && place->probe == PROBE_WANTED) turns_ask(place);
    if (place->is_asked || place->is_done || turns->canvass_ends_ms != UINT64_MAX) return UINT64_MAX;
    if (!has_turn && !place->is_midway) {
        turns_rest(place);
        return UINT64_MAX;
    }
    if (place->due_ms <= turns_now_ms(turns)) turns_ask(place);
    return place->is_asked ? UINT64_MAX : place->due_ms;
}

static bool turns_are_done(const struct turns *turns) {
    uint32_t done = 0;
    for (uint32_t i = 0; i < turns->count; i++) done += turns->places[i].is_done;
    if (turns->canvass_ends_ms != UINT64_MAX) return false;
    if (turns_now_ms(turns) >= turns->give_up_ms) return true;
    return (done == turns->count || turns->answers >= 2) && !turns_are_probing(turns);
}

static void turns_arrange(uv_timer_t *timer) {
    struct turns *turns = timer->data;
    uint64_t now_ms = turns_now_ms(turns);
    turns_end_canvass_if_due(turns);
    if (turns_are_done(turns)) {
        for (uint32_t i = 0; i < turns->count; i++) turns_rest(&turns->places[i]);
        turns->listener->on_done(turns->context, turns->answers > 0);
        return;
    }
    if (now_ms >= turns->turn_ends_ms) turns_pass_on(turns);
    uint64_t next_ms = num_min_u64(turns->turn_ends_ms,
                                   turns->canvass_ends_ms != UINT64_MAX ? turns->canvass_ends_ms : turns->give_up_ms);
    for (uint32_t i = 0; i < turns->count; i++) next_ms = num_min_u64(next_ms, turns_tend(&turns->places[i]));
    if (!uv_is_active((uv_handle_t *)timer))
        MUST(uv_timer_start(timer, turns_arrange, next_ms - num_min_u64(next_ms, now_ms), 0));
}

static void turns_arrange_soon(struct turns *turns) { MUST(uv_timer_start(&turns->timer, turns_arrange, 0, 0)); }

struct turns *turns_start(uv_loop_t *loop, const struct turns_settings *settings, struct verified_copy *copy,
                          const struct turns_listener *listener, void *context) {
    struct turns *turns = calloc(1, sizeof *turns + settings->targets_count * sizeof *turns->places);
    CHECK(turns != NULL && settings->targets_count > 0);
    *turns = (struct turns){settings,
                            copy,
                            listener,
                            context,
                            .give_up_ms = UINT64_MAX,
                            .canvass_ends_ms = UINT64_MAX,
                            .count = settings->targets_count};
    for (uint32_t i = 0; i < turns->count; i++)
        turns->places[i] = (struct turns_place){
            .turns = turns, .target = &settings->targets[i], .source = source_new(i == 0 ? settings->lineage : NULL)};
    uv_update_time(loop);
    MUST(uv_timer_init(loop, &turns->timer));
    turns->timer.data = turns;
    turns->leader = turns->scout = turns->places;
    turns_pass_on(turns);
    if (copy_facts(copy)->height == 0 && turns->scout != turns->leader) {
        turns->scout->due_ms = turns_now_ms(turns) + TURNS_LEAD_MS;
        turns->canvass = canvass_new(turns->count);
    }
    turns_arrange_soon(turns);
    return turns;
}

const struct turns_record *turns_record(const struct turns *turns, uint32_t source) {
    return &turns->places[source].record;
}

void turns_renew(struct turns *turns) {
    for (uint32_t i = 0; i < turns->count; i++) {
        turns_rest(&turns->places[i]);
        turns->places[i].due_ms = 0;
    }
    turns_arrange_soon(turns);
}

static void turns_on_closed(uv_handle_t *handle) { free(handle->data); }

void turns_close(struct turns *turns) {
    for (uint32_t i = 0; i < turns->count; i++) turns_rest(&turns->places[i]);
    for (uint32_t i = 0; i < turns->count; i++) free(turns->places[i].held);
    canvass_free(turns->canvass);
    uv_close((uv_handle_t *)&turns->timer, turns_on_closed);
}
