/* A topic of questions, "t", in a machine whose every block the oracle checks. */
#ifndef TEST_TRACK_RIG_H
#define TEST_TRACK_RIG_H

#include <stdio.h>

#include "../crypto/seeded.h"
#include "codec/cbor.h"
#include "machine/questions/polls.h"
#include "machine/state.h"
#include "oracle/track_oracle.h"
#include "stage.h"
#include "wire/juries/round.h"

#define RIG_HOUR_US UINT64_C(3600000000)
#define RIG_WEEK_US (168 * RIG_HOUR_US)

struct rig {
    struct stage stage;
    struct item proposal;
    struct track_oracle *oracle; /* NULL: it is not asked */
    struct member_set liars;
    uint32_t members, next; /* the number of the next question */
};

static inline const struct track *rig_track(const struct rig *rig) {
    return machine_track(machine_of(&rig->stage), slice_of_text("t"));
}

/* The oracle hears a block's items after their execution. */
static uint8_t rig_unheard_bytes[BATCH_BYTES_MAX];
static struct writer rig_unheard = {rig_unheard_bytes, sizeof rig_unheard_bytes, 0, false};

static inline void rig_add(struct rig *rig, struct item item) {
    book_item(rig->stage.book, &item);
    if (rig->oracle != NULL) item_put(&rig_unheard, &item);
}

/* Executes what was added as a block of that member, after so long. Returns the status of its last refused item. */
static inline enum status rig_send(struct rig *rig, uint32_t member, uint64_t after_us) {
    struct stage *stage = &rig->stage;
    const size_t first_leaf = stage->world->leaves_count;
    stage->now_us += after_us;
    empty_block(stage, member);
    struct item item;
    for (struct reader items = reader_of(writer_slice(&rig_unheard)); item_take(&items, &item, NULL) == STATUS_OK;)
        track_oracle_hear_item(rig->oracle, machine_of(stage), member, &item);
    rig_unheard.bytes = 0;
    for (size_t i = first_leaf; rig->oracle != NULL && i < stage->world->leaves_count; i++) {
        struct record_belief verdict;
        enum record_kind kind;
        if (record_belief_read(slice_of(stage->world->leaves[i].bytes, stage->world->leaves[i].bytes_count), &kind,
                               &verdict) == STATUS_OK)
            track_oracle_hear_verdict(rig->oracle, machine_of(stage), &verdict);
    }
    const char *difference =
        rig->oracle != NULL ? track_oracle_check(rig->oracle, machine_of(stage), &rig->liars) : NULL;
    if (difference != NULL)
        fail_msg("%s, at height %llu", difference, (unsigned long long)machine_height(machine_of(stage)));
    return world_last_refusal(stage->world);
}

static inline void rig_agree(struct rig *rig, struct item item) {
    const uint32_t quorum = machine_of(&rig->stage)->setting.context.quorum;
    for (uint32_t m = 0, voters = 0; voters < quorum; m++) {
        if (!roster_has(machine_roster(machine_of(&rig->stage)), m)) continue;
        rig_add(rig, item);
        assert_int_equal(rig_send(rig, m, 0), STATUS_OK);
        voters++;
    }
}

/* The members at these places, as bits. The last 64 such lists stay valid. */
static inline struct name_list rig_names(const struct rig *rig, uint32_t places) {
    static uint8_t rooms[64][TRACK_CHECKERS_BYTES_MAX];
    static size_t next;
    const struct roster *roster = machine_roster(machine_of(&rig->stage));
    struct name_list all = {0};
    uint8_t *room = rooms[next++ % 64], one[MEMBER_NAME_BYTES_MAX + 2], united[TRACK_CHECKERS_BYTES_MAX];
    for (uint32_t m = 0; m < roster->members && m < 32; m++) {
        struct writer name = writer_of(one, sizeof one), writer = writer_of(united, sizeof united);
        if (!(places >> m & 1) || !roster_has(roster, m)) continue;
        cbor_put_text(&name, slice_of_text(roster->names[m]));
        all = name_list_unite(all, (struct name_list){1, writer_slice(&name)}, &writer);
        all.encoded.data = memcpy(room, united, writer.bytes);
    }
    return all;
}

static inline void rig_name_checker(struct rig *rig, uint32_t member) {
    rig->proposal.topic.terms.track.checkers = rig_names(rig, 1u << member);
    rig->proposal.topic.terms.track.answers_needed = 1;
}

/* Under rules 13, the first member is the checker. Since then, all are. */
static inline struct rig rig_on(struct stage stage, uint32_t hypotheses_count) {
    static const char names[] = "0123456789abcdef";
    struct rig rig = {stage,
                      {.kind = ITEM_TOPIC, .topic.name = slice_of_text("t")},
                      track_oracle_new("t"),
                      .members = machine_heads(machine_of(&stage))};
    struct topic_terms *terms = &rig.proposal.topic.terms;
    topic_terms_default(MODE_TRACKED, terms);
    terms->hypotheses_count = hypotheses_count;
    for (uint32_t h = 0; h < hypotheses_count; h++) terms->hypotheses[h] = slice_of(names + h, 1);
    if (stage.world->genesis.rules < RULES_STAKES) {
        rig_name_checker(&rig, 0);
        terms->track.waiting_max = TRACK_WAITING_DEFAULT_13;
    }
    rig_agree(&rig, rig.proposal);
    return rig;
}

