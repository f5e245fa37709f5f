/* Finds the column of a table whose values are subjects (formats/table/table_layout.h). A name only decides between columns
 * that hold them. */
#include <limits.h>

#include "crypto/sha256.h"
#include "formats/table/table_layout.h"
#include "reader/field/typed.h"
#include "text/words.h"

/* Names that say "this is it", and then names of kinds. */
#define SUBJECTS_EXPLICIT "subject|thing|indicator|ioc|value|ioc value|indicator value|observable"
enum { SUBJECTS_FREE = 2, SUBJECTS_EXPLICIT_COUNT = 8, SUBJECTS_UNNAMED = 100 };

int table_subject_rank(struct slice name) {
    return words_rank(name,
                      SUBJECTS_EXPLICIT "|domain|url|ip|hash|sha 256|sha 256 hash|sha 1|md5|ip address|dst ip|cidr");
}

/* A reference, a file's name or a victim's address is spelled like a subject, but is none. */
static bool subjects_is_aside(struct slice name) {
    return typed_names_other(name) || words_are(name, "file|source url|report url|blog url") ||
           words_occur(
               name,
               "ref|refs|reference*|link|links|permalink|contact|abuse|victim|report|reporter|comment*|note|notes|description|context");
}

static bool subjects_are_held(const struct table_layout *layout, uint32_t i) {
    const struct column_sample *sample = &layout->sample.columns[i];
    int rank = table_subject_rank(layout->columns[i].name);
    if (rank >= 0 && sample->indicators > 0) return true;
    /* Beside a column of types, most values may be of other types. */
    bool is_typed = layout->has[COLUMN_TYPE] && 2 * sample->filled > layout->sample.rows &&
                    5 * sample->indicators > sample->filled;
    return sample_is_most(sample, sample->indicators) || is_typed;
}

bool table_is_rival(const struct table_layout *layout, uint32_t column) {
    return layout->roles[column] == COLUMN_REMARK && !layout->is_given[column] && !layout->is_spare[column] &&
           subjects_are_held(layout, column) && !subjects_is_aside(layout->columns[column].name) &&
           !sample_is_most(&layout->sample.columns[column], layout->sample.columns[column].hosts);
}

static bool subjects_are_hashes(const struct table_layout *layout, uint32_t i) {
    return sample_is_most(&layout->sample.columns[i], layout->sample.columns[i].kinds[SUBJECT_HASH]);
}

/* Lower is better. */
static int subjects_rank(const struct table_layout *layout, uint32_t i) {
    int rank = table_subject_rank(layout->columns[i].name);
    return rank >= 0 ? rank : SUBJECTS_UNNAMED;
}

static uint32_t subjects_hash_strength(const struct table_layout *layout, uint32_t i) {
    uint32_t bytes = layout->sample.columns[i].hash_bytes;
    return bytes == 2 * HASH_BYTES ? UINT32_MAX : bytes;
}

/* Hashes of different lengths in one row are those of one file. */
static void subjects_keep_strongest_hash(struct table_layout *layout) {
    for (uint32_t i = 0; i < layout->width; i++) {
        if (!table_is_rival(layout, i) || !subjects_are_hashes(layout, i) ||
            subjects_rank(layout, i) < SUBJECTS_EXPLICIT_COUNT || words_are(layout->columns[i].name, "hash"))
            continue;
        for (uint32_t k = 0; k < layout->width; k++)
            layout->is_spare[i] |= table_is_rival(layout, k) && subjects_are_hashes(layout, k) &&
                                   subjects_hash_strength(layout, k) > subjects_hash_strength(layout, i);
    }
}

/* The column that is best by its name, unless another is as good or holds more. */
static bool subjects_choose(const struct table_layout *layout, uint32_t *ret_best, uint32_t *ret_count) {
    uint32_t best = 0, count = 0;
    for (uint32_t i = 0; i < layout->width; i++) {
        if (!table_is_rival(layout, i)) continue;
        if (count++ == 0 || subjects_rank(layout, i) < subjects_rank(layout, best)) best = i;
    }
    *ret_best = best;
    *ret_count = count;
    for (uint32_t i = 0; i < layout->width && count > 1 && subjects_rank(layout, best) >= SUBJECTS_EXPLICIT_COUNT;
         i++) {
        if (i == best || !table_is_rival(layout, i)) continue;
        bool is_end =
            words_occur(layout->columns[best].name, "dst") && layout->sample.columns[i].kinds[SUBJECT_ADDRESS] > 0;
        if (is_end || subjects_rank(layout, i) == subjects_rank(layout, best) ||
            layout->sample.columns[i].indicators > layout->sample.columns[best].indicators + layout->sample.rows / 10)
            return false;
    }
    return count > 0;
}

