/* What a track record says about accuracy: the one-sided 95 % lower bound of Clopper and Pearson (1934). It is the
 * accuracy at which so many right verdicts, or more, would come up one time in twenty. A gate must not depend on
 * floating-point rounding, so this uses integers and rounds against the record. */
#ifndef VERIFIER_ACCURACY_H
#define VERIFIER_ACCURACY_H

#include "wire/terms.h"

/* Accuracies are in millionths. */
enum { ACCURACY_ONE = 1000000, ACCURACY_SCALE = 6 };

/* The bound, rounded down; 0 without a record. The record must be valid (terms_valid). */
uint32_t accuracy_bound(struct measured_accuracy record);
/* The bound that is too high in 1 of so many records, up to 10,000. */
uint32_t accuracy_bound_at(struct measured_accuracy record, uint32_t risk_one_in);
/* Parses a decimal from 0 to 1 with at most ACCURACY_SCALE places. */
enum status accuracy_parse(struct slice text, uint32_t *ret_accuracy) MUST_USE;

/* What a probability under terms with this record is worth, as whole sentences. Returns static text or `buffer`. */
enum { ACCURACY_SENTENCE_BYTES = 160 };
const char *accuracy_sentence(struct measured_accuracy record, char buffer[ACCURACY_SENTENCE_BYTES]);
/* A record counts honest votes. True if the verdict falls without the votes of fewer than a third of the members. */
static inline bool accuracy_rests_on_minority(struct measured_accuracy record, uint32_t support, uint32_t members) {
    return record.verdicts > 0 && support > 0 && 3 * (uint64_t)support < members;
}
/* What then follows the record, for printf with the support and the members. */
#define ACCURACY_OF_MINORITY                                                                                         \
    "That record is of honest judges, and %u of the %u could have made this verdict by lying."
/* For a family's labels, which have no track record. */
#define ACCURACY_OF_FAMILIES                                                                                         \
    "Not measured: probabilities come from how members agree, and are too high if most of them err together."

#endif
