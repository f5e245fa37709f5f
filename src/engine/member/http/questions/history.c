/* Reads history from the lanes (docs/trust/protocol.md 2 and 3): a question's evidence, and the newest batches with their
 * dependencies.
 *
 * Evidence is looked for only in batches that may have some (index/mentions.h). Each request reads a limited number of
 * batches and bytes, so a page may be short or empty and still have a cursor. */
#include <inttypes.h>
#include <stdlib.h>

#include "api/purpose.h"
#include "api/render.h"
#include "api/round.h"
#include "base/check.h"
#include "base/num.h"
#include "http/contents.h"
#include "http/server/resource.h"
#include "index/mentions.h"
#include "wire/juries/round.h"

/* The scan limit per request. */
enum { BATCHES_LOOKED_AT = 2048, HEIGHTS_LOOKED_AT = 512 };
#define BODY_BYTES_LOOKED_AT ((uint64_t)8 * 1024 * 1024)
/* A portion ends after this much work, counted in bytes of batches. A batch is verified whole, so it can't be split. */
enum { HISTORY_PORTION = 64 * 1024, HISTORY_LOOKUP_WORK = 4096 };

/* Evidence. */

struct history_portion {
    struct request *request;
    struct history_page *page;
    const struct record_belief *belief;
    int64_t number;
    uint64_t work;
    uint64_t wall_us; /* of the batch that is read */
    bool is_executed;
    struct contents_walk contents;
};

static const struct roster *roster_of_request(const struct request *request) {
    return replica_roster(http_replica(request->http));
}

/* Quanta as exact nats, with at most nine decimals. */
static void put_nats(struct text *text, int64_t quanta) {
    uint64_t size = quanta < 0 ? 0 - (uint64_t)quanta : (uint64_t)quanta;
    uint64_t fraction = size % (uint64_t)QUANTA_PER_NAT;
    text_format(text, "%s%" PRIu64, quanta < 0 ? "-" : "", size / (uint64_t)QUANTA_PER_NAT);
    if (fraction == 0) return;
    int digits = 9;
    for (; fraction % 10 == 0; fraction /= 10) digits--;
    text_format(text, ".%0*" PRIu64, digits, fraction);
}

static void put_said(struct text *text, const struct record_belief *belief, const struct item_tell *tell) {
    if (tell->is_value && record_belief_is_round(belief) && !belief->about.is_number) {
        round_put_vote(text, belief, tell->loglik[0]);
        if (tell->odds > 0) text_format(text, ", \"odds\": %" PRIu32, tell->odds);
        if (tell->gap > 0)
            text_format(text, ", \"gap\": %" PRIu64 ".%06" PRIu64, tell->gap / BALLOT_GAP_ONE,
                        tell->gap % BALLOT_GAP_ONE);
        return;
    }
    if (tell->is_value) {
        text_put_text(text, ", \"value\": ");
        purpose_put_value(text, &belief->about, tell->loglik[0]);
        return;
    }
    if (tell->loglik_count == 1) {
        text_put_text(text, ", \"llr\": ");
        put_nats(text, tell->loglik[0]);
        return;
    }
    text_put_text(text, ", \"loglik\": [");
    for (uint32_t i = 0; i < tell->loglik_count; i++) {
        if (i > 0) text_put_text(text, ", ");
        put_nats(text, tell->loglik[i]);
    }
    text_put_text(text, "]");
}

static void put_tell(struct text *text, const struct record_belief *belief, const struct item_tell *tell) {
    put_said(text, belief, tell);
    text_put_text(text, ", \"content\": ");
    if (tell->has_content) {
        text_put_hex(text, tell->content.bytes, HASH_BYTES);
    } else {
        text_put_text(text, "null");
    }
    text_put_text(text, ", \"observed_us\": ");
    if (tell->observed_us != 0) {
        text_format(text, "%" PRIu64, text_readable(tell->observed_us));
    } else {
        text_put_text(text, "null");
    }
    if (tell->marks.reach != REACH_ITSELF) render_word(text, "reach", reach_names[tell->marks.reach]);
    if (tell->marks.until_us > 0) text_format(text, ", \"until_us\": %" PRIu64, tell->marks.until_us);
    if (tell->marks.is_by_hand) text_put_text(text, ", \"by_hand\": true");
}

