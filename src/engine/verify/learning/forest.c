#include "learning/forest.h"

#include <float.h>

#include "learning/memory.h"
#include "learning/stored.h"

enum { FOREST_HYPOTHESES_MAX = CREDIMUS_TRACK_HYPOTHESES_MAX };
/* A node with fewer examples is a leaf. The depth bounds the stack, and the time of a report. */
enum { FOREST_SPLIT_MIN = 16, FOREST_DEPTH_MAX = 24 };
/* Chances in 256: that a node tries the clock instead of a sensor, and that it considers each of that block's inputs. */
enum { FOREST_CLOCK_CHANCE = 20, FOREST_INPUT_CHANCE = 160 };
/* A node tries one block, and one more for every so many sensors. */
enum { FOREST_SENSORS_PER_TRY = 6 };
/* share = (weight of the hypothesis + FOREST_LEAN * parent's share) / (weight of all + FOREST_LEAN) */
#define FOREST_LEAN 6.0F

/* No split leaves a side empty. */
static size_t forest_nodes_max(const struct forest *forest) { return 2 * SAMPLE_ROWS * forest->hypotheses_count; }
_Static_assert(2 * SAMPLE_ROWS * FOREST_HYPOTHESES_MAX <= UINT16_MAX && INPUTS_MAX <= UINT16_MAX, "a node is small");

bool forest_open(struct forest *forest, uint32_t hypotheses_count, const struct credimus_heap *heap) {
    *forest = (struct forest){.hypotheses_count = hypotheses_count};
    const size_t nodes = FOREST_TREES * forest_nodes_max(forest);
    forest->nodes = memory_resize(heap, NULL, nodes, sizeof *forest->nodes);
    forest->shares = memory_resize(heap, NULL, nodes, hypotheses_count * sizeof *forest->shares);
    return forest->nodes != NULL && forest->shares != NULL;
}

void forest_close(struct forest *forest, const struct credimus_heap *heap) {
    heap->release(forest->nodes);
    heap->release(forest->shares);
}

/* Growing. */

/* A node that is still to be made, with its rows of each hypothesis. */
struct forest_branch {
    uint16_t node, parent, depth;
    uint8_t begin[FOREST_HYPOTHESES_MAX], end[FOREST_HYPOTHESES_MAX];
};
_Static_assert(SAMPLE_ROWS <= UINT8_MAX, "a range fits two bytes");

struct forest_growth {
    struct sample *sample;
    const struct forest_choice *choice;
    uint64_t dice;
    struct forest_node *nodes;
    float *shares;
    float weights[FOREST_HYPOTHESES_MAX]; /* of one example */
};

struct forest_split {
    float purity, cut;
    uint32_t input;
};

static const float *forest_row_at(const struct sample *sample, const struct forest_branch *branch, uint32_t at) {
    uint32_t h = 0;
    for (; at >= (uint32_t)(branch->end[h] - branch->begin[h]); h++)
        at -= (uint32_t)(branch->end[h] - branch->begin[h]);
    return sample->rows[h][branch->begin[h] + at];
}

/* Tries a random cut on each input of a block. With w the weight of each hypothesis on a side, Gini's purity is the sum over both sides of
 * sum(w^2) / sum(w). */
static void forest_try_block(struct forest_growth *growth, const struct forest_branch *branch, uint32_t rows,
                             uint32_t block, struct forest_split *best) {
    const struct sample *sample = growth->sample;
    const size_t low = block * INPUTS_PER_BLOCK, high = low + LANES;
    const uint64_t pair = dice_next(&growth->dice), chances = dice_next(&growth->dice);
    const float *one = forest_row_at(sample, branch, dice_scale(pair, rows)),
                *other = forest_row_at(sample, branch, dice_scale(pair >> 32, rows));
    const lanes cuts[2] = {(lanes_at(one + low) + lanes_at(other + low)) / 2,
                           (lanes_at(one + high) + lanes_at(other + high)) / 2};
    lanes below[2] = {0}, above[2] = {0}, below_squares[2] = {0}, above_squares[2] = {0};
    for (uint32_t h = 0; h < sample->hypotheses_count; h++) {
        lanes_mask counts[2] = {0};
        for (uint32_t i = branch->begin[h]; i < branch->end[h]; i++) {
            counts[0] -= lanes_at(sample->rows[h][i] + low) <= cuts[0];
            counts[1] -= lanes_at(sample->rows[h][i] + high) <= cuts[1];
        }
        for (size_t half = 0; half < 2; half++) {
            const lanes count = __builtin_convertvector(counts[half], lanes), left = count * growth->weights[h],
                        right = ((float)(branch->end[h] - branch->begin[h]) - count) * growth->weights[h];
            below[half] += left;
            above[half] += right;
            below_squares[half] += left * left;
            above_squares[half] += right * right;
        }
    }
    for (uint32_t half = 0; half < 2; half++) {
        const lanes purities =
            lanes_choose(below[half] * above[half] > 0,
                         below_squares[half] / below[half] + above_squares[half] / above[half], (lanes){0});
        for (uint32_t lane = 0, i = half * LANES; lane < LANES; lane++, i++) {
            const float purity = (uint8_t)(chances >> 8 * i) < FOREST_INPUT_CHANCE ? purities[lane] : 0;
            if (purity > best->purity) *best = (struct forest_split){purity, cuts[half][lane], (uint32_t)low + i};
        }
    }
}