static enum status subjects_refuse(const struct table_layout *layout, uint32_t rivals, uint64_t line,
                                   struct blame *ret_blame) {
    enum { ADVISED_MAX = 6 };
    uint32_t advised = 0;
    (void)blame_line(ret_blame, line, STATUS_MISSING,
                     rivals > 1 ? "several columns hold indicators; choose one or more of:"
                                : "no column is known to hold subjects; choose one of:");
    for (uint32_t i = 0; i < layout->width && advised < ADVISED_MAX; i++) {
        if (rivals > 1 ? !table_is_rival(layout, i) : !subjects_are_held(layout, i)) continue;
        advice_add(ret_blame, " ");
        advice_column(ret_blame, COLUMN_SUBJECT, layout->columns[i]);
        advised++;
    }
    if (advised > 0) return STATUS_MISSING;
    (void)blame_line(ret_blame, line, STATUS_MISSING,
                     "no column holds addresses, domains, URLs or hashes, so this is a table of an unknown kind; ");
    for (uint32_t i = 0; i < layout->width; i++) {
        if (!sample_is_most(&layout->sample.columns[i], layout->sample.columns[i].truths) ||
            layout->roles[i] != COLUMN_REMARK)
            continue;
        advice_add(ret_blame, "for a sensor's alarms, add ");
        advice_column(ret_blame, COLUMN_REPORT, layout->columns[i]);
        return STATUS_MISSING;
    }
    advice_add(
        ret_blame,
        "name a column of alarms with --column report=NAME, or one of other subjects with --column thing=NAME");
    return STATUS_MISSING;
}

/* Without indicators, a column that is named like a subject holds any text, but neither types nor measurements. */
static enum status subjects_find_things(struct table_layout *layout, uint64_t line, struct blame *ret_blame) {
    int best_rank = INT_MAX;
    uint32_t best = 0;
    for (uint32_t i = 0; i < layout->width; i++) {
        const struct column_sample *sample = &layout->sample.columns[i];
        int rank = layout->roles[i] == COLUMN_REMARK && !layout->is_given[i]
                       ? table_subject_rank(layout->columns[i].name)
                       : -1;
        if (rank >= SUBJECTS_FREE && sample_is_most(sample, sample->numbers)) {
            if (layout->has[COLUMN_REPORT]) continue;
            (void)blame_line(
                ret_blame, line, STATUS_BAD_TYPE,
                "the subjects would be numbers; readings go to a question about a number, with --question ID and neither --ask nor --model; if the numbers are names, add ");
            advice_column(ret_blame, COLUMN_THING, layout->columns[i]);
            return STATUS_BAD_TYPE;
        }
        if (rank < 0 || rank >= best_rank) continue;
        best_rank = rank;
        best = i;
    }
    if (best_rank == INT_MAX)
        return layout->has[COLUMN_REPORT] ? STATUS_OK : subjects_refuse(layout, 0, line, ret_blame);
    bool is_free = best_rank < SUBJECTS_EXPLICIT_COUNT && !layout->has[COLUMN_TYPE];
    table_layout_set(layout, best, is_free || layout->has[COLUMN_REPORT] ? COLUMN_THING : COLUMN_SUBJECT);
    return STATUS_OK;
}

/* A logger's table is about what its subject column or the command names, whatever addresses it mentions. */
static bool subjects_are_beside_the_point(const struct table_layout *layout) {
    for (uint32_t i = 0; i < layout->width; i++)
        if (table_is_rival(layout, i) && table_subject_rank(layout->columns[i].name) >= 0) return false;
    for (uint32_t i = 0; i < layout->width; i++)
        if (words_are(layout->columns[i].name, "thing") && !layout->is_given[i]) return true;
    return layout->has[COLUMN_REPORT] && !layout->has[COLUMN_TYPE];
}

enum status table_find_subjects(struct table_layout *layout, uint64_t line, struct blame *ret_blame) {
    uint32_t best, rivals;
    if (layout->has[COLUMN_SUBJECT] || layout->has[COLUMN_THING]) return STATUS_OK;
    if (subjects_are_beside_the_point(layout)) return subjects_find_things(layout, line, ret_blame);
    subjects_keep_strongest_hash(layout);
    if (!subjects_choose(layout, &best, &rivals))
        return rivals > 0 ? subjects_refuse(layout, rivals, line, ret_blame)
                          : subjects_find_things(layout, line, ret_blame);
    bool is_free = subjects_rank(layout, best) < SUBJECTS_FREE && !layout->has[COLUMN_TYPE];
    table_layout_set(layout, best, is_free ? COLUMN_THING : COLUMN_SUBJECT);
    for (uint32_t i = 0; i < layout->width && !subjects_are_hashes(layout, best); i++) layout->is_spare[i] = false;
    return STATUS_OK;
}
