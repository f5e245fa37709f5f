#include "reader/guess/row_order.h"

#include "base/num.h"
#include "crypto/short_hash.h"
#include "text/array.h"

/* Among fewer rows, small numbers come again by chance. */
enum { ROW_ORDER_SHARED_MIN = 8 };

uint64_t row_order_hash(struct slice text) {
    uint64_t hash = text.bytes;
    for (size_t at = 0; at < text.bytes; at += sizeof hash) {
        uint64_t word = 0;
        memcpy(&word, text.data + at, num_min_size(sizeof word, text.bytes - at));
        hash = short_hash_fold(hash, word);
    }
    return short_hash_fold(hash, 0);
}

static bool row_order_keeps(unsigned zeros, uint64_t value) { return zeros < 64 && value <= UINT64_MAX >> zeros; }

void row_order_add(struct row_order *order, struct slice value, uint64_t place, uint64_t line) {
    const uint64_t hash = row_order_hash(value);
    order->rows++;
    order->values += hash;
    order->pairs += short_hash_fold(hash, place);
    if (row_order_keeps(order->zeros, hash)) order->marks[order->count++] = (struct row_mark){hash, place, line};
    while (order->count == ROW_ORDER_MARKS) {
        order->zeros++;
        order->count = 0;
        for (uint32_t i = 0; i < ROW_ORDER_MARKS; i++)
            if (row_order_keeps(order->zeros, order->marks[i].value)) order->marks[order->count++] = order->marks[i];
    }
}

static int row_order_compare(const void *a, const void *b) {
    const struct row_mark *left = a, *right = b;
    return (left->value > right->value) - (left->value < right->value);
}

void row_order_finish(struct row_order *order) {
    array_sort(order->marks, order->count, sizeof *order->marks, row_order_compare);
}

static bool row_order_is_unique(const struct row_order *order, const struct row_mark *mark) {
    return (mark == order->marks || mark[-1].value != mark->value) &&
           (mark + 1 == order->marks + order->count || mark[1].value != mark->value);
}

static uint32_t row_order_count(const struct row_order *order, unsigned zeros) {
    uint32_t count = 0;
    while (count < order->count && row_order_keeps(zeros, order->marks[count].value)) count++;
    return count;
}

bool row_order_differs(const struct row_order *earlier, const struct row_order *later, bool is_telling,
                       uint64_t *ret_line) {
    const size_t compared =
        num_min_size(row_order_count(earlier, later->zeros), row_order_count(later, earlier->zeros));
    uint64_t line = UINT64_MAX;
    size_t shared = 0;
    for (const struct row_mark *mark = later->marks; mark < later->marks + later->count; mark++) {
        const struct row_mark *other = bsearch(mark, earlier->marks, earlier->count, sizeof *mark, row_order_compare);
        if (other == NULL || !row_order_is_unique(earlier, other) || !row_order_is_unique(later, mark)) continue;
        shared++;
        if (other->place != mark->place) line = num_min_u64(line, mark->line);
    }
    const bool is_permuted = earlier->values == later->values && earlier->pairs != later->pairs &&
                             (is_telling || (shared == later->rows && shared > 2));
    if (!is_permuted && (line == UINT64_MAX || shared < ROW_ORDER_SHARED_MIN || 2 * shared < compared)) return false;
    if (line != UINT64_MAX) *ret_line = line;
    return true;
}