/* A purity of 0: it has found none, in one try more than its due. */
static struct forest_split forest_find_split(struct forest_growth *growth, const struct forest_branch *branch,
                                             uint32_t rows) {
    const struct forest_choice *choice = growth->choice;
    const uint32_t tries = 1 + choice->count / FOREST_SENSORS_PER_TRY;
    struct forest_split best = {0};
    for (uint32_t i = 0; choice->count > 0 && i < tries + (best.purity == 0); i++) {
        const uint64_t bits = dice_next(&growth->dice);
        const bool is_clock = choice->has_clock && bits >> 56 < FOREST_CLOCK_CHANCE;
        forest_try_block(growth, branch, rows, is_clock ? 0 : choice->sensors[dice_scale(bits, choice->count)],
                         &best);
    }
    return best;
}

/* Makes the branch a leaf. Returns its rows, or 0 if they all have one hypothesis. */
static uint32_t forest_make_leaf(const struct forest_growth *growth, const struct forest_branch *branch) {
    const uint32_t count = growth->sample->hypotheses_count;
    float weights[FOREST_HYPOTHESES_MAX], total = FOREST_LEAN;
    uint32_t rows = 0, present = 0;
    for (uint32_t h = 0; h < count; h++) {
        const uint32_t own = (uint32_t)(branch->end[h] - branch->begin[h]);
        weights[h] = (float)own * growth->weights[h];
        total += weights[h];
        rows += own;
        present += own > 0;
    }
    for (uint32_t h = 0; h < count; h++)
        growth->shares[branch->node * count + h] =
            (weights[h] + FOREST_LEAN * growth->shares[branch->parent * count + h]) / total;
    growth->nodes[branch->node] = (struct forest_node){FLT_MAX, 0, branch->node};
    return present > 1 ? rows : 0;
}

/* Moves the rows that are not above the cut to the front, without a branch that the processor could mispredict. */
static uint8_t forest_partition(const float **rows, uint32_t begin, uint32_t end, struct forest_split split) {
    uint32_t middle = begin;
    for (uint32_t i = begin; i < end; i++) {
        const float *row = rows[i];
        rows[i] = rows[middle];
        rows[middle] = row;
        middle += row[split.input] <= split.cut;
    }
    return (uint8_t)middle;
}

/* Returns the number of nodes. */
static uint32_t forest_grow_from(struct forest_growth *growth, const struct forest_branch *root) {
    struct forest_branch stack[FOREST_DEPTH_MAX + 1];
    uint16_t nodes_count = 1;
    stack[0] = *root;
    for (uint32_t height = 1; height > 0;) {
        struct forest_branch *left = &stack[height - 1];
        const uint32_t rows = forest_make_leaf(growth, left);
        const struct forest_split split = rows >= FOREST_SPLIT_MIN && left->depth < FOREST_DEPTH_MAX
                                              ? forest_find_split(growth, left, rows)
                                              : (struct forest_split){0};
        if (split.purity == 0) {
            height--;
            continue;
        }
        struct forest_branch *right = &stack[height++];
        growth->nodes[left->node] = (struct forest_node){split.cut, (uint16_t)split.input, nodes_count};
        left->parent = left->node;
        left->depth++;
        *right = *left;
        left->node = nodes_count++;
        right->node = nodes_count++;
        for (uint32_t h = 0; h < growth->sample->hypotheses_count; h++)
            left->end[h] = right->begin[h] =
                forest_partition(growth->sample->rows[h], left->begin[h], right->end[h], split);
    }
    return nodes_count;
}

