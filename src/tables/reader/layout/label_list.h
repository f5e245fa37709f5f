/* The labels that one file has had, each with the class that it was read as. A saved layout lists them, so that tomorrow no word or digit has to be
 * interpreted. Private to this room. */
#ifndef READER_LABEL_LIST_H
#define READER_LABEL_LIST_H

#include <jansson.h>

#include "reader/evidence/prediction.h"
#include "reader/field/guide.h"
#include "text/dictionary.h"

/* In a draft, this stands for a role or a class that the user must fill in. */
#define LABEL_LIST_OPEN "?"
/* In place of a class, beside PLAIN_NO_VOTE for a label that abstains. */
#define LABEL_LIST_UNKNOWN (PLAIN_NO_VOTE - 1)

/* All zeros is empty. */
struct label_list {
    struct dictionary listed;
    /* Under a layout of version 1: the labels that are no class's exact name, and how those were read that are no spelling of one either. */
    struct dictionary inexact;
    char interpreted[256];
    uint64_t interpreted_line; /* of the first of those */
};

/* Whether a label of this column is new, and there is room for it. */
bool label_list_wants(const struct label_list *list, struct column column, struct slice label);
void label_list_add(struct label_list *list, struct column column, struct slice label, uint32_t class);
/* Notes that the file is refused over the role of this column. */
void label_list_doubt(struct label_list *list, struct column column);
/* Gives the columns of a layout their labels. Only a draft gets what is unknown or in doubt. */
void label_list_write(const struct label_list *list, const json_t *classes, bool is_draft, json_t *layout);
void label_list_free(struct label_list *list);

/* What the "labels" of a pinned column say of this one: a class's name or null; NULL if they lack it. */
const json_t *label_list_find(const json_t *labels, struct slice label);

#endif