/* False unless the question is a subject of a list, whose reports the state keeps one by one. */
static bool history_find_subject(const struct machine *machine, const struct record_belief *belief,
                                 uint64_t *ret_at) {
    return belief->topic.bytes > 0 && belief->mode == MODE_POOL &&
           machine_find_question(machine, &belief->question, ret_at) == STATUS_OK;
}

/* Whether the state has a report of the member on this observation. */
static bool history_is_held(const struct machine *machine, uint64_t subject, uint32_t member,
                            struct slice observation) {
    struct machine_report report;
    struct hash tag;
    sha256_of(observation, &tag);
    for (uint32_t low = 0, high = machine_subject(machine, subject).reports; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        machine_subject_report(machine, subject, middle, &report);
        int order = report.member != member ? (int)report.member - (int)member
                                            : memcmp(report.tag, tag.bytes, OBSERVATION_TAG_BYTES);
        if (order == 0) return true;
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return false;
}

/* The hash in a round's commitment hides a ballot, and is no content. */
static void history_put_fate(struct history_portion *portion, const struct item_tell *tell) {
    const struct machine *machine = http_machine(portion->request->http);
    struct history_page *page = portion->page;
    uint64_t subject;
    bool is_commitment =
        record_belief_is_round(portion->belief) && slice_equal(tell->observation, slice_of_text(ROUND_COMMITMENT));
    if (tell->has_content && !is_commitment) contents_put_attachment(&page->text, &portion->contents, &page->at);
    if (history_find_subject(machine, portion->belief, &subject))
        text_format(&page->text, ", \"held\": %s",
                    history_is_held(machine, subject, (uint32_t)page->at.major, tell->observation) ? "true"
                                                                                                   : "false");
}

static void history_put_item(struct history_portion *portion, const struct item *item) {
    struct history_page *page = portion->page;
    struct text *text = &page->text;
    bool is_tell = item->kind == ITEM_TELL;
    text_format(text, "%s{\"member\": %" PRIu64 ", \"name\": ", page->put++ > 0 ? ", " : "", page->at.major);
    render_name(text, roster_of_request(portion->request), (uint32_t)page->at.major);
    text_format(text, ", \"seq\": %" PRIu64 ", \"index\": %" PRIu64 ", \"wall_us\": %" PRIu64 ", \"executed\": %s",
                text_readable(page->at.minor), page->at.least, text_readable(portion->wall_us),
                portion->is_executed ? "true" : "false");
    text_format(text, ", \"kind\": \"%s\", \"observation\": ", is_tell ? "tell" : "retract");
    text_put_string(text, is_tell ? item->tell.observation : item->retract.observation);
    if (is_tell) put_tell(text, portion->belief, &item->tell);
    if (is_tell) history_put_fate(portion, &item->tell);
    if (is_tell)
        report_proofs_put_link(
            text, &item->tell.question,
            &(struct http_report){(uint32_t)page->at.major, page->at.minor, (uint32_t)page->at.least});
    text_put_text(text, "}");
}

static bool is_about(const struct item *item, const struct question_id *question) {
    const struct question_id *mentioned = mentions_question_of(item);
    return mentioned != NULL && question_id_equal(mentioned, question);
}

/* The next batch that has to be read. */
static uint64_t history_skip(const struct history_portion *portion, uint32_t member, uint64_t seq) {
    uint64_t unindexed = portion->page->executed[member] + 1;
    if (seq >= unindexed) return seq;
    return num_min_u64(unindexed, mentions_next(http_index(portion->request->http), portion->number,
                                                (struct store_lane_place){member, seq}));
}

/* The items of one batch from at.least on. False when the page is full: then `at` is the next item to be put. */
static bool put_batch(struct history_portion *portion, const struct header *header, struct slice body) {
    struct history_page *page = portion->page;
    struct item_cursor cursor;
    struct item item;
    struct slice bytes;
    uint64_t index = 0;
    portion->wall_us = header->wall_us;
    if (items_open(body, header->count, &cursor) != STATUS_OK) return true;
    for (; items_next(&cursor, &item, &bytes) == STATUS_OK; index++) {
        if (index < page->at.least || !is_about(&item, &portion->request->id)) continue;
        page->at.least = index;
        if (page->put == portion->request->limit) return false;
        history_put_item(portion, &item);
    }
    return true;
}

/* Reads the batch at the cursor. False when the page ends before its end. */
static bool history_read_batch(struct history_portion *portion) {
    struct history_page *page = portion->page;
    struct http *http = portion->request->http;
    struct replica_lane lane;
    struct replica_batch batch;
    struct header header;
    uint32_t member = (uint32_t)page->at.major;
    if (page->batches++ == BATCHES_LOOKED_AT || page->bytes > BODY_BYTES_LOOKED_AT) return false;
    replica_lane(http_replica(http), member, &lane);
    enum status read = index_read_batch(http_index(http), member, page->at.minor, &batch, &header);
    page->is_damaged = read == STATUS_CORRUPT;
    if (read != STATUS_OK) return !page->is_damaged; /* otherwise pruned */
    page->bytes += batch.body.bytes;
    portion->work += batch.body.bytes;
    portion->is_executed = page->at.minor <= lane.committed_seq;
    portion->contents = contents_walk_of(http_index(http), &batch);
    return put_batch(portion, &header, batch.body);
}

/* Moves the cursor on, within its lane or to the next. False when the page ends. */
static bool history_advance(struct history_portion *portion) {
    struct http *http = portion->request->http;
    struct cursor *at = &portion->page->at;
    if (at->major >= machine_members(http_machine(http))) return false;
    uint32_t member = (uint32_t)at->major;
    uint64_t seq = replica_next_batch(http_replica(http), member, at->minor > 0 ? at->minor - 1 : 0);
    portion->work += HISTORY_LOOKUP_WORK;
    if (seq == 0) {
        *at = (struct cursor){.major = member + 1};
        return true;
    }
    if (seq != at->minor) *at = (struct cursor){member, seq, 0};
    uint64_t next = history_skip(portion, member, seq);
    if (next == seq && !history_read_batch(portion)) return false;
    *at = (struct cursor){member, num_max_u64(next, seq + 1), 0};
    return true;
}

/* `told` is `scale` times the log-likelihoods, up to a constant; the member's best hypothesis is put as 0. */
static void history_put_total(struct text *text, const int64_t *told, uint32_t k, uint32_t scale) {
    int64_t best = told[0];
    for (uint32_t h = 1; h < k; h++) best = told[h] > best ? told[h] : best;
    for (uint32_t h = 0; h < k; h++) {
        text_put_text(text, h == 0 ? ", \"loglik\": [" : ", ");
        put_nats(text, (int64_t)(((int128)told[h] - best) / scale));
    }
    text_put_text(text, "]");
}

/* What each member's evidence adds up to now. */
static void history_put_counted(struct text *text, const struct machine *machine, const struct question *evidence) {
    const char *separator = "";
    if (evidence == NULL || question_is_number(question_parameters(evidence))) {
        render_word(text, "counted", NULL);
        return;
    }
    text_put_text(text, ", \"counted\": [");
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        const int64_t *told = question_told_by(evidence, m);
        if (told == NULL) continue;
        text_put_text(text, separator);
        render_open_member(text, render_roster(machine), m);
        uint32_t k = question_parameters(evidence)->hypotheses;
        history_put_total(text, told, k, k);
        text_put_text(text, "}");
        separator = ", ";
    }
    text_put_text(text, "]");
}

