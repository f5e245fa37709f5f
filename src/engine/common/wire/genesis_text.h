/* The one reader of genesis.json, for members and verifiers alike. It allocates nothing. */
#ifndef WIRE_GENESIS_TEXT_H
#define WIRE_GENESIS_TEXT_H

#include "wire/genesis.h"

/* Where a text was refused, for whoever edits it. */
struct genesis_fault {
    char field[MEMBER_NAME_BYTES_MAX + 1]; /* empty if every field is in order, but not the whole (genesis_valid) */
    const char *rule;                      /* completes a sentence that begins with the field, or NULL */
};

/* Takes UTF-8. Of a group file (home/group_file.h), only the genesis is kept. A failure leaves in `ret_genesis` what was read until then. */
enum status genesis_text_read(struct slice text, struct genesis *ret_genesis,
                              struct genesis_fault *ret_fault) MUST_USE;

#endif
