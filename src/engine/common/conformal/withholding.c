#include "conformal/withholding.h"

#include "base/num.h"

/* A single class has few tests, and an answer or two can be slips of the checker's. So its mistakes must be more than chance
 * explains: at least three, and ahead by 1.4 standard deviations. */
static bool withholding_prevail(uint64_t mistakes, uint64_t others) {
    return mistakes >= 3 && mistakes > others && (mistakes - others) * (mistakes - others) >= 2 * (mistakes + others);
}

void withholding_test(struct withholding_tally *tally, uint32_t truth, int8_t verdict) {
    struct withholding_class *class = &tally->classes[truth];
    if (verdict < 0) {
        class->undecided++;
        tally->tested_undecided++;
    } else if ((uint32_t)verdict == truth) {
        class->found++;
    } else {
        class->missed++;
        class->taken_for |= UINT64_C(1) << verdict;
        tally->classes[verdict].mistaken++;
    }
}

bool withholding_is_missed(const struct withholding_tally *tally, uint32_t class) {
    const struct withholding_class *its = &tally->classes[class];
    if (its->missed <= its->found) return false;
    const uint64_t reached =
        its->labels + (uint64_t)tally->undecided * its->undecided / num_max_u64(tally->tested_undecided, 1);
    return 2 * reached * tally->answered < (uint64_t)tally->cases * its->hits && tally->verdicts > reached;
}

struct withholding withholding_find(const struct withholding_tally *tally, uint32_t classes, bool is_by_class) {
    struct withholding found = {0};
    uint32_t right = 0, wrong = 0;
    for (uint32_t c = 0; c < classes; c++) {
        const struct withholding_class *class = &tally->classes[c];
        right += class->found;
        wrong += class->mistaken;
        if (!is_by_class && withholding_prevail(class->mistaken, class->found))
            found.mostly_wrong |= UINT64_C(1) << c;
        if (!withholding_prevail(class->missed, class->found + class->undecided) || !withholding_is_missed(tally, c))
            continue;
        found.missed |= UINT64_C(1) << c;
        found.doubted |= class->taken_for;
    }
    if (wrong > 0 && wrong >= right) found.mostly_wrong = UINT64_MAX >> (64 - classes);
    found.doubted |= found.mostly_wrong;
    return found;
}
