/* Reads this member's newest items back in the background, oldest first, so that retries are recognised (index/dedup.h):
 * those from before the start, and those that other members return after a lost ledger. */
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "index/docket_search.h"
#include "index/index.h"
#include "machine/juries/jury_reads.h"
#include "machine/questions/tracks.h"
#include "machine/topic_reads.h"

/* In one turn of the loop: about ten milliseconds. */
enum { ITEMS_A_STEP = 8192, BATCHES_A_STEP = 64 };

/* Fewer passing items aren't worth a look. */
enum { RECALL_PASSING_MIN = 4096 };

/* Once a report on a list's subject is executed, the next one replaces it. Once a checker's answer is, the state has it. */
static void recall_add(struct index *index, const struct hashed_item *hashed, struct dedup_place place) {
    const struct item *item = hashed->item;
    struct machine_topic topic;
    bool has_topic = item->kind == ITEM_TELL && item->tell.subject.text.bytes > 0 &&
                     machine_find_topic(index_machine(index), item->tell.subject.topic, &topic) == STATUS_OK;
    if (has_topic && topic_has_cases(&topic.record.terms))
        dedup_add_ballot(&index->dedup, hashed, place);
    else if (item->kind == ITEM_TRUTH || (has_topic && topic_is_list(&topic.record.terms)))
        dedup_add_passing(&index->dedup, hashed, place);
    else
        dedup_add(&index->dedup, hashed, place);
}

/* This member's ballot on a case, whether that is sealed or open. */
static bool recall_ballot(struct index *index, const struct question_id *id, struct docket_ballot *ret_ballot) {
    struct index_question question;
    struct machine_round round;
    struct docket_case sealed;
    uint64_t at;
    if (!index_look(index, id, &question) || !record_belief_is_case(&question.belief)) return false;
    if (!question.belief.is_closed) {
        MUST(machine_find_question(index_machine(index), id, &at));
        if (!machine_round(index_machine(index), at, &round) || !member_set_has(&round.heard, index->self))
            return false;
        *ret_ballot =
            (struct docket_ballot){index->self, (int32_t)round.values[index->self], round.odds[index->self]};
        return true;
    }
    if (docket_read(&index->source, question.verdict_leaf, &sealed) != STATUS_OK) return false;
    for (uint32_t i = 0; i < sealed.entry.ballots_count; i++) {
        *ret_ballot = sealed.entry.ballots[i];
        if (ret_ballot->member == index->self) return true;
    }
    return false;
}

/* A place passes to a newcomer with its lane and its ballots. Only one that came after the jury has to search. */
static bool recall_is_predecessors(struct index *index, const struct item_tell *tell) {
    const struct machine *machine = index_machine(index);
    struct index_question question;
    struct machine_topic topic;
    if (machine_find_topic(machine, tell->subject.topic, &topic) != STATUS_OK || topic_is_list(&topic.record.terms))
        return false;
    const uint64_t since = machine_juror(machine, topic.record.name, index->self)->since_height;
    return since > topic.record.caseload.since_height && index_look(index, &tell->question, &question) &&
           record_belief_is_case(&question.belief) && question.belief.is_closed &&
           question.belief.verdict_height < since;
}

/* What a case keeps of a ballot or a report. */
static struct docket_ballot recall_kept_of(const struct item_tell *tell) {
    uint8_t steps[TRACK_HYPOTHESES_MAX];
    if (tell->is_value) return (struct docket_ballot){.vote = (int32_t)tell->loglik[0], .odds = tell->odds};
    track_steps_of(tell->loglik, tell->loglik_count, steps);
    return tracks_leaning_of(steps, tell->loglik_count);
}

enum dedup_answer recall_find(struct index *index, const struct hashed_item *hashed, struct dedup_place *ret_place) {
    const struct item_tell *tell = &hashed->item->tell;
    enum dedup_answer answer = dedup_find(&index->dedup, hashed, ret_place);
    struct docket_ballot ballot;
    struct replica_lane lane;
    if (answer != DEDUP_UNKNOWN && remember_is_in_doubt(index, hashed, *ret_place)) answer = DEDUP_UNKNOWN;
    if (hashed->item->kind != ITEM_TELL || !(tell->is_value || dedup_is_report_on_case(tell))) return answer;
    if (recall_is_predecessors(index, tell)) return DEDUP_UNKNOWN;
    if (answer != DEDUP_UNKNOWN || !recall_ballot(index, &tell->question, &ballot)) return answer;
    replica_lane(index_replica(index), index->self, &lane);
    *ret_place = (struct dedup_place){lane.committed_seq, 0};
    const struct docket_ballot said = recall_kept_of(tell);
    return ballot.vote == said.vote && ballot.odds == said.odds ? DEDUP_SAME : DEDUP_DIFFERENT;
}

/* Only when there are twice as many as it has left, so that a long queue is not sifted over and over. */
static void recall_forget_executed(struct index *index) {
    struct replica_lane lane;
    if (index->dedup.passing.count < RECALL_PASSING_MIN + 2 * index->recall.passing_left) return;
    replica_lane(index_replica(index), index->self, &lane);
    dedup_forget_passing(&index->dedup, lane.committed_seq + 1);
    index->recall.passing_left = index->dedup.passing.count;
}

void recall_submitted(struct index *index, const struct hashed_item *hashed, struct dedup_place place) {
    index->recall.said_from = num_min_u64(index->recall.said_from, place.seq);
    recall_add(index, hashed, place);
}