void forest_grow(struct forest *forest, struct sample *sample, const struct forest_choice *choice, uint64_t *dice) {
    const uint32_t count = forest->hypotheses_count, tree = forest->oldest;
    const size_t first = tree * forest_nodes_max(forest);
    struct forest_growth growth = {sample, choice, *dice, forest->nodes + first, forest->shares + first * count, {0}};
    struct forest_branch root = {0};
    uint32_t rows = 0, present = 0;
    for (uint32_t h = 0; h < count; h++) {
        rows += sample->counts[h];
        present += sample->counts[h] > 0;
    }
    for (uint32_t h = 0; h < count; h++) {
        root.end[h] = (uint8_t)sample->counts[h];
        growth.shares[h] = 1 / (float)count;
        if (sample->counts[h] > 0) growth.weights[h] = (float)rows / (float)(present * sample->counts[h]);
    }
    forest->nodes_counts[tree] = forest_grow_from(&growth, &root);
    forest->oldest = (tree + 1) % FOREST_TREES;
    forest->trees_count += forest->trees_count < FOREST_TREES;
    *dice = growth.dice;
}

/* Walking. */

/* All trees take a step at a time, so the processor overlaps their loads, and only the end of the deepest walk is a surprise to it. */
void forest_shares(const struct forest *forest, const float *inputs, float *ret_shares) {
    const uint32_t count = forest->hypotheses_count, trees = forest->trees_count;
    const size_t stride = forest_nodes_max(forest);
    uint32_t at[FOREST_TREES] = {0};
    for (uint32_t moved = 1; moved != 0;) {
        moved = 0;
        for (uint32_t tree = 0; tree < trees; tree++) {
            const struct forest_node *node = &forest->nodes[tree * stride + at[tree]];
            const uint32_t next = node->child + (uint32_t)(inputs[node->input] > node->cut);
            moved |= next ^ at[tree];
            at[tree] = next;
        }
    }
    for (uint32_t h = 0; h < count; h++) {
        float sum = 0;
        for (uint32_t tree = 0; tree < trees; tree++) sum += forest->shares[(tree * stride + at[tree]) * count + h];
        ret_shares[h] = sum / (float)trees;
    }
}

/* Storing. */

void forest_save(const struct forest *forest, struct writer *writer) {
    stored_put_u32(writer, forest->trees_count);
    stored_put_u32(writer, forest->oldest);
    for (uint32_t tree = 0; tree < forest->trees_count; tree++) {
        const size_t first = tree * forest_nodes_max(forest);
        stored_put_u32(writer, forest->nodes_counts[tree]);
        for (size_t at = first; at < first + forest->nodes_counts[tree]; at++) {
            stored_put_floats(writer, &forest->nodes[at].cut, 1);
            stored_put_u32(writer, forest->nodes[at].input);
            stored_put_u32(writer, forest->nodes[at].child);
            stored_put_floats(writer, forest->shares + at * forest->hypotheses_count, forest->hypotheses_count);
        }
    }
}

/* Children come after their parents, so every walk ends. */
static enum status forest_load_node(struct forest *forest, uint32_t tree, uint32_t number, uint32_t blocks,
                                    struct reader *reader) {
    const size_t at = tree * forest_nodes_max(forest) + number;
    float cut, *shares = forest->shares + at * forest->hypotheses_count;
    uint32_t input, child;
    TRY(stored_take_floats(reader, 1, FLT_MAX, &cut));
    TRY(stored_take_count(reader, blocks * INPUTS_PER_BLOCK - 1, &input));
    TRY(stored_take_count(reader, UINT16_MAX, &child));
    TRY(stored_take_floats(reader, forest->hypotheses_count, 2, shares));
    bool is_sound = child == number ? cut == FLT_MAX : child > number && child + 1 < forest->nodes_counts[tree];
    for (uint32_t h = 0; h < forest->hypotheses_count; h++) is_sound &= shares[h] >= 0;
    forest->nodes[at] = (struct forest_node){cut, (uint16_t)input, (uint16_t)child};
    return is_sound ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status forest_load(struct forest *forest, uint32_t blocks, struct reader *reader) {
    TRY(stored_take_count(reader, FOREST_TREES, &forest->trees_count));
    TRY(stored_take_count(reader, FOREST_TREES - 1, &forest->oldest));
    if (forest->trees_count < FOREST_TREES && forest->oldest != forest->trees_count) return STATUS_BAD_VALUE;
    for (uint32_t tree = 0; tree < forest->trees_count; tree++) {
        TRY(stored_take_count(reader, (uint32_t)forest_nodes_max(forest), &forest->nodes_counts[tree]));
        if (forest->nodes_counts[tree] == 0) return STATUS_BAD_VALUE;
        for (uint32_t number = 0; number < forest->nodes_counts[tree]; number++)
            TRY(forest_load_node(forest, tree, number, blocks, reader));
    }
    return STATUS_OK;
}
