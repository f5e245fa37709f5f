/* Each member's opinion of a question at the time of its verdict, compact enough to keep until the question is
 * revealed as a canary or its family closes (docs/trust/belief.md, "Canaries"; src/engine/core/retired/README.md, "Families").
 *
 * An opinion consists of a posterior, from the prior and all of the member's evidence, and a label: the hypothesis
 * that its evidence alone favours. */
#ifndef MACHINE_OPINIONS_H
#define MACHINE_OPINIONS_H

#include <stddef.h>
#include <stdint.h>

#include "base/fixed.h"
#include "belief/question.h"

/* No evidence, or only neutral evidence. */
#define OPINIONS_SILENT UINT8_MAX

/* One member's probabilities are k times 2 bytes with 12 fractional bits, and its label is a byte. */
size_t opinions_bytes(uint32_t members, uint32_t hypotheses);
/* Fills in the opinions of `members` from the evidence of the question. */
void opinions_fill(uint8_t *opinions, const struct question *question, uint32_t members,
                   const struct fixed_tables *tables);
/* Erases this member's opinion. */
void opinions_silence(uint8_t *opinions, uint32_t members, uint32_t hypotheses, uint32_t member);
/* The member's label, the lowest on a tie, or OPINIONS_SILENT. */
uint8_t opinions_label(const uint8_t *opinions, uint32_t member);
/* Its k probabilities with 16 fractional bits. The member must not be silent. */
void opinions_probabilities(const uint8_t *opinions, uint32_t members, uint32_t hypotheses, uint32_t member,
                            uint32_t *ret_probability);
/* Validates untrusted input of length opinions_bytes against the format of opinions_fill. */
bool opinions_are_valid(const uint8_t *opinions, uint32_t members, uint32_t hypotheses);

/* Copies those of fewer members into zeroed memory. The others are silent. */
void opinions_widen(uint8_t *opinions, uint32_t members, struct slice old, uint32_t old_members);

#endif