void recall_executed(struct index *index, uint64_t seq, const struct item *items, uint32_t count) {
    struct recall *recall = &index->recall;
    for (uint32_t i = 0; i < count && seq > recall->last && seq < recall->said_from; i++)
        if (dedup_remembers(items[i].kind)) recall->last = seq;
}

/* Queued items come after everything that is read back. */
static void recall_waiting(void *context, struct replica_place place, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct item item;
    if (item_take(&reader, &item, NULL) != STATUS_OK) return;
    struct index *index = context;
    recent_add(&index->recent, &item);
    const struct hashed_item hashed = hashed_item_of(&item, bytes);
    recall_submitted(index, &hashed, (struct dedup_place){place.seq, place.index});
}

void recall_start(struct index *index) {
    struct replica_lane lane;
    replica_lane(index_replica(index), index->self, &lane);
    index->recall =
        (struct recall){.is_seeking = true, .done = lane.tip.seq, .last = lane.tip.seq, .said_from = UINT64_MAX};
    replica_each_waiting(index_replica(index), recall_waiting, index);
}

static void recall_requeued(void *context, struct replica_place place, struct slice bytes) {
    struct reader reader = reader_of(bytes);
    struct item item;
    MUST(item_take(&reader, &item, NULL));
    const struct hashed_item hashed = hashed_item_of(&item, bytes);
    recall_add(context, &hashed, (struct dedup_place){place.seq, place.index});
}

void recall_queue(struct index *index) {
    if (index->recall.has_queue_moved) replica_each_waiting(index_replica(index), recall_requeued, index);
    index->recall.has_queue_moved = false;
}

void recall_on_event(struct index *index, const struct replica_event *event) {
    if (event->kind == EVENT_QUEUE_MOVED) {
        index->recall.has_queue_moved = true;
        /* What has taken its place was returned by others, and must be read back. */
        if (index->recall.said_from >= event->seq && index->recall.said_from != UINT64_MAX)
            index->recall.said_from = event->to_seq;
    }
    if (event->kind == EVENT_QUEUE_LEAVES) recall_queue(index);
    if (event->kind != EVENT_ITEM_MOVED || replica_was_said(event->status)) return;
    if (event->status == STATUS_OK)
        recall_add(index, event->moved, (struct dedup_place){event->to_seq, event->to_item});
    else
        dedup_remove(&index->dedup, event->moved);
}

bool recall_is_whole(const struct index *index) {
    const struct recall *recall = &index->recall;
    return !recall->is_seeking && recall->done >= recall->last;
}

/* The newest batch up to `seq`, or 0. A restarted lane skips numbers. */
static uint64_t recall_find_before(const struct index *index, uint64_t seq) {
    uint64_t found = 0;
    for (uint64_t probe = seq; found < seq; probe = seq - (seq - found) / 2) {
        uint64_t next = replica_next_batch(index_replica(index), index->self, probe - 1);
        if (next != 0 && next <= seq)
            found = next;
        else
            seq = probe - 1;
    }
    return found;
}

/* Moves `done` back by one batch, until as many items follow it as are remembered. Returns their number. */
static uint32_t recall_seek(struct index *index) {
    struct recall *recall = &index->recall;
    struct replica_batch batch;
    struct header header = {.count = 0};
    uint64_t seq = recall_find_before(index, recall->done);
    if (seq != 0 && index_read_batch(index, index->self, seq, &batch, &header) != STATUS_OK) header.count = 0;
    recall->done = seq != 0 ? seq - 1 : 0;
    recall->items += num_max_u64(header.count, 1);
    recall->is_seeking = recall->done > 0 && recall->items < DEDUP_GENERATION;
    return header.count;
}

void recall_free(struct index *index) {
    free(index->recall.body);
    index->recall.body = NULL;
}

static void end_batch(struct index *index) {
    recall_free(index);
    index->recall.done = index->recall.seq;
}

/* The body is copied, because the replica's next call invalidates it. */
static void begin_batch(struct index *index) {
    struct recall *recall = &index->recall;
    struct replica_batch batch;
    struct header header;
    recall->seq = replica_next_batch(index_replica(index), index->self, recall->done);
    if (recall->seq == 0 || recall->seq > recall->last) {
        recall->done = recall->last;
        return;
    }
    if (index_read_batch(index, index->self, recall->seq, &batch, &header) != STATUS_OK || header.count == 0) {
        end_batch(index); /* pruned or empty */
        return;
    }
    recall->body = malloc(batch.body.bytes);
    CHECK(recall->body != NULL);
    memcpy(recall->body, batch.body.data, batch.body.bytes);
    recall->index = 0;
    enum status opened = items_open(slice_of(recall->body, batch.body.bytes), header.count, &recall->cursor);
    if (opened != STATUS_OK) end_batch(index);
}

bool recall_step(struct index *index) {
    struct recall *recall = &index->recall;
    struct item item;
    struct slice bytes;
    unsigned batches = 0;
    dedup_mark(&index->dedup);
    recall_forget_executed(index);
    for (unsigned i = 0; i < ITEMS_A_STEP && !recall_is_whole(index); i++) {
        if (recall->body == NULL) {
            if (batches++ == BATCHES_A_STEP) break;
            if (recall->is_seeking)
                i += recall_seek(index) / 4;
            else
                begin_batch(index);
        } else if (items_next(&recall->cursor, &item, &bytes) == STATUS_OK) {
            recent_add(&index->recent, &item);
            const struct hashed_item hashed = hashed_item_of(&item, bytes);
            recall_add(index, &hashed, (struct dedup_place){recall->seq, recall->index++});
        } else {
            end_batch(index);
        }
    }
    return !recall_is_whole(index);
}