static inline struct stage rig_stage(uint32_t rules, uint32_t members, uint64_t budget) {
    struct stage stage = stage_new(4);
    struct genesis genesis;
    world_genesis(members, budget, &genesis);
    genesis.rules = rules;
    world_free(stage.world);
    stage.world = world_new_with_interval(&genesis, stage.book, 16);
    return stage;
}

static inline struct rig rig_new(uint32_t rules, uint32_t members, uint32_t hypotheses_count) {
    return rig_on(rig_stage(rules, members, STATE_BYTES_MIN), hypotheses_count);
}

static inline void rig_end(struct rig *rig) {
    rig_unheard.bytes = 0;
    track_oracle_free(rig->oracle);
    stage_end(&rig->stage);
}

/* For tests whose blocks the oracle does not hear, or that are too long for it. */
static inline void rig_dismiss_oracle(struct rig *rig) {
    track_oracle_free(rig->oracle);
    rig->oracle = NULL;
}

/* Valid until the next. It favours nothing yet. */
static inline struct item rig_report(const struct rig *rig, uint32_t number) {
    static char subject[16];
    (void)snprintf(subject, sizeof subject, "q%u", number);
    struct item item = {.kind = ITEM_TELL,
                        .tell = {.subject = {slice_of_text("t"), slice_of_text(subject)},
                                 .observation = slice_of_text(ROUND_REPORT),
                                 .loglik_count = rig->proposal.topic.terms.hypotheses_count}};
    assert_int_equal(machine_subject_id(machine_of(&rig->stage), &item.tell.subject, &item.tell.question), STATUS_OK);
    return item;
}

static inline struct item rig_truth(const struct rig *rig, uint32_t number, int32_t value, bool is_correction) {
    return (struct item){.kind = ITEM_TRUTH, .truth = {rig_report(rig, number).tell.question, value, is_correction}};
}

/* All members are sure of that hypothesis on so many new questions. Returns the number of the first. */
static inline uint32_t rig_call(struct rig *rig, uint32_t count, uint32_t hypothesis) {
    const uint32_t first = rig->next;
    rig->next += count;
    for (uint32_t m = 0; m < rig->members; m++) {
        for (uint32_t number = first; number < rig->next; number++) {
            struct item item = rig_report(rig, number);
            item.tell.loglik[hypothesis] = 20 * QUANTA_PER_NAT;
            rig_add(rig, item);
        }
        assert_int_equal(rig_send(rig, m, 0), STATUS_OK);
    }
    return first;
}

static inline enum status rig_vote(struct rig *rig, uint32_t member, uint32_t first, uint32_t count, int32_t value,
                                   bool is_correction) {
    for (uint32_t number = first; number < first + count; number++)
        rig_add(rig, rig_truth(rig, number, value, is_correction));
    return rig_send(rig, member, 0);
}

/* As many checkers as it takes vote so. Returns the status of the last. */
static inline enum status rig_answer(struct rig *rig, uint32_t first, uint32_t count, int32_t value,
                                     bool is_correction) {
    const struct track_roles roles = *machine_track_roles(machine_of(&rig->stage), slice_of_text("t"));
    enum status status = STATUS_OK;
    for (uint32_t m = member_set_next(&roles.checkers, 0), votes = 0; votes < roles.needed;
         m = member_set_next(&roles.checkers, m + 1), votes++)
        status = rig_vote(rig, m, first, count, value, is_correction);
    return status;
}

static inline void rig_earn(struct rig *rig, uint32_t count, uint32_t hypothesis) {
    assert_int_equal(rig_answer(rig, rig_call(rig, count, hypothesis), count, (int32_t)hypothesis, false), STATUS_OK);
}

/* Whether a clear question gets a verdict now. It stays unanswered. */
static inline bool rig_decide(struct rig *rig, uint32_t hypothesis) {
    const uint64_t before = rig_track(rig)->record.waiting;
    (void)rig_call(rig, 1, hypothesis);
    return rig_track(rig)->record.waiting > before;
}

/* The members vote for the change, and it takes effect. */
static inline void rig_reconfigure(struct rig *rig, struct reconfigure change) {
    const struct machine *machine = machine_of(&rig->stage);
    change.epoch = machine_roster(machine)->epoch;
    rig_agree(rig, (struct item){.kind = ITEM_RECONFIGURE, .reconfigure = change});
    for (int i = 0; i < 4; i++) (void)rig_send(rig, 0, 0);
    assert_int_equal(machine_roster(machine)->epoch, change.epoch + 1);
    rig->members = machine_heads(machine);
}

/* At that place. Its name and key are new for each epoch. */
static inline void rig_admit(struct rig *rig, uint32_t member) {
    static struct genesis keys;
    const uint64_t epoch = machine_roster(machine_of(&rig->stage))->epoch;
    char name[32];
    (void)snprintf(name, sizeof name, "newcomer%u", (unsigned)epoch);
    struct reconfigure change = {.change = CHANGE_ADD, .member = member, .name = slice_of_text(name)};
    if (keys.members == 0) world_genesis(64, STATE_BYTES_MIN, &keys);
    memcpy(change.key, keys.keys[32 + epoch], KEY_BYTES);
    rig_reconfigure(rig, change);
}

static inline struct waiting_question rig_waiting(const struct rig *rig, uint32_t number) {
    const struct item report = rig_report(rig, number);
    struct waiting_question one;
    assert_true(machine_find_waiting(machine_of(&rig->stage), &report.tell.question, &one));
    return one;
}

#endif