/* The same for a subject of a list, with the number of each member's reports and the time of its newest. */
static void history_put_held(struct text *text, const struct machine *machine, uint64_t subject, uint32_t k) {
    uint32_t count = machine_subject(machine, subject).reports;
    struct machine_report report;
    text_put_text(text, ", \"counted\": [");
    for (uint32_t first = 0, end; first < count; first = end) {
        int64_t sums[HYPOTHESES_MAX] = {0};
        uint64_t told_us = 0;
        machine_subject_report(machine, subject, first, &report);
        uint32_t member = report.member;
        for (end = first; end < count; end++) {
            machine_subject_report(machine, subject, end, &report);
            if (report.member != member) break;
            for (uint32_t h = 0; h + 1 < k; h++) sums[h] += report.ratios[h];
            told_us = num_max_u64(told_us, report.told_us);
        }
        if (first > 0) text_put_text(text, ", ");
        render_open_member(text, render_roster(machine), member);
        history_put_total(text, sums, k, 1);
        text_format(text, ", \"reports\": %" PRIu32 ", \"told_us\": %" PRIu64 "}", end - first, told_us);
    }
    text_put_text(text, "]");
}

static void history_begin_page(struct request *request, const struct record_belief *belief) {
    uint64_t at;
    const struct machine *machine = http_machine(request->http);
    struct history_page *page = &request->evidence;
    page->at = request->from;
    request->asked_height = machine_height(machine);
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        struct replica_lane lane;
        replica_lane(http_replica(request->http), m, &lane);
        page->executed[m] = lane.committed_seq;
    }
    text_put_text(&page->text, "{\"question\": ");
    text_put_hex(&page->text, request->id.bytes, QUESTION_ID_BYTES);
    bool is_in_state = machine_find_question(machine, &request->id, &at) == STATUS_OK;
    if (history_find_subject(machine, belief, &at))
        history_put_held(&page->text, machine, at, belief->hypotheses_count);
    else
        history_put_counted(&page->text, machine, is_in_state ? machine_question(machine, at).evidence : NULL);
    text_put_text(&page->text, ", \"evidence\": [");
}

