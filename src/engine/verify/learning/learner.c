#include "learning/learner.h"

#include "learning/memory.h"
#include "learning/stored.h"

/* A tree is grown for every so many answers, but one fit replaces each tree at most once. */
static const uint32_t learner_answers_per_tree[LEARNER_MEMORIES] = {12, 24};
/* loglik = LEARNER_GAIN * mean over the parts of log(share + floor). The floors keep a part that is sure from drowning the others. */
#define LEARNER_GAIN         1.25
#define LEARNER_FOREST_FLOOR 0.01
#define LEARNER_LINEAR_FLOOR 0.001
enum { LEARNER_PARTS = LEARNER_MEMORIES + 1 };

bool learner_open(struct learner *learner, uint32_t hypotheses_count, const struct credimus_heap *heap) {
    bool has_memory = true;
    *learner = (struct learner){*heap, hypotheses_count, .linear.hypotheses_count = hypotheses_count};
    for (struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++) {
        it->examples = memory_zeroed(heap, hypotheses_count, sizeof *it->examples);
        has_memory &= forest_open(&it->forest, hypotheses_count, heap) && it->examples != NULL;
    }
    return has_memory && learner_widen(learner, 1);
}

void learner_close(struct learner *learner) {
    const struct credimus_heap *heap = &learner->heap;
    for (struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++) {
        for (uint32_t h = 0; h < learner->hypotheses_count && it->examples != NULL; h++)
            heap->release(it->examples[h].slots);
        heap->release(it->examples);
        forest_close(&it->forest, heap);
    }
    heap->release(learner->linear.sensors);
}

/* The linear model comes last, since it must never be wider than the examples. */
bool learner_widen(struct learner *learner, uint32_t blocks) {
    if (blocks <= learner->blocks) return true;
    for (struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++)
        for (uint32_t h = 0; h < learner->hypotheses_count; h++)
            if (!examples_widen(&it->examples[h], blocks, &learner->heap)) return false;
    if (!linear_widen(&learner->linear, blocks - 1, &learner->heap)) return false;
    learner->blocks = blocks;
    return true;
}

/* Learning. */

/* The recent examples rank by their period, and within one by a hash, so that no asset comes first. The lasting ones rank by that hash
 * alone, which makes them an even sample. */
void learner_learn(struct learner *learner, struct learner_key key, const float *inputs, int truth) {
    const uint64_t hash = dice_mix(key.asset_hash ^ dice_mix(key.start_us));
    const uint64_t ranks[LEARNER_MEMORIES][2] = {{key.start_us, hash}, {hash, key.start_us}};
    for (size_t m = 0; m < LEARNER_MEMORIES; m++) {
        struct learner_memory *memory = &learner->memories[m];
        bool is_replaced = false;
        for (uint32_t h = 0; h < learner->hypotheses_count; h++)
            is_replaced |= examples_remove(&memory->examples[h], ranks[m][0], ranks[m][1]);
        if (truth >= 0) examples_add(&memory->examples[truth], ranks[m][0], ranks[m][1], inputs);
        memory->owed += (truth >= 0 || is_replaced) && memory->owed < UINT32_MAX;
    }
}

/* With u even from 0 to 1, a recent example is drawn at the share u^4 of their ages, so half are among the newest sixteenth.
 * Returns whether there is any. */
static bool learner_draw(struct learner *learner, size_t m, struct sample *ret_sample) {
    uint64_t dice = learner->dice;
    uint32_t rows = 0;
    ret_sample->hypotheses_count = learner->hypotheses_count;
    for (uint32_t h = 0; h < learner->hypotheses_count; h++) {
        const struct examples *examples = &learner->memories[m].examples[h];
        const uint32_t count = examples->count < SAMPLE_ROWS ? examples->count : SAMPLE_ROWS;
        for (uint32_t i = 0; i < count; i++) {
            const uint64_t u = dice_next(&dice) >> 32, square = u * u >> 32;
            const uint64_t share = m == LEARNER_RECENT ? square * square >> 32 : u;
            ret_sample->rows[h][i] = examples_from_top(examples, dice_scale(share, examples->count));
        }
        rows += ret_sample->counts[h] = count;
    }
    learner->dice = dice;
    return rows > 0;
}

