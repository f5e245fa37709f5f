/* The checker's page, in which a person takes a spot check from its sample to its outputs. */
#ifndef CMD_SPOT_PAGE_H
#define CMD_SPOT_PAGE_H

#include "labels_cli/spot/outputs/spot_outputs.h"

/* spot_lookup.c */
/* The rows of the decided table whose id, label or exhibits have all these words, whatever their case and accents.
 * Returns how many it has written; an exact id is first. */
uint32_t spot_look_up(const struct spot_table *table, const char *words, uint32_t most, uint32_t *ret_rows);

/* spot_pictures.c */
/* Warns of the images of these rows that the page can't show. Returns that sentence, or NULL. */
json_t *spot_find_missing_images(const struct spot_sample *sample, const uint32_t *rows, uint32_t count);

/* spot_desk.c */
/* COMMAND_DONE if the table is decided when the page ends. */
int spot_serve_page(struct spot_answers *answers, struct spot_table *table, struct spot_outputs *outputs);

#endif