static bool history_put_portion(struct request *request) {
    struct index *index = http_index(request->http);
    struct index_question question;
    if (!index_look(index, &request->id, &question)) {
        answer_status(request, STATUS_UNKNOWN_QUESTION, NULL);
        return true;
    }
    if (!request->has_begun) history_begin_page(request, &question.belief);
    if (follow_is_whole(index) && !follow_reach(index, request->asked_height, CATALOG_BY_NUMBER)) return false;
    struct history_portion portion = {
        .request = request, .page = &request->evidence, .belief = &question.belief, .number = question.number};
    while (portion.work < HISTORY_PORTION)
        if (!history_advance(&portion)) return true;
    return false;
}

void history_handle_evidence(struct request *request) {
    struct history_page *page = &request->evidence;
    struct index_question question;
    if (!request->is_long_read && !questions_find(request, &question)) return;
    if (!portions_run(request, history_put_portion) || request->is_answered) return;
    if (page->is_damaged && page->put == 0) {
        answer_sentence(request, STATUS_UNAVAILABLE,
                        "this evidence is being fetched from other members; try again in a moment");
        return;
    }
    text_put_text(&page->text, "], \"next\": ");
    render_next(&page->text, &page->at, page->at.major < machine_members(http_machine(request->http)));
    text_put_text(&page->text, "}\n");
    answer_json(request, MHD_HTTP_OK, &page->text);
}

/* Lanes. */

/* The heights at which each lane's newest batches were executed, found by walking back through the blocks. */
struct heights {
    uint64_t height[HISTORY_BATCHES_MAX];
};

static uint64_t history_height_of(const struct heights *heights, uint64_t committed, uint64_t seq) {
    return seq <= committed && committed - seq < HISTORY_BATCHES_MAX ? heights->height[committed - seq] : 0;
}

/* Every batch of the lane up to `seq` was executed at `height` or before. */
static void note_height(struct heights *heights, uint64_t committed, uint64_t seq, uint64_t height) {
    if (seq > committed) return;
    for (uint64_t back = committed - seq; back < HISTORY_BATCHES_MAX; back++) heights->height[back] = height;
}

static void find_heights(struct http *http, struct block *block, struct heights *ret_heights) {
    struct replica *replica = http_replica(http);
    const struct hash *chain = machine_chain(replica_machine(replica));
    uint64_t height = machine_height(replica_machine(replica));
    for (int i = 0; i < HEIGHTS_LOOKED_AT && height > 0; i++, height--) {
        struct slice bytes;
        struct hash hash;
        if (replica_block(replica, height, &bytes) != STATUS_OK) break;
        if (block_read(bytes, chain, block, &hash) != STATUS_OK) break;
        for (uint32_t e = 0; e < block->entries_count; e++) {
            struct replica_lane lane;
            const struct tip *entry = &block->entries[e];
            replica_lane(replica, entry->member, &lane);
            note_height(&ret_heights[entry->member], lane.committed_seq, entry->seq, height);
        }
    }
    /* Below the last block scanned, only an upper bound on the height is known. */
    for (uint32_t m = 0; height > 0 && m < machine_members(replica_machine(replica)); m++)
        for (uint32_t b = 0; b < HISTORY_BATCHES_MAX; b++)
            if (ret_heights[m].height[b] == height + 1) ret_heights[m].height[b] = 0;
}