/* A column that never changes, such as a serial number, would only waste the trees' tries. */
static void learner_choose(const struct learner *learner, const struct sample *sample,
                           struct forest_choice *ret_choice) {
    ret_choice->count = 0;
    ret_choice->has_clock = false;
    for (uint32_t h = 0; h < sample->hypotheses_count; h++)
        ret_choice->has_clock |= sample->counts[h] > 0 && sample->rows[h][0][0] + sample->rows[h][0][1] > 0;
    for (uint32_t s = 0; s + 1 < learner->blocks; s++)
        if (linear_sees_change(&learner->linear, s)) ret_choice->sensors[ret_choice->count++] = (uint16_t)(s + 1);
}

/* The first answer grows a whole forest. */
void learner_fit(struct learner *learner) {
    struct sample sample;
    struct forest_choice choice;
    for (size_t m = 0; m < LEARNER_MEMORIES; m++) {
        struct learner_memory *memory = &learner->memories[m];
        const uint32_t earned = memory->owed / learner_answers_per_tree[m];
        const bool is_first = memory->forest.trees_count == 0 && memory->owed > 0;
        memory->owed %= learner_answers_per_tree[m];
        for (uint32_t i = 0; i < FOREST_TREES && (is_first || i < earned) && learner_draw(learner, m, &sample); i++) {
            if (m == LEARNER_RECENT) linear_fit(&learner->linear, &sample);
            learner_choose(learner, &sample, &choice);
            forest_grow(&memory->forest, &sample, &choice, &learner->dice);
        }
    }
}

/* Reporting. */

void learner_report(const struct learner *learner, const float *inputs, double *ret_logliks) {
    const uint32_t count = learner->hypotheses_count;
    float shares[CREDIMUS_TRACK_HYPOTHESES_MAX];
    double products[CREDIMUS_TRACK_HYPOTHESES_MAX], most = 0;
    linear_shares(&learner->linear, inputs, shares);
    for (uint32_t h = 0; h < count; h++) products[h] = shares[h] + LEARNER_LINEAR_FLOOR;
    for (const struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++) {
        if (it->forest.trees_count == 0) continue;
        forest_shares(&it->forest, inputs, shares);
        for (uint32_t h = 0; h < count; h++) products[h] *= shares[h] + LEARNER_FOREST_FLOOR;
    }
    for (uint32_t h = 0; h < count; h++) most = products[h] > most ? products[h] : most;
    for (uint32_t h = 0; h < count; h++)
        ret_logliks[h] = products[h] == most ? 0 : LEARNER_GAIN / LEARNER_PARTS * log(products[h] / most);
}

/* Storing. */

bool learner_is_new(const struct learner *learner) {
    uint32_t examples = 0;
    for (const struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++)
        for (uint32_t h = 0; h < learner->hypotheses_count; h++) examples += it->examples[h].count;
    return examples == 0;
}

void learner_save(const struct learner *learner, struct writer *writer) {
    stored_put_u32(writer, learner->blocks);
    stored_put_u64(writer, learner->dice);
    for (const struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++) {
        stored_put_u32(writer, it->owed);
        for (uint32_t h = 0; h < learner->hypotheses_count; h++)
            examples_save(&it->examples[h], learner->blocks, writer);
        forest_save(&it->forest, writer);
    }
    linear_save(&learner->linear, writer);
}

enum status learner_load(struct learner *learner, struct reader *reader) {
    uint32_t blocks;
    TRY(stored_take_count(reader, learner->blocks, &blocks));
    TRY(reader_u64(reader, &learner->dice));
    if (blocks == 0) return STATUS_BAD_VALUE;
    for (struct learner_memory *it = learner->memories; it < learner->memories + LEARNER_MEMORIES; it++) {
        TRY(reader_u32(reader, &it->owed));
        for (uint32_t h = 0; h < learner->hypotheses_count; h++) TRY(examples_load(&it->examples[h], blocks, reader));
        TRY(forest_load(&it->forest, blocks, reader));
    }
    return linear_load(&learner->linear, blocks - 1, reader);
}
