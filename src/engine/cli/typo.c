#include "cli/typo.h"

#include <stdint.h>
#include <string.h>

#include "base/num.h"

/* No command or option is longer; and from this length on, two slips still leave a word recognisable. */
enum { TYPO_BYTES_MAX = 32, TYPO_LONG_BYTES = 7 };

/* Optimal string alignment: insertions, deletions, substitutions and swaps of neighbours. */
static size_t typo_edits(const char *a, const char *b) {
    size_t a_bytes = strlen(a), b_bytes = strlen(b);
    size_t edits[TYPO_BYTES_MAX + 1][TYPO_BYTES_MAX + 1] = {0};
    if (a_bytes > TYPO_BYTES_MAX || b_bytes > TYPO_BYTES_MAX) return SIZE_MAX;
    for (size_t j = 0; j <= b_bytes; j++) edits[0][j] = j;
    for (size_t i = 1; i <= a_bytes; i++) {
        edits[i][0] = i;
        for (size_t j = 1; j <= b_bytes; j++) {
            size_t least = num_min_size(edits[i - 1][j], edits[i][j - 1]) + 1;
            least = num_min_size(least, edits[i - 1][j - 1] + (a[i - 1] != b[j - 1]));
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                least = num_min_size(least, edits[i - 2][j - 2] + 1);
            edits[i][j] = least;
        }
    }
    return edits[a_bytes][b_bytes];
}

void typo_offer(struct typo *typo, const char *known) {
    size_t edits = typo_edits(typo->typed, known);
    size_t allowed = strlen(known) >= TYPO_LONG_BYTES ? 2 : 1;
    if (edits > allowed || (typo->nearest != NULL && edits >= typo->edits)) return;
    typo->nearest = known;
    typo->edits = edits;
}