static void put_deps(struct text *text, const struct header *header) {
    text_put_text(text, ", \"deps\": [");
    for (uint32_t i = 0; i < header->deps_count; i++) {
        const struct tip *dep = &header->deps[i];
        text_format(text, "%s{\"member\": %" PRIu32 ", \"seq\": %" PRIu64 ", \"hash\": ", i > 0 ? ", " : "",
                    dep->member, text_readable(dep->seq));
        text_put_hex(text, dep->hash.bytes, HASH_BYTES);
        text_put_text(text, "}");
    }
    text_put_text(text, "]");
}

static void put_header(struct text *text, const struct header *header, const struct hash *hash) {
    text_format(text, "{\"member\": %" PRIu32 ", \"seq\": %" PRIu64 ", \"wall_us\": %" PRIu64 ", \"hash\": ",
                header->member, text_readable(header->seq), text_readable(header->wall_us));
    text_put_hex(text, hash->bytes, HASH_BYTES);
    text_put_text(text, ", \"prev\": ");
    text_put_hex(text, header->prev.bytes, HASH_BYTES);
    text_format(text, ", \"items\": %" PRIu32 ", \"bytes\": %" PRIu32, header->count, header->bytes);
    put_deps(text, header);
}

/* The newest batches of one lane, newest first. False when enough was read. */
static bool put_newest(struct request *request, struct text *text, uint32_t member, const struct heights *heights,
                       uint64_t *bytes) {
    struct http *http = request->http;
    struct replica_lane lane;
    struct replica_batch batch;
    struct header header;
    replica_lane(http_replica(http), member, &lane);
    for (uint64_t i = 0; i < request->limit && i < lane.tip.seq && *bytes < BODY_BYTES_LOOKED_AT; i++) {
        uint64_t seq = lane.tip.seq - i;
        uint64_t height = history_height_of(heights, lane.committed_seq, seq);
        if (index_read_batch(http_index(http), member, seq, &batch, &header) != STATUS_OK) break;
        *bytes += batch.header.bytes + batch.body.bytes;
        if (i > 0) text_put_text(text, ", ");
        put_header(text, &header, &batch.hash);
        if (height > 0) {
            text_format(text, ", \"executed\": %" PRIu64 "}", height);
        } else {
            text_put_text(text, ", \"executed\": null}");
        }
    }
    return *bytes < BODY_BYTES_LOOKED_AT;
}

/* A page is as many lanes as the budget allows. */
static void put_lanes(struct request *request, struct text *text, const struct heights *heights) {
    const struct roster *roster = roster_of_request(request);
    bool is_first = true;
    uint64_t member = request->from.major;
    uint64_t bytes = 0;
    bool goes_on = true;
    text_put_text(text, "{\"lanes\": [");
    for (; member < roster->members && goes_on; member++) {
        struct replica_lane lane;
        if (!roster_has(roster, (uint32_t)member)) continue;
        replica_lane(http_replica(request->http), (uint32_t)member, &lane);
        text_format(text, "%s{\"member\": %" PRIu64 ", \"name\": ", is_first ? "" : ", ", member);
        is_first = false;
        render_name(text, roster, (uint32_t)member);
        text_format(text, ", \"seq\": %" PRIu64 ", \"executed_seq\": %" PRIu64 ", \"forked\": %s, \"batches\": [",
                    text_readable(lane.tip.seq), text_readable(lane.committed_seq), lane.forked ? "true" : "false");
        goes_on = put_newest(request, text, (uint32_t)member, &heights[member], &bytes);
        text_put_text(text, "]}");
    }
    text_put_text(text, "], \"next\": ");
    render_next(text, &(struct cursor){.major = member}, member < roster->members);
    text_put_text(text, "}\n");
}

void history_handle_lanes(struct request *request) {
    struct text text = {0};
    struct heights *heights = calloc(MEMBERS_MAX, sizeof *heights);
    struct block *block = calloc(1, sizeof *block);
    CHECK(heights != NULL && block != NULL);
    find_heights(request->http, block, heights);
    put_lanes(request, &text, heights);
    free(block);
    free(heights);
    answer_json(request, MHD_HTTP_OK, &text);
}
