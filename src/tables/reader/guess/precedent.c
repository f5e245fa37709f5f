#include "reader/guess/precedent.h"

#include "crypto/short_hash.h"
#include "reader/guess/layout.h"
#include "reader/guess/survey.h"

static uint64_t precedent_name(struct column column) {
    return column.name.bytes > 0 ? short_hash(NULL, column.name) : column.number;
}

static const struct precedent_column *precedent_find(const struct precedent *precedent, struct column column) {
    for (uint64_t i = 0, name = precedent_name(column); precedent != NULL && i < precedent->count; i++)
        if (precedent->columns[i].name == name) return &precedent->columns[i];
    return NULL;
}

static bool precedent_counts(enum column_role role) {
    return role == COLUMN_CONFIDENCE || (role >= COLUMN_LLR && role <= COLUMN_VOTE);
}

void precedent_set(const struct evidence_row *row, struct precedent *ret_precedent) {
    const struct vote_layout *layout = &row->layout;
    ret_precedent->count = row->record->form == NULL ? row->record->count : 0;
    ret_precedent->spreads = row->spreads;
    ret_precedent->scale = layout->scale;
    for (uint32_t i = 0; i < ret_precedent->count; i++)
        ret_precedent->columns[i] = (struct precedent_column){
            .name = precedent_name(row->record->columns[i]),
            .role = row->roles[i],
            .affirmed = layout->classes[i],
            .owner = layout->owners[i],
            .is_spread = row->is_spread[i],
            .is_unused = row->roles[i] <= COLUMN_IGNORE && row->surveyed[i]->filled > 0 && !layout->is_watched[i],
            .has_fractions = row->surveyed[i]->fractions > 0,
            .may_be_confidence = survey_may_be_confidence(row->surveyed[i])};
}

void precedent_inform(const struct precedent *precedent, struct survey *survey) {
    for (struct survey_column *column = survey->columns; column < survey->columns + survey->count; column++) {
        const struct precedent_column *known = precedent_find(precedent, column->column);
        if (known == NULL || (column->filled > 0 && !survey_is_numeric(column))) continue;
        if (known->has_fractions && column->fractions == 0) column->fractions = 1;
        if (known->has_fractions && !known->may_be_confidence) column->was_low = true;
    }
}

/* Whether the row has all the columns that counted. Otherwise another program wrote it, and its headings mean what they say. */
static bool precedent_applies(const struct precedent *precedent, const struct evidence_row *row) {
    uint32_t counted = 0, found = 0;
    for (uint32_t i = 0; precedent != NULL && i < precedent->count; i++)
        counted += precedent_counts(precedent->columns[i].role);
    for (uint32_t i = 0; i < row->record->count && counted > 0; i++) {
        const struct precedent_column *known = precedent_find(precedent, row->record->columns[i]);
        found += known != NULL && precedent_counts(known->role);
    }
    return counted > 0 && found == counted;
}

void precedent_give_roles(const struct precedent *precedent, struct evidence_row *row) {
    if (!precedent_applies(precedent, row)) return;
    row->layout.has_precedent = true;
    for (uint32_t i = 0; i < row->record->count; i++) {
        const struct precedent_column *known = precedent_find(precedent, row->record->columns[i]);
        enum column_role role = row->roles[i];
        if (row->is_given[i] || role == COLUMN_LOGLIK || role == COLUMN_SUBJECT || role == COLUMN_MARKING) continue;
        if (known != NULL ? known->is_unused
                          : row->surveyed[i]->kind == HEADING_PREDICTION ||
                                (row->surveyed[i]->kind == HEADING_SCORE && survey_is_numeric(row->surveyed[i]))) {
            layout_assign(row, i, COLUMN_REMARK);
            row->layout.is_aside[i] = true;
        } else if (known != NULL && known->role > COLUMN_IGNORE && known->role != COLUMN_LOGLIK &&
                   (known->role != COLUMN_SUBJECT || !row->has[COLUMN_SUBJECT])) {
            layout_assign(row, i, known->role);
            if (known->is_spread) row_spread(row, i, known->role);
        }
    }
    layout_recount(row);
}

/* Scores for all classes show their scale by their sum, and a confidence by its size. */
static bool precedent_lends_scale(const struct precedent *precedent, const struct evidence_row *row,
                                  bool is_confidence) {
    if (row->layout.shape == LAYOUT_COLUMNS || row->layout.shape == LAYOUT_LIST) return false;
    if (precedent->scale == SCALE_PERCENTAGES) return !is_confidence && row->layout.scale == SCALE_UNKNOWN;
    for (uint32_t i = 0; i < row->record->count; i++)
        if (precedent_counts(row->roles[i]) && row->surveyed[i]->large + row->surveyed[i]->negatives > 0)
            return false;
    return precedent->scale == SCALE_PROBABILITIES;
}

enum status precedent_give_numbers(const struct precedent *precedent, struct evidence_row *row,
                                   struct blame *ret_blame) {
    struct vote_layout *layout = &row->layout;
    bool is_confidence = false, is_shared = false;
    for (uint32_t i = 0; i < row->record->count && precedent != NULL; i++) {
        const struct precedent_column *known = precedent_find(precedent, row->record->columns[i]);
        if (!precedent_counts(row->roles[i])) continue;
        if (known != NULL ? known->is_unused
                          : layout->has_precedent && precedent->spreads <= 1 &&
                                (layout->shape == LAYOUT_LABELS || row->spreads > 1))
            return layout_refuse(
                row, i, "would count here, but does not in the known cases; give both files the same columns, or add",
                COLUMN_IGNORE, ret_blame);
        if (known == NULL || known->role != row->roles[i]) continue;
        layout->classes[i] = known->affirmed;
        layout->owners[i] = known->owner;
        is_shared |= known->role != COLUMN_VOTE || known->has_fractions;
        is_confidence |= known->may_be_confidence && known->role != COLUMN_VOTE;
    }
    if (is_shared && precedent_lends_scale(precedent, row, is_confidence)) {
        layout->scale = precedent->scale;
        layout->is_shifted = false;
    }
    return STATUS_OK;
}
